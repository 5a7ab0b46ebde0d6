package room

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/live/frame"
)

// openQuestion returns the open question of a kind. Its number is 0 if there is none.
func (x *tab) openQuestion(kind frame.QuestionKind, node consensus.NodeID) (q frame.Question) {
	for _, o := range x.asked.List {
		if o.Open && o.Kind == kind && (kind != frame.QuestionWillAccept || o.Node == node) {
			return o
		}
	}
	return q
}

// answer lets the tabs of nodes answer what their node is asked, and the others say who wins.
func (l *lab) answer(tabs []*tab, c frame.Choice, viewers []*tab, leader frame.Choice) {
	for i, x := range tabs {
		if q := x.openQuestion(frame.QuestionWillAccept, consensus.NodeID(i+1)); q.Number != 0 {
			x.ask(frame.Choose{QuestionNumber: q.Number, Choice: c})
		}
	}
	for _, x := range viewers {
		if q := x.openQuestion(frame.QuestionWhoLeads, 0); q.Number != 0 {
			x.ask(frame.Choose{QuestionNumber: q.Number, Choice: leader})
		}
		if q := x.openQuestion(frame.QuestionWillSurvive, 0); q.Number != 0 {
			x.ask(frame.Choose{QuestionNumber: q.Number, Choice: frame.No})
		}
	}
	l.pump()
}

// waits runs the room until the World waits for answers.
func (l *lab) waits(x *tab) {
	l.t.Helper()
	for range 400 {
		l.until(50 * Millisecond)
		if x.asked.MillisLeft > 0 || x.asked.LessonWait == frame.WaitsForPage {
			return
		}
	}
	l.t.Fatal("the World waits for no answers")
}

// The World waits for the members who run nodes and for those who predict, until all have answered. If the room obeys
// them, a wrong answer reverses that of the node, so nobody wins the first election. The recording has that answer. The
// World does not wait for a projector.
func TestPeopleAnswerForNodes(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 60)
	fay, gil, projector := l.newTab("Fay", ""), l.newTab("Gil", ""), l.newTab("Projector", "")
	fay.connect()
	gil.connect()
	projector.connect()
	l.until(Second)
	projector.ask(frame.Choose{})
	l.refuses(fay, frame.Conduct{Verb: frame.SetQuestionMode, Value: 1}, "only the owner can do that, and that is Ada")
	tabs[0].conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndAppliesAnswers))
	tabs[0].conduct(frame.Play, 0, 0)
	l.waits(fay)
	at := l.room.world.Now()
	l.until(3 * Second)
	if l.room.world.Now() != at || fay.asked.MillisLeft == 0 {
		t.Fatal("the World has not waited")
	}
	toNodes := 0
	for _, q := range fay.asked.List {
		if q.Kind == frame.QuestionWillAccept {
			toNodes++
		}
	}
	if toNodes != 4 || fay.openQuestion(frame.QuestionWhoLeads, 0).Number == 0 {
		t.Fatalf("the questions are %+v", fay.asked.List)
	}
	tabs[0].act("latency 20ms") // does not let the moment pass
	l.until(Second)
	for _, q := range fay.asked.List {
		if !q.Open {
			t.Errorf("an action has ended the question %+v", q)
		}
	}
	who := fay.openQuestion(frame.QuestionWhoLeads, 0).Number
	l.refuses(fay, frame.Choose{QuestionNumber: who, Choice: frame.Yes}, "this is not a valid answer to the question")
	l.refuses(fay, frame.Choose{QuestionNumber: who, Choice: 6}, "this is not a valid answer to the question")
	l.refuses(tabs[1], frame.Choose{QuestionNumber: who, Choice: 1}, "this question is for someone else")
	l.refuses(fay, frame.Choose{QuestionNumber: 99, Choice: 1}, "this question is closed: the run has moved on")

	l.answer(tabs, frame.No, []*tab{fay}, 1)
	l.until(Second)
	if l.room.world.Now() != at {
		t.Fatal("the World has not waited for Gil")
	}
	l.answer(nil, 0, []*tab{gil}, 2)
	l.waits(fay)
	lies := 0
	for i, line := range fay.dids {
		if strings.Contains(line, " lie ") && fay.reasons[i] == frame.RuleOverridden {
			lies++
		}
	}
	if lies != 4 {
		t.Errorf("%d nodes have lied: %q", lies, fay.dids)
	}

	leader := frame.Choice(0)
	for range 20 {
		l.answer(tabs, frame.Yes, []*tab{fay, gil}, 3)
		l.until(Second)
		for _, q := range fay.asked.List {
			if q.Kind == frame.QuestionWhoLeads && q.Right >= 1 && q.Right <= 5 {
				leader = q.Right
			}
		}
	}
	if st, ok := l.room.world.Inspect(consensus.NodeID(max(leader, 1))); leader == 0 || !ok || !l.room.protocol.Roles[st.Role].IsLeader {
		t.Errorf("%d is said to lead", leader)
	}
	tabs[0].conduct(frame.SetQuestionMode, 0, uint64(frame.AsksNever))
	l.rest(tabs[0])
	l.same()
}

