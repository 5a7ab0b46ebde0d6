package figureedit

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/export"
	"parley/web/render/export/slide"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/logs"
	"parley/web/render/picture/scene"
	"parley/web/texts"
)

// framesPerCommand is small enough for Cancel to respond at once.
const framesPerCommand = 4

// exportPicture handles the commands svg, png, gif and encode. For the first three, value is the moment of the preview in
// nanoseconds, a space, and the page's theme.
func (d *Draft) exportPicture(command, value string) {
	ns, theme, _ := strings.Cut(value, " ")
	s := slide.Slide{
		Run: d.run, Title: d.title, Markers: d.captions, View: d.look.View, Dark: cmp.Or(d.look.Theme, theme) == "dark",
		Width: slide.Width, Height: slide.Height, Rasterize: d.Rasterize,
	}
	s.From, s.Until = d.timeRange()
	var err error
	t, _ := strconv.ParseInt(ns, 10, 64)
	still := d.still(d.run.CursorAt(min(consensus.Time(t), d.original.End)))
	still.Dark = d.look.Theme == "dark" // unlike a slide, a file for print does not follow the page
	switch {
	case command == "svg":
		d.File = d.svg(still)
	case command == "png" && scene.HasFlow(d.look.View):
		d.File, err = slide.FlowPNG(still, 0, 0, d.Rasterize)
	case command == "png":
		d.File, err = s.PNG(still)
	case command == "gif":
		speedup, _ := strconv.ParseFloat(d.look.Speed, 64)
		d.animation, err = slide.NewGIF(s, cmp.Or(speedup, 1))
	default:
		for i := 0; i < framesPerCommand && d.IsEncoding(); i++ {
			if d.File, err = d.animation.Step(); d.File != nil || err != nil {
				d.animation = nil
			}
		}
	}
	if err != nil {
		d.problem = texts.Get("export.wrong", "why", texts.Error(err))
	}
}

// excerpt returns what stills of the message flow show.
func (d *Draft) excerpt() scene.Excerpt {
	e := scene.Excerpt{T: d.look.T, Until: d.look.Until, RunEnd: d.original.End, Detail: d.detail}
	if e.T != "" { // the author has chosen a beginning, but T alone would be the end
		e.Until = cmp.Or(e.Until, scenario.FormatSpan(e.RunEnd))
	}
	return e
}

func (d *Draft) setDetail(_ int, value string) error {
	d.detail = value
	return nil
}

// still returns the scene of a picture: the time range if the figure has the message flow, and otherwise a moment.
func (d *Draft) still(at view.Cursor) view.Scene {
	if s, err := d.excerpt().Still(d.run, d.captions); err == nil && scene.HasFlow(d.look.View) {
		return s
	}
	s := scene.Still(d.run, at)
	_, s.Stage = scenario.SplitViews(d.look.View)
	return s
}

// svg returns the figure's main picture without a title or a caption.
func (d *Draft) svg(still view.Scene) []byte {
	part, size := "ring", export.Size{W: 800, H: 600}
	switch places, _ := scenario.SplitViews(d.look.View); {
	case scene.HasFlow(d.look.View):
		part, size = "flow", export.Size{}
	case slices.Contains(places, "ring"):
	case slices.Contains(places, "logs"):
		part, size.H = "logs", logs.Height(d.run)
	case slices.Contains(places, "diagram"):
		from, until := d.timeRange()
		still = scene.Still(d.run, d.run.CursorAt(until))
		still.DiagramStart, still.DiagramSpan = from, max(until-from, consensus.Millisecond)
		part, size = "diagram", export.Size{W: 1200, H: 480}
	}
	return export.Picture(part, still, size, display.Schemes[cmp.Or(d.look.Theme, "light")])
}

// IsEncoding reports whether a GIF is unfinished. The command encode continues it.
func (d *Draft) IsEncoding() bool { return d.animation != nil }

// pictureSection returns the buttons that save an SVG, a PNG or a GIF, and the progress of the GIF.
func (d *Draft) pictureSection() string {
	html := fillHTML(`<section><h3>{draft.picture}</h3>`)
	if scene.HasFlow(d.look.View) {
		choices := []choice{{"", texts.Get("draft.detail.auto")}}
		for _, detail := range scene.Details {
			choices = append(choices, choice{detail, texts.Get("draft.detail." + detail)})
		}
		html += dropDown("detail", texts.Get("draft.detail"), d.detail, choices) + fillHTML(`<p class="aside">{draft.picture.flow}</p>`)
	} else {
		html += fillHTML(`<p class="aside">{draft.picture.says}</p>`)
	}
	html += fillHTML(`<button type="button" data-page="picture svg">{draft.picture.svg}</button>
<button type="button" data-page="picture png">{draft.picture.png}</button> `)
	if !d.IsEncoding() {
		return html + fillHTML(`<button type="button" data-page="picture gif">{draft.picture.gif}</button></section>`)
	}
	done, total := d.animation.Progress()
	return html + fillHTML(`<button type="button" data-do="cancel">{draft.picture.cancel}</button>
<progress value="{done}" max="{total}" aria-label="{export.making}"></progress></section>`,
		"done", strconv.Itoa(done), "total", strconv.Itoa(total))
}
