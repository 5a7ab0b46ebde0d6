package live

import (
	"fmt"
	"reflect"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/render/model/playback"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

func expect[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// open gives the room a run in which N1 crashes at 10 ns, and C1 of two clients is busy from 20 ns on. The relay is at 30 ns.
func open(t *testing.T, r *Room) {
	s := r.Side()
	r.player.AwaitRun()
	s.HandleOpened(frame.Opened{Script: "script", Setup: scenario.Setup{Nodes: 3, Clients: 2}})
	if err := s.Run.AddEvents(0, []trace.Event{{T: 10, Kind: trace.Crash, Node: 1}, {T: 20, Kind: trace.Invoke, Node: consensus.Client(1), B: 1}}, 0, nil); err != nil {
		t.Fatal(err)
	}
	r.Receive(frame.Head{Time: 30, EventCount: 2})
}

func TestAViewerLooksBackAloneAndReturns(t *testing.T) {
	r, port := joined(anna, storage{})
	paused := class()
	paused.State = frame.Paused
	for _, c := range []struct {
		name string
		do   func()
		want string
	}{
		{"the run opens", func() { open(t, r) }, "at 30 of 30, live, playing"},
		{"the relay goes on", func() { r.Receive(frame.Head{Time: 40, EventCount: 2}) }, "at 30 of 30, live, playing, moving"},
		{"time passes", func() { r.Tick(consensus.Second) }, "at 40 of 40, live, playing"},
		{"a jump back", func() { r.JumpTo(5) }, "at 5 of 40"},
		{"the room plays on", func() { r.Receive(class()); r.Receive(frame.Head{Time: 50, EventCount: 2}) }, "at 5 of 50"},
		{"a step", func() { r.Step(1) }, "at 10 of 50"},
		{"play", r.Toggle, "at 10 of 50, playing, moving"},
		{"a jump while it plays", func() { r.JumpTo(15) }, "at 15 of 50, playing, moving"},
		{"the replay catches up", func() { r.Tick(consensus.Second) }, "at 50 of 50, live, playing"},
		{"the room pauses", func() { r.Receive(paused) }, "at 50 of 50, live"},
		{"a step back", func() { r.Step(-1) }, "at 20 of 50"},
		{"back to the room", r.GoLive, "at 50 of 50, live"},
		{"another run opens", func() { r.player.LimitFrontier(0); open(t, r) }, "at 30 of 30, live"},
	} {
		c.do()
		got := fmt.Sprintf("at %d of %d", r.player.T(), r.player.End())
		for i, is := range []bool{r.IsLive(), r.player.IsPlaying(), r.IsAnimating()} {
			if is {
				got += []string{", live", ", playing", ", moving"}[i]
			}
		}
		expect(t, c.name, got, c.want)
	}
	expect(t, "requests to the relay", len(port.sent), 0)
}

func TestAnActionInAPausedRoomIsShownAndSpoken(t *testing.T) {
	r, _ := joined(cleo, storage{})
	open(t, r)
	r.player.SetPlaying(false)
	r.player.Announcement = ""
	r.Receive(frame.Head{Time: 30, EventCount: 2})
	expect(t, "spoken without an action", r.player.Announcement, "")
	s := r.Side()
	_ = s.Run.AddEvents(2, []trace.Event{{T: 30, Kind: trace.Crash, Node: 3}}, 0, nil)
	r.Receive(frame.Head{Time: 30, EventCount: 3})
	expect(t, "spoken", r.player.Announcement, narrate.Sentence(&s.Run, 2))
}

func TestLeavingForgetsThePlaceAndFreesNodesOnlyInTheLobby(t *testing.T) {
	kept := storage{}
	r, port := joined(ben, kept)
	r.Side().WorkerReady = true
	r.Join("https://parley.example")
	r.Receive(frame.Joined{Member: ben, Token: "token"})
	r.Leave()
	expect(t, "the requests", port.sent, []frame.Frame{frame.Join{Address: "wss://parley.example/rooms/abc/socket", Room: "abc", Token: "token"}, frame.Leave{}})
	again := New(r.player, kept, "abc")
	again.BorrowToken()
	expect(t, "the token of the next visit", again.Token, "")
}

func TestATabKeepsItsOwnToken(t *testing.T) {
	r := New(player.New([]player.Port{new(relay)}), storage{tabTokenPrefix + "abc": "own", memberTokenList: "abc other"}, "abc")
	r.BorrowToken()
	expect(t, "the token", r.Token, "own")
}

func TestOnlyTheCreatorSwitchesQuestionsOnAndOnlyOnce(t *testing.T) {
	for created, want := range map[bool]int{true: 1, false: 0} {
		r, port := joined(anna, storage{})
		r.JustCreated = created
		for range 2 {
			r.membership = Admitted // as after a lost connection
			r.Receive(class())
		}
		expect(t, "requests", len(port.sent), want)
	}
}

func TestNamesLoseInvisibleCharacters(t *testing.T) {
	for _, c := range "\x1f\u007f\u009f\u00ad\u200b\u200e\u200f\u2028\u202e\u2060\u206f\ufeff\ufff9\ufffd" {
		r, _ := joined(anna, storage{})
		state := class()
		state.Members[1].Name = "B" + string(c) + "en"
		r.Receive(state)
		expect(t, "the name", r.NodeWithMemberName(2)+", "+r.NodeWithMemberName(4), "N2 Ben, N4")
	}
	expect(t, "visible characters", CheckName("~¡字\u2070😀"), "")
}

func TestALostConnectionAllowsNothing(t *testing.T) {
	r, port := joined(cleo, storage{})
	r.Receive(frame.Questions{Mode: frame.AsksWithoutWaiting, List: []frame.Question{{Number: 1, Kind: frame.QuestionWhoLeads, Open: true}}})
	r.membership = Joining
	r.Receive(frame.ConnStatus{State: frame.Lost, RetryMillis: 1000})
	r.AnswerQuestion(1)
	r.RequestRunLink(1, nil)
	lost := texts.Count("room.lost", 1)
	expect(t, "the state", []any{len(port.sent), r.membership == Joining, r.player.Announcement, r.WhyCannotPlay(), r.WhyCannotAct()}, []any{0, true, lost, lost, lost})
}

func TestTheCursorSettlesALittleBehindTheRelay(t *testing.T) {
	const report = 50 * consensus.Millisecond
	for _, pace := range []consensus.Duration{consensus.Second / 100, consensus.Second, 100 * consensus.Second} {
		r, _ := joined(cleo, storage{})
		open(t, r)
		r.Status.Pace = uint64(pace)
		perReport := pace / (consensus.Second / report)
		for range 100 {
			r.Receive(frame.Head{Time: r.End() + perReport, EventCount: 2})
			r.Tick(report)
		}
		if lag := r.End() - r.player.T(); lag < perReport || lag > 3*perReport {
			t.Errorf("at the pace %v the cursor is %v behind", pace, lag)
		}
		for range 100 {
			r.Tick(report)
		}
		expect(t, "without reports it arrives and rests", []any{r.player.T(), r.IsAnimating()}, []any{r.End(), false})
	}
}

func TestTheCursorMovesEvenlyBetweenRareReports(t *testing.T) {
	const tick, pace = 20 * consensus.Millisecond, 10 * consensus.Millisecond
	r, _ := joined(cleo, storage{})
	open(t, r)
	r.Status.Pace = uint64(pace)
	start := r.End()
	for second := range consensus.Time(5) {
		at := start + second*pace
		r.Receive(frame.Head{Time: at, EventCount: 2, Pace: uint64(pace), QuietUntil: at + pace - 1})
		for range 50 {
			before, animates := r.player.T(), r.IsAnimating()
			r.Tick(tick)
			if moved := r.player.T() - before; !animates || second > 0 && (moved < pace/52 || moved > pace/48) {
				t.Fatalf("at %v the cursor moves by %v; animating: %t", before, moved, animates)
			}
		}
	}
	for range 100 {
		r.Tick(tick)
	}
	expect(t, "it stops before the next event", []any{r.player.T(), r.IsAnimating()}, []any{start + 5*pace - 1, false})
	paused := r.player.T() - pace/2
	r.Receive(frame.Head{Time: paused, EventCount: 2})
	expect(t, "a pause is reported late", []any{r.player.T(), r.player.End()}, []any{paused, paused})
}

func TestAGuestPausesOnlyForThemselves(t *testing.T) {
	r, port := joined(cleo, storage{})
	open(t, r)
	r.Toggle()
	r.SetSpeed(playback.SpeedMax)
	r.Receive(frame.Head{Time: 40, EventCount: 2})
	r.Tick(consensus.Second)
	expect(t, "the state", []any{r.player.T(), r.IsLive(), r.player.IsPlaying(), r.player.Speed, r.player.Announcement, len(port.sent)},
		[]any{consensus.Time(30), false, false, playback.Speed(playback.SpeedMax), texts.Get("room.looks-back"), 0})
	r.Status.Rights = frame.MayWatch
	expect(t, "why they cannot try something in a copy", r.WhyCannotAct(), "")
}

func TestAnEarlierEventOfTheLatestMomentIsThePast(t *testing.T) {
	r, _ := joined(cleo, storage{})
	open(t, r)
	_ = r.Side().Run.AddEvents(2, []trace.Event{{T: 30, Kind: trace.Crash, Node: 2}, {T: 30, Kind: trace.Crash, Node: 3}}, 0, nil)
	r.Receive(frame.Head{Time: 30, EventCount: 4})
	for event, live := range []bool{false, false, false, true} {
		r.JumpToEvent(0, event)
		expect(t, fmt.Sprint("live at event ", event), r.IsLive(), live)
	}
}

func TestOnlyARunThatHasArrivedIsShown(t *testing.T) {
	r, port := joined(anna, storage{})
	r.player.AwaitRun()
	r.Receive(frame.Head{Time: 30})
	r.Tick(consensus.Second)
	r.Toggle()
	expect(t, "before the run", []any{r.player.Phase(), r.player.T(), r.IsAnimating(), len(port.sent)}, []any{player.Opening, consensus.Time(0), false, 0})
	r.LastActionText, r.showsPast, r.player.FollowsCursor = "about the run before", true, false
	open(t, r)
	expect(t, "with the run", []any{r.player.Phase(), r.LastActionText, r.IsLive(), r.player.FollowsCursor}, []any{player.Running, "", true, true})
	r.player.LoseWorker()
	r.Receive(frame.Head{Time: 40, EventCount: 2})
	expect(t, "without the worker", r.player.Phase(), player.Lost)
}

func TestCountdown(t *testing.T) {
	r, _ := joined(cleo, storage{})
	open(t, r)
	r.Receive(frame.Questions{MillisLeft: 2500})
	for _, want := range []string{"3 true", "2 true", "2 true", "2 true", "1 true", "1 true", "1 false"} {
		r.Tick(360 * consensus.Millisecond)
		expect(t, "seconds, moving", fmt.Sprint(r.SecondsLeft(), r.IsAnimating()), want)
	}
	r.Receive(frame.Questions{})
	r.Tick(consensus.Second)
	expect(t, "seconds without a question", r.SecondsLeft(), 0)
}

func TestAQuestionForANodeWaitsUntilTheLessonsAnswerIsRead(t *testing.T) {
	r, _ := joined(ben, storage{})
	open(t, r)
	r.Questions = frame.Questions{Mode: frame.AsksAndAppliesAnswers, List: []frame.Question{
		{Number: 1, Kind: frame.QuestionFromLesson},
		{Number: 2, Kind: frame.QuestionWillAccept, Node: r.MyNode(), Open: true},
	}}
	for wait, want := range map[frame.LessonWait]uint32{frame.WaitsForPage: 1, frame.WaitsForReaders: 1, frame.NoLessonWait: 2} {
		r.Questions.LessonWait = wait
		expect(t, "the question", r.ShownQuestion().Number, want)
	}
}
