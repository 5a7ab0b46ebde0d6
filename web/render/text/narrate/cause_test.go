package narrate_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/narrate"
)

func TestTheCauseIsTheTroubleThatStoodForMostOfAnOutage(t *testing.T) {
	const load = "clients 3; pace 10/s; "
	const raft = load + "nodes 3; option election-timeout-min 3s; option election-timeout-max 6s; "
	const zab = load + "engine zab; option sync-limit 4s; "
	outage := view.Outage{From: 2000 * consensus.Millisecond, To: 4000 * consensus.Millisecond}

	for _, c := range []struct{ name, script, want string }{
		{
			"a primary without replicas",
			load + "engine redis; nodes 5; option min-replicas-to-write 1; option min-replicas-max-lag 1; at 500ms kill n4",
			"N5 has too few replicas: writes fail with NOREPLICAS.",
		},
		{
			"the level ALL", load + "engine quorum; nodes 3; option read-level ALL; option write-level ALL; at 2s crash n3",
			"No request can finish: R is 3 and W is 3, but a node reaches at most 2.",
		},
		{
			"a deaf leader", raft + "option check-quorum off; at 10ms timeout n1; at 2s cut n2 > n1; at 2s cut n3 > n1",
			"N1 gets too few replies, yet keeps the others from replacing it.",
		},
		{
			"patient Sentinels", load + "engine redis; option down-after-milliseconds 30000; at 2s crash n4",
			"Primary N4 is down. The Sentinels haven’t noticed yet.",
		},
		{
			"fenced brokers", load + "engine kafka; seed 4; at 1s cut n2 > n1; at 1s cut n3 > n1; at 1s cut n4 > n1",
			"The partition is offline: the controller can’t hear N",
		},
		{"nothing to promote", load + "engine redis; nodes 5; at 1s crash n5; at 1s crash n4", "no replica is running to replace it"},
		{"slow followers", raft + "at 10ms timeout n1; at 2s disk n2 3s; at 2s crash n3", "Writes are waiting for the slow disk of N2."},
		{"slow links", zab + "at 2s latency n5 3s", "N5 has slow links: the replies that it needs take 6 s."},
		{"a changing counter", load + "engine kafka; option replica.lag.time.max.ms 6000; at 2s cut n2 > n3", "N2 still waits for N3."},
		{"a missing proposer", load + "engine tendermint; nodes 4; option timeout-propose 3s; at 1s crash n2", "waiting for its proposer, N2."},
		{"all clients at a dead node", load + "nodes 3; patience 8s; at 10ms timeout n1; at 1s crash n1", "is still waiting for N1, which is down."},

		{"progress", raft + "at 10ms timeout n1", ""},
		{"a prediction", load + "engine redis; nodes 5; option min-replicas-to-write 1; option min-replicas-max-lag 5; at 2s crash n5", ""},
		{"a short trouble", raft + "at 10ms timeout n1; at 2s pause n1 800ms", ""},
		{"the troubles of different nodes", raft + "at 10ms timeout n1; at 1s crash n3; at 2s pause n1 800ms; at 3s pause n2 800ms", ""},
		{"no load", "nodes 3; at 1s crash n1; at 1s crash n2", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			run, _ := viewtest.Play(t, "for 4s\n"+strings.ReplaceAll(c.script, "; ", "\n")+"\n")
			got := viewtest.Plain(narrate.Cause(run, outage))
			if !strings.Contains(got, c.want) || c.want == "" && got != "" {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestTheHeadlineNoticesThatTheFollowersOfZabHaveLeft(t *testing.T) {
	run, _ := viewtest.Play(t, "engine zab\nnodes 3\noption sync-limit 4s\nfor 2s\nat 1s timeout n1\nat 1s timeout n2\n")
	got := narrate.Headline(run, run.CursorAt(1002*consensus.Millisecond))
	if want := "N3 still leads epoch 1, but too few nodes follow it."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
