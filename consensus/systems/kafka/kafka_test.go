package kafka

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/topic"
)

// cluster is a controller and three brokers. Time stands still, and timers fire only on request.
type cluster struct {
	*testing.T
	settings consensus.Settings
	engines  [5]consensus.Engine
	disks    [5][]byte
	now      consensus.Time
	starts   uint64
	seq      uint32

	isolated  consensus.NodeSet // their messages stay in flight
	inFlight  []consensus.Message
	delivered []consensus.Message
	replies   []string
}

// newCluster returns a cluster that N2 leads.
func newCluster(t *testing.T) *cluster {
	c := &cluster{T: t, settings: consensus.Settings{Options: protocol.Defaults()}}
	for _, id := range consensus.FirstNodes(4).Members() {
		c.restart(id)
	}
	return c
}

func (c *cluster) controller() *controller            { return c.engines[controllerID].(*controller) }
func (c *cluster) broker(id consensus.NodeID) *broker { return c.engines[id].(*broker) }

// step handles an input, and then delivers messages until none can be delivered.
func (c *cluster) step(id consensus.NodeID, in consensus.Input) {
	var out consensus.Effects
	in.Now = c.now
	c.engines[id].Step(&in, &out)
	if out.Replace {
		c.disks[id] = nil
	}
	c.disks[id], c.inFlight = append(c.disks[id], out.Write...), append(c.inFlight, out.Messages...)
	for _, r := range out.Replies {
		if r.Status != consensus.StatusDone {
			r.Result = []byte(protocol.StatusText(r.Status))
		}
		c.replies = append(c.replies, string(r.Result))
	}
	c.isolate(c.isolated.Members()...)
}

// isolate holds back the messages of exactly these nodes.
func (c *cluster) isolate(ids ...consensus.NodeID) {
	c.isolated = consensus.SetOf(ids...)
	if i := slices.IndexFunc(c.inFlight, func(m consensus.Message) bool { return !c.isolated.Has(m.From) && !c.isolated.Has(m.To) }); i >= 0 {
		m := c.inFlight[i]
		c.inFlight = slices.Delete(c.inFlight, i, i+1)
		c.deliver(m)
	}
}

func (c *cluster) deliver(m consensus.Message) {
	c.delivered = append(c.delivered, m)
	c.step(m.To, consensus.Input{Kind: consensus.InputMessage, Message: m})
}

// take removes the first message of a kind from the network.
func (c *cluster) take(kind consensus.MessageKind) consensus.Message {
	i := slices.IndexFunc(c.inFlight, func(m consensus.Message) bool { return m.Kind == kind })
	m := c.inFlight[i]
	c.inFlight = slices.Delete(c.inFlight, i, i+1)
	return m
}

func (c *cluster) restart(id consensus.NodeID) {
	m := topic.Type()
	c.starts++
	c.engines[id] = newNode(consensus.Config{ID: id, Nodes: consensus.FirstNodes(4), Seed: c.starts, Settings: c.settings, Machine: m.New(), Info: m.Info})
	c.step(id, consensus.Input{Kind: consensus.InputStart, Disk: c.disks[id]})
}

func (c *cluster) set(option int, value int64) {
	c.settings.Options[option] = value
	for _, id := range consensus.FirstNodes(4).Members() {
		c.step(id, consensus.Input{Kind: consensus.InputConfigure, Settings: c.settings})
	}
}

func (c *cluster) fire(id consensus.NodeID, timer consensus.TimerID) {
	c.step(id, consensus.Input{Kind: consensus.InputTimer, Timer: timer})
}

// expire ends the sessions of brokers, in order.
func (c *cluster) expire(ids ...consensus.NodeID) {
	for _, id := range ids {
		c.controller().nextExpiry = deadline{id, c.now} // earlier than the others, so there is no tie
		c.fire(controllerID, sessionTimer)
	}
}

func (c *cluster) request(id consensus.NodeID, command string) {
	c.seq++
	c.step(id, consensus.Input{Kind: consensus.InputRequest, Request: consensus.Request{Client: consensus.Client(1), Seq: c.seq, Command: []byte(command)}})
}

// wantReplies checks the replies since the last call.
func (c *cluster) wantReplies(want ...string) {
	c.Helper()
	if !slices.Equal(c.replies, want) {
		c.Fatalf("got replies %q, want %q", c.replies, want)
	}
	c.replies = nil
}

// wantPartition checks the controller's leader, ISR and ELR.
func (c *cluster) wantPartition(want string) {
	c.Helper()
	p := c.controller()
	if got := fmt.Sprint(p.leader, p.isr.Members(), p.elr.Members()); got != want {
		c.Fatalf("got partition %s, want %s", got, want)
	}
}

