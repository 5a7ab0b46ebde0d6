package tab_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/live/frame"
)

// lines returns the frames Line since the last call.
func (b *bench) lines() []frame.ConnStatus {
	var list []frame.ConnStatus
	for _, f := range b.said {
		if l, ok := f.(frame.ConnStatus); ok {
			list = append(list, l)
		}
	}
	b.said = nil
	return list
}

func TestJoining(t *testing.T) {
	b := newBench(t)
	if b.tab.InRoom() {
		t.Error("a new tab is in a room")
	}
	b.tab.Join(frame.Join{Address: "wss://x/rooms/r/socket", Room: "r", Token: "t", Name: "Ada"})
	b.open = true
	b.tab.SocketOpened(b.socket)
	h := b.took().(*frame.Hello)
	if h.Room != "r" || h.Token != "t" || h.Name != "Ada" || len(h.Algorithms) != 1 || h.Algorithms[0].Name != "raft" || h.EventCount+h.TextCount+h.ActionCount != 0 {
		t.Errorf("it says %+v", h)
	}
	if b.tab.IsJoined() {
		t.Error("it takes itself for joined before the relay says so")
	}
	b.say(frame.Joined{Room: "r", Token: "u", Member: 3})
	if !b.tab.InRoom() || !b.tab.IsJoined() {
		t.Error("it is not in the room")
	}
	if j, ok := b.last().(frame.Joined); !ok || j.Member != 3 {
		t.Errorf("the page is told %#v", b.last())
	}
	if got, want := b.lines(), []frame.ConnStatus{{State: frame.Connecting}, {State: frame.Connected}}; !slices.Equal(got, want) {
		t.Errorf("the page is told %+v", got)
	}
	b.cut()
	b.tab.Wake()
	if h := b.connect(); h.Token != "u" {
		t.Errorf("it comes back with the token %q", h.Token)
	}
}

// After a lost connection, the tab connects again at once, and then after growing random waits up
// to a limit. After a steady connection, it begins again.
func TestBackOff(t *testing.T) {
	b := newBench(t)
	b.enter()
	b.tab.Wake() // it was steady
	b.lines()
	for round := range 2 {
		whole := 0
		for n := range 20 {
			b.cut()
			l := b.lines()
			if len(l) == 0 || l[len(l)-1].State != frame.Lost || int(l[len(l)-1].RetryMillis) != b.alarm || b.tab.IsJoined() || !b.tab.InRoom() {
				t.Fatalf("round %d, loss %d: the page is told %+v, the alarm is set for %d", round, n, l, b.alarm)
			}
			if b.alarm < whole/2 || b.alarm > whole {
				t.Errorf("round %d, loss %d: it waits %d ms, not %d to %d", round, n, b.alarm, whole/2, whole)
			}
			whole = min(max(500, 2*whole), 15_000)
			connects := b.connects
			b.tab.Wake()
			if b.connects != connects+1 {
				t.Fatalf("round %d, loss %d: it does not dial", round, n)
			}
			if n%3 == 0 {
				b.connect() // and is lost again at once
			}
		}
		b.connect()
		b.tab.Wake()
	}
	other := newBench(t)
	other.draw = 9
	other.enter()
	for range 5 {
		b.cut()
		other.cut()
		b.tab.Wake()
		other.tab.Wake()
	}
	b.cut()
	other.cut()
	if b.alarm == other.alarm {
		t.Errorf("two tabs wait both %d ms", b.alarm)
	}
}

// When the network is back, the tab connects at once.
func TestOnline(t *testing.T) {
	b := newBench(t)
	b.enter()
	b.tab.NetworkRestored()
	b.cut()
	b.tab.Wake()
	b.cut()
	connects := b.connects
	b.tab.NetworkRestored()
	b.tab.NetworkRestored()
	if b.connects != connects+1 {
		t.Errorf("it connects %d times", b.connects-connects)
	}
}

