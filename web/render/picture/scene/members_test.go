package scene

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
)

// growing is a run in which the cluster gets every kind of member.
const growing = `
option auto-leave off
option lease-reads on
option snapshot-every 3
at 1ms timeout n1
at 50ms request c1: set x 1
at 100ms add n6
at 100ms operator: add-learner n6
at 200ms add n7
at 200ms operator: add-voter n7
at 300ms operator: promote n6, remove n2, remove n3
at 500ms operator: leave-joint
at 600ms pause n4 100ms
at 600ms remove n3
`

// Each mechanism has its symbol, and all parts can be drawn while the cluster grows: also as one moving picture.
func TestMembersAndMechanismsAreDrawn(t *testing.T) {
	const end = 650 * consensus.Millisecond
	run := scenetest.Simulate(t, growing, end)
	var seen []string
	var pictures strings.Builder
	for at := consensus.Time(0); at <= end; at += 10 * consensus.Millisecond {
		s := view.Scene{Run: run, Cursor: run.CursorAt(at), Frontier: end, TimelineSpan: end}
		for _, row := range Legend(&s, true) {
			seen = append(seen, row.Name)
		}
		for _, part := range []string{"ring", "logs", "timeline"} {
			pictures.Write(SVG(part, s, 900, 500, display.Document{}))
		}
	}
	for _, name := range strings.Fields("learner outside unaware half joint lease compacted paused gone") {
		if !slices.Contains(seen, name) {
			t.Errorf("the symbol %s was never there", name)
		}
	}
	for _, text := range []string{"old voters: 6 acks, 4 needed", "new voters: 5 acks, 3 needed", ">both<", ">lease ", ">compacted to 3<", ">joint<", ">config<"} {
		if !strings.Contains(pictures.String(), text) {
			t.Errorf("no picture has %s", text)
		}
	}
	moving, err := cluster.Animate(view.Scene{Run: run}, 600, 400, cluster.Animation{Until: end})
	if err != nil || !strings.Contains(string(moving), ">N7<") {
		t.Errorf("the moving picture lacks N7: %v", err)
	}
}

// rivalChanges is the bug in single-server changes. N1 removes N4 while it is cut off. N2 takes over and removes N1.
// Then N1 is elected again, and commits its own change.
const rivalChanges = `
nodes 4
latency 10ms jitter 0s
option election-timeout-min 5s
option election-timeout-max 10s
off raft.change-after-commit
at 1ms timeout n1
at 50ms request c1 via n1: set x 1
at 150ms partition n1
at 155ms operator via n1: remove n4
at 180ms timeout n2
at 195ms cut n2 > n3
at 215ms operator via n2: remove n1
at 250ms request c1 via n2: set x 2
at 330ms partition n1 n3 | n2 n4
at 395ms timeout n1
`

// calm ends the settings of a script. N1 leads, and commits a change after 20 ms.
const calm = "latency 10ms jitter 0s\noption pre-vote on\nat 1ms timeout n1\n"

// sceneAtMillis runs a script for a second, and returns its scene at an earlier time.
func sceneAtMillis(t *testing.T, script string, ms consensus.Time) view.Scene {
	t.Helper()
	return scenetest.SceneAt(scenetest.Simulate(t, script, consensus.Second), ms*consensus.Millisecond)
}

func TestConfigurationEntriesSayWhatTheyChange(t *testing.T) {
	tests := []struct{ name, script, want string }{
		{"a learner's life", "nodes 3\n" + calm + `
at 100ms add n4
at 100ms operator: add-learner n4
at 200ms operator: promote n4
at 300ms operator: demote n4
at 400ms operator: remove n4`, "+N4, ↑N4, ↓N4, −N4"},
		{"the same members again, in one term", "nodes 4\n" + calm + `
at 100ms operator: remove n4
at 200ms operator: remove n3
at 300ms operator: add-voter n3
at 400ms crash n2
at 410ms restart n2`, "−N4, −N3, +N3"},
		{"a replacement", "nodes 3\n" + calm + `
at 100ms add n4
at 100ms operator: add-voter n4, remove n3`, "joint, −N3 +N4"},
		{"too many nodes", "nodes 5\n" + calm + `
at 100ms operator: remove n3, remove n4, remove n5`, "joint, config"},
	}
	for _, test := range tests {
		s := sceneAtMillis(t, test.script, 500)
		m := shape.Moment{Run: s.Run, Cursor: s.Cursor, State: s.Run.State(s.Cursor.Events)}
		follower := m.State.Node(2)

		var labels []string
		for i := consensus.Index(2); i <= follower.LastIndex(); i++ { // after the no-op
			labels = append(labels, shape.Of(s.Run).Cell(m, follower, i).Text)
		}
		scenetest.Expect(t, test.name, strings.Join(labels, ", "), test.want)
	}
}

