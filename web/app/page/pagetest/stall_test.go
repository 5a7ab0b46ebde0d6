package pagetest

import (
	"testing"

	"parley/live/frame"
	"parley/live/room"
)

// changeLesson returns a class whose lesson will never reach its last step.
func changeLesson(t *testing.T) *class {
	c := holdClass(t, beginJourney(t, "raft"), 1, "cassandra")
	c.browser.Wait(second)
	c.Acted(func() { c.Actions.CrashOrRestart(2) })
	return c
}

func TestAChangedLessonEndsWhenNothingIsLeftToHappen(t *testing.T) {
	c := changeLesson(t)
	r := c.Classroom.Room()
	for n := 0; n < 400 && r.Status.IsLessonRunning(); n++ {
		c.browser.Wait(second)
		c.answer(1)
	}
	Expect(t, "the lesson is running", r.Status.IsLessonRunning(), false)
	next, _ := c.Classroom.NextInCourse()
	Expect(t, "the teacher is offered the next run", next != "", true)
}

// stepUntilIdle pauses a class after its first step, and steps until nothing is left to happen.
func (c *class) stepUntilIdle() {
	r := c.Classroom.Room()
	for n := 0; n < 400 && r.Side().Head.Time < 100*ms; n++ {
		c.browser.Wait(100 * ms)
		c.answer(1)
	}

	c.Acted(c.TogglePlay)
	for n := 0; n < 100 && r.Side().Head.State != frame.Idle; n++ {
		r.SendRequest(frame.Conduct{Verb: frame.Step})
		c.browser.Wait(second)
	}
	Expect(c.T, "the run", r.Side().Head.State, frame.Idle)
	Expect(c.T, "the paused lesson is running", r.Status.IsLessonRunning(), true)
}

func TestAChangedLessonThatWasSteppedThroughEndsWhenItPlays(t *testing.T) {
	c := changeLesson(t)
	c.stepUntilIdle()

	c.Acted(c.TogglePlay)
	Expect(t, "the lesson is running", c.Classroom.Room().Status.IsLessonRunning(), false)
}

func TestALostEndOfALessonIsSentAgain(t *testing.T) {
	c := changeLesson(t)
	c.stepUntilIdle()
	r := c.Classroom.Room()

	r.SendRequest(frame.Conduct{Verb: frame.Play})
	c.turn() // the room gets that request, but not the one that follows it
	c.loseRequests(c.browser.Pump)
	Expect(t, "the room", r.Status.State, frame.Playing)
	Expect(t, "the lesson is running after the loss", r.Status.IsLessonRunning(), true)

	c.Acted(c.TogglePlay)
	c.Acted(c.TogglePlay)
	Expect(t, "the lesson is running after a pause", r.Status.IsLessonRunning(), false)
}

// loseRequests loses what the teacher's page sends meanwhile. The Worker can lose what a room has not stored yet, and keep
// its sockets.
func (c *class) loseRequests(meanwhile func()) {
	var own *socket
	for _, s := range c.browser.sockets {
		if s.p == c.Visitor {
			own = s.opener
		}
	}

	own.room, _ = room.New(room.Config{}, "abcdefghijkl9", "nodes 3\n", "key", c.browser.now) // the instance that is lost
	meanwhile()
	own.room = c.browser.Room
}

func TestALessonGoesOnAfterALostRequest(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.browser.Wait(second)
	r := c.Classroom.Room()

	c.loseRequests(func() {
		for n := 0; n < 600 && r.Questions.LessonWait != frame.WaitsForPage; n++ {
			c.browser.Wait(100 * ms)
		}
	})

	step := r.Questions.LessonStep
	c.browser.Wait(5 * second)
	Expect(t, "the step", r.Questions.LessonStep, step+1)
}
