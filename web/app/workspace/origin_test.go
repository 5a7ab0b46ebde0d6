package workspace_test

import (
	"fmt"
	"testing"

	"parley/consensus"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/app/share"
	"parley/web/app/workspace"
)

const figure8, crashRun = "s=raft-figure-8" + pagetest.InPlayground, pagetest.LeaderCrash + pagetest.InPlayground

// comesFrom checks the address from which the run was opened, and whether the visitor has changed it since.
func comesFrom(p *pagetest.Visitor, when, address string, changed bool) {
	p.T.Helper()
	got := share.Origin{}
	if p.Share.Origin() != nil {
		got = *p.Share.Origin()
	}
	if got.Address != address || p.Share.IsRunChanged() != changed {
		p.T.Errorf("%s the run comes from %q, changed: %t; want %q, %t", when, got.Address, p.Share.IsRunChanged(), address, changed)
	}
}

// TestAnAddressWinsOverTheKeptRun loads the page again after the run of a link was changed.
func TestAnAddressWinsOverTheKeptRun(t *testing.T) {
	p := pagetest.LoadAt(t, crashRun, pagetest.Storage{})
	p.Pause()
	sent := p.Side().Script
	p.Playback.JumpTo(450 * ms)
	p.Store.SaveRun()
	if again := pagetest.LoadAt(t, crashRun, p.Stored); again.Player.T() != 450*ms {
		t.Errorf("a reload shows %v, not the moment that was left", again.Player.T())
	}
	if other := pagetest.LoadAt(t, figure8, p.Stored); other.Player.T() == 450*ms {
		t.Error("another link opens at the moment of the last one")
	}

	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	p.Store.SaveRun()
	other := pagetest.LoadAt(t, figure8, p.Stored)
	comesFrom(other, "at another address", figure8, false)
	same := pagetest.LoadAt(t, crashRun, p.Stored)
	comesFrom(same, "at the same address", crashRun, false)
	if same.Side().Script != sent || same.Player.T() == 450*ms {
		t.Errorf("the same link shows at %v\n%s", same.Player.T(), same.Side().Script)
	}
	bare := pagetest.LoadAt(t, "", p.Stored)
	comesFrom(bare, "without an address", crashRun, true)
	if bare.Side().Script != p.Side().Script || !bare.HasNoAddress() {
		t.Errorf("without an address the page shows\n%s", bare.Side().Script)
	}

	p.Acted(func() { p.RestoreHistoryEntry(figure8, nil) })
	comesFrom(p, "after a new address in the same tab", figure8, false)
}

func TestUndoAndRedoKeepTheOrigin(t *testing.T) {
	p := pagetest.LoadAt(t, crashRun, pagetest.Storage{})
	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	p.Acted(func() { p.OpenAddress(figure8) })
	p.Acted(p.NewRuns.Start)
	comesFrom(p, "after New run", "", false)
	p.Acted(p.History.Undo)
	comesFrom(p, "after one Undo", figure8, false)
	p.Acted(p.History.Undo)
	comesFrom(p, "after two", crashRun, true)
	p.Acted(p.History.Undo)
	comesFrom(p, "after three", crashRun, false)
	p.Acted(p.History.Redo)
	p.Acted(p.History.Redo)
	comesFrom(p, "after two Redos", figure8, false)
	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	if p.History.CanRedo() {
		t.Error("Redo is offered after a new act")
	}
}

func TestBackRestoresAChangedRunWithItsOrigin(t *testing.T) {
	p := pagetest.LoadAt(t, crashRun, pagetest.Storage{})
	pagetest.Expect(t, "an unchanged run has no address", p.HasNoAddress(), false)

	p.Pause()
	p.Playback.JumpTo(450 * ms)
	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	p.Playback.JumpTo(300 * ms)
	saved, _ := workspace.DecodeVersion(p.ShownVersion().Encode())
	p.Acted(func() { p.OpenAddress(figure8) })
	p.Acted(func() { p.RestoreHistoryEntry("", &saved) })
	comesFrom(p, "after Back", crashRun, true)
	pagetest.Expect(t, "the moment and the end", [2]consensus.Time{p.Player.T(), p.Playback.End()}, [2]consensus.Time{300 * ms, 450 * ms})
}

