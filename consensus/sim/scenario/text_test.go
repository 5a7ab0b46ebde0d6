package scenario_test

import (
	"errors"
	"os"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/scenario/scenariotest"
	"parley/consensus/spec"
	"parley/internal/proptest"

	"pgregory.net/rapid"
)

func TestLooksLikeScript(t *testing.T) {
	for text, want := range map[string]bool{
		"# {12:00:00}\n\nnodes 3\r\n":     true,
		"# only a comment\n":              true,
		"nods 3\nat 1s crash n1\n":        true,
		"crash n1":                        true,
		"latency 5ms":                     true,
		"epoch 1 world 1\nengine raft\n":  true,
		"hello\n":                         false,
		"a won\nb lost\nat last, c won\n": false,
		`{"node":"a"}`:                    false,
		"\x1f\x8b\x08":                    false,
	} {
		if got := scenario.LooksLikeScript(text); got != want {
			t.Errorf("%q: got %t", text, got)
		}
	}
}

// Parse reads every valid script back unchanged.
func TestParseReadsBackWhatStringWrote(t *testing.T) {
	proptest.Check(t, proptest.CodecCases, func(t *rapid.T) {
		s := scenariotest.Script().Draw(t, "script")
		if err := s.Validate(); err != nil {
			t.Fatalf("the generated script is not valid: %v\n%s", err, s)
		}
		got, err := scenario.ParseCanonical(s.String())
		if err != nil {
			t.Fatalf("%v\n%s", err, s)
		}
		if !reflect.DeepEqual(got, s) {
			t.Fatalf("got %#v\nwant %#v\n%s", got, s, s)
		}
	})
}

func TestParseActionReadsBackWhatStringWrote(t *testing.T) {
	proptest.Check(t, proptest.CodecCases, func(t *rapid.T) {
		setup := scenariotest.Setup().Draw(t, "setup")
		a := scenariotest.Action(&setup).Draw(t, "action")
		got, err := scenario.ParseAction(a.String(), &setup)
		if err != nil {
			t.Fatalf("%v", err)
		}
		if !reflect.DeepEqual(got, a) {
			t.Fatalf("%s: got %#v, want %#v", a, got, a)
		}
	})
}

func TestManualNamesEverySettingOptionAndCommand(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/scripts.md")
	if err != nil {
		t.Fatal(err)
	}
	expect := func(text string) {
		if !strings.Contains(string(manual), text) {
			t.Errorf("docs/scripts.md lacks %s", text)
		}
	}
	_, err = scenario.ParseCanonical("nonsense")
	for word := range strings.SplitSeq(regexp.MustCompile(`a setting \((.*?)\)`).FindStringSubmatch(err.Error())[1], ", ") {
		expect("| `" + word)
	}
	for _, p := range catalog.Known().Protocols {
		for _, o := range p.Options {
			expect("`" + o.Name + "`")
		}
		for _, o := range p.Operations {
			expect("`" + o.Name)
		}
	}
	expect("`propose SLOT VALUE`")
	for _, m := range catalog.Known().Machines {
		for _, c := range m.Commands {
			expect("`" + c.Usage() + "`")
		}
	}
}

