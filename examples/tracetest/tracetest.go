// Package tracetest reads a trace as the page does, for the tests of the examples.
package tracetest

import (
	"bytes"
	"testing"

	"parley/consensus"
	"parley/consensus/foreign"
	"parley/consensus/frame"
	"parley/consensus/phrase"
	"parley/consensus/trace"
)

// Run is a trace after Parley has read it.
type Run struct {
	frame.Source
	File    []byte
	End     *trace.State
	Leaders []trace.Event // one for each time that a node became the leader
	Count   map[trace.Kind]int
	Broken  map[string][]string // sentences, by the name of the invariant
}

// Read reads a trace. The test fails if the trace lacks something that an invariant of Raft needs.
func Read(t *testing.T, file []byte) *Run {
	t.Helper()
	run := &Run{File: file, Count: map[trace.Kind]int{}, Broken: map[string][]string{}}
	var protocol consensus.Protocol
	var err error
	run.Source, err = foreign.Read(bytes.NewReader(file), foreign.Options{}, func(f frame.Frame) {
		switch f := f.(type) {
		case frame.Opened:
			protocol, run.End = f.Protocol, trace.NewState(f.Setup.Nodes, 0)
		case frame.Events:
			for _, e := range f.Events {
				run.End.Apply(&e)
				run.Count[e.Kind]++
				if e.Kind == trace.Role && protocol.Roles[e.Sub].Leads {
					run.Leaders = append(run.Leaders, e)
				}
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, check := range run.Checks {
		if check.Lacks != "" && check.Name != "Linearizability" {
			t.Errorf("%s is not checked: %s", check.Name, check.Lacks)
		}
		for _, sentence := range check.Broken {
			run.Broken[check.Name] = append(run.Broken[check.Name], phrase.English(sentence))
		}
	}
	return run
}

// Healed checks the trace of a cluster whose leader was cut off and replaced, and whose partition then ended.
// All nodes must have the same log, with at least that many commands.
func (r *Run) Healed(t *testing.T, commands int) {
	t.Helper()
	if len(r.Broken) > 0 {
		t.Errorf("false alarm: %q", r.Broken)
	}
	if len(r.Leaders) < 2 {
		t.Fatalf("the trace has %d leaders", len(r.Leaders))
	}
	last := r.Leaders[len(r.Leaders)-1]
	if first := r.Leaders[0]; last.Term <= first.Term {
		t.Errorf("the terms of the leaders go from %d to %d", first.Term, last.Term)
	}
	if r.Count[trace.Loss] == 0 || r.Count[trace.Deliver] < r.Count[trace.Send]/2 {
		t.Errorf("of %d messages, %d arrive and %d are lost", r.Count[trace.Send], r.Count[trace.Deliver], r.Count[trace.Loss])
	}
	if r.Count[trace.Truncate] == 0 {
		t.Error("the old leader keeps the entries that it has not committed")
	}
	leader := r.End.Node(last.Node)
	for _, n := range r.End.Nodes {
		if n.Term != last.Term || n.Leader != last.Node || n.Commit != leader.Last() || int(n.Commit) < commands {
			t.Errorf("%v ends in term %d with leader %v and commit index %d, want %d, %v and %d", n.ID, n.Term, n.Leader, n.Commit, last.Term, last.Node, leader.Last())
		}
		for i := consensus.Index(1); i <= leader.Last(); i++ {
			if got, want := n.At(i), leader.At(i); got != want || got.Term == 0 {
				t.Errorf("%v has %+v at index %d, and the leader has %+v", n.ID, got, i, want)
			}
		}
	}
}
