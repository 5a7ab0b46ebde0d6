// Package modelcheck tries every order of events in a small cluster.
//
// A World has time, and one run shows one order of events. This package has no time. Every message can arrive at any
// moment, also twice or never. Every timer can expire, and every node can crash. Each such event is a move, and a
// sequence of moves is a schedule.
//
// A [Checker] visits each state within [Bounds] once, breadth first. It finds the shortest schedule to a broken
// invariant, or shows that there is none. A schedule becomes a script, which a World plays like any other run.
//
//	checker.go      the breadth-first search
//	verdict.go      when a search without a violation proves nothing
//	operations.go   the options and operations that rules need
//	node.go         the steps of a node without time
//	model.go        a cluster without time, as tables
//	fingerprint.go  decides which states of an engine are equal
//	walk.go         random schedules, which go much deeper
//	schedule.go     shortens a schedule
//	script.go       turns a schedule into a script
package modelcheck

import (
	"slices"

	"parley/consensus"
	"parley/consensus/lab/scope"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// Bounds limit how often each kind of move happens on a schedule. Without them the number of states is infinite.
type Bounds struct {
	Timeouts   int // timers that expire
	Requests   int // commands of clients
	Crashes    int
	Operations int // requests of an operator; at least two if a rule that is off needs them
	States     int // the number of states after which the search stops
}

// DefaultBounds returns the bounds of the page and the command line. They allow two nodes to compete for a decision, and
// one crash. statesMax depends on the caller's memory: a million states take about 100 MB.
func DefaultBounds(p *spec.Protocol, statesMax int) Bounds {
	return Bounds{Timeouts: p.Search.Timeouts, Requests: p.Search.Requests, Crashes: 1, States: statesMax}
}

// Checker visits all states of a small cluster, breadth first. Make one with New.
type Checker struct {
	Bounds                Bounds // those in effect; read-only
	StateCount, MoveCount int    // so far; several moves can lead to the same state
	Depth                 int    // the number of moves from the beginning to the states that are being expanded
	Done                  bool   // an invariant is broken, all states were visited, or Bounds.States is reached

	model            *model
	states           []state
	origins          []origin // by state: how it was first reached
	hashTable        []uint32 // open addressing: the index of a state plus 1; 0: free
	nextToExpand     int      // an index into states
	nextDepthStart   int      // the first state that is deeper than Depth
	firstBrokenState uint32   // 0: no invariant is broken so far
}

// NodesMax is the largest cluster that can be explored.
const NodesMax = 5

// state is a cluster at a moment.
type state struct {
	nodeStates   [NodesMax]uint32 // by NodeID-1: an index into model.nodeStates
	watcherIndex uint32           // an index into model.watchers, or brokenBit with the index of an invariant
	sentSetIndex uint32           // all messages that were sent so far, as an index into model.messageSets
	spentByBound [4]uint8         // how many moves of each bounded kind have led to this state
}

// The indexes of state.spentByBound.
const (
	spentTimeouts = iota
	spentRequests
	spentCrashes
	spentOperations
)

// Kind is the kind of a move.
type Kind uint8

// The kinds of moves.
const (
	Deliver Kind = iota + 1
	Timeout
	Request
	Crash
	Restart
	Operate
)

// compactMove is the compact form of a Move.
type compactMove struct {
	kind      Kind
	node      consensus.NodeID
	argument  uint32 // by kind: the message, the timer, the request, or an index into model.operations
	stepIndex uint32 // index into model.steps
}

// origin is the state and the move by which a state was first reached.
type origin struct {
	state uint32
	move  compactMove
}

const (
	hashTableSizeMin    = 1 << 16 // a power of two
	neededOperationsMin = 2       // see Bounds.Operations
)

// New returns a Checker for a setup. It returns an error if the setup is invalid or cannot be explored.
func New(setup scenario.Setup, bounds Bounds) (*Checker, error) {
	if setup.Nodes > NodesMax {
		return nil, phrase.Errorf("there are too many schedules with {1} nodes: use at most {2}",
			setup.Nodes, NodesMax)
	}
	m, err := newModel(setup, bounds.Crashes > 0)
	if err != nil {
		return nil, err
	}
	if err := scope.ModelChecker(m.config.Algorithm.Protocol, &m.config.Setup); err != nil {
		return nil, err
	}
	if len(setup.RulesOff) > 0 && len(m.operationKinds) > 0 {
		bounds.Operations = max(bounds.Operations, neededOperationsMin)
	}
	x := &Checker{model: m, Bounds: bounds, hashTable: make([]uint32, hashTableSizeMin)}
	x.addState(initialState(m, &setup), origin{})
	x.nextDepthStart = 1
	return x, nil
}

// initialState returns the state after all nodes have started.
func initialState(m *model, setup *scenario.Setup) (s state) {
	for i := range setup.Nodes {
		id := consensus.NodeID(i + 1)
		stepIndex := m.startStep(id, setup.Disks[id])
		s.nodeStates[i] = m.steps[stepIndex].nextNodeState
		s.sentSetIndex = m.nextMessageSet(s.sentSetIndex, stepIndex)
		s.watcherIndex = m.nextWatcher(s.watcherIndex, stepIndex)
	}
	return s
}

// addState adds a state, unless it is known or there are too many.
func (x *Checker) addState(s state, from origin) {
	if x.StateCount == x.Bounds.States {
		return
	}
	if 2*len(x.states) >= len(x.hashTable) {
		x.growHashTable()
	}
	slot := x.findHashSlot(&s)
	if x.hashTable[slot] != 0 {
		return
	}
	x.states = append(x.states, s)
	x.origins = append(x.origins, from)
	x.StateCount++
	x.hashTable[slot] = uint32(x.StateCount)
	if s.watcherIndex&brokenBit != 0 && x.firstBrokenState == 0 {
		x.firstBrokenState = uint32(x.StateCount - 1)
		x.Done = true
	}
}

func (x *Checker) growHashTable() {
	x.hashTable = make([]uint32, 2*len(x.hashTable))
	for i := range x.states {
		x.hashTable[x.findHashSlot(&x.states[i])] = uint32(i + 1)
	}
}

// findHashSlot returns the slot of a state in hashTable, or the free slot where it belongs.
func (x *Checker) findHashSlot(s *state) int {
	h := uint64(s.watcherIndex)<<32 | uint64(s.sentSetIndex)
	for i := range s.nodeStates {
		h = consensus.Mix(h + uint64(s.nodeStates[i]))
	}
	slot := int(h) & (len(x.hashTable) - 1)
	for x.hashTable[slot] != 0 && x.states[x.hashTable[slot]-1] != *s {
		slot = (slot + 1) & (len(x.hashTable) - 1)
	}
	return slot
}

// Run expands stateCount more states, or fewer if the search ends.
func (x *Checker) Run(stateCount int) {
	for ; stateCount > 0 && !x.Done; stateCount-- {
		if x.nextToExpand == len(x.states) || x.StateCount >= x.Bounds.States {
			x.Done = true
			return
		}
		if x.nextToExpand == x.nextDepthStart {
			x.Depth++
			x.nextDepthStart = len(x.states)
		}
		x.expand(uint32(x.nextToExpand))
		x.nextToExpand++
	}
}

// VisitedAll reports whether the search has visited every state within the bounds. See also UnknownReason.
func (x *Checker) VisitedAll() bool {
	return x.Done && x.firstBrokenState == 0 && x.nextToExpand == len(x.states) && x.StateCount < x.Bounds.States
}

// DescribeBounds returns a phrase with the limits that the verdict is subject to.
func (x *Checker) DescribeBounds() string {
	bounds := phrase.Format("Bounds: nodes {1}, timeouts {2}, requests {3}, crashes {4}, operations {5}.",
		x.model.config.Setup.Nodes, x.Bounds.Timeouts, x.Bounds.Requests, x.Bounds.Crashes, x.Bounds.Operations)
	if omission := x.Omission(); omission != "" {
		return phrase.Format("{1} Note: {2}.", bounds, omission)
	}
	return bounds
}

// expand tries all moves that are possible in a state.
func (x *Checker) expand(stateIndex uint32) {
	const noBound, noCost, unitCost = 0, 0, 1
	m, s := x.model, x.states[stateIndex]
	for i := range m.config.Setup.Nodes {
		nodeStateIndex := s.nodeStates[i]
		current := &m.nodeStates.values[nodeStateIndex]
		id := current.id
		if current.engine == nil {
			x.tryMove(stateIndex, spentCrashes, noCost, compactMove{Restart, id, 0, m.inputStep(nodeStateIndex, input{kind: Restart})})
			continue
		}

		timers := current.runningTimers
		for _, msg := range m.messageSets.values[s.sentSetIndex] {
			if m.messages.values[msg].To == id {
				x.tryMove(stateIndex, noBound, noCost, compactMove{Deliver, id, msg, m.deliverStep(nodeStateIndex, msg)})
			}
		}

		if int(s.spentByBound[spentTimeouts]) < x.Bounds.Timeouts {
			for t := range uint8(consensus.TimersMax) {
				if timers>>t&1 == 1 {
					timeout := compactMove{Timeout, id, uint32(t), m.inputStep(nodeStateIndex, input{Timeout, t})}
					x.tryMove(stateIndex, spentTimeouts, unitCost, timeout)
				}
			}
		}

		if request := s.spentByBound[spentRequests]; int(request) < x.Bounds.Requests {
			arrival := compactMove{Request, id, uint32(request), m.inputStep(nodeStateIndex, input{Request, request})}
			x.tryMove(stateIndex, spentRequests, unitCost, arrival)
		}

		if int(s.spentByBound[spentCrashes]) < x.Bounds.Crashes {
			x.tryMove(stateIndex, spentCrashes, unitCost, compactMove{Crash, id, 0, m.inputStep(nodeStateIndex, input{kind: Crash})})
		}

		if int(s.spentByBound[spentOperations]) < x.Bounds.Operations {
			for _, o := range m.acceptedOperations(nodeStateIndex) {
				operate := compactMove{Operate, id, uint32(o), m.inputStep(nodeStateIndex, input{Operate, o})}
				x.tryMove(stateIndex, spentOperations, unitCost, operate)
			}
		}
	}
}

// tryMove adds the state after a move. The move adds cost to state.spentByBound[bound]. A move that changes nothing
// at the node and sends nothing new is skipped.
func (x *Checker) tryMove(stateIndex uint32, bound, cost uint8, move compactMove) {
	m, s := x.model, x.states[stateIndex]
	nodeAfter := m.steps[move.stepIndex].nextNodeState
	sent := m.nextMessageSet(s.sentSetIndex, move.stepIndex)
	if nodeAfter == s.nodeStates[move.node-1] && sent == s.sentSetIndex {
		return
	}
	x.MoveCount++
	s.nodeStates[move.node-1] = nodeAfter
	s.sentSetIndex = sent
	s.watcherIndex = m.nextWatcher(s.watcherIndex, move.stepIndex)
	s.spentByBound[bound] += cost
	x.addState(s, origin{stateIndex, move})
}

// Counterexample is a shortest schedule to a broken invariant.
type Counterexample struct {
	Invariant string // its ID
	MoveCount int
	Script    scenario.Script // a run that takes this way
}

// Counterexample returns the schedule to a broken invariant, or nil if none was found. It returns an error if that schedule
// cannot be written as a script.
func (x *Checker) Counterexample() (*Counterexample, error) {
	if x.firstBrokenState == 0 {
		return nil, nil
	}
	schedule := x.scheduleTo(x.firstBrokenState)
	script, err := x.scriptOfSchedule(schedule)
	invariant := x.model.config.Algorithm.Protocol.Invariants[x.states[x.firstBrokenState].watcherIndex&^brokenBit]
	return &Counterexample{invariant.ID, len(schedule), script}, err
}

// scheduleTo returns the moves from the beginning to a state.
func (x *Checker) scheduleTo(stateIndex uint32) (moves []compactMove) {
	for ; stateIndex != 0; stateIndex = x.origins[stateIndex].state {
		moves = append(moves, x.origins[stateIndex].move)
	}
	slices.Reverse(moves)
	return moves
}

// scriptOfSchedule returns a script that makes a World take these moves.
func (x *Checker) scriptOfSchedule(schedule []compactMove) (scenario.Script, error) {
	m := x.model
	var sent []uint32
	var deliveries []int // how often each message has arrived
	moves := make([]Move, len(schedule))
	for i, compact := range schedule {
		full := &moves[i]
		full.Kind, full.Node = compact.kind, compact.node
		switch compact.kind {
		case Deliver:
			full.MessageIndex = leastDeliveredCopy(compact.argument, sent, deliveries)
			deliveries[full.MessageIndex]++
		case Timeout:
			full.Timer = consensus.TimerID(compact.argument)
		case Request:
			full.RequestIndex = int(compact.argument)
		case Operate:
			full.Operations = m.operations[compact.argument]
		}
		for _, msg := range m.steps[compact.stepIndex].sentMessages {
			sent, deliveries = append(sent, msg), append(deliveries, 0)
			full.Receivers = append(full.Receivers, m.messages.values[msg].To)
		}
	}
	return scriptOf(m.config, moves, m.hasAsyncWrites)
}

// leastDeliveredCopy returns the position in sent of the copy of a message that has arrived least often.
func leastDeliveredCopy(msg uint32, sent []uint32, deliveries []int) int {
	best := -1
	for i := range sent {
		if sent[i] == msg && (best < 0 || deliveries[i] < deliveries[best]) {
			best = i
		}
	}
	return best
}
