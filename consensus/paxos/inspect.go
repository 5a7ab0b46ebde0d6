package paxos

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/phrase"
)

// state returns what both algorithms show of a node.
func (r *replica) state() consensus.State {
	return consensus.State{
		Role: r.role, Term: r.term, Commit: r.commit, Applied: r.applied,
		First: 1, Entries: r.log.entries(), Chosen: append([]consensus.Index(nil), r.chosenAhead...),
		Machine: r.machine.Inspect(),
	}
}

// Inspect returns the state that the page and the tests see.
func (s *synod) Inspect() consensus.State {
	state := s.state()
	f := fieldList{consensus.FieldList{Group: "Roles"}}
	f.AddText("proposer", yesOrNo(s.isProposer()))
	f.AddText("acceptor", yesOrNo(s.isAcceptor()))
	f.AddText("learner", yesOrNo(s.executes))
	f.AddText("now", synodRoles[s.role].Name)
	f.quorums(s.quorums)

	f.Group = "Acceptor, open slots"
	for i := range min(len(s.open), openShown) {
		slot, in := s.base+consensus.Index(i+1), &s.open[i]
		if s.isChosen(slot) {
			continue
		}
		name := phrase.Format("slot {1}", int(slot))
		f.ballot(phrase.Format("{1}: promised", name), in.promised)
		f.AddText(phrase.Format("{1}: accepted", name), proposalText(s.log.at(slot)))
	}

	f.Group = "Proposer"
	for i := range s.proposals {
		p := &s.proposals[i]
		name := phrase.Format("slot {1}", int(p.slot))
		f.ballot(phrase.Format("{1}: ballot", name), p.ballot)
		f.AddText(phrase.Format("{1}: phase", name), [...]string{phaseWaits: "interrupted, waits", phaseOne: "1", phaseTwo: "2"}[p.phase])
		if p.hasOwn {
			f.AddText(phrase.Format("{1}: own value", name), p.own.String())
		}
		if p.phase == phaseOne {
			f.AddText(phrase.Format("{1}: promises", name), p.promises.String())
			f.AddText(phrase.Format("{1}: highest accepted", name), proposalText(p.best))
		}
		if p.proposed {
			f.AddText(phrase.Format("{1}: proposed", name), proposalText(p.value))
			f.AddText(phrase.Format("{1}: accepted by", name), p.accepted.String())
		}
		if p.attempts > 0 {
			f.AddNumber(phrase.Format("{1}: times interrupted", name), uint32(p.attempts))
		}
	}
	f.AddNumber("requests waiting", uint32(len(s.waiting)))
	f.learner(&s.replica)
	if s.opt.tellLearners {
		for i := range min(len(s.open), openShown) {
			if in := &s.open[i]; in.tally.Len() > 0 {
				f.AddText(phrase.Format("slot {1}: known to be accepted", int(s.base)+i+1), phrase.Format("{1} by {2}", proposalText(in.value), in.tally.String()))
			}
		}
	}
	state.Fields = f.Fields
	return state
}

// openShown bounds how many open slots are listed one by one.
const openShown = 32

// Inspect returns the state that the page and the tests see.
func (m *multi) Inspect() consensus.State {
	state := m.state()
	state.Leader = m.leader
	f := fieldList{consensus.FieldList{Group: "Acceptor"}}
	f.ballot("promised (ballot_num)", m.term)
	f.AddText("accepted", phrase.Format("up to slot {1}", int(m.log.last)))
	f.AddText("role", multiRoles[m.role].Name)
	f.quorums(m.quorums)

	f.Group = "Failure detector"
	f.AddText("leader", m.leader.String())
	f.ballot("ballot of the latest leader", m.leaderBallot)
	f.ballot("highest ballot seen", m.highestSeen)

	if m.role == Proposer {
		f.Group = "Phase 1 (scout)"
		f.ballot("ballot", m.ballot)
		f.AddNumber("from slot", uint32(m.preparedFrom))
		f.AddText("promises", m.promises.String())
		for i := range min(len(m.recovered), openShown) {
			f.AddText(phrase.Format("highest accepted, slot {1}", int(m.recovered[i].slot)), proposalText(m.recovered[i].entry))
		}
	}
	if m.role == Leader {
		f.Group = "Leader"
		f.ballot("ballot", m.ballot)
		f.AddNumber("next slot (slot_in)", uint32(m.nextSlot))
		f.AddNumber("window", uint32(m.opt.window))
		f.AddNumber("chosen before its time, up to", uint32(m.chosenBefore))
		f.AddNumber("requests waiting", uint32(len(m.waiting)))
		for i := range min(len(m.open), openShown) {
			open := &m.open[i]
			f.AddText(phrase.Format("slot {1}: accepted by", int(open.slot)), open.acks.String())
		}
		for i, peer := range m.peers {
			state.Progress = append(state.Progress, consensus.Progress{Peer: peer, Next: m.nextSlot, Match: m.match[i]})
		}
	}
	f.learner(&m.replica)
	state.Fields = f.Fields
	return state
}

