package components

import (
	"strconv"

	"github.com/vugu/vugu"

	"parley/consensus"
	"parley/web/page"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// Commands is the panel that sends commands to the replicated state machine. It also shows the machine's contents and
// the latest requests of clients.
type Commands struct {
	*page.Page
	CanSend       bool // commands can be sent
	Machines      []Choice
	Description   string   // what the machine is for
	Stories       []Button // scenarios that are about the machine
	Commands      []Choice
	Params        []Param
	Typing        bool     // any command can be typed
	CommandHelp   string   // what the command does, and what it refuses
	Reads         []Choice // the ways in which the algorithm can answer reads
	ReadsCost     string   // what the chosen way cures and costs
	ContentsTitle string   // the heading of Contents, which names the node
	Contents      []view.RowGroup
	Ops           []Operation
}

// Param is a parameter of the command.
type Param struct {
	ID, Label, Description, Example string
	Flag                            bool
	*view.Field
}

// Submit sends the command.
func (c *Commands) Submit(event vugu.DOMEvent) {
	event.PreventDefault()
	c.SendCommand()
}

// ButtonLabel returns the label of a command's button.
func (c *Commands) ButtonLabel(o Choice) string {
	if o.Name == page.AnyCommand {
		return o.Title
	}
	return o.Name
}

func newCommands(p *page.Page) Commands {
	s := p.Side()
	machine, chosen := s.Run.Machine, p.Command()
	c := Commands{Page: p, CanSend: p.Player.Phase == player.Running && len(s.State().Clients) > 0, Machines: machineChoices(p), Description: texts.Say(machine.Description)}
	for _, e := range p.Library {
		if e.Machine == machine.Name && p.Player.Offers(e.Engine) {
			c.Stories = append(c.Stories, Button{Name: e.Name, Label: player.AlgorithmTitle(e.Engine), Description: texts.Say(e.Summary)})
		}
	}
	for i := range machine.Commands {
		if command := &machine.Commands[i]; !command.Clock {
			c.Commands = append(c.Commands, Choice{command.Name, command.Usage(), command == chosen})
		}
	}
	c.Commands = append(c.Commands, Choice{page.AnyCommand, texts.Get("store.other"), chosen == nil})
	if c.Typing = chosen == nil; c.Typing {
		c.CommandHelp = texts.Or("store.other.says."+s.Run.Protocol.Name, texts.Get("store.other.says"))
	} else {
		c.CommandHelp = texts.Say(chosen.Description)
		if chosen.Refuses != "" {
			c.CommandHelp = texts.Get("store.refuses", "says", c.CommandHelp, "what", texts.Say(chosen.Refuses))
		}
		for i := range chosen.Params {
			info := &chosen.Params[i]
			param := Param{ID: "param-" + info.Name, Label: view.Label(texts.Say(info.Name)), Description: texts.Say(info.Description), Flag: info.Kind == consensus.ParamFlag, Field: p.Forms.Param(info)}
			if info.Word != "" {
				param.Example = texts.Get("store.optional")
			}
			c.Params = append(c.Params, param)
		}
	}
	c.offerReads(s)
	if id := s.ShownNode(); id != consensus.None {
		s.Examine(id, 0) // the answer is shown with the next render
		if s.Detail.Node == id {
			c.ContentsTitle, c.Contents = texts.Get("store.holds", "node", id.String()), s.Run.MachineState(&s.Detail)
		}
	}
	c.Ops = lastOperations(p, opsFew)
	return c
}

// offerReads lists the kinds of reads. Each is named by the index of its option. Reads through the log need no option.
func (c *Commands) offerReads(s *player.Side) {
	if s.Run.Protocol.OptionFor(consensus.ChoosesReads) < 0 {
		return
	}
	kind := s.Run.ReadKind(s.State())
	c.Reads, c.ReadsCost = []Choice{{"", texts.Get("store.reads.log"), kind < 0}}, texts.Get("store.reads.log.says")
	for i, o := range s.Run.Protocol.Options {
		if o.Purpose == consensus.ChoosesReads {
			c.Reads = append(c.Reads, Choice{strconv.Itoa(i), texts.Say(o.Label), i == kind})
		}
		if i == kind {
			c.ReadsCost = texts.Say(o.Tradeoff)
		}
	}
}

// ChooseReads chooses how reads are answered from now on.
func (c *Commands) ChooseReads(name string) {
	s := c.Side()
	option, value := stopOf(s.Run.Protocol.Options, name), int64(1)
	if name == "" {
		option, value = s.Run.Protocol.OptionFor(consensus.ChoosesReads), 0
	}
	c.SetOptions(s.Run.OptionsWith(s.State(), option, value))
}

// machineChoices returns the state machines that can be chosen.
func machineChoices(p *page.Page) (list []Choice) {
	current := p.Side().Run.Machine
	if p.Room() != nil || len(p.Player.Machines) == 0 {
		return []Choice{{current.Name, texts.Say(current.Title), true}}
	}
	for i := range p.Player.Machines {
		machine := &p.Player.Machines[i]
		list = append(list, Choice{machine.Name, texts.Say(machine.Title), machine.Name == current.Name})
	}
	return list
}
