package primarybackup_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/lock"
	"parley/consensus/systems/primarybackup"
)

// observer knows a node only from its effects, as the page does.
type observer struct {
	role            uint8
	term            consensus.Term
	leader          consensus.NodeID
	commit, applied consensus.Index
	entries         []consensus.Note
	votes           consensus.NodeSet
	progress        [4]consensus.Progress
	timers          [3]consensus.Duration // positive if the timer is set
}

// follow takes the effects of a step, and checks that they describe the state after it.
func (o *observer) follow(t *testing.T, out *consensus.Effects, s consensus.State) {
	for _, n := range out.Notes {
		switch n.Kind {
		case consensus.NoteRole:
			o.role = n.Sub
		case consensus.NoteTerm:
			o.term = n.Term
		case consensus.NoteLeader:
			o.leader = n.Peer
		case consensus.NoteCommit:
			o.commit = consensus.Index(n.A)
		case consensus.NoteApply:
			o.applied = consensus.Index(n.A)
		case consensus.NoteEntry:
			o.entries = append(o.entries, n)
		case consensus.NoteTruncate:
			o.entries = o.entries[:min(len(o.entries), int(n.A)-1)]
		case consensus.NoteTally:
			o.votes = consensus.NodeSet{uint64(n.A)}
		case consensus.NoteProgress:
			o.progress[n.Peer] = consensus.Progress{Peer: n.Peer, Next: consensus.Index(n.A), Match: consensus.Index(n.B)}
		}
	}
	for _, change := range out.Timers {
		o.timers[change.Timer] = change.After
	}
	var entries []consensus.Note
	for i, e := range s.Entries {
		entries = append(entries, e.Note(consensus.NoteEntry, consensus.Index(i+1)))
	}
	if o.role != s.Role || o.term != s.Term || o.leader != s.Leader || o.commit != s.Commit || o.applied != s.Applied || !slices.Equal(o.entries, entries) {
		t.Fatalf("the notes say %+v, but the state is %+v", *o, s)
	}
	leads := s.Role == primarybackup.Primary
	if leads && !slices.Equal(s.Progress, slices.DeleteFunc(slices.Clone(o.progress[:]), func(p consensus.Progress) bool { return p.Peer == consensus.None })) {
		t.Fatalf("the notes say %v, but the progress is %v", o.progress, s.Progress)
	}
	if (o.timers[primarybackup.HeartbeatTimer] > 0) != leads || (o.timers[primarybackup.ViewChangeTimer] > 0) == leads {
		t.Fatalf("role %d has the timers %v", s.Role, o.timers)
	}
	switch {
	case s.Role == primarybackup.Candidate:
		expectFields(t, s.Fields, "agree = "+o.votes.String(), "primary = "+consensus.None.String())
	case s.Role == primarybackup.Backup && o.votes.Len() > 0:
		t.Fatalf("a backup still has the votes %v", o.votes)
	}
}

// tells checks that sentences with these beginnings were told since the last call, in this order.
func (c *cluster) tells(want ...string) {
	c.t.Helper()
	rest := c.told
	for _, beginning := range want {
		i := slices.IndexFunc(rest, func(s string) bool { return strings.HasPrefix(s, beginning) })
		if i < 0 {
			c.t.Fatalf("%q is missing or too early in:\n%s", beginning, strings.Join(c.told, "\n"))
		}
		rest = rest[i+1:]
	}
	c.told = nil
}

func (c *cluster) expire(id consensus.NodeID, timer consensus.TimerID) {
	c.step(id, consensus.Input{Kind: consensus.InputTimer, Timer: timer})
}

// After any crashes, losses and delays, a backup has applied just what its disk holds. A new primary makes all nodes equal.
func TestNodesAgreeWithTheirDisksAndInTheEndWithEachOther(t *testing.T) {
	for seed := range 60 {
		r := consensus.Rand(seed)
		anyNode := func() consensus.NodeID { return consensus.NodeID(1 + r.Below(3)) }
		c := newCluster(t, map[string]int64{"copies": 1 + r.Below(3), "votes": 1 + r.Below(2)})
		var delayed []consensus.Message
		for step := range uint32(80) {
			switch id := anyNode(); r.Below(12) {
			case 0:
				c.restart(id)
			case 1:
				c.timeOut(id)
			case 2:
				c.heartbeat(id)
			case 3:
				c.inFlight, delayed = delayed, c.inFlight
			case 4, 5, 6:
				c.deliver(id, anyNode(), anyNode())
			default:
				c.write(id, int(anyNode()), 1+step/4)
			}
			id := anyNode()
			restarted := &cluster{t: t, machine: c.machine, settings: c.settings, disks: c.disks}
			restarted.restart(id)
			got, want := c.nodes[id].Inspect(), restarted.nodes[id].Inspect()
			if got.Term != want.Term || len(got.Entries) != len(want.Entries) || got.Role != primarybackup.Primary && !slices.Equal(got.Machine, want.Machine) {
				t.Fatalf("seed %d: %v has %+v, but its disk has %+v", seed, id, got, want)
			}
		}
		c.deliver()
		c.restart(1, 2)
		c.timeOut(1)
		c.deliver(1, 2, 3)
		c.write(1, 4, 1)
		c.deliver(1, 2, 3)
		for _, backup := range c.nodes[2:] {
			if got, want := backup.Inspect(), c.nodes[1].Inspect(); !reflect.DeepEqual(got.Entries, want.Entries) || !slices.Equal(got.Machine, want.Machine) {
				t.Fatalf("seed %d: a backup has %+v, but the primary has %+v", seed, got, want)
			}
		}
	}
}

