package whatif

import (
	"slices"
	"strings"

	"parley/consensus/lab/whatif/result"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// realSystem returns the system that the script is about and its preset, or nil. A script does not keep the name of its
// preset, but it sets every option that the preset has.
func (t *Table) realSystem() (*spec.RealSystem, *spec.Preset) {
	isUnset := func(v spec.PresetValue) bool {
		return !slices.ContainsFunc(t.script.Setup.Options, func(o scenario.Option) bool { return o.Name == v.Option })
	}
	for i := range t.realSystems {
		for j := range t.protocol.Presets {
			if preset := &t.protocol.Presets[j]; preset.Name == t.realSystems[i].Preset && !slices.ContainsFunc(preset.Values, isUnset) {
				return &t.realSystems[i], preset
			}
		}
	}
	return nil, nil
}

// addRealSettings makes a row that helps say how to make its change in the real system, or that there is no way.
func (t *Table) addRealSettings(row *result.Row, c Change) {
	system, preset := t.realSystem()
	if system == nil || !row.Effect.Helps() {
		return
	}

	// A change back to what the system does anyway needs no setting.
	row.LacksSetting = slices.ContainsFunc(c, func(a scenario.Action) bool {
		return slices.Contains(system.Fixed, a.Text) && a.Value != t.protocol.ValuesWith(preset.Values)[t.protocol.OptionIndex(a.Text)]
	})
	if row.LacksSetting {
		row.AddWarning(phrase.Format("{1} has no such setting", system.Name))
		return
	}

	before := system.Settings(t.ownValue)
	after := system.Settings(func(option string) int64 {
		if i := slices.IndexFunc(c, func(a scenario.Action) bool { return a.Text == option }); i >= 0 {
			return c[i].Value
		}
		return t.ownValue(option)
	})
	if changed := slices.DeleteFunc(after, func(s string) bool { return slices.Contains(before, s) }); len(changed) > 0 {
		row.Remarks = slices.Concat(row.Remarks, []string{phrase.Format("In {1}, set {2}.", system.Name, strings.Join(changed, ", "))})
	}
}
