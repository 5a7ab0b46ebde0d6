// Package dialogs holds the components that open over the page.
//
//	sharing.go    the dialog that offers the run to others
//	testing.go    the dialog that tests an algorithm
//	replays.go    the table of the same faults with other settings
//	plugin.go     the dialog that takes a plugin
//	script.go     the dialog that edits the run as a script
//	logs.go       the dialog that sets up the logs
//	rooms.go      the dialog of live rooms (members.go: who is in it; roombuttons.go; results.go)
package dialogs

import (
	"strconv"

	"parley/web/app/components/widget"
	"parley/web/render/model/playback"
	"parley/web/texts"
)

//go:generate go tool vugugen -skip-go-mod -skip-main .
//go:generate gofmt -w .
//go:generate go run parley/internal/build/unindent

// Templates cannot import packages, so they use these names.
var (
	T           = texts.Get
	ariaBool    = strconv.FormatBool
	omitEmpty   = widget.OmitEmpty
	sliderSpeed = widget.SliderSpeed
	speedMax    = int(playback.SpeedMax)
)
