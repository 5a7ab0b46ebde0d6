package room

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/live/frame"
)

// Between moves, time stands still at the same moment, whatever the pace, and even if the relay restarts.
func TestManualDeliveryIsAPause(t *testing.T) {
	for skipsIdle, pace := range []uint64{PaceMax, PaceDefault} {
		l, tabs := class(t, "nodes 5\n", 7)
		ada, ben := tabs[0], tabs[1]
		ada.conduct(frame.SetSkipIdle, 0, uint64(skipsIdle))
		ada.conduct(frame.SetPace, 0, pace)
		ada.ask(frame.Load{Script: "nodes 5\n", Continues: true, At: consensus.Millisecond})
		move := func(x *tab, line string) {
			t.Helper()
			x.act(line)
			l.until(10 * Second)
			if why, want := x.said(), l.room.lastEventAt+trace.MoveTime; why != "" || ben.head.Time != want || ben.head.State != frame.Idle {
				t.Fatalf("after %q (%s), the head is %+v, want it idle at %v", line, why, ben.head, want)
			}
		}
		move(ada, "manual")
		move(ada, "timeout n1")
		move(ben, "copy 1")
		move(ada, "deliver 2")

		before := l.room.world.Now()
		l.kill()
		for _, x := range tabs {
			x.connect()
		}
		l.rest(ada)
		ben.act("deliver 1")
		l.until(Second)
		if ben.said() != "" || ben.head.Time-before >= actionTimeUnit {
			t.Errorf("a restart and a guest's move in a paused room led from %v to %v", before, ben.head.Time)
		}
		l.refuses(ben, line("drop 1"), "you can only deliver, drop or duplicate a message that is waiting for your own node")
		ada.conduct(frame.SetPace, 0, PaceDefault)
		ada.act("automatic")
		l.until(Second)
		if ben.room.State != frame.Playing {
			t.Error("the room stays paused with automatic delivery")
		}
		l.rest(ada)
		l.same()
	}
}

func TestManualDeliveryAsksNoQuestions(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 7)
	ada := tabs[0]
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.conduct(frame.Play, 0, 0)
	l.waits(ada)
	for _, line := range []string{"manual", "timeout n1", "timeout n1", "deliver-all", "deliver-all"} {
		ada.act(line)
		l.until(5 * Second)
		if len(ada.asked.List) > 0 || ada.asked.MillisLeft > 0 {
			t.Fatalf("after %q, the room asks %+v", line, ada.asked)
		}
	}
	if !l.room.roleOf(1).IsLeader {
		t.Errorf("N1 is %+v", l.room.roleOf(1))
	}
	ada.act("automatic")
	ada.act("timeout n2")
	l.until(5 * Second)
	if len(ada.asked.List) == 0 {
		t.Error("the room asks nothing with automatic delivery")
	}
}
