package whatif

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab"
	"parley/consensus/lab/recovery"
	"parley/consensus/lab/whatif/result"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/scenario/scenariotest"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
	"parley/internal/tier"
)

// scaledTimeouts returns the lines that set an algorithm's main timeouts to a multiple of their defaults.
func scaledTimeouts(p *spec.Protocol, factor float64) (text string) {
	margins := must(catalog.Algorithm(p.Name)).Margins
	for _, name := range margins[len(margins)-1].Options {
		o := &p.Options[p.OptionIndex(name)]
		value := min(max(int64(float64(o.Default/1e6)*factor)*1e6, o.Min), o.Max)
		text += "option " + name + " " + scenario.FormatOption(o, value) + "\n"
	}
	return text
}

// troubledScript returns a run under load with one or two faults, and perhaps with a timeout that is far from its default.
func troubledScript(p *spec.Protocol, random *rand.Rand) string {
	text := fmt.Sprintf("engine %s\nclients 3\nseed %d\npace 10/s\nfor 8s\n", p.Name, 1+random.IntN(1000))
	if random.IntN(2) == 0 {
		text += scaledTimeouts(p, []float64{.1, .3, 6}[random.IntN(3)])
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

// incidentScript returns a run with some settings, and with a fault of the leader that lasts for some seconds.
func incidentScript(p *spec.Protocol, settings string, seconds int, random *rand.Rand) string {
	text := fmt.Sprintf("engine %s\n%sclients 3\nseed %d\nlatency 1ms jitter 1ms\n", p.Name, settings, 1+random.IntN(1000))
	const from = 15 // after the first election
	to := from + seconds

	// A fault that spares the leader rarely causes an outage.
	table := withFirstRow(must(New(parse(text+fmt.Sprintf("for %ds", from)), nil)))
	count := table.script.Setup.Nodes
	node := consensus.NodeID(1 + random.IntN(count))
	if leaders := table.original.checks.Cluster.Leaders().Members(); len(leaders) > 0 {
		node = leaders[0]
	}

	text += fmt.Sprintf("for %ds\n", to+10)
	switch random.IntN(3) {
	case 0:
		return text + fmt.Sprintf("at %ds crash n%d\nat %ds restart n%d\n", from, node, to, node)
	case 1:
		return text + fmt.Sprintf("at %ds pause n%d %ds\n", from, node, seconds)
	}
	for _, other := range consensus.FirstNodes(count).Minus(consensus.SetOf(node)).Members() {
		text += fmt.Sprintf("at %ds cut n%d > n%d\n", from, other, node)
	}
	return text + fmt.Sprintf("at %ds heal all\n", to)
}

// silence sums up the long times from a request to the next response.
type silence struct {
	total, longest consensus.Duration
	lastFrom       consensus.Time
}

// silences runs a script under load, and returns the silences from its first fault on: those that any response ends, and those
// that only a served write ends. Outages lie between the two. It shares no code with the meter.
func silences(script string, end consensus.Time) (ofAll, ofWrites silence) {
	s := parse(script)
	w := play(s, end)
	_, events := w.Drain()
	first := s.Actions[0].At

	latency := s.Setup.Parameters[scenario.Latency]
	var pause consensus.Duration // after each block
	if s.Setup.Engine == "tendermint" {
		pause = consensus.Duration(s.Setup.OptionValue(w.Protocol(), "timeout-commit"))
	}
	note := func(sum *silence, from, to consensus.Time, least consensus.Duration) {
		if from >= 0 && to-from >= max(least, 500*consensus.Millisecond)+2*pause {
			*sum = silence{sum.total + to - from, max(sum.longest, to-from), from}
		}
	}
	slow := func() consensus.Duration { return 10 * consensus.Duration(latency+s.Setup.Parameters[scenario.Jitter]) }

	since, lastWrite := consensus.Time(-1), consensus.Time(0)
	writes := map[consensus.NodeID]bool{} // for each client that waits: whether it does so for a write
	for _, e := range events {
		switch {
		case e.Kind == trace.Parameter && scenario.Parameter(e.Setting()) == scenario.Latency:
			latency = max(latency, e.Value())
		case !e.Node.IsClient() || e.Peer == consensus.Service:
		case e.Kind == trace.Invoke:
			if writes[e.Node] = !w.Machine().IsRead(w.Text(e.TextID())); since < 0 {
				since = max(e.T, first)
			}
		case e.Kind == trace.GiveUp:
			delete(writes, e.Node)
		case e.Kind == trace.Response:
			note(&ofAll, since, e.T, slow())
			if writes[e.Node] {
				note(&ofWrites, lastWrite, e.T, 0)
				lastWrite = e.T
			}
			delete(writes, e.Node)
			if len(writes) > 0 {
				since = max(e.T, first)
			} else {
				since = -1
			}
		}
	}

	note(&ofAll, since, end, slow())
	note(&ofWrites, lastWrite, end, 0)
	return ofAll, ofWrites
}

// checkWords pastes the lines of a row that leaves no outage, or a shorter one, into its script, and measures the result.
func checkWords(t *testing.T, script string, row *result.Row, lines []string) {
	t.Helper()
	s, pasted := parse(script), paste(script, lines)
	p, changed := must(catalog.Algorithm(s.Setup.Engine)).Protocol, parse(pasted).Setup

	longer, isLowered := 25*consensus.Second, changed.Parameters[scenario.Patience] < s.Setup.Parameters[scenario.Patience]
	for _, o := range p.Options {
		now, before := changed.OptionValue(p, o.Name), s.Setup.OptionValue(p, o.Name)
		if o.Unit == "ms" && now > before {
			longer = max(longer, 4*consensus.Duration(now))
		}
		isLowered = isLowered || o.Unit == "ms" && now < before
	}

	// Shorter timeouts leave an outage that may recur, so their figures hold only for the time that the row names.
	end := s.End() + longer
	if isLowered && row.Gain.After > 0 {
		end = s.End()
	}
	size := func(s silence) consensus.Duration {
		if row.Gain.IsOfLongest {
			return s.longest
		}
		return s.total
	}

	least, most := silences(pasted, end)
	gain := row.Gain
	isTrue := size(least) <= gain.After+gain.After/10 && (gain.IsUpperBound || gain.After <= size(most)) && (isLowered || least.lastFrom <= s.End())
	if gain.After > 0 {
		_, before := silences(script, end)
		isTrue = isTrue && gain.Before <= size(before) && gain.After < gain.Before
	}
	if !isTrue {
		t.Errorf("%s says %s, but leaves from %+v to %+v in\n%s", lines, phrase.English(fmt.Sprint(row.Cells()[0])), least, most, script)
	}
}

func TestExtendedNoCureIsFalse(t *testing.T) {
	tier.Extended.Require(t)
	const (
		troubledScripts, scriptsPerPreset = 7, 2
		slowScriptsMax, slowEventsMax     = 18, 200_000 // with long timeouts; an algorithm that is cheap to run gets more
		lossyScripts                      = 4
		curesMin, curesOfLossesMin        = 60, 15
	)

	var cures, curesOfLosses atomic.Int32
	t.Cleanup(func() {
		t.Logf("%d cures of outages and %d of losses were checked", cures.Load(), curesOfLosses.Load())
		if cures.Load() < curesMin || curesOfLosses.Load() < curesOfLossesMin {
			t.Errorf("want at least %d and %d", curesMin, curesOfLossesMin)
		}
	})

	for i, p := range catalog.Known().Protocols {
		t.Run(p.Name, func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(uint64(i), 0))
			check := func(script string) (events int) {
				table := withFirstRow(must(Advise(parse(script))))
				cures.Add(checkCures(t, script, table))
				return table.original.world.EventCount()
			}

			for range troubledScripts {
				check(troubledScript(p, random))
			}
			for _, preset := range slices.Repeat(p.Presets, scriptsPerPreset) {
				if preset.IsReal {
					check(incidentScript(p, "preset "+preset.Name+"\npace 3/s\n", 120, random))
				}
			}
			for count, events := 0, 0; count < slowScriptsMax && events < slowEventsMax; count++ {
				events += check(incidentScript(p, scaledTimeouts(p, 40)+"pace 3/s\n", 24, random))
			}
			if faults, ok := lossyFaults[p.Name]; ok {
				for range lossyScripts {
					curesOfLosses.Add(checkCuresOfLoss(t, fmt.Sprintf(faults, 1+random.IntN(1000), 5+random.IntN(10), 5+random.IntN(5))))
				}
			}
		})
	}
}

