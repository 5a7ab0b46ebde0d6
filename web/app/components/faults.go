package components

import (
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/live/frame"
	"parley/web/app/components/widget"
	"parley/web/app/page"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// nodePauseDuration outlasts the election timeouts of Raft's presets. Some other systems' real timeouts are longer.
const nodePauseDuration = 3 * consensus.Second

// fillNode offers the faults and the settings of the selected node.
func (c *Popover) fillNode(p *page.Page) {
	s := p.Side()
	id := s.Selected.Node
	node := s.Node(id)
	if node == nil {
		c.Open = false
		return
	}

	c.Kind = "node"
	c.Title = workspace.NodeTitle(s, id)
	c.Details = narrate.WaitsFor(&s.Run, s.Cursor, s.Selected)
	if p.HasPlainLabels() && node.Up {
		c.Title = texts.Get("pop.node-plain", "node", id.String(), "role", wording.NodeRole(&s.Run, s.State(), node))
	}
	c.addNodeTabs(p)
	if s.State().Removed.Has(id) {
		return
	}

	if node.Up {
		c.addUpNodeButtons(p, id)
	} else {
		c.addButton("restart", "c", func() { p.Actions.CrashOrRestart(id) }, "node", id.String()).Class = "main"
	}
	if p.Classroom.CanOpenNode(id) {
		c.addButton("open-tab", "", func() { p.Classroom.OpenNode(id) }, "node", id.String())
	}
	if len(s.State().Nodes) > 1 {
		c.addPeerFaults(p, id)
	}
	if !p.Traits().HasBasicFaultsOnly {
		c.addAction("wipe", scenario.Action{Kind: scenario.Wipe, Node: id}, "node", id.String())
		c.addAction("destroy", scenario.Action{Kind: scenario.Remove, Node: id}, "node", id.String())
	}

	c.addButton("inspect", "", p.Selection.Inspect)
	if p.OffersViewpoints() && p.Viewpoint() != id {
		c.addButton("viewpoint", "", func() { p.SetViewpoint(id) }, "node", id.String())
	}
	c.addNodeSettings(id)

	if !p.Traits().IsNarrated { // a lesson may ask for any of them
		c.RareButtons = []string{"pause", "wipe", "destroy"}
		if !s.Run.Protocol.IsByzantine() && !view.ByzantineNodes(s.State()).Has(id) {
			c.RareButtons = append(c.RareButtons, "lie")
		}
	}
}

// addUpNodeButtons offers to take down, pause or wake a node, to expire its timer, and to send it a request.
func (c *Popover) addUpNodeButtons(p *page.Page, id consensus.NodeID) {
	s := p.Side()
	node, name := s.Node(id), id.String()
	c.addButton("crash", "c", func() { p.Actions.CrashOrRestart(id) }, "node", name).Class = "danger"
	for _, a := range signalsFor(p, id) {
		c.addAction(signalNames[a.Kind], a, "node", name).Disabled = !workspace.CanSignal(s, a)
	}
	if node.Pause.IsSet() {
		c.addAction("wake", scenario.Action{Kind: scenario.Wake, Node: id}, "process", name).Class = "main"
	} else if !p.Traits().HasBasicFaultsOnly {
		c.addPause(id, nodePauseDuration)
	}
	timerName := texts.Get("pop.no-timer")
	timer, hasTimer := s.RunningTimer(node)
	if hasTimer {
		timerName = wording.TimerName(&s.Run, consensus.TimerID(timer))
	}
	c.addButton("timeout", "t", func() { p.Actions.ExpireTimer(id) }, "node", name, "timer", timerName).Disabled = !hasTimer
	request, shortcut := "request", "r"
	if p.Requests.IsSingleDecision() {
		request, shortcut = "propose", ""
	}
	c.addButton(request, shortcut, func() { p.Requests.Begin(id) }, "node", name).Disabled = len(s.State().Clients) == 0
}

// signalNames names the buttons and their texts.
var signalNames = map[scenario.ActionKind]string{scenario.Kill: "kill", scenario.Stop: "stop"}

// signalsFor returns the Kill and the Stop of a node, or nil if the algorithm does not tell them from a crash.
func signalsFor(p *page.Page, id consensus.NodeID) []scenario.Action {
	if !p.Side().Run.Protocol.HandlesSignals() {
		return nil
	}
	return []scenario.Action{{Kind: scenario.Kill, Node: id}, {Kind: scenario.Stop, Node: id}}
}

// addPause offers to suspend a client or a node for a duration. Afterwards it continues where it stopped.
func (c *Popover) addPause(id consensus.NodeID, d consensus.Duration) {
	pause := scenario.Action{Kind: scenario.Pause, Node: id, Value: int64(d)}
	c.addAction("pause", pause, "process", id.String(), "time", wording.FormatDuration(d))
}

// addPeerFaults offers the faults that need other nodes: cut network links, and lies.
func (c *Popover) addPeerFaults(p *page.Page, id consensus.NodeID) {
	c.addButton("cut-to", "x", func() { p.Selection.AskForPeer(id) }, "node", id.String())
	c.addButton("isolate", "", func() { p.Actions.Isolate(id) }, "node", id.String())
	// Only lessons about Byzantine algorithms offer lies. In other lessons, a lie would make the tasks trivial.
	protocol := p.Side().Run.Protocol
	if len(protocol.Lies) > 0 && (!p.Traits().HasBasicFaultsOnly || protocol.IsByzantine()) {
		c.addButton("lie", "", func() { p.Selection.OpenLiePopover(id) }, "node", id.String())
	}
}

var clientPauseDurations = [...]consensus.Duration{consensus.Second, 3 * consensus.Second, frame.GuestPauseMax}

// fillClient offers to send a command from the selected client, and to pause or wake it.
func (c *Popover) fillClient(p *page.Page) {
	c.describeSelection(p)
	id := p.Side().Selected.Node
	client := p.Side().State().Client(id)
	if client != nil {
		c.Kind = "client"
		c.Description = ""
		c.Command = newClientCommand(p, id)
	}

	if client != nil && client.Pause.IsSet() {
		c.addAction("wake", scenario.Action{Kind: scenario.Wake, Node: id}, "process", id.String()).Class = "main"
	} else if client != nil {
		for _, d := range clientPauseDurations {
			c.addPause(id, d)
		}
	}
	c.addButton("inspect", "", p.Selection.Inspect)
}

// fillService shows what the service outside the cluster holds, and lets it check fencing tokens.
func (c *Popover) fillService(p *page.Page) {
	if groups := c.describeSelection(p).Groups; len(groups) > 0 { // the service may not exist at this moment
		for _, row := range groups[0].Rows {
			c.Details = append(c.Details, texts.Get("list.value", "name", row.Name, "value", row.Value))
		}
	}
	_, fenced := p.Side().Run.HasService(p.Side().State())
	toggle := scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.Service, Value: scenario.ServiceFenced}
	if fenced {
		toggle.Value = scenario.ServiceOpen
	}
	c.addAction("fencing", toggle).Pressed = fenced
	c.addButton("inspect", "", p.Selection.Inspect)
}

