package classroom_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/app/classroom"
	"parley/web/app/components"
	"parley/web/app/components/widget"
	"parley/web/app/page"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/text/inspect"
)

const (
	ms     = consensus.Millisecond
	second = consensus.Second
)

func TestNamesOfOthersCannotDisturb(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	r.Change(func(room *frame.Room) {
		room.Members[0].Name = "\u202eEve\u200b\n<b>"
		room.Members[1].Name = "\x00 \u2066"
	})
	v := p.Screen()
	if v.Room.Title = ""; v.Bar.Seats[1].MemberName != "Someone" {
		t.Errorf("a name of nothing is shown as %q", v.Bar.Seats[1].MemberName)
	}
	p.Classroom.Dialog.Toggle()
	if got := p.Screen().Room.Members[0].Name; got != "Eve<b>" {
		t.Errorf("an odd name is shown as %q", got)
	}
}

func TestTheCursorFollowsTheRelay(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	const tick = second / 60
	var last, most consensus.Time
	for i := range 600 {
		if i%3 == 0 { // the relay reports each twentieth of a second
			r.Run(consensus.Time(r.Room.Pace) / 20)
		}
		p.Tick(tick)
		if p.Side().Cursor.T < last || p.Side().Cursor.T > r.Now {
			t.Fatalf("the cursor went from %d to %d, the relay is at %d", last, p.Side().Cursor.T, r.Now)
		}
		if i > 120 {
			most = max(most, p.Side().Cursor.T-last)
			if p.Side().Cursor.T == last {
				t.Fatalf("frame %d: the cursor stands still while the room plays", i)
			}
		}
		last = p.Side().Cursor.T
	}
	// A sixtieth of a second at this pace is a sixth of a millisecond.
	if want := consensus.Time(r.Room.Pace) / 60; most > 2*want {
		t.Errorf("the cursor jumped by %d ns, and %d is its pace", most, want)
	}
	if behind := r.Now - p.Side().Cursor.T; behind > consensus.Time(r.Room.Pace)/4 {
		t.Errorf("it is %d ns behind", behind)
	}
	// What was hurried through is caught up with soon.
	r.Run(second)
	p.Play(2 * second)
	if behind := r.Now - p.Side().Cursor.T; behind > consensus.Time(r.Room.Pace)/4 {
		t.Errorf("after a quiet stretch it is %d ns behind", behind)
	}
	// And when the room stands still, the cursor is where the room is.
	r.Change(func(room *frame.Room) { room.State = frame.Paused })
	p.Play(second)
	if p.Side().Cursor.T != r.Now || !p.Playback.IsLive() {
		t.Errorf("the room stands at %d, the cursor at %d", r.Now, p.Side().Cursor.T)
	}
	for _, f := range p.Engines[0].To {
		t.Errorf("%v was sent", f)
	}
}

func TestLookingBackIsOnesOwn(t *testing.T) {
	r := pagetest.NewRelay()
	r.Room.Rights = frame.MayAct
	p, out := pagetest.InRoom(t, r)
	for range 40 {
		r.Run(50 * ms)
		p.Play(second / 10)
	}
	if !p.Leads() {
		t.Fatalf("there is no leader yet: %q", p.Screen().Top.Headline)
	}
	p.Step(-1)
	at := p.Side().Cursor
	if p.Playback.IsLive() || len(r.Asked) != 0 || p.Player.IsPlaying() {
		t.Fatal("stepping back asked the room for something, or did not leave its head")
	}
	r.Run(100 * ms)
	p.Play(second)
	if p.Side().Cursor != at || p.Player.End() != r.Now {
		t.Errorf("who looks back is at %+v, was at %+v; seen up to %d of %d", p.Side().Cursor, at, p.Player.End(), r.Now)
	}
	if v := p.Screen(); !strings.Contains(v.Bar.StatusText, "looking at the past") || v.Transport.AtEnd {
		t.Errorf("the strip says %q", v.Bar.StatusText)
	}

	// To act there is to fork, in another tab.
	p.Acted(p.Actions.CrashLeader)
	v := p.Screen()
	if n := v.Notices; len(n) != 1 || n[0].Do == nil || !strings.Contains(n[0].Text, "your own copy") {
		t.Fatalf("acting in the past is told as %+v", n)
	}
	out.Blocked = true
	p.Acted(v.Notices[0].Do)
	if n := p.Screen().Notices; len(n) != 1 || !strings.Contains(n[0].Text, "blocked") {
		t.Fatalf("a tab that was not allowed is told as %+v", n)
	}
	out.Blocked = false
	p.Acted(p.Screen().Notices[0].Do)
	if len(out.Opened) != 1 || p.Classroom.Room() == nil || r.Left != 0 {
		t.Fatalf("opened were %q, in the room: %v", out.Opened, p.Classroom.Room() != nil)
	}
	code, moment, _ := strings.Cut(strings.TrimPrefix(out.Opened[0], "#"), "&t=")
	rec, err := replay.ReadLink(code)
	if err != nil || rec.End != at.T || moment != scenario.FormatSpan(at.T) {
		t.Errorf("the fork ends at %d and opens at %s, want %d: %v", rec.End, moment, at.T, err)
	}

	// Played from there, it meets the room again; or Live leads to it at once.
	p.Acted(p.TogglePlay)
	if !p.Player.IsPlaying() || len(r.Asked) != 0 {
		t.Fatal("it does not play for the viewer alone")
	}
	p.Playback.SetSpeed(playback.SpeedMax)
	p.Until("the room", p.Playback.IsLive)
	p.Playback.JumpTo(0)
	p.Playback.GoLive()
	if !p.Playback.IsLive() || p.Side().Cursor.T != r.Now {
		t.Errorf("live, the cursor is at %d, the room at %d", p.Side().Cursor.T, r.Now)
	}
	// At the head an act is the room's.
	p.Acted(p.Actions.CrashLeader)
	if got := p.Screen().Bar.LatestAction; !strings.HasPrefix(got, "You crashed N") {
		t.Errorf("one's own act is told as %q", got)
	}
	p.Play(second)
	if p.Side().Leader() != consensus.None {
		t.Error("the leader did not crash")
	}
}

