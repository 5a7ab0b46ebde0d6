// Package zab presents ZooKeeper's Zab: its phases, changing votes and zxids.
package zab

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/presenter/standard"
)

// Introduction has a fast network: Zab needs seven message delays to establish a leader, where Raft needs two.
var Introduction = playback.Introduction{
	Stage: scenario.StageRows, Nodes: 3, Lesson: "zookeeper", System: "ZooKeeper", Latency: 6 * consensus.Millisecond,
}

// Presenter presents one run of Zab.
type Presenter struct {
	standard.Presenter
	standings [consensus.NodesMax + 1]view.History[standing] // by NodeID
}
