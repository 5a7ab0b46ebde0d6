package course_test

import (
	"strings"
	"testing"

	"parley/consensus/sim/scenario"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
	"parley/web/render/text/inspect"
	"parley/web/render/text/metrics"
)

// The page counts what a system loses without consensus. The Raft that a visitor opens beside it loses
// nothing.
func TestRaftBesideAScenarioLosesNothing(t *testing.T) {
	for name, counts := range map[string]struct{ requests, lost int }{
		"primary-backup-bank-lost-transfer": {2, 1}, "primary-backup-lock-two-holders": {4, 1},
	} {
		p := pagetest.Open(t, nil)
		p.Acted(func() { p.OpenAddress("s=" + name + pagetest.InPlayground) })
		p.Acted(p.ToggleCompare)
		if title := p.Player.Sides[1].Title(); title != "Raft" {
			t.Fatalf("%s is compared with %s", name, title)
		}
		p.Playback.SetSpeed(8)
		p.Screen() // has the answers checked
		without, raft := p.Player.Sides[0], p.Player.Sides[1]
		p.Until("answers", func() bool {
			return metrics.At(&without.Run, without.Cursor).Answered == counts.requests && metrics.At(&raft.Run, raft.Cursor).Answered == counts.requests
		})
		if seen := inspect.History(&raft.Run, raft.Cursor, 10); seen.WrongResponses > 0 || seen.LostWrites > 0 {
			t.Errorf("%s: of Raft the page says: %s %v", name, seen.Verdict, seen.Anomalies)
		}
		if seen := inspect.History(&without.Run, without.Cursor, 10); seen.WrongResponses == 0 || seen.LostWrites != counts.lost {
			t.Errorf("%s: without consensus the page says: %s, and that %d writes are lost", name, seen.Verdict, seen.LostWrites)
		}
		p.ShowTab(workspace.TabCompare)
		if says := p.Screen().Comparison.Verdict; !strings.Contains(says, "lost. Raft: no acknowledged write is lost. ") {
			t.Errorf("%s: the comparison says: %s", name, says)
		}
	}
}

// The new primary answers with the index of the write that was lost. That answer counts.
func TestAnswerAfterALostWriteCounts(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Acted(func() { p.OpenAddress("s=primary-backup-lost-write&t=275ms" + pagetest.InPlayground) })
	p.Acted(p.ToggleCompare)
	p.ShowTab(workspace.TabCompare)
	if says := p.Screen().Comparison.Verdict; !strings.Contains(says, "at 120\u202fms. Primary-backup responded to a client 130\u202fms later") {
		t.Errorf("the comparison says: %s", says)
	}
}

// Raft is compared with no consensus when the run is about a system.
func TestPartnerOfASystem(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Acted(func() { p.OpenAddress("s=raft-queue-same-faults" + pagetest.InPlayground) })
	if p.SecondAlgorithm() != "primary-backup" {
		t.Errorf("Raft's queue is compared with %q", p.SecondAlgorithm())
	}
}

func TestScenarioOpensOnItsStage(t *testing.T) {
	for address, want := range map[string]scenario.Stage{"s=kafka-acks-one": "rows", "s=kafka-acks-one&view=ring": "rows", "s=raft-figure-8": "ring"} {
		p := pagetest.LoadAt(t, address, pagetest.Storage{})
		pagetest.Expect(t, address, p.Scene(p.Side()).Stage, want)
	}
}
