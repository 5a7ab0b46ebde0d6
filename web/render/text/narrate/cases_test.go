package narrate_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/narrate"
)

const ms = consensus.Millisecond

// TestCases plays situations from bug reports about other implementations of Raft and Paxos. Each is a script in
// ../../model/view/testdata/cases.
// The cases that production systems have a cure for get its name.
func TestCasesHaveCures(t *testing.T) {
	for name, want := range map[string]string{"07-deaf-follower": "PreVote", "08-deaf-leader": "CheckQuorum", "12-leader-disk-stall": "Leader writes in parallel"} {
		s := playCase(t, name, "")
		for at := 700 * ms; at < 3000*ms; at += 50 * ms {
			if cure, _ := narrate.SuggestCure(s, s.CursorAt(at)); !strings.Contains(cure.Label, want) {
				t.Fatalf("%s at %v: the cure is %q, want %s", name, at, cure.Label, want)
			}
		}
	}
}

func TestCases(t *testing.T) {
	for _, c := range []struct {
		name      string
		with      string // further lines of the setup: the switch that makes the mistake, or the cure
		never     string // no sentence of the feed has this
		headlines map[consensus.Time]string
		happens   []string // parts of sentences of the feed, in this order
		broken    bool
	}{
		{
			name: "00-run-misses-wrong-answer", broken: true,
			headlines: map[consensus.Time]string{677 * ms: "C1 got a wrong response: “22” for “get d”."},
		},
		{
			name:      "01-two-votes-after-step-down",
			headlines: map[consensus.Time]string{95 * ms: "N1 leads term 1."},
			happens:   []string{"N2 has a new role: candidate", "N2 has a new role: follower", "N2 does not vote for N5 in term 1: it has already voted for N2."},
		},
		{
			name:      "02-delayed-short-append",
			headlines: map[consensus.Time]string{250 * ms: "N1 committed “set x 2”: 3 of 3 nodes have it."},
			happens:   []string{"N2 appends entry 3", "N2 appends nothing: it already has an entry at every index that N1 sent, up to 2.", "N2 applies index 3"},
		},
		{
			name:      "05-stale-promise",
			headlines: map[consensus.Time]string{203 * ms: "“set x B” is chosen in slot 1, but N1 does not know yet."},
			happens:   []string{"N1 starts phase 1 with ballot 2.N1", "N1 ignores a late message from N2 about ballot 1.N1.", "N1 must re-propose the value from ballot 1.N3"},
		},
		{
			name:      "07-deaf-follower",
			headlines: map[consensus.Time]string{740 * ms: "N1 is trying to lead, but hears from too few nodes to win."},
			happens:   []string{"becomes the leader of term 1 ", "becomes the leader of term 3 ", "becomes the leader of term 14 "},
		},
		{
			name: "08-deaf-leader",
			headlines: map[consensus.Time]string{
				19_000 * ms: "N3 gets too few replies, yet keeps the others from replacing it.",
			},
			happens: []string{"C1 gives up"},
		},
		{
			name:      "09-stale-read-old-leader",
			headlines: map[consensus.Time]string{1600 * ms: "Two leaders: N3 (term 1) is cut off, N4 (term 2) can commit."},
			happens:   []string{"“new”"},
		},
		{
			name: "12-leader-disk-stall",
			headlines: map[consensus.Time]string{
				650 * ms:  "N3 leads term 1, but is blocked on its disk and sends nothing.",
				2000 * ms: "Two leaders: N3 (term 1) is stale, N1 (term 2) can commit.",
				4000 * ms: "N1 committed “set x 2”: 3 of 3 nodes have it.",
			},
			happens: []string{"Disk write is now 3 s at N3.", "N1 becomes the leader of term 2", "N3 has a new role: follower"},
		},
		{
			// A no-op of the leader would make N2 refuse N5 for its log.
			name: "01-two-votes-after-step-down", with: "off raft.keep-vote\noff raft.noop-at-start",
			happens: []string{"N2 has a new role: candidate", "N2 forgets its vote for N2", "N2 votes for N5 in term 1."},
		},
		{
			name: "02-delayed-short-append", with: "off raft.append-new",
			happens: []string{"N1 commits everything up to index 3", "N2 deletes its entries from index 3 on"},
		},
		{
			name: "05-stale-promise", with: "off synod.count-current-promises", broken: true,
			happens: []string{"N1 counts N2's late promise for ballot 1.N1", "N1 counts 2 acceptances for ballot 2.N1"},
		},
		{
			name: "07-deaf-follower", with: "option pre-vote on", never: "starts an election in term 2",
			happens: []string{"N3 becomes the leader of term 1 ", "denies N1 a pre-vote", "N3 commits everything up to index 5"},
		},
		{
			name: "08-deaf-leader", with: "option check-quorum on", never: "C1 gives up",
			happens: []string{"N3 steps down: it has not heard from a majority", "N1 becomes the leader", "“ok”"},
		},
		{
			name: "09-stale-read-old-leader", with: "option local-reads on", broken: true,
			happens: []string{"N3 serves C2's read request 1 from its own state"},
		},
		{
			name: "09-stale-read-old-leader", with: "option read-index on",
			happens: []string{"N3 holds C2's read request 1", "N4 serves C2's read request 1 from", "“new”"},
		},
		{
			name: "12-leader-disk-stall", with: "option parallel-write on", never: "starts an election in term 2",
			happens: []string{"Disk write is now 3 s at N3.", "N3 commits everything up to index 2", "N3 commits everything up to index 3"},
		},
		{
			name:      "15-nine-in-three-groups",
			headlines: map[consensus.Time]string{900 * ms: "Nothing can be decided: no node can reach 5 of 9 nodes."},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := playCase(t, c.name, c.with)
			for at, want := range c.headlines {
				if got := viewtest.Plain(narrate.Headline(s, s.CursorAt(at))); got != want {
					t.Errorf("at %v the headline is %q, want %q", at, got, want)
				}
			}
			toCome := c.happens
			for i := range s.Len() {
				sentence := viewtest.Plain(narrate.Sentence(s, i))
				if len(toCome) > 0 && strings.Contains(sentence, toCome[0]) {
					toCome = toCome[1:]
				}
				if c.never != "" && strings.Contains(sentence, c.never) {
					t.Fatalf("this happens: %q", sentence)
				}
			}
			if len(toCome) > 0 {
				t.Errorf("this does not happen: %q", toCome[0])
			}
			if b, broken := narrate.FirstViolation(s); broken != c.broken {
				t.Errorf("a promise is broken: %v, want %v. %s", broken, c.broken, b.Text)
			}
		})
	}
}

