package frame

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// Decode refuses a frame that is out of its bounds (see wire.Bounded). A frame needs bounds if the relay keeps its
// texts, or if its receiver uses its numbers as indexes.

// InBounds reports whether the text is short enough.
func (f ActLine) InBounds() bool { return len(f.Text) <= TextMax }

// InBounds reports whether the texts are short enough.
func (f Join) InBounds() bool {
	return max(len(f.Address), len(f.Room), len(f.Token)) <= TokenMax && len(f.Name) <= NameMax
}

// InBounds reports whether the verb is valid, and the wait and the text are short enough.
func (f Conduct) InBounds() bool {
	return f.Verb >= Play && f.Verb < verbEnd && f.Millis <= ReadingMillisMax && len(f.Text) <= NameMax
}

// InBounds reports whether the name of the lesson is short enough.
func (f Load) InBounds() bool {
	return len(f.Lesson) <= NameMax && f.At >= 0 && f.At <= scenario.RunMax
}

// InBounds reports whether the state is valid.
func (f Verdict) InBounds() bool { return f.State <= Stopped }

// InBounds reports whether the token and the ping interval are short enough.
func (f Joined) InBounds() bool { return len(f.Token) <= TokenMax && f.PingMillis <= PingMillisMax }

// InBounds reports whether the rights, the state and the seats are valid.
func (f Room) InBounds() bool {
	hasValidSeats := len(f.Seats) <= consensus.NodesMax &&
		!slices.ContainsFunc(f.Seats, func(s Seat) bool { return s.State > SeatGone })
	return f.Rights <= MayAct && f.State <= Over && hasValidSeats
}

// InBounds reports whether the reason is valid.
func (f Did) InBounds() bool { return f.Why <= RuleOverridden }

// InBounds reports whether the mode, the waits and the kinds of the questions are valid.
func (f Questions) InBounds() bool {
	return f.Mode <= AsksAndAppliesAnswers && f.MillisLeft <= AnswerMillisMax && f.LessonWait <= WaitsForOwner &&
		!slices.ContainsFunc(f.List, func(q Question) bool { return q.Kind > QuestionFromLesson })
}

// InBounds reports whether the kinds of the questions are valid.
func (f ClosedQuestions) InBounds() bool {
	return !slices.ContainsFunc(f.List, func(q Question) bool { return q.Kind > QuestionFromLesson })
}

// InBounds reports whether the texts and lists are short enough.
func (f *Hello) InBounds() bool {
	return max(len(f.Room), len(f.Token)) <= TokenMax && len(f.Name) <= NameMax &&
		len(f.Algorithms) <= AlgorithmsMax && len(f.LastPlaces) <= consensus.NodesMax &&
		!slices.ContainsFunc(f.Algorithms, func(a Algorithm) bool { return len(a.Name) > TokenMax })
}

// InBounds reports whether the input has a known kind, and its data is short enough.
func (f *Work) InBounds() bool {
	in := &f.Input
	return in.Kind >= consensus.InputStart && in.Kind <= consensus.InputKill && len(in.Disk) <= DiskMax &&
		len(in.Message.Data) <= consensus.MessageMax && len(in.Request.Command) <= consensus.CommandMax
}

// InBounds reports whether the ping interval is short enough.
func (f Knocked) InBounds() bool { return f.PingMillis <= PingMillisMax }
