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
	Node consensus.NodeID // the node that the client asks next; None: the client gives up
}

// NextAttempt returns what a client does next if no answer comes. It derives that from the trace: a client asks all
// nodes round-robin, and a redirection does not advance that order. lastEvent is the client's last request or refusal.
// ok is false if the client is not waiting.
func (s *Run) NextAttempt(at Cursor, client consensus.NodeID) (next Attempt, lastEvent int, ok bool) {
	request := s.pendingRequest(at, client)
	if request == nil {
		return next, 0, false
	}
	lastEvent = int(request.invokeEvent)
	nodeCount := s.NodesAfter(at.Events)
	roundRobinNode, attempts := s.firstAskedNode(lastEvent), 1
	var redirected, backsOff bool
	story := s.index.story
	for k := s.storyCountBefore(lastEvent + 1); k < len(story) && int(story[k].event) < at.Events; k++ {
		e := s.Event(int(story[k].event))
		if e.Node != client || e.Kind != trace.Retry && e.Kind != trace.Refuse {
			continue
		}
		if e.Kind == trace.Retry {
			attempts++
			previous := s.Event(lastEvent)
			redirected = previous.Kind == trace.Refuse && previous.T == e.T && !backsOff
			if !redirected {
				roundRobinNode = e.Peer
			}
			backsOff = false
		} else {
			status, leaderHint := consensus.Status(e.Sub), consensus.NodeID(e.A)
			namesOtherLeader := status == consensus.StatusNotLeader && s.head.Node(leaderHint) != nil && leaderHint != e.Peer
			backsOff = !namesOtherLeader || redirected
			if status == consensus.StatusBusy { // the client asks the same node again, so go back to the node before it
				roundRobinNode = consensus.NodeID((int(e.Peer)+nodeCount-2)%nodeCount + 1)
			}
		}
		lastEvent = int(story[k].event)
	}
	wait := consensus.Duration(s.dialValueAfter(lastEvent+1, at, scenario.Patience))
	if backsOff {
		wait /= scenario.BackoffDivisor
	}
	next.At = s.Event(lastEvent).T + wait
	if attempts < scenario.AttemptsMax {
		next.Node = consensus.NodeID(int(roundRobinNode)%nodeCount + 1)
	}
	return next, lastEvent, true
}

// pendingRequest returns the request for which a client waits at a moment; nil when there is none.
func (s *Run) pendingRequest(at Cursor, client consensus.NodeID) *requestRecord {
	requests := s.index.requestsOf(client)
	for i := len(requests) - 1; i >= 0; i-- {
		if o := &s.index.requests[requests[i]]; int(o.invokeEvent) < at.Events {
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
	o := s.pendingRequest(at, client)
	if o == nil {
		return ""
	}
	return s.Text(s.Event(int(o.invokeEvent)).D)
}

// firstAskedNode returns the node to which a client first sent the request that began at event i.
func (s *Run) firstAskedNode(i int) consensus.NodeID {
	client := s.Event(i).Node
	for i++; i < s.Len(); i++ {
		if e := s.Event(i); e.Kind == trace.Send && e.Node == client {
			return e.Peer
		}
	}
	return 1 // the request is not sent yet; assume the first node
}

// dialValueAfter returns the value of a dial for all links after eventCount events. It computes that state only if the
// dial was changed before the cursor, which is rare.
func (s *Run) dialValueAfter(eventCount int, at Cursor, dial scenario.Dial) int64 {
	for _, change := range s.State(at.Events).Dials {
		if change.Setting == uint8(dial) {
			defer s.State(at.Events) // State reuses its result, and the caller still holds the state at the cursor
			return s.Dial(s.State(eventCount), dial, consensus.None, consensus.None)
		}
	}
	return s.Dial(s.State(at.Events), dial, consensus.None, consensus.None)
}

// clientWaits is WaitsFor for a client.
func (s *Run) clientWaits(at Cursor, id consensus.NodeID) []string {
	w := waitReasons{s, s.State(at.Events), at.T, nil}
	if c := w.state.Client(id); c != nil && c.Pause.Running() {
		w.add("paused", "client", s.Name(id), "left", formatTimeLeft(c.Pause.Due-at.T))
		return w.sentences
	}
	next, lastEvent, ok := s.NextAttempt(at, id)
	if !ok {
		return nil
	}
	w.addClient(id, lastEvent)
	timeLeft := formatTimeLeft(next.At - at.T)
	if next.Node == consensus.None {
		w.add("gives-up", "client", s.Name(id), "left", timeLeft)
	} else {
		w.add("asks", "client", s.Name(id), "node", s.Name(next.Node), "left", timeLeft)
	}
	return w.sentences
}

// addClient adds why a client has no answer. lastEvent is its last request or refusal.
func (w *waitReasons) addClient(id consensus.NodeID, lastEvent int) {
	client := w.state.Client(id)
	askedNode := w.state.Node(client.AskedNode)
	args := []string{"client", w.Name(id), "node", w.Name(client.AskedNode)}
	if e := w.Event(lastEvent); e.Kind == trace.Refuse {
		w.sentences = append(w.sentences, w.Sentence(lastEvent))
		return
	}
	for i := range w.state.Messages {
		switch message := &w.state.Messages[i]; {
		case message.From == id && message.To == client.AskedNode:
			w.add("request-way", args...)
			return
		case message.To == id && message.From == client.AskedNode:
			w.add("answer-way", args...)
			return
		}
	}
	if askedNode != nil && !askedNode.Up {
		w.add("asked-down", args...)
		return
	}
	for i := range w.state.LostMessages {
		if message := &w.state.LostMessages[i]; message.SentAt >= w.Event(lastEvent).T && (message.From == id || message.To == id) {
			w.sentences = append(w.sentences, texts.Get("event.loss", "message", w.MessageName(message.Kind),
				"from", w.Name(message.From), "to", w.Name(message.To), "cause", w.CauseText(message.Cause, message.To)))
			return
		}
	}
	if askedNode == nil { // the client has not sent its request yet
		return
	}
	w.add("answer", args...)
	for i := askedNode.LastIndex(); i > askedNode.Applied && i > askedNode.SnapshotIndex; i-- {
		if e := askedNode.At(i); e.HasEntry && e.Client == id && e.Seq == client.Seq {
			w.addEntry(askedNode, i)
			return
		}
	}
	if w.Role(askedNode.Role).CollectsVotes {
		w.addNode(askedNode)
	}
}
