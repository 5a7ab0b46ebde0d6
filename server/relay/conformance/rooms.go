package conformance

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/server/relay/bot"
)

// script is the run of most rooms.
const script = "title Conformance\nnodes 5\nclients 2\nseed 7\n"

// ask sends an HTTP request to the relay's site, and returns the status and the body. The headers are pairs of a name
// and a value.
func (r Relay) ask(t *testing.T, method, path, body string, headers ...string) (status int, answer string) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, r.URL+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	response, err := r.Client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	b, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(b)
}

// creatingRooms checks the answers to POST /rooms.
func creatingRooms(t *testing.T, r Relay) {
	for _, c := range []struct {
		name, method, body, origin string
		status                     int
		text                       string
	}{
		{"a script", "POST", script, "", 201, `"token":"`},
		{"a script with actions", "POST", script + "at 1s crash n1\n", r.URL, 201, `"url":"`},
		{"nothing", "POST", "", "", 400, "no script"},
		{"no text", "POST", "nodes \xff", "", 400, "UTF-8"},
		{"no script", "POST", "fly\n", "", 422, "There can be no room of this script"},
		{"too many nodes", "POST", "nodes 11\n", "", 422, "at most 10 nodes"},
		{"no such engine", "POST", "engine zab\n", "", 422, "zab"},
		{"too much", "POST", strings.Repeat("# much\n", 10_000), "", 413, "at most 65536 bytes"},
		{"another site", "POST", script, "https://elsewhere.example", 403, "another site"},
		{"reading", "GET", "", "", 405, "POST"},
	} {
		status, answer := r.ask(t, c.method, "/rooms", c.body, "Origin", c.origin)
		if status != c.status || !strings.Contains(answer, c.text) {
			t.Errorf("%s: %d %.200s; want %d and %q", c.name, status, answer, c.status, c.text)
		}
	}
}

// pages checks the page of a room, and the sentences for addresses without one.
func pages(t *testing.T, r Relay) {
	made, err := bot.Create(r.Client, r.URL, "title Quorums\nengine multipaxos\nnodes 3\n")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		path   string
		status int
		text   string
	}{
		{"/r/" + made.ID, 200, `<meta name="parley-room" content="` + made.ID + `"`},
		{"/r/" + made.ID, 200, "<title>Quorums – Parley</title>"},
		{"/r/" + strings.Repeat("a", len(made.ID)), 404, "There is no room at this address"},
		{"/join", 200, "Type the six letters"},
		{"/join?code=" + frame.Code("another room"), 404, "No room has this code now"},
		{"/r/x", 404, "not the address of a room"},
		{"/rooms/" + made.ID + "/socket", 426, "the address of a room&#39;s socket"},
	} {
		status, page := r.ask(t, "GET", c.path, "", "Accept", "text/html")
		if status != c.status || !strings.Contains(page, c.text) || status == 404 && !strings.Contains(page, `href="/"`) {
			t.Errorf("%s: %d\n%.1500s\nwant %d and %q", c.path, status, page, c.status, c.text)
		}
	}
}

// codes checks that the short code of a room leads to it while somebody is there.
func codes(t *testing.T, r Relay) {
	c := r.open(t, 1, script)
	status, page := r.ask(t, "GET", "/join?code="+strings.ToLower(frame.Code(c.room.ID)), "", "Accept", "text/html")
	if status != 200 || !strings.Contains(page, `<meta name="parley-room" content="`+c.room.ID+`"`) { // after the redirect
		t.Errorf("the code leads to %d\n%.500s", status, page)
	}
}

// pings checks that each ping is answered, before and after Hello, and that the relay says how often it wants one.
func pings(t *testing.T, r Relay) {
	c := r.open(t, 1, script)
	s := r.dial(t, c.room.ID)
	s.ping()
	s.tell(s.hello())
	s.await(func(f any) bool {
		j, ok := f.(frame.Joined)
		if ok && j.Ping == 0 {
			t.Error("the relay wants no pings")
		}
		return ok
	})
	for range 5 {
		s.ping()
	}
	s.ask(frame.Conduct{Verb: frame.Claim, Node: 2}) // it is still in the room
	c.until(0, func(v *bot.View) bool { return v.Room.Seats[1].State == frame.SeatHere })
}