func TestWhoMayNotActIsToldWhy(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	r.Run(second)
	p.Play(2 * second)
	asked := len(r.Asked)
	v := p.Screen()
	if a := v.Acts; a.CanRequest || a.CanCrash || a.CanSplit || a.CanHeal || a.CanRestart || a.History.CanUndo() || !strings.Contains(a.Caption, "Only Anna can act") {
		t.Errorf("the buttons are %+v", a)
	}
	p.Selection.Choose(view.Pick{Node: 1, T: -1}, 1, 1)
	for _, a := range p.Screen().Popover.Buttons {
		if !a.Disabled && a.Name != "inspect" && a.Name != "viewpoint" {
			t.Errorf("the small panel offers to %s", a.Name)
		}
	}
	events := p.Side().Run.Len()
	for name, act := range map[string]func(){
		"crash": func() { p.Actions.CrashOrRestart(1) }, "heal": p.Actions.Heal, "write": func() { p.Requests.SendWrite(0) }, "line": func() { p.Actions.ActLine("crash n1") },
		"step": func() { p.Step(1) }, "speed": func() { p.Playback.SetSpeed(9) }, "hurry": func() { p.Playback.SetSkipQuietTime(false) },
	} {
		p.Player.List = nil
		p.Acted(act)
		if !strings.Contains(p.Notices(), "Only Anna") {
			t.Errorf("%s: the notices are %q", name, p.Notices())
		}
	}
	p.Player.List = nil
	p.Command("get", "x")
	pagetest.Contains(t, "the notices about a command", p.Notices(), "Only Anna")
	p.RunCommand("type-command")
	if menu := p.Screen().Popover; !menu.Command.Disabled || !strings.Contains(menu.Description, "Only Anna") {
		t.Errorf("the form says %q", menu.Description)
	}
	if p.Side().Run.Len() != events || len(r.Asked) != asked {
		t.Error("something was done all the same")
	}
	// Pausing is for oneself then.
	p.Acted(p.TogglePlay)
	if p.Playback.IsLive() || len(r.Asked) != asked {
		t.Error("a viewer's pause is not their own")
	}
	p.Playback.GoLive()
	r.Owns()
	if a := p.Screen().Acts; !a.CanRequest || !a.CanSplit || a.History.CanUndo() {
		t.Errorf("when everybody may act the buttons are %+v", a)
	}
	p.Acted(p.TogglePlay)
	p.Acted(func() { p.Step(1) })
	if got := r.Verbs()[asked:]; !slices.Equal(got, []frame.Verb{frame.Pause, frame.Step}) {
		t.Errorf("it asked for %v", got)
	}
}

