package foreign

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/phrase"
	"parley/consensus/trace"
)

// The names of the invariants that a trace is checked for.
const (
	electionSafety     = "Election Safety"
	leaderAppendOnly   = "Leader Append-Only"
	logMatching        = "Log Matching"
	leaderCompleteness = "Leader Completeness"
	stateMachineSafety = "State Machine Safety"
	linearizability    = "Linearizability"
)

const (
	// checkedMax is the number of events after which a check.Checker is replaced, because it never forgets. The new one
	// begins with the state of all nodes.
	checkedMax = 1 << 19
	// votesMax is the number of the latest votes that are kept to explain two leaders.
	votesMax = 256
)

// judge runs the checks on the whole trace. It gives them only certain facts, so that a gap in the trace raises no
// alarm. None of the invariants depends on how the records of different nodes are ordered.
type judge struct {
	elections, logs checker
	entriesChecked  uint64           // how many entries the checker of logs has seen
	firstData       map[place]uint32 // the hash of the first data that was seen at a place
	votes           []vote
	broken          map[string]*breach // by the name of the invariant
}

// checker is a check.Checker, with a mirror of the events that it has observed.
type checker struct {
	*check.Checker
	mirror
	protocol consensus.Protocol
	events   int
}

// place identifies an entry by its index and its term.
type place struct {
	index uint32
	term  consensus.Term
}

type vote struct {
	voter, candidate consensus.NodeID
	term             consensus.Term
	at               consensus.Time
}

// breach is the first violation of an invariant.
type breach struct {
	at        consensus.Time
	sentences []string
}

func (j *judge) begin() {
	j.broken = map[string]*breach{}
	j.elections = newChecker(electionSafety)
	j.renewLogs(0)
}

// renewLogs replaces the checker of logs with one that ignores the indexes up to shift.
func (j *judge) renewLogs(shift uint64) {
	j.logs = newChecker(leaderAppendOnly, logMatching, leaderCompleteness, stateMachineSafety)
	j.logs.shift, j.entriesChecked, j.firstData = shift, 0, map[place]uint32{}
}

// newChecker returns a checker of the invariants with these names.
func newChecker(names ...string) checker {
	c := checker{protocol: traceProtocol()}
	c.protocol.Invariants = slices.Clone(c.protocol.Invariants)
	for i := range c.protocol.Invariants {
		if v := &c.protocol.Invariants[i]; !slices.Contains(names, v.Name) {
			v.ID = ""
		}
	}
	c.Checker = check.New(&c.protocol, nodesMax)
	return c
}

// noteVote keeps a vote with the time at which it was first seen.
func (j *judge) noteVote(v vote) {
	isSame := func(o vote) bool { return o.voter == v.voter && o.candidate == v.candidate && o.term == v.term }
	if !slices.ContainsFunc(j.votes, isSame) {
		j.votes = append(j.votes[max(0, len(j.votes)-votesMax):], v)
	}
}

// judgeNode gives the changes of a node to the checks.
func (b *builder) judgeNode(n *node) {
	if n.termKnown && !b.about.Guessed {
		b.judgeElection(n)
		b.judgeLogs(n)
	}
}

// judgeElection gives the term and the role of a node to the checker of elections.
func (b *builder) judgeElection(n *node) {
	j := &b.judge
	if seen := &j.elections.nodes[n.id-1]; n.vote != consensus.None && (n.vote != seen.vote || n.term != seen.term) {
		j.noteVote(vote{n.id, n.vote, n.term, b.now})
	}
	j.elections.nodes[n.id-1].vote = n.vote
	if j.elections.events > checkedMax {
		j.elections = newChecker(electionSafety)
	}
	observe := b.observer(&j.elections)
	j.elections.emitTerm(n, n.role, observe)
	j.elections.emitRole(n, n.role, observe)
}

// judgeLogs checks the log of a node. If that log is too far ahead for the checker, or the checker is too large, a new
// checker begins near the end of the longest log, with all nodes.
func (b *builder) judgeLogs(n *node) {
	const near = check.AheadMax / 2
	j := &b.judge
	if last := n.log.last(); last <= j.logs.shift+j.entriesChecked+near && j.logs.events <= checkedMax {
		b.judgeLog(n)
		return
	}
	var top uint64
	for _, other := range b.nodes {
		top = max(top, other.log.last())
	}
	j.renewLogs(max(top, near/2) - near/2)
	for _, other := range b.nodes {
		b.judgeLog(other)
	}
}

