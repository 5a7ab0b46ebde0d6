package room

import (
	"fmt"
	"testing"

	"parley/consensus"
	"parley/live/frame"
)

// The World stands still while the class reads, in each way of asking. Two texts at one moment come one after the other.
func TestTheWorldWaitsForReaders(t *testing.T) {
	const due = 100 * consensus.Millisecond
	for _, mode := range []frame.QuestionMode{frame.AsksNever, frame.AsksWithoutWaiting, frame.AsksAndWaits} {
		l, tabs := class(t, classScript, 81)
		ada, ben := tabs[0], tabs[1]
		expect := func(when string, step uint32, wait frame.LessonWait) {
			t.Helper()
			stands := ben.head.Time == due && ben.head.Pace == 0
			if got := ben.asked; got.LessonStep != step || got.LessonWait != wait || got.MillisLeft != 0 || stands != (wait != frame.NoLessonWait) {
				t.Fatalf("mode %d, %s: the World is at %v, and the room says %+v", mode, when, ben.head.Time, got)
			}
		}
		show := func(step uint64) { ada.ask(frame.Conduct{Verb: frame.ShowStep, Value: step, Millis: 5000}) }
		ada.conduct(frame.SetQuestionMode, 0, uint64(mode))
		ada.ask(frame.Load{Script: lessonScript, Lesson: "leader-crash"})
		show(9) // it was meant for the run before
		ada.conduct(frame.ExpectStep, 0, uint64(due))
		ada.conduct(frame.Play, 0, 0)
		l.waits(ada)
		expect("at the step", 0, frame.WaitsForPage)

		show(1)
		l.until(4 * Second)
		expect("before the time is up", 1, frame.WaitsForReaders)
		show(1) // the page of another owner
		l.until(2 * Second)
		expect("after the first text", 1, frame.WaitsForPage)

		show(2)
		ada.conduct(frame.ExpectStep, 0, 0)
		l.until(Second)
		ada.conduct(frame.Pause, 0, 0)
		l.until(Minute)
		l.kill()
		for _, x := range tabs {
			x.connect()
		}
		l.until(Minute)
		expect("after a pause and a restart", 2, frame.WaitsForReaders)
		ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksNever))
		ada.conduct(frame.Play, 0, 0)
		l.until(Second)
		expect("after Play", 2, frame.NoLessonWait)
		l.rest(ada)
		l.asWritten()
	}
}

// The teacher ends a reading early. A second click leaves the next question open. The text of its step closes it.
func TestATeacherGoesOnAfterAText(t *testing.T) {
	l, ada, fay, _ := lessonRoom(t)
	ada.ask(frame.Conduct{Verb: frame.ShowStep, Value: 1, Millis: frame.ReadingMillisMax})
	ada.conduct(frame.ShowStep, 0, 1)
	l.until(Second)
	if fay.asked.LessonWait != frame.NoLessonWait {
		t.Errorf("after the first click: %+v", fay.asked)
	}
	l.pose(ada, 2)
	for step, isOpen := range []bool{true, false} {
		ada.conduct(frame.ShowStep, 0, uint64(step+1))
		l.until(Second)
		if fay.asked.List[0].Open != isOpen || fay.room.Members[1].Excused {
			t.Errorf("after step %d: %+v", step+1, fay.asked)
		}
	}
}

func TestOnlyOwnersShowStepsOfALesson(t *testing.T) {
	l, ada, fay, _ := lessonRoom(t)
	l.refuses(fay, frame.Conduct{Verb: frame.ShowStep, Value: 1}, l.room.ownersOnlyError().Error())
	l.refuses(ada, frame.Conduct{Verb: frame.ShowStep, Value: lessonStepMax + 1}, errNoSuchStep.Error())
	ada.ask(frame.Load{Script: "nodes 3\n"})
	l.refuses(ada, frame.Conduct{Verb: frame.ShowStep, Value: 1}, errNoSuchStep.Error())
}

func TestPlayEndsTheReadingTime(t *testing.T) {
	l, ada, _, _ := lessonRoom(t)
	ada.ask(frame.Conduct{Verb: frame.ShowStep, Value: 1, Millis: 10_000})
	l.until(Second)
	before := ada.asked.LessonWait
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	if before != frame.WaitsForReaders || ada.asked.LessonWait != frame.NoLessonWait {
		t.Errorf("the wait was %d, and is %d", before, ada.asked.LessonWait)
	}
}

