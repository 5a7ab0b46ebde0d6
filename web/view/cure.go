package view

import (
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// Cure is a remedy for a problem of a run: an option to switch on, or an unsafe operation as the last resort.
type Cure struct {
	Problem string // "disruption", "stuck-leader", "slow-disk", "stale-read" or "gone"
	Text    string // what is wrong and what helps
	Label   string // the text of the button

	Option     int                   // the option to switch on
	HelpsSince func() consensus.Time // the moment from which the option would have helped; nil for an operation
	Operation  consensus.Operation   // the operation to carry out, if HelpsSince is nil
}

// Cure returns a remedy for the problem at the cursor. ok is false if there is no problem, or if the algorithm has no
// unused remedy for it.
func (s *Run) Cure(at Cursor) (c Cure, ok bool) {
	st, p := s.State(at.Events), s.Protocol
	offer := func(problem string, purpose consensus.Purpose, node consensus.NodeID, since func() consensus.Time) (Cure, bool) {
		option := p.OptionFor(purpose)
		label, _ := s.OptionLabel(option)
		text := texts.Get("cure."+problem, "node", s.Name(node), "option", label)
		return Cure{Problem: problem, Text: text, Label: texts.Get("cure.do", "option", label), Option: option, HelpsSince: since}, true
	}
	isOff := func(purpose consensus.Purpose) bool { return p.OptionFor(purpose) >= 0 && !s.isOptionOn(st, purpose) }
	now := func() consensus.Time { return at.T }

	if wrong := s.wrongAnswers(at); len(wrong) > 0 && s.readsUnsafely(st) {
		answer := s.Event(int(wrong[0].AnswerEvent))
		return offer("stale-read", consensus.ChoosesReads, answer.Peer, s.lazyTimeBefore(int(wrong[0].AnswerEvent), trace.Invoke, answer.Node))
	}
	if s.isQuorumLostForever(st) {
		return s.lastResortCure(st)
	}
	if id := s.stalledLeader(st, at.T); id != consensus.None && isOff(consensus.CuresSlowDisk) {
		return offer("slow-disk", consensus.CuresSlowDisk, id, s.lazyTimeBefore(at.Events, trace.Write, id))
	}
	if id := s.disruptor(st); id != consensus.None && isOff(consensus.CuresDisruption) {
		return offer("disruption", consensus.CuresDisruption, id, now)
	}
	if id := s.stuckLeader(st); id != consensus.None && isOff(consensus.CuresStuckLeader) {
		return offer("stuck-leader", consensus.CuresStuckLeader, id, now)
	}
	return c, false
}

// lazyTimeBefore returns a function that finds the moment just before the last event of a kind at a node,
// among the first eventCount events. The search can be slow, so it runs only when the function is called.
func (s *Run) lazyTimeBefore(eventCount int, kind trace.Kind, node consensus.NodeID) func() consensus.Time {
	return func() consensus.Time {
		for i := min(eventCount, s.Len()) - 1; i >= 0; i-- {
			if e := s.Event(i); e.Kind == kind && e.Node == node {
				return max(0, e.T-1) / consensus.Millisecond * consensus.Millisecond
			}
		}
		return 0
	}
}

// ReadOption returns the option that decides how reads are answered, or -1 if they go through the log.
func (s *Run) ReadOption(st *trace.State) int {
	for i, o := range slices.Backward(s.Protocol.Options) {
		if o.Purpose == consensus.ChoosesReads && s.Option(st, i) != 0 {
			return i
		}
	}
	return -1
}

// readsUnsafely reports whether an option is on with which reads can give stale answers.
func (s *Run) readsUnsafely(st *trace.State) bool {
	for i := range s.Protocol.Options {
		if o := &s.Protocol.Options[i]; o.Purpose == consensus.ChoosesReads && o.BreaksInvariant != "" && s.Option(st, i) != 0 {
			return true
		}
	}
	return false
}

// lastResortCure returns the unsafe operation that makes a new cluster of the survivor with the best log.
func (s *Run) lastResortCure(st *trace.State) (c Cure, ok bool) {
	kind := slices.IndexFunc(s.Protocol.Operations, func(o consensus.OperationInfo) bool { return o.Unsafe })
	if kind < 0 {
		return c, false
	}
	info := &s.Protocol.Operations[kind]
	isEligible := func(n *trace.Node) bool { return IsRunning(n) && slices.Contains(info.AppliesTo, n.Members.Kind(n.ID)) }
	n := mostUpToDateNode(st, nodesWhere(st, isEligible))
	if n == nil {
		return c, false
	}
	return Cure{
		Problem: "gone", Text: texts.Get("cure.gone", "node", s.Name(n.ID)), Label: texts.Say(info.Label),
		Operation: consensus.Operation{Kind: uint8(kind), Node: n.ID},
	}, true
}

// stalledLeader returns a leader that waits for its disk for longer than the timeout of another node, or None.
func (s *Run) stalledLeader(st *trace.State, now consensus.Time) consensus.NodeID {
	for i := range st.Nodes {
		n := &st.Nodes[i]
		if !n.Writing || !s.Role(n.Role).IsLeader {
			continue
		}
		for k := range st.Nodes {
			if timer, ok := s.ArcTimer(&st.Nodes[k]); ok && k != i && timer.Span < n.DurableAt-now {
				return n.ID
			}
		}
	}
	return consensus.None
}

// disruptor returns a node that cannot win an election, although its vote requests reach nodes that can. It returns
// None if there is no such node.
func (s *Run) disruptor(st *trace.State) consensus.NodeID {
	_, leader := s.Leader(st)
	members, electable := s.Members(st), s.electableNodes(st)
	for i := range st.Nodes {
		n := &st.Nodes[i]
		isCandidate := s.Role(n.Role).CollectsVotes
		missesLeader := leader != consensus.None && !s.canSend(st, leader, n.ID) && n.Members.Kind(n.ID) == consensus.Voter
		cannotWin := (isCandidate || missesLeader) && !electable.Has(n.ID) || isCandidate && !members.HasVote(n.ID)
		if !IsRunning(n) || !cannotWin {
			continue
		}
		if disturbed := s.receiversOf(st, n.ID).Intersect(electable).Minus(consensus.SetOf(n.ID)); disturbed.Len() > 0 {
			return n.ID
		}
	}
	return consensus.None
}

// stuckLeader returns a leader that cannot decide, if all nodes that could replace it still receive its messages.
// Otherwise it returns None.
func (s *Run) stuckLeader(st *trace.State) consensus.NodeID {
	_, leader := s.Leader(st)
	n, electable := st.Node(leader), s.electableNodes(st)
	if n == nil || !IsRunning(n) || s.canDecide(st, n) {
		return consensus.None
	}
	if electable.Len() == 0 || electable.Minus(s.receiversOf(st, leader)).Len() > 0 {
		return consensus.None
	}
	return leader
}
