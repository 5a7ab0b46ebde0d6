package figure_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/server/links"
	"parley/server/picture/poster"
	"parley/web/app/figure"
	"parley/web/app/page"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/render/export/snippet"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

const (
	ms     = consensus.Millisecond
	second = consensus.Second
)

// TestAFigureBeginsWithItsPicture compares the moment of the picture that a server draws with the first one of the figure.
func TestAFigureBeginsWithItsPicture(t *testing.T) {
	addresses := []string{}
	for _, e := range library.All()[:8] {
		addresses = append(addresses, "s="+e.Name)
	}
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	d := pagetest.Drafted(p)
	addresses = append(addresses, d.LinkCode()) // without a caption
	d.HandleCommand("add", strconv.Itoa(int(p.Player.T())-int(ms)))
	for _, address := range append(addresses, d.LinkCode()) {
		run, ok := links.FindScenario(strings.TrimPrefix(address, "s="))
		if !ok {
			run, _ = links.Read(address)
		}
		svg, err := poster.Draw(t.Context(), &run.Script, poster.Options{}, poster.LocalBudget)
		if first := wording.FormatTime(&view.Run{}, pagetest.FrameOf(t, address, snippet.Look{}).Player.T()); err != nil || !strings.Contains(string(svg), "the cluster at "+first) {
			t.Errorf("%s begins at %s, and its picture is %.500s: %v", run.Title, first, svg, err)
		}
	}
}

func TestAFigurePlaysFromMarkerToMarker(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{})
	if f.Last("ready", "title") != "The leader crashes" || f.Last("ready", "mode") != "watch" || f.Last("ready", "end") != int64(1700*ms) || f.Last("ready", "view") != "ring" {
		t.Errorf("it is ready as %+v", f.Told)
	}
	if !f.Player.IsPlaying() {
		t.Error("a figure that was started does not play")
	}
	for i, at := range []consensus.Time{250 * ms, 500 * ms, 600 * ms} {
		if i > 0 { // it begins at the first marker
			f.PlayTo()
		}
		if f.Side().Cursor.T != at || f.Last("marker", "marker") != i+1 || f.Last("marker", "t") != int64(at) || f.Last("time", "playing") != (i == 0) {
			t.Errorf("playing stops at %d, not at marker %d; it told %+v", f.Side().Cursor.T, i+1, f.Told[len(f.Told)-3:])
		}
		if says := f.Screen().Acts.Caption; says != f.Last("marker", "caption") || says == "" {
			t.Errorf("the caption is %q, and it told %q", says, f.Last("marker", "caption"))
		}
		f.Do("play", "")
	}
	third := f.Screen().Acts.Caption
	if third != f.Last("marker", "caption") {
		t.Error("a caption goes before it can be read when the run plays on")
	}
	f.Until("the next caption", func() bool { return f.Screen().Acts.Caption != third })
	n := 0
	for _, m := range f.Told {
		if m["type"] == "marker" {
			n++
		}
	}
	if n != 3 {
		t.Errorf("three markers were told %d times", n)
	}
	for range f.Player.Markers {
		f.PlayTo()
		if f.Side().Cursor.T < 1700*ms {
			f.Do("play", "")
		}
	}
	if at := f.Side().Cursor.T; at != 1700*ms {
		t.Errorf("playing ends at %d, not with the author's run", at)
	}
	f.Do("play", "")
	if f.Side().Cursor.T != f.Player.Markers[0].At {
		t.Errorf("from the end it plays on, at %d", f.Side().Cursor.T)
	}
}

