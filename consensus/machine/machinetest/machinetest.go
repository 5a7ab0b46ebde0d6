// Package machinetest helps to test what a state machine answers.
package machinetest

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
)

// T is the part of testing.T that this package uses.
type T interface {
	Helper()
	Errorf(format string, args ...any)
}

// Expect applies the commands of a transcript. Each line has the form "command = answer". A second machine,
// which is replaced by its clone before each command, must give the same responses. No command may change
// an earlier clone. If the machine has a method Check, that must succeed after each command.
func Expect(t T, m consensus.Machine, transcript string) {
	t.Helper()
	clonedEachStep := m.Clone()
	for line := range strings.Lines(strings.TrimSpace(transcript)) {
		command, want, _ := strings.Cut(strings.TrimSpace(line), " = ")
		earlierClone := m.Clone()
		fieldsBefore := earlierClone.Inspect()
		if got := string(m.Apply([]byte(command))); got != want {
			t.Errorf("%q is answered %q, want %q", command, got, want)
		}
		if !slices.Equal(earlierClone.Inspect(), fieldsBefore) {
			t.Errorf("%q changes an earlier clone", command)
		}
		clonedEachStep = clonedEachStep.Clone()
		if got := string(clonedEachStep.Apply([]byte(command))); got != want {
			t.Errorf("%q is answered %q by a clone, want %q", command, got, want)
		}
		if checker, ok := m.(interface{ Check() error }); ok && checker.Check() != nil {
			t.Errorf("after %q: %v", command, checker.Check())
		}
	}
}

// Repeat applies a command the given number of times. A # in it becomes 1, 2, 3 and so on.
func Repeat(m consensus.Machine, times int, command string) {
	for n := range times {
		m.Apply([]byte(strings.ReplaceAll(command, "#", strconv.Itoa(n+1))))
	}
}

// ExpectFields checks what the inspector shows of a machine: a line "group: name = value" for each field.
// Each line of want begins with a newline, the first one too.
func ExpectFields(t T, m consensus.Machine, want string) {
	t.Helper()
	got := ""
	for _, f := range m.Inspect() {
		got += "\n" + f.Group + ": " + f.Name + " = " + f.Value
	}
	if got != want {
		t.Errorf("the machine shows%s\nwant%s", got, want)
	}
}
