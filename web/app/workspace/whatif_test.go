package workspace_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/page"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/render/text/narrate"
)

// switchRule switches a rule at the moment that is shown, and replays the same faults with the new setting.
func switchRule(p *pagetest.Visitor, id string, off bool) {
	p.T.Helper()
	row, _ := p.Rule(id)
	p.Acted(func() { p.Actions.SwitchRule(row.ID, off) })
	p.PressNotice("Replay my faults with it")
	p.Acted(p.Screen().Replays.Rows[1].Play)
	p.Screen() // has the answers checked
	p.Pump()
}

// The faults of the scenario library's scenarios break what a rule protects when that rule is off, and nothing
// when it is on.
func TestTheSameFaultsBreakWithoutTheRule(t *testing.T) {
	for _, c := range []struct{ scenario, rule, breaks string }{
		{"raft-figure-8", "raft.commit-only-current-term", "Leader Completeness"},
		{"raft-figure-8-broken", "raft.commit-only-current-term", "Leader Completeness"},
		{"raft-double-vote", "raft.persist-before-reply", "Election Safety"},
		{"raft-split-vote", "raft.vote-once", "Election Safety"},
		{"raft-split-vote", "raft.majority-wins", "Election Safety"},
		{"raft-minority", "raft.truncate-conflict", "Log Matching"},
		{"raft-minority", "raft.commit-majority", "Leader Completeness"},
		{"raft-figure-7", "raft.consistency-check", "Log Matching"},
		{"raft-retried-request", "raft.apply-once", "Linearizability"},
		{"multipaxos-gap", "multipaxos.chosen-by-quorum", "Agreement"},
	} {
		p := pagetest.Open(t, nil)
		p.Acted(func() { p.OpenAddress("s=" + c.scenario + pagetest.InPlayground) })
		if row, _ := p.Rule(c.rule); row.Off { // it is about this run without the rule
			switchRule(p, c.rule, false)
		}
		if got := p.Broken(0); got != "" {
			t.Errorf("%s breaks %q although %s is on", c.scenario, got, c.rule)
		}
		switchRule(p, c.rule, true)
		if got := p.Broken(0); got != c.breaks {
			t.Errorf("%s without %s breaks %q, want %q", c.scenario, c.rule, got, c.breaks)
		}
	}
}

func TestAReplayStopsWhereAnInvariantBreaks(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Acted(func() { p.OpenAddress(figure8) })
	switchRule(p, "raft.commit-only-current-term", true)
	if p.Player.T() > scenario.ActionsOf(p.Side().Script)[0].At || !p.Player.IsPlaying() {
		t.Errorf("it begins at %v", p.Player.T())
	}
	p.Until("a violation", func() bool { return !p.Player.IsPlaying() })
	b, _ := narrate.FirstViolation(&p.Side().Run)
	if p.Player.T() != b.T || !strings.Contains(p.Notices(), "“Leader Completeness” is violated") {
		t.Errorf("it stopped at %v and says %q, want %v", p.Player.T(), p.Notices(), b.T)
	}
	p.Acted(p.TogglePlay)
	p.Play(second)
	if p.Player.T() == b.T {
		t.Error("it does not play on")
	}
	p.Acted(p.History.Undo) // to the run in which the rule was switched off from some moment on
	if row, _ := p.Rule("raft.commit-only-current-term"); !row.Off || p.Replay.Offer() == nil {
		t.Errorf("undone, the rule is %+v", row)
	}
	p.Acted(p.History.Undo)
	if row, _ := p.Rule("raft.commit-only-current-term"); row.Off {
		t.Error("undone twice, the rule is still off")
	}
}

// What a visitor did is replayed too, also what came after the moment at which the rule was switched.
func TestTheVisitorsOwnFaultsAreReplayed(t *testing.T) {
	p := pagetest.Open(t, nil)
	if p.Replay.Offer() != nil {
		t.Error("a run without faults can be replayed")
	}
	p.Until("a leader", p.Leads)
	p.Acted(p.Actions.CrashLeader)
	down := p.Player.T()
	p.Acted(func() { p.Playback.JumpTo(down / 2) })
	switchRule(p, "raft.vote-once", true)
	if s := p.Side(); !strings.Contains(s.Script, " crash n") || !strings.Contains(s.Script, "\noff raft.vote-once\n") {
		t.Errorf("the replay is of\n%s", s.Script)
	}
	if !strings.Contains(p.Screen().Top.Warning, "Rule off: One vote per term") {
		t.Error("the page does not say that a rule is off")
	}
}

func TestTheListOfRulesStandsStill(t *testing.T) {
	p := pagetest.Open(t, nil)
	row, place := p.Rule("raft.vote-once")
	if row.Name != "One vote per term" || place == 0 {
		t.Errorf("the rule is called %q and has place %d", row.Name, place)
	}
	before, lit := p.Order(), 0
	for range 60 {
		p.Play(second / 10)
		if now := p.Order(); !slices.Equal(now, before) {
			t.Fatalf("the list changed from\n%q to\n%q", before, now)
		}
		for _, r := range p.Screen().Rules {
			if r.AppliesNow {
				lit++
			}
		}
	}
	if lit == 0 {
		t.Error("no rule is marked when it fires")
	}

	// A row stays under the pointer when its switch was clicked, and then goes to the top.
	p.Acted(func() { p.Actions.SwitchRule(row.ID, true) })
	if r := p.Screen().Rules[place]; r.ID != row.ID || !r.Off {
		t.Errorf("another rule stands under the pointer: %+v", r)
	}
	p.ArrangeRules()
	if r := p.Screen().Rules[0]; r.ID != row.ID {
		t.Errorf("on top stands %q", r.Name)
	}

	// On a phone it goes there at once, to the button that finds out what the rule is for.
	p.Narrow = true
	other := p.Screen().Rules[place]
	for !other.Switchable || other.Off {
		place++
		other = p.Screen().Rules[place]
	}
	p.Acted(func() { p.Actions.SwitchRule(other.ID, true) })
	if top := p.Screen().Rules[:2]; top[0].ID != other.ID && top[1].ID != other.ID {
		t.Errorf("on top of a phone stand %q and %q", top[0].Name, top[1].Name)
	}
}

