package page

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/live/frame"
	"parley/web/app/live"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/picture/viewpoint"
	"parley/web/texts"
)

// These are real times.
const (
	announcementTimeMin = 400 * consensus.Millisecond // browsers pass changes on to a screen reader in batches
	headlineGapMin      = 2 * consensus.Second        // between any announcement and a headline
	sampleInterval      = consensus.Second / 2        // a headline that lasts less than this is skipped
	settleTime          = 3 * consensus.Second        // longer than playback takes from one beat to the next
	watchTimeMax        = 45 * consensus.Second       // a cluster without a quorum may never settle
)

// interimHeadlinesMax bounds the headlines between an action and its outcome.
const interimHeadlinesMax = 2

// A report tells a screen reader what the visitor has done to a playing run, and what came of it: the action, a few
// headlines, and the headline of the settled cluster. Then it stays silent until the next action.
type report struct {
	viewpoint consensus.NodeID // whose knowledge is reported; None for the cluster
	pending   []string         // sentences that wait for the live region
	text      string           // the report's latest announcement
	shown     string           // what the live region held at the last tick, from any source
	shownFor  consensus.Duration
	watch     *watch // nil once the outcome is known
}

// A watch follows the headline after an action.
type watch struct {
	began, lastMoment          consensus.Time
	age, quietFor, sinceSample consensus.Duration

	before, sampled, announced string // headlines
	interimCount               int
}

// Announcement returns the text of the live region. A node's viewpoint has only the report, because other announcements
// tell what the node cannot know.
func (p *Page) Announcement() string {
	switch p.Viewpoint() {
	case consensus.None:
		return p.Player.Announcement
	case p.report.viewpoint:
		return p.report.text
	}
	return ""
}

// IsReporting reports whether an announcement may follow, so that even a paused page needs ticks.
func (p *Page) IsReporting() bool {
	return len(p.report.pending) > 0 || p.report.watch != nil || p.report.mayBeUnheard()
}

// mayBeUnheard reports whether the report's latest announcement is too recent to have reached the screen reader.
func (r *report) mayBeUnheard() bool { return r.text != "" && r.shownFor < announcementTimeMin }

// reportEvent begins or ends a report.
func (p *Page) reportEvent(e workspace.Event) {
	switch e := e.(type) {
	case workspace.RunLeft, workspace.ModeChanged:
		p.report.pending, p.report.watch = nil, nil
	case workspace.RunOpened:
		if len(p.report.pending) == 0 { // otherwise the action itself has opened the run
			p.report.watch = nil
		}
	case workspace.Rewound:
		p.beginReport(e.Text)
	}
}

// reportAction begins the report of an action that a side has confirmed.
func (p *Page) reportAction(s *player.Side, acted frame.Acted) {
	if !s.HasRun() {
		return
	}
	playerAnnouncesIt := !p.Player.IsPlaying() || s.State().Manual
	if !playerAnnouncesIt || p.Viewpoint() != consensus.None {
		p.beginReport(p.Player.WithSideTitle(s, live.DescribeOwnAction(&s.Run, acted.Line)))
	}
}

// beginReport queues a sentence about an action, and starts to watch its result. A lesson has its own narrator.
func (p *Page) beginReport(sentence string) {
	if p.Traits().IsNarrated {
		return
	}
	r := p.currentReport()
	if !slices.Contains(r.pending, sentence) {
		r.pending = append(r.pending, sentence)
	}
	r.watch = &watch{before: p.spokenHeadline()}
}

// currentReport returns the report, which starts afresh with each viewpoint.
func (p *Page) currentReport() *report {
	if id := p.Viewpoint(); id != p.report.viewpoint {
		p.report = report{viewpoint: id}
	}
	return &p.report
}

// advanceReport announces what is due. Call it last in a tick, so that it sees all other announcements before they are
// rendered.
func (p *Page) advanceReport(elapsed consensus.Duration) {
	r := p.currentReport()
	r.shownFor += elapsed
	if current := p.Announcement(); current != r.shown {
		if r.mayBeUnheard() {
			r.pending = slices.Insert(r.pending, 0, r.text)
		}
		r.text, r.shown, r.shownFor = "", current, 0
	}
	if p.Player.Phase() == player.Lost {
		r.pending, r.watch = nil, nil
	}
	if !p.IsReporting() || !p.IsSettled() {
		return
	}
	if r.watch != nil {
		p.watchHeadline(r, elapsed)
	}
	if len(r.pending) > 0 && r.shownFor >= announcementTimeMin {
		p.announcePending(r)
	}
}