// In a room, a function for solo runs either does nothing or asks before it leaves the room.
func TestARoomIsNotLeftByAccident(t *testing.T) {
	r := pagetest.NewRelay()
	p, out := pagetest.InRoom(t, r)
	r.Run(second)
	for name, act := range map[string]func(){
		"compare": p.ToggleCompare,
	} {
		p.Player.List = nil
		p.Acted(act)
		if !strings.Contains(p.Notices(), "Leave the room first") || p.Classroom.Room() == nil || p.Player.IsComparing() {
			t.Errorf("%s: the notices are %q, in the room: %v", name, p.Notices(), p.Classroom.Room() != nil)
		}
	}
	for name, act := range map[string]func(){
		"algorithm": func() { p.NewRuns.ChooseAlgorithm("synod") }, "example": func() { p.PlayScenario("raft-leader-crash") }, "new run": p.NewRuns.Start,
		"file": func() { p.OpenText(pagetest.RoomScript) },
	} {
		p.Player.List = nil
		p.Acted(act)
		if !strings.Contains(p.Notices(), "Only Anna, who owns this room") || len(r.Loads) > 0 {
			t.Errorf("%s: the notices are %q", name, p.Notices())
		}
	}
	if p.Stored["run.script"] != "" {
		t.Error("the run of the room was kept as one's own")
	}
	// Sharing gives a link of the room as far as it has come, and stays.
	p.Playback.JumpTo(second / 2)
	p.Acted(p.ToggleShare)
	v := p.Screen().Sharing
	if !v.Share.HasLink || out.Address != "" || len(r.Asked) != 0 {
		t.Fatalf("the dialog is %+v, the address bar shows %q", v, out.Address)
	}
	code, _, _ := strings.Cut(strings.TrimPrefix(v.Rows[0].Text, "https://parley.example/#"), "&")
	rec, err := replay.ReadLink(code)
	if err != nil || rec.End != r.Now {
		t.Errorf("the link holds the run up to %d, the room is at %d: %v", rec.End, r.Now, err)
	}
	p.ToggleShare()
	p.Classroom.Dialog.Toggle()
	press(t, p, "leave")
	if p.Classroom.Room() == nil {
		t.Fatal("pressed once, it is left")
	}
	events := p.Side().Head.EventCount
	press(t, p, "leave")
	if p.Classroom.Room() != nil || r.Left != 1 || !strings.HasPrefix(out.Address, "#") || p.Stored["run.room.abc"] != "" {
		t.Fatalf("in the room: %v, left %d times, the address is %q", p.Classroom.Room() != nil, r.Left, out.Address)
	}
	p.Until("the run", func() bool { return p.Origin().State != "" })
	if o := p.Origin(); o.State != "same" || p.Side().Head.EventCount < events || p.Player.End() != r.Now {
		t.Errorf("the run that stays is %+v, with %d of %d events, seen up to %d", o, p.Side().Head.EventCount, events, p.Player.End())
	}
	// What the relay still says is not of this run.
	before := p.Side().Run.Len()
	r.Say(frame.Head{Time: 9 * second}, frame.Did{Line: "crash n1"}, frame.Room{})
	if p.Side().Head.Time == 9*second || p.Side().Run.Len() != before {
		t.Error("a room that was left disturbs the run after it")
	}
}

func TestEveryCloseCodeHasASentenceAndAWayOn(t *testing.T) {
	codes := []uint32{1000, 1009,
		frame.CloseMalformed, frame.CloseBadHello, frame.CloseVersion, frame.CloseNoRoom, frame.CloseUnknownToken, frame.CloseWrongSeat, frame.CloseWrongEffects,
		frame.CloseDuplicateTab, frame.CloseEnded, frame.CloseRemoved, frame.CloseRunTooLarge}
	said := map[string]uint32{}
	for _, code := range append(codes, 4999) {
		r := pagetest.NewRelay()
		p, out := pagetest.InRoom(t, r)
		r.Run(second)
		r.Say(frame.ConnStatus{State: frame.Closed, CloseCode: code})
		v := p.Screen()
		if other, twice := said[v.Room.Description]; v.Room.Kind != "closed" || !v.Classroom.Dialog.Open || v.Bar.State != "closed" || twice {
			t.Errorf("%d is told as %q, as %d is; the dialog is %+v", code, v.Room.Description, other, v.Room)
		}
		said[v.Room.Description] = code
		if len(v.Room.Buttons) < 2 {
			t.Errorf("%d: the ways on are %+v", code, v.Room.Buttons)
		}
		// Nothing that was seen is lost.
		press(t, p, "keep")
		if p.Classroom.Room() != nil || p.Player.End() != r.Now || out.Address == "" {
			t.Errorf("%d: kept is a run of %d, the room was at %d", code, p.Player.End(), r.Now)
		}
	}
	// Particular ways on.
	after := func(code uint32) (*pagetest.Visitor, *pagetest.Platform, *pagetest.Relay) {
		r := pagetest.NewRelay()
		p, out := pagetest.InRoom(t, r)
		r.Say(frame.ConnStatus{State: frame.Closed, CloseCode: code})
		return p, out, r
	}
	if p, out, _ := after(frame.CloseVersion); out != nil {
		press(t, p, "reload")
		if out.Reloads != 1 {
			t.Error("an old page is not loaded anew")
		}
	}
	p, _, r := after(frame.CloseDuplicateTab)
	press(t, p, "somebody-else")
	if v := p.Screen().Room; v.Kind != "join" || v.Page.Classroom.Dialog.Name.Text != "" {
		t.Errorf("who is there twice sees %+v", v)
	}
	p.Classroom.Dialog.Name.Edit("Dora")
	p.Acted(p.Classroom.Dialog.Submit)
	if n := len(r.Joined); n != 2 || r.Joined[1].Token != "" {
		t.Errorf("joined as somebody new: %+v", r.Joined)
	}
	p, _, r = after(1012)
	press(t, p, "again")
	if n := len(r.Joined); n != 2 || r.Joined[1].Token != "secret" || p.Player.Phase() != player.Running || p.Screen().Bar.State != "live" || p.Classroom.Dialog.Open {
		t.Errorf("tried again: %+v; the strip is %+v", r.Joined, p.Screen().Bar)
	}
	p, out, _ := after(frame.CloseNoRoom)
	press(t, p, "another")
	if v := p.Screen(); v.Room.Kind != "tabs" || !v.Classroom.Dialog.Open || p.Classroom.Room() != nil || out.Address != "" {
		t.Errorf("another room is made with %+v", v.Room)
	}
}

