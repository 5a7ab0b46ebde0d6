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
	f.Text("takeover", protocol.TermText(m.Term))
	switch {
	case !ok || m.Kind < KindCopy || m.Kind > KindAskReply:
		f.Text("data", phrase.Format("{1} bytes, not a valid message", len(m.Data)))
	case m.Kind == KindCopy:
		f.Number("first index", uint32(body.index))
		f.Number("last index of the primary", uint32(body.last))
		if body.watermark > 0 {
			f.Number("high watermark", uint32(body.watermark))
		}
		f.Number("entries", uint32(len(body.entries)))
		for i := range min(len(body.entries), entriesShown) {
			f.Text(phrase.Format("index {1}", int(body.index)+i), body.entries[i].String())
		}
	case m.Kind == KindCopyReply:
		f.Number("has the primary's log up to", uint32(body.index))
	case m.Kind == KindAskReply:
		f.Text("agrees", strconv.FormatBool(m.Flags&consensus.FlagYes != 0))
	}
	return f.All
}

// Inspect returns the state that the page and the tests see.
func (n *Node) Inspect() consensus.State {
	s := consensus.State{
		Role: n.role, Term: n.takeover, Leader: n.leader, Commit: n.applied, Applied: n.applied,
		First: 1, Entries: slices.Clip(n.log), Machine: n.machine.Inspect(),
	}
	f := consensus.FieldList{Group: "On disk"}
	f.Text("takeover", protocol.TermText(n.takeover))
	f.Number("entries", uint32(n.lastIndex()))
	if n.opt.watermark {
		f.Number("high watermark", uint32(n.watermark))
	}
	f.Group = "In memory"
	f.Text("role", roleTable[n.role].Name)
	f.Text("primary", n.leader.String())
	f.Number("applied", uint32(n.applied))
	switch n.role {
	case Backup:
		f.Number("same as the primary up to", uint32(n.matched))
	case Candidate:
		f.Text("agree", n.votes.String())
	case Primary:
		f.Number("requests waiting", uint32(len(n.pending)))
		for _, peer := range n.peers {
			p := &n.progress[peer]
			s.Progress = append(s.Progress, consensus.Progress{Peer: peer, Next: p.next, Match: p.match})
			f.Number(phrase.Format("{1} has", peer.String()), uint32(p.match))
		}
	}
	s.Fields = f.All
	return s
}