// Each line that docs/scripts.md explains is valid, and all actions, parameters and algorithms are there.
func TestManual(t *testing.T) {
	all, err := os.ReadFile("../../../docs/scripts.md")
	if err != nil {
		t.Fatal(err)
	}
	manual, _, _ := strings.Cut(string(all), "\n## Recordings\n")
	read := func(text string) scenario.Script {
		t.Helper()
		s, err := scenario.ParseFor(text, catalog.Known())
		if err != nil {
			t.Errorf("%v in\n%s", err, text)
		}
		return s
	}
	_, example, _ := strings.Cut(manual, "\n\n    #")
	example, _, _ = strings.Cut(example, "\n\n")
	read("#" + example)

	settings, documented := 0, map[scenario.ActionKind]bool{}
	_, operations, _ := strings.Cut(manual, "## Operators")
	operations, _, _ = strings.Cut(operations, "\n## ")
	for _, row := range regexp.MustCompile("(?m)^\\| `([^`]+)` \\| .*\\|$").FindAllStringSubmatch(manual, -1) {
		line := strings.ReplaceAll(row[1], `\|`, "|")
		switch {
		case strings.Contains(operations, row[0]):
			read("at 1s operator: " + line)
		case strings.HasPrefix(line, "at "):
			if strings.Contains(row[0], "Kafka and Redis only") {
				line = "engine kafka\n" + line
			}
			for _, a := range read("clients 2\n" + line).Actions {
				documented[a.Kind] = true
			}
		case strings.Contains(line, " "):
			settings++
			read(line)
		}
	}
	documented[scenario.SwitchOn] = strings.Contains(manual, "or `on` again")
	if settings < 10 {
		t.Errorf("the manual has only %d settings", settings)
	}
	for kind := scenario.Crash; !strings.HasSuffix(scenario.Action{Kind: kind}.String(), "nothing"); kind++ {
		if !documented[kind] {
			t.Errorf("the manual has no line like %q", scenario.Action{Kind: kind})
		}
	}
	for d := scenario.Latency; d.Info() != nil; d++ {
		info := d.Info()
		if row := "| `" + info.Name + "` | " + usual(info) + " | " + info.Description + " |\n"; !strings.Contains(manual, row) {
			t.Errorf("there is no row\n%s", row)
		}
	}
	for _, a := range catalog.Algorithms() {
		if !strings.Contains(manual, "`"+a.Protocol.Name+"`") {
			t.Errorf("the algorithm %s is missing", a.Protocol.Name)
		}
	}
}

// usual writes the default value of a parameter.
func usual(d *scenario.ParameterInfo) string {
	switch d.Unit {
	case scenario.UnitDuration:
		return scenario.FormatSpan(consensus.Duration(d.Default))
	case scenario.UnitShare:
		return strconv.FormatInt(d.Default/(scenario.Million/100), 10) + "%"
	case scenario.UnitBandwidth:
		return strconv.FormatInt(d.Default/1000, 10) + "Mbit/s"
	case scenario.UnitRate:
		return strconv.FormatInt(d.Default/1000, 10) + "/s"
	}
	return scenario.ChoiceWords[d.Default]
}

func TestEmptyScriptIsTheDefaults(t *testing.T) {
	for _, text := range []string{"", "\n", "# nothing\r\n\t # more\n\n"} {
		s, err := scenario.ParseCanonical(text)
		if err != nil || !reflect.DeepEqual(s, scenario.Script{Setup: scenario.Defaults()}) {
			t.Errorf("%q: %v, %v", text, s, err)
		}
	}
}

func TestCanonicalForm(t *testing.T) {
	const text = "seed 18446744073709551615\n  title   Two  leaders? \n\tnodes 3\ndisk n3 3s loss 0.5% jitter n1 > n2 0  latency 1500us\n" +
		"option b 1\noption a 50ms\noff raft.vote-once\nstored n2 00FF10a0b1\nstored n2 7\x31\nfor 90s\n\n" +
		"at 0 crash N3\nat 1.2034567s request c1 via n2: set x  3\nat 1.2034567s request C1: \"\\x00\"\n" +
		"at 2000ms partition n3 n1 | n2\nat 2s clock n1 offset -5ms drift -200ppm\nat 2s timeout n1 1\nat 2s mark  A  caption: \nat 2s timeout n1 2\nat 3s mark \"\"\nat 3s mark end\n"
	const want = `title Two  leaders?
engine raft
machine kv
nodes 3
clients 1
seed 18446744073709551615
latency 1.5ms jitter 10ms loss 0.5% copies 0% reorder 0%
disk 200us torn 0%
patience 500ms pace 0/s
option b 1
option a 50ms
off raft.vote-once
stored n2 00ff10a0 b171
for 90s
at 0s disk n3 3s
at 0s jitter n1 > n2 0s
at 0s crash n3
at 1.2034567s request c1 via n2: set x  3
at 1.2034567s request c1: "\x00"
at 2s mark A  caption:
at 2s partition n1 n3 | n2
at 2s clock n1 offset -5ms drift -200ppm
at 2s timeout n1
at 2s timeout n1 2
at 3s mark ""
at 3s mark end
`
	s, err := scenario.ParseCanonical(text)
	if err != nil {
		t.Fatal(err)
	}
	if got := s.String(); got != want {
		t.Fatalf("got\n%s\nwant\n%s", got, want)
	}
}

