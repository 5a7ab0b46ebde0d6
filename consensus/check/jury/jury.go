// Package jury judges the answers that clients got. The caller passes it the events of the clients. So it works for
// every run that can be shown, including a run in a live room or from a file.
package jury

import (
	"errors"

	"parley/consensus/check/answers"
	"parley/consensus/frame"
	"parley/consensus/registry"
	"parley/consensus/trace"
)

// Jury judges one run at a time. The zero value is ready to use.
type Jury struct{ judge *answers.Judge }

// JudgeMoments takes the client events since its last call, and returns the verdict on the whole run so far. It returns
// an error if the machine is unknown, or if the first call does not begin the run.
func (j *Jury) JudgeMoments(request frame.Judge) (verdict frame.Judged, err error) {
	if request.FromStart || j.judge == nil {
		machine, err := registry.Machine(request.Machine)
		if err != nil {
			return verdict, err
		}
		if !request.FromStart {
			return verdict, errors.New("the first moments of the run are missing")
		}
		j.judge = answers.New(machine)
	}
	for i := range request.ClientEvents {
		switch m := &request.ClientEvents[i]; m.Kind {
		case trace.Invoke:
			j.judge.Invoke(m.Client, m.Seq, m.Text)
		case trace.Answer:
			j.judge.Answer(m.Client, m.Seq, m.Text, m.Event)
		case trace.Apply:
			j.judge.Apply(m.Client, m.Seq)
		case trace.Refuse:
			j.judge.Refuse(m.Client, m.Seq, m.Event)
		case trace.GiveUp:
			j.judge.Abandon(m.Client, m.Seq)
		}
	}
	j.judge.Run()
	verdict.GaveUp = j.judge.GaveUp
	for _, anomaly := range j.judge.Anomalies {
		verdict.Anomalies = append(verdict.Anomalies, frame.Anomaly(anomaly))
	}
	return verdict, nil
}
