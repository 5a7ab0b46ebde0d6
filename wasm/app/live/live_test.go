package live

import (
	"errors"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/live/frame"
	"parley/live/room"
	"parley/live/tab"
)

// page is a page with its worker, connected to a room without a network.
type page struct {
	t      *testing.T
	w      *Worker
	opens  int
	wrong  error // of open
	room   *room.Room
	now    room.RealTime
	peer   room.Peer
	socket uint32
	open   bool
	queue  []func()

	n       uint32
	answers map[uint32]frame.Frame
	lines   []frame.ConnStatus
	told    frame.Room
	opened  frame.Opened
	head    frame.Head
	dids    []string
}

const script = "title A class\nengine raft\nnodes 3\nseed 7\npace 20/s\nat 900ms crash n2\nat 1.2s restart n2\n"

func newPage(t *testing.T) *page {
	p := &page{t: t, answers: map[uint32]frame.Frame{}, now: room.Hour}
	c := room.Config{}
	r, err := room.New(c, "abcdefghijklmnopqrstuvwxyz", script, "owner", p.now)
	if err != nil {
		t.Fatal(err)
	}
	p.room = r
	p.w = New(p.take, func(*Worker) (tab.Platform, error) {
		p.opens++
		return p, p.wrong
	})
	return p
}

func (p *page) Connect(socket uint32, _ string) {
	p.socket = socket
	p.peer++
	p.queue = append(p.queue, func() {
		p.open = true
		p.room.Connect(p.now, p.peer, 0)
		p.w.Tab().SocketOpened(socket)
	})
}

func (p *page) Send(b []byte) {
	peer := p.peer
	p.queue = append(p.queue, func() { p.room.Receive(p.now, peer, b) })
}

func (p *page) Ping() {
	peer := p.peer
	p.queue = append(p.queue, func() { p.room.Pinged(p.now, peer, p.now) })
}

func (p *page) Close(int) {
	peer := p.peer
	p.open = false
	p.queue = append(p.queue, func() { p.room.Disconnect(p.now, peer, room.Closed) })
}

func (p *page) SetAlarm(int)       {}
func (p *page) RandomBits() uint64 { return uint64(p.now) }
func (p *page) Report(why string)  { p.t.Errorf("reported: %s", why) }

// take handles a frame of the worker.
func (p *page) take(b []byte) {
	request, f, err := frame.Decode(b)
	request &^= frame.Partial
	if err != nil {
		p.t.Fatal(err)
	}
	switch f := f.(type) {
	case frame.ConnStatus:
		p.lines = append(p.lines, f)
	case frame.Room:
		p.told = f
	case frame.Opened:
		p.opened, p.dids = f, nil
	case frame.Head:
		p.head = f
	case frame.Did:
		p.dids = append(p.dids, f.Line)
	case frame.Events, frame.Joined:
		return
	}
	if request != 0 {
		if _, more := f.(frame.Head); !more {
			p.answers[request] = f
		}
	}
}

// send sends a command and returns the answer.
func (p *page) send(f frame.Frame) frame.Frame {
	p.t.Helper()
	p.n++
	p.w.Receive(frame.Append(nil, p.n, f))
	for range 100 {
		if a := p.answers[p.n]; a != nil {
			return a
		}
		p.go_(0)
	}
	return nil
}

// wait lets time pass and delivers all messages.
func (p *page) go_(d room.RealTime) {
	for end := p.now + d; ; p.now += 10 * room.Millisecond {
		p.room.Tick(p.now)
		p.pump()
		if p.now >= end {
			return
		}
	}
}

func (p *page) pump() {
	for {
		p.room.TakeUnsavedRecord()
		outs := p.room.TakeOuts()
		for _, o := range outs {
			if o.Peer == p.peer && p.open && o.Frame != nil {
				p.w.Tab().ReceivedBinary(p.socket, o.Frame)
			}
			if o.ReportDrained {
				p.room.Drained(p.now, o.Peer)
			}
			if o.Close != 0 && o.Peer == p.peer && p.open {
				p.open = false
				p.w.Tab().SocketClosed(p.socket, o.Close, o.CloseReason)
			}
		}
		if len(outs) == 0 && len(p.queue) == 0 {
			return
		}
		queue := p.queue
		p.queue = nil
		for _, f := range queue {
			f()
		}
	}
}

// refused sends a command that must be refused.
func (p *page) refused(f frame.Frame, want string) {
	p.t.Helper()
	if r, ok := p.send(f).(frame.Refused); !ok || !strings.Contains(phrase.English(r.Why), want) {
		p.t.Errorf("%T was answered with %.300v, want %q", f, p.answers[p.n], want)
	}
}

