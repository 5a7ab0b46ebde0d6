package pagetest

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/page"
)

// The sentences below the table of variants (partial.NAME.runs) say what this test expects.
func TestVariantsUnderPartialConnectivity(t *testing.T) {
	p := pausedAt(t, ledByN1, 200*ms)
	p.TogglePopover(page.PopoverPartition)
	p.click("variants")
	for fault, want := range map[string]string{
		"quorum-loss":          "recovers, stuck, recovers, recovers, recovers",
		"constrained-election": "stuck, stuck, stuck, stuck, recovers",
		"chained":              "recovers, unaffected, recovers, unaffected, restless",
	} {
		p.click(fault)
		var got []string
		for _, r := range p.Variants.Results() {
			switch {
			case r.TotalRuns != 10 || r.ServingRuns%10 != 0:
				got = append(got, fmt.Sprint(r.ServingRuns, " of ", r.TotalRuns))
			case r.ServingRuns == 0:
				got = append(got, "stuck")
			case r.MedianElections == 0 && r.MedianOutage < 100*ms:
				got = append(got, "unaffected")
			case r.MedianElections > 10:
				got = append(got, "restless")
			case r.MedianElections <= 2:
				got = append(got, "recovers")
			}
		}
		expect(t, fault, strings.Join(got, ", "), want)
	}

	// Where Raft recovers, the hub leads in the end. In a chain, it never leads with Multi-Paxos.
	for _, c := range []struct {
		fault    string
		row      int
		title    string
		hubLeads [2]bool
	}{
		{"quorum-loss", 1, "Raft + PreVote", [2]bool{true, false}},
		{"quorum-loss", 4, "Multi-Paxos", [2]bool{true, true}},
		{"chained", 0, "Multi-Paxos", [2]bool{true, false}},
	} {
		p.ShowVariants(0)
		p.click(c.fault)
		p.acted(func() { p.OpenVariant(c.row) })
		expect(t, "it plays from just before the fault", p.Player.Playing && p.Player.T() == p.Variants.Results()[0].FaultTime-20*ms, true)
		p.pass(2 * consensus.Second)
		one, other := p.Player.Sides[0], p.Player.Sides[1]
		expect(t, "the titles", one.Title()+" | "+other.Title(), "Raft | "+c.title)
		expect(t, c.fault+": the hub leads", [2]bool{one.Leader() == 2, other.Leader() == 2}, c.hubLeads)
	}
}

// One click causes each fault, whichever node leads.
func TestPartialFaultsByClick(t *testing.T) {
	for _, fault := range scenario.PartialFaultNames {
		p := pausedAt(t, "nodes 5\nat 1ms timeout n4\n", 200*ms)
		p.TogglePopover(page.PopoverPartition)
		p.click(fault)
		expect(t, "the notices", strings.Contains(p.notices(), "already"), false)
		p.pass(2 * consensus.Second)
		st := p.Side().State()
		switch fault {
		case "chained":
			expect(t, "the cuts", st.Cuts[4].String()+" | "+st.Cuts[1].String(), "N1 | N4")
		case "constrained-election":
			expect(t, "the hub has the older log, and nobody is elected", st.Node(5).LastIndex() < st.Node(1).LastIndex() && p.leader() == 4, true)
		default:
			expect(t, "the leader after "+fault, p.leader(), 5)
		}
	}
}

func TestPartialFaultsNeedALeaderAndThreeVoters(t *testing.T) {
	for script, want := range map[string]bool{
		ledByN1: true, "nodes 3\n": false, "nodes 2\nat 1ms timeout n1\n": false, "engine synod\nat 1ms request c1: set x 1\n": false,
	} {
		expect(t, script, pausedAt(t, script, 100*ms).CanCutPartly(), want)
	}
}

func TestEachRunGetsTheCutsThatFitItsLeader(t *testing.T) {
	p := comparedAt(t, "nodes 5\nat 1ms timeout n4\nat 90ms cut n4 > n1\n", "nodes 5\nat 1ms timeout n1\n", 100*ms)
	p.acted(func() { p.CutPartly(scenario.Chained) })
	expect(t, "the first run", p.actionsOf(0), "timeout n4; cut n4 > n1; cut n1 > n4")
	expect(t, "the second run", p.actionsOf(1), "timeout n1; cut n1 > n3; cut n3 > n1")
	expect(t, "the notices", p.notices(), "")
}
