package main

import (
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/internal/tier"
)

// firstCampaign returns the options of parley fuzz with these arguments, and the campaign of its first processor.
func firstCampaign(t *testing.T, args ...string) (*fuzzOptions, *fuzz.Campaign) {
	t.Helper()
	o := new(fuzzOptions)
	flags := newFuzzFlags(o)
	if err := flags.Parse(args); err != nil {
		t.Fatal(err)
	}
	campaigns, err := o.newCampaigns(givenFlags(flags))
	if err != nil {
		t.Fatal(err)
	}
	return o, campaigns[0]
}

// The number of runs is fixed, because a time limit would make the result depend on the machine.
func TestSampledDefaultFuzzingAccusesNobody(t *testing.T) {
	for _, engine := range []string{"raft", "multipaxos", "synod", "caspaxos", "zab", "tendermint"} {
		runs := tier.Sample(10, 200)
		if engine == "raft" { // It also changes its members.
			runs = tier.Sample(50, 1000)
		}
		o, h := firstCampaign(t, "--engine", engine)
		for h.RunCount < runs && !h.Done {
			if err := h.Next(); err != nil {
				t.Fatal(err)
			}
		}
		result, text, err := o.summarizeCampaigns([]*fuzz.Campaign{h})
		if err != nil || result.Broke+result.Stalled+result.Unknown != "" || !strings.HasPrefix(text, "No violation in ") {
			t.Errorf("%s: %s, %v", engine, text, err)
		}
	}
}

func TestFuzzReportsAFindingThatItHadNoTimeToShrink(t *testing.T) {
	o, h := firstCampaign(t, "--engine", "multipaxos", "--options", "local-reads=on", "--seed", "11")
	if err := h.Next(); err != nil {
		t.Fatal(err)
	}
	result, text, err := o.summarizeCampaigns([]*fuzz.Campaign{h})
	if err != nil || result.Broke == "" || !strings.HasPrefix(text, "“Linearizability” is violated") {
		t.Errorf("got %q and %v", text, err)
	}
}

func TestFuzzPrintsTheRunOfALostWriteOrAnUnknownVerdict(t *testing.T) {
	script, err := scenario.ParseFor("nodes 1\nclients 1\nfor 2s\nat 400ms request c1 via n1: set x 1\nat 1s remove n1\n", catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	o, h := firstCampaign(t)
	lost, text, err := o.describeFinding(script, phrase.Format("a confirmed write is lost"), false /* isStall */, "a test")
	if err != nil || lost.Broke != "a confirmed write is lost" || strings.Contains(text, "stall") {
		t.Errorf("a lost write: %+v, %s, %v", lost, text, err)
	}
	h.RunCount, h.UnknownRuns, h.UnknownReason, h.UnknownScript = 1, 1, "why", script
	unknown, text, err := o.summarizeCampaigns([]*fuzz.Campaign{h})
	if err != nil || unknown.Broke != "" || !strings.Contains(unknown.Script, "remove n1") || !strings.Contains(text, unknown.Link) {
		t.Errorf("an unknown verdict: %+v, %s, %v", unknown, text, err)
	}
	for _, link := range []string{lost.Link, unknown.Link} {
		if r := parley("", "run", "-script", link); r.status != statusViolated || !strings.Contains(r.stderr, "a confirmed write is lost") {
			t.Errorf("%s is another run: status %d, %s", link, r.status, r.stderr)
		}
	}
}
