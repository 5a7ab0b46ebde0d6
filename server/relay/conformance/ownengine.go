package conformance

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/guest/guesttest"
	"parley/server/relay/bot"
)

// openWithOwnEngines plays a room of five nodes, in which three bots have brought a Raft engine. A fourth bot has
// a node and no file.
func (r Relay) openWithOwnEngines(t *testing.T) *class {
	c := r.openClass(t, 4, defaultScript+"engine own tabs\npace 20/s\n")
	for i := range 3 {
		c.mustDo(i, frame.Conduct{Verb: frame.UseOwnEngine, Value: guesttest.Raft + uint64(i%2), Text: "raft.wasm"})
	}
	c.play(consensus.Second)
	c.awaitClientAnswers(0)
	return c
}

// awaitClientAnswers waits until a bot has seen clients get five more answers.
func (c *class) awaitClientAnswers(i int) {
	c.Helper()
	answersBefore := c.bots[i].View().ClientAnswerCount
	c.waitUntil(i, func(v *bot.View) bool { return v.ClientAnswerCount >= answersBefore+5 })
}

// checkSameTrace pauses the run, and checks that each connected bot has got its trace once and without a fault. The bots
// compare the digests.
func (c *class) checkSameTrace() {
	c.Helper()
	c.mustDo(0, frame.Conduct{Verb: frame.Pause})
	events := c.bots[0].View().Head.EventCount
	for i := range c.bots {
		if c.hasEnded[i] {
			continue
		}
		v := c.waitUntil(i, func(v *bot.View) bool { return v.Head.EventCount >= events })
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
	c.waitUntil(0, func(v *bot.View) bool {
		return strings.Contains(failure(v), guesttest.FailureText) && v.Room.Seats[3].File.Name == "loop.wasm"
	})
	c.awaitClientAnswers(0)

	c.mustDo(3, frame.Conduct{Verb: frame.UseOwnEngine, Value: guesttest.Raft, Text: "mended.wasm"})
	c.waitUntil(0, func(v *bot.View) bool { return failure(v) == "" })
	c.leaveRoom(1) // the majority needs N4 now
	c.waitUntil(0, func(v *bot.View) bool { return v.Room.Seats[1].State == frame.SeatGone })
	c.awaitClientAnswers(0)

	c.addBot("")
	c.checkSameTrace()
}

// testRestartWithOwnEngines checks that a killed relay loses nothing of a run that it cannot compute.
func testRestartWithOwnEngines(t *testing.T, r Relay) {
	c := r.openWithOwnEngines(t)
	c.restartRelay(reconnectAtOnce)
	c.awaitClientAnswers(0)
	c.checkSameTrace()
}
