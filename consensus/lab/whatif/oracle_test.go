package whatif

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/whatif/result"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
	"parley/internal/tier"
)

// troubledScript returns a run under load with one or two faults, and perhaps with a timeout that is far from its default.
func troubledScript(p *spec.Protocol, random *rand.Rand) string {
	text := fmt.Sprintf("engine %s\nclients 3\nseed %d\npace 10/s\nfor 8s\n", p.Name, 1+random.IntN(1000))
	if margins := must(catalog.Algorithm(p.Name)).Margins; random.IntN(2) == 0 {
		factor := []float64{.1, .3, 6}[random.IntN(3)]
		for _, name := range margins[len(margins)-1].Options {
			o := &p.Options[p.OptionIndex(name)]
			value := min(max(int64(float64(o.Default/1e6)*factor)*1e6, o.Min), o.Max)
			text += "option " + name + " " + scenario.FormatOption(o, value) + "\n"
		}
	}

	count := parse(text).Setup.Nodes
	for i := range 1 + random.IntN(2) {
		at, node := fmt.Sprintf("at %dms ", 1500+2000*i+random.IntN(1000)), 1+random.IntN(count)
		switch random.IntN(6) {
		case 0:
			text += fmt.Sprintf("%scrash n%d\n", at, node)
		case 1:
			text += fmt.Sprintf("%slatency %dms\n", at, 40+random.IntN(120))
		case 2:
			text += fmt.Sprintf("%spause n%d %dms\n", at, node, 300+random.IntN(3000))
		case 3:
			text += fmt.Sprintf("%sdisk n%d %dms\n", at, node, 100+random.IntN(900))
		case 4:
			text += fmt.Sprintf("%sloss %d%%\n", at, 10+random.IntN(30))
		default:
			for other := 1; other <= count; other++ {
				if other != node {
					text += fmt.Sprintf("%scut n%d > n%d\n", at, other, node)
				}
			}
		}
	}
	return text
}

// paste puts lines into a script, in place of those that set the same.
func paste(script string, lines []string) string {
	kept := slices.DeleteFunc(strings.Split(script, "\n"), func(old string) bool {
		return slices.ContainsFunc(lines, func(line string) bool {
			return strings.HasPrefix(old, strings.Join(strings.Fields(line)[:2], " ")+" ")
		})
	})
	return strings.Join(slices.Concat(kept[:1], lines, kept[1:]), "\n")
}

// silences runs a script under load, and returns the long times from a request to the next response of anybody. It looks only
// at those from the first fault on, and shares no code with the meter.
func silences(script string, end consensus.Time) (total consensus.Duration, lastFrom consensus.Time) {
	s := parse(script)
	w := play(s, end)
	_, events := w.Drain()

	latency, since := consensus.Duration(s.Setup.Parameters[scenario.Latency]), consensus.Time(-1)
	isOpen := map[consensus.NodeID]bool{}
	note := func(t consensus.Time) {
		from := max(since, s.Actions[0].At)
		if since >= 0 && t-from >= max(500*consensus.Millisecond, 10*(latency+consensus.Duration(s.Setup.Parameters[scenario.Jitter]))) {
			total, lastFrom = total+t-from, from
		}
	}
	for _, e := range events {
		switch {
		case e.Kind == trace.Parameter && scenario.Parameter(e.Setting()) == scenario.Latency:
			latency = max(latency, consensus.Duration(e.Value()))
		case e.Kind == trace.Invoke:
			if isOpen[e.Node] = true; since < 0 {
				since = e.T
			}
		case e.Kind == trace.GiveUp:
			delete(isOpen, e.Node)
		case e.Kind == trace.Response:
			note(e.T)
			delete(isOpen, e.Node)
			if len(isOpen) > 0 {
				since = e.T
			} else {
				since = -1
			}
		}
	}
	note(end)
	return total, lastFrom
}

func TestExtendedNoCureForAnOutageIsFalse(t *testing.T) {
	tier.Extended.Require(t)
	const scriptsPerAlgorithm, longer = 17, 25 * consensus.Second
	var cures atomic.Int32
	t.Cleanup(func() {
		if cures.Load() < 5 {
			t.Errorf("only %d cures were checked", cures.Load())
		}
	})

	for i, p := range catalog.Known().Protocols {
		t.Run(p.Name, func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(uint64(i), 0))
			for range scriptsPerAlgorithm {
				script := troubledScript(p, random)
				table := must(Advise(parse(script)))
				if withFirstRow(table).original.concern() == guarantees {
					continue
				}

				end := table.script.End()
				for k, row := range complete(table) {
					if row.Effect != result.Prevents || row.Warning != "" {
						continue
					}
					cures.Add(1)
					before, _ := silences(script, end+longer)
					after, lastFrom := silences(paste(script, table.Lines(k)), end+longer)
					if lastFrom > end || 2*after > before {
						t.Errorf("%s leaves %v of %v, last from %v, in\n%s", phrase.English(row.Label), after, before, lastFrom, script)
					}
				}
			}
		})
	}
}

func withFirstRow(table *Table) *Table {
	for len(table.Rows) == 0 {
		must(table.Advance())
	}
	return table
}