// manyRuns checks that an owner can load other runs. The members keep their nodes, and the recordings of the earlier
// runs replay with the same digests.
func manyRuns(t *testing.T, r Relay) {
	c := r.open(t, 4, script)
	for i, next := range []string{"title Decrees\nengine synod\nnodes 3\n", "engine multipaxos\nmachine bank\nnodes 5\nclients 1\npace 9/s\n"} {
		c.play(consensus.Second)
		c.until(1, func(v *bot.View) bool { return v.Head.Events > 20 }) // a run of Synod may be over by now
		c.do(0, frame.ActLine{Text: "crash n1"})
		c.do(0, frame.Load{Script: next})
		for n := range c.bots {
			v := c.until(n, func(v *bot.View) bool { return int(v.Room.Run) == i+2 && v.Opens == i+2 && v.Head.Time == 0 })
			if seats := v.Room.Seats; v.Room.State != frame.Lobby || len(v.Dids) > 0 || n < len(seats) && seats[n].Member != v.Joined.Member {
				t.Errorf("bot %d is in the room %+v, the actions were %+v", n+1, v.Room, v.Dids)
			}
		}
		if status, page := r.ask(t, "GET", "/r/"+c.room.ID, ""); i == 0 && (status != 200 || !strings.Contains(page, `data-nodes="3"`)) {
			t.Errorf("the page of the room does not show its new run: %d", status)
		}
	}
	for _, number := range []uint32{1, 2} {
		p, ok := c.answer(3, frame.GetRun{Number: number}).(frame.Past)
		if !ok {
			t.Fatalf("run %d is not there", number)
		}
		alone := bot.View{Opened: frame.Opened{Script: p.Script}, Head: frame.Head{Time: p.End}}
		if w, err := alone.World(); err != nil || uint64(w.Digest()) != p.Digest {
			t.Errorf("run %d is another one when its recording runs alone: %v", number, err)
		}
	}
	c.play(consensus.Second)
	c.awaitEvents(3, 100)
	c.checkSameRun()
}

// owners checks that the key of a room makes an owner on every device. It also checks that the relay runs the node of
// a sleeping tab, without a crash.
func owners(t *testing.T, r Relay) {
	c := r.open(t, 2, script)
	c.addBot("")
	c.leave(2)
	c.enter(2, c.room.Token)
	c.play(100 * consensus.Millisecond)
	c.until(2, func(v *bot.View) bool { return v.Room.State == frame.Playing })
	c.do(2, frame.Conduct{Verb: frame.SetRights, Value: uint64(frame.MayWatch)})
	c.mustRefuse(1, frame.ActLine{Text: "crash n2"})
	wake := c.bots[1].Sleep()
	c.until(0, func(v *bot.View) bool { return v.Room.Seats[1].State == frame.SeatAway })
	c.awaitEvents(0, 50)
	wake()
	c.until(0, func(v *bot.View) bool { return v.Room.Seats[1].State == frame.SeatHere })
	c.leave(0)
	c.until(2, func(v *bot.View) bool { return len(v.Dids) > 0 })
	c.awaitEvents(2, 50)
	c.do(2, frame.Conduct{Verb: frame.Pause})
	v := c.until(2, func(v *bot.View) bool { return v.Room.State == frame.Paused })
	if err := v.Solo(); err != nil || len(v.Dids) != 1 || v.Dids[0].Why != frame.TabGone {
		t.Errorf("%v; the actions were %+v", err, v.Dids)
	}
}

// removedMember checks that a removed member is told so, and can neither come back with their token nor take a node as a
// newcomer.
func removedMember(t *testing.T, r Relay) {
	c := r.open(t, 2, script)
	c.play(consensus.Second)
	c.awaitEvents(1, 100)
	v := c.until(1, func(v *bot.View) bool { return v.Joined.Member != 0 })
	c.do(0, frame.Conduct{Verb: frame.Remove, Member: v.Joined.Member})
	if v := c.until(1, func(v *bot.View) bool { return v.Line.State == frame.Closed }); v.Line.Code != hosting.CloseRemoved {
		t.Errorf("the removed member was told %+v", v.Line)
	}
	c.until(0, func(v *bot.View) bool { return len(v.Room.Members) == 1 && v.Room.Seats[1].State == frame.SeatRelay })
	s := r.dial(t, c.room.ID)
	s.token = v.Joined.Token
	s.tell(s.hello())
	s.expectClose(hosting.CloseRemoved)
	c.leave(1)
	c.addBot("")
	c.mustRefuse(2, frame.Conduct{Verb: frame.Claim, Node: 2})
	c.awaitEvents(0, 100)
	c.checkSameRun()
}