// A handshake may be lost with its network. When the network is back, the tab starts another one at once. Some browsers
// report that twice.
func TestOnlineEndsAnOldHandshake(t *testing.T) {
	for _, c := range []struct {
		events   string
		connects int
	}{
		{"retry offline online", 2},
		{"retry open offline online", 2},
		{"offline retry online", 2},
		{"retry offline offline online online", 2},
		{"offline online open online", 1},
		{"offline online offline online", 2},
		{"offline online timeout retry online", 3},
	} {
		b := running(t)
		b.cut()
		b.code = 0
		before := b.connects
		open := func() {
			b.open = true
			b.tab.SocketOpened(b.socket)
			b.took()
		}
		do := map[string]func(){
			"retry": b.tab.Wake, "timeout": b.tab.Wake, "open": open, "offline": b.tab.NetworkLost, "online": b.tab.NetworkRestored,
		}
		for event := range strings.FieldsSeq(c.events) {
			do[event]()
		}

		// Any other close code would crash the tab's node.
		if got := b.connects - before; got != c.connects || got > 1 && b.code != frame.CloseReconnect {
			t.Errorf("%s: the tab connects %d times, want %d, and closes with %d", c.events, got, c.connects, b.code)
		}
	}
}

// However long the outage has been, a lost handshake costs at most 22 seconds. The tab has no node, so it is in no hurry.
func TestALostHandshakeIsRepeatedSoon(t *testing.T) {
	b := newBench(t)
	b.enter()
	for range 10 {
		b.cut()
		b.tab.Wake()
	}

	connects, waited := b.connects, 0
	for b.connects == connects {
		waited += b.alarm
		b.tab.Wake()
	}
	if waited > 22_000 {
		t.Errorf("the next attempt begins after %d ms", waited)
	}
}

// A relay gives up on a Hello sooner than the tab does.
func TestALateHelloIsRepeated(t *testing.T) {
	b := running(t)
	b.cut()
	b.tab.Wake()
	b.open = true
	b.tab.SocketOpened(b.socket)
	b.took()

	b.shut(frame.CloseBadHello, "no Hello arrived in time")
	b.tab.Wake()
	if h := b.connect(); h.Instance != b.first || !b.tab.IsJoined() {
		t.Errorf("the tab says %+v; joined: %v", h, b.tab.IsJoined())
	}
}

// If a relay does not answer, the connection counts as lost.
func TestNoAnswer(t *testing.T) {
	b := newBench(t)
	b.tab.Join(frame.Join{Address: "wss://x/rooms/r/socket", Room: "r"})
	b.tab.Wake()
	b.tab.Wake()
	if b.connects != 2 || b.code != 3000 {
		t.Fatalf("it connected %d times, and closed with %d", b.connects, b.code)
	}
	b.open = true
	b.tab.SocketOpened(b.socket - 1)
	if len(b.sent) > 0 {
		t.Error("a socket that was given up is listened to")
	}
	b.tab.SocketOpened(b.socket)
	b.tab.Wake()
	if b.open {
		t.Error("a relay that does not answer Hello is waited for")
	}
}

// Some close codes are final, after others the tab connects again.
func TestCloseCodes(t *testing.T) {
	comesBack := []int{1001, 1005, 1006, 1011, 1012, 1013, 1015, frame.CloseRateLimit, frame.CloseIdle}
	gone := []int{
		1000, 1002, 1009, frame.CloseMalformed, frame.CloseBadHello, frame.CloseVersion, frame.CloseNoRoom, frame.CloseUnknownToken,
		frame.CloseWrongSeat, frame.CloseWrongEffects, frame.CloseDuplicateTab, frame.CloseEnded, frame.CloseRemoved, 4999,
	}
	for _, code := range append(slices.Clone(comesBack), gone...) {
		b := newBench(t)
		b.enter()
		b.say(opened())
		b.say(start(1, 1, nil))
		b.say(timeout(1, 1, 2))
		b.lines()
		b.shut(code, "because")
		l := b.lines()
		want := frame.ConnStatus{State: frame.Closed, CloseCode: uint32(code), Why: "because"}
		if slices.Contains(comesBack, code) {
			want = frame.ConnStatus{State: frame.Lost}
		}
		if code == 1011 || code == 1013 {
			want.Why = "because"
		}
		if len(l) != 1 || l[0] != want || b.tab.InRoom() != (want.State == frame.Lost) {
			t.Errorf("%d: the page is told %+v", code, l)
		}
		connects := b.connects
		b.tab.Wake()
		if (b.connects > connects) != (want.State == frame.Lost) {
			t.Errorf("%d: it connects: %v", code, b.connects > connects)
		}
	}
}

