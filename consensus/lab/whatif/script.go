package whatif

import (
	"slices"

	"parley/consensus/sim/scenario"
)

// Lines returns the lines that make the change of a row, if they are pasted below the settings of the script. Where a line
// of the script would undo the change later, a comment says to delete it.
func (t *Table) Lines(row int) []string {
	change := t.trials[row].change
	lines := change.lines(t.protocol)
	for _, a := range t.script.Actions {
		if change.replaces(a) {
			lines = append(lines, "# delete: "+a.StringFor(t.protocol))
		}
	}
	return lines
}

// changedScript returns the user's script with the change and the timing of a replay that is over.
func (r *replay) changedScript() string {
	s, actions := *r.script, r.world.Actions()
	s.Setup, s.Duration = *r.world.Setup(), r.end()

	// What let the cluster settle is left out. But if messages were held back, the outcome may depend on their release.
	own := min(len(r.done), len(actions))
	s.Actions = slices.Clone(actions[:own])
	for _, a := range actions[own:] {
		if a.Kind == scenario.Automatic && r.changedAt > r.end() {
			s.Actions = append(s.Actions, a)
		}
	}

	// A replay that has reached a limit has not got the last actions.
	for _, a := range r.script.Actions[r.nextAction:] {
		if !r.change.replaces(a) {
			s.Actions = append(s.Actions, a)
		}
	}
	return s.String()
}
