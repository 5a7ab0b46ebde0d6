package room

import (
	"reflect"
	"slices"
	"testing"

	"parley/consensus"
	"parley/live/frame"
)

const lessonScript = "nodes 5\nclients 1\nseed 1\nlatency 10ms jitter 10ms patience 150ms\nat 400ms request c1: set x 1\nat 600ms crash n3\nat 1.3s restart n3\n"

// At each moment at which the run can come to a question of the lesson, before or after one for a node, the World waits
// there when no page asks it.
func TestNobodyAsksTheQuestionOfTheLesson(t *testing.T) {
	for due := 180 * consensus.Millisecond; due <= 200*consensus.Millisecond; due += 2 * consensus.Millisecond {
		l, tabs := class(t, classScript, 75)
		ada := tabs[0]
		ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
		ada.ask(frame.Load{Script: lessonScript, Lesson: "leader-crash"})
		ada.conduct(frame.AskForNodes, 0, lessonRun)
		ada.conduct(frame.ExpectStep, 0, uint64(due))
		ada.conduct(frame.Play, 0, 0)
		l.until(5 * Minute)
		if at := l.room.world.Now(); at != due || tabs[1].asked.LessonWait != frame.WaitsForOwner {
			t.Errorf("with a question at %v, the World stands at %v, and the room says %+v", due, at, tabs[1].asked)
		}

		ada.conduct(frame.ExpectStep, 0, 0)
		l.until(Minute)
		if l.room.world.Now() == due {
			t.Errorf("the World stays at %v after the page has given up the question", due)
		}
	}
}

// A tab that closes during a lesson changes nothing in the run, and gets its node back when it returns. A tab that
// answers wrongly loses its node, and the lesson goes on too.
func TestALessonSurvivesItsTabs(t *testing.T) {
	l, tabs := class(t, classScript, 76)
	ada, ben, cleo := tabs[0], tabs[1], tabs[2]
	ada.ask(frame.Load{Script: lessonScript, Lesson: "leader-crash"})
	ada.conduct(frame.SetPace, 0, uint64(100*consensus.Millisecond))
	ada.conduct(frame.Play, 0, 0)
	l.until(2 * Second)
	ben.shut()
	l.until(2 * Second)
	if ada.room.Seats[1].State != frame.SeatAway {
		t.Errorf("the seat of a closed tab is %+v", ada.room.Seats[1])
	}
	ben.connect()
	l.until(2 * Second)
	if ada.room.Seats[1].State != frame.SeatInTab || ben.engines[2] == nil {
		t.Errorf("the tab is back, and its seat is %+v", ada.room.Seats[1])
	}
	works := ben.works
	cleo.lie = func(fx *consensus.Effects) { fx.SetTimer(7, consensus.Second) }
	l.until(15 * Second)
	if cleo.open || ada.room.Seats[2].State != frame.SeatRelay {
		t.Errorf("the seat of a tab that lies is %+v", ada.room.Seats[2])
	}
	if ben.works < works+10 {
		t.Errorf("the tab that is back has done %d pieces of work", ben.works-works)
	}
	l.rest(ada)
	l.asWritten()
}

// asWritten checks that the run is that of its script, whatever the members have done.
func (l *lab) asWritten() {
	l.t.Helper()
	l.same()
	if w := l.alone(l.room.script.String(), l.room.world.Now()); w.Digest() != l.room.world.Digest() {
		l.t.Fatalf("the lesson has taken another course: %+v", l.room.actions)
	}
}

