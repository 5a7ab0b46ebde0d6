// Package scenariotest generates random valid scenarios for tests. Difficult cases are frequent:
// empty texts, texts that need quotes, values at their bounds, equal times.
package scenariotest

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/proptest"

	"pgregory.net/rapid"
)

// Name generates names of engines, options and rules.
func Name() *rapid.Generator[string] { return rapid.StringMatching(`[a-z][a-z0-9.-]{0,20}`) }

func hostName() *rapid.Generator[string] {
	return rapid.StringMatching(`[a-z0-9库]{1,8}[_.-][a-z]_[0-9]`)
}

// trickyTexts are texts that need quotes, or that look like a part of a script.
var trickyTexts = []string{
	"", " ", "\"", "set x 3", " set x", "set x ", "a\nb", "a\r", "#", "via n2: get x", ":", "\\", "\"a\"",
	"\u2028", "\x00", "\xff", "\u00a0", "é", "`", "'x'", "\t",
}

// Text generates commands and titles of at most maxBytes bytes.
func Text(maxBytes int) *rapid.Generator[string] {
	return rapid.Custom(func(t *rapid.T) string {
		s := rapid.OneOf(
			rapid.SampledFrom(trickyTexts),
			rapid.String(),
			rapid.Map(rapid.SliceOfN(rapid.Byte(), 0, maxBytes), func(b []byte) string { return string(b) }),
		).Draw(t, "text")
		return s[:min(len(s), maxBytes)]
	})
}

// Parameter generates a value of a parameter.
func Parameter(d scenario.Parameter) *rapid.Generator[int64] {
	info := d.Info()
	return proptest.Near(info.Min, info.Max, info.Default)
}

// OptionValue generates option values.
func OptionValue() *rapid.Generator[int64] {
	return rapid.OneOf(
		proptest.Near[int64](-scenario.OptionValueMax, scenario.OptionValueMax),
		rapid.Map(rapid.Int64Range(-60_000, 60_000), func(v int64) int64 { return v * int64(consensus.Millisecond) }),
		rapid.Int64Range(-10, 2_000_000),
	)
}

// Moment generates times of a run. Many are whole microseconds, milliseconds or seconds.
func Moment() *rapid.Generator[consensus.Time] {
	return rapid.Custom(func(t *rapid.T) consensus.Time {
		v := rapid.Int64Range(0, int64(scenario.RunMax)).Draw(t, "moment")
		unit := rapid.SampledFrom([]int64{1, 1000, 1_000_000, 1_000_000_000}).Draw(t, "unit")
		return consensus.Time(v - v%unit)
	})
}

// Setup generates a valid setup.
func Setup() *rapid.Generator[scenario.Setup] {
	return rapid.Custom(func(t *rapid.T) scenario.Setup {
		s := scenario.Setup{
			Engine:  Name().Draw(t, "engine"),
			Machine: Name().Draw(t, "machine"),
			Nodes:   rapid.IntRange(1, consensus.NodesMax).Draw(t, "nodes"),
			Clients: rapid.IntRange(0, consensus.ClientsMax).Draw(t, "clients"),
			Seed:    rapid.Uint64().Draw(t, "seed"),
		}
		for d := scenario.Latency; d.Info() != nil; d++ {
			s.Parameters[d] = Parameter(d).Draw(t, d.String())
		}
		for _, name := range rapid.SliceOfNDistinct(Name(), 0, 5, rapid.ID[string]).Draw(t, "options") {
			s.Options = append(s.Options, scenario.Option{Name: name, Value: OptionValue().Draw(t, name)})
		}
		if off := rapid.SliceOfNDistinct(Name(), 0, 5, rapid.ID[string]).Draw(t, "off"); len(off) > 0 {
			s.RulesOff = off
		}
		if hosts := rapid.SliceOfNDistinct(hostName(), 0, 5, rapid.ID[string]).Draw(t, "hosts"); len(hosts) > 0 {
			s.Hosts = hosts
		}
		if s.HasStart = rapid.Bool().Draw(t, "has start"); s.HasStart {
			s.Starts = proptest.Near(0, scenario.Day-1).Draw(t, "starts")
		}
		for range rapid.IntRange(0, 3).Draw(t, "disks") {
			if s.Disks == nil {
				s.Disks = map[consensus.NodeID][]byte{}
			}
			id := consensus.NodeID(rapid.IntRange(1, s.Nodes).Draw(t, "disk"))
			s.Disks[id] = rapid.SliceOfN(rapid.Byte(), 1, 200).Draw(t, "stored")
		}
		return s
	})
}

