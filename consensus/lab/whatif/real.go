package whatif

import (
	"slices"
	"strings"

	"parley/consensus/lab/whatif/result"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// addRealSettings makes a row that helps say how to make its change in the real system, or that there is no way.
func (t *Table) addRealSettings(row *result.Row, c Change) {
	preset := t.protocol.NearestPreset(settingsAt(t.script, t.protocol, t.script.End()).Options)
	i := slices.IndexFunc(t.realSystems, func(s spec.RealSystem) bool { return preset != nil && s.Preset == preset.Name })
	if i < 0 || !row.Effect.Helps() {
		return
	}
	system := &t.realSystems[i]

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
