package scene

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// Explain returns what the symbol at a point means, in a sentence; "" when there is none.
func (l *Logs) Explain(p Point, w, h float64, s *view.Scene) string {
	if p.X > l.grid.gutter && p.Y < headRow {
		return "" // rows that are scrolled away lie under the header
	}
	return explain(s.Run, l.prepare(new(List), w, h, s).symbols(), p)
}

// symbols returns the symbols in the visible columns of the logs, the small ones first.
func (d *logs) symbols() (all []symbol) {
	if d.slots {
		q := d.run.Quorums(d.state)
		first, last := d.visible()
		for i := first; i <= min(last, d.last); i++ {
			if c := d.choices.Choice(i, d.scene.Cursor.Events, q); c.Ballot > 0 {
				all = append(all, symbol{
					name: "tally", centre: Point{d.x(i) + d.cell/2, headRow + tallyRow/2}, half: Point{d.cell / 2, tallyRow / 2},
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

// rowSymbols returns the symbols in the row of a node, whose top is at y.
func (d *logs) rowSymbols(n *trace.Node, y float64) (all []symbol) {
	_, leaderID := d.run.Leader(d.state)
	middle := y + d.row/2
	add := func(name string, centre, half Point, term consensus.Term) {
		all = append(all, symbol{name: name, centre: centre, half: half, args: []string{
			"node", d.run.Name(n.ID), "leader", d.run.Name(leaderID),
			"termword", d.run.TermWord(), "term", d.run.TermText(term), "indexword", d.run.IndexWord(),
		}})
	}
	if d.slots && n.Term > 0 && n.TermFor == 0 {
		add("promise", Point{d.gutter - 20, middle}, Point{16, 7}, n.Term)
	}
	if leader := d.state.Node(leaderID); leader != nil && leaderID != n.ID && int(n.ID) <= len(leader.Peers) && !d.scene.Plain {
		p := leader.Peers[n.ID-1]
		if p.Next > 0 && !d.slots {
			add("next", Point{d.x(p.Next) + d.cell/2 - 1, y + 3}, Point{6, 4}, 0)
		}
		if p.Match > 0 {
			add("match", Point{d.x(p.Match) + d.cell/2 - 1, y + d.row - 3}, Point{6, 4}, 0)
		}
	}
	if n.Up && n.Commit > 0 {
		add("bar", Point{d.x(n.Commit+1) - 1, middle}, Point{3, d.row / 2}, 0)
	}
	first, last := d.visible()
	if n.Base > 0 {
		add("compacted", Point{(d.x(1) + d.x(n.Base+1)) / 2, middle}, Point{float64(n.Base) * d.cell / 2, d.row / 2}, 0)
	}
	for i := max(first, n.Base+1); i <= min(last, n.Last()); i++ {
		c, centre := n.At(i), Point{d.x(i) + d.cell/2, middle}
		state := "open"
		if i <= n.Commit || c.Chosen {
			state = "committed"
		} else if c.Promised > c.Term && c.Set { // at the end of the cell
			add("promise", Point{d.x(i+1) - 20, middle}, Point{20, 7}, c.Promised)
		} else if c.Promised > c.Term {
			add("promise", centre, Point{20, 7}, c.Promised)
		}
		if c.Set && i <= n.Applied && d.hasTicks() {
			add("applied", Point{d.x(i+1) - 8, y + d.margin() + 4}, Point{6, 5}, 0)
		}
		if c.Set {
			add(state, centre, Point{d.cell / 2, d.row / 2}, c.Term)
		}
	}
	return all
}
