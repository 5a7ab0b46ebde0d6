package room

import (
	"bytes"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/live/frame"
)

// tb is what the lab needs of a test.
type tb interface {
	Helper()
	Fatalf(string, ...any)
	Fatal(...any)
	Errorf(string, ...any)
	Logf(string, ...any)
}

// lab is a room with its tabs, a manual clock, and a store.
type lab struct {
	t          tb
	c          Config
	room       *Room
	now        RealTime
	peers      Peer
	tabs       []*tab
	store      []byte // what was stored last
	draw       consensus.Rand
	owner      string   // token
	lag        RealTime // how long a tab takes to answer
	seen       Stats    // of rooms before the relay was restarted
	hibernates bool     // the host tells of pings when it is asked, and wakes the room for what is due alone
	ticks      int      // how often it was woken

	stored   durable // what store holds
	storedAt RealTime
}

const roomID = "abcdefghijklmnopqrstuvwxyz"

// classScript is a room of five with something going on.
const classScript = `title A class
engine raft
seed 7
clients 2
pace 20/s
loss 1%
`

func newLab(t tb, script string, seed uint64) *lab {
	t.Helper()
	l := &lab{t: t, draw: consensus.Rand(seed), now: 1_000_000 * Second}
	l.c = Config{Limits: DefaultLimits()}
	l.c.OnReplayFailed = func(err error) { t.Errorf("a stored room does not replay: %v", err) }
	l.owner = NewToken()
	r, err := New(l.c, roomID, script, l.owner, l.now)
	if err != nil {
		t.Fatal(err)
	}
	l.room = r
	l.save()
	if l.store == nil {
		t.Fatal("a new room is not stored")
	}
	return l
}

// tab is a tab with real engines that follows the protocol of package frame exactly.
type tab struct {
	l        *lab
	name     string
	from     ClientAddress
	token    string
	instance uint64
	peer     Peer
	open     bool
	code     int // with which it was closed
	why      string

	engines map[consensus.NodeID]*engine
	options [][]int64 // of each change of settings that it has got
	works   int
	quiet   int
	mute    bool                     // sleeps: does not answer work
	missed  [][]byte                 // what came meanwhile
	lag     RealTime                 // how much longer than others it takes to answer
	lie     func(*consensus.Effects) // changes what it answers
	send    []queuedFrame            // on its way to the room

	joined    frame.Joined
	room      frame.Room
	knocked   bool
	opened    int
	algorithm string // of the last Opened
	run       uint32 // whose trace it has
	log       trace.Log
	digest    trace.Digest // of the first digested events of log
	digested  int
	longest   int // answer, in frames
	dids      []string
	reasons   []frame.Reason
	head      frame.Head
	refused   []string
	asked     frame.Questions
	closed    []frame.ClosedQuestions // since it connected
	acted     []string
	wanted    []frame.Wanted
	asks      int      // for a sign of life
	nextPing  RealTime // when the next ping is due; 0: none is
	pinged    RealTime // when the last one came to the host; 0: none has
	noPings   bool     // sends no pings
	drained   bool
	kept      []byte // what the host keeps with the connection
	again     bool   // the connection outlived the room: it may be told something twice
	request   uint32
	answers   map[uint32]int // how often each request was answered
}

type queuedFrame struct {
	at    RealTime
	frame []byte
}

type engine struct {
	engine    consensus.Engine
	boot, seq uint32
	last      [][]byte // the last answer
}

func (l *lab) newTab(name, token string) *tab {
	x := &tab{l: l, name: name, token: token, answers: map[uint32]int{}}
	l.tabs = append(l.tabs, x)
	x.load()
	return x
}

// load simulates opening or reloading the page. Only the token survives.
func (x *tab) load() {
	x.instance = x.l.draw.Uint64()
	x.engines = map[consensus.NodeID]*engine{}
	x.log, x.dids, x.reasons, x.head = trace.Log{}, nil, nil, frame.Head{}
	x.digest, x.digested = 0, 0
}

