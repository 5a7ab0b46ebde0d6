package pagetest

import (
	"fmt"
	"testing"

	"parley/consensus"
	"parley/live/frame"
)

// LessonRelay returns a room that runs the lesson "The leader crashes", and has reached a moment. Its questions come at
// 600 ms (step 3) and at 1.3 s (step 7).
func LessonRelay(t testing.TB, now consensus.Time) *Relay {
	t.Helper()
	all, err := AllLessons()
	if err != nil {
		t.Fatal(err)
	}

	r := NewRelay()
	r.Script, r.Now = all["leader-crash"]["run.txt"], now
	r.Room.Lesson = "leader-crash"
	r.Room.Seats = make([]frame.Seat, 5)
	return r
}

// Close sends closed questions of the current run, as an owner gets them. The room has dropped some others.
func (r *Relay) Close(dropped uint32, questions ...frame.Question) {
	closed := frame.ClosedQuestions{Run: r.Room.RunNumber, List: questions, Dropped: dropped}
	for _, m := range r.Room.Members {
		closed.Names = append(closed.Names, frame.MemberName{Member: m.Number, Name: m.Name})
	}
	r.Say(closed)
}

// LessonRequests returns what the page has told the relay about the lesson, and forgets it.
func (r *Relay) LessonRequests() (all string) {
	for _, c := range r.Asked {
		switch c.Verb {
		case frame.AskQuestion:
			all += fmt.Sprint("ask ", c.Value, "; ")
		case frame.ShowStep:
			all += fmt.Sprint("show ", c.Value, "; ")
		case frame.ExpectStep:
			all += fmt.Sprint("expect ", consensus.Time(c.Value)/ms*ms, "; ")
		}
	}
	r.Asked = nil
	return all
}

// FollowLesson does what the page of an owner tells the relay, until the page expects no more steps. It calls onStop
// whenever the World waits for the class.
func (r *Relay) FollowLesson(mode frame.QuestionMode, onStop func(request frame.Conduct)) {
	state := frame.Questions{Mode: mode}
	r.Say(state)
	for stopTime := consensus.Time(0); len(r.Asked) > 0; {
		requests := r.Asked
		r.Asked = nil
		for _, c := range requests {
			switch c.Verb {
			case frame.ExpectStep:
				stopTime = consensus.Time(c.Value)
			case frame.EndLesson:
				stopTime = 0
			case frame.ShowStep:
				state.LessonStep = uint32(c.Value)
				state.LessonWait = frame.WaitsForReaders
				r.Say(state)
				onStop(c)
			case frame.AskQuestion:
				state.LessonWait, state.MillisLeft = frame.NoLessonWait, 1000
				state.List = []frame.Question{{Number: uint32(c.Value), Kind: frame.QuestionFromLesson, Index: consensus.Index(c.Value), Open: true}}
				r.Say(state)
				onStop(c)
				state.MillisLeft, state.List[0].Open = 0, false
			}
		}

		if stopTime >= max(r.Now, 1) {
			r.Run(stopTime - r.Now)
			state.LessonWait = frame.WaitsForPage
			r.Say(state)
		}
	}
}
