package room

import (
	"reflect"
	"testing"

	"parley/consensus"
	"parley/internal/wire"
	"parley/live/frame"
)

// forget drops the room and restores it as the Worker does: from the store, and at the time of that record. Connections
// stay open, and frames stay in flight.
func (l *lab) forget() {
	l.t.Helper()
	r, err := Restore(l.c, roomID, l.store, l.storedAt)
	if err != nil {
		l.t.Fatalf("the room cannot be restored: %v", err)
	}
	l.room = r
	for _, x := range l.tabs {
		if !x.open {
			continue
		}
		x.again, x.drained = true, false
		if !r.Reattach(l.now, x.peer, x.kept) {
			l.t.Fatalf("%s cannot go on from %x", x.name, x.kept)
		}
	}
	r.Tick(l.now)
}

// hibernate lets a span pass as on the Worker. The room is out of memory, and is restored for each alarm and at the end.
func (l *lab) hibernate(span RealTime) {
	l.t.Helper()
	const evictedAfter = 10 * Second
	l.hibernates = true
	l.pump()

	for end := l.now + span; l.now < end; {
		wakeAt := end
		if alarm, isSet := l.room.NextTickTime(); isSet {
			wakeAt = min(wakeAt, alarm)
		}
		if wakeAt < l.now+evictedAfter {
			l.until(max(wakeAt-l.now, Millisecond))
			continue
		}

		l.saveFinal()
		l.now = wakeAt
		for _, x := range l.tabs {
			x.ping()
		}
		l.forget()
		l.pump()
	}
}

// onBothRelays runs a test with each way in which time passes in a quiet room.
func onBothRelays(t *testing.T, test func(t *testing.T, wait func(*lab, RealTime))) {
	t.Helper()
	t.Run("in memory", func(t *testing.T) { test(t, (*lab).until) })
	t.Run("hibernating", func(t *testing.T) { test(t, (*lab).hibernate) })
}

func TestAPauseStopsTheCountdownOnBothRelays(t *testing.T) {
	onBothRelays(t, func(t *testing.T, wait func(*lab, RealTime)) {
		for _, pauses := range [][]RealTime{{Minute}, {12 * Second, Hour, 15 * Second}} {
			l, ada, fay, _ := lessonRoom(t)
			question := l.pose(ada, 1)
			l.rest(ada)
			left := ada.asked.MillisLeft
			for _, pause := range pauses {
				wait(l, pause)
			}

			fay.ask(frame.Choose{QuestionNumber: question, Choice: 1})
			l.until(Second)
			if q := ada.asked.List[0]; !q.Open || len(q.Given) != 1 || ada.asked.MillisLeft != left {
				t.Errorf("%d ms were left, now %d; the question is %+v, and Fay is told %q", left, ada.asked.MillisLeft, q, fay.refused)
			}
		}
	})
}

// A room that counts down does not hibernate, but the Worker may lose its instance of WebAssembly.
func TestTheCountdownRunsOnWhenAPlayingRoomIsRestored(t *testing.T) {
	l, ada, _, _ := lessonRoom(t)
	l.pose(ada, 1)

	// The first connection to be reattached belongs to no member.
	stranger := &tab{l: l, name: "Sil", peer: 99, open: true}
	l.tabs = append([]*tab{stranger}, l.tabs...)
	l.room.Connect(l.now, stranger.peer, 0)
	l.pump()
	l.now += 12 * Second
	l.forget()

	l.until(5 * Second)
	if !ada.asked.List[0].Open {
		t.Error("the question is closed after 18 s")
	}
	l.until(4 * Second)
	if ada.asked.List[0].Open {
		t.Errorf("the question is open after 22 s, with %d ms left", ada.asked.MillisLeft)
	}
}

func TestAnEmptyRoomKeepsItsCountdownOnBothRelays(t *testing.T) {
	onBothRelays(t, func(t *testing.T, wait func(*lab, RealTime)) {
		l, ada, fay, _ := lessonRoom(t)
		l.pose(ada, 1)
		l.until(9 * Second)
		for _, x := range l.tabs {
			x.lose()
		}
		wait(l, Minute)
		wait(l, Minute)

		fay.connect()
		l.pump()
		if left := fay.asked.MillisLeft; left < 9_000 || left > 11_000 {
			t.Errorf("%d ms are left, want about 10 s", left)
		}
	})
}