// connect opens a connection and says Hello.
func (x *tab) connect() {
	x.missed = nil
	x.l.peers++
	x.peer, x.open, x.code, x.why, x.send, x.drained, x.kept, x.again = x.l.peers, true, 0, "", nil, false, nil, false
	x.nextPing, x.pinged, x.asked, x.closed = 0, 0, frame.Questions{}, nil
	x.l.room.Connect(x.l.now, x.peer, x.from)
	h := frame.Hello{
		Room: roomID, Token: x.token, Name: x.name, Instance: x.instance,
		RunNumber: x.run, EventCount: uint32(x.log.Len()), TextCount: uint32(len(x.log.Texts())), ActionCount: uint32(len(x.dids)),
	}
	for _, a := range catalog.Algorithms() {
		h.Algorithms = append(h.Algorithms, frame.Algorithm{Name: a.Protocol.Name, Epoch: a.Protocol.Epoch, WorldEpoch: sim.Epoch})
	}
	for id := consensus.NodeID(1); id <= NodesMax; id++ {
		if e := x.engines[id]; e != nil {
			h.LastPlaces = append(h.LastPlaces, frame.Place{Node: id, Boot: e.boot, Seq: e.seq})
		}
	}
	x.say(&h)
}

func (x *tab) say(f frame.Frame) { x.sends(frame.Append(nil, 0, f)) }

// sends puts a frame on its way.
func (x *tab) sends(frames ...[]byte) {
	for _, b := range frames {
		x.send = append(x.send, queuedFrame{x.l.now + x.l.lag + x.lag, b})
	}
}

// ask sends a command, and returns its number.
func (x *tab) ask(f frame.Frame) uint32 {
	x.request++
	x.sends(frame.Append(nil, x.request, f))
	return x.request
}

func (x *tab) conduct(v frame.Verb, node consensus.NodeID, value uint64) {
	x.ask(frame.Conduct{Verb: v, Node: node, Value: value})
}

func (x *tab) act(line string) { x.ask(frame.ActLine{Text: line}) }

// end ends the connection. Frames in flight are lost in both directions.
func (x *tab) end(ending Ending) {
	if x.open {
		x.open, x.send = false, nil
		x.l.room.Disconnect(x.l.now, x.peer, ending)
	}
}

// lose makes the relay give up on the connection.
func (x *tab) lose() { x.end(Dropped) }

// shut closes the tab, and its close frame arrives.
func (x *tab) shut() {
	x.end(Closed)
	x.load()
}

