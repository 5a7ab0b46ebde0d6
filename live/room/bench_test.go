package room

import (
	"fmt"
	"testing"

	"parley/consensus"
	"parley/live/frame"
)

// BenchmarkWork measures one piece of work in a room of five tabs, from the World and back. That includes the tabs'
// engines and the trace for all five.
func BenchmarkWork(b *testing.B) {
	l := newLab(b, classScript, 1)
	var tabs []*tab
	for i := range 5 {
		x := l.newTab("T", "")
		if i == 0 {
			x.token = l.owner
		}
		x.connect()
		l.pump()
		x.conduct(frame.Claim, consensus.NodeID(i+1), 0)
		tabs = append(tabs, x)
	}
	l.room.config.Limits.Events = 1 << 30
	tabs[0].conduct(frame.SetPace, 0, uint64(consensus.Second))
	tabs[0].conduct(frame.Play, 0, 0)
	l.until(Second)
	b.ReportAllocs()
	b.ResetTimer()
	for l.room.stats.TabSteps < b.N {
		l.until(50 * Millisecond)
	}
	b.ReportMetric(float64(l.room.log.Len())/float64(l.room.stats.TabSteps), "events/op")
}

// BenchmarkQuestion measures one question of a lesson in a room of 31. The guests answer one after another, and one of
// them never does. Only the room is timed, with its records: the tabs are absent, and their frames are dropped.
func BenchmarkQuestion(b *testing.B) {
	l := newLab(b, "nodes 5\n", 1)
	ada := l.enter("Ada", l.owner, "")
	for i := range 30 {
		l.guest(fmt.Sprint("Guest ", i))
	}
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	l.pump()

	r, now := l.room, l.now
	say := func(x *tab, f frame.Frame) { r.Receive(now, x.peer, frame.Append(nil, 0, f)) }
	pass := func(span RealTime) {
		for end := now + span; now < end; r.Tick(now) {
			r.TakeUnsavedRecord()
			r.TakeOuts()
			for _, x := range l.tabs {
				if r.connByPeer[x.peer].probedAt != 0 {
					say(x, frame.ProbeReply{})
				}
			}
			next, _ := r.NextTickTime()
			now = min(max(next, now), end)
		}
	}

	for step := uint32(0); b.Loop(); step = (step + 1) % 5 {
		if step == 0 {
			say(ada, frame.Load{Script: "nodes 5\n", Lesson: "stop"})
			say(ada, frame.Conduct{Verb: frame.Play})
		}
		say(ada, frame.Conduct{Verb: frame.AskQuestion, Value: uint64(step + 1)})
		for i, x := range l.tabs[2:] {
			pass(400 * Millisecond)
			say(x, frame.Choose{QuestionNumber: step + 1, Choice: frame.Choice(1 + i%4)})
		}
		pass(10 * Second)
		if q := r.questions.list[0]; q.Open || len(q.Given) != 29 {
			b.Fatalf("the question is %+v", q)
		}
		say(ada, frame.Conduct{Verb: frame.ShowStep, Value: uint64(step + 1), Millis: 5000})
		pass(10 * Second)
	}
}
