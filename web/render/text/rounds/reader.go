package rounds

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/sequence"
	"parley/web/render/model/view"
)

// A round is one attempt by one node. If it goes on after a fault, the rest is another round.
type round struct {
	facts

	kind      Kind
	number    int // its index in reader.rounds
	first     int // event
	bands     int // reader.bands at that event
	slot      consensus.Index
	isPreVote bool
	isRuleOff bool   // of a Note
	phase1    *round // of a phase 2, if each slot has its own
	next      *round // its continuation

	repliesLate bool // the last reply to its client was sent after a later fault
}

// facts are the part of a round that depends on the fold.
type facts struct {
	last  int // event
	owner consensus.NodeID
	term  consensus.Term // the owner's
	cell  trace.Cell     // the entry or request

	nodes, refusers, reporters consensus.NodeSet
	hadIt                      consensus.NodeSet // if the entry was decided before the round, the nodes that had it then
	voters                     *consensus.Quorums

	reason   *trace.Event // a Rule with a label, the Send of a refusal, or what has ended the round; a Note's subject
	response *trace.Event // a Response or GiveUp

	isSolid, isOpen, isHidden, isContinued bool

	reported report
	isKnown  bool    // some node takes the entry as decided, or has answered the read
	sequel   pattern // of the phase 2 after this phase 1
}

// A change holds the facts of a round on the other side of an event from the fold.
type change struct {
	event int
	round *round
	other facts
}

// toggle undoes or redoes the change, and returns the number of its round.
func (c *change) toggle() int {
	c.round.facts, c.other = c.other, c.round.facts
	return c.round.number
}

// A key identifies a round while it is being read.
type key struct {
	kind      Kind
	node      consensus.NodeID
	slot      consensus.Index
	term      consensus.Term
	seq, hash uint32
}

// A step is what a node has done since its last input.
type step struct {
	input   trace.Event  // a Deliver, TimerFire or Boot
	subject *round       // what its messages are about
	reason  *trace.Event // its last Rule with a label
}

// A message is what the reader knows about a message in flight.
type message struct {
	subject  *round
	reported *report // by a promise
}

// A reader finds the rounds in a trace. It never looks ahead.
type reader struct {
	run     *view.Run
	grammar *Grammar
	now     int          // the event being read
	state   *trace.State // after that event
	rounds  []*round
	changes []change

	latest   map[key]*round
	open     []*round // may still have rounds that have ended
	steps    [consensus.NodesMax + 1]step
	messages []message          // by send number
	voters   *consensus.Quorums // the last result of quorums, which rounds share

	bands        int // counts the events that may have a band
	violated     [256]bool
	lastFault    int
	lastElection map[consensus.Index]int // by scope: the first event of the latest one that has gained support
}

func (d *reader) readUntil(end int) {
	if d.state == nil {
		d.grammar, d.state = grammarOf(d.run), d.run.Cluster().NewState()
		d.latest, d.lastElection = map[key]*round{}, map[consensus.Index]int{}
	}
	for ; d.now < end; d.now++ {
		e := d.run.Event(d.now)
		n := d.state.Node(e.Node)
		if n != nil {
			d.readBefore(n, e)
		}
		d.state.Apply(e)
		d.readBand(e)
		d.readNote(e)
		switch {
		case n != nil:
			d.readAfter(n, e)
			if d.grammar.HasInSyncSet && (e.Kind == trace.Role || e.Kind == trace.Replicas) {
				d.appoint(n)
			}
		case e.Kind == trace.Response && e.Peer != consensus.Service || e.Kind == trace.GiveUp:
			d.endRequest(e)
		}
	}
}

// readBefore reads the events of a node that make sense only with the state before them.
func (d *reader) readBefore(n *trace.Node, e *trace.Event) {
	switch {
	case e.Kind == trace.Truncate && !d.grammar.HasPhases:
		d.truncate(n, e)
	case e.Kind == trace.Commit:
		for i := n.Commit; i < min(e.Index(), n.LastIndex()); i++ {
			d.learn(n, i+1, e)
		}
	}
}

func (d *reader) readAfter(n *trace.Node, e *trace.Event) {
	switch e.Kind {
	case trace.Boot, trace.TimerFire:
		d.steps[n.ID] = step{input: *e}
	case trace.Deliver:
		d.steps[n.ID] = step{input: *e, subject: d.message(e.ID).subject.newest()}
		d.trackRead(n, e)
	case trace.Duplicate:
		original := *d.message(e.OriginalID())
		*d.message(e.ID) = original
	case trace.Send:
		d.send(n, e)
	case trace.Rule:
		d.fire(n, e)
	case trace.Tally:
		d.tally(n)
	case trace.Role:
		d.changeRole(n)
	case trace.Crash:
		d.abandon(n, 0, e)
	case trace.Entry:
		if !e.WasLearned() && d.steps[n.ID].input.Kind != trace.Boot {
			d.store(n, e.Index())
		}
	case trace.Members:
		if r := d.steps[n.ID].subject; r != nil && r.kind == Replication && r.owner == n.ID && r.slot == n.MembersIndex {
			d.edit(r).voters = d.quorums(n)
		}
	case trace.Chosen:
		d.learn(n, e.Index(), e)
	}
}

