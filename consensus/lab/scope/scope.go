// Package scope says which algorithms the model checker and the test suite handle. The tools refuse the others, and the
// page asks here before it offers a tool, without linking it. The fuzzer and what-if handle every algorithm.
//
// Each function returns nil, or a reason for the user (package phrase).
package scope

import (
	"errors"
	"slices"

	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// Model reports why package modelcheck has no model of an algorithm. The fuzzer takes random walks through that model.
func Model(p *spec.Protocol) error {
	switch {
	case p.ComparesClocks:
		return errors.New("this algorithm's nodes compare clocks, so the state space is infinite: use fuzzing instead")
	case p.Gossips:
		return errors.New("this algorithm's nodes gossip their votes, so there are too many states: use fuzzing instead")
	case p.VolatileLog:
		return errors.New("this algorithm's nodes can lose unflushed writes at any time, so there are too many states: use fuzzing instead")
	case p.HasFixedTiers():
		return errors.New("this algorithm needs several kinds of nodes, so there are too many states: use fuzzing instead")
	}
	return nil
}

// ModelChecker reports why package modelcheck cannot visit every state of an algorithm with the options of a setup.
func ModelChecker(p *spec.Protocol, setup *scenario.Setup) error {
	if err := Model(p); err != nil {
		return err
	}
	if setup.File != 0 {
		return errors.New("the model checker cannot compare the internal states of your implementation: use fuzzing instead")
	}
	if o := setup.ClockOption(p); o != nil {
		return phrase.Errorf("the option {1} depends on clocks, and the model checker has none: use fuzzing instead", o.Name)
	}
	return nil
}

// TestSuite reports why package judge cannot set up its test cases for an algorithm.
func TestSuite(p *spec.Protocol) error {
	switch {
	case p.HasFixedTiers():
		return errors.New("the test suite needs nodes that are all alike, and this algorithm has several kinds: use fuzzing instead")
	case p.Store == spec.StoreRegisters:
		return errors.New("the test suite tests a replicated log, and this algorithm has none: use fuzzing instead")
	case slices.ContainsFunc(p.Roles, func(r spec.RoleInfo) bool { return r.ChangesVote }):
		return errors.New("the test suite must pick the winner of each election, but these nodes switch their votes to the best candidate: use fuzzing instead")
	}
	return nil
}
