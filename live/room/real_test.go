package room

import (
	"bytes"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/trace"
	"parley/internal/proptest"
	"parley/internal/tier"
	"parley/live/frame"
	browser "parley/live/tab"

	"pgregory.net/rapid"
)

// pages are real tabs of package tab in a room. Their network loses connections.
type pages struct {
	*lab
	list          []*page
	isUnreachable bool // no new connection reaches the room
}

type page struct {
	all    *pages
	tab    *browser.Tab
	token  string
	member uint32
	peer   Peer
	socket uint32
	open   bool
	dead   bool     // nothing of this connection arrives, either way
	alarm  RealTime // 0: none
	queue  []func()
	send   [][]byte

	afterFrame func() // called when a frame has arrived, in either direction; may be nil

	log  trace.Log
	room frame.Room
	dids int
	code uint32

	isConnected bool // as the tab last reported it
}

func (p *page) Connect(socket uint32, _ string) {
	p.socket = socket
	p.queue = append(p.queue, func() {
		if p.all.isUnreachable {
			p.tab.SocketClosed(socket, 1006, "")
		} else if socket == p.socket {
			p.all.peers++
			p.peer, p.open, p.dead, p.send = p.all.peers, true, false, nil
			p.all.lab.room.Connect(p.all.now, p.peer, 0)
			p.tab.SocketOpened(socket)
		}
	})
}

func (p *page) Send(b []byte) {
	if !p.dead {
		p.send = append(p.send, b)
	}
}

// Ping is reported to the room at once, and answered by its host.
func (p *page) Ping() {
	if !p.dead {
		p.all.lab.room.Pinged(p.all.now, p.peer, p.all.now)
		p.tab.ReceivedText(p.socket, frame.Pong)
	}
}

func (p *page) SetAlarm(after int) { p.alarm = p.all.now + max(RealTime(after), 1)*Millisecond }
func (p *page) RandomBits() uint64 { return p.all.draw.Uint64() }
func (p *page) Report(why string)  { p.all.t.Errorf("a tab reports: %s", why) }
func (p *page) Close(code int)     { p.gone(EndingOf(code)) }
func (p *page) shown(f frame.Frame, _ []byte) {
	switch f := f.(type) {
	case frame.Joined:
		p.token, p.member = f.Token, f.Member
	case frame.Room:
		p.room = f
	case frame.Opened:
		p.log, p.dids = trace.Log{}, 0
	case frame.Did:
		p.dids++
	case frame.Events:
		if int(f.First) != p.log.Len() {
			p.all.t.Fatalf("a page has %d events and gets them from %d", p.log.Len(), f.First)
		}
		p.log.Append(f.Events...)
	case frame.Head:
		if n, digest := p.tab.Events(); int(f.EventCount) != n || n != p.log.Len() || f.Digest != uint64(digest) {
			p.all.t.Fatalf("a page has %d events, the head says %+v", p.log.Len(), f)
		}
	case frame.ConnStatus:
		p.code = f.CloseCode
		p.isConnected = f.State == frame.Connected
	}
}

// gone ends the connection of a page, from its own side.
func (p *page) gone(ending Ending) {
	if p.open {
		if ending == Closed {
			for _, b := range p.send { // what was said before the end arrives before it
				p.all.lab.room.Receive(p.all.now, p.peer, b)
			}
		}
		p.open, p.send = false, nil
		p.all.lab.room.Disconnect(p.all.now, p.peer, ending)
	}
}

// lose breaks the connection of a page without a close frame.
func (p *page) lose() {
	if p.open {
		p.gone(HungUp)
		p.tab.SocketClosed(p.socket, 1006, "")
	}
}

// reload loads a page again.
func (p *page) reload() {
	p.gone(Closed)
	p.start()
}

// crash ends a page without warning, and starts it again. Its engines are lost.
func (p *page) crash() {
	p.gone(HungUp)
	p.start()
}