// The World waits for AnswerTime at most, and not again for a member who did not answer. An owner can end the wait
// early.
func TestTheWorldWaitsOnceForASilentMember(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 61)
	tabs[0].conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	tabs[0].conduct(frame.Play, 0, 0)
	l.waits(tabs[0])
	began := l.now
	for tabs[0].asked.MillisLeft > 0 && l.now < began+Minute {
		l.until(50 * Millisecond)
	}
	if waited := l.now - began; waited < 19*Second || waited > 21*Second {
		t.Errorf("the World has waited for %v ms", waited/Millisecond)
	}
	for range 30 {
		l.until(Second)
		if tabs[0].asked.MillisLeft > 0 {
			t.Fatal("the World waits for those who sleep")
		}
		if led(l) {
			break
		}
	}
	if !led(l) {
		t.Fatal("nobody was elected")
	}

	ben := tabs[1] // is awake again
	ben.conduct(frame.Release, 2, 0)
	l.until(Second)
	ben.conduct(frame.Claim, 2, 0)
	l.until(Second)
	l.same()
}

func led(l *lab) bool {
	for i := range l.room.log.Len() {
		if e := l.room.log.At(i); e.Kind == trace.Leader && e.Peer != consensus.None {
			return true
		}
	}
	return false
}

// When a leader crashes with a write that is not committed, the room asks whether the next leader has it.
func TestWillTheWriteSurvive(t *testing.T) {
	const script = "nodes 3\nclients 1\nlatency 10ms jitter 0s disk 0s\nat 1ms timeout n1\nat 100ms request c1 via n1: set x 1\n"
	for name, c := range map[string]struct {
		more, lesson, action string
		asking               frame.QuestionMode
		at                   consensus.Time // in milliseconds; N1 gets the write at 110, and commits it at 130
		want                 frame.Choice   // 0: nothing is asked
	}{
		"it is on its way":   {"", "", "crash n1", frame.AsksWithoutWaiting, 112, frame.Yes},
		"it is cut off":      {"at 105ms partition n1 | n2 n3\n", "", "crash n1", frame.AsksWithoutWaiting, 112, frame.No},
		"it is committed":    {"", "", "crash n1", frame.AsksWithoutWaiting, 132, 0},
		"a follower crashes": {"", "", "crash n2", frame.AsksWithoutWaiting, 122, 0},
		"nobody crashes":     {"", "", "pause n1 1s", frame.AsksWithoutWaiting, 112, 0},
		"in a lesson":        {"", "stop", "crash n1", frame.AsksWithoutWaiting, 112, 0},
		"without questions":  {"", "", "crash n1", frame.AsksNever, 112, 0},
	} {
		l, ada := quiet(t, script)
		ada.ask(frame.Load{Script: script + c.more, Lesson: c.lesson})
		ada.conduct(frame.SetQuestionMode, 0, uint64(c.asking))
		ada.conduct(frame.SetSkipIdle, 0, 0)
		ada.conduct(frame.Play, 0, 0)
		for l.room.world.Now() < c.at*consensus.Millisecond {
			l.until(100 * Millisecond)
		}
		ada.act(c.action)
		ada.conduct(frame.SetPace, 0, uint64(consensus.Second))
		l.until(Second)
		var got frame.Question
		if i := slices.IndexFunc(l.room.questions.list, func(q question) bool { return q.Kind == frame.QuestionWillSurvive }); i >= 0 {
			got = ada.asked.List[i]
		}
		if got.Right != c.want || (got.Node == 1 && got.Index == 2 && got.Client == consensus.Client(1) && got.Seq == 1) != (c.want != 0) {
			t.Errorf("%s: the question is %+v, want the right answer %d", name, got, c.want)
		}
		l.rest(ada)
		l.same()
	}
}

