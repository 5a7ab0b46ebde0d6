package pagetest

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/page"
	"parley/web/player"
	"parley/web/view"
)

// ledByN4 is a run in which N4 leads at 100 ms.
const ledByN4 = "engine raft\nnodes 5\nclients 2\nat 1ms timeout n4\n"

// keys presses keys whose names are separated by spaces.
func (p *visitor) keys(names string) {
	for name := range strings.FieldsSeq(names) {
		p.acted(func() { p.Press(page.Key{Name: name}) })
	}
}

func TestWhatEachControlAddsToTheRecording(t *testing.T) {
	for _, c := range []struct {
		want string
		do   func(p *visitor)
	}{
		{"crash n4", func(p *visitor) { p.keys("c") }},
		{"crash n2; crash n5; restart n2; restart n5", func(p *visitor) { p.keys("2 c 5 c"); p.RestartAll() }},
		{"timeout n2", func(p *visitor) { p.keys("2 t") }},
		{"crash n2", func(p *visitor) { p.keys("2 c t") }},
		{"crash n2", func(p *visitor) { p.keys("2 6 c") }},
		{"crash n2", func(p *visitor) { p.keys("2 c z y") }},
		{"cut n2 > n3; heal n2 > n3", func(p *visitor) { p.keys("2 x 3 x x") }},
		{"cut n2 > n3; cut n3 > n2", func(p *visitor) { p.keys("2 x 3 x 3 x 2 x") }},
		{"partition n4 n5 | n1 n2 n3", func(p *visitor) { p.SplitBy(player.SplitMinority) }},
		{"partition n1 n4 n5 | n2 n3", func(p *visitor) { p.SplitBy(player.SplitHalves) }},
		{"partition n4 n5 | n1 n2 | n3", func(p *visitor) { p.SplitBy(player.SplitThirds) }},
		{"partition n4 | n1 n2 n3 n5", func(p *visitor) { p.SplitBy(player.SplitLeader) }},
		{"partition n1 n4 | n2 n3 n5", func(p *visitor) { p.keys("p"); p.ToggleGroup(5); p.ToggleGroup(1); p.PartitionGroups() }},
		{"", func(p *visitor) { p.keys("p"); p.ToggleGroup(4); p.ToggleGroup(5); p.PartitionGroups() }},
		{"pause c2 1s; wake c2", func(p *visitor) {
			p.acted(func() { p.PauseProcess(consensus.Client(2), second) })
			p.WakeProcess(consensus.Client(2))
		}},
		{"", func(p *visitor) { p.TurnDial(scenario.Latency, "10") }}, // its present value
		{"", func(p *visitor) { p.SwitchRule(0, true); p.CrashOrRestart(6) }},
	} {
		p := pausedAt(t, ledByN4, 100*ms)
		p.acted(func() { c.do(p) })
		expect(t, "the actions", strings.TrimPrefix(strings.TrimPrefix(p.actionsOf(0), "timeout n4"), "; "), c.want)
	}
}

func TestTheLargestMinority(t *testing.T) {
	for nodes, want := range map[int]int{1: 0, 2: 1, 3: 1, 4: 1, 6: 2, 7: 3} {
		got := 0
		if groups := pausedAt(t, fmt.Sprintf("nodes %d\n", nodes), 0).Side().Groups(player.SplitMinority); groups != nil {
			got = groups[0].Len()
		}
		expect(t, fmt.Sprint("the minority of ", nodes), got, want)
	}
}

func TestActionsOnMessages(t *testing.T) {
	p := pausedAt(t, ledByN4, 3*ms)
	flights := p.Side().State().Messages
	first, last := flights[0].ID, flights[len(flights)-1].ID
	p.keys("m m")
	expect(t, "the second message", p.Side().Selected.Message, flights[1].ID)
	for _, want := range []uint32{first, last} {
		p.Press(page.Key{Name: "M", Shift: true})
		expect(t, "the previous message", p.Side().Selected.Message, want)
	}
	p.acted(func() { p.Duplicate(first) })
	p.acted(func() { p.Delay(first) })
	p.keys("d")
	expect(t, "the actions", p.actionsOf(0), fmt.Sprintf("timeout n4; copy %d; hold %d 50ms; drop %d", first, first, last))
}

