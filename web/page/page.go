package page

import (
	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/scene"
	"parley/web/search"
	"parley/web/share"
	"parley/web/texts"
	"parley/web/view"
)

// Outside is the page's access to the browser and the server. Methods that take time have a callback.
type Outside interface {
	share.Outside
	EngineFiles
	// Lesson fetches the files of a lesson, or a sentence that says why there are none.
	Lesson(name string, done func(files, why string))
	// Enlarge enters or leaves full-screen mode.
	Enlarge()
	// CreateRoom asks the server for a live room with the setup of a script and returns its
	// ID and its owner's token, or a sentence that says why there is none.
	CreateRoom(script string, done func(id, token, why string))
	// Awake sets whether the screen is kept from going to sleep.
	Awake(on bool)
	// Open opens an address of this site, "#…", in another tab and reports whether the
	// browser allowed that.
	Open(address string) bool
	// Reload loads the page again.
	Reload()
	// ChooseFile lets the visitor choose a file to open.
	ChooseFile()
	// ReadTrace reads the trace that the server has under a name, or with "" the last one again. The frames of the part
	// that begins at a time go to ReceiveTrace.
	ReadTrace(name string, from consensus.Time)
	// StopTrace ends that.
	StopTrace()
}

// Page is the state of the page: the open runs, the selection, dialogs and forms.
type Page struct {
	Mode        // the playground, a comparison, a figure, a lesson or a live room
	player.Time // moves the cursor: the player, or a live room
	Layout      // which parts are visible

	Player      *player.Player   // the runs that are open
	Share       *share.Share     // the origin of the run, and the dialog that shares it
	Rooms       Rooms            // the dialog of live rooms
	Own         OwnEngines       // the dialog of own engines
	Rules       RuleList         // the list of the algorithm's rules
	NamedByLink string           // the rule or option that the link of the run names; "" for none
	Replay      Replay           // replays the same faults with other rules
	Workers     *search.Workers  // the workers for searches
	Hunter      *search.Hunter   // looks for a run that shows what a rule is for
	Explorer    *search.Explorer // tries every order of events
	Judge       *search.Judge    // puts the engine through trials
	Futures     *search.Futures  // tries other continuations of a run that breaks a promise
	Trials      *search.Trials   // repeats a comparison with other seeds
	Variants    search.Variants  // tries variants of the algorithms under partial connectivity

	Reading       Reading // a trace from a file
	Popover       Popover
	Forms         Forms
	FeedPagesBack int         // how many pages the feed is turned back from the cursor
	clickedLine   clickedLine // the line of the feed that was clicked last
	Explained     string      // the key of the metric or the words that are explained, "" for none
	WordFilter    string      // what was typed to find a word
	Library       []frame.LibraryEntry

	// Lessons lists the lessons that a room can run. It is nil until the list is requested, and after a failed request.
	Lessons []LessonTitle

	LossReason  string // why a worker was lost, as the suffix of a text's key
	HasActed    bool   // the visitor has injected a fault, so hints are no longer shown
	SeesCluster bool   // in a room that asks questions, a member with a node sees the whole cluster

	outside       Outside // nil in figures
	storage       player.Keeper
	window        scene.Window
	pendingOrigin *share.Origin      // the link or file that is being opened
	pendingChoice func()             // a choice that was made before the first run was open, and is applied then
	previousTrace *savedTrace        // the trace to return to if that link is refused
	requests      requestQueue       // the requests that wait for an idle client
	history       history            // what Undo and Redo lead to
	foundRun      *foundRun          // the result of a search that is open and waits for its story; may be nil
	actNotice     string             // the notice to show when the last act is confirmed
	pausedLesson  *Lesson            // the playground was opened from this lesson; nil: from none
	quiz          *Quiz              // nil: there is none
	roomSizes     map[string]int     // by room: its number of nodes, known before it is entered
	opensAsWall   bool               // this tab was opened as the wall of a room
	storedValues  map[string]string  // the values that were stored last, by key
	sinceKept     consensus.Duration // real time since the cursor was last stored
	entropy       uint64             // the source of new seeds
	speedSpan     consensus.Time     // the span of the diagram that the speed asked for last

	alarms        [2]alarm // by side
	declinedCures []string // the troubles whose cures the visitor does not want to see
}

// New returns a page whose first worker is still loading. links has the links to the workers of the two sides, followed
// by at least one link to a worker for searches.
func New(links []player.Link, keep player.Keeper) *Page {
	runPlayer := player.New(links)
	p := &Page{Player: runPlayer, Share: share.New(runPlayer, keep), storage: keep, storedValues: map[string]string{}, window: scene.Window{Span: spanDefault}}
	p.Replay.page = p
	isOwnRun := func() bool { return p.Traits().Own }
	p.Workers = search.NewWorkers(runPlayer, links)
	p.Hunter = search.NewHunter(p.Workers, isOwnRun, p.openFound)
	p.Explorer = search.NewExplorer(p.Workers, isOwnRun, p.openFound)
	p.Judge = search.NewJudge(p.Workers, isOwnRun)
	p.Futures, p.Trials = search.NewFutures(runPlayer), search.NewTrials(runPlayer)
	p.enter(playground{p}, runPlayer)
	p.restoreChoices()
	p.Forms.reset(scenario.Defaults(), nil)
	return p
}

// SetOutside connects the page to the browser. Without that, nothing is copied, saved or shown in the address bar.
func (p *Page) SetOutside(o Outside) { p.outside, p.Share.Outside = o, o }

// Site returns the origin of the site, or "" if the page has no Outside.
func (p *Page) Site() string {
	if p.outside == nil {
		return ""
	}
	return p.outside.Site()
}

// tickMax limits the real time of one tick, so that the run does not jump after the browser has suspended the page.
const tickMax = 100 * consensus.Millisecond

