package spec

import "slices"

// Preset is a set of values for the options. Unlisted options keep their defaults.
type Preset struct {
	Name, Title, Description string // "etcd", its title, and where its values come from
	Values                   []PresetValue
	IsReal                   bool // it has a real system's defaults, with that system's own times
}

// PresetValue is the value of one option, and where it comes from.
type PresetValue struct {
	Option string
	Value  int64
	Source string

	// Setting is the real setting that the option stands for, or "". If there are several, spaces separate them.
	Setting string
	// Scale is the time that 1 of a Setting without a unit stands for, unless that is a millisecond.
	Scale int64
	// IsShortened marks a timeout that decides when an outage begins or ends, and whose default in Parley is shorter.
	IsShortened bool
}

// RestoresTimes reports whether the preset has the real values of timeouts that Parley shortens.
func (p *Preset) RestoresTimes() bool {
	return slices.ContainsFunc(p.Values, func(v PresetValue) bool { return v.IsShortened })
}

// UnscaledPreset returns the name of the preset with the real times, if one of its IsShortened timeouts has a value that
// Parley chose. Otherwise it returns "". values is indexed like Options.
func (p *Protocol) UnscaledPreset(values []int64) string {
	for _, preset := range p.Presets {
		for _, v := range preset.Values {
			if i := p.OptionIndex(v.Option); v.IsShortened && p.isOwnValue(i, values[i]) {
				return preset.Name
			}
		}
	}
	return ""
}

// ValuesWith returns the value of each option if only the given ones are set.
func (p *Protocol) ValuesWith(preset []PresetValue) []int64 {
	values := p.Defaults()
	for _, v := range preset {
		values[p.OptionIndex(v.Option)] = v.Value
	}
	return values
}

// NearestPreset returns the preset from which the fewest of the values differ, or nil if none is nearer than the defaults.
// A value that is neither the preset's nor the default counts against both, so a user's own timeouts change nothing.
func (p *Protocol) NearestPreset(values []int64) (nearest *Preset) {
	distance := func(preset []PresetValue) (count int) {
		for i, value := range p.ValuesWith(preset) {
			if values[i] != value {
				count++
			}
		}
		return count
	}

	least := distance(nil)
	for i := range p.Presets {
		if d := distance(p.Presets[i].Values); d < least {
			nearest, least = &p.Presets[i], d
		}
	}
	return nearest
}

// isOwnValue reports whether a value of option i is its default, or comes from a preset that is not a real system's.
func (p *Protocol) isOwnValue(i int, value int64) bool {
	for _, preset := range p.Presets {
		for _, v := range preset.Values {
			if !preset.IsReal && v.Option == p.Options[i].Name && v.Value == value {
				return true
			}
		}
	}
	return value == p.Options[i].Default
}
