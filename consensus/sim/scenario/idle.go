package scenario

import (
	"slices"

	"parley/consensus/spec"
	"parley/internal/phrase"
)

// IdleOptions returns a warning for each line of a script that sets an option which another one keeps from having any effect,
// throughout the run. options are those with which the run starts, which flags may have changed. It returns nil if the text is
// not a valid script.
func IdleOptions(text string, catalog Catalog, options []Option) (warnings []*Error) {
	p := parser{catalog: &catalog}
	if p.parseLines(text) != nil {
		return nil
	}

	changes := slices.DeleteFunc(slices.Clone(p.script.Actions), func(a Action) bool { return a.Kind != SetOption })
	setup := Setup{Options: options}
	isAlways := func(name string, on bool) bool {
		ends := func(a Action) bool { return a.Text == name && (a.Value != 0) != on }
		return name != "" && (setup.OptionValue(p.protocol, name) != 0) == on && !slices.ContainsFunc(changes, ends)
	}
	check := func(o Option, line sourceLine) {
		i := p.protocol.OptionIndex(o.Name)
		if i < 0 {
			return
		}
		if name := blockerOf(&p.protocol.Options[i], o.Value, isAlways); name != "" {
			blocker := Option{Name: name, Value: setup.OptionValue(p.protocol, name)}
			why := phrase.Format("this has no effect while {1} is {2}", name, blocker.valueText(p.protocol))
			warnings = append(warnings, &Error{Line: line.number, Text: line.text, Why: why})
		}
	}

	// The values of a preset have no line, and get no warning.
	for _, o := range options {
		if !slices.Contains(p.script.Setup.Options, o) {
			check(o, sourceLine{text: "option " + o.Name + " " + o.valueText(p.protocol)})
		} else if line, hasLine := p.settingLines["option "+o.Name]; hasLine {
			check(o, line)
		}
	}

	lines := Lines(text)
	for i, a := range p.script.Actions {
		number := p.actionLines[i]
		if a.Kind == SetOption && !slices.ContainsFunc(warnings, func(e *Error) bool { return e.Line == number }) { // a line can repeat
			check(Option{Name: a.Text, Value: a.Value}, sourceLine{number, clip(trimLine(lines[number-1]))})
		}
	}
	return warnings
}

// blockerOf returns the name of the option that makes a value of o pointless, or "". isAlways reports whether an option is on,
// or off, throughout the run.
func blockerOf(o *spec.OptionInfo, value int64, isAlways func(name string, on bool) bool) string {
	for _, name := range o.ImpliedBy {
		if value == 0 && isAlways(name, true) {
			return name
		}
	}

	switch {
	case value == o.Default: // the line asks for nothing
	case isAlways(o.Needs, false):
		return o.Needs
	case isAlways(o.OverriddenBy, true):
		return o.OverriddenBy
	}
	return ""
}
