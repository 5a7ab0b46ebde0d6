package judge

import (
	"cmp"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
)

type node = consensus.NodeID

const n1, n2, n3, n4, n5 node = 1, 2, 3, 4, 5

const (
	clientCount = 8
	keysMax     = 22 // the keys are the letters from e to z
	// hopTime is the longest time that a message takes, together with one write to a disk.
	hopTime = 15 * ms
	// withholdTime is the delay that is added to a withheld message whenever it is about to arrive.
	withholdTime = 4 * hopTime
	// fastPace is a value for the parameter Pace: 200 requests per second.
	fastPace = 200_000
)

// driver controls one run by acting on its events. When a step of a test case fails, the driver skips the remaining
// steps. So a test case is a plain list of steps.
type driver struct {
	*run
	setup       scenario.Setup // a test case can change it before it calls start
	variant     int            // see choose
	rand        consensus.Rand
	writtenKeys []string
	missReason  string // why the test case has stopped before it reached its situation
	doubtReason string // why a test case that ran to its end may have missed its situation
	err         error
	// isWithheld selects messages that must not arrive yet, or is nil. Once it stops selecting a message, that message
	// arrives within withholdTime.
	isWithheld func(trace.Flight) bool
}

// newDriver returns a driver whose clients wait for a minute before they ask again.
// So each request goes where the test case sends it.
func (j *Judge) newDriver(variant int, seed uint64) *driver {
	d := &driver{run: &run{judge: j}, setup: j.setup, variant: variant, rand: consensus.Rand(consensus.Mix(seed))}
	d.setup.Seed, d.setup.Clients = seed, clientCount
	d.setup.Parameters[scenario.Jitter] = 0
	d.setup.Parameters[scenario.Patience] = int64(scenario.PatienceMax)
	return d
}

// choose returns a number below n, which it takes from the variant. So the variants of a test case cover all
// combinations of its choices.
func (d *driver) choose(n int) int {
	choice := d.variant % n
	d.variant /= n
	return choice
}

// chooseClusterSize returns 3 or 5, depending on the variant.
func (d *driver) chooseClusterSize() int { return 3 + 2*d.choose(2) }

// chooseDelay returns a long delay for a message, or one that is short enough for an RPC, depending on the variant.
// A call in a 6.5840 lab gives up after 2.3 s and never sees a later reply, but a slow engine needs the long delay to
// get into the situation that is tested.
func (d *driver) chooseDelay(long consensus.Duration) consensus.Duration {
	const rpcDelayMax = 2 * consensus.Second
	if d.choose(2) == 1 {
		return min(long, rpcDelayMax)
	}
	return long
}

func (d *driver) start(nodeCount int) {
	d.setup.Nodes = nodeCount
	if r, err := d.judge.newRun(scenario.Script{Setup: d.setup}); err != nil {
		d.err = err
	} else {
		d.run = r
	}
	d.wait(ms)
}

// startWithLeader starts the cluster with N1 as its leader. All nodes have the same log.
func (d *driver) startWithLeader(nodeCount int) {
	d.start(nodeCount)
	d.elect(n1)
	d.wait(2 * hopTime)
}

// isStopped reports whether the steps of the test case are skipped.
func (d *driver) isStopped() bool { return d.err != nil || d.missReason != "" || d.isOver() }

// require ends the test case unless a step has succeeded. why is the phrase for the report.
func (d *driver) require(succeeded bool, why string) {
	if !succeeded && d.missReason == "" {
		d.missReason = why
	}
}

// waitUntil waits until done returns true, and reports whether that happened in time.
func (d *driver) waitUntil(timeout consensus.Duration, done func() bool) bool {
	end := min(d.now()+max(timeout, 0), scenario.RunMax)
	for d.isWithheld != nil && !d.isStopped() && d.now() < end {
		next := min(d.now()+ms, end) // No new message arrives that soon.
		for _, f := range d.state.Messages {
			if f.Due <= next && d.isWithheld(f) {
				_ = d.world.Act(scenario.Action{Kind: scenario.Hold, Message: f.ID, Value: int64(withholdTime)})
			}
		}
		if d.advance(next, done) {
			return true
		}
	}
	return !d.isStopped() && d.advance(end, done)
}

func (d *driver) wait(span consensus.Duration) { d.waitUntil(span, nil) }

