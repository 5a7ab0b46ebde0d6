package linearizability

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/internal/phrase"
)

// search tracks the states that a single machine can be in after the first steps of a history.
//
// It looks ahead: a command takes effect only where it gives the response that its client gets later. A command that is
// still pending may have any result, or no effect at all. When it ends, the search returns to its beginning.
type search struct {
	stepCount      int
	openSlots      []slot  // commands that may still take effect
	possibleStates []state // never changed in place, because forks share them
	contentsBuffer []byte
	workSpent      int // a rough measure of the time that the search has taken
	workEarned     int // see searchWorkMax
	// pruneReason says why possible states were dropped, or is "". From then on, the search can still show that the
	// responses are right, but not that one is wrong.
	pruneReason string
	gaveUp      bool // it accepts all later responses unchecked
}

// slot holds an open command. Bit sets name a command by the index of its slot.
type slot struct {
	op      *op               // nil: the slot is free
	effects map[uint64]effect // by the hash of the state in which the command was tried
	before  *search           // the search before the command began, if it was pending then
}

// effect is what a command does in a state.
type effect struct {
	machineAfter consensus.Machine
	hashAfter    uint64
	result       string
}

// state is one of the possible states of the machine.
//
// A command that is explained but not applied may have taken effect without a trace: it changed nothing, it was
// overwritten at once, or no response depends on it. It may also still take effect. So one state with n such commands
// stands for 2ⁿ choices.
type state struct {
	machine        consensus.Machine
	hash           uint64 // the hash of its contents
	appliedSlots   uint64 // the open commands that cannot take effect any more
	explainedSlots uint64 // those that need not; a superset of appliedSlots
}

const (
	// statesMax bounds the states for one response, and with them the memory.
	statesMax = 1 << 15
	// searchWorkMax bounds the work of a search, which earns workPerResponse more with each response.
	searchWorkMax, workPerResponse = 1 << 24, 1 << 16
	// likelyStatesMax is how many states are kept beyond these bounds. The first states are the likely ones, because their
	// commands took effect in the order of their responses.
	likelyStatesMax = 64
	// openSlotsMax is the size of the bit sets.
	openSlotsMax = 64
	// workPerState is the cost of making a state. Comparing two states costs 1.
	workPerState = 64
)

func newSearch(m consensus.Machine) search {
	return search{possibleStates: []state{{machine: m, hash: consensus.Hash(consensus.AppendContents(nil, m))}}}
}

// fork returns an independent copy with a fresh budget.
func (s *search) fork() search {
	return search{
		stepCount: s.stepCount, openSlots: slices.Clone(s.openSlots), possibleStates: s.possibleStates,
		pruneReason: s.pruneReason, gaveUp: s.gaveUp,
	}
}

// rewind returns to the beginning of the earliest command that was pending and has ended since, if there is one.
func (s *search) rewind() {
	earliest := s
	for _, open := range s.openSlots {
		if open.before != nil && !open.op.isPending && open.before.stepCount < earliest.stepCount {
			earliest = open.before
		}
	}
	if earliest != s && !s.gaveUp {
		spent, earned := s.workSpent, s.workEarned
		*s = earliest.fork()
		s.workSpent, s.workEarned = spent, earned
	}
}

// isSettled reports whether only one state is possible, and nothing is open.
func (s *search) isSettled() bool {
	return len(s.possibleStates) == 1 && len(s.openSlots) == 0 && !s.gaveUp
}

func (s *search) slotOf(o *op) int {
	return slices.IndexFunc(s.openSlots, func(open slot) bool { return open.op == o })
}

// take advances the search by a step. It returns false if the step is a response that fits no state.
func (s *search) take(next step) (fits bool) {
	fits = true
	switch {
	case s.gaveUp || next.op.assumedLost || next.kind == stepApply:
	case next.kind == stepBegin:
		s.beginOp(next.op)
	default:
		fits = s.endOp(next.op)
	}
	s.stepCount++
	return fits
}

