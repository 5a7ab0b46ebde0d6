package components

import (
	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/live"
	"parley/web/page"
	"parley/web/texts"
)

// In a live room, some members may act on their own node only. The page shows what they may do, and explains why the
// rest is disabled.

// restrictToRights reduces the toolbar to what a member may do, and adds a button for their own node.
func (c *Acts) restrictToRights(p *page.Page, r *live.Room) {
	c.HidesClusterFaults = true
	c.CanRequest = c.CanRequest && r.Status.Rights >= frame.MayRequest
	id := r.MyNode()
	n := p.Side().Node(id)
	if n == nil {
		return
	}
	labelKey := "pop.crash"
	if !n.Up {
		labelKey = "pop.restart"
	}
	c.OwnNodeLabel, c.OwnNodeHint = texts.Get(labelKey+".mine", "node", id.String()), texts.Get(labelKey+".says", "node", id.String())
}

// restrictToRights disables the buttons and settings that a member may not use, and shows the reason.
func (c *Popover) restrictToRights(p *page.Page, r *live.Room) {
	s := p.Side()
	kind, node, peer := scenario.Crash, s.Selected.Node, consensus.None
	switch p.Popover.Kind {
	case page.PopoverClient:
		kind = scenario.Request
	case page.PopoverLink:
		kind, node, peer = scenario.Cut, s.Selected.Link[0], s.Selected.Link[1]
	case page.PopoverLinkTo:
		kind, node = scenario.Cut, p.Popover.From
	case page.PopoverMessage:
		kind = scenario.Drop
	case page.PopoverPartition:
		kind = scenario.Partition
	case page.PopoverService:
		kind = scenario.SetDial
	case page.PopoverOperate, page.PopoverAdd, page.PopoverVoters:
		kind, node = scenario.Operate, consensus.None
	case page.PopoverNode: // its buttons need the right to crash the node
	default:
		return
	}
	if why := r.WhyForbidden(scenario.Action{Kind: scenario.SetDial, Node: node, Peer: peer}); why != "" {
		c.disableSettings(why)
	}
	for i := range c.Buttons {
		button, buttonKind := &c.Buttons[i], kind
		switch button.Name {
		case "request":
			buttonKind = scenario.Request
		case "wipe", "destroy":
			buttonKind = scenario.Wipe
		case "lie":
			buttonKind = scenario.Liar
		}
		if why := r.WhyForbidden(scenario.Action{Kind: buttonKind, Node: node, Peer: peer}); why != "" && button.Name != "inspect" {
			button.Disabled, button.Description = true, why
			c.Description = why
		}
	}
}
