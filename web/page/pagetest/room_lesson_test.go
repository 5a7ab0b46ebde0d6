package pagetest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/trace"
	"parley/web/lesson"
	"parley/web/page"
)

// lessonRelay returns a room that runs the lesson "The leader crashes", and has reached a moment. Its questions come at
// 600 ms (step 3) and at 1.3 s (step 7).
func lessonRelay(t *testing.T, now consensus.Time) *relay {
	t.Helper()
	all, err := allLessons()
	if err != nil {
		t.Fatal(err)
	}
	r := newRelay()
	r.script, r.now = all["leader-crash"]["run.txt"], now
	r.room.Lesson, r.room.Seats = "leader-crash", make([]frame.Seat, 5)
	return r
}

// questionRequests returns what the page has told the relay about the questions of the lesson, and forgets it.
func (r *relay) questionRequests() (all string) {
	for _, c := range r.asked {
		switch c.Verb {
		case frame.AskQuestion:
			all += fmt.Sprint("pose ", c.Value, "; ")
		case frame.ExpectQuestion:
			all += fmt.Sprint("expect ", consensus.Time(c.Value)/ms*ms, "; ")
		}
	}
	r.asked = nil
	return all
}

func TestOnlyAnOwnerPosesEachQuestionOnce(t *testing.T) {
	for _, c := range []struct {
		owner  bool
		asking frame.QuestionMode
		want   string
	}{
		{true, frame.AsksAndWaits, "expect 600ms; pose 3; expect 1.3s; pose 7; expect 0s; "},
		{true, frame.AsksNever, ""},
		{false, frame.AsksAndWaits, ""},
	} {
		r := lessonRelay(t, 0)
		if inRoom(t, r); c.owner {
			r.owns()
		}
		r.say(frame.Questions{Mode: c.asking})
		for range 15 {
			r.run(100 * ms)
		}
		expect(t, fmt.Sprintf("%+v", c), r.questionRequests(), c.want)
	}
}

// The relay waits at the moment of a question. If the run no longer leads to it, the page lets the relay go on.
func TestAQuestionThatDoesNotComeIsGivenUp(t *testing.T) {
	for _, waits := range []bool{true, false} {
		r := lessonRelay(t, 500*ms)
		r.script = strings.Replace(r.script, "at 600ms crash n3\n", "", 1)
		r.script = strings.Replace(r.script, "at 1.3s restart n3\n", "", 1)
		inRoom(t, r)
		r.owns()
		r.say(frame.Questions{Mode: frame.AsksAndWaits, MillisLeft: 1000}) // for another question
		r.say(frame.Questions{Mode: frame.AsksAndWaits})
		r.run(100 * ms)
		expect(t, "until the question is due", r.questionRequests(), "expect 600ms; ")
		if waits {
			r.say(frame.Questions{Mode: frame.AsksAndWaits, MillisLeft: 1000})
		} else {
			r.run(ms)
		}
		expect(t, "afterwards", r.questionRequests(), "expect 0s; ")
	}
}

func TestTheTextsOfALessonInARoomStayLongEnough(t *testing.T) {
	r := lessonRelay(t, 300*ms)
	p, _ := inRoom(t, r)
	first := p.LessonStatus()
	contains(t, "the first text", first, "N3 is the leader.")
	_, write := p.MemberWrites()
	expect(t, "the logs, and a write of the member", fmt.Sprint(p.ShowsLogs(), write), "false")
	closed, open := frame.Question{Number: 4, Kind: frame.QuestionWhoLeads}, frame.Question{Number: 5, Kind: frame.QuestionWhoLeads, Open: true}
	r.say(frame.Questions{List: []frame.Question{closed, open}})
	expect(t, "a closed question is outdated before the next text", p.IsQuestionOutdated(&closed), false)

	r.run(second) // far beyond the second step
	heads := 1
	for ; p.LessonStatus() == first && heads < 1000; heads++ {
		r.run(0)
	}
	expect(t, "the reports of the relay until the next text", heads, 16+len(first))
	contains(t, "the second text", p.LessonStatus(), "A value is safe.")
	expect(t, "it shows the logs", p.ShowsLogs(), true)
	expect(t, "the closed question is outdated", p.IsQuestionOutdated(&closed), true)
	open.Open = false
	expect(t, "the question that was open is outdated", p.IsQuestionOutdated(&open), false)

	p.JumpTo(0)
	expect(t, "the text in the past", p.LessonStatus(), "")
	r.say(frame.Opened{Protocol: *p.Side().Run.Protocol, Machine: *p.Side().Run.Machine, Script: p.Side().Script, Setup: p.Side().Run.Setup}, frame.Head{})
	expect(t, "the text when the run begins again", p.LessonStatus(), "")
	expect(t, "the lesson runs", p.IsLessonRunning() && p.Scene(p.Side()).HidesOverrides, true)
	r.change(func(room *frame.Room) { room.Lesson = "" })
	expect(t, "it runs after the room has left it", p.IsLessonRunning(), false)
}

