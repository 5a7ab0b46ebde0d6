package conformance

import (
	"testing"

	"parley/consensus"
	"parley/live/frame"
	"parley/server/relay/bot"
)

// testLessonBelongsToOwner checks that a guest cannot act before a lesson's last step, and that the lesson waits at its
// next step while the owner is away.
func testLessonBelongsToOwner(t *testing.T, r Relay) {
	const stopTime = 100 * consensus.Millisecond
	crash := frame.ActLine{Text: "crash n2"}
	c := r.openClassroom(t, 2, defaultScript)
	c.mustDo(ownerBot, frame.Load{Script: defaultScript, Lesson: "leader-crash"})
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.ExpectStep, Value: uint64(stopTime)})
	c.playAtPace(consensus.Second)
	c.mustRefuse(firstGuest, crash)

	token := c.killBot(ownerBot)
	v := c.waitUntil(firstGuest, func(v *bot.View) bool {
		return v.Head.Time > stopTime || v.Head.Time == stopTime && v.Questions.LessonWait == frame.WaitsForOwner
	})
	if v.Head.Time != stopTime {
		t.Fatalf("without an owner, the lesson has passed its step, and is at %v", v.Head.Time)
	}

	c.connectBot(ownerBot, token)
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.ShowStep, Value: 1})
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.EndLesson, Value: uint64(v.Room.RunNumber)})
	c.waitUntil(firstGuest, func(v *bot.View) bool { return v.Head.Time > stopTime && v.Room.LessonEnded })
	c.mustDo(firstGuest, crash)
	c.checkSameRun()
}