// A proposer of Synod is asked about once: who gets the promises. What it proposes then is no new contest.
func TestWhoGetsThePromises(t *testing.T) {
	l, tabs := class(t, "engine synod\nnodes 5\nclients 1\n", 74)
	fay := l.newTab("Fay", "")
	fay.connect()
	tabs[0].conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	tabs[0].conduct(frame.Play, 0, 0)
	tabs[0].act("request c1 via n3: set x 1")
	l.waits(fay)
	first := fay.openQuestion(frame.QuestionWhoLeads, 0).Number
	for range 30 {
		l.answer(tabs, frame.Yes, []*tab{fay}, 3)
		l.until(Second)
	}
	if first == 0 || len(fay.asked.List) == 0 {
		t.Fatal("nothing was asked")
	}
	for _, q := range fay.asked.List {
		if q.Kind == frame.QuestionWhoLeads && (q.Number != first || q.Right != 3) {
			t.Errorf("question %d was asked, and then %+v", first, q)
		}
	}
}

// An owner's page asks the questions of the lesson that the room runs. The World waits at once, each question is asked
// once, and the answers count those of the lesson.
func TestQuestionsOfTheLesson(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 73)
	ada, fay := tabs[0], l.newTab("Fay", "")
	fay.connect()
	l.until(Second)
	pose := frame.Conduct{Verb: frame.AskQuestion, Value: 3}
	l.refuses(fay, pose, "only the owner can do that, and that is Ada")
	l.refuses(ada, pose, "the room is not asking questions right now")
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	l.refuses(ada, pose, "the room's lesson has no such step")
	ada.ask(frame.Load{Script: "nodes 5\n", Lesson: "leader-crash"})
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	for range 2 {
		ada.ask(pose)
		l.until(Second)
	}
	q := fay.openQuestion(frame.QuestionFromLesson, 0)
	if len(fay.asked.List) != 1 || q.Index != 3 || fay.asked.MillisLeft == 0 {
		t.Fatalf("the room asks %+v", fay.asked)
	}
	l.refuses(fay, frame.Choose{QuestionNumber: q.Number, Choice: 5}, "this is not a valid answer to the question")
	at := l.room.world.Now()
	fay.ask(frame.Choose{QuestionNumber: q.Number, Choice: 4})
	for _, x := range tabs[1:] { // who run nodes
		l.until(Second)
		if l.room.world.Now() != at {
			t.Fatalf("the World has not waited for %s", x.name)
		}
		x.ask(frame.Choose{QuestionNumber: q.Number, Choice: 1})
	}
	l.until(Second)
	if l.room.world.Now() <= at || fay.asked.List[0].Open || len(fay.asked.List[0].Given) != 5 {
		t.Errorf("after the answer the room asks %+v", fay.asked)
	}
	ada.conduct(frame.SetQuestionMode, 0, 0)
	l.rest(ada)
	l.same()
}