func TestAnAbandonedNodeBecomesFreeOnBothRelays(t *testing.T) {
	onBothRelays(t, func(t *testing.T, wait func(*lab, RealTime)) {
		for _, leave := range []func(*tab){(*tab).shut, (*tab).lose, func(x *tab) { x.end(HungUp) }} {
			l := newLab(t, "nodes 3\n", 6)
			l.guest("Ada")
			ben, cleo := l.guest("Ben"), l.guest("Cleo")
			ben.conduct(frame.Claim, 1, 0)
			wait(l, Hour)
			leave(ben)

			for _, step := range []struct {
				after  RealTime
				holder *tab
			}{{25 * Second, ben}, {25 * Second, ben}, {23 * Second, cleo}} {
				wait(l, step.after)
				cleo.conduct(frame.Claim, 1, 0)
				l.until(Second)
				if got := l.room.seats[0].holder.name; got != step.holder.name {
					t.Fatalf("N1 is %s's, want %s's; Cleo is told %q", got, step.holder.name, cleo.refused)
				}
			}
		}
	})
}

// A socket may be gone when the room wakes up. Its member has not been away since the record, but from now on.
func TestANodeIsReservedFromTheEndOfHibernation(t *testing.T) {
	l, tabs := class(t, classScript, 5)
	ben, vic := tabs[1], l.guest("Vic")
	ben.open = false
	l.hibernate(Hour)

	for _, want := range []string{"Ben", "Vic"} {
		vic.conduct(frame.Claim, 2, 0)
		l.until(Second)
		if got := l.room.seats[1].holder.name; got != want {
			t.Errorf("N2 is %s's, want %s's", got, want)
		}
		l.hibernate(Minute)
	}
}

// A room that its host drops and restores again and again keeps its connections. No action is reported twice, no node
// crashes, and the run is that of the recording.
func TestConnectionsOutliveTheRoom(t *testing.T) {
	for _, exact := range []bool{false, true} {
		l, tabs := class(t, classScript, 5)
		l.lag = 30 * Millisecond
		viewer := l.newTab("Vic", "")
		viewer.connect()
		ada, ben := tabs[0], tabs[1]
		ada.conduct(frame.SetPace, 0, uint64(50*consensus.Millisecond))
		ada.conduct(frame.Play, 0, 0)
		done := 0
		for i := range 12 {
			l.until(RealTime(170+310*i) * Millisecond)
			if i%3 == 1 {
				ada.act([]string{"cut n1 > n2", "heal all", "loss 5%", "loss 1%"}[i/3])
				l.until(100 * Millisecond)
				done++
			}
			if i == 6 {
				l.rest(ada)
			}
			if i == 8 {
				ada.conduct(frame.Play, 0, 0)
			}
			if exact {
				l.saveFinal()
			}
			l.forget()
			if i == 9 {
				late := l.newTab("Zoe", "")
				late.connect()
			}
		}
		l.until(2 * Second)
		l.rest(ada)
		l.same()
		for _, x := range l.tabs {
			if !x.open || x.head != ada.head || len(x.dids) != done {
				t.Errorf("%s: closed with %d %s, head %+v, told of %q; Ada's head is %+v", x.name, x.code, x.why, x.head, x.dids, ada.head)
			}
		}
		if ben.works < 30 || viewer.log.Len() < 1000 {
			t.Errorf("Ben did %d pieces of work, Vic saw %d events", ben.works, viewer.log.Len())
		}
	}
}

// A connection is not attached again if it has no member, duplicates another one, waits for another tab, or has an
// invalid attachment.
func TestReattachRefuses(t *testing.T) {
	l, tabs := class(t, classScript, 5)
	late := l.newTab("Ada again", tabs[0].token)
	late.connect()
	l.pump()
	silent := l.newTab("Sil", "")
	l.peers++
	silent.peer, silent.open = l.peers, true
	l.room.Connect(l.now, silent.peer, 0)
	l.pump()
	r, err := Restore(l.c, roomID, l.store, l.now)
	if err != nil {
		t.Fatal(err)
	}
	nobody := attachment{state: attachedMember, memberNumber: 99}
	c := wire.Coder{}
	nobody.code(&c)
	for _, x := range []struct {
		what string
		kept []byte
		ok   bool
	}{
		{"a member", tabs[1].kept, true}, {"the same member", tabs[1].kept, false}, {"one who waits", late.kept, false},
		{"one who said nothing", silent.kept, true}, {"nobody", c.Out, false}, {"nothing", nil, false}, {"half", tabs[0].kept[:3], false},
	} {
		l.peers++
		if got := r.Reattach(l.now, l.peers, x.kept); got != x.ok || got != (r.connByPeer[l.peers] != nil) {
			t.Errorf("%s: %t", x.what, got)
		}
	}
	if late.asks != 0 || tabs[0].asks != 1 {
		t.Errorf("they were asked %d and %d times", late.asks, tabs[0].asks)
	}
	if b := frame.Append(nil, 0, frame.ProbeReply{}); true { // a sign of life sends the other one away
		l.room.Receive(l.now, tabs[0].peer, b)
		l.pump()
	}
	if late.open || late.code != frame.CloseDuplicateTab || !tabs[0].open {
		t.Errorf("who came late was closed with %d, the first is open: %t", late.code, tabs[0].open)
	}
}

