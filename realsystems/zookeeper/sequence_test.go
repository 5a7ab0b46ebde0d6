package zookeeper

import (
	"fmt"
	"strings"

	"parley/consensus"
	"parley/realsystems/harness"
)

const servers = 3

// The verbs of a step.
const (
	start = "start"
	kill  = "kill"
	write = "write" // through the given server, until it is acknowledged
	// The leader logs a write that no follower receives, and then all servers are killed. Without this step, all
	// logs would be prefixes of each other, and nothing would ever be truncated.
	outage = "outage"
)

type step struct {
	verb   string
	server consensus.NodeID // None for an outage
	key    string           // lowercase for a write, uppercase for the unacknowledged write of an outage
}

func (s step) String() string {
	switch s.verb {
	case write:
		return fmt.Sprintf("write %s via %v", s.key, s.server)
	case outage:
		return "outage during " + s.key
	}
	return fmt.Sprint(s.verb, " ", s.server)
}

// A sequence begins with all servers down and their disks empty.
type sequence struct {
	name  string
	steps []step
	// zabLeader marks a known difference: Zab elects this node in the last step, and ZooKeeper another.
	zabLeader consensus.NodeID
}

func sequences() []sequence {
	all := []sequence{
		// N3 returns with the highest zxid and the highest ID, and loses to the newer epoch of N1.
		{name: "epoch-before-zxid", steps: []step{
			{start, 1, ""}, {start, 3, ""}, {start, 2, ""}, {write, 1, "a"}, {outage, 0, "B"},
			{start, 1, ""}, {start, 2, ""}, {kill, 2, ""}, {start, 3, ""}, {write, 3, "c"},
		}},
		// N1 leads epoch 3 without writes, and then runs against N2, which has the same log and epoch. In ZooKeeper it
		// votes with zxid 3.0 and wins. In Parley the higher ID wins.
		{name: "idle-leader", zabLeader: 2, steps: []step{
			{start, 1, ""}, {start, 2, ""}, {start, 3, ""}, {write, 1, "a"}, {kill, 2, ""}, {write, 1, "b"},
			{kill, 3, ""}, {start, 2, ""}, {kill, 2, ""}, {start, 2, ""},
		}},
	}
	for seed := consensus.Rand(1); seed <= 10; seed++ {
		all = append(all, sequence{name: fmt.Sprintf("seed-%02d", seed), steps: randomSteps(seed)})
	}
	return all
}

// randomSteps returns at least 20 steps, after which all servers are up.
func randomSteps(r consensus.Rand) (steps []step) {
	const length = 20
	up := map[consensus.NodeID]bool{}
	key := 'a'
	for len(steps) < length || len(up) < servers {
		id, dice := consensus.NodeID(1+r.Below(servers)), r.Below(10)
		switch {
		case !up[id]:
			up[id] = true
			steps = append(steps, step{start, id, ""})
		case len(steps) >= length:
		case dice < 4:
			delete(up, id)
			steps = append(steps, step{kill, id, ""})
		case len(up) <= servers/2:
		case dice < 9:
			steps = append(steps, step{write, id, string(key)})
			key++
		default:
			clear(up)
			steps = append(steps, step{outage, consensus.None, strings.ToUpper(string(key))})
			key++
		}
	}
	return steps
}

// A row is a step and the state in which the cluster settled after it. Without a leader, the state is empty.
type row = harness.Row

var columns = row{"step", "leader", "epoch", "writes", "zxids"}

const leaderColumn, writesColumn = 1, 3

// state is the epoch and the data of a server that accepts clients.
type state struct {
	epoch  uint32 // currentEpoch
	writes []txn  // in the order of their zxids
}

type txn struct {
	key            string
	epoch, counter uint32
}

func (s state) row(after step, leader consensus.NodeID) row {
	if leader == consensus.None {
		return row{after.String(), "", "", "", ""}
	}
	var keys, zxids []string
	for _, w := range s.writes {
		keys, zxids = append(keys, w.key), append(zxids, fmt.Sprintf("%d.%d", w.epoch, w.counter))
	}
	return row{after.String(), leader.String(), fmt.Sprint(s.epoch), strings.Join(keys, " "), strings.Join(zxids, " ")}
}
