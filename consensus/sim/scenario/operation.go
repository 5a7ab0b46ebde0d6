package scenario

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// operationsMax is the largest number of operations in one action.
const operationsMax = 16

// NewOperate returns the action in which an operator asks the leader for one or more operations in one request.
func NewOperate(p *spec.Protocol, operations ...consensus.Operation) Action {
	var parts []string
	for _, o := range operations {
		text := p.Operations[o.Kind].Name
		if o.Node != consensus.None {
			text += " " + endpointName(o.Node)
		}
		parts = append(parts, text)
	}
	return Action{Kind: Operate, Text: strings.Join(parts, ", ")}
}

// Operations returns the operations in the text of an Operate action, such as "add-voter n4, remove n1". If the
// algorithm has no such operation, the error lists those that it has. It does not check that the nodes exist.
func (a *Action) Operations(p *spec.Protocol) ([]consensus.Operation, error) {
	if len(p.Operations) == 0 {
		return nil, checkMembersCanChange(p)
	}
	var operations []consensus.Operation
	for text := range strings.SplitSeq(a.Text, ",") {
		o, err := parseOperation(p, scanner{rest: text})
		if err != nil {
			return nil, err
		}
		operations = append(operations, o)
		if len(operations) > operationsMax {
			return nil, phrase.Errorf("an operator can request at most {1} operations at once", operationsMax)
		}
	}
	return operations, nil
}

func parseOperation(p *spec.Protocol, s scanner) (o consensus.Operation, err error) {
	word := s.next()
	kind := slices.IndexFunc(p.Operations, func(info spec.OperationInfo) bool { return info.Name == word })
	if kind < 0 {
		var names []string
		for i := range p.Operations {
			names = append(names, p.Operations[i].Name)
		}
		return o, phrase.Errorf("{1} has no operation {2}; it has {3}", p.Title, quote(word), strings.Join(names, ", "))
	}
	o.Kind = uint8(kind)
	if takesNode := len(p.Operations[kind].AppliesTo) > 0; takesNode {
		if o.Node, err = parseEndpoint(s.next()); err != nil {
			return o, err
		}
	}
	return o, s.expectEnd()
}

func checkMembersCanChange(p *spec.Protocol) error {
	if !p.ChangesMembers() {
		return phrase.Errorf("Parley does not support membership changes with {1}; try Raft", p.Title)
	}
	return nil
}
