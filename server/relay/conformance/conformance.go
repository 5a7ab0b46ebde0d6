// Package conformance tests a relay through its address alone. So the native relay and the one on Cloudflare pass the
// same cases: creating and joining rooms, runs that equal their recordings whatever happens to the connections, and
// clients that misbehave while others play.
package conformance

import (
	"context"
	"net/http"
	"strconv"
	"sync"
	"testing"
	"time"

	"parley/consensus"
	"parley/live/frame"
	"parley/server/relay/bot"
	"parley/server/roomhttp"
)

// Relay is a relay that is tested.
type Relay struct {
	// URL is the address of its site, without a slash at its end.
	URL string
	// Client makes the requests to it; nil: http.DefaultClient.
	Client *http.Client
	// Restart kills it and starts it again at the same address, with the rooms that it has stored. It is nil for a relay
	// inside the test's own process.
	Restart func(t *testing.T)
	// Concurrent runs all cases at once, since they mostly wait. It needs a relay whose limits for one client allow that,
	// and no Restart.
	Concurrent bool
	// Quick skips the cases that wait for the relay to time out a connection.
	Quick bool
}

func skipIfQuick(t *testing.T, r Relay) {
	t.Helper()
	if r.Quick {
		t.Skip("this case waits for a timeout: run `make test-all`")
	}
}

// waitTimeout limits each wait. It is long enough for a busy machine.
const waitTimeout = 2 * time.Minute

// Run tests a relay.
func Run(t *testing.T, r Relay) {
	if r.Client == nil {
		r.Client = http.DefaultClient
	}

	checkSilence := startSilenceTest(t, r) // this case takes long, so it runs in parallel with the others
	var cases sync.WaitGroup
	defer cases.Wait()
	for _, test := range []struct {
		name string
		run  func(*testing.T, Relay)
	}{
		{"asking for a room", testCreatingRooms},
		{"a page for each room", testRoomPages},
		{"a short code for each room", testShortCodes},
		{"the door", testDoor},
		{"manual delivery", testManualDelivery},
		{"replacing the owner key", testReplacingOwnerKey},
		{"results", testResults},
		{"a missed question", testMissedQuestion},
		{"a lesson belongs to its owner", testLessonBelongsToOwner},
		{"pings", testPings},
		{"many runs", testManyRuns},
		{"owners and sleepers", testOwnersAndSleep},
		{"closed tabs", testClosedOwnerTabs},
		{"fairness", testFairness},
		{"a run that outgrows its room", testOversizedRun},
		{"sent away", testRemovedMember},
		{"five tabs", testFiveTabs},
		{"moving nodes", testMovingNodes},
		{"hanging up", testHangingUp},
		{"the end of a room", testEndingRoom},
		{"misbehaving", testMisbehaving},
		{"flooding", testFlooding},
		{"lying", testLying},
		{"silence", checkSilence},
		{"restart", RunRestartTests},
	} {
		// t.Parallel would run only one case per processor.
		cases.Go(func() { t.Run(test.name, func(t *testing.T) { test.run(t, r) }) })
		if !r.Concurrent {
			cases.Wait()
		}
	}
}

// ownerBot is the index of the bot that owns the room.
const ownerBot = 0

// classroom is a room of bots, each with a node. Methods name a bot by its index i.
type classroom struct {
	*testing.T
	relay    Relay
	room     roomhttp.Created
	bots     []*bot.Bot
	hasEnded []bool // by the index of the bot
}

// openClassroom creates a room in which the given number of bots take a node each.
func (r Relay) openClassroom(t *testing.T, botCount int, script string) *classroom {
	t.Helper()
	created, err := bot.CreateRoom(r.Client, r.URL, script)
	if err != nil {
		t.Fatal(err)
	}
	c := &classroom{
		T: t, relay: r, room: created,
		bots: make([]*bot.Bot, botCount), hasEnded: make([]bool, botCount),
	}
	t.Cleanup(func() {
		for i := range c.bots {
			c.leaveRoom(i)
		}
	})
	for i := range c.bots {
		token := ""
		if i == ownerBot {
			token = created.Token
		}
		c.connectBot(i, token)
		c.mustDo(i, frame.Conduct{Verb: frame.Claim, Node: consensus.NodeID(i + 1)})
	}
	return c
}

// connectBot connects a bot. With the token of an earlier member, the bot returns as that member.
func (c *classroom) connectBot(i int, token string) {
	c.Helper()
	c.bots[i] = bot.Join(bot.Config{
		URL: c.relay.URL, Client: c.relay.Client, Room: c.room.ID, Token: token,
		Name: "Bot " + strconv.Itoa(i+1),
	})
	c.hasEnded[i] = false
	c.waitUntil(i, func(v *bot.View) bool { return v.Connection.State == frame.Connected && len(v.Room.Seats) > 0 })
}

