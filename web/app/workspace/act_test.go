package workspace_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/components/widget"
	"parley/web/app/page"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
)

const (
	ms     = consensus.Millisecond
	second = consensus.Second
)

func TestWhatEachControlAddsToTheRecording(t *testing.T) {
	for _, c := range []struct {
		want string
		do   func(p *pagetest.Visitor)
	}{
		{"crash n4", func(p *pagetest.Visitor) { p.Keys("c") }},
		{"crash n2; crash n5; restart n2; restart n5", func(p *pagetest.Visitor) { p.Keys("2 c 5 c"); p.Actions.RestartAll() }},
		{"timeout n2", func(p *pagetest.Visitor) { p.Keys("2 t") }},
		{"crash n2", func(p *pagetest.Visitor) { p.Keys("2 c t") }},
		{"crash n2", func(p *pagetest.Visitor) { p.Keys("2 6 c") }},
		{"crash n2", func(p *pagetest.Visitor) { p.Keys("2 c z y") }},
		{"cut n2 > n3; heal n2 > n3", func(p *pagetest.Visitor) { p.Keys("2 x 3 x x") }},
		{"cut n2 > n3; cut n3 > n2", func(p *pagetest.Visitor) { p.Keys("2 x 3 x 3 x 2 x") }},
		{"partition n4 n5 | n1 n2 n3", func(p *pagetest.Visitor) { p.Actions.PartitionBy(player.SplitMinority) }},
		{"partition n1 n4 n5 | n2 n3", func(p *pagetest.Visitor) { p.Actions.PartitionBy(player.SplitHalves) }},
		{"partition n4 n5 | n1 n2 | n3", func(p *pagetest.Visitor) { p.Actions.PartitionBy(player.SplitThirds) }},
		{"partition n4 | n1 n2 n3 n5", func(p *pagetest.Visitor) { p.Actions.PartitionBy(player.SplitLeader) }},
		{"partition n1 n4 | n2 n3 n5", func(p *pagetest.Visitor) {
			p.Keys("p")
			p.Popover.ToggleChosenNode(5)
			p.Popover.ToggleChosenNode(1)
			p.Selection.PartitionGroups()
		}},
		{"", func(p *pagetest.Visitor) {
			p.Keys("p")
			p.Popover.ToggleChosenNode(4)
			p.Popover.ToggleChosenNode(5)
			p.Selection.PartitionGroups()
		}},
		{"pause c2 1s; wake c2", func(p *pagetest.Visitor) {
			p.Acted(func() {
				p.Actions.Act(scenario.Action{Kind: scenario.Pause, Node: consensus.Client(2), Value: int64(second)})
			})
			p.Actions.Act(scenario.Action{Kind: scenario.Wake, Node: consensus.Client(2)})
		}},
		{"", func(p *pagetest.Visitor) { p.Actions.ChangeParameter(scenario.Latency, "10ms") }}, // its present value
		{"", func(p *pagetest.Visitor) { p.Actions.SwitchRule(0, true); p.Actions.CrashOrRestart(6) }},
	} {
		p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
		p.Acted(func() { c.do(p) })
		pagetest.Expect(t, "the actions", strings.TrimPrefix(strings.TrimPrefix(p.ActionsOf(0), "timeout n4"), "; "), c.want)
	}
}

func TestWhatThePopoverButtonsAddToTheRecording(t *testing.T) {
	for _, c := range []struct {
		pick          view.Pick
		buttons, want string
	}{
		{view.Pick{Node: 2}, "pause wake", "pause n2 3s; wake n2"},
		{view.Pick{Node: consensus.Client(2)}, "pause wake", "pause c2 1s; wake c2"},
		{view.Pick{Message: 2}, "duplicate delay", "copy 2; hold 2 50ms"},
		{view.Pick{Node: consensus.Service}, "fencing fencing", "service fenced; service open"},
	} {
		p := pagetest.PausedAt(t, "machine lock\nservice open\n"+pagetest.LedByN4, 3*ms)
		c.pick.T = -1
		for name := range strings.FieldsSeq(c.buttons) {
			p.Selection.Deselect()
			p.Selection.Choose(c.pick, 0, 0)
			buttons := p.Screen().Popover.Buttons
			if i := slices.IndexFunc(buttons, func(b widget.Button) bool { return b.Name == name }); i >= 0 {
				p.Acted(buttons[i].Do)
			}
		}
		pagetest.Expect(t, "the actions", p.ActionsOf(0), "timeout n4; "+c.want)
	}
}

