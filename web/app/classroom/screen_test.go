package classroom_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
	"parley/web/render/picture/viewpoint"
	"parley/web/texts"
)

func TestTheButtonsOfAnOwnerFollowTheRoom(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	r.Owns()
	for _, c := range []struct {
		state       frame.RoomState
		left        uint32
		names, hint string
		verbs       []frame.Verb
	}{
		{frame.Lobby, 0, "start", "room.play-all", []frame.Verb{frame.Play}},
		{frame.Playing, 0, "pause step", "room.pause-all", []frame.Verb{frame.Pause, frame.Step}},
		{frame.Playing, 1001, "pause go-on", "room.pause-all", []frame.Verb{frame.Pause, frame.Play}},
		{frame.Paused, 0, "play step", "room.play-all", []frame.Verb{frame.Play, frame.Step}},
		{frame.Over, 0, "", "room.play-all", nil},
	} {
		r.Change(func(room *frame.Room) { room.State = c.state })
		r.Say(frame.Questions{MillisLeft: c.left})
		v := p.Screen()
		r.Asked = nil
		for _, button := range v.Bar.Buttons {
			p.Acted(button.Do)
		}
		if pagetest.Enabled(v.Bar.Buttons) != c.names || !slices.Equal(r.Verbs(), c.verbs) || v.Transport.PlayHint != texts.Get(c.hint) {
			t.Errorf("%+v: the buttons %q ask for %v, and Play says %q", c, pagetest.Enabled(v.Bar.Buttons), r.Verbs(), v.Transport.PlayHint)
		}
	}
}

func TestTheDialogOfAnOwnerShowsTheSettingsOfTheRoom(t *testing.T) {
	r := pagetest.NewRelay()
	r.Room.Rights, r.Room.Pace = frame.MayRequest, uint64(second)
	r.Room.Members[0].Connected = false
	p, _ := pagetest.InRoom(t, r)
	pagetest.Expect(t, "the speed of a guest", fmt.Sprint(p.Screen().Transport.Speed, p.Screen().Transport.SpeedDisabled), "1× true")
	r.Owns()
	r.Say(frame.Questions{Mode: frame.AsksAndAppliesAnswers})
	p.Classroom.Dialog.Toggle()
	v := p.Screen().Room
	pagetest.Expect(t, "the rights, the questions and the holder of N2", pagetest.Chosen(v.Rights)+pagetest.Chosen(v.QuestionModes)+pagetest.Chosen(v.Seats[1].Assignees), "232")
	pagetest.Expect(t, "the choices for N2: the relay, Ben and Cleo", len(v.Seats[1].Assignees), 3)
	pagetest.Expect(t, "the buttons for the members", fmt.Sprintf("%s|%s|%s", pagetest.Enabled(v.Members[0].Buttons), pagetest.Enabled(v.Members[1].Buttons), pagetest.Enabled(v.Members[2].Buttons)), "remove|appoint remove|")

	p.Acted(v.Members[1].Buttons[0].Do)
	p.Acted(v.Seats[2].Buttons[0].Do)
	p.Acted(p.Screen().Room.Seats[2].Buttons[0].Do)
	press(t, p, "leave") // one press of each of two buttons confirms nothing
	press(t, p, "end")
	pagetest.Expect(t, "the requests", len(r.Asked), 3)
	press(t, p, "end")
	want := []frame.Conduct{
		{Verb: frame.MakeOwner, Member: 2}, {Verb: frame.Claim, Node: 3, Value: frame.WithoutRestart},
		{Verb: frame.Release, Node: 3}, {Verb: frame.End},
	}
	if !slices.Equal(r.Asked, want) {
		t.Errorf("the relay was asked for %+v, want %+v", r.Asked, want)
	}
}

func TestDisabledActionsKeepTheirLabels(t *testing.T) {
	r := pagetest.NewRelay()
	r.Script = "engine synod\nnodes 3\n"
	p, _ := pagetest.InRoom(t, r)
	r.Change(func(room *frame.Room) { room.State = frame.Lobby })
	if a := p.Screen().Acts; !a.CannotAct || a.RequestLabel == "" || a.DuelLabel == "" || a.CrashLabel == "" {
		t.Errorf("the actions are %+v", a)
	}
}

