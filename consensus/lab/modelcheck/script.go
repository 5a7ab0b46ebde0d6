package modelcheck

import (
	"cmp"
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/sorting"
)

// The times in the script of a schedule (a sequence of moves). To lose a message, its link is cut one tick before it is
// sent. A cut stops only messages that are less than halfway, and movePause ensures that earlier messages are further.
const (
	messageLatency = 10 * consensus.Millisecond
	movePause      = 6 * consensus.Millisecond // the time between two moves of a node
	tick           = 1 * consensus.Millisecond // the smallest difference between two times
)

// TimelessSetup returns a setup in which nothing happens by itself: timers are long, and clients wait. So the
// actions of a script decide everything.
func TimelessSetup(s scenario.Setup, p *spec.Protocol) scenario.Setup {
	s.Parameters = scenario.Defaults().Parameters
	d := &s.Parameters
	d[scenario.Latency] = int64(messageLatency)
	d[scenario.Patience] = int64(scenario.PatienceMax)
	d[scenario.Jitter], d[scenario.DiskTime], d[scenario.Pace] = 0, 0, 0
	s.Options = slices.DeleteFunc(slices.Clone(s.Options), func(o scenario.Option) bool { return isTimeSpan(p, o.Name) })
	for i := range p.Options {
		if o := &p.Options[i]; isTimeSpan(p, o.Name) {
			s.Options = append(s.Options, scenario.Option{Name: o.Name, Value: o.Max})
		}
	}
	return s
}

// isTimeSpan reports whether an option is a span of time.
func isTimeSpan(p *spec.Protocol, name string) bool {
	return slices.ContainsFunc(p.Options, func(o spec.OptionInfo) bool { return o.Name == name && o.Unit == "ms" })
}

// Move is something that happens to a node.
type Move struct {
	Kind         Kind
	Node         consensus.NodeID
	Timer        consensus.TimerID
	RequestIndex int                   // the request that arrives; see nthRequest
	Operations   []consensus.Operation // what an operator asks for
	MessageIndex int                   // the message that arrives, as an index into all that were sent
	Receivers    []consensus.NodeID    // of the messages that the node sends in this move

	// These fields identify the message that arrives, see cluster.findMessage.
	messageHash uint64
	messageFrom consensus.NodeID
	messageKind consensus.MessageKind
}

// sentMessage is a message that was sent on a schedule.
type sentMessage struct {
	from, to     consensus.NodeID
	sentAt       consensus.Time
	arrivesAt    consensus.Time // never, if the message does not arrive
	stoppedByCut bool
}

const never consensus.Time = -1

// halfwayTime returns the time after which a cut cannot stop the message.
func (m *sentMessage) halfwayTime() consensus.Time { return m.sentAt + (m.arrivesAt-m.sentAt)/2 }

