package conformance

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/consensus/registry"
	"parley/server/relay/bot"
)

// stranger is a client that sends whatever a test wants.
type stranger struct {
	*testing.T
	relay  Relay
	ws     *websocket.Conn
	room   string
	token  string // set by join
	member uint32
}

// dial opens a socket of a room.
func (r Relay) dial(t *testing.T, room string, options ...*websocket.DialOptions) *stranger {
	t.Helper()
	o := &websocket.DialOptions{HTTPClient: r.Client}
	if len(options) > 0 {
		o = options[0]
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	t.Cleanup(cancel)
	ws, _, err := websocket.Dial(ctx, "ws"+strings.TrimPrefix(r.URL, "http")+"/rooms/"+room+"/socket", o)
	if err != nil {
		t.Fatal(err)
	}
	ws.SetReadLimit(-1)
	t.Cleanup(func() { _ = ws.CloseNow() })
	return &stranger{T: t, relay: r, ws: ws, room: room}
}

// sendBytes sends bytes. It ignores a closed connection, which expectClose reports.
func (s *stranger) sendBytes(b []byte) {
	_ = s.ws.Write(context.Background(), websocket.MessageBinary, b)
}

// tell sends a frame of package hosting, and ask sends one of package frame.
func (s *stranger) tell(f hosting.Frame) { s.sendBytes(hosting.Append(nil, f)) }
func (s *stranger) ask(f frame.Frame)    { s.sendBytes(frame.Append(nil, 1, f)) }

// hello is the Hello of a tab.
func (s *stranger) hello() *hosting.Hello {
	h := &hosting.Hello{Room: s.room, Token: s.token, Name: "Stranger", Instance: rand.Uint64()}
	for _, e := range registry.Engines() {
		h.Engines = append(h.Engines, e.Engine)
	}
	return h
}

// join enters the room as a tab does.
func (s *stranger) join() *stranger {
	s.Helper()
	s.tell(s.hello())
	s.await(func(f any) bool {
		j, ok := f.(frame.Joined)
		s.token, s.member = j.Token, j.Member
		return ok
	})
	return s
}

// await reads frames until one of them matches.
func (s *stranger) await(matches func(any) bool) {
	s.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	for {
		_, b, err := s.ws.Read(ctx)
		if err != nil {
			s.Fatalf("an expected frame did not come: %v", err)
		}
		var f any
		if hosting.IsFrame(b) {
			_, f, err = frame.Decode(b)
		} else {
			f, err = hosting.Decode(b)
		}
		if err != nil {
			s.Fatalf("the relay sent %x: %v", b, err)
		}
		if matches(f) {
			return
		}
	}
}

// expectClose reads until the connection ends, and checks the close code.
func (s *stranger) expectClose(code int) {
	s.Helper()
	if err := checkCloseCode(s.readUntilClosed(), code); err != nil {
		s.Error(err)
	}
}

// readUntilClosed reads until the connection ends, and returns the error.
func (s *stranger) readUntilClosed() error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	for {
		if _, _, err := s.ws.Read(ctx); err != nil {
			return err
		}
	}
}

// checkCloseCode returns an error unless a connection ended with this close code. Parley's own codes, from 4000, also
// need a reason.
func checkCloseCode(end error, code int) error {
	var closeErr websocket.CloseError
	if !errors.As(end, &closeErr) || int(closeErr.Code) != code || closeErr.Reason == "" && code >= 4000 {
		return fmt.Errorf("the connection ended with %w, want code %d and a sentence", end, code)
	}
	return nil
}

// ping sends a ping, and waits for the answer.
func (s *stranger) ping() {
	s.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	if err := s.ws.Write(ctx, websocket.MessageText, []byte(hosting.Ping)); err != nil {
		s.Fatal(err)
	}
	for {
		switch kind, b, err := s.ws.Read(ctx); {
		case err != nil:
			s.Fatalf("a ping was not answered: %v", err)
		case kind == websocket.MessageText && string(b) != hosting.Pong:
			s.Errorf("a ping was answered with %q", b)
		case kind == websocket.MessageText:
			return
		}
	}
}

// violation is something that no honest tab does, and the close code that follows.
type violation struct {
	name string
	code int
	do   func(s *stranger, c *class)
}

// silentViolations are misdeeds that a relay notices only after some time.
var silentViolations = []violation{
	{"no Hello", hosting.CloseHello, func(*stranger, *class) {}},
	{"half open", hosting.CloseIdle, func(s *stranger, _ *class) { s.join() }},
}

