package practice

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/lab/initial/logtable"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// The mistakes in Paxos problems.
var (
	mostCommonValue = phrase.Format("The most common value wins")
	unreportedValue = phrase.Format("Acceptors count even if they haven’t replied")
	acrossBallots   = phrase.Format("A majority across ballots chooses a value")
	highestIsChosen = phrase.Format("The highest ballot’s value is always chosen")
)

// valueAnswer returns the answer that selects one of the problem's values.
func valueAnswer(p *problem.Problem, value string) problem.Answer {
	return 1 << slices.Index(p.Options(), problem.Option{Value: value})
}

// highest returns the proposal with the highest ballot on any acceptor.
func (a acceptors) highest() (e problem.Entry) {
	for _, id := range a.all().Members() {
		if a.accepted(id).Term > e.Term {
			e = a.accepted(id)
		}
	}
	return e
}

// markProposals marks what the nodes have accepted.
func markProposals(nodes consensus.NodeSet) (marks []problem.Mark) {
	for _, id := range nodes.Members() {
		marks = append(marks, problem.Mark{Row: uint32(id - 1), Index: 1})
	}
	return marks
}

// solveProposal finds what the proposer must send. Its run takes back the promises, and collects them again. It needs
// exactly a majority of promises: with more, the proposer could choose which ones to use.
func solveProposal(p *problem.Problem) (s problem.Solution, err error) {
	a := acceptors(slices.Clone(p.Rows))
	proposer := synod.Protocol.Proposer(p.Ballot)
	slot, ok := a.analyze(p.Promised)
	if !ok || p.Promised.Len() != a.majority() || !p.Promised.Has(proposer) || a.highest().Term >= p.Ballot {
		return s, errUnsolvable
	}

	for _, id := range p.Promised.Members() {
		a[id-1].Term = a.accepted(id).Term
	}
	a[proposer-1].Term = a.highest().Term // so that its next ballot is the one in the picture
	if a.runBallot(proposer, consensus.NodeSet{}, consensus.NodeSet{})[proposer-1].Term != p.Ballot {
		return s, errUnsolvable
	}

	sent := slot.Proposals[0]
	_, adopted := a.holders(sent.Value, p.Promised)
	s.Right = valueAnswer(p, sent.Value)
	name := proposer.String()
	f := problem.Finding{
		Title:  phrase.Format("{1} must propose {2}", name, sent.Value),
		Script: a.script(proposer, p.Promised), Marks: markProposals(a.voters(adopted).Intersect(p.Promised)),
	}
	if adopted == 0 {
		f.Title = phrase.Format("{1} may propose any value", name)
	}

	for i, o := range p.Options() {
		f.Why = explainProposal(p, o.Value, problem.Entry{Term: adopted, Value: sent.Value})
		s.Findings = append(s.Findings, f)

		reporters, _ := a.holders(o.Value, p.Promised)
		if reporters.Len() > p.Promised.Len()/2 {
			s.Mistakes = append(s.Mistakes, problem.Mistake{Name: mostCommonValue, Answer: 1 << i})
		}
	}

	s.Mistakes = append(s.Mistakes, problem.Mistake{Name: unreportedValue, Answer: valueAnswer(p, a.highest().Value)})
	return s, nil
}

// explainProposal explains the proposer's choice to someone who has selected a value, or "" for any value. adopted is
// the highest proposal that the promises report, or zero.
func explainProposal(p *problem.Problem, selected string, adopted problem.Entry) (why string) {
	a := acceptors(p.Rows)
	if adopted.Term == 0 {
		proposer := p.Proposer().String()
		if selected == "" {
			return phrase.Format("None of its promises reports a value. They come from a majority, so no lower ballot has chosen a value, or ever will. Here {1} proposes its own value, {2}.", proposer, a.unusedValue())
		}
		return phrase.Format("The value {1} is allowed, but not required: only acceptors that haven’t replied hold it. A majority reports nothing, so no lower ballot can choose a value. Here {2} proposes its own value, {3}.", selected, proposer, a.unusedValue())
	}

	ballot := ballotText(adopted.Term)
	_, reported := a.holders(selected, p.Promised)
	_, held := a.holders(selected, a.all())
	switch {
	case selected == adopted.Value:
		why = phrase.Format("The highest ballot that its promises report is {1}, with {2}. How often a value is reported doesn’t matter, and neither do the acceptors that haven’t replied.", ballot, adopted.Value)
	case selected == "":
		why = phrase.Format("A proposer is free only if no promise reports a value. Otherwise it adopts the value of the highest reported ballot: {1}, from {2}.", adopted.Value, ballot)
	case reported == 0:
		why = phrase.Format("Only acceptors that haven’t replied hold {1}, and they don’t count: if it were chosen, at least one promise would report it. The highest reported ballot is {2}, with {3}.", selected, ballot, adopted.Value)
	case held > adopted.Term:
		why = phrase.Format("Only acceptors that haven’t replied hold {1} from ballot {2}, and they don’t count: a majority has moved on without accepting that ballot. The highest reported ballot is {3}, with {4}.", selected, ballotText(held), ballot, adopted.Value)
	default:
		why = explainOutranked(problem.Entry{Term: reported, Value: selected}, adopted)
	}
	return a.withTieBreak(why, adopted, p.Promised)
}

