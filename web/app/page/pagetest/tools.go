package pagetest

import (
	"slices"

	"parley/web/app/components/dialogs"
	"parley/web/app/components/panels"
	"parley/web/app/components/widget"
)

// TestButton opens the dialog if necessary, and returns the button of a test.
func TestButton(p *Visitor, name string) widget.Button {
	p.T.Helper()
	if !p.Tests.Open {
		p.RunCommand("test")
	}
	choices := p.Screen().Testing.Choices
	i := slices.IndexFunc(choices, func(b widget.Button) bool { return b.Name == name })
	if i < 0 {
		p.T.Fatalf("the dialog does not offer %q: %s", name, p.Screen().Testing.Subject)
	}
	return choices[i]
}

// RunTest runs a test to its end, and returns the first result.
func RunTest(p *Visitor, name string) dialogs.TestResult {
	p.T.Helper()
	p.Acted(TestButton(p, name).Do)
	return p.Screen().Testing.Results[0]
}

// FindRun opens the run that random faults find.
func FindRun(p *Visitor) {
	p.T.Helper()
	p.Acted(RunTest(p, "faults").Open)
}

// SwitchOff switches rules off at the moment that is shown, and returns the row of the last one.
func (p *Visitor) SwitchOff(ids ...string) (row panels.RuleRow) {
	p.T.Helper()
	for _, id := range ids {
		row, _ = p.Rule(id)
		p.Acted(func() { p.Actions.SwitchRule(row.ID, true) })
		row, _ = p.Rule(id)
	}
	return row
}

func (p *Visitor) ShowsWalkthrough() bool {
	return p.Course.Lesson() != nil && p.Course.Lesson().Place() != nil
}
