package conformance

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/live/frame"
	"parley/live/room"
	"parley/server/relay/bot"
)

// A method of classroom that is about one bot takes the bot's index first. The bot with index i begins with node i+1.
// Its name is "Bot i+1", so failures print i+1.

// The indexes of the bots after ownerBot, which owns the room.
const (
	firstGuest = ownerBot + 1 + iota
	secondGuest
	thirdGuest
	fourthGuest
)

// noToken is the token of a bot that joins as a new member.
const noToken = ""

// defaultScript is the script of most rooms.
const defaultScript = "title Conformance\nnodes 5\nclients 2\nseed 7\n"

// fetch sends an HTTP request to the relay's site, and returns the status and the body. The headers are pairs of a name
// and a value.
func (r Relay) fetch(t *testing.T, method, path, body string, headers ...string) (status int, answer string) {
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

// testCreatingRooms checks the answers to POST /rooms.
func testCreatingRooms(t *testing.T, r Relay) {
	for _, test := range []struct {
		name, method, body, origin string
		status                     int
		text                       string
	}{
		{"a script", "POST", defaultScript, "", 201, `"token":"`},
		{"a script with actions", "POST", defaultScript + "at 1s crash n1\n", r.URL, 201, `"url":"`},
		{"nothing", "POST", "", "", 400, "no script"},
		{"no text", "POST", "nodes \xff", "", 400, "UTF-8"},
		{"no script", "POST", "fly\n", "", 422, "Cannot create a room from this script"},
		{"too many nodes", "POST", "nodes 11\n", "", 422, "at most 10 nodes"},
		{"no such engine", "POST", "engine abacus\n", "", 422, "abacus"},
		{"too much", "POST", strings.Repeat("# much\n", 10_000), "", 413, "limited to 65536 bytes"},
		{"another site", "POST", defaultScript, "https://elsewhere.example", 403, "Cross-site"},
		{"reading", "GET", "", "", 405, "POST"},
	} {
		status, answer := r.fetch(t, test.method, "/rooms", test.body, "Origin", test.origin)
		if status != test.status || !strings.Contains(answer, test.text) {
			t.Errorf("%s: %d %.200s; want %d and %q", test.name, status, answer, test.status, test.text)
		}
	}
}

// testRoomPages checks the page of a room, and the error pages for addresses without a room.
func testRoomPages(t *testing.T, r Relay) {
	created, err := bot.CreateRoom(r.Client, r.URL, "title Quorums\nengine multipaxos\nnodes 3\n")
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		path   string
		status int
		text   string
	}{
		{"/r/" + created.ID, 200, `<meta name="parley-room" content="` + created.ID + `"`},
		{"/r/" + created.ID, 200, "<title>Quorums – Parley</title>"},
		{"/r/" + strings.Repeat("a", len(created.ID)), 404, "There is no room at this link"},
		{"/r/" + strings.Repeat("a", len(created.ID)), 404, `#do=classes" target="_top">For teachers`},
		{"/join", 200, "Type the six letters"},
		{"/join?code=" + frame.Code("another room"), 404, "No room has this code"},
		{"/r/x", 404, "not a room link"},
		{"/rooms/" + created.ID + "/socket", 426, "a room&#39;s WebSocket endpoint"},
	} {
		status, page := r.fetch(t, "GET", test.path, "", "Accept", "text/html")
		lacksHomeLink := status == 404 && !strings.Contains(page, `href="./`)
		if status != test.status || !strings.Contains(page, test.text) || lacksHomeLink {
			t.Errorf("%s: %d\n%.1500s\nwant %d and %q", test.path, status, page, test.status, test.text)
		}
	}
}

// testPings checks that each ping is answered, before and after Hello, and that Joined contains the ping interval.
func testPings(t *testing.T, r Relay) {
	c := r.openClassroom(t, 1, defaultScript)
	s := r.dial(t, c.room.ID)
	s.ping()
	s.send(s.hello())
	s.awaitFrame(func(f any) bool {
		j, ok := f.(frame.Joined)
		if ok && j.PingMillis == 0 {
			t.Error("the relay wants no pings")
		}
		return ok
	})
	for range 5 {
		s.ping()
	}
	s.send(frame.Conduct{Verb: frame.Claim, Node: 2}) // the client must still be in the room
	c.waitUntil(ownerBot, func(v *bot.View) bool { return v.Room.Seats[1].State == frame.SeatInTab })
}

