package player

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// An action follows the other lines of its moment. Later lines are removed.
func TestWithAction(t *testing.T) {
	const kept = "nodes 3\nfor 2s\nat 900ms crash n1\nat 1s mark Down\nat 1s crash n2\n"
	got := WithAction(kept+"at 1.000000001s restart n1\nat 2s mark Up\n", 1e9, "at 1s restart n2")
	if want := kept + "at 1s restart n2\n"; got != want {
		t.Errorf("the script is\n%swant\n%s", got, want)
	}
}

const faultyScript = `engine raft
nodes 3
option heartbeat 20ms
off raft.vote-once
stored n1 00
at 1s crash n1
at 2s mark Down
at 3s timeout n2
at 4s timeout n2 heartbeat
at 5s drop 7
at 6s on raft.vote-once
at 7s option heartbeat 30ms
`

func TestOtherScript(t *testing.T) {
	const want = "engine synod\nnodes 3\nat 1s crash n1\nat 2s mark Down\nat 3s timeout n2\n"
	if got := WithAlgorithm(faultyScript, "synod"); got != want {
		t.Errorf("the script is\n%swant\n%s", got, want)
	}
}

func TestWithRulesOff(t *testing.T) {
	const want = "engine raft\nnodes 3\noption heartbeat 20ms\nstored n1 00\noff a\noff b\n" +
		"at 1s crash n1\nat 3s timeout n2\nat 4s timeout n2 heartbeat\nat 5s drop 7\nat 7s option heartbeat 30ms\n"
	if got := WithRulesOff(faultyScript, []string{"a", "b"}); got != want {
		t.Errorf("the script is\n%swant\n%s", got, want)
	}
}

func TestHasFaults(t *testing.T) {
	for script, want := range map[string]bool{
		"nodes 3\noff raft.vote-once\n":                  false,
		"at 1s mark Hi\nat 2s off a\nat 3s on a\n":       false,
		"at 1s request c1: set x 1\n":                    false,
		"at 1s mark Hi\nat 2s heal all\nat 3s mark Ho\n": true,
	} {
		if HasFaults(script) != want {
			t.Errorf("%q has faults: %t", script, !want)
		}
	}
}

// A button and a line of a script must agree on whether an action goes to both runs of a comparison.
func TestActionsOfOneAlgorithm(t *testing.T) {
	for line, want := range map[string]bool{
		"drop 1": true, "copy 1": true, "hold 1 5ms": true, "lie 1": true, "timeout n1": true, "off raft.vote-once": true, "on raft.vote-once": true,
		"crash n1": false, "restart n1": false, "heal all": false, "cut n1 > n2": false, "latency 5ms": false,
	} {
		s, err := scenario.Parse("at 1s " + line + "\n")
		if err != nil {
			t.Fatal(err)
		}
		if byLine, byKind := IsAlgorithmLine(" "+line), IsAlgorithmAction(s.Actions[0].Kind); byLine != want || byKind != want {
			t.Errorf("%q belongs to one algorithm as a line: %t, as an action: %t", line, byLine, byKind)
		}
	}
}

func TestTheOtherRunLacksAddedNodesAndLiesAboutMessages(t *testing.T) {
	const kept = "at 1s crash n1\nat 2s lie n2 silent\n"
	script := kept + "at 3s add n4\nat 4s cut n1 > n4\nat 5s operator: add-voter n4\nat 6s lie 7\nat 7s request c1 via n4: set x 1\n"
	if got := WithAlgorithm(script, "synod"); got != kept {
		t.Errorf("the script is\n%swant\n%s", got, kept)
	}
}

func TestWithNodes(t *testing.T) {
	for actions, nodes := range map[string]string{
		"at 1s crash n4\nat 2s drop 9\n": "nodes 4\n", "at 1s crash N5\n": "nodes 7\n", "at 1s request c1 via n5: get x\n": "nodes 7\n",
	} {
		if got := WithNodes("nodes 7\n"+actions, 4); got != nodes+actions {
			t.Errorf("the script is\n%swant\n%s", got, nodes+actions)
		}
	}
}

func TestWithEarlierActions(t *testing.T) {
	const before, later = "nodes 3\nat 1s mark Down\nat 1s crash n1\n", "at 2s restart n1\n"
	got := WithEarlierActions(before+"at 2s mark Up\n"+later, consensus.Second, []scenario.Action{{Kind: scenario.Crash, Node: 2}, {Kind: scenario.Crash, Node: 3}})
	if want := before + "at 1s crash n2\nat 1s crash n3\n" + later; got != want {
		t.Errorf("the script is\n%swant\n%s", got, want)
	}
}
