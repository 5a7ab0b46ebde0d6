package lesson

import (
	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// Request is a request from one node to another that was answered with yes or no. The reader
// answers it in the place of the node, and the run says which answer is right.
type Request struct {
	Node, Peer consensus.NodeID // Peer asks Node
	Message    uint32           // the send number of the request
	Arrives    consensus.Time
	Answered   consensus.Time
	Yes        bool

	reply int // the event that sent the answer
}

// yesOrNo holds the flags of which an answer to a request has one.
const yesOrNo = consensus.FlagYes | consensus.FlagNo

// NextRequest returns the first request that a node receives after the given number of events, and answers
// with yes or no. Routine messages such as heartbeats do not count. ok is false if there is none so far.
func NextRequest(run *view.Run, events int) (r Request, ok bool) {
	for i := events; i < run.Len(); i++ {
		e := run.Event(i)
		if e.Kind != trace.Send || e.Flags&yesOrNo == 0 || !e.Node.IsNode() || !e.Peer.IsNode() || run.IsRoutine(e.ID) {
			continue
		}
		// A node takes one input after the other, so it answers what it received last.
		for k := i - 1; k >= events; k-- {
			delivery := run.Event(k)
			if delivery.Kind != trace.Deliver || delivery.Node != e.Node {
				continue
			}
			if delivery.Peer == e.Peer && delivery.Flags&consensus.FlagReply == 0 {
				yes := e.Flags&consensus.FlagYes != 0
				return Request{Node: e.Node, Peer: e.Peer, Message: delivery.ID, Arrives: delivery.T, Answered: e.T, Yes: yes, reply: i}, true
			}
			break
		}
	}
	return r, false
}

// RequestOf returns the request that was sent as a message, and whether the node has answered it. Answered and Yes
// are set only then.
func RequestOf(run *view.Run, message uint32) (r Request, answered bool) {
	sent, ended := run.Message(message)
	if sent < 0 {
		return r, false
	}
	e := run.Event(sent)
	r = Request{Node: e.Peer, Peer: e.Node, Message: message, Arrives: consensus.Time(trace.Wide(e.A, e.B))}
	if ended < 0 { // the request is still on its way
		return r, false
	}
	for i := ended; i < run.Len(); i++ {
		if reply := run.Event(i); reply.Kind == trace.Send && reply.Node == r.Node && reply.Peer == r.Peer && reply.Flags&yesOrNo != 0 {
			r.Answered, r.Yes, r.reply = reply.T, reply.Flags&consensus.FlagYes != 0, i
			return r, true
		}
	}
	return r, false
}

// Right returns the right answer: "yes" or "no".
func (r *Request) Right() string {
	if r.Yes {
		return "yes"
	}
	return "no"
}

// Before returns the moment at which the request has almost arrived.
func (r *Request) Before() consensus.Time { return max(0, r.Arrives-1) }

// Reasons explains the answer: what the node did, and the last rule that it used.
func (r *Request) Reasons(run *view.Run) string {
	first, end := run.Block(r.reply)
	for i := end - 1; i >= first; i-- {
		if e := run.Event(i); e.Kind == trace.Rule && run.InStory(i) {
			return texts.Join(run.Sentence(i), run.RuleDescription(e.Rule))
		}
	}
	return ""
}
