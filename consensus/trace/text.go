package trace

import (
	"cmp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/consensus"
	"parley/consensus/phrase"
)

// Printer writes events as lines of text, for terminals, transcripts and tests. The zero value
// writes numbers instead of names.
type Printer struct {
	Protocol *consensus.Protocol
	Texts    []string
	// Command returns the command of a client's request, or "" if it is not known. Without a command, a line has the
	// number of the request. It may be nil.
	Command func(client consensus.NodeID, seq uint32) string
	// Dial returns the name and value of a dial: "loss", "20%". It may be nil.
	Dial func(dial uint8, value int64) (name, text string)
}

// Print returns one event as a line without a newline. p may be nil.
func Print(e *Event, p *consensus.Protocol, texts []string) string {
	return string((&Printer{Protocol: p, Texts: texts}).Append(nil, e))
}

// Append adds one event as a line without a newline: the time in seconds, where it happened, the
// kind, and what happened.
//
//	0.150234567s  N2    rule          raft.election-timeout: N2 heard no leader …
func (p Printer) Append(b []byte, e *Event) []byte {
	if p.Protocol == nil {
		p.Protocol = new(consensus.Protocol)
	}
	where := "-"
	if e.Node != consensus.None {
		where = e.Node.String()
	}
	const whereColumn, kindColumn, whatColumn = 14, 20, 34
	line := padRight(seconds(e.T), whereColumn) + where
	line = padRight(line, kindColumn) + e.Kind.String()
	line = padRight(line, whatColumn) + strings.TrimLeft(p.describe(e), " ")
	return append(b, strings.TrimRight(line, " ")...)
}

// describe says what happened.
func (p *Printer) describe(e *Event) string {
	switch e.Kind {
	case Send, Deliver, Loss, Duplicate, Delay, Lie:
		return p.message(e) + describeDelivery(e)
	case TimerSet:
		return p.timer(e.Sub) + ": expires " + wideSeconds(e.A, e.B) + ", after " + consensus.Duration(Wide(e.C, e.D)).String()
	case TimerCancel, TimerFire:
		return p.timer(e.Sub)
	case Write:
		return number(e.A) + " bytes, durable " + wideSeconds(e.B, e.C)
	case Sync:
		return number(e.A) + " bytes"
	case WriteLost:
		return number(e.A) + " bytes, of which " + number(e.B) + " survived"
	case Invoke, Retry, Answer, Refuse, GiveUp:
		// The sentences of rules name a request by its number. So the line of an Invoke has both the number and the
		// command.
		if command := p.command(e.Node, e.B); command != "" && e.Kind != Invoke {
			return strconv.Quote(command) + p.describeRequest(e)
		}
		return "request " + number(e.B) + p.describeRequest(e)
	case Served:
		return p.request(e.Peer, e.B) + ": " + p.text(e.D) +
			textIf(e.Sub == ServedLost, ", without exclusion") + textIf(e.Sub == ServedRefused, ", refused")
	case Boot, Crash, Cut, Heal, Partition, Clock, Dial, Option, Switch, Refused, Pause, Wake, Wipe, Added, Removed, Operate, Liar:
		return p.describeAction(e) + textIf(e.ID != 0, " (action "+number(e.ID)+")")
	case Remark:
		return p.text(e.D)
	case Rule:
		if sentence := e.Sentence(p.Protocol); sentence != "" {
			return p.rule(e.Rule) + ": " + sentence
		}
		return p.rule(e.Rule) + " outcome " + number(e.Sub)
	case Violation:
		if int(e.Sub) < len(p.Protocol.Invariants) {
			return p.Protocol.Invariants[e.Sub].ID + ": " + e.Sentence(p.Protocol)
		}
		return "invariant " + number(e.Sub)
	}
	return p.describeNote(e)
}

