package page

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/web/app/course"
	"parley/web/app/workspace"
	"parley/web/render/model/playback"
	"parley/web/texts"
)

// Key is a key that was pressed while no field had the focus. The system's key combinations for undo and redo
// arrive under the names "Undo" and "Redo".
type Key struct {
	Name  string // "ArrowLeft", " ", "c"
	Shift bool
}

// KeyHelp is a line of the table of keys.
type KeyHelp struct{ Keys, Text string }

// shiftSteps is the number of steps that an arrow key moves with Shift.
const shiftSteps = 10

// shortcut is what a key of the keyboard does.
type shortcut struct {
	browserNames string // the names of the key in a browser's events, separated by spaces; "" for a row of the help only
	helpLabel    string // how the help shows the key; "" if another row of the help covers it
	helpTextID   string // the explanation is the text "keys."+helpTextID
	run          func(p *Page, shift bool)
}

// shortcuts is in the order of the help. PressKey handles the digits itself.
var shortcuts = []shortcut{
	{"Space", "Space", "play", func(p *Page, _ bool) { p.TogglePlay() }},
	{"ArrowRight", "← →", "step", func(p *Page, shift bool) { p.Step(arrowSteps(shift)) }},
	{"ArrowLeft", "", "", func(p *Page, shift bool) { p.Step(-arrowSteps(shift)) }},
	{"", "⇧← ⇧→", "leap", nil},
	{"End", "End", "live", func(p *Page, _ bool) { p.WhenSettled(func() { p.Playback.GoLive() }) }},
	{"Home", "", "", func(p *Page, _ bool) { p.Player.Pause(); p.Seek(0) }},
	{"PageDown", "PgUp PgDn", "marker", func(p *Page, _ bool) { p.jumpToMarker(1) }},
	{"PageUp", "", "", func(p *Page, _ bool) { p.jumpToMarker(-1) }},
	{"+ =", "+ −", "speed", func(p *Page, _ bool) { p.changeSpeed(1) }},
	{"- _", "", "", func(p *Page, _ bool) { p.changeSpeed(-1) }},
	{"", "1 … 9", "node", nil},
	{"c C", "c", "crash", func(p *Page, _ bool) { p.Selection.ActOnNodeOrLeader(p.Actions.CrashOrRestart) }},
	{"t T", "t", "timeout", func(p *Page, _ bool) { p.Selection.ActOnNodeOrLeader(p.Actions.ExpireTimer) }},
	{"r R", "r", "request", func(p *Page, _ bool) { p.Requests.SendWrite(p.Side().Selected.Node) }},
	{"x X", "x", "cut", func(p *Page, _ bool) { p.handleCutKey() }},
	{"p P", "p", "partition", func(p *Page, _ bool) { p.Selection.TogglePopover(workspace.PopoverPartition) }},
	{"h H", "h", "heal", func(p *Page, _ bool) { p.Actions.Heal() }},
	{"m M", "m", "message", func(p *Page, shift bool) { p.Selection.CycleMessage(!shift) }},
	{"d D Delete", "d", "drop", func(p *Page, _ bool) { p.dropSelectedMessage() }},
	{"w W", "w", "manual", func(p *Page, _ bool) { p.Delivery.Toggle() }},
	{"g G", "g", "deliver", func(p *Page, _ bool) { p.Delivery.DeliverNext() }},
	{"a A", "a", "deliver-all", func(p *Page, _ bool) { p.Delivery.DeliverAll() }},
	{"i I", "i", "what-if", func(p *Page, _ bool) { p.AskWhatIf() }},
	{"z Z Undo", "z", "undo", func(p *Page, _ bool) { p.History.Undo() }},
	{"y Y Redo", "y", "redo", func(p *Page, _ bool) { p.History.Redo() }},
	{"n N", "n", "new", func(p *Page, _ bool) { p.Selection.TogglePopover(workspace.PopoverNewRun) }},
	{"s S", "s", "share", func(p *Page, _ bool) { p.ToggleShare() }},
	{"Escape", "Esc", "dismiss", func(p *Page, _ bool) { p.handleEscapeKey() }},
	{"?", "?", "help", func(p *Page, _ bool) { p.ToggleLegend() }},
}

// arrowSteps returns the number of steps that an arrow key moves.
func arrowSteps(shift bool) int {
	if shift {
		return shiftSteps
	}
	return 1
}

