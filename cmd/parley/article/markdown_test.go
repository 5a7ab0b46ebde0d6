package article

import (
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
