package scenario_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

func idleOptions(t *testing.T, text string) (script scenario.Script, warnings string) {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range scenario.IdleOptions(text, catalog.Known(), script.Setup.Options) {
		warnings += e.Error() + "\n"
	}
	return script, warnings
}

func TestAnOptionIsIdleIfAnotherBlocksItThroughout(t *testing.T) {
	for text, want := range map[string]string{
		"preset etcd\noption heartbeat-thread on":              `line 2: "option heartbeat-thread on": this has no effect while parallel-write is on`,
		"preset etcd\noption read-index off":                   `line 2: "option read-index off": this has no effect while follower-reads is on`,
		"at 1s every 1s until 5s option leader-lease on":       `line 1: "at 1s every 1s until 5s option leader-lease on": this has no effect while check-quorum is off`,
		"engine redis\noption wait-timeout 2s":                 `line 2: "option wait-timeout 2s": this has no effect while wait is 0`,
		"option leader-lease on\noption check-quorum on":       "",
		"option leader-lease on\nat 1s option check-quorum on": "",
		"preset etcd\noption heartbeat-thread off":             "",
		"preset hashicorp\noption parallel-write on":           "",
	} {
		if _, got := idleOptions(t, text); strings.TrimSpace(got) != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

// Where a table says that an option has no effect, the engine agrees.
func TestAnIdleOptionChangesNoEvent(t *testing.T) {
	eventsOf := func(script scenario.Script) []trace.Event {
		config, err := catalog.Config(script.Setup)
		if err != nil {
			t.Fatal(err)
		}
		w, err := sim.New(config)
		if err != nil || w.Schedule(script.Actions) != nil {
			t.Fatal("cannot run the script", err)
		}
		w.RunUntil(3*consensus.Second, 0)
		_, events := w.Drain()
		return events
	}

	for _, p := range catalog.Known().Protocols {
		for _, o := range p.Options {
			other := o.Max
			if o.Default != 0 {
				other = max(o.Min, o.Default/4)
			}

			cases := map[string]int64{} // by the line that blocks the option
			if o.Needs != "" {
				cases["option "+o.Needs+" 0"] = other
			}
			if o.OverriddenBy != "" {
				cases["option "+o.OverriddenBy+" 1"] = other
			}
			for _, name := range o.ImpliedBy {
				line := "option " + name + " 1"
				if required := p.Options[p.OptionIndex(name)].Requires; required != "" {
					line += "\noption " + required + " 1"
				}
				cases[line+"\noption "+o.Name+" 1"] = 0
			}

			for blocker, value := range cases {
				const faults = "at 500ms partition n2 n4\nat 1s heal all\nat 1.2s crash n1\nat 1.5s crash n4\nat 2s restart n1 n4\n"
				head := fmt.Sprintf("engine %s\nclients 2\npace 20/s\n%s\n", p.Name, blocker)
				without, _ := idleOptions(t, head+faults)
				with, warnings := idleOptions(t, head+"option "+o.Name+" "+scenario.FormatOption(&o, value)+"\n"+faults)
				if warnings == "" || !slices.Equal(eventsOf(without), eventsOf(with)) {
					t.Errorf("%s: %s has an effect after %q, or no warning: %q", p.Name, o.Name, blocker, warnings)
				}
			}
		}
	}
}
