package sim

import (
	"encoding/binary"
	"strconv"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// PendingMax is the largest number of commands that wait at a busy client.
const PendingMax = 64

// client is a simulated client of the cluster. It sends one command at a time and numbers them from 1.
type client struct {
	id         consensus.NodeID
	busy       bool
	backingOff bool             // it waits after a refusal that named no other leader
	redirected bool             // its last attempt went to the leader that a refusal named
	asked      consensus.NodeID // the node that it asked last
	roundRobin consensus.NodeID // its position in its round through all nodes
	leader     consensus.NodeID // the node that answered last
	seq        uint32           // the number of the current or last command
	command    uint32           // the number of the text of that command
	attempts   uint32           // how often it has sent that command
	pending    []pendingCommand // the commands that wait until it is free
	answers    []receivedAnswer // the answers to the current command, see countAnswer

	wake   consensus.Time // when its wait ends; never: it does not wait
	queued consensus.Time // the time of its key in the queue; never: it has no key
	key    uint32         // the seq of that key

	paused     bool
	resumeWake consensus.Time // while it is paused: the value of wake before the pause
	inbox      []uint32       // while it is paused: slots of the messages that have arrived
	rights     []right        // the writes to the service that it believes to be allowed
}

// pendingCommand is a command that waits until the client is free.
type pendingCommand struct {
	command uint32 // number of its text
	peer    consensus.NodeID
	cause   uint32 // number of the action
}

// wakeAt sets when the wait of the client ends.
func (w *World) wakeAt(c *client, at consensus.Time) {
	c.wake = at
	if at != never && (c.queued == never || at < c.queued) {
		c.queued = at
		c.key = w.queue.push(at, refClient|uint32(c.id-consensus.ClientFirst))
	}
}

// giveCommand gives a client a command. A client that is busy or paused sends it later.
func (w *World) giveCommand(c *client, next pendingCommand) {
	if c.busy || c.paused {
		c.pending = append(c.pending, next)
		return
	}
	c.busy, c.attempts, c.command, c.answers = true, 0, next.command, nil
	c.seq++
	e := trace.Event{Kind: trace.Invoke, Node: c.id, ID: next.cause, B: c.seq, D: next.command}
	if next.peer == consensus.Service {
		e.Peer = next.peer
	}
	w.emit(e)
	to := next.peer
	if to == consensus.None {
		to = c.leader
	}
	if to == consensus.None {
		draw := consensus.Mix(w.seeds.client ^ uint64(c.id)<<32 ^ uint64(c.seq))
		to = consensus.NodeID(1 + below(draw, int64(len(w.nodes))))
	}
	c.roundRobin = to
	w.sendCommand(c, to)
}

// sendCommand sends the client's command to a node.
func (w *World) sendCommand(c *client, to consensus.NodeID) {
	if c.attempts > 0 {
		w.emit(trace.Event{Kind: trace.Retry, Node: c.id, Peer: to, A: c.attempts, B: c.seq})
	}
	c.attempts++
	c.asked, c.backingOff = to, false
	w.wakeAt(c, w.now+w.patience())
	slot := w.newFlight(c.id, to, consensus.KindRequest, consensus.FlagPayload, 0)
	f := &w.flights[slot]
	f.data = appendRequest(f.data, c.seq, w.texts.at(c.command))
	w.sendFlight(slot, uint32(consensus.Hash(f.data)))
}

// patience returns how long a client waits for an answer.
func (w *World) patience() consensus.Duration {
	return consensus.Duration(w.dialSets[nodeLinks].dials[scenario.Patience])
}

// endClientWait ends the wait of a client. Either no answer came in time, or its wait after a refusal is over. The
// client then asks the next node of its round. It cannot rely on the leaders that refusals name, because the nodes of a
// minority would send it back to their old leader for ever.
func (w *World) endClientWait(c *client) {
	c.wake, c.queued = never, never
	if c.paused {
		w.resumeClient(c, 0)
		return
	}
	c.redirected = false
	if c.asked != consensus.Service {
		c.roundRobin = w.nextInRound(c.roundRobin)
	}
	w.retry(c, c.roundRobin)
}

// nextInRound returns the next node in the round of a client. Clients know which machines are gone for good.
func (w *World) nextInRound(id consensus.NodeID) consensus.NodeID {
	for range w.nodes {
		if id = consensus.NodeID(int(id)%len(w.nodes) + 1); !w.node(id).removed {
			break
		}
	}
	return id
}

// retry sends the command again, or gives up after scenario.AttemptsMax attempts.
func (w *World) retry(c *client, to consensus.NodeID) {
	if c.attempts < scenario.AttemptsMax {
		w.sendCommand(c, to)
		return
	}
	w.emit(trace.Event{Kind: trace.GiveUp, Node: c.id, A: c.attempts, B: c.seq})
	c.leader = consensus.None
	w.endOperation(c)
}

// endOperation ends the client's operation and begins the next one.
func (w *World) endOperation(c *client) {
	c.busy, c.redirected = false, false
	w.wakeAt(c, never)
	w.startNextCommand(c)
}

// startNextCommand gives a free client its next command, if there is one.
func (w *World) startNextCommand(c *client) {
	for i := range c.rights {
		if r := &c.rights[i]; r.due {
			r.due = false
			w.giveCommand(c, pendingCommand{command: r.write, peer: consensus.Service})
			return
		}
	}
	if len(c.pending) > 0 {
		next := c.pending[0]
		c.pending = append(c.pending[:0], c.pending[1:]...)
		w.giveCommand(c, next)
		return
	}
	w.sendOverdueLoad(c)
}

// handleReply handles a reply to a client. It ignores replies to older commands, and refusals of a
// node that the client does not wait for.
func (w *World) handleReply(m consensus.Message) {
	c := &w.clients[m.To-consensus.ClientFirst]
	seq, status, leader, result := decodeReply(m.Data)
	if !c.busy || seq != c.seq {
		return
	}
	if status == consensus.StatusDone {
		w.handleAnswer(c, m.From, result)
	} else if m.From == c.asked && !c.backingOff {
		w.handleRefusal(c, status, leader)
	}
}

// handleAnswer ends the operation of a client, if it has got enough equal answers.
func (w *World) handleAnswer(c *client, from consensus.NodeID, result []byte) {
	if !w.countAnswer(c, from, result) {
		return
	}
	w.emit(trace.Event{Kind: trace.Answer, Node: c.id, Peer: from, B: c.seq, D: w.addText(result)})
	w.updateRights(c, from, string(result))
	if from != consensus.Service {
		c.leader = from
	}
	w.endOperation(c)
}

// handleRefusal sends the command to the leader that a refusal names, or lets the client wait before its next attempt.
func (w *World) handleRefusal(c *client, status consensus.Status, leader consensus.NodeID) {
	w.emit(trace.Event{Kind: trace.Refuse, Node: c.id, Peer: c.asked, Sub: uint8(status), A: uint32(leader), B: c.seq})
	if status == consensus.StatusNotLeader && w.isNode(leader) && leader != c.asked && !c.redirected {
		c.redirected = true
		w.retry(c, leader)
		return
	}
	// No leader is known, or two nodes name one another: wait a little.
	c.backingOff, c.redirected = true, false
	if status == consensus.StatusBusy {
		// The round goes back to the node before the busy one, so the client asks the busy node again.
		c.roundRobin = consensus.NodeID((int(c.asked)+len(w.nodes)-2)%len(w.nodes) + 1)
	}
	w.wakeAt(c, w.now+w.patience()/scenario.PauseShare)
}

// addText adds a text to the table. The empty text is always text 0.
func (w *World) addText(b []byte) uint32 {
	if len(b) == 0 {
		return 0
	}
	w.heldBytes += textSize + len(b)
	return w.texts.add(b)
}

// reply sends an answer to a client.
func (w *World) reply(from consensus.NodeID, r *consensus.Reply) {
	if !w.isClient(r.Client) {
		return // A disk of the setup can hold a request of a client that this run does not have.
	}
	lie := consensus.Honest
	if from.IsNode() && w.node(from).lies.To(r.Client) == consensus.Invent {
		lie = consensus.Invent
		r = &consensus.Reply{Client: r.Client, Seq: r.Seq, Status: consensus.StatusDone, Result: []byte(consensus.Red)}
	}
	flags := consensus.FlagReply | consensus.FlagYes
	if r.Status != consensus.StatusDone {
		flags = consensus.FlagReply | consensus.FlagNo
	}
	slot := w.newFlight(from, r.Client, consensus.KindReply, flags, 0)
	f := &w.flights[slot]
	f.data, f.lie = appendReply(f.data, r), lie
	w.sendFlight(slot, uint32(consensus.Hash(f.data)))
}

// appendRequest encodes a request: its number in four bytes, little-endian, and then the command.
func appendRequest(b []byte, seq uint32, command []byte) []byte {
	return append(binary.LittleEndian.AppendUint32(b, seq), command...)
}

func decodeRequest(b []byte) (seq uint32, command []byte) {
	return binary.LittleEndian.Uint32(b), b[4:]
}

// appendReply encodes a reply: the number of the request, a byte each for the status and the leader, and then the
// result.
func appendReply(b []byte, r *consensus.Reply) []byte {
	b = binary.LittleEndian.AppendUint32(b, r.Seq)
	return append(append(b, byte(r.Status), byte(r.Leader)), r.Result...)
}

func decodeReply(b []byte) (seq uint32, status consensus.Status, leader consensus.NodeID, result []byte) {
	return binary.LittleEndian.Uint32(b), consensus.Status(b[4]), consensus.NodeID(b[5]), b[6:]
}

// DescribeClient returns the fields of a message of the kind KindRequest or KindReply. For the
// messages of an engine there is Algorithm.Describe.
func DescribeClient(m consensus.Message) []consensus.Field {
	number := func(seq uint32) string { return strconv.FormatUint(uint64(seq), 10) }
	switch {
	case m.Kind == consensus.KindRequest && len(m.Data) >= 4:
		seq, command := decodeRequest(m.Data)
		return []consensus.Field{
			{Name: "client", Value: m.From.String()}, {Name: "number", Value: number(seq)},
			{Name: "command", Value: string(command)},
		}
	case m.Kind == consensus.KindReply && len(m.Data) >= 6:
		seq, status, leader, result := decodeReply(m.Data)
		f := []consensus.Field{
			{Name: "client", Value: m.To.String()}, {Name: "number", Value: number(seq)},
			{Name: "status", Value: status.String()},
		}
		if status == consensus.StatusDone {
			return append(f, consensus.Field{Name: "result", Value: string(result)})
		}
		return append(f, consensus.Field{Name: "leader", Value: leader.String()})
	}
	return []consensus.Field{{Name: "data", Value: "not a message of a client"}}
}
