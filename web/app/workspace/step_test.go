package workspace_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/catalogtest"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim/trace"
	"parley/web/app/page/pagetest"
	"parley/web/render/model/sequence"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

func TestPopoverNamesOnlyRulesOfItsStep(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		t.Run(a.Protocol.Name, func(t *testing.T) {
			script, err := fuzz.RandomFaults(catalogtest.Setup(a.Protocol), 1)
			if err != nil {
				t.Fatal(err)
			}
			checkStepPopovers(t, script.StringFor(catalog.Known()), script.Duration)
		})
	}
	checkStepPopovers(t, "nodes 3\noff raft.vote-once\njitter 0ms\nat 1ms timeout n1\nat 1ms timeout n2", 100*ms)
}

// checkStepPopovers opens about a hundred steps, from all parts of a run.
func checkStepPopovers(t *testing.T, script string, end consensus.Time) {
	p := pagetest.PausedAt(t, script, end)
	run := &p.Side().Run
	var d sequence.Diagram
	d.Update(run, p.Side().Cursor.Events, consensus.None)
	for k := 0; k < len(d.Steps); k += 1 + len(d.Steps)/100 {
		s := d.Steps[k]
		if s.IsBand() {
			continue
		}
		var fired []string
		for i := s.Event; s.Kind == sequence.Work && i < run.Len(); i++ {
			e := run.Event(i)
			if !e.Kind.IsReport() && (e.Node != s.Column || !view.IsEffect(e.Kind)) {
				break
			}
			if e.Kind == trace.Rule {
				fired = append(fired, wording.RuleName(run, e.Rule))
			}
		}
		p.Selection.Choose(view.Pick{Step: s.Event + 1}, 0, 0)
		buttons := p.Screen().Popover.Buttons
		if len(fired) > 0 && len(buttons) == 0 {
			t.Fatalf("the step at event %d names none of %q", s.Event, fired)
		}
		for _, b := range buttons {
			if !slices.Contains(fired, b.Label) {
				t.Fatalf("the step at event %d names %q, but fired %q", s.Event, b.Label, fired)
			}
		}
	}
}
