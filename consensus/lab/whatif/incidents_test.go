package whatif

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/consensus/lab/whatif/result"
	"parley/internal/phrase"
	"parley/internal/tier"
)

// incidents has, for each script in testdata/incidents, what its table shows in this order, and what it does not show.
var incidents = map[string]struct {
	want   []string
	absent string
}{
	"a-stalled-disk-keeps-its-lease": {[]string{
		"own thread: off | Shortens it from 15 min 5 s to 4.5 s", "in parallel: on | Shortens it from 15 min 5 s to 4.5 s",
	}, "Inconclusive"},
	"three-faults-and-a-restart": {[]string{"Without the crash of N5: 5 s. Without the slow disk of N4: 5 s. Without the cut"}, "crash of N1"},
	"two-disks-one-after-the-other": {[]string{
		"Without the slow disk of N1: no outage, but a later fault then misses the leader. Without the slow disk of N2: 2.1 s.",
	}, "Prevents"},
	"a-primary-returns-empty": {[]string{"lost: 194 of", "down-after-milliseconds 10000", "Helped in this run No confirmed write is lost No write"}, "luck"},
	"a-cure-that-blocks-failover": {[]string{
		"down-after-milliseconds 6000", "Prevents it", "min-replicas-to-write: 2 | Helps here, but one crash then stops all writes",
	}, "| Stale"},
	"slow-commands-cause-failovers": {[]string{"down-after-milliseconds 1500", "Helped in this run"}, "Prevents it"},
	"an-isolated-primary-confirms-writes": {[]string{
		"lost: 431 of", "min-replicas-to-write: 1 | Helps here, but it only narrows the window",
		"Can still happen: Stale responses: 2 Confirmed writes lost: 33 of", "these replays only",
	}, "No setting"},
	"a-replica-has-missed-a-write": {[]string{
		"| .\nWrite level (W): QUORUM, Read level (R): QUORUM | Prevents it",
	}, "luck"},
	"a-cleanup-destroys-brokers": {[]string{
		"No service for 52 min", "election.enable: on | Helps here, but confirmed writes can be lost", "No write was served for 12 min",
	}, "Inconclusive"},
	"a-leader-that-cannot-be-reached": {[]string{"init-limit 150s | Shortens it from 5 min 10 s to 2 min 41 s"}, "Inconclusive"},
	"kafka-loses-power":               {[]string{"| .\nlog.flush.interval.ms: 1ms | Helps", "log.flush.scheduler.interval.ms=1"}, "Prevents"},
	"a-brokers-update":                {[]string{"min.insync.replicas: 1 | Shortens it from 2 min 32 s to 30 s", "\n8 changes don’t help\n"}, "Stale"},
}

func TestExtendedIncidents(t *testing.T) {
	tier.Extended.Require(t)
	for name, c := range incidents {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rows := complete(must(Advise(parse(reported(t, filepath.Join("incidents", name))))))
			shown, folded := result.Arrange(rows)

			text := describeRows(shown)
			if len(folded) > 0 {
				text += result.FoldedLine(folded) + "\n"
			}
			for _, row := range shown {
				text += strings.Join(row.Remarks, "\n")
			}
			checkTexts(t, phrase.English(text+result.Conclusion(rows)), c.want, c.absent)

			wantsStale := strings.Contains(strings.Join(c.want, "\n"), "Stale")
			if !wantsStale && slices.ContainsFunc(shown[1:], func(r result.Row) bool { return strings.Contains(cells(r), "Stale") }) {
				t.Errorf("a row repeats the stale responses:\n%s", text)
			}
		})
	}
}

func BenchmarkIncidents(b *testing.B) {
	for b.Loop() {
		for name := range incidents {
			complete(must(Advise(parse(reported(b, filepath.Join("incidents", name))))))
		}
	}
}

func TestARunOfAFullHourKeepsTheWarningOfACrash(t *testing.T) {
	script := "engine quorum\nnodes 3\noption write-level one\noption read-level one\npace 5/s\nfor 1h\n" +
		"at 1s partition n1\nat 2s request c1 via n1: set x 1\nat 3s pace 0/s\nat 4s wipe n1\nat 5s heal all\n"
	s := parse(script)
	if row := rowsOf(s, changeOf(s, "option write-level all"))[1]; !row.IsFragile {
		t.Errorf("got %s", row.Cells())
	}
}
