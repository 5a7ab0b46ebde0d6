package fuzz

import (
	"math"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/catalog/catalogtest"
	"parley/internal/tier"
)

// actionsMax is how many actions a run may have that shows what a rule is for.
const actionsMax = 20

// TestExtendedEachRuleIsNeeded finds a short run for each rule that protects a guarantee, in which the guarantee
// breaks without the rule. With the rule, the same run breaks nothing. If only clients notice, each machine
// shows what breaks: a queue delivers twice, a lock has two holders.
func TestExtendedEachRuleIsNeeded(t *testing.T) {
	tier.Extended.Require(t)
	runs, soak := 1000, tier.Soak.Enabled()
	if soak {
		runs = 100_000
	}
	for name, setup := range wanted() {
		if !tier.Soak.Enabled() && (setup.Engine != "raft" || setup.Machine != "kv") {
			continue // TestKnown plays the runs that were found for them.
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, err := NewCampaign(setup, 1)
			if err != nil {
				t.Fatal(err)
			}
			// A run that is short enough will do. Primary-backup breaks guarantees with all its rules, too:
			// only its shortest run breaks none with the rule.
			shortest := setup.Engine == "primary-backup"
			for h.RunCount < runs && (h.Best == nil || shortest && h.IsShortening() || len(h.Best.Script.Actions) > actionsMax) {
				if err := h.Next(); err != nil {
					t.Fatal(err)
				}
			}
			if h.Best == nil {
				t.Fatalf("nothing was found in %d runs with %d events", h.RunCount, h.EventCount)
			}
			t.Logf("%d runs, %d to shorten: %s with %d actions after %d events", h.RunCount, h.ShrinkAttempts, h.Best.Failure, len(h.Best.Script.Actions), h.Best.EventCount)
			if n := len(h.Best.Script.Actions); n > actionsMax {
				t.Errorf("the shortest run has %d actions", n)
			}
			with := h.Best.Script
			with.Setup.RulesOff = nil
			if held, err := runScript(with, seekViolations); err != nil || held.finding != nil {
				t.Errorf("with the rule: %+v, %v", held.finding, err)
			}
		})
	}
}

// TestSampledRulesSuffice finds nothing while all rules are on.
func TestSampledRulesSuffice(t *testing.T) {
	runs := tier.Scaled(t, tier.Sample(20, 40), 8000)
	for _, p := range catalog.Known().Protocols {
		if !p.IsSafe() {
			continue
		}
		t.Run(p.Name, func(t *testing.T) {
			t.Parallel()
			setup := catalogtest.Setup(p)
			h, err := NewCampaign(setup, 1)
			if err != nil {
				t.Fatal(err)
			}
			for h.RunCount < runs && !h.Done {
				if err := h.Next(); err != nil {
					t.Fatal(err)
				}
			}
			if h.Best != nil {
				t.Errorf("%s broke:\n%s", h.Best.Failure, h.Best.Script.String())
			}
			if pairs := len(h.coveredPairs); pairs < 50 || pairs < 100 && !p.HasFixedTiers() { // Each tier fires only its own rules.
				t.Errorf("only %d pairs of rules followed each other", len(h.coveredPairs))
			}
			t.Logf("%d runs with %d events, %d pairs of rules", h.RunCount, h.EventCount, len(h.coveredPairs))
		})
	}
}

// A fuzzer that cannot find anything says so at once.
func TestHopelessSetups(t *testing.T) {
	for script, why := range map[string]string{
		"nodes 1":                "a single node has nobody to disagree with: use at least two",
		"nodes 2":                "",
		"off raft.noop-at-start": "no invariant depends on the rules that are off: without them the cluster is slower, but still correct",
		"off raft.randomized-timeout\noff raft.noop-at-start": "",
		"off raft.vote-once\noff raft.randomized-timeout":     "",
		"off raft.noop-at-start\noff raft.vote-once":          "",
	} {
		if _, err := NewCampaign(parse(t, script+"\n").Setup, 1); (err == nil) != (why == "") || err != nil && err.Error() != why {
			t.Errorf("%q: %v", script, err)
		}
	}
}