// testClosedOwnerTabs opens and closes more of the owner's tabs than a room has places.
func testClosedOwnerTabs(t *testing.T, r Relay) {
	skipIfQuick(t, r)
	c := r.openClassroom(t, 1, defaultScript)
	for range room.DefaultLimits().Members + 10 {
		c.addBot(c.room.Token)
		c.leaveRoom(len(c.bots) - 1)
	}
	c.addBot("")
}

// testManyRuns checks that an owner can load other runs. The members keep their nodes, and the recordings of the earlier
// runs replay with the same digests.
func testManyRuns(t *testing.T, r Relay) {
	c := r.openClassroom(t, 4, defaultScript)
	for i, next := range []string{
		"title Decrees\nengine synod\nnodes 3\n",
		"engine multipaxos\nmachine bank\nnodes 5\nclients 1\npace 9/s\n",
	} {
		runNumber := i + 2 // the first run has the number 1
		c.playAtPace(consensus.Second)
		c.waitUntil(firstGuest, func(v *bot.View) bool { return v.Head.EventCount > 20 }) // a run of Synod may be over by now
		c.mustDo(ownerBot, frame.ActLine{Text: "crash n1"})
		c.mustDo(ownerBot, frame.Load{Script: next})

		for n := range c.bots {
			v := c.waitUntil(n, func(v *bot.View) bool {
				return int(v.Room.RunNumber) == runNumber && v.OpenCount == runNumber && v.Head.Time == 0
			})
			lostSeat := n < len(v.Room.Seats) && v.Room.Seats[n].Member != v.Joined.Member
			if v.Room.State != frame.Lobby || len(v.Actions) > 0 || lostSeat {
				t.Errorf("bot %d is in the room %+v, the actions were %+v", n+1, v.Room, v.Actions)
			}
		}

		status, page := r.fetch(t, "GET", "/r/"+c.room.ID, "")
		if i == 0 && (status != 200 || !strings.Contains(page, `data-nodes="3"`)) {
			t.Errorf("the page of the room does not show its new run: %d", status)
		}
	}

	for _, number := range []uint32{1, 2} {
		c.checkEarlierRun(thirdGuest, number)
	}
	c.playAtPace(consensus.Second)
	c.awaitMoreEvents(thirdGuest, 100)
	c.checkSameRun()
}

// checkEarlierRun checks that a bot can get the recording of an earlier run, and that it replays with the same digest.
func (c *classroom) checkEarlierRun(i int, runNumber uint32) {
	past, ok := c.getReply(i, frame.GetRun{Number: runNumber}).(frame.Past)
	if !ok {
		c.Fatalf("run %d is not there", runNumber)
	}
	replay := bot.View{Opened: frame.Opened{Script: past.Script}, Head: frame.Head{Time: past.End}}
	if w, err := replay.Replay(); err != nil || uint64(w.Digest()) != past.Digest {
		c.Errorf("run %d is another one when its recording runs alone: %v", runNumber, err)
	}
}

