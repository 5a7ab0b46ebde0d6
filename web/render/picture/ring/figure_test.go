package ring_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/ring"
	"parley/web/render/picture/scene"
	"parley/web/render/picture/scene/scenetest"
)

// figureKinds gives the ring its three sizes: alone on a laptop, beside the logs there, and above them on a phone.
var figureKinds = []figureKind{{"ring", 640}, {"ring,logs", 640}, {"ring,logs", 358}}

type figureKind struct {
	views string
	width int
}

// A captioned picture is the ring of a figure at one caption.
type captioned struct {
	name  string
	w, h  float64
	scene view.Scene
}

// stillsOf returns the ring at each caption of a script, in each size.
func stillsOf(t *testing.T, name, text string) []captioned {
	t.Helper()
	return stillsIn(t, figureKinds, name, text)
}

func stillsIn(t *testing.T, kinds []figureKind, name, text string) (all []captioned) {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	end := max(script.Duration, script.Markers[len(script.Markers)-1].At)
	run := viewtest.Open(t, text).Until(end).Run

	for _, kind := range kinds {
		f := scene.FigureOf(run, script.Markers, kind.views, false /* canAct */)
		f.FitLogs(run, script.Markers, end)
		w, h := f.RingSize(kind.width)
		for i, m := range script.Markers {
			s := f.Frame(scene.Still(run, run.CursorAt(m.At)))
			s.Captions = &script.Markers
			all = append(all, captioned{fmt.Sprintf("%s m%d at %.0f × %.0f", name, i+1, w, h), w, h, s})
		}
	}
	return all
}

// defects has a line for each picture with a defect of that kind.
type defects struct{ collisions, misplaced, missing, bare []string }

func findDefects(stills []captioned) (d defects) {
	for _, s := range stills {
		add := func(lines *[]string, found []string) {
			if len(found) > 0 {
				*lines = append(*lines, s.name+": "+strings.Join(found, "; "))
			}
		}
		r := read(s.scene, s.w, s.h)
		add(&d.collisions, r.collisions())
		add(&d.misplaced, r.misplacedTallies())
		add(&d.missing, r.missingTallies())
		add(&d.bare, r.bareTallies())
	}
	return d
}

func expectAtMost(t *testing.T, limit int, what string, lines []string) {
	t.Helper()
	report := t.Logf
	if len(lines) > limit {
		report = t.Errorf
	}
	report("%d pictures have %s, and at most %d may:\n%s", len(lines), what, limit, strings.Join(lines, "\n"))
}

// The scripts in testdata retell examples from tutorials. Nobody has tuned them for the picture.
func tutorialStills(t *testing.T) (all []captioned) {
	t.Helper()
	files, err := os.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		if !strings.HasSuffix(file.Name(), ".txt") {
			continue
		}
		text, err := os.ReadFile("testdata/" + file.Name())
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, stillsOf(t, file.Name(), string(text))...)
	}
	return all
}

func TestTutorialFiguresAreLegible(t *testing.T) {
	d := findDefects(tutorialStills(t))
	expectAtMost(t, 0, "a collision", d.collisions)
	expectAtMost(t, 0, "a misplaced tally", d.misplaced)
	expectAtMost(t, 0, "a missing tally", d.missing)
	expectAtMost(t, 4, "a tally without words", d.bare)
}

func builtInStills(t *testing.T, name string) []captioned {
	t.Helper()
	_, text, _ := library.Find(name)
	return stillsOf(t, name, text)
}

func TestBuiltInFiguresAreLegible(t *testing.T) {
	var stills []captioned
	for _, e := range library.All() {
		if e.Engine == "raft" || e.Engine == "synod" || e.Engine == "multipaxos" {
			stills = append(stills, builtInStills(t, e.Name)...)
		}
	}

	d := findDefects(stills)
	expectAtMost(t, 6, "a collision", d.collisions)
	expectAtMost(t, 0, "a misplaced tally", d.misplaced)
	expectAtMost(t, 1, "a missing tally", d.missing)
	expectAtMost(t, 7, "a tally without words", d.bare)
}

// randomPartition returns a run of three to five nodes that are split into two sides, with a write on each.
func randomPartition(seed uint64) string {
	random := rand.New(rand.NewPCG(seed, 0))
	count := 3 + random.IntN(3)
	var names []string
	for _, i := range random.Perm(count) {
		names = append(names, strings.ToLower(consensus.NodeID(i+1).String()))
	}
	split := 1 + random.IntN(count-1)

	return fmt.Sprintf(`nodes %d
clients 2
seed %d
for 700ms
at 10ms timeout n%d
at 80ms request c1: set x 1
at 210ms partition %s
at 220ms request c1 via %s: set x 2
at 300ms mark The network is split.
at 600ms request c2 via %s: set x 3
at 700ms mark Each side has had a request.
`, count, seed, 1+random.IntN(count), strings.Join(names[:split], " "), names[0], names[split])
}

