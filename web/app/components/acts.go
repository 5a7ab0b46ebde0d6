package components

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/app/components/widget"
	"parley/web/app/page"
	"parley/web/app/player"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// Acts is the toolbar below the ring.
type Acts struct {
	*page.Page
	Title           string // the title of the run; "" if it has none
	Caption         string // a hint, the latest event, or a caption of the author
	IsAuthorCaption bool
	HasCaptions     bool

	CannotAct          bool // this member of a live room may not act now
	HidesClusterFaults bool
	TaskButtons        string // the buttons that a task needs, with spaces between them; "" for all
	OpenMenu           string // the kind of the menu that is open, as in Popover.Kind

	NodeButtons []widget.Button // replace the other buttons while the page shows what one node knows

	// Which buttons are enabled.
	CanRequest, CanRead, CanDuel, CanCrash, CanSplit, CanHeal, CanRestart bool

	SplitAwaitsLeader bool // disables the main button, but not the menu of partitions

	ReadHint                   string
	RequestHint, SplitHint     string
	RequestLabel, RestartLabel string
	RequestPopup               string // "dialog" if the button opens a form; otherwise ""
	RequestBadge               string // how many requests wait for a client; "" for none
	CrashLabel, CrashHint      string // the label and tooltip of the button that crashes the leader
	DuelLabel, DuelHint        string
	OwnNodeLabel, OwnNodeHint  string // the label and tooltip of the button for the member's own node

	RequestShortLabel, DuelShortLabel string // for a narrow row
}

// SplitAct names what the network button does. In the playground it turns into Heal, so that no other button has to move.
// Tasks and figures have a button for each.
func (c *Acts) SplitAct() string {
	if c.Actions.CanHeal() && c.Traits().HasSidePanel {
		return "heal"
	}
	return "minority"
}

// SplitOrHeal does what SplitAct names.
func (c *Acts) SplitOrHeal() {
	c.InTurn(func() {
		if c.SplitAct() == "heal" {
			c.Actions.Heal()
		} else {
			c.Actions.Split()
		}
	})
}

// HasRead reports whether Read takes the place of the button that crashes the leader. A task keeps the buttons that it names.
func (c *Acts) HasRead() bool {
	command, _ := c.Requests.ExampleRead()
	return command != "" && c.TaskButtons == ""
}

// UndoHint returns the tooltip of Undo. That button stays after the last step, or Redo would slide under the pointer.
func (c *Acts) UndoHint() string {
	if !c.History.CanUndo() {
		return texts.Get("acts.undo.none")
	}
	return texts.Get("acts.undo.says")
}

// overflowButtons returns the buttons at the top of the Tools menu. On a phone, those are all that come and go, so that
// its row never changes.
func (c *Acts) overflowButtons() (buttons []widget.Button) {
	add := func(isOffered bool, name, label string, do func()) {
		if isOffered {
			buttons = append(buttons, widget.Button{Name: name, Label: label, Do: func() { c.Selection.Dismiss(); do() }})
		}
	}
	if c.Narrow {
		add(c.CanRestart && !c.HidesClusterFaults, "restart-all", c.RestartLabel, c.Actions.RestartAll)
		add(c.History.CanUndo(), "undo", texts.Get("acts.undo"), c.History.Undo)
		add(c.History.CanRedo(), "redo", texts.Get("acts.redo"), c.History.Redo)
	}
	add(c.History.HasBranches(), "branches", texts.Get("acts.branches"), func() { c.Selection.TogglePopover(popoverBranches) })
	return buttons
}

// RequestExpanded returns aria-expanded for the request button, or nil if the button opens nothing.
func (c *Acts) RequestExpanded() any {
	if c.RequestPopup == "" {
		return nil
	}
	return ariaBool(c.OpenMenu == "propose")
}

// ButtonClass returns "main" for the one button that is highlighted, and nil for the others. That button sends a
// request, unless the hint suggests a crash or a restart.
func (c *Acts) ButtonClass(act string) any {
	highlighted := "request"
	switch {
	case c.Caption == welcomeHint(c.Page):
		highlighted = "crash-leader"
	case c.Caption != "" && c.Caption == restartHint(c.Page):
		highlighted = "restart-all"
	}

	if act != highlighted {
		return nil
	}
	return "main"
}

// CrashOwnNode crashes or restarts the node that this member of a live room runs.
func (c *Acts) CrashOwnNode() { c.Actions.CrashOrRestart(c.Traits().OwnNode) }

