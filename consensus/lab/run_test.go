package lab_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog/library"
	"parley/consensus/lab"
	"parley/consensus/lab/verdict"
	"parley/consensus/spec"
)

func TestRunFindsStaleReads(t *testing.T) {
	_, drift, _ := library.Find("raft-lease-drift")
	local := strings.Replace(drift, "option lease-reads on", "option local-reads on", 1)
	for _, script := range []string{drift, local} {
		v, err := lab.Run(script)
		if wrong := v.FirstWrongResponse(); err != nil || v.Status() != verdict.Failed || wrong == nil || wrong.Kind != spec.StaleRead {
			t.Errorf("got %+v and %v, want a stale read in\n%s", v.Checks(), err, script)
		}
	}
	v, err := lab.Run(strings.Replace(drift, "option lease-reads on", "", 1))
	if err != nil || v.Status() != verdict.Passed || v.Recovery.Status != verdict.Passed {
		t.Errorf("with ReadIndex: got %+v and %v", v.Checks(), err)
	}
}

func TestRunChecksEveryBatch(t *testing.T) {
	v, err := lab.Run("at 59s request c1: set x 1") // after many batches of heartbeats
	if err != nil || v.Confirmed != 1 {
		t.Errorf("got %d confirmed writes and %v, want 1", v.Confirmed, err)
	}
}

func TestRunErrors(t *testing.T) {
	for script, want := range map[string]string{
		"option locl-reads on":                "line 1",
		"at 1s request c1: sett x 1":          "sett",
		"at 1s off raft.nonsense":             "raft.nonsense",
		"engine plugin":                       "plugin",
		"at 9s drop next RequestVote n1 > n2": "never happened",
	} {
		if _, err := lab.Run(script); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want an error with %q", script, err, want)
		}
	}
}

func TestARunWithAnErrorHasNotPassed(t *testing.T) {
	const neverHappens = "at 9s drop next InstallSnapshot n1 > n2"
	for script, want := range map[string]verdict.Status{
		"option locl-reads on":       verdict.NotRun,
		"at 1s request c1: sett x 1": verdict.NotRun,
		"engine plugin":              verdict.NotRun,
		neverHappens:                 verdict.Unknown,
		"off raft.majority-wins\nat 0s timeout n1\nat 0s timeout n2\nat 0s partition n1 n3 | n2 n4 n5\n" + neverHappens: verdict.Failed,
	} {
		if v, err := lab.Run(script); err == nil || v.Status() != want {
			t.Errorf("%q: got %q and %v, want %q and an error", script, v.Status(), err, want)
		}
	}
}

// TestREADMEsShowTheExample checks that the program in each README is ExampleRun, which go test compiles and runs.
func TestREADMEsShowTheExample(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	program := strings.NewReplacer("package lab_test", "package main", "ExampleRun", "main").Replace(read("example_test.go"))
	for _, name := range []string{"README.md", "README.zh.md"} {
		if !slices.Contains(strings.Split(read("../../"+name), "```"), "go\n"+program) {
			t.Errorf("%s does not have this block of code:\n%s", name, program)
		}
	}
}