func TestTheLargestMinority(t *testing.T) {
	for nodes, want := range map[int]int{1: 0, 2: 1, 3: 1, 4: 1, 6: 2, 7: 3} {
		got := 0
		if groups := pagetest.PausedAt(t, fmt.Sprintf("nodes %d\n", nodes), 0).Side().Groups(player.SplitMinority); groups != nil {
			got = groups[0].Len()
		}
		pagetest.Expect(t, fmt.Sprint("the minority of ", nodes), got, want)
	}
}

func TestActionsOnMessages(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 3*ms)
	flights := p.Side().State().Messages
	first, last := flights[0].ID, flights[len(flights)-1].ID
	p.Keys("m m")
	pagetest.Expect(t, "the second message", p.Side().Selected.Message, flights[1].ID)
	for _, want := range []uint32{first, last} {
		p.PressKey(page.Key{Name: "M", Shift: true})
		pagetest.Expect(t, "the previous message", p.Side().Selected.Message, want)
	}
	p.Acted(func() { p.Actions.Act(scenario.Action{Kind: scenario.Copy, Message: first}) })
	p.Acted(func() { p.Actions.Act(scenario.Action{Kind: scenario.Hold, Message: first, Value: int64(50 * ms)}) })
	p.Keys("d")
	pagetest.Expect(t, "the actions", p.ActionsOf(0), fmt.Sprintf("timeout n4; copy %d; hold %d 50ms; drop %d", first, first, last))
}

func TestWhichActionsGoToBothRuns(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\n", 100*ms)
	p.Acted(p.ToggleCompare)
	p.FocusSide(1)
	p.Acted(func() { p.Actions.ActLine("crash n1") })
	p.Acted(func() { p.Actions.ActLine("timeout n2") })
	p.Acted(func() { p.Actions.ExpireTimer(3) })
	p.Acted(p.Actions.RestartAll)
	pagetest.Expect(t, "the first run", p.ActionsOf(0), "pace 10/s; crash n1; restart n1")
	pagetest.Expect(t, "the second run", p.ActionsOf(1), "pace 10/s; crash n1; timeout n2; timeout n3; restart n1")

	p.Selection.ChooseOnSide(0, view.Pick{Node: 2, T: -1}, 0, 0)
	pagetest.Expect(t, "the side that was clicked has the focus", p.Player.FocusedIndex, 0)
	pagetest.Expect(t, "the node on the other side", p.Player.Sides[1].Selected.Node, 2)
	p.Selection.ChooseOnSide(0, view.Pick{Node: 2, Entry: 1, T: -1}, 0, 0)
	pagetest.Expect(t, "an entry on the other side", p.Player.Sides[1].Selected, player.NoSelection)

	p.Acted(func() { p.NewRuns.ChooseAlgorithm("multipaxos") })
	pagetest.Expect(t, "the algorithms change places", p.Player.Sides[0].Title()+", "+p.Player.Sides[1].Title(), "Multi-Paxos, Raft")
	p.FocusSide(1)
	p.Acted(p.ToggleCompare)
	pagetest.Expect(t, "the run that stays", p.Side().Title(), "Multi-Paxos")
}

