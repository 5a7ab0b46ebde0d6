package pagetest

import (
	"strings"
	"testing"

	"parley/web/app/components"
	"parley/web/app/player"
)

// Learn opens the page of a lesson or of practice.
func Learn(t testing.TB, address string, kept Storage) (*Visitor, *Platform) {
	t.Helper()
	p, o := NewVisitor(t, kept), &Platform{}
	p.SetPlatform(o)
	p.StartWith(address)
	p.Engines[0].Restart()
	p.Pump()
	if p.Player.Phase() != player.Running || p.Course.Practice() == nil && (p.Course.Lesson() == nil || p.Course.Lesson().Failure != "") {
		t.Fatalf("the lesson is not open: phase %d", p.Player.Phase())
	}
	return p, o
}

// GoOn presses Continue and waits until the run has arrived.
func (p *Visitor) GoOn() {
	p.T.Helper()
	step := p.Course.Lesson().StepIndex
	p.Acted(p.Course.Lesson().Advance)
	waited := 0
	for p.Course.Lesson().StepIndex == step || p.Course.Lesson().IsMoving() || p.Player.Phase() != player.Running {
		p.Play(second / 10)
		if waited++; waited > 61 {
			p.T.Fatalf("the next step is not there after 6 seconds: step %d, phase %d", p.Course.Lesson().StepIndex, p.Player.Phase())
		}
	}
}

func (p *Visitor) Says(want string) {
	p.T.Helper()
	c := p.Screen().Card
	all := c.Title + " " + c.Question + " " + Said(c.ResultText)
	for _, paragraph := range c.Paragraphs {
		for _, w := range paragraph {
			all += " " + w.Text
		}
	}
	for _, a := range c.Answers {
		all += " " + a.State + ": " + a.Text + " " + Said(a.Explanation)
	}
	if !strings.Contains(all, want) {
		p.T.Errorf("the card does not say %q, but %q", want, all)
	}
}

// Said returns a paragraph as text.
func Said(words []components.Span) (text string) {
	for _, w := range words {
		text += w.Text
	}
	return text
}

// InPlayground ends the address of a run with captions that opens in the playground, and not as a walkthrough.
const InPlayground = "&show=playground"

// Walkthrough goes through the steps of a walkthrough and returns what they say.
func (p *Visitor) Walkthrough() string {
	var said strings.Builder
	for range p.Course.Lesson().Plan.Steps {
		card := p.Screen().Card
		said.WriteString(card.Title + "\n")
		for _, paragraph := range card.Paragraphs {
			for _, w := range paragraph {
				said.WriteString(w.Text)
			}
			said.WriteString("\n")
		}
		p.GoOn()
	}
	return said.String()
}

// ShortWalkthrough is the address of a run in which two nodes win the same term.
const ShortWalkthrough = "s=raft-without-vote-once"
