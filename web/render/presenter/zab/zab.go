// Package zab presents ZooKeeper's Zab: its phases, changing votes and zxids.
package zab

import "parley/web/render/presenter/standard"

// Presenter presents one run of Zab.
type Presenter struct {
	standard.Presenter
}
