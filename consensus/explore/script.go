package explore

import (
	"cmp"
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/sim"
	"parley/consensus/trace"
)

// The times in the script of a way. A link is cut one tick before a node sends. The node's earlier messages are more
// than halfway by then, so the cut does not stop them.
const (
	messageTime = 10 * consensus.Millisecond // how long a message takes
	movePause   = 6 * consensus.Millisecond  // the time between two moves of a node
	tick        = 1 * consensus.Millisecond  // the smallest difference between two times
)

// Timeless returns a setup in which nothing happens by itself: timers are long, and clients wait. So the
// actions of a script decide everything.
func Timeless(s scenario.Setup, p *consensus.Protocol) scenario.Setup {
	s.Dials = scenario.Defaults().Dials
	d := &s.Dials
	d[scenario.Latency], d[scenario.Jitter], d[scenario.DiskTime] = int64(messageTime), 0, 0
	d[scenario.Pace], d[scenario.Patience] = 0, int64(scenario.PatienceMax)
	s.Options = slices.DeleteFunc(slices.Clone(s.Options), func(o scenario.Option) bool { return isTimeSpan(p, o.Name) })
	for i := range p.Options {
		if o := &p.Options[i]; isTimeSpan(p, o.Name) {
			s.Options = append(s.Options, scenario.Option{Name: o.Name, Value: o.Max})
		}
	}
	return s
}

// isTimeSpan reports whether an option is a span of time.
func isTimeSpan(p *consensus.Protocol, name string) bool {
	return slices.ContainsFunc(p.Options, func(o consensus.OptionInfo) bool { return o.Name == name && o.Unit == "ms" })
}

// Move is something that happens to a node.
type Move struct {
	Kind       Kind
	Node       consensus.NodeID
	Timer      consensus.TimerID
	Client     int                   // the number of the request that arrives, from 0; see request
	Operations []consensus.Operation // what an operator asks for
	Message    int                   // the message that arrives, as an index into all that were sent
	Sends      []consensus.NodeID    // the receivers of the messages that the node sends in this move

	// These fields identify the message that arrives, see cluster.findMessage.
	hash uint64
	from consensus.NodeID
	kind consensus.MessageKind
}

// sentMessage is a message that was sent on a way.
type sentMessage struct {
	from, to consensus.NodeID
	sent     consensus.Time
	due      consensus.Time // when it arrives; never: it does not
	lost     bool           // a cut of its link stops it
}

const never consensus.Time = -1

// halfway returns when a cut cannot stop the message any more.
func (m *sentMessage) halfway() consensus.Time { return m.sent + (m.due-m.sent)/2 }

