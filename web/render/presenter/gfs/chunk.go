package gfs

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/rows"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// recentMax is how many records at the end of the chunk are searched for open appends and for differences.
const recentMax = 64

// chunk is the state of the master and the replicas at one moment.
type chunk struct {
	shape.Moment
	master         *trace.Node
	primary        *trace.Node       // of the master's version; nil if there is none
	current, stale consensus.NodeSet // by the versions on their disks, whether or not they are up
	end            consensus.Index   // of the longest replica
	open           consensus.Index   // the primary's oldest unanswered append; 0 if there is none
	lacking        consensus.NodeSet // the secondaries that have yet to write it
}

func chunkAt(m shape.Moment) *chunk {
	c := &chunk{Moment: m, master: m.State.Node(masterID)}
	for i := range m.State.Nodes {
		n := &m.State.Nodes[i]
		c.end = max(c.end, n.LastIndex())
		switch {
		case n == c.master || n.Term == 0 || c.master.Term == 0:
		case n.Term < c.master.Term:
			c.stale.Add(n.ID)
		default:
			c.current.Add(n.ID)
		}
	}
	if version, id := m.Run.Leader(m.State); id != consensus.None && version >= c.master.Term {
		c.primary = m.State.Node(id)
		if c.open = oldestOpenAppend(m, c.primary); c.open > 0 {
			c.lacking = lackingReplicas(m.State, c.primary, c.open)
		}
	}
	return c
}

// oldestOpenAppend returns the first recent index whose client a primary has yet to answer, or 0.
func oldestOpenAppend(m shape.Moment, primary *trace.Node) consensus.Index {
	if !primary.Timers[replyTimer].IsSet() {
		return 0
	}
	for i := max(primary.LastIndex(), recentMax) - recentMax + 1; i <= primary.LastIndex(); i++ {
		if r := primary.At(i); r.Term == primary.Term && !isGap(r) && outcomeOf(m, r, i) == unanswered {
			return i
		}
	}
	return 0
}

// lackingReplicas returns the replicas of a primary's lease that do not have its record at index i.
func lackingReplicas(st *trace.State, primary *trace.Node, i consensus.Index) consensus.NodeSet {
	return primary.Replicas[consensus.AwaitedReplicas].Minus(view.NodesWithEntry(st, primary.At(i), i))
}

// replicasDiffer reports whether a current replica differs from the primary at a recent index.
func (c *chunk) replicasDiffer() bool {
	for _, id := range c.current.Members() {
		for i := c.end; i > 0 && c.end-i < recentMax; i-- {
			if !view.EqualCommand(c.State.Node(id).At(i), c.primary.At(i)) {
				return true
			}
		}
	}
	return false
}

// sets returns the current and the stale replicas.
func (c *chunk) sets() [2]shape.Set {
	run := c.Run
	return [2]shape.Set{
		{Nodes: c.current, Label: run.Lang.Get("chunk.current", "term", run.TermText(c.master.Term)), Hue: run.HueIndex(c.master.Term)},
		{Nodes: c.stale, Label: run.Lang.Get("symbol.stale-replica")}, // gray, because every color stands for a version
	}
}

// record returns what to show at an index of a replica. The cell is vacant if there is nothing.
func (c *chunk) record(n *trace.Node, i consensus.Index) rows.Cell {
	run, entry := c.Run, n.At(i)
	cell := rows.Cell{Entry: entry, State: rows.Stored, Text: wording.EntryLabel(run, entry)}
	for _, r := range resultsAt(c.Moment, i) {
		if !r.record.Chosen || !c.current.Has(n.ID) || view.EqualCommand(r.record, entry) {
			continue
		}
		promised := wording.EntryLabel(run, r.record)
		if !entry.HasEntry {
			return rows.Cell{State: rows.Missing, Text: promised, Note: run.Lang.Get("rows.missing")}
		}
		return rows.Cell{State: rows.Missing, Text: cell.Text, Note: run.Lang.Get("rows.expected", "value", promised)}
	}
	switch o := outcomeOf(c.Moment, entry, i); {
	case !entry.HasEntry:
		return rows.Cell{}
	case isGap(entry):
		cell.Entry = trace.Cell{} // gray
	case o == confirmed:
		cell.State = rows.Decided
	case o == failed:
		cell.Note = run.Lang.Get("label.failed")
	}
	return cell
}

// status returns what is unusual about a chunkserver, in a few words each.
func (c *chunk) status(n *trace.Node) (words []string) {
	switch {
	case n.Term == c.master.Term:
	case n.Term == 0:
		words = append(words, c.Run.Lang.Get("chunk.no-replica"))
	default:
		words = append(words, versionText(c.Run, n))
	}
	if !n.Up && n.BootCount > 0 {
		words = append(words, c.Run.Lang.Get("scene.down"))
	}
	return words
}

// lease says who holds the lease, as far as the master knows.
func (c *chunk) lease() string {
	switch lang := c.Run.Lang; {
	case !c.master.Up && c.master.BootCount > 0:
		return lang.Get("chunk.master-down")
	case c.master.Leader != consensus.None:
		return lang.Get("chunk.lease", "node", c.Run.Name(c.master.Leader))
	case c.master.Timers[leaseTimer].IsSet():
		return lang.Get("chunk.old-lease")
	default:
		return lang.Get("chunk.no-lease")
	}
}

func versionText(run *view.Run, n *trace.Node) string {
	return run.TermWord() + " " + run.TermText(n.Term)
}