// Each error has the line, and says what to write instead.
func TestRefusals(t *testing.T) {
	long := strings.Repeat("x", 200)
	for _, c := range []struct{ text, want string }{
		{"nodes 5\nclients 2\n\nat 300ms crash n9", `line 4: "at 300ms crash n9": there are 5 nodes, n1 to n5`},
		{"nodes 0", `line 1: "nodes 0": nodes must be 1 to 100, not 0`},
		{"nodes five", `line 1: "nodes five": "five" is not a whole number; nodes must be 1 to 100`},
		{"nodes 5 6", `line 1: "nodes 5 6": expected the end of the line before "6"`},
		{"nodes 5\nnodes 6", `line 2: "nodes 6": nodes is already set on line 1`},
		{"clients 33", `line 1: "clients 33": clients must be 0 to 32, not 33`},
		{"seed 18446744073709551616", `line 1: "seed 18446744073709551616": seed must be 0 to 18446744073709551615, not 18446744073709551616`},
		{"engine", `line 1: "engine": the name of the engine is missing`},
		{"engine Raft", `line 1: "engine Raft": "Raft" is not a valid name for the engine; use lowercase letters, digits, hyphens and dots`},
		{"engine " + long, `is longer than 64 bytes`},
		{"latency 10", `line 1: "latency 10": "10" is not a time; write it as 1.5s, 10ms, 200us or 50ns`},
		{"latency 61s", `line 1: "latency 61s": latency must be 0s to 60s, not 61s`},
		{"latency 1.5ns", `line 1: "latency 1.5ns": "1.5ns" is more precise than 1ns`},
		{"latency 99999999999999999999s", `"99999999999999999999s" is too large`},
		{"latency 9223372036854775s", `"9223372036854775s" is too large`},
		{"latency -1ms", `latency must be 0s to 60s, not -1ms`},
		{"latency 10ms latency 20ms", `latency is already set on line 1`},
		{"latency 10ms nodes 5", `unknown parameter "nodes"; the parameters are latency, jitter, loss, copies, reorder, disk, torn, patience, pace`},
		{"loss 101%", `loss must be 0% to 100%, not 101%`},
		{"loss 0.00001%", `"0.00001%" is more precise than 0.0001%`},
		{"loss 5", `"5" is not a percentage; write it as 0.5%`},
		{"loss 1ms", `"1ms" is not a percentage; write it as 0.5%`},
		{"pace 0.0001/s", `"0.0001/s" is more precise than 0.001/s`},
		{"pace 20", `"20" is not a rate; write it as 20/s`},
		{"pace 100001/s", `pace must be 0/s to 100000/s, not 100001/s`},
		{"patience 0s", `patience must be 1ms to 60s, not 0s`},
		{"disk n3 3s\nnodes 2", `line 1: "disk n3 3s": there are 2 nodes, n1 to n2`},
		{"disk n3 3s\ndisk n3 4s", `line 2: "disk n3 4s": disk n3 is already set on line 1`},
		{"pace n1 5/s", `pace cannot be set per node; leave out the node`},
		{"at 1s disk c1 3s", `there are 5 nodes, n1 to n5`},
		{"at 1s drop AppendEntries n1 > n2", `identify a message by its number or its kind: next AppendEntries n1 > n2`},
		{"at 1s drop next AppendEntries n1 > n6", `there are 5 nodes, n1 to n5`},
		{"option heartbeat", `"" is not a value in canonical form, such as 1 or 50ms`},
		{"option x 3600000", `"3600000" is not a value in canonical form`},
		{"option x 2000000000s", `the value of x is too large`},
		{"off a\noff a", `line 2: "off a": off a is already set on line 1`},
		{"title", `the title is missing; write "" for an empty one`},
		{"title " + long, `a title can be at most 120 bytes, not 200`},
		{`title "a\nb"`, `a title must be printable text on one line`},
		{"for 0s", `the time must be longer than 0s; omit the line if it does not matter`},
		{"for 3601s", `the time must be 0s to 3600s, not 3601s`},
		{"stored n1", `write bytes as pairs of hexadecimal digits: stored n1 0a1b2c3d`},
		{"stored n1 abc", `write bytes as pairs of hexadecimal digits: stored n1 0a1b2c3d`},
		{"stored n1 zz", `"zz" is not a pair of hexadecimal digits`},
		{"stored c1 00", `clients have no disk`},
		{"stored n3 00\nnodes 2\nat 1s crash n1", `line 1: "stored n3 00": there are 2 nodes, n1 to n2`},
		{"stored n1 " + strings.Repeat("00", scenario.DiskMax+1), `a disk can start with at most 65536 bytes`},
		{"crash n1", `an action needs a time: at 1s crash n1`},
		{"bogus", `unknown word "bogus"`},
		{"bog\x00us", `unknown word "bog\x00us"`},
		{"at 1s crash n1\nnodes 5", `line 2: "nodes 5": put settings before the first action; only options, rules and parameters can change later, for example: at 1s off raft.vote-once`},
		{"at 1s crash n1\nloss 5%", `line 2: "loss 5%": put settings before the first action; to change a parameter during the run, add a time: at 1s loss 5%`},
		{"at", `"" is not a time; write it as 1.5s, 10ms, 200us or 50ns`},
		{"at 1s", `expected an action after the time, for example: crash n3`},
		{"at 1s bogus", `unknown action "bogus"`},
		{"at 1s nodes 5", `nodes cannot change during a run; set it before the first action`},
		{"at 3601s crash n1", `the time must be 0s to 3600s, not 3601s`},
		{"at -1s crash n1", `the time must be 0s to 3600s, not -1s`},
		{"at 2s crash n1\nat 1s restart n1", `line 2: "at 1s restart n1": the line above is later, at 2s; list lines chronologically`},
		{"at 2s mark here\nat 1s crash n1", `line 2: "at 1s crash n1": the line above is later, at 2s; list lines chronologically`},
		{"at 2s crash n1\nat 1s mark here", `line 2: "at 1s mark here": the line above is later, at 2s; list lines chronologically`},
		{"at 2s mark", `line 1: "at 2s mark": the caption is missing; write "" for an empty one`},
		{"at 2s mark \"\\n\"", `line 1: "at 2s mark "\n"": a caption must be printable text on one line`},
		{"at 2s mark " + strings.Repeat("x", 401), `line 1: "at 2s mark ` + strings.Repeat("x", 49) + `…": a caption can be at most 400 bytes, not 401`},
		{"at 2 mark x", `line 1: "at 2 mark x": "2" is not a time; write it as 1.5s, 10ms, 200us or 50ns`},
		{"mark x", `line 1: "mark x": an action needs a time: at 1s mark x`},
		{"at 1s heal", `write heal all`},
		{"at 1s crash", `expected a node, for example n1`},
		{"at 1s crash c1", `there are 5 nodes, n1 to n5`},
		{"at 3s crash leader", leaderAdvice},
		{"at 3s disk leader 30s", leaderAdvice},
		{"at 1s crash x1", `"x1" is not a node or a client; nodes are n1, n2 and so on, clients are c1, c2 and so on`},
		{"at 1s crash n1 now", `expected the end of the line before "now"`},
		{"nodes 1\nat 1s crash n2", `there is 1 node, n1`},
		{"at 1s timeout n1 9", `the timer's number must be 1 to 8, not 9`},
		{"at 1s request c1 set x 3", `expected a colon before the command; write request c1: set x 3`},
		{"at 1s request c2: get x", `there is 1 client, c1`},
		{"clients 0\nat 1s request c1: get x", `there are no clients`},
		{"clients 3\nat 1s request c4: get x", `there are 3 clients, c1 to c3`},
		{"at 1s request n1: get x", `only clients send requests; there is 1 client, c1`},
		{"at 1s request c1 n2: get x", `write a request as request c1: set x 3, or request c1 via n2: set x 3`},
		{"at 1s request c1 via c1: get x", `there are 5 nodes, n1 to n5`},
		{"at 1s request c1:", `the command is missing; write "" for an empty one`},
		{`at 1s request c1: "get`, `the command begins with a quotation mark but is not one string in double quotes; write \" for a quotation mark inside`},
		{"at 1s request c1: a\x01", `the command contains bytes that are not printable text; write it in double quotes, with escapes such as \x00`},
		{"at 1s request c1: " + strings.Repeat("x", 1025), `a command can be at most 1024 bytes, not 1025`},
		{"at 1s cut n1 n2", `write a link as n1 > n2, or as n1 <> n2 for both directions, with spaces around the arrow`},
		{"at 1s cut n1 > n1", `there is no link from n1 to itself`},
		{"clients 2\nat 1s cut c1 > c2", `clients do not send messages to each other`},
		{"at 1s partition", `a group is empty; write partition n1 n2 | n3 n4 n5`},
		{"at 1s partition n1 |", `a group is empty; write partition n1 n2 | n3 n4 n5`},
		{"at 1s partition n1 | n1", `a node is in two groups`},
		{"at 1s partition n1 | n2 | n1", `a node is in two groups`},
		{"at 1s partition n1 n1", `n1 appears twice in the same group`},
		{"at 1s partition n6", `a group contains a node that does not exist; there are 5 nodes, n1 to n5`},
		{"at 1s partition c1", `a partition separates only nodes; clients can always reach all nodes`},
		{"nodes 9\nat 1s partition n1|n2", `"n1|n2" is not a node or a client; nodes are n1, n2 and so on, clients are c1, c2 and so on`},
		{"nodes 9\nat 1s partition n1 | n2 | n3 | n4 | n5 | n6 | n7 | n8 | n9", `a partition must have 1 to 8 groups, not 9`},
		{"at 1s drop 0", `a message's number must be 1 to 4294967295, not 0`},
		{"at 1s drop 4294967296", `a message's number must be 1 to 4294967295, not 4294967296`},
		{"at 1s hold 17", `"" is not a time; write it as 1.5s, 10ms, 200us or 50ns`},
		{"at 1s hold 17 0s", `a message can be held for 1ns to 60s, not 0s`},
		{"at 1s hold 17 61s", `a message can be held for 1ns to 60s, not 61s`},
		{"at 1s loss n1 > n2 101%", `loss must be 0% to 100%, not 101%`},
		{"at 1s disk n1 > n2 1ms", `disk cannot be set per link; leave out the link`},
		{"at 1s clock n1 5ms", `write a clock as clock n2 offset 5ms drift 200ppm`},
		{"at 1s clock n1 offset 61s drift 0", `a clock offset must be -60s to 60s, not 61s`},
		{"at 1s clock n1 offset 0 drift 100001ppm", `clock drift must be -100000ppm to 100000ppm`},
		{"at 1s clock n1 offset 0 drift 99999999999ppm", `clock drift must be -100000ppm to 100000ppm`},
		{"at 1s off", `the name of the rule is missing`},
		{strings.Repeat("#", scenario.TextMax+1), `the script is 1048577 bytes; the limit is 1048576`},
		{strings.Repeat("at 1s crash n1\n", scenario.ActionsMax+1), `line 10001: "at 1s crash n1": a script can have at most 10000 actions`},
	} {
		s, err := scenario.ParseCanonical(c.text)
		var e *scenario.Error
		switch {
		case err == nil:
			t.Errorf("%q was taken:\n%s", shorten(c.text), s)
		case !errors.As(err, &e):
			t.Errorf("%q: the error is a %T, want *scenario.Error", shorten(c.text), err)
		case !strings.Contains(err.Error(), c.want):
			t.Errorf("%q: got\n\t%s\nwant\n\t%s", shorten(c.text), err, c.want)
		case len(err.Error()) > 400:
			t.Errorf("%q: the error has %d bytes", shorten(c.text), len(err.Error()))
		}
	}
}

