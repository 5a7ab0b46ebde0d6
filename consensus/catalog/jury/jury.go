// Package jury checks whether the answers that clients got are linearizable. The caller passes it the events of the
// clients. So it works for every run that can be shown, including a run in a live room or from a file.
package jury

import (
	"errors"

	"parley/consensus/catalog"
	"parley/consensus/check/linearizability"
	"parley/consensus/sim/trace"
	"parley/internal/frame"
)

// Jury checks one run at a time. The zero value is ready to use.
type Jury struct{ checker *linearizability.Checker }

// CheckAnswers takes the client events since its last call, and returns the verdict on the whole run so far. It returns
// an error if the machine is unknown, or if the first call does not begin the run.
func (j *Jury) CheckAnswers(request frame.CheckAnswers) (verdict frame.AnswersChecked, err error) {
	if request.FromStart || j.checker == nil {
		machine, err := catalog.Machine(request.Machine)
		if err != nil {
			return verdict, err
		}
		if !request.FromStart {
			return verdict, errors.New("the first moments of the run are missing")
		}
		j.checker = linearizability.New(machine)
	}
	for i := range request.ClientEvents {
		switch m := &request.ClientEvents[i]; m.Kind {
		case trace.Invoke:
			j.checker.Invoke(m.Client, m.Seq, m.Text)
		case trace.Answer:
			j.checker.Answer(m.Client, m.Seq, m.Text, m.EventIndex)
		case trace.Apply:
			j.checker.Apply(m.Client, m.Seq)
		case trace.Refuse:
			j.checker.Refuse(m.Client, m.Seq, m.EventIndex)
		case trace.GiveUp:
			j.checker.Abandon(m.Client, m.Seq)
		}
	}
	j.checker.CheckPending()
	verdict.GaveUp = j.checker.GaveUp
	for _, anomaly := range j.checker.Anomalies {
		verdict.Anomalies = append(verdict.Anomalies, frame.Anomaly(anomaly))
	}
	return verdict, nil
}
