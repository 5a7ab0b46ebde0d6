// Package fuzz looks for runs in which a guarantee is broken, and makes them short.
//
// A [Fuzzer] tries one run after the other, each with another mix of faults. A [Shrinker] shortens
// the run that it finds, as long as the same guarantee breaks. Both do a little at a time, so they can run beside other
// work. Both are deterministic for a given seed.
//
// The guarantees are the invariants of the algorithm, and recovery after the last fault. A schedule
// ([modelcheck.Schedule]) is an order of events without times, and the walker ([modelcheck.Walker]) tries random schedules.
//
//	fuzz.go      the fuzzer
//	draw.go      which runs are tried
//	byzantine.go nodes that lie in them
//	fault.go     the kinds of faults in them
//	operator.go  operators, new nodes and options in them
//	run.go       one run, until a guarantee breaks
//	shrink.go    how a run becomes short
//	campaign.go  search and shrink together
//	stall.go     the calm after the faults, in which the cluster must recover
package fuzz

import (
	"errors"
	"maps"
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/modelcheck"
	"parley/consensus/lab/recovery"
	"parley/consensus/lab/scope"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

// Fuzzer looks for a run that breaks a guarantee.
type Fuzzer struct {
	// RunCount and EventCount are the totals of all runs so far.
	RunCount, EventCount int
	// UnknownRuns counts the runs that have neither passed nor given a Finding. UnknownScript is the last of them, and
	// UnknownReason says why it has no verdict.
	UnknownRuns   int
	UnknownScript scenario.Script
	UnknownReason string
	// WorkingRuns counts the runs after which the cluster worked, and AllowedStalls those after which it stalled as their
	// settings allow. AllowedReason is a phrase that explains the last such stall.
	WorkingRuns, AllowedStalls int
	AllowedReason              string

	setup                 scenario.Setup
	protocol              *spec.Protocol
	rand                  consensus.Rand
	faults                []fault
	durationMin           consensus.Duration // the faults of a run last one to four times as long
	operationKinds        []uint8            // what an operator may ask for
	byzantineNodes        ByzantineNodes
	forbidsByzantineNodes bool // see ForbidByzantineNodes
	// novelRuns has the runs in which two rules followed each other for the first time. A quarter of the new runs are
	// mutations of them.
	novelRuns    []keptRun
	seenPairs    map[rulePair]struct{}       // runResult.guidingPairs of all runs
	coveredPairs map[rulePair]consensus.Time // runResult.firedPairs of all runs
	// nearMisses are runs in which a rule that is off would have made a difference.
	nearMisses  []keptRun
	walker      *modelcheck.Walker
	usesWalker  bool // the walker may try runs; it simulates neither time nor Byzantine nodes
	seeksStalls bool // only runs that stall count; see package recovery
	wipesDisks  bool // see AllowWipes
	keepsScales bool // see variesScales
	// needsClients is true if a rule is off, and only the responses to clients can show the effect.
	needsClients bool
}

// keptRun is a run that is kept for later mutation, with the times of its new rule pairs or near misses. A fault at such
// a time often leads to new behavior.
type keptRun struct {
	scenario.Script
	notableTimes []consensus.Time
}

// keptRunsMax bounds novelRuns and nearMisses.
const keptRunsMax = 256

// New returns a Fuzzer for runs with the algorithm, machine, options and switched-off rules of a setup. It returns an
// error if the setup is invalid, or if such a fuzzer cannot find anything.
func New(setup scenario.Setup, seed uint64) (*Fuzzer, error) {
	s, err := newFuzzer(setup, seed)
	if err != nil {
		return nil, err
	}
	s.usesWalker = scope.Model(s.protocol) == nil && !s.setup.NeedsAccurateClocks(s.protocol)
	canViolateInvariant := len(setup.RulesOff) == 0
	canStall := false
	for _, id := range setup.RulesOff {
		if i, ok := s.protocol.Rule(id); ok {
			r := &s.protocol.Rules[i-1]
			canViolateInvariant = canViolateInvariant || r.Protects != ""
			canStall = canStall || r.NeededForLiveness
			s.needsClients = s.needsClients || s.protocol.InvariantKind(r.Protects) == spec.Linearizability
		}
	}
	switch {
	case canViolateInvariant:
		return s, nil
	case canStall:
		s.seeksStalls, s.usesWalker = true, false
		return s, nil
	}
	return nil, errors.New("no invariant depends on the rules that are off: without them the cluster is slower, but still correct")
}

func newFuzzer(setup scenario.Setup, seed uint64) (*Fuzzer, error) {
	if err := setup.Validate(); err != nil {
		return nil, err
	}
	if setup.Nodes == 1 {
		return nil, errors.New("a single node has nobody to disagree with: use at least two")
	}
	a, err := catalog.Algorithm(setup.Engine)
	if err != nil {
		return nil, err
	}
	s := &Fuzzer{
		setup: modelcheck.WithNeededOptions(setup, a.Protocol), protocol: a.Protocol, rand: consensus.Rand(seed),
		durationMin: consensus.Second, faults: commonFaults[:], operationKinds: modelcheck.OperationKinds(&setup, a.Protocol),
		seenPairs: map[rulePair]struct{}{}, coveredPairs: map[rulePair]consensus.Time{}, walker: modelcheck.NewWalker(seed),
	}
	if len(s.operationKinds) > 0 {
		s.faults = append(s.faults, addOperatorRequests)
	}
	if len(s.operationKinds) > 0 && len(setup.RulesOff) == 0 {
		s.faults = append(s.faults, switchMechanism)
	}
	return s, nil
}

// Next tries another run. If a guarantee breaks in it, it returns the run, its order of events, or both.
func (s *Fuzzer) Next() (*Finding, *modelcheck.Schedule, error) {
	// A walk has neither time nor clients that wait for responses, so it cannot show a stall.
	if s.usesWalker && !s.needsClients && s.oneIn(4) == s.checksRecovery() {
		schedule, err := s.tryWalk()
		return nil, schedule, err
	}

	script := s.drawScript()
	played, goal := script, seekViolations
	if s.seeksStalls {
		goal = seekStalls
	} else if s.checksRecovery() {
		played = s.withCalm(script)
		goal = seekViolations | seekStalls | repairIfNeeded
	}
	if !s.wipesDisks {
		goal |= spareQuorum
	}

	result, err := runScript(played, goal)
	if err != nil {
		return nil, nil, err
	}

	s.RunCount++
	s.EventCount += result.eventCount
	if result.unknownReason != "" {
		s.UnknownRuns++
		s.UnknownScript = result.played
		s.UnknownReason = result.unknownReason
	}
	switch result.recovery.Outcome {
	case recovery.Works:
		s.WorkingRuns++
	case recovery.Allowed:
		s.AllowedStalls++
		s.AllowedReason = result.recovery.Why
	}

	maps.Copy(s.coveredPairs, result.firedPairs.firstTimes)
	s.keepForMutation(script, &result)

	found := result.finding
	if found == nil || found.InvariantNumber == 0 {
		return found, nil, nil
	}
	if result.stoppedAt != 0 { // Otherwise every replay would continue through the minutes allowed for recovery.
		endAfter(&found.Script, result.stoppedAt)
	}

	if !s.usesWalker || s.protocol.InvariantKind(found.Failure) == spec.Linearizability { // A schedule has no responses.
		return found, nil, nil
	}
	schedule, err := modelcheck.Follow(found.Script)
	return found, schedule, err
}

// keepForMutation keeps a run that has a new pair of rules or a near miss, and marks its pairs as seen.
func (s *Fuzzer) keepForMutation(script scenario.Script, result *runResult) {
	novel := keptRun{Script: script}
	for pair, at := range result.guidingPairs.firstTimes { // any order: the times are sorted below
		if _, ok := s.seenPairs[pair]; !ok {
			s.seenPairs[pair] = struct{}{}
			novel.notableTimes = append(novel.notableTimes, at)
		}
	}
	slices.Sort(novel.notableTimes)
	if novel.notableTimes != nil {
		s.keepRun(&s.novelRuns, novel)
	}
	if result.nearMissTimes != nil {
		s.keepRun(&s.nearMisses, keptRun{script, result.nearMissTimes})
	}
}

// tryWalk tries random orders of events, without time. That finds orders which a run with random times rarely has.
func (s *Fuzzer) tryWalk() (*modelcheck.Schedule, error) {
	setup := s.setup
	setup.Nodes = min(setup.Nodes, 3+int(s.rand.Below(3)))
	s.drawOptions(&setup)
	movesBefore := s.walker.MoveCount
	schedule, err := s.walker.Next(setup)
	s.RunCount++
	s.EventCount += s.walker.MoveCount - movesBefore
	return schedule, err
}

// keepRun adds a run to a list. If the list has keptRunsMax runs, the new one replaces a random one.
func (s *Fuzzer) keepRun(list *[]keptRun, run keptRun) {
	if len(*list) < keptRunsMax {
		*list = append(*list, run)
	} else {
		(*list)[s.rand.Below(keptRunsMax)] = run
	}
}
