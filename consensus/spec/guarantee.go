package spec

import "slices"

// AnomalyKind classifies a response that is not linearizable. Each kind is one bit, so a value can also be a set of kinds.
type AnomalyKind uint8

// The kinds of anomalies. A response has the first kind that fits.
const (
	InventedValue   AnomalyKind = 1 << iota // no order of the submitted commands gives it, or it was not chosen in its slot
	LostWrite                               // it misses an acknowledged write that was not overwritten and is on no node, up or down
	SessionOrder                            // it misses the client's own write, or is older than what the client has read
	StaleRead                               // it is older than another client's finished operation
	NotLinearizable                         // none of the above could be shown
)

// String returns the name of a single kind: "lost write".
func (k AnomalyKind) String() string {
	switch k {
	case InventedValue:
		return "invented value"
	case LostWrite:
		return "lost write"
	case SessionOrder:
		return "session order"
	case StaleRead:
		return "stale read"
	}
	return "not linearizable"
}

// Relaxation declares anomalies that an algorithm permits under some settings. An algorithm guarantees that there are no
// others, so one without relaxations guarantees linearizability. After a violation of UnprotectedWrites, the anomalies
// that follow from the loss are permitted too.
type Relaxation struct {
	Permits AnomalyKind // InventedValue is ignored
	When    Condition
	Option  string // the name of the option, for OptionOn, OptionOff and OptionIs
	Value   int64  // for OptionIs
	// Lasting is set if the settings affect what nodes store, so that the anomalies can appear after they were changed back.
	Lasting bool
}

// Condition says under which settings a Relaxation applies.
type Condition uint8

// The conditions. R and W are the ElectionSize and DecisionSize of the Quorums, and N is the number of acceptors.
const (
	Always          Condition = iota
	OptionOn                  // the option is not 0
	OptionOff                 // the option is 0
	DisjointQuorums           // R + W ≤ N
	DisjointReads             // 2R ≤ N
	PartialWrites             // W < N
	Elections                 // R > 1
	OptionIs                  // the option has the given value
)

// RelaxationsInForce returns the relaxations that apply to a cluster. The function option returns the value of option i.
func (p *Protocol) RelaxationsInForce(nodeCount int, option func(i int) int64) (inForce []Relaxation) {
	for _, r := range p.Relaxations {
		applies := r.When == Always
		switch q := p.Quorums(nodeCount, option, 0); r.When {
		case OptionOn, OptionOff:
			applies = (option(p.OptionIndex(r.Option)) != 0) == (r.When == OptionOn)
		case OptionIs:
			applies = option(p.OptionIndex(r.Option)) == r.Value
		case DisjointQuorums:
			applies = q.ElectionSize+q.DecisionSize <= q.Acceptors.Len()
		case DisjointReads:
			applies = 2*q.ElectionSize <= q.Acceptors.Len()
		case PartialWrites:
			applies = q.DecisionSize < q.Acceptors.Len()
		case Elections:
			applies = q.ElectionSize > 1
		}
		if applies {
			inForce = append(inForce, r)
		}
	}
	return inForce
}

// IsNeededOption reports whether switching an option off gives up a guarantee.
func (p *Protocol) IsNeededOption(name string) bool {
	return slices.ContainsFunc(p.Relaxations, func(r Relaxation) bool { return r.When == OptionOff && r.Option == name })
}
