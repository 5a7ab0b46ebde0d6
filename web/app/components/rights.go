package components

import (
	"parley/consensus/sim/scenario"
	"parley/web/app/live"
	"parley/web/app/page"
	"parley/web/app/workspace"
)

// In a live room, some members may act on their own node only. The page shows what they may do, and explains why the
// rest is disabled.

// restrictToRights disables the buttons and settings that a member may not use, and shows the reason.
func (c *Popover) restrictToRights(p *page.Page, r *live.Room) {
	action, ok := popoverAction(p)
	if !ok {
		return
	}

	whyForbidden := func(kind scenario.ActionKind) string {
		return r.WhyForbidden(scenario.Action{Kind: kind, Node: action.Node, Peer: action.Peer, Message: action.Message})
	}
	if why := whyForbidden(scenario.SetParameter); why != "" {
		c.disableSettings(why)
	}
	if why := whyForbidden(scenario.Request); why != "" && c.Command.IsShown() {
		c.Command.Disabled, c.Description = true, why
	}

	for i := range c.Buttons {
		button := &c.Buttons[i]
		kind := action.Kind
		switch button.Name {
		case "inspect", "viewpoint": // they change nothing
			continue
		case "request", "propose":
			kind = scenario.Request
		case "wipe", "destroy":
			kind = scenario.Wipe
		case "lie":
			kind = scenario.Byzantine
		}

		if why := whyForbidden(kind); why != "" {
			button.Disabled, button.Description = true, why
			c.Description = why
		}
	}
}

// popoverAction returns an action that needs the same rights as most buttons of the open popover. ok is false if rights
// do not restrict that popover.
func popoverAction(p *page.Page) (action scenario.Action, ok bool) {
	selected := p.Side().Selected
	switch p.Popover.Kind {
	case workspace.PopoverNode:
		return scenario.Action{Kind: scenario.Crash, Node: selected.Node}, true
	case workspace.PopoverClient, workspace.PopoverProposal:
		return scenario.Action{Kind: scenario.Request, Node: selected.Node}, true
	case workspace.PopoverNetworkLink:
		return scenario.Action{Kind: scenario.Cut, Node: selected.NetworkLink[0], Peer: selected.NetworkLink[1]}, true
	case workspace.PopoverPeerChoice:
		return scenario.Action{Kind: scenario.Cut, Node: p.Popover.Node}, true
	case workspace.PopoverMessage:
		return scenario.Action{Kind: scenario.Drop, Message: selected.Message}, true
	case workspace.PopoverPartition:
		return scenario.Action{Kind: scenario.Partition, Node: selected.Node}, true
	case workspace.PopoverService:
		return scenario.Action{Kind: scenario.SetParameter, Node: selected.Node}, true
	case workspace.PopoverOperations, workspace.PopoverAddNode, workspace.PopoverVoters:
		return scenario.Action{Kind: scenario.Operate}, true
	}
	return scenario.Action{}, false
}
