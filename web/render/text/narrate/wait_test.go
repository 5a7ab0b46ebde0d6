package narrate_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/narrate"
)

func client(n int) view.Pick { return view.Pick{Node: consensus.Client(n)} }

func node(n consensus.NodeID) view.Pick { return view.Pick{Node: n} }

func entry(n consensus.NodeID, i consensus.Index) view.Pick {
	return view.Pick{Node: n, Entry: i}
}

// waits is what is said about one thing at one moment.
type waits struct {
	at   consensus.Time
	pick view.Pick
	want string
}

func TestWhatRaftWaitsFor(t *testing.T) {
	checkWaits(t, "nodes 5\nclients 1\nseed 1\nlatency 10ms jitter 0s\n"+
		"at 10ms timeout n3\nat 60ms partition n3 n4 | n1 n2 n5\nat 70ms request c1 via n3: set x 1\n"+
		"at 200ms crash n3\n", []waits{
		{5 * ms, node(4), "N4 will not start an election for another 266 ms."},
		{15 * ms, node(3), "N3 cannot become the leader of term 1 yet: it has 1 of the 3 votes it needs. N1, N2, N4 and N5 may still reply: messages are in flight."},
		{100 * ms, node(3), "N3 cannot commit x=1: it is on 2 of 5 nodes and needs 3. N3 cannot reach N1, N2 and N5."},
		{100 * ms, entry(3, 2), "N3 cannot commit x=1: it is on 2 of 5 nodes and needs 3. N3 cannot reach N1, N2 and N5."},
		{100 * ms, client(1), "C1 is waiting for a response from N3. N3 cannot commit x=1: it is on 2 of 5 nodes and needs 3. N3 cannot reach N1, N2 and N5. If no response arrives, C1 will try N4 in 470 ms."},
		{210 * ms, node(3), "N3 does nothing until someone restarts it."},
		{210 * ms, client(1), "C1 is waiting for N3, which is down. If no response arrives, C1 will try N4 in 360 ms."},
	})
}

func TestWhyFigure8NeedsItsRule(t *testing.T) {
	_, script, _ := library.Find("raft-figure-8")
	checkWaits(t, script, []waits{
		{90 * ms, node(1), "N1 does not commit index 2 yet: it is from term 2, and N1 counts replicas only for entries from term 4. It will be committed along with the first entry of term 4, which does not exist yet. Without this rule: The leader commits an entry from an earlier term because a majority has it, but a later leader can still overwrite it."},
		{90 * ms, entry(3, 2), "N1 does not commit index 2 yet: it is from term 2, and N1 counts replicas only for entries from term 4. It will be committed along with the first entry of term 4, which does not exist yet. Without this rule: The leader commits an entry from an earlier term because a majority has it, but a later leader can still overwrite it."},
		{390 * ms, entry(5, 2), "N5 does not commit index 2 yet: it is from term 3, and N5 counts replicas only for entries from term 5. It will be committed along with the first entry of term 5, which does not exist yet. Without this rule: The leader commits an entry from an earlier term because a majority has it, but a later leader can still overwrite it."},
	})
}

// The synopsis tells that an entry is held back, although nothing changes then.
func TestFeedTellsWhatIsHeldBack(t *testing.T) {
	_, script, _ := library.Find("raft-figure-8")
	r := viewtest.Open(t, script).Until(101 * ms)
	if synopsis := told(narrate.Feed(r.Run, r.Run.CursorAt(95*ms), narrate.FeedQuery{LinesBefore: 500})); !strings.Contains(synopsis, "N1 does not commit index 2 yet") {
		t.Errorf("the rule of Figure 8 is not told in\n%s", synopsis)
	}
}

