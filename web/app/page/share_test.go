package page_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/internal/tier"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
)

// handmade does a number of actions as a visitor does: with a pause after each, at whatever moment the screen shows.
func handmade(t *testing.T, engine string, seed uint64, acts int) *pagetest.Visitor {
	t.Helper()
	p := pagetest.Open(t, nil)
	p.Acted(func() { p.NewRuns.ChooseAlgorithm(engine) })
	p.Playback.SetSpeed(8)
	draw := consensus.Rand(seed)
	below := func(n int) consensus.NodeID { return consensus.NodeID(draw.Below(int64(n))) }
	for done, tries := 0, 0; done < acts; tries++ {
		if tries > 20*acts {
			t.Fatalf("%d of %d acts were done", done, acts)
		}
		p.Play(consensus.Duration(100+draw.Below(1500)) * ms)
		if !p.Player.IsPlaying() {
			p.TogglePlay()
		}
		before := p.Stored["run.script"]
		p.Acted(func() {
			switch below(8) {
			case 0, 1:
				p.Actions.CrashOrRestart(1 + below(5))
			case 2, 3:
				if p.Side().IsClientIdle(0) || p.Side().IsClientIdle(1) { // otherwise the request waits, and is an act later
					p.Requests.SendWrite(1)
				}
			case 4:
				p.Actions.ExpireTimer(1 + below(5))
			case 5:
				if flights := p.Side().Run.State(p.Side().Cursor.Events).Messages; len(flights) > 0 {
					p.Actions.DropMessage(flights[below(len(flights))].ID)
				}
			case 6:
				p.Actions.PartitionBy(player.SplitHalves)
			default:
				p.Actions.Heal()
			}
		})
		if p.Stored["run.script"] != before {
			done++
		}
	}
	p.Play(second)
	return p
}

// Links fit into chat messages: 900 characters for a hundred actions, and 1900 for three hundred.
func TestLinksOfVisitsAreShort(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		engine := a.Protocol.Name
		for _, c := range []struct{ acts, max int }{{100, 900}, {300, 1900}} {
			if !tier.Soak.Enabled() && (engine != "raft" || c.acts > 100) {
				continue
			}
			p := handmade(t, engine, uint64(c.acts), c.acts)
			out := &pagetest.Platform{}
			p.SetPlatform(out)
			p.Acted(p.ToggleShare)
			code, _, _ := strings.Cut(strings.TrimPrefix(out.Address, "#"), "&")
			rec, err := replay.ReadLink(code)
			if err != nil || len(rec.Script.Actions) < c.acts {
				t.Fatalf("%s: %d actions in the link, want %d: %v", engine, len(rec.Script.Actions), c.acts, err)
			}
			t.Logf("%s: %d acts in %s fit %d characters", engine, c.acts, scenario.FormatSpan(rec.End), len(out.Address))
			if len(out.Address) > c.max {
				t.Errorf("%s: the link of %d acts has %d characters, at most %d are wanted\n%s", engine, c.acts, len(out.Address), c.max, rec.Text())
			}
			// And it is the run.
			q := pagetest.Open(t, nil)
			q.Acted(func() { q.OpenAddress(code) })
			q.Until("a verdict", func() bool { return q.Origin().State != "" })
			if o := q.Origin(); o.State != "same" {
				t.Errorf("%s: opened, the run of %d acts is %+v", engine, c.acts, o)
			}
		}
	}
}

// A run that does not fit into a link is offered as a file and as a short link. The address bar does not change.
func TestLongRunsAreFiles(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Pause()
	out := &pagetest.Platform{}
	p.SetPlatform(out)
	draw := consensus.Rand(1)
	for range 50 { // commands that do not shrink
		value := make([]byte, 240)
		for i := range value {
			value[i] = byte('a' + draw.Below(26))
		}
		p.Acted(func() {
			p.Actions.Act(scenario.Action{Kind: scenario.Request, Node: consensus.Client(1), Text: "set x " + string(value)})
		})
	}
	p.Acted(p.ToggleShare)
	v := p.Screen().Sharing
	if len(v.Rows) != 0 || v.QRAddress != "" || !v.Share.HasLink || v.ShortLinkLabel == "" || !strings.Contains(v.Description, "send the recording as a file") || out.Address != "" {
		t.Errorf("a long run is offered as %+v, and the address is %q", v, out.Address)
	}
	p.Share.SaveRecording()
	if rec, recorded, err := replay.ReadTextFor(out.Saved, catalog.Known()); err != nil || !recorded || len(rec.Script.Actions) != 50 {
		t.Errorf("the file: %v, %t, %.200s", err, recorded, out.Saved)
	}
	p.Acted(p.Share.MakeShortLink)
	p.Acted(func() { out.Short("abcdefghijk", "") })
	if rows := p.Rows(); !strings.Contains(rows["short"], "/s/abcdefghijk") || rows["link"] != "" {
		t.Errorf("with a short link there is %v", rows)
	}
}

