package shape

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/sorting"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Ongoing is the end of a span that has not ended.
const Ongoing consensus.Time = math.MaxInt64

// Tenures records who held what, and when: the leases of clients if the run has an outside service, and otherwise
// the promises that proposers compete for. The zero value is ready for Seek.
type Tenures struct {
	Lanes   []Lane
	Spans   []*Span            // the ongoing and the recent ones, by From
	Arrows  []*Arrow           // the recent ones, by Sent
	Pace    consensus.Duration // the time that deserves the width of one label
	Cluster string             // the caption of the nodes that have no lane

	position
	hasService bool
	resource   string
	lastWriter map[string]consensus.NodeID // by resource
	proposers  []consensus.NodeID
	active     consensus.NodeSet // the nodes that lead or propose
	terms      [consensus.NodesMax + 1]consensus.Term
	promised   consensus.Term
	decisions  int
	decidedAt  consensus.Time
}

// A Lane is a row of Tenures. Its ID is None if it stands for all acceptors.
type Lane struct {
	ID           consensus.NodeID
	Name, Detail string
	Hue          int
}

// SpanKind says what a span stands for.
type SpanKind uint8

// The kinds of spans.
const (
	Holding  SpanKind = iota // a lease or a promise
	Idle                     // a pause, a crash or a backoff
	Asking                   // a request for a lease; it has no title once a new lease has answered it
	Record                   // a write that reached the service, until the next one
	Expiry                   // the instant at which a lease ends
	Doubt                    // the instant at which a rival leader considers it ended
	Conflict                 // the holders in Lane and Peer have the same lease
)

// A Span is a period in a lane.
type Span struct {
	Kind               SpanKind
	Lane, Peer         consensus.NodeID // the Peer of a lease is the node that granted it
	From, To           consensus.Time
	Title, Detail      string
	Hue                int
	IsWrong, IsRefused bool
	IsPromise          bool // a higher ballot can still replace it
	right              consensus.ServiceWrite
}

// An Arrow is a request from one lane to another. A broadcast is one arrow, which lands when it has reached a quorum,
// or with the message that gets it rejected.
type Arrow struct {
	From, To           consensus.NodeID
	Sent, Due          consensus.Time
	Label              string
	Hue, ValueHue      int // ValueHue is 0 if it carries no value
	IsWrong, IsRefused bool
	IsLost             bool
	IsWaiting          bool   // for manual delivery or a paused node, so Due only gives it a direction
	first, last        uint32 // send numbers
	rejectedWith       uint32 // the send number of the message whose refusal has left no quorum
	refusers, missed   consensus.NodeSet
}

// position records how much of a trace has been read.
type position struct {
	run         *view.Run
	shape       Shape // changes when the run is opened again
	lang        *texts.Language
	forks, next int
}

// startOf returns the position before a run's first event.
func startOf(run *view.Run) position { return position{run, Of(run), run.Lang, run.Forks(), 0} }

// leadsTo reports whether reading on from p arrives at m.
func (p position) leadsTo(m Moment) bool {
	same := startOf(m.Run)
	same.next = min(p.next, m.Cursor.Events)
	return p == same
}