// act does an action. It ignores an impossible one, such as the expiry of a timer that is not running.
func (d *driver) act(a scenario.Action) {
	if d.judge.PausesOnly && a.Kind == scenario.Crash {
		a.Kind, a.Value = scenario.Pause, int64(60*consensus.Second)
	} else if d.judge.PausesOnly && a.Kind == scenario.Restart {
		a.Kind = scenario.Wake
	}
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

// expireTimers lets the election timers of nodes expire. An engine that counts ticks gets ticks until it sends or writes.
func (d *driver) expireTimers(nodes ...node) {
	// An early timeout would break a lease. At the beginning, no node has a lease.
	if !d.judge.allowsEarlyTimeouts && d.now() > ms {
		return
	}
	isSendOrWrite := func(e trace.Event) bool { return e.Kind == trace.Send || e.Kind == trace.Write }
	for _, n := range nodes {
		for range ticksMax {
			firstNewEvent := len(d.events)
			d.act(scenario.Action{Kind: scenario.Timeout, Node: n})
			if !d.judge.countsTicks || slices.ContainsFunc(d.events[firstNewEvent:], isSendOrWrite) {
				break
			}
		}
	}
}

func (d *driver) allNodes() []node { return consensus.FirstNodes(d.setup.Nodes).Members() }

// connectOnly lets these nodes reach each other. It isolates each of the other nodes.
func (d *driver) connectOnly(nodes ...node) {
	groups := []consensus.NodeSet{consensus.SetOf(nodes...)}
	for _, n := range d.allNodes() {
		if !groups[0].Has(n) {
			groups = append(groups, consensus.SetOf(n))
		}
	}
	d.act(scenario.Action{Kind: scenario.Partition, Groups: groups})
}

func (d *driver) cut(from, to node) { d.act(scenario.Action{Kind: scenario.Cut, Node: from, Peer: to}) }
func (d *driver) heal()             { d.act(scenario.Action{Kind: scenario.Heal}) }

// setParameter sets a parameter of a link, of a node (to is None), or everywhere (both are None).
func (d *driver) setParameter(parameter scenario.Parameter, from, to node, value int64) {
	d.act(scenario.Action{Kind: scenario.SetParameter, Parameter: parameter, Node: from, Peer: to, Value: value})
}

func (d *driver) setGlobalParameter(parameter scenario.Parameter, value int64) {
	d.setParameter(parameter, consensus.None, consensus.None, value)
}

// delayNextMessage delays the next message from one node to another, so that later ones overtake it.
func (d *driver) delayNextMessage(from, to node, span consensus.Duration) (arrival consensus.Time) {
	d.waitForSend(from, to)
	if d.isStopped() {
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
func (d *driver) waitForEvent(timeout consensus.Duration, isWanted func(trace.Event) bool) bool {
	seen := len(d.events)
	return d.waitUntil(timeout, func() bool {
		newEvents := d.events[seen:]
		seen = len(d.events)
		return slices.ContainsFunc(newEvents, isWanted)
	})
}

// waitForSend waits until a node sends a message to another one.
func (d *driver) waitForSend(from, to node) {
	sent := d.waitForEvent(3*d.judge.electionTime, func(e trace.Event) bool {
		return e.Kind == trace.Send && e.Node == from && e.Peer == to
	})
	d.require(sent, phrase.Format("{1} sent no message to {2}", from.String(), to.String()))
}

// isLeader reports whether a node leads, and no node that it reaches has a later term.
func (d *driver) isLeader(n node) bool {
	return d.leaders.Has(n) && !slices.ContainsFunc(d.state.Nodes, func(other trace.Node) bool {
		return other.Up && !d.state.Partitioned(n, other.ID) && d.terms[other.ID] > d.terms[n]
	})
}

// Numbers of attempts for campaign.
const (
	quickAttempts = 3
	electAttempts = 30
)

// campaign lets the timer of a node expire until it leads, and reports whether it does. It returns as soon as the node leads.
// The first attempts are quick, because the node may only be some terms behind. Later attempts wait longer, because voters
// may ignore candidates for a while after they have heard from a leader.
func (d *driver) campaign(n node, attempts int) bool {
	isLeader := func() bool { return d.isLeader(n) }
	for attempt := range attempts {
		if d.isStopped() || d.isLeader(n) {
			break
		}
		if !d.leaders.Has(n) {
			d.expireTimers(n)
		}
		waitTime := 3 * hopTime
		if attempt >= quickAttempts {
			waitTime = max(5*hopTime, d.judge.electionTime/8)
		}
		hasWon := d.waitUntil(waitTime, isLeader)
		if !hasWon && !d.isStopped() && d.isNewCandidate(n) { // With PreVote, the election itself has only just begun.
			d.waitUntil(2*hopTime, isLeader)
		}
	}
	return !d.isStopped() && d.isLeader(n)
}

// isNewCandidate reports whether a node is known to be a candidate whose votes cannot have arrived yet.
func (d *driver) isNewCandidate(n node) bool {
	if !d.judge.reportsRole {
		return false
	}
	role := d.judge.protocol.Roles[d.state.Node(n).Role]
	return role.CollectsVotes && !role.IsPreVote && d.now()-d.lastTermChange(n) < 2*hopTime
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
		d.connectOnly(append(voters, n)...)
	}
	d.require(d.campaign(n, electAttempts), phrase.Format("{1} did not become the leader when the test needed it to", n.String()))
}

// sendCommand gives a command to an idle client, and returns that client, or None if there is none. via is the
// node that the client asks first. With None, the client chooses.
func (d *driver) sendCommand(via node, command string) node {
	if d.isStopped() {
		return consensus.None
	}
	idleIndex := slices.IndexFunc(d.state.Clients, func(c trace.ClientState) bool {
		return !c.HasRequest && !c.Pause.IsSet()
	})
	if idleIndex < 0 {
		return consensus.None
	}
	client := consensus.Client(idleIndex + 1)
	d.act(scenario.Action{Kind: scenario.Request, Node: client, Peer: via, Text: command})
	return client
}

// isClientIdle reports whether a client waits for no response.
func (d *driver) isClientIdle(client node) bool {
	return client == consensus.None || !d.state.Client(client).HasRequest
}

// submitWrite asks a node to write a new key, and waits until the request has arrived.
func (d *driver) submitWrite(via node) (client node) {
	key := string(rune('e' + len(d.writtenKeys)%keysMax)) // The built-in load has the keys before these.
	d.writtenKeys = append(d.writtenKeys, key)
	client = d.sendCommand(via, "set "+key+" "+strconv.Itoa(len(d.writtenKeys)))
	d.waitForEvent(2*hopTime, func(e trace.Event) bool { return e.Kind == trace.Deliver && e.Peer == client })
	return client
}

// lastKey returns the key of the last write.
func (d *driver) lastKey() string { return d.writtenKeys[len(d.writtenKeys)-1] }

func (d *driver) awaitResponse(client node) {
	isAnswered := d.waitUntil(3*d.judge.electionTime, func() bool { return d.isClientIdle(client) })
	d.require(isAnswered, phrase.Format("a request got no response when the test needed one"))
}

// writeAndWait writes a new key, and waits for the response.
func (d *driver) writeAndWait(via node) { d.awaitResponse(d.submitWrite(via)) }

// writeUntil keeps a client writing until done returns true, and reports whether that happened in time.
func (d *driver) writeUntil(timeout consensus.Duration, done func() bool) bool {
	for end := d.now() + timeout; !d.isStopped() && d.now() < end; {
		client := d.sendCommand(consensus.None, "set a 0")
		isDoneOrAnswered := func() bool { return done() || client != consensus.None && d.isClientIdle(client) }
		if d.waitUntil(end-d.now(), isDoneOrAnswered) && done() {
			return true
		}
	}
	return false
}

// shortenPatience makes clients try another node after one election time without a response. It affects only new requests.
func (d *driver) shortenPatience() {
	patience := trace.SettingChange{Setting: uint8(scenario.Patience), Value: int64(d.judge.electionTime)}
	if !d.isStopped() && !slices.Contains(d.state.Parameters, patience) {
		d.setGlobalParameter(scenario.Patience, patience.Value)
	}
}

// electionsBeforeProbe is the number of election times for which a test case waits before it probes the cluster.
const electionsBeforeProbe = 10

// expectProgress waits until the cluster responds to a request, or has a leader if the engine cannot handle requests yet.
// If the cluster has stalled, the run has a bug.
func (d *driver) expectProgress() {
	hasLeader := func() bool { return d.leaders.Len() > 0 }
	if d.judge.respondsToRequests {
		d.expectResponse()
	} else if !d.waitUntil(electionsBeforeProbe*d.judge.electionTime, hasLeader) && !d.isStopped() && d.judge.reportsRole {
		d.waitUntil(d.checkRecovery(), hasLeader)
	}
}

// expectResponse sends requests until one is answered. If the cluster has stalled, the run has a bug.
func (d *driver) expectResponse() {
	d.shortenPatience()
	responsesBefore := d.responseCount
	isAnswered := func() bool { return d.responseCount > responsesBefore }
	if !d.writeUntil(electionsBeforeProbe*d.judge.electionTime, isAnswered) && !d.isStopped() {
		d.writeUntil(d.checkRecovery(), isAnswered)
	}
}

// leader returns the node that leads the latest term, or N1 if none leads.
func (d *driver) leader() node {
	leader := n1
	for _, n := range d.leaders.Members() {
		if !d.leaders.Has(leader) || d.terms[n] > d.terms[leader] {
			leader = n
		}
	}
	return leader
}

// readAllKeys reads each key that was written, so that a lost write shows as a wrong response.
func (d *driver) readAllKeys() {
	d.expectProgress()
	for _, key := range d.writtenKeys[:min(len(d.writtenKeys), keysMax)] {
		client := d.sendCommand(d.leader(), "get "+key)
		if !d.waitUntil(3*d.judge.electionTime, func() bool { return d.isClientIdle(client) }) {
			d.checkRecovery()
		}
	}
}

// finish ends all disturbances, also after a test case that has missed its situation. Then the cluster must work, and
// have all writes.
func (d *driver) finish() {
	if d.err != nil {
		return
	}
	missReason := d.missReason
	d.missReason = "" // Otherwise the following steps would be skipped.
	d.endDisturbances()
	d.readAllKeys()
	d.checkResponses()
	d.bug = cmp.Or(d.bug, d.probeBug)
	d.missReason = cmp.Or(missReason, d.doubtReason)
	d.require(!d.isOver(), phrase.Format("the run had too many events"))
}

// endDisturbances heals the network, restarts all nodes, and resets the parameters of the network and the disks.
func (d *driver) endDisturbances() {
	d.heal()
	d.restart(d.allNodes()...)
	for _, change := range slices.Clone(d.state.Parameters) {
		parameter := scenario.Parameter(change.Setting)
		if parameter != scenario.Pace && parameter != scenario.Patience && change.Value != d.setup.Parameters[parameter] {
			d.setParameter(parameter, change.From, change.To, d.setup.Parameters[parameter])
		}
	}
}

// snapshotRequests is the number of requests within which an engine must make a snapshot. Otherwise the judge skips
// the test of snapshots.
const snapshotRequests = 300

// watchForSnapshot returns a condition for waitUntil: the node has taken or installed a snapshot since this call. For an
// engine that reports no log, a disk that shrinks by more than a quarter counts as a snapshot.
func (d *driver) watchForSnapshot(n node) func() bool {
	const shrinkMarginBytes = 32 // A tiny disk can shrink without a snapshot.
	d.nodesWithSnapshot.Remove(n)
	largestSize := 0
	return func() bool {
		size := len(d.world.Disk(n))
		largestSize = max(largestSize, size)
		return d.nodesWithSnapshot.Has(n) || !d.judge.reportsLog && size < largestSize*3/4-shrinkMarginBytes
	}
}

// loadUntilSnapshot lets all clients send requests until a node has a new snapshot, and reports whether it has.
func (d *driver) loadUntilSnapshot(n node) bool {
	d.setGlobalParameter(scenario.Pace, fastPace)
	hasSnapshot := d.watchForSnapshot(n)
	responsesBefore := d.responseCount
	d.waitUntil(100*min(d.judge.electionTime, electionTimeMin), func() bool {
		return hasSnapshot() || d.responseCount > responsesBefore+snapshotRequests
	})
	d.setGlobalParameter(scenario.Pace, 0)
	return hasSnapshot()
}

// waitForSnapshotMessage waits until a snapshot, or its first chunk, is in flight from N1 to N2, and returns that message.
// It assumes that an established leader sends nothing else that differs in kind from its heartbeats.
func (d *driver) waitForSnapshotMessage() (message trace.Flight) {
	isSent := d.waitUntil(3*d.judge.electionTime, func() bool {
		return slices.ContainsFunc(d.state.Messages, func(f trace.Flight) bool {
			message = f
			return f.From == n1 && f.To == n2 && f.Kind != d.judge.heartbeatKind && f.Flags&consensus.FlagReply == 0
		})
	})
	d.require(isSent, phrase.Format("a follower got no snapshot when the test needed one"))
	return message
}
