package explore

import (
	"math/bits"
	"slices"

	"parley/consensus"
	"parley/consensus/scenario"
)

// A Walker takes random ways through the states of a cluster. It gets much deeper than an Explorer. It is like a World
// whose network is hostile and chooses each next event. Make one with NewWalker.
type Walker struct {
	Walks, Moves int // the numbers of calls of Next and of moves so far

	rand consensus.Rand
	checkpoints
}

// checkpoints are the states from which a Walker continues.
type checkpoints struct {
	kept   []*cluster             // states with a new combination of rule outcomes
	seen   map[[2][64]uint16]bool // the combinations so far, see cluster.outcomes
	missed []*cluster             // states in which a rule that is off has just made a difference
	stale  []*cluster             // states in which a node has just replaced an entry by an older one
}

// Bounds of a walk. The probabilities in this file are heuristics: they change how soon a fault is found, not what
// counts as one.
const (
	movesMax   = 1600 // roughly the number of moves in one call of Next
	freshStart = 30   // the number of calls of Next after which the checkpoints are dropped, because they have become similar
	clientsMax = 16   // the largest number of requests on a way
	keptMax    = 64   // the largest number of checkpoints in each list
)

// NewWalker returns a Walker whose ways follow from the seed.
func NewWalker(seed uint64) *Walker {
	return &Walker{rand: consensus.Rand(seed)}
}

// Next tries some ways, from the beginning with this setup or from a checkpoint of an earlier way. It returns the
// first one on which a promise breaks, otherwise nil.
func (w *Walker) Next(setup scenario.Setup) (*Way, error) {
	if w.Walks++; w.seen == nil || w.Walks%freshStart == 0 {
		w.checkpoints = checkpoints{seen: map[[2][64]uint16]bool{}}
	}
	for done := 0; done < movesMax; {
		c, err := w.drawStart(setup)
		if err != nil {
			return nil, err
		}
		before := len(c.moves)
		end := before + 25<<w.rand.Below(3)
		for lossy := w.rand.Below(3); len(c.moves) < end && c.broken == 0; {
			w.runEpisode(c, w.rand.Below(4) < lossy)
		}
		done += len(c.moves) - before
		w.Moves += len(c.moves) - before
		if c.broken != 0 {
			return &Way{cluster: c}, nil
		}
	}
	return nil, nil
}

// drawStart returns the cluster at which a way starts: a copy of a checkpoint, or a new cluster.
func (w *Walker) drawStart(setup scenario.Setup) (*cluster, error) {
	list := [...][]*cluster{nil, w.kept, w.missed, w.stale, w.stale}[w.rand.Below(5)]
	if len(list) == 0 {
		return newCluster(setup)
	}
	a, b := list[w.rand.Below(int64(len(list)))], list[w.rand.Below(int64(len(list)))]
	if len(b.moves) < len(a.moves) { // A short way is easier to follow.
		a = b
	}
	c := a.clone()
	if w.rand.Below(2) == 0 {
		w.deliverLate(c)
	}
	return c, nil
}

// episode is a period in which only a group of nodes exchange messages.
type episode struct {
	group        consensus.NodeSet
	leader       consensus.NodeID      // the member that tries to lead
	led          bool                  // that member has become the leader
	skipsCommand bool                  // the new leader gets no command
	operates     bool                  // an operator may ask for something
	calm         bool                  // there are no crashes, timeouts or further commands
	reorders     bool                  // messages can overtake others
	blockedKind  consensus.MessageKind // messages of this kind do not arrive; 0: all do
	firstMessage int                   // the first message that arrives: those before it are late
}

// runEpisode lets a group of nodes exchange messages for a while, and cuts off the others. One member tries to lead,
// and gets a command as soon as it leads. So leaders change often, and most of them make some progress. If lossy is
// set, messages are lost at the end.
func (w *Walker) runEpisode(c *cluster, lossy bool) {
	var ep episode
	ep.group = w.drawGroup(c)
	if w.rand.Below(4) > 0 {
		ep.firstMessage = c.sent
	}
	members := ep.group.Members()
	if len(members) == 0 {
		return
	}
	ep.leader = members[w.rand.Below(int64(len(members)))]
	ep.skipsCommand, ep.reorders, ep.calm = w.rand.Below(4) == 0, w.rand.Below(4) == 0, w.rand.Below(4) > 0
	ep.operates = len(c.operationKinds) > 0 && w.rand.Below(3) > 0
	if w.rand.Below(3) == 0 {
		messages := c.config.Algorithm.Protocol.Messages
		ep.blockedKind = messages[w.rand.Below(int64(len(messages)))].Kind
	}
	if c.config.Algorithm.Protocol.Leaderless && c.clients < clientsMax && w.rand.Below(4) > 0 {
		ep.skipsCommand = true
		w.do(c, Move{Kind: Request, Node: ep.leader, Client: c.clients})
	} else {
		w.do(c, w.drawTimeout(c, ep.leader))
	}
	for n := 1 + w.rand.Below(64); n > 0 && c.broken == 0; n-- {
		v, ok := w.nextMove(c, &ep, members[w.rand.Below(int64(len(members)))])
		if ok {
			w.do(c, v)
		} else if ep.calm {
			break
		}
		if c.ruleMissed && w.rand.Below(2) == 0 {
			w.deliverLate(c)
		}
	}
	if lossy { // On random links, the messages in flight are lost.
		links := w.rand.Uint64()
		c.flights = slices.DeleteFunc(c.flights, func(f flight) bool { return links>>(f.From*NodesMax+f.To)&1 == 1 })
	}
}

