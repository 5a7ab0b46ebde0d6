package zab

import (
	"sort"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
)

// history is the shape of a log whose entries are identified by zxids.
type history struct{ shape.Shape }

func (p *Presenter) Shape(run *view.Run) shape.Shape { return &history{p.Presenter.Shape(run)} }

func (h *history) Cell(m shape.Moment, n *trace.Node, column consensus.Index) shape.Cell {
	c := h.Shape.Cell(m, n, column)
	if c.HasEntry {
		c.ID = zxidAt(n, column)
	}
	return c
}

// zxidAt returns the epoch of a node's entry and its position in that epoch, from 1: "(2, 1)". Index 0 has "(0, 0)".
func zxidAt(n *trace.Node, i consensus.Index) string {
	term := n.At(i).Term
	earlier := sort.Search(int(i), func(k int) bool { return n.At(consensus.Index(k+1)).Term >= term })
	return "(" + strconv.Itoa(int(term)) + ", " + strconv.Itoa(int(i)-earlier) + ")"
}
