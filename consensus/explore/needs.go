package explore

import (
	"slices"

	"parley/consensus"
	"parley/consensus/scenario"
)

// WithNeededOptions returns the setup with more options switched on. Some rules fire only with an option. If such a
// rule is off, that matters only while its option is on.
func WithNeededOptions(s scenario.Setup, p *consensus.Protocol) scenario.Setup {
	for i := range p.Rules {
		r := &p.Rules[i]
		if r.Option == "" || !slices.Contains(s.Off, r.ID) || s.Option(p, r.Option) != 0 {
			continue
		}
		s.Options = slices.DeleteFunc(slices.Clone(s.Options), func(o scenario.Option) bool { return o.Name == r.Option })
		s.Options = append(s.Options, scenario.Option{Name: r.Option, Value: 1})
	}
	return s
}

// OperationKinds returns the kinds of operations that are worth trying, as indexes into Protocol.Operations. It leaves
// out unsafe operations. If rules are off, it returns only the operations that make those rules fire.
func OperationKinds(s *scenario.Setup, p *consensus.Protocol) (kinds []uint8) {
	for kind, o := range p.Operations {
		needs := func(r consensus.Rule) bool { return r.Operation == o.Name && slices.Contains(s.Off, r.ID) }
		if !o.Unsafe && (len(s.Off) == 0 || slices.ContainsFunc(p.Rules, needs)) {
			kinds = append(kinds, uint8(kind))
		}
	}
	return kinds
}

// DrawOperations returns a random request of an operator. It usually has one operation of these kinds, and at most
// four. The cluster may refuse it.
func DrawOperations(rand *consensus.Rand, p *consensus.Protocol, kinds []uint8, nodes int) (list []consensus.Operation) {
	for len(list) == 0 || len(list) < 4 && rand.Below(3) == 0 {
		kind := kinds[rand.Below(int64(len(kinds)))]
		list = append(list, operation(p, kind, consensus.NodeID(1+rand.Below(int64(nodes)))))
	}
	return list
}

// allOperations returns the requests that an Explorer tries: each kind of operation for each node, and for each pair of
// nodes.
func allOperations(p *consensus.Protocol, kinds []uint8, nodes int) (lists [][]consensus.Operation) {
	for _, kind := range kinds {
		for a := consensus.NodeID(1); int(a) <= nodes; a++ {
			lists = append(lists, []consensus.Operation{operation(p, kind, a)})
			for b := consensus.NodeID(1); b < a; b++ {
				lists = append(lists, []consensus.Operation{operation(p, kind, b), operation(p, kind, a)})
			}
		}
	}
	return lists
}

// operation returns an operation on a node. It leaves the node out if that kind of operation names none.
func operation(p *consensus.Protocol, kind uint8, id consensus.NodeID) consensus.Operation {
	if len(p.Operations[kind].For) == 0 {
		id = consensus.None
	}
	return consensus.Operation{Kind: kind, Node: id}
}

// accepts reports whether a node would carry out the operations now. A World does the same checks.
func (r *nodeRunner) accepts(n *node, operations []consensus.Operation) bool {
	if first := operations[0]; r.config.Algorithm.Protocol.Operations[first.Kind].Local && first.Node != n.id {
		return false
	}
	engine, ok := n.engine.(consensus.Operable)
	return ok && engine.CheckOperations(operations) == nil
}
