package room

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/live/frame"
)

// results merges the closed questions of a run that a tab has got since it connected, as a page does.
func (x *tab) results(run uint32) (list []frame.Question) {
	byNumber := map[uint32]frame.Question{}
	for _, f := range x.closed {
		for _, q := range f.List {
			if f.Run == run {
				byNumber[q.Number] = q
			}
		}
	}
	for _, number := range slices.Sorted(maps.Keys(byNumber)) {
		list = append(list, byNumber[number])
	}
	return list
}

// expectResults checks the number, the answers and the misses of each question, and the names in the latest frame.
func (x *tab) expectResults(run uint32, want string) {
	x.l.t.Helper()
	var got []string
	for _, q := range x.results(run) {
		got = append(got, fmt.Sprint(q.Number, q.Given, q.Missed))
	}
	if n := len(x.closed); n > 0 && len(x.closed[n-1].Names) > 0 {
		got = append(got, fmt.Sprint(x.closed[n-1].Names))
	}
	if got := strings.Join(got, "; "); got != want {
		x.l.t.Errorf("%s has the results %q, want %q", x.name, got, want)
	}
}

func (x *tab) choose(question uint32, c frame.Choice) {
	x.ask(frame.Choose{QuestionNumber: question, Choice: c})
	x.l.until(Second)
}

// lessonRun is the number of the run in a lessonRoom.
const lessonRun = 2

func TestAnOwnerGetsTheAnswersGivenWhileAway(t *testing.T) {
	l := newLab(t, "nodes 5\nseed 3\nat 400ms timeout n1\nat 800ms timeout n2\n", 1)
	ada, fay := l.enter("Ada", l.owner, ""), l.guest("Fay")
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.conduct(frame.SetPace, 0, uint64(100*consensus.Millisecond))
	ada.conduct(frame.Play, 0, 0)
	l.pump()
	ada.lose()

	var answered []uint32
	for range 40 {
		l.until(Second)
		if fay.openQuestion(frame.QuestionWhoLeads, 0).Open {
			answered = append(answered, fay.openQuestion(frame.QuestionWhoLeads, 0).Number)
			fay.choose(answered[len(answered)-1], 1)
		}
	}
	l.kill()
	ada.connect()

	for _, x := range []*tab{ada, l.enter("Tablet", l.owner, "")} {
		var got []uint32
		for _, q := range x.results(1) {
			if len(q.Given) == 1 && q.Right != frame.NotKnownYet {
				got = append(got, q.Number)
			}
		}
		if len(answered) < 3 || !slices.Equal(got, answered) {
			t.Errorf("%s has %+v, and the questions %v were answered", x.name, x.results(1), answered)
		}
	}
}

func TestGuestsGetNoResults(t *testing.T) {
	l, ada, fay, gil := lessonRoom(t)
	fay.choose(l.pose(ada, 1), 1)
	l.until(Minute)
	gil.choose(l.pose(ada, 2), 3)
	fay.choose(2, 2)
	hal := l.guest("Hal")

	for range 2 {
		ada.expectResults(lessonRun, "1 [{2 1}] [3]; 2 [{3 3} {2 2}] []; [{2 Fay} {3 Gil}]")
		fay.expectResults(lessonRun, "")
		gil.expectResults(lessonRun, "")
		hal.expectResults(lessonRun, "")
		l.kill()
		for _, x := range l.tabs {
			x.connect()
		}
		l.pump()
	}

	ada.ask(frame.Conduct{Verb: frame.Remove, Member: fay.joined.Member})
	l.pump()
	l.kill()
	ada.connect()
	hal.connect()
	l.pump()
	ada.ask(frame.Conduct{Verb: frame.MakeOwner, Member: hal.joined.Member})
	l.pump()
	hal.expectResults(lessonRun, "1 [{2 1}] [3]; 2 [{3 3} {2 2}] []; [{2 Fay} {3 Gil}]")
}