func newActs(p *page.Page) Acts {
	s := p.Side()
	c := Acts{
		Page: p, Caption: caption(p), HasCaptions: p.Traits().HasCaptionLine && len(p.Player.Markers) > 0, IsAuthorCaption: p.CaptionMarker() >= 0,
		RequestLabel: texts.Get("acts.request"), RequestShortLabel: texts.Get("acts.request.short"), RequestHint: texts.Get("acts.request.says"),
		ReadHint:   texts.Get("acts.read.none"),
		CrashLabel: texts.Get("acts.crash-leader", "leaderword", s.Run.LeaderWord()),
		CrashHint:  texts.Get("acts.crash-leader.none", "leaderword", s.Run.LeaderWord()),
	}

	if s.IsLeaderless() {
		c.DuelLabel = s.Run.Lang.Get("acts.duel")
		c.DuelHint = s.Run.Lang.Get("acts.duel.says")
		c.DuelShortLabel = s.Run.Lang.Get("acts.duel.short")
	}
	if p.Requests.OffersNewDecision() {
		c.RequestLabel = texts.Get("acts.new-decision")
		c.RequestHint = texts.Get("acts.new-decision.says")
		c.RequestShortLabel = texts.Get("acts.new-decision.short")
	} else if p.Requests.IsSingleDecision() {
		c.RequestLabel = texts.Get("pop.propose")
		c.RequestHint = texts.Get("acts.propose.says")
		c.RequestPopup = "dialog"
		c.RequestShortLabel = texts.Get("propose.submit")
	}
	if n := p.Requests.WaitingCount(); n > 0 {
		c.RequestBadge = texts.Count("acts.waiting", n)
	}

	if !isLessonOrFigure(p) && !p.Share.IsRunChanged() {
		c.Title = p.Classroom.RunTitle(p.Share.Title)
	}
	if p.Player.Phase() == player.Running {
		c.enableButtons(p)
	}
	return c
}

// enableButtons enables the buttons that have an effect at the moment that is shown, and sets their tooltips.
func (c *Acts) enableButtons(p *page.Page) {
	s := p.Side()
	c.CanDuel = p.Requests.CanDuel()
	traits := p.Traits()
	c.CanRequest = !traits.HidesRequests // without clients, a click says why nothing is sent
	c.HidesClusterFaults = traits.HidesClusterFaults

	if n := s.Node(traits.OwnNode); n != nil && traits.HidesClusterFaults {
		key := "pop.crash"
		if !n.Up {
			key = "pop.restart"
		}
		c.OwnNodeLabel = texts.Get(key+".mine", "node", n.ID.String())
		c.OwnNodeHint = texts.Get(key+".says", "node", n.ID.String())
	}

	if id := s.Leader(); id != consensus.None {
		c.CanCrash = true
		c.CrashHint = texts.Get("acts.crash-leader.says", "node", id.String())
	}
	if command, node := p.Requests.ExampleRead(); node != consensus.None {
		c.CanRead = true
		c.ReadHint = texts.Get("acts.read.says", "command", command, "node", node.String())
	}

	if peers := s.CutPeers(); peers.Len() > 0 {
		c.CanSplit = true
		c.SplitHint = texts.Get("acts.cut.says", "node", s.Leader().String(), "names", s.Run.Names(peers))
	} else if g := s.Groups(player.SplitMinority); g != nil {
		c.CanSplit = true
		c.SplitHint = texts.Get("acts.minority.says", "nodes", formatGroups(g[0]))
	}

	c.CanHeal = p.Actions.CanHeal()
	c.CanRestart = p.Actions.CanRestartAll()
	if c.SplitAct() == "heal" {
		c.CanSplit, c.SplitHint = true, texts.Get("acts.heal.says")
	} else if s.CutAwaitsLeader() {
		c.SplitAwaitsLeader, c.SplitHint = true, c.CrashHint
	}

	var down []string
	for _, n := range s.State().Nodes {
		if !n.Up && !s.State().Removed.Has(n.ID) {
			down = append(down, n.ID.String())
		}
	}
	c.RestartLabel = texts.Get("acts.restart")
	if len(down) == 1 && !p.Player.IsComparing() {
		c.RestartLabel = texts.Get("acts.restart-one", "node", down[0])
	}
}

// CaptionSpans returns the parts of the caption. Only an author's caption has bold words: others may quote a command.
func (c Acts) CaptionSpans() []Span {
	if c.IsAuthorCaption {
		return parseSpans(c.Caption)
	}
	return []Span{{Text: c.Caption}}
}

