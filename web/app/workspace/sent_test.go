package workspace_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/replay"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
)

// TestARecordingIsCompared opens a correct recording, changes it, and goes back.
func TestARecordingIsCompared(t *testing.T) {
	r := pagetest.Recorded(t)
	p := pagetest.Open(t, nil)
	p.Acted(func() { p.OpenText(r.Text()) })
	if o := p.Origin(); o.State != "same" || p.Player.Phase() != player.Running || p.Player.End() != r.End {
		t.Fatalf("it is %+v, in phase %d, seen up to %d; want the same, running, up to %d", o, p.Player.Phase(), p.Player.End(), r.End)
	}
	p.Pause()
	p.Playback.JumpTo(400 * consensus.Millisecond)
	p.Acted(func() { p.Actions.CrashOrRestart(3) })
	if o := p.Origin(); o.State != "changed" || !strings.Contains(o.Label, "Three things") || !o.CanReturn {
		t.Errorf("after an act it is %+v", o)
	}
	p.Acted(p.History.Undo)
	if o := p.Origin(); o.State != "same" {
		t.Errorf("after the act was undone it is %+v", o)
	}
	p.Acted(func() { p.Actions.CrashOrRestart(3) })
	p.Acted(p.BackToOrigin)
	if o := p.Origin(); o.State != "same" {
		t.Errorf("back at what was sent it is %+v", o)
	}
	p.Acted(func() { p.NewRuns.ChooseAlgorithm("synod") })
	if o := p.Origin(); o.State != "" {
		t.Errorf("a new run is said to be %+v", o)
	}
}

// If a recording differs from its run, the page names the first action that differs, and plays up to there.
func TestARecordingThatDiffers(t *testing.T) {
	for _, c := range []struct {
		name, says string
		change     func(*replay.Recording)
		until      consensus.Time // at the latest
	}{
		{"an action", "at action 2 (t = 500", func(r *replay.Recording) { r.Checks[1] ^= 1 << 60; r.Checks[2] ^= 1 << 60; r.Digest++ }, 500 * consensus.Millisecond},
		{"the end", "after the last action", func(r *replay.Recording) { r.Digest++ }, second},
		{"another epoch", "a different version of the algorithm", func(r *replay.Recording) { r.Epochs.Engine = 99; r.Digest++ }, second},
	} {
		r := pagetest.Recorded(t)
		c.change(&r)
		p := pagetest.Open(t, nil)
		p.Acted(func() { p.OpenText(r.Text()) })
		if o := p.Origin(); o.State != "differs" || !strings.Contains(p.Notices(), c.says) {
			t.Errorf("%s: it is %+v, and the notices are %q; want %q", c.name, o, p.Notices(), c.says)
			continue
		}
		p.Playback.JumpTo(0)
		p.Playback.SetSpeed(20)
		if !p.Player.IsPlaying() {
			p.TogglePlay()
		}
		p.Until("the end of what is true", func() bool { return !p.Player.IsPlaying() })
		if p.Side().Cursor.T > c.until || p.Side().Cursor.T == 0 {
			t.Errorf("%s: playing stopped at %d, want at most %d", c.name, p.Side().Cursor.T, c.until)
		}
		p.TogglePlay()
		p.Play(second)
		if p.Side().Cursor.T <= c.until {
			t.Errorf("%s: it cannot be played beyond %d, and is at %d", c.name, c.until, p.Side().Cursor.T)
		}
	}
}

// If a link cannot be opened, the page says why, and the current run continues.
func TestWhatCannotBeOpened(t *testing.T) {
	code, err := func() (string, error) { r := pagetest.Recorded(t); return r.Link() }()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ address, says string }{
		{code[:len(code)-4], "the link is truncated"}, {code[:20] + "_" + code[21:], "the link is corrupt"}, {"9" + code[1:], "needs a later version of Parley"},
		{"s=raft-none", "raft-none"}, {"1" + strings.Repeat("A", replay.CodeMax), "too long"},
	} {
		p := pagetest.Open(t, nil)
		p.Until("a leader", p.Leads)
		p.Pause()
		at, state := p.Side().Cursor.T, p.Screen().Top.Headline
		p.Acted(func() { p.OpenAddress(c.address) })
		if !strings.Contains(p.Notices(), c.says) || p.Player.Phase() != player.Running || p.Side().Cursor.T != at || p.Screen().Top.Headline != state {
			t.Errorf("%.20s: phase %d at %d, %q; the notices are %q, want %q", c.address, p.Player.Phase(), p.Side().Cursor.T, p.Screen().Top.Headline, p.Notices(), c.says)
		}
		p.Acted(func() { p.OpenAddress(code) })
		if o := p.Origin(); o.State != "same" {
			t.Errorf("%.20s: after it a link that is whole is %+v", c.address, o)
		}
	}
}

// TestBackBeforeItIsOpen goes back to a run while the next one is still being opened, and
// while its engine is still being loaded.
func TestBackBeforeItIsOpen(t *testing.T) {
	for _, address := range []string{"s=raft-minority", "s=synod-duelling"} {
		p := pagetest.Open(t, nil)
		p.Until("a leader", p.Leads)
		p.Pause()
		p.Acted(func() { p.Actions.CrashOrRestart(1) }) // so that it is no address's run
		saved := p.ShownVersion()
		script, cursor := p.Side().Script, p.Player.T()
		state := p.Screen().Top.Headline
		p.OpenAddress(address)
		if p.Player.Phase() == player.Running {
			t.Fatal("it is open at once: this test tests nothing")
		}
		p.Acted(func() { p.RestoreHistoryEntry("", &saved) })
		if p.Player.Phase() != player.Running || p.Side().Cursor.T != cursor || p.Screen().Top.Headline != state {
			t.Errorf("%s: back in phase %d, at %d with %q; it was left at %d with %q", address, p.Player.Phase(), p.Side().Cursor.T, p.Screen().Top.Headline, cursor, state)
		}
		if again := p.Side().Script; again != script {
			t.Errorf("%s: back at\n%s\nit was\n%s", address, again, script)
		}
	}
}
