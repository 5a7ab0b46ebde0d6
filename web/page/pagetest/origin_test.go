package pagetest

import (
	"fmt"
	"maps"
	"testing"

	"parley/consensus"
	"parley/web/share"
)

const figure8 = "s=raft-figure-8"

// loadAt loads the page at an address, with a copy of what the browser has kept.
func loadAt(t *testing.T, address string, kept storage) *visitor {
	t.Helper()
	p := newVisitor(t, maps.Clone(kept))
	p.StartWith(address)
	return p.load()
}

// comesFrom checks the address from which the run was opened, and whether the visitor has changed it since.
func (p *visitor) comesFrom(when, address string, changed bool) {
	p.t.Helper()
	got := share.Origin{}
	if p.Share.Origin != nil {
		got = *p.Share.Origin
	}
	if got.Address != address || p.Share.Changed() != changed {
		p.t.Errorf("%s the run comes from %q, changed: %t; want %q, %t", when, got.Address, p.Share.Changed(), address, changed)
	}
}

// TestAnAddressWinsOverTheKeptRun loads the page again after the run of a link was changed.
func TestAnAddressWinsOverTheKeptRun(t *testing.T) {
	p := loadAt(t, leaderCrash, storage{})
	p.Pause()
	sent := p.Side().Script
	p.JumpTo(450 * ms)
	p.Keep()
	if again := loadAt(t, leaderCrash, p.store); again.Player.T() != 450*ms {
		t.Errorf("a reload shows %v, not the moment that was left", again.Player.T())
	}
	if other := loadAt(t, figure8, p.store); other.Player.T() == 450*ms {
		t.Error("another link opens at the moment of the last one")
	}

	p.acted(func() { p.CrashOrRestart(1) })
	p.Keep()
	other := loadAt(t, figure8, p.store)
	other.comesFrom("at another address", figure8, false)
	same := loadAt(t, leaderCrash, p.store)
	same.comesFrom("at the same address", leaderCrash, false)
	if same.Side().Script != sent || same.Player.T() == 450*ms {
		t.Errorf("the same link shows at %v\n%s", same.Player.T(), same.Side().Script)
	}
	bare := loadAt(t, "", p.store)
	bare.comesFrom("without an address", leaderCrash, true)
	if bare.Side().Script != p.Side().Script || !bare.HasNoAddress() {
		t.Errorf("without an address the page shows\n%s", bare.Side().Script)
	}

	p.acted(func() { p.RestoreHistoryEntry(figure8, "", 0, 0) })
	p.comesFrom("after a new address in the same tab", figure8, false)
}

func TestUndoAndRedoKeepTheOrigin(t *testing.T) {
	p := loadAt(t, leaderCrash, storage{})
	p.acted(func() { p.CrashOrRestart(1) })
	p.acted(func() { p.OpenAddress(figure8) })
	p.acted(p.NewRun)
	p.comesFrom("after New run", "", false)
	p.acted(p.Undo)
	p.comesFrom("after one Undo", figure8, false)
	p.acted(p.Undo)
	p.comesFrom("after two", leaderCrash, true)
	p.acted(p.Undo)
	p.comesFrom("after three", leaderCrash, false)
	p.acted(p.Redo)
	p.acted(p.Redo)
	p.comesFrom("after two Redos", figure8, false)
	if p.acted(func() { p.CrashOrRestart(1) }); p.CanRedo() {
		t.Error("Redo is offered after a new act")
	}
}

func TestBackRestoresAChangedRunWithItsOrigin(t *testing.T) {
	p := loadAt(t, leaderCrash, storage{})
	origin, script, _, _ := p.HistoryEntry()
	expect(t, "the entry of an unchanged run", origin+script, "")
	expect(t, "an unchanged run has no address", p.HasNoAddress(), false)

	p.Pause()
	p.JumpTo(450 * ms)
	p.acted(func() { p.CrashOrRestart(1) })
	p.JumpTo(300 * ms)
	origin, script, cursor, frontier := p.HistoryEntry()
	p.acted(func() { p.OpenAddress(figure8) })
	p.acted(func() { p.RestoreHistoryEntry(origin, script, cursor, frontier) })
	p.comesFrom("after Back", leaderCrash, true)
	expect(t, "the moment and the end", [2]consensus.Time{p.Player.T(), p.End()}, [2]consensus.Time{300 * ms, 450 * ms})
	p.acted(p.Undo)
	p.comesFrom("after Undo", figure8, false)
}

func TestAFileIsNoAddress(t *testing.T) {
	p := loadAt(t, leaderCrash, storage{})
	p.acted(func() { p.OpenText("nodes 3") })
	expect(t, "the address bar is cleared", p.HasNoAddress(), true)
	expect(t, "the address that is kept", p.store[share.KeptAddress], "")
	p.acted(func() { p.CrashOrRestart(1) })
	origin, _, _, _ := p.HistoryEntry()
	expect(t, "the origin in the browser's history", origin, "")
}

func TestALinkWithAMomentOpensPausedThere(t *testing.T) {
	p := loadAt(t, leaderCrash+"&t=550ms&until=580ms", storage{})
	expect(t, "the moment", p.Player.T(), 550*ms)
	expect(t, "playing", p.Player.Playing, false)
	p.Toggle()
	p.until("a pause", func() bool { return !p.Player.Playing })
	expect(t, "the end", p.Player.T(), 580*ms)
	p.acted(p.ToggleCompare)
	expect(t, "the end of a comparison", p.Share.End(), 0)
}

func TestARefusedLinkKeepsTheOrigin(t *testing.T) {
	p := loadAt(t, leaderCrash, storage{})
	p.acted(func() { p.OpenAddress("s=nothing") })
	p.comesFrom("after a link that was refused", leaderCrash, false)
}

func TestASharedRunHasAnAddressUntilItIsChanged(t *testing.T) {
	p, out := pausedAt(t, ledByN4, 100*ms), &outside{}
	p.SetOutside(out)
	for range 2 {
		expect(t, "a changed run has no address", p.HasNoAddress(), true)
		p.Toggle()
		p.acted(p.ToggleShare)
		expect(t, "the run plays behind the dialog", p.Player.Playing, false)
		expect(t, "a shared run has no address", p.HasNoAddress(), false)
		expect(t, "the address that is kept", "#"+p.store[share.KeptAddress], out.address)
		p.ToggleShare()
		p.acted(func() { p.CrashOrRestart(1) })
	}
}

func TestADamagedMomentInTheStorageIsTheBeginning(t *testing.T) {
	for _, cursor := range []string{"-5", "soon"} {
		expect(t, cursor, load(t, storage{"run.script": ledByN4, "run.cursor": cursor, "run.frontier": "1000"}).Player.T(), 0)
	}
}

func TestAnExportEndsWithWhatWasSeen(t *testing.T) {
	p, out := pausedAt(t, ledByN4, 100*ms), &outside{}
	p.SetOutside(out)
	p.ShowWindow(-20*ms, second)
	p.Share.Export("mermaid", p.Scene(p.Side()))
	expect(t, "the order", fmt.Sprint(out.order.File, " ", out.order.From, out.order.Until), fmt.Sprint("parley.mmd ", 0, int64(100*ms)))
	expect(t, "the status", p.Share.ExportStatus, "")
}
