package page_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus/sim/scenario"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
)

const crashAndWrites = `at 1ms timeout n3
at 100ms request c1 via n3: set x 1
at 300ms crash n3
at 320ms timeout n1
at 500ms request c1 via n1: set a 2
at 600ms request c1 via n1: set b 3
at 700ms request c1 via n1: set c 4
`

func drawScene(p *pagetest.Visitor, pic picture.Picture, w, h float64) []display.Shape {
	var l display.List
	l.Begin()
	s := p.Scene(p.Side())
	pic.Draw(&l, w, h, &s)
	return l.Shapes()
}

// attributesOf returns the values of an attribute in a drawing, from top to bottom.
func attributesOf(shapes []display.Shape, name string) (values []string) {
	for _, s := range shapes {
		if i := slices.Index(s.Attributes, name); i >= 0 {
			values = append(values, s.Attributes[i+1])
		}
	}
	return values
}

func TestALineOfTheStoryOpensItsMessages(t *testing.T) {
	for _, nodes := range []string{"nodes 3\n", "nodes 9\n"} {
		p := pagetest.PausedAt(t, nodes+crashAndWrites, second)
		moment := p.Moment()
		var lines flow.Lines
		for i, c := range []struct{ line, step string }{{"N3 wins", "N3"}, {"N3 crashes", "N3, crashes"}, {"a=2", "a=2"}, {"a=2", "a=2"}} {
			pagetest.Expect(t, "the story is shown", p.Screen().ShowsStory, true)
			shapes := drawScene(p, &lines, 400, 500)
			n := slices.IndexFunc(attributesOf(shapes, "aria-label"), func(label string) bool { return strings.HasPrefix(label, c.line) })
			var at display.Point // where the keyboard presses
			if _, err := fmt.Sscan(attributesOf(shapes, "data-at")[n], &at.X, &at.Y); err != nil {
				t.Fatal(err)
			}
			if isPointer := i%2 == 0; isPointer {
				at = display.Pt(5, at.Y-8)
			}
			p.Selection.ChooseOnSide(0, lines.Pick(at), at.X, at.Y)
			pagetest.Expect(t, "the stage", p.Stage(p.Side()), scenario.StageFlow)
			pagetest.Expect(t, "the story stays", p.Screen().ShowsStory, true)
			pagetest.Expect(t, "the moment", p.Moment(), moment)
			scene := p.Scene(p.Side())
			pagetest.Expect(t, "the story needs no new drawing", lines.Shows(&scene), false)
			marked := drawScene(p, &lines, 400, 500)
			pagetest.Expect(t, "the marked line", slices.Index(attributesOf(marked, "aria-pressed"), "true"), n)
			pagetest.Expect(t, "its place", attributesOf(marked, "data-at")[n], attributesOf(shapes, "data-at")[n])

			var stage flow.Picture
			step := func() string { return attributesOf(drawScene(p, &stage, 900, 300), "aria-valuetext")[0] }
			opened := step()
			pagetest.Contains(t, nodes+"the step of "+c.line, opened, c.step)
			returns := []func(){
				func() { p.Keys("Escape") },
				func() { p.Selection.ChooseOnSide(0, lines.Pick(at), at.X, at.Y) },
				func() { p.ChooseStage(scenario.StageRing); p.ChooseStage(scenario.StageFlow) },
				func() { p.Acted(func() { p.Actions.CrashOrRestart(3) }) },
			}
			returns[i]()
			pagetest.Expect(t, "the stage stays in the past", step() == opened, false)
		}
	}
}

func TestOnlyAFlowWithoutTheStoryFolds(t *testing.T) {
	p := pagetest.PausedAt(t, crashAndWrites, second)
	p.ChooseStage(scenario.StageFlow)
	draw := func() []display.Shape { return drawScene(p, new(flow.Picture), 900, 380) }
	folds := func() bool { return slices.Contains(attributesOf(draw(), "data-testid"), "flow-round") }
	hints := func() bool {
		return slices.ContainsFunc(draw(), func(s display.Shape) bool { return strings.HasPrefix(s.Text, "Select a line") })
	}
	for _, tab := range []workspace.Tab{workspace.TabLogs, workspace.TabRules} {
		p.ShowTab(tab)
		pagetest.Expect(t, "it folds beside "+string(tab), folds() || hints(), false)
	}
	p.Acted(p.Delivery.Toggle)
	p.Until("manual delivery", p.Delivery.IsManual)
	pagetest.Expect(t, "it folds during manual delivery", folds(), true)

	p = pagetest.ComparedAt(t, crashAndWrites, crashAndWrites, second)
	pagetest.Expect(t, "it folds in a comparison", folds(), true)
	pagetest.Expect(t, "it says where the messages are", hints(), true)
}

func TestAShortStoryKeepsTheLatestFaultAndItsResult(t *testing.T) {
	p := pagetest.PausedAt(t, crashAndWrites, second)
	var heads []string
	for _, label := range attributesOf(drawScene(p, new(flow.Lines), 400, 130), "aria-label") {
		head, _, _ := strings.Cut(label, ":")
		heads = append(heads, head)
	}
	pagetest.Contains(t, "the lines", strings.Join(strings.Fields(strings.Join(heads, " | ")), " "), "N3 crashes | N1 wins term 2 | c=4")
}

func TestTheStoryIsDrawnOnlyWhenItChanges(t *testing.T) {
	for _, engine := range []string{"raft", "multipaxos", "zab"} {
		const faults = "at 800ms partition n1 n2 | n3 n4 n5\nat 850ms request c1 via n1: set d 5\nat 1100ms heal all\nat 1100ms restart n3\n"
		p := pagetest.PausedAt(t, "engine "+engine+"\n"+strings.NewReplacer("at 1ms timeout n3\n", "", "at 320ms timeout n1\n", "").Replace(crashAndWrites)+faults, 2*second)
		var lines flow.Lines
		var shown []display.Shape
		pagetest.Expect(t, "the moment", p.Side().Cursor.T, 2*second)
		drawCount, eventCount := 0, p.Side().Cursor.Events
		for event := range eventCount {
			p.Playback.JumpToEvent(0, event)
			if s := p.Scene(p.Side()); !lines.Shows(&s) {
				shown = drawScene(p, &lines, 400, 300)
				drawCount++
			}
			if event%11 != 0 { // a new picture reads the whole run
				continue
			}
			if want := drawScene(p, new(flow.Lines), 400, 300); !reflect.DeepEqual(shown, want) {
				t.Fatalf("%s at %s shows %q, want %q", engine, p.Moment(), attributesOf(shown, "aria-label"), attributesOf(want, "aria-label"))
			}
		}
		if drawCount > eventCount/5 {
			t.Errorf("%s: %d drawings for %d events", engine, drawCount, eventCount)
		}
	}
}

func TestSymbolsDescribesTheStage(t *testing.T) {
	p := pagetest.PausedAt(t, crashAndWrites, second)
	p.ShowTab(workspace.TabEvents)
	for stage, want := range map[scenario.Stage]string{scenario.StageRing: "leads", scenario.StageFlow: "lifeline"} {
		p.ChooseStage(stage)
		p.ToggleLegend()
		pagetest.Expect(t, "the first symbol", p.Screen().Popover.Legend[0].Name, want)
	}
}
