package walkthrough

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// decisiveSkippedChecks returns the skipped checks that led to the outcome, as a set of event indexes. A node skips a
// check when a rule is off that would have made it act differently. Harmless ones are left out, unless all are harmless.
func decisiveSkippedChecks(run *view.Run, outcome *Outcome) map[int]bool {
	all, harmful := map[int]bool{}, map[int]bool{}
	lastByTopic := map[topic]int{}
	for i := range outcome.End.Events {
		if !isSkippedCheck(run, i) {
			continue
		}
		all[i] = true
		if isHarmless(run, outcome, i) {
			continue
		}
		eventTopic := topicOf(run.Event(i))
		if earlier := lastByTopic[eventTopic]; earlier > 0 && wrongResponseOf(run, outcome) != nil {
			delete(harmful, earlier) // only the last skipped check on a topic led to the wrong answer
		}
		harmful[i] = true
		lastByTopic[eventTopic] = i
	}
	if len(harmful) == 0 {
		return all
	}
	return harmful
}

// wrongResponseOf returns the wrong answer with which the run ends, or nil if it ends in another way.
func wrongResponseOf(run *view.Run, outcome *Outcome) *trace.Event {
	if outcome.violatesInvariant() && run.Event(outcome.Violation.Event).Kind == trace.Response {
		return run.Event(outcome.Violation.Event)
	}
	return nil
}

// isHarmless reports whether the check that was skipped at an event had no effect on the outcome.
func isHarmless(run *view.Run, outcome *Outcome, event int) bool {
	if isWrongResponseFromOtherNode(run, outcome, event) {
		return true
	}
	if write := writeOf(run, event); write >= 0 {
		return !isWriteInterrupted(run, outcome, write)
	}
	return isHarmlessCommit(run, outcome, event)
}

// isWrongResponseFromOtherNode reports whether the rule of an event protects against the wrong answer that ends the run,
// but that answer came from a different node.
func isWrongResponseFromOtherNode(run *view.Run, outcome *Outcome, event int) bool {
	e := run.Event(event)
	answer := wrongResponseOf(run, outcome)
	if answer == nil || answer.Peer == e.Node {
		return false
	}
	return inspect.Rule(run, outcome.End, e.RuleNumber()).Protects == outcome.Violation.Name
}

// isHarmlessCommit reports whether a node commits entries at a Rule event, but not the entry at which the logs contradict
// each other in the end, or only after the damage is done. It returns false if the outcome is not about such an entry.
func isHarmlessCommit(run *view.Run, outcome *Outcome, event int) bool {
	commits := occursBeforeRule(run, event, trace.Commit) || findAfterRule(run, event, trace.Commit) >= 0
	if outcome.Violation.Index == 0 || !commits {
		return false
	}
	if outcome.hasPrecursor() && event > outcome.Precursor.Event { // the rule would only postpone the harm
		return true
	}
	node := run.Event(event).Node
	first, end := run.StepEvents(event)
	commitBefore := run.State(first).Node(node).Commit
	commitAfter := run.State(end).Node(node).Commit
	return outcome.Violation.Index <= commitBefore || outcome.Violation.Index > commitAfter
}

