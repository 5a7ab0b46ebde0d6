package classroom_test

import (
	"fmt"
	"testing"

	"parley/live/frame"
	"parley/web/app/page/pagetest"
)

// secondTab opens the room in a browser whose first tab is a member.
func secondTab(t *testing.T) (*pagetest.Visitor, *pagetest.Relay, pagetest.Storage) {
	r, store := pagetest.NewRelay(), pagetest.Storage{"places": "abc first", "name": "Eve"}
	r.Refuses = frame.CloseDuplicateTab
	p, _ := pagetest.Visit(t, r, store)
	r.Refuses = 0
	return p, r, store
}

func TestASecondTabJoinsOnlyByChoice(t *testing.T) {
	p, r, _ := secondTab(t)
	pagetest.Expect(t, "the title", p.Screen().Room.Title, "You are already in this room")
	p.Acted(p.Classroom.Dialog.Submit)
	pagetest.Expect(t, "the attempts after Enter", len(r.Joined), 1)

	p.Press("somebody-else")
	pagetest.Expect(t, "the name that is offered", p.Classroom.Dialog.Name.Text, "")
	p.Classroom.Dialog.Name.Edit("Fay")
	p.Press("watch")
	pagetest.Expect(t, "the new member and its token", r.Joined[1].Name+r.Joined[1].Token, "Fay")
}

func TestASecondTabTakesOverFromAClosedOne(t *testing.T) {
	p, r, _ := secondTab(t)
	p.Press("again")
	pagetest.Expect(t, "the token", r.Joined[1].Token, "first")
}

func TestLeavingASecondTabKeepsTheFirstOnesToken(t *testing.T) {
	p, _, store := secondTab(t)
	p.Press("playground")
	pagetest.Expect(t, "the browser's tokens", store["places"], "abc first")
}

func TestAnOldInvitationJoinsAsTheSameMember(t *testing.T) {
	r, store := pagetest.NewRelay(), pagetest.Storage{"name": "Eve"}
	p, _ := pagetest.Visit(t, r, store)
	store["places"] = "abc first" // another tab joins
	p.Press("watch")
	pagetest.Expect(t, "the token", r.Joined[0].Token, "first")
}

func TestLeavingTheWallChangesTheAddress(t *testing.T) {
	r, p, out := pagetest.NewRelay(), pagetest.NewVisitor(t, pagetest.Storage{}), &pagetest.Platform{}
	r.P, p.Relay = p, r
	p.SetPlatform(out)
	out.Address = p.Classroom.TakeOwnerKey("r/abc#wall")
	p.StartWith("r/abc")
	p.Load()

	p.Press("card-back")
	pagetest.Expect(t, "the address", out.Address, "r/abc")
}

func TestAPhoneWithoutAQuestionShowsThePause(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	r.Say(frame.Questions{Mode: frame.AsksAndWaits})
	playing := fmt.Sprint(p.Screen().Card.Paragraphs)

	r.Change(func(room *frame.Room) { room.State = frame.Paused })
	pagetest.Contains(t, "the card", fmt.Sprint(p.Screen().Card.Paragraphs), "Paused for everyone.")
	r.Change(func(room *frame.Room) { room.State = frame.Playing })
	pagetest.Expect(t, "the card after the pause", fmt.Sprint(p.Screen().Card.Paragraphs), playing)
}
