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

	present      int // the number of events that the lines describe
	forkCount    int
	anomalyCount int
	applied      int     // how many of the changes are before the fold
	groups       []group // one for each line
	lastGroups   []group // for each round before the fold, the last group as it was after that round

	continuing []*round // see Cut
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
}

// Update tells the story of the first eventCount events. Each event is read only once, so going back, or forward again,
// costs almost nothing.
func (s *Story) Update(run *view.Run, eventCount int) {
	if run != s.run || run.Forks() != s.forkCount {
		*s = Story{reader: reader{run: run}, forkCount: run.Forks()}
	}
	s.present, s.continuing = eventCount, s.continuing[:0]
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
	begun := s.countBegun(eventCount)
	s.regroup(min(unchanged, begun), begun)
}

func (s *Story) countBegun(eventCount int) int {
	return sort.Search(len(s.rounds), func(i int) bool { return s.rounds[i].first >= eventCount })
}

// Version returns a number that differs between two moments of a run if their lines do.
func (s *Story) Version() int { return s.applied + s.countBegun(s.present) }

// Cut leaves out the rounds that begin at an event or later, until the next Update. A picture shows the steps from
// there on, so a round that continues among them is only named. If hasTraffic is set, messages cross the cut, and the
// last round continues even if none of them has changed it yet.
func (s *Story) Cut(event int, hasTraffic bool) {
	begun := min(s.countBegun(event), len(s.lastGroups))
	s.regroup(begun, begun)
	s.continuing = s.roundsAcross(event)
	if n := len(s.groups); hasTraffic && n > 0 && s.groups[n-1].last.isOpen {
		s.continuing = append(s.continuing, s.groups[n-1].last)
	}
}

// ContinuesAfter reports whether a round that began before an event has advanced since.
func (s *Story) ContinuesAfter(event int) bool { return len(s.roundsAcross(event)) > 0 }

// roundsAcross returns the rounds that began before an event, and have advanced since. It is no advance if a round is
// only abandoned, or if its client hears of it.
func (s *Story) roundsAcross(event int) (across []*round) {
	for i := s.applied - 1; i >= 0 && s.changes[i].event >= event; i-- {
		r, before := s.changes[i].round, &s.changes[i].other
		hasAdvanced := r.nodes != before.nodes || r.supporters != before.supporters || r.refusers != before.refusers || r.isKnown != before.isKnown ||
			r.isSolid != before.isSolid && r.kind != Read && r.kind != Request
		if r.first < event && !r.isHidden && hasAdvanced {
			across = append(across, r)
		}
	}
	return across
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
		IsSolid: r.isSolid, IsUnfinished: r.isOpen, IsFailure: s.patternOf(r) == failure,
	}
	switch r.kind {
	case Election:
		l.Hue, l.ReportedHue = s.run.BallotHue(r.term), s.run.EntryHue(r.reported.highest)
	case Replication, Deletion:
		l.Hue, l.Apart = s.run.EntryHue(r.cell), r.nodes.Intersect(r.apart.Union(r.down))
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
		l.Nodes, l.Refusers, l.Reporters = r.nodes.Intersect(consensus.SetOf(r.owner)), consensus.NodeSet{}, consensus.NodeSet{}
		l.IsSolid, l.IsUnfinished, l.IsFailure = false, true, false
	case g.givenUp > 1 && g.attempts == 0:
		p = description{head: lang.Count("round.given-up", g.givenUp)}
	case g.givenUp > 0 && g.attempts > 0:
		p.result = lang.Count("round.given-up", g.givenUp)
	}
	l.Sentence, l.Brief = p.sentences(s.run.Lang)
	return l
}

// name describes a group without a count or a verdict.
func (s *Story) name(g group) description {
	undecided := *g.last
	undecided.isSolid, undecided.isOpen = false, true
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
	if s.grammar.PreparesEachSlot || s.grammar == outline {
		examples = 4
	}
	isAttempt := (r.kind != Election || !r.isSolid) && !r.isGivenUp() // a successful phase 1 is counted with its phase 2
	next, p := group{number: g.number + 1, first: r, streak: 1}, s.patternOf(r)
	switch {
	case g.last == nil || g.last.bands != r.bands || s.anomaliesBefore(g.last.first) != s.anomaliesBefore(r.first):
	case !g.isSummary && isSameBatch(g.last, r) && (!s.grammar.HasPhases || r.slot == g.last.slot+1):
		next = g
	case p == unique || p != s.patternOf(g.last):
	case p == failure && !r.isGivenUp() && !g.last.isGivenUp() && s.scope(r.slot) != s.scope(g.last.slot):
	case g.streak > examples && (g.attempts > 0 || isAttempt || r.isGivenUp() && g.last.isGivenUp()):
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
	if r.isGivenUp() {
		next.givenUp++
	}
	return next
}

// isGivenUp reports whether a round is only a request that its client has given up.
func (r *round) isGivenUp() bool {
	return r.kind == Read && r.response != nil && r.response.Kind == trace.GiveUp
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
	failure         // elections, ballots or requests come to nothing
)

func (s *Story) patternOf(r *round) pattern {
	switch {
	case r.kind == Request: // whatever its outcome, because under load the outcomes alternate
		return success
	case r.isOpen || r.kind == Note || r.kind == Deletion || r.kind == Office:
	case r.isGivenUp():
		return failure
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
