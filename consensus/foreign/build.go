package foreign

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// Bounds of the values in a record.
const (
	nodesMax = scenario.NodesShown
	nameMax  = 200 // bytes
	termMax  = 1<<32 - 1
	indexMax = 1 << 60
	pauseMax = 1e6 // seconds
	textMax  = 300 // characters that are kept of a note, a command or a result
)

// builder turns records into the events of a trace.
type builder struct {
	options Options
	source  frame.Source // the fields that are set while reading; describe adds the others
	about   About

	order   order
	begun   bool           // the first record was applied
	origin  consensus.Time // the time of the earliest record
	zone    *time.Location
	now     consensus.Time // counted from origin
	nodes   []*node
	names   []string            // by node number; the last ones may have no node yet
	groups  []consensus.NodeSet // the current partition
	network network
	clients clients
	judge   judge
	part    part

	bytes, bytesShown int64 // how much was read, now and at the last flush
	has               contents
}

// contents says which kinds of information the records so far have had.
type contents struct {
	roles, terms, commits  bool
	logs, entryTerms, data bool
	sent, received         bool
	tooManyNodes           bool
}

func newBuilder(o Options, show func(frame.Frame)) *builder {
	b := &builder{options: o, source: frame.Source{Foreign: true, Real: true, Growing: o.Growing}}
	b.order = order{byName: map[string]*queue{}, sending: map[messageKey][]*heldRecord{}}
	b.network.flights = map[messageKey][]*flight{}
	b.part = part{show: show, from: max(o.From, 0), numbers: map[string]uint32{}}
	b.network.kinds = slices.Clone(traceProtocol().Messages)
	b.judge.begin()
	return b
}

// add takes the next record of the file.
func (b *builder) add(r Record) error {
	if err := checkRecord(&r); err != nil {
		return err
	}
	if r.About != nil && !b.begun {
		b.setAbout(*r.About)
	}
	if b.zone == nil && !r.Time.IsZero() {
		b.zone = r.Time.Location()
	}
	h, queue := &heldRecord{Record: r, bytes: b.bytes}, r.Node
	switch {
	case r.Request != nil || r.Answer != nil:
		queue = "" // all clients must have the same clock, or their history cannot be judged
		if !b.begun {
			b.clients.admit(r.Node)
		}
	case r.Node != "" && b.admitNode(r.Node):
		h.sent, h.received = b.envelopeOf(r.Sent, r.Node, true), b.envelopeOf(r.Received, r.Node, false)
		b.has.sent, b.has.received = b.has.sent || h.sent != nil, b.has.received || h.received != nil
	case r.Partition != nil:
		queue, h.Node = "", ""
	default:
		return nil
	}
	b.order.add(queue, h)
	b.release(false)
	return nil
}

// checkRecord returns an error for numbers and names that are out of bounds.
func checkRecord(r *Record) error {
	term, index, name := valueOf(r.Term), max(valueOf(r.Commit), r.Snapshot), len(r.Node)
	for _, e := range append(slices.Clip(r.Entries), valueOf(r.Last)) {
		term, index = max(term, e.Term), max(index, e.Index)
	}
	for _, m := range [...]Message{valueOf(r.Sent), valueOf(r.Received)} {
		term, name = max(term, m.Term), max(name, len(m.To), len(m.From), len(m.ID), len(m.Kind))
	}
	switch {
	case term > termMax || index > indexMax:
		return errors.New("it has a term or an index that is too large")
	case name > nameMax:
		return errors.New("it has a name that is too long")
	}
	return nil
}

