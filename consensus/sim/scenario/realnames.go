package scenario

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// checkOptionName lists the options of a known algorithm, which helps more than the rules for names do.
func checkOptionName(p *spec.Protocol, name string) error {
	if p != nil && name != "" && p.OptionIndex(name) < 0 {
		return unknownOptionError(p, name)
	}
	return checkName(name, "option")
}

// realSettingError returns an error with the lines to write in place of a real system's setting. rest is at its value. It
// returns nil if p is nil, has an option of that name, or has no preset with that setting.
func realSettingError(p *spec.Protocol, name string, rest scanner) error {
	if p == nil || p.OptionIndex(name) >= 0 {
		return nil
	}
	for i := range p.Presets {
		for _, v := range p.Presets[i].Values {
			if slices.Contains(strings.Fields(v.Setting), name) {
				return realSettingHint(p, &p.Presets[i], v, rest.nextValue())
			}
		}
	}
	return nil
}

// realSettingHint translates the user's value of a real setting. If that cannot be read, the preset's is the example.
func realSettingHint(p *spec.Protocol, preset *spec.Preset, v spec.PresetValue, text string) error {
	value, isRead := readRealValue(&p.Options[p.OptionIndex(v.Option)], v.Scale, text)
	if !isRead {
		value = v.Value
	}

	line := func(o Option) string { return strings.Join([]string{"option", o.Name, o.valueText(p)}, " ") }
	lines := line(Option{Name: v.Option, Value: value})
	if v.Option == p.Liveness.ElectionTimeoutMin && p.Liveness.ElectionTimeoutMax != "" {
		lines = phrase.Format("{1} and {2}", lines, line(longestElectionTimeout(p, preset, value)))
	}

	switch {
	case !isRead:
		return phrase.Errorf("with engine {1}, that setting has another name; for {2}, write {3}", p.Name, v.Source, lines)
	case v.Scale != 0:
		return phrase.Errorf("with engine {1}, that setting has another name and unit; write {2}, as {3} is {4}", p.Name, lines, v.Source, FormatSpan(consensus.Duration(v.Value)))
	}
	return phrase.Errorf("with engine {1}, that setting has another name; write {2}", p.Name, lines)
}

// readRealValue returns the value of an option for the text of a real setting; see spec.PresetValue.Scale.
func readRealValue(o *spec.OptionInfo, scale int64, text string) (value int64, ok bool) {
	count, err := strconv.ParseInt(text, 10, 32)
	switch {
	case scale != 0:
		return count * scale, err == nil && count > 0 && count <= o.Max/scale
	case err == nil && o.Unit == "ms":
		text += "ms"
	}
	value, err = ParseOption(o, text)
	return value, err == nil
}

// longestElectionTimeout returns the maximum that has a preset's proportion to a minimum.
func longestElectionTimeout(p *spec.Protocol, preset *spec.Preset, shortest int64) Option {
	const unit = int64(consensus.Microsecond) // so that the product of two times fits
	values := p.ValuesWith(preset.Values)
	least, most := p.OptionIndex(p.Liveness.ElectionTimeoutMin), p.OptionIndex(p.Liveness.ElectionTimeoutMax)

	value := shortest / unit * (values[most] / unit) / (values[least] / unit) * unit
	return Option{Name: p.Options[most].Name, Value: min(value, p.Options[most].Max)}
}

// explainRealSetting is realSettingError for the script's engine, and then for the others.
func (p *parser) explainRealSetting(name string, rest scanner) error {
	if p.catalog == nil || p.protocol == nil || p.protocol.OptionIndex(name) >= 0 {
		return nil
	}
	err := realSettingError(p.protocol, name, rest)
	for _, other := range p.catalog.Protocols {
		if err == nil {
			err = realSettingError(other, name, rest)
		}
	}
	return err
}

// engineWithPreset returns the name of the engine that has the preset, or "".
func (c *Catalog) engineWithPreset(name string) string {
	for _, p := range c.Protocols {
		for _, preset := range p.Presets {
			if preset.Name == name {
				return p.Name
			}
		}
	}
	return ""
}
