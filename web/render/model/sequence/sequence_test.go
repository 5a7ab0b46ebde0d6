package sequence_test

import (
	"fmt"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/catalogtest"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim/trace"
	"parley/web/render/model/sequence"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
)

func TestRandomRuns(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		for seed := range uint64(4) {
			t.Run(fmt.Sprint(a.Protocol.Name, "/", seed), func(t *testing.T) {
				setup := catalogtest.Setup(a.Protocol)
				s, err := fuzz.RandomFaults(setup, seed)
				if err != nil {
					t.Fatal(err)
				}
				run := viewtest.Open(t, s.StringFor(catalog.Known())).Until(s.Duration).Run
				for _, focus := range []consensus.NodeID{consensus.None, 2} {
					d := sequence.Diagram{Words: func(*view.Run, *sequence.Diagram, *sequence.Step) []string { return nil }}
					d.Update(run, run.Len(), focus)
					checkOrder(t, &d)
					checkMessages(t, run, &d, focus)
					checkTimes(t, run, &d)
					checkWalls(t, run, &d)
				}
			})
		}
	}
}

// checkOrder checks that the steps of each node run down in the order of the trace.
func checkOrder(t *testing.T, d *sequence.Diagram) {
	last := map[consensus.NodeID]sequence.Step{}
	for i, s := range d.Steps {
		if i > 0 && (s.ShownAt < d.Steps[i-1].ShownAt || s.Row < d.Steps[i-1].Row) {
			t.Fatalf("step %d was not appended: %+v", i, s)
		}
		if s.IsBand() || s.Kind == sequence.Loss {
			continue
		}
		before, ok := last[s.Column]
		mayShare := s.IsSilent(len(d.Steps)) || before.IsSilent(len(d.Steps))
		if ok && (before.Row == s.Row && !mayShare || before.Event >= s.Event) {
			t.Fatalf("%+v follows %+v", s, before)
		}
		last[s.Column] = s
	}
}

// checkTimes checks that a row's time fits its labels, and that no request is drawn beside an earlier response.
func checkTimes(t *testing.T, run *view.Run, d *sequence.Diagram) {
	for i, s := range d.Steps {
		first, _ := d.Row(s.Row)
		delay := run.Event(s.Event).T - run.Event(d.Steps[first].Event).T
		if delay > d.Latency() && !s.IsSilent(len(d.Steps)) && !run.State(s.ShownAt).Manual {
			t.Fatalf("event %d is %v later than its row", s.Event, delay)
		}
		if sent, _ := run.MessageEvents(s.Cause); sent < 0 || !run.Event(sent).Node.IsClient() {
			continue
		}
		for _, other := range d.Steps[first:i] {
			for k, end := run.StepEvents(other.Event); k < end && other.Kind == sequence.Work; k++ {
				if e := run.Event(k); e.Kind == trace.Send && e.Peer.IsClient() {
					t.Fatalf("the request of event %d is beside the response of event %d", s.Event, k)
				}
			}
		}
	}
}

// checkMessages checks that each arrow is a message and points down, and that the others changed nothing or are filtered.
func checkMessages(t *testing.T, run *view.Run, d *sequence.Diagram, focus consensus.NodeID) {
	inputs := map[consensus.NodeID]*trace.Event{}
	for i := range run.Len() {
		switch e := run.Event(i); e.Kind {
		case trace.Deliver, trace.TimerFire, trace.Crash:
			inputs[e.Node] = e
		case trace.Role, trace.Term, trace.Vote, trace.Entry, trace.Truncate, trace.Commit, trace.Chosen, trace.Register:
			in := inputs[e.Node]
			if in != nil && (e.Kind == trace.Commit || e.Kind == trace.Chosen) && in.Peer.IsNode() && run.State(i).Node(in.Peer).Commit >= e.Index() {
				continue // an echo
			}
			if in != nil && in.Kind == trace.Deliver && in.Peer.IsNode() && focus == consensus.None && d.Arrow(in.ID).To == sequence.NoStep {
				t.Fatalf("message %d caused event %d, but is left out", in.ID, i)
			}
		case trace.Send, trace.Duplicate:
			if e.Kind == trace.Send {
				delete(inputs, e.Node)
			}
			a := d.Arrow(e.ID)
			if a.To == sequence.NoStep {
				if _, ended := run.MessageEvents(e.ID); !a.IsRoutine && ended >= 0 && !run.Head().Node(e.Peer).Writing {
					t.Fatalf("the arrow of message %d never ends", e.ID)
				}
				continue
			}
			from, to := d.Steps[a.From], d.Steps[a.To]
			if to.Cause != e.ID || to.Column != e.Peer && to.Kind != sequence.Loss || from.Column != e.Node && !from.IsBand() || from.Row >= to.Row {
				t.Fatalf("message %+v leads from %+v to %+v", e, from, to)
			}
			if focus != consensus.None && e.Node != focus && e.Peer != focus {
				t.Fatalf("message %+v is not one of %v", e, focus)
			}
		}
	}
}