func TestAFigureGoesWhereItIsTold(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{T: "m3", Until: "0.62s"})
	if f.Side().Cursor.T != 600*ms || !f.Player.IsPlaying() || f.Last("marker", "marker") != 3 {
		t.Errorf("it begins at %d, playing %t", f.Side().Cursor.T, f.Player.IsPlaying())
	}
	for range 2 { // at its end, playing begins again
		f.PlayTo()
		if f.Side().Cursor.T != 620*ms {
			t.Errorf("playing until 0.62 s stops at %d", f.Side().Cursor.T)
		}
		if says := f.Screen().Acts.Caption; says != texts.Say(f.Player.Markers[2].Caption) {
			t.Errorf("the end has the caption %q, not the last one of the author", says)
		}
		f.Do("play", "")
		if f.Side().Cursor.T != 600*ms {
			t.Errorf("it begins again at %d", f.Side().Cursor.T)
		}
	}
	for to, want := range map[string]consensus.Time{"m1": 250 * ms, "1.3s": 1300 * ms, "0": 0} {
		f.Do("seek", to)
		if f.Side().Cursor.T != want || f.Player.IsPlaying() {
			t.Errorf("%s leads to %d, want %d", to, f.Side().Cursor.T, want)
		}
	}
	f.Do("seek", "e200")
	if f.Side().Cursor.Events != 201 {
		t.Errorf("e200 leads behind %d events", f.Side().Cursor.Events)
	}
	// Beyond what was computed, and beyond what ever happens.
	f.Do("seek", "4s")
	if f.Side().Cursor.T != 4*second {
		t.Errorf("4s leads to %d", f.Side().Cursor.T)
	}
	many := f.Side().Run.Len() + 100
	f.Do("seek", "e"+strconv.Itoa(many))
	if f.Side().Cursor.Events != many+1 {
		t.Errorf("an event to come leads behind %d events, want %d", f.Side().Cursor.Events, many+1)
	}
	before := f.Side().Cursor
	f.Do("step", "-2")
	if f.Side().Cursor.Events >= before.Events {
		t.Error("a step back leads nowhere")
	}
	for _, c := range []struct{ name, value, says string }{
		{"seek", "m99", "markers m1 to"}, {"seek", "e99999999", "no event e99999999"}, {"seek", "soon", "a moment is written as"}, {"step", "x", "number of steps"},
		{"act", "crash n1", "watch this figure"},
	} {
		n := len(f.Told)
		f.Do(c.name, c.value)
		if says, _ := f.Last("error", "text").(string); len(f.Told) == n || !strings.Contains(says, c.says) {
			t.Errorf("%s %s: it says %q, want %q", c.name, c.value, says, c.says)
		}
	}
}

// TestAReaderWaitsSixSecondsAtMost measures the real time from marker to marker, in scenarios that
// come with Parley.
func TestAReaderWaitsSixSecondsAtMost(t *testing.T) {
	for _, address := range []string{pagetest.LeaderCrash, "s=raft-figure-8", "s=raft-lock-paused"} {
		f := pagetest.FrameOf(t, address, snippet.Look{})
		markers, _ := f.Last("ready", "markers").(int)
		for i := 1; i < markers; i++ { // a figure begins at its first marker
			waited := consensus.Duration(0)
			for ; f.Player.IsPlaying(); waited += second / 60 {
				f.Play(second / 60)
			}
			if waited > 6*second+second/10 {
				t.Errorf("%s: marker %d comes after %d ms", address, i+1, waited/ms)
			}
			f.MetricOf.Report()
			if f.Last("marker", "marker") != i+1 {
				t.Fatalf("%s: playing stops at marker %v, not at %d", address, f.Last("marker", "marker"), i+1)
			}
			f.Do("play", "")
		}
	}
}

func TestTheSpeedOfAFigure(t *testing.T) {
	took := func(speed string) (real consensus.Duration) {
		f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{T: "m3", Speed: speed})
		for ; f.Player.IsPlaying(); real += second / 60 {
			f.Play(second / 60)
		}
		return real
	}
	usual, double, half := took(""), took("2"), took("0.5")
	near := func(a, b consensus.Duration) bool { return a-b < second/10 && b-a < second/10 }
	if !near(usual, 2*double) || !near(half, 2*usual) {
		t.Errorf("to the next marker it takes %d ms, at double speed %d, at half speed %d", usual/ms, double/ms, half/ms)
	}
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{Speed: "2"})
	var offered []string
	for range 4 {
		offered = append(offered, f.Screen().Transport.PaceLabel)
		figure.CycleSpeed(f.Workspace)
	}
	if got := strings.Join(offered, " "); got != "2× 5× 0.5× 1×" {
		t.Errorf("the button offers %s", got)
	}
}