// actionKinds returns the kinds of actions that are possible with a setup.
func actionKinds(s *scenario.Setup) []scenario.ActionKind {
	kinds := []scenario.ActionKind{
		scenario.Crash, scenario.Restart, scenario.Timeout, scenario.Heal, scenario.Partition, scenario.Drop,
		scenario.Copy, scenario.Hold, scenario.SetParameter, scenario.SetClock, scenario.SetOption, scenario.SwitchOff, scenario.SwitchOn,
		scenario.Lie, scenario.Byzantine, scenario.Wipe, scenario.Remove, scenario.Operate, scenario.Pause, scenario.Wake,
		scenario.Deliver, scenario.DeliverAll, scenario.Manual, scenario.Automatic, scenario.Stop, scenario.Kill,
	}
	if s.Clients > 0 {
		kinds = append(kinds, scenario.Request, scenario.Retry)
	}
	if s.Nodes < scenario.GrownNodesMax {
		kinds = append(kinds, scenario.Add)
	}
	if hasLinks(s) {
		kinds = append(kinds, scenario.Cut)
	}
	return kinds
}

func hasLinks(s *scenario.Setup) bool { return s.Clients > 0 || s.Nodes > 1 }

// Action generates an action that is valid for the setup.
func Action(setup *scenario.Setup) *rapid.Generator[scenario.Action] {
	return rapid.Custom(func(t *rapid.T) scenario.Action {
		action := scenario.Action{At: Moment().Draw(t, "at"), Kind: rapid.SampledFrom(actionKinds(setup)).Draw(t, "kind")}
		switch action.Kind {
		case scenario.Crash, scenario.Stop, scenario.Kill, scenario.Restart, scenario.Wipe, scenario.Remove:
			action.Node = drawNode(t, setup)
		case scenario.Retry:
			action.Node = drawClient(t, setup)
		case scenario.Add:
			action.Node = consensus.NodeID(setup.Nodes + 1)
		case scenario.Timeout:
			action.Node = drawNode(t, setup)
			action.Timer = consensus.TimerID(rapid.IntRange(0, consensus.TimersMax-1).Draw(t, "timer"))
		case scenario.Request, scenario.Operate:
			if action.Kind == scenario.Request {
				action.Node = drawClient(t, setup)
			}
			if rapid.Bool().Draw(t, "via") {
				action.Peer = drawNode(t, setup)
			}
			action.Text = Text(consensus.CommandMax).Draw(t, "command")
		case scenario.Pause, scenario.Wake:
			action.Node = drawNode(t, setup)
			if setup.Clients > 0 && rapid.Bool().Draw(t, "of a client") {
				action.Node = drawClient(t, setup)
			}
			if action.Kind == scenario.Pause {
				action.Value = proptest.Near(1, int64(scenario.RunMax)).Draw(t, "pause")
			}
		case scenario.Cut:
			action.Node, action.Peer = drawLink(t, setup)
		case scenario.Heal:
			if hasLinks(setup) && rapid.Bool().Draw(t, "link") {
				action.Node, action.Peer = drawLink(t, setup)
			}
		case scenario.Partition:
			action.Groups = drawGroups(t, setup.Nodes)
		case scenario.Drop, scenario.Copy, scenario.Hold, scenario.Lie, scenario.Deliver:
			drawMessageAction(t, setup, &action)
		case scenario.Byzantine:
			action.Node = drawNode(t, setup)
			action.Value = rapid.Int64Range(0, int64(len(spec.LieNames))-1).Draw(t, "lie")
			if to := drawNode(t, setup); to != action.Node && spec.Lie(action.Value) != spec.Invent {
				action.Groups = []consensus.NodeSet{consensus.SetOf(to)}
			}
		case scenario.SetParameter:
			drawParameterChange(t, setup, &action)
		case scenario.SetClock:
			action.Node = drawNode(t, setup)
			action.Value = proptest.Near(-int64(scenario.OffsetMax), int64(scenario.OffsetMax)).Draw(t, "offset")
			action.Drift = proptest.Near[int32](-scenario.DriftMax, scenario.DriftMax).Draw(t, "drift")
		case scenario.SetOption:
			action.Text = Name().Draw(t, "option")
			action.Value = OptionValue().Draw(t, "value")
		case scenario.SwitchOff, scenario.SwitchOn:
			action.Text = Name().Draw(t, "rule")
		}
		return action
	})
}

