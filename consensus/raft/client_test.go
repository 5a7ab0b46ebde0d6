package raft

import (
	"testing"

	"parley/consensus"
	"parley/consensus/machine/cache"
	"parley/consensus/machine/kv"
)

// Only the leader serves clients. Any other server rejects a client and names the leader,
// if it knows it (§8).
func TestSection8_RedirectToTheLeader(t *testing.T) {
	c := running(t, 3)
	c.request(2, 1, 1, "get x")
	c.wantFired(2, ruleRedirect, redirectNoLeader)
	if got := c.last(); got.Status != consensus.StatusNotLeader || got.Leader != consensus.None {
		t.Errorf("without a leader the answer is %+v", got)
	}
	c.elect(1)
	c.request(2, 1, 1, "get x")
	c.wantFired(2, ruleRedirect, redirectLeader)
	if got := c.last(); got.Status != consensus.StatusNotLeader || got.Leader != 1 || got.Client != consensus.Client(1) || got.Seq != 1 {
		t.Errorf("the answer is %+v", got)
	}
	c.timeout(2)
	c.request(2, 1, 1, "get x")
	if got := c.last(); got.Leader != consensus.None {
		t.Errorf("a candidate named %v", got.Leader)
	}
}

// A client gets its response after its entry was replicated and applied at the leader, not
// earlier. The response is the result of the state machine (§5.3).
func TestSection5_3_AnswerOnApplyOnly(t *testing.T) {
	c := running(t, 3)
	c.elect(1)
	c.request(1, 1, 1, "set x 1")
	if len(c.replies) != 0 {
		t.Fatalf("it answered before the entry was committed: %+v", c.last())
	}
	c.deliver(1, 2)
	c.deliver(2, 1)
	c.wantFired(1, ruleRespondApplied, 0)
	if got := c.last(); got.Status != consensus.StatusDone || string(got.Result) != "ok" || got.Seq != 1 {
		t.Errorf("the answer is %+v", got)
	}
	c.request(1, 2, 1, "get x")
	c.flush()
	if got := c.last(); string(got.Result) != "1" || got.Client != consensus.Client(2) {
		t.Errorf("the answer is %+v", got)
	}
	if len(c.replies) != 2 {
		t.Errorf("there were %d answers", len(c.replies))
	}
}

// Only the leader that accepted the request answers it, not the servers that apply it
// later.
func TestSection8_OnlyTheLeaderAnswers(t *testing.T) {
	c := running(t, 3)
	c.elect(1)
	c.request(1, 1, 1, "set x 1")
	c.flush()
	c.heartbeat(1)
	c.flush()
	if len(c.replies) != 1 {
		t.Errorf("there were %d answers", len(c.replies))
	}
}

// A leader can fail after it commits a command and before it answers. The client asks the
// next leader, and the command is in the log twice. Its number prevents that it is applied
// twice (§8).
func TestSection8_RetriedRequestIsAppliedOnce(t *testing.T) {
	c := running(t, 3)
	c.elect(1)
	c.request(1, 1, 1, "set x 1")
	c.flush()
	c.request(1, 1, 2, "cas x 1 2")
	c.deliver(1, 2)
	c.deliver(1, 3)
	c.crash(1) // the entry is on a majority, the response was never sent
	c.drop(nil)
	c.timeout(2)
	c.deliver(2, 3)
	c.deliver(3, 2) // N2 leads, and does not know yet that the entry is committed
	c.request(2, 1, 2, "cas x 1 2")
	c.flush()
	c.wantTerms(2, 1, 1, 1, 2, 2) // it stands twice
	got := c.last()
	if got.Status != consensus.StatusDone || string(got.Result) != "ok" {
		t.Errorf("the retried request was answered %+v", got)
	}
	if c.raft(2).applied != 5 {
		t.Errorf("N2 applied up to %d", c.raft(2).applied)
	}
	c.sound()
}

// A command that was applied before is answered at once, without another entry (§8).
func TestSection8_ExecutedRequestIsAnsweredAtOnce(t *testing.T) {
	c := running(t, 3)
	c.elect(1)
	c.request(1, 1, 1, "set x 1")
	c.flush()
	c.request(1, 1, 1, "set x 1")
	c.wantFired(1, ruleApplyOnce, onceRepeatsResponse)
	if got := c.last(); len(c.replies) != 2 || got.Status != consensus.StatusDone || string(got.Result) != "ok" {
		t.Errorf("it was answered %+v", got)
	}
	c.wantTerms(1, 1, 1)
	if len(c.net) != 0 {
		t.Error("it was replicated again")
	}
}

