package rounds

import (
	"slices"
	"sort"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
)

// A Story holds the lines of a run. The zero value is ready for Update.
type Story struct {
	reader

	present      int // the moment that the lines describe, as a number of events; package flow puts its fold there
	forkCount    int
	anomalyCount int
	applied      int     // how many records of undoLog are about events before present
	groups       []group // one for each line
	lastGroups   []group // for each round that has begun by present, the last group as it was after that round

	cut        int      // the event given to Cut
	continuing []*round // the rounds that go on after it
}

// A group is the rounds of one line.
type group struct {
	number      int // of the line, from 1
	first, last *round
	lastEvent   int
	size        int
	attempts    int  // requests or ballots; unlike size, it counts two phases once
	givenUp     int  // requests that were given up; they are not attempts
	streak      int  // how many lines in a row have its pattern
	isSummary   bool // its rounds have only their pattern in common, and not their marks

	// Why the attempts of a summary have failed.
	cutOff          consensus.NodeSet // the owners that could not reach a quorum
	hasMixedReasons bool
}

// Update tells the story of the first eventCount events. Each event is read only once, so going back, or forward again,
// costs almost nothing.
func (s *Story) Update(run *view.Run, eventCount int) {
	if run != s.run || run.Forks() != s.forkCount {
		*s = Story{reader: reader{run: run}, forkCount: run.Forks()}
	}
	s.present = eventCount
	s.continuing = s.continuing[:0]
	unchanged := len(s.lastGroups)
	for ; s.applied > 0 && s.undoLog[s.applied-1].event >= eventCount; s.applied-- {
		unchanged = min(unchanged, s.undoLog[s.applied-1].swap())
	}
	for ; s.applied < len(s.undoLog) && s.undoLog[s.applied].event < eventCount; s.applied++ {
		unchanged = min(unchanged, s.undoLog[s.applied].swap())
	}
	if eventCount > s.nextEvent {
		s.readUntil(min(eventCount, run.Len()))
		for ; s.applied < len(s.undoLog); s.applied++ {
			unchanged = min(unchanged, s.undoLog[s.applied].round.number)
		}
	}
	// The verdict on a response arrives after the events, and may add a band.
	if count := s.anomaliesBefore(run.Len()); count != s.anomalyCount {
		s.anomalyCount = count
		unchanged = 0
	}
	begun := s.countBegun(eventCount)
	s.regroup(min(unchanged, begun), begun)
}

func (s *Story) countBegun(eventCount int) int {
	return sort.Search(len(s.rounds), func(i int) bool { return s.rounds[i].first >= eventCount })
}

// Version returns a number that differs between two moments of a run if their lines do.
func (s *Story) Version() int { return s.applied + s.countBegun(s.present) }

// Cut leaves out the rounds that begin at an event or later, until the next Update. A picture shows the steps from
// there on, so a round that continues among them gets no verdict, and only the marks that it had by then.
// If hasTraffic is set, messages cross the cut, and the
// last round continues even if none of them has changed it yet.
func (s *Story) Cut(event int, hasTraffic bool) {
	begun := min(s.countBegun(event), len(s.lastGroups))
	s.regroup(begun, begun)
	s.cut = event
	s.continuing = s.roundsAcross(event)
	if n := len(s.groups); hasTraffic && n > 0 && s.groups[n-1].last.isOpen {
		s.continuing = append(s.continuing, s.groups[n-1].last)
	}
}

// ContinuesAfter reports whether a round that began before an event has advanced since.
func (s *Story) ContinuesAfter(event int) bool { return len(s.roundsAcross(event)) > 0 }

// roundsAcross returns the rounds that began before an event, and have advanced since.
func (s *Story) roundsAcross(event int) (across []*round) {
	for i := s.applied - 1; i >= 0 && s.undoLog[i].event >= event; i-- {
		r, before := s.undoLog[i].round, &s.undoLog[i].other
		if r.first < event && !r.isHidden && r.hasAdvancedFrom(before) {
			across = append(across, r)
		}
	}
	return across
}

// hasAdvancedFrom compares a round with its earlier facts. It is no advance if the round is only abandoned, or if its
// client hears of it.
func (r *round) hasAdvancedFrom(before *facts) bool {
	hasNewParticipants := r.nodes != before.nodes || r.supporters != before.supporters || r.refusers != before.refusers
	isRequest := r.kind == Read || r.kind == Request
	isNewSuccess := r.hasSucceeded != before.hasSucceeded && !isRequest
	return hasNewParticipants || isNewSuccess || r.isKnown != before.isKnown
}

