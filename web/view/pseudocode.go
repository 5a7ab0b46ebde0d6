package view

import (
	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// CodeBlock is a box of the pseudocode.
type CodeBlock struct {
	Title string
	Lines []CodeLine
	Lit   bool // one of its lines is lit
}

// CodeLine is a line of the pseudocode.
type CodeLine struct {
	Text   string
	Indent int
	Rules  []consensus.RuleID // a click on the line explains them
	Lit    bool               // one of them fired in the step that is shown
	Off    bool               // one of them is switched off
}

// appliedRulesReach bounds how many events back AppliedRules searches.
const appliedRulesReach = 512

// AppliedRules returns the rules that fired in the last step before the cursor in which any rule fired. It looks at the steps
// of one node, or of all nodes if node is None.
func (s *Run) AppliedRules(at Cursor, node consensus.NodeID) consensus.RuleSet {
	var set consensus.RuleSet
	n := min(at.Events, s.Len())
	for i := n - 1; i >= 0 && n-i <= appliedRulesReach; i-- {
		e := s.Event(i)
		if e.Kind != trace.Rule || node.IsNode() && e.Node != node {
			continue
		}
		first, _ := s.Block(i)
		for ; i >= first; i-- {
			if e := s.Event(i); e.Kind == trace.Rule && s.rule(e.Rule) != nil && e.Rule <= ruleSetSize {
				set = set.With(e.Rule)
			}
		}
		return set
	}
	return set
}

// Code returns the pseudocode. A line is highlighted if one of its rules is in lit. It is marked as off if one of its
// rules is switched off at the cursor. Unless all is set, lines whose rules are not in use are left out.
func (s *Run) Code(at Cursor, lit consensus.RuleSet, all bool) []CodeBlock {
	st := s.State(at.Events)
	var blocks []CodeBlock
	for i := range s.Protocol.Code {
		c := &s.Protocol.Code[i]
		used := all || len(c.Rules) == 0
		line := CodeLine{Text: texts.Say(c.Text), Indent: int(c.Indent)}
		for _, id := range c.Rules {
			if r, ok := s.Protocol.Rule(id); ok {
				line.Rules = append(line.Rules, r)
				line.Lit = line.Lit || lit.Has(r)
				line.Off = line.Off || st.Off.Has(r)
				used = used || s.InUse(st, r)
			}
		}
		if !used {
			continue
		}
		if n := len(blocks); n == 0 || blocks[n-1].Title != texts.Say(c.Block) {
			blocks = append(blocks, CodeBlock{Title: texts.Say(c.Block)})
		}
		b := &blocks[len(blocks)-1]
		b.Lit = b.Lit || line.Lit
		b.Lines = append(b.Lines, line)
	}
	return blocks
}

// RuleView explains a rule.
type RuleView struct {
	ID          consensus.RuleID
	Key         string // "raft.vote-once": the name in actions
	Name        string // "One vote per term"
	Source      string // the place in the paper
	Description string
	Protects    string // the invariant's name; "" when it protects none
	Without     string // what happens when the rule is off
	Switchable  bool
	Off         bool // the rule is switched off at the cursor
}

// RuleView explains a rule. It returns the zero value for an unknown rule.
func (s *Run) RuleView(at Cursor, id consensus.RuleID) RuleView {
	r := s.rule(id)
	if r == nil {
		return RuleView{}
	}
	v := RuleView{
		ID: id, Key: r.ID, Name: s.RuleName(id), Source: texts.Say(r.Source), Description: s.RuleDescription(id),
		Switchable: r.Switchable, Off: s.State(at.Events).Off.Has(id),
	}
	if r.Switchable {
		v.Without = texts.Say(r.Without)
	}
	if inv := s.invariant(r.Protects); inv != nil {
		v.Protects = texts.Say(inv.Name)
	}
	return v
}