// describeDelivery says what happened to a message.
func describeDelivery(e *Event) string {
	to, from := " to "+e.Peer.String(), " from "+e.Peer.String()
	switch e.Kind {
	case Send:
		return to + ", " + number(e.C) + " bytes, arrives " + wideSeconds(e.A, e.B) + textIf(e.Rule != 0, ", a lie: "+consensus.Lie(e.Rule).String())
	case Loss:
		return from + ": " + Cause(e.Rule).Description()
	case Duplicate:
		return to + ", a copy of #" + number(e.A) + ", arrives " + wideSeconds(e.B, e.C)
	case Lie:
		return to + ", the opposite of what the rules say"
	case Delay:
		return to + ", now arrives " + wideSeconds(e.A, e.B)
	}
	return from
}

// describeNote says which variable of an engine has changed.
func (p *Printer) describeNote(e *Event) string {
	index := cmp.Or(p.Protocol.IndexWord, "index") + " " + number(e.A)
	switch e.Kind {
	case Role:
		if int(e.Sub) < len(p.Protocol.Roles) {
			return p.Protocol.Roles[e.Sub].Name
		}
		return number(e.Sub)
	case Term:
		return p.Protocol.TermText(e.Term) + textIf(e.A != 0, ", "+index)
	case Vote:
		return e.Peer.String() + " in " + p.term(e.Term)
	case Tally:
		return nodeList(e.NodeSet())
	case Leader:
		return e.Peer.String()
	case Entry, Apply:
		return index + ", " + p.term(e.Term) + ", " + p.describeEntry(e) +
			textIf(e.Sub == 1 && e.Kind == Apply, ", repeated") + textIf(e.Sub == 1 && e.Kind == Entry, ", learned")
	case Truncate:
		return "from " + index
	case Commit, Compact:
		return "up to " + index
	case Chosen:
		return index
	case Members:
		return consensus.MembershipSets[int(e.Sub)%len(consensus.MembershipSets)] + " " + cmp.Or(nodeList(e.NodeSet()), "none")
	case Progress:
		return e.Peer.String() + " next " + number(e.A) + ", match " + number(e.B)
	}
	return ""
}

// describeEntry says what the entry of an Entry or Apply event holds.
func (p *Printer) describeEntry(e *Event) string {
	switch {
	case e.Peer != consensus.None:
		return p.request(e.Peer, e.B)
	case e.B == consensus.SeqRed:
		return consensus.Red
	case e.B == consensus.SeqNoOp:
		return "no-op"
	}
	return textIf(e.B == consensus.SeqJoint, "joint ") + "configuration"
}

// command returns the command of a request, or "" if it is not known.
func (p *Printer) command(client consensus.NodeID, seq uint32) string {
	if p.Command == nil {
		return ""
	}
	return p.Command(client, seq)
}

// request returns a client with its command, "C1: set x 1", or else with the number of its request.
func (p *Printer) request(client consensus.NodeID, seq uint32) string {
	if command := p.command(client, seq); command != "" {
		return client.String() + ": " + printable(command)
	}
	return client.String() + " request " + number(seq)
}

// describeRequest says what happened to the request of a client.
func (p *Printer) describeRequest(e *Event) string {
	switch e.Kind {
	case Retry:
		return " to " + e.Peer.String() + ", attempt " + number(e.A+1)
	case Answer:
		return " by " + e.Peer.String() + ": " + p.text(e.D)
	case Refuse:
		return " by " + e.Peer.String() + ": " + consensus.Status(e.Sub).String() + textIf(e.A != 0, ", try "+consensus.NodeID(e.A).String())
	case GiveUp:
		return " after " + number(e.A) + " attempt" + textIf(e.A != 1, "s")
	}
	return ": " + p.text(e.D)
}

// describeAction says what an action has done.
func (p *Printer) describeAction(e *Event) string {
	value := Wide(e.A, e.B)
	switch e.Kind {
	case Boot:
		if e.Sub == 0 {
			return "for the first time"
		}
		return "from " + number(e.A) + " bytes on disk"
	case Crash:
		return textIf(e.Sub == CrashTrapped, "by an error of its engine: "+p.text(e.D))
	case Liar:
		return consensus.Lie(e.Sub).String() + textIf(e.NodeSet().Len() > 0, " to "+nodeList(e.NodeSet()))
	case Cut, Heal:
		return "link to " + e.Peer.String()
	case Partition:
		if e.NodeSet().Len() == 0 {
			return "ends"
		}
		return "group " + number(int64(e.Sub)+1) + ": " + nodeList(e.NodeSet())
	case Clock:
		return "offset " + consensus.Duration(value).String() + ", drift " + number(int32(e.C)) + "ppm"
	case Dial:
		name, text := "dial "+number(e.Sub), number(value)
		if p.Dial != nil {
			name, text = p.Dial(e.Sub, value)
		}
		return name + textIf(e.Peer != consensus.None, " "+e.Node.String()+" > "+e.Peer.String()) + " " + text
	case Option:
		return p.option(e.Sub, value)
	case Switch:
		return p.rule(e.Rule) + textIf(e.Sub == 1, " off") + textIf(e.Sub != 1, " on")
	case Refused, Operate:
		return p.text(e.D)
	case Pause:
		return "until " + wideSeconds(e.A, e.B)
	}
	return ""
}

