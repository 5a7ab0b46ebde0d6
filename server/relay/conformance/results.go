package conformance

import (
	"fmt"
	"slices"
	"testing"

	"parley/live/frame"
	"parley/server/relay/bot"
)

// testResults checks that a room keeps the answers to its questions, and gives them to owners.
func testResults(t *testing.T, r Relay) {
	c := r.openLesson(t)
	c.answerTwoQuestions()
	c.checkResults()
}

// restartWithResults is testResults across a restart.
func (c *classroom) restartWithResults() {
	c.answerTwoQuestions()
	c.restartRelay(reconnectAtOnce)
	c.checkResults()
	for i := range c.bots {
		c.leaveRoom(i)
	}
}

// testMissedQuestion lets a countdown run out. Both guests stay connected, but only one of them can be reached.
func testMissedQuestion(t *testing.T, r Relay) {
	skipIfQuick(t, r)
	c := r.openLesson(t)
	wake := c.bots[secondGuest].Sleep()
	defer wake()

	c.mustDo(ownerBot, frame.Conduct{Verb: frame.AskQuestion, Value: 1})
	c.expectResults(ownerBot, 1, "1 [] [2]; [{2 Bot 2}]")
}

// restartWithAnIdleGuest checks that a guest who stays idle misses the next question too, although the room was restored
// in between. On Cloudflare that happens in each long pause. The other guest loses the network shortly before the end.
func (c *classroom) restartWithAnIdleGuest() {
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.AskQuestion, Value: 1})
	c.waitUntil(secondGuest, func(v *bot.View) bool { return v.Questions.MillisLeft > 0 && v.Questions.MillisLeft <= 4500 })
	wake := c.bots[secondGuest].Sleep()
	c.expectResults(ownerBot, 1, "1 [] [2]; [{2 Bot 2}]")
	wake()

	c.restartRelay(reconnectAtOnce)
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.AskQuestion, Value: 2})
	c.getReply(secondGuest, frame.Choose{QuestionNumber: 2, Choice: 1})
	c.expectResults(ownerBot, 2, "2 [{3 1}] [2]; [{2 Bot 2} {3 Bot 3}]")
	for i := range c.bots {
		c.leaveRoom(i)
	}
}

// openLesson plays a lesson in a room with an owner and two guests.
func (r Relay) openLesson(t *testing.T) *classroom {
	t.Helper()
	c := r.openClassroom(t, 1, defaultScript)
	c.addBot("")
	c.addBot("")

	c.mustDo(ownerBot, frame.Conduct{Verb: frame.Release, Node: 1})
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksAndWaits)})
	c.mustDo(ownerBot, frame.Load{Script: defaultScript, Lesson: "leader-crash"})
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.Play})
	return c
}

func (c *classroom) answerTwoQuestions() {
	for step := uint32(1); step <= 2; step++ {
		c.mustDo(ownerBot, frame.Conduct{Verb: frame.AskQuestion, Value: uint64(step)})
		c.getReply(firstGuest, frame.Choose{QuestionNumber: step, Choice: frame.Choice(step)})
		c.getReply(secondGuest, frame.Choose{QuestionNumber: step, Choice: 4})
		c.waitUntil(ownerBot, func(v *bot.View) bool {
			return slices.ContainsFunc(v.Results.List, func(q frame.Question) bool { return q.Number == step })
		})
	}
}

// checkResults checks what a guest gets, and an owner on another device after a guest was removed.
func (c *classroom) checkResults() {
	v := c.waitUntil(firstGuest, func(v *bot.View) bool {
		return slices.ContainsFunc(v.Questions.List, func(q frame.Question) bool { return q.Number == 2 && !q.Open })
	})
	if got := fmt.Sprint(v.Questions.List[0].Given, v.Results.List); got != "[{2 2} {0 4}] []" {
		c.Errorf("a guest has the answers and results %s, want only counts and their own answer", got)
	}

	c.mustDo(ownerBot, frame.Conduct{Verb: frame.Remove, Member: c.bots[secondGuest].View().Joined.Member})
	c.addBot(c.room.Token)
	c.expectResults(len(c.bots)-1, 2, "1 [{2 1} {3 4}] []; 2 [{2 2} {3 4}] []; [{3 Bot 3} {2 Bot 2}]")
}

// expectResults waits until a bot has the result of a question. Then it checks the latest results that it has received.
func (c *classroom) expectResults(i int, lastNumber uint32, want string) {
	c.Helper()
	v := c.waitUntil(i, func(v *bot.View) bool {
		return slices.ContainsFunc(v.Results.List, func(q frame.Question) bool { return q.Number == lastNumber })
	})

	got := ""
	for _, q := range v.Results.List {
		got += fmt.Sprint(q.Number, q.Given, q.Missed, "; ")
	}
	if got += fmt.Sprint(v.Results.Names); got != want {
		c.Errorf("bot %d has the results %q, want %q", i+1, got, want)
	}
}
