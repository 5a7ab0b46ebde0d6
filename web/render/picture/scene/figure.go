package scene

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/logs"
	"parley/web/render/text/shape"
)

// Figure describes what a figure in an article shows. Its height is computed from this description, so an article
// can reserve the space before the figure runs. All heights are in CSS pixels.
type Figure struct {
	View        string // some of scenario.Views, with commas; "" for the ring
	NodeCount   int
	ClientCount int
	HasChoices  bool     // see shape.Traits
	Captions    []string // the captions of the markers, in the language of the reader
	CanAct      bool     // the reader may act, so there is a row of buttons
	// HasLowFlow gives a lone message flow no more height than a ring. Slides have no more.
	HasLowFlow bool

	ringExtraPercent int // what the ring gets beyond half of a wide figure; see FitLogs
}

// FigureOf returns the description of a figure of a run. parts is a list with commas, as in Figure.View.
func FigureOf(run *view.Run, markers []scenario.Marker, parts string, canAct bool) Figure {
	f := Figure{
		View: parts, NodeCount: run.NodesAfter(run.Len()), ClientCount: run.Setup.Clients,
		HasChoices: shape.Of(run).Traits().HasChoices, CanAct: canAct,
	}
	for _, marker := range markers {
		f.Captions = append(f.Captions, run.Lang.Say(marker.Caption))
	}
	return f
}

// HasRingAndLogs reports whether a list of views, as in Figure.View, has both. See view.Scene.IsBesideLogs.
func HasRingAndLogs(views string) bool {
	places, _ := scenario.SplitViews(views)
	return slices.Contains(places, "ring") && slices.Contains(places, "logs")
}

// Frame returns a scene as the figure shows it.
func (f *Figure) Frame(s view.Scene) view.Scene {
	s.IsBesideLogs = HasRingAndLogs(f.View)
	s.IsBesideStory = len(f.Captions) > 0
	s.IsWatchOnly = !f.CanAct
	return s
}

// FitEventsMax is the number of events beyond which [Figure.FitLogs] assumes that a run has long logs.
const FitEventsMax = 10_000

// CanFitLogs reports whether [Figure.FitLogs] has any effect: the figure shows the ring, the logs and nothing else.
func (f *Figure) CanFitLogs() bool {
	rows := f.rows(true /* wide */)
	return len(rows) == 2 && rows[0].part == "ring" && rows[1].part == "logs"
}

// FitLogs gives the ring of a wide figure the width that the logs need neither at a marker nor at the end. They keep
// between a third and half of the figure. end is where the author's run ends, or 0 if it has no end. The run must be
// computed up to end, or beyond FitEventsMax events. Anything after that has no effect, so every picture of a figure is
// divided in the same way.
func (f *Figure) FitLogs(run *view.Run, markers []scenario.Marker, end consensus.Time) {
	const usualWidth, logsPercentMin = 640, 33
	last := run.CursorAt(end)
	if !f.CanFitLogs() || end == 0 || last.Events > FitEventsMax {
		return
	}

	width := logs.Width(run, last)
	for _, m := range markers {
		width = max(width, logs.Width(run, run.CursorAt(min(m.At, end))))
	}

	logsPercent := math.Ceil(100 * width / usualWidth)
	f.ringExtraPercent = 50 - int(display.Clamp(logsPercent, logsPercentMin, 50))
}

// ringPercent returns the ring's share of the width of a wide figure that has other parts.
func (f *Figure) ringPercent() int { return 50 + f.ringExtraPercent }

// WalkthroughLogs reports whether a walkthrough of captions shows the logs, and whether they get most of the stage. A
// run that begins with given logs is about them. Otherwise the logs get space only if they differ at several captions;
// one no-op on its way is not enough.
func WalkthroughLogs(run *view.Run, markers []scenario.Marker) (shown, large bool) {
	if shape.Of(run).Traits().StageShowsLogs {
		return false, false
	}
	logsDifferAt := func(t consensus.Time) bool {
		nodes := run.State(run.CursorAt(t).Events).Nodes
		return slices.ContainsFunc(nodes, func(n trace.Node) bool {
			last := nodes[0].LastIndex()
			return n.LastIndex() != last || n.Commit != nodes[0].Commit || n.At(last) != nodes[0].At(last)
		})
	}
	if logsDifferAt(0) {
		return true, true
	}
	differences := 0
	for _, m := range markers {
		if logsDifferAt(m.At) {
			differences++
		}
	}
	return differences > 1, false
}

// Widths of figures. In a figure of at least FigureWide pixels, the ring is beside the other parts. In a narrower one,
// all parts are stacked.
const (
	FigureWidthMin = 280
	FigureWide     = 560
)

// FigureSpeeds are the playback speeds that a figure offers, as multiples of the usual speed.
var FigureSpeeds = [...]string{"0.5", "1", "2", "5"}

