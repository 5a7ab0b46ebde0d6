package redis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/consensus"
	"parley/realsystems/harness"
)

// N1 to N3 are Sentinels, and N4 to N6 are servers. N4 is the first primary.
const firstServer, lastServer consensus.NodeID = 4, 6

// A sequence runs on a healthy cluster whose servers all hold a=1. Its script has these steps:
//
//	kill NODES, start NODES
//	pause NODE        as with SIGSTOP
//	isolate NODES     from the other nodes, but not from clients
//	cut NODE NODE
//	heal              ends a pause, or all partitions and cuts
//	set KEY VALUE NODE, get KEY NODE
//	ask NODE          which primary a Sentinel names
//	sleep DURATION
//	settle            waits until the nodes that aren't down, paused or isolated agree
//
// A node is N1 to N6, "primary" as of the last settle, or "former", the primary as of the settle before that.
type sequence struct {
	name, script string

	quorum          int // 0 means 2
	minReplicas     int
	wait            int // the argument of the WAIT after each SET
	appendOnly      bool
	equalPriorities bool // otherwise N5 is preferred to N6, and N6 to N4
}

func sequences() []sequence {
	const (
		splitBrain = "isolate N1 N4; set c 1 N4; sleep 5s; settle; ask N1; set d 1 N4; set b 1 N5; heal; sleep 3s; set e 1 N4; settle; set f 1 N4"
		oneBehind  = "cut N4 N5; set c 1 N4; kill N4; settle"
	)
	all := []sequence{
		{name: "killed-primary", script: "kill N4; settle; set b 1 N5; start N4; get a N4; set c 1 N4; settle"},
		{name: "paused-primary", wait: 1, script: "pause N4; settle; set a 2 N5; set b 1 N5; heal; get a N4; set c 1 N4; settle"},
		{name: "empty-restart", script: "kill N4; start N4; settle"},
		{name: "split-brain", script: splitBrain},
		{name: "min-replicas", minReplicas: 1, script: splitBrain},
		{name: "every-safeguard", minReplicas: 1, wait: 1, appendOnly: true, script: "isolate N1 N4 N6; set c 1 N4; settle; set d 1 N4; set b 1 N5; heal; settle"},
		{name: "quorum-one", quorum: 1, script: "kill N2 N3 N4; sleep 16s; ask N1; set b 1 N5; start N2; settle"},
		{name: "higher-offset", wait: 1, equalPriorities: true, script: oneBehind},
		{name: "better-priority", wait: 1, script: oneBehind},
	}
	for seed := 1; seed <= 5; seed++ {
		all = append(all, sequence{name: fmt.Sprint("seed-", seed), appendOnly: seed%2 == 0, script: randomScript(consensus.Rand(seed))})
	}
	return all
}

// randomScript returns four faults and their repairs, with writes during and after each.
func randomScript(r consensus.Rand) string {
	var rounds []string
	for i := range 4 {
		sentinel, server := consensus.NodeID(1+r.Below(3)), firstServer+consensus.NodeID(r.Below(3))
		faults := []string{
			"kill primary; settle; set b# 1 primary; start former; set c# 1 former",
			"kill SENTINEL SERVER; settle; set b# 1 primary; start SENTINEL SERVER",
			"kill SERVER; start SERVER",
			"pause primary; settle; set b# 1 primary; heal; get b# former; set c# 1 former",
			"isolate SENTINEL primary; settle; set b# 1 primary; set c# 1 former; heal",
			"isolate SERVER; settle; set b# 1 primary; get b# SERVER; set c# 1 SERVER; heal",
		}
		names := strings.NewReplacer("#", fmt.Sprint(i+1), "SENTINEL", sentinel.String(), "SERVER", server.String())
		// The sleep lets the Sentinels reconnect, so that the choice of the next primary is not a race.
		rounds = append(rounds, names.Replace(faults[r.Below(int64(len(faults)))]+"; settle; set d# 1 SERVER; sleep 5s"))
	}
	return strings.Join(rounds, "; ") + "; settle"
}

func (s sequence) steps() []string { return strings.Split(s.script, "; ") }

func (s sequence) priority(id consensus.NodeID) int {
	if s.equalPriorities {
		return 100
	}
	return []int{30, 10, 20}[id-firstServer]
}

