package course_test

import (
	"io/fs"
	"strings"
	"testing"

	"parley/content/scenarios"
	"parley/internal/tier"
	"parley/web/app/page/pagetest"
)

func awaitWalkthrough(p *pagetest.Visitor) {
	p.T.Helper()
	p.Until("the walkthrough", func() bool { return p.Course.Lesson() != nil && p.Course.Lesson().Place() != nil })
}

// checkSharedStep shares the sender's step, and compares the card of a new visitor who opens the link. It returns the
// link's fragment.
func checkSharedStep(t *testing.T, sender *pagetest.Visitor) string {
	t.Helper()
	moment := sender.Player.T() // the dialog rounds it
	sender.Acted(sender.ToggleShare)
	_, link := sender.Share.Items()
	sender.Acted(sender.ToggleShare)

	_, address, _ := strings.Cut(link, "#")
	receiver, _ := pagetest.LoadAt(t, address, pagetest.Storage{}).Connect()
	awaitWalkthrough(receiver)

	said := func(p *pagetest.Visitor) string {
		card := p.Screen().Card
		text := p.Course.Lesson().Plan.Text.Title + "\n" + card.Title
		for _, paragraph := range card.Paragraphs {
			text += "\n" + pagetest.Said(paragraph)
		}
		return text
	}
	pagetest.Expect(t, "the card", said(receiver), said(sender))
	pagetest.Expect(t, "the step", receiver.Course.Lesson().StepIndex, sender.Course.Lesson().StepIndex)
	pagetest.Expect(t, "the steps", len(receiver.Course.Lesson().Plan.Steps), len(sender.Course.Lesson().Plan.Steps))
	pagetest.Expect(t, "the moment", receiver.Player.T(), moment)
	return address
}

func TestSampledSharedWalkthroughsOpenAtTheSendersStep(t *testing.T) {
	files, err := fs.Glob(scenarios.Files, "*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("there are no built-in runs: %v", err)
	}
	for i, file := range files {
		name := strings.TrimSuffix(file, ".txt")
		if i%tier.Sample(12, 1) != 0 && name != "synod-without-adopt" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			sender, _ := pagetest.LoadAt(t, "s="+name, pagetest.Storage{}).Connect()
			awaitWalkthrough(sender)
			l := sender.Course.Lesson()

			for _, step := range []int{len(l.Plan.Steps) / 2, len(l.Plan.Steps) - 1} {
				sender.Acted(func() { l.GoTo(step) })
				pagetest.Contains(t, "the link", checkSharedStep(t, sender), "s="+name+"&")
			}
		})
	}
}

func TestTheWalkthroughOfASearchIsShared(t *testing.T) {
	sender, _ := pagetest.Open(t, nil).Connect()
	sender.Until("a leader", sender.Leads)
	rule, _ := sender.Rule("raft.vote-once")
	sender.Acted(func() { sender.Actions.SwitchRule(rule.ID, true) })
	pagetest.FindRun(sender)
	awaitWalkthrough(sender)

	for range 2 {
		sender.GoOn()
		checkSharedStep(t, sender)
	}

	sender.Acted(sender.Course.Lesson().OpenPlayground)
	sender.Acted(sender.ToggleShare)
	_, link := sender.Share.Items()
	pagetest.Expect(t, "a link from the playground has a step", strings.Contains(link, "step="), false)
}

func TestAStepOfASoundRunIsIgnored(t *testing.T) {
	p := pagetest.LoadAt(t, "s=raft-leader-crash&step=2", pagetest.Storage{})
	p.Until("the verdict on the run", func() bool { return p.Found() == nil })
	pagetest.Expect(t, "the notice", p.Notices(), "")
	pagetest.Expect(t, "the captions play", p.Course.Lesson() != nil, true)
}
