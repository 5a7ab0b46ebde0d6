package zab_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/presenter/zab"
	"parley/web/render/text/wording"
)

// zabFailover crashes the leader when only N1 has its last proposal.
const zabFailover = `engine zab
nodes 3
clients 2
latency 10ms jitter 0s disk 1ms patience 60s
at 115ms request c1 via n1: set x 1
at 190ms cut n3 > n2
at 190ms request c1 via n3: set x 2
at 215ms crash n3
at 230ms heal all
at 600ms request c2 via n2: set y 3
`

func TestRowsShowPhasesVotesAndZxids(t *testing.T) {
	run := scenetest.Simulate(t, zabFailover, consensus.Second)
	var phases []int
	var rows []string
	for ms := consensus.Time(1); ms < 700; ms += 3 {
		s := scenetest.SceneAt(run, ms*consensus.Millisecond)
		s.Stage = scenario.StageRows
		d := new(cluster.Picture).Prepare(new(display.List), 390, 260, &s)
		d.Begin()
		d.Layout.DrawCard(d.State.Node(2))
		var words []string
		for _, shape := range d.Shapes() {
			words = append(words, strings.Fields(shape.Text)...)
		}
		_, current := zab.Phases(d)
		phases, rows = append(phases, current), append(rows, strings.Join(words, " "))
	}
	scenetest.Expect(t, "phases", fmt.Sprint(slices.Compact(phases)), "[0 1 2 3 0 1 2 3]")
	rows = slices.Compact(rows)
	for _, want := range []string{
		"votes for N3 was N2 empty", "votes for N2 x=1 (1, 1)", "votes for N1 was N2 x=1 (1, 1)",
		"joining epoch 2 x=1 (1, 1)", "follower epoch 2 x=1 (1, 1) x=2 (1, 2) y=3 (2, 1)",
	} {
		if !slices.Contains(rows, want) {
			t.Errorf("N2's row never reads %q, only %q", want, rows)
		}
	}
}

// The trace has only the hash of a vote's data, so a relayed vote must get the same label as the original.
func TestEqualVotesHaveEqualLabels(t *testing.T) {
	run := scenetest.Simulate(t, zabFailover+"at 700ms restart n3\nat 900ms crash n1\n", 2*consensus.Second)
	byHash, seen := map[uint32]string{}, map[string]bool{}
	for i := range run.Len() {
		if e := run.Event(i); e.Kind == trace.Send && run.IsVote(e.MessageKind()) {
			label := wording.SentLabel(run, e.ID).Text
			if earlier, ok := byHash[e.D]; ok && earlier != label {
				t.Errorf("event %d: %q was %q before", i, label, earlier)
			}
			byHash[e.D], seen[label] = label, true
		}
	}
	// N1 still reports the vote that elected it after its log has grown.
	if !seen["vote N1 · (1, 2)"] || !seen["vote N3 · (2, 1)"] || seen["vote N1 · (2, 1)"] {
		t.Errorf("the votes are %v", seen)
	}
}
