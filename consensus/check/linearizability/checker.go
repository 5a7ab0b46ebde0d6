// Package linearizability checks that the responses to clients are linearizable: a single machine that carries out one
// command after the other could have given them (Herlihy and Wing, 1990).
//
// Every check takes the same route: a history of [Event] values goes into a [Checker], which has the [Verdict]. A [Filter]
// extracts the history from a trace, and a [Monitor] joins the two for a running World.
//
// The Checker first tries the order in which nodes applied the commands. If a single machine gives the same responses in
// that order, the responses are right.
// Otherwise the Checker keeps all states that the single machine can be in (Lowe, "Testing for linearizability", 2017,
// calls this just-in-time linearization). When a response fits none of them, the Checker looks for an explanation: which
// acknowledged commands must have been lost, or whether a response was stale.
//
// Local reads, such as ZooKeeper's, are instead compared with the states that the machine once had. The response to a
// request for one slot, such as "propose 1 red", is compared with the value chosen there, in slots.go.
//
// Each wrong response is then classified (see [spec.AnomalyKind]) from the history and from what the nodes store. It is
// allowed only if a [spec.Relaxation] permits its kind. Like everything else, session order is checked part by part.
//
// search.go keeps the states, localread.go checks local reads, classify.go finds the kinds, storage.go tracks the nodes'
// copies, and this file has the explanations. Package oracle gives tests a second opinion.
package linearizability