func TestTheConnectionIsToldInSentences(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	r.Change(func(room *frame.Room) { room.Seats[0] = frame.Seat{Member: 3, State: frame.SeatInTab} })
	says := func(want string) {
		t.Helper()
		if got := p.Screen().Bar.StatusText; !strings.Contains(got, want) {
			t.Errorf("the strip says %q, want %q", got, want)
		}
	}
	r.Say(frame.ConnStatus{State: frame.Lost, RetryMillis: 2400})
	says("in 3 seconds")
	if a := p.Screen().Acts; a.CanRequest || !strings.Contains(a.Caption, "lost") {
		t.Errorf("without a connection the buttons are %+v", a)
	}
	r.Say(frame.ConnStatus{State: frame.Connecting})
	says("Connecting")
	r.Say(frame.ConnStatus{State: frame.Connected})
	says("Live, at 1/100")
	r.Change(func(room *frame.Room) { room.Seats[1].State = frame.SeatAway })
	if marks := components.SeatStatuses(p.Page); marks[1].AwayLabel == "" || marks[1].PersonName != "Ben" || !marks[0].IsLocal || marks[2].PersonName != "" {
		t.Errorf("the ring marks %+v", marks)
	}
	r.Change(func(room *frame.Room) { room.Seats[1].State = frame.SeatGone })
	r.Run(100 * ms)
	r.Did(0, frame.TabGone, "crash n2")
	if got := p.Screen().Bar.LatestAction; got != "N2’s tab was closed, so N2 crashed." {
		t.Errorf("a tab that was closed is told as %q", got)
	}
	r.Did(1, frame.MemberRequest, "crash n3")
	if got := p.Screen().Bar.LatestAction; got != "Anna crashed N3." || p.Player.Announcement != got {
		t.Errorf("what Anna did is told as %q, and spoken as %q", got, p.Player.Announcement)
	}
	r.Did(0, frame.TabBack, "restart n2")
	if got := p.Screen().Bar.LatestAction; !strings.Contains(got, "N2 restarts from its disk") {
		t.Errorf("a tab that is back is told as %q", got)
	}
	r.Change(func(room *frame.Room) { room.State = frame.Paused })
	says("Paused")
	r.Owns()
	if a := p.Screen().Bar.Buttons; len(a) != 2 || a[0].Name != "play" || a[1].Name != "step" {
		t.Errorf("the owner can press %+v", a)
	}
}

func TestWhyMyNodeRefused(t *testing.T) {
	r := pagetest.NewRelay()
	r.Room.Rights = frame.MayAct
	r.Room.Seats[0] = frame.Seat{Member: 3, State: frame.SeatInTab}
	p, _ := pagetest.InRoom(t, r)
	// A node that wants to lead twice within a flight is refused by itself and others: let
	// all time out at once.
	r.Run(20 * ms)
	for _, line := range []string{"timeout n2 election", "timeout n3 election"} {
		r.Did(1, frame.MemberRequest, line)
	}
	r.Run(second / 2)
	p.Play(3 * second)
	v := p.Screen().Bar
	if v.OwnNodesLabel != "You are N1" || !strings.HasPrefix(v.RefusalText, "last rejection: N1") || v.RefusalHint == "" {
		t.Fatalf("the strip is %+v", v)
	}
	p.Acted(func() { p.Playback.JumpToEvent(0, v.RefusalEvent) })
	if p.Playback.IsLive() || p.Side().Run.Event(v.RefusalEvent).Node != 1 {
		t.Error("pressing it does not show the moment")
	}
	p.Playback.GoLive()
	p.Classroom.InspectOwnNode()
	if l := p.Screen().Inspector.Lists; len(l) != 1 || !strings.Contains(l[0].Title, "N1") {
		t.Errorf("its inbox is %+v", l)
	}
}