// Seek brings the tenures to a moment. Moving forward reads only the new events.
func (t *Tenures) Seek(m Moment) {
	const recentMax = 48
	run, quorums := m.Run, m.Run.Quorums(m.State)
	hasService, isFenced := run.HasService(m.State)
	if !t.leadsTo(m) || hasService != t.hasService {
		*t = Tenures{position: startOf(run), hasService: hasService, lastWriter: map[string]consensus.NodeID{}}
	}

	for ; t.next < m.Cursor.Events; t.next++ {
		e := run.Event(t.next)
		if hasService {
			t.readLeases(e)
		} else {
			t.readPromises(m, e, quorums)
		}

		switch e.Kind {
		case trace.Role:
			t.active.Remove(e.Node)
			if run.Role(e.Role()).IsLeader || !hasService && run.Role(e.Role()).CollectsVotes {
				t.active.Add(e.Node)
			}
		case trace.Crash:
			t.active.Remove(e.Node)
			t.begin(Span{Kind: Idle, Lane: e.Node, From: e.T, Title: t.lang.Get("scene.down")})
		case trace.Pause:
			t.begin(Span{Kind: Idle, Lane: e.Node, From: e.T, Title: t.lang.Get("scene.paused")})
		case trace.Wake, trace.Boot:
			t.end(Idle, e.Node, "", e.T)
		}

		// A span that has ended is dropped first, because an ongoing one is still part of the present, however old it is.
		if len(t.Spans) > recentMax {
			oldest := max(0, slices.IndexFunc(t.Spans, func(s *Span) bool { return s.To != Ongoing }))
			t.Spans = slices.Delete(t.Spans, oldest, oldest+1)
		}
		t.Arrows = t.Arrows[max(0, len(t.Arrows)-recentMax):]
	}

	latency := max(consensus.Millisecond, consensus.Duration(run.Parameter(m.State, scenario.Latency, consensus.None, consensus.None)))
	for _, a := range t.Arrows {
		a.Due = a.landing(m, quorums)
		a.IsWaiting = a.Due == Ongoing
		if a.IsWaiting {
			a.Due = m.Cursor.T + latency
		}
	}

	t.Lanes = t.Lanes[:0]
	if hasService {
		for i := range m.State.Clients {
			id := consensus.Client(i + 1)
			t.Lanes = append(t.Lanes, Lane{id, run.Name(id), t.lang.Get("spans.holder"), t.hue(id)})
		}
		service := Lane{ID: consensus.Service, Name: cmp.Or(t.resource, "…"), Detail: run.ServiceName()}
		if isFenced {
			service.Detail = t.lang.Get("spans.fenced")
		}
		t.Lanes = append(t.Lanes, service)
		t.Pace = 60 * latency
		t.Cluster = t.lang.Get("spans.cluster")
		return
	}

	for _, id := range t.proposers {
		t.Lanes = append(t.Lanes, Lane{ID: id, Name: run.Name(id), Hue: t.hue(id)})
	}
	acceptors := Lane{Name: t.lang.Get("spans.voters")}
	if t.shape.Traits().HasPromises {
		acceptors.Name = t.lang.Get("spans.acceptors")
	}
	t.Lanes = slices.Insert(t.Lanes, (len(t.Lanes)+1)/2, acceptors)
	t.Pace = latency * 5 / 4
	t.Cluster = t.lang.Get("spans.others")
}

// landing returns when an arrow lands, as far as that is known at m, or Ongoing if nobody can tell yet.
func (a *Arrow) landing(m Moment, quorums spec.Quorums) consensus.Time {
	if a.rejectedWith != 0 {
		return arrivalOf(m, a.rejectedWith).at
	}

	var arrivals []arrival
	for id := a.first; id <= a.last; id++ {
		if next := arrivalOf(m, id); !next.isLost {
			arrivals = append(arrivals, next)
		}
	}
	if len(arrivals) == 0 {
		return arrivalOf(m, a.first).at
	}
	sorting.Func(arrivals, func(a, b arrival) int { return cmp.Compare(a.at, b.at) })

	// A prepare points at the promise that it wins, which begins once the other nodes are no quorum; see readTerm.
	all := consensus.FirstNodes(len(m.State.Nodes))
	last := len(arrivals) - 1
	var reached consensus.NodeSet
	for _, next := range arrivals[:last] {
		reached = reached.Union(consensus.SetOf(a.From, next.node))
		isEnough := quorums.CanDecide(reached.Minus(a.refusers))
		if a.ValueHue == 0 {
			isEnough = !quorums.CanDecide(all.Minus(reached))
		}
		if isEnough {
			return next.at
		}
	}
	return arrivals[last].at
}

// An arrival says when a message reaches its receiver, or would have if it is lost.
type arrival struct {
	node   consensus.NodeID
	at     consensus.Time // Ongoing while it waits
	isLost bool
}

