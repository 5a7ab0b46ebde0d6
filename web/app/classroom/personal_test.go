package classroom_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog/catalogtest"
	"parley/consensus/sim/trace"
	"parley/live/frame"
	"parley/web/app/components"
	"parley/web/app/components/widget"
	"parley/web/app/page/pagetest"
	"parley/web/render/model/view"
)

func init() { catalogtest.KeepEarlierRaft() }

// inTabs returns a paused run at 1 s whose N3 is in a second tab. N1 was crashed in the playground.
func inTabs(t *testing.T) (b *pagetest.Browser, first, node *pagetest.Visitor) {
	t.Helper()
	b = pagetest.NewBrowser(pagetest.PausedAt(t, pagetest.RoomScript, consensus.Second))
	first = b.Tabs[0]
	first.Acted(func() { first.Actions.CrashOrRestart(1) })
	first.Acted(func() { first.Classroom.OpenNode(3) })
	first.Acted(first.TogglePlay)
	return b, first, b.Tabs[1]
}

func TestTabsUndoEachOthersActions(t *testing.T) {
	b, first, node := inTabs(t)
	expectAfter := func(do func(), actions string) {
		t.Helper()
		first.Acted(do)
		for _, p := range b.Tabs {
			pagetest.Expect(t, "the run", p.ActionsOf(0)+" at "+p.Moment(), actions+" at 1000 of 1000, paused")
		}
	}
	expectAfter(func() { node.Actions.CrashOrRestart(2) }, "crash n1; crash n2")
	steps := b.Room.Stats().TabSteps
	expectAfter(first.History.Undo, "crash n1")
	expectAfter(node.History.Redo, "crash n1; crash n2")
	expectAfter(node.History.Undo, "crash n1")
	expectAfter(first.History.Undo, "")
	pagetest.Expect(t, "steps for which replays waited", b.Room.Stats().TabSteps-steps, 0)
	pagetest.Expect(t, "earlier runs", len(first.Classroom.Room().Status.EarlierRuns), 0)
	first.Acted(func() { first.Actions.ExpireTimer(3) })
	pagetest.Expect(t, "the tab still runs its node", b.Room.Stats().TabSteps > steps, true)
}

func TestOwnTabsDoNotLookLikeAClass(t *testing.T) {
	names := func(buttons []widget.Button) (list string) {
		for _, b := range buttons {
			list += b.Name + ";"
		}
		return list
	}
	b, first, node := inTabs(t)
	node.Acted(func() { node.Actions.CrashOrRestart(2) })
	bar := first.Screen().Bar
	pagetest.Expect(t, "the bar's words", bar.StatusText+bar.OwnNodesLabel+bar.LatestAction, "N3 runs in its own tab.")
	pagetest.Expect(t, "its seats", len(bar.Seats), 0)
	pagetest.Expect(t, "its buttons", names(bar.Buttons), "node-tab;bring-back;")
	pagetest.Contains(t, "the node's buttons", names(node.Screen().Acts.NodeButtons), "undo;")

	first.Classroom.Dialog.Toggle()
	pagetest.Expect(t, "the dialog's buttons", names(first.Screen().Room.Buttons), "node-tab;bring-back;")
	first.Classroom.Dialog.IsInviting = true
	pagetest.Contains(t, "the invitation", first.Screen().Room.Link, first.Classroom.Room().ID)

	b.Close(node)
	pagetest.Expect(t, "the bar without the tab", first.Screen().Bar.StatusText, "No node has its own tab.")
	pagetest.Contains(t, "its news", first.Screen().Bar.LatestAction, "N3 crashed")
}