var violations = []violation{
	{"another word first", hosting.CloseHello, func(s *stranger, _ *class) { s.tell(hosting.Bye{}) }},
	{"a command first", hosting.CloseHello, func(s *stranger, _ *class) { s.ask(frame.ActLine{Text: "crash n1"}) }},
	{"Hello twice", hosting.CloseHello, func(s *stranger, _ *class) { s.join().tell(s.hello()) }},
	{"old version", hosting.CloseVersion, func(s *stranger, _ *class) {
		b := hosting.Append(nil, s.hello())
		b[0]--
		s.sendBytes(b)
	}},
	{"no such engine", 1000, func(s *stranger, _ *class) {
		h := s.hello()
		h.Engines = h.Engines[1:]
		s.tell(h)
		s.await(func(f any) bool {
			w, ok := f.(frame.Wanted)
			return ok && w.Engine == "raft"
		})
	}},
	{"wrong room", hosting.CloseNoRoom, func(s *stranger, _ *class) {
		h := s.hello()
		h.Room = strings.Repeat("a", len(h.Room))
		s.tell(h)
	}},
	{"wrong token", hosting.CloseToken, func(s *stranger, _ *class) {
		s.token = strings.Repeat("a", 32)
		s.tell(s.hello())
	}},
	{"replayed token", hosting.CloseTwice, func(s *stranger, c *class) {
		s.token = c.bots[1].View().Joined.Token
		s.tell(s.hello())
	}},
	{"malformed", hosting.CloseMalformed, func(s *stranger, _ *class) { s.join().sendBytes([]byte{hosting.Version, 64}) }},
	{"nothing", hosting.CloseMalformed, func(s *stranger, _ *class) { s.join().sendBytes([]byte{hosting.Version}) }},
	{"of no type", hosting.CloseMalformed, func(s *stranger, _ *class) { s.join().sendBytes([]byte{hosting.Version, 200, 0}) }},
	{"text", hosting.CloseMalformed, func(s *stranger, _ *class) {
		_ = s.join().ws.Write(context.Background(), websocket.MessageText, []byte("hello"))
	}},
	{"what only a relay says", hosting.CloseMalformed, func(s *stranger, _ *class) { s.join().tell(hosting.Forget{Node: 1}) }},
	{"what only a worker says", hosting.CloseMalformed, func(s *stranger, _ *class) { s.join().ask(frame.Refused{Why: "no"}) }},
	{"oversized", 1009, func(s *stranger, _ *class) {
		go s.sendBytes(make([]byte, 4*hosting.SizeMax))
	}},
	{"effects for another's node", hosting.CloseSeat, func(s *stranger, _ *class) {
		s.join().tell(&hosting.Done{Place: hosting.Place{Node: 1, Boot: 1, Seq: 1}})
	}},
	{"effects for a node that is not there", hosting.CloseSeat, func(s *stranger, _ *class) {
		s.join().tell(&hosting.Done{Place: hosting.Place{Node: 99, Boot: 1, Seq: 1}})
	}},
	{"the disk of another's node", hosting.CloseSeat, func(s *stranger, _ *class) {
		s.join().tell(hosting.WantDisk{Place: hosting.Place{Node: 1, Boot: 1, Seq: 1}})
	}},
	{"effects of work that was never given", hosting.CloseSeat, func(s *stranger, _ *class) {
		p := s.takeSeat()
		p.Seq += 1000
		s.tell(&hosting.Done{Place: p})
	}},
	{"effects that no engine has", hosting.CloseEffects, func(s *stranger, _ *class) {
		s.tell(&hosting.Done{Place: s.takeSeat(), Size: 7, Effects: []byte("effects")})
	}},
}

// flooding lets strangers send the same frame again and again. The relay closes their connections, and no other.
//
// A room counts a frame when it takes it. A room that plays on a slow machine takes fewer frames than the limit allows, and
// the flood only waits. So this room is paused meanwhile, and the frames cause no work.
func flooding(t *testing.T, r Relay) {
	c := r.open(t, 2, script)
	for name, b := range map[string][]byte{
		"frames": hosting.Append(nil, hosting.Here{}),
		"bytes":  frame.Append(nil, 1, frame.ActLine{Text: "request c1: set x " + strings.Repeat("y", 15<<10)}),
	} {
		t.Run(name, func(t *testing.T) {
			s := r.dial(t, c.room.ID).join()
			go func() {
				for range 100_000 {
					if s.ws.Write(context.Background(), websocket.MessageBinary, b) != nil {
						return
					}
				}
			}()
			s.expectClose(hosting.CloseRate)
		})
	}
	c.play(consensus.Second)
	c.awaitEvents(1, 100)
	c.checkUndisturbed()
}

// takeSeat takes the seat of the fourth node, and returns the place of its first
// work.
func (s *stranger) takeSeat() (p hosting.Place) {
	s.Helper()
	s.join().ask(frame.Conduct{Verb: frame.Claim, Node: 4})
	s.await(func(f any) bool {
		w, ok := f.(*hosting.Work)
		if ok {
			p = w.Place
		}
		return ok
	})
	return p
}

