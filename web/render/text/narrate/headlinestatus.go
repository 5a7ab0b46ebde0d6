package narrate

import (
	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
)

// A Status is a headline about the state of a cluster.
type Status struct {
	Text string
	// IsTrouble means that the text names something that keeps clients from being served at this moment. Progress, a
	// fault that the cluster tolerates, and a warning of what may come are no troubles. [Cause] quotes only troubles.
	IsTrouble bool
}

// Trouble returns a headline that says what keeps clients from being served.
func Trouble(text string) Status { return Status{Text: text, IsTrouble: true} }

// Remark returns a headline that explains no outage.
func Remark(text string) Status { return Status{Text: text} }

// From these times on, a disk write and a round trip under load are worth a headline. Shorter ones are ordinary for old
// disks and for links between continents.
const (
	slowWrite     = 150 * consensus.Millisecond
	slowRoundTrip = 1000 * consensus.Millisecond
)

// clusterStatus returns the presenter's headline, unless that overlooks slow disks or links, which hold up every
// algorithm alike.
func clusterStatus(m shape.Moment) Status {
	run, st := m.Run, m.State
	status := presenterOf(run).Headline(m)
	if !hasLoad(run, st) {
		return status // it follows each command, and so shows what that waits for
	}

	quorums := run.Quorums(st)
	term, id := run.Leader(st)
	leader := st.Node(id)
	if !leadershipOf(run).isLasting {
		leader = nil
	}
	areEnough := func(nodes consensus.NodeSet) bool {
		return quorums.CanDecide(nodes) && (leader == nil || leader.Replicas[consensus.AwaitedReplicas].Minus(nodes).Len() == 0)
	}

	// Slow disks go first, because the elections and timeouts that they cause are only symptoms.
	var connected consensus.NodeSet
	blocked := st.NodesWhere(func(n *trace.Node) bool { return isBlockedOnSlowDisk(m, n) })
	if blocked.Len() > 0 { // the page asks at each frame, and this reads all links
		connected = connectedNodes(m, leader)
	}
	slow := blocked.Intersect(connected).Intersect(quorums.Acceptors)
	isOnlyLeader := leader != nil && slow == consensus.SetOf(id) && leadershipOf(run).isElected
	if areEnough(connected) && !areEnough(connected.Minus(slow)) && !isOnlyLeader {
		return Trouble(run.Lang.Count("status.slow-disks", slow.Len(), "names", run.Names(slow)))
	}
	if status.IsTrouble || leader == nil {
		return status
	}

	if blocked.Has(id) && leadershipOf(run).isElected {
		return Trouble(run.Lang.Get("status.stalled", "node", run.Name(id), "termword", run.TermWord(), "term", run.TermText(term)))
	}
	if wait, ok := timeToHear(run, st, leader, consensus.NodeSet{}, areEnough); ok && wait >= slowRoundTrip {
		return Trouble(run.Lang.Get("status.slow-links", "node", run.Name(id), "way", formatTimeLeft(wait)))
	}
	return status
}

// connectedNodes returns the nodes that a usable leader reaches, or else those that any possible leader reaches.
func connectedNodes(m shape.Moment, leader *trace.Node) (nodes consensus.NodeSet) {
	cluster := m.Run.Cluster()
	if leader != nil && cluster.CanDecide(m.State, leader) {
		return cluster.Reachable(m.State, leader.ID)
	}
	for _, id := range cluster.Electable(m.State).Members() {
		nodes = nodes.Union(cluster.Reachable(m.State, id))
	}
	return nodes
}

func hasLoad(run *view.Run, st *trace.State) bool {
	return run.Parameter(st, scenario.Pace, consensus.None, consensus.None) > 0
}

func isBlockedOnSlowDisk(m shape.Moment, n *trace.Node) bool {
	return n.Writing && availability.IsRunning(n) && !m.Run.WritesInBackground(m.State, n) &&
		consensus.Duration(m.Run.Parameter(m.State, scenario.DiskTime, n.ID, consensus.None)) >= slowWrite
}
