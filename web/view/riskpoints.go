package view

import (
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
)

// RiskPoint is a moment in a run that breaks a promise. A search continues the run from that moment in many random
// ways, called futures, and counts how many of them break a promise too.
type RiskPoint struct {
	T             consensus.Time
	Text          string // what happened then
	Broken, Tried int    // numbers of futures; Tried is 0 until the search has run
}

// riskPointsMax bounds the number of moments that RiskPoints returns.
const riskPointsMax = 24

// decisiveMargin is the largest rise in broken futures, out of a hundred, that can be mere chance.
const decisiveMargin = 20

// RiskPoints returns the moments at which something happened before an invariant was violated. It returns nil if the
// breach is a wrong answer to a client.
func (s *Run) RiskPoints(broken Breach) (points []RiskPoint) {
	if s.Event(broken.Event).Kind != trace.Violation {
		return nil
	}
	var weights []int
	for _, l := range s.Feed(Cursor{T: broken.T, Events: broken.Event}, FeedQuery{Before: feedMax}) {
		weight := slices.Index(byWeight[:], l.Class)
		if s.State(l.Event).Off.Has(l.Rule) {
			weight = len(byWeight) // a rule that is off explains the most
		}
		if n := len(points); n == 0 || points[n-1].T != l.T {
			points, weights = append(points, RiskPoint{T: l.T, Text: l.Text}), append(weights, weight)
		} else if weight > weights[n-1] {
			points[n-1].Text, weights[n-1] = l.Text, weight
		}
	}
	if len(points) <= riskPointsMax {
		return points
	}
	// Keep the first and the last moment. Divide the others into equal parts, and keep the heaviest moment of each part.
	fewer, between := []RiskPoint{points[0]}, len(points)-2
	for part := range riskPointsMax - 2 {
		from, to := 1+part*between/(riskPointsMax-2), 1+(part+1)*between/(riskPointsMax-2)
		fewer = append(fewer, points[from+slices.Index(weights[from:to], slices.Max(weights[from:to]))])
	}
	return append(fewer, points[len(points)-1])
}

// byWeight orders the classes of lines by how likely they decide a run. The likeliest is last.
var byWeight = [...]Class{ClassRule, ClassClient, ClassLog, ClassCommit, ClassLoss, ClassElection, ClassSetting, ClassFault}

// SteepestRise returns the index of the moment that decided the run: there the number of broken futures rose most. It
// returns 0 if no rise is larger than decisiveMargin.
func SteepestRise(points []RiskPoint) (at int) {
	steepest := decisiveMargin
	for i := 1; i < len(points); i++ {
		if rise := points[i].Broken - points[i-1].Broken; rise > steepest {
			at, steepest = i, rise
		}
	}
	return at
}
