package workspace_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
)

// A visitor pauses the client that has a lock, gives the lock to another one, and wakes the first
// one up. Then the storage has lost exclusion, unless it refuses old tokens.
func TestTheHolderOfALockIsPaused(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	p.Acted(func() { p.NewRuns.ChooseMachine("lock") })
	p.Until("a leader", p.Leads)
	p.Playback.SetSpeed(12)
	done := func(result string) func() bool {
		return func() bool { o := p.Screen().Clients.Ops; return len(o) > 0 && o[0].Outcome == result }
	}
	choose := func(id consensus.NodeID) []string {
		p.Selection.Deselect()
		p.Selection.Choose(view.Pick{Node: id, T: -1}, 0, 0)
		var names []string
		for _, a := range p.Screen().Popover.Buttons {
			names = append(names, a.Name)
		}
		return names
	}
	act := func(id consensus.NodeID, name string) {
		t.Helper()
		names := choose(id)
		slices.Reverse(names) // the longest pause is the last one
		i := slices.Index(names, name)
		if i < 0 {
			t.Fatalf("%v cannot %s", id, name)
		}
		p.Acted(p.Screen().Popover.Buttons[len(names)-1-i].Do)
	}
	c1 := consensus.Client(1)
	p.ShowTab(workspace.TabClients)
	p.Command("session", "one")
	p.Until("a session", done("ok"))
	p.Command("lock", "report", "one")
	written := func(lost bool) func() bool {
		return func() bool {
			w := p.Side().State().ServedWrites
			return len(w) == 1 && w[0].IsStale == lost && p.Side().IsClientIdle(0)
		}
	}
	p.Until("a write to the storage", written(false))
	act(c1, "pause")
	if p.Side().IsClientIdle(0) || !slices.Contains(choose(c1), "wake") {
		t.Error("C1 is not paused")
	}
	p.Command("session", "two") // C2 sends it
	p.Until("another session", done("ok"))
	over := p.Side().Cursor.T + 2100*second/1000
	p.Until("the end of the first session", func() bool { return p.Side().Cursor.T > over })
	p.Command("session", "two")
	p.Until("another session", done("ok"))
	p.Command("lock", "report", "two")
	p.Until("a write of C2", func() bool { return p.Side().State().ServedWrites[0].Client == consensus.Client(2) })
	before := p.Side().Cursor.T
	act(c1, "wake")
	p.Until("the loss of exclusion", written(true))
	if !strings.Contains(p.Screen().Top.Headline, "Mutual exclusion violated") {
		t.Errorf("the headline is %q", p.Screen().Top.Headline)
	}
	p.Playback.JumpTo(before - second/1000)
	act(consensus.Service, "fencing")
	act(c1, "wake")
	at := p.Side().Cursor.T
	p.Until("an answer to C1", func() bool { return p.Side().Cursor.T > at && p.Side().IsClientIdle(0) })
	if !written(false)() {
		t.Error("the storage took an old token")
	}
}
