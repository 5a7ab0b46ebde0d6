package workspace_test

import (
	"os"
	"regexp"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/app/page/pagetest"
	"parley/web/render/text/narrate"
)

// pressAlgorithm presses one of the algorithms that have a button in the toolbar.
func pressAlgorithm(p *pagetest.Visitor, title string) {
	p.T.Helper()
	for _, a := range p.Screen().Top.MainAlgorithms {
		if a.Title == title {
			p.Acted(func() { p.NewRuns.ChooseAlgorithm(a.Name) })
			return
		}
	}
	p.T.Fatalf("the toolbar has no button %q", title)
}

func TestNoAlgorithmOpensIdleOrWithAViolation(t *testing.T) {
	p := pagetest.Open(t, nil)
	pressAlgorithm(p, "Paxos")
	for range 8 { // each opening has a new seed
		for _, name := range p.Player.OfferedAlgorithms {
			p.Acted(func() { p.NewRuns.ChooseAlgorithm(name) })
			run := &p.Side().Run
			p.Play(2 * second)
			hasSent := false
			for n := range p.Side().Cursor.Events + 1 {
				hasSent = hasSent || len(run.State(n).Messages) > 0
			}
			pagetest.Expect(t, name+" sends a message within two seconds", hasSent, true)
			p.Until(name+" responds to a client", func() bool { return p.Metrics(0).Answered > 0 })
			p.Play(5 * second)
			if violation, ok := narrate.FirstViolation(run); ok {
				t.Errorf("%s, seed %d: %s", name, run.Setup.Seed, violation.Text)
			}
		}
	}
}

func TestExampleWritesSucceedAfterEveryIntroduction(t *testing.T) {
	success := regexp.MustCompile(`^(ok|OK|slot 1: \w+|(offset )?\d+)$`)
	p := pagetest.Open(t, nil)
	for _, name := range p.Player.OfferedAlgorithms {
		p.Acted(func() { p.NewRuns.ChooseAlgorithm(name) })
		p.Playback.SetSpeed(12)
		p.Play(second)
		first := p.Side().Cursor.Events
		for range 5 { // more than the built-in loads have names
			answered := p.Metrics(0).Answered
			p.Acted(func() { p.Requests.SendWrite(consensus.None) })
			p.Until(name+" responds", func() bool { return p.Metrics(0).Answered > answered })
		}
		for run, i := &p.Side().Run, first; i < run.Len(); i++ {
			if e := run.Event(i); e.Kind == trace.Response && e.Node.IsClient() && !success.MatchString(run.Text(e.TextID())) {
				t.Errorf("%s responds %q", name, run.Text(e.TextID()))
			}
		}
	}
}

func TestPaxosOpensWithTwoProposals(t *testing.T) {
	p := pagetest.Open(t, nil)
	pressAlgorithm(p, "Paxos")
	const tick = second / 10
	var idle, total consensus.Duration
	for ; p.Metrics(0).Answered < 2 && total < 30*second; total += tick {
		p.Play(tick)
		if len(p.Side().State().Messages) == 0 {
			idle += tick
		}
	}
	t.Logf("no message is in flight for %v of %v", idle, total)
	pagetest.Expect(t, "idle for at most a second", idle <= second, true)
	pagetest.Contains(t, "the headline", p.Screen().Top.Headline, "blue")

	p.Acted(p.Requests.StartDuel)
	pagetest.Expect(t, "a duel after the decision", p.ActionsOf(0), "request c1 via n1: propose 1 red; request c2 via n2: propose 1 blue")
	pressAlgorithm(p, "Multi-Paxos")
	pagetest.Expect(t, "one click further", p.Side().Algorithm(), "multipaxos")
}

func TestADuelReplacesTheIntroduction(t *testing.T) {
	for wait := consensus.Duration(0); wait <= 14*second; wait += second {
		p := pagetest.Open(t, nil)
		pressAlgorithm(p, "Paxos")
		p.Play(wait)
		pagetest.Expect(t, "the button after "+wait.String(), p.Screen().Acts.CanDuel, true)

		p.Acted(p.Requests.StartDuel)
		pagetest.Expect(t, "the duel", p.ActionsOf(0), "request c1 via n1: propose 1 red; request c2 via n2: propose 1 blue")
		pagetest.Contains(t, "the script", p.Side().Script, "\nseed 3\n")
	}
}

func TestTheInvitationShrinksToTheLessonOfTheAlgorithm(t *testing.T) {
	p, platform := pagetest.Open(t, nil).Connect()
	pagetest.Expect(t, "before any action", p.Screen().LessonSuggestion, "")
	p.Acted(func() { p.Requests.SendWrite(consensus.None) })
	pagetest.Expect(t, "after a request", p.Screen().LessonSuggestion, "Raft: start the lesson")
	for _, name := range p.Player.OfferedAlgorithms {
		p.Acted(func() { p.NewRuns.ChooseAlgorithm(name) })
		script, err := os.ReadFile("../../../content/lessons/" + p.Course.SuggestedLesson() + "/run.txt")
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		pagetest.Contains(t, "the run of the lesson", string(script), "engine "+name+"\n")
	}
	pressAlgorithm(p, "Paxos")
	p.Acted(p.Course.StartLearning)
	pagetest.Expect(t, "the address", platform.Address, "learn/paxos-one-value/1")
}
