package paxos

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// commonState returns the part of Inspect that is the same in both algorithms.
func (r *replica) commonState() consensus.State {
	return consensus.State{
		Role: r.role, Term: r.promisedBallot, Commit: r.commit, Applied: r.applied,
		FirstIndex: r.log.base + 1, Entries: r.log.entries(), Chosen: append([]consensus.Index(nil), r.chosenAhead...),
		Machine: r.machine.Inspect(),
	}
}

// Inspect returns the state that the page and the tests see.
func (s *synod) Inspect() consensus.State {
	state := s.commonState()
	fields := fieldList{consensus.FieldList{Group: "Roles"}}
	fields.AddText("proposer", yesOrNo(s.isProposer()))
	fields.AddText("acceptor", yesOrNo(s.isAcceptor()))
	fields.AddText("learner", yesOrNo(s.isLearner))
	fields.AddText("now", synodRoles[s.role].Name)
	fields.addQuorums(s.quorums)

	fields.addOpenSlots(s)

	fields.Group = "Proposer"
	for i := range s.proposerStates {
		fields.addProposerState(&s.proposerStates[i])
	}
	fields.AddNumber("pending requests", uint32(len(s.pendingRequests)))
	fields.addLearner(&s.replica)
	if s.opt.notifiesLearners {
		fields.addKnownVotes(s)
	}
	state.Fields = fields.Fields
	return state
}

// addOpenSlots adds the state of the acceptor in each slot that is not chosen.
func (f *fieldList) addOpenSlots(s *synod) {
	f.Group = "Acceptor, open slots"
	for i := range min(len(s.openSlots), listedSlotsMax) {
		slot := s.baseSlot + consensus.Index(i+1)
		open := &s.openSlots[i]
		if s.isChosen(slot) {
			continue
		}
		name := phrase.Format("slot {1}", int(slot))
		f.addBallot(phrase.Format("{1}: promised", name), open.promisedBallot)
		f.AddText(phrase.Format("{1}: accepted", name), proposalText(s.log.entryAt(slot)))
	}
}

func (f *fieldList) addProposerState(p *proposerState) {
	name := phrase.Format("slot {1}", int(p.slot))
	f.addBallot(phrase.Format("{1}: ballot", name), p.ballot)
	phaseNames := [...]string{phaseBackOff: phrase.Format("preempted, backing off"), phaseOne: "1", phaseTwo: "2"}
	f.AddText(phrase.Format("{1}: phase", name), phaseNames[p.phase])
	if p.hasOwnValue {
		f.AddText(phrase.Format("{1}: own value", name), p.ownValue.String())
	}
	if p.phase == phaseOne {
		f.AddText(phrase.Format("{1}: promises", name), p.promisedBy.String())
		f.AddText(phrase.Format("{1}: highest accepted", name), proposalText(p.highestVote))
	}
	if p.hasProposed {
		f.AddText(phrase.Format("{1}: proposed", name), proposalText(p.value))
		f.AddText(phrase.Format("{1}: accepted by", name), p.acceptedBy.String())
	}
	if p.preemptions > 0 {
		f.AddNumber(phrase.Format("{1}: times preempted", name), uint32(p.preemptions))
	}
}

// addKnownVotes adds the votes (accepted proposals) that the node has counted as a learner.
func (f *fieldList) addKnownVotes(s *synod) {
	for i := range min(len(s.openSlots), listedSlotsMax) {
		if open := &s.openSlots[i]; open.acceptedBy.Len() > 0 {
			f.AddText(phrase.Format("slot {1}: known to be accepted", int(s.baseSlot)+i+1),
				phrase.Format("{1} by {2}", proposalText(open.value), open.acceptedBy.String()))
		}
	}
}

// listedSlotsMax bounds how many open slots are listed one by one.
const listedSlotsMax = 32