func TestUndoInTabsSurvivesAReload(t *testing.T) {
	b, first, node := inTabs(t)
	first.Acted(func() { first.Actions.CrashOrRestart(2) })
	for _, step := range []struct{ key, actions string }{{"undo", "crash n1"}, {"undo", ""}, {"redo", "crash n1"}} {
		first = b.Reload(first)
		first.Acted(map[string]func(){"undo": first.History.Undo, "redo": first.History.Redo}[step.key])
		pagetest.Expect(t, "after "+step.key, node.ActionsOf(0)+" at "+node.Moment(), step.actions+" at 1000 of 1000, paused")
	}
	for _, damaged := range []string{"1\t2", "-1\t2\t`nodes 3`", "1\tx\t`nodes 3`", "1\t2\tnodes 3"} {
		first.History.Decode(damaged)
		pagetest.Expect(t, "Undo is offered for "+damaged, first.History.CanUndo(), false)
	}
}

func TestUndoInTabsSurvivesTheLossOfEitherCopy(t *testing.T) {
	for _, losesStorage := range []bool{true, false} {
		b, first, node := inTabs(t)
		first.Acted(func() { first.Actions.CrashOrRestart(2) })

		first = b.Unload(first, losesStorage)
		first.Acted(first.History.Undo)
		pagetest.Expect(t, "after Undo", node.ActionsOf(0), "crash n1")
	}
}

func TestActingInThePastOfTabs(t *testing.T) {
	_, first, node := inTabs(t)
	first.Playback.JumpTo(consensus.Second / 2)
	first.Acted(func() { first.Actions.ToggleOffline(2) }) // several actions
	pagetest.Expect(t, "the cuts", strings.Count(node.Side().Script, "at 500ms cut"), 4)
	pagetest.Expect(t, "the later crash stays", strings.Contains(node.ActionsOf(0), "crash"), false)
	first.PressNotice("Undo")
	pagetest.Expect(t, "the actions after Undo", node.ActionsOf(0), "crash n1")
}

func TestATabWaitsForItsNode(t *testing.T) {
	_, first, node := inTabs(t)
	first.Acted(func() { first.OpenText("engine zab\nnodes 2\n") })
	pagetest.Expect(t, "the room", first.Classroom.Room().Status.State, frame.Playing)
	pagetest.Expect(t, "the headline", strings.HasPrefix(node.Screen().Top.Headline, "This run has no N3."), true)
	first.Acted(first.History.Undo)
	pagetest.Expect(t, "the node after Undo", node.Classroom.Room().MyNode(), 3)
}

func TestCompareBringsTheNodesBack(t *testing.T) {
	_, first, node := inTabs(t)
	node.Acted(func() { node.Actions.CrashOrRestart(2) })
	pagetest.Expect(t, "Compare is offered", first.Screen().Top.CanCompare, true)
	first.Acted(first.ToggleCompare)
	first.PressNotice("Bring the nodes back")
	pagetest.Expect(t, "the second run has the actions", strings.HasPrefix(first.ActionsOf(1), "crash n1; crash n2"), true)
	pagetest.Expect(t, "the other tab", node.Screen().Room.Description, "The nodes no longer run in tabs. You can close this one.")
}

func TestARunThatCannotContinueIsNotDiscardedUnasked(t *testing.T) {
	for reason, script := range map[string]string{
		"too long":        pagetest.RoomScript + strings.Repeat("at 1ms crash n1\n", 2100),
		"earlier version": catalogtest.EarlierEngine + "nodes 3\n",
	} {
		b := pagetest.NewBrowser(pagetest.PausedAt(t, script, consensus.Second))
		p := b.Tabs[0]
		before := p.Version()
		p.Acted(func() { p.Classroom.OpenNode(3) })
		pagetest.Expect(t, reason, strings.Contains(p.Classroom.Dialog.Problem, reason), true)
		pagetest.Expect(t, "tabs before the answer", len(b.Tabs), 1)
		press(t, p, "start-over")
		pagetest.Expect(t, "the node", b.Tabs[1].Classroom.Room().MyNode(), 3)
		p.Acted(p.History.Undo)
		pagetest.Expect(t, reason+" for Undo", strings.Contains(p.Notices(), reason), true)
		p.PressNotice("Bring the nodes back")
		pagetest.Expect(t, "the run is back", p.Version() == before, true)
	}
}