var join = frame.Join{Address: "ws://x/rooms/abcdefghijklmnopqrstuvwxyz/socket", Room: "abcdefghijklmnopqrstuvwxyz", Token: "owner", Name: "Ada"}

// A worker has its own run until it joins a room. There it runs a node and answers questions about
// the run of the room. After that it can open its own run again.
func TestARoomAndAnOwnRun(t *testing.T) {
	p := newPage(t)
	p.w.Ready()
	p.refused(frame.Conduct{Verb: frame.Play}, "join a room first")
	p.refused(frame.Inspect{Node: 1}, "no run is open")
	if _, ok := p.send(frame.Open{Script: "nodes 3\n"}).(frame.Opened); !ok || p.opens != 0 {
		t.Fatalf("Open was answered with %.300v; what rooms need was opened %d times", p.answers[p.n], p.opens)
	}

	p.w.Receive(frame.Append(nil, 0, join))
	p.refused(frame.GetLink{}, "has not sent its run yet")
	p.go_(0)
	if p.opens != 1 || p.opened.Title != "A class" || p.told.State != frame.Lobby {
		t.Fatalf("the room is %+v, lines %+v", p.told, p.lines)
	}
	for _, c := range []frame.Conduct{{Verb: frame.Claim, Node: 1}, {Verb: frame.SetPace, Value: uint64(100 * consensus.Millisecond)}, {Verb: frame.Play}} {
		if _, ok := p.send(c).(frame.Room); !ok {
			t.Fatalf("%+v was answered with %.300v", c, p.answers[p.n])
		}
	}
	p.go_(15 * room.Second)
	acted, ok := p.send(frame.ActLine{Text: "partition n1 | n2 n3"}).(frame.Acted)
	if !ok || len(p.dids) != 1 || p.dids[0] != acted.Line {
		t.Fatalf("ActLine was answered with %.300v, done was %q", p.answers[p.n], p.dids)
	}
	p.refused(frame.NewActLine(scenario.Action{Kind: scenario.Restart, Node: 1}), "already up")
	p.refused(frame.Advance{Until: 1, EventLimit: 1}, "not available in a room")
	p.go_(5 * room.Second)
	if len(p.w.Tab().LastPlaces()) != 1 {
		t.Errorf("the nodes %+v run here", p.w.Tab().LastPlaces())
	}

	p.send(frame.Conduct{Verb: frame.Pause})
	p.go_(room.Second)
	st := p.room.Stats()
	if p.head.EventCount != uint32(st.Events) || st.Events < 500 || p.head.Time < consensus.Second {
		t.Fatalf("the page is at %+v, the room at %+v", p.head, st)
	}
	d, ok := p.send(frame.Inspect{AfterEvents: p.head.EventCount, Node: 1}).(frame.Detail)
	if !ok || len(d.Fields) < 5 {
		t.Errorf("Inspect was answered with %.300v", p.answers[p.n])
	}
	if _, ok := p.send(frame.CheckResponses{Algorithm: "raft", Machine: "kv", FromStart: true}).(frame.ResponsesChecked); !ok {
		t.Errorf("Judge was answered with %.300v", p.answers[p.n])
	}
	l, ok := p.send(frame.GetLink{Until: p.head.Time, Title: "A class"}).(frame.Link)
	if !ok {
		t.Fatalf("GetLink was answered with %.300v", p.answers[p.n])
	}
	rec, err := replay.ReadLink(l.Code)
	if err != nil || rec.Digest != st.Digest || rec.End != p.head.Time || len(rec.Script.Actions) != 3 {
		t.Errorf("%v: the link has the digest %v and %d actions, the room %v", err, rec.Digest, len(rec.Script.Actions), st.Digest)
	}
	s, ok := p.send(frame.GetLink{Until: scenario.RunMax}).(frame.Link)
	if !ok || !strings.Contains(s.Text, acted.Line) || !strings.Contains(s.Text, "at 1.2s restart n2") {
		t.Errorf("GetLink was answered with %.300v", p.answers[p.n])
	}

	// What comes next leaves the room.
	if _, ok := p.send(frame.OpenLink{Link: l.Code}).(frame.Opened); !ok {
		t.Fatalf("OpenLink was answered with %.300v", p.answers[p.n])
	}
	if last := p.lines[len(p.lines)-1]; last.State != frame.Closed || last.CloseCode != 1000 || p.w.Tab().InRoom() {
		t.Errorf("the lines are %+v", p.lines)
	}
	p.send(frame.Advance{Until: rec.End, EventLimit: 1 << 20})
	if p.head.Digest != uint64(st.Digest) {
		t.Errorf("the link opens as the run %x, that of the room is %v", p.head.Digest, st.Digest)
	}
	p.refused(frame.Conduct{Verb: frame.Play}, "not connected to the room")
}

