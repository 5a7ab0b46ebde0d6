package modelcheck

import (
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Schedule is a sequence of moves that breaks an invariant.
type Schedule struct {
	*cluster
	// The next attempt of Shorten leaves out a chunk of the moves: only those of chunkNode, or all if that is None.
	chunkSize, chunkStart int
	chunkNode             consensus.NodeID
	beforeChunk           *cluster // the cluster before moves[chunkStart], so that earlier moves need not be repeated
	hasShrunk             bool     // the schedule has become shorter in this round
}

// Len returns the number of moves.
func (w *Schedule) Len() int { return len(w.moves) }

// Script returns a script that makes a World take this way. The World can stray from it if a node redirects a request,
// because its clients follow redirects. Shorten leaves out such a request unless the violation needs it.
func (w *Schedule) Script() (scenario.Script, error) {
	return scriptOf(w.config, w.moves, w.hasAsyncWrites)
}

// Shorten tries to leave out some moves, many at a time first, and keeps the shorter schedule if the same
// invariant breaks. It returns false when no single move can be left out any more.
func (w *Schedule) Shorten() bool {
	if w.beforeChunk == nil || w.chunkStart >= len(w.moves) {
		if begun := w.beginRound(); !begun {
			return false
		}
	}

	from, to := w.chunkStart, min(w.chunkStart+w.chunkSize, len(w.moves))
	c := w.beforeChunk.clone()
	for i, move := range w.moves[from:] {
		leftOut := from+i < to && (w.chunkNode == consensus.None || w.chunkNode == move.Node)
		if !leftOut && c.brokenInvariant == 0 {
			c.tryMove(move)
		}
	}

	if c.brokenInvariant == w.brokenInvariant && len(c.moves) < len(w.moves) {
		w.cluster, w.hasShrunk = c, true
		w.chunkStart = len(w.beforeChunk.moves)
		return true
	}

	for _, move := range w.moves[from:to] {
		w.beforeChunk.tryMove(move)
	}
	w.chunkStart = to
	return true
}

// beginRound begins another round of Shorten over the moves: for the next node, or with half the chunk size. It
// returns false if the last round has tried single moves without success.
func (w *Schedule) beginRound() bool {
	const perNodeChunkMin = 4 // Smaller chunks are not tried node by node.
	switch {
	case w.chunkSize == 0:
		w.chunkSize = max(len(w.moves)/2, 1)
	case int(w.chunkNode) < len(w.nodes) && w.chunkSize >= perNodeChunkMin:
		w.chunkNode++
	case w.chunkSize == 1 && !w.hasShrunk:
		return false
	default:
		w.chunkSize = max(w.chunkSize/2, 1)
		w.chunkNode, w.hasShrunk = consensus.None, false
	}
	var err error
	w.beforeChunk, err = newCluster(w.config.Setup)
	w.chunkStart = 0
	return err == nil
}

// Follow plays a run and returns the schedule that it takes. It returns nil if no invariant breaks on that way, because the
// violation depends on time. It also returns nil if a schedule cannot express the run, because it has too many nodes, new
// nodes or wipes.
func Follow(script scenario.Script) (*Schedule, error) {
	addsOrWipes := func(a scenario.Action) bool { return a.Kind == scenario.Add || a.Kind == scenario.Wipe }
	if script.Setup.Nodes > NodesMax || slices.ContainsFunc(script.Actions, addsOrWipes) {
		return nil, nil
	}

	c, err := newCluster(script.Setup)
	if err != nil {
		return nil, err
	}
	world, err := catalog.Start(script)
	if err != nil {
		return nil, err
	}

	repeater := runRepeater{
		cluster: c, actions: script.Actions, protocol: world.Protocol(),
		messagesBySendID: map[uint32]inFlightMessage{},
	}
	for c.brokenInvariant == 0 {
		world.RunUntil(script.Duration, eventBatchSize)
		_, events := world.Drain()
		if len(events) == 0 {
			return nil, nil
		}

		for i := range events {
			repeater.trackMessages(&events[i])
			move := repeater.moveOf(&events[i])
			if move.Kind != 0 && move.Node.IsNode() && c.brokenInvariant == 0 {
				repeater.repeatMove(move)
			}
		}
	}
	return &Schedule{cluster: c}, nil
}

// runRepeater repeats the events of a World as moves of a cluster.
type runRepeater struct {
	cluster  *cluster
	actions  []scenario.Action
	protocol *spec.Protocol

	lastSeqByClient [consensus.ClientsMax]uint32
	// unsentByNode has the messages that a node has sent in the cluster, but not yet in the World.
	unsentByNode [consensus.NodesMax + 1][]inFlightMessage
	// messagesBySendID has the cluster's message for each Send event of the World.
	messagesBySendID map[uint32]inFlightMessage
}

// trackMessages records which request or which message of the cluster the World has sent.
func (r *runRepeater) trackMessages(e *trace.Event) {
	switch e.Kind {
	case trace.Invoke:
		if e.Node.IsClient() {
			r.lastSeqByClient[e.Node-consensus.ClientFirst] = e.Seq()
		}
	case trace.Send:
		if e.Node.IsNode() && e.Peer.IsNode() && len(r.unsentByNode[e.Node]) > 0 {
			r.messagesBySendID[e.ID] = r.unsentByNode[e.Node][0]
			r.unsentByNode[e.Node] = r.unsentByNode[e.Node][1:]
		}
	case trace.Crash:
		r.unsentByNode[e.Node] = nil
	}
}

// moveOf returns the move for an event. Its Kind is 0 if the event is not a move.
func (r *runRepeater) moveOf(e *trace.Event) Move {
	switch e.Kind {
	case trace.Deliver:
		if e.Peer.IsClient() {
			client := int(e.Peer - consensus.ClientFirst)
			index := int(r.lastSeqByClient[client]-1)*consensus.ClientsMax + client // the inverse of nthRequest
			return Move{Kind: Request, Node: e.Node, RequestIndex: index}
		}
		if f, ok := r.messagesBySendID[e.ID]; ok {
			return f.deliveryMove()
		}
	case trace.TimerFire:
		return Move{Kind: Timeout, Node: e.Node, Timer: e.Timer()}
	case trace.Boot:
		return Move{Kind: Restart, Node: e.Node} // tryMove ignores it if the node is up.
	case trace.Crash:
		return Move{Kind: Crash, Node: e.Node}
	case trace.Operate:
		operations, _ := r.actions[e.ID-1].Operations(r.protocol) // the World has checked them
		return Move{Kind: Operate, Node: e.Node, Operations: operations}
	}
	return Move{}
}

// repeatMove makes a move in the cluster, and adds the messages that it sends to unsentByNode.
func (r *runRepeater) repeatMove(move Move) {
	c := r.cluster
	firstNew := len(c.inFlight)
	if move.Kind == Deliver {
		firstNew-- // a delivery takes its message out of c.inFlight
	}
	if c.tryMove(move) {
		r.unsentByNode[move.Node] = append(r.unsentByNode[move.Node], c.inFlight[firstNew:]...)
	}
}

// eventBatchSize is the number of events that Follow takes from the World at once.
const eventBatchSize = 4096

// cluster is the state of all nodes and messages after some moves.
type cluster struct {
	nodeRunner
	nodes             []node // by NodeID-1
	inFlight          []inFlightMessage
	sentCount         int
	requestCount      int
	watcher           trace.Watcher
	moves             []Move
	brokenInvariant   uint8 // its position in Protocol.Invariants, from 1; 0: none is broken
	outcomes          outcomeSets
	addedOutcome      bool // the last move has added an outcome
	disabledRuleFired bool // in the last move
	lastMoveNode      consensus.NodeID
	lastMessageTerm   consensus.Term                   // the term of the message that the last move delivered
	logPrefixes       [logPrefixLen][NodesMax]logEntry // by index-1 and NodeID-1: the first entries of each log
	// replacedByOlder is set if the last move has replaced an entry by one of an older term.
	replacedByOlder bool
	leaders         consensus.NodeSet
}

// logPrefixLen is the number of entries of each log in which a cluster looks for replacements.
const logPrefixLen = 8

// outcomeSet has a bit for each outcome of each rule.
type outcomeSet [outcomeSetRules]uint16

const outcomeSetRules, outcomesPerRule = 64, 16

// outcomeSets are the outcomes that rules have had on a schedule.
type outcomeSets [2]outcomeSet

// The indexes of outcomeSets.
const (
	sinceStart        = iota
	sinceDisabledRule // since a disabled rule first fired
)

// logEntry identifies an entry of a log.
type logEntry struct {
	term    consensus.Term
	request uint32 // the client in the highest byte, and the number of its request below
}

// inFlightMessage is a message that was sent and has not arrived.
type inFlightMessage struct {
	consensus.Message
	sendIndex int    // its position among all messages, from 0
	hash      uint64 // a move refers to the message by this hash, which stays valid when other moves are left out
}

func (f *inFlightMessage) deliveryMove() Move {
	return Move{Kind: Deliver, Node: f.To, messageHash: f.hash, messageFrom: f.From, messageKind: f.Kind}
}

// newCluster returns a cluster whose nodes have started.
func newCluster(setup scenario.Setup) (*cluster, error) {
	r, err := newNodeRunner(setup)
	if err != nil {
		return nil, err
	}
	c := &cluster{nodeRunner: r, nodes: make([]node, setup.Nodes), watcher: r.config.Watch}
	for i := range c.nodes {
		id := consensus.NodeID(i + 1)
		c.nodes[i] = node{id: id, disk: setup.Disks[id]}
		c.tryMove(Move{Kind: Restart, Node: id})
	}
	c.moves = nil
	return c, nil
}

func (c *cluster) clone() *cluster {
	copied := *c
	copied.nodes = slices.Clone(c.nodes)
	copied.inFlight = slices.Clone(c.inFlight)
	for i := range copied.nodes {
		if n := &copied.nodes[i]; n.engine != nil {
			n.engine = n.engine.Clone()
		}
	}
	copied.watcher = c.watcher.Clone()

	// The two clusters share the moves so far, so neither may append in place.
	copied.moves = slices.Clip(c.moves)
	c.moves = slices.Clip(c.moves)
	return &copied
}

// tryMove makes a move. It returns false if the move is impossible.
func (c *cluster) tryMove(move Move) bool {
	n := &c.nodes[move.Node-1]
	c.addedOutcome, c.disabledRuleFired, c.replacedByOlder = false, false, false
	c.lastMoveNode, c.lastMessageTerm = move.Node, 0

	isDown, isRestart := n.engine == nil, move.Kind == Restart
	if isDown != isRestart { // A node that is down can only restart, and one that is up cannot.
		return false
	}

	var message consensus.Message
	switch move.Kind {
	case Crash:
		c.leaders.Remove(move.Node)
	case Timeout:
		if n.runningTimers>>move.Timer&1 == 0 {
			return false
		}
	case Operate:
		if !c.acceptsOperations(n, move.Operations) {
			return false
		}
	case Request:
		c.requestCount = max(c.requestCount, move.RequestIndex+1)
	case Deliver:
		k := c.findMessage(&move)
		if k < 0 {
			return false
		}
		message = c.inFlight[k].Message
		move.MessageIndex = c.inFlight[k].sendIndex
		c.lastMessageTerm = message.Term
		c.inFlight = slices.Delete(c.inFlight, k, k+1)
	}

	var effects consensus.Effects
	c.applyMove(n, move, message, &effects, c.observe)
	move.Receivers = c.sendMessages(&effects)
	c.moves = append(c.moves, move)
	return true
}

// sendMessages puts the messages of a step in flight, and returns their receivers.
func (c *cluster) sendMessages(effects *consensus.Effects) (receivers []consensus.NodeID) {
	for i := range effects.Messages { // The effects are not reused, so the data needs no copy.
		m := &effects.Messages[i]
		c.inFlight = append(c.inFlight, inFlightMessage{*m, c.sentCount, messageHash(m)})
		c.sentCount++
		receivers = append(receivers, m.To)
	}
	return receivers
}

// oldestMessage returns the index of the message to a node that has the lowest term, or -1 if there is none.
func (c *cluster) oldestMessage(to consensus.NodeID) int {
	best := -1
	for i := range c.inFlight {
		if f := &c.inFlight[i]; f.To == to && (best < 0 || f.Term < c.inFlight[best].Term) {
			best = i
		}
	}
	return best
}

// findMessage returns the index of the message that a move delivers, or -1 if there is none. After moves were left out,
// the message can have another term. Then the result is the first message of the same kind on the same link.
func (c *cluster) findMessage(move *Move) int {
	similar := -1
	for i := range c.inFlight {
		switch f := &c.inFlight[i]; {
		case f.hash == move.messageHash:
			return i
		case similar < 0 && f.From == move.messageFrom && f.To == move.Node && f.Kind == move.messageKind:
			similar = i
		}
	}
	return similar
}

// observe updates the cluster with an event of a move, and checks the invariants.
func (c *cluster) observe(e trace.Event) {
	switch e.Kind {
	case trace.Role:
		c.observeRole(&e)
	case trace.Entry:
		c.observeEntry(&e)
	case trace.Rule:
		c.observeRule(&e)
	}
	c.watcher.Observe(&e, func(violation trace.Event) {
		if c.brokenInvariant == 0 {
			c.brokenInvariant = uint8(violation.Invariant()) + 1
		}
	})
}

func (c *cluster) observeRole(e *trace.Event) {
	c.leaders.Remove(e.Node)
	if c.config.Algorithm.Protocol.Roles[e.Role()].IsLeader {
		c.leaders.Add(e.Node)
	}
}

func (c *cluster) observeEntry(e *trace.Event) {
	index := e.Index()
	if index == 0 || int(index) > len(c.logPrefixes) {
		return
	}
	stored := &c.logPrefixes[index-1][e.Node-1]
	written := logEntry{e.Term, uint32(e.Peer)<<24 + e.Seq()}
	if written.term < stored.term && written.request != stored.request {
		c.replacedByOlder = true
	}
	*stored = written
}

func (c *cluster) observeRule(e *trace.Event) {
	isOff := c.settings.Off.Has(e.Rule)
	c.disabledRuleFired = c.disabledRuleFired || isOff
	c.addOutcome(sinceStart, e)
	if isOff || c.outcomes[sinceDisabledRule] != (outcomeSet{}) {
		c.addOutcome(sinceDisabledRule, e)
	}
}

// addOutcome adds the outcome of a rule to one of the two sets in c.outcomes.
func (c *cluster) addOutcome(set int, e *trace.Event) {
	seen := &c.outcomes[set][e.Rule%outcomeSetRules]
	outcome := uint16(1) << (e.Outcome() % outcomesPerRule)
	c.addedOutcome = c.addedOutcome || *seen&outcome == 0
	*seen |= outcome
}