// fillMessage offers to deliver, drop, duplicate or delay the selected message.
func (c *Popover) fillMessage(p *page.Page) {
	s := p.Side()
	id := s.Selected.Message
	c.Kind, c.Title = "message", workspace.MessageTitle(s, id)
	if flight := s.State().Flight(id); flight == nil {
		c.Description = texts.Get("pop.message-gone.says")
	} else {
		c.Description = wording.MessageDescription(&s.Run, flight.Kind)
		for _, end := range [...]consensus.NodeID{flight.From, flight.To} {
			if command := narrate.AwaitedCommand(&s.Run, s.Cursor, end); command != "" {
				c.Details = append(c.Details, texts.Get("pop.awaited", "client", end.String(), "command", command))
			}
		}

		if flight.Held {
			c.addButton("deliver", "g", func() { p.Actions.Act(scenario.Action{Kind: scenario.Deliver, Message: id}) }).Class = "main"
		}
		c.addButton("drop", "d", func() { p.Actions.DropMessage(id) }).Class = "danger"
		c.addAction("duplicate", scenario.Action{Kind: scenario.Copy, Message: id})
		if !flight.Held {
			const delay = 50 * consensus.Millisecond
			c.addAction("delay", scenario.Action{Kind: scenario.Hold, Message: id, Value: int64(delay)},
				"time", wording.FormatDuration(delay))
		}
	}

	if s := p.Side(); p.OffersSource(s) && p.Viewpoint() == consensus.None {
		if event, ok := inspect.SendingEvent(&s.Run, s.Cursor, id); ok {
			c.addButton("source", "", func() { p.ShowSourceAt(s.Number, event, 0) })
		}
	}
	c.addButton("inspect", "", p.Selection.Inspect)
}

// fillNetworkLink offers to cut or heal the selected network link, in each direction and in both.
func (c *Popover) fillNetworkLink(p *page.Page) {
	a, b := p.Side().Selected.NetworkLink[0], p.Side().Selected.NetworkLink[1]
	st := p.Side().State()
	c.Kind = "link"
	c.Title = texts.Get("pop.link", "one", a.String(), "other", b.String())

	for _, direction := range [...][2]consensus.NodeID{{a, b}, {b, a}} {
		from, to := direction[0], direction[1]
		if !from.IsNode() || !to.IsNode() {
			continue
		}
		name := "cut"
		if st.Cuts[from].Has(to) {
			name = "heal-link"
		}
		c.addButton(name, "", func() { p.Actions.ToggleNetworkLink(from, to) }, "from", from.String(), "to", to.String())
	}

	if !a.IsNode() || !b.IsNode() {
		return
	}
	c.addNetworkSettings(a, b)

	if cut := st.Cuts[a].Has(b); cut == st.Cuts[b].Has(a) {
		name := "cut-both"
		if cut {
			name = "heal-both"
		}
		c.addButton(name, "", func() {
			p.InTurn(func() {
				p.Actions.ToggleNetworkLink(a, b)
				p.Actions.ToggleNetworkLink(b, a)
			})
		}, "one", a.String(), "other", b.String())
	}
}

