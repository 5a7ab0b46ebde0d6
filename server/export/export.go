// Package export writes a run as a file, without a browser: as a picture, a diagram or a journal.
// Articles and the builds of documentation use it. It draws what the page would draw.
package export

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/server/poster"
	"parley/server/raster"
	web "parley/web/export"
	"parley/web/scene"
	"parley/web/view"
)

// Formats are the forms in which a run can be exported.
var Formats = []string{"svg", "png", "mermaid", "shiviz", "json"}

// Views are the parts of the page that can be drawn as svg or png.
var Views = []string{"ring", "logs", "diagram"}

// Themes are the colours of a picture; auto has both, and the reader's system chooses.
var Themes = []string{"auto", "light", "dark"}

// Options say what to export. Every field but Format may be empty.
type Options struct {
	Format string // one of Formats
	From   string // the moment, or the beginning of the time range: see view.ParseNamedMoment
	Until  string // the end of the time range
	View   string // one of Views; "": ring
	Theme  string // one of Themes; "": auto
	Width  int    // of a picture, in pixels; 0: a size that suits the view
	Height int    // the same for the height
}

// Check returns an error if an option is invalid. The error is a sentence without a full stop.
func (o *Options) Check() error {
	if !slices.Contains(Formats, o.Format) {
		return fmt.Errorf("-format is one of %s, not %q", strings.Join(Formats, ", "), o.Format)
	}
	if o.View != "" && !slices.Contains(Views, o.View) {
		return fmt.Errorf("-view is one of %s, not %q", strings.Join(Views, ", "), o.View)
	}
	if _, ok := poster.Schemes[o.Theme]; !ok {
		return fmt.Errorf("-theme is one of %s, not %q", strings.Join(Themes, ", "), o.Theme)
	}
	for _, n := range []int{o.Width, o.Height} {
		if n != 0 && (n < web.SizeMin || n > web.SizeMax) {
			return fmt.Errorf("pictures are %d to %d pixels wide and high, not %d", int(web.SizeMin), int(web.SizeMax), n)
		}
	}
	return nil
}

// Make runs a script up to end, or further if the options ask for that, and exports it. The error
// is a sentence without a full stop.
func Make(ctx context.Context, s *scenario.Script, end consensus.Time, o Options) ([]byte, error) {
	if err := o.Check(); err != nil {
		return nil, err
	}
	if o.Format == "svg" && o.Until == "" && o.Width == 0 && o.Height == 0 {
		return poster.Draw(ctx, s, poster.Options{T: o.From, View: o.View, Theme: o.Theme}, poster.Owner)
	}
	var moments [2]*view.NamedMoment // From and Until; nil if the option is empty
	for i, text := range []string{o.From, o.Until} {
		if text == "" {
			continue
		}
		p, err := view.ParseNamedMoment(text, s.Markers)
		if err != nil {
			return nil, err
		}
		moments[i] = &p
		if p.Event < 0 {
			end = max(end, p.T)
		}
	}
	run, err := poster.Open(s, poster.Owner)
	if err != nil {
		return nil, err
	}
	until := min(end+poster.Ahead, scenario.RunMax)
	if err := run.Until(ctx, func() bool { return run.World.Now() >= until }); err != nil {
		return nil, err
	}
	for _, p := range moments {
		if p != nil {
			if err := run.Reach(ctx, *p); err != nil {
				return nil, err
			}
		}
	}
	return o.encode(run, s, moments[0], moments[1], min(end, run.World.Now()))
}

// encode returns the file for a run that has come to its end. from and until are nil where the options name no moment.
func (o *Options) encode(r *poster.Run, s *scenario.Script, from, until *view.NamedMoment, end consensus.Time) ([]byte, error) {
	run := &r.View
	at, times := run.FigureStart(s.Markers), web.Range{Until: end}
	if from != nil {
		at = run.Cursor(*from)
		times = web.Range{From: at.T, Until: max(at.T, end)}
	}
	if until != nil {
		times.Until = run.Cursor(*until).T
	}
	switch {
	case times.Until < times.From:
		return nil, errors.New("-until is before -t")
	case o.Format == "mermaid":
		return web.Mermaid(run, times, web.Story{Title: s.Title, Markers: s.Markers}), nil
	case o.Format == "shiviz":
		return web.ShiViz(run, times), nil
	case o.Format == "json":
		return web.Journal(run, s.String(), times.Until), nil
	}
	return o.picture(r, at, times, from != nil, until != nil)
}

// picture draws the moment at. If the options name the end of a time range, the diagram shows that range, and the ring moves.
func (o *Options) picture(r *poster.Run, at view.Cursor, times web.Range, hasFrom, hasUntil bool) ([]byte, error) {
	run := &r.View
	picture, part, scheme := r.Scene(at), cmp.Or(o.View, "ring"), poster.Schemes[o.Theme]
	picture.Dark = o.Theme == "dark"
	size := o.size(part, run)
	switch {
	case !hasUntil || part == "logs":
	case part == "diagram":
		if !hasFrom {
			times.From = max(0, times.Until-picture.Span)
		}
		picture.Left, picture.Span = times.From, max(times.Until-times.From, consensus.Millisecond)
		picture.Cursor, picture.Frontier = run.Moment(times.Until), times.Until // so that all of it is in the past
	case o.Format == "png":
		return nil, errors.New("only an svg can move: leave out -until for a png")
	case !hasFrom:
		return nil, errors.New("a moving picture needs -t as well as -until")
	default:
		return web.Moving(picture, times, size, scheme)
	}
	if o.Format == "png" {
		return raster.PNG(scene.Draw(part, picture, size.W, size.H), size.W, size.H, raster.SharpScale)
	}
	return web.Picture(part, picture, size, scheme), nil
}

// size returns the size of a picture. A width or height that the options do not give depends on the part.
func (o *Options) size(part string, run *view.Run) web.Size {
	w, h := poster.Width, poster.Height
	switch part {
	case "logs":
		h = int(scene.LogsHeight(run))
	case "diagram":
		w, h = 800, 400
	}
	return web.Size{W: float64(cmp.Or(o.Width, w)), H: float64(cmp.Or(o.Height, h))}
}
