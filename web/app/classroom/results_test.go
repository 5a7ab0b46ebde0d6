package classroom_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/live/frame"
	"parley/web/app/page/pagetest"
)

// An owner's page collects the answers of all runs and keeps them over a reload. In the saved file, no name can be
// taken for a formula.
func TestResultsOfAClass(t *testing.T) {
	r := pagetest.NewRelay()
	r.Room.Seats[1] = frame.Seat{}
	r.Room.Members[0].Name, r.Room.Members[1].Name = `=cmd("x");@y`, "Ben"
	p, _ := pagetest.InRoom(t, r)
	tell := func(q frame.Question) { r.Say(frame.Questions{Mode: frame.AsksAndWaits, List: []frame.Question{q}}) }
	q := frame.Question{Number: 1, Kind: frame.QuestionWhoLeads, Term: 1, Given: []frame.MemberAnswer{{Member: 1, Choice: 2}, {Member: 2, Choice: 1}}}
	tell(q)
	if len(p.Classroom.Room().Results) > 0 {
		t.Error("the page of a pupil collects results")
	}
	q.Open = true
	tell(q)
	r.Owns()
	if len(p.Classroom.Room().Results) > 0 {
		t.Error("an open question has a result")
	}
	q.Open = false
	tell(q)
	r.Change(func(room *frame.Room) { room.Seats[0].Member = 2 })
	q.Right = 1 // the run shows it later
	tell(q)
	r.Change(func(room *frame.Room) {
		room.RunNumber, room.Title = 2, "Again"
		room.Members = append(room.Members, frame.Member{Number: 4, Name: "Dora", Connected: true}) // she answers nothing
		room.Members = append(room.Members, frame.Member{Number: 5, Name: "Emil", Connected: true}) // he has no time to answer
	})
	tell(frame.Question{Number: 1, Kind: frame.QuestionWhoLeads, Term: 2, Right: frame.No, Missed: []uint32{4}, Given: []frame.MemberAnswer{{Member: 2, Choice: 3}}})
	tell(frame.Question{Number: 2, Kind: frame.QuestionWhoLeads, Term: 3, Right: frame.Undecidable, Given: []frame.MemberAnswer{{Member: 2, Choice: 3}}})

	again := pagetest.NewRelay()
	again.Room = r.Room
	p, out := pagetest.Visit(t, again, p.Stored)
	p.Acted(p.Classroom.Dialog.Toggle)
	press(t, p, "results")
	if all := p.Classroom.Room().Results; fmt.Sprint(all[0].Score(), all[1].Score(), all[2].Score()) != "{1 2} {0 2} {0 0}" {
		t.Errorf("after a reload the results are %+v", all)
	}
	press(t, p, "save-results")
	want := "\ufeff" + strings.ReplaceAll(`"Name","Correct","Asked","1. Who will win the election in term 1?","2. Again · Who will win the election in term 2?","3. Again · Who will win the election in term 3?"
"Correct answer","","","N1","Nobody",""
"'=cmd(""x"");'@y","0","1","N2","",""
"Ben","1","2","N1","N3","N3"
"Dora","0","1","","",""
`, "\n", "\r\n")
	if out.Saved != want {
		t.Errorf("the file is\n%s\nwant\n%s", out.Saved, want)
	}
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
