package view

import (
	"sort"
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/trace"
	"parley/web/texts"
)

// judgement is the worker's verdict so far on whether the answers to clients are linearizable.
type judgement struct {
	JudgeProgress
	frame.Judged
}

// JudgeProgress records how much of the clients' history the worker has been sent.
type JudgeProgress struct {
	scannedEvents  int
	lastAppliedSeq [consensus.ClientsMax]uint32 // by client
}

// judgeMomentsMax bounds the moments in one Judge command, so that the worker is soon free for other commands.
const judgeMomentsMax = 200

// NextJudgeCommand returns the command that sends the new events of clients to the worker, and the progress after that
// command. ok is false if there are no new events.
func (s *Run) NextJudgeCommand() (command frame.Judge, progress JudgeProgress, ok bool) {
	command = frame.Judge{Machine: s.Machine.Name, FromStart: s.judgement.scannedEvents == 0}
	progress = s.judgement.JudgeProgress
	for ; progress.scannedEvents < s.Len() && len(command.ClientEvents) < judgeMomentsMax; progress.scannedEvents++ {
		switch e := s.Event(progress.scannedEvents); {
		case e.Peer == consensus.Service: // a write to the outside service, which the cluster does not see
		case s.isSlotProposal(e): // cannot be judged
		case isRefusal(e):
			command.ClientEvents = append(command.ClientEvents, frame.ClientEvent{Kind: trace.Refuse, Client: e.Node, Seq: e.B, Event: uint32(progress.scannedEvents)})
		case e.Kind == trace.Invoke || e.Kind == trace.Answer || e.Kind == trace.GiveUp:
			command.ClientEvents = append(command.ClientEvents, frame.ClientEvent{Kind: e.Kind, Client: e.Node, Seq: e.B, Event: uint32(progress.scannedEvents), Text: s.Text(e.D)})
		case e.Kind == trace.Apply && (e.Peer == consensus.Clock || progress.recordApply(e)):
			command.ClientEvents = append(command.ClientEvents, frame.ClientEvent{Kind: e.Kind, Client: e.Peer, Seq: e.B})
		}
	}
	return command, progress, len(command.ClientEvents) > 0
}

// recordApply records that a node applies a client's request. It reports whether no node has applied it before.
func (p *JudgeProgress) recordApply(e *trace.Event) bool {
	client := int(e.Peer) - int(consensus.ClientFirst)
	if client < 0 || client >= consensus.ClientsMax || e.B <= p.lastAppliedSeq[client] {
		return false
	}
	p.lastAppliedSeq[client] = e.B
	return true
}

// isSlotProposal reports whether an event is about a command for a specific slot, such as "propose 1 red". Its answer is
// the value chosen in that slot, so a model of the state machine cannot check it.
func (s *Run) isSlotProposal(e *trace.Event) bool {
	client := e.Node
	if e.Kind == trace.Apply {
		client = e.Peer
	}
	return s.Protocol.Leaderless && client.IsClient() && strings.HasPrefix(s.Command(client, e.B), "propose ")
}

// AllJudged reports whether the worker has judged every answer that is in the trace so far.
func (s *Run) AllJudged() bool {
	for i := s.judgement.scannedEvents; i < s.Len(); i++ {
		if s.Event(i).Kind == trace.Answer {
			return false
		}
	}
	return true
}

// StoreVerdict stores the worker's verdict on a command from NextJudgeCommand, with the progress after that command.
func (s *Run) StoreVerdict(verdict frame.Judged, progress JudgeProgress) {
	s.judgement = judgement{progress, verdict}
}

// wrongAnswers returns the answers before the cursor that are not linearizable.
func (s *Run) wrongAnswers(at Cursor) []frame.Anomaly {
	all := s.judgement.Anomalies
	return all[:sort.Search(len(all), func(i int) bool { return int(all[i].AnswerEvent) >= at.Events })]
}

// describeWrongAnswer returns a sentence that explains why an answer is not linearizable.
func (s *Run) describeWrongAnswer(anomaly frame.Anomaly) string {
	answer := s.Event(int(anomaly.AnswerEvent))
	args := []string{"client", s.Name(answer.Node), "command", s.Command(answer.Node, answer.B), "result", texts.Answer(s.Text(answer.D))}
	if len(anomaly.Contradicted) == 0 {
		return texts.Get("seen.unexplained", args...)
	}
	other := s.Event(int(anomaly.Contradicted[0]))
	args = append(args, "other", s.Name(other.Node), "othercommand", s.Command(other.Node, other.B))
	if anomaly.Lost {
		return texts.Count("seen.lost", len(anomaly.Contradicted), args...)
	}
	return texts.Get("seen.outdated", args...)
}

// CountWrongAnswers returns how many answers between two events are not linearizable, and how many of them show that
// an acknowledged write is lost.
func (s *Run) CountWrongAnswers(from, to int) (wrong, lost int) {
	for _, anomaly := range s.judgement.Anomalies {
		if int(anomaly.AnswerEvent) >= from && int(anomaly.AnswerEvent) < to {
			wrong++
			if anomaly.Lost {
				lost++
			}
		}
	}
	return wrong, lost
}
