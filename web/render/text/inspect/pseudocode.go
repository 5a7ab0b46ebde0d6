package inspect

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// CodeBlock is a titled section of the pseudocode.
type CodeBlock struct {
	Title       string
	Lines       []CodeLine
	Highlighted bool // true if any of its lines is highlighted
}

// CodeLine is a line of the pseudocode.
type CodeLine struct {
	Text        string
	Indent      int
	Rules       []consensus.RuleNumber // a click on the line explains them
	Highlighted bool                   // one of the rules fired in the step that is shown
	Off         bool                   // one of the rules is switched off
}

// firedRulesLookback bounds how many events back LastRuleEvents searches.
const firedRulesLookback = 512

// LastFiredRules returns the rules of [LastRuleEvents].
func LastFiredRules(run *view.Run, at view.Cursor, node consensus.NodeID) (set consensus.RuleSet) {
	for _, i := range LastRuleEvents(run, at, node) {
		set = set.With(run.Event(i).RuleNumber())
	}
	return set
}

// SendingEvent returns the index of the last event of the step that sent a message in flight. ok is false if no rule
// fired in that step.
func SendingEvent(run *view.Run, at view.Cursor, message uint32) (event int, ok bool) {
	flight := run.State(at.Events).Flight(message)
	for i := min(at.Events, run.Len()) - 1; flight != nil && i >= 0 && run.Event(i).T >= flight.SentAt; i-- {
		if e := run.Event(i); e.Kind == trace.Send && e.ID == message {
			first, end := run.StepEvents(i)
			fired := LastRuleEvents(run, view.Cursor{T: e.T, Events: end}, consensus.None)
			return end - 1, len(fired) > 0 && fired[0] >= first
		}
	}
	return 0, false
}

// LastRuleEvents finds the last step before the cursor in which any rule fired, and returns the indexes of its Rule events,
// the latest first. It looks at the steps of one node, or of all nodes if node is None.
func LastRuleEvents(run *view.Run, at view.Cursor, node consensus.NodeID) (events []int) {
	n := min(at.Events, run.Len())
	for i := n - 1; i >= 0 && n-i <= firedRulesLookback; i-- {
		e := run.Event(i)
		if e.Kind != trace.Rule || node.IsNode() && e.Node != node {
			continue
		}
		first, _ := run.StepEvents(i)
		for ; i >= first; i-- {
			if e := run.Event(i); e.Kind == trace.Rule && run.Rule(e.RuleNumber()) != nil && e.RuleNumber() <= view.RuleSetSize {
				events = append(events, i)
			}
		}
		return events
	}
	return nil
}

// Pseudocode returns the algorithm's pseudocode as it is at the cursor. A line is highlighted if one of its rules is in
// highlight. Lines whose rules are not in use are left out, unless includeUnused is set.
func Pseudocode(run *view.Run, at view.Cursor, highlight consensus.RuleSet, includeUnused bool) []CodeBlock {
	st := run.State(at.Events)
	var blocks []CodeBlock
	for i := range run.Protocol.Pseudocode {
		source := &run.Protocol.Pseudocode[i]
		used := includeUnused || len(source.Rules) == 0
		line := CodeLine{Text: run.Lang.Say(source.Text), Indent: int(source.Indent)}
		for _, id := range source.Rules {
			if r, ok := run.Protocol.Rule(id); ok {
				line.Rules = append(line.Rules, r)
				line.Highlighted = line.Highlighted || highlight.Has(r)
				line.Off = line.Off || st.RulesOff.Has(r)
				used = used || run.IsRuleInUse(st, r)
			}
		}
		if !used {
			continue
		}
		if n := len(blocks); n == 0 || blocks[n-1].Title != run.Lang.Say(source.Block) {
			blocks = append(blocks, CodeBlock{Title: run.Lang.Say(source.Block)})
		}
		b := &blocks[len(blocks)-1]
		b.Highlighted = b.Highlighted || line.Highlighted
		b.Lines = append(b.Lines, line)
	}
	return blocks
}

// RuleView explains a rule.
type RuleView struct {
	ID            consensus.RuleNumber
	Key           string // "raft.vote-once": the name in actions
	Name          string // "One vote per term"
	Source        string // the place in the paper
	Description   string
	Protects      string // the invariant's name; "" when it protects none
	EffectWhenOff string
	Switchable    bool
	Off           bool // the rule is switched off at the cursor
}

// Rule explains a rule. It returns the zero value for an unknown rule.
func Rule(run *view.Run, at view.Cursor, id consensus.RuleNumber) RuleView {
	r := run.Rule(id)
	if r == nil {
		return RuleView{}
	}
	v := RuleView{
		ID: id, Key: r.ID, Name: wording.RuleName(run, id), Source: run.Lang.Say(r.Source), Description: wording.RuleDescription(run, id),
		Switchable: r.Switchable, Off: run.State(at.Events).RulesOff.Has(id),
	}
	if r.Switchable {
		v.EffectWhenOff = run.Lang.Say(r.WhenOff)
	}
	if inv := run.Invariant(r.Protects); inv != nil {
		v.Protects = run.Lang.Say(inv.Name)
	}
	return v
}
