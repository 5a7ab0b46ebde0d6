// Package presenter chooses how a run is shown, by the name of its algorithm.
//
// Each layer of render declares the interface that it needs, and finds it in view.Run.Presenter. Package standard
// implements them all from an algorithm's properties. The package of a system embeds that, and overrides what differs.
// Only this package imports those of the systems, so no other code can tell which system it is showing.
package presenter

import (
	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/presenter/kafka"
	"parley/web/render/presenter/redis"
	"parley/web/render/presenter/standard"
	"parley/web/render/presenter/zab"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
)

// A Presenter has what every layer needs.
type Presenter interface {
	view.Presenter
	shape.Presenter
	narrate.Presenter
	inspect.Presenter
	cluster.Presenter
}

// named returns a new presenter for an algorithm.
func named(algorithm string) Presenter {
	switch algorithm {
	case "kafka":
		return new(kafka.Presenter)
	case "redis":
		return new(redis.Presenter)
	case "zab":
		return new(zab.Presenter)
	}
	return standard.Presenter{}
}

// For returns a new presenter for one run. Pass this function to view.Run.Open.
func For(p *consensus.Protocol) view.Presenter { return named(p.Name) }
