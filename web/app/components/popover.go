package components

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/components/widget"
	"parley/web/app/page"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/picture/scene"
	"parley/web/render/text/inspect"
	"parley/web/texts"
)

// Popover is the floating panel for a clicked object or button. Each kind fills only the fields that it needs.
type Popover struct {
	*page.Page
	Open bool
	// Kind selects the layout: "node", "client", "propose", "message", "link", "link-to", "partition", "lie", "looked" (a description of the
	// selected object), "step", "operate", "add", "voters", "variants", "new", "branches", "tools", "file", "help" or "legend".
	Kind               string
	Title, Description string
	Details            []string        // lines below Description: what the selected object waits for, or stores
	Tabs               []widget.Button // the pages of a node's menu
	Buttons            []widget.Button
	RareButtons        []string // the names of the Buttons that are folded under More, along with the Settings
	Command            Command  // not a pointer: the renderer would replace the form, and lose the focus, when its address changes
	Sections           []Section
	Settings           []Setting
	SweepAddress       string   // of the figure of a sweep
	Findings           []string // the sentences above that figure
	Shortcuts          []page.KeyHelp
	QuestionLink       widget.QuestionLink // the link to a /why page, shown below a node's operations
	Legend             []scene.LegendRow
}

// Section is a part of a long list of buttons.
type Section struct {
	Heading string
	Buttons []widget.Button
}

// formNodesMax is the largest cluster that the form offers. The template cannot import the constant.
const formNodesMax = scenario.ShownNodesMax

func newPopover(p *page.Page) Popover {
	c := Popover{Page: p}
	if p.Player.Phase() != player.Running && p.Popover.Kind != workspace.PopoverHelp {
		return c
	}

	c.Open = true
	switch p.Popover.Kind {
	case workspace.PopoverNode:
		c.fillNode(p)
	case workspace.PopoverOperations:
		c.fillOperations(p)
	case workspace.PopoverAddNode:
		c.fillAddNode(p)
	case workspace.PopoverVoters:
		c.fillVoters(p)
	case workspace.PopoverClient:
		c.fillClient(p)
	case workspace.PopoverProposal:
		c.fillProposal(p)
	case workspace.PopoverService:
		c.fillService(p)
	case workspace.PopoverEntry:
		c.fillEntry(p)
	case workspace.PopoverStep:
		c.fillStep(p)
	case workspace.PopoverMessage:
		c.fillMessage(p)
	case workspace.PopoverNetworkLink:
		c.fillNetworkLink(p)
	case workspace.PopoverPeerChoice:
		c.fillPeerChoice(p)
	case workspace.PopoverPartition:
		c.fillPartition(p)
	case workspace.PopoverLie:
		c.fillLie(p)
	case workspace.PopoverVariants:
		c.fillVariants(p)
	case workspace.PopoverNewRun:
		c.Kind = "new"
		c.Title = texts.Get("setup.title")
		c.Description = texts.Get("setup.says", "seed", seedText(p))
	case workspace.PopoverBranches:
		c.fillBranches(p)
	case workspace.PopoverTools:
		c.fillTools(p)
	case workspace.PopoverOpenFile: // a browser shows its file dialog only after a click, and the site's search leads here too
		c.Kind = "file"
		c.Title = texts.Get("command.open-file")
		c.Description = texts.Get("share.open-file.says")
		c.addButton("choose-file", "", p.ChooseFile).Class = "main"
	case workspace.PopoverHelp:
		c.Kind = "help"
		c.Title = texts.Get("help.title")
		c.Description = texts.Get("help.says")
		c.Shortcuts = page.KeyHelpRows()
	case workspace.PopoverLegend:
		c.fillLegend(p)
	default:
		c.Open = false
	}

	if p.Popover.SymbolExplanation != "" {
		c.Description = p.Popover.SymbolExplanation
	}
	return c
}

// ShownButtons returns the buttons in the order of the screen: the common ones, More, and the rare ones if it is pressed.
func (c *Popover) ShownButtons() []widget.Button {
	if c.RareButtons == nil {
		return c.Buttons
	}
	menu := &c.Page.Popover
	var common []widget.Button
	more := []widget.Button{{
		Name: "more", Label: texts.Get("list.show-more"), Pressed: menu.ShowsMore, Do: menu.ToggleMore,
	}}
	for _, b := range c.Buttons {
		if !slices.Contains(c.RareButtons, b.Name) {
			common = append(common, b)
		} else if menu.ShowsMore {
			more = append(more, b)
		}
	}
	return append(common, more...)
}

// fillLegend lists what the symbols on the scene mean, and adds a button for the keyboard help.
func (c *Popover) fillLegend(p *page.Page) {
	s := p.Scene(p.Side())
	c.Kind = "legend"
	c.Title = texts.Get("legend.title")
	c.Description = texts.Get("legend.says")
	c.Legend = scene.Legend(&s, p.IsPanelVisible(workspace.TabLogs))
	if l := p.Course.Lesson(); l == nil || l.HasTask() {
		c.Buttons = append(c.Buttons, widget.Button{
			Name: "keys", Label: texts.Get("help.title"), Description: texts.Get("help.says"),
			Do: func() { p.Selection.TogglePopover(workspace.PopoverHelp) },
		})
	}
}

