package paxos

import (
	"slices"
	"strconv"
	"testing"

	"parley/consensus"
)

const (
	withLease      = "leader-lease=1"
	withLeaseReads = "lease-reads=1"
	withReadIndex  = "read-index=1"
	withSnapshots  = "snapshot-every=1"
	withFencing    = "fencing=1"
)

// writeAmong lets a leader get commands of C1 chosen among some nodes. Their numbers go from first to last.
func (h *hand) writeAmong(first, last uint32, leader consensus.NodeID, others ...consensus.NodeID) {
	h.t.Helper()
	for seq := first; seq <= last; seq++ {
		h.request(leader, 1, seq, "command "+strconv.Itoa(int(seq)))
		h.runAmong(append(others, leader)...)
	}
}

// heartbeat lets a leader send heartbeats, and delivers what follows among some nodes.
func (h *hand) heartbeat(leader consensus.NodeID, others ...consensus.NodeID) {
	h.t.Helper()
	h.expire(leader, HeartbeatTimer)
	h.runAmong(append(others, leader)...)
}

// campaign lets a node's election timer expire without moving the clock, and delivers what follows among some nodes.
func (h *hand) campaign(id consensus.NodeID, others ...consensus.NodeID) {
	h.t.Helper()
	h.timers[id][ElectionTimer] = 0
	h.expire(id, ElectionTimer)
	h.runAmong(append(others, id)...)
}

func (h *hand) wantRole(id consensus.NodeID, role uint8) {
	h.t.Helper()
	if got := h.state(id).Role; got != role {
		h.t.Fatalf("%v is a %s, want a %s", id, multiRoles[got].Name, multiRoles[role].Name)
	}
}

// lastResult returns the result in the latest response to a client, or "".
func (h *hand) lastResult(client int) string {
	for _, r := range slices.Backward(h.replies) {
		if r.Client == consensus.Client(client) {
			return string(r.Result)
		}
	}
	return ""
}

// missedTheWrite reports whether C1's write was acknowledged, and C2 then read an empty journal.
func missedTheWrite(h *hand) bool { return h.lastResult(1) == "1" && h.lastResult(2) == "0" }

var mechanismCourses = []course{
	{
		// N1 acknowledges a write. N3 learns of it in phase 1, but only its heartbeats get through.
		alg: MultiPaxos(), rule: "read-after-recovery", nodes: 3, options: []string{withReadIndex}, broken: missedTheWrite,
		run: func(h *hand) {
			h.lead(1)
			h.writeAmong(1, 1, 1, 2)
			h.leadWith(3, 2)
			h.request(3, 2, 1, readCommand)
			h.exchange(3, KindHeartbeat, KindHeartbeatReply, 2)
			h.runAmong(2, 3)
			if h.lastResult(2) == "" {
				h.t.Error("the read was never served")
			}
		},
	},
	{
		// N2 grants N1 a lease, restarts, and is asked by N3, which has not heard from N1.
		alg: MultiPaxos(), rule: "lease-after-restart", nodes: 3, options: []string{withLease, withLeaseReads}, broken: missedTheWrite,
		run: func(h *hand) {
			h.campaign(1, 2)
			h.crash(2)
			h.start(2)
			h.campaign(3, 2)
			h.writeAmong(1, 1, 3, 2)
			h.request(1, 2, 1, readCommand)
		},
	},
	{
		// N2's reply arrives after its grant has ended.
		alg: MultiPaxos(), rule: "lease-from-request", nodes: 3, options: []string{withLease, withLeaseReads}, broken: missedTheWrite,
		run: func(h *hand) {
			h.campaign(1, 2)
			h.expire(1, HeartbeatTimer)
			h.deliver(1, 2, KindHeartbeat)
			late, _ := h.find(2, 1, KindHeartbeatReply)
			h.now += 150 * ms
			h.campaign(3, 2)
			h.writeAmong(1, 1, 3, 2)
			h.put(late)
			h.request(1, 2, 1, readCommand)
		},
	},
	{
		// N3 has missed slot 1, and hears only from N1, which has compacted it.
		alg: MultiPaxos(), rule: "report-compacted", nodes: 3, options: []string{withSnapshots},
		run: func(h *hand) {
			h.lead(1)
			h.writeAmong(1, 1, 1, 2)
			h.campaign(3, 1)
			h.request(3, 2, 1, "y")
			h.runAmong(1, 3)
		},
	},
	{
		// N3 promises a higher ballot while N1's snapshot is on its way.
		alg: MultiPaxos(), rule: "snapshot-keeps-promise", nodes: 3, options: []string{withSnapshots},
		run: func(h *hand) {
			h.lead(1)
			h.writeAmong(1, 1, 1, 2)
			h.expire(1, HeartbeatTimer)
			h.deliver(1, 3, KindHeartbeat)
			h.deliver(3, 1, KindAsk)
			h.expire(2, ElectionTimer)
			h.deliver(2, 3, KindPrepare)
			h.deliver(1, 3, KindSnapshot)
		},
	},
}