// testOwnersAndSleep checks that any device with the room's key becomes an owner. It also checks that the relay runs
// the node of a sleeping tab, without a crash.
func testOwnersAndSleep(t *testing.T, r Relay) {
	c := r.openClassroom(t, 2, defaultScript)
	const secondDevice = 2 // of the owner: it joins as a guest, and comes back with the room's key
	c.addBot(noToken)
	c.leaveRoom(secondDevice)
	c.connectBot(secondDevice, c.room.Token)
	c.playAtPace(100 * consensus.Millisecond)
	c.waitUntil(secondDevice, func(v *bot.View) bool { return v.Room.State == frame.Playing })
	c.mustDo(secondDevice, frame.Conduct{Verb: frame.SetRights, Value: uint64(frame.MayWatch)})
	c.mustRefuse(firstGuest, frame.ActLine{Text: "crash n2"})
	wake := c.bots[firstGuest].Sleep()
	c.waitUntil(ownerBot, func(v *bot.View) bool { return v.Room.Seats[1].State == frame.SeatAway })
	c.awaitMoreEvents(ownerBot, 50)
	wake()
	c.waitUntil(ownerBot, func(v *bot.View) bool { return v.Room.Seats[1].State == frame.SeatInTab })
	c.leaveRoom(ownerBot)
	c.waitUntil(secondDevice, func(v *bot.View) bool { return len(v.Actions) > 0 })
	c.awaitMoreEvents(secondDevice, 50)
	c.mustDo(secondDevice, frame.Conduct{Verb: frame.Pause})
	v := c.waitUntil(secondDevice, func(v *bot.View) bool { return v.Room.State == frame.Paused })
	if err := v.VerifyReplay(); err != nil || len(v.Actions) != 1 || v.Actions[0].Why != frame.TabGone {
		t.Errorf("%v; the actions were %+v", err, v.Actions)
	}
}

// testRemovedMember checks that a removed member gets CloseRemoved, cannot come back with their token, and has to
// knock as a newcomer.
func testRemovedMember(t *testing.T, r Relay) {
	c := r.openClassroom(t, 2, defaultScript)
	c.playAtPace(consensus.Second)
	c.awaitMoreEvents(firstGuest, 100)
	v := c.waitUntil(firstGuest, func(v *bot.View) bool { return v.Joined.Member != 0 })
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.Remove, Member: v.Joined.Member})
	removed := c.waitUntil(firstGuest, func(v *bot.View) bool { return v.Connection.State == frame.Closed })
	if removed.Connection.CloseCode != frame.CloseRemoved {
		t.Errorf("the removed member was told %+v", removed.Connection)
	}
	c.waitUntil(ownerBot, func(v *bot.View) bool {
		return len(v.Room.Members) == 1 && v.Room.Seats[1].State == frame.SeatRelay
	})
	s := r.dial(t, c.room.ID)
	s.token = v.Joined.Token
	s.send(s.hello())
	s.expectClose(frame.CloseUnknownToken)
	c.leaveRoom(firstGuest)
	c.leaveRoom(c.knock("Bot 2"))
	c.awaitMoreEvents(ownerBot, 100)
	c.checkSameRun()
}

// testFiveTabs plays a room in which each node is in a tab of its own: one connection breaks,
// one tab is loaded again, one is closed, one joins late.
func testFiveTabs(t *testing.T, r Relay) {
	const tabCount = 5
	c := r.openClassroom(t, tabCount, defaultScript)
	c.playAtPace(consensus.Second)
	c.awaitMoreEvents(firstGuest, 500)
	c.bots[firstGuest].BreakConnection()
	c.awaitMoreEvents(firstGuest, 500)
	c.mustDo(ownerBot, frame.ActLine{Text: "cut n1 > n2"})
	if v := c.waitUntil(firstGuest, func(v *bot.View) bool { return len(v.Actions) > 0 }); len(v.Actions) != 1 {
		t.Errorf("a short loss of the connection caused actions: %+v", v.Actions)
	}
	token := c.killBot(secondGuest) // loaded again: a crash, and a restart from its disk
	c.connectBot(secondGuest, token)
	v := c.waitUntil(secondGuest, func(v *bot.View) bool { return len(v.Actions) >= 3 })
	if v.Actions[1].Why != frame.TabGone || v.Actions[2].Why != frame.TabBack {
		t.Errorf("the actions were %+v", v.Actions)
	}
	c.awaitMoreEvents(secondGuest, 500)
	c.leaveRoom(thirdGuest) // closed: a crash
	c.waitUntil(ownerBot, func(v *bot.View) bool { return len(v.Actions) == 4 && v.Actions[3].Why == frame.TabGone })
	c.awaitMoreEvents(ownerBot, 500)
	c.addBot(noToken)
	c.checkSameRun()
	for i, b := range c.bots {
		if b.WorkCount() == 0 && i < tabCount {
			t.Errorf("bot %d had nothing to do", i+1)
		}
	}
}

