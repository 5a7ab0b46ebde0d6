package narrate_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// Each script reaches an outcome by a path on which a stronger claim would be false. Its comment says why.
func TestSentencesClaimOnlyWhatIsTrue(t *testing.T) {
	for _, c := range []struct{ script, en, zh string }{
		{"equal-ballots", "The highest so far is still 1.N1.", "目前最高的编号仍是 1.N1。"},
		{"retry-after-refusal", "C1 retries “set x 1”", "C1 再次向"},
		{"promise-after-compaction", "1.N3 to N3, for all slots. It currently stores no proposals from slot 1 on.", "1.N3 作出承诺。从槽位 1 起，它目前没有保存任何提案。"},
		{"full-window", "N1 already has C2's request 1, which is still waiting", "N1 已经收到过 C2 的请求 1，该请求仍在等待"},
		{"full-window", "its window of 1 slot is full.", "1 个槽位的窗口已满。"},
		{"chosen-in-later-ballot", "N1 learns from N2 which value is chosen.", "N1 从 N2 得知选定了哪个值。"},
		{"late-but-accepted", "N5 gets a late message from N1 about ballot 1.N1:", "N5 收到 N1 关于编号 1.N1 的迟到消息"},
		{"same-value-new-ballot", "N1 already has the value that N2 proposes in slot 1,", "N1 已经有 N2 在槽位 1 提议的值"},
		{"oversized-quorum", "with 5 acceptors, neither quorum can exceed 5,", "每个阶段最多 5 个"},
		{"changed-quorum", "uses quorums of 4 for phase 1 and 2 for phase 2. Quorums are fixed", "第一阶段 4 个、第二阶段 2 个的法定人数。法定集合在集群启动时就已固定"},
		{"refused-from-later-term", "N1 ignores N3's reply to its vote request: it is no longer a candidate.", "N1 忽略 N3 对投票请求的答复：它已不再是候选人。"},
		{"same-block-as-valid-value", "N3 ignores its valid value from round", "N3 不理会轮次"},
		{"another-node-won", "N3 timed out without winning its election", "N3 超时仍未当选"},
	} {
		run := playScript(t, c.script)
		for code, want := range map[string]string{"en": c.en, "zh": c.zh} {
			run.SetLanguage(texts.For(code))
			if !strings.Contains(allSentences(run), want) {
				t.Errorf("%s: no sentence says %q", c.script, want)
			}
		}
	}
}

// Only N1 and N3 accept ballot 3.N1. The third acceptance that N1 counts is from an earlier ballot.
func TestAMiscountIsToldAsTheProposersCount(t *testing.T) {
	script, err := os.ReadFile("../../../../content/scenarios/synod-without-count-one-ballot.txt")
	if err != nil {
		t.Fatal(err)
	}
	run, _ := viewtest.Play(t, string(script))

	for code, want := range map[string]string{
		"en": "N1 counts 3 acceptances for ballot 3.N1 and needs 3: it considers",
		"zh": "N1 为编号 3.N1 计入了 3 个接受者，需要 3 个：它认定",
	} {
		run.SetLanguage(texts.For(code))
		if !strings.Contains(allSentences(run), want) {
			t.Errorf("no sentence says %q", want)
		}
	}
}

func TestRulesStateTheirExceptions(t *testing.T) {
	for _, c := range []struct {
		script, rule string
		happensOnce  string
		en, zh       []string // parts of the rule's description and pseudocode
	}{
		{
			script: "former-voter", rule: "raft.only-voters-lead",
			happensOnce: "N3 timed out waiting for a leader: it starts an election in term 2",
			en:          []string{"A former voter still may", "unless my removal as a voter may be uncommitted"},
			zh:          []string{"得知变更已提交之前仍可以发起", "除非取消我投票权的变更可能尚未提交"},
		},
		{
			script: "lower-leader-commit", rule: "raft.follower-commit",
			happensOnce: "N2 learns from N1 that everything up to index 1 is committed",
			en:          []string{"if that is higher"},
			zh:          []string{"只增不减"},
		},
	} {
		run := playScript(t, c.script)
		if said := allSentences(run); strings.Count(said, c.happensOnce) != 1 || strings.Contains(said, "index 0 is committed") {
			t.Errorf("%s: want %q once, and no commitIndex that falls to 0:\n%s", c.script, c.happensOnce, said)
		}
		for code, parts := range map[string][]string{"en": c.en, "zh": c.zh} {
			run.SetLanguage(texts.For(code))
			for _, want := range parts {
				if got := ruleTexts(run, c.rule); !strings.Contains(got, want) {
					t.Errorf("%s does not say %q:\n%s", c.rule, want, got)
				}
			}
		}
	}
}

func playScript(t *testing.T, name string) *view.Run {
	t.Helper()
	script, err := os.ReadFile(filepath.Join("testdata", name+".txt"))
	if err != nil {
		t.Fatal(err)
	}
	run, _ := viewtest.Play(t, string(script))
	return run
}

func allSentences(run *view.Run) string {
	said := make([]string, run.Len())
	for i := range said {
		said[i] = viewtest.Plain(narrate.Sentence(run, i))
	}
	return strings.Join(said, "\n")
}

// ruleTexts returns the description and the pseudocode of a rule, in the run's language.
func ruleTexts(run *view.Run, id string) string {
	var lines []string
	for _, rule := range run.Protocol.Rules {
		if rule.ID == id {
			lines = append(lines, run.Lang.Say(rule.Description))
		}
	}
	for _, line := range run.Protocol.Pseudocode {
		if slices.Contains(line.Rules, id) {
			lines = append(lines, run.Lang.Say(line.Text))
		}
	}
	return strings.Join(lines, "\n")
}
