package page_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/app/page/pagetest"
)

const (
	underLoad     = "nodes 3\nclients 4\npace 20/s\nat 10ms timeout n1\n"
	lostQuorum    = underLoad + "at 1s crash n2\nat 1s crash n3\nat 7s restart n2\n"
	deafFollower  = underLoad + "at 1s cut n1 > n2\nat 1s cut n3 > n2\n"
	wholeRunLabel = "Whole run"
)

func TestALongOutageIsAnIncident(t *testing.T) {
	p := pagetest.PausedAt(t, lostQuorum, 6*consensus.Second)
	pagetest.Contains(t, "the headline", p.Headline(p.Side()), "No service since 1.")
	pagetest.Contains(t, "the notice", whatIfNotice(p).Text, "No service for 5 s so far, from 1.")

	p = pagetest.PausedAt(t, lostQuorum, 10*consensus.Second)
	pagetest.Expect(t, "the headline still has the outage", strings.Contains(p.Headline(p.Side()), "No service"), false)
	pagetest.Contains(t, "the notice afterward", whatIfNotice(p).Text, "is over. It took 6.")
	pagetest.Expect(t, "it is no longer red", whatIfNotice(p).IsOver, true)
}

func TestAClosedNoticeStaysClosedWhileItsOutageGrows(t *testing.T) {
	p := pagetest.PausedAt(t, underLoad+"at 1s crash n2\nat 1s crash n3\n", 6*consensus.Second)
	whatIfNotice(p).Close()
	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	p.Player.Show(7 * consensus.Second)
	pagetest.Expect(t, "it is back", strings.Contains(p.NoticeKinds(), "incident"), false)
}

func TestTheNoticeOfTheWholeRunHasTheFirstFindingOfTheStory(t *testing.T) {
	const flapping = "preset etcd\noption pre-vote off\noption leader-stickiness off\nfor 30s\n" + underLoad +
		"at 3s cut n1 > n2\nat 3s cut n3 > n2\nat 3s loss n2 > n1 50%\nat 3s loss n2 > n3 50%\n"
	p, _ := opened(t, flapping)
	p.Acted(func() { p.Seek(10 * consensus.Second) })
	whatIfNotice(p).Close()

	p.Acted(p.Timeline.ShowWholeRun)
	pagetest.Contains(t, "the notice", p.Notices(), "No service for 11.5 s in all")
	whatIfNotice(p).Close()
	pagetest.Expect(t, "it stays once it is closed", strings.Contains(p.NoticeKinds(), "incident"), false)
}

func TestOrdinaryFaultsRaiseNothing(t *testing.T) {
	for _, faults := range []string{"at 1s crash n1", "at 1s partition n1\nat 2s heal all", "at 1s partition n1 | n2 | n3\nat 2s heal all"} {
		p := pagetest.PausedAt(t, underLoad+faults, 5*consensus.Second)
		for at := consensus.Second; at <= 5*consensus.Second; at += 100 * consensus.Millisecond {
			p.Playback.JumpTo(at)
			if kinds := p.NoticeKinds(); strings.Contains(kinds, "incident") {
				t.Fatalf("%q at %v: %s", faults, at, p.Notices())
			}
		}
	}
}

func TestAnIncidentTakesThePlaceOfAdvice(t *testing.T) {
	p := pagetest.PausedAt(t, deafFollower, 4*consensus.Second)
	if _, ok := p.Actions.SuggestedCure(); !ok {
		t.Fatal("there is no advice")
	}
	pagetest.Expect(t, "the notices", p.NoticeKinds(), "incident")
	pagetest.Contains(t, "the notice", p.Notices(), "Working leader deposed")
}

func TestAnOpenedScriptLeadsToItsWholeRun(t *testing.T) {
	for _, isNarrow := range []bool{false, true} {
		p, out := pagetest.Load(t, pagetest.Storage{}).Connect()
		p.Narrow = isNarrow
		p.Acted(func() { p.OpenFile("for 12s\n" + lostQuorum) })
		pagetest.Contains(t, "the notice", p.Notices(), "An outage lies ahead")

		p.PressNotice(wholeRunLabel)
		s := p.Scene(p.Side())
		pagetest.Expect(t, "the timeline is shown", p.Timeline.ShowsWholeRun(), true)
		pagetest.Expect(t, "its range", [...]consensus.Time{s.TimelineStart, s.TimelineSpan, s.Cursor.T}, [...]consensus.Time{0, 12 * consensus.Second, 12 * consensus.Second})
		pagetest.Expect(t, "the notice offers it again", whatIfNotice(p).ButtonLabel, "")

		p.Acted(p.ToggleShare)
		p.Share.OpenPictureEditor(true)
		pagetest.Expect(t, "the picture to save", out.Draft.Look, "view=timeline")

		p.Timeline.ToggleWholeRun()
		if span := p.Scene(p.Side()).TimelineSpan; p.Timeline.ShowsWholeRun() || span > 3*consensus.Second {
			t.Errorf("after a second press, the timeline spans %v", span)
		}
	}
}

func TestZoomingGoesOnFromTheWholeRun(t *testing.T) {
	p := pagetest.PausedAt(t, lostQuorum, 12*consensus.Second)
	p.Timeline.ToggleWholeRun()
	p.Timeline.Zoom(2)

	window := p.Timeline.Window()
	if window.Span < 5*consensus.Second || window.Span > 10*consensus.Second || p.Timeline.ShowsWholeRun() {
		t.Errorf("got %+v", window)
	}
}

func TestAClosedForecastStaysClosed(t *testing.T) {
	p := pagetest.Load(t, pagetest.Storage{})
	p.Acted(func() { p.OpenFile("for 12s\n" + lostQuorum) })
	p.Screen().Notices[0].Close()
	pagetest.Expect(t, "the notices", p.NoticeKinds(), "")

	p.Playback.JumpTo(6 * consensus.Second)
	pagetest.Contains(t, "the notice during the outage", p.Notices(), "No service for")
}

func TestAShortOutageIsForecastOnlyInAnOpenedScript(t *testing.T) {
	const crash = underLoad + "at 2s crash n1\n"
	p := pagetest.Load(t, pagetest.Storage{})
	p.Acted(func() { p.OpenFile("for 5s\n" + crash) })
	pagetest.Contains(t, "the notice", p.Notices(), "An outage lies ahead")
}

func TestAWalkthroughLeadsToTheWholeScenario(t *testing.T) {
	p := pagetest.LoadAt(t, "s=raft-dead-members", pagetest.Storage{})
	p.Acted(p.Course.Lesson().OpenPlayground)
	p.PressNotice(wholeRunLabel)
	pagetest.Expect(t, "the span", p.Timeline.Window().Span, 22*consensus.Second)
}

func TestTheWholeRunOfARoomPausesNobody(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	r.Owns()
	p.Acted(p.Timeline.ToggleWholeRun)
	pagetest.Expect(t, "the requests to the room", len(r.Verbs()), 0)
	pagetest.Expect(t, "the page is live", p.Playback.IsLive() && p.Timeline.ShowsWholeRun(), true)
}
