package panels

import (
	"cmp"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/web/app/components/widget"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/text/forms"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Parameters is the page with the settings of the run: the state machine, the network, the options of the algorithm, and the rest.
type Parameters struct {
	*workspace.Workspace
	Machine Machine
	Groups  []ParameterGroup
}

// ParameterGroup is a group of parameters.
type ParameterGroup struct {
	Title, Description string
	StartsClosed       bool
	HasLinkedOption    bool // the run's link names an option of this group, so the group is open
	Presets            []widget.Button
	System             string   // the real system that the algorithm models
	Differences        []string // from that system, whatever the options are
	Parameters         []Parameter
}

// Parameter is one setting. It is a switch, or a field for the exact value with a slider if
// LastStop is not 0.
type Parameter struct {
	ID, Label, Description, Text, Problem string
	Tradeoff, Source                      string
	Question                              widget.QuestionLink
	Scenario                              string // shows what the option is for; "" if there is none
	Placeholder                           string // what an empty field means
	RestartNote                           string // says that the value applies only after a restart
	IsSwitch, IsOn                        bool
	SliderStop, LastStop                  int               // the position of the slider, and its highest position
	OnEdit, OnCommit                      func(text string) // handle typing in the field, and its final value
	OnSlide, OnSlideEnd                   func(stop string) // handle a move of the slider, and its release
}

// NewParameters returns the settings at the cursor. The focused side must have a run.
func NewParameters(w *workspace.Workspace) Parameters {
	s := w.Side()
	group := func(title string, startsClosed bool, parameters ...scenario.Parameter) ParameterGroup {
		g := ParameterGroup{Title: texts.Get(title), StartsClosed: startsClosed}
		for _, d := range parameters {
			machine := s.Run.Machine
			if (d != scenario.Service || machine.Service.Name != "") && (d != scenario.Contention || len(machine.ContendedLoad) > 0) {
				g.Parameters = append(g.Parameters, newParameter(w, d))
			}
		}
		return g
	}
	c := Parameters{Workspace: w, Groups: []ParameterGroup{group("dials.network", false, scenario.Latency, scenario.Jitter, scenario.LossRate)}}
	c.Machine = newMachine(w)
	if len(s.Run.Protocol.Options) > 0 {
		c.Groups = append(c.Groups, optionGroups(w)...)
	}
	c.Groups = append(c.Groups,
		group("dials.network-more", true, scenario.Copies, scenario.Reorder, scenario.Bandwidth),
		group("dials.disk", true, scenario.DiskTime, scenario.TornTail, scenario.Processor),
		group("dials.clients", true, scenario.Patience, scenario.Pace, scenario.Contention, scenario.Service))
	return c
}

// SetSwitch turns a switch on or off. An option that is turned on explains itself.
func (c *Parameters) SetSwitch(d Parameter, on bool) {
	if on {
		c.Selection.ExplainedKey = d.ID
		d.OnCommit("on")
	} else {
		d.OnCommit("off")
	}
}

// optionGroups returns the presets and the options of the algorithm. The first group has any presets and differences
// from a real system, and the last one the options that name no group.
func optionGroups(w *workspace.Workspace) []ParameterGroup {
	protocol := w.Side().Run.Protocol
	buttons, activePreset := presetButtons(w)
	differencesKey := "differences." + protocol.Name
	groups := []ParameterGroup{{
		Title:       texts.Get("dials.timing", "algorithm", player.AlgorithmTitle(protocol.Name)),
		Description: texts.Or(differencesKey, ""),
		Presets:     buttons,
	}}
	if differences := texts.Page().Items(differencesKey); differences != nil {
		groups[0].System = texts.Or("algorithm."+protocol.Name+".system", player.AlgorithmTitle(protocol.Name))
		differences = append(differences, texts.Get("differences.all"))
		groups[0].Differences = differences
	}
	if activePreset != nil {
		groups[0].Description = texts.Join(texts.Say(activePreset.Description), groups[0].Description)
	}

	ungrouped := ParameterGroup{Title: texts.Get("dials.options"), StartsClosed: true}
	values := forms.Options(&w.Side().Run, w.Side().State())
	for i, o := range protocol.Options {
		group := &ungrouped
		if title := texts.Say(o.Group); title != "" {
			index := slices.IndexFunc(groups, func(g ParameterGroup) bool { return g.Title == title })
			if index < 0 {
				index = len(groups)
				groups = append(groups, ParameterGroup{Title: title, StartsClosed: index > 1})
			}
			group = &groups[index]
		}

		parameter := newOption(w, i)
		if activePreset != nil {
			citePreset(&parameter, activePreset, o.Name, values[i])
		}
		group.Parameters = append(group.Parameters, parameter)
		group.HasLinkedOption = group.HasLinkedOption || o.Name == w.NamedByLink
	}

	if len(groups) == 1 { // so few options need no headings
		groups[0].Parameters = ungrouped.Parameters
		return groups
	}
	if ungrouped.Parameters != nil {
		groups = append(groups, ungrouped)
	}
	if buttons == nil && groups[0].Differences == nil {
		return groups[1:]
	}
	return groups
}

// presetButtons returns a button for each preset of the algorithm. active is the run's preset, or nil.
func presetButtons(w *workspace.Workspace) (buttons []widget.Button, active *spec.Preset) {
	s := w.Side()
	current := forms.Options(&s.Run, s.State())
	active = s.Run.Protocol.NearestPreset(current)

	for i := range s.Run.Protocol.Presets {
		preset := &s.Run.Protocol.Presets[i]
		values := s.Run.Protocol.ValuesWith(preset.Values)
		if slices.Equal(values, current) { // It may be the one that has the defaults.
			active = preset
		}
		buttons = append(buttons, widget.Button{
			Name: preset.Name, Label: texts.Say(preset.Title), Description: texts.Say(preset.Description),
			Pressed: preset == active, Do: func() { w.Actions.SetOptions(values) },
		})
	}

	// A preset with real times slows the run down, so there has to be a way back.
	if slices.ContainsFunc(s.Run.Protocol.Presets, func(p spec.Preset) bool { return p.RestoresTimes() }) {
		defaults := s.Run.Protocol.Defaults()
		buttons = append(buttons, widget.Button{
			Name: "defaults", Label: texts.Get("dials.defaults"), Description: texts.Get("dials.defaults.says"),
			Pressed: slices.Equal(defaults, current), Do: func() { w.Actions.SetOptions(defaults) },
		})
	}
	return buttons, active
}

// citePreset names the preset as the source of the option's value, if it comes from there.
func citePreset(d *Parameter, preset *spec.Preset, option string, value int64) {
	for _, v := range preset.Values {
		if v.Option == option && v.Value == value {
			d.Source = texts.Get("list.value", "name", texts.Say(preset.Title), "value", texts.Say(v.Source))
		}
	}
}

// newParameter returns the setting for a parameter of the World.
func newParameter(w *workspace.Workspace, d scenario.Parameter) Parameter {
	s := w.Side()
	field := w.Forms.Parameters[d]
	label, description := wording.ParameterLabel(texts.Page(), d)
	value := s.Parameter(d)
	parameter := Parameter{ID: "dial-" + d.String(), Label: label, Description: description, Text: field.Text, Problem: field.Problem}

	if !field.Dirty {
		parameter.Text = formatForDisplay(scenario.FormatParameter(d, value))
		if d == scenario.Bandwidth && value == 0 {
			parameter.Text = wording.FormatParameter(texts.Page(), d, value)
		}
	} else if typed, err := forms.ParseParameter(texts.Page(), d, field.Text, value); err == nil {
		value = typed
	}

	stops := ParameterStops(d)
	parameter.SliderStop = stopBelow(stops, value)
	parameter.LastStop = len(stops) - 1
	parameter.OnEdit = w.Forms.Parameters[d].Edit
	parameter.OnCommit = func(text string) { w.Actions.ChangeParameter(d, text) }

	// While the slider moves, the field shows its value. The value is set when the visitor releases the slider.
	parameter.OnSlide = func(stop string) {
		parameter.OnEdit(formatForDisplay(scenario.FormatParameter(d, stops[widget.ParseIndex(stops, stop)])))
	}
	parameter.OnSlideEnd = func(stop string) {
		parameter.OnCommit(scenario.FormatParameter(d, stops[widget.ParseIndex(stops, stop)]))
	}
	return parameter
}

// newOption returns the setting for option i of the algorithm.
func newOption(w *workspace.Workspace, i int) Parameter {
	s := w.Side()
	field := w.Forms.Options[i]
	info := &s.Run.Protocol.Options[i]
	label, description := wording.OptionLabel(&s.Run, i)
	parameter := Parameter{ID: "option-" + info.Name, Label: label, Description: description, Text: field.Text, Problem: field.Problem}
	parameter.Tradeoff = texts.Say(info.Tradeoff)
	parameter.Source = texts.Say(info.Source)
	parameter.Question = widget.NewQuestionLink(w, info.Name)
	if w.Traits().CanEdit {
		parameter.Scenario = info.Scenario
	}

	parameter.IsSwitch = info.Unit == "on"
	parameter.IsOn = s.Option(i) != 0
	if !field.Dirty {
		parameter.Text = formatForDisplay(scenario.FormatOption(info, s.Option(i)))
	}
	parameter.OnEdit = w.Forms.Options[i].Edit
	parameter.OnCommit = func(text string) { w.Actions.SetOption(i, text) }

	if stops := info.ChoiceNames(); len(stops) > 0 {
		parameter.SliderStop = slices.Index(stops, parameter.Text)
		parameter.LastStop = len(stops) - 1
		if parameter.SliderStop < 0 {
			parameter.SliderStop = len(stops) / 2 // a value without a name
		}
		parameter.OnSlide = func(stop string) { parameter.OnEdit(stops[widget.ParseIndex(stops, stop)]) }
		parameter.OnSlideEnd = func(stop string) { parameter.OnCommit(stops[widget.ParseIndex(stops, stop)]) }
		return parameter
	}

	if quorum, ok := forms.QuorumOption(&s.Run, s.State(), i); ok { // an empty field stands for 0, the automatic size
		parameter.OnCommit = func(text string) { w.Actions.SetOption(i, cmp.Or(text, "0")) }
		parameter.Problem = cmp.Or(field.Problem, quorum.Refusal)
		parameter.RestartNote = quorum.RestartNote
		if !field.Dirty && s.Option(i) == 0 {
			parameter.Text = ""
			parameter.Placeholder = texts.Get("quorum.auto", "n", strconv.Itoa(quorum.NextSize))
		}
	}
	parameter.OnSlide, parameter.OnSlideEnd = parameter.OnEdit, parameter.OnCommit
	return parameter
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

// ParameterStops returns the values at which the slider of a parameter stops.
func ParameterStops(d scenario.Parameter) []int64 {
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
	// The other parameters are probabilities, in parts per million.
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
