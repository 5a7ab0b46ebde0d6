package fuzz

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// Without some rules nothing goes wrong, but nobody makes progress either. With them, the same run does. Without
// the others, a cluster only becomes slower.
func TestStalls(t *testing.T) {
	why := map[string]string{
		"raft.randomized-timeout": NoLeader, "multipaxos.stable-leader": NoLeader, "multipaxos.fill-gaps": Unanswered,
		"raft.answer-old-pre-vote": NoLeader, "synod.back-off": Duel, "synod.nack": Unanswered,
		"tendermint.valid-value": Unanswered, "tendermint.growing-timeouts": Unanswered, "tendermint.gossip": Unanswered,
	}
	for _, a := range catalog.Algorithms() {
		for i := range a.Protocol.Rules {
			if r := &a.Protocol.Rules[i]; r.Switchable && r.Protects == "" {
				t.Run(r.ID, func(t *testing.T) {
					t.Parallel()
					if r.NeededForLiveness != (why[r.ID] != "") {
						t.Errorf("the table says that progress needs it: %v", r.NeededForLiveness)
					}
					if testing.Short() && (r.ID == "synod.nack" || r.ID == "raft.answer-old-pre-vote") {
						t.Skip("this search takes as long as all the others together")
					}
					stalls(t, a.Protocol.Name, r, why[r.ID])
				})
			}
		}
	}
}

// stalls looks for a run that gets stuck for a reason without a rule. It expects none if there is no reason.
func stalls(t *testing.T, engine string, r *consensus.Rule, why string) {
	setup := scenario.Defaults()
	setup.Engine, setup.RulesOff = engine, []string{r.ID}
	h, err := newStallCampaign(setup, 1)
	if err != nil {
		t.Fatal(err)
	}
	runs := 100
	if testing.Short() {
		runs = 5
	}
	if why != "" {
		runs = 5000
	}
	for h.RunCount < runs && (h.Best == nil || h.IsShortening() && !testing.Short()) {
		if err := h.Next(); err != nil {
			t.Fatal(err)
		}
	}
	switch {
	case h.Best == nil && why == "":
		return
	case h.Best == nil:
		t.Fatalf("nothing in %d runs", h.RunCount)
	case h.Best.Failure != why:
		t.Errorf("%s:\n%s", h.Best.Failure, h.Best.Script.String())
	}
	t.Logf("%s after %d runs, with %d actions", h.Best.Failure, h.RunCount, len(h.Best.Script.Actions))
	with := h.Best.Script
	with.Setup.RulesOff = nil
	if held, err := runScript(with, true); err != nil || held.finding != nil {
		t.Errorf("with the rule: %+v, %v", held.finding, err)
	}
}

// A search for runs that get stuck keeps only the rules off that progress needs.
func TestStallsNeedARule(t *testing.T) {
	setup := scenario.Defaults()
	setup.RulesOff = []string{"raft.vote-once"}
	if _, err := NewStallCampaign(setup, 1); err == nil {
		t.Error("it looks for a run that gets stuck without a rule for elections")
	}
	setup.RulesOff = append(setup.RulesOff, "raft.randomized-timeout")
	if h, err := NewStallCampaign(setup, 1); err != nil || len(h.setup.RulesOff) != 1 || len(setup.RulesOff) != 2 {
		t.Errorf("with both off: %v", err)
	}
}

// A slow link has to end with the latency that the run has. Otherwise it counts as a fault until the end, and hides a stall.
func TestFaultsOfAStallCampaignEnd(t *testing.T) {
	setup := scenario.Defaults()
	setup.Parameters[scenario.Latency] *= 3
	for seed := range uint64(50) {
		h, err := newStallCampaign(setup, seed)
		if err != nil {
			t.Fatal(err)
		}
		run := scenario.Script{Setup: setup}
		h.drawFaultsThenCalm(&run)
		for _, a := range run.Actions {
			if a.Kind == scenario.SetParameter && a.Parameter == scenario.Latency && a.Value == setup.Parameters[scenario.Latency] {
				t.Fatalf("%v returns to a latency that the run does not have", a)
			}
		}
	}
}