func TestAnswersOutlastTheirQuestion(t *testing.T) {
	for name, end := range map[string]frame.Frame{
		"another question": frame.Conduct{Verb: frame.AskQuestion, Value: 2},
		"another run":      frame.Load{Script: "nodes 3\n"},
		"the room's end":   frame.Conduct{Verb: frame.End},
	} {
		t.Run(name, func(t *testing.T) {
			l, ada, fay, _ := lessonRoom(t)
			fay.choose(l.pose(ada, 1), 2)
			ada.expectResults(lessonRun, "")
			ada.ask(end)
			l.pump()
			ada.expectResults(lessonRun, "1 [{2 2}] []; [{2 Fay}]")
		})
	}

	t.Run("manual delivery", func(t *testing.T) {
		l := newLab(t, "nodes 3\n", 1)
		ada, fay := l.enter("Ada", l.owner, ""), l.guest("Fay")
		ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
		ada.conduct(frame.Play, 0, 0)
		l.waits(fay)
		fay.choose(1, 2)
		ada.act("manual")
		l.until(Second)
		l.enter("Tablet", l.owner, "").expectResults(1, "1 [{2 2}] []; [{2 Fay}]")
	})

	t.Run("a run that cannot be replayed", func(t *testing.T) {
		l, ada, fay, _ := lessonRoom(t)
		l.c.OnReplayFailed = nil
		fay.choose(l.pose(ada, 1), 2)
		fay.choose(l.pose(ada, 2), 3)
		rec, _ := decodeRecord(l.room.Stop(l.now))
		rec.Digest++
		restarted, err := Restore(l.c, roomID, encodeEdited(rec), l.now)
		if err != nil || !restarted.restarted {
			t.Fatalf("the run has not begun again: %v", err)
		}
		l.room = restarted
		l.stop()
		l.enter("Tablet", l.owner, "").expectResults(lessonRun, "1 [{2 2}] []; 2 [{2 3}] []; [{2 Fay}]")
	})
}

func TestResultsAreBounded(t *testing.T) {
	l, _, _, _ := lessonRoom(t)
	memoryBefore := l.room.memoryBytes()
	const asked = 2000
	for range asked {
		l.room.addQuestion(question{Question: frame.Question{Kind: frame.QuestionFromLesson, Given: make([]frame.MemberAnswer, 30)}})
	}
	l.room.questions.list[0].Open = false
	if grown := l.room.memoryBytes() - memoryBefore; grown < resultsBytesMax/2 || grown > 2*resultsBytesMax {
		t.Errorf("the room counts %d bytes for its results", grown)
	}

	l.stop()
	tablet := l.enter("Tablet", l.owner, "")
	kept, dropped := tablet.results(lessonRun), tablet.closed[0].Dropped
	if dropped == 0 || len(kept) < 400 || len(kept)+int(dropped) != asked || kept[0].Number != dropped+1 {
		t.Errorf("the room has kept %d questions from number %d on, and dropped %d", len(kept), kept[0].Number, dropped)
	}
}

// Fay's socket stays open all the time, and she never answers.
func TestAPhoneWithoutNetworkMissesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		offlineFrom, offlineUntil RealTime // the question opens at one second
		want                      string
	}{
		"she is online":      {want: "1 [{3 1}] [2]; [{2 Fay} {3 Gil}]"},
		"from just before":   {0, Minute, "1 [{3 1}] []; [{3 Gil}]"},
		"from just after":    {3 * Second, Minute, "1 [{3 1}] []; [{3 Gil}]"},
		"near the end":       {19 * Second, Minute, "1 [{3 1}] []; [{3 Gil}]"},
		"until near the end": {0, 17 * Second, "1 [{3 1}] []; [{3 Gil}]"},
	} {
		t.Run(name, func(t *testing.T) {
			l, ada, fay, gil := lessonRoom(t)
			l.hibernates = true
			for at := RealTime(0); at < 25*Second; at += Second {
				isOffline := at >= c.offlineFrom && at < c.offlineUntil
				if fay.noPings && !isOffline {
					fay.say(frame.ProbeReply{})
				}
				fay.noPings = isOffline

				switch at {
				case Second:
					ada.conduct(frame.AskQuestion, 0, 1)
				case 2 * Second:
					gil.ask(frame.Choose{QuestionNumber: 1, Choice: 1})
				}
				l.until(Second)
			}
			ada.expectResults(lessonRun, c.want)
		})
	}
}

