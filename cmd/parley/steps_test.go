package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

var routineStep = regexp.MustCompile(`s  C\d (requests|gets a response)`)

// storyOf returns the story of a script with a semicolon between its lines.
func storyOf(script string) result {
	return parley(strings.ReplaceAll(script, "; ", "\n"), "run", "-format", "story", "-")
}

func TestTheStepsUnderLoadAreTurningPoints(t *testing.T) {
	const sentinel = "engine redis; clients 3; option failover-timeout 180000; latency 1ms jitter 1ms; pace 5/s; "
	for name, c := range map[string]struct {
		script string
		want   []string
	}{
		"brokers are fenced in a short run": {
			"engine kafka; seed 4; pace 10/s; for 6s; at 1s cut n2 > n1; at 1s cut n3 > n1; at 1s cut n4 > n1; at 4s heal all",
			[]string{`1\.364 s  N1 fences N3`, "the partition is offline", `unfences it\. \(and 2 more like it\)`},
		},
		"brokers are fenced long after the fault": {
			"engine kafka; option broker.session.timeout.ms 9000; option broker.heartbeat.interval.ms 2000; pace 5/s; for 40s; " +
				"at 10s cut n2 > n1; at 10s cut n3 > n1; at 10s cut n4 > n1; at 35s heal all",
			[]string{` 1[789]\.\d+ s  N1 fences N`},
		},
		"a vote is abandoned": {
			sentinel + "option down-after-milliseconds 30000; latency n1 80ms; latency n2 80ms; latency n3 80ms; for 100s; at 60s crash n4",
			[]string{` 1 min 31\.\d+ s  .* abandons? the failover of epoch 1`},
		},
		"each kind of refusal is told once": {
			sentinel + "nodes 5; option down-after-milliseconds 2000; option min-replicas-to-write 1; for 20s; at 5s kill n4",
			[]string{"with READONLY", `with NOREPLICAS.*\(and \d+ more like it, until (19|20)\.\d s\)`},
		},
		"a refusal is told again in the next outage": {
			"engine kafka; pace 5/s; for 30s; at 2s crash n3; at 5s crash n4; at 12s restart n4; at 20s stop n2",
			[]string{`  [56]\.\d+ s  N2 rejects .* NOT_ENOUGH_REPLICAS`, ` 2\d\.\d+ s  N4 rejects .* NOT_ENOUGH_REPLICAS`},
		},
		"an outage leaves the run few requests": {
			"engine tendermint; nodes 4; clients 3; patience 5s; pace 1/s; for 40s; at 12s partition n1 n2; at 35s heal all",
			[]string{`12\.000 s  The network is partitioned`, `35\.000 s  The partition heals`},
		},
		"a NameNode takes over": {
			"engine hdfs; nodes 6; machine files; pace 10/s; for 8s; at 5s crash n2",
			[]string{`N3 has started its own segment, and is active`},
		},
		"marks introduce their moments": {
			"nodes 3; option check-quorum off; pace 5/s; for 20s; at 10ms timeout n1; at 5s cut n2 > n1; at 5s cut n3 > n1; " +
				"at 5s mark A **firewall** drops it all.; at 15s heal all; at 15s mark The rule is removed.",
			[]string{`5\.000 s  “A firewall drops it all\.”\n +5\.000 s  The links`, `15\.000 s  “The rule is removed\.”`},
		},
		"a violation keeps its lines": {
			"engine redis; pace 10/s; for 12s; at 4s partition n4; at 7s heal all",
			[]string{`\n> .* is missing: N\d leads without it`, `\n> .*“Durability” is violated`, `4\.000 s  The network is partitioned`, `7\.000 s  The partition heals`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			story := storyOf(c.script)
			story.mustMatch(t, story.status, c.want...)
			if story.status == statusOK && routineStep.MatchString(story.stdout) {
				t.Errorf("the story has routine steps:\n%s", story.stdout)
			}
		})
	}
}

func TestRepetitionsLeaveRoomForTheEndOfTheStory(t *testing.T) {
	script := "nodes 3; pace 5/s; for 70s; at 10ms timeout n1; "
	for i := 1; i <= 30; i++ {
		script += fmt.Sprintf("at %ds partition n1 | n2 | n3; at %[1]ds mark Round %d.; at %ds heal all; ", 2*i, i, 2*i+1)
	}
	story := storyOf(script + "at 65s crash n2")
	story.mustMatch(t, statusOK, `partitioned.* \(30 times, until 1 min\)`, `heals\. \(30 times, until 1 min 1 s\)`,
		"“Round 1.”", "“Round 30.”", `1 min 5\.000 s  N2 crashes`)
	if steps := strings.Count(story.stdout, " s  ") - 1; steps > summaryLinesMax {
		t.Errorf("%d steps:\n%s", steps, story.stdout)
	}
}

func TestOnlyUnderLoadDoTheFindingsComeFirst(t *testing.T) {
	const faults = "for 6s; at 2s crash n1; at 2s crash n2; at 2s mark Both fail."
	storyOf("title Two are down; nodes 3; pace 10/s; "+faults).mustMatch(t, statusOK, `^Two are down\nRaft.*\n\nNo service for .*\n.*2 of 3`)

	story := storyOf("nodes 3; " + faults + "; at 3s request c1: set a 1")
	story.mustMatch(t, statusOK, `The run ends.*\n\nNo service for `)
	if strings.Contains(story.stdout, "Both fail") {
		t.Errorf("a story without load has a mark:\n%s", story.stdout)
	}
}

func TestADozenScriptedRequestsAreNoLoad(t *testing.T) {
	script := "nodes 3; for 3s"
	for i := range 12 {
		script += fmt.Sprintf("; at %dms request c1: set a %d", 500+100*i, i)
	}
	storyOf(script).mustMatch(t, statusOK, fmt.Sprintf(`\(%d of \d+ steps\)`, summaryLinesMax))
}