// A run is stuck if a client has waited for four seconds, and nothing was broken for five.
func TestWhenARunCountsAsStuck(t *testing.T) {
	const follower, candidate, leader, end = 0, 1, 2, 10 * consensus.Second
	type events = []trace.Event
	ask := trace.Event{Kind: trace.Invoke, Node: consensus.Client(1)}
	at := func(t consensus.Time, e trace.Event) trace.Event { e.T = t; return e }
	later := func(kind trace.Kind, node consensus.NodeID) trace.Event {
		return trace.Event{T: 6 * consensus.Second, Kind: kind, Node: node}
	}
	role := func(node consensus.NodeID, role uint8) trace.Event {
		return trace.Event{Kind: trace.Role, Node: node, Sub: role}
	}
	tick := later(trace.TimerFire, 3)
	tries := slices.Repeat(events{role(1, candidate)}, duelAttemptsMin)
	loss := func(node consensus.NodeID, value uint32) trace.Event {
		return trace.Event{Kind: trace.Parameter, Sub: uint8(scenario.LossRate), Node: node, A: value}
	}
	for name, c := range map[string]struct {
		events     events
		leaderless bool
		want       string
	}{
		"nobody asks":              {events{tick}, false, ""},
		"the clock asks":           {events{{Kind: trace.Invoke, Node: consensus.Clock}}, false, ""},
		"four seconds":             {events{at(end-stallWaitMin, ask), at(end, ask)}, false, NoLeader},
		"less":                     {events{at(end-stallWaitMin+1, ask)}, false, ""},
		"an answer":                {events{ask, {Kind: trace.Response}}, false, ""},
		"a leader":                 {events{ask, role(1, leader), role(2, follower)}, false, Unanswered},
		"it has stepped down":      {events{ask, role(1, leader), role(1, follower)}, false, NoLeader},
		"it has restarted":         {events{ask, role(1, leader), {Kind: trace.Crash, Node: 1}, {Kind: trace.Boot, Node: 1}, tick}, false, NoLeader},
		"another node restarted":   {events{ask, {Kind: trace.Crash, Node: 1}, {Kind: trace.Boot, Node: 2}, tick}, false, ""},
		"a pause":                  {events{ask, {Kind: trace.Pause, Node: 1}, tick}, false, ""},
		"a pause that is over":     {events{ask, {Kind: trace.Pause, Node: 1}, {Kind: trace.Wake, Node: 1}, tick}, false, NoLeader},
		"a cut five seconds ago":   {events{ask, {T: end - faultFreeTime, Kind: trace.Cut}, later(trace.Heal, 1)}, false, NoLeader},
		"a later cut":              {events{ask, {T: end - faultFreeTime + 1, Kind: trace.Cut}, later(trace.Heal, 1)}, false, ""},
		"one of two cuts healed":   {events{ask, {Kind: trace.Cut}, {Kind: trace.Cut}, {Kind: trace.Heal}, tick}, false, ""},
		"a partition":              {events{ask, {Kind: trace.Partition, A: 2}, tick}, false, ""},
		"a partition that is over": {events{ask, {Kind: trace.Partition, A: 2}, {Kind: trace.Partition}, tick}, false, NoLeader},
		"a minority is gone":       {events{ask, {Kind: trace.Crash, Node: 1}, later(trace.Removed, 1)}, false, NoLeader},
		"half are gone":            {events{ask, later(trace.Removed, 1), later(trace.Removed, 2)}, false, ""},
		"a link was lossy":         {events{ask, loss(1, 5), loss(1, 0), tick}, false, NoLeader},
		"a link is lossy":          {events{ask, loss(1, 5), loss(2, 0), tick}, false, ""},
		"a duel":                   {slices.Concat(events{ask}, tries), true, Duel},
		"too few tries":            {slices.Concat(events{ask}, tries[1:]), true, Unanswered},
		"an earlier duel":          {slices.Concat(tries, events{{Kind: trace.Response}, ask}), true, Unanswered},
	} {
		p := progressTracker{initialNodeCount: 4, isLeader: map[consensus.NodeID]bool{}, changedParameters: map[parameterKey]bool{}}
		for i := range c.events {
			p.observe(&c.events[i], []consensus.RoleInfo{{}, {CollectsVotes: true}, {IsLeader: true}})
		}
		if got := p.stallReason(end, &consensus.Protocol{Leaderless: c.leaderless}); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
