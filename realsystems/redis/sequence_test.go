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
//	stop NODES, kill NODES, crash NODES, start NODES
//	pause NODE        as with SIGSTOP, until wake NODE
//	isolate NODES     from the other nodes, but not from clients
//	cut NODE NODE
//	heal              ends all partitions and cuts
//	set KEY VALUE NODE, get KEY NODE
//	ask NODE          which primary a Sentinel names
//	probe KEY         notes who leads, and writes to every primary
//	sleep DURATION
//	settle            waits until the nodes that aren't down, paused or isolated agree
type sequence struct {
	name, script string

	quorum          int // 0 means 2
	minReplicas     int
	wait            int // the argument of the WAIT after each SET
	persistence     persistence
	equalPriorities bool // otherwise N5 is preferred to N6, and N6 to N4
}

// persistence is how the servers store their data.
type persistence int

const (
	none persistence = iota
	snapshots
	everysec
	always
)

func sequences() []sequence {
	const (
		splitBrain = "isolate N1 N4; set c 1 N4; sleep 5s; settle; ask N1; set d 1 N4; set b 1 N5; heal; sleep 3s; set e 1 N4; settle; set f 1 N4"
		oneBehind  = "cut N4 N5; set c 1 N4; kill N4; settle"
		oneWaiting = "kill N5; start N5; sleep 1500ms; set c 1 N4; sleep 500ms"
	)
	all := []sequence{
		{name: "killed-primary", script: "kill N4; settle; set b 1 N5; start N4; get a N4; set c 1 N4; settle"},
		{name: "paused-primary", wait: 1, script: "pause N4; settle; set a 2 N5; set b 1 N5; wake N4; get a N4; set c 1 N4; settle"},
		{name: "empty-restart", script: "kill N4; start N4; settle"},
		{name: "split-brain", script: splitBrain},
		{name: "min-replicas", minReplicas: 1, script: splitBrain},
		{name: "every-safeguard", minReplicas: 1, wait: 1, persistence: always, script: "isolate N1 N4 N6; set c 1 N4; settle; set d 1 N4; set b 1 N5; heal; settle"},
		{name: "quorum-one", quorum: 1, script: "kill N2 N3 N4; sleep 16s; ask N1; set b 1 N5; start N2; settle"},
		{name: "higher-offset", wait: 1, equalPriorities: true, script: oneBehind},
		{name: "better-priority", wait: 1, script: oneBehind},
		{name: "late-sentinels", persistence: snapshots, script: "crash N1 N2 N3; kill N4; sleep 45s; start N1 N2 N3; sleep 35s; probe b"},
		{name: "sentinel-cut-from-peers", persistence: snapshots, script: "cut N1 N2; cut N1 N3; crash N4; sleep 35s; start N4; sleep 60s; probe b"},
		{name: "paused-sentinels", persistence: snapshots, script: "pause N1; pause N2; sleep 5s; wake N1; wake N2; probe b; sleep 40s; probe c"},
		{name: "tilt", script: "pause N1; pause N2; sleep 5s; wake N1; wake N2; kill N4; sleep 20s; probe b; sleep 45s; probe c"},
		{name: "snapshot", persistence: snapshots, script: "stop N4; start N4; sleep 5s; probe b; kill N4; start N4; sleep 5s; probe c"},
		{name: "chain", script: "cut N1 N6; cut N2 N6; cut N3 N6; pause N4; sleep 30s; probe b; wake N4; sleep 35s; probe c; get c N6"},
		{name: "idle-n5-behind", equalPriorities: true, script: "cut N4 N5; sleep 5s; kill N4; settle"},
		{name: "idle-n6-behind", equalPriorities: true, script: "cut N4 N6; sleep 5s; kill N4; settle"},
		{name: "idle-replica-ahead", script: "cut N4 N5; sleep 5s; kill N4; settle"},
		{name: "idle-old-primary", script: "pause N4; settle; wake N4; settle"},
		{name: "two-failovers", persistence: everysec, wait: 1, script: "pause N4; sleep 35s; probe b; crash N5; sleep 35s; probe c; " +
			"start N5; wake N4; sleep 45s; probe d; crash N3; sleep 35s; probe e; stop N6; start N6; sleep 35s; probe f"},
		// These act while a replica waits for a full resync, which takes 4 to 6 seconds.
		{name: "crash-loop", persistence: snapshots, script: "kill N4; start N4; sleep 2s; kill N4; settle; get a N5"},
		{name: "kill-before-resync", persistence: everysec, script: oneWaiting + "; kill N4; settle"},
		{name: "stop-before-resync", persistence: everysec, script: oneWaiting + "; stop N4; settle"},
		{name: "empty-stop", script: "kill N4; start N4; sleep 3500ms; stop N4; settle"},
		{name: "waiting-replicas", minReplicas: 1, script: "kill N4; start N4; sleep 2s; get a N4; get a N5; set b 1 N4; settle; get a N5"},
		{name: "shared-resync", script: "kill N5 N6; start N5; sleep 3s; start N6; get a N5; sleep 3500ms; get a N5; get a N6"},
	}
	for seed := 1; seed <= 20; seed++ {
		all = append(all, sequence{
			name: fmt.Sprint("seed-", seed), script: randomScript(consensus.Rand(seed)),
			persistence: persistence(seed % 4), wait: seed % 3 / 2, minReplicas: seed % 5 / 4,
		})
	}
	return all
}

