// Package kafka presents a Kafka partition: its controller, in-sync replicas and high watermark.
package kafka

import "parley/web/render/presenter/standard"

// Presenter presents one run of Kafka.
type Presenter struct {
	standard.Presenter
}
