// Package redis presents Redis with Sentinel: a primary, its replicas, and the monitors that replace it.
package redis

import "parley/web/render/presenter/standard"

// Presenter presents one run of Redis.
type Presenter struct {
	standard.Presenter
}
