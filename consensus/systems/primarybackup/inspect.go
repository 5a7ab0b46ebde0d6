package primarybackup

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/internal/phrase"
)

// listedEntriesMax bounds how many entries of a message are listed one by one.
const listedEntriesMax = 64

// Describe returns the fields of a message.
func Describe(m consensus.Message) []consensus.Field {
	list := consensus.FieldList{}
	body, ok := decodeBody(m.Data)
	list.AddText("view", protocol.TermText(m.Term))
	switch {
	case !ok || m.Kind < KindReplicate || m.Kind > KindAskReply:
		list.AddText("data", phrase.Format("{1} bytes, not a valid message", len(m.Data)))
	case m.Kind == KindReplicate:
		list.AddNumber("first index", uint32(body.index))
		list.AddNumber("primary's last index", uint32(body.primaryLastIndex))
		list.AddNumber("entries", uint32(len(body.entries)))
		for i := range min(len(body.entries), listedEntriesMax) {
			list.AddText(phrase.Format("index {1}", int(body.index)+i), body.entries[i].String())
		}
	case m.Kind == KindReplicateReply:
		list.AddNumber("has the primary's log up to", uint32(body.index))
	case m.Kind == KindAskReply:
		list.AddText("agrees", strconv.FormatBool(m.Flags&consensus.FlagYes != 0))
	}
	return list.Fields
}

// Inspect returns the state that the page and the tests see.
func (n *Node) Inspect() consensus.State {
	state := consensus.State{
		Role: n.role, Term: n.term, Leader: n.leader, Commit: n.lastApplied, Applied: n.lastApplied,
		FirstIndex: 1, Entries: slices.Clip(n.log), Machine: n.machine.Inspect(),
	}
	list := consensus.FieldList{Group: "On disk"}
	list.AddText("view", protocol.TermText(n.term))
	list.AddNumber("entries", uint32(n.lastIndex()))
	list.Group = "In memory"
	list.AddText("role", roleTable[n.role].Name)
	list.AddText("primary", n.leader.String())
	list.AddNumber("applied", uint32(n.lastApplied))
	switch n.role {
	case Backup:
		list.AddNumber("matches the primary up to", uint32(n.matchIndex))
	case Candidate:
		list.AddText("agree", n.votes.String())
	case Primary:
		list.AddNumber("pending requests", uint32(len(n.pendingRequests)))
		for _, peer := range n.peers {
			p := &n.progress[peer]
			state.Progress = append(state.Progress, consensus.Progress{Peer: peer, Next: p.next, Match: p.match})
			list.AddNumber(phrase.Format("{1} has", peer.String()), uint32(p.match))
		}
	}
	state.Fields = list.Fields
	return state
}
