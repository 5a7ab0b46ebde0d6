package sequence

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
)

// This file keeps the diagram short. Manual delivery is exempt, because whoever delivers a message wants to see what it did.

// IsSilent reports whether a step lacks a label of its own while the first stepCount steps are shown.
func (s *Step) IsSilent(stepCount int) bool {
	hasOnlyOldCount := s.onlyCounts && s.IsReplaced(stepCount)
	return s.IsMinor || s.IsRepeat || hasOnlyOldCount
}

// IsReplaced reports whether one of the first stepCount steps has replaced the step's count.
func (s *Step) IsReplaced(stepCount int) bool { return s.ReplacedBy != 0 && s.ReplacedBy < stepCount }

// WithoutCount returns a copy of the step that counts nothing.
func (s *Step) WithoutCount() *Step {
	uncounted := *s
	uncounted.Count = Count{}
	return &uncounted
}

// hasOnly reports whether all events of a step have one of some kinds, or are bookkeeping.
func (d *Diagram) hasOnly(s *Step, kinds ...trace.Kind) bool {
	for i, end := d.run.WholeStepEvents(s.Event); i < end; i++ {
		switch kind := d.run.Event(i).Kind; kind {
		case trace.Deliver, trace.Rule, trace.Progress, trace.TimerSet, trace.TimerCancel:
		default:
			if !slices.Contains(kinds, kind) && !view.IsInterception(kind) {
				return false
			}
		}
	}
	return true
}

// dropEcho removes a commit from a step's outcome if the node only hears of it from the leader, and tells no client.
func (d *Diagram) dropEcho(s *Step, in input) {
	showsEveryCommit := d.state.Manual || d.focus != consensus.None
	mayBeEcho := in.message != 0 && s.repliesTo == consensus.None && !s.Count.IsQuorum
	if showsEveryCommit || !mayBeEcho {
		return
	}
	n := d.state.Node(s.Column)
	sender := d.state.Node(d.run.Event(in.event).Peer)
	if sender == nil || !IsLeading(d.run.Role(sender.Role)) || sender.Commit < n.Commit {
		return
	}
	if d.hasOnly(s, trace.Commit, trace.Chosen, trace.Apply, trace.Send, trace.Entry) {
		s.Decided = Entries{}
		s.changesState = !d.hasOnly(s, trace.Commit, trace.Chosen, trace.Apply, trace.Send)
	}
}

// isTelling reports whether the lull before a step deserves a band: if it is long, or explains a timeout.
func (d *Diagram) isTelling(l Lull, next *Step) bool {
	const latenciesMin = 15
	return next.TimedOut || l.Duration > latenciesMin*d.Latency()
}

// causeOf returns the Send of the message that ends at a step, or a zero event.
func (d *Diagram) causeOf(s *Step) trace.Event {
	if sent, _ := d.run.MessageEvents(s.Cause); sent >= 0 {
		return *d.run.Event(sent)
	}
	return trace.Event{}
}

// abridge decides whether s, which is about to be appended, needs a label, and whether it replaces an interim count.
func (d *Diagram) abridge(s *Step) {
	if s.Kind != Work || d.Words == nil {
		return
	}
	cause := d.causeOf(s)
	isRepair := d.trackRepair(s, &cause)
	if d.state.Manual {
		return
	}
	if i := d.counting[s.Column]; i != 0 && d.continuesCount(&d.Steps[i], s) {
		d.Steps[i].ReplacedBy = len(d.Steps)
		d.counting[s.Column] = 0
	}
	if s.Count.Of > 0 {
		d.counting[s.Column] = 0
		if !s.Count.IsQuorum {
			d.counting[s.Column] = len(d.Steps)
		}
	}
	if cause.Node.IsNode() && !s.Count.IsQuorum && d.hasOnly(s, trace.Tally) {
		if !isRepair && len(d.Words(d.run, d, s.WithoutCount())) == 0 {
			s.IsMinor = s.Count.Of == 0
			s.onlyCounts = s.Count.Of > 0
		}
		return
	}
	s.IsRepeat = !cause.Node.IsClient() && s.repliesTo == consensus.None && d.repeatsLabel(s)
}

// continuesCount reports whether a later step of a node adds to the count of an earlier one. A count that stands for
// more than two round trips has fallen short, even if it grows later.
func (d *Diagram) continuesCount(earlier, later *Step) bool {
	const latenciesMax = 4
	a, b := earlier.Count, later.Count
	first, next := d.causeOf(earlier), d.causeOf(later)
	switch {
	case first.Term != next.Term || d.timeBetween(earlier, later) > latenciesMax*d.Latency():
		return false
	case b.Of > 0:
		return a.Role == b.Role && a.Index == b.Index && a.Have+a.HaveOld < b.Have+b.HaveOld
	}
	isTally := a.Index == 0
	isSameAnswer := next.Node.IsNode() && first.MessageKind() == next.MessageKind() && first.Flags == next.Flags
	// A node that begins its next phase at once never reports the full tally.
	return isTally && isSameAnswer && later.changesState
}

// trackRepair reports whether a step handles a refusal, or the acknowledgment that ends the repair after a refusal or a loss.
func (d *Diagram) trackRepair(s *Step, cause *trace.Event) bool {
	behind := &d.behind[s.Column]
	if s.Leads || s.RaisesTerm {
		*behind = consensus.NodeSet{}
	}
	switch {
	case !cause.Node.IsNode() || cause.Flags&consensus.FlagReply == 0:
	case cause.Flags&consensus.FlagNo != 0:
		behind.Add(cause.Node)
		return true
	case cause.Flags&consensus.FlagYes != 0 && behind.Has(cause.Node) && !d.run.IsHeartbeat(cause.ID):
		behind.Remove(cause.Node)
		s.IsLate = false
		return true
	}
	return false
}

// repeatsLabel reports whether a step only sends messages, and its node's label in the latest row says all that it would.
func (d *Diagram) repeatsLabel(s *Step) bool {
	if len(d.Steps) == 0 || !d.hasOnly(s, trace.Send, trace.Tally) {
		return false
	}

	for i, end := d.Row(len(d.rowStarts) - 1); i < end; i++ {
		if other := &d.Steps[i]; other.Kind == Work && other.Column == s.Column && !other.IsSilent(end) {
			said := d.Words(d.run, d, other)
			words := d.Words(d.run, d, s)
			return len(words) > 0 && !slices.ContainsFunc(words, func(w string) bool { return !slices.Contains(said, w) })
		}
	}
	return false
}

// sharesPlace reports whether s, which is about to be appended, can be drawn at an earlier step in its column.
func (d *Diagram) sharesPlace(earlier, s *Step) bool {
	switch {
	case earlier.Kind == Loss && s.Kind == Loss: // one cross ends a broadcast at a wall, or all arrows to a node that is down
		a, b := d.Arrow(earlier.Cause).From, d.Arrow(s.Cause).From
		isDown := d.run.Event(earlier.Event).Cause() == trace.CauseDown && d.run.Event(s.Event).Cause() == trace.CauseDown
		haveArrows := a != NoStep && b != NoStep
		return haveArrows && (a == b || isDown)
	case earlier.Kind != Work || s.Kind != Work:
		return false
	case s.IsMinor || s.IsRepeat:
		return true
	}
	// An unrelated message would look like the cause of s.
	a, b := d.causeOf(earlier), d.causeOf(s)
	return earlier.IsSilent(len(d.Steps)+1) && b.Node.IsNode() && a.MessageKind() == b.MessageKind()
}