// checkWalls checks that no arrow crosses a wall that stands in all of its rows.
func checkWalls(t *testing.T, run *view.Run, d *sequence.Diagram) {
	for i, s := range d.Steps {
		a := d.Arrow(s.Cause)
		if a.StartsAbove {
			a.From--
		}
		if s.Kind != sequence.Work || a.From < 0 {
			continue
		}
		walls := d.PartitionAfter(&s).Walls
		for k := a.From; k < i; k++ {
			walls = walls.Intersect(d.PartitionAfter(&d.Steps[k]).Walls)
		}
		sent, _ := run.MessageEvents(s.Cause)
		e := run.Event(sent)
		for column := min(e.Node, e.Peer) + 1; column <= max(e.Node, e.Peer); column++ {
			if walls.Has(column) {
				t.Fatalf("message %+v crosses the wall before %v", e, column)
			}
		}
	}
}

func TestWallsOrSides(t *testing.T) {
	set := consensus.SetOf
	for groups, want := range map[string]sequence.Partition{
		"n1 n2 | n3 | n4 n5": {Walls: set(3, 4)},
		"n2 n3 | n1 n4 n5":   {Sides: []consensus.NodeSet{set(1, 4, 5), set(2, 3)}},
		"n1 n3 | n2 | n4 n5": {Walls: set(4), Sides: []consensus.NodeSet{set(1, 3), set(2), set(4, 5)}},
	} {
		run := viewtest.Open(t, "at 1ms partition "+groups).Until(2 * consensus.Millisecond).Run
		var d sequence.Diagram
		d.Update(run, run.Len(), consensus.None)
		if got := d.PartitionAfter(&d.Steps[len(d.Steps)-1]); got.Walls != want.Walls || !slices.Equal(got.Sides, want.Sides) {
			t.Errorf("%s: got %v, want %v", groups, got, want)
		}
	}
}

func TestIdleClustersAddNoSteps(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		nodes := max(a.Protocol.UsualNodes(), 4)
		script := fmt.Sprintf("engine %s\nnodes %d\nat 1s crash n%d", a.Protocol.Name, nodes, nodes)
		run := viewtest.Open(t, script).Until(6 * consensus.Second).Run
		var d sequence.Diagram
		d.Update(run, run.Len(), consensus.None)
		if added := len(d.Steps) - d.CountAt(run.CountEventsUntil(4*consensus.Second)); added > 0 {
			t.Errorf("%s adds %d steps while idle", a.Protocol.Name, added)
		}
	}
}

func TestBatchesMayEndWithinAStep(t *testing.T) {
	const script = "nodes 3\nat 300ms request c1: set x 1"
	whole, growing := viewtest.Open(t, script).Until(500*consensus.Millisecond).Run, viewtest.Open(t, script).Run
	var want, got sequence.Diagram
	want.Update(whole, whole.Len(), consensus.None)
	for i := range whole.Len() {
		if err := growing.AddEvents(uint32(i), []trace.Event{*whole.Event(i)}, 0, whole.Trace().Texts()); err != nil {
			t.Fatal(err)
		}
		got.Update(growing, i+1, consensus.None)
	}
	if !slices.Equal(got.Steps, want.Steps) {
		t.Errorf("got %+v\nwant %+v", got.Steps, want.Steps)
	}
}

func TestViolationFollowsItsWholeStep(t *testing.T) {
	const script = "nodes 3\noff raft.vote-once\njitter 0ms\nat 1ms timeout n1\nat 1ms timeout n2"
	run := viewtest.Open(t, script).Until(100 * consensus.Millisecond).Run
	var d sequence.Diagram
	d.Update(run, run.Len(), consensus.None)
	checkOrder(t, &d)
	checkMessages(t, run, &d, consensus.None)
	band := slices.IndexFunc(d.Steps, func(s sequence.Step) bool { return s.Kind == sequence.Violation })
	if band < 1 || !d.Steps[band-1].Leads {
		t.Fatalf("no band follows the second leader: %+v", d.Steps)
	}
	send := d.Steps[band].Event
	for run.Event(send).Kind != trace.Send {
		send++
	}
	if from := d.Arrow(run.Event(send).ID).From; from != band-1 {
		t.Errorf("the leader of step %d sends from step %d", band-1, from)
	}
}
