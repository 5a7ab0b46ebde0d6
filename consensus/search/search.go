// Package search looks for runs in which a promise is broken, and makes them short.
//
// A [Search] tries one run after the other, each with another mix of faults. A [Shrinker] shortens
// the run that it finds, as long as the same promise breaks. Both do a little at a time, so they can run beside other
// work. Both are deterministic for a given seed.
//
//	search.go    the search
//	draw.go      which runs are tried
//	liars.go     nodes that lie in them
//	fault.go     the kinds of faults in them
//	operator.go  operators, new machines and options in them
//	trial.go     one run, until a promise breaks
//	judge.go     whether clients got answers that a single machine could have given
//	shrink.go    how a run becomes short
//	hunt.go      search and shrink together
//	stall.go     runs in which the cluster makes no progress
//	futures.go   how likely a promise is to break after a given moment
package search

import (
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/explore"
	"parley/consensus/registry"
	"parley/consensus/scenario"
)

// Search looks for a run that breaks a promise.
type Search struct {
	// Runs and Events count what was tried so far.
	Runs, Events int

	setup      scenario.Setup
	protocol   *consensus.Protocol
	rand       consensus.Rand
	faults     []fault
	operations []uint8 // the kinds of operations that an operator may ask for
	liars      Liars
	// novel has the runs in which two rules followed each other for the first time. A quarter of the new runs are
	// mutations of them.
	novel []keptRun
	seen  map[rulePair]struct{} // the pairs of all runs so far
	// nearMisses are runs in which a rule that is off would have made a difference.
	nearMisses []keptRun
	walker     *explore.Walker
	walks      bool // most runs come from the walker; it has neither time nor liars
	stalls     bool // it looks for runs without progress, see NewStalls
	// needsClients says that a rule is off whose absence only clients can notice.
	needsClients bool
}

// keptRun is a run that was kept, and the moments when something new happened in it. A fault at such a
// moment often leads to something else that is new.
type keptRun struct {
	scenario.Script
	moments []consensus.Time
}

// keptMax bounds each list of kept runs.
const keptMax = 256

// New returns a search for runs with the algorithm, machine, options and switched-off rules of a setup. The error says
// why such a search cannot find anything.
func New(setup scenario.Setup, seed uint64) (*Search, error) {
	s, err := newSearch(setup, seed)
	if err != nil {
		return nil, err
	}
	s.walks = s.protocol.Explorable() && !s.needsRightClocks()
	needed, progress := len(setup.Off) == 0, false
	for _, id := range setup.Off {
		if i, ok := s.protocol.Rule(id); ok {
			r := &s.protocol.Rules[i-1]
			needed, progress = needed || r.Protects != "", progress || r.Progress
			s.needsClients = s.needsClients || isAboutAnswers(r.Protects)
		}
	}
	switch {
	case needed:
		return s, nil
	case progress:
		return nil, errors.New("no promise needs what is switched off, but progress does: look for runs that get stuck instead")
	}
	return nil, errors.New("no promise needs what is switched off: the cluster becomes slower without it, not wrong")
}

func newSearch(setup scenario.Setup, seed uint64) (*Search, error) {
	if err := setup.Validate(); err != nil {
		return nil, err
	}
	if setup.Nodes == 1 {
		return nil, errors.New("one node alone cannot disagree with anybody: use at least two")
	}
	a, err := registry.Algorithm(setup.Engine)
	if err != nil {
		return nil, err
	}
	s := &Search{
		setup: explore.WithNeededOptions(setup, a.Protocol), protocol: a.Protocol, rand: consensus.Rand(seed),
		faults: faults[:], operations: explore.OperationKinds(&setup, a.Protocol),
		seen: map[rulePair]struct{}{}, walker: explore.NewWalker(seed),
	}
	if len(s.operations) > 0 {
		s.faults = append(s.faults, askOperator)
	}
	if len(s.operations) > 0 && len(setup.Off) == 0 {
		s.faults = append(s.faults, switchMechanism)
	}
	return s, nil
}

// Covered returns how many pairs of rules have followed each other on a node.
func (s *Search) Covered() int { return len(s.seen) }

// Next tries another run. If a promise breaks in it, it returns the run, the way that it takes, or both.
func (s *Search) Next() (*Found, *explore.Way, error) {
	if s.walks && !s.needsClients && s.rand.Below(4) > 0 { // a way has no clients that wait for answers
		way, err := s.walk()
		return nil, way, err
	}
	script := s.draw()
	t, err := runTrial(script, s.stalls)
	if err != nil {
		return nil, nil, err
	}
	s.Runs++
	s.Events += t.events
	k := keptRun{Script: script}
	for p, at := range t.pairs { // any order: the moments are sorted
		if _, ok := s.seen[p]; !ok {
			s.seen[p] = struct{}{}
			k.moments = append(k.moments, at)
		}
	}
	slices.Sort(k.moments)
	if k.moments != nil {
		s.keep(&s.novel, k)
	}
	if t.missed != nil {
		s.keep(&s.nearMisses, keptRun{script, t.missed})
	}
	if t.found == nil || !s.walks {
		return t.found, nil, nil
	}
	way, err := explore.Follow(t.found.Script)
	return t.found, way, err
}

// walk tries random orders of events, without time. That finds orders which a run with random times rarely has.
func (s *Search) walk() (*explore.Way, error) {
	setup := s.setup
	setup.Nodes = min(setup.Nodes, 3+int(s.rand.Below(3)))
	s.drawOptions(&setup)
	before := s.walker.Moves
	way, err := s.walker.Next(setup)
	s.Runs++
	s.Events += s.walker.Moves - before
	return way, err
}

// keep adds a run to a list. If the list has keptMax runs, the new one replaces a random one.
func (s *Search) keep(list *[]keptRun, k keptRun) {
	if len(*list) < keptMax {
		*list = append(*list, k)
	} else {
		(*list)[s.rand.Below(keptMax)] = k
	}
}