// testMovingNodes checks that nodes move into tabs, between them and back, and that the run has no action for it.
func testMovingNodes(t *testing.T, r Relay) {
	c := r.openClassroom(t, 1, defaultScript+"pace 20/s\n")
	c.playAtPace(consensus.Second)
	c.awaitMoreEvents(ownerBot, 2000)

	// A tab that had missed an input would send wrong effects, and be sent away.
	move := func(sender int, request frame.Conduct, holder int) {
		workBefore := c.bots[holder].WorkCount()
		request.Value = frame.WithoutRestart
		c.mustDo(sender, request)
		c.waitUntil(holder, func(v *bot.View) bool {
			return v.Room.Seats[1].Member == v.Joined.Member && v.Room.Seats[1].LatencyMicros > 0
		})
		c.awaitMoreEvents(holder, 500)
		if c.bots[holder].WorkCount() == workBefore {
			t.Errorf("after %+v, bot %d had nothing to do", request, holder+1)
		}
	}
	c.addBot(noToken)
	c.addBot(noToken)
	move(firstGuest, frame.Conduct{Verb: frame.Claim}, firstGuest)
	move(ownerBot, frame.Conduct{Verb: frame.GiveSeat, Node: 2, Member: c.bots[secondGuest].View().Joined.Member}, secondGuest)
	c.mustDo(secondGuest, frame.Conduct{Verb: frame.Release, Node: 2})
	c.waitUntil(firstGuest, func(v *bot.View) bool { return v.Room.Seats[1].State == frame.SeatRelay })
	move(firstGuest, frame.Conduct{Verb: frame.Claim, Node: 2}, firstGuest)

	if v := c.bots[ownerBot].View(); len(v.Actions) > 0 {
		t.Errorf("the moves caused actions: %+v", v.Actions)
	}
	c.checkUndisturbed()
}

// testHangingUp checks that a node crashes when its tab ends the socket without a last message or a close frame. The nodes
// of tabs that sleep, reconnect or are replacing their socket do not, although these began earlier.
func testHangingUp(t *testing.T, r Relay) {
	c := r.openClassroom(t, 5, defaultScript)
	c.playAtPace(100 * consensus.Millisecond)
	c.awaitMoreEvents(ownerBot, 50)

	wake := c.bots[firstGuest].Sleep()
	defer wake()
	c.waitUntil(ownerBot, func(v *bot.View) bool { return v.Room.Seats[firstGuest].State == frame.SeatAway })
	c.bots[fourthGuest].SwitchToDeadNetwork()
	c.waitUntil(ownerBot, func(v *bot.View) bool { return !v.Room.Members[fourthGuest].Connected })
	c.bots[secondGuest].BreakConnection()

	c.killBot(thirdGuest)
	v := c.waitUntil(ownerBot, func(v *bot.View) bool { return len(v.Actions) > 0 && v.Room.Seats[thirdGuest].State == frame.SeatGone })
	if len(v.Actions) != 1 || !strings.HasSuffix(v.Actions[0].Line, "crash n4") || v.Actions[0].Why != frame.TabGone {
		t.Errorf("the actions were %+v", v.Actions)
	}
	if seat := v.Room.Seats[fourthGuest]; seat.State != frame.SeatAway {
		t.Errorf("the seat of the tab that is replacing its socket is %+v", seat)
	}
}

// testEndingRoom checks that a room is gone after its owner has ended it.
func testEndingRoom(t *testing.T, r Relay) {
	c := r.openClassroom(t, 2, defaultScript)
	c.playAtPace(consensus.Second)
	c.awaitMoreEvents(firstGuest, 100)
	c.mustRefuse(firstGuest, frame.Conduct{Verb: frame.End})
	if _, err := c.tryRequest(ownerBot, frame.Conduct{Verb: frame.End}); err != nil {
		t.Fatal(err)
	}
	for i := range c.bots {
		v := c.waitUntil(i, func(v *bot.View) bool { return v.Connection.State == frame.Closed })
		if v.Connection.CloseCode != frame.CloseEnded || v.Connection.Why == "" {
			t.Errorf("bot %d was sent away with %d, %q", i+1, v.Connection.CloseCode, v.Connection.Why)
		}
	}
	r.dial(t, c.room.ID).expectClose(frame.CloseNoRoom)
	if status, _ := r.fetch(t, "GET", "/r/"+c.room.ID, ""); status != 404 {
		t.Errorf("its page answers with %d", status)
	}
}

