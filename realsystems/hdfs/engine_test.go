package hdfs

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/systems/hdfs"
	"parley/realsystems/harness"
)

// TestRecorded checks that the engine does what Hadoop did, with several seeds for the delays.
func TestRecorded(t *testing.T) {
	for _, s := range sequences() {
		t.Run(s.name, func(t *testing.T) {
			recording := harness.Load(t, s.name, s.steps)
			for seed := 1; seed <= 5; seed++ {
				c := newSimulation(t, seed)
				if difference := recording.Difference(s.run(t, c)); difference != "" {
					t.Fatalf("%s\nto replay it:\n%s", difference, c.script)
				}
			}
		})
	}
}

// A simulation is a cluster of the engine.
type simulation struct {
	t      *testing.T
	world  *sim.World
	script string          // of the run so far
	client int             // replaced when a request gets no reply
	reply  string          // to the last step or request
	cuts   map[string]bool // by link, such as "n2 > n4"
	disks  map[string]disk // as of when each journal was last up
}

const setup = `engine hdfs
machine files
latency 2ms jitter 2ms patience 10s
option dfs.ha.automatic-failover.enabled off
option dfs.ha.log-roll.period 3600s
clients %d
seed %d
`

const (
	speedup    = 20                   // of the engine's default times over Hadoop's
	settleTime = 7 * consensus.Second // lets the calls to a journal that is down time out
	readTime   = 100 * consensus.Millisecond
)

func newSimulation(t *testing.T, seed int) *simulation {
	c := &simulation{t: t, script: fmt.Sprintf(setup, consensus.ClientsMax, seed), client: 1, cuts: map[string]bool{}, disks: map[string]disk{}}
	script, err := scenario.ParseFor(c.script, catalog.Known())
	harness.Must(t, err)
	c.world, err = catalog.Start(script)
	harness.Must(t, err)
	c.advance(settleTime)
	c.do(fault{}, "kill", "B")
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

// advance runs the cluster, and notes any reply to the client in the words of Client.java.
func (c *simulation) advance(d consensus.Duration) {
	c.world.RunUntil(c.world.Now()+d, 0)
	_, events := c.world.Drain()
	for _, e := range events {
		if e.Kind == trace.Response {
			c.reply = strings.NewReplacer("ok", "OK", "nothing", "").Replace(c.world.Text(e.TextID()))
		}
	}
}

func (c *simulation) do(f fault, verb, node string, args ...string) string {
	id := idOf(node)
	c.setFault(f, true)
	c.reply = ""
	switch verb {
	case "kill":
		c.act("crash n%d", id)
	case "start":
		c.act("restart n%d", id)
	case "activate":
		c.act("operator: activate n%d", id)
		c.reply = "OK"
	case "roll":
		c.act("operator via n%d: roll", id)
		c.reply = "OK"
	case "mkdir":
		c.request(id, "mkdir /"+args[0])
	}
	c.advance(consensus.Duration(f.duration / speedup))
	c.setFault(f, false)
	c.advance(settleTime)
	if c.reply == noReply { // The client must not try again after a restart.
		c.setCut(consensus.Client(c.client), id, true)
		c.client++
	}
	if _, up := c.world.Inspect(id); !up && (c.reply == noReply || verb == "activate") {
		return "exit"
	}
	return c.reply
}

// setFault begins or ends a fault. A pause ends by itself.
func (c *simulation) setFault(f fault, on bool) {
	for _, id := range f.journals {
		if on && f.kind == "pause" {
			c.act("pause n%d %s", id, scenario.FormatSpan(consensus.Duration(f.duration/speedup)))
		}
		for _, peer := range nodes {
			if idOf(peer) != id {
				c.setCut(id, idOf(peer), on && f.kind != "pause")
				c.setCut(idOf(peer), id, on && f.kind == "isolate")
			}
		}
	}
}

func (c *simulation) setCut(from, to consensus.NodeID, isCut bool) {
	link := strings.ToLower(from.String() + " > " + to.String())
	switch {
	case isCut && !c.cuts[link]:
		c.act("cut %s", link)
	case !isCut && c.cuts[link]:
		c.act("heal %s", link)
	}
	c.cuts[link] = isCut
}

const noReply = "no reply"

// request sends a command to a NameNode, and keeps the client from trying the other one.
func (c *simulation) request(id consensus.NodeID, command string) {
	for _, nameNode := range nameNodes {
		c.setCut(consensus.Client(c.client), idOf(nameNode), idOf(nameNode) != id)
	}
	c.act("request c%d via n%d: %s", c.client, id, command)
	c.reply = noReply
}

func (c *simulation) list(nameNode string) string {
	switch node, up := c.world.Inspect(idOf(nameNode)); {
	case !up:
		return listDown
	case node.Role == hdfs.Standby:
		return listStandby
	}
	c.request(idOf(nameNode), "list /")
	c.advance(readTime)
	return c.reply
}

func (c *simulation) disk(journal string) (d disk) {
	node, up := c.world.Inspect(idOf(journal))
	if !up {
		return c.disks[journal]
	}
	for _, f := range node.Fields {
		switch {
		case f.Name == "lastPromisedEpoch":
			d.promised = f.Value
		case f.Name == "lastWriterEpoch":
			d.writer = f.Value
		case segmentFile.MatchString(f.Name):
			d.segments = append(d.segments, segmentFile.ReplaceAllString(f.Name, "$1-$2"))
		}
	}
	c.disks[journal] = d
	return d
}
