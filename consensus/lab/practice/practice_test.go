package practice

import (
	"testing"

	"parley/consensus/lab/practice/problem"
	"parley/internal/tier"
)

var kindTests = []struct {
	name     string
	kind     problem.Kind
	variety  int                                                 // distinct problems in 1,000 seeds
	shape    func(problem.Problem) string                        // the same for problems that differ only by renaming
	verify   func(*testing.T, problem.Problem, problem.Solution) // compares with a reference, and replays the evidence
	mistakes []string                                            // must score below 50%
}{
	{"Election", problem.Election, 200, logsShape, verifyElection, []string{longestLog}},
	{"Loss", problem.Loss, 200, logsShape, verifyLoss, []string{majorityCommits, needsEveryNode}},
	{"Append", problem.Append, 200, logsShape, verifyAppend, []string{alwaysTruncate, alwaysAppend}},
	{"Proposal", problem.Proposal, 30, acceptorsShape, verifyProposal, []string{mostCommonValue}},
	{"Chosen", problem.Chosen, 30, acceptorsShape, verifyChosen, []string{acrossBallots}},
	{"Read", problem.Read, 200, historyShape, verifyRead, []string{lastWriteStarted}},
}

func TestGeneratedProblems(t *testing.T) { testSeeds(t, 40) }

func TestExtendedGeneratedProblems(t *testing.T) {
	tier.Extended.Require(t)
	testSeeds(t, 1000)
}

func testSeeds(t *testing.T, seeds int) {
	for _, k := range kindTests {
		t.Run(k.name, func(t *testing.T) {
			shapes, applies, scores := map[string]bool{}, map[string]int{}, map[string]int{}
			for seed := range seeds {
				p, err := problem.Parse(Generate(problem.Case{Kind: k.kind, Level: 1}, uint64(seed))[0].String())
				if err != nil {
					t.Fatalf("seed %d: %v", seed, err)
				}
				s, err := Solve(p)
				if err != nil || len(s.Findings) != len(p.Options()) {
					t.Fatalf("seed %d: %d findings, error %v", seed, len(s.Findings), err)
				}
				if k.verify(t, p, s); t.Failed() {
					t.Fatalf("seed %d: %#v", seed, p)
				}
				shapes[k.shape(p)] = true
				for _, m := range s.Mistakes {
					if applies[m.Name]++; m.Answer == s.Right {
						scores[m.Name]++
					}
				}
			}
			t.Logf("%d distinct problems", len(shapes))
			if want := min(k.variety, seeds/4); len(shapes) < want {
				t.Errorf("want at least %d", want)
			}
			for _, name := range k.mistakes {
				t.Logf("%q scores %d of %d", name, scores[name], applies[name])
				if scores[name] == 0 || 2*scores[name] >= applies[name] {
					t.Error("want some, but fewer than half")
				}
			}
		})
	}
}

func BenchmarkGenerate(b *testing.B) {
	for _, k := range kindTests {
		b.Run(k.name, func(b *testing.B) {
			for seed := uint64(0); b.Loop(); seed++ {
				_ = Generate(problem.Case{Kind: k.kind, Level: 1}, seed)[0]
			}
		})
	}
}