// fillPeerChoice asks for the other end of a network link.
func (c *Popover) fillPeerChoice(p *page.Page) {
	from := p.Popover.Node
	c.Kind = "link-to"
	c.Title = texts.Get("pop.link-to", "node", from.String())
	c.Description = texts.Get("pop.link-to.says", "node", from.String())
	for i := range p.Side().State().Nodes {
		if id := consensus.NodeID(i + 1); id != from {
			button := c.addButton("to", "", func() { p.Selection.ChoosePeer(id) }, "from", from.String(), "to", id.String())
			button.Label = id.String()
		}
	}
}

// fillPartition lets the visitor divide the nodes into two groups, or choose a preset.
func (c *Popover) fillPartition(p *page.Page) {
	s := p.Side()
	c.Kind = "partition"
	one, other := p.Selection.ChosenGroups()
	c.Title = texts.Get("pop.partition")
	c.Description = texts.Get("pop.partition.says", "one", view.ListNodes(texts.Page(), one), "other", view.ListNodes(texts.Page(), other))

	for i := range s.State().Nodes {
		id := consensus.NodeID(i + 1)
		button := c.addButton("side", "", func() { p.Popover.ToggleChosenNode(id) }, "node", id.String())
		button.Label = id.String()
		button.Pressed = one.Has(id)
		button.Class = "toggle"
	}

	button := c.addButton("partition-now", "", p.Selection.PartitionGroups)
	button.Class = "main"
	button.Disabled = one.Len() == 0 || other.Len() == 0
	c.addPartitionPresets(p)
	c.addPartialFaults(p)
}

// addPartitionPresets offers the usual partitions that are possible at this moment.
func (c *Popover) addPartitionPresets(p *page.Page) {
	s := p.Side()
	for _, preset := range [...]struct {
		name  string
		split player.Split
	}{{"halves", player.SplitHalves}, {"thirds", player.SplitThirds}, {"leader", player.SplitLeader}} {
		g := s.Groups(preset.split)
		if g == nil || preset.split == player.SplitLeader && s.Leader() == consensus.None {
			continue
		}
		groupsText := formatGroups(g...)
		c.addButton(preset.name, "", func() { p.Actions.PartitionBy(preset.split) },
			"groups", groupsText, "leaderword", s.Run.LeaderWord()).SecondaryText = groupsText
	}
}

// fillLie offers the lies of the algorithm, and the nodes to which they can be told.
func (c *Popover) fillLie(p *page.Page) {
	s, id := p.Side(), p.Popover.Node
	if s.Node(id) == nil {
		c.Open = false
		return
	}

	c.Kind = "lie"
	c.Title = texts.Get("pop.lie.title", "node", id.String())
	c.Description = texts.Get("pop.lie.usual")
	if p.Popover.ChosenNodes.Len() > 0 {
		c.Description = texts.Get("pop.lie.chosen", "names", view.ListNodes(texts.Page(), p.Popover.ChosenNodes))
	}

	for i := range s.State().Nodes {
		if to := consensus.NodeID(i + 1); to != id {
			button := c.addButton("audience", "", func() { p.Popover.ToggleChosenNode(to) }, "node", to.String())
			button.Pressed = p.Popover.ChosenNodes.Has(to)
			button.Class = "toggle"
		}
	}
	c.Sections = []Section{lieSection(p, id)}
}

// lieSection returns a button for each lie that a node can tell. A node that lies already can also become honest.
func lieSection(p *page.Page, id consensus.NodeID) Section {
	s := p.Side()
	n := s.Node(id)
	lies := Section{Heading: texts.Get("pop.lie.which")}
	addLieButton := func(lie spec.Lie) {
		title, description := wording.DescribeLie(&s.Run, lie)
		isActive := lie != spec.Honest && (view.LieAudience(s.State(), n, lie).Len() > 0 || n.Lies.To(consensus.None) == lie)
		lies.Buttons = append(lies.Buttons, widget.Button{
			Name: lie.String(), Label: title, SecondaryText: description, Pressed: isActive, Do: func() { p.Actions.StartLying(lie) },
		})
	}
	if n.Lies != nil {
		addLieButton(spec.Honest)
	}
	for _, info := range s.Run.Protocol.Lies {
		addLieButton(info.Lie)
	}
	return lies
}

// formatGroups formats groups of nodes, for example "N1, N2 | N3".
func formatGroups(groups ...consensus.NodeSet) string {
	var all []string
	for _, g := range groups {
		var names []string
		for _, id := range g.Members() {
			names = append(names, id.String())
		}
		all = append(all, strings.Join(names, ", "))
	}
	return strings.Join(all, " | ")
}
