package pagetest

import "testing"

func TestAStudentIsOfferedNoFaultsDuringALesson(t *testing.T) {
	c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
	c.waitForQuestion()
	for p, want := range map[*Visitor]bool{c.Visitor: true, c.students[0]: false} {
		p.Press("tools")
		for _, name := range []string{"split", "slow-link", "add-node"} {
			Expect(t, "the tool "+name, p.HasButton(name), want)
		}
	}
}
