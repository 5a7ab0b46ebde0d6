package shape

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// registers is the shape of one register per key, as in CASPaxos. Columns are keys, in order of first use.
type registers struct{ log }

func newRegisters(base log) *registers {
	base.traits.IsKeyed, base.traits.HasPromises = true, true
	return &registers{base}
}

func (*registers) Len(m Moment, _ *trace.Node) consensus.Index {
	return consensus.Index(m.Run.RegisterCount(m.Cursor.Events))
}

func (*registers) Heading(m Moment, column consensus.Index) string {
	return m.Run.Lang.Get("register.key", "key", m.Run.Register(m.Cursor.Events, consensus.None, int(column)-1).Key)
}

func (*registers) Cell(m Moment, n *trace.Node, column consensus.Index) Cell {
	r := m.Run.Register(m.Cursor.Events, n.ID, int(column)-1)
	return Cell{Cell: r.Cell, Text: r.Value, IsDecided: r.Chosen, IsVacant: !r.HasEntry, ShowsPromise: r.PromisedBallot > r.Term}
}

// Chips returns none, because an accepted value is already the node's data.
func (*registers) Chips(Moment, *trace.Node) []Chip { return nil }

func (r *registers) Activity(m Moment, n *trace.Node) string {
	if r.hasLeader || n.Term == 0 {
		return ""
	}
	last := m.Run.LastRegisterEvent(m.Cursor.Events, n.ID)
	return acceptorActivity(m.Run, n, last != nil && last.IsAcceptance())
}

func (r *registers) tallies(f tallyFinder) []Tally {
	if newest := f.Run.NewestValue(f.Cursor.Events); newest.HasEntry && !f.isBusy {
		q := Tally{Nodes: newest.Acceptors, Hue: f.Run.EntryHue(newest.Cell), IsComplete: newest.Chosen}
		if n := f.State.Node(f.Run.Protocol.Proposer(newest.Term)); n != nil && n.Up && n.Term == newest.Term && f.Run.Role(n.Role).IsLeader {
			q.Owner, q.Replies, q.Needed = n.ID, n.Tally, f.sizes.DecisionSize
		} else {
			q.IsFaded = newest.Chosen && f.hasMovedOn(newest.Cell)
		}
		f.addProposal(q, newest.Value)
	}
	f.addElections("promises", r.hasLeader)
	return f.found
}

// fieldsMax bounds a list of registers or hints.
const fieldsMax = 32

// Fields lists the node's first registers.
func (*registers) Fields(m Moment, n *trace.Node) (fields []consensus.Field) {
	run := m.Run
	for keyNumber := range min(run.RegisterCount(m.Cursor.Events), fieldsMax) {
		r := run.Register(m.Cursor.Events, n.ID, keyNumber)
		key := "register.promised"
		if r.HasEntry {
			key = "register.row"
		}
		if r.PromisedBallot > 0 {
			value := run.Lang.Get(key, "value", r.Value, "term", run.TermText(r.Term), "promised", run.TermText(r.PromisedBallot))
			fields = append(fields, consensus.Field{Name: r.Key, Value: value})
		}
	}
	return fields
}

func (*registers) DescribeDecision(m Moment, _ *view.Decision) string {
	newest := m.Run.NewestValue(m.Cursor.Events)
	if !newest.Chosen {
		return ""
	}
	return m.Run.Lang.Count("status.chosen-in-ballot", newest.Acceptors.Len(), "term", m.Run.TermText(newest.Term),
		"command", wording.QuoteText(newest.Value), "nodes", strconv.Itoa(len(m.State.Nodes)), "voters", m.VotersWord())
}