func TestTheOwnerSendsSomebodyAway(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	p.Classroom.Dialog.Toggle()
	act := func(member int, name string) *widget.Button {
		for i := range p.Screen().Room.Members[member].Buttons {
			if a := &p.Screen().Room.Members[member].Buttons[i]; a.Name == name {
				return a
			}
		}
		return nil
	}
	if act(1, "remove") != nil {
		t.Error("who does not own the room can send somebody away")
	}
	r.Change(func(room *frame.Room) { room.Members[0].Connected = false })
	r.Owns()
	if act(2, "remove") != nil || act(0, "remove") == nil {
		t.Error("the owner can send themselves away, or not one who is away")
	}
	a := act(1, "remove")
	if a == nil || a.Label != "Remove" || !strings.Contains(a.Description, "Removes Ben and locks the room") {
		t.Fatalf("the owner can press %+v", a)
	}
	p.Acted(a.Do)
	if n := len(r.Asked); n > 0 {
		t.Fatalf("it is done at once: %+v", r.Asked)
	}
	if a := act(0, "remove"); a.Label != "Remove" {
		t.Errorf("Anna's button says %q", a.Label)
	}
	r.Change(func(room *frame.Room) { room.Members[0].Creator = true })
	if act(0, "remove") != nil {
		t.Error("an owner is offered to remove the creator")
	}
	a = act(1, "remove")
	if a.Label != "Remove Ben and lock" {
		t.Errorf("the button says %q", a.Label)
	}
	p.Acted(a.Do)
	if n := len(r.Asked); n != 1 || r.Asked[0] != (frame.Conduct{Verb: frame.Remove, Member: 2}) {
		t.Errorf("the room was asked for %+v", r.Asked)
	}
}

func TestWhoIsSentAwayMayComeAsSomebodyNew(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	r.Say(frame.ConnStatus{State: frame.Closed, CloseCode: frame.CloseRemoved})
	if v := p.Screen().Room; v.Kind != "closed" || !p.Classroom.Dialog.Open || p.Stored["run.room.abc"] != "" {
		t.Errorf("the dialog is %+v, the token %q", v, p.Stored["run.room.abc"])
	}
	press(t, p, "anew")
	p.Acted(p.Classroom.Dialog.Submit)
	if n := len(r.Joined); n != 2 || r.Joined[1].Token != "" {
		t.Errorf("joined: %+v", r.Joined)
	}
}

func TestWhatTheDialogAsksTheRelayFor(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	r.Owns()
	for _, c := range []struct {
		do   func()
		want []frame.Conduct
	}{
		{func() { p.Classroom.Dialog.RenameMember(" Dora ") }, []frame.Conduct{{Verb: frame.Rename, Text: "Dora"}}},
		{func() { p.Classroom.Dialog.RenameMember("Cleo") }, nil}, // the name that the room has
		{func() { p.Classroom.Dialog.RenameMember("") }, nil},
		{func() { p.Classroom.SetQuestionMode("0") }, []frame.Conduct{{Verb: frame.SetQuestionMode}}},
		{func() { p.Classroom.SetQuestionMode("1") }, []frame.Conduct{{Verb: frame.SetQuestionMode, Value: 1}, {Verb: frame.SetRights, Value: uint64(frame.MayRequest)}}},
		{func() { p.Classroom.SetRights("3") }, []frame.Conduct{{Verb: frame.SetRights, Value: uint64(frame.MayAct)}}},
		{func() { p.Classroom.SetQuestionMode("2") }, []frame.Conduct{{Verb: frame.SetQuestionMode, Value: 2}}}, // the rights are enough
	} {
		r.Asked = nil
		p.Acted(c.do)
		if !slices.Equal(r.Asked, c.want) {
			t.Errorf("the relay was asked for %+v, want %+v", r.Asked, c.want)
		}
	}
}

// Members write under their names, and recognize their own writes by them.
func TestMembersWithSimilarNamesWriteDifferentKeys(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	for name, want := range map[string]string{"Zoë M.": "zoëm", "B.E.N.": "ben_3", "Maximiliane": "maximili", "???": "_3"} {
		r.Change(func(room *frame.Room) { room.Members[2].Name = name })
		_, next := p.Classroom.MemberWrites()
		pagetest.Expect(t, "the write of "+name, next, "set "+want+" 1")
	}
	r.Change(func(room *frame.Room) { room.Seats[0].Member = r.Me })
	_, next := p.Classroom.MemberWrites()
	pagetest.Expect(t, "the write of a member with a node", next, "")
}

func TestTheOwnNodeIsSelectedOnlyOnce(t *testing.T) {
	r := pagetest.NewRelay()
	r.Room.Seats[2] = frame.Seat{Member: r.Me, State: frame.SeatInTab}
	p, _ := pagetest.InRoom(t, r)
	pagetest.Expect(t, "the selection", p.Side().Selected.Node, 3)
	p.Selection.Deselect()
	r.Run(ms)
	pagetest.Expect(t, "the selection after Deselect", p.Side().Selected.Node, consensus.None)
}

