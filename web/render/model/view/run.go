package view

import (
	"errors"
	"sort"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
	"parley/internal/threshold"
	"parley/live/frame"
	"parley/web/texts"
)

// A Run stores checkpoints of its state, at first one every checkpointSpacingMin events. When there are too many of them
// or they are too large, it drops every second one and doubles the spacing. So their memory stays bounded however long
// the run is.
const (
	checkpointSpacingMin = 2048
	checkpointsMax       = 256
	checkpointsBytesMax  = 32 << 20
)

// Run holds the trace of a run, and computes its state at any moment. The zero value is empty; Open prepares it for a run.
type Run struct {
	Protocol *spec.Protocol
	Machine  *consensus.MachineInfo
	Setup    scenario.Setup
	Lang     *texts.Language // of all texts about the run, in the algorithm's own wording; see SetLanguage

	Presenter Presenter    // nil before Open
	Cutoff    frame.Cutoff // set by whoever has asked why the run ends before its script
	Script    string       // canonical, as it was opened; set after Open, for SkippedAction

	// Shape caches the result of shape.Of, which this package cannot import. Open clears it.
	Shape any

	traits       traits
	actions      []scenario.Action    // of Script; nil until one is skipped
	diskCommands map[requestID]string // the commands that were on a disk at the beginning

	log       trace.Log
	forkCount int

	headState         *trace.State   // the state after all events
	checkpoints       []*trace.State // checkpoints[i] is the state after i*checkpointSpacing events
	checkpointSpacing int            // the number of events between two checkpoints
	cachedState       *trace.State   // what State returned last
	cachedEventCount  int            // -1: cachedState is not valid
	tracedRoles       []uint8        // of the nodes of cachedState, before ShownRole replaced them

	Index         Index
	responseCheck responseCheck
}

// Open discards the current run and begins a new one. protocol and machine may be nil. presenterFor is presenter.For,
// which this package cannot import.
func (run *Run) Open(protocol *spec.Protocol, machine *consensus.MachineInfo, setup scenario.Setup, presenterFor func(*spec.Protocol) Presenter) {
	if protocol == nil {
		protocol = &spec.Protocol{}
	}
	if machine == nil {
		machine = &consensus.MachineInfo{}
	}

	*run = Run{
		Protocol: protocol, Machine: machine, Setup: setup, Lang: run.Lang, forkCount: run.forkCount + 1,
		checkpointSpacing: threshold.Of(checkpointSpacingMin, 16), cachedState: new(trace.State), cachedEventCount: -1,
	}
	run.Presenter = presenterFor(protocol)
	run.traits = traitsOf(protocol)
	run.SetLanguage(run.Lang)

	run.headState = run.Cluster().NewState()
	run.checkpoints = append(run.checkpoints, run.headState.Clone())
	run.Index = newIndex(run)
	run.Presenter.Reset(run)

	if len(setup.Disks) > 0 {
		run.diskCommands = map[requestID]string{}
		setup.VisitStoredCommands(func(client consensus.NodeID, seq uint32, command string) {
			run.diskCommands[requestID{client, seq}] = command
		})
	}
}

// AddEvents stores the contents of an Events frame. If firstEvent is below Len, the run forks: the new events replace those
// from there on. After an error nothing has changed.
func (run *Run) AddEvents(firstEvent uint32, events []trace.Event, firstText uint32, texts []string) error {
	if run.headState == nil {
		return errors.New("events arrived before the run was opened")
	}
	if int64(firstEvent) > int64(run.Len()) {
		return phrase.Errorf("a gap in the trace: events {1} to {2} are missing", strconv.Itoa(run.Len()), strconv.FormatInt(int64(firstEvent)-1, 10))
	}
	if len(texts) > 0 && int64(firstText) > int64(len(run.log.Texts())) {
		return phrase.Errorf("a gap in the texts: texts {1} to {2} are missing",
			strconv.Itoa(len(run.log.Texts())), strconv.FormatInt(int64(firstText)-1, 10))
	}
	if err := run.checkEvents(firstEvent, events); err != nil {
		return err
	}

	if len(events) > 0 && int(firstEvent) < run.Len() {
		run.truncate(int(firstEvent))
	}
	if len(texts) > 0 {
		run.log.Truncate(run.Len(), int(firstText))
		for _, t := range texts {
			run.log.AddText(t)
		}
	}
	for i := range events {
		run.appendEvent(&events[i])
	}
	if len(events) > 0 {
		run.Index.previewBlock(run)
	}
	return nil
}

