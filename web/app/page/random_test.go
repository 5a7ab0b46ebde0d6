package page_test

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/tier"
	"parley/web/app/page"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/app/workspace"
)

// deed is something that a random visitor does. n is a random number.
type deed struct {
	name string
	do   func(p *pagetest.Visitor, n int)
}

func someNode(p *pagetest.Visitor, n int) consensus.NodeID {
	return consensus.NodeID(1 + n%len(p.Side().State().Nodes))
}

// goOn lets time pass in the run.
func goOn(p *pagetest.Visitor, d consensus.Duration) {
	p.Player.Show(p.Player.T() + d)
	p.Player.ComputeAhead()
}

// changes are the deeds that Undo takes back.
var changes = []deed{
	{"crash or restart", func(p *pagetest.Visitor, n int) { p.Actions.CrashOrRestart(someNode(p, n)) }},
	{"crash the leader", func(p *pagetest.Visitor, _ int) { p.Actions.CrashLeader() }},
	{"restart all", func(p *pagetest.Visitor, _ int) { p.Actions.RestartAll() }},
	{"time out", func(p *pagetest.Visitor, n int) { p.Actions.ExpireTimer(someNode(p, n)) }},
	{"isolate", func(p *pagetest.Visitor, n int) { p.Actions.Isolate(someNode(p, n)) }},
	{"cut", func(p *pagetest.Visitor, n int) { p.Actions.ToggleNetworkLink(someNode(p, n), someNode(p, n+1)) }},
	{"heal", func(p *pagetest.Visitor, _ int) { p.Actions.Heal() }},
	{"request", func(p *pagetest.Visitor, _ int) { p.Requests.SendWrite(consensus.None) }},
	{"request at a node", func(p *pagetest.Visitor, n int) { p.Requests.SendWrite(someNode(p, n)) }},
	{"pause a node", func(p *pagetest.Visitor, n int) {
		p.Actions.Act(scenario.Action{Kind: scenario.Pause, Node: someNode(p, n), Value: int64(50 * ms)})
	}},
	{"turn a dial", func(p *pagetest.Visitor, n int) {
		p.Actions.ChangeParameter(scenario.Latency, strconv.Itoa(5+n%20)+"ms")
	}},
	{"switch a rule", func(p *pagetest.Visitor, n int) { p.Actions.SwitchRule(consensus.RuleNumber(1+n/2%20), n%2 == 0) }},
	{"drop", func(p *pagetest.Visitor, _ int) { p.PressKey(page.Key{Name: "m"}); p.PressKey(page.Key{Name: "d"}) }},
	{"same seed", func(p *pagetest.Visitor, _ int) { p.NewRuns.RestartWithSameSeed() }},
	{"algorithm", func(p *pagetest.Visitor, n int) {
		p.NewRuns.ChooseAlgorithm(p.Player.OfferedAlgorithms[n%len(p.Player.OfferedAlgorithms)])
	}},
	{"machine", func(p *pagetest.Visitor, n int) {
		p.NewRuns.ChooseMachine(p.Player.Machines[n%len(p.Player.Machines)].Name)
	}},
}

// moves are all other deeds.
var moves = []deed{
	{"go on", func(p *pagetest.Visitor, n int) { goOn(p, consensus.Duration(n%400)*ms) }},
	{"go on a little", func(p *pagetest.Visitor, n int) { goOn(p, consensus.Duration(n%40)*ms) }},
	{"step", func(p *pagetest.Visitor, n int) { p.Step(n%30 - 10) }},
	{"go back", func(p *pagetest.Visitor, n int) { p.Playback.JumpTo(p.Player.End() / 100 * consensus.Time(n%100)) }},
	{"undo", func(p *pagetest.Visitor, _ int) { p.History.Undo() }},
	{"redo", func(p *pagetest.Visitor, _ int) { p.History.Redo() }},
	{"open a branch", func(p *pagetest.Visitor, n int) { p.History.OpenBranch(n % 3) }},
	{"compare", func(p *pagetest.Visitor, _ int) { p.ToggleCompare() }},
	{"replay", func(p *pagetest.Visitor, n int) {
		rule := consensus.RuleNumber(1 + n/2%20)
		p.Acted(func() { p.Actions.SwitchRule(rule, true) })
		p.Acted(p.WhatIf.TryOffer)
		if rows := p.Screen().Replays.Rows; len(rows) > 1 {
			rows[1].Play()
		}
	}},
	{"look at a side", func(p *pagetest.Visitor, n int) { p.FocusSide(n % 2) }},
}

// Random visitors change runs, go back in them, compare and replace them. The page must keep nothing of a run or a
// future that was left: it shows what a page shows that has just opened the same script at the same moment.
func TestRandomVisitors(t *testing.T) {
	visitors := tier.Scaled(t, uint64(3), 300)
	for seed := range visitors {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := consensus.Rand(consensus.Mix(seed))
			below := func(n int) int { return int(random.Below(int64(n))) }
			p := pagetest.PausedAt(t, "nodes 3\nclients 2\nat 1ms timeout n1\nat 60ms request c1: set x 1\n", 200*ms)
			for step := range 40 {
				d, before := moves[below(len(moves))], p.Version()
				isChange := step%2 == 0
				if isChange {
					d = changes[below(len(changes))]
				}
				isChange = isChange && p.Requests.WaitingCount() == 0 // a request that waits is another act
				if below(3) == 0 {
					pressShare(p)
				}
				t.Log(d.name)
				p.Acted(func() { d.do(p, below(1000)) })
				p.Pause()
				p.Acted(func() { p.Tick(0) }) // may send a request that has waited
				checkRuns(p)
				checkOfferedLink(p)
				if after := p.Version(); isChange && after.Scripts != before.Scripts && below(4) == 0 {
					p.Acted(p.History.Undo)
					pagetest.Expect(t, "the runs after Undo", p.Version().Scripts, before.Scripts)
					pagetest.Expect(t, "the moment after Undo is the one before, rounded", max(p.Player.T()-before.At, before.At-p.Player.T()) < ms/10, true)
					p.Acted(p.History.Redo)
					pagetest.Expect(t, "the runs after Redo", p.Version(), after)
				}
				if step%4 == 3 && !hasUnstoredState(p) {
					checkReload(p)
				}
				if t.Failed() {
					t.Fatalf("at %v of\n%s", p.Player.T(), p.Version().Scripts)
				}
			}
			p.CloseDialogs()
			checkLink(p)
		})
	}
}

