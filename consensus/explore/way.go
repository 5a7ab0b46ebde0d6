package explore

import (
	"slices"

	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// Way is a sequence of moves that breaks an invariant.
type Way struct {
	*cluster
	// The next attempt of Shorten leaves out a chunk of the moves: only those of chunkNode, or all if that is None.
	chunkSize, chunkStart int
	chunkNode             consensus.NodeID
	beforeChunk           *cluster // the cluster before moves[chunkStart], so that earlier moves need not be repeated
	hasShrunk             bool     // the way has become shorter in this round
}

// BrokenInvariant returns the ID of the invariant that breaks.
func (w *Way) BrokenInvariant() string {
	return w.config.Algorithm.Protocol.Invariants[w.brokenNumber-1].ID
}

// Len returns the number of moves.
func (w *Way) Len() int { return len(w.moves) }

// Script returns a script that makes a World take this way.
func (w *Way) Script() (scenario.Script, error) { return scriptOf(w.config, w.moves, w.hasLooseWrites) }

// Shorten tries to leave out some moves, many at a time first, and keeps the shorter way if the same
// invariant breaks. It returns false when no single move can be left out any more.
func (w *Way) Shorten() bool {
	if (w.beforeChunk == nil || w.chunkStart >= len(w.moves)) && !w.beginRound() {
		return false
	}
	from, to := w.chunkStart, min(w.chunkStart+w.chunkSize, len(w.moves))
	c := w.beforeChunk.clone()
	for i, move := range w.moves[from:] {
		leftOut := from+i < to && (w.chunkNode == consensus.None || w.chunkNode == move.Node)
		if !leftOut && c.brokenNumber == 0 {
			c.tryMove(move)
		}
	}
	if c.brokenNumber == w.brokenNumber && len(c.moves) < len(w.moves) {
		w.cluster, w.hasShrunk, w.chunkStart = c, true, len(w.beforeChunk.moves)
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
func (w *Way) beginRound() bool {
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

// Follow plays a run and returns the way that it takes. It returns nil if no invariant breaks on that way, because the
// fault depends on time. It also returns nil if a way cannot express the run, because it has too many nodes, new
// machines or wipes.
func Follow(script scenario.Script) (*Way, error) {
	addsOrWipes := func(a scenario.Action) bool { return a.Kind == scenario.Add || a.Kind == scenario.Wipe }
	if script.Setup.Nodes > NodesMax || slices.ContainsFunc(script.Actions, addsOrWipes) {
		return nil, nil
	}
	c, err := newCluster(script.Setup)
	if err != nil {
		return nil, err
	}
	world, err := registry.Start(script)
	if err != nil {
		return nil, err
	}
	var lastSeqByClient [consensus.ClientsMax]uint32
	var unsent [consensus.NodesMax + 1][]inFlightMessage // by node: messages that it has sent on the way, but not yet in the World
	inWorld := map[uint32]inFlightMessage{}              // by send number in the World: the same message on the way
	for c.brokenNumber == 0 {
		world.RunUntil(script.Duration, eventBatchSize)
		_, events := world.Drain()
		if len(events) == 0 {
			return nil, nil
		}
		for i := range events {
			e := &events[i]
			move := Move{Node: e.Node}
			switch e.Kind {
			case trace.Invoke:
				if e.Node.IsClient() {
					lastSeqByClient[e.Node-consensus.ClientFirst] = e.B
				}
			case trace.Send:
				if e.Node.IsNode() && e.Peer.IsNode() && len(unsent[e.Node]) > 0 {
					inWorld[e.ID], unsent[e.Node] = unsent[e.Node][0], unsent[e.Node][1:]
				}
			case trace.Deliver:
				if e.Peer.IsClient() {
					client := int(e.Peer - consensus.ClientFirst)
					move.Kind, move.RequestIndex = Request, int(lastSeqByClient[client]-1)*consensus.ClientsMax+client
				} else if f, ok := inWorld[e.ID]; ok {
					move = f.deliveryMove()
				}
			case trace.TimerFire:
				move.Kind, move.Timer = Timeout, consensus.TimerID(e.Sub)
			case trace.Boot:
				move.Kind = Restart // tryMove ignores it if the node is up.
			case trace.Crash:
				move.Kind, unsent[e.Node] = Crash, nil
			case trace.Operate:
				move.Kind = Operate
				move.Operations, _ = script.Actions[e.ID-1].Operations(world.Protocol()) // the World has checked them
			}
			if move.Kind == 0 || !move.Node.IsNode() || c.brokenNumber != 0 {
				continue
			}
			inFlightBefore := len(c.inFlight)
			deliveredCount := 0 // a delivery takes its message out of c.inFlight
			if move.Kind == Deliver {
				deliveredCount = 1
			}
			if c.tryMove(move) {
				unsent[move.Node] = append(unsent[move.Node], c.inFlight[inFlightBefore-deliveredCount:]...)
			}
		}
	}
	return &Way{cluster: c}, nil
}

// eventBatchSize is the number of events that Follow takes from the World at once.
const eventBatchSize = 4096

// cluster is the state of all nodes and messages after some moves.
type cluster struct {
	nodeRunner
	nodes           []node // by NodeID-1
	inFlight        []inFlightMessage
	sentCount       int
	requestCount    int
	watcher         trace.Watcher
	moves           []Move
	brokenNumber    uint8 // the number of the broken invariant, from 1; 0: none is broken
	outcomes        outcomeSets
	addedOutcome    bool // the last move has added an outcome
	offRuleMattered bool // a rule that is off has made a difference in the last move
	lastMoveNode    consensus.NodeID
	lastMessageTerm consensus.Term        // the term of the message that the last move delivered
	logPrefixes     [8][NodesMax]logEntry // by index-1 and NodeID-1: the first entries of each log
	// replacedByOlder is set if the last move has replaced an entry by one of an older term.
	replacedByOlder bool
	leaders         consensus.NodeSet
}

// outcomeSet has a bit for each outcome of each rule.
type outcomeSet [outcomeSetRules]uint16

const outcomeSetRules, outcomesPerRule = 64, 16

// outcomeSets are the outcomes that rules have had on a way.
type outcomeSets [2]outcomeSet

// The indexes of outcomeSets.
const (
	sinceStart   = iota
	sinceOffRule // since a rule that is off first made a difference
)

// logEntry identifies an entry of a log.
type logEntry struct {
	term    consensus.Term
	request uint32 // the client and the number of its request
}

// inFlightMessage is a message that was sent and has not arrived.
type inFlightMessage struct {
	consensus.Message
	sendIndex int    // its position among all messages, from 0
	hash      uint64 // moves name the message by its hash, so they mean the same when other moves are left out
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
	copied.nodes, copied.inFlight = slices.Clone(c.nodes), slices.Clone(c.inFlight)
	for i := range copied.nodes {
		if n := &copied.nodes[i]; n.engine != nil {
			n.engine = n.engine.Clone()
		}
	}
	copied.watcher, copied.moves = c.watcher.Clone(), slices.Clip(c.moves)
	c.moves = slices.Clip(c.moves)
	return &copied
}

// tryMove makes a move. It returns false if the move is impossible.
func (c *cluster) tryMove(move Move) bool {
	n := &c.nodes[move.Node-1]
	c.addedOutcome, c.offRuleMattered, c.replacedByOlder = false, false, false
	c.lastMoveNode, c.lastMessageTerm = move.Node, 0
	if up := n.engine != nil; up == (move.Kind == Restart) { // A node that is down can only restart, and one that is up cannot.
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
		move.MessageIndex, message, c.lastMessageTerm = c.inFlight[k].sendIndex, c.inFlight[k].Message, c.inFlight[k].Term
		c.inFlight = slices.Delete(c.inFlight, k, k+1)
	}
	var effects consensus.Effects
	c.applyMove(n, move, message, &effects, c.observe)
	move.Receivers = nil
	for i := range effects.Messages { // The effects are not reused, so the data needs no copy.
		m := &effects.Messages[i]
		c.inFlight = append(c.inFlight, inFlightMessage{*m, c.sentCount, messageHash(m)})
		c.sentCount++
		move.Receivers = append(move.Receivers, m.To)
	}
	c.moves = append(c.moves, move)
	return true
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
	if e.Kind == trace.Role {
		c.leaders.Remove(e.Node)
		if c.config.Algorithm.Protocol.Roles[e.Sub].IsLeader {
			c.leaders.Add(e.Node)
		}
	}
	if e.Kind == trace.Entry && e.A > 0 && int(e.A) <= len(c.logPrefixes) {
		stored, written := &c.logPrefixes[e.A-1][e.Node-1], logEntry{e.Term, uint32(e.Peer)<<24 + e.B}
		c.replacedByOlder = c.replacedByOlder || written.term < stored.term && written.request != stored.request
		*stored = written
	}
	if e.Kind == trace.Rule {
		c.offRuleMattered = c.offRuleMattered || c.settings.Off.Has(e.Rule)
		c.addOutcome(sinceStart, &e)
		if c.settings.Off.Has(e.Rule) || c.outcomes[sinceOffRule] != (outcomeSet{}) {
			c.addOutcome(sinceOffRule, &e)
		}
	}
	c.watcher.Observe(&e, func(violation trace.Event) {
		if c.brokenNumber == 0 {
			c.brokenNumber = violation.Sub + 1
		}
	})
}

// addOutcome adds the outcome of a rule to one of the two sets in c.outcomes.
func (c *cluster) addOutcome(set int, e *trace.Event) {
	seen, outcome := &c.outcomes[set][e.Rule%outcomeSetRules], uint16(1)<<(e.Sub%outcomesPerRule)
	c.addedOutcome = c.addedOutcome || *seen&outcome == 0
	*seen |= outcome
}
