package classroom_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/components/dialogs"
	"parley/web/app/page/pagetest"
)

// An owner's page collects the answers of all runs and keeps them over a reload. In the saved file, no name can be
// taken for a formula.
func TestResultsOfAClass(t *testing.T) {
	r := pagetest.NewRelay()
	r.Room.Seats[1] = frame.Seat{}
	r.Room.Members[0].Name, r.Room.Members[1].Name = `=cmd("x");@y`, "Ben"
	p, _ := pagetest.InRoom(t, r)
	tell := func(q frame.Question) { r.Close(0, q) }
	q := frame.Question{Number: 1, Kind: frame.QuestionWhoLeads, Term: 1, Given: []frame.MemberAnswer{{Member: 1, Choice: 2}, {Member: 2, Choice: 1}}}
	r.Owns()
	tell(q)
	r.Change(func(room *frame.Room) { room.Seats[0].Member = 2 })
	q.Right = 1 // the run shows it later
	tell(q)
	r.Change(func(room *frame.Room) {
		room.RunNumber, room.Title = 2, "Again"
		room.Members = append(room.Members, frame.Member{Number: 4, Name: "Dora", Connected: true}) // she answers nothing
		room.Members = append(room.Members, frame.Member{Number: 5, Name: "Emil", Connected: true}) // he has no time to answer
	})
	r.Say(frame.Opened{Protocol: *p.Side().Run.Protocol, Machine: *p.Side().Run.Machine, Script: p.Side().Script, Setup: p.Side().Run.Setup}, frame.Head{})
	tell(frame.Question{Number: 1, Kind: frame.QuestionWhoLeads, Term: 2, Right: frame.No, Missed: []uint32{4}, Given: []frame.MemberAnswer{{Member: 2, Choice: 3}}})
	tell(frame.Question{Number: 2, Kind: frame.QuestionWhoLeads, Term: 3, Right: frame.Undecidable, Given: []frame.MemberAnswer{{Member: 2, Choice: 3}}})

	again := pagetest.NewRelay()
	again.Room = r.Room
	p, out := pagetest.Visit(t, again, p.Stored)
	p.Acted(p.Classroom.Dialog.Toggle)
	press(t, p, "results")
	if all := p.Classroom.Class().Results; fmt.Sprint(all[0].Score(), all[1].Score(), all[2].Score()) != "{1 2} {0 2} {0 0}" {
		t.Errorf("after a reload the results are %+v", all)
	}
	press(t, p, "save-results")
	want := strings.ReplaceAll(`Name,Correct,Asked,1. Who will win the election in term 1?,2. Again · Who will win the election in term 2?,3. Again · Who will win the election in term 3?
Correct answer,,,N1,Nobody,
"'=cmd(""x"");'@y",0,1,N2,,
Ben,1,2,N1,N3,N3
Dora,0,1,,(missed),
`, "\n", "\r\n")
	if out.Saved != want {
		t.Errorf("the file is\n%s\nwant\n%s", out.Saved, want)
	}
}

// whoLeads returns a closed question about a term, which Ben has answered correctly.
func whoLeads(number uint32) frame.Question {
	return frame.Question{
		Number: number, Kind: frame.QuestionWhoLeads, Term: consensus.Term(number), Right: 1,
		Given: []frame.MemberAnswer{{Member: 2, Choice: 1}},
	}
}

func TestResultsSayWhatThisBrowserLacks(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	r.Owns()
	warning := func() string {
		p.Classroom.ShowResults()
		return dialogs.NewRooms(p.Page).Warning
	}
	r.Close(0, whoLeads(1), whoLeads(2))
	r.Close(1, whoLeads(3))
	pagetest.Expect(t, "the room has dropped what this page saw", warning(), "")

	p, _ = pagetest.Visit(t, r, p.Stored)
	r.Close(3, whoLeads(4))
	pagetest.Expect(t, "the same after a reload", warning(), "")

	p, _ = pagetest.Visit(t, r, p.Stored)
	r.Close(6, whoLeads(7))
	r.Close(6, whoLeads(8))
	pagetest.Contains(t, "after an absence", warning(), "2 questions are missing")

	p, _ = pagetest.Visit(t, r, p.Stored)
	pagetest.Contains(t, "from the storage", warning(), "2 questions are missing")
}

func TestResultsOfARunThatARestartHasInterrupted(t *testing.T) {
	r := pagetest.NewRelay()
	r.Room.RunNumber = 2
	p, _ := pagetest.InRoom(t, r)
	r.Owns()
	vote := frame.Question{Number: 2, Kind: frame.QuestionWillAccept, Node: 2, Message: 1, Missed: []uint32{2}}
	r.Say(frame.ClosedQuestions{Run: 1, List: []frame.Question{whoLeads(1), vote}, Names: []frame.MemberName{{Member: 2, Name: "Ben"}}})
	r.Close(0, whoLeads(1))
	pagetest.Expect(t, "the scores", fmt.Sprint(p.Classroom.Class().Results.Students()), "[{2 Ben {2 2}}]")
	pagetest.Expect(t, "the questions that are lacking", p.Classroom.Class().Lacking(), 1)
}

func TestALateOwnerWordsEarlierStepsOfALesson(t *testing.T) {
	r := pagetest.LessonRelay(t, 3*second)
	r.Room.Lesson = ""
	p, out := pagetest.InRoom(t, r)
	out.Slow = true
	r.Change(func(room *frame.Room) { room.Lesson = "leader-crash" })
	r.Owns()
	r.Close(0,
		frame.Question{Number: 1, Kind: frame.QuestionFromLesson, Index: 3, Given: []frame.MemberAnswer{{Member: 2, Choice: 2}}},
		frame.Question{Number: 2, Kind: frame.QuestionFromLesson, Index: 7, Missed: []uint32{2}})
	p.Acted(out.Fetches[0])

	all := p.Classroom.Class().Results
	pagetest.Expect(t, "the first", fmt.Sprint(all[0]), "{1 1 The leader crashes · Which node will start an election? N4 [{2 Ben N4}] false}")
	pagetest.Expect(t, "the scores", fmt.Sprint(all.Students()), "[{2 Ben {1 2}}]")
}

func TestAPhoneCountsAsTheResultsDo(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	q := whoLeads(1)
	q.Missed = []uint32{1, 3}
	r.Say(frame.Questions{Mode: frame.AsksAndWaits, List: []frame.Question{q}})
	pagetest.Contains(t, "the phone", fmt.Sprint(p.Screen().Card.ResultText), "1 of 3 was right")
}

// Owners, projectors and members who have left are not counted.
func TestStartSaysHowManyAreThere(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	r.Owns()
	r.Change(func(room *frame.Room) {
		room.State = frame.Lobby
		room.Members = append(room.Members, frame.Member{Number: 4, Name: "Dora", Connected: true}, frame.Member{Number: 5, Name: "Emil"}, frame.Member{Number: 6, Name: "Projector view", Connected: true})
	})
	if label := p.Screen().Bar.Buttons[0].Label; label != "Start with 2 people" {
		t.Errorf("the button says %q", label)
	}
}
