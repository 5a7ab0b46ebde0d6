package foreign

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"unicode"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

const (
	// flightsMax is the largest number of messages that wait for their receiver.
	flightsMax = 20_000
	// kindsMax is the largest number of kinds of messages. Further ones are shown as the last.
	kindsMax = 64
	// fieldsMax is the number of a message's fields that are kept.
	fieldsMax = 24
	// searchMax is the number of equal messages in flight among which a receiver chooses.
	searchMax = 64
	// labelMax and valueMax are the numbers of characters that are kept of a kind or a field's name, and of a value.
	labelMax = 40
	valueMax = 120
)

// messageKey is the same for a sent message and the received one.
type messageKey struct {
	from, to, id string
	content      uint64 // a hash; 0 if there is an id
}

// envelope is a Message in the form that the builder needs.
type envelope struct {
	key    messageKey
	kind   string
	term   consensus.Term
	flags  consensus.MessageFlags
	fields string // see frame.Source
}

// grants reports whether the message is a positive reply of the given kind. m may be nil.
func (m *envelope) grants(kind string) bool {
	return m != nil && m.kind == kind && m.flags&consensus.FlagYes != 0
}

// envelopeOf returns the envelope of a message that a node sends or receives. It returns nil if there is no message, or if
// its other end is no other node.
func (b *builder) envelopeOf(m *Message, node string, sent bool) *envelope {
	if m == nil {
		return nil
	}
	key, other := messageKey{from: m.From, to: node, id: m.ID}, m.From
	if sent {
		key.from, key.to, other = node, m.To, m.To
	}
	if other == node || !b.admitNode(other) {
		return nil
	}
	e := &envelope{key: key, kind: m.Kind, term: consensus.Term(m.Term), fields: fieldsOf(m)}
	switch {
	case m.OK != nil && *m.OK:
		e.flags = consensus.FlagReply | consensus.FlagYes
	case m.OK != nil:
		e.flags = consensus.FlagReply | consensus.FlagNo
	case strings.HasSuffix(m.Kind, " reply"):
		e.flags = consensus.FlagReply
	}
	if m.ID == "" {
		e.key.content = consensus.Hash([]byte(m.Kind+"\n"+e.fields)) ^ consensus.Mix(m.Term<<8|uint64(e.flags))
	}
	if m.Entries > 0 {
		e.flags |= consensus.FlagPayload
	}
	return e
}

// fieldsOf returns the fields of a message as a text.
func fieldsOf(m *Message) string {
	var text strings.Builder
	names := slices.Sorted(maps.Keys(m.Fields))
	for _, name := range names[:min(len(names), fieldsMax)] {
		value, isText := m.Fields[name].(string)
		if !isText {
			encoded, _ := json.Marshal(m.Fields[name]) // a value that JSON cannot hold is shown as nothing
			value = string(encoded)
		}
		text.WriteString(clip(name, labelMax) + "\t" + clip(value, valueMax) + "\n")
	}
	return text.String()
}

// flight is a message that was sent.
type flight struct {
	key      messageKey
	from, to *node
	sent     consensus.Time
	ended    bool
	cause    trace.Cause   // why it will not arrive, as far as that was known when it was sent
	event    *pendingEvent // its Send; nil: it is not shown
}

// network has the messages whose fate is not known yet.
type network struct {
	flights map[messageKey][]*flight
	byAge   []*flight
	latency consensus.Duration // a moving average
	kinds   []consensus.MessageInfo
	unsent  int // the number of messages that were received and never sent
}

func (net *network) inFlight(key messageKey) bool { return len(net.flights[key]) > 0 }

// earlyBy returns by how much a time is too early for the arrival of a message.
func (net *network) earlyBy(key messageKey, t consensus.Time) consensus.Duration {
	if !net.inFlight(key) {
		return 0
	}
	return net.flights[key][0].sent - t
}

// typicalLatency returns the latency that is drawn for a message whose arrival is not in the trace.
func (net *network) typicalLatency() consensus.Duration {
	return cmp.Or(net.latency, consensus.Millisecond)
}

// chooseArrival returns which of several equal messages arrives now: the oldest that is not much slower than usual. The older
// ones are probably lost.
func (net *network) chooseArrival(equal []*flight, now consensus.Time) int {
	i := len(equal) - 1
	for i > max(0, len(equal)-searchMax) && now-equal[i-1].sent <= 2*net.latency {
		i--
	}
	return i
}