// While the room plays, an attachment may lack some events and inputs, and nothing else.
func TestWhenAnAttachmentIsRenewed(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*attachment)
		renews bool
	}{
		"some events":    {func(a *attachment) { a.eventsSent += attachmentLagMax; a.textsSent++; a.places[0].Seq++ }, false},
		"more events":    {func(a *attachment) { a.eventsSent += attachmentLagMax + 1 }, true},
		"fewer events":   {func(a *attachment) { a.eventsSent-- }, true},
		"an action":      {func(a *attachment) { a.actionsSent++ }, true},
		"a probe":        {func(a *attachment) { a.probedAt++ }, true},
		"another run":    {func(a *attachment) { a.runNumber++ }, true},
		"another tab":    {func(a *attachment) { a.workerInstance++ }, true},
		"another member": {func(a *attachment) { a.memberNumber++ }, true},
		"another node":   {func(a *attachment) { a.places[0].Node++ }, true},
		"a restart":      {func(a *attachment) { a.places[0].Boot++ }, true},
		"no node":        {func(a *attachment) { a.places = nil }, true},
	} {
		old := attachment{state: attachedMember, eventsSent: 9, places: []frame.Place{{Node: 1}}}
		now := attachment{state: attachedMember, eventsSent: 9, places: []frame.Place{{Node: 1}}}
		c.change(&now)
		if now.differsLittleFrom(&old) == c.renews {
			t.Errorf("%s: it is renewed: %t", name, !c.renews)
		}
	}
}

func TestAnAttachmentKeepsAllItsFields(t *testing.T) {
	a := attachment{attachedMember, 1 << 60, 2, 1 << 50, -4, 9, 5, 6, 7, 8, []frame.Place{{Node: 9, Boot: 10, Seq: 11}}, "", 0}
	written, read := wire.Coder{}, attachment{}
	a.code(&written)
	read.code(&wire.Coder{In: written.Out, Reading: true})
	if !reflect.DeepEqual(read, a) {
		t.Errorf("%+v is read as %+v", a, read)
	}
}

// After the room was restored, a connection is what it was: it has its address, and gets nothing twice. It is not taken
// back if it has a trace that the room does not know.
func TestWhatAReattachedConnectionKeeps(t *testing.T) {
	l := newLab(t, classScript, 6)
	ada := l.enter("Ada", l.owner, "192.0.2.1")
	ada.conduct(frame.Play, 0, 0)
	ada.act("crash n1")
	l.until(2 * Second)
	l.rest(ada)
	before, record := *l.room.connByPeer[ada.peer], l.room.Stop(l.now)
	for name, change := range map[string]func(*attachment){
		"another run":  func(a *attachment) { a.runNumber++ },
		"more events":  func(a *attachment) { a.eventsSent++ },
		"more texts":   func(a *attachment) { a.textsSent++ },
		"more actions": func(a *attachment) { a.actionsSent++ },
		"":             func(*attachment) {},
	} {
		a, coder := *before.lastAttachment, wire.Coder{}
		change(&a)
		a.code(&coder)
		r, err := Restore(l.c, roomID, record, l.now)
		if err != nil || r.Reattach(l.now, 2, append(coder.Out, 0)) || r.Reattach(l.now, 1, coder.Out) != (name == "") {
			t.Fatalf("%s: it is taken back wrongly, or %v", name, err)
		}
		if c := r.connByPeer[1]; c != nil && (c.clientAddress != ada.from || c.workerInstance != ada.instance || c.lastReceivedAt != before.lastReceivedAt || c.eventsSent != ada.log.Len() || c.actionsSent != 1) {
			t.Errorf("the connection %+v has become %+v", before, *c)
		}
	}
}

// The tab of a connection that cannot continue comes back at once. Its room must still be there.
func TestARefusedConnectionKeepsItsRoom(t *testing.T) {
	l, _ := class(t, classScript, 5)
	r, err := Restore(l.c, roomID, l.store, l.now)
	if err != nil {
		t.Fatal(err)
	}
	later := l.now + 2*l.c.Limits.EmptyRetention
	if r.Reattach(later, 1, nil) || r.IsOver(later) {
		t.Errorf("the room has %d connections, and is over: %t", len(r.conns), r.IsOver(later))
	}
}