// The World waits at the moment of a lesson's question, even if the page that asks it is slow.
func TestTheRunWaitsForItsQuestion(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 74)
	ada, fay := tabs[0], l.newTab("Fay", "")
	fay.connect()
	l.until(Second)
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.ask(frame.Load{Script: "nodes 5\nat 500ms crash n3\n", Lesson: "leader-crash"})
	due := 500 * consensus.Millisecond
	ada.conduct(frame.ExpectStep, 0, uint64(due))
	ada.conduct(frame.SetPace, 0, uint64(consensus.Second))
	ada.conduct(frame.Play, 0, 0)
	stands := func(span RealTime) {
		t.Helper()
		for range 400 { // the tabs answer for no node, so the World has waited for them before
			if l.room.world.Now() == due {
				break
			}
			l.until(Second / 10)
		}
		l.until(span)
		if l.room.world.Now() != due {
			t.Fatalf("the World is at %v, not at the question", l.room.world.Now())
		}
	}
	stands(15 * Second)
	ada.ask(frame.Conduct{Verb: frame.AskQuestion, Value: 3})
	stands(15 * Second) // nobody has answered
	q := fay.openQuestion(frame.QuestionFromLesson, 0)
	due += consensus.Second
	ada.conduct(frame.ExpectStep, 0, uint64(due))
	fay.ask(frame.Choose{QuestionNumber: q.Number, Choice: 1})
	stands(15 * Second)
	stands(Minute)
	ada.conduct(frame.SetQuestionMode, 0, 0)
	l.rest(ada)
	l.same()
}

// describeQuestions returns the questions about elections and requests, each with its state or its right answer.
func describeQuestions(list []question) string {
	var all []string
	for _, q := range list {
		subject := q.Node.String()
		if q.Kind == frame.QuestionWhoLeads {
			subject = fmt.Sprint("term ", q.Term)
		}
		state := map[frame.Choice]string{0: "closed", frame.Yes: "yes", frame.No: "no", frame.Undecidable: "moot"}[q.Right]
		if q.Open {
			state = "open"
		}
		all = append(all, subject+" "+cmp.Or(state, consensus.NodeID(q.Right).String()))
	}
	return strings.Join(all, ", ")
}