// A campaign ends with a run that shows what it tells. Its best run never grows, and the same seed gives the same run.
func TestACampaignEndsWithItsShortestRun(t *testing.T) {
	campaign := func(rule string) *Campaign {
		h, err := NewCampaign(parse(t, "nodes 3\noff "+rule+"\n").Setup, 1)
		for size := math.MaxInt; err == nil && !h.Done && h.RunCount < 1000; {
			runs, tries, events, shortening := h.RunCount, h.ShrinkAttempts, h.EventCount, h.IsShortening()
			err = h.Next()
			if h.RunCount+h.ShrinkAttempts != runs+tries+1 || (h.ShrinkAttempts > tries) != shortening || h.EventCount < events || h.Best != nil && h.Best.Size() > size {
				t.Fatalf("after %d runs, %d tries and %d events: %d, %d and %d; the best is %+v", runs, tries, events, h.RunCount, h.ShrinkAttempts, h.EventCount, h.Best)
			}
			if h.Best != nil {
				size = h.Best.Size()
			}
		}
		if err != nil || !h.Done || h.IsShortening() {
			t.Fatalf("%s: the hunt has not ended: %v", rule, err)
		}
		return h
	}
	for _, rule := range []string{"raft.majority-wins", "raft.vote-once"} {
		h := campaign(rule)
		wantFoundAt(t, h.Best)
		if h.Best.Failure != "raft.election-safety" || len(h.Best.Script.Actions) > 3 || h.findingCount != 1 {
			t.Errorf("%s: after %d finds, %s breaks in\n%s", rule, h.findingCount, h.Best.Failure, h.Best.Script.String())
		}
		again := campaign(rule)
		if err := again.Next(); err != nil || again.Best.Script.String() != h.Best.Script.String() || again.EventCount != h.EventCount {
			t.Errorf("%s: the same seed gives another hunt, or it goes on after its end: %v", rule, err)
		}
	}
}

// firstFailure returns a campaign that has just met its first failure, and has not tried to shorten it.
func firstFailure(t *testing.T, setup string, seed uint64) *Campaign {
	t.Helper()
	h, err := NewCampaign(parse(t, setup+"\n").Setup, seed)
	for err == nil && !h.IsShortening() && h.RunCount < 1000 {
		err = h.Next()
	}
	if err != nil || !h.IsShortening() {
		t.Fatalf("nothing was found: %v", err)
	}
	return h
}

func TestAFindingIsKeptBeforeItIsShortened(t *testing.T) {
	for name, c := range map[string]struct {
		setup string
		seed  uint64
	}{
		"a wrong response":            {"engine multipaxos\noption local-reads on", 11},
		"an invariant in a timed run": {"off raft.vote-once", 6},
		"an invariant in a walk":      {"off raft.vote-once", 1},
	} {
		t.Run(name, func(t *testing.T) {
			h := firstFailure(t, c.setup, c.seed)
			if h.Best == nil {
				t.Fatal("a caller that stops now gets no finding")
			}
			if h.Best.Script.Duration >= recoveryTimeMax {
				t.Fatalf("the run fails at %s, but lasts %s", h.Best.At, h.Best.Script.Duration)
			}
			wantFoundAt(t, h.Best)
		})
	}
}

// This walk sends a request to a follower. Only in the replay does the client go on to the leader.
func TestAWalkThatDoesNotReplayIsUnknown(t *testing.T) {
	h := firstFailure(t, "off raft.majority-wins", 4)
	if h.Best != nil || h.UnknownRuns != 1 || len(h.UnknownScript.Actions) == 0 {
		t.Fatalf("got the finding %+v and %d unknown runs, want only an unknown run", h.Best, h.UnknownRuns)
	}
	for h.Best == nil && h.eventOrder != nil {
		h.shortenEventOrder()
	}
	if h.eventOrder == nil {
		t.Error("a shorter order that does replay was not kept at once")
	}
}

// IsShortening reports whether a run was found and is being shortened.
func (h *Campaign) IsShortening() bool { return h.eventOrder != nil || h.shrinker != nil }
