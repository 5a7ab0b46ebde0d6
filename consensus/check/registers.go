package check

import (
	"maps"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Registers checks that the chosen values of each key form one chain, in which each is derived from the one before. In a
// violation, Node has just completed a majority, and the value of ballot Term is not derived from that of the lower ballot B.
//
// A value is chosen once a majority has accepted it in one ballot, whether or not any node knows. Registers trusts the trace
// about where a value comes from, and expects each ballot to be used for one key only.
type Registers struct {
	reporter
	trace.Keys // an Account tells it the key of each request

	protocol    *spec.Protocol
	values      []vector[uint32, registerValue] // by the NodeID-1 of the proposer, and the round
	newestByKey map[trace.KeyID]consensus.Term  // the highest chosen ballot
	vectorOwner *owner
}

// registerValue is the value of a ballot.
type registerValue struct {
	base       consensus.Term
	acceptedBy consensus.NodeSet
}

// NewRegisters returns a Registers for a run of the protocol with the given number of nodes.
func NewRegisters(p *spec.Protocol, nodeCount int) *Registers {
	return &Registers{
		reporter: reporter{invariants: p.Invariants}, protocol: p, values: make([]vector[uint32, registerValue], nodeCount),
		newestByKey: map[trace.KeyID]consensus.Term{}, vectorOwner: new(owner),
	}
}

// Observe handles the next event of the run and passes each resulting violation to out.
func (r *Registers) Observe(e *trace.Event, out func(trace.Event)) {
	r.ObserveBallot(e)
	if e.Kind != trace.Register || !e.IsAcceptance() || e.BaseBallot() >= e.Term {
		return
	}
	values, round := r.locate(e.Term)
	if values == nil || values.get(round).acceptedBy.Has(e.Node) {
		return
	}

	v := values.writable(r.vectorOwner, round)
	v.base = e.BaseBallot()
	v.acceptedBy.Add(e.Node)

	// A value is checked only once, at the acceptance that completes its majority.
	if v.acceptedBy.Len() != len(r.values)/2+1 {
		return
	}

	// Unless a violation was reported, the newest chosen value derives from all earlier ones, so comparing with it is enough.
	key := r.Keys.Of(e)
	newest := r.newestByKey[key]
	earlier, later := min(newest, e.Term), max(newest, e.Term)
	r.newestByKey[key] = later

	// A value's base is always a lower ballot, so this walk either meets earlier or passes it for good.
	ancestor := later
	for ancestor > earlier {
		if values, round = r.locate(ancestor); values == nil {
			break
		}
		ancestor = values.get(round).base
	}
	if ancestor != earlier {
		r.reportOnce(spec.OneHistory, violationKey{term: later}, trace.Event{Node: e.Node, Term: later, B: uint32(earlier)}, out)
	}
}

// locate returns where the value of a ballot is stored. The vector is nil if no node of the run owns the ballot.
func (r *Registers) locate(ballot consensus.Term) (values *vector[uint32, registerValue], round uint32) {
	if i := int(r.protocol.Proposer(ballot)) - 1; i >= 0 && i < len(r.values) {
		return &r.values[i], uint32(ballot) / spec.BallotsPerRound
	}
	return nil, 0
}

// Clone returns an independent copy for the same events so far.
func (r *Registers) Clone() trace.Watcher {
	clone := *r
	clone.Keys = r.Keys.Clone()
	clone.values = slices.Clone(r.values)
	clone.newestByKey = maps.Clone(r.newestByKey)
	r.vectorOwner, clone.vectorOwner = new(owner), new(owner)
	return &clone
}

// Sum returns a hash of the state, like Checker.Sum. It omits Keys, because a model check uses a single key.
func (r *Registers) Sum() (h uint64) {
	for key, ballot := range r.newestByKey { // any order: the hashes are added
		h += mix(1, uint64(key), uint64(ballot))
	}
	for i := range r.values {
		h = r.values[i].addToHash(mix(h, uint64(i)), func(v registerValue) uint64 { return mix(uint64(v.base), v.acceptedBy[0], v.acceptedBy[1]) })
	}
	return h
}