// A tab answers Probe.
func TestHere(t *testing.T) {
	b := newBench(t)
	b.enter()
	b.say(opened())
	b.say(frame.Probe{})
	if _, ok := b.took().(frame.ProbeReply); !ok {
		t.Error("it does not say that it is here")
	}
}

// A tab sends pings at the given interval. If nothing comes back, the connection is lost. Every
// message of the relay counts as an answer.
func TestPings(t *testing.T) {
	b := newBench(t)
	b.enter()
	if b.alarm != 10_000 {
		t.Errorf("the alarm is set for %d ms", b.alarm)
	}
	b.alarm = -1
	b.tab.Wake()
	if b.pings != 0 || b.alarm != -1 {
		t.Errorf("nobody asked for pings, and %d were sent", b.pings)
	}
	b.cut()
	b.tab.Wake()
	b.open = true
	b.tab.SocketOpened(b.socket)
	b.took()
	b.say(frame.Joined{Room: "r", Token: "secret", Member: 2, PingMillis: 25_000})
	passed := 0
	beat := func() {
		passed += b.alarm
		b.tab.Wake()
	}
	for n := 1; n <= 20; n++ {
		beat()
		if b.pings != n || b.alarm != 2_000 || !b.open {
			t.Fatalf("after %d ms %d pings were sent, and the alarm is set for %d", passed, b.pings, b.alarm)
		}
		if n%2 == 0 {
			b.tab.ReceivedText(b.socket, frame.Pong)
		} else {
			b.say(frame.Room{Pace: 1})
		}
	}
	b.lines()
	passed = 0
	for b.open && passed < 200_000 {
		b.tab.ReceivedText(b.socket-1, frame.Pong) // of another socket
		beat()
	}
	if l := b.lines(); b.open || passed != 30_000 || len(l) == 0 || l[len(l)-1].State != frame.Lost || b.alarm != 0 {
		t.Errorf("after %d ms of silence the page is told %+v", passed, l)
	}
	b.tab.Wake()
	b.connect()
	if len(b.reports) > 0 {
		t.Errorf("it reports %q", b.reports)
	}
	b.tab.ReceivedText(b.socket, "hello")
	if len(b.reports) != 1 {
		t.Errorf("of a text that is no answer it reports %q", b.reports)
	}
}

// The age of a connection does not depend on the interval of pings.
func TestPingsThatGoOften(t *testing.T) {
	b := newBench(t)
	enter := func() {
		b.tab.Wake()
		b.open = true
		b.tab.SocketOpened(b.socket)
		b.took()
		b.say(frame.Joined{Room: "r", Token: "secret", Member: 2, PingMillis: 1000})
	}
	b.enter()
	for range 3 {
		b.cut()
		enter()
	}
	b.tab.Wake() // a second
	b.cut()
	if b.alarm == 0 {
		t.Error("a connection that lasted a second is taken for a steady one")
	}
	enter()
	for range 10 {
		b.tab.Wake()
	}
	b.cut()
	if b.alarm != 0 {
		t.Errorf("after a steady connection it waits %d ms", b.alarm)
	}
}

// The tab tells the relay when it leaves.
func TestLeaving(t *testing.T) {
	b := newBench(t)
	b.tab.Leave()
	b.enter()
	b.say(opened())
	b.say(start(1, 1, nil))
	b.done()
	b.tab.Leave()
	if _, ok := b.took().(frame.Bye); !ok || b.open || b.code != 1000 || b.tab.InRoom() {
		t.Fatalf("the socket is open: %v, it was closed with %d", b.open, b.code)
	}
	b.say(timeout(1, 1, 2))
	b.tab.Wake()
	if len(b.sent) > 0 || b.connects > 1 {
		t.Error("it goes on")
	}
	b = newBench(t)
	b.tab.Join(frame.Join{Address: "wss://x/rooms/r/socket"})
	b.tab.Leave()
	if b.code != 1000 || b.tab.InRoom() {
		t.Error("it cannot leave while it connects")
	}
	b.enter()
	b.cut()
	b.tab.Leave()
	if l, ok := b.last().(frame.ConnStatus); !ok || l.State != frame.Closed || l.CloseCode != 1000 || b.tab.InRoom() {
		t.Errorf("it cannot leave while it waits: %#v", b.last())
	}
}