// RunRestartTests kills the relay several times in the middle of a run. All bots must reconnect, and the room must
// continue from the last state that they received.
func RunRestartTests(t *testing.T, r Relay) {
	if r.Restart == nil {
		t.Skip("only a program of its own is killed: see TestExtendedRoomsAreRestored of package server")
	}
	if r.Client == nil {
		r.Client = http.DefaultClient
	}
	c := r.openClassroom(t, 3, defaultScript)
	c.playAtPace(consensus.Second)
	c.restartDuringRun()
	c.restartInSecondRun()
	c.restartInLesson()
	c.restartAfterAMissedQuestion()

	// These bots would reconnect after the last restart too, sooner or later, and the relay would restore their room.
	for i := range c.bots {
		c.leaveRoom(i)
	}
	r.openLesson(t).restartWithResults()
	r.openLesson(t).restartWithAnIdleGuest()
	r.openClassroom(t, 1, "nodes 9\nclients 3\npace 100/s\n").restartWhileFast()
}

// restartWhileFast kills the relay while a busy room plays at the highest pace. The stored horizon then lies beyond the
// limits of a run. The run may be over afterwards, but it must not have lost an event.
func (c *classroom) restartWhileFast() {
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.Release, Node: 1})
	c.playAtPace(consensus.Duration(room.PaceMax))
	c.awaitMoreEvents(ownerBot, 5000)
	before := c.bots[ownerBot].View()

	c.restartRelay(reconnectAtOnce)
	after := c.waitUntil(ownerBot, func(v *bot.View) bool { return v.Room.State == frame.Over })
	if after.Joined.Member != before.Joined.Member || after.Room.RunNumber != 1 || after.Head.EventCount < before.Head.EventCount {
		c.Errorf("%d events of %d are left, in the room %+v", after.Head.EventCount, before.Head.EventCount, after.Room)
	}
}

// restartDuringRun kills the relay three times while the room plays. That must add no action to the run.
func (c *classroom) restartDuringRun() {
	const relayRestarts = 3
	for n := 1; n <= relayRestarts; n++ {
		c.awaitMoreEvents(firstGuest, 500)
		c.mustDo(ownerBot, frame.ActLine{Text: "crash n5"})
		c.awaitMoreEvents(firstGuest, 100)
		atOnce := n > 1 // the first time, the bots connect again by their own timers
		c.restartRelay(atOnce)
		c.awaitMoreEvents(secondGuest, 500)
		c.mustDo(ownerBot, frame.ActLine{Text: "restart n5"})
	}
	c.awaitMoreEvents(firstGuest, 500)
	c.checkSameRun()
	if v := c.bots[firstGuest].View(); len(v.Actions) != 2*relayRestarts { // a crash and a restart of n5 each time
		c.Errorf("a restart of the relay was an action: %+v", v.Actions)
	}
}

// restartInSecondRun loads a second run and kills the relay. That run and the recording of the first one must survive.
func (c *classroom) restartInSecondRun() {
	c.mustDo(ownerBot, frame.Load{Script: "engine synod\nnodes 5\n"})
	for i := range c.bots {
		// frame.Head comes after the trace. A bot without any events would get the setup again after the restart.
		c.waitUntil(i, func(v *bot.View) bool { return v.Room.RunNumber == 2 && v.Head.Time == 0 })
	}
	c.restartRelay(reconnectAtOnce)
	if _, ok := c.getReply(secondGuest, frame.GetRun{Number: 1}).(frame.Past); !ok {
		c.Error("the first run is lost")
	}
	c.playAtPace(consensus.Second)
	c.waitUntil(secondGuest, func(v *bot.View) bool { return v.Head.EventCount > 10 })
	c.checkSameRun()
}

// reconnectAtOnce is an argument of restartRelay: the bots do not wait for their own timers.
const reconnectAtOnce = true

