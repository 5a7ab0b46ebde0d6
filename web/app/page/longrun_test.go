package page_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/web/app/page/pagetest"
	"parley/web/render/export/figureedit"
	"parley/web/render/model/view"
	"parley/web/render/presenter"
)

// Both scripts have more events than the beginning of a run.
const (
	lateOutage = "nodes 5\nclients 4\npace 20/s\nfor 120s\nat 10ms timeout n1\n" +
		"at 100s crash n1\nat 100s crash n2\nat 100s crash n3\nat 110s restart n1\n"
	lateCaption = "preset etcd\npace 20/s\nfor 210s\nat 1s mark One.\nat 2s mark Two.\nat 200s mark Three.\n"
)

// recorded returns the code of a link to the whole run of a script.
func recorded(t *testing.T, text string) string {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	config, err := catalog.Config(script.Setup)
	if err != nil {
		t.Fatal(err)
	}

	recording, err := rerun.Record(script, config, script.End(), 0)
	if err != nil {
		t.Fatal(err)
	}
	code, err := recording.Link()
	if err != nil {
		t.Fatal(err)
	}
	return code
}

// savedPicture returns the SVG that the visitor gets with Share and Picture.
func savedPicture(t *testing.T, p *pagetest.Visitor, out *pagetest.Platform) string {
	t.Helper()
	p.Acted(p.ToggleShare)
	p.Share.OpenPictureEditor(true)

	run, _, err := view.DecodeFrames(out.Draft.Frames, presenter.For)
	if err != nil {
		t.Fatal(err)
	}
	draft, err := figureedit.New(out.Site(), out.Draft.LinkCode, "", run)
	if err != nil {
		t.Fatal(err)
	}
	draft.SetLook(map[string]string{"view": "timeline"})
	draft.SetStillMoment(out.Draft.Moment)
	draft.HandleCommand("format", "svg")
	return string(draft.File)
}

func opened(t *testing.T, script string) (*pagetest.Visitor, *pagetest.Platform) {
	t.Helper()
	p, out := pagetest.Load(t, pagetest.Storage{}).Connect()
	p.Acted(func() { p.OpenFile(script) })
	return p, out
}

func TestWholeRunComputesTheRestOfALongRun(t *testing.T) {
	t.Parallel()
	p, out := opened(t, lateOutage)
	pagetest.Contains(t, "the notice", p.Notices(), "So far, this run is computed up to 1 min 3")
	pagetest.Expect(t, "the end of the scrubber", p.ScriptEnd(), 120*consensus.Second)

	p.Timeline.ShowWholeRun()
	pagetest.Expect(t, "the first notice", p.Screen().Notices[0].Kind, "computing")
	p.PressNotice("Stop")
	stopped := p.Screen().Notices[0]
	pagetest.Expect(t, "the notice after Stop", stopped.Kind, "uncomputed")
	pagetest.Expect(t, "it can be closed above the overview", stopped.CanClose, false)

	p.PressNotice(wholeRunLabel)
	pagetest.Expect(t, "the moment", p.Moment(), "120000 of 120000, paused")
	pagetest.Expect(t, "the responses are checked", p.Side().Run.AllResponsesChecked(), true)
	pagetest.Contains(t, "the picture", savedPicture(t, p, out), "No service for 10.1 s")
}

func TestALongRunIsWholeInItsLinkAndAfterAReload(t *testing.T) {
	t.Parallel()
	p, _ := opened(t, lateOutage)
	pagetest.Expect(t, "the end of the scrubber after a reload", pagetest.Open(t, p).ScriptEnd(), 120*consensus.Second)

	p.Acted(p.ToggleShare)
	recording, err := replay.ReadLink(p.Share.Link.Code)
	if err != nil || recording.End != 120*consensus.Second || p.Player.Lacks(recording.End) {
		t.Errorf("the link ends at %v, and the page's run at %v: %v", recording.End, p.Player.ComputedEnd(), err)
	}
}

func TestLaterMomentsOfALinkAreComputed(t *testing.T) {
	code := recorded(t, lateCaption)

	t.Run("caption", func(t *testing.T) {
		t.Parallel()
		p := pagetest.LoadAt(t, code, pagetest.Storage{})
		l := p.Course.Lesson()
		p.Acted(l.Advance)
		pagetest.Expect(t, "all is computed unasked", p.Player.HasComputed(200*consensus.Second), false)

		l.Advance()
		p.PressNotice("Stop")
		pagetest.Expect(t, "the step after Stop", l.StepIndex, 1)

		p.Acted(l.Advance)
		l.SkipToArrival()
		pagetest.Expect(t, "the card", l.Failure+l.Plan.Steps[l.StepIndex].Text.Paragraphs[0], "Three.")
		pagetest.Expect(t, "the moment", p.Player.T(), 200*consensus.Second)
	})
	t.Run("t", func(t *testing.T) {
		t.Parallel()
		p := pagetest.LoadAt(t, code+"&t=190s", pagetest.Storage{})
		pagetest.Expect(t, "the moment", p.Player.T(), 190*consensus.Second)

		p.Seek(205 * consensus.Second)
		p.Player.Show(consensus.Second)
		p.Pump()
		pagetest.Expect(t, "the moment of a visitor who has moved on", p.Player.T(), consensus.Second)

		p.Acted(func() { p.Seek(210 * consensus.Second) })
		pagetest.Expect(t, "the moment after scrubbing", p.Player.T(), 210*consensus.Second)
	})
}

