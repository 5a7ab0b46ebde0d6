package explore

import (
	"slices"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// model is a cluster without time. Each state of a node, each message and each set of messages has a
// number. A step of an engine is computed once: after that it is a row in a table. So the state of the
// whole cluster is a few numbers.
type model struct {
	nodeRunner
	crashes    bool                    // nodes can crash, so the contents of disks matter
	operations [][]consensus.Operation // all requests that an operator can make

	locals   []local
	messages []message
	steps    []step
	sets     [][]uint32      // sets of messages, ascending
	watches  []trace.Watcher // the states of the checks

	localByHash, messageByHash, setByHash, watchByHash map[uint64]uint32
	watchAfter                                         map[uint64]uint32 // by watch and step: the next watch, or brokenBit|invariant
	setAfter                                           map[uint64]uint32 // by set and step: the next set

	effects consensus.Effects // kept to reuse its memory
}

// local is a state of one node, with the steps from it that are known so far.
type local struct {
	node
	deliverSteps []uint32         // by message: the number of its step; 0: not known yet
	inputSteps   map[input]uint32 // by input: the number of its step
	accepted     []uint8          // see model.acceptedOperations; nil: not known yet
}

// input is what can happen to a node besides a message.
type input struct {
	kind  Kind
	which uint8 // the timer, the client, or the index into model.operations
}

// message is a message with its messageHash.
type message struct {
	consensus.Message
	hash uint64
}

// step is what an input does to a node.
type step struct {
	to     uint32   // the next state of the node
	sends  []uint32 // the numbers of the messages that the node sends
	events []trace.Event
}

// hasher is a trace.Watcher that has a hash of its state.
type hasher interface{ Sum() uint64 }

// brokenBit is set in the number of a watcher if an invariant is broken. The other bits are then the index of that
// invariant.
const brokenBit = 1 << 31

func newModel(setup scenario.Setup, crashes bool) (*model, error) {
	r, err := newNodeRunner(setup)
	if err != nil {
		return nil, err
	}
	return &model{
		nodeRunner: r, crashes: crashes, operations: allOperations(r.config.Algorithm.Protocol, r.operationKinds, setup.Nodes),
		steps: make([]step, 1), sets: make([][]uint32, 1), watches: []trace.Watcher{r.config.Watch},
		localByHash: map[uint64]uint32{}, messageByHash: map[uint64]uint32{}, setByHash: map[uint64]uint32{0: 0}, watchByHash: map[uint64]uint32{},
		watchAfter: map[uint64]uint32{}, setAfter: map[uint64]uint32{},
	}, nil
}

// startStep returns the step in which a node starts from its disk.
func (m *model) startStep(id consensus.NodeID, disk []byte) uint32 {
	return m.addStep(node{id: id, disk: disk}, Move{Kind: Restart}, consensus.Message{})
}

// deliverStep returns the step in which a node receives a message.
func (m *model) deliverStep(at, msg uint32) uint32 {
	l := &m.locals[at]
	if int(msg) < len(l.deliverSteps) && l.deliverSteps[msg] != 0 {
		return l.deliverSteps[msg]
	}
	n := m.addStep(l.node, Move{Kind: Deliver}, m.messages[msg].Message)
	l = &m.locals[at] // addStep may have moved it
	if int(msg) >= len(l.deliverSteps) {
		l.deliverSteps = append(l.deliverSteps, make([]uint32, len(m.messages)-len(l.deliverSteps))...)
	}
	l.deliverSteps[msg] = n
	return n
}

// inputStep returns the step for an input that is not a message.
func (m *model) inputStep(at uint32, in input) uint32 {
	l := &m.locals[at]
	if n, ok := l.inputSteps[in]; ok {
		return n
	}
	v := Move{Kind: in.kind, Timer: consensus.TimerID(in.which), Client: int(in.which)}
	if in.kind == Operate {
		v.Operations = m.operations[in.which]
	}
	n := m.addStep(l.node, v, consensus.Message{})
	l = &m.locals[at] // addStep may have moved it
	if l.inputSteps == nil {
		l.inputSteps = map[input]uint32{}
	}
	l.inputSteps[in] = n
	return n
}

// acceptedOperations returns the indexes of the operations that a node would carry out.
func (m *model) acceptedOperations(at uint32) []uint8 {
	l := &m.locals[at]
	if l.accepted == nil {
		l.accepted = []uint8{}
		for i, operations := range m.operations {
			if m.accepts(&l.node, operations) {
				l.accepted = append(l.accepted, uint8(i))
			}
		}
	}
	return l.accepted
}

// addStep makes a move at a node, adds the result to the steps, and returns its number.
func (m *model) addStep(n node, v Move, msg consensus.Message) uint32 {
	if n.engine != nil {
		n.engine = n.engine.Clone()
	}
	var s step
	m.effects.Reset()
	m.nodeRunner.step(&n, v, msg, &m.effects, func(e trace.Event) { s.events = append(s.events, e) })
	for i := range m.effects.Messages {
		s.sends = append(s.sends, m.message(&m.effects.Messages[i]))
	}
	s.to = m.local(&n)
	m.steps = append(m.steps, s)
	return uint32(len(m.steps) - 1)
}

// local returns the number of a node's state.
func (m *model) local(n *node) uint32 {
	h := mix(uint64(n.id), uint64(n.timers))
	if n.engine != nil {
		h = mix(h, fingerprint(n.engine.Clone()))
	}
	if m.crashes || n.engine == nil {
		h = mix(h, m.diskHash(n))
	}
	number, ok := m.localByHash[h]
	if !ok {
		number = uint32(len(m.locals))
		m.locals = append(m.locals, local{node: *n})
		m.localByHash[h] = number
	}
	return number
}

// diskHash returns a hash of a node's disk. Two disks have the same hash if the node starts from both in the same state.
func (m *model) diskHash(n *node) uint64 {
	e := m.engine(n.id)
	e.Step(&consensus.Input{Kind: consensus.InputStart, Disk: n.disk}, new(consensus.Effects))
	return fingerprint(e.Clone())
}

// message returns the number of a message.
func (m *model) message(msg *consensus.Message) uint32 {
	h := messageHash(msg)
	n, ok := m.messageByHash[h]
	if !ok {
		n = uint32(len(m.messages))
		kept := *msg
		kept.Data = slices.Clone(msg.Data)
		m.messages = append(m.messages, message{kept, h})
		m.messageByHash[h] = n
	}
	return n
}

// nextSet returns the number of a set with the messages of a step added.
func (m *model) nextSet(set, stepIndex uint32) uint32 {
	sends := m.steps[stepIndex].sends
	if len(sends) == 0 {
		return set
	}
	key := uint64(set)<<32 | uint64(stepIndex)
	if n, ok := m.setAfter[key]; ok {
		return n
	}
	all := slices.Concat(m.sets[set], sends)
	slices.Sort(all)
	all = slices.Compact(all)
	n := set
	if len(all) > len(m.sets[set]) {
		h := uint64(0)
		for _, msg := range all {
			h += m.messages[msg].hash
		}
		var ok bool
		if n, ok = m.setByHash[h]; !ok {
			n = uint32(len(m.sets))
			m.sets = append(m.sets, all)
			m.setByHash[h] = n
		}
	}
	m.setAfter[key] = n
	return n
}

// nextWatch returns the number of the watcher after a step. If the step breaks an invariant, it returns brokenBit with
// the index of that invariant.
func (m *model) nextWatch(watch, stepIndex uint32) uint32 {
	key := uint64(watch)<<32 | uint64(stepIndex)
	if n, ok := m.watchAfter[key]; ok {
		return n
	}
	w := m.watches[watch].Clone()
	n := uint32(0)
	for i := range m.steps[stepIndex].events {
		w.Observe(&m.steps[stepIndex].events[i], func(v trace.Event) { n = max(n, brokenBit|uint32(v.Sub)) })
	}
	if n == 0 {
		h := w.(hasher).Sum()
		var ok bool
		if n, ok = m.watchByHash[h]; !ok {
			n = uint32(len(m.watches))
			m.watches = append(m.watches, w)
			m.watchByHash[h] = n
		}
	}
	m.watchAfter[key] = n
	return n
}

// messageHash returns a hash of a message.
func messageHash(m *consensus.Message) uint64 {
	data := uint32(consensus.Hash(m.Data))
	return mix(uint64(m.From)<<16|uint64(m.To)<<8|uint64(m.Kind), uint64(m.Term)<<32|uint64(data))
}
