package article

import (
	"fmt"
	"strings"
	"testing"
)

func TestAFigureNeedsTheScriptOfItsSite(t *testing.T) {
	const (
		exported  = `<parley-play src="figures/x.html"></parley-play>`
		hosted    = `<parley-play src="https://a.example/s/raft-leader-crash"></parley-play>`
		relative  = `<parley-play src="/s/raft-leader-crash"></parley-play>`
		ownScript = `<script src="figures/embed.js"></script>`
		scriptA   = `<script src="https://a.example/embed.js"></script>`
		scriptB   = `<script src="https://b.example/embed.js"></script>`
	)
	for _, c := range []struct {
		name, html string
		want       int
	}{
		{"post.html", exported + ownScript + hosted + scriptA, 2},
		{"post.html", exported + ownScript + hosted, 1},
		{"post.html", hosted + ownScript, 0},
		{"post.html", hosted + scriptB, 1},
		{"post.html", hosted + scriptA + relative + scriptA, 0},
		{"post.html", exported + scriptA + exported + scriptA, 0},
		{"https://b.example/post", hosted + ownScript, 1},
		{"https://b.example/post", relative + scriptA, 0},
		{"https://a.example/post", hosted + ownScript + scriptA, 0},
	} {
		report := ""
		for _, mistake := range new(Checker).Check(t.Context(), Parse(c.name, []byte(c.html))) {
			report += fmt.Sprintln(mistake.Err)
		}
		if strings.Count(report, "from one site") != c.want {
			t.Errorf("%s with %s: want %d figures that cannot play, got:\n%s", c.name, c.html, c.want, report)
		}
	}
}
