package paxos

import (
	"slices"
	"strconv"
	"testing"

	"parley/consensus"
)

func heartbeatMsg(from, to consensus.NodeID, b consensus.Term, commit consensus.Index) consensus.Message {
	return consensus.Message{From: from, To: to, Kind: KindHeartbeat, Term: b, Data: appendHeartbeat(nil, commit)}
}

func multiAcceptMsg(from, to consensus.NodeID, b consensus.Term, slot, commit consensus.Index, e consensus.Entry) consensus.Message {
	return consensus.Message{From: from, To: to, Kind: KindAccept, Term: b, Data: appendAccept(nil, slot, commit, e)}
}

func TestSimple3_OnePhase1CoversAllSlots(t *testing.T) {
	h := newHand(t, MultiPaxos(), 5)
	h.lead(1)
	if h.sent[KindPrepare] != 4 || h.sent[KindPromise] != 4 {
		t.Fatalf("phase 1 took %v", h.sent)
	}
	for i := uint32(1); i <= 20; i++ {
		h.request(1, 1, i, "c"+strconv.Itoa(int(i)))
		h.run()
		h.wantReply(1, consensus.StatusDone, strconv.Itoa(int(i)))
	}
	if h.sent[KindPrepare] != 4 || h.sent[KindAccept] != 80 || h.sent[KindAccepted] != 80 {
		t.Errorf("20 commands took %v", h.sent)
	}
}

func TestSimple3_LeaderProposesInTheNextSlot(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3)
	h.lead(2)
	for i, c := range []string{"a", "b", "c"} {
		h.request(2, i+1, 1, c)
		if got := h.value(2, i+1); got != c {
			t.Errorf("slot %d has %q", i+1, got)
		}
	}
}

// This is the example of section 3. The leader knows that slots 1, 2 and 4 are chosen. Phase 1 reports an accepted
// value in slot 5, and none in slots 3 and 6.
func TestSimple3_NewLeaderFillsGapsWithNoops(t *testing.T) {
	a, c := entry(b(1, 3), 1, 1, "a"), entry(b(1, 3), 1, 2, "c")
	four, five := entry(b(1, 3), 1, 4, "four"), entry(b(1, 3), 2, 1, "five")
	disk := func(slots ...Slot) Disk { return Disk{Promised: b(1, 3), Slots: slots} }
	chosen := func(e consensus.Entry) Slot { return Slot{Accepted: e, Chosen: true} }
	course := func(changes ...string) *hand {
		h := prepareHand(t, MultiPaxos(), 3, changes...).wants(a, c, four, five)
		h.disks[1] = disk(chosen(a), chosen(c), Slot{}, chosen(four)).Encode()
		h.disks[2] = disk(Slot{Accepted: a}, Slot{Accepted: c}, Slot{}, Slot{Accepted: four}, Slot{Accepted: five}).Encode()
		h.start(1)
		h.start(2)
		h.leadWith(1, 2)
		h.request(1, 3, 1, "six")
		h.phase2(1, 2)
		h.run()
		return h
	}
	h := course()
	for slot, want := range map[int]string{1: "a", 2: "c", 3: "-", 4: "four", 5: "five", 6: "six"} {
		h.wantChosen(slot, want, 1)
	}
	h.wantReply(3, consensus.StatusDone, "5") // the no-op took no place
	h.wantFired(1, ruleFillGaps, fillNoop)
	if v := h.state(1); v.Applied != 6 {
		t.Errorf("executed up to slot %d", v.Applied)
	}

	h = course("-fill-gaps")
	if v := h.state(1); v.Applied != 2 || v.Commit != 2 {
		t.Errorf("without the rule: chosen up to %d, executed up to %d; want both 2", v.Commit, v.Applied)
	}
	h.wantFired(1, ruleFillGaps, fillOff)
	h.wantChosen(6, "six", 1) // chosen, and never executed
}

func TestSimple3_LeaderProposesAgainWhatMayBeChosen(t *testing.T) {
	h := newHand(t, MultiPaxos(), 5)
	h.leadWith(1, 2, 3)
	h.request(1, 1, 1, "a")
	h.request(1, 2, 1, "b")
	h.phase2(1, 2, 2)
	h.drop(nil)
	h.crash(1)
	h.leadWith(3, 2, 4)
	for slot, want := range map[int]string{1: "a", 2: "b"} {
		if h.value(3, slot) != want || h.state(3).Entries[slot-1].Term != h.state(3).Term {
			t.Errorf("slot %d: proposes %q in ballot %s", slot, h.value(3, slot), ballotText(h.state(3).Entries[slot-1].Term))
		}
	}
	h.run()
	h.wantChosen(1, "a", 3)
	h.wantChosen(2, "b", 3)
}

