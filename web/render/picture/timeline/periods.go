package timeline

import (
	"math"
	"sort"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// notEnded is the end of a period that still lasts after the last event.
const notEnded consensus.Time = math.MaxInt64

// period is a time in which something holds.
type period struct {
	from, to consensus.Time
	event    int // the number of the event that began it
	variant  int // a period ends when this changes: the term of a leader, or the role of a candidate
}

// A status is what an overview says about a node. Later ones are drawn above earlier ones.
type status int

const (
	isOutOfSync status = iota
	isCandidate
	isLeader
	isPaused
	isDown
	isGone
	statusCount
)

// nodePeriods holds what an overview shows in the lane of a node. All lists are in the order of time.
type nodePeriods struct {
	statuses  [statusCount][]period
	lastIndex consensus.Index // of its log
	snapshots moments         // it has installed a snapshot of another node

	// Only for an algorithm without a lasting leader.
	decisions, attempts moments
}

// moments are the times of some events, in order.
type moments []consensus.Time

func (ms moments) countUntil(t consensus.Time) int {
	return sort.Search(len(ms), func(i int) bool { return ms[i] > t })
}

// stretches joins the moments of a time range into periods without a gap of more than gapMax. Its cost depends on the
// number of such gaps that fit in the range, and hardly on the number of moments.
func (ms moments) stretches(from, to, gapMax consensus.Time) (list []period) {
	ms = ms[:ms.countUntil(to)]
	for first := ms.countUntil(from - gapMax); first < len(ms); {
		last := first
		for next := ms.countUntil(ms[last]+gapMax) - 1; next > last; next = ms.countUntil(ms[last]+gapMax) - 1 {
			last = next
		}
		list = append(list, period{from: ms[first], to: ms[last]})
		first = last + 1
	}
	return list
}

// addToPeriods indexes e, which is event number i and happens at a node. Call it after addChange.
func (x *EventIndex) addToPeriods(e *trace.Event, i int) {
	n := &x.nodePeriods[e.Node-1]
	switch e.Kind {
	case trace.Boot, trace.Crash, trace.Role, trace.Term:
		x.addRole(n, e, i)
	case trace.Pause, trace.Wake:
		n.set(isPaused, e.Kind == trace.Pause, e, i, 0)
	case trace.Removed:
		n.set(isDown, false, e, i, 0)
		if last := len(n.statuses[isDown]) - 1; last >= 0 && n.statuses[isDown][last].from == e.T { // removing it has crashed it
			n.statuses[isDown] = n.statuses[isDown][:last]
		}
		n.set(isGone, true, e, i, 0)
	case trace.Replicas:
		x.addReplicas(e, i)
	case trace.Entry:
		n.lastIndex = max(n.lastIndex, e.Index())
	case trace.Wipe:
		n.lastIndex = 0
	case trace.Compact:
		if e.Index() > n.lastIndex {
			n.lastIndex, n.snapshots = e.Index(), append(n.snapshots, e.T)
		}
	case trace.Apply:
		if !e.IsRebuilt() && !x.run.Cluster().KeepsLeader() {
			n.decisions = append(n.decisions, e.T)
		}
	}
}

// addRole takes a start, a crash, or a change of a node's role or term.
func (x *EventIndex) addRole(n *nodePeriods, e *trace.Event, i int) {
	changes := x.nodeChanges[e.Node-1]
	now := changes[len(changes)-1]
	role := x.run.Role(now.role)

	isAsking := role.CollectsVotes && !role.IsLeader
	switch takesTurns := x.run.LeadersTakeTurns(); {
	case x.run.Cluster().KeepsLeader():
		n.set(isCandidate, now.isUp && isAsking, e, i, int(now.role))
		n.set(isLeader, now.isUp && role.IsLeader, e, i, int(now.term))
	case takesTurns && e.Kind == trace.Term, !takesTurns && e.Kind == trace.Role && isAsking:
		n.attempts = append(n.attempts, e.T)
	}

	if e.Kind == trace.Boot || e.Kind == trace.Crash {
		n.set(isDown, !now.isUp, e, i, 0)
		n.set(isPaused, false, e, i, 0)
	}
}

// addReplicas takes a set of replicas. Only a controller's set of in-sync replicas counts, because others may be stale.
func (x *EventIndex) addReplicas(e *trace.Event, i int) {
	if e.ReplicaSet() != consensus.InSyncReplicas || !x.run.Protocol.HasDuty(e.Node, spec.Elects) {
		return
	}

	x.everInSync = x.everInSync.Union(e.NodeSet())
	for _, id := range x.everInSync.Members() {
		x.nodePeriods[id-1].set(isOutOfSync, !e.NodeSet().Has(id), e, i, 0)
	}
}

// set begins or ends a status at e, which is event number i.
func (n *nodePeriods) set(s status, holds bool, e *trace.Event, i, variant int) {
	list := n.statuses[s]
	if last := len(list) - 1; last >= 0 && list[last].to == notEnded {
		if holds && list[last].variant == variant {
			return
		}
		list[last].to = e.T
	}
	if holds {
		n.statuses[s] = append(list, period{e.T, notEnded, i, variant})
	}
}
