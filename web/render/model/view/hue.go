package view

import (
	"cmp"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Hues are numbered. Hue 0 is neutral, and terms cycle through the hues 1 to HueCount.
const (
	HueCount = 9
	RedHue   = HueCount + 1 // only for a value that is named red, because red otherwise means danger
	blueHue  = 1
	pinkHue  = 5
)

// NamedHue returns the hue of a value whose last word is a color, such as "red", "x=red" or "set x blue". For other
// values it returns 0.
func NamedHue(value string) int {
	value = strings.ReplaceAll(value, "：", " ") // Chinese has no space after a colon

	switch value[strings.LastIndexAny(value, " =")+1:] {
	case "red":
		return RedHue
	case "blue":
		return blueHue
	case "teal":
		return 2
	case "purple", "violet":
		return 3
	case "orange":
		return 4
	case "pink":
		return pinkHue
	case "cyan":
		return 6
	case "green":
		return 7
	}
	return 0
}

// IsColoredByValue reports whether color stands for the value in this run, and not for the term. That depends on the
// algorithm, unless a Byzantine node equivocates: then one term has two values, and they are what matters.
func (run *Run) IsColoredByValue() bool {
	return run.protocol().ColoredByValue || run.Index.valueHues.hasEquivocation
}

// HueIndex returns the hue of a term. It is neutral for term 0, and in a run that is colored by value.
//
// Terms that are plain numbers take the hues in turn. Ballot numbers are far apart, so two competing ballots could
// get the same hue that way. Therefore ballots take the hues in the order in which they first appear in the run. A
// ballot keeps its hue until a fork removes its first event.
func (run *Run) HueIndex(term consensus.Term) int {
	if run.IsColoredByValue() {
		return 0
	}
	if rank, ok := run.Index.ballotRanks[term]; ok {
		return int(rank%HueCount) + 1
	}
	return TermHue(term)
}

// TermHue returns the hue of a term that is a plain number.
func TermHue(term consensus.Term) int {
	if term == 0 {
		return 0
	}
	return int((term-1)%HueCount) + 1
}

// BallotHue returns the hue of a message without a value. Where color stands for values, a ballot takes the hue of the
// value that its proposer wants, so that rivals differ from their first message. That depends on the time, because a
// proposer that has lost its disk may use a ballot again, for another value.
func (run *Run) BallotHue(term consensus.Term, sentAt consensus.Time) int {
	wanted := 0
	for i, use := range run.Index.valueHues.ballots[term] {
		if i == 0 || use.since <= sentAt {
			wanted = int(use.hue)
		}
	}
	return cmp.Or(run.HueIndex(term), wanted)
}

// CandidateHue returns the hue of the votes for a node. The hues of the first terms come last.
func CandidateHue(id consensus.NodeID) int {
	return [HueCount]int{1, 7, 4, 3, 6, 5, 8, 9, 2}[id%HueCount]
}

// NodeHue returns the hue of a node, which by default is that of its term.
func (run *Run) NodeHue(at Cursor, n *trace.Node) int {
	return run.presenter().NodeHue(run, at, n)
}

// EntryHue returns the hue of a log entry or an accepted value: that of its value or its term, whichever color stands
// for in this run.
func (run *Run) EntryHue(c trace.Cell) int {
	if run.IsColoredByValue() {
		return run.ValueHue(c)
	}
	return run.HueIndex(c.Term)
}

// ValueHue returns the hue of the value in a cell, of which Client and Seq are enough. A no-op is neutral.
func (run *Run) ValueHue(c trace.Cell) int {
	if request := run.Index.FindRequest(c.Client, c.Seq); request != nil && !run.IsForged(c) {
		return int(request.hue)
	}
	return NamedHue(run.CellCommand(c))
}

// valueHueIndex is the part of Index that gives hues to values.
type valueHueIndex struct {
	hasEquivocation bool
	named           uint16                         // bit i: a value is named after hue i
	last            int                            // the hue of the last value that is not named after one
	ballots         map[consensus.Term][]ballotUse // see BallotHue
}

// ballotUse is the hue of a ballot from a moment on.
type ballotUse struct {
	since consensus.Time
	hue   uint8
}

// assignValueHue gives a new request the hue that it is named after, or else the next one that no name has taken.
func (x *Index) assignValueHue(run *Run, i int, e *trace.Event) {
	hues := &x.valueHues
	hues.hasEquivocation = hues.hasEquivocation || e.Kind == trace.Byzantine && e.Lie() == spec.TwoFaced
	if len(x.Requests) == 0 || int(x.Requests[len(x.Requests)-1].InvokeEvent) != i {
		return
	}
	hue := NamedHue(run.Text(e.TextID()))
	hues.named |= 1 << hue
	// Blue and red may still appear, as the rivals in a lesson or in a lie, and pink is too close to red. No value is
	// named after the last two hues, so the loop ends.
	for taken := hues.named | 1<<blueHue | 1<<pinkHue; hue == 0; {
		if hues.last = hues.last%HueCount + 1; taken>>hues.last&1 == 0 {
			hue = hues.last
		}
	}
	x.Requests[len(x.Requests)-1].hue = uint8(hue)
}

// rankBallot numbers the ballots in the order in which they first appear. That rank selects the hue.
func (x *Index) rankBallot(run *Run, i int, e *trace.Event) {
	if e.Term == 0 || !run.traits.hasSparseTerms || e.Term == x.lastBallot {
		return
	}
	switch e.Kind {
	case trace.Send, trace.Term, trace.Entry: // all other events with a ballot come after one of these
	default:
		return
	}
	x.lastBallot = e.Term
	if _, known := x.ballotRanks[e.Term]; known {
		return
	}
	if len(x.ballotRanks) == 0 {
		x.firstBallotEvent = i
	}
	x.ballotRanks[e.Term] = uint32(len(x.ballotRanks))
	x.assignBallotHue(run, e)
}

// trackBallotReuse gives a ballot a new hue if its proposer prepares it again after a restart.
func (x *Index) trackBallotReuse(run *Run, e *trace.Event) {
	if e.Flags&consensus.FlagReply != 0 {
		return
	}
	uses := x.valueHues.ballots[e.Term]
	if len(uses) == 0 || run.Protocol.Proposer(e.Term) != e.Node {
		return
	}

	if n := run.headState.Node(e.Node); n != nil && uses[len(uses)-1].since < n.UpOrDownSince {
		x.assignBallotHue(run, e)
	}
}

// assignBallotHue gives the ballot of an event the hue of the oldest request that waits for its proposer.
func (x *Index) assignBallotHue(run *Run, e *trace.Event) {
	if !run.traits.hasBallots || !run.traits.anyNodeProposes {
		return
	}

	proposer := run.headState.Node(run.Protocol.Proposer(e.Term))
	use := ballotUse{since: e.T}
	var oldest *RequestRecord
	for k, client := range run.headState.Clients {
		r := x.FindRequest(consensus.Client(k+1), client.Seq)
		waitsForProposer := r != nil && proposer != nil && IsHandling(proposer, &client)
		if waitsForProposer && (oldest == nil || r.InvokeEvent < oldest.InvokeEvent) {
			oldest, use.hue = r, r.hue
		}
	}
	x.valueHues.ballots[e.Term] = append(x.valueHues.ballots[e.Term], use)
}
