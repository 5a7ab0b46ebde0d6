package rounds_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/web/render/model/playback"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/rounds"
	"parley/web/texts"
)

// expectLines checks that a run's lines include the wanted ones in order. Each is a sentence, its marks and its refusers.
func expectLines(t *testing.T, script string, wanted ...string) {
	t.Helper()
	run, _ := viewtest.Play(t, script)
	var s rounds.Story
	var got []string
	for _, l := range linesAt(&s, run, run.Len()) {
		got = append(got, fmt.Sprintf("%s [%v] no [%v] | %s", l.Sentence, l.Nodes, l.Refusers, l.Brief))
	}
	rounds.CheckAgainstTrace(t, &s)
	rest := got
	for _, want := range wanted {
		i := slices.IndexFunc(rest, func(line string) bool { return strings.Contains(line, want) })
		if i < 0 {
			t.Fatalf("%q is missing, or out of order, in\n%s", want, strings.Join(got, "\n"))
		}
		rest = rest[i+1:]
	}
	run.SetLanguage(texts.For("zh"))
	for _, l := range linesAt(&s, run, run.Len()) {
		if text := l.Sentence.String() + l.Brief.String(); strings.Contains(text, "{") || strings.Contains(text, "round.") {
			t.Errorf("untranslated: %s", text)
		}
	}
}