// valueOf returns what p points to, or zero.
func valueOf[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

// setAbout takes the title, the note and the names from the first record of a trace.
func (b *builder) setAbout(a About) {
	b.about, b.source.Title, b.source.Note = a, clip(a.Title, scenario.TitleMax), clip(a.Note, textMax)
	b.about.Services = a.Services[:min(len(a.Services), nodesMax)]
	for _, name := range a.Clients {
		b.clients.admit(name)
	}
	for _, name := range a.Nodes {
		b.admitNode(name)
	}
}

// admitNode reports whether a name belongs to a node. It registers a new name, unless there are too many nodes.
func (b *builder) admitNode(name string) bool {
	switch {
	case slices.Contains(b.names, name):
	case !b.begun && b.isService(name): // It gets its number when its first record is applied.
	case name == "" || len(name) > nameMax || slices.Contains(b.clients.names, name):
		return false
	case len(b.names) == nodesMax || b.begun && len(b.names) >= scenario.MachinesMax:
		b.has.tooManyNodes = true
		return false
	default:
		b.names = append(b.names, name)
	}
	return true
}

// node returns the node with a name, and adds it if it is new. It returns nil if admitNode refuses the name.
func (b *builder) node(name string) *node {
	if !b.admitNode(name) {
		return nil
	}
	i := slices.Index(b.names, name)
	for len(b.nodes) <= i {
		b.showAdded(b.addNode())
	}
	return b.nodes[i]
}

func (b *builder) isService(name string) bool { return slices.Contains(b.about.Services, name) }

// showAdded shows a node that is not one of the first members.
func (b *builder) showAdded(n *node) {
	e := trace.Event{Kind: trace.Added, Node: n.id}
	if b.isService(n.name) {
		e.Sub = trace.AddedService
	}
	b.emit(e)
	b.show(n)
}

func (b *builder) addNode() *node {
	n := &node{id: consensus.NodeID(len(b.nodes) + 1), name: b.names[len(b.nodes)], starts: 1, up: true}
	b.nodes = append(b.nodes, n)
	return n
}

// idOf returns the number of a node, or None.
func (b *builder) idOf(name string) consensus.NodeID {
	if n := b.node(name); n != nil {
		return n.id
	}
	return consensus.None
}

// nodeSet returns the nodes with the names.
func (b *builder) nodeSet(names []string) (set consensus.NodeSet) {
	for _, name := range names {
		set.Add(b.idOf(name))
	}
	return set
}

// release applies waiting records in their order: all of them, or those that have waited long enough.
func (b *builder) release(all bool) {
	for o := &b.order; o.waiting > 0; {
		q := o.next(b.network.inFlight)
		h := q.records[0]
		isFull := o.waiting > HeldMax || b.bytes-h.bytes > heldBytesMax
		isDue := b.options.Growing && (!o.timed || o.clock-h.clock >= heldGrowing)
		if !all && !isFull && !isDue {
			return
		}
		if !b.begun {
			b.begin()
		}
		b.advance(q)
		b.apply(o.take(q))
		b.expireFlights(b.now)
	}
}

// begin numbers the nodes that are known so far, and finds the time at which the trace begins.
func (b *builder) begin() {
	b.begun = true
	b.names = slices.DeleteFunc(b.names, func(name string) bool { return slices.Contains(b.clients.names, name) })
	if len(b.about.Nodes) == 0 {
		slices.SortFunc(b.names, func(x, y string) int { return cmp.Or(cmp.Compare(len(x), len(y)), cmp.Compare(x, y)) })
	}
	for range b.names {
		b.addNode()
	}
	b.origin = b.order.clock
	for _, q := range b.order.queues {
		if i := slices.IndexFunc(q.records, func(h *heldRecord) bool { return !h.Time.IsZero() }); i >= 0 {
			b.origin = min(b.origin, q.records[i].clock)
		}
	}
	b.clients.begin(b.about.Machine)
}

// advance moves the time to that of the first record of a queue. Time never goes back.
func (b *builder) advance(q *queue) {
	h := q.records[0]
	t := q.time() - b.origin
	if !b.order.timed {
		t = b.now + stepUntimed
	} else if h.received != nil && !h.Time.IsZero() {
		if early := b.network.earlyBy(h.received.key, t); early > 0 {
			q.correct(early)
			t += early
		}
	}
	t = max(b.now, t)
	b.enterPart(t)
	b.now = t
}

// apply makes the events of a record.
func (b *builder) apply(h *heldRecord) {
	if h.Partition != nil {
		b.setPartition(*h.Partition)
	}
	if h.Request != nil || h.Answer != nil {
		b.applyToClient(&h.Record)
	} else if n := b.node(h.Node); n != nil {
		b.applyToNode(n, h)
	}
}

// applyToNode makes the events of a node's record, in the order of the fields of Record.
func (b *builder) applyToNode(n *node, h *heldRecord) {
	if h.Start && n.recorded || !n.up {
		n.restart()
		b.show(n)
	}
	n.recorded = true
	if h.received != nil {
		b.receive(n, h.received)
	}
	b.update(n, h)
	b.show(n)
	b.judgeNode(n)
	n.log.forgetChanges()
	if h.Note != "" {
		b.emit(trace.Event{Kind: trace.Remark, Node: n.id, D: b.part.textNumber(clip(h.Note, textMax))})
	}
	if h.sent != nil {
		b.send(n, h.sent)
	}
	if h.Pause > 0 {
		e := trace.Event{Kind: trace.Pause, Node: n.id}
		e.A, e.B = trace.Halves(int64(b.now-b.part.from) + int64(min(h.Pause, pauseMax)*1e9))
		b.emit(e)
	}
	if h.Wake {
		b.emit(trace.Event{Kind: trace.Wake, Node: n.id})
	}
	if h.Crash {
		n.crash()
		b.show(n)
		b.judgeNode(n)
	}
}

// setPartition replaces the partition. A node belongs to the first group that names it.
func (b *builder) setPartition(groups [][]string) {
	b.groups = nil
	var placed consensus.NodeSet
	for _, names := range groups {
		if group := b.nodeSet(names).Minus(placed); group.Len() > 0 && len(b.groups) < scenario.GroupsMax {
			b.groups, placed = append(b.groups, group), placed.Union(group)
		}
	}
	b.showPartition()
}

func (b *builder) showPartition() {
	if len(b.groups) == 0 {
		b.emit(trace.Event{Kind: trace.Partition})
	}
	for i, group := range b.groups {
		b.emitSet(trace.Event{Kind: trace.Partition, Sub: uint8(i)}, group)
	}
}

// finish ends the trace. Messages that were sent at the last moment stay in flight.
func (b *builder) finish() {
	b.source.Done = true
	b.expireFlights(b.now)
	b.judgeAnswers()
	b.flush()
}