// checkCures completes the table of a script that has lost service, checks each row that helps, and returns their number.
func checkCures(t *testing.T, script string, table *Table) (count int32) {
	t.Helper()
	if c := table.original.concern(); c != downtime && c != stalled {
		return 0
	}

	// The words must hold for the script itself. With one other timing, more rows get to make a claim, and sooner.
	table.Rows[0].Timings = 1
	for k, row := range complete(table) {
		if row.Effect == result.Prevents && (row.Gain.After > 0 || judge(table.evidence[k]).warning == "") {
			count++
			checkWords(t, script, &row, table.Lines(k))
			checkCrash(t, script, &row, table.Lines(k))
		}
	}
	return count
}

// lossyFaults has scripts that lose writes, with places for the seed, the pace and the second of the repair.
var lossyFaults = map[string]string{
	"redis":          "engine redis\nseed %d\nclients 3\nlatency 1ms jitter 1ms\npace %d/s\nfor 12s\nat 2s partition n4\nat %ds heal all\n",
	"kafka":          "engine kafka\nseed %d\nclients 3\noption acks 1\npace %d/s\nfor 12s\nat 2s partition n2\nat %ds heal all\n",
	"primary-backup": "engine primary-backup\nnodes 3\nseed %d\nclients 3\npace %d/s\nfor 12s\nat 1ms timeout n1\nat 2s partition n1\nat %ds heal all\n",
}

