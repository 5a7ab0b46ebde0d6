package walkthrough

import (
	"cmp"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
)

// The weights of titles, from the least to the most important. A step gets the title with the highest weight.
const (
	weightMinor        = iota + 1 // entries, requests, answers
	weightFault                   // a node or a link fails, or works again
	weightForgotten               // a node restarts without a command that it had
	weightLostResponse            // a client misses the response to a request that was applied
	weightVote                    // a node votes for the last leader
	weightCandidacy               // a node wants to lead
	weightCrash                   // a node crashes: a new step begins
	weightLeader                  // a node leads: a new step begins
	weightLie                     // a node lies
	weightSkippedCheck            // a node skips a check, because its rule is off
	weightViolation               // the guarantee breaks
)

// titleOf returns a title for a line of the feed, and its weight: 0 if a walkthrough may leave the line
// out. If withAttempts is set, attempts to lead have a weight too. isDecisiveSkip is true if the line is about a
// skipped check that led to the outcome.
func titleOf(run *view.Run, line narrate.Line, withAttempts, isDecisiveSkip bool) (title string, weight int) {
	e := run.Event(line.Event)
	node := e.Node.String()
	switch e.Kind {
	case trace.Signal:
		if e.Exit() == trace.ExitKilled {
			return run.Lang.Get("story.kill", "node", node), weightCrash
		}
		return run.Lang.Get("story.stop", "node", node), weightCrash
	case trace.Crash, trace.WriteLost:
		if e.Kind == trace.Crash && e.Exit() != trace.ExitCrashed {
			return run.Lang.Get("story.exit", "node", node), weightMinor
		}
		return run.Lang.Get("story.crash", "node", node), weightCrash
	case trace.Boot:
		if e.T > 0 {
			return run.Lang.Get("story.boot", "node", node), weightFault
		}
	case trace.Partition, trace.Cut:
		if e.Kind == trace.Partition && e.NodeSet().Len() == 0 { // the partition ends
			return run.Lang.Get("story.heal"), weightMinor
		}
		return run.Lang.Get("story.cut"), weightFault
	case trace.Delay:
		return run.Lang.Get("story.delay"), weightFault
	case trace.Send: // the feed shows a Send event only if it is a lie
		return run.Lang.Get("story.lies", "node", node), weightLie
	case trace.Wipe:
		return run.Lang.Get("story.wipe", "node", node), weightCrash
	case trace.Operate:
		return run.Lang.Get("story.operate"), weightFault
	case trace.Heal:
		return run.Lang.Get("story.heal"), weightMinor
	case trace.Rule:
		if isDecisiveSkip {
			return run.Lang.Get("story.missing"), weightSkippedCheck
		}
		if candidacyKey(run) == "" { // without elections, decisions get the titles
			return decisionTitle(run, e)
		}
		return electionTitle(run, line.Event, withAttempts)
	}
	return "", 0
}

// electionTitle returns a title and its weight if a node becomes leader at a Rule event, or, if withAttempts is set,
// tries to. Otherwise the weight is 0.
func electionTitle(run *view.Run, event int, withAttempts bool) (title string, weight int) {
	node := run.Event(event).Node
	role, term := roleAfter(run, event)
	switch {
	case role.IsLeader:
		return strings.TrimSuffix(narrate.LeaderSentence(run, node, term), run.Lang.Get("list.stop")), weightLeader
	case isSkippedCheck(run, event): // a skipped check that did not lead to the outcome
		return "", 0
	case withAttempts && (role.CollectsVotes || becameCandidate(run, event)):
		return run.Lang.Get(candidacyKey(run), "node", node.String()), weightCandidacy
	}
	return "", 0
}

// decisionTitle returns a title and its weight if e is the rule by which a Byzantine algorithm decides a value.
// Otherwise the weight is 0.
func decisionTitle(run *view.Run, e *trace.Event) (title string, weight int) {
	if decides, _ := run.Protocol.Rule(run.Protocol.Byzantine.DecisionRule); e.RuleNumber() == decides {
		return run.Lang.Get("story.decides", "node", e.Node.String()), weightVote
	}
	return "", 0
}

