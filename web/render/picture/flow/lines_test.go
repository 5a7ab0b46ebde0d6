package flow_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/tier"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
	"parley/web/texts"
)

// storyOf draws the story with a selection, and returns its lines and their texts.
func storyOf(t *testing.T, ls *flow.Lines, s view.Scene, h float64, selected int) (lines []int, labels []string) {
	var l display.List
	l.Begin()
	s.Selected.Line = selected
	ls.Draw(&l, 400, h, &s)
	shapes := l.Shapes()
	for _, at := range pointsOf(t, shapes, "story-line") {
		lines = append(lines, ls.Pick(at).Line)
	}
	for _, shape := range shapes {
		if slices.Contains(shape.Attributes, "story-line") {
			labels = append(labels, viewtest.Plain(shape.Attributes[slices.Index(shape.Attributes, "aria-label")+1]))
		}
	}
	return lines, labels
}

// withWrites returns a script in which a write follows each action.
func withWrites(actions ...string) string {
	script := "nodes 5\nclients 1\nat 1ms timeout n1\n"
	for i, action := range actions {
		at := 100 + 60*i
		for part := range strings.SplitSeq(action, "; ") {
			script += fmt.Sprintf("at %dms %s\n", at, part)
		}
		script += fmt.Sprintf("at %dms request c1 via n1: set x %d\n", at+5, i)
	}
	return script + "at 1s request c1: set y 1\nat 1300ms request c1: set z 1\n"
}

func TestSampledAShortStoryShowsNoFaultWithoutItsRepair(t *testing.T) {
	for name, c := range map[string]struct {
		script  string
		repairs [][2]string // a fault, and a repair of it
	}{
		"a partition": {
			"nodes 5\nclients 1\nat 230ms request c1: set x 1\nat 400ms partition n3 n4\nat 450ms request c1: set y 2\n" +
				"at 800ms heal all\nat 1.3s request c1: set z 3\n",
			[][2]string{{"is partitioned", "heals"}},
		},
		"two faults in one band": {
			withWrites("crash n2; crash n3", "restart n3", "patience 2s", "restart n2"),
			[][2]string{{"N2 crashes", "N2 starts"}, {"N3 crashes", "N3 starts"}},
		},
		"only one is repaired": {withWrites("crash n2", "crash n3", "restart n2"), [][2]string{{"N2 crashes", "N2 starts"}}},
		"links": {
			withWrites("cut n2 > n3; cut n2 > n4", "heal n2 > n3", "loss n5 100%", "loss n5 0%", "heal n2 > n4"),
			[][2]string{{"cut", "N3 is healed"}, {"cut", "N4 is healed"}, {"100%", "now 0%"}},
		},
		"a pause and a rule": {
			withWrites("off raft.vote-once", "pause n2 50ms", "on raft.vote-once"),
			[][2]string{{"pauses", "resumes"}, {"switched off", "back on"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var ls flow.Lines
			s := sceneAt(t, c.script, 1600*ms)
			all, labels := storyOf(t, &ls, s, 4000, 0)
			lineWith := func(text string) int {
				i := slices.IndexFunc(labels, func(label string) bool { return strings.Contains(label, text) })
				if i < 0 {
					t.Fatalf("%q is not in %q", text, labels)
				}
				return all[i]
			}
			for _, lang := range []string{"en", "zh"} {
				s.Run.SetLanguage(texts.For(lang))
				for h := 84.; h < 500; h += tier.Sample(42., 14.) {
					unselected, _ := storyOf(t, &ls, s, h, 0)
					for _, selected := range append([]int{0}, all...) {
						shown, got := storyOf(t, &ls, s, h, selected)
						for _, pair := range c.repairs {
							if slices.Contains(shown, lineWith(pair[0])) && !slices.Contains(shown, lineWith(pair[1])) {
								t.Fatalf("height %v: %q is missing in %q", h, pair[1], got)
							}
						}
						if slices.Contains(unselected, selected) && !slices.Equal(shown, unselected) {
							t.Fatalf("height %v: selecting %d changes %v to %v", h, selected, unselected, shown)
						}
						if hasRoom := h > 180; hasRoom && selected != 0 && !slices.Contains(shown, selected) {
							t.Fatalf("height %v: the selected line %d is missing in %q", h, selected, got)
						}
					}
				}
			}
		})
	}
}

func TestAShortStoryKeepsAFaultThatLasts(t *testing.T) {
	for _, unrelated := range []string{"restart n2", "patience 2s"} {
		s := sceneAt(t, withWrites("crash n2", "crash n3", unrelated), 1600*ms)
		if _, got := storyOf(t, new(flow.Lines), s, 130, 0); len(got) != 3 || got[0] != "N3 crashes" {
			t.Errorf("after %s: %q", unrelated, got)
		}
	}
}

func TestAShortStoryDropsNoPrepareSilently(t *testing.T) {
	const script = "engine synod\nnodes 3\nclients 3\nseed 1\noption back-off-min 100ms\noption learn-interval 60s\n" +
		"at 1ms request c1 via n1: propose 1 red\nat 15ms request c2 via n3: propose 1 blue\n" +
		"at 56ms crash n3\nat 163ms crash n1\nat 510ms restart n1\nat 510ms restart n3\n"
	var ls flow.Lines
	s := sceneAt(t, script, 700*ms)
	_, all := storyOf(t, &ls, s, 4000, 0)
	for h := 100.; h < 600; h += 10 {
		_, shown := storyOf(t, &ls, s, h, 0)
		omitted := len(all) - len(shown)
		if !slices.Equal(shown, all[omitted:]) {
			t.Fatalf("height %v: there is a gap in %q", h, shown)
		}

		var l display.List
		l.Begin()
		ls.Draw(&l, 400, h, &s)
		if got := textOf(l.Shapes()); strings.Contains(got, "ballots left out") != (omitted > 0) {
			t.Fatalf("height %v: %d lines are missing from %s", h, omitted, got)
		}
	}
}

func TestAShortStoryKeepsADeletion(t *testing.T) {
	const script = "nodes 5\nclients 2\nat 1ms timeout n1\nat 100ms partition n1 n2\nat 120ms request c1 via n1: set x 1\n" +
		"at 600ms request c2 via n3: set y 2\nat 1500ms heal all\n"
	for name, later := range map[string]string{"at the end": "", "before more writes": "at 1900ms request c2: set z 3\n"} {
		s := sceneAt(t, script+later, 2200*ms)
		for h := 114.; h < 400; h += 11 {
			_, got := storyOf(t, new(flow.Lines), s, h, 0)
			if !strings.Contains(strings.Join(got, "\n"), "deleted") {
				t.Errorf("%s, height %v: the deletion is missing in %q", name, h, got)
			}
		}
	}
}
