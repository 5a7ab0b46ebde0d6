package pagetest

import (
	"testing"

	"parley/web/app/page"
)

func TestASecondPressLeavesANewQuestionOpen(t *testing.T) {
	for name, press := range map[string]func(*Visitor){
		"the button":    func(p *Visitor) { p.Press("go-on") },
		"the arrow key": func(p *Visitor) { p.Acted(func() { p.PressKey(page.Key{Name: "ArrowRight"}) }) },
	} {
		t.Run(name, func(t *testing.T) {
			c := holdClass(t, beginJourney(t, "raft"), 1, "leader-crash")
			isOpen := func() bool { return c.students[0].Classroom.Room().ShownQuestion().Open }
			c.waitForQuestion()
			c.browser.Wait(second)
			press(c.Visitor)
			c.browser.Wait(second / 2)
			if !isOpen() {
				t.Fatal("the question is closed")
			}

			c.browser.Wait(second)
			press(c.Visitor)
			c.browser.Wait(second / 2)
			Expect(t, "the question is open after a later press", isOpen(), false)
		})
	}
}
