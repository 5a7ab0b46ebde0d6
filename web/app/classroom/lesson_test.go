package classroom_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/live/frame"
	"parley/web/app/classroom"
	"parley/web/app/page/pagetest"
	"parley/web/lesson"
	"parley/web/render/model/view"
)

// In each run of each lesson, the World stops at the moment of each text and each question, in their order. It skips
// the tasks, except that the summary replaces a final one, and reaches the end.
func TestARoomStopsAtEachStepOfEachLesson(t *testing.T) {
	all, _ := pagetest.AllLessons()
	for name, files := range all {
		plan, _ := lesson.Parse(name, files, "en")
		for first, end := 0, 0; first < len(plan.Steps); first = end {
			run := plan.Steps[first].Run
			for end < len(plan.Steps) && plan.Steps[end].Run == run {
				end++
			}
			steps := plan.Steps[first:end]
			isSkipped := func(i int) bool { return steps[i].Kind == lesson.Do && first+i < len(plan.Steps)-1 }
			if len(steps) == 1 && isSkipped(0) { // see TestARoomSkipsARunThatIsOnlyATask
				continue
			}
			for _, mode := range []frame.QuestionMode{frame.AsksNever, frame.AsksAndWaits} {
				r := pagetest.NewRelay()
				r.Script, r.Room.Lesson, r.Room.Members[r.Me-1].Owner = files[run+".txt"], name+"/"+run, true
				p, _ := pagetest.InRoom(t, r)
				var got, want, texts []string
				r.FollowLesson(mode, func(c frame.Conduct) {
					got = append(got, fmt.Sprint(c.Verb == frame.AskQuestion, c.Value, max(r.Now, 1)))
					if c.Verb == frame.AskQuestion {
						pagetest.Expect(t, "the headline above a question", p.Screen().Top.Headline, plan.Text.Title)
					}
					text := p.Classroom.LessonStatus()
					if c.Verb == frame.ShowStep && (text == "" || slices.Contains(texts, text) || int(c.Millis) < min(60*len(text), frame.ReadingMillisMax)) {
						t.Errorf("%s shows step %d for %d ms: %q", r.Room.Lesson, c.Value, c.Millis, text)
					}
					if step, isShown := p.Classroom.LessonStep(); isShown && step.Kind == lesson.Do {
						t.Errorf("%s shows the task %s", r.Room.Lesson, step.ID)
					}
					texts = append(texts, text)
				})
				places, _ := lesson.Locate(steps, &p.Side().Run, r.Now)
				for i, place := range places {
					if isSkipped(i) {
						continue
					}
					if steps[i].Kind == lesson.Predict && mode != frame.AsksNever {
						want = append(want, fmt.Sprint(true, i+1, max(place.Start, 1)))
					}
					want = append(want, fmt.Sprint(false, i+1, max(place.End, 1)))
				}
				if !slices.Equal(got, want) || p.Classroom.IsLessonRunning() {
					t.Errorf("%s, mode %d: the stops are %q, want %q for %d steps", r.Room.Lesson, mode, got, want, len(steps))
				}
			}
		}
	}
}

// A page follows a run that has passed steps by itself.
func TestAPageThatNobodyLeadsSkipsTasks(t *testing.T) {
	all, _ := pagetest.AllLessons()
	r := pagetest.LessonRelay(t, 0)
	r.Script, r.Room.Lesson = all["gfs"]["run.txt"], "gfs"
	p, _ := pagetest.InRoom(t, r)
	for r.Now < lesson.ScriptLength(r.Script) {
		r.Run(lesson.ScriptLength(r.Script) / 400)
		if step, _ := p.Classroom.LessonStep(); step.Kind == lesson.Do {
			t.Fatalf("the page shows the task %s at %v", step.ID, r.Now)
		}
	}
}

func TestARoomSkipsARunThatIsOnlyATask(t *testing.T) {
	all, _ := pagetest.AllLessons()
	for _, c := range []struct{ lesson, run, want string }{{"generals", "four", "generals/third"}, {"lock", "run", "lock/job"}} {
		r := pagetest.NewRelay()
		r.Script, r.Room.Lesson, r.Room.Members[r.Me-1].Owner = all[c.lesson][c.run+".txt"], c.lesson+"/"+c.run, true
		p, _ := pagetest.InRoom(t, r)
		r.FollowLesson(frame.AsksNever, func(frame.Conduct) {})
		next, _ := p.Classroom.NextInCourse()
		pagetest.Expect(t, "the next run", next, c.want)
	}
}

