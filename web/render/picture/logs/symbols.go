package logs

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
)

// TooltipAt returns what the symbol at a point means, in a sentence; "" when there is none.
func (l *Logs) TooltipAt(p display.Point, w, h float64, s *view.Scene) string {
	if p.X > l.grid.gutter && p.Y < l.grid.headerBottom {
		return "" // rows that are scrolled away lie under the header
	}
	return picture.ExplainSymbolAt(s.Run, l.Symbols(w, h, s), p)
}

// Symbols returns the symbols in the visible columns of the logs, the small ones first.
func (l *Logs) Symbols(w, h float64, s *view.Scene) (all []picture.Symbol) {
	d := l.prepare(nil, w, h, s)
	if d.traits.HasChoices {
		all = d.tallySymbols()
	}
	for row := range d.state.Nodes {
		all = append(all, d.rowSymbols(&d.state.Nodes[row], d.y(row))...)
	}
	return all
}

// tallySymbols returns the symbols in the row that shows how many nodes have accepted in each slot.
func (d *drawing) tallySymbols() (all []picture.Symbol) {
	quorums := d.Run.Quorums(d.state)
	first, lastVisible := d.visibleIndexes()
	for i := first; i <= min(lastVisible, d.lastIndex); i++ {
		if choice := d.Shape().Choice(d.moment(), i, quorums); choice.Ballot > 0 {
			all = append(all, picture.Symbol{
				Name: "tally", Center: display.Pt(d.x(i)+d.cellWidth/2, d.headerBottom+quorumRowHeight/2),
				HalfSize: display.Pt(d.cellWidth/2, quorumRowHeight/2),
				Placeholders: []string{
					"have", strconv.Itoa(choice.Acceptors.Len()), "nodes", strconv.Itoa(quorums.Acceptors.Len()),
					"need", strconv.Itoa(quorums.DecisionSize), "termword", d.Run.TermWord(),
				},
			})
		}
	}
	return all
}

// rowSymbols returns the symbols in the row of a node, whose top is at y. The area of each symbol is a little
// larger than its drawing, so that a pointer hits it easily.
func (d *drawing) rowSymbols(node *trace.Node, y float64) (all []picture.Symbol) {
	_, leaderID := d.Run.Leader(d.state)
	addSymbol := func(name string, center, halfSize display.Point, term consensus.Term) {
		all = append(all, picture.Symbol{Name: name, Center: center, HalfSize: halfSize, Placeholders: []string{
			"node", d.Run.Name(node.ID), "leader", d.Run.Name(leaderID),
			"termword", d.Run.TermWord(), "term", d.Run.TermText(term), "indexword", d.Run.IndexWord(),
		}})
	}
	d.addMarkSymbols(addSymbol, node, y)
	d.addCellSymbols(addSymbol, node, y)
	return all
}

// symbolAdder adds a symbol to those of a row. term is 0 for a symbol that belongs to no term.
type symbolAdder func(name string, center, halfSize display.Point, term consensus.Term)

// addMarkSymbols adds the leader's next and match index for a row.
func (d *drawing) addMarkSymbols(addSymbol symbolAdder, node *trace.Node, y float64) {
	leader := d.inspectedLeader()
	if leader == nil || leader.ID == node.ID || int(node.ID) > len(leader.Peers) {
		return
	}
	peerProgress := leader.Peers[node.ID-1]
	if peerProgress.Next > 0 && d.traits.HasNextIndex {
		addSymbol("next", display.Pt(d.x(peerProgress.Next)+nextMarkX, y+3), display.Pt(6, 4), 0)
	}
	if peerProgress.Match > 0 {
		addSymbol("match", display.Pt(d.x(peerProgress.Match)+d.cellWidth/2-1, y+d.rowHeight-3), display.Pt(6, 4), 0)
	}
}

// addCellSymbols adds the snapshot of a row and its visible cells.
func (d *drawing) addCellSymbols(addSymbol symbolAdder, node *trace.Node, y float64) {
	middle := y + d.rowHeight/2
	first, last := d.visibleIndexes()
	if node.SnapshotIndex > 0 {
		center := display.Pt((d.x(1)+d.x(node.SnapshotIndex+1))/2, middle)
		addSymbol("compacted", center, display.Pt(float64(node.SnapshotIndex)*d.cellWidth/2, d.rowHeight/2), 0)
	}
	for i := max(first, node.SnapshotIndex+1); i <= min(last, d.Shape().Len(d.moment(), node)); i++ {
		cell := d.Shape().Cell(d.moment(), node, i)
		center := display.Pt(d.x(i)+d.cellWidth/2, middle)
		symbolName := "open"
		switch {
		case d.isLacked(node.ID, i, cell.Cell):
			symbolName = "entry-lacked"
		case cell.IsDecided:
			symbolName = "committed"
		case cell.PromisedBallot > 0 && !cell.HasEntry && !cell.ShowsPromise:
			addSymbol("promise", center, display.Pt(d.cellWidth/2, 7), cell.PromisedBallot)
		}
		if cell.ShowsPromise {
			addSymbol("promise", center.Add(display.Pt(d.cellWidth/4, 0)), display.Pt(d.cellWidth/4, d.rowHeight/2), cell.PromisedBallot)
		}
		if cell.HasEntry {
			addSymbol(symbolName, center, display.Pt(d.cellWidth/2, d.rowHeight/2), cell.Term)
		}
	}
}
