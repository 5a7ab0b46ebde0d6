package scenario_test

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/scenario/scenariotest"
	"parley/internal/proptest"

	"pgregory.net/rapid"
)

// parseTyped reads a script as the editor does, and checks that it means the same after the editor has written it back.
func parseTyped(t rapid.TB, text string) scenario.Script {
	t.Helper()
	known := catalog.Known()
	script, err := scenario.ParseFor(text, known)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}

	for _, form := range []string{text, script.StringFor(known)} {
		again, _ := scenario.ParseFor(form, known)
		if err := scenario.CheckHandwritten(form, known); err != nil || !reflect.DeepEqual(again, script) {
			t.Fatalf("%v, or another meaning, in\n%s", err, form)
		}
	}
	return script
}

func TestAnIncidentIsItsSingleActions(t *testing.T) {
	read := func(name string) scenario.Script {
		text, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return parseTyped(t, string(text))
	}
	got, want := read("incident.script"), read("incident-spelled-out.script")

	got.Setup.Hosts, got.Setup.Starts, got.Setup.HasStart = nil, 0, false
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got\n%s", got)
	}
}

func TestShortLinesMeanTheirLongForms(t *testing.T) {
	const setup = "hosts a b 10.0.0.3 库4 e f\nstarts 23:59:30\nnames api1\n"
	for short, long := range map[string]string{
		"for 10 min\npatience 3 s pace 1/s\noption heartbeat 20 ms": "for 600s\npatience 3s pace 1/s\noption heartbeat 20ms",
		"at 3 min 20 s mark 5 s later\nat 4m pause a c1 1 min":      "at 200s mark 5 s later\nat 240s pause n1 60s\nat 240s pause c1 60s",
		"at 23:59:45.5 crash 10.0.0.3 库4\nat 00:01 timeout A 2":     "at 15.5s crash n3\nat 15.5s crash n4\nat 90s timeout n1 2",
		"latency a <> b 8 ms disk a b 1s":                           "latency n1 > n2 8ms latency n2 > n1 8ms disk n1 1s disk n2 1s",
		"at 1s drop next AppendEntries a > b e":                     "at 1s drop next AppendEntries n1 > n2\nat 1s drop next AppendEntries n1 > n5",
		"at 1s partition a | b e\nat 1s lie a silent to b":          "at 1s partition n1 | n2 n5\nat 1s lie n1 silent to n2",
		"at 1s add f\nat 2s operator via b: add-voter f, remove a":  "at 1s add n6\nat 2s operator via n2: add-voter n6, remove n1",
		"at 1s request c1 via b: set a b":                           "at 1s request c1 via n2: set a b",
		"log a term 2 vote b: 1 set x #fff":                         `log n1 term 2 vote n2: 1 "set x #fff"`,
		`log a: 1 "set x # y"`:                                      `log n1: 1 "set x # y"`,
	} {
		got, want := parseTyped(t, setup+short), parseTyped(t, setup+long)
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%q gives\n%s", short, got)
		}
	}

	if s := parseTyped(t, "disk b 1s\nhosts a b"); s.Actions[0].Node != 2 {
		t.Errorf("a host above its line gives\n%s", s)
	}
}

func TestRepetitionsKeepTheOrderOfTimeAndTheirLines(t *testing.T) {
	proptest.Check(t, proptest.CodecCases, func(t *rapid.T) {
		start := rapid.SampledFrom([]int{0, 50_000, 86_390}).Draw(t, "start")
		clock := func(second int) string {
			second = (start + second) % 86_400
			return fmt.Sprintf("%02d:%02d:%02d", second/3600, second/60%60, second%60)
		}
		type single struct{ at, line int }
		var singles []single

		text := "hosts a b c d e\nstarts " + clock(0) + "\n"
		const firstLine = 3
		at := 0
		for i := range rapid.IntRange(1, 3).Draw(t, "lines") {
			at += rapid.IntRange(0, 9).Draw(t, "gap")
			interval, until := rapid.IntRange(1, 9).Draw(t, "interval"), at+rapid.IntRange(1, 20).Draw(t, "length")
			text += fmt.Sprintf("at %s every %d s until %s cut a <> %c\n", clock(at), interval, clock(until), 'b'+i)
			for second := at; second < until; second += interval {
				singles = append(singles, single{second, firstLine + i})
			}
		}
		slices.SortStableFunc(singles, func(a, b single) int { return a.at - b.at })

		var want string
		var wantLines []int
		for _, s := range singles {
			want += fmt.Sprintf("at %[1]ds cut n1 > n%[2]d\nat %[1]ds cut n%[2]d > n1\n", s.at, s.line-firstLine+2)
			wantLines = append(wantLines, s.line, s.line)
		}
		if got := parseTyped(t, text); !reflect.DeepEqual(got.Actions, scenario.ActionsOf(want)) {
			t.Fatalf("%s\ngives\n%s", text, got)
		}
		if got := scenario.ActionLines(text, catalog.Known()); !slices.Equal(got, wantLines) {
			t.Fatalf("%s\nhas the lines %v", text, got)
		}
	})
}

