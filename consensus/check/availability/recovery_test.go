package availability_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// checked runs a script, whose lines are separated by semicolons. The check sees the events that keep accepts, or all
// if it is nil.
func checked(t *testing.T, lines string, keep func(e *trace.Event, text func(uint32) string) bool) (*availability.Recovery, *availability.Failure) {
	t.Helper()
	script, err := scenario.ParseFor(strings.ReplaceAll(lines, "; ", "\n"), catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}
	r := availability.NewRecovery(w)
	w.RunUntil(script.Duration, 0)
	_, events := w.Drain()
	for i := range events {
		if keep == nil || keep(&events[i], w.Text) {
			r.Observe(&events[i])
		}
	}
	return r, r.Failure(w.Now())
}

// Each exemption applies to a run, and is in the documentation. Similar runs have to recover.
func TestExemptions(t *testing.T) {
	const noQuorum, removal = "no quorum", "nodes 3; at 400ms operator: remove n3"
	docs, err := os.ReadFile("../../../docs/search.md")
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for lines, want := range map[string]string{
		"option local-reads on": "`local-reads`",
		"option lease-reads on; at 0s clock n1 offset 0s drift -20000ppm":              "`lease-reads`",
		"option lease-reads on; at 0s clock n1 offset 0s drift 200ppm":                 "",
		"at 1ms operator: force-new-cluster n1":                                        "forced",
		"at 0s lie n1 silent":                                                          "lied",
		"engine tendermint; nodes 4; at 0s lie n1 silent":                              "",
		"engine tendermint; nodes 4; at 0s lie n1 silent; at 1ms crash n2":             noQuorum,
		"at 1ms partition n1 n2":                                                       "",
		"at 1ms partition n1 n2; at 1ms crash n3":                                      noQuorum,
		"nodes 3; at 1ms wipe n1":                                                      "",
		"nodes 3; at 1ms wipe n1; at 1ms pause n2 5s":                                  noQuorum,
		"engine multipaxos; option phase1-quorum 5; at 1ms crash n1":                   noQuorum,
		removal + "; at 600ms crash n3":                                                "",
		removal + "; at 600ms crash n1":                                                noQuorum,
		"nodes 1; at 400ms add n2; at 400ms crash n2":                                  "",
		"nodes 1; at 400ms add n2; at 400ms crash n2; at 410ms operator: add-voter n2": noQuorum,
		"loss 5%":                                    "lost at random",
		"loss 5%; at 1ms loss 0%":                    "",
		"at 1ms loss n1 100%":                        "",
		"at 1ms cut c1 > n1":                         "cut off",
		"at 1ms cut c1 > n1; at 2ms heal all":        "",
		"cpu 1ms":                                    "`cpu`",
		"patience 50ms":                              "`patience`",
		"at 1ms disk n1 30ms":                        "the election timeout is shorter",
		"option heartbeat 200ms":                     "`heartbeat`",
		"nodes 6; option election-timeout-max 200ms": "the range",
		"nodes 9":                                    "",
		"nodes 3; option election-timeout-max 200ms": "",
		"at 1ms cut n1 > n2":                         "partial links",
		"option pre-vote on; option check-quorum on; at 1ms cut n1 > n2": "",
		removal:                          "a removed node",
		"option pre-vote on; " + removal: "",
		"engine synod; option proposers 1; option learners 2":                                                            "`proposers`",
		"engine tendermint; clients 4; option timeout-propose 30ms; option round-delta 10ms; option timeout-vote 1280ms": "`timeout-propose`",
		"engine tendermint; clients 4; option timeout-propose 30ms; option round-delta 10ms":                             "",
		"engine copying; option copies 5; at 1ms crash n1":                                                               noQuorum,
	} {
		r, _ := checked(t, "for 700ms; "+lines, nil)
		e := r.Exemption()
		if (e == nil) != (want == "") || e != nil && !strings.Contains(e.When, want) {
			t.Errorf("%s: got %+v, want %q", lines, e, want)
		} else if e != nil {
			seen[e.When] = true
		}
	}
	table := ""
	for _, e := range availability.Exemptions {
		table += "| " + e.When + " | " + map[bool]string{true: "safety", false: "progress"}[e.IsUnsafe] + " | " + e.Why + " |\n"
		if !seen[e.When] {
			t.Errorf("no run shows that %s", e.When)
		}
	}
	if !strings.Contains(string(docs), "|---|\n"+table+"\n") {
		t.Errorf("docs/search.md lacks these rows:\n%s", table)
	}
}

