package verdict

import "parley/consensus/spec"

// Warnings are the settings that give up a guarantee, whether or not a run has violated it.
type Warnings struct {
	DisjointQuorums bool // R + W ≤ N
	DisjointReads   bool // 2R ≤ N

	Off []*spec.OptionInfo // the options that linearizability needs, but are off
	On  []*spec.OptionInfo // the options that are on, and can break an invariant
}

// WarningsFor returns the warnings about a cluster. The function option returns the value of option i.
func WarningsFor(p *spec.Protocol, nodeCount int, option func(i int) int64) (w Warnings) {
	for _, r := range p.RelaxationsInForce(nodeCount, option) {
		switch r.When {
		case spec.DisjointQuorums:
			w.DisjointQuorums = true
		case spec.DisjointReads:
			w.DisjointReads = true
		case spec.OptionOff:
			w.Off = append(w.Off, &p.Options[p.OptionIndex(r.Option)])
		}
	}
	for i := range p.Options {
		if o := &p.Options[i]; o.BreaksInvariant != "" && option(i) != 0 {
			w.On = append(w.On, o)
		}
	}
	return w
}
