package main

import (
	"strings"
	"testing"
)

func runStory(script string, flags ...string) result {
	return parley(script, append([]string{"run", "-format", "story", "-"}, flags...)...)
}

func TestThreeHostsAreThreeNodes(t *testing.T) {
	const script = `preset etcd
hosts etcd-1 etcd-2 etcd-3
clients 4
pace 5/s
starts 14:15:00
for 3m
at 14:15:00 timeout etcd-1
at 14:15:30 crash etcd-2 etcd-3
at 14:17:30 restart etcd-2 etcd-3
`
	runStory(script).mustMatch(t, statusOK, "3-node cluster", "No service for 2 min 1 s")
}

func TestTheFlagNodesCountsAsALine(t *testing.T) {
	const script = "hosts a b c\nfor 2s\nat 1s crash n5\n"
	runStory(script).mustMatch(t, statusUsage, `:3: .*there are 3 nodes`)
	runStory(script, "-nodes", "5").mustMatch(t, statusOK, "5-node cluster")
	runStory("nodes 3\n"+script, "-nodes", "5").mustMatch(t, statusOK, "5-node cluster")
	runStory(script, "-nodes", "4").mustMatch(t, statusUsage, `:3: .*there are 4 nodes`)

	runStory("hosts a b c d\nfor 2s\nat 1s add d\n", "-nodes", "3").mustMatch(t, statusOK, "3-node cluster", "Added N4")
	runStory("engine redis\nhosts a b\nfor 1s\n", "-nodes", "6").mustMatch(t, statusOK, "6-node cluster")
}

func TestTheStoryGivesTheTiersOfHosts(t *testing.T) {
	for script, want := range map[string]string{
		"engine kafka\nhosts a b c":          "Controller: a (N1).\nBrokers: b (N2) and c (N3).\n",
		"engine redis\nhosts a b c d":        "Sentinels: a (N1), b (N2) and c (N3).\nServer: d (N4).\n",
		"engine gfs\nnodes 3\nhosts a b":     "Master: a (N1).\nChunkservers: b (N2) and N3.\n",
		"engine kafka\nnodes 2\nhosts a b c": "Controller: a (N1).\nBroker: b (N2).\n",
	} {
		if got := runStory(script + "\nfor 1s").stdout; !strings.Contains(got, "seed 1\n"+want) {
			t.Errorf("%s: want\n%sin\n%s", script, want, got)
		}
	}
}

func TestTheStorySaysThatFaultsNeedRequests(t *testing.T) {
	const setup = "engine kafka\nhosts k a b c\nfor 5s\n"
	for lines, want := range map[string]bool{
		"at 1s stop c":                              true,
		"at 1s cut a <> b":                          true,
		"at 1s pause a 1s":                          true,
		"at 1s disk a 1s":                           true,
		"at 1s mark All is well.":                   false,
		"pace 5/s\nat 1s stop c":                    false,
		"at 1s stop c\nat 2s request c1: produce x": false,
	} {
		r := runStory(setup + lines)
		if got := strings.Contains(r.stdout, "Without requests, no outage is measured."); got != want || r.stdout == "" {
			t.Errorf("%s: %+v", lines, r)
		}
	}
}

func TestAnActionAtTheFullHourIsRefused(t *testing.T) {
	const setup = "nodes 3\noption heartbeat 1s\noption election-timeout-min 5s\noption election-timeout-max 10s\nstarts 14:00\nat 1800s crash n2\n"
	for _, format := range runFormats {
		for _, at := range []string{"3600s", "15:00"} {
			parley(setup+"at "+at+" restart n2", "run", "-format", format, "-").mustMatch(t, statusUsage, ":7: .*nothing happens from 15:00:00 on")
		}
	}
	parley(setup+"at 3599.999s restart n2\nat 1h mark The end.", "run", "-format", "link", "-").mustMatch(t, statusOK, "^#")
}