func TestSimple3_WindowBoundsTheOpenSlots(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, "window=4")
	h.lead(1)
	for c := 1; c <= 7; c++ {
		h.request(1, c, 1, "c"+strconv.Itoa(c))
	}
	if n := h.sent[KindAccept]; n != 8 {
		t.Fatalf("sent %d accept requests with a window of 4 to 2 others", n)
	}
	if h.count(1, ruleWindow, 0) != 3 {
		t.Errorf("%d requests were told to wait, want 3", h.count(1, ruleWindow, 0))
	}
	h.run()
	for c := 1; c <= 7; c++ {
		h.wantReply(c, consensus.StatusDone, strconv.Itoa(c))
	}
	// The window is counted from the first slot that is open.
	h.request(1, 1, 2, "first")
	h.drop(nil)
	for c := 2; c <= 6; c++ {
		h.request(1, c, 2, "next"+strconv.Itoa(c))
		h.run()
	}
	if v := h.state(1); v.Commit != 7 || len(v.Chosen) != 3 || len(v.Entries) != 11 {
		t.Errorf("chosen up to %d and %v, %d slots used; want 7, three more, 11", v.Commit, v.Chosen, len(v.Entries))
	}
}

func TestSimple2_4_NodesThatGiveWayLetOneLead(t *testing.T) {
	contest := func(changes ...string) (served bool, ballots int) {
		s := newFaultyRun(t, MultiPaxos(), 5, 1, 3, changes...)
		s.jitter, s.disk = 0, 0
		s.clients[0].at = 1
		s.input(1, consensus.Input{Kind: consensus.InputTimer, Timer: ElectionTimer})
		s.runFor(5 * ms)
		s.input(5, consensus.Input{Kind: consensus.InputTimer, Timer: ElectionTimer})
		for id := consensus.NodeID(2); id <= 4; id++ { // the others are patient
			s.nodes[id].gens[ElectionTimer]++
		}
		served = s.runUntil(s.now+5*consensus.Second, func() bool { return len(s.ops) > 0 })
		return served, s.sent[KindPrepare] / 4
	}
	if served, ballots := contest(); !served || ballots > 10 {
		t.Errorf("a client is served: %v, after %d ballots", served, ballots)
	}
	if served, ballots := contest("-stable-leader"); served || ballots < 100 {
		t.Errorf("without the rule a client is served: %v, after %d ballots", served, ballots)
	}
}

func TestComplex2_1_CommandIsPerformedInItsFirstSlotOnly(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3)
	h.leadWith(1, 2)
	h.request(1, 1, 1, "a")
	h.phase2(1, 2)
	h.leadWith(3, 2)
	h.request(3, 1, 1, "a") // while N3 still proposes it for slot 1
	h.run()
	h.wantChosen(1, "a", 3)
	h.wantChosen(2, "a", 3)
	h.wantFired(3, ruleExecuteOnce, onceSkipped)
	h.wantReply(1, consensus.StatusDone, "1")
}

func TestComplex2_2_AcceptorAdoptsOnlyHigherBallots(t *testing.T) {
	h := newHand(t, MultiPaxos(), 4).wants()
	h.wantResponse(prepareMsg(2, 4, b(2, 2), 1), KindPromise, b(2, 2))
	h.wantResponse(prepareMsg(3, 4, b(1, 3), 1), KindNack, b(2, 2))
	h.wantResponse(multiAcceptMsg(3, 4, b(1, 3), 9, 0, x), KindNack, b(2, 2)) // in whatever slot
	h.wantResponse(heartbeatMsg(3, 4, b(1, 3), 0), KindNack, b(2, 2))
	h.wantResponse(prepareMsg(2, 4, b(2, 2), 1), KindPromise, b(2, 2)) // a copy
	h.wantResponse(prepareMsg(3, 4, b(2, 3), 1), KindPromise, b(2, 3))
	if got := h.state(4).Term; got != b(2, 3) {
		t.Errorf("promised %s", ballotText(got))
	}
}