// TestAFigureThatLoops waits at markers for as long as their captions are read, and begins again.
func TestAFigureThatLoops(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{T: "m3", Until: "m5", Loop: "1"})
	begun := f.Side().Cursor
	for range 2 {
		for _, marker := range []int{4, 5, 3} {
			f.Until("marker "+strconv.Itoa(marker), func() bool { f.MetricOf.Report(); return f.Last("marker", "marker") == marker })
			if !f.Player.IsPlaying() {
				t.Fatal("it pauses")
			}
			f.Play(second)
			if f.MetricOf.CaptionMarker() != marker-1 {
				t.Errorf("the caption of marker %d is gone after a second", marker)
			}
		}
		if f.Side().Cursor.T < begun.T || f.Side().Cursor.T > begun.T+100*ms {
			t.Errorf("it begins again at %d", f.Side().Cursor.T)
		}
	}
	f.Do("pause", "")
	before := f.Side().Cursor
	f.Play(10 * second)
	if f.Side().Cursor != before {
		t.Error("it plays on after it was paused")
	}
}

func TestKeysLeadToMarkers(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{T: "m3"})
	for _, c := range []struct {
		key  string
		want int
	}{{"PageDown", 4}, {"PageDown", 5}, {"PageUp", 4}, {"PageUp", 3}} {
		f.PressKey(page.Key{Name: c.key})
		f.MetricOf.Report()
		if f.Last("marker", "marker") != c.want || f.Player.IsPlaying() {
			t.Errorf("%s leads to marker %v, want %d; playing: %t", c.key, f.Last("marker", "marker"), c.want, f.Player.IsPlaying())
		}
	}
}

func TestAFigureTakesAMomentBeforeItIsOpen(t *testing.T) {
	f := &pagetest.Framed{Visitor: pagetest.NewVisitor(t, pagetest.Storage{})}
	f.MetricOf = figure.Enter(f.Workspace, pagetest.LeaderCrash, snippet.Look{}, func(m figure.Message) { f.Told = append(f.Told, m) })
	f.MetricOf.Command("seek", "m4")
	f.Engines[0].Restart()
	f.Pump()
	f.MetricOf.Report()
	if f.Last("marker", "marker") != 4 || f.Player.IsPlaying() {
		t.Errorf("it stands at marker %v, playing: %t", f.Last("marker", "marker"), f.Player.IsPlaying())
	}
}

func TestWhoWatchesChangesNothing(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{T: "0.3s"})
	script := f.Stored["run.script"]
	n := f.Side().Run.Len()
	for _, do := range []func(){f.Actions.CrashLeader, f.Actions.Heal, func() { f.Actions.CrashOrRestart(1) }, func() { f.PressKey(page.Key{Name: "c"}) }, func() { f.Requests.SendWrite(1) }, f.History.Undo} {
		f.Acted(do)
	}
	if f.Stored["run.script"] != script || f.Last("action", "line") != nil || f.Side().Run.Len() < n {
		t.Error("somebody who watches has changed the run")
	}
}

