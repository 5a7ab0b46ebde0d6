package listing

import (
	"strings"
	"testing"
)

func TestHighlight(t *testing.T) {
	brief := strings.NewReplacer(`<span class="go-`, "[", `">`, ":", "</span>", "]", `<a href="#" data-func="`, "{", "</a>", "}")
	for _, c := range []struct {
		source string
		links  map[int]int
		want   string // with the tags in brief, and " | " between lines
	}{
		{"return nil, true", nil, "[keyword:return] [keyword:nil], [keyword:true]"},
		{"n := uint8(len(log)) + 1.5", nil, "n := [keyword:uint8](len(log)) + [literal:1.5]"},
		{`a < b && s == "<i>" // x > y`, nil, "a &lt; b &amp;&amp; s == [literal:&#34;&lt;i&gt;&#34;] [comment:// x &gt; y]"},
		{"a <- b", nil, "a &lt;- b"},
		{"/* a\nb */ s = `c\nd`\n", nil, "[comment:/* a] | [comment:b */] s = [literal:`c] | [literal:d`] | "},
		{"s = `a\r\nb` + 1", nil, "s = [literal:`a ] | [literal:b`] + [literal:1]"},
		{"// ≥\nvote(vote)", map[int]int{7: 3}, "[comment:// ≥] | {3:vote}(vote)"},
		{"e.error()", map[int]int{2: 0}, "e.{0:error}()"},
	} {
		lines := highlight(c.source, c.links)
		if got := brief.Replace(strings.Join(lines, " | ")); got != c.want {
			t.Errorf("%q is highlighted as\n%s, want\n%s", c.source, got, c.want)
		}
	}
}