// Cases A to G are those of section 3.3 in the description of the specification. Each digit is the epoch of a record.
func TestTruncation(t *testing.T) {
	for _, tc := range []struct {
		name, leader, follower string
		diverging              string   // the epoch and end offset of each such response
		fetches                []offset // until the follower has caught up
	}{
		{"A: behind in the same epoch", "1111", "11", "", []offset{2, 4}},
		{"B: behind by an epoch", "1122", "11", "", []offset{2, 4}},
		{"C: ahead in the same epoch", "11", "1111", "(1 2)", []offset{4, 2}},
		{"D: ahead by an epoch", "11", "1122", "(1 2)", []offset{4, 2}},
		{"E: both forks have their own epoch", "1133", "1122", "(1 2)", []offset{4, 2, 4}},
		{"F: the shared epoch ends earlier at the follower", "11", "12", "(1 2)", []offset{2, 1, 2}},
		{"G: no shared epoch", "13", "22", "(1 1)", []offset{2, 0, 2}},
		{"the leader has only later epochs", "33", "12", "(2 0)", []offset{2, 0, 2}},
		{"the leader has nothing", "", "1", "(1 0)", []offset{1, 0}},
		{"several rounds (KIP-279)", "13", "24", "(3 2)(1 1)", []offset{2, 1, 0, 2}},
	} {
		c := newCluster(t)
		for id, epochs := range map[consensus.NodeID]string{3: tc.leader, 4: tc.follower} {
			for i, digit := range epochs {
				c.broker(id).log = append(c.broker(id).log, consensus.Entry{Term: consensus.Term(digit - '0'), Client: consensus.Client(1), Seq: uint32(i + 1)})
			}
		}
		c.controller().leaderEpoch, c.delivered = 4, nil
		c.isolate(2)
		c.expire(2)
		var diverging, log string
		var fetches []offset
		for _, envelope := range c.delivered {
			if m, _ := decode(&envelope); m.diverges {
				diverging += fmt.Sprintf("(%d %d)", m.lastEpoch, m.offset)
			} else if m.kind == kindFetch {
				fetches = append(fetches, m.offset)
			}
		}
		for _, e := range c.broker(4).log {
			log += fmt.Sprint(e.Term)
		}
		if diverging != tc.diverging || !slices.Equal(fetches, tc.fetches) || log != tc.leader {
			t.Errorf("%s: got %q, fetches %v and log %q, want %q, %v and %q", tc.name, diverging, fetches, log, tc.diverging, tc.fetches, tc.leader)
		}
	}
}

func TestLeaderWaitsForTheWholeISR(t *testing.T) {
	c := newCluster(t)
	c.isolate(1, 4)
	c.request(2, "produce a")
	c.fire(2, lagTimer)
	c.wantReplies() // Two replicas have it, but the controller has not removed the third.
	c.take(kindAlterPartition)
	c.fire(2, heartbeatTimer) // repeats the lost request
	c.isolate(4)
	c.wantReplies("0")
	c.wantPartition("N2 [N2 N3] []")
	c.isolate()
	c.wantPartition("N2 [N2 N3 N4] []")
}

func TestBelowTheMinimum(t *testing.T) {
	c := newCluster(t)
	c.expire(3, 4)
	c.request(2, "produce a")
	c.set(optAcks, 1)
	c.request(2, "produce b")
	c.request(2, "fetch 0")
	c.wantReplies("NOT_ENOUGH_REPLICAS", "0", "no record at offset 0")
	c.wantPartition("N2 [N2] [N4]")
	c.fire(3, heartbeatTimer)
	c.fire(2, fetchTimer)
	c.request(2, "fetch 0")
	c.wantReplies("0: b")
	c.wantPartition("N2 [N2 N3] []")
}

func TestMinimumIsCappedAtTheNumberOfReplicas(t *testing.T) {
	c := newCluster(t)
	c.set(optMinISR, 4)
	c.request(2, "produce a")
	c.wantReplies("0")
}

func TestElections(t *testing.T) {
	for _, tc := range []struct {
		name, want string
		then       func(c *cluster)
	}{
		{"the controller restarts", "nobody [] [N2 N3]", func(c *cluster) { c.restart(1) }},
		{"an ineligible replica returns", "nobody [] [N2 N3]", func(c *cluster) { c.fire(4, heartbeatTimer) }},
		{"unclean elections are enabled", "N4 [N4] []", func(c *cluster) { c.fire(4, heartbeatTimer); c.set(optUncleanElections, 1) }},
		{"an eligible replica returns", "N3 [N3] [N2]", func(c *cluster) { c.fire(3, heartbeatTimer) }},
		{"the last leader restarts", "nobody [] [N3]", func(c *cluster) { c.restart(2) }},
		{"both eligible replicas restart", "N2 [N2 N3] []", func(c *cluster) { c.restart(2); c.restart(3) }},
		{"the minimum changes", "nobody [] []", func(c *cluster) { c.set(optMinISR, 1); c.fire(3, heartbeatTimer) }},
	} {
		t.Run(tc.name, func(t *testing.T) {
			c := newCluster(t)
			c.expire(4, 3, 2)
			tc.then(c)
			c.wantPartition(tc.want)
		})
	}
}