// Len returns the number of lines. It can shrink as the run goes on, when a round turns out to be a repetition.
func (s *Story) Len() int { return len(s.groups) }

// First returns Line(i).First, without the cost of the sentences. It never decreases with i.
func (s *Story) First(i int) int { return s.groups[i].first.first }

// Line returns line i, in the language of the run.
func (s *Story) Line(i int) Line {
	g := &s.groups[i]
	r := g.last
	l := Line{
		Kind: r.kind, First: g.first.first, Last: g.lastEvent, Rounds: g.size,
		Owner: r.owner, Nodes: r.marks(), Refusers: r.refusers.Minus(r.marks()), Reporters: r.reporters,
		IsSolid: r.hasSucceeded, IsUnfinished: r.isOpen, IsFailure: s.patternOf(r) == failure,
	}

	switch r.kind {
	case Election:
		l.Hue = s.run.BallotHue(r.term)
		l.ReportedHue = s.run.EntryHue(r.reported.highest)
	case Replication, Deletion:
		l.Hue = s.run.EntryHue(r.cell)
		l.Apart = r.nodes.Intersect(r.apart.Union(r.down))
	case Office, Request:
		l.Client = r.cell.Client
		if r.owner.IsNode() {
			l.Nodes.Add(r.owner)
		}
	}

	p := s.describe(g)
	switch lang := s.run.Lang; {
	case !g.isSummary && slices.Contains(s.continuing, r):
		p = s.name(*g)
		then := s.factsAtCut(r)
		l.Nodes = then.nodes.Union(then.supporters)
		l.Refusers = then.refusers.Minus(l.Nodes)
		l.Reporters = then.reporters
		l.IsSolid, l.IsFailure = false, false
		l.IsUnfinished = true
	case g.givenUp > 1 && g.attempts == 0:
		p = description{head: lang.Count("round.given-up", g.givenUp)}
	case g.givenUp > 0 && g.attempts > 0:
		p.result = lang.Count("round.given-up", g.givenUp)
	}
	l.Sentence, l.Brief = p.sentences(s.run.Lang)
	return l
}

// factsAtCut returns what was true of a round before the event given to Cut.
func (s *Story) factsAtCut(r *round) *facts {
	then := &r.facts
	for i := s.applied - 1; i >= 0 && s.undoLog[i].event >= s.cut; i-- {
		if s.undoLog[i].round == r {
			then = &s.undoLog[i].other
		}
	}
	return then
}

// name describes a group without a count or a verdict.
func (s *Story) name(g group) description {
	undecided := *g.last
	undecided.hasSucceeded, undecided.isOpen = false, true
	g.last = &undecided
	p := s.describe(&g)
	return description{head: p.head, briefHead: p.briefHead, result: s.run.Lang.Get("round.continues")}
}

func (s *Story) anomaliesBefore(eventCount int) int {
	return len(s.run.Anomalies(view.Cursor{Events: eventCount}))
}

// regroup keeps the groups of the rounds before first, and adds the rounds up to end.
func (s *Story) regroup(first, end int) {
	var g group
	if first > 0 {
		g = s.lastGroups[first-1]
	}
	s.lastGroups = s.lastGroups[:first]
	s.groups = s.groups[:g.number]
	if g.number > 0 {
		s.groups[g.number-1] = g
	}
	for _, r := range s.rounds[first:end] {
		if !r.isHidden {
			g = s.groupAfter(g, r)
			s.groups = append(s.groups[:g.number-1], g)
		}
		s.lastGroups = append(s.lastGroups, g)
	}
}