func TestWhatPaxosWaitsFor(t *testing.T) {
	checkWaits(t, "engine multipaxos\nnodes 5\nclients 1\nseed 1\nlatency 10ms jitter 0s\n"+
		"at 10ms timeout n3\nat 60ms partition n3 n4 | n1 n2 n5\nat 70ms request c1 via n3: set x 1\n", []waits{
		{5 * ms, node(4), "N4 will not try to become the leader for another 266 ms."},
		{15 * ms, node(3), "N3 cannot lead yet: 1 of 5 acceptors promised ballot 1.N3, and it needs 3. N1, N2, N4 and N5 may still reply: messages are in flight."},
		{100 * ms, node(3), "x=1 is not chosen in slot 1 yet: 2 of 5 acceptors accepted it with ballot 1.N3, and it needs 3. N3 cannot reach N1, N2 and N5."},
		{100 * ms, entry(4, 1), "x=1 is not chosen in slot 1 yet: 2 of 5 acceptors accepted it with ballot 1.N3, and it needs 3. N3 cannot reach N1, N2 and N5."},
	})
	checkWaits(t, "engine synod\nnodes 5\nclients 2\nseed 1\nlatency 10ms jitter 0s\n"+
		"at 1ms partition n3 n4 | n1 n2 n5\nat 10ms request c1 via n3: set x 1\nat 100ms heal all\nat 200ms request c1 via n3: set x 2\nat 200ms request c2 via n5: set x 3\n", []waits{
		{50 * ms, node(3), "N3 cannot propose a value yet: 2 of 5 acceptors promised ballot 1.N3, and it needs 3. N3 cannot reach N1, N2 and N5."},
		{50 * ms, client(1), "C1 is waiting for a response from N3. N3 cannot propose a value yet: 2 of 5 acceptors promised ballot 1.N3, and it needs 3. N3 cannot reach N1, N2 and N5. If no response arrives, C1 will try N4 in 460 ms."},
		{232 * ms, node(3), "N3 waits another 8 ms before retrying with a higher ballot."},
		{232 * ms, node(5), "N5's value is not chosen yet: 1 of 5 acceptors accepted it with ballot 1.N5, and it needs 3. N1, N2, N3 and N4 may still reply: messages are in flight."},
	})
}

func TestWhatPrimaryBackupWaitsFor(t *testing.T) {
	checkWaits(t, "engine primary-backup\nnodes 3\nclients 1\nseed 1\nlatency 10ms jitter 0s\noption copies 3\noption votes 2\n"+
		"at 5ms crash n1\nat 400ms request c1: set x 1\n", []waits{
		{100 * ms, node(2), "N2 will not take over for another 136 ms."},
		{500 * ms, node(2), "N2 cannot acknowledge x=1 yet: it is on 2 of 3 nodes and needs 3. N1 is down."},
		{500 * ms, node(3), "N3 will not take over for another 232 ms."},
	})
}

func checkWaits(t *testing.T, script string, all []waits) {
	t.Helper()
	r := viewtest.Open(t, script)
	for _, c := range all {
		r.Until(c.at)
		if got := viewtest.Plain(strings.Join(narrate.WaitsFor(r.Run, r.Run.CursorAt(c.at), c.pick), " ")); got != c.want {
			t.Errorf("%v at %v:\n got %q\nwant %q", c.pick, c.at, got, c.want)
		}
	}
}

// A client does what NextAttempt says, unless a response or a refusal comes first.
func TestNextAttemptIsWhatClientsDo(t *testing.T) {
	attempts, gaveUp := 0, 0
	for seed := range uint64(6) {
		r := viewtest.Open(t, strings.Replace(viewtest.FaultyScript(seed), "patience 80ms\n", "patience 80ms\nat 150ms patience 60ms\n", 1)).Until(6000 * ms)
		s := r.Run
		for i := range s.Len() {
			e := s.Event(i)
			if e.Kind != trace.Retry && e.Kind != trace.GiveUp {
				continue
			}
			want := narrate.Attempt{At: e.T, Node: e.Peer}
			if got, _, ok := narrate.NextAttempt(s, s.CursorAfter(i), e.Node); !ok || got != want {
				t.Fatalf("seed %d, event %d: got %v %v, want %v", seed, i, got, ok, want)
			}
			if attempts++; e.Kind == trace.GiveUp {
				gaveUp++
			}
		}
	}
	if attempts < 50 || gaveUp == 0 {
		t.Errorf("only %d attempts and %d clients that gave up were compared", attempts, gaveUp)
	}
}

