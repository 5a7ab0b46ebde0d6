package main

import (
	"os"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/lab/fuzz"
	"parley/internal/tier"
)

func TestSummaryTranscripts(t *testing.T) {
	var all strings.Builder
	for _, line := range []string{
		"run -format story", "run -format story raft-leader-crash", "run -format story raft-without-commit-only-current-term",
		"modelcheck -off raft.vote-once -site https://parley.example",
	} {
		r := parley("", strings.Fields(line)...)
		if _, rest, ok := strings.Cut(r.stdout, "https://parley.example/#"); ok {
			r.stdout = strings.Replace(r.stdout, strings.Fields(rest)[0], "CODE", 1)
		}
		all.WriteString("$ parley " + line + "\n" + r.stdout + r.stderr + "\n")
	}
	golden(t, "summaries.txt", all.String())
}

// However busy a run is, its summary fits on a screen, includes the fault, and has the exit status of the full trace.
func TestSummaryOfEveryAlgorithm(t *testing.T) {
	script := "nodes 4\nfor 2s\n" + strings.Repeat("at 500ms request c1: set x 1\n", 12) + "at 1500ms crash n2\n"
	for _, p := range catalog.Known().Protocols {
		r := parley(script, "run", "-", "-engine", p.Name, "-format", "story")
		r.mustMatch(t, parley(script, "run", "-", "-engine", p.Name).status, `1\.500 s  N2 (crashes|loses power)`, "set x 1", "\nVerdict: ", "add -open")
		if strings.Count(r.stdout, "\n") > 35 || strings.ContainsAny(r.stdout, "{}") {
			t.Errorf("%s:\n%s", p.Name, r.stdout)
		}
	}
	parley("", "run", "-nodes", "11", "-for", "1s", "-format", "story").mustMatch(t, statusOK, "at most 10 nodes")
	parley("", "run", "-nodes", "11", "-open").mustMatch(t, statusUsage, "at most 10 nodes")
}

func TestVerdictsNameTheChecksThatReplaceLinearizability(t *testing.T) {
	const duplicate = "engine gfs\nfor 2s\nat 100ms drop next Apply n2 > n4\nat 200ms request c1: append x\nat 1s request c1: read\n"
	const want = "Record at Its Offset, .*; not linearizability"
	for _, format := range []string{"text", "story", "json"} {
		parley(duplicate, "run", "-", "-format", format).mustMatch(t, statusOK, "x x", want)
	}
	parley("", "fuzz", "-engine", "gfs", "-for", "50ms").mustMatch(t, statusOK, want)
}

// A wrong response is not an event of its own, and this one comes after many routine steps.
func TestSummaryMarksAWrongResponse(t *testing.T) {
	script := "nodes 3\nclients 2\nfor 3s\nat 0s timeout n1\n" + strings.Repeat("at 100ms request c1 via n1: set y 1\n", 8) +
		"at 1s partition n1 n2 | n3\nat 1100ms request c1 via n1: set x 1\nat 2s request c2 via n3: get x\n"
	parley(script, "run", "-", "-options", "local-reads=on", "-format", "story").mustMatch(t, statusViolated, `\n> .* C2 got .*stale`, "Verdict: the responses are not")
}

func TestRunTakesRulesAndOptions(t *testing.T) {
	const script = "for 1s\noff raft.vote-once\noption heartbeat 30ms\n"
	want := parley("for 1s\noff raft.vote-once\noff raft.keep-vote\noption heartbeat 20ms\n", "run", "-script", "-")
	if got := parley(script, "run", "-", "-off", "raft.vote-once,raft.keep-vote", "-options", "heartbeat=20ms"); got != want || got.status != statusOK {
		t.Errorf("status %d: %.300s%s", got.status, got.stdout, got.stderr)
	}
	parley("for 1s", "run", "-", "-engine", "paxos").mustMatch(t, statusOK, "# engine multipaxos")
	parley("", "run", "-off", "synod.back-off", "-for", "1s").mustMatch(t, statusOK, "# engine synod")
	parley(script, "run", "-", "-off", "synod.back-off").mustMatch(t, statusUsage, "synod.back-off")
	parley(script, "run", "-", "-script", "-").mustMatch(t, statusUsage, "expected one")
}