// receive takes what the room sends.
func (x *tab) receive(b []byte) {
	request, f, err := frame.Decode(b)
	if err != nil {
		x.l.t.Fatal(err)
	}
	if x.mute && frame.HasType(b, &frame.Work{}, frame.Forget{}, frame.Knocked{}) {
		x.missed = append(x.missed, b)
		return
	}
	x.answers[request]++
	switch f := f.(type) {
	case *frame.Work:
		x.work(f)
	case frame.Knocked:
		x.knocked = true
	case frame.Forget:
		delete(x.engines, f.Node)
	case frame.Probe:
		x.asks++
		isCountdown := slices.ContainsFunc(x.asked.List, func(q frame.Question) bool { return q.Open })
		if isCountdown && !x.noPings { // tests of second tabs reply by hand
			x.say(frame.ProbeReply{})
		}
	case frame.ClosedQuestions:
		x.closed = append(x.closed, f)
	case frame.Joined:
		x.joined, x.token = f, f.Token
		x.nextPing = x.l.now + RealTime(f.PingMillis)*Millisecond
	case frame.Room:
		x.room = f
	case frame.Opened:
		x.opened++
		x.algorithm = f.Protocol.Name
		x.run = x.room.RunNumber
		x.log, x.dids, x.reasons = trace.Log{}, nil, nil
		x.digest, x.digested = 0, 0
	case frame.Events:
		if known := x.log.Len() - int(f.First); x.again && known > 0 { // as a real tab drops it
			known = min(known, len(f.Events))
			f.First, f.Events = f.First+uint32(known), f.Events[known:]
		}
		if known := len(x.log.Texts()) - int(f.FirstText); x.again && known > 0 {
			known = min(known, len(f.Texts))
			f.FirstText, f.Texts = f.FirstText+uint32(known), f.Texts[known:]
		}
		if len(f.Events) == 0 && len(f.Texts) == 0 {
			return
		}
		if len(f.Texts) == 0 {
			f.FirstText = uint32(len(x.log.Texts()))
		}
		if int(f.First) != x.log.Len() || int(f.FirstText) != len(x.log.Texts()) {
			x.l.t.Fatalf("%s has %d events and %d texts, and gets them from %d and %d", x.name, x.log.Len(), len(x.log.Texts()), f.First, f.FirstText)
		}
		for _, s := range f.Texts {
			x.log.AddText(s)
		}
		x.log.Append(f.Events...)
	case frame.Did:
		x.dids = append(x.dids, f.Line)
		x.reasons = append(x.reasons, f.Why)
	case frame.Head:
		for ; x.digested < x.log.Len(); x.digested++ {
			x.digest = x.digest.Add(x.log.At(x.digested))
		}
		if int(f.EventCount) != x.log.Len() || f.Digest != uint64(x.digest) {
			x.l.t.Fatalf("%s has %d events with digest %v, the head says %d and %x", x.name, x.log.Len(), x.digest, f.EventCount, f.Digest)
		}
		x.head = f
	case frame.Questions:
		x.asked = f
	case frame.Refused:
		x.refused = append(x.refused, phrase.English(f.Why))
	case frame.Acted:
		x.acted = append(x.acted, f.Line)
	case frame.Wanted:
		x.wanted = append(x.wanted, f)
	case frame.OwnerKey:
	default:
		x.l.t.Fatalf("the room said %T", f)
	}
}

// work does what the room asks for.
func (x *tab) work(w *frame.Work) {
	e := x.engines[w.Node]
	if e != nil && e.boot == w.Boot && e.seq == w.Seq && !w.NoReply {
		x.sends(e.last...)
		return
	}
	if e != nil && e.boot == w.Boot && w.Seq <= e.seq && x.again {
		return
	}
	if w.Input.Kind == consensus.InputStart {
		e = &engine{boot: w.Boot, engine: x.newEngine(w)}
		x.engines[w.Node] = e
	}
	if e == nil || e.boot != w.Boot || e.seq+1 != w.Seq {
		x.l.t.Fatalf("%s has %+v and gets work %+v", x.name, e, w.Place)
	}
	if w.Input.Kind == consensus.InputConfigure {
		x.options = append(x.options, slices.Clone(w.Input.Settings.Options))
	}
	var fx consensus.Effects
	e.engine.Step(&w.Input, &fx)
	e.seq++
	if x.lie != nil {
		x.lie(&fx)
	}
	e.last = frame.EncodeDone(w.Place, &fx)
	x.longest = max(x.longest, len(e.last))
	x.works++
	if w.NoReply {
		x.quiet++
		return
	}
	x.sends(e.last...)
}

// newEngine makes the engine for a start.
func (x *tab) newEngine(w *frame.Work) consensus.Engine {
	c, err := catalog.Config(scenario.Setup{Engine: x.algorithm, Machine: w.Config.Machine, Nodes: w.Config.Nodes.Len()})
	if err != nil {
		x.l.t.Fatal(err)
	}
	return c.Algorithm.New(consensus.Config{
		ID: w.Node, Nodes: w.Config.Nodes, Wiped: w.Config.Wiped, Seed: w.Config.Seed,
		Settings: w.Config.Settings, InitialOptions: w.Config.InitialOptions,
		Machine: c.Machine.New(), Info: c.Machine.Info,
	})
}