// beginOp puts a command into a free slot. A refused command gets none, because it must never take effect.
func (s *search) beginOp(o *op) {
	if o.wasRefused {
		return
	}
	open := slot{op: o, effects: map[uint64]effect{}}
	if o.isPending {
		before := s.fork()
		open.before = &before
	}
	if len(s.openSlots) == openSlotsMax && s.slotOf(nil) < 0 {
		s.pruneReason = phrase.Format("more than {1} requests could still take effect at the same time", openSlotsMax)
		oldest := -1 // The write that was abandoned first is the least likely to take effect.
		for i, open := range s.openSlots {
			if open.op.unconstrained && (oldest < 0 || open.op.endEvent < s.openSlots[oldest].op.endEvent) {
				oldest = i
			}
		}
		if s.gaveUp = oldest < 0; s.gaveUp {
			return
		}
		s.freeSlot(oldest)
	}
	if i := s.slotOf(nil); i >= 0 {
		s.openSlots[i] = open
	} else {
		s.openSlots = append(s.openSlots, open)
	}
}

// freeSlot removes a command from the open ones, and from all states.
func (s *search) freeSlot(index int) {
	s.openSlots[index] = slot{}
	for len(s.openSlots) > 0 && s.openSlots[len(s.openSlots)-1].op == nil {
		s.openSlots = s.openSlots[:len(s.openSlots)-1]
	}
	var set stateSet
	for _, st := range s.possibleStates {
		st.appliedSlots &^= 1 << index
		st.explainedSlots &^= 1 << index
		set.add(s, st)
	}
	s.possibleStates = slices.DeleteFunc(set.states, func(st state) bool { return st.machine == nil })
}

// endOp keeps only the states that explain how a command ended. If there is none, it keeps them all and returns false,
// unless states were pruned: then the search gives up.
func (s *search) endOp(o *op) bool {
	index := s.slotOf(o)
	s.workEarned += workPerResponse
	var fitting []state
	switch {
	case index < 0 || o.unconstrained && !o.isRead: // Such a write stays open, because it may still take effect.
		return true
	case o.unconstrained:
		fitting = s.possibleStates
	case o.overwrites && !o.accepts(s.effectOf(&s.possibleStates[0], index).result): // All states give this result.
	default:
		if s.pruneReason != "" && o.client != consensus.Clock { // The likely states come first.
			fitting = s.statesExplaining(index, 1<<index)
		}
		if fitting == nil {
			fitting = s.statesExplaining(index, ^uint64(0))
		}
	}
	if len(fitting) == 0 {
		s.gaveUp = s.pruneReason != "" // The state that explains the response may have been pruned.
		return s.gaveUp
	}
	s.possibleStates = fitting
	s.freeSlot(index)
	if s.pruneReason != "" {
		s.possibleStates = s.possibleStates[:min(len(s.possibleStates), likelyStatesMax)]
	}
	return true
}

// statesExplaining returns the states that explain the response of the command in a slot. It tries the commands in the
// bit set candidates in every order, until that command has taken effect.
func (s *search) statesExplaining(index int, candidates uint64) (fitting []state) {
	o, twins := s.openSlots[index].op, s.earlierTwins()
	var tried stateSet
	for _, st := range s.possibleStates {
		tried.add(s, st)
	}

	for i := 0; i < len(tried.states); i++ {
		st := tried.states[i]
		if st.machine == nil {
			continue
		}
		if st.explains(index) {
			fitting = append(fitting, st)
		}
		if st.hasApplied(index) || o.isRead && st.explains(index) {
			continue
		}

		if i >= likelyStatesMax && (len(tried.states) > statesMax || s.workSpent > searchWorkMax+s.workEarned) {
			s.pruneReason = cmp.Or(s.pruneReason, phrase.Format("the concurrent requests have too many possible orderings"))
			continue
		}
		for k, other := range s.openSlots {
			if other.op != nil && !other.op.isRead && (candidates&^st.appliedSlots)>>k&1 != 0 && twins[k]&^st.appliedSlots == 0 {
				if next, ok := s.stateAfter(&st, k); ok {
					tried.add(s, next)
				}
			}
		}
	}
	return fitting
}

