package lesson

import (
	"parley/consensus"
	"parley/web/view"
)

// Place holds the times of a step in its run, and the answer that the run gives.
type Place struct {
	From  consensus.Time // the end of the step before
	At    consensus.Time // the beginning of the step
	Until consensus.Time // Predict and Decide: when the answer can be seen; otherwise At
	Right string         // Predict: the key of the answer that is right
	True  []string       // Predict: the keys of all answers whose facts are true
	Asked Request        // Decide: the request that the reader answers

	nodeBefore, nodeAfter consensus.NodeID // what {node} means before and after the answer
}

// Locate finds the places of the steps in a run that is computed up to end. It stops at the first step that the run
// does not reach. unreached then names the line that failed: "when", "until" or "decide". It is "" if all steps are
// reached.
func Locate(steps []Step, run *view.Run, end consensus.Time) (places []Place, unreached string) {
	var t consensus.Time
	for i := range steps {
		s := &steps[i]
		p := Place{From: t, At: t}
		begin := run.Moment(t)
		if i == 0 {
			begin = view.Cursor{}
		}
		if s.When != nil {
			j := NewJudge(run, s.When, begin)
			at, ok := j.When(end)
			if !ok {
				return places, "when"
			}
			p.At, p.nodeBefore = at, j.Who
		}
		if i == 0 {
			p.From = p.At // the run is opened there
		}
		p.Until = p.At
		switch s.Kind {
		case Predict:
			if s.Until == nil {
				return places, "until"
			}
			j := NewJudge(run, s.Until, run.Moment(p.At))
			at, ok := j.When(end)
			if !ok {
				return places, "until"
			}
			p.Until, p.nodeAfter = at, j.Who
			p.judgeAnswers(s, run)
		case Decide:
			// The step's fact may be the arrival of the request itself. So the search includes this moment.
			request, ok := NextRequest(run, run.Before(p.At-1))
			if !ok || request.Answered > end {
				return places, "decide"
			}
			p.Asked, p.At, p.Until = request, max(p.From, request.Before()), request.Answered
			p.nodeBefore, p.nodeAfter = request.Node, request.Node
		}
		places = append(places, p)
		t = p.Until
	}
	return places, ""
}

// judgeAnswers finds the answers that are true.
func (p *Place) judgeAnswers(s *Step, run *view.Run) {
	for _, a := range s.Answers {
		if a.Fact != nil && NewJudge(run, a.Fact, run.Moment(p.At)).At(p.Until) {
			p.True = append(p.True, a.Key)
		}
	}
	if len(p.True) > 0 {
		p.Right = p.True[0]
	}
}