// caption returns the text below the ring: the author's caption for this moment, or else the latest event, or else a
// hint for a new visitor.
func caption(p *page.Page) string {
	s := p.Side()
	if i := p.CaptionMarker(); i >= 0 && p.Player.Markers[i].Caption != "" {
		return texts.Say(p.Player.Markers[i].Caption)
	}
	if p.Delivery.IsManual() {
		return narrate.LastMove(&s.Run, s.Cursor)
	}
	if s.HasRun() && !needsHint(p) {
		if p.Traits().HasSidePanel { // it has the latest events
			return nextMoveHint(p)
		}
		return cmp.Or(narrate.LastSentence(&s.Run, s.Cursor), visitorHint(p))
	}
	return visitorHint(p)
}

// needsHint reports whether the visitor has yet to act, in a run without captions. The side must have a run.
func needsHint(p *page.Page) bool {
	if p.HasActed || len(p.Player.Markers) > 0 {
		return false
	}
	return p.Side().ElectsLeader() || p.Side().RequestCount() == 0
}

// nextMoveHint suggests a restart if the visitor's first fault was a crash. Another fault could leave no majority.
// After a split, an algorithm may have a suggestion of its own. A node that has restarted without the chosen value polls
// for it too rarely to watch, so the hint says how to tell it, once no message is under way that may do so.
// Where only a request shows a fault's effect, it suggests one.
func nextMoveHint(p *page.Page) string {
	if p.Requests.IsSingleDecision() && p.Requests.IsDecided() && !p.Traits().HidesRequests {
		for _, id := range p.Requests.UninformedProposers().Members() {
			mayTellIt := func(f trace.Flight) bool { return f.To == id || f.From == id }
			if p.Side().Node(id).BootCount > 1 && !slices.ContainsFunc(p.Side().State().Messages, mayTellIt) {
				return texts.Get("acts.hint-learn", "node", id.String())
			}
		}
	}
	if p.Side().HasMainSplit() && !p.Actions.CanRestartAll() && !p.Player.IsComparing() {
		if hint := texts.Or("acts.hint-split."+p.Side().Algorithm(), ""); hint != "" {
			return hint
		}
	}
	if faultAwaitsRequest(p) {
		return texts.Get("acts.hint-send")
	}
	return restartHint(p)
}

// restartHint suggests the move after a new visitor's first crash. It returns "" at any other time.
func restartHint(p *page.Page) string {
	if s := p.Side(); p.HasActedOnce && p.Course.IsOffered() {
		for id := consensus.NodeID(1); s.Node(id) != nil; id++ {
			if !s.Node(id).Up {
				return texts.Get("acts.hint-restart", "node", id.String())
			}
		}
	}
	return ""
}

// faultAwaitsRequest reports whether a node is down or the network is split, in an algorithm that elects no leader, and no
// request has been sent since the last fault. Until one is, the nodes have no reason to react.
func faultAwaitsRequest(p *page.Page) bool {
	s := p.Side()
	if s.ElectsLeader() || p.Requests.IsSingleDecision() || !p.Actions.CanHeal() && !p.Actions.CanRestartAll() {
		return false
	}
	faults := s.Run.Index.EventsByMark[view.MarkFault]
	faultCount := view.CountBefore(faults, s.Cursor.Events)
	return faultCount > 0 && !slices.ContainsFunc(s.Run.Index.Requests, func(r view.RequestRecord) bool {
		return r.InvokeEvent > faults[faultCount-1] && int(r.InvokeEvent) < s.Cursor.Events
	})
}

// welcomeHint says what the nodes are for, and invites the visitor to crash the leader.
func welcomeHint(p *page.Page) string {
	return texts.Get("acts.welcome", "leaderword", p.Side().Run.LeaderWord())
}

// visitorHint suggests what a new visitor can do first.
func visitorHint(p *page.Page) string {
	s := p.Side()
	switch {
	case p.Traits().IsWatchOnly: // the reader cannot follow the hints
		return ""
	case p.Requests.IsSingleDecision():
		return texts.Get("acts.hint-propose")
	case s.IsLeaderless():
		return s.Run.Lang.Get("acts.hint-leaderless")
	case s.HasRun() && s.Run.Protocol.Name == p.Player.ByzantineAlgorithm:
		return texts.Get("acts.hint-liars")
	case p.Traits().HasSidePanel && p.Course.IsOffered():
		return welcomeHint(p)
	case p.Narrow:
		return texts.Get("acts.hint-tap")
	case p.Traits().HasSidePanel && len(s.State().Clients) > 0:
		return texts.Join(texts.Get("acts.hint"), texts.Get("acts.hint-client"))
	}
	return texts.Get("acts.hint")
}
