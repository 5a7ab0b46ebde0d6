package pagetest

import (
	"strconv"
	"testing"

	"parley/live/frame"
	"parley/web/app/classroom"
)

// playToLastStep lets everybody answer until the lesson has shown its last step.
func (c *class) playToLastStep() {
	c.t.Helper()
	for range 600 {
		c.browser.Wait(second / 2)
		if !c.Classroom.IsLessonRunning() {
			return
		}
		c.answer(1)
	}
	c.t.Fatal("the lesson does not end")
}

func TestARunThatNeverBeganLeavesNoMark(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.answerQuestion()
	tablet := c.openOwnerLink()
	c.endRoom(tablet)
	expectMark(t, c.earlierClasses(tablet), false)
}

func TestARunBeforeADeviceCameIsMarked(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.answerQuestion()
	c.Acted(func() { c.Classroom.LoadNextRun(classroom.NextSameRun) })
	c.Classroom.Room().SetPlaying(true)
	tablet := c.openOwnerLink()
	clear(c.saw)
	c.answerQuestion()
	c.endRoom(tablet)
	expectMark(t, c.earlierClasses(tablet), true)
}

func TestALessonThatReachedItsLastStepIsComplete(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash", 1, 2, 3)
	c.Classroom.SetRights(strconv.Itoa(int(frame.MayAct)))
	c.playToLastStep()
	c.browser.Close(c.Visitor)

	for i := range 400 {
		c.browser.Wait(second / 2)
		if i%100 == 60 {
			c.causeElection()
		}
		c.answer(1)
	}

	p := c.earlierClasses(c.Visitor)
	expectMark(t, p, false)
	file := p.Platform.(*tabPlatform).Saved
	tablet := c.openOwnerLink()
	Expect(t, "the file of a device that comes later", savedFile(tablet), file)
	c.browser.Close(tablet)
	expectMark(t, c.earlierClasses(tablet), false)
}

func TestAClassWhoseAnswersWereNeverFetchedStaysListed(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.waitForQuestion()
	tablet := c.openOwnerLink()
	c.browser.Close(c.Visitor)
	c.answerQuestion()
	c.endRoom(tablet)

	p := c.earlierClasses(c.Visitor)
	p.Press("class-return")
	c.browser.Wait(second)

	p = c.earlierClasses(p)
	rows := p.Screen().Room.Classes
	if len(rows) != 1 {
		t.Fatalf("%d classes are listed, want 1", len(rows))
	}
	Contains(t, "the warning", rows[0].Warning, possiblyIncomplete)
	Expect(t, "the way back to an ended room", p.HasButton("class-return"), false)
}

func TestAClassThatIsKnownToHaveNoAnswersIsNotListed(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.browser.Wait(second)
	c.endRoom(c.Visitor)
	Expect(t, "the classes", len(c.earlierClasses(c.Visitor).Screen().Room.Classes), 0)
}