// When the tab enters another room, it leaves the last one and forgets its data.
func TestAnotherRoom(t *testing.T) {
	b := newBench(t)
	b.enter()
	b.say(opened())
	b.say(start(1, 1, nil))
	b.say(timeout(1, 1, 2))
	b.say(events(0, 3, 0, "x"))
	b.sent = nil
	b.tab.Join(frame.Join{Address: "wss://x/rooms/r/socket", Room: "q"})
	if _, ok := b.took().(frame.Bye); !ok || b.open {
		t.Fatal("the room before was not left")
	}
	if h := b.connect(); h.Room != "q" || h.Token != "" || h.EventCount+h.TextCount != 0 || len(h.LastPlaces) > 0 || h.Instance == b.first || len(b.sent) > 0 {
		t.Errorf("it says %+v, and %d things more", h, len(b.sent))
	}
}

// The tab sends commands to the relay with their request numbers. It refuses them when the
// connection is lost, and while there is none.
func TestCommands(t *testing.T) {
	b := newBench(t)
	refusals := func() (list []string) {
		for _, f := range b.said {
			if r, ok := f.(frame.Refused); ok {
				list = append(list, r.Why)
			}
		}
		b.said = nil
		return list
	}
	b.tab.SendCommand(1, frame.ActLine{Text: "crash n1"})
	if got := refusals(); len(got) != 1 || !strings.Contains(got[0], "not connected to the room") {
		t.Errorf("refused: %q", got)
	}
	b.enter()
	b.tab.SendCommand(2, frame.ActLine{Text: "crash n1"})
	b.tab.SendCommand(3, frame.Conduct{Verb: frame.Play})
	for _, want := range []uint32{2, 3} {
		if request, _, err := frame.Decode(b.bytes()); err != nil || request != want {
			t.Errorf("request %d was sent, want %d (%v)", request, want, err)
		}
	}
	b.tab.ReceivedBinary(b.socket, frame.Append(nil, 2, frame.Acted{Line: "at 0s crash n1"}))
	if a, ok := b.last().(frame.Acted); !ok || a.Line == "" {
		t.Errorf("the page is told %#v", b.last())
	}
	b.said = nil
	b.cut()
	if got := refusals(); len(got) != 1 || !strings.Contains(got[0], "was lost") {
		t.Errorf("refused: %q", got)
	}
	b.tab.Wake()
	b.connect()
	b.said = nil
	for range 300 {
		b.tab.SendCommand(7, frame.ActLine{Text: "crash n1"})
	}
	if got := refusals(); len(got) != 300-256 || !strings.Contains(got[0], "has not responded to") {
		t.Errorf("%d refused: %q", len(got), got)
	}
}

// events returns a frame with these events and texts.
func events(first, n, firstText int, texts ...string) frame.Events {
	f := frame.Events{First: uint32(first), FirstText: uint32(firstText), Texts: texts}
	for i := range n {
		f.Events = append(f.Events, sample(first+i))
	}
	return f
}

func sample(i int) trace.Event {
	return trace.Event{T: consensus.Time(i), Kind: trace.TimerFire, Node: 1, A: uint32(i)}
}

func digest(n int) uint64 {
	var d trace.Digest
	for i := range n {
		e := sample(i)
		d = d.Add(&e)
	}
	return uint64(d)
}