func TestWhichEventsRaiseAndAnswerQuestions(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 63)
	tabs[4].conduct(frame.Release, 5, 0)
	tabs[0].conduct(frame.Step, 0, 0) // starts the nodes
	l.until(Second)
	tabs[3].lose()
	l.pump()
	r := l.room
	r.questionMode = frame.AsksAndAppliesAnswers
	becomes := func(id consensus.NodeID, leads bool) trace.Event {
		role := slices.IndexFunc(r.protocol.Roles, func(o spec.RoleInfo) bool { return o.IsLeader == leads && (leads || o.CollectsVotes) })
		return trace.Event{Kind: trace.Role, Node: id, Sub: uint8(role)}
	}
	withReply := r.protocol.Messages[slices.IndexFunc(r.protocol.Messages, func(m spec.MessageInfo) bool { return m.ReplyKind != 0 })]
	asks := func(id uint32, from, to consensus.NodeID, term consensus.Term) trace.Event {
		return trace.Event{Kind: trace.Send, ID: id, Node: from, Peer: to, Term: term, Sub: uint8(withReply.Kind)}
	}
	sendsEntry := func(id uint32, to consensus.NodeID) trace.Event {
		e := asks(id, 3, to, 2)
		e.Flags = consensus.FlagPayload
		return e
	}
	replies := func(from, to consensus.NodeID, yes bool) trace.Event {
		e := trace.Event{Kind: trace.Send, Node: from, Peer: to, Flags: consensus.FlagReply | consensus.FlagNo}
		if yes {
			e.Flags = consensus.FlagReply | consensus.FlagYes
		}
		return e
	}
	want := ""
	for _, c := range []struct {
		what   string
		passes RealTime
		event  trace.Event
		want   string // "": as before
	}{
		{"N1 is a candidate", 0, becomes(1, false), ""},
		{"it sends what needs no reply", 0, trace.Event{Kind: trace.Send, Node: 1, Peer: 2, Sub: uint8(withReply.ReplyKind)}, ""},
		{"it asks N2", 0, asks(1, 1, 2, 1), "term 1 open, N2 open"},
		{"it asks N3", 0, asks(2, 1, 3, 1), "term 1 open, N2 open, N3 open"},
		{"it asks a node whose member is away", 0, asks(3, 1, 4, 1), ""},
		{"it asks a node of the relay", 0, asks(4, 1, 5, 1), ""},
		{"N3 is a candidate too", 0, becomes(3, false), ""},
		{"it asks N2, which has a question", 0, asks(5, 3, 2, 1), ""},
		{"that request arrives", 0, trace.Event{Kind: trace.Deliver, Node: 2, ID: 5}, ""},
		{"the request of N1 arrives", 0, trace.Event{Kind: trace.Deliver, Node: 2, ID: 1}, "term 1 open, N2 closed, N3 open"},
		{"N2 replies to N3", 0, replies(2, 3, false), ""},
		{"N3 replies to an earlier request", 0, replies(3, 1, false), ""},
		{"N2 replies neither yes nor no", 0, trace.Event{Kind: trace.Send, Node: 2, Peer: 1, Flags: consensus.FlagReply}, ""},
		{"N2 replies to N1", 0, replies(2, 1, true), "term 1 open, N2 yes, N3 open"},
		{"it replies again", 0, replies(2, 1, false), ""},
		{"it crashes afterwards", 0, trace.Event{Kind: trace.Crash, Node: 2}, ""},
		{"another message is lost", 0, trace.Event{Kind: trace.Loss, Node: 3, ID: 4}, ""},
		{"the request to N3 is lost", 0, trace.Event{Kind: trace.Loss, Node: 1, ID: 2}, "term 1 open, N2 yes, N3 moot"},
		{"the next election begins", 0, asks(6, 3, 2, 2), "term 1 no, N3 moot, term 2 open, N2 open"},
		{"N2 crashes", 0, trace.Event{Kind: trace.Crash, Node: 2}, "term 1 no, N3 moot, term 2 open, N2 moot"},
		{"N3 wins", 0, becomes(3, true), "term 1 no, N3 moot, term 2 N3, N2 moot"},
		{"it sends a heartbeat", 0, asks(7, 3, 1, 2), ""},
		{"it sends an entry", 0, sendsEntry(8, 1), "term 1 no, term 2 N3, N1 open"},
		{"it sends another one soon", quietTime - 1, sendsEntry(9, 2), ""},
		{"and one later", 1, sendsEntry(10, 2), "term 1 no, term 2 N3, N1 open, N2 open"},
		{"the first entry arrives", 0, trace.Event{Kind: trace.Deliver, Node: 1, ID: 8}, "term 1 no, term 2 N3, N1 closed, N2 open"},
		{"another one follows without a reply", quietTime, sendsEntry(11, 1), "term 1 no, term 2 N3, N2 open, N1 open"},
		{"N1 is a candidate again", 0, becomes(1, false), ""},
		{"it asks the relay's node", 0, asks(12, 1, 5, 3), "N2 open, N1 open, term 3 open"},
		{"it is cut off, and tries again", 0, asks(13, 1, 5, 5), "N2 open, N1 open, term 3 no, term 5 open"},
		{"N2 is a candidate", 0, becomes(2, false), ""},
		{"it asks for votes in an earlier term", 0, asks(14, 2, 5, 4), ""},
		{"it wins that term", 0, becomes(2, true), ""},
		{"N1 wins its term", 0, becomes(1, true), "N2 open, N1 open, term 3 no, term 5 N1"},
		{"N3 is a candidate", 0, becomes(3, false), ""},
		{"it asks for votes in a term that is decided", 0, asks(15, 3, 5, 5), ""},
	} {
		r.now, r.questions.changed = r.now+c.passes, false
		r.updateQuestions(&c.event)
		want = cmp.Or(c.want, want)
		if got := describeQuestions(r.questions.list); got != want || r.questions.changed != (c.want != "") {
			t.Fatalf("%s: the questions are %q, want %q; they are sent again: %t", c.what, got, want, r.questions.changed)
		}
	}
}

