package catalog_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
	"parley/internal/threshold"
	"parley/internal/tier"
)

// A recovery takes a few milliseconds, so a fault at a random time rarely hits one. This test aims its faults. It holds
// back a message, and at that moment disturbs the sender, the receiver or the leader. That starts another recovery, which
// is interrupted in turn. The message arrives much later, often just when its receiver expects another of that kind.
//
// Only the World's actions are used, so a failure prints a script; it needs the small thresholds. Engines that assume TCP
// restore the order of their messages themselves, with package stream.
func TestSampledInterruptWhatIsHalfDone(t *testing.T) {
	threshold.Shrink(t)
	runs := tier.Scaled(t, tier.Sample(10, 200), 2000)
	for _, a := range catalog.Algorithms() {
		t.Run(a.Protocol.Name, func(t *testing.T) {
			counts := &interruptionCounts{sent: map[messageClass]int64{}, deliveredLate: map[consensus.MessageKind]int{}}
			undecided := 0
			var events []trace.Event // reused
			for seed := range runs {
				c := startInterruptedCluster(t, a, uint64(seed), counts)
				c.events = events[:0]
				for range 20 {
					c.interrupt()
				}
				c.checkRecovery()
				if !c.checkResponses() {
					undecided++
				}
				events = c.events
			}
			for _, m := range a.Protocol.Messages {
				// The sample is too small to hold the rarest messages.
				if tier.Extended.Enabled() && m.Kind >= consensus.KindEngine && counts.deliveredLate[m.Kind] == 0 {
					t.Errorf("no %s was held and then delivered", m.Name)
				}
			}
			t.Logf("%d requests answered and %d abandoned; late messages by kind: %v", counts.answered, counts.abandoned, counts.deliveredLate)
			if undecided > runs/10 || counts.abandoned == 0 {
				t.Errorf("that proves little: %d of %d runs are undecided, and %d requests were abandoned", undecided, runs, counts.abandoned)
			}
		})
	}
}

// messageClass tells a refusal from a grant, and a heartbeat from a message with entries.
type messageClass struct {
	kind  consensus.MessageKind
	flags consensus.MessageFlags
}

// interruptionCounts covers all runs of an algorithm.
type interruptionCounts struct {
	rounds              int64
	sent                map[messageClass]int64
	deliveredLate       map[consensus.MessageKind]int
	answered, abandoned int
}

// interruptedCluster is a cluster with clients, in which messages are held back.
type interruptedCluster struct {
	cluster
	rand   consensus.Rand
	counts *interruptionCounts
	events []trace.Event // the whole trace

	// Each run draws from only a few disturbances, so that it often repeats one.
	disturbances []disturbance

	held     []trace.Event                          // the Send events of the messages that are held
	released map[uint32]bool                        // by send number
	bootedAt [consensus.NodesMax + 1]consensus.Time // by node

	busy        map[consensus.NodeID]bool // by client
	requestGap  consensus.Duration        // the longest time between two requests
	nextRequest consensus.Time

	clocks      map[consensus.NodeID]scenario.Action // the last change of each
	trustsClock bool                                 // no timer may fire early
}

const (
	interruptedClients = 4
	// failoverTime is enough for most changes of leader.
	failoverTime = 900 * consensus.Millisecond
	// roundTrip is the longest on the network of startCluster.
	roundTrip = 8 * consensus.Millisecond
)

func startInterruptedCluster(t *testing.T, a spec.Algorithm, seed uint64, counts *interruptionCounts) *interruptedCluster {
	c := &interruptedCluster{
		rand: consensus.Rand(seed), counts: counts,
		released: map[uint32]bool{}, busy: map[consensus.NodeID]bool{}, clocks: map[consensus.NodeID]scenario.Action{},
	}
	for range 2 + c.rand.Below(5) {
		c.disturbances = append(c.disturbances, disturbance(c.rand.Below(int64(disturbanceCount))))
	}
	p := a.Protocol
	setup := fmt.Sprintf("nodes %d\nclients %d\nseed %d\n", cmp.Or(p.UsualNodes(), pick(&c.rand, 3, 3, 5)), interruptedClients, seed)
	lines := map[string]bool{} // Variants may require the same option.
	for _, v := range variants(p) {
		if !c.oneIn(3) {
			continue
		}
		c.trustsClock = c.trustsClock || v.AssumesBoundedClockDrift
		for line := range strings.Lines(v.lines) {
			if !lines[line] {
				setup, lines[line] = setup+line, true
			}
		}
	}
	setup += optionLines(p, pick[int64](&c.rand, 0, 2, 5), "snapshot-every") + optionLines(p, 32, "snapshot-piece") +
		optionLines(p, pick[int64](&c.rand, 1, 2, 8), "max-entries", "window") + optionLines(p, c.rand.Below(2), p.Quorum.WaitOption)
	if c.oneIn(2) { // Some messages are rare or absent by default.
		setup += optionLines(p, 2, "votes", "copies")
		if p.OptionIndex("dfs.ha.log-roll.period") >= 0 {
			setup += "option dfs.ha.log-roll.period 1s\n"
		}
	}
	c.cluster = startCluster(t, a, setup)
	c.act("disk %s", pick(&c.rand, "0s", "1ms"))
	c.act("patience 100ms")
	for _, id := range c.nodes().Members() {
		c.changeDrift(id)
	}
	return c
}

