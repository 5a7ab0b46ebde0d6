package room

import (
	_ "embed"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// In the game "Who is it?" (frame.Game) the relay draws a traitor among the members who run a node. An owner leads
// through the stages, and only the traitor acts on the run. Until the game is over, each tab gets a trace of its own,
// with the events of its node. Members without a node get none, and that includes the owners.

//go:embed game.txt
var gameScript string

const (
	gameTitle = "Who is it?"
	// turnTime is how far the World runs in a turn. Then it stops, and the players talk.
	turnTime = 500 * consensus.Millisecond
	// gamePace lets a turn take a few seconds.
	gamePace = uint64(50 * consensus.Millisecond)
)

// game is the state of a game. Its fields are stored.
type game struct {
	Stage   frame.Game
	Traitor consensus.NodeID
	Until   consensus.Time // the World does not pass this moment
}

// nodeTrace is the part of the trace that one node can observe.
type nodeTrace struct {
	events []trace.Event
	digest trace.Digest
	lies   *consensus.Lies // how the node lies to each other node, if it is the traitor
}

var errDuringGame = errors.New("this is not possible during the game")

// newGame begins another run, which is a game.
func (r *Room) newGame(now Moment, owner *member) error {
	return r.loadRun(now, owner, frame.Load{Script: "title " + gameTitle + "\n" + gameScript}, frame.GameLobby)
}

// advanceGame takes the game to its next stage, at an owner's request.
func (r *Room) advanceGame(owner *member) error {
	g := &r.game
	if !g.Stage.IsSecret() {
		return errors.New("the room plays no game now")
	}
	if g.Stage == frame.GameLobby {
		if err := r.dealRoles(); err != nil {
			return err
		}
	}
	g.Stage++
	g.Until = r.world.Now() + turnTime
	switch g.Stage {
	case frame.GameTraitorChosen:
		g.Until = consensus.Millisecond // the nodes start
	case frame.GameVote:
		g.Until = r.world.Now()
		r.addQuestion(question{Question: frame.Question{Kind: frame.WhoLies}, Before: math.MaxInt64})
	case frame.GameOver:
		r.revealTraitor(owner)
	default:
		turn := g.Stage.Turn() // each turn has its own client, node and key
		number, key := strconv.Itoa(turn), string(rune('a'+turn-1))
		r.queueGameAction(owner, "request c"+number+" via n"+number+": set "+key+" blue")
	}
	r.questions.changed = true
	if r.state != frame.Over {
		r.state = frame.Playing
	}
	r.resetTarget()
	return nil
}

// dealRoles gives each node to a different guest, and draws the traitor. Guests who have chosen a node come first. The traitor
// begins with a lie to one player, so that there is something to find even if they do nothing.
func (r *Room) dealRoles() error {
	guests := slices.DeleteFunc(slices.Clone(r.members), func(m *member) bool {
		return m.isOwner || m.conn == nil || m.isExcused() && r.nodesOf(m).Len() == 0 // a tab on a projector is excused
	})
	if len(guests) < 2 {
		return errors.New("the game needs at least two people besides the owner, and is best with four or more")
	}
	rand.Shuffle(len(guests), func(i, j int) { guests[i], guests[j] = guests[j], guests[i] })
	for i := range r.seats {
		if at := slices.Index(guests, r.seats[i].holder); at >= 0 {
			guests = slices.Delete(guests, at, at+1)
		} else {
			r.setHolder(&r.seats[i], nil)
		}
	}
	var players []*seat
	for i := range r.seats {
		s := &r.seats[i]
		if s.holder == nil && len(guests) > 0 {
			r.setHolder(s, guests[0])
			guests = guests[1:]
		}
		if s.holder != nil {
			players = append(players, s)
		}
	}
	order := rand.Perm(len(players))
	traitor, victim := players[order[0]], players[order[1]]
	r.game.Traitor, r.pace, r.hurryEnabled = traitor.node, gamePace, true
	firstLie := scenario.NewLiar(traitor.node, consensus.TwoFaced, consensus.SetOf(victim.node))
	r.pendingOps = append(r.pendingOps, operation{kind: opGame, initiator: traitor.holder, action: firstLie})
	return nil
}

// revealTraitor names the traitor, and sends everybody the whole run.
func (r *Room) revealTraitor(owner *member) {
	for i := range r.questions.list {
		r.revealAnswer(&r.questions.list[i], frame.Choice(r.game.Traitor))
	}
	r.queueGameAction(owner, "on tendermint.gossip") // the nodes compare the messages that they have received
	r.nodeTraces = [NodesMax + 1]nodeTrace{}
	r.resendRun()
}

// queueGameAction queues the action of a script line. The line must be valid.
func (r *Room) queueGameAction(by *member, line string) {
	a, err := frame.ActLine{Text: line}.Action(r.world.PresentSetup())
	if err != nil {
		panic("room: " + err.Error())
	}
	r.pendingOps = append(r.pendingOps, operation{kind: opGame, action: a, initiator: by})
}

// isTraitor reports whether a member is the traitor.
func (r *Room) isTraitor(m *member) bool {
	return r.game.Traitor != consensus.None && r.seat(r.game.Traitor).holder == m
}

// checkGameAction returns an error unless the action is the traitor's choice of how to lie to which nodes.
func (r *Room) checkGameAction(m *member, a *scenario.Action) error {
	setsTraitorLie := a.Kind == scenario.Liar && a.Node == r.game.Traitor && len(a.Groups) == 1
	if !r.isTraitor(m) || !setsTraitorLie {
		return errDuringGame
	}
	lies := r.nodeTraces[a.Node].lies.With(consensus.Lie(a.Value), a.Groups[0])
	if !slices.ContainsFunc(r.seats, func(s seat) bool { return s.node != a.Node && lies.To(s.node) != consensus.Honest }) {
		return errors.New("the traitor has to lie to at least one node: choose another one first")
	}
	return nil
}

// addToNodeTraces adds an event to the traces of the nodes that can observe it. All nodes observe the commands of clients.
// Events of the network are left out, because a node cannot see what happens to its messages. Its notes show what it
// has received.
func (r *Room) addToNodeTraces(e *trace.Event) {
	isNetwork := e.Kind >= trace.Send && e.Kind <= trace.Delay
	for i := range r.seats {
		id := r.seats[i].node
		isLocal := e.Node == id && !isNetwork && e.Kind != trace.Violation
		if e.Kind == trace.Invoke || isLocal {
			observed := &r.nodeTraces[id]
			observed.events, observed.digest = append(observed.events, *e), observed.digest.Add(e)
			if e.Kind == trace.Liar {
				observed.lies = observed.lies.With(consensus.Lie(e.Sub), e.NodeSet())
			}
		}
	}
}

// sendNodeTrace is sendTrace during a game. It sends no frame.Did, which would name the traitor.
func (r *Room) sendNodeTrace(c *conn) {
	observed := &r.nodeTraces[consensus.None]
	if nodes := r.nodesOf(c.member).Members(); len(nodes) > 0 && r.hasBegun() {
		observed = &r.nodeTraces[nodes[0]]
	}
	for c.eventsSent < len(observed.events) {
		end := min(c.eventsSent+chunkEventsMax, len(observed.events))
		f := frame.Events{First: uint32(c.eventsSent), FirstText: uint32(c.textsSent), Events: observed.events[c.eventsSent:end]}
		for ; c.textsSent < r.world.TextCount(); c.textsSent++ {
			f.Texts = append(f.Texts, r.world.Text(uint32(c.textsSent)))
		}
		c.eventsSent += len(f.Events)
		r.sendFrame(c, frame.Append(nil, 0, f))
	}
	if c.headVersion != r.head.version {
		c.headVersion = r.head.version
		nodeHead := frame.Head{Time: r.head.Time, EventCount: uint32(c.eventsSent), Digest: uint64(observed.digest)}
		r.sendFrame(c, frame.Append(nil, 0, nodeHead))
	}
	r.sendReplies(c)
}
