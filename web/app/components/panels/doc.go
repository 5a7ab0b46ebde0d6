// Package panels holds the components of the side panel. They show a workspace, and know nothing of lessons or rooms.
//
//	why.go        the events: what happened, and by which rule
//	moves.go      manual delivery: the messages and timers that wait
//	inspector.go  every field of what is selected
//	rules.go      the rules and their switches
//	code.go       the pseudocode
//	source.go     the Go behind the current step
//	data.go       the latest requests, and what a node's state machine holds
//	clients.go    what clients saw, and whether a single machine could have answered like this
//	compare.go    two runs side by side: metrics and words (verdict.go: how each recovered)
//	outages.go    why clients waited after a fault, in both runs
//	parameters.go the settings (machine.go: the state machine and its reads)
//	engine.go      the plugin that is running
package panels

import (
	"strconv"

	"parley/web/texts"
)

//go:generate go tool vugugen -skip-go-mod -skip-main .
//go:generate gofmt -w .
//go:generate go run parley/internal/build/unindent

// Templates cannot import packages, so they use these names.
var (
	T        = texts.Get
	ariaBool = strconv.FormatBool
)