func TestLive5_2_AcceptorsRefuseOtherProposersDuringALease(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, withLease)
	h.campaign(1, 2)
	h.heartbeat(1, 2)
	h.campaign(2, 3)
	h.wantFired(2, ruleLease, leaseWaits)
	h.campaign(3, 1, 2)
	h.wantRole(1, Leader)
	h.wantRole(3, Proposer)

	// N3's promise of its own ballot would depose a leader without a lease.
	h.heartbeat(1, 2, 3)
	h.wantFired(1, ruleLease, leaseOutbids)
	h.wantRole(1, Leader)
	if got := h.state(3).Leader; got != 1 {
		t.Errorf("N3 follows %v", got)
	}

	h.now += 150*ms - 1
	h.campaign(3, 2)
	h.wantRole(3, Acceptor)
	h.now++
	if h.engines[1].(*multi).lease.IsValid(h.now - 2*ms) {
		t.Error("the leader's lease leaves no room for clock drift")
	}
	h.campaign(3, 2)
	h.wantRole(3, Leader)
}

func TestSettingAClockBackNeitherEndsNorProlongsAGrant(t *testing.T) {
	for _, jump := range []consensus.Duration{1, 40 * ms, 3600 * consensus.Second} {
		h := newHand(t, MultiPaxos(), 3, withLease)
		h.campaign(1, 2)
		h.heartbeat(1, 2)
		start := h.now - jump
		for _, elapsed := range []consensus.Duration{0, 150*ms - 1, 150 * ms} {
			h.now = start + elapsed
			if _, answered := h.respond(prepareMsg(3, 2, b(2, 3), 1)); answered != (elapsed == 150*ms) {
				t.Errorf("%v after its clock was set back by %v, N2 answers a rival: %t", elapsed, jump, answered)
			}
		}
	}
}

// A grant names its holder on the disk, even if the acceptor has missed the holder's phase 1.
func TestARestartedAcceptorKnowsWhoMayHoldItsLease(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, withLease)
	h.campaign(1, 2)
	h.heartbeat(1, 3)
	h.crash(3)
	h.start(3)
	if _, answered := h.respond(prepareMsg(2, 3, b(2, 2), 1)); answered {
		t.Error("N3 answers N2")
	}
	h.wantResponse(prepareMsg(1, 3, b(3, 1), 1), KindPromise, b(3, 1))
}

func TestALeaderThatCannotRenewItsLeaseLetsTheOthersGo(t *testing.T) {
	h := newHand(t, MultiPaxos(), 5, withLease)
	h.lead(1)
	for range 20 {
		h.heartbeat(1, 2, 3)
	}
	h.wantRole(1, Leader)
	h.expire(1, LeaseTimer)
	h.wantFired(1, ruleLease, leaseOver)
	for range 8 {
		h.heartbeat(1, 2)
	}
	h.wantFired(1, ruleCheckQuorum, onlyOutcome)
	h.now += 150 * ms
	h.campaign(3, 2, 4)
	h.wantRole(3, Leader)
}

