// Package zab presents ZooKeeper's Zab: its phases, changing votes and zxids.
package zab

import (
	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/presenter/standard"
)

// Presenter presents one run of Zab.
type Presenter struct {
	standard.Presenter
	standings [consensus.NodesMax + 1]view.History[standing] // by NodeID
}
