package answers

import (
	"slices"

	"parley/consensus"
)

// search has the states that a single machine can be in after a history.
type search struct {
	base     consensus.Machine // the state at the beginning
	open     []slot            // commands that may still take effect
	possible []state
	buf      []byte // a buffer for the contents of a machine
	work     int    // a rough measure of the time that it has taken
	pruned   bool   // there were too many states, so possible has only the likely ones
	tooMany  bool   // an answer fits none of the likely states, so all later answers are accepted
}

// slot holds an open command. Bit sets name a command by the index of its slot.
type slot struct {
	op      *op      // nil: the slot is free
	effects []effect // what the command does in the states in which it was tried
}

// effect is what a command does in a state.
type effect struct {
	before, after uint64            // the hashes of the machine's contents
	machine       consensus.Machine // the machine afterwards
	result        string
}

// state is one of the possible states of the machine.
type state struct {
	machine consensus.Machine
	hash    uint64       // the hash of its contents
	done    uint64       // the open commands that have taken effect in it, as a bit set
	held    []heldAnswer // the answers of those commands, if their clients still wait
}

// heldAnswer is the answer of the open command in a slot.
type heldAnswer struct {
	slot   int
	result string
}

const (
	// statesMax bounds the states that are looked at for one answer.
	statesMax = 512
	// likelyMax is how many are kept when there are more. The first ones are the likely ones: in
	// them, commands took effect in the order of their answers.
	likelyMax = 64
	// openMax bounds the open commands.
	openMax = 64
	// stateWork is the work to make a state. To compare it with another one counts as 1.
	stateWork = 64
)

func newSearch(m consensus.Machine) search {
	return search{base: m, possible: []state{{machine: m}}}
}

// settled reports whether only one state is possible, and nothing is open.
func (s *search) settled() bool { return len(s.possible) == 1 && len(s.open) == 0 && !s.tooMany }

// begin takes a request.
func (s *search) begin(o *op) {
	if o.refused && !o.unconstrained {
		return
	}
	for i := range s.open {
		if s.open[i].op == nil {
			s.open[i] = slot{op: o}
			return
		}
	}
	if len(s.open) == openMax {
		s.tooMany = true
		return
	}
	s.open = append(s.open, slot{op: o})
}

// close frees a slot.
func (s *search) close(i int) {
	s.open[i] = slot{}
	for len(s.open) > 0 && s.open[len(s.open)-1].op == nil {
		s.open = s.open[:len(s.open)-1]
	}
}

// end takes the end of a request. It returns false, and changes nothing, if no state explains the
// answer.
func (s *search) end(o *op) bool {
	index := slices.IndexFunc(s.open, func(open slot) bool { return open.op == o })
	if s.tooMany || index < 0 {
		return true
	}
	var fit []state
	switch {
	case o.unconstrained:
		s.endWithoutAnswer(o, index)
		return true
	case o.refused:
		fit = s.statesBefore(index)
	default:
		if s.pruned && o.client != consensus.Clock { // The likely states come first.
			fit = s.statesExplaining(o, index, true)
		}
		if fit == nil {
			fit = s.statesExplaining(o, index, false)
		}
	}
	if fit == nil {
		s.tooMany = s.pruned // The state that explains the answer may have been pruned.
		return s.tooMany
	}
	s.close(index)
	s.possible = s.distinct(fit)
	if s.pruned {
		s.possible = s.possible[:min(len(s.possible), likelyMax)]
	}
	return true
}

// endWithoutAnswer ends a command whose answer does not matter. A write stays open, because it may still take effect.
func (s *search) endWithoutAnswer(o *op, index int) {
	for i := range s.possible {
		st := &s.possible[i]
		st.held = withoutSlot(st.held, index)
		if o.reads {
			st.done &^= 1 << index
		}
	}
	if o.reads {
		s.close(index)
	}
	s.possible = s.distinct(s.possible)
}

// statesBefore returns the states in which an open command has not taken effect.
func (s *search) statesBefore(index int) (fit []state) {
	for _, st := range s.possible {
		if st.done>>index&1 == 0 {
			fit = append(fit, st)
		}
	}
	return fit
}

