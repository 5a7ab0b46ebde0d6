package page_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/internal/tier"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
)

// mainButtons are the buttons below the ring. Each reports whether it was enabled.
var mainButtons = []struct {
	name  string
	press func(*pagetest.Visitor) bool
}{
	{"request", func(p *pagetest.Visitor) bool { return pressIf(p, true, func() { p.Requests.SendWrite(0) }) }},
	{"duel", func(p *pagetest.Visitor) bool { return pressIf(p, p.Requests.CanDuel(), p.Requests.StartDuel) }},
	{"crash", func(p *pagetest.Visitor) bool { return pressIf(p, p.Leads(), p.Actions.CrashLeader) }},
	{"split", func(p *pagetest.Visitor) bool {
		return pressIf(p, p.Side().Groups(player.SplitMinority) != nil && !p.Side().CutAwaitsLeader(), p.Actions.Split)
	}},
	{"restart", func(p *pagetest.Visitor) bool { return pressIf(p, p.Actions.CanRestartAll(), p.Actions.RestartAll) }},
	{"heal", func(p *pagetest.Visitor) bool { return pressIf(p, p.Actions.CanHeal(), p.Actions.Heal) }},
}

func pressIf(p *pagetest.Visitor, enabled bool, click func()) bool {
	if enabled {
		p.Acted(click)
	}
	return enabled
}

// isSettled reports whether no request and no election is pending.
func isSettled(s *player.Side) bool {
	st := s.State()
	hasLeader := s.Leader() != consensus.None && s.Run.Cluster().CanDecide(st, st.Node(s.Leader()))
	return (hasLeader || !s.ElectsLeader()) && !slices.ContainsFunc(st.Clients, func(c trace.ClientState) bool { return c.HasRequest })
}

// watch plays until done holds. It returns the real time that took, and the longest time without a meaningful event.
// It judges events by themselves, not by the beats that the pacer uses.
func watch(p *pagetest.Visitor, done func(*player.Side) bool) (total, longestGap consensus.Duration) {
	const frame = second / 30
	s := p.Side()
	for gap := frame; !done(s); gap += frame {
		if total += frame; total > 300*second {
			p.T.Fatalf("still pending at %v: %s", p.Player.T(), p.Screen().Top.Headline)
		}
		from := s.Cursor.Events
		p.Tick(frame)
		p.Pump()
		longestGap = max(longestGap, gap)
		for i := from; i < s.Cursor.Events; i++ {
			switch e := s.Run.Event(i); e.Kind {
			case trace.Role, trace.Term, trace.Vote, trace.Tally, trace.Leader, trace.Entry, trace.Register, trace.Commit, trace.Chosen,
				trace.Apply, trace.Replicas, trace.Refuse, trace.Response, trace.GiveUp:
				gap = 0
			case trace.Send:
				returnsData := e.Flags == consensus.FlagReply|consensus.FlagPayload
				if isRefusal := e.Flags&consensus.FlagNo != 0; isRefusal || returnsData || e.IsClientMessage() || advancesTakeover(s, e) {
					gap = 0
				}
			}
		}
	}
	return total, longestGap
}

// advancesTakeover reports whether a message from or to a candidate is a reaction to another one, rather than a heartbeat
// or a retransmission. Some rounds of a recovery only ask questions.
func advancesTakeover(s *player.Side, e *trace.Event) bool {
	isCandidate := func(id consensus.NodeID) bool { return s.Node(id) != nil && s.Run.Role(s.Node(id).Role).CollectsVotes }
	return (isCandidate(e.Node) || isCandidate(e.Peer)) && s.Run.Index.CauseOf(e.ID) != 0 && !s.Run.IsHeartbeat(e.ID)
}

