package scenario_test

import (
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
)

func TestAnErrorNamesItsCause(t *testing.T) {
	for want, lines := range map[string][]string{
		"n1 <> n2 for both directions": {
			"at 1s cut a <-> b", "at 1s cut a b", "at 1s cut a ↔ b", "at 1s cut a↔b", "at 1s cut n1<>n2", "at 1s heal a → b",
			"at 1s loss a <-> b 5%", "latency a ↔ b 5ms", "latency a<>b 5ms", "at 1s drop next Reply a <-> b",
		},
		`"minutes" is not a unit`: {
			"for 2 minutes", "for 2minutes", "for 1 h 30 minutes", "at 2 minutes crash a", "at 1s pause a 2 minutes",
			"at 0 minutes crash a", "patience 2 minutes", "option heartbeat 1 minutes", "at 1s every 2 minutes until 9m crash a",
		},
		`"Sec" is not a unit`: {"for 1.5 Sec"},
		"24-hour clock": {
			"starts 14:00\nat 2:16 PM crash a", "starts 2:00\nat 2:16 a.m. crash a", "starts 14:00\nat 2:16pm crash a", "starts 2:00 PM",
			"starts 14:00\nat 14:01 every 1m until 2:16 PM crash a",
		},
		"has no time zone": {
			"starts 14:00\nat 14:16:30 UTC crash a", "starts 14:00\nat 14:16:30Z crash a", "starts 14:00\nat 12:16 CEST mark Down",
			"starts 14:00\nat 14:16:30+02:00 crash a", "starts 14:00 -0800",
		},
		`did you mean "cut"`: {"starts 14:00\nat 14:16 CUT a > b"},
	} {
		for _, line := range lines {
			if _, err := scenario.ParseFor("hosts a b c\n"+line, catalog.Known()); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%q: got %v, want %q", line, err, want)
			}
		}
	}
}

func TestASingleActionIsNotToldToUseBothDirections(t *testing.T) {
	setup := scenario.Defaults()
	if _, err := scenario.ParseAction("at 1s cut n1 <> n2", &setup); err == nil || !strings.Contains(err.Error(), "one direction") {
		t.Errorf("got %v", err)
	}
}

func TestHostsMayBeNamedLikeUnitsAndZones(t *testing.T) {
	const script = "hosts minutes PM UTC\nstarts 14:00\nlatency minutes > PM 0 disk UTC 1ms\nat 14:01 cut minutes <> UTC\nat 14:02 pause PM 2 min"
	if _, err := scenario.ParseFor(script, catalog.Known()); err != nil {
		t.Error(err)
	}
}
