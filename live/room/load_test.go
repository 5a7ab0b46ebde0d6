package room

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/live/frame"
)

// ran runs the recording of an earlier run locally, and checks that it equals the run that the room had.
func (l *lab) ran(p frame.Past) {
	l.t.Helper()
	if w := l.alone(p.Script, p.End); uint64(w.Digest()) != p.Digest || w.EventCount() < 20 {
		l.t.Errorf("alone the recording gives %d events and the digest %v, the room had %x:\n%s", w.EventCount(), w.Digest(), p.Digest, p.Script)
	}
}

// One room has many runs, with different algorithms, machines and sizes. Members keep their names and nodes, even if
// they are away for a while or the relay is killed. The recording of each run is kept.
func TestManyRunsInOneRoom(t *testing.T) {
	a := &pages{lab: newLab(t, classScript, 40)}
	for i := range 6 {
		p := &page{all: a}
		if i == 0 {
			p.token = a.owner
		}
		a.list = append(a.list, p)
		p.start()
		a.until(10 * Millisecond)
		if i < 5 {
			p.tab.SendCommand(1, frame.Conduct{Verb: frame.Claim, Node: consensus.NodeID(i + 1)})
			a.until(50 * Millisecond)
		}
	}
	ada, dan := a.list[0], a.list[3]
	ada.tab.SendCommand(2, frame.Conduct{Verb: frame.SetPace, Value: uint64(100 * consensus.Millisecond)})
	scripts := []string{
		"title Decrees\nengine synod\nnodes 3\n", "engine multipaxos\nmachine bank\nnodes 7\nclients 2\n", classScript, "nodes 5\nclients 1\nat 20ms crash n1\n",
	}
	for i, script := range scripts {
		ada.tab.SendCommand(3, frame.Conduct{Verb: frame.Play})
		a.until(4 * Second)
		ada.tab.SendCommand(4, frame.ActLine{Text: "crash n2"})
		a.until(Second)
		if i == 1 {
			dan.lose() // a phone that sleeps while the teacher goes on
		}
		ada.tab.SendCommand(5, frame.Load{Script: script, Lesson: "quorums"})
		a.pump()
		if i%2 == 0 {
			a.restart(a.store)
		}
		a.until(5 * Second)
		s := a.lab.census()
		nodes := len(a.lab.room.seats)
		if s.State != frame.Lobby || s.Here != min(5, nodes) || s.Members != 6 || int(ada.room.RunNumber) != i+2 || ada.room.Lesson != "quorums" || len(ada.room.EarlierRuns) != i+1 {
			t.Errorf("after %q: %+v, %+v", script, s, ada.room)
		}
		for n := range min(5, nodes) {
			if got := ada.room.Seats[n].Member; got != ada.room.Members[n].Number {
				t.Errorf("after %q N%d is run by member %d", script, n+1, got)
			}
		}
		for n, p := range a.list {
			if events, digest := p.tab.Events(); events != s.Events || digest != s.Digest || p.dids != 0 {
				t.Errorf("after %q tab %d has %d events of %d, and %d actions", script, n+1, events, s.Events, p.dids)
			}
		}
	}
	ada.tab.SendCommand(3, frame.Conduct{Verb: frame.Play})
	a.until(4 * Second)
	ada.tab.SendCommand(4, frame.Conduct{Verb: frame.Pause})
	a.until(Second)
	a.same()
	for i := range a.lab.room.earlierRuns {
		a.ran(a.lab.room.earlierRuns[i].Past)
	}
	if title := ada.room.EarlierRuns[1].Title; title != "Decrees" {
		t.Errorf("the second run is called %q", title)
	}
}