func TestComplex2_2_AcceptRaisesThePromise(t *testing.T) {
	h := newHand(t, MultiPaxos(), 4).wants()
	h.wantResponse(multiAcceptMsg(3, 4, b(2, 3), 1, 0, x), KindAccepted, b(2, 3))
	h.wantFired(4, ruleAcceptRaises, raisesDone)
	h.wantResponse(multiAcceptMsg(2, 4, b(2, 2), 2, 0, y), KindNack, b(2, 3))
	h.crash(4)
	h.start(4)
	h.wantResponse(multiAcceptMsg(2, 4, b(2, 2), 2, 0, y), KindNack, b(2, 3))
}

func TestComplex2_2_PromiseTellsAllAcceptedFromASlotOn(t *testing.T) {
	h := newHand(t, MultiPaxos(), 4).wants()
	h.respond(multiAcceptMsg(1, 4, b(1, 1), 1, 0, x))
	h.respond(multiAcceptMsg(1, 4, b(1, 1), 3, 0, y))
	h.respond(multiAcceptMsg(2, 4, b(1, 2), 3, 0, z))
	q := h.wantResponse(prepareMsg(3, 4, b(2, 3), 1), KindPromise, b(2, 3))
	first, second := q.nextVote(), q.nextVote()
	if q.voteCount != 2 || first.slot != 1 || first.entry.Term != b(1, 1) || second.slot != 3 || string(second.entry.Command) != "z" || second.entry.Term != b(1, 2) {
		t.Errorf("told of %d: %+v and %+v", q.voteCount, first, second)
	}
	if q = h.wantResponse(prepareMsg(3, 4, b(2, 3), 2), KindPromise, b(2, 3)); q.voteCount != 1 {
		t.Errorf("told of %d from slot 2 on", q.voteCount)
	}
}

func TestComplex2_2_AnswersOfOtherBallotsDoNotCount(t *testing.T) {
	h := newHand(t, MultiPaxos(), 5)
	h.leadWith(1, 2, 3)
	h.request(1, 1, 1, "x")
	h.put(acceptedMsg(2, 1, b(1, 1), 1))
	old := acceptedMsg(3, 1, b(1, 1), 1)
	h.put(nackMsg(4, 1, b(1, 4), 1, b(1, 1), 2))
	h.drop(nil)
	h.expire(1, ElectionTimer) // again, with ballot 2.N1
	h.phase1(1, 2, 3)
	h.put(old)
	h.wantChosen(1, "", 1)
	h.wantFired(1, ruleStale, 0)
}

// N2 promised N1's first ballot before it accepted x, and the promise comes late. If N1
// counted it for its second ballot, it would lead without having heard of x, and get y
// chosen in the same slot.
func TestComplex2_2_PromisesOfAnOlderBallotDoNotCount(t *testing.T) {
	h := newHand(t, MultiPaxos(), 5)
	h.expire(1, ElectionTimer)
	h.deliver(1, 2, KindPrepare)
	late, _ := h.find(2, 1, KindPromise)
	h.drop(nil)
	h.leadWith(3, 1, 2) // N1 gives way
	h.request(3, 1, 1, "x")
	h.phase2(3, 2, 4)
	h.wantChosen(1, "x", 3)
	h.drop(nil)
	h.expire(1, ElectionTimer)
	h.exchange(1, KindPrepare, KindPromise, 5)
	h.put(late)
	h.wantFired(1, ruleStale, 0)
	h.request(1, 2, 1, "y")
	h.phase2(1, 2, 5)
	h.run()
	h.wantChosen(1, "x", 1)
}

func TestComplex2_2_LeaderIsPreemptedByAHigherBallot(t *testing.T) {
	for name, m := range map[string]consensus.Message{
		"nack":      nackMsg(2, 1, b(5, 3), 1, b(1, 1), 2),
		"prepare":   prepareMsg(3, 1, b(5, 3), 1),
		"accept":    multiAcceptMsg(3, 1, b(5, 3), 1, 0, y),
		"heartbeat": heartbeatMsg(3, 1, b(5, 3), 0),
	} {
		t.Run(name, func(t *testing.T) {
			h := newHand(t, MultiPaxos(), 3).wants()
			h.leadWith(1, 2)
			h.request(1, 1, 1, "x")
			h.put(m)
			if v := h.state(1); v.Role != Acceptor || len(v.Progress) != 0 {
				t.Errorf("it still leads: %+v", v)
			}
			h.wantReply(1, consensus.StatusNotLeader, "")
			h.wantFired(1, rulePreempted, 1)
			if _, runs := h.timers[1][HeartbeatTimer]; runs {
				t.Error("the heartbeat goes on")
			}
			h.drop(nil)
			h.expire(1, ElectionTimer)
			if m, _ := h.find(1, 2, KindPrepare); m.Term != b(6, 1) {
				t.Errorf("tries ballot %s next", ballotText(m.Term))
			}
		})
	}
}

