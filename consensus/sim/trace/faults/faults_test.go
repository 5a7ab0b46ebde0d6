package faults_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace/faults"
)

// periodsOf runs actions on three nodes for 9 seconds, and returns the periods of each fault in seconds: "1-2 3-4, 5-9".
func periodsOf(t *testing.T, actions string) string {
	t.Helper()
	script, err := scenario.ParseFor("nodes 3\nfor 9s\n"+strings.ReplaceAll(actions, "; ", "\n"), catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(script.End(), 0)

	var index faults.Index
	cluster := availability.Cluster{Protocol: w.Protocol(), Setup: w.Setup()}
	_, events := w.Drain()
	for i := range events {
		index.Add(&events[i], i, cluster.MatchesSetup(&events[i]), "")
	}

	var rows []string
	for _, f := range index.Between(0, script.End(), len(events)) {
		var periods []string
		for _, p := range f.Periods {
			periods = append(periods, fmt.Sprintf("%d-%d", p.From/consensus.Second, p.To/consensus.Second))
		}
		rows = append(rows, strings.Join(periods, " "))
	}
	return strings.Join(rows, ", ")
}

func TestAnOrdinaryDelayRepairsASlowDiskOrLink(t *testing.T) {
	for actions, want := range map[string]string{
		"at 1s disk n2 n3 1.5s; at 2s disk n2 n3 2ms":                              "1-2",
		"at 1s disk n2 1s; at 2s disk n1 n2 n3 2ms":                                "1-2",
		"at 1s disk n2 1s; at 2s disk 10ms":                                        "1-2",
		"at 1s disk n2 1s; at 2s disk n2 100us":                                    "1-2",
		"at 1s disk n2 1s; at 2s disk n2 2ms; at 3s disk n2 1s; at 4s disk n2 2ms": "1-2 3-4",
		"at 1s latency n2 1s; at 2s latency n2 1ms":                                "1-2",
		"at 1s jitter 1s; at 2s jitter 0s":                                         "1-2",

		"at 1s disk n2 9ms":                                     "1-9",
		"at 1s disk n2 2ms; at 2s disk n2 9ms":                  "1-2, 2-9",
		"at 1s disk n2 60s; at 2s disk n2 11ms":                 "1-2, 2-9",
		"at 1s disk n2 1s; at 2s disk n1 9ms":                   "1-9, 2-9",
		"at 1s disk n2 1s; at 2s disk n2 2ms; at 2s cpu n2 2ms": "1-2, 2-9",
		"at 1s loss 50%; at 2s loss 20%":                        "1-2, 2-9",
	} {
		if got := periodsOf(t, actions); got != want {
			t.Errorf("%s: got %s, want %s", actions, got, want)
		}
	}
}

func TestAFaultEndsWhenItsNodeIsRemoved(t *testing.T) {
	for actions, want := range map[string]string{
		"at 1s disk n3 1s; at 2s remove n3":                    "1-2",
		"at 1s latency n3 1s; at 2s remove n3":                 "1-2",
		"at 1s clock n3 offset 1s drift 0ppm; at 2s remove n3": "1-2",
		"at 1s cut n3 <> n1 n2; at 2s remove n3":               "1-2",
		"at 1s cut n1 <> n2 n3; at 2s remove n3":               "1-9, 1-2",
		"at 1s disk n2 1s; at 1s loss 5%; at 2s remove n3":     "1-9, 1-9",
		"at 1s remove n3; at 2s disk n3 1s":                    "",

		"at 1s partition n3; at 2s remove n3; at 3s add n4":                    "1-2",
		"at 1s partition n2 n3; at 2s remove n3; at 3s remove n2":              "1-3",
		"at 1s partition n1 | n2 | n3; at 2s remove n1":                        "1-9",
		"at 1s partition n1 n2; at 2s remove n3; at 3s add n4; at 4s heal all": "1-2 3-4",
		"at 1s partition n1 n2; at 2s remove n3; at 3s heal all; at 4s add n4": "1-2",
	} {
		if got := periodsOf(t, actions); got != want {
			t.Errorf("%s: got %s, want %s", actions, got, want)
		}
	}
}
