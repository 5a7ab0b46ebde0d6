package scenario

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// switchNames are the spellings that every switch accepts. The first two are the ones that are printed.
var switchNames = []spec.Choice{
	{Name: "on", Value: 1}, {Name: "off"},
	{Name: "true", Value: 1}, {Name: "false"},
	{Name: "yes", Value: 1}, {Name: "no"},
}

// namedValues returns every name that an option accepts, with the preferred ones first.
func namedValues(o *spec.OptionInfo) []spec.Choice {
	if o.Unit == "on" {
		return slices.Concat(switchNames, o.Aliases)
	}
	return slices.Concat(o.Choices, o.Aliases)
}

// ParseOption reads an option's value from a script, a flag or a form, and checks its range. The value is one of the
// option's names, in any case, or else a duration or a whole number. A duration needs a unit unless the option has an
// ImpliedUnit. Errors are written for the user.
func ParseOption(o *spec.OptionInfo, text string) (int64, error) {
	text = trimBlanks(text)
	for _, c := range namedValues(o) {
		if strings.EqualFold(text, c.Name) {
			return c.Value, nil
		}
	}
	if o.Unit == "ms" {
		if isDigits(text) {
			text += o.ImpliedUnit
		}
		v, err := parseNanoseconds(text)
		return v, cmp.Or(err, checkOptionRange(o, v))
	}
	v, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return 0, optionValueError(o, quote(text))
	}
	return v, checkOptionRange(o, v)
}

// FormatOption returns an option's value as people write it: "50ms", "on", "QUORUM" or "3". ParseOption reads it.
func FormatOption(o *spec.OptionInfo, v int64) string {
	names := o.Choices
	switch o.Unit {
	case "ms":
		return FormatSpan(consensus.Duration(v))
	case "on":
		names = switchNames
	}
	for _, c := range names {
		if c.Value == v {
			return c.Name
		}
	}
	return strconv.FormatInt(v, 10)
}

func checkOptionRange(o *spec.OptionInfo, v int64) error {
	if o.Accepts(v) {
		return nil
	}
	return optionValueError(o, FormatOption(o, v))
}

// optionValueError returns an error that says what the option accepts instead of the given value.
func optionValueError(o *spec.OptionInfo, given string) error {
	choices := strings.Join(o.ChoiceNames(), ", ")
	switch {
	case o.Unit == "on":
		return phrase.Errorf("{1} must be on or off, not {2}", o.Name, given)
	case o.OnlyChoices:
		return phrase.Errorf("{1} must be one of {2}, not {3}", o.Name, choices, given)
	case o.ImpliedUnit != "" && o.Min == 0:
		return phrase.Errorf("{1} must be 0, or 1ms to {2}, not {3}", o.Name, FormatOption(o, o.Max), given)
	case len(o.Choices) > 0:
		return phrase.Errorf("{1} must be {2} or a number from {3} to {4}, not {5}", o.Name, choices, int(o.Min), int(o.Max), given)
	}
	return phrase.Errorf("{1} must be {2} to {3}, not {4}", o.Name, FormatOption(o, o.Min), FormatOption(o, o.Max), given)
}

// ParseOptionOf is like ParseOption, but looks up the option by name. If p has no such option, the error lists those it has.
func ParseOptionOf(p *spec.Protocol, name, text string) (int64, error) {
	i := p.OptionIndex(name)
	if i < 0 {
		return 0, unknownOptionError(p, name)
	}
	return ParseOption(&p.Options[i], text)
}

// nextOptionValue consumes the value of the named option. It returns either the value or, for Edit, its text.
func (s *scanner) nextOptionValue(name string) (v int64, verbatim string, err error) {
	text := s.nextValue()
	switch {
	case s.protocol != nil:
		v, err = ParseOptionOf(s.protocol, name, text)
	case s.keepsVerbatim && text != "":
		verbatim = text
	default:
		v, err = parseCanonical(text)
	}
	return v, verbatim, err
}

// valueText returns the value as it is written in a script. If p is nil, it uses the canonical form.
func (o Option) valueText(p *spec.Protocol) string {
	if p != nil {
		if i := p.OptionIndex(o.Name); i >= 0 {
			return FormatOption(&p.Options[i], o.Value)
		}
	}
	return cmp.Or(o.Verbatim, formatCanonical(o.Value))
}

// formatCanonical formats a value without knowing its option. ParseOption still reads it back, because a value's size
// shows whether it is a duration.
func formatCanonical(v int64) string {
	if consensus.Magnitude(v) > uint64(spec.OptionNumberMax) {
		return FormatSpan(consensus.Duration(v))
	}
	return strconv.FormatInt(v, 10)
}

// parseCanonical is the inverse of formatCanonical.
func parseCanonical(text string) (int64, error) {
	v, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		v, err = parseNanoseconds(text)
	}
	if err != nil || formatCanonical(v) != text {
		return 0, phrase.Errorf("{1} is not a value in canonical form, such as 1 or 50ms", quote(text))
	}
	return v, nil
}
