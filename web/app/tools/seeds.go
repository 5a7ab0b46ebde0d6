package tools

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/web/app/workspace"
	"parley/web/texts"
)

// SeedCount is the number of seeds with which each open run is repeated.
const SeedCount = 100

// SeedsSweep is the sweep that repeats the open runs with other seeds. Its figure computes it, and reports the progress.
type SeedsSweep struct {
	IsRunning    bool
	Count, Total uint64 // of runs

	text, code string
}

// SetProgress records how many runs the figure has computed.
func (s *SeedsSweep) SetProgress(count uint64) {
	s.Count = count
	s.IsRunning = s.IsRunning && !s.IsDone()
}

// IsDone reports whether all runs are computed.
func (s *SeedsSweep) IsDone() bool { return s.Count == s.Total }

// WhyNotSeeds explains why the open runs cannot be repeated in a sweep, or returns "".
func (t *Tests) WhyNotSeeds() string {
	for _, s := range t.ws.Player.Sides {
		if !s.HasRun() || s.HasPlugin() {
			return texts.Get("test.not.seeds")
		}
	}
	return t.WhyNotTestable()
}

// StartSeeds starts a sweep that measures the failover time of each open cluster, or continues it if it was stopped.
func (t *Tests) StartSeeds() {
	if t.WhyNotSeeds() != "" {
		return
	}
	t.Stop()
	if t.SeedsCode() == "" {
		text := t.seedsText()
		t.Seeds = SeedsSweep{Total: uint64(SeedCount * len(t.ws.Player.Sides)), text: text, code: replay.TextCode(text)}
	}
	t.Seeds.IsRunning = true
}

// SeedsCode returns the code of the started sweep. It returns "" if there is none, or if the settings have changed since.
func (t *Tests) SeedsCode() string {
	if t.Seeds.code == "" || t.WhyNotSeeds() != "" || t.Seeds.text != t.seedsText() {
		return ""
	}
	return t.Seeds.code
}

// seedsText returns the sweep for the open runs. docs/compare.md describes it.
func (t *Tests) seedsText() string {
	var names, lines []string
	crashAt := consensus.Second
	for _, side := range t.ws.Player.Sides {
		name := strings.NewReplacer(",", "", ":", "").Replace(side.Title()) // they are separators in a sweep
		if len(names) > 0 && name == names[0] {
			name += " (2)"
		}
		names = append(names, name)
		setup := side.Setup()
		setup.Clients = max(setup.Clients, workspace.ClientsMin)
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