func TestAFigureCanBePlayedWithAndGivenBack(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{T: "m1", Mode: "play"})
	f.Do("act", "crash n2")
	if f.Last("action", "line") != "at 250ms crash n2" || f.Last("action", "t") != int64(250*ms) || f.Last("action", "forked") != true {
		t.Errorf("it tells of the crash as %+v", f.Told[len(f.Told)-3:])
	}
	if n := f.Side().Run.State(f.Side().Cursor.Events).Nodes[1]; n.Up {
		t.Error("N2 has not crashed")
	}
	f.Do("seek", "m1")
	f.Do("seek", "m2")
	if f.Last("error", "text") == nil {
		t.Error("the markers of a future that does not come are still there")
	}
	f.Do("link", "")
	if code, _ := f.Last("link", "code").(string); !strings.HasPrefix(code, "1") {
		t.Errorf("its link is %q", code)
	} else if g := pagetest.FrameOf(t, code, snippet.Look{T: "250ms"}); g.Side().Run.State(g.Side().Cursor.Events).Nodes[1].Up {
		t.Error("the link does not hold the crash")
	}
	if !strings.Contains(f.Notices(), "your own run") {
		t.Errorf("it says %q", f.Notices())
	}
	f.Acted(f.MetricOf.RestoreAuthorRun)
	f.MetricOf.Report()
	if f.Side().Cursor.T != 250*ms || !f.Side().Run.State(f.Side().Cursor.Events).Nodes[1].Up || strings.Contains(f.Notices(), "your own run") {
		t.Errorf("back to the author's run, it stands at %d and says %q", f.Side().Cursor.T, f.Notices())
	}
	f.Do("seek", "m2")
	if f.Side().Cursor.T != 500*ms {
		t.Error("the author's markers have not come back")
	}
	for _, line := range []string{"", "crash n9", "dance", "drop 99999999", "at 1s crash n1"} {
		n := len(f.Told)
		f.Do("act", line)
		if len(f.Told) == n || f.Last("action", "line") != "at 250ms crash n2" {
			t.Errorf("the action %q was not refused: %+v", line, f.Told[n:])
		}
	}
}

func TestAFigureTellsWhatBreaks(t *testing.T) {
	f := pagetest.FrameOf(t, "s=raft-figure-8-broken", snippet.Look{T: "4s"})
	if name, _ := f.Last("violation", "name").(string); name == "" {
		t.Errorf("nothing is told to be broken: %+v", f.Told)
	}
}

func TestCaptionsReplaceTheAlarmUntilTheReaderActs(t *testing.T) {
	f := pagetest.FrameOf(t, "s=raft-figure-8-broken", snippet.Look{T: "4s", Mode: "play"})
	hasAlarm := func() bool { return strings.Contains(f.NoticeKinds(), "violation") }
	for range 2 {
		f.Do("seek", "4s")
		pagetest.Expect(t, "the alarm in the author's run", hasAlarm(), false)

		f.Do("act", "crash n2")
		pagetest.Expect(t, "the alarm in the reader's run", hasAlarm(), true)

		f.CloseAlarm(f.Side())
		f.Acted(f.MetricOf.RestoreAuthorRun)
	}
}

func TestAFigureWithoutCaptionsHasAnAlarm(t *testing.T) {
	script, _ := library.Script("raft-figure-8-broken", catalog.Known())
	script.Markers = nil
	link := pagetest.Drafted(pagetest.PausedAt(t, script.String(), 4*second)).LinkCode()
	f := pagetest.FrameOf(t, link, snippet.Look{T: "4s"})
	pagetest.Expect(t, "the notices", f.NoticeKinds(), "violation")
}

func TestAFigureOfNothing(t *testing.T) {
	for _, address := range []string{"", "s=raft-telepathy", "nonsense", "1AAAA", strings.Repeat("1", 70_000)} {
		f := pagetest.FrameOf(t, address, snippet.Look{})
		if f.Last("error", "text") == nil {
			t.Errorf("of the address %.20q nothing is told", address)
		}
		if f.Player.Phase() == player.Running || f.Last("ready", "title") != nil {
			t.Errorf("of the address %.20q another run is shown", address)
		}
	}
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{T: "m99", Until: "yesterday", View: "cinema,logs,<b>", Theme: "pink", Mode: "rule", Lang: "xx"})
	if f.Player.Phase() != player.Running || f.Last("error", "text") == nil || f.Last("ready", "view") != "logs" || f.Last("ready", "mode") != "watch" {
		t.Errorf("with an odd look it is in phase %d and tells %+v", f.Player.Phase(), f.Told)
	}
}

func TestAFigureOfAnotherAlgorithm(t *testing.T) {
	f := pagetest.FrameOf(t, "s=synod-duelling", snippet.Look{View: "timeline"})
	if f.Last("ready", "engine") != "synod" {
		t.Errorf("it is ready as %+v", f.Told)
	}
}