// A request that waits is not appended a second time, and is answered once.
func TestWaitingRequestIsNotAppendedAgain(t *testing.T) {
	c := running(t, 3)
	c.elect(1)
	c.request(1, 1, 1, "set x 1")
	c.request(1, 1, 1, "set x 1")
	c.wantFired(1, ruleApplyOnce, onceWaits)
	c.wantTerms(1, 1, 1)
	c.flush()
	if len(c.replies) != 1 {
		t.Errorf("it was answered %d times", len(c.replies))
	}
}

// A late copy of an earlier request is ignored.
func TestLateRequestIsIgnored(t *testing.T) {
	c := running(t, 3)
	c.elect(1)
	for seq := uint32(1); seq <= 2; seq++ {
		c.request(1, 1, seq, "set x 1")
		c.flush()
	}
	n := len(c.replies)
	c.request(1, 1, 1, "set x 1")
	c.wantFired(1, ruleApplyOnce, onceLate)
	if len(c.replies) != n {
		t.Error("it was answered")
	}
	c.wantTerms(1, 1, 1, 1)
}

// A leader that steps down rejects the waiting clients. The next leader's entries replace
// theirs.
func TestDeposedLeaderSendsClientsAway(t *testing.T) {
	c := running(t, 3)
	c.elect(1)
	c.apart(consensus.SetOf(2, 3))
	c.request(1, 1, 1, "set x 1")
	c.request(1, 2, 1, "set x 2")
	c.flush()
	c.elect(2)
	c.cut = nil
	c.heartbeat(2)
	c.flush()
	if len(c.replies) != 2 || c.replies[0].Status != consensus.StatusNotLeader || c.replies[1].Status != consensus.StatusNotLeader {
		t.Errorf("they were answered %+v", c.replies)
	}
	if c.raft(1).pendingRequests != nil && len(c.raft(1).pendingRequests) != 0 {
		t.Error("a follower remembers requests")
	}
	c.wantTerms(1, 1, 2)
	c.elect(1)
	if len(c.replies) != 2 {
		t.Error("a later term answered requests of an earlier one")
	}
	c.sound()
}

// A leader accepts a limited number of requests.
func TestTooManyRequestsAreTurnedAway(t *testing.T) {
	c := newCluster(t, 3)
	c.set(optPendingMax, 2)
	c.start(1, 2, 3)
	c.elect(1)
	c.request(1, 1, 1, "get x")
	c.request(1, 2, 1, "get x")
	c.request(1, 3, 1, "get x")
	c.wantFired(1, ruleBusy, 0)
	if got := c.last(); got.Status != consensus.StatusBusy || got.Client != consensus.Client(3) {
		t.Errorf("the third was answered %+v", got)
	}
	c.flush()
	c.request(1, 3, 1, "get x")
	c.flush()
	if got := c.last(); got.Status != consensus.StatusDone {
		t.Errorf("then it was answered %+v", got)
	}
}

// Invalid requests change nothing.
func TestSenselessRequestsAreIgnored(t *testing.T) {
	c := running(t, 1)
	c.timeout(1)
	for _, q := range []consensus.Request{
		{Client: consensus.None, Seq: 1, Command: []byte("get x")},
		{Client: 3, Seq: 1, Command: []byte("get x")},
		{Client: consensus.Client(1), Seq: 0, Command: []byte("get x")},
		{Client: consensus.Client(1), Seq: 1, Command: make([]byte, consensus.CommandMax+1)},
	} {
		c.step(1, consensus.Input{Kind: consensus.InputRequest, Request: q})
		c.wantFired(1, ruleMalformed, 0)
		c.wantTerms(1, 1)
	}
	if len(c.replies) != 0 {
		t.Errorf("they were answered %+v", c.replies)
	}
}

