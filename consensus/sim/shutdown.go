package sim

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
)

// shutdown is the state of a node between a Stop or Kill and its halt. It is zero at any other time.
type shutdown struct {
	requested    trace.Exit     // ExitStopped or ExitKilled
	handledKill  bool           // the engine has had its InputKill
	setAt, dueAt consensus.Time // when the time limit of a stop began or resumed, and when it ends
	keySeq       uint32         // identifies the key of that limit; 0: there is none
	restartCause uint32         // the Restart that waits for the halt, or noAction
}

func (n *node) isShuttingDown() bool { return n.shutdown.requested != 0 }

func shuttingDownError(id consensus.NodeID) error {
	return phrase.Errorf("{1} is already shutting down", id.String())
}

// prepareSignal prepares a Stop or Kill of a node that is up. A kill can cut a stop short.
func (w *World) prepareSignal(n *node, kind scenario.ActionKind) (performer, error) {
	switch {
	case kind == scenario.Kill && n.shutdown.requested != trace.ExitKilled:
		return func(cause uint32) { w.killNode(n, cause) }, nil
	case n.isShuttingDown():
		return nil, shuttingDownError(n.id)
	}
	return func(cause uint32) {
		w.signal(n, trace.ExitStopped, cause)
		limit := w.protocol.StopLimitWith(func(i int) int64 { return w.settings.Options[i] })
		w.setStopLimit(n, w.now+limit)
		n.inbox = append(n.inbox, inboxItem{itemStop, cause})
		w.makeReady(n)
	}, nil
}

func (w *World) signal(n *node, exit trace.Exit, cause uint32) {
	n.shutdown.requested = exit
	w.emit(trace.Event{Kind: trace.Signal, Node: n.id, ID: cause, A: uint32(exit)})
}

func (w *World) setStopLimit(n *node, at consensus.Time) {
	n.shutdown.setAt, n.shutdown.dueAt = w.now, at
	n.shutdown.keySeq = w.queue.push(at, refStopLimit|uint32(n.id))
}

// killNode makes InputKill the node's next input, even if it is paused. A step that waits for the disk is completed first,
// because the operating system already has its write.
func (w *World) killNode(n *node, cause uint32) {
	w.signal(n, trace.ExitKilled, cause)
	n.shutdown.keySeq, n.wakeKeySeq = 0, 0
	n.inbox = slices.Insert(n.inbox, 0, inboxItem{itemKill, cause})
	w.unblockNode(n)
}

// haltNode takes a node down after its last step, and starts it again if a Restart is waiting.
func (w *World) haltNode(n *node) {
	exit, restartCause := trace.ExitStopped, n.shutdown.restartCause
	if n.shutdown.handledKill {
		exit = trace.ExitKilled
	}
	w.takeDown(n, trace.Event{Kind: trace.Crash, Node: n.id, A: uint32(exit)})
	if restartCause != noAction {
		w.startNode(n, restartCause)
	}
}
