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

// longStep is how many steps of the story a long step passes.
const longStep = 10

// keys is the table of keys. names lists the browser's names of a key, shown is its label in the help, and "keys."+text is
// the key of its explanation. A row without a text is explained by the row before it. by is 1, or longStep with Shift.
var keys = []struct {
	names, shown, text string
	do                 func(p *Page, by int)
}{
	{"Space", "Space", "play", func(p *Page, _ int) { p.Toggle() }},
	{"ArrowRight", "← →", "step", func(p *Page, by int) { p.Step(by) }},
	{"ArrowLeft", "⇧← ⇧→", "leap", func(p *Page, by int) { p.Step(-by) }},
	{"End", "End", "live", func(p *Page, _ int) { p.GoLive() }},
	{"Home", "", "", func(p *Page, _ int) { p.Player.Playing = false; p.JumpTo(0) }},
	{"PageDown", "PgUp PgDn", "marker", func(p *Page, _ int) { p.Player.JumpToMarker(1) }},
	{"PageUp", "", "", func(p *Page, _ int) { p.Player.JumpToMarker(-1) }},
	{"+ =", "+ −", "speed", func(p *Page, _ int) { p.SetSpeed(p.Player.Speed + 1) }},
	{"- _", "", "", func(p *Page, _ int) { p.SetSpeed(p.Player.Speed - 1) }},
	{"", "1 … 9", "node", nil},
	{"c C", "c", "crash", func(p *Page, _ int) { p.CrashOrRestart(p.chosenNode()) }},
	{"t T", "t", "timeout", func(p *Page, _ int) { p.TimeOut(p.chosenNode()) }},
	{"r R", "r", "request", func(p *Page, _ int) { p.Request(p.Side().Selected.Node) }},
	{"x X", "x", "cut", func(p *Page, _ int) { p.pressCut() }},
	{"p P", "p", "partition", func(p *Page, _ int) { p.OpenPopover(PopoverPartition) }},
	{"h H", "h", "heal", func(p *Page, _ int) { p.Heal() }},
	{"m M", "m", "message", func(p *Page, by int) { p.nextMessage(by == 1) }},
	{"d D Delete", "d", "drop", func(p *Page, _ int) { p.dropSelected() }},
	{"z Z Undo", "z", "undo", func(p *Page, _ int) { p.Undo() }},
	{"y Y Redo", "y", "redo", func(p *Page, _ int) { p.Redo() }},
	{"n N", "n", "new", func(p *Page, _ int) { p.OpenPopover(PopoverNew) }},
	{"s S", "s", "share", func(p *Page, _ int) { p.ToggleShare() }},
	{"Escape", "Esc", "dismiss", func(p *Page, _ int) { p.escape() }},
	{"?", "?", "help", func(p *Page, _ int) { p.ToggleLegend() }},
}

// Keys returns the table of keys.
func Keys() (list []KeyHelp) {
	for _, k := range keys {
		if k.text != "" {
			list = append(list, KeyHelp{k.shown, texts.Get("keys." + k.text)})
		}
	}
	return list
}

// Press handles a key, and reports whether the key has a meaning.
func (p *Page) Press(k Key) bool {
	if l := p.Lesson(); l != nil && (l.press(k.Name) || !l.HasTask()) {
		return true
	}
	name, by := k.Name, 1
	if name == " " {
		name = "Space"
	}
	if k.Shift {
		by = longStep
	}
	if len(name) == 1 && name[0] >= '1' && name[0] <= '9' {
		p.pressNode(consensus.NodeID(name[0] - '0'))
		return true
	}
	for _, key := range keys {
		if slices.Contains(strings.Fields(key.names), name) {
			key.do(p, by)
			return true
		}
	}
	return false
}

// pressNode handles a digit key. It selects the node, or takes it as the other end of a link if the small panel asks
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
		p.EnlargeCode()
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

// chosenNode returns the node that is selected, or else the leader.
func (p *Page) chosenNode() consensus.NodeID {
	if id := p.Side().Selected.Node; id.IsNode() {
		return id
	}
	return p.Side().Leader()
}

// pressCut cuts or heals the selected link, or asks which one.
func (p *Page) pressCut() {
	if l := p.Side().Selected.Link; l != [2]consensus.NodeID{} {
		p.ToggleLink(l[0], l[1])
	} else if id := p.chosenNode(); id != consensus.None {
		p.Popover.X, p.Popover.Y = -1, -1
		p.AskLinkTo(id)
	}
}

// nextMessage selects the next or the previous message in flight.
func (p *Page) nextMessage(forward bool) {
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
