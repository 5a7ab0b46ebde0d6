package page

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/player"
	"parley/web/share"
	"parley/web/snippet"
	"parley/web/texts"
	"parley/web/view"
)

// Figure is the page inside an iframe of an article. It shows the parts of a run that the author has chosen. Both the
// reader and the article can move through the run. docs/embed.md describes the messages to and from the article, which
// embedded.js carries.
type Figure struct {
	playground
	Look   snippet.Look
	OnEdit func(code string) // gets the link of the run when the reader has changed it; may be nil
	OnFail func(why string)  // gets the reason why there is nothing to show; may be nil

	player         *player.Player
	code           string // the author's run, as a link without #
	send           func(Message)
	authorScript   string // the author's run as a script, once it is open
	pacer          *pacer
	start          *view.NamedMoment // where the figure begins; nil: at view.Run.FigureStart
	begin          view.Cursor       // the cursor at which the figure begins, once it is known
	until          *view.NamedMoment // where playing stops
	edited         bool              // the reader has changed the run
	opensPaused    bool              // the article sought a moment before the run was open, so it opens paused
	playsAfterSeek bool              // it plays when it has reached the moment that is sought
	seek           *view.NamedMoment // the moment that is sought; nil: none

	// The state that was last reported to the article.
	ready         bool
	lastTime      Message // the last message of type "time"
	marker        int     // -1: none
	verdict       frame.VerdictState
	lastViolation int // the last violation's event + 1
}

// Views returns the parts that the figure shows.
func (f *Figure) Views() []string { return partsOf(f.Look.View) }

// ShowsCode reports whether the page is a figure that shows the pseudocode. A figure can show it below another panel.
func (p *Page) ShowsCode() bool {
	f := p.Figure()
	return f != nil && slices.Contains(f.Views(), "pseudocode")
}

// EnterFigure turns the page into a figure. code is the link of the run, without the #. send sends messages to the article.
func (p *Page) EnterFigure(code string, look snippet.Look, send func(Message)) *Figure {
	f := &Figure{playground: playground{p}, player: p.Player, code: code, Look: look, send: send, marker: -1}
	f.pacer = &pacer{Player: p.Player, figure: f, marker: -1}
	p.enter(f, f.pacer)
	p.SetSpeed(speedOf(look.Speed))
	p.Fold, p.Tab = Folds{Drawer: true}, TabCode
	p.showParts(look.View)
	p.SetTheme(look.Theme)
	p.HasActed = true // the author's captions replace the hints
	p.Player.OnFail = f.fail
	return f
}

// Traits says that the reader owns the run.
func (f *Figure) Traits() Traits { return Traits{Own: true} }

// Mode returns what the reader may do: "watch" or "play".
func (f *Figure) Mode() string {
	if f.Look.Mode == "play" {
		return "play"
	}
	return "watch"
}

// Do carries out an act of the reader, unless the figure is only for watching.
func (f *Figure) Do(a Act) {
	if f.Mode() == "play" {
		f.playground.Do(a)
	}
}

// Begin opens the author's run. If that fails, it opens no other.
func (f *Figure) Begin(s *player.Side, why string) {
	switch {
	case why == "" && s.Script != "":
		f.playground.Begin(s, "")
		return
	case why == "" && f.code != "":
		f.page.pendingOrigin = &share.Origin{Address: f.code}
		f.page.openPending()
		return
	case why == "":
		why = texts.Get("figure.nothing")
		f.fail(why)
	}
	if f.OnFail != nil {
		f.OnFail(why)
	}
}

// Take handles a frame from the worker.
func (f *Figure) Take(s *player.Side, received frame.Frame, number uint32) {
	request, valid := s.MatchRequest(received, number)
	if !valid {
		return
	}
	phase, goal := f.player.Phase, f.player.Goal
	f.page.handleFrame(s, received, request)
	switch received := received.(type) {
	case frame.Linked:
		f.player.Goal = goal // the figure, not the link, decides the first moment
	case frame.Opened:
		f.handleOpened(s)
	case frame.Head:
		f.player.Stops.Activity = 0
		if f.until != nil && s.Run.Includes(*f.until, s.Head.Time) {
			f.player.Stops.Activity = s.Run.Cursor(*f.until).T
		}
		if phase != player.Running && f.player.Phase == player.Running {
			f.showStart()
		}
		f.continueSeek()
	case frame.Acted:
		f.handleActed(received, request.Moment())
	}
}

