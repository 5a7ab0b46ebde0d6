package practice

import (
	"bytes"
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

// The mistakes in Append problems.
var (
	alwaysTruncate = phrase.Format("A follower always replaces everything after prevLogIndex")
	alwaysAppend   = phrase.Format("A follower always appends, and never deletes")
)

// appendCase is the part of the receiver's rules (Raft, Figure 2) that a request exercises.
type appendCase int

const (
	staleTerm appendCase = iota
	missingPrevious
	wrongPrevious
	conflicts
	keepsTail
	extends
)

// classify returns the case of a problem, and the index at which it shows. It selects and explains, but does not grade.
func classify(p *problem.Problem) (c appendCase, index int) {
	follower, q := p.Rows[0], &p.Request
	switch index = int(q.PrevIndex); {
	case q.Term < follower.Term:
		return staleTerm, 0
	case index > len(follower.Entries):
		return missingPrevious, index
	case termAt(follower, index) != q.PrevTerm:
		return wrongPrevious, index
	}
	for _, e := range q.Entries {
		if index++; index <= len(follower.Entries) && termAt(follower, index) != e.Term {
			return conflicts, index
		}
	}
	if index < len(follower.Entries) {
		return keepsTail, index
	}
	return extends, int(q.PrevIndex)
}

// senderLog returns a log that ends with the request, and agrees with the follower's before it where it can.
func senderLog(p *problem.Problem) []problem.Entry {
	q := &p.Request
	log := slices.Repeat([]problem.Entry{{Term: q.PrevTerm}}, int(q.PrevIndex))
	for i := range min(len(log)-1, len(p.Rows[0].Entries)) {
		log[i].Term = min(q.PrevTerm, p.Rows[0].Entries[i].Term)
	}
	return append(log, q.Entries...)
}

func isValidLog(row problem.Row) bool {
	bounded := slices.Concat([]problem.Entry{{Term: 1}}, row.Entries, []problem.Entry{{Term: row.Term}})
	return len(row.Entries) == 0 || slices.IsSortedFunc(bounded, func(a, b problem.Entry) int { return cmp.Compare(a.Term, b.Term) })
}

// solveAppend delivers the request to a real follower. A real leader encodes it, for a third node whose log ends at prevLogIndex.
func solveAppend(p *problem.Problem) (s problem.Solution, err error) {
	follower, q := p.Rows[0], &p.Request
	sender := problem.Row{Term: q.Term, Entries: senderLog(p)}
	if !isValidLog(follower) || !isValidLog(sender) || termAt(sender, int(q.PrevIndex)) != q.PrevTerm {
		return s, errUnsolvable
	}
	cluster := startServers([]problem.Row{follower, sender, {Term: q.Term, Entries: sender.Entries[:q.PrevIndex]}}, problem.EntriesMax)
	var request consensus.Message
	cluster.step(1, electionTimeout, func(m consensus.Message) bool {
		if isAppendEntries(m) {
			request = m
		}
		return m.To != 1
	})
	request.To, request.Term = 1, q.Term
	cluster[0].Step(&consensus.Input{Kind: consensus.InputMessage, Message: request}, &consensus.Effects{})
	after, f := cluster.row(0), explainAppend(p)
	f.Script = appendScript(follower, sender, request)
	s.Findings = slices.Repeat([]problem.Finding{f}, len(p.Options()))
	s.Right = selectOptions(p, func(o problem.Option) bool { return termAt(after, int(o.Index)) == o.Term })
	s.Mistakes = []problem.Mistake{
		{Name: alwaysTruncate, Answer: selectOptions(p, func(o problem.Option) bool { return o.Index <= q.PrevIndex || termAt(sender, int(o.Index)) == o.Term })},
		{Name: alwaysAppend, Answer: 1<<len(s.Findings) - 1},
	}
	return s, nil
}

// appendScript returns a run in which N2 is elected, and sends exactly this request as its first with entries.
// It returns "" if a new leader would not: a delayed request, for example, was sent before the state in the picture.
func appendScript(follower, sender problem.Row, request consensus.Message) string {
	const hop = 10 * consensus.Millisecond
	text := "nodes 3\nlatency " + hop.String() + " jitter 0s disk 0s\noption heartbeat 100ms\n"
	if n := len(sender.Entries); termAt(sender, n) == sender.Term {
		sender.Entries = sender.Entries[:n-1] // it becomes the no-op
	} else {
		text += "off " + noOpRule + "\n"
	}

	// N2 starts one term earlier, because its election increments the term.
	sender.Term--
	if !isValidLog(sender) || termAt(follower, len(follower.Entries)) > sender.Term {
		return ""
	}

	for i, row := range []problem.Row{follower, sender} {
		text += "log " + scenario.FormatLog(raft.Protocol, consensus.NodeID(i+1), new(raftDisk(row))) + "\n"
	}
	script, err := scenario.ParseFor(text+"at 0s timeout n2\nat 25ms crash n3\n", catalog.Known())
	if err != nil {
		return ""
	}

	w, err := catalog.Start(script)
	for at := 2 * hop; err == nil && at <= 8*hop; at += 2 * hop {
		w.RunUntil(at+hop/2, 0)
		for id := range uint32(20) {
			if m, ok := w.Message(id); ok && m.To == request.To && m.Kind == request.Kind && bytes.Equal(m.Data, request.Data) {
				script.Duration = at + 2*hop - consensus.Millisecond // just before the reply arrives
				return script.String()
			}
		}
	}
	return ""
}

func explainAppend(p *problem.Problem) problem.Finding {
	follower, q := p.Rows[0], &p.Request
	c, index := classify(p)
	f := problem.Finding{
		Title: phrase.Format("N1 rejects the request"),
		Marks: []problem.Mark{{Row: 0, Index: consensus.Index(index)}, {Row: 1, Index: consensus.Index(index)}},
	}
	switch own := int(termAt(follower, index)); c {
	case staleTerm:
		f.Why = phrase.Format("The request is from term {1}, but N1 is already in term {2}. It rejects a deposed leader without looking at the entries, so its log doesn’t change.", int(q.Term), int(follower.Term))
	case missingPrevious:
		f.Why = phrase.Format("It has no entry at prevLogIndex {1}, and a log cannot have gaps. Its log doesn’t change, and the leader will try an earlier index.", index)
	case wrongPrevious:
		f.Why = phrase.Format("Its entry at index {1} is from term {2}, but prevLogTerm is {3}. It neither adds nor deletes anything, and the leader will try an earlier index.", index, own, int(q.PrevTerm))
	case conflicts:
		f.Title = phrase.Format("N1 replaces its log from index {1}", index)
		f.Why = phrase.Format("The logs match at prevLogIndex, but conflict at index {1}: term {2} against the leader’s {3}. N1 deletes that entry and all that follow it, then appends the new ones.", index, own, int(q.Entries[index-int(q.PrevIndex)-1].Term))
	case keepsTail:
		f.Title = phrase.Format("N1 keeps its whole log")
		f.Why = phrase.Format("It already has everything in the request. Only a conflict deletes entries, so those after index {1} stay. Otherwise, a delayed request could erase committed entries.", index)
	case extends:
		f.Title = phrase.Format("N1 appends what it lacks")
		f.Why = phrase.Format("The logs match at prevLogIndex, and no entry conflicts. N1 keeps its entries and appends the new ones.")
	}
	return f
}
