package judge

import (
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/linearizability"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// The bugs that break no invariant.
const (
	bugNoLeader       = "no-leader"
	bugUnanswered     = "unanswered"
	bugUnstableLeader = "restless" // leaders replace each other although nothing is broken
	bugFlood          = "flood"    // the number of messages grows without a bound
	bugHalted         = "halted"   // a step did not end
)

const (
	// stallTimeouts is the number of election timeouts that may pass without progress while a majority is connected.
	stallTimeouts = 40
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

// run is a World with the state that the judge derives from its events. A replay of its script has the same bug.
type run struct {
	judge           *Judge
	world           *sim.World
	events          []trace.Event
	state           *trace.State
	responseChecker *linearizability.Monitor
	bug             *bug

	// These come from the notes of the engine. If it notes no roles, see trackLeaders.
	leaders           consensus.NodeSet
	terms             [consensus.NodesMax + 1]consensus.Term
	nodesWithSnapshot consensus.NodeSet

	responseCount         int
	healthy               bool               // the result of isHealthy at the last disturbance
	unansweredFor         consensus.Duration // how long clients have asked in vain since the last response or disturbance
	attemptCount          int                // requests and retries of clients
	attemptsAtDisturbance int                // attemptCount at the last disturbance
	lastAttemptAt         consensus.Time
	lastLeaderAt          consensus.Time // the last moment with a leader or a disturbance
	electionCount         int            // leaders elected since the last response or disturbance
}

func (j *Judge) newRun(script scenario.Script) (*run, error) {
	w, err := catalog.Start(script)
	if err != nil {
		return nil, err
	}
	state := trace.NewState(script.Setup.Nodes, script.Setup.Clients)
	return &run{judge: j, world: w, state: state, responseChecker: linearizability.NewMonitor(w)}, nil
}

// isOver reports whether the run has a bug or too many events.
func (r *run) isOver() bool {
	return r.bug != nil || r.world.Full() || len(r.events) > eventsBase+eventsPerSecond*int(r.world.Now()/consensus.Second)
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
			r.checkMissingLeader(until)
			break
		}
	}
	return false
}