func TestARemovalKeepsTheResultsOfClosedQuestions(t *testing.T) {
	l, ada, fay, gil := lessonRoom(t)
	number := l.pose(ada, 1)
	for _, x := range []*tab{fay, gil} {
		x.ask(frame.Choose{QuestionNumber: number, Choice: 1})
	}
	l.until(Second)
	ada.ask(frame.Conduct{Verb: frame.Remove, Member: fay.joined.Member})
	l.until(Second)
	if q := ada.asked.List[0]; q.Open || len(q.Given) != 2 {
		t.Errorf("the question is %+v", q)
	}
}

func TestGuestsActOnlyAfterTheLastStep(t *testing.T) {
	const refusal = "only the owner can act during a lesson, and that is Ada"
	l, ada, fay, _ := lessonRoom(t)
	ada.conduct(frame.SetRights, 0, uint64(frame.MayAct))
	fay.conduct(frame.Claim, 1, 0)
	ada.act("timeout n2")
	ada.conduct(frame.EndLesson, 0, lessonRun-1) // it was meant for the run before
	l.until(Second)
	for _, line := range []string{"timeout n1", "crash n1", "request c1: set x 1"} {
		l.refuses(fay, frame.ActLine{Text: line}, refusal)
	}

	ada.conduct(frame.EndLesson, 0, lessonRun)
	l.pump()
	l.kill()
	fay.connect()
	l.pump()
	fay.act("crash n1")
	l.until(Second)
	if len(fay.dids) != 2 || l.room.world.Up(1) || fay.room.GuestRights() != frame.MayAct {
		t.Errorf("after the lesson, the actions are %q, and the room is %+v", fay.dids, fay.room)
	}

	ada.connect()
	ada.ask(frame.Load{Script: "nodes 3\n", Lesson: "stop"})
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	l.refuses(fay, frame.ActLine{Text: "crash n1"}, refusal)
}

func TestAGuestsAnswerIsNotAppliedDuringALesson(t *testing.T) {
	for lesson, wantLies := range map[string]int{"": 1, "stop": 0} {
		l := newLab(t, "nodes 3\n", 6)
		ada, fay, gil := l.enter("Ada", l.owner, ""), l.guest("Fay"), l.guest("Gil")
		ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndAppliesAnswers))
		ada.ask(frame.Load{Script: "nodes 3\nat 1ms timeout n1\n", Lesson: lesson})
		ada.conduct(frame.AskForNodes, 0, lessonRun)
		fay.conduct(frame.Claim, 2, 0)
		gil.ask(frame.Choose{Choice: frame.SkipQuestions})
		ada.conduct(frame.Play, 0, 0)
		l.waits(fay)
		number := fay.openQuestion(frame.QuestionWillAccept, 2).Number
		fay.choose(number, frame.No)
		l.until(2 * Second)

		if len(fay.dids) != wantLies {
			t.Errorf("lesson %q: the actions are %q", lesson, fay.dids)
		}
		if got := fmt.Sprint(gil.asked.List[number-1].Given); got != fmt.Sprint([]frame.MemberAnswer{{Choice: frame.Hidden}}) {
			t.Errorf("lesson %q: another guest sees the answer for a node as %s", lesson, got)
		}
	}
}

