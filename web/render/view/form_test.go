package view

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
)

func TestTheLimitsOfParameters(t *testing.T) {
	number, word := consensus.ParamInfo{Kind: consensus.ParamNumber, Max: 10}, consensus.ParamInfo{Kind: consensus.ParamWord, Max: 3}
	for _, c := range []struct {
		param consensus.ParamInfo
		text  string
		valid bool
	}{
		{number, "10", true}, {number, "11", false}, {number, "-1", false}, {number, "", false},
		{consensus.ParamInfo{Kind: consensus.ParamNumber}, "11", true},
		{consensus.ParamInfo{Kind: consensus.ParamNumber, Keyword: "ttl"}, "", true},
		{word, "abc", true}, {word, "abcd", false},
	} {
		if problem := ParamProblem(nil, &c.param, c.text); (problem == "") != c.valid {
			t.Errorf("%q for %+v: %q", c.text, c.param, problem)
		}
	}
}

func TestSettingsAreWrittenWithTheirUnits(t *testing.T) {
	run := Run{Protocol: &consensus.Protocol{Options: []consensus.OptionInfo{{Unit: "on"}, {}, {Unit: "B"}}}}
	for _, c := range [][2]string{
		{run.FormatOption(0, 1), "on"}, {run.FormatOption(0, 0), "off"}, {run.FormatOption(1, 1000), "1 000"}, {run.FormatOption(2, 5), "5 B"},
		{FormatParameter(nil, scenario.Pace, 0), "none"}, {FormatParameter(nil, scenario.Pace, 2500), "2.5 per second"},
		{FormatSize(1023), "1023 B"}, {FormatSize(1024), "1 KiB"}, {FormatSize(1 << 20), "1 MiB"},
		{FormatDuration(1000), "1 µs"}, {FormatDuration(consensus.Millisecond), "1 ms"}, {FormatDuration(consensus.Second), "1 s"},
	} {
		if plain(c[0]) != c[1] {
			t.Errorf("%q, want %q", plain(c[0]), c[1])
		}
	}
}