func (r *run) observeEvents() {
	_, events := r.world.Drain()
	for i := range events {
		e := &events[i]
		r.checkMissingLeader(e.T)
		r.events = append(r.events, *e)
		r.state.Apply(e)
		r.responseChecker.Observe(e, uint32(len(r.events)-1))
		r.trackLeaders(e)
		if e.Kind == trace.Compact {
			r.nodesWithSnapshot.Add(e.Node)
		}
		r.checkProgress(e)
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
	if invariant, event, at := r.responseChecker.Violation(); invariant != nil && (r.bug == nil || at < r.bug.time) {
		r.bug = &bug{invariant.ID, at, int(event)}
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

// stallLimit returns how long the cluster may be without progress. The limit grows with the requests before the last
// disturbance: each may be a log entry, and a follower that catches up may get only one entry per heartbeat.
func (r *run) stallLimit() consensus.Duration {
	const heartbeatsPerTimeout = 4
	return r.judge.electionTime * consensus.Duration(stallTimeouts+r.attemptsAtDisturbance/heartbeatsPerTimeout)
}

// checkProgress counts answers, requests and elections, and looks for a healthy cluster that does not work.
func (r *run) checkProgress(e *trace.Event) {
	switch e.Kind {
	case trace.Boot, trace.Crash, trace.Cut, trace.Heal, trace.Partition, trace.Parameter, trace.Pause, trace.Wake:
		r.recordDisturbance(e.T)
	case trace.TimerFire:
		if e.ID != 0 { // An action has made the timer expire.
			r.recordDisturbance(e.T)
		}
	case trace.Response:
		r.responseCount++
		r.resetProgressCounters(e.T)
	case trace.Invoke, trace.Retry:
		r.recordAttempt(e.T)
		r.checkStall(e.T)
	case trace.Role:
		r.checkStableLeader(e)
	case trace.Send:
		if r.healthy && len(r.state.Messages) > inFlightMax {
			r.recordBug(bugFlood, e.T)
		}
	}
}

// recordDisturbance restarts all time limits after a crash, a partition or a similar action.
func (r *run) recordDisturbance(now consensus.Time) {
	r.healthy = r.isHealthy()
	r.attemptsAtDisturbance = r.attemptCount
	r.lastLeaderAt = now
	r.resetProgressCounters(now)
}

func (r *run) resetProgressCounters(now consensus.Time) {
	r.unansweredFor, r.electionCount = 0, 0
	r.lastAttemptAt = now
}

// recordAttempt counts a request or a retry of a client.
func (r *run) recordAttempt(now consensus.Time) {
	r.attemptCount++
	// A client that asks rarely gives the cluster few chances, so long pauses do not count in full.
	r.unansweredFor += min(now-r.lastAttemptAt, r.judge.electionTime)
	r.lastAttemptAt = now
}

// checkStall records a bug if a healthy cluster has not answered for too long.
func (r *run) checkStall(now consensus.Time) {
	if !r.healthy || r.unansweredFor < r.stallLimit() {
		return
	}
	expectsLeader := r.judge.reportsRole && !r.judge.protocol.Leaderless
	if expectsLeader && now-r.lastLeaderAt > r.stallLimit()/2 {
		r.recordBug(bugNoLeader, now)
	} else {
		r.recordBug(bugUnanswered, now)
	}
}

// checkStableLeader counts a change of role if it is an election in a healthy cluster. Too many of them are a bug.
func (r *run) checkStableLeader(e *trace.Event) {
	expectsStableLeader := r.judge.isLikeRaft && r.healthy && len(r.state.Groups) == 0
	if !expectsStableLeader || !r.leaders.Has(e.Node) {
		return
	}
	r.electionCount++
	if r.electionCount > electionsMax {
		r.recordBug(bugUnstableLeader, e.T)
	}
}

// checkMissingLeader looks for a healthy cluster without a leader. It applies only to an engine that answers no request yet.
func (r *run) checkMissingLeader(now consensus.Time) {
	if r.leaders.Len() > 0 || !r.healthy {
		r.lastLeaderAt = now
	}
	if end := r.lastLeaderAt + r.stallLimit(); !r.judge.respondsToRequests && now >= end {
		r.recordBug(bugNoLeader, end)
	}
}

// isHealthy reports whether a quorum of the nodes runs and is connected, no link is cut, and network and
// disks work as they did at the beginning.
func (r *run) isHealthy() bool {
	s := r.state
	hasCutLink := slices.ContainsFunc(s.Cuts[:], func(to consensus.NodeSet) bool { return to.Len() > 0 })
	if hasCutLink || slices.ContainsFunc(s.Parameters, r.isDisturbingParameter) {
		return false
	}
	return slices.ContainsFunc(s.Nodes, func(n trace.Node) bool {
		connected := 0
		for i := range s.Nodes {
			if other := &s.Nodes[i]; other.Up && !other.Pause.IsSet() && !s.Partitioned(n.ID, other.ID) {
				connected++
			}
		}
		if r.judge.protocol.IsByzantine() {
			return 3*connected > 2*len(s.Nodes)
		}
		return 2*connected > len(s.Nodes)
	})
}

// isDisturbingParameter reports whether a parameter of the network or of a disk is not as it was at the beginning, or
// whether clients are so impatient that they could overload the cluster.
func (r *run) isDisturbingParameter(change trace.SettingChange) bool {
	parameter := scenario.Parameter(change.Setting)
	if parameter == scenario.Patience {
		return change.Value < int64(r.judge.electionTime)
	}
	return parameter != scenario.Pace && change.Value != r.world.Setup().Parameters[parameter]
}

func (r *run) scriptUntilBug() scenario.Script {
	actions := slices.DeleteFunc(slices.Clone(r.world.Actions()), func(a scenario.Action) bool { return a.At > r.bug.time })
	return scenario.Script{Setup: *r.world.Setup(), Actions: actions, Duration: r.bug.time + 1}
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
