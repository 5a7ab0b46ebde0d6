package copying

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/phrase"
)

// entriesShown bounds how many entries of a message are listed one by one.
const entriesShown = 64

// Describe returns the fields of a message.
func Describe(m consensus.Message) []consensus.Field {
	f := consensus.FieldList{}
	body, ok := decode(m.Data)
	f.AddText("takeover", protocol.TermText(m.Term))
	switch {
	case !ok || m.Kind < KindCopy || m.Kind > KindAskReply:
		f.AddText("data", phrase.Format("{1} bytes, not a valid message", len(m.Data)))
	case m.Kind == KindCopy:
		f.AddNumber("first index", uint32(body.index))
		f.AddNumber("last index of the primary", uint32(body.last))
		if body.watermark > 0 {
			f.AddNumber("high watermark", uint32(body.watermark))
		}
		f.AddNumber("entries", uint32(len(body.entries)))
		for i := range min(len(body.entries), entriesShown) {
			f.AddText(phrase.Format("index {1}", int(body.index)+i), body.entries[i].String())
		}
	case m.Kind == KindCopyReply:
		f.AddNumber("has the primary's log up to", uint32(body.index))
	case m.Kind == KindAskReply:
		f.AddText("agrees", strconv.FormatBool(m.Flags&consensus.FlagYes != 0))
	}
	return f.Fields
}

// Inspect returns the state that the page and the tests see.
func (n *Node) Inspect() consensus.State {
	s := consensus.State{
		Role: n.role, Term: n.takeover, Leader: n.leader, Commit: n.applied, Applied: n.applied,
		First: 1, Entries: slices.Clip(n.log), Machine: n.machine.Inspect(),
	}
	f := consensus.FieldList{Group: "On disk"}
	f.AddText("takeover", protocol.TermText(n.takeover))
	f.AddNumber("entries", uint32(n.lastIndex()))
	if n.opt.watermark {
		f.AddNumber("high watermark", uint32(n.watermark))
	}
	f.Group = "In memory"
	f.AddText("role", roleTable[n.role].Name)
	f.AddText("primary", n.leader.String())
	f.AddNumber("applied", uint32(n.applied))
	switch n.role {
	case Backup:
		f.AddNumber("same as the primary up to", uint32(n.matched))
	case Candidate:
		f.AddText("agree", n.votes.String())
	case Primary:
		f.AddNumber("requests waiting", uint32(len(n.pending)))
		for _, peer := range n.peers {
			p := &n.progress[peer]
			s.Progress = append(s.Progress, consensus.Progress{Peer: peer, Next: p.next, Match: p.match})
			f.AddNumber(phrase.Format("{1} has", peer.String()), uint32(p.match))
		}
	}
	s.Fields = f.Fields
	return s
}