func pick[T any](r *consensus.Rand, choices ...T) T { return choices[r.Below(int64(len(choices)))] }

func (c *interruptedCluster) oneIn(n int64) bool { return c.rand.Below(n) == 0 }

func (c *interruptedCluster) anyNode() consensus.NodeID { return pick(&c.rand, c.nodes().Members()...) }

// try performs an action unless it is impossible now, such as firing a timer that is not running.
func (c *interruptedCluster) try(a scenario.Action) bool { return c.Act(a) == nil }

// interrupt waits for a message, holds it, and disturbs the cluster. It leaves the recovery to the next call.
func (c *interruptedCluster) interrupt() {
	c.counts.rounds++
	c.requestGap, c.nextRequest = pick(&c.rand, 2*roundTrip, 10*roundTrip, failoverTime), c.Now()
	m, ok := c.advance(failoverTime, c.isTarget)
	if !ok {
		c.repair()
		c.isolate(c.leader())
		return
	}
	c.hold(m)
	if c.oneIn(2) {
		c.holdBroadcast(m)
	}
	if c.oneIn(2) { // The rest of a broadcast arrives, and may be answered.
		c.wait(consensus.Duration(c.rand.Below(int64(roundTrip))))
	}
	c.disturb(pick(&c.rand, m.Node, m.Peer))
	if len(c.held) > 0 && c.oneIn(3) {
		c.release(int(c.rand.Below(int64(len(c.held)))))
	}
}

// isTarget picks a message with a probability that is inverse to the frequency of its class. Otherwise nearly all would
// be heartbeats. Even the rarest usually pass, so that a recovery reaches its later steps.
func (c *interruptedCluster) isTarget(e *trace.Event) bool {
	if e.Kind != trace.Send || !e.Node.IsNode() || !e.Peer.IsNode() {
		return false
	}
	class := messageClass{consensus.MessageKind(e.Sub), e.Flags}
	c.counts.sent[class]++
	return c.oneIn(2 + c.counts.sent[class]*int64(len(c.counts.sent))/c.counts.rounds)
}

type disturbance int

const (
	isolateNode disturbance = iota
	isolateLeader
	isolateLeaders
	leaveBehind
	restartNode
	upsetClock
	abandonRequests
	transferLead
	restartAndIsolate
	endFaults
	disturbanceCount
)

// disturb causes one fault. The node is the sender or the receiver of the message that was just held.
func (c *interruptedCluster) disturb(id consensus.NodeID) {
	switch pick(&c.rand, c.disturbances...) {
	case isolateNode:
		c.isolate(id)
	case isolateLeader:
		c.isolate(c.leader())
	case isolateLeaders: // Each is left with entries of its own, and the first may come back.
		c.requestGap, c.nextRequest = 4*roundTrip, c.Now()
		c.isolate(c.leader())
		for range 1 + c.rand.Below(3) {
			c.advance(failoverTime, func(e *trace.Event) bool { return e.Kind == trace.Role && c.Protocol().Roles[e.Sub].IsLeader })
			c.wait(pick(&c.rand, 0, 0, roundTrip, 8*roundTrip))
			c.isolate(c.leader())
		}
	case leaveBehind: // It falls behind, and is then needed for a quorum.
		c.isolate(id)
		c.wait(failoverTime)
		c.isolate(c.leader())
	case restartNode:
		c.restart(id)
	case upsetClock:
		c.repair()
		c.changeDrift(id)
		if !c.trustsClock && !c.Protocol().HasFixedTiers() {
			c.try(scenario.Action{Kind: scenario.Timeout, Node: id})
		}
	case abandonRequests: // Clients give up, and send their next requests.
		c.isolate(id)
		c.act("patience 1ms")
		c.wait(15 * roundTrip)
		c.act("patience 100ms")
		c.repair()
	case transferLead:
		c.repair()
		c.operate(id)
	case restartAndIsolate: // Its next attempt finds another quorum.
		c.restart(id)
		c.isolate(c.anyNode())
	case endFaults:
		c.repair()
	}
}