// After a restart of the relay, the question that is open is there again, with its answers and the time that is left.
func TestAQuestionSurvivesARestart(t *testing.T) {
	l, tabs := class(t, classScript, 77)
	ada, ben := tabs[0], tabs[1]
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.ask(frame.Load{Script: lessonScript, Lesson: "leader-crash"})
	due := 100 * consensus.Millisecond
	ada.conduct(frame.ExpectStep, 0, uint64(due))
	ada.conduct(frame.Play, 0, 0)
	l.waits(ada)
	ada.ask(frame.Conduct{Verb: frame.AskQuestion, Value: 3})
	l.until(10 * Second)
	back := func() {
		t.Helper()
		before := ben.asked
		l.kill()
		l.until(Minute) // nobody can answer meanwhile
		for _, x := range tabs {
			x.connect()
			l.until(200 * Millisecond)
		}
		if after := ben.asked; !reflect.DeepEqual(after.List, before.List) || after.MillisLeft > before.MillisLeft || after.MillisLeft+2000 < before.MillisLeft || l.room.world.Now() != due {
			t.Fatalf("at %v, the room asks %+v, and asked %+v", l.room.world.Now(), after, before)
		}
	}
	back()
	ben.ask(frame.Choose{QuestionNumber: ben.openQuestion(frame.QuestionFromLesson, 0).Number, Choice: 2})
	l.until(100 * Millisecond)
	back()
	l.until(11 * Second)
	if l.room.world.Now() <= due || ada.asked.List[0].Open || len(ada.asked.List[0].Given) != 1 {
		t.Errorf("at %v, the room asks %+v", l.room.world.Now(), ada.asked)
	}
	ada.conduct(frame.SetQuestionMode, 0, 0)
	l.rest(ada)
	l.asWritten()
}

// When the whole class has missed a question, the next one still stays open for a while, and the next run waits for
// everybody again.
func TestAClassThatMissedAQuestion(t *testing.T) {
	l, tabs := class(t, classScript, 78)
	ada, ben := tabs[0], tabs[1]
	ada.conduct(frame.Release, 1, 0) // who leads the class has the wall, and no node
	for run := range 2 {
		ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
		ada.ask(frame.Load{Script: lessonScript, Lesson: "leader-crash"})
		ada.conduct(frame.ExpectStep, 0, uint64(100*consensus.Millisecond))
		ada.conduct(frame.Play, 0, 0)
		l.waits(ada)
		ada.ask(frame.Conduct{Verb: frame.AskQuestion, Value: 3})
		l.until(15 * Second)
		if l.room.world.Now() != 100*consensus.Millisecond {
			t.Fatalf("in run %d, the World did not wait for the class: it is at %v", run+1, l.room.world.Now())
		}
		l.until(10 * Second) // nobody answers
		ada.conduct(frame.ExpectStep, 0, uint64(l.room.world.Now()+20*consensus.Millisecond))
		l.waits(ada)
		ada.ask(frame.Conduct{Verb: frame.AskQuestion, Value: 4})
		l.until(Second)
		tabs[2].ask(frame.Choose{QuestionNumber: tabs[2].openQuestion(frame.QuestionFromLesson, 0).Number, Choice: 1})
		l.until(2 * Second)
		if !slices.ContainsFunc(ben.asked.List, func(q frame.Question) bool { return q.Open && q.Index == 4 }) {
			t.Fatalf("in run %d, the second question was closed before everybody could answer: %+v", run+1, ben.asked)
		}
		l.until(Minute)
	}
}

// Everybody who is there has missed a question. The next one stays open although one of them answers at once, and
// although somebody who has left was never excused.
func TestTheFirstAnswerClosesNoQuestionForAClass(t *testing.T) {
	l, tabs := class(t, "nodes 1\n", 78)
	ada, fast, slow, gone := tabs[0], l.guest("Fast"), l.guest("Slow"), l.guest("Gone")
	gone.lose()
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.ask(frame.Load{Script: "nodes 1\n", Lesson: "leader-crash"})
	ada.conduct(frame.Play, 0, 0)
	l.until(Minute)
	ada.ask(frame.Conduct{Verb: frame.AskQuestion, Value: 1})
	l.until(Minute)
	ada.ask(frame.Conduct{Verb: frame.AskQuestion, Value: 2})
	l.until(Second)
	fast.ask(frame.Choose{QuestionNumber: fast.openQuestion(frame.QuestionFromLesson, 0).Number, Choice: 1})
	l.until(3 * Second)
	if !slices.ContainsFunc(slow.asked.List, func(q frame.Question) bool { return q.Open && q.Index == 2 }) {
		t.Errorf("the question is closed: %+v", slow.asked)
	}
}

