package search

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/explore"
	"parley/consensus/scenario"
)

// askOperator is a fault: an operator makes up to four random requests, shortly after each other.
func askOperator(s *Search, at consensus.Time, x *scenario.Script) {
	for range 1 + s.rand.Below(4) {
		a := scenario.NewOperate(s.protocol, explore.DrawOperations(&s.rand, s.protocol, s.operations, x.Setup.Nodes)...)
		a.At = at
		if s.rand.Below(4) == 0 { // The operator asks a random node, which may be an old leader.
			a.Peer = s.drawNode(x)
		}
		x.Actions = append(x.Actions, a)
		at += s.drawSpan(160 * ms)
	}
}

// switchMechanism is a fault: it switches a mechanism on or off during the run.
func switchMechanism(s *Search, at consensus.Time, x *scenario.Script) {
	o := &s.protocol.Options[s.rand.Below(int64(len(s.protocol.Options)))]
	if isMechanism(s.protocol, o) && s.mayDraw(o) {
		x.Actions = append(x.Actions, scenario.Action{At: at, Kind: scenario.SetOption, Text: o.Name, Value: s.rand.Below(2)})
	}
}

// isMechanism reports whether an option is a mechanism, such as PreVote: some rules fire only if it is on.
func isMechanism(p *consensus.Protocol, o *consensus.OptionInfo) bool {
	return slices.ContainsFunc(p.Rules, func(r consensus.Rule) bool { return r.Option == o.Name })
}

// mayDraw reports whether the search may choose the value of an option. It never changes an option that can break a
// promise. If rules are off or nodes lie, it also leaves mechanisms alone, because they would distract from that fault.
func (s *Search) mayDraw(o *consensus.OptionInfo) bool {
	return o.Breaks == "" && (len(s.setup.Off) == 0 && s.liars.Count == 0 || !isMechanism(s.protocol, o))
}

// needsRightClocks reports whether the setup has an option, such as a lease, that is safe only while clocks and timers
// are right.
func (s *Search) needsRightClocks() bool {
	return slices.ContainsFunc(s.protocol.Options, func(o consensus.OptionInfo) bool {
		return o.NeedsClocks && s.setup.Option(s.protocol, o.Name) != 0
	})
}

// addOperator lets an operator work on the cluster throughout a run. It returns how many of the nodes are there from the
// beginning. The others are machines that are added early.
func (s *Search) addOperator(x *scenario.Script) (founders int) {
	pause := int64(100*ms) << s.rand.Below(4)
	for at := consensus.Time(0); at < x.For; at += consensus.Time(1 + s.rand.Below(pause)) {
		askOperator(s, at, x)
	}
	if s.rand.Below(4) == 0 {
		x.Actions = append(x.Actions, scenario.Action{At: s.drawTime(x.For), Kind: scenario.Remove, Node: s.drawNode(x)})
	}
	if len(s.setup.Off) > 0 || len(s.setup.Disks) > 0 || x.Setup.Nodes > scenario.MachinesMax || s.rand.Below(2) == 0 {
		return x.Setup.Nodes
	}
	founders = 1 + int(s.rand.Below(int64(x.Setup.Nodes)))
	at := consensus.Time(0)
	for id := founders + 1; id <= x.Setup.Nodes; id++ {
		at += s.drawSpan(400 * ms)
		x.Actions = append(x.Actions, scenario.Action{At: at, Kind: scenario.Add, Node: consensus.NodeID(id)})
	}
	return founders
}

// normalizeActions sorts the actions by time. It leaves out those that name a node which does not exist at their time.
func normalizeActions(x *scenario.Script) {
	slices.SortStableFunc(x.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	present, kept := x.Setup, x.Actions[:0]
	for _, a := range x.Actions {
		a.Groups = renamedGroups(a.Groups, func(id consensus.NodeID) consensus.NodeID {
			if int(id) > present.Nodes {
				return consensus.None
			}
			return id
		})
		if a.Validate(&present) == nil {
			kept = append(kept, a)
			present.Grow(kept[len(kept)-1:])
		}
	}
	x.Actions = kept
}

// dropNode removes a node from a script, with the actions that name it. The nodes after it get the next lower number.
func dropNode(x *scenario.Script, p *consensus.Protocol, gone consensus.NodeID) {
	rename := func(id consensus.NodeID) consensus.NodeID {
		switch {
		case id == gone:
			return consensus.None
		case id.IsNode() && id > gone:
			return id - 1
		}
		return id
	}
	if int(gone) <= x.Setup.Nodes {
		x.Setup.Nodes--
	}
	x.Actions = slices.DeleteFunc(x.Actions, func(a scenario.Action) bool { return a.Node == gone || a.Peer == gone })
	for i := range x.Actions {
		a := &x.Actions[i]
		a.Node, a.Peer, a.Groups = rename(a.Node), rename(a.Peer), renamedGroups(a.Groups, rename)
		if a.Kind == scenario.Operate {
			operations, _ := a.Operations(p) // the script has been played
			operations = slices.DeleteFunc(operations, func(o consensus.Operation) bool { return o.Node == gone })
			for j := range operations {
				operations[j].Node = rename(operations[j].Node)
			}
			a.Text = scenario.NewOperate(p, operations...).Text
		}
	}
	x.Actions = slices.DeleteFunc(x.Actions, func(a scenario.Action) bool { return a.Kind == scenario.Operate && a.Text == "" })
}

// renamedGroups returns groups with other names for their nodes. It leaves out nodes that are renamed to None, and
// groups that become empty.
func renamedGroups(groups []consensus.NodeSet, rename func(consensus.NodeID) consensus.NodeID) (renamed []consensus.NodeSet) {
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