// checkEvents returns an error for the first of the events that may not be added. They are numbered from firstEvent.
func (run *Run) checkEvents(firstEvent uint32, events []trace.Event) error {
	var previousTime consensus.Time
	if firstEvent > 0 {
		previousTime = run.Event(int(firstEvent) - 1).T
	}
	nodeCount := run.NodesAfter(int(firstEvent))
	for i := range events {
		e := &events[i]
		addsNextNode := e.Kind == trace.Added && e.Node.IsNode() && int(e.Node) == nodeCount+1
		if addsNextNode && nodeCount < scenario.GrownNodesMax {
			nodeCount++
		}
		if err := run.checkEvent(e, previousTime, nodeCount); err != nil {
			return phrase.Errorf("event {1} {2}", strconv.FormatInt(int64(firstEvent)+int64(i), 10), err)
		}
		previousTime = e.T
	}
	return nil
}

// checkEvent returns an error if an event may not be added. The error completes the sentence "event 7 ...".
// The drawing code relies on these checks: all nodes and clients exist, and time does not run backwards.
func (run *Run) checkEvent(e *trace.Event, previous consensus.Time, nodeCount int) error {
	exists := func(id consensus.NodeID) bool {
		return int(id) <= nodeCount || id == consensus.Clock || id == consensus.Service || run.headState.Client(id) != nil
	}
	switch {
	case e.T < previous:
		return errors.New("is earlier than the event before it")
	case e.T > scenario.RunMax:
		return errors.New("is later than any run can last")
	case !exists(e.Node) || (hasTwoEnds(e.Kind) && !exists(e.Peer)):
		return errors.New("names a node that the run does not have")
	case e.Kind == trace.Entry && e.Index() > trace.LogMax:
		return phrase.Errorf("has an index beyond {1}", strconv.Itoa(int(trace.LogMax)))
	}
	return nil
}

// hasTwoEnds reports whether events of a kind are drawn between their Node and their Peer, so that both must exist.
func hasTwoEnds(k trace.Kind) bool {
	switch k {
	case trace.Send, trace.Deliver, trace.Loss, trace.Duplicate, trace.Delay, trace.Lie,
		trace.Cut, trace.Heal, trace.Parameter, trace.Retry, trace.Response, trace.Refuse:
		return true
	}
	return false
}

// NodesAfter returns how many nodes the run has after n events.
func (run *Run) NodesAfter(n int) int {
	return run.Setup.Nodes + CountBefore(run.Index.AddedNodeEvents, n)
}

// appendEvent appends an event, and updates headState, the index and the checkpoints.
func (run *Run) appendEvent(e *trace.Event) {
	run.log.Append(*e)
	run.applyEvent(run.Len()-1, e)
	if run.Len() == len(run.checkpoints)*run.checkpointSpacing {
		run.addCheckpoint()
	}
}

// applyEvent passes event i to the presenter, headState and the index.
func (run *Run) applyEvent(i int, e *trace.Event) {
	run.Presenter.Observe(run, i, e)
	if e.Kind == trace.Truncate {
		run.Index.trackDiscard(run, i, e)
	}
	run.headState.Apply(e)
	run.Index.add(run, i, e)
}

// addCheckpoint stores a copy of headState. Then it drops every second checkpoint until they are within their bounds.
func (run *Run) addCheckpoint() {
	run.checkpoints = append(run.checkpoints, run.headState.Clone())
	for len(run.checkpoints) > threshold.Of(checkpointsMax, 16) || run.checkpointBytes() > checkpointsBytesMax {
		keepCount := (len(run.checkpoints) + 1) / 2
		for i := range keepCount {
			run.checkpoints[i] = run.checkpoints[2*i]
		}
		clear(run.checkpoints[keepCount:])
		run.checkpoints = run.checkpoints[:keepCount]
		run.checkpointSpacing *= 2
	}
}

// checkpointBytes estimates the memory of the checkpoints. The first one is the empty state, and is not counted.
func (run *Run) checkpointBytes() (bytes int) {
	for i := 1; i < len(run.checkpoints); i++ {
		bytes += run.checkpoints[i].ExtraBytes(run.checkpoints[i-1])
	}
	return bytes
}

