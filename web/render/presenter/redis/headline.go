package redis

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// Headline describes a failover, or else the fate of the data.
func (*Presenter) Headline(m shape.Moment) narrate.Status {
	run, st := m.Run, m.State
	q := run.Quorums(st)
	running := st.NodesWhere(availability.IsRunning)
	primary := st.Node(lastAppointment(m).Primary)
	if primary == nil {
		return narrate.Remark(run.Lang.Get("monitors.status.not-started"))
	}

	say := func(key string, nodes consensus.NodeSet, args ...string) string {
		return run.Lang.Get("monitors.status."+key, append(args, "node", run.Name(primary.ID), "names", run.Names(nodes), "n", strconv.Itoa(nodes.Len()),
			"nodes", strconv.Itoa(q.Electors.Len()), "needed", strconv.Itoa(q.ElectionSize))...)
	}
	watchers := func(is func(*trace.Node) bool) consensus.NodeSet {
		return st.NodesWhere(func(n *trace.Node) bool { return running.Has(n.ID) && n.Leader == primary.ID && is(n) })
	}

	suspicious := watchers(suspects)
	rivals := run.Leaders(st).Minus(consensus.SetOf(primary.ID))
	winners := watchers(func(n *trace.Node) bool { return run.Role(n.Role).Appoints })
	candidates := watchers(func(n *trace.Node) bool { return run.Role(n.Role).CollectsVotes })

	servers := run.Cluster().NodesWith(st, spec.Stores)
	reached := run.Cluster().Reachable(st, primary.ID)
	leads := run.Leaders(st).Intersect(running).Has(primary.ID)
	isFailing := !leads || q.Electors.Intersect(running).Minus(reached).Len() >= q.ElectionSize
	canElect := slices.ContainsFunc(q.Electors.Intersect(running).Members(), func(id consensus.NodeID) bool {
		return run.Cluster().Reachable(st, id).Intersect(q.Electors).Len() >= q.ElectionSize
	})

	switch quorum := run.Option(st, run.OptionIndex(run.Protocol.Quorum.ElectionOption)); {
	case suspicious.Len() > 0 && isFailing && servers.Intersect(running).Minus(consensus.SetOf(primary.ID)).Len() == 0:
		return narrate.Trouble(say("no-replica", suspicious))
	case winners.Len() > 0:
		return narrate.Remark(say("promoting", winners))
	case rivals.Len() > 0 && leads:
		return narrate.Remark(say("not-demoted", rivals))
	case candidates.Len() > 0 && canElect:
		return narrate.Trouble(say("election", candidates))
	case isFailing && !canElect:
		return narrate.Trouble(say("no-majority", suspicious))
	case isFailing && int64(suspicious.Len()) >= quorum:
		return narrate.Trouble(say("suspected", suspicious))
	case isFailing && suspicious.Len() > 0:
		return narrate.Trouble(say("sdown", suspicious, "quorum", wording.FormatInt(quorum)))
	case !primary.Up:
		return narrate.Trouble(say("down", suspicious))
	case isFailing:
		return narrate.Trouble(say("silent", suspicious))
	}

	ahead := st.NodesWhere(func(n *trace.Node) bool {
		return n.Up && n.LastIndex() > 0 && !holdersOf(m, n.At(n.LastIndex()), n.LastIndex()).Has(primary.ID)
	})
	replicas := watchers(func(n *trace.Node) bool { return n != primary && servers.Has(n.ID) && reached.Has(n.ID) })
	waiting := watchers(func(n *trace.Node) bool {
		return replicas.Has(n.ID) && presenterOf(run).waitingSince[n.ID].After(m.Cursor.Events) > n.UpOrDownSince
	})
	last := primary.LastIndex()
	minimum := run.Option(st, run.OptionIndex(run.Protocol.Quorum.MinReplicasOption))
	isRefusing := presenterOf(run).refusedAt[primary.ID].After(m.Cursor.Events) > primary.UpOrDownSince
	isBusy := run.Parameter(st, scenario.Pace, consensus.None, consensus.None) > 0

	switch {
	case ahead.Len() > 0 && last == 0:
		return narrate.Remark(say("empty", ahead))
	case ahead.Len() > 0:
		return narrate.Remark(say("ahead", ahead))
	case isRefusing && (int64(replicas.Len()) < minimum || isBusy && minimum > 0): // under load, the next write ends a refusal
		return narrate.Trouble(say("refuses", replicas, "error", run.Protocol.StatusText(consensus.StatusTooFewReplicas)))
	case int64(replicas.Len()) < minimum:
		return narrate.Remark(say("too-few", replicas, "error", run.Protocol.StatusText(consensus.StatusTooFewReplicas)))
	case !canElect:
		return narrate.Remark(say("unwatched", replicas))
	case waiting.Len() > 0:
		return narrate.Remark(say("waiting", waiting))
	case last > 0 && !isBusy:
		return narrate.Remark(say("copies", holdersOf(m, primary.At(last), last), "command", wording.HeadlineCommand(run, primary.At(last)), "servers", strconv.Itoa(servers.Len())))
	case replicas.Len() == 0:
		return narrate.Remark(say("alone", replicas))
	}
	return narrate.Remark(say("healthy", replicas))
}
