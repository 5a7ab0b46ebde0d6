package gfs

import (
	"cmp"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// Headline says who holds the lease, and what has become of the last append.
func (*Presenter) Headline(m shape.Moment) narrate.Status {
	c := chunkAt(m)
	if lease := c.describeLease(); lease.Text != "" {
		return lease
	}
	return c.describeAppends()
}

func (c *chunk) say(key string, node consensus.NodeID, args ...string) string {
	return c.Run.Lang.Get("chunk.status."+key, append(args, "node", c.Run.Name(node), "term", c.Run.TermText(c.master.Term))...)
}

// describeLease says why there is no primary, or why its lease is about to end. Otherwise it has no text.
func (c *chunk) describeLease() narrate.Status {
	run, holder := c.Run, c.State.Node(c.master.Leader)
	heard := run.Cluster().Reachable(c.State, masterID)
	hasMaster := availability.IsRunning(c.master)

	switch {
	case c.State.Wiped.Has(masterID):
		return narrate.Trouble(c.say("no-metadata", masterID))
	case !hasMaster && c.primary == nil:
		return narrate.Trouble(c.say("no-master", masterID))
	case !hasMaster:
		return narrate.Remark(c.say("last-lease", c.primary.ID))
	case c.master.Term == 0:
		return narrate.Trouble(run.Lang.Say(run.Protocol.Headlines.Beginning))
	case holder != nil && !holder.Up:
		return narrate.Trouble(c.say("primary-down", holder.ID))
	case holder != nil && !heard.Has(holder.ID):
		return narrate.Trouble(c.say("primary-silent", holder.ID))
	case holder == nil && c.master.Timers[leaseTimer].IsSet():
		return narrate.Trouble(c.say("old-lease", masterID))
	case c.primary != nil:
		return narrate.Status{}
	case heard.Intersect(c.current).Len() == 0:
		return narrate.Trouble(c.say("no-current", masterID))
	case c.master.Timers[replyTimer].IsSet() && heard.Intersect(c.stale).Len() > 0:
		return narrate.Trouble(c.say("replacing", masterID, "names", run.Names(heard.Intersect(c.stale))))
	case holder == nil || c.master.Timers[replyTimer].IsSet():
		return narrate.Trouble(c.say("renewing", masterID))
	}
	return narrate.Trouble(c.say("granted", holder.ID))
}

// describeAppends is the headline while there is a primary.
func (c *chunk) describeAppends() narrate.Status {
	run, primary := c.Run, c.primary
	last := primary.LastIndex()

	state := narrate.Remark(c.say("healthy", primary.ID))
	unreachable := primary.Replicas[consensus.AwaitedReplicas].Minus(run.Cluster().Reachable(c.State, primary.ID))
	if unreachable.Len() > 0 {
		state = narrate.Trouble(c.say("unreachable", primary.ID, "names", run.Names(unreachable)))
	} else if c.stale.Len() > 0 {
		state = narrate.Remark(c.say("stale", primary.ID, "names", run.Names(c.stale)))
	}

	switch {
	case run.Parameter(c.State, scenario.Pace, consensus.None, consensus.None) > 0: // too fast to read about each record
		return state
	case c.lacking.Len() > 0:
		return narrate.Remark(c.describeRecord("waits", primary, c.open))
	case c.open > 0:
		return narrate.Remark(c.describeRecord("written", primary, c.open))
	case primary.At(last).Term == primary.Term && outcomeOf(c.Moment, primary.At(last), last) == failed:
		return narrate.Remark(c.describeRecord("failed", primary, last))
	}
	return narrate.StrandedClientOr(run, c.State, cmp.Or(narrate.DescribeDecision(run, c.Cursor, c.State), state.Text))
}

// describeRecord fills in a headline about the record that node n has at index i.
func (c *chunk) describeRecord(key string, n *trace.Node, i consensus.Index) string {
	run := c.Run
	return c.say(key, n.ID, "command", wording.QuoteText(wording.EntryLabel(run, n.At(i))), "index", wording.FormatInt(run.OriginalIndex(i)),
		"names", run.Names(c.lacking), "holders", run.Names(view.NodesWithEntry(c.State, n.At(i), i)))
}

// WhyUncommitted says what a primary's oldest open append waits for. A failed one waits for nothing.
func (*Presenter) WhyUncommitted(m shape.Moment, primary *trace.Node, _ consensus.Index) []string {
	run, st := m.Run, m.State
	c := chunkAt(m)
	switch {
	case c.primary != primary || c.open == 0:
		return nil
	case c.lacking.Len() == 0:
		return []string{c.describeRecord("written", primary, c.open)}
	}
	reasons := narrate.WhyMissing(run, st, primary, run.Quorums(st).Voters().Minus(c.lacking))
	return append([]string{c.describeRecord("waits", primary, c.open)}, reasons...)
}