func TestAFileIsNoAddress(t *testing.T) {
	p := pagetest.LoadAt(t, crashRun, pagetest.Storage{})
	p.Acted(func() { p.OpenText("nodes 3") })
	pagetest.Expect(t, "the address bar is cleared", p.HasNoAddress(), true)
	pagetest.Expect(t, "the address that is kept", p.Stored["run.address"], "")
	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	saved, _ := workspace.DecodeVersion(p.ShownVersion().Encode())
	pagetest.Expect(t, "the origin in the browser's history", saved.Origin, nil)
}

func TestALinkWithAMomentOpensPausedThere(t *testing.T) {
	p := pagetest.LoadAt(t, crashRun+"&t=550ms&until=580ms", pagetest.Storage{})
	pagetest.Expect(t, "the moment", p.Player.T(), 550*ms)
	pagetest.Expect(t, "playing", p.Player.IsPlaying(), false)
	p.TogglePlay()
	p.Until("a pause", func() bool { return !p.Player.IsPlaying() })
	pagetest.Expect(t, "the end", p.Player.T(), 580*ms)
	p.Acted(p.ToggleCompare)
	pagetest.Expect(t, "the end of a comparison", p.Share.StopTime(), 0)
}

func TestARefusedLinkKeepsTheOrigin(t *testing.T) {
	p := pagetest.LoadAt(t, crashRun, pagetest.Storage{})
	p.Acted(func() { p.OpenAddress("s=nothing") })
	comesFrom(p, "after a link that was refused", crashRun, false)
}

func TestASharedRunHasAnAddressUntilItIsChanged(t *testing.T) {
	p, out := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms), &pagetest.Platform{}
	p.SetPlatform(out)
	for range 2 {
		pagetest.Expect(t, "a changed run has no address", p.HasNoAddress(), true)
		p.TogglePlay()
		p.Acted(p.ToggleShare)
		pagetest.Expect(t, "the run plays behind the dialog", p.Player.IsPlaying(), false)
		pagetest.Expect(t, "a shared run has no address", p.HasNoAddress(), false)
		pagetest.Expect(t, "the address that is kept", "#"+p.Stored["run.address"], out.Address)
		p.ToggleShare()
		p.Acted(func() { p.Actions.CrashOrRestart(1) })
	}
}

func TestADamagedMomentInTheStorageIsTheBeginning(t *testing.T) {
	for _, cursor := range []string{"-5", "soon"} {
		pagetest.Expect(t, cursor, pagetest.Load(t, pagetest.Storage{"run.script": pagetest.LedByN4, "run.cursor": cursor, "run.frontier": "1000"}).Player.T(), 0)
	}
}

func TestAnExportEndsWithWhatWasSeen(t *testing.T) {
	p, out := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms), &pagetest.Platform{}
	p.SetPlatform(out)
	p.Timeline.ShowWindow(-20*ms, second)
	p.Share.Export("mermaid", p.Scene(p.Side()))
	pagetest.Expect(t, "the order", fmt.Sprint(out.Order.FileName, " ", out.Order.From, out.Order.Until), fmt.Sprint("parley.mmd ", 0, int64(100*ms)))
	pagetest.Expect(t, "the status", p.Share.ExportStatus, "")
}

// The browser can close the page at any moment. A reload then knows what the page knew about the origin of its run.
func TestAReloadKnowsWhereTheRunComesFrom(t *testing.T) {
	p, _ := pagetest.LoadAt(t, crashRun, pagetest.Storage{}).Connect()
	crash := func() { p.Actions.CrashOrRestart(1) }
	for _, c := range []struct {
		after   string
		do      func()
		address string
		changed bool
	}{
		{"a crash", crash, crashRun, true},
		{"Undo", p.History.Undo, crashRun, false},
		{"Redo", p.History.Redo, crashRun, true},
		{"New run", p.NewRuns.Start, "", false},
		{"a scenario", func() { p.OpenAddress(figure8) }, figure8, false},
		{"Back", func() { p.BackToScript(crashRun, pagetest.LedByN4, 0, 0) }, crashRun, true},
		{"the way to the original", p.BackToOrigin, crashRun, false},
	} {
		p.Acted(c.do)
		comesFrom(p, "after "+c.after, c.address, c.changed)
		p.Player.Show(123 * ms)
		p.Store.SaveRun()
		address := c.address
		if p.HasNoAddress() {
			address = ""
		}
		again := pagetest.LoadAt(t, address, p.Stored)
		comesFrom(again, "after "+c.after+" and a reload", c.address, c.changed)
		pagetest.Expect(t, "the moment after "+c.after+" and a reload", again.Moment(), p.Moment())
	}
	p.BackToOrigin()
	pagetest.Expect(t, "an unchanged run is opened again", p.Player.Phase(), player.Running)
}

