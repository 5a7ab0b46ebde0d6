package cluster

import (
	"errors"
	"math"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
)

// Bounds of an animation, so that its file stays small.
const (
	// MovingMessagesMax is the largest number of messages in an animation.
	MovingMessagesMax = 400
	// MovingChangesMax is the largest number of changes in the look of nodes, links and clients in an animation.
	MovingChangesMax = 1500
)

// movingEventsMax is the largest number of events in the time range of an animation.
const movingEventsMax = 100_000

// Animation describes an animation: which time range of the run it repeats, and how long one
// repetition takes. If Duration is 0, a duration is chosen in which people can follow the messages.
type Animation struct {
	display.Document
	From, Until consensus.Time
	Duration    consensus.Duration
	// Subtitles must lie within the time range. They add to the duration, and to the height of the picture.
	Subtitles []playback.Subtitle
	// PageControlled means that a page controls the playback. The picture then has its times as attributes,
	// and it has no progress bar and no still picture.
	PageControlled bool
	// RoundsDown makes changes slightly early rather than late, so that a page that seeks to an event shows its effect.
	RoundsDown bool
}

// The duration of an animation when Duration is 0: the time range, slowed down by a factor,
// within these bounds.
const (
	movingSlowdown    = 25
	movingDurationMin = 4 * consensus.Second
	movingDurationMax = 60 * consensus.Second
)

// CanAnimate reports whether Animate draws a stage. The empty stage is the ring.
func CanAnimate(s *view.Scene) bool {
	stage := view.ResolveStage(s.Run, s.Stage)
	return stage == scenario.StageRing || stage == scenario.StageRows
}

// Animate returns the cluster over a time range as a standalone animation: SVG with
// declarative animation (SMIL), without a script. Readers who prefer reduced motion see a still
// picture of the end. The error is a sentence without a full stop.
func Animate(s view.Scene, w, h float64, m Animation) ([]byte, error) {
	if s.Run.Protocol == nil {
		return nil, errors.New("there is no run to show")
	}
	if m.From < 0 || m.Until <= m.From {
		return nil, errors.New("an animation needs a time range that ends after it starts")
	}

	if m.Duration == 0 {
		m.Duration = max(movingDurationMin, min(movingDurationMax, (m.Until-m.From)*movingSlowdown))
	}
	s.Selected, s.Hover = view.Pick{T: picture.NoTime}, view.Pick{T: picture.NoTime}
	s.Frontier = m.Until

	a := animation{options: &m, scene: s, w: w, h: h, fullHeight: h}
	for _, subtitle := range m.Subtitles {
		a.fullHeight = max(a.fullHeight, h+float64(len(a.wrapSubtitle(subtitle.Text))+1)*subtitleLineHeight)
		m.Until = max(m.Until, subtitle.At+1) // see planPace
	}
	a.planPace()

	var err error
	picture := display.RenderSVG(w, a.fullHeight, m.Document, func(out *display.SVGPrinter, dark bool) {
		a.SVGPrinter = out
		a.scene.Dark = dark
		if !m.Transparent {
			out.PrintBackground(-w, -h, 3*w, 3*a.fullHeight, display.PageTheme(dark).Paper)
		}
		err = a.printMovingParts()
		if err == nil && !m.PageControlled {
			a.printStillPicture()
		}
	})
	if err != nil {
		return nil, err
	}
	return picture, nil
}

// motionStyle shows the moving picture in place of the still one, unless the reader prefers reduced motion. Programs that
// cannot animate ignore the media query too, so they show the still picture instead of all frames at once.
// The moving picture is hidden by an attribute. If a rule hid it, svgo would delete it despite the media query.
const motionStyle = "<style>@media(prefers-reduced-motion:no-preference){.live{display:inline}.still{display:none}}</style>\n"

// animation writes an animated SVG in one theme, light or dark.
type animation struct {
	*display.SVGPrinter
	options *Animation
	scene   view.Scene
	w, h    float64
	cluster Picture
	pace    []pacePoint

	fullHeight float64 // with the subtitles
}

// fractionAt returns how much of the time range has passed at a moment, from 0 to 1.
func (a *animation) fractionAt(t consensus.Time) float64 {
	return display.Clamp(float64(t-a.options.From)/float64(a.options.Until-a.options.From), 0, 1)
}

// shapesAt returns the shapes of a part of the picture at a moment, without timer arcs and accepted values
// on the nodes, which are animated separately.
func (a *animation) shapesAt(at view.Cursor, drawPart func(d *Drawing)) []display.Shape {
	var l display.List
	l.Begin()
	s := a.scene
	s.Cursor = at
	d := a.cluster.Prepare(&l, a.w, a.h, &s)
	d.IsAnimated = true
	drawPart(d)
	return l.Shapes()
}

// printShapes prints shapes without their groups, since only the page needs the attributes of groups.
func (a *animation) printShapes(shapes []display.Shape) {
	for i := range shapes {
		if op := shapes[i].Op; op != display.OpGroup && op != display.OpUngroup {
			a.PrintShape(&shapes[i])
		}
	}
}