// seedText returns the seed of the run that is shown.
func seedText(p *page.Page) string { return strconv.FormatUint(p.Side().Run.Setup.Seed, 10) }

// addButton adds a button whose label is the text pop.NAME and whose explanation is the text pop.NAME.says.
// placeholders has the names and values for these texts, in turn.
func (c *Popover) addButton(name, shortcut string, do func(), placeholders ...string) *widget.Button {
	c.Buttons = append(c.Buttons, widget.Button{
		Name: name, Label: texts.Get("pop."+name, placeholders...), Description: c.Side().Run.Lang.Get("pop."+name+".says", placeholders...),
		Shortcut: shortcut, Do: do,
	})
	return &c.Buttons[len(c.Buttons)-1]
}

// addAction is addButton for a button that applies an action, and has no shortcut.
func (c *Popover) addAction(name string, a scenario.Action, placeholders ...string) *widget.Button {
	p := c.Page
	return c.addButton(name, "", func() { p.Actions.Act(a) }, placeholders...)
}

// disableAll disables all buttons and settings that would change the run. It leaves the Inspect button and the
// buttons in Sections enabled. It does nothing in the legend, in the Tools menu, for a step, or if there is nothing to disable.
func (c *Popover) disableAll(reason string) {
	if c.Command.IsShown() {
		c.Command.Disabled, c.Description = true, reason
	}
	hasActions := slices.ContainsFunc(c.Buttons, func(b widget.Button) bool { return b.Name != "inspect" })
	if !hasActions || c.Legend != nil || c.Kind == "tools" || c.Kind == "step" {
		return
	}
	c.Description = reason
	c.disableSettings(reason)
	for i := range c.Buttons {
		if button := &c.Buttons[i]; button.Name != "inspect" && button.Name != "viewpoint" {
			button.Disabled, button.Description = true, reason
		}
	}
}

// fillEntry describes a log entry. There are no actions on entries.
func (c *Popover) fillEntry(p *page.Page) {
	c.describeSelection(p)
	c.addButton("inspect", "", p.Selection.Inspect)
}

// describeSelection fills in the inspector's description of the selected object, and returns it.
func (c *Popover) describeSelection(p *page.Page) inspect.Inspection {
	inspection := inspect.Pick(&p.Side().Run, p.Side().Cursor, p.Side().Selected, nil)
	c.Kind, c.Title, c.Description, c.Details = "looked", inspection.Title, inspection.Description, inspection.Waits
	return inspection
}

// fillBranches lists the branches of the run.
func (c *Popover) fillBranches(p *page.Page) {
	c.Kind = "branches"
	c.Title = texts.Get("acts.branches")
	c.Description = texts.Get("acts.branches.says")
	for i, b := range p.History.Branches() {
		c.Buttons = append(c.Buttons, widget.Button{
			Name: "branch", Label: texts.Get("acts.branch", "n", strconv.Itoa(i+1), "time", widget.FormatRoundedDuration(b.Frontier)),
			SecondaryText: b.LastAction, Pressed: b.IsShown, Do: func() { p.History.OpenBranch(i) },
		})
	}
}

// toolLabel names a command as its button on a wide screen does.
func toolLabel(p *page.Page, command string) string {
	if command == "room" {
		return roomLabel(p)
	}
	return texts.Get("command." + command)
}

// fillTools lists the commands that have no button of their own. A narrow screen has fewer buttons.
func (c *Popover) fillTools(p *page.Page) {
	c.Kind, c.Title = "tools", texts.Get("top.tools")
	traits := p.Traits()
	hasLinks := len(p.Side().State().Nodes) > 1

	type tool struct {
		command   string
		isOffered bool
	}
	addGroup := func(heading string, tools []tool) {
		group := Section{Heading: heading}
		for _, t := range tools {
			if t.isOffered {
				group.Buttons = append(group.Buttons, widget.Button{
					Name: t.command, Label: toolLabel(p, t.command), Do: func() { p.RunCommand(t.command) },
				})
			}
		}
		if group.Buttons != nil {
			c.Sections = append(c.Sections, group)
		}
	}

	room := p.Classroom.Room()
	mayAct := room == nil || room.WhyCannotAct() == ""
	mayActOnAll := mayAct && !traits.HidesClusterFaults
	mayActOnLinks := mayActOnAll || mayAct && traits.OwnNode != consensus.None
	addGroup(texts.Get("top.tools.cluster"), []tool{
		{"split", mayActOnAll && hasLinks},
		{"slow-link", mayActOnLinks && hasLinks},
		{"add-node", mayActOnAll && p.Actions.CanAddNode()},
		{"edit-logs", p.Narrow && p.LogEditor.IsOffered()}, // a wide screen has a button under the logs
	})

	addGroup(texts.Get("top.tools.run"), []tool{
		{"new-run", traits.CanEdit},
		{"edit-script", traits.CanEdit},
		{"open-file", traits.CanEdit},
		{"room", p.Narrow && traits.HasRoomButton},
	})

	_, hasIncident := p.LastIncident(p.Side())
	addGroup(texts.Get("top.tools.test"), []tool{
		{"test", traits.CanEdit},
		{"what-if", hasIncident},
		{"compare", p.Narrow && traits.HasCompareButton},
		{"load-implementation", traits.CanEdit},
	})

	addGroup(texts.Get("top.tools.help"), []tool{{"help", true}})
}
