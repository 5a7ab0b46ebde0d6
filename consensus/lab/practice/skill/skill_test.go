package skill

import (
	"testing"

	"parley/consensus/lab/practice/problem"
)

func TestMissedCaseComesBack(t *testing.T) {
	var p Progress
	for i, step := range []struct {
		level   uint8
		isRight bool
	}{{0, true}, {1, false}, {2, false}, {1, false}, {2, true}, {2, true}, {1, true}, {1, false}, {1, true}, {1, true}} {
		c, ok := p.Next(problem.Append.Cases())
		if !ok || c.Level != step.level || p.IsEarned(problem.Append) {
			t.Fatalf("step %d: got level %d after %q, want %d", i, c.Level, p, step.level)
		}
		p.Record(c, step.isRight)
		p = Parse(p.String())
	}
	p.Record(problem.Case{Kind: problem.Append}, false)
	if _, ok := p.Next(problem.Append.Cases()); ok || !p.IsEarned(problem.Append) {
		t.Errorf("%q has not earned the skill", p)
	}
	for level, want := range []int{1, 6, 3} {
		if got := p.Tries(problem.Append.Cases()[level]); got != want {
			t.Errorf("level %d took %d tries, want %d", level, got, want)
		}
	}
}

func TestWeakest(t *testing.T) {
	for text, want := range map[string]problem.Kind{
		"":                                       problem.Read,
		"no-overlap:shown:9:10":                  problem.Election,
		"conflict:open:1:1 one-ballot:open:2:2":  problem.Chosen,
		"conflict:open:1:1 one-ballot:shown:2:3": problem.Append,
		"retired:shown:0:1 one-ballot:open:30:30": problem.Chosen,
	} {
		if got, ok := Parse(text).Weakest(); got != want || !ok {
			t.Errorf("%q: got kind %d, want %d", text, got, want)
		}
	}
}

func TestEveryCaseSurvivesStorage(t *testing.T) {
	var p Progress
	for _, k := range problem.Kinds {
		for _, c := range k.Cases() {
			if p.IsShown(c) {
				t.Errorf("two cases are named %q", c.Name())
			}
			p.Record(c, true)
			for range countMax + 1 {
				p.Record(c, false)
			}
			if p = Parse(p.String()); !p.IsShown(c) || p.Misses(c) != countMax {
				t.Errorf("%s is damaged in %q", c.Name(), p)
			}
		}
	}
	if k, ok := p.Weakest(); ok {
		t.Errorf("kind %d is not earned", k)
	}
}

func TestDamagedTextStartsAfresh(t *testing.T) {
	for _, damage := range []string{
		"4/5", "conflict:shown", "conflict:shown:0", "conflict:yes:0:1", "conflict:open:-1:1", "conflict:open:256:1", "conflict:open:1:x",
	} {
		if got := Parse("minority:shown:0:1 " + damage).String(); got != "" {
			t.Errorf("%q leaves %q", damage, got)
		}
	}
}

func TestOptionalCaseDoesNotHoldUpASkill(t *testing.T) {
	p := Parse("minority:shown:0:1 old-entry:shown:2:3 two-elections:open:3:3")
	if _, ok := p.Next(problem.Loss.Cases()); ok || !p.IsEarned(problem.Loss) {
		t.Error("the optional case holds up the skill")
	}
}