// N3 votes for N1 and then refuses N2. N5 is down, and is asked nothing.
func TestANodeIsAskedWhatIsWorthAsking(t *testing.T) {
	const setup = "nodes 5\nlatency 10ms jitter 0s disk 0s\n"
	const rivals = "at 0s latency n2 > n3 20ms\nat 1ms crash n5\nat 2ms timeout n1\nat 2ms timeout n2\n"
	for _, c := range []struct {
		name, script string
		wasAsked     bool
		want         string
	}{
		{"the first question", setup + rivals, false, "N3 yes, N3 no"},
		{"later", setup + rivals, true, "N3 no"},
		{"a rule is off", setup + "off raft.vote-once\n" + rivals, true, "N3 yes"},
		{"one candidate", setup + "at 2ms timeout n1\n", true, ""},
	} {
		l, tabs := class(t, c.script, 66)
		if c.wasAsked {
			l.room.seat(3).holder.nextRoutineQuestion = l.now + routineInterval
		}
		tabs[0].conduct(frame.SetQuestionMode, 0, uint64(frame.AsksWithoutWaiting))
		tabs[0].conduct(frame.Play, 0, 0)
		for l.room.world.Now() < 25*consensus.Millisecond {
			l.until(100 * Millisecond)
		}
		got := describeQuestions(slices.DeleteFunc(slices.Clone(l.room.questions.list), func(q question) bool {
			isDown := q.Node == 5 && strings.Contains(c.script, "crash")
			return q.Node != 3 && !isDown
		}))
		if got != c.want {
			t.Errorf("%s: the questions are %q, want %q", c.name, got, c.want)
		}
	}
}

// All members have just voted for N1. They vote again if it crashes, but not in an election that has another cause.
func TestTheClassIsAskedAgainAfterTheLeaderCrashes(t *testing.T) {
	const setup = "nodes 5\nlatency 10ms jitter 0s disk 0s\nat 1ms timeout n1\n"
	for fault, want := range map[string]int{"crash n1": 2, "crash n5": 1, "pause n1 1s": 1} {
		l, tabs := class(t, setup+"at 40ms "+fault+"\nat 60ms timeout n2\n", 66)
		tabs[0].conduct(frame.SetQuestionMode, 0, uint64(frame.AsksWithoutWaiting))
		tabs[0].conduct(frame.Play, 0, 0)

		asked := map[uint32]bool{}
		for l.room.world.Now() < 90*consensus.Millisecond {
			l.until(50 * Millisecond)
			for _, q := range tabs[2].asked.List {
				if q.Kind == frame.QuestionWillAccept && q.Node == 3 {
					asked[q.Number] = true
				}
			}
		}
		if len(asked) != want {
			t.Errorf("%s: N3 was asked %d times, want %d", fault, len(asked), want)
		}
	}
}

// The World closes all questions before the first request arrives. Replies until then belong to earlier requests.
func TestAnEarlierReplyDecidesNoQuestion(t *testing.T) {
	l, _ := class(t, "nodes 5\n", 63)
	r := l.room
	r.questionMode = frame.AsksAndWaits
	r.questions.list = []question{{Question: frame.Question{Kind: frame.QuestionWillAccept, Node: 2, Message: 7}, Peer: 1}}
	for _, e := range []trace.Event{
		{Kind: trace.Send, Node: 2, Peer: 1, Flags: consensus.FlagReply | consensus.FlagYes},
		{Kind: trace.Deliver, Node: 2, ID: 7},
		{Kind: trace.Send, Node: 2, Peer: 1, Flags: consensus.FlagReply | consensus.FlagNo},
	} {
		r.updateQuestions(&e)
	}
	if got := describeQuestions(r.questions.list); got != "N2 no" {
		t.Errorf("the question is %q", got)
	}
}

func TestSwitchingQuestionsOffEndsThem(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 63)
	ada := tabs[0]
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.conduct(frame.Play, 0, 0)
	l.waits(ada)
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksNever))
	l.pump()
	if got := describeQuestions(l.room.questions.list); strings.Contains(got, "open") || !strings.Contains(got, "moot") {
		t.Errorf("the questions are %q", got)
	}
}