// takeSeatBack lets the owner free the fourth node. That is refused while the node moves, so it may take several tries.
func (c *class) takeSeatBack() {
	c.Helper()
	for {
		c.do(0, frame.Conduct{Verb: frame.Rename, Text: "Bot 1"}) // the answer has the latest state of the room
		if c.bots[0].View().Room.Seats[3].Member == 0 {
			return
		}
		_, _ = c.ask(0, frame.Conduct{Verb: frame.Release, Node: 4})
		c.awaitEvents(0, 20)
	}
}

// hasLeft reports whether a view lists a member as not connected.
func hasLeft(v *bot.View, member uint32) bool {
	return slices.ContainsFunc(v.Room.Members, func(m frame.Member) bool { return m.Number == member && !m.Here })
}

// misbehaving lets strangers break the rules in a room in which others play. Each stranger must get its close code. The
// members of this room and of a second one must notice nothing.
func misbehaving(t *testing.T, r Relay) {
	shared, beside := r.open(t, 3, script), r.open(t, 5, script)
	shared.play(consensus.Second)
	beside.play(consensus.Second)
	shared.awaitEvents(1, 500)
	for _, m := range violations {
		t.Run(m.name, func(t *testing.T) {
			s := r.dial(t, shared.room.ID)
			m.do(s, shared)
			s.expectClose(m.code)
		})
		shared.takeSeatBack()
		shared.awaitEvents(1, 20)
	}
	t.Run("nonsense", func(t *testing.T) { corruptedFrames(t, r, shared) })
	t.Run("not let in", func(t *testing.T) { refusedSockets(t, r, shared) })
	t.Run("slow reader", func(t *testing.T) { slowReader(t, r) })
	for _, c := range []*class{shared, beside} {
		c.awaitEvents(0, 100)
		c.checkUndisturbed()
	}
}

// lying lets strangers take a node and send well-formed lies, with each field at its bounds and beyond. The relay takes
// the node over, and the others notice only its crashes.
func lying(t *testing.T, r Relay) {
	shared := r.open(t, 3, script)
	shared.play(consensus.Second)
	shared.awaitEvents(1, 500)
	random := rand.New(rand.NewPCG(3, 4))
	pick := func(likely uint32) uint32 {
		return []uint32{0, 1, likely, likely + 1, 1<<31 - 1, 1<<32 - 1}[random.IntN(6)]
	}
	for range 15 {
		s := r.dial(t, shared.room.ID)
		at := s.takeSeat()
		for range 10 {
			p := hosting.Place{Node: at.Node, Boot: pick(at.Boot), Seq: pick(at.Seq)}
			switch random.IntN(6) {
			case 0:
				s.tell(hosting.WantDisk{Place: p})
			case 1:
				s.ask(frame.Conduct{Verb: 1 + frame.Verb(random.IntN(int(frame.SetAsking))), Node: consensus.NodeID(pick(4)), Member: pick(1), Value: random.Uint64(), Text: "Liar"})
			case 2:
				s.ask(frame.ActLine{Text: "drop 1"})
			default:
				s.tell(&hosting.Done{Place: p, Size: pick(hosting.EffectsMax), First: pick(1), Effects: make([]byte, random.IntN(1000))})
			}
		}
		_ = s.ws.CloseNow()
		shared.until(0, func(v *bot.View) bool { return hasLeft(v, s.member) }) // the room has read all its frames
		shared.takeSeatBack()
		shared.awaitEvents(1, 100)
	}
	shared.checkUndisturbed()
}

// corruptedFrames sends frames with random changes. Whether they are refused or not, nobody else notices.
func corruptedFrames(t *testing.T, r Relay, c *class) {
	random := rand.New(rand.NewPCG(1, 2))
	frames := [][]byte{
		hosting.Append(nil, hosting.Bye{}), hosting.Append(nil, hosting.WantDisk{Place: hosting.Place{Node: 1, Boot: 1, Seq: 1}}),
		hosting.Append(nil, &hosting.Done{Place: hosting.Place{Node: 1, Boot: 1, Seq: 9}}),
		frame.Append(nil, 1, frame.Conduct{Verb: frame.Claim, Node: 1}), frame.Append(nil, 1, frame.ActLine{Text: "crash n2"}),
	}
	for range 60 {
		s := r.dial(t, c.room.ID)
		first := hosting.Append(nil, s.hello())
		if random.IntN(3) > 0 {
			s.join()
			first = frames[random.IntN(len(frames))]
		}
		b := slices.Clone(first)
		for range 1 + random.IntN(3) {
			b[random.IntN(len(b))] = byte(random.Uint32())
		}
		s.sendBytes(b[:1+random.IntN(len(b))])
		_ = s.ws.CloseNow()
	}
	c.awaitEvents(1, 100)
}

