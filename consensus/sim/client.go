package sim

import (
	"encoding/binary"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// PendingMax is the largest number of commands that wait at a busy client.
const PendingMax = 64

// client is a simulated client of the cluster. It sends one command at a time and numbers them from 1.
type client struct {
	id              consensus.NodeID
	busy            bool
	leader          consensus.NodeID // the node that answered last
	seq             uint32           // the number of the current or last command
	commandTextID   uint32           // the text of that command, see World.Text
	seen            uint64           // see consensus.Request.Seen
	retries         scenario.Retries // the attempts to send that command
	pendingCommands []pendingCommand
	responses       []receivedResponse // the responses to the current command, see countResponse

	waitStart consensus.Time
	waitEnd   consensus.Time // never: it does not wait
	keyTime   consensus.Time // the time of its key in the queue; never: it has no key
	keySeq    uint32         // the seq of that key

	paused       bool
	savedWaitEnd consensus.Time // while it is paused: the value of waitEnd before the pause
	inbox        []uint32       // while it is paused: slots of the messages that have arrived
	writeRights  []writeRight
}

// pendingCommand is a command that waits until the client is free.
type pendingCommand struct {
	textID uint32
	target consensus.NodeID // None: the client chooses a node
	cause  uint32           // number of the action
}

// setWaitEnd sets when the wait of the client ends. It pushes a new key only if the old one would come too late.
func (w *World) setWaitEnd(c *client, at consensus.Time) {
	c.waitStart, c.waitEnd = w.now, at
	if at != never && (c.keyTime == never || at < c.keyTime) {
		c.keyTime = at
		c.keySeq = w.queue.push(at, refClient|uint32(c.id-consensus.ClientFirst))
	}
}

// giveCommand gives a client a command. A client that is busy or paused sends it later.
func (w *World) giveCommand(c *client, next pendingCommand) {
	if c.busy || c.paused {
		c.pendingCommands = append(c.pendingCommands, next)
		return
	}
	c.busy = true
	c.commandTextID = next.textID
	c.retries, c.responses = scenario.Retries{}, nil
	c.retries.Once = w.protocol.LacksSessions && w.protocol.SendsOnce(w.Machine(), w.Text(next.textID))
	c.seq++
	e := trace.Event{Kind: trace.Invoke, Node: c.id, ID: next.cause, B: c.seq, D: next.textID}
	if next.target == consensus.Service {
		e.Peer = next.target
	}
	if watcher, ok := w.watcher.(trace.StepWatcher); ok {
		watcher.ObserveCommand(e, w.Text(next.textID))
	}
	w.emit(e)
	w.sendCommand(c, w.firstTarget(c, next.target))
}

// firstTarget returns where a client first sends its command: to the requested target, or else to the node that answered
// last, or else to a random node with the ContactDuty.
func (w *World) firstTarget(c *client, requested consensus.NodeID) consensus.NodeID {
	switch {
	case requested != consensus.None:
		return requested
	case c.leader != consensus.None:
		return c.leader
	}
	draw := consensus.Mix(w.seeds.client ^ uint64(c.id)<<32 ^ uint64(c.seq))
	servers := w.protocol.NodesWith(w.protocol.ContactDuty(), len(w.nodes), nil).Members()
	return servers[scaleBelow(draw, int64(len(servers)))]
}

// sendCommand sends the client's command to a node.
func (w *World) sendCommand(c *client, to consensus.NodeID) {
	if c.retries.Attempts > 0 {
		w.emit(trace.Event{Kind: trace.Retry, Node: c.id, Peer: to, A: c.retries.Attempts, B: c.seq})
	}

	c.retries.RecordAttempt(to)
	w.waitForNextAttempt(c)

	slot := w.newFlight(c.id, to, consensus.KindRequest, consensus.FlagPayload, 0)
	f := &w.flights[slot]
	f.data = appendRequest(f.data, c.seq, w.texts.at(c.commandTextID))
	f.version = c.seen
	w.sendFlight(slot, uint32(consensus.Hash(f.data)))
}

// waitForNextAttempt lets a client wait after an attempt or a refusal.
func (w *World) waitForNextAttempt(c *client) {
	patience := consensus.Duration(w.parameterSets[nodeParameterSet].parameters[scenario.Patience])
	w.setWaitEnd(c, w.now+c.retries.Wait(patience))
}

// endClientWait ends the wait of a client. It has waited for a response, after a refusal, or for the end of its pause.
func (w *World) endClientWait(c *client) {
	c.waitEnd, c.keyTime = never, never
	if c.paused {
		w.resumeClient(c, 0)
		return
	}
	w.retryCommand(c)
}

// retryCommand sends the command again, or gives up.
func (w *World) retryCommand(c *client) {
	if to := c.retries.NextTarget(w.protocol, len(w.nodes), w.removedNodes); to != consensus.None {
		w.sendCommand(c, to)
		return
	}
	w.emit(trace.Event{Kind: trace.GiveUp, Node: c.id, A: c.retries.Attempts, B: c.seq})
	c.leader = consensus.None
	w.endCommand(c)
}

// endCommand ends the client's command and begins the next one.
func (w *World) endCommand(c *client) {
	c.busy = false
	w.setWaitEnd(c, never)
	w.startNextCommand(c)
}

// startNextCommand gives a free client its next command, if there is one.
func (w *World) startNextCommand(c *client) {
	for i := range c.writeRights {
		if r := &c.writeRights[i]; r.sendWhenFree {
			r.sendWhenFree = false
			w.giveCommand(c, pendingCommand{textID: r.textID, target: consensus.Service})
			return
		}
	}
	if len(c.pendingCommands) > 0 {
		next := c.pendingCommands[0]
		c.pendingCommands = append(c.pendingCommands[:0], c.pendingCommands[1:]...)
		w.giveCommand(c, next)
		return
	}
	w.sendOverdueLoad(c)
}

// handleReply handles a reply to a client. It ignores replies to older commands, and refusals of a
// node that the client does not wait for.
func (w *World) handleReply(m consensus.Message, version uint64) {
	c := &w.clients[m.To-consensus.ClientFirst]
	seq, status, leader, result := decodeReply(m.Data)
	if !c.busy || seq != c.seq {
		return
	}
	invitesRetry := status == consensus.StatusNotLeader || status == consensus.StatusTooFewReplicas
	switch {
	case status == consensus.StatusDone:
		c.seen = max(c.seen, version)
		w.handleResponse(c, m.From, result)
	case status == consensus.StatusUnavailable:
		w.emit(trace.Event{Kind: trace.GiveUp, Node: c.id, Peer: m.From, Sub: uint8(status), B: c.seq})
		c.leader = consensus.None // that node may be cut off
		w.endCommand(c)
	case status == consensus.StatusUnknown || c.retries.Once && !invitesRetry:
		e := trace.Event{Kind: trace.GiveUp, Node: c.id, Peer: m.From, Sub: uint8(status), B: c.seq}
		if status == consensus.StatusUnknown { // otherwise every attempt was refused; see Event.IsRefusal
			e.A = c.retries.Attempts
		}
		w.emit(e)
		c.leader = m.From
		w.endCommand(c)
	case m.From == c.retries.Target && !c.retries.BacksOff:
		w.handleRefusal(c, status, leader)
	}
}

// handleResponse ends the command of a client, if it has got enough equal responses.
func (w *World) handleResponse(c *client, from consensus.NodeID, result []byte) {
	if !w.countResponse(c, from, result) {
		return
	}
	e := trace.Event{Kind: trace.Response, Node: c.id, Peer: from, B: c.seq, D: w.addText(result)}
	if watcher, ok := w.watcher.(trace.StepWatcher); ok {
		watcher.ObserveResponse(e, result)
	}
	w.emit(e)
	w.updateRights(c, from, string(result))
	if from != consensus.Service {
		c.leader = from
	}
	w.endCommand(c)
}

// handleRefusal sends the command to the leader that a refusal names, or lets the client wait before its next attempt.
func (w *World) handleRefusal(c *client, status consensus.Status, leader consensus.NodeID) {
	w.emit(trace.Event{Kind: trace.Refuse, Node: c.id, Peer: c.retries.Target, Sub: uint8(status), A: uint32(leader), B: c.seq})
	c.retries.RecordRefusal(status, leader, len(w.nodes))
	if c.retries.IsRedirected() {
		w.retryCommand(c)
	} else {
		w.waitForNextAttempt(c)
	}
}

// addText adds a text to the table. The empty text is always text 0.
func (w *World) addText(b []byte) uint32 {
	if len(b) == 0 {
		return 0
	}
	w.heldBytes += textSize + len(b)
	return w.texts.add(b)
}

// sendReply sends a response to a client.
func (w *World) sendReply(from consensus.NodeID, r *consensus.Reply) {
	if !w.isClient(r.Client) {
		return // A disk of the setup can hold a request of a client that this run does not have.
	}

	lie := spec.Honest
	if from.IsNode() && w.node(from).lies.To(r.Client) == spec.Invent {
		lie = spec.Invent
		r = &consensus.Reply{Client: r.Client, Seq: r.Seq, Status: consensus.StatusDone, Result: []byte(consensus.Red)}
	}

	flags := consensus.FlagReply | consensus.FlagYes
	if r.Status != consensus.StatusDone {
		flags = consensus.FlagReply | consensus.FlagNo
	}

	slot := w.newFlight(from, r.Client, consensus.KindReply, flags, 0)
	f := &w.flights[slot]
	f.data = appendReply(f.data, r)
	f.version = r.Version
	f.lie = lie
	w.sendFlight(slot, uint32(consensus.Hash(f.data)))
}

// The sizes of the encoded fields before the command of a request, and before the result of a reply, in bytes.
const (
	requestHeaderSize = 4
	replyHeaderSize   = 6
)

// appendRequest encodes a request: its number in four bytes, little-endian, and then the command.
func appendRequest(b []byte, seq uint32, command []byte) []byte {
	return append(binary.LittleEndian.AppendUint32(b, seq), command...)
}

func decodeRequest(b []byte) (seq uint32, command []byte) {
	return binary.LittleEndian.Uint32(b), b[requestHeaderSize:]
}

// appendReply encodes a reply: the number of the request, a byte each for the status and the leader, and then the
// result.
func appendReply(b []byte, r *consensus.Reply) []byte {
	b = binary.LittleEndian.AppendUint32(b, r.Seq)
	return append(append(b, byte(r.Status), byte(r.Leader)), r.Result...)
}

func decodeReply(b []byte) (seq uint32, status consensus.Status, leader consensus.NodeID, result []byte) {
	return binary.LittleEndian.Uint32(b), consensus.Status(b[4]), consensus.NodeID(b[5]), b[replyHeaderSize:]
}

// DescribeClient returns the fields of a message of the kind KindRequest or KindReply. For the
// messages of an engine there is Algorithm.Describe.
func DescribeClient(p *spec.Protocol, m consensus.Message) []consensus.Field {
	number := func(seq uint32) string { return strconv.FormatUint(uint64(seq), 10) }
	switch {
	case m.Kind == consensus.KindRequest && len(m.Data) >= requestHeaderSize:
		seq, command := decodeRequest(m.Data)
		return []consensus.Field{
			{Name: "client", Value: m.From.String()}, {Name: "number", Value: number(seq)},
			{Name: "command", Value: string(command)},
		}
	case m.Kind == consensus.KindReply && len(m.Data) >= replyHeaderSize:
		seq, status, leader, result := decodeReply(m.Data)
		fields := []consensus.Field{
			{Name: "client", Value: m.To.String()}, {Name: "number", Value: number(seq)},
			{Name: "status", Value: p.StatusText(status)},
		}
		if status == consensus.StatusDone {
			return append(fields, consensus.Field{Name: "result", Value: string(result)})
		}
		if status != consensus.StatusNotLeader && status != consensus.StatusBusy {
			return fields
		}
		return append(fields, consensus.Field{Name: "leader", Value: leader.String()})
	}
	return []consensus.Field{{Name: "data", Value: "not a message of a client"}}
}
