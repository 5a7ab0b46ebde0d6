//go:build linux

package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/creack/pty"
)

// runUntil runs a command line, and interrupts it once the screen matches want. It returns all that the command has
// shown, and fails the test if that does not match.
func (term testTerminal) runUntil(t *testing.T, line, stdin string, want *regexp.Regexp) string {
	t.Helper()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()

	// Closing the terminal cannot mark the end, because Linux may report the close before the last writes.
	const end = "(end of the command)"
	go func() {
		runCommandLine(ctx, strings.Fields(line), strings.NewReader(stdin), term.file, term.file)
		fmt.Fprint(term.file, end+"\r")
	}()

	var shown string
	for isOver := false; !isOver; {
		part, err := term.screen.ReadString('\r') // A bar has no newline.
		if err != nil {
			t.Fatalf("parley %s: %v after %q", line, err, shown+part)
		}
		shown, isOver = strings.CutSuffix(shown+part, end+"\r")
		if want.MatchString(shown) {
			interrupt()
		}
	}

	if !want.MatchString(shown) {
		t.Errorf("parley %s: no %q in %q", line, want, shown)
	}
	return shown
}

// A terminal shows a bar, which is erased before each line of the result. A file gets no bar.
func TestProgressBar(t *testing.T) {
	const experiment = "vary size (Nodes): 3, 5\nseeds 2\nmeasure leaderless from 1s\nuntil elected\nnodes {size}\nat 1s crash leader\n"
	for line, want := range map[string]string{
		"fuzz":                   `\d+ runs`,
		"modelcheck -states 100": `\d+ of at most 100 states`,
		"sweep -":                `25%.* run 1 of 4`,
		"judge -engine raft":     `\d+ of \d+ runs`,
	} {
		t.Run(line, func(t *testing.T) {
			shown := openTerminal(t).runUntil(t, line, experiment, regexp.MustCompile(want))
			for row := range strings.SplitSeq(shown, "\r\n") {
				var visible []rune
				parts := strings.Split(row, "\r")
				for _, part := range parts {
					runes := []rune(part)
					visible = append(runes, visible[min(len(runes), len(visible)):]...)
				}
				if text := string(visible); strings.Contains(text, "% |") || strings.TrimSpace(text) != strings.TrimSpace(parts[len(parts)-1]) {
					t.Errorf("the bar was not erased: %q", text)
				}
			}
		})
	}

	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	runCommandLine(t.Context(), []string{"sweep", "-"}, strings.NewReader(experiment), io.Discard, file)
	if written, err := os.ReadFile(file.Name()); err != nil || len(written) > 0 {
		t.Errorf("a file got %q, %v", written, err)
	}
}

func TestRunOnATerminal(t *testing.T) {
	for line, want := range map[string]string{
		"run -for 1s":              "\nVerdict: ",
		"run -for 1ms":             "\n    0.000 s  5 nodes start. There is no\r\n             leader yet.\r\n",
		"run -for 1s -format text": "\ndigest ",
	} {
		term := openTerminal(t)
		if err := pty.Setsize(term.file, &pty.Winsize{Rows: 24, Cols: 39}); err != nil {
			t.Fatal(err)
		}
		term.runUntil(t, line, "", regexp.MustCompile(regexp.QuoteMeta(want)))
	}
}