func TestANewRoomHasClientsForAClass(t *testing.T) {
	for script, want := range map[string]string{"clients 2\n": "clients 8\n", "clients 9\n": "clients 9\n", "clients 0\n": "clients 0\n", "clients 2\npace 5/s\n": "clients 2\n"} {
		p, out := pagetest.PausedAt(t, script, 0), &pagetest.Platform{}
		p.SetPlatform(out)
		p.Classroom.Dialog.Toggle()
		p.Classroom.Dialog.IsInviting = true
		p.Classroom.Dialog.Name.Edit("Anna")
		p.Classroom.Dialog.Submit()
		if !strings.Contains(out.Script, want) {
			t.Errorf("%q becomes\n%s", script, out.Script)
		}
		out.Script = ""
		p.Classroom.Dialog.Submit()
		pagetest.Expect(t, "a double click asks again", out.Script, "")
		p.Classroom.Dialog.Toggle()
		out.Made(classroom.CreatedRoom{ID: "xyz", OwnerKey: "key"})
		pagetest.Expect(t, "the room after the dialog was closed", p.Classroom.Room(), nil)
	}
}

func TestBackLeavesARoom(t *testing.T) {
	r := pagetest.NewRelay()
	p, out := pagetest.InRoom(t, r)
	p.Acted(func() { p.RestoreHistoryEntry("", nil) })
	if p.Classroom.Room() != nil || r.Left != 1 || out.Awake || p.Side().Run.Setup.Nodes != 5 || p.History.CanUndo() {
		t.Errorf("after Back the room was left %d times, and the page shows\n%s", r.Left, p.Side().Script)
	}
}

func TestWhatAVisitorKeepsOfARoom(t *testing.T) {
	r := pagetest.NewRelay()
	r.Now = 300 * ms
	p, _ := pagetest.InRoom(t, r)
	p.Playback.JumpTo(200 * ms)
	p.Classroom.Dialog.Toggle()
	p.Player.Fail("That was in the room.")
	p.Classroom.LeaveRoom()
	p.Acted(p.Classroom.LeaveRoom) // a double click
	pagetest.Expect(t, "the run", fmt.Sprint(p.Moment(), ", ", p.Side().Run.Setup.Nodes, " nodes"), "200 of 300, paused, 3 nodes")
	if r.Left != 1 || p.History.CanUndo() || p.Classroom.Dialog.Open || p.Notices() != "" {
		t.Errorf("the room was left %d times, and the page is %+v", r.Left, p.State())
	}

	closeDialog := func(p *page.Page) { p.Classroom.Dialog.Toggle() }
	for name, leave := range map[string]func(*page.Page){"Leave": func(p *page.Page) { p.Classroom.LeaveRoom() }, "closing the dialog": closeDialog} {
		p, out := pagetest.Visit(t, pagetest.NewRelay(), pagetest.PausedAt(t, pagetest.LedByN4, 100*ms).Stored)
		p.Relay, out.Address = nil, "r/abc"
		p.Acted(func() { leave(p.Page) })
		pagetest.Expect(t, name+" before joining", out.Address+p.ActionsOf(0)+" at "+p.Moment(), "timeout n4 at 100 of 100, paused")
	}
}

func TestTheDialogOfARoomOpensAndClosesByItself(t *testing.T) {
	for _, c := range []struct {
		state       frame.RoomState
		owner, open bool
	}{{frame.Lobby, true, true}, {frame.Lobby, false, false}, {frame.Playing, true, false}} {
		r := pagetest.NewRelay()
		r.Room.State, r.Room.Members[2].Owner, r.Room.Members[2].Name = c.state, c.owner, "Cleo"
		p, out := pagetest.Visit(t, r, pagetest.Storage{"run.room.abc": "secret", "name": "Dora"})
		pagetest.Expect(t, fmt.Sprintf("%+v: the dialog", c), p.Classroom.Dialog.Open, c.open)
		pagetest.Expect(t, "the name in the dialog", p.Classroom.Dialog.Name.Text, "Cleo")
		p.Classroom.Dialog.Open = false
		p.Classroom.Dialog.Toggle()
		r.Change(func(room *frame.Room) { room.Members[0].Connected = false })
		pagetest.Expect(t, "the dialog after somebody has left", fmt.Sprint(p.Classroom.Dialog.Name.Text, p.Classroom.Dialog.Open), "Cleotrue")

		r.Say(frame.ConnStatus{State: frame.Lost})
		pagetest.Expect(t, "the screen stays on without a connection", out.Awake, false)
		r.Say(frame.ConnStatus{State: frame.Closed})
		p.Classroom.Dialog.Toggle()
		r.Run(0)
		pagetest.Expect(t, "the dialog of a closed room comes back", p.Classroom.Dialog.Open, false)
	}
}

func TestADoubleClickJoinsOnce(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.Visit(t, r, pagetest.Storage{"keys": "abc key"}) // an owner without a name
	p.Classroom.Dialog.RenameMember("Cleo")
	pagetest.Expect(t, "the requests before the button", fmt.Sprint(len(r.Joined), len(p.Engines[0].To), p.Notices()), "0 0")
	p.Classroom.Dialog.JoinRoom(false)
	p.Acted(func() { p.Classroom.Dialog.JoinRoom(true) })
	pagetest.Expect(t, "the requests", fmt.Sprint(len(r.Joined), r.Asked), "1 []")
}

