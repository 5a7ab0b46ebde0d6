package view

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// A mechanism is an optional part of an algorithm: an option such as PreVote, or an operation such as adding a member.

// RuleSetSize is the highest rule number that a consensus.RuleSet can hold.
const RuleSetSize = 64

// trackMechanisms records added nodes, rules that fire, and events that put a guarantee at risk.
func (x *Index) trackMechanisms(run *Run, i int, e *trace.Event) {
	switch {
	case e.Kind == trace.Added && len(run.headState.Nodes) > len(run.checkpoints[0].Nodes)+len(x.AddedNodeEvents):
		x.AddedNodeEvents = append(x.AddedNodeEvents, uint32(i))
	case e.Kind == trace.Rule && e.RuleNumber() > 0 && e.RuleNumber() <= RuleSetSize:
		x.firedRules = x.firedRules.With(e.RuleNumber())
		if e.RuleNumber() == x.RetentionRule && run.Rule(e.RuleNumber()).IsDecisive(e.Outcome()) {
			x.DiscardEvents = append(x.DiscardEvents, uint32(i))
		}
	case e.Kind == trace.TimerFire && e.ID > 0: // an action made the timer expire early
		if _, leader := run.Leader(run.headState); leader != consensus.None { // without a leader there is no lease to break
			x.RiskEvents = append(x.RiskEvents, uint32(i))
		}
	case e.Kind == trace.Clock, e.Kind == trace.Operate, e.Kind == trace.Manual, e.Kind == trace.Automatic:
		x.RiskEvents = append(x.RiskEvents, uint32(i))
	}
}

// attempt is one firing of an option's rule that involves a node outside the configuration. Attempts repeat: a removed
// node does not know that it was removed, so it asks for pre-votes again after each timeout. Likewise, a replica
// repeats a fetch or a registration until it succeeds.
type attempt struct {
	rule           consensus.RuleNumber
	outcome        uint8
	node, peer     consensus.NodeID
	term, peerTerm consensus.Term
	index          consensus.Index
}

// asAttempt returns the attempt that an event of the latest step records. ok is false if it records none.
func asAttempt(run *Run, e *trace.Event) (a attempt, ok bool) {
	if run.Presenter.Polls() {
		a = attempt{rule: e.RuleNumber(), outcome: e.Outcome(), node: e.Node, peer: e.Peer, term: e.Term, index: e.Index()}
		return a, e.Kind == trace.Rule && e.Peer.IsNode() && run.Index.block.class <= ClassRule && !run.headState.Manual
	}
	if r := run.Rule(e.RuleNumber()); e.Kind != trace.Rule || r == nil || r.Option == "" {
		return attempt{}, false
	}
	members := run.Members(run.headState)
	peer := run.headState.Node(e.Peer)
	if members.All().Has(e.Node) && (peer == nil || members.All().Has(e.Peer)) {
		return attempt{}, false
	}
	a = attempt{rule: e.RuleNumber(), outcome: e.Outcome(), node: e.Node, peer: e.Peer, term: e.Term}
	if peer != nil {
		a.peerTerm = peer.Term
	}
	return a, true
}

// onlyRepeatsAttempts reports whether the step that is being indexed only repeats attempts that are in the synopsis.
func (x *Index) onlyRepeatsAttempts(run *Run) bool {
	b := &x.block
	for _, i := range b.pendingEvents {
		if a, ok := asAttempt(run, run.Event(int(i))); !ok || !x.attemptsInSynopsis[a] {
			return false
		}
	}
	return len(b.pendingEvents) > 0 && b.class <= ClassElection
}

// recordAttempts records the attempts with which the step that is being indexed begins.
func (x *Index) recordAttempts(run *Run) {
	for _, i := range x.block.pendingEvents {
		a, ok := asAttempt(run, run.Event(int(i)))
		if !ok {
			return
		}
		x.attemptsInSynopsis[a] = true
	}
}

// WritesInBackground reports whether a node handles input while its disk writes.
func (run *Run) WritesInBackground(st *trace.State, n *trace.Node) bool {
	return run.Role(n.Role).IsLeader &&
		(run.IsOptionOn(st, spec.PurposeTolerateSlowDisk) || run.IsOptionOn(st, spec.PurposeHeartbeatThread))
}

// IsRuleInUse reports whether a rule matters in this run: it belongs to the basic algorithm, it is switched off, its
// option is on, or it has fired. All rules of an option or an operation are in use when their first rule has fired.
func (run *Run) IsRuleInUse(st *trace.State, id consensus.RuleNumber) bool {
	r := run.Rule(id)
	if isBasic := !run.Index.mechanismRules.Has(id); isBasic || st.RulesOff.Has(id) {
		return true
	}
	if isOptionOn := run.Option(st, run.OptionIndex(r.Option)) != 0; isOptionOn || run.Index.firedRules.Has(id) {
		return true
	}
	firstOfMechanism := slices.IndexFunc(run.Protocol.Rules, func(o spec.Rule) bool {
		return o.Option == r.Option && (r.Option != "" || o.Operation == r.Operation)
	})
	return run.Index.firedRules.Has(consensus.RuleNumber(firstOfMechanism + 1))
}

// ManualTime returns for how long delivery was manual between a moment and the cursor.
func (run *Run) ManualTime(since consensus.Time, at Cursor) (total consensus.Duration) {
	for _, i := range run.Index.RiskEvents[:CountBefore(run.Index.RiskEvents, at.Events)] {
		switch e := run.Event(int(i)); e.Kind {
		case trace.Manual:
			total += at.T - max(e.T, since)
		case trace.Automatic:
			total -= at.T - max(e.T, since)
		}
	}
	return total
}