// drawMessageAction fills in an action on a message, which is either the next of its name on a link or given by number.
func drawMessageAction(t *rapid.T, setup *scenario.Setup, action *scenario.Action) {
	if hasLinks(setup) && rapid.Bool().Draw(t, "next") {
		action.Text = Name().Draw(t, "message name")
		action.Node, action.Peer = drawLink(t, setup)
	} else {
		action.Message = rapid.Uint32Min(1).Draw(t, "message")
	}
	if action.Kind == scenario.Hold {
		action.Value = proptest.Near(1, int64(scenario.LatencyMax)).Draw(t, "longer")
	}
}

// drawParameterChange fills in a parameter, its value, and where it applies.
func drawParameterChange(t *rapid.T, setup *scenario.Setup, action *scenario.Action) {
	action.Parameter = scenario.Parameter(rapid.IntRange(1, len(scenario.ParameterTable)-1).Draw(t, "dial"))
	action.Value = Parameter(action.Parameter).Draw(t, "value")
	scope := action.Parameter.Info().Scope
	if hasLinks(setup) && scope == scenario.PerLink && rapid.Bool().Draw(t, "on a link") {
		action.Node, action.Peer = drawLink(t, setup)
	} else if scope != scenario.PerRun && rapid.Bool().Draw(t, "of a node") {
		action.Node = drawNode(t, setup)
	}
}

func drawNode(t *rapid.T, setup *scenario.Setup) consensus.NodeID {
	return consensus.NodeID(rapid.IntRange(1, setup.Nodes).Draw(t, "node"))
}

func drawClient(t *rapid.T, setup *scenario.Setup) consensus.NodeID {
	return consensus.Client(rapid.IntRange(1, setup.Clients).Draw(t, "client"))
}

// drawLink returns two different endpoints, of which at least one is a node. The setup must have such a link.
func drawLink(t *rapid.T, setup *scenario.Setup) (from, to consensus.NodeID) {
	from, to = drawNode(t, setup), drawNode(t, setup)
	if setup.Clients > 0 && (from == to || rapid.Bool().Draw(t, "client link")) {
		to = drawClient(t, setup)
	} else if from == to {
		to = from%consensus.NodeID(setup.Nodes) + 1
	}
	if rapid.Bool().Draw(t, "turned round") {
		return to, from
	}
	return from, to
}

// drawGroups returns the groups of a partition. No group is empty, and some nodes may be in no group.
func drawGroups(t *rapid.T, nodes int) []consensus.NodeSet {
	groups := make([]consensus.NodeSet, rapid.IntRange(1, min(nodes, scenario.GroupsMax)).Draw(t, "groups"))
	for i := range nodes {
		group := i // Each group gets one of the first nodes.
		if i >= len(groups) {
			group = rapid.IntRange(-1, len(groups)-1).Draw(t, "group") // -1: in no group
		}
		if group >= 0 {
			groups[group].Add(consensus.NodeID(i + 1))
		}
	}
	return groups
}

// Script generates a valid script.
func Script() *rapid.Generator[scenario.Script] {
	return rapid.Custom(func(t *rapid.T) scenario.Script {
		s := scenario.Script{Setup: Setup().Draw(t, "setup"), Duration: Moment().Draw(t, "for")}
		title := Text(scenario.TitleMax).Draw(t, "title")
		if probe := (scenario.Script{Title: title, Setup: scenario.Defaults()}); probe.Validate() == nil {
			s.Title = title
		}
		times := []consensus.Time{s.Duration}
		oftenTied := func(at consensus.Time) consensus.Time {
			if rapid.Bool().Draw(t, "tied") {
				at = proptest.Near(0, scenario.RunMax, times...).Draw(t, "at")
			}
			times = append(times, at)
			return at
		}
		if actions := rapid.SliceOfN(Action(&s.Setup), 0, 12).Draw(t, "actions"); len(actions) > 0 {
			for i := range actions {
				actions[i].At = oftenTied(actions[i].At)
			}
			slices.SortStableFunc(actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
			s.Actions = actions
		}
		for range rapid.IntRange(0, 3).Draw(t, "markers") {
			m := scenario.Marker{At: oftenTied(Moment().Draw(t, "at")), Caption: Text(scenario.CaptionMax).Draw(t, "caption")}
			if m.Validate() == nil {
				s.Markers = append(s.Markers, m)
			}
		}
		slices.SortStableFunc(s.Markers, func(a, b scenario.Marker) int { return cmp.Compare(a.At, b.At) })
		return s
	})
}
