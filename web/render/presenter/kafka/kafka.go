// Package kafka presents a Kafka partition: its controller, in-sync replicas and high watermark.
package kafka

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/presenter/standard"
	"parley/web/render/text/rounds"
	"parley/web/texts"
)

// Introduction has a shop produce two orders, and a warehouse fetch them.
var Introduction = playback.Introduction{
	Stage: scenario.StageRows, Nodes: 4, HasTiers: true, Lesson: "kafka", Latency: 6 * consensus.Millisecond,
	Machine: "topic", ClientNames: []string{"Shop", "Warehouse"},
	Requests: "at 16ms request c1 via n2: produce lamp\nat 50ms request c1: produce book\nat 80ms request c2 via n2: fetch 0\n",
}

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

var grammar = rounds.Grammar{HasInSyncSet: true}

func (*Presenter) Grammar() *rounds.Grammar { return &grammar }
