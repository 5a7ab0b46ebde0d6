package sitegen

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/internal/tier"
	"parley/web/lesson"
	"parley/web/texts"
)

// TestExtendedContentIsTranslated finds the content that a reader of another language would get in English.
func TestExtendedContentIsTranslated(t *testing.T) {
	tier.Extended.Require(t)
	c := published(t)
	for _, code := range texts.Codes() {
		for _, gap := range c.MissingTranslations(code) {
			t.Error(gap)
		}
		for file, text := range map[string]string{"topics.txt": c.topicsText, "systems.txt": c.systemsText} {
			for section := range strings.SplitSeq(text, "\n== ") {
				if got, want := keysIn(section, code), keysIn(section, texts.English); !slices.Equal(got, want) {
					name, _, _ := strings.Cut(section, "\n")
					t.Errorf("content/%s: %s has the lines %q for %s, and %q in English", file, name, got, code, want)
				}
			}
		}
		rows, _ := readGlossaryRows(c.glossaryText)
		for _, row := range rows {
			if row[slices.Index(rows[0], code)] == "" {
				t.Errorf("content/questions/%s: the row %q has nothing in the column %s", glossaryFile, row[1], code)
			}
		}
	}
}

// keysIn returns what follows the code of a language in its lines, up to the colon.
func keysIn(section, code string) (keys []string) {
	for _, m := range regexp.MustCompile(`(?m)^`+code+`( \w+:|:)`).FindAllStringSubmatch(section, -1) {
		keys = append(keys, m[1])
	}
	return keys
}

func TestUntranslatedLessonIsInEnglish(t *testing.T) {
	translated := strings.Replace(english, "title: T", "title: 甲", 1)
	withoutLastStep := translated[:strings.LastIndex(translated, "== ")]
	for _, c := range []struct {
		name, zh, title string
		isMistake       bool
	}{
		{"complete", translated, "甲", false},
		{"no file", "", "T", false},
		{"no step", withoutLastStep, "T", false},
		{"no answer", regexp.MustCompile(`(?m)^- .*\n> .*\n`).ReplaceAllString(translated, ""), "T", false},
		{"renamed step", strings.Replace(translated, "== start", "== other", 1), "甲", true},
	} {
		files := lesson.Files{"lesson.txt": steps, "run.txt": run, "en.txt": english}
		if c.zh != "" {
			files["zh.txt"] = c.zh
		}
		if l, _ := lesson.Parse("a", files, "zh"); l.Text.Title != c.title {
			t.Errorf("%s: the title is %q, want %q", c.name, l.Text.Title, c.title)
		}
		folder := Content{Lessons: map[string]lesson.Files{"a": files}}
		if mistakes := folder.Check(t.Context(), nil); len(mistakes) > 0 != c.isMistake {
			t.Errorf("%s: the mistakes are %v", c.name, mistakes)
		}
		if gaps := folder.MissingTranslations("zh"); len(gaps) > 0 != (c.title == "T") {
			t.Errorf("%s: the gaps are %v", c.name, gaps)
		}
	}
}

func TestUntranslatedQuestionIsInEnglish(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"=== zh.txt", "=== unused.txt", "An even number is fine"},
		{"\nadvice: ", "\nadvice: Something new.\nadvice: ", "Something new."},
	} {
		f, _ := changed(t, "odd", c.old, c.new)
		if mistakes := f.Check(t.Context(), nil); len(mistakes) > 0 {
			t.Error(mistakes)
		}
		if gaps := f.MissingTranslations("zh"); len(gaps) != 1 || gaps[0].File != "odd.txt" {
			t.Errorf("with %q, the gaps are %v", c.new, gaps)
		}
		site, err := f.Build(t.Context(), "")
		if err != nil || !strings.Contains(string(site["why/zh/odd.html"]), c.want) {
			t.Errorf("with %q, the Chinese page lacks %q: %v", c.new, c.want, err)
		}
	}
}

func TestUntranslatedLinesAreInEnglish(t *testing.T) {
	topics, err := parseTopics("== a\nen: A | b | c\n== b\nzh: 乙 | b | c\nen: B | b | c", "zh")
	if err != nil || topics[0].Title != "A" || topics[1].Title != "乙" {
		t.Errorf("the topics are %+v and %+v: %v", topics[0], topics[1], err)
	}
	systems, err := parseSystems("== a\nen ok: A\nzh how: 乙\nen how: B\nen setting: x | X\nen setting: y | Y\nzh setting: y | 丙", "zh")
	if err != nil {
		t.Fatal(err)
	}
	if s := systems[0]; s.OK != "A" || s.How != "乙" || !slices.Equal(s.Settings, []setting{{"x", "X"}, {"y", "丙"}}) {
		t.Errorf("the system is %+v", s)
	}
}
