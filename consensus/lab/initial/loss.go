package initial

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/lab/initial/logtable"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/spec"
	"parley/internal/phrase"
	"parley/internal/sorting"
)

// logs has the log of each node, from N1 on.
type logs [][]consensus.Entry

func (l logs) where(test func([]consensus.Entry) bool) (nodes consensus.NodeSet) {
	for row, log := range l {
		if test(log) {
			nodes.Add(consensus.NodeID(row + 1))
		}
	}
	return nodes
}

// voters returns the nodes whose logs are no more up-to-date than one that ends at last.
func (l logs) voters(last position) consensus.NodeSet {
	return l.where(func(log []consensus.Entry) bool { return end(log).compare(last) <= 0 })
}

func (l logs) markCopies(p position) (marks []problem.Mark) {
	for _, id := range l.where(p.isIn).Members() {
		marks = append(marks, p.mark(int(id)-1))
	}
	return marks
}

// A setback is a leader that crashes as soon as it has replaced the first conflicting entry of some followers. That
// deletes the rest of their logs, which can leave them less up-to-date than before.
type setback struct {
	leader    consensus.NodeID
	followers []consensus.NodeID
}

// A loss is a run that ends when an entry is in no log.
type loss struct {
	setbacks []setback
	winner   consensus.NodeID
	at       consensus.Time
	script   string
}

// judgeEntries finds each entry safe by an argument, or losable by a run, or else leaves it undecided.
func (t *table) judgeEntries() error {
	var l logs
	var entries []position
	for _, disk := range t.disks {
		l = append(l, disk.Log)
		for i := range disk.Log {
			entries = append(entries, end(disk.Log[:i+1]))
		}
	}
	sorting.Func(entries, func(p, q position) int { return cmp.Or(p.index-q.index, p.term-q.term) })
	entries = slices.Compact(entries)

	losses := map[position]loss{}
	for row, log := range l {
		missing := slices.DeleteFunc(slices.Clone(entries), func(p position) bool { return p.isIn(log) })
		if err := t.tryToErase(l, consensus.NodeID(row+1), missing, losses); err != nil {
			return err
		}
	}

	anchors := slices.DeleteFunc(slices.Clone(entries), func(p position) bool { return !t.isAnchor(l, p) })
	isUnprotected := slices.ContainsFunc(t.protocol.Rules, func(r spec.Rule) bool {
		return r.Protects != "" && r.ID != noOpRule && slices.Contains(t.setup.RulesOff, r.ID)
	})

	for _, p := range entries {
		e := logtable.EntryOutlook{Index: consensus.Index(p.index), Term: consensus.Term(p.term)}
		e.Finding.Title = phrase.Format("Index {1} (term {2}) is undecided", p.index, p.term)

		// By Log Matching, all holders of an anchor agree up to its index, so it is enough to look at one of them.
		anchor := slices.IndexFunc(anchors, func(a position) bool {
			return a.index >= p.index && p.isIn(l[l.where(a.isIn).Members()[0]-1])
		})
		switch {
		case losses[p].script != "":
			e.Finding = t.explainLoss(l, p, losses[p])
		case isUnprotected:
			e.Finding.Why = phrase.Format("Parley found no run that loses it, but with a safety rule switched off, there may be one.")
		case anchor >= 0:
			e.IsSafe = true
			e.Finding = explainSafety(l, p, anchors[anchor])
		default:
			e.Finding.Why = phrase.Format("Parley found neither a run that loses it nor a proof that it is safe.")
		}
		t.Entries = append(t.Entries, e)
	}
	return nil
}

// isAnchor reports whether every quorum includes a holder of the entry, and every other log ends before it.
//
// Such an entry is safe, and by Log Matching so are those before it. A holder refuses every candidate without the
// entry, so the next leader is a holder. That leader removes the entry from no log, and any log that it changes either
// gains the entry or still ends before it. So both conditions hold for ever.
func (t *table) isAnchor(l logs, p position) bool {
	others := consensus.FirstNodes(len(l)).Minus(l.where(p.isIn))
	return !t.quorums.CanElect(others) && others.Minus(l.voters(p)).Len() == 0
}

// planSetbacks looks for setbacks after which a node could win. It is greedy, so a failure proves nothing.
func (t *table) planSetbacks(l logs, candidate consensus.NodeID) (plan []setback, ok bool) {
	goal := end(l[candidate-1])
	for !t.Elections[candidate-1].Wins && !t.quorums.CanElect(l.voters(goal)) {
		best, bestLogs := setback{}, l
		for row, source := range l {
			if !t.quorums.CanElect(l.voters(end(source))) {
				continue
			}

			s := setback{leader: consensus.NodeID(row + 1)}
			after := slices.Clone(l)
			after[row] = append(slices.Clip(source), consensus.Entry{Term: t.lastTerm + consensus.Term(len(plan)+1)})
			for follower, log := range l {
				shared, common := 0, min(len(log), len(source))
				for shared < common && log[shared].Term == source[shared].Term {
					shared++
				}

				// The follower's log will end at the first conflicting entry of the leader. That helps only if it turns a refusal
				// into a vote, and the candidate still needs one.
				if shared < common && end(log).compare(goal) > 0 && end(source[:shared+1]).compare(goal) <= 0 &&
					!t.quorums.CanElect(after.voters(goal)) {
					after[follower] = source[:shared+1]
					s.followers = append(s.followers, consensus.NodeID(follower+1))
				}
			}

			if len(s.followers) > len(best.followers) {
				best, bestLogs = s, after
			}
		}

		if best.followers == nil {
			return nil, false
		}
		plan, l = append(plan, best), bestLogs
	}
	return plan, true
}

