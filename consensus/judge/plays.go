package judge

import (
	"slices"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// Elections. These plays also work for an engine that answers no request yet.

// calm leaves the cluster alone. Its leader must stay.
func calm(d *driver) {
	d.start(3)
	d.wait(2 * electionsMax * d.judge.timeout)
}

// succession crashes or isolates the leader twice. The engine's own timers must bring a new one.
func succession(d *driver) {
	d.setup.Dials[scenario.Jitter] = d.judge.setup.Dials[scenario.Jitter]
	d.start(3 + 2*d.choose(2))
	crashes := d.choose(2) == 0
	for range 2 {
		d.expectProgress()
		if leader := d.leader(); crashes {
			d.crash(leader)
			d.expectProgress()
			d.restart(leader)
		} else {
			d.act(scenario.Action{Kind: scenario.Partition, Groups: []consensus.NodeSet{consensus.SetOf(leader)}})
			d.expectProgress()
			d.wait(2 * d.judge.timeout)
			d.heal()
		}
	}
}

// splitVote lets all nodes stand for election at the same moment.
func splitVote(d *driver) {
	d.start(3 + 2*d.choose(2))
	d.expire(d.all()...)
}

// rivals lets N1 and then N3 ask N2 for its vote in the same term. In between, N2 restarts or hears from N1.
func rivals(d *driver) {
	const hearsFromLeader, restarts = 1, 2
	between := d.choose(3)
	if d.choose(2) == 0 || !d.judge.answersRequests {
		d.start(3)
	} else { // N1 gets an entry that N2 lacks. So N2 rejects its first message, and the log of N3 stays good enough.
		d.startWithLeader(3)
		d.connect(2, 3)
		d.submit(1)
		d.wait(ms)
		d.reboot(1)
	}
	d.elect(1, 2)
	if between == hearsFromLeader {
		d.waitForSend(2, 1)
	}
	d.connect(2, 3)
	if between == restarts {
		d.reboot(2)
	}
	d.contest(3, []node{2, 3}, 1, []node{1, 2})
}

// contest lets a node stand for election while an old leader may still lead. Then both get a write, each with its voters.
func (d *driver) contest(n node, voters []node, old node, oldVoters []node) {
	d.connect(voters...)
	d.campaign(n, 3)
	if d.judge.answersRequests {
		d.submit(n)
		d.wait(4 * hop)
		d.connect(oldVoters...)
		d.submit(old)
		d.wait(4 * hop)
	}
}

// doubledVote gives N1 the vote of N2 twice. That is not a majority of five.
func doubledVote(d *driver) {
	d.start(5)
	d.connect(1, 2)
	d.setDial(scenario.Copies, 2, 1, scenario.Million)
	d.campaign(1, 1)
	d.contest(3, []node{3, 4, 5}, 1, []node{1, 2})
}

// lateVote lets the vote of N2 arrive when N1 stands for the next term.
func lateVote(d *driver) {
	d.start(3)
	d.connect(1, 2)
	d.expire(1)
	arrival := d.delayNext(2, 1, 3*hop)
	d.cut(1, 2)
	d.expire(1)
	d.wait(arrival + ms - d.now())
	d.heal()
	d.contest(3, []node{2, 3}, 1, []node{1, 2})
}

// Replication.

// firstRequests has no faults. Clients ask all nodes at once.
func firstRequests(d *driver) {
	if d.start(3 + 2*d.choose(2)); d.isStopped() {
		return
	}
	d.expectAnswer()
	for _, n := range d.all() {
		d.submit(n)
	}
	d.wait(d.judge.timeout)
}

// catchUp lets N3 miss some writes. Then the cluster needs it, because N1 or N2 is down.
func catchUp(d *driver) {
	d.startWithLeader(3)
	d.crash(3)
	for range 4 {
		d.write(1)
	}
	d.restart(3)
	d.crash(node(1 + d.choose(2)))
	d.readBack()
}

// staleCandidate lets N3 stand for election although it lacks a committed entry.
func staleCandidate(d *driver) {
	d.startWithLeader(3)
	d.connect(1, 2)
	d.write(1)
	d.failOver(3, 2, 3)
}

// longCandidate lets N1 stand for election although it lacks a committed entry. Its log is the longest.
func longCandidate(d *driver) {
	d.startWithLeader(3)
	d.connect(2, 3)
	for range 3 {
		d.submit(1)
	}
	d.elect(2)
	d.write(2)
	d.reboot(1)
	d.failOver(1, 1, 3)
}

// failOver connects a majority without the leader, and lets one of its nodes try first. All writes must still be there.
func (d *driver) failOver(first node, majority ...node) {
	d.connect(majority...)
	d.campaign(first, 3)
	d.readBack()
}

// lateEntries lets a message of the leader reach N2 after later ones. N2 must keep the entries that it has acknowledged.
func lateEntries(d *driver) {
	d.startWithLeader(3)
	d.connect(1, 2)
	if d.choose(2) == 0 { // Otherwise the late message is a heartbeat.
		d.submit(1)
	}
	arrival := d.delayNext(1, 2, d.judge.timeout+hop)
	d.write(1)
	d.wait(arrival + ms - d.now())
	d.failOver(2, 2, 3)
}

// lateReply lets a reply of N2 arrive after the leader has appended a newer entry, which N2 never gets.
func lateReply(d *driver) {
	d.startWithLeader(3)
	d.connect(1, 2)
	if d.choose(2) == 0 { // Otherwise the reply is to a heartbeat.
		d.submit(1)
	}
	arrival := d.delayNext(2, 1, 3*hop)
	d.cut(1, 2)
	d.submit(1)
	d.wait(arrival + hop - d.now())
	d.heal()
	d.failOver(2, 2, 3)
}

// replyOfOldTerm lets a reply of N2 arrive when N1 leads again, with other entries at the same indexes.
func replyOfOldTerm(d *driver) {
	d.startWithLeader(5)
	d.connect(1, 2)
	d.setDial(scenario.Latency, 2, 1, int64(4*d.judge.timeout))
	arrival := d.now() + 4*d.judge.timeout
	for range 4 {
		d.submit(1)
	}
	d.wait(4 * hop)
	last := d.now() + 4*d.judge.timeout
	d.crash(2) // Its replies stay on their way as long as no partition separates it from N1.
	d.act(scenario.Action{Kind: scenario.Partition, Groups: []consensus.NodeSet{consensus.SetOf(1, 2)}})
	d.elect(3)
	d.heal()
	d.write(3)
	d.wait(6 * hop)
	d.reboot(3)
	d.elect(1)
	d.wait(arrival - 2*hop - d.now())
	d.connect(1, 2, 3)
	d.submit(1)
	d.wait(last + hop - d.now())
	d.setDial(scenario.Latency, 2, 1, d.setup.Dials[scenario.Latency])
	d.restart(2)
	d.failOver(4, 2, 4, 5)
}

// Persistence.

// powerCut crashes all nodes at once. All of them come back, or all but the leader.
func powerCut(d *driver) {
	d.startWithLeader(3)
	d.write(1)
	d.write(1)
	d.crash(1, 2, 3)
	d.restart(d.all()[d.choose(2):]...)
	d.readBack()
}

// forgetfulFollower restarts N2 as soon as a write is answered that only N1 and N2 have. Its disk may be slow.
func forgetfulFollower(d *driver) {
	d.startWithLeader(3)
	d.connect(1, 2)
	d.setDial(scenario.DiskTime, 2, 0, int64(d.choose(2))*int64(4*hop))
	d.write(1)
	d.reboot(2)
	d.setDial(scenario.DiskTime, 2, 0, d.setup.Dials[scenario.DiskTime])
	d.failOver(3, 2, 3)
}

// tornWrite crashes N2 while it writes, so that a part of the bytes stays. What it writes after them must survive the next crash.
func tornWrite(d *driver) {
	d.setup.Dials[scenario.TornTail] = scenario.Million
	d.startWithLeader(3)
	d.write(1)
	d.connect(1, 2)
	d.submit(1)
	d.require(d.waitUntil(d.judge.timeout, func() bool { return d.state.Node(2).Writing }), phrase.Format("a follower wrote nothing to its disk"))
	d.reboot(2)
	d.write(1)
	d.reboot(2)
	d.failOver(3, 2, 3)
}

// Partitions.

// leaderInMinority leaves the leader with one of four followers. Both sides get writes.
func leaderInMinority(d *driver) {
	d.startWithLeader(5)
	d.write(1)
	d.act(scenario.Action{Kind: scenario.Partition, Groups: []consensus.NodeSet{consensus.SetOf(1, 2)}})
	d.submit(1)
	d.wait(4 * hop)
	if d.choose(2) == 0 { // Otherwise the timers of the engine choose the leader.
		d.elect(3)
	}
	d.expectProgress()
	d.write(d.leader())
	d.readBack()
}

// oldLeaderReturns lets N3 hear from an old leader that has not heard of the new one.
func oldLeaderReturns(d *driver) {
	d.startWithLeader(3)
	d.elect(2, 3)
	d.write(2)
	if d.choose(2) == 0 { // Otherwise N1 learns of the new term at once.
		d.cut(3, 1)
	}
	d.connect(1, 3)
	d.submit(1)
	d.wait(6 * hop)
	d.heal()
	d.failOver(3, 1, 3)
}

// oneWay lets the leader only send, or only receive.
func oneWay(d *driver) {
	d.startWithLeader(3)
	deaf := d.choose(2) == 0
	for _, n := range []node{2, 3} {
		if deaf {
			d.cut(n, 1)
		} else {
			d.cut(1, n)
		}
	}
	d.submit(1)
	d.wait(2 * d.judge.timeout)
	d.submit(2)
	d.wait(d.judge.timeout)
}

// The figures of the paper.

// figure7 gives N3 followers with all kinds of logs. N5 lacks entries, N2 has extra ones, and N1 both. N3 meets them
// when it is elected, or after it has committed more. In the end only the repaired logs are left.
func figure7(d *driver) {
	d.startWithLeader(5)
	d.write(1)
	d.wait(4 * hop)
	d.connect(2, 3, 4)
	for range 3 {
		d.submit(1)
	}
	d.elect(2)
	d.write(2)
	d.wait(hop)
	d.connect(3, 4, 5)
	d.submit(2)
	d.submit(2)
	d.elect(3)
	d.compareWithFigure(func() bool { return d.logsConflict(1, 3) && d.state.Node(2).Last() > d.state.Node(4).Last() })
	for range 3 * d.choose(2) {
		d.write(3)
	}
	if d.choose(2) == 0 { // Otherwise they still take themselves for leaders.
		d.reboot(1, 2)
	}
	d.heal()
	d.wait(d.judge.timeout)
	d.expectProgress()
	d.crash(3, 4)
	d.readBack()
}

// figure8 follows Figure 8 of the paper. An entry of N1 reaches a majority only in a later term. N5 has another entry at
// that index, from a term in between.
//
// Many leaders begin their term with an entry, and send it together with the old ones. Then the old ones arrive alone only if a
// message is full. So in some variants N3 is far behind, and N1 has many old entries.
func figure8(d *driver) {
	variant := d.choose(6)
	behind, old := max(0, variant-3)*45, 1 // how many entries N3 lacks, and how many old entries N1 has
	if behind > 0 {
		d.setup.Clients, old = 28, 20
	}
	d.startWithLeader(5)
	if behind > 0 {
		d.crash(3)
		d.setDial(scenario.Pace, 0, 0, fastPace)
		d.waitUntil(10*d.judge.timeout, func() bool { return d.answered >= behind-8 })
		d.setDial(scenario.Pace, 0, 0, 0)
		d.wait(d.judge.timeout / 2)
	}
	d.wait(2 * hop)
	d.connect(1, 2) // (a)
	if d.isStopped() {
		return
	}
	index := d.state.Node(1).Last() + 1
	for range old - 1 {
		d.ask(1, "set a 0")
	}
	d.submit(1)
	d.waitForSend(1, 2)
	d.wait(hop * consensus.Duration(1+old/2))
	d.restart(3)
	entry := d.state.Node(1).At(index)
	d.crash(1)
	d.elect(5, 3, 4) // (b)
	d.connect(1, 2, 3)
	d.submit(5)
	d.wait(ms)
	d.crash(5)
	d.restart(1)
	d.elect(1) // (c)
	if d.judge.notesLog {
		d.waitUntil(3*d.judge.timeout, func() bool { return sameRequest(d.state.Node(3).At(index), entry) })
	} else {
		for range 1 + variant {
			d.waitForSend(3, 1)
		}
	}
	d.crash(3) // before it gets more
	d.wait(2 * hop)
	reached := !d.isStopped() && d.logsConflict(1, 5) && sameRequest(d.state.Node(3).At(index), entry)
	d.crash(1)
	d.restart(3, 5)
	d.failOver(5, 3, 4, 5) // (d), or (e) if N3 has an entry of the last term of N1
	d.compareWithFigure(func() bool { return reached })
}

func sameRequest(a, b trace.Cell) bool {
	return a.Set && b.Set && a.Client == b.Client && a.Seq == b.Seq
}

// logsConflict reports whether two nodes have different entries at some index.
func (d *driver) logsConflict(a, b node) bool {
	other, index := d.state.Node(b), consensus.Index(0)
	return slices.ContainsFunc(d.state.Node(a).Log, func(c trace.Cell) bool {
		index++
		return c.Set && other.At(index).Set && c.Term != other.At(index).Term
	})
}

// compareWithFigure notes a doubt unless the logs are those of the figure. The play continues in any case.
func (d *driver) compareWithFigure(asInFigure func() bool) {
	switch {
	case d.isStopped():
	case !d.judge.notesLog:
		d.doubt = phrase.Format("the engine notes no log, so nobody can see whether the logs were those of the figure")
	case !asInFigure():
		d.doubt = phrase.Format("the logs did not become those of the figure")
	}
}

// Snapshots.

// forceSnapshot sends requests until N1 has replaced the current entries by a snapshot.
func (d *driver) forceSnapshot() {
	for range 2 { // The first snapshot may end before the entries that matter.
		d.require(!d.isStopped() && d.loadUntilSnapshot(1), phrase.Format("the leader made no snapshot when the trial needed it"))
	}
	d.wait(4 * hop)
}

// farBehind lets N3 miss entries that the leader no longer has. The transfer is undisturbed, interrupted, or has copies
// and late messages. Then N3 restarts, and is the only node with the last write.
func farBehind(d *driver) {
	const interrupted, unreliable = 1, 2
	disturbance := d.choose(3)
	if disturbance == unreliable {
		d.setup.Dials[scenario.Copies], d.setup.Dials[scenario.Reorder] = scenario.Million/3, scenario.Million
		d.setup.Dials[scenario.Jitter] = int64(hop)
	}
	d.startWithLeader(3)
	d.crash(3)
	d.write(1)
	d.forceSnapshot()
	d.restart(3)
	if disturbance == interrupted {
		d.waitUntil(d.judge.timeout, func() bool { return d.state.Node(3).Writing })
		d.reboot(3)
	}
	d.crash(2)
	d.expectProgress()
	d.write(d.leader())
	d.crash(1, 3)
	d.restart(2, 3)
	d.readBack()
}

// repeatAfterSnapshot repeats a request that is only in snapshots by now.
func repeatAfterSnapshot(d *driver) {
	d.startWithLeader(3)
	client := d.loseAnswer()
	d.act(scenario.Action{Kind: scenario.Pause, Node: client, Value: int64(60 * consensus.Second)})
	d.forceSnapshot()
	d.reboot(1, 2, 3)
	d.heal()
	d.expectProgress()
	d.act(scenario.Action{Kind: scenario.Wake, Node: client})
	d.awaitRepeated(client)
}

// Linearizable answers.

// staleRead asks a deposed leader, or a follower that is cut off, for a write that it has missed.
func staleRead(d *driver) {
	d.startWithLeader(3)
	d.write(1)
	leader, stale := node(1), node(3)
	if d.choose(2) == 0 {
		leader, stale = 2, 1
		d.elect(2, 3)
	} else {
		d.connect(1, 2)
	}
	d.write(leader)
	d.ask(stale, "get "+d.lastKey())
	d.wait(6 * hop)
}

// readAtNewLeader asks a new leader for a write before that leader has learned that the write is committed.
func readAtNewLeader(d *driver) {
	d.startWithLeader(3)
	d.connect(1, 2)
	client := d.submit(1)
	d.waitForSend(2, 1)
	d.cut(1, 2)
	d.await(client)
	d.elect(2, 3)
	d.ask(2, "get "+d.lastKey())
	d.wait(6 * hop)
}

// loseAnswer lets N1 carry out a command that fails if it is done twice. The answer is lost.
func (d *driver) loseAnswer() (client node) {
	d.write(1)
	d.shortenPatience()
	client = d.ask(1, "delete "+d.lastKey())
	d.cut(1, client)
	d.waitForSend(1, client)
	d.wait(hop)
	return client
}

// awaitRepeated waits until a client that repeats its request gets an answer or gives up.
func (d *driver) awaitRepeated(client node) {
	d.waitUntil(scenario.AttemptsMax*d.judge.timeout, func() bool { return d.isFree(client) })
}

// repeatedRequest lets a client ask again: the same leader, the next one, or a cluster that has restarted.
func repeatedRequest(d *driver) {
	d.startWithLeader(3)
	client := d.loseAnswer()
	d.heal()
	switch d.choose(3) {
	case 1:
		d.crash(1)
	case 2:
		d.reboot(1, 2, 3)
	}
	d.awaitRepeated(client)
}

// replacedRequest lets clients wait at a leader whose entries the next leader replaces. In one variant the old leader
// stays a follower, and in the other it is elected again.
func replacedRequest(d *driver) {
	d.startWithLeader(3)
	d.connect(2, 3)
	d.submit(1)
	d.submit(1)
	d.elect(2)
	d.write(2)
	if d.choose(2) == 0 {
		d.write(2)
		d.heal()
		d.wait(d.judge.timeout)
		return
	}
	d.heal()
	d.wait(d.judge.timeout)
	d.elect(1, 3)
	d.write(1)
}
