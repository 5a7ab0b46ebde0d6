package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestRunClassifiesAnomalies(t *testing.T) {
	const (
		cluster = "nodes 3\nclients 2\nlatency 10ms jitter 0s\nfor 5s\n"
		zab     = "engine zab\n" + cluster
		quorum  = "engine quorum\n" + cluster
		write   = "at 500ms request c1 via n3: set x 1\n"
		wiped   = "at 1ms crash n1\n" + write + "at 1s crash n2\nat 1s wipe n3\nat 1s restart n1\n"
		missed  = "at 500ms cut n3 > n1\n" + write
		read    = "at 600ms request c2 via n1: get x\n"
		allowed = ", which these settings allow"
	)
	for name, c := range map[string]struct {
		script, want string
		status       int
	}{
		"a wiped leader is elected again": {
			zab + "option sync-before-read on\n" + wiped + "at 2s restart n2\nat 4s request c2 via n2: get x", "lost write", statusViolated,
		},
		"both copies are wiped":  {zab + wiped + "at 2s wipe n2\nat 4s request c2 via n1: get x", "lost write", statusViolated},
		"a lagging follower":     {zab + missed + read, "stale read" + allowed, statusOK},
		"a coordinator lies":     {quorum + write + "at 550ms lie n1 invent\n" + read, "invented value", statusViolated},
		"a fast clock":           {quorum + "at 0s clock n2 offset 1s drift 0ppm\nat 9ms request c2 via n2: set x 0\n" + write + read, "lost write" + allowed, statusViolated},
		"all replicas are wiped": {quorum + write + "at 560ms wipe n1\nat 560ms wipe n2\nat 560ms wipe n3\n" + read, "lost write", statusViolated},
		"the level is lowered":   {quorum + "preset abd\n" + missed + "at 590ms option read-level one\n" + read, "stale read" + allowed, statusViolated},
		"a client changes nodes": {quorum + "option read-level one\n" + missed + "at 600ms request c1 via n1: get x", "session order" + allowed, statusViolated},
		"the level is raised late": {
			quorum + "preset abd\noption write-level one\n" + missed + "at 525ms cut n3 > n2\nat 590ms option write-level all\n" + read,
			"stale read" + allowed, statusViolated,
		},
	} {
		t.Run(name, func(t *testing.T) {
			parley(c.script, "run", "-script", "-").mustMatch(t, c.status, "\n# "+c.want+": 1,")
			kind, isAllowed := strings.CutSuffix(c.want, allowed)
			parley(c.script, "run", "-script", "-", "-format", "json").mustMatch(t, c.status, fmt.Sprintf(`"kind":%q,"allowed":%t,"count":1,`, kind, isAllowed))
		})
	}
}

func TestRunReportsWritesThatNobodyReads(t *testing.T) {
	const (
		split = "engine redis\nnodes 6\nclients 1\nfor 4s\nat 200ms partition n1 n4\nat 300ms request c1 via n4: set x 1\n"
		wiped = "engine quorum\nnodes 2\nclients 1\nfor 2s\nat 0s request c1 via n1: set x 1\nat 1s wipe n1\nat 1s wipe n2\n"
	)
	for _, c := range []struct {
		script, fate string
		status       int
	}{
		{split, "missing", statusOK},
		{split + "at 1.5s heal all\n", "lost", statusViolated},
		{wiped, "lost", statusViolated},
	} {
		for format, want := range map[string]string{"text": "\n# writes: 1 %s", "story": "\nWrites: 1 %s", "json": `"%s":1,`} {
			parley(c.script, "run", "-script", "-", "-format", format).mustMatch(t, c.status, fmt.Sprintf(want, c.fate))
		}
	}
}
