package scene

import (
	"bytes"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/texts"
)

const (
	healthyLeader = "nodes 5\nclients 1\nlatency 10ms jitter 0ms\nat 0s timeout n1\n"
	lateWrite     = "at 260ms request c1 via n1: set x 1\n"
	stuckLeader   = "option pre-vote on\n" + healthyLeader + "at 200ms crash n5\nat 200ms cut n1 <> n3 n4\n" + lateWrite
	returningNode = healthyLeader + "at 200ms partition n5\n" + lateWrite + "at 700ms heal all\n"
)

// captioned returns the still of a script at a caption, and the marker.
func captioned(t *testing.T, script string, ms consensus.Time, caption string) (view.Scene, []scenario.Marker) {
	t.Helper()
	run := scenetest.Simulate(t, script, consensus.Second)
	markers := []scenario.Marker{{At: ms * consensus.Millisecond, Caption: caption}}
	return Emphasized(Still(run, run.CursorAt(markers[0].At)), markers), markers
}

func TestAnEmphasizedRefusalGivesItsReason(t *testing.T) {
	for _, c := range []struct {
		script, caption, lang, want string
		ms                          consensus.Time
	}{
		{stuckLeader, "**N2 says no**", "en", "no: still has a leader", 420},
		{stuckLeader, "**N2 拒绝了**", "zh", "拒绝：仍有领导者", 420},
		{returningNode, "**N5** is back.", "en", "no: term 1 is over", 735},
	} {
		s, _ := captioned(t, c.script, c.ms, c.caption)
		s.Run.SetLanguage(texts.For(c.lang))
		other := s
		other.Emphasis.Nodes = consensus.SetOf(1)

		for _, width := range []float64{360, 720} {
			if _, ok := scenetest.LabelsOf(Draw("ring", s, width, 300).Shapes)[c.want]; !ok {
				t.Errorf("%s: at %v px, no message says %q", c.caption, width, c.want)
			}
			if _, ok := scenetest.LabelsOf(Draw("ring", other, width, 300).Shapes)[c.want]; ok {
				t.Errorf("at %v px, a message says %q although its sender is not emphasized", width, c.want)
			}
		}
	}
}

func TestOnlyTheEmphasizedOpenTallyIsLeft(t *testing.T) {
	tallies := func(caption string) (all []string) {
		s, _ := captioned(t, "option check-quorum on\n"+stuckLeader, 550, caption)
		for _, shape := range Draw("ring", s, 360, 300).Shapes {
			if a := shape.Attributes; slices.Contains(a, "quorum") {
				all = append(all, a[slices.Index(a, "aria-label")+1])
			}
		}
		return all
	}

	if all := tallies("Now N2 times out too."); len(all) != 3 {
		t.Errorf("without a bold name, the tallies are %q", all)
	}
	if left := tallies("Now **N2** times out too."); len(left) != 1 || !strings.HasSuffix(left[0], "N2") {
		t.Errorf("the tallies are %q, want only N2's", left)
	}
}

func TestOtherNodesRecedeButDataAndClientsStay(t *testing.T) {
	s, _ := captioned(t, stuckLeader, 420, "**N2** says no.")
	for _, s.Dark = range []bool{false, true} {
		style := func(strength float64, text string) display.Style {
			faded := s
			if faded.Emphasis.Strength = strength; strength == 0 {
				faded.Emphasis = view.Emphasis{}
			}
			label, ok := scenetest.LabelsOf(Draw("ring", faded, 720, 300).Shapes)[text]
			if !ok {
				t.Fatalf("no label says %q", text)
			}
			return label.Style
		}

		dim := display.PageTheme(s.Dark).Dim
		before, between, after := style(0, "N4").Fill, style(.5, "N4").Fill, style(1, "N4").Fill
		if after != dim || between == before || between == after {
			t.Errorf("N4's name goes from %x over %x to %x, want a fade to %x", before, between, after, dim)
		}
		for _, text := range []string{"x=1", "C1"} {
			if style(0, text) != style(1, text) {
				t.Errorf("%q recedes", text)
			}
		}
	}
}

func TestStillsPointOnlyAtBoldNames(t *testing.T) {
	s, bold := captioned(t, stuckLeader, 420, "**N2** says no.")
	s.Emphasis = view.Emphasis{}
	plain := []scenario.Marker{{At: bold[0].At, Caption: "N2 **says no**."}}
	if Emphasized(s, plain) != s {
		t.Error("a caption without a bold name changes the scene")
	}

	for _, part := range []string{"ring", "logs", "flow"} {
		f := FigureOf(s.Run, bold, part, false)
		_, s.Stage = scenario.SplitViews(part)
		if bytes.Equal(FigureSVG(s, f, 720, bold, display.Document{}), FigureSVG(s, f, 720, plain, display.Document{})) {
			t.Errorf("the poster of the %s does not point", part)
		}

		for _, isPause := range []bool{true, false} {
			frame := s
			frame.Motionless = isPause
			with, _ := DrawSlide(frame, f, "", "", bold, 960, 540)
			without, _ := DrawSlide(frame, f, "", "", plain, 960, 540)
			if points := !reflect.DeepEqual(with.Shapes, without.Shapes); points != isPause {
				t.Errorf("a slide of the %s, in a pause: %v, points: %v", part, isPause, points)
			}
		}
	}
}
