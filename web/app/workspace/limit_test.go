package workspace_test

import (
	"strings"
	"testing"

	"parley/live/frame"
	"parley/web/app/page/pagetest"
	"parley/web/render/export/snippet"
)

func TestThirtyTwoActsCanBeUndone(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.TogglePlay()
	for range 33 {
		p.Acted(func() { p.Actions.CrashOrRestart(1) })
	}
	undone := 0
	for ; p.History.CanUndo(); undone++ {
		p.Acted(p.History.Undo)
	}
	if undone != 32 {
		t.Errorf("%d acts were undone", undone)
	}
}

func TestARunHasThirtyTwoBranchesAtMost(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.TogglePlay()
	for range 33 {
		p.Acted(func() { p.Actions.CrashOrRestart(1) })
		p.Acted(p.History.Undo)
	}
	if n := len(p.History.Branches()); n != 32 {
		t.Errorf("there are %d branches", n)
	}
	p.Acted(func() { p.History.OpenBranch(32) }) // there is none
}

func TestNinetyNineRequestsCanWait(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.TogglePlay()
	for range 101 {
		p.Acted(func() { p.Requests.SendWrite(0) })
	}
	if n := p.Requests.WaitingCount(); n != 99 {
		t.Errorf("%d requests wait", n)
	}
}

func TestANewRunHasOneToTenNodes(t *testing.T) {
	p := pagetest.Open(t, nil)
	for _, c := range []struct {
		typed string
		nodes int
	}{{"0", 5}, {"11", 5}, {"10", 10}, {"1", 1}} {
		p.Player.List = nil
		p.Forms.Nodes.Edit(c.typed)
		p.Acted(p.NewRuns.Start)
		if p.Side().Run.Setup.Nodes != c.nodes {
			t.Errorf("after asking for %s nodes the run has %d, want %d", c.typed, p.Side().Run.Setup.Nodes, c.nodes)
		}
		pagetest.Expect(t, "the form itself refuses "+c.typed, p.Forms.Nodes.Problem != "" && p.Notices() == "", c.nodes == 5)
	}
}

func TestAFigureTakesAThousandStepsAtMost(t *testing.T) {
	for steps, refused := range map[string]bool{"-1001": true, "-1000": false, "1000": false, "1001": true} {
		f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{})
		f.Do("step", steps)
		if (f.Last("error", "text") != nil) != refused {
			t.Errorf("after %s steps the figure says %v", steps, f.Last("error", "text"))
		}
	}
}

func TestTheLongestKeyOfARoom(t *testing.T) {
	p := pagetest.NewVisitor(t, pagetest.Storage{})
	longest := "r/abc#owner=" + strings.Repeat("k", frame.TokenMax)
	if p.Classroom.TakeOwnerKey(longest) != "r/abc" || p.Classroom.TakeOwnerKey(longest+"k") == "r/abc" {
		t.Errorf("keys do not end at %d bytes", frame.TokenMax)
	}
}