func shorten(s string) string { return s[:min(len(s), 80)] }

// A text can be small enough while its canonical form is too large. Parse refuses it, because it
// could not read that form.
func TestParseRefusesWhatGrowsTooLarge(t *testing.T) {
	text := strings.Repeat("at 0 request c1: \"\\\""+strings.Repeat("\u00ad", 500)+"\"\n", 400) // a soft hyphen is written \u00ad
	if len(text) > scenario.TextMax {
		t.Fatalf("the text has %d bytes already", len(text))
	}
	if _, err := scenario.ParseCanonical(text); err == nil || !strings.Contains(err.Error(), "in canonical form; the limit is") {
		t.Errorf("%v", err)
	}
	s := scenario.Script{Setup: scenario.Defaults()}
	for range 600 {
		s.Actions = append(s.Actions, scenario.Action{Kind: scenario.Request, Node: consensus.Client(1), Text: "\"" + strings.Repeat("\\", 1000)})
	}
	if err := s.Validate(); err == nil || !strings.Contains(err.Error(), "bytes; the limit is") {
		t.Errorf("a script of %d bytes: %v", len(s.String()), err)
	}
}

func TestParseActionIsOneLine(t *testing.T) {
	setup := scenario.Defaults()
	for _, line := range []string{"at 1s crash n1\nat 2s crash n2", "at 1s crash n1\r", "", "crash n1"} {
		if a, err := scenario.ParseAction(line, &setup); err == nil {
			t.Errorf("%q was taken as %s", line, a)
		}
	}
}

