package library_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/content/scenarios"
)

// stories say what each scenario has to show: the last moments at which these rules fired
// with these outcomes (a part of the sentence) or a service got these writes, in that order, the invariants that break,
// and what clients are answered, in the order of time. Nothing else may break.
var stories = map[string]struct {
	shows     []string
	breaks    []string
	responses []string // nil: not said
}{
	"raft-first-election": {shows: []string{
		"N3 timed out waiting for a leader", "N4 votes for N3 in term 1", "N3 becomes the leader of term 1 with 3 of 5 votes",
		"N3 commits everything up to index 2"}},
	"raft-leader-crash": {shows: []string{
		"N3 commits everything up to index 2", "N4 becomes the leader of term 2", "N4 commits everything up to index 4",
		"N3 sees a newer term from N4"}},
	"raft-split-vote": {shows: []string{
		"N4 does not vote for N1 in term 1", "N1 timed out without winning its election", "N2 sees the newer term 2 from N1 and abandons its election",
		"N1 becomes the leader of term 2"}},
	"raft-minority": {shows: []string{
		"N1 becomes the leader of term 1", "N3 becomes the leader of term 2", "N3 commits everything up to index 3", "N1 sees the newer term 2 from N3 and steps down",
		"N1 deletes entry 2"}},
	"raft-retried-request": {shows: []string{
		"N1 commits everything up to index 2", "N2 becomes the leader of term 2", "N2 commits everything up to index 4", "it has already applied C1's request 1"}},
	"raft-figure-7": {shows: []string{
		"N5 does not vote for N1 in term 8", "N1 becomes the leader of term 8", "N1 moves nextIndex for N7 back to 4", "N7 deletes entries 4 to 11",
		"N7 learns from N1 that everything up to index 11 is committed"}},
	"raft-figure-8": {shows: []string{
		"N1 becomes the leader of term 4", "N5 becomes the leader of term 5", "N3 deletes entry 2: it is from term 2"}},
	"raft-figure-8-broken": {shows: []string{
		"N1 commits everything up to index 2", "N5 becomes the leader of term 5", "N3 deletes entry 2: it is from term 2"},
		breaks: []string{"raft.leader-completeness", "raft.state-machine-safety"}},
	"raft-double-vote": {shows: []string{
		"N2 votes for N1 in term 1", "N1 becomes the leader of term 1", "N2 votes for N3 in term 1", "N3 becomes the leader of term 1"},
		breaks: []string{"raft.election-safety"}},
	"raft-liar": {shows: []string{"N1 commits everything up to index 2", "N5 becomes the leader of term 2"}, responses: []string{"C1 set x blue: ok", "C2 get x: red"},
		breaks: []string{"raft.leader-completeness", "raft.log-matching", "raft.state-machine-safety"}},
	"tendermint-first-block": {shows: []string{
		"N1 proposes a block", "N4 decides", "no usable proposal from N2 in round 0 of height 2", "N3 proposes a block", "precommitted it in round 1 of height 2"}},
	"tendermint-liar": {shows: []string{
		"N4 prevotes for red", "N3 decides", "N3 has two conflicting proposals for round 0 of height 1. N1 has signed both", "N4 decides the block with C1's request 1"},
		responses: []string{"C1 set x blue: ok", "C2 get x: blue"}},
	"tendermint-silent-third": {shows: []string{"precommitted it in round 0 of height 1", "precommitted it in round 0 of height 2"},
		responses: []string{"C1 set x 1: ok", "C1 set x 2: ok"}},
	"tendermint-two-liars": {shows: []string{
		"N3 decides the block with C1's request 1", "N4 decides the block with red", "N1 has signed both", "N2 has signed both"},
		breaks: []string{"tendermint.agreement", "tendermint.one-vote"}},
	"tendermint-forgotten-lock": {shows: []string{"N3 decides the block with C1's request 1", "N4 decides the block with red"},
		breaks: []string{"tendermint.agreement", "tendermint.lock-respected"}},
	"raft-pre-vote": {shows: []string{
		"N3 timed out without winning its election: it starts another one in term 3", "N1 sees the newer term 3 from N3 and steps down",
		"N3 becomes the leader of term 4", "N2 timed out waiting for a leader. It stays in term 4", "N1 denies N2 a pre-vote",
		"N2 becomes a follower again: N3 already leads term 4"}},
	"raft-check-quorum": {shows: []string{
		"N3 appends entry 2 from N1", "N1 steps down: it has not heard from a majority", "N2 becomes the leader of term 2", "N2 commits everything up to index 3"}},
	"raft-why-both": {shows: []string{
		"N2 denies N3 a pre-vote: it heard from the leader", "N2 denies N4 a pre-vote: it heard from the leader", "N1 steps down: it has not heard from a majority",
		"N4 becomes the leader of term 2", "N4 commits everything up to index 2", "N2 denies N1 a pre-vote"}},
	"raft-deaf-follower": {shows: []string{
		"N1 becomes the leader of term 1", "N1 sees the newer term 2 from N2 and steps down", "N1 becomes the leader of term 3", "from N2 and steps down"}},
	"raft-slow-network":    {shows: []string{"N1 becomes the leader of term 1", "and steps down", "timed out without winning its election"}},
	"raft-dead-members":    {shows: []string{"N1 becomes the leader of term 1", "N1 steps down: it has not heard from a majority", "N1 becomes the leader of term 2"}},
	"raft-rolling-restart": {shows: []string{"N3 restarts as a follower", "N2 restarts as a follower", "N3 becomes the leader of term 3"}},
	"raft-dropped-pre-vote": {shows: []string{
		"N1 appends C1's request 1", "N3 has pre-votes from a majority", "N1 restarts as a follower and recovers from disk: term 1",
		"N3 drops N1's PreVote", "N1 denies N3 a pre-vote: its own log is more up-to-date"}},
	"raft-transfer": {shows: []string{
		"N1 waits to transfer leadership to N2", "sends TimeoutNow", "N2 starts an election in term 2 immediately", "N2 becomes the leader of term 2"}},
	"raft-learner": {shows: []string{
		"a majority is now 2 of 3 voters", "N1 commits everything up to index 3", "N4 appends entries 1 to 3", "a majority is now 3 of 4 voters",
		"N1 commits everything up to index 5: it has acks from 3 of 4 nodes, a majority"}},
	"raft-joint-consensus": {shows: []string{
		"N1 appends a joint configuration at index 2", "N7 appends entries 1 to 2", "N3 appends entry 2", "3 old voters and 5 new voters have it",
		"N1 leaves the joint configuration", "N1 commits everything up to index 3"}},
	"raft-leader-removed": {shows: []string{
		"N1 commits everything up to index 2: it has acks from 2 of 3 nodes, a majority", "N1 steps down: the configuration at index 2 is committed", "N1 does not start an election", "N2 becomes the leader of term 2"}},
	"raft-removed-server": {shows: []string{
		"N1 sees the newer term 2 from N4 and steps down", "N1 becomes the leader of term 3", "N1 ignores N4's vote request",
		"N2 ignores N4's vote request", "N3 ignores N4's vote request"}},
	"raft-snapshot": {shows: []string{
		"N1 takes a snapshot of 35 bytes, which replaces its log up to index 4", "N1 no longer has entry 2, the next one for N3", "N3 has received 16 of", "N3 has received 32 of",
		"N3 replaces its log and state", "N3 appends entry 5"}},
	"raft-read-index": {shows: []string{
		"N1 holds C2's read request 1", "N1 serves C2's read request 1", "N2 responds to C1's request 2", "N1 holds C2's read request 2", "N1 rejects C2's read request 2"},
		responses: []string{"C1 set x old: ok", "C2 get x: old", "C1 set x new: ok"}},
	"raft-lease-drift": {shows: []string{
		"N1 serves C2's read request 1 locally", "N2 becomes the leader of term 2", "N1 serves C2's read request 2 locally", "N1's lease has expired"},
		responses: []string{"C1 set x old: ok", "C2 get x: old", "C1 set x new: ok", "C2 get x: old"}},
	"raft-paused-leader": {shows: []string{
		"N3 becomes the leader of term 2", "N1 appends C1's request 1", "N1 sees the newer term 2 from N3 and steps down", "N1 deletes entry 2"},
		responses: []string{"C2 set x new: ok"}},
	"raft-wiped-disk": {shows: []string{
		"N1 commits everything up to index 2: it has acks from 3 of 5 nodes, a majority", "N3 starts as a follower with an empty disk", "N3 votes for N5", "N5 becomes the leader of term 2"},
		breaks:    []string{"raft.leader-completeness", "raft.state-machine-safety"},
		responses: []string{"C1 set x 1: ok", "C2 get x: no such key"}},
	"raft-lock-paused": {shows: []string{
		"taken: write report c1 token 1", "N1 sees time limit #1", "taken: write report c2 token 2", "lost: write report c1 token 1"}},
	"raft-lock-fenced": {shows: []string{
		"taken: write report c1 token 1", "N1 sees time limit #1", "taken: write report c2 token 2", "refused: write report c1 token 1"}},
	"synod-duelling": {shows: []string{
		"N5 abandons phase 2 of ballot 1.N5", "N1 abandons phase 2 of ballot 20.N1", "N5 was preempted in slot 1",
		".N1 and needs 3: it considers slot 1 chosen"}},
	"multipaxos-new-leader": {shows: []string{
		"N3 accepts N1's proposal with ballot 1.N1 in slot 1", "N5 leads with ballot 2.N5", "N5 must re-propose the value from ballot 1.N1 in slot 1", "2.N5 and needs 3: it considers slot 2 chosen"}},
	"multipaxos-gap": {shows: []string{
		"N2 accepts N1's proposal with ballot 1.N1 in slot 2", "N3 proposes a no-op in slot 1", "N3 must re-propose the value from ballot 1.N1 in slot 2", ".N3 and needs 2: it considers slot 2 chosen"}},
	"multipaxos-lease": {shows: []string{
		"N3 leads with ballot 2.N3", "N1 leads with ballot 3.N1", "N2 ignores N3's prepare request", "runs phase 1 again instead of yielding", "N1 leads with ballot 5.N1"}},
	"multipaxos-read-index": {shows: []string{"N1 serves C2's read 1", "N2 leads", "N1 holds C2's read 2", "rejects C2's read 2"},
		responses: []string{"C1 set x old: ok", "C2 get x: old", "C1 set x new: ok"}},
	"multipaxos-lease-drift": {shows: []string{"N1 serves C2's read 1 locally", "N2 leads", "N1 serves C2's read 2 locally", "N1's lease has expired"},
		responses: []string{"C1 set x old: ok", "C2 get x: old", "C1 set x new: ok", "C2 get x: old"}},
	"multipaxos-snapshot": {shows: []string{
		"N1 takes a snapshot", "N1 no longer has slot 1, which N3 needs", "N3 accepts N1's proposal with ballot 1.N1 in slot 4", "N3 replaces its state", "N3 executes slot 4"}},
	"multipaxos-ghost": {shows: []string{"N2 leads", "N3 must re-propose the value from ballot 1.N1 in slot 2"},
		responses: []string{"C3 get x: no such key", "C3 get x: ghost"}},
	"multipaxos-fence": {shows: []string{"N2 puts up a fence in slot 2", "N3 ignores C2's request 1 from ballot 1.N1 in slot 3"},
		responses: []string{"C3 get x: no such key", "C3 get x: no such key"}},
	"caspaxos-registers": {shows: []string{
		"N1 applies C1's request 1 to an empty register", "N3 promises ballot 1.N3. It has accepted nothing", "reports the value that it accepted with ballot 1.N1",
		"but first writes the value back"}, responses: []string{"C1 set x blue: ok", "C2 get x: blue"}},
	"quorum-stale-read": {shows: []string{"N1 has 2 acks, and confirms C1's request 2", "N3 answers C2's request 1 with the value from"},
		responses: []string{"C1 set x red: ok", "C1 set x blue: ok", "C2 get x: red"}},
	"gfs-duplicate": {shows: []string{"failed, because N4 has not confirmed it", "leaves a gap", "every replica of the lease has it at offset 2"}},
	"gfs-stale-replica": {shows: []string{
		"N1 has waited out the old lease", "every replica of the lease has it at offset 1", "own replica, which has version 1", "N2 replaces its replica"}},
	"kafka-acks-one": {shows: []string{"N2 acknowledges C1's request 2 without waiting", "N1 appoints N3, an in-sync replica"},
		breaks:    []string{"kafka.no-loss"},
		responses: []string{"C1 produce lamp: 0", "C1 produce book: 1", "C2 fetch 1: no record at offset 1"}},
	"kafka-slow-follower": {shows: []string{"N1 removes N4 from the ISR", "N2 acknowledges C1's request 2"}},
	"kafka-minimum-one": {shows: []string{"N1 fences N4", "which every in-sync replica has", "N1 falls back on N2"},
		breaks:    []string{"kafka.no-loss"},
		responses: []string{"C1 produce book: 0", "C2 fetch 0: no record at offset 0"}},
	"kafka-unclean-election": {shows: []string{"N1 fences N4", "the partition is offline", "in an unclean election", "has no records of epoch 1 from offset 0 on"},
		breaks:    []string{"kafka.no-loss"},
		responses: []string{"C1 produce book: 0", "C2 fetch 0: no record at offset 0"}},
	"redis-every-safeguard": {shows: []string{"WAIT returns 1", "announces N6", "N5 replaces its data with N6's"},
		breaks:    []string{"redis.no-loss"},
		responses: []string{"C1 set a 1: ok", "C1 set b 2: ok", "C2 get b: no such key"}},
	"redis-empty-restart": {shows: []string{"N6 replaces its data with N4's"},
		breaks:    []string{"redis.no-loss"},
		responses: []string{"C1 set a 1: ok", "C1 set b 2: ok", "C2 get a: no such key"}},
	"redis-quorum-one": {shows: []string{"N1 declares N4 down", "N1 abandons the failover", "announces N5"},
		responses: []string{"C1 set a 1: ok", "C2 set b 2: ok"}},
	"redis-priority": {shows: []string{"WAIT returns 1", "chooses N5", "N6 replaces its data with N5's"},
		breaks:    []string{"redis.no-loss"},
		responses: []string{"C1 set a 1: ok", "C1 set b 2: ok", "C2 get b: no such key"}},
	"zab-stale-read": {shows: []string{"N3 commits proposal (1, 2)", "N1 serves C2's read", "N1 logs proposal (1, 2)"},
		responses: []string{"C1 set x old: ok", "C1 set x new: ok", "C2 get x: old", "C2 get x: new"}},
	"zab-epoch-first": {shows: []string{
		"N1 stores currentEpoch 2 before N2's history", "N3 changes its vote to N1, which has a later currentEpoch", "N3 deletes its entries"},
		breaks:    []string{"zab.primary-integrity"},
		responses: []string{"C1 set x tea: ok", "C2 get x: no such key"}},
	"zab-early-ack": {shows: []string{
		"N3 sends N2 a DIFF", "N2 acknowledges N3 before it has both the history and currentEpoch on disk", "N3 becomes the leader of epoch 2", "N2 becomes the leader of epoch 3"},
		breaks:    []string{"zab.primary-integrity"},
		responses: []string{"C2 get x: tea", "C2 get x: no such key"}},
	"zab-epoch-reused": {shows: []string{
		"N3 proposes C1's request 1 with zxid (1, 1)", "N2 proposes C2's request 1 with zxid (1, 1)", "N2 sends N3 an empty DIFF"},
		breaks:    []string{"zab.one-leader", "zab.total-order", "zab.unique-zxid"},
		responses: []string{"C2 set x tea: ok", "C2 get x: milk", "C2 get x: tea"}},
	"primary-backup-lost-write": {shows: []string{
		"N1 responds to C1's request 1", "N2 timed out waiting for N1", "N1 deletes entry 1"},
		breaks: []string{"primary-backup.durability"}},
	"primary-backup-two-primaries": {shows: []string{
		"N2 timed out waiting for N1", "N2 responds to C2's request 1", "N1 responds to C1's request 1", "N1 yields to N2", "N1 deletes entry 1"},
		breaks: []string{"primary-backup.durability", "primary-backup.one-primary"}},
	"primary-backup-all-repairs": {shows: []string{
		"N1 ignores a late reply from N3: its own role or view has changed",
		"N1 responds to C1's request 1: 2 nodes have the write", "N2 has not heard from a primary lately either, and agrees to let N3 take over", "N3 takes over: 2 nodes agree", "N2 deletes entry 1"},
		breaks: []string{"primary-backup.durability"}},

	"primary-backup-bank-lost-transfer": {shows: []string{
		"N2 timed out waiting for N1", "N2 responds to C2's request 1", "N2 yields to N1: view 100.N1 is later", "N2 deletes entry 1"},
		breaks:    []string{"primary-backup.durability", "primary-backup.newest-wins", "primary-backup.one-primary"},
		responses: []string{"C2 transfer alice bob 50: ok", "C1 balance bob: 100"}},
	"raft-bank-same-faults": {shows: []string{
		"N1 becomes the leader of term 1", "N2 becomes the leader of term 2", "N2 commits everything up to index 3", "N1 sees the newer term 2 from N2 and steps down"},
		responses: []string{"C2 transfer alice bob 50: ok", "C1 balance bob: 150"}},
	"raft-queue-same-faults": {shows: []string{
		"N1 responds to C1's request 1", "N2 does not vote for N3 in term 2: its own log ends at index 2", "N2 becomes the leader of term 3"},
		responses: []string{"C1 produce orders book: 1", "C2 fetch orders billing: 1 book"}},
	"primary-backup-lock-two-holders": {shows: []string{
		"N2 timed out waiting for N1", "N1 responds to C1's request 2", "N2 responds to C2's request 2", "N1 yields to N2", "N1 deletes entry 3"},
		breaks:    []string{"primary-backup.durability", "primary-backup.one-primary"},
		responses: []string{"C1 session a: ok", "C2 session b: ok", "C1 lock printer a: token 1", "C1 write printer a token 1: ok", "C2 lock printer b: token 1", "C2 write printer b token 1: ok"}},
	"raft-lock-same-faults": {shows: []string{
		"N1 becomes the leader of term 1", "N2 becomes the leader of term 2", "N2 responds to C2's request 2"},
		responses: []string{"C1 session a: ok", "C2 session b: ok", "C2 lock printer b: token 1", "C2 write printer b token 1: ok", "C1 lock printer a: b holds it with token 1"}},
}

