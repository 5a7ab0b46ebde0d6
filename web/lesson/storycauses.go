package lesson

import (
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// decisiveMisses returns the events at which a rule that is off would have changed the outcome. It leaves out
// harmless cases, such as a write that no crash interrupts, unless all cases are harmless.
func decisiveMisses(run *view.Run, outcome *Outcome) map[int]bool {
	all, harmful, last := map[int]bool{}, map[int]bool{}, map[topic]int{}
	for i := range outcome.End.Events {
		if !ruleMissed(run, i) {
			continue
		}
		all[i] = true
		if isHarmless(run, outcome, i) {
			continue
		}
		subject := topicOf(run.Event(i))
		if wrongAnswerOf(run, outcome) != nil && last[subject] > 0 {
			delete(harmful, last[subject]) // only the last case on this topic led to the wrong answer
		}
		harmful[i], last[subject] = true, i
	}
	if len(harmful) == 0 {
		return all
	}
	return harmful
}

// wrongAnswerOf returns the wrong answer with which the run ends, or nil if it ends in another way.
func wrongAnswerOf(run *view.Run, outcome *Outcome) *trace.Event {
	if outcome.breaksPromise() && run.Event(outcome.Broken.Event).Kind == trace.Answer {
		return run.Event(outcome.Broken.Event)
	}
	return nil
}

// isHarmless reports whether a missed rule had no effect on the end of the story. That is the case if the node's write
// was not interrupted, if its commit does not include the broken index, or if another node gave the wrong answer.
func isHarmless(run *view.Run, outcome *Outcome, event int) bool {
	e := run.Event(event)
	answer := wrongAnswerOf(run, outcome)
	if answer != nil && answer.Peer != e.Node && run.RuleView(outcome.End, e.Rule).Protects == outcome.Broken.Name {
		return true // another node gave the wrong answer
	}
	first, end := run.Block(event)
	if w := writeOf(run, event); w >= 0 {
		return !isInterrupted(run, outcome, w)
	}
	if outcome.Broken.Index == 0 || !notedBefore(run, event, trace.Commit) && noteAfter(run, event, trace.Commit) < 0 {
		return false
	}
	before := run.State(first).Nodes[e.Node-1].Commit
	after := run.State(end).Nodes[e.Node-1].Commit
	return outcome.Broken.Index <= before || outcome.Broken.Index > after
}

// writeOf returns the Write event that a Rule event is about, or -1. The rule about writes is the
// last one that a node uses when it writes.
func writeOf(run *view.Run, event int) int {
	e := run.Event(event)
	first, end := run.Block(event)
	for i := event + 1; i < end; i++ {
		if run.Event(i).Kind == trace.Rule {
			return -1
		}
	}
	if first > 0 && run.Event(first-1).Kind == trace.Write && run.Event(first-1).Node == e.Node && run.Event(first-1).T == e.T {
		return first - 1
	}
	return -1
}

// isInterrupted reports whether a crash interrupted a write before the end.
func isInterrupted(run *view.Run, outcome *Outcome, write int) bool {
	w := run.Event(write)
	for i := write + 1; i < outcome.End.Events && run.Event(i).T <= consensus.Time(trace.Wide(w.B, w.C)); i++ {
		if e := run.Event(i); e.Kind == trace.WriteLost && e.Node == w.Node {
			return true
		}
	}
	return false
}

// candidate is a node that wants to lead a term.
type candidate struct {
	node consensus.NodeID
	term consensus.Term
}

// winners returns the nodes that were elected in the term of the last leader before a promise broke. It returns nil
// if the run had only one leader, because then the votes explain nothing.
func winners(run *view.Run, outcome *Outcome) map[candidate]bool {
	if !outcome.breaksPromise() || run.Protocol.IsByzantine() {
		return nil
	}
	won, last, leaders := map[candidate]bool{}, consensus.Term(0), 0
	for i := range outcome.End.Events {
		if run.Event(i).Kind != trace.Rule {
			continue
		}
		if role, term := roleAfter(run, i); role.Leads {
			leaders++
			if term != last {
				clear(won)
			}
			won[candidate{run.Event(i).Node, term}], last = true, term
		}
	}
	if leaders < 2 {
		return nil
	}
	return won
}

// voteOf returns the candidate that gets a vote at a Rule event. ok is false if there is no vote, or if the node
// votes for itself.
func voteOf(run *view.Run, event int) (c candidate, ok bool) {
	e := run.Event(event)
	if e.Kind != trace.Rule || e.Peer == consensus.None || e.Peer == e.Node {
		return c, false
	}
	if i := noteAfter(run, event, trace.Vote); i >= 0 && run.Event(i).Peer == e.Peer {
		return candidate{e.Peer, e.Term}, true
	}
	return c, false
}

// logsOfVote says why the log of a candidate was good enough for a vote, if its last entry is newer than the voter's.
func logsOfVote(run *view.Run, event int) string {
	e, st := run.Event(event), run.State(event)
	voter, asker := st.Node(e.Node), st.Node(e.Peer)
	own, other := voter.At(voter.Last()).Term, asker.At(asker.Last()).Term
	if own == 0 || own >= other {
		return ""
	}
	return texts.Get("story.newer-log", "node", e.Node.String(), "peer", e.Peer.String(), "termword", run.TermWord(),
		"own", run.TermText(own), "other", run.TermText(other))
}

// isDeposed reports whether a node does not lead any more at a moment.
func isDeposed(run *view.Run, leader consensus.NodeID, at view.Cursor) bool {
	n := run.State(at.Events).Node(leader)
	return n != nil && !(n.Up && run.Role(n.Role).Leads)
}

// noteAfter returns the first event of a kind between a Rule event and the next rule of the same step, or -1.
func noteAfter(run *view.Run, event int, kind trace.Kind) int {
	_, end := run.Block(event)
	for i := event + 1; i < end && run.Event(i).Kind != trace.Rule; i++ {
		if run.Event(i).Kind == kind {
			return i
		}
	}
	return -1
}

// describeConflict names the commands that two nodes have where their logs contradict each other. It returns "" if
// the commands are equal.
func describeConflict(run *view.Run, outcome *Outcome) string {
	i, st := outcome.Broken.Index, run.State(outcome.End.Events)
	node, peer := st.Node(outcome.Broken.Nodes[0]), st.Node(outcome.Broken.Nodes[1])
	if i == 0 || node == nil || peer == nil || !node.At(i).Set || !peer.At(i).Set {
		return ""
	}
	own, other := run.CellText(node.At(i)), run.CellText(peer.At(i))
	if own == other {
		return ""
	}
	return texts.Get("story.rivals", "node", node.ID.String(), "own", own, "peer", peer.ID.String(), "other", other)
}

// missedRule returns the rule that is off and explains the end best, and the names of others that are off and made a
// difference on the way there.
func missedRule(run *view.Run, outcome *Outcome) (off view.RuleView, others []string) {
	last := make([]int, len(run.Protocol.Rules)+1) // by rule: the last event at which it made a difference, from 1
	for i := range outcome.End.Events {
		if ruleMissed(run, i) {
			last[run.Event(i).Rule] = i + 1
		}
	}
	best := 0
	for id := 1; id < len(last); id++ {
		r := run.RuleView(outcome.End, consensus.RuleID(id))
		if !r.Off {
			continue
		}
		score := 1                             // a rule that made a difference wins, and then one that protects the broken promise
		if r.Protects == outcome.Broken.Name { // if no promise breaks, this prefers a rule that protects none
			score += run.Len()
		}
		if last[id] > 0 {
			score += 2*run.Len() + last[id]
			others = append(others, r.Name)
		}
		if score > best {
			off, best = r, score
		}
	}
	return off, slices.DeleteFunc(others, func(name string) bool { return name == off.Name })
}
