package room

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/internal/limit"
	"parley/live/frame"
)

// A guest who closes the tab and comes back again and again does not fill the recording with crashes and restarts.
func TestComingAndGoingIsLimited(t *testing.T) {
	l, tabs := class(t, classScript, 90)
	ada, mallory := tabs[0], tabs[2]
	ada.conduct(frame.Play, 0, 0)
	for range 100 {
		l.until(Second / 20)
		mallory.shut()
		l.until(Second / 20)
		mallory.connect()
	}
	if n := len(l.room.actions); n < 2 || n > 2*(crashRate.Burst+1) {
		t.Errorf("a guest has caused %d actions", n)
	}
	l.rest(ada)
	l.settle()
	l.same()
}

// A stranger answers as a newcomer again and again. Only the answers of those who are still members count.
func TestReplacedMembersLeaveNoAnswers(t *testing.T) {
	l, tabs := class(t, classScript, 93)
	ada := tabs[0]
	l.room.config.Limits.Members = len(tabs) + 1
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.ask(frame.Load{Script: lessonScript, Lesson: "leader-crash"})
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	ada.conduct(frame.AskQuestion, 0, 1)
	for range 5 {
		mallory := l.enter("Mallory", "", "")
		mallory.ask(frame.Choose{QuestionNumber: mallory.openQuestion(frame.QuestionFromLesson, 0).Number, Choice: 1})
		l.pump()
		mallory.shut()
	}
	l.until(Second)
	if given := ada.openQuestion(frame.QuestionFromLesson, 0).Given; len(given) != 1 {
		t.Errorf("the question has the answers %v", given)
	}
}

// An idle World skips to the end of a pause. So one long pause of a guest would end the run.
func TestGuestsCannotPauseForLong(t *testing.T) {
	l, tabs := class(t, "engine synod\nnodes 5\nclients 2\n", 94)
	owner, guest := tabs[0], tabs[1]
	owner.conduct(frame.Play, 0, 0)
	l.until(5 * Second)
	guest.act("pause c1 3599s")
	guest.act("pause c2 10s")
	l.until(20 * Second)
	if actions := l.room.world.Actions(); l.room.state == frame.Over || len(actions) != 1 {
		t.Errorf("the run has the state %v after %v", l.room.state, actions)
	}
}

// A long frame that is full of lists is refused before it is decoded. The longest honest Hello is short enough.
func TestLongListsAreNotDecoded(t *testing.T) {
	token, name := strings.Repeat("t", frame.TokenMax), strings.Repeat("n", frame.NameMax)
	longest := &frame.Hello{
		Room: token, Token: token, Name: name,
		Algorithms: slices.Repeat([]frame.Algorithm{{Name: "a-long-name", Epoch: 1000, WorldEpoch: 1000}}, frame.AlgorithmsMax),
		LastPlaces: slices.Repeat([]frame.Place{{Node: 1, Boot: 1 << 31, Seq: 1 << 31}}, NodesMax),
	}
	if size := len(frame.Append(nil, 0, longest)); size > shortFrameBytesMax {
		t.Errorf("a Hello can have %d bytes", size)
	}
	l, flood := newLab(t, "nodes 3\n", 1), frame.Append(nil, 0, &frame.Hello{LastPlaces: make([]frame.Place, 10_000)})
	allocations := testing.AllocsPerRun(1, func() {
		l.room.Connect(l.now, 99, 0)
		l.room.Receive(l.now, 99, flood)
	})
	if outs := l.room.TakeOuts(); allocations > 20 || len(outs) == 0 || outs[0].Close != frame.CloseMalformed {
		t.Errorf("after %.0f allocations the room answers %+v", allocations, outs)
	}
}

