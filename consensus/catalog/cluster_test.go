package catalog_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
)

// cluster is a World whose actions depend on what has happened so far. Violating a guaranteed invariant fails the test.
type cluster struct {
	*sim.World
	t *testing.T
}

// startCluster starts a key-value store on a fast network. setup has further lines of a script.
func startCluster(t *testing.T, a spec.Algorithm, setup string) cluster {
	t.Helper()
	s, err := scenario.ParseFor("engine "+a.Protocol.Name+"\nmachine kv\nlatency 2ms jitter 2ms disk 0s\n"+setup, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	config, err := catalog.Config(s.Setup)
	if err != nil {
		t.Fatal(err)
	}
	config.Algorithm = a
	w, err := sim.New(config)
	if err != nil {
		t.Fatal(err)
	}
	return cluster{w, t}
}

func (c cluster) clone() cluster { return cluster{c.Clone(), c.t} }

func (c cluster) nodes() consensus.NodeSet { return consensus.FirstNodes(c.Setup().Nodes) }

// fatalf ends the test, and prints the script of the run.
func (c cluster) fatalf(format string, args ...any) {
	c.t.Helper()
	s := scenario.Script{Setup: *c.Setup(), Actions: c.Actions(), Duration: c.Now()}
	c.t.Fatalf("%s\n%s", fmt.Sprintf(format, args...), s.String())
}

// act performs a line of a script, given without its time.
func (c cluster) act(format string, args ...any) {
	c.t.Helper()
	line := fmt.Sprintf(format, args...)
	a, err := scenario.ParseActionFor("at 0s "+line, c.Setup(), c.Protocol())
	if err == nil {
		err = c.Act(a)
	}
	if err != nil {
		c.fatalf("%s: %v", line, err)
	}
}

// actOn performs an action such as "crash" on each of the nodes.
func (c cluster) actOn(nodes consensus.NodeSet, action string) {
	c.t.Helper()
	for _, id := range nodes.Members() {
		c.act("%s n%d", action, id)
	}
}

// run advances the time, and returns the new events. It restarts the leaders that have exited.
func (c cluster) run(d consensus.Duration) []trace.Event {
	c.t.Helper()
	c.RunUntil(c.Now()+d, 0)
	_, events := c.Drain()
	for i := range events {
		if e := &events[i]; e.Kind == trace.Violation && !c.Protocol().Invariants[e.Invariant()].NotGuaranteed {
			c.fatalf("%s", tracetest.Print(e, c.Protocol(), nil))
		} else if e.Kind == trace.Crash && e.Exit() == trace.ExitStopped && c.Protocol().Liveness.ExitTimeout != "" {
			events = slices.Clone(events) // The action overwrites the World's slice.
			c.act("restart n%d", e.Node)
		}
	}
	return events
}

// await runs until an event matches, and reports whether one did. It waits long enough for several elections.
func (c cluster) await(matches func(trace.Event) bool) bool {
	c.t.Helper()
	for end := c.Now() + 3*consensus.Second; c.Now() < end; {
		next, ok := c.NextStepTime()
		if !ok {
			next = end
		}
		if slices.ContainsFunc(c.run(next-c.Now()), matches) {
			return true
		}
	}
	return false
}

// serves sends a command from C1, and reports whether it gets a response.
func (c cluster) serves(via consensus.NodeID, command string) bool {
	c.t.Helper()
	c.act("request c1 via n%d: %s", via, command)
	return c.await(func(e trace.Event) bool { return e.Kind == trace.Response && e.Node == consensus.Client(1) })
}

// leaderAmong returns the node with the highest term of those that believe they lead, or None.
func (c cluster) leaderAmong(nodes consensus.NodeSet) (leader consensus.NodeID) {
	var term consensus.Term
	for _, id := range nodes.Members() {
		if s, _ := c.Inspect(id); c.Up(id) && c.Protocol().Roles[s.Role].IsLeader && s.Term >= term {
			leader, term = id, s.Term
		}
	}
	return leader
}

// awaitElection runs until the moment at which one of the nodes becomes the leader, and returns that node or None.
func (c cluster) awaitElection(nodes consensus.NodeSet) (leader consensus.NodeID) {
	c.t.Helper()
	c.await(func(e trace.Event) bool {
		if e.Kind == trace.Role && nodes.Has(e.Node) && c.Protocol().Roles[e.Sub].IsLeader {
			leader = e.Node
		}
		return leader != consensus.None
	})
	return leader
}

func hasStableLeader(p *spec.Protocol) bool {
	return p.Leadership == spec.LeaderElected || p.Leadership == spec.LeaderAppointed
}

// variant is an algorithm's default options, with at most one switch flipped.
type variant struct {
	spec.OptionInfo
	lines string // of a script
}

// variants returns the defaults, and a variant for each switch. It leaves out those that break an invariant even with
// correct clocks, or that need an operator.
func variants(p *spec.Protocol) []variant {
	list := []variant{{OptionInfo: spec.OptionInfo{Name: "defaults"}}}
	for _, o := range p.Options {
		if o.Unit == "on" && o.Name != p.Liveness.AutomaticFailover && (o.BreaksInvariant == "" || o.AssumesBoundedClockDrift || o.Default == 1) {
			list = append(list, variant{o, optionLines(p, 1-o.Default, o.Name) + optionLines(p, 1, o.Requires)})
		}
	}
	return list
}

// optionLines returns the lines of a script that set those of the options that the algorithm has.
func optionLines(p *spec.Protocol, value int64, names ...string) string {
	var b strings.Builder
	for _, name := range names {
		if p.OptionIndex(name) >= 0 {
			fmt.Fprintf(&b, "option %s %d\n", name, value)
		}
	}
	return b.String()
}
