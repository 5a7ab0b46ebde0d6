package kafka

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
)

// presenterOf returns the presenter of a run of this system.
func presenterOf(run *view.Run) *Presenter { return run.Presenter.(*Presenter) }

func (p *Presenter) Reset(*view.Run) { *p = Presenter{} }

func (p *Presenter) Observe(run *view.Run, i int, e *trace.Event) {
	switch n := run.Head().Node(e.Node); {
	case n == nil:
	case e.Kind == trace.Commit && run.Role(n.Role).IsLeader:
		p.watermarks.Add(i, e.Index())
	case e.Kind == trace.Role && run.Role(e.Role()).IsLeader:
		p.watermarks.Add(i, n.Commit)
	default:
		p.tails.Observe(n, i, e)
	}
}

// Classify counts a fetch that follows new records as news, because it is their acknowledgment.
func (*Presenter) Classify(_ *view.Run, s view.Sending) view.Sending {
	if s.StepAppends && s.Event.Flags&consensus.FlagReply == 0 {
		s.IsHeartbeat = false
	}
	return s
}

func (*Presenter) Polls() bool { return true }