func TestComplex3_SilenceStartsPhase1AndWordsPutItOff(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3)
	h.lead(1)
	for range 5 {
		h.timers[2][ElectionTimer] = 1
		h.expire(1, HeartbeatTimer)
		h.run()
		if after := h.timers[2][ElectionTimer]; after < 150*ms || after > 300*ms {
			t.Fatalf("a heartbeat set the election timer to %v", after)
		}
	}
	h.crash(1)
	h.expire(2, ElectionTimer)
	h.wantFired(2, ruleFailureDetector, detectorLeaderSilent)
	h.run()
	if h.state(2).Role != Leader || h.state(3).Leader != 2 {
		t.Error("nobody followed the leader that was lost")
	}
}

func TestComplex3_AMistakenSuspicionIsHarmless(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3)
	h.lead(1)
	h.request(1, 1, 1, "a")
	h.expire(2, ElectionTimer) // though N1 is there
	h.run()
	if h.state(1).Role == Leader || h.state(2).Role != Leader {
		t.Fatal("the higher ballot does not lead")
	}
	h.request(2, 1, 1, "a")
	h.run()
	h.wantReply(1, consensus.StatusDone, "1")
	h.expire(2, HeartbeatTimer)
	h.run()
	for id := consensus.NodeID(1); id <= 3; id++ {
		if got := machineOf(h.engines[id]).commands; len(got) != 1 {
			t.Errorf("%v executed %v", id, got)
		}
	}
}

func TestComplex4_2_PromiseOfADecidedSlotNeedsNoVote(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3)
	h.lead(1)
	for i := uint32(1); i <= 300; i++ {
		h.request(1, 1, i, "c"+strconv.Itoa(int(i)))
		h.runAmong(1, 2)
	}
	h.expire(1, HeartbeatTimer)
	h.runAmong(1, 2)
	// N3 missed everything. Its phase 1 with N2 is told how far the slots are chosen,
	// and the values of the first of them.
	h.expire(3, ElectionTimer)
	h.deliver(3, 2, KindPrepare)
	m, _ := h.find(2, 3, KindPromise)
	q, _ := decode(m.Kind, m.Data)
	if q.commit != 300 || q.voteCount != learnValuesMax {
		t.Fatalf("told that all are chosen up to %d, and %d values", q.commit, q.voteCount)
	}
	h.crash(1)
	h.put(m)
	h.request(3, 2, 1, "new")
	for range 10 {
		h.run()
		h.expire(3, HeartbeatTimer)
	}
	h.run()
	h.wantFired(3, ruleCatchUp, catchUpAsks)
	h.wantReply(2, consensus.StatusDone, "301")
	h.wantChosen(300, "c300", 3)
	h.wantChosen(301, "new", 2, 3)
	if h.state(3).Entries[299].Term != b(1, 1) {
		t.Error("the new leader proposed again in slots that were decided")
	}
}

func TestComplex4_2_LeaderThatCannotCatchUpRunsPhase1Again(t *testing.T) {
	h := newHand(t, MultiPaxos(), 5)
	h.lead(1)
	for i := uint32(1); i <= 300; i++ {
		h.request(1, 1, i, "c"+strconv.Itoa(int(i)))
		h.runAmong(1, 2, 3)
	}
	h.crash(1)
	// N2 alone knows up to where the slots are chosen; it tells N5 so and is lost.
	h.leadWith(5, 2, 4)
	h.crash(2)
	h.drop(nil)
	for i := 0; h.state(5).Role == Leader && i < 2*stalledHeartbeatsMax; i++ {
		h.expire(5, HeartbeatTimer)
		h.drop(func(m consensus.Message) bool { return m.Kind != KindPrepare })
	}
	h.wantFired(5, ruleCatchUp, catchUpRestarts)
	for range 20 {
		h.run()
		h.expire(5, HeartbeatTimer)
	}
	h.run()
	h.wantChosen(300, "c300", 3, 4, 5)
}