// randomScript probes after each fault and repair. The nodes may be unable to agree during a fault, so each step gets a
// fixed time to settle, which outlasts TILT or a split vote.
func randomScript(seed consensus.Rand) string {
	var steps []string
	for i, step := range harness.RandomFaults(seed, lastServer, 5) {
		steps = append(steps, fmt.Sprintf("%s; sleep 35s; probe %c", step, 'b'+i))
	}
	return strings.Join(steps, "; ")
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
	stop(id consensus.NodeID)
	Crash(id consensus.NodeID)
	Wake(id consensus.NodeID)
	start(id consensus.NodeID)
	Pause(id consensus.NodeID)
	Cut(left, right []consensus.NodeID)
	Heal()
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
	t                      *testing.T
	cluster                cluster
	paused, down, isolated [lastServer + 1]bool
	fullResyncs            [lastServer + 1]int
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
	words := strings.Fields(step)
	nodes, others := harness.Nodes(words, lastServer)
	switch c := d.cluster; words[0] {
	case "kill", "stop", "crash":
		end := map[string]func(consensus.NodeID){"kill": c.Kill, "stop": c.stop, "crash": c.Crash}[words[0]]
		for _, id := range nodes {
			end(id)
			d.down[id] = true
		}
	case "start":
		for _, id := range nodes {
			c.start(id)
			d.down[id] = false
		}
	case "pause":
		c.Pause(nodes[0])
		d.paused[nodes[0]] = true
	case "wake":
		c.Wake(nodes[0])
		d.paused[nodes[0]] = false
	case "probe":
		d.probe(words[1], row)
	case "isolate":
		c.Cut(nodes, others)
		for _, id := range nodes {
			d.isolated[id] = true
		}
	case "cut":
		c.Cut(nodes[:1], nodes[1:])
	case "heal":
		c.Heal()
		clear(d.isolated[:])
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

// probe notes which primary each running Sentinel names. It notes the keys of every server that acts as a primary, and
// writes another key there.
func (d *driver) probe(key string, row harness.Row) {
	var named, keys, replies []string
	for id := consensus.NodeID(1); id <= lastServer; id++ {
		if d.down[id] || d.paused[id] {
			continue
		}
		if s := d.cluster.inspect(id); id < firstServer {
			named = append(named, s.primary.String())
		} else if s.primary == id {
			keys = append(append(keys, id.String()+":"), s.keys...)
			replies = append(replies, d.cluster.request(id, fmt.Sprintf("set %s %d", key, id)))
		}
	}
	row[replyColumn], row[primaryColumn], row[keysColumn] = strings.Join(replies, " "), strings.Join(named, " "), strings.Join(keys, " ")
	d.cluster.sleep(3 * time.Second) // for appendfsync everysec
}

// settle waits until the reachable nodes name one of them as the primary, and the servers among them have its keys.
func (d *driver) settle(row harness.Row) {
	const interval, limit = 500 * time.Millisecond, 3 * time.Minute
	var primary consensus.NodeID
	states := map[consensus.NodeID]state{}
	for waited, settled := time.Duration(0), false; !settled; waited += interval {
		if waited > limit {
			d.t.Fatalf("the cluster does not settle: %v", states)
		}
		d.cluster.sleep(interval)
		for id := consensus.NodeID(1); id <= lastServer; id++ {
			if !d.down[id] && !d.paused[id] && !d.isolated[id] {
				states[id] = d.cluster.inspect(id)
				primary = states[id].primary
			}
		}
		_, settled = states[primary]
		for id, s := range states {
			settled = settled && s.primary == primary && (id < firstServer || slices.Equal(s.keys, states[primary].keys))
		}
	}
	var resynced []string
	for id := firstServer; id <= lastServer; id++ {
		if n := states[id].fullResyncs; n > d.fullResyncs[id] {
			resynced, d.fullResyncs[id] = append(resynced, id.String()), n
		}
	}
	row[primaryColumn] = primary.String()
	row[keysColumn] = cmp.Or(strings.Join(states[primary].keys, " "), "none")
	row[resyncColumn] = strings.Join(resynced, " ")
}
