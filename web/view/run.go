package view

import (
	"errors"
	"sort"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
	"parley/consensus/trace"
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
	Protocol *consensus.Protocol
	Machine  *consensus.MachineInfo
	Setup    scenario.Setup
	Source   frame.Source // describes the trace if it comes from a file

	diskCommands map[requestID]string // the commands that were on a disk at the beginning

	log   trace.Log
	forks int // see Forks

	head              *trace.State   // the state after all events
	checkpoints       []*trace.State // checkpoints[i] is the state after i*checkpointSpacing events
	checkpointSpacing int            // the number of events between two checkpoints
	cachedState       *trace.State   // what State returned last
	cachedEvents      int            // the number of events in cachedState; -1: cachedState is not valid

	index     index
	judgement judgement
}

// Open discards the current run and begins a new one. protocol and machine may be nil.
func (s *Run) Open(protocol *consensus.Protocol, machine *consensus.MachineInfo, setup scenario.Setup) {
	if protocol == nil {
		protocol = &consensus.Protocol{}
	}
	if machine == nil {
		machine = &consensus.MachineInfo{}
	}
	*s = Run{Protocol: protocol, Machine: machine, Setup: setup, forks: s.forks + 1, checkpointSpacing: checkpointSpacingMin, cachedState: new(trace.State), cachedEvents: -1}
	s.head = trace.NewState(setup.Nodes, setup.Clients)
	for _, id := range setup.RulesOff {
		if r, ok := protocol.Rule(id); ok {
			s.head.RulesOff = s.head.RulesOff.With(r)
		}
	}
	s.checkpoints = append(s.checkpoints, s.head.Clone())
	s.index = newIndex(s)
	if len(setup.Disks) > 0 {
		s.diskCommands = map[requestID]string{}
		setup.VisitStoredCommands(func(client consensus.NodeID, seq uint32, command string) {
			s.diskCommands[requestID{client, seq}] = command
		})
	}
}

// Add stores the contents of an Events frame. If firstEvent is below Len, the run forks: the new events replace those
// from there on. After an error nothing has changed.
func (s *Run) Add(firstEvent uint32, events []trace.Event, firstText uint32, texts []string) error {
	if s.head == nil {
		return errors.New("events came before the run was opened")
	}
	if int64(firstEvent) > int64(s.Len()) {
		return phrase.Errorf("a gap in the trace: events {1} to {2} are missing", itoa(int64(s.Len())), itoa(int64(firstEvent)-1))
	}
	if len(texts) > 0 && int64(firstText) > int64(len(s.log.Texts())) {
		return phrase.Errorf("a gap in the texts: texts {1} to {2} are missing", itoa(int64(len(s.log.Texts()))), itoa(int64(firstText)-1))
	}
	var previousTime consensus.Time
	if firstEvent > 0 {
		previousTime = s.Event(int(firstEvent) - 1).T
	}
	nodeCount := s.NodesAfter(int(firstEvent))
	for i := range events {
		e := &events[i]
		addsNextNode := e.Kind == trace.Added && e.Node.IsNode() && int(e.Node) == nodeCount+1
		if addsNextNode && nodeCount < scenario.GrownNodesMax {
			nodeCount++
		}
		if problem := s.eventProblem(e, previousTime, nodeCount); problem != "" {
			return phrase.Errorf("event {1} {2}", itoa(int64(firstEvent)+int64(i)), problem)
		}
		previousTime = e.T
	}

	if len(events) > 0 && int(firstEvent) < s.Len() {
		s.truncate(int(firstEvent))
	}
	if len(texts) > 0 {
		s.log.Truncate(s.Len(), int(firstText))
		for _, t := range texts {
			s.log.AddText(t)
		}
	}
	for i := range events {
		s.appendEvent(&events[i])
	}
	if len(events) > 0 {
		s.index.previewBlock(s)
	}
	return nil
}

// eventProblem returns what is wrong with an event, as the end of a sentence. It returns "" if the event may be added.
// The drawing code relies on these checks: all nodes and clients exist, and time does not run backwards.
func (s *Run) eventProblem(e *trace.Event, previous consensus.Time, nodeCount int) string {
	exists := func(id consensus.NodeID) bool {
		return int(id) <= nodeCount || id == consensus.Clock || id == consensus.Service || s.head.Client(id) != nil
	}
	switch {
	case e.T < previous:
		return "happens before the one in front of it"
	case e.T > scenario.RunMax:
		return "happens after the end of all runs"
	case !exists(e.Node) || (hasTwoEnds(e.Kind) && !exists(e.Peer)):
		return "names a node that the run does not have"
	case e.Kind == trace.Entry && consensus.Index(e.A) > trace.LogMax:
		return phrase.Format("has an index beyond {1}", itoa(int64(trace.LogMax)))
	}
	return ""
}

