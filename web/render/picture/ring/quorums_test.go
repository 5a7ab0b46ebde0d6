package ring_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/texts"
)

// spokenQuorums returns what a screen reader is told about the quorums of a scene.
func spokenQuorums(s view.Scene) string {
	var l display.List
	l.Begin()
	new(cluster.Picture).Draw(&l, 900, 500, &s)
	var all []string
	for _, shape := range l.Shapes() {
		if slices.Contains(shape.Attributes, "quorum") {
			all = append(all, shape.Attributes[slices.Index(shape.Attributes, "aria-label")+1])
		}
	}
	return strings.Join(all, " | ")
}

func TestQuorumsFormAndGo(t *testing.T) {
	for name, test := range map[string]struct{ script, want string }{
		"raft": {"at 0s crash n4\nat 0s crash n5\nat 1ms timeout n1\nat 150ms request c1 via n1: set x 2", `
1 vote, 3 needed, N1
2 votes, 3 needed, N1 and N2
N1 is elected, N1, N2 and N3

x=2: 1 ack, 3 needed, N1
x=2: 1 ack, 3 needed, N1, N2 and N3, counted: N1
x=2 is committed, N1, N2 and N3
`},
		"single-decree Paxos": {"engine synod\nnodes 3\nat 0s crash n3\nat 1ms request c1 via n1: propose 1 red", `
1 promise, 2 needed, N1
red: 1 acceptance, 2 needed, N1
red is chosen: N1 does not know yet, N1 and N2, counted: N1
red is chosen, N1 and N2`},
		"tendermint": {"engine tendermint\nnodes 4\nat 0s crash n4\nat 1ms request c1 via n1: set x blue", `
x=blue at N1: 1 prevote, 3 needed, N1
x=blue at N2: 2 prevotes, 3 needed, N1, N2 and N3, counted: N1 and N2
x=blue at N3: 1 precommit, 3 needed, N1, N2 and N3, counted: N3
x=blue at N1: 2 precommits, 3 needed, N1, N2 and N3, counted: N1 and N3
x=blue is decided, N1, N2 and N3
`},
	} {
		const end = 400 * consensus.Millisecond
		run := scenetest.Simulate(t, scenetest.SteadyNetwork+test.script+"\n", end)
		seen := []string{""}
		for at := consensus.Time(0); at <= end; at += consensus.Millisecond {
			seen = slices.Compact(append(seen, spokenQuorums(view.Scene{Run: run, Cursor: run.CursorAt(at)})))
		}
		if got := strings.Join(seen, "\n"); got != test.want {
			t.Errorf("%s:%s\nwant:%s", name, got, test.want)
		}
		moving, err := cluster.Animate(view.Scene{Run: run}, 900, 500, cluster.Animation{Until: end})
		if err != nil || !regexp.MustCompile(`\d needed<`).Match(moving) {
			t.Errorf("%s: the moving picture has no quorum (%v)", name, err)
		}
	}
}

func TestNamedQuorumsSayWhatTheyShare(t *testing.T) {
	run := scenetest.Simulate(t, "engine tendermint\nnodes 4\nat 0s lie n1 vote-twice\n", consensus.Millisecond)
	for other, want := range map[consensus.NodeSet]string{
		consensus.SetOf(4):       "no node is in both",
		consensus.SetOf(3, 4):    "in both: N3",
		consensus.SetOf(1, 4):    "no honest node is in both",
		consensus.SetOf(1, 3, 4): "in both, and honest: N3",
	} {
		s := view.Scene{Run: run, Cursor: run.CursorAt(consensus.Millisecond), Quorums: [2]view.NamedQuorum{
			{Nodes: consensus.SetOf(1, 2, 3), Kind: "for", Value: "red"}, {Nodes: other, Kind: "for", Value: "blue"},
		}}
		if got := spokenQuorums(s); !strings.HasSuffix(got, " | "+want+" | 1 of 4 is Byzantine: fewer than a third") {
			t.Errorf("with %v: %s", other, got)
		}
	}
}

func TestTheQuorumOfFigure8IsAboutTheContestedEntry(t *testing.T) {
	run := scenetest.Simulate(t, scenetest.SteadyNetwork+`off raft.noop-at-start
log n1 term 3 vote n1: 1 set x 1 | 2 set x 2
log n2 term 3: 1 set x 1 | 2 set x 2
log n3 term 3: 1 set x 1
log n4 term 3: 1 set x 1
log n5 term 3: 1 set x 1 | 3 set x 3
at 5ms partition n1 n2 n3 | n4 n5
at 10ms timeout n1
`, 120*consensus.Millisecond)
	if got := spokenQuorums(view.Scene{Run: run, Cursor: run.CursorAt(120 * consensus.Millisecond)}); got != "x=2: 3 acks, but old term, N1, N2 and N3" {
		t.Error(got)
	}
}