func TestOnlyAnOwnerLeadsALesson(t *testing.T) {
	r := pagetest.LessonRelay(t, 0)
	pagetest.InRoom(t, r)
	r.Say(frame.Questions{Mode: frame.AsksAndWaits})
	r.Run(600 * ms)
	pagetest.Expect(t, "a guest", r.LessonRequests(), "")
	r.Owns()
	r.Say(frame.Questions{Mode: frame.AsksAndWaits, LessonStep: 2, LessonWait: frame.WaitsForReaders})
	pagetest.Expect(t, "a new owner, while the class reads", r.LessonRequests(), "expect 600ms; ")
	r.Say(frame.Questions{Mode: frame.AsksAndWaits, LessonStep: 2, LessonWait: frame.WaitsForPage})
	r.Run(0)
	pagetest.Contains(t, "afterwards", r.LessonRequests(), "ask 3; expect ")
	r.Run(0)
	pagetest.Expect(t, "until the relay has answered", r.LessonRequests(), "")
}

// The relay waits at the moment of a question. If the run no longer leads to it, the page lets the relay go on.
func TestAQuestionThatDoesNotComeIsGivenUp(t *testing.T) {
	for _, waits := range []bool{true, false} {
		r := pagetest.LessonRelay(t, 500*ms)
		r.Script = strings.Replace(r.Script, "at 600ms crash n3\n", "", 1)
		r.Script = strings.Replace(r.Script, "at 1.3s restart n3\n", "", 1)
		pagetest.InRoom(t, r)
		r.Owns()
		state := frame.Questions{Mode: frame.AsksAndWaits, LessonStep: 2}
		r.Say(state)
		r.Run(100 * ms)
		pagetest.Expect(t, "until the question is due", r.LessonRequests(), "expect 600ms; ")
		if waits {
			r.Say(frame.Questions{Mode: frame.AsksAndWaits, LessonStep: 2, LessonWait: frame.WaitsForPage}, state)
		} else {
			r.Run(ms)
		}
		pagetest.Expect(t, "afterwards", r.LessonRequests(), "expect 0s; ")
	}
}

func TestAMemberReadsTheStepThatTheRelayShows(t *testing.T) {
	r := pagetest.LessonRelay(t, 300*ms)
	p, _ := pagetest.InRoom(t, r)
	pagetest.Contains(t, "the first text", p.Classroom.LessonStatus(), "N3 is the leader.")
	_, write := p.Classroom.MemberWrites()
	pagetest.Expect(t, "the logs, and a write of the member", fmt.Sprint(p.Classroom.ShowsLogs(), write), "true")
	closed, open := frame.Question{Number: 4, Kind: frame.QuestionWhoLeads}, frame.Question{Number: 5, Kind: frame.QuestionWhoLeads, Open: true}
	state := frame.Questions{List: []frame.Question{closed, open}, LessonStep: 1}
	r.Say(state)
	pagetest.Expect(t, "questions yield before the next text", p.Classroom.YieldsToLessonText(&closed) || p.Classroom.YieldsToLessonText(&open), false)

	state.LessonStep, state.LessonWait = 2, frame.WaitsForReaders
	r.Say(state) // before its events
	r.Run(250 * ms)
	pagetest.Contains(t, "the second text", p.Classroom.LessonStatus(), "A value is safe.")
	pagetest.Expect(t, "it shows the logs", p.Classroom.ShowsLogs(), true)
	pagetest.Expect(t, "both questions yield", p.Classroom.YieldsToLessonText(&closed) && p.Classroom.YieldsToLessonText(&open), true)
	open.Open = false
	pagetest.Expect(t, "the question that was open yields", p.Classroom.YieldsToLessonText(&open), false)

	for range 20 { // no owner leads the class
		r.Run(30 * ms)
	}
	pagetest.Expect(t, "the text stays behind the run", strings.HasPrefix(p.Classroom.LessonStatus(), "A value is safe."), false)

	p.Playback.JumpTo(0)
	pagetest.Expect(t, "the text in the past", p.Classroom.LessonStatus(), "")
	r.Say(frame.Opened{Protocol: *p.Side().Run.Protocol, Machine: *p.Side().Run.Machine, Script: p.Side().Script, Setup: p.Side().Run.Setup}, frame.Head{})
	pagetest.Expect(t, "the text when the run begins again", p.Classroom.LessonStatus(), "")
	pagetest.Expect(t, "the lesson runs", p.Classroom.IsLessonRunning() && p.Scene(p.Side()).HidesOverrides, true)
	r.Change(func(room *frame.Room) { room.Lesson = "" })
	pagetest.Expect(t, "it runs after the room has left it", p.Classroom.IsLessonRunning(), false)
}

