package shape

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// timestamps is the shape of registers in which the highest timestamp wins. Nothing is promised or chosen, so it shows which
// replicas have a value, and what each coordinator is waiting for.
type timestamps struct{ registers }

func newTimestamps(base log) *timestamps {
	base.traits.IsKeyed, base.traits.HasCoordinators = true, true
	return &timestamps{registers{base}}
}

// Activity names the replicas for which the node has hints.
func (*timestamps) Activity(m Moment, n *trace.Node) string {
	return wording.HintsText(m.Run, m.Run.Hints(m.Cursor.Events, n.ID))
}

// Fields adds the node's first hints to its registers.
func (t *timestamps) Fields(m Moment, n *trace.Node) []consensus.Field {
	fields := t.registers.Fields(m, n)
	hints := m.Run.Hints(m.Cursor.Events, n.ID)
	for i, h := range hints[:min(len(hints), fieldsMax)] {
		value := m.Run.Lang.Get("register.row", "value", h.Value, "term", m.Run.TermText(h.Term))
		fields = append(fields, consensus.Field{Name: wording.HintsText(m.Run, hints[i:i+1]), Value: value})
	}
	return fields
}

// Sets returns the quorums of the last write, and of a read that followed it.
func (*timestamps) Sets(m Moment) (sets [2]Set) {
	write, read := m.Run.LastAccesses(m.Cursor.Events)
	hues := [...]int{m.Run.EntryHue(write.Written.Cell), view.NamedHue("purple")}
	if hues[0] == hues[1] {
		hues[1] = 0
	}
	for i, a := range [...]view.Access{write, read} {
		key := [...]string{"rows.set.wrote", "rows.set.read"}[i]
		switch {
		case a.Client == consensus.None:
			continue
		case a.Replicas.Len() < a.Needed:
			key = [...]string{"rows.set.writing", "rows.set.reading"}[i]
		case a.IsIgnored:
			key = "rows.set.ignored"
		}
		value := strings.TrimPrefix(a.Written.Value, a.Written.Key+" = ")
		if a.Written.IsEmpty {
			value = m.Run.Lang.Get("rows.set.tombstone")
		}
		sets[i] = Set{a.Replicas, m.Run.Lang.Get(key, "client", m.Run.Name(a.Client), "value", value,
			"n", strconv.Itoa(a.Replicas.Len()), "needed", strconv.Itoa(a.Needed), "time", strconv.Itoa(view.TimeOf(a.Written.Term))), hues[i]}
	}
	return sets
}

func (t *timestamps) tallies(f tallyFinder) []Tally {
	if f.isBusy {
		return nil
	}

	newest := f.Run.NewestValue(f.Cursor.Events)
	holders := f.Run.NewestValueHolders(f.Cursor.Events)
	for i := range f.State.Nodes {
		n := &f.State.Nodes[i]
		q := t.OwnTally(f.Moment, n)
		q.Owner, q.Nodes = n.ID, q.Replies
		switch {
		case q.Needed == 0:
		case f.Run.Role(n.Role).IsLeader && n.Term == newest.Term:
			q.Nodes = newest.Acceptors
			q.Hue = f.Run.EntryHue(newest.Cell)
			f.add(q, f.sizes, "acks", "open", newest.Value)
		default:
			f.found = append(f.found, q)
		}
	}

	if len(f.found) == 0 {
		q := Tally{Nodes: holders, Hue: f.Run.EntryHue(newest.Cell), IsComplete: f.sizes.CanDecide(holders), IsFaded: f.hasMovedOn(newest.Cell)}
		f.add(q, f.sizes, "", "have", newest.Value)
	}
	return f.found
}

func (*timestamps) DescribeDecision(m Moment, _ *view.Decision) string {
	newest := m.Run.NewestValue(m.Cursor.Events)
	holders := m.Run.NewestValueHolders(m.Cursor.Events)
	if !newest.HasEntry {
		return ""
	}
	return m.Run.Lang.Count("status.last-write", holders.Len(), "command", wording.QuoteText(newest.Value), "nodes", strconv.Itoa(len(m.State.Nodes)))
}