func TestAFigureTakesFromItsLinkWhatItsAddressLeavesOut(t *testing.T) {
	const link = pagetest.LeaderCrash + "&t=550ms&until=580ms&view=logs"
	for want, look := range map[string]snippet.Look{
		"logs 550 580":     {},
		"timeline 560 570": {View: "timeline", T: "560ms", Until: "570ms"},
	} {
		f := pagetest.FrameOf(t, link, look)
		from := f.Player.T()
		f.PlayTo()
		pagetest.Expect(t, "the parts, the beginning and the end", fmt.Sprintf("%s %d %d", f.Last("ready", "view"), from/ms, f.Player.T()/ms), want)
	}
}

func TestAFigureReportsEachThingOnce(t *testing.T) {
	r := pagetest.Recorded(t)
	code, _ := r.Link()
	for address, kind := range map[string]string{code: "verdict", "s=raft-figure-8-broken": "violation"} {
		f := pagetest.FrameOf(t, address, snippet.Look{T: "4s"})
		f.Do("pause", "")
		reported := len(f.Told)
		f.Do("pause", "")
		pagetest.Expect(t, "the messages about an unchanged figure", len(f.Told), reported)
		pagetest.Expect(t, "there is a "+kind, f.Last(kind, "t") != nil, true)
		if kind == "verdict" {
			pagetest.Expect(t, "the verdict", f.Last(kind, "state"), "equal")
		}
	}
}

func TestAFigureReportsItsLinkAfterEachEdit(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{T: "m1", Mode: "play"})
	var links []string
	f.MetricOf.OnEdit = func(code string) { links = append(links, code) }
	f.Do("act", "crash n2")
	f.Do("act", "crash n4")
	f.Acted(f.MetricOf.RestoreAuthorRun)
	if len(links) != 3 || links[0] == links[1] || links[2] != pagetest.LeaderCrash {
		t.Errorf("the links are %q", links)
	}
}

func TestALessonInAnArticle(t *testing.T) {
	f := &pagetest.Framed{Visitor: pagetest.NewVisitor(t, pagetest.Storage{})}
	f.SetPlatform(&pagetest.Platform{})
	lesson := f.Course.EnterFramedLesson("leader-crash/2", "", func(m figure.Message) { f.Told = append(f.Told, m) })
	lesson.Command("play", "")
	pagetest.Expect(t, "a command before the lesson is open", f.Last("error", "text"), any(texts.Get("figure.not-yet")))
	f.Load()
	for _, c := range []struct {
		name, value string
		step        int
		messages    string
	}{
		{"play", "", 2, "ready time marker "},
		{"pause", "", 2, ""},
		{"seek", "m4", 4, "time marker "},
		{"step", "-3", 1, "time marker "},
		{"step", "-1", 1, "error "},
		{"seek", "m10", 1, "error "},
		{"act", "heal", 1, "error "},
	} {
		f.Told = nil
		f.Acted(func() { lesson.Command(c.name, c.value) })
		lesson.Report()
		messages := ""
		for _, m := range f.Told {
			messages += m["type"].(string) + " "
		}
		pagetest.Expect(t, c.name+" "+c.value, fmt.Sprint(f.Course.Lesson().StepIndex+1, messages), fmt.Sprint(c.step, c.messages))
		if marker := f.Last("marker", "marker"); marker != nil {
			pagetest.Expect(t, "the step that is reported", marker, any(c.step))
		}
	}
}

func TestAMissingLessonInAnArticleIsReportedOnce(t *testing.T) {
	p, errors := pagetest.NewVisitor(t, pagetest.Storage{}), 0
	p.SetPlatform(&pagetest.Platform{})
	lesson := p.Course.EnterFramedLesson("nothing", "", func(figure.Message) { errors++ })
	shown := ""
	lesson.OnFail = func(why string) { shown += why }
	lesson.Report()
	lesson.Report()
	pagetest.Expect(t, "the messages", errors, 1)
	pagetest.Expect(t, "what the reader sees", shown, "There is no lesson at this address. See /learn for the full list.")
}