func TestSampledSomethingHappensEveryThreeSeconds(t *testing.T) {
	offered := pagetest.Open(t, nil).Player.OfferedAlgorithms
	for _, algorithm := range tier.Sample([]string{"raft", "synod"}, offered) {
		var cases int
		var worst consensus.Duration
		for _, first := range mainButtons {
			for _, next := range mainButtons {
				for _, waits := range []bool{false, true} {
					p := pagetest.PausedAt(t, "engine "+algorithm+"\nmachine kv\nat 300ms request c1: set x 1\n", second)
					p.TogglePlay()
					if !first.press(p) {
						break
					}
					// Without a stable leader, there is a proposer to crash only during a request.
					_, before := watch(p, func(s *player.Side) bool { return isSettled(s) || !waits && (s.ElectsLeader() || p.Leads()) })
					if !next.press(p) || !p.Side().Run.HasQuorum(p.Side().State()) {
						continue
					}
					// The quorum can still be lost, if a fenced node exits.
					_, after := watch(p, func(s *player.Side) bool { return isSettled(s) || !s.Run.HasQuorum(s.State()) })
					cases, worst = cases+1, max(worst, before, after)
					if gap := max(before, after); gap > 3*second {
						t.Errorf("%s, %s then %s (waiting in between: %t): nothing happens for %v", algorithm, first.name, next.name, waits, gap)
					}
				}
			}
		}
		t.Logf("%s: %d cases, at most %v without an event", algorithm, cases, worst)
		if cases < 8 {
			t.Errorf("%s has too few cases", algorithm)
		}
	}
}

func TestARequestToACrashedLeaderEndsWithinFifteenSeconds(t *testing.T) {
	p := pagetest.Open(t, nil)
	watch(p, func(s *player.Side) bool { return s.RequestCount() > 0 && isSettled(s) })
	p.Acted(p.Actions.CrashLeader)
	crashedAt := p.Player.T()
	election, _ := watch(p, isSettled)
	p.Acted(func() { p.Requests.SendWrite(0) })
	untilSkip, _ := watch(p, func(*player.Side) bool { return p.Player.IsSkipping() })
	pagetest.Contains(t, "the headline", p.Screen().Top.Headline, "is still waiting for N3, which is down.")
	rest, _ := watch(p, isSettled)
	t.Logf("the election takes %v, and the request %v", election, untilSkip+rest)
	if untilSkip+rest > 15*second {
		t.Error("the request takes too long")
	}
	p.Play(30 * second)
	if w := p.Timeline.Window(); w.Start > crashedAt || w.Start+w.Span < p.Player.T() {
		t.Errorf("at %v the timeline shows %v, without the crash at %v", p.Player.T(), w, crashedAt)
	}
}

func TestIdleFetchesDoNotSlowKafkaDown(t *testing.T) {
	for _, faults := range []string{
		"crash n2", "crash n4", "cut n2 > n4\nat 1s request c1 via n2: set x 1", "partition n2",
		"crash n2\nat 1010ms restart n2", "crash n2\nat 1s crash n3\nat 1s crash n4",
	} {
		p := pagetest.PausedAt(t, "engine kafka\nnodes 4\nat 1s "+faults+"\n", second)
		p.TogglePlay()
		total, _ := watch(p, func(s *player.Side) bool { return s.Node(1).Replicas[consensus.InSyncReplicas].Len() < 3 })
		t.Logf("%q: the in-sync set shrinks after %v", faults, total)
		if total > 20*second {
			t.Errorf("%q takes too long", faults)
		}
	}
}

func TestMonitoringDoesNotSlowRedisDown(t *testing.T) {
	for _, faults := range []string{"crash n4", "partition n1 n4\nat 2500ms heal all", "crash n4\nat 1s crash n2\nat 1s crash n3\nat 3s restart n2"} {
		p := pagetest.PausedAt(t, "engine redis\nnodes 6\nlatency 6ms jitter 2ms\nat 1s "+faults+"\n", second)
		p.TogglePlay()
		total, idle := watch(p, func(s *player.Side) bool { return s.Node(1).Leader != 4 && !s.Run.Leaders(s.State()).Has(4) })
		t.Logf("%q: N4 is replaced after %v, and idle for at most %v", faults, total, idle)
		if total > 30*second || idle > 5*second {
			t.Errorf("%q takes too long", faults)
		}
	}
}