// A tab gets the start of its node so late that the relay's engine has already changed the disk. It still catches up.
func TestALateStart(t *testing.T) {
	l, tabs := class(t, classScript, 79)
	ada := tabs[0]
	ada.conduct(frame.Play, 0, 0)
	l.until(3 * Second)
	l.lag = 600 * Millisecond
	for range 5 {
		ada.act("crash n2")
		l.until(2 * Second)
		ada.act("restart n2")
		l.until(10 * Second)
	}
	l.lag = 0
	l.until(10 * Second)
	if ada.room.Seats[1].State != frame.SeatInTab {
		t.Errorf("the seat is %+v", ada.room.Seats[1])
	}
	l.rest(ada)
	l.same()
}

// Gil answers at once. How long the World waits depends on Fay.
func TestTheWaitForAnswersEnds(t *testing.T) {
	const whole = frame.AnswerMillisMax * Millisecond
	pauseFor30Seconds := func(l *lab, ada, _ *tab) {
		ada.conduct(frame.Pause, 0, 0)
		l.pump()
		l.until(30 * Second)
		ada.conduct(frame.Play, 0, 0)
	}
	for name, c := range map[string]struct {
		before, then func(l *lab, ada, fay *tab) // before the question is asked, and a second after it
		waits        RealTime                    // from the question on
		excused      bool
	}{
		"she is silent": {waits: whole, excused: true},
		"she skips":     {then: func(_ *lab, _, fay *tab) { fay.ask(frame.Choose{}) }, waits: Second, excused: true},
		"she leaves":    {then: func(_ *lab, _, fay *tab) { fay.lose() }, waits: Second + reconnectGrace},
		"she has left":  {before: func(l *lab, _, fay *tab) { fay.lose(); l.until(Minute) }, waits: Second},
		"she is an owner": {waits: Second, before: func(_ *lab, ada, fay *tab) {
			ada.ask(frame.Conduct{Verb: frame.MakeOwner, Member: fay.joined.Member})
		}},
		"the owner plays":         {then: func(l *lab, ada, _ *tab) { l.until(Second); ada.conduct(frame.Play, 0, 0) }, waits: 2 * Second, excused: true},
		"the owner plays at once": {then: func(_ *lab, ada, _ *tab) { ada.conduct(frame.Play, 0, 0) }, waits: whole, excused: true},
		"the owner pauses":        {waits: whole + 30*Second, excused: true, then: pauseFor30Seconds},
		"she leaves during a pause": {waits: whole + 30*Second, then: func(l *lab, ada, fay *tab) {
			ada.conduct(frame.Pause, 0, 0)
			l.pump()
			fay.lose()
			l.until(30 * Second)
			l.room.Tick(l.now)
			if l.room.questions.deadline == 0 {
				t.Error("the question has closed during the pause")
			}
			ada.conduct(frame.Play, 0, 0)
		}},
		"she leaves before a pause": {waits: 31 * Second, then: func(l *lab, ada, fay *tab) {
			fay.lose()
			pauseFor30Seconds(l, ada, fay)
		}},
		"the owner plays while she is away": {waits: 2 * Second, then: func(l *lab, ada, fay *tab) {
			fay.lose()
			l.until(Second)
			ada.conduct(frame.Play, 0, 0)
		}},
	} {
		l, ada, fay, gil := lessonRoom(t)
		l.hibernates = true
		if c.before != nil {
			c.before(l, ada, fay)
		}
		asked := l.now
		gil.ask(frame.Choose{QuestionNumber: l.pose(ada, 1), Choice: 1})
		if c.then != nil {
			c.then(l, ada, fay)
		}
		for l.pump(); l.room.questions.deadline != 0 && l.now < asked+Minute; {
			l.until(Second / 2)
		}
		if m := l.room.memberByNumber(fay.joined.Member); l.now-asked != c.waits || m.isExcused != c.excused {
			t.Errorf("%s: the World has waited for %d ms; she is excused: %t", name, (l.now-asked)/Millisecond, m.isExcused)
		}
	}
}

