package article

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestMarkdown(t *testing.T) {
	const address = "https://parley.example/s/raft-figure-8?t=m1&view=ring"
	expand := strings.NewReplacer("URL", address, "ESCAPED", strings.NewReplacer("&", "&amp;", "-", `\-`).Replace(address),
		"FIGURE", `<parley-play src="`+address+`"></parley-play>`, "'", "`")
	for name, c := range map[string]struct {
		page  string
		lines []int // of the mentions
	}{
		"link and image":       {"# Title\n\ntext\n[a](URL \"title\")\n[![b](<URL>)](URL)\n<URL>", []int{4, 5, 5, 6}},
		"reference":            {"[a][run] ![b][run]\n\n[run]:\n  URL", []int{3}},
		"footnote":             {"a[^1]\n\n[^1]: [run](URL)", []int{3}},
		"footnote in capitals": {"a[^Run] b[^ü]\n\n[^run]: [run](URL)\n\n[^Ü]: [run](URL)", []int{3, 5}},
		"lines that end in CR": {"[a][run]\r\r[run]: URL\r\rFIGURE\r\r'''\rFIGURE\r'''", []int{3, 5}},
		"unused footnote":      {"a\n\n[^1]: [run](URL)", nil},
		"escaped autolink":     {"<ESCAPED>", []int{1}},
		"escaped address":      {"[a](ESCAPED)", []int{1}},
		"escaped markup":       {`\[a](URL) \FIGURE`, nil},
		"comment":              {"<!--\n[a](URL) FIGURE\n-->\nFIGURE", []int{4}},
		"script":               {"<script>\nFIGURE\n</script>\nFIGURE", []int{4}},
		"nested fences":        {"''''\n'''\nFIGURE\n'''\n''''\nFIGURE", []int{6}},
		"fence in a quote":     {"> ~~~\n> [a](URL) FIGURE\n> ~~~", nil},
		"code across lines":    {"''a '\nFIGURE [a](URL)''", nil},
		"indented in a list":   {"1.  item\n\n    [a](URL)\n\n    FIGURE\n\n        FIGURE", []int{3, 5}},
		"less-than sign":       {"If i<n then\n\nFIGURE", []int{3}},
		"tag across lines":     {"a\r\n\r\n<parley-play\r\n    src=\"URL\">", []int{3}},
		"Hugo shortcode":       {"{{< parley >}}\nFIGURE\n{{< /parley >}}", []int{2}},
		"JSX, but not in code": {"<parley-play src=\"URL\" style={{margin: 0}} />\n'<parley-play t={t}>'", []int{1}},
	} {
		var lines []int
		for _, m := range Parse("post.md", []byte(expand.Replace(c.page))).Mentions {
			lines = append(lines, m.Line)
			if m.RawAddress != address {
				t.Errorf("%s: line %d has the address %q", name, m.Line, m.RawAddress)
			}
		}
		if !slices.Equal(lines, c.lines) {
			t.Errorf("%s: runs on lines %v, want %v", name, lines, c.lines)
		}
	}
}

func TestATagGoesOnInABlockQuote(t *testing.T) {
	expand := strings.NewReplacer("START", `<parley-play src="/s/raft-leader-crash"`, "END", `t="m99"></parley-play>`)
	for _, page := range []string{
		"> START\n> END",
		"> Text START\n>END",
		"> > <div>\n> > START\n> > END",
		"- > START\n  > loop\n  > END",
		"> START style={{margin: 0}}\n> END",
		"> START @parley-marker=\"hear\"\n> END",
		"> START\n> @parley-marker=\"hear\" END",
	} {
		mistakes := new(Checker).Check(t.Context(), Parse("post.md", []byte(expand.Replace(page))))
		if len(mistakes) != 1 || !strings.Contains(mistakes[0].Error(), "99") {
			t.Errorf("%q: the mistakes are %v", page, mistakes)
		}
	}
}

func TestPlacesThatCannotBeChecked(t *testing.T) {
	expand := strings.NewReplacer("FIGURE", `<parley-play src="a.html" t="m99"></parley-play>`, "'", "`",
		"LINK", "[run](https://parley.example/s/raft-leader-crash?t=m99)")
	for page, line := range map[string]int{ // 0: no warning
		"!!! note\n\n    FIGURE":                                                   3,
		"!!! note\n\n    Text\n\n    LINK and LINK":                                5,
		"!!! note\n\n    !!! tip\n\n        LINK":                                  5,
		"!!! note\n\n    <a data-parley-goto=\"a#m99\">Then</a>":                   3,
		"<Tabs>\n  <TabItem>\n\n    FIGURE\n\n  </TabItem>\n</Tabs>":               4,
		"<Tabs>\n  <TabItem>\n    LINK\n  </TabItem>\n</Tabs>":                     3,
		"!!! note\n\n    '''\n    FIGURE\n    '''\n\n    'LINK'":                   0,
		"Text\n\n    [a](https://shop.example/s/shoes) [b](/s/my-page)":            0,
		"Text\n\n    <iframe src=\"demo.html\"></iframe>":                          0,
		"<div><!-- LINK --></div>\n\n<div><pre>LINK</pre></div>":                   0,
		"<!--\nLINK\n-->\n\n<pre>\nLINK\n</pre>":                                   0,
		"<div>\n<a href=\"https://parley.example/s/raft-leader-crash\">[a](b)</a>": 0,
	} {
		var warnings strings.Builder
		checker := Checker{Warnings: &warnings}
		mistakes := checker.Check(t.Context(), Parse("post.mdx", []byte(expand.Replace(page))))

		want := "^$"
		if line > 0 {
			want = `^warning: post\.mdx:` + strconv.Itoa(line) + `: could not check .* built site.*\n$`
		}
		if !regexp.MustCompile(want).MatchString(warnings.String()) || len(mistakes) > 0 {
			t.Errorf("%q: the mistakes are %v, and the warnings %q", page, mistakes, &warnings)
		}
	}
}

// The time for each link must not grow with their number.
func BenchmarkMarkdownLinks(b *testing.B) {
	for _, count := range []int{30_000, 300_000} {
		post := []byte(strings.Repeat("See [the paper](https://example.com/paper).\n\n", count))
		b.Run(strconv.Itoa(count), func(b *testing.B) {
			for b.Loop() {
				Parse("post.md", post)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*count), "ns/link")
		})
	}
}
