package fuzz

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/lab/modelcheck"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/sorting"
)

// addOperatorRequests is a fault: an operator requests up to four random operations, such as adding a member.
func addOperatorRequests(s *Fuzzer, at consensus.Time, run *scenario.Script) {
	for range 1 + s.rand.Below(4) {
		a := scenario.NewOperate(s.protocol, modelcheck.DrawOperations(&s.rand, s.protocol, s.operationKinds, run.Setup.Nodes)...)
		a.At = at
		if s.oneIn(4) { // The operator asks a random node, which may be an old leader.
			a.Peer = s.drawNode(run)
		}
		run.Actions = append(run.Actions, a)
		at += s.drawSpan(160 * ms)
	}
}

// switchMechanism is a fault: it switches a mechanism on or off during the run.
func switchMechanism(s *Fuzzer, at consensus.Time, run *scenario.Script) {
	o := &s.protocol.Options[s.rand.Below(int64(len(s.protocol.Options)))]
	if isMechanism(s.protocol, o) && s.mayDrawOption(o) {
		run.Actions = append(run.Actions, scenario.Action{At: at, Kind: scenario.SetOption, Text: o.Name, Value: s.rand.Below(2)})
	}
}

// isMechanism reports whether an option is a mechanism, such as PreVote: some rules fire only if it is on.
func isMechanism(p *spec.Protocol, o *spec.OptionInfo) bool {
	return slices.ContainsFunc(p.Rules, func(r spec.Rule) bool { return r.Option == o.Name })
}

// mayDrawOption reports whether the fuzzer may choose the value of an option. It never changes an option that can break an
// invariant. If rules are off or nodes lie, it does not change mechanisms either, so that a finding shows only that defect.
func (s *Fuzzer) mayDrawOption(o *spec.OptionInfo) bool {
	hasKnownDefect := len(s.setup.RulesOff) > 0 || s.byzantineNodes.Count != 0
	q := &s.protocol.Quorum
	// Sizes are drawn so that quorums overlap. That means nothing for a consistency level, or across tiers.
	isLevel := (len(o.Choices) > 0 || s.protocol.HasFixedTiers()) &&
		slices.Contains([]string{q.ElectionOption, q.DecisionOption, q.AcksOption, q.UncleanOption}, o.Name)
	canBreakInvariant := o.BreaksInvariant != "" || s.protocol.IsNeededOption(o.Name) || isLevel
	needsOperator := o.Name == s.protocol.Liveness.AutomaticFailover // A run without a leader tests nothing.
	return !canBreakInvariant && !needsOperator && !(hasKnownDefect && isMechanism(s.protocol, o))
}

// addOperator lets an operator work on the cluster throughout a run. Sometimes it also shuts a node down permanently.
func (s *Fuzzer) addOperator(run *scenario.Script) {
	gapMax := int64(100*ms) << s.rand.Below(4)
	for at := consensus.Time(0); at < run.Duration; at += consensus.Time(1 + s.rand.Below(gapMax)) {
		addOperatorRequests(s, at, run)
	}
	if s.oneIn(4) {
		run.Actions = append(run.Actions,
			scenario.Action{At: s.drawTime(run.Duration), Kind: scenario.Remove, Node: s.drawNode(run)})
	}
}

// startNodesLate sometimes lets a run begin with fewer nodes. Actions add the other nodes early in the run.
func (s *Fuzzer) startNodesLate(run *scenario.Script) {
	needsAllAtStart := !s.protocol.ChangesMembers() || len(s.setup.RulesOff) > 0 || len(s.setup.Disks) > 0 || run.Setup.Nodes > scenario.GrownNodesMax
	if needsAllAtStart || s.oneIn(2) {
		return
	}
	initialNodeCount := 1 + int(s.rand.Below(int64(run.Setup.Nodes)))
	at := consensus.Time(0)
	for id := initialNodeCount + 1; id <= run.Setup.Nodes; id++ {
		at += s.drawSpan(400 * ms)
		run.Actions = append(run.Actions, scenario.Action{At: at, Kind: scenario.Add, Node: consensus.NodeID(id)})
	}
	run.Setup.Nodes = initialNodeCount
}

// normalizeActions sorts the actions by time. It leaves out those that name a node which does not exist at their time.
func normalizeActions(run *scenario.Script) {
	sorting.StableFunc(run.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	currentSetup := run.Setup
	kept := run.Actions[:0]
	for _, a := range run.Actions {
		a.Groups = renamedGroups(a.Groups, func(id consensus.NodeID) consensus.NodeID {
			if int(id) > currentSetup.Nodes {
				return consensus.None
			}
			return id
		})
		if a.Validate(&currentSetup) == nil {
			kept = append(kept, a)
			currentSetup.IncludeAddedNodes(kept[len(kept)-1:])
		}
	}
	run.Actions = kept
}

// dropNode removes a node from a script, with the actions that name it. The nodes after it get the next lower number.
func dropNode(run *scenario.Script, p *spec.Protocol, dropped consensus.NodeID) {
	rename := func(id consensus.NodeID) consensus.NodeID {
		switch {
		case id == dropped:
			return consensus.None
		case id.IsNode() && id > dropped:
			return id - 1
		}
		return id
	}
	if int(dropped) <= run.Setup.Nodes {
		run.Setup.Nodes--
	}
	run.Actions = slices.DeleteFunc(run.Actions, func(a scenario.Action) bool { return a.Node == dropped || a.Peer == dropped })
	for i := range run.Actions {
		a := &run.Actions[i]
		a.Node, a.Peer = rename(a.Node), rename(a.Peer)
		a.Groups = renamedGroups(a.Groups, rename)
		if a.Kind == scenario.Operate {
			operations, _ := a.Operations(p) // no error: the script has already run
			operations = slices.DeleteFunc(operations, func(o consensus.Operation) bool { return o.Node == dropped })
			for j := range operations {
				operations[j].Node = rename(operations[j].Node)
			}
			a.Text = scenario.NewOperate(p, operations...).Text
		}
	}
	run.Actions = slices.DeleteFunc(run.Actions, isEmptyOperate)
}

func isEmptyOperate(a scenario.Action) bool { return a.Kind == scenario.Operate && a.Text == "" }

// renamedGroups returns groups with other names for their nodes. It leaves out nodes that are renamed to None, and
// groups that become empty.
func renamedGroups(groups []consensus.NodeSet, rename func(consensus.NodeID) consensus.NodeID) []consensus.NodeSet {
	var renamed []consensus.NodeSet
	for _, g := range groups {
		var kept consensus.NodeSet
		for _, id := range g.Members() {
			if id = rename(id); id != consensus.None {
				kept.Add(id)
			}
		}
		if kept.Len() > 0 {
			renamed = append(renamed, kept)
		}
	}
	return renamed
}