// checkRuns checks that each side has the events that its script gives, and that the sides show the same moment.
func checkRuns(p *pagetest.Visitor) {
	p.T.Helper()
	pagetest.Expect(p.T, "the phase", p.Player.Phase(), player.Running)
	for _, s := range p.Player.Sides {
		script, err := scenario.ParseFor(s.Script, catalog.Known())
		if err != nil {
			p.T.Fatal(err)
		}
		w, err := catalog.Start(script)
		if err != nil {
			p.T.Fatal(err)
		}

		// A room can stop at a moment whose step still waits for a tab.
		until := p.Player.T()
		if p.Classroom.Room() != nil && until == p.Player.End() {
			until--
		}

		w.RunUntil(until, 0)
		var digest trace.Digest
		for i := range s.Run.CountEventsUntil(until) {
			digest = digest.Add(s.Run.Event(i))
		}
		pagetest.Expect(p.T, "the digest of the events so far", digest, w.Digest())
		pagetest.Expect(p.T, "the moment of a side", s.Cursor.T, p.Player.T())
	}
	pagetest.Expect(p.T, "the moment has been seen", p.Player.T() <= p.Player.End(), true)
}

// hasUnstoredState reports whether a reload may forget something: requests that wait, or the faults for a replay.
func hasUnstoredState(p *pagetest.Visitor) bool {
	return p.Replay.Offer() != nil || p.Requests.WaitingCount() > 0
}

// checkReload compares the panels with those of a page that is loaded from a copy of the storage.
func checkReload(p *pagetest.Visitor) {
	p.T.Helper()
	p.Player.Show(p.Player.T()) // a step can end between two events of one moment
	p.Store.SaveRun()
	fresh := pagetest.Load(p.T, maps.Clone(p.Stored))
	pagetest.Expect(p.T, "the runs after a reload", fresh.Version(), p.Version())
	fresh.HasPlayed = p.HasPlayed
	fresh.HasActedOnce = p.HasActedOnce // the hint after the first fault belongs to the visit, not to the run
	fresh.FocusSide(p.Player.FocusedIndex)
	for _, tab := range []workspace.Tab{workspace.TabEvents, workspace.TabInspect, workspace.TabStore, workspace.TabClients, workspace.TabRules, workspace.TabCode, workspace.TabCompare} {
		shown, want := p.Panels(tab), fresh.Panels(tab)
		for _, name := range slices.Sorted(maps.Keys(want)) {
			if shown[name] != want[name] {
				p.T.Fatalf("%s is %s, and after a reload %s; at %v of\n%s", name, shown[name], want[name], p.Player.T(), p.Version().Scripts)
			}
		}
	}
}

// A new run comes with a request, which playback can reach while the dialog is open.
func TestALinkHasTheRequestThatIsYetToCome(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\nclients 2\n", 200*ms)
	p.Acted(p.NewRuns.RestartWithSameSeed)
	pressShare(p)
	p.Acted(func() {
		p.Player.Show(400 * ms)
		p.Player.ComputeAhead()
	})

	pagetest.Expect(t, "a link is on offer", p.Share.IsOpen && p.Share.HasLink, true)
	checkOfferedLink(p)
}

// pressShare opens the Share dialog, and leaves it open.
func pressShare(p *pagetest.Visitor) {
	if !p.Share.IsOpen {
		p.T.Log("share")
		p.Acted(p.ToggleShare)
	}
}

// checkOfferedLink checks that the link in the Share dialog, if that is open, has the setup and the actions of the run
// on the screen. The script may have more actions, which lie beyond all that was shown.
func checkOfferedLink(p *pagetest.Visitor) {
	p.T.Helper()
	if !p.Share.IsOpen || !p.Share.HasLink {
		return
	}

	linesOf := func(script string) string {
		return scenario.Edit(script, func(s *scenario.Script) { s.CutAfter(p.Player.End()) })
	}
	receiver := pagetest.LoadAt(p.T, p.Share.Link.Code+pagetest.InPlayground, pagetest.Storage{})
	pagetest.Expect(p.T, "the run of the link on offer", linesOf(receiver.Side().Script), linesOf(p.Share.Side().Script))
}

// checkLink checks that the link of the focused run opens it for somebody else, and that their page finds it the same.
func checkLink(p *pagetest.Visitor) {
	p.T.Helper()
	p.Acted(p.ToggleShare)
	other := pagetest.NewVisitor(p.T, pagetest.Storage{})
	other.StartWith(p.Share.Link.Code + "&t=" + scenario.FormatSpan(p.Player.T()))
	other.Load()
	s := p.Side()
	want := s.Run.CursorAt(p.Player.T())
	if s.State().Manual { // the clock of a link stops once the last move has played out
		want.T = min(want.T, max(other.Player.T(), s.Run.CursorAfter(want.Events).T+trace.MoveTime))
	}
	pagetest.Expect(p.T, "the cursor of the link", other.Side().Cursor, want)
	pagetest.Expect(p.T, "the verdict on the link", other.Origin().State, "same")
}