// restartRelay kills the relay, starts it again, and waits until all bots are back.
func (c *classroom) restartRelay(atOnce bool) {
	c.Helper()
	var disconnectsBefore []int
	for _, b := range c.bots {
		disconnectsBefore = append(disconnectsBefore, b.View().DisconnectCount)
	}
	c.relay.Restart(c.T)
	for i, b := range c.bots {
		c.waitUntil(i, func(v *bot.View) bool { return v.DisconnectCount > disconnectsBefore[i] })
		if atOnce {
			b.ReportOnline()
		}
	}
	for i := range c.bots {
		c.waitUntil(i, func(v *bot.View) bool { return v.Connection.State == frame.Connected })
	}
}

// restartInLesson kills the relay while the room waits for answers to a question of its lesson. It checks that all bots
// get the question again, with the answers so far and no more time than before. No bot may get the run a second time.
func (c *classroom) restartInLesson() {
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksAndWaits)})
	c.mustDo(ownerBot, frame.Load{Script: defaultScript, Lesson: "leader-crash"})
	stopTime := 100 * consensus.Millisecond
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.ExpectStep, Value: uint64(stopTime)})
	c.playAtPace(consensus.Second)
	stopped := c.waitUntil(ownerBot, func(v *bot.View) bool { return v.Head.Time == stopTime })
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.AskForNodes, Value: uint64(stopped.Room.RunNumber)})

	const lessonStep = 3
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.AskQuestion, Value: lessonStep})
	before := c.waitUntil(firstGuest, func(v *bot.View) bool { return len(v.Questions.List) == 1 })
	q := before.Questions.List[0]
	if _, ok := c.getReply(firstGuest, frame.Choose{QuestionNumber: q.Number, Choice: 2}).(frame.Questions); !ok {
		c.Fatal("an answer is refused")
	}

	c.restartRelay(reconnectAtOnce)
	for i := range c.bots {
		after := c.waitUntil(i, func(v *bot.View) bool {
			return len(v.Questions.List) > 0 && len(v.Questions.List[0].Given) > 0
		})
		questions := after.Questions
		sameQuestion := len(questions.List) == 1 && questions.List[0].Number == q.Number && questions.List[0].Open
		validTimeLeft := questions.MillisLeft != 0 && questions.MillisLeft <= before.Questions.MillisLeft
		if !sameQuestion || !validTimeLeft || after.Head.Time != stopTime {
			c.Errorf("after a restart, bot %d is asked %+v at %v, and was asked %+v",
				i+1, questions, after.Head.Time, before.Questions)
		}
		if after.Room.Lesson != "leader-crash" || after.OpenCount != before.OpenCount {
			c.Errorf("after a restart, bot %d has opened %d runs, and had opened %d; the lesson is %q",
				i+1, after.OpenCount, before.OpenCount, after.Room.Lesson)
		}
	}

	c.mustDo(ownerBot, frame.Conduct{Verb: frame.ExpectStep})
	c.getReply(secondGuest, frame.Choose{QuestionNumber: q.Number, Choice: 1})
	// The run continues to the questions of the first election.
	c.waitUntil(ownerBot, func(v *bot.View) bool {
		return slices.ContainsFunc(v.Questions.List, func(q frame.Question) bool { return q.Kind == frame.QuestionWillAccept })
	})
	c.checkSameRun()
}

// restartAfterAMissedQuestion checks that the room still knows for whom it does not wait. On Cloudflare a room is
// restored after each pause of the teacher, and a silent stranger would then hold up each question.
func (c *classroom) restartAfterAMissedQuestion() {
	const lessonStep = 4
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.AskQuestion, Value: lessonStep})
	c.waitUntil(ownerBot, func(v *bot.View) bool {
		return v.Questions.MillisLeft > 0 && slices.ContainsFunc(v.Questions.List, func(q frame.Question) bool { return q.Index == lessonStep })
	})
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.Play}) // ends the pause
	c.skipQuestion()
	c.waitUntil(ownerBot, func(v *bot.View) bool { return v.Room.Members[firstGuest].Excused })
	c.restartRelay(reconnectAtOnce)
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.Pause})
	if guest := c.bots[ownerBot].View().Room.Members[firstGuest]; !guest.Excused {
		c.Errorf("after a restart, the room waits for %+v again", guest)
	}
}
