package walkthrough

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
)

// isPaxosRule reports whether an event is about a rule that Synod and Multi-Paxos share, such as "adopt".
func isPaxosRule(run *view.Run, event int, name string) bool {
	e := run.Event(event)
	if e.Kind != trace.Rule {
		return false
	}
	rule := run.Rule(e.RuleNumber())
	return rule != nil && rule.ID == run.Setup.Engine+"."+name
}

// explainPaxosLine returns the text of a line, extended so that it says which ballot starts and where the
// proposer's values come from. Lines of other algorithms keep their text.
func explainPaxosLine(run *view.Run, line narrate.Line) string {
	role, _ := roleAfter(run, line.Event)
	first, end := run.StepEvents(line.Event)
	text := line.Text
	for i := first; i < end; i++ {
		switch {
		case isPaxosRule(run, i, "prepare") && isPaxosRule(run, line.Event, "adopt-highest"):
			text = narrate.Sentence(run, i) // the line is about the proposer's own promise
		case isPaxosRule(run, i, "adopt") && role.IsLeader && !isSkippedCheck(run, i):
			text = run.Lang.Join(text, explainAdoption(run, i))
		}
	}
	return text
}

// explainAdoption names the acceptor whose value a proposer adopts at an event. It returns "" if the proposer is free to
// propose its own value, or if it does not adopt the one with the highest ballot.
func explainAdoption(run *view.Run, event int) string {
	e := run.Event(event)
	adopted := e.SentenceValues(run.Protocol)
	for i := event - 1; i >= 0; i-- {
		report := run.Event(i)
		if report.Node != e.Node || !isPaxosRule(run, i, "adopt-highest") || report.SentenceValues(run.Protocol).A != adopted.A {
			continue
		}
		if isSkippedCheck(run, i) || report.Term != consensus.Term(adopted.B) {
			break
		}
		// Later reports of lower ballots name the highest ballot too, so the acceptor is the one that holds it.
		if acceptor := run.State(i).Node(report.Peer); acceptor != nil && acceptor.At(consensus.Index(adopted.A)).Term == report.Term {
			return run.Lang.Get("story.adopts", "node", e.Node.String(), "peer", report.Peer.String(),
				"term", run.TermText(report.Term), "index", wording.FormatInt(int64(adopted.A)))
		}
	}
	return ""
}

// describeMixedQuorum returns a sentence if, at an event, a proposer completes a quorum with acceptors that have only
// accepted an earlier ballot. Otherwise it returns "".
func describeMixedQuorum(run *view.Run, event int) string {
	tally := findBeforeRule(run, event, trace.Tally)
	if !isPaxosRule(run, event, "chosen-by-quorum") || tally < 0 {
		return ""
	}
	if rule, _ := run.Protocol.Rule(run.Setup.Engine + ".count-one-ballot"); !run.State(event).RulesOff.Has(rule) {
		return "" // an acceptor with an earlier ballot has then lost what it accepted
	}
	e, counted := run.Event(event), run.Event(tally).NodeSet()
	values := e.SentenceValues(run.Protocol)
	var outdated consensus.NodeSet
	for _, id := range counted.Members() {
		if ballot := run.State(event).Node(id).At(consensus.Index(values.A)).Term; ballot > 0 && ballot < e.Term {
			outdated.Add(id)
		}
	}
	if outdated.Len() == 0 || counted.Len() < int(values.C) {
		return ""
	}
	return run.Lang.Get("story.mixed-quorum", "node", e.Node.String(), "names", run.Names(counted),
		"others", run.Names(outdated), "term", run.TermText(e.Term))
}
