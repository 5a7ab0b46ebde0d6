package check

import (
	"maps"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// ReportsMax is the largest number of violations that a Checker or a Slots reports. One mistake can cause many.
const ReportsMax = 1000

// reporter reports violations of the invariants that a protocol lists, and ignores all others. Assigning it makes
// an independent clone.
type reporter struct {
	invariants   []spec.Invariant
	reportedKeys map[violationKey]bool // clones share it, so it is never changed in place
}

// violationKey identifies a reported violation.
type violationKey struct {
	node      consensus.NodeID
	term      consensus.Term
	index     consensus.Index
	invariant spec.InvariantKind
}

// report reports v as a violation of the invariant of this kind.
func (r *reporter) report(invariant spec.InvariantKind, v trace.Event, out func(trace.Event)) {
	if i := slices.IndexFunc(r.invariants, func(listed spec.Invariant) bool { return listed.Kind == invariant }); i >= 0 {
		v.Kind, v.Sub = trace.Violation, uint8(i)
		out(v)
	}
}

// reportOnce is like report, unless a violation of that invariant with the same key was reported before, or
// ReportsMax is reached.
func (r *reporter) reportOnce(invariant spec.InvariantKind, key violationKey, v trace.Event, out func(trace.Event)) {
	key.invariant = invariant
	if len(r.reportedKeys) < ReportsMax && !r.reportedKeys[key] {
		r.report(invariant, v, func(violation trace.Event) {
			keys := map[violationKey]bool{key: true}
			maps.Copy(keys, r.reportedKeys)
			r.reportedKeys = keys
			out(violation)
		})
	}
}
