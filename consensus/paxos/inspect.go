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
	f.Text("proposer", yesOrNo(s.isProposer()))
	f.Text("acceptor", yesOrNo(s.isAcceptor()))
	f.Text("learner", yesOrNo(s.executes))
	f.Text("now", synodRoles[s.role].Name)
	f.quorums(s.quorums)

	f.Group = "Acceptor, open slots"
	for i := range min(len(s.open), openShown) {
		slot, in := s.base+consensus.Index(i+1), &s.open[i]
		if s.isChosen(slot) {
			continue
		}
		name := phrase.Format("slot {1}", int(slot))
		f.ballot(phrase.Format("{1}: promised", name), in.promised)
		f.Text(phrase.Format("{1}: accepted", name), proposalText(s.log.at(slot)))
	}

	f.Group = "Proposer"
	for i := range s.proposals {
		p := &s.proposals[i]
		name := phrase.Format("slot {1}", int(p.slot))
		f.ballot(phrase.Format("{1}: ballot", name), p.ballot)
		f.Text(phrase.Format("{1}: phase", name), [...]string{phaseWaits: "interrupted, waits", phaseOne: "1", phaseTwo: "2"}[p.phase])
		if p.hasOwn {
			f.Text(phrase.Format("{1}: own value", name), p.own.String())
		}
		if p.phase == phaseOne {
			f.Text(phrase.Format("{1}: promises", name), p.promises.String())
			f.Text(phrase.Format("{1}: highest accepted", name), proposalText(p.best))
		}
		if p.proposed {
			f.Text(phrase.Format("{1}: proposed", name), proposalText(p.value))
			f.Text(phrase.Format("{1}: accepted by", name), p.accepted.String())
		}
		if p.attempts > 0 {
			f.Number(phrase.Format("{1}: times interrupted", name), uint32(p.attempts))
		}
	}
	f.Number("requests waiting", uint32(len(s.waiting)))
	f.learner(&s.replica)
	if s.opt.tellLearners {
		for i := range min(len(s.open), openShown) {
			if in := &s.open[i]; in.tally.Len() > 0 {
				f.Text(phrase.Format("slot {1}: known to be accepted", int(s.base)+i+1), phrase.Format("{1} by {2}", proposalText(in.value), in.tally.String()))
			}
		}
	}
	state.Fields = f.All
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
	f.Text("accepted", phrase.Format("up to slot {1}", int(m.log.last)))
	f.Text("role", multiRoles[m.role].Name)
	f.quorums(m.quorums)

	f.Group = "Failure detector"
	f.Text("leader", m.leader.String())
	f.ballot("ballot of the latest leader", m.leaderBallot)
	f.ballot("highest ballot seen", m.highestSeen)

	if m.role == Proposer {
		f.Group = "Phase 1 (scout)"
		f.ballot("ballot", m.ballot)
		f.Number("from slot", uint32(m.preparedFrom))
		f.Text("promises", m.promises.String())
		for i := range min(len(m.recovered), openShown) {
			f.Text(phrase.Format("highest accepted, slot {1}", int(m.recovered[i].slot)), proposalText(m.recovered[i].entry))
		}
	}
	if m.role == Leader {
		f.Group = "Leader"
		f.ballot("ballot", m.ballot)
		f.Number("next slot (slot_in)", uint32(m.nextSlot))
		f.Number("window", uint32(m.opt.window))
		f.Number("chosen before its time, up to", uint32(m.chosenBefore))
		f.Number("requests waiting", uint32(len(m.waiting)))
		for i := range min(len(m.open), openShown) {
			open := &m.open[i]
			f.Text(phrase.Format("slot {1}: accepted by", int(open.slot)), open.acks.String())
		}
		for i, peer := range m.peers {
			state.Progress = append(state.Progress, consensus.Progress{Peer: peer, Next: m.nextSlot, Match: m.match[i]})
		}
	}
	f.learner(&m.replica)
	state.Fields = f.All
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
		f.Text("data", phrase.Format("{1} bytes, not a valid Paxos message", len(m.Data)))
		return f.All
	}
	switch m.Kind {
	case KindPrepare:
		f.Number(phase1Label, uint32(body.slot))
	case KindPromise:
		f.Number(phase1Label, uint32(body.slot))
		if body.commit > 0 {
			f.Number("chosen up to", uint32(body.commit))
		}
		f.votes("accepted", &body)
	case KindAccept:
		f.Number("slot", uint32(body.slot))
		f.Text("value", body.value.String())
		if lastKind == KindHeartbeat {
			f.Number("chosen up to", uint32(body.commit))
		}
	case KindAccepted:
		f.Number("slot", uint32(body.slot))
		if body.hasValue {
			f.Text("value", body.value.String())
		}
	case KindNack:
		f.Number("slot", uint32(body.slot))
		f.ballot("refused ballot", body.refused)
		f.Number("in phase", uint32(body.phase))
	case KindLearn:
		f.Number("all chosen up to", uint32(body.commit))
		f.votes("chosen", &body)
	case KindAsk:
		f.Number("from slot", uint32(body.slot))
		f.Number("knows of slots up to", uint32(body.top))
	case KindHeartbeat:
		f.Number("chosen up to", uint32(body.commit))
	}
	return f.All
}

// fieldList gathers fields in the papers' terms.
type fieldList struct{ consensus.FieldList }

func (f *fieldList) ballot(name string, b consensus.Term) { f.Text(name, ballotText(b)) }

func (f *fieldList) quorums(q quorums) {
	f.Text("quorums", phrase.Format("{1} for phase 1, {2} for phase 2, of {3} acceptors", q.phase1, q.phase2, q.acceptors.Len()))
}

// learner adds which slots are chosen and executed.
func (f *fieldList) learner(r *replica) {
	f.Group = "Learner"
	f.Number("chosen up to", uint32(r.commit))
	for _, slot := range r.chosenAhead {
		f.Text(phrase.Format("slot {1}: chosen", int(slot)), r.log.at(slot).String())
	}
	f.Number("executed up to (slot_out - 1)", uint32(r.applied))
}

// votesShown bounds how many votes of a message are listed one by one.
const votesShown = 64

// votes adds the votes of a message, and their number under the given name.
func (f *fieldList) votes(name string, body *messageBody) {
	if body.count == 0 {
		f.Text(name, "none")
		return
	}
	f.Text(name, strconv.Itoa(body.count))
	rest := *body
	for range min(body.count, votesShown) {
		v := rest.nextVote()
		text := proposalText(v.entry)
		if v.chosen && name != "chosen" {
			text += ", chosen"
		}
		f.Text(phrase.Format("slot {1}", int(v.slot)), text)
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
