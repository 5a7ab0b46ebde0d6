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

// In the game "Who is it?" (frame.Game) the relay draws a traitor among the members who run a node. An owner
// advances the stages, and only the traitor acts on the run. Until the game is over, each tab gets a trace of its own,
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
func (r *Room) newGame(now RealTime, owner *member) error {
	return r.loadRun(now, owner, frame.Load{Script: "title " + gameTitle + "\n" + gameScript}, frame.GameLobby)
}

// advanceGame takes the game to its next stage, at an owner's request.
func (r *Room) advanceGame(owner *member) error {
	g := &r.game
	if !g.Stage.IsSecret() {
		return errors.New("the room plays no game now")
	}
	if g.Stage == frame.GameLobby {
		if err := r.beginGame(); err != nil {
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
		r.addQuestion(question{Question: frame.Question{Kind: frame.QuestionWhoLies}, Before: math.MaxInt64})
	case frame.GameOver:
		r.revealTraitor(owner)
	default:
		r.queueTurnRequest(owner, g.Stage.Turn())
	}
	r.questions.changed = true
	if r.state != frame.Over {
		r.state = frame.Playing
	}
	r.resetTarget()
	return nil
}

// queueTurnRequest queues the client request with which a turn begins. Each turn has its own client, node and key.
func (r *Room) queueTurnRequest(owner *member, turn int) {
	number := strconv.Itoa(turn)
	key := string(rune('a' + turn - 1))
	r.queueGameAction(owner, "request c"+number+" via n"+number+": set "+key+" blue")
}

// beginGame gives the nodes to the players, draws the traitor, and sets the pace of the game.
func (r *Room) beginGame() error {
	players := r.eligiblePlayers()
	if len(players) < 2 {
		return errors.New("the game needs at least two people besides the owner, and is best with four or more")
	}
	rand.Shuffle(len(players), func(i, j int) { players[i], players[j] = players[j], players[i] })
	seats := r.seatPlayers(players)
	r.drawTraitor(seats)
	r.pace = gamePace
	r.skipsIdle = true
	return nil
}

// eligiblePlayers returns the connected members who are not owners. It leaves out spectators, such as a tab on a
// projector: they have no node, and do not answer questions.
func (r *Room) eligiblePlayers() []*member {
	return slices.DeleteFunc(slices.Clone(r.members), func(m *member) bool {
		isSpectator := m.isExcused && r.nodesOf(m).Len() == 0
		return m.isOwner || m.conn == nil || isSpectator
	})
}

// freeOtherSeats lets each player keep the first seat that they hold, and frees all other seats. It returns the
// players who have no seat.
func (r *Room) freeOtherSeats(players []*member) (unseated []*member) {
	unseated = slices.Clone(players)
	for i := range r.seats {
		if index := slices.Index(unseated, r.seats[i].holder); index >= 0 {
			unseated = slices.Delete(unseated, index, index+1)
		} else {
			r.setHolder(&r.seats[i], nil)
		}
	}
	return unseated
}

// seatPlayers gives each player one seat, as long as there are seats. It returns the seats that have a player.
func (r *Room) seatPlayers(players []*member) (taken []*seat) {
	unseated := r.freeOtherSeats(players)
	for i := range r.seats {
		s := &r.seats[i]
		if s.holder == nil && len(unseated) > 0 {
			r.setHolder(s, unseated[0])
			unseated = unseated[1:]
		}
		if s.holder != nil {
			taken = append(taken, s)
		}
	}
	return taken
}

// drawTraitor makes a random player the traitor, who lies to another random player from the beginning. So there is
// something to find even if the traitor does nothing.
func (r *Room) drawTraitor(seats []*seat) {
	order := rand.Perm(len(seats))
	traitor, victim := seats[order[0]], seats[order[1]]
	r.game.Traitor = traitor.node
	firstLie := scenario.NewLiar(traitor.node, consensus.TwoFaced, consensus.SetOf(victim.node))
	r.pendingOps = append(r.pendingOps, operation{kind: opGame, initiator: traitor.holder, action: firstLie})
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
func (r *Room) queueGameAction(initiator *member, line string) {
	a, err := frame.ActLine{Text: line}.Action(r.world.CurrentSetup())
	if err != nil {
		panic("room: " + err.Error())
	}
	r.pendingOps = append(r.pendingOps, operation{kind: opGame, action: a, initiator: initiator})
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
			observed.events = append(observed.events, *e)
			observed.digest = observed.digest.Add(e)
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
