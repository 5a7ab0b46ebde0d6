package sim

import (
	"slices"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// Bounds of a run; see also HeldMax and package scenario.
const (
	// EventsMax is the number of events after which a run is full.
	EventsMax = 4_000_000
	// InboxMax is the largest number of messages that wait for a busy node. Further
	// messages are lost (trace.CauseFull).
	InboxMax = 1024
	// WritesMax is the largest number of writes that one node can have in the background
	// (see Effects.Loose). After that it waits for its disk.
	WritesMax = 256
	// FlightMin is the shortest time that a message needs, even if the latency is 0. Without
	// it a run could stay at one moment for ever.
	FlightMin = consensus.Microsecond
)

// Config describes a new World.
type Config struct {
	Setup     scenario.Setup
	Algorithm consensus.Algorithm
	// Machine is the state machine of every node. Its Info provides the built-in load. Without an Info there is no
	// load.
	Machine consensus.MachineType
	// Watch looks at every event, if it is not nil. The World owns it. Its reports follow the
	// event in the trace.
	Watch trace.Watcher
	// Host runs the engines. Nil: they run in memory, made by Algorithm.New.
	Host Host
}

// World is one run at one moment. It is not safe for concurrent use. Make one with New.
type World struct {
	config   *Config // shared by all clones, never changed
	protocol *consensus.Protocol
	host     Host
	watch    trace.Watcher
	report   func(trace.Event) // addReport, kept here so that no event allocates a closure

	now      consensus.Time
	queue    queue
	nodes    []node             // by NodeID-1
	ready    []consensus.NodeID // nodes that are free and have an input in the inbox
	settings consensus.Settings // of all engines; Options is never changed in place

	clients   []client // by number-1
	load      load
	resources []resource // what clients write to at the service outside the cluster

	endpoints   int // number of endpoints of the network: nodes, then clients, then the service
	links       []link
	dialSets    []dialSet
	flights     []flight
	free        []uint32 // indexes of free flights
	sent        uint32   // number of messages sent so far
	group       []uint8  // by NodeID-1: the group in the partition
	partitioned bool

	plan        []scenario.Action // all actions; plan[:done] have happened
	actionsDone int
	waiting     []waitingAction // actions of plan[:done] whose message has not been sent yet
	work        Work            // the input that an engine is working on, if busy is set
	busy        bool
	heldBytes   int    // see Held
	halted      string // see Halted

	seeds  seeds
	events eventBuffer
	texts  texts

	reports []trace.Event // what the watcher has reported about the current event
	scratch []byte        // a buffer for the commands of the load
}

// New returns the World at time 0, before the first event. The error is a sentence that says
// what is wrong with the setup.
func New(c Config) (*World, error) {
	settings, err := c.Settings()
	if err != nil {
		return nil, err
	}
	s := &c.Setup
	w := &World{
		config: &c, protocol: c.Algorithm.Protocol, host: c.Host, watch: c.Watch,
		nodes: make([]node, s.Nodes), clients: make([]client, s.Clients),
		endpoints: s.Nodes + s.Clients + 1, group: make([]uint8, s.Nodes),
		settings: settings, seeds: seedsOf(s.Seed),
	}
	if w.host == nil {
		w.host = NewHost(&c)
	}
	w.heldBytes = nodeSize*s.Nodes + linkSize*w.endpoints*w.endpoints
	w.report = w.addReport
	w.texts.add(nil) // text 0 is the empty one
	w.initNetwork(s.Dials)
	for i := range w.nodes {
		id := consensus.NodeID(i + 1)
		w.nodes[i] = newNode(id, s.Disks[id])
		w.heldBytes += diskFactor * len(s.Disks[id])
		w.start(&w.nodes[i], 0)
	}
	for i := range w.clients {
		w.clients[i] = client{id: consensus.Client(i + 1), wake: never, queued: never}
	}
	for r := consensus.RuleID(1); int(r) <= len(w.protocol.Rules); r++ {
		if settings.Off.Has(r) {
			w.emit(trace.Event{Kind: trace.Switch, Rule: r, Sub: 1})
		}
	}
	w.restartLoad()
	return w, nil
}

// Clone returns an independent World that continues in the same way. It has no events to drain.
// Do not call it between Next and Complete.
func (w *World) Clone() *World {
	if w.busy {
		panic("sim: Clone between Next and Complete")
	}
	c := *w
	c.host = w.host.Clone()
	if w.watch != nil {
		c.watch = w.watch.Clone()
	}
	c.report = c.addReport
	c.queue.keys = slices.Clone(w.queue.keys)
	c.nodes = slices.Clone(w.nodes)
	for i := range c.nodes {
		c.nodes[i].detach()
	}
	c.ready = slices.Clone(w.ready)
	c.clients = slices.Clone(w.clients)
	for i := range c.clients {
		client := &c.clients[i]
		client.pending = slices.Clone(client.pending)
		client.inbox = slices.Clone(client.inbox)
		client.rights = slices.Clone(client.rights)
	}
	c.resources = slices.Clone(w.resources)
	c.links = slices.Clone(w.links)
	c.dialSets = slices.Clone(w.dialSets)
	c.flights = cloneFlights(w.flights)
	c.free = slices.Clone(w.free)
	c.group = slices.Clone(w.group)
	c.plan = slices.Clip(w.plan)
	c.waiting = slices.Clone(w.waiting)
	c.work, c.reports, c.scratch = Work{}, nil, nil
	c.events = w.events.fork()
	c.texts = w.texts.clone()
	return &c
}

// Reseed gives the World other random numbers from now on, and drops its future actions.
func (w *World) Reseed(seed uint64) {
	w.seeds, w.waiting = seedsOf(seed), nil
	w.dropFutureActions()
}

// Now returns the virtual time: that of the last step, or the time until which RunUntil ran.
func (w *World) Now() consensus.Time { return w.now }

// Events returns the number of events so far, violations included.
func (w *World) Events() int { return w.events.len() }

// Digest returns the digest of all events so far.
func (w *World) Digest() trace.Digest { return w.events.digest() }

// Drain returns the events since the last call, and the number of the first one, from 0. The
// slice is valid until the World changes.
func (w *World) Drain() (first int, events []trace.Event) {
	first, events = w.events.first, w.events.kept
	w.events.clear()
	return first, events
}

// Mute makes the World drop events instead of keeping them for Drain. They are still counted,
// and the digest and the watcher see them.
func (w *World) Mute(on bool) {
	w.events.clear()
	w.events.muted = on
}

// Texts returns the number of texts that the events so far refer to. Text 0 is empty.
func (w *World) Texts() int { return w.texts.len() }

// Text returns text i, which must be below Texts.
func (w *World) Text(i uint32) string { return string(w.texts.at(i)) }

// Setup returns the setup of the run.
func (w *World) Setup() *scenario.Setup { return &w.config.Setup }

// PresentSetup returns the setup with the machines that were added so far. Actions are validated with it.
func (w *World) PresentSetup() *scenario.Setup {
	s := w.config.Setup
	s.Nodes = len(w.nodes)
	return &s
}

// Protocol returns the description of the algorithm.
func (w *World) Protocol() *consensus.Protocol { return w.protocol }

// Machine returns the description of the state machine, nil if there is none.
func (w *World) Machine() *consensus.MachineInfo { return w.config.Machine.Info }

// MachineType returns the kind of the state machine.
func (w *World) MachineType() consensus.MachineType { return w.config.Machine }

// Actions returns all actions, past and future. The slice must not be changed.
func (w *World) Actions() []scenario.Action { return w.plan }

// Done returns how many of the actions have happened.
func (w *World) Done() int { return w.actionsDone }

// Up reports whether the node runs.
func (w *World) Up(id consensus.NodeID) bool { return w.isNode(id) && w.node(id).up }

// Inspect returns the state of a node, and false when it is down.
func (w *World) Inspect(id consensus.NodeID) (consensus.State, bool) {
	if !w.isNode(id) || w.host.Engine(id) == nil {
		return consensus.State{}, false
	}
	return w.host.Engine(id).Inspect(), true
}

// Disk returns the durable bytes of a node's disk. They must not be changed.
func (w *World) Disk(id consensus.NodeID) []byte {
	if !w.isNode(id) {
		return nil
	}
	return w.node(id).disk.bytes()
}

// DiskSize returns the number of bytes that Disk returns, without putting them together.
func (w *World) DiskSize(id consensus.NodeID) int { return w.node(id).disk.size }

// Message returns a message that is in flight or waits for a busy node, by its send number. Its
// data must not be changed and is valid until the World changes.
func (w *World) Message(id uint32) (consensus.Message, bool) {
	if i, ok := w.findFlight(id); ok {
		return w.flights[i].message(), true
	}
	return consensus.Message{}, false
}

// Full reports whether the run has reached one of its bounds. Then nothing more happens.
func (w *World) Full() bool {
	return w.events.len() >= EventsMax || w.now >= scenario.RunMax || w.Heavy() || w.halted != ""
}

// Halted returns a phrase that says why an own engine has ended the run, or "" if none has. Such a run is full.
func (w *World) Halted() string { return w.halted }

// Idle reports whether nothing will happen without another action.
func (w *World) Idle() bool {
	if w.busy || len(w.ready) > 0 || w.actionsDone < len(w.plan) {
		return false
	}
	_, more := w.nextKey()
	return !more
}

func (w *World) isNode(id consensus.NodeID) bool {
	return id >= 1 && int(id) <= len(w.nodes)
}

func (w *World) isClient(id consensus.NodeID) bool {
	return id.IsClient() && int(id-consensus.ClientFirst) < len(w.clients)
}

// node returns the node with that id, which must exist.
func (w *World) node(id consensus.NodeID) *node { return &w.nodes[id-1] }

// emit adds an event at the current time to the trace. Frequent events use events.add instead,
// which is faster.
func (w *World) emit(e trace.Event) {
	at := w.events.add(w.now, e.Kind)
	e.T = w.now
	*at = e
	w.observe(at)
}

// observe shows a complete event to the watcher, if there is one.
func (w *World) observe(e *trace.Event) {
	if w.watch != nil {
		w.callWatcher(e)
	}
}

// callWatcher shows an event to the watcher, and adds the reports of the watcher to the trace.
func (w *World) callWatcher(e *trace.Event) {
	w.watch.Observe(e, w.report)
	for i := range w.reports {
		*w.events.add(w.now, trace.Violation) = w.reports[i]
	}
	w.reports = w.reports[:0]
}

// addReport keeps a report of the watcher until the current event is complete.
func (w *World) addReport(e trace.Event) {
	e.Kind, e.T = trace.Violation, w.now
	w.reports = append(w.reports, e)
}

// texts is the table of texts. It has no pointers, and clones share its beginning.
type texts struct {
	bytes []byte   // all texts, one after the other
	ends  []uint32 // by number: where each text ends in bytes
}

func (t *texts) add(b []byte) uint32 {
	t.bytes = append(t.bytes, b...)
	t.ends = append(t.ends, uint32(len(t.bytes)))
	return uint32(len(t.ends) - 1)
}

func (t *texts) at(i uint32) []byte {
	var from uint32
	if i > 0 {
		from = t.ends[i-1]
	}
	return t.bytes[from:t.ends[i]:t.ends[i]]
}

func (t *texts) len() int { return len(t.ends) }

func (t *texts) clone() texts {
	return texts{slices.Clip(t.bytes), slices.Clip(t.ends)}
}
