package journal

import (
	"math"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// names has the names that a journal writes instead of numbers. A number without a name of its own is written
// as a number.
type names []string

// namesOf returns the names of the numbers from 0 to count-1.
func namesOf(count int, name func(n int) string) names {
	all := make(names, count)
	for n := range all {
		all[n] = name(n)
	}
	return all
}

// name returns the name of a number. It returns the digits if the number has no name, or if a lower one has the same
// name.
func (all names) name(n int64) string {
	if n < int64(len(all)) && all[n] != "" && slices.Index(all, all[n]) == int(n) {
		return all[n]
	}
	return strconv.FormatInt(n, 10)
}

// number is the inverse of name. It returns false for an unknown name.
func (all names) number(name string) (int64, bool) {
	if n := slices.Index(all, name); n >= 0 && name != "" {
		return int64(n), true
	}
	n, err := strconv.ParseInt(name, 10, 64)
	return n, err == nil
}

// The names that are the same for all algorithms.
var (
	endpoints = namesOf(int(consensus.Service)+1, func(n int) string { return consensus.NodeID(n).String() })
	lies      = names(consensus.LieNames[:])
	causes    = namesOf(int(trace.CauseSilent)+1, func(n int) string { return trace.Cause(n).String() })
	dials     = namesOf(len(scenario.Dials{}), func(n int) string { return scenario.Dial(n).String() })
	statuses  = namesOf(int(consensus.StatusBusy)+1, func(n int) string { return consensus.Status(n).String() })
)

// messageNames returns the names of the kinds of messages of an algorithm.
func messageNames(p *consensus.Protocol) names {
	all := make(names, math.MaxUint8+1)
	all[consensus.KindRequest], all[consensus.KindReply] = "request", "reply"
	for _, m := range p.Messages {
		all[m.Kind] = m.Name
	}
	return all
}

// ruleNames returns the IDs of the rules of an algorithm, which count from 1.
func ruleNames(p *consensus.Protocol) names {
	return append(names{""}, namesOf(len(p.Rules), func(n int) string { return p.Rules[n].ID })...)
}