func TestRandomPartitionsAreLegible(t *testing.T) {
	var stills []captioned
	for seed := range uint64(40) {
		stills = append(stills, stillsOf(t, fmt.Sprint("seed ", seed), randomPartition(seed))...)
	}

	d := findDefects(stills)
	expectAtMost(t, len(stills)/50, "a collision", d.collisions)
	expectAtMost(t, 0, "a misplaced tally", d.misplaced)
	expectAtMost(t, len(stills)/20, "a missing tally", d.missing)
	expectAtMost(t, len(stills)/7, "a tally without words", d.bare)
}

func TestATallyThatACaptionIsAboutKeepsItsCount(t *testing.T) {
	for _, test := range []struct{ scenario, marker, want string }{
		{"raft-minority", " m4 ", "2 acks"},
		{"raft-figure-8", " m3 ", "3 acks"},
	} {
		for _, s := range builtInStills(t, test.scenario) {
			if !strings.Contains(s.name, test.marker) {
				continue
			}
			if !read(s.scene, s.w, s.h).says(test.want) {
				t.Errorf("%s does not say %q", s.name, test.want)
			}

			// Longer logs would leave the ring only half of the figure.
			if s.scene.IsBesideLogs && !read(s.scene, 320, 300).says(test.want) {
				t.Errorf("%s does not say %q at 320 × 300", s.name, test.want)
			}
		}
	}
}

func TestOnlyTheLogsTakeOverAPendingValue(t *testing.T) {
	run := scenetest.Simulate(t, scenetest.SteadyNetwork+`at 1ms timeout n1
at 50ms request c1 via n1: set x 1
at 200ms partition n1 n2
at 210ms request c1 via n1: set x 2
`, 260*consensus.Millisecond)
	s := scenetest.SceneAt(run, 260*consensus.Millisecond)

	for _, s.IsBesideLogs = range []bool{false, true} {
		labels := scenetest.LabelsOf(scenetest.Shapes(t, new(cluster.Picture), 390, 300, s))
		if _, hasChip := labels["x=2"]; hasChip == s.IsBesideLogs {
			t.Errorf("beside the logs: %v; a card has the pending value: %v", s.IsBesideLogs, hasChip)
		}
	}
}

// darkLinks returns the pairs of nodes that a thick line joins.
func darkLinks(t *testing.T, faults string) string {
	t.Helper()
	run := scenetest.Simulate(t, "nodes 5\nclients 0\n"+faults, consensus.Millisecond)
	s := scenetest.SceneAt(run, consensus.Millisecond)
	nodes := read(s, 320, 300).nodes

	var links []string
	for _, line := range scenetest.Shapes(t, new(cluster.Picture), 320, 300, s) {
		if line.Op != display.OpLine || line.Style.Width < 2 {
			continue
		}
		ends := pointsOf(&line)
		if a, b := slices.Index(nodes, ends[0]), slices.Index(nodes, ends[1]); a >= 0 && b >= 0 {
			links = append(links, fmt.Sprintf("%d-%d", a+1, b+1))
		}
	}
	return strings.Join(links, " ")
}

func TestOpenLinksAreDarkWhereTheFaultsDoNotShowThem(t *testing.T) {
	cut := func(links ...string) (lines string) {
		for _, link := range links {
			lines += fmt.Sprintf("at 0s cut n%c > n%c\nat 0s cut n%[2]c > n%[1]c\n", link[0], link[2])
		}
		return lines
	}
	for faults, want := range map[string]string{
		cut("1-4", "3-4", "4-5"):               "",
		cut("1-4", "3-4", "4-5", "1-5", "2-5"): "1-2 1-3 2-3 2-4 3-5",
		"at 0s partition n1 n5\n":              "",
		"at 0s partition n2 n5\n":              "1-3 1-4 2-5 3-4",
	} {
		scenetest.Expect(t, faults, darkLinks(t, faults), want)
	}
}

// A wall may end at a card, but only once it has parted its sides.
func TestAWallCrossesEveryLinkBetweenItsSides(t *testing.T) {
	for nodeCount := 3; nodeCount <= 5; nodeCount++ {
		for _, size := range [][2]float64{{640, 300}, {320, 300}, {358, 250}} {
			l := cluster.Arrange(ring.Plan{}, size[0], size[1], cluster.Space{Nodes: nodeCount, Clients: 2, IsBesideLogs: true})
			for i, p := range l.Nodes {
				st := trace.NewState(nodeCount, 0)
				st.Groups = []consensus.NodeSet{consensus.SetOf(consensus.NodeID(i + 1))}
				wall := l.Walls(st)[0].Pieces[0]

				for k, q := range l.Nodes {
					isOnLink := func(at display.Point) bool { return display.DistanceToSegment(at, p, q) < 2 }
					if k != i && !slices.ContainsFunc(wall, isOnLink) {
						t.Errorf("%d nodes in %v: the wall around N%d leaves the way to N%d open", nodeCount, size, i+1, k+1)
					}
				}
			}
		}
	}
}
