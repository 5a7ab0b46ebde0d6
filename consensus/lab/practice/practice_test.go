package practice

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"parley/consensus/lab/practice/problem"
	"parley/internal/tier"
)

var kindTests = map[problem.Kind]struct {
	name      string
	variety   int                                                 // distinct shapes of each case in the extended test
	shape     func(problem.Problem) string                        // the same for problems that differ only by renaming
	verify    func(*testing.T, problem.Problem, problem.Solution) // compares with a reference, and replays the evidence
	shortcuts shortcuts
}{
	problem.Election: {"Election", 50, logsShape, verifyElection, electionShortcuts},
	problem.Loss:     {"Loss", 50, logsShape, verifyLoss, lossShortcuts},
	problem.Append:   {"Append", 30, logsShape, verifyAppend, appendShortcuts},
	problem.Proposal: {"Proposal", 10, acceptorsShape, verifyProposal, proposalShortcuts},
	problem.Chosen:   {"Chosen", 5, acceptorsShape, verifyChosen, chosenShortcuts},
	problem.Read:     {"Read", 10, historyShape, verifyRead, readShortcuts},
	problem.Takeover: {"Takeover", 20, promisesShape, verifyTakeover, takeoverShortcuts},
}

type solved struct {
	problem.Problem
	problem.Solution
}

// A pool has the problems of a kind by level, seed and position in the pair.
type pool [problem.Levels][][]solved

func TestGeneratedProblems(t *testing.T) { testKinds(t, 12, 100) }

func TestExtendedGeneratedProblems(t *testing.T) {
	tier.Extended.Require(t)
	testKinds(t, 300, 1000)
}

func testKinds(t *testing.T, seeds, tries int) {
	for _, kind := range problem.Kinds {
		t.Run(kindTests[kind].name, func(t *testing.T) {
			var problems pool
			for _, c := range kind.Cases() {
				problems[c.Level] = testCase(t, c, seeds)
			}
			testStudents(t, kind, problems, tries)
		})
	}
}

func testCase(t *testing.T, c problem.Case, seeds int) [][]solved {
	k, shapes, all := kindTests[c.Kind], map[string]bool{}, make([][]solved, seeds)
	for seed := range all {
		for _, generated := range Generate(c, uint64(seed)) {
			p, err := problem.Parse(generated.String())
			if err != nil {
				t.Fatalf("%s, seed %d: %v", c.Name(), seed, err)
			}
			s, err := Solve(p)
			if err != nil || len(s.Findings) != len(p.Options()) {
				t.Fatalf("%s, seed %d: %d findings, error %v", c.Name(), seed, len(s.Findings), err)
			}
			k.verify(t, p, s)
			shapes[k.shape(p)], all[seed] = true, append(all[seed], solved{p, s})
		}
		if got := all[seed]; len(got) != c.Size() {
			t.Errorf("%d problems, want %d", len(got), c.Size())
		} else if len(got) == 2 && (!lookAlike(got[0].Problem, got[1].Problem) || slices.Equal(got[0].rightOptions(), got[1].rightOptions())) {
			t.Error("want problems that look alike, with different answers")
		}
		if t.Failed() {
			t.Fatalf("%s, seed %d: %#v", c.Name(), seed, Generate(c, uint64(seed)))
		}
	}
	t.Logf("%s: %d distinct problems", c.Name(), len(shapes))
	if want := min(k.variety, seeds/4); len(shapes) < want {
		t.Fatalf("want at least %d", want)
	}
	return all
}

func (s solved) rightOptions() (right []problem.Option) {
	for i, o := range s.Options() {
		if s.Right.Has(i) {
			right = append(right, o)
		}
	}
	return right
}

// lookAlike reports whether two problems differ only in accepted ballots, one log, or two operations.
func lookAlike(a, b problem.Problem) bool {
	if len(a.Rows) != len(b.Rows) || len(a.Ops) != len(b.Ops) {
		return false
	}
	logs, ops := 0, 0
	for i, row := range a.Rows {
		isSame := func(x, y problem.Entry) bool { return x == y || x.Value != "" && x.Value == y.Value }
		if row.Term != b.Rows[i].Term || !slices.EqualFunc(row.Entries, b.Rows[i].Entries, isSame) {
			logs++
		}
	}
	for i, op := range a.Ops {
		if op != b.Ops[i] {
			ops++
		}
	}
	a.Rows, a.Ops = b.Rows, b.Ops
	return logs <= 1 && ops <= 2 && reflect.DeepEqual(a, b)
}

func TestPairsComeInRandomOrder(t *testing.T) {
	const seeds = 60
	chosenFirst := 0
	for seed := range uint64(seeds) {
		c := problem.Case{Kind: problem.Chosen, Level: 1}
		pair := Generate(c, seed)
		if again := Generate(c, seed); fmt.Sprint(pair) != fmt.Sprint(again) {
			t.Fatalf("seed %d gives %v, and then %v", seed, pair, again)
		}
		if s, _ := Solve(pair[0]); s.Right != valueAnswer(&pair[0], "") {
			chosenFirst++
		}
	}
	if chosenFirst < seeds/3 || chosenFirst > 2*seeds/3 {
		t.Errorf("the chosen value comes first in %d of %d pairs", chosenFirst, seeds)
	}
}

func BenchmarkGenerate(b *testing.B) {
	for _, kind := range problem.Kinds {
		for _, c := range kind.Cases() {
			b.Run(c.Name(), func(b *testing.B) {
				for seed := uint64(0); b.Loop(); seed++ {
					Generate(c, seed)
				}
			})
		}
	}
}
