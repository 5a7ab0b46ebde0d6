package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/spf13/pflag"

	"parley/consensus/catalog"
	"parley/consensus/lab/modelcheck"
	"parley/consensus/lab/scope"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

const modelcheckUsage = `Checks every state that a small cluster can reach: messages are reordered, duplicated or lost, and timers
expire and nodes crash at any moment. It reports that all states are safe, or prints the shortest run that
violates an invariant, step by step and as a link:

  parley modelcheck -off raft.vote-once

The flags bound how much may happen. Each additional timeout, command or crash multiplies the number of
states. Only invariants about nodes are checked. To check the responses that clients get, use parley fuzz.

The default bounds depend on the algorithm. Unless you set a bound or disable a rule, the check raises the
bounds step by step toward the defaults, and reports the largest that it completed within -states. For Raft
with three nodes and no options, it stops at one timeout, and then checks contested elections separately:
two timeouts, no command and no crash. The model has no clocks, so options that read one, such as leases,
are refused.

The exit status is 0 if all states are safe, 3 if an invariant is violated, and 5 if the verdict is unknown:
there are more states than -states allows, nothing is ever decided, or the check cannot show what a disabled
rule is for.
`

// modelcheckNodes is the default size of the cluster.
const modelcheckNodes = 3

// modelcheckOptions are the flags of parley modelcheck.
type modelcheckOptions struct {
	clusterOptions
	statesMax   int
	givenBounds map[string]int // by flag; the others have the algorithm's defaults
}

func newModelcheckFlags(o *modelcheckOptions) *pflag.FlagSet {
	f := newFlags("modelcheck")
	o.addFlags(f)
	o.addReportFlags(f)
	f.IntVar(&o.nodes, "nodes", modelcheckNodes, "number of nodes")
	o.givenBounds = map[string]int{}
	addBound := func(name, usage string) {
		f.Func(name, usage, func(value string) error {
			n, err := strconv.ParseUint(value, 10, 8)
			if err != nil {
				return errors.New("expected a number from 0 to 255")
			}
			o.givenBounds[name] = int(n)
			return nil
		})
	}
	addBound("timeouts", "up to `N` timers may expire")
	addBound("requests", "clients may send up to `N` commands")
	addBound("crashes", "up to `N` nodes may crash; they can restart")
	addBound("operations", "an operator may make up to `N` requests, such as removing a node")
	f.IntVar(&o.statesMax, "states", 5_000_000, "give up after this many states; a million take about 100 MB")
	return f
}

// modelcheckResult is the output of parley modelcheck in the format json.
type modelcheckResult struct {
	States, Moves, Depth int
	All                  bool   // every state within the bounds was seen
	Safe                 bool   // within the bounds
	UnknownReason        string `json:",omitempty"`
	Omission             string `json:",omitempty"` // what the model leaves out under these options
	Bounds               modelcheck.Bounds
	Incomplete           []modelcheck.Bounds `json:",omitempty"` // other bounds that were tried, but not completed
	Elections            *modelcheckResult   `json:",omitempty"` // the separate check of contested elections, if it was completed
	finding
	text string // the output in the format text
}

// addIncomplete notes another check, which stopped early without a violation.
func (r *modelcheckResult) addIncomplete(other modelcheckResult) {
	r.Incomplete = append(r.Incomplete, other.Bounds)
	r.text += fmt.Sprintf("\nNot completed: timeouts %d, requests %d, crashes %d (no violation in the first %d states).",
		other.Bounds.Timeouts, other.Bounds.Requests, other.Bounds.Crashes, other.States)
}

func (o *modelcheckOptions) run(ctx context.Context, c *invocation) error {
	if a, err := catalog.Algorithm(o.engine); err == nil && scope.Model(a.Protocol) != nil {
		o.nodes = max(o.nodes, a.Protocol.NodesMin()) // so that the error gives the real reason
	}
	setup, err := o.setup()
	if err != nil {
		return wrongUsage(err)
	}
	config, err := catalog.Config(setup)
	if err != nil {
		return wrongUsage(err)
	}

	b := modelcheck.DefaultBounds(config.Algorithm.Protocol, o.statesMax)
	boundByFlag := map[string]*int{"timeouts": &b.Timeouts, "requests": &b.Requests, "crashes": &b.Crashes, "operations": &b.Operations}
	for name, n := range o.givenBounds {
		*boundByFlag[name] = n
	}

	isDefaultCluster := setup.Engine == scenario.Defaults().Engine && setup.Nodes == modelcheckNodes && len(setup.Options) == 0
	check := o.checkRisingBounds
	if len(o.givenBounds) > 0 || len(setup.RulesOff) > 0 {
		check = o.checkBounds
	} else if isDefaultCluster {
		check = o.checkElectionsSeparately
	}

	showProgress := newProgressBar(c.stderr)
	result, err := check(ctx, setup, b, showProgress)
	showProgress(0, "")
	if err != nil {
		return err
	}

	if err := o.printResult(c.stdout, result, result.text, result.Broke, !result.Safe && ctx.Err() == nil); err != nil {
		return cmp.Or(o.openRun(ctx, c, result.Link), err)
	}
	if ctx.Err() != nil {
		return errInterrupted
	}
	return nil
}

