// Package answers judges the answers that clients get, while a run goes on: could a single machine,
// which carries out one command after the other, have answered like this? That is
// linearizability, which package linear checks after a run and with a library.
//
// A [Judge] takes requests and answers in their order, and judges them with Run. First it tries the order in which
// nodes applied the commands. If a single machine gives the same answers in that order, the answers are right.
// Otherwise the Judge keeps all states that the single machine can be in (Lowe, "Testing for linearizability", 2017,
// calls this just-in-time linearization). When an answer fits none of them, the Judge looks for an explanation: which
// acknowledged commands must have been lost, or whether an answer was stale.
//
// search.go keeps the states, and this file has the explanations.
package answers

import "parley/consensus"

// Judge judges one run. Make one with New.
type Judge struct {
	// Anomalies are the answers that no single machine gives, in the order in which they were found. A later answer can
	// change the explanation of an earlier anomaly.
	Anomalies []Anomaly
	// GaveUp says that there were too many possible states or anomalies. Some later answers were not judged.
	GaveUp bool

	machine    consensus.MachineType
	singlePart bool                     // the state has no independent parts
	parts      map[string]*part         // by name, see consensus.MachineInfo.Part
	open       map[consensus.NodeID]*op // by client: the command whose answer it waits for
	last       map[consensus.NodeID]*op // by client: its latest command
	clock      map[uint32]*op           // the commands of consensus.Clock
	unjudged   []step                   // the steps since the last Run
	workSpent  int                      // work for explanations that later steps have not earned back
}

// Anomaly is an answer that no single machine gives. Its numbers are those of events, as the caller has passed them.
type Anomaly struct {
	Answer uint32 // the event of the wrong answer
	// Others are the answers of acknowledged commands that explain the anomaly. If Lost is set, the answer is as if
	// these commands had never happened. Otherwise it is stale: it shows the state before them. Without Others, nothing
	// explains the answer.
	Others []uint32
	Lost   bool
}

// op is a command of a client.
type op struct {
	command       string
	reads         bool // it changes nothing
	client        consensus.NodeID
	seq           uint32
	known         bool // result is set; Run may know it before it reaches the step of the answer
	result        string
	event         uint32 // the event of its answer or refusal
	ended         bool   // it is a command of the clock, and has taken effect
	unconstrained bool   // it has no answer that must fit: nobody got it, or the answer is an anomaly
	lost          bool   // it was acknowledged, and never happened
	refused       bool   // its client was told that it never happens
	part          *part

	applied       bool   // it has taken effect in part.inApplyOrder
	appliedResult string // its answer in part.inApplyOrder
}

// part is an independent part of the state, such as one key. It has its own history.
type part struct {
	search                          // not used while inApplyOrder explains the answers
	inApplyOrder  consensus.Machine // a machine that follows the order in which nodes applied the commands; nil: that order gave a wrong answer
	unapplied     int               // commands that have not taken effect in inApplyOrder, and still may
	steps         []step            // its history since search.base
	lastAnomaly   int               // the position of its last anomaly in Judge.Anomalies, from 1
	lastAnomalous *op               // the command of that anomaly
	lostOps       []*op             // the commands whose loss explains that anomaly
}

// step is the beginning or the end of a command, or the moment when a node first applied it.
type step struct {
	op   *op
	kind stepKind
}

type stepKind uint8

const (
	begins stepKind = iota
	applied
	ends
)

const (
	// lostMax bounds how many acknowledged commands may be lost at once for an explanation.
	lostMax = 12
	// stepsMax bounds a history that is searched again for an explanation.
	stepsMax = 2000
	// anomaliesMax is the largest number of anomalies. After that, the Judge gives up.
	anomaliesMax = 256
	// workMax bounds the work for explanations, and each step earns a little of it back. Beyond the bound, anomalies
	// get no explanation. The bound is needed in a live room, where a stranger's engine can give any answers and the
	// Judge shares a thread with the visitor's own engine. The lesson about a lost payment needs about a third of it.
	workMax, workEarnedByStep = 1 << 26, 1 << 12
)

