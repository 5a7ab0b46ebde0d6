package view

import (
	"cmp"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/web/texts"
)

// MessageInfo returns the protocol's description of a kind of message; nil for an unknown one.
func (run *Run) MessageInfo(kind consensus.MessageKind) *spec.MessageInfo {
	for i := range run.Protocol.Messages {
		if m := &run.Protocol.Messages[i]; m.Kind == kind {
			return m
		}
	}
	return nil
}

// TermWord returns the protocol's word for its logical clock: "term".
func (run *Run) TermWord() string { return run.Lang.Say(cmp.Or(run.Protocol.TermWord, "term")) }

// LeaderWord returns the protocol's word for the node that proposes: "leader".
func (run *Run) LeaderWord() string {
	return run.Lang.Say(cmp.Or(run.Cluster().Protocol.LeaderWord, "leader"))
}

// IndexWord returns the protocol's word for a place in the log: "index".
func (run *Run) IndexWord() string { return run.Lang.Say(cmp.Or(run.Protocol.IndexWord, "index")) }

// Rule returns a rule of the protocol; nil for an unknown number.
func (run *Run) Rule(r consensus.RuleNumber) *spec.Rule {
	if r == 0 || int(r) > len(run.Protocol.Rules) {
		return nil
	}
	return &run.Protocol.Rules[r-1]
}

// Invariant returns the invariant with an ID; nil for an unknown one.
func (run *Run) Invariant(id string) *spec.Invariant {
	for i := range run.Protocol.Invariants {
		if run.Protocol.Invariants[i].ID == id {
			return &run.Protocol.Invariants[i]
		}
	}
	return nil
}

// ListNodes lists nodes by their IDs: "N1, N2 and N3".
func ListNodes(lang *texts.Language, set consensus.NodeSet) string {
	return List(lang, NamesOf(set, consensus.NodeID.String))
}

// NamesOf returns the names of the nodes in a set, in ascending order of the nodes.
func NamesOf(set consensus.NodeSet, name func(consensus.NodeID) string) (names []string) {
	for _, id := range set.Members() {
		names = append(names, name(id))
	}
	return names
}

// List joins names as a sentence does: "a, b and c". It returns "nobody" for an empty list.
func List(lang *texts.Language, names []string) string {
	switch n := len(names); n {
	case 0:
		return lang.Get("word.nobody")
	case 1:
		return names[0]
	default:
		before := names[0]
		for _, name := range names[1 : n-1] {
			before = lang.Get("list.comma", "before", before, "next", name)
		}
		return lang.Get("list.and", "before", before, "last", names[n-1])
	}
}

// Role returns the protocol's description of a role; the zero value for an unknown one.
func (run *Run) Role(role uint8) spec.RoleInfo {
	if p := run.protocol(); int(role) < len(p.Roles) {
		return p.Roles[role]
	}
	return spec.RoleInfo{}
}

// Name returns the name of a node, of a client, or of the service: "N1", "the storage".
func (run *Run) Name(id consensus.NodeID) string {
	if id == consensus.Service {
		return run.Lang.Get("service.the", "service", run.ServiceName())
	}
	return cmp.Or(run.Setup.ClientName(id), id.String())
}

// Names lists nodes in words: "N1, N2 and N3".
func (run *Run) Names(set consensus.NodeSet) string { return List(run.Lang, NamesOf(set, run.Name)) }

// OriginalIndex converts a log index in the trace to the algorithm's own numbering, which may count from 0.
func (run *Run) OriginalIndex(i consensus.Index) int64 {
	if i > 0 && run.Protocol.CountsFromZero {
		return int64(i) - 1
	}
	return int64(i)
}

// ServiceName returns the name of the service, such as "storage".
func (run *Run) ServiceName() string {
	return run.Lang.Say(run.Machine.Service.Name)
}
