package catalog_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/availability"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/tier"
)

// sourceUnits has the unit of each number in a Source that is neither given there nor a millisecond.
var sourceUnits = map[string]float64{
	"dirty_expire_centisecs": 1e7, "min-replicas-max-lag": 1e9, "repl-timeout": 1e9, "log-roll.period": 1e9, "tail-edits.period": 1e9,
	"MiB": 1 << 20, " s": 1e9, "= 3s": 1e9, "= 1s": 1e9,
}

// statedValue computes the value that a Source states. ok is false if it states none.
func statedValue(preset *spec.Preset, o *spec.OptionInfo, source string) (value float64, ok bool) {
	if o.Unit == "on" {
		return 1, true
	}

	// A source may refer to the setting of the preset's first value, as in "2 × --election-timeout".
	value, first := 1, preset.Values[0]
	if o.Name != first.Option && first.Setting != "" && strings.Contains(source, strings.Fields(first.Setting)[0]) && !strings.Contains(source, "=") {
		value, source = float64(first.Value), strings.Replace(source, "/ 10", "0.1", 1)
	} else {
		if o.Unit == "ms" {
			value = 1e6
		}
		for word, unit := range sourceUnits {
			if strings.Contains(source, word) {
				value = unit
			}
		}
	}

	numbers := regexp.MustCompile(`\d[\d.]*`).FindAllString(source, -1)
	for _, text := range numbers {
		factor, _ := strconv.ParseFloat(text, 64)
		value *= factor
	}
	return value, len(numbers) > 0
}

func TestPresetsHaveTheValuesOfTheirSources(t *testing.T) {
	// These are what the sources come to in Parley's model.
	factors := map[string]float64{
		"zookeeper heartbeat":       .5, // a leader pings twice in a tick
		"cassandra request-timeout": .1, // the preset is ten times as fast
	}
	for _, p := range catalog.Known().Protocols {
		for _, preset := range p.Presets {
			for _, v := range preset.Values {
				o := &p.Options[p.OptionIndex(v.Option)]
				want, ok := statedValue(&preset, o, v.Source)
				if factor, isListed := factors[preset.Name+" "+v.Option]; isListed {
					want *= factor
				}
				if !ok || min(int64(want), o.Max) != v.Value {
					t.Errorf("preset %s has %s %d, but its source %q says %.0f", preset.Name, v.Option, v.Value, v.Source, want)
				}
			}
		}
	}
}

func TestSampledHealthyRunsWithPresetsReportNothing(t *testing.T) {
	for _, p := range catalog.Known().Protocols {
		for _, preset := range p.Presets {
			for _, pace := range []string{"1/s", "5/s", "20/s"} {
				s := parseLines(t, "engine "+p.Name+"; preset "+preset.Name+"; clients 4; pace "+pace)
				w, err := catalog.Start(s)
				if err != nil {
					t.Fatal(err)
				}

				checks, meter := verdict.NewMonitor(w), verdict.NewMeter(w)
				for done := false; !done; {
					var events []trace.Event
					events, done = checks.Advance(tier.Sample(10*consensus.Second, 150*consensus.Second))
					for i := range events {
						meter.Observe(&events[i])
					}
				}

				findings := meter.Findings(availability.Window{To: w.Now(), Events: w.EventCount()})
				if v := checks.Verdict(); len(findings) > 0 || v.Status() != verdict.Passed || v.Confirmed == 0 {
					t.Errorf("preset %s at %s has %v, and the verdict %v", preset.Name, pace, findings.Lines(&s.Setup), v.Checks())
				}
			}
		}
	}
}

func TestALongerElectionTimeoutKeepsItsRandomness(t *testing.T) {
	for lines, want := range map[string]consensus.Duration{
		"preset etcd; option election-timeout-min 5000":                               10 * consensus.Second,
		"option election-timeout-min 100; preset hashicorp":                           200 * consensus.Millisecond,
		"preset paper; option election-timeout-min 1s":                                2 * consensus.Second,
		"preset etcd; option election-timeout-min 5s; option election-timeout-max 6s": 6 * consensus.Second,
		"preset etcd; at 1s option election-timeout-min 5s":                           2 * consensus.Second,
		"option election-timeout-min 5s":                                              300 * consensus.Millisecond,
	} {
		s := parseLines(t, lines)
		if got := s.Setup.OptionValue(catalog.Known().Protocols[0], "election-timeout-max"); consensus.Duration(got) != want {
			t.Errorf("%s: the maximum is %v, want %v", lines, consensus.Duration(got), want)
		}
	}
}

func TestEachPresetIsItsOwnNearest(t *testing.T) {
	for _, p := range catalog.Known().Protocols {
		if got := p.NearestPreset(p.Defaults()); got != nil {
			t.Errorf("the defaults of %s count as the preset %s", p.Name, got.Name)
		}

		for _, preset := range p.Presets {
			if !preset.IsReal {
				continue
			}

			// The user has set the first value, and the link is older than the last one.
			values := p.ValuesWith(preset.Values[:len(preset.Values)-1])
			values[p.OptionIndex(preset.Values[0].Option)]++
			if got := p.NearestPreset(values); got == nil || got.Name != preset.Name {
				t.Errorf("%s with two other values counts as %v", preset.Name, got)
			}
		}
	}
}