// trackReplay plays a script as a walkthrough's comparison does, after switching its rules on.
func trackReplay(t *testing.T, script string) *pagetest.Visitor {
	p := pagetest.PausedAt(t, script, 0)
	p.Replay.TrackRulesOn(0)
	p.Player.Play()
	p.Screen() // has the answers checked
	p.Pump()
	return p
}

func TestAReplayAnnouncesItsOutcomeOnce(t *testing.T) {
	for _, c := range []struct{ script, want string }{
		{"", "With this rule, the same faults violate no invariant."},
		{pagetest.WithoutMajority, "With this rule, the same faults still violate “Election Safety” after"},
	} {
		p := trackReplay(t, c.script+pagetest.TwoCandidates)
		p.Tick(0)
		pagetest.Contains(t, "the notice", p.Notices(), c.want)
		pagetest.Expect(t, "the moment", p.Moment(), "0 of 0, playing")
		p.Player.Dismiss(0)
		p.Tick(0)
		pagetest.Expect(t, "the notices after it was closed", p.Notices(), "")
	}
}

func TestTheAnnouncementOfAReplayLeadsToTheViolation(t *testing.T) {
	replay := func() *pagetest.Visitor {
		p := trackReplay(t, pagetest.WithoutMajority+pagetest.TwoCandidates)
		p.Play(second / 30)
		return p
	}
	p := replay()
	p.PressNotice("Show this moment")
	p.Tick(0)
	pagetest.Expect(t, "the moment", p.Moment(), "50 of 50, paused")
	pagetest.Expect(t, "the notices beside the alarm", len(p.Player.List), 0)
	p.Player.Notify(player.Notice{Text: "Something else."})
	p.Tick(0)
	pagetest.Contains(t, "a later notice", p.Notices(), "Something else.")

	p = replay()
	p.Acted(p.Actions.Heal)
	p.Tick(0)
	pagetest.Expect(t, "the stop of a replay that was changed", p.Player.Stops.Replay, 0)
}

func TestWhenAReplayIsOffered(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\nat 50ms crash n1\n", 10*ms)
	once, _ := p.Rule("raft.vote-once")
	other, _ := p.Rule("raft.majority-wins")
	for _, c := range []struct {
		after   string
		do      func()
		offered bool
	}{
		{"nothing", p.WhatIf.TryOffer, false},
		{"a switch before the crash", func() { p.Actions.SwitchRule(once.ID, true) }, true},
		{"the switch of another rule", func() { p.Actions.SwitchRule(other.ID, true) }, true},
		{"Undo", p.History.Undo, true},
		{"the switch back", func() { p.Actions.SwitchRule(once.ID, false) }, false},
		{"a switch in a run without faults", func() { p.Acted(p.NewRuns.RestartWithSameSeed); p.Actions.SwitchRule(once.ID, true) }, false},
	} {
		p.Acted(c.do)
		pagetest.Expect(t, "a replay after "+c.after, p.Replay.Offer() != nil, c.offered)
	}
	pagetest.Expect(t, "the rule that is explained", p.Rules.OpenRule, once.ID)
}

func TestOpeningTheListOfRulesSortsIt(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	row, place := p.Rule("raft.vote-once")
	for _, want := range []int{0, place} {
		p.Acted(func() { p.Actions.SwitchRule(row.ID, want == 0) })
		_, now := p.Rule("raft.vote-once")
		pagetest.Expect(t, "the place of the rule", now, want)
	}
}

// A replay refers to sides, so it ends when their number changes.
func TestAReplayEndsWhenAComparisonBeginsOrEnds(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\nat 50ms crash n1\n", 10*ms)
	p.Acted(p.ToggleCompare)
	p.FocusSide(1)
	switchRule(p, "multipaxos.chosen-by-quorum", true)
	p.Acted(p.ToggleCompare)
	p.Play(second / 10)
	pagetest.Expect(t, "the sides", len(p.Player.Sides), 1)

	once, _ := p.Rule("raft.vote-once")
	p.Acted(func() { p.Actions.SwitchRule(once.ID, true) })
	p.Acted(p.ToggleCompare)
	p.FocusSide(1)
	for rule := range consensus.RuleNumber(10) {
		p.Acted(func() { p.Actions.SwitchRule(rule, true) })
		p.Replay.Offer()
	}
}

func TestTheTableHasTheSuggestedCure(t *testing.T) {
	const deafLeader = "nodes 3\nclients 1\nfor 4s\nat 0s timeout n1\nat 300ms cut n2 > n1\nat 300ms cut n3 > n1\nat 500ms request c1: set x 1"
	for engine, option := range map[string]string{"raft": "CheckQuorum", "multipaxos": "Leader lease"} {
		p := pagetest.PausedAt(t, "engine "+engine+"\n"+deafLeader, 1000*ms)
		pagetest.Expect(t, "the suggestion", p.Cure().ButtonLabel, "Switch on “"+option+"”")
		p.Acted(func() { p.PressKey(page.Key{Name: "i"}) })
		rows := p.Screen().Replays.Rows
		if len(rows) < 2 || !strings.Contains(rows[1].Label, option+": on") || rows[1].Effect != "prevents" {
			t.Errorf("%s: got %+v", engine, rows)
		}
	}
}
