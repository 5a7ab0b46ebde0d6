package conformance

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/live/frame"
	"parley/server/relay/bot"
)

// testFairness checks that a guest can neither fill up the run by reconnecting, nor see the answers of others. It also
// checks that a latecomer can join a long run.
func testFairness(t *testing.T, r Relay) {
	c := r.openClassroom(t, 3, defaultScript)
	c.playAtPace(consensus.Second)
	c.awaitMoreEvents(1, 100)
	checkCrashesAreLimited(t, c)
	actionCount := addManyActions(t, c)
	checkLatecomer(t, c, actionCount)
	checkSecretAnswers(t, c)
}

// checkCrashesAreLimited checks that a guest who loads the page again and again crashes their node only a few times.
func checkCrashesAreLimited(t *testing.T, c *classroom) {
	guest := c.relay.dial(t, c.room.ID)
	start := time.Now()
	guest.takeSeat()
	for range 30 {
		guest.send(frame.Bye{})
		guest.expectClose(closeNormal)
		reconnected := c.relay.dial(t, c.room.ID)
		reconnected.token = guest.token
		guest = reconnected.join()
	}
	c.mustDo(ownerBot, frame.ActLine{Text: "latency 10ms"}) // its answer comes after all earlier actions
	crashes := slices.DeleteFunc(c.bots[ownerBot].View().Actions, func(d frame.Did) bool { return d.Why != frame.TabGone })
	crashesMax := 10 + int(time.Since(start)/(20*time.Second)) // ten at once, then one in 20 s
	if n := len(crashes); n == 0 || n > crashesMax {
		t.Errorf("a guest has crashed a node %d times", n)
	}
}

// addManyActions lets several new owners act at the same time, and returns the number of their actions.
func addManyActions(t *testing.T, c *classroom) int {
	const ownerCount, actionsEach = 4, 150 // more actions than a connection may ask for at once
	firstOwner := len(c.bots)
	for range ownerCount {
		c.addBot(c.room.Token)
	}
	var group sync.WaitGroup
	for i := range ownerCount {
		group.Go(func() {
			for range actionsEach {
				if why, err := c.tryRequest(firstOwner+i, frame.ActLine{Text: "latency 10ms"}); why != "" || err != nil {
					t.Errorf("an owner cannot act: %s, %v", why, err)
					return
				}
			}
		})
	}
	group.Wait()
	return ownerCount * actionsEach
}

// checkLatecomer checks that a new member gets all actions of a long run without losing the connection.
func checkLatecomer(t *testing.T, c *classroom, actionCount int) {
	c.addBot("")
	latecomer := len(c.bots) - 1
	v := c.waitUntil(latecomer, func(v *bot.View) bool { return len(v.Actions) >= actionCount && v.Head.EventCount > 0 })
	if v.DisconnectCount > 0 {
		t.Errorf("the latecomer has lost the connection %d times", v.DisconnectCount)
	}
}

// checkSecretAnswers checks that the first three bots see each other's answers only after the question is closed.
func checkSecretAnswers(t *testing.T, c *classroom) {
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksAndWaits)})
	c.mustDo(ownerBot, frame.Load{Script: defaultScript, Lesson: "leader-crash"})
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.Play})
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.AskQuestion, Value: 1})
	lessonQuestion := func(v *bot.View) *frame.Question {
		for i := range v.Questions.List {
			if q := &v.Questions.List[i]; q.Kind == frame.QuestionFromLesson {
				return q
			}
		}
		return nil
	}
	v := c.waitUntil(1, func(v *bot.View) bool { return lessonQuestion(v) != nil })
	const choice = 2
	c.mustDo(1, frame.Choose{QuestionNumber: lessonQuestion(&v).Number, Choice: choice})
	for i, want := range []frame.Choice{frame.Hidden, choice, frame.Hidden} {
		v := c.waitUntil(i, func(v *bot.View) bool { q := lessonQuestion(v); return q != nil && len(q.Given) == 1 })
		if got := lessonQuestion(&v).Given[0].Choice; lessonQuestion(&v).Open && got != want {
			t.Errorf("while the question is open, bot %d sees the answer %d, want %d", i+1, got, want)
		}
	}
	c.skipQuestion()
	c.waitUntil(2, func(v *bot.View) bool { q := lessonQuestion(v); return !q.Open && q.Given[0].Choice == choice })
	c.checkSameRun()
}

// testOversizedRun checks that a run ends at its limit when a large message is copied again and again. The room stays open,
// and the bots in another room notice nothing.
func testOversizedRun(t *testing.T, r Relay) {
	script := oversizedScript(t)
	neighbor := r.openClassroom(t, 3, "nodes 3\n")
	c := r.openClassroom(t, 1, script)
	neighbor.playAtPace(consensus.Second)
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.Release, Node: 1})
	c.playAtPace(2 * consensus.Second)
	c.waitUntil(ownerBot, func(v *bot.View) bool { return v.Room.State == frame.Over && v.Head.State == frame.TooLarge })
	neighbor.awaitMoreEvents(1, 100)
	neighbor.checkUndisturbed()
}

// oversizedScript returns a script in which a node lags behind, and the large message that updates it is copied many times.
func oversizedScript(t *testing.T) string {
	script := "nodes 3\nclients 1\nat 0s partition n3\n" +
		strings.Repeat("at 1s request c1: set x "+strings.Repeat("y", 900)+"\n", 30) + "at 3s heal all\n"
	w, err := (&bot.View{Opened: frame.Opened{Script: script}, Head: frame.Head{Time: 4 * consensus.Second}}).Replay()
	if err != nil {
		t.Fatal(err)
	}
	_, events := w.Drain()
	sends := slices.DeleteFunc(events, func(e trace.Event) bool { return e.Kind != trace.Send })
	largest := slices.MaxFunc(sends, func(a, b trace.Event) int { return int(a.MessageSize()) - int(b.MessageSize()) })
	copyLine := fmt.Sprintf("at %dms copy %d\n", largest.T/consensus.Millisecond+1, largest.ID)
	return script + strings.Repeat(copyLine, 1900) // the copies take 52 MB
}
