package raft_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/machine/kv"
	"parley/consensus/raft"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/stray"
)

var update = flag.Bool("update", false, "rewrite the transcripts in testdata")

// rule separates the script of a transcript from its trace.
const rule = "\n----\n"

// TestTranscripts replays the well-known stories of Raft. Each file of testdata is a
// script, which anybody can paste into the page or give to "parley run -script", and
// behind a line of dashes the full trace of its run. `go test -update` rewrites the
// traces; the difference is read in review like code.
func TestTranscripts(t *testing.T) {
	files, err := stray.Glob("testdata/*.txt")
	if err != nil || len(files) < 8 {
		t.Fatalf("%d transcripts: %v", len(files), err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			b, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			text, want, _ := strings.Cut(string(b), rule)
			got := play(t, text)
			if *update {
				if err := os.WriteFile(file, []byte(text+rule+got), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			if got != want {
				t.Errorf("the trace differs%s; if it should, go test -update rewrites it", firstDifference(got, want))
			}
		})
	}
}

func firstDifference(got, want string) string {
	g, w := strings.Split(got, "\n"), strings.Split(want, "\n")
	for i := range g {
		if i >= len(w) {
			return fmt.Sprintf(" from its line %d on: got %q, want nothing", i+1, g[i])
		}
		if g[i] != w[i] {
			return fmt.Sprintf(" from its line %d on:\ngot  %s\nwant %s", i+1, g[i], w[i])
		}
	}
	return " at its end"
}

// play runs a script and returns its trace, a line for each event.
func play(t *testing.T, text string) string {
	a := raft.Algorithm()
	s, err := scenario.ParseFor(text, scenario.Catalog{
		Protocols: []*spec.Protocol{a.Protocol}, Machines: []*consensus.MachineInfo{kv.Type().Info},
		EncodeDisk: func(_ string, d spec.Disk) ([]byte, error) { return a.EncodeDisk(d) },
	})
	if err != nil {
		t.Fatal(err)
	}
	w := world(t, s)
	var out []byte
	for there := false; !there && !w.LimitReached(); {
		there = w.RunUntil(s.End(), 10_000)
		p := printer(w)
		_, events := w.Drain()
		for i := range events {
			out = append(p.Append(out, &events[i]), '\n')
		}
	}
	return string(out) + "digest " + w.Digest().String() + "\n"
}

func printer(w *sim.World) *trace.Printer {
	p := &trace.Printer{Protocol: w.Protocol(), Parameter: func(d uint8, v int64) (name, text string) {
		return scenario.Parameter(d).String(), scenario.FormatParameter(scenario.Parameter(d), v)
	}}
	for i := range w.TextCount() {
		p.Texts = append(p.Texts, w.Text(uint32(i)))
	}
	return p
}

// world opens the run of a script under the eyes of the checks.
func world(t testing.TB, s scenario.Script) *sim.World {
	t.Helper()
	if err := s.Validate(); err != nil {
		t.Fatal(err)
	}
	a := raft.Algorithm()
	w, err := sim.New(sim.Config{
		Setup: s.Setup, Algorithm: a, Watch: check.New(a.Protocol, s.Setup.Nodes),
		Machine: kv.Type(),
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Schedule(s.Actions); err != nil {
		t.Fatal(err)
	}
	return w
}
