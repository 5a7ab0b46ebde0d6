package workspace_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
	"parley/web/render/export/snippet"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
)

// playMove makes a move, and plays until the run waits for the next one.
func playMove(p *pagetest.Visitor, move func()) {
	p.T.Helper()
	p.Acted(move)
	p.Until("the end of the move", func() bool { return !p.Player.IsPlaying() })
}

func TestManualElection(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\n", 10*consensus.Millisecond)
	left := p.Side().Node(3).Timers[0].Left(p.Player.T())
	routes := func() (all string) {
		for _, m := range p.Screen().Moves.Messages {
			all += m.Route + ";"
		}
		return all
	}
	const deliver, drop, duplicate = 0, 1, 2
	press := func(row, button int) { playMove(p, p.Screen().Moves.Messages[row].Buttons[button].Do) }
	playMove(p, p.Delivery.Toggle)
	p.Player.SkipsQuietTime = true
	pagetest.Expect(t, "the range of the timeline", p.Timeline.Window().Span, 160*ms)
	playMove(p, p.Screen().Moves.Timers[0].Do)
	press(1, drop)
	press(0, duplicate)
	pagetest.Expect(t, "waiting", routes(), "N1 → N2;N1 → N2;")
	press(1, deliver)
	pagetest.Expect(t, "waiting", routes(), "N1 → N2;N2 → N1;")
	if caption := p.Screen().Acts.Caption; !strings.HasSuffix(caption, "N2 votes for N1 in term 1.") {
		t.Errorf("the vote is explained as %q", caption)
	}
	playMove(p, func() { p.Keys("m m g") })
	pagetest.Expect(t, "leader", p.Leader(), 1)
	pagetest.Expect(t, "notices", p.Notices(), "")
	p.Acted(p.History.Undo)
	pagetest.Expect(t, "waiting after Undo", routes(), "N1 → N2;N2 → N1;")
	pagetest.Expect(t, "held timer", p.Side().Node(3).Timers[0].Left(p.Player.T()), left)
	p.Keys("w")
	pagetest.Expect(t, "resumed timer", p.Side().Node(3).Timers[0].Due, p.Player.T()+left)
	p.Until("a leader", p.Leads)
}

func TestMovesAndStepsInTheFlow(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\n", 10*ms)
	s := p.Side()
	pagetest.Expect(t, "movers during automatic delivery", p.Scene(s).Movers.Len(), 0)
	playMove(p, p.Delivery.Toggle)
	pagetest.Expect(t, "movers", p.Scene(s).Movers, consensus.FirstNodes(3))
	tap := func(pick view.Pick) { playMove(p, func() { p.Selection.Choose(pick, 0, 0) }) }
	tap(view.Pick{Move: view.MoveFire, Node: 1})
	requests := p.Delivery.Waiting()
	tap(view.Pick{Move: view.MoveDeliver, Message: requests[0].ID})
	tap(view.Pick{Move: view.MoveDrop, Message: requests[1].ID})
	pagetest.Expect(t, "waiting messages", len(p.Delivery.Waiting()), 1)

	cursor := s.Cursor
	voteSent, _ := s.Run.MessageEvents(p.Delivery.Waiting()[0].ID)
	first, _ := s.Run.StepEvents(voteSent)
	p.Selection.Choose(view.Pick{Step: first + 1}, 0, 0)
	pagetest.Expect(t, "the cursor", s.Cursor, cursor)
	popover := p.Screen().Popover
	pagetest.Contains(t, "the step", strings.Join(popover.Details, " "), "N2 votes for N1 in term 1.")
	popover.Buttons[1].Do()
	rule, _ := p.ChosenSource()
	pagetest.Expect(t, "the rule whose Go is shown", s.Run.Rule(rule).ID, "raft.vote-once")

	p.SetViewpoint(2)
	pagetest.Expect(t, "movers as N2", p.Scene(s).Movers, consensus.SetOf(2))
}