// fiveTabs plays a room in which each node is in a tab of its own: one connection breaks,
// one tab is loaded again, one is closed, one joins late.
func fiveTabs(t *testing.T, r Relay) {
	c := r.open(t, 5, script)
	c.play(consensus.Second)
	c.awaitEvents(1, 500)
	c.bots[1].Cut()
	c.awaitEvents(1, 500)
	c.do(0, frame.ActLine{Text: "cut n1 > n2"})
	if v := c.until(1, func(v *bot.View) bool { return len(v.Dids) > 0 }); len(v.Dids) != 1 {
		t.Errorf("a short loss of the connection caused actions: %+v", v.Dids)
	}
	c.enter(2, c.die(2)) // loaded again: a crash, and a restart from its disk
	v := c.until(2, func(v *bot.View) bool { return len(v.Dids) >= 3 })
	if v.Dids[1].Why != frame.SeatMoved || v.Dids[2].Why != frame.SeatMoved {
		t.Errorf("the actions were %+v", v.Dids)
	}
	c.awaitEvents(2, 500)
	c.leave(3) // closed: a crash
	c.until(0, func(v *bot.View) bool { return len(v.Dids) == 4 && v.Dids[3].Why == frame.TabGone })
	c.awaitEvents(0, 500)
	c.addBot("")
	c.checkSameRun()
	for i, b := range c.bots {
		if b.Works() == 0 && i < 5 {
			t.Errorf("bot %d had nothing to do", i+1)
		}
	}
}

// ending checks that a room is gone after its owner has ended it.
func ending(t *testing.T, r Relay) {
	c := r.open(t, 2, script)
	c.play(consensus.Second)
	c.awaitEvents(1, 100)
	c.mustRefuse(1, frame.Conduct{Verb: frame.End})
	if _, err := c.ask(0, frame.Conduct{Verb: frame.End}); err != nil {
		t.Fatal(err)
	}
	for i := range c.bots {
		v := c.until(i, func(v *bot.View) bool { return v.Line.State == frame.Closed })
		if v.Line.Code != hosting.CloseEnded || v.Line.Why == "" {
			t.Errorf("bot %d was sent away with %d, %q", i+1, v.Line.Code, v.Line.Why)
		}
	}
	r.dial(t, c.room.ID).expectClose(hosting.CloseNoRoom)
	if status, _ := r.ask(t, "GET", "/r/"+c.room.ID, ""); status != 404 {
		t.Errorf("its page answers with %d", status)
	}
}

// Restart kills the relay several times in the middle of a run. All bots must reconnect, and the room must continue from
// what they saw last.
func Restart(t *testing.T, r Relay) {
	if r.Restart == nil {
		t.Skip("only a program of its own is killed: see TestConformance of package main")
	}
	if r.Client == nil {
		r.Client = http.DefaultClient
	}
	c := r.open(t, 3, script)
	c.play(consensus.Second)
	for n := 1; n <= 3; n++ {
		c.awaitEvents(1, 500)
		c.do(0, frame.ActLine{Text: "crash n5"})
		c.awaitEvents(1, 100)
		c.restartRelay(n > 1) // the first time, the bots connect again by their own timers
		c.awaitEvents(2, 500)
		c.do(0, frame.ActLine{Text: "restart n5"})
	}
	c.awaitEvents(1, 500)
	c.checkSameRun()
	if v := c.bots[1].View(); len(v.Dids) != 6 {
		t.Errorf("a restart of the relay was an action: %+v", v.Dids)
	}
	c.do(0, frame.Load{Script: "engine synod\nnodes 5\n"}) // a second run survives a restart too, and so does the first one
	for i := range c.bots {
		// The head follows the trace. A tab that has nothing of the trace yet would get the setup again.
		c.until(i, func(v *bot.View) bool { return v.Room.Run == 2 && v.Head.Time == 0 })
	}
	c.restartRelay(true)
	if _, ok := c.answer(2, frame.GetRun{Number: 1}).(frame.Past); !ok {
		t.Error("the first run is lost")
	}
	c.play(consensus.Second)
	c.until(2, func(v *bot.View) bool { return v.Head.Events > 10 })
	c.checkSameRun()
	c.restartInLesson()
	restartWithOwnEngines(t, r)
}