func TestWhatAClickOpens(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	for _, c := range []struct {
		pick view.Pick
		want workspace.PopoverKind
	}{
		{view.Pick{Node: 1}, workspace.PopoverNode},
		{view.Pick{Node: 2}, workspace.PopoverNode},
		{view.Pick{Node: 2}, workspace.PopoverNone}, // a second click
		{view.Pick{Node: 2}, workspace.PopoverNode},
		{view.Pick{Node: 2, Entry: 1}, workspace.PopoverEntry},
		{view.Pick{Node: consensus.Client(1)}, workspace.PopoverClient},
		{view.Pick{Message: 1}, workspace.PopoverMessage},
		{view.Pick{Message: 2}, workspace.PopoverMessage},
		{view.Pick{NetworkLink: [2]consensus.NodeID{1, 2}}, workspace.PopoverNetworkLink},
		{view.Pick{NetworkLink: [2]consensus.NodeID{2, 1}}, workspace.PopoverNetworkLink},
		{view.Pick{}, workspace.PopoverNone},
	} {
		c.pick.T = -1
		p.Selection.Choose(c.pick, 1, 1)
		pagetest.Expect(t, fmt.Sprintf("the panel of %+v", c.pick), p.Popover.Kind, c.want)
	}
	p.Selection.AskForPeer(3)
	p.Selection.Choose(view.Pick{Node: 1, T: -1}, 1, 1)
	pagetest.Expect(t, "the link", p.Side().Selected.NetworkLink, [2]consensus.NodeID{3, 1})
	p.Selection.Choose(view.Pick{T: 40 * ms}, 1, 1)
	pagetest.Expect(t, "a click on the timeline's background", p.Player.T(), 40*ms)
	p.Feed.ShowRoutineEvents(true)
	p.Selection.Choose(view.Pick{Event: 20, T: -1}, 1, 1)
	pagetest.Expect(t, "a click on an event", p.Side().Cursor.Events, 20)
}

func TestEscapeClosesOneThingAtATime(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	p.SetPlatform(&pagetest.Platform{})
	p.Selection.Choose(view.Pick{Node: 1, T: -1}, 1, 1)
	p.Share.IsOpen, p.Classroom.Dialog.Open, p.Classroom.Dialog.ShowsLargeCode = true, true, true
	for closed := 1; closed <= 5; closed++ {
		p.Keys("Escape")
		for i, open := range []bool{p.Share.IsOpen, p.Classroom.Dialog.ShowsLargeCode, p.Classroom.Dialog.Open, p.Popover.Kind != workspace.PopoverNone, p.Side().Selected.Node == 1} {
			pagetest.Expect(t, fmt.Sprintf("after %d presses, thing %d is open", closed, i+1), open, i >= closed)
		}
	}
}

func TestKeysForTimeAndSpeed(t *testing.T) {
	p, other := pagetest.PausedAt(t, pagetest.LedByN4, 0), pagetest.PausedAt(t, pagetest.LedByN4, 0)
	p.PressKey(page.Key{Name: "ArrowRight", Shift: true})
	other.Keys(strings.Repeat("ArrowRight ", 11) + "ArrowLeft")
	pagetest.Expect(t, "the keys have moved the run", p.Player.T() > 0, true)
	pagetest.Expect(t, "a long step", p.Side().Cursor, other.Side().Cursor)
	p.Keys("+ = + -")
	pagetest.Expect(t, "the speed", p.Player.Speed, playback.SpeedDefault+2)
	pagetest.Expect(t, "the speed after a reload", pagetest.Open(t, p).Player.Speed, playback.SpeedDefault+2)
	p.Keys("End ?")
	pagetest.Expect(t, "the run plays behind the legend", p.Player.IsPlaying(), false)
}

func TestACommandGoesFromTheClickedClientToTheChosenNode(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	p.Selection.Choose(view.Pick{Node: consensus.Client(2), T: -1}, 1, 1)
	form := p.Screen().Popover.Command
	form.ChooseTarget("2")
	p.Acted(p.Requests.Submit)
	pagetest.Expect(t, "an empty command is refused", p.Forms.Command.Problem != "", true)
	p.Forms.Command.Edit(" set x\u30001 ")
	p.Acted(p.Requests.Submit)
	pagetest.Expect(t, "the refusal after a valid command", p.Forms.Command.Problem, "")
	p.Selection.Choose(view.Pick{Node: consensus.Client(2), T: -1}, 1, 1)
	pagetest.Contains(t, "the note", p.Screen().Popover.Command.Note, "C2 is busy")
	p.Acted(p.Requests.Submit)
	p.Command("get x")
	pagetest.Expect(t, "the actions", p.ActionsOf(0), "timeout n4; request c2 via n2: set x 1; request c2: set x 1; request c1: get x")
	p.Acted(func() { p.Requests.SendWrite(0) })
	p.Acted(p.NewRuns.RestartWithSameSeed)
	pagetest.Expect(t, "the requests that wait in a new run", p.Requests.WaitingCount(), 0)
}

