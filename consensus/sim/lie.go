package sim

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// A Byzantine node runs its engine like any other node, and the World changes its messages. A changed message still has
// the Byzantine node as its sender.

// prepareByzantineNode prepares to change how a node lies.
func (w *World) prepareByzantineNode(a *scenario.Action) (performer, error) {
	n, lie := w.node(a.Node), spec.Lie(a.Value)
	if lie != spec.Honest && w.protocol.LieInfo(lie) == nil {
		return nil, phrase.Errorf("the lie {1} does not apply to {2}", lie.String(), w.protocol.Title)
	}
	var audience consensus.NodeSet
	if len(a.Groups) > 0 {
		audience = a.Groups[0]
	} else if lie == spec.TwoFaced {
		audience = w.honestHalf(n.id)
	}
	return func(cause uint32) {
		n.lies = n.lies.With(lie, audience)
		e := trace.Event{Kind: trace.Byzantine, Node: n.id, ID: cause, Sub: uint8(lie)}
		e.SetNodeSet(audience)
		w.emit(e)
	}, nil
}

// honestHalf returns the higher-numbered half of the honest nodes, without the new Byzantine node. The result is empty
// only if there is no honest node.
func (w *World) honestHalf(byzantineNode consensus.NodeID) consensus.NodeSet {
	var honest []consensus.NodeID
	for i := range w.nodes {
		if n := &w.nodes[i]; n.lies == nil && n.id != byzantineNode {
			honest = append(honest, n.id)
		}
	}
	if len(honest) > 1 {
		honest = honest[(len(honest)+1)/2:]
	}
	return consensus.SetOf(honest...)
}

// sendLie sends the messages with which a Byzantine node replaces a true message. It returns false if there are none.
// Then the caller sends the true message.
func (w *World) sendLie(n *node, truth consensus.Message) bool {
	lie := n.lies.To(truth.To)
	if lie == spec.Honest || lie == spec.Silent || !w.isNode(truth.To) {
		return false
	}
	truth.From = n.id
	replacements := w.config.Algorithm.ApplyLie(lie, truth)
	for _, m := range replacements {
		slot := w.newFlight(n.id, truth.To, m.Kind, m.Flags, m.Term)
		f := &w.flights[slot]
		f.setData(m.Data)
		sameHeader := m.Kind == truth.Kind && m.Flags == truth.Flags && m.Term == truth.Term
		if !sameHeader || !slices.Equal(m.Data, truth.Data) {
			f.lie = lie
		}
		w.sendFlight(slot, uint32(consensus.Hash(m.Data)))
	}
	return len(replacements) > 0
}

// receivedResponse is a response that a client has got to its current command.
type receivedResponse struct {
	from       consensus.NodeID
	resultHash uint64
}

// countResponse records a response, and reports whether the client accepts it. If the algorithm tolerates f Byzantine
// nodes, more than f nodes must have given this response.
func (w *World) countResponse(c *client, from consensus.NodeID, result []byte) bool {
	if !w.protocol.IsByzantine() || from == consensus.Service {
		return true
	}
	response := receivedResponse{from, consensus.Hash(result)}
	if !slices.Contains(c.responses, response) {
		c.responses = append(slices.Clip(c.responses), response) // clones share the list
	}
	equalResponses := 0
	for _, other := range c.responses {
		if other.resultHash == response.resultHash {
			equalResponses++
		}
	}
	return equalResponses > spec.ByzantineMax(len(w.nodes))
}

// prepareInvertedReply prepares to turn the yes or no of a reply in flight into its opposite. The sender does not notice.
func (w *World) prepareInvertedReply(f *flight) (performer, error) {
	m, ok := consensus.Message{}, false
	if invert := w.config.Algorithm.InvertReply; invert != nil && f.from.IsNode() && f.to.IsNode() {
		m, ok = invert(f.message())
	}
	if !ok {
		return nil, phrase.Errorf("message {1} does not say yes or no", strconv.FormatUint(uint64(f.id), 10))
	}

	return func(uint32) {
		f.kind, f.flags, f.term = m.Kind, m.Flags, m.Term
		w.heldBytes += len(m.Data) - len(f.data)
		f.data = slices.Clone(m.Data)

		e := w.events.add(w.now, trace.Lie)
		e.Node, e.Peer = f.from, f.to
		e.D = uint32(consensus.Hash(f.data))
		w.observeMessage(f, e)
	}, nil
}
