package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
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

func TestAnEndlessJournalIsRefused(t *testing.T) {
	whole := parley("", "run", "-for", "1s", "-format", "json").stdout
	first, _, _ := strings.Cut(whole, "\n")
	for _, filler := range []endless{' ', '\n'} {
		for _, beginning := range []string{first + "\n", whole} {
			replayStream(t, strings.NewReader(beginning), filler).mustMatch(t, statusUsage, "padded with blank lines")
		}
	}

	parts, command := []io.Reader{strings.NewReader(first + "\n")}, strings.Repeat("x", 250_000)
	for i := range 1000 {
		fields := fmt.Sprintf(`{"event":%d,"time":0,"kind":"invoke","node":"C1","text":%d,"command":"`, i, i+1)
		parts = append(parts, strings.NewReader(fields), strings.NewReader(command), strings.NewReader("\"}\n"))
	}
	replayStream(t, parts...).mustMatch(t, statusUsage, "line 538: its commands and responses take more than 128 MiB")
}

func TestAJournalWithBlankLinesReplays(t *testing.T) {
	spaced := strings.ReplaceAll(parley("", "run", "-for", "1s", "-format", "json").stdout, "\n", " \r\n\r\n")
	replayStream(t, strings.NewReader(spaced)).mustMatch(t, statusOK, "the same as the recorded one")
}

func TestAJournalThatIsCutInsideACharacterIsIncomplete(t *testing.T) {
	whole := parley("for 1s\nat 500ms request c1: set x 中文", "run", "-format", "json", "-").stdout
	inside := strings.LastIndex(whole, "中") + 1

	got, want := replayStream(t, strings.NewReader(whole[:inside])), replayStream(t, strings.NewReader(whole[:inside-1]))
	if got != want || got.status == statusOK {
		t.Errorf("got %+v, want %+v", got, want)
	}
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
	if !strings.Contains(said.String(), "has reached the limit") {
		t.Fatal(said.String())
	}
	parley("", "replay", file.Name()).mustMatch(t, statusOK, `the same as the recorded one: 4000\d\d\d events`)
}
