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

	// Only a seek can wait for the run to open.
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
		f.queueSeek(value)
		f.advance()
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

// reported is what the article was last told, so that each change is sent once.
type reported struct {
	isReady          bool
	time             Message
	verdict          frame.VerdictState
	marker           int // may be NoMarker
	violationPlusOne int // identifies the violation's event; 0: none
}

// forgetRun is called when another run opens, whose markers and violations are new to the article.
func (r *reported) forgetRun() { r.marker, r.violationPlusOne = NoMarker, 0 }

// Report sends the article a message for each change since the last call.
func (f *Figure) Report() {
	if f.player.Phase() != player.Running || f.isRestoring() {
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
	if f.reported.isReady {
		return
	}
	f.reported.isReady = true
	f.sendToArticle(Message{
		"type": "ready", "title": f.Title(), "engine": s.Run.Protocol.Name, "nodes": len(s.State().Nodes),
		"markers": len(f.player.Markers), "end": int64(f.player.End()), "view": strings.Join(f.Parts(), ","),
		"mode": f.Mode(), "height": f.Layout().Heights(),
	})
}

func (f *Figure) reportVerdict() {
	origin := f.ws.Share.Origin()
	if origin == nil || origin.Verdict.State == f.reported.verdict {
		return
	}
	f.reported.verdict = origin.Verdict.State
	if f.reported.verdict != frame.Checking {
		f.sendToArticle(Message{"type": "verdict", "state": verdictWords[f.reported.verdict], "t": int64(origin.Verdict.SameUntil)})
	}
}

func (f *Figure) reportTime(s *player.Side) {
	message := Message{"type": "time", "t": int64(f.player.T()), "events": s.Cursor.Events, "playing": f.player.IsPlaying()}
	if !maps.Equal(message, f.reported.time) {
		f.reported.time = message
		f.sendToArticle(message)
	}
}

func (f *Figure) reportMarker() {
	i := f.CaptionMarker()
	if i == f.reported.marker {
		return
	}
	f.reported.marker = i
	if i >= 0 {
		marker := f.player.Markers[i]
		f.sendToArticle(Message{"type": "marker", "marker": i + 1, "caption": texts.Plain(texts.Say(marker.Caption)), "t": int64(marker.At)})
	}
}

func (f *Figure) reportViolation(s *player.Side) {
	v, hasFailed := narrate.Failure(&s.Run, s.Cursor)
	if hasFailed && f.reported.violationPlusOne != v.Event+1 {
		f.reported.violationPlusOne = v.Event + 1
		f.sendToArticle(Message{"type": "violation", "name": v.Name, "text": v.Text, "t": int64(v.T), "event": v.Event})
	}
}
