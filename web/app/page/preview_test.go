package page_test

import (
	"testing"

	"parley/consensus"
	"parley/web/app/page/pagetest"
	"parley/web/render/export/snippet"
	"parley/web/render/model/playback"
)

// The page continues at the moment that its animated placeholder has reached. It is paused if the placeholder was.
func TestTheRunGoesOnWhereItsPictureIs(t *testing.T) {
	from := pagetest.Open(t, nil).Player.T()
	for _, at := range []consensus.Duration{4 * second, second} {
		p := pagetest.Open(t, nil)
		p.ContinueFrom(from+playback.SpeedDefault.VirtualDuration(4*second), from+playback.SpeedDefault.VirtualDuration(at), at == second)
		if want := from + playback.SpeedDefault.VirtualDuration(at); p.Player.T() != want || p.Player.IsPlaying() != (at == second) {
			t.Errorf("the picture shows %v of its 4 s, the page shows %d, want %d", at, p.Player.T(), want)
		}
		if want := from + playback.SpeedDefault.VirtualDuration(4*second); p.Player.End() != want {
			t.Errorf("the visitor has seen the run up to %d, want %d", p.Player.End(), want)
		}
	}
}

func TestAWalkthroughContinuesFromItsPreview(t *testing.T) {
	for _, c := range []struct {
		at, stop consensus.Time
		playing  bool
		step     int
	}{
		{250 * ms, 250 * ms, false, 0},
		{400 * ms, 400 * ms, false, 1},
		{400 * ms, 500 * ms, true, 1},
		{500 * ms, 500 * ms, false, 1},
	} {
		p, _ := pagetest.Learn(t, pagetest.LeaderCrash, pagetest.Storage{})
		p.ContinueFrom(c.at, c.at, c.playing)
		pagetest.Expect(t, "the moment of the takeover", p.Player.T(), c.at)
		pagetest.Expect(t, "the step", p.Course.Lesson().StepIndex, c.step)
		p.Play(playback.WaitMax + second)
		pagetest.Expect(t, "where the run rests", p.Player.T(), c.stop)
	}
}

func TestAFigureContinuesFromItsPreview(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{})
	f.ContinueFrom(550*ms, 550*ms, true)
	pagetest.Expect(t, "the moment of the takeover", f.Player.T(), 550*ms)
	pagetest.Expect(t, "the caption", f.CaptionMarker(), 1)
	f.Play(playback.WaitMax + second)
	pagetest.Expect(t, "the next stop", f.Player.T(), 600*ms)

	// The previews of a static site do not know where a figure ends.
	f = pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{Until: "300ms"})
	f.ContinueFrom(400*ms, 400*ms, true)
	f.Play(second)
	pagetest.Expect(t, "the end", f.Player.T(), 300*ms)
}
