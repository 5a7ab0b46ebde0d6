package page_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/whatif/result"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
)

// ownOutage has all that a visitor can add to a run. PreVote prevents its outage.
const ownOutage = "title Our outage\nfigure outage view=timeline\nhosts db1 db2 db3\noption pre-vote off\n" + deafFollower +
	"at 1s mark A firewall isolates db2.\nat 5s mark We are paged.\n"

// choosePreVote chooses that row of the table, and leaves the answers of the worker to the caller.
func choosePreVote(p *pagetest.Visitor) {
	p.T.Helper()
	for _, row := range askWhatIf(p).Rows {
		if row.Label == "PreVote: on" {
			row.Play()
			return
		}
	}
	p.T.Fatal("no row has PreVote")
}

func TestARowIsTheVisitorsOwnRunWithOneChange(t *testing.T) {
	for _, isNarrow := range []bool{false, true} {
		p, out := opened(t, ownOutage)
		if l := p.Course.Lesson(); l != nil {
			p.Acted(l.OpenPlayground)
		}
		p.Narrow = isNarrow
		p.Acted(p.Timeline.ShowWholeRun)
		before, look, moment := p.Scripts()[0], p.Share.Look, p.Moment()

		p.Acted(func() { choosePreVote(p) })
		change := strings.NewReplacer("pre-vote 0", "pre-vote 1", "Our outage", "What if (PreVote: on): Our outage")
		pagetest.Expect(t, "the script", p.Scripts()[0], change.Replace(before))
		pagetest.Expect(t, "the look", p.Share.Look, look)
		pagetest.Expect(t, "the overview is shown", p.Timeline.ShowsWholeRun(), true)
		pagetest.Expect(t, "the moment", p.Moment(), moment)
		pagetest.Contains(t, "the notice", p.Notices(), "PreVote: on")

		p.Acted(p.ToggleShare)
		p.Share.OpenPictureEditor(true)
		pagetest.Contains(t, "the picture to save", out.Draft.Look, "view=timeline")
	}
}

func TestARowKeepsAZoomedOverviewAndShowsNoHint(t *testing.T) {
	p, _ := opened(t, "for 12s\n"+deafFollower)
	p.Acted(p.Timeline.ShowWholeRun)
	p.Acted(func() { p.Playback.JumpTo(4 * consensus.Second) })
	p.Timeline.ShowWindow(2*consensus.Second, 5*consensus.Second)
	window, moment := p.Timeline.Window(), p.Moment()

	p.Acted(func() { choosePreVote(p) })
	pagetest.Expect(t, "the range", p.Timeline.Window(), window)
	pagetest.Expect(t, "the moment", p.Moment(), moment)
	pagetest.Expect(t, "the hint", p.Screen().Acts.Caption, "")
}

func TestARowOfALongRunShowsItsProgress(t *testing.T) {
	t.Parallel()
	p, _ := opened(t, lateOutage)
	p.Acted(p.Timeline.ShowWholeRun)
	p.WhatIf.Open = true
	p.PlayRow(result.Row{Label: "PreVote: on", Script: p.Scripts()[0], End: 121 * consensus.Second})

	var firstNotice string
	p.Subscribe(func(e workspace.Event) {
		if _, isShown := e.(workspace.RunShown); isShown {
			firstNotice = p.Screen().Notices[0].Kind
		}
	})
	p.Pump()
	pagetest.Expect(t, "the first notice when the run is shown", firstNotice, "computing")
	pagetest.Expect(t, "the moment", p.Moment(), "120000 of 120000, paused")
}

func TestTheOverviewOfARowCoversAReplayThatWentOnForLonger(t *testing.T) {
	p, _ := opened(t, "for 4s\n"+deafFollower)
	p.Acted(p.Timeline.ShowWholeRun)
	p.WhatIf.Open = true
	p.Acted(func() { p.PlayRow(result.Row{Script: "for 6s\n" + deafFollower, End: 7 * consensus.Second}) })
	pagetest.Expect(t, "the moment", p.Moment(), "6000 of 6000, paused")
}

func TestARowDropsTheCaptionsOfABuiltInScenario(t *testing.T) {
	p := atEndOf(t, "kafka-minimum-one")
	p.Acted(askWhatIf(p).Rows[1].Play)
	pagetest.Expect(t, "the captions, which tell of the loss", len(p.Player.Markers), 0)
	pagetest.Expect(t, "the title", p.Share.Title, "What if (min.insync.replicas: 2)")
}