func TestThePageSaysWhoRunsTheNodeOfASleepingTab(t *testing.T) {
	r := pagetest.NewRelay()
	r.Now = 100 * ms
	p, _ := pagetest.InRoom(t, r)
	r.Owns()
	r.Change(func(room *frame.Room) { room.Seats[1].State = frame.SeatAway })
	pagetest.Expect(t, "the caption", p.Screen().Acts.Caption, texts.Get("room.stands-in", "node", "N2"))
}

func TestAMemberMayCutOnlyTheirOwnLinks(t *testing.T) {
	r := pagetest.NewRelay()
	r.Room.Rights, r.Room.Seats[0] = frame.MayControlNode, frame.Seat{Member: r.Me, State: frame.SeatInTab}
	p, _ := pagetest.InRoom(t, r)
	for link, want := range map[view.NetworkLink]string{{2, 1}: "cut cut cut-both", {2, 3}: ""} {
		p.Selection.Choose(view.Pick{NetworkLink: link, T: -1}, 1, 1)
		pagetest.Expect(t, fmt.Sprint("the buttons of ", link), pagetest.Enabled(p.Screen().Popover.Buttons), want)
	}
	p.Selection.TogglePopover(workspace.PopoverPartition)
	pagetest.Expect(t, "the buttons of a partition", pagetest.Enabled(p.Screen().Popover.Buttons), "")
}

func TestAPhoneShowsTheEndOfItsLog(t *testing.T) {
	r := pagetest.NewRelay()
	r.Script = "nodes 3\nclients 1\nlatency 1ms jitter 0s\nat 1ms timeout n1\n"
	for i := range 7 {
		r.Script += fmt.Sprintf("at %d0ms request c1 via n1: set x %d\n", i+1, i+1)
	}
	r.Room.Rights, r.Room.Seats[2], r.Now = frame.MayControlNode, frame.Seat{Member: r.Me, State: frame.SeatInTab}, 74*ms
	p, _ := pagetest.InRoom(t, r)
	r.Say(frame.Questions{Mode: frame.AsksWithoutWaiting})
	scene := p.Scene(p.Side())
	pagetest.Contains(t, "the disk", viewpoint.Describe(&scene)[1], "voted for N1, x=2, x=3, x=4, x=5, x=6, x=7")
	pagetest.Contains(t, "the headline", p.Screen().Top.Headline, texts.Get("viewpoint.follows", "peer", "N1"))
	pagetest.Expect(t, "the buttons", pagetest.Enabled(p.Screen().Acts.NodeButtons), "timeout offline power cluster")
	p.Acted(p.PressCardNext)
	v := p.Screen()
	pagetest.Contains(t, "the headline after the main button", v.Top.Headline, "you are down")
	pagetest.Expect(t, "the main button", v.Card.NextLabel, texts.Get("pop.restart.mine", "node", "N3"))
}

func TestAMemberStopsAndKillsTheirNode(t *testing.T) {
	r := pagetest.NewRelay()
	r.Script = "engine kafka\n"
	r.Room.Rights, r.Room.Seats[2], r.Now = frame.MayControlNode, frame.Seat{Member: r.Me, State: frame.SeatInTab}, 100*ms
	p, _ := pagetest.InRoom(t, r)
	r.Say(frame.Questions{Mode: frame.AsksWithoutWaiting})
	pagetest.Contains(t, "the node's buttons", pagetest.Enabled(p.Screen().Acts.NodeButtons), "power kill stop")
	p.Acted(p.Screen().Card.SignalButtons[1].Do)
	pagetest.Contains(t, "the headline", p.Screen().Top.Headline, "shutting down")
	pagetest.Expect(t, "the card's buttons during a stop", pagetest.Enabled(p.Screen().Card.SignalButtons), "kill")
	for _, b := range p.Screen().Acts.NodeButtons {
		if b.Name == "kill" {
			p.Acted(b.Do)
		}
	}
	pagetest.Expect(t, "the card's buttons after a kill", pagetest.Enabled(p.Screen().Card.SignalButtons), "")
}

