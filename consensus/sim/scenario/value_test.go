package scenario_test

import (
	"math"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/scenario/scenariotest"
	"parley/consensus/spec"
	"parley/internal/proptest"

	"pgregory.net/rapid"
)

func TestSpansAreExact(t *testing.T) {
	for v, want := range map[consensus.Duration]string{
		0: "0s", 1: "1ns", 999: "999ns", 1000: "1us", 1001: "1.001us", 1_000_000: "1ms", 999_999_999: "999.999999ms",
		1_000_000_000: "1s", 1_203_456_700: "1.2034567s", 90_000_000_000: "90s", -1500: "-1.5us", 3600_000_000_001: "3600.000000001s",
	} {
		if got := scenario.FormatSpan(v); got != want {
			t.Errorf("%d: got %s, want %s", v, got, want)
		}
	}
	proptest.Check(t, proptest.CodecCases, func(t *rapid.T) {
		v := consensus.Duration(rapid.Int64Range(-1<<62, 1<<62).Draw(t, "span"))
		got, err := scenario.ParseSpan(scenario.FormatSpan(v))
		if err != nil || got != v {
			t.Fatalf("%d is written %s and read %d, %v", v, scenario.FormatSpan(v), got, err)
		}
	})
	for _, text := range []string{"", "1", "ms", "-", "-ms", ".5s", "5.s", "1e3s", "+1s", "1s 1s", "1s2m", "1m30", "1 2s", "1m-1s", "2562048h", "1,5s", "1.2.3s", "--1s", "1d", "0.0000000001s", "9223372036854775808ns"} {
		if v, err := scenario.ParseSpan(text); err == nil {
			t.Errorf("%q was read as %d", text, v)
		}
	}
	for text, want := range map[string]consensus.Duration{
		"10m": 600e9, "4m30s": 270e9, "1h": 3600e9, "2min": 120e9, "3 s": 3e9, "1.5 min": 90e9, "-1m1s": -61e9, "1 h 2 min 3 s": 3723e9,
		"3\u202fmin 20\u202fs": 200e9, "4\u2009min\u00a030.5\u2009s": 270.5e9, "259\u202f002.390\u202fms": 259_002_390_000,
		"1µs": 1000, "1μs": 1000, "1.500000000000s": 1_500_000_000, "0": 0, "-0s": 0, "007ms": 7_000_000,
	} {
		if v, err := scenario.ParseSpan(text); err != nil || v != want {
			t.Errorf("%q was read as %d, %v; want %d", text, v, err, want)
		}
	}
	if got := scenario.FormatSpan(math.MinInt64); got != "-9223372036.854775808s" {
		t.Errorf("the smallest time is written %s", got)
	}
}

func TestParameterTableIsComplete(t *testing.T) {
	defaults := scenario.Defaults()
	if err := defaults.Validate(); err != nil {
		t.Fatal(err)
	}
	for d := 1; d < len(scenario.ParameterTable); d++ {
		i := scenario.Parameter(d).Info()
		if int(i.Parameter) != d || i.Name == "" || i.Unit == 0 || i.Min > i.Default || i.Default > i.Max || !strings.HasSuffix(i.Description, ".") {
			t.Errorf("row %d of the table: %+v", d, i)
		}
		if defaults.Parameters[d] != i.Default {
			t.Errorf("%s: Defaults has %d, the table %d", i.Name, defaults.Parameters[d], i.Default)
		}
		if got, ok := scenario.ParameterNamed(i.Name); !ok || got != i.Parameter {
			t.Errorf("%s is not found by its name", i.Name)
		}
	}
	if len(scenario.ParameterTable) != len(scenario.Parameters{}) {
		t.Errorf("%d rows for %d dials", len(scenario.ParameterTable), len(scenario.Parameters{}))
	}
	for _, d := range []scenario.Parameter{0, scenario.Parameter(len(scenario.ParameterTable)), 255} {
		if d.Info() != nil {
			t.Errorf("dial %d has a row", d)
		}
		if _, err := scenario.ParseParameter(d, "1ms"); err == nil {
			t.Errorf("dial %d has a value", d)
		}
	}
	if _, ok := scenario.ParameterNamed(""); ok {
		t.Error("a dial without a name")
	}
}

