package kafka

import (
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// inSync is the shape of a log whose leader waits for every in-sync replica.
type inSync struct{ shape.Shape }

func (p *Presenter) Shape(run *view.Run) shape.Shape { return &inSync{p.Presenter.Shape(run)} }

func (s *inSync) Traits() shape.Traits {
	traits := s.Shape.Traits()
	traits.HasNextIndex, traits.StageShowsLogs = false, true
	return traits
}

func (*inSync) DescribeDecision(m shape.Moment, d *view.Decision) string {
	return m.DescribeCopies(d, "replicas.committed")
}

func (*inSync) Promises(m shape.Moment, n *trace.Node) []string {
	switch {
	case n.Term == 0:
		return nil
	case n.ID == m.Run.Cluster().Controller(m.State).ID:
		return []string{partitionAt(m).Metadata(true)}
	}
	return []string{m.Run.Lang.Get("viewpoint.flushed", "n", wording.FormatInt(int64(n.Flushed)))}
}