// arrivalOf returns what is known at m about a message that has been sent by then.
func arrivalOf(m Moment, message uint32) arrival {
	if f := m.State.Flight(message); f != nil {
		if f.Held || f.Due < m.Cursor.T {
			return arrival{node: f.To, at: Ongoing}
		}
		return arrival{node: f.To, at: f.Due}
	}

	sent, ended := m.Run.MessageEvents(message)
	if sent < 0 || ended < 0 { // only in a malformed trace
		return arrival{at: m.Cursor.T, isLost: true}
	}
	end := m.Run.Event(ended)
	if end.Kind == trace.Loss {
		return arrival{at: max(end.T, m.Run.Event(sent).Arrival()), isLost: true}
	}
	return arrival{node: end.Node, at: end.T}
}

// hue returns the color of a client or a proposer. Proposers skip blue, which often names a value.
func (t *Tenures) hue(id consensus.NodeID) int {
	if id.IsClient() {
		return int(id-consensus.ClientFirst)%view.HueCount + 1
	}
	return max(0, slices.Index(t.proposers, id))%(view.HueCount-1) + 2
}

// ongoing returns the span of a kind that has not ended in a lane, or nil. Only leases and conflicts have a resource.
func (t *Tenures) ongoing(kind SpanKind, lane consensus.NodeID, resource string) *Span {
	for _, s := range t.Spans {
		if s.To == Ongoing && s.Kind == kind && s.Lane == lane && s.right.Resource == resource {
			return s
		}
	}
	return nil
}

// end ends an ongoing span, if there is one. A lease takes its conflicts with it.
func (t *Tenures) end(kind SpanKind, lane consensus.NodeID, resource string, at consensus.Time) {
	for _, s := range t.Spans {
		isTarget := s.Kind == kind && s.Lane == lane
		isItsConflict := s.Kind == Conflict && (s.Lane == lane || s.Peer == lane)
		if (isTarget || isItsConflict) && s.To == Ongoing && s.right.Resource == resource {
			s.To = at
		}
	}
}

// begin starts a span, and ends the one that it replaces.
func (t *Tenures) begin(s Span) {
	t.end(s.Kind, s.Lane, s.right.Resource, s.From)
	s.To = cmp.Or(s.To, Ongoing)
	t.Spans = append(t.Spans, &s)
}

// arrow returns the arrow of a message, or a throwaway one.
func (t *Tenures) arrow(message uint32) *Arrow {
	for _, a := range t.Arrows {
		if a.first <= message && message <= a.last {
			return a
		}
	}
	return new(Arrow)
}

// readLeases follows the rights that the state machine grants, and the writes that use them; see consensus.ServiceInfo.
func (t *Tenures) readLeases(e *trace.Event) {
	run := t.run
	switch {
	case e.Kind == trace.Invoke && e.Node == consensus.Clock:
		subject, _, _ := strings.Cut(strings.TrimPrefix(run.Text(e.TextID()), "expire "), "@")
		for _, s := range t.Spans {
			switch {
			case s.Kind != Holding || s.To != Ongoing || subject != s.right.Resource && subject != s.right.Holder:
			case s.Peer != e.Peer && t.active.Has(s.Peer): // the grantor still leads, and has its own deadline
				t.begin(Span{Kind: Doubt, Lane: s.Lane, From: e.T, To: e.T, Title: t.lang.Get("spans.doubt", "node", run.Name(e.Peer))})
			default:
				t.end(Holding, s.Lane, s.right.Resource, e.T)
				t.begin(Span{Kind: Expiry, Lane: s.Lane, From: e.T, To: e.T, Title: t.lang.Get("spans.expired")})
			}
		}
	case e.Kind == trace.Invoke && strings.HasPrefix(run.Text(e.TextID()), run.Machine.Service.GrantCommand+" "):
		prefix, _ := run.Machine.ServiceWriteParts(run.Text(e.TextID()), "")
		resource := consensus.ParseServiceWrite(prefix).Resource
		title := t.lang.Get("spans.asks")
		if t.ongoing(Holding, e.Node, resource) != nil {
			title = t.lang.Get("spans.renewing")
		}
		t.resource = resource
		t.begin(Span{Kind: Asking, Lane: e.Node, From: e.T, Title: title, Hue: t.hue(e.Node)})
	case e.Kind == trace.GiveUp:
		t.end(Asking, e.Node, "", e.T)
	case e.Kind == trace.Response:
		t.readGrant(e)
	case e.Kind == trace.Send && e.Peer == consensus.Service:
		t.end(Record, e.Peer, "", e.T)
		t.Arrows = append(t.Arrows, &Arrow{From: e.Node, To: e.Peer, Sent: e.T, Hue: t.hue(e.Node), first: e.ID, last: e.ID})
	case e.Kind == trace.Loss:
		t.arrow(e.ID).IsLost = true
	case e.Kind == trace.Served:
		s := Span{
			Kind: Record, Lane: e.Node, From: e.T, Hue: t.hue(e.Peer),
			Title: t.lang.Get("spans.write", "name", run.Name(e.Peer)), Detail: wording.TokenText(run, e.Token()),
			IsWrong: e.Outcome() == trace.ServedStale, IsRefused: e.Outcome() == trace.ServedRefused,
		}

		resource := consensus.ParseServiceWrite(run.Text(e.TextID())).Resource
		if last := cmp.Or(t.lastWriter[resource], e.Peer); s.IsWrong && last != e.Peer {
			s.Detail = t.lang.Get("spans.overwrites", "name", run.Name(last))
		}
		if s.IsRefused {
			s.Detail = t.lang.Get("spans.rejected", "request", s.Detail)
		} else {
			t.lastWriter[resource] = e.Peer
		}

		a := t.arrow(run.Event(max(0, t.next-1)).ID) // the write's Deliver event
		a.IsWrong, a.IsRefused = s.IsWrong, s.IsRefused
		t.begin(s)
	}
}

