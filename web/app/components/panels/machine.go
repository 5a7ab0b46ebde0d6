package panels

import (
	"slices"
	"strconv"

	"parley/consensus/spec"
	"parley/web/app/components/widget"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/text/forms"
	"parley/web/texts"
)

// Machine is the part of the settings that chooses the state machine, and how its reads are answered.
type Machine struct {
	*workspace.Workspace
	Machines         []widget.Choice
	Description      string          // what the machine is for
	Scenarios        []widget.Button // scenarios that are about the machine
	ReadModes        []widget.Choice // the ways in which the algorithm can answer reads
	ReadModeTradeoff string
}

func newMachine(w *workspace.Workspace) Machine {
	c := Machine{Workspace: w, Description: texts.Say(w.Side().Run.Machine.Description)}
	c.addMachines(w)
	c.addReadModes(w.Side())
	for _, e := range w.Library {
		if e.Machine == w.Side().Run.Machine.Name && w.Player.Offers(e.Engine) && !w.Traits().IsPlayedByOthers {
			c.Scenarios = append(c.Scenarios, widget.Button{
				Name: e.Name, Label: player.AlgorithmTitle(e.Engine), Description: texts.Say(e.Summary),
			})
		}
	}
	return c
}

// addReadModes lists the read modes. The name of each choice is the index of its option. Reads through the log need no
// option, and have the name "".
func (c *Machine) addReadModes(s *player.Side) {
	if s.Run.Protocol.OptionIndexByPurpose(spec.PurposeReadMode) < 0 {
		return
	}
	chosenMode := forms.ReadOption(&s.Run, s.State())
	c.ReadModes = []widget.Choice{{Name: "", Title: texts.Get("store.reads.log"), Chosen: chosenMode < 0}}
	c.ReadModeTradeoff = texts.Get("store.reads.log.says")
	for i, o := range s.Run.Protocol.Options {
		if o.Purpose == spec.PurposeReadMode {
			c.ReadModes = append(c.ReadModes, widget.Choice{Name: strconv.Itoa(i), Title: texts.Say(o.Label), Chosen: i == chosenMode})
		}
		if i == chosenMode {
			c.ReadModeTradeoff = texts.Say(o.Tradeoff)
		}
	}
}

// ChooseReadMode chooses how reads are answered from now on.
func (c *Machine) ChooseReadMode(name string) {
	s := c.Side()
	option := widget.ParseIndex(s.Run.Protocol.Options, name)
	value := int64(1)
	if name == "" {
		option = s.Run.Protocol.OptionIndexByPurpose(spec.PurposeReadMode)
		value = 0
	}
	c.Actions.SetOptions(forms.OptionsWith(&s.Run, s.State(), option, value))
}

// addMachines lists the state machines that can be chosen, and says why if an algorithm rules some out.
func (c *Machine) addMachines(w *workspace.Workspace) {
	current := w.Side().Run.Machine
	if !w.Traits().ChoosesMachine || len(w.Player.Machines) == 0 {
		c.Machines = []widget.Choice{{Name: current.Name, Title: texts.Say(current.Title), Chosen: true}}
		return
	}
	for i := range w.Player.Machines {
		machine := &w.Player.Machines[i]
		k := slices.IndexFunc(w.Player.Sides, func(s *player.Side) bool { return !w.Player.Fits(s.Algorithm(), machine) })
		if k < 0 {
			c.Machines = append(c.Machines, widget.Choice{Name: machine.Name, Title: texts.Say(machine.Title), Chosen: machine.Name == current.Name})
		} else {
			c.Description = texts.Join(texts.Say(current.Description), texts.Get("store.only-keys", "algorithm", w.Player.Title(w.Player.Sides[k].Algorithm())))
		}
	}
}
