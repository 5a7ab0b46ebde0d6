package live

import (
	"slices"

	"parley/consensus"
	"parley/consensus/frame"
)

// Concerns reports whether a question is for this tab's member.
func (r *Room) Concerns(q *frame.Question) bool {
	return r.concerns(q, r.Me)
}

// concerns reports whether a question is for a member. Predictions are for the members without a node.
func (r *Room) concerns(q *frame.Question, member uint32) bool {
	own := r.Seats(member)
	switch q.Kind {
	case frame.ToNode:
		return own.Has(q.Node)
	case frame.OfLesson, frame.WhoLies:
		return true
	}
	return own == consensus.NodeSet{}
}

// AwaitedNames returns the people whose answers the run waits for: first the nodes with the names of their members, then the
// others. Owners without a node need not answer.
func (r *Room) AwaitedNames() (who []string) {
	var others []string
	for i := range r.Now.Members {
		m := &r.Now.Members[i]
		for j := range r.Questions.List {
			q := &r.Questions.List[j]
			if !m.Here || m.Excused || !q.Open || !r.concerns(q, m.Number) || ChoiceOf(q, m.Number) != 0 {
				continue
			}
			if q.Kind == frame.ToNode {
				who = append(who, r.NodeAndWho(q.Node))
			} else if !m.Owner && !slices.Contains(others, m.Name) {
				others = append(others, m.Name)
			}
		}
	}
	return append(who, others...)
}

// ChoiceOf returns what a member has answered, 0 for nothing.
func ChoiceOf(q *frame.Question, member uint32) frame.Choice {
	for _, g := range q.Given {
		if g.Member == member {
			return g.Choice
		}
	}
	return 0
}

// isForEverybody reports whether a question is for the whole class.
func isForEverybody(q frame.Question) bool { return q.Kind != frame.ToNode }

// Question returns the question that this tab shows, or nil. A question that this member still has to answer comes
// first, then the latest one. The wall and the teacher prefer questions for the whole class.
func (r *Room) Question() *frame.Question {
	var last *frame.Question
	overview := !r.Part().AnswersQuestions()
	for i := range r.Questions.List {
		q := &r.Questions.List[i]
		if overview && q.Kind == frame.ToNode && slices.ContainsFunc(r.Questions.List, isForEverybody) {
			continue
		}
		if !overview && !r.Concerns(q) && !r.IsOwner() { // an owner with a node also sees the questions for others
			continue
		}
		if !overview && r.Concerns(q) && q.Open && ChoiceOf(q, r.Me) == 0 {
			return q
		}
		if last == nil || q.Open && !last.Open || q.Open == last.Open && q.Number > last.Number {
			last = q
		}
	}
	return last
}

// Reply answers the question that is shown.
func (r *Room) Reply(c frame.Choice) {
	if q := r.Question(); q != nil && q.Open && r.IsConnected() {
		r.Sides[0].Send(frame.Choose{Question: q.Number, Choice: c})
	}
}

// SetAsking sets how the room asks questions.
func (r *Room) SetAsking(a frame.Asking) {
	r.sendAsOwner(frame.Conduct{Verb: frame.SetAsking, Value: uint64(a)})
}

// Part is the role of a tab in a room that asks questions.
type Part string

// The parts. Owners without a node lead the class.
const (
	NoPart    Part = "" // the room asks nothing, or the owner has not begun the run
	IsWall    Part = "wall"
	Leads     Part = "lead"
	IsNode    Part = "node"
	IsStudent Part = "student" // without a node
)

// AnswersQuestions reports whether the member answers questions.
func (p Part) AnswersQuestions() bool { return p == IsNode || p == IsStudent }

// Part returns the role of this tab.
func (r *Room) Part() Part {
	switch {
	case r.Wall:
		return IsWall
	case r.Now.Game != frame.NoGame && r.IsOwner():
		return Leads
	case !r.Synced || r.Now.OwnEngines || r.Questions.Asking == frame.AsksNever && r.Now.Game == frame.NoGame:
		return NoPart
	case r.Seat() != consensus.None:
		return IsNode
	case !r.IsOwner():
		return IsStudent
	case r.Now.State == frame.Lobby:
		return NoPart
	}
	return Leads
}

// Client returns the client that sends this member's next request, and prefers an idle one. It returns None if the run
// has no clients, or if the member runs a node.
func (r *Room) Client() consensus.NodeID {
	clients := r.Sides[0].State().Clients
	if len(clients) == 0 || r.Me == 0 || r.Seat() != consensus.None {
		return consensus.None
	}
	first := int(r.Me) % len(clients)
	for i := range clients {
		if n := (first + i) % len(clients); !clients[n].Busy {
			return consensus.Client(n + 1)
		}
	}
	return consensus.Client(first + 1)
}

// SecondsLeft returns the remaining time for answers, rounded up to whole seconds.
func (r *Room) SecondsLeft() int { return int(r.Questions.Left+999) / 1000 }

// tickQuestions counts down the time for answers. It stops at 1 ms, because only the relay closes a question.
func (r *Room) tickQuestions(real consensus.Duration) {
	if left := r.Questions.Left; left > 0 {
		r.Questions.Left = left - min(left-1, uint32(real/consensus.Millisecond))
		r.Urgent = r.Urgent || r.Questions.Left/1000 != left/1000
	}
}
