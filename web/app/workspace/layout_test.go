package workspace_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/web/app/figure"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/export/snippet"
	"parley/web/texts"
)

func TestTheThemeFollowsTheSystemUnlessAnotherIsChosen(t *testing.T) {
	p := pagetest.NewVisitor(t, pagetest.Storage{})
	p.SetSystemDark(true)
	pagetest.Expect(t, "dark on a dark system", p.Dark, true)
	p.SetTheme("light")
	pagetest.Expect(t, "dark after light was chosen", p.Dark, false)
	p.SetTheme("")
	pagetest.Expect(t, "dark after the choice was undone", p.Dark, true)
}

func TestFoldsAndTheTabAreKept(t *testing.T) {
	p := pagetest.NewVisitor(t, pagetest.Storage{})
	for _, c := range [][2]string{{"room", "room"}, {"timeline", "timeline room"}, {"room", "timeline"}, {"timeline", "none"}} {
		p.ToggleFold(c[0])
		pagetest.Expect(t, "the folds", p.Stored["fold"], c[1])
		pagetest.Expect(t, "the folds that are read", workspace.ParseFolds(c[1]), p.Fold)
	}
	p.ShowTab(workspace.TabRules)
	pagetest.Expect(t, "the tab after a reload", pagetest.NewVisitor(t, p.Stored).VisibleTab(), workspace.TabRules)
	pagetest.Expect(t, "an unknown tab", pagetest.NewVisitor(t, pagetest.Storage{"tab": "cinema"}).VisibleTab(), workspace.TabLogs)
}

func TestWhichPanelIsShown(t *testing.T) {
	for chosen, want := range map[workspace.Tab]string{ // the page, and whether the logs and the timeline are visible
		"":                    "logs true true; logs true false",
		workspace.TabTimeline: "events false true; timeline false true",
		workspace.TabCode:     "code false true; code false false",
		workspace.TabCompare:  "logs true true; logs true false", // nothing is compared
	} {
		p := pagetest.NewVisitor(t, pagetest.Storage{})
		p.Tab = chosen
		shown := func() string {
			return fmt.Sprintf("%s %t %t", p.VisibleTab(), p.IsPanelVisible(workspace.TabLogs), p.IsPanelVisible(workspace.TabTimeline))
		}
		wide := shown()
		p.Narrow, p.IsSheetUp = true, true
		pagetest.Expect(t, "on a wide and a narrow screen", wide+"; "+shown(), want)
		pagetest.Expect(t, "the number of tabs", len(p.Screen().TabButtons), 5)
	}
}

// The site's search links to each text command.NAME. A command waits for the run, and then changes what is shown.
func TestCommands(t *testing.T) {
	for line := range strings.Lines(texts.File(texts.English)) {
		key, _, _ := strings.Cut(line, " = ")
		name, ok := strings.CutPrefix(key, "command.")
		if !ok || strings.Contains(name, ".") {
			continue
		}
		plain, _ := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms).Connect()
		p, _ := pagetest.NewVisitor(t, maps.Clone(plain.Stored)).Connect()
		pagetest.Expect(t, name+" is a command", p.RunCommand(name), true)
		shown := func(v *pagetest.Visitor) string {
			return fmt.Sprint(v.Popover.Kind, v.VisibleTab(), v.ActionsOf(0), v.Course.Practice() != nil, v.Share.IsOpen, v.Classroom.Dialog.Open, v.EngineDialog.Open, v.Tests.Open,
				v.ScriptEditor.Open, v.LogEditor.Open, v.WhatIf.Open)
		}
		pagetest.Expect(t, name+" has an effect", shown(p.Load()) != shown(plain), true)
	}
}

func TestEachScenarioOfAnOptionExists(t *testing.T) {
	known := catalog.Known()
	for _, protocol := range known.Protocols {
		for _, o := range protocol.Options {
			if s, ok := library.Script(o.Scenario, known); o.Scenario != "" && (!ok || s.Setup.Engine != protocol.Name) {
				t.Errorf("option %s of %s: %q is not a scenario of that algorithm", o.Name, protocol.Name, o.Scenario)
			}
		}
	}
}

func TestALinkShowsNoOtherRunWhileItLoads(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	r := pagetest.Recorded(t)
	code, _ := r.Link()
	for p.OpenAddress(code); p.IsLoading(); p.Engines[0].Turn() {
		pagetest.Expect(t, "the headline", p.Screen().Top.Headline, "Loading…")
	}
	pagetest.Expect(t, "the link is open when the loading ends", p.Share.Origin() != nil && p.Player.Phase() == player.Running, true)
}