// pump delivers all frames of this moment, in random order. The room's record is stored before any frame that depends
// on it is delivered.
func (l *lab) pump() {
	for {
		l.save()
		for _, o := range l.room.TakeOuts() {
			l.carry(o)
		}
		var ready []*tab
		for _, x := range l.tabs {
			for x.open && !x.mute && len(x.missed) > 0 { // it is awake again
				b := x.missed[0]
				x.missed = x.missed[1:]
				x.receive(b)
			}
			if b := l.room.Attachment(x.peer); b != nil {
				x.kept = b
			}
			if x.open && (x.drained || len(x.send) > 0 && x.send[0].at <= l.now) {
				ready = append(ready, x)
			}
		}
		if len(ready) == 0 {
			return
		}
		x := ready[l.draw.Below(int64(len(ready)))]
		if x.drained {
			x.drained = false
			l.room.Drained(l.now, x.peer)
			continue
		}
		b := x.send[0].frame
		x.send = x.send[1:]
		l.room.Receive(l.now, x.peer, bytes.Clone(b))
	}
}

func (l *lab) carry(o Out) {
	for _, x := range l.tabs {
		if x.peer != o.Peer || !x.open {
			continue
		}
		if o.Frame != nil {
			x.receive(o.Frame)
		}
		x.drained = x.drained || o.ReportDrained
		if o.QueryPing && l.hibernates && x.pinged != 0 {
			l.room.Pinged(l.now, x.peer, x.pinged)
		}
		if o.Close != 0 {
			x.open, x.code, x.why, x.send = false, o.Close, phrase.English(o.CloseReason), nil
		}
	}
}

// until lets a duration pass, and wakes the room whenever it has asked for that.
func (l *lab) until(real RealTime) {
	l.pump()
	end := l.now + real
	for spins := 0; l.now < end; spins++ {
		next := end
		if at, ok := l.room.NextTickTime(); ok {
			next = min(next, max(at, l.now))
		}
		for _, x := range l.tabs {
			if x.open && len(x.send) > 0 {
				next = min(next, max(x.send[0].at, l.now))
			}
			if x.sendsPings() {
				next = min(next, max(x.nextPing, l.now))
			}
		}
		if next > l.now {
			spins = 0
		} else if spins > 20_000 {
			l.t.Fatalf("the room spins at %d after %+v", l.now, l.room.head.Head)
		}
		l.now = next
		for _, x := range l.tabs {
			x.ping()
		}
		if at, ok := l.room.NextTickTime(); ok && at <= l.now || !l.hibernates {
			l.room.Tick(l.now)
			l.ticks++
		}
		l.pump()
	}
}

func (x *tab) sendsPings() bool { return x.open && x.nextPing != 0 && !x.noPings }

// ping sends a ping if it is time for that.
func (x *tab) ping() {
	if !x.sendsPings() || x.l.now < x.nextPing {
		return
	}
	x.nextPing, x.pinged = x.l.now+RealTime(x.joined.PingMillis)*Millisecond, x.l.now
	if !x.l.hibernates {
		x.l.room.Pinged(x.l.now, x.peer, x.l.now)
	}
}

// kill simulates SIGKILL of the relay, and restores the room from the store. All connections break without notice.
func (l *lab) kill() {
	l.restart(l.store)
}

// stop shuts the relay down gracefully and starts it again.
func (l *lab) stop() {
	l.saveFinal()
	l.restart(l.store)
}

// saveFinal stores the record that a relay takes before it drops a room.
func (l *lab) saveFinal() {
	l.store, l.stored, l.storedAt = l.room.Stop(l.now), durableOf(l.room), l.now
}

