package catalog_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
	"parley/internal/tier"
)

// Options change before and after the first write, while nodes restart. The rule that quorums overlap may be off at first,
// but is on before the first prepare. No invariant may be violated, and everybody must agree on the quorums in force.
func TestSampledOptionsChangeDuringTheRun(t *testing.T) {
	seeds := tier.Scaled(t, tier.Sample[uint64](20, 200), 3000)
	for _, a := range catalog.Algorithms() {
		if !slices.Contains([]string{"raft", "synod", "multipaxos", "caspaxos", "zab", "tendermint"}, a.Protocol.Name) {
			continue // In the others, settings decide how safe a write is.
		}
		for seed := range seeds {
			t.Run(fmt.Sprint(a.Protocol.Name, "/", seed), func(t *testing.T) {
				c := startTuned(t, a, seed)
				c.changeBeforeFirstWrite()
				for range 6 {
					c.changeUnderLoad()
				}
			})
		}
	}
}

// tuned is a cluster whose settings change at random.
type tuned struct {
	cluster
	rand  *rand.Rand
	facts availability.Cluster
	state *trace.State
}

func startTuned(t *testing.T, a spec.Algorithm, seed uint64) tuned {
	r, p := rand.New(rand.NewPCG(seed, 0)), a.Protocol
	setup := fmt.Sprintf("seed %d\nnodes %d\nclients 4\n", seed, 3+r.IntN(3))
	if p.Quorum.OverlapRule != "" {
		setup += optionLines(p, r.Int64N(4), p.Quorum.ElectionOption) + optionLines(p, r.Int64N(4), p.Quorum.DecisionOption)
		if r.IntN(2) == 0 {
			setup += "off " + p.Quorum.OverlapRule + "\n"
		}
	}
	c := startCluster(t, a, setup)
	facts := availability.Cluster{Protocol: p, Setup: c.Setup()}
	return tuned{c, r, facts, facts.NewState()}
}

// changeBeforeFirstWrite ends long before the first timeout.
func (c tuned) changeBeforeFirstWrite() {
	for range 4 {
		c.switchOverlapRule(c.rand.IntN(2) == 0)
		c.changeOption()
		c.advance(consensus.Millisecond)
	}
	c.switchOverlapRule(true)
	c.advance(consensus.Millisecond)
	c.act("pace 40/s")
}

func (c tuned) changeUnderLoad() {
	c.changeOption()
	c.act("partition n%d", c.randomNode())
	c.advance(400 * consensus.Millisecond)
	c.act("heal all")
	c.advance(100 * consensus.Millisecond)
}

func (c tuned) switchOverlapRule(on bool) {
	id := c.Protocol().Quorum.OverlapRule
	if rule, exists := c.Protocol().Rule(id); exists && c.state.RulesOff.Has(rule) == on {
		c.act("%s %s", map[bool]string{true: "on", false: "off"}[on], id)
	}
}

// changeOption changes an option that is safe by design, while one node is down.
func (c tuned) changeOption() {
	p := c.Protocol()
	o := p.Options[c.rand.IntN(len(p.Options))]
	if p.Quorum.OverlapRule != "" && c.rand.IntN(2) == 0 {
		o = p.Options[p.OptionIndex([]string{p.Quorum.ElectionOption, p.Quorum.DecisionOption}[c.rand.IntN(2)])]
	}
	if o.BreaksInvariant != "" || o.OnlyChoices {
		return
	}
	value := o.Min + c.rand.Int64N(min(8, o.Max-o.Min+1))
	if o.Unit == "ms" {
		value = min(o.Default*(1+c.rand.Int64N(2)), o.Max)
	}
	down := c.randomNode()
	c.act("crash n%d", down)
	c.act("option %s %s", o.Name, scenario.FormatOption(&o, value))
	c.act("restart n%d", down)
}

// advance runs the cluster, and compares the quorums of each engine with those that the page and the verdict assume.
func (c tuned) advance(d consensus.Duration) {
	for _, e := range c.run(d) {
		c.state.Apply(&e)
	}
	if c.Protocol().Quorum.OverlapRule == "" {
		return
	}
	q := c.facts.Quorums(c.state, consensus.Membership{})
	want := fmt.Sprintf("%d for phase 1, %d for phase 2, of %d acceptors", q.ElectionSize, q.DecisionSize, q.Acceptors.Len())
	for _, id := range c.nodes().Members() {
		s, _ := c.Inspect(id)
		i := slices.IndexFunc(s.Fields, func(f consensus.Field) bool { return f.Name == "quorums" })
		if got := phrase.English(s.Fields[i].Value); got != want {
			c.fatalf("%v uses %s, want %s", id, got, want)
		}
	}
}

func (c tuned) randomNode() int { return 1 + c.rand.IntN(c.Setup().Nodes) }