func TestAStudentWhoMissedAQuestionHasTheTimeThatTheirPhoneShows(t *testing.T) {
	l, ada, fay, gil := lessonRoom(t)
	gil.choose(l.pose(ada, 1), 1)
	l.until(Minute)

	// Her phone lies idle.
	gil.choose(l.pose(ada, 2), 1)
	shownEnd := l.room.questions.lastSentAt + RealTime(fay.asked.MillisLeft)*Millisecond
	if left := shownEnd - l.now; left < 5*Second || left > excusedWait || gil.asked.MillisLeft < 15_000 {
		t.Fatalf("she sees %+v, and he sees %+v", fay.asked, gil.asked)
	}
	l.until(shownEnd - l.now - Millisecond)
	if !l.room.questions.list[0].Open {
		t.Error("the question has closed before her countdown has ended")
	}
	l.until(Second / 2)
	if l.room.questions.list[0].Open {
		t.Error("the question is open after her countdown has ended")
	}

	// She is back.
	gil.choose(l.pose(ada, 3), 1)
	l.until(4 * Second)
	fay.choose(3, 2)
	l.pose(ada, 4)
	if fay.asked.MillisLeft < 19_000 || len(fay.refused) > 0 {
		t.Errorf("she sees %+v after the refusals %q", fay.asked, fay.refused)
	}
}

func TestAQuestionThatWasCutShortCostsNoLaterOne(t *testing.T) {
	l, ada, _, gil := lessonRoom(t)
	gil.choose(l.pose(ada, 1), 1)
	l.until(3 * Second)
	ada.conduct(frame.Play, 0, 0) // Fay is still thinking

	for i, wantMissed := range []int{0, 1} {
		gil.choose(l.pose(ada, uint64(2+i)), 1)
		l.until(Minute)
		if q := l.room.questions.list[0]; q.Open || len(q.Missed) != wantMissed {
			t.Errorf("at her short countdown number %d, the question ends as %+v", 1+i, q.Question)
		}
	}
}

// Questions about the run can be frequent, so the class waits for an idle phone only at some of them.
func TestAPhoneShowsNoCountdownUnlessTheWorldWaitsForIt(t *testing.T) {
	l := newLab(t, "nodes 3\n", 1)
	ada, fay, gil := l.enter("Ada", l.owner, ""), l.guest("Fay"), l.guest("Gil")
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.conduct(frame.SetPace, 0, uint64(consensus.Second))
	ada.conduct(frame.Play, 0, 0)
	l.until(Minute) // both miss the first election
	gil.choose(1, 1)

	const elections = 6
	countdowns := 0
	for i := range elections {
		ada.act(fmt.Sprint("timeout n", 1+slices.IndexFunc([]consensus.NodeID{1, 2, 3}, func(id consensus.NodeID) bool { return !l.room.hasWon(id) })))
		l.waits(gil)
		hasCountdown := fay.asked.MillisLeft > 0
		gil.choose(gil.openQuestion(frame.QuestionWhoLeads, 0).Number, 1)
		if isOpen := fay.openQuestion(frame.QuestionWhoLeads, 0).Open; isOpen != hasCountdown {
			t.Errorf("election %d: she has a countdown: %t; the World waits for her: %t", i, hasCountdown, isOpen)
		}
		if hasCountdown {
			countdowns++
		}
		l.until(excusedWait)
	}
	if countdowns == 0 || countdowns == elections {
		t.Errorf("the World has waited for her at %d of %d elections", countdowns, elections)
	}
}

func TestNamesakesCanBeToldApart(t *testing.T) {
	l, ada, fay, gil := lessonRoom(t)
	fay.choose(l.pose(ada, 1), 1)
	gil.choose(1, 1)
	ada.ask(frame.Load{Script: "nodes 3\n"}) // the owner's page keeps the results of earlier runs
	l.pump()
	l.kill()
	ada.connect()
	gil.connect()
	ada.ask(frame.Conduct{Verb: frame.Remove, Member: fay.joined.Member})
	ada.conduct(frame.SetLocked, 0, 0)
	ada.ask(frame.Load{Script: "nodes 3\n"})
	l.pump()

	for _, name := range []string{"fay", "Hal", "Hal (7)", "Hal", "", ""} {
		l.guest(name)
	}
	gil.ask(frame.Conduct{Verb: frame.Rename, Text: "Hal"})
	l.enter("Ada", l.owner, "")

	var names []string
	for _, m := range ada.room.Members {
		names = append(names, m.Name)
	}
	if got, want := strings.Join(names, ", "), "Ada, Hal (3), fay, Hal, Hal (7), Hal (8), Somebody, Somebody (9), Ada"; got != want {
		t.Errorf("the members are %s, want %s", got, want)
	}
}

