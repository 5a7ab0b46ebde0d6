package workspace_test

import (
	"strings"
	"testing"

	"parley/web/app/page/pagetest"
)

// openSharedLink opens the link of the Share dialog in a new page.
func openSharedLink(sender *pagetest.Visitor) *pagetest.Visitor {
	_, link := sender.Share.Items()
	_, address, _ := strings.Cut(link, "#")
	return pagetest.LoadAt(sender.T, address, pagetest.Storage{})
}

func TestALinkReplaysUnlessItsSenderHadRewound(t *testing.T) {
	for _, algorithm := range []string{"raft", "synod", "multipaxos"} {
		sender, _ := pagetest.Open(t, nil).Connect()
		sender.Acted(func() { sender.NewRuns.ChooseAlgorithm(algorithm) })
		sender.Play(30 * second)
		sender.Acted(sender.ToggleShareRun)
		pagetest.Expect(t, algorithm+": the sender's button", sender.Screen().Transport.PlayLabel, "Play")

		p, end := openSharedLink(sender), sender.Player.T()
		pagetest.Expect(t, algorithm+": the picture", p.Moment(), sender.Moment())
		pagetest.Expect(t, algorithm+": the button", p.Screen().Transport.PlayLabel, "Replay")
		p.TogglePlay()
		pagetest.Expect(t, algorithm+": responses at the start", p.Metrics(0).Answered, 0)
		p.Until("a response", func() bool { return p.Metrics(0).Answered > 0 })
		p.TogglePlay()
		pagetest.Expect(t, algorithm+": the button midway", p.Screen().Transport.PlayLabel, "Play")
		p = openSharedLink(sender)
		p.Step(1)
		pagetest.Expect(t, algorithm+": Replay after a step", p.IsAtEndOfLink(), p.Player.T() <= end)

		sender.ToggleShareRun()
		sender.Playback.JumpTo(end - 10*ms)
		sender.Acted(sender.ToggleShareRun)
		p = openSharedLink(sender)
		p.TogglePlay()
		pagetest.Expect(t, algorithm+": where a rewound link continues", p.Player.T(), sender.Player.T())
	}
}

func TestAComparisonSharesTheChosenSide(t *testing.T) {
	p, platform := pagetest.LoadAt(t, "s=raft-first-election&t=500ms", pagetest.Storage{}).Connect()
	p.Acted(p.ToggleCompare)
	p.Acted(p.ToggleShareRun)
	for i, s := range p.Player.Sides {
		p.ShareSide(p.Player.Sides[1-i]) // its answer may come last
		p.Acted(func() { p.ShareSide(s) })
		pagetest.Contains(t, "the note", p.Screen().Sharing.SideNote, s.Title())
		pagetest.Contains(t, "the recording", p.Share.Link.Text, "engine "+s.Algorithm())
		opened := openSharedLink(p)
		pagetest.Expect(t, "the link's algorithm", opened.Side().Algorithm(), s.Algorithm())
		pagetest.Expect(t, "it has Raft's captions", len(opened.Player.Markers) > 0, i == 0)
	}
	pagetest.Expect(t, "the address bar", platform.Address, "")
	p.Acted(p.ToggleCompare)
	pagetest.Expect(t, "the side after the comparison", p.Share.Side(), p.Side())
}

func TestADamagedLinkPlaysNoOtherRun(t *testing.T) {
	p := pagetest.LoadAt(t, "1IgAAz0sJEwptdWx0", pagetest.Storage{})
	p.Play(20 * second)
	pagetest.Expect(t, "playing", p.Player.IsPlaying(), false)
	pagetest.Contains(t, "the notice", p.Notices(), "not the linked run")
}

func TestALinkSaysThatItsMomentIsIgnored(t *testing.T) {
	for parameters, want := range map[string]string{
		"t=90": "t=90", "t=3:20": "t=3:20", "t=2h": "t=2h", "t=m99": "no such marker", "t=10ms&until=soon": "until=soon",
		"t=10ms": "", "t=m1&until=m2": "", "t=90&t=10ms": "", "t=": "",
	} {
		p, notices := pagetest.LoadAt(t, "s=raft-first-election&"+parameters, pagetest.Storage{}), ""
		for _, n := range p.Screen().Notices {
			notices += n.Text
			n.Close()
		}
		pagetest.Expect(t, "notices after closing them", len(p.Screen().Notices), 0)
		if !strings.Contains(notices, want) || strings.Contains(notices, "is ignored") != (want != "") {
			t.Errorf("%s: the notices are %q, want %q", parameters, notices, want)
		}
	}
}