// protocol is a small algorithm to check scripts against.
var protocol = spec.Protocol{
	Name: "raft", Title: "Raft",
	Rules:   []spec.Rule{{ID: "raft.vote-once", Switchable: true}, {ID: "raft.fixed"}},
	Options: []spec.OptionInfo{{Name: "heartbeat", Unit: "ms", Min: 1e6, Max: 1e9}, {Name: "prevote", Unit: "on", Max: 1}, {Name: "batch", Min: 1, Max: 64}},
	Timers:  []spec.TimerInfo{{Name: "election timeout"}, {Name: "heartbeat"}},
}

func TestParseForKnowsTheEngine(t *testing.T) {
	known := scenario.Catalog{Protocols: []*spec.Protocol{&protocol}, Machines: []*consensus.MachineInfo{{Name: "kv"}, {Name: "lock"}}}
	for _, c := range []struct{ text, want string }{
		{"engine raft\nmachine lock\noption heartbeat 20ms\noption prevote on\noff raft.vote-once\nat 1s timeout n1 2\nat 1s option batch 7\nat 2s on raft.vote-once", ""},
		{"\nengine abacus", `line 2: "engine abacus": unknown engine "abacus"; the engines are raft`},
		{"engine paxos", `line 1: "engine paxos": write synod for single-decree Paxos, or multipaxos for Multi-Paxos`},
		{"machine abacus", `line 1: "machine abacus": unknown state machine "abacus"; the state machines are kv lock`},
		{"option beat 1", `line 1: "option beat 1": Raft has no option "beat"; it has heartbeat, prevote, batch`},
		{"seed 1\noption heartbeat 2s", `line 2: "option heartbeat 2s": heartbeat must be 1ms to 1s, not 2s`},
		{"option prevote 2", `prevote must be on or off, not 2`},
		{"option batch 65", `batch must be 1 to 64, not 65`},
		{"off raft.fixed", `line 1: "off raft.fixed": rule raft.fixed cannot be switched off`},
		{"off raft.unknown", `Raft has no rule "raft.unknown"; these can be switched off: raft.vote-once`},
		{"at 1s off raft.fixed", `line 1: "at 1s off raft.fixed": rule raft.fixed cannot be switched off`},
		{"at 1s option beat 1", `Raft has no option "beat"`},
		{"at 1s drop next ping n1 > n2", `Raft has no message "ping"; it has Request, Reply`},
		{"at 1s timeout n1 3", `line 1: "at 1s timeout n1 3": Raft has no timer 3; it has 1 (election timeout) 2 (heartbeat)`},
	} {
		s, err := scenario.ParseFor(c.text, known)
		if c.want == "" {
			if err != nil {
				t.Errorf("%q: %v", c.text, err)
			} else if err := s.ValidateFor(&protocol); err != nil {
				t.Errorf("%q: %v", c.text, err)
			}
			continue
		}
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: got %v, want %s", c.text, err, c.want)
		}
		// Where the text is well formed, ValidateFor on the script says the same.
		if s, err := scenario.ParseCanonical(c.text); err != nil {
			t.Errorf("%q: %v", c.text, err)
		} else if s.Setup.Machine == "kv" && s.ValidateFor(&protocol) == nil {
			t.Errorf("%q fits", c.text)
		}
	}
}

