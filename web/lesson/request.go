package lesson

import (
	"cmp"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
)

// Request is a request from one node to another that was answered with yes or no. The reader
// answers it in the place of the node, and the run shows which answer is right.
type Request struct {
	Node, Peer consensus.NodeID // Peer asks Node
	MessageID  uint32           // the send number of the request
	ArrivesAt  consensus.Time
	AnsweredAt consensus.Time
	Accepted   bool

	replyEvent int // the event that sent the answer
}

// sendsYesOrNo reports whether an event sends the answer to a request.
func sendsYesOrNo(e *trace.Event) bool {
	return e.Kind == trace.Send && e.Flags&(consensus.FlagYes|consensus.FlagNo) != 0
}

// NextRequest returns the first request that a node receives at firstEvent or later, and answers
// with yes or no. Routine messages such as heartbeats do not count. ok is false if there is none so far.
func NextRequest(run *view.Run, firstEvent int) (r Request, ok bool) {
	for i := firstEvent; i < run.Len(); i++ {
		e := run.Event(i)
		isBetweenNodes := e.Node.IsNode() && e.Peer.IsNode()
		if !sendsYesOrNo(e) || !isBetweenNodes || run.IsRoutine(e.ID) {
			continue
		}
		// A node takes one input after the other, so it answers what it received last.
		delivery := lastDeliveryTo(run, e.Node, firstEvent, i)
		if delivery != nil && delivery.Peer == e.Peer && delivery.Flags&consensus.FlagReply == 0 {
			return Request{
				Node: e.Node, Peer: e.Peer, MessageID: delivery.ID, ArrivesAt: delivery.T,
				AnsweredAt: e.T, Accepted: e.Flags&consensus.FlagYes != 0, replyEvent: i,
			}, true
		}
	}
	return r, false
}

// lastDeliveryTo returns the last delivery to a node in the events from first to just before end, or nil.
func lastDeliveryTo(run *view.Run, node consensus.NodeID, first, end int) *trace.Event {
	for i := end - 1; i >= first; i-- {
		if e := run.Event(i); e.Kind == trace.Deliver && e.Node == node {
			return e
		}
	}
	return nil
}

// RequestOf returns the request with a message ID, and whether the node has answered it. AnsweredAt and Accepted are
// set only if it has.
func RequestOf(run *view.Run, messageID uint32) (r Request, answered bool) {
	sendIndex, endIndex := run.MessageEvents(messageID)
	if sendIndex < 0 {
		return r, false
	}
	e := run.Event(sendIndex)
	r = Request{Node: e.Peer, Peer: e.Node, MessageID: messageID, ArrivesAt: e.Arrival()}
	if endIndex < 0 || run.Event(endIndex).Kind != trace.Deliver { // the request is still on its way, or lost
		return r, false
	}
	for i := endIndex; i < run.Len(); i++ {
		reply := run.Event(i)
		if sendsYesOrNo(reply) && reply.Node == r.Node && reply.Peer == r.Peer {
			r.AnsweredAt = reply.T
			r.Accepted = reply.Flags&consensus.FlagYes != 0
			r.replyEvent = i
			return r, true
		}
	}
	return r, false
}

// RightKey returns the key of the right answer: "yes" or "no".
func (r *Request) RightKey() string {
	if r.Accepted {
		return "yes"
	}
	return "no"
}

// JustBeforeArrival returns the last moment at which the request is still on its way.
func (r *Request) JustBeforeArrival() consensus.Time { return max(0, r.ArrivesAt-1) }

// Explanation returns the reasons for the answer: what the node did, and the rule that decided it.
func (r *Request) Explanation(run *view.Run) string {
	i, ok := r.decidingRuleEvent(run)
	if !ok {
		return ""
	}
	return run.Lang.Join(narrate.Sentence(run, i), wording.RuleDescription(run, run.Event(i).RuleNumber()))
}

// decidingRuleEvent finds the rule that sent the answer. The step may go on with others, such as backing off or applying
// entries. If the protocol names no such rule, it takes the last notable one, preferably about the node that asked.
func (r *Request) decidingRuleEvent(run *view.Run) (event int, ok bool) {
	reply := run.MessageInfo(run.Event(r.replyEvent).MessageKind())
	var sending, aboutPeer, notable int
	for i, end := run.StepEvents(r.replyEvent); i < end; i++ {
		switch e := run.Event(i); {
		case run.IsSendingRule(e, reply):
			sending = i
		case e.Kind != trace.Rule || !run.InSynopsis(i):
		case e.Peer == r.Peer:
			aboutPeer = i
		default:
			notable = i
		}
	}
	event = cmp.Or(sending, aboutPeer, notable)
	return event, event > 0
}
