package judge

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/fuzz"
	"parley/consensus/lab/recovery"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// The bugs that break no invariant in the run.
const (
	bugNoLeader       = "no-leader"
	bugUnanswered     = "unanswered"
	bugUnstableLeader = "restless" // leaders replace each other although nothing is broken
	bugFlood          = "flood"    // the number of messages grows without a bound
	bugHalted         = "halted"   // a step did not end
	bugInProbe        = "in-probe" // an invariant broke in a probe's copy of the cluster, but not in the run
)

const (
	// electionsMax is how many leaders may be elected one after the other while nothing is broken.
	electionsMax = 8
	// inFlightMax is the number of messages in flight that makes a flood.
	inFlightMax = 2000
	// A run may have eventsBase events, and eventsPerSecond more for each second of its time.
	eventsBase      = 20_000
	eventsPerSecond = 5000
)

// bug is the first thing that is wrong in a run.
type bug struct {
	id         string // the ID of an invariant, or one of the constants above
	time       consensus.Time
	eventIndex int // the event that shows the bug, or the last event before it
}

// needsProbe reports whether only a probe shows the bug.
func (b *bug) needsProbe() bool {
	return b.id == bugNoLeader || b.id == bugUnanswered || b.id == bugInProbe
}

// run is a World with the state that the judge derives from its events. A replay of its script has the same bug.
type run struct {
	judge    *Judge
	world    *sim.World
	events   []trace.Event
	state    *trace.State
	checks   *verdict.Monitor
	probe    recovery.Verdict // the last that did not find the cluster working, with the first Violation of any
	bug      *bug
	probeBug *bug // the first bugInProbe; it counts if the run ends without another bug

	// These come from the notes of the engine. If it notes no roles, see trackLeaders.
	leaders           consensus.NodeSet
	terms             [consensus.NodesMax + 1]consensus.Term
	nodesWithSnapshot consensus.NodeSet

	responseCount int
	electionCount int // leaders elected since the last response or disturbance
}

func (j *Judge) newRun(script scenario.Script) (*run, error) {
	w, err := catalog.Start(script)
	if err != nil {
		return nil, err
	}
	state := trace.NewState(script.Setup.Nodes, script.Setup.Clients)
	checks := verdict.NewMonitor(w)
	checks.Cluster.FixedTimeout = j.electionTime
	return &run{judge: j, world: w, state: state, checks: checks}, nil
}

// isOver reports whether the run has a bug or too many events.
func (r *run) isOver() bool {
	return r.bug != nil || r.world.LimitReached() || len(r.events) > eventsBase+eventsPerSecond*int(r.world.Now()/consensus.Second)
}

// usesDisk reports whether any node has written to its disk.
func (r *run) usesDisk() bool {
	return slices.ContainsFunc(r.events, func(e trace.Event) bool { return e.Kind == trace.Write })
}

// advance steps the World up to the time until. It stops early and returns true if done returns true. done may be nil.
func (r *run) advance(until consensus.Time, done func() bool) bool {
	const noEventLimit = 0
	for r.observeEvents(); !r.isOver(); r.observeEvents() {
		if done != nil && done() {
			return true
		}
		if !r.world.StepUntil(until) {
			r.world.RunUntil(until, noEventLimit)
			break
		}
	}
	return false
}

func (r *run) observeEvents() {
	_, events := r.world.Drain()
	for i := range events {
		e := &events[i]
		r.checks.Observe(e)
		r.events = append(r.events, *e)
		r.state.Apply(e)
		r.trackLeaders(e)
		if e.Kind == trace.Compact {
			r.nodesWithSnapshot.Add(e.Node)
		}
		r.checkStability(e)
		if e.Kind == trace.Violation {
			r.recordBug(r.judge.protocol.Invariants[e.Invariant()].ID, e.T)
		}
	}
	if r.world.HaltReason() != "" {
		r.recordBug(bugHalted, r.world.Now())
	}
}

// recordBug records a bug, unless the run has one already.
func (r *run) recordBug(id string, at consensus.Time) {
	if r.bug == nil {
		r.bug = &bug{id, at, len(r.events) - 1}
	}
}

// checkResponses looks for a response that is not linearizable. Call it at the end of the run.
func (r *run) checkResponses() {
	v := r.checks.Verdict()
	for _, b := range v.Broken {
		if b.Invariant != verdict.Unlisted && (r.bug == nil || b.At < r.bug.time) {
			r.bug = &bug{v.Invariant(b).ID, b.At, b.Event}
		}
	}
}