// refusedSockets checks which requests get no socket.
func refusedSockets(t *testing.T, r Relay, c *class) {
	r.dial(t, strings.Repeat("a", len(c.room.ID))).expectClose(hosting.CloseNoRoom)
	r.dial(t, "nonsense").expectClose(hosting.CloseNoRoom)
	for _, origin := range []string{"https://elsewhere.example", "null"} {
		_, a, err := websocket.Dial(t.Context(), "ws"+strings.TrimPrefix(r.URL, "http")+"/rooms/"+c.room.ID+"/socket", &websocket.DialOptions{
			HTTPClient: r.Client, HTTPHeader: http.Header{"Origin": {origin}},
		})
		if err == nil || a == nil || a.StatusCode != http.StatusForbidden {
			t.Errorf("a page of %s: %v", origin, err)
		}
	}
	ws, _, err := websocket.Dial(t.Context(), "ws"+strings.TrimPrefix(r.URL, "http")+"/rooms/"+c.room.ID+"/socket", &websocket.DialOptions{
		HTTPClient: r.Client, HTTPHeader: http.Header{"Origin": {r.URL}},
	})
	if err != nil {
		t.Errorf("a page of the site's own: %v", err)
	} else {
		_ = ws.CloseNow()
	}
}

// silenceTries is how often the case about silence is tried. If the machine stalls for long, the members are really
// silent, too, and lose their connections. A relay that does not hear their pings fails each time.
const silenceTries = 4

// beginSilence begins the first try. The function that it returns ends the case.
func beginSilence(t *testing.T, r Relay) (checkSilence func(*testing.T, Relay)) {
	verdict := startSilentStrangers(t, r)
	return func(t *testing.T, r Relay) {
		err := <-verdict
		for try := 1; err != nil && try < silenceTries; try++ {
			t.Logf("try %d: %v", try, err)
			err = <-startSilentStrangers(t, r)
		}
		if err != nil {
			t.Error(err)
		}
	}
}

// startSilentStrangers lets strangers stop answering, like machines that fall asleep. The verdict is nil if the relay closes their
// connections, and keeps that of a spectator who has come earlier and sends only pings.
func startSilentStrangers(t *testing.T, r Relay) <-chan error {
	c := r.open(t, 1, script)
	c.addBot("")
	c.do(0, frame.Conduct{Verb: frame.Play})
	ends := make(chan error, len(silentViolations))
	for _, m := range silentViolations {
		s := r.dial(t, c.room.ID, &websocket.DialOptions{
			HTTPClient: r.Client, OnPingReceived: func(context.Context, []byte) bool { return false },
		})
		m.do(s, c)
		go func() { ends <- checkCloseCode(s.readUntilClosed(), m.code) }()
	}
	verdict := make(chan error, 1)
	go func() {
		var err error
		for range silentViolations {
			err = errors.Join(err, <-ends)
		}
		for i, b := range c.bots {
			if err == nil {
				_, err = c.ask(i, frame.Conduct{Verb: frame.Pause}) // a bot learns of a closed connection before any answer
			}
			if lost := b.View().Lost; lost > 0 {
				err = errors.Join(err, fmt.Errorf("bot %d lost its connection %d times", i+1, lost))
			}
		}
		verdict <- err
	}()
	return verdict
}

// manyEvents is more events than all buffers between a relay and a client hold, at 40 bytes each: a
// kernel may take 4 MB before anything waits.
const manyEvents = 150_000

// slowReader lets a client join a long run and read nothing. It is closed, and learns the reason when it reads again.
func slowReader(t *testing.T, r Relay) {
	c := r.open(t, 2, "nodes 5\nclients 5\nseed 7\npace 200/s\n")
	for i := range c.bots { // the relay runs all nodes, which is quicker
		c.do(i, frame.Conduct{Verb: frame.Release, Node: consensus.NodeID(i + 1)})
	}
	c.play(2 * consensus.Second)
	c.until(1, func(v *bot.View) bool { return v.Head.Events > manyEvents })
	c.do(0, frame.Conduct{Verb: frame.Pause})
	narrow := &http.Transport{DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := new(net.Dialer).DialContext(ctx, network, address)
		if tcp, ok := c.(*net.TCPConn); ok {
			err = tcp.SetReadBuffer(64 << 10)
		}
		return c, err
	}}
	defer narrow.CloseIdleConnections()
	s := r.dial(t, c.room.ID, &websocket.DialOptions{HTTPClient: &http.Client{Transport: narrow}})
	s.join() // and reads nothing more
	c.until(1, func(v *bot.View) bool { return hasLeft(v, s.member) })
	s.expectClose(1013)
	c.checkSameRun()
}