// The page gets each event once, even if the relay sends it again.
func TestTheTraceHasNoGapAndNothingTwice(t *testing.T) {
	b := newBench(t)
	b.enter()
	b.say(opened())
	b.say(events(0, 3, 0, "a", "b"))
	b.say(events(3, 2, 2))
	b.say(frame.Head{Time: 9, EventCount: 5, Digest: digest(5)})
	b.say(frame.Did{Line: "at 0s crash n1"})
	if n, d := b.tab.Events(); n != 5 || uint64(d) != digest(5) || b.head.EventCount != 5 {
		t.Errorf("%d events with digest %v, head %+v", n, d, b.head)
	}
	b.cut()
	b.tab.Wake()
	if h := b.connect(); h.EventCount != 5 || h.TextCount != 2 || h.ActionCount != 1 {
		t.Errorf("it says that it has %+v", h)
	}
	b.say(events(0, 5, 0, "a", "b")) // all known
	b.say(events(3, 4, 1, "b", "c")) // half of it
	b.say(frame.Head{Time: 10, EventCount: 7, Digest: digest(7)})
	if n, d := b.tab.Events(); n != 7 || uint64(d) != digest(7) || b.head.EventCount != 7 || b.log.Len() != 7 || uint64(b.log.Digest(7)) != digest(7) {
		t.Errorf("%d events with digest %v, head %+v, on the page are %d", n, d, b.head, b.log.Len())
	}
	if got := b.log.Texts(); !slices.Equal(got, []string{"a", "b", "c"}) {
		t.Errorf("the page has the texts %q", got)
	}
	if len(b.reports) > 0 {
		t.Errorf("reported was %q", b.reports)
	}
}

// If the relay has another trace than before, the tab asks for all of it.
func TestAnotherTrace(t *testing.T) {
	for name, f := range map[string]frame.Frame{ // any order: each is a test of its own
		"a gap of events":  events(6, 1, 2),
		"a gap of texts":   events(5, 1, 3, "z"),
		"another digest":   frame.Head{EventCount: 5, Digest: 1},
		"less than before": frame.Head{EventCount: 4, Digest: digest(4)},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			b.enter()
			b.say(opened())
			b.say(start(1, 1, nil))
			b.done()
			b.say(events(0, 5, 0, "a", "b"))
			b.say(f)
			if b.open || len(b.reports) != 1 || b.head.EventCount != 0 || b.log.Len() != 5 {
				t.Fatalf("the socket is open: %v, reports: %q", b.open, b.reports)
			}
			b.tab.Wake()
			if h := b.connect(); h.EventCount+h.TextCount+h.ActionCount != 0 || h.Instance != b.first || len(h.LastPlaces) != 1 {
				t.Errorf("it says %+v", h)
			}
			b.say(timeout(1, 1, 2)) // its node goes on
			if d := b.done(); d.Seq != 2 {
				t.Errorf("answered was %+v", d.Place)
			}
			b.say(opened())
			b.say(events(0, 2, 0, "a"))
			b.say(frame.Head{EventCount: 2, Digest: digest(2)})
			if b.head.EventCount != 2 || b.log.Len() != 2 {
				t.Errorf("the page has %d events, head %+v", b.log.Len(), b.head)
			}
		})
	}
	// A head may come in front of what it tells of, while a latecomer catches up.
	b := newBench(t)
	b.enter()
	b.say(opened())
	b.say(frame.Head{EventCount: 5, Digest: digest(5)})
	b.say(events(0, 5, 0))
	if !b.open || len(b.reports) > 0 {
		t.Errorf("reports: %q", b.reports)
	}
}

// The tab reports malformed and unexpected frames and ignores them.
func TestNonsense(t *testing.T) {
	b := newBench(t)
	b.enter()
	b.say(opened())
	said := len(b.said)
	broken := frame.Append(nil, 0, start(1, 1, nil))
	for i, p := range [][]byte{
		nil, {1}, []byte("nonsense"), broken[:len(broken)-1], append(broken, 0), frame.Append(nil, 0, &frame.Hello{}), frame.Append(nil, 0, frame.Bye{}),
		frame.Append(nil, 0, frame.Failed{Why: "no"}), frame.Append(nil, 0, frame.Open{}), frame.Append(nil, 0, frame.ConnStatus{State: frame.Closed}),
		frame.Append(nil, 0, events(0, 1, 0))[:20],
	} {
		b.tab.ReceivedBinary(b.socket, p)
		if len(b.reports) != i+1 {
			t.Errorf("%x was not reported", p)
		}
	}
	if len(b.said) != said || len(b.sent) > 0 || !b.open || b.log.Len() > 0 {
		t.Error("nonsense did something")
	}
}