// checkCuresOfLoss pastes each row that helps into a script that loses writes, and returns their number.
func checkCuresOfLoss(t *testing.T, script string) (count int32) {
	t.Helper()
	table := withFirstRow(must(Advise(parse(script))))
	table.Rows[0].Timings = 1

	for k, row := range complete(table) {
		if !row.Effect.Helps() || table.Rows[0].Lost == 0 {
			continue
		}
		count++
		checkCrash(t, script, &row, table.Lines(k))

		said := 0
		for _, match := range regexp.MustCompile(`writes (?:lost|missing): (\d+)`).FindAllStringSubmatch(cells(row), -1) {
			said += must(strconv.Atoi(match[1]))
		}
		pasted := parse(paste(script, table.Lines(k)))
		scenariotest.LetSettle(&pasted, row.End)
		if v := must(lab.Run(pasted.String())); v.Lost+v.Missing != said || strings.Contains(cells(row), "No confirmed write") != (said == 0) {
			t.Errorf("%s says %s, but %d writes are lost in\n%s", table.Lines(k), cells(row), v.Lost+v.Missing, script)
		}
	}
	return count
}

// checkCrash pastes the lines of a row, restarts and reconnects all nodes after the script, and then crashes the leader.
// The load's writes must go on, unless the row says that they stop.
func checkCrash(t *testing.T, script string, row *result.Row, lines []string) {
	t.Helper()
	s := parse(paste(script, lines))
	w := play(s, s.End())
	cluster := recovery.NewMonitor(w)
	run := func(timeouts consensus.Duration) (hasWritten bool) {
		writers := map[consensus.NodeID]bool{}
		for end := w.Now() + timeouts*cluster.WaitUnit() + 10*consensus.Second; w.Now() < end && !w.LimitReached(); {
			w.RunUntil(end, eventsPerAdvance)
			_, events := w.Drain()
			for _, e := range events {
				cluster.Observe(&e)
				if e.Kind == trace.Invoke {
					writers[e.Node] = !w.Machine().IsRead(w.Text(e.TextID()))
				}
				hasWritten = hasWritten || e.Kind == trace.Response && writers[e.Node]
			}
			if hasWritten && timeouts > settleTimeouts {
				break
			}
		}
		return hasWritten
	}

	victim := consensus.NodeID(s.Setup.Nodes)
	for _, id := range consensus.FirstNodes(s.Setup.Nodes).Members() {
		_ = w.Act(scenario.Action{Kind: scenario.Restart, Node: id})
	}
	_ = w.Act(scenario.Action{Kind: scenario.Heal})
	run(settleTimeouts)
	if leaders := cluster.Leaders().Members(); len(leaders) > 0 {
		victim = leaders[0]
	}
	if w.Act(scenario.Action{Kind: scenario.Crash, Node: victim}) != nil {
		return
	}

	saysSo := strings.Contains(row.Warning, "one crash then stops all writes")
	if hasWritten := run(3 * settleTimeouts); hasWritten == saysSo && !w.LimitReached() {
		t.Errorf("%s says %s, but after a crash of %s, a write is served: %v\n%s", lines, phrase.English(fmt.Sprint(row.Cells()[0])), victim, hasWritten, script)
	}
}

func withFirstRow(table *Table) *Table {
	for len(table.Rows) == 0 {
		must(table.Advance())
	}
	return table
}
