package page

import (
	"maps"
	"strconv"
	"strings"

	"parley/consensus/frame"
	"parley/web/player"
	"parley/web/scene"
	"parley/web/texts"
)

// Message is a message from a figure to the article. "type" names its kind, and the other values are
// strings, ints, int64s or bools.
type Message = map[string]any

// fail reports an error to the article.
func (f *Figure) fail(why string) { f.send(Message{"type": "error", "text": why}) }

// stepsMax is how many steps one command may take.
const stepsMax = 1000

// Command carries out a command of the article, whose argument is value.
func (f *Figure) Command(name, value string) {
	if f.player.Phase != player.Running && name != "seek" {
		f.fail(texts.Get("figure.not-yet"))
		return
	}
	switch name {
	case "play":
		if !f.player.Playing {
			f.page.TogglePlay()
		}
	case "pause":
		f.player.Playing = false
	case "seek":
		if f.authorScript == "" {
			f.Look.T, f.opensPaused = value, true // the figure begins there
		} else if moment := f.parseMoment(value); moment != nil {
			f.player.Playing, f.playsAfterSeek, f.seek = false, false, moment
			f.continueSeek()
		}
	case "step":
		n, err := strconv.Atoi(value)
		if err != nil || n < -stepsMax || n > stepsMax {
			f.fail(texts.Get("figure.steps", "n", strconv.Itoa(stepsMax)))
			return
		}
		f.page.Step(n)
	case "act":
		if f.Mode() != "play" {
			f.fail(texts.Get("figure.watching"))
			return
		}
		f.page.ActLine(value)
	case "link":
		f.makeLink(func(code string) { f.send(Message{"type": "link", "code": code}) })
	}
}

// Title returns the author's title of the run, or its headline.
func (f *Figure) Title() string {
	if o := f.page.Share.Origin; o != nil && o.Title != "" {
		return texts.Say(o.Title)
	}
	s := f.player.Sides[0]
	return s.Run.Headline(s.Cursor)
}

// Report sends the article a message for each change since the last call.
func (f *Figure) Report() {
	if f.player.Phase != player.Running {
		return
	}
	s := f.player.Sides[0]
	if !f.ready {
		f.ready = true
		parts := scene.FigureOf(&s.Run, f.player.Markers, f.Look.View, f.Mode() == "play")
		f.send(Message{
			"type": "ready", "title": f.Title(), "engine": s.Run.Protocol.Name, "nodes": len(s.State().Nodes),
			"markers": len(f.player.Markers), "end": int64(f.player.Frontier), "view": strings.Join(f.Views(), ","), "mode": f.Mode(),
			"height": parts.Heights(),
		})
	}
	if o := f.page.Share.Origin; o != nil && o.Verdict.State != f.verdict {
		if f.verdict = o.Verdict.State; f.verdict != frame.Checking {
			f.send(Message{"type": "verdict", "state": [...]string{"", "equal", "differs", "stopped"}[f.verdict], "t": int64(o.Verdict.SameUntil)})
		}
	}
	now := Message{"type": "time", "t": int64(f.player.T()), "events": s.Cursor.Events, "playing": f.player.Playing}
	if !maps.Equal(now, f.lastTime) {
		f.lastTime = now
		f.send(now)
	}
	if i := f.CaptionMarker(); i != f.marker {
		f.marker = i
		if i >= 0 {
			f.send(Message{"type": "marker", "marker": i + 1, "caption": texts.Say(f.player.Markers[i].Caption), "t": int64(f.player.Markers[i].At)})
		}
	}
	if violations := s.Run.Violations(s.Cursor, 1); len(violations) > 0 && f.lastViolation != violations[0].Event+1 {
		v := violations[0]
		f.lastViolation = v.Event + 1
		f.send(Message{"type": "violation", "name": v.Name, "text": v.Text, "t": int64(v.T), "event": v.Event})
	}
}