// readGrant reads a response that may grant, renew, refuse or release a lease.
func (t *Tenures) readGrant(e *trace.Event) {
	run := t.run
	prefix, token := run.Machine.ServiceWriteParts(run.Command(e.Node, e.Seq()), run.Text(e.TextID()))
	right := consensus.ParseServiceWrite(prefix + " " + token)
	request := cmp.Or(t.ongoing(Asking, e.Node, ""), new(Span))
	request.To = e.T

	switch held := t.ongoing(Holding, e.Node, right.Resource); {
	case token == "":
		request.Title = t.lang.Get("spans.rejected", "request", request.Title)
		t.end(Holding, e.Node, right.Resource, e.T)
	case held != nil && held.right == right:
		held.Peer = e.Peer
		request.Title = t.lang.Get("spans.renewed", "node", run.Name(e.Peer))
	default:
		request.Title = ""
		t.begin(Span{
			Lane: e.Node, Peer: e.Peer, From: e.T, Hue: t.hue(e.Node), right: right,
			Title:  t.lang.Get("spans.holds"),
			Detail: t.lang.Get("spans.granted", "token", wording.TokenText(run, right.Token), "node", run.Name(e.Peer)),
		})
		for _, s := range t.Spans {
			if s.Kind == Holding && s.To == Ongoing && s.right.Resource == right.Resource && s.right.Holder != right.Holder {
				t.begin(Span{Kind: Conflict, Lane: s.Lane, Peer: e.Node, From: e.T, Title: t.lang.Get("spans.conflict"), right: right})
			}
		}
	}
}

// readPromises follows the proposers' broadcasts, and the ballot below which no quorum will accept anything.
func (t *Tenures) readPromises(m Moment, e *trace.Event, quorums spec.Quorums) {
	run, all := t.run, consensus.FirstNodes(len(m.State.Nodes))
	t.readDecisions(m, e)
	switch {
	case !e.Node.IsNode():
	case e.Kind == trace.Term:
		t.readTerm(m, e, quorums)
	case e.Kind == trace.Role:
		t.readBackoff(e)
	case e.Kind == trace.Loss:
		a := t.arrow(e.ID)
		a.missed.Add(e.Node)
		a.IsLost = !quorums.CanDecide(all.Minus(a.missed))
	case e.Kind != trace.Send || e.IsClientMessage() || run.IsHeartbeat(e.ID):
	case e.Flags&consensus.FlagNo != 0:
		request := run.Index.CauseOf(e.ID)
		a := t.arrow(request)
		a.refusers.Add(e.Node)
		if !a.IsRefused && !quorums.CanDecide(all.Minus(a.refusers)) {
			a.IsRefused = true
			a.rejectedWith = request
			a.Label = t.lang.Get("spans.rejected", "request", a.Label)
		}
	default:
		t.readBroadcast(e)
	}
}

