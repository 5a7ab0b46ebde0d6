package components

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/app/components/widget"
	"parley/web/app/page"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
	"parley/web/render/picture/viewpoint"
	"parley/web/texts"
)

// adaptToViewpoint makes the headline and the buttons those of one node, and removes what that node cannot know.
func (c *Screen) adaptToViewpoint(p *page.Page, id consensus.NodeID) {
	s := p.Side()
	if scene := p.Scene(s); s.HaltReason() == "" || s.Cursor.T < s.Head.Time {
		situation, conclusion := viewpoint.Headline(&scene)
		c.Top.Headline = situation + "\n" + conclusion
	}
	c.ViewpointName, c.Popover.Details = id.String(), nil
	if n := s.Node(id); n != nil {
		c.addViewpointActions(p, n)
	}
	if p.History.CanUndo() && !p.Narrow {
		c.Acts.NodeButtons = append(c.Acts.NodeButtons, widget.Button{
			Name: "undo", Label: texts.Get("acts.undo"), Description: texts.Get("acts.undo.says"), Class: "plain", Do: p.History.Undo,
		})
	}
	c.Acts.NodeButtons = append(c.Acts.NodeButtons, widget.Button{
		Name: "cluster", Label: texts.Get("play.cluster"), Do: func() { p.SetViewpoint(consensus.None) },
	})
}

// addViewpointActions adds the buttons that act on a node, except those that a room forbids.
func (c *Screen) addViewpointActions(p *page.Page, n *trace.Node) {
	id := n.ID
	s := p.Side()
	room := p.Classroom.Room()
	value := view.ExampleValue(int(id)) // the first two tabs propose red and blue, as in "Start a duel"

	add := func(name, key string, kind scenario.ActionKind, applies bool, do func(consensus.NodeID)) {
		b := widget.Button{Name: name, Label: texts.Get(key, "node", id.String(), "value", value), Do: func() { do(id) }}
		if !applies {
			b.Description = texts.Get("viewpoint.not-now")
		}
		if room != nil {
			if room.WhyForbidden(scenario.Action{Kind: kind, Node: id}) != "" {
				return
			}
			b.Description = cmp.Or(room.WhyCannotAct(), b.Description)
		}
		b.Disabled = b.Description != ""
		c.Acts.NodeButtons = append(c.Acts.NodeButtons, b)
	}

	_, hasTimer := s.RunningTimer(n)
	network, power := "viewpoint.offline", "pop.crash.mine"
	if p.Actions.IsOffline(id) {
		network = "viewpoint.online"
	}
	if !n.Up {
		power = "pop.restart.mine"
	}

	if p.Requests.IsSingleDecision() {
		canPropose := n.Up && s.Run.Quorums(s.State()).Eligible.Has(id)
		add("request", "viewpoint.propose", scenario.Request, canPropose, func(consensus.NodeID) { p.Requests.Propose(id, value) })
		add("propose", "viewpoint.other-value", scenario.Request, canPropose, p.Requests.Begin)
		if view.KnowsDecision(n) && p.Requests.CanStartOver() {
			add("start-over", "acts.new-decision", scenario.Request, true, func(consensus.NodeID) { p.Requests.StartOver() })
		}
	} else {
		if !p.Delivery.IsManual() { // otherwise the list of moves has each timer
			add("timeout", "pop.timeout", scenario.Timeout, hasTimer, p.Actions.ExpireTimer)
		}
		add("request", "pop.request", scenario.Request, n.Up, p.Requests.SendWrite)
	}

	add("offline", network, scenario.Cut, len(s.State().Nodes) > 1, p.Actions.ToggleOffline)
	add("power", power, scenario.Crash, !s.State().Removed.Has(id), p.Actions.CrashOrRestart)
	for _, a := range signalsFor(p, id) {
		name := signalNames[a.Kind]
		add(name, "pop."+name, a.Kind, workspace.CanSignal(s, a), func(consensus.NodeID) { p.Actions.Act(a) })
	}

	if s.IsLeaderless() || s.Run.Role(n.Role).IsLeader {
		highlightFirst(c.Acts.NodeButtons, "start-over", "request")
	} else {
		highlightFirst(c.Acts.NodeButtons, "timeout")
	}
}

// highlightFirst makes a main button of the first of these names that is offered.
func highlightFirst(buttons []widget.Button, names ...string) {
	for _, name := range names {
		if i := slices.IndexFunc(buttons, func(b widget.Button) bool { return b.Name == name }); i >= 0 {
			buttons[i].Class = "main"
			return
		}
	}
}
