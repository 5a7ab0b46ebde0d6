package view

import (
	"sort"

	"parley/consensus"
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
	scannedEvents  int
	lastAppliedSeq [consensus.ClientsMax]uint32 // by client: the number of its last request that a node has applied
}

// checkEventsMax bounds the events in one CheckAnswers command, so that the worker is soon free for other commands.
const checkEventsMax = 200

// NextAnswerCheck returns the command that sends the new events of clients to the worker, and the progress after that
// command. ok is false if there are no new events.
func (run *Run) NextAnswerCheck() (command frame.CheckAnswers, progress CheckProgress, ok bool) {
	command = frame.CheckAnswers{Machine: run.Machine.Name, FromStart: run.answerCheck.scannedEvents == 0}
	progress = run.answerCheck.CheckProgress
	for ; progress.scannedEvents < run.Len() && len(command.ClientEvents) < checkEventsMax; progress.scannedEvents++ {
		e := run.Event(progress.scannedEvents)
		if !run.needsChecking(e, &progress) {
			continue
		}
		if e.Kind == trace.Apply && e.Peer.IsClient() {
			progress.lastAppliedSeq[e.Peer-consensus.ClientFirst] = e.Seq()
		}
		command.ClientEvents = append(command.ClientEvents, run.toClientEvent(progress.scannedEvents))
	}
	return command, progress, len(command.ClientEvents) > 0
}

// needsChecking reports whether an event belongs to the history that the worker checks. Writes to the outside service do
// not, because the cluster does not see them.
func (run *Run) needsChecking(e *trace.Event, progress *CheckProgress) bool {
	if e.Peer == consensus.Service || run.isSlotProposal(e) {
		return false
	}
	switch e.Kind {
	case trace.Invoke, trace.Answer, trace.GiveUp:
		return true
	case trace.Apply:
		return e.Peer == consensus.Clock || progress.isFirstApply(e)
	}
	return false
}

// isFirstApply reports whether an Apply event is about a client's request that no node has applied before.
func (p *CheckProgress) isFirstApply(e *trace.Event) bool {
	return e.Peer.IsClient() && e.Seq() > p.lastAppliedSeq[e.Peer-consensus.ClientFirst]
}

// toClientEvent converts event i to the form in which it is sent to the worker.
func (run *Run) toClientEvent(i int) frame.ClientEvent {
	e := run.Event(i)
	switch {
	case e.Kind == trace.Apply:
		return frame.ClientEvent{Kind: e.Kind, Client: e.Peer, Seq: e.Seq()}
	case e.Kind == trace.Answer && run.Protocol.LacksResult(run.Text(e.TextID())):
		return frame.ClientEvent{Kind: trace.GiveUp, Client: e.Node, Seq: e.Seq(), EventIndex: uint32(i)}
	case isRefusal(e):
		return frame.ClientEvent{Kind: trace.Refuse, Client: e.Node, Seq: e.Seq(), EventIndex: uint32(i)}
	}
	return frame.ClientEvent{Kind: e.Kind, Client: e.Node, Seq: e.Seq(), EventIndex: uint32(i), Text: run.Text(e.TextID())}
}

// isSlotProposal reports whether an event is about a command for a specific slot, such as "propose 1 red". Its answer is
// the value chosen in that slot, so a model of the state machine cannot check it.
func (run *Run) isSlotProposal(e *trace.Event) bool {
	client := e.Node
	if e.Kind == trace.Apply {
		client = e.Peer
	}
	if run.Protocol.SlotCommand == "" || !client.IsClient() { // saves the search for the command
		return false
	}
	_, asksForSlot := run.Protocol.CutSlotCommand(run.Command(client, e.Seq()))
	return asksForSlot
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
func (run *Run) wrongAnswers(at Cursor) []frame.Anomaly {
	all := run.answerCheck.Anomalies
	return all[:sort.Search(len(all), func(i int) bool { return int(all[i].AnswerEvent) >= at.Events })]
}

// describeWrongAnswer returns a sentence that explains why an answer is not linearizable.
func (run *Run) describeWrongAnswer(anomaly frame.Anomaly) string {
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