// The World stops just before the first request for a vote arrives. Of all answers, it inverts the wrong ones only, and
// only in a room that obeys.
func TestOnlyWrongAnswersAreObeyed(t *testing.T) {
	const script = "nodes 5\nlatency 10ms jitter 0s disk 0s\nat 0s latency n1 > n2 20ms\nat 1ms timeout n1\n"
	for asking, lies := range map[frame.QuestionMode]int{frame.AsksAndWaits: 0, frame.AsksAndAppliesAnswers: 1} {
		l, tabs := class(t, script, 64)
		ada := tabs[0]
		ada.conduct(frame.SetQuestionMode, 0, uint64(asking))
		ada.conduct(frame.Play, 0, 0)
		l.waits(ada)
		if at := l.room.world.Now(); at != 11*consensus.Millisecond-1 {
			t.Errorf("the World waits at %v", at)
		}
		for i, choice := range []frame.Choice{frame.Yes, frame.No, frame.Yes, frame.Yes} {
			x := tabs[i+1]
			x.ask(frame.Choose{QuestionNumber: x.openQuestion(frame.QuestionWillAccept, x.node()).Number, Choice: choice})
			l.pump()
			x.answeredOnce()
		}
		l.until(3 * Second)
		if len(ada.dids) != lies || lies > 0 && l.room.actions[0].Member != tabs[2].joined.Member {
			t.Errorf("at level %d the room has done %+v", asking, l.room.actions)
		}
	}
}

// A step ends at a question, and the next step goes on without the answers.
func TestAStepStopsAtAQuestion(t *testing.T) {
	l, tabs := class(t, "nodes 5\nlatency 10ms jitter 0s disk 0s\nat 1ms timeout n1\n", 65)
	ada := tabs[0]
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	for i := 0; i < 20 && ada.asked.MillisLeft == 0; i++ {
		ada.conduct(frame.Step, 0, 0)
		l.until(Second)
	}
	if ada.head.Time != 11*consensus.Millisecond-1 || ada.asked.MillisLeft == 0 {
		t.Fatalf("the steps end at %v, with the questions %+v", ada.head.Time, ada.asked)
	}
	l.until(repeatedPressTime)
	ada.conduct(frame.Step, 0, 0)
	l.until(Second)
	if ada.head.Time != 11*consensus.Millisecond || ada.asked.MillisLeft != 0 {
		t.Errorf("the next step ends at %v, with the questions %+v", ada.head.Time, ada.asked)
	}
}

// A write has survived only if the new leader has the same request of the same client at its index.
func TestWhenAWriteHasSurvived(t *testing.T) {
	l, ada := quiet(t, "nodes 1\nclients 1\nat 1ms timeout n1\nat 100ms request c1: set x 1\n")
	ada.conduct(frame.SetPace, 0, uint64(consensus.Second))
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	const c1 = consensus.ClientFirst
	for _, c := range []struct {
		index  consensus.Index
		client consensus.NodeID
		seq    uint32
		want   frame.Choice
	}{{2, c1, 1, frame.Yes}, {2, c1 + 1, 1, frame.No}, {2, c1, 2, frame.No}, {1, c1, 1, frame.No}, {3, c1, 1, frame.No}, {0, c1, 1, frame.No}} {
		l.room.questions.list = []question{{Question: frame.Question{Kind: frame.QuestionWillSurvive, Index: c.index, Client: c.client, Seq: c.seq}}}
		l.room.onElected(1)
		if l.room.questions.list[0].Right != c.want {
			t.Errorf("%+v: the answer is %d", c, l.room.questions.list[0].Right)
		}
	}
}