func TestTheStoryOfALostWrite(t *testing.T) {
	c := newCluster(t, map[string]int64{"copies": 2})
	c.write(1, 1, 1)
	c.timeOut(1)
	c.tells("N1 starts as a backup", "N1 cannot serve C1", "N1 knows of no primary")
	c.write(1, 1, 1)
	c.write(1, 1, 1)
	c.deliver(1, 2)
	c.write(1, 1, 1)
	c.tells("N1 writes C1's request 1 at index 1", "N1 already has C1's request 1,", "N2 copies entry 1 from N1",
		"N1 responds to C1's request 1: 2 nodes have the write", "N1 has already executed C1's request 1")
	c.write(1, 1, 2)
	c.write(1, 2, 1)
	c.deliver()
	c.timeOut(2)
	c.deliver(1, 2)
	c.tells("N2 timed out waiting for N1", "N1 yields to N2", "N1 is no longer the primary and rejects C1's request 2",
		"N1 is no longer the primary and rejects C2's request 1", "N1 asks N2 for everything from index 1 on", "N1 deletes entries 2–3")
	c.write(1, 1, 2)
	c.write(1, 1, 0)
	c.restart(1)
	c.tells("N1 is a backup and redirects C1 to N2", "N1 ignores an invalid message from C1", "N1 restarts as a backup")
}

func TestTheStoryOfAPrimaryThatLosesItsFollowers(t *testing.T) {
	c := ledByN1(t, map[string]int64{"votes": 2})
	c.tells("N1 timed out waiting for a primary. It needs 2 nodes", "N2 has not heard from a primary lately either", "N1 takes over: 2 nodes agree")
	c.now += 150*consensus.Millisecond - 1 // The view-change timeout is 200 ms, and the next heartbeat is 50 ms away.
	c.heartbeat(1)
	c.expectPrimaries(1)
	c.deliver()
	c.now++
	c.heartbeat(1)
	c.expire(2, primarybackup.ViewChangeTimer)
	c.tells("N1 steps down as primary: fewer than 2 nodes", "N2 does not try to take over")
	c.now += 50 * consensus.Millisecond
	c.expire(2, primarybackup.ViewChangeTimer)
	c.deliver(1, 2, 3)
	c.tells("N1 refuses to let N2 take over", "N3 has not heard from a primary lately either", "N2 takes over")
}

func TestANewPrimaryAnswersReadsAtOnceAndWritesInTheirTurn(t *testing.T) {
	c := ledByN1(t, map[string]int64{"copies": 2})
	c.write(1, 1, 1)
	c.write(1, 1, 2)
	c.deliver()
	c.heartbeat(1)
	c.deliver(1, 2)
	c.expect("C1 #1: ok", "C1 #2: ok")
	c.timeOut(2)
	c.write(2, 1, 3)
	c.request(2, 2, 1, "balance alice")
	c.expect("C2 #1: 98")
	c.shows(2, "primary = N2", "entries = 3")
	c.deliver(2, 3)
	c.expect("C1 #3: ok")
	c.tells("N1 sends heartbeats", "N2 copies entries 1–2 from N1", "N2 serves C2's read 1 from")
}

func TestACandidateThatAgreesToALaterViewGivesUpItsOwn(t *testing.T) {
	c := newCluster(t, map[string]int64{"votes": 2})
	c.timeOut(2)
	c.deliver()
	c.timeOut(1)
	c.deliverFirst()
	c.shows(2, "role = backup", "view = 20.N1")
}

func TestEachMessageOfThePrimaryRestartsTheViewChangeTimer(t *testing.T) {
	c := ledByN1(t, nil)
	c.observers[2].timers[primarybackup.ViewChangeTimer] = 1
	c.heartbeat(1)
	c.deliver(1, 2)
	if wait := c.observers[2].timers[primarybackup.ViewChangeTimer]; wait < 200*consensus.Millisecond || wait > 300*consensus.Millisecond {
		t.Errorf("the backup waits %v", wait)
	}
}

func TestAnAnsweredCopyKeepsThePrimaryInOffice(t *testing.T) {
	c := ledByN1(t, map[string]int64{"votes": 2})
	for range 5 {
		c.now += 100 * consensus.Millisecond
		c.heartbeat(1)
		c.deliver(1, 2)
	}
	c.expectPrimaries(1)
}