func TestComplex4_3_StateIsWrittenBeforeAResponse(t *testing.T) {
	h := newHand(t, MultiPaxos(), 4).wants()
	for _, m := range []consensus.Message{prepareMsg(1, 4, b(1, 1), 1), multiAcceptMsg(2, 4, b(1, 2), 1, 0, x)} {
		out := h.step(4, consensus.Input{Kind: consensus.InputMessage, Message: m})
		if len(out.Messages) == 0 || len(out.Write) == 0 || out.AsyncWrite {
			t.Errorf("kind %d: wrote %d bytes, loose %v", m.Kind, len(out.Write), out.AsyncWrite)
		}
	}
	out := h.step(4, consensus.Input{Kind: consensus.InputMessage, Message: heartbeatMsg(2, 4, b(1, 2), 1)})
	if len(out.Write) != 0 || h.chosen(4, 1) != "x" {
		t.Errorf("that a slot is chosen cost a write of %d bytes", len(out.Write))
	}
}

func TestComplex4_3_RestartGoesOnFromDisk(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3)
	h.lead(1)
	for i := uint32(1); i <= 5; i++ {
		h.request(1, 1, i, "c"+strconv.Itoa(int(i)))
		h.run()
	}
	for id := consensus.NodeID(1); id <= 3; id++ {
		h.crash(id)
	}
	h.drop(nil)
	for id := consensus.NodeID(1); id <= 3; id++ {
		h.start(id)
		v := h.state(id)
		if v.Role != Acceptor || v.Term != b(1, 1) || v.Leader != 0 || len(v.Entries) != 5 {
			t.Errorf("%v restarts as %+v", id, v)
		}
	}
	// What the leader knew to be chosen went along with later writes.
	if v := h.state(1); v.Commit != 4 || v.Applied != 4 {
		t.Errorf("N1 knows up to slot %d, executed up to %d; want 4", v.Commit, v.Applied)
	}
	h.lead(2)
	h.wantChosen(5, "c5", 2)
	h.request(2, 1, 5, "c5")
	h.wantReply(1, consensus.StatusDone, "5") // remembered
	h.request(2, 1, 6, "c6")
	h.run()
	h.wantReply(1, consensus.StatusDone, "6")
}

func TestFollowerAsksForWhatItMissed(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3)
	h.lead(1)
	h.request(1, 1, 1, "a")
	h.runAmong(1, 2)
	h.request(1, 1, 2, "b")
	h.run()
	h.wantChosen(1, "a", 3) // asked when slot 2 came along with the news of slot 1
	h.wantFired(3, ruleAsk, askSent)
	h.expire(1, HeartbeatTimer)
	h.run()
	h.wantChosen(2, "b", 1, 2, 3)
}

// A question or its response may be lost, also several times. Each heartbeat makes the follower ask again.
func TestFollowerAsksAgainAfterALoss(t *testing.T) {
	for lost, deliver := range map[string]func(*hand){
		"question": func(*hand) {},
		"answer":   func(h *hand) { h.deliver(3, 1, KindAsk) },
	} {
		h := newHand(t, MultiPaxos(), 3)
		h.lead(1)
		h.request(1, 1, 1, "a")
		h.runAmong(1, 2)
		for heartbeats := 1; heartbeats <= 3; heartbeats++ {
			h.expire(1, HeartbeatTimer)
			h.deliver(1, 3, KindHeartbeat)
			if asked := h.count(3, ruleAsk, askSent); asked != heartbeats {
				t.Fatalf("each %s is lost, and N3 has asked %d times after %d heartbeats", lost, asked, heartbeats)
			}
			deliver(h)
			h.drop(nil)
		}
		h.expire(1, HeartbeatTimer)
		h.run()
		h.wantChosen(1, "a", 3)
	}
}

func TestFollowerFarBehindCatchesUpInManyMessages(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3)
	h.lead(1)
	const n = AheadMax + learnValuesMax + 1
	for i := uint32(1); i <= n; i++ {
		h.request(1, 1, i, "c"+strconv.Itoa(int(i)))
		h.runAmong(1, 2)
	}
	clear(h.sent)
	h.expire(1, HeartbeatTimer)
	h.run()
	h.wantChosen(n, "c"+strconv.Itoa(n), 3)
	if asks := (n + learnValuesMax - 1) / learnValuesMax; h.sent[KindAsk] > asks+1 || h.sent[KindLearn] > asks+1 {
		t.Errorf("took %v", h.sent)
	}
	if got := machineOf(h.engines[3]).commands; len(got) != n {
		t.Errorf("N3 executed %d commands", len(got))
	}
}