// In every algorithm, each offered move is possible and explained, nothing else moves, and the cluster recovers.
func TestManualRandomMoves(t *testing.T) {
	for _, algorithm := range pagetest.Open(t, nil).Player.OfferedAlgorithms {
		t.Run(algorithm, func(t *testing.T) {
			p := pagetest.PausedAt(t, "engine "+algorithm+"\nmachine kv\nnodes 4\nat 400ms request c1: set x 1\n", 418*consensus.Millisecond)
			random := rand.New(rand.NewPCG(1, 2))
			playMove(p, p.Delivery.Toggle)
			first := p.Side().Cursor.Events
			for range 30 {
				moves := p.Screen().Moves
				buttons := moves.Timers
				for _, m := range moves.Messages {
					buttons = append(buttons, m.Buttons...)
				}
				if len(buttons) == 0 {
					break
				}
				b := buttons[random.IntN(len(buttons))]
				playMove(p, b.Do)
				if p.Screen().Acts.Caption == "" || len(p.Player.List) > 0 || len(p.Delivery.Waiting()) != len(p.Side().State().Messages) {
					t.Fatalf("after %s: caption %q, notices %q\n%s", b.Name, p.Screen().Acts.Caption, p.Notices(), p.Side().Script)
				}
			}
			for run, i := &p.Side().Run, first; i < run.Len(); i++ {
				if e := run.Event(i); e.Kind == trace.TimerFire && e.ID == 0 {
					t.Errorf("a timer of %v fired by itself", e.Node)
				}
			}
			p.Acted(p.Delivery.Toggle)
			p.Until("the end of the request", func() bool { return p.Side().IsClientIdle(0) })
			if !strings.Contains(algorithm, "backup") {
				pagetest.Expect(t, "violations", p.Side().State().ViolationCount, 0)
			}
		})
	}
}

func TestManualFiftyMessagesCanBePicked(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 5\nat 1ms manual\n", 2*consensus.Millisecond)
	for i := range 13 {
		playMove(p, p.Screen().Moves.Timers[i%5].Do)
	}
	var r cluster.Picture
	scene, picked := p.Scene(p.Side()), map[uint32]bool{0: true}
	for x := 140.; x < 700; x += 9 {
		for y := 40.; y < 440; y += 9 {
			picked[r.Pick(display.Pt(x, y), 4, 800, 480, &scene).Message] = true
		}
	}
	pagetest.Expect(t, "messages on the ring", len(picked)-1, 5*4) // the oldest of each crowded link
	pagetest.Expect(t, "messages in the list", len(p.Screen().Moves.Messages), 52)
}

func TestManualDeliveryInFigure(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{Mode: "play"})
	playMove(f.Visitor, f.Delivery.Toggle)
	playMove(f.Visitor, f.Screen().Moves.Timers[0].Do)
	oldest := f.Screen().Moves.Messages[0].ID
	playMove(f.Visitor, f.Delivery.DeliverAll)
	pagetest.Expect(t, "the oldest message", f.Side().State().Flight(oldest), nil)
}

// On a phone, the sheet shows either a panel or the moves. A wide screen has room for both.
func TestSheet(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\n", 10*consensus.Millisecond)
	p.Narrow = true
	press := func(tab int) func() { return func() { p.Screen().TabButtons[tab].Do() } }
	for _, step := range []struct {
		name            string
		do              func()
		up, logs, moves bool
	}{
		{"at first", func() {}, false, false, false},
		{"Logs", press(0), true, true, false},
		{"Events", press(1), true, false, false},
		{"manual delivery", func() { playMove(p, p.Delivery.Toggle) }, false, false, true},
		{"Logs by hand", press(0), true, true, false},
		{"Logs again", press(0), false, false, true},
		{"Settings on a laptop", func() { p.Narrow = false; press(4)() }, true, false, true},
	} {
		step.do()
		got := [...]bool{p.IsSheetUp, p.IsPanelVisible(workspace.TabLogs), p.Screen().Moves.IsShown}
		pagetest.Expect(t, step.name+": sheet, logs and moves", got, [...]bool{step.up, step.logs, step.moves})
	}
}

func TestNewRunsKeepManualDelivery(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Acted(p.Delivery.Toggle)
	for _, name := range p.Player.OfferedAlgorithms {
		for _, begin := range []func(){func() { p.NewRuns.ChooseAlgorithm(name) }, p.NewRuns.RestartWithSameSeed, p.NewRuns.Start} {
			p.Acted(begin)
			pagetest.Expect(t, name+" is manual", p.Delivery.IsManual() && p.Side().Algorithm() == name, true)
		}
	}
}