// announcePending moves the pending sentences into the live region.
func (p *Page) announcePending(r *report) {
	text := ""
	for _, sentence := range r.pending {
		text = texts.Join(text, sentence)
	}
	if text == r.shown {
		text = "" // only a change is spoken, so clear the region first
	} else {
		r.pending = nil
	}
	r.text, r.shown, r.shownFor = text, text, 0
	if r.viewpoint == consensus.None {
		p.Player.Announcement = text
	}
}

// watchHeadline queues the headline if it is worth announcing, and ends the watch at the outcome.
func (p *Page) watchHeadline(r *report, elapsed consensus.Duration) {
	w, now := r.watch, p.Player.T()
	if w.age == 0 {
		w.began = now
	}
	if visitorTookOver := p.Player.IsHeld() || now < w.began; visitorTookOver || !p.mayAnnounceHeadlines() {
		r.watch = nil
		return
	}

	w.age += elapsed
	w.sinceSample += elapsed
	w.quietFor += elapsed
	for _, run := range p.Player.Runs() {
		if last, _, hasNext := run.BeatsAround(now); hasNext || last.BusyUntil > w.lastMoment {
			w.quietFor = 0
		}
	}
	w.lastMoment = now

	// A headline counts as news only if two samples in a row have it, so that one that passes quickly is not read out.
	if w.sinceSample < sampleInterval {
		return
	}
	headline := p.spokenHeadline()
	isLastingNews := headline == w.sampled && headline != w.before && headline != w.announced
	w.sampled, w.sinceSample = headline, 0

	switch {
	case len(r.pending) > 0 || r.shownFor < headlineGapMin:
	case p.hasOutcome(w):
		if headline != w.announced {
			r.pending = append(r.pending, headline)
		}
		r.watch = nil
	case isLastingNews && w.interimCount < interimHeadlinesMax:
		r.pending = append(r.pending, headline)
		w.announced = headline
		w.interimCount++
	}
}

// mayAnnounceHeadlines reports whether a headline can neither give away an answer nor talk over another narrator, such as
// a figure's captions or the moves of manual delivery.
func (p *Page) mayAnnounceHeadlines() bool {
	if r := p.Classroom.Room(); r != nil && r.Questions.Mode != frame.AsksNever {
		return false
	}
	return p.Traits().HasSidePanel && !p.Delivery.IsManual()
}

// hasOutcome reports whether there is nothing more to wait for.
func (p *Page) hasOutcome(w *watch) bool {
	if !p.Player.IsPlaying() || w.age >= watchTimeMax {
		return true
	}
	return !slices.ContainsFunc(p.Player.Sides, func(s *player.Side) bool {
		// The end of a failover may not be computed yet.
		if f := s.Run.Index.Meter.Failover(s.Cursor.Events); f.FaultAt >= 0 && f.LeaderAfter < 0 && !s.IsLeaderless() {
			return true
		}
		if s.Parameter(scenario.Pace) > 0 { // a cluster under load is never quiet
			return !hasServedSince(s, w.began)
		}
		return w.quietFor < settleTime
	})
}

// hasServedSince reports whether a request that was made after time t has been answered.
func hasServedSince(s *player.Side, t consensus.Time) bool {
	hasAsked := map[consensus.NodeID]bool{}
	for i := s.Run.CountEventsUntil(t); i < s.Cursor.Events; i++ {
		switch e := s.Run.Event(i); {
		case e.Kind == trace.Invoke:
			hasAsked[e.Node] = true
		case e.Kind == trace.Response && hasAsked[e.Node]:
			return true
		}
	}
	return false
}

// spokenHeadline returns the headline of the viewpoint, or else those of all sides.
func (p *Page) spokenHeadline() (text string) {
	if p.Viewpoint() != consensus.None {
		scene := p.Scene(p.Side())
		return texts.Join(viewpoint.Headline(&scene))
	}
	for _, s := range p.Player.Sides {
		if s.HasRun() {
			text = texts.Join(text, p.Player.WithSideTitle(s, p.Headline(s)))
		}
	}
	return text
}
