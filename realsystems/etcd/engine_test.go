package etcd

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/raft"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/realsystems/harness"
)

// knownDifferences says where the engine departs from a recording, because etcd's server has behavior of its own.
var knownDifferences = map[string]string{
	"retried-write":             `step 6 (retry), A: got "+1 x=3", want "+1 x=2"`,
	"wiped-member":              `step 3 (start C), C: got "+0 x=1", want "exited: has already been bootstrapped"`,
	"add-while-one-is-down":     `step 3 (add-voter D), replies: got "ok", want "unhealthy cluster"`,
	"learner-while-one-is-down": `step 3 (add-learner D), replies: got "ok", want "unhealthy cluster"`,
	"remove-while-one-is-down":  `step 3 (remove B), replies: got "ok", want "unhealthy cluster"`,
	"read-at-learner":           `step 4 (get D x), replies: got "1", want "rpc not supported for learner"`,
}

// TestRecorded checks that the engine does what etcd did.
func TestRecorded(t *testing.T) {
	for _, s := range sequences {
		t.Run(s.name, func(t *testing.T) {
			want := knownDifferences[s.name]
			if difference, script := compare(t, s.name, "", want); difference != want {
				t.Errorf("difference: %s\nexpected: %s\nto replay it:\n%s", difference, want, script)
			}
		})
	}
}

// The list of differences recommends this switch.
func TestRetryAgreesWithoutSessions(t *testing.T) {
	if difference, script := compare(t, "retried-write", "off raft.apply-once", ""); difference != "" {
		t.Errorf("%s\nto replay it:\n%s", difference, script)
	}
}

// TestOtherSettingsDiffer checks that the recordings tell etcd's Raft from its near relatives.
func TestOtherSettingsDiffer(t *testing.T) {
	for _, test := range []struct{ setting, sequence, want string }{
		{"option pre-vote off", "isolated-follower", "(isolate C), C:"},
		{"option check-quorum off", "isolated-leader", `leader: got "A B"`},
		{"option heartbeats-wait off", "stalled-disk", "(stall A, set A x 2)"},
		{"option local-reads on", "isolated-leader", `replies: got "ok, 1"`},
		{"option election-timeout-min 150ms\noption election-timeout-max 300ms", "killed-leader", `500ms), leader: got "B"`},
		{"off raft.vote-up-to-date", "cut-link", `leader: got "C"`},
		{"off raft.noop-at-start", "lost-quorum", `A: got "+1 x=1"`},
	} {
		if difference, _ := compare(t, test.sequence, test.setting, ""); !strings.Contains(difference, test.want) {
			t.Errorf("%s with %q: the difference is %q, want one with %q", test.sequence, test.setting, difference, test.want)
		}
	}
}

// compare runs a sequence on the engine with several seeds, and with extra lines in its setup. If a run's difference
// from the recording is not the expected one, it returns that difference and the run's script. Otherwise it returns expected.
func compare(t *testing.T, name, settings, expected string) (difference, script string) {
	s := sequences[slices.IndexFunc(sequences, func(s sequence) bool { return s.name == name })]
	recording := harness.Load(t, name, s.steps())
	for seed := 1; seed <= 10; seed++ {
		c := newSimulation(t, seed, settings)
		if got := recording.Difference(s.run(t, c)); got != expected {
			return got, c.script
		}
	}
	return expected, ""
}

// A simulation is a cluster of the engine.
type simulation struct {
	t      *testing.T
	world  *sim.World
	script string // of the run so far
	client int    // replaced when a request fails
}

// The delays are those of processes on one machine. Clients have more patience than requestTimeout.
const setup = `nodes 3
preset etcd
latency 100us jitter 200us patience 10s
clients %d
seed %d
%s
`

// requestTimeout is when etcd gives up on a request: after five seconds and two election timeouts.
const requestTimeout = 7 * consensus.Second

