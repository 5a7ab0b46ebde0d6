package view

import (
	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
	"parley/web/texts"
)

// Attempt is what a waiting client does next if no answer comes.
type Attempt struct {
	At   consensus.Time
	Node consensus.NodeID // the node that it asks then; None: it gives up
}

// NextAttempt returns what a client does next if no answer comes. It derives that from the trace: a client asks all
// nodes in turn, and a redirection does not change whose turn it is. last is the event of the client's last request
// or refusal. ok is false if the client is not waiting.
func (s *Run) NextAttempt(at Cursor, client consensus.NodeID) (next Attempt, last int, ok bool) {
	o := s.operationAt(at, client)
	if o == nil {
		return next, 0, false
	}
	last = int(o.invoked)
	nodes := s.NodesAfter(at.Events)
	turn, tries, redirected, pausing := s.firstAsked(last), 1, false, false
	story := s.index.story
	for k := s.storyBefore(last + 1); k < len(story) && int(story[k].event) < at.Events; k++ {
		e := s.Event(int(story[k].event))
		if e.Node != client || e.Kind != trace.Retry && e.Kind != trace.Refuse {
			continue
		}
		if e.Kind == trace.Retry {
			tries++
			before := s.Event(last)
			redirected = before.Kind == trace.Refuse && before.T == e.T && !pausing
			if !redirected {
				turn = e.Peer
			}
			pausing = false
		} else {
			hint := consensus.NodeID(e.A)
			pausing = consensus.Status(e.Sub) != consensus.StatusNotLeader || s.head.Node(hint) == nil || hint == e.Peer || redirected
			if consensus.Status(e.Sub) == consensus.StatusBusy { // the client asks the same node again, so the turn goes back by one
				turn = consensus.NodeID((int(e.Peer)+nodes-2)%nodes + 1)
			}
		}
		last = int(story[k].event)
	}
	wait := consensus.Duration(s.dialAt(last+1, at, scenario.Patience))
	if pausing {
		wait /= scenario.PauseShare
	}
	next.At = s.Event(last).T + wait
	if tries < scenario.AttemptsMax {
		next.Node = consensus.NodeID(int(turn)%nodes + 1)
	}
	return next, last, true
}

// operationAt returns the request for which a client waits at a moment; nil when there is none.
func (s *Run) operationAt(at Cursor, client consensus.NodeID) *op {
	requests := s.index.requestsOf(client)
	for i := len(requests) - 1; i >= 0; i-- {
		if o := &s.index.ops[requests[i]]; int(o.invoked) < at.Events {
			if o.endsBefore(at.Events) {
				return nil
			}
			return o
		}
	}
	return nil
}

// AwaitedCommand returns the command for whose answer a client waits at a moment; "" when it waits for none.
func (s *Run) AwaitedCommand(at Cursor, client consensus.NodeID) string {
	o := s.operationAt(at, client)
	if o == nil {
		return ""
	}
	return s.Text(s.Event(int(o.invoked)).D)
}

// firstAsked returns the node to which a client first sent the request that began at event i.
func (s *Run) firstAsked(i int) consensus.NodeID {
	client := s.Event(i).Node
	for i++; i < s.Len(); i++ {
		if e := s.Event(i); e.Kind == trace.Send && e.Node == client {
			return e.Peer
		}
	}
	return 1
}

// dialAt returns the value of a dial for all links after n events. It computes that state only if the dial was
// changed before the cursor, which is rare.
func (s *Run) dialAt(n int, at Cursor, d scenario.Dial) int64 {
	for _, t := range s.State(at.Events).Dials {
		if t.Which == uint8(d) {
			defer s.State(at.Events) // State reuses its result, and the caller still holds the state at the cursor
			return s.Dial(s.State(n), d, consensus.None, consensus.None)
		}
	}
	return s.Dial(s.State(at.Events), d, consensus.None, consensus.None)
}

// clientWaits is WaitsFor for a client.
func (s *Run) clientWaits(at Cursor, id consensus.NodeID) []string {
	w := waitReasons{s, s.State(at.Events), at.T, nil}
	if c := w.state.Client(id); c != nil && c.Pause.Running() {
		w.add("paused", "client", s.Name(id), "left", formatLeft(c.Pause.Due-at.T))
		return w.sentences
	}
	next, last, ok := s.NextAttempt(at, id)
	if !ok {
		return nil
	}
	w.addClient(id, last)
	left := formatLeft(next.At - at.T)
	if next.Node == consensus.None {
		w.add("gives-up", "client", s.Name(id), "left", left)
	} else {
		w.add("asks", "client", s.Name(id), "node", s.Name(next.Node), "left", left)
	}
	return w.sentences
}

// addClient says why a client has no answer. last is the event of its last request or refusal.
func (w *waitReasons) addClient(id consensus.NodeID, last int) {
	c := w.state.Client(id)
	n := w.state.Node(c.Asked)
	args := []string{"client", w.Name(id), "node", w.Name(c.Asked)}
	if e := w.Event(last); e.Kind == trace.Refuse {
		w.sentences = append(w.sentences, w.Sentence(last))
		return
	}
	for i := range w.state.Messages {
		switch f := &w.state.Messages[i]; {
		case f.From == id && f.To == c.Asked:
			w.add("request-way", args...)
			return
		case f.To == id && f.From == c.Asked:
			w.add("answer-way", args...)
			return
		}
	}
	if n != nil && !n.Up {
		w.add("asked-down", args...)
		return
	}
	for i := range w.state.Lost {
		if f := &w.state.Lost[i]; f.Sent >= w.Event(last).T && (f.From == id || f.To == id) {
			w.sentences = append(w.sentences, texts.Get("event.loss", "message", w.MessageName(f.Kind),
				"from", w.Name(f.From), "to", w.Name(f.To), "cause", w.CauseText(f.Cause, f.To)))
			return
		}
	}
	if n == nil { // it is about to ask
		return
	}
	w.add("answer", args...)
	for i := n.Last(); i > n.Applied && i > n.Base; i-- {
		if e := n.At(i); e.Set && e.Client == id && e.Seq == c.Seq {
			w.addEntry(n, i)
			return
		}
	}
	if w.Role(n.Role).Seeks {
		w.addNode(n)
	}
}
