package recovery

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

// experiment looks for the cause of a stall by comparing changed copies of a cluster with an unchanged one.
type experiment struct {
	run     *Monitor
	control *probe // the unchanged copy
	events  int    // the cost of the changed copies
}

// examine probes the cluster with the patient client or the script's load. latency is that of the patient client.
func (m *Monitor) examine(underLoad bool) (v Verdict, latency consensus.Duration) {
	p := m.newProbe(underLoad)
	x := experiment{run: m, control: p}
	var causes []cause
	v.Outcome = p.await(StallTimeouts)
	switch {
	case v.Outcome == Stalled:
		v.Outcome, causes = x.diagnose()
	case v.Outcome == Unknown && p.fork.Now()-p.progressAt >= p.WaitUnit():
		// Long timeouts use up the budget early, but more waiting would not bring back a missing quorum.
		p.forgetDamage()
		if c := p.suspect(); c.isCertain() {
			v.Outcome, causes = Allowed, []cause{c}
		}
	}

	v.UnderLoad = underLoad
	v.Waited = p.fork.Now() - m.world.Now()
	v.Events = x.events + p.fork.EventCount()
	if e := p.violation; e != m.violation {
		v.Violation = phrase.Format("{1} was violated in a copy of the cluster, {2} after the run",
			m.cluster.Protocol.Invariants[e.Invariant()].ID, rounded(e.T-m.world.Now()))
	}

	switch v.Outcome {
	case Works:
		v.LeaderOnly = p.served < len(p.commands)
	case Unknown:
		v.Why = phrase.Format("the cluster had neither responded nor clearly stalled when the probe reached its limit, {1} after the run", rounded(v.Waited))
		if p.hasWaited(StallTimeouts) {
			v.Why = phrase.Format("the cluster has stalled, but the probe reached its limit before it found the cause")
		}
	case Allowed:
		v.Symptom, v.Why = p.symptom(), describeAll(causes)
	case Stalled:
		v.Symptom = p.symptom()
		waited := rounded(p.fork.Now() - p.progressAt)
		v.Why = phrase.Format("a quorum is up and connected, and a client tried every node for another {1}, but {2}", waited, Describe(v.Symptom))
		if m.isAppointed() {
			v.Why = phrase.Format("an eligible replica is up and has the nodes that it needs, and a client kept trying for another {1}, but {2}", waited, Describe(v.Symptom))
		}
		if underLoad {
			v.Why = phrase.Format("a single client is served, but the script's requests kept failing for another {1}", waited)
		}
		if len(causes) > 0 {
			v.Why = phrase.Format("{1}, because {2}", v.Why, describeAll(causes))
		}
	}
	return v, p.latency
}

func describeAll(causes []cause) string {
	why := causes[0].why
	for _, c := range causes[1:] {
		why = phrase.Format("{1}; in addition, {2}", why, c.why)
	}
	return why
}

// diagnose returns the outcome and the causes of a stall that has lasted StallTimeouts.
func (x *experiment) diagnose() (Outcome, []cause) {
	p := x.control
	excuse := p.suspect()
	if !excuse.isCertain() {
		return x.testSuspects()
	}

	// The cluster may have recovered from an old wipe or lie, so a suspect in the present comes first.
	run := *x.run
	x.run = &run
	x.run.forgetDamage()
	p.forgetDamage()
	hasRuleOff := len(scenario.SwitchRulesOn(p.cluster.Protocol, p.state.RulesOff)) > 0
	if hasRuleOff || p.suspect().cure != nil {
		if outcome, causes := x.testSuspects(); outcome == Works || len(causes) > 0 {
			return outcome, causes
		}
	}
	return Allowed, []cause{excuse}
}

// testSuspects is diagnose for causes that must be shown by experiment.
func (x *experiment) testSuspects() (Outcome, []cause) {
	p := x.control
	causes, changed, outcome := x.findCure()
	if outcome == Works {
		// Keep only the changes that the cure needs.
		for i := len(causes) - 1; i >= 0 && len(causes) > 1; i-- {
			rest := slices.Delete(slices.Clone(causes), i, i+1)
			if without, result := x.try(rest); result == Works {
				causes, changed = rest, without
			}
		}
		for p.fork.Now() < changed.fork.Now() && !p.isServed() {
			if p.isSpent() {
				return Unknown, nil
			}
			p.advance()
		}
		if !slices.ContainsFunc(causes, cause.isRule) && p.await(StallTimeouts) == Stalled {
			return Allowed, causes
		}
	}
	if result := p.await(bugTimeouts); result != Stalled {
		return result, nil
	}
	if outcome == Works {
		return Stalled, causes
	}
	return outcome, nil
}

// findCure switches all rules back on, and then removes one suspect after another, until a copy works or no suspect is
// left. It returns what it has removed, and the last copy with its outcome.
func (x *experiment) findCure() (removed []cause, p *probe, outcome Outcome) {
	p, outcome = x.control, Stalled
	for _, a := range scenario.SwitchRulesOn(p.cluster.Protocol, p.state.RulesOff) {
		removed = append(removed, suspicion(phrase.Format("the rule {1} is off", a.Text), a))
	}
	if len(removed) > 0 {
		p, outcome = x.try(removed)
	}
	for outcome == Stalled {
		next := p.suspect()
		if next.cure == nil || slices.ContainsFunc(removed, func(c cause) bool { return c.why == next.why }) {
			break
		}
		removed = append(removed, next)
		p, outcome = x.try(removed)
	}
	return removed, p, outcome
}

// try continues a copy without some causes. It waits longer where bad luck would excuse a rule, or report a bug.
func (x *experiment) try(removed []cause) (*probe, Outcome) {
	p := x.run.newProbe(x.control.underLoad, removed...)
	outcome := p.await(StallTimeouts)
	if outcome == Stalled && (removed[len(removed)-1].isRule() || p.suspect().why == "") {
		outcome = p.await(bugTimeouts)
	}
	x.events += p.fork.EventCount()
	return p, outcome
}