// Scripts that do not come from Parse are checked too, because actions also arrive in frames.
func TestValidateRefusesWhatHasNoText(t *testing.T) {
	setup := scenario.Defaults()
	group := consensus.SetOf(1)
	for i, a := range []scenario.Action{
		{},
		{Kind: 200},
		{Kind: scenario.Crash},
		{Kind: scenario.Crash, Node: 6},
		{Kind: scenario.Crash, Node: 1, At: -1},
		{Kind: scenario.Crash, Node: 1, At: scenario.RunMax + 1},
		{Kind: scenario.Timeout, Node: 1, Timer: consensus.TimersMax},
		{Kind: scenario.Request, Node: 255},
		{Kind: scenario.Request, Node: consensus.Client(1), Peer: 6},
		{Kind: scenario.Heal, Node: 1},
		{Kind: scenario.Heal, Peer: 1},
		{Kind: scenario.Partition},
		{Kind: scenario.Partition, Groups: []consensus.NodeSet{group, {}}},
		{Kind: scenario.Partition, Groups: []consensus.NodeSet{{0, 1 << 62}}},
		{Kind: scenario.Partition, Groups: []consensus.NodeSet{{1, 0}}},
		{Kind: scenario.Drop},
		{Kind: scenario.Hold, Message: 1, Value: -1},
		{Kind: scenario.SetParameter},
		{Kind: scenario.SetParameter, Parameter: 200},
		{Kind: scenario.SetParameter, Parameter: scenario.Latency, Value: -1},
		{Kind: scenario.SetParameter, Parameter: scenario.Latency, Node: 6},
		{Kind: scenario.SetParameter, Parameter: scenario.Latency, Peer: 1},
		{Kind: scenario.SetClock, Node: 1, Drift: scenario.DriftMax + 1},
		{Kind: scenario.SetOption, Text: "a b"},
		{Kind: scenario.SetOption, Text: "a", Value: 1 << 62},
		{Kind: scenario.SwitchOff},
	} {
		if err := a.Validate(&setup); err == nil {
			t.Errorf("%d: %s was taken", i, a)
		}
	}
	for i, change := range []func(*scenario.Setup){
		func(s *scenario.Setup) { s.Engine = "" },
		func(s *scenario.Setup) { s.Machine = "k v" },
		func(s *scenario.Setup) { s.Nodes = 101 },
		func(s *scenario.Setup) { s.Nodes = -1 },
		func(s *scenario.Setup) { s.Clients = -1 },
		func(s *scenario.Setup) { s.Parameters[0] = 1 },
		func(s *scenario.Setup) { s.Parameters[scenario.Pace] = -1 },
		func(s *scenario.Setup) { s.Options = make([]scenario.Option, scenario.OptionsMax+1) },
		func(s *scenario.Setup) { s.Options = []scenario.Option{{Name: "a"}, {Name: "a"}} },
		func(s *scenario.Setup) { s.RulesOff = make([]string, scenario.RulesOffMax+1) },
		func(s *scenario.Setup) { s.RulesOff = []string{"a", "a"} },
		func(s *scenario.Setup) { s.Disks = map[consensus.NodeID][]byte{6: {1}} },
		func(s *scenario.Setup) { s.Disks = map[consensus.NodeID][]byte{0: {1}} },
		func(s *scenario.Setup) {
			s.Disks = map[consensus.NodeID][]byte{1: make([]byte, scenario.DiskMax+1)}
		},
	} {
		s := scenario.Defaults()
		change(&s)
		if err := s.Validate(); err == nil {
			t.Errorf("setup %d was taken", i)
		}
	}
}

