package gfs_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
)

const (
	setup = "engine gfs\nclients 2\nlatency 10ms jitter 0s patience 1s\n"

	// In duplicate, x fails at 410 ms, and is retried at 620 ms.
	duplicate = `at 90ms drop next Apply n2 > n4
at 100ms request c1 via n2: append x
at 500ms request c2 via n2: append y
at 700ms request c2 via n4: read
`
)

func TestReplicasTellTheirStory(t *testing.T) {
	const (
		// Two attempts fail at N2, and the next primary reuses the offset of the first.
		cutOff    = "at 90ms partition n2\nat 100ms request c1 via n2: append x\n"
		noVersion = `off gfs.raise-version
at 100ms crash n4
at 1s request c1: append x
at 1200ms crash n2
at 1200ms crash n3
at 1200ms restart n4
at 2500ms request c2: append y
`
	)
	for _, c := range []struct {
		faults        string
		ms            consensus.Time
		node          consensus.NodeID
		row, headline string
		label         string // is somewhere in the picture
	}{
		{"", 5, 1, "no lease", "No primary yet", "empty"},
		{"", 90, 1, "N2’s lease", "N2 is the primary of version 1", "current: version 1"},
		{duplicate, 300, 3, "x", "at offset 0, and waits for N4.", "no ack"},
		{duplicate, 450, 3, "x failed", "stays on N2 and N3", "x: failed"},
		{duplicate, 525, 4, "gap, y", "Every replica has “y”", "gap"},
		{duplicate, 800, 2, "x failed, y, x", "offset 2. Elsewhere, the replicas differ", "read N4: y x"},
		{"at 100ms request c1: append x\n", 200, 4, "x", "every current replica has it at offset 0", "x: offset 0"},
		{cutOff, 900, 2, "x failed, x", "lost touch with primary N2", "N2’s lease"},
		{cutOff, 2500, 2, "version 1, x failed, x failed", "every current replica has it at offset 0", "stale"},
		{cutOff, 2500, 3, "x", "confirmed", "current: version 2"},
		{"at 90ms crash n2\n", 500, 2, "down", "must wait for its lease", "N2’s lease"},
		{"at 90ms crash n4\n", 200, 4, "down", "N2 can’t reach N4", "current: version 1"},
		{"at 90ms crash n1\n", 500, 1, "down: no new leases", "only until its lease expires", "master · version 1"},
		{"at 90ms crash n1\nat 200ms restart n1\n", 500, 1, "old lease", "has restarted", "old lease"},
		{noVersion, 1300, 4, "x missing", "Record at Its Offset", "current: version 1"},
		{noVersion, 2900, 4, "y not x", "", "not x"},
	} {
		s := scenetest.SceneAt(scenetest.Simulate(t, setup+c.faults, 3*consensus.Second), c.ms*consensus.Millisecond)
		name, d := fmt.Sprintf("%q at %d ms", c.faults, c.ms), new(cluster.Picture).Prepare(nil, 900, 400, &s)
		scenetest.Expect(t, name, strings.Join(d.Layout.DescribeCard(d.State.Node(c.node)), ", "), c.row)
		if got := narrate.Headline(s.Run, s.Cursor); !strings.Contains(got, c.headline) {
			t.Errorf("%s: the headline is %q, want %q", name, got, c.headline)
		}
		if _, ok := scenetest.LabelsOf(scenetest.Shapes(t, new(cluster.Picture), 900, 400, s))[c.label]; !ok {
			t.Errorf("%s: the picture lacks %q", name, c.label)
		}
	}
}

func TestAClientKeepsItsFailureInView(t *testing.T) {
	run := scenetest.Simulate(t, setup+"at 45ms request c1 via n2: read\n"+duplicate, consensus.Second)
	for ms, want := range map[consensus.Time]string{
		300: "read: no records; append x: ", 600: "read: no records; append x: failed",
		630: "append x: failed; x again: ", 800: "append x: failed; x again: offset 2",
	} {
		var got []string
		s := scenetest.SceneAt(run, ms*consensus.Millisecond)
		for _, x := range inspect.RecentExchanges(&s, consensus.Client(1), 2) {
			got = append(got, x.Request+": "+x.Response)
		}
		scenetest.Expect(t, fmt.Sprintf("at %d ms", ms), strings.Join(got, "; "), want)
	}
}

func TestAPrimaryWaitsOnlyForOpenAppends(t *testing.T) {
	run := scenetest.Simulate(t, setup+duplicate, consensus.Second)
	for ms, want := range map[consensus.Time]string{300: "N2 has put “x” at offset 0, and waits for N4.", 450: ""} {
		got := narrate.WaitsFor(run, run.CursorAt(ms*consensus.Millisecond), view.Pick{Node: 2})
		scenetest.Expect(t, fmt.Sprintf("at %d ms", ms), strings.Join(got, " "), want)
	}
}

func TestAReplicaIsNotShownAsAnEmptyStateMachine(t *testing.T) {
	run := scenetest.Simulate(t, setup+duplicate, consensus.Second)
	if data := run.Copies(run.Len(), 1)[1]; data.IsKnown && len(data.Lines) == 0 {
		t.Error("N2 has three records, but its data is empty")
	}
}

func TestThePictureFitsAllSizes(t *testing.T) {
	const script = "engine gfs\nnodes %d\nclients 3\npace 20/s loss 5%%\nat 500ms crash n2\nat 1.8s restart n2\n"
	for _, nodes := range []int{2, 4, 10} {
		run := scenetest.Simulate(t, fmt.Sprintf(script, nodes), 3*consensus.Second)
		for ms := consensus.Time(0); ms < 3000; ms += 170 {
			s := scenetest.SceneAt(run, ms*consensus.Millisecond)
			for _, size := range scenetest.Sizes[:len(scenetest.Sizes)-2] { // the last two have no room for a row
				shapes := scenetest.Shapes(t, new(cluster.Picture), size[0], size[1], s)
				scenetest.Check(t, fmt.Sprintf("ring of %d at %d ms", nodes, ms), shapes, size[0], size[1])
			}
		}
	}
}