// readDecisions begins a span for each client's value that has been chosen since the previous event.
func (t *Tenures) readDecisions(m Moment, e *trace.Event) {
	run := t.run
	for ; t.decisions < len(run.Index.Decisions) && int(run.Index.Decisions[t.decisions].Event) <= t.next; t.decisions++ {
		if n := m.State.Node(e.Node); n != nil {
			if c := n.At(run.Index.Decisions[t.decisions].LogIndex); c.Client.IsClient() {
				t.decidedAt = e.T
				t.begin(Span{From: e.T, Title: wording.EntryLabel(run, c), Detail: t.lang.Get("scene.chosen"), Hue: run.EntryHue(c)})
			}
		}
	}
}

// readTerm begins a promise once the nodes with lower terms are no longer a quorum.
func (t *Tenures) readTerm(m Moment, e *trace.Event, quorums spec.Quorums) {
	run := t.run
	t.terms[e.Node] = e.Term
	if e.Term == t.promised || e.Term == 0 {
		return
	}

	below := m.State.NodesWhere(func(n *trace.Node) bool { return t.terms[n.ID] < e.Term })
	at := m.State.NodesWhere(func(n *trace.Node) bool { return t.terms[n.ID] == e.Term })
	isSuperseded := e.Term < t.promised && !quorums.CanDecide(at)
	if isSuperseded || quorums.CanDecide(below) {
		return
	}

	s := Span{From: e.T, Title: run.TermWord(), Detail: run.TermText(e.Term), IsPromise: true}
	if t.shape.Traits().HasPromises {
		s.Title = t.lang.Get("spans.promised")
	}
	for _, a := range t.Arrows {
		if sent, _ := run.MessageEvents(a.first); sent >= 0 && run.Event(sent).Term == e.Term {
			s.Hue = a.Hue
		}
	}

	t.promised = e.Term
	t.begin(s)
}

// readBackoff ends a node's wait when its role changes, and begins one if it has stepped down without a decision.
func (t *Tenures) readBackoff(e *trace.Event) {
	if s := t.ongoing(Idle, e.Node, ""); s != nil && e.T-s.From <= 2*consensus.Millisecond { // an immediate retry is no wait
		s.Title = ""
	}
	t.end(Idle, e.Node, "", e.T)
	role := t.run.Role(e.Role())
	stepsDown := t.active.Has(e.Node) && !role.IsLeader && !role.CollectsVotes
	if stepsDown && e.T != t.decidedAt {
		t.begin(Span{Kind: Idle, Lane: e.Node, From: e.T, Title: wording.RoleName(t.run, e.Role())})
	}
}

// readBroadcast begins an arrow for a proposer's request, or adds the request to the arrow of its broadcast.
func (t *Tenures) readBroadcast(e *trace.Event) {
	run := t.run
	info := run.MessageInfo(e.MessageKind())
	isRequest := info != nil && info.ReplyKind != 0
	isFromProposer := e.Term != 0 && t.active.Has(e.Node)
	if !isRequest || !isFromProposer {
		return
	}
	if info.Payload == 0 && run.IsRoutine(e.ID) {
		return
	}

	if a := t.arrow(e.ID - 1); a.From == e.Node && a.Sent == e.T {
		a.last = e.ID
		return
	}

	if !slices.Contains(t.proposers, e.Node) {
		t.proposers = append(t.proposers, e.Node)
	}

	label := wording.SentLabel(run, e.ID)
	verb, _, _ := strings.Cut(label.Brief, " ")
	a := &Arrow{From: e.Node, Sent: e.T, Label: verb + " " + run.TermText(e.Term), Hue: t.hue(e.Node), first: e.ID, last: e.ID}
	if label.Value.HasEntry {
		a.Label += " " + wording.EntryLabel(run, label.Value)
		a.ValueHue = run.EntryHue(label.Value)
	}
	t.Arrows = append(t.Arrows, a)
}
