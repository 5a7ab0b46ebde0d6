package runner

import (
	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/sim"
	"parley/consensus/trace"
)

// The times of a trial.
const (
	earliestCrash = consensus.Second           // the crash is delayed until a client has got an answer
	trialTimeout  = 10 * consensus.Second      // how long the trial waits for an answer, before the crash and after it
	trialStep     = 10 * consensus.Millisecond // the time of the crash is a multiple of this
	trialTail     = consensus.Second           // how long the resulting script continues after the answer
)

// notYet is the value of a measured time until its event has happened.
const notYet = -1

// trial measures how long clients wait after a crash. It crashes the node that answered a client last.
type trial struct {
	frame.Tried
	protocol          *consensus.Protocol
	lastServer        consensus.NodeID // the node that answered last
	leaders           consensus.NodeSet
	lastApplied       [consensus.ClientsMax + 1]uint32         // by client: the number of its last applied request
	lastSentAt        [consensus.ClientsMax + 1]consensus.Time // by client: when it last sent or resent a request
	invokedAfterCrash [consensus.ClientsMax + 1]bool           // by client
	appliedAfterCrash bool                                     // true if any request was applied after the crash
}

// runTrial answers Try with the measured times, and a script that repeats the trial. It takes some tens of milliseconds.
func runTrial(f frame.Try) (frame.Frame, error) {
	script, err := scenario.ParseFor(f.Script, registry.Known())
	if err != nil {
		return nil, err
	}
	world, err := registry.Start(scenario.Script{Setup: script.Setup})
	if err != nil {
		return nil, err
	}
	t := trial{
		Tried: frame.Tried{
			CrashAt: notYet, UntilElection: notYet, UntilLeader: notYet, UntilRequest: notYet, UntilAnswer: notYet,
		},
		protocol: world.Protocol(),
	}
	for at := earliestCrash; at <= trialTimeout && t.lastServer == consensus.None; at += trialStep {
		t.runUntil(world, at)
	}
	if t.lastServer == consensus.None {
		t.Script = script.String()
		return t.Tried, nil
	}
	crash := scenario.Action{At: world.Now(), Kind: scenario.Crash, Node: t.nodeToCrash()}
	t.CrashAt = crash.At
	if err := world.Act(crash); err != nil {
		return nil, err
	}
	for at := t.CrashAt + trialStep; at <= t.CrashAt+trialTimeout && t.UntilAnswer < 0; at += trialStep {
		t.runUntil(world, at)
	}
	script.Actions = []scenario.Action{crash}
	script.Duration = t.CrashAt + max(t.UntilAnswer, 0) + trialTail
	t.Script = script.String()
	return t.Tried, nil
}

// nodeToCrash returns the node that answered last. In some algorithms every node answers clients. Then it returns the
// leader, which would propose next.
func (t *trial) nodeToCrash() consensus.NodeID {
	if t.leaders.Len() > 0 && !t.leaders.Has(t.lastServer) {
		return t.leaders.Members()[0]
	}
	return t.lastServer
}

// runUntil runs the World up to a moment, and observes its events.
func (t *trial) runUntil(w *sim.World, until consensus.Time) {
	w.RunUntil(until, noEventLimit)
	_, events := w.Drain()
	for i := range events {
		t.observe(&events[i])
	}
}

// observe handles the next event. The measurement ends with the first answer to a request that was invoked or
// applied after the crash.
func (t *trial) observe(e *trace.Event) {
	if t.UntilAnswer >= 0 {
		return
	}
	sinceCrash := consensus.Duration(notYet) // negative before the crash
	if t.CrashAt >= 0 {
		sinceCrash = e.T - t.CrashAt
	}
	switch e.Kind {
	case trace.Crash:
		t.leaders.Remove(e.Node)
		if sinceCrash >= 0 && t.leaders.Len() > 0 { // Another node leads already.
			t.UntilElection, t.UntilLeader = 0, 0
		}
	case trace.Role:
		t.observeRole(e, sinceCrash)
	case trace.Invoke, trace.Retry:
		if e.Node.IsClient() {
			client := e.Node - consensus.ClientFirst
			t.lastSentAt[client] = e.T
			if e.Kind == trace.Invoke && sinceCrash > 0 {
				t.invokedAfterCrash[client] = true
			}
		}
	case trace.Apply:
		if client := e.Peer - consensus.ClientFirst; e.Peer.IsClient() && e.B > t.lastApplied[client] {
			t.lastApplied[client] = e.B
			t.appliedAfterCrash = sinceCrash >= 0
		}
	case trace.Answer:
		if sinceCrash < 0 {
			t.lastServer = e.Peer
		} else if client := e.Node - consensus.ClientFirst; t.appliedAfterCrash || t.invokedAfterCrash[client] {
			t.UntilRequest = max(0, t.lastSentAt[client]-t.CrashAt)
			t.UntilAnswer = sinceCrash
		}
	}
}

// observeRole tracks the leaders, and records when the first candidate and the first leader appear after the crash.
// It ignores algorithms without a leader.
func (t *trial) observeRole(e *trace.Event, sinceCrash consensus.Duration) {
	if t.protocol.Leaderless || int(e.Sub) >= len(t.protocol.Roles) {
		return
	}
	role := &t.protocol.Roles[e.Sub]
	t.leaders.Remove(e.Node)
	if role.IsLeader {
		t.leaders.Add(e.Node)
	}
	if sinceCrash >= 0 && t.UntilElection < 0 && (role.IsLeader || role.CollectsVotes) {
		t.UntilElection = sinceCrash
	}
	if sinceCrash >= 0 && t.UntilLeader < 0 && role.IsLeader {
		t.UntilLeader = sinceCrash
	}
}
