package components

import (
	"cmp"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/page"
	"parley/web/app/player"
	"parley/web/render/view"
	"parley/web/texts"
)

// Dials is the drawer with the settings of the run.
type Dials struct {
	*page.Page
	Groups []DialGroup
}

// DialGroup is a group of dials.
type DialGroup struct {
	Title, Description string
	StartsClosed       bool
	HasLinkedOption    bool // the run's link names an option of this group, so the group is open
	Presets            []Button
	Dials              []Dial
}

// Dial is one setting. It is a switch, a list of choices, or a field for the exact value with a slider if
// LastStop is not 0.
type Dial struct {
	ID, Label, Description, Text, Problem string
	Tradeoff, Source                      string
	Question                              QuestionLink
	IsSwitch, IsOn                        bool
	Choices                               []Choice
	SliderStop, LastStop                  int               // the position of the slider, and its highest position
	OnEdit, OnCommit                      func(text string) // handle typing in the field, and its final value
	OnSlide, OnSlideEnd                   func(stop string) // handle a move of the slider, and its release
}

func newDials(p *page.Page) Dials {
	s := p.Side()
	c := Dials{Page: p}
	for _, g := range [...]struct {
		title string
		dials []scenario.Dial
	}{
		{"dials.network", []scenario.Dial{
			scenario.Latency, scenario.Jitter, scenario.LossRate, scenario.Copies, scenario.Reorder, scenario.Bandwidth,
		}},
		{"dials.disk", []scenario.Dial{scenario.DiskTime, scenario.TornTail}},
		{"dials.processors", []scenario.Dial{scenario.Processor}},
		{"dials.clients", []scenario.Dial{scenario.Patience, scenario.Pace, scenario.Service}},
	} {
		group := DialGroup{Title: texts.Get(g.title)}
		for _, d := range g.dials {
			if d != scenario.Service || s.Run.Machine.Service.Name != "" {
				group.Dials = append(group.Dials, newDial(p, d))
			}
		}
		c.Groups = append(c.Groups, group)
	}
	if len(s.Run.Protocol.Options) > 0 {
		c.Groups = append(c.Groups, optionGroups(p)...)
	}
	return c
}

// SetSwitch turns a switch on or off.
func (d Dial) SetSwitch(on bool) {
	if on {
		d.OnCommit("on")
	} else {
		d.OnCommit("off")
	}
}

// optionGroups returns the presets and the options of the algorithm. The first group has the presets, and the options
// that name no group.
func optionGroups(p *page.Page) []DialGroup {
	protocol := p.Side().Run.Protocol
	buttons, activePreset := presetButtons(p)
	groups := []DialGroup{{Title: texts.Get("dials.timing", "algorithm", player.AlgorithmTitle(protocol.Name)), Presets: buttons}}
	if activePreset != nil {
		groups[0].Description = texts.Say(activePreset.Description)
	}
	for i, o := range protocol.Options {
		title := cmp.Or(texts.Say(o.Group), groups[0].Title)
		groupIndex := slices.IndexFunc(groups, func(g DialGroup) bool { return g.Title == title })
		if groupIndex < 0 {
			groupIndex = len(groups)
			groups = append(groups, DialGroup{Title: title, StartsClosed: true})
		}
		dial := newOption(p, i)
		if activePreset != nil {
			citePreset(&dial, activePreset, o.Name)
		}
		group := &groups[groupIndex]
		group.Dials = append(group.Dials, dial)
		group.HasLinkedOption = group.HasLinkedOption || o.Name == p.NamedByLink
	}
	return groups
}

// presetButtons returns a button for each preset of the algorithm. active is the preset whose values the run has, or nil.
func presetButtons(p *page.Page) (buttons []Button, active *consensus.Preset) {
	s := p.Side()
	for _, preset := range s.Run.Protocol.Presets {
		values := s.Run.Protocol.Defaults()
		for _, v := range preset.Values {
			values[s.Run.OptionIndex(v.Option)] = v.Value
		}
		isActive := slices.Equal(values, s.Run.Options(s.State()))
		if isActive {
			active = &preset
		}
		buttons = append(buttons, Button{
			Name: preset.Name, Label: texts.Say(preset.Title), Description: texts.Say(preset.Description),
			Pressed: isActive, Do: func() { p.SetOptions(values) },
		})
	}
	return buttons, active
}

// citePreset names the preset as the source of the option's value, if the preset sets that option.
func citePreset(d *Dial, preset *consensus.Preset, option string) {
	for _, v := range preset.Values {
		if v.Option == option {
			d.Source = texts.Get("list.value", "name", texts.Say(preset.Title), "value", texts.Say(v.Source))
		}
	}
}

