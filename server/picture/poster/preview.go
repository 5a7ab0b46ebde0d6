package poster

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/ring"
	"parley/web/render/picture/scene"
	"parley/web/texts"
)

const (
	// captionPause is the real time for which a preview rests at a marker.
	captionPause = 2 * consensus.Second
	// previewSpanMax bounds the virtual time of a preview, because key times have only five decimals.
	previewSpanMax = 30 * consensus.Second
	// These bound the cost of drawing and downloading an animation.
	previewMessagesMax, previewEventsMax, previewBytesMax = 300, 4000, 1 << 20
	// stillInterval is the least real time between two stills, except at captions.
	stillInterval = 2 * consensus.Second
	// stillsBytesMax is the total size beyond which a view gets no further stills.
	stillsBytesMax = 128 << 10
)

// PreviewSize is the size of a preview in pixels.
type PreviewSize struct {
	W, H     float64
	IsFigure bool // for a figure, not for the playground

	playground  previewLayout
	walkthrough [3]previewLayout // without logs, with logs and with large logs
}

// previewLayout holds the sizes of a page's views in pixels. A view that the page does not have is zero.
type previewLayout struct{ ring, logs, timeline extent }

type extent struct{ w, h float64 }

// PreviewSizes returns the sizes in which pages request previews, by name.
func PreviewSizes() map[string]PreviewSize {
	sizes := map[string]PreviewSize{ // as in page.css and lesson.css, for windows of 1440×900, 1366×650 and 390×664
		"wide": {playground: previewLayout{logs: extent{422, 198}, timeline: extent{1440, 152}}, walkthrough: [3]previewLayout{
			{ring: extent{1008, 796}}, {ring: extent{625, 796}, logs: extent{382, 783}}, {ring: extent{403, 796}, logs: extent{604, 783}},
		}},
		"low": {playground: previewLayout{logs: extent{399, 143}, timeline: extent{1366, 123}}, walkthrough: [3]previewLayout{
			{ring: extent{956, 546}}, {ring: extent{593, 546}, logs: extent{362, 533}}, {ring: extent{382, 546}, logs: extent{573, 533}},
		}},
		"narrow": {walkthrough: [3]previewLayout{
			{ring: extent{390, 278}}, {ring: extent{390, 184}, logs: extent{390, 113}},
			{ring: extent{390, 184}, logs: extent{390, 226}}, // the ring appears only if the window grows
		}},
		"figure":       {W: 640, H: 300, IsFigure: true},
		"figurenarrow": {W: 320, H: 300, IsFigure: true},
	}
	for _, first := range ring.FirstPictures {
		size := sizes[first.Name]
		size.W, size.H = first.W, first.H
		sizes[first.Name] = size
	}
	return sizes
}

// previewMetadata is the JSON in a preview's metadata element.
type previewMetadata struct {
	Title     string       `json:"title"`
	Algorithm string       `json:"algorithm"`
	Pace      [][2]float64 `json:"pace"`            // a polyline of real seconds and virtual milliseconds
	Captions  [][3]any     `json:"captions"`        // virtual milliseconds, plain text and the marker's number
	Fold      string       `json:"fold,omitempty"`  // the folded parts of the page, if it shows the run as a walkthrough
	View      string       `json:"view,omitempty"`  // the views of a figure
	Style     [][2]string  `json:"style,omitempty"` // its [scene.Figure.Style]

	Ending []any               `json:"ending,omitempty"` // what a link shows until it is replayed: virtual milliseconds and SVG
	Rests  [][2]any            `json:"rests,omitempty"`  // the cluster at the captions that point at nodes: the same
	Stills map[string][][2]any `json:"stills"`           // of the other views, by the ID of their element: virtual milliseconds and SVG
}