// Inspect returns the state that the page and the tests see.
func (m *multi) Inspect() consensus.State {
	state := m.commonState()
	state.Leader = m.leader
	fields := fieldList{consensus.FieldList{Group: "Acceptor"}}
	fields.addBallot("promised (ballot_num)", m.promisedBallot)
	fields.AddText("accepted", phrase.Format("up to slot {1}", int(m.log.lastSlot)))
	fields.AddText("role", multiRoles[m.role].Name)
	fields.addQuorums(m.quorums)
	if m.opt.leaderLease && m.grantedUntil > m.now {
		fields.AddText("last lease granted to", ProposerOf(m.promisedBallot).String())
	}
	fields.addFence(m.fence)

	fields.Group = "Failure detector"
	fields.AddText("leader", m.leader.String())
	fields.addBallot("latest leader's ballot", m.leaderBallot)
	fields.addBallot("highest ballot seen", m.highestBallot)

	if m.role == Proposer {
		fields.addPhase1(m)
	}
	if m.role == Leader {
		fields.addLeader(m)
		for i, peer := range m.peers {
			state.Progress = append(state.Progress, consensus.Progress{Peer: peer, Next: m.nextSlot, Match: m.matchSlots[i]})
		}
	}
	fields.addLearner(&m.replica)
	if m.snapshot.Slot > 0 {
		fields.AddText("snapshot", phrase.Format("up to slot {1}", int(m.snapshot.Slot)))
	}
	state.Fields = fields.Fields
	return state
}

func (f *fieldList) addPhase1(m *multi) {
	f.Group = "Phase 1 (scout)"
	f.addBallot("ballot", m.ballot)
	f.AddNumber("from slot", uint32(m.preparedFrom))
	f.AddText("promises", m.promisedBy.String())
	for i := range min(len(m.recoveredVotes), listedSlotsMax) {
		recovered := &m.recoveredVotes[i]
		f.AddText(phrase.Format("highest accepted, slot {1}", int(recovered.slot)), proposalText(recovered.entry))
	}
}

func (f *fieldList) addLeader(m *multi) {
	f.Group = "Leader"
	f.addBallot("ballot", m.ballot)
	f.AddNumber("next slot (slot_in)", uint32(m.nextSlot))
	f.AddNumber("window", uint32(m.opt.windowSlots))
	f.AddNumber("chosen under earlier leaders, up to", uint32(m.inheritedCommit))
	f.AddNumber("pending requests", uint32(len(m.pendingRequests)+len(m.pendingReads)))
	if m.round > 0 {
		f.AddNumber("heartbeat round", m.round)
		f.AddNumber("confirmed round", m.confirmedRound)
	}
	for i := range min(len(m.openSlots), listedSlotsMax) {
		open := &m.openSlots[i]
		f.AddText(phrase.Format("slot {1}: accepted by", int(open.slot)), open.acceptedBy.String())
	}
}

// DescribeSynod returns the fields of a message of Synod in the papers' terms.
func DescribeSynod(m consensus.Message) []consensus.Field {
	return describeMessage(m, messageFormat{phase1Label: "slot", lastKind: KindAsk})
}

// DescribeMulti returns the fields of a message of Multi-Paxos in the papers' terms.
func DescribeMulti(m consensus.Message) []consensus.Field {
	return describeMessage(m, messageFormat{phase1Label: "from slot", lastKind: KindSnapshot, acceptHasCommit: true})
}

// messageFormat holds what differs between the messages of Synod and of Multi-Paxos.
type messageFormat struct {
	phase1Label     string                // the name of the slot in a prepare or a promise
	lastKind        consensus.MessageKind // later kinds do not belong to the algorithm
	acceptHasCommit bool
}

