package room

import (
	"slices"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/sim"
	"parley/consensus/trace"
	"parley/server/limit"
)

// Out is one thing for the relay to do.
type Out struct {
	Peer  Peer
	Frame []byte // to be sent as one binary message; nil: nothing. Read-only
	// ReportDrained asks for a call of Drained when the frame has been written.
	ReportDrained bool
	// QueryPing says that the peer has been silent for long. A relay that does not report each ping has to call Pinged
	// within a second, with the time of the last ping.
	QueryPing bool
	// Close is the close code of the connection, 0 to leave it open. The connection is closed after its earlier frames
	// were written, and Disconnect need not be called for it.
	Close int
	Why   string // the reason for Close, as a sentence
}

// Stats are numbers about a room, for metrics and limits.
type Stats struct {
	Events  int
	Actions int // actions that were done
	Digest  trace.Digest
	// Since the room was made or restored:
	Work      int    // steps that tabs have done
	SentAhead int    // steps that were sent to tabs before their time
	Memory    int    // estimated bytes that the room takes
	Keep      Moment // how long the room is kept while it is empty
}

// Room is one live room. It is not safe for concurrent use.
type Room struct {
	config Config
	id     string

	*run                       // what runs now
	earlier       []earlierRun // the runs before it, the oldest first
	pastEffort    int          // the effort for received frames, for the backlog, and of earlier runs
	sentBytes     int          // the size of all frames that were sent, see frameCost
	stats         Stats
	pace          uint64            // virtual nanoseconds per second
	hurry         bool              // the room skips times in which nothing happens
	targetUpdated Moment            // when updateTarget was called last
	waitCredit    limit.Bucket      // milliseconds for which the World has waited for tabs, see tabDeadline
	effects       consensus.Effects // a buffer for the steps of the relay's engines
	lookahead     []sim.Work        // a buffer for sendAhead

	// The people.
	members    []*member // in the order of their numbers
	nextMember uint32    // the number of the next member
	key        secret    // a tab that says Hello with it becomes an owner
	rights     frame.Rights
	asking     frame.Asking
	bans       []ban
	spare      []*member // members who get the additional nodes if a later run has more
	conns      []*conn
	peers      map[Peer]*conn

	// What the members from each address have done.
	requestRates, changeRates, joinRates, partRates limit.Table
	misses                                          limit.Shares // how often the World has waited for them in vain

	unattended      bool   // no member is connected
	attendedSince   Moment // when a member came into the empty room
	unattendedSince Moment // when the last one left, or the room was restored
	emptySince      Moment // since when nobody is connected
	now             Moment // the time of the present call
	ended           bool   // an owner has ended the room

	// What has to be sent.
	outs             []Out
	stateChanged     bool // frame.Room has changed
	latenciesChanged bool
	urgent           bool // send at once, not with the next tick
	lastFlush        Moment
	broadcastRate    limit.Bucket // limits how often frame.Room is sent, see roomStateDue
	lastBroadcast    Moment       // when frame.Room was sent last

	dirty bool // the room has to be stored
}

// New makes a room in its lobby. A tab that says Hello with the key becomes an owner. The error says what is wrong
// with the script.
func New(c Config, id, script, key string, now Moment) (*Room, error) {
	r := newEmptyRoom(c, id, now)
	var err error
	if r.run, err = r.newRun(1, script); err != nil {
		return nil, err
	}
	if err := r.world.Schedule(r.script.Actions); err != nil {
		return nil, err
	}
	r.drainEvents()
	r.key, r.dirty = secretOf(key), true
	return r, nil
}

// newEmptyRoom makes a room without members and without a run.
func newEmptyRoom(c Config, id string, now Moment) *Room {
	if c.Limits == (Limits{}) {
		c.Limits = DefaultLimits()
	}
	return &Room{
		config: c, id: id, pace: PaceDefault, hurry: true, rights: frame.MayAsk, nextMember: 1, peers: map[Peer]*conn{},
		unattended: true, now: now, unattendedSince: now, emptySince: now, targetUpdated: now,
	}
}

