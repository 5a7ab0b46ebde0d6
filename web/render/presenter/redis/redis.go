// Package redis presents Redis with Sentinel: a primary, its replicas, and the monitors that replace it.
package redis

import (
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/presenter/standard"
	"parley/web/texts"
)

// Presenter presents one run of Redis.
type Presenter struct {
	standard.Presenter
	appointments view.History[appointment]
	tails        view.Tails
}

// TextVariants returns the wording for servers and Sentinels.
func (*Presenter) TextVariants(*view.Run) []texts.Variant {
	return []texts.Variant{{Prefix: "monitors."}}
}

// Stages omits the ring, because Sentinels and servers are not peers.
func (*Presenter) Stages(run *view.Run) []scenario.Stage {
	return standard.StagesWithoutRing(run)
}
