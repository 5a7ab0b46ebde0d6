package room

import (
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