// groupAfter returns g with one more round, or the next group if that round needs its own line.
func (s *Story) groupAfter(g group, r *round) group {
	examples := 2 // the lines that show a pattern before the rest is summarized
	if s.grammar.PreparesEachSlot || s.grammar == outline {
		examples = 4
	}

	next := group{number: g.number + 1, first: r, streak: 1}
	switch {
	case g.last == nil || s.hasBandBetween(g.last, r):
	case !g.isSummary && s.continuesBatch(g.last, r):
		next = g
	case !s.repeatsPattern(g.last, r):
	case g.streak > examples && g.canSummarize(r):
		next = g
		next.isSummary = true
	default:
		next.streak = g.streak + 1
	}

	next.lastEvent = max(next.lastEvent, r.last)
	next.size++
	if r.isAttempt() && s.patternOf(r) == failure {
		s.addReason(&next, r)
	}
	if r.isAttempt() || next.last == nil {
		next.last = r
	}
	if r.isAttempt() {
		next.attempts++
	}
	if r.isGivenUp() {
		next.givenUp++
	}
	return next
}

// addReason records why an attempt that is about to join a group has failed.
func (s *Story) addReason(g *group, r *round) {
	if r.isCutOff {
		g.cutOff.Add(r.owner)
	}
	if g.attempts > 0 && !g.hasMixedReasons {
		areCutOff := r.isCutOff && g.last.isCutOff
		g.hasMixedReasons = !areCutOff && s.whyNot(r) != s.whyNot(g.last)
	}
}

func (s *Story) hasBandBetween(a, b *round) bool {
	return a.bands != b.bands || s.anomaliesBefore(a.first) != s.anomaliesBefore(b.first)
}

// repeatsPattern reports whether r has the pattern of the previous round. Failed ballots must also be for the same slot.
func (s *Story) repeatsPattern(previous, r *round) bool {
	p := s.patternOf(r)
	if p == unique || p != s.patternOf(previous) {
		return false
	}
	areFailedAttempts := p == failure && !r.isGivenUp() && !previous.isGivenUp()
	return !areFailedAttempts || s.scope(r.slot) == s.scope(previous.slot)
}

// canSummarize reports whether a summary of the group and r would have something to count.
func (g *group) canSummarize(r *round) bool {
	areGivenUp := r.isGivenUp() && g.last.isGivenUp()
	return g.attempts > 0 || r.isAttempt() || areGivenUp
}

// isAttempt reports whether a round counts in group.attempts. A successful phase 1 is counted with its phase 2.
func (r *round) isAttempt() bool {
	return (r.kind != Election || !r.hasSucceeded) && !r.isGivenUp()
}

// isGivenUp reports whether a round is only a request that its client has given up.
func (r *round) isGivenUp() bool {
	return r.kind == Read && r.response != nil && r.response.Kind == trace.GiveUp
}

// continuesBatch reports whether one sentence describes the entries of both the previous round and r.
func (s *Story) continuesBatch(previous, r *round) bool {
	areTwoEntries := r.isAboutEntry() && r.kind == previous.kind && r.slot != previous.slot
	hasResponse := previous.response != nil || r.response != nil
	leavesGap := s.grammar.HasPhases && r.slot != previous.slot+1 // The sentence names a range of slots.
	if !areTwoEntries || hasResponse || leavesGap {
		return false
	}
	return r.topic == previous.topic && haveSameFate(previous, r)
}

func haveSameFate(a, b *round) bool {
	isSameLeadership := a.owner == b.owner && a.term == b.term && a.voters == b.voters
	isSameReach := a.nodes == b.nodes && a.hadIt == b.hadIt && a.isCutOff == b.isCutOff
	isSameOutcome := a.hasSucceeded == b.hasSucceeded && a.isKnown == b.isKnown && a.isOpen == b.isOpen
	return isSameLeadership && isSameReach && isSameOutcome
}

// A pattern is a way in which rounds repeat each other.
type pattern uint8

const (
	unique  pattern = iota
	success         // requests are served
	failure         // elections, ballots or requests come to nothing
)

func (s *Story) patternOf(r *round) pattern {
	hasNoOutcome := r.kind == Note || r.kind == Deletion || r.kind == Office
	isContest := r.kind == Election || r.kind == Replication && s.grammar.PreparesEachSlot
	switch {
	case r.kind == Request: // whatever its outcome, because under load the outcomes alternate
		return success
	case r.isOpen || hasNoOutcome:
	case r.isGivenUp():
		return failure
	case r.kind == Election && r.hasSucceeded:
		return r.sequel
	case r.hasSucceeded:
		decidesRequest := r.isKnown && r.cell.Client.IsClient() && r.hadIt.Len() == 0
		if r.kind == Read || decidesRequest {
			return success
		}
	case isContest && !r.isContinued:
		return failure
	}
	return unique
}