// The time for answers stands still while the room is empty, and not when only one member is away.
func TestTheTimeForAnswersPassesWhileSomebodyIsThere(t *testing.T) {
	l, ada, fay, gil := lessonRoom(t)
	l.pose(ada, 1)
	gil.lose()
	l.until(3 * Second)
	gil.connect()
	l.pump()
	if gil.asked.MillisLeft != frame.AnswerMillisMax-4000 {
		t.Errorf("after 4 s, %d ms are left", gil.asked.MillisLeft)
	}
	for _, x := range []*tab{ada, fay, gil} {
		x.lose()
	}
	l.until(Minute)
	fay.connect()
	l.pump()
	if fay.asked.MillisLeft != frame.AnswerMillisMax-4000 {
		t.Errorf("after the break, %d ms are left", fay.asked.MillisLeft)
	}
}

// The World stops for the next step of a lesson while the page expects it, however the room asks questions.
func TestWhenTheWorldStopsForALesson(t *testing.T) {
	const due = 900 * consensus.Millisecond
	for name, c := range map[string]struct {
		then  frame.Conduct
		stops bool
	}{
		"it is expected":                 {frame.Conduct{Verb: frame.Play}, true},
		"an earlier question is asked":   {frame.Conduct{Verb: frame.AskQuestion, Value: 1}, true},
		"it is no longer expected":       {frame.Conduct{Verb: frame.ExpectStep}, false},
		"the room asks without stopping": {frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksWithoutWaiting)}, true},
	} {
		l, ada, fay, gil := lessonRoom(t)
		ada.conduct(frame.ExpectStep, 0, uint64(due))
		ada.ask(c.then)
		ada.conduct(frame.SetPace, 0, uint64(consensus.Second))
		l.until(Second / 2)
		for _, x := range []*tab{fay, gil} {
			x.ask(frame.Choose{QuestionNumber: 1, Choice: 1})
		}
		l.until(3 * Second)
		if (ada.head.Time == due) != c.stops {
			t.Errorf("%s: the World is at %v", name, ada.head.Time)
		}
	}
}

// The World waits for a tab as long as Limits.EffectsTimeout while the room has credit. When slow answers have used that up, it
// waits only briefly.
func TestSlowTabsUseUpTheCredit(t *testing.T) {
	for _, lag := range []RealTime{200 * Millisecond, Second} { // in time, and too late
		l, tabs := class(t, "nodes 5\n", 80)
		patience := func() RealTime { return l.room.tabDeadline(&task{neededAt: l.now}) - l.now }
		if got := patience(); got != l.c.Limits.EffectsTimeout {
			t.Errorf("at first the World waits for %d ms", got/Millisecond)
		}
		for _, x := range tabs {
			x.lag = lag
		}
		tabs[0].conduct(frame.SetPace, 0, uint64(consensus.Second))
		tabs[0].conduct(frame.Play, 0, 0)
		l.until(20 * Second)
		if patience() >= l.c.Limits.EffectsTimeout {
			t.Errorf("after answers that take %d ms, the World still waits for %d ms", lag/Millisecond, patience()/Millisecond)
		}
	}
}

// A guest never answers for their node, and connects again and again. That costs the class the room's credit, and no more.
func TestReconnectingRenewsNoWait(t *testing.T) {
	for _, breaksFirst := range []bool{false, true} {
		l, tabs := class(t, classScript, 1)
		tabs[0].conduct(frame.SetPace, 0, uint64(consensus.Second))
		tabs[0].conduct(frame.Play, 0, 0)
		l.until(2 * Second)
		guest, before := tabs[4], l.room.world.Now()
		guest.mute, guest.noPings = true, true
		for end := l.now + 30*Second; l.now < end; guest.connect() {
			l.until(220 * Millisecond)
			if breaksFirst {
				guest.lose()
			}
		}
		if passed := l.room.world.Now() - before; passed < 20*consensus.Second {
			t.Errorf("in 30 s the World has advanced by %v; the connection breaks first: %t", passed, breaksFirst)
		}
	}
}