func TestEveryMomentThatIsWrittenIsRead(t *testing.T) {
	proptest.Check(t, proptest.CodecCases, func(t *rapid.T) {
		setup, at := scenariotest.Setup().Draw(t, "setup"), scenariotest.Moment().Draw(t, "at")
		for _, text := range []string{setup.FormatExact(at), setup.FormatInstant(at, 9)} {
			text = strings.ReplaceAll(text, " ", rapid.SampledFrom([]string{" ", "\u202f"}).Draw(t, "space"))
			if a, err := scenario.ParseAction("at "+text+" heal all", &setup); err != nil || a.At != at {
				t.Fatalf("%q is read as %s: %v", text, a.At, err)
			}
		}
	})
}

func TestMistakesInAnIncidentAreRefusedWithTheirCause(t *testing.T) {
	for text, want := range map[string]string{
		"at 14:04:10 crash n1":                                 "starts 14:02:00",
		"starts 14:02\nat 14:01 crash n1":                      "not within an hour after the start, 14:02:00",
		"starts 14:02\nat 14:04 crash n1\nat 14:03 restart n1": "later, at 14:04:00",
		"starts 24:00":                                         "not a time of day",
		"starts 14:60:00":                                      "not a time of day",
		"\nat 0s every 1ms until 1h crash n1":                  `line 2: "at 0s every 1ms until 1h crash n1": a script can have at most`,
		"at 1s every 0s until 2s crash n1":                     "write a repetition",
		"at 1s every 1s crash n1":                              "write a repetition",
		"at 2s every 1s until 2s crash n1":                     "must be later",
		"at 1s every 1s until 3s mark x":                       "not markers",
		"at 1s crash n1 n1":                                    "twice",
		"hosts a b\nat 1s cut a x <> b":                        `"x" is not a node or a client; the hosts are a, b`,
		"hosts <b>":                                            "a host's name",
		`hosts "a"`:                                            "a host's name",
		"hosts " + strings.Repeat("a", 200):                    "a host's name",
		"hosts a A":                                            "could be taken",
		"hosts N2":                                             "could be taken",
		"hosts c1":                                             "could be taken",
		"hosts all":                                            "could be taken",
		"hosts 5m":                                             "could be taken",
		"hosts bob\nnames Bob":                                 "line 2",
		"names C2":                                             "not like n1",
		"clients 3\nnames Billing Search # our two services": "a comment needs a line",
		"log n1: 1 set x 1 # old":                            "a comment needs a line",
		"log n1: 1 set x 1 #old":                             "a comment needs a line",
		"title a\u202eb":                                     `"title a\u202eb": remove the invisible`,
		"names a\u202eb":                                     "remove the invisible",
		`at 1s mark "a\u2067b"`:                              "remove the invisible",
	} {
		if err := scenario.CheckHandwritten(text, catalog.Known()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func TestStoredRunsKeepWhatAnAuthorMayNoLongerType(t *testing.T) {
	const text = "title a\u202eb\nnames A # b\u202e\nlog n1: 1 set x 1 # old\nat 1s mark \u2067"
	if _, err := scenario.ParseFor(text, catalog.Known()); err != nil {
		t.Error(err)
	}
}
