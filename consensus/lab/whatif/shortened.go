package whatif

import (
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

// shortenedTimes returns a remark that names the preset with the real times, if the original run has an outage or a stall,
// and begins with one of Parley's shortened timeouts. Otherwise an operator might copy a row's time into a real system.
func (r *replay) shortenedTimes() []string {
	if !r.isOriginal() || r.findings.Total() == 0 && r.stall == "" {
		return nil
	}

	p := r.world.Protocol()
	values := r.script.Setup.Settings(p).Options
	for _, a := range r.script.Actions {
		if i := p.OptionIndex(a.Text); a.Kind == scenario.SetOption && a.At == 0 && i >= 0 {
			values[i] = a.Value
		}
	}

	name := p.UnscaledPreset(values)
	if name == "" {
		return nil
	}
	return []string{phrase.Format("Parley’s default timeouts are shortened; “preset {1}” has the real ones.", name)}
}
