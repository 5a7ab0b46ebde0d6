package gfs

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
)

// records is the shape of a log in which each append succeeds or fails by itself, and none is undone.
type records struct{ shape.Shape }

func (p *Presenter) Shape(run *view.Run) shape.Shape { return &records{p.Presenter.Shape(run)} }

func (s *records) Traits() shape.Traits {
	traits := s.Shape.Traits()
	traits.HasNextIndex, traits.LeaderOverrules, traits.StageShowsLogs = false, false, true
	return traits
}

func (s *records) Cell(m shape.Moment, n *trace.Node, column consensus.Index) shape.Cell {
	c := s.Shape.Cell(m, n, column)
	c.IsDecided = outcomeOf(m, c.Cell, column) == confirmed
	return c
}

// OwnTally is empty, because the trace does not say which secondaries a primary has heard from.
func (*records) OwnTally(shape.Moment, *trace.Node) shape.Tally { return shape.Tally{} }

func (*records) DescribeDecision(m shape.Moment, d *view.Decision) string {
	c := chunkAt(m)
	if c.primary != nil && c.replicasDiffer() {
		return c.describeRecord("differ", c.primary, d.LogIndex)
	}
	return c.describeRecord("confirmed", m.State.Node(m.Run.Event(int(d.Event)).Node), d.LogIndex)
}
