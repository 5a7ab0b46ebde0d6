package judge

import (
	"slices"

	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/search"
	"parley/consensus/sim"
	"parley/consensus/trace"
)

// The faults that break no invariant.
const (
	noLeader   = "no-leader"
	unanswered = "unanswered"
	restless   = "restless" // leaders replace each other although nothing is broken
	flood      = "flood"    // the number of messages grows without a bound
	halted     = "halted"   // a step did not end
)

const (
	// stallTimeouts is the number of election timeouts that may pass without progress while a majority is connected.
	stallTimeouts = 40
	// electionsMax is how many leaders may be elected one after the other while nothing is broken.
	electionsMax = 8
	// flightsMax is the number of messages in flight that makes a flood.
	flightsMax = 2000
	// A run may have eventsFree events, and eventsPerSecond more for each second of its time.
	eventsFree      = 20_000
	eventsPerSecond = 5000
)

// fault is the first thing that is wrong in a run.
type fault struct {
	broke string // the ID of an invariant, or one of the constants above
	at    consensus.Time
	event int // the number of the event that shows it, or of the last event before it
}

// run is a World, and what its events have shown so far. A script that is replayed shows the same fault.
type run struct {
	judge   *Judge
	world   *sim.World
	events  []trace.Event
	state   *trace.State
	answers *search.Judge
	fault   *fault

	// These come from the notes of the engine. If it notes no roles, leads and terms come from its messages.
	leads     consensus.NodeSet
	terms     [consensus.NodesMax + 1]consensus.Term
	compacted consensus.NodeSet // the nodes that have noted a snapshot

	answered    int                // the number of answers to clients
	healthy     bool               // see isHealthy
	waited      consensus.Duration // how long clients have asked in vain since the last answer or fault
	attempts    int                // the number of requests and retries of clients
	backlog     int                // the number of attempts before the last fault
	lastAttempt consensus.Time
	lastLeader  consensus.Time // the last moment with a leader or a fault
	elections   int            // the number of leaders since the last fault or answer
}

func (j *Judge) newRun(script scenario.Script) (*run, error) {
	w, err := registry.Start(script)
	if err != nil {
		return nil, err
	}
	return &run{judge: j, world: w, state: trace.NewState(script.Setup.Nodes, script.Setup.Clients), answers: search.NewJudge(w)}, nil
}

// isOver reports whether the run has a fault or too many events.
func (r *run) isOver() bool {
	return r.fault != nil || r.world.Full() || len(r.events) > eventsFree+eventsPerSecond*int(r.world.Now()/consensus.Second)
}

// advance runs until done returns true, at most up to a moment. It reports whether done has returned true. done may be nil.
func (r *run) advance(until consensus.Time, done func() bool) bool {
	for r.observe(); !r.isOver(); r.observe() {
		if done != nil && done() {
			return true
		}
		if !r.world.StepUntil(until) {
			r.world.RunUntil(until, 0)
			r.checkLeader(until)
			break
		}
	}
	return false
}

// observe looks at the new events.
func (r *run) observe() {
	_, events := r.world.Drain()
	for i := range events {
		e := &events[i]
		r.checkLeader(e.T)
		r.events = append(r.events, *e)
		r.state.Apply(e)
		r.answers.Observe(e, uint32(len(r.events)-1))
		r.followLeaders(e)
		r.checkProgress(e)
		if e.Kind == trace.Violation {
			r.fail(r.judge.protocol.Invariants[e.Sub].ID, e.T)
		}
	}
	if r.world.Halted() != "" {
		r.fail(halted, r.world.Now())
	}
}

// fail records a fault, unless the run has one already.
func (r *run) fail(broke string, at consensus.Time) {
	if r.fault == nil {
		r.fault = &fault{broke, at, len(r.events) - 1}
	}
}

// judgeAnswers looks for an answer that is not linearizable. Call it at the end of the run.
func (r *run) judgeAnswers() {
	if promise, event, at := r.answers.Broken(); promise != nil && (r.fault == nil || at < r.fault.at) {
		r.fault = &fault{promise.ID, at, int(event)}
	}
}

// followLeaders keeps track of who leads, and in which term.
func (r *run) followLeaders(e *trace.Event) {
	switch {
	case e.Kind == trace.Crash:
		r.leads.Remove(e.Node)
	case e.Kind == trace.Compact:
		r.compacted.Add(e.Node)
	case e.Kind == trace.Term:
		r.terms[e.Node] = e.Term
	case e.Kind == trace.Role && r.judge.protocol.Roles[e.Sub].Leads:
		r.leads.Add(e.Node)
	case e.Kind == trace.Role:
		r.leads.Remove(e.Node)
	case e.Kind == trace.Send && e.Node.IsNode() && e.Peer.IsNode() && !r.judge.notesRole:
		if e.Sub == r.judge.heartbeatKind && e.Flags&consensus.FlagReply == 0 {
			r.leads.Add(e.Node)
		} else if e.Term != r.terms[e.Node] {
			r.leads.Remove(e.Node)
		}
		r.terms[e.Node] = e.Term
	}
}

