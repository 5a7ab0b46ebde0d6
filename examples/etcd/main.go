// Etcd runs five nodes of etcd's raft through a partition, and prints their trace for Parley.
//
//	go run ./etcd >trace.ndjson                       with package tracer; see trace.go
//	go run -tags with_tla ./etcd -own >trace.ndjson   with etcd's own TraceLogger; see logger.go
//	go run ./etcd -lose-vote >trace.ndjson            a node forgets its vote, and a term gets two leaders
package main

import (
	"flag"
	"io"
	"log"
	"os"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

const clusterSize = 5

func main() {
	useEtcdTrace := flag.Bool("own", false, "print etcd's own trace")
	loseVote := flag.Bool("lose-vote", false, "let a node forget its vote at a restart")
	flag.Parse()

	c := newCluster(os.Stdout)
	if *useEtcdTrace {
		if !raft.StateTraceDeployed {
			log.Fatal("etcd's raft writes its own trace only if it is built with -tags with_tla")
		}
		c = newCluster(io.Discard)
		c.logger = newLogger(os.Stdout, c)
	}
	c.bootstrap(clusterSize)
	if *loseVote {
		restartBetweenVotes(c, forgetVote)
	} else {
		partitionAndHeal(c)
	}
	must(c.trace.Stop())
}

// partitionAndHeal cuts the leader and one follower off. They store entries that the next leader replaces.
func partitionAndHeal(c *cluster) {
	oldLeader := c.awaitLeader()
	c.propose(oldLeader, "set a 1", "set b 2", "set c 3")
	c.runTicks(10)

	followerID := oldLeader.id%clusterSize + 1
	c.partition(oldLeader.id, followerID)
	c.propose(oldLeader, "set a 4", "set b 5")
	c.propose(c.awaitLeader(), "set a 6", "set b 7", "set c 8")
	c.runTicks(10)

	c.partition()
	c.runTicks(30)
	c.propose(c.awaitLeader(), "set a 9")
	c.runTicks(10)
}

// restartBetweenVotes lets nodes 1 and 5 campaign in the same term, on different sides of a partition. Node 3 votes for
// node 1, restarts, and is asked by node 5. whileDown may change its disk.
func restartBetweenVotes(c *cluster, whileDown func(*raft.MemoryStorage)) {
	firstCandidate, voter, secondCandidate := c.nodes[0], c.nodes[2], c.nodes[4]
	c.partition(4, 5)
	must(firstCandidate.Campaign())
	c.runTicks(2)

	voter.crash()
	whileDown(voter.disk)
	c.runTicks(3)
	c.partition(1, 2)
	c.start(voter)
	must(secondCandidate.Campaign())
	c.runTicks(10)
}

// forgetVote simulates the bug of a program that stores the term and the commit index, but not the vote.
func forgetVote(disk *raft.MemoryStorage) {
	state, _, err := disk.InitialState()
	must(err)
	must(disk.SetHardState(&raftpb.HardState{Term: state.Term, Commit: state.Commit}))
}