import (
	"cmp"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// Verdict is the result of a check. A history is known to be linearizable only if all fields are zero.
type Verdict struct {
	// Anomalies are the responses that no single machine gives, in the order in which they were found. A later answer can
	// change the explanation of an earlier anomaly.
	Anomalies []Anomaly
	// UnknownReason is a phrase that says why some responses were not checked. Without Violations, it means that the verdict
	// is unknown, which must never be reported as success.
	UnknownReason string
}

// Violations returns the anomalies that fail a run; see [Anomaly.IsViolation].
func (v Verdict) Violations() (violations []Anomaly) {
	for _, a := range v.Anomalies {
		if a.IsViolation() {
			violations = append(violations, a)
		}
	}
	return violations
}

// Checker checks one history. Make one with New.
type Checker struct {
	Verdict // as of the last CheckPending

	machineType    consensus.MachineType
	hasSinglePart  bool                     // the state has no independent parts
	parts          map[string]*part         // by name, see consensus.MachineInfo.Part
	openByClient   map[consensus.NodeID]*op // the command whose response the client waits for
	unappliedOps   map[requestID]*op        // a node may apply a command long after its client has moved on
	writtenParts   int                      // how many parts have wasWritten set
	clockOpsBySeq  map[uint32]*op           // the commands that a leader proposes at a deadline; their client is consensus.Clock
	uncheckedSteps []step                   // the steps since the last CheckPending
	workSpent      int                      // the cost of explanations so far, minus the refunds; see workMax
	violationCount int
	now            int // the number of events so far, which serves as the time

	writes         map[requestID]*op
	disks          []disk // by NodeID
	formerDisks    []disk // as they were before the latest truncations that removed the last copy of a write
	snapshotWrites map[consensus.Index]*op
	lastLogIndex   consensus.Index // the highest on any node so far

	slots slots
}

type requestID struct {
	client consensus.NodeID
	seq    uint32
}

// Anomaly is a response that no single machine gives. It refers to events by their Event.Index.
type Anomaly struct {
	ResponseEvent uint32 // the wrong response
	Kind          spec.AnomalyKind
	Missed        uint32 // for LostWrite, SessionOrder and StaleRead: the response to the command that it misses
	IsAllowed     bool   // the algorithm permits this kind under its options
	IsLocal       bool   // it is a LocalResponse
	// Contradicted are the responses of acknowledged commands without which the response would be right. It may be empty.
	Contradicted []uint32
}

// IsViolation reports whether the anomaly fails a run. All do, allowed or not, except an allowed stale local read.
func (a Anomaly) IsViolation() bool {
	return !a.IsAllowed || !a.IsLocal || a.Kind != spec.StaleRead
}

// op is a command of a client.
type op struct {
	command       string
	isRead        bool
	overwrites    bool // see consensus.CommandInfo.Overwrites
	client        consensus.NodeID
	seq           uint32
	isPending     bool // its client still waits
	hasResult     bool // may be true before CheckPending reaches the step of the response
	result        string
	endEvent      uint32 // the event of its response or refusal
	clockOpEnded  bool   // it is a command of the clock, and has taken effect
	unconstrained bool   // any result is accepted: there was no response, or it is an anomaly, or isLocal is set
	assumedLost   bool   // it was acknowledged, but an explanation assumes that it never happened
	wasRefused    bool   // its client got the reply that it will never happen
	foundFull     bool   // the machine had no room for its part, so it only shows that the part was empty
	part          *part

	wasApplied    bool   // it has taken effect in part.applyOrderMachine
	appliedResult string // its response in part.applyOrderMachine

	isLocal bool // it is a read that ended with a LocalResponse
	version int  // the newest version that clients knew when it began; once it is applied, the version that it creates

	beganAt, endedAt int // see Checker.now
	permitted        spec.AnomalyKind
	copies           int   // how often nodes store this write
	storedSpans      []int // the moments at which copies left 0 and returned to it, alternately
	isForRegister    bool  // a register has stored or ignored it
}

// part is an independent part of the state, such as one key. It has its own history.
type part struct {
	number int    // from 0
	steps  []step // its whole history
	search        // it falls behind while applyOrderMachine explains the responses
	base   search // an earlier stage of search, at which explanations begin
	// applyOrderMachine follows the order in which nodes applied the commands. It is nil if that order gave a wrong
	// response. It knows only one of the possible orders, and a later response may need another, so it never replaces steps.
	applyOrderMachine consensus.Machine
	lastAnomalyOp     *op
	lostOps           []*op // the commands whose loss explains the last anomaly
	wasWritten        bool  // a client has sent a command that overwrites it
	versions          versions
}

// step is the beginning or the end of a command, or the moment when a node first applied it.
type step struct {
	op   *op
	kind stepKind
}

type stepKind uint8

const (
	stepBegin stepKind = iota
	stepApply
	stepEnd
)

const (
	// An explanation may assume that any run of the last lostOpsMax acknowledged commands is lost, or all of the last n for
	// n up to lostTailMax. The latter happens when a log loses its unflushed tail.
	lostOpsMax, lostTailMax = 12, 256
	// replayStepsMax bounds the steps that are searched again for an explanation.
	replayStepsMax = 2000
	// anomaliesMax is the largest number of anomalies that are violations. After that, the Checker gives up.
	anomaliesMax = 256
	// workMax bounds the work for explanations. Each checked step refunds a little of it. Beyond the bound, anomalies
	// get no explanation. The bound is needed in a live room, where another member's engine can give any responses and the
	// Checker shares a thread with the visitor's plugin. The lesson about a lost payment needs about a third of it.
	workMax, workRefundPerStep = 1 << 26, 1 << 12
)

// New returns a Checker of the responses of a machine.
func New(m consensus.MachineType) *Checker {
	c := &Checker{
		machineType: m, parts: map[string]*part{}, clockOpsBySeq: map[uint32]*op{},
		openByClient: map[consensus.NodeID]*op{}, unappliedOps: map[requestID]*op{},
		writes: map[requestID]*op{}, snapshotWrites: map[consensus.Index]*op{}, slots: newSlots(),
	}
	for i := range m.Info.Commands {
		c.hasSinglePart = c.hasSinglePart || m.Info.Commands[i].Part == ""
	}
	return c
}

// Add appends events to the history. CheckPending checks them.
func (c *Checker) Add(events ...Event) {
	for _, e := range events {
		c.now++
		c.slots.observe(e)
		switch e.Kind {
		case Propose, Learn, LearnUpTo:
		case Decision:
			c.checkDecision(e)
		case Invoke:
			c.invoke(e.Client, e.Seq, e.Text)
		case Apply:
			c.apply(e.Client, e.Seq)
		case Response, LocalResponse, Abandon, Refuse:
			c.end(e)
		default:
			c.store(e)
		}
	}
}

func (c *Checker) invoke(client consensus.NodeID, seq uint32, command string) {
	if client == consensus.Clock && c.clockOpsBySeq[seq] != nil {
		return // Several leaders may propose the same command.
	}
	p := c.findOrAddPart(command)
	o := &op{client: client, seq: seq, command: command, isRead: c.machineType.Info.IsRead(command), part: p, beganAt: c.now}
	if !o.isRead {
		c.writes[requestID{client, seq}] = o
	}
	if info := c.machineType.Info.Command(command); info != nil {
		o.overwrites = info.Overwrites && !c.hasSinglePart
	}
	if o.overwrites && !p.wasWritten {
		p.wasWritten = true
		c.writtenParts++
	}
	if client == consensus.Clock {
		c.clockOpsBySeq[seq] = o
	} else {
		c.openByClient[client], c.unappliedOps[requestID{client, seq}] = o, o
		o.isPending = true
	}
	c.uncheckedSteps = append(c.uncheckedSteps, step{o, stepBegin})
}

// findOrAddPart returns the part of the state that a command uses.
func (c *Checker) findOrAddPart(command string) *part {
	name := ""
	if !c.hasSinglePart {
		name = c.machineType.Info.Part(command)
	}
	p := c.parts[name]
	if p == nil {
		p = &part{number: len(c.parts), base: newSearch(c.machineType.New()), applyOrderMachine: c.machineType.New()}
		p.search = p.base.fork()
		c.parts[name] = p
	}
	return p
}

func (c *Checker) apply(client consensus.NodeID, seq uint32) {
	if client != consensus.Clock {
		if o := c.unappliedOps[requestID{client, seq}]; o != nil {
			delete(c.unappliedOps, requestID{client, seq})
			c.uncheckedSteps = append(c.uncheckedSteps, step{o, stepApply})
		}
	} else if o := c.clockOpsBySeq[seq]; o != nil && !o.clockOpEnded {
		o.clockOpEnded, o.endedAt = true, c.now
		c.uncheckedSteps = append(c.uncheckedSteps, step{o, stepEnd})
	}
}

// end ends the open request of a client. If an earlier answer shows the effect of a refused command, that answer is
// the anomaly.
func (c *Checker) end(e Event) {
	o := c.openByClient[e.Client]
	if o == nil || o.seq != e.Seq {
		return
	}
	delete(c.openByClient, e.Client)

	// Even a local read that looks fresh must not constrain the order of writes: it may show an older state with the same value.
	o.isLocal = e.Kind == LocalResponse && o.isRead
	o.hasResult = e.Kind == Response || e.Kind == LocalResponse
	o.unconstrained = e.Kind == Abandon || o.isLocal
	o.wasRefused = e.Kind == Refuse
	o.result, o.endEvent, o.isPending = e.Text, e.Index, false
	o.endedAt, o.permitted = c.now, e.Permitted

	// Parts are checked separately, so nothing knows how many have contents at one moment. The machine may be full once
	// clients have written enough other parts, even if they have deleted some since.
	if m := c.machineType; m.PartsMax > 0 && c.writtenParts > m.PartsMax && o.overwrites && o.result == m.FullResponse {
		o.foundFull, o.isRead, o.overwrites = true, true, false
	}
	c.uncheckedSteps = append(c.uncheckedSteps, step{o, stepEnd})
}

// CheckPending checks the steps since its last call. The check is faster if most requests already have their responses,
// so call it seldom.
func (c *Checker) CheckPending() {
	for _, next := range c.uncheckedSteps {
		p := next.op.part
		c.workSpent = max(c.workSpent-workRefundPerStep, 0)
		c.checkStep(next)
		if next.kind == stepEnd && next.op.isLocal && c.violationCount < anomaliesMax {
			c.checkLocalRead(next.op)
		}
		if p.gaveUp {
			c.UnknownReason = cmp.Or(c.UnknownReason, p.pruneReason)
		}
	}
	c.uncheckedSteps = c.uncheckedSteps[:0]
}

// checkStep follows the order in which nodes applied the commands. When that order gives a wrong response, the search
// catches up and takes over, until only one state is possible and no command is open.
func (c *Checker) checkStep(next step) {
	p := next.op.part
	p.steps = append(p.steps, next)
	if p.applyOrderMachine != nil && p.followApplyOrder(next) {
		return
	}
	p.applyOrderMachine = nil
	for p.rewind(); p.stepCount < len(p.steps); {
		if age := p.stepCount - p.base.stepCount; age < 0 || age >= replayStepsMax {
			p.base, p.lastAnomalyOp = p.fork(), nil
		}
		o := p.steps[p.stepCount].op
		o.wasApplied = true // so that a late Apply cannot repeat it in the next applyOrderMachine
		if fits := p.take(p.steps[p.stepCount]); !fits {
			c.explainAnomaly(o)
		}
	}
	if p.isSettled() {
		p.applyOrderMachine = p.possibleStates[0].machine.Clone()
	}
}

// followApplyOrder takes a step in the order in which nodes applied the commands. It returns false if that order
// contradicts the response that the client got.
func (p *part) followApplyOrder(next step) bool {
	o := next.op
	if next.kind == stepBegin {
		return true
	}
	if o.wasRefused {
		return !o.wasApplied && next.kind == stepEnd
	}

	mayHappenLater := next.kind != stepApply && o.unconstrained && !o.isRead // a write whose client has stopped waiting
	if !o.wasApplied && !mayHappenLater {
		o.appliedResult = o.applyTo(p.applyOrderMachine)
		o.wasApplied = true
	}

	resultMustMatch := next.kind != stepApply && !o.unconstrained && o.client != consensus.Clock
	return !resultMustMatch || o.appliedResult == o.result
}

// explainAnomaly reports a wrong response with its explanation. It changes the history so that later answers can still
// be checked.
func (c *Checker) explainAnomaly(o *op) {
	p := o.part
	if c.violationCount == anomaliesMax {
		p.gaveUp = true
		p.pruneReason = phrase.Format("too many responses are wrong")
		return
	}
	if c.explainAsStale(p) || c.explainAsLost(o) {
		return
	}
	o.unconstrained = true
	p.endOp(o)
	c.reportAnomaly(o, nil)
}

// explainAsStale tries a new explanation for the last anomaly of a part: that answer was only stale, and no command was
// lost. It keeps the explanation and returns true if all responses fit then.
func (c *Checker) explainAsStale(p *part) bool {
	if p.lastAnomalyOp == nil || len(p.lostOps) == 0 {
		return false
	}
	p.lastAnomalyOp.unconstrained = true
	setLost(p.lostOps, false)
	if c.replayHistory(p) {
		p.lostOps = nil
		return true
	}
	p.lastAnomalyOp.unconstrained = false
	setLost(p.lostOps, true)
	return false
}

// explainAsLost reports an anomaly and returns true if the response is right without some acknowledged commands. It tries
// groups of commands that were answered one after the other, the smallest and latest groups first.
func (c *Checker) explainAsLost(o *op) bool {
	p := o.part
	writes := p.losableWritesBefore(o)
	for groupSize := 1; groupSize <= len(writes); groupSize++ {
		for from := 0; from == 0 || from+groupSize <= min(len(writes), lostOpsMax); from++ {
			lostOps := writes[from : from+groupSize]
			setLost(lostOps, true)
			if c.replayHistory(p) {
				c.reportAnomaly(o, lostOps)
				return true
			}
			setLost(lostOps, false)
		}
	}
	return false
}

// losableWritesBefore returns the last writes before o that can be lost, the latest first.
func (p *part) losableWritesBefore(o *op) (writes []*op) {
	for i := p.stepCount - 1; i >= p.base.stepCount && len(writes) < lostTailMax; i-- {
		if w := p.steps[i].op; p.steps[i].kind == stepEnd && w != o && w.canBeLost() && p.base.slotOf(w) < 0 {
			writes = append(writes, w)
		}
	}
	return writes
}

// canBeLost reports whether the command is an acknowledged write that no explanation has used yet.
func (o *op) canBeLost() bool { return o.hasResult && !o.isRead && !o.unconstrained && !o.assumedLost }

func setLost(ops []*op, lost bool) {
	for _, o := range ops {
		o.assumedLost = lost
	}
}

// reportAnomaly adds an anomaly, with the lost commands that explain it, if there are any.
func (c *Checker) reportAnomaly(o *op, lostOps []*op) {
	var anomaly Anomaly
	for _, w := range lostOps {
		anomaly.Contradicted = append(anomaly.Contradicted, w.endEvent)
	}
	missed := c.missedByValue(o)
	if len(missed) == 0 {
		missed = lostOps
	}
	c.report(anomaly, o, missed)
	o.part.lastAnomalyOp = o
	o.part.lostOps = lostOps
}

// replayHistory searches the history again. If all responses fit now, it replaces the search of the part and returns
// true. It gives up at workMax.
func (c *Checker) replayHistory(p *part) bool {
	s := p.base.fork()
	defer func() { c.workSpent += s.workSpent }()
	for _, next := range p.steps[s.stepCount:p.stepCount] {
		if c.workSpent+s.workSpent >= workMax || !s.take(next) || s.gaveUp {
			return false
		}
	}
	p.search = s
	return true
}