func TestAWallKeepsAPlaceOfItsOwn(t *testing.T) {
	store := pagetest.Storage{"run.room.abc": "teacher", "places": "abc teacher", "name": "Anna"}
	for _, token := range []string{"", "secret"} { // the second time is a reload
		r, p := pagetest.NewRelay(), pagetest.NewVisitor(t, store)
		r.Room.Members[2].Owner, r.P, p.Relay = true, p, r
		p.Connect()
		p.Classroom.TakeOwnerKey("r/abc#wall")
		p.StartWith("r/abc")
		p.Load()
		pagetest.Expect(t, "its name and its token", r.Joined[0].Name+" "+r.Joined[0].Token, "Projector view "+token)
		r.Say(frame.Questions{List: []frame.Question{{Kind: frame.QuestionWhoLeads, Term: 1, Given: []frame.MemberAnswer{{Member: 2, Choice: 1}}}}})
		pagetest.Expect(t, "it shows the dialog, or collects results", p.Classroom.Dialog.Open || p.Classroom.HasResults(), false)
		for _, sees := range []bool{false, true, false} { // the first press leaves the wall
			p.PressCardBack()
			pagetest.Expect(t, "it shows the whole cluster", p.Classroom.SeesCluster, sees)
		}
	}
}

func TestTheOwnNodeIsSelectedWhenTheRunStarts(t *testing.T) {
	for _, c := range []struct{ chosen, own consensus.NodeID }{{0, 3}, {1, 1}} {
		r := pagetest.NewRelay()
		r.Room.Seats[2] = frame.Seat{Member: r.Me, State: frame.SeatInTab}
		p, _ := pagetest.Visit(t, r, pagetest.Storage{"run.room.abc": "secret"})
		pagetest.Expect(t, "the selection in the lobby", p.Side().Selected.Node, consensus.None)
		p.Selection.ChooseNode(c.chosen)
		r.Change(func(room *frame.Room) { room.State = frame.Playing })
		pagetest.Expect(t, "the selection after the start", p.Side().Selected.Node, c.own)
		p.Selection.TogglePopover(workspace.PopoverHelp)
		p.Classroom.InspectOwnNode()
		pagetest.Expect(t, "the selection on request", fmt.Sprint(p.Side().Selected.Node, " ", p.VisibleTab(), " ", p.Popover.Kind), "N3 inspect 0")
	}

	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	r.Change(func(room *frame.Room) { room.Seats[0].Member = r.Me })
	pagetest.Expect(t, "the selection of a member who gets a node late", p.Side().Selected.Node, 1)
	p.Engines[0].Runner.Do(0, frame.Open{Script: r.Script})
	r.Run(ms)
	pagetest.Expect(t, "the selection in the next run", p.Side().Selected.Node, 1)
}

func TestHowAMemberIsolatesANode(t *testing.T) {
	for owner, want := range map[bool]string{true: "[N1]; N2; nobody; N1", false: "[]; N2, N3; N1; N1"} {
		r := pagetest.NewRelay()
		r.Script, r.Now = pagetest.RoomScript+"at 0s cut n1 > n2\nat 0s cut n3 > n1\n", ms
		r.Room.Rights, r.Room.Seats[0].Member, r.Room.Members[2].Owner = frame.MayControlNode, r.Me, owner
		p, _ := pagetest.InRoom(t, r)
		p.Acted(func() { p.Actions.Isolate(1) })
		st := p.Side().State()
		pagetest.Expect(t, "the first group, and the cuts of each node", fmt.Sprintf("%v; %v; %v; %v%s", st.Groups[:min(1, len(st.Groups))], st.Cuts[1], st.Cuts[2], st.Cuts[3], p.Notices()), want)
	}
}

func TestWhatAnActInThePastOfARoomOffers(t *testing.T) {
	r := pagetest.NewRelay()
	r.Now = 100 * ms
	p, _ := pagetest.InRoom(t, r) // as a member who may only watch
	p.Playback.JumpTo(50 * ms)
	p.Selection.TogglePopover(workspace.PopoverTools)
	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	pagetest.Contains(t, "the notice", p.Notices(), "opens your own")
	pagetest.Contains(t, "the notice", p.Notices(), "the room is at 100")
	pagetest.Expect(t, "the menu", p.Popover.Kind, workspace.PopoverNone)
	p.PressNotice("Open my own run")
	pagetest.Expect(t, "the notices after the tab has opened", p.Notices(), "")
}

func TestDialogsOfAMemberDoNotPauseTheRoom(t *testing.T) {
	r := pagetest.NewRelay()
	p, out := pagetest.InRoom(t, r)
	r.Owns()
	p.ToggleLegend()
	p.Acted(p.ToggleShare)
	pagetest.Expect(t, "the room plays", p.Player.IsPlaying() && len(r.Asked) == 0, true)
	for _, refused := range []bool{false, true} {
		out.NoClipboard = refused
		p.Classroom.Dialog.CopyAddress(p.Classroom.RoomAddress())
		pagetest.Expect(t, "the address was copied", p.Classroom.Dialog.CopiedAddress == p.Classroom.RoomAddress(), !refused)
		pagetest.Expect(t, "the dialog says why not", p.Classroom.Dialog.Problem != "", refused)
	}
}