// judgeLog gives the changes of a node to the checker of logs. A node counts as a leader only if its log is known.
func (b *builder) judgeLog(n *node) {
	j := &b.judge
	c, observe, role := &j.logs, b.observer(&j.logs), n.role
	if !n.termKnown {
		return
	}
	if !n.log.known {
		role = follower
	}
	c.emitTerm(n, role, observe)
	if !n.log.known {
		return
	}
	c.emitLog(n, min(n.log.removed.get(), n.log.forgotten.get()), j.setHash, func(e trace.Event) {
		if e.Kind == trace.Entry && e.Term == 0 {
			e.Kind = trace.Compact // The checker treats an unknown entry like one in a snapshot.
		} else if e.Kind == trace.Entry {
			j.entriesChecked++
		}
		observe(e)
	})
	c.emitRole(n, role, observe)
	c.emitCommit(n, observe)
	seen := &c.nodes[n.id-1]
	for i := max(seen.applied, n.log.before, n.log.snapshot, c.shift) + 1; i <= seen.commit; i++ {
		e := trace.Event{Kind: trace.Apply, Node: n.id, A: c.index(i), Term: n.log.at(i).term}
		if e.Term != 0 {
			j.setHash(&e, n.log.at(i))
			observe(e)
		}
	}
	seen.applied = seen.commit
}

// setHash sets the hash in the event of an entry. The hash stays 0 for unknown data, and for the first data that was
// seen at its place. So unknown data causes no violation by itself.
func (j *judge) setHash(e *trace.Event, c *cell) {
	if at := (place{e.A, e.Term}); j.firstData[at] == 0 && c.hash != 0 {
		j.firstData[at] = c.hash
	} else if c.hash != j.firstData[at] {
		e.C = c.hash
	}
}

// observer returns a function that passes an event to a checker, and reports its violations.
func (b *builder) observer(c *checker) func(trace.Event) {
	return func(e trace.Event) {
		c.events++
		c.Observe(&e, func(v trace.Event) { b.reportViolation(c, v) })
	}
}

// reportViolation shows a violation, and keeps it if it is the first of its invariant.
func (b *builder) reportViolation(c *checker, v trace.Event) {
	name, index := c.protocol.Invariants[v.Sub].Name, uint64(v.A)+c.shift
	sentences := []string{b.violationSentence(name, &v, strconv.FormatUint(index, 10))}
	if name == electionSafety {
		sentences = append(sentences, b.explainLeaders(&v))
	}
	v.A, v.ID = b.part.mirror.index(index), b.part.textNumber(strings.Join(sentences, "\n"))
	b.emit(v)
	if b.judge.broken[name] == nil {
		b.judge.broken[name] = &breach{b.now, sentences}
	}
}

// violationSentence says how an invariant broke, with the real names and the real index.
func (b *builder) violationSentence(invariant string, v *trace.Event, index string) string {
	node, peer, term, other := b.nameOf(v.Node), b.nameOf(v.Peer), strconv.FormatUint(uint64(v.Term), 10), strconv.FormatUint(uint64(v.B), 10)
	switch invariant {
	case electionSafety:
		return phrase.Format("{1} and {2} were both elected leader of term {3}.", peer, node, term)
	case leaderAppendOnly:
		return phrase.Format("{1}, leader of term {2}, changed or removed its entry at index {3}.", node, term, index)
	case logMatching:
		return phrase.Format("{1} and {2} both have an entry of term {3} at index {4}, but their logs differ up to there.", node, peer, term, index)
	case leaderCompleteness:
		return phrase.Format("{1} leads term {2} but lacks the entry at index {3}, which {4} has committed.", node, term, index, peer)
	}
	return phrase.Format("{1} committed an entry of term {2} at index {3}, but {4} committed another one there, of term {5}.", node, term, index, peer, other)
}

// explainLeaders says which votes have made two leaders of one term.
func (b *builder) explainLeaders(v *trace.Event) string {
	votesFor := func(leader consensus.NodeID) []vote {
		return slices.DeleteFunc(slices.Clone(b.judge.votes), func(o vote) bool { return o.term != v.Term || o.candidate != leader })
	}
	first, second := votesFor(v.Peer), votesFor(v.Node)
	b.setClock()
	for _, x := range first {
		if i := slices.IndexFunc(second, func(y vote) bool { return y.voter == x.voter }); i >= 0 {
			y := second[i]
			if y.at < x.at {
				x, y = y, x
			}
			return phrase.Format("{1} voted for {2} at {3} and for {4} at {5}.",
				b.nameOf(x.voter), b.nameOf(x.candidate), b.source.TimeOfDay(x.at), b.nameOf(y.candidate), b.source.TimeOfDay(y.at))
		}
	}
	if len(first) == 0 || len(second) == 0 {
		return phrase.Format("The trace does not have the votes for both.")
	}
	voters := func(votes []vote) string {
		var names []string
		for _, x := range votes {
			names = append(names, b.nameOf(x.voter))
		}
		return strings.Join(names, ", ")
	}
	return phrase.Format("The trace shows no node that voted twice. {1} had the votes of {2}, and {3} those of {4}.",
		b.nameOf(v.Peer), voters(first), b.nameOf(v.Node), voters(second))
}
