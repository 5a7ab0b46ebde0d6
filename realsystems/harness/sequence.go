package harness

import (
	"slices"
	"strings"

	"parley/consensus"
)

// RandomFaults returns the steps of a sequence with count faults on the nodes N1 to last. At most two faults are in
// effect at once, on different nodes, and all are repaired in the end:
//
//	stop NODE, kill NODE, crash NODE   until start NODE
//	pause NODE                         until wake NODE
//	isolate NODE, cut NODE NODE        until heal, which restores all links
func RandomFaults(r consensus.Rand, last consensus.NodeID, count int) (steps []string) {
	type fault struct {
		node   consensus.NodeID
		repair string
	}

	var active []fault
	for count > 0 || len(active) > 0 {
		if count == 0 || len(active) == 2 || len(active) == 1 && r.Below(3) == 0 {
			repair := active[r.Below(int64(len(active)))].repair
			active = slices.DeleteFunc(active, func(f fault) bool { return f.repair == repair })
			steps = append(steps, repair)
			continue
		}

		node := consensus.NodeID(1 + r.Below(int64(last)))
		peer := consensus.NodeID(1 + r.Below(int64(last)))
		if node == peer || len(active) == 1 && active[0].node == node {
			continue
		}

		kind := faultKinds[r.Below(int64(len(faultKinds)))]
		names := strings.NewReplacer("NODE", node.String(), "PEER", peer.String())
		steps = append(steps, names.Replace(kind.fault))
		active = append(active, fault{node, names.Replace(kind.repair)})
		count--
	}
	return steps
}

var faultKinds = []struct{ fault, repair string }{
	{"stop NODE", "start NODE"},
	{"kill NODE", "start NODE"},
	{"crash NODE", "start NODE"},
	{"pause NODE", "wake NODE"},
	{"isolate NODE", "heal"},
	{"cut NODE PEER", "heal"},
}

// Nodes divides N1 to last into the nodes that are among words, and the others.
func Nodes(words []string, last consensus.NodeID) (named, others []consensus.NodeID) {
	for id := consensus.NodeID(1); id <= last; id++ {
		if slices.Contains(words, id.String()) {
			named = append(named, id)
		} else {
			others = append(others, id)
		}
	}
	return named, others
}
