package spec

import (
	"strings"
	"testing"

	"parley/consensus"
)

func TestEachLieReachesItsAudience(t *testing.T) {
	var lies *Lies
	for _, step := range []struct {
		lie      Lie
		audience consensus.NodeSet
		want     [3]Lie // to N1, to the last node, and to clients
	}{
		{TwoFaced, consensus.SetOf(consensus.NodesMax), [3]Lie{Honest, TwoFaced, Honest}},
		{Invent, consensus.NodeSet{}, [3]Lie{Honest, TwoFaced, Invent}},
		{Bluff, consensus.NodeSet{}, [3]Lie{Bluff, Bluff, Invent}},
		{Silent, consensus.SetOf(1), [3]Lie{Silent, Bluff, Invent}},
		{Silent, consensus.NodeSet{}, [3]Lie{Silent, Silent, Silent}},
		{Honest, consensus.SetOf(1), [3]Lie{Honest, Silent, Silent}},
		{Honest, consensus.NodeSet{}, [3]Lie{}},
	} {
		lies = lies.With(step.lie, step.audience)
		if got := [3]Lie{lies.To(1), lies.To(consensus.NodesMax), lies.To(consensus.Client(1))}; got != step.want || (lies == nil) != (got == [3]Lie{}) {
			t.Errorf("after %v to %v, the lies are %v, want %v", step.lie, step.audience, got, step.want)
		}
	}
}

func TestAForgedCommandDiffersAndFits(t *testing.T) {
	long := strings.Repeat("k", consensus.CommandMax-3)
	for command, want := range map[string]string{"set x 1": "set x red", "set x red": "set x blue", "stop": "red", long + "k 1": long + "red"} {
		if original := []byte(command); string(Forge(original)) != want || string(original) != command {
			t.Errorf("%q becomes %q, want %q", command, Forge(original), want)
		}
	}
}
