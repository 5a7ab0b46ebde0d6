package page

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// Key is a key that was pressed while no field had the focus. "Undo" and "Redo" also stand for
// the key combinations of the visitor's system.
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
	do           func(p *Page, shift bool)
}

var shortcuts = []shortcut{
	{"Space", "Space", "play", func(p *Page, _ bool) { p.TogglePlay() }},
	{"ArrowRight", "← →", "step", func(p *Page, shift bool) { p.Step(arrowSteps(shift)) }},
	{"ArrowLeft", "", "", func(p *Page, shift bool) { p.Step(-arrowSteps(shift)) }},
	{"", "⇧← ⇧→", "leap", nil},
	{"End", "End", "live", func(p *Page, _ bool) { p.GoLive() }},
	{"Home", "", "", func(p *Page, _ bool) { p.Player.Playing = false; p.JumpTo(0) }},
	{"PageDown", "PgUp PgDn", "marker", func(p *Page, _ bool) { p.Player.JumpToMarker(1) }},
	{"PageUp", "", "", func(p *Page, _ bool) { p.Player.JumpToMarker(-1) }},
	{"+ =", "+ −", "speed", func(p *Page, _ bool) { p.SetSpeed(p.Player.Speed + 1) }},
	{"- _", "", "", func(p *Page, _ bool) { p.SetSpeed(p.Player.Speed - 1) }},
	{"", "1 … 9", "node", nil},
	{"c C", "c", "crash", func(p *Page, _ bool) { p.CrashOrRestart(p.selectedNodeOrLeader()) }},
	{"t T", "t", "timeout", func(p *Page, _ bool) { p.TimeOut(p.selectedNodeOrLeader()) }},
	{"r R", "r", "request", func(p *Page, _ bool) { p.Request(p.Side().Selected.Node) }},
	{"x X", "x", "cut", func(p *Page, _ bool) { p.pressCut() }},
	{"p P", "p", "partition", func(p *Page, _ bool) { p.OpenPopover(PopoverPartition) }},
	{"h H", "h", "heal", func(p *Page, _ bool) { p.Heal() }},
	{"m M", "m", "message", func(p *Page, shift bool) { p.cycleMessage(!shift) }},
	{"d D Delete", "d", "drop", func(p *Page, _ bool) { p.dropSelected() }},
	{"z Z Undo", "z", "undo", func(p *Page, _ bool) { p.Undo() }},
	{"y Y Redo", "y", "redo", func(p *Page, _ bool) { p.Redo() }},
	{"n N", "n", "new", func(p *Page, _ bool) { p.OpenPopover(PopoverNew) }},
	{"s S", "s", "share", func(p *Page, _ bool) { p.ToggleShare() }},
	{"Escape", "Esc", "dismiss", func(p *Page, _ bool) { p.escape() }},
	{"?", "?", "help", func(p *Page, _ bool) { p.ToggleLegend() }},
}

// arrowSteps returns the number of steps that an arrow key moves.
func arrowSteps(shift bool) int {
	if shift {
		return shiftSteps
	}
	return 1
}

// KeyHelpRows returns the table of keys that the help shows.
func KeyHelpRows() (list []KeyHelp) {
	for _, k := range shortcuts {
		if k.helpTextID != "" {
			list = append(list, KeyHelp{k.helpLabel, texts.Get("keys." + k.helpTextID)})
		}
	}
	return list
}

// Press handles a key, and reports whether the key has a meaning.
func (p *Page) Press(k Key) bool {
	if l := p.Lesson(); l != nil && (l.press(k.Name) || !l.HasTask()) {
		return true
	}
	name := k.Name
	if name == " " {
		name = "Space"
	}
	if len(name) == 1 && name[0] >= '1' && name[0] <= '9' {
		p.pressNode(consensus.NodeID(name[0] - '0'))
		return true
	}
	for _, key := range shortcuts {
		if slices.Contains(strings.Fields(key.browserNames), name) {
			key.do(p, k.Shift)
			return true
		}
	}
	return false
}

// pressNode handles a digit key. It selects the node, or takes it as the other end of a link if the popover asks
// for one.
func (p *Page) pressNode(id consensus.NodeID) {
	if p.Popover.Kind == PopoverLinkTo && p.Side().Node(id) != nil && id != p.Popover.From {
		p.ChooseLinkTo(id)
	} else {
		p.ChooseNode(id)
	}
}

// escape closes the topmost dialog or panel. If none is open, it clears the selection.
func (p *Page) escape() {
	switch {
	case p.Own.Open:
		p.ToggleOwn()
	case p.Share.Open:
		p.ToggleShare()
	case p.Rooms.Large:
		p.ToggleLargeCode()
	case p.Rooms.Open:
		p.ToggleRooms()
	case p.Popover.Kind == PopoverNone && !p.Narrow && !p.Fold.Drawer:
		p.ToggleFold("drawer")
	default:
		p.Dismiss()
	}
}

// dropSelected drops the selected message.
func (p *Page) dropSelected() {
	if id := p.Side().Selected.Message; id != 0 {
		p.Drop(id)
	}
}

// selectedNodeOrLeader returns the node that is selected, or else the leader.
func (p *Page) selectedNodeOrLeader() consensus.NodeID {
	if id := p.Side().Selected.Node; id.IsNode() {
		return id
	}
	return p.Side().Leader()
}

// pressCut cuts or heals the selected link, or asks which one.
func (p *Page) pressCut() {
	if l := p.Side().Selected.Link; l != [2]consensus.NodeID{} {
		p.ToggleLink(l[0], l[1])
	} else if id := p.selectedNodeOrLeader(); id != consensus.None {
		p.Popover.X, p.Popover.Y = -1, -1
		p.AskLinkTo(id)
	}
}

// cycleMessage selects the next or the previous message in flight.
func (p *Page) cycleMessage(forward bool) {
	s := p.Side()
	flights := s.State().Messages
	if len(flights) == 0 {
		return
	}
	next := slices.IndexFunc(flights, func(f trace.Flight) bool { return f.ID == s.Selected.Message })
	if forward {
		next = (next + 1) % len(flights)
	} else if next--; next < 0 {
		next = len(flights) - 1
	}
	p.ChooseMessage(flights[next].ID)
	p.announceSelection()
}