func TestAcceptorTakesNoPartTooFarAhead(t *testing.T) {
	for _, alg := range algorithms {
		h := newHand(t, alg, 3).wants()
		if _, answered := h.respond(acceptMsg(1, 3, b(1, 1), AheadMax+1, x)); answered {
			t.Error("accepted in a slot that is too far ahead")
		}
		h.wantFired(3, ruleTooFarAhead, 0)
		h.wantResponse(acceptMsg(1, 3, b(1, 1), AheadMax, x), KindAccepted, b(1, 1))
	}
}

// Without nacks, an outdated leader learns of the new one only when the new leader sends a
// message.
func TestSimple2_5_WithoutNacksNobodyIsTold(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, "-nack")
	h.leadWith(1, 2)
	h.leadWith(3, 2)
	h.request(1, 1, 1, "x")
	h.deliver(1, 2, KindAccept)
	h.wantFired(2, ruleNack, nackOff)
	if h.state(1).Role != Leader || h.sent[KindNack] != 0 {
		t.Error("the leader that was overtaken was told so")
	}
}

func TestDeposedLeaderThatIsTaughtOtherwiseStops(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3)
	h.leadWith(1, 2)
	h.request(1, 1, 1, "x")
	h.drop(nil)
	h.leadWith(3, 2)
	h.request(3, 2, 1, "y")
	h.phase2(3, 2)
	h.wantChosen(1, "y", 3)
	// Whatever made N1 ask: the decision is not what it proposes there.
	h.step(1, consensus.Input{Kind: consensus.InputMessage, Message: consensus.Message{
		From: 3, To: 1, Kind: KindLearn, Term: b(1, 3), Flags: consensus.FlagReply,
		Data: setVoteCount(appendVote(appendLearn(nil, 1), vote{1, h.state(3).Entries[0], true}), KindLearn, 1),
	}})
	if h.state(1).Role == Leader {
		t.Error("it leads on")
	}
	h.wantFired(1, rulePreempted, preemptedByDecision)
	h.wantChosen(1, "y", 1)
}

func TestAnnouncementsSpareTheWait(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, "announce=1")
	h.lead(1)
	h.request(1, 1, 1, "a")
	h.run()
	h.wantChosen(1, "a", 1, 2, 3)
	if h.sent[KindLearn] != 2 {
		t.Errorf("%d announcements, want 2", h.sent[KindLearn])
	}
	h.wantFired(1, ruleAnnounce, 0)
}

func TestLostMessagesAreSentAgain(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3)
	h.expire(1, ElectionTimer)
	h.drop(nil)
	before := h.state(1).Term
	h.expire(1, ElectionTimer)
	if h.state(1).Term != before || h.sent[KindPrepare] != 4 {
		t.Errorf("asks for ballot %s with %d requests", ballotText(h.state(1).Term), h.sent[KindPrepare])
	}
	h.wantFired(1, ruleRetransmit, retransmitPrepare)
	h.run()
	h.request(1, 1, 1, "a")
	h.drop(nil)
	for range 3 {
		h.expire(1, HeartbeatTimer)
	}
	h.run()
	h.wantFired(1, ruleRetransmit, retransmitAccept)
	h.wantReply(1, consensus.StatusDone, "1")
}

// learnMsg is the reply to a node that has asked for decisions. It has the values of the slots from 1 on.
func learnMsg(from, to consensus.NodeID, values ...consensus.Entry) consensus.Message {
	data := appendLearn(nil, consensus.Index(len(values)))
	for i, v := range values {
		data = appendVote(data, vote{consensus.Index(i + 1), withBallot(v, b(9, from)), true})
	}
	return consensus.Message{From: from, To: to, Kind: KindLearn, Flags: consensus.FlagReply, Data: setVoteCount(data, KindLearn, len(values))}
}

func TestAFollowerDoesNotGoBackToAnEarlierLeader(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3).wants()
	h.put(acceptMsg(2, 1, b(1, 2), 1, x))
	h.put(heartbeatMsg(3, 1, b(2, 3), 0))
	h.put(heartbeatMsg(2, 1, b(1, 2), 1))
	h.put(consensus.Message{From: 2, To: 1, Kind: KindLearn, Term: b(1, 2), Data: appendLearn(nil, 1)})
	if s := h.state(1); s.Leader != 3 || s.Commit != 0 || h.count(1, ruleStale, 0) != 2 {
		t.Errorf("N1 follows %v and knows slot %d to be chosen", s.Leader, s.Commit)
	}
}

