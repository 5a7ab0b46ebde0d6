package scenario

import (
	"parley/consensus"
	"parley/consensus/spec"
)

const (
	// AttemptsMax is how often a client sends one command before it gives up.
	AttemptsMax = 20
	// backoffDivisor sets how long a client waits after a refusal: the parameter Patience divided by this number.
	backoffDivisor = 5
)

// Retries holds the rules by which a client repeats one command. The World follows them, and the page uses them to
// predict the next attempt. The zero value is a command that has not been sent yet.
//
// A client follows a refusal that names another leader, but not twice in a row. Otherwise it asks the nodes in round
// robin. It cannot rely on refusals alone, because the nodes of a minority would send it to their old leader for ever.
type Retries struct {
	Attempts uint32           // how often the client has sent the command
	Target   consensus.NodeID // the receiver of the last attempt
	BacksOff bool             // the last attempt was refused, and the client waits a little
	Once     bool             // the client may repeat the command only after a refusal; see spec.Protocol.SendsOnce

	namedLeader    consensus.NodeID // the last attempt was refused, and the client asks this node at once; None if not
	wasRedirected  bool             // the last attempt went to the leader that a refusal named
	roundRobinNode consensus.NodeID // the round robin continues after this node
}

// RecordAttempt records that the client sends the command to a target.
func (r *Retries) RecordAttempt(target consensus.NodeID) {
	r.Attempts++
	r.Target, r.BacksOff = target, false
	r.wasRedirected = r.IsRedirected()
	r.namedLeader = consensus.None
	if !r.wasRedirected {
		r.roundRobinNode = target
	}
}

// RecordRefusal records that the target has refused the last attempt. leader is the node that the refusal names.
func (r *Retries) RecordRefusal(status consensus.Status, leader consensus.NodeID, nodeCount int) {
	namesOtherNode := leader != r.Target && leader.IsNode() && int(leader) <= nodeCount
	if status == consensus.StatusNotLeader && namesOtherNode && !r.wasRedirected {
		r.namedLeader = leader
		return
	}
	r.BacksOff = true // No leader is known, or two nodes name one another.
	if status == consensus.StatusBusy || status == consensus.StatusTooFewReplicas {
		// Go back to the node before the busy one, so that the client asks the busy node again.
		r.roundRobinNode = consensus.NodeID((int(r.Target)+nodeCount-2)%nodeCount + 1)
	}
}

// IsRedirected reports whether the client asks the leader that the last refusal has named, without a wait.
func (r *Retries) IsRedirected() bool { return r.namedLeader != consensus.None }

// Wait returns the time from the last attempt or refusal to the next attempt. patience is the value of the parameter
// Patience.
func (r *Retries) Wait(patience consensus.Duration) consensus.Duration {
	switch {
	case r.IsRedirected():
		return 0
	case r.BacksOff:
		return patience / backoffDivisor
	}
	return patience
}

// NextTarget returns the receiver of the next attempt, or None if the client gives up. The round robin skips the nodes
// that were removed or lack the ContactDuty. A write to the service stays with the service.
func (r *Retries) NextTarget(p *spec.Protocol, nodeCount int, removed consensus.NodeSet) consensus.NodeID {
	switch {
	case r.Attempts >= AttemptsMax || r.Once && !r.BacksOff && !r.IsRedirected():
		return consensus.None
	case r.IsRedirected():
		return r.namedLeader
	case r.Target == consensus.Service:
		return consensus.Service
	}
	id := r.roundRobinNode
	for range nodeCount {
		if id = consensus.NodeID(int(id)%nodeCount + 1); !removed.Has(id) && p.HasDuty(id, p.ContactDuty()) {
			break
		}
	}
	return id
}
