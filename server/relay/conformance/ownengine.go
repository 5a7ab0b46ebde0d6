package conformance

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/guest/guesttest"
	"parley/server/relay/bot"
)

// openWithOwnEngines starts a run of five nodes. Three bots supply a Raft engine, in two different files.
// A fourth bot has a node and no file.
func (r Relay) openWithOwnEngines(t *testing.T) *classroom {
	c := r.openClassroom(t, 4, defaultScript+"engine own tabs\npace 20/s\n")
	for i := range 3 {
		c.mustDo(i, frame.Conduct{Verb: frame.UseOwnEngine, Value: guesttest.Raft + uint64(i%2), Text: "raft.wasm"})
	}
	c.playAtPace(consensus.Second)
	c.awaitClientAnswers(ownerBot)
	return c
}

// awaitClientAnswers waits until a bot has seen clients get five more answers.
func (c *classroom) awaitClientAnswers(i int) {
	c.Helper()
	answersBefore := c.bots[i].View().ClientAnswerCount
	c.waitUntil(i, func(v *bot.View) bool { return v.ClientAnswerCount >= answersBefore+5 })
}

// checkSameTrace pauses the run, and checks that each connected bot has received the trace once and without errors.
// A bot reports an error if its digest differs from the room's. Reports that begin with an allowed prefix do not count.
func (c *classroom) checkSameTrace(allowedPrefixes ...string) {
	c.Helper()
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.Pause})
	events := c.bots[ownerBot].View().Head.EventCount
	for i := range c.bots {
		if c.hasEnded[i] {
			continue
		}
		v := c.waitUntil(i, func(v *bot.View) bool { return v.Head.EventCount >= events })
		for _, prefix := range allowedPrefixes {
			v.Errors = slices.DeleteFunc(v.Errors, func(report string) bool { return strings.HasPrefix(report, prefix) })
		}
		if len(v.Errors) > 0 || v.OpenCount != 1 {
			c.Errorf("bot %d got the run %d times, and reports %q", i+1, v.OpenCount, v.Errors)
		}
	}
}

// testOwnEngines checks a room in which each tab runs a file of its own.
func testOwnEngines(t *testing.T, r Relay) {
	c := r.openWithOwnEngines(t)
	failure := func(v *bot.View) string { return v.Room.Seats[3].Failure }
	c.mustDo(3, frame.Conduct{Verb: frame.UseOwnEngine, Value: guesttest.Halts, Text: "loop.wasm"})
	c.waitUntil(ownerBot, func(v *bot.View) bool {
		return strings.Contains(failure(v), guesttest.FailureText) && v.Room.Seats[3].File.Name == "loop.wasm"
	})
	c.awaitClientAnswers(ownerBot)

	c.mustDo(3, frame.Conduct{Verb: frame.UseOwnEngine, Value: guesttest.Raft, Text: "mended.wasm"})
	c.waitUntil(ownerBot, func(v *bot.View) bool { return failure(v) == "" })
	c.leaveRoom(1) // now the majority needs node 4, whose engine was just replaced
	c.waitUntil(ownerBot, func(v *bot.View) bool { return v.Room.Seats[1].State == frame.SeatGone })
	c.awaitClientAnswers(ownerBot)

	c.addBot("")
	c.checkSameTrace()
}

// testRestartWithOwnEngines checks that a killed relay loses nothing of a run whose engines exist only in the tabs.
func testRestartWithOwnEngines(t *testing.T, r Relay) {
	c := r.openWithOwnEngines(t)
	c.restartRelay(reconnectAtOnce)
	c.awaitClientAnswers(ownerBot)
	// The relay loses steps that nobody has seen. A node that is several steps ahead crashes, and the run takes another
	// course. A tab that is only one step ahead may then get other work. It reports that, and its node restarts too.
	c.checkSameTrace("the relay has sent other work with the same number")
}
