// Package conformance tests a relay through its address alone. So the native relay and the one on Cloudflare pass the
// same cases: creating and joining rooms, runs that equal their recordings whatever happens to the connections, and
// clients that misbehave while others play.
package conformance

import (
	"context"
	"net/http"
	"strconv"
	"testing"
	"time"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/guest/guesttest"
	"parley/consensus/hosting/tab"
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
}

// timeout limits each wait. It is long enough for a busy machine.
const timeout = 2 * time.Minute

// Run tests a relay.
func Run(t *testing.T, r Relay) {
	if r.Client == nil {
		r.Client = http.DefaultClient
	}
	checkSilence := beginSilence(t, r) // it takes long, so it runs beside the other cases
	for _, test := range []struct {
		name string
		run  func(*testing.T, Relay)
	}{
		{"asking for a room", creatingRooms},
		{"a page for each room", pages},
		{"a short code for each room", codes},
		{"pings", pings},
		{"many runs", manyRuns},
		{"owners and sleepers", owners},
		{"fairness", fairness},
		{"a run that outgrows its room", copiedMessages},
		{"sent away", removedMember},
		{"five tabs", fiveTabs},
		{"a game", game},
		{"own engines", ownEngines},
		{"the end of a room", ending},
		{"misbehaving", misbehaving},
		{"flooding", flooding},
		{"lying", lying},
		{"silence", checkSilence},
		{"restart", Restart},
	} {
		t.Run(test.name, func(t *testing.T) { test.run(t, r) })
	}
}

// class is a room of bots, each with a node. The first one owns it.
type class struct {
	*testing.T
	relay Relay
	room  roomhttp.Created
	bots  []*bot.Bot
	disks []*tab.Memory
	left  []bool // bots that have ended
}

// open creates a room in which the given number of bots take a node each.
func (r Relay) open(t *testing.T, bots int, script string) *class {
	t.Helper()
	made, err := bot.Create(r.Client, r.URL, script)
	if err != nil {
		t.Fatal(err)
	}
	c := &class{T: t, relay: r, room: made, bots: make([]*bot.Bot, bots), disks: make([]*tab.Memory, bots), left: make([]bool, bots)}
	t.Cleanup(func() {
		for i := range c.bots {
			c.leave(i)
		}
	})
	for i := range c.bots {
		token := ""
		if i == 0 {
			token = made.Token
		}
		c.enter(i, token)
		c.do(i, frame.Conduct{Verb: frame.Claim, Node: consensus.NodeID(i + 1)})
	}
	return c
}

// enter connects a bot. With the token of an earlier member it is that member again.
func (c *class) enter(i int, token string) {
	c.Helper()
	if c.disks[i] == nil {
		c.disks[i] = new(tab.Memory)
	}
	c.bots[i] = bot.Join(bot.Config{
		URL: c.relay.URL, Client: c.relay.Client, Room: c.room.ID, Token: token, Name: "Bot " + strconv.Itoa(i+1), Disks: c.disks[i],
		Own: guesttest.New,
	})
	c.left[i] = false
	c.until(i, func(v *bot.View) bool { return v.Line.State == frame.Connected && len(v.Room.Seats) > 0 })
}

// addBot adds a bot without a node. With the key of the room as its token it is an owner.
func (c *class) addBot(token string) {
	c.Helper()
	c.bots, c.disks, c.left = append(c.bots, nil), append(c.disks, nil), append(c.left, false)
	c.enter(len(c.bots)-1, token)
}

// leave makes a bot leave the room in good order.
func (c *class) leave(i int) {
	if c.bots[i] != nil && !c.left[i] {
		c.left[i] = true
		c.bots[i].Leave()
	}
}

// die switches a bot off, and returns its token.
func (c *class) die(i int) (token string) {
	token = c.bots[i].View().Joined.Token
	c.left[i] = true
	c.bots[i].Die()
	return token
}

// until waits until a condition holds for the view of a bot.
func (c *class) until(i int, holds func(*bot.View) bool) bot.View {
	c.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	v, err := c.bots[i].Until(ctx, holds)
	if err != nil {
		c.Fatal(err)
	}
	return v
}

// do sends a request of a bot, which must be accepted.
func (c *class) do(i int, f frame.Frame) {
	c.Helper()
	if why, err := c.ask(i, f); why != "" || err != nil {
		c.Fatalf("%+v: %s, %v", f, why, err)
	}
}

// mustRefuse sends a request of a bot, which must be refused.
func (c *class) mustRefuse(i int, f frame.Frame) {
	c.Helper()
	if why, err := c.ask(i, f); why == "" || err != nil {
		c.Errorf("%+v was done by somebody who may not do it (%v)", f, err)
	}
}

// ask sends a request of a bot, and returns the sentence of a refusal.
func (c *class) ask(i int, f frame.Frame) (why string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return c.bots[i].Do(ctx, f)
}

// answer sends a request of a bot, and returns the answer.
func (c *class) answer(i int, f frame.Frame) frame.Frame {
	c.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	answer, err := c.bots[i].Ask(ctx, f)
	if err != nil {
		c.Fatal(err)
	}
	return answer
}

// play starts the run, at a pace in virtual time a second.
func (c *class) play(pace consensus.Duration) {
	c.Helper()
	c.do(0, frame.Conduct{Verb: frame.SetPace, Value: uint64(pace)})
	c.do(0, frame.Conduct{Verb: frame.Play})
}

// awaitEvents waits until a bot has received the given number of further events.
func (c *class) awaitEvents(i int, events uint32) {
	c.Helper()
	begin := c.bots[i].View().Head.Events
	c.until(i, func(v *bot.View) bool { return v.Head.Events > begin+events })
}

// checkSameRun pauses the run. It checks that each connected bot has the whole recording, and that this replays as the same
// run.
func (c *class) checkSameRun() {
	c.Helper()
	c.do(0, frame.Conduct{Verb: frame.Pause})
	// Frames may still be on their way, so each bot waits until it has caught up with the owner.
	owner := c.until(0, func(v *bot.View) bool { return v.Room.State == frame.Paused })
	for i := range c.bots {
		if c.left[i] {
			continue
		}
		v := c.until(i, func(v *bot.View) bool {
			return v.Room.State == frame.Paused && v.Head.Events >= owner.Head.Events && len(v.Dids) >= len(owner.Dids)
		})
		if err := v.Solo(); err != nil {
			c.Errorf("bot %d: %v", i+1, err)
		}
		if len(v.Reports) > 0 || v.Opens > int(v.Room.Run) {
			c.Errorf("bot %d got the run %d times, and reports %q", i+1, v.Opens, v.Reports)
		}
	}
}

// checkUndisturbed is like checkSameRun, and also checks that no bot has lost its connection. Then all bots leave.
func (c *class) checkUndisturbed() {
	c.Helper()
	c.checkSameRun()
	for i, b := range c.bots {
		if v := b.View(); v.Lost > 0 {
			c.Errorf("bot %d lost its connection %d times", i+1, v.Lost)
		}
		c.leave(i)
	}
}
