package sim

import (
	"errors"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// performer carries out a prepared action. cause is the number of that action, from 1.
type performer func(cause uint32)

// Act does an action now and records it. It ignores Action.At. First it does all remaining steps of this moment with
// the World's Host, so a caller that uses Next must take those steps before. If the action is impossible, the error
// says why, and nothing changes.
func (w *World) Act(a scenario.Action) error {
	if w.busy {
		panic("sim: Act between Next and Complete")
	}
	for w.StepUntil(w.now) {
	}
	switch {
	case w.Full():
		return errors.New("this run is full: nothing more can happen in it")
	case len(w.plan) >= scenario.ActionsMax:
		return phrase.Errorf("a run has at most {1} actions", scenario.ActionsMax)
	}
	a.At = w.now
	perform, err := w.prepare(&a)
	if err != nil {
		return err
	}
	if w.actionsDone < len(w.plan) {
		w.plan = slices.Clip(w.plan) // Clones share the plan, so Insert must copy it.
	}
	w.plan = slices.Insert(w.plan, w.actionsDone, a)
	w.actionsDone++
	perform(uint32(w.actionsDone))
	return nil
}

// Schedule records actions for the future. They must be in the order of time, and not earlier than
// Now or than the last recorded action. If an action is impossible when its time comes, the trace
// gets a Refused event.
func (w *World) Schedule(actions []scenario.Action) error {
	if len(w.plan)+len(actions) > scenario.ActionsMax {
		return phrase.Errorf("a run has at most {1} actions", scenario.ActionsMax)
	}
	last := w.now
	if len(w.plan) > w.actionsDone {
		last = w.plan[len(w.plan)-1].At
	}
	for i := range actions {
		if actions[i].At < last {
			return phrase.Errorf("action {1} at {2} comes after a later one", len(w.plan)+i+1, formatTime(actions[i].At))
		}
		last = actions[i].At
	}
	w.plan = append(slices.Clip(w.plan), actions...)
	return nil
}

// dropFutureActions drops the actions that have not happened yet.
func (w *World) dropFutureActions() {
	if w.actionsDone < len(w.plan) {
		w.plan = slices.Clip(w.plan[:w.actionsDone]) // Clones share the plan, so the next action must copy it.
	}
}

// doAction does the recorded action with that number, from 1. If it is impossible, the trace says why.
func (w *World) doAction(number uint32) {
	a := &w.plan[number-1]
	perform, err := w.prepare(a)
	if err != nil {
		w.emit(trace.Event{Kind: trace.Refused, Node: a.Node, Peer: a.Peer, ID: number, D: w.addText([]byte(phrase.Of(err)))})
		return
	}
	perform(number)
}

// prepare returns the function that carries out an action, or an error if the action is impossible now. It changes
// nothing.
func (w *World) prepare(a *scenario.Action) (performer, error) {
	if err := a.Validate(w.PresentSetup()); err != nil {
		return nil, err
	}
	if err := a.Fits(w.protocol); err != nil {
		return nil, err
	}
	switch a.Kind {
	case scenario.Crash, scenario.Restart, scenario.Timeout, scenario.SetClock:
		return w.prepareNode(a)
	case scenario.Liar:
		return w.prepareLiar(a)
	case scenario.Request:
		return w.prepareRequest(a)
	case scenario.Pause, scenario.Wake:
		if a.Node.IsNode() {
			return w.prepareNodePause(a)
		}
		return w.prepareClientPause(a)
	case scenario.Wipe, scenario.Remove:
		return w.prepareWipeOrRemove(a)
	case scenario.Add:
		return w.addMachine, w.PresentSetup().CheckNewNode(a.Node)
	case scenario.Operate:
		return w.prepareOperations(a)
	case scenario.Cut, scenario.Heal:
		return w.prepareLink(a)
	case scenario.Partition:
		return func(cause uint32) { w.setPartition(a.Groups, cause) }, nil
	case scenario.Drop, scenario.Copy, scenario.Hold, scenario.Lie:
		return w.prepareMessage(a)
	case scenario.Turn:
		if a.Dial == scenario.Service && a.Value != scenario.ServiceNone && w.service() == nil {
			return nil, errors.New("clients of this machine write to no service")
		}
		return func(cause uint32) { w.setDial(a, cause) }, nil
	case scenario.SetOption:
		return func(cause uint32) { w.setOption(a, cause) }, nil
	}
	return w.prepareSwitch(a)
}

// prepareNode prepares a Crash, Restart, SetClock or Timeout.
func (w *World) prepareNode(a *scenario.Action) (performer, error) {
	n := w.node(a.Node)
	name := a.Node.String()
	switch {
	case n.removed:
		return nil, goneError(n.id)
	case a.Kind == scenario.Restart && n.up:
		return nil, phrase.Errorf("{1} is already up", name)
	case a.Kind == scenario.Crash && !n.up:
		return nil, phrase.Errorf("{1} is already down", name)
	case a.Kind == scenario.Restart:
		return func(cause uint32) { w.start(n, cause) }, nil
	case a.Kind == scenario.Crash:
		return func(cause uint32) { w.crash(n, cause) }, nil
	case a.Kind == scenario.SetClock:
		return func(cause uint32) { w.setClock(n, a, cause) }, nil
	}
	return w.prepareTimeout(n, a.Timer)
}

// prepareTimeout prepares to let a running timer expire early.
func (w *World) prepareTimeout(n *node, id consensus.TimerID) (performer, error) {
	name := n.id.String()
	what := "the " + w.protocol.Timers[id].Name + " of " + name
	switch t := &n.timers[id]; {
	case !n.up:
		return nil, phrase.Errorf("{1} is down", name)
	case t.at == never:
		return nil, phrase.Errorf("{1} is not running at {2}", what, formatTime(w.now))
	case n.wakeKey != 0:
		return nil, phrase.Errorf("{1} is paused", name)
	case t.pending:
		return nil, phrase.Errorf("{1} has already expired; {2} handles it when its disk is ready", what, name)
	}
	// The timer goes into the inbox, and the engine handles it in a later step. So an action never needs an engine.
	return func(cause uint32) { w.queueTimer(n, id, cause) }, nil
}

// crash stops a node. Everything that is not durable is lost, and so is the inbox.
func (w *World) crash(n *node, cause uint32) {
	w.stopNode(n, trace.Event{Kind: trace.Crash, Node: n.id, ID: cause})
}

// stopNode stops a node, and adds the given Crash event to the trace.
func (w *World) stopNode(n *node, crash trace.Event) {
	n.up, n.wakeKey, n.processorKey, n.sendingUntil = false, 0, 0, 0
	n.crashes++
	w.host.Crash(n.id)
	w.countCache(n)
	w.emit(crash)
	w.loseWrites(n)
	for _, waiting := range n.inbox {
		if waiting.kind() == itemMessage {
			w.lose(waiting.index(), trace.CauseDown)
		}
	}
	n.inbox = n.inbox[:0]
	for i := range n.timers {
		n.timers[i].at, n.timers[i].pending = never, false
	}
}

// setClock sets a node's clock. The rest of each running timer runs at the new speed.
func (w *World) setClock(n *node, a *scenario.Action, cause uint32) {
	old := n.clock
	n.clock = clock{base: w.now, local: w.now + consensus.Time(a.Value), drift: int64(a.Drift)}
	e := trace.Event{Kind: trace.Clock, Node: n.id, ID: cause, C: uint32(a.Drift)}
	e.A, e.B = trace.Halves(a.Value)
	w.emit(e)
	if old.drift == n.clock.drift {
		return
	}
	for i := range n.timers {
		if t := &n.timers[i]; t.at != never && !t.pending {
			left := n.clock.toWorld(old.fromWorld(t.at - w.now))
			w.setTimer(n, consensus.TimerID(i), w.now+left, left)
		}
	}
}

// prepareRequest prepares to give a client a command.
func (w *World) prepareRequest(a *scenario.Action) (performer, error) {
	c := &w.clients[a.Node-consensus.ClientFirst]
	switch {
	case a.Text == "":
		return nil, errors.New("the command is empty")
	case len(c.pending) >= PendingMax:
		return nil, phrase.Errorf("{1} commands already wait at {2}", PendingMax, a.Node.String())
	}
	return func(cause uint32) {
		w.giveCommand(c, pendingCommand{command: w.addText([]byte(a.Text)), peer: a.Peer, cause: cause})
	}, nil
}

// prepareLink prepares to cut or heal links.
func (w *World) prepareLink(a *scenario.Action) (performer, error) {
	if a.Everywhere() {
		return w.prepareHealAll()
	}
	l := w.link(a.Node, a.Peer)
	cut := a.Kind == scenario.Cut
	if l.cut == cut {
		state := " is not cut"
		if cut {
			state = " is already cut"
		}
		return nil, phrase.Errorf("the link from {1} to {2}{3}", a.Node.String(), a.Peer.String(), state)
	}
	return func(cause uint32) { w.setCut(l, a.Node, a.Peer, cut, cause) }, nil
}

// setCut cuts or heals one direction of a link.
func (w *World) setCut(l *link, from, to consensus.NodeID, cut bool, cause uint32) {
	l.cut = cut
	kind := trace.Heal
	if cut {
		kind = trace.Cut
	}
	w.emit(trace.Event{Kind: kind, Node: from, Peer: to, ID: cause})
	if cut {
		w.blockFlights()
	}
}

// prepareHealAll prepares to heal all links and to end the partition.
func (w *World) prepareHealAll() (performer, error) {
	if !w.partitioned && !slices.ContainsFunc(w.links, func(l link) bool { return l.cut }) {
		return nil, errors.New("nothing is cut")
	}
	return func(cause uint32) {
		for i := range w.links {
			if w.links[i].cut {
				w.setCut(&w.links[i], w.endpoint(i/w.endpoints), w.endpoint(i%w.endpoints), false, cause)
			}
		}
		if w.partitioned {
			w.setPartition(nil, cause)
		}
	}, nil
}

// setPartition puts the nodes into groups. Without groups, it ends the partition.
func (w *World) setPartition(groups []consensus.NodeSet, cause uint32) {
	w.partitioned = len(groups) > 0
	if !w.partitioned {
		w.emit(trace.Event{Kind: trace.Partition, ID: cause})
		return
	}
	for i := range w.group {
		w.group[i] = 0
		for k, g := range groups {
			if g.Has(consensus.NodeID(i + 1)) {
				w.group[i] = uint8(k + 1)
			}
		}
	}
	for k, g := range groups {
		e := trace.Event{Kind: trace.Partition, ID: cause, Sub: uint8(k)}
		e.SetNodeSet(g)
		w.emit(e)
	}
	w.blockFlights()
}

// prepareMessage prepares actions on a message in flight.
func (w *World) prepareMessage(a *scenario.Action) (performer, error) {
	slot, ok := w.findFlight(a.Message)
	if a.ForNextMessage() {
		kind, _ := a.MessageKind(w.protocol) // prepare has checked it
		wanted := messageOnLink{kind, a.Node, a.Peer}
		if slot, ok = w.firstInFlight(wanted); !ok {
			return w.prepareWait(wanted)
		}
	}
	name := "message " + strconv.FormatUint(uint64(a.Message), 10)
	if !ok {
		return nil, phrase.Errorf("{1} is not in flight at {2}", name, formatTime(w.now))
	}
	f := &w.flights[slot]
	if f.arrived {
		when := " reads it when its disk is ready"
		if f.to.IsClient() || w.node(f.to).wakeKey != 0 {
			when = " reads it when it wakes up"
		}
		return nil, phrase.Errorf("{1} has already arrived; {2}{3}", name, f.to.String(), when)
	}
	if a.Kind == scenario.Lie {
		return w.prepareLie(f)
	}
	return func(cause uint32) {
		switch a.Kind {
		case scenario.Drop:
			w.lose(slot, trace.CauseDropped)
		case scenario.Copy:
			w.duplicate(slot, consensus.Mix(w.seeds.copy^uint64(cause)))
		case scenario.Hold:
			f.due += consensus.Duration(a.Value)
			e := w.events.add(w.now, trace.Delay)
			e.Node, e.Peer = f.from, f.to
			e.A, e.B = trace.Halves(int64(f.due))
			w.observeMessage(f, e)
			w.scheduleArrival(slot)
		}
	}, nil
}

// setOption sets an option of all engines.
func (w *World) setOption(a *scenario.Action, cause uint32) {
	i := optionIndex(w.protocol, a.Text)
	w.settings.Options = slices.Clone(w.settings.Options)
	w.settings.Options[i] = a.Value
	e := trace.Event{Kind: trace.Option, ID: cause, Sub: uint8(i)}
	e.A, e.B = trace.Halves(a.Value)
	w.emit(e)
	w.configure(cause)
}

// prepareSwitch prepares to switch a rule off or on.
func (w *World) prepareSwitch(a *scenario.Action) (performer, error) {
	r, _ := w.protocol.Rule(a.Text)
	off := a.Kind == scenario.SwitchOff
	if w.settings.Off.Has(r) == off {
		state := "on"
		if off {
			state = "off"
		}
		return nil, phrase.Errorf("the rule {1} is already {2}", a.Text, state)
	}
	return func(cause uint32) {
		e := trace.Event{Kind: trace.Switch, ID: cause, Rule: r}
		if off {
			w.settings.Off = w.settings.Off.With(r)
			e.Sub = 1
		} else {
			w.settings.Off = w.settings.Off.Without(r)
		}
		w.emit(e)
		w.configure(cause)
	}, nil
}

// configure sends the new settings to every node that runs.
func (w *World) configure(cause uint32) {
	for i := range w.nodes {
		if n := &w.nodes[i]; n.up {
			n.inbox = append(n.inbox, item{itemConfigure, cause})
			w.makeReady(n)
		}
	}
}

// setDial sets a dial: everywhere, on one link, or for one node.
func (w *World) setDial(a *scenario.Action, cause uint32) {
	setOnLink := func(from, to consensus.NodeID) { w.ownDials(&w.link(from, to).dialSet)[a.Dial] = a.Value }
	switch {
	case a.Everywhere():
		w.setDialEverywhere(a.Dial, a.Value)
	case !a.ForNode():
		setOnLink(a.Node, a.Peer)
	case a.Dial.Info().Scope == scenario.PerNode:
		w.ownDials(&w.node(a.Node).dialSet)[a.Dial] = a.Value
	default:
		for i := range w.nodes {
			setOnLink(a.Node, w.nodes[i].id)
			setOnLink(w.nodes[i].id, a.Node)
		}
	}
	e := trace.Event{Kind: trace.Dial, ID: cause, Node: a.Node, Peer: a.Peer, Sub: uint8(a.Dial)}
	e.A, e.B = trace.Halves(a.Value)
	w.emit(e)
	if a.Dial == scenario.Pace {
		w.restartLoad()
	}
}

// setDialEverywhere sets a dial for all links and nodes, including those with a value of their own. Loss and copies
// stay 0 on the links of clients, where only an action for that link can set them.
func (w *World) setDialEverywhere(d scenario.Dial, v int64) {
	for i := range w.dialSets {
		s := &w.dialSets[i]
		s.dials[d] = v
		if s.client && (d == scenario.LossRate || d == scenario.Copies) {
			s.dials[d] = 0
		}
	}
}

// ownDials returns the dials of one link or node for a change. index is its position in dialSets. If it has shared its
// dials with others, it gets its own copy.
func (w *World) ownDials(index *uint16) *scenario.Dials {
	if *index <= clientLinks {
		w.dialSets = append(w.dialSets, w.dialSets[*index])
		*index = uint16(len(w.dialSets) - 1)
	}
	return &w.dialSets[*index].dials
}

// endpoint returns the node or client with an index in the network. It is the inverse of endpointIndex.
func (w *World) endpoint(index int) consensus.NodeID {
	if index < len(w.nodes) {
		return consensus.NodeID(index + 1)
	}
	return consensus.Client(index - len(w.nodes) + 1)
}

// formatTime returns a time in seconds with three decimals: "1.204 s".
func formatTime(t consensus.Time) string {
	ms := strconv.FormatInt(1000+int64(t/consensus.Millisecond%1000), 10)[1:] // with leading zeros
	return strconv.FormatInt(int64(t/consensus.Second), 10) + "." + ms + " s"
}