func describeMessage(m consensus.Message, format messageFormat) []consensus.Field {
	fields := fieldList{}
	fields.addBallot("ballot", m.Term)
	body, ok := decode(m.Kind, m.Data)
	if !ok || m.Kind > format.lastKind {
		fields.AddText("data", phrase.Format("{1} bytes, not a valid Paxos message", len(m.Data)))
		return fields.Fields
	}

	switch m.Kind {
	case KindPrepare:
		fields.AddNumber(format.phase1Label, uint32(body.slot))
	case KindPromise:
		fields.AddNumber(format.phase1Label, uint32(body.slot))
		if body.commit > 0 {
			fields.AddNumber("chosen up to", uint32(body.commit))
		}
		fields.addVotes("accepted", &body, true /* markChosen */)
	case KindAccept:
		fields.AddNumber("slot", uint32(body.slot))
		fields.AddText("value", body.value.String())
		if format.acceptHasCommit {
			fields.AddNumber("chosen up to", uint32(body.commit))
		}
	case KindAccepted:
		fields.AddNumber("slot", uint32(body.slot))
		if body.hasValue {
			fields.AddText("value", body.value.String())
		}
	case KindNack:
		fields.AddNumber("slot", uint32(body.slot))
		fields.addBallot("rejected ballot", body.refusedBallot)
		fields.AddNumber("in phase", uint32(body.phase))
	case KindLearn:
		fields.AddNumber("all chosen up to", uint32(body.commit))
		fields.addVotes("chosen", &body, false /* markChosen */)
	case KindAsk:
		fields.AddNumber("from slot", uint32(body.slot))
		fields.AddNumber("knows of slots up to", uint32(body.highestSlot))
	case KindHeartbeat:
		fields.AddNumber("chosen up to", uint32(body.commit))
	case KindSnapshot:
		fields.AddNumber("size", body.chunk.size)
	}

	if body.round > 0 {
		fields.AddNumber("heartbeat round", body.round)
	}
	if body.chunk.slot > 0 {
		fields.AddText("snapshot", phrase.Format("up to slot {1}", int(body.chunk.slot)))
		fields.AddNumber("offset", body.chunk.offset)
	}
	fields.addFence(body.fence)
	return fields.Fields
}

// fieldList gathers fields in the papers' terms.
type fieldList struct{ consensus.FieldList }

func (f *fieldList) addBallot(name string, b consensus.Term) { f.AddText(name, ballotText(b)) }

func (f *fieldList) addFence(fence Fence) {
	if fence.Ballot > 0 {
		f.AddText("fence", phrase.Format("slot {1}, ballot {2}", int(fence.Slot), ballotText(fence.Ballot)))
	}
}

func (f *fieldList) addQuorums(q quorums) {
	f.AddText("quorums",
		phrase.Format("{1} for phase 1, {2} for phase 2, of {3} acceptors", q.phase1, q.phase2, q.acceptors.Len()))
}

// addLearner adds which slots are chosen and executed.
func (f *fieldList) addLearner(r *replica) {
	f.Group = "Learner"
	f.AddNumber("chosen up to", uint32(r.commit))
	for _, slot := range r.chosenAhead {
		f.AddText(phrase.Format("slot {1}: chosen", int(slot)), r.log.entryAt(slot).String())
	}
	f.AddNumber("executed up to (slot_out - 1)", uint32(r.applied))
}

// listedVotesMax bounds how many votes of a message are listed one by one.
const listedVotesMax = 64

// addVotes adds the votes of a message, and their number under the given name.
func (f *fieldList) addVotes(name string, body *messageBody, markChosen bool) {
	if body.voteCount == 0 {
		f.AddText(name, "none")
		return
	}
	f.AddText(name, strconv.Itoa(body.voteCount))
	rest := *body
	for range min(body.voteCount, listedVotesMax) {
		v := rest.nextVote()
		text := proposalText(v.entry)
		if v.chosen && markChosen {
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
	return string(spec.AppendTerm(nil, b, spec.TermBallot))
}

// proposalText returns the value and the ballot of a proposal.
func proposalText(e consensus.Entry) string {
	if e.Term == 0 {
		return "nothing"
	}
	return phrase.Format("{1}, ballot {2}", e.String(), ballotText(e.Term))
}
