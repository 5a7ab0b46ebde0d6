package components

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/texts"
	"parley/web/view"
)

// Setting is a value of one node or link in the small panel, with the values that it can be set to.
type Setting struct {
	Name, Label, Description string
	Choices                  []Choice
	Disabled                 bool
	Set                      func(choice string)
}

// clockChoice is what the panel can set a clock to: an offset in nanoseconds, and a drift in parts per million.
type clockChoice struct {
	offset int64
	drift  int32
}

var clockChoices = []clockChoice{
	{}, {offset: 100e6}, {offset: 1e9}, {offset: 10e9}, {offset: -100e6}, {offset: -1e9}, {offset: -10e9},
	{drift: 10_000}, {drift: scenario.DriftMax}, {drift: -10_000}, {drift: -scenario.DriftMax},
}

// addNodeSettings adds the settings of a node: its latency to the others, its disk, and its clock.
func (c *Popover) addNodeSettings(id consensus.NodeID) {
	n := c.Side().Node(id)
	if len(c.Side().State().Nodes) > 1 {
		c.addDial("distance", scenario.Latency, id, consensus.None)
	}
	c.addDial("disk", scenario.DiskTime, id, consensus.None)
	addSetting(c, "clock", clockChoices, clockChoice{int64(n.Offset), n.Drift}, func(choice clockChoice) (string, scenario.Action) {
		return view.FormatSkew(consensus.Duration(choice.offset), choice.drift), scenario.Action{Kind: scenario.SetClock, Node: id, Value: choice.offset, Drift: choice.drift}
	}, "node", id.String())
}

// addLinkSettings adds the dials of both directions of a link.
func (c *Popover) addLinkSettings(a, b consensus.NodeID) {
	for _, d := range [...]scenario.Dial{scenario.Latency, scenario.Jitter, scenario.LossRate} {
		c.addDial("way", d, a, b)
		c.addDial("way", d, b, a)
	}
}

// addDial adds the setting for a dial of a link, or of a node if to is None.
func (c *Popover) addDial(name string, d scenario.Dial, from, to consensus.NodeID) {
	label, description := view.DialLabel(d)
	current := c.Side().Run.Dial(c.Side().State(), d, from, to)
	addSetting(c, name, dialStops(d), current, func(value int64) (string, scenario.Action) {
		return view.FormatDial(d, value), scenario.Action{Kind: scenario.Turn, Dial: d, Node: from, Peer: to, Value: value}
	}, "node", from.String(), "peer", to.String(), "dial", label, "says", description)
}

// addSetting adds a setting whose label is pop.NAME and whose explanation is pop.NAME.says. It offers some values and
// the current one. describe returns the title of a value, and the action that sets it. Lessons have no settings.
func addSetting[T comparable](c *Popover, name string, values []T, current T, describe func(T) (string, scenario.Action), args ...string) {
	p := c.Page
	if p.Lesson() != nil {
		return
	}
	if !slices.Contains(values, current) {
		values = append([]T{current}, values...)
	}
	s := Setting{Name: name, Label: texts.Get("pop."+name, args...), Description: texts.Get("pop."+name+".says", args...)}
	var actions []scenario.Action
	for i, value := range values {
		title, action := describe(value)
		s.Choices = append(s.Choices, Choice{Name: strconv.Itoa(i), Title: title, Chosen: value == current})
		actions = append(actions, action)
	}
	s.Set = func(choice string) { p.Adjust(actions[stopOf(actions, choice)]) }
	c.Settings = append(c.Settings, s)
}

// disableSettings disables all settings, and says why.
func (c *Popover) disableSettings(why string) {
	for i := range c.Settings {
		c.Settings[i].Disabled, c.Settings[i].Description = true, why
	}
}
