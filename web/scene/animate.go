package scene

import (
	"errors"
	"math"
	"strconv"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/web/view"
)

// Bounds of a moving picture, so that its file stays small.
const (
	// MovingMessages is the largest number of messages in a moving picture.
	MovingMessages = 400
	// MovingChanges is the largest number of changes in the look of nodes, links and clients in a moving picture.
	MovingChanges = 1500
)

// movingEvents is the largest number of events in the time range of a moving picture.
const movingEvents = 100_000

// Moving describes a moving picture: which time range of the run it repeats, and how long one
// repetition takes. Lasts 0 chooses a duration in which people can follow the messages.
type Moving struct {
	Picture
	From, Until consensus.Time
	Lasts       consensus.Duration
	// Steered means that a page controls the playback. The picture then has its times as attributes. It has no
	// progress bar and no still picture.
	Steered bool
}

// The duration of a moving picture when Lasts is 0: the time range, slowed down by a factor,
// within these bounds.
const (
	movingSlower = 25
	movingMin    = 4 * consensus.Second
	movingMax    = 60 * consensus.Second
)

// RingMoving returns the ring over a time range as a standalone moving picture: SVG with
// declarative animation (SMIL), without a script. Readers who prefer reduced motion see a still
// picture of the end. The error is a sentence without a full stop.
func RingMoving(s view.Scene, w, h float64, m Moving) ([]byte, error) {
	switch {
	case s.Run.Protocol == nil:
		return nil, errors.New("there is no run to show")
	case m.From < 0 || m.Until <= m.From:
		return nil, errors.New("a moving picture shows a stretch of time that ends after it begins")
	case m.Lasts < 0 || m.Lasts > 10*movingMax:
		return nil, phrase.Errorf("a moving picture lasts at most {1} s", int(10*movingMax/consensus.Second))
	}
	if m.Lasts == 0 {
		m.Lasts = max(movingMin, min(movingMax, (m.Until-m.From)*movingSlower))
	}
	s.Selected, s.Hover, s.Frontier = view.Pick{T: -1}, view.Pick{T: -1}, m.Until
	var err error
	picture := renderThemes(w, h, m.Picture, func(out *svgPrinter, dark bool) {
		s.Dark = dark
		a := animation{svgPrinter: out, moving: &m, scene: s, w: w, h: h}
		if !m.Transparent {
			out.background(-w, -h, 3*w, 3*h, pageTheme(dark).Paper)
		}
		if err = a.printMovingParts(); err == nil && !m.Steered {
			out.text(reducedMotion + "<g class=\"still\">\n")
			a.printShapes(a.draw(s.Run.Moment(m.Until), func(d *ring) { a.ring.Draw(d.List, w, h, d.scene) }))
			out.text("</g>\n")
		}
	})
	if err != nil {
		return nil, err
	}
	return picture, nil
}

// reducedMotion shows the still picture in place of the moving one to readers who prefer that.
const reducedMotion = "<style>.still{display:none}@media(prefers-reduced-motion:reduce){.live{display:none}.still{display:inline}}</style>\n"

// animation is one theme of a moving picture.
type animation struct {
	*svgPrinter
	moving *Moving
	scene  view.Scene
	w, h   float64
	ring   Ring
}

// position returns the position of a moment in the time range, from 0 to 1.
func (a *animation) position(t consensus.Time) float64 {
	return clamp(float64(t-a.moving.From)/float64(a.moving.Until-a.moving.From), 0, 1)
}

// draw returns the shapes of a part of the ring at a moment, without the arcs of timers.
func (a *animation) draw(at view.Cursor, draw func(d *ring)) []Shape {
	var l List
	l.Begin()
	s := a.scene
	s.Cursor = at
	d := a.ring.prepare(&l, a.w, a.h, &s)
	d.withoutArcs = true
	draw(d)
	return l.Shapes()
}

// printShapes prints shapes without their groups, since only the page needs the attributes of groups.
func (a *animation) printShapes(shapes []Shape) {
	for i := range shapes {
		if op := shapes[i].Op; op != OpGroup && op != OpUngroup {
			a.shape(&shapes[i])
		}
	}
}

// printMovingParts prints what moves: links and walls, messages and losses, then nodes and clients.
func (a *animation) printMovingParts() error {
	run := a.scene.Run
	first, end := run.Before(a.moving.From), run.Before(a.moving.Until)
	if end-first > movingEvents {
		return phrase.Errorf("more than {1} events are in this stretch: choose a shorter one", movingEvents)
	}
	flights, err := followFlights(run, a.moving.From, end)
	if err != nil {
		return err
	}
	a.ring.places = run.NodesAfter(end)
	layout := a.ring.Layout(a.w, a.h, run.State(end))
	sprites := newSprites(layout)
	if err := a.record(sprites, first, end); err != nil {
		return err
	}
	a.text("<g class=\"live\"")
	if a.moving.Steered {
		ms := float64(consensus.Millisecond)
		a.text(` data-from="`).preciseNumber(float64(a.moving.From) / ms).text(`" data-until="`).preciseNumber(float64(a.moving.Until) / ms)
		a.text(`" data-lasts="`).preciseNumber(float64(a.moving.Lasts) / float64(consensus.Second)).text(`"`)
	}
	a.text(">\n")
	a.printSprite(&sprites[0], layout)
	for _, f := range flights {
		a.printFlight(f, layout)
	}
	for i := range sprites[1:] {
		a.printSprite(&sprites[1+i], layout)
	}
	if !a.moving.Steered {
		a.printProgressBar()
	}
	a.text("</g>\n")
	return nil
}

// printVisibility animates the visibility of the element that was just begun: it is seen between two
// positions in the time range.
func (a *animation) printVisibility(from, until float64) {
	if from <= 0 && until >= 1 {
		return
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
	a.text(`"`).repeat()
}

// repeat ends an animation element that repeats for ever.
func (a *animation) repeat() {
	a.text(` dur="`).preciseNumber(float64(a.moving.Lasts) / float64(consensus.Second)).text(`s" repeatCount="indefinite"/>`)
}

// preciseNumber prints a number with five decimals.
func (a *animation) preciseNumber(v float64) *animation {
	a.b = strconv.AppendFloat(a.b, math.Round(v*1e5)/1e5, 'f', -1, 64)
	return a
}

// text is svgPrinter.text, for chained calls on an animation.
func (a *animation) text(s string) *animation {
	a.svgPrinter.text(s)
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

// printProgressBar prints the bar that shows how much of the time range has passed.
func (a *animation) printProgressBar() {
	accent := pageTheme(a.scene.Dark).Accent
	a.text("<rect x=\"0\"").attribute("y", a.h-3)
	a.attribute("height", 3)
	a.text(` width="0"`)
	a.colour("fill", accent)
	a.text(`><animate attributeName="width" from="0" to="`).preciseNumber(a.w).text(`"`).repeat()
	a.text("</rect>\n")
}
