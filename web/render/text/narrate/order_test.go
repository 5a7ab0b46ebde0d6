package narrate_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog/library"
	"parley/internal/tier"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

func TestMergedLineDoesNotRunAhead(t *testing.T) {
	checkOrderOfNodes(t, playScript(t, "late-announcement"))
}

func TestExtendedMergedLinesKeepEachNodesOrder(t *testing.T) {
	tier.Extended.Require(t)
	for _, entry := range library.All() {
		t.Run(entry.Name, func(t *testing.T) {
			_, script, _ := library.Find(entry.Name)
			run, _ := viewtest.Play(t, script)
			checkOrderOfNodes(t, run)
		})
	}
}

var word = regexp.MustCompile(`\w+`)

// checkOrderOfNodes reads the feed as a visitor does. For each node that a line names, it must tell the next thing that
// the node does, at about the right time.
func checkOrderOfNodes(t *testing.T, run *view.Run) {
	t.Helper()
	for _, code := range []string{"en", "zh"} {
		run.SetLanguage(texts.For(code))
		var start view.Cursor
		query := narrate.FeedQuery{LinesAfter: 500, SeparatesNodes: true}
		if lines := narrate.Feed(run, start, query); len(lines) == query.LinesAfter {
			query.Until = lines[len(lines)-1].T - 1
		}

		untold := map[string][]narrate.Line{}
		for _, l := range narrate.Feed(run, start, query) {
			name := run.Name(run.Event(l.Event).Node)
			untold[name] = append(untold[name], l)
		}

		query.SeparatesNodes = false
		for _, l := range narrate.Feed(run, start, query) {
			first := run.Name(run.Event(l.Event).Node)
			if len(untold[first]) == 0 || untold[first][0].Event != l.Event {
				t.Fatalf("%v %q is not the next line of %s", l.T, l.Text, first)
			}
			alone := untold[first][0].Text
			untold[first] = untold[first][1:]

			for _, name := range word.FindAllString(l.Text, -1) {
				if len(untold[name]) == 0 || slices.Contains(word.FindAllString(alone, -1), name) {
					continue
				}
				next := untold[name][0]
				untold[name] = untold[name][1:]
				if next.Text != strings.Replace(alone, first, name, 1) || next.T-l.T > 50*consensus.Millisecond {
					t.Fatalf("%v %q, but the next line of %s is %v %q", l.T, l.Text, name, next.T, next.Text)
				}
			}
		}
	}
}

func TestReasonForSeveralLossesIsPlural(t *testing.T) {
	dropped := playScript(t, "two-dropped-messages")
	lost, _ := viewtest.Play(t, "nodes 3\nloss 100%\nfor 50ms\nat 10ms timeout n1\n")
	for _, c := range []struct {
		run            *view.Run
		language, want string
	}{
		{dropped, "en", "are lost: they were dropped."},
		{dropped, "zh", "它们被丢弃了"},
		{lost, "en", "are lost: the network lost them."},
		{lost, "zh", "网络把它们弄丢了"},
	} {
		c.run.SetLanguage(texts.For(c.language))
		var start view.Cursor
		got := viewtest.Plain(told(narrate.Feed(c.run, start, narrate.FeedQuery{LinesAfter: 50})))
		if !strings.Contains(got, c.want) {
			t.Errorf("no %q in\n%s", c.want, got)
		}
	}
}
