package wording

import (
	"math"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/web/render/model/view"
)

func plain(s string) string {
	return strings.ReplaceAll(strings.ReplaceAll(s, ThinSpace, " "), minusSign, "-")
}

func TestFormats(t *testing.T) {
	const ms = consensus.Millisecond
	for _, c := range []struct{ got, want string }{
		{FormatTime(&view.Run{}, 0), "0.000 ms"},
		{FormatTime(&view.Run{}, 1_204_567_899), "1 204.567 ms"},
		{FormatTime(&view.Run{}, -5*ms), "-5.000 ms"},
		{FormatTimeWithoutUnit(12 * ms), "12.000"},
		{FormatDuration(0), "0"},
		{FormatDuration(250), "250 ns"},
		{FormatDuration(12_500), "12.5 µs"},
		{FormatDuration(200_000), "200 µs"},
		{FormatDuration(150 * ms), "150 ms"},
		{FormatDuration(15_250_000), "15.25 ms"},
		{FormatDuration(1250 * ms), "1.25 s"},
		{FormatDuration(60_000 * ms), "1 min"},
		{FormatDuration(125_000 * ms), "2 min 5 s"},
		{FormatDuration(3_599_000 * ms), "59 min 59 s"},
		{FormatDuration(3_600_000 * ms), "1 h"},
		{FormatDuration(93_784_000 * ms), "26 h 3 min 4 s"},
		{FormatDuration(-3 * ms), "-3 ms"},
		{FormatInt(0), "0"},
		{FormatInt(999), "999"},
		{FormatInt(1000), "1 000"},
		{FormatInt(-1234567), "-1 234 567"},
		{FormatInt(math.MinInt64), "-9 223 372 036 854 775 808"},
		{FormatSize(512), "512 B"},
		{FormatSize(1536), "1.5 KiB"},
		{FormatSize(3 << 20), "3 MiB"},
		{FormatPercent(0), "0%"},
		{FormatPercent(25_000), "2.5%"},
		{FormatPercent(1_000_000), "100%"},
		{FormatPercent(1), "0%"},
		{FormatPercent(100), "0.01%"},
		{FormatSkew(nil, 0, 0), "exact"},
		{FormatSkew(nil, 0, -1000), "0.1% slow"},
	} {
		if got := plain(c.got); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}

func TestClockDoesNotJump(t *testing.T) {
	at := consensus.Time(123_000_000)
	want := len(FormatTime(&view.Run{}, at))
	for range 500 {
		at += 777_777
		if got := len(FormatTime(&view.Run{}, at)); at < 1_000_000_000 && got != want {
			t.Fatalf("%q is %d bytes, want %d", FormatTime(&view.Run{}, at), got, want)
		}
	}
}

func TestSettingsAreWrittenWithTheirUnits(t *testing.T) {
	run := &view.Run{Protocol: &spec.Protocol{Options: []spec.OptionInfo{{Unit: "on"}, {}, {Unit: "B"}}}}
	for _, c := range [][2]string{
		{FormatOption(run, 0, 1), "on"}, {FormatOption(run, 0, 0), "off"}, {FormatOption(run, 1, 1000), "1 000"}, {FormatOption(run, 2, 5), "5 B"},
		{FormatParameter(nil, scenario.Pace, 0), "none"}, {FormatParameter(nil, scenario.Pace, 2500), "2.5 per second"},
		{FormatSize(1023), "1023 B"}, {FormatSize(1024), "1 KiB"}, {FormatSize(1 << 20), "1 MiB"},
		{FormatDuration(1000), "1 µs"}, {FormatDuration(consensus.Millisecond), "1 ms"}, {FormatDuration(consensus.Second), "1 s"},
	} {
		if plain(c[0]) != c[1] {
			t.Errorf("%q, want %q", plain(c[0]), c[1])
		}
	}
}
