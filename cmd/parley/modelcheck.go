package main

import (
	"context"
	"errors"
	"flag"
	"fmt"

	"parley/consensus/lab/modelcheck"
)

const exploreUsage = `usage: parley explore [flags]

Looks at every state that a small cluster can reach: messages arrive in any order, also twice or never,
timers expire and nodes crash at any moment. It prints that all states are safe, or the link of the shortest
run that breaks a promise:

  parley explore -off raft.vote-once

The bounds say how much may happen. Each additional timeout, command or crash makes many times as many
states. The promises are those about nodes. For the answers of clients, use parley search.

The exit status is 3 if a promise breaks, 5 if there are more states than -states allows, and otherwise 0.
`

// exploreOptions are the flags of parley explore.
type exploreOptions struct {
	clusterOptions
	modelcheck.Bounds
}

func newExploreFlags(o *exploreOptions) *flag.FlagSet {
	f := newFlags("explore")
	o.addFlags(f)
	f.IntVar(&o.nodes, "nodes", 3, "number of nodes")
	f.IntVar(&o.Timeouts, "timeouts", 2, "how many timers may expire")
	f.IntVar(&o.Requests, "requests", 0, "how many commands clients may send")
	f.IntVar(&o.Crashes, "crashes", 0, "how many nodes may crash; they can restart")
	f.IntVar(&o.Operations, "operations", 0, "how many requests an operator may make, such as to remove a node")
	f.IntVar(&o.States, "states", 5_000_000, "number of states after which it gives up; a million needs about 100 MB")
	return f
}

// exploreResult is the output of parley explore in the format json.
type exploreResult struct {
	States, Moves, Depth int
	All                  bool // every state within the bounds was seen
	finding
}

func (o *exploreOptions) run(ctx context.Context, c *invocation) error {
	setup, err := o.setup()
	if err != nil {
		return wrongUsage(err)
	}
	modelChecker, err := modelcheck.New(setup, o.Bounds)
	if err != nil {
		return wrongUsage(err)
	}
	for ctx.Err() == nil && !modelChecker.Done {
		modelChecker.Run(1) // one state at a time, so that Ctrl-C stops it at once
	}
	result, text, err := summarizeModelCheck(modelChecker)
	if err != nil {
		return err
	}
	if err := o.printResult(c.stdout, result, text, result.Broke, !result.All && ctx.Err() == nil); err != nil {
		return err
	}
	if !result.All && ctx.Err() != nil {
		return errors.New("it was stopped")
	}
	return nil
}

// summarizeModelCheck returns the outcome of a model check in two forms: result for the format json, and text.
func summarizeModelCheck(modelChecker *modelcheck.Checker) (result exploreResult, text string, err error) {
	result = exploreResult{
		States: modelChecker.StateCount, Moves: modelChecker.MoveCount, Depth: modelChecker.Depth, All: modelChecker.VisitedAll(),
	}
	found, err := modelChecker.Counterexample()
	if err != nil {
		return result, "", err
	}
	switch {
	case found != nil:
		result.Broke = found.Invariant
		sentence := fmt.Sprintf("%s can break after %d moves. No shorter way breaks a promise.", result.Broke, found.MoveCount)
		text, err = result.describeRun(found.Script, sentence)
	case result.All:
		text = fmt.Sprintf("All %d states are safe.", result.States)
	default:
		text = fmt.Sprintf("Unknown: no promise broke in %d states, which are those within %d moves. "+
			"There are more: allow less to happen, or more -states.", result.States, result.Depth)
	}
	return result, text, err
}
