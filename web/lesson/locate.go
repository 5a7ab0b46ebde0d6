package lesson

import (
	"parley/consensus"
	"parley/web/view"
)

// Place holds the times of a step in its run, and the answer that the run gives.
type Place struct {
	PreviousEnd consensus.Time // the End of the step before; for the first step, its own Start
	Start       consensus.Time
	End         consensus.Time // Predict and Decide: when the answer can be seen; otherwise Start
	RightKey    string         // Predict: the key of the answer that is right
	TrueKeys    []string       // Predict: the keys of all answers whose facts are true
	Request     Request        // Decide: the request that the reader answers

	nodeBeforeAnswer, nodeAfterAnswer consensus.NodeID // the values of the placeholder {node}
}

// Locate finds the places of the steps in a run that is computed up to end. It stops at the first step that the run
// does not reach. unreached then names the line that failed: "when", "until" or "decide". It is "" if all steps are
// reached.
func Locate(steps []Step, run *view.Run, end consensus.Time) (places []Place, unreached string) {
	var previousEnd consensus.Time
	for i := range steps {
		step := &steps[i]
		place := Place{PreviousEnd: previousEnd, Start: previousEnd}
		begin := run.Moment(previousEnd)
		if i == 0 {
			begin = view.Cursor{}
		}
		if step.When != nil {
			judge := NewJudge(run, step.When, begin)
			at, ok := judge.FirstTrueTime(end)
			if !ok {
				return places, "when"
			}
			place.Start, place.nodeBeforeAnswer = at, judge.LastActor
		}
		if i == 0 {
			place.PreviousEnd = place.Start // the page opens the run at the first step
		}
		place.End = place.Start
		switch step.Kind {
		case Predict:
			if step.Until == nil {
				return places, "until"
			}
			judge := NewJudge(run, step.Until, run.Moment(place.Start))
			at, ok := judge.FirstTrueTime(end)
			if !ok {
				return places, "until"
			}
			place.End, place.nodeAfterAnswer = at, judge.LastActor
			place.judgeAnswers(step, run)
		case Decide:
			// The step's fact may be the arrival of the request itself. So the search includes this moment.
			request, ok := NextRequest(run, run.CountEventsUntil(place.Start-1))
			if !ok || request.AnsweredAt > end {
				return places, "decide"
			}
			place.Request, place.Start, place.End = request, max(place.PreviousEnd, request.JustBeforeArrival()), request.AnsweredAt
			place.nodeBeforeAnswer, place.nodeAfterAnswer = request.Node, request.Node
		}
		places = append(places, place)
		previousEnd = place.End
	}
	return places, ""
}

// judgeAnswers finds the answers that are true.
func (p *Place) judgeAnswers(s *Step, run *view.Run) {
	for _, a := range s.Answers {
		if a.Fact != nil && NewJudge(run, a.Fact, run.Moment(p.Start)).IsTrueAt(p.End) {
			p.TrueKeys = append(p.TrueKeys, a.Key)
		}
	}
	if len(p.TrueKeys) > 0 {
		p.RightKey = p.TrueKeys[0]
	}
}