func TestAnOwnerOpensEarlierRunsAndChoosesTheNext(t *testing.T) {
	r := pagetest.NewRelay()
	r.Earlier = map[uint32]frame.Link{1: {Code: "1abc"}, 2: {Text: "too long for a link"}}
	p, out := pagetest.InRoom(t, r)
	r.Owns()
	p.Acted(func() { p.Classroom.OpenEarlierRun(1) })
	p.Acted(func() { p.Classroom.OpenEarlierRun(2) })
	pagetest.Expect(t, "the tab and the file", fmt.Sprint(out.Opened, out.Saved), "[#1abc]too long for a link")
	p.Selection.TogglePopover(workspace.PopoverNewRun)
	p.Acted(func() { p.Classroom.LoadNextRun(classroom.NextAlgorithmPrefix + "synod") })
	pagetest.Contains(t, "the next run", strings.Join(r.Loads, ""), "engine synod")
	pagetest.Expect(t, "the menu", p.Popover.Kind, workspace.PopoverNone)
}

func TestAMemberSeesOnlyTheirOwnWrites(t *testing.T) {
	r := pagetest.NewRelay()
	r.Script, r.Now = pagetest.LedByN1+"at 100ms request c2: set cleo2 1\nat 200ms request c1: set ben 1\nat 300ms request c1: set cleo2 2\n", 400*ms
	p, _ := pagetest.InRoom(t, r)
	r.Change(func(room *frame.Room) { room.Members[2].Name = "Cleo 2" })
	done, next := p.Classroom.MemberWrites()
	pagetest.Expect(t, "the writes so far, and the next one", fmt.Sprint(len(done), " ", next), "2 set cleo2 3")
}

func TestAMemberCountsOnAfterManyWritesOfOthers(t *testing.T) {
	r := pagetest.NewRelay()
	r.Script, r.Now = "clients 8\npace 1000/s\nlatency 1ms\nat 0s request c1: set cleo 1\n", 300*ms
	p, _ := pagetest.InRoom(t, r)
	for range 20 {
		r.Run(100 * ms)
	}
	p.Play(3 * second)
	p.Playback.GoLive()
	if operations := inspect.Operations(&p.Side().Run, p.Side().Cursor, 1000); len(operations) < 600 {
		t.Fatalf("there are only %d operations", len(operations))
	}
	_, next := p.Classroom.MemberWrites()
	pagetest.Expect(t, "the next write", next, "set cleo 2")
}

func TestARoomAndALessonExcludeEachOther(t *testing.T) {
	p, _ := pagetest.Learn(t, "learn/leader-crash/3", pagetest.Storage{"run.room.abc": "secret"})
	p.Acted(p.Course.Lesson().OpenPlayground)
	r := pagetest.NewRelay()
	r.P, p.Relay = p, r
	p.Acted(func() { p.Classroom.EnterRoom("abc") })
	pagetest.Expect(t, "the button that leads from the room to the lesson", p.Screen().Top.LessonSwitchLabel, "")
	p.Acted(func() { p.RestoreHistoryEntry("learn/leader-crash/3", nil) })
	pagetest.Expect(t, "how often Back has left the room", r.Left, 1)
	p.Says("N3 has crashed")
}

func TestAFrameOfTheOwnRunDoesNotReachTheRoom(t *testing.T) {
	p, _ := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms).Connect()
	p.Stored["run.room.abc"] = "secret"
	p.Actions.CrashLeader()
	p.Engines[0].Turn() // the answer is on its way
	r := pagetest.NewRelay()
	r.P, p.Relay = p, r
	p.Classroom.EnterRoom("abc")
	p.Engines[0].Turn()
	pagetest.Expect(t, "the page shows a run before the relay has sent one", p.Player.Phase() == player.Running, false)
	p.Pump()
	p.ToggleCompare()
	pagetest.Contains(t, "the notice about Compare", p.Notices(), "Leave the room first")
}

func TestWhetherTheOwnerRunsANodeIsRemembered(t *testing.T) {
	p := pagetest.NewVisitor(t, pagetest.Storage{})
	for _, on := range []bool{true, false} {
		p.Classroom.Dialog.SetCreatorRunsNode(on)
		pagetest.Expect(t, "after a reload", pagetest.NewVisitor(t, p.Stored).Classroom.Dialog.CreatorRunsNode(), on)
	}
}

func TestKeysChangeTheSpeedOfTheRoom(t *testing.T) {
	r := pagetest.NewRelay()
	r.Room.Pace = uint64(second)
	p, _ := pagetest.InRoom(t, r)
	r.Owns()
	p.Keys("+")
	if last := r.Asked[len(r.Asked)-1]; last.Verb != frame.SetPace || last.Value < r.Room.Pace {
		t.Errorf("the page asks for %+v", last)
	}
}
