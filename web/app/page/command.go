package page

import (
	"slices"

	"parley/consensus"
	"parley/web/app/player"
	"parley/web/texts"
)

// CommandPrefix begins the fragment of an address that runs a command: "#do=add-node". The site's search has such links.
const CommandPrefix = "do="

// commands returns what the Tools menu and the site's search offer, by name. The text "command.NAME" is the title of each.
func commands() map[string]func(*Page) {
	return map[string]func(*Page){
		"add-node":            (*Page).askForNewNode,
		"compare":             (*Page).ToggleCompare,
		"crash-leader":        (*Page).CrashLeader,
		"embed":               (*Page).ToggleShare,
		"help":                (*Page).ToggleLegend,
		"load-implementation": func(p *Page) { p.EngineDialog.Toggle() },
		"new-run":             func(p *Page) { p.TogglePopover(PopoverNewRun) },
		"node-tab":            func(p *Page) { p.RoomDialog.Toggle() },
		"open-log":            func(p *Page) { p.TogglePopover(PopoverTraces) },
		"quiz":                func(p *Page) { p.Quiz.Toggle() },
		"request":             func(p *Page) { p.Requests.SendWrite(consensus.None) },
		"room":                func(p *Page) { p.RoomDialog.Toggle() },
		"rules":               func(p *Page) { p.ShowTab(TabRules) },
		"settings":            func(p *Page) { p.ShowTab(TabParameters) },
		"share":               (*Page).ToggleShare,
		"slow-link":           (*Page).askForNetworkLink,
		"split":               func(p *Page) { p.TogglePopover(PopoverPartition) },
		"test":                func(p *Page) { p.Tests.Toggle() },
	}
}

// RunCommand runs a command as soon as a run is open. It reports whether there is a command with that name.
func (p *Page) RunCommand(name string) bool {
	command, ok := commands()[name]
	p.Popover, p.pendingCommand = Popover{}, ""
	if ok && p.Player.Phase == player.Running {
		command(p)
	} else if ok {
		p.pendingCommand = name
	}
	return ok
}

// CanAddNode reports whether the run is simulated, and its algorithm can add a member.
func (p *Page) CanAddNode() bool {
	s := p.Side()
	return s.HasRun() && !p.Traits().IsReadOnly && slices.ContainsFunc(s.Run.Protocol.Operations, func(o consensus.OperationInfo) bool {
		return slices.Contains(o.AppliesTo, consensus.NonMember)
	})
}

func (p *Page) askForNewNode() {
	if p.CanAddNode() {
		p.TogglePopover(PopoverAddNode)
	} else {
		p.Player.Fail(texts.Get("notice.fixed-members"))
	}
}

// askForNetworkLink asks for the other end of a network link that begins at the selected node, the leader or N1.
func (p *Page) askForNetworkLink() {
	p.Popover.X, p.Popover.Y = noPosition, noPosition
	p.AskForPeer(max(p.selectedNodeOrLeader(), 1))
}