func TestAGuestGetsOnlyCountsAndTheirOwnAnswer(t *testing.T) {
	l, ada, fay, gil := lessonRoom(t)
	hal := l.guest("Hal")
	gil.choose(l.pose(ada, 1), 3)
	fay.choose(1, 1)
	l.until(Minute)
	expect := func(x *tab, want string) {
		t.Helper()
		if q := x.asked.List[0]; fmt.Sprint(q.Given, q.Missed) != want {
			t.Errorf("%s gets %+v, want %s", x.name, q, want)
		}
	}
	expect(ada, "[{3 3} {2 1}] [4]")
	expect(fay, "[{2 1} {0 3}] [0]")
	expect(hal, "[{0 1} {0 3}] [0]")

	ada.ask(frame.Conduct{Verb: frame.MakeOwner, Member: hal.joined.Member})
	l.until(Second)
	expect(hal, "[{3 3} {2 1}] [4]")
}

func TestAnIdleStudentMissesEachQuestionOnBothRelays(t *testing.T) {
	onBothRelays(t, func(t *testing.T, wait func(*lab, RealTime)) {
		l, ada, _, gil := lessonRoom(t)
		for step := range uint64(4) {
			gil.choose(l.pose(ada, step+1), 1)
			l.until(20 * Second)
			ada.conduct(frame.Pause, 0, 0)
			wait(l, Minute)
			ada.conduct(frame.Play, 0, 0)
		}
		ada.expectResults(lessonRun, "1 [{3 1}] [2]; 2 [{3 1}] [2]; 3 [{3 1}] [2]; 4 [{3 1}] [2]; [{2 Fay} {3 Gil}]")
	})
}

// Fay's phone is offline for a part of the countdown, and back for its end.
func TestTheRoomRemembersThatAPhoneWasOffline(t *testing.T) {
	for name, interrupt := range map[string]func(l *lab, ada, fay *tab){
		"a restart": func(l *lab, _, fay *tab) {
			l.until(14 * Second)
			l.kill()
			fay.noPings = false
			for _, x := range l.tabs {
				x.connect()
			}
		},
		"hibernation": func(l *lab, ada, fay *tab) {
			ada.conduct(frame.Pause, 0, 0)
			l.hibernate(30 * Second)
			fay.noPings = false
			fay.say(frame.ProbeReply{})
			ada.conduct(frame.Play, 0, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			l, ada, fay, gil := lessonRoom(t)
			gil.choose(l.pose(ada, 1), 1)
			fay.noPings = true
			interrupt(l, ada, fay)
			l.until(Minute)
			ada.expectResults(lessonRun, "1 [{3 1}] []; [{3 Gil}]")
		})
	}
}

func TestTheLastProbeComesASecondBeforeTheEnd(t *testing.T) {
	for _, isExcused := range []bool{false, true} {
		l, ada, fay, gil := lessonRoom(t)
		l.room.members[1].isExcused, l.room.members[1].wasIdle = isExcused, isExcused
		l.room.dirty, l.room.stateChanged = true, true
		ada.conduct(frame.AskQuestion, 0, 1)
		l.until(Second / 2)
		gil.choose(1, 1)
		l.until(l.room.countdownEnd(l.room.members[1]) - l.now - 1100*Millisecond)
		fay.noPings = true
		l.until(5 * Second)
		ada.expectResults(lessonRun, "1 [{3 1}] []; [{3 Gil}]")
	}
}

// These decide whether a member is asked, and has time to answer.
func TestARestartKeepsWhoIsAsked(t *testing.T) {
	l, _, _, _ := lessonRoom(t)
	l.room.excusedWaits, l.room.members[1].nextRoutineQuestion = 7, 8
	l.stop()
	if waits, next := l.room.excusedWaits, l.room.members[1].nextRoutineQuestion; waits != 7 || next != 8 {
		t.Errorf("the room has restored %d and %d", waits, next)
	}
}