func TestTabsKeepTheirNodesAfterUndo(t *testing.T) {
	for name, c := range map[string]struct {
		script string
		at     consensus.Time
		node   consensus.NodeID
	}{
		"an added node":        {pagetest.RoomScript + "at 500ms add n4\n", consensus.Second, 4},
		"a run near the limit": {"nodes 5\nclients 2\npace 100/s\nat 1ms timeout n1\n", 15 * consensus.Second, 1},
	} {
		t.Run(name, func(t *testing.T) {
			b := pagetest.NewBrowser(pagetest.PausedAt(t, c.script, c.at))
			p := b.Tabs[0]
			p.Acted(func() { p.Actions.CrashOrRestart(2) })
			p.Acted(func() { p.Classroom.OpenNode(c.node) })
			p.Acted(p.History.Undo)
			steps := b.Room.Stats().TabSteps
			p.Acted(func() { p.Requests.SendWrite(c.node); p.TogglePlay() })
			b.Wait(5 * consensus.Second)
			pagetest.Expect(t, "the tab takes steps", b.Room.Stats().TabSteps > steps, true)
			b.Close(b.Tabs[1])
			pagetest.Expect(t, "the node outlives its tab", p.Side().Run.Head().Node(c.node).Up, false)
			mark := components.SeatStatuses(p.Page)[c.node-1]
			pagetest.Expect(t, "its label", mark.PersonName+mark.GoneLabel, "tab closed")
			p.Acted(p.Pause)
			p.Acted(p.Actions.RestartAll)
			b.Wait(consensus.Second)
			pagetest.Expect(t, "it restarts without its tab", p.Side().Run.Head().Node(c.node).Up, true)
		})
	}
}

func TestATabThatCannotCatchUpAfterUndoSaysSo(t *testing.T) {
	b := pagetest.NewBrowser(pagetest.PausedAt(t, "nodes 9\nat 1ms timeout n1\n", 41*consensus.Second))
	p := b.Tabs[0]
	p.Acted(func() { p.Actions.CrashOrRestart(2) })
	p.Acted(func() { p.Classroom.OpenNode(1) })
	pagetest.Expect(t, "the actions before the visitor has chosen", p.ActionsOf(0), "timeout n1; crash n2")
	pagetest.Expect(t, "the run waits for that choice", p.Classroom.Room().Handover != nil, false)
	b.Tabs[1].PressNotice("Restart N1 and move it")
	pagetest.Contains(t, "the handover", p.ActionsOf(0), "crash n1; restart n1")
	for range 2 {
		p.Acted(p.History.Undo)
	}
	pagetest.Expect(t, "the actions", p.ActionsOf(0), "timeout n1; crash n2")
	pagetest.Expect(t, "the seat", p.Classroom.Room().Status.Seats[0].State, frame.SeatRelay)
	for _, tab := range b.Tabs {
		pagetest.Contains(t, "the notices", tab.Notices(), "too long for N1")
	}
}

func TestACureWorksInTabs(t *testing.T) {
	const disrupted = pagetest.LedByN1 + "at 500ms cut n1 > n3\nat 500ms cut n2 > n3\n"
	b := pagetest.NewBrowser(pagetest.PausedAt(t, disrupted, 520*consensus.Millisecond))
	p := b.Tabs[0]
	label, before := p.Cure().ButtonLabel, p.ActionsOf(0)
	p.Acted(func() { p.Classroom.OpenNode(3) })
	p.PressNotice(label)
	node := b.Tabs[1]
	pagetest.Contains(t, "the script", node.Side().Script, "option")
	pagetest.Expect(t, "the node", node.Classroom.Room().MyNode(), 3)
	p.Acted(p.History.Undo)
	pagetest.Expect(t, "the actions after Undo", node.ActionsOf(0), before)
}

