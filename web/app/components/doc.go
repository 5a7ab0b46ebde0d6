// Package components draws the page with Vugu. A component holds the state that it shows, and its template (*.vugu)
// reads that state and calls its actions. Templates decide nothing: before each render, [Show] computes texts, numbers and
// the states of buttons. The side panel is in package panels, and the dialogs are in package dialogs.
//
//	screen.go     everything that is shown: the root
//	top.go        the toolbar and the headline above the cluster
//	stage.go      the switch between pictures, and the defining options
//	bar.go        the strip of a live room, and what else is different in a room
//	rights.go     disables what a member of a room may not do
//	acts.go       the buttons below the ring
//	popover.go    the small panel beside what was clicked
//	faults.go     the faults that this panel offers; operate.go: the operations; variants.go: partial connectivity
//	command.go    the form in that panel for a client's command, or for a value to propose
//	settings.go   the settings of one node or network link in that panel
//	step.go       a step of the message flow in that panel
//	column.go     what the side column shows
//	notices.go    messages that appear over the scene
//	card.go       a step of a lesson, or a question
//	submission.go the end of a homework set, on that card
//	practice.go   a practice problem on that card
//	stepper.go    the moves that demonstrate its answer
//	skills.go     the skills that practice has shown
//	classroom.go  the questions of a live room, and its wall (the view for a projector)
//	viewpoint.go  the page as one node sees it
//	transport.go  play, step, speed
package components

import (
	"strconv"

	"parley/web/app/components/panels"
	"parley/web/app/components/widget"
	"parley/web/app/figure"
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
	cycleSpeed  = figure.CycleSpeed
)

// The panels that screen.vugu names in tags.
type (
	Rules = panels.Rules
	Code  = panels.Code
)