func TestWhoAgreesToAView(t *testing.T) {
	for name, k := range map[string]struct {
		before func(*cluster)
		agrees string
	}{
		"a new node":           {func(*cluster) {}, "true"},
		"an earlier candidate": {func(c *cluster) { c.timeOut(2); c.now += consensus.Second }, "true"},
		"a later candidate":    {func(c *cluster) { c.timeOut(2) }, "false"}, // At the same time, the higher node is later.
		"a primary":            {func(c *cluster) { c.timeOut(2); c.deliver(2, 3); c.now += consensus.Second }, "false"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, map[string]int64{"votes": 2})
			k.before(c)
			c.deliver()
			c.expire(1, primarybackup.ViewChangeTimer)
			expectFields(t, primarybackup.Describe(c.deliverFirst()), "agrees = "+k.agrees)
		})
	}
}

// deliverFirst passes on the first message, and returns the reply to it. All other messages are lost.
func (c *cluster) deliverFirst() (reply consensus.Message) {
	m := c.inFlight[0]
	c.inFlight = nil
	c.step(m.To, consensus.Input{Kind: consensus.InputMessage, Message: m})
	return c.inFlight[0]
}

func TestAVoteCountsOnlyForItsOwnViewAndWhileItIsFresh(t *testing.T) {
	c := newCluster(t, map[string]int64{"votes": 2})
	c.timeOut(1)
	vote := c.deliverFirst()
	c.now += 150 * consensus.Millisecond
	c.deliver(1, 2)
	c.expectPrimaries()
	c.timeOut(1)
	c.step(1, consensus.Input{Kind: consensus.InputMessage, Message: vote})
	c.shows(1, "agree = "+consensus.SetOf(1).String())
}

func TestACandidateFollowsThePrimaryThatItHearsAgain(t *testing.T) {
	c := ledByN1(t, map[string]int64{"votes": 2})
	c.timeOut(3)
	c.deliver()
	c.write(1, 1, 1)
	c.deliver(1, 3)
	c.shows(3, "role = backup", "primary = N1", "view = 10.N1", "entries = 1")
}

func TestConfirmationsOfAnEarlierViewDoNotCount(t *testing.T) {
	c := ledByN1(t, map[string]int64{"copies": 2})
	c.write(1, 1, 1)
	confirmation := c.deliverFirst()
	expectFields(t, primarybackup.Describe(confirmation), "view = 10.N1", "has the primary's log up to = 1")
	c.restart(1)
	c.deliver(1, 2)
	c.tells("N1 ignores a late reply from N2")
	c.timeOut(1)
	c.step(1, consensus.Input{Kind: consensus.InputMessage, Message: confirmation})
	c.write(1, 1, 1)
	c.expect()
	c.deliver(1, 3)
	c.write(1, 1, 1)
	c.expect("C1 #1: ok")
}

func TestAPrimaryForgetsWhatBackupsHadInItsLastView(t *testing.T) {
	c := ledByN1(t, nil)
	c.write(1, 1, 1)
	c.deliver(1, 2, 3)
	c.timeOut(2)
	c.deliver(1, 2)
	c.timeOut(1)
	c.shows(1, "role = primary", "N2 has = 0", "N3 has = 0")
}

func TestTheTimerOfAnotherRoleDoesNothing(t *testing.T) {
	c := ledByN1(t, nil)
	c.told = nil
	c.timeOut(1)
	c.heartbeat(2)
	c.expire(1, primarybackup.DeadlineTimer)
	c.expire(2, primarybackup.DeadlineTimer)
	if len(c.told) > 0 || len(c.inFlight) > 0 {
		t.Errorf("%q, and %d messages", c.told, len(c.inFlight))
	}
}

func TestWithoutItsRuleOnlyARepeatedRequestIsCarriedOutAgain(t *testing.T) {
	c := newCluster(t, nil)
	once, _ := primarybackup.Algorithm().Protocol.Rule("primary-backup.once")
	c.settings.Off = c.settings.Off.With(once)
	c.restart(1, 2, 3)
	c.timeOut(1)
	c.write(1, 1, 1)
	c.write(1, 1, 1)
	c.deliver(1, 2)
	c.expectAlice("98", "98", "100")
	c.tells("N1 executes C1's request 1 again, at index 2", "N2 executes C1's request 1 again, at index 2")
}

func TestThePrimaryEndsASessionThroughTheLog(t *testing.T) {
	c := newCluster(t, nil)
	c.machine = lock.Type()
	c.restart(1, 2, 3)
	c.timeOut(1)
	c.request(1, 1, 1, "session s for 100")
	c.deliver(1, 2, 3)
	if primary, backup := c.observers[1].timers[primarybackup.DeadlineTimer], c.observers[2].timers[primarybackup.DeadlineTimer]; primary != 100*consensus.Millisecond || backup > 0 {
		t.Errorf("the primary waits %v, and a backup %v", primary, backup)
	}
	c.now += 100 * consensus.Millisecond
	c.expire(1, primarybackup.DeadlineTimer)
	expectFields(t, primarybackup.Describe(c.inFlight[0]), "index 2 = expire s@1 ("+consensus.Clock.String()+", request 1)")
	c.deliver(1, 2, 3)
	c.shows(2, "applied = 2")
}