// run runs a scenario under the eyes of the checks, and returns the sentences of its rules,
// the invariants that broke, and what clients were answered.
func run(t *testing.T, s scenario.Script) (told, broken, responses []string) {
	t.Helper()
	c, err := catalog.Config(s.Setup)
	if err != nil {
		t.Fatal(err)
	}
	w, err := sim.New(c)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Schedule(s.Actions); err != nil {
		t.Fatal(err)
	}
	p, asked := w.Protocol(), map[consensus.NodeID]string{}
	for done := false; !done; {
		done = w.RunUntil(s.Duration, 10_000)
		_, events := w.Drain()
		for i := range events {
			e := &events[i]
			switch e.Kind {
			case trace.Invoke:
				asked[e.Node] = w.Text(e.D)
			case trace.Response:
				responses = append(responses, e.Node.String()+" "+asked[e.Node]+": "+w.Text(e.D))
			case trace.Rule:
				told = append(told, spec.FillSentence(p.Rules[e.Rule-1].Sentences[e.Sub], e.SentenceValues(p)))
			case trace.Served:
				told = append(told, [...]string{"taken", "lost", "refused"}[e.Sub]+": "+w.Text(e.D))
			case trace.Violation:
				broken = append(broken, p.Invariants[e.Sub].ID)
			case trace.Refused:
				t.Errorf("action %d could not be done: %s", e.ID, w.Text(e.D))
			}
		}
	}
	return told, slices.Compact(slices.Sorted(slices.Values(broken))), responses
}

