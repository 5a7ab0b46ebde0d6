package workspace_test

import (
	"strconv"
	"strings"
	"testing"

	"parley/consensus/sim/scenario"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/text/metrics"
)

// spoil changes everything that a new run must not keep.
func spoil(p *pagetest.Visitor) {
	p.T.Helper()
	p.Acted(func() { p.Actions.ChangeParameter(scenario.Latency, "25ms") })
	p.Acted(func() { p.Actions.SetOption(0, "99ms") })
	id, _ := p.Side().Run.Protocol.Rule("raft.vote-once")
	p.Acted(func() { p.Actions.SwitchRule(id, true) })
	p.Acted(func() { p.Actions.CrashOrRestart(2) })
}

func TestANewRunIsACleanClusterWithANewSeed(t *testing.T) {
	for name, begin := range map[string]func(p *pagetest.Visitor){
		"New run":            func(p *pagetest.Visitor) { p.NewRuns.Start() },
		"another algorithm":  func(p *pagetest.Visitor) { p.NewRuns.ChooseAlgorithm("multipaxos") },
		"another machine":    func(p *pagetest.Visitor) { p.NewRuns.ChooseMachine("queue") },
		"New run, next time": func(p *pagetest.Visitor) { p.Acted(p.NewRuns.Start); p.NewRuns.Start() },
	} {
		t.Run(name, func(t *testing.T) {
			p := pagetest.Open(t, nil)
			p.Until("a leader", p.Leads)
			spoil(p)
			old := p.Side().Setup()
			p.Acted(func() { begin(p) })
			now, want := p.Side().Setup(), scenario.Defaults()
			if strings.HasPrefix(name, "New run") { // in the same network
				want.Parameters = old.Parameters
			}
			if now.Seed == old.Seed || now.Parameters != want.Parameters || now.RulesOff != nil || now.Options != nil || now.Nodes != want.Nodes || p.Side().Run.Setup.Nodes != want.Nodes {
				t.Errorf("%s: %+v after %+v", name, now, old)
			}
			if says := p.Notices(); says != "" {
				t.Errorf("%s: the notice is %q", name, says)
			}
			p.Acted(p.History.Undo)
			if now := p.Side().Setup(); name != "New run, next time" && (now.Seed != old.Seed || len(now.RulesOff) != 1) {
				t.Errorf("%s, undone: %+v", name, now)
			}
		})
	}
}

func TestTheSameSeedAgainIsTheSameRunFromTheBeginning(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Acted(func() { p.OpenAddress("s=raft-figure-7" + pagetest.InPlayground) })
	leader := p.Side().Run.State(1).Nodes[0].LastIndex()
	old := p.Side().Run.Setup
	p.Acted(p.NewRuns.RestartWithSameSeed)
	now := p.Side().Run.Setup
	if now.Seed != old.Seed || now.Nodes != old.Nodes || now.Parameters != old.Parameters || len(now.Disks) != len(old.Disks) || len(now.Disks) == 0 {
		t.Errorf("it begins with %+v, want %+v", now, old)
	}
	if got := p.Side().Run.State(1).Nodes[0].LastIndex(); got != leader {
		t.Errorf("N1 has %d entries at first, had %d", got, leader)
	}
}

func TestNoticesLeaveAfterAFewSeconds(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Acted(p.NewRuns.Start)
	p.History.OfferUndo("A notice.")
	p.Play(4 * second)
	if p.Notices() == "" || !p.Player.HasExpiringNotice() {
		t.Fatal("the notice was gone after 4 seconds")
	}
	p.Screen().Notices[0].SetHovered(true)
	p.Play(20 * second)
	if p.Notices() == "" {
		t.Error("the notice left while the pointer was on it")
	}
	p.Screen().Notices[0].SetHovered(false)
	p.Play(12 * second)
	if says := p.Notices(); says != "" || p.Player.HasExpiringNotice() {
		t.Errorf("there is still %q", says)
	}
	p.TogglePlay()
	if !p.History.CanUndo() {
		t.Error("there is no other way back")
	}
	p.Selection.TogglePopover(workspace.PopoverNewRun)
	if v := p.Screen().Popover; v.Forms.Seed.Text != "" || v.Forms.Nodes.Text != "5" || !strings.Contains(v.Description, strconv.FormatUint(p.Side().Run.Setup.Seed, 10)) {
		t.Errorf("the form has %+v", v)
	}
}

// An algorithm that is chosen while the first run is being opened is not forgotten. Otherwise a new room would have the
// wrong algorithm.
func TestAnEarlyChoiceCounts(t *testing.T) {
	p := pagetest.NewVisitor(t, pagetest.Storage{})
	p.NewRuns.ChooseAlgorithm("synod")
	p.Engines[0].Restart()
	p.Pump()
	if p.Player.Phase() != player.Running || p.Side().Run.Protocol.Name != "synod" {
		t.Errorf("in phase %d there is a run of %s", p.Player.Phase(), p.Side().Run.Protocol.Name)
	}
}

// A visitor who does nothing sees an election, and then a write that is answered.
func TestNewRunsReplicateAWrite(t *testing.T) {
	p := pagetest.Open(t, nil)
	first := p.Side().Script
	isAnswered := func() bool { return metrics.At(&p.Side().Run, p.Side().Cursor).Answered == 1 }
	p.Play(20 * second)
	pagetest.Expect(t, "the first run has answered a write", isAnswered(), true)
	p.Acted(p.NewRuns.RestartWithSameSeed)
	pagetest.Expect(t, "the run with the same seed", p.Side().Script, first)
	p.Acted(p.NewRuns.Start)
	p.Until("an answer in a new run", isAnswered)
}

func TestTheSameSeedWithAnotherSize(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Forms.Nodes.Edit("9")
	p.Acted(p.NewRuns.RestartWithSameSeed)
	pagetest.Expect(t, "nodes", p.Side().Run.Setup.Nodes, 9)
	pagetest.Expect(t, "seed", p.Side().Run.Setup.Seed, 1)
}