func newSimulation(t *testing.T, seed int, settings string) *simulation {
	c := &simulation{t: t, script: fmt.Sprintf(setup, consensus.ClientsMax, seed, settings), client: 1}
	script, err := scenario.ParseFor(c.script, catalog.Known())
	harness.Must(t, err)
	c.world, err = catalog.Start(script)
	harness.Must(t, err)
	c.wait(settleTime)
	return c
}

// try carries out an action, or returns why the World refuses it.
func (c *simulation) try(format string, args ...any) error {
	line := "at " + scenario.FormatSpan(c.world.Now()) + " " + fmt.Sprintf(format, args...)
	c.script += line + "\n"
	action, err := scenario.ParseActionFor(line, c.world.CurrentSetup(), c.world.Protocol())
	harness.Must(c.t, err)
	return c.world.Act(action)
}

func (c *simulation) act(format string, args ...any) { harness.Must(c.t, c.try(format, args...)) }

func (c *simulation) wait(d time.Duration) {
	c.world.RunUntil(c.world.Now()+consensus.Duration(d), 0)
	c.world.Drain()
}

func (c *simulation) control(verb string, id consensus.NodeID) {
	switch verb {
	case "kill":
		c.act("crash n%d", id)
	case "stop": // of the leader, as the list of differences recommends
		c.act("operator: transfer n%d", id%lastFounder+1)
		c.wait(100 * time.Millisecond)
		c.act("crash n%d", id)
	case "wipe":
		c.act("crash n%d", id)
		c.act("wipe n%d", id)
	case "start", "join":
		c.act("restart n%d", id)
	case "force-new-cluster":
		c.act("operator: force-new-cluster n%d", id)
	case "pause":
		c.act("pause n%d 60s", id)
	case "stall":
		c.act("disk n%d %s", id, stallTime)
	case "unstall":
		c.act("disk n%d 0s", id)
	case "wake":
		c.act("wake n%d", id)
	default:
		c.t.Fatalf("unknown action %q", verb)
	}
}

func (c *simulation) Cut(left, right []consensus.NodeID) {
	for _, a := range left {
		for _, b := range right {
			c.act("cut n%d > n%d", a, b)
			c.act("cut n%d > n%d", b, a)
		}
	}
}

func (c *simulation) Heal() { c.act("heal all") }

func (c *simulation) request(id consensus.NodeID, verb string, args ...string) string {
	c.act("request c%d via n%d: %s %s", c.client, id, verb, strings.Join(args, " "))
	return c.awaitReply()
}

func (c *simulation) retry() string {
	c.client--
	c.act("wake c%d", c.client)
	return c.awaitReply()
}

// awaitReply lets the client follow a redirect, where etcd would forward the request, but keeps it from trying again.
func (c *simulation) awaitReply() string {
	deadline, refused := c.world.Now()+requestTimeout, false
	for !refused && c.world.StepUntil(deadline) {
		_, events := c.world.Drain()
		for _, e := range events {
			if e.Kind == trace.Response {
				return c.world.Text(e.TextID())
			}
			refused = refused || e.Kind == trace.Refuse && e.LeaderHint() == consensus.None
		}
	}
	c.act("pause c%d 600s", c.client)
	c.client++
	c.world.RunUntil(deadline, 0)
	return replyFailed
}

func (c *simulation) change(leader consensus.NodeID, verb string, id consensus.NodeID) string {
	if strings.HasPrefix(verb, "add-") { // the node must exist, but stays down until it joins
		c.act("add n%d", id)
		c.act("crash n%d", id)
	}
	switch err := c.try("operator via n%d: %s n%d", leader, verb, id); {
	case err == nil:
		return replyOK
	case strings.Contains(err.Error(), replyBehind):
		return replyBehind
	default:
		return err.Error()
	}
}

func (c *simulation) inspect(id consensus.NodeID) state {
	node, up := c.world.Inspect(id)
	if !up {
		return state{failure: "exited"}
	}
	s := state{leads: node.Role == raft.Leader, term: int(node.Term)}
	for _, f := range node.Machine {
		s.keys = append(s.keys, f.Name+"="+f.Value)
	}
	return s
}
