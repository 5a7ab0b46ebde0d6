package redis

import (
	"cmp"
	"fmt"
	"maps"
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

func TestRecorded(t *testing.T) {
	for _, s := range sequences() {
		t.Run(s.name, func(t *testing.T) { s.compare(t, harness.Load(t, s.name, s.steps())) })
	}
}

// compare checks that the engine does what Redis did, with several seeds for the delays and run IDs.
func (s sequence) compare(t *testing.T, want harness.Recording) {
	for seed := 1; seed <= 5; seed++ {
		c := newSimulation(t, s, seed)
		if difference := want.Difference(s.run(t, c)); difference != "" {
			t.Errorf("%s\nTo replay it:\n%s", difference, c.script)
		}
	}
}

// A simulation is a cluster of the engine, whose periods and timeouts are a tenth of the real ones.
type simulation struct {
	t      *testing.T
	world  *sim.World
	script string // of the run so far
	client int    // each request has its own
	cuts   map[consensus.NodeSet]bool

	fullResyncs [lastServer + 1]int
}

const setup = `engine redis
nodes 6
latency 1ms jitter 1ms
option down-after-milliseconds 300ms
option failover-timeout 1s
option min-replicas-max-lag 200ms
option quorum %d
option min-replicas-to-write %d
option wait %d
clients %d
seed %d
`

var persistenceOptions = map[persistence]string{
	none:     "option save off\n",
	everysec: "option appendonly on\n",
	always:   "option appendonly on\noption appendfsync always\n",
}

func newSimulation(t *testing.T, s sequence, seed int) *simulation {
	c := &simulation{t: t, cuts: map[consensus.NodeSet]bool{}}
	c.script = fmt.Sprintf(setup, cmp.Or(s.quorum, 2), s.minReplicas, s.wait, consensus.ClientsMax, seed)
	c.script += persistenceOptions[s.persistence]
	for id := firstServer; id <= lastServer; id++ {
		c.script += fmt.Sprintf("option replica-priority-n%d %d\n", id, s.priority(id))
	}
	script, err := scenario.ParseFor(c.script, catalog.Known())
	if err == nil {
		c.world, err = catalog.Start(script)
	}
	if err != nil {
		t.Fatal(err)
	}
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

func (c *simulation) Kill(id consensus.NodeID) { c.end("kill", id) }

func (c *simulation) stop(id consensus.NodeID) { c.end("stop", id) }

// end sends a signal, and waits for the node to exit.
func (c *simulation) end(verb string, id consensus.NodeID) {
	c.act("%s n%d", verb, id)
	for deadline := c.world.Now() + 2*c.world.Protocol().StopLimit; c.world.Now() < deadline; {
		if slices.ContainsFunc(c.advance(consensus.Millisecond), func(e trace.Event) bool { return e.Kind == trace.Crash && e.Node == id }) {
			return
		}
	}
	c.t.Fatalf("%v does not exit:\n%s", id, c.script)
}

func (c *simulation) Crash(id consensus.NodeID) { c.act("crash n%d", id) }

func (c *simulation) start(id consensus.NodeID) { c.act("restart n%d", id) }

func (c *simulation) Pause(id consensus.NodeID) { c.act("pause n%d 60s", id) }

func (c *simulation) Wake(id consensus.NodeID) { c.act("wake n%d", id) }

func (c *simulation) Cut(left, right []consensus.NodeID) {
	for _, a := range left {
		for _, b := range right {
			if link := consensus.SetOf(a, b); !c.cuts[link] {
				c.act("cut n%d > n%d", a, b)
				c.act("cut n%d > n%d", b, a)
				c.cuts[link] = true
			}
		}
	}
}

func (c *simulation) Heal() {
	c.act("heal all")
	clear(c.cuts)
}

func (c *simulation) sleep(d time.Duration) {
	c.advance(consensus.Duration(d.Milliseconds()) * consensus.Millisecond / 10)
}

func (c *simulation) advance(d consensus.Duration) []trace.Event {
	c.world.RunUntil(c.world.Now()+d, 0)
	_, events := c.world.Drain()
	fullResync, _ := c.world.Protocol().Rule("redis.full-resync")
	for _, e := range events {
		if e.Kind == trace.Rule && e.Rule == fullResync {
			c.fullResyncs[e.Node]++
		}
	}
	return events
}

func (c *simulation) request(id consensus.NodeID, command string) string {
	c.client++
	c.act("request c%d via n%d: %s", c.client, id, command)
	defer c.act("pause c%d 60s", c.client) // only the first reply counts, so the client must not retry
	for deadline := c.world.Now() + consensus.Second; c.world.Now() < deadline; {
		for _, e := range c.advance(consensus.Millisecond / 2) {
			switch status := consensus.Status(e.Sub); {
			case e.Kind == trace.Response:
				return strings.NewReplacer("ok", "OK", "no such key", "nil").Replace(string(c.world.Text(e.D)))
			case e.Kind == trace.GiveUp && status == consensus.StatusUnknown:
				return "unconfirmed"
			case e.Kind == trace.Refuse && status == consensus.StatusTooFewReplicas:
				return "NOREPLICAS"
			case e.Kind == trace.Refuse && status == consensus.StatusNotLeader:
				c.act("drop next Request c%d > n%d", c.client, e.A) // it has already followed the redirect
				return "READONLY"
			}
		}
	}
	return "no reply"
}

func (c *simulation) inspect(id consensus.NodeID) state {
	node, _ := c.world.Inspect(id)
	data := map[string]string{}
	for _, e := range node.Entries {
		words := strings.Fields(string(e.Command))
		data[words[1]] = words[1] + "=" + words[2]
	}
	if slices.ContainsFunc(node.Fields, func(f consensus.Field) bool { return f.Name == "link up" && f.Value == "false" }) {
		node.Leader = consensus.None
	}
	return state{node.Leader, slices.Sorted(maps.Values(data)), c.fullResyncs[id]}
}
