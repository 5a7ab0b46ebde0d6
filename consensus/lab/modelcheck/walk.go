package modelcheck

import (
	"math/bits"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

// A Walker tries random schedules (sequences of moves) through the states of a cluster. It gets much deeper than a
// Checker. It acts like a hostile network that chooses each next event. Make one with NewWalker.
type Walker struct {
	WalkCount, MoveCount int // so far; a walk is one call of Next

	rand consensus.Rand
	checkpoints
}

// checkpoints are the states from which a Walker continues.
type checkpoints struct {
	withNewOutcomes   []*cluster           // states with a new combination of rule outcomes
	seenOutcomes      map[outcomeSets]bool // the combinations so far
	afterDisabledRule []*cluster           // states in which a disabled rule has just fired
	afterOlderEntry   []*cluster           // states in which a node has just replaced an entry by an older one
}

// Bounds of a walk. The probabilities in this file are heuristics: they affect only how soon a violation is found.
const (
	movesPerWalk      = 1600 // roughly
	walksPerReset     = 30   // the checkpoints are dropped this often, because they become similar
	requestsMax       = 16   // on one schedule
	checkpointsMax    = 64   // in each list
	extensionMovesMin = 25   // a schedule is extended by about 1, 2 or 4 times this number of moves
	episodeMovesMax   = 64
)

// NewWalker returns a Walker whose schedules follow from the seed.
func NewWalker(seed uint64) *Walker {
	return &Walker{rand: consensus.Rand(seed)}
}

// Next tries some schedules, from the beginning with this setup or from a checkpoint of an earlier schedule. It returns the
// first one on which an invariant breaks, otherwise nil.
func (w *Walker) Next(setup scenario.Setup) (*Schedule, error) {
	w.WalkCount++
	if w.seenOutcomes == nil || w.WalkCount%walksPerReset == 0 {
		w.checkpoints = checkpoints{seenOutcomes: map[outcomeSets]bool{}}
	}
	for movesMade := 0; movesMade < movesPerWalk; {
		c, err := w.drawStart(setup)
		if err != nil {
			return nil, err
		}
		startLen := len(c.moves)
		w.extendSchedule(c)
		movesMade += len(c.moves) - startLen
		w.MoveCount += len(c.moves) - startLen
		if c.brokenInvariant != 0 {
			return &Schedule{cluster: c}, nil
		}
	}
	return nil, nil
}

// extendSchedule runs episodes until the schedule is longer by a random number of moves, or an invariant breaks.
func (w *Walker) extendSchedule(c *cluster) {
	endLen := len(c.moves) + extensionMovesMin<<w.rand.Below(3)
	lossyQuarters := w.rand.Below(3) // none, a quarter or half of the episodes end with a loss of messages
	for len(c.moves) < endLen && c.brokenInvariant == 0 {
		isLossy := w.rand.Below(4) < lossyQuarters
		w.runEpisode(c, isLossy)
	}
}

// oneIn returns true with probability 1/n.
func (w *Walker) oneIn(n int64) bool { return w.rand.Below(n) == 0 }

// drawStart returns the cluster at which a schedule starts: a copy of a checkpoint, or a new cluster.
func (w *Walker) drawStart(setup scenario.Setup) (*cluster, error) {
	// Each entry is equally likely. nil means a new cluster.
	lists := [...][]*cluster{nil, w.withNewOutcomes, w.afterDisabledRule, w.afterOlderEntry, w.afterOlderEntry}
	list := lists[w.rand.Below(int64(len(lists)))]
	if len(list) == 0 {
		return newCluster(setup)
	}

	// Prefer the shorter of two schedules, because people will read the result.
	a := list[w.rand.Below(int64(len(list)))]
	b := list[w.rand.Below(int64(len(list)))]
	if len(b.moves) < len(a.moves) {
		a = b
	}

	c := a.clone()
	if w.oneIn(2) {
		w.deliverOldMessages(c)
	}
	return c, nil
}

// episode is a period in which only a group of nodes exchange messages.
type episode struct {
	group            consensus.NodeSet
	leader           consensus.NodeID // the member that tries to lead
	leaderElected    bool
	skipsCommand     bool // the new leader gets no command
	allowsOperations bool
	deliveriesOnly   bool // there are no crashes, timeouts or further commands
	allowsReordering bool
	blockedKind      consensus.MessageKind // messages of this kind do not arrive; 0: all do
	firstSendIndex   int                   // messages that were sent earlier do not arrive
}

// runEpisode lets a group of nodes exchange messages for a while, and cuts off the others. One member tries to lead,
// and gets a command as soon as it leads. So leaders change often, and most of them make some progress. If lossy is
// set, messages are lost at the end.
func (w *Walker) runEpisode(c *cluster, lossy bool) {
	var ep episode
	ep.group = w.drawGroup(c)
	if !w.oneIn(4) {
		ep.firstSendIndex = c.sentCount
	}
	members := ep.group.Members()
	if len(members) == 0 {
		return
	}
	ep.leader = members[w.rand.Below(int64(len(members)))]
	w.drawRestrictions(c, &ep)
	w.makeMove(c, w.firstMove(c, &ep))
	for movesLeft := 1 + w.rand.Below(episodeMovesMax); movesLeft > 0 && c.brokenInvariant == 0; movesLeft-- {
		move, ok := w.nextMove(c, &ep, members[w.rand.Below(int64(len(members)))])
		if ok {
			w.makeMove(c, move)
		} else if ep.deliveriesOnly {
			break
		}
		if c.disabledRuleFired && w.oneIn(2) {
			w.deliverOldMessages(c)
		}
	}
	if lossy {
		w.loseMessages(c)
	}
}

// drawRestrictions chooses what may happen in an episode.
func (w *Walker) drawRestrictions(c *cluster, ep *episode) {
	ep.skipsCommand = w.oneIn(4)
	ep.allowsReordering = w.oneIn(4)
	ep.deliveriesOnly = !w.oneIn(4)
	ep.allowsOperations = len(c.operationKinds) > 0 && !w.oneIn(3)
	if w.oneIn(3) {
		messages := c.config.Algorithm.Protocol.Messages
		ep.blockedKind = messages[w.rand.Below(int64(len(messages)))].Kind
	}
}

// firstMove returns the move with which the leader of an episode tries to lead. If that move is a request, the
// leader gets no second request after its election.
func (w *Walker) firstMove(c *cluster, ep *episode) Move {
	if c.config.Algorithm.Protocol.Leadership == spec.LeaderNone && c.requestCount < requestsMax && !w.oneIn(4) {
		ep.skipsCommand = true
		return Move{Kind: Request, Node: ep.leader, RequestIndex: c.requestCount}
	}
	return w.drawTimeout(c, ep.leader)
}

// loseMessages drops the messages in flight on random links.
func (w *Walker) loseMessages(c *cluster) {
	lossyLinks := w.rand.Uint64() // a bit for each link
	c.inFlight = slices.DeleteFunc(c.inFlight, func(f inFlightMessage) bool {
		return lossyLinks>>(f.From*NodesMax+f.To)&1 == 1
	})
}

// deliverOldMessages delivers messages of older terms to the node of the last move. A disabled rule would often
// have refused these messages.
func (w *Walker) deliverOldMessages(c *cluster) {
	id, term := c.lastMoveNode, c.lastMessageTerm
	for range c.inFlight { // Messages that are sent during this loop do not extend it.
		i := c.oldestMessage(id)
		foundOlder := i >= 0 && c.inFlight[i].Term < term
		if !foundOlder || c.nodes[id-1].engine == nil || c.brokenInvariant != 0 {
			return
		}
		w.makeMove(c, c.inFlight[i].deliveryMove())
	}
}

// drawGroup returns a random set of nodes: on average half of them, three quarters, or all.
func (w *Walker) drawGroup(c *cluster) (group consensus.NodeSet) {
	density := 1 + w.rand.Below(3) // A node joins with probability (density+1)/4.
	for i := range c.nodes {
		if w.rand.Below(4) <= density {
			group.Add(consensus.NodeID(i + 1))
		}
	}
	return group
}

// nextMove returns the next move: one of node id, or a delivery within the group. It returns false if there is none.
func (w *Walker) nextMove(c *cluster, ep *episode, id consensus.NodeID) (Move, bool) {
	if !ep.leaderElected && c.leaders.Has(ep.leader) {
		ep.leaderElected = true
		w.regroupAfterElection(c, ep)
		if move, ok := w.drawOperation(c, ep); ok {
			return move, true
		}
		if !ep.skipsCommand && c.requestCount < requestsMax {
			return Move{Kind: Request, Node: ep.leader, RequestIndex: c.requestCount}, true
		}
	}
	if ep.allowsOperations && w.oneIn(8) {
		if move, ok := w.drawOperation(c, ep); ok {
			return move, true
		}
	}
	return w.drawOrdinaryMove(c, ep, id)
}

// regroupAfterElection keeps the group of an episode, replaces it, or isolates the leader. Each is equally likely.
func (w *Walker) regroupAfterElection(c *cluster, ep *episode) {
	switch w.rand.Below(3) {
	case 0: // From now on, another group gets the leader's messages. It may have missed the election.
		ep.group = w.drawGroup(c)
		ep.group.Add(ep.leader)
		ep.firstSendIndex = c.sentCount
	case 1:
		ep.group = consensus.SetOf(ep.leader)
	}
}

// drawOrdinaryMove usually returns a delivery within the group, and otherwise a move of node id. It returns false if no
// message can be delivered.
func (w *Walker) drawOrdinaryMove(c *cluster, ep *episode, id consensus.NodeID) (Move, bool) {
	// Of drawCount equally likely values, one is a crash, one a request, two are timeouts, and the rest are deliveries.
	const crashDraw, requestDraw, firstDeliveryDraw, drawCount = 0, 1, 4, 40
	draw := int64(firstDeliveryDraw)
	if !ep.deliveriesOnly {
		draw = w.rand.Below(drawCount)
	}
	switch {
	case c.nodes[id-1].engine == nil:
		return Move{Kind: Restart, Node: id}, true
	case draw == crashDraw:
		return Move{Kind: Crash, Node: id}, true
	case draw == requestDraw && c.requestCount < requestsMax:
		return Move{Kind: Request, Node: id, RequestIndex: c.requestCount}, true
	case draw < firstDeliveryDraw:
		return w.drawTimeout(c, id), true
	}
	i := w.drawMessage(c, ep)
	if i < 0 {
		return Move{}, false
	}
	return c.inFlight[i].deliveryMove(), true
}

// drawOperation returns a request of an operator that the leader of the episode accepts. It returns false if it finds none.
func (w *Walker) drawOperation(c *cluster, ep *episode) (Move, bool) {
	const triesMax = 3
	for tries := 0; ep.allowsOperations && c.leaders.Has(ep.leader) && tries < triesMax; tries++ {
		operations := DrawOperations(&w.rand, c.config.Algorithm.Protocol, c.operationKinds, len(c.nodes))
		if c.acceptsOperations(&c.nodes[ep.leader-1], operations) {
			return Move{Kind: Operate, Node: ep.leader, Operations: operations}, true
		}
	}
	return Move{}, false
}

// makeMove makes a move, and saves a checkpoint if the new state belongs in one of the lists.
func (w *Walker) makeMove(c *cluster, move Move) {
	if !c.tryMove(move) || c.brokenInvariant != 0 {
		return
	}
	if c.disabledRuleFired {
		w.saveCheckpoint(&w.afterDisabledRule, c)
	}
	if c.replacedByOlder {
		w.saveCheckpoint(&w.afterOlderEntry, c)
	}
	if c.addedOutcome && !w.seenOutcomes[c.outcomes] {
		w.seenOutcomes[c.outcomes] = true
		w.saveCheckpoint(&w.withNewOutcomes, c)
	}
}

// saveCheckpoint adds a copy of a cluster to a list. If the list is full, the copy replaces a random element.
func (w *Walker) saveCheckpoint(list *[]*cluster, c *cluster) {
	if len(*list) < checkpointsMax {
		*list = append(*list, c.clone())
	} else {
		(*list)[w.rand.Below(checkpointsMax)] = c.clone()
	}
}

// drawTimeout returns a move in which a random running timer of a node expires. If none is running, it picks timer 0.
func (w *Walker) drawTimeout(c *cluster, id consensus.NodeID) Move {
	timers := c.nodes[id-1].runningTimers
	for skip := w.rand.Below(int64(max(bits.OnesCount8(timers), 1))); skip > 0; skip-- {
		timers &= timers - 1 // clears the lowest bit
	}
	return Move{Kind: Timeout, Node: id, Timer: consensus.TimerID(bits.TrailingZeros8(timers) % consensus.TimersMax)}
}

// drawMessage returns the index of a random message within the group, or -1. Unless messages can overtake others, it is the
// first one on its link.
func (w *Walker) drawMessage(c *cluster, ep *episode) int {
	start := int(w.rand.Below(int64(len(c.inFlight))))
	for k := range c.inFlight {
		i := (start + k) % len(c.inFlight)
		f := &c.inFlight[i]
		if !ep.canDeliver(f) || c.nodes[f.To-1].engine == nil {
			continue
		}
		if ep.allowsReordering {
			return i
		}
		return slices.IndexFunc(c.inFlight, func(g inFlightMessage) bool {
			return g.From == f.From && g.To == f.To && ep.canDeliver(&g)
		})
	}
	return -1
}

// canDeliver reports whether a message can arrive during the episode.
func (ep *episode) canDeliver(f *inFlightMessage) bool {
	withinGroup := ep.group.Has(f.From) && ep.group.Has(f.To)
	return withinGroup && f.Kind != ep.blockedKind && f.sendIndex >= ep.firstSendIndex
}
