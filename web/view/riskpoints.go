package view

import (
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
)

// RiskPoint is a moment before the breach of a promise. A search continues the run from that moment in many random
// ways, called futures, and counts how many of them break a promise too.
type RiskPoint struct {
	T                           consensus.Time
	Text                        string // what happened then
	BrokenFutures, TriedFutures int    // both are 0 until the search has run
}

// riskPointsMax bounds the number of moments that RiskPoints returns.
const riskPointsMax = 24

// decisiveMargin is the largest rise in BrokenFutures, for 100 tried futures, that chance alone can explain.
const decisiveMargin = 20

// RiskPoints returns the moments at which something happened before an invariant was violated. It returns nil if the
// breach is a wrong answer to a client.
func (run *Run) RiskPoints(breach Breach) (points []RiskPoint) {
	if run.Event(breach.Event).Kind != trace.Violation {
		return nil
	}
	var weights []int
	for _, line := range run.Feed(Cursor{T: breach.T, Events: breach.Event}, FeedQuery{LinesBefore: feedLinesMax}) {
		weight := slices.Index(classesByWeight[:], line.Class)
		if run.State(line.Event).RulesOff.Has(line.Rule) {
			weight = len(classesByWeight) // a rule that is switched off is the likeliest cause
			if e := run.Event(line.Event); e.Kind == trace.Rule && run.rule(e.Rule).IsDecisive(e.Sub) {
				weight++ // the rule would have prevented this step
			}
		}
		if n := len(points); n == 0 || points[n-1].T != line.T {
			points = append(points, RiskPoint{T: line.T, Text: line.Text})
			weights = append(weights, weight)
		} else if weight > weights[n-1] {
			points[n-1].Text = line.Text
			weights[n-1] = weight
		}
	}
	if len(points) <= riskPointsMax {
		return points
	}
	return thinRiskPoints(points, weights)
}

// thinRiskPoints reduces the points to riskPointsMax. It keeps the first and the last point, divides the others into equal
// parts, and keeps the point with the highest weight of each part.
func thinRiskPoints(points []RiskPoint, weights []int) []RiskPoint {
	const parts = riskPointsMax - 2
	selected := []RiskPoint{points[0]}
	innerCount := len(points) - 2
	for part := range parts {
		from, to := 1+part*innerCount/parts, 1+(part+1)*innerCount/parts
		selected = append(selected, points[from+slices.Index(weights[from:to], slices.Max(weights[from:to]))])
	}
	return append(selected, points[len(points)-1])
}

// classesByWeight orders the classes of feed lines by how likely they are to cause a breach. The likeliest is last.
var classesByWeight = [...]Class{
	ClassRule, ClassClient, ClassLog, ClassCommit, ClassLoss, ClassElection, ClassSetting, ClassFault,
}

// SteepestRise returns the index of the point at which the number of broken futures rose most: the moment that decided
// the run. It returns 0 if no rise is larger than decisiveMargin.
func SteepestRise(points []RiskPoint) (decisive int) {
	steepest := decisiveMargin
	for i := 1; i < len(points); i++ {
		if rise := points[i].BrokenFutures - points[i-1].BrokenFutures; rise > steepest {
			decisive, steepest = i, rise
		}
	}
	return decisive
}