// Nobody can answer a question of a lesson without its story. The story never has the answer, and it replaces no
// text that is still to be read.
func TestAQuestionInARoomComesWithItsStory(t *testing.T) {
	all, _ := allLessons()
	r := lessonRelay(t, 40*ms)
	r.script, r.room.Lesson, r.room.Seats = all["two-copies"]["run.txt"], "two-copies", make([]frame.Seat, 2)
	p, _ := inRoom(t, r)
	contains(t, "the first text", p.LessonStatus(), "A bank with two computers.")
	r.run(80 * ms)
	asked := frame.Question{Number: 1, Kind: frame.QuestionFromLesson, Index: 3, Open: true}
	r.say(frame.Questions{Mode: frame.AsksAndWaits, List: []frame.Question{asked}, MillisLeft: 1000})
	contains(t, "the card", fmt.Sprint(p.Screen().Card.Paragraphs), "Alice wants to pay Bob another 50.")
	contains(t, "the text", p.LessonStatus(), "N2 is off for a moment.")
	expect(t, "the nodes show their names", p.Scene(p.Side()).Simplified, true)

	r.say(frame.Questions{Mode: frame.AsksWithoutWaiting, List: []frame.Question{asked}})
	r.run(50 * ms) // the run shows the answer
	for _, next := range []string{"Alice pays Bob 10.", "The bank stays open"} {
		for before, heads := p.LessonStatus(), 0; p.LessonStatus() == before && heads < 1000; heads++ {
			r.run(0)
		}
		contains(t, "the next text", p.LessonStatus(), next)
		contains(t, "the card of the open question", fmt.Sprint(p.Screen().Card.Paragraphs), "another 50.")
	}
}

// The two steps of a run begin at the same moment. The class reads the first one first, under the title of the lesson.
func TestARoomSkipsNoFirstStep(t *testing.T) {
	all, _ := allLessons()
	r := lessonRelay(t, 0)
	r.script, r.room.Lesson, r.room.Seats = all["two-copies"]["second.txt"], "two-copies/second", make([]frame.Seat, 2)
	p, _ := inRoom(t, r)
	r.run(200 * ms)
	contains(t, "the first text", p.LessonStatus(), "The bank becomes careful.")
	expect(t, "the title", p.RunTitle("Both must have it"), "Two copies, two answers")
}

func TestALessonThatArrivesLateInARoom(t *testing.T) {
	r := lessonRelay(t, 2*second)
	r.room.Lesson = ""
	p, out := inRoom(t, r)
	out.slow = true
	for _, name := range []string{"two-copies", "leader-crash"} {
		r.change(func(room *frame.Room) { room.Lesson = name })
	}
	expect(t, "a lesson runs while it is fetched", p.IsLessonRunning(), true)
	p.acted(out.fetches[1])
	p.acted(out.fetches[0])
	expect(t, "the summary stands in place of the task", strings.HasPrefix(p.LessonStatus(), "A leader leads only while"), true)
	expect(t, "the lesson runs after its last step", p.IsLessonRunning(), false)

	r.owns()
	r.say(frame.Questions{Mode: frame.AsksAndWaits})
	p.acted(p.PressCardNext)
	expect(t, "the teacher's button shows the results", p.RoomDialog.Open && p.RoomDialog.ShowsResults, true)
	expect(t, "the lessons to choose from", fmt.Sprint(p.Lessons), "[{leader-crash raft The leader crashes} {stop challenges Stop it}]")
	out.slow, r.asked = false, nil
	p.acted(func() { p.LoadNextRun(page.NextLessonPrefix + "nothing") })
	expect(t, "a lesson that does not exist", p.notices(), "there is no such lesson")
	p.acted(func() { p.LoadNextRun(page.NextLessonPrefix + "two-copies") })
	expect(t, "the next lesson waits for the start", fmt.Sprint(r.lesson, slices.Contains(r.verbs(), frame.Play)), "two-copiesfalse")
}

