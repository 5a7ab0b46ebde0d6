package board

import (
	"parley/consensus"
	"parley/consensus/lab/practice/problem"
	"parley/web/render/model/view"
	"parley/web/render/text/feedback"
	"parley/web/texts"
)

// addSlots adapts the rows of a Takeover problem, and puts each slot's options under its column.
func (c *Board) addSlots(p *problem.Problem, target func(o problem.Option, label string) *Target) {
	c.HasSlots = true
	c.TermHeading, c.Headings = "", nil // all have promised the same ballot
	for i := range p.Slots() {
		c.Headings = append(c.Headings, T("board.slot", "slot", itoa(i+1)))
	}
	for i, row := range p.Rows {
		if consensus.NodeID(i+1) == p.Proposer() {
			c.Rows[i].State = "leader"
		}
		for k, e := range row.Entries {
			if e.Term == 0 {
				c.Rows[i].Cells[k] = Cell{State: "empty"}
			}
		}
	}
	c.Choices = make([][]Cell, p.Slots())
	for _, o := range p.Options() {
		chip := Cell{Value: feedback.SlotText(o.Value), Hue: view.NamedHue(o.Value)}
		chip.Target = target(o, texts.Clauses(c.Headings[o.Index-1], chip.Value))
		c.Choices[o.Index-1] = append(c.Choices[o.Index-1], chip)
	}
}
