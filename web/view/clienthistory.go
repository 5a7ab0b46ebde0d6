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
	Lost      bool    // it was acknowledged, and no leader has it any more
}

// laneSpanMin is the shortest time across the width of the lanes.
const laneSpanMin = 100 * consensus.Millisecond

// Lane holds the operations of one client.
type Lane struct {
	Client consensus.NodeID
	Bars   []Bar
}

// SuspectAnswer is an answer that is not linearizable: a single server could not have given it.
type SuspectAnswer struct {
	Event int
	Text  string
}

// ClientHistory holds the requests and answers that clients saw, and whether they are linearizable.
type ClientHistory struct {
	Verdict              string
	Incorrect            bool
	SuspectAnswers       []SuspectAnswer    // the latest first
	Lanes                []Lane             // one for each client
	Span                 consensus.Duration // the width of the lanes
	Answered, Unanswered int                // numbers of requests; see Metrics.Done and Metrics.GivenUp
	Gone                 int                // the number of acknowledged writes that are lost
	Outage               consensus.Duration // see Metrics.Outage
}

// ClientHistory returns what clients saw before the cursor. The lanes show at most the last limit operations.
func (s *Run) ClientHistory(at Cursor, limit int) ClientHistory {
	m := s.Metrics(at)
	v := ClientHistory{Answered: m.Done, Unanswered: m.GivenUp, Gone: m.Gone, Outage: m.Outage}
	wrong, lost := map[int]bool{}, s.lostWrites(at)
	for _, o := range s.wrongAnswers(at) {
		wrong[int(o.Answer)] = true
		v.SuspectAnswers = append([]SuspectAnswer{{int(o.Answer), s.describeWrongAnswer(o)}}, v.SuspectAnswers...)
	}
	v.Incorrect = len(v.SuspectAnswers) > 0
	switch {
	case v.Incorrect:
		v.Verdict = texts.Count("seen.odd", len(v.SuspectAnswers))
	case s.judgement.GaveUp:
		v.Verdict = texts.Get("seen.too-many")
	case m.Done == 0:
		v.Verdict = texts.Get("seen.none")
	default:
		v.Verdict = texts.Get("seen.fine")
	}

	ops := s.Operations(at, limit)
	if len(ops) == 0 {
		return v
	}
	begin := ops[0].Since
	v.Span = max(at.T-begin, laneSpanMin)
	begin = at.T - v.Span
	for i := range s.State(at.Events).Clients {
		l := Lane{Client: consensus.Client(i + 1)}
		for _, o := range ops {
			if o.Client == l.Client {
				from := float64(o.Since-begin) / float64(v.Span)
				to := from + float64(o.Duration)/float64(v.Span)
				l.Bars = append(l.Bars, Bar{Operation: o, From: from, To: to, Incorrect: wrong[o.Ended], Lost: lost[o.Ended]})
			}
		}
		v.Lanes = append(v.Lanes, l)
	}
	return v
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
		o := &s.index.ops[requests[i]]
		w := Wait{From: s.Event(int(o.invoked)).T, To: to}
		if o.ended != 0 {
			w.To = min(to, s.Event(int(o.ended)-1).T)
		}
		if w.To < from {
			break
		}
		if w.From >= to {
			continue
		}
		w.From = max(w.From, from)
		for _, a := range s.judgement.Anomalies {
			w.Incorrect = w.Incorrect || a.Answer+1 == o.ended && s.Event(int(a.Answer)).T <= to
		}
		all = append(all, w)
	}
	return all
}

// lostWrites finds the acknowledged writes that no leader has any more, and returns the events of their answers.
// Without a leader, it looks at all nodes that are up. No write is lost while all invariants hold.
func (s *Run) lostWrites(at Cursor) map[int]bool {
	state := s.State(at.Events)
	if state.Violated == 0 {
		return nil
	}
	leads := func(n *trace.Node) bool { return n.Up && s.Role(n.Role).Leads }
	hasLeader := slices.ContainsFunc(state.Nodes, func(n trace.Node) bool { return leads(&n) })
	kept := map[request]bool{}
	for i := range state.Nodes {
		if n := &state.Nodes[i]; n.Up && (!hasLeader || leads(n)) {
			for _, c := range n.Log {
				kept[request{c.Client, c.Seq}] = true
			}
		}
	}
	lost := map[int]bool{}
	for _, o := range s.index.ops {
		answered := o.endsBefore(at.Events) && s.Event(int(o.ended)-1).Kind == trace.Answer
		if !answered || kept[request{o.client, o.seq}] {
			continue
		}
		if c := s.Machine.Command(s.Text(s.Event(int(o.invoked)).D)); c == nil || !c.Reads {
			lost[int(o.ended)-1] = true
		}
	}
	return lost
}
