package judge

import (
	"cmp"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

type node = consensus.NodeID

const (
	clients = 8
	keysMax = 22 // the keys are the letters from e to z
	// hop is the longest time that a message takes, together with one write to a disk.
	hop = 15 * ms
	// fastPace is a value for the dial Pace: 200 requests per second.
	fastPace = 200_000
)

// driver makes a run, and acts on what it sees. When a step of its play fails, it skips the other steps. So a play is a
// plain list of steps.
type driver struct {
	*run
	setup   scenario.Setup // a play can change it before it calls start
	variant int            // see choose
	rand    consensus.Rand
	keys    []string // the keys that were written
	missed  string   // why the play has stopped before its situation
	doubt   string   // why a play that ran to its end may have missed its situation
	err     error
}

// newDriver returns a driver whose clients wait for a minute before they ask again. So each request goes where the play sends it.
func (j *Judge) newDriver(variant int, seed uint64) *driver {
	d := &driver{run: &run{judge: j}, setup: j.setup, variant: variant, rand: consensus.Rand(consensus.Mix(seed))}
	d.setup.Seed, d.setup.Clients = seed, clients
	d.setup.Dials[scenario.Jitter], d.setup.Dials[scenario.Patience] = 0, int64(scenario.PatienceMax)
	return d
}

// choose returns a number below n. The variants of a play go through all combinations of its choices.
func (d *driver) choose(n int) int {
	choice := d.variant % n
	d.variant /= n
	return choice
}

// start starts the cluster.
func (d *driver) start(nodes int) {
	d.setup.Nodes = nodes
	if r, err := d.judge.newRun(scenario.Script{Setup: d.setup}); err != nil {
		d.err = err
	} else {
		d.run = r
	}
	d.wait(ms)
}

// startWithLeader starts the cluster with N1 as its leader. All nodes have the same log.
func (d *driver) startWithLeader(nodes int) {
	d.start(nodes)
	d.elect(1)
	d.wait(2 * hop)
}

// isStopped reports whether the steps of the play are skipped.
func (d *driver) isStopped() bool { return d.err != nil || d.missed != "" || d.isOver() }

// require ends the play unless a step has succeeded. why is the phrase for the report.
func (d *driver) require(succeeded bool, why string) {
	if !succeeded && d.missed == "" {
		d.missed = why
	}
}

// waitUntil waits until done returns true, and reports whether that happened in time.
func (d *driver) waitUntil(limit consensus.Duration, done func() bool) bool {
	return !d.isStopped() && d.advance(min(d.world.Now()+max(limit, 0), scenario.RunMax), done)
}

func (d *driver) wait(span consensus.Duration) { d.waitUntil(span, nil) }

// act does an action, if it is possible. A timer that does not run cannot expire, for example.
func (d *driver) act(a scenario.Action) {
	if !d.isStopped() {
		_ = d.world.Act(a)
		d.wait(0)
	}
}

func (d *driver) actOnEach(kind scenario.ActionKind, nodes []node) {
	for _, n := range nodes {
		d.act(scenario.Action{Kind: kind, Node: n})
	}
}

func (d *driver) crash(nodes ...node)   { d.actOnEach(scenario.Crash, nodes) }
func (d *driver) restart(nodes ...node) { d.actOnEach(scenario.Restart, nodes) }

// reboot crashes nodes and restarts them at once.
func (d *driver) reboot(nodes ...node) {
	d.crash(nodes...)
	d.restart(nodes...)
	d.wait(ms)
}

// ticksMax is the number of ticks after which the election timeout of an engine must be over.
const ticksMax = 50

// expire lets the election timers of nodes expire. An engine that counts ticks gets ticks until it sends or writes.
func (d *driver) expire(nodes ...node) {
	if !d.judge.allowsEarlyTimeouts && d.now() > ms { // An early timeout would break a lease. At the beginning, no node has one.
		return
	}
	for _, n := range nodes {
		for range ticksMax {
			before := len(d.events)
			d.act(scenario.Action{Kind: scenario.Timeout, Node: n})
			if !d.judge.countsTicks || slices.ContainsFunc(d.events[before:], func(e trace.Event) bool { return e.Kind == trace.Send || e.Kind == trace.Write }) {
				break
			}
		}
	}
}

func (d *driver) all() []node { return consensus.FirstNodes(d.setup.Nodes).Members() }

// connect lets these nodes reach each other. Each of the others is alone.
func (d *driver) connect(nodes ...node) {
	groups := []consensus.NodeSet{consensus.SetOf(nodes...)}
	for _, n := range d.all() {
		if !groups[0].Has(n) {
			groups = append(groups, consensus.SetOf(n))
		}
	}
	d.act(scenario.Action{Kind: scenario.Partition, Groups: groups})
}

func (d *driver) cut(from, to node) { d.act(scenario.Action{Kind: scenario.Cut, Node: from, Peer: to}) }
func (d *driver) heal()             { d.act(scenario.Action{Kind: scenario.Heal}) }

// setDial sets a dial of a link, of a node (to is None), or everywhere (both are None).
func (d *driver) setDial(dial scenario.Dial, from, to node, value int64) {
	d.act(scenario.Action{Kind: scenario.Turn, Dial: dial, Node: from, Peer: to, Value: value})
}

// delayNext delays the next message from one node to another. Later ones overtake it. It returns the time of arrival.
func (d *driver) delayNext(from, to node, span consensus.Duration) (arrival consensus.Time) {
	if d.waitForSend(from, to); d.isStopped() {
		return 0
	}
	for _, f := range slices.Backward(d.state.Messages) {
		if f.From == from && f.To == to {
			d.act(scenario.Action{Kind: scenario.Hold, Message: f.ID, Value: int64(span)})
			return f.Due + span
		}
	}
	return 0
}

func (d *driver) now() consensus.Time {
	if d.err != nil {
		return 0
	}
	return d.world.Now()
}

// waitForEvent waits for an event, and reports whether it came in time.
func (d *driver) waitForEvent(limit consensus.Duration, wanted func(trace.Event) bool) bool {
	seen := len(d.events)
	return d.waitUntil(limit, func() bool {
		news := d.events[seen:]
		seen = len(d.events)
		return slices.ContainsFunc(news, wanted)
	})
}

// waitForSend waits until a node sends a message to another one.
func (d *driver) waitForSend(from, to node) {
	sent := d.waitForEvent(3*d.judge.timeout, func(e trace.Event) bool { return e.Kind == trace.Send && e.Node == from && e.Peer == to })
	d.require(sent, phrase.Format("{1} sent no message to {2}", from.String(), to.String()))
}

// isLeader reports whether a node leads, and no node that it reaches has a later term.
func (d *driver) isLeader(n node) bool {
	return d.leads.Has(n) && !slices.ContainsFunc(d.state.Nodes, func(other trace.Node) bool {
		return other.Up && !d.state.Partitioned(n, other.ID) && d.terms[other.ID] > d.terms[n]
	})
}

// campaign lets the timer of a node expire until it leads, and reports whether it does. It returns as soon as the node leads.
// The first attempts are quick, because the node may only be some terms behind. Later attempts wait longer, because voters
// may ignore candidates for a while after they have heard from a leader.
func (d *driver) campaign(n node, attempts int) bool {
	for attempt := range attempts {
		if d.isStopped() || d.isLeader(n) {
			break
		}
		if !d.leads.Has(n) {
			d.expire(n)
		}
		patience := 3 * hop
		if attempt >= 3 {
			patience = max(5*hop, d.judge.timeout/8)
		}
		if !d.waitUntil(patience, func() bool { return d.isLeader(n) }) && d.judge.notesRole && !d.isStopped() {
			// With PreVote, the election itself has only just begun.
			if role := d.judge.protocol.Roles[d.state.Node(n).Role]; role.Seeks && !role.Polls && d.now()-d.lastTermChange(n) < 2*hop {
				d.waitUntil(2*hop, func() bool { return d.isLeader(n) })
			}
		}
	}
	return !d.isStopped() && d.isLeader(n)
}

// lastTermChange returns when a node last changed its term.
func (d *driver) lastTermChange(n node) consensus.Time {
	for _, e := range slices.Backward(d.events) {
		if e.Kind == trace.Term && e.Node == n {
			return e.T
		}
	}
	return 0
}

// elect makes a node the leader. If voters are given, it first connects the node to them only.
func (d *driver) elect(n node, voters ...node) {
	if len(voters) > 0 {
		d.connect(append(voters, n)...)
	}
	d.require(d.campaign(n, 30), phrase.Format("{1} did not become the leader when the trial needed it", n.String()))
}

// ask gives a command to a client that is free, and returns that client. It asks the node via first, unless that is None.
func (d *driver) ask(via node, command string) node {
	if d.isStopped() {
		return consensus.None
	}
	free := slices.IndexFunc(d.state.Clients, func(c trace.ClientState) bool { return !c.Busy && !c.Pause.Running() })
	if free < 0 {
		return consensus.None
	}
	client := consensus.Client(free + 1)
	d.act(scenario.Action{Kind: scenario.Request, Node: client, Peer: via, Text: command})
	return client
}

// isFree reports whether a client waits for no answer.
func (d *driver) isFree(client node) bool {
	return client == consensus.None || !d.state.Client(client).Busy
}

// submit asks a node to write a new key, and waits until the request has arrived.
func (d *driver) submit(via node) (client node) {
	key := string(rune('e' + len(d.keys)%keysMax)) // The built-in load has the keys before these.
	d.keys = append(d.keys, key)
	client = d.ask(via, "set "+key+" "+strconv.Itoa(len(d.keys)))
	d.waitForEvent(2*hop, func(e trace.Event) bool { return e.Kind == trace.Deliver && e.Peer == client })
	return client
}

// lastKey returns the key of the last write.
func (d *driver) lastKey() string { return d.keys[len(d.keys)-1] }

// await waits for the answer to a client.
func (d *driver) await(client node) {
	d.require(d.waitUntil(3*d.judge.timeout, func() bool { return d.isFree(client) }), phrase.Format("a request got no answer when the trial needed it"))
}

// write writes a new key, and waits for the answer.
func (d *driver) write(via node) { d.await(d.submit(via)) }

// askUntil keeps a client writing until done returns true, and reports whether that happened in time.
func (d *driver) askUntil(limit consensus.Duration, done func() bool) bool {
	for end := d.now() + limit; !d.isStopped() && d.now() < end; {
		client := d.ask(consensus.None, "set a 0")
		if d.waitUntil(end-d.now(), func() bool { return done() || client != consensus.None && d.isFree(client) }) && done() {
			return true
		}
	}
	return false
}

// shortenPatience lets the clients that ask from now on try another node after the time for an election.
func (d *driver) shortenPatience() {
	patience := trace.Turn{Which: uint8(scenario.Patience), Value: int64(d.judge.timeout)}
	if !d.isStopped() && !slices.Contains(d.state.Dials, patience) {
		d.setDial(scenario.Patience, 0, 0, patience.Value)
	}
}

// expectProgress waits until the cluster answers a request, or until it has a leader if the engine answers none yet. If that
// takes too long, the run has a fault.
func (d *driver) expectProgress() {
	if d.isStopped() {
		return
	}
	if !d.judge.answersRequests {
		d.waitUntil(2*d.stallLimit(), func() bool { return d.leads.Len() > 0 })
		return
	}
	d.expectAnswer()
}

// expectAnswer sends requests until one is answered. If that takes too long, the run has a fault.
func (d *driver) expectAnswer() {
	d.shortenPatience()
	before := d.answered
	d.askUntil(3*d.stallLimit(), func() bool { return d.answered > before })
}

// leader returns the node that leads the latest term, or N1 if none leads.
func (d *driver) leader() node {
	leader := node(1)
	for _, n := range d.leads.Members() {
		if !d.leads.Has(leader) || d.terms[n] > d.terms[leader] {
			leader = n
		}
	}
	return leader
}

// readBack reads each key that was written, so that a lost write shows as a wrong answer.
func (d *driver) readBack() {
	d.expectProgress()
	for _, key := range d.keys[:min(len(d.keys), keysMax)] {
		client := d.ask(d.leader(), "get "+key)
		d.waitUntil(3*d.judge.timeout, func() bool { return d.isFree(client) })
	}
}

// finish ends all faults, also after a play that has missed its situation. Then the cluster must work, and have all writes.
func (d *driver) finish() {
	if d.err != nil {
		return
	}
	missed := d.missed
	d.missed = ""
	d.heal()
	d.restart(d.all()...)
	for _, t := range slices.Clone(d.state.Dials) {
		if dial := scenario.Dial(t.Which); d.disturbs(t) && dial != scenario.Patience {
			d.setDial(dial, t.From, t.To, d.setup.Dials[dial])
		}
	}
	d.readBack()
	d.judgeAnswers()
	d.missed = cmp.Or(missed, d.doubt)
	d.require(!d.isOver(), phrase.Format("the run had too many events"))
}

// snapshotRequests is the number of requests in which an engine must make a snapshot, if the judge is to try them.
const snapshotRequests = 300

// loadUntilSnapshot lets all clients send requests until a node has a new snapshot, and reports whether it has. For an
// engine that notes no log, a disk that shrinks by more than a quarter counts as a snapshot.
func (d *driver) loadUntilSnapshot(n node) bool {
	d.setDial(scenario.Pace, 0, 0, fastPace)
	d.compacted.Remove(n)
	before, largest, made := d.answered, 0, false
	d.waitUntil(100*min(d.judge.timeout, timeoutMin), func() bool {
		size := len(d.world.Disk(n))
		largest = max(largest, size)
		made = d.compacted.Has(n) || !d.judge.notesLog && size < largest*3/4-32
		return made || d.answered > before+snapshotRequests
	})
	d.setDial(scenario.Pace, 0, 0, 0)
	return made
}
