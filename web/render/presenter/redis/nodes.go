package redis

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/picture/rows"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

func votesText(m shape.Moment, votes consensus.NodeSet) string {
	return m.Run.Lang.Get("monitors.votes", "n", strconv.Itoa(votes.Len()), "nodes", strconv.Itoa(monitorCountOf(m.Run)))
}

// suspects reports whether a monitor considers its primary to be down.
func suspects(n *trace.Node) bool {
	return n.Up && n.Leader.IsNode() && n.Replicas[consensus.FencedReplicas].Has(n.Leader)
}

// opinion returns a monitor's part in the current or last failover, and its view of the primary. Either may be empty.
func opinion(m shape.Moment, n *trace.Node) (vote, primary string) {
	run := m.Run
	role := m.Run.Role(n.Role)
	last := lastAppointment(m)
	votedForOther := n.Vote != consensus.None && n.Vote != n.ID
	isVoteOutdated := n.Term <= last.Term && n.Leader == last.Primary && suspects(n) // the next failover is due

	switch {
	case !n.Up || n.Leader == consensus.None:
		return "", ""
	case role.CollectsVotes || role.Appoints:
		vote = votesText(m, n.Tally)
	case last.By == n.ID && last.Term == n.Term && !suspects(n):
		vote = votesText(m, last.Votes)
	case votedForOther && !isVoteOutdated:
		vote = run.Lang.Get("scene.voted") + " " + run.Name(n.Vote)
	}

	switch {
	case !suspects(n):
		return vote, run.Lang.Get("list.value", "name", run.LeaderWord(), "value", run.Name(n.Leader))
	case role.CollectsVotes || role.Appoints:
		return vote, run.Lang.Get("monitors.replacing", "node", run.Name(n.Leader))
	}
	return vote, run.Lang.Get("list.value", "name", run.Name(n.Leader), "value", wording.RoleName(run, n.Role))
}

// exitStatus says how a node went down, or that it is stopping. Otherwise it returns "".
func exitStatus(run *view.Run, n *trace.Node) string {
	switch {
	case !n.Up && n.BootCount > 0:
		return wording.Exit(run, n.Exit)
	case n.IsShuttingDown():
		return run.Lang.Get("scene.stopping")
	}
	return ""
}

// lagAllowance returns the time for which a primary still counts enough replicas to accept writes. It is set only if the
// primary is cut off from replicas that it needs, and stays set after it has run out.
func lagAllowance(m shape.Moment, n *trace.Node) trace.Timer {
	run, st := m.Run, m.State
	needed := int(run.Option(st, run.OptionIndex(run.Protocol.Quorum.MinReplicasOption)))
	if needed == 0 || !n.Up || !run.Role(n.Role).IsLeader {
		return trace.Timer{}
	}
	var lastAcks []consensus.Time // of the replicas that have fallen silent
	reached := run.Cluster().Reachable(st, n.ID)
	for _, id := range run.Cluster().NodesWith(st, spec.Stores).Minus(consensus.SetOf(n.ID)).Members() {
		acks := presenterOf(run).acks[view.NetworkLink{id, n.ID}]
		if reached.Has(id) && st.Node(id).Leader == n.ID {
			needed--
		} else if acks != nil && acks.After(m.Cursor.Events) > n.UpOrDownSince {
			lastAcks = append(lastAcks, acks.After(m.Cursor.Events))
		}
	}
	if needed <= 0 || needed > len(lastAcks) {
		return trace.Timer{}
	}
	slices.Sort(lastAcks)
	span := consensus.Duration(run.Option(st, run.OptionIndex(run.Protocol.Liveness.ReplicaLag)))
	return trace.Timer{Due: lastAcks[len(lastAcks)-needed] + span, Span: span}
}

// allowanceText says whether a primary with that lag allowance accepts writes.
func allowanceText(m shape.Moment, allowance trace.Timer) string {
	if m.Cursor.T > allowance.Due {
		return m.Run.Lang.Get("monitors.lag-over")
	}
	return m.Run.Lang.Get("monitors.lag")
}

// holdersOf returns the servers that have a write at index i: in memory if they are up, and otherwise on disk.
func holdersOf(m shape.Moment, write trace.Cell, i consensus.Index) consensus.NodeSet {
	return m.State.NodesWhere(func(n *trace.Node) bool {
		c := n.At(i)
		hasWrite := c.HasEntry && c.Client == write.Client && c.Seq == write.Seq
		return hasWrite && (n.Up || i <= n.Flushed)
	})
}

// lastWrites returns at most limit cells, which must be 2 or more: a server's last writes, and then those that it has
// just discarded. A write counts as decided if the appointed primary and another server have it.
func lastWrites(m shape.Moment, n *trace.Node, limit int) (cells []rows.Cell, omitted int) {
	run := m.Run
	primary := m.State.Node(lastAppointment(m).Primary)
	end := shape.Of(m.Run).Len(m, n)
	tail := presenterOf(run).tails[n.ID].After(m.Cursor.Events)
	if end < n.LastIndex() {
		tail = view.Tail{First: end + 1, Cells: n.Log[end:]}
	}

	// The discarded writes get their cells first, but leave one for the last write that the server still has.
	var gone []rows.Cell
	for k := len(tail.Cells) - 1; k >= 0 && len(gone) < limit-min(int(end), 1); k-- {
		c, state, key := tail.Cells[k], rows.Removed, "monitors.erased"
		if !holdersOf(m, c, tail.First+consensus.Index(k)).Has(n.ID) {
			switch run.Fate(m.Cursor.Events, c.Client, c.Seq) {
			case trace.FateLost:
				state, key = rows.Lost, "rows.lost"
			case trace.FateUnanswered:
				key = "rows.unconfirmed"
			}
			gone = append(gone, rows.Cell{Entry: c, State: state, Text: wording.EntryLabel(run, c), Note: run.Lang.Get(key)})
		}
	}
	slices.Reverse(gone)

	omitted = max(0, int(end)+len(gone)-limit)
	for i := consensus.Index(omitted + 1); i <= end; i++ {
		entry := shape.Of(run).Cell(m, n, i)
		c := rows.Cell{Entry: entry.Cell, State: rows.Stored, Text: entry.Text}
		if holders := holdersOf(m, n.At(i), i); holders.Len() == 1 {
			c.Note = run.Lang.Get("monitors.only-here")
		} else if primary != nil && primary.Up && !holders.Has(primary.ID) {
			c.Note = run.Lang.Get("monitors.not-on", "node", run.Name(primary.ID))
		} else {
			c.State = rows.Decided
		}
		cells = append(cells, c)
	}
	return append(cells, gone...), omitted
}
