package board

import (
	"testing"

	"parley/consensus/lab/practice"
	"parley/consensus/lab/practice/problem"
)

func TestLinearizationPointsAscendInsideTheirBars(t *testing.T) {
	for seed := range uint64(100) {
		p := practice.Generate(problem.Case{Kind: problem.Read, Level: uint8(seed % problem.Levels)}, seed)[0]
		s, err := practice.Solve(p)
		if err != nil {
			t.Fatal(err)
		}
		x := timeAxis(p.Ops)
		for _, f := range s.Findings {
			previous := 0
			for step, at := range linearizationPoints(p.Ops, f.Order, x) {
				if op := p.Ops[f.Order[step]]; at <= max(previous, x[op.Start]) || at >= x[op.End] {
					t.Fatalf("seed %d: step %d is at %d, after %d, in the bar from %d to %d", seed, step+1, at, previous, x[op.Start], x[op.End])
				}
				previous = at
			}
		}
	}
}