// Each scenario shows what it is there for, and breaks what it says it breaks.
func TestTheStoriesAreTrue(t *testing.T) {
	for _, e := range library.All() {
		s, ok := library.Script(e.Name, catalog.Known())
		if !ok {
			continue // TestIndexNamesScenariosAndViews reports it
		}
		sentences, broken, responses := run(t, s)
		story, told := stories[e.Name]
		if !told {
			t.Errorf("add a row for %q to stories in this file, with parts of the sentences that it must show. Its run says:\n%s",
				e.Name, strings.Join(sentences, "\n"))
			continue
		}
		at := 0
		for _, want := range story.shows {
			i := slices.IndexFunc(sentences[at:], func(s string) bool { return strings.Contains(s, want) })
			if i < 0 {
				t.Errorf("%s: nothing says %q after %q; correct the script, or shows in its row of stories", e.Name, want, sentences[max(at-1, 0)])
				break
			}
			at += i + 1
		}
		if !slices.Equal(broken, story.breaks) {
			t.Errorf("%s: %q broke, want %q; correct the script, or breaks in its row of stories", e.Name, broken, story.breaks)
		}
		if story.responses != nil && !slices.Equal(responses, story.responses) {
			t.Errorf("%s: the responses are %q, want %q; correct the script, or its row of stories", e.Name, responses, story.responses)
		}
	}
	for name := range stories {
		if !slices.ContainsFunc(library.All(), func(e library.Entry) bool { return e.Name == name }) {
			t.Errorf("%s is not offered: add it to content/scenarios/INDEX, or delete its row of stories", name)
		}
	}
}

