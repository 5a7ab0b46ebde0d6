package workspace_test

import (
	"testing"

	"parley/consensus"
	"parley/web/app/page/pagetest"
	"parley/web/render/model/view"
)

// withBusyClient opens a run whose only client waits for a leader that is cut off.
func withBusyClient(t *testing.T) *pagetest.Visitor {
	p := pagetest.PausedAt(t, "nodes 5\nclients 1\nat 1ms timeout n1\n", 100*ms)
	p.Acted(p.Actions.Split)
	p.Acted(func() { p.Requests.SendWrite(1) })
	p.Pause()
	p.Acted(func() { p.Step(2) })
	return p
}

func TestUndoTakesBackARequestThatWaits(t *testing.T) {
	p := withBusyClient(t)
	before := p.ActionsOf(0)
	p.Acted(func() { p.Requests.SendWrite(1) })
	p.Acted(func() { p.Requests.SendWrite(3) })

	for _, waiting := range []int{1, 0} {
		p.Acted(p.History.Undo)
		pagetest.Expect(t, "the requests that wait", p.Requests.WaitingCount(), waiting)
		pagetest.Expect(t, "the actions", p.ActionsOf(0), before)
		pagetest.Expect(t, "a notice says that a request waits", p.Notices() != "", waiting > 0)
	}

	p.Acted(p.History.Undo)
	pagetest.Expect(t, "the requests that were sent", p.Side().RequestCount(), 0)
}

func TestUndoOfALaterActionKeepsARequestThatWaits(t *testing.T) {
	p := withBusyClient(t)
	before := p.ActionsOf(0)
	p.Acted(func() { p.Requests.SendWrite(1) })
	p.Acted(func() { p.Actions.CrashOrRestart(5) })

	for _, waiting := range []int{1, 0} {
		p.Acted(p.History.Undo)
		pagetest.Expect(t, "the requests that wait", p.Requests.WaitingCount(), waiting)
		pagetest.Expect(t, "the actions", p.ActionsOf(0), before)
	}
}

func TestARequestThatWaitsCanBeUndoneAsTheFirstAction(t *testing.T) {
	script := "nodes 3\nclients 1\nat 1ms request c1: set x 1\n"
	p := pagetest.Open(t, pagetest.PausedAt(t, script, 10*ms))
	p.History.Clear()
	p.Acted(func() { p.Requests.SendWrite(1) })
	pagetest.Expect(t, "Undo is offered", p.History.CanUndo(), true)

	p.Acted(p.History.Undo)
	pagetest.Expect(t, "the requests that wait", p.Requests.WaitingCount(), 0)
	pagetest.Expect(t, "Undo is still offered", p.History.CanUndo(), false)
}

func TestARequestThatWaitsClosesTheMenu(t *testing.T) {
	p := withBusyClient(t)
	p.Selection.Choose(view.Pick{Node: consensus.NodeID(1), T: -1}, 1, 1)
	pagetest.Expect(t, "the menu is open at first", p.Popover.IsOpen(), true)

	p.Acted(func() { p.Requests.Begin(1) })
	pagetest.Expect(t, "the requests that wait", p.Requests.WaitingCount(), 1)
	pagetest.Expect(t, "the menu is open", p.Popover.IsOpen(), false)
}

func TestUndoOfAnActionInThePastKeepsARequestThatWaits(t *testing.T) {
	p := withBusyClient(t)
	p.Acted(func() { p.Requests.SendWrite(3) })
	before := p.ActionsOf(0)

	p.Acted(func() { p.Seek(50 * ms) }) // the client is idle there
	p.Acted(p.Actions.CrashLeader)
	pagetest.Expect(t, "the requests that wait on the new branch", p.Requests.WaitingCount(), 0)

	p.Acted(p.History.Undo)
	pagetest.Expect(t, "the requests that wait after Undo", p.Requests.WaitingCount(), 1)
	pagetest.Expect(t, "the actions", p.ActionsOf(0), before)
}