// Nobody can answer a question of a lesson without its story. A class that is not asked reads it before the answer.
func TestAQuestionInARoomComesWithItsStory(t *testing.T) {
	const story = "Alice wants to pay Bob another 50."
	all, _ := pagetest.AllLessons()
	for _, mode := range []frame.QuestionMode{frame.AsksNever, frame.AsksAndWaits} {
		r := pagetest.NewRelay()
		r.Script, r.Room.Lesson, r.Room.Seats = all["two-copies"]["run.txt"], "two-copies", make([]frame.Seat, 2)
		r.Room.Members[r.Me-1].Owner = true
		p, _ := pagetest.InRoom(t, r)
		p.Narrow = true
		stories := 0
		r.FollowLesson(mode, func(c frame.Conduct) {
			if strings.Contains(p.Classroom.LessonStatus(), story) {
				stories++
			}
			if c.Verb == frame.AskQuestion && c.Value == 3 {
				pagetest.Contains(t, "the card", fmt.Sprint(p.Screen().Card.Paragraphs), story)
			}
		})
		pagetest.Expect(t, "the texts with the story", stories, 1)
		pagetest.Expect(t, "the nodes show their names", p.Scene(p.Side()).Simplified, true)
	}
}

func TestALaterRunHasTheTitleOfItsLesson(t *testing.T) {
	all, _ := pagetest.AllLessons()
	r := pagetest.LessonRelay(t, 0)
	r.Script, r.Room.Lesson, r.Room.Seats = all["two-copies"]["second.txt"], "two-copies/second", make([]frame.Seat, 2)
	p, _ := pagetest.InRoom(t, r)
	pagetest.Expect(t, "the title", p.Classroom.RunTitle("Both must have it"), "Two copies, two answers")
}

func TestALessonThatArrivesLateInARoom(t *testing.T) {
	r := pagetest.LessonRelay(t, 2*second)
	r.Room.Lesson = ""
	p, out := pagetest.InRoom(t, r)
	out.Slow = true
	for _, name := range []string{"two-copies", "leader-crash"} {
		r.Change(func(room *frame.Room) { room.Lesson = name })
	}
	pagetest.Expect(t, "a lesson runs while it is fetched", p.Classroom.IsLessonRunning(), true)
	p.Acted(out.Fetches[1])
	p.Acted(out.Fetches[0])
	pagetest.Expect(t, "the summary stands in place of the task", strings.HasPrefix(p.Classroom.LessonStatus(), "A leader stays in charge only while"), true)
	pagetest.Expect(t, "the lesson runs until the room says otherwise", p.Classroom.IsLessonRunning(), true)
	r.Change(func(room *frame.Room) { room.LessonEnded = true })
	pagetest.Expect(t, "the lesson runs after its last step", p.Classroom.IsLessonRunning(), false)

	r.Owns()
	r.Say(frame.Questions{Mode: frame.AsksAndWaits})
	p.Acted(p.PressCardBack)
	pagetest.Expect(t, "the teacher's second button shows the results", p.Classroom.Dialog.Open && p.Classroom.Dialog.ShownClass != nil, true)
	pagetest.Expect(t, "the lessons to choose from", fmt.Sprint(p.Classroom.Lessons), "[{leader-crash raft The leader crashes} {stop challenges Stop it}]")
	out.Slow, r.Asked = false, nil
	p.Acted(func() { p.Classroom.LoadNextRun(classroom.NextLessonPrefix + "nothing") })
	pagetest.Expect(t, "a lesson that does not exist", p.Notices(), "This lesson's text could not be loaded.")
	p.Acted(func() { p.Classroom.LoadNextRun(classroom.NextLessonPrefix + "two-copies") })
	pagetest.Expect(t, "the next lesson waits for the start", fmt.Sprint(r.Lesson, slices.Contains(r.Verbs(), frame.Play)), "two-copiesfalse")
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
	r := pagetest.LessonRelay(t, second)
	r.Room.Seats[1].Member = 2
	p, _ := pagetest.InRoom(t, r)
	for _, c := range []struct {
		asked frame.Question
		want  string
	}{
		{frame.Question{Kind: frame.QuestionFromLesson, Index: 3, Open: true}, timer + "None of them, until N3 is back | N4 | N1"},
		{frame.Question{Kind: frame.QuestionFromLesson, Index: 3}, timer + "None of them, until N3 is back | *N4 | N1"},
		{frame.Question{Kind: frame.QuestionFromLesson, Index: 0}, ""},
		{frame.Question{Kind: frame.QuestionFromLesson, Index: 2}, ""}, // it asks nothing
		{frame.Question{Kind: frame.QuestionFromLesson, Index: 7}, ""}, // the run has not reached it
		{frame.Question{Kind: frame.QuestionFromLesson, Index: 9}, ""},
		{frame.Question{Kind: frame.QuestionWhoLeads, Term: 2, Right: 4, Open: true}, "Who will win the election in term 2? | N1 | N2 Ben | N3 | N4 | N5 | Nobody"},
		{frame.Question{Kind: frame.QuestionWillSurvive, Node: 3, Index: 2, Client: consensus.Client(1), Seq: 1, Right: frame.Yes}, "The leader N3 has crashed. It had not committed x=1. Will the next leader have it? | *Yes | No"},
	} {
		pagetest.Expect(t, fmt.Sprintf("%+v", c.asked), words(p.Classroom.RoomQuestion(&c.asked)), c.want)
	}

	for engine, want := range map[string]string{"multipaxos": "N2 Ben | Nobody", "synod": "N1 | N2 Ben | N3 | Nobody"} {
		r := pagetest.NewRelay()
		r.Script, r.Now = "engine "+engine+"\nnodes 3\nat 1ms request c1 via n2: set x 1\nat 1ms timeout n2\n", 50*ms
		p, _ := pagetest.InRoom(t, r)
		_, options, _ := strings.Cut(words(p.Classroom.RoomQuestion(&frame.Question{Kind: frame.QuestionWhoLeads, Term: p.Side().Node(2).Term, Open: true})), " | ")
		pagetest.Expect(t, "who can win a ballot of N2 in "+engine, options, want)
	}
}