func TestRestartedLeaderWaitsForItsOldSession(t *testing.T) {
	c := newCluster(t)
	c.request(2, "produce a")
	c.restart(2)
	c.request(2, "produce b")
	c.wantReplies("0", "NOT_LEADER_OR_FOLLOWER")
	c.expire(2)
	c.wantPartition("N3 [N3 N4] []")
	c.fire(2, heartbeatTimer)
	c.wantPartition("N3 [N2 N3 N4] []")
}

func TestDeposedLeaderCommitsNothingAndRetryIsNotAppended(t *testing.T) {
	c := newCluster(t)
	c.isolate(4)
	c.request(2, "produce a")
	c.isolate(2)
	c.expire(2)
	c.fire(2, lagTimer)
	c.deliver(c.take(kindAlterPartition))
	c.wantPartition("N3 [N3 N4] []")
	c.wantReplies()
	c.seq--
	c.request(3, "produce a")
	c.wantReplies("0")
	if end := c.broker(3).logEnd(); end != 1 {
		t.Errorf("the log has %d records", end)
	}
}

// delayedJoin returns a cluster whose leader has asked to add N4 to the ISR, and that request.
func delayedJoin(t *testing.T) (*cluster, consensus.Message) {
	c := newCluster(t)
	c.expire(4)
	c.fire(4, heartbeatTimer)
	c.isolate(1)
	c.fire(4, fetchTimer)
	request := c.take(kindAlterPartition)
	c.isolate()
	return c, request
}

// KIP-497: the controller may already have added the follower.
func TestLeaderWaitsForAJoiningFollower(t *testing.T) {
	c, _ := delayedJoin(t)
	c.isolate(4)
	c.now += 2 * c.broker(2).opt.lagTimeMax
	c.request(2, "produce a")
	c.wantReplies()
}

// KIP-903: the follower may have lost what it had fetched.
func TestControllerRejectsAnEarlierIncarnation(t *testing.T) {
	c, request := delayedJoin(t)
	c.expire(4)
	c.restart(4)
	c.deliver(request)
	c.wantPartition("N2 [N2 N3] []")
}

func TestRejectedChangeStaysRejected(t *testing.T) {
	c, request := delayedJoin(t)
	c.expire(4)
	c.deliver(request)
	c.fire(4, heartbeatTimer)
	c.deliver(request)
	c.wantPartition("N2 [N2 N3] []")
}

// KAFKA-7128: the new leader does not know yet that its record is committed.
func TestFollowerMustReachTheStartOfTheEpoch(t *testing.T) {
	c := newCluster(t)
	c.isolate(4)
	c.expire(4)
	c.request(2, "produce a")
	c.wantReplies("0")
	c.isolate(2, 4)
	c.expire(2)
	c.inFlight = nil
	c.isolate(2, 3)
	c.fire(4, heartbeatTimer)
	fetch := c.take(kindFetch)
	c.isolate(2, 4)
	c.deliver(fetch)
	c.wantPartition("N3 [N3] [N2]")
	c.isolate(2)
	c.wantPartition("N3 [N3 N4] []")
}

func TestLag(t *testing.T) {
	c := newCluster(t)
	leader := c.broker(2)
	if leader.nextLaggard != (deadline{}) {
		t.Errorf("%v lags behind an empty log", leader.nextLaggard.broker)
	}
	c.isolate(4)
	c.request(2, "produce a")
	// N4 is always one record behind, so it was caught up at its previous fetch. There is a check every 750 ms.
	for _, check := range []consensus.Time{1500, 3000, 3750} {
		c.now += consensus.Second
		c.deliver(c.take(kindFetchResponse))
		c.request(2, "produce a")
		c.deliver(c.take(kindFetch))
		if want := (deadline{4, check * consensus.Millisecond}); leader.nextLaggard != want {
			t.Errorf("got the deadline %v, want %v", leader.nextLaggard, want)
		}
	}
}

func TestOldMessagesChangeNothing(t *testing.T) {
	c := newCluster(t)
	c.request(2, "produce a")
	c.expire(2)
	c.fire(2, heartbeatTimer)
	c.request(3, "produce b")
	c.request(3, "produce c")
	for _, m := range slices.Clone(c.delivered) {
		before := c.engines[m.To].Inspect().Fields
		c.deliver(m)
		if !slices.Equal(before, c.engines[m.To].Inspect().Fields) {
			t.Fatalf("%v changed %v to %v", describe(m), before, c.engines[m.To].Inspect().Fields)
		}
	}
}