func TestWhichActionsGoToBothRuns(t *testing.T) {
	p := pausedAt(t, "nodes 3\n", 100*ms)
	p.acted(p.ToggleCompare)
	p.FocusSide(1)
	p.acted(func() { p.ActLine("crash n1") })
	p.acted(func() { p.ActLine("timeout n2") })
	p.acted(func() { p.TimeOut(3) })
	p.acted(p.RestartAll)
	expect(t, "the first run", p.actionsOf(0), "crash n1; restart n1")
	expect(t, "the second run", p.actionsOf(1), "crash n1; timeout n2; timeout n3; restart n1")

	p.ChooseOn(0, view.Pick{Node: 2, T: -1}, 0, 0)
	expect(t, "the side that was clicked has the focus", p.Player.Focused, 0)
	expect(t, "the node on the other side", p.Player.Sides[1].Selected.Node, 2)
	p.ChooseOn(0, view.Pick{Node: 2, Entry: 1, T: -1}, 0, 0)
	expect(t, "an entry on the other side", p.Player.Sides[1].Selected, player.Nothing)

	p.acted(func() { p.ChooseAlgorithm("multipaxos") })
	expect(t, "the algorithms change places", p.Player.Sides[0].Title()+", "+p.Player.Sides[1].Title(), "Multi-Paxos, Raft")
	p.FocusSide(1)
	p.acted(p.ToggleCompare)
	expect(t, "the run that stays", p.Side().Title(), "Multi-Paxos")
}

func TestWhatAClickOpens(t *testing.T) {
	p := pausedAt(t, ledByN4, 100*ms)
	for _, c := range []struct {
		pick view.Pick
		want page.PopoverKind
	}{
		{view.Pick{Node: 1}, page.PopoverNode},
		{view.Pick{Node: 2}, page.PopoverNode},
		{view.Pick{Node: 2}, page.PopoverNone}, // a second click
		{view.Pick{Node: 2}, page.PopoverNode},
		{view.Pick{Node: 2, Entry: 1}, page.PopoverEntry},
		{view.Pick{Node: consensus.Client(1)}, page.PopoverClient},
		{view.Pick{Message: 1}, page.PopoverMessage},
		{view.Pick{Message: 2}, page.PopoverMessage},
		{view.Pick{Link: [2]consensus.NodeID{1, 2}}, page.PopoverLink},
		{view.Pick{Link: [2]consensus.NodeID{2, 1}}, page.PopoverLink},
		{view.Pick{}, page.PopoverNone},
	} {
		c.pick.T = -1
		p.Choose(c.pick, 1, 1)
		expect(t, fmt.Sprintf("the panel of %+v", c.pick), p.Popover.Kind, c.want)
	}
	p.AskLinkTo(3)
	p.Choose(view.Pick{Node: 1, T: -1}, 1, 1)
	expect(t, "the link", p.Side().Selected.Link, [2]consensus.NodeID{3, 1})
	p.Choose(view.Pick{T: 40 * ms}, 1, 1)
	expect(t, "a click on the diagram's background", p.Player.T(), 40*ms)
	p.ShowRoutineEvents(true)
	p.Choose(view.Pick{Event: 20, T: -1}, 1, 1)
	expect(t, "a click on an event", p.Side().Cursor.Events, 20)
}

func TestEscapeClosesOneThingAtATime(t *testing.T) {
	p := pausedAt(t, ledByN4, 100*ms)
	p.SetOutside(&outside{})
	p.ToggleFold("drawer")
	p.Choose(view.Pick{Node: 1, T: -1}, 1, 1)
	p.Share.Open, p.Rooms.Open, p.Rooms.Large = true, true, true
	for closed := 1; closed <= 6; closed++ {
		p.keys("Escape")
		for i, open := range []bool{p.Share.Open, p.Rooms.Large, p.Rooms.Open, p.Popover.Kind != page.PopoverNone, !p.Fold.Drawer, p.Side().Selected.Node == 1} {
			expect(t, fmt.Sprintf("after %d presses, thing %d is open", closed, i+1), open, i >= closed)
		}
	}
}