// printMovingParts collects what moves in the time range and prints it. It fails if that exceeds a bound.
func (a *animation) printMovingParts() error {
	run := a.scene.Run
	first := run.CountEventsUntil(a.options.From)
	end := run.CountEventsUntil(a.options.Until)
	if end-first > movingEventsMax {
		return phrase.Errorf("this time range has more than {1} events: choose a shorter one", movingEventsMax)
	}
	flights, err := trackFlights(run, a.options.From, end)
	if err != nil {
		return err
	}

	// An animation cannot move its nodes, so those that are added later have their places from the start.
	a.cluster.nodeCountMin = run.NodesAfter(end)
	a.scene.Cursor = run.CursorAt(a.options.Until)
	d := a.cluster.Prepare(nil, a.w, a.h, &a.scene)
	sprites := newSprites(d)
	if err := a.recordAppearances(sprites, first, end); err != nil {
		return err
	}
	a.printMovingGroup(sprites, flights, &d.Geometry)
	return nil
}

// printMovingGroup prints from back to front: links and partitions, messages and losses, then nodes and clients.
func (a *animation) printMovingGroup(sprites []sprite, flights []*flightTrack, g *Geometry) {
	a.text("<g class=\"live\"")
	if a.options.PageControlled {
		a.printTimeAttributes()
	} else {
		a.text(` display="none"`) // see motionStyle
	}
	a.text(">\n")
	a.printSprite(&sprites[0], g) // the links and partitions
	a.printFlights(flights)
	for i := range sprites[1:] {
		a.printSprite(&sprites[1+i], g)
	}
	if !a.options.PageControlled {
		a.printSubtitles()
		a.printProgressBar()
	}
	a.text("</g>\n")
}

// printTimeAttributes prints the time range in milliseconds, and the duration of one repetition in seconds.
func (a *animation) printTimeAttributes() {
	ms := float64(consensus.Millisecond)
	a.text(` data-from="`).preciseNumber(float64(a.options.From) / ms)
	a.text(`" data-until="`).preciseNumber(float64(a.options.Until) / ms)
	a.text(`" data-lasts="`).preciseNumber(float64(a.options.Duration) / float64(consensus.Second)).text(`"`)
}

// printStillPicture prints the picture at the end of the time range; see motionStyle.
func (a *animation) printStillPicture() {
	a.text(motionStyle + "<g class=\"still\">\n")
	end := a.scene.Run.CursorAt(a.options.Until)
	a.printShapes(a.shapesAt(end, func(d *Drawing) { a.cluster.Draw(d.List, a.w, a.h, d.Scene) }))
	a.text("</g>\n")
}

// printVisibility animates the visibility of the element that was just begun: it is seen between two
// fractions of the time range.
func (a *animation) printVisibility(from, until float64) {
	a.printVisibleKeyTimes(a.keyTime(from), a.keyTime(until))
}

// printVisibleKeyTimes is like printVisibility, for fractions of one repetition.
func (a *animation) printVisibleKeyTimes(from, until float64) {
	if from <= 0 && until >= 1 {
		return
	}
	if a.options.RoundsDown {
		const lastDecimal = 1e-5 // of preciseNumber
		from = max(0, from-lastDecimal)
		if until < 1 {
			until = max(0, until-lastDecimal)
		}
	}
	a.text(`<animate attributeName="visibility" calcMode="discrete" values="`)
	if from > 0 {
		a.text("hidden;")
	}
	a.text("visible")
	if until < 1 {
		a.text(";hidden")
	}
	a.text(`" keyTimes="0`)
	if from > 0 {
		a.text(";").preciseNumber(from)
	}
	if until < 1 {
		a.text(";").preciseNumber(until)
	}
	a.text(`"`).printRepeatAndClose()
}

// printRepeatAndClose ends an animation element with the attributes that make it repeat for ever.
func (a *animation) printRepeatAndClose() {
	a.text(` dur="`).preciseNumber(float64(a.options.Duration) / float64(consensus.Second)).text(`s" repeatCount="indefinite"/>`)
}

// preciseNumber prints a number with at most five decimals.
func (a *animation) preciseNumber(v float64) *animation {
	return a.text(strconv.FormatFloat(math.Round(v*1e5)/1e5, 'f', -1, 64))
}

// text is SVGPrinter.text, for chained calls on an animation.
func (a *animation) text(s string) *animation {
	a.SVGPrinter.Text(s)
	return a
}

// printList prints an attribute with a list of numbers.
func (a *animation) printList(name string, values ...float64) *animation {
	a.text(" ").text(name).text(`="`)
	for i, v := range values {
		if i > 0 {
			a.text(";")
		}
		a.preciseNumber(v)
	}
	return a.text(`"`)
}

// printProgressBar prints the bar that shows how much of a repetition has passed.
func (a *animation) printProgressBar() {
	const height = 3
	accent := display.PageTheme(a.scene.Dark).Accent
	a.text("<rect x=\"0\"").Attribute("y", a.fullHeight-height)
	a.Attribute("height", height)
	a.text(` width="0%"`) // without a unit, svgo would turn the rectangle into a path
	a.PrintColor("fill", accent)
	a.text(`><animate attributeName="width" from="0" to="`).preciseNumber(a.w).text(`"`).printRepeatAndClose()
	a.text("</rect>\n")
}
