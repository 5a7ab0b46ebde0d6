// Package explore tries every order of events in a small cluster.
//
// A World has time, and one run shows one order of events. This package has no time. Every message can arrive at any
// moment, also twice or never. Every timer can expire, and every node can crash. Each such event is a move, and a
// sequence of moves is a way.
//
// An [Explorer] visits each state within [Bounds] once, breadth first. It finds the shortest way to a broken promise,
// or shows that there is none. A way becomes a script, so a World plays it like every other run.
//
//	explore.go      the breadth-first search
//	needs.go        the options and operations that rules need
//	node.go         the steps of a node without time
//	model.go        a cluster without time, as tables
//	fingerprint.go  which states of an engine are the same
//	walk.go         random ways, which get much further
//	way.go          how a way becomes shorter
//	script.go       how a way becomes a run
package explore

import (
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
)

// Bounds limit how often each kind of move happens on a way. Without them the number of states is infinite.
type Bounds struct {
	Timeouts   int // timers that expire
	Requests   int // commands of clients
	Crashes    int
	Operations int // requests of an operator; at least two if a rule that is off needs them
	States     int // the number of states after which the search stops
}

// Explorer visits all states of a small cluster, breadth first. Make one with New.
type Explorer struct {
	States, Moves int  // the numbers of states and moves so far; several moves can lead to the same state
	Depth         int  // the number of moves from the beginning to the states that it expands now
	Done          bool // a promise has broken, all states were seen, or their bound is reached

	model       *model
	bounds      Bounds
	states      []state
	from        []origin // by state: how it was first reached
	table       []uint32 // hash table with open addressing: the index of a state plus 1; 0: free
	next        int      // the first state that is not expanded yet
	level       int      // the first state that is deeper than Depth
	firstBroken uint32   // the first state in which a promise is broken; 0: there is none
}

// NodesMax is the largest cluster that can be explored.
const NodesMax = 5

// state is a cluster at a moment.
type state struct {
	nodes [NodesMax]uint32 // by NodeID-1: an index into model.locals
	watch uint32           // an index into model.watches, or brokenBit with the index of an invariant
	sent  uint32           // all messages that were sent so far, as an index into model.sets
	spent [4]uint8         // how much of each bound is used
}

// The indexes of state.spent.
const (
	spentTimeouts = iota
	spentRequests
	spentCrashes
	spentOperations
)

// Kind is the kind of a move.
type Kind uint8

// The moves.
const (
	Deliver Kind = iota + 1
	Timeout
	Request
	Crash
	Restart
	Operate
)

// move is the compact form of a Move.
type move struct {
	kind      Kind
	node      consensus.NodeID
	which     uint32 // message, timer, client, or index into model.operations
	stepIndex uint32 // index into model.steps
}

// origin is the state and the move by which a state was first reached.
type origin struct {
	state uint32
	move  move
}

// New returns an Explorer for a setup. The error says why there is nothing to explore.
func New(setup scenario.Setup, b Bounds) (*Explorer, error) {
	if setup.Nodes > NodesMax {
		return nil, phrase.Errorf("there are too many orders of events with {1} nodes: explore at most {2}", setup.Nodes, NodesMax)
	}
	m, err := newModel(setup, b.Crashes > 0)
	if err != nil {
		return nil, err
	}
	if m.config.Algorithm.Protocol.Clocks {
		return nil, errors.New("the nodes of this algorithm compare clocks, so there is no end of states: search for a run instead")
	}
	if m.config.Algorithm.Protocol.IsByzantine() {
		return nil, errors.New("the nodes of this algorithm tell each other everything, so there are too many states: search for a run instead")
	}
	if len(setup.Off) > 0 && len(m.operationKinds) > 0 {
		b.Operations = max(b.Operations, 2)
	}
	x := &Explorer{model: m, bounds: b, table: make([]uint32, 1<<16)}
	var first state
	for i := range setup.Nodes {
		stepIndex := m.startStep(consensus.NodeID(i+1), setup.Disks[consensus.NodeID(i+1)])
		first.nodes[i] = m.steps[stepIndex].to
		first.sent = m.nextSet(first.sent, stepIndex)
		first.watch = m.nextWatch(first.watch, stepIndex)
	}
	x.add(first, origin{})
	x.level = 1
	return x, nil
}

// add adds a state, unless it is known or there are too many.
func (x *Explorer) add(s state, from origin) {
	if x.States == x.bounds.States {
		return
	}
	if 2*len(x.states) >= len(x.table) {
		x.table = make([]uint32, 2*len(x.table))
		for i := range x.states {
			x.table[x.tableIndex(&x.states[i])] = uint32(i + 1)
		}
	}
	at := x.tableIndex(&s)
	if x.table[at] != 0 {
		return
	}
	x.states = append(x.states, s)
	x.from = append(x.from, from)
	x.States++
	x.table[at] = uint32(x.States)
	if s.watch&brokenBit != 0 && x.firstBroken == 0 {
		x.firstBroken, x.Done = uint32(x.States-1), true
	}
}

