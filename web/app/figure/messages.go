package figure

import (
	"maps"
	"strconv"
	"strings"

	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// Message is a message from a figure to the article. "type" names its kind, and the other values are
// strings, ints, int64s or bools.
type Message = map[string]any

func (f *Figure) sendError(why string) { f.sendToArticle(Message{"type": "error", "text": why}) }

// commandStepsMax is how many steps one command may take.
const commandStepsMax = 1000

// Command carries out a command from the article. value is the argument of the command.
func (f *Figure) Command(name, value string) {
	if name == "save" {
		f.save()
		return
	}

	// A seek may come before the run is open, because it then sets the moment at which the figure begins.
	if f.player.Phase() != player.Running && name != "seek" {
		f.sendError(texts.Get("figure.not-yet"))
		return
	}
	switch name {
	case "play":
		if !f.player.IsPlaying() {
			f.ws.TogglePlay()
		}
	case "pause":
		f.player.SetPlaying(false)
	case "seek":
		f.seek(value)
	case "step":
		steps, err := strconv.Atoi(value)
		if err != nil || steps < -commandStepsMax || steps > commandStepsMax {
			f.sendError(texts.Get("figure.steps", "n", strconv.Itoa(commandStepsMax)))
			return
		}
		f.ws.Step(steps)
	case "act":
		if !f.readerMayAct() {
			f.sendError(texts.Get("figure.watching"))
			return
		}
		f.ws.Actions.ActLine(value)
	case "link":
		f.makeLink(func(code string) { f.sendToArticle(Message{"type": "link", "code": code}) })
	}
}

// seek pauses at the moment that a text names. If no run has been shown yet, the figure will begin at that moment.
func (f *Figure) seek(text string) {
	if f.layout.NodeCount > 0 || f.restoring != nil {
		f.queuedSeek = text
		f.beginQueuedSeek()
		return
	}

	f.Look.T = text
	f.opensPaused = true
	if f.authorScript != "" {
		f.startMoment = f.parseMoment(text)
	}
}

// beginQueuedSeek carries out the article's seek, unless an opening or a restore would move the cursor afterward.
func (f *Figure) beginQueuedSeek() {
	if f.player.Phase() != player.Running || f.restoring != nil {
		return
	}

	moment := f.parseMoment(f.queuedSeek)
	f.queuedSeek = ""
	if moment != nil {
		f.player.SetPlaying(false)
		f.playsAfterSeek = false
		f.seekTarget = moment
		f.continueSeek()
	}
}

// Title returns the author's title of the run, or else names its algorithm. It stays the same while the run plays.
func (f *Figure) Title() string {
	if origin := f.ws.Share.Origin(); origin != nil && origin.Title != "" {
		return texts.Say(origin.Title)
	}
	run := &f.player.Sides[0].Run
	if run.HasPlugin() {
		return texts.Get("share.untitled.own")
	}
	return texts.Get("share.untitled", "algorithm", texts.Or("algorithm."+run.Protocol.Name, run.Protocol.Title))
}

// verdictWords are the values of "state" in a "verdict" message, indexed by frame.VerdictState.
var verdictWords = [...]string{"", "equal", "differs", "stopped"}

// Report sends the article a message for each change since the last call.
func (f *Figure) Report() {
	if f.player.Phase() != player.Running || f.restoring != nil {
		return
	}
	s := f.player.Sides[0]
	f.reportReady(s)
	f.reportVerdict()
	f.reportTime(s)
	f.reportMarker()
	f.reportViolation(s)
}

func (f *Figure) reportReady(s *player.Side) {
	if f.readySent {
		return
	}
	f.readySent = true
	f.sendToArticle(Message{
		"type": "ready", "title": f.Title(), "engine": s.Run.Protocol.Name, "nodes": len(s.State().Nodes),
		"markers": len(f.player.Markers), "end": int64(f.player.End()), "view": strings.Join(f.Parts(), ","),
		"mode": f.Mode(), "height": f.Layout().Heights(),
	})
}

func (f *Figure) reportVerdict() {
	origin := f.ws.Share.Origin()
	if origin == nil || origin.Verdict.State == f.lastVerdict {
		return
	}
	f.lastVerdict = origin.Verdict.State
	if f.lastVerdict != frame.Checking {
		f.sendToArticle(Message{"type": "verdict", "state": verdictWords[f.lastVerdict], "t": int64(origin.Verdict.SameUntil)})
	}
}

func (f *Figure) reportTime(s *player.Side) {
	message := Message{"type": "time", "t": int64(f.player.T()), "events": s.Cursor.Events, "playing": f.player.IsPlaying()}
	if !maps.Equal(message, f.lastTimeMessage) {
		f.lastTimeMessage = message
		f.sendToArticle(message)
	}
}

func (f *Figure) reportMarker() {
	i := f.CaptionMarker()
	if i == f.lastMarker {
		return
	}
	f.lastMarker = i
	if i >= 0 {
		marker := f.player.Markers[i]
		f.sendToArticle(Message{"type": "marker", "marker": i + 1, "caption": texts.Plain(texts.Say(marker.Caption)), "t": int64(marker.At)})
	}
}

func (f *Figure) reportViolation(s *player.Side) {
	v, hasFailed := narrate.Failure(&s.Run, s.Cursor)
	if hasFailed && f.lastViolationPlusOne != v.Event+1 {
		f.lastViolationPlusOne = v.Event + 1
		f.sendToArticle(Message{"type": "violation", "name": v.Name, "text": v.Text, "t": int64(v.T), "event": v.Event})
	}
}