func TestWhatAFigureTellsAfterEachCommand(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{T: "m1", Mode: "play"})
	pagetest.Expect(t, "at first", f.Messages(), "ready time marker ")
	for _, c := range []struct{ name, value, messages, moment string }{
		{"play", "", "", "250 of 1700, playing"},
		{"pause", "", "time ", "250 of 1700, paused"},
		{"seek", "260ms", "time ", "260 of 1700, paused"},
		{"seek", "m1", "time marker ", "250 of 1700, paused"},
		{"act", "crash n2", "action time ", "250 of 250, playing"},
	} {
		f.Do(c.name, c.value)
		pagetest.Expect(t, c.name+" "+c.value, f.Messages()+f.Moment(), c.messages+c.moment)
	}
	f.Do("act", "crash n4")
	f.Acted(f.History.Undo)
	pagetest.Expect(t, "the reader's run after Undo", f.Moment(), "250 of 250, paused")
	f.Acted(f.MetricOf.RestoreAuthorRun)
	f.Told = nil
	f.MetricOf.Report()
	pagetest.Expect(t, "the author's run", f.Messages()+f.Moment(), "time marker 250 of 1700, playing")
}

func TestAFigureFollowsItsLook(t *testing.T) {
	for _, c := range []struct{ link, view, want string }{
		{"", "", "panels logs timeline, logs false"},
		{"", "pseudocode", "logs timeline, code true"},
		{"", "inspector,logs", "timeline, inspect false"},
		{"&view=logs", "timeline", "panels logs, logs false"},
	} {
		f := pagetest.FrameOf(t, pagetest.LeaderCrash+c.link, snippet.Look{View: c.view, Theme: "dark"})
		pagetest.Expect(t, "the parts", fmt.Sprint(f.Fold, ", ", f.VisibleTab(), " ", f.ShowsCode()), c.want)
		pagetest.Expect(t, "it is dark, and has no hints", f.Dark && f.HasActed, true)
	}
	for speed, want := range map[string]string{"0": "1×", "-2": "1×", "fast": "1×", "1001": "1×", "10": "10×"} {
		pagetest.Expect(t, "the speed "+speed, figure.SpeedLabel(pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{Speed: speed}).Workspace), want)
	}
}

// A figure to watch ends with the author's run. One to play with goes on.
func TestWhereAFigureEnds(t *testing.T) {
	r := pagetest.Recorded(t)
	r.Script.Title = ""
	code, _ := r.Link()
	for mode, ends := range map[string]bool{"watch": true, "play": false} {
		f := pagetest.FrameOf(t, code, snippet.Look{T: "990ms", Mode: mode, Speed: "10"})
		pagetest.Expect(t, "the title of a run without one", f.MetricOf.Title(), "A run of Raft")
		f.Play(second)
		pagetest.Expect(t, mode+": it has stopped at the end", f.Moment() == "1000 of 1000, paused", ends)
		pagetest.Expect(t, mode+": it is beyond the end", f.Player.T() > second, !ends)
	}
	f := pagetest.FrameOf(t, code, snippet.Look{T: "990ms", Mode: "play", Loop: "1", Speed: "10"})
	f.Until("the end", func() bool { return f.Player.T() == second })
	f.Play(19 * second / 10)
	pagetest.Expect(t, "a loop rests at its end", f.Moment(), "1000 of 1000, playing")
	f.Until("the beginning", func() bool { return f.Player.T() != second })
	pagetest.Expect(t, "a loop begins again", f.Player.T(), 990*ms)
}

func TestAFigurePlaysOnFromWhereItWasMoved(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{T: "m1", Speed: "5"})
	f.Play(second / 10)
	f.Playback.JumpTo(610 * ms)
	f.Play(second / 60)
	pagetest.Expect(t, "the caption between two markers", f.MetricOf.CaptionMarker(), -1)
	f.PlayTo()
	pagetest.Expect(t, "the next stop", f.Player.T(), 640*ms)
}

