package sitegen

import (
	"os"
	"strings"
	"testing"

	"parley/internal/build/listing"
	"parley/web/texts"
)

func quote(file, name string) (string, error) { return listing.Quote(os.DirFS("../../.."), file, name) }

func TestArticleQuotesTheSource(t *testing.T) {
	for _, code := range texts.Codes() {
		b := publishedCourse(t, code)
		b.Content = &Content{Quote: quote, article: b.article}
		if err := b.addArticle(t.Context()); err != nil {
			t.Fatal(err)
		}
		html := string(b.files[b.filePath(articlePath)+".html"])
		for text, want := range map[string]int{"<parley-play ": 3, `class="listing"`: 9, "h.engine.Step(&amp;in": 1, "<p>@": 0} {
			if got := strings.Count(html, text); got != want {
				t.Errorf("%s: %q occurs %d times, want %d", code, text, got, want)
			}
		}
	}
	if _, err := quote("examples/kv/host.go", "renamed"); err == nil {
		t.Error("quoted a function that does not exist")
	}
}