func TestTheAddressStaysWhereTheRunIsNotTheVisitors(t *testing.T) {
	inLesson, _ := pagetest.Learn(t, "learn/leader-crash/3", pagetest.Storage{})
	member, _ := pagetest.InRoom(t, pagetest.NewRelay())
	opening := pagetest.PausedAt(t, pagetest.LedByN4, 0)
	opening.OpenAddress(figure8)
	for name, p := range map[string]*pagetest.Visitor{
		"a lesson": inLesson, "a room": member, "a link that is being opened": opening,
		"a run that waits for its walkthrough": pagetest.LoadAt(t, pagetest.ShortWalkthrough, pagetest.Storage{}), "a page that loads": pagetest.NewVisitor(t, pagetest.Storage{}),
	} {
		pagetest.Expect(t, name+" has no address", p.HasNoAddress(), false)
	}
}

func TestOnlyTheOwnRunIsStored(t *testing.T) {
	for name, leave := range map[string]func(p *pagetest.Visitor){
		"a lesson":      func(p *pagetest.Visitor) { p.Course.EnterLesson("learn/leader-crash/3") },
		"a walkthrough": func(p *pagetest.Visitor) { p.OpenAddress(pagetest.ShortWalkthrough) },
	} {
		t.Run(name, func(t *testing.T) {
			p, _ := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms).Connect()
			p.Acted(func() { leave(p) })
			p.Play(second / 10)
			again := pagetest.Open(t, p)
			pagetest.Expect(t, "the run after "+name, again.ActionsOf(0)+" at "+again.Moment(), "timeout n4 at 100 of 100, paused")
		})
	}
}

func TestAPlayingRunIsStoredOnceASecond(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms)
	p.Playback.SetSkipQuietTime(false)
	p.TogglePlay()
	var storedAt []int
	for tick := 1; tick <= 25; tick++ {
		before := p.Stored["run.cursor"]
		p.Tick(second / 10)
		if p.Stored["run.cursor"] != before {
			storedAt = append(storedAt, tick)
		}
	}
	pagetest.Expect(t, "the tenths of a second at which it was stored", fmt.Sprint(storedAt), "[10 20]")
}

func TestALinkShowsItsPartsOnAPhone(t *testing.T) {
	r := pagetest.Recorded(t)
	code, _ := r.Link()
	for address, want := range map[string]workspace.Tab{crashRun: workspace.TabLogs, code + "&view=logs": workspace.TabLogs, code + "&view=feed": workspace.TabEvents, code + "&view=pseudocode": workspace.TabCode} {
		p := pagetest.NewVisitor(t, pagetest.Storage{})
		p.Narrow = true
		p.StartWith(address)
		pagetest.Expect(t, address, p.Load().VisibleTab(), want)
	}
}

func TestTheRuleOfALinkIsShownUntilTheRunChanges(t *testing.T) {
	p := pagetest.LoadAt(t, "s=raft-figure-8&show=raft.vote-once", pagetest.Storage{})
	p.Keys("1 c 2 c z")
	pagetest.Expect(t, "the rule in a changed run", p.NamedByLink, "")
	p.Keys("z")
	pagetest.Expect(t, "the rule in the run of the link", p.NamedByLink, "raft.vote-once")
	p.Acted(p.NewRuns.Start)
	pagetest.Expect(t, "the rule in a new run", p.NamedByLink, "")
}