// jumpToMarker shows the next marker, or the previous one when dir is negative.
func (p *Page) jumpToMarker(dir int) {
	if i := p.Player.AdjacentMarker(dir); i >= 0 {
		p.Seek(p.Player.Markers[i].At)
	}
}

// changeSpeed changes the speed that the slider shows by a number of steps.
func (p *Page) changeSpeed(steps playback.Speed) {
	speed := p.Player.Speed
	if r := p.Classroom.Room(); r != nil && r.HasStatus() && r.IsLive() {
		speed = playback.SpeedOf(r.Status.Pace)
	}
	p.Playback.SetSpeed(speed + steps)
}

// KeyHelpRows returns the table of keys that the help shows.
func KeyHelpRows() (rows []KeyHelp) {
	for _, k := range shortcuts {
		if k.helpTextID != "" {
			rows = append(rows, KeyHelp{k.helpLabel, texts.Get("keys." + k.helpTextID)})
		}
	}
	return rows
}

// PressKey handles a key, and reports whether the key has a meaning.
func (p *Page) PressKey(k Key) bool {
	if practice := p.Course.Practice(); practice != nil {
		switch k.Name {
		case "ArrowRight", "PageDown":
			practice.Advance()
		case " ":
			practice.Toggle()
		default:
			return false
		}
		return true
	}

	if l := p.Course.Lesson(); l != nil {
		handled := p.handleLessonKey(l, k.Name)
		if handled || !l.HasTask() { // the keys of the playground work only in a task
			return handled
		}
	}

	name := k.Name
	if name == " " {
		name = "Space"
	}
	if len(name) == 1 && name[0] >= '1' && name[0] <= '9' {
		p.handleDigitKey(consensus.NodeID(name[0] - '0'))
		return true
	}

	for _, key := range shortcuts {
		if slices.Contains(strings.Fields(key.browserNames), name) {
			key.run(p, k.Shift)
			return true
		}
	}
	return false
}

// handleDigitKey selects a node. If the popover asks for the other end of a network link, the node becomes that end.
func (p *Page) handleDigitKey(id consensus.NodeID) {
	if p.Popover.Kind == workspace.PopoverPeerChoice && p.Side().Node(id) != nil && id != p.Popover.Node {
		p.Selection.ChoosePeer(id)
	} else {
		p.Selection.ChooseNode(id)
	}
}

// handleEscapeKey closes the topmost dialog or panel. If none is open, it clears the selection.
func (p *Page) handleEscapeKey() {
	switch {
	case p.EngineDialog.Open:
		p.EngineDialog.Toggle()
	case p.LogEditor.Open:
		p.LogEditor.Toggle()
	case p.ScriptEditor.Open:
		p.ScriptEditor.Toggle()
	case p.WhatIf.Open:
		p.WhatIf.Close()
	case p.Tests.Open:
		p.Tests.Toggle()
	case p.Share.IsOpen:
		p.ToggleShare()
	case p.Classroom.Dialog.ShowsLargeCode:
		p.Classroom.Dialog.ToggleLargeCode()
	case p.Classroom.Dialog.Open:
		p.Classroom.Dialog.Toggle()
	default:
		p.Selection.Dismiss()
	}
}

func (p *Page) dropSelectedMessage() {
	if id := p.Side().Selected.Message; id != 0 {
		p.Actions.DropMessage(id)
	}
}

// handleCutKey cuts or heals the selected link. If no link is selected, it asks the visitor to choose one.
func (p *Page) handleCutKey() {
	if networkLink := p.Side().Selected.NetworkLink; networkLink != [2]consensus.NodeID{} {
		p.Actions.ToggleNetworkLink(networkLink[0], networkLink[1])
	} else if p.Selection.SelectedNodeOrLeader() != consensus.None {
		p.Selection.AskForNetworkLink()
	}
}

// handleLessonKey handles a key in a lesson, and reports whether the key has a meaning there. A presenter's remote control
// sends PageUp and PageDown.
func (p *Page) handleLessonKey(l *course.Lesson, name string) bool {
	switch name {
	case "ArrowRight", "PageDown":
		l.Advance()
	case "ArrowLeft", "PageUp":
		l.GoBack()
	case " ":
		if !l.IsMoving() {
			return false
		}
		l.Toggle()
	case "f", "F":
		p.ToggleFullScreen()
	case "s", "S":
		p.ToggleShare()
	case "?":
		p.ToggleLegend()
	case "Escape":
		p.handleEscapeKey()
	case "n", "N": // a new run would replace that of the task
	default:
		return false
	}
	return true
}
