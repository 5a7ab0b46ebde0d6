package main

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/phrase"
	"parley/live/frame"
)

// readEverywhere gives an option's text to everything that reads options. It returns each reader's value or error.
func readEverywhere(p *spec.Protocol, o *spec.OptionInfo, text string) map[string]string {
	results := map[string]string{}
	record := func(reader string, v int64, err error) {
		if e, ok := errors.AsType[*scenario.Error](err); ok {
			err = phrase.Error(e.Why)
		}
		results[reader] = scenario.FormatOption(o, v)
		if err != nil {
			results[reader] = strings.TrimPrefix(err.Error(), "-options: ")
		}
	}
	line, header := "option "+o.Name+" "+text, "engine "+p.Name+"\n"
	flags := clusterOptions{engine: p.Name, nodes: 6, format: "text", engineOptions: o.Name + "=" + text}
	if o.Requires != "" {
		header += "option " + o.Requires + " on\n"
		flags.engineOptions += "," + o.Requires + "=on"
	}
	setup, err := flags.setup()
	record("flag", setup.OptionValue(p, o.Name), err)

	action, err := frame.ActLine{Text: line}.Action(&setup, p)
	record("page or room", action.Value, err)

	readScript := func(reader, text string) *scenario.Script {
		s, err := scenario.ParseFor(text, catalog.Known())
		v := s.Setup.OptionValue(p, o.Name)
		if len(s.Actions) > 0 {
			v = s.Actions[0].Value
		}
		record(reader, v, err)
		if err != nil {
			return nil
		}
		return &s
	}
	for place, script := range map[string]string{"setup": line + "\n" + header, "action": header + "at 1s " + line} {
		readScript("edited "+place, scenario.Edit(script, func(*scenario.Script) {}))
		if s := readScript(place, script); s != nil {
			readScript("canonical "+place, s.String())
			readScript("readable "+place, s.StringFor(catalog.Known()))
		}
	}
	return results
}

func TestScriptsAndFlagsAgreeOnEveryOption(t *testing.T) {
	for _, p := range catalog.Known().Protocols {
		for _, o := range p.Options {
			texts := []string{"", "maybe", "all", "quorum", "yes", "OFF", "-1", "0", "2", "1.5", "20ms", "30000", "3600000", "99999999999999999999"}
			for _, c := range slices.Concat(o.Choices, o.Aliases) {
				texts = append(texts, c.Name, strings.ToLower(c.Name))
			}
			for _, v := range []int64{o.Min - 1, o.Min, o.Min + 1, o.Default, o.Max, o.Max + 1} {
				text := scenario.FormatOption(&o, v)
				if got, err := scenario.ParseOption(&o, text); (err == nil) != o.Accepts(v) || got != v {
					t.Errorf("%s: %s = %d is written %s and read as %d, %v", p.Name, o.Name, v, text, got, err)
				}
				texts = append(texts, text, strconv.FormatInt(v, 10))
			}
			for _, text := range texts {
				results := readEverywhere(p, &o, text)
				for reader, got := range results {
					if got != results["flag"] {
						t.Errorf("%s: %s %q: %s gives %q, but the flag gives %q", p.Name, o.Name, text, reader, got, results["flag"])
					}
				}
			}
		}
	}
}

