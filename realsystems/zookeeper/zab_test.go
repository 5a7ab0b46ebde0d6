package zookeeper

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/systems/zab"
	"parley/realsystems/harness"
)

func TestRecorded(t *testing.T) {
	for _, s := range sequences() {
		t.Run(s.name, func(t *testing.T) { s.compare(t, harness.Load(t, s.name, s.steps).Common()) })
	}
}

// compare checks that Zab goes through the same states as ZooKeeper, with several seeds for the network's delays.
func (s sequence) compare(t *testing.T, want []row) {
	if s.zabLeader != consensus.None {
		last := want[len(want)-1]
		if last[leaderColumn] == s.zabLeader.String() {
			t.Fatalf("ZooKeeper elects %v too, so this is no longer a difference", s.zabLeader)
		}
		last[leaderColumn] = s.zabLeader.String()
	}
	for seed := 1; seed <= 5; seed++ {
		c := newCluster(t, seed)
		for i, step := range s.steps {
			for column, got := range c.run(step) {
				if want := want[i][column]; got != want && want != harness.Varies {
					t.Fatalf("step %d (%v), %s: got %q, want %q. To replay it:\n%s", i+1, step, columns[column], got, want, c.script)
				}
			}
		}
	}
}

// A cluster is three simulated Zab nodes.
type cluster struct {
	t       *testing.T
	world   *sim.World
	script  string           // of the run so far
	clients int              // each write has its own client
	leader  consensus.NodeID // as of the last call of observe
}

func newCluster(t *testing.T, seed int) *cluster {
	c := &cluster{t: t, script: fmt.Sprintf("engine zab\nnodes %d\nclients %d\nseed %d\n", servers, consensus.ClientsMax, seed)}
	script, err := scenario.ParseFor(c.script, catalog.Known())
	if err == nil {
		c.world, err = catalog.Start(script)
	}
	if err != nil {
		t.Fatal(err)
	}
	c.wait(0)
	c.killAll()
	c.wait(settleTime)
	return c
}

const settleTime = 2 * consensus.Second

// run carries out a step, and lets the cluster settle.
func (c *cluster) run(s step) row {
	switch s.verb {
	case start:
		c.act("restart n%d", s.server)
	case kill:
		c.act("crash n%d", s.server)
	case write:
		c.clients++
		c.act("request c%d via n%d: set %s 1", c.clients, s.server, s.key)
	case outage:
		c.clients++
		c.act("partition n%d", c.leader)
		c.act("request c%d via n%d: set %s 1", c.clients, c.leader, s.key)
		if c.wait(100 * consensus.Millisecond) {
			c.t.Fatalf("%s was acknowledged without a majority:\n%s", s.key, c.script)
		}
		c.act("pause c%d 60s", c.clients) // ZooKeeper's client does not retry
		c.killAll()
		c.act("heal all")
	}
	if acknowledged := c.wait(settleTime); acknowledged != (s.verb == write) {
		c.t.Fatalf("%v: acknowledged is %v:\n%s", s, acknowledged, c.script)
	}
	settled := c.observe()
	return settled.row(s, c.leader)
}

func (c *cluster) act(format string, args ...any) {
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

func (c *cluster) killAll() {
	for id := consensus.NodeID(1); id <= servers; id++ {
		if _, up := c.world.Inspect(id); up {
			c.act("crash n%d", id)
		}
	}
}

// wait lets time pass, and reports whether a write was acknowledged.
func (c *cluster) wait(d consensus.Duration) bool {
	c.world.RunUntil(c.world.Now()+d, 0)
	_, events := c.world.Drain()
	return slices.ContainsFunc(events, func(e trace.Event) bool { return e.Kind == trace.Response })
}

// observe finds the leader and returns the common state of the nodes that are up.
func (c *cluster) observe() (common state) {
	c.leader = consensus.None
	var states []state
	for id := consensus.NodeID(1); id <= servers; id++ {
		node, up := c.world.Inspect(id)
		if !up {
			continue
		}
		if node.Role == zab.Leader {
			c.leader = id
		}
		common = c.read(node)
		if states = append(states, common); !reflect.DeepEqual(common, states[0]) {
			c.t.Fatalf("the nodes disagree: %v\n%s", states, c.script)
		}
	}
	return common
}

// read returns the state of a node, which is empty unless the node accepts clients.
func (c *cluster) read(node consensus.State) (s state) {
	if node.Role != zab.Leader && node.Role != zab.Follower {
		return s
	}
	var last txn
	for _, e := range node.Entries[:node.Applied] {
		if uint32(e.Term) != last.epoch {
			last.counter = 0
		}
		last = txn{strings.Fields(string(e.Command))[1], uint32(e.Term), last.counter + 1}
		s.writes = append(s.writes, last)
	}
	fields := map[string]string{}
	for _, f := range node.Fields {
		fields[f.Name] = f.Value
	}
	// Entries carry no counters, so make sure that the engine counts the same way.
	if got, want := fields["last zxid"], fmt.Sprintf("(%d, %d)", last.epoch, last.counter); got != want {
		c.t.Fatalf("the last zxid is %s, want %s:\n%s", got, want, c.script)
	}
	if _, err := fmt.Sscan(fields["currentEpoch"], &s.epoch); err != nil {
		c.t.Fatalf("currentEpoch: %v", err)
	}
	return s
}