// The question about an election stops the World before the first request arrives, whichever was sent first.
func TestAnElectionIsPredictedBeforeAnyVote(t *testing.T) {
	l, ada := quiet(t, "nodes 3\nlatency 10ms jitter 0s disk 0s\nat 0s latency n1 > n2 20ms\nat 1ms timeout n1\n")
	fay := l.guest("Fay")
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.conduct(frame.Play, 0, 0)
	l.waits(fay)
	if l.room.world.Now() != 11*consensus.Millisecond-1 {
		t.Errorf("the World waits at %v", l.room.world.Now())
	}
}

func TestQuestionsAboutAppointedLeaders(t *testing.T) {
	for _, c := range []struct {
		script, crash string
		survives      frame.Choice
		hasElection   bool
	}{
		{"engine kafka\nmachine kv\nnodes 4\nat 90ms cut n2 > n4\n", "n2", frame.Yes, false},
		{"engine redis\nnodes 6\n", "n4", frame.Yes, true},
		{"engine redis\nnodes 6\nat 90ms partition n4\n", "n4", frame.No, true},
	} {
		l, ada := quiet(t, c.script+"at 100ms request c1 via "+c.crash+": set x 1\n")
		ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksWithoutWaiting))
		ada.conduct(frame.SetSkipIdle, 0, 0)
		ada.conduct(frame.Play, 0, 0)
		for l.room.world.Now() < 170*consensus.Millisecond {
			l.until(100 * Millisecond)
		}
		ada.act("crash " + c.crash)
		ada.conduct(frame.SetPace, 0, uint64(consensus.Second))
		l.until(4 * Second)
		right := map[frame.QuestionKind]frame.Choice{}
		for _, q := range ada.asked.List {
			right[q.Kind] = q.Right
		}
		if winner := right[frame.QuestionWhoLeads]; right[frame.QuestionWillSurvive] != c.survives || (winner >= 1 && winner <= 3) != c.hasElection {
			t.Errorf("%q: the answers are %v", c.script, right)
		}
	}
}

func TestPauseStopsTheCountdown(t *testing.T) {
	l, tabs := class(t, "nodes 5\n", 60)
	ada := tabs[0]
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.conduct(frame.Play, 0, 0)
	l.waits(ada)
	l.until(5 * Second)
	expectLeft := func(when string, seconds float64) {
		t.Helper()
		isClosed := func(q frame.Question) bool { return !q.Open }
		left := float64(ada.asked.MillisLeft) / 1000
		if left < seconds-1 || left > seconds || slices.ContainsFunc(ada.asked.List, isClosed) {
			t.Fatalf("%s, the room asks %+v, want about %v s left", when, ada.asked, seconds)
		}
	}
	ada.conduct(frame.Pause, 0, 0)
	l.until(Minute)
	expectLeft("in the pause", 15)
	if at, found := l.room.NextTickTime(); found {
		t.Errorf("the paused room wants to wake up at %v", at)
	}

	l.kill()
	l.until(10 * Second)
	for _, x := range tabs {
		x.connect()
		l.until(2 * reconnectGrace)
	}
	expectLeft("after a restart", 15)

	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	expectLeft("after the pause", 15)
	l.until(15 * Second)
	if !slices.ContainsFunc(ada.asked.List, func(q frame.Question) bool { return len(q.Missed) > 0 }) {
		t.Errorf("the countdown has not run out: %+v", ada.asked)
	}
}

func TestTheEndOfALessonWithdrawsAnUnansweredQuestionToANode(t *testing.T) {
	l, tabs := class(t, "nodes 5\nlatency 10ms jitter 0s disk 0s\nat 1ms timeout n1\n", 65)
	ada := tabs[0]
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.conduct(frame.Play, 0, 0)
	l.until(5 * Second)
	isToNode := func(q frame.Question) bool { return q.Kind == frame.QuestionWillAccept }
	if !slices.ContainsFunc(ada.asked.List, isToNode) {
		t.Fatalf("the questions are %+v", ada.asked)
	}

	ada.conduct(frame.EndLesson, 0, uint64(ada.room.RunNumber))
	l.until(Second)
	if slices.ContainsFunc(ada.asked.List, isToNode) {
		t.Errorf("after the end, the questions are %+v", ada.asked)
	}
}
