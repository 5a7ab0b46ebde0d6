package kafka

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/consensus"
	"parley/realsystems/harness"
)

// N2 is the first leader.
const controller, firstBroker, lastBroker consensus.NodeID = 1, 2, 4

// The settings of both clusters, in real time. As with Kafka's defaults, a session expires before a follower lags.
const (
	heartbeatInterval = time.Second
	sessionTimeout    = 6 * time.Second
	lagTimeMax        = 8 * time.Second
	produceTimeout    = 8 * time.Second  // long enough for the leader to drop a follower that was cut off
	stopLimit         = 30 * time.Second // after which a stopping node is killed
	settleTime        = 12 * time.Second
)

// A sequence runs on a healthy cluster with an empty topic. It has the steps of [harness.RandomFaults], after each of
// which the cluster settles, and these:
//
//	produce X     sends X2 to N2, X3 to N3 and X4 to N4, if they are running, with acks=all and no retries
//	cut A B C     cuts A from both B and C
//	flush NODES   a crash keeps what a broker had at its last flush or start
//	wait NODE     lets half a session pass, from when the node answers
//	STEP, STEP    takes the second step before the cluster has settled
type sequence struct{ name, script string }

const (
	recordedSeeds = 20
	siteOutage    = "crash N1, crash N2, crash N3, crash N4"
)

// repeatedRace shows the outcomes of isolating the controller. Repeating a pause would show little: Kafka then fences
// the same broker every time, until one restarts. See [sequence.isRace].
var repeatedRace = sequence{"repeated-race", "produce a" + strings.Repeat("; isolate N1; heal", 20)}

func sequences() []sequence {
	const everyBroker = "produce a; %[1]s N2; %[1]s N3; %[1]s N4; start N2; start N3; start N4; produce b"
	all := []sequence{
		{"hasty-rolling-restart", "produce a; stop N2; produce b; stop N3; produce c; start N2; produce d; stop N4; produce e; start N3; start N4; produce f"},
		{"stop-every-broker", fmt.Sprintf(everyBroker, "stop")},
		{"kill-every-broker", fmt.Sprintf(everyBroker, "kill")},
		{"both-followers-behind", "cut N2 N3 N4; produce a; crash N3; crash N2; heal"},
		{"two-unclean-shutdowns", "produce a; flush N3 N4; isolate N4; kill N3; crash N2; start N2; start N3; heal; produce b"},
		// Each broker has flushed a different amount, so the race decides which records survive.
		{"site-outage", "produce a; flush N2 N3 N4; produce b; flush N3 N4; produce c; flush N4; " + siteOutage + "; start N1; start N2, start N3, start N4; produce d"},
		// In the next two, killing the controller preserves a state that an expiring session would overwrite.
		// A leader has handed over by the time it exits, and for that it waits until a silent follower is fenced.
		{"handover", "produce a; stop N2, kill N1; produce b; start N1; start N2; pause N4, stop N3, kill N1; produce c"},
		// N2 is already asking to register when the controller renews its old session.
		{"early-registration", "produce a; kill N1, crash N2, start N2; start N1, wait N1, kill N1; produce b; start N1; produce c"},
	}
	for seed := consensus.Rand(1); seed <= recordedSeeds; seed++ {
		script := "produce a; flush N2 N3 N4; produce b"
		for i, step := range harness.RandomFaults(seed, lastBroker, 4) {
			script += fmt.Sprintf("; %s; produce %c", step, 'c'+i)
		}
		all = append(all, sequence{fmt.Sprintf("seed-%02d", seed), script})
	}
	return all
}

func (s sequence) steps() []string { return strings.Split(s.script, "; ") }

// isRace reports whether all sessions expire at once, so that the order of fencing decides who leads. In Kafka, it
// depends on the last heartbeats, and within one check on a hash of the broker epochs.
func (s sequence) isRace() bool {
	return strings.Contains(s.script, "isolate N1") || strings.Contains(s.script, "pause N1") || strings.Contains(s.script, siteOutage)
}