func TestAReelectedLeaderGetsAFullTimeoutToGainItsLease(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, withLease)
	for range 2 {
		h.leadWith(1, 2)
		for range 7 {
			h.heartbeat(1) // nobody replies
			h.wantRole(1, Leader)
		}
		h.heartbeat(1)
		h.wantRole(1, Acceptor)
	}
}

func TestAnAcceptorRedirectsAReadInsteadOfConfirmingIt(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, withReadIndex)
	h.lead(1)
	h.request(2, 1, 1, readCommand)
	h.wantReply(1, consensus.StatusNotLeader, "")
}

func TestOnlyAClientsLatestReadIsAnswered(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, withReadIndex)
	h.lead(1)
	for _, seq := range []uint32{1, 3, 2} {
		h.request(1, 1, seq, readCommand)
	}
	h.run()
	if len(h.replies) != 1 || h.replies[0].Seq != 3 {
		t.Errorf("the responses are %+v, want one for read 3", h.replies)
	}
}

func TestAReadWaitsForAPhase2QuorumOfLaterHeartbeats(t *testing.T) {
	h := newHand(t, MultiPaxos(), 5, withReadIndex, "phase1-quorum=2", "phase2-quorum=4")
	h.lead(1)
	h.writeAmong(1, 1, 1, 2, 3, 4)
	h.request(1, 3, 1, readCommand)
	h.deliver(1, 5, KindHeartbeat)
	h.drop(func(m consensus.Message) bool { return m.Kind == KindHeartbeat })
	h.request(1, 2, 1, readCommand)
	h.deliver(5, 1, KindHeartbeatReply) // too old for C2's read
	h.exchange(1, KindHeartbeat, KindHeartbeatReply, 2, 3)
	if h.lastResult(3) != "1" || h.lastResult(2) != "" {
		t.Fatalf("the responses are %v", h.replies)
	}
	h.drop(nil)
	h.heartbeat(1, 4) // a regular heartbeat repeats the question
	h.wantReply(2, consensus.StatusDone, "1")
	if n := len(h.state(1).Entries); n != 1 {
		t.Errorf("the log has %d slots", n)
	}

	h.campaign(2, 3)
	h.request(1, 2, 2, readCommand)
	h.runAmong(1, 3)
	h.wantReply(2, consensus.StatusNotLeader, "")
}

func TestAReadThatReplacesAnotherWaitsForItsOwnRound(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, withReadIndex)
	h.lead(1)
	h.request(1, 2, 1, readCommand)
	h.deliver(1, 2, KindHeartbeat)
	late, _ := h.find(2, 1, KindHeartbeatReply)
	h.campaign(3, 2)
	h.writeAmong(1, 1, 3, 2)
	h.wantReply(1, consensus.StatusDone, "1")
	h.request(1, 2, 2, readCommand)
	h.put(late)
	if missedTheWrite(h) {
		t.Error("the deposed leader served a stale read")
	}
}

func TestLeaseReadsAndLocalReadsSendNothing(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, withLease, withLeaseReads)
	h.lead(1)
	h.writeAmong(1, 1, 1, 2)
	h.request(1, 2, 1, readCommand)
	h.wantReply(2, consensus.StatusDone, "1")

	h.configure("election-timeout-min=100000000") // the grants that the lease rests on may now be shorter
	h.request(1, 3, 1, readCommand)
	h.wantFired(1, ruleReadIndex, readConfirming)

	h.configure("local-reads=1")
	h.request(3, 2, 2, readCommand)
	h.wantReply(2, consensus.StatusDone, "0")
}

