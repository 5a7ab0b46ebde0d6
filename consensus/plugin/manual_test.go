package plugin

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/docs"
)

// TestManualHasTheInterface compares the functions in docs/plugins.md with those of this package.
func TestManualHasTheInterface(t *testing.T) {
	var want, got []string
	for _, e := range engineExports {
		want = append(want, fmt.Sprint(e.name, " ", e.params, " 0"))
	}
	for _, f := range parleyFunctions {
		want = append(want, fmt.Sprint(f.name, " ", f.paramCount, " ", f.resultCount))
	}
	for _, row := range regexp.MustCompile("\n\\| `(\\w+)\\((.*?)\\)(.*?)` \\|").FindAllStringSubmatch(docs.Engines, -1) {
		got = append(got, fmt.Sprint(row[1], " ", len(strings.Fields(row[2])), " ", len(strings.Fields(row[3]))))
	}
	slices.Sort(want)
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("the names, parameters and results in the manual are\n%q, want\n%q", got, want)
	}
}

func TestManualHasTheNumbers(t *testing.T) {
	want := []string{
		fmt.Sprintf("| File size | %d MiB", FileMax>>20),
		fmt.Sprintf("per node | %d MiB", MemoryMax>>20),
		fmt.Sprintf("or response | %d MiB", consensus.MessageMax>>20),
		fmt.Sprintf("Command | %d bytes", consensus.CommandMax),
		fmt.Sprintf("Log index | %d |", indexLimit-1),
		fmt.Sprintf("to imports per step | %d MiB", StepBytesMax>>20),
		fmt.Sprintf("| %d units", StepFuel),
		fmt.Sprintf("| %d calls", CallsMax),
		fmt.Sprintf("it started | %d MiB", TapeBytesMax>>20),
		fmt.Sprintf("| timers | 0 to %d.", consensus.TimersMax-1),
		fmt.Sprintf("to %d have no names", KindsMax),
		fmt.Sprintf("C1 is client %d.", consensus.ClientFirst),
		fmt.Sprintf("%d follower, %d candidate, %d leader, %d pre-candidate", Follower, Candidate, Leader, PreCandidate),
		fmt.Sprintf("%d a reply, %d it says yes, %d it says no, %d it carries", consensus.FlagReply, consensus.FlagYes, consensus.FlagNo, consensus.FlagPayload),
	}
	for _, f := range wasiFunctions {
		want = append(want, "`"+f.name+"`")
	}
	for _, text := range want {
		if !strings.Contains(docs.Engines, text) {
			t.Errorf("the manual does not say %q", text)
		}
	}
}
