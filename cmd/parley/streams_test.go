package main

import (
	"context"
	"io"
	"path/filepath"
	"strings"
	"testing"
)

func canceled(t *testing.T) context.Context {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	return ctx
}

// fullDisk fails every write, and then stops the command, which might be a server.
type fullDisk struct{ stop func() }

func (d fullDisk) Write(b []byte) (int, error) {
	d.stop()
	return full{}.Write(b)
}

func TestEveryCommandFailsOnAFullDisk(t *testing.T) {
	needSite(t)
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"post.html": "<p>", "sweep.txt": "vary size (Nodes): 3, 5\nseeds 1\nmeasure leaderless from 1s\nuntil elected\nnodes {size}\nat 1s crash leader\n"})
	arguments := map[string][]string{
		"serve":      {"-addr", "127.0.0.1:0"},
		"site":       {"-content", ownLesson(t, "mine"), filepath.Join(dir, "site")},
		"check":      {filepath.Join(dir, "post.html")},
		"run":        {"-for", "1ms"},
		"replay":     {"testdata/short.recording"},
		"link":       {"testdata/short.recording"},
		"export":     {"testdata/short.txt"},
		"fuzz":       {"-off", "raft.vote-once"},
		"modelcheck": {"-states", "10"},
		"sweep":      {filepath.Join(dir, "sweep.txt")},
		"new":        {"engine", filepath.Join(dir, "engine")},
		"judge":      {"-engine", "raft"},
		"completion": {"bash"},
	}
	for _, name := range append(commandNames(newRootCommand()), "completion") {
		ctx, stop := context.WithCancel(t.Context())
		var stderr strings.Builder
		status := runCommandLine(ctx, append([]string{name}, arguments[name]...), nil, fullDisk{stop}, &stderr)
		if status != statusFailed || !strings.Contains(stderr.String(), "no space left") {
			t.Errorf("parley %s: status %d, %q", name, status, &stderr)
		}
		stop()
	}
}

func TestAnInterruptionIsNoMistake(t *testing.T) {
	silent, writer := io.Pipe()
	defer writer.Close()
	for _, args := range [][]string{{"check", ownLesson(t, "mine")}, {"check", "../../web/static/root/example.html"}, {"run", "-"}, {"sweep", "-"}} {
		var stdout, stderr strings.Builder
		status := runCommandLine(canceled(t), args, silent, &stdout, &stderr)
		if status != statusFailed || stdout.Len() > 0 || !strings.Contains(stderr.String(), "interrupted") {
			t.Errorf("%q: status %d, %q, %q", args, status, &stdout, &stderr)
		}
	}
}

func TestEmptyInputIsRefused(t *testing.T) {
	for _, args := range [][]string{{"run", ""}, {"run", "-script", ""}, {"run", "-"}, {"export", "-"}} {
		if r := parley(" \n", args...); r.status != statusUsage || r.stdout != "" {
			t.Errorf("%q: status %d, %q", args, r.status, r.stderr)
		}
	}
}