// TestCopyingEndsTheTypingOfATitle clicks each button while the title field has the focus. The browser reports the
// title first, and then the click.
func TestCopyingEndsTheTypingOfATitle(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	out := &pagetest.Platform{}
	p.SetPlatform(out)
	p.Acted(p.ToggleShare)
	p.Acted(p.Share.MakeShortLink)
	p.Acted(func() { out.Short("abcdefghijk", "") })
	for i, name := range []string{"link", "short", "qr"} {
		title := "Title " + name
		p.Acted(func() {
			before := len(p.Rows())
			p.SetRunTitle(title)
			if len(p.Rows()) != before || p.Screen().Sharing.QRAddress == "" {
				t.Errorf("the button of %s is gone before the click", name)
			}
			p.Share.Copy(name, "the old one")
		})
		p.Acted(func() { out.Short("abcdefghij"+name[:1], "") })
		want := p.Rows()[name]
		if name == "qr" {
			want = "code of " + p.Screen().Sharing.QRAddress
		}
		if len(out.Copied) != i+1 || out.Copied[i] != want {
			t.Errorf("of %s, %q was copied, want %s", name, out.Copied[min(i, len(out.Copied)):], want)
		}
		code, _, _ := strings.Cut(strings.TrimPrefix(out.Address, "#"), "&")
		if rec, err := replay.ReadLink(code); err != nil || rec.Script.Title != title {
			t.Errorf("the link has the title %q: %v", rec.Script.Title, err)
		}
	}
}

func TestNoShortLinkIsOfferedIfTheServerRefusesThem(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	out := &pagetest.Platform{}
	p.SetPlatform(out)
	p.Acted(p.Actions.CrashLeader)
	for _, out.NoShortLinks = range []bool{true, false, true} {
		p.Acted(p.ToggleShare)
		if label, link := p.Screen().Sharing.ShortLinkLabel, p.Rows()["link"]; (label == "") != out.NoShortLinks || !strings.Contains(link, "#1") {
			t.Errorf("refused: %t; the button says %q, and the link is %q", out.NoShortLinks, label, link)
		}
		p.Acted(p.ToggleShare)
	}
}

// The dialog offers the full link, whether the server has made a short one or not.
func TestTheFullLinkIsBesideTheShortOne(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	out := &pagetest.Platform{}
	p.SetPlatform(out)
	p.Acted(p.Actions.CrashLeader)
	if out.Address != "" {
		t.Errorf("before it is shared, the run has the address %s", out.Address)
	}
	p.Acted(p.ToggleShare)
	full := p.Rows()["link"]
	if full != "https://parley.example/"+out.Address || !strings.HasPrefix(out.Address, "#1") {
		t.Fatalf("the link is %q, the address %q", full, out.Address)
	}
	p.Acted(p.Share.MakeShortLink)
	p.Acted(func() { out.Short("", "The server is tired.") })
	if v := p.Screen().Sharing; p.Rows()["link"] != full || v.Share.ShortLinkError != "The server is tired." || v.ShortLinkLabel == "" {
		t.Errorf("without a short link there is %+v", v)
	}
	p.Acted(p.Share.MakeShortLink)
	p.Acted(func() { out.Short("abcdefghijk", "") })
	if rows := p.Rows(); rows["link"] != full || !strings.HasPrefix(rows["short"], "https://parley.example/s/abcdefghijk?t=") {
		t.Errorf("with a short link there is %v", rows)
	}
	p.Share.Copy("qr", p.Screen().Sharing.QRAddress)
	if got := out.Copied; len(got) != 1 || got[0] != "code of "+p.Rows()["short"] || p.Screen().Sharing.CopyQRLabel != "Copied" {
		t.Errorf("of the code %q was copied", got)
	}
	if at := out.Address; !strings.HasPrefix(at, "#1") {
		t.Errorf("the address has become %s", at)
	}
}

// Shared links begin with the server's public address, not with the one at which the page was opened. The dialog says
// so if the server has none.
func TestSharingUsesTheServersAddress(t *testing.T) {
	p, out := handmade(t, "raft", 1, 1), &pagetest.Platform{}
	p.SetPlatform(out)
	out.Sites = []string{"https://school.example"}
	p.Acted(p.ToggleShare)
	p.Acted(p.Share.MakeShortLink)
	out.Short("abc", "")
	qr := p.Screen().Sharing.QRAddress
	rows := p.Rows()
	p.Share.OpenFigureEditor(true)
	for _, address := range []string{rows["link"], rows["short"], qr, out.Draft.SiteURL} {
		if !strings.HasPrefix(address, out.Sites[0]) || p.Share.WhyUnreachable() != "" {
			t.Errorf("others get %q, with the warning %q", address, p.Share.WhyUnreachable())
		}
	}
	out.Sites = []string{}
	p.Acted(p.ToggleShare)
	if !strings.HasPrefix(p.Share.WhyUnreachable(), "Others cannot open") {
		t.Error("nothing says that only this computer can open the link")
	}
	if v := p.Screen().Sharing; v.QRAddress != "" || strings.Contains(v.Description, "Everybody") {
		t.Errorf("others cannot open the link, but the dialog says %q and has the code %q", v.Description, v.QRAddress)
	}
}

// A tap on a button also submits the title.
func TestTheRecordingWaitsForItsTitle(t *testing.T) {
	p, out := pagetest.Open(t, nil).Connect()
	p.Acted(p.ToggleShare)
	p.Acted(func() {
		p.SetRunTitle("Just typed")
		p.Share.SaveRecording()
	})
	pagetest.Contains(t, "the file", out.Saved, "Just typed")
	pagetest.Expect(t, "its name", out.SavedName, "just-typed.txt")
}

// Only what follows a second # is read as the address. The text before it must not reach the figure editor's shell command.
func TestOnlyTheNameOfAScenarioIsShared(t *testing.T) {
	for _, address := range []string{"s=raft-leader-crash&t=600ms", "s=x$(touch injected)#s=raft-leader-crash&t=600ms"} {
		p := pagetest.LoadAt(t, address, pagetest.Storage{})
		pagetest.Expect(t, "the name in "+address, p.Share.ScenarioName(), "raft-leader-crash")
	}
}