func TestAnAddressChoosesTheParts(t *testing.T) {
	r := pagetest.Recorded(t)
	code, _ := r.Link()
	for view, want := range map[string]string{"ring": "logs false", "feed": "events false", "timeline,pseudocode,inspector": "inspect true"} {
		p := pagetest.LoadAt(t, code+"&view="+view, pagetest.Storage{})
		pagetest.Expect(t, "the panel and the timeline of "+view, fmt.Sprintf("%s %t", p.VisibleTab(), p.IsPanelVisible(workspace.TabTimeline)), want)
	}
	pagetest.Expect(t, "the order of parts", fmt.Sprint((&figure.Figure{Look: snippet.Look{View: "feed,log,ring"}}).Parts()), "[ring feed]")
}

func TestASecondClickClosesWhatTheFirstOpened(t *testing.T) {
	p := pagetest.NewVisitor(t, pagetest.Storage{})
	for _, c := range []struct {
		click int
		want  string
	}{{1, "1 1 1"}, {2, "2 2 2"}, {2, "0  0"}} {
		p.Rules.ToggleText(consensus.RuleNumber(c.click))
		p.Selection.ToggleExplanation(fmt.Sprint(c.click))
		p.Selection.TogglePopover(workspace.PopoverKind(c.click))
		pagetest.Expect(t, "the rule, the metric and the panel", fmt.Sprintf("%d %s %d", p.Rules.OpenRule, p.Selection.ExplainedKey, p.Popover.Kind), c.want)
	}
}

func TestTheFeedTurnsWithinItsPages(t *testing.T) {
	p := pagetest.NewVisitor(t, pagetest.Storage{})
	for _, c := range [][2]int{{2, 2}, {-3, 0}, {25, 24}, {-1, 23}} {
		p.Feed.TurnPage(c[0])
		pagetest.Expect(t, "the page of the feed", p.Feed.PagesBack, c[1])
	}
	p.Feed.ShowRoutineEvents(true)
	pagetest.Expect(t, "the page of a feed with other lines", p.Feed.PagesBack, 0)
}

func TestTheTimelineFollowsOnlyACursorInItsWindow(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	for left, follows := range map[consensus.Time]bool{79 * ms: false, 80 * ms: true, 100 * ms: true, 101 * ms: false} {
		p.Timeline.ShowWindow(left, 20*ms)
		pagetest.Expect(t, fmt.Sprint("the window from ", left, " follows"), p.Player.FollowsCursor, follows)
	}
}

func TestTheAlarmFadesUnlessItIsHeld(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.WithoutMajority+pagetest.TwoCandidates, 100*ms)
	for _, c := range []struct {
		after string
		do    func()
		shown bool
	}{
		{"the violation", func() {}, true},
		{"a long time under the pointer", func() { p.SetAlarmHovered(p.Side(), true); p.Wait(2 * player.NoticeLifetimeLong) }, true},
		{"a short time", func() { p.SetAlarmHovered(p.Side(), false); p.Wait(player.NoticeLifetimeLong - second) }, true},
		{"a long time", func() { p.Wait(2 * second) }, false},
		{"a look at the past", func() { p.Playback.JumpTo(0) }, false},
		{"the return to the violation", func() { p.Playback.JumpTo(100 * ms) }, true},
		{"a click on its cross", func() { p.CloseAlarm(p.Side()) }, false},
	} {
		c.do()
		_, shown := p.Alarm(p.Side())
		pagetest.Expect(t, "the alarm after "+c.after, shown, c.shown)
	}
}

func TestALongFrameDoesNotMakeTheRunJump(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 0)
	p.Playback.SetSkipQuietTime(false)
	p.TogglePlay()
	p.Tick(60 * second)
	pagetest.Expect(t, "the moment", p.Player.T(), p.Player.Speed.VirtualDuration(second/10))
}

func TestTheTimelineKeepsItsZoomAndFollowsTheRun(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 500*ms)
	p.Playback.SetSkipQuietTime(false) // for a linear axis
	p.Timeline.Window()
	p.Timeline.ResetWindow()
	shows := func() string {
		w := p.Timeline.Window()
		return fmt.Sprint(w.Start/ms*ms, " to ", (w.Start+w.Span)/ms*ms)
	}
	pagetest.Expect(t, "the window at first", shows(), "460ms to 620ms")
	p.Timeline.Zoom(2)
	pagetest.Expect(t, "the window after a zoom around the cursor", shows(), "480ms to 560ms")
	p.Timeline.ShowWindow(0, 80*ms)
	pagetest.Expect(t, "the window after it was moved away", shows(), "0s to 80ms")
	p.Playback.JumpTo(300 * ms)
	if w := p.Timeline.Window(); w.Start > 300*ms || w.Start+w.Span < 300*ms || w.Span != 80*ms {
		t.Errorf("after a jump to 300ms the window is %s", shows())
	}
}
