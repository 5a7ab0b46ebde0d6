package modelcheck

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

// WithNeededOptions returns the setup with the options switched on that its disabled rules depend on. Some rules fire
// only with an option, so switching such a rule off has no effect without it.
func WithNeededOptions(s scenario.Setup, p *spec.Protocol) scenario.Setup {
	for i := range p.Rules {
		r := &p.Rules[i]
		if !slices.Contains(s.RulesOff, r.ID) {
			continue
		}
		for name := r.Option; name != ""; name = p.Options[p.OptionIndex(name)].Requires {
			if s.OptionValue(p, name) == 0 {
				s.Options = slices.DeleteFunc(slices.Clone(s.Options), func(o scenario.Option) bool { return o.Name == name })
				s.Options = append(s.Options, scenario.Option{Name: name, Value: 1})
			}
		}
	}
	return s
}

// OperationKinds returns the kinds of operations that are worth trying, as indexes into Protocol.Operations. It leaves
// out unsafe operations. If rules are off, it returns only the operations that make those rules fire.
func OperationKinds(s *scenario.Setup, p *spec.Protocol) (kinds []uint8) {
	for kind, o := range p.Operations {
		isOffAndNeedsOperation := func(r spec.Rule) bool { return r.Operation == o.Name && slices.Contains(s.RulesOff, r.ID) }
		if !o.Unsafe && (len(s.RulesOff) == 0 || slices.ContainsFunc(p.Rules, isOffAndNeedsOperation)) {
			kinds = append(kinds, uint8(kind))
		}
	}
	return kinds
}

// DrawOperations returns a random request of an operator. It usually has one operation of these kinds, and at most
// four. The cluster may refuse it.
func DrawOperations(rand *consensus.Rand, p *spec.Protocol, kinds []uint8, nodeCount int) (list []consensus.Operation) {
	const operationsMax, continueOneIn = 4, 3
	for len(list) == 0 || len(list) < operationsMax && rand.Below(continueOneIn) == 0 {
		kind := kinds[rand.Below(int64(len(kinds)))]
		list = append(list, newOperation(p, kind, consensus.NodeID(1+rand.Below(int64(nodeCount)))))
	}
	return list
}

// allOperations returns the requests that a Checker tries: each kind of operation for each node, and for each pair of
// nodes.
func allOperations(p *spec.Protocol, kinds []uint8, nodeCount int) (lists [][]consensus.Operation) {
	for _, kind := range kinds {
		for a := consensus.NodeID(1); int(a) <= nodeCount; a++ {
			lists = append(lists, []consensus.Operation{newOperation(p, kind, a)})
			for b := consensus.NodeID(1); b < a; b++ {
				lists = append(lists, []consensus.Operation{newOperation(p, kind, b), newOperation(p, kind, a)})
			}
		}
	}
	return lists
}

// newOperation returns an operation on a node. It leaves the node out if that kind of operation takes no node.
func newOperation(p *spec.Protocol, kind uint8, id consensus.NodeID) consensus.Operation {
	if len(p.Operations[kind].AppliesTo) == 0 {
		id = consensus.None
	}
	return consensus.Operation{Kind: kind, Node: id}
}

// acceptsOperations reports whether a node would carry out the operations now. A World does the same checks.
func (r *nodeRunner) acceptsOperations(n *node, operations []consensus.Operation) bool {
	if first := operations[0]; r.config.Algorithm.Protocol.Operations[first.Kind].RunsOnNode && first.Node != n.id {
		return false
	}
	engine, ok := n.engine.(consensus.Operable)
	return ok && engine.CheckOperations(operations) == nil
}
