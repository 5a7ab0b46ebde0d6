package flow_test

import (
	"io/fs"
	"os"
	"strings"
	"testing"

	"parley/internal/stray"
	"parley/internal/tier"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
	"parley/web/render/picture/scene"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

const scenarioDir = "../../../../content/scenarios/"

func readScenario(t *testing.T, name string) string {
	text, err := os.ReadFile(scenarioDir + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestSampledScenariosAreLegibleAndShowTheHarm(t *testing.T) {
	files, err := fs.Glob(stray.Hide(os.DirFS(scenarioDir)), "*.txt")
	if err != nil {
		t.Fatal(err)
	}

	stride := tier.Sample(5, 1)
	for i := 0; i < len(files); i += stride {
		file := files[i]
		t.Run(file, func(t *testing.T) {
			run, end := viewtest.Play(t, readScenario(t, file))
			s := scene.Still(run, run.CursorAt(end))
			drawAll := func(width float64) []display.Shape {
				w, h, _ := flow.Still{}.Size(&s, width, 20_000)
				shapes := draw(new(flow.Picture), w, h, s)
				checkLabels(t, shapes, w, false)
				return shapes
			}
			got := textOf(drawAll(3000))
			if run.CountAbsentWrites(s.Cursor.Events) != (view.AbsentCounts{}) && !strings.Contains(got, "’s acknowledged “") {
				t.Error("no band shows the absent writes")
			}
			for _, a := range run.Anomalies(s.Cursor) {
				if want := viewtest.Plain(narrate.DescribeWrongResponse(run, a)); !strings.Contains(got, want) {
					t.Errorf("no band says %q", want)
				}
			}
			for _, lang := range []string{"en", "zh"} {
				run.SetLanguage(texts.For(lang))
				wide := textOf(drawAll(3000)) // long commands are abbreviated at any width
				for _, width := range []float64{390, 800} {
					folded, _ := drawStill(flow.Still{Detail: flow.Rounds}, width, 600, s)
					checkLabels(t, folded, width, len(run.Head().Nodes) > 5)
					for _, label := range drawAll(width) {
						if strings.HasSuffix(label.Text, "…") && !strings.Contains(wide, viewtest.Plain(label.Text)) {
							t.Errorf("%q is clipped at a width of %v", label.Text, width)
						}
					}
				}
			}
		})
	}
}

func TestLateVerdictAddsItsBand(t *testing.T) {
	sim := viewtest.Open(t, readScenario(t, "zab-stale-read.txt")).Until(3000 * ms)
	s := scene.Still(sim.Run, sim.Run.CursorAt(3000*ms))
	var p flow.Picture
	before := textOf(draw(&p, 800, 4000, s))
	sim.Run.CheckResponses(sim.World.MachineType())
	if got, want := textOf(draw(&p, 800, 4000, s)), textOf(draw(new(flow.Picture), 800, 4000, s)); got == before || got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

func TestHeadsAgreeWithTheRows(t *testing.T) {
	s := sceneAt(t, "nodes 3\nat 1ms timeout n1\nat 100ms crash n1", 600*ms)
	var p flow.Picture
	check := func(name string, h float64, isPresent bool) {
		got := textOf(draw(&p, 800, h, s))
		if strings.Contains(got, "|now|N1|down|") != isPresent || strings.Contains(got, "|N1|follower|") == isPresent {
			t.Errorf("%s: %s", name, got)
		}
	}
	s.IsStill = true
	check("still", 2000, false)
	s.IsStill = false
	check("following", 250, true)
	p.Scroll(0, -5000)
	check("scrolled back", 250, false)
}

func TestScenariosRepeatNothing(t *testing.T) {
	for _, c := range []struct {
		file, text string
		count      int
	}{
		{"raft-figure-8.txt", "append x=3", 1}, // the answer to three refusals
		{"tendermint-first-block.txt", "not enough", 0},
	} {
		got := textOf(draw(new(flow.Picture), 1400, 4000, sceneAt(t, readScenario(t, c.file), 400*ms)))
		if strings.Count(got, c.text) != c.count {
			t.Errorf("want %q %d times in %s", c.text, c.count, got)
		}
	}
}

func TestOnlyNewsIsLabeled(t *testing.T) {
	const election = "nodes 7\nat 1ms timeout n1\n"
	for script, want := range map[string]map[string]int{
		election: {"2 of 7": 0, "3 of 7": 0, "4 of 7 in favor": 1, "too late": 0, "commits": 1},
		election + "at 2ms partition n1 n2 n3 | n4 n5 n6 n7": {"2 of 7": 0, "3 of 7": 1},
	} {
		got := textOf(draw(new(flow.Picture), 1400, 3000, sceneAt(t, script, 140*ms)))
		for text, count := range want {
			if strings.Count(got, text) != count {
				t.Errorf("want %q %d times in %s", text, count, got)
			}
		}
	}
}
