//go:build linux

package main

import (
	"bufio"
	"context"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/creack/pty"
)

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
			screen, terminal, err := pty.Open()
			if err != nil {
				t.Skip(err)
			}
			defer screen.Close()
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			go func() {
				runCommandLine(ctx, strings.Fields(line), strings.NewReader(experiment), terminal, terminal)
				terminal.Close()
			}()
			var shown strings.Builder
			if !regexp.MustCompile(want).MatchReader(bufio.NewReader(io.TeeReader(screen, &shown))) {
				t.Errorf("no %s in %q", want, &shown)
			}
			interrupt()
			_, _ = io.Copy(&shown, screen) // A closed terminal gives an error instead of EOF.
			for row := range strings.SplitSeq(shown.String(), "\r\n") {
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
		screen, terminal, err := pty.Open()
		if err != nil {
			t.Skip(err)
		}
		if err := pty.Setsize(terminal, &pty.Winsize{Rows: 24, Cols: 39}); err != nil {
			t.Fatal(err)
		}
		go func() {
			runCommandLine(t.Context(), strings.Fields(line), nil, terminal, terminal)
			terminal.Close()
		}()
		if shown, _ := io.ReadAll(screen); !strings.Contains(string(shown), want) {
			t.Errorf("parley %s: no %q in %s", line, want, shown)
		}
		screen.Close()
	}
}
