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
	events  int                          // the number of events that were looked at
	applied [consensus.ClientsMax]uint32 // by client: the number of its last request that a node applied
}

// momentsMax bounds the moments in one Judge command, so that the worker is soon free for other commands.
const momentsMax = 200

// Unjudged returns the command that sends the new events of clients to the worker, and the progress after that
// command. ok is false if there are no new events.
func (s *Run) Unjudged() (command frame.Judge, progress JudgeProgress, ok bool) {
	command = frame.Judge{Machine: s.Machine.Name, Anew: s.judgement.events == 0}
	progress = s.judgement.JudgeProgress
	for ; progress.events < s.Len() && len(command.Moments) < momentsMax; progress.events++ {
		switch e := s.Event(progress.events); {
		case e.Peer == consensus.Service: // a write to the outside service, which the cluster does not see
		case s.isSlotProposal(e): // cannot be judged
		case isRefusal(e):
			command.Moments = append(command.Moments, frame.Moment{Kind: trace.Refuse, Client: e.Node, Seq: e.B, Event: uint32(progress.events)})
		case e.Kind == trace.Invoke || e.Kind == trace.Answer || e.Kind == trace.GiveUp:
			command.Moments = append(command.Moments, frame.Moment{Kind: e.Kind, Client: e.Node, Seq: e.B, Event: uint32(progress.events), Text: s.Text(e.D)})
		case e.Kind == trace.Apply && (e.Peer == consensus.Clock || progress.recordApply(e)):
			command.Moments = append(command.Moments, frame.Moment{Kind: e.Kind, Client: e.Peer, Seq: e.B})
		}
	}
	return command, progress, len(command.Moments) > 0
}

// recordApply records that a node applies a client's request. It reports whether no node has applied it before.
func (p *JudgeProgress) recordApply(e *trace.Event) bool {
	client := int(e.Peer) - int(consensus.ClientFirst)
	if client < 0 || client >= consensus.ClientsMax || e.B <= p.applied[client] {
		return false
	}
	p.applied[client] = e.B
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

// AllJudged reports whether all answers are judged, as far as the run is known.
func (s *Run) AllJudged() bool {
	for i := s.judgement.events; i < s.Len(); i++ {
		if s.Event(i).Kind == trace.Answer {
			return false
		}
	}
	return true
}

// Judged stores the worker's answer to a command that Unjudged returned, and the progress that came with it.
func (s *Run) Judged(verdict frame.Judged, progress JudgeProgress) {
	s.judgement = judgement{progress, verdict}
}

// wrongAnswers returns the answers before the cursor that are not linearizable.
func (s *Run) wrongAnswers(at Cursor) []frame.Anomaly {
	all := s.judgement.Anomalies
	return all[:sort.Search(len(all), func(i int) bool { return int(all[i].Answer) >= at.Events })]
}

// describeWrongAnswer says what is wrong with an answer.
func (s *Run) describeWrongAnswer(anomaly frame.Anomaly) string {
	e := s.Event(int(anomaly.Answer))
	args := []string{"client", s.Name(e.Node), "command", s.Command(e.Node, e.B), "result", texts.Answer(s.Text(e.D))}
	if len(anomaly.Others) == 0 {
		return texts.Get("seen.unexplained", args...)
	}
	last := s.Event(int(anomaly.Others[0]))
	args = append(args, "other", s.Name(last.Node), "othercommand", s.Command(last.Node, last.B))
	if anomaly.Lost {
		return texts.Count("seen.lost", len(anomaly.Others), args...)
	}
	return texts.Get("seen.outdated", args...)
}

// CountWrongAnswers returns how many answers between two events are not linearizable, and how many of them show that
// an acknowledged write is lost.
func (s *Run) CountWrongAnswers(from, to int) (wrong, lost int) {
	for _, anomaly := range s.judgement.Anomalies {
		if int(anomaly.Answer) >= from && int(anomaly.Answer) < to {
			wrong++
			if anomaly.Lost {
				lost++
			}
		}
	}
	return wrong, lost
}