func TestTheWordsOfTheQuestionsOfARoom(t *testing.T) {
	words := func(q lesson.Question) string {
		all := []string{q.Text}
		for _, o := range q.Options {
			all = append(all, map[bool]string{true: "*"}[o.Key == q.RightKey]+o.Text)
		}
		return strings.Join(all, " | ")
	}
	const timer = "Which node will start an election? | "
	r := lessonRelay(t, second)
	r.room.Seats[1].Member = 2
	p, _ := inRoom(t, r)
	for _, c := range []struct {
		asked frame.Question
		want  string
	}{
		{frame.Question{Kind: frame.QuestionFromLesson, Index: 3, Open: true}, timer + "N1 | N4 | None of them, until N3 is back"},
		{frame.Question{Kind: frame.QuestionFromLesson, Index: 3}, timer + "N1 | *N4 | None of them, until N3 is back"},
		{frame.Question{Kind: frame.QuestionFromLesson, Index: 0}, ""},
		{frame.Question{Kind: frame.QuestionFromLesson, Index: 2}, ""}, // it asks nothing
		{frame.Question{Kind: frame.QuestionFromLesson, Index: 7}, ""}, // the run has not reached it
		{frame.Question{Kind: frame.QuestionFromLesson, Index: 9}, ""},
		{frame.Question{Kind: frame.QuestionWhoLeads, Term: 2, Right: 4, Open: true}, "Who wins the election of term 2? | N1 | N2 Ben | N3 | N4 | N5 | Nobody"},
		{frame.Question{Kind: frame.QuestionWhoLies, Right: 2}, "Who is the traitor? | N1 | *N2 Ben | N3 | N4 | N5"},
		{frame.Question{Kind: frame.QuestionWillSurvive, Node: 3, Index: 2, Client: consensus.Client(1), Seq: 1, Right: frame.Yes}, "The leader N3 has crashed. It had not committed x=1. Will the next leader have it? | *Yes | No"},
	} {
		expect(t, fmt.Sprintf("%+v", c.asked), words(p.RoomQuestion(&c.asked)), c.want)
	}

	for engine, want := range map[string]string{"multipaxos": "N2 Ben | Nobody", "synod": "N1 | N2 Ben | N3 | Nobody"} {
		r := newRelay()
		r.script, r.now = "engine "+engine+"\nnodes 3\nat 1ms request c1 via n2: set x 1\nat 1ms timeout n2\n", 50*ms
		p, _ := inRoom(t, r)
		_, options, _ := strings.Cut(words(p.RoomQuestion(&frame.Question{Kind: frame.QuestionWhoLeads, Term: p.Side().Node(2).Term, Open: true})), " | ")
		expect(t, "who can win a ballot of N2 in "+engine, options, want)
	}
}

func TestTheResultsHaveOnlyQuestionsThatWereAnswered(t *testing.T) {
	r := newRelay()
	r.script, r.now = ledByN1, 100*ms
	p, _ := inRoom(t, r)
	r.owns()
	vote := frame.Question{Number: 1, Kind: frame.QuestionWillAccept, Node: 2, Right: frame.Yes, Given: []frame.MemberAnswer{{Member: 2, Choice: frame.No}}}
	for i := 0; vote.Message == 0; i++ {
		if e := p.Side().Run.Event(i); e.Kind == trace.Send && e.Peer == 2 {
			vote.Message = e.ID
		}
	}
	r.say(frame.Questions{Mode: frame.AsksAndWaits, List: []frame.Question{
		vote,
		{Number: 2, Kind: frame.QuestionWhoLeads, Term: 1, Right: 1},
		{Number: 3, Kind: frame.QuestionFromLesson, Index: 1, Given: vote.Given}, // the page does not have the lesson
		{Number: 4, Kind: frame.QuestionWhoLies, Right: 2, Given: []frame.MemberAnswer{{Member: 1, Choice: 1}}},
	}})
	expect(t, "the results", fmt.Sprint(p.Room().Results),
		"[{1 1 Does N2 agree to RequestVote from N1 (term 1)? Yes [{2 Ben No}]} {1 4 Who is the traitor? N2 Ben [{1 Anna N1}]}]")
}