func TestACaptionStaysAsLongAsItIsRead(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{T: "m1", Speed: "0.1"})
	reading := consensus.Duration(len(f.Player.Markers[0].Caption)) * 50 * ms
	f.Play(reading - second/10)
	pagetest.Expect(t, "the caption before it is read", f.MetricOf.CaptionMarker(), 0)
	f.Play(second / 5)
	pagetest.Expect(t, "the caption after it is read", f.MetricOf.CaptionMarker(), -1)
}

func TestAFigureWithReducedMotionShowsFewPictures(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{T: "m1"})
	f.Player.ReducedMotion = true
	moments := map[consensus.Time]bool{}
	f.Until("the next marker", func() bool { moments[f.Player.T()] = true; return !f.Player.IsPlaying() })
	if len(moments) < 3 || len(moments) > 9 || f.Player.T() != 500*ms {
		t.Errorf("%d pictures lead to %v", len(moments), f.Player.T())
	}
}

func TestAnArticlePlaysAndPausesTheTaskOfALesson(t *testing.T) {
	f := &pagetest.Framed{Visitor: pagetest.NewVisitor(t, pagetest.Storage{})}
	f.Connect()
	lesson := f.Course.EnterFramedLesson("leader-crash/8", "", func(m figure.Message) { f.Told = append(f.Told, m) })
	lesson.Report()
	pagetest.Expect(t, "the messages while it loads", f.Messages(), "")
	f.Load()
	for _, c := range [][3]string{
		{"pause", "", "ready time marker false"}, {"play", "", "time true"}, {"step", "1", "time false"}, {"play", "", "false"}, {"step", "1", "error false"},
	} {
		f.Acted(func() { lesson.Command(c[0], c[1]) })
		lesson.Report()
		pagetest.Expect(t, c[0]+" "+c[1], fmt.Sprint(f.Messages(), f.Player.IsPlaying()), c[2])
	}
}

func TestAChangedFigurePlaysLikeThePlayground(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{T: "m1", Until: "260ms", Mode: "play", Loop: "1"})
	f.Do("act", "crash n2")
	f.Until("passing the end of the author's loop", func() bool { return f.Player.T() > 260*ms })
	f.Acted(f.MetricOf.RestoreAuthorRun)
	f.Until("the end", func() bool { return f.Player.T() == 260*ms })
	f.Until("the beginning of the author's loop", func() bool { return f.Player.T() == 250*ms })
}

func TestAFigureStopsBeyondItsAuthorsRun(t *testing.T) {
	f := pagetest.FrameOf(t, "nodes 3\nfor 100ms\n", snippet.Look{Until: "3s", Speed: "100"})
	f.PlayTo()
	pagetest.Expect(t, "the end", f.Player.T(), 3*second)
}

func TestAFigureKnowsItsEndBeforeItIsComputed(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{Until: "600s"})
	pagetest.Expect(t, "the player's stop", f.Player.Stops.FigureEnd, 0)
	pagetest.Expect(t, "the end", f.Figure().End(), 600*second)
}

func TestAFigureIsSentBeyondTheEndOfItsRun(t *testing.T) {
	f := pagetest.FrameOf(t, "nodes 1\nclients 0\nat 1ms crash n1\n", snippet.Look{})
	last := f.Side().Run.Len() - 1
	f.Do("seek", fmt.Sprint("e", last))
	pagetest.Expect(t, "the error at the last event", f.Last("error", "text"), nil)
	f.Do("seek", fmt.Sprint("e", last+1))
	pagetest.Contains(t, "the error after it", fmt.Sprint(f.Last("error", "text")), fmt.Sprint("This run has no event e", last+1))
}

func TestAFigureOfAFoundRunStaysAFigure(t *testing.T) {
	f := pagetest.FrameOf(t, "s=raft-without-vote-once", snippet.Look{})
	f.PlayTo()
	f.Play(second)
	pagetest.Expect(t, "it is a figure", f.Figure() != nil, true)
}

