package linearizability_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
)

// playProposals is playScript for single-decree Paxos, with lines that are separated by semicolons.
func playProposals(t *testing.T, lines string, replacements ...string) (responses, wrong []string) {
	t.Helper()
	return playScript(t, strings.ReplaceAll("engine synod; nodes 3; clients 3; for 2s; "+lines, "; ", "\n"), replacements...)
}

// playScript returns all responses of a run, and the wrong ones. Before the check, it replaces the text of responses as
// told by the pairs in replacements.
func playScript(t *testing.T, text string, replacements ...string) (responses, wrong []string) {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(script.End(), 0)
	_, events := w.Drain()

	replacer := strings.NewReplacer(replacements...)
	textOf := func(id uint32) string { return replacer.Replace(w.Text(id)) }
	for _, e := range events {
		if e.Kind == trace.Response {
			responses = append(responses, textOf(e.TextID()))
		}
	}
	for _, a := range tracetest.CheckLinearizability(events, w.Protocol(), w.MachineType(), textOf, w.Setup()).Violations() {
		wrong = append(wrong, textOf(events[a.ResponseEvent].TextID()))
	}
	return responses, wrong
}

func TestAProposalGetsTheChosenValue(t *testing.T) {
	const (
		blue  = "at 10ms request c1 via n1: propose 1 blue; "
		green = "at 500ms request c2 via n2: propose 1 green"
	)
	for _, c := range []struct {
		name, script        string
		replacements, wrong []string
	}{
		{"honest", blue + green, nil, nil},
		{"invented", "at 0s lie n1 invent; " + blue + green, nil, []string{consensus.Red}},
		{"proposed but not chosen", blue + green, []string{"1: blue", "1: green"}, []string{"slot 1: green", "slot 1: green"}},
		{"chosen in another slot", blue + "at 500ms request c2: propose 2 green", []string{"2: green", "2: blue"}, []string{"slot 2: blue"}},
		{"chosen after a gap", "at 10ms request c1: propose 7 light blue", nil, nil},
		{"a command of the machine", "at 10ms request c1: get x; " + green, nil, nil},
		{"not that command", "at 10ms request c1: get x; " + green, []string{"1: get x", "1: x"}, []string{"slot 1: x"}},
		{"too far ahead", "at 10ms request c1: propose 99999 blue", nil, nil},
		{"nothing is chosen", "at 1ms lie n1 invent; at 10ms request c1 via n1: propose 99999 red", nil, []string{consensus.Red}},
	} {
		responses, wrong := playProposals(t, c.script, c.replacements...)
		if len(responses) != strings.Count(c.script, "request") || !slices.Equal(wrong, c.wrong) {
			t.Errorf("%s: of %q, %q are wrong, want %q", c.name, responses, wrong, c.wrong)
		}
	}
}

// Whatever happens among the nodes, one that is honest to clients tells them what it has learned.
func TestFaultsMakeNoDecisionWrong(t *testing.T) {
	setups := []string{
		"loss 20%", "option learners 4", "option proposers 3; option acceptors 6", "disk 30ms", "at 0s lie n1 two-faced",
	}
	for _, r := range catalog.Algorithms() {
		for _, rule := range r.Protocol.Rules {
			if r.Protocol.SlotCommand != "" && rule.Switchable {
				setups = append(setups, "off "+rule.ID)
			}
		}
	}

	count := 0
	for _, setup := range setups {
		for seed := range 5 {
			script := fmt.Sprintf("seed %d; %s", seed+1, setup)
			for i := range 12 {
				if i == 3 {
					script += fmt.Sprintf("; at %dms crash n2; at 190ms restart n2", 20+17*seed)
				}
				script += fmt.Sprintf("; at %dms request c%d via n%d: propose %d v%d", 10+i/3*200, i%3+1, i%3+1, (i*i+seed)%4+1, i)
			}
			script += "; at 1s partition n3; at 1s wipe n1; at 1s wipe n2; at 1.1s request c1 via n1: propose 1 late"

			responses, wrong := playProposals(t, script)
			if count += len(responses); len(wrong) > 0 {
				t.Errorf("%s: %q are wrong", script, wrong)
			}
		}
	}
	if count < 20*len(setups) {
		t.Errorf("only %d responses", count)
	}
}

// Some scenarios violate Agreement, or start from given disks, but in none does a node lie to a client.
func TestNoScenarioHasAWrongDecision(t *testing.T) {
	files, _ := filepath.Glob("../../../content/scenarios/synod-*.txt")
	if len(files) == 0 {
		t.Fatal("no scenarios")
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		_, wrong := playScript(t, string(text))
		if slices.ContainsFunc(wrong, func(response string) bool { return strings.HasPrefix(response, "slot") }) {
			t.Errorf("%s: %q are wrong", file, wrong)
		}
	}
}
