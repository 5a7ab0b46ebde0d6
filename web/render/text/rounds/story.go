package rounds

import (
	"sort"

	"parley/web/render/model/view"
)

// A Story holds the lines of a run. The zero value is ready for Update.
type Story struct {
	reader

	fold         int // the number of events before it
	forkCount    int
	anomalyCount int
	applied      int     // how many of the changes are before the fold
	groups       []group // one for each line
	lastGroups   []group // for each round before the fold, the last group as it was after that round
}

// A group is the rounds of one line.
type group struct {
	number      int // of the line, from 1
	first, last *round
	lastEvent   int
	size        int
	attempts    int  // requests or ballots; unlike size, it counts two phases once
	streak      int  // how many lines in a row have its pattern
	isSummary   bool // its rounds have only their pattern in common, and not their marks
}

// Update sets the fold after the first eventCount events. Each event is read only once, so moving the fold back, or
// forward again, costs almost nothing.
func (s *Story) Update(run *view.Run, eventCount int) {
	if run != s.run || run.Forks() != s.forkCount {
		*s = Story{reader: reader{run: run}, forkCount: run.Forks()}
	}
	if !Folds(run) {
		return
	}
	s.fold = eventCount
	unchanged := len(s.lastGroups)
	for ; s.applied > 0 && s.changes[s.applied-1].event >= eventCount; s.applied-- {
		unchanged = min(unchanged, s.changes[s.applied-1].toggle())
	}
	for ; s.applied < len(s.changes) && s.changes[s.applied].event < eventCount; s.applied++ {
		unchanged = min(unchanged, s.changes[s.applied].toggle())
	}
	if eventCount > s.now {
		s.readUntil(min(eventCount, run.Len()))
		for ; s.applied < len(s.changes); s.applied++ {
			unchanged = min(unchanged, s.changes[s.applied].round.number)
		}
	}
	// The verdict on a response arrives after the events, and may add a band.
	if count := s.anomaliesBefore(run.Len()); count != s.anomalyCount {
		s.anomalyCount, unchanged = count, 0
	}
	begun := sort.Search(len(s.rounds), func(i int) bool { return s.rounds[i].first >= eventCount })
	s.regroup(min(unchanged, begun), begun)
}

// Len returns the number of lines. It can shrink as the fold advances, when a round turns out to be a repetition.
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
		IsSolid: r.isSolid, IsUnfinished: r.isOpen,
	}
	switch r.kind {
	case Election:
		l.Hue, l.ReportedHue = s.run.BallotHue(r.term), s.run.EntryHue(r.reported.highest)
	case Replication, Deletion:
		l.Hue, l.Apart = s.run.EntryHue(r.cell), r.nodes.Intersect(r.apart)
	}
	l.Sentence, l.Brief = s.describe(g).sentences(s.run.Lang)
	return l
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
	s.lastGroups, s.groups = s.lastGroups[:first], s.groups[:g.number]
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
	if s.grammar.PreparesEachSlot {
		examples = 4
	}
	isAttempt := r.kind != Election || !r.isSolid // a successful phase 1 is counted with its phase 2
	next, p := group{number: g.number + 1, first: r, streak: 1}, s.patternOf(r)
	switch {
	case g.last == nil || g.last.bands != r.bands || s.anomaliesBefore(g.last.first) != s.anomaliesBefore(r.first):
	case !g.isSummary && isSameBatch(g.last, r) && (!s.grammar.HasPhases || r.slot == g.last.slot+1):
		next = g
	case p == unique || p != s.patternOf(g.last):
	case p == failure && s.scope(r.slot) != s.scope(g.last.slot):
	case g.streak > examples && (g.attempts > 0 || isAttempt):
		next = g
		next.isSummary = true
	default:
		next.streak = g.streak + 1
	}
	next.lastEvent = max(next.lastEvent, r.last)
	next.size++
	if isAttempt || next.last == nil {
		next.last = r
	}
	if isAttempt {
		next.attempts++
	}
	return next
}

// isSameBatch reports whether two entries have met the same fate, so that one sentence describes both.
func isSameBatch(a, b *round) bool {
	if a.kind != b.kind || a.kind != Replication && a.kind != Deletion || a.response != nil || b.response != nil {
		return false
	}
	return a.nodes == b.nodes && a.owner == b.owner && a.term == b.term && a.slot != b.slot && a.voters == b.voters &&
		a.isSolid == b.isSolid && a.isKnown == b.isKnown && a.isOpen == b.isOpen && a.hadIt == b.hadIt &&
		a.topic == b.topic && a.isCutOff == b.isCutOff
}

// A pattern is a way in which rounds repeat each other.
type pattern uint8

const (
	unique  pattern = iota
	success         // requests are served
	failure         // elections or ballots come to nothing
)

func (s *Story) patternOf(r *round) pattern {
	switch {
	case r.isOpen || r.kind == Note || r.kind == Deletion:
	case r.kind == Election && r.isSolid:
		return r.sequel
	case r.isSolid:
		if r.kind == Read || r.isKnown && r.cell.Client.IsClient() && r.hadIt.Len() == 0 {
			return success
		}
	case !r.isContinued && (r.kind == Election || r.kind == Replication && s.grammar.PreparesEachSlot):
		return failure
	}
	return unique
}