// The World does no more than its relay allows, and members get replies meanwhile.
func TestThrottle(t *testing.T) {
	l, tabs := class(t, "nodes 5\nclients 8\npace 10000/s\n", 1)
	const perEffort = Millisecond
	var allowedUntil RealTime
	l.room.config.Throttle = func(now RealTime, effort int) RealTime {
		allowedUntil = max(allowedUntil, now) + RealTime(effort)*perEffort
		return allowedUntil
	}
	tabs[0].conduct(frame.SetPace, 0, uint64(consensus.Second))
	tabs[0].conduct(frame.Play, 0, 0)
	l.until(10 * Second)
	tabs[1].ask(frame.Conduct{Verb: frame.Rename, Text: "Bea"})
	l.pump()
	if patience := l.room.tabDeadline(&task{neededAt: l.now}) - l.now; patience != l.c.Limits.EffectsTimeout {
		t.Errorf("the tabs were quick, but the World now waits only %d ms for them", patience/Millisecond)
	}
	if events := l.room.world.EventCount(); events < 3000 || events > 10_000+SliceEffort || tabs[1].room.Members[1].Name != "Bea" {
		t.Errorf("the run has %d events, and the members are %+v", events, tabs[1].room.Members)
	}
}

// The page on a projector never answers. An excused class does not wait for it.
func TestNobodyWaitsForAProjector(t *testing.T) {
	l, ada, fay, gil := lessonRoom(t)
	gil.ask(frame.Choose{Choice: frame.SkipQuestions})
	l.pose(ada, 1)
	l.until(Minute)
	fay.ask(frame.Choose{QuestionNumber: l.pose(ada, 2), Choice: 1})
	l.until(Second)
	if l.room.questions.deadline != 0 {
		t.Error("the World still waits")
	}
}

// Fay never answers. She has missed the question only if she had its whole countdown.
func TestWhoMissesAQuestion(t *testing.T) {
	type change func(l *lab, ada, fay, gil *tab)
	for name, c := range map[string]struct {
		before, then change
		missed       bool
	}{
		"she is silent":       {missed: true},
		"the owner continues": {then: func(l *lab, ada, _, _ *tab) { l.until(Second); ada.conduct(frame.Play, 0, 0) }},
		"she lacks the text":  {before: func(_ *lab, _, fay, _ *tab) { fay.conduct(frame.SetLacksLesson, 0, 1) }},
		"she is away briefly": {then: func(l *lab, _, fay, _ *tab) { fay.lose(); l.until(3 * Second); fay.connect() }},
		"she comes late": {
			before: func(_ *lab, _, fay, _ *tab) { fay.lose() },
			then:   func(_ *lab, _, fay, _ *tab) { fay.connect() },
		},
		"she is late after a restart": {then: func(l *lab, ada, fay, _ *tab) {
			l.until(2 * Second)
			l.kill()
			ada.connect()
			l.until(4*Second + Second/2)
			fay.connect()
		}},
		"she lets the shorter countdown run out too": {missed: true, before: func(l *lab, ada, _, gil *tab) {
			gil.ask(frame.Choose{QuestionNumber: l.pose(ada, 1), Choice: 1})
			l.until(Minute)
		}},
	} {
		l, ada, fay, gil := lessonRoom(t)
		l.hibernates = true
		if c.before != nil {
			c.before(l, ada, fay, gil)
		}
		gil.ask(frame.Choose{QuestionNumber: l.pose(ada, 2), Choice: 1})
		if c.then != nil {
			c.then(l, ada, fay, gil)
		}
		l.until(Minute)
		var want []uint32
		if c.missed {
			want = []uint32{fay.joined.Member}
		}
		if q := ada.asked.List[0]; q.Open || q.Index != 2 || !slices.Equal(q.Missed, want) {
			t.Errorf("%s: the question is %+v, want it missed by %v", name, q, want)
		}
	}
}
