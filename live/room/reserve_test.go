package room

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
)

// nearlyFullRoom returns a room in which guests have no actions left, and owners have one.
func nearlyFullRoom(t *testing.T) (l *lab, owner *tab) {
	l = newLab(t, "nodes 5\n"+strings.Repeat("at 3000s heal all\n", scenario.ActionsMax-actionsReserved-1), 7)
	owner = l.enter("Ada", l.owner, "")
	owner.conduct(frame.SetPace, 0, uint64(100*consensus.Millisecond))
	return l, owner
}

func (l *lab) expectLastActionIsLeft(owner *tab) {
	l.t.Helper()
	owner.act("manual")
	l.until(Second)
	if why := owner.said(); why != "" {
		l.t.Errorf("after %q, the owner's first action is refused: %s", owner.dids, why)
	}
	l.rest(owner)
	l.same()
}

// A tab that lies about its node still loses it, but without a crash and a restart.
func TestLiesLeaveTheOwnersShare(t *testing.T) {
	l, ada := nearlyFullRoom(t)
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	for range 3 {
		eve := l.guest("Eve")
		eve.lie = func(fx *consensus.Effects) { fx.SetTimer(200, consensus.Second) }
		eve.conduct(frame.Claim, 5, 0)
		l.until(5 * Second)
		if seat := ada.room.Seats[4]; eve.code != frame.CloseWrongEffects || seat.State != frame.SeatRelay {
			t.Errorf("the tab is closed with %d, and its seat is %+v", eve.code, seat)
		}
	}
	l.expectLastActionIsLeft(ada)
}

// A wrong answer that the room applies is an action too.
func TestWrongAnswersLeaveTheOwnersShare(t *testing.T) {
	l, ada := nearlyFullRoom(t)
	eve := l.guest("Eve")
	eve.conduct(frame.Claim, 5, 0)
	l.pump()
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndAppliesAnswers))
	ada.conduct(frame.Play, 0, 0)
	l.waits(eve)

	// The rules grant the first vote of a run.
	eve.ask(frame.Choose{QuestionNumber: eve.openQuestion(frame.QuestionWillAccept, 5).Number, Choice: frame.No})
	l.until(Second)
	if why := eve.said(); why != "" {
		t.Fatalf("the answer is refused: %s", why)
	}
	l.expectLastActionIsLeft(ada)
}

// A node whose tab was closed would crash when it starts.
func TestAClosedTabLeavesTheOwnersShare(t *testing.T) {
	l, ada := nearlyFullRoom(t)
	eve := l.guest("Eve")
	eve.conduct(frame.Claim, 5, 0)
	l.pump()
	eve.end(Closed)
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	l.expectLastActionIsLeft(ada)
}