// tableIndex returns the index of a state in the table, or the free index where it belongs.
func (x *Explorer) tableIndex(s *state) int {
	h := uint64(s.watch)<<32 | uint64(s.sent)
	for i := range s.nodes {
		h = consensus.Mix(h + uint64(s.nodes[i]))
	}
	at := int(h) & (len(x.table) - 1)
	for x.table[at] != 0 && x.states[x.table[at]-1] != *s {
		at = (at + 1) & (len(x.table) - 1)
	}
	return at
}

// Run expands count more states, or fewer if the search ends.
func (x *Explorer) Run(count int) {
	for ; count > 0 && !x.Done; count-- {
		if x.next == len(x.states) || x.States >= x.bounds.States {
			x.Done = true
			return
		}
		if x.next == x.level {
			x.Depth++
			x.level = len(x.states)
		}
		x.expand(uint32(x.next))
		x.next++
	}
}

// All reports whether every state within the bounds was seen.
func (x *Explorer) All() bool {
	return x.Done && x.firstBroken == 0 && x.next == len(x.states) && x.States < x.bounds.States
}

// expand does all moves that are possible in a state.
func (x *Explorer) expand(at uint32) {
	m, s := x.model, x.states[at]
	for i := range m.config.Setup.Nodes {
		n := s.nodes[i]
		l := &m.locals[n]
		id := l.id
		if l.engine == nil {
			x.tryMove(at, spentCrashes, 0, move{Restart, id, 0, m.inputStep(n, input{kind: Restart})})
			continue
		}
		timers := l.timers
		for _, msg := range m.sets[s.sent] {
			if m.messages[msg].To == id {
				x.tryMove(at, 0, 0, move{Deliver, id, msg, m.deliverStep(n, msg)})
			}
		}
		if int(s.spent[spentTimeouts]) < x.bounds.Timeouts {
			for t := range uint8(consensus.TimersMax) {
				if timers>>t&1 == 1 {
					x.tryMove(at, spentTimeouts, 1, move{Timeout, id, uint32(t), m.inputStep(n, input{Timeout, t})})
				}
			}
		}
		if c := s.spent[spentRequests]; int(c) < x.bounds.Requests {
			x.tryMove(at, spentRequests, 1, move{Request, id, uint32(c), m.inputStep(n, input{Request, c})})
		}
		if int(s.spent[spentCrashes]) < x.bounds.Crashes {
			x.tryMove(at, spentCrashes, 1, move{Crash, id, 0, m.inputStep(n, input{kind: Crash})})
		}
		if int(s.spent[spentOperations]) < x.bounds.Operations {
			for _, o := range m.acceptedOperations(n) {
				x.tryMove(at, spentOperations, 1, move{Operate, id, uint32(o), m.inputStep(n, input{Operate, o})})
			}
		}
	}
}

// tryMove adds the state after a move. The move adds cost to state.spent[bound]. A move that changes nothing at the
// node and sends nothing new is skipped.
func (x *Explorer) tryMove(at uint32, bound, cost uint8, v move) {
	m, s := x.model, x.states[at]
	to, sent := m.steps[v.stepIndex].to, m.nextSet(s.sent, v.stepIndex)
	if to == s.nodes[v.node-1] && sent == s.sent {
		return
	}
	x.Moves++
	s.nodes[v.node-1], s.sent, s.watch = to, sent, m.nextWatch(s.watch, v.stepIndex)
	s.spent[bound] += cost
	x.add(s, origin{at, v})
}

// Counterexample is a shortest way to a broken promise.
type Counterexample struct {
	Invariant string // its ID
	Moves     int
	Script    scenario.Script // a run that takes this way
}

// Counterexample returns the way on which a promise has broken, or nil if none has. The error says why that way cannot
// be written as a script.
func (x *Explorer) Counterexample() (*Counterexample, error) {
	if x.firstBroken == 0 {
		return nil, nil
	}
	way := x.way(x.firstBroken)
	script, err := x.script(way)
	invariant := x.model.config.Algorithm.Protocol.Invariants[x.states[x.firstBroken].watch&^brokenBit]
	return &Counterexample{invariant.ID, len(way), script}, err
}

// way returns the moves from the beginning to a state.
func (x *Explorer) way(to uint32) (moves []move) {
	for ; to != 0; to = x.from[to].state {
		moves = append(moves, x.from[to].move)
	}
	slices.Reverse(moves)
	return moves
}

// script returns the run of a way.
func (x *Explorer) script(way []move) (scenario.Script, error) {
	m := x.model
	var sent []uint32
	var deliveries []int // how often each message has arrived
	moves := make([]Move, len(way))
	for i, v := range way {
		w := &moves[i]
		w.Kind, w.Node = v.kind, v.node
		switch v.kind {
		case Deliver:
			w.Message = -1 // Of equal messages, deliver the one that has arrived least often.
			for k, msg := range sent {
				if msg == v.which && (w.Message < 0 || deliveries[k] < deliveries[w.Message]) {
					w.Message = k
				}
			}
			deliveries[w.Message]++
		case Timeout:
			w.Timer = consensus.TimerID(v.which)
		case Request:
			w.Client = int(v.which)
		case Operate:
			w.Operations = m.operations[v.which]
		}
		for _, msg := range m.steps[v.stepIndex].sends {
			sent, deliveries = append(sent, msg), append(deliveries, 0)
			w.Sends = append(w.Sends, m.messages[msg].To)
		}
	}
	return scriptOf(m.config, moves, m.loose)
}
