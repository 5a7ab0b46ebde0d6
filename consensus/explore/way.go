package explore

import (
	"slices"

	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// Way is a sequence of moves that breaks a promise.
type Way struct {
	*cluster
	// The next attempt of Shorten leaves out moves[from:from+size]: those of one node, or all if node is None.
	size, from int
	node       consensus.NodeID
	before     *cluster // the cluster before moves[from], so that its moves need not be done again
	shorter    bool     // the way has become shorter in this round
}

// Broke returns the ID of the invariant that breaks.
func (w *Way) Broke() string { return w.config.Algorithm.Protocol.Invariants[w.broken-1].ID }

// Len returns the number of moves.
func (w *Way) Len() int { return len(w.moves) }

// Script returns the run of the way.
func (w *Way) Script() (scenario.Script, error) { return scriptOf(w.config, w.moves, w.loose) }

// Shorten tries to leave out some moves, many at a time first, and keeps the shorter way if the same
// promise breaks. It returns false when no single move can be left out any more.
func (w *Way) Shorten() bool {
	if (w.before == nil || w.from >= len(w.moves)) && !w.beginRound() {
		return false
	}
	from, to := w.from, min(w.from+w.size, len(w.moves))
	c := w.before.clone()
	for i, v := range w.moves[from:] {
		leftOut := from+i < to && (w.node == consensus.None || w.node == v.Node)
		if !leftOut && c.broken == 0 {
			c.do(v)
		}
	}
	if c.broken == w.broken && len(c.moves) < len(w.moves) {
		w.cluster, w.shorter, w.from = c, true, len(w.before.moves)
		return true
	}
	for _, v := range w.moves[from:to] {
		w.before.do(v)
	}
	w.from = to
	return true
}

// beginRound begins another pass of Shorten over the moves: for the next node, or with half the size. It returns false
// if the last pass has tried single moves without success.
func (w *Way) beginRound() bool {
	switch {
	case w.size == 0:
		w.size = max(len(w.moves)/2, 1)
	case int(w.node) < len(w.nodes) && w.size >= 4:
		w.node++
	case w.size == 1 && !w.shorter:
		return false
	default:
		w.size = max(w.size/2, 1)
		w.node, w.shorter = consensus.None, false
	}
	var err error
	w.before, err = newCluster(w.config.Setup)
	w.from = 0
	return err == nil
}

// Follow plays a run and returns the way that it takes. It returns nil if no promise breaks on that way, because the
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
	w, err := registry.Start(script)
	if err != nil {
		return nil, err
	}
	var lastRequest [consensus.ClientsMax]uint32 // by client: the number of its last request
	var unsent [consensus.NodesMax + 1][]flight  // by node: messages that it has sent on the way, but not yet in the World
	inWorld := map[uint32]flight{}               // by send number in the World: the same message on the way
	for c.broken == 0 {
		w.RunUntil(script.For, followBatch)
		_, events := w.Drain()
		if len(events) == 0 {
			return nil, nil
		}
		for i := range events {
			e := &events[i]
			v := Move{Node: e.Node}
			switch e.Kind {
			case trace.Invoke:
				if e.Node.IsClient() {
					lastRequest[e.Node-consensus.ClientFirst] = e.B
				}
			case trace.Send:
				if e.Node.IsNode() && e.Peer.IsNode() && len(unsent[e.Node]) > 0 {
					inWorld[e.ID], unsent[e.Node] = unsent[e.Node][0], unsent[e.Node][1:]
				}
			case trace.Deliver:
				if e.Peer.IsClient() {
					from := int(e.Peer - consensus.ClientFirst)
					v.Kind, v.Client = Request, int(lastRequest[from]-1)*consensus.ClientsMax+from
				} else if f, ok := inWorld[e.ID]; ok {
					v = f.move()
				}
			case trace.TimerFire:
				v.Kind, v.Timer = Timeout, consensus.TimerID(e.Sub)
			case trace.Boot:
				v.Kind = Restart // do ignores it if the node is up.
			case trace.Crash:
				v.Kind, unsent[e.Node] = Crash, nil
			case trace.Operate:
				v.Kind = Operate
				v.Operations, _ = script.Actions[e.ID-1].Operations(w.Protocol()) // the World has checked them
			}
			if v.Kind == 0 || !v.Node.IsNode() || c.broken != 0 {
				continue
			}
			before := len(c.flights)
			taken := 0 // a delivery takes its message out of c.flights
			if v.Kind == Deliver {
				taken = 1
			}
			if c.do(v) {
				unsent[v.Node] = append(unsent[v.Node], c.flights[before-taken:]...)
			}
		}
	}
	return &Way{cluster: c}, nil
}

// followBatch is the number of events that Follow takes from the World at once.
const followBatch = 4096

// cluster is the state of all nodes and messages after some moves.
type cluster struct {
	nodeRunner
	nodes   []node // by NodeID-1
	flights []flight
	sent    int // number of messages sent so far
	clients int // the number of the next request, from 0
	watch   trace.Watcher
	moves   []Move
	broken  uint8 // the number of the broken invariant, from 1; 0: none is broken
	// outcomes has two sets of the outcomes of rules, with a bit for each outcome of each rule. The first set has all
	// outcomes so far. The second has those since a rule that is off first made a difference.
	outcomes   [2][64]uint16
	newOutcome bool                  // the last move has added an outcome
	ruleMissed bool                  // a rule that is off has made a difference in the last move
	at         consensus.NodeID      // the node of the last move
	term       consensus.Term        // the term of the message that the last move delivered
	logs       [8][NodesMax]logEntry // by index-1 and NodeID-1: the first entries of each log
	// replacedByOlder says that the last move has replaced an entry by one of an older term.
	replacedByOlder bool
	leads           consensus.NodeSet // the nodes that are leaders
}