// scriptOf returns a script that makes a World take these moves. Moves of different nodes happen at the same time if
// neither depends on the other. If hasAsyncWrites is set, no write becomes durable during the run.
func scriptOf(config sim.Config, moves []Move, hasAsyncWrites bool) (scenario.Script, error) {
	script := scenario.Script{Setup: TimelessSetup(config.Setup, config.Algorithm.Protocol)}
	if hasAsyncWrites {
		script.Setup.Parameters[scenario.DiskTime] = int64(scenario.LatencyMax)
	}
	script.Setup.Clients = 0
	messages, err := addMoveActions(&script, config, moves)
	if err != nil {
		return script, err
	}
	script.Actions = append(script.Actions, cutActions(messages, script.Duration)...)
	sorting.StableFunc(script.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	err = addMessageActions(&script, config, messages)
	return script, err
}

// addMoveActions gives each move its earliest time, and adds the action that causes it. The script gets as much time and
// as many clients as the moves need. The result is the messages that the moves send.
func addMoveActions(script *scenario.Script, config sim.Config, moves []Move) (messages []*sentMessage, err error) {
	seenRequests := map[int]bool{}
	var lastMoveAt [NodesMax + 1]consensus.Time
	for i := range moves {
		move := &moves[i]

		// No move is earlier than messageLatency, because a client must have time to send a request that arrives then.
		at := max(lastMoveAt[move.Node]+movePause, messageLatency)
		switch move.Kind {
		case Deliver:
			m := messages[move.MessageIndex]
			at = max(at, m.sentAt+messageLatency)
			m.arrivesAt = at
		case Request:
			if seenRequests[move.RequestIndex] {
				return nil, errors.New("a client sends more than one request")
			}
			req := nthRequest(&config, len(seenRequests))
			seenRequests[move.RequestIndex] = true
			script.Actions = append(script.Actions, scenario.Action{
				At:   at - messageLatency, // The client sends it earlier, so that it arrives in time.
				Kind: scenario.Request, Node: req.Client, Peer: move.Node, Text: string(req.Command),
			})
			script.Setup.Clients = min(len(seenRequests), consensus.ClientsMax)
		default:
			if action := move.nodeAction(config.Algorithm.Protocol); action.Kind != 0 {
				action.At = at
				script.Actions = append(script.Actions, action)
			}
		}

		lastMoveAt[move.Node] = at
		script.Duration = max(script.Duration, at)
		for _, to := range move.Receivers {
			messages = append(messages, &sentMessage{from: move.Node, to: to, sentAt: at, arrivesAt: never})
		}
	}
	return messages, nil
}

// nodeAction returns the action for a move that is neither a Deliver nor a Request, without its time.
func (move *Move) nodeAction(p *spec.Protocol) scenario.Action {
	action := scenario.Action{Node: move.Node}
	switch move.Kind {
	case Timeout:
		action.Kind, action.Timer = scenario.Timeout, move.Timer
	case Crash:
		action.Kind = scenario.Crash
	case Restart:
		action.Kind = scenario.Restart
	case Operate:
		action = scenario.NewOperate(p, move.Operations...)
		action.Peer = move.Node
	}
	return action
}

// cutActions returns cuts and heals that stop messages which never arrive. It sets stoppedByCut in these messages.
func cutActions(messages []*sentMessage, end consensus.Time) (actions []scenario.Action) {
	var links [NodesMax + 1][NodesMax + 1][]*sentMessage
	for _, m := range messages {
		if m.sentAt+messageLatency <= end {
			links[m.from][m.to] = append(links[m.from][m.to], m)
		}
	}
	for from := range links {
		for _, onLink := range links[from] {
			actions = append(actions, cutsOfLink(onLink)...)
		}
	}
	return actions
}

// cutsOfLink is cutActions for the messages of one link. It never stops a message that must arrive.
func cutsOfLink(messages []*sentMessage) (actions []scenario.Action) {
	isCut := false
	for i := 0; i < len(messages); {
		first := messages[i]
		next, anyArrives := i, false // One step can send several messages, and a cut stops all or none of them.
		for ; next < len(messages) && messages[next].sentAt == first.sentAt; next++ {
			anyArrives = anyArrives || messages[next].arrivesAt != never
		}
		action := scenario.Action{At: first.sentAt - tick, Kind: scenario.Heal, Node: first.from, Peer: first.to}
		wouldBeStopped := func(m *sentMessage) bool { return m.arrivesAt != never && m.halfwayTime() > action.At }
		switch {
		case anyArrives && isCut:
			isCut = false
			actions = append(actions, action)
		case !anyArrives && !isCut && !slices.ContainsFunc(messages[:i], wouldBeStopped):
			isCut = true
			action.Kind = scenario.Cut
			actions = append(actions, action)
		}
		for ; i < next; i++ {
			messages[i].stoppedByCut = isCut
		}
	}
	return actions
}

// addMessageActions adds a Hold action for each message that arrives late, and a Drop action for each lost message that
// no cut stops. These actions need the IDs of the Send events, so it plays the script in a World.
func addMessageActions(script *scenario.Script, config sim.Config, messages []*sentMessage) error {
	var bySender [NodesMax + 1][]*sentMessage
	for _, m := range messages {
		bySender[m.from] = append(bySender[m.from], m)
	}

	config.Setup = script.Setup
	world, err := sim.New(config)
	if err != nil {
		return err
	}
	if err := world.Schedule(script.Actions); err != nil {
		return err
	}

	const noEventLimit = 0

	// A message has an ID only once it is sent, and must be held or dropped before it arrives. So the World advances by ticks.
	for at := consensus.Time(0); at <= script.Duration; at += tick {
		world.RunUntil(at, noEventLimit)
		_, events := world.Drain()

		var actions []scenario.Action
		for i := range events {
			e := &events[i]
			isSendBetweenNodes := e.Kind == trace.Send && e.Node.IsNode() && e.Peer.IsNode()
			if !isSendBetweenNodes || len(bySender[e.Node]) == 0 {
				continue
			}

			m := bySender[e.Node][0]
			bySender[e.Node] = bySender[e.Node][1:]
			switch normalArrival := m.sentAt + messageLatency; {
			case m.arrivesAt == never && !m.stoppedByCut && normalArrival <= script.Duration:
				actions = append(actions, scenario.Action{Kind: scenario.Drop, Message: e.ID})
			case m.arrivesAt > normalArrival:
				delay := m.arrivesAt - normalArrival
				actions = append(actions, scenario.Action{Kind: scenario.Hold, Message: e.ID, Value: int64(delay)})
			}
		}

		for _, a := range actions {
			if err := world.Act(a); err != nil {
				return err
			}
		}
	}

	script.Actions = world.Actions()
	return nil
}