// A scenario that blames a rule must survive the same faults with that rule on.
func TestRulesPreventTheirViolations(t *testing.T) {
	for _, e := range library.All() {
		s, _ := library.Script(e.Name, catalog.Known())
		if len(s.Setup.RulesOff) == 0 || stories[e.Name].breaks == nil {
			continue
		}
		t.Run(e.Name, func(t *testing.T) {
			s.Setup.RulesOff = nil
			if _, broken, _ := run(t, s); len(broken) > 0 {
				t.Errorf("%q broke with all rules on; change the script so that only the missing rule causes that", broken)
			}
		})
	}
}

// What a system loses without consensus is shown on Raft, too: with the same nodes, network and
// clients, and the same actions.
func TestRaftGoesThroughTheSameFaults(t *testing.T) {
	pairs := 0
	for _, e := range library.All() {
		system, same := strings.CutSuffix(strings.TrimPrefix(e.Name, "raft-"), "-same-faults")
		if !same {
			continue
		}
		on, _ := library.Script(e.Name, catalog.Known())
		for _, other := range library.All() {
			if !strings.HasPrefix(other.Name, "primary-backup-"+system+"-") {
				continue
			}
			pairs++
			without, _ := library.Script(other.Name, catalog.Known())
			for _, s := range []*scenario.Script{&on, &without} {
				s.Setup.Engine, s.Setup.Options = "", nil
			}
			if !reflect.DeepEqual(on.Setup, without.Setup) || !reflect.DeepEqual(on.Actions, without.Actions) {
				t.Errorf("give %s the same setup and actions as %s, apart from the engine and its options", e.Name, other.Name)
			}
		}
	}
	if pairs < 2 {
		t.Errorf("there are only %d pairs", pairs)
	}
}

