package zab

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/internal/phrase"
)

// listedEntriesMax is how many entries of a message are listed.
const listedEntriesMax = 64

// describe implements Algorithm.Describe.
func describe(m consensus.Message) []consensus.Field {
	var list consensus.FieldList
	p, ok := decode(&m)
	if !ok {
		list.AddText("data", phrase.Format("{1} bytes, not a valid message", len(m.Data)))
		return list.Fields
	}

	switch p.kind {
	case kindNotification:
		list.AddText("looking", strconv.FormatBool(p.isLooking))
		list.AddNumber("round", p.round)
		list.AddText("vote", p.vote.leader.String())
		p.vote.describeHistory(&list)
		return list.Fields
	case kindFollowerInfo, kindLeaderInfo:
		list.AddNumber("acceptedEpoch", uint32(p.epoch))
	case kindAckEpoch:
		list.AddText("new promise", strconv.FormatBool(p.isNewPromise))
		p.vote.describeHistory(&list)
	case kindDiff, kindTrunc, kindSnap:
		list.AddText("keep up to", p.zxid.String())
		list.AddNumber("entries", uint32(len(p.entries)))
		p.index++
	case kindNewLeader, kindNewLeaderAck:
		list.AddText("last zxid", p.zxid.String())
	case kindUpToDate, kindProposal, kindAck, kindCommit:
		list.AddText("zxid", p.zxid.String())
	case kindSyncReply:
		list.AddNumber("index", uint32(p.index))
	case kindRequest, kindSync:
		list.AddText("request", consensus.Entry{Client: p.request.Client, Seq: p.request.Seq, Command: p.request.Command}.String())
	case kindPing, kindPingReply:
		list.AddNumber("missing messages", uint32(len(p.missing)))
	}

	for i := range min(len(p.entries), listedEntriesMax) {
		list.AddText(phrase.Format("index {1}", int(p.index)+i), p.entries[i].String())
	}
	list.AddNumber("sequence number", p.header.Seq)
	return list.Fields
}

func (v vote) describeHistory(list *consensus.FieldList) {
	list.AddNumber("currentEpoch", uint32(v.currentEpoch))
	list.AddText("last zxid", v.last.String())
}

// Inspect returns the state that the page and the tests see.
func (n *node) Inspect() consensus.State {
	state := consensus.State{
		Role: n.role, Term: n.acceptedEpoch, SyncLag: n.acceptedEpoch - min(n.currentEpoch, n.acceptedEpoch),
		Leader: n.leader, Commit: n.commit, Applied: n.commit,
		FirstIndex: 1, Entries: slices.Clip(n.log), Machine: n.machine.Inspect(),
	}
	list := consensus.FieldList{Group: "On disk"}
	list.AddNumber("acceptedEpoch", uint32(n.acceptedEpoch))
	n.ownVote().describeHistory(&list)
	list.Group = "In memory"
	list.AddText("role", roleTable[n.role].Name)
	list.AddNumber("round", n.round)
	list.AddText("vote", n.vote.leader.String())
	list.AddText("committed zxid", n.zxidAt(n.commit).String())
	list.AddNumber("pending requests", uint32(len(n.pending)))
	if roleTable[n.role].CollectsVotes {
		list.AddText("agree", n.tally.String())
	}
	for _, peer := range n.peers {
		if c := &n.connections[peer]; n.role == Leader && c.stage >= promised {
			state.Progress = append(state.Progress, consensus.Progress{Peer: peer, Next: n.lastIndex() + 1, Match: c.match})
			list.AddNumber(phrase.Format("{1} has", peer.String()), uint32(c.match))
		}
	}
	state.Fields = list.Fields
	return state
}