// The same command of another client, or with another number, is another value.
func TestALeaderGoesOnOnlyIfItIsTaughtItsOwnValue(t *testing.T) {
	for _, test := range []struct {
		taught consensus.Entry
		role   uint8
	}{{x, Leader}, {entry(0, 2, 1, "x"), Acceptor}, {entry(0, 1, 2, "x"), Acceptor}, {entry(0, 1, 1, "other"), Acceptor}} {
		h := newHand(t, MultiPaxos(), 3, "window=1").wants(test.taught)
		h.lead(1)
		h.request(1, 1, 1, "x")
		h.request(1, 3, 1, "z")
		h.put(learnMsg(2, 1, test.taught))
		_, waits := h.timers[1][ElectionTimer]
		if leads := test.role == Leader; h.state(1).Role != test.role || waits == leads || (h.value(1, 2) == "z") != leads || h.engines[1].(*multi).findOpenSlot(1) >= 0 {
			t.Errorf("after it has learned %v, N1 shows:%s", test.taught, fieldsText(h.state(1).Fields))
		}
	}
}

func TestAnAcceptorAnswersAnotherValueForAChosenSlotWithTheDecision(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3).wants()
	h.put(learnMsg(2, 1, x))
	if q := h.wantResponse(acceptMsg(3, 1, b(1, 3), 1, y), KindLearn, 0); q.voteCount != 1 || !sameValue(q.nextVote().entry, x) {
		t.Errorf("the answer is %+v", q)
	}
}

func TestMessagesWithChosenValuesAreBounded(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3).wants()
	h.put(learnMsg(2, 1, slices.Repeat([]consensus.Entry{x}, 2*learnValuesMax)...))
	q := h.wantResponse(consensus.Message{From: 3, To: 1, Kind: KindAsk, Data: appendAsk(nil, 2, 0, 0b11)}, KindLearn, 0)
	if first := q.nextVote().slot; q.voteCount != learnValuesMax || first != 4 {
		t.Errorf("a node that lacks slot 4 and all after it gets %d values from slot %d on", q.voteCount, first)
	}
	if q := h.wantResponse(prepareMsg(3, 1, b(10, 3), learnValuesMax), KindPromise, b(10, 3)); q.voteCount != learnValuesMax || q.commit != 2*learnValuesMax {
		t.Errorf("a promise has %d values, and says that all up to %d are chosen", q.voteCount, q.commit)
	}
}

func TestANewLeaderThatIsBehindAsksUntilItsPatienceEnds(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3).wants()
	h.expire(1, ElectionTimer)
	h.put(consensus.Message{From: 2, To: 1, Kind: KindPromise, Term: b(1, 1), Data: appendPromise(nil, 1, 5)})
	h.wantFired(1, ruleCatchUp, catchUpAsks)
	h.request(1, 2, 1, "y")
	h.expire(1, HeartbeatTimer)
	h.put(learnMsg(2, 1, x)) // its patience begins again
	for range stalledHeartbeatsMax + 1 {
		h.put(learnMsg(2, 1, x)) // nothing new
		h.expire(1, HeartbeatTimer)
	}
	if h.state(1).Role != Proposer {
		t.Error("it does not run phase 1 again")
	}
	h.wantReply(2, consensus.StatusNotLeader, "")
}

func TestALeadersPatienceDoublesUntilItHasCaughtUp(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3).wants()
	m := h.engines[1].(*multi)
	elect := func(commit consensus.Index) {
		h.put(consensus.Message{From: 2, To: 1, Kind: KindPromise, Term: m.ballot, Data: appendPromise(nil, m.preparedFrom, commit)})
	}
	wantPatience := func(heartbeats int) {
		t.Helper()
		elect(5)
		for range heartbeats {
			h.wantRole(1, Leader)
			h.expire(1, HeartbeatTimer)
		}
		h.wantRole(1, Proposer)
	}
	h.expire(1, ElectionTimer)
	for retries := range 3 {
		wantPatience(stalledHeartbeatsMax << retries)
	}
	elect(0) // nothing to fetch
	h.put(prepareMsg(3, 1, b(9, 3), 1))
	h.expire(1, ElectionTimer)
	wantPatience(stalledHeartbeatsMax)
}