// Each one is whole: a title, a sentence, captions in its time, a name that tells its
// engine, no more nodes than a page shows.
func TestEachIsWhole(t *testing.T) {
	for _, e := range library.All() {
		_, text, ok := library.Find(e.Name)
		if !ok {
			continue // TestIndexNamesScenariosAndViews reports it
		}
		s, err := scenario.ParseFor(text, catalog.Known())
		if err != nil {
			t.Errorf("%s: %v", e.Name, err)
			continue
		}
		require := func(isMet bool, advice string) {
			t.Helper()
			if !isMet {
				t.Errorf("content/scenarios/%s.txt: %s", e.Name, advice)
			}
		}
		require(strings.HasSuffix(e.Summary, "."), `begin the file with a summary that ends in a period: "# What happens."`)
		require(e.Title != "" && e.Title == s.Title, `give it one line "title TEXT"`)
		require(e.Engine == s.Setup.Engine, `give it the line "engine `+s.Setup.Engine+`", with nothing else on it`)
		require(strings.HasPrefix(e.Name, s.Setup.Engine+"-"), `begin the file's name with "`+s.Setup.Engine+`-"`)
		require(s.Duration > 0, `say how long it runs, with a line such as "for 500ms"`)
		require(s.Setup.Nodes <= 9, "use at most 9 nodes")
		require(len(s.Markers) >= 4, `write at least four captions, such as "at 20ms mark N1 times out."`)
		for _, m := range s.Markers {
			require(m.At <= s.Duration, `raise the time in the line "for", or the run ends before this caption: `+m.Caption)
			require(strings.HasSuffix(m.Caption, ".") || strings.HasSuffix(m.Caption, "?"), "end this caption with a period or a question mark: "+m.Caption)
		}
	}
	if _, ok := library.Script("nothing", catalog.Known()); ok {
		t.Error("there is a script of no name")
	}
	if _, _, ok := library.Find("nothing"); ok {
		t.Error("there is a text of no name")
	}
}

