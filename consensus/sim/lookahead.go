package sim

import (
	"slices"

	"parley/consensus"
	"parley/consensus/scenario"
)

// Lookahead appends to list the work that Next will return later, up to time until. That is the next input of each idle
// node, if the input is certain. So a node in a distant tab can begin early. Next will return the same Node, At, Input
// and Config. The caller must not change the work, and its slices are valid until the World changes.
//
// The next input of a node is certain if all of this is true:
//
//   - The node is up, is not paused, and does not wait for its disk.
//   - The input is the first one for the node in the queue, and no write is confirmed before it.
//   - No recorded action comes before it.
//   - No new message can arrive before it: the next step of any node happens too late for that.
//
// Before you call Act, take all work that Lookahead returned with Next. If the run becomes full,
// the rest of that work does not come.
func (w *World) Lookahead(list []Work, until consensus.Time) []Work {
	if w.Full() {
		return list
	}
	from, more := w.Upcoming()
	if !more {
		return list
	}
	until = min(until, scenario.RunMax-1)
	if w.actionsDone < len(w.plan) {
		until = min(until, w.plan[w.actionsDone].At)
	}
	for _, id := range w.ready { // these nodes come first
		if n := w.node(id); from <= until && w.isIdle(n) && len(n.inbox) > 0 {
			list = w.lookaheadItem(list, n)
		}
	}
	var next [consensus.NodesMax]nextInput
	w.findFirstInputs(next[:len(w.nodes)])
	for i := range w.nodes {
		n, f := &w.nodes[i], &next[i]
		if !w.isIdle(n) || len(n.inbox) > 0 || !f.found || f.tie || f.at > until {
			continue
		}
		if slices.ContainsFunc(n.writes, func(x write) bool { return x.confirm && x.at <= f.at }) {
			continue
		}
		// Of two events at the same time, the one that is already in the queue comes first.
		if newArrival := from + w.shortestLatency(i); f.at < newArrival || f.at == newArrival && !f.postponed {
			list = w.lookaheadKey(list, n, f)
		}
	}
	return list
}

// lookaheadItem adds the first input in the inbox of a node.
func (w *World) lookaheadItem(list []Work, n *node) []Work {
	work := Work{Node: n.id, At: w.now}
	work.Input.Now = n.clock.read(w.now)
	place := n.inbox[0].index()
	switch n.inbox[0].kind() {
	case itemStart:
		work.Config = w.configOf(n, n.boots+1)
		work.Input.Kind, work.Input.Disk = consensus.InputStart, n.disk.bytes()
	case itemMessage:
		w.flights[place].input(&work.Input)
	case itemTimer:
		if !n.timers[place].pending {
			return list
		}
		work.Input.Kind, work.Input.Timer = consensus.InputTimer, consensus.TimerID(place)
	case itemConfigure:
		work.Input.Kind, work.Input.Settings = consensus.InputConfigure, w.settings
	case itemDurable:
		work.Input.Kind = consensus.InputDurable
	case itemOperate:
		work.Input.Kind, work.Input.Operations = consensus.InputOperations, w.operationsOf(n.inbox[0].cause)
	}
	return append(list, work)
}

// lookaheadKey adds the input that a key of the queue stands for.
func (w *World) lookaheadKey(list []Work, n *node, f *nextInput) []Work {
	work := Work{Node: n.id, At: f.at}
	work.Input.Now = n.clock.read(f.at)
	if f.kind() == refMessage {
		w.flights[f.index()].input(&work.Input)
	} else {
		work.Input.Kind = consensus.InputTimer
		_, work.Input.Timer = f.timer()
	}
	return append(list, work)
}

// Upcoming returns the time of the next step, and false if there is none. Between Next and Complete
// it returns Now.
func (w *World) Upcoming() (consensus.Time, bool) {
	if w.busy || len(w.ready) > 0 {
		return w.now, true
	}
	k, more := w.nextKey()
	if w.actionsDone < len(w.plan) {
		if at := max(w.plan[w.actionsDone].At, w.now); !more || at < k.at {
			return at, true
		}
	}
	return k.at, more
}

// InFlight returns the number of messages in flight, including those that will be lost.
func (w *World) InFlight() (count int) {
	for i := range w.flights {
		if f := &w.flights[i]; f.id != 0 && !f.arrived {
			count++
		}
	}
	return count
}

// Backlog returns the number of keys in the queue plus the number of slots for messages, including void keys and free
// slots. The time that Lookahead and InFlight need grows with it.
func (w *World) Backlog() int { return len(w.queue.keys) + len(w.flights) }

// isIdle reports whether the node can take an input: it is up, is not blocked, and has no work.
func (w *World) isIdle(n *node) bool {
	return n.up && !n.blocked() && !(w.busy && w.work.Node == n.id)
}

// nextInput is the first key in the queue with an input for a node.
type nextInput struct {
	found     bool
	postponed bool // it is a timer that was reset to a later time, so its key will be pushed again
	tie       bool // another key has the same time, and their order is not known yet
	key
}

// findFirstInputs finds the first key for each node. A timer that was reset to a later time is still in the
// queue under its old time. It counts with its new time, but its order among other events at
// exactly that time is not known.
func (w *World) findFirstInputs(next []nextInput) {
	for _, k := range w.queue.keys {
		postponed := false
		var to consensus.NodeID
		switch k.kind() {
		case refMessage:
			f := &w.flights[k.index()]
			if f.key != k.seq() || f.cause != 0 || !f.to.IsNode() {
				continue
			}
			to = f.to
		case refTimer:
			id, timerID := k.timer()
			t := &w.node(id).timers[timerID]
			if t.key != k.seq() || t.at == never || t.pending {
				continue
			}
			to, postponed = id, t.at != k.at
			k.at = t.at
		default:
			continue
		}
		switch f := &next[to-1]; {
		case !f.found || k.at < f.at:
			*f = nextInput{found: true, postponed: postponed, key: k}
		case k.at > f.at:
		case postponed || f.postponed:
			f.tie = true
		case first(&k, &f.key) == 1:
			f.key = k
		}
	}
}

// shortestLatency returns the shortest time that any message needs to the node with that index, from 0.
func (w *World) shortestLatency(node int) consensus.Duration {
	least := consensus.Duration(scenario.LatencyMax)
	for from := range w.endpoints {
		if from != node {
			l := &w.links[from*w.endpoints+node]
			least = min(least, consensus.Duration(w.dialSets[l.dialSet].dials[scenario.Latency]))
		}
	}
	return max(least, FlightMin)
}