const threeCaptions = "at 1s mark One.\nat 5s crash n1\nat 5s mark Two.\nat 9s mark Three.\n"

func TestTheScrubberCoversTheScriptAfterAWalkthrough(t *testing.T) {
	p := pagetest.LoadAt(t, recorded(t, threeCaptions), pagetest.Storage{})
	p.Acted(p.Course.Lesson().OpenPlayground)
	pagetest.Expect(t, "the end of the scrubber", p.ScriptEnd(), 10*consensus.Second)

	p.Acted(func() { p.Seek(9 * consensus.Second) })
	pagetest.Expect(t, "the moment", p.Player.T(), 9*consensus.Second)
}

func TestAScriptWithoutALengthRunsAsOnTheCommandLine(t *testing.T) {
	p, _ := opened(t, underLoad+"at 3s partition n1 | n2 | n3\n")
	pagetest.Contains(t, "the notice", p.Notices(), "An outage lies ahead")

	p.PressNotice(wholeRunLabel)
	pagetest.Expect(t, "the end of the overview", p.Player.T(), scenario.DurationDefault)
}

func TestALinkFromTheOverviewOpensOnIt(t *testing.T) {
	sender, _ := opened(t, threeCaptions)
	sender.Acted(sender.Timeline.ShowWholeRun)
	sender.Acted(sender.ToggleShare)
	_, shared, _ := strings.Cut(sender.Rows()["link"], "#")

	for _, address := range []string{shared, recorded(t, threeCaptions) + "&show=overview"} {
		p := pagetest.LoadAt(t, address, pagetest.Storage{})
		s := p.Scene(p.Side())
		if !p.Timeline.ShowsWholeRun() || p.Course.Lesson() != nil || len(*s.TimelineMarkers) != 3 || s.Cursor.T != 10*consensus.Second {
			t.Errorf("%s opens at %s, in the mode %T", address, p.Moment(), p.Mode)
		}
	}
}

func TestARunThatReachesTheLimitSaysSoFirst(t *testing.T) {
	sim.ShrinkEventLimit(t, 30_000)
	p, out := opened(t, "nodes 3\nclients 4\npace 100/s\nfor 30s\nat 1s crash n1\nat 1s crash n2\nat 4s restart n1\nat 29s crash n3\n")
	p.Acted(p.Timeline.ShowWholeRun)
	p.Until("a pace", func() bool { return strings.HasSuffix(p.Screen().Notices[0].Text, "the script fits.") })
	pagetest.Contains(t, "the picture", savedPicture(t, p, out), "The run ends at")

	p.Acted(func() { p.Seek(consensus.Second / 2) })
	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	pagetest.Expect(t, "the notice outlives its run", strings.Contains(p.Notices(), "The run ends at"), false)
}

func TestAWaitingShareYieldsToAnotherDialog(t *testing.T) {
	p, _ := pagetest.PausedAt(t, underLoad, consensus.Second).Connect()
	p.Player.ExtendHorizon(p.Player.ComputedEnd() + 2*consensus.Second)
	p.ToggleShare()
	pagetest.Expect(t, "Share waits", p.Player.IsComputing(), true)

	p.Acted(p.ScriptEditor.Toggle)
	pagetest.Expect(t, "the editor is open", p.ScriptEditor.Open, true)
	pagetest.Expect(t, "Share is open", p.Share.IsOpen, false)
}

func TestAComputationEndsWithItsComparison(t *testing.T) {
	p := pagetest.ComparedAt(t, underLoad, underLoad, consensus.Second)
	until := p.Player.ComputedEnd() + 2*consensus.Second
	p.Player.Sides[0].Advance(until)
	p.Pump()
	p.AwaitVerdict()

	p.Player.Compute(until, func() {}) // only the second run lacks something
	p.ToggleCompare()
	p.Pump()
	pagetest.Expect(t, "the page still waits", p.Player.IsComputing(), false)
}

func TestAnActionEndsAJumpThatWaits(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\n", consensus.Second)
	p.Player.ExtendHorizon(p.Player.ComputedEnd() + consensus.Second)
	p.Playback.JumpTo(p.Horizon())
	actedAt := p.Player.T()

	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	pagetest.Expect(t, "the moment", p.Player.T(), actedAt)
}
