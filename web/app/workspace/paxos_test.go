package workspace_test

import (
	"os"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/app/page/pagetest"
	"parley/web/render/text/forms"
	"parley/web/render/text/narrate"
)

// reportedCase returns the script of a problem that users of another implementation have reported.
func reportedCase(t *testing.T, name string) string {
	text, err := os.ReadFile("../../render/model/view/testdata/cases/" + name + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestAFailedWriteThatComesBackIsPointedOutAndCured(t *testing.T) {
	script := reportedCase(t, "25-failed-write-comes-back")
	headline := func(at consensus.Time) string {
		s := pagetest.PausedAt(t, script, at).Side()
		return narrate.Headline(&s.Run, s.Cursor)
	}
	pagetest.Contains(t, "the headline", headline(700*ms), "“set x ghost” takes effect now")
	pagetest.Expect(t, "the cure before the write is back", pagetest.PausedAt(t, script, 600*ms).Cure().ButtonLabel, "")

	p := pagetest.ComparedAt(t, script, strings.Replace(script, "engine multipaxos", "engine raft", 1), 900*ms)
	pagetest.Expect(t, "the ghosts of Multi-Paxos and of Raft", [2]int{p.Metrics(0).GhostWrites, p.Metrics(1).GhostWrites}, [2]int{1, 0})

	p = pagetest.PausedAt(t, script, 900*ms)
	pagetest.Expect(t, "the cure", p.Cure().ButtonLabel, "Switch on “Fence old proposals”")
	p.Acted(p.Cure().Do)
	p.Pass(second)
	pagetest.Expect(t, "the responses", p.Metrics(0).Answered, 2)
	pagetest.Expect(t, "the ghosts with a fence", p.Metrics(0).GhostWrites, 0)
	for _, cell := range p.Side().Node(3).Log {
		pagetest.Expect(t, "C2's write is in N3's log", cell.Client == consensus.Client(2), false)
	}
}

func TestLeadersThatTakeTurnsAreCuredByALease(t *testing.T) {
	p := pagetest.PausedAt(t, reportedCase(t, "26-leaders-take-turns-over-a-bridge"), 3*second)
	if n := p.Metrics(0).Elections; n < 5 {
		t.Fatalf("only %d leaders without a lease", n)
	}
	p.CloseAlarm(p.Side()) // the notice of the incident comes first
	pagetest.Expect(t, "the cure", p.Cure().ButtonLabel, "Switch on “Leader lease”")
	p.Acted(p.Cure().Do)
	p.Pass(4 * second)
	pagetest.Expect(t, "the leaders with a lease", p.Metrics(0).Elections, 1)
	pagetest.Expect(t, "the cure afterwards", p.Cure().ButtonLabel, "")
}

// A client that retries its write expects it to take effect late.
func TestRetriedWritesAreNoGhosts(t *testing.T) {
	p := pagetest.PausedAt(t, "engine multipaxos\nclients 3\npace 50/s\noption read-index on\nat 10ms timeout n1\n"+
		"at 500ms partition n1\nat 1s heal all\nat 1s timeout n1\nat 1500ms crash n1\n", 3*second)
	if m := p.Metrics(0); m.GhostWrites > 0 || m.Elections < 2 {
		t.Errorf("%d ghosts with %d leaders", m.GhostWrites, m.Elections)
	}
}

func TestLeaseReadsWithoutALeaseAreRefusedBesideTheControl(t *testing.T) {
	p := pagetest.PausedAt(t, "engine multipaxos\n", 10*ms)
	run := &p.Side().Run
	lease, reads := run.OptionIndex("leader-lease"), run.OptionIndex("lease-reads")
	const why = "“Lease reads” works only while “Leader lease” is on, because otherwise another node"
	p.Actions.SetOption(reads, "on")
	pagetest.Contains(t, "the switch", p.Forms.Options[reads].Problem, why)
	p.Actions.SetOptions(forms.OptionsWith(run, p.Side().State(), reads, 1))
	pagetest.Contains(t, "the read mode", p.Forms.OptionsProblem, why)

	p.Acted(func() { p.Actions.SetOption(lease, "on") })
	pagetest.Expect(t, "the problems with a lease", p.Forms.Options[reads].Problem+p.Forms.OptionsProblem, "")
	p.Acted(func() { p.Actions.SetOption(reads, "on") })
	p.Actions.SetOption(lease, "off")
	pagetest.Contains(t, "the switch of the lease", p.Forms.Options[lease].Problem, why)
	pagetest.Expect(t, "the actions", strings.Count(p.ActionsOf(0), "option"), 2)
}

// Without a leader nothing happens by itself, so the player soon pauses.
func TestARunResumesAlthoughTimePassesBetweenTheFramesOfAnAnswer(t *testing.T) {
	p := pagetest.PausedAt(t, "engine quorum\n", 0)
	p.Player.Toggle()
	p.Until("the pause", func() bool { return !p.Player.IsPlaying() })
	p.Actions.ActLine("request c1: set x 1")
	e := p.Engines[0]
	e.Turn()
	for len(e.From) > 0 && p.Side().HasPendingAction() {
		rest := e.From[1:]
		e.From = e.From[:1]
		e.Turn()
		rest = append(rest, e.From...)
		e.From = rest
		p.Tick(second / 10)
	}
	p.Until("the response", func() bool { return p.Metrics(0).Answered == 1 })
}

func TestQuorumWritesOverwriteOneKey(t *testing.T) {
	p := pagetest.PausedAt(t, "engine quorum\nclients 2\n", 0)
	for range 2 {
		p.Acted(func() { p.Requests.SendWrite(consensus.None) })
	}
	if got := p.ActionsOf(0); !strings.Contains(got, "set x 1") || !strings.Contains(got, "set x 2") {
		t.Errorf("the actions are %q, want two writes to x", got)
	}
}

func TestAnActionResumesARunThatHasPausedItself(t *testing.T) {
	p := pagetest.PausedAt(t, "engine caspaxos\n", 0)
	p.Player.Toggle()
	p.Until("the pause", func() bool { return !p.Player.IsPlaying() })
	p.Acted(func() { p.Actions.ActLine("request c1: set x 1") })
	p.Until("the response", func() bool { return p.Metrics(0).Answered == 1 })

	p = pagetest.PausedAt(t, "engine caspaxos\n", 10*ms)
	p.Acted(func() { p.Actions.ActLine("request c1: set x 1") })
	pagetest.Expect(t, "a run that the visitor has paused plays", p.Player.IsPlaying(), false)
}
