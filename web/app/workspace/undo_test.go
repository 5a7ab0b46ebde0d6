package workspace_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/app/page/pagetest"
)

// Each row has the nodes that have crashed, the moment, the buttons that can be pressed, and the branches. A branch is
// the node that crashed last in it, and how far it was seen. A star marks the one that is shown.
func TestUndoRedoAndBranchesStepByStep(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 5\n", 100*ms)
	crash := func(id consensus.NodeID, at consensus.Time) func() {
		return func() { p.Player.Show(at * ms); p.Actions.CrashOrRestart(id) }
	}
	for i, c := range []struct {
		do   func()
		want string
	}{
		{crash(1, 100), "n1 | 100 of 100 | undo |"},
		{crash(2, 200), "n1 n2 | 200 of 200 | undo |"},
		{func() { p.Player.Show(300 * ms); p.History.Undo() }, "n1 | 200 of 200 | undo redo |"},
		{p.History.Undo, " | 100 of 100 | redo |"},
		{p.History.Undo, " | 100 of 100 | redo |"},
		{p.History.Redo, "n1 | 200 of 200 | undo redo |"},
		{p.History.Redo, "n1 n2 | 300 of 300 | undo |"},
		{p.History.Redo, "n1 n2 | 300 of 300 | undo |"},
		{crash(3, 150), "n1 n3 | 150 of 150 | undo | N2:300 *N3:150"}, // in the past
		{crash(4, 160), "n1 n3 n4 | 160 of 160 | undo | N2:300 *N4:160"},
		{p.History.Undo, "n1 n3 | 160 of 160 | undo redo | N2:300 *N4:160"},
		{crash(5, 170), "n1 n3 n5 | 170 of 170 | undo | N2:300 N4:160 *N5:170"}, // after Undo
		{func() { p.History.OpenBranch(0) }, "n1 n2 | 300 of 300 | undo | *N2:300 N4:160 N5:170"},
		{p.History.Undo, "n1 n3 n5 | 170 of 170 | undo redo | N2:300 N4:160 *N5:170"},
		{func() { p.Player.Show(180 * ms) }, "n1 n3 n5 | 180 of 180 | undo redo | N2:300 N4:160 *N5:180"},
		{crash(2, 190), "n1 n3 n5 n2 | 190 of 190 | undo | N2:300 N4:160 *N2:190"}, // at the end of its branch
		{p.History.Undo, "n1 n3 n5 | 190 of 190 | undo redo | N2:300 N4:160 *N2:190"},
		{crash(4, 110), "n1 n4 | 110 of 110 | undo | N2:300 N4:160 N2:190 *N4:110"}, // after Undo, and in the past
		{p.History.Undo, "n1 n3 n5 | 110 of 190 | undo redo | N2:300 N4:160 *N2:190 N4:110"},
	} {
		p.Acted(c.do)
		got := strings.NewReplacer("crash ", "", ";", "").Replace(p.ActionsOf(0)) + " | " + strings.TrimSuffix(p.Moment(), ", paused") + " |"
		got += map[bool]string{true: " undo"}[p.History.CanUndo()] + map[bool]string{true: " redo"}[p.History.CanRedo()] + " |"
		for _, b := range p.History.Branches() {
			got += fmt.Sprintf(" %s%s:%d", map[bool]string{true: "*"}[b.IsShown], regexp.MustCompile(`N\d`).FindString(b.LastAction), b.Frontier/ms)
		}
		pagetest.Expect(t, fmt.Sprint("step ", i+1), got, c.want)
	}
}

func TestUndoEndsAndRestoresAComparison(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	p.Keys("1 c")
	p.Acted(p.ToggleCompare)
	p.Keys("2 c z")
	pagetest.Expect(t, "the runs after one Undo", p.ActionsOf(0)+" | "+p.ActionsOf(1), "timeout n4; crash n1; pace 10/s | timeout n4; crash n1; pace 10/s")
	p.Keys("z")
	pagetest.Expect(t, "the comparison after two", p.Player.IsComparing(), false)
	pagetest.Expect(t, "a room can be made again", p.Traits().HasRoomButton, true)
	p.Keys("y y")
	pagetest.Expect(t, "the second run after two Redos", p.ActionsOf(1), "timeout n4; crash n1; pace 10/s; crash n2")
	pagetest.Expect(t, "a room can be made of two runs", p.Traits().HasRoomButton, false)
}

// The storage has the last run with another setup, at the moment at which it was left.
func TestAReloadOffersThePreviousRun(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	p.Keys("1 c")
	pagetest.Expect(t, "the notice for the same run without the crash", pagetest.Open(t, p).Notices(), "")
	p.Playback.JumpTo(70 * ms)
	p.Acted(p.NewRuns.Start)
	p = pagetest.Open(t, p)
	pagetest.Expect(t, "the notice", p.Notices(), "Your previous run is saved too.")
	p.PressNotice("Back to the previous run")
	pagetest.Expect(t, "the run", p.ActionsOf(0)+" at "+p.Moment(), "timeout n4; crash n1 at 70 of 100, paused")
	pagetest.Expect(t, "the notices of the run that was left", p.Notices(), "")
}

func TestARefusedActLeavesNoOldMoment(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	p.Acted(func() { p.Actions.DropMessage(9999) })
	p.Acted(func() { p.Player.Play() })
	p.Until("500 ms have passed", func() bool { return p.Player.T() >= 500*ms })
	p.Pause()
	p.Playback.JumpTo(300 * ms)
	p.Keys("1 c")
	pagetest.Expect(t, "the branches", len(p.History.Branches()), 2)
}

func TestAnActWithoutEffectLeavesTheHistoryAlone(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\n", 10*ms) // all nodes are up, and none leads
	p.Keys("1 c z")
	p.Acted(p.Actions.RestartAll)
	p.Acted(p.Actions.CrashLeader)
	pagetest.Expect(t, "Undo is offered", p.History.CanUndo(), false)
	pagetest.Expect(t, "Redo is offered", p.History.CanRedo(), true)
	pagetest.Expect(t, "the run has branches", p.History.HasBranches(), false)
}

func TestUndoAfterRestartingAnUnchangedRun(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\n", 500*ms)
	p.Acted(p.NewRuns.RestartWithSameSeed)
	p.Player.Show(300 * ms)
	p.Acted(p.NewRuns.RestartWithSameSeed) // the script stays the same
	p.Playback.JumpTo(50 * ms)
	p.Keys("1 c z")
	pagetest.Expect(t, "the moment", p.Player.T(), 50*ms)
}

// The visitor can still act while the room for a node's tab is being created.
func TestACheckpointForgetsLaterBranches(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\n", 100*ms)
	p.Keys("1 c z")
	restore := p.History.Checkpoint()
	p.Keys("Escape 2 c")
	pagetest.Expect(t, "the branches", len(p.History.Branches()), 2)
	restore()
	pagetest.Expect(t, "the branches at the checkpoint", len(p.History.Branches()), 0)
	p.Keys("y")
	pagetest.Contains(t, "the actions after Redo", p.ActionsOf(0), "crash n1")
}

func TestUndoBringsTheAddressBack(t *testing.T) {
	p, out := pagetest.Open(t, nil).Connect()
	for _, name := range []string{"raft-figure-8", "raft-snapshot"} {
		p.Acted(func() { p.PlayScenario(name) })
		p.Acted(p.Course.Lesson().OpenPlayground)
	}
	p.Keys("z")
	pagetest.Expect(t, "the address", out.Address, "#s=raft-figure-8")
}