// Answers for the previous run do not count as lies, and commands for it are refused.
func TestLoadInTheMiddle(t *testing.T) {
	l, tabs := class(t, classScript, 41)
	ada, ben := tabs[0], tabs[1]
	l.lag = 100 * Millisecond
	ada.conduct(frame.SetPace, 0, uint64(consensus.Second))
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits)) // the World may wait for people when another run comes
	ada.conduct(frame.Play, 0, 0)
	for i := range 12 {
		if i == 6 {
			ada.conduct(frame.SetQuestionMode, 0, 0)
		}
		l.until(3*Second + RealTime(i*17)*Millisecond)
		ben.say(&frame.Done{Place: frame.Place{Node: 2, Boot: 1, Seq: 1}})
		ada.act("crash n1")
		ada.ask(frame.Load{Script: classScript})
		ada.conduct(frame.Play, 0, 0)
	}
	l.until(3 * Second)
	for _, x := range tabs {
		if !x.open || x.works < 100 || x.room.RunNumber != 13 {
			t.Errorf("%s did %d pieces of work and is in run %d; closed with %d %s", x.name, x.works, x.room.RunNumber, x.code, x.why)
		}
	}
	l.rest(ada)
	l.same()
	for i := range l.room.earlierRuns {
		l.ran(l.room.earlierRuns[i].Past)
	}
}

// What a room keeps of earlier runs is bounded, and so is how often an owner loads one.
func TestEarlierRunsAreBounded(t *testing.T) {
	l, ada := quiet(t, classScript)
	large := classScript + "# " + strings.Repeat("at 100s heal all\n", 1000)
	load := func(script string, wait RealTime) {
		ada.conduct(frame.Play, 0, 0)
		l.until(100 * Millisecond)
		ada.ask(frame.Load{Script: script})
		l.until(wait)
	}
	for range frame.RunsMax + 5 {
		load(classScript, 5*Second)
	}
	if n := len(ada.room.EarlierRuns); n != frame.RunsMax || ada.room.EarlierRuns[0].Number != 6 || ada.said() != "" {
		t.Errorf("%d earlier runs are kept, from %+v", n, ada.room.EarlierRuns[0])
	}
	for range 10 {
		load(large, 5*Second)
	}
	size := 0
	for i := range l.room.earlierRuns {
		size += len(l.room.earlierRuns[i].Script)
	}
	if size > earlierRunsBytesMax || len(l.room.earlierRuns) < 3 {
		t.Errorf("%d earlier runs take %d bytes", len(l.room.earlierRuns), size)
	}
	for range 30 {
		load(classScript, 0)
	}
	if ada.said() != "you have sent too many requests: wait a few seconds" {
		t.Error("an owner can load runs without end")
	}
}

func TestTheLimitsOfWhatIsLoaded(t *testing.T) {
	l, ada := quiet(t, classScript)
	ada.ask(frame.Load{Script: fmt.Sprintln("nodes", NodesMax), Lesson: "az/0-9"})
	l.pump()
	if len(ada.room.Seats) != NodesMax || ada.room.Lesson != "az/0-9" {
		t.Errorf("the largest run is refused: %s", ada.said())
	}
	for _, name := range []string{"a.b", "A", "a:", "a{", "a b"} {
		l.refuses(ada, frame.Load{Script: classScript, Lesson: name}, "there is no such lesson")
	}
}

// A node that is added during a run takes the place of its spare holder. The other spare holders keep their nodes.
func TestAddedNodesReplaceSpareHolders(t *testing.T) {
	l, tabs := class(t, classScript, 1)
	owner := tabs[0]
	for range 3 {
		owner.ask(frame.Load{Script: "nodes 1\n"})
		owner.conduct(frame.Play, 0, 0)
		l.until(Second)
		owner.act("add n2")
		l.until(2 * Second)
	}
	owner.ask(frame.Load{Script: classScript})
	l.until(Second)
	if holder := owner.room.Seats[2].Member; holder != tabs[2].joined.Member || len(l.room.spareHolders) > 0 {
		t.Errorf("the seats are %+v, with %d spare holders", owner.room.Seats, len(l.room.spareHolders))
	}
}

func TestEarlierRunsShareOneLimit(t *testing.T) {
	r := newLab(t, "nodes 1\n", 1).room
	half := earlierRun{Past: frame.Past{Script: strings.Repeat("x", earlierRunsBytesMax/2)}}
	for range 3 {
		r.earlierRuns = append(r.earlierRuns, half)
		r.trimEarlierRuns()
	}
	if len(r.earlierRuns) != 2 {
		t.Errorf("%d runs of half the limit are kept", len(r.earlierRuns))
	}
}