// leader returns the leader, or any node if there is none.
func (c *interruptedCluster) leader() consensus.NodeID {
	return cmp.Or(c.leaderAmong(c.nodes()), c.anyNode())
}

// isolate replaces the partition with one that cuts a node off. In a larger cluster, another may go with it.
func (c *interruptedCluster) isolate(id consensus.NodeID) {
	minority := consensus.SetOf(id)
	if c.Setup().Nodes >= 5 {
		minority.Add(c.anyNode())
	}
	if err := c.Act(scenario.Action{Kind: scenario.Partition, Groups: []consensus.NodeSet{minority}}); err != nil {
		c.fatalf("%v", err)
	}
}

func (c *interruptedCluster) restart(id consensus.NodeID) {
	exit := scenario.Crash
	if c.Protocol().HandlesSignals() {
		exit = pick(&c.rand, scenario.Crash, scenario.Kill, scenario.Stop)
	}
	c.try(scenario.Action{Kind: exit, Node: id})
	c.try(scenario.Action{Kind: scenario.Restart, Node: id})
}

// repair ends the partition, and restarts the nodes that have exited.
func (c *interruptedCluster) repair() {
	c.try(scenario.Action{Kind: scenario.Heal})
	for _, id := range c.nodes().Members() {
		if !c.Up(id) {
			c.act("restart n%d", id)
		}
	}
}

// operate asks for a node to become the leader, if an operator can do that.
func (c *interruptedCluster) operate(id consensus.NodeID) {
	for _, o := range c.Protocol().Operations {
		if o.MakesLeader && !o.Unsafe {
			c.try(scenario.Action{Kind: scenario.Operate, Text: fmt.Sprintf("%s n%d", o.Name, id)})
		}
	}
}

// changeDrift makes a clock as fast or as slow as the algorithm allows. Only the first change makes it jump.
func (c *interruptedCluster) changeDrift(id consensus.NodeID) {
	p := c.Protocol()
	a := scenario.Action{At: c.Now(), Kind: scenario.SetClock, Node: id, Value: c.rand.Below(int64(failoverTime))}
	if last, ok := c.clocks[id]; ok {
		a.Value = last.Value + int64(a.At-last.At)*int64(last.Drift)/scenario.Million
	}
	if i := p.OptionIndexByPurpose(spec.PurposeMaxClockDrift); i >= 0 {
		a.Drift = pick[int32](&c.rand, -1, 1) * int32(p.Options[i].Default*scenario.Million/100)
	}
	if err := c.Act(a); err != nil {
		c.fatalf("%v", err)
	}
	c.clocks[id] = a
}

// hold delays the message of a Send event by a minute, if it is still in flight.
func (c *interruptedCluster) hold(m trace.Event) {
	if c.try(scenario.Action{Kind: scenario.Hold, Message: m.ID, Value: int64(60 * consensus.Second)}) {
		c.held = append(c.held, m)
	}
}

// holdBroadcast holds the messages that were sent together with m, except one. So only a minority takes the step.
func (c *interruptedCluster) holdBroadcast(m trace.Event) {
	var others []trace.Event
	for i := len(c.events) - 1; i >= 0 && c.events[i].T == m.T; i-- {
		if e := c.events[i]; e.Kind == trace.Send && e.Node == m.Node && e.Sub == m.Sub && e.ID != m.ID {
			others = append(others, e)
		}
	}
	for len(others) > 1 {
		i := int(c.rand.Below(int64(len(others))))
		c.hold(others[i])
		others = slices.Delete(others, i, i+1)
	}
}

// release sends held[i] on its way. A delay cannot be shortened, so a copy takes its place.
func (c *interruptedCluster) release(i int) {
	c.try(scenario.Action{Kind: scenario.Copy, Message: c.held[i].ID})
	c.try(scenario.Action{Kind: scenario.Drop, Message: c.held[i].ID})
	c.held = slices.Delete(c.held, i, i+1)
}

