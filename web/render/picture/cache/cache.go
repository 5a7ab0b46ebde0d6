// Package cache draws a look-aside cache, its database, and the steps of its clients.
package cache

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/picture/sketch"
	"parley/web/render/text/shape"
)

// Cache draws a shape.Cache. The database and the cache are at the top. Below them, each client has a column with the
// value that it holds and its recent steps. Every step has a row of its own, so that the interleaving shows.
type Cache struct{ picture.Targets }

// drawing is one drawing of a Cache.
type drawing struct{ *sketch.Drawing }

// Draw appends the picture to an open display list.
func (p *Cache) Draw(l *display.List, w, h float64, s *view.Scene) {
	const heightInEms = 22.5
	base, m := sketch.New(l, w, h, s)
	d := drawing{base}
	d.Em = math.Floor(display.Clamp(min(w/24, h/heightInEms), 11, 20))
	em, lang := d.Em, s.Run.Lang
	width := min(w-8, 36*em)
	top := max(0, h-heightInEms*em)/2 + .5*em
	left := (w - width) / 2

	// A single node is no part of the story, unless it is down.
	if nodes := d.State.Nodes; len(nodes) != 1 || !nodes[0].Up {
		for i := range nodes {
			d.DrawNode(&nodes[i], display.Pt(w/2+(float64(i)-float64(len(nodes)-1)/2)*2.3*em, top+em), em, 0, false)
		}
		top += 2.5 * em
	}

	c := shape.CacheAt(m, max(1, int(width/(8*em))))
	if c.State == nil {
		d.Write(lang.Get("cache.unknown"), display.Pt(w/2, h/2), width, em, display.Style{Fill: d.Dim})
		p.Targets = d.Finish()
		return
	}

	database := display.Box{X: left + .035*width, Y: top, W: .43 * width, H: 4.4 * em}
	cache := database
	cache.X = left + .535*width
	d.holder(database, d.Dim, lang.Get("cache.database"), c.Database, 0)

	title := lang.Get("stage.cache")
	color := d.Dim
	token := uint32(0)
	if c.Item.IsLeased {
		token = c.Item.Token
	}
	if c.Item.Value != "" && c.Item.Value != c.Database {
		title, color = lang.Get("cache.stale"), d.Danger
		d.Write("≠", display.Pt(w/2, top+2.9*em), 3*em, 1.8*em, display.Style{Fill: color, Bold: true})
	}
	d.holder(cache, color, title, c.Item.Value, token)

	pitch := width / float64(max(1, len(c.Columns)))
	column := func(i int) display.Box {
		return display.BoxAround(display.Pt(left+(float64(i)+.5)*pitch, top+9*em), display.Pt(min(.86*pitch, cache.W), cache.H))
	}
	for i, client := range c.Columns {
		b := column(i)
		d.AddTarget(client.ID, b, client.Value, func() { d.holder(b, d.Faint, d.Run.Name(client.ID), client.Value, client.Token) })
	}

	const stepPitchInEms = 1.7
	y := top + 12.4*em
	rows := max(1, 1+int((h-y-.8*em)/(stepPitchInEms*em)))
	for _, step := range c.Steps[max(0, len(c.Steps)-rows):] {
		d.drawStep(step, display.BoxAround(display.Pt(column(step.Column).Center().X, y), display.Pt(.98*pitch, 1.5*em)))
		y += stepPitchInEms * em
	}

	if len(c.Steps) > 0 {
		last := c.Steps[len(c.Steps)-1]
		d.drawAccess(last, column(last.Column), database, cache)
	}

	p.Targets = d.Finish()
}

// holder draws a titled box with a value in its color, and beside that a token unless it is 0.
func (d *drawing) holder(b display.Box, color display.RGBA, title, value string, token uint32) {
	em, heading := d.Em, display.Style{Fill: d.Text, Bold: true}
	if color == d.Danger {
		heading.Fill = color
	}
	d.Rect(d.Outline(color, false), b.X, b.Y, b.W, b.H, em/2)
	d.Write(title, display.Pt(b.Center().X, b.Y+1.05*em), b.W, em, heading)
	slot := display.Box{X: b.X + .4*em, Y: b.Y + 2*em, W: b.W - .8*em, H: 1.9 * em}
	if token != 0 {
		slot.W /= 2
		label := d.Run.Lang.Get("cache.token", "n", strconv.Itoa(int(token)))
		d.Write(label, slot.Center().Add(display.Pt(slot.W+.2*em, 0)), slot.W, em, display.Style{Fill: d.TextOfHue(view.NamedHue("orange")), Bold: true})
	}
	if value == "" {
		d.Card(slot, d.Outline(d.Faint, true), d.Dim, d.Run.Lang.Get("cache.empty"), "")
		return
	}
	fill, ink := d.ColorsOfHue(view.NamedHue(value))
	d.Card(slot, display.Style{Fill: fill}, ink, value, "")
}

// drawStep draws a numbered step in the color of the value that it carries.
func (d *drawing) drawStep(step shape.CacheStep, b display.Box) {
	color := d.TextOfHue(view.NamedHue(step.Value))
	if step.IsRefused {
		color = d.Danger
	}
	d.Rect(display.Style{Fill: color.WithAlpha(.12)}, b.X, b.Y, b.W, b.H, d.Em/3)
	d.Write(strconv.Itoa(step.Number)+". "+step.Label, b.Center(), b.W-2, d.Em, display.Style{Fill: color, Bold: true})
}

// drawAccess draws an arrow between a client and the store that its step uses, in the direction of the data.
func (d *drawing) drawAccess(step shape.CacheStep, client, database, cache display.Box) {
	verb, _, _ := strings.Cut(step.Command, " ")
	store := cache
	if verb == "fetch" || verb == "update" {
		store = database
	}
	from := display.Pt(client.Center().X, client.Y-3)
	to := display.Pt(store.Center().X, store.Y+store.H+5)
	from.X, to.X = .8*from.X+.2*to.X, .2*from.X+.8*to.X
	if slices.Contains([]string{"get", "lease", "fetch"}, verb) {
		from, to = to, from
	}

	color := d.TextOfHue(view.NamedHue(step.Value))
	back := from.Sub(to).Unit().Times(.8 * d.Em)
	base, side := to.Add(back), back.TurnRight().Times(.45)
	d.Line(display.Style{Stroke: color, Width: 2.5}, from.X, from.Y, base.X, base.Y)
	d.Poly(display.Style{Fill: color}, display.Closed, to, base.Add(side), base.Sub(side))

	if step.IsRefused {
		d.Cross(display.Style{Stroke: d.Danger, Width: 3}, display.Lerp(from, to, .5), d.Em/2)
	}
}

// Describe describes a [Cache] for screen readers: the last step, and who holds which value.
func Describe(s *view.Scene) (descriptions []string) {
	lang, state := s.Run.Lang, s.Run.State(s.Cursor.Events)
	c := shape.CacheAt(shape.Moment{Run: s.Run, Cursor: s.Cursor, State: state}, len(state.Clients))
	if c.State == nil {
		return []string{lang.Get("cache.unknown")}
	}
	add := func(name, value string) {
		descriptions = append(descriptions, lang.Clauses(name, cmp.Or(value, lang.Get("cache.empty"))))
	}
	for _, last := range c.Steps[max(0, len(c.Steps)-1):] {
		add(s.Run.Name(consensus.Client(last.Column+1)), last.Label)
	}
	add(lang.Get("cache.database"), c.Database)
	add(lang.Get("stage.cache"), c.Item.Value)
	for _, client := range c.Columns {
		add(s.Run.Name(client.ID), client.Value)
	}
	return descriptions
}
