package flow

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

// moveHeight is the height of a button with the gap below it, in pixels.
const moveHeight = 34.

// A move is a button, usually at the bottom of a node's column.
type move struct {
	target
	testID      string
	text        string
	label       string // the end of text, which stays on one line if it can; may be empty
	description string
	hue         int
}

// waiting returns a pick for each message that waits for a node, oldest first, and then for each of its timers.
func (d *drawing) waiting(n *trace.Node) (picks []view.Pick) {
	if !d.Scene.Movers.Has(n.ID) {
		return nil
	}
	for i := range d.state.Messages {
		if f := &d.state.Messages[i]; f.Held && f.To == n.ID {
			picks = append(picks, view.Pick{Move: view.MoveDeliver, Message: f.ID})
		}
	}
	for i := range min(len(d.Run.Protocol.Timers), len(n.Timers)) {
		if n.Timers[i].IsSet() && !n.Pause.IsSet() {
			picks = append(picks, view.Pick{Move: view.MoveFire, Node: n.ID, Timer: consensus.TimerID(i)})
		}
	}
	return picks
}

// placeMoves stacks the buttons at the bottom of a surface of height h, and returns where they begin. Their space is
// fixed, so that the diagram stays in place between taps. If a node has too many, its last button turns the page.
func (d *drawing) placeMoves(h float64) (top float64) {
	if d.Scene.Movers.Len() == 0 {
		return h
	}

	slots := int(display.Clamp(.36*h/moveHeight, 2, 3))
	top = h - float64(slots)*moveHeight
	width := min(d.grid.pitch-4, 200)

	for i := range d.state.Nodes {
		n := &d.state.Nodes[i]
		slot := func(k int) display.Box {
			return display.Box{X: d.x(n.ID) - width/2, Y: top + float64(k)*moveHeight + 1, W: width, H: moveHeight - 4}
		}

		picks := d.waiting(n)
		total := len(picks)
		pageSize := slots - 1

		// The button that turns the page only counts up, and the list may have shrunk, so the page wraps around here.
		if total <= slots || d.movePages[n.ID]*pageSize >= total {
			d.movePages[n.ID] = 0
		}
		if total > slots {
			first := d.movePages[n.ID] * pageSize
			picks = picks[first:min(first+pageSize, total)]
		}

		for k, pick := range picks {
			if pick.Move == view.MoveFire {
				d.addTimer(n, pick, slot(k))
			} else {
				d.addMessage(pick, slot(k))
			}
		}

		if total > slots {
			text := d.Run.Lang.Get("flow.more", "n", strconv.Itoa(total-len(picks)))
			more := target{Box: slot(pageSize), action: func() { d.movePages[n.ID]++ }}
			d.moves = append(d.moves, move{target: more, testID: "flow-more", text: text, description: d.Run.Lang.Clauses(d.Run.Name(n.ID), text)})
		}
	}
	return top
}

func (d *drawing) addTimer(n *trace.Node, pick view.Pick, b display.Box) {
	text := wording.TimerEffect(d.Run, d.state, n, pick.Timer)
	d.moves = append(d.moves, move{
		target: target{Box: b, pick: pick}, testID: "flow-fire", text: text, description: d.Run.Lang.Clauses(d.Run.Name(n.ID), text),
	})
}

// addMessage adds the buttons that deliver and drop a message.
func (d *drawing) addMessage(pick view.Pick, b display.Box) {
	const dropWidth = 24
	f := d.state.Flight(pick.Message)
	label := wording.FlightLabel(d.Run, f)
	args := []string{"label", label.Text, "from", d.Run.Name(f.From), "to", d.Run.Name(f.To)}
	b.W -= dropWidth + 1
	d.moves = append(d.moves, move{
		target: target{Box: b, pick: pick}, testID: "flow-deliver", label: label.Text, hue: label.Hue(d.Run, f.Term, f.SentAt),
		text: d.Run.Lang.Get("list.value", "name", d.Run.Name(f.From), "value", label.Text), description: d.Run.Lang.Get("flow.deliver", args...),
	})
	b.X, b.W = b.X+b.W+1, dropWidth
	pick.Move = view.MoveDrop
	d.moves = append(d.moves, move{target: target{Box: b, pick: pick}, testID: "flow-drop", description: d.Run.Lang.Get("flow.drop", args...)})
}

func (d *drawing) drawMoves() {
	for i := range d.moves {
		if m := &d.moves[i]; m.X+m.W > 0 && m.X < d.window.W {
			d.drawButton(m)
		}
	}
}

func (d *drawing) drawButton(m *move) {
	const lineHeight = fontSizeMin + 1
	d.Group("data-testid", m.testID, "role", "button", "tabindex", "0", "aria-label", m.description,
		"data-at", pointAttribute(m.Center()), "style", "cursor:pointer")
	frame := display.Style{Fill: d.Paper, Stroke: d.Dim.WithAlpha(.5), Width: 1}
	if m.pick.Move == view.MoveDeliver {
		color, _ := d.ColorsOfHue(m.hue)
		frame = display.Style{Fill: color.WithAlpha(.12), Stroke: color, Width: 1.5}
	}
	d.Rect(frame, m.X, m.Y, m.W, m.H, 6)
	if m.pick.Move == view.MoveDrop {
		d.Cross(display.Style{Stroke: d.Danger, Width: 1.5, RoundEnds: true}, m.Center(), 4)
	} else {
		lines := display.Wrap(m.text, m.W-2, fontSizeMin, display.Sans)
		if len(lines) > 1 && m.label != "" && textWidth(m.label, fontSizeMin, false) <= m.W {
			lines = []string{strings.TrimSpace(strings.TrimSuffix(m.text, m.label)), m.label}
		} else if len(lines) > 2 {
			lines = []string{lines[0], lines[1] + "…"}
		}
		for i, text := range lines {
			y := m.Center().Y + (float64(i)-float64(len(lines)-1)/2)*lineHeight + fontSizeMin*baselineShift
			text = display.Shorten(text, m.W, fontSizeMin, display.Sans)
			d.Label(display.Style{Fill: d.Text, FontSize: fontSizeMin, Align: display.Middle}, m.Center().X, y, text)
		}
	}
	d.Ungroup()
	d.targets = append(d.targets, m.target)
}
