package pagetest

import (
	"testing"

	"parley/live/frame"
)

func TestAClosedTabCrashesItsNodeOnlyAfterTheLastStep(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash", 2, 3)
	c.waitForQuestion()
	closeLastTab := func() (isUp bool) {
		phone := c.students[len(c.students)-1]
		node := phone.Classroom.Room().MyNode()
		c.students = c.students[:len(c.students)-1]
		c.browser.Close(phone)
		c.browser.Wait(2 * second)
		return c.Side().Run.Head().Node(node).Up
	}
	Expect(t, "the node is up during the lesson", closeLastTab(), true)

	for n := 0; n < 600 && c.Classroom.IsLessonRunning(); n++ {
		c.answer(1)
		c.browser.Wait(second / 2)
	}
	Expect(t, "the page warns of the crash", c.Classroom.Room().NodesCrashWithTab(), true)
	Expect(t, "the node is up after the lesson", closeLastTab(), false)
}

// Another tab of the teacher may be behind.
func TestALateStopDoesNotFreezeAnEndedLesson(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.playToLastStep()
	r := c.Classroom.Room()
	stop := c.Side().Head.Time + ms
	r.SendRequest(frame.Conduct{Verb: frame.ExpectStep, Value: uint64(stop)})
	c.browser.Wait(90 * second)
	Expect(t, "the run has gone on", c.Side().Head.Time > stop, true)
}