// writeOf returns the index of the Write event that a Rule event is about, or -1. When a node writes to its disk, the
// trace has the Write event just before the events of that step, and the last Rule event of the step is about the write.
func writeOf(run *view.Run, event int) int {
	e := run.Event(event)
	first, end := run.StepEvents(event)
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

// isWriteInterrupted reports whether a crash interrupted the disk write that began at an event.
func isWriteInterrupted(run *view.Run, outcome *Outcome, writeEvent int) bool {
	w := run.Event(writeEvent)
	for i := writeEvent + 1; i < outcome.End.Events && run.Event(i).T <= w.DurableAt(); i++ {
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

// electedCandidates returns the nodes that were elected in the term of the last leader before a guarantee broke. It
// returns nil if the run had only one leader, because then the votes explain nothing.
func electedCandidates(run *view.Run, outcome *Outcome) map[candidate]bool {
	if !outcome.violatesInvariant() || candidacyKey(run) == "" {
		return nil
	}
	elected := map[candidate]bool{}
	var lastTerm consensus.Term
	leaderCount := 0
	for i := range outcome.End.Events {
		if run.Event(i).Kind != trace.Rule {
			continue
		}
		if role, term := roleAfter(run, i); role.IsLeader {
			leaderCount++
			if term != lastTerm {
				clear(elected)
			}
			elected[candidate{run.Event(i).Node, term}] = true
			lastTerm = term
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
	voterTerm := voter.At(voter.LastIndex()).Term
	candidateTerm := candidateNode.At(candidateNode.LastIndex()).Term
	if voterTerm == 0 || voterTerm >= candidateTerm {
		return ""
	}
	return run.Lang.Get("story.newer-log", "node", e.Node.String(), "peer", e.Peer.String(), "termword", run.TermWord(),
		"own", run.TermText(voterTerm), "other", run.TermText(candidateTerm))
}

// isDeposed reports whether a former leader no longer leads at a moment. It returns false for None.
func isDeposed(run *view.Run, leader consensus.NodeID, at view.Cursor) bool {
	n := run.State(at.Events).Node(leader)
	return n != nil && !(n.Up && run.Role(n.Role).IsLeader)
}

// findAfterRule returns the first event of a kind between a Rule event and the next rule of the same step, or -1.
func findAfterRule(run *view.Run, event int, kind trace.Kind) int {
	_, end := run.StepEvents(event)
	for i := event + 1; i < end && run.Event(i).Kind != trace.Rule; i++ {
		if run.Event(i).Kind == kind {
			return i
		}
	}
	return -1
}

// describeConflict names the commands that two nodes have where their logs contradict each other. It returns "" if
// the violation is not about two different commands.
func describeConflict(run *view.Run, outcome *Outcome) string {
	if entries, areNamed := run.Index.Conflicts[outcome.Violation.Event]; areNamed && shape.Of(run).Traits().HasChoices {
		return describeReplacement(run, &outcome.Violation, entries[0])
	}

	index := outcome.Violation.Index
	st := run.State(outcome.End.Events)
	node := st.Node(outcome.Violation.Nodes[0])
	peer := st.Node(outcome.Violation.Nodes[1])
	hasEntry := func(n *trace.Node) bool { return n != nil && n.At(index).HasEntry }
	if index == 0 || !hasEntry(node) || !hasEntry(peer) {
		return ""
	}

	nodeCommand := describeEntry(run, node.At(index))
	peerCommand := describeEntry(run, peer.At(index))
	if nodeCommand == peerCommand {
		return ""
	}
	return run.Lang.Get("story.rivals", "node", node.ID.String(), "own", nodeCommand, "peer", peer.ID.String(), "other", peerCommand)
}

// describeReplacement names the command that a node has overwritten with an entry in the step of a violation, if any.
func describeReplacement(run *view.Run, violation *narrate.Violation, entry trace.Cell) string {
	first, _ := run.StepEvents(violation.Event)
	old := run.State(first).Node(violation.Nodes[0]).At(violation.Index)
	if !old.HasEntry || view.EqualCommand(old, entry) {
		return ""
	}
	return run.Lang.Get("story.replaced", "node", violation.Nodes[0].String(), "other", describeEntry(run, old))
}

// recallResponse repeats what the client with the wrong answer was last told after the precursor, because that answer
// may only be wrong together with the earlier one. It returns "" if there is no such response.
func recallResponse(run *view.Run, outcome *Outcome) string {
	wrong := wrongResponseOf(run, outcome)
	if wrong == nil || !outcome.hasPrecursor() {
		return ""
	}
	for i := outcome.Violation.Event - 1; i > outcome.Precursor.Event; i-- {
		if e := run.Event(i); e.Kind == trace.Response && e.Node == wrong.Node {
			return run.Lang.Get("story.earlier", "client", run.Name(e.Node), "command", run.Command(e.Node, e.Seq()),
				"result", run.TranslateResponse(run.Text(e.TextID())))
		}
	}
	return ""
}

// describeEntry describes an entry. One that was on a disk at the start has no client that a reader would know.
func describeEntry(run *view.Run, entry trace.Cell) string {
	if entry.Client.IsClient() && int(entry.Client-consensus.ClientFirst) >= run.Setup.Clients && len(run.Setup.Disks) > 0 {
		return wording.QuoteText(wording.CommandText(run, run.CellCommand(entry)))
	}
	return wording.CellText(run, entry)
}

// suspectRule is a rule that is off, with the evidence that it caused the outcome.
type suspectRule struct {
	inspect.RuleView
	lastSkipEvent     int  // the last event at which its check was skipped; -1: none
	protectsInvariant bool // the rule protects the guarantee that breaks first; in a stall, it protects no guarantee
}

func (r suspectRule) wasSkipped() bool { return r.lastSkipEvent >= 0 }

// mainDisabledRule returns the rule that is off and explains the outcome best, or the zero value if no rule is off. It
// also returns the names of the other rules whose checks were skipped.
func mainDisabledRule(run *view.Run, outcome *Outcome) (bestRule inspect.RuleView, others []string) {
	suspects := suspectRules(run, outcome)
	if len(suspects) == 0 {
		return inspect.RuleView{}, nil
	}
	best := slices.MaxFunc(suspects, func(a, b suspectRule) int {
		return cmp.Or(
			compareBools(a.wasSkipped(), b.wasSkipped()),
			compareBools(a.protectsInvariant, b.protectsInvariant),
			cmp.Compare(a.lastSkipEvent, b.lastSkipEvent),
		)
	})
	for _, r := range suspects {
		if r.wasSkipped() && r.Name != best.Name {
			others = append(others, r.Name)
		}
	}
	return best.RuleView, others
}

// suspectRules returns the rules that are off at the end of the run.
func suspectRules(run *view.Run, outcome *Outcome) (suspects []suspectRule) {
	lastSkipByRule := map[consensus.RuleNumber]int{}
	for i := range outcome.End.Events {
		if isSkippedCheck(run, i) {
			lastSkipByRule[run.Event(i).RuleNumber()] = i
		}
	}
	for i := range run.Protocol.Rules {
		rule := inspect.Rule(run, outcome.End, consensus.RuleNumber(i+1))
		if !rule.Off {
			continue
		}
		firstBroken := cmp.Or(outcome.Precursor.Name, outcome.Violation.Name)
		suspect := suspectRule{RuleView: rule, lastSkipEvent: -1, protectsInvariant: rule.Protects == firstBroken}
		if event, ok := lastSkipByRule[rule.ID]; ok {
			suspect.lastSkipEvent = event
		}
		suspects = append(suspects, suspect)
	}
	return suspects
}

// compareBools orders false before true.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}