func TestEveryUnsafeOptionIsExempt(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		for _, o := range a.Protocol.Options {
			isListed := slices.ContainsFunc(availability.Exemptions, func(e availability.Exemption) bool {
				return e.IsUnsafe && strings.HasPrefix(e.When, "`"+o.Name+"`")
			})
			if isListed != (o.BreaksInvariant != "") {
				t.Errorf("%s: listed as unsafe: %t", o.Name, isListed)
			}
		}
	}
}

// Without random timeouts or jitter, every vote is split.
func TestAClusterWithoutALeaderFailsAtTheBound(t *testing.T) {
	const splitVotes, bound = "nodes 3; jitter 0s; off raft.randomized-timeout; ", 6 * consensus.Second
	for lines, calmAt := range map[string]consensus.Time{
		"for 5900ms":                               -1,
		"for 7s":                                   0,
		"for 9s; at 0s request c1: set x 1":        0, // the client gives up long before the end
		"for 9s; at 2s crash n3":                   2 * consensus.Second,
		"for 9s; at 2s crash n3; at 2s crash n2":   -1,
		"for 9s; at 2s partition n1 n2":            2 * consensus.Second,
		"for 9s; at 0s crash n3; at 4s restart n3": -1,
	} {
		_, f := checked(t, splitVotes+lines, nil)
		if (f == nil) != (calmAt < 0) || f != nil && (f.Kind != availability.NoLeader || f.Bound != bound || (f.At-bound-calmAt)/(200*consensus.Millisecond) != 0) {
			t.Errorf("%s: %+v", lines, f)
		}
	}
}

// The cluster works, but the check does not see all responses.
func TestReadsAndWritesBothNeedResponses(t *testing.T) {
	for hidden, wantsFailure := range map[string]bool{"set": true, "get": true, "nothing": false} {
		lines := "nodes 3; for 12s"
		for at := consensus.Time(0); at < 12*consensus.Second; at += 400 * consensus.Millisecond {
			lines += "; at " + at.String() + " request c1: set x 1; at " + at.String() + " request c1: get x"
		}
		command := ""
		r, f := checked(t, lines, func(e *trace.Event, text func(uint32) string) bool {
			if e.Kind == trace.Invoke {
				command = text(e.TextID())
			}
			return e.Kind != trace.Response || !strings.HasPrefix(command, hidden)
		})
		if (f != nil) != wantsFailure || f != nil && f.Kind != availability.Unanswered || r.HasRecovered() == wantsFailure {
			t.Errorf("without responses to %s: %+v, recovered: %t", hidden, f, r.HasRecovered())
		}
	}
}

func TestTimeInWhichNobodyAsksDoesNotCount(t *testing.T) {
	hideResponses := func(e *trace.Event, _ func(uint32) string) bool { return e.Kind != trace.Response }
	if _, f := checked(t, "nodes 3; for 20s; at 1s request c1: set x 1; at 19s request c1: set x 2", hideResponses); f != nil {
		t.Errorf("%+v", f)
	}
}

func TestTheBoundGrowsWithTimersAndBacklog(t *testing.T) {
	for lines, want := range map[string][2]consensus.Duration{
		"": {6000, 7500},
		"option election-timeout-min 1s; option election-timeout-max 1s; ":    {20_000, 21_500},
		"at 0s crash n3; at 600ms request c1: set x 1; at 900ms restart n3; ": {6000, 7650}, // it lacks a no-op and the write
	} {
		r, _ := checked(t, "nodes 3; for 950ms; "+lines, nil)
		if leader, response := r.Bounds(); leader != want[0]*consensus.Millisecond || response != want[1]*consensus.Millisecond {
			t.Errorf("%s: %s and %s", lines, leader, response)
		}
	}
}