// New settings apply from the next step on. Timers restart if their time changed.
func TestConfigureWhileRunning(t *testing.T) {
	c := running(t, 3)
	c.elect(1)
	s := consensus.Settings{Options: protocol.Defaults()}
	s.Options[optHeartbeat] = int64(20 * consensus.Millisecond)
	s.Options[optElectionMin] = int64(400 * consensus.Millisecond) // above the longest
	c.configure(1, s)
	c.configure(2, s)
	if got := c.node(1).timers[HeartbeatTimer]; got != 20*consensus.Millisecond {
		t.Errorf("the heartbeat timer runs %d ns", got)
	}
	if got := c.node(2).timers[ElectionTimer]; got != 400*consensus.Millisecond {
		t.Errorf("the election timer runs %d ns", got)
	}
	for _, option := range []int{optElectionMax, optElectionMin} { // each one alone
		s.Options[option] = int64(900 * consensus.Millisecond)
		c.configure(2, s)
		if len(c.node(2).out.Timers) != 1 {
			t.Errorf("%s does not restart the election timer", optionTable[option].Name)
		}
	}
	s.Off = s.Off.With(ruleVoteOnce)
	c.configure(2, s)
	if len(c.node(2).out.Timers) != 0 {
		t.Error("a switch restarted a timer")
	}
	if !c.raft(2).rulesOff.Has(ruleVoteOnce) {
		t.Error("the rule is still on")
	}
}

// Missing options get their default, and those out of range the nearest bound.
func TestOptionsAreBounded(t *testing.T) {
	got := readOptions([]int64{-5, 1 << 62, 0, 0, 1 << 40, 99})
	want := readOptions(nil)
	want.electionMin, want.electionMax, want.heartbeat = consensus.Millisecond, 60*consensus.Second, consensus.Millisecond
	want.entriesMax, want.bytesMax, want.inflightLimit = 1, 512<<10, inflightMax
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if readOptions(nil) != readOptions(protocol.Defaults()) {
		t.Error("no options are not the defaults")
	}
}

func TestAFullLogTakesNoMoreEntries(t *testing.T) {
	// The harness would need too long for so many entries. The server starts from a snapshot near the end.
	out := consensus.Effects{Write: (&diskContents{Disk{Term: 1}, snapshotData(LogMax-3, 1)}).append(nil)} // never reset, so it has the whole disk
	lead := func() *Raft {
		e := New(consensus.Config{ID: 1, Nodes: consensus.SetOf(1), Machine: new(kv.KV)})
		e.Step(&consensus.Input{Kind: consensus.InputStart, Disk: out.Write}, &out)
		e.Step(&consensus.Input{Kind: consensus.InputTimer, Timer: ElectionTimer}, &out)
		return e.(*Raft)
	}
	r := lead()
	for i, want := range []struct {
		operation string
		status    consensus.Status
	}{{"voters: N1; learners: N2", consensus.StatusDone}, {"N1 cannot do this", consensus.StatusDone}, {"N1 cannot do this", consensus.StatusBusy}} {
		if got := outcomeOf(r, opAddLearner, 2); got != want.operation {
			t.Errorf("with room for %d entries: %q, want %q", LogMax-r.log.lastIndex(), got, want.operation)
		}
		r.Step(&consensus.Input{Kind: consensus.InputRequest, Request: consensus.Request{Client: consensus.Client(1), Seq: uint32(i + 1), Command: []byte("get x")}}, &out)
		if got := out.Replies[i].Status; got != want.status {
			t.Errorf("request %d: %v, want %v", i+1, got, want.status)
		}
	}
	if r = lead(); r.role != Leader || r.log.lastIndex() != LogMax {
		t.Errorf("after a restart and an election, the log ends at index %d", r.log.lastIndex())
	}
}

// Only the leader waits for a deadline. It ends the deadline by an entry, and a new leader waits the whole time again.
func TestTimeEntersThroughTheLog(t *testing.T) {
	c := newCluster(t, 3)
	c.machine, c.comparesMemory = cache.Type(), true
	c.start(1, 2, 3)
	c.elect(1)
	c.request(1, 1, 1, "SET x 1 PX 500")
	c.request(1, 2, 1, "SET y 1 PX 900")
	c.settle(1)
	c.now = 500 * millisecond
	c.expire(1, DeadlineTimer)
	c.wantSaid(1, "N1 sees time limit #1", "not time limit #2")
	c.settle(1)
	c.elect(2)
	if got := c.node(2).timers[DeadlineTimer]; got != 900*millisecond {
		t.Errorf("the new leader waits for %v", got)
	}
	c.wantSameMachine(3)
	if got := c.raft(3).machine.Inspect(); len(got) == 0 || got[0].Name != "y" {
		t.Errorf("the cache has %v, want only y", got)
	}
}