// isSkippedCheck reports whether a node skips a check at an event: a rule is off that would have made it act differently.
func isSkippedCheck(run *view.Run, event int) bool {
	e := run.Event(event)
	return e.Kind == trace.Rule && run.State(event).RulesOff.Has(e.RuleNumber()) && run.Protocol.Rules[e.RuleNumber()-1].IsDecisive(e.Outcome())
}

// minorTitle returns a title for a line to which titleOf gives no weight.
func minorTitle(run *view.Run, event int) string {
	key := "story.adds"
	switch {
	case run.Event(event).Kind == trace.Response:
		key = "story.answer"
	case run.Event(event).Kind == trace.Invoke, run.Event(event).Kind == trace.Retry:
		key = "story.asks"
	case removesEntries(run, event), occursBeforeRule(run, event, trace.Truncate):
		key = "story.removes"
	case occursBeforeRule(run, event, trace.Commit):
		key = "story.commits"
	}
	return run.Lang.Get(key, "node", run.Name(run.Event(event).Node))
}

// roleAfter returns the role that a node takes right after an event, and its term. It returns zero values if the
// node keeps its role.
func roleAfter(run *view.Run, event int) (role spec.RoleInfo, term consensus.Term) {
	e := run.Event(event)
	for i := event + 1; i < run.Len() && run.Event(i).T == e.T; i++ {
		switch next := run.Event(i); next.Kind {
		case trace.Rule, trace.Deliver, trace.TimerFire, trace.Write:
			return role, 0 // the next rule or the next step of a node has begun
		case trace.Role:
			if next.Node == e.Node {
				return run.Role(next.Role()), cmp.Or(e.Term, run.State(i + 1).Nodes[e.Node-1].Term)
			}
		}
	}
	return role, 0
}

// becameCandidate reports whether a node took a role that seeks leadership just before a Rule event.
func becameCandidate(run *view.Run, event int) bool {
	e := run.Event(event)
	for i := event - 1; i >= 0 && run.Event(i).Kind != trace.Rule && run.Event(i).T == e.T; i-- {
		if earlier := run.Event(i); earlier.Kind == trace.Role && earlier.Node == e.Node {
			return run.Role(earlier.Role()).CollectsVotes
		}
	}
	return false
}

// changesLog reports whether a rule added, removed or committed entries. In the trace, Entry and Commit events come
// before the Rule event, and a Truncate event comes after it.
func changesLog(run *view.Run, event int) bool {
	return removesEntries(run, event) || occursBeforeRule(run, event, trace.Entry) || occursBeforeRule(run, event, trace.Commit)
}

// removesEntries reports whether a node truncates its log right after a Rule event.
func removesEntries(run *view.Run, event int) bool {
	return event+1 < run.Len() && run.Event(event+1).Kind == trace.Truncate
}

// occursBeforeRule reports whether a node has an event of a kind between a Rule event and the previous rule at the
// same time.
func occursBeforeRule(run *view.Run, event int, kind trace.Kind) bool {
	return findBeforeRule(run, event, kind) >= 0
}

// findBeforeRule returns the last event that occursBeforeRule looks for, or -1.
func findBeforeRule(run *view.Run, event int, kind trace.Kind) int {
	e := run.Event(event)
	for i := event - 1; i >= 0; i-- {
		earlier := run.Event(i)
		if earlier.Kind == trace.Rule || earlier.T != e.T || earlier.Node != e.Node {
			break
		}
		if earlier.Kind == kind {
			return i
		}
	}
	return -1
}

// candidacyKey returns the key of the title for a node that asks for votes, or "" if leaders take turns without elections.
func candidacyKey(run *view.Run) string {
	switch run.Protocol.Leadership {
	case spec.LeaderRotating:
		return ""
	case spec.LeaderNone:
		return "story.prepares"
	}
	return "story.seeks"
}