// checkElectionsSeparately checks requests and crashes with one timeout, and then all timeouts alone. In the default
// cluster, a second timeout fits within the default of -states only if nothing else happens.
func (o *modelcheckOptions) checkElectionsSeparately(
	ctx context.Context, setup scenario.Setup, limits modelcheck.Bounds, showProgress progressFunc,
) (modelcheckResult, error) {
	uncontested := limits
	uncontested.Timeouts = 1
	result, err := o.checkRisingBounds(ctx, setup, uncontested, showProgress)
	if err != nil || result.Broke != "" || !result.All {
		return result, err
	}
	elections, err := o.checkBounds(ctx, setup, modelcheck.Bounds{Timeouts: limits.Timeouts, States: limits.States}, showProgress)
	if err != nil || elections.Broke != "" {
		return elections, err
	}
	if elections.All {
		result.Elections = &elections
		result.text += "\n\nContested elections, checked separately:\n" + elections.text
	} else {
		result.addIncomplete(elections)
	}
	return result, nil
}

// checkRisingBounds raises one bound after another from 0, until it reaches its limit or has too many states. It returns
// the first violation, or else the largest check that it completed.
func (o *modelcheckOptions) checkRisingBounds(
	ctx context.Context, setup scenario.Setup, limits modelcheck.Bounds, showProgress progressFunc,
) (largest modelcheckResult, err error) {
	var incomplete []modelcheckResult
	b := modelcheck.Bounds{States: limits.States}
	// Crashes come last, because competing for a decision takes requests and timeouts.
	for _, bound := range []struct{ value, limit *int }{
		{&b.Requests, &limits.Requests}, {&b.Timeouts, &limits.Timeouts}, {&b.Crashes, &limits.Crashes},
	} {
		for *bound.value < *bound.limit {
			*bound.value++
			result, err := o.checkBounds(ctx, setup, b, showProgress)
			if err != nil || result.Broke != "" {
				return result, err
			}
			if !result.All {
				incomplete = append(incomplete, result)
				*bound.value--
				break
			}
			largest = result
		}
	}

	if len(incomplete) == 0 {
		return largest, nil
	}

	// An unsafe option may take all kinds of moves to violate an invariant, which even an incomplete check can find.
	if len(setup.Options) > 0 && incomplete[len(incomplete)-1].Bounds != limits {
		if result, err := o.checkBounds(ctx, setup, limits, showProgress); err != nil || result.Broke != "" {
			return result, err
		}
	}

	if !largest.Safe {
		return incomplete[0], nil
	}
	for _, r := range incomplete {
		largest.addIncomplete(r)
	}
	return largest, nil
}

// checkBounds runs one model check, until it ends or ctx is canceled.
func (o *modelcheckOptions) checkBounds(
	ctx context.Context, setup scenario.Setup, b modelcheck.Bounds, showProgress progressFunc,
) (result modelcheckResult, err error) {
	modelChecker, err := modelcheck.New(setup, b)
	if err != nil {
		return result, wrongUsage(err)
	}

	for ctx.Err() == nil && !modelChecker.Done {
		modelChecker.Run(1) // one state at a time, so that Ctrl-C stops it at once
		states := modelChecker.StateCount
		showProgress(float64(states)/float64(max(b.States, 1)), "%d of at most %d states", states, b.States)
	}

	result = modelcheckResult{
		States: modelChecker.StateCount, Moves: modelChecker.MoveCount, Depth: modelChecker.Depth, All: modelChecker.VisitedAll(),
		Bounds: modelChecker.Bounds, UnknownReason: phrase.English(modelChecker.UnknownReason()),
		Omission: phrase.English(modelChecker.Omission()),
	}
	bounds := "\n" + phrase.English(modelChecker.DescribeBounds())

	found, err := modelChecker.Counterexample()
	if err != nil {
		return result, err
	}
	switch {
	case found != nil:
		foundBy := fmt.Sprintf("model checking, in %d moves. No shorter schedule violates an invariant.", found.MoveCount)
		result.finding, result.text, err = o.describeFinding(found.Script, found.Invariant, false /* isStall */, foundBy+bounds)
		return result, err
	case result.UnknownReason != "":
		result.text = fmt.Sprintf("Unknown: no violation was found, but %s.", result.UnknownReason)
	case result.All:
		result.Safe = true
		result.text = fmt.Sprintf("All %d states are safe.", result.States)
	default:
		result.UnknownReason = "not all states were visited"
		result.text = fmt.Sprintf("Unknown: no violation in the %d states reachable within %d steps, but there are more. Lower "+
			"the bounds or raise -states.", result.States, result.Depth)
	}
	result.text += bounds
	return result, nil
}
