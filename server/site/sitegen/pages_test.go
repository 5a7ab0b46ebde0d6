package sitegen

import (
	"regexp"
	"slices"
	"sync"
	"testing"

	"parley/content"
	"parley/internal/tier"
	"parley/web/texts"
)

var readPublished = sync.OnceValues(func() (*Content, error) { return Published(content.Files) })

// published returns the content of the repository. Tests share it, so they must not change it.
func published(t *testing.T) *Content {
	t.Helper()
	c, err := readPublished()
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// TestPublishedContent plays every lesson and every question in every language.
func TestPublishedContent(t *testing.T) {
	c := published(t)
	if len(c.Lessons) == 0 || len(c.Questions) == 0 {
		t.Fatalf("there are %d lessons and %d questions", len(c.Lessons), len(c.Questions))
	}
	for _, m := range c.Check(t.Context(), nil) {
		t.Error(m)
	}
}

func TestTextsAreComplete(t *testing.T) { checkTexts(t, texts.English) }

func TestExtendedTextsAreTranslated(t *testing.T) {
	tier.Extended.Require(t)
	checkTexts(t, texts.Codes()...)
}

// checkTexts checks that the languages have each text that the English file, the templates or the glossary name.
func checkTexts(t *testing.T, codes ...string) {
	find := func(file, pattern string) (keys []string) {
		text, err := embedded.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(pattern).FindAllSubmatch(text, -1) {
			keys = append(keys, string(m[1]))
		}
		return keys
	}
	const definition = `(?m)^(\S+) = `
	needed := find("texts/en.txt", definition)
	for _, template := range []string{"questions", "library", "header", "manual"} {
		needed = append(needed, find("templates/"+template+".html", `(?:say|Text) "([^"]+)"`)...)
	}
	for _, m := range regexp.MustCompile(`\| (\(\S*\))`).FindAllStringSubmatch(published(t).glossaryText, -1) {
		needed = append(needed, glossaryNote(m[1]))
	}
	for _, code := range codes {
		defined := find("texts/"+code+".txt", definition)
		for _, key := range needed {
			if !slices.Contains(defined, key) {
				t.Errorf("texts/%s.txt lacks %s", code, key)
			}
		}
	}
}