func (c *interruptedCluster) wait(d consensus.Duration) {
	c.advance(d, func(*trace.Event) bool { return false })
}

// advance runs the cluster and its clients until an event matches, and returns it. It returns false after the limit.
func (c *interruptedCluster) advance(limit consensus.Duration, matches func(*trace.Event) bool) (match trace.Event, found bool) {
	for end := c.Now() + limit; c.Now() < end && !found; {
		if c.Now() >= c.nextRequest {
			c.request()
		}
		until := min(end, c.nextRequest)
		if next, ok := c.NextStepTime(); ok {
			until = min(until, next)
		}
		first := len(c.events)
		c.events = append(c.events, c.run(until-c.Now())...)
		for i := first; i < len(c.events); i++ {
			e := &c.events[i]
			c.observe(e)
			if !found && e.T == c.Now() && matches(e) {
				match, found = *e, true
			}
		}
	}
	return match, found
}

func (c *interruptedCluster) observe(e *trace.Event) {
	switch e.Kind {
	case trace.Send:
		// A held message is most easily mistaken for a newer one of its kind, so it overtakes that one.
		isOlder := func(m trace.Event) bool {
			return m.Sub == e.Sub && m.Peer == e.Peer && (m.Term != e.Term || c.bootedAt[m.Peer] >= m.T || e.T > m.T+failoverTime/2)
		}
		if i := slices.IndexFunc(c.held, isOlder); i >= 0 && c.oneIn(2) {
			c.try(scenario.Action{Kind: scenario.Hold, Message: e.ID, Value: int64(roundTrip)})
			c.release(i)
		}
	case trace.Boot:
		c.bootedAt[e.Node] = e.T
	case trace.Duplicate:
		c.released[e.ID] = true
	case trace.Deliver:
		if c.released[e.ID] {
			c.counts.deliveredLate[consensus.MessageKind(e.Sub)]++
		}
	case trace.Response:
		c.busy[e.Node] = false
		c.counts.answered++
	case trace.GiveUp:
		c.busy[e.Node] = false
		c.counts.abandoned++
	}
}

// request gives a command to a random client, unless it is busy. It may go to a deposed leader. No value is written twice.
func (c *interruptedCluster) request() {
	c.nextRequest = c.Now() + 1 + consensus.Duration(c.rand.Below(int64(c.requestGap)))
	client := consensus.Client(1 + int(c.rand.Below(interruptedClients)))
	if c.busy[client] {
		return
	}
	c.busy[client] = true
	key := pick(&c.rand, "x", "y")
	command := pick(&c.rand, "get "+key, fmt.Sprintf("set %s %d", key, c.ActionsDone()))
	via := pick(&c.rand, c.Protocol().NodesWith(spec.Serves, c.Setup().Nodes, nil).Members()...)
	if err := c.Act(scenario.Action{Kind: scenario.Request, Node: client, Peer: via, Text: command}); err != nil {
		c.fatalf("%v", err)
	}
}

// checkRecovery ends the faults, and checks that clients are served again.
func (c *interruptedCluster) checkRecovery() {
	c.repair()
	for len(c.held) > 0 {
		c.release(0)
	}
	c.act("patience 500ms")
	c.requestGap = 10 * roundTrip
	for range 3 * interruptedClients {
		if _, ok := c.advance(20*failoverTime, func(e *trace.Event) bool { return e.Kind == trace.Response }); !ok {
			c.fatalf("the cluster does not recover")
		}
	}
}

// checkResponses checks that clients saw only the anomalies that the algorithm permits, and reports whether it could tell.
func (c *interruptedCluster) checkResponses() (isDecided bool) {
	if slices.ContainsFunc(c.Protocol().Relaxations, func(r spec.Relaxation) bool {
		return r.When == spec.Always && r.Permits&spec.NotLinearizable != 0
	}) {
		return true // It promises no order, and explaining its many anomalies would take most of the test's time.
	}
	verdict := tracetest.CheckLinearizability(c.events, c.Protocol(), c.MachineType(), c.Text, c.Setup())
	for _, a := range verdict.Anomalies {
		if !a.IsAllowed {
			c.fatalf("%+v", a)
		}
	}
	return verdict.UnknownReason == ""
}
