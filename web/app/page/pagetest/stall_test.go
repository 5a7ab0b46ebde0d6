package pagetest

import (
	"testing"

	"parley/live/frame"
	"parley/live/room"
)

func TestAChangedLessonEndsWhenNothingIsLeftToHappen(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "cassandra")
	c.browser.Wait(second)
	c.Acted(func() { c.Actions.CrashOrRestart(2) })

	r := c.Classroom.Room()
	for n := 0; n < 400 && r.Status.IsLessonRunning(); n++ {
		c.browser.Wait(second)
		c.answer(1)
	}
	Expect(t, "the lesson is running", r.Status.IsLessonRunning(), false)
	next, _ := c.Classroom.NextInCourse()
	Expect(t, "the teacher is offered the next run", next != "", true)
}

// The Worker can lose what a room has not stored yet, and keep its sockets.
func TestALessonGoesOnAfterALostRequest(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.browser.Wait(second)
	r := c.Classroom.Room()

	var own *socket
	for _, s := range c.browser.sockets {
		if s.p == c.Visitor {
			own = s.opener
		}
	}
	own.room, _ = room.New(room.Config{}, "abcdefghijkl9", "nodes 3\n", "key", c.browser.now) // the instance that is lost
	for n := 0; n < 600 && r.Questions.LessonWait != frame.WaitsForPage; n++ {
		c.browser.Wait(100 * ms)
	}
	own.room = c.browser.Room

	step := r.Questions.LessonStep
	c.browser.Wait(5 * second)
	Expect(t, "the step", r.Questions.LessonStep, step+1)
}