// newDial returns the setting for a dial of the World.
func newDial(p *page.Page, d scenario.Dial) Dial {
	s := p.Side()
	field := p.Forms.Dials[d]
	label, description := view.DialLabel(texts.Page(), d)
	value := s.Dial(d)
	dial := Dial{ID: "dial-" + d.String(), Label: label, Description: description, Text: field.Text, Problem: field.Problem}
	if !field.Dirty {
		dial.Text = formatForDisplay(scenario.FormatDial(d, value))
	} else if typed, err := view.ParseDial(texts.Page(), d, field.Text); err == nil {
		value = typed
	}
	stops := dialStops(d)
	dial.SliderStop, dial.LastStop = stopBelow(stops, value), len(stops)-1
	dial.OnEdit = p.Forms.Dials[d].Edit
	dial.OnCommit = func(text string) { p.TurnDial(d, text) }
	// While the slider moves, the field shows its value. The value is set when the visitor releases the slider.
	dial.OnSlide = func(stop string) {
		dial.OnEdit(formatForDisplay(scenario.FormatDial(d, stops[parseIndex(stops, stop)])))
	}
	dial.OnSlideEnd = func(stop string) { dial.OnCommit(scenario.FormatDial(d, stops[parseIndex(stops, stop)])) }
	return dial
}

// newOption returns the setting for option i of the algorithm.
func newOption(p *page.Page, i int) Dial {
	s := p.Side()
	field := p.Forms.Options[i]
	info := &s.Run.Protocol.Options[i]
	label, description := s.Run.OptionLabel(i)
	dial := Dial{ID: "option-" + info.Name, Label: label, Description: description, Text: field.Text, Problem: field.Problem}
	dial.Tradeoff, dial.Source = texts.Say(info.Tradeoff), texts.Say(info.Source)
	dial.Question = questionLink(p, info.Name)
	dial.IsSwitch, dial.IsOn = info.Unit == "on", s.Option(i) != 0
	if info.Unit == "node" {
		dial.Choices = nodeOptionChoices(s, i)
	}
	if !field.Dirty {
		dial.Text = formatForDisplay(scenario.FormatOption(info, s.Option(i)))
		if dial.Problem == "" {
			dial.Problem = s.Run.QuorumIssue(s.State(), i)
		}
	}
	dial.OnEdit = p.Forms.Options[i].Edit
	dial.OnCommit = func(text string) { p.SetOption(i, text) }
	dial.OnSlide, dial.OnSlideEnd = dial.OnEdit, dial.OnCommit
	return dial
}

// nodeOptionChoices returns the choices for option i, whose value is a node, or 0 for none.
func nodeOptionChoices(s *player.Side, i int) (list []Choice) {
	current := s.Option(i)
	for v := range max(current, int64(len(s.State().Nodes))) + 1 {
		list = append(list, Choice{strconv.FormatInt(v, 10), s.Run.FormatOption(i, v), v == current})
	}
	return list
}

// formatForDisplay takes a value in the syntax of scripts. It puts a narrow space before the unit, and writes µ for micro.
func formatForDisplay(value string) string {
	for i := range len(value) {
		if c := value[i]; c != '-' && c != '.' && (c < '0' || c > '9') {
			if i == 0 {
				return value
			}
			unit := value[i:]
			if unit == "us" {
				unit = "µs"
			}
			return value[:i] + "\u202f" + unit
		}
	}
	return value
}

// dialStops returns the values at which the slider of a dial stops.
func dialStops(d scenario.Dial) []int64 {
	const ms, million = int64(consensus.Millisecond), int64(scenario.Million)
	switch d {
	case scenario.Patience:
		return []int64{20 * ms, 50 * ms, 100 * ms, 200 * ms, 500 * ms, 1000 * ms, 2000 * ms, 5000 * ms, 10000 * ms}
	case scenario.Pace:
		return []int64{0, 1000, 2000, 5000, 10_000, 20_000, 50_000, 100_000, 200_000, 500_000, 1_000_000}
	case scenario.Service:
		return []int64{scenario.ServiceNone, scenario.ServiceOpen, scenario.ServiceFenced}
	case scenario.Processor:
		return []int64{0, ms / 100, ms / 10, ms / 2, ms, 2 * ms, 5 * ms, 10 * ms}
	case scenario.Bandwidth:
		return []int64{0, 10, 100, 1000, 10_000, 100_000, 1_000_000}
	case scenario.DiskTime:
		return []int64{
			0, ms / 10, ms / 5, ms / 2, ms, 2 * ms, 5 * ms, 10 * ms, 20 * ms, 50 * ms,
			100 * ms, 500 * ms, 3000 * ms, 10_000 * ms,
		}
	case scenario.Latency, scenario.Jitter:
		return []int64{0, ms, 2 * ms, 5 * ms, 10 * ms, 20 * ms, 50 * ms, 100 * ms, 200 * ms, 500 * ms, 1000 * ms}
	}
	// The other dials are probabilities, in parts per million.
	return []int64{
		0, million / 100, million / 50, million / 20, million / 10, million / 5,
		million * 3 / 10, million / 2, million * 3 / 4, million,
	}
}

// stopBelow returns the index of the last stop that is not greater than a value.
func stopBelow(stops []int64, value int64) int {
	firstAbove, _ := slices.BinarySearch(stops, value+1)
	return max(0, firstAbove-1)
}

// parseIndex converts the value of a slider or a list to a valid index into items.
func parseIndex[T any](items []T, text string) int {
	i, _ := strconv.Atoi(text)
	return max(0, min(i, len(items)-1))
}
