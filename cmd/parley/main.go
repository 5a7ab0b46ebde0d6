// Parley is the program for your own machine: it serves the site, and has commands that need no
// browser. newRootCommand lists them, and so does `parley help`.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"

	"parley/consensus/catalog"
	"parley/web"
)

// Exit statuses.
const (
	statusOK       = 0
	statusFailed   = 1 // something outside the program failed
	statusUsage    = 2 // the command line, the script or the link is wrong
	statusViolated = 3 // the run broke an invariant, or stalled
	statusDiffers  = 4 // the run is not the one that was recorded
	statusUnknown  = 5 // a check could not decide, and no other one found a violation
)

// gcPercent is GOGC for the commands that hold a whole run. Nearly all of their heap is live and has no pointers, so frequent
// collections cost little, whereas the default would almost double their memory.
const gcPercent = 15

func main() {
	if holdsRun := len(os.Args) > 1 && (os.Args[1] == "run" || os.Args[1] == "export"); holdsRun && os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // so that a second Ctrl-C ends the program at once
	os.Exit(runCommandLine(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// errInterrupted ends a command that was stopped before it had a result.
var errInterrupted = errors.New("interrupted")

// exitError is an error with an exit status.
type exitError struct {
	status      int
	err         error // nil if the command has already printed what is wrong
	suggestHelp bool  // the message ends with "see `parley COMMAND --help`"
}

func (e *exitError) Error() string { return fmt.Sprint(e.err) }
func (e *exitError) Unwrap() error { return e.err }

// wrongUsage marks an error as a mistake in the command line. It does not change nil, or an error with an exit status.
func wrongUsage(err error) error {
	if err == nil || errors.As(err, new(*exitError)) {
		return err
	}
	return &exitError{status: statusUsage, err: err, suggestHelp: true}
}

// wrongInput marks an error as a mistake in a script or link.
func wrongInput(err error) error { return &exitError{status: statusUsage, err: err} }

// reportError prints the error of a command such as "parley run", if there is one, and returns the exit status.
func reportError(stderr io.Writer, name string, err error) int {
	if err == nil {
		return statusOK
	}
	exit := &exitError{status: statusFailed, err: err}
	errors.As(err, &exit) // keeps the default above if err has no exit status
	var scriptErr *scriptError
	switch {
	case exit.err == nil: // there is nothing more to print
	case errors.As(err, &scriptErr): // editors find the file and line only at the beginning of a message
		fmt.Fprintln(stderr, scriptErr)
	case errors.As(err, new(*catalog.MissingFileError)):
		fmt.Fprintf(stderr, "%s: %v; pass it with -engine FILE\n", name, err)
	case exit.suggestHelp:
		fmt.Fprintf(stderr, "%s: %v (see `%s --help`)\n", name, err, name)
	default:
		fmt.Fprintf(stderr, "%s: %v\n", name, err)
	}
	return exit.status
}

// licensesCommand prints the licenses of Parley and of everything that it contains.
func licensesCommand(_ context.Context, c *invocation) error {
	_, err := io.WriteString(c.stdout, web.Licenses)
	return err
}

// versionCommand prints the version that the go command took from Git: the tag, or else a pseudo-version that ends in
// the commit. Uncommitted changes add "+dirty".
func versionCommand(_ context.Context, c *invocation) error {
	version := "unknown version"
	if info, ok := debug.ReadBuildInfo(); ok && strings.HasPrefix(info.Main.Version, "v") {
		version = info.Main.Version
	}
	_, err := fmt.Fprintf(c.stdout, "parley, %s, %s\n", version, runtime.Version())
	return err
}

// withoutPath removes the path from an error, for messages that already contain the path.
func withoutPath(err error) error {
	var pathErr *os.PathError
	if errors.As(err, &pathErr) {
		return pathErr.Err
	}
	return err
}