func TestTheResultsHaveOnlyQuestionsThatThePageCanWord(t *testing.T) {
	r := pagetest.NewRelay()
	r.Script, r.Now = pagetest.LedByN1, 100*ms
	p, _ := pagetest.InRoom(t, r)
	r.Owns()
	vote := frame.Question{Number: 1, Kind: frame.QuestionWillAccept, Node: 2, Right: frame.Yes, Given: []frame.MemberAnswer{{Member: 2, Choice: frame.No}}}
	for i := 0; vote.Message == 0; i++ {
		if e := p.Side().Run.Event(i); e.Kind == trace.Send && e.Peer == 2 {
			vote.Message = e.ID
		}
	}
	r.Say(frame.ClosedQuestions{Run: 1, Names: []frame.MemberName{{Member: 1, Name: "Anna"}, {Member: 2, Name: "Ben"}}, List: []frame.Question{
		vote,
		{Number: 3, Kind: frame.QuestionFromLesson, Index: 1, Given: vote.Given}, // the page does not have the lesson
		{Number: 4, Kind: frame.QuestionWhoLeads, Term: 1, Right: 2, Given: []frame.MemberAnswer{{Member: 1, Choice: 1}}},
	}})
	pagetest.Expect(t, "the results", fmt.Sprint(p.Classroom.Class().Results),
		"[{1 1 Does N2 agree to RequestVote from N1 (term 1)? Yes [{2 Ben No}] false} {1 4 Who will win the election in term 1? N2 [{1 Anna N1}] false}]")
	pagetest.Expect(t, "the questions that are lacking", p.Classroom.Class().Lacking(), 1)
}

