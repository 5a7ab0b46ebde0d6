package room

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/live/frame"
)

// continuedRoom returns a room that has replayed a run up to a moment, and its owner.
func continuedRoom(t *testing.T, at consensus.Time) (*lab, *tab) {
	t.Helper()
	l := newLab(t, "nodes 3\n", 5)
	owner := l.newTab("Ada", l.owner)
	owner.connect()
	l.pump()
	owner.ask(frame.Load{Script: "nodes 3\nat 400ms crash n2\nat 500ms restart n2\n", Continues: true, At: at})
	l.until(10 * Second)
	if owner.head.Time != at || owner.room.State != frame.Paused {
		t.Fatalf("the room is at %v in state %v, want it paused at %v", owner.head.Time, owner.room.State, at)
	}
	return l, owner
}

func (l *lab) openNodeTab(id consensus.NodeID) *tab {
	x := l.newTab("Node tab", l.owner)
	x.connect()
	l.pump()
	x.ask(frame.Conduct{Verb: frame.GiveSeat, Node: id, Member: l.room.connByPeer[x.peer].member.number})
	l.until(Second)
	if x.engines[id] == nil {
		l.t.Fatalf("the tab does not run %v", id)
	}
	return x
}

func TestNodesMoveToTabsWithoutChangingTheRun(t *testing.T) {
	l, owner := continuedRoom(t, 10*consensus.Second+1)
	first := l.openNodeTab(1)
	owner.conduct(frame.Play, 0, 0)
	l.until(10 * Second)
	l.kill()
	owner.connect()
	first.connect()
	l.openNodeTab(2)
	second := l.openNodeTab(2)
	l.until(10 * Second)
	l.rest(owner)
	l.asWritten()
	if l.room.Stats().TabSteps == 0 {
		t.Error("no tab has done a step")
	}

	second.end(HungUp)
	l.until(200 * Millisecond)
	if owner.room.Seats[1].State != frame.SeatAway || !l.room.world.Up(2) {
		t.Errorf("just after its tab was closed, N2 has the seat %+v", owner.room.Seats[1])
	}
	l.until(l.c.Limits.ReconnectTimeout)
	l.openNodeTab(2)
	if want := []frame.Reason{frame.TabGone, frame.TabBack}; !slices.Equal(owner.reasons, want) {
		t.Errorf("the actions have the reasons %v, want %v", owner.reasons, want)
	}
	l.same()
}

func TestANodeWithTooManyInputsRestartsInItsTab(t *testing.T) {
	l, owner := continuedRoom(t, 600*consensus.Second)
	l.openNodeTab(1)
	if want := []frame.Reason{frame.SeatMoved, frame.SeatMoved}; !slices.Equal(owner.reasons, want) {
		t.Errorf("the actions have the reasons %v, want %v", owner.reasons, want)
	}
}

func TestAReplayIsThrottled(t *testing.T) {
	l, owner := continuedRoom(t, 0)
	l.room.config.Throttle = func(now RealTime, _ int) RealTime { return now + Second }
	owner.ask(frame.Load{Script: "nodes 3\n", Continues: true, At: 600 * consensus.Second})
	l.until(3 * Second)
	if events := l.room.Stats().Events; events < SliceEffort || events > 5*SliceEffort {
		t.Errorf("%d events in about four slices", events)
	}
}