// addBot adds a bot without a node. If token is the room's key, the bot is an owner.
func (c *classroom) addBot(token string) {
	c.Helper()
	c.bots = append(c.bots, nil)
	c.hasEnded = append(c.hasEnded, false)
	c.connectBot(len(c.bots)-1, token)
}

// leaveRoom makes a bot close its connection in an orderly way.
func (c *classroom) leaveRoom(i int) {
	if c.bots[i] != nil && !c.hasEnded[i] {
		c.hasEnded[i] = true
		c.bots[i].Leave()
	}
}

// killBot stops a bot without a close frame, and returns its token.
func (c *classroom) killBot(i int) (token string) {
	token = c.bots[i].View().Joined.Token
	c.hasEnded[i] = true
	c.bots[i].Kill()
	return token
}

// waitUntil waits until a condition holds for the view of a bot.
func (c *classroom) waitUntil(i int, condition func(*bot.View) bool) bot.View {
	c.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	v, err := c.bots[i].WaitUntil(ctx, condition)
	if err != nil {
		c.Fatal(err)
	}
	return v
}

// mustDo sends a request of a bot, which must be accepted.
func (c *classroom) mustDo(i int, f frame.Frame) {
	c.Helper()
	if why, err := c.tryRequest(i, f); why != "" || err != nil {
		c.Fatalf("%+v: %s, %v", f, why, err)
	}
}

// mustRefuse sends a request of a bot, which must be refused.
func (c *classroom) mustRefuse(i int, f frame.Frame) {
	c.Helper()
	if why, err := c.tryRequest(i, f); why == "" || err != nil {
		c.Errorf("%+v was done by somebody who may not do it (%v)", f, err)
	}
}

// tryRequest sends a request of a bot. The refusal is "" if the request was accepted.
func (c *classroom) tryRequest(i int, f frame.Frame) (refusal string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	return c.bots[i].Do(ctx, f)
}

// getReply sends a request of a bot, and returns the reply.
func (c *classroom) getReply(i int, f frame.Frame) frame.Frame {
	c.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	reply, err := c.bots[i].Ask(ctx, f)
	if err != nil {
		c.Fatal(err)
	}
	return reply
}

// skipQuestion closes the open question of a playing room. A room ignores that in the first seconds of the countdown.
func (c *classroom) skipQuestion() {
	c.Helper()
	time.Sleep(2 * time.Second)
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.Play})
}

// playAtPace starts the run, at a pace in virtual time per second.
func (c *classroom) playAtPace(pace consensus.Duration) {
	c.Helper()
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.SetPace, Value: uint64(pace)})
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.Play})
}

// awaitMoreEvents waits until a bot has received the given number of further events.
func (c *classroom) awaitMoreEvents(i int, events uint32) {
	c.Helper()
	eventsBefore := c.bots[i].View().Head.EventCount
	c.waitUntil(i, func(v *bot.View) bool { return v.Head.EventCount > eventsBefore+events })
}

// checkSameRun pauses the run. It checks that each connected bot has the whole recording, and that this replays as the same
// run.
func (c *classroom) checkSameRun() {
	c.Helper()
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.Pause})
	// Frames may still be on their way, so each bot waits until it has caught up with the owner.
	owner := c.waitUntil(ownerBot, func(v *bot.View) bool { return v.Room.State == frame.Paused })
	for i := range c.bots {
		if c.hasEnded[i] {
			continue
		}
		v := c.waitUntil(i, func(v *bot.View) bool {
			caughtUp := v.Head.EventCount >= owner.Head.EventCount && len(v.Actions) >= len(owner.Actions)
			return v.Room.State == frame.Paused && caughtUp
		})
		if err := v.VerifyReplay(); err != nil {
			c.Errorf("bot %d: %v", i+1, err)
		}
		if len(v.Errors) > 0 || v.OpenCount > int(v.Room.RunNumber) {
			c.Errorf("bot %d got the run %d times, and reports %q", i+1, v.OpenCount, v.Errors)
		}
	}
}

// checkUndisturbed is like checkSameRun, and also checks that no bot has lost its connection. Then all bots leave.
func (c *classroom) checkUndisturbed() {
	c.Helper()
	c.checkSameRun()
	for i, b := range c.bots {
		if v := b.View(); v.DisconnectCount > 0 {
			c.Errorf("bot %d lost its connection %d times", i+1, v.DisconnectCount)
		}
		c.leaveRoom(i)
	}
}