func TestStoppingBrokerIgnoresAnOldFetchResponse(t *testing.T) {
	c := newCluster(t)
	c.isolate(3)
	c.request(2, "produce a")
	old := c.take(kindFetchResponse)
	c.isolate()
	c.expire(4, 2)
	c.isolate(2)
	c.fire(2, heartbeatTimer)
	c.deliver(c.take(kindHeartbeat))
	c.step(3, consensus.Input{Kind: consensus.InputStop})
	c.wantPartition("N2 [N2] [N3]")
	c.deliver(old)
	if c.broker(3).logEnd() != 0 {
		t.Error("N3 appends a response from N2's earlier epoch")
	}
}

func TestRestartKeepsOnlyWhatWasFlushed(t *testing.T) {
	c := newCluster(t)
	want := func(end, watermark offset) {
		t.Helper()
		c.restart(2)
		if c.broker(2).logEnd() != end || c.broker(2).highWatermark != watermark {
			t.Fatalf("got %v, want the log end %d and the high watermark %d", c.broker(2).Inspect().Fields, end, watermark)
		}
	}
	c.request(2, "produce a")
	c.isolate(2)
	c.request(2, "produce b")
	c.fire(2, flushTimer)
	c.request(2, "produce c")
	c.disks[2] = append(c.disks[2], recordEntry) // a torn write
	want(2, 1)
	c.expire(2)
	c.isolate() // N2 truncates b.
	want(1, 1)
}

func TestLongBacklogIsSplit(t *testing.T) {
	c := newCluster(t)
	c.isolate(4)
	for range 2*batchMax + 2 {
		c.request(2, strings.Repeat("x", consensus.CommandMax))
	}
	c.isolate()
	if slices.ContainsFunc(c.delivered, func(m consensus.Message) bool { return len(m.Data) > consensus.MessageMax }) {
		t.Error("a message is too long")
	}
	if got, want := c.broker(4).logEnd(), c.broker(2).logEnd(); got != want {
		t.Errorf("the follower has %d records, want %d", got, want)
	}
}

// FuzzMessage delivers one arbitrary message. Nothing may panic, and an invalid message must change nothing.
func FuzzMessage(f *testing.F) {
	c, request := delayedJoin(nil)
	c.request(2, "produce a")
	for _, m := range append(c.delivered, request) {
		for to := range uint8(4) {
			f.Add(uint8(m.From), to, uint8(m.Kind), m.Data)
			f.Add(uint8(m.From), to, uint8(m.Kind), bytes.Repeat([]byte{9}, len(m.Data)))
		}
	}
	f.Fuzz(func(t *testing.T, from, to, kind uint8, data []byte) {
		c := newCluster(t)
		m := consensus.Message{From: consensus.NodeID(from), To: consensus.NodeID(1 + to%4), Kind: consensus.MessageKind(kind), Term: 1, Data: data}
		before := c.engines[m.To].Inspect().Fields
		c.deliver(m)
		if _, ok := decode(&m); len(describe(m)) == 0 || !ok && !slices.Equal(before, c.engines[m.To].Inspect().Fields) {
			t.Errorf("after %v, the node has %v", describe(m), c.engines[m.To].Inspect().Fields)
		}
	})
}

func TestHighWatermarkWaitsForAFollowerThatCouldJoin(t *testing.T) {
	c := newCluster(t)
	c.expire(4)
	c.fire(4, heartbeatTimer)
	c.isolate(4)
	c.now = c.broker(2).opt.lagTimeMax - 1
	c.request(2, "produce a")
	c.wantPartition("N2 [N2 N3] []")
	c.wantReplies()
	c.now++
	c.fire(2, fetchTimer)
	c.wantReplies("0")
}

func TestSilentBrokerIsFencedAfterTheClockIsSetBack(t *testing.T) {
	c := newCluster(t)
	for _, c.now = range []consensus.Time{-consensus.Second, -consensus.Second + 1} {
		c.fire(2, heartbeatTimer)
		c.fire(3, heartbeatTimer)
	}
	c.fire(controllerID, sessionTimer)
	c.wantPartition("N2 [N2 N3] []")
}

// A controller that started over would reuse epochs, and trust brokers that are behind.
func TestWipedControllerAppointsNobody(t *testing.T) {
	c := newCluster(t)
	c.engines[controllerID] = newNode(consensus.Config{ID: controllerID, Nodes: consensus.FirstNodes(4), Wiped: true})
	c.step(controllerID, consensus.Input{Kind: consensus.InputStart})
	c.request(2, "produce a")
	c.restart(2)
	c.wantReplies("0")
	c.wantPartition("nobody [] []")
}
