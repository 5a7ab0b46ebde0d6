package inspect_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/inspect"
)

func TestHighlightedRules(t *testing.T) {
	r := viewtest.Open(t, viewtest.Eventful).Until(1500 * ms)
	s := r.Run
	won, _ := s.Protocol.Rule("raft.majority-wins")
	i := r.Find(0, func(e *trace.Event) bool { return e.Kind == trace.Rule && e.Rule == won && e.Sub == 0 })
	_, end := s.StepEvents(i)
	at := s.CursorAfter(end)
	lit := inspect.LastFiredRules(s, at, consensus.None)
	noop, _ := s.Protocol.Rule("raft.noop-at-start")
	if !lit.Has(won) || !lit.Has(noop) {
		t.Errorf("lit are %b", lit)
	}
	if other := inspect.LastFiredRules(s, at, 2); other.Has(won) {
		t.Error("N2 did not win")
	}
	blocks := inspect.Pseudocode(s, at, lit, true)
	lines, lits := 0, 0
	for _, b := range blocks {
		for _, l := range b.Lines {
			lines++
			if l.Highlighted {
				lits++
				if !b.Highlighted {
					t.Errorf("block %q is not lit though its line %q is", b.Title, l.Text)
				}
			}
		}
	}
	if lines != len(s.Protocol.Pseudocode) || lits < 2 || lits > 6 {
		t.Errorf("%d lines, %d lit", lines, lits)
	}

	once, _ := s.Protocol.Rule("raft.vote-once")
	if v := inspect.Rule(s, s.CursorAfter(100), once); v.Off || v.Name != "One vote per term" || v.Protects != "Election Safety" || v.EffectWhenOff == "" || v.Source == "" || !v.Switchable {
		t.Errorf("the rule is explained as %+v", v)
	}
	if !inspect.Rule(s, r.End(), once).Off {
		t.Error("the rule is still on")
	}
	off := 0
	for _, b := range inspect.Pseudocode(s, r.End(), 0, true) {
		for _, l := range b.Lines {
			if l.Highlighted {
				t.Errorf("%q is lit by nothing", l.Text)
			}
			if l.Off {
				off++
			}
		}
	}
	if off == 0 {
		t.Error("no line is marked as switched off")
	}
	for i := range s.Protocol.Rules {
		if v := inspect.Rule(s, r.End(), consensus.RuleNumber(i+1)); v.Off != (v.ID == once) || v.Description == "" || v.Key == "" {
			t.Errorf("rule %+v", v)
		}
	}
	if inspect.Rule(s, r.End(), 0) != (inspect.RuleView{}) || inspect.Rule(s, r.End(), 999) != (inspect.RuleView{}) {
		t.Error("rules that are not there are explained")
	}
}

func TestTheCodeShowsTheRulesThatAreInUse(t *testing.T) {
	for setup, want := range map[string]string{
		"":                                 "",
		"option pre-vote on":               "pre-vote",
		"at 50ms operator: transfer n2":    "transfer",
		"at 50ms option check-quorum on\n": "check-quorum",
	} {
		s := viewtest.Open(t, "nodes 3\n"+strings.Replace(setup, "at 50ms", "at 1ms timeout n1\nat 50ms", 1)+"\n").Until(100 * ms).Run
		st, used := s.State(s.Len()), map[string]bool{}
		for i, r := range s.Protocol.Rules {
			mechanism, inUse := r.Option+r.Operation, s.IsRuleInUse(st, consensus.RuleNumber(i+1))
			if mechanism == "" && !inUse {
				t.Errorf("the basic rule %s is not in use", r.ID)
			}
			used[mechanism] = used[mechanism] || inUse
		}
		for _, mechanism := range []string{"pre-vote", "transfer", "check-quorum"} {
			if used[mechanism] != (mechanism == want) {
				t.Errorf("with %q, %s is in use: %t", setup, mechanism, used[mechanism])
			}
		}
	}
}

func TestTheLineThatCommitsIsNotHighlightedWhenALeaderWaits(t *testing.T) {
	r := viewtest.Open(t, "").Until(ms)
	waits, _ := r.Run.Protocol.Rule("raft.commit-only-current-term")
	var none consensus.RuleSet
	for _, block := range inspect.Pseudocode(r.Run, r.End(), none.With(waits), false) {
		for _, line := range block.Lines {
			if line.Highlighted && strings.Contains(line.Text, "commitIndex ←") {
				t.Errorf("%q is highlighted", line.Text)
			}
		}
	}
}