// TogglePlay plays or pauses. A scenario that has ended plays again from its beginning, because a minute without any event
// may follow its end.
func (p *Page) TogglePlay() {
	if end := p.Share.End(); p.Share.Example() != "" && end > 0 && !p.Player.Playing && p.Player.T() >= end {
		p.Player.Show(p.Side().Run.Opening().T)
	}
	p.Time.Toggle()
}

// Tick advances the page by a real time.
func (p *Page) Tick(real consensus.Duration) {
	p.Player.Stops.Origin = p.Share.End()
	p.entropy = consensus.Mix(p.entropy + uint64(real))
	p.fadeNotices(min(real, tickMax))
	p.followFound()
	p.Replay.follow()
	p.sendRequests()
	p.Futures.Tick()
	p.Time.Tick(min(real, tickMax))
	p.tickQuiz()
	if p.sinceKept += real; p.sinceKept >= keepEvery && p.Player.Playing {
		p.Keep()
	}
}

// Side returns the side that has the focus.
func (p *Page) Side() *player.Side { return p.Player.Side() }

// Receive handles a frame that came from the worker of a side, or from one that searches; number is the request it
// answers.
func (p *Page) Receive(side int, f frame.Frame, number uint32) {
	if side >= search.FirstWorker {
		p.Workers.Receive(side, f, number)
		return
	}
	if side >= len(p.Player.Sides) {
		return
	}
	s := p.Player.Sides[side]
	if s.RepeatsRecord(f, number) {
		return
	}
	p.Player.Changed, p.Player.Moved = true, true
	switch f := f.(type) {
	case frame.Ready:
		p.Player.HandleReady(s, f)
		p.Begin(s, "")
	case frame.Failed:
		p.LoseSideWorker("stopped")
	default:
		p.Take(s, f, number)
	}
	p.sendRequests()
	p.keepScripts()
	if p.Player.Phase == player.Running {
		p.receiveEarlyFrames()
	}
}

// PlayAhead shows the first run from a record, while its worker is still being loaded.
func (p *Page) PlayAhead(record []byte) {
	if err := p.Side().PlayAhead(record, func(f frame.Frame, number uint32) { p.Receive(0, f, number) }); err != nil {
		p.ReportMalformed(err)
	}
}

// ContinueFrom continues the first run from the animated picture that was shown while the page was loading. at is the
// picture's current moment, and seen is the latest one that the visitor has seen. Both are real times since the picture
// began.
func (p *Page) ContinueFrom(seen, at consensus.Duration, playing bool) {
	if p.Player.Phase == player.Running {
		opening := p.Player.T()
		p.Player.Show(opening + view.SpeedDefault.Virtual(seen))
		p.Player.Show(opening + view.SpeedDefault.Virtual(at))
		p.Player.Playing = playing
	}
}

// handleFrame handles a frame that is about the run that is open, or being opened.
func (p *Page) handleFrame(s *player.Side, f frame.Frame, request player.Request) {
	if refused, ok := f.(frame.Refused); ok && refused.Script != "" && p.outside != nil && p.Traits().Own {
		p.findFile(s, refused, request)
		return
	}
	if request.Take(f) {
		return
	}
	switch f := f.(type) {
	case frame.Refused:
		p.Player.Fail(p.Player.WithSideTitle(s, texts.Sentence(f.Why)))
	case frame.Opened:
		p.handleOpened(s, f)
	case frame.Events:
		if err := s.Run.Add(f.First, f.Events, f.FirstText, f.Texts); err != nil {
			p.ReportMalformed(err)
		}
	case frame.Head:
		if p.Player.ReceiveHead(s, f, request.Command) {
			p.showOpenedRun()
		}
		if p.Narrow { // a phone shows only the top of the list, and has no pointer that could leave the panel
			p.ArrangeRules()
		}
	case frame.Acted:
		p.handleActed(s, request.Moment(), f)
	case frame.Linked:
		p.handleLinked(f)
	}
}

// showOpenedRun finishes the opening of a run, once that run is ready to be shown.
func (p *Page) showOpenedRun() {
	if choice := p.pendingChoice; choice != nil {
		p.pendingChoice = nil
		choice()
		return
	}
	p.Player.Playing = p.Player.Playing && p.Own.Needed == nil // another run waits for its file
	p.placeWindow()
	p.showNamedByLink()
	p.Share.Verify()
	if p.Library == nil && p.Traits().Share {
		p.Library = []frame.LibraryEntry{}
		player.Ask(p.Player.Sides[0], frame.GetLibrary{}, func(l frame.Library) { p.Library = l.Entries }, nil)
	}
}

// ReportMalformed reports a frame that could not be decoded.
func (p *Page) ReportMalformed(err error) {
	p.Player.Changed = true
	p.Player.Fail(texts.Get("notice.malformed", "why", texts.Error(err)))
}

// LoseWorker handles the loss of a worker. The text with the key "lost."+why gives the reason.
func (p *Page) LoseWorker(number int, why string) {
	if number >= search.FirstWorker {
		p.Workers.Lose(number, why)
	} else {
		p.LoseSideWorker(why)
	}
}

// LoseSideWorker handles the loss of the worker of a side, with why as in LoseWorker. It stores the recording first.
func (p *Page) LoseSideWorker(why string) {
	p.Keep()
	p.Player.Phase, p.LossReason = player.Lost, why
	p.Player.Urgent = true
	for _, s := range p.Player.Sides {
		s.Forget()
	}
}

// StartAgain replaces the workers and opens the run again where it was.
func (p *Page) StartAgain() {
	if p.Traits().Own && p.Side().HasRun() {
		p.Player.Goal = p.Player.CurrentGoal(p.Player.Playing)
	}
	p.Player.Restart()
}