// truncate removes event n and all later ones. It rebuilds the index from the start, because many of its entries
// depend on later events.
func (run *Run) truncate(n int) {
	run.forkCount++
	run.responseCheck = responseCheck{}
	run.log.Truncate(n, len(run.log.Texts()))
	if keepCount := n/run.checkpointSpacing + 1; keepCount < len(run.checkpoints) {
		clear(run.checkpoints[keepCount:])
		run.checkpoints = run.checkpoints[:keepCount]
	}
	run.cachedEventCount = -1
	run.headState.Restore(run.checkpoints[0])
	run.Index = newIndex(run)
	run.Presenter.Reset(run)
	for i := range n {
		run.applyEvent(i, run.Event(i))
	}
}

// Len returns the number of events.
func (run *Run) Len() int { return run.log.Len() }

// Forks returns how often the trace was cut back or started again. Anything that
// was computed from events is invalid when this number changes.
func (run *Run) Forks() int { return run.forkCount }

// Event returns event i, counted from 0. It must not be changed.
func (run *Run) Event(i int) *trace.Event { return run.log.At(i) }

// Text returns a text of the trace; "" when there is none.
func (run *Run) Text(i uint32) string { return run.log.Text(i) }

// CountEventsUntil returns how many events happen before t or at t.
func (run *Run) CountEventsUntil(t consensus.Time) int {
	return sort.Search(run.Len(), func(i int) bool { return run.Event(i).T > t })
}

// State returns the state after the first n events. It is valid until the next call and must not
// be changed. A step forward costs only the new events, a jump at most the distance between two
// checkpoints. Unlike in Head, each node has its [Run.ShownRole].
func (run *Run) State(n int) *trace.State {
	if run.headState == nil {
		return trace.NewState(0, 0)
	}
	n = max(0, min(n, run.Len()))
	if n == run.cachedEventCount {
		return run.cachedState
	}

	for i, role := range run.tracedRoles {
		run.cachedState.Nodes[i].Role = role
	}

	checkpoint := min(n/run.checkpointSpacing, len(run.checkpoints)-1)
	if run.cachedEventCount > n || run.cachedEventCount < checkpoint*run.checkpointSpacing {
		from, eventCount := run.checkpoints[checkpoint], checkpoint*run.checkpointSpacing
		if n == run.Len() { // the page often shows the end of a run that is still arriving
			from, eventCount = run.headState, n
		}
		run.cachedState.Restore(from)
		run.cachedEventCount = eventCount
	}
	for run.cachedEventCount < n {
		run.cachedState.Apply(run.Event(run.cachedEventCount))
		run.cachedEventCount++
	}

	run.tracedRoles = run.tracedRoles[:0]
	for i := range run.cachedState.Nodes {
		node := &run.cachedState.Nodes[i]
		run.tracedRoles = append(run.tracedRoles, node.Role)
		node.Role = run.ShownRole(n, node)
	}
	return run.cachedState
}

// CursorAfter returns the cursor after the first n events.
func (run *Run) CursorAfter(n int) Cursor {
	n = max(0, min(n, run.Len()))
	if n == 0 {
		return Cursor{}
	}
	return Cursor{Events: n, T: run.Event(n - 1).T}
}

// CursorAt returns the cursor at time t, which may be between two events.
func (run *Run) CursorAt(t consensus.Time) Cursor {
	return Cursor{Events: run.CountEventsUntil(t), T: max(0, t)}
}

var noProtocol spec.Protocol

// protocol returns the protocol of the run, and an empty one before Open.
func (run *Run) protocol() *spec.Protocol {
	if run.Protocol == nil {
		return &noProtocol
	}
	return run.Protocol
}

// Head returns the state after all events, or nil before Open. Unlike State, it does not invalidate earlier results.
// The caller must not modify it.
func (run *Run) Head() *trace.State { return run.headState }

// SetLanguage sets Lang to a language with the presenter's variants. The run must be open. The default is the language of
// the page, and opening another run keeps the language.
func (run *Run) SetLanguage(lang *texts.Language) {
	run.Lang = lang.WithVariants(run.Presenter.TextVariants(run))
	run.Index.data.cachedCopies, run.Index.data.cachedTable = nil, nil // they hold translated texts
}
