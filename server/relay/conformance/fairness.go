package conformance

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/consensus/trace"
	"parley/server/relay/bot"
)

// fairness checks that a guest can neither fill up the run by coming and going, nor see the answers of others. It also
// checks that a latecomer gets into a long run.
func fairness(t *testing.T, r Relay) {
	c := r.open(t, 3, script)
	c.play(consensus.Second)
	c.awaitEvents(1, 100)
	s, begun := r.dial(t, c.room.ID), time.Now()
	s.takeSeat()
	for range 30 { // somebody loads the page again and again
		s.tell(hosting.Bye{})
		s.expectClose(1000)
		back := r.dial(t, c.room.ID)
		back.token = s.token
		s = back.join()
	}
	c.do(0, frame.ActLine{Text: "latency 10ms"}) // its answer comes after all earlier actions
	crashes := slices.DeleteFunc(c.bots[0].View().Dids, func(d frame.Did) bool { return d.Why != frame.TabGone })
	if n := len(crashes); n == 0 || n > 10+int(time.Since(begun)/(20*time.Second)) { // ten at once, then one in 20 s
		t.Errorf("a guest has crashed a node %d times", n)
	}

	const owners, actionsEach = 4, 150 // more actions than a connection may ask for at once
	first := len(c.bots)
	for range owners {
		c.addBot(c.room.Token)
	}
	var all sync.WaitGroup
	for i := range owners {
		all.Go(func() {
			for range actionsEach {
				if why, err := c.ask(first+i, frame.ActLine{Text: "latency 10ms"}); why != "" || err != nil {
					t.Errorf("an owner cannot act: %s, %v", why, err)
					return
				}
			}
		})
	}
	all.Wait()
	c.addBot("")
	late := len(c.bots) - 1
	if v := c.until(late, func(v *bot.View) bool { return len(v.Dids) >= owners*actionsEach && v.Head.Events > 0 }); v.Lost > 0 {
		t.Errorf("the latecomer has lost the connection %d times", v.Lost)
	}

	c.do(0, frame.Conduct{Verb: frame.SetAsking, Value: uint64(frame.AsksWaits)})
	c.do(0, frame.Load{Script: script, Lesson: "leader-crash"})
	c.do(0, frame.Conduct{Verb: frame.Play})
	c.do(0, frame.Conduct{Verb: frame.Pose, Value: 1})
	lessonQuestion := func(v *bot.View) *frame.Question {
		for i := range v.Asked.List {
			if q := &v.Asked.List[i]; q.Kind == frame.OfLesson {
				return q
			}
		}
		return nil
	}
	v := c.until(1, func(v *bot.View) bool { return lessonQuestion(v) != nil })
	c.do(1, frame.Choose{Question: lessonQuestion(&v).Number, Choice: 2})
	for i, want := range []frame.Choice{frame.Hidden, 2, frame.Hidden} {
		v := c.until(i, func(v *bot.View) bool { q := lessonQuestion(v); return q != nil && len(q.Given) == 1 })
		if got := lessonQuestion(&v).Given[0].Choice; lessonQuestion(&v).Open && got != want {
			t.Errorf("while the question is open, bot %d sees the answer %d, want %d", i+1, got, want)
		}
	}
	c.do(0, frame.Conduct{Verb: frame.Play}) // closes it
	c.until(2, func(v *bot.View) bool { q := lessonQuestion(v); return !q.Open && q.Given[0].Choice == 2 })
	c.checkSameRun()
}

// copiedMessages checks that a run ends at its limit when a large message is copied again and again. The room stays open,
// and the class in the next room notices nothing.
func copiedMessages(t *testing.T, r Relay) {
	script := "nodes 3\nclients 1\nat 0s partition n3\n" + strings.Repeat("at 1s request c1: set x "+strings.Repeat("y", 900)+"\n", 30) + "at 3s heal all\n"
	w, err := (&bot.View{Opened: frame.Opened{Script: script}, Head: frame.Head{Time: 4 * consensus.Second}}).World()
	if err != nil {
		t.Fatal(err)
	}
	_, events := w.Drain()
	events = slices.DeleteFunc(events, func(e trace.Event) bool { return e.Kind != trace.Send })
	largest := slices.MaxFunc(events, func(a, b trace.Event) int { return int(a.C) - int(b.C) })
	script += strings.Repeat(fmt.Sprintf("at %dms copy %d\n", largest.T/consensus.Millisecond+1, largest.ID), 1900) // 52 MB
	beside, c := r.open(t, 3, "nodes 3\n"), r.open(t, 1, script)
	beside.play(consensus.Second)
	c.do(0, frame.Conduct{Verb: frame.Release, Node: 1})
	c.play(2 * consensus.Second)
	c.until(0, func(v *bot.View) bool { return v.Room.State == frame.Over && v.Head.State == frame.Heavy })
	beside.awaitEvents(1, 100)
	beside.checkUndisturbed()
}