// message returns the send number, the kind and the term of a message.
func (p *Printer) message(e *Event) string {
	name := "kind " + number(e.Sub)
	ofClients := []consensus.MessageInfo{{Kind: consensus.KindRequest, Name: "Request"}, {Kind: consensus.KindReply, Name: "Reply"}}
	for _, m := range append(ofClients, p.Protocol.Messages...) {
		if uint8(m.Kind) == e.Sub {
			name = m.Name
		}
	}
	return "#" + number(e.ID) + " " + name + textIf(e.Flags&consensus.FlagYes != 0, "+") + textIf(e.Flags&consensus.FlagNo != 0, "-") +
		textIf(e.Term != 0, " "+p.term(e.Term))
}

func (p *Printer) option(i uint8, value int64) string {
	if int(i) >= len(p.Protocol.Options) {
		return "option " + number(i) + " " + number(value)
	}
	o := &p.Protocol.Options[i]
	if o.Unit == "ms" {
		return o.Name + " " + consensus.Duration(value).String()
	}
	return o.Name + " " + number(value)
}

func (p *Printer) timer(i uint8) string {
	if int(i) < len(p.Protocol.Timers) {
		return p.Protocol.Timers[i].Name
	}
	return "timer " + number(i)
}

func (p *Printer) rule(id consensus.RuleID) string {
	if id >= 1 && int(id) <= len(p.Protocol.Rules) {
		return p.Protocol.Rules[id-1].ID
	}
	return "rule " + number(id)
}

// term returns a term with the protocol's word for it: "term 7", "ballot 2.N3".
func (p *Printer) term(t consensus.Term) string {
	return cmp.Or(p.Protocol.TermWord, "term") + " " + p.Protocol.TermText(t)
}

// text returns a text of the trace.
func (p *Printer) text(i uint32) string {
	if uint64(i) >= uint64(len(p.Texts)) {
		return "text " + number(i)
	}
	return printable(phrase.English(p.Texts[i]))
}

// printable adds quotes to a text that is not printable on one line.
func printable(s string) string {
	if !utf8.ValidString(s) || strings.ContainsFunc(s, unicode.IsControl) || strings.ContainsAny(s, "\u2028\u2029") {
		return strconv.Quote(s)
	}
	return s
}

// textIf returns the text if the condition is true, otherwise "".
func textIf(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

func number[T ~uint8 | ~uint16 | ~uint32 | ~int32 | ~int64](n T) string {
	return strconv.FormatInt(int64(n), 10)
}

// nodeList returns the names of nodes with spaces between them, or "" for an empty set.
func nodeList(s consensus.NodeSet) string {
	return textIf(s.Len() > 0, strings.ReplaceAll(s.String(), ",", ""))
}

// wideSeconds formats a time that an event holds in two halves.
func wideSeconds(lo, hi uint32) string { return seconds(consensus.Time(Wide(lo, hi))) }

// seconds returns a time with nine decimals, so that times are aligned.
func seconds(t consensus.Time) string {
	size, second := consensus.Magnitude(int64(t)), uint64(consensus.Second)
	return textIf(t < 0, "-") + strconv.FormatUint(size/second, 10) + "." + strconv.FormatUint(second+size%second, 10)[1:] + "s"
}

// padRight adds spaces up to a width, and at least one.
func padRight(s string, width int) string { return s + strings.Repeat(" ", max(1, width-len(s))) }
