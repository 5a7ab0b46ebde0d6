package conformance

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/guest/guesttest"
	"parley/server/relay/bot"
)

// openWithOwnEngines plays a room of five nodes, in which three bots have brought a Raft. A fourth has a node and no file.
func (r Relay) openWithOwnEngines(t *testing.T) *class {
	c := r.open(t, 4, script+"engine own tabs\npace 20/s\n")
	for i := range 3 {
		c.do(i, frame.Conduct{Verb: frame.Bring, Value: guesttest.Raft + uint64(i%2), Text: "raft.wasm"})
	}
	c.play(consensus.Second)
	c.awaitAnswers(0)
	return c
}

// awaitAnswers waits until a bot has seen clients get further answers.
func (c *class) awaitAnswers(i int) {
	c.Helper()
	begin := c.bots[i].View().Answers
	c.until(i, func(v *bot.View) bool { return v.Answers >= begin+5 })
}

// checkSameTrace pauses the run, and checks that each connected bot has got its trace once and without a fault. The bots
// compare the digests.
func (c *class) checkSameTrace() {
	c.Helper()
	c.do(0, frame.Conduct{Verb: frame.Pause})
	events := c.bots[0].View().Head.Events
	for i := range c.bots {
		if c.left[i] {
			continue
		}
		if v := c.until(i, func(v *bot.View) bool { return v.Head.Events >= events }); len(v.Reports) > 0 || v.Opens != 1 {
			c.Errorf("bot %d got the run %d times, and reports %q", i+1, v.Opens, v.Reports)
		}
	}
}

// ownEngines checks a room in which each tab runs a file of its own.
func ownEngines(t *testing.T, r Relay) {
	c := r.openWithOwnEngines(t)
	failure := func(v *bot.View) string { return v.Room.Seats[3].Failure }
	c.do(3, frame.Conduct{Verb: frame.Bring, Value: guesttest.Halts, Text: "loop.wasm"})
	c.until(0, func(v *bot.View) bool {
		return strings.Contains(failure(v), guesttest.FailureText) && v.Room.Seats[3].File.Name == "loop.wasm"
	})
	c.awaitAnswers(0)

	c.do(3, frame.Conduct{Verb: frame.Bring, Value: guesttest.Raft, Text: "mended.wasm"})
	c.until(0, func(v *bot.View) bool { return failure(v) == "" })
	c.leave(1) // the majority needs N4 now
	c.until(0, func(v *bot.View) bool { return v.Room.Seats[1].State == frame.SeatGone })
	c.awaitAnswers(0)

	c.addBot("")
	c.checkSameTrace()
}

// restartWithOwnEngines checks that a killed relay loses nothing of a run that it cannot compute.
func restartWithOwnEngines(t *testing.T, r Relay) {
	c := r.openWithOwnEngines(t)
	c.restartRelay(true)
	c.awaitAnswers(0)
	c.checkSameTrace()
}
