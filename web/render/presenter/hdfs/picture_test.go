package hdfs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
)

const oneFolder = "engine hdfs\nclients 2\nlatency 5ms jitter 0s patience 10s\nat 80ms request c1 via n2: mkdir /a\n"

func TestJournalsTellTheirStory(t *testing.T) {
	const (
		write     = "at 130ms request c1 via n2: mkdir /b\n"
		split     = "at 120ms cut n2 > n1\nat 680ms request c2 via n3: mkdir /b\nat 750ms request c1 via n2: mkdir /c\n"
		skipped   = "at 120ms crash n6\n" + write + "at 180ms restart n6\n"
		doomed    = skipped + "at 340ms crash n5\nat 350ms request c1: mkdir /c\n"
		fivePaths = write + "at 180ms request c1: mkdir /c\nat 230ms request c1: mkdir /d\nat 280ms request c1: mkdir /e\n"
		one       = "1–, in progress"
		two       = "1–2, finalized; 3–, in progress"
	)
	for _, c := range []struct {
		faults                   string
		ms                       consensus.Time
		node                     consensus.NodeID
		card, segments, headline string
	}{
		{write, 160, 2, "/a /b", one, "on 3 of 3 JournalNodes"},
		{fivePaths, 400, 2, "+1 /b /c /d /e", one, ""},
		{split, 200, 1, "lock: N2", one, "cut off from ZooKeeper"},
		{split, 740, 2, "/a", two, "only N3 can write"},
		{split, 769, 2, "no: promised epoch 2", two, "N2 was fenced"},
		{split, 769, 4, "promised 2, start, mkdir /a, start, mkdir /b", two, ""},
		{split + "at 900ms restart n2\n", 901, 2, "", two, ""},
		{"at 100ms off hdfs.fencing\n" + split, 740, 3, "/a /b", two, "both can write"},
		{"at 100ms off hdfs.fencing\n" + split, 763, 4, "promised 2, start, mkdir /a, mkdir /c was start, mkdir /b", "1–2, finalized", ""},
		{skipped, 300, 6, "promised 1, start, mkdir /a, skipped until the next roll", one, "N2 skips N6"},
		{skipped + "at 270ms operator: roll\n", 340, 6, "promised 1, start, mkdir /a, start", "1–4, finalized; 5–, in progress", "3"},
		{doomed, 345, 5, "down, start, mkdir /a, mkdir /b", one, "can use 1 of 3"},
		{doomed, 1400, 6, "promised 1, start, mkdir /a, skipped until the next roll", one, "up: 2 of 3"},
		{"at 120ms crash n2\n", 200, 2, "", one, "holds the lock"},
		{"at 120ms crash n2\nat 120ms crash n1\n", 200, 1, "down", one, "without ZooKeeper"},
		{"at 120ms crash n2\nat 120ms partition n4 n5\n", 700, 1, "lock: N3", one, "reaches 1 of 3"},
	} {
		s := scenetest.SceneAt(scenetest.Simulate(t, oneFolder+c.faults, 2*consensus.Second), c.ms*consensus.Millisecond)
		name, d := fmt.Sprintf("%q at %d ms", c.faults, c.ms), new(cluster.Picture).Prepare(nil, 390, 278, &s)
		scenetest.Expect(t, name, strings.Join(d.Layout.DescribeCard(d.State.Node(c.node)), ", "), c.card)
		scenetest.Expect(t, name, strings.Join(d.Layout.Describe(), "; "), c.segments)
		if got := narrate.Headline(s.Run, s.Cursor); !strings.Contains(got, c.headline) {
			t.Errorf("%s: the headline is %q, want %q", name, got, c.headline)
		}
	}
}

// twoWriters has N3 take over and create /b, before N2 tries to create /c.
const twoWriters = oneFolder + "at 120ms cut n2 > n1\nat 680ms request c2 via n3: mkdir /b\nat 750ms request c1 via n2: mkdir /c\n"

func TestAnEditIsOverwrittenOnceNoJournalHasIt(t *testing.T) {
	const unfenced = twoWriters + "at 750ms off hdfs.fencing\nat 780ms request c1 via n2: mkdir /d\n"
	for script, want := range map[string]string{
		twoWriters:                          "",
		unfenced:                            "but overwritten",
		unfenced + "at 780ms cut n2 > n6\n": "",
	} {
		s := scenetest.SceneAt(scenetest.Simulate(t, script, consensus.Second), 820*consensus.Millisecond)
		scenetest.Expect(t, script, inspect.LastExchange(&s, consensus.Client(2)).Problem, want)
	}
}

func TestEachRefusalHasAnArrow(t *testing.T) {
	for fault, want := range map[string]int{"": 3, "at 750ms crash n4\n": 2} {
		s := scenetest.SceneAt(scenetest.Simulate(t, twoWriters+fault, 2*consensus.Second), 1900*consensus.Millisecond)
		danger := new(cluster.Picture).Prepare(nil, 900, 400, &s).Danger
		arrows := 0
		for _, shape := range scenetest.Shapes(t, new(cluster.Picture), 900, 400, s) {
			if shape.Op == display.OpPoly && shape.Style.Fill == danger {
				arrows++
			}
		}
		if arrows != want {
			t.Errorf("%q: got %d arrows, want %d", fault, arrows, want)
		}
	}
}

func TestAnEditIsDashedUntilItIsCommitted(t *testing.T) {
	run := scenetest.Simulate(t, oneFolder, consensus.Second)
	for ms, want := range map[consensus.Time]bool{94: true, 110: false} {
		shapes := scenetest.Shapes(t, new(cluster.Picture), 900, 400, scenetest.SceneAt(run, ms*consensus.Millisecond))
		i := slices.IndexFunc(shapes, func(s display.Shape) bool { return s.Text == "mkdir /a" })
		if got := shapes[i-1].Style.DashOn > 0; got != want {
			t.Errorf("at %d ms: dashed is %t, want %t", ms, got, want)
		}
	}
}

func TestThePictureFitsAllSizes(t *testing.T) {
	const script = "engine hdfs\nnodes %d\nclients %d\npace 20/s\nat 400ms partition n2 n5\nat 1.5s heal all\n"
	for clients, nodes := range []int{5, 6, 8, 12} {
		run := scenetest.Simulate(t, fmt.Sprintf(script, nodes, clients+1), 2*consensus.Second)
		for ms := consensus.Time(0); ms < 2000; ms += 170 {
			for _, size := range scenetest.Sizes {
				shapes := scenetest.Shapes(t, new(cluster.Picture), size[0], size[1], scenetest.SceneAt(run, ms*consensus.Millisecond))
				scenetest.Check(t, fmt.Sprintf("ring of %d at %d ms", nodes, ms), shapes, size[0], size[1])
			}
		}
	}
}

func TestANameNodeLosesNoDiskWhenItRestarts(t *testing.T) {
	run := scenetest.Simulate(t, oneFolder+"at 120ms crash n2\nat 130ms restart n2\n", 200*consensus.Millisecond)
	said := ""
	for i := range run.Len() {
		if e := run.Event(i); e.Kind == trace.Boot && e.T > 0 {
			said = narrate.Sentence(run, i)
		}
	}
	scenetest.Expect(t, "the restart", said, "N2 restarts. It had saved nothing on its disk.")
}
