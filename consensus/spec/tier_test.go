package spec

import (
	"testing"

	"parley/consensus"
)

func TestFixedTiers(t *testing.T) {
	p := Protocol{Leadership: LeaderAppointed, Tiers: []Tier{
		{Name: "monitor", Size: 3, Duties: Elects},
		{Name: "proxy", Size: 1, Duties: Serves},
		{Name: "server", Size: 2, Duties: Stores | Serves | Leads | Acknowledges},
	}}
	if p.NodesMin() != 5 || p.UsualNodes() != 6 || p.TierOf(consensus.Client(1)) != nil {
		t.Errorf("NodesMin() = %d, UsualNodes() = %d, TierOf(C1) = %v", p.NodesMin(), p.UsualNodes(), p.TierOf(consensus.Client(1)))
	}
	const nodeCount = 7
	for duty, want := range map[Duty]consensus.NodeSet{Elects: consensus.SetOf(1, 2, 3), Serves: consensus.SetOf(4, 5, 6, 7), Stores: consensus.SetOf(5, 6, 7), Learns: consensus.FirstNodes(7)} {
		if got := p.NodesWith(duty, nodeCount, nil); got != want {
			t.Errorf("NodesWith(%b) = %v, want %v", duty, got, want)
		}
		for _, id := range consensus.FirstNodes(nodeCount).Members() {
			if p.HasDuty(id, duty) != want.Has(id) {
				t.Errorf("HasDuty(%v, %b) = %t", id, duty, !want.Has(id))
			}
		}
	}
	q := p.Quorums(nodeCount, nil, 0)
	if !q.CanElect(consensus.SetOf(1, 3)) || q.CanElect(consensus.SetOf(3, 4, 5, 6, 7)) || !q.CanDecide(consensus.SetOf(7)) || q.CanDecide(consensus.FirstNodes(4)) || q.Eligible != consensus.SetOf(5, 6, 7) {
		t.Errorf("Quorums() = %+v, want two of three monitors to elect, and any server to decide", q)
	}
}