// While a question is open, members see who has answered, and no answers but their own.
func TestAnswersAreSecretUntilTheEnd(t *testing.T) {
	l, tabs := class(t, classScript, 92)
	ada, ben, cleo := tabs[0], tabs[1], tabs[2]
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.ask(frame.Load{Script: lessonScript, Lesson: "leader-crash"})
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	ada.conduct(frame.AskQuestion, 0, 1)
	l.until(Second)
	answer := func(x *tab, c frame.Choice) {
		x.ask(frame.Choose{QuestionNumber: x.openQuestion(frame.QuestionFromLesson, 0).Number, Choice: c})
		l.until(Second)
	}
	sees := func(x *tab, want ...frame.Choice) {
		t.Helper()
		var got []frame.Choice
		for _, g := range x.asked.List[0].Given {
			got = append(got, g.Choice)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s sees the answers %v, want %v", x.name, got, want)
		}
	}
	answer(ben, 2)
	answer(cleo, 3)
	late := l.newTab("Late", "")
	late.connect()
	l.until(Second)
	sees(ada, frame.Hidden, frame.Hidden)
	sees(ben, 2, frame.Hidden)
	sees(cleo, frame.Hidden, 3)
	sees(late, frame.Hidden, frame.Hidden)
	l.refuses(late, frame.Choose{QuestionNumber: late.openQuestion(frame.QuestionFromLesson, 0).Number, Choice: frame.Hidden}, "this is not a valid answer to the question")
	l.kill()
	for _, x := range []*tab{ada, ben, cleo, late} {
		x.connect()
		l.until(100 * Millisecond)
	}
	sees(ben, 2, frame.Hidden)
	ada.conduct(frame.Play, 0, 0) // ends the question
	l.until(Second)
	for _, x := range []*tab{ada, ben, cleo, late} {
		sees(x, 2, 3)
	}
	for _, x := range []*tab{ben, late} { // who has answered, and who has not
		l.refuses(x, frame.Choose{QuestionNumber: x.asked.List[0].Number, Choice: 1}, "this question is closed: the run has moved on")
	}
	l.until(Second)
	sees(ada, 2, 3)
}

func TestTheReplyToAnAnswerHidesTheOthers(t *testing.T) {
	l, ada, fay, _ := lessonRoom(t) // the third member does not answer, so the question stays open
	number := l.pose(ada, 1)
	ada.ask(frame.Choose{QuestionNumber: number, Choice: 2})
	fay.ask(frame.Choose{QuestionNumber: number, Choice: 2})
	l.pump()

	hal := l.guest("Hal")
	l.room.questions.lastSentAt = l.now // delays the next broadcast, which would replace the reply
	hal.ask(frame.Choose{QuestionNumber: number, Choice: 1})
	l.pump()

	answers := hal.asked.List[0].Given
	if len(answers) != 3 {
		t.Fatalf("the reply has the answers %+v", answers)
	}
	for _, given := range answers {
		if isOwn := given.Member == hal.joined.Member; isOwn == (given.Choice == frame.Hidden) {
			t.Errorf("member %d sees %+v", hal.joined.Member, given)
		}
	}
}

// A latecomer gets the history of a long run in pieces, however many small frames it has. So no queue overflows.
func TestLateComersGetPieces(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 93)
	ada := tabs[0]
	ada.conduct(frame.Play, 0, 0)
	for len(l.room.actions) < 1000 {
		ada.act("latency 20ms")
		l.until(Second / 5)
	}
	late := l.newTab("Late", "")
	late.connect()
	l.room.Receive(l.now, late.peer, late.send[0].frame)
	late.send = nil
	for pieces := 0; ; pieces++ {
		l.room.TakeUnsavedRecord()
		frames, more := 0, false
		for _, o := range l.room.TakeOuts() {
			if o.Peer == late.peer {
				frames++
				more = more || o.ReportDrained
			}
			l.carry(o)
		}
		if frames > 500 {
			t.Fatalf("%d frames come at once", frames)
		}
		if !more {
			if pieces < 3 || len(late.dids) != len(l.room.actions) {
				t.Errorf("after %d pieces, %d of %d actions have come", pieces, len(late.dids), len(l.room.actions))
			}
			return
		}
		late.drained = false
		l.room.Drained(l.now, late.peer)
	}
}

// crowdedRoom returns a room with many guests, and a World that has run ahead of what they have got.
func crowdedRoom(t *testing.T, guests, events int) (*lab, []*tab) {
	l := newLab(t, "nodes 9\nclients 9\npace 1000/s\n", 94)
	var tabs []*tab
	for i := range guests {
		tabs = append(tabs, l.guest(fmt.Sprint("Guest ", i)))
	}
	l.until(Second)
	l.runWorldTo(events)
	return l, tabs
}

func (l *lab) runWorldTo(events int) {
	for r := l.room; r.log.Len() < events; r.completeWorkAtRelay() {
		r.currentWork, _ = r.world.NextWork(10 * consensus.Second)
	}
}

// expectSlices ticks while that is due. Each call has to send little, and each tab has to get a piece of the trace.
func (l *lab) expectSlices(tabs []*tab) {
	served := map[Peer]bool{}
	for at, due := l.now, true; due && at <= l.now; at, due = l.room.NextTickTime() {
		l.room.Tick(l.now)
		l.room.TakeUnsavedRecord()
		size := 0
		for _, o := range l.room.TakeOuts() {
			size += len(o.Frame)
			served[o.Peer] = served[o.Peer] || o.ReportDrained
		}
		if size > 3<<20 {
			l.t.Fatalf("one call sends %d MiB", size>>20)
		}
	}
	for i, x := range tabs {
		if !served[x.peer] {
			l.t.Errorf("tab %d has got no events", i)
		}
	}
}