func TestTheTeacherReadsSixNamesOfALongList(t *testing.T) {
	for students, ends := range map[int]string{7: "P5, P6, P7", 8: "P5, P6, " + texts.Get("play.more", "n", "2")} {
		r := pagetest.NewRelay()
		for n := range students {
			r.Room.Members = append(r.Room.Members, frame.Member{Number: uint32(n + 4), Name: fmt.Sprint("P", n+1), Connected: true})
		}
		p, _ := pagetest.InRoom(t, r)
		r.Owns()
		r.Say(frame.Questions{Mode: frame.AsksAndWaits, MillisLeft: 1001, List: []frame.Question{{Kind: frame.QuestionWhoLeads, Term: 1, Open: true}}})
		if c := p.Screen().Card; !strings.Contains(pagetest.Said(c.ResultText), ends) || c.Title != "2 s left" {
			t.Errorf("with %d pupils the card says %q and %q", students, c.Title, pagetest.Said(c.ResultText))
		}
	}
}

func TestAMemberLooksBackBeforeTheirNodeWasAdded(t *testing.T) {
	r := pagetest.NewRelay()
	r.Script, r.Now = pagetest.RoomScript+"at 50ms add n4\n", 100*ms
	r.Room.Seats = append(r.Room.Seats, frame.Seat{Member: r.Me, State: frame.SeatInTab})
	p, _ := pagetest.InRoom(t, r)
	r.Say(frame.Questions{Mode: frame.AsksWithoutWaiting})
	p.Playback.JumpTo(10 * ms)
	pagetest.Contains(t, "the headline", p.Screen().Top.Headline, texts.Get("viewpoint.idle", "node", "N4"))
}

// N1 crashes with x=1 in its log. The entry is overwritten after N1 has restarted.
func TestAQuestionNamesItsWriteAtEveryMoment(t *testing.T) {
	r := pagetest.NewRelay()
	r.Script, r.Now = "nodes 3\nclients 2\nlatency 10ms jitter 0s\nat 1ms timeout n1\nat 100ms request c1 via n1: set x 1\n"+
		"at 105ms partition n1 | n2 n3\nat 115ms crash n1\nat 120ms timeout n2\nat 200ms heal all\nat 200ms restart n1\n", 400*ms
	p, _ := pagetest.InRoom(t, r)
	survives := frame.Question{Number: 1, Kind: frame.QuestionWillSurvive, Node: 1, Index: 2, Client: consensus.Client(1), Seq: 1}
	for _, at := range []consensus.Time{400 * ms, 115 * ms, 0} {
		p.Playback.JumpTo(at)
		pagetest.Expect(t, "the question", p.Classroom.RoomQuestion(&survives).Text, "The leader N1 has crashed. It had not committed x=1. Will the next leader have it?")
	}
}

// lessonServer answers each request for the list of lessons with the next of its lists. "" is a failure.
type lessonServer struct {
	pagetest.Platform
	lists []string
}

func (s *lessonServer) FetchLesson(_ string, done func(files, why string)) {
	list := s.lists[0]
	s.lists = s.lists[1:]
	done(list, "")
}

func TestTheListOfLessonsIsFetchedUntilItArrives(t *testing.T) {
	p, _ := pagetest.InRoom(t, pagetest.NewRelay())
	p.Classroom.Lessons, p.Classroom.Dialog.Open = nil, false
	p.SetPlatform(&lessonServer{lists: []string{"", "stop raft Stop\n", ""}})
	for _, want := range []int{0, 1, 1} {
		p.Classroom.Dialog.Toggle()
		pagetest.Expect(t, "the number of lessons", len(p.Classroom.Lessons), want)
		p.Classroom.Dialog.Toggle()
	}
}
