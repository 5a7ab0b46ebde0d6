package tendermint

import (
	"slices"

	"parley/consensus"
)

// handleRequest handles a client's request. Any node accepts requests. Reads are commands like all others.
func (t *Tendermint) handleRequest(request *consensus.Request, out *consensus.Effects) {
	if !request.Valid() {
		out.Fire(ruleMalformed, 0, request.Client, t.term())
		return
	}
	t.broadcastCommand(consensus.Entry{Client: request.Client, Seq: request.Seq, Command: slices.Clone(request.Command)}, out)
}

// broadcastCommand sends a command to all nodes, because any of them may be the next proposer.
func (t *Tendermint) broadcastCommand(e consensus.Entry, out *consensus.Effects) {
	out.Fire(ruleSpreadCommand, 0, e.Client, t.term(), 0, e.Seq)
	body := messageBody{commands: []consensus.Entry{e}}
	t.sendToAll(consensus.Message{Kind: KindCommand, Flags: consensus.FlagPayload, Term: t.term(), Data: body.encode()}, out)
	t.addToPool(e, out)
}

// addToPool adds a command to the pool. The pool keeps only the latest command of each client. If the command is
// the last one that was executed for its client, the node repeats its response. Older commands are ignored.
func (t *Tendermint) addToPool(e consensus.Entry, out *consensus.Effects) {
	if lastSeq := t.sessions.LastSeq(e.Client); e.Seq <= lastSeq {
		if e.Seq == lastSeq {
			result, _ := t.sessions.Apply(t.machine, consensus.Request{Client: e.Client, Seq: e.Seq})
			t.respondToClient(&e, result, out)
		}
		return
	}
	if !slices.ContainsFunc(t.pool, func(o consensus.Entry) bool { return supersedes(&o, &e) }) {
		t.dropSuperseded(&e)
		t.pool = append(t.pool, e)
	}
}

// supersedes reports whether e replaces other: e is the same command, or a later one of the same client.
func supersedes(e, other *consensus.Entry) bool {
	return e.Client == other.Client && (e.Seq == other.Seq || e.Seq > other.Seq && e.Client.IsClient())
}

// dropSuperseded removes the commands that e supersedes from the pool.
func (t *Tendermint) dropSuperseded(e *consensus.Entry) {
	t.pool = slices.DeleteFunc(t.pool, func(o consensus.Entry) bool { return supersedes(e, &o) })
}

// getValue returns a new block: the oldest commands of the pool, or a no-op if there are none (line 18).
func (t *Tendermint) getValue() []consensus.Entry {
	if len(t.pool) == 0 {
		return []consensus.Entry{{}}
	}
	return slices.Clone(t.pool[:min(len(t.pool), t.options.commandsPerBlock)])
}

// isValid is the paper's valid(v). A block has at most BlockMax commands, or else one entry without a client.
func isValid(block []consensus.Entry) bool {
	if len(block) == 1 && block[0].Client == consensus.None {
		return true
	}
	return len(block) <= BlockMax && !slices.ContainsFunc(block, func(e consensus.Entry) bool { return !isCommand(&e) })
}

// isCommand reports whether an entry has a sequence number and a valid sender: a client, or consensus.Clock, which is
// the sender of commands that report an expired deadline.
func isCommand(e *consensus.Entry) bool {
	return e.Client.SendsCommands() && e.Seq > 0
}

// executeBlock appends a decided block to the log, and applies its commands. The node answers the clients only if
// respondToClients is set.
func (t *Tendermint) executeBlock(proposal *statement, respondToClients bool, out *consensus.Effects) {
	t.noteBlock(proposal, out)
	t.lastNoted.proposal = nil // The block is decided now, so no later note may truncate it.
	out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(len(t.commandLog) + len(proposal.block))})
	for _, e := range proposal.block {
		e.Term = termOf(t.height, 0)
		t.commandLog = append(t.commandLog, e)
		t.applyEntry(&e, consensus.Index(len(t.commandLog)), respondToClients, out)
	}
}

// applyEntry applies a decided entry. A request takes effect once, even if it is in several blocks.
func (t *Tendermint) applyEntry(e *consensus.Entry, index consensus.Index, respondToClients bool, out *consensus.Effects) {
	note := e.Note(consensus.NoteApply, index)
	if e.Client == consensus.None {
		out.Note(note)
		return
	}
	t.dropSuperseded(e)
	result, repeated := t.sessions.Apply(out.Metered(t.machine), consensus.Request{Client: e.Client, Seq: e.Seq, Command: e.Command})
	if repeated {
		note.Sub = consensus.ApplyRepeated
	}
	out.Note(note)
	if respondToClients && !repeated && e.Client.IsClient() {
		t.respondToClient(e, result, out)
	}
}

// respondToClient sends the result of a command. Every node does so, because one response alone could be a lie.
func (t *Tendermint) respondToClient(e *consensus.Entry, result []byte, out *consensus.Effects) {
	out.Fire(ruleRespond, 0, e.Client, t.term(), 0, e.Seq)
	out.Respond(consensus.Reply{Client: e.Client, Seq: e.Seq, Status: consensus.StatusDone, Leader: t.id}, result)
}
