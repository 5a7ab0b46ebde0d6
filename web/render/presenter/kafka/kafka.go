// Package kafka presents a Kafka partition: its controller, in-sync replicas and high watermark.
package kafka

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/presenter/standard"
	"parley/web/texts"
)

// Presenter presents one run of Kafka.
type Presenter struct {
	standard.Presenter
	watermarks view.History[consensus.Index] // as reported by the leaders, which forget them in a crash
	tails      view.Tails
}

// TextVariants returns the wording for brokers and in-sync replicas.
func (*Presenter) TextVariants(*view.Run) []texts.Variant {
	return []texts.Variant{{Prefix: "replicas."}}
}

// Stages omits the ring, because the controller and the brokers are not peers.
func (*Presenter) Stages(run *view.Run) []scenario.Stage {
	return standard.StagesWithoutRing(run)
}