// tryToErase makes a node the leader, if it finds a way. It records the run for each of the entries that this erases
// from all logs, unless a shorter one is known.
func (t *table) tryToErase(l logs, winner consensus.NodeID, entries []position, losses map[position]loss) error {
	plan, ok := t.planSetbacks(l, winner)
	if !ok || len(entries) == 0 {
		return nil
	}

	settings := "option election-timeout-min 5s\noption election-timeout-max 6s\noption heartbeat 1s\n"
	if len(plan) > 0 {
		// With more entries in one message, a follower would get more than the first conflicting entry, and catch up.
		settings += "option max-entries 1\n"
	}
	r, err := t.rehearse(settings)
	if err != nil {
		return err
	}

	for _, s := range plan {
		r.campaign(s.leader, t.lastTerm)
		r.setBack(s, l)
	}
	r.campaign(winner, t.lastTerm)

	for hops := 0; hops < hopsMax && len(entries) > 0 && r.InFlightCount() > 0; hops++ {
		r.advance(1)
		now := make(logs, len(l))
		for row := range now {
			now[row] = l[row]
			if r.Up(consensus.NodeID(row + 1)) {
				now[row] = r.state(consensus.NodeID(row + 1)).Entries
			}
		}

		entries = slices.DeleteFunc(entries, func(p position) bool {
			isGone := !slices.ContainsFunc(now, p.isIn)
			if known, ok := losses[p]; isGone && (!ok || r.Now() < known.at) {
				losses[p] = loss{plan, winner, r.Now(), r.script()}
			}
			return isGone
		})
	}
	return nil
}

// setBack plays a setback from the moment when its leader has won.
func (r rehearsal) setBack(s setback, before logs) {
	leader := s.leader.String()
	connected := consensus.FirstNodes(len(before)).Minus(consensus.SetOf(s.leader))
	for range hopsMax {
		for _, id := range connected.Members() {
			if !slices.Contains(s.followers, id) || end(r.state(id).Entries) != end(before[id-1]) {
				r.do("cut " + leader + " > " + id.String())
				connected.Remove(id)
			}
		}
		if connected.Len() == 0 {
			break
		}
		r.advance(1)
	}
	r.do("crash " + leader)
	r.advance(2)
	r.do("heal all")
	r.do("restart " + leader)
}

func (t *table) explainLoss(l logs, p position, run loss) problem.Finding {
	f := problem.Finding{Title: phrase.Format("Index {1} (term {2}) can be lost", p.index, p.term), Script: run.script, Marks: l.markCopies(p)}
	winner, last := run.winner.String(), end(l[run.winner-1])
	switch {
	case len(run.setbacks) > 0:
		f.Why = phrase.Format("Now {1}, which lacks this entry, can win and erase every copy.", winner)
		for _, s := range slices.Backward(run.setbacks) {
			f.Why = phrase.Format("{1} wins, sends one entry at a time, and crashes midway, leaving {2} with an older last entry than before. {3}",
				s.leader.String(), consensus.SetOf(s.followers...).String(), f.Why)
		}
	case t.quorums.CanDecide(l.where(p.isIn)) && last.term > p.term:
		f.Why = phrase.Format("It is on a majority, but that doesn’t make it committed. {1} lacks it, yet can win, because its log ends in the later term {2}. As leader, it erases every copy.", winner, last.term)
		f.Marks = append(f.Marks, last.mark(int(run.winner)-1))
	default:
		f.Why = phrase.Format("{1} lacks it, and can win with votes from {2}. As leader, it erases every copy.", winner, t.Elections[run.winner-1].Voters.String())
	}
	return f
}

func explainSafety(l logs, p, anchor position) problem.Finding {
	f := problem.Finding{Title: phrase.Format("Index {1} (term {2}) is safe", p.index, p.term), Marks: l.markCopies(anchor)}
	switch holders := l.where(anchor.isIn); {
	case anchor != p:
		f.Why = phrase.Format("It comes before index {1} (term {2}), which is on {3}. Every other log is less up-to-date, and cannot win without one of their votes. So every future leader has both entries.", anchor.index, anchor.term, holders.String())
	case holders.Len() == len(l):
		f.Why = phrase.Format("Every node has it, so every future leader has it, and a leader never deletes its own entries.")
	default:
		f.Why = phrase.Format("It is on {1}, and no log without it ends in a term after {2}. A candidate that lacks it gets none of their votes, and so no majority. Every future leader has it.", holders.String(), p.term)
	}
	return f
}
