package course_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"parley/consensus/sim/scenario"
	"parley/content"
	"parley/server/site/sitegen"
	"parley/web/app/page/pagetest"
	"parley/web/lesson"
	"parley/web/render/picture/scene"
)

func TestNoStepShowsAnOutdatedLine(t *testing.T) {
	published, err := sitegen.Published(content.Files)
	if err != nil {
		t.Fatal(err)
	}
	lineCount := 0
	for name, files := range published.Lessons {
		if !strings.Contains(string(files["lesson.txt"]), "stage flow") {
			continue
		}
		t.Run(name, func(t *testing.T) {
			files := maps.Clone(files)
			delete(files, "zh.txt")
			p := pagetest.NewVisitor(t, pagetest.Storage{})
			p.SetPlatform(&oneLesson{bundle: lesson.Bundle(files)})
			p.StartWith("learn/" + name)
			p.Player.ReducedMotion = true // an answer is shown at once
			l := p.Load().Course.Lesson()
			for i := range l.Plan.Steps {
				p.Acted(func() { l.GoTo(i) })
				p.Until("the step", func() bool { return l.Place() != nil })
				lineCount += checkLines(p, i+1)
				if l.AwaitsAnswer() {
					p.Acted(l.Advance)
					lineCount += checkLines(p, i+1)
				}
			}
		})
	}
	if lineCount == 0 {
		t.Error("no step has lines")
	}
}

// checkLines checks that each line of the flow only names its round, or agrees with the story of the whole run so far.
// It returns the number of lines.
func checkLines(p *pagetest.Visitor, step int) (count int) {
	s := p.Scene(p.Side())
	if s.Stage != scenario.StageFlow {
		return 0
	}
	still := scene.Still(s.Run, s.Cursor)
	still.FlowDetail = "rounds"
	whole := scene.Describe("flow", &still, 900, 4000)
	for _, size := range [][2]float64{{390, 278}, {956, 546}, {1000, 790}} {
		for _, shape := range scene.Draw("flow", s, size[0], size[1]).Shapes {
			if !slices.Contains(shape.Attributes, "flow-round") {
				continue
			}
			count++
			line := shape.Attributes[slices.Index(shape.Attributes, "aria-label")+1]
			// The rest of a run of similar rounds may be below the fold.
			if !strings.Contains(whole, line) && !strings.Contains(line, "continues below") && !strings.Contains(line, " more ") {
				p.T.Errorf("step %d at %v: %q is outdated: %s", step, size, line, whole)
			}
		}
	}
	return count
}