func TestADecidedReadAndALoneLiarLeaveNoQuorum(t *testing.T) {
	const end = 400 * consensus.Millisecond
	run := scenetest.Simulate(t, scenetest.SteadyNetwork+`engine tendermint
nodes 4
at 0s lie n1 two-faced to n4
at 10ms request c1 via n1: set x blue
at 280ms request c1 via n4: get x
`, end)
	if got := spokenQuorums(view.Scene{Run: run, Cursor: run.CursorAt(end)}); got != "1 of 4 is Byzantine: fewer than a third" {
		t.Error(got)
	}
}

// N3 gets the write, but its replies are lost, and N4 and N5 are down.
func TestATallyCountsOnlyRepliesThatArrived(t *testing.T) {
	const end = 150 * consensus.Millisecond
	for engine, want := range map[string]string{
		"raft":       "x=2: 2 acks, 3 needed, N1, N2 and N3, counted: N1 and N2",
		"multipaxos": "x=2 is chosen: N1 does not know yet, N1, N2 and N3, counted: N1 and N2",
	} {
		run := scenetest.Simulate(t, scenetest.SteadyNetwork+"engine "+engine+
			"\nat 0s crash n4\nat 0s crash n5\nat 1ms timeout n1\nat 90ms cut n3 > n1\nat 100ms request c1 via n1: set x 2\n", end)
		scenetest.Expect(t, engine, spokenQuorums(scenetest.SceneAt(run, end)), want)
	}
}

// Four nodes have accepted the value again, but the new leader has not heard from them.
func TestAChineseTallySaysThatItCountsReplies(t *testing.T) {
	const end = 562 * consensus.Millisecond
	run := scenetest.Simulate(t, "engine multipaxos\nnodes 5\nclients 2\nseed 17001\nat 212.9ms request c1: set x 1\nat 278.2ms crash n2\n", end)
	run.SetLanguage(texts.For("zh"))
	if got := spokenQuorums(scenetest.SceneAt(run, end)); !strings.Contains(got, "个接受响应，需要 3 个") {
		t.Error(got)
	}
}

func TestAnOldQuorumFades(t *testing.T) {
	const ms = consensus.Millisecond
	for _, engine := range []string{"synod", "caspaxos"} {
		run := scenetest.Simulate(t, scenetest.SteadyNetwork+"engine "+engine+
			"\nat 1ms request c1 via n1: set x 1\nat 100ms partition n4 n5\nat 150ms request c1 via n5: set x 2\n", 200*ms)
		if got := spokenQuorums(scenetest.SceneAt(run, 90*ms)); !strings.Contains(got, "1 is chosen") {
			t.Errorf("%s: %s", engine, got)
		}
		scenetest.Expect(t, engine, spokenQuorums(scenetest.SceneAt(run, 120*ms)), "")
		scenetest.Expect(t, engine, spokenQuorums(scenetest.SceneAt(run, 200*ms)), "2 promises, 3 needed, N4 and N5")
	}
}

func TestADataBoxCountsTheRowsThatItOmits(t *testing.T) {
	script := scenetest.SteadyNetwork + "nodes 1\nat 1ms timeout n1\n"
	for i, key := range "abcdef" {
		script += fmt.Sprintf("at %dms request c1: set %c 1\n", 50*(i+1), key)
	}
	rows := 0
	for _, s := range scenetest.Shapes(t, new(cluster.Picture), 900, 500, scenetest.SceneAt(scenetest.Simulate(t, script, consensus.Second), consensus.Second)) {
		var omitted int
		if _, err := fmt.Sscanf(s.Text, "+%d", &omitted); err == nil {
			rows += omitted
		} else if strings.HasSuffix(s.Text, " = 1") {
			rows++
		}
	}
	if rows != 6 {
		t.Errorf("the box accounts for %d rows, want 6", rows)
	}
}

func TestAValueStaysInItsBoxInAWideFont(t *testing.T) {
	ems := map[string]float64{"seat = bert": 6.33, "seat=bert": 5.63} // in DejaVu Sans Bold
	run := scenetest.Simulate(t, scenetest.SteadyNetwork+"nodes 3\nat 1ms timeout n1\nat 100ms request c1 via n1: set seat bert\n", consensus.Second)
	checked := map[string]bool{}
	for at := 100 * consensus.Millisecond; at < 200*consensus.Millisecond; at += 10 * consensus.Millisecond {
		for w := 300.; w < 900; w += 30 {
			boxWidth := 0.
			for _, s := range scenetest.Shapes(t, new(cluster.Picture), w, w*.7, scenetest.SceneAt(run, at)) {
				if s.Op == display.OpRect {
					boxWidth = s.Operands[2]
				} else if width := ems[s.Text] * float64(s.Style.FontSize); width > 0 && s.Style.Bold {
					checked[s.Text] = true
					if width > boxWidth-2 {
						t.Fatalf("at %v on %v pixels, %q is %.0f wide, and its box %.0f", at, w, s.Text, width, boxWidth)
					}
				}
			}
		}
	}
	if len(checked) != len(ems) {
		t.Errorf("found only %v", checked)
	}
}
