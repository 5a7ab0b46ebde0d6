package main

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"parley/cmd/parley/wasmhost/enginetest"
	"parley/consensus/lab/judge"
	"parley/consensus/lab/judge/report"
	"parley/consensus/sim/scenario"
	"parley/internal/tier"
)

// TestExtendedJudgePasses judges complete engines as files. Only make soak has the time for those from Go; otherwise, package
// wasmhost gives them one run of each test.
func TestExtendedJudgePasses(t *testing.T) {
	tier.Extended.Require(t)
	files, effort := []string{"../../examples/raft-rust/raft.wasm"}, "1"
	if tier.Soak.Enabled() {
		files, effort = append(files, enginetest.BuildAlgorithm(t, "raft", "option snapshot-every 50"), enginetest.BuildAlgorithm(t, "multipaxos")), "5"
	}
	for i, file := range files {
		r := parley("", "judge", "-effort", effort, "-format", "json", file)
		var result judgement
		if err := json.Unmarshal([]byte(r.stdout), &result); err != nil || r.status != statusOK || len(result.Tests) == 0 {
			t.Fatalf("%s: %v, %v", file, err, r)
		}
		for _, test := range result.Tests {
			if isPaxos := i == 2; test.Verdict != report.Holds && !(isPaxos && (test.ID == "snapshots" || strings.HasPrefix(test.ID, "figure"))) {
				t.Errorf("%s: %+v", file, test)
			}
		}
	}
}

// TestJudgeFails prints a bug, and its link repeats it.
func TestJudgeFails(t *testing.T) {
	r := parley("", "judge", "-off", "raft.vote-up-to-date", "-site", "https://parley.example")
	if r.status != statusViolated || r.stderr != "" {
		t.Fatal(r)
	}
	before, link, _ := strings.Cut(r.stdout, "https://parley.example/#")
	link, after, _ := strings.Cut(link, "\n")
	golden(t, "judge.txt", before+"LINK\n"+after)
	if again := parley("", "replay", link); !strings.HasSuffix(link, "&t=m1") || again.status != statusViolated {
		t.Errorf("%s: %v", link, again)
	}
	for _, args := range [][]string{{"judge"}, {"judge", "a.wasm", "-effort", "2"}, {"judge", "-engine", "raft", "a.wasm"}, {"judge", "missing"}} {
		if r := parley("", args...); r.status != statusUsage {
			t.Errorf("%q: %v", args, r)
		}
	}
}

// The judge is interrupted as soon as it has printed a failed test, long before it would shorten that run.
func TestInterruptedJudgeGivesAdvice(t *testing.T) {
	setup := scenario.Defaults()
	setup.RulesOff = []string{"raft.keep-vote"}
	j, err := judge.New(setup)
	if err != nil {
		t.Fatal(err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	o, r := judgeOptions{}, report.New(1)
	var out strings.Builder
	if err := o.completeReport(ctx, r, j, &out, func(float64, string, ...any) {
		if strings.Contains(out.String(), "FAILED") {
			interrupt()
		}
	}); err != nil {
		t.Fatal(err)
	}
	result, err := o.judgementOf(r)
	out.WriteString(result.text())
	for _, want := range []string{"Found by: Elections", "unfinished", "clears its vote for", "A node votes once per term", "&t=m1", "Interrupted"} {
		if err != nil || !strings.Contains(out.String(), want) {
			t.Fatalf("%v, without %q:\n%s", err, want, out.String())
		}
	}
}

// Leaders and followers clear their votes within a term. Separately, a late AppendEntries truncates the log.
func TestExtendedJudgeTellsTwoBugsApart(t *testing.T) {
	tier.Extended.Require(t)
	l := newVariant(t,
		"r.leading = true", "r.leading, r.votedFor = true, -1",
		"if a.Index >= len(r.log)", "r.votedFor = -1; if a.Index >= len(r.log)",
		"for i, e := range a.Entries", "r.log = r.log[:a.Index+1]; for i, e := range a.Entries")
	parley("", "judge", "-part", "B", l.write(t)).mustMatch(t, statusViolated,
		`Bug 1: “Election Safety”(?s:.*)> .* N2 clears its vote for N1(?s:.*)N2 votes for N3 in term 1(?s:.*)Bug 2`,
		`Bug 2: (?s:.*)> .* truncates its log`,
		`&t=m1\n\nTo watch`) // no hint about -part
}

func TestExtendedJudgeSuggestsAPart(t *testing.T) {
	tier.Extended.Require(t)
	r := parley("", "judge", newVariant(t).write(t))
	r.mustMatch(t, statusViolated, `Part C \(persistence\) seems to be missing.*-part B`)
	if strings.Count(r.stdout, "never wrote to disk") != 1 {
		t.Errorf("want one bug about the disk:\n%s", r.stdout)
	}
}

func TestExtendedJudgeShowsOnlyTheStudentsFrames(t *testing.T) {
	tier.Extended.Require(t)
	l := newVariant(t, "a.Index >= len(r.log) || ", "")
	parley("", "judge", "-part", "B", l.write(t)).mustMatch(t, statusViolated,
		`index out of range.*\s+\S+AppendEntries\s+\S+`+l.place("raft/raft.go", "if r.log[a.Index]")+`\n\nA message`)
}

func TestJudgeSaysWhatItsLinksNeed(t *testing.T) {
	const path = "../../examples/raft-rust/raft.wasm"
	file, err := readEngine(path, 0)
	if err != nil {
		t.Fatal(err)
	}
	var skeleton, lab judgeOptions
	skeleton.engine, skeleton.engineFile = "./my-raft", file
	lab.engine, lab.part = "src/raft", 'B'

	for want, o := range map[string]*judgeOptions{"choose " + path: &skeleton, `-engine "src/raft" -part B`: &lab} {
		result, err := o.judgementOf(report.New(1))
		result.Bugs, result.Interrupted = []judgedBug{{}}, false
		if got := result.text(); err != nil || !strings.Contains(got, want) {
			t.Errorf("got %q, %v; want %q in it", got, err, want)
		}
	}
}