func TestOptionsHaveTheirOwnUnitsAndSpellings(t *testing.T) {
	const needsUnit = "%q is not a time; write it as 1.5s, 10ms, 200us or 50ns"
	known := catalog.Known()
	for _, c := range []struct{ engine, option, text, want string }{
		{"kafka", "acks", "-1", "all"},
		{"kafka", "acks", "maybe", `acks must be one of 1, all, not "maybe"`},
		{"kafka", "unclean.leader.election.enable", "true", "on"},
		{"kafka", "replica.lag.time.max.ms", "30000", "30s"},
		{"kafka", "replica.fetch.wait.max.ms", "500", "500ms"},
		{"kafka", "broker.heartbeat.interval.ms", "2000", "2s"},
		{"kafka", "broker.session.timeout.ms", "9000", "9s"},
		{"kafka", "log.flush.interval.ms", "3600000", "3600s"},
		{"redis", "appendonly", "yes", "on"},
		{"redis", "appendonly", "no", "off"},
		{"redis", "down-after-milliseconds", "30000", "30s"},
		{"redis", "failover-timeout", "180000", "180s"},
		{"redis", "wait-timeout", "1000", "1s"},
		{"redis", "min-replicas-max-lag", "10", "10s"},
		{"redis", "min-replicas-max-lag", "200ms", "200ms"},
		{"redis", "repl-timeout", "60", "60s"},
		{"quorum", "read-level", "local_quorum", "QUORUM"},
		{"quorum", "write-level", "TWO", "2"},
		{"quorum", "read-repair", "NONE", "off"},
		{"tendermint", "timeout-propose", "3s", "3s"},
		{"zab", "init-limit", "20s", "20s"},
		{"zab", "sync-limit", "5", fmt.Sprintf(needsUnit, "5")}, // ZooKeeper counts ticks, which this engine lacks
		{"primary-backup", "failover-timeout", "200", fmt.Sprintf(needsUnit, "200")},
		{"multipaxos", "heartbeat", "50000000", fmt.Sprintf(needsUnit, "50000000")},
		{"raft", "pre-vote", "quorum", `pre-vote must be on or off, not "quorum"`},
		{"raft", "max-entries", "all", `max-entries must be 1 to 1024, not "all"`},
		{"raft", "max-entries", "on", `max-entries must be 1 to 1024, not "on"`},
		{"raft", "max-entries", "5ns", `max-entries must be 1 to 1024, not "5ns"`},
	} {
		p := known.Protocol(c.engine)
		for reader, got := range readEverywhere(p, &p.Options[p.OptionIndex(c.option)], c.text) {
			if got != c.want {
				t.Errorf("%s: %s %s: %s gives %q, want %q", c.engine, c.option, c.text, reader, got, c.want)
			}
		}
	}
}

func TestOptionsAreReadForTheEngineOfTheFlag(t *testing.T) {
	parley("for 1ms\noption repl-timeout 60", "run", "-", "-engine", "redis").mustMatch(t, statusOK, "option repl-timeout 60s")
}

func TestStockSentinelFailsOverAfterThirtySeconds(t *testing.T) {
	s, err := scenario.ParseFor(`engine redis
		clients 2
		option down-after-milliseconds 30000
		option failover-timeout 180000
		at 500ms crash n4`, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(s)
	if err != nil {
		t.Fatal(err)
	}
	isPromotedAt := func(at consensus.Time) bool {
		w.RunUntil(at, 0)
		return slices.ContainsFunc([]consensus.NodeID{5, 6}, func(id consensus.NodeID) bool {
			state, _ := w.Inspect(id)
			return w.Protocol().Roles[state.Role].IsLeader
		})
	}
	if early, late := isPromotedAt(30*consensus.Second), isPromotedAt(32*consensus.Second); early || !late {
		t.Errorf("a replica is primary after 30s: %t, after 32s: %t; want false, true", early, late)
	}
}

func TestCommandsAreCheckedDespiteOverrides(t *testing.T) {
	const script = "at 1s request c1: set x=1"
	parley(script, "run", "-", "-engine", "multipaxos").mustMatch(t, statusUsage, "set KEY VALUE")
	parley(script, "run", "-", "-machine", "cache").mustMatch(t, statusUsage, "SET KEY VALUE")
	parley(script, "run", "-", "-machine", "loom").mustMatch(t, statusUsage, "loom")
}

func TestAnAlgorithmStartsWithASuitableMachine(t *testing.T) {
	const produce = "for 1s\nat 200ms request c1: produce a\n"
	parley("engine kafka\n"+produce, "run", "-").mustMatch(t, statusOK, "machine topic", `"produce a" by N2: 0\n`)
	parley("engine kafka\nmachine kv\n"+produce, "run", "-").mustMatch(t, statusUsage, `kv has no such command.*"machine topic"`)
	parley("engine kafka\nat 1s request c1: set x 1", "run", "-").mustMatch(t, statusUsage, `topic has no such command.*"machine kv"`)
	parley(produce, "run", "-", "-machine", "topic").mustMatch(t, statusOK, `"produce a" by N.: 0\n`)
	parley("engine kafka\n"+produce, "run", "-", "-engine", "raft").mustMatch(t, statusOK, "machine topic")
	parley("engine quorum\nmachine topic", "run", "-").mustMatch(t, statusUsage, "use kv")

	for _, p := range catalog.Known().Protocols {
		want := scenario.DefaultMachine(p)
		parley("", "run", "-engine", p.Name, "-for", "1ms").mustMatch(t, statusOK, "machine "+want)
		flags := clusterOptions{engine: p.Name, nodes: 6, format: "text"}
		if setup, err := flags.setup(); err != nil || setup.Machine != want {
			t.Errorf("%s is fuzzed with %s, %v; want %s", p.Name, setup.Machine, err, want)
		}
	}
}
