package main

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/internal/tier"
)

// replayStream replays what parts hold together, without keeping it in memory.
func replayStream(t *testing.T, parts ...io.Reader) result {
	var stdout, stderr strings.Builder
	status := runCommandLine(t.Context(), []string{"replay", "-"}, io.MultiReader(parts...), &stdout, &stderr)
	return result{status: status, stdout: stdout.String(), stderr: stderr.String()}
}

// endless is an input that repeats one byte for ever.
type endless byte

func (e endless) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = byte(e)
	}
	return len(b), nil
}

func TestAJournalHasNoSizeLimit(t *testing.T) {
	first, rest, _ := strings.Cut(parley("", "run", "-for", "1s", "-format", "json").stdout, "\n")
	parts := []io.Reader{strings.NewReader(first)}
	for range 130 {
		parts = append(parts, strings.NewReader("\n"), io.LimitReader(endless(' '), 1<<20))
	}
	replayStream(t, slices.Concat(parts, []io.Reader{strings.NewReader("\n" + rest)})...).
		mustMatch(t, statusOK, "the same as the recorded one")
}

func TestAnEndlessInputThatIsNoJournalIsRefused(t *testing.T) {
	first, _, _ := strings.Cut(parley("", "run", "-for", "1s", "-format", "json").stdout, "\n")
	for beginning, want := range map[string]string{
		"{":                   "line 1: it is longer than",
		first + "\n":          "line 2: it is longer than",
		"{\n":                 "line 1: it is not a JSON object",
		`{"kind":"a"}` + "\n": `line 1: the first line must have the kind "begin"`,
	} {
		replayStream(t, strings.NewReader(beginning), endless('x')).mustMatch(t, statusUsage, "standard input: "+want)
	}
}

func TestTheJournalOfARunThatHitsItsLimitReplays(t *testing.T) {
	tier.Soak.Require(t)
	file, err := os.Create(filepath.Join(t.TempDir(), "run.json"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	var said strings.Builder
	runCommandLine(t.Context(), []string{"run", "-nodes", "99", "-for", "3000s", "-format", "json"}, nil, file, &said)
	if !strings.Contains(said.String(), "hit a limit") {
		t.Fatal(said.String())
	}
	parley("", "replay", file.Name()).mustMatch(t, statusOK, `the same as the recorded one: 4000\d\d\d events`)
}