// deliverLate delivers messages of older terms to the node of the last move. A rule that is off would often have refused these
// messages.
func (w *Walker) deliverLate(c *cluster) {
	at, term := c.at, c.term
	for range c.flights { // Messages that are sent during this loop are not late.
		i := c.oldestMessage(at)
		if i < 0 || c.flights[i].Term >= term || c.nodes[at-1].engine == nil || c.broken != 0 {
			return
		}
		w.do(c, c.flights[i].move())
	}
}

// drawGroup returns a random set of nodes.
func (w *Walker) drawGroup(c *cluster) (g consensus.NodeSet) {
	most := 1 + w.rand.Below(3)
	for i := range c.nodes {
		if w.rand.Below(4) <= most {
			g.Add(consensus.NodeID(i + 1))
		}
	}
	return g
}

// nextMove returns the next move: one of node n, or a delivery within the group. It returns false if there is none.
func (w *Walker) nextMove(c *cluster, ep *episode, n consensus.NodeID) (Move, bool) {
	if !ep.led && c.leads.Has(ep.leader) {
		ep.led = true
		switch w.rand.Below(3) {
		case 0: // from now on, other nodes hear the leader. They may have missed its election.
			ep.group, ep.firstMessage = w.drawGroup(c), c.sent
			ep.group.Add(ep.leader)
		case 1: // no other node hears the leader
			ep.group = consensus.SetOf(ep.leader)
		}
		if v, ok := w.drawOperation(c, ep); ok {
			return v, true
		}
		if !ep.skipsCommand && c.clients < clientsMax {
			return Move{Kind: Request, Node: ep.leader, Client: c.clients}, true
		}
	}
	if ep.operates && w.rand.Below(8) == 0 {
		if v, ok := w.drawOperation(c, ep); ok {
			return v, true
		}
	}
	const deliveryFrom = 4      // Lower draws are a crash, a request or a timeout.
	draw := int64(deliveryFrom) // A calm episode only delivers messages.
	if !ep.calm {
		draw = w.rand.Below(40)
	}
	switch {
	case c.nodes[n-1].engine == nil:
		return Move{Kind: Restart, Node: n}, true
	case draw == 0:
		return Move{Kind: Crash, Node: n}, true
	case draw == 1 && c.clients < clientsMax:
		return Move{Kind: Request, Node: n, Client: c.clients}, true
	case draw < deliveryFrom:
		return w.drawTimeout(c, n), true
	}
	i := w.drawMessage(c, ep)
	if i < 0 {
		return Move{}, false
	}
	return c.flights[i].move(), true
}

// drawOperation returns a request of an operator that the leader of the episode accepts. It returns false if it finds none.
func (w *Walker) drawOperation(c *cluster, ep *episode) (Move, bool) {
	for tries := 0; ep.operates && c.leads.Has(ep.leader) && tries < 3; tries++ {
		operations := DrawOperations(&w.rand, c.config.Algorithm.Protocol, c.operationKinds, len(c.nodes))
		if c.accepts(&c.nodes[ep.leader-1], operations) {
			return Move{Kind: Operate, Node: ep.leader, Operations: operations}, true
		}
	}
	return Move{}, false
}

// do makes a move, and keeps the cluster if something new or interesting happened.
func (w *Walker) do(c *cluster, v Move) {
	if !c.do(v) || c.broken != 0 {
		return
	}
	if c.ruleMissed {
		w.keep(&w.missed, c)
	}
	if c.replacedByOlder {
		w.keep(&w.stale, c)
	}
	if c.newOutcome && !w.seen[c.outcomes] {
		w.seen[c.outcomes] = true
		w.keep(&w.kept, c)
	}
}

// keep adds a copy of a cluster to a list, which has at most keptMax.
func (w *Walker) keep(list *[]*cluster, c *cluster) {
	if len(*list) < keptMax {
		*list = append(*list, c.clone())
	} else {
		(*list)[w.rand.Below(keptMax)] = c.clone()
	}
}

// drawTimeout returns a move in which a random timer of a node expires.
func (w *Walker) drawTimeout(c *cluster, n consensus.NodeID) Move {
	timers := c.nodes[n-1].timers
	for skip := w.rand.Below(int64(max(bits.OnesCount8(timers), 1))); skip > 0; skip-- {
		timers &= timers - 1 // clears the lowest bit
	}
	return Move{Kind: Timeout, Node: n, Timer: consensus.TimerID(bits.TrailingZeros8(timers) % 8)}
}

// drawMessage returns the index of a random message within the group, or -1. Unless messages can overtake others, it is the
// first one on its link.
func (w *Walker) drawMessage(c *cluster, ep *episode) int {
	from := int(w.rand.Below(int64(len(c.flights))))
	for k := range c.flights {
		i := (from + k) % len(c.flights)
		f := &c.flights[i]
		if !ep.delivers(f) || c.nodes[f.To-1].engine == nil {
			continue
		}
		if ep.reorders {
			return i
		}
		return slices.IndexFunc(c.flights, func(g flight) bool { return g.From == f.From && g.To == f.To && ep.delivers(&g) })
	}
	return -1
}

// delivers reports whether a message can arrive during the episode.
func (ep *episode) delivers(f *flight) bool {
	return f.Kind != ep.blockedKind && f.number >= ep.firstMessage && ep.group.Has(f.From) && ep.group.Has(f.To)
}