// explainOutranked explains why a reported proposal loses to the adopted one.
func explainOutranked(lower, adopted problem.Entry) string {
	return phrase.Format("The promises report {1} from ballot {2}, but {3} from the higher ballot {4}. The highest ballot wins, however few report it: a chosen value may appear in just one promise.", lower.Value, ballotText(lower.Term), adopted.Value, ballotText(adopted.Term))
}

// withTieBreak adds to an explanation how the ballots of one round compare, if a reporter holds another value from the
// round of the adopted proposal.
func (a acceptors) withTieBreak(why string, adopted problem.Entry, reporters consensus.NodeSet) string {
	for _, id := range reporters.Members() {
		rival := a.accepted(id)
		sharesRound := rival.Term/spec.BallotsPerRound == adopted.Term/spec.BallotsPerRound
		if sharesRound && rival.Value != adopted.Value {
			return phrase.Format("{1} Within a round, the higher node number wins, so {2} beats {3}.", why, ballotText(adopted.Term), ballotText(rival.Term))
		}
	}
	return why
}

// solveChosen decides which value is chosen. A disk shows only the last accepted proposal, so later ballots can hide the
// majority that chose a value. Only a run that chooses another value proves that there never was one.
func solveChosen(p *problem.Problem) (s problem.Solution, err error) {
	a := acceptors(p.Rows)
	slot, ok := a.analyze(a.all())
	if !ok || a.highest().Term == 0 {
		return s, errUnsolvable
	}

	var chosen problem.Entry
	if len(slot.Chosen) > 0 {
		chosen = a.accepted(slot.Chosen[0].Quorum.Members()[0])
	}
	s.Right = valueAnswer(p, chosen.Value)

	options := p.Options()
	var summary problem.Finding // for "none": about the value that most acceptors hold
	most := 0
	for i, o := range options[:len(options)-1] {
		holders, _ := a.holders(o.Value, a.all())
		f := problem.Finding{Title: phrase.Format("The value {1} is not chosen", o.Value), Marks: markProposals(holders)}
		if chosen.Term == 0 {
			rival := slices.IndexFunc(slot.Proposals, func(v logtable.QuorumValue) bool { return v.Value != o.Value })
			if rival < 0 {
				return s, errUnsolvable
			}
			quorum := slot.Proposals[rival].Quorum
			other := cmp.Or(slot.Proposals[rival].Value, a.unusedValue())
			f.Script = a.script(a.proposer(quorum.Members()), quorum)
			f.Why = phrase.Format("Only a minority holds {1}. A proposer that hears from {2} gets {3} chosen instead.", o.Value, quorum.String(), other)
			if holders.Len() >= a.majority() {
				f.Why = phrase.Format("A majority holds {1}, but not from the same ballot. A proposer that hears from {2} finds {3} in the highest reported ballot, and gets it chosen instead.", o.Value, quorum.String(), other)
			}
		} else {
			voters := a.voters(chosen.Term)
			f.Title = phrase.Format("The value {1} is chosen", chosen.Value)
			f.Marks = markProposals(voters)
			f.Why = phrase.Format("A majority ({1}) accepted it in the same ballot, {2}. Nobody has to know that yet: every later proposer hears from one of them, and must propose {3} again.", voters.String(), ballotText(chosen.Term), chosen.Value)
			if slices.ContainsFunc(a, func(row problem.Row) bool { return row.Term > chosen.Term }) {
				f.Why = phrase.Format("A majority ({1}) accepted it in the same ballot, {2}. A higher promise or ballot doesn’t undo that: every later proposer hears from one of them, and must propose {3} again.", voters.String(), ballotText(chosen.Term), chosen.Value)
			}
		}

		s.Findings = append(s.Findings, f)
		if holders.Len() > most {
			summary, most = f, holders.Len()
		}
		if holders.Len() >= a.majority() {
			s.Mistakes = append(s.Mistakes, problem.Mistake{Name: acrossBallots, Answer: 1 << i})
		}
	}

	if chosen.Term == 0 {
		summary.Title = phrase.Format("No value is chosen yet")
	}
	s.Findings = append(s.Findings, summary)
	s.Mistakes = append(s.Mistakes, problem.Mistake{Name: highestIsChosen, Answer: valueAnswer(p, a.highest().Value)})
	return s, nil
}