func TestAClientIsNotExpectedToAskARemovedNode(t *testing.T) {
	r := viewtest.Open(t, "nodes 3\nclients 1\npatience 50ms\n"+
		"at 1ms crash n1\nat 2ms request c1 via n1: set x 1\nat 3ms remove n2\n").Until(60 * ms)
	if got, _, _ := narrate.NextAttempt(r.Run, r.Run.CursorAt(10*ms), consensus.Client(1)); got != (narrate.Attempt{At: 52 * ms, Node: 3}) {
		t.Errorf("the next attempt is %+v", got)
	}
	if asked := r.Run.State(r.Run.CursorAt(52 * ms).Events).Client(consensus.Client(1)).AskedNode; asked != 3 {
		t.Errorf("the client asks %v", asked)
	}
}

// Whatever happens, every sentence is complete, and nothing waits forever in a run that rests.
func TestSentencesAboutWaitsAreComplete(t *testing.T) {
	var said []string
	for seed := range uint64(3) {
		for _, a := range catalog.Algorithms() {
			engine := a.Protocol.Name
			r := viewtest.Open(t, "engine "+engine+"\n"+viewtest.FaultyScript(seed)).Until(2500 * ms)
			for n := 0; n <= r.Run.Len(); n += 61 {
				at := r.Run.CursorAfter(n)
				picks := []view.Pick{client(1), client(2)}
				for i := range r.Run.State(n).Nodes {
					picks = append(picks, node(consensus.NodeID(i+1)), entry(consensus.NodeID(i+1), r.Run.State(n).Nodes[i].LastIndex()))
				}
				for _, p := range picks {
					for _, s := range narrate.WaitsFor(r.Run, at, p) {
						if strings.ContainsAny(s, "{}‹›") || strings.Contains(s, "nobody") || strings.Contains(s, "  ") || !strings.HasSuffix(s, ".") {
							t.Fatalf("%s, seed %d, %v after %d events: %q", engine, seed, p, n, s)
						}
						said = append(said, s)
					}
				}
			}
		}
	}
	slices.Sort(said)
	if len(slices.Compact(said)) < 200 {
		t.Error("hardly anything waited")
	}
}

// The patience of a client is that of the moment of its request. The reasons for the wait are still those of now.
func TestClientWaitsAfterItsPatienceChanged(t *testing.T) {
	checkWaits(t, "nodes 5\nclients 1\nseed 1\nlatency 10ms jitter 0s\n"+
		"at 10ms timeout n3\nat 70ms request c1 via n3: set x 1\nat 85ms patience 1s\nat 90ms crash n3\n", []waits{
		{95 * ms, client(1), "C1 is waiting for N3, which is down. If no response arrives, C1 will try N4 in 475 ms."},
	})
}

// byHand begins a script in which no timer expires by itself.
const byHand = "nodes 3\nclients 1\nlatency 10ms jitter 0s\noption election-timeout-min 10s\noption election-timeout-max 20s\n"

func TestWhyAVoteIsMissing(t *testing.T) {
	checkWaits(t, byHand+"at 1ms crash n3\nat 10ms timeout n1\nat 15ms drop next RequestVote-reply n2 > n1\n", []waits{
		{50 * ms, node(1), "N1 cannot become the leader of term 1 yet: it has 1 of the 2 votes it needs. N3 is down. N2 voted for N1, but the vote has not arrived."},
	})
	checkWaits(t, byHand+"option pre-vote on\nat 10ms timeout n1\nat 90ms crash n1\nat 200ms timeout n2\nat 201ms drop next PreVote n2 > n3\n", []waits{
		{250 * ms, node(2), "N2 cannot start an election yet: it has 1 of the 2 pre-votes it needs. N1 is down. N3 has not agreed."},
	})
}

func TestAStaleLeaderOverrulesNoEntry(t *testing.T) {
	checkWaits(t, byHand+"at 10ms timeout n1\nat 90ms partition n1 | n2 n3\nat 100ms timeout n2\nat 135ms crash n2\n", []waits{
		{140 * ms, entry(3, 2), "a no-op is on 2 of 3 nodes. There is no leader to commit it."},
	})
}
