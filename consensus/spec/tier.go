package spec

import (
	"slices"

	"parley/consensus"
)

// Duty is a job that a node has for the whole run, unlike a role. Each duty is one bit, so a value can also be a set.
type Duty uint8

// The duties. One that no tier claims belongs to every node.
const (
	Stores       Duty = 1 << iota // it keeps a copy of the data
	Serves                        // clients send it their requests
	Leads                         // it can become the leader, or propose
	Elects                        // it has a say in who leads
	Acknowledges                  // its copy counts toward a decision
	Learns                        // it finds out what was decided
	Arbitrates                    // it holds the lock that a node needs before it tries to lead
	Locates                       // it tells clients which node to ask
)

// Tier is a kind of node, such as a controller or a broker. An algorithm's tiers are either all fixed, and take
// consecutive nodes from N1 on, or all selected by options, and may overlap.
type Tier struct {
	Name, Plural string // "broker", "brokers"
	// Size is the number of nodes in a fixed tier. The last tier takes all remaining nodes, so its size is only a default.
	Size int
	// MaskOption names the option that selects the nodes, if Size is 0; see NodeSet.Masked.
	MaskOption string
	Duties     Duty
}

// NameFor returns what a number of the tier's nodes are called.
func (t *Tier) NameFor(count int) string {
	if count == 1 {
		return t.Name
	}
	return t.Plural
}

// HasFixedTiers reports whether a node's ID determines what kind of node it is.
func (p *Protocol) HasFixedTiers() bool { return len(p.Tiers) > 0 && p.Tiers[0].Size > 0 }

// UsualNodes returns the total size of the fixed tiers, or 0 if there are none.
func (p *Protocol) UsualNodes() (count int) {
	for i := range p.Tiers {
		count += p.Tiers[i].Size
	}
	return count
}

// NodesMin returns the size of the smallest cluster, which has one node in its last tier.
func (p *Protocol) NodesMin() int {
	if !p.HasFixedTiers() {
		return 1
	}
	return p.UsualNodes() - p.Tiers[len(p.Tiers)-1].Size + 1
}

// TierOf returns the fixed tier of a node. It returns nil if there are no fixed tiers, or id is not a node.
func (p *Protocol) TierOf(id consensus.NodeID) *Tier {
	if !p.HasFixedTiers() || !id.IsNode() {
		return nil
	}
	i := 0
	for rest := int(id); i < len(p.Tiers)-1 && rest > p.Tiers[i].Size; i++ {
		rest -= p.Tiers[i].Size
	}
	return &p.Tiers[i]
}

// TierWith returns the first tier that claims a duty, or nil.
func (p *Protocol) TierWith(duty Duty) *Tier {
	for i := range p.Tiers {
		if p.Tiers[i].Duties&duty != 0 {
			return &p.Tiers[i]
		}
	}
	return nil
}

// HasDuty reports whether a node's fixed tier, if any, gives it a duty. Unlike NodesWith, it ignores options.
func (p *Protocol) HasDuty(id consensus.NodeID, duty Duty) bool {
	t := p.TierOf(id)
	return t == nil || t.Duties&duty != 0 || p.TierWith(duty) == nil
}

// ContactDuty returns the duty of the nodes that a client turns to at first, and after an attempt has failed.
func (p *Protocol) ContactDuty() Duty {
	if p.TierWith(Locates) != nil {
		return Locates
	}
	return Serves
}

// TierNodes returns the nodes of Tiers[tier] in a cluster. The function option returns the value of option i. If it is
// nil, every mask selects all nodes.
func (p *Protocol) TierNodes(tier, nodeCount int, option func(i int) int64) consensus.NodeSet {
	t := &p.Tiers[tier]
	if t.Size == 0 {
		return consensus.FirstNodes(nodeCount).Masked(p.optionByName(t.MaskOption, option))
	}
	before := 0
	for i := range tier {
		before += p.Tiers[i].Size
	}
	if tier < len(p.Tiers)-1 {
		nodeCount = min(nodeCount, before+t.Size)
	}
	return consensus.FirstNodes(nodeCount).Minus(consensus.FirstNodes(before))
}

// NodesWith returns the nodes of a cluster that have a duty. See TierNodes for option.
func (p *Protocol) NodesWith(duty Duty, nodeCount int, option func(i int) int64) (nodes consensus.NodeSet) {
	if p.TierWith(duty) == nil {
		return consensus.FirstNodes(nodeCount)
	}
	for i := range p.Tiers {
		if p.Tiers[i].Duties&duty != 0 {
			nodes = nodes.Union(p.TierNodes(i, nodeCount, option))
		}
	}
	return nodes
}

// MaskedDuties returns the duties of the tier whose nodes an option selects, or 0 for any other option.
func (p *Protocol) MaskedDuties(option string) Duty {
	for i := range p.Tiers {
		if p.Tiers[i].MaskOption == option {
			return p.Tiers[i].Duties
		}
	}
	return 0
}

// ElectsAppointer reports whether the electors vote for one of themselves, which then appoints the leader. A leader needs
// no elector to stay in office.
func (p *Protocol) ElectsAppointer() bool {
	return slices.ContainsFunc(p.Roles, func(r RoleInfo) bool { return r.Appoints })
}
