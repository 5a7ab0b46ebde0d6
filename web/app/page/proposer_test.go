package page_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/app/page/pagetest"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

func TestAProposerThatHasStoppedLooksIdle(t *testing.T) {
	const script = "engine caspaxos\nnodes 3\nclients 2\nat 0s partition n1 | n2 n3\nat 1ms request c1 via n1: set a 1\n" +
		"at 4s request c2 via n1: set a 2\n"
	p := pagetest.PausedAt(t, script, 5*second)
	for _, c := range []struct {
		at   consensus.Time
		role string
	}{{50 * ms, "preparing"}, {3 * second, "waiting"}, {4050 * ms, "preparing"}, {3 * second, "waiting"}} {
		p.Acted(func() { p.Player.Show(c.at) })
		s := p.Side()
		m := shape.Moment{Run: &s.Run, Cursor: s.Cursor, State: s.State()}
		isAsking := c.role == "preparing"
		pagetest.Expect(t, "the label", wording.NodeRole(m.Run, m.State, s.Node(1)), c.role)
		pagetest.Expect(t, "its tab has a count", shape.Of(m.Run).OwnTally(m, s.Node(1)).Text != "", isAsking)
		pagetest.Expect(t, "the proposer can be crashed", p.HasButton("crash-leader"), isAsking)
	}
}

func TestTheHintToLearnWaitsForTheAnnouncement(t *testing.T) {
	const script = "engine synod\nnodes 3\nclients 1\nlatency 10ms jitter 0s\noption learn-interval 60s\n" +
		"at 1ms crash n3\nat 5ms restart n3\nat 10ms request c1 via n1: propose 1 red\nat 200ms crash n3\nat 210ms restart n3\n"
	p := pagetest.PausedAt(t, script, 400*ms)
	p.HasActed = true
	pagetest.Contains(t, "the hint after a restart", p.Screen().Acts.Caption, "N3 doesn’t know")

	for at := 10 * ms; at < 120*ms; at += ms {
		p.Acted(func() { p.Player.Show(at) })
		if hint := p.Screen().Acts.Caption; strings.Contains(hint, "doesn’t know") {
			t.Fatalf("at %v: %s", at, hint)
		}
	}
}
