package view

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// registerIndex is the part of Index that knows the registers of a run with spec.StoreRegisters. The trace has neither keys
// nor values. The keys come from the clients' commands, and each value is a version in dataIndex.
type registerIndex struct {
	keyIDs      trace.Keys
	keys        []trace.KeyID // in the order of their first events
	keyEvents   []uint32      // those events
	histories   map[registerID]*registerHistory
	nodeEvents  [consensus.NodesMax + 1][]uint32 // the Register events of each node
	values      []registerValue                  // value 0 is that of a register that was never written
	valueEvents []uint32                         // the first event of each value but 0
	byBallot    map[consensus.Term]int32
	hints       [consensus.NodesMax + 1]hintHistory
}

type registerID struct {
	node consensus.NodeID
	key  trace.KeyID
}

// registerHistory has the states of one register of one node.
type registerHistory struct {
	events []uint32
	states []registerState
}

type registerState struct {
	promised consensus.Term
	value    int32
}

// registerValue is the value of one ballot.
type registerValue struct {
	ballot      consensus.Term
	key         trace.KeyID
	writer      requestID
	version     int32
	acceptances []uint32 // the first event of each acceptor
}

func newRegisterIndex() registerIndex {
	return registerIndex{
		histories: map[registerID]*registerHistory{},
		values:    []registerValue{{}}, byBallot: map[consensus.Term]int32{},
	}
}

// add indexes event i.
func (x *registerIndex) add(run *Run, i int, e *trace.Event) {
	switch {
	case !run.traits.hasRegisters:
	case e.Kind == trace.Invoke:
		x.keyIDs.ObserveKey(*e, run.Machine.Part(run.Text(e.TextID())))
	case e.Kind == trace.Rule:
		x.keyIDs.ObserveBallot(e)
	case !e.Node.IsNode():
	case e.Kind == trace.Boot, e.Kind == trace.Hint && e.HintedReplica().IsNode():
		x.hints[e.Node].add(run, i, e)
	case e.Kind == trace.Wipe:
		x.hints[e.Node].add(run, i, e)
		for _, key := range x.keys {
			x.record(registerID{e.Node, key}, i, registerState{})
		}
	case e.Kind == trace.Register:
		key := x.keyIDs.Of(e)
		if !slices.Contains(x.keys, key) {
			x.keys = append(x.keys, key)
			x.keyEvents = append(x.keyEvents, uint32(i))
		}

		id := registerID{e.Node, key}
		state := x.stateAt(id, i)
		switch {
		case e.IsAcceptance():
			state = registerState{e.Term, x.addAcceptance(run, i, e, key)}
		case e.IsIgnoredValue(): // messages still carry it, and the node acknowledges it
			x.addAcceptance(run, i, e, key)
		default:
			state.promised = e.Term
		}

		x.record(id, i, state)
		x.nodeEvents[e.Node] = append(x.nodeEvents[e.Node], uint32(i))
	}
}

// addAcceptance returns the value of an acceptance, which may be new.
func (x *registerIndex) addAcceptance(run *Run, i int, e *trace.Event, key trace.KeyID) int32 {
	number := x.byBallot[e.Term]
	writer := requestID{e.Peer, e.Seq()}
	if v := &x.values[number]; number == 0 || v.key != key || v.writer != writer { // a wiped node can reuse a ballot
		base := &x.values[x.byBallot[e.BaseBallot()]]
		version := base.version
		if run.Index.data.versions == nil {
			version = unknownVersion
		} else if writer != base.writer {
			version = run.Index.data.child(run, version, trace.Cell{Client: e.Peer, Seq: e.Seq()})
		}

		number = int32(len(x.values))
		x.byBallot[e.Term] = number
		x.values = append(x.values, registerValue{ballot: e.Term, key: key, writer: writer, version: version})
		x.valueEvents = append(x.valueEvents, uint32(i))
	}

	if v := &x.values[number]; !acceptorsOf(run, v, i).Has(e.Node) {
		v.acceptances = append(v.acceptances, uint32(i))
	}
	return number
}

func (x *registerIndex) record(id registerID, i int, state registerState) {
	h := x.histories[id]
	if h == nil {
		h = new(registerHistory)
		x.histories[id] = h
	}

	h.events = append(h.events, uint32(i))
	h.states = append(h.states, state)
}

func (x *registerIndex) stateAt(id registerID, eventCount int) registerState {
	if h := x.histories[id]; h != nil {
		if count := CountBefore(h.events, eventCount); count > 0 {
			return h.states[count-1]
		}
	}
	return registerState{}
}

func acceptorsOf(run *Run, v *registerValue, eventCount int) (acceptors consensus.NodeSet) {
	for _, i := range v.acceptances[:CountBefore(v.acceptances, eventCount)] {
		acceptors.Add(run.Event(int(i)).Node)
	}
	return acceptors
}

