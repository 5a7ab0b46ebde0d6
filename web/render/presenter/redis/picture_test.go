package redis_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/text/narrate"
)

func TestMonitorsTellTheirStory(t *testing.T) {
	const (
		start = "engine redis\nnodes 6\nclients 2\nlatency 10ms jitter 0s\noption replica-priority-n5 1\nat 50ms request c1 via n4: set a 1\n"
		write = "at 300ms request c1 via n4: set b 2\nat 1s request c2 via n5: set d 4\n"
		split = "at 200ms partition n1 n4\n" + write + "at 1.5s heal all\n"
		empty = "at 200ms crash n4\nat 250ms restart n4\n"
		lone  = "at 50ms option quorum 1\nat 200ms crash n2\nat 200ms crash n3\nat 200ms crash n4\n"
	)
	for _, c := range []struct {
		faults               string
		ms                   consensus.Time
		node                 consensus.NodeID
		row, headline, label string
	}{
		{"", 65, 4, "a=1 only here", "1 of 3 servers", "empty"},
		{split, 400, 2, "primary: N4", "haven’t noticed", "only here"},
		{split, 1200, 4, "a=1, b=2 only here", "Split brain: N5 is the new primary", "2 of 3 votes"},
		{split, 1200, 1, "primary: N4", "nobody has demoted N4", "primary: N5"},
		{split, 3900, 4, "a=1, d=4, b=2 lost", "“set b 2” is lost", "but lost"},
		{"at 100ms option wait 1\n" + split, 3900, 4, "a=1, d=4, b=2 unconfirmed", "N5 is the primary", "unconfirmed"},
		{split + "at 3.8s option wait 1\n", 3900, 4, "a=1, d=4, b=2 lost", "N5 is the primary", "but lost"},
		{split + "at 3.8s crash n6\n", 3900, 4, "a=1, d=4, b=2 lost", "N5 is the primary", "but lost"},
		{split + "at 3.8s request c2 via n5: get a\n", 3900, 4, "a=1, d=4, b=2 lost", "N5 is the primary", "but lost"},
		{"at 200ms partition n1 n4 n6\n" + write, 1200, 6, "a=1, b=2 not on N5", "Split brain", "only here"},
		{empty, 220, 4, "lost power, a=1 erased", "N4 is down", "a=1"},
		{empty, 255, 5, "a=1 not on N4", "is missing: N4 leads without it", "erased"},
		{empty + "at 252ms request c2 via n5: get a\n", 255, 5, "a=1 not on N4", "will empty N5 and N6 too", "but missing"},
		{empty, 1000, 5, "a=1 lost", "“set a 1” is lost", "but lost"},
		{"at 50ms option appendonly on\nat 50ms option appendfsync always\n" + empty, 220, 4, "lost power, a=1", "N4 is down", "a=1"},
		{"at 200ms stop n4\n", 300, 4, "stopped, a=1", "N4 is down", "stopped"},
		{"at 200ms kill n4\n", 300, 4, "killed, a=1 erased", "N4 is down", "killed"},
		{"at 200ms crash n5\nat 200ms wipe n5\nat 250ms restart n5\nat 300ms request c1 via n4: set b 2\n", 600, 4, "a=1, b=2", "waits before a full resync of N5.", "b=2"},
		{"at 200ms crash n5\nat 200ms wipe n5\nat 250ms restart n5\n", 900, 5, "a=1", "3 of 3 servers", "a=1"},
		{lone, 900, 1, "N4: ODOWN, 1 of 3 votes", "no Sentinel can get 2 of 3 votes", "erased"},
		{"at 50ms option min-replicas-to-write 1\nat 200ms crash n5\nat 200ms crash n6\nat 2s request c1 via n4: set b 2\n", 2100, 4, "refuses writes, a=1 only here", "too few replicas", "NOREPLICAS"},
	} {
		s := scenetest.SceneAt(scenetest.Simulate(t, start+c.faults, 4*consensus.Second), c.ms*consensus.Millisecond)
		s.Stage = scenario.StageRows
		name, d := fmt.Sprintf("%q at %d ms", c.faults, c.ms), new(cluster.Picture).Prepare(nil, 390, 280, &s)
		scenetest.Expect(t, name, strings.TrimSuffix(strings.Join(d.Layout.DescribeCard(d.State.Node(c.node)), ", "), ", "), c.row)
		if got := narrate.Headline(s.Run, s.Cursor); !strings.Contains(got, c.headline) {
			t.Errorf("%s: the headline is %q, want %q", name, got, c.headline)
		}
		if _, ok := scenetest.LabelsOf(scenetest.Shapes(t, new(cluster.Picture), 390, 280, s))[c.label]; !ok {
			t.Errorf("%s: the picture lacks %q", name, c.label)
		}
		if _, leader := s.Run.Leader(d.State); s.Run.Leaders(d.State).Len() > 1 && leader != 5 {
			t.Errorf("%s: the leader is %v, want the newer primary", name, leader)
		}
	}
}

// The primary accepts a write exactly if the picture says that its allowance has not run out.
func TestLagAllowanceAgreesWithThePrimary(t *testing.T) {
	const script = "engine redis\nnodes 6\nclients 1\nlatency 1ms jitter 0s\noption min-replicas-to-write %d\n" +
		"at 200ms crash n5\nat 500ms crash n6\nat %dms request c1 via n4: set a 1\n"
	for minimum := 1; minimum <= 2; minimum++ {
		for ms := consensus.Time(1005); ms < 1600; ms += 40 {
			run := scenetest.Simulate(t, fmt.Sprintf(script, minimum, int(ms)), 2*consensus.Second)
			s := scenetest.SceneAt(run, (ms+1)*consensus.Millisecond)
			s.Stage = scenario.StageRows
			d, want := new(cluster.Picture).Prepare(nil, 390, 280, &s), "refuses writes"
			if d.State.Node(4).LastIndex() > 0 {
				want = "max-lag running out"
			}
			scenetest.Expect(t, fmt.Sprintf("minimum %d at %d ms", minimum, ms), d.Layout.DescribeCard(d.State.Node(4))[0], want)
		}
	}
}

func TestMonitorsFitAllSizes(t *testing.T) {
	const script = "engine redis\nnodes %d\nclients %d\npace 20/s\nat 200ms partition n2 n4\nat 1s crash n4\nat 1.2s heal all\nat 1.2s restart n4\n"
	for nodes, clients := range map[int]int{4: 1, 6: 3, 10: 8} {
		run := scenetest.Simulate(t, fmt.Sprintf(script, nodes, clients), 2*consensus.Second)
		for ms := consensus.Time(0); ms < 2000; ms += 270 {
			s := scenetest.SceneAt(run, ms*consensus.Millisecond)
			s.Stage = scenario.StageRows
			for _, size := range scenetest.Sizes {
				scenetest.Check(t, fmt.Sprintf("ring of %d at %d ms", nodes, ms), scenetest.Shapes(t, new(cluster.Picture), size[0], size[1], s), size[0], size[1])
			}
		}
	}
}
