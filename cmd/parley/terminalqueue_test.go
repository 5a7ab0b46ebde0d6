//go:build unix

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"

	"parley/internal/tier"
	"parley/server/site/dist"
)

// testTerminal is a real terminal. Until the test reads its screen, it takes only a few kilobytes, and then holds its writers.
type testTerminal struct {
	file   *os.File
	screen *bufio.Reader
}

func openTerminal(t *testing.T) testTerminal {
	t.Helper()
	screen, file, err := pty.Open()
	if err != nil {
		t.Skip(err)
	}

	// Closing the terminal makes a test fail that would wait for it forever.
	closeBoth := func() { _, _ = file.Close(), screen.Close() }
	watchdog := time.AfterFunc(time.Minute, closeBoth)
	t.Cleanup(func() {
		if !watchdog.Stop() {
			t.Error("the test has waited for the terminal")
		}
		closeBoth()
	})
	return testTerminal{file, bufio.NewReader(screen)}
}

// readUntil returns the lines up to the first one that contains a text.
func (term testTerminal) readUntil(t *testing.T, text string) (lines []string) {
	t.Helper()
	for {
		line, err := term.screen.ReadString('\n')
		if err != nil {
			t.Fatalf("the terminal has shown %d lines, and none with %q", len(lines), text)
		}
		lines = append(lines, strings.TrimSuffix(line, "\r\n"))
		if strings.Contains(line, text) {
			return lines
		}
	}
}

func TestAHeldTerminalStopsNeitherRequestsNorTheShutdown(t *testing.T) {
	if _, err := dist.Site(); err != nil {
		tier.Basic.Missing(t, err)
	}
	term := openTerminal(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	status := make(chan int, 1)
	go func() {
		args := strings.Fields("serve -addr 127.0.0.1:0 -log-level debug -request-rate 100000")
		status <- runCommandLine(ctx, args, nil, term.file, term.file)
	}()
	lines := term.readUntil(t, "Parley is at")
	site := regexp.MustCompile(`http://\S+`).FindString(lines[len(lines)-1])

	// Each request is logged.
	client := http.Client{Timeout: 30 * time.Second}
	for i := range 2000 {
		response, err := client.Get(site + "healthz")
		if err != nil {
			t.Fatalf("request %d: %v", i, err)
		}
		_, _ = io.Copy(io.Discard, response.Body)
		response.Body.Close()
	}

	stop()
	if s := <-status; s != statusOK {
		t.Errorf("the exit status is %d", s)
	}
}

// printLines prints more numbered lines than a queue holds, alternately to standard output and standard error. It
// returns their number.
func printLines(inv *invocation) int {
	const lineBytes = 1000
	const count = 3 * queuedBytesMax / lineBytes
	for i := range count {
		out := []io.Writer{inv.stdout, inv.stderr}[i%2]
		fmt.Fprintf(out, "%-*d\n", lineBytes-1, i)
	}
	return count
}

func TestATerminalIsToldOfDroppedLines(t *testing.T) {
	term := openTerminal(t)
	inv := &invocation{stdout: &checkedWriter{out: term.file}, stderr: terminalWriter{term.file}}
	inv.queueTerminalOutput("json")

	for range 2 {
		count := printLines(inv)

		// Each line is either shown in its place, or counted there.
		next, gaps := 0, 0
		for next < count {
			line := term.readUntil(t, "")[0]
			if _, rest, isGap := strings.Cut(line, `"lines":`); isGap {
				var dropped int
				_, _ = fmt.Sscan(strings.TrimSuffix(rest, "}"), &dropped)
				next += dropped
				gaps++
			} else if got := strings.TrimSpace(line); got == fmt.Sprint(next) {
				next++
			} else {
				t.Fatalf("got line %q, want %d", got, next)
			}
		}
		if next != count || gaps == 0 {
			t.Fatalf("with %d gaps, the terminal accounts for %d of %d lines", gaps, next, count)
		}
	}
}

func TestTheLastLinesReachTheTerminal(t *testing.T) {
	term := openTerminal(t)
	inv := &invocation{stdout: term.file, stderr: term.file}
	flush := inv.queueTerminalOutput("text")

	// The program may end after flush. A line that bypasses the queue marks that moment.
	const count = 200
	go func() {
		for range count {
			fmt.Fprintln(inv.stderr, "a line")
		}
		flush()
		fmt.Fprintln(term.file, "exit")
	}()
	if got := len(term.readUntil(t, "exit")) - 1; got != count {
		t.Errorf("the terminal has got %d of %d lines", got, count)
	}
}

// A queue may drop lines, so a log in a file or a pipe gets none.
func TestOnlyATerminalIsQueued(t *testing.T) {
	file, errFile := os.Create(filepath.Join(t.TempDir(), "log"))
	reader, pipe, errPipe := os.Pipe()
	if err := errors.Join(errFile, errPipe); err != nil {
		t.Fatal(err)
	}
	defer reader.Close()

	for _, out := range []*os.File{file, pipe} {
		inv := &invocation{stdout: out, stderr: out}
		inv.queueTerminalOutput("text")
		if inv.stdout != out || inv.stderr != out {
			t.Errorf("%s is written through a %T and a %T", out.Name(), inv.stdout, inv.stderr)
		}
		out.Close()
	}
}
