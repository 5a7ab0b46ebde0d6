package page_test

import (
	"testing"

	"parley/consensus/sim/scenario"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/render/text/forms"
)

func TestAWaitingChoiceDoesNotReplaceALessonsRun(t *testing.T) {
	p, _ := pagetest.Open(t, nil).Connect()
	p.NewRuns.ChooseAlgorithm("tendermint")
	p.NewRuns.ChooseAlgorithm("synod") // it waits for the first
	p.Acted(func() { p.Course.EnterLesson("learn/leader-crash/1") })
	p.Play(second)
	pagetest.Expect(t, "the lesson's algorithm", p.Side().Algorithm(), "raft")
	pagetest.Expect(t, "its failure", p.Course.Lesson().Failure, "")
}

func TestARefusedSolutionKeepsTheLessonsScript(t *testing.T) {
	own := pagetest.PausedAt(t, "engine synod\nnodes 3\nat 1ms crash n1\n", second/10)
	p, _ := pagetest.Learn(t, "learn/three-leaders/1#for_1s;at_80ms_dance", own.Stored)
	p.Play(second)
	p.Acted(func() { p.Actions.Isolate(1) })
	p.Acted(p.History.Undo)
	pagetest.Expect(t, "the task's algorithm", p.Side().Run.Protocol.Name, "raft")
}

func TestCompareOpensAfterARefusedScript(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\nclients 0\n", second/10)
	p.Acted(func() { p.ReplaceRuns([]string{"dance"}, nil) })
	p.Play(second)
	p.Acted(p.ToggleCompare)
	p.Play(second)
	pagetest.Expect(t, "the phase", p.Player.Phase(), player.Running)
}

func TestARestartWithTooFewNodesIsRefusedInWords(t *testing.T) {
	p := pagetest.LoadAt(t, "s=raft-figure-8"+pagetest.InPlayground, pagetest.Storage{})
	for _, c := range []struct {
		typed, problem string
		nodes          int
	}{{"3", "data on N5", 5}, {"4", "at least 5 nodes", 5}, {"6", "", 6}, {"5", "", 5}} {
		p.Forms.Nodes = forms.Field{Text: c.typed, Dirty: true}
		p.Acted(p.NewRuns.RestartWithSameSeed)
		pagetest.Contains(t, "the problem", p.Forms.Nodes.Problem, c.problem)
		pagetest.Expect(t, "the notices", p.Notices(), "")
		pagetest.Expect(t, "the nodes", p.Side().Run.Setup.Nodes, c.nodes)
	}
}

func TestAContinuationSeesOnlyItsOwnRun(t *testing.T) {
	for name, c := range map[string]struct{ script, choice string }{
		"refused": {script: "dance"}, "overtaken": {"nodes 3\n", "zab"},
	} {
		p := pagetest.PausedAt(t, "nodes 5\n", second/10)
		p.ReplaceRunsThen([]string{c.script}, nil, func() { t.Errorf("%s: the continuation was called", name) })
		if c.choice != "" {
			p.NewRuns.ChooseAlgorithm(c.choice)
		}
		p.Pump()
		p.LoseWorker(0, "stopped")
		p.Acted(p.StartAgain)
		pagetest.Expect(t, name+": the phase", p.Player.Phase(), player.Running)
	}
}

func TestAContinuationSurvivesALostWorker(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 5\n", second/10)
	nodes := 0
	p.ReplaceRunsThen([]string{"nodes 3\n"}, nil, func() { nodes += p.Side().Run.Setup.Nodes })
	for range 2 {
		p.LoseWorker(0, "stopped")
		p.Acted(p.StartAgain)
		pagetest.Expect(t, "the nodes that it saw", nodes, 3)
	}
}

func TestARefusalReturnsToTheRunThatWasShown(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\n", second/10)
	before := p.Side().Script
	p.ReplaceRuns([]string{"engine zab\n"}, nil) // the worker opens it, but the page never sees it
	p.Acted(func() { p.ReplaceRuns([]string{"dance"}, nil) })
	pagetest.Expect(t, "the script", p.Side().Script, before)
	pagetest.Expect(t, "the moment", p.Player.T(), second/10)

	p.Player.ClearNotices()
	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	pagetest.Expect(t, "the notices", p.Notices(), "")
	pagetest.Expect(t, "the algorithm", scenario.EngineOf(p.Side().Script), "raft")
}

func TestChoosingWhatAnOpeningLinkHasChangesNothing(t *testing.T) {
	recording := pagetest.Recorded(t)
	recording.Script.Markers = nil
	link, err := recording.Link()
	if err != nil {
		t.Fatal(err)
	}

	for name, choose := range map[string]func(*pagetest.Visitor){
		"its algorithm":     func(p *pagetest.Visitor) { p.NewRuns.ChooseAlgorithm("raft") },
		"its state machine": func(p *pagetest.Visitor) { p.NewRuns.ChooseMachine("kv") },
	} {
		open := func(address string) *pagetest.Visitor {
			p, _ := pagetest.Open(t, nil).Connect()
			p.RestoreHistoryEntry(address, nil)
			p.Acted(func() { choose(p) })
			return p
		}
		if l := open("s=raft-figure-8").Course.Lesson(); l == nil || l.StepIndex != 0 {
			t.Errorf("after choosing %s, the first caption is not shown", name)
		}
		pagetest.Expect(t, "the verification after choosing "+name, open(link).Origin().State, "same")
	}
}

func TestATypedScriptIsOpenedNotRestored(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 5\n", second/10)
	p.OpenScript("nodes 3\nfor 2s\n", &player.Goal{Frontier: 2 * second}, nil)
	pagetest.Expect(t, "the notice", p.Notices(), "Opening the run.")
}