// trackLeaders updates r.leaders and r.terms. If the engine notes no roles, the sender of a heartbeat counts as a leader.
func (r *run) trackLeaders(e *trace.Event) {
	isSendBetweenNodes := e.Kind == trace.Send && e.Node.IsNode() && e.Peer.IsNode()
	switch {
	case e.Kind == trace.Crash:
		r.leaders.Remove(e.Node)
	case e.Kind == trace.Term:
		r.terms[e.Node] = e.Term
	case e.Kind == trace.Role && r.judge.protocol.Roles[e.Role()].IsLeader:
		r.leaders.Add(e.Node)
	case e.Kind == trace.Role:
		r.leaders.Remove(e.Node)
	case isSendBetweenNodes && !r.judge.reportsRole:
		if e.MessageKind() == r.judge.heartbeatKind && e.Flags&consensus.FlagReply == 0 {
			r.leaders.Add(e.Node)
		} else if e.Term != r.terms[e.Node] {
			r.leaders.Remove(e.Node)
		}
		r.terms[e.Node] = e.Term
	}
}

// checkRecovery probes the cluster, and records a bug if it has stalled. If it works, checkRecovery returns how long the
// probe had to wait.
func (r *run) checkRecovery() consensus.Duration {
	r.advance(r.world.Now(), nil)
	if r.isOver() {
		return 0
	}
	v := r.checks.Cluster.Probe()
	if v.Violation != "" && r.probeBug == nil {
		r.probeBug = &bug{bugInProbe, r.world.Now(), len(r.events) - 1}
	}
	v.Violation = cmp.Or(r.probe.Violation, v.Violation)
	switch {
	case v.Outcome == recovery.Works:
		r.probe.Violation = v.Violation
		return v.Waited
	case v.Outcome == recovery.Stalled && v.Symptom == recovery.NoLeader:
		r.recordBug(bugNoLeader, r.world.Now())
	case v.Outcome == recovery.Stalled:
		r.recordBug(bugUnanswered, r.world.Now())
	}
	r.probe = v
	return 0
}

// checkEnd probes the cluster at the end of a replay.
func (r *run) checkEnd() {
	r.checkRecovery()
	r.bug = cmp.Or(r.bug, r.probeBug)
}

// looksStalled reports whether the run itself shows a stall, so that it is worth watching.
func (r *run) looksStalled() bool {
	return r.leaders.Len() == 0 || slices.ContainsFunc(r.state.Clients, func(c trace.ClientState) bool { return c.HasRequest })
}

// checkStability looks for too many elections or messages in a cluster that has to make progress.
func (r *run) checkStability(e *trace.Event) {
	if e.Kind == trace.Response {
		r.responseCount++
	}
	switch {
	case e.Kind == trace.Response || e.T <= r.checks.Cluster.CalmAt:
		r.electionCount = 0
	case e.Kind == trace.Role && r.judge.isLikeRaft && r.leaders.Has(e.Node) && len(r.state.Groups) == 0:
		if r.electionCount++; r.electionCount > electionsMax && !r.checks.Cluster.MayStall() {
			r.recordBug(bugUnstableLeader, e.T)
		}
	}
	if e.Kind == trace.Send && len(r.state.Messages) > inFlightMax && !r.checks.Cluster.MayStall() {
		r.recordBug(bugFlood, e.T)
	}
}

func (r *run) scriptUntilBug() scenario.Script {
	actions := slices.DeleteFunc(slices.Clone(r.world.Actions()), func(a scenario.Action) bool { return a.At > r.bug.time })
	script := scenario.Script{Setup: *r.world.Setup(), Actions: actions, Duration: r.bug.time + 1}
	if r.bug.needsProbe() { // The probe has to start at the same moment.
		script.Duration = r.bug.time
	}
	return script
}

// bugForShrinker returns the bug for a fuzz.Shrinker, or nil if there is none.
func (r *run) bugForShrinker() *fuzz.Finding {
	if r.bug == nil {
		return nil
	}
	return &fuzz.Finding{
		Script: r.scriptUntilBug(), Failure: r.bug.id + r.panicKey(), At: r.bug.time, EventCount: r.bug.eventIndex,
	}
}
