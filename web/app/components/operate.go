package components

import (
	"slices"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/web/app/components/widget"
	"parley/web/app/page"
	"parley/web/app/workspace"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// addNodeTabs divides a node's menu into faults and operations, if the algorithm has operations and the node can lead.
func (c *Popover) addNodeTabs(p *page.Page) {
	run := &p.Side().Run
	if len(run.Protocol.Operations) == 0 || !run.Protocol.HasDuty(p.Side().Selected.Node, spec.Leads) || p.Traits().HasBasicFaultsOnly {
		return
	}
	onFaultsPage := p.Popover.Kind == workspace.PopoverNode
	showFaults := func() { p.Selection.ShowPopoverPage(workspace.PopoverNode) }
	showOperations := func() { p.Selection.ShowPopoverPage(workspace.PopoverOperations) }
	c.Tabs = []widget.Button{
		{Name: "faults", Label: texts.Get("pop.faults"), Pressed: onFaultsPage, Do: showFaults},
		{Name: "operate", Label: run.Lang.Get("pop.operate"), Pressed: !onFaultsPage, Do: showOperations},
	}
}

// beginOperatorPage fills in the title and the tabs of a page of the operator's menu. It reports whether the
// selected node exists at this moment.
func (c *Popover) beginOperatorPage(p *page.Page, kind string) bool {
	s := p.Side()
	c.Open = s.Node(s.Selected.Node) != nil
	if c.Open {
		c.Kind = kind
		c.Title = workspace.NodeTitle(s, s.Selected.Node)
		c.addNodeTabs(p)
		c.QuestionLink = widget.NewQuestionLink(p.Workspace, questionIDByPage[kind])
	}
	return c.Open
}

// questionIDByPage holds the target of the link below each page of operations (see [QuestionLink]).
var questionIDByPage = map[string]string{"operate": "operating", "add": "add-learner", "voters": "leave-joint"}

// addOperation adds the button for an operation of the algorithm.
func (c *Popover) addOperation(kind int, id consensus.NodeID) *widget.Button {
	p := c.Page
	info := &p.Side().Run.Protocol.Operations[kind]
	b := widget.Button{
		Name: info.Name, Label: texts.Say(info.Label),
		SecondaryText: texts.Say(info.Description), Description: texts.Say(info.Source),
		Do: func() { p.Actions.Operate(consensus.Operation{Kind: uint8(kind), Node: id}) },
	}
	if info.Unsafe {
		b.Class = "danger"
	}
	c.Buttons = append(c.Buttons, b)
	return &c.Buttons[len(c.Buttons)-1]
}

// fillOperations lists what an operator can do with the selected node, and with the cluster.
func (c *Popover) fillOperations(p *page.Page) {
	if !c.beginOperatorPage(p, "operate") {
		return
	}

	s := p.Side()
	id := s.Selected.Node
	members := s.Run.Members(s.State())
	operations := s.Run.Protocol.Operations
	if !s.Run.Protocol.ChangesMembers() {
		c.addLeaderOperations(id)
		return
	}

	addMatching := func(matches func(*spec.OperationInfo) bool) {
		for i := range operations {
			if matches(&operations[i]) && slices.Contains(operations[i].AppliesTo, members.Kind(id)) {
				c.addOperation(i, id)
			}
		}
	}

	for i := range operations {
		switch {
		case len(operations[i].AppliesTo) == 0 && members.IsJoint():
			c.addOperation(i, consensus.None)
		case operations[i].MakesLeader && members.Kind(id) != consensus.NonMember: // also for a learner: the refusal explains why
			to := transferTarget(p, id, members)
			b := c.addOperation(i, to)
			b.Label = texts.Get("pop.hand-over", "label", b.Label, "node", to.String())
		}
	}

	c.addButton("voters", "", func() { p.Selection.ShowPopoverPage(workspace.PopoverVoters) }).SecondaryText = texts.Get("pop.voters.says")
	addMatching(func(o *spec.OperationInfo) bool { return o.ChangesMembers })
	addMatching(func(o *spec.OperationInfo) bool { return !o.ChangesMembers && !o.MakesLeader })
}

// addLeaderOperations lists the operations of a cluster whose members are fixed.
func (c *Popover) addLeaderOperations(id consensus.NodeID) {
	for i, o := range c.Page.Side().Run.Protocol.Operations {
		if len(o.AppliesTo) == 0 {
			c.addOperation(i, consensus.None)
		} else {
			c.addOperation(i, id)
		}
	}
}

// transferTarget returns the node to which the menu of a node offers to transfer the leadership. That is the node itself,
// or the next voter if the node leads already.
func transferTarget(p *page.Page, id consensus.NodeID, members consensus.Membership) consensus.NodeID {
	if id != p.Side().Leader() {
		return id
	}
	nodes := p.Side().State().Nodes
	for i := range nodes {
		n := &nodes[(int(id)+i)%len(nodes)] // IDs begin at 1, so the search begins with the node after id
		if availability.IsRunning(n) && members.Kind(n.ID) == consensus.Voter {
			return n.ID
		}
	}
	return id
}

// fillAddNode asks what a new node should be.
func (c *Popover) fillAddNode(p *page.Page) {
	id := p.Actions.SpareNode()
	c.Kind = "add"
	c.QuestionLink = widget.NewQuestionLink(p.Workspace, questionIDByPage["add"])
	c.Title = texts.Get("pop.add.title", "node", id.String())
	for i, o := range p.Side().Run.Protocol.Operations {
		if slices.Contains(o.AppliesTo, consensus.NonMember) {
			c.addOperation(i, id)
		}
	}
}

// fillVoters lets the visitor choose the new voters, among the nodes that exist and those that can be added.
func (c *Popover) fillVoters(p *page.Page) {
	if !c.beginOperatorPage(p, "voters") {
		return
	}

	c.Title = texts.Get("pop.voters.title")
	c.Description = texts.Get("pop.voters.how")
	c.addVoterToggles(p)

	changes := p.Actions.VoterChanges()
	b := c.addButton("change-now", "", func() { p.Actions.Operate(changes...) })
	b.Class, b.Disabled = "main", len(changes) == 0
	c.addLeaveJointSetting(p)
}

// addVoterToggles adds a button for each node that can become a voter.
func (c *Popover) addVoterToggles(p *page.Page) {
	s := p.Side()
	// The list offers at least two new nodes, and always one more than are chosen.
	existing := len(s.State().Nodes)
	chosenNew := p.Popover.ChosenNodes.Minus(consensus.FirstNodes(existing)).Len()
	offered := existing + max(2, chosenNew+1)
	for _, id := range consensus.FirstNodes(min(offered, scenario.GrownNodesMax)).Members() {
		b := widget.Button{
			Name: "voter", Label: id.String(), Class: "toggle", Pressed: p.Popover.ChosenNodes.Has(id),
			Do: func() { p.Popover.ToggleChosenNode(id) },
		}
		b.Disabled = s.State().Removed.Has(id) && !b.Pressed
		if s.Node(id) == nil {
			b.Label = "+" + b.Label
		}
		c.Buttons = append(c.Buttons, b)
	}
}

// addLeaveJointSetting adds the option that decides how a joint configuration ends, if the algorithm has it.
func (c *Popover) addLeaveJointSetting(p *page.Page) {
	s := p.Side()
	if i := s.Run.Protocol.OptionIndexByPurpose(spec.PurposeAutoLeaveJoint); i >= 0 {
		label, description := wording.OptionLabel(&s.Run, i)
		const on, off = 1, 0
		addSetting(c, "option", []int64{on, off}, s.Option(i), func(v int64) (string, scenario.Action) {
			return wording.FormatOption(&s.Run, i, v),
				scenario.Action{Kind: scenario.SetOption, Text: s.Run.Protocol.Options[i].Name, Value: v}
		}, "label", label, "says", description)
	}
}