func readScript(t *testing.T, name string) string {
	t.Helper()
	script, err := os.ReadFile("testdata/" + name + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	return string(script)
}

func TestLinesGiveTheTrueReason(t *testing.T) {
	for name, wanted := range map[string][]string{
		"minority-looks-like-a-duel": {"set y 7: C1 waits [nobody]", "| prepare 2.N5 fails: N5 can’t reach a quorum", "more ballots fail: N4 and N5 can’t reach"},
		"promises-without-marks":     {"5 of 5 promise, but N5 hears only 1 in time. N5 goes down [N1, N2, N3, N4, N5]", "N1 yields to 2.N5"},
		"a-down-node-says-no":        {"N1 goes down [N1, N2] no [nobody]"},
		"minority-seems-to-commit":   {"y=7: on 5 of 5, committed. C1 gets “ok”"},
		"heal-has-no-result":         {"N1 steps down: sees ballot 2.N5", "y=7 in slot 1: N1 and N2 learn that it is chosen"},
		"initial-logs-are-invisible": {"y=7: on 3 of 5, there from the start [N1, N2, N5]", "N1 wins"},
		"stall-loses-its-cause":      {"N5 fails in term 2: 2 of 5 votes. N5 can’t reach a quorum"},

		"one-node-seems-to-acknowledge": {"[nobody] no [nobody] | set y 7: C1 gets “ok”. It was committed earlier"},
		"a-deleted-copy-is-counted":     {"on 2 of 3, committed only later", "deleted", "on 1 of 3, committed without a quorum"},
	} {
		t.Run(name, func(t *testing.T) {
			expectLines(t, readScript(t, name), wanted...)
		})
	}
}

func TestTheOpeningDuelAgreesWithItsArrows(t *testing.T) {
	script := playback.FirstDecision()
	script.Duration = consensus.Second
	expectLines(t, script.StringFor(catalog.Known()),
		"prepare 1.N1 fails (wants red): 2 of 3 promise, but N1 hears only 1 in time. N1 yields to 1.N3 [N1, N2] no [N3]"+
			" | prepare 1.N1 fails (wants red): N1 yields to 1.N3")
}

func TestARestartHasAResult(t *testing.T) {
	for _, engine := range []string{"raft", "multipaxos"} {
		expectLines(t, "engine "+engine+"\nnodes 3\nfor 1500ms\nat 0s timeout n1\nat 200ms crash n1\nat 1s restart n1\n", "N1 rejoins: follows N")
	}
}

func TestALatePromiseIsNoSecondAttempt(t *testing.T) {
	expectLines(t, "engine multipaxos\nnodes 3\nclients 1\nfor 2s\nat 0s timeout n1\nat 200ms pause n1 900ms\nat 700ms request c1 via n3: set p 1\n",
		"prepare 2.N2 fails", "N1 steps down", "late promise for 2.N2: 2 of 3 promise, but N2 hears only 1 in time. That attempt is already over")
}

func TestAStalledWriteKeepsItsReasonAfterTheRepair(t *testing.T) {
	expectLines(t, "nodes 3\nclients 1\nfor 1500ms\nat 0s timeout n2\nat 400ms crash n1\nat 450ms crash n3\n"+
		"at 600ms request c1 via n2: set k 9\nat 1s restart n3\n",
		"k=9: on 1 of 3, committed only later. N2 can’t reach a quorum", "k=9: on 2 of 3, committed")
}

func TestAnAbandonedBallotKeepsItsReasonAfterTheRepair(t *testing.T) {
	const script = "engine synod\nnodes 3\nclients 1\nfor 50ms\nat 1ms partition n1\nat 10ms request c1 via n1: propose 1 red\n"
	expectLines(t, script+"at 30ms crash n1\n", "1 of 3 promises. N1 can’t reach a quorum")
	expectLines(t, script+"at 29ms heal all\nat 30ms crash n1\n", "1 of 3 promises. N1 can’t reach a quorum")
}

func TestARepairInTimeForTheRepliesEndsTheLackOfAQuorum(t *testing.T) {
	expectLines(t, "nodes 2\nlog n2: 1 set y 7\nlatency 10ms jitter 0s\nfor 60ms\nat 1ms cut n2 > n1\nat 10ms timeout n1\nat 15ms heal all\n",
		"1 of 2 votes so far. N2: “")
}

func TestARedirectIsNoRetry(t *testing.T) {
	expectLines(t, "nodes 3\nclients 1\nfor 500ms\nat 0s timeout n1\nat 200ms request c1 via n2: set x 1\n", "committed. C1 gets “ok”")
}

func TestAShortLineKeepsTheRetryOfALongWrite(t *testing.T) {
	script := strings.Replace(readScript(t, "deleted-write-comes-back"), "set y 2", "set destination Copenhagen", 1)
	expectLines(t, script, ": committed. C1 retries at N5")
}

func TestBothFormsOfALineKeepTheCause(t *testing.T) {
	for _, c := range []struct {
		script string
		line   int
		en, zh string
	}{
		{"deleted-write-comes-back", 5, "committed. C1 retries at N5, gets “ok”", "已提交。C1 向 N5 重发请求，收到"},
		{"short-line-hides-the-rival", 0, "N1 yields to 1.N3", "N1 让位于 1.N3"},
		{"repair-erases-the-stall", 1, "N2 can’t reach a quorum", "N2 联系不上法定人数"},
		{"repair-changes-the-reason", 1, "N5 can’t reach a quorum", "N5 联系不上法定人数"},
		{"repair-changes-the-reason", 2, "N5 can’t reach a quorum", "N5 联系不上法定人数"},
		{"repair-changes-the-reason", 3, "N4 can’t reach a quorum", "N4 联系不上法定人数"},
	} {
		run, _ := viewtest.Play(t, readScript(t, c.script))
		for lang, want := range map[string]string{"en": c.en, "zh": c.zh} {
			run.SetLanguage(texts.For(lang))
			var s rounds.Story
			isTold := false
			for fold := range run.Len() + 1 {
				var l rounds.Line
				s.Update(run, fold)
				if c.line < s.All().Len() {
					l = s.All().Line(c.line)
				}
				isDue := isTold || fold == run.Len() // Once told, it stays.
				isTold = strings.Contains(l.Sentence.String(), want) && strings.Contains(l.Brief.String(), want)
				if isDue && !isTold {
					t.Errorf("%s at %d: got %q and %q, want %q", c.script, fold, l.Sentence, l.Brief, want)
				}
			}
		}
	}
}

// Whenever a partition comes, what succeeds across it was sent before it, and so has its line above it.
func TestNoSolidLineCrossesAPartition(t *testing.T) {
	for _, engine := range []string{"raft", "multipaxos"} {
		for at := 205; at < 245; at += 3 {
			run, _ := viewtest.Play(t, fmt.Sprintf("engine %s\nnodes 5\nclients 1\nlatency 10ms jitter 3ms\nfor 300ms\n"+
				"at 10ms timeout n1\nat 200ms request c1 via n1: set y 7\nat %dms partition n1 n2\n", engine, at))
			for _, l := range linesAt(new(rounds.Story), run, run.Len()) {
				if l.IsSolid && l.Owner == 1 && len(run.State(l.First).Groups) > 0 {
					t.Errorf("%s, split at %d ms: %s", engine, at, l.Sentence)
				}
			}
		}
	}
}

func TestACopyBehindAPartitionIsNotJoined(t *testing.T) {
	run, _ := viewtest.Play(t, "nodes 3\nlog n1: 1 set y 7\nlog n3: 1 set y 7\nfor 100ms\nat 2ms partition n3\nat 10ms timeout n1\n")
	lines := linesAt(new(rounds.Story), run, run.Len())
	if first, last := lines[0], lines[len(lines)-1]; first.Apart.Len() > 0 || last.Apart != consensus.SetOf(3) || last.Nodes.Len() != 3 {
		t.Errorf("got %+v", lines)
	}
}

func TestACopyOnANodeThatIsDownIsNotJoined(t *testing.T) {
	run, _ := viewtest.Play(t, "nodes 5\nclients 1\nlatency 10ms jitter 0s\nfor 600ms\nat 10ms timeout n1\n"+
		"at 200ms request c1 via n1: set y 7\nat 225ms crash n1\nat 260ms timeout n2\n")
	var apart []consensus.NodeSet
	for _, l := range linesAt(new(rounds.Story), run, run.Len()) {
		if l.Kind == rounds.Replication && l.Nodes.Has(1) {
			apart = append(apart, l.Apart)
		}
	}
	if want := []consensus.NodeSet{{}, consensus.SetOf(1)}; !slices.Equal(apart, want) {
		t.Errorf("got %v, want %v", apart, want)
	}
}

func TestLinesGiveNoUnrelatedReason(t *testing.T) {
	for _, c := range []struct{ script, language, want, never string }{
		{"lone-voter", "en", "on 1 of 1, committed only later", "N5 lacks the acks"},
		{"lone-voter", "zh", "后来才提交", "N5 未收到足够确认"},
		{"hint-during-read-repair", "en", "N1: “read repair”", "hint delivered"},
		{"hint-during-read-repair", "zh", "读修复", "hint 已送达"},
	} {
		run, _ := viewtest.Play(t, readScript(t, c.script))
		run.SetLanguage(texts.For(c.language))

		var story strings.Builder
		for _, l := range linesAt(new(rounds.Story), run, run.Len()) {
			story.WriteString(viewtest.Plain(l.Sentence.String()) + "\n")
		}
		if got := story.String(); !strings.Contains(got, c.want) || strings.Contains(got, c.never) {
			t.Errorf("%s: want %q and no %q in\n%s", c.script, c.want, c.never, got)
		}
	}
}

func TestASummaryGivesOnlyAReasonThatHoldsForAll(t *testing.T) {
	// Three of the five are a split vote in the majority.
	expectLines(t, `nodes 5
seed 16
for 1800ms
at 700ms partition n2 n3
at 750ms crash n2
`, "5 more elections fail [")
	expectLines(t, "nodes 5\nfor 3s\nat 1ms timeout n1\nat 100ms partition n1 n4 n5 | n2 | n3\n", "more elections fail: N2 and N3 can’t reach a quorum")
}

func TestAnAdoptedValueWasNotChosenEarlier(t *testing.T) {
	expectLines(t, `engine synod
nodes 3
clients 2
latency 10ms jitter 0s patience 10s
option retry 2s
for 200ms
at 1ms request c1 via n1: propose 1 red
at 25ms drop next accept n1 > n2
at 25ms drop next accept n1 > n3
at 60ms crash n2
at 70ms request c2 via n3: propose 1 blue
at 150ms request c2 via n3: propose 1 green
`, "propose blue: C2 gets “chosen: red” [", "propose green: C2 gets “chosen: red”. It was chosen earlier")
}

func TestACopyAfterAStaleReadHasItsOwnLine(t *testing.T) {
	for _, engine := range []string{"raft", "multipaxos"} {
		script := "engine " + engine + "\n" + readScript(t, "later-copy-hides-a-stale-read")
		expectLines(t, script, "C1 gets “ok” [N1, N2] no", "get x: C2 gets “1”", "N3 catches up")
	}
}

func TestACutOffProposerBlamesNoRival(t *testing.T) {
	expectLines(t, readScript(t, "cut-off-proposer-yields"), "accept 1.N1 · red: 2 of 5, not chosen. N1 can’t reach a quorum")
}