func (p *page) start() {
	p.queue, p.alarm = nil, 0
	p.tab = browser.New(p, p.shown, browser.AllAlgorithms())
	p.tab.Join(frame.Join{Address: "ws://relay", Room: roomID, Token: p.token, Name: "P"})
}

// openTabs opens n tabs, each of which claims the next node. The first is the owner's.
func (a *pages) openTabs(n int) {
	for i := range n {
		p := &page{all: a}
		if i == 0 {
			p.token = a.owner
		}
		a.list = append(a.list, p)
		p.start()
		a.until(10 * Millisecond)
		p.tab.SendCommand(1, frame.Conduct{Verb: frame.Claim, Node: consensus.NodeID(i + 1)})
	}
}

// pump delivers all frames, in random order.
func (a *pages) pump() {
	for {
		if b := a.lab.room.TakeUnsavedRecord(); b != nil {
			a.store = b
		}
		for _, o := range a.lab.room.TakeOuts() {
			for _, p := range a.list {
				if p.peer != o.Peer || !p.open || p.dead {
					continue
				}
				if o.Frame != nil {
					p.tab.ReceivedBinary(p.socket, bytes.Clone(o.Frame))
					if p.afterFrame != nil {
						p.afterFrame()
					}
				}
				if o.ReportDrained {
					peer := p.peer
					p.queue = append(p.queue, func() { a.lab.room.Drained(a.now, peer) })
				}
				if o.Close != 0 && p.open && p.peer == o.Peer {
					p.open, p.send = false, nil
					p.tab.SocketClosed(p.socket, o.Close, o.CloseReason)
				}
			}
		}
		var ready []*page
		for _, p := range a.list {
			if len(p.queue) > 0 || len(p.send) > 0 {
				ready = append(ready, p)
			}
		}
		if len(ready) == 0 {
			return
		}
		p := ready[a.draw.Below(int64(len(ready)))]
		if len(p.queue) > 0 && (len(p.send) == 0 || a.draw.Below(2) == 0) {
			f := p.queue[0]
			p.queue = p.queue[1:]
			f()
			continue
		}
		b := p.send[0]
		p.send = p.send[1:]
		a.lab.room.Receive(a.now, p.peer, b)
		if p.afterFrame != nil {
			p.afterFrame()
		}
	}
}

func (a *pages) until(real RealTime) {
	a.pump()
	for end := a.now + real; a.now < end; {
		next := end
		if at, ok := a.lab.room.NextTickTime(); ok {
			next = min(next, max(at, a.now))
		}
		for _, p := range a.list {
			if p.alarm != 0 {
				next = min(next, max(p.alarm, a.now))
			}
		}
		a.now = next
		for _, p := range a.list {
			if p.alarm != 0 && p.alarm <= a.now {
				p.alarm = 0
				p.tab.Wake()
			}
		}
		a.lab.room.Tick(a.now)
		a.pump()
	}
}

// restart ends the relay and starts it again.
func (a *pages) restart(b []byte) {
	for _, p := range a.list {
		p.open, p.send = false, nil
	}
	r, err := Restore(a.c, roomID, b, a.now)
	if err != nil {
		a.t.Fatalf("the room cannot be restored: %v", err)
	}
	a.lab.room = r
	for _, p := range a.list {
		p.tab.SocketClosed(p.socket, 1006, "")
	}
}

