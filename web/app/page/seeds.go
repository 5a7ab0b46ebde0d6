package page

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/web/texts"
)

// SeedCount is the number of seeds with which a comparison is repeated.
const SeedCount = 100

// clientsMin is the number of clients that concurrent requests need. Some delays appear only with those.
const clientsMin = 2

// SeedsSweep is the sweep that was last started for a comparison.
type SeedsSweep struct{ text, code string }

// CanRunSeeds reports whether the compared runs can be repeated in a sweep, which has only the built-in engines.
func (p *Page) CanRunSeeds() bool {
	for _, s := range p.Player.Sides {
		if !s.HasRun() || s.HasPlugin() {
			return false
		}
	}
	return p.Player.IsComparing()
}

// RunSeeds starts a sweep that measures the failover time of both compared clusters.
func (p *Page) RunSeeds() {
	if p.CanRunSeeds() {
		text := p.seedsText()
		p.Seeds = SeedsSweep{text, replay.TextCode(text)}
	}
}

// SeedsCode returns the code of the started sweep. It returns "" if there is none, or if the settings have changed since.
func (p *Page) SeedsCode() string {
	if p.Seeds.code == "" || !p.CanRunSeeds() || p.Seeds.text != p.seedsText() {
		return ""
	}
	return p.Seeds.code
}

// seedsText returns the sweep for the compared runs. docs/compare.md describes it.
func (p *Page) seedsText() string {
	var names, lines []string
	crashAt := consensus.Second
	for _, side := range p.Player.Sides {
		name := strings.NewReplacer(",", "", ":", "").Replace(side.Title()) // they are separators in a sweep
		if len(names) > 0 && name == names[0] {
			name += " (2)"
		}
		names = append(names, name)
		setup := side.Setup()
		setup.Clients = max(setup.Clients, clientsMin)
		// At 50 requests per second, a client is waiting soon after the crash.
		setup.Parameters[scenario.Pace] = max(setup.Parameters[scenario.Pace], 50_000)
		for line := range strings.Lines(setup.Text()) {
			if !strings.HasPrefix(line, "seed ") {
				lines = append(lines, "when side is "+name+": "+line)
			}
		}
		for _, o := range side.Run.Protocol.Options { // leave time for the first election
			if strings.HasSuffix(o.Name, "timeout-max") {
				crashAt = max(crashAt, 3*consensus.Duration(setup.OptionValue(side.Run.Protocol, o.Name)))
			}
		}
	}
	return "title " + texts.Get("seeds.title") + "\nvary side (" + texts.Get("seeds.side") + "): " + strings.Join(names, ", ") +
		"\nseeds " + strconv.Itoa(SeedCount) + "\nmeasure failover from " + crashAt.String() + "\nuntil served\n" +
		strings.Join(lines, "") + "for " + (11 * crashAt).String() + "\nat " + crashAt.String() + " crash leader\n"
}
