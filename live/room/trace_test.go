package room

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/live/frame"
)

// A latecomer gets a long trace in pieces, each after the previous one was written. A tab that reconnects gets only
// what it lacks. The other tabs are not delayed.
func TestCatchingUp(t *testing.T) {
	l, ada := quiet(t, classScript)
	ada.conduct(frame.SetPace, 0, uint64(20*consensus.Second))
	ada.conduct(frame.SetRights, 0, uint64(frame.MayAct))
	ada.conduct(frame.Play, 0, 0)
	for range 4 {
		l.until(Second)
		ada.act("crash n1")
		l.until(Second)
		ada.act("restart n1")
	}
	l.until(Second)
	l.rest(ada)
	if ada.log.Len() < 3*traceBytesAtOnce/trace.EventSize {
		t.Fatalf("only %d events", ada.log.Len())
	}
	late := l.newTab("Zoe", "")
	late.connect()
	pieces := 0
	for late.open && late.head.EventCount != ada.head.EventCount {
		if pieces++; pieces > 1000 {
			t.Fatal("it never catches up")
		}
		for len(late.send) > 0 {
			b := late.send[0].frame
			late.send = late.send[1:]
			l.room.Receive(l.now, late.peer, b)
		}
		size := 0
		for _, o := range l.room.TakeOuts() {
			if o.Peer == late.peer {
				size += len(o.Frame)
			}
			l.carry(o)
		}
		if size > 2*traceBytesAtOnce {
			t.Fatalf("%d bytes at once", size)
		}
		l.now += 100 * Millisecond
		l.room.Tick(l.now)
		if outs := l.room.TakeOuts(); late.drained && len(outs) > 0 {
			t.Fatal("more was sent before the piece was written")
		}
		if late.drained {
			late.drained = false
			l.room.Drained(l.now, late.peer)
		}
	}
	if pieces < 4 || late.log.Digest(late.log.Len()) != ada.log.Digest(ada.log.Len()) || len(late.dids) != len(ada.dids) {
		t.Errorf("%d pieces, %q", pieces, late.dids)
	}

	// Who comes back.
	late.lose()
	ada.conduct(frame.SetPace, 0, uint64(consensus.Second))
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	ada.act("crash n2")
	l.until(Second)
	l.rest(ada)
	opened := late.opened
	late.connect()
	l.until(Second)
	if late.opened != opened || late.head != ada.head || len(late.dids) != len(ada.dids) {
		t.Errorf("opened %d times, %+v", late.opened, late.head)
	}

	// Who says that it has what cannot be of this room begins again.
	late.lose()
	for range 10 {
		late.log.Append(trace.Event{Kind: trace.Crash, Node: 1})
	}
	late.connect()
	l.until(Second)
	if late.opened != opened+1 || late.head != ada.head {
		t.Errorf("opened %d times, %+v", late.opened, late.head)
	}
	l.same()
}

// Every tab gets each Did before the events that follow from it.
func TestDidPrecedesItsEvents(t *testing.T) {
	l, ada := quiet(t, classScript)
	ada.conduct(frame.Play, 0, 0)
	var kinds []string
	see := func(x *tab) {
		for _, o := range l.room.TakeOuts() {
			if o.Peer != x.peer || o.Frame == nil {
				continue
			}
			switch _, f, _ := frame.Decode(o.Frame); f := f.(type) {
			case frame.Did:
				kinds = append(kinds, "did")
			case frame.Acted:
				kinds = append(kinds, "acted")
			case frame.Events:
				for _, e := range f.Events {
					if e.Kind == trace.Crash {
						kinds = append(kinds, "crash")
					}
				}
			}
			l.carry(o)
		}
	}
	l.until(Second)
	ada.act("crash n4")
	l.room.Receive(l.now, ada.peer, ada.send[0].frame)
	ada.send = nil
	see(ada)
	late := l.newTab("Zoe", "")
	late.connect()
	l.room.Receive(l.now, late.peer, late.send[0].frame)
	late.send = nil
	see(late)
	if got := len(kinds); got != 5 || kinds[0] != "did" || kinds[1] != "crash" || kinds[2] != "acted" || kinds[3] != "did" || kinds[4] != "crash" {
		t.Errorf("%q", kinds)
	}
}

// A latecomer gets all texts of a run, however long they are together. A tab that claims to have more begins again.
func TestTextsComeInPieces(t *testing.T) {
	l, ada := quiet(t, "nodes 1\nclients 1\n")
	ada.conduct(frame.Play, 0, 0)
	for i := range 2 * chunkTextBytes / 1000 {
		ada.act(fmt.Sprint("request c1: set x", i, " ", strings.Repeat("y", 1000)))
		l.until(Second / 2)
	}
	l.rest(ada)
	late := l.guest("Zoe")
	for i, claim := range []func(){func() {}, func() { late.log.AddText("more") }, func() { late.dids = append(late.dids, "more") }, func() { late.run++ }} {
		late.lose()
		claim()
		late.connect()
		l.until(Second)
		if late.opened != 1+i || late.head != ada.head || len(late.log.Texts()) != l.room.world.TextCount() || !slices.Equal(late.log.Texts(), ada.log.Texts()) {
			t.Errorf("case %d: the run was sent %d times, with %d of %d texts", i, late.opened, len(late.log.Texts()), l.room.world.TextCount())
		}
	}
}
