package view

import (
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// Bar is an operation of a client as a bar, from its request to its answer.
type Bar struct {
	Operation
	From, To  float64 // fractions of the width, 0 to 1
	Incorrect bool    // the answer is not linearizable
	Lost      bool    // the write was acknowledged, and no leader has it any more
}

// laneSpanMin is the shortest time range that the lanes show.
const laneSpanMin = 100 * consensus.Millisecond

// Lane holds the operations of one client.
type Lane struct {
	Client consensus.NodeID
	Bars   []Bar
}

// WrongAnswer is an answer that is not linearizable: a single server could not have given it.
type WrongAnswer struct {
	Event int
	Text  string
}

// ClientHistory holds the requests and answers that clients saw, and whether they are linearizable.
type ClientHistory struct {
	Verdict              string
	HasWrongAnswer       bool
	WrongAnswers         []WrongAnswer      // the latest first
	Lanes                []Lane             // one for each client
	Span                 consensus.Duration // the time range of the lanes
	Answered, Unanswered int                // numbers of requests; see Metrics.Answered and Metrics.GivenUp
	LostWrites           int                // acknowledged writes that no leader has any more
	Outage               consensus.Duration // see Metrics.LongestOutage
}

// ClientHistory returns what clients saw before the cursor. The lanes show at most the last limit operations.
func (s *Run) ClientHistory(at Cursor, limit int) ClientHistory {
	metrics := s.Metrics(at)
	history := ClientHistory{Answered: metrics.Answered, Unanswered: metrics.GivenUp, LostWrites: metrics.LostWrites, Outage: metrics.LongestOutage}
	wrong, lost := map[int]bool{}, s.lostWrites(at)
	for _, o := range s.wrongAnswers(at) {
		wrong[int(o.AnswerEvent)] = true
		history.WrongAnswers = append([]WrongAnswer{{int(o.AnswerEvent), s.describeWrongAnswer(o)}}, history.WrongAnswers...)
	}
	history.HasWrongAnswer = len(history.WrongAnswers) > 0
	switch {
	case history.HasWrongAnswer:
		history.Verdict = texts.Count("seen.odd", len(history.WrongAnswers))
	case s.judgement.GaveUp:
		history.Verdict = texts.Get("seen.too-many")
	case metrics.Answered == 0:
		history.Verdict = texts.Get("seen.none")
	default:
		history.Verdict = texts.Get("seen.fine")
	}

	ops := s.Operations(at, limit)
	if len(ops) == 0 {
		return history
	}
	begin := ops[0].InvokedAt
	history.Span = max(at.T-begin, laneSpanMin)
	begin = at.T - history.Span
	for i := range s.State(at.Events).Clients {
		lane := Lane{Client: consensus.Client(i + 1)}
		for _, o := range ops {
			if o.Client == lane.Client {
				from := float64(o.InvokedAt-begin) / float64(history.Span)
				to := from + float64(o.Duration)/float64(history.Span)
				lane.Bars = append(lane.Bars, Bar{Operation: o, From: from, To: to, Incorrect: wrong[o.EndEvent], Lost: lost[o.EndEvent]})
			}
		}
		history.Lanes = append(history.Lanes, lane)
	}
	return history
}

// Wait is a period in which a client waited for an answer.
type Wait struct {
	From, To  consensus.Time
	Incorrect bool // the answer is not linearizable
}

// Waits returns the periods between two moments in which a client waited for an answer, the latest first.
func (s *Run) Waits(client consensus.NodeID, from, to consensus.Time) (all []Wait) {
	requests := s.index.requestsOf(client)
	for i := len(requests) - 1; i >= 0; i-- {
		op := &s.index.requests[requests[i]]
		w := Wait{From: s.Event(int(op.invokeEvent)).T, To: to}
		if op.endEvent != 0 {
			w.To = min(to, s.Event(int(op.endEvent)-1).T)
		}
		if w.To < from {
			break
		}
		if w.From >= to {
			continue
		}
		w.From = max(w.From, from)
		for _, a := range s.judgement.Anomalies {
			endsThisWait := a.AnswerEvent+1 == op.endEvent && s.Event(int(a.AnswerEvent)).T <= to
			w.Incorrect = w.Incorrect || endsThisWait
		}
		all = append(all, w)
	}
	return all
}

// lostWrites finds the acknowledged writes that no leader has any more, and returns the events of their answers.
// Without a leader, it looks at all nodes that are up. No write is lost while all invariants hold.
func (s *Run) lostWrites(at Cursor) map[int]bool {
	state := s.State(at.Events)
	if state.ViolationCount == 0 {
		return nil
	}
	leads := func(n *trace.Node) bool { return n.Up && s.Role(n.Role).IsLeader }
	hasLeader := slices.ContainsFunc(state.Nodes, func(n trace.Node) bool { return leads(&n) })
	inSomeLog := map[requestID]bool{}
	for i := range state.Nodes {
		if n := &state.Nodes[i]; n.Up && (!hasLeader || leads(n)) {
			for _, c := range n.Log {
				inSomeLog[requestID{c.Client, c.Seq}] = true
			}
		}
	}
	lost := map[int]bool{}
	for _, o := range s.index.requests {
		answered := o.endsBefore(at.Events) && s.Event(int(o.endEvent)-1).Kind == trace.Answer
		if !answered || inSomeLog[requestID{o.client, o.seq}] {
			continue
		}
		if c := s.Machine.Command(s.Text(s.Event(int(o.invokeEvent)).D)); c == nil || !c.ReadOnly {
			lost[int(o.endEvent)-1] = true
		}
	}
	return lost
}
