package figure

import (
	"cmp"
	"strings"

	"parley/consensus"
	"parley/web/app/player"
	"parley/web/app/share"
	"parley/web/render/model/playback"
	"parley/web/render/picture/scene"
)

// authorRun is the run that the figure was made for, and how it is presented. It never changes, whatever the reader does.
type authorRun struct {
	script string
	origin *share.Origin // what it was opened from; may be nil
	layout scene.Figure

	start *playback.NamedMoment // nil: the figure begins at playback.FigureStart
	stop  *playback.NamedMoment // where playing stops; may be nil
	rest  *playback.NamedMoment // where it opens paused instead, because the article or a link has asked for it; may be nil

	isLedByArticle bool // rest is the article's, which the preview knows nothing of
}

// newAuthorRun describes the run that is shown. articleStart is the moment that the article has asked for, or "".
// The figure's address takes precedence over the author's link.
func (f *Figure) newAuthorRun(articleStart string) *authorRun {
	s := f.player.Sides[0]
	a := &authorRun{
		script: s.Script,
		origin: f.ws.Share.Origin(),
		layout: scene.FigureOf(&s.Run, f.player.Markers, f.Look.View, f.readerMayAct()),
		start:  f.parseMoment(f.Look.T),
		stop:   f.parseMoment(f.Look.Until),
		rest:   f.parseMoment(cmp.Or(articleStart, f.RestsAt)),

		isLedByArticle: articleStart != "",
	}
	if a.origin == nil {
		return a
	}

	link := a.origin.LinkInfo
	a.layout.FitLogs(&s.Run, f.player.Markers, link.End)
	if f.Look.T == "" && link.HasAt {
		a.start = momentAtTime(link.At)
	}
	switch {
	case f.Look.Until != "":
	case link.Until > 0:
		a.stop = momentAtTime(link.Until)
	case !f.readerMayAct(): // the reader has nothing to do after the end of the run
		a.stop = momentAtTime(link.End)
	}
	return a
}

// momentAtTime returns a moment that is named by its time, and not by an event.
func momentAtTime(t consensus.Time) *playback.NamedMoment {
	return &playback.NamedMoment{T: t, Event: -1}
}

// showParts shows the parts that the figure's address names, or else those of the author's link.
func (f *Figure) showParts() {
	if origin := f.ws.Share.Origin(); origin != nil && f.Look.View == "" {
		f.Look.View = strings.Join(origin.LinkInfo.View, ",")
	}
	f.ws.ShowFigureParts(f.Look.View)
}

// computeWholeRun has the author's run computed to its end while it opens, so that the reader can drag the scrubber.
func (f *Figure) computeWholeRun() {
	origin := f.ws.Share.Origin()
	if origin != nil && !f.isEdited() && f.player.Goal() == nil {
		f.player.Retarget(&player.Goal{Frontier: origin.LinkInfo.End, Playing: true, AtOpening: true})
	}
}

// End returns the moment at which the author's run stops, or 0. A time is known before the run has been computed that far.
func (f *Figure) End() consensus.Time {
	if a := f.author; a != nil && a.stop != nil && a.stop.Event < 0 && !f.isEdited() {
		return a.stop.T
	}
	return f.player.Stops.FigureEnd
}

// updateStop tells the player where the author's run stops, once it has been computed that far.
func (f *Figure) updateStop() {
	f.player.Stops.FigureEnd = 0
	if f.author == nil || f.author.stop == nil || f.isEdited() {
		return
	}

	s := f.player.Sides[0]
	if playback.Includes(&s.Run, *f.author.stop, s.Head.Time) {
		f.player.Stops.FigureEnd = playback.Cursor(&s.Run, *f.author.stop).T
	}
}
