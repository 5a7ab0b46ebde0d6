package pagetest

import (
	"encoding/csv"
	"strconv"
	"strings"
	"testing"

	"parley/live/frame"
	"parley/web/app/classroom"
)

const possiblyIncomplete = "Possibly incomplete"

// waitForQuestion lets time pass until the first student's phone shows an open question.
func (c *class) waitForQuestion() {
	c.t.Helper()
	for range 400 {
		if q := c.students[0].Classroom.Room().ShownQuestion(); q != nil && q.Open {
			return
		}
		c.browser.Wait(second / 2)
	}
	c.t.Fatal("the room asks no question")
}

// answerQuestion has everybody answer the next question, which closes it.
func (c *class) answerQuestion() {
	c.t.Helper()
	c.waitForQuestion()
	c.answer(1)
	c.browser.Wait(second)
}

// openOwnerLink opens the room on another device of the teacher.
func (c *class) openOwnerLink() *Visitor {
	address := "r/" + c.Classroom.Room().ID
	device := NewVisitor(c.t, Storage{"name": "Tablet"})
	device.Classroom.TakeOwnerKey(address + "#owner=" + c.Classroom.Room().OwnerKey)
	c.browser.load(device, NewHistory(address))
	c.browser.Wait(second)
	return device
}

// earlierClasses opens the front page with the storage of a tab, and then the list of classes.
func (c *class) earlierClasses(closed *Visitor) *Visitor {
	for key := range closed.Stored {
		if strings.HasPrefix(key, "run.") {
			delete(closed.Stored, key)
		}
	}
	p := NewVisitor(c.t, closed.Stored)
	c.browser.load(p, NewHistory(""))
	c.browser.Wait(second)
	p.Acted(func() { p.RunCommand("classes") })
	return p
}

func (c *class) endRoom(owner *Visitor) {
	owner.Classroom.Room().SendRequest(frame.Conduct{Verb: frame.End})
	c.browser.Wait(second)
}

// expectMark checks the mark of the first class in the list, in its results, and in the name of its file.
func expectMark(t *testing.T, p *Visitor, want bool) {
	t.Helper()
	Expect(t, "the mark in the list", strings.Contains(p.Screen().Room.Classes[0].Warning, possiblyIncomplete), want)
	p.Press("class-results")
	Expect(t, "the mark in the results", strings.Contains(p.Screen().Room.Warning, possiblyIncomplete), want)
	p.Press("save-results")
	Expect(t, "the mark in the file's name", strings.Contains(p.Platform.(*tabPlatform).SavedName, "-possibly-incomplete"), want)
	p.Press("back")
}

func TestEarlierClassesLeadBackToAnswersGivenMeanwhile(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.waitForQuestion()
	c.browser.Close(c.Visitor)
	c.answerQuestion()

	p := c.earlierClasses(c.Visitor)
	Contains(t, "the warning", p.Screen().Room.Classes[0].Warning, possiblyIncomplete)
	p.Press("class-return")
	c.browser.Wait(second)
	c.check(savedFile(p))
	Expect(t, "the warning while the tab follows the run", p.Screen().Room.Warning, "")

	c.endRoom(p)
	p = c.earlierClasses(p)
	expectMark(t, p, false)
	Expect(t, "the name of the class", p.Screen().Room.Classes[0].Summary, "1 question: The leader crashes")
	Expect(t, "the way back to an ended room", p.HasButton("class-return"), false)
}

func TestAClassWhoseRoomEndedUnseenStaysMarked(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.answerQuestion()
	tablet := c.openOwnerLink()
	c.browser.Close(c.Visitor)
	c.endRoom(tablet)

	p := c.earlierClasses(c.Visitor)
	expectMark(t, p, true)
	p.Press("class-return")
	c.browser.Wait(second)

	p = c.earlierClasses(p)
	expectMark(t, p, true)
	Expect(t, "the way back to an ended room", p.HasButton("class-return"), false)
}

func TestTheProjectorSavesResults(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.Acted(c.Classroom.ShowWall)
	c.browser.Wait(second)
	projector := c.browser.Tabs[len(c.browser.Tabs)-1]
	c.browser.Close(c.Visitor)
	c.answerQuestion()

	p := c.earlierClasses(projector)
	p.Press("class-csv")
	c.check(p.Platform.(*tabPlatform).Saved)
}

func TestARunThatAnotherDeviceEndedIsMarked(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.answerQuestion()
	tablet := c.openOwnerLink()
	c.isOffline = true
	c.answerQuestion()
	tablet.Acted(func() { tablet.Classroom.LoadNextRun(classroom.NextSameRun) })
	c.browser.Wait(second)

	c.reconnect(c.Visitor)
	c.browser.Wait(second)
	c.Acted(c.Classroom.ShowResults)
	Contains(t, "the warning in the room", c.Screen().Room.Warning, possiblyIncomplete)

	c.endRoom(c.Visitor)
	expectMark(t, c.earlierClasses(c.Visitor), true)
}

func TestResultsAreStoredWhenThereIsSpaceAgain(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.waitForQuestion()
	c.Stored[Refuses] = "yes"
	c.answerQuestion()
	delete(c.Stored, Refuses)
	c.Save()
	c.browser.Close(c.Visitor)

	p := c.earlierClasses(c.Visitor)
	p.Press("class-csv")
	c.check(p.Platform.(*tabPlatform).Saved)
}

func TestAQuestionThatTheEndCutsShortCountsIfItsAnswerIsKnown(t *testing.T) {
	for want, isRunChanged := range map[string]bool{"N4": false, "": true} {
		c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
		c.waitForQuestion()
		c.students = c.students[:3]
		c.answer(1)
		if isRunChanged {
			c.Acted(func() { c.Actions.CrashOrRestart(1) })
		}
		c.endRoom(c.Visitor)

		table, _ := csv.NewReader(strings.NewReader(savedFile(c.Visitor))).ReadAll()
		Expect(t, "the right answer", table[1][3], want)
		Expect(t, "the first student's question counts", table[2][2] == "1", !isRunChanged)
	}
}

func TestAnExpectedAnswerIsRetractedWhenTheRunChanges(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.waitForQuestion()
	c.Classroom.Room().SetPlaying(false)
	c.answerQuestion()
	Expect(t, "the right answer", c.Classroom.Class().Results[0].RightAnswer, "N4")

	c.Acted(func() { c.Actions.CrashOrRestart(4) })
	c.browser.Wait(second)
	c.endRoom(c.Visitor)
	p := c.earlierClasses(c.Visitor)
	Expect(t, "the right answer once N4 is down", p.Classroom.Dialog.Classes[0].Results[0].RightAnswer, "")
}

func TestGuestsMayActOnceAChangedLessonIsOver(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.Classroom.SetRights(strconv.Itoa(int(frame.MayAct)))
	c.waitForQuestion()
	c.Acted(func() { c.Actions.CrashOrRestart(4) })
	c.Acted(func() { c.Actions.CrashOrRestart(1) })
	c.browser.Wait(240 * second)
	Expect(t, "why a student cannot act", c.students[0].Classroom.Room().WhyCannotAct(), "")
}
