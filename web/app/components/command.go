package components

import (
	"strconv"

	"parley/consensus"
	"parley/web/app/components/widget"
	"parley/web/app/page"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
	"parley/web/render/text/forms"
	"parley/web/texts"
)

// Command is the form in which the visitor types a client's command, or a value to propose, and chooses the node that
// gets it.
type Command struct {
	*workspace.Workspace
	FieldLabel, TargetLabel, SubmitLabel string

	Suggestions []string
	Usage, Help string          // how the typed command is written, and what it does
	Targets     []widget.Choice // each is named by its NodeID
	Note        string          // warns that the command will wait, or change nothing
	Disabled    bool
}

// IsShown reports whether the form was filled in.
func (c *Command) IsShown() bool { return c.Workspace != nil }

// ChooseTarget chooses the node that gets the command.
func (c *Command) ChooseTarget(name string) {
	id, _ := strconv.Atoi(name)
	c.Popover.SetNode(consensus.NodeID(id))
}

// addNodes adds the nodes to Targets.
func (c *Command) addNodes(p *page.Page) {
	st := p.Side().State()
	for _, id := range consensus.FirstNodes(len(st.Nodes)).Minus(st.Removed).Members() {
		c.Targets = append(c.Targets, widget.Choice{Name: strconv.Itoa(int(id)), Title: workspace.NodeTitle(p.Side(), id), Chosen: id == p.Popover.Node})
	}
}

// newClientCommand returns the form for a command of a client.
func newClientCommand(p *page.Page, client consensus.NodeID) Command {
	c := Command{
		Workspace:  p.Workspace,
		FieldLabel: texts.Get("send.field"), TargetLabel: texts.Get("send.target"), SubmitLabel: texts.Get("send.submit"),
		Targets: []widget.Choice{{Name: "0", Title: texts.Get("send.any-node"), Chosen: p.Popover.Node == consensus.None}},
	}
	c.addNodes(p)
	c.Help = texts.Get("send.says")

	run := &p.Side().Run
	if p.Requests.IsSingleDecision() {
		for _, value := range view.ExampleValues[:2] {
			c.Suggestions = append(c.Suggestions, run.Proposal(value))
		}
	}
	for i := range run.Machine.Commands {
		if command := &run.Machine.Commands[i]; !command.FromClock {
			c.Suggestions = append(c.Suggestions, command.Example())
		}
	}

	typed := forms.NormalizeCommand(run, p.Forms.Command.Text)
	if _, isForSlot := run.Protocol.CutSlotCommand(typed); isForSlot {
		c.Usage = run.Protocol.SlotCommand + " SLOT VALUE"
		c.Help = texts.Get("send.slot")
	} else if command := run.Machine.Command(typed); command != nil {
		c.Usage = command.Usage()
		c.Help = texts.Say(command.Description)
		if command.Refusals != "" {
			c.Help = texts.Get("store.refuses", "says", c.Help, "what", texts.Say(command.Refusals))
		}
	}

	if !p.Side().IsClientIdle(int(client - consensus.ClientFirst)) {
		c.Note = texts.Get("send.queued", "client", run.Name(client))
	}
	return c
}

// fillProposal asks for a value, and for the node that proposes it.
func (c *Popover) fillProposal(p *page.Page) {
	c.Kind, c.Title = "propose", texts.Get("propose.title")
	c.Command = Command{
		Workspace: p.Workspace, Suggestions: view.ExampleValues[:],
		FieldLabel: texts.Get("propose.field"), TargetLabel: texts.Get("propose.target"), SubmitLabel: texts.Get("propose.submit"),
	}
	if id := p.Viewpoint(); id != consensus.None { // the titles of its peers would reveal their state
		c.Command.Targets = []widget.Choice{{Name: strconv.Itoa(int(id)), Title: p.Side().Run.Name(id), Chosen: true}}
	} else {
		c.Command.addNodes(p)
	}
	if n := p.Side().Node(p.Popover.Node); n != nil && view.KnowsDecision(n) {
		c.Command.Note = texts.Get("propose.decided", "node", p.Side().Run.Name(n.ID))
	}
	if p.Requests.CanStartOver() && p.Side().RequestCount() > 0 {
		c.addButton("start-over", "", func() { p.Requests.StartOverAndAsk(p.Viewpoint()) })
	}
}