// New returns a Judge of the answers of a machine.
func New(m consensus.MachineType) *Judge {
	j := &Judge{machine: m, parts: map[string]*part{}, open: map[consensus.NodeID]*op{}, last: map[consensus.NodeID]*op{}, clock: map[uint32]*op{}}
	for i := range m.Info.Commands {
		j.singlePart = j.singlePart || m.Info.Commands[i].Part == ""
	}
	return j
}

// Ask takes a request. The commands of a client come one after the other.
func (j *Judge) Ask(client consensus.NodeID, seq uint32, command string) {
	if client == consensus.Clock && j.clock[seq] != nil {
		return // Several leaders may propose the same command.
	}
	name := ""
	if !j.singlePart {
		name = j.machine.Info.Part(command)
	}
	p := j.parts[name]
	if p == nil {
		p = &part{search: newSearch(j.machine.New()), inApplyOrder: j.machine.New()}
		j.parts[name] = p
	}
	c := j.machine.Info.Command(command)
	o := &op{client: client, seq: seq, command: command, reads: c != nil && c.Reads, part: p}
	if client == consensus.Clock {
		j.clock[seq] = o
	} else {
		j.open[client], j.last[client] = o, o
	}
	j.unjudged = append(j.unjudged, step{op: o})
}

// Apply notes that a node has applied a command. A call for the first such node is enough. A command of consensus.Clock
// has no answer, so it ends here.
func (j *Judge) Apply(client consensus.NodeID, seq uint32) {
	if client != consensus.Clock {
		if o := j.last[client]; o != nil && o.seq == seq {
			j.unjudged = append(j.unjudged, step{o, applied})
		}
	} else if o := j.clock[seq]; o != nil && !o.ended {
		o.ended = true
		j.unjudged = append(j.unjudged, step{o, ends})
	}
}

// Answer takes an answer, and the number of its event.
func (j *Judge) Answer(client consensus.NodeID, seq uint32, result string, event uint32) {
	o := j.takeOpen(client, seq)
	if o != nil {
		o.known, o.result, o.event = true, result, event
		j.unjudged = append(j.unjudged, step{o, ends})
	}
}

// Leave notes that a client has stopped waiting. Its command may have happened, or may still do so.
func (j *Judge) Leave(client consensus.NodeID, seq uint32) {
	if o := j.takeOpen(client, seq); o != nil {
		o.unconstrained = true
		j.unjudged = append(j.unjudged, step{o, ends})
	}
}

// Refuse notes that a client was told that its command never happens, and takes the number of that event. If an
// answer has shown the command already, the refusal is the anomaly.
func (j *Judge) Refuse(client consensus.NodeID, seq uint32, event uint32) {
	if o := j.takeOpen(client, seq); o != nil {
		o.refused, o.event = true, event
		j.unjudged = append(j.unjudged, step{o, ends})
	}
}

// Run judges the steps since its last call. It is quicker when it knows the answers to most requests, so call it
// seldom.
func (j *Judge) Run() {
	for _, next := range j.unjudged {
		p := next.op.part
		j.workSpent = max(j.workSpent-workEarnedByStep, 0)
		switch {
		case p.inApplyOrder == nil:
			j.searchStep(next)
		case p.follow(next):
			p.steps = append(p.steps, next)
		default: // The order of the nodes gives a wrong answer, so the search takes the whole history.
			all := append(p.steps, next)
			p.search, p.inApplyOrder, p.steps = newSearch(p.base), nil, nil
			for _, next := range all {
				j.searchStep(next)
			}
		}
		j.GaveUp = j.GaveUp || p.tooMany
		if p.inApplyOrder == nil && p.settled() {
			p.inApplyOrder, p.unapplied = p.possible[0].machine.Clone(), 0
		}
		// A long history is replaced by its final state. Later answers can no longer change its order.
		if p.inApplyOrder != nil && p.unapplied == 0 && len(p.steps) > stepsMax/2 {
			p.base, p.steps, p.lastAnomalous = p.inApplyOrder.Clone(), nil, nil
		}
	}
	j.unjudged = j.unjudged[:0]
}

// searchStep takes a step in the search, which keeps all possible states. It explains an answer that fits none.
func (j *Judge) searchStep(next step) {
	p := next.op.part
	p.steps = append(p.steps, next)
	switch {
	case next.op.lost || next.kind == applied:
	case next.kind == begins:
		p.begin(next.op)
	case !p.end(next.op):
		j.explain(next.op)
	}
}

