package lesson

import (
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// decisiveMisses returns the misses that led to the outcome, as a set of event indexes. A miss is an event at which a
// rule that is off would have made a difference. Harmless misses, such as a write that no crash interrupts, are left
// out, unless all misses are harmless.
func decisiveMisses(run *view.Run, outcome *Outcome) map[int]bool {
	all, harmful, lastByTopic := map[int]bool{}, map[int]bool{}, map[topic]int{}
	for i := range outcome.End.Events {
		if !isRuleMissed(run, i) {
			continue
		}
		all[i] = true
		if isHarmless(run, outcome, i) {
			continue
		}
		eventTopic := topicOf(run.Event(i))
		if wrongAnswerOf(run, outcome) != nil && lastByTopic[eventTopic] > 0 {
			delete(harmful, lastByTopic[eventTopic]) // only the last miss on this topic led to the wrong answer
		}
		harmful[i], lastByTopic[eventTopic] = true, i
	}
	if len(harmful) == 0 {
		return all
	}
	return harmful
}

// wrongAnswerOf returns the wrong answer with which the run ends, or nil if it ends in another way.
func wrongAnswerOf(run *view.Run, outcome *Outcome) *trace.Event {
	if outcome.breaksPromise() && run.Event(outcome.Breach.Event).Kind == trace.Answer {
		return run.Event(outcome.Breach.Event)
	}
	return nil
}

// isHarmless reports whether a missed rule had no effect on the end of the story. That is the case if the node's write
// was not interrupted, if its commit does not include the broken index, or if another node gave the wrong answer.
func isHarmless(run *view.Run, outcome *Outcome, event int) bool {
	e := run.Event(event)
	answer := wrongAnswerOf(run, outcome)
	if answer != nil && answer.Peer != e.Node && run.RuleView(outcome.End, e.Rule).Protects == outcome.Breach.Name {
		return true // another node gave the wrong answer
	}
	first, end := run.Block(event)
	if w := writeOf(run, event); w >= 0 {
		return !isInterrupted(run, outcome, w)
	}
	commits := occursBeforeRule(run, event, trace.Commit) || findAfterRule(run, event, trace.Commit) >= 0
	if outcome.Breach.Index == 0 || !commits {
		return false
	}
	commitBefore := run.State(first).Nodes[e.Node-1].Commit
	commitAfter := run.State(end).Nodes[e.Node-1].Commit
	return outcome.Breach.Index <= commitBefore || outcome.Breach.Index > commitAfter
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
	if first > 0 {
		if previous := run.Event(first - 1); previous.Kind == trace.Write && previous.Node == e.Node && previous.T == e.T {
			return first - 1
		}
	}
	return -1
}

// isInterrupted reports whether a crash interrupted a write before the end.
func isInterrupted(run *view.Run, outcome *Outcome, write int) bool {
	w := run.Event(write)
	writeEnd := consensus.Time(trace.Wide(w.B, w.C))
	for i := write + 1; i < outcome.End.Events && run.Event(i).T <= writeEnd; i++ {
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

// electedCandidates returns the nodes that were elected in the term of the last leader before a promise broke. It
// returns nil if the run had only one leader, because then the votes explain nothing.
func electedCandidates(run *view.Run, outcome *Outcome) map[candidate]bool {
	if !outcome.breaksPromise() || run.Protocol.IsByzantine() {
		return nil
	}
	elected, lastTerm, leaderCount := map[candidate]bool{}, consensus.Term(0), 0
	for i := range outcome.End.Events {
		if run.Event(i).Kind != trace.Rule {
			continue
		}
		if role, term := roleAfter(run, i); role.IsLeader {
			leaderCount++
			if term != lastTerm {
				clear(elected)
			}
			elected[candidate{run.Event(i).Node, term}], lastTerm = true, term
		}
	}
	if leaderCount < 2 {
		return nil
	}
	return elected
}

// voteOf returns the candidate that gets a vote at a Rule event. ok is false if there is no vote, or if the node
// votes for itself.
func voteOf(run *view.Run, event int) (c candidate, ok bool) {
	e := run.Event(event)
	if e.Kind != trace.Rule || e.Peer == consensus.None || e.Peer == e.Node {
		return c, false
	}
	if i := findAfterRule(run, event, trace.Vote); i >= 0 && run.Event(i).Peer == e.Peer {
		return candidate{e.Peer, e.Term}, true
	}
	return c, false
}

// explainVoteByLogs returns a sentence about why the log of a candidate was good enough for a vote. It returns ""
// unless the voter has entries and the candidate's last entry has a higher term.
func explainVoteByLogs(run *view.Run, event int) string {
	e, st := run.Event(event), run.State(event)
	voter, candidateNode := st.Node(e.Node), st.Node(e.Peer)
	voterTerm, candidateTerm := voter.At(voter.LastIndex()).Term, candidateNode.At(candidateNode.LastIndex()).Term
	if voterTerm == 0 || voterTerm >= candidateTerm {
		return ""
	}
	return texts.Get("story.newer-log", "node", e.Node.String(), "peer", e.Peer.String(), "termword", run.TermWord(),
		"own", run.TermText(voterTerm), "other", run.TermText(candidateTerm))
}

// isDeposed reports whether a node does not lead any more at a moment.
func isDeposed(run *view.Run, leader consensus.NodeID, at view.Cursor) bool {
	n := run.State(at.Events).Node(leader)
	return n != nil && !(n.Up && run.Role(n.Role).IsLeader)
}

// findAfterRule returns the first event of a kind between a Rule event and the next rule of the same step, or -1.
func findAfterRule(run *view.Run, event int, kind trace.Kind) int {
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
	index, st := outcome.Breach.Index, run.State(outcome.End.Events)
	node, peer := st.Node(outcome.Breach.Nodes[0]), st.Node(outcome.Breach.Nodes[1])
	if index == 0 || node == nil || peer == nil || !node.At(index).HasEntry || !peer.At(index).HasEntry {
		return ""
	}
	nodeCommand, peerCommand := run.CellText(node.At(index)), run.CellText(peer.At(index))
	if nodeCommand == peerCommand {
		return ""
	}
	return texts.Get("story.rivals", "node", node.ID.String(), "own", nodeCommand, "peer", peer.ID.String(), "other", peerCommand)
}

// mainDisabledRule returns the rule that is off and explains the outcome best. It also returns the names of the other
// rules that are off and would have made a difference.
func mainDisabledRule(run *view.Run, outcome *Outcome) (bestRule view.RuleView, others []string) {
	lastMiss := make([]int, len(run.Protocol.Rules)+1) // by rule: 1 + the index of its last miss; 0 if it has none
	for i := range outcome.End.Events {
		if isRuleMissed(run, i) {
			lastMiss[run.Event(i).Rule] = i + 1
		}
	}
	bestScore := 0
	for id := 1; id < len(lastMiss); id++ {
		r := run.RuleView(outcome.End, consensus.RuleID(id))
		if !r.Off {
			continue
		}
		// A rule with a miss ranks first, and then a rule that protects the broken promise. The later miss breaks a tie.
		// run.Len() is the unit of the score, because no event index is larger.
		score := 1
		if r.Protects == outcome.Breach.Name { // if no promise breaks, this prefers a rule that protects none
			score += run.Len()
		}
		if lastMiss[id] > 0 {
			score += 2*run.Len() + lastMiss[id]
			others = append(others, r.Name)
		}
		if score > bestScore {
			bestRule, bestScore = r, score
		}
	}
	return bestRule, slices.DeleteFunc(others, func(name string) bool { return name == bestRule.Name })
}