// Connect is called for a new connection. It panics if the peer is connected already.
func (r *Room) Connect(now Moment, p Peer, from Visitor) {
	if r.peers[p] != nil {
		panic("room: a peer was named twice")
	}
	r.now = now
	c := &conn{peer: p, from: from, lastHeard: now, deadline: now + r.config.Limits.Hello}
	r.peers[p] = c
	r.conns = append(r.conns, c)
	fromVisitor := 0
	for _, o := range r.conns {
		if o.from == from && from != 0 {
			fromVisitor++
		}
	}
	switch {
	case fromVisitor > r.config.Limits.PerVisitor:
		r.closeConn(c, closeFull, "there are too many connections from your network to this room: close some tabs, or try again later")
	case len(r.conns) > r.config.Limits.connections():
		// A tab says Hello at once. So the oldest connection that has not done so is the least likely to be a member's.
		oldest := r.conns[slices.IndexFunc(r.conns, func(o *conn) bool { return o.member == nil })]
		r.closeConn(oldest, closeFull, "there are too many connections to this room: try again later")
	}
	r.update(now)
}

// Drained is called when a frame with Out.ReportDrained was written.
func (r *Room) Drained(now Moment, p Peer) {
	r.now = now
	if c := r.peers[p]; c != nil && c.awaitsDrain {
		c.awaitsDrain = false
		r.sendTrace(c)
	}
	r.update(now)
}

// VisitorOf returns where a connection comes from, 0 if the room does not have it.
func (r *Room) VisitorOf(p Peer) Visitor {
	if c := r.peers[p]; c != nil {
		return c.from
	}
	return 0
}

// Disconnect is called when a connection has ended. Orderly says that the tab closed it, with 1000 or
// 1001, and that it did not break. An unknown peer is ignored.
func (r *Room) Disconnect(now Moment, p Peer, orderly bool) {
	r.now = now
	if c := r.peers[p]; c != nil {
		r.removeConn(now, c, orderly)
	}
	r.update(now)
}

// Tick lets time pass.
func (r *Room) Tick(now Moment) { r.update(now) }

// update ends each call of the relay: it handles deadlines, runs the World, and sends the news to the members.
func (r *Room) update(now Moment) {
	r.now = now
	if r.ended {
		r.closeAll()
		return
	}
	r.passDeadlines(now)
	r.runWorld(now)
	r.flush(now)
	r.broadcastQuestions(now)
}

// Outs returns what the relay has to do, and empties that list.
func (r *Room) Outs() []Out {
	o := r.outs
	r.outs = nil
	return o
}

// Stats returns numbers about the room.
func (r *Room) Stats() Stats {
	s := r.stats
	answers, _ := r.answerBytes()
	s.Memory, s.Keep = r.memory()+answers, r.keepTime()
	s.Events, s.Actions, s.Digest = r.world.Events(), r.world.Done(), r.world.Digest()
	return s
}

// Over reports whether the room has ended or expired, and is to be dropped and removed
// from the store.
func (r *Room) Over(now Moment) bool {
	return r.ended || len(r.conns) == 0 && now >= r.emptySince+r.keepTime()
}

// EndRun ends the run, since the relay has no memory for more of it. Members can still look at it.
func (r *Room) EndRun(now Moment) {
	r.endedEarly = true
	r.update(now)
}

// memory estimates how many bytes the room takes: the trace, and what the World holds.
func (r *Room) memory() int {
	size := roomSize + r.log.Len()*trace.EventSize + r.world.Held() + 2*r.scriptSize + len(r.setup)
	if r.hasOwnEngines() {
		size += r.ownMemory()
	}
	for i := range r.seats {
		size += r.seats[i].inputBytes
	}
	for i := range r.earlier {
		size += len(r.earlier[i].Script)
	}
	return size
}

// roomSize is what an empty room takes, in bytes. Most of it is the first chunk of its trace.
const roomSize = 192 << 10

// keepTime returns how long the room is kept while it is empty. That is shorter if its run has not begun, and shorter
// still if nobody has entered it.
func (r *Room) keepTime() Moment {
	switch l := &r.config.Limits; {
	case r.begun():
		return l.Idle
	case len(r.members) == 0:
		return min(l.Idle, l.Enter)
	default:
		return min(l.Idle, Hour)
	}
}

// About is what a page needs to know about a room before it joins.
type About struct {
	Engine string // name of its algorithm
	Title  string // of its script, "" if it has none
	Nodes  int    // how many there are, 1 to NodesMax
}

// About returns what a page needs to know. It changes with each run.
func (r *Room) About() About {
	return About{Engine: r.protocol.Name, Title: r.script.Title, Nodes: len(r.seats)}
}
