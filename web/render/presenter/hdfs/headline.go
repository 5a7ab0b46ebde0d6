package hdfs

import (
	"cmp"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
)

// Headline says which NameNode can write, or why none can.
func (*Presenter) Headline(m shape.Moment) narrate.Status {
	run, st := m.Run, m.State
	_, id := run.Leader(st)
	active := st.Node(id)
	for _, id := range nameNodes {
		if n := st.Node(id); n != nil && availability.IsRunning(n) && run.Role(n.Role).CollectsVotes {
			return describeTakeover(m, n)
		}
	}
	if active == nil {
		return narrate.Trouble(describeVacancy(m))
	}

	other := nameNodes[0] + nameNodes[1] - id
	skipped := skippedJournals(m)
	reached := run.Cluster().Reachable(st, id)
	writable := journalsOf(st).Intersect(reached).Minus(skipped).Minus(st.Wiped)
	fencing, _ := run.Protocol.Rule("hdfs.fencing")

	// A node that has seen a newer epoch refuses this writer, so the writer is fenced once the others are no quorum.
	notAhead := st.NodesWhere(func(n *trace.Node) bool { return n.Term <= active.Term })
	isFenced := !run.Quorums(st).CanDecide(notAhead)

	switch {
	case !availability.IsRunning(active):
		return narrate.Trouble(say(m, "frozen", active, writable))
	case isFenced && !st.RulesOff.Has(fencing):
		return narrate.Remark(say(m, "fenced", active, writable))
	case !run.Quorums(st).CanDecide(writable):
		return narrate.Trouble(say(m, "doomed", active, writable))
	case run.Leaders(st).Has(other) && st.RulesOff.Has(fencing):
		return narrate.Remark(say(m, "two-writers", active, writable))
	case run.Leaders(st).Has(other):
		return narrate.Remark(say(m, "two-actives", active, writable))
	case hasAutomaticFailover(m) && !availability.IsRunning(st.Node(zooKeeper)):
		return narrate.Remark(say(m, "no-zookeeper", active, writable))
	case hasAutomaticFailover(m) && !reached.Has(zooKeeper):
		return narrate.Remark(say(m, "losing-lock", active, writable))
	case skipped.Len() > 0:
		return narrate.Remark(say(m, "skips", active, skipped))
	}

	usual := say(m, "healthy", active, writable)
	if exitOf(m, other).fencedBy > 0 {
		usual = say(m, "replaced", active, consensus.SetOf(other))
	}
	if run.Parameter(st, scenario.Pace, consensus.None, consensus.None) > 0 {
		return narrate.Remark(usual)
	}
	return narrate.Remark(cmp.Or(narrate.DescribeDecision(run, m.Cursor, st), usual))
}

// say fills in a headline about a NameNode and some other nodes.
func say(m shape.Moment, key string, n *trace.Node, nodes consensus.NodeSet) string {
	return m.Run.Lang.Get("journals.status."+key, "node", m.Run.Name(n.ID), "term", m.Run.TermText(n.Term), "names", m.Run.Names(nodes),
		"n", strconv.Itoa(nodes.Len()), "nodes", strconv.Itoa(journalsOf(m.State).Len()))
}

func describeTakeover(m shape.Moment, n *trace.Node) narrate.Status {
	quorums := m.Run.Quorums(m.State)
	reached := m.Run.Cluster().Reachable(m.State, n.ID).Intersect(journalsOf(m.State))
	switch {
	case !quorums.CanElect(reached):
		return narrate.Trouble(say(m, "stuck", n, reached))
	case quorums.CanElect(n.Tally):
		return narrate.Remark(say(m, "recovers", n, n.Tally))
	}
	return narrate.Remark(say(m, "takes-over", n, reached))
}

// describeVacancy says why no NameNode is active or taking over.
func describeVacancy(m shape.Moment) string {
	running := m.State.NodesWhere(availability.IsRunning)
	lock := m.State.Node(zooKeeper)

	key, holder := "idle", m.State.Node(lock.Leader)
	switch {
	case !slices.ContainsFunc(nameNodes[:], running.Has):
		key = "none-running"
	case !hasAutomaticFailover(m):
		key = "manual"
	case !running.Has(zooKeeper):
		key = "no-failover"
	case holder == nil || !isNameNode(holder.ID):
	case exitOf(m, holder.ID).hasExited:
		return say(m, "exited", holder, running.Intersect(journalsOf(m.State)))
	case !running.Has(holder.ID):
		return say(m, "holder-silent", holder, running)
	}
	return m.Run.Lang.Get("journals.status." + key)
}

// WhyUncommitted also names the JournalNodes that the NameNode does not even ask.
func (p *Presenter) WhyUncommitted(m shape.Moment, active *trace.Node, i consensus.Index) []string {
	sentences := p.Presenter.WhyUncommitted(m, active, i)
	if skipped := active.Replicas[consensus.FencedReplicas]; skipped.Len() > 0 {
		sentences = append(sentences, say(m, "skips", active, skipped))
	}
	return sentences
}
