package walkthrough_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/lesson/walkthrough"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/narrate"
)

func TestOnlyCausesInTheTraceAreNamed(t *testing.T) {
	const (
		hdfs     = "engine hdfs; nodes 6; machine files; at 500ms request c1: mkdir /a; "
		kafka    = "engine kafka; nodes 4; machine topic; option min.insync.replicas 1; at 200ms stop n3; at 200ms stop n4; at 1s request c1 via n2: produce a; "
		flushed  = "option log.flush.interval.ms 1ms; " + kafka
		restarts = "at 700ms crash n4; at 800ms restart n4; at 1s request c1: mkdir /b; at 1200ms crash n5; at 1300ms restart n5; "
	)
	for _, c := range []struct{ script, want, wrong string }{
		{hdfs + restarts + "at 1500ms request c1: mkdir /c; at 4500ms request c1: list /", "N2 exits: 2 of 3 JournalNodes", "cleanly"},
		{hdfs + "at 1s partition n4 n5; at 1100ms request c1: mkdir /b", "N2 exits: 2 of 3 JournalNodes did not respond", "cleanly"},
		{flushed + "at 4s remove n2", "the disk was destroyed", "uncleanly"},
		{flushed + "at 2s stop n2; at 4s wipe n2", "the disk was destroyed", "uncleanly"},
		{kafka + "at 1100ms wipe n2", "the disk was destroyed", "with unflushed records"},
		{kafka + "at 1100ms remove n2", "the disk was destroyed", "uncleanly"},
		{kafka + "at 1100ms crash n2; at 4s wipe n2", "with unflushed records", "was destroyed"},
		{kafka + "at 2s stop n2", "N2 has shut down cleanly", "aborted"},
		{hdfs + "at 1s wipe n4", "its promised epoch", "vote twice"},
		{"engine redis; nodes 6; at 1s wipe n4", "empties its replicas", "vote twice"},
		{"engine quorum; at 1s wipe n1", "forgotten writes", "vote twice"},
	} {
		run := viewtest.Open(t, strings.ReplaceAll("clients 1; "+c.script, "; ", "\n")).Until(6 * consensus.Second).Run
		var said []string
		lines, _ := walkthrough.Summary(run, run.CursorAfter(run.Len()), 22)
		for _, l := range lines {
			said = append(said, l.Text)
		}
		for _, lost := range narrate.LostGuarantees(run, run.CursorAfter(run.Len())) {
			said = append(said, lost.Why)
		}
		if text := strings.Join(said, "\n"); !strings.Contains(text, c.want) || strings.Contains(text, c.wrong) {
			t.Errorf("%s: want %q and not %q in\n%s", c.script, c.want, c.wrong, text)
		}
	}
}
