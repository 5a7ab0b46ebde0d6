package check

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Appointments tells who the latest leader is under Protocol.ElectsAppointer. Roles cannot tell: a deposed primary keeps
// its role until it finds out, and may be appointed again before that. The zero value is ready for the first event, and
// assigning it makes an independent clone.
type Appointments struct {
	byElector []appointment // never changed in place
}

// appointment is the primary that an elector names, and the term in which it was appointed.
type appointment struct {
	elector, primary consensus.NodeID
	term             consensus.Term
}

// Observe takes the next event of a run of the protocol.
func (a *Appointments) Observe(e *trace.Event, p *spec.Protocol) {
	if e.Kind == trace.Leader && p.ElectsAppointer() && p.HasDuty(e.Node, spec.Elects) {
		a.byElector = slices.DeleteFunc(slices.Clone(a.byElector), func(old appointment) bool { return old.elector == e.Node })
		a.byElector = append(a.byElector, appointment{e.Node, e.Peer, e.Term})
	}
}

// Latest returns the primary of the highest term, and the one that a majority of the electors name. They differ until the
// news has spread, which it may never do. Any other primary is deposed. Each is None if there is no such node.
func (a *Appointments) Latest() (newest, backed consensus.NodeID) {
	var term consensus.Term
	for _, named := range a.byElector {
		if newest == consensus.None || named.term > term {
			newest, term = named.primary, named.term
		}
		count := 0
		for _, other := range a.byElector {
			if other.primary == named.primary {
				count++
			}
		}
		if 2*count > len(a.byElector) {
			backed = named.primary
		}
	}
	return newest, backed
}