// restartRelay kills the relay, starts it again, and waits until all bots are back. If hurry is set, they connect at once.
func (c *class) restartRelay(hurry bool) {
	c.Helper()
	var lost []int
	for _, b := range c.bots {
		lost = append(lost, b.View().Lost)
	}
	c.relay.Restart(c.T)
	for i, b := range c.bots {
		if c.until(i, func(v *bot.View) bool { return v.Lost > lost[i] }); hurry {
			b.Online()
		}
	}
	for i := range c.bots {
		c.until(i, func(v *bot.View) bool { return v.Line.State == frame.Connected })
	}
}

// restartInLesson kills the relay while the room waits for answers to a question of its lesson. It checks that all bots
// get the question again, with the answers so far and no more time than before. No bot may get the run a second time.
func (c *class) restartInLesson() {
	c.do(0, frame.Conduct{Verb: frame.SetAsking, Value: uint64(frame.AsksWaits)})
	c.do(0, frame.Load{Script: script, Lesson: "leader-crash"})
	due := 100 * consensus.Millisecond
	c.do(0, frame.Conduct{Verb: frame.Expect, Value: uint64(due)})
	c.play(consensus.Second)
	c.until(0, func(v *bot.View) bool { return v.Head.Time == due })
	c.do(0, frame.Conduct{Verb: frame.Pose, Value: 3})
	v := c.until(1, func(v *bot.View) bool { return len(v.Asked.List) == 1 })
	q := v.Asked.List[0]
	if _, ok := c.answer(1, frame.Choose{Question: q.Number, Choice: 2}).(frame.Questions); !ok {
		c.Fatal("an answer is refused")
	}
	c.restartRelay(true)
	for i := range c.bots {
		after := c.until(i, func(v *bot.View) bool { return len(v.Asked.List) > 0 && len(v.Asked.List[0].Given) > 0 })
		a := after.Asked
		if len(a.List) != 1 || a.List[0].Number != q.Number || !a.List[0].Open || a.Left == 0 || a.Left > v.Asked.Left || after.Head.Time != due {
			c.Errorf("after a restart, bot %d is asked %+v at %v, and was asked %+v", i+1, a, after.Head.Time, v.Asked)
		}
		if after.Room.Lesson != "leader-crash" || after.Opens != v.Opens {
			c.Errorf("after a restart, bot %d has opened %d runs, and had opened %d; the lesson is %q", i+1, after.Opens, v.Opens, after.Room.Lesson)
		}
	}
	c.answer(2, frame.Choose{Question: q.Number, Choice: 1})
	c.until(0, func(v *bot.View) bool { return v.Head.Time > due })
	c.checkSameRun()
}

// game checks that a player of "Who is it?" gets the events of one node, and the owner none, until the game is over.
func game(t *testing.T, r Relay) {
	c := r.open(t, 3, script)
	c.do(0, frame.Conduct{Verb: frame.NewGame})
	c.do(0, frame.Conduct{Verb: frame.GameOn}) // the roles are dealt
	c.do(0, frame.Conduct{Verb: frame.GameOn}) // the first turn
	for i := range c.bots {
		v := c.until(i, func(v *bot.View) bool { return v.Room.Game.Turn() == 1 && v.Head.Time >= 50*consensus.Millisecond })
		var own consensus.NodeSet
		for k, seat := range v.Room.Seats {
			if seat.Member == v.Joined.Member {
				own.Add(consensus.NodeID(k + 1))
			}
		}
		if v.Seen != own || own.Len() != min(i, 1) || len(v.Dids) > 0 {
			t.Errorf("bot %d runs %v, and has events of %v and the actions %+v", i+1, own, v.Seen, v.Dids)
		}
	}
	for range frame.GameOver - frame.GameDealt - 1 {
		c.do(0, frame.Conduct{Verb: frame.GameOn})
	}
	for i := range c.bots {
		c.until(i, func(v *bot.View) bool { return v.Seen.Len() == len(v.Room.Seats) })
	}
}