var columns = harness.Row{"step", "reply", "primary", "keys", "full resync"}

const replyColumn, primaryColumn, keysColumn, resyncColumn = 1, 2, 3, 4

// A cluster is real or simulated.
type cluster interface {
	Kill(id consensus.NodeID)
	start(id consensus.NodeID)
	Pause(id consensus.NodeID)
	Cut(left, right []consensus.NodeID)
	heal()
	sleep(d time.Duration)
	// request returns a value, "nil", "OK", the name of an error, or "unconfirmed" if WAIT timed out.
	request(id consensus.NodeID, command string) string
	inspect(id consensus.NodeID) state
}

type state struct {
	primary     consensus.NodeID // None while a replica's link is down, or a Sentinel is still discovering the others
	keys        []string         // "key=value", sorted
	fullResyncs int              // so far, across restarts
}

// A driver carries out steps on a cluster.
type driver struct {
	t               *testing.T
	cluster         cluster
	down, away      [lastServer + 1]bool // away is paused or isolated
	fullResyncs     [lastServer + 1]int
	primary, former consensus.NodeID
}

func (s sequence) run(t *testing.T, c cluster) (rows []harness.Row) {
	d := driver{t: t, cluster: c}
	for _, step := range []string{"settle", "set a 1 N4", "sleep 2s", "settle"} {
		d.do(step)
	}
	for _, step := range s.steps() {
		rows = append(rows, d.do(step))
	}
	return rows
}

func (d *driver) do(step string) harness.Row {
	row := harness.Row{step, "", "", "", ""}
	words := strings.Fields(strings.NewReplacer("primary", d.primary.String(), "former", d.former.String()).Replace(step))
	nodes, others := harness.Nodes(words, lastServer)
	switch c := d.cluster; words[0] {
	case "kill":
		for _, id := range nodes {
			c.Kill(id)
			d.down[id] = true
		}
	case "start":
		for _, id := range nodes {
			c.start(id)
			d.down[id] = false
		}
	case "pause":
		c.Pause(nodes[0])
		d.away[nodes[0]] = true
	case "isolate":
		c.Cut(nodes, others)
		for _, id := range nodes {
			d.away[id] = true
		}
	case "cut":
		c.Cut(nodes[:1], nodes[1:])
	case "heal":
		c.heal()
		clear(d.away[:])
	case "set", "get":
		row[replyColumn] = c.request(nodes[0], strings.Join(words[:len(words)-1], " "))
	case "ask":
		row[replyColumn] = c.inspect(nodes[0]).primary.String()
	case "sleep":
		span, err := time.ParseDuration(words[1])
		if err != nil {
			d.t.Fatal(err)
		}
		c.sleep(span)
	case "settle":
		d.settle(row)
	default:
		d.t.Fatalf("unknown step %q", step)
	}
	return row
}

// settle waits until the reachable nodes name one of them as the primary, and the servers among them have its keys.
func (d *driver) settle(row harness.Row) {
	const interval, limit = 500 * time.Millisecond, 3 * time.Minute
	states := map[consensus.NodeID]state{}
	d.former = d.primary
	for waited, settled := time.Duration(0), false; !settled; waited += interval {
		if waited > limit {
			d.t.Fatalf("the cluster does not settle: %v", states)
		}
		d.cluster.sleep(interval)
		for id := consensus.NodeID(1); id <= lastServer; id++ {
			if !d.down[id] && !d.away[id] {
				states[id] = d.cluster.inspect(id)
				d.primary = states[id].primary
			}
		}
		_, settled = states[d.primary]
		for id, s := range states {
			settled = settled && s.primary == d.primary && (id < firstServer || slices.Equal(s.keys, states[d.primary].keys))
		}
	}
	var resynced []string
	for id := firstServer; id <= lastServer; id++ {
		if n := states[id].fullResyncs; n > d.fullResyncs[id] {
			resynced, d.fullResyncs[id] = append(resynced, id.String()), n
		}
	}
	row[primaryColumn] = d.primary.String()
	row[keysColumn] = cmp.Or(strings.Join(states[d.primary].keys, " "), "none")
	row[resyncColumn] = strings.Join(resynced, " ")
}
