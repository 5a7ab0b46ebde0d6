package redis

import (
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/inspect"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// monitored is the shape of a primary's stream of writes, on which nobody votes.
type monitored struct{ shape.Shape }

func (p *Presenter) Shape(run *view.Run) shape.Shape { return &monitored{p.Presenter.Shape(run)} }

func (s *monitored) Traits() shape.Traits {
	traits := s.Shape.Traits()
	traits.HasNextIndex, traits.HidesTerms, traits.StageShowsLogs = false, true, true
	return traits
}

func (*monitored) DescribeDecision(shape.Moment, *view.Decision) string { return "" } // no write is ever final

func (s *monitored) OwnTally(m shape.Moment, n *trace.Node) shape.Tally {
	if !isMonitor(m.Run, n.ID) {
		return shape.Tally{}
	}
	return s.Shape.OwnTally(m, n)
}

func (*monitored) Promises(m shape.Moment, n *trace.Node) []string {
	if !isMonitor(m.Run, n.ID) {
		return nil
	}
	term, _ := wording.TermLabel(m.Run, n.Term)
	vote, primary := opinion(m, n)
	return []string{m.Run.Lang.Clauses(primary, term, vote)}
}

// Compare compares two monitors, which have a primary instead of a log.
func (*Presenter) Compare(r inspect.Request) [][3]string {
	primaries := [3]string{wording.Capitalize(r.Run.LeaderWord()), r.Run.Name(r.Receiver.Leader), r.Run.Name(r.Sender.Leader)}
	return [][3]string{r.Terms(), r.Votes(), primaries}
}
