package sitegen

import (
	"errors"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/yuin/goldmark/v2/ast"

	"parley/consensus/catalog"
	"parley/consensus/lab/sweep"
	"parley/consensus/sim/scenario"
	"parley/docs"
	"parley/internal/tier"
)

func manualIn(t *testing.T, code string, repository fs.FS) *builder {
	t.Helper()
	b, err := builder{Content: &Content{Repository: repository}, files: map[string][]byte{}}.inLanguage(code)
	if err == nil {
		err = b.addManual()
	}
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestManualIsComplete(t *testing.T) {
	codeBlock := regexp.MustCompile(`(?s)<pre.*?</pre>`)
	strayTableRow := regexp.MustCompile(`(?m)(^|<p>)\|.*\|`)
	for code, index := range map[string]string{"en": "docs/index.html", "zh": "docs/zh.html"} {
		b := manualIn(t, code, os.DirFS("../../.."))
		for name, content := range b.files {
			address, isPage := strings.CutSuffix(name, ".html")
			if isPage && name != index && !strings.Contains(string(b.files[index]), `href="/`+address) {
				t.Errorf("%s does not link to %s", index, name)
			}
			prose := codeBlock.ReplaceAll(content, nil)
			if row := strayTableRow.Find(prose); isPage && row != nil {
				t.Errorf("%s has a row outside its table: %s", name, row)
			}
			if strings.Contains(string(content), "raw HTML omitted") {
				t.Errorf("%s has HTML outside backticks, which is not rendered", name)
			}
		}
	}
}

// A site with an author's content gets a new search index, but keeps the pages of the manual.
func TestManualIsIndexedWithoutTheRepository(t *testing.T) {
	b := manualIn(t, "zh", nil)
	for _, want := range []string{"/docs/zh/embed#制作自己的插图", "/docs/zh/embed#attributes"} {
		if !slices.ContainsFunc(b.items, func(it item) bool { return it.Address == want }) {
			t.Errorf("the search lacks %s", want)
		}
	}
	if len(b.files) > 0 {
		t.Errorf("%d files would be replaced", len(b.files))
	}
}

func TestExtendedTranslationsReplaceTheEnglishAndKeepItsAnchors(t *testing.T) {
	tier.Extended.Require(t)
	b := manualIn(t, "zh", os.DirFS("../../.."))
	for name, anchor := range map[string]string{"zh": "get-parley", "zh/teaching": "assign-homework", "zh/your-raft": "what-you-see"} {
		page := string(b.files["docs/"+name+".html"])
		if strings.Contains(page, `<article lang="en">`) || !strings.Contains(page, `<h2 id="`+anchor+`">`) {
			t.Errorf("docs/%s has English text or lacks #%s; it needs the same headings as the original", name, anchor)
		}
	}
}

func TestPagesSayWhereToGetParley(t *testing.T) {
	for _, source := range []string{"", "https://code.example/parley"} {
		content := &Content{Repository: os.DirFS("../../.."), Quote: quote, SourceURL: source, article: published(t).article}
		b, err := builder{Content: content, files: map[string][]byte{}}.inLanguage("en")
		if err == nil {
			err = errors.Join(b.addManual(), b.addArticle(t.Context()))
		}
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"docs/index", "docs/hosting", "docs/npm", articlePath} {
			if hasLink := strings.Contains(string(b.files[name+".html"]), `<a href="`+source+`">`); hasLink != (source != "") {
				t.Errorf("%s links to the source %q: %v", name, source, hasLink)
			}
		}
	}
}

func TestRenderGuide(t *testing.T) {
	b := builder{Content: &Content{Repository: fstest.MapFS{".github/a.yml": {}}}, files: map[string][]byte{}, code: "zh"}
	for source, want := range map[string]string{
		"## What's in `a_b.txt`?":         `id="whats-in-a_btxt"`,
		"## Limits\n## Limits":            `id="limits-1"`,
		"[a](hosting.md#limits)":          `href="/docs/zh/hosting#limits"`,
		"[a](README.md)":                  `href="/docs/zh"`,
		"[a](https://a.example/b.md)":     `href="https://a.example/b.md"`,
		"[a](../.github/a.yml)":           `href="/docs/source/github/a.yml.txt"`,
		"`/why` or `/homework`":           `<a href="/homework"><code>`,
		"| a | b |\n|---|---|\n| 1 | 2 |": `<td data-column="b">2`,
	} {
		if g, err := b.renderGuide([]byte("# Title\n"+source), "docs", "en"); err != nil || !strings.Contains(string(g.HTML), want) {
			t.Errorf("%q gives %q, %v; want %s", source, g.HTML, err, want)
		}
	}
	for _, source := range []string{"", "No title", "# Title\n[a](../missing.go)"} {
		if _, err := b.renderGuide([]byte(source), "docs", "en"); err == nil {
			t.Errorf("%q was accepted", source)
		}
	}
}

// TestScriptsInManual parses each code block that has a line of a script, and plays the example lesson, whose blocks name their
// files. Package scenario tests the statements in the tables of scripts.md.
func TestScriptsInManual(t *testing.T) {
	scriptLine := regexp.MustCompile(`(?m)^(at \d|nodes \d|seed \d|engine \w|option \w)`)
	sweepLine := regexp.MustCompile(`(?m)^(vary|measure) `)
	example, count := fstest.MapFS{}, 0
	names, _ := fs.Glob(docs.Files, "*.md")
	for _, name := range names {
		source, _ := docs.Files.ReadFile(name)
		for _, n := range descendants(markdownParser.Parse(source)) {
			block, ok := n.(*ast.CodeBlock)
			if !ok {
				continue
			}
			code := block.Value.Bytes(source)
			if file, ok := strings.CutPrefix(block.Info.Value(source), "text "); ok {
				example[file] = &fstest.MapFile{Data: code}
			}
			var err error
			switch {
			case sweepLine.Match(code):
				_, err = sweep.Parse(string(code))
			case scriptLine.Match(code):
				_, err = scenario.ParseFor(string(code), catalog.Known())
			default:
				continue
			}
			if count++; err != nil {
				t.Errorf("%s: %v in\n%s", name, err, code)
			}
		}
	}
	if count < 3 {
		t.Errorf("found only %d scripts", count)
	}
	c, err := Read(example, "first")
	if err != nil {
		t.Fatal(err)
	}
	for _, mistake := range c.Check(t.Context(), nil) {
		t.Error(mistake)
	}
}