// Sizes of the parts of a figure. The style sheet embed.css repeats titleBarHeight, captionLineHeight
// and the heights of the scrubber.
const (
	titleBarHeight        = 28
	partNameHeight        = 28 // parts have names only if there are several
	captionLineHeight     = 20
	captionPaddingY       = 8  // above and below a caption, together
	captionPaddingX       = 32 // left and right of a caption, together
	unusedLineWidth       = 30 // the average unused width of a caption's line
	buttonRowHeight       = 36 // the buttons with which the reader acts
	wideScrubberHeight    = 45 // the scrubber with its buttons
	narrowScrubberHeight  = 85 // the buttons have a row of their own, so that a finger can hit the markers
	ringHeight            = 300
	ringExtraPerNode      = 12 // for each node after the fifth
	timelineAxisAndMargin = 28
	figureLaneHeight      = 25 // one lane of the timeline
	feedHeight            = 150
	panelHeight           = 250 // the inspector or the pseudocode
)

// A narrow figure must fit on a phone, so a ring above other parts is lower. Logs give some of their room back to it.
const (
	stackedRingHeight = 200
	logsGiveMax       = 50
)

// The heights of a figure that has only the message flow: enough for one ballot of Paxos, within a small screen.
const (
	wideFlowHeight   = 600
	narrowFlowHeight = 640
)

const captionFontSize = 13

// figureRow is a part with its height.
type figureRow struct {
	part      string
	height    int
	showsName bool
}

// rows returns the parts that the figure shows, from top to bottom. If it names no known part, it shows the ring.
func (f *Figure) rows(wide bool) (rows []figureRow) {
	places, _ := scenario.SplitViews(f.View)
	for _, p := range parts {
		if slices.Contains(places, p.name) {
			rows = append(rows, figureRow{part: p.name, height: p.height(f)})
		}
	}
	if rows == nil {
		return (&Figure{View: "ring", NodeCount: f.NodeCount}).rows(wide)
	}
	if len(rows) > 1 {
		for i := range rows {
			if rows[i].part != "ring" {
				rows[i].height += partNameHeight
				rows[i].showsName = partNamed(rows[i].part).title != nil
			} else if !wide {
				rows[i].height -= ringHeight - stackedRingHeight
			}
		}
	}

	// Below the ring, the logs do without their name, and have lower rows.
	if !wide && len(rows) > 1 && rows[0].part == "ring" && rows[1].part == "logs" {
		spare := rows[1].height - int(logs.CompactHeightOf(f.NodeCount, f.HasChoices))
		given := min(spare, logsGiveMax)
		rows[0].height += given
		rows[1].height -= given
		rows[1].showsName = false
	}
	return rows
}

// captionHeight returns the height of the longest caption, with the buttons below it. Between markers the caption
// describes the last event. That often takes two lines.
func (f *Figure) captionHeight(wide bool) int {
	lines, textWidthMax := 2, FigureWidthMin-captionPaddingX
	if wide {
		textWidthMax = FigureWide - captionPaddingX
	}
	for _, text := range f.Captions {
		lines = max(lines, int(math.Ceil(display.TextWidth(text, captionFontSize, display.Sans)/float64(textWidthMax-unusedLineWidth))))
	}
	height := captionPaddingY + lines*captionLineHeight
	if f.CanAct {
		height += buttonRowHeight
	}
	return height
}

// Height returns the height of a figure of some width, with space for all its parts and its longest caption. There
// are only two heights: one for narrow figures and one for wide ones.
func (f *Figure) Height(width int) int {
	wide := width >= FigureWide
	ringColumn, otherParts := 0, 0
	for _, r := range f.rows(wide) {
		if wide && r.part == "ring" {
			ringColumn = r.height
		} else {
			otherParts += r.height
		}
	}

	scrubberHeight, flowHeight := narrowScrubberHeight, narrowFlowHeight
	if wide {
		scrubberHeight, flowHeight = wideScrubberHeight, wideFlowHeight
	}
	height := titleBarHeight + max(ringColumn, otherParts) + f.captionHeight(wide) + scrubberHeight
	if HasFlow(f.View) && len(f.rows(wide)) == 1 && !f.HasLowFlow {
		return max(height, flowHeight)
	}
	return height
}

// Heights returns the heights of a narrow and a wide figure, as in the attribute height of
// <parley-play>.
func (f *Figure) Heights() string {
	return strconv.Itoa(f.Height(FigureWidthMin)) + " " + strconv.Itoa(f.Height(FigureWide))
}

// LessonHeights are the heights of a lesson in an article, narrow and wide. They leave space for the cluster, a question
// and its answers.
const LessonHeights = "640 480"

// Style returns the custom properties by which embed.css arranges the figure, as names and values.
func (f *Figure) Style() [][2]string {
	return [][2]string{
		{"--narrow", f.grid(false /* wide */)},
		{"--wide", f.grid(true /* wide */)},
		{"--ring-width", strconv.Itoa(f.ringPercent()) + "%"},
	}
}

// grid returns the rows of a figure for CSS: those of the parts, and that of the caption. In a wide
// figure the ring is beside all other rows.
func (f *Figure) grid(wide bool) string {
	var b strings.Builder
	for _, r := range f.rows(wide) {
		if !wide || r.part != "ring" {
			b.WriteString("minmax(0," + strconv.Itoa(r.height) + "fr) ")
		}
	}
	if b.Len() == 0 {
		b.WriteString("minmax(0,1fr) ")
	}
	return b.String() + strconv.Itoa(f.captionHeight(wide)) + "px"
}