// statesExplaining returns the states that explain an answer. The command must have taken effect by now. Other open commands may
// take effect before it, unless alone is true.
func (s *search) statesExplaining(o *op, index int, alone bool) (fit []state) {
	var tried stateSet
	for _, st := range s.possible {
		tried.add(s, st)
	}
	for i := 0; i < len(tried.all); i++ {
		st := tried.all[i]
		if st.done>>index&1 != 0 {
			if st.gaveAnswer(index, o.result) {
				st.done, st.held = st.done&^(1<<index), withoutSlot(st.held, index)
				fit = append(fit, st)
			}
			continue
		}
		if len(tried.all) > statesMax {
			s.pruned = true
			continue
		}
		for k := range s.open {
			if other := s.open[k].op; other != nil && st.done>>k&1 == 0 && !other.takesEffectAtOnce() && (k == index || !alone) {
				if next, ok := s.apply(&st, k); ok {
					tried.add(s, next)
				}
			}
		}
	}
	return fit
}

// distinct returns the states without those that others make unnecessary, see states.add.
func (s *search) distinct(all []state) []state {
	var t stateSet
	for _, st := range all {
		t.add(s, st)
	}
	return t.all
}

// effect returns what an open command does in a state.
func (s *search) effect(st *state, index int) *effect {
	open := &s.open[index]
	for i := range open.effects {
		if open.effects[i].before == st.hash {
			return &open.effects[i]
		}
	}
	e := effect{before: st.hash, after: st.hash, machine: st.machine}
	if !open.op.reads {
		e.machine = st.machine.Clone()
	}
	e.result = string(e.machine.Apply([]byte(open.op.command)))
	if !open.op.reads {
		s.buf = consensus.AppendContents(s.buf[:0], e.machine)
		e.after = consensus.Hash(s.buf)
	}
	open.effects = append(open.effects, e)
	return &open.effects[len(open.effects)-1]
}

// apply lets an open command take effect. It returns false if it would get another answer than
// its client got.
func (s *search) apply(st *state, index int) (next state, ok bool) {
	o, e := s.open[index].op, s.effect(st, index)
	if o.known && !o.unconstrained && e.result != o.result {
		return next, false
	}
	next = state{machine: e.machine, hash: e.after, done: st.done | 1<<index, held: st.held}
	if !o.known && !o.unconstrained && o.client != consensus.Clock {
		next.held = append(slices.Clip(st.held), heldAnswer{index, e.result})
	}
	return next, true
}

// gaveAnswer reports whether a command that has taken effect got this answer in the state. If its answer was known at
// that time, apply has already compared it.
func (st *state) gaveAnswer(index int, result string) bool {
	for _, h := range st.held {
		if h.slot == index {
			return h.result == result
		}
	}
	return true
}

// withoutSlot returns the answers without that of one slot. It does not change the list, because states share it.
func withoutSlot(all []heldAnswer, index int) []heldAnswer {
	for i := range all {
		if all[i].slot == index {
			return append(all[:i:i], all[i+1:]...)
		}
	}
	return all
}

// stateSet is a set of states.
type stateSet struct {
	all  []state
	seen []key
}

// key identifies a state. free is the bit set of the unconstrained commands that have taken effect. hash covers
// everything else.
type key struct{ hash, free uint64 }

// add adds a state, unless the set has a state that allows the same futures. That is an equal state in which only a
// subset of the unconstrained commands have taken effect.
func (t *stateSet) add(s *search, st state) {
	s.work += stateWork + len(s.open) + len(t.seen)
	free := uint64(0)
	for i := range s.open {
		switch o := s.open[i].op; {
		case o == nil:
		case o.unconstrained:
			free |= 1 << i
		case o.takesEffectAtOnce() && st.done>>i&1 == 0 && s.effect(&st, i).result == o.result:
			st.done |= 1 << i // A read that fits now gains nothing by taking effect later.
		}
	}
	k := key{consensus.Mix(st.hash ^ st.done&^free), st.done & free}
	for _, h := range st.held {
		k.hash += consensus.Mix(consensus.Hash([]byte(h.result)) + uint64(h.slot))
	}
	for _, other := range t.seen {
		if other.hash == k.hash && other.free&^k.free == 0 {
			return
		}
	}
	t.seen = append(t.seen, k)
	t.all = append(t.all, st)
}

// takesEffectAtOnce reports whether a command takes effect as soon as its answer fits, because it changes
// nothing.
func (o *op) takesEffectAtOnce() bool { return o.reads && o.known && !o.unconstrained }