// Preview returns the SVG that a page plays while its program loads: the cluster, for at most
// [playback.PosterLoopDuration]. The animation is linear in virtual time, and its metadata tells the page how to pace it.
// The metadata also has stills of the views beside the cluster.
// Views without the cluster, and runs that are too busy, get a still picture. The errors are those of [Draw].
func Preview(ctx context.Context, script *scenario.Script, options Options, size PreviewSize, budget Budget) ([]byte, error) {
	if options.Moment == "" && !size.IsFigure && len(script.Markers) > 0 {
		options.Moment = "m1"
	}
	r, at, err := runToMoment(ctx, script, options, budget)
	if err != nil {
		return nil, err
	}
	end, err := r.previewEnd(ctx, script, options.Until)
	if err != nil {
		return nil, err
	}
	if options.Moment == "" && (!size.IsFigure || end <= at.T) {
		at = playback.Opening(&r.View)
	}
	lang := texts.For(options.Lang)
	r.View.SetLanguage(lang)
	s := scene.Still(&r.View, at)
	s.Captions = &script.Markers
	part, err := r.choosePart(options, &s)
	if err != nil {
		return nil, err
	}
	isWalkthrough := slices.ContainsFunc(script.Markers, func(m scenario.Marker) bool { return m.At == at.T })
	linked := s
	opening := playback.Opening(&r.View)
	linksToEnd := options.RunEnd > 0 && at.T >= options.RunEnd && opening.T < at.T
	replays := linksToEnd && !size.IsFigure && !isWalkthrough
	if replays {
		at, end = opening, at.T
		s.Cursor = at
	}

	title := lang.Say(script.Title)
	p := preview{
		run: r, markers: script.Markers, size: size, from: at.T, until: at.T, moments: []view.Cursor{at},
		document: display.Document{Title: title, Scheme: display.Schemes[options.Theme], Transparent: true},
		meta: previewMetadata{
			Title: title, Algorithm: lang.Say(r.World.Protocol().Title),
			Pace: [][2]float64{{0, milliseconds(at.T)}}, Captions: [][3]any{}, Stills: map[string][][2]any{},
		},
	}
	views := cmp.Or(options.View, "ring")
	places, _ := scenario.SplitViews(views)
	if cluster.CanAnimate(&s) && slices.Contains(places, "ring") {
		p.addLegs(r.planPreview(ctx, script.Markers, at.T, min(end, at.T+previewSpanMax), cmp.Or(options.Speed, 1)))
	}
	p.addCaptions(lang)
	layout := size.playground
	if size.IsFigure {
		f := r.figure(ctx, script, Options{View: views, RunEnd: options.RunEnd})
		p.arrangeFigure(ctx, f)
		s, linked = f.Frame(s), f.Frame(linked)
	} else if isWalkthrough {
		layout = p.arrangeWalkthrough(ctx)
	}
	if replays && p.isAnimated() {
		p.meta.Ending = []any{milliseconds(end), string(scene.SVG(part, linked, p.size.W, p.size.H, p.document))}
		p.moments = append(p.moments, linked.Cursor)
	}
	p.addStills(ctx, layout)
	if p.isAnimated() && (size.IsFigure || isWalkthrough) {
		p.addRests(ctx, part, s)
	}
	encoded, _ := json.Marshal(p.meta) // strings and finite numbers always encode
	p.document.Metadata = string(encoded)
	if svg, ok := p.animate(ctx, s); ok {
		return svg, nil
	}
	return scene.SVG(part, scene.Emphasized(linked, script.Markers), p.size.W, p.size.H, p.document), nil
}

// previewEnd returns the time of the moment that until names, or the end of the script if until is empty.
func (r *Run) previewEnd(ctx context.Context, script *scenario.Script, until string) (consensus.Time, error) {
	if until == "" {
		return cmp.Or(script.Duration, scenario.RunMax), nil
	}
	moment, err := playback.ParseNamedMoment(until, &script.Setup, script.Markers)
	if err != nil {
		return 0, &OptionsError{err}
	}
	if moment.Event < 0 {
		return moment.T, nil
	}
	if err := r.AdvanceTo(ctx, moment); err != nil {
		return 0, err
	}
	return playback.Cursor(&r.View, moment).T, nil
}

// preview is a preview under construction.
type preview struct {
	run         *Run
	markers     []scenario.Marker
	size        PreviewSize
	from, until consensus.Time // of the animation; equal if there is none
	moments     []view.Cursor  // of the stills
	document    display.Document
	meta        previewMetadata
}

func (p *preview) isAnimated() bool { return p.until > p.from }

