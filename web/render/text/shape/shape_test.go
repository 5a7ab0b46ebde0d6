package shape_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/presenter"
	"parley/web/render/text/shape"
)

func TestShapeIsChosenOncePerOpen(t *testing.T) {
	run, seen := new(view.Run), map[shape.Traits]spec.Store{}
	for store := spec.StoreLog; store <= spec.StoreBlocks; store++ {
		run.Open(&spec.Protocol{Store: store}, nil, scenario.Defaults(), presenter.For)
		s := shape.Of(run)
		if other, ok := seen[s.Traits()]; ok {
			t.Errorf("store %d has the shape of store %d", store, other)
		}
		seen[s.Traits()] = store
		if shape.Of(run) != s {
			t.Errorf("store %d: the shape was chosen a second time", store)
		}
	}
}

func TestSimplifiedScenesHaveOnlyNamedTallies(t *testing.T) {
	s := scenetest.SceneOf(t, "work")
	count := func() (n int) {
		for i := range s.Run.Len() {
			s.Cursor = s.Run.CursorAfter(i + 1)
			n += len(shape.Tallies(&s, s.Run.State(i+1), strings.Clone))
		}
		return n
	}
	if count() == 0 {
		t.Fatal("the run has no tally to hide")
	}

	s.Simplified = true
	if n := count(); n > 0 {
		t.Errorf("%d tallies are shown, though none is named", n)
	}

	s.Quorums[0].Nodes, s.Quorums[0].Kind = consensus.SetOf(1, 2), "votes"
	if count() == 0 {
		t.Error("the named tally is hidden")
	}
}

// Nobody collects the holders of a value that a lesson points at, so they have no threshold.
func TestNamedHoldersAreCountedAsNodes(t *testing.T) {
	s := scenetest.SceneOf(t, "work")
	s.Quorums[0].Nodes, s.Quorums[0].Kind, s.Quorums[0].Value = consensus.SetOf(1, 2), "accept", "red"
	got := shape.Tallies(&s, s.Run.State(s.Cursor.Events), strings.ToUpper)
	if len(got) != 1 || got[0].Needed != 0 || got[0].Text != "2 of 5 accepted RED" {
		t.Errorf("tallies = %+v, want one with no threshold and the text %q", got, "2 of 5 accepted RED")
	}
}

func TestRegisterShowsOnlyAHigherPromise(t *testing.T) {
	r := viewtest.Open(t, `engine caspaxos
latency 10ms jitter 0s
at 10ms request c1 via n1: set x red
at 100ms request c1 via n2: set x blue`)
	for _, c := range []struct {
		ms   consensus.Time
		want bool
	}{{90, false}, {130, true}, {190, false}} {
		r.Until(c.ms * consensus.Millisecond)
		m := shape.Moment{Run: r.Run, Cursor: r.End(), State: r.Run.State(r.Run.Len())}
		if got := shape.Of(r.Run).Cell(m, m.State.Node(3), 1); !got.HasEntry || got.ShowsPromise != c.want {
			t.Errorf("at %d ms: cell = %+v, want an entry with ShowsPromise %t", c.ms, got, c.want)
		}
	}
}

// Every Zab node counts the votes for its candidate, but only the candidate's tally may be drawn.
func TestChangingVotesAreTalliedAtTheCandidate(t *testing.T) {
	r := viewtest.Open(t, "engine zab\nnodes 3\nlatency 10ms jitter 0s disk 0s\n").Until(consensus.Second)
	for ms, want := range map[consensus.Time]string{30: "N3: 3 votes, 2 needed", 70: "N3: 1 reply, 2 needed", 120: "N3: N3 now leads"} {
		at, got := r.Run.CursorAt(ms*consensus.Millisecond), ""
		for _, q := range shape.Tallies(&view.Scene{Run: r.Run, Cursor: at}, r.Run.State(at.Events), strings.ToUpper) {
			got += q.Owner.String() + ": " + q.Text
		}
		if got != want {
			t.Errorf("at %d ms: %q, want %q", ms, got, want)
		}
	}
}
