package classroom_test

import (
	"testing"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/page/pagetest"
)

func TestMembersAreOfferedTheirOwnMoves(t *testing.T) {
	r := pagetest.NewRelay()
	r.Room.Rights = frame.MayControlNode
	p, _ := pagetest.InRoom(t, r)
	playOut := func() {
		r.Run(10 * consensus.Millisecond)
		p.Acted(p.Classroom.Room().GoLive)
	}
	expectMoves := func(who, want string) {
		t.Helper()
		got, moves := "", p.Screen().Moves
		for _, m := range moves.Messages {
			got += m.Route + ", "
		}
		for _, timer := range moves.Timers {
			got += timer.Name[:2]
		}
		pagetest.Expect(t, "the moves of "+who, got, want)
	}
	for _, line := range []string{"manual", "timeout n1"} {
		r.Did(1, frame.MemberRequest, line)
		playOut()
	}
	expectMoves("a student without a node", "")

	r.Change(func(room *frame.Room) { room.Seats[2] = frame.Seat{Member: r.Me, State: frame.SeatInTab} })
	expectMoves("a student", "N1 → N3, N3")
	pagetest.Expect(t, "a student can switch", p.Delivery.CanSwitch(), false)
	p.Acted(p.Delivery.DeliverAll)
	playOut()
	expectMoves("a student who has delivered all", "N3")

	r.Owns()
	pagetest.Expect(t, "an owner can switch", p.Delivery.CanSwitch(), true)
	pagetest.Expect(t, "an owner's messages", len(p.Screen().Moves.Messages), 2)
	p.SetViewpoint(2)
	expectMoves("an owner who looks at N2", "N1 → N2, N2")
	pagetest.Expect(t, "the title", p.Screen().Moves.Title, "In the network: 1 message for N2")
}

func TestTheTeachersCardYieldsToTheMoves(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	r.Owns()
	r.Say(frame.Questions{Mode: frame.AsksAndWaits})
	for _, c := range []struct {
		delivery, lesson   string
		card, moves, panel bool
	}{
		{delivery: "manual", moves: true, panel: true},
		{delivery: "automatic", card: true, panel: true},
		{delivery: "manual", lesson: "two-copies", card: true, moves: true},
	} {
		r.Did(1, frame.MemberRequest, c.delivery)
		r.Run(10 * consensus.Millisecond)
		p.Acted(p.Classroom.Room().GoLive)
		r.Change(func(room *frame.Room) { room.Lesson = c.lesson })
		if v := p.Screen(); v.Card.Open != c.card || v.Moves.IsShown != c.moves || v.HasQuizLayout == c.panel {
			t.Errorf("%+v: card %t, moves %t, panel %t", c, v.Card.Open, v.Moves.IsShown, !v.HasQuizLayout)
		}
	}
}

func TestAProjectorListsNoMoves(t *testing.T) {
	r, p := pagetest.NewRelay(), pagetest.NewVisitor(t, pagetest.Storage{})
	r.Room.Members[2].Owner, r.P, p.Relay = true, p, r
	p.Connect()
	p.Classroom.TakeOwnerKey("r/abc#wall")
	p.StartWith("r/abc")
	p.Load()
	r.Did(1, frame.MemberRequest, "manual")
	r.Run(10 * consensus.Millisecond)
	p.Acted(p.Classroom.Room().GoLive)
	pagetest.Expect(t, "delivery is manual", p.Delivery.IsManual(), true)
	pagetest.Expect(t, "the moves are shown", p.Screen().Moves.IsShown, false)
}
