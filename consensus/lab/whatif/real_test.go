package whatif

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/whatif/result"
	"parley/internal/phrase"
)

func TestARowSaysHowToMakeItsChangeInTheRealSystem(t *testing.T) {
	const ms = int64(consensus.Millisecond)
	quarter := slices.Concat(setOption("election-timeout-min", 250*ms), setOption("heartbeat", 25*ms))
	for _, c := range []struct {
		script string
		change Change
		want   string
	}{
		{"preset etcd", quarter, "In etcd, set --election-timeout=250, --heartbeat-interval=25."},
		{"preset hashicorp", quarter, "In hashicorp/raft, set HeartbeatTimeout=250ms, ElectionTimeout=250ms, LeaderLeaseTimeout=125ms."},
		{"engine zab\npreset zookeeper", slices.Concat(setOption("sync-limit", 5000*ms), setOption("heartbeat", 500*ms)), "In ZooKeeper, set tickTime=1000, initLimit=20."},
		{"preset hashicorp", setOption("parallel-write", 1), "hashicorp/raft has no such setting"},
		{"option election-timeout-min 1s\noption election-timeout-max 2s\noption heartbeat 100ms\noption pre-vote on\noption check-quorum on\n" +
			"option leader-stickiness on\noption inflight 2\noption heartbeat-thread on\noption snapshot-every 8192\noption snapshot-keeps 10240",
			setOption("parallel-write", 1), "hashicorp/raft has no such setting"},
		{"preset etcd\noption check-quorum off", setOption("check-quorum", 1), ""},
		{"option pre-vote on", quarter, ""},
	} {
		row := result.Row{Effect: result.Prevents}
		withFirstRow(must(Advise(parse(c.script+"\nfor 10ms")))).addRealSettings(&row, c.change)
		if got := phrase.English(row.Warning + strings.Join(row.Remarks, "")); got != c.want {
			t.Errorf("%s: got %q, want %q", c.script, got, c.want)
		}
	}
}

func TestAChangeWithoutARealSettingIsNotAdvised(t *testing.T) {
	script := parse("preset etcd\nnodes 3\nclients 3\npace 5/s\nfor 12s\nat 10ms timeout n1\nat 1s disk n1 20s")
	table := must(New(script, []Change{setOption("heartbeats-wait", 0)}))
	for !table.Done() {
		must(table.Advance())
	}

	summary, conclusion := phrase.English(table.Rows[1].Cells()[0][0]), phrase.English(result.Conclusion(table.Rows))
	if summary != "Helps here, but etcd has no such setting" || conclusion != "Only changes that the real system has no setting for would have helped." {
		t.Errorf("got %q and %q", summary, conclusion)
	}
}
