// Package gfs presents one chunk of the Google File System: its master's lease, and replicas that need not be identical.
package gfs

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/presenter/standard"
	"parley/web/texts"
)

// Introduction has two clients append a record each, and one of them read both.
var Introduction = playback.Introduction{
	Stage: scenario.StageRows, Nodes: 4, HasTiers: true, HasCut: true, Lesson: "gfs", Latency: 5 * consensus.Millisecond, Machine: "chunk",
	Requests: "at 26ms request c1 via n2: append x\nat 52ms request c2 via n2: append y\nat 80ms request c2 via n4: read\n",
}

// Presenter presents one run of GFS. Replicas do not record which appends succeeded, so it keeps track of that.
type Presenter struct {
	standard.Presenter
	results map[consensus.Index][]result // oldest first
}

// TextVariants returns the wording for records and gaps.
func (*Presenter) TextVariants(*view.Run) []texts.Variant { return []texts.Variant{{Prefix: "chunk."}} }

// Stages omits the ring, because the master and the chunkservers are not peers.
func (*Presenter) Stages(run *view.Run) []scenario.Stage { return standard.StagesWithoutRing(run) }