// The tab recognizes a relay of another version by its first frame.
func TestAnotherVersion(t *testing.T) {
	b := newBench(t)
	b.tab.Join(frame.Join{Address: "wss://x/rooms/r/socket"})
	b.open = true
	b.tab.SocketOpened(b.socket)
	p := frame.Append(nil, 0, frame.Joined{})
	p[0]++
	b.tab.ReceivedBinary(b.socket, p)
	if l, ok := b.last().(frame.ConnStatus); !ok || l.State != frame.Closed || l.CloseCode != frame.CloseVersion || b.open || b.tab.InRoom() {
		t.Errorf("the page is told %#v", b.last())
	}
}

// If the room needs another engine, the tab stops, and the page gets the reason.
func TestAnotherEngine(t *testing.T) {
	b := newBench(t)
	b.tab.Join(frame.Join{Address: "wss://x/rooms/r/socket"})
	b.open = true
	b.tab.SocketOpened(b.socket)
	b.say(frame.Wanted{Engine: "synod", EngineEpoch: 1, WorldEpoch: 1})
	if w, ok := b.last().(frame.Wanted); !ok || w.Engine != "synod" || b.open || b.tab.InRoom() {
		t.Errorf("the page is told %#v", b.last())
	}
	b.tab.Wake()
	if b.connects != 1 {
		t.Error("it connects again")
	}
}

// FuzzReceived checks that a tab does not panic and sends only valid frames, whatever a relay
// sends.
func FuzzReceived(f *testing.F) {
	for _, e := range []frame.Frame{start(1, 1, nil), start(1, 1, []byte("disk")), timeout(1, 1, 2), frame.Forget{Node: 1}} {
		f.Add(frame.Append(nil, 0, e), uint8(1))
	}
	for _, e := range []frame.Frame{opened(), events(0, 2, 0, "x"), frame.Head{EventCount: 3}, frame.Wanted{}, frame.Joined{}, frame.Room{}} {
		f.Add(frame.Append(nil, 0, e), uint8(2))
	}
	f.Fuzz(func(t *testing.T, p []byte, times uint8) {
		b := newBench(t)
		b.enter()
		b.say(opened())
		b.say(start(2, 1, nil))
		for range times % 4 {
			b.tab.ReceivedBinary(b.socket, slices.Clone(p))
		}
		for len(b.sent) > 0 {
			b.took()
		}
	})
}

func TestAnOldSocketIsIgnored(t *testing.T) {
	b := running(t)
	old := b.socket
	b.cut()
	b.tab.Wake()
	b.connect()
	b.tab.ReceivedBinary(old, frame.Append(nil, 0, frame.Probe{}))
	b.tab.ReceivedText(old, "nonsense")
	b.tab.SocketClosed(old, frame.CloseEnded, "")
	if !b.tab.IsJoined() || len(b.sent) > 0 || len(b.reports) > 0 {
		t.Errorf("joined: %v; %d answers; reports: %q", b.tab.IsJoined(), len(b.sent), b.reports)
	}
}

func TestHelloNamesTheRunThatTheTabKnows(t *testing.T) {
	b := newBench(t)
	b.enter()
	b.say(frame.Room{RunNumber: 4})
	b.say(opened())
	b.cut()
	b.tab.Wake()
	if h := b.connect(); h.RunNumber != 4 {
		t.Errorf("Hello names run %d, reports: %q", h.RunNumber, b.reports)
	}
}

func TestEachAttemptHasTwentySecondsAndEndsOnce(t *testing.T) {
	b := running(t)
	b.tab.SocketOpened(b.socket)
	b.lines()
	b.cut()
	b.cut()
	if l := b.lines(); len(l) != 1 || len(b.sent) > 0 {
		t.Errorf("the page is told %+v, and %d frames were sent", l, len(b.sent))
	}
	b.tab.Wake()
	if b.alarm != 20_000 {
		t.Errorf("the alarm is set for %d ms", b.alarm)
	}
	b.tab.Leave()
	b.cut()
	if b.tab.InRoom() {
		t.Error("a tab that has left connects again")
	}
}