func TestPicturesNameAChange(t *testing.T) {
	const addition = "nodes 3\n" + calm + "at 100ms add n4\nat 100ms operator: add-voter n4"
	const replacement = addition + ", remove n3"
	tests := []struct {
		script, part string
		ms           consensus.Time
		w, h         float64
		want         []string
	}{
		{rivalChanges, "logs", 320, 640, 500, []string{">−N4<", ">−N1<"}},
		{rivalChanges, "ring", 170, 640, 500, []string{">−N4: 1 ack, 2 needed<"}},
		{addition, "ring", 105, 640, 500, []string{">append +N4<"}},
		{addition, "ring", 125, 640, 500, []string{">+N4 is committed<"}},
		{addition, "flow", 200, 640, 500, []string{">append +N4<", ">commits +N4<"}},
		{replacement, "logs", 300, 640, 500, []string{">joint<", ">−N3 +N4<"}},
		{replacement, "logs", 300, 200, 160, []string{">config<"}},
	}
	for _, test := range tests {
		picture := string(SVG(test.part, sceneAtMillis(t, test.script, test.ms), test.w, test.h, display.Document{}))
		for _, want := range test.want {
			if !strings.Contains(picture, want) {
				t.Errorf("%s at %d ms and %v pixels lacks %s", test.part, test.ms, test.w, want)
			}
		}
	}
}

func TestANodeLooksRemovedOnlyOnceThatIsCommitted(t *testing.T) {
	const twoRemovals = "nodes 5\n" + calm + `
at 80ms request c1 via n1: set x 1
at 100ms operator: remove n5
at 200ms operator: remove n4
at 210ms crash n1
at 210ms crash n2
at 210ms crash n3`
	tests := []struct {
		script string
		ms     consensus.Time
		want   int
	}{
		{rivalChanges, 170, 0},
		{rivalChanges, 440, 0},
		{rivalChanges, 520, 1},
		{twoRemovals, 115, 0}, // only the write before it is committed
		{twoRemovals, 130, 1},
		{twoRemovals, 205, 1}, // the next change does not bring N5 back
		{twoRemovals, 215, 1}, // nor does the crash of all who knew
	}
	for _, test := range tests {
		s := sceneAtMillis(t, test.script, test.ms)
		labeled, gray := 0, 0
		for _, drawn := range Draw("ring", s, 900, 600).Shapes {
			if strings.HasPrefix(drawn.Text, "removed") {
				labeled++
			}
			if drawn.Op == display.OpCircle && drawn.Style.Fill == display.PageTheme(false).Faint {
				gray++
			}
		}
		if labeled != test.want || gray != test.want {
			t.Errorf("at %d ms, %d nodes are labeled as removed and %d are gray, want %d", test.ms, labeled, gray, test.want)
		}
	}
}

func TestCopiesAreCountedAmongTheVotersThatDecided(t *testing.T) {
	const write = "\nat 310ms request c1 via n1: set x 1"
	tests := []struct{ name, script, want string }{
		{"former members", "nodes 5\n" + calm + "at 100ms operator: remove n5\nat 200ms operator: remove n4\nat 300ms crash n3" + write, "2 of 3 nodes"},
		{"a learner", "nodes 3\n" + calm + "at 100ms add n4\nat 100ms operator: add-learner n4\nat 300ms crash n3" + write, "2 of 3 nodes"},
		{"a destroyed voter", "nodes 3\n" + calm + "at 300ms remove n3" + write, "2 of 3 nodes"},
		{"a later change", "nodes 5\n" + calm + write + "\nat 345ms operator: remove n5", "5 of 5 nodes"},
		{"Paxos with a learner", `engine synod
nodes 5
option proposers 1
option acceptors 14
option learners 17
latency 10ms jitter 0s
at 270ms request c1 via n1: propose 1 red`, "3 of 3 acceptors"},
	}
	for _, test := range tests {
		s := sceneAtMillis(t, test.script, 350)
		got := narrate.DescribeDecision(s.Run, s.Cursor, s.Run.State(s.Cursor.Events))
		if !strings.Contains(got, test.want) {
			t.Errorf("%s: got %q, want %s", test.name, got, test.want)
		}
	}
}
