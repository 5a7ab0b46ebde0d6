package raft

import (
	"strconv"

	"parley/consensus"
	"parley/internal/phrase"
)

// Inspect returns the state that the page and the tests see.
func (r *Raft) Inspect() consensus.State {
	s := consensus.State{
		Role: r.role, Term: r.term, Vote: r.vote, Leader: r.leader,
		Commit: r.commit, Applied: r.applied,
		FirstIndex: r.log.base + 1, Entries: r.log.entriesAfter(r.log.base),
		Machine: r.machine.Inspect(),
	}
	if r.role == Leader {
		for _, peer := range r.config().peers {
			p := &r.progress[peer]
			s.Progress = append(s.Progress, consensus.Progress{Peer: peer, Next: p.next, Match: p.match})
		}
	}
	s.Fields = r.fields()
	return s
}

// fields returns all variables in the paper's terms.
func (r *Raft) fields() []consensus.Field {
	f := fieldList{consensus.FieldList{Group: "Persistent state"}}
	f.AddNumber("currentTerm", uint32(r.term))
	f.AddText("votedFor", r.vote.String())
	f.AddText("log", logSummary(r.log.lastIndex(), r.log.lastTerm()))
	if r.snapshot.index > 0 {
		f.AddText("snapshot", logSummary(r.snapshot.index, r.snapshot.term))
	}
	if c := r.config(); c.index > 0 {
		f.Group = "Configuration"
		for i, set := range c.Sets() {
			if set.Len() > 0 {
				f.AddText(consensus.MembershipSetNames[i], set.String())
			}
		}
	}

	f.Group = "Volatile state"
	f.AddText("role", roleTable[r.role].Name)
	f.AddText("leader", r.leader.String())
	f.AddNumber("commitIndex", uint32(r.commit))
	f.AddNumber("lastApplied", uint32(r.applied))

	if roleTable[r.role].CollectsVotes {
		f.Group = "Volatile state of a candidate"
		f.AddText("votes", r.votes.String())
	}
	if r.role == Leader {
		f.Group = "Volatile state of a leader"
		for _, peer := range r.config().peers {
			p := &r.progress[peer]
			f.AddNumber("nextIndex["+peer.String()+"]", uint32(p.next))
			f.AddNumber("matchIndex["+peer.String()+"]", uint32(p.match))
			f.AddText(phrase.Format("progress[{1}]", peer.String()), p.stateName())
		}
		f.AddNumber("pending requests", uint32(len(r.pendingRequests)))
		if r.transferee != consensus.None {
			f.AddText("transferring leadership to", r.transferee.String())
		}
	}
	if len(r.pendingReads) > 0 {
		f.AddNumber("pending reads", uint32(len(r.pendingReads)))
	}
	return f.Fields
}

// Describe returns the fields of a message in the paper's terms.
func Describe(m consensus.Message) []consensus.Field {
	f := fieldList{}
	f.AddNumber("term", uint32(m.Term))

	valid := false
	switch m.Kind {
	case KindRequestVote, KindPreVote:
		var body voteRequest
		if body, valid = decodeVoteRequest(m.Data); valid {
			f.AddText("candidateId", m.From.String())
			f.AddNumber("lastLogIndex", uint32(body.lastIndex))
			f.AddNumber("lastLogTerm", uint32(body.lastTerm))
			if body.isTransfer {
				f.addBool("leadershipTransfer", true)
			}
		}
	case KindRequestVoteReply, KindPreVoteReply:
		var body voteReply
		if body, valid = decodeVoteReply(m.Data); valid {
			f.addBool("voteGranted", body.granted)
		}
	case KindAppendEntries:
		var body appendRequest
		if body, valid = decodeAppendRequest(m.Data, m.Term); valid {
			f.AddText("leaderId", m.From.String())
			f.AddNumber("prevLogIndex", uint32(body.prevIndex))
			f.AddNumber("prevLogTerm", uint32(body.prevTerm))
			f.AddNumber("leaderCommit", uint32(body.commit))
			f.addRound(body.round)
			f.addEntries(&body)
		}
	case KindAppendEntriesReply:
		var body appendReply
		if body, valid = decodeAppendReply(m.Data); valid {
			f.addBool("success", body.success)
			f.AddNumber("prevLogIndex", uint32(body.prevIndex))
			if body.success {
				f.AddNumber("matchIndex", uint32(body.match))
			} else {
				f.AddNumber("conflictTerm", uint32(body.conflictTerm))
				f.AddNumber("conflictIndex", uint32(body.conflictIndex))
			}
			f.addRound(body.round)
		}
	case KindInstallSnapshot:
		var body installRequest
		if body, valid = decodeInstallRequest(m.Data, m.Term); valid {
			f.AddText("leaderId", m.From.String())
			f.AddNumber("lastIncludedIndex", uint32(body.lastIncluded.index))
			f.AddNumber("lastIncludedTerm", uint32(body.lastIncluded.term))
			f.AddNumber("offset", body.offset)
			f.AddText("data", phrase.Format("{1} of {2} bytes", len(body.data), int(body.totalSize)))
			f.addBool("done", int(body.offset)+len(body.data) == int(body.totalSize))
		}
	case KindInstallSnapshotReply:
		var body installReply
		if body, valid = decodeInstallReply(m.Data); valid {
			f.AddNumber("lastIncludedIndex", uint32(body.index))
			f.addBool("done", body.receivedBytes == receivedAll)
			if body.receivedBytes != receivedAll {
				f.AddNumber("offset", body.receivedBytes)
			}
		}
	case KindReadIndex, KindReadIndexReply:
		var body readMessage
		if body, valid = decodeReadMessage(m.Data); valid {
			f.AddText("client", body.client.String())
			f.AddNumber("number", body.seq)
			if m.Kind == KindReadIndexReply {
				f.AddNumber("readIndex", uint32(body.index))
			}
		}
	case KindTimeoutNow:
		valid = len(m.Data) == 0
	}

	if !valid {
		f.AddText("data", phrase.Format("{1} bytes, not a valid Raft message", len(m.Data)))
	}
	return f.Fields
}

// fieldList gathers fields in the paper's terms.
type fieldList struct{ consensus.FieldList }

func (f *fieldList) addBool(name string, v bool) { f.AddText(name, strconv.FormatBool(v)) }

// addRound adds the number of a round of heartbeats, if the message has one.
func (f *fieldList) addRound(round uint32) {
	if round != 0 {
		f.AddNumber("round", round)
	}
}

// listedEntriesMax bounds how many entries of a message are listed one by one.
const listedEntriesMax = 64

// addEntries adds the entries of an AppendEntries.
func (f *fieldList) addEntries(request *appendRequest) {
	if request.entryCount == 0 {
		f.AddText("entries[]", "none: a heartbeat")
		return
	}
	f.AddText("entries[]", strconv.Itoa(request.entryCount))
	rest := request.entries
	for i := range min(request.entryCount, listedEntriesMax) {
		var e consensus.Entry
		rest = decodeEntry(rest, &e)
		f.AddText(phrase.Format("entries[{1}]", i),
			phrase.Format("index {1}, term {2}: {3}", int(request.prevIndex)+1+i, int(e.Term), e.String()))
	}
}

// logSummary describes a log by its last entry.
func logSummary(last consensus.Index, term consensus.Term) string {
	if last == 0 {
		return "empty"
	}
	return phrase.Format("up to index {1}, last term {2}", int(last), int(term))
}
