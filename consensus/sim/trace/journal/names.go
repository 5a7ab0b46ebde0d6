package journal

import (
	"math"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// nameTable has the names that a journal writes instead of numbers. A number without a unique name is written
// in digits.
type nameTable []string

// newNameTable returns the names of the numbers from 0 to count-1.
func newNameTable(count int, name func(n int) string) nameTable {
	all := make(nameTable, count)
	for n := range all {
		all[n] = name(n)
	}
	return all
}

// nameOf returns the name of a number. It returns the digits if the number has no name, or if a lower number has the same
// name.
func (table nameTable) nameOf(n int64) string {
	if n < int64(len(table)) && table[n] != "" && slices.Index(table, table[n]) == int(n) {
		return table[n]
	}
	return strconv.FormatInt(n, 10)
}

// numberOf is the inverse of nameOf. It returns false for an unknown name.
func (table nameTable) numberOf(name string) (int64, bool) {
	if n := slices.Index(table, name); n >= 0 && name != "" {
		return int64(n), true
	}
	n, err := strconv.ParseInt(name, 10, 64)
	return n, err == nil
}

// The names that are the same for all algorithms.
var (
	endpointNames  = newNameTable(int(consensus.Service)+1, func(n int) string { return consensus.NodeID(n).String() })
	lieNames       = nameTable(spec.LieNames[:])
	causeNames     = newNameTable(int(trace.CauseSilent)+1, func(n int) string { return trace.Cause(n).String() })
	parameterNames = newNameTable(len(scenario.Parameters{}), func(n int) string { return scenario.Parameter(n).String() })
	statusNames    = newNameTable(int(consensus.StatusUnavailable)+1, func(n int) string { return consensus.Status(n).String() })
)

// messageNames returns the names of the kinds of messages of an algorithm.
func messageNames(p *spec.Protocol) nameTable {
	all := make(nameTable, math.MaxUint8+1)
	all[consensus.KindRequest], all[consensus.KindReply] = "request", "reply"
	for _, m := range p.Messages {
		all[m.Kind] = m.Name
	}
	return all
}

// ruleNames returns the IDs of the rules of an algorithm, which count from 1.
func ruleNames(p *spec.Protocol) nameTable {
	return append(nameTable{""}, newNameTable(len(p.Rules), func(n int) string { return p.Rules[n].ID })...)
}
