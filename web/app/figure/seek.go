package figure

import (
	"strconv"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/render/model/playback"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// seeks holds the moves that cannot be made yet. In both fields, a later one replaces an earlier one.
type seeks struct {
	queued string // the article's moment, or ""; it stays text until its run is shown, because it may name a marker
	active *seek  // nil: none is in progress
}

// seek is a move to a moment that the worker may still have to compute. It lasts until it arrives or fails, or until
// another seek or another run replaces it.
type seek struct {
	target    playback.NamedMoment
	onArrival func() // nil: the run stays paused there
}

const (
	// seekSpan is how much virtual time one request to the worker searches for an event.
	seekSpan = 2 * consensus.Second
	// seekMax is how far beyond the frontier the figure searches for an event.
	seekMax = 60 * consensus.Second
)

func (f *Figure) isSeeking() bool { return f.seeks.active != nil }

// queueSeek accepts a seek from the article, at any time. advance decides when it begins.
func (f *Figure) queueSeek(text string) { f.seeks.queued = text }

// takeQueuedSeek removes and returns the moment that the article has asked for, or "".
func (f *Figure) takeQueuedSeek() string {
	text := f.seeks.queued
	f.seeks.queued = ""
	return text
}

// beginQueuedSeek begins the article's seek, if there is a valid one.
func (f *Figure) beginQueuedSeek() {
	if moment := f.parseMoment(f.takeQueuedSeek()); moment != nil {
		f.beginSeek(seek{target: *moment})
	}
}

// beginSeek pauses the run that is shown, and begins a seek. If the target is already computed, it arrives at once.
func (f *Figure) beginSeek(next seek) {
	f.player.SetPlaying(false)
	f.seeks.active = &next
	f.continueSeek()
}

// cancelSeek drops the seek in progress. A queued seek stays.
func (f *Figure) cancelSeek() { f.seeks.active = nil }

// continueSeek advances the run towards the target of the seek in progress, and shows that moment once it is computed.
func (f *Figure) continueSeek() {
	if !f.isSeeking() {
		return
	}

	s := f.player.Sides[0]
	target := f.seeks.active.target
	isComputed := playback.Includes(&s.Run, target, s.Head.Time) || s.Head.State != frame.Running
	switch {
	case isComputed && target.Event >= s.Run.Len():
		f.failSeek(s)
	case isComputed:
		f.finishSeek(s)
	case target.Event < 0: // the target is a time
		s.Advance(target.T)
	case s.Head.Time > f.player.End()+seekMax:
		f.failSeek(s)
	default:
		s.Advance(s.Head.Time + seekSpan)
	}
}

// finishSeek shows the target, or the end of the run if that is earlier.
func (f *Figure) finishSeek(s *player.Side) {
	finished := f.seeks.active
	f.seeks.active = nil

	cursor := playback.Cursor(&s.Run, finished.target)
	cursor.T = min(cursor.T, s.Head.Time)
	f.player.FollowsCursor = true
	f.player.ShowAt(s, cursor)
	f.player.SetPlaying(false)

	if finished.onArrival != nil {
		finished.onArrival()
	}
}

// failSeek reports that the run does not have the target's event, and ends the seek.
func (f *Figure) failSeek(s *player.Side) {
	sought := "e" + strconv.Itoa(f.seeks.active.target.Event)
	last := "e" + strconv.Itoa(s.Run.Len()-1)
	f.player.Fail(texts.Get("figure.no-event", "event", sought, "last", last, "time", wording.FormatTime(&s.Run, s.Head.Time)))
	f.cancelSeek()
}

// parseMoment parses a moment that the address or the article names. If the text is not valid, it reports the error and
// returns nil.
func (f *Figure) parseMoment(text string) *playback.NamedMoment {
	if text == "" {
		return nil
	}
	moment, err := playback.ParseNamedMoment(text, &f.player.Sides[0].Run.Setup, f.player.Markers)
	if err != nil {
		f.player.Fail(texts.Error(err))
		return nil
	}
	return &moment
}
