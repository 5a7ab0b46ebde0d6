package raft

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/spec"
)

func TestTableOfRulesIsComplete(t *testing.T) {
	if len(ruleTable) > 64 {
		t.Errorf("%d rules do not fit into a RuleSet", len(ruleTable))
	}
	seen := map[string]bool{}
	for i, r := range ruleTable {
		if !strings.HasPrefix(r.ID, "raft.") || seen[r.ID] {
			t.Errorf(`rule %d has the ID %q; give it a row with a unique ID that begins with "raft."`, i+1, r.ID)
		}
		seen[r.ID] = true
		if r.Source == "" || len(r.Sentences) == 0 || !strings.HasSuffix(r.Description, ".") {
			t.Errorf("%s needs a Source, Sentences, and a Description that ends in a period", r.ID)
		}
		if r.Switchable != (r.WhenOff != "") {
			t.Errorf("%s: set both Switchable and WhenOff, or neither", r.ID)
		}
		if r.Protects != "" && !slices.ContainsFunc(invariantTable, func(v spec.Invariant) bool { return v.ID == r.Protects }) {
			t.Errorf("%s protects %q, which is no invariant", r.ID, r.Protects)
		}
		if r.Option != "" && !slices.ContainsFunc(optionTable[:], func(o spec.OptionInfo) bool { return o.Name == r.Option }) ||
			r.Operation != "" && r.Operation != "wipe" && !slices.ContainsFunc(operationTable[:], func(o spec.OperationInfo) bool { return o.Name == r.Operation }) {
			t.Errorf("%s needs an option or an operation that does not exist", r.ID)
		}
		for _, s := range r.Sentences {
			checkSentence(t, r.ID, s)
		}
	}
	for _, v := range invariantTable {
		checkSentence(t, v.ID, v.Violation)
	}
}

// checkSentence accepts the placeholders of the contract and no others.
func checkSentence(t *testing.T, id, s string) {
	if !strings.HasSuffix(s, ".") || !strings.Contains(s, "{node}") {
		t.Errorf("%s: %q must contain {node} and end in a period", id, s)
	}
	if bad := spec.FillSentence(s, spec.SentenceValues{}); strings.ContainsAny(bad, "{}") {
		t.Errorf("%s tells %q: %s is no placeholder", id, s, bad)
	}
}

// The page's switches and its lessons stand on these.
func TestCoreRulesCanBeSwitchedOff(t *testing.T) {
	for _, id := range []string{
		"raft.vote-once", "raft.vote-up-to-date", "raft.majority-wins", "raft.commit-only-current-term",
		"raft.commit-majority", "raft.consistency-check", "raft.truncate-conflict", "raft.persist-before-reply",
		"raft.apply-once", "raft.randomized-timeout", "raft.term-stale-reject", "raft.backtrack-fast", "raft.noop-at-start",
	} {
		r, ok := protocol.Rule(id)
		if !ok || !ruleTable[r-1].Switchable {
			t.Errorf("%s cannot be switched off", id)
		}
	}
}

func TestPseudocodeNamesTheRules(t *testing.T) {
	lit := map[string]bool{}
	for _, line := range pseudocode {
		for _, id := range line.Rules {
			if _, ok := protocol.Rule(id); !ok {
				t.Errorf("%q is lit by %q, which is no rule", line.Text, id)
			}
			lit[id] = true
		}
	}
	for _, r := range ruleTable {
		if !lit[r.ID] {
			t.Errorf("add %s to the Rules of a line in pseudocode.go", r.ID)
		}
	}
}

func TestProtocolIsWhole(t *testing.T) {
	a := Algorithm()
	p := a.Protocol
	if p.Name != "raft" || p.Epoch == 0 || len(p.Timers) > consensus.TimersMax || len(p.Defaults()) != optCount {
		t.Errorf("the protocol is %+v", p)
	}
	if !p.Roles[Leader].IsLeader || !p.Roles[Candidate].CollectsVotes || p.Roles[Follower].IsLeader {
		t.Error("the roles do not say who leads")
	}
	names := map[string]bool{}
	for _, o := range p.Options {
		if o.Default < o.Min || o.Default > o.Max || o.Description == "" || o.Label == "" || names[o.Name] {
			t.Errorf("an option needs a unique Name, a Label, a Description, and a Default from Min to Max: %+v", o)
		}
		names[o.Name] = true
	}
	for i, m := range p.Messages {
		if m.Kind != consensus.KindEngine+consensus.MessageKind(i) || m.Label == "" || m.Description == "" {
			t.Errorf("message %+v", m)
		}
		if m.ReplyKind != 0 && m.ReplyKind != m.Kind+1 {
			t.Errorf("%s is answered by kind %d", m.Name, m.ReplyKind)
		}
	}
	e := a.New(consensus.Config{ID: 1, Nodes: consensus.SetOf(1), Machine: nil})
	if _, ok := e.(*Raft); !ok {
		t.Error("it makes something else")
	}
}