// kindNumber returns the number of a kind of message, and adds the kind if it is new.
func (net *network) kindNumber(name string) uint8 {
	name = cmp.Or(clip(name, labelMax), "message")
	i := slices.IndexFunc(net.kinds, func(m consensus.MessageInfo) bool { return m.Name == name })
	if i < 0 && len(net.kinds) < kindsMax {
		kind := consensus.KindEngine + consensus.MessageKind(len(net.kinds))
		i, net.kinds = len(net.kinds), append(net.kinds, consensus.MessageInfo{Kind: kind, Name: name, Short: initials(name)})
	}
	if i < 0 {
		i = kindsMax - 1
	}
	return uint8(net.kinds[i].Kind)
}

// initials returns the first letters of the words of a name, at most three: "RV" for "request_vote".
func initials(name string) string {
	var letters []rune
	last := ' '
	for _, r := range name {
		beginsWord := !unicode.IsLetter(last) || unicode.IsUpper(r) && unicode.IsLower(last)
		if unicode.IsLetter(r) && beginsWord && len(letters) < 3 {
			letters = append(letters, unicode.ToUpper(r))
		}
		last = r
	}
	return string(letters)
}

// showSend shows that a message is sent now. The time of its arrival is set later. It returns nil outside the part.
func (b *builder) showSend(from, to *node, m *envelope) *pendingEvent {
	if !b.part.isOpen() {
		return nil
	}
	return b.emitSend(trace.Event{Node: from.id, Peer: to.id, Sub: b.network.kindNumber(m.kind), Term: m.term, Flags: m.flags, D: b.part.textNumber(m.fields)})
}

// send puts a message of a node in flight.
func (b *builder) send(n *node, m *envelope) {
	net, to := &b.network, b.node(m.key.to)
	if to == nil {
		return
	}
	f := &flight{key: m.key, from: n, to: to, sent: b.now, event: b.showSend(n, to, m)}
	if !to.up {
		f.cause = trace.CauseDown
	} else if (&trace.State{Groups: b.groups}).Partitioned(n.id, to.id) {
		f.cause = trace.CausePartition
	}
	net.flights[m.key], net.byAge = append(net.flights[m.key], f), append(net.byAge, f)
	if m.grants(RequestVoteReply) {
		b.judge.noteVote(vote{n.id, to.id, m.term, b.now})
	}
}

// receive finds the sent message that a node has received, and shows its arrival.
func (b *builder) receive(n *node, m *envelope) {
	net, from := &b.network, b.node(m.key.from)
	if from == nil {
		return
	}
	if m.grants(RequestVoteReply) {
		b.judge.noteVote(vote{from.id, n.id, m.term, b.now})
	}
	var event *pendingEvent
	if equal := net.flights[m.key]; len(equal) > 0 {
		i := net.chooseArrival(equal, b.now)
		f := equal[i]
		removeAt(net.flights, m.key, i)
		f.ended, event = true, f.event
		if latency := min(b.now-f.sent, skewMax); len(equal) == 1 { // Among equal messages, the choice was a guess.
			net.latency = (15*cmp.Or(net.latency, latency) + latency) / 16
		}
	} else {
		net.unsent++
	}
	if event == nil { // The message was sent before the trace or the part began.
		event = b.showSend(from, n, m)
	}
	b.deliver(event)
}

// lossTimeout returns how long a message may take before it counts as lost.
func (b *builder) lossTimeout() consensus.Duration {
	if b.order.logical { // Logical times do not show that a message is late.
		return scenario.RunMax
	}
	if b.options.Growing {
		return consensus.Second
	}
	return 2 * skewMax
}

// expireFlights ends the flights that have lasted too long at the time now. At the end of the trace it ends all flights.
func (b *builder) expireFlights(now consensus.Time) {
	for net := &b.network; len(net.byAge) > 0; net.byAge = net.byAge[1:] {
		f := net.byAge[0]
		crowded := len(net.byAge) > flightsMax || len(b.part.pending) > pendingMax
		if !f.ended && !crowded && !b.source.Done && now-f.sent < b.lossTimeout() {
			break
		}
		if net.byAge[0] = nil; f.ended {
			continue
		}
		removeAt(net.flights, f.key, slices.Index(net.flights[f.key], f))
		if f.event == nil {
			continue
		}
		f.event.setArrival(f.event.T + net.typicalLatency())
		switch {
		case !b.has.received || b.order.byName[f.to.name] == nil: // The trace has no arrivals at this node.
			f.event.end = trace.Deliver
		case now-f.sent > 4*net.typicalLatency() || !b.source.Done:
			f.event.end, f.event.cause = trace.Loss, f.cause
		}
	}
	b.part.drain()
}
