package kafka

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/realsystems/harness"
)

// TestRecorded checks that the engine does what Kafka did, with several seeds for the delays.
func TestRecorded(t *testing.T) {
	for _, s := range sequences() {
		t.Run(s.name, func(t *testing.T) {
			recording := harness.Load(t, s.name, s.steps())
			if s.isRace() {
				s.reproduce(t, recording)
				return
			}
			for seed := 1; seed <= 3; seed++ {
				c := newSimulation(t, seed)
				if difference := recording.Difference(s.run(t, c)); difference != "" {
					t.Fatalf("%s\nto replay it:\n%s", difference, c.script)
				}
			}
		})
	}
}

// reproduce checks that each recorded run is possible in the engine. A race has too many outcomes to record them all.
func (s sequence) reproduce(t *testing.T, recording harness.Recording) {
	const seedsMax = 100
	for i := range recording.Runs {
		run := harness.Recording{Columns: recording.Columns, Runs: recording.Runs[i : i+1]}
		for seed := 1; ; seed++ {
			difference := run.Difference(s.run(t, newSimulation(t, seed)))
			if difference == "" {
				break
			}
			if seed == seedsMax {
				t.Fatalf("no seed reproduces run %d; with the last one, %s", i+1, difference)
			}
		}
	}
}

// TestRaceOutcomes checks the converse of reproduce: a race ends only in ways in which it has ended on Kafka.
func TestRaceOutcomes(t *testing.T) {
	recorded := slices.Concat(harness.Load(t, repeatedRace.name, repeatedRace.steps()).Runs...)
	for seed := 1; seed <= 3; seed++ {
		for _, got := range repeatedRace.run(t, newSimulation(t, seed)) {
			if !slices.ContainsFunc(recorded, func(want harness.Row) bool { return slices.Equal(got, want) }) {
				t.Errorf("seed %d: Kafka never had %q", seed, got)
			}
		}
	}
}

// A simulation is a cluster of the engine.
type simulation struct {
	t      *testing.T
	world  *sim.World
	script string // of the run so far
	client int    // each request has its own
	cuts   []consensus.NodeSet
	random consensus.Rand
	stored partition // as of when the controller was last up
}

// scale converts real time to the engine's.
func scale(d time.Duration) consensus.Duration {
	return consensus.Duration(d.Milliseconds()) * consensus.Millisecond / 20
}

const setup = `engine kafka
machine topic
latency 1ms jitter 1ms patience 10s
option log.flush.interval.ms 3600s
option initial.broker.registration.timeout.ms 3600s
option broker.heartbeat.interval.ms %s
option broker.session.timeout.ms %s
option replica.lag.time.max.ms %s
clients %d
seed %d
`

func newSimulation(t *testing.T, seed int) *simulation {
	span := func(d time.Duration) string { return scenario.FormatSpan(scale(d)) }
	c := &simulation{t: t, random: consensus.Rand(seed)}
	c.script = fmt.Sprintf(setup, span(heartbeatInterval), span(sessionTimeout), span(lagTimeMax), consensus.ClientsMax, seed)
	script, err := scenario.ParseFor(c.script, catalog.Known())
	harness.Must(t, err)
	c.world, err = catalog.Start(script)
	harness.Must(t, err)
	c.settle(nil)
	return c
}

func (c *simulation) act(format string, args ...any) {
	line := "at " + scenario.FormatSpan(c.world.Now()) + " " + fmt.Sprintf(format, args...)
	c.script += line + "\n"
	action, err := scenario.ParseActionFor(line, c.world.CurrentSetup(), c.world.Protocol())
	if err == nil {
		err = c.world.Act(action)
	}
	if err != nil {
		c.t.Fatalf("%s: %v", line, err)
	}
}

func (c *simulation) advance(d time.Duration) []trace.Event {
	c.world.RunUntil(c.world.Now()+scale(d), 0)
	_, events := c.world.Drain()
	return events
}

func (c *simulation) apply(verb string, id consensus.NodeID) {
	c.partition() // in case the controller goes down
	switch verb {
	case "stop":
		c.act("stop n%d", id)
		for deadline := c.world.Now() + scale(stopLimit); c.isUp(id) && c.world.Now() < deadline; {
			c.advance(100 * time.Millisecond)
		}
		if c.isUp(id) {
			c.act("kill n%d", id)
		}
	case "start":
		c.act("restart n%d", id)
		c.advance(100 * time.Millisecond)
		if node, _ := c.world.Inspect(id); id != controller && fieldsOf(node.Fields)["flushed records"] != fmt.Sprint(len(node.Entries)) {
			c.apply("flush", id)
		}
	case "pause":
		c.act("pause n%d 60s", id)
	case "flush":
		c.act("timeout n%d 5", id)
		c.advance(time.Second)
	case "wait":
		c.advance(sessionTimeout / 2)
	default:
		c.act("%s n%d", verb, id)
	}
}

func (c *simulation) isUp(id consensus.NodeID) bool {
	_, up := c.world.Inspect(id)
	return up
}

func (c *simulation) Cut(left, right []consensus.NodeID) {
	for _, a := range left {
		for _, b := range right {
			if link := consensus.SetOf(a, b); !slices.Contains(c.cuts, link) {
				c.cuts = append(c.cuts, link)
				c.act("cut n%d > n%d", a, b)
				c.act("cut n%d > n%d", b, a)
			}
		}
	}
}

func (c *simulation) Heal() {
	c.act("heal all")
	c.cuts = nil
}

// settle waits a little longer at random, so that the next step can fall anywhere between two heartbeats.
func (c *simulation) settle([]consensus.NodeID) {
	c.advance(settleTime + time.Duration(c.random.Below(heartbeatInterval.Milliseconds()))*time.Millisecond)
}

func (c *simulation) produce(id consensus.NodeID, value string) string {
	c.client++
	c.act("request c%d via n%d: produce %s", c.client, id, value)
	defer c.act("pause c%d 60s", c.client) // only the first reply counts, so the client must not retry
	for deadline := c.world.Now() + scale(produceTimeout); c.world.Now() < deadline; {
		for _, e := range c.advance(10 * time.Millisecond) {
			switch e.Kind {
			case trace.Response:
				return "OK"
			case trace.Refuse:
				if consensus.Status(e.Sub) == consensus.StatusTooFewReplicas {
					return "NOT_ENOUGH_REPLICAS"
				}
				if e.A != 0 && consensus.NodeID(e.A) != id {
					c.act("drop next Request c%d > n%d", c.client, e.A) // it has already followed the redirect
				}
				return notLeader
			}
		}
	}
	return "timeout"
}

func (c *simulation) partition() partition {
	if node, up := c.world.Inspect(controller); up {
		fields := fieldsOf(node.Fields)
		c.stored = partition{node.Leader, fields["ISR"], fields["ELR"]}
	}
	return c.stored
}

func fieldsOf(list []consensus.Field) map[string]string {
	fields := map[string]string{}
	for _, f := range list {
		fields[f.Name] = f.Value
	}
	return fields
}

func (c *simulation) records(id consensus.NodeID) (log, readable []string) {
	node, _ := c.world.Inspect(id)
	for _, e := range node.Entries {
		log = append(log, strings.TrimPrefix(string(e.Command), "produce "))
	}
	if !c.world.Protocol().Roles[node.Role].IsLeader {
		return log, nil
	}
	return log, log[:node.Commit]
}