// hasTwoEnds reports whether events of a kind are drawn between their Node and their Peer, so that both must exist.
func hasTwoEnds(k trace.Kind) bool {
	switch k {
	case trace.Send, trace.Deliver, trace.Loss, trace.Duplicate, trace.Delay, trace.Lie,
		trace.Cut, trace.Heal, trace.Dial, trace.Retry, trace.Answer, trace.Refuse:
		return true
	}
	return false
}

// NodesAfter returns how many nodes the run has after n events.
func (s *Run) NodesAfter(n int) int {
	return s.Setup.Nodes + countBefore(s.index.addedNodeEvents, n)
}

// appendEvent appends an event, and updates the head state, the index and the checkpoints.
func (s *Run) appendEvent(e *trace.Event) {
	s.log.Append(*e)
	s.head.Apply(e)
	s.index.add(s, s.Len()-1, e)
	if s.Len() == len(s.checkpoints)*s.checkpointSpacing {
		s.addCheckpoint()
	}
}

// addCheckpoint stores the head state. Then it drops every second checkpoint until they are within their bounds.
func (s *Run) addCheckpoint() {
	s.checkpoints = append(s.checkpoints, s.head.Clone())
	for len(s.checkpoints) > checkpointsMax || s.checkpointBytes() > checkpointsBytesMax {
		keepCount := (len(s.checkpoints) + 1) / 2
		for i := range keepCount {
			s.checkpoints[i] = s.checkpoints[2*i]
		}
		clear(s.checkpoints[keepCount:])
		s.checkpoints = s.checkpoints[:keepCount]
		s.checkpointSpacing *= 2
	}
}

// checkpointBytes estimates the memory of the checkpoints. The first one is empty.
func (s *Run) checkpointBytes() (bytes int) {
	for i := 1; i < len(s.checkpoints); i++ {
		bytes += s.checkpoints[i].ExtraBytes(s.checkpoints[i-1])
	}
	return bytes
}

// truncate removes event n and all later ones. It rebuilds the index from the start, because many of its entries
// depend on later events.
func (s *Run) truncate(n int) {
	s.forks++
	s.judgement = judgement{}
	s.log.Truncate(n, len(s.log.Texts()))
	if keepCount := n/s.checkpointSpacing + 1; keepCount < len(s.checkpoints) {
		clear(s.checkpoints[keepCount:])
		s.checkpoints = s.checkpoints[:keepCount]
	}
	s.cachedEvents = -1
	s.head.Restore(s.checkpoints[0])
	s.index = newIndex(s)
	for i := range n {
		e := s.Event(i)
		s.head.Apply(e)
		s.index.add(s, i, e)
	}
}

// Len returns the number of events.
func (s *Run) Len() int { return s.log.Len() }

// Forks returns how often the trace was cut back or started again. Anything that
// was computed from events is invalid when this number changes.
func (s *Run) Forks() int { return s.forks }

// Event returns event i, counted from 0. It must not be changed.
func (s *Run) Event(i int) *trace.Event { return s.log.At(i) }

// End returns the time of the last event, 0 when there is none.
func (s *Run) End() consensus.Time {
	if s.Len() == 0 {
		return 0
	}
	return s.Event(s.Len() - 1).T
}

// Text returns a text of the trace; "" when there is none.
func (s *Run) Text(i uint32) string { return s.log.Text(i) }

// CountEventsUntil returns how many events happen before t or at t.
func (s *Run) CountEventsUntil(t consensus.Time) int {
	return sort.Search(s.Len(), func(i int) bool { return s.Event(i).T > t })
}

// State returns the state after the first n events. It is valid until the next call and must not
// be changed. A step forward costs only the new events, a jump at most the distance between two
// checkpoints.
func (s *Run) State(n int) *trace.State {
	if s.head == nil {
		return trace.NewState(0, 0)
	}
	n = max(0, min(n, s.Len()))
	checkpoint := min(n/s.checkpointSpacing, len(s.checkpoints)-1)
	if s.cachedEvents > n || s.cachedEvents < checkpoint*s.checkpointSpacing {
		s.cachedState.Restore(s.checkpoints[checkpoint])
		s.cachedEvents = checkpoint * s.checkpointSpacing
	}
	for s.cachedEvents < n {
		s.cachedState.Apply(s.Event(s.cachedEvents))
		s.cachedEvents++
	}
	return s.cachedState
}

// At returns the cursor after the first n events.
func (s *Run) At(n int) Cursor {
	n = max(0, min(n, s.Len()))
	if n == 0 {
		return Cursor{}
	}
	return Cursor{Events: n, T: s.Event(n - 1).T}
}

// Moment returns the cursor at time t, which may be between two events.
func (s *Run) Moment(t consensus.Time) Cursor {
	return Cursor{Events: s.CountEventsUntil(t), T: max(0, t)}
}

var noProtocol consensus.Protocol

// protocol returns the protocol of the run, and an empty one before Open.
func (s *Run) protocol() *consensus.Protocol {
	if s.Protocol == nil {
		return &noProtocol
	}
	return s.Protocol
}
