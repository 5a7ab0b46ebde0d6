package pagetest

import (
	"maps"
	"testing"
)

func TestAScriptWithoutALengthIsSharedWhole(t *testing.T) {
	const script = "nodes 3\nat 10ms timeout n1\nat 3s crash n1\nat 3100ms mark The leader is gone.\nat 5s restart n1\n"
	for _, mode := range []string{"one tab", "first tab"} {
		t.Run(mode, func(t *testing.T) {
			j := beginJourney(t, "raft")
			modes[mode].enter(j)
			for i, ending := range []string{"", "at 6s mark It is back.\n"} {
				j.Acted(func() { j.OpenText(script + ending) })
				j.Press("share")

				receiver := LoadAt(t, j.Share.Link.Code+"&t=1ms"+InPlayground, Storage{})
				Contains(t, "the lines", receiver.ActionsOf(0), "timeout n1; crash n1; mark The leader is gone.; restart n1")
				Expect(t, "the captions", len(receiver.Player.Markers), 1+i)
				Expect(t, "the verdict", receiver.Origin().State, "same")
				Contains(t, "the recording", j.Share.Link.Text, "at 5s restart n1")
			}
		})
	}
}

func TestShareClosesOnlyForTheVisitorsOwnChanges(t *testing.T) {
	for _, mode := range []string{"one tab", "first tab", "node's tab", "class guest"} {
		t.Run(mode, func(t *testing.T) {
			j := beginJourney(t, "raft")
			modes[mode].enter(j)
			act := func() { j.Actions.ToggleNetworkLink(2, 3) }
			if mode == "class guest" {
				act = func() { j.Requests.SendWrite(1) }
			}
			for range 2 {
				j.Acted(j.ToggleShare)
				j.Acted(j.browser.Tabs[0].Playback.ResumeUnlessHeld)
				j.browser.Wait(second)
				Expect(t, "open after playback", j.Share.IsOpen, true)

				j.Acted(func() { j.browser.Tabs[0].Actions.ToggleNetworkLink(1, 2) })
				j.browser.Wait(second)
				Expect(t, "open after an action in the first tab", j.Share.IsOpen, mode == "class guest")

				j.Share.IsOpen = true
				j.Acted(act)
				j.browser.Wait(second)
				Expect(t, "open after an action in this tab", j.Share.IsOpen, false)
			}
		})
	}
}

func TestBackFromALinkReturnsToTheOwnRun(t *testing.T) {
	const link = LeaderCrash + "&t=301ms" + InPlayground
	b := NewBrowser(PausedAt(t, LedByN4, 100*ms))
	p := b.Tabs[0]
	for _, change := range []string{"crash-leader", "compare"} {
		p.Press(change)
		own := p.Version()
		p = b.Follow(p, link)
		Expect(t, "the link shows another run", p.Version() != own, true)
		p = b.LoadEntry(p, -1)
		Expect(t, "after Back", p.Version(), own)
		p = b.Reload(p)
		Expect(t, "after a reload", p.Version(), own)
	}

	// The browser keeps the page while the link replaces what it has stored.
	own := p.Version()
	p.Save()
	maps.Copy(p.Stored, LoadAt(t, link, p.Stored).Stored)
	p = b.Reload(p)
	Expect(t, "after Back to the kept page, and a reload", p.Version(), own)

	// A page that crashes gets no notice.
	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	b.load(NewVisitor(t, p.Stored), p.history)
	b.Pump()
	Expect(t, "after a crash", b.Tabs[1].Version().Scripts, p.Version().Scripts)
}
