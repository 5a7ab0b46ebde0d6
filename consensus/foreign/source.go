package foreign

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/phrase"
	"parley/consensus/registry"
)

// traceProtocol returns the description of Raft without what a trace cannot have: rules, timers and options.
func traceProtocol() consensus.Protocol {
	raft, _ := registry.Algorithm("raft")
	p := *raft.Protocol
	p.Rules, p.Code, p.Timers, p.Options, p.Presets, p.Lies = nil, nil, nil, nil, nil, nil
	p.Roles = slices.Clone(p.Roles)
	for i := range p.Roles {
		p.Roles[i].Waits, p.Roles[i].Holds = "", ""
	}
	return p
}

// nameOf returns the name of a node in sentences.
func (b *builder) nameOf(id consensus.NodeID) string {
	if id == consensus.None {
		return id.String()
	}
	return shownName(b.names[id-1], "N")
}

// shownNameMax is the number of characters that are shown of a name.
const shownNameMax = 24

// shownName returns a name for the page. A short number gets a letter, so that it is not taken for a term.
func shownName(name, letter string) string {
	if len(name) <= 3 && strings.Trim(name, "0123456789") == "" {
		return letter + name
	}
	return clip(name, shownNameMax)
}

// datedFrom is a time in 1973. Earlier times count from the beginning of a run.
const datedFrom = 1e8 * consensus.Second

// setClock notes in the source when the trace begins.
func (b *builder) setClock() {
	if b.origin >= datedFrom {
		t := time.Unix(0, int64(b.origin)).In(b.zone)
		hour, minute, second := t.Clock()
		b.source.Clock = consensus.Time(hour*3600+minute*60+second)*consensus.Second + consensus.Time(t.Nanosecond())
		b.source.Date = t.Format("2006-01-02") + " UTC" + strings.TrimPrefix(t.Format("Z07:00"), "Z")
	}
}

// describe returns what is known about the trace so far.
func (b *builder) describe() frame.Source {
	b.setClock()
	s, p := b.source, &b.part
	for _, n := range b.nodes {
		s.Nodes = append(s.Nodes, b.nameOf(n.id))
	}
	for _, name := range b.clients.names {
		s.Clients = append(s.Clients, shownName(name, "C"))
	}
	s.HasRoles, s.Messages, s.Latency = b.has.roles, slices.Clone(b.network.kinds), b.network.latency
	s.From, s.Until, s.Cut, s.Length = p.from, p.until, p.cut, b.now
	s.IndexShift = int64(p.mirror.shift)
	if b.options.Size > 0 {
		s.Percent = uint8(min(100*b.bytes/b.options.Size, 100))
	}
	s.Checks, s.Missing = b.checks(), b.missing()
	return s
}

// checks returns the verdict on each invariant.
func (b *builder) checks() (checks []frame.Check) {
	unless := func(has bool, lacks string) string {
		if has {
			return ""
		}
		return lacks
	}
	// Each of these says what the trace lacks, or is empty.
	roles := unless(b.has.roles, phrase.Format("the trace has no roles"))
	terms := unless(b.has.terms, phrase.Format("the trace has no terms"))
	logs := unless(b.has.logs, phrase.Format("the trace has no logs"))
	commits := unless(b.has.commits, phrase.Format("the trace has no commit indexes"))
	entries := unless(b.has.entryTerms, phrase.Format("the trace has no terms of entries"))
	terms = cmp.Or(terms, unless(!b.about.Guessed, phrase.Format("roles and logs are only guessed")))
	c := &b.clients
	answers := cmp.Or(
		unless(c.count > 0, phrase.Format("the trace has no requests of clients")),
		unless(c.judge != nil, phrase.Format("the trace names no state machine")),
		unless(!c.clipped, phrase.Format("a command or a result is too long, or has control characters")),
		unless(c.isJudging() && !c.judge.GaveUp, phrase.Format("there are too many requests")))
	for _, check := range []frame.Check{
		{Name: electionSafety, Lacks: cmp.Or(roles, terms)},
		{Name: leaderAppendOnly, Lacks: cmp.Or(logs, roles, terms)},
		{Name: logMatching, Lacks: cmp.Or(logs, terms, entries)},
		{Name: leaderCompleteness, Lacks: cmp.Or(logs, roles, terms, commits)},
		{Name: stateMachineSafety, Lacks: cmp.Or(logs, terms, entries, commits)},
		{Name: linearizability, Lacks: answers},
	} {
		if broken := b.judge.broken[check.Name]; broken != nil {
			check.Lacks, check.At, check.Broken = "", broken.at, broken.sentences
		}
		checks = append(checks, check)
	}
	return checks
}

// missing returns sentences that say what the trace lacks, and what the page draws instead.
func (b *builder) missing() (all []string) {
	say := func(applies bool, sentence string) {
		if applies {
			all = append(all, sentence)
		}
	}
	var silent []string
	for _, n := range b.nodes {
		if b.order.byName[n.name] == nil {
			silent = append(silent, b.nameOf(n.id))
		}
	}
	var skew consensus.Duration
	for _, q := range b.order.queues {
		skew = max(skew, q.shift/consensus.Millisecond*consensus.Millisecond)
	}
	has := b.has
	say(!b.order.timed || b.order.logical, phrase.Format("The trace has no times. Its records are drawn at equal distances."))
	say(skew > 0, phrase.Format("The clocks of the nodes differ. Times were moved by up to {1}, so that no message arrives before it is sent.", skew.String()))
	say(len(silent) > 0, phrase.Format("The trace has no records of {1}. Their state is unknown.", strings.Join(silent, ", ")))
	say(has.tooManyNodes, phrase.Format("The trace has more than {1} nodes. The others are neither shown nor checked.", len(b.nodes)))
	say(has.roles && b.about.Guessed, phrase.Format("Roles, terms and logs are guessed from the messages that a node sends. So they can be late or wrong."))
	say(!has.roles, phrase.Format("The trace has no roles, so no node is drawn as a leader."))
	say(!has.logs, phrase.Format("The trace has no logs."))
	say(has.logs && !has.entryTerms, phrase.Format("The trace has only the lengths of the logs."))
	say(has.entryTerms && !has.data, phrase.Format("The trace has no commands. Entries are compared by their terms."))
	say(!has.sent && !has.received, phrase.Format("The trace has no messages."))
	say(has.sent && !has.received, phrase.Format("The trace does not say when messages arrive. All are drawn as if they did."))
	say(b.network.unsent > 0, phrase.Format("Messages whose sending is not in the trace: {1}. They are drawn without a delay.", b.network.unsent))
	say(b.clients.dropped, phrase.Format("Some requests are left out, because too many clients were waiting."))
	return all
}
