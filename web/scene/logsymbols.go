package scene

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// Explain returns what the symbol at a point means, in a sentence; "" when there is none.
func (l *Logs) Explain(p Point, w, h float64, s *view.Scene) string {
	if p.X > l.grid.gutter && p.Y < headerHeight {
		return "" // rows that are scrolled away lie under the header
	}
	return explain(s.Run, l.prepare(new(List), w, h, s).symbols(), p)
}

// symbols returns the symbols in the visible columns of the logs, the small ones first.
func (d *logsLayout) symbols() (all []symbol) {
	if d.hasSlots {
		q := d.run.Quorums(d.state)
		first, lastVisible := d.visible()
		for i := first; i <= min(lastVisible, d.lastIndex); i++ {
			if c := d.choices.Choice(i, d.scene.Cursor.Events, q); c.Ballot > 0 {
				all = append(all, symbol{
					name: "tally", centre: Point{d.x(i) + d.cellWidth/2, headerHeight + tallyHeight/2}, halfSize: Point{d.cellWidth / 2, tallyHeight / 2},
					args: []string{
						"have", strconv.Itoa(c.By.Len()), "nodes", strconv.Itoa(q.Among.Len()),
						"need", strconv.Itoa(q.Decide), "termword", d.run.TermWord(),
					},
				})
			}
		}
	}
	for row := range d.state.Nodes {
		all = append(all, d.rowSymbols(&d.state.Nodes[row], d.y(row))...)
	}
	return all
}

// rowSymbols returns the symbols in the row of a node, whose top is at y. The numbers are pixels: they give each
// symbol an area for the pointer that is a little larger than its drawing.
func (d *logsLayout) rowSymbols(n *trace.Node, y float64) (all []symbol) {
	_, leaderID := d.run.Leader(d.state)
	middle := y + d.rowHeight/2
	add := func(name string, centre, half Point, term consensus.Term) {
		all = append(all, symbol{name: name, centre: centre, halfSize: half, args: []string{
			"node", d.run.Name(n.ID), "leader", d.run.Name(leaderID),
			"termword", d.run.TermWord(), "term", d.run.TermText(term), "indexword", d.run.IndexWord(),
		}})
	}
	if d.hasSlots && n.Term > 0 && n.TermFor == 0 {
		add("promise", Point{d.gutter - 20, middle}, Point{16, 7}, n.Term)
	}
	if leader := d.state.Node(leaderID); leader != nil && leaderID != n.ID && int(n.ID) <= len(leader.Peers) && !d.scene.Plain {
		p := leader.Peers[n.ID-1]
		if p.Next > 0 && !d.hasSlots {
			add("next", Point{d.x(p.Next) + d.cellWidth/2 - 1, y + 3}, Point{6, 4}, 0)
		}
		if p.Match > 0 {
			add("match", Point{d.x(p.Match) + d.cellWidth/2 - 1, y + d.rowHeight - 3}, Point{6, 4}, 0)
		}
	}
	if n.Up && n.Commit > 0 {
		add("bar", Point{d.x(n.Commit+1) - 1, middle}, Point{3, d.rowHeight / 2}, 0)
	}
	first, last := d.visible()
	if n.Base > 0 {
		add("compacted", Point{(d.x(1) + d.x(n.Base+1)) / 2, middle}, Point{float64(n.Base) * d.cellWidth / 2, d.rowHeight / 2}, 0)
	}
	for i := max(first, n.Base+1); i <= min(last, n.Last()); i++ {
		c, centre := n.At(i), Point{d.x(i) + d.cellWidth/2, middle}
		state := "open"
		if i <= n.Commit || c.Chosen {
			state = "committed"
		} else if c.Promised > c.Term && c.Set { // The cell holds a value, so the promise stands at its right edge.
			add("promise", Point{d.x(i+1) - 20, middle}, Point{20, 7}, c.Promised)
		} else if c.Promised > c.Term {
			add("promise", centre, Point{20, 7}, c.Promised)
		}
		if c.Set && i <= n.Applied && d.hasTicks() {
			add("applied", Point{d.x(i+1) - 8, y + d.margin() + 4}, Point{6, 5}, 0)
		}
		if c.Set {
			add(state, centre, Point{d.cellWidth / 2, d.rowHeight / 2}, c.Term)
		}
	}
	return all
}