func TestValidateRefusesBadMarkers(t *testing.T) {
	for i, markers := range [][]scenario.Marker{
		{{At: -1}},
		{{At: scenario.RunMax + 1}},
		{{Caption: "a\nb"}},
		{{Caption: strings.Repeat("x", scenario.CaptionMax+1)}},
		{{At: 2}, {At: 1}},
		make([]scenario.Marker, scenario.MarkersMax+1),
	} {
		s := scenario.Script{Setup: scenario.Defaults(), Markers: markers}
		if err := s.Validate(); err == nil {
			t.Errorf("markers %d were taken", i)
		}
	}
}

// FuzzParse checks that Parse returns an *Error or a valid script whose canonical form means the
// same.
func FuzzParse(f *testing.F) {
	f.Add("nodes 3\nat 1s partition n1 | n2 n3\nat 2s request c1 via n2: \"a\\nb\"")
	f.Add("latency 1ms loss 0.5%\noption a 1\noff b\nstored n1 00 11\nfor 1s\nat 0 heal all")
	f.Add("title \"\"\nat 1s clock n1 offset -1ns drift 1ppm\nat 1s hold 3 1us\nat 1s loss n1 > c1 100%")
	f.Fuzz(func(t *testing.T, text string) {
		s, err := scenario.ParseCanonical(text)
		if err != nil {
			var e *scenario.Error
			if !errors.As(err, &e) || e.Why == "" {
				t.Fatalf("%#v", err)
			}
			return
		}
		if err := s.Validate(); err != nil {
			t.Fatalf("Parse returned a script that is not valid: %v\n%s", err, s)
		}
		again, err := scenario.ParseCanonical(s.String())
		if err != nil || !reflect.DeepEqual(again, s) {
			t.Fatalf("%v\n%s\n%s", err, s, again)
		}
	})
}

