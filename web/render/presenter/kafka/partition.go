package kafka

import (
	"cmp"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/rows"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// partition is the state of the controller and the replicas at one moment.
type partition struct {
	shape.Moment
	Controller *trace.Node

	// What the controller has decided. The replicas may not know it yet.
	Appointed        consensus.NodeID // None if the partition is offline, or the controller is down
	InSync, Eligible consensus.NodeSet

	Minimum   int             // of in-sync replicas
	Leader    *trace.Node     // the replica that leads in the controller's epoch; nil if there is none
	Watermark consensus.Index // the leader's; without a leader, the last one
	End       consensus.Index // the last index at which any replica has a Record

	Lagging  consensus.NodeSet // the followers that are behind, and that only the leader will remove
	LagTimer trace.Timer       // expires when it removes the first of them

	absent []*trace.Event // see view.Run.AbsentWrites; nil without a leader
}

func partitionAt(m shape.Moment) *partition {
	const patience = 3 // network latencies
	run, st := m.Run, m.State
	cluster := run.Cluster()
	c := cluster.Controller(st)
	r := &partition{
		Moment: m, Controller: c, Appointed: c.Leader, InSync: c.Replicas[consensus.InSyncReplicas], Eligible: c.Replicas[consensus.EligibleReplicas],
		Minimum: run.Quorums(st).DecisionSize, Watermark: presenterOf(run).watermarks.After(m.Cursor.Events),
	}

	for i := range st.Nodes {
		n := &st.Nodes[i]
		r.End = max(r.End, n.LastIndex()+consensus.Index(len(r.removedTail(n).Cells)))
	}
	r.Watermark = min(r.Watermark, r.End)

	// A replica may still lead in an older epoch, but the controller has replaced it, so it is not the partition's leader.
	term, leader := run.Leader(st)
	if leader == consensus.None || term < c.Term {
		return r
	}

	r.Leader = st.Node(leader)
	r.Watermark = r.Leader.Commit
	r.absent = run.AbsentWrites(m.Cursor.Events)
	for _, e := range r.absent {
		r.End = max(r.End, e.Index())
	}

	r.LagTimer, _ = run.ArcTimer(r.Leader)
	latency := consensus.Duration(run.Parameter(st, scenario.Latency, consensus.None, consensus.None))
	if r.LagTimer.IsSet() && r.LagTimer.Span-r.LagTimer.Left(m.Cursor.T) > patience*latency && availability.IsRunning(c) {
		r.Lagging = awaitedReplicas(m, r.Leader, r.Leader.Commit+1).Intersect(cluster.Reachable(st, c.ID))
	}
	return r
}

// awaitedReplicas returns the replicas that have yet to fetch past index i before a leader can commit it.
func awaitedReplicas(m shape.Moment, leader *trace.Node, i consensus.Index) consensus.NodeSet {
	return leader.Replicas[consensus.AwaitedReplicas].Minus(m.Count(leader, i).Acks)
}

func (r *partition) removedTail(n *trace.Node) view.Tail {
	return presenterOf(r.Run).tails[n.ID].After(r.Cursor.Events)
}

// Sets returns the controller's in-sync and eligible replicas.
func (r *partition) Sets() [2]shape.Set {
	lang := r.Run.Lang
	synced := shape.Set{Nodes: r.InSync, Label: lang.Get("symbol.in-sync"), Hue: view.NamedHue("blue")}
	if r.InSync.Len() < r.Minimum {
		synced.Label = lang.Get("replicas.too-few", "needed", strconv.Itoa(r.Minimum))
		synced.Hue = view.NamedHue("orange")
	}

	eligible := shape.Set{Nodes: r.Eligible, Label: lang.Get("symbol.eligible"), Hue: view.NamedHue("purple")}
	if r.InSync.Len() > 0 { // these may lead too, and come first
		eligible.Label = lang.Get("replicas.also-eligible")
	}
	return [2]shape.Set{synced, eligible}
}

// Record returns what to show at an index of a replica's log. The cell is vacant if there is nothing.
func (r *partition) Record(n *trace.Node, i consensus.Index) rows.Cell {
	gone := func(c trace.Cell, key string) rows.Cell {
		state := rows.Removed
		switch fate := r.Run.Fate(r.Cursor.Events, c.Client, c.Seq); {
		case fate == trace.FateLost:
			state, key = rows.Lost, "rows.lost"
		case fate == trace.FateMissing && n == r.Leader:
			state, key = rows.Missing, "rows.missing"
		}
		return rows.Cell{Entry: c, State: state, Text: wording.EntryLabel(r.Run, c), Note: r.Run.Lang.Get(key)}
	}

	switch {
	case i > n.LastIndex():
	case n.Up || i <= n.Flushed:
		entry := shape.Of(r.Run).Cell(r.Moment, n, i)
		c := rows.Cell{Entry: entry.Cell, State: rows.Stored, Text: entry.Text}
		if entry.IsDecided || !n.Up && i <= r.Data(n, 1).Index {
			c.State = rows.Decided
		}
		if i > n.Flushed {
			c.IsUnflushed = true
			c.Note = r.Run.Lang.Get("symbol.unflushed")
		}
		return c
	default:
		return gone(n.At(i), "replicas.erased")
	}

	tail := r.removedTail(n)
	if k := int(i-n.LastIndex()) - 1; k < len(tail.Cells) {
		if tail.WasUnflushed {
			return gone(tail.Cells[k], "replicas.erased")
		}
		return gone(tail.Cells[k], "replicas.truncated")
	}

	// The leader has no copy to strike through, even if the record is lost everywhere.
	for _, e := range r.absent {
		if n == r.Leader && e.Index() == i {
			hash := consensus.Hash([]byte(r.Run.Text(e.TextID())))
			c := trace.Cell{Client: e.Peer, Seq: e.Seq(), Hash: uint32(hash), HasEntry: true}
			return rows.Cell{Entry: c, State: rows.Missing, Text: wording.EntryLabel(r.Run, c), Note: r.Run.Lang.Get("rows.missing")}
		}
	}
	return rows.Cell{}
}

// Status returns what is unusual about a replica, in a few words each.
func (r *partition) Status(n *trace.Node) (words []string) {
	switch lang := r.Run.Lang; {
	case n.BootCount == 0 || r.Controller.Term == 0:
	case !n.Up:
		words = append(words, wording.Exit(r.Run, n.Exit))
	case n.IsShuttingDown():
		words = append(words, lang.Get("scene.stopping"))
	case r.Run.Role(n.Role).IsLeader && n != r.Leader:
		words = append(words, lang.Get("replicas.replaced"))
	case !r.InSync.Has(n.ID) && !r.Eligible.Has(n.ID):
		words = append(words, lang.Get("replicas.out-of-sync"))
	}
	return words
}

// Metadata returns the controller's decisions in one line, with or without its sets.
func (r *partition) Metadata(withSets bool) string {
	run := r.Run
	parts := []string{run.LeaderWord() + " " + run.Name(r.Appointed), run.Lang.Get("replicas.epoch", "term", run.TermText(r.Controller.Term))}
	if r.Appointed == consensus.None {
		parts[0] = run.Lang.Get("replicas.no-leader")
	}
	if withSets {
		names := cmp.Or(strings.Join(view.NamesOf(r.InSync, run.Name), " "), run.Lang.Get("word.nobody"))
		parts = append(parts, run.Lang.Get("list.value", "name", run.Lang.Get("symbol.in-sync"), "value", names))
	}
	return strings.Join(parts, " · ")
}
