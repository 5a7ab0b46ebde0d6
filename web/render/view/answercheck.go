package view

import (
	"sort"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/sim/trace"
	"parley/internal/frame"
)

// answerCheck is the worker's verdict so far on whether the answers to clients are linearizable.
type answerCheck struct {
	CheckProgress
	frame.AnswersChecked
}

// CheckProgress records how much of the clients' history the worker has been sent.
type CheckProgress struct {
	scannedEvents int
	filter        linearizability.Filter
}

// checkEventsMax bounds the events in one CheckAnswers command, so that the worker is soon free for other commands.
const checkEventsMax = 200

// NextAnswerCheck returns the command that sends the new events of clients to the worker, and the progress after that
// command. ok is false if there are no new events.
func (run *Run) NextAnswerCheck() (command frame.CheckAnswers, progress CheckProgress, ok bool) {
	command = frame.CheckAnswers{Machine: run.Machine.Name, FromStart: run.answerCheck.scannedEvents == 0}
	progress = run.answerCheck.CheckProgress
	for ; progress.scannedEvents < run.Len() && len(command.ClientEvents) < checkEventsMax; progress.scannedEvents++ {
		i := progress.scannedEvents
		if e, ok := progress.filter.Next(run.Event(i), uint32(i), run.Protocol, run.Text); ok {
			command.ClientEvents = append(command.ClientEvents, e)
		}
	}
	return command, progress, len(command.ClientEvents) > 0
}

// CheckAnswers checks all answers in the trace, for programs that have no worker.
func (run *Run) CheckAnswers(machine consensus.MachineType) {
	checker := linearizability.New(machine)
	run.answerCheck = answerCheck{}
	for command, progress, ok := run.NextAnswerCheck(); ok; command, progress, ok = run.NextAnswerCheck() {
		checker.Add(command.ClientEvents...)
		checker.CheckPending()
		run.StoreVerdict(frame.AnswersChecked(checker.Verdict), progress)
	}
}

// AllAnswersChecked reports whether the worker has checked every answer that is in the trace so far.
func (run *Run) AllAnswersChecked() bool {
	for i := run.answerCheck.scannedEvents; i < run.Len(); i++ {
		if run.Event(i).Kind == trace.Answer {
			return false
		}
	}
	return true
}

// StoreVerdict stores the worker's verdict on a command from NextAnswerCheck, with the progress after that command.
func (run *Run) StoreVerdict(verdict frame.AnswersChecked, progress CheckProgress) {
	run.answerCheck = answerCheck{progress, verdict}
}

// wrongAnswers returns the answers before the cursor that are not linearizable.
func (run *Run) wrongAnswers(at Cursor) []linearizability.Anomaly {
	all := run.answerCheck.Anomalies
	return all[:sort.Search(len(all), func(i int) bool { return int(all[i].AnswerEvent) >= at.Events })]
}

// describeWrongAnswer returns a sentence that explains why an answer is not linearizable.
func (run *Run) describeWrongAnswer(anomaly linearizability.Anomaly) string {
	answer := run.Event(int(anomaly.AnswerEvent))
	args := []string{
		"client", run.Name(answer.Node), "command", run.Command(answer.Node, answer.Seq()), "result", run.TranslateAnswer(run.Text(answer.TextID())),
	}
	if len(anomaly.Contradicted) == 0 {
		return run.Lang.Get("seen.unexplained", args...)
	}
	other := run.Event(int(anomaly.Contradicted[0]))
	args = append(args, "other", run.Name(other.Node), "othercommand", run.Command(other.Node, other.Seq()))
	if anomaly.Lost {
		return run.Lang.Count("seen.lost", len(anomaly.Contradicted), args...)
	}
	return run.Lang.Get("seen.outdated", args...)
}

// CountWrongAnswers returns how many answers among the events in [from, to) are not linearizable, and how many of them
// show that an acknowledged write is lost.
func (run *Run) CountWrongAnswers(from, to int) (wrong, lost int) {
	for _, anomaly := range run.answerCheck.Anomalies {
		if int(anomaly.AnswerEvent) >= from && int(anomaly.AnswerEvent) < to {
			wrong++
			if anomaly.Lost {
				lost++
			}
		}
	}
	return wrong, lost
}