func TestAControllerAndABrokerRunInTabs(t *testing.T) {
	b := pagetest.NewBrowser(pagetest.PausedAt(t, "engine kafka\nmachine topic\nnodes 4\nat 100ms request c1: produce a\n", consensus.Second))
	first := b.Tabs[0]
	first.Acted(func() { first.Classroom.OpenNode(1) })
	first.Acted(func() { first.Classroom.OpenNode(3) })
	first.Acted(first.Actions.CrashLeader)
	steps := b.Room.Stats().TabSteps
	if !first.Player.IsPlaying() {
		first.Acted(first.TogglePlay)
	}
	b.Wait(10 * consensus.Second)
	pagetest.Expect(t, "the leader ten seconds later, at "+first.Moment(), first.Side().Leader(), 3)
	pagetest.Expect(t, "the tabs ran their nodes", b.Room.Stats().TabSteps > steps && b.Tabs[2].Classroom.Room().MyNode() == 3, true)
}

func TestANodeInATabIsStoppedOrKilled(t *testing.T) {
	for button, exit := range map[string]trace.Exit{"stop": trace.ExitStopped, "kill": trace.ExitKilled} {
		b := pagetest.NewBrowser(pagetest.PausedAt(t, "engine kafka\nat 100ms request c1: produce a\n", consensus.Second))
		first := b.Tabs[0]
		first.Acted(func() { first.Classroom.OpenNode(2) })
		if !first.Player.IsPlaying() {
			first.Acted(first.TogglePlay)
		}
		clickAndWait := func(button string) *trace.Node {
			first.Selection.Deselect()
			first.Selection.Choose(view.Pick{Node: 2, T: -1}, 1, 1)
			first.Click(button)
			b.Wait(10 * consensus.Second)
			return b.Tabs[1].Side().Node(2)
		}
		if n := clickAndWait(button); n.Up || n.Exit != exit {
			t.Errorf("%s: up %v, exit %v", button, n.Up, n.Exit)
		}
		steps := b.Room.Stats().TabSteps
		if n := clickAndWait("restart"); !n.Up || n.IsShuttingDown() || b.Room.Stats().TabSteps == steps {
			t.Errorf("%s: the tab does not run the restarted node", button)
		}
	}
}

func TestASentinelAndAServerRunInTabs(t *testing.T) {
	b := pagetest.NewBrowser(pagetest.PausedAt(t, "engine redis\nnodes 6\noption replica-priority-n5 1\n", consensus.Second))
	first := b.Tabs[0]
	first.Acted(func() { first.Classroom.OpenNode(1) })
	first.Acted(func() { first.Classroom.OpenNode(5) })
	first.Acted(first.Actions.CrashLeader)
	steps := b.Room.Stats().TabSteps
	if !first.Player.IsPlaying() {
		first.Acted(first.TogglePlay)
	}
	b.Wait(20 * consensus.Second)
	pagetest.Expect(t, "the primary at "+first.Moment(), first.Side().Leader(), 5)
	pagetest.Expect(t, "the tabs ran their nodes", b.Room.Stats().TabSteps > steps, true)
}

// A relay that has restarted marks the seat as away, and can't know whether its tab still exists.
func TestATabThatDidNotReturnCanBeOpenedAgain(t *testing.T) {
	_, first, _ := inTabs(t)
	room := first.Classroom.Room()
	seat := &room.Status.Seats[2]
	seat.State = frame.SeatAway
	pagetest.Expect(t, "while the tab only sleeps", first.Screen().Bar.StatusText, "N3 runs in its own tab.")

	holder := slices.IndexFunc(room.Status.Members, func(m frame.Member) bool { return m.Number == seat.Member })
	room.Status.Members[holder].Connected = false
	pagetest.Expect(t, "without its connection", first.Screen().Bar.StatusText, "No node has its own tab.")
	pagetest.Expect(t, "the node for the next tab", room.NodeForNewTab(consensus.None), 3)
}

func TestCompareWaitsForTheNodesToComeBack(t *testing.T) {
	_, first, _ := inTabs(t)
	first.Acted(first.ToggleCompare)
	bringBack := first.Player.List[len(first.Player.List)-1].OnClick
	first.Actions.CrashOrRestart(2) // the room has yet to answer, so leaving it waits
	first.Acted(bringBack)
	pagetest.Expect(t, "the runs are compared", first.Player.IsComparing(), true)
}
