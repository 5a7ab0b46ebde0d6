package fuzz

import (
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/lab/recovery"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/tier"
)

// Without some rules nothing goes wrong, but nobody makes progress either. With them, the same run does. Without
// the others, a cluster only becomes slower.
func TestExtendedStalls(t *testing.T) {
	tier.Extended.Require(t)
	why := map[string]string{
		"raft.randomized-timeout": recovery.NoLeader, "multipaxos.stable-leader": recovery.Duel, "multipaxos.fill-gaps": recovery.Unanswered,
		"raft.answer-old-pre-vote": recovery.NoLeader, "synod.back-off": recovery.Duel, "synod.nack": recovery.Unanswered,
		"tendermint.valid-value": recovery.Unanswered, "tendermint.growing-timeouts": recovery.Unanswered, "tendermint.gossip": recovery.Unanswered,
	}
	for _, a := range catalog.Algorithms() {
		for i := range a.Protocol.Rules {
			if r := &a.Protocol.Rules[i]; r.Switchable && r.Protects == "" {
				t.Run(r.ID, func(t *testing.T) {
					t.Parallel()
					if r.NeededForLiveness != (why[r.ID] != "") {
						t.Errorf("the table says that progress needs it: %v", r.NeededForLiveness)
					}
					if r.ID == "synod.nack" || r.ID == "raft.answer-old-pre-vote" {
						tier.Soak.Require(t) // this search takes as long as all the others together
					}
					stalls(t, a.Protocol.Name, r, why[r.ID])
				})
			}
		}
	}
}

// stalls looks for a run that gets stuck for a reason without a rule. It expects none if there is no reason.
func stalls(t *testing.T, engine string, r *spec.Rule, why string) {
	setup := scenario.Defaults()
	setup.Engine, setup.RulesOff = engine, []string{r.ID}
	h, err := newStallCampaign(setup, 1)
	if err != nil {
		t.Fatal(err)
	}
	runs := tier.Scaled(t, 5, 100)
	if why != "" {
		runs = 5000
	}
	for h.RunCount < runs && (h.Best == nil || h.IsShortening() && tier.Soak.Enabled()) {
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
	if held, err := runScript(with, seekStalls); err != nil || held.finding != nil {
		t.Errorf("with the rule: %+v, %v", held.finding, err)
	}
}

// newStallCampaign looks only for stalls, whichever rules are off.
func newStallCampaign(setup scenario.Setup, seed uint64) (*Campaign, error) {
	s, err := newFuzzer(setup, seed)
	if err != nil {
		return nil, err
	}
	s.seeksStalls = true
	return &Campaign{Fuzzer: *s}, nil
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