// The run of the last room can still be inspected until another run is opened.
func TestLookingAtARoomThatWasLeft(t *testing.T) {
	p := newPage(t)
	p.w.Receive(frame.Append(nil, 0, join))
	p.go_(0)
	p.send(frame.Conduct{Verb: frame.Play})
	p.go_(3 * room.Second)
	p.w.Receive(frame.Append(nil, 0, frame.Leave{}))
	p.go_(0)
	if p.w.Tab().InRoom() {
		t.Fatal("it is in the room")
	}
	if d, ok := p.send(frame.Inspect{AfterEvents: p.head.EventCount, Node: 2}).(frame.Detail); !ok || len(d.Fields) == 0 {
		t.Errorf("Inspect was answered with %.300v", p.answers[p.n])
	}
	p.refused(frame.ActLine{Text: "crash n1"}, "not connected to the room")
	p.w.Receive(frame.Append(nil, 0, frame.Leave{}))
	p.send(frame.Open{Script: "nodes 3\n"})
	if a, ok := p.send(frame.ActLine{Text: "crash n1"}).(frame.Acted); !ok {
		t.Errorf("ActLine was answered with %.300v", a)
	}
}

// If the code for live rooms cannot be loaded, the page gets an error, and its run stays open.
func TestRoomCodeCannotBeLoaded(t *testing.T) {
	p := newPage(t)
	p.send(frame.Open{Script: "nodes 3\n"})
	p.wrong = errors.New("it cannot be loaded")
	p.refused(join, "it cannot be loaded")
	if _, ok := p.send(frame.GetLink{Until: scenario.RunMax}).(frame.Link); !ok {
		t.Errorf("GetLink was answered with %.300v", p.answers[p.n])
	}
	p.wrong = nil
	p.w.Receive(frame.Append(nil, 0, join))
	p.go_(0)
	if p.told.Seats == nil {
		t.Error("it is not in the room")
	}
	p.n++
	p.w.Receive([]byte("nonsense"))
}

func TestBytesThatAreNoFrameAreRefused(t *testing.T) {
	for _, b := range [][]byte{nil, {1}, {9, 9, 9}, {frame.Version, 200, 0, 0, 0, 0}} {
		var answer frame.Frame
		New(func(b []byte) { _, answer, _ = frame.Decode(b) }, nil).Receive(b)
		if _, ok := answer.(frame.Refused); !ok {
			t.Errorf("%v was answered with %#v", b, answer)
		}
	}
}

// An owner loads runs as scripts, scenarios and links. Each earlier run of the room is available as a link.
func TestRunsOfARoom(t *testing.T) {
	p := newPage(t)
	p.w.Receive(frame.Append(nil, 0, join))
	p.go_(room.Second)
	code := ""
	for i, run := range []string{"s=raft-minority", "nodes 3\nat 20ms crash n1\n", ""} {
		p.send(frame.Conduct{Verb: frame.Play})
		p.go_(3 * room.Second)
		if run == "" {
			run = code
		}
		if r, ok := p.send(frame.Load{Script: run}).(frame.Room); !ok || int(r.RunNumber) != i+2 || len(r.EarlierRuns) != i+1 {
			t.Fatalf("Load of %q was answered with %.300v", run, p.answers[p.n])
		}
		l, ok := p.send(frame.GetRun{Number: uint32(i + 1)}).(frame.Link)
		if !ok || !l.FitsInLink {
			t.Fatalf("run %d is %.300v", i+1, p.answers[p.n])
		}
		rec, err := replay.ReadLink(l.Code)
		if err != nil || rec.End <= 0 || i == 0 && rec.Script.Title != "A class" {
			t.Errorf("run %d is the recording of %q up to %v, %v", i+1, rec.Script.Title, rec.End, err)
		}
		code = l.Code
	}
	for run, why := range map[string]string{
		"s=nothing": "there is no scenario nothing", "fly\n": "fly", "1abc": "link", "nodes 3\n" + strings.Repeat("at 1s heal all\n", 4000): "too large for a room",
	} {
		p.refused(frame.Load{Script: run}, why)
	}
}