func TestALessonThatCannotBeLoadedIsAnErrorOnBothScreens(t *testing.T) {
	r := pagetest.LessonRelay(t, 0)
	r.Room.Lesson = "missing"
	student, _ := pagetest.InRoom(t, r)
	r.Say(frame.Questions{Mode: frame.AsksAndWaits, MillisLeft: 20_000, List: []frame.Question{{Number: 1, Kind: frame.QuestionFromLesson, Index: 3, Open: true}}})
	student.Player.ClearNotices() // as time does
	pagetest.Contains(t, "the student's notices", student.Notices(), "could not be loaded")
	pagetest.Contains(t, "the student's card", fmt.Sprint(student.Screen().Card.Paragraphs), "could not be loaded")
	r.Asked = nil
	for range 2 { // a relay that was restarted has forgotten the report
		r.Change(func(room *frame.Room) { room.Members[r.Me-1].LacksLesson = true })
		r.Change(func(room *frame.Room) { room.Members[r.Me-1].LacksLesson = false })
	}
	r.Change(func(room *frame.Room) { room.Members[r.Me-1].LacksLesson = true })
	r.Change(func(room *frame.Room) { room.Lesson = "leader-crash" })
	if lacks := (frame.Conduct{Verb: frame.SetLacksLesson, Value: 1}); !slices.Equal(r.Asked, []frame.Conduct{lacks, lacks, {Verb: frame.SetLacksLesson}}) {
		t.Errorf("the student reports %+v", r.Asked)
	}
	pagetest.Expect(t, "the notices with a lesson", student.Notices(), "")

	r = pagetest.LessonRelay(t, 0)
	teacher, _ := pagetest.InRoom(t, r)
	r.Change(func(room *frame.Room) { room.Members[1].LacksLesson = true })
	pagetest.Expect(t, "the notices of a classmate", teacher.Notices(), "")
	r.Owns()
	pagetest.Contains(t, "the teacher's notices", teacher.Notices(), "Ben could not load this lesson")

	teacher.SetPlatform(&lessonServer{lists: []string{"<html>Not found</html>"}})
	teacher.Classroom.LoadNextRun(classroom.NextLessonPrefix + "missing")
	pagetest.Contains(t, "the teacher's notices", teacher.Notices(), "could not be loaded")
}

func TestAPhoneOffersNoActionDuringALesson(t *testing.T) {
	for _, mode := range []frame.QuestionMode{frame.AsksNever, frame.AsksAndWaits} {
		r := pagetest.LessonRelay(t, 300*ms)
		r.Room.Rights, r.Room.Seats[0] = frame.MayAct, frame.Seat{Member: r.Me, State: frame.SeatInTab}
		p, _ := pagetest.InRoom(t, r)
		r.Say(frame.Questions{Mode: mode})
		p.Selection.Choose(view.Pick{Node: 1, T: -1}, 1, 1)
		for _, hasEnded := range []bool{false, true} {
			r.Change(func(room *frame.Room) { room.LessonEnded = hasEnded })
			v := p.Screen()
			buttons := pagetest.Enabled(slices.Concat(v.Popover.Buttons, v.Acts.NodeButtons))
			offers := []bool{strings.Contains(buttons, "timeout"), v.Acts.CanCrash, v.Acts.CanRequest, !v.Acts.HidesClusterFaults, !p.Traits().HidesRequests}
			if slices.Contains(offers, !hasEnded) {
				t.Errorf("mode %d, the lesson has ended: %t; the phone offers %v and %q", mode, hasEnded, offers, buttons)
			}
		}
	}
}

func TestAPhoneSaysWhomTheLessonWaitsFor(t *testing.T) {
	r := pagetest.LessonRelay(t, 600*ms)
	r.Room.State, r.Room.Members[0].Connected = frame.Playing, false
	p, _ := pagetest.InRoom(t, r)
	p.Narrow = true
	r.Say(frame.Questions{Mode: frame.AsksAndWaits, LessonStep: 2, LessonWait: frame.WaitsForOwner})
	pagetest.Expect(t, "the bar", p.Screen().Bar.StatusText, "The lesson is waiting for Anna.")
	pagetest.Expect(t, "the card", p.Screen().Card.Title, "The lesson is waiting for Anna.")
}

// The relay may stop where this page expects no step: it had no owner, or has kept the stop of another page.
func TestAPageNamesItsStopAgainIfTheRelayWaitsElsewhere(t *testing.T) {
	r := pagetest.LessonRelay(t, 500*ms)
	pagetest.InRoom(t, r)
	r.Owns()
	r.Say(frame.Questions{Mode: frame.AsksAndWaits, LessonStep: 2})
	r.LessonRequests()
	waits := frame.Questions{Mode: frame.AsksAndWaits, LessonStep: 2, LessonWait: frame.WaitsForPage}
	r.Say(waits, waits)
	pagetest.Expect(t, "the requests", r.LessonRequests(), "expect 600ms; ")

	waits.LessonWait = frame.WaitsForOwner
	r.Say(waits)
	pagetest.Expect(t, "the requests once the relay has given up", r.LessonRequests(), "expect 600ms; ")
}