// DescribeSynod returns the fields of a message of Synod in the papers' terms.
func DescribeSynod(m consensus.Message) []consensus.Field {
	return describe(m, "slot", KindAsk)
}

// DescribeMulti returns the fields of a message of Multi-Paxos in the papers' terms.
func DescribeMulti(m consensus.Message) []consensus.Field {
	return describe(m, "from slot", KindHeartbeat)
}

// describe returns the fields of a message of either algorithm. The slot of phase 1 gets phase1Label as its name. Kinds
// of messages after lastKind do not belong to the algorithm.
func describe(m consensus.Message, phase1Label string, lastKind consensus.MessageKind) []consensus.Field {
	f := fieldList{}
	f.ballot("ballot", m.Term)
	body, ok := decode(m.Kind, m.Data)
	if !ok || m.Kind > lastKind {
		f.AddText("data", phrase.Format("{1} bytes, not a valid Paxos message", len(m.Data)))
		return f.Fields
	}
	switch m.Kind {
	case KindPrepare:
		f.AddNumber(phase1Label, uint32(body.slot))
	case KindPromise:
		f.AddNumber(phase1Label, uint32(body.slot))
		if body.commit > 0 {
			f.AddNumber("chosen up to", uint32(body.commit))
		}
		f.votes("accepted", &body)
	case KindAccept:
		f.AddNumber("slot", uint32(body.slot))
		f.AddText("value", body.value.String())
		if lastKind == KindHeartbeat {
			f.AddNumber("chosen up to", uint32(body.commit))
		}
	case KindAccepted:
		f.AddNumber("slot", uint32(body.slot))
		if body.hasValue {
			f.AddText("value", body.value.String())
		}
	case KindNack:
		f.AddNumber("slot", uint32(body.slot))
		f.ballot("refused ballot", body.refused)
		f.AddNumber("in phase", uint32(body.phase))
	case KindLearn:
		f.AddNumber("all chosen up to", uint32(body.commit))
		f.votes("chosen", &body)
	case KindAsk:
		f.AddNumber("from slot", uint32(body.slot))
		f.AddNumber("knows of slots up to", uint32(body.top))
	case KindHeartbeat:
		f.AddNumber("chosen up to", uint32(body.commit))
	}
	return f.Fields
}

// fieldList gathers fields in the papers' terms.
type fieldList struct{ consensus.FieldList }

func (f *fieldList) ballot(name string, b consensus.Term) { f.AddText(name, ballotText(b)) }

func (f *fieldList) quorums(q quorums) {
	f.AddText("quorums", phrase.Format("{1} for phase 1, {2} for phase 2, of {3} acceptors", q.phase1, q.phase2, q.acceptors.Len()))
}

// learner adds which slots are chosen and executed.
func (f *fieldList) learner(r *replica) {
	f.Group = "Learner"
	f.AddNumber("chosen up to", uint32(r.commit))
	for _, slot := range r.chosenAhead {
		f.AddText(phrase.Format("slot {1}: chosen", int(slot)), r.log.at(slot).String())
	}
	f.AddNumber("executed up to (slot_out - 1)", uint32(r.applied))
}

// votesShown bounds how many votes of a message are listed one by one.
const votesShown = 64

// votes adds the votes of a message, and their number under the given name.
func (f *fieldList) votes(name string, body *messageBody) {
	if body.count == 0 {
		f.AddText(name, "none")
		return
	}
	f.AddText(name, strconv.Itoa(body.count))
	rest := *body
	for range min(body.count, votesShown) {
		v := rest.nextVote()
		text := proposalText(v.entry)
		if v.chosen && name != "chosen" {
			text += ", chosen"
		}
		f.AddText(phrase.Format("slot {1}", int(v.slot)), text)
	}
}

func yesOrNo(v bool) string {
	if v {
		return "yes"
	}
	return "no"
}

func ballotText(b consensus.Term) string {
	if b == 0 {
		return "none"
	}
	return string(consensus.AppendTerm(nil, b, ballotNodes))
}

// proposalText says what is proposed and in which ballot.
func proposalText(e consensus.Entry) string {
	if e.Term == 0 {
		return "nothing"
	}
	return phrase.Format("{1}, ballot {2}", e.String(), ballotText(e.Term))
}