// Five real tabs lose their connections and reload, and the relay is killed. The tabs reconnect by themselves, and the
// local run of the recording equals the run that each of them was shown.
func TestRealTabs(t *testing.T) {
	proptest.Check(t, lessonCount(t), func(t *rapid.T) {
		a := &pages{lab: newLab(t, classScript, rapid.Uint64().Draw(t, "draws"))}
		a.openTabs(5)
		ada := a.list[0]
		ada.tab.SendCommand(2, frame.Conduct{Verb: frame.SetPace, Value: uint64(40 * consensus.Millisecond)})
		ada.tab.SendCommand(3, frame.Conduct{Verb: frame.Play})
		a.until(2 * Second)
		for range rapid.IntRange(1, 12).Draw(t, "things") {
			p := a.list[rapid.IntRange(0, 4).Draw(t, "page")]
			switch rapid.IntRange(0, 7).Draw(t, "what") {
			case 0, 1:
				p.lose()
			case 2:
				p.reload()
			case 3:
				a.restart(a.store)
			case 4:
				a.restart(a.lab.room.Stop(a.now))
			case 5:
				ada.tab.SendCommand(4, frame.ActLine{Text: rapid.SampledFrom(someActs).Draw(t, "act")})
			case 6:
				ada.tab.SendCommand(6, frame.Load{Script: rapid.SampledFrom([]string{classScript, "engine synod\nnodes 5\n", "nodes 3\nclients 1\npace 9/s\n"}).Draw(t, "script"), Lesson: rapid.SampledFrom([]string{"", "leader-crash"}).Draw(t, "lesson")})
				ada.tab.SendCommand(3, frame.Conduct{Verb: frame.Play})
			case 7:
				p.crash()
			}
			a.until(RealTime(rapid.SampledFrom([]int{0, 1, 30, 700, 3000}).Draw(t, "for")) * Millisecond)
		}
		a.until(40 * Second) // all are back by then

		// A restored room counts its steps from zero, and would take none in manual delivery, or while a lesson waits for a page.
		ada.tab.SendCommand(4, frame.ActLine{Text: "automatic"})
		ada.tab.SendCommand(7, frame.Conduct{Verb: frame.ExpectStep})
		a.until(10 * Second)

		ada.tab.SendCommand(5, frame.Conduct{Verb: frame.Pause})
		a.until(5 * Second)
		a.same()
		s := a.lab.census()
		if s.State != frame.Paused || s.Here != len(a.lab.room.seats) || s.TabSteps == 0 {
			t.Fatalf("%+v", s)
		}
		for i, p := range a.list {
			if n, digest := p.tab.Events(); n != s.Events || digest != s.Digest || p.code != 0 {
				t.Fatalf("tab %d has %d events of %d, code %d", i+1, n, s.Events, p.code)
			}
		}
	})
}

// While a phone sleeps, an action has to wait for the work that it was sent ahead. A page that starts again in that time
// has no engine until its node has moved to it, and gets no work (its Report method fails the test).
func TestAPageStartsAnewWhileAPhoneSleeps(t *testing.T) {
	seeds := tier.Scaled(t, uint64(10), 40)
	for seed := range seeds {
		a := &pages{lab: newLab(t, classScript, seed)}
		a.openTabs(5)
		a.list[0].tab.SendCommand(2, frame.Conduct{Verb: frame.SetPace, Value: uint64(consensus.Second)})
		a.list[0].tab.SendCommand(3, frame.Conduct{Verb: frame.Play})
		a.until(2*Second + RealTime(seed)*7*Millisecond)
		a.list[3].dead = true
		a.until(RealTime(seed%10) * 5 * Millisecond)
		a.list[2].crash()
		a.until(5 * Second)
	}
}

// A tab that only watches keeps its connection for any length of time. If its network fails silently, the room and the
// tab both notice, and the tab reconnects.
func TestARealTabThatOnlyLooksOn(t *testing.T) {
	a := &pages{lab: newLab(t, classScript, 24)}
	ada, vic := &page{all: a, token: a.owner}, &page{all: a}
	for _, p := range []*page{ada, vic} {
		a.list = append(a.list, p)
		p.start()
		a.until(10 * Millisecond)
	}
	ada.tab.SendCommand(1, frame.Conduct{Verb: frame.Play})
	peer := vic.peer
	a.until(5 * Minute)
	if vic.peer != peer || ada.peer != 1 || !vic.isConnected {
		t.Errorf("the connections are %d and %d, they were 1 and %d", ada.peer, vic.peer, peer)
	}
	vic.dead = true
	here := func() bool { return ada.room.Members[1].Connected }
	a.until(20 * Second) // its last ping may have been 20 s before
	if !here() {
		t.Error("it is missed after 20 s")
	}
	for range 20 {
		a.until(2 * Second)
		if !here() {
			break
		}
	}
	if here() && vic.peer == peer {
		t.Error("it is not missed after more than a minute")
	}
	a.until(Minute)
	if vic.peer == peer || !here() || !vic.isConnected {
		t.Errorf("it does not come back: it has connection %d, as before %d", vic.peer, peer)
	}
	ada.tab.SendCommand(2, frame.Conduct{Verb: frame.Pause})
	a.until(Second)
	a.same()
}

