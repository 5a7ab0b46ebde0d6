package whatif

import "parley/internal/phrase"

// shortenedTimes returns a remark that names the preset with the real times, if the original run has an outage or a stall,
// and begins with one of Parley's shortened timeouts. Otherwise an operator might copy a row's time into a real system.
func (r *replay) shortenedTimes() []string {
	if !r.isOriginal() || r.findings.Total() == 0 && r.stall == "" {
		return nil
	}

	p := r.world.Protocol()
	name := p.UnscaledPreset(settingsAt(*r.script, p, 0).Options)
	if name == "" {
		return nil
	}
	return []string{phrase.Format("Parley’s default timeouts are shortened; “preset {1}” has the real ones.", name)}
}