func TestKeysForTimeAndSpeed(t *testing.T) {
	p, other := pausedAt(t, ledByN4, 0), pausedAt(t, ledByN4, 0)
	p.Press(page.Key{Name: "ArrowRight", Shift: true})
	other.keys(strings.Repeat("ArrowRight ", 11) + "ArrowLeft")
	expect(t, "a long step", p.Side().Cursor, other.Side().Cursor)
	p.keys("+ = + -")
	expect(t, "the speed", p.Player.Speed, view.SpeedDefault+2)
	expect(t, "the speed after a reload", open(t, p).Player.Speed, view.SpeedDefault+2)
	p.keys("End ?")
	expect(t, "the run plays behind the legend", p.Player.Playing, false)
}

func TestRequestsGoToTheSelectedNodeFromAnIdleClient(t *testing.T) {
	p := pausedAt(t, ledByN4, 100*ms)
	p.ShowTab(page.TabStore)
	p.ChooseNode(2)
	p.command("set", " x ", "1")
	p.Choose(view.Pick{Node: consensus.Client(1), T: -1}, 1, 1)
	p.ChooseCommand(page.AnyCommand)
	p.acted(p.SendCommand)
	expect(t, "an empty command is refused", p.Forms.Problem != "", true)
	p.Forms.Typed.Edit(" get x ")
	p.acted(p.SendCommand)
	expect(t, "the refusal after a valid command", p.Forms.Problem, "")
	expect(t, "the actions", p.actionsOf(0), "timeout n4; request c1 via n2: set x 1; request c2: get x")
	p.acted(func() { p.Request(0) })
	p.acted(p.SameSeed)
	expect(t, "the requests that wait in a new run", p.RequestsWaiting(), 0)
}

func TestAPausedClientSendsNothing(t *testing.T) {
	p := pausedAt(t, "nodes 3\nclients 2\nat 1ms pause c1 1s\n", 100*ms)
	p.acted(func() { p.Request(0) })
	expect(t, "C2 sends the request", strings.HasPrefix(p.actionsOf(0), "pause c1 1s; request c2:"), true)
}

func TestOnlyFaultsEndTheHints(t *testing.T) {
	p := pausedAt(t, ledByN4, 100*ms)
	p.acted(func() { p.Request(0) })
	expect(t, "a request counts as a fault", p.HasActed, false)
	p.acted(p.CrashLeader)
	expect(t, "the fault is remembered after a reload", open(t, p).HasActed, true)
}

func TestAnActionAtThePresentChangesNoPast(t *testing.T) {
	p := pausedAt(t, ledByN4, 100*ms)
	p.acted(p.CrashLeader)
	expect(t, "the notices", p.notices(), "")
	expect(t, "the run has branches", p.HasBranches(), false)
	p.acted(func() { p.CrashOrRestart(1) })
	p.acted(p.RestartAll) // two actions
	p.acted(p.Undo)
	expect(t, "the actions after Undo", p.actionsOf(0), "timeout n4; crash n4; crash n1")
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
		p := pausedAt(t, "nodes 3\n"+c.script, c.at)
		p.Player.RoundCursor()
		expect(t, fmt.Sprintf("%d in %q", c.at, c.script), p.Player.T(), c.want)
	}
}

func TestWhoseMachineIsShown(t *testing.T) {
	p := pausedAt(t, ledByN4, 100*ms)
	for _, c := range []struct {
		keys string
		want consensus.NodeID
	}{{"", 4}, {"2", 2}, {"c", 4}, {"4 c", 1}, {"1 c", 3}} {
		p.keys(c.keys)
		expect(t, "after the keys "+c.keys, p.Side().ShownNode(), c.want)
	}
}
