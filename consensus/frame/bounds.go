package frame

import (
	"slices"

	"parley/consensus"
)

// Decode refuses a frame that is out of its bounds (see wire.Bounded). A frame needs bounds if the relay keeps its
// texts, or if its receiver uses its numbers as indexes.

// InBounds reports whether the text is short enough.
func (f ActLine) InBounds() bool { return len(f.Text) <= TextMax }

// InBounds reports whether the texts are short enough.
func (f Join) InBounds() bool {
	return max(len(f.Address), len(f.Room), len(f.Token)) <= TokenMax && len(f.Name) <= NameMax
}

// InBounds reports whether the verb exists and the text is short enough.
func (f Conduct) InBounds() bool { return f.Verb >= Play && f.Verb < verbs && len(f.Text) <= NameMax }

// InBounds reports whether the name of the lesson is short enough.
func (f Load) InBounds() bool { return len(f.Lesson) <= NameMax }

// InBounds reports whether the state exists.
func (f Head) InBounds() bool { return f.State <= Heavy }

// InBounds reports whether the state exists.
func (f Verdict) InBounds() bool { return f.State <= Stopped }

// InBounds reports whether the token and the interval are short enough.
func (f Joined) InBounds() bool { return len(f.Token) <= TokenMax && f.Ping <= PingMax }

// InBounds reports whether the rights, the states and the nodes of the seats exist.
func (f Room) InBounds() bool {
	return f.Rights <= MayAct && f.State <= Over && f.Game <= GameOver && len(f.Seats) <= consensus.NodesMax &&
		!slices.ContainsFunc(f.Seats, func(s Seat) bool { return s.State > SeatGone })
}

// InBounds reports whether the reason exists.
func (f Did) InBounds() bool { return f.Why <= NewFile }

// InBounds reports whether the level and the kinds of the questions exist.
func (f Questions) InBounds() bool {
	return f.Asking <= AsksObeys && f.Left <= AnswerTime &&
		!slices.ContainsFunc(f.List, func(q Question) bool { return q.Kind > WhoLies })
}
