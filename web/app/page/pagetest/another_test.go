package pagetest

import "testing"

func TestAnotherRoomDoesNotInheritALessonsCluster(t *testing.T) {
	j := beginJourney(t, "raft")
	before := j.Side().Run.Setup
	holdClass(t, j, 0, "two-copies")
	j.browser.Wait(second)
	Expect(t, "the lesson's nodes", j.Side().Run.Setup.Nodes, 2)

	j.Acted(j.Classroom.Dialog.Toggle)
	j.Press("end")
	j.Press("end")
	j.Press("another")
	j.browser.Wait(second)
	Expect(t, "the algorithm", j.Side().Run.Setup.Engine, before.Engine)
	Expect(t, "the nodes", j.Side().Run.Setup.Nodes, before.Nodes)
}
