package forms

import (
	"slices"

	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// ReadOption returns the option that decides how reads are answered, or -1 if they go through the log.
func ReadOption(run *view.Run, st *trace.State) int {
	for i, o := range slices.Backward(run.Protocol.Options) {
		if o.Purpose == spec.PurposeReadMode && run.Option(st, i) != 0 {
			return i
		}
	}
	return -1
}

// Options returns the values of all options at a state.
func Options(run *view.Run, st *trace.State) []int64 {
	values := make([]int64, len(run.Protocol.Options))
	for i := range values {
		values[i] = run.Option(st, i)
	}
	return values
}

// OptionsWith returns the values of all options after one of them is set. The options that choose how reads are
// served exclude one another: setting one clears the others.
func OptionsWith(run *view.Run, st *trace.State, option int, value int64) []int64 {
	values, table := Options(run, st), run.Protocol.Options
	for i := range values {
		if table[i].Purpose == spec.PurposeReadMode && table[option].Purpose == spec.PurposeReadMode {
			values[i] = 0
		}
	}
	values[option] = value
	return values
}

// RequirementProblem explains why the options cannot have these values together. It returns "" if they can.
func RequirementProblem(run *view.Run, values []int64) string {
	option, required := run.Protocol.UnmetRequirement(values)
	if option == nil {
		return ""
	}
	say := run.Lang.Say
	return run.Lang.Get("option.requires", "option", say(option.Label), "required", say(required.Label), "why", say(option.RequiresBecause))
}

// OptionChanges returns the actions that give the options these values.
func OptionChanges(run *view.Run, st *trace.State, values []int64) (actions []scenario.Action) {
	for i, v := range values {
		if v != run.Option(st, i) {
			actions = append(actions, scenario.Action{Kind: scenario.SetOption, Text: run.Protocol.Options[i].Name, Value: v})
		}
	}
	return actions
}

// NewRunQuorums returns the quorums that a new run would have with the current settings.
func NewRunQuorums(run *view.Run, st *trace.State) spec.Quorums {
	return run.Protocol.Quorums(len(st.Nodes), func(i int) int64 { return run.Option(st, i) }, st.RulesOff)
}

// QuorumStatus describes the effect of an option that sets a quorum size. Both texts are "" if its value is in effect.
type QuorumStatus struct {
	NextSize    int    // the number of nodes that a new run would need
	Refusal     string // why the value is invalid
	RestartNote string // says that the value applies only to a new run
}

// QuorumOption returns the status of an option. ok is false if the option does not set a quorum size.
func QuorumOption(run *view.Run, st *trace.State, option int) (status QuorumStatus, ok bool) {
	if run.Protocol.HasFixedTiers() { // their minimums are not quorum sizes
		return status, false
	}
	names := &run.Protocol.Quorum
	current, next := run.Quorums(st), NewRunQuorums(run, st)
	var size, nextSize int
	switch run.Protocol.Options[option].Name {
	case "":
		return status, false
	case names.ElectionOption:
		size, nextSize = current.ElectionSize, next.ElectionSize
	case names.DecisionOption:
		size, nextSize = current.DecisionSize, next.DecisionSize
	default:
		return status, false
	}
	wanted := int(run.Option(st, option))
	switch {
	case wanted != 0 && wanted != nextSize:
		status.Refusal = run.Lang.Get("quorum.refused", "set", wording.FormatInt(int64(wanted)),
			"n", wording.FormatInt(int64(next.Acceptors.Len())), "is", wording.FormatInt(int64(size)))
	case size != nextSize:
		status.RestartNote = run.Lang.Get("quorum.later", "will", wording.FormatInt(int64(nextSize)), "is", wording.FormatInt(int64(size)))
	}
	status.NextSize = nextSize
	return status, true
}
