// Package hdfs presents HDFS's quorum journal: ZooKeeper's lock, two NameNodes, and the segments on the JournalNodes.
package hdfs

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/presenter/standard"
	"parley/web/texts"
)

// Introduction creates two folders, and lists them. Its network is fast, because the first takeover needs six round trips.
var Introduction = playback.Introduction{
	Stage: scenario.StageRows, Nodes: 6, HasTiers: true, HasCut: true, Lesson: "hdfs", Latency: 4 * consensus.Millisecond, Machine: "files",
	Requests: "at 70ms request c1 via n2: mkdir /a\nat 95ms request c1: mkdir /b\nat 120ms request c2 via n2: list /\n",
}

// Presenter presents one run of HDFS.
type Presenter struct {
	standard.Presenter
	commits  []commit                         // by txid-1; a JournalNode never learns of them
	exits    [firstJournal]view.History[exit] // by NodeID
	refusers [firstJournal]consensus.NodeSet  // by NodeID, at the end of the trace; see exit
}

// TextVariants returns the wording for NameNodes and JournalNodes.
func (*Presenter) TextVariants(*view.Run) []texts.Variant {
	return []texts.Variant{{Prefix: "journals."}}
}

// Stages omits the ring, because the three kinds of nodes are not peers.
func (*Presenter) Stages(run *view.Run) []scenario.Stage { return standard.StagesWithoutRing(run) }
