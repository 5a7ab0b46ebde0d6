package availability

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// N1 is the controller, and N2 leads N3 and N4.
func TestAppointedLeader(t *testing.T) {
	set := consensus.SetOf
	p := &spec.Protocol{
		Leadership: spec.LeaderAppointed,
		Tiers:      []spec.Tier{{Size: 1, Duties: spec.Elects}, {Size: 3, Duties: spec.Leads | spec.Acknowledges}},
		Quorum:     spec.QuorumInfo{DecisionOption: "minimum", UncleanOption: "unclean"},
		Options:    []spec.OptionInfo{{Name: "minimum", Max: 9}, {Name: "unclean", Max: 1}},
		Operations: []spec.OperationInfo{{MakesLeader: true}},
	}
	for name, c := range map[string]struct {
		minimum, unclean                 int64
		down, inSync, eligible, fallback consensus.NodeSet
		canDecide                        bool
		electable                        consensus.NodeSet
	}{
		"one replica is enough":        {minimum: 1, down: set(3, 4), inSync: set(2, 3, 4), canDecide: true, electable: set(2)},
		"one replica is too few":       {minimum: 2, down: set(3, 4), inSync: set(2), electable: set(2)},
		"the minimum is capped":        {minimum: 4, inSync: set(2, 3, 4), canDecide: true, electable: set(2, 3, 4)},
		"no controller is needed":      {minimum: 2, down: set(1, 4), inSync: set(2, 3), canDecide: true},
		"the set cannot shrink":        {minimum: 2, down: set(1, 4), inSync: set(2, 3, 4)},
		"the set cannot grow":          {minimum: 2, down: set(1), inSync: set(2)},
		"a majority, but not eligible": {minimum: 1, down: set(2), eligible: set(2), fallback: set(3)},
		"eligible, but not in sync":    {minimum: 2, down: set(2), inSync: set(2), eligible: set(4), electable: set(4)},
		"the fallback":                 {minimum: 1, down: set(2), fallback: set(3), electable: set(3)},
		"an unclean election":          {minimum: 1, unclean: 1, down: set(2), eligible: set(2), electable: set(3, 4)},
	} {
		cluster := Cluster{p, &scenario.Setup{Nodes: 4}}
		st := cluster.NewState()
		st.Options = []trace.SettingChange{{Setting: 0, Value: c.minimum}, {Setting: 1, Value: c.unclean}}
		for i := range st.Nodes {
			st.Nodes[i].Up = !c.down.Has(st.Nodes[i].ID)
		}
		sets := &st.Node(1).Replicas
		sets[consensus.InSyncReplicas], sets[consensus.EligibleReplicas], sets[consensus.FallbackReplicas] = c.inSync, c.eligible, c.fallback
		st.Node(2).Replicas[consensus.AwaitedReplicas] = c.inSync
		if canDecide, electable := cluster.CanDecide(st, st.Node(2)), cluster.Electable(st); canDecide != c.canDecide || electable != c.electable {
			t.Errorf("%s: CanDecide = %t, Electable = %v; want %t, %v", name, canDecide, electable, c.canDecide, c.electable)
		}
	}
}