func TestThePageLearnsOfASilentNetworkAtOnce(t *testing.T) {
	b := running(t)
	b.say(frame.Joined{PingMillis: 25_000})
	b.lines()
	pong := func() { b.tab.ReceivedText(b.socket, frame.Pong) }
	for _, c := range []struct {
		what string
		do   func()
		want []frame.ConnState
	}{
		{"a ping", b.tab.Wake, nil},
		{"its answer", pong, nil},
		{"another ping", b.tab.Wake, nil},
		{"no answer", b.tab.Wake, []frame.ConnState{frame.Lost}},
		{"still none", b.tab.Wake, nil},
		{"a late answer", pong, []frame.ConnState{frame.Connected}},
		{"offline", b.tab.NetworkLost, []frame.ConnState{frame.Lost}},
		{"online", b.tab.NetworkRestored, []frame.ConnState{frame.Lost, frame.Connecting}},
	} {
		if !b.open {
			t.Fatalf("the socket was closed before %q", c.what)
		}
		c.do()
		var got []frame.ConnState
		for _, status := range b.lines() {
			got = append(got, status.State)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the page is told %v, want %v", c.what, got, c.want)
		}
	}
}

func TestOnlyNumberedCommandsWaitForAnAnswer(t *testing.T) {
	b := running(t)
	b.tab.SendCommand(0, frame.Conduct{})
	b.tab.SendCommand(5, frame.Conduct{})
	b.tab.ReceivedBinary(b.socket, frame.Append(nil, 6, frame.Acted{}))
	b.said = nil
	b.cut()
	if len(b.said) != 2 {
		t.Errorf("the page is told %+v, want one refusal and the loss", b.said)
	}
}

func TestNewTextsAndNewEventsArriveWithoutEachOther(t *testing.T) {
	b := running(t)
	b.say(events(0, 2, 0, "a"))
	b.say(events(0, 2, 0, "a", "b")) // only a text is new
	b.say(events(2, 1, 0, "a"))      // only an event is new
	b.say(events(1, 3, 9))           // without texts, their position means nothing
	b.cut()
	b.tab.Wake()
	if h := b.connect(); h.EventCount != 4 || h.TextCount != 2 || b.log.Len() != 4 || !slices.Equal(b.log.Texts(), []string{"a", "b"}) {
		t.Errorf("Hello is %+v; the page has %d events and the texts %q", h, b.log.Len(), b.log.Texts())
	}
}

// A room waits three seconds for a tab with a node, including the handshake. All other tabs spare the relay.
func TestWhichTabsHurry(t *testing.T) {
	seatOf := func(member uint32) frame.Room { return frame.Room{Seats: []frame.Seat{{Member: member}}} }
	for name, c := range map[string]struct {
		frames  []frame.Frame
		code    int
		hurries bool
	}{
		"a seat, but no engine yet": {[]frame.Frame{seatOf(2)}, 1006, true},
		"the relay restarts":        {[]frame.Frame{seatOf(2)}, 1012, true},
		"the relay is overloaded":   {[]frame.Frame{seatOf(2)}, 1013, false},
		"the seat has moved on":     {[]frame.Frame{seatOf(2), seatOf(3)}, 1006, false},
	} {
		b := newBench(t)
		b.enter()
		for _, f := range c.frames {
			b.say(f)
		}

		longest := 0
		for range 30 {
			b.shut(c.code, "a reason")
			longest = max(longest, b.alarm)
			b.tab.Wake()
		}
		if hurries := longest <= 2000; hurries != c.hurries || len(b.reports) > 0 {
			t.Errorf("%s: the tab waits up to %d ms, and reports %q", name, longest, b.reports)
		}
	}
}

// A room responds to End by closing the connection. Any other loss of the connection leaves the outcome open.
func TestTheEndOfTheRoomAnswersTheRequestForIt(t *testing.T) {
	for code, wantsRefusal := range map[int]bool{frame.CloseEnded: false, frame.CloseRemoved: true, 1006: true} {
		b := newBench(t)
		b.enter()
		b.tab.SendCommand(2, frame.Conduct{Verb: frame.End})
		b.said = nil
		b.shut(code, "because")

		isRefused := slices.ContainsFunc(b.said, func(f frame.Frame) bool {
			_, ok := f.(frame.Refused)
			return ok
		})
		if isRefused != wantsRefusal || len(b.lines()) != 1 {
			t.Errorf("%d: the request is refused: %t, and the page is told %+v", code, isRefused, b.said)
		}
	}
}
