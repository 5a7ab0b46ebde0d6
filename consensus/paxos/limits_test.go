package paxos

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/internal/threshold"
)

// Each test goes just beyond a limit at which a node drops something, and checks what the others make of that.

// shrinkLimits lets short runs reach the limits, until the test ends. The option window must be at most 2.
func shrinkLimits(t *testing.T) {
	threshold.Shrink(t)
	aheadMax = 2
	t.Cleanup(func() { aheadMax = AheadMax })
}

func TestNoWindowReachesTooFarAhead(t *testing.T) {
	for _, alg := range algorithms {
		if window := alg.Protocol.Options[alg.Protocol.OptionIndex("window")]; window.Max > AheadMax {
			t.Errorf("%s: a proposer with %d open slots cannot learn all of them", alg.Protocol.Name, window.Max)
		}
	}
}

func TestAChosenVoteTooFarAheadToStoreIsAdopted(t *testing.T) {
	shrinkLimits(t)
	for lag := range uint32(8) {
		h := newHand(t, MultiPaxos(), 5, "window=2")
		h.lead(1)
		h.writeAmong(1, lag, 1, 2, 3)
		h.heartbeat(1, 2, 3)
		h.leadWith(4, 1, 2)
		h.request(4, 2, 1, "red")
		h.phase2(4, 1, 2) // chosen before N4 has caught up
		h.drop(nil)
		h.leadWith(5, 4, 3) // only N4 reports red, and its promise arrives first
		h.request(5, 3, 1, "blue")
		h.heartbeat(5, 2, 3)
		for range 3 {
			h.heartbeat(5, 2, 3, 4)
		}
		h.wantChosen(int(lag)+1, "red", 4, 5)
	}
}

// longValues returns a disk whose slots have commands of the largest size.
func (h *hand) longValues(count int, areChosen bool) []byte {
	d := Disk{Promised: b(1, 1)}
	for i := range count {
		e := consensus.Entry{Term: d.Promised, Client: consensus.Client(1), Seq: uint32(i + 1), Command: []byte(strings.Repeat("x", consensus.CommandMax))}
		h.wants(e)
		d.Slots = append(d.Slots, Slot{Accepted: e, Chosen: areChosen})
	}
	return d.Encode()
}

func TestAPromiseTooLongForAMessageIsNotCounted(t *testing.T) {
	h := prepareHand(t, MultiPaxos(), 3)
	h.disks[1] = h.longValues(consensus.MessageMax/consensus.CommandMax, false)
	h.start(1)
	h.start(2)
	h.campaign(2, 1)
	h.wantFired(1, rulePromise, promiseWithVotes)
	h.wantRole(2, Proposer)
}

func TestChosenValuesThatAPromiseLeavesOutAreNotOverwritten(t *testing.T) {
	const count = max(learnValuesMax, learnBytesMax/consensus.CommandMax) + 1
	h := prepareHand(t, MultiPaxos(), 3)
	h.disks[1] = h.longValues(count, true)
	h.start(1)
	h.start(2)
	h.leadWith(2, 1)
	h.request(2, 2, 1, "next")
	h.run()
	h.wantChosen(count+1, "next", 2)
	h.wantReply(2, consensus.StatusDone, fmt.Sprint(count+1))
}

func TestNothingIsProposedAfterTheLastSlot(t *testing.T) {
	h := prepareHand(t, MultiPaxos(), 1)
	disk := Disk{Snapshot: Snapshot{SlotMax - 1, new(consensus.Sessions).Save(nil)}}
	h.disks[1] = disk.Encode()
	h.start(1)
	h.lead(1)
	h.request(1, 1, 1, "last")
	h.wantReply(1, consensus.StatusDone, "1")
	h.request(1, 2, 1, "one too many")
	h.wantReply(2, consensus.StatusBusy, "")
}

func TestASynodAcceptorTooFarBehindCountsOnlyAfterItHasCaughtUp(t *testing.T) {
	h := newHand(t, Synod(), 3)
	h.writeAmong(1, AheadMax, 1, 2)
	h.crash(2)
	h.request(1, 2, 1, "next")
	h.run()
	h.wantFired(3, ruleTooFarAhead, onlyOutcome)
	h.wantChosen(AheadMax+1, "", 1)
	h.expire(3, LearnTimer)
	h.run()
	h.expire(1, RetryTimer)
	h.run()
	h.wantChosen(AheadMax+1, "next", 1, 3)
}

func TestACommandThatKeepsLosingItsSlotIsStillProposed(t *testing.T) {
	h := newHand(t, Synod(), 3)
	h.request(3, 2, 1, "slow")
	h.engines[3].(*synod).pendingRequests[0].lostSlotCount = lossesMax - 1
	const lastSeq = 2 * lossesMax // enough for it to lose twice more
	for seq := range uint32(lastSeq) {
		h.writeAmong(seq+1, seq+1, 1, 2)
		h.expire(3, LearnTimer)
		h.deliver(3, consensus.None, KindAsk)
		h.deliver(consensus.None, 3, KindLearn)
	}
	h.expire(3, RetryTimer)
	h.run()
	h.writeAmong(lastSeq+1, lastSeq+lossesMax, 1, 2, 3) // fills the slots that it has skipped
	if h.count(3, ruleRespond, respondExecuted) != 1 {
		t.Error("C2 gets no response")
	}
}