func (l *lab) restart(b []byte) {
	l.t.Helper()
	s := l.room.Stats()
	l.seen.TabSteps, l.seen.SentAhead = l.seen.TabSteps+s.TabSteps, l.seen.SentAhead+s.SentAhead
	for _, x := range l.tabs {
		x.open, x.send = false, nil
	}
	l.now += Second
	r, err := Restore(l.c, roomID, b, l.now)
	if err != nil {
		l.t.Fatalf("the room cannot be restored: %v", err)
	}
	l.room = r
	if got := durableOf(r); got != l.stored {
		l.t.Fatalf("the room was stored as\n%+v, and is restored as\n%+v", l.stored, got)
	}
	for _, x := range l.tabs {
		if x.run == r.number && x.log.Len() > r.Stats().Events {
			l.t.Fatalf("%s was shown %d events, the room has %d", x.name, x.log.Len(), r.Stats().Events)
		}
	}
}

// alone runs a recording locally up to a time, and returns its World.
func (l *lab) alone(script string, until consensus.Time) *sim.World {
	l.t.Helper()
	s, err := scenario.ParseFor(script, catalog.Known())
	if err != nil {
		l.t.Fatal(err)
	}
	c, err := catalog.Config(s.Setup)
	if err != nil {
		l.t.Fatal(err)
	}
	w, err := sim.New(c)
	if err == nil {
		err = w.Schedule(s.Actions)
	}
	if err != nil {
		l.t.Fatal(err)
	}
	w.RunUntil(until, 0)
	return w
}

// solo runs the room's recording locally, and returns its World.
func (l *lab) solo() *sim.World {
	l.t.Helper()
	return l.alone(l.room.recording(), l.room.world.Now())
}

// same checks that the room's run equals the local run of its recording. The room must not wait for anybody.
func (l *lab) same() {
	l.t.Helper()
	s := l.room.Stats()
	w := l.solo()
	if w.Digest() != s.Digest || w.EventCount() != s.Events {
		l.t.Fatalf("the room has %d events and digest %v, its recording alone gives %d and %v:\n%s",
			s.Events, s.Digest, w.EventCount(), w.Digest(), l.room.recording())
	}
	for _, x := range l.tabs {
		if x.open && x.head.EventCount != 0 && x.head.EventCount == uint32(s.Events) && x.head.Digest != uint64(s.Digest) {
			l.t.Fatalf("%s was shown another run", x.name)
		}
	}
}

// answeredOnce checks that each request of a tab has got exactly one answer.
func (x *tab) answeredOnce() {
	x.l.t.Helper()
	for request := uint32(1); request <= x.request; request++ {
		if n := x.answers[request]; n != 1 {
			x.l.t.Errorf("request %d of %s has got %d answers", request, x.name, n)
		}
	}
}

// rest pauses the room and lets it come to rest.
func (l *lab) rest(owner *tab) {
	owner.conduct(frame.Pause, 0, 0)
	l.until(Second)
}

// class makes a room of five tabs that hold a seat each; the first is the owner's.
func class(t *testing.T, script string, seed uint64) (*lab, []*tab) {
	t.Helper()
	l := newLab(t, script, seed)
	var tabs []*tab
	for i, name := range []string{"Ada", "Ben", "Cleo", "Dan", "Eve"} {
		x := l.newTab(name, "")
		if i == 0 {
			x.token = l.owner
		}
		x.connect()
		l.pump()
		x.conduct(frame.Claim, consensus.NodeID(i+1), 0)
		tabs = append(tabs, x)
	}
	l.pump()
	return l, tabs
}

// census is what tests count in a room.
type census struct {
	Stats
	State       frame.RoomState
	Members     int // who are connected
	Seats, Here int // that are held, and whose tab is connected
}

func (l *lab) census() census {
	c := census{Stats: l.room.Stats(), State: l.room.state}
	for _, m := range l.room.members {
		seats := l.room.nodesOf(m).Len()
		if c.Seats += seats; m.conn != nil {
			c.Members, c.Here = c.Members+1, c.Here+seats
		}
	}
	return c
}

// node returns the first node of a tab, None if it has none.
func (x *tab) node() consensus.NodeID {
	return consensus.NodeID(1 + slices.IndexFunc(x.room.Seats, func(s frame.Seat) bool { return s.Member == x.joined.Member }))
}
