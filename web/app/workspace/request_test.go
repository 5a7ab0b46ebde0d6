package workspace_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
)

func TestSingleDecreePaxosOpensAsItIsTaught(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Acted(func() { p.NewRuns.ChooseAlgorithm("synod") })
	pagetest.Expect(t, "the nodes", len(p.Side().State().Nodes), 3)
	p.Acted(p.NewRuns.Start)
	p.Play(20 * consensus.Second)
	pagetest.Expect(t, "the cluster waits in silence", p.Player.T() < consensus.Second && p.Side().Run.Index.Message(1) == nil, true)
	p.Requests.Begin(consensus.None)
	p.Acted(p.Requests.Submit)
	p.Selection.Choose(view.Pick{Node: 3, T: -1}, 1, 1)
	p.Click("Propose a value…")
	pagetest.Expect(t, "the second suggestion", p.Requests.Field().Text, "blue")
	p.Requests.Field().Edit("tea #2")
	p.Acted(p.Requests.Submit)
	p.Keys("2 r")
	pagetest.Expect(t, "the actions", strings.ReplaceAll(p.ActionsOf(0), `"`, ""),
		"request c1 via n1: propose 1 red; request c2 via n3: propose 1 tea #2; request c3 via n2: propose 1 green")
	p.Until("the end of the run", p.Player.IsFinished)
	for _, n := range p.Side().State().Nodes {
		pagetest.Expect(t, "the decisions of "+n.ID.String(), n.Commit, 1)
	}

	p.Requests.Begin(1)
	pagetest.Contains(t, "the note", p.Screen().Popover.Command.Note, "already knows")
	p.Click("start-over")
	p.Acted(p.Requests.StartDuel)
	pagetest.Expect(t, "the new run", p.ActionsOf(0), "request c1 via n1: propose 1 red; request c2 via n2: propose 1 blue")
	p.Acted(p.ToggleCompare)
	pagetest.Expect(t, "what another algorithm gets", p.ActionsOf(1), "pace 10/s")
}

func TestRunsWithSeveralSlotsKeepThem(t *testing.T) {
	for script, want := range map[string]string{
		"at 1ms request c1: propose 1 red":  "Propose a value…",
		"at 1ms request c1: propose 12 red": "Send a request",
		"at 50ms request c1: set x 1":       "Send a request",
		"pace 0.01/s":                       "Send a request",
		"machine bank":                      "Send a request",
	} {
		pagetest.Expect(t, script, pagetest.PausedAt(t, "engine synod\n"+script+"\n", 2*ms).Screen().Acts.RequestLabel, want)
	}
}

func TestTheProposerCanBeCrashedInPhase1(t *testing.T) {
	for _, engine := range []string{"synod", "caspaxos"} {
		const script = "clients 2\nlatency 10ms jitter 0s\nat 0s request c1 via n2: set x 1\nat 0s request c2 via n3: set x 2\n"
		p := pagetest.PausedAt(t, "engine "+engine+"\n"+script, 18*ms)
		pagetest.Expect(t, "the button is enabled", p.Screen().Acts.CanCrash, true)
		p.Acted(p.Actions.CrashLeader)
		p.Acted(p.Actions.CrashLeader)
		pagetest.Contains(t, engine, p.ActionsOf(0), "crash n3; crash n2")
		pagetest.Expect(t, "the button without proposers", p.Screen().Acts.CanCrash, false)
	}
}

func TestEachStepOfADuelChangesTheLatestEvent(t *testing.T) {
	for seed := range 6 {
		p := pagetest.PausedAt(t, fmt.Sprintf("engine synod\nnodes %d\nclients 2\nseed %d\n", 3+seed%3, seed), ms)
		p.ShowTab(workspace.TabLogs)
		p.Acted(p.Requests.StartDuel)
		p.Play(consensus.Second / 30) // the worker computes ahead
		for last := ""; !p.Side().IsClientIdle(0) || !p.Side().IsClientIdle(1); {
			p.Acted(func() { p.Step(1) })
			latest := p.Screen().Why.Lines[0].Text
			if latest == last {
				t.Fatalf("seed %d: a step to %s still shows %q", seed, p.Moment(), latest)
			}
			last = latest
		}
	}
}

func TestAStaleReadFromADeposedLeader(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4+"at 100ms partition n4\nat 101ms timeout n1\nat 200ms request c1 via n1: set x 1\n", 300*ms)
	p.ShowTab(workspace.TabParameters)
	settings := p.Screen().Parameters.Machine
	for _, mode := range settings.ReadModes {
		if strings.Contains(strings.ToLower(mode.Title), "local") {
			p.Acted(func() { settings.ChooseReadMode(mode.Name) })
		}
	}
	p.RunCommand("type-command")
	form := p.Screen().Popover.Command
	pagetest.Expect(t, "the old leader", form.Targets[4].Title, "N4: leader, term 1")
	form.ChooseTarget(form.Targets[4].Name)
	p.Requests.Field().Edit("get x")
	p.Acted(p.Requests.Submit)
	p.ShowTab(workspace.TabClients)
	p.TogglePlay()
	p.Until("a stale read", func() bool { return p.Screen().Clients.State == "wrong" })
}

func TestAStaleLocalReadIsShownAsAllowed(t *testing.T) {
	p := pagetest.PausedAt(t, `engine zab
nodes 3
clients 2
latency 10ms jitter 0s
log n3 epoch 1: 1 set x old
at 170ms latency n3 > n1 120ms
at 170ms request c1 via n3: set x new
at 220ms request c2 via n1: get x
`, 250*ms)
	p.ShowTab(workspace.TabClients)
	p.Screen() // asks the worker for the verdict
	p.Pump()
	s := p.Screen()
	pagetest.Expect(t, "the headline and warning", s.Top.Headline+s.Top.Warning, "C2 read stale data from N1. The design allows that.")
	pagetest.Expect(t, "the verdict", s.Clients.Verdict, "One local read was stale, which the design allows. The writes are linearizable.")
	pagetest.Expect(t, "the bars", s.Clients.Lanes[0].Bars[0].State+" "+s.Clients.Lanes[1].Bars[0].State, "done stale")
	pagetest.Expect(t, "the explanation", s.Clients.SuspectResponses[0].Text,
		"C2 got “old” for “get x”, although C1’s “set x new” had already been acknowledged. The response was stale.")
}
