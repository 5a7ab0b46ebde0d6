package rows_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/kv"
	"parley/consensus/sim/scenario"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/rows"
	"parley/web/render/picture/scene/scenetest"
)

const quorumScript = `engine quorum
nodes 3
clients 2
latency 10ms jitter 0s disk 1ms patience 10s
at 10ms request c1 via n1: set x blue
`

func TestSetsHaveTheRepliesThatCounted(t *testing.T) {
	const write, read = "at 80ms request c1 via n1: set x green\n", "at 140ms request c2 via n3: get x\n"
	for _, c := range []struct{ name, actions, want string }{
		{"repair adds nobody", "at 70ms cut n1 > n3\n" + write + read, "C1 wrote green here N1 N2; C2 read here N2 N3"},
		{"late replies", "at 70ms latency n2 > n1 20ms\nat 70ms latency n1 > n3 12ms\n" + write + read, "C1 wrote green here N1 N3; C2 read here N2 N3"},
		{"level ONE", "at 60ms option read-level one\n" + write + read, "C1 wrote green here N1 N2; C2 read here N3"},
		{"unfinished", "at 70ms partition n1 | n2 | n3\n" + write + read, "writing green: 1 of 2 acks N1; reading: 1 of 2 N3"},
		{"retransmitted", "at 70ms partition n3\n" + read + "at 200ms heal all\n", "C1 wrote blue here N1 N2; C2 read here N1 N3"},
		{"one coordinator", "at 139ms request c1 via n3: set x red\n" + read, "C1 wrote red here N1 N3; C2 read here N1 N3"},
		{"another key", "at 80ms request c1 via n3: set y red\n" + read, "C1 wrote blue here N1 N2; C2 read here N1 N3"},
		{"slow clock", "at 11ms clock n1 offset 500ms drift 0ppm\nat 90ms request c2 via n2: set x red\n", "red ignored: timestamp 100 N1 N2; "},
	} {
		s := scenetest.SceneAt(scenetest.Simulate(t, quorumScript+c.actions, consensus.Second), 400*consensus.Millisecond)
		s.Stage = scenario.StageRows
		var got []string
		for _, set := range rows.Sets(new(cluster.Picture).Prepare(nil, 390, 300, &s)) {
			for _, id := range set.Nodes.Members() {
				set.Label += " " + id.String()
			}
			got = append(got, set.Label)
		}
		scenetest.Expect(t, c.name, strings.Join(got, "; "), c.want)
	}
}

func TestHistoriesKeepBothOperationsOfAnAnomaly(t *testing.T) {
	run := scenetest.Simulate(t, quorumScript+`at 60ms option read-level one
at 70ms cut n1 > n3
at 80ms request c1 via n1: set x green
at 200ms request c1 via n3: get x
at 300ms request c1 via n1: set y 1
at 400ms request c1 via n1: set y 2
at 500ms request c1 via n1: set y 3
`, consensus.Second)
	run.CheckResponses(kv.Type())
	s := scenetest.SceneAt(run, consensus.Second)
	s.Stage = scenario.StageRows
	printed := scenetest.Printed(new(cluster.Picture), s)
	for text, want := range map[string]bool{"set x blue": false, "set x green": true, "get x": true, "set y 2": false, "set y 3": true} {
		if strings.Contains(printed, text) != want {
			t.Errorf("%q is shown: %t, want %t", text, !want, want)
		}
	}
}

func TestTraysShowTombstonesAndWaitingHints(t *testing.T) {
	run := scenetest.Simulate(t, strings.Replace(quorumScript, "nodes 3", "nodes 3\npreset cassandra", 1)+`at 100ms crash n3
at 100ms request c1 via n1: delete x
at 500ms crash n1
at 600ms restart n1
at 700ms restart n3
`, 2*consensus.Second)
	for ms, wantsHint := range map[consensus.Time]bool{200: false, 400: true, 550: true, 800: true, 2000: false} {
		s := scenetest.SceneAt(run, ms*consensus.Millisecond)
		s.Stage = scenario.StageRows
		printed := scenetest.Printed(new(cluster.Picture), s)
		if !strings.Contains(printed, "x: tombstone") || strings.Contains(printed, "for N3") != wantsHint || strings.Contains(printed, "hints") {
			t.Errorf("at %d ms, want a tombstone, and one hint: %t; got\n%s", ms, wantsHint, printed)
		}
	}
}

func TestItemsFitBesideAHintOnAPhone(t *testing.T) {
	for command, want := range map[string]string{"delete x": "x: deleted", "set x aquamarine": "x = aqua"} {
		script := strings.Replace(quorumScript, "nodes 3", "nodes 3\npreset cassandra", 1) + "at 100ms crash n3\nat 100ms request c1 via n1: " + command
		s := scenetest.SceneAt(scenetest.Simulate(t, script+"\n", consensus.Second), consensus.Second)
		s.Stage = scenario.StageRows
		shapes, isFound := scenetest.Shapes(t, new(cluster.Picture), 390, 340, s), false
		for i, label := range shapes {
			if !strings.HasPrefix(label.Text, want) || shapes[i-1].Op != display.OpRect {
				continue
			}
			isFound = true
			width := display.TextWidth(label.Text, float64(label.Style.FontSize), display.Sans)
			if label.Style.Bold {
				width *= display.BoldWidthFactor
			}
			if room := shapes[i-1].Operands[2]; width > room {
				t.Errorf("%q is %.0f px wide, in a box of %.0f px", label.Text, width, room)
			}
		}
		if !isFound {
			t.Errorf("no item begins with %q", want)
		}
	}
}