func TestAPausedClientSendsNothing(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\nclients 2\nat 1ms pause c1 1s\n", 100*ms)
	p.Acted(func() { p.Requests.SendWrite(0) })
	pagetest.Expect(t, "C2 sends the request", strings.HasPrefix(p.ActionsOf(0), "pause c1 1s; request c2:"), true)
}

func TestOnlyFaultsEndTheHints(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	p.Acted(func() { p.Requests.SendWrite(0) })
	pagetest.Expect(t, "a request counts as a fault", p.HasActed, false)
	p.Acted(p.Actions.CrashLeader)
	pagetest.Expect(t, "the fault is remembered after a reload", pagetest.Open(t, p).HasActed, true)
}

func TestAnActionAtThePresentChangesNoPast(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	p.Acted(p.Actions.CrashLeader)
	pagetest.Expect(t, "the notices", p.Notices(), "")
	pagetest.Expect(t, "the run has branches", p.History.HasBranches(), false)
	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	p.Acted(p.Actions.RestartAll) // two actions
	p.Acted(p.History.Undo)
	pagetest.Expect(t, "the actions after Undo", p.ActionsOf(0), "timeout n4; crash n4; crash n1")
}

// The moment of an action is rounded, unless that would move it past an event or a marker.
func TestTheMomentOfAnActionIsRounded(t *testing.T) {
	for _, c := range []struct {
		script   string
		at, want consensus.Time
	}{
		{"", 5_123_456, 5_100_000},
		{"", 5_123_000, 5_123_000},
		{"at 5.11ms crash n2\n", 5_123_456, 5_200_000},
		{"at 5.11ms mark A\nat 5.15ms mark B\n", 5_123_456, 5_120_000},
	} {
		p := pagetest.PausedAt(t, "nodes 3\n"+c.script, c.at)
		p.Player.RoundCursor()
		pagetest.Expect(t, fmt.Sprintf("%d in %q", c.at, c.script), p.Player.T(), c.want)
	}
}

func TestWhoseMachineIsShown(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	for _, c := range []struct {
		keys string
		want consensus.NodeID
	}{{"", 4}, {"2", 2}, {"c", 4}, {"4 c", 1}, {"1 c", 3}} {
		p.Keys(c.keys)
		pagetest.Expect(t, "after the keys "+c.keys, p.Side().ShownNode(), c.want)
	}
}

func TestAnActionReachesTheOtherRunOnlyIfItHasAnEffectThere(t *testing.T) {
	c1 := consensus.Client(1)
	crash, restart := scenario.Action{Kind: scenario.Crash, Node: 1}, scenario.Action{Kind: scenario.Restart, Node: 1}
	pause := func(id consensus.NodeID) scenario.Action {
		return scenario.Action{Kind: scenario.Pause, Node: id, Value: int64(second)}
	}
	wake := func(id consensus.NodeID) scenario.Action { return scenario.Action{Kind: scenario.Wake, Node: id} }
	for _, c := range []struct {
		first, other string // what has happened in the two runs; the other one has only three nodes
		action       scenario.Action
		reaches      bool
	}{
		{"heal all", "heal all", crash, true},
		{"heal all", "crash n1", crash, false},
		{"crash n1", "crash n1", restart, true},
		{"crash n1", "heal all", restart, false},
		{"crash n1", "remove n1", restart, false},
		{"heal all", "crash n1", scenario.Action{Kind: scenario.Wipe, Node: 1}, true},
		{"heal all", "remove n1", scenario.Action{Kind: scenario.Wipe, Node: 1}, false},
		{"heal all", "heal all", pause(1), true},
		{"heal all", "crash n1", pause(1), false},
		{"heal all", "pause n1 1s", pause(1), false},
		{"pause n1 1s", "pause n1 1s", wake(1), true},
		{"pause n1 1s", "heal all", wake(1), false},
		{"pause c1 1s", "pause c1 1s", wake(c1), true},
		{"pause c1 1s", "heal all", wake(c1), false},
		{"heal all", "heal all", scenario.Action{Kind: scenario.Cut, Node: 1, Peer: 3}, true},
		{"heal all", "heal all", scenario.Action{Kind: scenario.Cut, Node: 1, Peer: 4}, false},
		{"heal all", "heal all", scenario.Action{Kind: scenario.Partition, Groups: []consensus.NodeSet{consensus.SetOf(1, 4)}}, false},
	} {
		p := pagetest.ComparedAt(t, "nodes 4\nat 1ms "+c.first+"\n", "nodes 3\nat 1ms "+c.other+"\n", 10*ms)
		p.Acted(func() { p.Actions.Act(c.action) })
		if !strings.Contains(p.ActionsOf(0), ";") || strings.Contains(p.ActionsOf(1), ";") != c.reaches || p.Notices() != "" {
			t.Errorf("%s: the runs have %q and %q, and the page says %q", c.action.String(), p.ActionsOf(0), p.ActionsOf(1), p.Notices())
		}
	}
}