func TestARuleWithoutItsPrefixIsNotTakenForAnEngine(t *testing.T) {
	for _, command := range []string{"run", "fuzz", "modelcheck", "judge"} {
		for rules, want := range map[string]string{
			"vote-once":                "raft.vote-once",
			"vote-once,raft.keep-vote": "raft.vote-once",
			"back-off,synod.back-off":  "synod.back-off",
		} {
			if r := parley("", command, "-off", rules); r.status != statusUsage || !strings.Contains(r.stderr, want) {
				t.Errorf("%s -off %s does not offer %s: %+v", command, rules, want, r)
			}
		}
	}
}

func TestTiersSizeTheCluster(t *testing.T) {
	parley("", "run", "-engine", "kafka", "-for", "1ms").mustMatch(t, statusOK, "nodes 4")
	parley("", "run", "-engine", "kafka", "-for", "1ms", "-nodes", "5").mustMatch(t, statusOK, "nodes 5")
	parley("", "run", "-engine", "kafka", "-nodes", "1").mustMatch(t, statusUsage, "2 to 100 nodes")
	parley("engine kafka\nnodes 1", "run", "-").mustMatch(t, statusUsage, ":2: .*2 to 100 nodes")
}

func TestRunUsesKafkasOffsetsAndErrors(t *testing.T) {
	const script = "engine kafka\nmachine topic\nfor 1s\nat 100ms request c1 via n3: produce a\n"
	parley(script, "run", "-").mustMatch(t, statusOK, "by N3: NOT_LEADER_OR_FOLLOWER", "entry +offset 0,", "commit +below offset 1")
}

func TestFuzzCountsAddUp(t *testing.T) {
	o := new(fuzzOptions)
	newFuzzFlags(o)
	campaigns, err := o.newCampaigns(nil)
	if err != nil {
		t.Fatal(err)
	}
	c := campaigns[0]
	c.RunCount, c.WorkingRuns, c.AllowedStalls = 10, 6, 1
	_, text, _ := o.summarizeCampaigns([]*fuzz.Campaign{c, c})
	result{stdout: text}.mustMatch(t, statusOK, "in 20 runs", "12  works", " 2  stalled", " 6  not tested")
}

func TestExtendedJudgeBuildsTheSkeleton(t *testing.T) {
	tier.Extended.Require(t)
	t.Chdir(t.TempDir())
	parley("", "new", "engine", ".")
	parley("", "run", "-engine", ".", "-for", "1s").mustMatch(t, statusOK, "recovery: has a leader, but requests were not checked")
	r := parley("", "judge", ".")
	r.mustMatch(t, statusViolated, "Elections +passed", "Build the log next")
	if strings.Contains(r.stdout, "-part") {
		t.Errorf("a skeleton has no parts:\n%s", r.stdout)
	}
	if err := os.WriteFile("typo.go", []byte("package main\nvar _ = typo\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	parley("", "judge", ".").mustMatch(t, statusUsage, "typo.go:2")
}

func TestTheStoryStatesOutages(t *testing.T) {
	story := func(name string) result {
		return parley("", "run", "-format", "story", "../../consensus/lab/whatif/testdata/"+name+".txt")
	}
	story("dead-servers-stay-members").mustMatch(t, statusOK, `\nNo service for 8\.1 s, from 6\.0 s\.\n.+\nNo quorum from 6\.0 s: only 2 of 4 voters`)
	parley("nodes 3\npace 10/s\nfor 5s\nat 1s crash n1\nat 1s crash n2\n", "run", "-format", "story", "-").
		mustMatch(t, statusOK, `\nNo service for .+\n2 of 3 nodes are down.+\n\n`)
	story("the-leader-crashes").mustMatch(t, statusOK, `3\.000 s  N1 crashes`, `\nNo service for 0\.6 s, from 3\.0 s\.\n\n`)
	story("load-and-no-fault").mustMatch(t, statusOK, `\n\nVerdict`)
	story("an-outage-that-is-not-over").mustMatch(t, statusOK, `Recovery: not by the end of the run`)
}

func TestAStoredTitleCannotReverseTheTerminalsText(t *testing.T) {
	const link = "#1HwAAhF6x9wRyYWZ0AQFSZU181LAuiVFYmIGBCTAA09EUckUwOGk" // a script can't have its title

	for _, line := range []string{"run -format story", "run -format text", "run -format json", "link"} {
		r := parley("", append(strings.Fields(line), link)...)
		if r.status != statusOK || strings.Contains(r.stdout, "\u202e") || !strings.Contains(r.stdout, `\u202eb`) {
			t.Errorf("parley %s: status %d, %.200q", line, r.status, r.stdout)
		}
	}
}
