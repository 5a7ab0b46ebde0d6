package scrubber

import (
	"fmt"
	"math"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/picture/surface"
)

const ms = consensus.Millisecond

func TestTheScrubberMarksWhatHappened(t *testing.T) {
	s, theme := scenetest.Reign(), display.PanelTheme(false)
	s.Cursor = s.Run.CursorAt(25 * ms)
	list := scenetest.Shapes(t, &Scrubber{}, 1024, 56, s) // ten pixels for a millisecond
	moment := func(x float64) string { return fmt.Sprint(math.Round((x - stripMargin) / 10)) }
	where := func(op display.Op, fill, stroke display.RGBA) string {
		return scenetest.DescribeShapes(list, func(s display.Shape) string {
			return scenetest.When(s.Op == op && s.Style.Fill == fill && s.Style.Stroke == stroke, moment(s.Operands[0]))
		})
	}
	term, _ := theme.ColorsOfHue(s.Run.HueIndex(1))
	scenetest.Expect(t, "with a leader from", where(display.OpRect, term, 0), "20")
	scenetest.Expect(t, "without a leader from", where(display.OpRect, term.WithAlpha(.3), 0), "10, 40")
	scenetest.Expect(t, "election", where(display.OpPoly, theme.Text, 0), "20")
	scenetest.Expect(t, "commit", where(display.OpLine, 0, theme.Dim.WithAlpha(.8)), "30")
	scenetest.Expect(t, "cross of the crash", where(display.OpLine, 0, theme.Danger), "40, 40")
	scenetest.Expect(t, "restart", where(display.OpCircle, 0, theme.Dim), "50")
	scenetest.Expect(t, "violation", where(display.OpRect, theme.Danger, 0), "60")
	scenetest.Expect(t, "cursor", where(display.OpCircle, theme.Accent, theme.Paper), "25")
	scenetest.Expect(t, "frontier", where(display.OpLine, 0, theme.Dim), "80")
	scenetest.Expect(t, "times", scenetest.DescribeShapes(list, func(s display.Shape) string { return scenetest.When(s.Text == moment(s.Operands[0]), s.Text) }),
		"0, 10, 20, 30, 40, 50, 60, 70, 80, 90, 100")
}

func TestTheScrubberSnapsToMarkersFirstAndNeverToCommitsOrTheFuture(t *testing.T) {
	s := scenetest.Reign()
	g := Scrubber{Markers: []scenario.Marker{{At: 51 * ms}}}
	scenetest.Shapes(t, &g, 1024, 56, s)
	for x, want := range map[float64]struct {
		tenths  consensus.Time // of a millisecond
		isEvent bool
	}{203: {200, true}, 303: {303, false}, 397: {400, true}, 407: {407, false}, 501: {510, false}, 801: {800, false}} {
		got := g.Pick(display.Pt(stripMargin+x, 20), surface.ReachTouch, &s)
		if (got.T+ms/20)/(ms/10) != want.tenths || (got.Event > 0) != want.isEvent {
			t.Errorf("%v pixels into the strip pick %+v, want %+v", x, got, want)
		}
	}
}

// The scrubber shows two runs one below the other, with the same scale.
func TestScrubberComparesRuns(t *testing.T) {
	s, other := scenetest.SceneOf(t, "work"), scenetest.SceneOf(t, "faults")
	g := Scrubber{OtherRuns: []*view.Run{other.Run}}
	for _, h := range []float64{24, 40, 56, 80} {
		bars := map[float64]float64{}
		for _, shape := range scenetest.Shapes(t, &g, 600, h, s) {
			if shape.Op == display.OpRect && shape.Operands[4] == 3 {
				bars[shape.Operands[1]] = shape.Operands[3]
			}
			if shape.Op != display.OpClip && shape.Op != display.OpUnclip && len(shape.Operands) > 1 && (shape.Operands[1] < -12 || shape.Operands[1] > h+12) {
				t.Errorf("at a height of %v something is drawn at %v: %+v", h, shape.Operands[1], shape)
			}
		}
		if len(bars) != 2 {
			t.Errorf("at a height of %v there are bars at %v, want two", h, bars)
		}
	}
	if got := g.MomentAt(12+576, &s); got != max(s.Frontier, s.Cursor.T) {
		t.Errorf("the right end is %v", got)
	}
}

