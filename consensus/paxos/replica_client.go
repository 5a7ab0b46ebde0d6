package paxos

import (
	"slices"

	"parley/consensus"
)

// pendingRequest is a client's request that this node has accepted and not answered yet.
type pendingRequest struct {
	client consensus.NodeID
	seq    uint32
	// slot is where the command was proposed last, or 0 if it has no slot yet.
	slot    consensus.Index
	fixed   bool  // the client asked for this very slot (Synod)
	lost    uint8 // number of slots that other values have won (Synod)
	command []byte
}

// queueExpiries queues a command for each deadline that has passed, like the request of a client.
func (r *replica) queueExpiries(own []consensus.Request) {
	for _, request := range own {
		r.waiting = append(r.waiting, pendingRequest{client: request.Client, seq: request.Seq, command: request.Command})
	}
}

// answerRepeated: if the request was executed before, the node repeats the stored answer.
// If it is waiting already, it is not accepted again. The result reports whether the request is such a repetition.
func (r *replica) answerRepeated(request *consensus.Request, out *consensus.Effects) bool {
	if r.off.Has(ruleOnce) {
		return false
	}
	switch last := r.sessions.Last(request.Client); {
	case request.Seq == last:
		r.fire(out, ruleOnce, onceRemembered, request.Client, request.Seq)
		result, _ := r.sessions.Apply(r.machine, *request)
		r.reply(request.Client, request.Seq, consensus.StatusDone, r.id, result, out)
		return true
	case request.Seq < last:
		r.fire(out, ruleOnce, onceLate, request.Client, request.Seq)
		return true
	}
	for i := range r.waiting {
		if w := &r.waiting[i]; w.client == request.Client && w.seq == request.Seq {
			r.fire(out, ruleOnce, onceWaits, request.Client, request.Seq, uint32(w.slot))
			return true
		}
	}
	return false
}

// answer answers the request whose command was executed, and drops older requests of the
// same client.
func (r *replica) answer(client consensus.NodeID, seq uint32, slot consensus.Index, result []byte, out *consensus.Effects) {
	for i := 0; i < len(r.waiting); {
		w := &r.waiting[i]
		if w.fixed || w.client != client || w.seq > seq || client == consensus.Clock && w.seq != seq {
			i++
			continue
		}
		if w.seq == seq {
			r.fire(out, ruleAnswer, answerExecuted, client, uint32(slot), seq)
			r.reply(client, seq, consensus.StatusDone, r.id, result, out)
		}
		r.dropWaiting(i)
	}
}

func (r *replica) dropWaiting(i int) { r.waiting = slices.Delete(r.waiting, i, i+1) }

func (r *replica) reply(client consensus.NodeID, seq uint32, status consensus.Status, leader consensus.NodeID, result []byte, out *consensus.Effects) {
	out.Answer(consensus.Reply{Client: client, Seq: seq, Status: status, Leader: leader}, result)
}

// refuseBusy refuses a request if too many are waiting, and reports whether it did.
func (r *replica) refuseBusy(request *consensus.Request, pendingMax int, out *consensus.Effects) bool {
	if len(r.waiting) < pendingMax && r.log.last < SlotMax {
		return false
	}
	r.fire(out, ruleBusy, 0, request.Client, request.Seq, uint32(len(r.waiting)))
	r.reply(request.Client, request.Seq, consensus.StatusBusy, r.id, nil, out)
	return true
}

// dropOlderRequests drops older requests of the client. Commands that were proposed may still be
// chosen.
func (r *replica) dropOlderRequests(request *consensus.Request) {
	r.waiting = slices.DeleteFunc(r.waiting, func(w pendingRequest) bool { return w.client == request.Client && w.seq < request.Seq })
}

// CachedBytes implements consensus.Caching.
func (r *replica) CachedBytes() int {
	size := r.sessions.Bytes()
	for i := range r.waiting {
		size += pendingRequestSize + len(r.waiting[i].command)
	}
	return size
}

// pendingRequestSize is the size of a pendingRequest without its command, in bytes.
const pendingRequestSize = 40
