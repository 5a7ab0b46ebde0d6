package page_test

import (
	"fmt"
	"slices"
	"testing"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/components"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

func TestANoticeLeavesWhenItIsNoLongerTrue(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\nclients 1\nat 1ms timeout n1\n", 100*ms)
	fork := texts.Get("notice.fork", "time", wording.FormatTime(&view.Run{}, 80*ms), "menu", "Tools → Branches")
	own := texts.Get("compare.own", "side", "Multi-Paxos")
	for _, c := range []struct {
		after string
		do    func()
		want  string
	}{
		{"a request", func() { p.Requests.SendWrite(0) }, ""},
		{"one that waits", func() { p.Requests.SendWrite(0) }, texts.Get("notice.request-waits")},
		{"closing that notice, and one more request", func() { p.Player.Dismiss(0); p.Requests.SendWrite(0) }, ""},
		{"an error", func() { p.Player.Fail("No.") }, "No."},
		{"an act", func() { p.Actions.CrashOrRestart(2) }, ""},
		{"a timeout of a node that is down", func() { p.Actions.ExpireTimer(2) }, ""},
		{"an act in the past", func() { p.Playback.JumpTo(80 * ms); p.Actions.CrashOrRestart(3) }, fork},
		{"its button", func() { p.PressNotice("Undo") }, ""},
		{"Redo, and another act in the past", func() {
			p.Acted(p.History.Redo)
			p.Player.Show(90 * ms)
			p.Playback.JumpTo(80 * ms)
			p.Actions.CrashOrRestart(3)
		}, fork},
		{"Compare", p.ToggleCompare, ""},
		{"a timeout on one side", func() { p.FocusSide(1); p.Actions.ExpireTimer(2) }, own},
		{"a crash on both sides", func() { p.Actions.CrashOrRestart(2) }, ""},
	} {
		p.Acted(c.do)
		pagetest.Expect(t, "the notices after "+c.after, p.Notices(), c.want)
	}
}

func TestTheNoticeNamesOnlyLeadersThatHaveCrashed(t *testing.T) {
	p := pagetest.ComparedAt(t, "nodes 3\n", "engine multipaxos\nnodes 3\nat 1ms timeout n2\n", 100*ms)
	p.Acted(p.Actions.CrashLeader)
	pagetest.Expect(t, "the notice", p.Notices(), "Multi-Paxos: N2 crashed.")
	pagetest.Expect(t, "the run without a leader", p.ActionsOf(0), "")
}

func TestWhyARequestIsNotSent(t *testing.T) {
	p := pagetest.PausedAt(t, "clients 0\n", 0)
	p.Acted(func() { p.Requests.SendWrite(0) })
	pagetest.Expect(t, "without clients", p.Notices(), "This run has no clients. Start a new run to send requests.")

	r := pagetest.NewRelay()
	p, _ = pagetest.InRoom(t, r)
	r.Owns()
	p.Acted(func() { p.Requests.SendWrite(0) })
	p.Acted(func() { p.Requests.SendWrite(0) })
	pagetest.Expect(t, "in a room, where no request waits", p.Notices(), texts.Get("form.clients-busy"))
}

// A paused page draws only while something fades. So it must know of each notice, and of the moment at which one leaves.
func TestAPausedPageDrawsUntilItsNoticesAreGone(t *testing.T) {
	broken := pagetest.WithoutMajority + pagetest.TwoCandidates
	fades := func(n components.Notice) bool { return n.Kind != "incident" }
	for name, p := range map[string]*pagetest.Visitor{
		"an error":                   pagetest.PausedAt(t, pagetest.LedByN4, 100*ms),
		"an alarm":                   pagetest.PausedAt(t, broken, 100*ms),
		"an alarm of the second run": pagetest.ComparedAt(t, pagetest.TwoCandidates, broken, 100*ms),
	} {
		pagetest.Expect(t, name+": something fades at first", p.HasFadingNotices(), false)
		if p.Notices() == "" {
			p.Player.Fail("No.")
		}
		var shown consensus.Duration
		rendered := p.Snapshot()
		for ; p.HasFadingNotices() && shown < 2*player.NoticeLifetimeLong; shown += second / 10 {
			pagetest.Expect(t, name+": the page is drawn again too early", p.Snapshot().NeedsRender(rendered), false)
			p.Tick(second / 10)
		}
		if shown/second != player.NoticeLifetimeLong/second || !p.Snapshot().NeedsRender(rendered) || slices.ContainsFunc(p.Screen().Notices, fades) {
			t.Errorf("%s: after %v the page says %q, and is drawn again: %t", name, shown, p.Notices(), p.Snapshot().NeedsRender(rendered))
		}
	}
}

// The cure is for a visitor who works on one run of their own.
func TestWhereNoCureIsOffered(t *testing.T) {
	const disrupted = pagetest.LedByN1 + "at 500ms cut n1 > n3\nat 500ms cut n2 > n3\n"
	offered := func(p *pagetest.Visitor) bool {
		return slices.ContainsFunc(p.Screen().Notices, func(n components.Notice) bool { return n.Kind == "cure" })
	}
	pagetest.Expect(t, "in a comparison", offered(pagetest.ComparedAt(t, disrupted, pagetest.LedByN1, 520*ms)), false)
	r := pagetest.NewRelay()
	r.Script, r.Now = disrupted, 520*ms
	p, _ := pagetest.InRoom(t, r)
	pagetest.Expect(t, "in a room", offered(p), false)

	p = pagetest.PausedAt(t, disrupted, 520*ms)
	p.Cure().Close()
	p.Acted(func() { p.BackToScript("", disrupted, 520*ms, 520*ms) })
	pagetest.Expect(t, "in the run after the one in which it was declined", offered(p), true)
}

func TestWhatAScreenReaderHearsOfASelection(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 4\nat 0s crash n3\nat 0s remove n4\nat 1ms timeout n1\n", 2*ms)
	for _, c := range [][2]string{
		{"1", "N1: candidate, term 1"}, {"3", "N3 is down"}, {"4", "N4 is permanently gone"}, {"m", "RequestVote, N1 to N2"},
	} {
		p.Selection.TogglePopover(workspace.PopoverHelp)
		p.Keys(c[0])
		pagetest.Expect(t, "the words and the panel after "+c[0], fmt.Sprint(p.Player.Announcement, p.Popover.Kind), fmt.Sprint(c[1], workspace.PopoverNone))
	}
}

// A lesson and a question report a broken guarantee themselves, and often ask the class to predict it.
func TestWhereARoomShowsTheAlarm(t *testing.T) {
	for _, c := range []struct {
		lesson string
		asking frame.QuestionMode
		shown  bool
	}{{"", frame.AsksNever, true}, {"leader-crash", frame.AsksNever, false}, {"", frame.AsksWithoutWaiting, false}} {
		r := pagetest.NewRelay()
		r.Script, r.Now, r.Room.Lesson = pagetest.WithoutMajority+pagetest.TwoCandidates, 100*ms, c.lesson
		p, _ := pagetest.InRoom(t, r)
		r.Say(frame.Questions{Mode: c.asking})
		_, shown := p.Alarm(p.Side())
		pagetest.Expect(t, fmt.Sprintf("%+v", c), shown, c.shown)
	}
}

func TestAPhoneShortensTheNoticeOfAnAllowedLoss(t *testing.T) {
	const loss = "engine kafka\nmachine topic\nnodes 4\nlatency 10ms jitter 0s\noption acks 1\n" +
		"at 205ms partition n2\nat 210ms request c1 via n2: produce book\nat 240ms crash n2\n"
	for script, want := range map[string]string{loss: "incident", pagetest.WithoutMajority + pagetest.TwoCandidates: "violation"} {
		p := pagetest.PausedAt(t, script, 300*ms)
		pagetest.Expect(t, "on a laptop", p.Screen().Notices[0].Kind, "violation")
		p.Narrow = true
		pagetest.Expect(t, "on a phone", p.Screen().Notices[0].Kind, want)
	}
}