func TestScrubberShowsMarkersUpToTheFrontier(t *testing.T) {
	s := scenetest.SceneAt(scenetest.NewSample(3, 0).View(), 80*ms)
	g := Scrubber{Markers: []scenario.Marker{{At: 20 * ms}, {At: 21 * ms}, {At: 81 * ms}}}
	theme := display.PanelTheme(false)
	list := scenetest.Shapes(t, &g, 1024, 56, s) // ten pixels for a millisecond
	moment := func(x float64) string { return fmt.Sprint(math.Round((x - stripMargin) / 10)) }
	scenetest.Expect(t, "markers", scenetest.DescribeShapes(list, func(s display.Shape) string {
		return scenetest.When(s.Op == display.OpCircle && s.Style.Stroke == theme.Accent, moment(s.Operands[0]))
	}), "20, 21")

	for x, want := range map[float64]consensus.Time{195: 20 * ms, 207: 21 * ms, 250: 25 * ms, 809: 80 * ms} {
		if got := g.Pick(display.Pt(stripMargin+x, 20), surface.ReachTouch, &s).T; got != want {
			t.Errorf("%v pixels into the strip pick %v, want %v", x, got, want)
		}
	}
}

func TestScrubberSeeksToWhatItShows(t *testing.T) {
	s := scenetest.SceneOf(t, "work")
	var g Scrubber
	scenetest.Shapes(t, &g, 800, 56, s)
	for _, at := range []consensus.Time{0, s.Frontier / 3, s.Frontier} {
		x := g.stripLeft + float64(at)/float64(g.model.CompressedEnd)*g.stripWidth
		if got := g.MomentAt(x, &s); max(got-at, at-got) > consensus.Millisecond {
			t.Errorf("the place of %v seeks to %v", at, got)
		}
	}
	if got := g.MomentAt(1e6, &s); got != s.Frontier {
		t.Errorf("the right end seeks to %v, beyond what was seen (%v)", got, s.Frontier)
	}
	if got := g.MomentAt(-50, &s); got != 0 {
		t.Errorf("left of the strip seeks to %v", got)
	}
	for _, m := range g.model.Marks {
		if m.Kind == view.MarkFault {
			got := g.Pick(display.Pt(g.stripLeft+float64(m.X)+3, 20), surface.ReachTouch, &s)
			if got.Event == 0 || s.Run.Event(got.Event-1).Kind != trace.Crash {
				t.Errorf("beside the crash one picks %+v", got)
			}
		}
	}
}

func TestStripCoversWhatWasSeenAndIsRarelyRescaled(t *testing.T) {
	changes := 0
	last := consensus.Time(0)
	for seen := consensus.Time(0); seen < 600*consensus.Second; seen += 50 * consensus.Millisecond {
		u := stripEnd(seen)
		if u < seen {
			t.Fatalf("the strip ends at %v before %v", u, seen)
		}
		if u != last {
			changes++
		}
		last = u
	}
	if changes > 50 {
		t.Errorf("the strip was stretched %d times in ten minutes", changes)
	}
}

func TestAKeptStripLooksLikeANewOne(t *testing.T) {
	run, kept := viewtest.Open(t, viewtest.FaultyScript(1)+"at 2s pace 0/s\n"), new(Scrubber)
	for at := 50 * ms; at < 8*consensus.Second; at += 50 * ms {
		run.Until(at - at%(400*ms) + 400*ms) // as on the page, events arrive in batches
		s := scenetest.SceneAt(run.Run, at)
		if got, want := scenetest.Printed(kept, s), scenetest.Printed(new(Scrubber), s); got != want {
			t.Fatalf("at %v, got\n%s\nwant\n%s", at, got, want)
		}
	}
}

func TestTheTicksOfCommitsEndAboveTheTimes(t *testing.T) {
	run, end := viewtest.Play(t, "clients 3\npace 100/s\nfor 2s\n")
	s := view.Scene{Run: run, Cursor: run.CursorAt(end)}
	tickColor := display.PanelTheme(false).Dim.WithAlpha(.8)

	for _, h := range []float64{40, 44, 48} {
		const digitsHeight = 4 + 8 // with the margin below them
		list := scenetest.Shapes(t, &Scrubber{}, 100, h, s)
		ends := scenetest.DescribeShapes(list, func(s display.Shape) string {
			if s.Style.Stroke != tickColor {
				return ""
			}
			if top, bottom := s.Operands[1], s.Operands[3]; bottom >= h-digitsHeight || bottom-top < 2 {
				t.Fatalf("at a height of %v, a tick reaches from %v to %v", h, top, bottom)
			}
			return "tick"
		})
		if ends == "" {
			t.Errorf("at a height of %v there are no ticks", h)
		}
	}
}

func TestTheScrubberOfAFigureEndsWithIt(t *testing.T) {
	s := scenetest.Reign()
	s.Cursor = s.Run.CursorAt(25 * ms)
	g := Scrubber{FigureEnd: 70 * ms}
	scenetest.Shapes(t, &g, 1024, 56, s)

	for x, want := range map[float64]consensus.Time{500: 35 * ms, 1000: 70 * ms} {
		if got := g.Pick(display.Pt(stripMargin+x, 20), surface.ReachTouch, &s).T; got < want-ms || got > want {
			t.Errorf("%v pixels into the strip pick %v, want %v", x, got, want)
		}
	}
}