func TestAnActClosesTheSmallPanelAndEndsTheLaterCaptions(t *testing.T) {
	p := pagetest.PausedAt(t, "at 10ms mark One\nat 20ms mark Two\n", 15_123_456)
	p.Selection.TogglePopover(workspace.PopoverTools)
	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	pagetest.Expect(t, "the small panel", p.Popover.Kind, workspace.PopoverNone)
	pagetest.Expect(t, "the captions", len(p.Player.Markers), 1)
	pagetest.Expect(t, "the hints have ended", p.HasActed, true)
	pagetest.Contains(t, "the recording", p.Side().Script, "at 15.1ms crash n1\n")
}

func TestIsolatingANodeKeepsTheGroups(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 5\nat 1ms partition n1 | n2 n3 | n4 n5\n", 10*ms)
	for _, c := range []struct {
		node consensus.NodeID
		want string
	}{{1, "partition n1 | n2 n3 | n4 n5"}, {2, "partition n2 | n1 | n3 | n4 n5"}} {
		p.Acted(func() { p.Actions.Isolate(c.node) })
		pagetest.Contains(t, "the recording", p.Side().Script, "at 10ms "+c.want+"\n")
	}
}

func TestWhatKeysOpen(t *testing.T) {
	for keys, want := range map[string]workspace.PopoverKind{
		"n": workspace.PopoverNewRun, "n n": workspace.PopoverNone, "p": workspace.PopoverPartition, "?": workspace.PopoverLegend,
		"x": workspace.PopoverNone, "1 x": workspace.PopoverPeerChoice, "1 x 9": workspace.PopoverNetworkLink, "1 x 1": workspace.PopoverNone,
		"m d 9 Escape": workspace.PopoverNone, // no message is in flight
	} {
		p := pagetest.PausedAt(t, "nodes 9\n", 0)
		p.Keys(keys)
		if p.Popover.Kind != want || p.History.CanUndo() || p.Notices() != "" {
			t.Errorf("%q opens panel %d, want %d; the page says %q after %q", keys, p.Popover.Kind, want, p.Notices(), p.ActionsOf(0))
		}
	}
	p, _ := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms).Connect()
	p.Keys("s")
	pagetest.Expect(t, "s shares", p.Share.IsOpen, true)
	p.EngineDialog.Toggle()
	p.Keys("Escape")
	pagetest.Expect(t, "a dialog is open after Escape", p.EngineDialog.Open || p.Share.IsOpen, false)
	p.Keys("End Home")
	pagetest.Expect(t, "Home", p.Moment(), "0 of 100, paused")
	p.Keys("? Space ?")
	pagetest.Expect(t, "the run plays when the legend is closed", p.Player.IsPlaying(), true)
	for _, k := range page.KeyHelpRows() {
		pagetest.Expect(t, "a row of the table of keys is empty", k.Keys == "" || k.Text == "", false)
	}
}