func TestEnd(t *testing.T) {
	for text, want := range map[string]string{
		"":                        "10s",
		"for 1s\nat 1s crash n1":  "1s",
		"for 1s\nat 2s crash n1":  "2s",
		"for 1s\nat 3s mark here": "3s",
		"at 9s crash n1":          "10s",
		"at 12s crash n1":         "13s",
		"at 3600s crash n1":       "3600s",
	} {
		if s, err := scenario.ParseCanonical(text); err != nil || s.End().String() != want {
			t.Errorf("%q ends at %v, want %s (%v)", text, s.End(), want, err)
		}
	}
}

func TestNoBreakSpacesSeparateWords(t *testing.T) {
	const plain = "  # pasted\n \nengine multipaxos\ntitle Two words\nnodes 3 \nclients 2\nnames Ann Bo\noption window 2\n" +
		"log n1: 1.n1 set x 1\nat 1s request c1 via n2: set x 2\nat 2s mark The end\n"
	want, err := scenario.ParseFor(plain, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}

	pasted := strings.ReplaceAll(plain, " ", "\u00a0")
	got, err := scenario.ParseFor(pasted, catalog.Known())
	if err != nil || !reflect.DeepEqual(got, want) || !scenario.LooksLikeScript(pasted) {
		t.Errorf("got %q, %v; want %q", got.String(), err, want.String())
	}
}

func TestNoBreakSpacesInTextAreKept(t *testing.T) {
	for _, line := range []string{"title 5~ms~", "names Jo~Ann", "at 1s mark ~5~ms", "at 1s request c1: set x a~b"} {
		line = strings.ReplaceAll(line, "~", "\u00a0")
		s, err := scenario.ParseCanonical("clients 1\n" + line)
		if err != nil || !strings.Contains(s.String(), line) {
			t.Errorf("%q became %q, %v", line, s.String(), err)
		}
	}

	err := scenario.CheckHandwritten("clients 1\nat 1s request c1: set x\u00a01", catalog.Known())
	if err == nil || !strings.Contains(err.Error(), "no-break space") {
		t.Errorf("the error does not name the invisible cause: %v", err)
	}
}

const leaderAdvice = "name the node, such as n1, in place of leader; " +
	"where the algorithm elects one, the line at 10ms timeout n1 makes N1 the first leader"
