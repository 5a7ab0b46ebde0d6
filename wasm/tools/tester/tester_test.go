package tester

import (
	"fmt"
	"strings"
	"testing"

	"parley/live/frame"
)

// viewer plays the part of the page.
type viewer struct {
	t      *testing.T
	tester *Tester
	answer []byte
}

func newViewer(t *testing.T) *viewer {
	v := &viewer{t: t}
	v.tester = New(func(b []byte) { v.answer = b })
	return v
}

func (v *viewer) send(f frame.Frame) frame.Frame {
	v.t.Helper()
	const request = 7
	v.tester.Receive(frame.Append(nil, request, f))
	answered, answer, err := frame.Decode(v.answer)
	if err != nil || answered != request {
		v.t.Fatalf("the answer is for request %d, want %d; error: %v", answered, request, err)
	}
	return answer
}

func (v *viewer) refused(f frame.Frame, want string) {
	v.t.Helper()
	answer := v.send(f)
	if refused, ok := answer.(frame.Refused); !ok || !strings.Contains(fmt.Sprint(refused.Why), want) {
		v.t.Errorf("the answer to %+v is %+v, want a refusal with %q", f, answer, want)
	}
}

func TestAJobContinuesUntilAnotherIsRequested(t *testing.T) {
	for _, kind := range []frame.JobKind{frame.RandomFaults, frame.ModelChecking} {
		v := newViewer(t)
		job := frame.Job{Kind: kind, Script: "nodes 3\n", Seed: 1}
		first, second := v.send(job).(frame.Progress), v.send(job).(frame.Progress)
		if first.Done || first.Found.Script != "" || first.Count == 0 || second.Count <= first.Count {
			t.Errorf("kind %d: the answers are %+v and %+v", kind, first, second)
		}
		v.refused(frame.Job{Kind: kind, Script: "engine loom\n"}, "loom")
		if suite := v.send(frame.Job{Kind: frame.TestSuite, Script: job.Script}).(frame.Progress); len(suite.Result.Tests) == 0 {
			t.Error("the test suite has no tests")
		}
		if again := v.send(job).(frame.Progress); again.Count != first.Count {
			t.Errorf("kind %d: a new job counts %d, the first one %d", kind, again.Count, first.Count)
		}
	}
	newViewer(t).refused(frame.Job{Kind: frame.WhatIf + 1}, "no such job")
	newViewer(t).refused(frame.Open{}, "no such job")
}

func TestAFindingIsInTheFirstAnswer(t *testing.T) {
	job := frame.Job{Kind: frame.RandomFaults, Script: "off raft.commit-only-current-term\n", Seed: 7}
	if answer := newViewer(t).send(job).(frame.Progress); answer.Done || !answer.Found.ViolatesInvariant {
		t.Errorf("got %+v, want a finding that is still being shortened", answer)
	}
}
