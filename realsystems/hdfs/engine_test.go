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
	disks  map[string]disk // as of when each journal was last up
}

const setup = `engine hdfs
machine files
latency 2ms jitter 2ms patience 10s
option dfs.ha.automatic-failover.enabled off
option dfs.ha.log-roll.period 3600s
option dfs.qjournal.write-txns.timeout.ms 200ms
clients %d
seed %d
`

// settleTime lets the calls to a journal that is down time out.
const settleTime = 400 * consensus.Millisecond

func newSimulation(t *testing.T, seed int) *simulation {
	c := &simulation{t: t, script: fmt.Sprintf(setup, consensus.ClientsMax, seed), client: 1, disks: map[string]disk{}}
	script, err := scenario.ParseFor(c.script, catalog.Known())
	harness.Must(t, err)
	c.world, err = catalog.Start(script)
	harness.Must(t, err)
	c.advance(settleTime)
	c.do("kill", "B")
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

func (c *simulation) advance(d consensus.Duration) []trace.Event {
	c.world.RunUntil(c.world.Now()+d, 0)
	_, events := c.world.Drain()
	return events
}

func (c *simulation) do(verb, node string, args ...string) (reply string) {
	id := idOf(node)
	switch verb {
	case "kill":
		c.act("crash n%d", id)
	case "start":
		c.act("restart n%d", id)
	case "activate":
		c.act("operator: activate n%d", id)
		reply = "OK"
	case "roll":
		c.act("operator via n%d: roll", id)
		reply = "OK"
	case "mkdir":
		reply = c.request(id, "mkdir /"+args[0])
	}
	c.advance(settleTime)
	if _, up := c.world.Inspect(id); !up && reply == noReply {
		return "exit"
	}
	return reply
}

const noReply = "no reply"

// request returns the reply to a command in the words of Client.java, and keeps the client from trying again.
func (c *simulation) request(id consensus.NodeID, command string) string {
	c.act("request c%d via n%d: %s", c.client, id, command)
	other := idOf("A") + idOf("B") - id
	c.act("cut c%d > n%d", c.client, other)
	defer c.act("heal all")
	for _, e := range c.advance(settleTime) {
		if e.Kind == trace.Response {
			return strings.NewReplacer("ok", "OK", "nothing", "").Replace(string(c.world.Text(e.D)))
		}
	}
	c.act("pause c%d 60s", c.client)
	c.client++
	return noReply
}

func (c *simulation) list(nameNode string) string {
	switch node, up := c.world.Inspect(idOf(nameNode)); {
	case !up:
		return listDown
	case node.Role == hdfs.Standby:
		return listStandby
	}
	return c.request(idOf(nameNode), "list /")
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
