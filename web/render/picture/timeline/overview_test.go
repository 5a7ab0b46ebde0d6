package timeline

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
)

const second = consensus.Second

const outageScript = `nodes 3
clients 4
pace 20/s
at 10ms timeout n1
at 1s cut n1 > n2
at 1s cut n3 > n2
at 1s loss n2 > n1 50%
at 2s heal n1 > n2
at 2500ms pause n3 1s
at 3s crash n1
at 3s disk n3 50ms
at 4s crash n2
at 7s restart n1
at 8s partition n1 | n2 n3
at 9s restart n2
at 10s heal all
`

func overviewScene(run *view.Run, at, span consensus.Time) view.Scene {
	s := scenetest.SceneAt(run, at)
	s.TimelineStart, s.TimelineSpan = 0, span
	return s
}

func newTimeline() *Timeline { return &Timeline{EventIndex: new(EventIndex)} }

// printedTexts returns the texts of a file of some width, and checks that all of it lies on its surface.
func printedTexts(t *testing.T, s view.Scene, w float64) string {
	t.Helper()
	h := PrepareForPrint(&s, "", w, 0)
	shapes := scenetest.Shapes(t, newTimeline(), w, h, s)
	scenetest.Check(t, "the overview", shapes, w, h)

	var texts []string
	for _, shape := range shapes {
		if shape.Op == display.OpLabel {
			texts = append(texts, shape.Text)
		}
	}
	return strings.Join(texts, " ")
}

func TestAnOverviewIgnoresWhatFollowsTheCursor(t *testing.T) {
	const slowAtTheEnd = outageScript + "at 10s latency 100ms"
	whole := scenetest.Simulate(t, slowAtTheEnd, 14*second)

	for at := 250 * ms; at < 14*second; at += 500 * ms {
		part := scenetest.Simulate(t, slowAtTheEnd, at)
		for _, isForPrint := range []bool{false, true} {
			printed := func(run *view.Run) string {
				s := overviewScene(run, at, 14*second)
				if isForPrint {
					PrepareForPrint(&s, "", 700, 0)
				}
				return scenetest.Printed(newTimeline(), s)
			}
			got, want := printed(whole), printed(part)
			if got != want {
				t.Fatalf("at %v, the later events turn\n%s\ninto\n%s", at, want, got)
			}
		}
	}
}

func TestAnOverviewShowsWhatExplainsTheOutage(t *testing.T) {
	const load = "clients 4\npace 20/s\n"
	for script, wants := range map[string][]string{
		outageScript: {"No service for 7.1 s", "N3 → N2 cut", "N2 → N1: Loss = 50%", "partition N1 | N2 N3", "leader, term 1", "paused", "down"},
		load + "preset etcd\noption pre-vote off\nat 3s latency 200ms": {"“etcd defaults”, PreVote = off", "slow responses, up to"},
		load + "nodes 3\nat 10ms timeout n1\nat 1s add n4\nat 2s operator: add-voter n4\nat 4s remove n2\nat 5s cut n1 > n3": {
			"added", "operator: Add as a voter (N4)", "gone for good",
		},
		load + "nodes 3\noption snapshot-every 10\nat 10ms timeout n1\nat 1s crash n3\nat 4s restart n3\nat 6s disk n3 5s": {"installs a", "behind"},
		load + "engine kafka\nat 2s cut n2 > n3\nat 2s cut n3 > n2":                                                        {"controller", "broker", "N2 ↔ N3 cut", "out of sync"},
		load + "engine tendermint\nat 5s crash n1\nat 5s crash n2":                                                         {"decides", "no service for 7 s"},
		"engine synod\nnodes 3\nclients 6\nlatency 10ms jitter 1ms\noption back-off-min 1ms\noption back-off-max 1ms\npace 2/s\nat 2s pace 60/s": {
			"attempts, no decision",
		},
	} {
		got := printedTexts(t, overviewScene(scenetest.Simulate(t, script, 12*second), 12*second, 12*second), 900)
		for _, want := range wants {
			if !strings.Contains(got, want) {
				t.Errorf("%q is missing in the overview of\n%s\n\n%s", want, script, got)
			}
		}
	}
}

func TestNoFaultOrCaptionLosesItsLabel(t *testing.T) {
	script, wants := "clients 2\npace 5/s\n", []string{}
	var markers []scenario.Marker
	for i := range 40 {
		script += fmt.Sprintf("at %dms disk n%d %dms\n", 1000+250*i, 1+i%5, 11+i)
		markers = append(markers, scenario.Marker{At: 5*second + consensus.Time(i)*ms, Caption: fmt.Sprintf("caption-%d.", i)})
		wants = append(wants, fmt.Sprintf("N%d: Disk write = %d ms", 1+i%5, 11+i), markers[i].Caption)
	}

	s := overviewScene(scenetest.Simulate(t, script, 12*second), 12*second, 12*second)
	s.TimelineMarkers = &markers
	for _, width := range []float64{390, 700} {
		got := printedTexts(t, s, width)
		if i := slices.IndexFunc(wants, func(want string) bool { return !strings.Contains(got, want) }); i >= 0 {
			t.Errorf("at %v px, %q is missing in\n%s", width, wants[i], got)
		}
	}
}