// handleOpened resets the figure for a run that was opened. The first run is the author's, and supplies the defaults.
func (f *Figure) handleOpened(s *player.Side) {
	f.seek, f.lastViolation, f.marker = nil, 0, -1
	f.edited = f.authorScript != "" && s.Script != f.authorScript
	o := f.page.Share.Origin
	if o != nil && !f.edited && f.player.Goal == nil {
		// The author's whole run is computed at once, so that the reader can drag the timeline.
		f.player.Goal = &player.Goal{Frontier: o.Linked.End, Playing: true, Opening: true}
	}
	if f.authorScript != "" {
		return
	}
	f.authorScript = s.Script
	f.start, f.until = f.parseMoment(f.Look.T), f.parseMoment(f.Look.Until)
	if o == nil {
		return
	}
	// The author's link supplies what the figure's own address leaves out.
	if f.Look.T == "" && o.Linked.Timed {
		f.start = &view.NamedMoment{T: o.Linked.At, Event: -1}
	}
	switch {
	case f.Look.Until != "":
	case o.Linked.Until > 0:
		f.until = &view.NamedMoment{T: o.Linked.Until, Event: -1}
	case f.Mode() == "watch": // then nothing is left to do after the end of the run
		f.until = &view.NamedMoment{T: o.Linked.End, Event: -1}
	}
	if f.Look.View == "" {
		f.Look.View = strings.Join(o.Linked.View, ",")
	}
	f.page.showParts(f.Look.View)
}

// parseMoment parses a moment that the address or the article names. If the text is not valid, it reports the error and
// returns nil.
func (f *Figure) parseMoment(text string) *view.NamedMoment {
	if text == "" {
		return nil
	}
	moment, err := view.ParseNamedMoment(text, f.player.Markers)
	if err != nil {
		f.player.Fail(texts.Error(err))
		return nil
	}
	return &moment
}

// showStart moves to the first moment of the figure, as soon as the opened run can be shown.
func (f *Figure) showStart() {
	switch {
	case f.edited:
		return
	case f.start != nil:
		f.player.Playing, f.playsAfterSeek = false, !f.opensPaused
		f.seek = f.start
	default:
		s := f.player.Sides[0]
		if start := s.Run.FigureStart(f.player.Markers); f.player.Stops.Activity == 0 || start.T < f.player.Stops.Activity {
			f.player.ShowAt(s, start)
		}
		f.page.placeWindow()
	}
	f.begin = f.player.Sides[0].Cursor
}

const (
	// seekStep is how much virtual time one request to the worker searches for an event.
	seekStep = 2 * consensus.Second
	// seekMax is how far beyond the frontier the figure searches for an event.
	seekMax = 60 * consensus.Second
)

// continueSeek advances the run towards the moment that is sought, and shows that once it is computed.
func (f *Figure) continueSeek() {
	if f.seek == nil || f.player.Phase != player.Running {
		return
	}
	s := f.player.Sides[0]
	if s.Run.Includes(*f.seek, s.Head.Time) || s.Head.State != frame.Going {
		if f.seek.Event >= s.Run.Len() {
			f.reportMissingEvent(s)
			return
		}
		at := s.Run.Cursor(*f.seek)
		at.T = min(at.T, s.Head.Time)
		f.seek = nil
		f.player.Follow, f.player.Urgent = true, true
		f.player.ShowAt(s, at)
		f.player.Playing = f.playsAfterSeek
		if f.playsAfterSeek {
			f.begin, f.playsAfterSeek = at, false
		}
		return
	}
	until := s.Head.Time + seekStep
	if f.seek.Event < 0 {
		until = f.seek.T
	} else if s.Head.Time > f.player.Frontier+seekMax {
		f.reportMissingEvent(s)
		return
	}
	s.Advance(until)
}

// reportMissingEvent says that the event that is looked for does not exist.
func (f *Figure) reportMissingEvent(s *player.Side) {
	sought, last := "e"+strconv.Itoa(f.seek.Event), "e"+strconv.Itoa(s.Run.Len()-1)
	f.player.Fail(texts.Get("figure.no-event", "event", sought, "last", last, "time", view.FormatTime(s.Head.Time)))
	f.seek, f.playsAfterSeek = nil, false
}

// handleActed reports a confirmed action of the reader to the article, and offers to return to the author's run.
func (f *Figure) handleActed(a frame.Acted, at consensus.Time) {
	f.send(Message{"type": "action", "line": a.Line, "t": int64(at), "forked": a.Forked})
	f.edited = true
	if f.OnEdit != nil {
		f.makeLink(f.OnEdit)
	}
	f.player.Notify(player.Notice{
		Kind: player.NoticeFork, Text: texts.Get("figure.own"),
		Label: texts.Get("figure.back"), Do: f.BackToAuthor,
	})
}

// makeLink makes a link of the run up to the latest moment that was shown.
func (f *Figure) makeLink(then func(code string)) {
	f.page.Share.AskLink(f.player.Frontier, func(l frame.Link) { then(l.Code) }, nil)
}

// BackToAuthor shows the author's run again, as the figure began.
func (f *Figure) BackToAuthor() {
	if f.authorScript == "" {
		return
	}
	f.edited = false
	f.player.Drop(player.NoticeFork)
	if f.OnEdit != nil {
		f.OnEdit(f.code)
	}
	f.page.open(f.player.Sides[0], f.authorScript)
}