func TestBoldWordsInACaption(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{})
	marker := &f.Player.Markers[1]
	marker.Caption = "A **majority** votes."
	f.PlayTo()
	spans := f.Screen().Acts.CaptionSpans()
	if len(spans) != 3 || spans[1].Text != "majority" || spans[1].Class != "bold" {
		t.Errorf("the caption is %+v", spans)
	}
	pagetest.Expect[any](t, "the caption for the article", f.Last("marker", "caption"), "A majority votes.")
	pagetest.Expect(t, "the caption of a picture", playback.CaptionAt(texts.Page(), f.Player.Markers, marker.At), "A majority votes.")
}

func TestTheReadersRunPlaysBeyondTheAuthorsStop(t *testing.T) {
	f := pagetest.FrameOf(t, "s=raft-first-election", snippet.Look{T: "m7", Mode: "play"})
	for range 2 {
		f.PlayTo()
		pagetest.Expect(t, "the author's run", f.Moment(), "800 of 800, paused")
		for range 2 {
			crashed := f.Leader()
			f.Acted(f.Actions.CrashLeader)
			f.Until("another leader", func() bool { return f.Leads() && f.Leader() != crashed })
		}
		f.Playback.JumpTo(790 * ms)
		f.Until("passing the author's stop", func() bool { return f.Player.T() > 800*ms })
		f.Play(15 * second)
		f.PressNotice("Back to the author’s run")
	}
}

// TestAFigureIsDividedLikeItsPictures compares the live figure with its poster and its preview, which show only the beginning.
func TestAFigureIsDividedLikeItsPictures(t *testing.T) {
	widths := map[string]bool{}
	for _, e := range library.All()[:8] {
		f := pagetest.FrameOf(t, "s="+e.Name, snippet.Look{View: "ring,logs"})
		w, h := f.Figure().Layout().RingSize(640)
		widths[fmt.Sprint(w)] = true

		run, _ := links.FindScenario(e.Name)
		options := poster.Options{View: "ring,logs", Moment: "10ms", Width: 640}
		still, err := poster.Draw(t.Context(), &run.Script, options, poster.LocalBudget)
		if want := fmt.Sprintf(`<svg x="0" y="28" width="%v" height="%v"`, w, h); err != nil || !strings.Contains(string(still), want) {
			t.Errorf("the poster of %s has no %s: %v", e.Name, want, err)
		}

		options.Until = "20ms"
		preview, err := poster.Preview(t.Context(), &run.Script, options, poster.PreviewSizes()["figure"], poster.LocalBudget)
		if want := fmt.Sprintf(`viewBox="0 0 %v %v"`, w, h); err != nil || !strings.Contains(string(preview), want) {
			t.Errorf("the preview of %s has no %s: %v", e.Name, want, err)
		}
	}
	if len(widths) < 2 {
		t.Errorf("all rings have the same width: %v", widths)
	}
}

func TestAFigureThatOpensPausedRestsUntilPlay(t *testing.T) {
	f := &pagetest.Framed{Visitor: pagetest.NewVisitor(t, pagetest.Storage{})}
	f.MetricOf = figure.Enter(f.Workspace, pagetest.LeaderCrash, snippet.Look{T: "100ms", Until: "m3"}, func(figure.Message) {})
	f.MetricOf.RestsAt = "m2"
	f.Load()
	for range 50 {
		f.Tick(100 * ms)
	}
	pagetest.Expect(t, "the moment after five seconds", f.Player.T(), 500*ms)

	f.Do("play", "")
	f.Until("playing on", func() bool { return f.Player.T() > 500*ms })

	f.PlayTo()
	f.Do("play", "")
	pagetest.Expect(t, "the moment at which it begins again", f.Player.T(), 100*ms)
}

func TestAFigureAtACaptionOffersToContinue(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{Until: "m3"})
	pagetest.Expect(t, "the button while it plays", f.Screen().Transport.PlayLabel, "Pause")
	f.PlayTo()
	pagetest.Expect(t, "the button at a caption", f.Screen().Transport.PlayLabel, "Continue")
	f.Do("play", "")
	f.PlayTo()
	pagetest.Expect(t, "the button at the end", f.Screen().Transport.PlayLabel, "Play")
}
