package page

import (
	"strings"

	"parley/consensus"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/texts"
)

// CommandPrefix begins the fragment of an address that runs a command: "#do=add-node". The site's search has such links.
const CommandPrefix = "do="

// commands returns what the Tools menu and the site's search offer, by name. The text "command.NAME" is the title of each.
func commands() map[string]func(*Page) {
	return map[string]func(*Page){
		"add-node":            (*Page).askForNewNode,
		"classes":             func(p *Page) { p.Classroom.ShowEarlierClasses() },
		"compare":             func(p *Page) { p.ToggleCompare() },
		"crash-leader":        func(p *Page) { p.Actions.CrashLeader() },
		"edit-logs":           func(p *Page) { p.LogEditor.Toggle() },
		"edit-script":         func(p *Page) { p.ScriptEditor.Toggle() },
		"embed":               (*Page).ToggleShare,
		"help":                (*Page).ToggleLegend,
		"load-implementation": inPlayground(func(p *Page) { p.EngineDialog.Toggle() }),
		"manual":              func(p *Page) { p.Delivery.Toggle() },
		"new-run":             func(p *Page) { p.Selection.TogglePopover(workspace.PopoverNewRun) },
		"open-file":           inPlayground(func(p *Page) { p.Selection.TogglePopover(workspace.PopoverOpenFile) }),
		"own-problem":         inPlayground(func(p *Page) { p.LogEditor.Show() }),
		"practice":            inPlayground(func(p *Page) { p.Course.OpenPractice("") }),
		"request":             func(p *Page) { p.Requests.SendWrite(consensus.None) },
		"room":                func(p *Page) { p.Classroom.Dialog.Toggle() },
		"rules":               func(p *Page) { p.ShowTab(workspace.TabRules) },
		"settings":            func(p *Page) { p.ShowTab(workspace.TabParameters) },
		"share":               (*Page).ToggleShare,
		"slow-link":           func(p *Page) { p.Selection.AskForNetworkLink() },
		"split":               func(p *Page) { p.Selection.TogglePopover(workspace.PopoverPartition) },
		"type-command":        func(p *Page) { p.Requests.AskForCommand() },
		"test":                inPlayground(func(p *Page) { p.Tests.Toggle() }),
		"what-if":             (*Page).AskWhatIf,
	}
}

// inPlayground wraps a command that cannot run while the nodes are in tabs.
func inPlayground(command func(*Page)) func(*Page) {
	return func(p *Page) {
		if !p.NeedsPlayground(func() { command(p) }) {
			command(p)
		}
	}
}

// RunCommand runs a command as soon as a run is open. It reports whether there is a command with that name. Besides those of
// the menu, there are "open/ALGORITHM" and "open/ALGORITHM/PRESET", to which the site's systems link.
func (p *Page) RunCommand(name string) bool {
	command, ok := commands()[name]
	if system, opens := strings.CutPrefix(name, "open/"); opens {
		algorithm, preset, _ := strings.Cut(system, "/")
		command = inPlayground(func(p *Page) { p.NewRuns.OpenSystem(algorithm, preset) })
		ok = true
	}

	p.Popover.Close()
	p.waitingCommand = ""
	if ok && p.Player.Phase() == player.Running {
		command(p)
	} else if ok {
		p.waitingCommand = name
	}
	return ok
}

// runWaitingCommand runs the command that has waited for a run. Any run will do, so replacing one does not cancel it.
func (p *Page) runWaitingCommand(e workspace.Event) {
	if _, isShown := e.(workspace.RunShown); isShown && p.waitingCommand != "" {
		p.RunCommand(p.waitingCommand)
	}
}

func (p *Page) askForNewNode() {
	if p.Actions.CanAddNode() {
		p.Selection.TogglePopover(workspace.PopoverAddNode)
	} else {
		p.Player.Fail(texts.Get("notice.fixed-members"))
	}
}

// ToggleLegend opens or closes the legend. It pauses a run of the visitor's own, so that the symbols stay visible. Lessons
// go on, because they have no button to play.
func (p *Page) ToggleLegend() {
	p.Selection.TogglePopover(workspace.PopoverLegend)
	hasPlayButton := p.Course.Lesson() == nil
	if p.Popover.Kind == workspace.PopoverLegend && p.Traits().CanSimulate && hasPlayButton {
		p.Player.Pause()
	}
}
