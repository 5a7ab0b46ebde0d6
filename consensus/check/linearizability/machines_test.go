package linearizability_test

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/linearizability"
	"parley/consensus/machine/builtin"
	"parley/consensus/machine/kv"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace/tracetest"
)

// Each command is repeated with new names until the machine must be full, and then with arguments that are too long.
func TestNoRefusalOfAMachineIsAnAnomaly(t *testing.T) {
	for _, newType := range builtin.Types {
		m := newType()
		machine, checker, seq := m.New(), linearizability.New(m), uint32(0)
		for _, c := range m.Info.Commands {
			for n := range kv.KeysMax + 4 {
				var values []string
				for _, p := range c.Params {
					if p.Kind == consensus.ParamWord && p.Example != "" {
						p.Example += strconv.Itoa(n)
					}
					if n > kv.KeysMax+1 {
						p.Example += strings.Repeat("9", 300)
					}
					values = append(values, p.Example)
				}
				seq++
				command := c.Format(values)
				checker.Add(event{Kind: linearizability.Invoke, Client: consensus.ClientFirst, Seq: seq, Text: command},
					event{Kind: linearizability.Apply, Client: consensus.ClientFirst, Seq: seq})
				checker.CheckPending()
				result := string(machine.Apply([]byte(command)))
				checker.Add(event{Kind: linearizability.Response, Client: consensus.ClientFirst, Seq: seq, Text: result})
				checker.CheckPending()
				if len(checker.Anomalies) > 0 || checker.UnknownReason != "" {
					t.Fatalf("%s: %q got %q: %+v", m.Info.Name, command, result, checker.Verdict)
				}
			}
		}
	}
}

func TestAFullStoreExcusesNothingElse(t *testing.T) {
	full := " > " + kv.Type().FullResponse
	var writes []string
	for n := range kv.KeysMax - 1 {
		writes = append(writes, fmt.Sprintf("1 set k%d 1 > ok", n))
	}
	for history, want := range map[string]string{
		"1 set x 1 > ok, 1 set y 1" + full + ", 1 get y > no such key": "",
		"1 set x 1, 2 set y 1" + full:                                  "",
		"1 set x 1 > ok, 1 set y 1" + full + ", 1 get y > 1":           "get y > 1",
		"1 set k0 2 > ok, 1 get x > no such key, 1 set y 1" + full:     "set y 1" + full,
		"1 set x 1 > ok, 1 set y 1, 1 set x 2" + full:                  "set x 2" + full + " misses [set x 1]",
		"1 set x 1 > ok, 1 set y 1, 1 get z" + full:                    "get z" + full,
	} {
		if got := explained(strings.Join(append(slices.Clip(writes), history), ", ")); got != want {
			t.Errorf("with room for one key, %s: got %q, want %q", history, got, want)
		}
	}
}

// The cache has a single part, so a search through all orders of the abandoned commands would give up.
func TestLateAppliesNeedNoSearch(t *testing.T) {
	text, err := os.ReadFile("testdata/late-applies.script")
	if err != nil {
		t.Fatal(err)
	}
	script, err := scenario.ParseFor(string(text), catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(script.Duration, 0)
	_, events := w.Drain()
	if v := tracetest.CheckLinearizability(events, w.Protocol(), w.MachineType(), w.Text, w.Setup()); len(v.Anomalies) > 0 || v.UnknownReason != "" {
		t.Errorf("the verdict is %+v", v)
	}
}
