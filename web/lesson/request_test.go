package lesson

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog/library"
	"parley/consensus/sim/trace"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

func TestAnAnswerIsExplainedByTheRuleThatDecidedIt(t *testing.T) {
	const (
		duel = "engine synod\nnodes 3\nclients 2\nfor 300ms\nat 10ms request c1 via n1: propose 1 red\nat 10ms request c2 via n3: propose 1 blue"
		busy = "nodes 3\nclients 3\npace 100/s\nfor 600ms\nat 1ms timeout n1"
	)
	_, hasty, _ := library.Find("raft-without-persist-before-reply")
	for _, c := range []struct{ script, deciding, later string }{
		{duel, "synod.promise", "synod.back-off"},
		{hasty, "raft.vote-once", "raft.persist-before-reply"},
		{busy, "raft.append-new", "raft.follower-commit"},
		{"engine multipaxos\n" + busy, "multipaxos.accepted", "multipaxos.learn"},
	} {
		run, _ := play(t, c.script)
		deciding, _ := run.Protocol.Rule(c.deciding)
		checked := 0
		for i := range run.Len() {
			e := run.Event(i)
			if e.Kind != trace.Deliver {
				continue
			}
			r, _ := RequestOf(run, e.ID)
			var fired []string
			for k, end := run.StepEvents(r.replyEvent); k < end; k++ {
				if e := run.Event(k); e.Kind == trace.Rule {
					fired = append(fired, run.Rule(e.RuleNumber()).ID)
				}
			}
			if !slices.Contains(fired, c.deciding) || !slices.Contains(fired, c.later) {
				continue
			}
			checked++
			for _, code := range texts.Codes() {
				run.SetLanguage(texts.For(code))
				if got := r.Explanation(run); !strings.HasSuffix(got, wording.RuleDescription(run, deciding)) {
					t.Errorf("want %s, got %q", c.deciding, got)
				}
			}
		}
		if checked == 0 {
			t.Errorf("no step has both %s and %s", c.deciding, c.later)
		}
	}
}
