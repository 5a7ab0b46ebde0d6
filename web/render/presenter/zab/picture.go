package zab

import (
	"math"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/ring"
	"parley/web/render/picture/rows"
)

// Plan puts logs into the rows instead of data, because the phases compare and repair the logs.
func (*Presenter) Plan(s *view.Scene, _ *trace.State) cluster.Plan {
	if s.Stage == scenario.StageRows {
		return plan{}
	}
	return ring.Plan{}
}

type plan struct{}

// Arrange places rows below a strip of phases.
func (plan) Arrange(d *cluster.Drawing, space cluster.Space) cluster.Layout {
	height := math.Round(display.Clamp(min(d.W/16, d.H/9), 24, 42))
	strip := display.BoxAround(display.Pt(d.W/2, space.Top+height/2), display.Pt(min(d.W-8, 18*height), height*.78))

	d.H = max(d.H-height, 3)
	space.Top += height
	return &layout{Table: rows.NewTable(d, space), strip: strip}
}

// layout implements cluster.Layout.
type layout struct {
	rows.Table
	strip display.Box // of phases
}

func (l *layout) Update() { l.Show(&rows.Contents{Row: l.logTail}) }

// phases returns the phases of the running nodes as a bit set, and the phase of the cluster: that of the latest node to
// lead or try to, or else the earliest one.
func (l *layout) phases() (occupied uint, current int) {
	var leader *trace.Node
	current = len(phaseNames)
	for i := range l.State.Nodes {
		n := &l.State.Nodes[i]
		if !n.Up {
			continue
		}

		phase := standingOf(l.Moment(), n.ID).Phase
		occupied |= 1 << phase
		isLatest := leader == nil || n.Term > leader.Term
		winsTie := leader != nil && n.Term == leader.Term && phase < current
		if n.Leader == n.ID && (isLatest || winsTie) {
			leader, current = n, phase
		} else if leader == nil {
			current = min(current, phase)
		}
	}
	return occupied, current
}

// DrawLabels draws the strip of phases. The cluster's is solid, and any other that a node is in is tinted.
func (l *layout) DrawLabels() {
	ems := func(name string) float64 { return display.TextWidth(l.Run.Lang.Say(name), 1.2, display.Sans) + 1.5 }
	total := 0.
	for _, name := range phaseNames {
		total += ems(name)
	}

	const gap = 4. // between two phases
	strip := l.strip
	occupied, current := l.phases()
	for i, name := range phaseNames {
		b := display.Box{X: strip.X + gap/2, Y: strip.Y, W: strip.W*ems(name)/total - gap, H: strip.H}

		frame := display.Style{Stroke: l.Dim.WithAlpha(.5), Width: 1}
		ink := l.Dim
		if i == current {
			frame = display.Style{Fill: l.Text}
			ink = l.Paper
		} else if occupied>>i&1 != 0 {
			frame.Fill = l.Text.WithAlpha(.12)
			frame.Stroke = l.Text
			ink = l.Text
		}

		l.Rect(frame, b.X, b.Y, b.W, b.H, b.H/2)
		l.WriteCentered(l.Run.Lang.Say(name), b, display.Style{Fill: ink, Bold: i == current}, min(strip.W/total, 6+strip.H*.28))
		strip.X += b.W + gap
	}
}

// logTail returns the entries in a node's row. The rows are aligned by index, except that a node that is too far behind
// still shows its last entry, which decides elections.
func (l *layout) logTail(n *trace.Node) rows.Row {
	if n.LastIndex() == 0 {
		return rows.Row{Cells: []rows.Cell{{State: rows.Empty}}}
	}

	columns := consensus.Index(l.Columns)
	end := columns
	for i := range l.State.Nodes {
		end = max(end, l.State.Nodes[i].LastIndex())
	}

	row := rows.Row{First: min(end-columns+1, n.LastIndex()), Cells: make([]rows.Cell, 0, columns)}
	for i := row.First; i <= n.LastIndex(); i++ {
		cell := l.Shape().Cell(l.Moment(), n, i)
		state := rows.Proposed
		if cell.IsDecided || !n.Up && i <= l.Moment().Data(n, 1).Index {
			state = rows.Decided
		}
		row.Cells = append(row.Cells, rows.Cell{Entry: cell.Cell, State: state, Title: cell.ID, Text: cell.Text})
	}
	return row
}

func (l *layout) DrawCard(n *trace.Node) {
	if l.RoleHeight > 0 && n.BootCount > 0 {
		l.drawStanding(n)
	}
	l.Table.DrawCard(n)
}

func (l *layout) DescribeCard(n *trace.Node) (clauses []string) {
	if n.Up {
		clauses = append(clauses, l.Run.Lang.Say(phaseNames[standingOf(l.Moment(), n.ID).Phase]))
	}
	return append(clauses, l.Table.DescribeCard(n)...)
}

// drawStanding writes the line above a log: the node's role, and its vote until it has accepted a new term. It omits
// the parts that do not fit.
func (l *layout) drawStanding(n *trace.Node) {
	tray := l.Cards[n.ID-1]
	size := l.LabelSize()
	lang := l.Run.Lang
	x := tray.X + 2
	write := func(text string, ink display.RGBA, bold bool) {
		if width := display.BoldWidthFactor * display.TextWidth(text, size, display.Sans); text != "" && x+width <= tray.X+tray.W {
			l.Label(display.Style{Fill: ink, FontSize: uint8(size), Bold: bold}, x, tray.Y-4*l.Scale, text)
			x += width + size*.6
		}
	}

	if !n.Up {
		write(lang.Get("scene."+l.DownSymbolName(n)), l.Dim, false)
		return
	}

	s, role := standingOf(l.Moment(), n.ID), l.Run.Role(n.Role)
	vote := lang.Get("scene.votes-for", "node", l.Run.Name(s.Candidate))
	isSettled := s.Candidate == consensus.None || s.VotedIn != n.Term || s.Phase == broadcast
	voteFillsLine := !isSettled && s.Previous != consensus.None && tray.W < 20*size
	if activity := l.ActivityText(n, role); activity != vote && !voteFillsLine {
		write(activity, l.Text, role.IsLeader)
	}

	if isSettled {
		write(l.Run.TermWord()+" "+l.Run.TermText(n.Term), l.TextOfHue(l.Run.HueIndex(n.Term)), true)
	} else {
		write(vote, l.TextOfHue(view.CandidateHue(s.Candidate)), true)
		if s.Previous != consensus.None {
			write(lang.Get("scene.vote-was", "node", l.Run.Name(s.Previous)), l.Dim, false)
		}
	}

	notes := strings.Join(l.Notes(n.ID), " · ")
	if room := (tray.X + tray.W - x) / display.BoldWidthFactor; room > size {
		write(display.Shorten(notes, room, size, display.Sans), l.Danger, true)
	}
}