// Every run can become a room: with rules that are off, logs on the disks, any algorithm and machine, a
// service and paused clients. Its tabs get the run at once and keep their connections.
func TestEveryScenarioAsARoom(t *testing.T) {
	for _, e := range library.All() {
		_, script, _ := library.Find(e.Name)
		a := &pages{lab: newLab(t, script, 7)}
		setup := &a.lab.room.script.Setup
		for i := range setup.Nodes {
			p := &page{all: a}
			if i == 0 {
				p.token = a.owner
			}
			a.list = append(a.list, p)
			p.start()
			a.until(10 * Millisecond)
			p.tab.SendCommand(1, frame.Conduct{Verb: frame.Claim, Node: consensus.NodeID(i + 1)})
			a.until(50 * Millisecond)
		}
		ada := a.list[0]
		ada.tab.SendCommand(2, frame.Conduct{Verb: frame.SetPace, Value: uint64(100 * consensus.Millisecond)})
		ada.tab.SendCommand(3, frame.Conduct{Verb: frame.Play})
		a.until(Second)
		if setup.Clients > 0 {
			ada.tab.SendCommand(4, frame.ActLine{Text: "pause c1 20ms"})
		}
		a.until(3 * Second)
		ada.tab.SendCommand(5, frame.Conduct{Verb: frame.Pause})
		a.until(Second)
		a.same()
		s := a.lab.census()
		if int(a.peers) != setup.Nodes || s.Here != setup.Nodes || s.TabSteps == 0 || setup.Clients > 0 && len(a.lab.room.actions) != 1 {
			t.Errorf("%s: %d connections were made for %d nodes, %+v, done was %+v", e.Name, a.peers, setup.Nodes, s, a.lab.room.actions)
		}
		for i, p := range a.list {
			if n, digest := p.tab.Events(); n != s.Events || digest != s.Digest {
				t.Errorf("%s: tab %d has %d events of %d", e.Name, i+1, n, s.Events)
			}
		}
	}
}

// A tab's engine that misses part of its input disagrees with the room's copy, and the tab loses its node.
func TestTabsGetTheWholeInput(t *testing.T) {
	for name, script := range map[string]string{
		// N1 is cut off, and must turn away the client. The zxid has to travel from N2's tab to N1's.
		"what a client has seen": `
			engine zab
			nodes 3
			clients 1
			latency 10ms jitter 0s
			at 500ms cut n3 > n1
			at 500ms request c1 via n2: set x 1
			at 600ms request c1 via n1: get x`,
		// N3 restarts with an empty disk, and must keep the quorums with which the cluster started.
		"the initial options": `
			engine multipaxos
			nodes 3
			at 5ms crash n3
			at 200ms option phase2-quorum 1
			at 300ms restart n3`,
	} {
		t.Run(name, func(t *testing.T) {
			a := &pages{lab: newLab(t, script, 1)}
			a.openTabs(3)
			owner := a.list[0].tab
			owner.SendCommand(2, frame.Conduct{Verb: frame.SetPace, Value: uint64(consensus.Second)})
			owner.SendCommand(3, frame.Conduct{Verb: frame.Play})
			a.until(2 * Second)
			owner.SendCommand(4, frame.Conduct{Verb: frame.Pause})
			a.until(Second)
			a.same()
			if s := a.census(); s.Here != 3 || s.TabSteps == 0 {
				t.Errorf("the tabs did not keep their nodes: %+v", s)
			}
		})
	}
}
