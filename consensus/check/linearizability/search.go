package linearizability

import (
	"slices"

	"parley/consensus"
)

// search tracks the states that a single machine can be in after a history.
type search struct {
	baseMachine    consensus.Machine // the state at the beginning
	openSlots      []slot            // commands that may still take effect
	possibleStates []state
	contentsBuffer []byte
	workSpent      int  // a rough measure of the time that the search has taken
	wasPruned      bool // there were too many states, so only the likely ones were kept
	gaveUp         bool // the search has exceeded a bound, so it accepts all later answers
}

// slot holds an open command. Bit sets name a command by the index of its slot.
type slot struct {
	op      *op      // nil: the slot is free
	effects []effect // what the command does in the states in which it was tried
}

// effect is what a command does in a state.
type effect struct {
	hashBefore, hashAfter uint64 // of the machine's contents
	machineAfter          consensus.Machine
	result                string
}

// state is one of the possible states of the machine.
type state struct {
	machine            consensus.Machine
	hash               uint64              // the hash of its contents
	appliedSlots       uint64              // the open commands that have taken effect in it, as a bit set
	predictedResponses []predictedResponse // for those commands whose real answers are not known yet
}

// predictedResponse is the result that the open command in a slot has in one state. It is compared with the real answer
// later.
type predictedResponse struct {
	slot   int
	result string
}

const (
	// statesMax bounds the states that are looked at for one response.
	statesMax = 512
	// likelyStatesMax is how many states are kept after statesMax was exceeded. The first states are the likely ones,
	// because their commands took effect in the order of their responses.
	likelyStatesMax = 64
	// openSlotsMax is the size of the bit sets.
	openSlotsMax = 64
	// workPerState is the cost of making a state. Comparing two states costs 1.
	workPerState = 64
)

func newSearch(m consensus.Machine) search {
	return search{baseMachine: m, possibleStates: []state{{machine: m}}}
}

// isSettled reports whether only one state is possible, and nothing is open.
func (s *search) isSettled() bool {
	return len(s.possibleStates) == 1 && len(s.openSlots) == 0 && !s.gaveUp
}

// beginOp puts a command into a free slot. A refused command gets none, because it must never take effect.
func (s *search) beginOp(o *op) {
	if o.wasRefused && !o.unconstrained {
		return
	}
	for i := range s.openSlots {
		if s.openSlots[i].op == nil {
			s.openSlots[i] = slot{op: o}
			return
		}
	}
	if len(s.openSlots) == openSlotsMax {
		s.gaveUp = true
		return
	}
	s.openSlots = append(s.openSlots, slot{op: o})
}

func (s *search) freeSlot(i int) {
	s.openSlots[i] = slot{}
	for len(s.openSlots) > 0 && s.openSlots[len(s.openSlots)-1].op == nil {
		s.openSlots = s.openSlots[:len(s.openSlots)-1]
	}
}

// endOp keeps only the states that explain how a command ended. If there is none, it keeps them all and returns false,
// unless states were pruned: then the search gives up.
func (s *search) endOp(o *op) bool {
	index := slices.IndexFunc(s.openSlots, func(open slot) bool { return open.op == o })
	if s.gaveUp || index < 0 {
		return true
	}
	var fitting []state
	switch {
	case o.unconstrained:
		s.endWithoutResponse(o, index)
		return true
	case o.wasRefused:
		fitting = s.statesWithoutCommand(index)
	default:
		const thisCommandOnly, anyOpenCommand = true, false
		if s.wasPruned && o.client != consensus.Clock { // The likely states come first.
			fitting = s.statesExplaining(o, index, thisCommandOnly)
		}
		if fitting == nil {
			fitting = s.statesExplaining(o, index, anyOpenCommand)
		}
	}
	if fitting == nil {
		s.gaveUp = s.wasPruned // The state that explains the response may have been pruned.
		return s.gaveUp
	}
	s.freeSlot(index)
	s.possibleStates = s.withoutRedundant(fitting)
	if s.wasPruned {
		s.possibleStates = s.possibleStates[:min(len(s.possibleStates), likelyStatesMax)]
	}
	return true
}

// endWithoutResponse ends a command whose response does not matter. A write stays open, because it may still take effect.
func (s *search) endWithoutResponse(o *op, index int) {
	for i := range s.possibleStates {
		st := &s.possibleStates[i]
		st.predictedResponses = withoutSlot(st.predictedResponses, index)
		if o.isRead {
			st.appliedSlots &^= 1 << index
		}
	}
	if o.isRead {
		s.freeSlot(index)
	}
	s.possibleStates = s.withoutRedundant(s.possibleStates)
}

// statesWithoutCommand returns the states in which the command in the slot with this index has not taken effect.
func (s *search) statesWithoutCommand(index int) (fitting []state) {
	for _, st := range s.possibleStates {
		if !st.hasApplied(index) {
			fitting = append(fitting, st)
		}
	}
	return fitting
}