// A cluster is real or simulated.
type cluster interface {
	// apply carries out stop, kill, crash, start, pause, wake, flush or wait.
	apply(verb string, id consensus.NodeID)
	Cut(left, right []consensus.NodeID)
	Heal()
	// settle waits for the effects of a step. The connected nodes are running, and can reach a running controller.
	settle(connected []consensus.NodeID)
	// produce returns "OK", "timeout" or the name of an error.
	produce(id consensus.NodeID, value string) string
	// partition returns the controller's view.
	partition() partition
	// records returns a leader's log, and the part of it that consumers get.
	records(id consensus.NodeID) (log, readable []string)
}

type partition struct {
	leader   consensus.NodeID
	isr, elr string // formatted as a consensus.NodeSet
}

// The replies omit notLeader. The last two columns are the leader's, and are empty unless it is running.
var columns = harness.Row{"step", "replies", "leader", "ISR", "ELR", "log", "readable"}

const notLeader = "NOT_LEADER_OR_FOLLOWER"

// A driver carries out steps on a cluster.
type driver struct {
	cluster cluster
	halted  [lastBroker + 1]bool // down or paused
	cutOff  [lastBroker + 1]bool // from the controller
}

func (s sequence) run(t *testing.T, c cluster) (rows []harness.Row) {
	d := driver{cluster: c}
	for _, step := range s.steps() {
		replies := d.do(step)
		p := c.partition()
		var log, readable []string
		if p.leader != consensus.None && !d.halted[p.leader] {
			log, readable = c.records(p.leader)
		}
		if !strings.Contains(p.isr, ",") {
			// A lone replica's high watermark stands still, and whether it had learned the latest one is a race.
			readable = []string{harness.Varies}
		}
		row := harness.Row{step, strings.Join(replies, ", "), p.leader.String(), p.isr, p.elr, strings.Join(log, " "), strings.Join(readable, " ")}
		t.Log(strings.Join(row, " | "))
		rows = append(rows, row)
	}
	return rows
}

func (d *driver) do(step string) (replies []string) {
	words := strings.Fields(step)
	switch verb := words[0]; verb {
	case "produce":
		return d.produce(words[1])
	case "flush":
		nodes, _ := harness.Nodes(words, lastBroker)
		for _, id := range nodes {
			d.cluster.apply(verb, id)
		}
		return nil
	}
	for part := range strings.SplitSeq(step, ", ") {
		d.apply(strings.Fields(part))
	}
	var connected []consensus.NodeID
	for id := controller; id <= lastBroker; id++ {
		if !d.halted[controller] && !d.halted[id] && !d.cutOff[id] {
			connected = append(connected, id)
		}
	}
	d.cluster.settle(connected)
	return nil
}

// apply carries out a fault or a repair, and does not wait for its effects.
func (d *driver) apply(words []string) {
	nodes, others := harness.Nodes(words, lastBroker)
	switch verb := words[0]; verb {
	case "isolate":
		d.cut(nodes[0], others)
	case "cut":
		d.cut(nodes[0], nodes[1:])
	case "heal":
		d.cluster.Heal()
		clear(d.cutOff[:])
	default:
		d.cluster.apply(verb, nodes[0])
		d.halted[nodes[0]] = verb != "start" && verb != "wake" && verb != "wait"
	}
}

func (d *driver) produce(prefix string) (replies []string) {
	for id := firstBroker; id <= lastBroker; id++ {
		if d.halted[id] {
			continue
		}
		if reply := d.cluster.produce(id, fmt.Sprintf("%s%d", prefix, id)); reply != notLeader {
			replies = append(replies, id.String()+" "+reply)
		}
	}
	return replies
}

func (d *driver) cut(id consensus.NodeID, peers []consensus.NodeID) {
	d.cluster.Cut([]consensus.NodeID{id}, peers)
	for _, peer := range peers {
		if min(id, peer) == controller {
			d.cutOff[max(id, peer)] = true
		}
	}
}
