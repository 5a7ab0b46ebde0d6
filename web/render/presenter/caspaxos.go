package presenter

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/presenter/standard"
)

// casPaxos is the standard presenter for proposers that stop resending a prepare when its requests have expired. They keep
// their role, and resume if another request for the key arrives.
type casPaxos struct {
	standard.Presenter

	timeoutRule consensus.RuleNumber
	hasStopped  map[consensus.Term]*view.History[bool] // by ballot
}

func newCASPaxos() Presenter { return new(casPaxos) }

func (p *casPaxos) Reset(run *view.Run) {
	p.timeoutRule, _ = run.Protocol.Rule("caspaxos.contention-timeout")
	p.hasStopped = map[consensus.Term]*view.History[bool]{}
}

func (p *casPaxos) Observe(_ *view.Run, i int, e *trace.Event) {
	const stopsResending = 1 // an outcome of timeoutRule
	switch {
	case e.Kind == trace.Rule && e.RuleNumber() == p.timeoutRule && e.Outcome() == stopsResending:
		if p.hasStopped[e.Term] == nil {
			p.hasStopped[e.Term] = new(view.History[bool])
		}
		p.hasStopped[e.Term].Add(i, true)
	case e.Kind == trace.Send && e.Flags&consensus.FlagReply == 0 && p.hasStopped[e.Term] != nil:
		p.hasStopped[e.Term].Add(i, false)
	}
}

func (p *casPaxos) HasStoppedAsking(eventCount int, n *trace.Node) bool {
	h := p.hasStopped[n.Term]
	return h != nil && h.After(eventCount)
}