// logEntry identifies an entry of a log.
type logEntry struct {
	term    consensus.Term
	request uint32 // the client and the number of its request
}

// flight is a message in flight.
type flight struct {
	consensus.Message
	number int    // its position among all messages, from 0
	hash   uint64 // moves name the message by its hash, so they mean the same when other moves are left out
}

// move returns the arrival of the message.
func (f *flight) move() Move {
	return Move{Kind: Deliver, Node: f.To, hash: f.hash, from: f.From, kind: f.Kind}
}

// newCluster returns a cluster whose nodes have started.
func newCluster(setup scenario.Setup) (*cluster, error) {
	r, err := newNodeRunner(setup)
	if err != nil {
		return nil, err
	}
	c := &cluster{nodeRunner: r, nodes: make([]node, setup.Nodes), watch: r.config.Watch}
	for i := range c.nodes {
		id := consensus.NodeID(i + 1)
		c.nodes[i] = node{id: id, disk: setup.Disks[id]}
		c.do(Move{Kind: Restart, Node: id})
	}
	c.moves = nil
	return c, nil
}

func (c *cluster) clone() *cluster {
	d := *c
	d.nodes, d.flights = slices.Clone(c.nodes), slices.Clone(c.flights)
	for i := range d.nodes {
		if n := &d.nodes[i]; n.engine != nil {
			n.engine = n.engine.Clone()
		}
	}
	d.watch, d.moves = c.watch.Clone(), slices.Clip(c.moves)
	c.moves = slices.Clip(c.moves)
	return &d
}

// do makes a move. It returns false if the move is impossible.
func (c *cluster) do(v Move) bool {
	n := &c.nodes[v.Node-1]
	c.newOutcome, c.ruleMissed, c.replacedByOlder, c.at, c.term = false, false, false, v.Node, 0
	if up := n.engine != nil; up == (v.Kind == Restart) {
		return false
	}
	var message consensus.Message
	switch v.Kind {
	case Crash:
		c.leads.Remove(v.Node)
	case Timeout:
		if n.timers>>v.Timer&1 == 0 {
			return false
		}
	case Operate:
		if !c.accepts(n, v.Operations) {
			return false
		}
	case Request:
		c.clients = max(c.clients, v.Client+1)
	case Deliver:
		k := c.findMessage(&v)
		if k < 0 {
			return false
		}
		v.Message, message, c.term = c.flights[k].number, c.flights[k].Message, c.flights[k].Term
		c.flights = slices.Delete(c.flights, k, k+1)
	}
	var fx consensus.Effects
	c.step(n, v, message, &fx, c.observe)
	v.Sends = nil
	for i := range fx.Messages { // the effects are not used again, so the data stays
		m := &fx.Messages[i]
		c.flights = append(c.flights, flight{*m, c.sent, messageHash(m)})
		c.sent++
		v.Sends = append(v.Sends, m.To)
	}
	c.moves = append(c.moves, v)
	return true
}

// oldestMessage returns the index of the message to a node that has the lowest term, or -1 if there is none.
func (c *cluster) oldestMessage(to consensus.NodeID) int {
	best := -1
	for i := range c.flights {
		if f := &c.flights[i]; f.To == to && (best < 0 || f.Term < c.flights[best].Term) {
			best = i
		}
	}
	return best
}

// findMessage returns the index of the message that a move delivers, or -1 if there is none. After moves were left out,
// the message can have another term. Then it takes the first message of the same kind on the same link.
func (c *cluster) findMessage(v *Move) int {
	similar := -1
	for i := range c.flights {
		switch f := &c.flights[i]; {
		case f.hash == v.hash:
			return i
		case similar < 0 && f.From == v.from && f.To == v.Node && f.Kind == v.kind:
			similar = i
		}
	}
	return similar
}

// observe updates the cluster with an event of a move, and checks the invariants.
func (c *cluster) observe(e trace.Event) {
	if e.Kind == trace.Role {
		c.leads.Remove(e.Node)
		if c.config.Algorithm.Protocol.Roles[e.Sub].Leads {
			c.leads.Add(e.Node)
		}
	}
	if e.Kind == trace.Entry && e.A > 0 && int(e.A) <= len(c.logs) {
		have, now := &c.logs[e.A-1][e.Node-1], logEntry{e.Term, uint32(e.Peer)<<24 + e.B}
		c.replacedByOlder = c.replacedByOlder || now.term < have.term && now.request != have.request
		*have = now
	}
	if e.Kind == trace.Rule {
		c.ruleMissed = c.ruleMissed || c.settings.Off.Has(e.Rule)
		c.addOutcome(0, &e)
		if c.settings.Off.Has(e.Rule) || c.outcomes[1] != [64]uint16{} {
			c.addOutcome(1, &e)
		}
	}
	c.watch.Observe(&e, func(v trace.Event) {
		if c.broken == 0 {
			c.broken = v.Sub + 1
		}
	})
}

// addOutcome adds the outcome of a rule to one of the two sets in c.outcomes.
func (c *cluster) addOutcome(set int, e *trace.Event) {
	seen, outcome := &c.outcomes[set][e.Rule%64], uint16(1)<<(e.Sub%16)
	c.newOutcome = c.newOutcome || *seen&outcome == 0
	*seen |= outcome
}