// On the timeline, each object is under the pointer together with a time.
func TestAClickOnAnObjectOfTheTimelineKeepsTheMoment(t *testing.T) {
	p := pagetest.ComparedAt(t, pagetest.LedByN4, pagetest.LedByN1, 100*ms)
	for _, pick := range []view.Pick{{Node: 1}, {Message: 1}, {Node: 2, Entry: 1}, {NetworkLink: view.NetworkLink{1, 2}}, {Node: consensus.Client(1)}} {
		pick.T = 40 * ms
		p.Selection.ChooseOnSide(0, pick, 1, 1)
		p.Selection.HoverOnSide(1, pick)
		pagetest.Expect(t, "the moment", p.Player.T(), 100*ms)
		pagetest.Expect(t, "the selection", p.Side().Selected, pick)
		pagetest.Expect(t, "the node of the other side", p.Player.Sides[1].Selected.Node == 1, pick.Node == 1)
		pagetest.Expect(t, "what is under the pointer", [2]view.Pick{p.Side().Hover, p.Player.Sides[1].Hover}, [2]view.Pick{player.NoSelection, pick})
	}
	pagetest.Expect(t, "a client is selected on the other side", p.Player.Sides[1].Selected, player.NoSelection)
	p.Selection.ChooseNode(3)
	pagetest.Expect(t, "the other side after a key", p.Player.Sides[1].Selected.Node, 3)
	for _, other := range []consensus.NodeID{3, consensus.Client(1)} { // neither is the other end of a link
		p.Selection.Deselect()
		p.Selection.AskForPeer(3)
		p.Selection.Choose(view.Pick{Node: other, T: -1}, 1, 1)
		pagetest.Expect(t, "the selection", p.Side().Selected, view.Pick{Node: other, T: -1})
	}
}

func TestOneDialogIsOpenAtATime(t *testing.T) {
	p, _ := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms).Connect()
	toggles := []func(){p.ToggleShare, p.Classroom.Dialog.Toggle, p.EngineDialog.Toggle}
	for _, i := range []int{0, 1, 2, 0, 2, 1, 0} {
		p.Selection.TogglePopover(workspace.PopoverHelp)
		p.Acted(toggles[i])
		open := [4]bool{p.Share.IsOpen, p.Classroom.Dialog.Open, p.EngineDialog.Open, p.Popover.Kind != workspace.PopoverNone}
		pagetest.Expect(t, "what is open", open, [4]bool{i == 0, i == 1, i == 2, false})
	}
}

func TestWaitingRequestsLeaveInTheirOrderAndCloseNoMenu(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\nclients 1\nat 1ms timeout n1\n", 100*ms)
	for _, node := range []consensus.NodeID{1, 3, 0} {
		p.Requests.SendWrite(node) // the worker has not confirmed the first one yet
	}
	p.Pump()
	p.Keys("2 c") // an act at the present drops none of them
	p.Selection.TogglePopover(workspace.PopoverHelp)
	p.Playback.SetSpeed(8)
	p.TogglePlay()
	p.Until("all requests", func() bool { return p.Requests.WaitingCount() == 0 })
	pagetest.Expect(t, "the actions", regexp.MustCompile(`: [^;]*`).ReplaceAllString(p.ActionsOf(0), ""),
		"timeout n1; request c1 via n1; crash n2; request c1 via n3; request c1")
	pagetest.Expect(t, "the menu", p.Popover.Kind, workspace.PopoverHelp)
}

func TestADuelNeedsTwoNodesThatAreUp(t *testing.T) {
	const synod = "engine synod\nnodes 3\nclients 2\nat 0s crash n1\n"
	for script, want := range map[string]string{synod: "c1 via n2, c2 via n3, ", synod + "at 0s crash n2\n": "", "nodes 3\nclients 2\n": ""} {
		p, got := pagetest.PausedAt(t, script, 10*ms), ""
		p.Acted(p.Requests.StartDuel)
		for _, request := range strings.Split(p.ActionsOf(0), "request ")[1:] {
			got += request[:len("c1 via n1")] + ", "
		}
		pagetest.Expect(t, script, got, want)
	}
}

func TestClicksOnASideThatIsGoneAreIgnored(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	want := p.State()
	p.Selection.HoverOnSide(1, view.Pick{Node: 1, T: -1})
	p.Selection.ChooseOnSide(1, view.Pick{Node: 1, T: -1}, 1, 1)
	expectState(t, "the page", p.State(), want)
}

func TestAPartitionNeedsTwoGroups(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	for _, group := range []consensus.NodeSet{{}, consensus.FirstNodes(5)} {
		p.Popover.ChosenNodes = group
		p.Acted(p.Selection.PartitionGroups)
		pagetest.Expect(t, "the actions and the notices", p.ActionsOf(0)+p.Notices(), "timeout n4")
	}
}