func (d *reader) readBand(e *trace.Event) {
	switch e.Kind {
	case trace.Partition, trace.Cut, trace.Heal, trace.Boot, trace.Crash, trace.Signal, trace.Pause, trace.Wake, trace.Wipe:
		d.lastFault = d.now
		d.bands++
	case trace.Account:
		d.bands++
	case trace.Violation:
		if !d.violated[e.Invariant()] {
			d.violated[e.Invariant()] = true
			d.bands++
			d.revealEntries(e)
		}
	}
}

func (d *reader) send(n *trace.Node, e *trace.Event) {
	if e.Peer.IsClient() {
		d.answer(n, e)
		return
	}
	r := d.steps[n.ID].subject
	if r == nil || r.owner != n.ID && r.owner != e.Peer {
		return
	}
	d.message(e.ID).subject = r
	switch {
	case r.owner == n.ID:
	case e.Flags&consensus.FlagNo != 0:
		d.refuse(n, e)
	case r.kind == Election && (e.Lie() == consensus.Honest || e.Lie() != consensus.Forget && e.Flags&consensus.FlagPayload != 0):
		d.message(e.ID).reported = d.reportOf(n, r, e.Lie())
	}
}

// refuse records that a node says no, with event e, to the subject of its step.
func (d *reader) refuse(n *trace.Node, e *trace.Event) {
	s := &d.steps[n.ID]
	r := s.subject
	if r == nil || r.owner == n.ID || r.isSolid || r.nodes.Union(r.refusers).Has(n.ID) {
		return
	}
	if r.isOpen && r.first < d.lastFault && r.kind == Election {
		r = d.resume(r)
	}
	if r.first < d.lastFault && !d.grammar.HasPhases {
		return
	}
	if s.reason != nil {
		e = s.reason
	}
	if d.edit(r).refusers.Len() == 0 {
		r.reason = e
	}
	r.refusers.Add(n.ID)
}

func (d *reader) fire(n *trace.Node, e *trace.Event) {
	rule, s := d.run.Rule(e.RuleNumber()), &d.steps[n.ID]
	if rule == nil {
		return
	}
	label, isOff := sequence.RuleLabel(d.run, e, d.state.RulesOff)
	if label != "" {
		s.reason = e
		if r := s.subject; r != nil && r.kind == Read && s.input.Peer.IsClient() && rule.Option != "" {
			d.edit(r).reason = e // a mechanism for reads holds it back, or answers it
		}
	}
	meaning := d.meaning(e)
	if isOff || meaning == Explains && label != "" && !s.input.Peer.IsClient() {
		d.noteRule(e, isOff)
	}
	switch meaning {
	case Prepares:
		d.beginElection(n, e.Term, e.Slot())
	case Proposes:
		d.propose(n, e)
	case Resends:
		for _, r := range d.open {
			if r.isOpen && r.owner == n.ID && r.slot == e.Slot() {
				s.subject = r
			}
		}
	case Yields:
		d.abandon(n, d.scope(e.Slot()), e)
	case Ignores:
		if label != "" && s.subject != nil && s.subject.kind == Election {
			d.refuse(n, e)
		}
	}
}

// meaning returns the meaning of a Rule event, whose rule must exist.
func (d *reader) meaning(e *trace.Event) Meaning {
	_, name, _ := strings.Cut(d.run.Rule(e.RuleNumber()).ID, ".")
	return d.grammar.Rules[name]
}

// message returns the record of a message. The run's index bounds their number.
func (d *reader) message(id uint32) *message {
	if d.run.Index.Message(id) == nil {
		return &message{}
	}
	for len(d.messages) <= int(id) {
		d.messages = append(d.messages, message{})
	}
	return &d.messages[id]
}

func (d *reader) quorums(n *trace.Node) *consensus.Quorums {
	if q := d.run.QuorumsFor(d.state, n); d.voters == nil || q != *d.voters {
		d.voters = new(consensus.Quorums)
		*d.voters = q
	}
	return d.voters
}

// add begins a round at the current event.
func (d *reader) add(r *round) *round {
	r.number, r.first, r.last, r.bands = len(d.rounds), d.now, d.now, d.bands
	d.rounds = append(d.rounds, r)
	if r.isOpen && r.kind != Read {
		d.open = append(slices.DeleteFunc(d.open, func(r *round) bool { return !r.isOpen }), r)
	}
	return r
}

// edit must precede any change to the facts of a round. It returns r.
func (d *reader) edit(r *round) *round {
	if r.last != d.now {
		d.changes = append(d.changes, change{d.now, r, r.facts})
		r.last = d.now
	}
	return r
}

// resume continues a round on a new line, and returns that.
func (d *reader) resume(r *round) *round {
	next := *r
	next.response = nil
	d.edit(r)
	r.isOpen, r.isContinued = false, true
	r.next = d.add(&next)
	return r.next
}

// newest returns the last continuation of a round, which may be nil.
func (r *round) newest() *round {
	for r != nil && r.next != nil {
		r = r.next
	}
	return r
}

func (d *reader) find(k key) *round { return d.latest[k].newest() }

// abandon ends a node's open rounds in a slot, or all of them for slot 0. The reason may be nil.
func (d *reader) abandon(n *trace.Node, slot consensus.Index, reason *trace.Event) {
	for _, r := range d.open {
		if !r.isOpen || r.owner != n.ID || slot != 0 && r.slot != slot {
			continue
		}
		d.edit(r).isOpen = false
		if r.reason == nil && (r.kind == Election || d.grammar.HasPhases) {
			r.reason = reason
		}
		if r.phase1 != nil {
			d.edit(r.phase1).sequel = failure
		}
	}
}