// scriptOf returns the run of a way. Moves of different nodes happen at the same time if neither depends on the other.
// If loose is set, no write becomes durable during the run.
func scriptOf(c sim.Config, moves []Move, loose bool) (scenario.Script, error) {
	script := scenario.Script{Setup: Timeless(c.Setup, c.Algorithm.Protocol)}
	if loose {
		script.Setup.Dials[scenario.DiskTime] = int64(scenario.LatencyMax)
	}
	script.Setup.Clients = 0
	clients := map[int]bool{}
	var messages []*sentMessage
	var last [NodesMax + 1]consensus.Time
	for i := range moves {
		v := &moves[i]
		at := max(last[v.Node]+movePause, messageTime)
		action := scenario.Action{Node: v.Node}
		switch v.Kind {
		case Deliver:
			m := messages[v.Message]
			at = max(at, m.sent+messageTime)
			m.due = at
		case Timeout:
			action.Kind, action.Timer = scenario.Timeout, v.Timer
		case Request:
			n := len(clients)
			if clients[v.Client] {
				return script, errors.New("a client asks several times")
			}
			clients[v.Client] = true
			q := request(c.Machine.Info, n)
			action = scenario.Action{Kind: scenario.Request, Node: q.Client, Peer: v.Node, Text: string(q.Command)}
			script.Setup.Clients = max(script.Setup.Clients, min(n+1, consensus.ClientsMax))
		case Crash:
			action.Kind = scenario.Crash
		case Restart:
			action.Kind = scenario.Restart
		case Operate:
			action = scenario.NewOperate(c.Algorithm.Protocol, v.Operations...)
			action.Peer = v.Node
		}
		action.At = at
		if v.Kind == Request { // The client sends it earlier, so that it arrives in time.
			action.At -= messageTime
		}
		if action.Kind != 0 {
			script.Actions = append(script.Actions, action)
		}
		last[v.Node] = at
		script.For = max(script.For, at)
		for _, to := range v.Sends {
			messages = append(messages, &sentMessage{from: v.Node, to: to, sent: at, due: never})
		}
	}
	script.Actions = append(script.Actions, cutActions(messages, script.For)...)
	slices.SortStableFunc(script.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	return script, addMessageActions(&script, c, messages)
}

// cutActions returns cuts and heals that stop messages which never arrive. It sets lost in the messages that they stop.
func cutActions(messages []*sentMessage, end consensus.Time) (actions []scenario.Action) {
	var links [NodesMax + 1][NodesMax + 1][]*sentMessage
	for _, m := range messages {
		if m.sent+messageTime <= end {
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

// cutsOfLink is cutActions for the messages of one link. It cuts the link only if that stops no message that must arrive.
func cutsOfLink(messages []*sentMessage) (actions []scenario.Action) {
	cut := false
	for i := 0; i < len(messages); {
		first := messages[i]
		next, arrives := i, false // One step can send several messages, and a cut stops all or none of them.
		for ; next < len(messages) && messages[next].sent == first.sent; next++ {
			arrives = arrives || messages[next].due != never
		}
		action := scenario.Action{At: first.sent - tick, Kind: scenario.Heal, Node: first.from, Peer: first.to}
		wouldBeStopped := func(m *sentMessage) bool { return m.due != never && m.halfway() > action.At }
		switch {
		case arrives && cut:
			cut = false
			actions = append(actions, action)
		case !arrives && !cut && !slices.ContainsFunc(messages[:i], wouldBeStopped):
			cut, action.Kind = true, scenario.Cut
			actions = append(actions, action)
		}
		for ; i < next; i++ {
			messages[i].lost = cut
		}
	}
	return actions
}

// addMessageActions holds the messages that arrive late, and drops those that never arrive and that no cut stops. These
// actions need the send numbers of the messages, so it plays the script in a World.
func addMessageActions(script *scenario.Script, c sim.Config, messages []*sentMessage) error {
	var sent [NodesMax + 1][]*sentMessage // by sender
	for _, m := range messages {
		sent[m.from] = append(sent[m.from], m)
	}
	c.Setup = script.Setup
	w, err := sim.New(c)
	if err != nil {
		return err
	}
	if err := w.Schedule(script.Actions); err != nil {
		return err
	}
	for at := consensus.Time(0); at <= script.For; at += tick {
		w.RunUntil(at, 0)
		_, events := w.Drain()
		var actions []scenario.Action
		for i := range events {
			e := &events[i]
			if e.Kind != trace.Send || !e.Node.IsNode() || !e.Peer.IsNode() || len(sent[e.Node]) == 0 {
				continue
			}
			m := sent[e.Node][0]
			sent[e.Node] = sent[e.Node][1:]
			switch due := m.sent + messageTime; {
			case m.due == never && !m.lost && due <= script.For:
				actions = append(actions, scenario.Action{Kind: scenario.Drop, Message: e.ID})
			case m.due > due:
				actions = append(actions, scenario.Action{Kind: scenario.Hold, Message: e.ID, Value: int64(m.due - due)})
			}
		}
		for _, a := range actions {
			if err := w.Act(a); err != nil {
				return err
			}
		}
	}
	script.Actions = w.Actions()
	return nil
}
