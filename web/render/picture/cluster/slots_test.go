package cluster_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/text/narrate"
)

// ringTexts returns the texts in a node's group and in the hidden group after it.
func ringTexts(t testing.TB, s view.Scene, node string) (texts []string) {
	inside := false
	for _, shape := range scenetest.Shapes(t, &cluster.Picture{}, 900, 520, s) {
		switch {
		case shape.Op == display.OpGroup:
			inside = attribute(shape, "data-node") == node || inside && attribute(shape, "aria-hidden") == "true"
			if attribute(shape, "aria-label") != "" && inside {
				texts = append(texts, attribute(shape, "aria-label"))
			}
		case inside && shape.Op == display.OpLabel:
			texts = append(texts, shape.Text)
		}
	}
	return texts
}

func TestRingShowsBallotsAcceptancesAndQuorums(t *testing.T) {
	b := scenetest.Ballot(2, 3)
	tally := trace.Event{Kind: trace.Tally, Node: 5}
	tally.SetNodeSet(consensus.SetOf(5, 2))
	s := scenetest.SlotsScene(t,
		scenetest.Promises(3, 0, b), trace.Event{Kind: trace.Role, Node: 3, Sub: 3},
		scenetest.Accepts(3, 1, b, 1), scenetest.Accepts(1, 1, b, 1), trace.Event{Kind: trace.Entry, Node: 2, A: 1, Term: scenetest.Ballot(1, 1)},
		scenetest.Promises(5, 0, scenetest.Ballot(3, 5)), trace.Event{Kind: trace.Role, Node: 5, Sub: 1}, tally,
		trace.Event{Kind: trace.Role, Node: 4, Sub: 2})
	for node, want := range map[string][]string{
		"1": {"N1, acceptor, C1.1: accepted", "C1.1"},
		"2": {"N2, acceptor"},
		"3": {"N3, leader, ballot 2.N3, C1.1: accepted", "ballot", "2.N3", "leader"},
		"4": {"N4, proposing"},
		"5": {"N5, preparing, ballot 3.N5", "ballot", "3.N5", "preparing"},
	} {
		texts := ringTexts(t, s, node)
		for _, w := range want {
			if !strings.Contains("\n"+strings.Join(texts, "\n")+"\n", "\n"+w+"\n") {
				t.Errorf("N%s does not say %q: %q", node, w, texts)
			}
		}
	}
}

func TestPaxosNodesAreShownByTier(t *testing.T) {
	for faults, want := range map[string]string{
		"":                                    "Only N1 and N2 can propose.",
		"at 1ms crash n1\nat 1ms crash n2\n":  "No proposer is running, so nothing can be proposed.",
		"at 1ms crash n3\nat 1ms crash n4\n":  "2 of 3 acceptors are down: nothing can be chosen.",
		"at 1ms partition n1 n2 n3 | n4 n5\n": "No proposer can reach a quorum.",
	} {
		run := scenetest.Simulate(t, "engine synod\nnodes 5\noption proposers 3\noption acceptors 28\n"+faults, consensus.Second)
		s := scenetest.SceneAt(run, 10*consensus.Millisecond)
		scenetest.Expect(t, faults, narrate.Headline(run, s.Cursor), want)
		s.Cursor = run.CursorAt(0)
		scenetest.Expect(t, "the nodes", strings.Join(cluster.Describe(&s)[1:3], "; "), "N2, proposer; N3, acceptor")
	}
}
