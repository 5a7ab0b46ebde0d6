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
	trialFault   = consensus.Second           // the earliest time of the crash; it waits until a client was answered
	trialTimeout = 10 * consensus.Second      // how long the trial waits for an answer, before the crash and after it
	trialStep    = 10 * consensus.Millisecond // the crash is at a multiple of this
	trialAfter   = consensus.Second           // how long the resulting script continues after the answer
)

// trial measures how long clients wait after a crash. It crashes the node that answered a client last.
type trial struct {
	frame.Tried
	protocol   *consensus.Protocol
	lastServer consensus.NodeID                         // the node that answered last
	leads      consensus.NodeSet                        // the nodes that lead
	applied    [consensus.ClientsMax + 1]uint32         // the last request of each client that took effect
	askedAt    [consensus.ClientsMax + 1]consensus.Time // when each client sent its request for the last time
	isNew      [consensus.ClientsMax + 1]bool           // the request of each client was made after the crash
	tookEffect bool                                     // a request took effect after the crash
}

// try runs a trial. It takes some hundredths of a second.
func try(f frame.Try) (frame.Frame, error) {
	s, err := scenario.ParseFor(f.Script, registry.Known())
	if err != nil {
		return nil, err
	}
	w, err := registry.Start(scenario.Script{Setup: s.Setup})
	if err != nil {
		return nil, err
	}
	t := trial{protocol: w.Protocol()}
	t.Fault, t.Noticed, t.Leader, t.Asked, t.Served = -1, -1, -1, -1, -1 // None of them has happened yet.
	for at := trialFault; at <= trialTimeout && t.lastServer == consensus.None; at += trialStep {
		t.run(w, at)
	}
	if t.lastServer == consensus.None {
		t.Script = s.String()
		return t.Tried, nil
	}
	crash := scenario.Action{At: w.Now(), Kind: scenario.Crash, Node: t.lastServer}
	if t.leads.Len() > 0 && !t.leads.Has(t.lastServer) { // where all nodes answer, the next proposer crashes
		crash.Node = t.leads.Members()[0]
	}
	t.Fault = crash.At
	if err := w.Act(crash); err != nil {
		return nil, err
	}
	for at := t.Fault + trialStep; at <= t.Fault+trialTimeout && t.Served < 0; at += trialStep {
		t.run(w, at)
	}
	s.Actions = []scenario.Action{crash}
	s.For = t.Fault + max(t.Served, 0) + trialAfter
	t.Script = s.String()
	return t.Tried, nil
}

// run runs the World up to a moment, and observes its events.
func (t *trial) run(w *sim.World, until consensus.Time) {
	w.RunUntil(until, 0)
	_, events := w.Drain()
	for i := range events {
		t.observe(&events[i])
	}
}

// observe handles the next event. Nothing counts after the first answer to a request that was made, or took
// effect, after the crash.
func (t *trial) observe(e *trace.Event) {
	if t.Served >= 0 {
		return
	}
	since := consensus.Duration(-1) // the time since the crash; negative before it
	if t.Fault >= 0 {
		since = e.T - t.Fault
	}
	switch e.Kind {
	case trace.Crash:
		t.leads.Remove(e.Node)
		if since >= 0 && t.leads.Len() > 0 { // Another node leads already.
			t.Noticed, t.Leader = 0, 0
		}
	case trace.Role:
		t.noteRole(e, since)
	case trace.Invoke, trace.Retry:
		if e.Node.IsClient() {
			c := e.Node - consensus.ClientFirst
			t.askedAt[c] = e.T
			t.isNew[c] = t.isNew[c] || e.Kind == trace.Invoke && since > 0
		}
	case trace.Apply:
		if c := e.Peer - consensus.ClientFirst; e.Peer.IsClient() && e.B > t.applied[c] {
			t.applied[c] = e.B
			t.tookEffect = since >= 0
		}
	case trace.Answer:
		if since < 0 {
			t.lastServer = e.Peer
		} else if c := e.Node - consensus.ClientFirst; t.tookEffect || t.isNew[c] {
			t.Asked, t.Served = max(0, t.askedAt[c]-t.Fault), since
		}
	}
}

// noteRole notes when a node stands for election or leads. An algorithm without a leader has no such times.
func (t *trial) noteRole(e *trace.Event, since consensus.Duration) {
	if t.protocol.Leaderless || int(e.Sub) >= len(t.protocol.Roles) {
		return
	}
	role := &t.protocol.Roles[e.Sub]
	t.leads.Remove(e.Node)
	if role.Leads {
		t.leads.Add(e.Node)
	}
	if since >= 0 && t.Noticed < 0 && (role.Leads || role.Seeks) {
		t.Noticed = since
	}
	if since >= 0 && t.Leader < 0 && role.Leads {
		t.Leader = since
	}
}