// statesExplaining returns the states that explain a response. The command must have taken effect by now. Other open
// commands may take effect before it, unless skipOthers is set.
func (s *search) statesExplaining(o *op, index int, skipOthers bool) (fitting []state) {
	var tried stateSet
	for _, st := range s.possibleStates {
		tried.add(s, st)
	}
	for i := 0; i < len(tried.states); i++ {
		st := tried.states[i]
		if st.hasApplied(index) {
			if st.gaveResponse(index, o.result) {
				st.appliedSlots &^= 1 << index
				st.predictedResponses = withoutSlot(st.predictedResponses, index)
				fitting = append(fitting, st)
			}
			continue
		}
		if len(tried.states) > statesMax {
			s.wasPruned = true
			continue
		}
		for k := range s.openSlots {
			other := s.openSlots[k].op
			isCandidate := other != nil && !st.hasApplied(k) && !other.takesEffectAtOnce()
			if isCandidate && (k == index || !skipOthers) {
				if next, ok := s.stateAfter(&st, k); ok {
					tried.add(s, next)
				}
			}
		}
	}
	return fitting
}

// withoutRedundant drops the states that other states make unnecessary; see stateSet.add.
func (s *search) withoutRedundant(states []state) []state {
	var set stateSet
	for _, st := range states {
		set.add(s, st)
	}
	return set.states
}

// effectOf returns what an open command does in a state.
func (s *search) effectOf(st *state, index int) *effect {
	open := &s.openSlots[index]
	for i := range open.effects {
		if open.effects[i].hashBefore == st.hash {
			return &open.effects[i]
		}
	}
	e := effect{hashBefore: st.hash, hashAfter: st.hash, machineAfter: st.machine}
	if !open.op.isRead {
		e.machineAfter = st.machine.Clone()
	}
	e.result = string(e.machineAfter.Apply([]byte(open.op.command)))
	if !open.op.isRead {
		s.contentsBuffer = consensus.AppendContents(s.contentsBuffer[:0], e.machineAfter)
		e.hashAfter = consensus.Hash(s.contentsBuffer)
	}
	open.effects = append(open.effects, e)
	return &open.effects[len(open.effects)-1]
}

// stateAfter returns the state after an open command has taken effect. It returns false if the result differs from
// the response that the client got.
func (s *search) stateAfter(st *state, index int) (next state, ok bool) {
	o, e := s.openSlots[index].op, s.effectOf(st, index)
	if o.hasResult && !o.unconstrained && e.result != o.result {
		return next, false
	}
	next = state{
		machine: e.machineAfter, hash: e.hashAfter,
		appliedSlots: st.appliedSlots | 1<<index, predictedResponses: st.predictedResponses,
	}
	if !o.hasResult && !o.unconstrained && o.client != consensus.Clock {
		next.predictedResponses = append(slices.Clip(st.predictedResponses), predictedResponse{index, e.result})
	}
	return next, true
}

func (st *state) hasApplied(index int) bool { return st.appliedSlots>>index&1 != 0 }

// gaveResponse reports whether a command that has taken effect got this response in the state. If its response was known at
// that time, stateAfter has already compared it.
func (st *state) gaveResponse(index int, result string) bool {
	for _, h := range st.predictedResponses {
		if h.slot == index {
			return h.result == result
		}
	}
	return true
}

// withoutSlot returns the responses without that of one slot. It does not change the list, because states share it.
func withoutSlot(responses []predictedResponse, index int) []predictedResponse {
	for i := range responses {
		if responses[i].slot == index {
			return append(responses[:i:i], responses[i+1:]...)
		}
	}
	return responses
}

type stateSet struct {
	states []state
	keys   []stateKey
}

// stateKey identifies a state. unconstrainedSlots is the bit set of the commands that have taken effect and may have any
// result (see op.unconstrained). hash covers everything else.
type stateKey struct{ hash, unconstrainedSlots uint64 }

// add adds a state, unless the set has a state that allows the same futures. That is an equal state in which only a
// subset of the unconstrained commands have taken effect.
func (set *stateSet) add(s *search, st state) {
	s.workSpent += workPerState + len(s.openSlots) + len(set.keys)
	s.applyFittingReads(&st)
	k := s.keyOf(&st)
	for _, other := range set.keys {
		if other.hash == k.hash && other.unconstrainedSlots&^k.unconstrainedSlots == 0 {
			return
		}
	}
	set.keys = append(set.keys, k)
	set.states = append(set.states, st)
}

// applyFittingReads applies each open read whose response fits the state. Applying it later would explain no more
// responses.
func (s *search) applyFittingReads(st *state) {
	for i := range s.openSlots {
		o := s.openSlots[i].op
		if o == nil || !o.takesEffectAtOnce() || st.hasApplied(i) {
			continue
		}
		if e := s.effectOf(st, i); e.result == o.result {
			st.appliedSlots |= 1 << i
		}
	}
}

func (s *search) keyOf(st *state) stateKey {
	unconstrainedSlots := uint64(0)
	for i := range s.openSlots {
		if o := s.openSlots[i].op; o != nil && o.unconstrained {
			unconstrainedSlots |= 1 << i
		}
	}
	k := stateKey{consensus.Mix(st.hash ^ st.appliedSlots&^unconstrainedSlots), st.appliedSlots & unconstrainedSlots}
	for _, h := range st.predictedResponses {
		k.hash += consensus.Mix(consensus.Hash([]byte(h.result)) + uint64(h.slot))
	}
	return k
}

// takesEffectAtOnce reports whether a command takes effect as soon as its response fits, because it changes
// nothing.
func (o *op) takesEffectAtOnce() bool { return o.isRead && o.hasResult && !o.unconstrained }