// No write will come to fill the gap.
func TestAGapBeforeAChosenSlotDoesNotBlockReads(t *testing.T) {
	for _, option := range []string{withReadIndex, withFencing} {
		h := prepareHand(t, MultiPaxos(), 3, option)
		h.ref.asked(consensus.Request{Client: x.Client, Seq: x.Seq, Command: x.Command})
		h.disks[2] = Disk{Promised: b(1, 1), Slots: []Slot{{}, {Accepted: withBallot(x, b(1, 1)), Chosen: true}}}.Encode()
		h.start(2)
		h.start(3)
		h.lead(3)
		h.request(3, 2, 1, readCommand)
		h.run()
		h.wantReply(2, consensus.StatusDone, "1")
	}
}

func TestLive5_5_ANodeThatIsFarBehindGetsASnapshot(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, withSnapshots, "snapshot-piece=16")
	h.lead(1)
	h.writeAmong(1, 10, 1, 2)
	h.expire(1, HeartbeatTimer)
	h.deliver(1, 3, KindHeartbeat)

	// The leader compacts its log after each chunk, and every third chunk is lost.
	seq := uint32(10)
	for h.count(3, ruleInstall, installDone) == 0 {
		if seq++; seq > 40 {
			t.Fatal("the transfer does not end")
		}
		h.deliver(3, 1, KindAsk)
		chunk, _ := h.find(1, 3, KindSnapshot)
		h.request(1, 1, seq, "x")
		h.phase2(1, 2, 3)
		if seq%3 == 0 {
			h.expire(1, HeartbeatTimer)
			h.deliver(1, 3, KindHeartbeat)
			continue
		}
		h.put(chunk)
		h.put(chunk)
	}
	h.heartbeat(1, 2, 3)
	h.crash(3)
	h.start(3)
	if got := machineOf(h.engines[3]).commands; len(got) != int(seq) || h.count(3, ruleInstall, installDone) != 1 {
		t.Errorf("N3 has %d of %d commands, after %d snapshots", len(got), seq, h.count(3, ruleInstall, installDone))
	}

	h.campaign(3, 2)
	h.request(3, 1, seq, "x") // a retry: the sessions are part of the snapshot
	h.wantFired(3, ruleExecuteOnce, onceRemembered)
}

func TestANewLeaderThatIsFarBehindServesClients(t *testing.T) {
	const n = AheadMax + 2*learnValuesMax
	for _, options := range [][]string{nil, {"snapshot-every=100"}} {
		h := newHand(t, MultiPaxos(), 3, options...)
		h.lead(1)
		h.writeAmong(1, n, 1, 2)
		h.heartbeat(1, 2)
		h.leadWith(3, 2)
		h.request(3, 2, 1, "y")
		h.phase2(3, 2) // chosen before N3 has caught up
		h.heartbeat(3, 2)
		h.wantReply(2, consensus.StatusDone, strconv.Itoa(n+1))
	}
}

func TestASnapshotBeyondItsOwnProposalsDeposesALeader(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, withSnapshots)
	h.lead(1)
	h.request(1, 2, 1, "lost")
	h.drop(nil)
	h.campaign(2, 3)
	h.writeAmong(1, 1, 2, 3)
	h.put(consensus.Message{From: 1, To: 2, Kind: KindAsk, Data: appendAsk(nil, 1, 1, 0)})
	h.deliver(2, 1, KindSnapshot)
	h.wantRole(1, Acceptor)
	if _, isRunning := h.timers[1][ElectionTimer]; !isRunning {
		t.Error("N1 has no election timer, so it would not notice if N2 failed")
	}
}

