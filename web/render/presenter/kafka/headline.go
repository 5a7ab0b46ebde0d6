package kafka

import (
	"cmp"
	"strconv"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// Headline says who leads the partition, and what holds back its high watermark.
func (*Presenter) Headline(m shape.Moment) narrate.Status {
	run, at, st := m.Run, m.Cursor, m.State
	r, cluster := partitionAt(m), run.Cluster()
	heard := cluster.Reachable(st, r.Controller.ID)
	hasController := availability.IsRunning(r.Controller)
	quorums := run.Quorums(st)
	leader := r.Appointed
	if r.Leader != nil {
		leader = r.Leader.ID
	}

	args := []string{"node", run.Name(leader), "term", run.TermText(r.Controller.Term), "needed", strconv.Itoa(r.Minimum)}
	say := func(key string, nodes consensus.NodeSet) string {
		return run.Lang.Get("replicas.status."+key, append(args, "names", run.Names(nodes), "n", strconv.Itoa(nodes.Len()))...)
	}

	acksAtOnce := run.Option(st, run.OptionIndex(run.Protocol.Quorum.AcksOption)) == 1
	candidates := quorums.Eligible.Intersect(st.NodesWhere(availability.IsRunning))
	unheard := candidates.Minus(st.NodesWhere(func(n *trace.Node) bool { return cluster.CanSend(st, n.ID, r.Controller.ID) }))
	var none consensus.NodeSet
	switch n := st.Node(leader); {
	case r.Leader == nil && !hasController:
		return narrate.Trouble(say("nobody-appoints", none))
	case r.Controller.Term == 0:
		return narrate.Trouble(say("no-metadata", none))
	case n == nil && unheard.Len() > 0 && unheard == candidates:
		return narrate.Trouble(say("offline-unheard", unheard))
	case n == nil:
		return narrate.Trouble(say("offline", quorums.Eligible))
	case !n.Up:
		return narrate.Trouble(say("leader-down", none))
	case hasController && (!availability.IsRunning(n) || !cluster.CanSend(st, leader, r.Controller.ID)):
		return narrate.Trouble(say("leader-silent", none))
	case r.Leader == nil && n.UpOrDownSince > 0 && n.Leader == consensus.None:
		return narrate.Trouble(say("leader-restarted", none))
	case r.Leader == nil:
		return narrate.Trouble(say("appointed", none))
	case !availability.IsRunning(n):
		return narrate.Trouble(run.Lang.Get("status.paused-leader", "node", run.Name(leader), "termword", run.TermWord(), "term", run.TermText(n.Term)))
	case run.Leaders(st).Len() > 1:
		return narrate.Trouble(say("replaced", run.Leaders(st).Minus(consensus.SetOf(leader))))
	case r.InSync.Len() < r.Minimum && acksAtOnce:
		return narrate.Trouble(say("frozen", r.InSync))
	case r.InSync.Len() < r.Minimum:
		args = append(args, "error", run.Protocol.StatusText(consensus.StatusTooFewReplicas))
		return narrate.Trouble(say("too-few", r.InSync))
	}

	open := r.Leader.At(r.Watermark + 1)
	isBusy := run.Parameter(st, scenario.Pace, consensus.None, consensus.None) > 0
	unreachable := r.InSync.Minus(cluster.Reachable(st, leader))
	awaited := awaitedReplicas(m, r.Leader, r.Watermark+1)
	switch {
	case unreachable.Len() > 0 && (!hasController || !heard.Has(leader)):
		return narrate.Trouble(say("stuck", unreachable))
	case open.HasEntry && awaited.Len() > 0 && (!isBusy || r.Lagging.Union(unreachable).Len() > 0):
		holders := run.Holders(st, open, r.Watermark+1)
		args = append(args, "command", wording.QuoteText(wording.EntryLabel(run, open)))
		if lacking := awaited.Minus(holders); lacking.Len() > 0 && acksAtOnce {
			return narrate.Remark(say("at-risk", lacking))
		} else if lacking.Len() > 0 {
			return narrate.Trouble(run.Lang.Count("replicas.status.waits", holders.Len(), append(args, "names", run.Names(lacking))...))
		}
		return narrate.Remark(say("unconfirmed", awaited))
	case !hasController:
		return narrate.Remark(say("no-controller", none))
	case unreachable.Len() > 0:
		return narrate.Trouble(say("unreachable", unreachable))
	case isBusy:
		return narrate.Remark(say("healthy", r.InSync))
	}
	return narrate.StrandedClientOr(run, st, cmp.Or(narrate.DescribeDecision(run, at, st), say("healthy", r.InSync)))
}

// WhyUncommitted says why a leader's high watermark has not passed index i.
func (*Presenter) WhyUncommitted(m shape.Moment, leader *trace.Node, i consensus.Index) []string {
	run, st := m.Run, m.State
	q := run.Quorums(st)
	if n := leader.Replicas[consensus.InSyncReplicas].Len(); n < q.DecisionSize {
		return []string{run.Lang.Get("replicas.status.frozen", "n", strconv.Itoa(n), "needed", strconv.Itoa(q.DecisionSize))}
	}

	awaited := awaitedReplicas(m, leader, i)
	entry := leader.At(i)
	if awaited.Len() == 0 { // the last fetch has arrived, but the commit is a later event
		return nil
	}

	command := narrate.ShortEntryText(run, entry.Client, entry.Seq)
	waits := run.Lang.Get("wait.in-sync", "node", run.Name(leader.ID), "names", run.Names(awaited), "command", command)
	return append([]string{waits}, narrate.WhyMissing(run, st, leader, q.Acceptors.Minus(awaited))...)
}
