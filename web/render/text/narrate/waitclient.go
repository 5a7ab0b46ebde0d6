package narrate

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// Attempt is what a waiting client does next if no response comes.
type Attempt struct {
	At   consensus.Time
	Node consensus.NodeID // the node that the client asks next; None: the client gives up
}

// NextAttempt returns what a client does next if no response comes. lastEvent is the client's last request or refusal.
// ok is false if the client is not waiting for the cluster.
func NextAttempt(run *view.Run, at view.Cursor, client consensus.NodeID) (next Attempt, lastEvent int, ok bool) {
	request := pendingRequest(run, at, client)
	if request == nil {
		return next, 0, false
	}
	retries, lastEvent := replayRetries(run, request, at)
	patience := consensus.Duration(parameterValueAfter(run, lastEvent+1, at, scenario.Patience))
	next.At = run.Event(lastEvent).T + retries.Wait(patience) + run.ManualTime(run.Event(lastEvent).T, at)
	next.Node = retries.NextTarget(run.Protocol, run.NodesAfter(at.Events), run.State(at.Events).Removed)
	return next, lastEvent, true
}

// replayRetries returns the attempts of a pending request up to the cursor, and its last Invoke, Retry or Refuse event.
func replayRetries(run *view.Run, request *view.RequestRecord, at view.Cursor) (retries scenario.Retries, lastEvent int) {
	lastEvent = int(request.InvokeEvent)
	retries.Once = run.Protocol.SendsOnce(run.Machine, run.Command(request.Client, request.Seq))
	retries.RecordAttempt(firstAskedNode(run, lastEvent))
	events := run.Index.AttemptEvents
	for _, i := range events[view.CountBefore(events, lastEvent):view.CountBefore(events, at.Events)] {
		e := run.Event(int(i))
		if e.Node != request.Client {
			continue
		}
		lastEvent = int(i)
		if e.Kind == trace.Retry {
			retries.RecordAttempt(e.Peer)
		} else {
			retries.RecordRefusal(e.Status(), e.LeaderHint(), run.NodesAfter(lastEvent))
		}
	}
	return retries, lastEvent
}

// pendingRequest returns the request for which a client waits at a moment; nil when there is none.
func pendingRequest(run *view.Run, at view.Cursor, client consensus.NodeID) *view.RequestRecord {
	requests := run.Index.RequestsOf(client)
	for i := len(requests) - 1; i >= 0; i-- {
		if o := &run.Index.Requests[requests[i]]; int(o.InvokeEvent) < at.Events {
			if o.EndsBefore(at.Events) {
				return nil
			}
			return o
		}
	}
	return nil
}

// AwaitedCommand returns the command for whose response a client waits at a moment; "" when it waits for none.
func AwaitedCommand(run *view.Run, at view.Cursor, client consensus.NodeID) string {
	o := pendingRequest(run, at, client)
	if o == nil {
		return ""
	}
	return run.Text(run.Event(int(o.InvokeEvent)).TextID())
}

// firstAskedNode returns the node to which a client first sent the request that began at event i.
func firstAskedNode(run *view.Run, i int) consensus.NodeID {
	client := run.Event(i).Node
	for i++; i < run.Len(); i++ {
		if e := run.Event(i); e.Kind == trace.Send && e.Node == client {
			return e.Peer
		}
	}
	return 1 // the request is not sent yet; assume the first node
}

// parameterValueAfter returns the value of a parameter for all links after eventCount events. It computes that state
// only if the parameter was changed before the cursor, which is rare.
func parameterValueAfter(run *view.Run, eventCount int, at view.Cursor, parameter scenario.Parameter) int64 {
	for _, change := range run.State(at.Events).Parameters {
		if change.Setting == uint8(parameter) {
			defer run.State(at.Events) // State reuses its result, and the caller still holds the state at the cursor
			return run.Parameter(run.State(eventCount), parameter, consensus.None, consensus.None)
		}
	}
	return run.Parameter(run.State(at.Events), parameter, consensus.None, consensus.None)
}

