package sim

import (
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
)

// prepareNodePause prepares to pause a node's process or to wake it up.
func (w *World) prepareNodePause(a *scenario.Action) (performer, error) {
	n := w.node(a.Node)
	if !n.up {
		return nil, phrase.Errorf("{1} is down", n.id.String())
	}
	if n.shutdown.requested == trace.ExitKilled {
		return nil, shuttingDownError(n.id)
	}
	if err := checkPause(a, n.isPaused()); err != nil {
		return nil, err
	}
	if a.Kind == scenario.Wake {
		return func(cause uint32) { w.resumeNode(n, cause) }, nil
	}
	return func(cause uint32) {
		pauseEnd := w.beginPause(a, cause)
		n.wakeKeySeq = w.queue.push(pauseEnd, refWake|uint32(n.id))
	}, nil
}

// resumeNode ends the pause of a node. The node then handles, in order, the messages that have arrived and the timers
// that have expired.
func (w *World) resumeNode(n *node, cause uint32) {
	w.emit(trace.Event{Kind: trace.Wake, Node: n.id, ID: cause})
	n.wakeKeySeq = 0
	for id := range n.timers { // Now the node itself is late.
		n.timers[id].wasSuspended = false
	}
	w.unblockNode(n)
}

// diskWatcher is a watcher that needs to know, before a node's Crash event, that its disk is lost too.
type diskWatcher interface{ ObserveDiskLoss(id consensus.NodeID) }

// prepareWipeOrRemove prepares to wipe a node's disk or to remove the node.
func (w *World) prepareWipeOrRemove(a *scenario.Action) (performer, error) {
	n := w.node(a.Node)
	if w.removedNodes.Has(n.id) {
		return nil, removedError(n.id)
	}
	return func(cause uint32) {
		// A killed process is up until the operating system has its last write, and nobody expects it back.
		restarts := n.up && (n.shutdown.requested != trace.ExitKilled || n.shutdown.restartCause != noAction)
		if n.up {
			if watcher, ok := w.watcher.(diskWatcher); ok {
				watcher.ObserveDiskLoss(n.id)
			}
			w.crashNode(n, cause)
		}
		if a.Kind == scenario.Remove {
			w.removedNodes.Add(n.id)
			w.emit(trace.Event{Kind: trace.Removed, Node: n.id, ID: cause})
			return
		}
		w.heldBytes -= diskFactor * n.disk.size
		n.disk, n.wiped = storage{}, true
		w.emit(trace.Event{Kind: trace.Wipe, Node: n.id, ID: cause})
		if restarts {
			w.startNode(n, cause)
		}
	}, nil
}

func removedError(id consensus.NodeID) error {
	return phrase.Errorf("{1} is permanently gone", id.String())
}

// addNode starts a new node with an empty disk. During a partition, it can reach only the nodes that are in no
// group.
func (w *World) addNode(cause uint32) {
	id := consensus.NodeID(len(w.nodes) + 1)
	w.nodes = append(w.nodes, newNode(id, nil))
	w.partitionGroups = append(w.partitionGroups, 0)
	w.heldBytes += nodeSize
	w.insertEndpoint(w.endpointIndex(id))
	w.emit(trace.Event{Kind: trace.Added, Node: id, ID: cause})
	w.startNode(w.node(id), cause)
}

// insertEndpoint adds the links of the new node with that index. The other links keep their state.
func (w *World) insertEndpoint(nodeIndex int) {
	oldLinks, oldEndpoints := w.links, w.endpointCount
	w.endpointCount++
	w.links = w.newLinks()
	newIndex := func(endpoint int) int { // The clients come after the nodes, so they move up by one.
		if endpoint >= nodeIndex {
			return endpoint + 1
		}
		return endpoint
	}
	for i, l := range oldLinks {
		w.links[newIndex(i/oldEndpoints)*w.endpointCount+newIndex(i%oldEndpoints)] = l
	}
	w.heldBytes += linkSize * (len(w.links) - len(oldLinks))
}

// prepareOperations prepares to give an operator's request to a node. The request does not travel over the
// network, so a refusal of the node is returned as an error.
func (w *World) prepareOperations(a *scenario.Action) (performer, error) {
	operations, _ := a.Operations(w.protocol) // prepareAction has checked them
	namesUnknownNode := func(o consensus.Operation) bool { return o.Node != consensus.None && !w.isNode(o.Node) }
	if slices.ContainsFunc(operations, namesUnknownNode) {
		return nil, errors.New("there is no such node; add it first")
	}
	to, err := w.operationTarget(operations[0], a.Peer)
	if err != nil {
		return nil, err
	}
	engine, ok := w.host.Engine(to).(consensus.Operable)
	if !ok {
		return nil, phrase.Errorf("{1} is down", to.String())
	}
	if err := engine.CheckOperations(operations); err != nil {
		return nil, err
	}
	return func(cause uint32) {
		w.emit(trace.Event{Kind: trace.Operate, Node: to, ID: cause, Sub: operations[0].Kind, D: w.addText([]byte(a.Text))})
		n := w.node(to)
		n.inbox = append(n.inbox, inboxItem{itemOperate, cause})
		w.makeReady(n)
	}, nil
}

// operationTarget returns the node that gets an operator's request. via is the node that the action names, or None.
func (w *World) operationTarget(first consensus.Operation, via consensus.NodeID) (consensus.NodeID, error) {
	switch {
	case w.protocol.Operations[first.Kind].RunsOnNode:
		return first.Node, nil
	case via != consensus.None:
		return via, nil
	}
	leader := w.newestLeader()
	if leader == consensus.None {
		return consensus.None, errors.New("only a leader can do this, and there is none right now")
	}
	return leader, nil
}

// newestLeader returns the node that leads the highest term, or None.
func (w *World) newestLeader() (leader consensus.NodeID) {
	highest := consensus.Term(0)
	for i := range w.nodes {
		if e, ok := w.host.Engine(w.nodes[i].id).(consensus.Operable); ok && e.LeaderTerm() > highest {
			leader, highest = w.nodes[i].id, e.LeaderTerm()
		}
	}
	return leader
}

// operationsOf returns the operations of the action with that number, which has happened.
func (w *World) operationsOf(action uint32) []consensus.Operation {
	operations, _ := w.actions[action-1].Operations(w.protocol)
	return operations
}
