package scene

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// hasTicks reports whether cells have room for the tick of an applied entry.
func (d *logsLayout) hasTicks() bool {
	return d.rowHeight-2*d.margin() >= 20 && d.cellWidth-4 >= roomForCommand
}

// drawEntry draws the cell of index i in the row of node n.
func (d *logsLayout) drawEntry(n *trace.Node, i consensus.Index, c trace.Cell, top, height float64) {
	fill, ink := d.termColours(c.Term)
	x, w := d.x(i)+1, d.cellWidth-4
	committed := i <= n.Commit || c.Chosen
	if committed {
		d.Rect(Style{Fill: fill}, x, top, w, height, 3)
	} else {
		ink = d.Text
		d.Rect(Style{Fill: fill.withAlpha(.1), Stroke: fill, Width: 1.25, DashOn: 3, DashOff: 2.5}, x+.5, top+.5, w-1, height-1, 3)
	}
	d.drawEntryText(n, c, committed, Point{x, top}, w, height)
	if c.Promised > c.Term && !committed {
		y := top
		if w >= cellMax {
			y += height / 2 // beside the text
		}
		d.drawPromise(x+w-4, y, c.Promised, n.Up)
	}
	if i <= n.Applied && d.hasTicks() {
		p := Point{x + w - 7, top + 3.5} // a tick in the upper right corner
		d.Poly(Style{Stroke: ink.withAlpha(.8), Width: 1.25}, false,
			p, Point{p.X + 1.8, p.Y + 1.8}, Point{p.X + 5, p.Y - 2})
	}
	if d.contradicts(n.ID, i) {
		d.Alpha(1) // the frame is not faded, even if the node is down
		d.Rect(Style{Stroke: d.Danger, Width: 3}, x, top, w, height, 3)
		d.Alpha(rowAlpha(n))
	}
	if s := d.scene.Selected; s.Entry == i && s.Node == n.ID {
		d.Rect(Style{Stroke: d.Accent, Width: 2}, x-1, top-1, w+2, height+2, 4)
	} else if s := d.scene.Hover; s.Entry == i && s.Node == n.ID {
		d.Rect(Style{Stroke: d.Accent.withAlpha(.5), Width: 1.5}, x-1, top-1, w+2, height+2, 4)
	}
}

// drawEntryText writes the term and the command of an entry, as far as they fit. corner is the cell's upper left corner.
func (d *logsLayout) drawEntryText(n *trace.Node, c trace.Cell, committed bool, corner Point, w, height float64) {
	fill, ink := d.termColours(c.Term)
	termStyle := Style{Fill: ink.withAlpha(.72), Size: 9, Mono: true}
	if !committed {
		ink, termStyle.Fill = d.Text, fill
	}
	term := d.ballotText(c.Term)
	if c.Term == 0 && d.run.Source.Real {
		term = "?"
	}
	command, commandStyle := entryLabel(d.run, c), Style{Fill: ink, Size: 11, Mono: true}
	if c.Client == consensus.None {
		commandStyle.Fill = ink.withAlpha(.7)
	} else if n.Members.Witnesses.Has(n.ID) { // a witness stores no commands
		command = "–"
	}
	x, top := corner.X, corner.Y
	baseline, room := top+height/2+4, w-8
	switch {
	case height < 9: // only the colour
	case d.scene.Plain: // only the command
		d.Label(commandStyle, x+4, baseline, shorten(command, room, 11, true))
	case w < roomForCommand || command == "": // only the term
		termStyle.Size, termStyle.Bold, termStyle.Align = 11, true, Middle
		if committed {
			termStyle.Fill = ink
		}
		d.Label(termStyle, x+w/2, baseline, d.run.ShortTermText(c.Term))
	case height >= 26: // the term above, the command below
		d.Label(termStyle, x+4, top+9, term)
		d.Label(commandStyle, x+4, top+height-5, shorten(command, room, 11, true))
	default: // the term and the command side by side
		d.Label(termStyle, x+4, baseline-1, term)
		width := textWidth(term, 9, true) + 4
		d.Label(commandStyle, x+4+width, baseline, shorten(command, room-width, 11, true))
	}
}

// roomForCommand is how wide a cell must be to have the command beside the term.
const roomForCommand = 48.

// contradicts reports whether an entry is one of two that show that an invariant is broken.
func (d *logsLayout) contradicts(id consensus.NodeID, i consensus.Index) bool {
	for k := range d.violations {
		if b := &d.violations[k]; b.Index == i && (b.Nodes[0] == id || b.Nodes[1] == id) {
			return true
		}
	}
	return false
}

// drawHoveredCommand writes the whole command of the entry that is under the pointer, or else selected.
func (d *logsLayout) drawHoveredCommand() {
	pick := d.scene.Hover
	if pick.Entry == 0 {
		pick = d.scene.Selected
	}
	n := d.state.Node(pick.Node)
	if pick.Entry == 0 || n == nil || !n.At(pick.Entry).Set {
		return
	}
	c := n.At(pick.Entry)
	text := d.run.TermWord() + " " + d.run.TermText(c.Term) + "  " + entryLabel(d.run, c)
	text = shorten(text, d.w-d.gutter-16, 11, true)
	width, y := textWidth(text, 11, true)+12, d.y(int(pick.Node)-1)+d.rowHeight
	if y+18 > d.h {
		y -= d.rowHeight + 18
	}
	x := clamp(d.x(pick.Entry), d.gutter, max(d.gutter, d.w-width-4))
	d.Rect(Style{Fill: d.Text}, x, y, width, 18, 4)
	d.Label(Style{Fill: d.Paper, Size: 11, Mono: true}, x+6, y+13, text)
}

// indexLabel returns the number of an index.
func indexLabel(run *view.Run, i consensus.Index) string {
	return strconv.FormatInt(run.WholeIndex(i), 10)
}

// entryLabel returns the command of an entry, shortened.
func entryLabel(run *view.Run, c trace.Cell) string {
	if run.Source.Real {
		return run.Text(c.Hash)
	}
	if c.Client == consensus.None && !run.IsForged(c) {
		return texts.Get("scene." + view.EntryKind(c.Seq))
	}
	if s := run.CellCommand(c); s != "" {
		return proposedValue(run, run.Machine.Short(s))
	}
	return run.Name(c.Client) + "." + strconv.FormatUint(uint64(c.Seq), 10)
}

// proposedValue shortens a command for a specific slot, "propose 1 red", to its value. The column already shows the
// slot. Only algorithms without leaders have such commands.
func proposedValue(run *view.Run, command string) string {
	if rest, ok := strings.CutPrefix(command, "propose "); ok && run.Protocol.Leaderless {
		if _, value, ok := strings.Cut(rest, " "); ok {
			return value
		}
	}
	return command
}