// playCase plays a script of ../../model/view/testdata/cases. The lines of setup come before the script.
func playCase(t *testing.T, name string, setup ...string) *view.Run {
	text, err := os.ReadFile(filepath.Join("..", "..", "model", "view", "testdata", "cases", name+".txt"))
	if err != nil {
		t.Fatal(err)
	}
	s, _ := viewtest.Play(t, strings.Join(setup, "\n")+"\n"+string(text))
	return s
}

// The headline names the node that deposed a leader, but only if its own timeout did that to a leader that was up.
func TestWhoDeposedTheLeader(t *testing.T) {
	for script, want := range map[string]string{
		"at 250ms latency n3 > n1 500ms":                                       "N1 leads now: it timed out waiting for N3.",
		"at 250ms disk n4 500ms":                                               "",
		"at 250ms timeout n1":                                                  "",
		"at 250ms crash n3\nat 700ms restart n3":                               "",
		"engine multipaxos\nat 1ms timeout n3\nat 250ms latency n3 > n1 500ms": "N1 leads now: it timed out waiting for N3.",
	} {
		s := viewtest.Open(t, "nodes 5\n"+script+"\n").Until(consensus.Second).Run
		got := narrate.Headline(s, s.CursorAt(consensus.Second))
		if !strings.Contains(got, " leads ") || !strings.HasSuffix(got, want) || want == "" && strings.Contains(got, "time") {
			t.Errorf("after %q the headline is %q, want %q", script, got, want)
		}
	}
}

// Two primaries are no reason for an alarm while nothing has failed and no client has asked.
func TestHarmlessViolation(t *testing.T) {
	for before, want := range map[string]bool{"": false, "at 1ms cut n1 > n2\n": true, "at 1ms request c1: set x 1\n": true} {
		s := viewtest.Open(t, "engine primary-backup\nnodes 5\nclients 1\nlatency 10ms jitter 0s disk 1ms\n"+before+"at 5ms timeout n3\nat 6ms timeout n4\n").Until(12 * ms).Run
		at := s.CursorAt(12 * ms)
		if _, got := narrate.AlarmingViolation(s, at); got != want || len(narrate.Violations(s, at, 1)) == 0 {
			t.Errorf("after %q, %v is alarming: %v", before, narrate.Violations(s, at, 1), got)
		}
	}
}

// The menu of a leader that receives no messages does not promise a response.
func TestDeafLeaderGetsNoReplies(t *testing.T) {
	s := playCase(t, "08-deaf-leader")
	want := []string{"3 of 3 nodes have x=1. That is enough, but too few of their replies can reach N3."}
	if got := narrate.WaitsFor(s, s.CursorAt(2000*ms), view.Pick{Node: 3}); !slices.Equal(got, want) {
		t.Errorf("N3 waits for %q, want %q", got, want)
	}
}