// Every file is offered, except for the runs that the fuzzer has found.
func TestEveryFileIsListed(t *testing.T) {
	files, err := scenarios.Files.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}
	listed := map[string]bool{}
	for _, e := range library.All() {
		listed[e.Name] = true
	}
	for _, file := range files {
		name := strings.TrimSuffix(file.Name(), ".txt")
		if !listed[name] && !strings.Contains(name, "-without-") && !strings.Contains(name, "-lie-") {
			t.Errorf("add %s to content/scenarios/INDEX", name)
		}
	}
}

func TestIndexNamesScenariosAndViews(t *testing.T) {
	for line := range strings.Lines(scenarios.Index) {
		name, view, _ := strings.Cut(strings.TrimSpace(line), " ")
		if name == "" || name == "#" || name == "==" {
			continue
		}
		if _, _, ok := library.Find(name); !ok {
			t.Errorf("write content/scenarios/%s.txt, or delete its line in content/scenarios/INDEX", name)
		} else if got := library.DefaultView(name); got != view {
			t.Errorf("%s has the default view %q, want %q; list it only once in content/scenarios/INDEX", name, got, view)
		}
		for part := range strings.SplitSeq(view, ",") {
			if view != "" && !slices.Contains(scenario.Views[:], part) {
				t.Errorf("%s: unknown view %q in content/scenarios/INDEX; use one of %q", name, part, scenario.Views)
			}
		}
	}
}