func TestARangeThatBeginsInAnOutageTellsAllOfIt(t *testing.T) {
	run := scenetest.Simulate(t, "nodes 3\nclients 4\npace 20/s\nat 2s crash n1\nat 2s crash n2\nat 8s restart n1", 12*second)
	s := overviewScene(run, 12*second, 7*second)
	s.TimelineStart = 5 * second
	if got := printedTexts(t, s, 700); !strings.Contains(got, ", from 2.") {
		t.Errorf("got %s", got)
	}
}

func TestAnOverviewOfRandomFaultsStaysOnItsSurface(t *testing.T) {
	for seed := range uint64(10) {
		run := scenetest.Simulate(t, viewtest.FaultyScript(seed), 4*second)
		printedTexts(t, overviewScene(run, 4*second, 4*second), 390)

		for _, size := range scenetest.Sizes {
			for _, start := range []consensus.Time{-300 * ms, 0, 700 * ms} {
				s := overviewScene(run, 4*second, 3*second)
				s.TimelineStart = start
				scenetest.Check(t, "the overview", scenetest.Shapes(t, newTimeline(), size[0], size[1], s), size[0], size[1])
			}
		}
	}
}

// The run has a failover every ten seconds, and each window shows two.
func BenchmarkOverviewOfTenMinutes(b *testing.B) {
	script := "nodes 3\nclients 4\npace 10/s\n"
	for i := range 60 {
		script += fmt.Sprintf("at %ds crash n1\nat %[1]ds crash n2\nat %ds restart n1\nat %[2]ds restart n2\n", 10*i+4, 10*i+5)
	}
	run := scenetest.Simulate(b, script, 600*second)

	for _, at := range []consensus.Time{30 * second, 600 * second} {
		b.Run(at.String(), func(b *testing.B) {
			s := overviewScene(run, at, 20*second)
			s.TimelineStart = at - 20*second
			scenetest.Benchmark(b, newTimeline(), s)
		})
	}
}

func TestOnlyTheCursorOfTheWholeRunMoves(t *testing.T) {
	run := scenetest.Simulate(t, outageScript, 14*second)

	for _, span := range []consensus.Time{2 * second, 12 * second} { // single messages, and an overview
		shapesAt := func(at consensus.Time) []display.Shape {
			s := overviewScene(run, at, span)
			s.Frontier, s.ShowsWholeRun = span, true
			return scenetest.Shapes(t, newTimeline(), 900, 400, s)
		}

		early, late := shapesAt(span/10), shapesAt(span/2)
		if len(early) != len(late) {
			t.Fatalf("over %v, there are %d shapes, and then %d", span, len(early), len(late))
		}
		changeCount := 0
		for i := range early {
			if fmt.Sprint(early[i]) != fmt.Sprint(late[i]) {
				changeCount++
			}
		}
		if changeCount != 1 {
			t.Errorf("over %v, %d shapes change, want only the cursor", span, changeCount)
		}
	}
}

func TestTheRedLineIsAtTheFirstLoss(t *testing.T) {
	const script = "engine redis\noption down-after-milliseconds 500\noption failover-timeout 2000\nclients 3\npace 10/s\n" +
		"at 1s partition n4\nat 3s heal all\nat 10s crash n4 n5 n6\n"
	run := scenetest.Simulate(t, script, 12*second)

	redLine := func(at consensus.Time) (x float64) {
		s := overviewScene(run, at, 12*second)
		for _, shape := range scenetest.Shapes(t, newTimeline(), 900, 400, s) {
			if shape.Op == display.OpLine && shape.Style.Width == 2 && shape.Operands[3]-shape.Operands[1] > 200 {
				x = shape.Operands[0]
			}
		}
		return x
	}
	if first, last := redLine(9*second), redLine(12*second); first == 0 || last != first {
		t.Errorf("the second loss moves the line from %v to %v", first, last)
	}
}

func TestNobodyIsBehindWritesThatAreUndone(t *testing.T) {
	const script = "engine redis\noption down-after-milliseconds 500\nclients 3\npace 20/s\nat 1s partition n4\nat 25s heal all\n"
	run := scenetest.Simulate(t, script, 40*second)

	s := overviewScene(run, 40*second, 12*second)
	s.TimelineStart = 28 * second
	if got := printedTexts(t, s, 900); strings.Contains(got, "behind") {
		t.Errorf("the new primary and its replicas have the same writes, but the overview has %s", got)
	}
}