func TestClonesDoNotShareAPartialSnapshot(t *testing.T) {
	receive := func(e consensus.Engine, offset uint32, data string) {
		c := chunk{slot: 5, size: 3, offset: offset, data: []byte(data)}
		msg := consensus.Message{From: 2, To: 1, Kind: KindSnapshot, Data: appendChunk(nil, 5, c)}
		e.Step(&consensus.Input{Kind: consensus.InputMessage, Message: msg}, new(consensus.Effects))
	}
	original := newHand(t, MultiPaxos(), 3).engines[1]
	receive(original, 0, "a")
	clone := original.Clone()
	receive(original, 1, "b")
	receive(clone, 1, "c")
	if got := string(original.(*multi).incomingSnapshot.Data); got != "ab" {
		t.Errorf("the original has received %q, want ab", got)
	}
}

func TestAnInvalidSnapshotChangesNothing(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3)
	h.put(consensus.Message{From: 2, To: 1, Kind: KindSnapshot, Data: appendChunk(nil, 5, chunk{slot: 5, size: 1, data: []byte{9}})})
	h.wantFired(1, ruleMalformed, onlyOutcome)
	h.crash(3)
	h.disks[3] = Disk{Promised: b(2, 2), Snapshot: Snapshot{5, []byte{9}}}.Encode()
	h.start(3)
	h.wantFired(3, ruleRestart, restartDamaged)
	if h.state(1).Commit != 0 || h.state(3).Commit != 0 || h.state(3).Term != b(2, 2) {
		t.Errorf("N1 has %+v, and N3 has %+v", h.state(1), h.state(3))
	}
}

// N1 alone accepts two writes. N2 leads, and a read finds nothing. Then N3 leads with N1's promise.
func TestAFenceKeepsAMissedWriteFromComingBack(t *testing.T) {
	for _, c := range []struct {
		options []string
		want    string
	}{
		{nil, "1"},
		{[]string{withReadIndex}, "2"},
		{[]string{withFencing}, "0"},
		{[]string{withFencing, withReadIndex, withSnapshots}, "0"},
	} {
		h := newHand(t, MultiPaxos(), 3, c.options...)
		h.lead(1)
		h.request(1, 1, 1, "first")
		h.request(1, 3, 1, "ghost")
		h.drop(nil)
		h.campaign(2, 3)
		h.request(2, 2, 1, readCommand)
		h.runAmong(2, 3)
		h.wantReply(2, consensus.StatusDone, "0")
		h.crash(3)
		h.start(3)
		h.campaign(3, 1)
		h.request(3, 2, 2, readCommand)
		h.runAmong(1, 3)
		if got := h.lastResult(2); got != c.want {
			t.Errorf("%v: the second read sees %q writes, want %s", c.options, got, c.want)
		}
	}
}

// A leader serves reads once it learns that its fence is chosen, even if its successor got it chosen.
func TestAFenceHoldsIfALaterLeaderGetsItChosen(t *testing.T) {
	h := newHand(t, MultiPaxos(), 5, withFencing, "announce=1")
	h.lead(1)
	h.request(1, 1, 1, "first")
	h.request(1, 3, 1, "ghost")
	h.drop(nil)
	h.leadWith(2, 3, 4)
	h.deliver(2, 3, KindAccept)
	h.drop(nil)
	h.leadWith(3, 4, 5)
	h.exchange(3, KindAccept, KindAccepted, 4, 5)
	h.wantChosen(2, "-", 3)
	h.drop(nil) // including N3's own fence
	h.leadWith(4, 1, 5)
	h.runAmong(1, 4, 5)
	h.wantChosen(3, "-", 4)
}

// A fence that went up early could cancel a chosen value.
func TestAFenceWaitsUntilEarlierSlotsAreChosen(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, withFencing)
	h.lead(1)
	h.writeAmong(1, 1, 1, 2)
	h.leadWith(3, 2)
	h.request(3, 2, 1, "y")
	h.wantFired(3, ruleFence, fenceHolds)
	if h.count(3, ruleFence, fenceProposed) > 0 {
		t.Fatal("the fence is up while slot 2 is open")
	}
	h.runAmong(2, 3)
	for slot, want := range []string{"-", "command 1", "-", "y"} {
		h.wantChosen(slot+1, want, 3)
	}
}