// Register is a node's register for one key, or a value without a node.
type Register struct {
	// Cell has the ballot of the value as its Term, and the last request that changed the value. It is Chosen once a majority
	// has accepted the value, which the node does not know.
	trace.Cell
	Key       string
	Value     string            // with its key: "x = 2"; "" if there is no entry
	IsEmpty   bool              // the key has no value; with timestamps, such an entry is a tombstone
	Acceptors consensus.NodeSet // the nodes that have ever accepted the value in that ballot, or acknowledged and ignored it
}

// RegisterCount returns how many keys have a register on some node after some events.
func (run *Run) RegisterCount(eventCount int) int {
	return CountBefore(run.Index.registers.keyEvents, eventCount)
}

// Register returns a node's register after some events. Keys are numbered from 0 to RegisterCount-1.
func (run *Run) Register(eventCount int, node consensus.NodeID, keyNumber int) Register {
	x := &run.Index.registers
	key := x.keys[keyNumber]
	state := x.stateAt(registerID{node, key}, eventCount)
	r := run.RegisterValue(state.value, eventCount)
	r.Key, r.PromisedBallot = x.keyIDs.Name(key), state.promised
	return r
}

// RegisterAfter returns the register that Register event i changed, as it is just after the event.
func (run *Run) RegisterAfter(i int) Register {
	x, e := &run.Index.registers, run.Event(i)
	key := x.keyIDs.Of(e)
	r := run.RegisterValue(x.stateAt(registerID{e.Node, key}, i+1).value, i+1)
	r.Key = x.keyIDs.Name(key)
	return r
}

// NewestValue returns the value that was proposed last. It has no entry if there is none.
func (run *Run) NewestValue(eventCount int) Register {
	return run.RegisterValue(int32(CountBefore(run.Index.registers.valueEvents, eventCount)), eventCount)
}

// NewestValueHolders returns the nodes whose register has NewestValue.
func (run *Run) NewestValueHolders(eventCount int) (holders consensus.NodeSet) {
	x := &run.Index.registers
	number := int32(CountBefore(x.valueEvents, eventCount))
	for _, id := range acceptorsOf(run, &x.values[number], eventCount).Members() {
		if x.stateAt(registerID{id, x.values[number].key}, eventCount).value == number {
			holders.Add(id)
		}
	}
	return holders
}

// LastRegisterEvent returns a node's last Register event, or nil.
func (run *Run) LastRegisterEvent(eventCount int, node consensus.NodeID) *trace.Event {
	events := run.Index.registers.nodeEvents[node]
	if count := CountBefore(events, eventCount); count > 0 {
		return run.Event(int(events[count-1]))
	}
	return nil
}

// RegisterValue returns the value with the given number, as found in a message's payload, after eventCount events.
func (run *Run) RegisterValue(number int32, eventCount int) Register {
	if number == 0 {
		return Register{IsEmpty: true}
	}

	v := &run.Index.registers.values[number]
	r := Register{Key: run.Index.registers.keyIDs.Name(v.key), Acceptors: acceptorsOf(run, v, eventCount), Value: "?"}
	r.Cell = trace.Cell{HasEntry: true, Term: v.ballot, Client: v.writer.client, Seq: v.writer.seq, Chosen: 2*r.Acceptors.Len() > run.Setup.Nodes}

	if v.version != unknownVersion {
		if lines := run.Index.data.machine(v.version).(consensus.Summarizer).Summary(nil, 1); len(lines) > 0 {
			r.Value = lines[0].Value
		} else {
			r.Value = run.Lang.Get("register.empty", "key", r.Key)
			r.IsEmpty = true
		}
	}
	return r
}

// isStored reports whether a register has a value or a tombstone.
func (run *Run) isStored(r Register) bool {
	return !r.IsEmpty || r.HasEntry && run.traits.hasTimestamps
}

// registerCopy returns the values that a node has accepted as its copy of the data. If there are too many, it prefers the
// keys among the topics.
func registerCopy(run *Run, eventCount int, node consensus.NodeID, topics []string, lineCount int) Copy {
	x, c := &run.Index.registers, Copy{IsKnown: true}
	var shown []int
	show := func(keyNumber int) {
		if keyNumber >= 0 && len(shown) < lineCount && !slices.Contains(shown, keyNumber) && run.isStored(run.Register(eventCount, node, keyNumber)) {
			shown = append(shown, keyNumber)
		}
	}
	for _, topic := range topics {
		show(slices.Index(x.keys, x.keyIDs.ID(topic)))
	}
	for keyNumber := range run.RegisterCount(eventCount) {
		show(keyNumber)
	}
	slices.Sort(shown)
	for _, keyNumber := range shown {
		c.Lines = append(c.Lines, DataLine{Value: run.Register(eventCount, node, keyNumber).Value})
	}
	return c
}

// registerPayload returns the value that the message of event i carries. Its seq is the number of the value.
func registerPayload(run *Run, i int, kind spec.PayloadKind) payload {
	x, e := &run.Index.registers, run.Event(i)
	number := x.byBallot[e.Term]
	if last := run.LastRegisterEvent(i, e.Node); kind == spec.PayloadRegister && last != nil {
		number = x.stateAt(registerID{e.Node, x.keyIDs.Of(last)}, i).value
	}
	return payload{Seq: uint32(number), Count: uint16(min(number, 1))}
}