func TestALessonWaitsForItsOwner(t *testing.T) {
	const start, due = 200 * consensus.Millisecond, 210 * consensus.Millisecond // lessonRoom stops short of both
	expect := func(ada *tab) { ada.conduct(frame.ExpectStep, 0, uint64(due)) }
	for name, c := range map[string]struct {
		before func(l *lab, ada *tab)
		stays  bool           // her socket stays open
		stop   consensus.Time // how far the World may run
	}{
		"she leaves":                      {before: func(_ *lab, ada *tab) { expect(ada) }, stop: due},
		"her page is silent":              {before: func(_ *lab, ada *tab) { expect(ada) }, stays: true, stop: due},
		"she leaves before naming a stop": {before: func(*lab, *tab) {}, stop: start},
		"her page lacks the lesson": {
			before: func(_ *lab, ada *tab) { ada.conduct(frame.SetLacksLesson, 0, 1) }, stays: true, stop: start,
		},
		"she leaves while the class reads": {before: func(_ *lab, ada *tab) {
			ada.ask(frame.Conduct{Verb: frame.ShowStep, Value: 1, Millis: 5000})
			expect(ada)
		}, stop: due},
		"her page falls silent after asking": {before: func(l *lab, ada *tab) {
			expect(ada)
			l.until(10 * Second)
			ada.conduct(frame.AskQuestion, 0, 1)
		}, stays: true, stop: due + 1},
	} {
		t.Run(name, func(t *testing.T) {
			onBothRelays(t, func(t *testing.T, wait func(*lab, RealTime)) {
				l, ada, fay, gil := lessonRoom(t)
				expectWait := func(when string) {
					t.Helper()
					wait(l, 2*Minute)
					l.until(pageTimeout + Second)
					if at := l.room.world.Now(); at > c.stop || fay.asked.LessonWait != frame.WaitsForOwner {
						t.Fatalf("%s, the World is at %v, and the room says %+v", when, at, fay.asked)
					}
					if at, isDue := l.room.NextTickTime(); isDue {
						t.Errorf("%s, the room wants to wake up after %d ms", when, (at-l.now)/Millisecond)
					}
				}
				c.before(l, ada)
				l.pump()
				if !c.stays {
					ada.shut()
				}
				expectWait("at first")

				l.kill()
				fay.connect()
				gil.connect()
				expectWait("after a restart")

				ada.connect()
				ada.conduct(frame.SetLacksLesson, 0, 0)
				ada.conduct(frame.ExpectStep, 0, uint64(10*consensus.Second))
				wait(l, 8*Second)
				if at := l.room.world.Now(); at <= due+1 || fay.asked.LessonWait != frame.NoLessonWait {
					t.Errorf("she is back, the World is at %v, and the room says %+v", at, fay.asked)
				}
			})
		})
	}
}

func TestAnOwnersPauseOutlastsHerAbsence(t *testing.T) {
	l, ada, fay, _ := lessonRoom(t)
	ada.conduct(frame.Pause, 0, 0)
	l.pump()
	ada.shut()
	l.until(Minute)
	at := l.room.world.Now()

	ada.connect()
	ada.conduct(frame.ExpectStep, 0, uint64(consensus.Second))
	l.until(Minute)
	if fay.room.State != frame.Paused || l.room.world.Now() != at {
		t.Errorf("the World has moved from %v to %v, and the room is %+v", at, l.room.world.Now(), fay.room)
	}
}

func TestARunGoesOnWithoutItsOwnerAfterTheLastStep(t *testing.T) {
	l, ada, fay, _ := lessonRoom(t)
	due := l.room.world.Now() + consensus.Millisecond
	ada.conduct(frame.ExpectStep, 0, uint64(due))
	ada.conduct(frame.EndLesson, 0, lessonRun)
	l.pump()
	ada.shut()
	l.until(10 * Second)
	if at := l.room.world.Now(); at <= due || fay.asked.LessonWait != frame.NoLessonWait {
		t.Errorf("the World is at %v, and the room says %+v", at, fay.asked)
	}
}

// The page's word counts for one run, and outlasts a restart of the relay.
func TestALessonAsksForNodesOnlyIfItsPageSaysSo(t *testing.T) {
	for run, want := range map[uint64]bool{lessonRun - 1: false, lessonRun: true} {
		l, tabs := class(t, classScript, 82)
		ada := tabs[0]
		ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
		ada.ask(frame.Load{Script: "nodes 5\nat 1ms timeout n1\n", Lesson: "leader-crash"})
		l.until(Second)
		ada.conduct(frame.AskForNodes, 0, run)
		l.until(Second)
		l.kill()
		for _, x := range tabs {
			x.connect()
		}

		ada.conduct(frame.Play, 0, 0)
		l.until(5 * Second)
		if got := len(ada.asked.List) > 0; got != want {
			t.Errorf("after a request for run %d, the questions are %+v", run, ada.asked.List)
		}
	}
}
