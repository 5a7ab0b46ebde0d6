package initial

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/lab/initial/logtable"
	"parley/consensus/lab/practice/problem"
	"parley/internal/phrase"
)

// position identifies a Raft entry. The zero value is the end of an empty log.
type position struct{ term, index int }

// compare orders the ends of logs from the least to the most up-to-date (Raft, section 5.4.1).
func (p position) compare(q position) int { return cmp.Or(p.term-q.term, p.index-q.index) }

func (p position) isIn(log []consensus.Entry) bool {
	return p.index <= len(log) && end(log[:p.index]) == p
}

func (p position) mark(row int) problem.Mark {
	return problem.Mark{Row: uint32(row), Index: consensus.Index(p.index)}
}

func end(log []consensus.Entry) position {
	if len(log) == 0 {
		return position{}
	}
	return position{int(log[len(log)-1].Term), len(log)}
}

// holdElections lets each node be the only candidate.
func (t *table) holdElections() error {
	all, settings := consensus.FirstNodes(len(t.disks)), ""
	if t.setup.OptionValue(t.protocol, "pre-vote") != 0 {
		settings = "option pre-vote on"
	}
	for _, id := range all.Members() {
		c, e := t.start(all), logtable.Election{}
		e.Voters = c.exchange(id, t.electionTimeout(), func(*consensus.Effects) bool {
			e.Wins = t.protocol.Roles[c[id].Inspect().Role].IsLeader
			return e.Wins
		})
		r, err := t.rehearse(settings)
		if err != nil {
			return err
		}
		r.campaign(id, t.lastTerm)
		e.Finding = t.explainElection(id, &e)
		e.Finding.Script = r.script()
		t.Elections = append(t.Elections, e)
	}
	return nil
}

// explainElection gives the reason for each vote that the engines have cast, and picks the most surprising one.
func (t *table) explainElection(id consensus.NodeID, e *logtable.Election) (f problem.Finding) {
	own := end(t.disks[id-1].Log)
	votes := e.Voters.Len()
	nodes := len(t.disks)

	var longer, shorter string // a longer log that votes for the candidate, and a shorter one that refuses
	bendsRules := e.Wins != t.quorums.CanElect(e.Voters)
	for row, disk := range t.disks {
		voter, last := consensus.NodeID(row+1), end(disk.Log)
		note := problem.Note{IsYes: e.Voters.Has(voter), IsNo: !e.Voters.Has(voter)}
		switch {
		case voter == id:
			note = problem.Note{Text: phrase.Format("{1} of {2} votes", votes, nodes)}
		case note.IsYes != (last.compare(own) <= 0):
			note.Text, bendsRules = phrase.Format("a rule is off"), true
		case last.term > own.term:
			if note.Text = phrase.Format("no: term {1} > {2}", last.term, own.term); last.index < own.index {
				shorter = voter.String()
			}
		case last.index == 0:
			note.Text = phrase.Format("yes: empty log")
		case last.term < own.term:
			if note.Text = phrase.Format("yes: term {1} < {2}", last.term, own.term); last.index > own.index {
				longer = voter.String()
			}
		case last.index > own.index:
			note.Text = phrase.Format("no: same term, longer")
		case last.index < own.index:
			note.Text = phrase.Format("yes: same term, shorter")
		default:
			note.Text = phrase.Format("yes: same last entry")
		}

		f.Notes = append(f.Notes, note)
		if last.index > 0 {
			f.Marks = append(f.Marks, last.mark(row))
		}
	}

	f.Title = phrase.Format("{1} cannot win", id.String())
	if e.Wins {
		f.Title = phrase.Format("{1} can win", id.String())
	}

	switch {
	case bendsRules:
		f.Why = phrase.Format("A rule that is switched off changes this election.")
	case e.Wins && longer != "":
		f.Why = phrase.Format("Its log is shorter than {1}’s, but it ends in a later term. Length only breaks a tie.", longer)
	case !slices.ContainsFunc(f.Notes, func(n problem.Note) bool { return n.IsNo }):
		f.Why = phrase.Format("No log is more up-to-date than its own, so every node can vote for it.")
	case e.Wins:
		f.Why = phrase.Format("It doesn’t need the most up-to-date log, only a majority. Counting its own, it gets {1} of {2} votes.", votes, nodes)
	case shorter != "":
		f.Why = phrase.Format("Its log is longer than {1}’s, but it ends in an earlier term, and terms are compared first. It gets only {2} of {3} votes.", shorter, votes, nodes)
	default:
		f.Why = phrase.Format("A node refuses if its own log ends in a later term, or ends in the same term and is longer. That leaves only {1} of {2} votes.", votes, nodes)
	}
	return f
}