// stallLimit returns how long the cluster may be without progress. It grows with the requests before the last fault,
// because each may be an entry, and a follower that catches up may get one entry with each heartbeat.
func (r *run) stallLimit() consensus.Duration {
	return r.judge.timeout * consensus.Duration(stallTimeouts+r.backlog/4)
}

// checkProgress looks for a healthy cluster that does not work.
func (r *run) checkProgress(e *trace.Event) {
	switch e.Kind {
	case trace.TimerFire, trace.Boot, trace.Crash, trace.Cut, trace.Heal, trace.Partition, trace.Dial, trace.Pause, trace.Wake:
		if e.Kind != trace.TimerFire || e.ID != 0 { // A timer counts as a fault only if an action made it expire.
			r.healthy, r.backlog = r.isHealthy(), r.attempts
			r.waited, r.elections = 0, 0
			r.lastAttempt, r.lastLeader = e.T, e.T
		}
	case trace.Answer:
		r.answered++
		r.waited, r.elections, r.lastAttempt = 0, 0, e.T
	case trace.Invoke, trace.Retry:
		r.attempts++
		r.waited += min(e.T-r.lastAttempt, r.judge.timeout) // A client that asks rarely gives the cluster few chances.
		if r.lastAttempt = e.T; r.healthy && r.waited >= r.stallLimit() {
			if r.judge.notesRole && !r.judge.protocol.Leaderless && e.T-r.lastLeader > r.stallLimit()/2 {
				r.fail(noLeader, e.T)
			}
			r.fail(unanswered, e.T)
		}
	case trace.Role:
		if r.leads.Has(e.Node) && r.judge.likeRaft && r.healthy && len(r.state.Groups) == 0 {
			if r.elections++; r.elections > electionsMax {
				r.fail(restless, e.T)
			}
		}
	case trace.Send:
		if r.healthy && len(r.state.Messages) > flightsMax {
			r.fail(flood, e.T)
		}
	}
}

// checkLeader looks for a healthy cluster without a leader. It applies only to an engine that answers no request yet.
func (r *run) checkLeader(now consensus.Time) {
	if r.leads.Len() > 0 || !r.healthy {
		r.lastLeader = now
	}
	if end := r.lastLeader + r.stallLimit(); !r.judge.answersRequests && now >= end {
		r.fail(noLeader, end)
	}
}

// isHealthy reports whether a quorum of the nodes runs and is connected, no single link is cut, and network and
// disks work as they did at the beginning.
func (r *run) isHealthy() bool {
	s := r.state
	if slices.ContainsFunc(s.Cuts[:], func(to consensus.NodeSet) bool { return to.Len() > 0 }) || slices.ContainsFunc(s.Dials, r.disturbs) {
		return false
	}
	return slices.ContainsFunc(s.Nodes, func(n trace.Node) bool {
		connected := 0
		for i := range s.Nodes {
			if other := &s.Nodes[i]; other.Up && !other.Pause.Running() && !s.Partitioned(n.ID, other.ID) {
				connected++
			}
		}
		if r.judge.protocol.IsByzantine() {
			return 3*connected > 2*len(s.Nodes)
		}
		return 2*connected > len(s.Nodes)
	})
}

// disturbs reports whether a dial of the network or of a disk is not as it was at the beginning, or whether clients are so
// impatient that they could overload the cluster.
func (r *run) disturbs(t trace.Turn) bool {
	dial := scenario.Dial(t.Which)
	if dial == scenario.Patience {
		return t.Value < int64(r.judge.timeout)
	}
	return dial != scenario.Pace && t.Value != r.world.Setup().Dials[dial]
}

// script returns the run up to its fault.
func (r *run) script() scenario.Script {
	actions := slices.DeleteFunc(slices.Clone(r.world.Actions()), func(a scenario.Action) bool { return a.At > r.fault.at })
	return scenario.Script{Setup: *r.world.Setup(), Actions: actions, For: r.fault.at + 1}
}

// asFound returns the fault for a search.Shrinker, or nil if there is none.
func (r *run) asFound() *search.Found {
	if r.fault == nil {
		return nil
	}
	return &search.Found{Script: r.script(), Broke: r.fault.broke + r.panicPlace(), At: r.fault.at, Events: r.fault.event}
}