// earlierTwins returns, for each optional command, the earlier slots with the same optional command. Such
// commands are interchangeable, so the search tries them in only one order.
func (s *search) earlierTwins() (twins [openSlotsMax]uint64) {
	for k, open := range s.openSlots {
		for i := 0; i < k && open.op != nil && open.op.isOptional(); i++ {
			if other := s.openSlots[i].op; other != nil && other.isOptional() && other.command == open.op.command {
				twins[k] |= 1 << i
			}
		}
	}
	return twins
}

// effectOf returns what an open command does in a state.
func (s *search) effectOf(st *state, index int) effect {
	open := s.openSlots[index]
	e, ok := open.effects[st.hash]
	if ok {
		return e
	}
	e = effect{hashAfter: st.hash, machineAfter: st.machine}
	if !open.op.isRead {
		e.machineAfter = st.machine.Clone()
	}
	e.result = open.op.applyTo(e.machineAfter)
	if !open.op.isRead {
		s.contentsBuffer = consensus.AppendContents(s.contentsBuffer[:0], e.machineAfter)
		e.hashAfter = consensus.Hash(s.contentsBuffer)
	}
	s.workSpent += workPerState
	open.effects[st.hash] = e
	return e
}

// stateAfter returns the state after an open command has taken effect. It returns false if the result differs from
// the response that the client got, or if the state is no different from st.
func (s *search) stateAfter(st *state, index int) (next state, ok bool) {
	o, e := s.openSlots[index].op, s.effectOf(st, index)
	if !o.accepts(e.result) || e.hashAfter == st.hash {
		return next, false
	}
	next = state{e.machineAfter, e.hashAfter, st.appliedSlots | 1<<index, st.explainedSlots | 1<<index}
	for k, other := range s.openSlots {
		if o.overwrites && other.op != nil && other.op.overwrites { // The other one may have come just before.
			next.explainedSlots |= 1 << k
		}
	}
	return next, true
}

// applyTo executes the command on the machine of its part, and returns the result.
func (o *op) applyTo(m consensus.Machine) string {
	switch {
	case !o.foundFull:
		return string(m.Apply([]byte(o.command)))
	case len(m.Inspect()) == 0:
		return o.result
	}
	return "" // A part that has contents needs no room, so the response does not fit.
}

// accepts reports whether a result agrees with what is known about the response.
func (o *op) accepts(result string) bool {
	return !o.hasResult || o.unconstrained || result == o.result
}

// isOptional reports whether the command need not take effect.
func (o *op) isOptional() bool { return o.unconstrained || o.isPending }

func (st *state) hasApplied(index int) bool { return st.appliedSlots>>index&1 != 0 }
func (st *state) explains(index int) bool   { return st.explainedSlots>>index&1 != 0 }

// subsumes reports whether the state allows every future that another one with the same contents allows.
func (st *state) subsumes(other *state) bool {
	return st.appliedSlots&^other.appliedSlots == 0 && other.explainedSlots&^st.explainedSlots == 0
}

// stateSet holds states of which none subsumes another.
type stateSet struct {
	states []state          // in the order of add; a state that a later one subsumes has no machine
	byHash map[uint64][]int // positions in states
}

// add adds a state, unless the set has one that subsumes it.
func (set *stateSet) add(s *search, st state) {
	s.explainNoOps(&st)
	similar := set.byHash[st.hash]
	s.workSpent += workPerState + len(s.openSlots) + len(similar)
	for _, i := range similar {
		if set.states[i].subsumes(&st) {
			return
		}
	}
	kept := similar[:0]
	for _, i := range similar {
		if st.subsumes(&set.states[i]) {
			set.states[i].machine = nil
		} else {
			kept = append(kept, i)
		}
	}
	if set.byHash == nil {
		set.byHash = map[uint64][]int{}
	}
	set.byHash[st.hash] = append(kept, len(set.states))
	set.states = append(set.states, st)
}

// explainNoOps marks the open commands that are optional, or that give their response in a state without changing it.
func (s *search) explainNoOps(st *state) {
	for i, open := range s.openSlots {
		if open.op == nil || st.explains(i) {
			continue
		}
		if open.op.isOptional() {
			st.explainedSlots |= 1 << i
		} else if e := s.effectOf(st, i); e.hashAfter == st.hash && open.op.accepts(e.result) {
			st.explainedSlots |= 1 << i
		}
	}
}