// follow takes a step in the order in which nodes applied the commands. It returns false if that gives another answer.
func (p *part) follow(next step) bool {
	o := next.op
	if next.kind == begins {
		p.unapplied++
		return true
	}
	if o.refused {
		p.unapplied--
		return !o.applied && next.kind == ends
	}
	if !o.applied && (next.kind == applied || !o.unconstrained || o.reads) {
		o.applied, o.appliedResult = true, string(p.inApplyOrder.Apply([]byte(o.command)))
		p.unapplied--
	}
	return next.kind == applied || o.unconstrained || o.client == consensus.Clock || o.appliedResult == o.result
}

// takeOpen returns the open request of a client and closes it. It returns nil if that request is not open.
func (j *Judge) takeOpen(client consensus.NodeID, seq uint32) *op {
	o := j.open[client]
	if o == nil || o.seq != seq {
		return nil
	}
	delete(j.open, client)
	return o
}

// explain reports a wrong answer with its explanation. It changes the history so that later answers can still be
// judged.
func (j *Judge) explain(o *op) {
	p := o.part
	if len(j.Anomalies) == anomaliesMax {
		j.GaveUp, p.tooMany = true, true
		return
	}
	if len(p.steps) <= stepsMax && (j.explainAsStale(p) || j.explainAsLost(o)) {
		return
	}
	o.unconstrained = true
	p.end(o)
	j.report(o, nil)
}

// explainAsStale tries a new explanation for the last anomaly of a part: that answer was only stale, and no command was
// lost. It keeps the explanation and returns true if all answers fit then.
func (j *Judge) explainAsStale(p *part) bool {
	if p.lastAnomalous == nil || len(p.lostOps) == 0 {
		return false
	}
	p.lastAnomalous.unconstrained = true
	setLost(p.lostOps, false)
	if j.replay(p) {
		j.Anomalies[p.lastAnomaly-1].Lost = false
		p.lostOps = nil
		return true
	}
	p.lastAnomalous.unconstrained = false
	setLost(p.lostOps, true)
	return false
}

// explainAsLost checks whether an answer is right if some acknowledged commands never happened. It tries groups of
// commands that were answered one after the other, the smallest and latest groups first.
func (j *Judge) explainAsLost(o *op) bool {
	p := o.part
	var writes []*op // the latest first
	for i := len(p.steps) - 1; i >= 0 && len(writes) < lostMax; i-- {
		if w := p.steps[i].op; p.steps[i].kind == ends && w != o && w.known && !w.reads && !w.unconstrained && !w.lost {
			writes = append(writes, w)
		}
	}
	for n := 1; n <= len(writes); n++ {
		for from := 0; from+n <= len(writes); from++ {
			lostOps := writes[from : from+n]
			setLost(lostOps, true)
			if j.replay(p) {
				j.report(o, lostOps)
				return true
			}
			setLost(lostOps, false)
		}
	}
	return false
}

func setLost(ops []*op, lost bool) {
	for _, o := range ops {
		o.lost = lost
	}
}

// report adds an anomaly, with the lost commands that explain it, if there are any.
func (j *Judge) report(o *op, lostOps []*op) {
	anomaly := Anomaly{Answer: o.event, Lost: len(lostOps) > 0}
	for _, w := range lostOps {
		anomaly.Others = append(anomaly.Others, w.event)
	}
	j.Anomalies = append(j.Anomalies, anomaly)
	o.part.lastAnomaly, o.part.lastAnomalous, o.part.lostOps = len(j.Anomalies), o, lostOps
}

// replay goes through the history again, and reports whether it explains all answers now. It gives up at workMax.
func (j *Judge) replay(p *part) bool {
	s := newSearch(p.base)
	defer func() { j.workSpent += s.work }()
	for _, next := range p.steps {
		switch {
		case j.workSpent+s.work >= workMax:
			return false
		case next.op.lost || next.kind == applied:
		case next.kind == begins:
			s.begin(next.op)
		case !s.end(next.op) || s.tooMany:
			return false
		}
	}
	p.search = s
	return true
}
