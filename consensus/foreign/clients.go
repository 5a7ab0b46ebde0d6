package foreign

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/check/answers"
	"parley/consensus/phrase"
	"parley/consensus/registry"
	"parley/consensus/trace"
)

// requestsMax is the largest number of requests whose answers are judged.
const requestsMax = 100_000

// judgeEvery is the number of requests after which the answers in a finished file are judged again.
const judgeEvery = 256

// clients has the clients of a trace. Their number is fixed when the trace begins. A client that appears later takes the
// place of an idle one.
type clients struct {
	names   []string
	places  []*client
	machine *consensus.MachineInfo // nil: answers are not judged
	judge   *answers.Judge
	count   int  // the number of requests so far
	dropped bool // there was no place for a request
	clipped bool // a command or a result was too long

	judged []*client // the ended requests, by the number that the judge has for each
}

// client is a client with its current or last request.
type client struct {
	id      consensus.NodeID
	name    string
	seq     uint32
	busy    bool
	shown   bool             // the request is in the part that is shown
	server  consensus.NodeID // the node that was asked
	command string
	answer  Answer
	endedAt consensus.Time
}

// admit registers the name of a client, before the trace begins.
func (c *clients) admit(name string) {
	if !slices.Contains(c.names, name) && len(c.names) < consensus.ClientsMax && len(name) <= nameMax {
		c.names = append(c.names, name)
	}
}

func (c *clients) begin(machine string) {
	for i := range c.names {
		c.places = append(c.places, &client{id: consensus.Client(i + 1)})
	}
	if m, err := registry.Machine(machine); err == nil && machine != "" {
		c.machine, c.judge = m.Info, answers.New(m)
	}
}

// placeOf returns the place of a client, or -1. If isRequest is true, a new client gets the place of an idle one.
func (c *clients) placeOf(name string, isRequest bool) int {
	i := slices.Index(c.names, name)
	if i < 0 && isRequest {
		if i = slices.IndexFunc(c.places, func(p *client) bool { return !p.busy }); i >= 0 {
			c.names[i] = name
		} else {
			c.dropped = true
		}
	}
	return i
}

// isJudging reports whether the judge has seen every request so far.
func (c *clients) isJudging() bool {
	return c.judge != nil && !c.dropped && !c.clipped && c.count <= requestsMax
}

// applyToClient makes the events of a client's record.
func (b *builder) applyToClient(r *Record) {
	i := b.clients.placeOf(r.Node, r.Request != nil)
	if i < 0 {
		return
	}
	if r.Request != nil {
		b.endRequest(i, Answer{Unknown: true})
		b.beginRequest(i, r.Request)
	}
	if r.Answer != nil {
		b.endRequest(i, *r.Answer)
	}
}

// clean returns a command or a result in a form that can be shown. It notes whether that form differs.
func (c *clients) clean(whole string) string {
	kept := clip(whole, textMax)
	c.clipped = c.clipped || kept != whole
	return kept
}

// beginRequest begins a request of the client at place i.
func (b *builder) beginRequest(i int, r *Request) {
	all, last := &b.clients, b.clients.places[i]
	c := &client{
		id: last.id, name: all.names[i], seq: last.seq + 1, busy: true, shown: b.part.isOpen(),
		server: b.idOf(r.To), command: all.clean(r.Command),
	}
	all.places[i] = c
	if all.count++; all.isJudging() {
		all.judge.Ask(c.id, c.seq, c.command)
	}
	b.emit(trace.Event{Kind: trace.Invoke, Node: c.id, Peer: c.server, B: c.seq, D: b.part.textNumber(c.command)})
	if c.server != consensus.None {
		b.deliver(b.emitSend(trace.Event{Node: c.id, Peer: c.server, Sub: uint8(consensus.KindRequest), Flags: consensus.FlagPayload}))
	}
}

// endRequest ends the request of the client at place i, if it has one.
func (b *builder) endRequest(i int, a Answer) {
	all, c := &b.clients, b.clients.places[i]
	if !c.busy {
		return
	}
	from := cmp.Or(b.idOf(a.From), c.server)
	c.busy, c.endedAt, c.answer = false, b.now, Answer{Result: all.clean(a.Result), Unknown: a.Unknown, Refused: a.Refused}
	if all.isJudging() {
		all.reportEnd(c)
	}
	if b.options.Growing || all.count%judgeEvery == 0 {
		b.judgeAnswers()
	}
	if !c.shown {
		return
	}
	if from != consensus.None && !a.Unknown {
		b.deliver(b.emitSend(trace.Event{Node: from, Peer: c.id, Sub: uint8(consensus.KindReply), Flags: consensus.FlagReply}))
	}
	e := trace.Event{Kind: trace.Answer, Node: c.id, Peer: from, B: c.seq, D: b.part.textNumber(c.answer.Result)}
	if a.Refused {
		e.Kind = trace.GiveUp
	} else if a.Unknown {
		e.Kind, e.A = trace.GiveUp, 1
	}
	b.emit(e)
}

// reportEnd tells the judge how a request has ended.
func (c *clients) reportEnd(ended *client) {
	switch number := uint32(len(c.judged)); {
	case ended.answer.Refused:
		c.judge.Refuse(ended.id, ended.seq, number)
	case ended.answer.Unknown:
		c.judge.Leave(ended.id, ended.seq)
	default:
		c.judge.Answer(ended.id, ended.seq, ended.answer.Result, number)
	}
	c.judged = append(c.judged, ended)
}

// judgeAnswers looks for the first answer that is not linearizable.
func (b *builder) judgeAnswers() {
	c := &b.clients
	if c.judge == nil || b.judge.broken[linearizability] != nil {
		return
	}
	if c.judge.Run(); len(c.judge.Anomalies) > 0 {
		wrong := c.judged[c.judge.Anomalies[0].Answer]
		why := phrase.Format("{1} asked “{2}” and got “{3}”. No order of the requests explains that.", shownName(wrong.name, "C"), wrong.command, wrong.answer.Result)
		b.judge.broken[linearizability] = &breach{wrong.endedAt, []string{why}}
	}
}
