package pagetest

import (
	"slices"
	"testing"

	"parley/web/app/classroom"
	"parley/web/app/components/widget"
)

func TestTheAlgorithmOfALessonCanFollowIt(t *testing.T) {
	const raft = classroom.NextAlgorithmPrefix + "raft"
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash", 1)
	c.answerQuestion()
	results := len(c.Classroom.Class().Results)

	c.Press("room")
	hasRaft := func(g widget.ChoiceGroup) bool {
		return slices.ContainsFunc(g.Choices, func(choice widget.Choice) bool { return choice.Name == raft })
	}
	Expect(t, "Raft is among the next runs", slices.ContainsFunc(c.Screen().Room.NextRunGroups, hasRaft), true)

	c.Acted(func() { c.Classroom.LoadNextRun(raft) })
	c.browser.Wait(second)
	student := c.students[1]
	Expect(t, "the lesson", student.Classroom.Room().Status.Lesson, "")
	Expect(t, "the algorithm", student.Side().Algorithm(), "raft")
	Expect(t, "the student's node", student.Classroom.Room().MyNode(), 1)
	Expect(t, "the results", len(c.Classroom.Class().Results), results)
}
