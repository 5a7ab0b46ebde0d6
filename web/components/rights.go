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

// limit reduces the toolbar to what a member may do, and adds a button for their own node.
func (c *Acts) limit(p *page.Page, r *live.Room) {
	c.Limited = true
	c.CanRequest = c.CanRequest && r.Now.Rights >= frame.MayAsk
	id := r.Seat()
	n := p.Side().Node(id)
	if n == nil {
		return
	}
	name := "pop.crash"
	if !n.Up {
		name = "pop.restart"
	}
	c.Mine, c.MineHint = texts.Get(name+".mine", "node", id.String()), texts.Get(name+".says", "node", id.String())
}

// limit disables what a member may not do, and says why.
func (c *Popover) limit(p *page.Page, r *live.Room) {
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
		kind = scenario.Turn
	case page.PopoverOperate, page.PopoverAdd, page.PopoverVoters:
		kind, node = scenario.Operate, consensus.None
	case page.PopoverNode:
	default:
		return
	}
	if why := r.WhyForbidden(scenario.Action{Kind: scenario.Turn, Node: node, Peer: peer}); why != "" {
		c.disableSettings(why)
	}
	for i := range c.Acts {
		a, kind := &c.Acts[i], kind
		switch a.Name {
		case "request":
			kind = scenario.Request
		case "wipe", "destroy":
			kind = scenario.Wipe
		case "lie":
			kind = scenario.Liar
		}
		if why := r.WhyForbidden(scenario.Action{Kind: kind, Node: node, Peer: peer}); why != "" && a.Name != "inspect" {
			a.Disabled, a.Description = true, why
			c.Description = why
		}
	}
}