// addLegs sets the length and the pace of the animation, and chooses the moments of the stills.
func (p *preview) addLegs(legs []playback.Leg) {
	var elapsed, lastStill consensus.Duration
	for i, leg := range legs {
		p.until = leg.To
		elapsed += leg.RealTime
		p.meta.Pace = append(p.meta.Pace, [2]float64{milliseconds(elapsed) / 1000, milliseconds(leg.To)})
		if elapsed-lastStill >= stillInterval || leg.From == leg.To || i == len(legs)-1 {
			p.moments = append(p.moments, p.run.View.CursorAt(leg.To))
			lastStill = elapsed
		}
	}
}

// addCaptions lists the captions that appear during the preview.
func (p *preview) addCaptions(lang *texts.Language) {
	for i, m := range p.markers {
		if m.At > p.until && i > 0 && p.markers[i-1].At >= p.until { // a walkthrough also shows the caption that it is heading for
			break
		}
		if p.from <= m.At && m.Caption != "" {
			p.meta.Captions = append(p.meta.Captions, [3]any{milliseconds(m.At), texts.Plain(lang.Say(m.Caption)), i + 1})
		}
	}
}

// arrangeFigure describes a figure's grid, draws the stills of its panels, and shrinks the cluster to make room for them.
func (p *preview) arrangeFigure(ctx context.Context, figure scene.Figure) {
	p.meta.View = figure.View
	p.meta.Style = figure.Style()
	places, _ := scenario.SplitViews(figure.View)
	if len(places) <= 1 {
		return
	}
	if p.isAnimated() {
		p.meta.Stills["panels"] = p.run.drawStills(ctx, p.moments, slices.Contains(places, "timeline"), func(s view.Scene) []byte {
			return scene.PanelsSVG(s, figure, int(p.size.W), p.document)
		})
	}
	if slices.Contains(places, "ring") {
		p.size.W, p.size.H = figure.RingSize(int(p.size.W))
	}
}

// arrangeWalkthrough chooses the layout that a walkthrough's logs need, and fits the cluster into it.
func (p *preview) arrangeWalkthrough(ctx context.Context) (layout previewLayout) {
	_ = p.run.AdvanceToTime(ctx, p.markers[len(p.markers)-1].At) // over budget, the run so far decides
	switch shown, large := scene.WalkthroughLogs(&p.run.View, p.markers); {
	case large:
		layout, p.meta.Fold = p.size.walkthrough[2], "panels timeline ring"
	case shown:
		layout, p.meta.Fold = p.size.walkthrough[1], "panels timeline"
	default:
		layout, p.meta.Fold = p.size.walkthrough[0], "panels logs timeline"
	}
	p.size.W, p.size.H = layout.ring.w, layout.ring.h
	return layout
}

// addStills draws the stills of the views that the layout has beside the cluster.
func (p *preview) addStills(ctx context.Context, layout previewLayout) {
	for name, box := range map[string]extent{"logs": layout.logs, "timeline": layout.timeline} {
		if box.w > 0 && p.isAnimated() {
			p.meta.Stills[name] = p.run.drawStills(ctx, p.moments, name == "timeline", func(s view.Scene) []byte {
				return scene.SVG(name, s, box.w, box.h, p.document)
			})
		}
	}
}

// addRests draws the cluster at the captions that point at nodes, which the animation cannot do.
func (p *preview) addRests(ctx context.Context, part string, s view.Scene) {
	pointing := func(at view.Cursor) view.Scene {
		s.Cursor, s.Frontier = at, at.T
		return scene.Emphasized(s, p.markers)
	}
	moments := slices.DeleteFunc(slices.Clone(p.moments), func(at view.Cursor) bool { return pointing(at).Emphasis.Strength == 0 })

	p.meta.Rests = p.run.drawStills(ctx, moments, false, func(still view.Scene) []byte {
		return scene.SVG(part, pointing(still.Cursor), p.size.W, p.size.H, p.document)
	})
}