// Each tab may lack another part of the trace. Then a flush takes several calls, and leaves nobody out.
func TestAFlushWorksInSlices(t *testing.T) {
	l, tabs := crowdedRoom(t, 60, 3*chunkEventsMax)
	l.room.flushAtOnce = true
	l.expectSlices(tabs)
}

// Second tabs wait until the first ones turn out to be silent. That can happen to all of them at the same moment.
func TestSecondTabsGetTheirTraceInSlices(t *testing.T) {
	l, tabs := crowdedRoom(t, 30, 3*chunkEventsMax)
	var seconds []*tab
	for _, first := range tabs {
		first.mute = true
		second := l.newTab("Again", first.token)
		second.connect()
		seconds = append(seconds, second)
	}
	l.pump()
	l.now += l.room.config.Limits.ProbeTimeout
	l.expectSlices(seconds)
}

// The World goes on between the slices of a flush, and then stands still. The tabs of the first slice get that, too.
func TestASlicedFlushLeavesNobodyBehind(t *testing.T) {
	l, _ := crowdedRoom(t, 12, 2000)
	r := l.room
	r.flushAtOnce = true
	r.Tick(l.now)
	l.runWorldTo(2100)
	r.Tick(l.now)
	l.until(Second)
	for _, c := range r.conns {
		if c.eventsSent != r.log.Len() {
			t.Fatalf("a tab has %d of %d events", c.eventsSent, r.log.Len())
		}
	}
}

// The limits for connections and frames allow exactly as much as they say.
func TestExactLimits(t *testing.T) {
	l := newLab(t, classScript, 95)
	l.room.config.Limits.Members = 2
	var tabs []*tab
	for i, open := range []bool{true, true, false} {
		x := l.newTab("Eve", "")
		x.from = limit.ClientOf("192.0.2.1")
		x.connect()
		l.pump()
		if x.open != open {
			t.Fatalf("connection %d is closed with %d", i+1, x.code)
		}
		tabs = append(tabs, x)
	}
	for range 4 * l.c.Limits.FramesPerSecond {
		tabs[0].say(frame.ProbeReply{})
	}
	tabs[1].sends(make([]byte, frame.TabSizeMax))
	l.pump()
	if !tabs[0].open || tabs[1].code == closeTooBig {
		t.Errorf("at the limits, connections are closed with %d and %d", tabs[0].code, tabs[1].code)
	}
	tabs[0].say(frame.ProbeReply{})
	l.pump()
	if tabs[0].code != frame.CloseRateLimit {
		t.Errorf("after one frame too many, the connection is closed with %d", tabs[0].code)
	}
}

// Parsing takes time, so a line counts as a request even if it is wrong.
func TestWrongLinesCountAsRequests(t *testing.T) {
	l, _, fay, _ := lessonRoom(t)
	line := frame.ActLine{Text: "partition " + strings.Repeat("n1 | ", 3000) + "n1"}
	fay.ask(line)
	l.pump()
	l.refuses(fay, line, "you have sent too many requests: wait a few seconds")
}

// Guests and owners each have a rate of their own for requests. Each request gets its answer at once, while the others get
// the state of the room only a few times a second.
func TestRequestsAreLimitedForEachMember(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 89)
	l.hibernates = true
	ada := tabs[0]
	l.until(Minute)
	for _, x := range tabs[1:3] {
		for range guestRequestRate.Burst + 1 {
			x.ask(frame.Conduct{Verb: frame.Rename, Text: x.name})
		}
		l.pump()
		if len(x.refused) != 1 {
			t.Errorf("%s is refused %d times", x.name, len(x.refused))
		}
		x.answeredOnce()
	}
	pace := PaceMin
	for range guestRequestRate.Burst + 1 {
		pace++
		ada.conduct(frame.SetPace, 0, pace)
	}
	l.pump()
	if ada.room.Pace != pace || tabs[4].room.Pace == pace {
		t.Errorf("the owner has set the pace %d and sees %d, the others see %d", pace, ada.room.Pace, tabs[4].room.Pace)
	}
	ada.answeredOnce()
	l.until(Second)
	if tabs[4].room.Pace != pace {
		t.Errorf("a second later the others see %d", tabs[4].room.Pace)
	}
}
