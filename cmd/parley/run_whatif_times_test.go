package main

import (
	"strings"
	"testing"
)

func TestOnlyAnOutageWithShortenedTimesNamesTheRealPreset(t *testing.T) {
	const load = "engine zab\nnodes 3\nclients 2\npace 10/s\nfor 4s\n"
	const outage = "at 1s crash n2\nat 1s crash n3\n"
	for script, hasNote := range map[string]bool{
		load:                                 false,
		load + outage:                        true,
		load + "preset zookeeper\n" + outage: false,
		load + "at 0s option sync-limit 1s\nat 0s option init-limit 2s\n" + outage: false,
	} {
		for _, command := range []string{"run -format what-if -", "export -view timeline -format svg -"} {
			r := parley(script, strings.Fields(command)...)
			r.mustMatch(t, statusOK)
			if strings.Contains(r.stdout, "shortened") != hasNote || hasNote && !strings.Contains(r.stdout, "zookeeper”") {
				t.Errorf("%s: %q should have a note: %t", command, script, hasNote)
			}
		}
	}
}