func TestOnlyDurationsNeedAUnitInForms(t *testing.T) {
	for _, c := range []struct {
		parameter scenario.Parameter
		text      string
		want      int64
	}{
		{scenario.Latency, " 50ms ", 50_000_000}, {scenario.Latency, "0.2ms", 200_000}, {scenario.Latency, "2s", 2_000_000_000}, {scenario.Latency, "0", 0},
		{scenario.LossRate, "0.5", 5000}, {scenario.LossRate, "100%", 1_000_000}, {scenario.Pace, "2.5", 2500}, {scenario.Pace, "20/s", 20_000},
	} {
		if v, err := scenario.ParseParameter(c.parameter, c.text); err != nil || v != c.want {
			t.Errorf("%s %q: %d, %v; want %d", c.parameter, c.text, v, err, c.want)
		}
	}
	for _, c := range []struct {
		parameter  scenario.Parameter
		text, want string
	}{
		{scenario.Latency, "50", `"50" is not a time; write it as 1.5s, 10ms, 200us or 50ns`},
		{scenario.Latency, "70000ms", "latency must be 0s to 60s, not 70s"},
		{scenario.Latency, "fast", `"fast" is not a time; write it as 1.5s, 10ms, 200us or 50ns`},
		{scenario.LossRate, "-1", "loss must be 0% to 100%, not -1%"},
		{scenario.Pace, "<b>", `"<b>" is not a rate; write it as 20/s`},
	} {
		if v, err := scenario.ParseParameter(c.parameter, c.text); err == nil || err.Error() != c.want {
			t.Errorf("%s %q: %d, %v; want %s", c.parameter, c.text, v, err, c.want)
		}
	}
}

func TestParametersReadBack(t *testing.T) {
	proptest.Check(t, proptest.CodecCases, func(t *rapid.T) {
		d := scenario.Parameter(rapid.IntRange(1, len(scenario.ParameterTable)-1).Draw(t, "dial"))
		v := scenariotest.Parameter(d).Draw(t, "value")
		got, err := scenario.ParseParameter(d, scenario.FormatParameter(d, v))
		if err != nil || got != v {
			t.Fatalf("%s %d is written %s and read %d, %v", d, v, scenario.FormatParameter(d, v), got, err)
		}
	})
}

func TestOptionsInForms(t *testing.T) {
	ms, on, count := &protocol.Options[0], &protocol.Options[1], &protocol.Options[2]
	for _, c := range []struct {
		option *spec.OptionInfo
		text   string
		want   int64
		shown  string
	}{
		{ms, "20ms", 20_000_000, "20ms"}, {ms, "1s", 1_000_000_000, "1s"}, {on, "on", 1, "on"}, {on, "0", 0, "off"}, {count, " 7", 7, "7"},
		{on, "true", 1, "on"}, {on, "false", 0, "off"},
	} {
		v, err := scenario.ParseOption(c.option, c.text)
		if err != nil || v != c.want || scenario.FormatOption(c.option, v) != c.shown {
			t.Errorf("%s %q: %d, %v, shown %s", c.option.Name, c.text, v, err, scenario.FormatOption(c.option, v))
		}
	}
	for _, c := range []struct {
		option *spec.OptionInfo
		text   string
		want   string
	}{
		{ms, "0", "heartbeat must be 1ms to 1s, not 0s"}, {ms, "soon", `"soon" is not a time; write it as 1.5s, 10ms, 200us or 50ns`},
		{on, "2", "prevote must be on or off, not 2"}, {count, "65", "batch must be 1 to 64, not 65"}, {count, "", `batch must be 1 to 64, not ""`},
	} {
		if v, err := scenario.ParseOption(c.option, c.text); err == nil || err.Error() != c.want {
			t.Errorf("%s %q: %d, %v; want %s", c.option.Name, c.text, v, err, c.want)
		}
	}
}

// FuzzParseParameter checks that any text in the field of a parameter gives an error or a valid value that
// can be read back.
func FuzzParseParameter(f *testing.F) {
	for _, text := range []string{"10ms", "0.5%", "2.5/s", "50", "-1", "", "1e9s", "99999999999999999999"} {
		f.Add(uint8(scenario.Latency), text)
		f.Add(uint8(scenario.LossRate), text)
		f.Add(uint8(scenario.Pace), text)
	}
	f.Fuzz(func(t *testing.T, d uint8, text string) {
		parameter := scenario.Parameter(d)
		v, err := scenario.ParseParameter(parameter, text)
		if err != nil {
			if len(err.Error()) == 0 || len(err.Error()) > 400 {
				t.Fatalf("%q: %q", text, err)
			}
			return
		}
		if i := parameter.Info(); i == nil || v < i.Min || v > i.Max {
			t.Fatalf("%q was read as %d", text, v)
		}
		if again, err := scenario.ParseParameter(parameter, scenario.FormatParameter(parameter, v)); err != nil || again != v {
			t.Fatalf("%q was read as %d and then as %d, %v", text, v, again, err)
		}
	})
}