// animate draws the animation. It returns false if there is none, or if it fails or exceeds a budget.
func (p *preview) animate(ctx context.Context, s view.Scene) ([]byte, bool) {
	if !p.isAnimated() || ctx.Err() != nil {
		return nil, false
	}
	// The animation wraps around at its end, so it extends a little beyond the moment that the page holds.
	svg, err := cluster.Animate(s, p.size.W, p.size.H, cluster.Animation{
		Document: p.document, From: p.from, Until: p.until + (p.until-p.from)/5000,
		Duration: playback.PosterLoopDuration, PageControlled: true, RoundsDown: true,
	})
	_, animation, _ := bytes.Cut(svg, []byte("</metadata>"))
	return svg, err == nil && len(animation) <= previewBytesMax
}

// drawStills draws a view at each of the moments at which it has changed. If it exceeds a budget, the last still is
// empty, because an outdated one would contradict the captions.
func (r *Run) drawStills(ctx context.Context, moments []view.Cursor, hasTimeline bool, draw func(view.Scene) []byte) (stills [][2]any) {
	previous, total := "", 0
	for _, at := range slices.Compact(slices.Clone(moments)) {
		s := scene.Still(&r.View, at)
		if ctx.Err() != nil || total > stillsBytesMax || hasTimeline && r.checkTimelineBudget(s.TimelineStart) != nil {
			return append(stills, [2]any{milliseconds(at.T), ""})
		}
		if svg := string(draw(s)); svg != previous {
			stills = append(stills, [2]any{milliseconds(at.T), svg})
			previous = svg
			total += len(svg)
		}
	}
	return stills
}

func milliseconds(t consensus.Time) float64 { return float64(t) / float64(consensus.Millisecond) }

// planPreview advances the run and returns the legs of a preview: paced like a figure up to the last marker, and like the
// playground after it. A leg without length is a pause. The legs end early where the run exceeds a budget.
func (r *Run) planPreview(ctx context.Context, markers []scenario.Marker, from, end consensus.Time, speed float64) (legs []playback.Leg) {
	next := r.View.CountEventsUntil(from)
	eventLimit := next + previewEventsMax
	messages := len(r.View.State(next).Messages)

	var planned []playback.Leg
	for t, left := from, playback.PosterLoopDuration; t < end && left > 0 && ctx.Err() == nil; {
		if len(planned) == 0 {
			if planned = r.planNextLegs(ctx, markers, t, end); len(planned) == 0 {
				break
			}
		}
		leg := planned[0]
		planned = planned[1:]

		if leg.To > leg.From {
			slowdown := float64(max(1, leg.RealTime)) / float64(leg.To-leg.From) / speed
			if float64(leg.To-t)*slowdown > float64(left) {
				end = min(end, t+consensus.Duration(float64(left)/slowdown))
			}

			for ; next < r.View.Len() && r.View.Event(next).T <= min(leg.To, end); next++ {
				e := r.View.Event(next)
				if e.Kind == trace.Send || e.Kind == trace.Duplicate {
					messages++
				}
				if messages > previewMessagesMax || next >= eventLimit {
					end = max(t, e.T-(e.T-from)/1000) // with room for the animation's overhang
				}
			}

			leg.From, leg.To = t, min(leg.To, end)
			leg.RealTime = consensus.Duration(float64(leg.To-t) * slowdown)
		}

		leg.RealTime = min(max(1, leg.RealTime), left)
		legs = append(legs, leg)
		t = leg.To
		left -= leg.RealTime
	}
	return legs
}

// planNextLegs advances the run and returns the legs from t through the pause at the next marker, or a single leg after
// the last marker. It returns nil if the run cannot advance that far.
func (r *Run) planNextLegs(ctx context.Context, markers []scenario.Marker, t, end consensus.Time) []playback.Leg {
	const pacerLookahead = 2 * consensus.Second // enough to see the end of a quiet stretch
	stop := t
	if i := slices.IndexFunc(markers, func(m scenario.Marker) bool { return m.At > t }); i >= 0 {
		stop = min(markers[i].At, end)
	}
	if r.AdvanceToTime(ctx, stop+pacerLookahead) != nil || r.World.Now() <= stop {
		return nil
	}
	if stop > t {
		legs, _ := playback.PlanLegs(&r.View, t, stop)
		return append(legs, playback.Leg{From: stop, To: stop, RealTime: captionPause})
	}
	pacer := playback.Pacer{Runs: []*view.Run{&r.View}, Speed: playback.SpeedDefault, End: r.World.Now()}
	return []playback.Leg{pacer.LegAt(t)}
}