// StrandedClientOr names a client that waits for a node that cannot respond, or else returns the remark. One such client
// is no trouble as long as another waits for a node that can.
func StrandedClientOr(run *view.Run, st *trace.State, remark string) Status {
	stranded, areAllStranded := "", true
	for i, c := range st.Clients {
		id, n := consensus.Client(i+1), st.Node(c.AskedNode)
		if !c.HasRequest || c.Pause.IsSet() || n == nil {
			continue
		}
		key := ""
		switch {
		case !n.Up:
			key = "status.asked-down"
		case n.Pause.IsSet():
			key = "status.asked-paused"
		case !run.Cluster().CanDecide(st, n) && run.Cluster().Reachable(st, n.ID).Intersect(run.Cluster().Electable(st)).Len() == 0:
			key = "status.asked-cut-off"
		}
		isAnswered := false
		for k := range st.Messages {
			isAnswered = isAnswered || st.Messages[k].To == id
		}
		if key == "" || isAnswered {
			areAllStranded = false
		} else if stranded == "" {
			stranded = run.Lang.Get(key, "client", run.Name(id), "node", run.Name(n.ID))
		}
	}

	if stranded == "" {
		return Remark(remark)
	}
	return Status{Text: stranded, IsTrouble: areAllStranded}
}

// clientWaits is WaitsFor for a client.
func clientWaits(run *view.Run, at view.Cursor, id consensus.NodeID) []string {
	w := waitReasons{run, run.State(at.Events), at, nil}
	if c := w.state.Client(id); c != nil && c.Pause.IsSet() {
		w.add("paused", "client", run.Name(id), "left", formatTimeLeft(c.Pause.Due-at.T))
		return w.sentences
	}
	next, lastEvent, ok := NextAttempt(run, at, id)
	if !ok {
		return nil
	}
	w.addClient(id, lastEvent)
	if w.state.Manual {
		return w.sentences
	}
	timeLeft := formatTimeLeft(next.At - at.T)
	if next.Node == consensus.None {
		w.add("gives-up", "client", run.Name(id), "left", timeLeft)
	} else {
		w.add("asks", "client", run.Name(id), "node", run.Name(next.Node), "left", timeLeft)
	}
	return w.sentences
}

// addClient adds why a client has no response. lastEvent is its last request or refusal.
func (w *waitReasons) addClient(id consensus.NodeID, lastEvent int) {
	client := w.state.Client(id)
	askedNode := w.state.Node(client.AskedNode)
	args := []string{"client", w.Name(id), "node", w.Name(client.AskedNode)}
	if e := w.Event(lastEvent); e.Kind == trace.Refuse {
		w.sentences = append(w.sentences, Sentence(w.Run, lastEvent))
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
	if loss := w.describeLossSince(id, w.Event(lastEvent).T); loss != "" {
		w.sentences = append(w.sentences, loss)
		return
	}
	if askedNode == nil { // the client has not sent its request yet
		return
	}

	w.add("answer", args...)
	for i := askedNode.LastIndex(); i > askedNode.Applied && i > askedNode.SnapshotIndex; i-- {
		if e := askedNode.At(i); e.HasEntry && e.Client == id && e.Seq == client.Seq {
			w.addEntryWaits(askedNode, i)
			return
		}
	}
	if w.Role(askedNode.Role).CollectsVotes {
		w.addNodeWaits(askedNode)
	}
}

// describeLossSince describes the first lost message from or to a client that was sent at time t or later. It returns ""
// if there is none.
func (w *waitReasons) describeLossSince(client consensus.NodeID, t consensus.Time) string {
	for i := range w.state.LostMessages {
		message := &w.state.LostMessages[i]
		if message.SentAt >= t && (message.From == client || message.To == client) {
			return w.Lang.Get("event.loss", "message", wording.MessageName(w.Run, message.Kind),
				"from", w.Name(message.From), "to", w.Name(message.To), "cause", wording.CauseText(w.Run, message.Cause, message.To))
		}
	}
	return ""
}
