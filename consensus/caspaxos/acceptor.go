package caspaxos

import "parley/consensus"

func (n *node) handlePrepare(m *consensus.Message, key string, out *consensus.Effects) {
	if !n.refuse(m, kindPromise, key, out) {
		n.reply(m, kindPromise, consensus.FlagYes, n.promise(key, m.Term, out), out)
	}
}

func (n *node) handleAccept(m *consensus.Message, b *body, out *consensus.Effects) {
	if !n.refuse(m, kindAccepted, b.key, out) {
		n.accept(b.key, &b.value, out)
		n.reply(m, kindAccepted, consensus.FlagYes, body{key: b.key}, out)
	}
}

// refuse replies with a conflict and returns true if the acceptor has promised a higher ballot than the message's.
func (n *node) refuse(m *consensus.Message, replyKind consensus.MessageKind, key string, out *consensus.Effects) bool {
	promised := n.register(key).promised
	if promised <= m.Term {
		return false
	}
	out.Fire(ruleKeepPromise, 0, m.From, m.Term, uint32(promised))
	n.reply(m, replyKind, consensus.FlagNo, body{key: key, ballot: promised}, out)
	return true
}

func (n *node) reply(to *consensus.Message, kind consensus.MessageKind, verdict consensus.MessageFlags, b body, out *consensus.Effects) {
	out.Send(consensus.Message{From: n.id, To: to.From, Kind: kind, Flags: consensus.FlagReply | verdict, Term: to.Term}, b.appendTo(out.Buffer()))
}

// promise promises a ballot that is not below the last promise, and returns the report for its proposer.
func (n *node) promise(key string, ballot consensus.Term, out *consensus.Effects) body {
	r, proposer := n.register(key), protocol.Proposer(ballot)
	report := body{key: key, ballot: r.accepted.ballot, value: r.accepted}
	switch {
	case report.ballot == 0:
		out.Fire(rulePromise, promiseEmpty, proposer, ballot)
	case n.isOff(ruleSeparateBallots) && r.promised != report.ballot:
		report.ballot = r.promised // as if the last promise had overwritten the ballot of the value
		out.Fire(ruleSeparateBallots, 0, proposer, ballot, uint32(r.accepted.ballot), uint32(r.promised))
	default:
		out.Fire(rulePromise, promiseWithValue, proposer, ballot, uint32(report.ballot))
	}
	if r.promised < ballot {
		n.raisePromise(r, ballot)
		n.writeRecord(recordPromise, body{key: key, ballot: ballot}, out)
	}
	r.notePromise(out)
	return report
}

// accept accepts a value whose ballot is not below the promise.
func (n *node) accept(key string, v *value, out *consensus.Effects) {
	r, outcome := n.register(key), acceptedNew
	if r.accepted.ballot == v.ballot {
		outcome = acceptedAgain
	} else {
		r.accepted = *v
		n.raisePromise(r, v.ballot)
		n.writeRecord(recordAccept, body{key: key, value: *v}, out)
	}
	out.Fire(ruleAccept, outcome, protocol.Proposer(v.ballot), v.ballot)
	r.noteValue(out)
}

func (n *node) raisePromise(r *register, ballot consensus.Term) {
	r.promised = ballot
	n.lastPromise = ballot
	n.highestBallot = max(n.highestBallot, ballot)
}

func (r *register) notePromise(out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteRegister, Sub: consensus.RegisterPromised, Term: r.promised, A: consensus.KeyHash(r.key)})
}

func (r *register) noteValue(out *consensus.Effects) {
	v := &r.accepted
	out.Note(consensus.Note{
		Kind: consensus.NoteRegister, Sub: consensus.RegisterAccepted, Term: v.ballot, A: consensus.KeyHash(r.key),
		Peer: v.client, B: v.seq, C: uint32(v.base),
	})
}
