package pagetest

import (
	"strings"
	"testing"

	"parley/web/app/classroom"
	"parley/web/lesson"
)

// betweenParts holds the first part of a lesson that has four. The tablet is a second device of the teacher.
func betweenParts(t *testing.T) (c *class, tablet *Visitor) {
	c = holdClass(t, beginJourney(t, "raft"), 1, "two-leaders")
	c.playToLastStep()
	c.browser.Wait(second)
	_, label := c.Classroom.NextInCourse()
	Expect(t, "the button", label, "Continue with part 2 of 4")
	return c, c.openOwnerLink()
}

// holdNextPart lets a device run the next part, up to its last step.
func (c *class) holdNextPart(device *Visitor) {
	first := c.Visitor
	c.journey.Visitor = device
	clear(c.saw)
	c.Acted(c.Classroom.StartNextRun)
	c.browser.Wait(second)
	c.playToLastStep()
	c.browser.Wait(second)
	c.journey.Visitor = first
}

func TestAPartThatAnotherDeviceRanIsMarked(t *testing.T) {
	c, tablet := betweenParts(t)
	c.browser.Close(c.Visitor)
	c.holdNextPart(tablet)
	c.endRoom(tablet)
	expectMark(t, c.earlierClasses(c.Visitor), true)
	expectMark(t, c.earlierClasses(tablet), false)
}

func TestADeviceThatCameBetweenPartsAndLeftIsMarked(t *testing.T) {
	c, tablet := betweenParts(t)
	c.browser.Close(tablet)
	c.holdNextPart(c.Visitor)
	c.endRoom(c.Visitor)
	expectMark(t, c.earlierClasses(tablet), true)
	expectMark(t, c.earlierClasses(c.Visitor), false)
}

func TestAClassThatEndsBetweenPartsIsComplete(t *testing.T) {
	c, tablet := betweenParts(t)
	c.Acted(c.Classroom.ShowResults)
	Expect(t, "the warning in the room", c.Screen().Room.Warning, "")
	c.endRoom(tablet)
	expectMark(t, c.earlierClasses(c.Visitor), false)
}

func TestADeviceThatReturnsDuringTheNextPartIsComplete(t *testing.T) {
	c, tablet := betweenParts(t)
	c.browser.Close(c.Visitor)
	c.holdNextPart(tablet)
	p := c.earlierClasses(c.Visitor)
	p.Press("class-return")
	c.browser.Wait(second)
	Expect(t, "the file", savedFile(p), savedFile(tablet))
	c.endRoom(tablet)
	expectMark(t, c.earlierClasses(p), false)
}

func TestALessonWhosePartsHaveAllRunIsComplete(t *testing.T) {
	c, _ := betweenParts(t)
	for range 3 {
		c.holdNextPart(c.Visitor)
	}
	c.browser.Close(c.Visitor)
	expectMark(t, c.earlierClasses(c.Visitor), false)
}

func TestResultsHaveTheTitleOfEachLesson(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "")
	all, _ := AllLessons()
	var want []string
	for _, name := range []string{"majority", "consistent", "repair", "kafka", "two-copies", "highest-ballot"} {
		c.Acted(func() { c.Classroom.LoadNextRun(classroom.NextLessonPrefix + name) })
		c.Classroom.Room().SetPlaying(true)
		clear(c.saw)
		c.playToLastStep()

		plan, _ := lesson.Parse(name, all[name], "en")
		want = append(want, plan.Text.Title)
	}
	Expect(t, "the titles", strings.Join(c.Classroom.Class().Titles(), "|"), strings.Join(want, "|"))
}

func TestASecondPressLoadsTheNextPartOnce(t *testing.T) {
	c, _ := betweenParts(t)
	before := c.Classroom.Room().Status.RunNumber
	c.Classroom.StartNextRun()
	c.Classroom.StartNextRun()
	c.browser.Wait(second)
	Expect(t, "the notices", c.Notices(), "")
	Expect(t, "the number of the run", c.Classroom.Room().Status.RunNumber, before+1)
}

func TestTheNextPartCanBeRequestedAgainAfterALostRequest(t *testing.T) {
	c, _ := betweenParts(t)
	before := c.Classroom.Room().Status.RunNumber
	c.loseRequests(func() {
		c.Classroom.StartNextRun()
		c.browser.Wait(second)
	})
	for range 2 { // the first press only finds that out
		c.Classroom.StartNextRun()
		c.browser.Wait(second)
	}
	Expect(t, "the number of the run", c.Classroom.Room().Status.RunNumber, before+1)
}

func TestResultsTellARepeatedQuestionApart(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "consistent")
	c.playToLastStep()
	c.browser.Wait(second)
	for range 2 {
		c.holdNextPart(c.Visitor)
	}

	asked := map[string]bool{}
	for _, result := range c.Classroom.Class().Results {
		asked[result.Question] = true
	}
	Expect(t, "the different questions", len(asked), 6)
	Expect(t, "the fourth is there", asked["What “consistent” means · C3 reads too · Could a single node have given this answer?"], true)
}

// The results name a repeated question by the title of its step.
func TestNoLessonRepeatsAQuestionUnderOneTitle(t *testing.T) {
	all, _ := AllLessons()
	for name, files := range all {
		for _, language := range []string{"en", "zh"} {
			plan, _ := lesson.Parse(name, files, language)
			asked := map[string]bool{}
			for _, step := range plan.Steps {
				heading := step.Text.Title + " · " + step.Text.Question
				if step.Kind == lesson.Predict && asked[heading] {
					t.Errorf("%s repeats %q", name, heading)
				}
				asked[heading] = true
			}
		}
	}
}
