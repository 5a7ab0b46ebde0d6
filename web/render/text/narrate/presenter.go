package narrate

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
)

// A Presenter is what this package needs of view.Run.Presenter.
type Presenter interface {
	// Headline returns the headline of a simulated run, unless a violation or an anomaly takes priority.
	Headline(m shape.Moment) Status
	// DescribeCandidates returns the default headline's sentence about an election that one of the candidates can win, or
	// "" for the usual one.
	DescribeCandidates(m shape.Moment, candidates consensus.NodeSet) string
	// WhyUncommitted returns sentences that say why a leader has not committed entry i.
	WhyUncommitted(m shape.Moment, leader *trace.Node, i consensus.Index) []string
}

func presenterOf(run *view.Run) Presenter { return run.Presenter.(Presenter) }

// DefaultNarrator is the Presenter that follows from an algorithm's properties.
type DefaultNarrator struct{}

func (DefaultNarrator) Headline(m shape.Moment) Status {
	run, at, st := m.Run, m.Cursor, m.State
	switch {
	case run.Protocol.IsByzantine():
		return byzantineHeadline(run, at, st)
	case shape.Of(run).Traits().HasCoordinators:
		return coordinatorHeadline(run, at, st)
	case run.Protocol.Leadership == spec.LeaderNone:
		return proposerHeadline(run, at, st)
	}
	return collectClusterFacts(run, at, st).headline()
}

func (DefaultNarrator) DescribeCandidates(shape.Moment, consensus.NodeSet) string { return "" }

func (DefaultNarrator) WhyUncommitted(m shape.Moment, leader *trace.Node, i consensus.Index) []string {
	w := waitReasons{Run: m.Run, cursor: m.Cursor, state: m.State}
	w.addMissingQuorum(leader, i)
	return w.sentences
}
