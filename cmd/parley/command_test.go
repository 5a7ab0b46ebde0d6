package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/spf13/pflag"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/docs"
)

var update = flag.Bool("update", false, "write what the commands print into testdata, to be read in review")

type result struct {
	status         int
	stdout, stderr string
}

// parley carries out a command line.
func parley(stdin string, args ...string) result {
	var stdout, stderr bytes.Buffer
	// Cobra's table of completions keeps every command alive, and so its streams. Thousands of traces would fill the memory.
	defer func() { stdout, stderr = bytes.Buffer{}, bytes.Buffer{} }()
	status := runCommandLine(context.Background(), args, strings.NewReader(stdin), &stdout, &stderr)
	return result{status, stdout.String(), stderr.String()}
}

// golden compares what was printed with a file of testdata.
func golden(t *testing.T, name, got string) {
	t.Helper()
	file := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if got == string(want) {
		return
	}
	gotLines, wantLines := strings.Split(got, "\n"), strings.Split(string(want), "\n")
	for i := range gotLines {
		if i >= len(wantLines) || gotLines[i] != wantLines[i] {
			t.Errorf("%s:%d: got %q; if that is right, run the test with -update and read the difference", file, i+1, gotLines[i])
			return
		}
	}
	t.Errorf("%s: %d lines are missing at the end", file, len(wantLines)-len(gotLines))
}

// Examples must also work in cmd.exe, which passes single quotes on to the program.
func TestHelpUsesNoSingleQuotes(t *testing.T) {
	singleQuoted := regexp.MustCompile(`(^|\s)'\S+'`)
	for _, name := range commandNames(newRootCommand()) {
		if found := singleQuoted.FindAllString(parley("", "help", name).stdout, -1); found != nil {
			t.Errorf("parley help %s has %q", name, found)
		}
	}
}

// TestHelp checks what the program says of itself.
func TestHelp(t *testing.T) {
	for name, args := range map[string][]string{
		"help.txt": {"help"}, "help-serve.txt": {"help", "serve"}, "help-run.txt": {"help", "run"}, "help-events.txt": {"help", "events"},
		"help-replay.txt": {"help", "replay"}, "help-link.txt": {"help", "link"}, "help-export.txt": {"help", "export"}, "help-scenarios.txt": {"help", "scenarios"},
		"help-judge.txt": {"help", "judge"}, "help-new.txt": {"help", "new", "engine"}, "help-check.txt": {"help", "check"},
		"help-fuzz.txt": {"help", "fuzz"}, "help-modelcheck.txt": {"help", "modelcheck"},
	} {
		r := parley("", args...)
		if r.status != 0 || r.stderr != "" {
			t.Errorf("parley %q: %d, %q", args, r.status, r.stderr)
		}
		golden(t, name, r.stdout)
	}
	for _, args := range [][]string{{"-h"}, {"--help"}, {"-help"}} {
		if r := parley("", args...); r.status != 0 || r != parley("", "help") {
			t.Errorf("parley %q: %d, %q", args, r.status, r.stdout)
		}
	}
	for _, name := range commandNames(newRootCommand()) {
		for _, spelling := range []string{"-h", "-help", "--help"} {
			if r := parley("", name, spelling); r.status != 0 || r.stdout == "" || r != parley("", "help", name) {
				t.Errorf("parley %s %s: %v", name, spelling, r)
			}
		}
	}
	help := parley("", "help", "machines").stdout
	for _, m := range catalog.Known().Machines {
		for _, c := range m.Commands {
			if !strings.Contains(help, m.Name+": "+m.Title) || !strings.Contains(help, c.Usage()+"\n          "+c.Description) {
				t.Errorf("parley help machines does not describe %s of %s", c.Name, m.Name)
			}
		}
	}
	if r := parley("", "help", "script"); r.status != 0 || r.stdout != docs.Scripts {
		t.Errorf("parley help script: %v", r)
	}
	parley("", "help", "timers").mustMatch(t, statusOK, `kafka:\n(.+\n){4}  5  .*flush`)
	if r := parley("", "version"); r.status != 0 || !strings.HasPrefix(r.stdout, "parley, ") || !strings.Contains(r.stdout, "go1.") {
		t.Errorf("parley version: %v", r)
	}
	if r := parley("", "licenses"); r.status != 0 || !strings.Contains(r.stdout, "\ngithub.com/coder/websocket v") {
		t.Errorf("parley licenses: %v", r)
	}
}

// shortRunWarning is what parley run says about the impossible action of testdata/short.txt.
const shortRunWarning = `warning: testdata/short.txt:22: "at 400ms restart n1": skipped because N1 is already up` + "\n"

// TestRun prints a short run as text and as JSON: an election of three nodes in which
// one crashes, a request, and an action that cannot be done.
func TestRun(t *testing.T) {
	script, err := os.ReadFile("testdata/short.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, format := range []string{"text", "json"} {
		r := parley("", "run", "-script", "testdata/short.txt", "-format", format)
		if r.status != 0 || r.stderr != shortRunWarning {
			t.Fatalf("parley run: %d, %q", r.status, r.stderr)
		}
		golden(t, "short."+format, r.stdout)
		if again := parley(string(script), "run", "-script", "-", "-format", format); again.status != 0 || again.stdout != r.stdout {
			t.Errorf("the same script through standard input prints something else")
		}
	}
}

// Refused operations and guarantees that are gone stand apart from the events. They change no exit status.
func TestRunNotes(t *testing.T) {
	const leases = "option lease-reads on\n"
	for actions, want := range map[string]string{
		"at 1s operator: add-learner n2": `"at 1s operator: add-learner n2": skipped because N2 is already a member`,
		"at 1s wipe n2":                  "Safety is not guaranteed. A disk was wiped: N2.",
		"at 1s operator: force-new-cluster n2\nat 1s remove n1\nat 1s remove n3": "Safety is not guaranteed. The operator has overridden",
		"option local-reads on":                            "Not guaranteed: Linearizability.",
		leases + "at 1s clock n1 offset 0s drift 50000ppm": "N1's drifts more than allowed",
		leases + "at 1s clock n1 offset 0s drift 200ppm":   "",
		leases + "at 1s manual":                            "manual delivery holds timers back",
		"at 1s manual":                                     "",
		"at 1s add n4\nat 1s operator: add-learner n4":     "",
	} {
		r := parley("nodes 3\nfor 2s\n"+actions+"\n", "run", "-script", "-")
		if r.status != 0 || !strings.Contains(r.stderr, want) || want == "" && r.stderr != "" {
			t.Errorf("%q: %d, %q, want %q", actions, r.status, r.stderr, want)
		}
	}
}

// The page sends whoever opens a journal to parley link.
func TestAJournalWithInitialLogsBecomesALink(t *testing.T) {
	for _, name := range []string{"raft-figure-7", "raft-figure-8"} {
		journal := parley("", "export", "-format", "json", name)
		parley(journal.stdout, "link", "-").mustMatch(t, statusOK, "#")
	}
}

// TestRunJSON reads every line back, and checks that both formats describe the same run.
func TestRunJSON(t *testing.T) {
	text := parley("", "run", "-for", "2s", "-nodes", "4", "-seed", "7")
	r := parley("", "run", "-for", "2s", "-nodes", "4", "-seed", "7", "-format", "json")
	if r.status != 0 || text.status != 0 {
		t.Fatalf("%v %v", text.stderr, r.stderr)
	}
	lines := strings.Split(strings.TrimSuffix(r.stdout, "\n"), "\n")
	last := -1
	var end map[string]any
	for i, line := range lines {
		var o map[string]any
		if err := json.Unmarshal([]byte(line), &o); err != nil {
			t.Fatalf("line %d: %v: %s", i+1, err, line)
		}
		switch o["kind"] {
		case "begin":
			script, err := scenario.ParseFor(o["script"].(string), catalog.Known())
			if err != nil || i != 0 || script.Setup.Nodes != 4 || script.Setup.Seed != 7 || script.Duration != 2*consensus.Second {
				t.Errorf("line %d: the script in it is %+v, %v", i+1, script, err)
			}
		case "end":
			end = o
		default:
			if n := int(o["event"].(float64)); n != last+1 {
				t.Errorf("line %d: event %d after %d", i+1, n, last)
			}
			last++
		}
	}
	if end == nil || int(end["events"].(float64)) != last+1 || int(end["time"].(float64)) != 2e9 {
		t.Errorf("the end says %v after %d events", end, last+1)
	}
	if want := "\ndigest " + end["digest"].(string) + "\n"; !strings.HasSuffix(text.stdout, want) {
		t.Errorf("the text does not end with %q", want)
	}
}

// A flag that is given overrides the script. A flag that is not given changes nothing.
func TestFlagsOverride(t *testing.T) {
	const script = "engine raft\nnodes 3\nseed 9\nfor 20ms\nlatency 5ms\n"
	head := func(args ...string) string {
		r := parley(script, append([]string{"run", "-script", "-"}, args...)...)
		if r.status != 0 {
			t.Fatalf("%q: %s", args, r.stderr)
		}
		var head []string
		for line := range strings.Lines(r.stdout) {
			for _, word := range []string{"# nodes", "# seed", "# for", "# engine", "# latency 5ms"} {
				if strings.HasPrefix(line, word) {
					head = append(head, strings.TrimSpace(strings.TrimPrefix(line, "# ")))
				}
			}
		}
		return strings.Join(head, ", ")
	}
	for _, c := range []struct {
		args []string
		want string
	}{
		{nil, "engine raft, nodes 3, seed 9, latency 5ms jitter 10ms loss 0% copies 0% reorder 0%, for 20ms"},
		{[]string{"-nodes", "5"}, "engine raft, nodes 5, seed 9, latency 5ms jitter 10ms loss 0% copies 0% reorder 0%, for 20ms"},
		{[]string{"-seed", "1"}, "engine raft, nodes 3, seed 1, latency 5ms jitter 10ms loss 0% copies 0% reorder 0%, for 20ms"},
		{[]string{"-for", "30ms"}, "engine raft, nodes 3, seed 9, latency 5ms jitter 10ms loss 0% copies 0% reorder 0%, for 30ms"},
		{[]string{"-engine", "synod"}, "engine synod, nodes 3, seed 9, latency 5ms jitter 10ms loss 0% copies 0% reorder 0%, for 20ms"},
		{[]string{"-engine", "raft"}, "engine raft, nodes 3, seed 9, latency 5ms jitter 10ms loss 0% copies 0% reorder 0%, for 20ms"},
	} {
		if got := head(c.args...); got != c.want {
			t.Errorf("%q: %s, want %s", c.args, got, c.want)
		}
	}
}

// Each mistake gets its own message, no standard output, and the exit status that says whose fault it is.
func TestBadCommands(t *testing.T) {
	dir := t.TempDir()
	broken := filepath.Join(dir, "broken.txt")
	if err := os.WriteFile(broken, []byte("nodes 3\n\nat 1s crash n9\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	blocked := filepath.Join(dir, "file")
	if err := os.WriteFile(blocked, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args   []string
		stdin  string
		status int
		says   string
	}{
		{[]string{"dance"}, "", 2, `unknown command "dance"`},
		{[]string{"help", "dance"}, "", 2, `unknown command "dance"`},
		{[]string{"run", "-machine", "abacus"}, "", 2, `unknown state machine "abacus"; the state machines are kv, bank`},
		{[]string{"new"}, "", 2, "expected what to create"},
		{[]string{"new", "engine"}, "", 2, "expected one DIR"},
		{[]string{"new", "engine", "-lang", "cobol", "x"}, "", 2, "the language must be go or rust"},
		{[]string{"new", "engine", "-lang", "rust", "templates/rust"}, "", 2, "Cargo.toml already exists, so nothing was written"},
		{[]string{"version", "now"}, "", 2, `unexpected argument "now"`},

		{[]string{"-adr", "x"}, "", 2, "unknown flag -adr; did you mean -addr?"},
		{[]string{"fuz", "-off", "x"}, "", 2, `unknown command "fuz"; did you mean fuzz?`},
		{[]string{"completion", "bsah"}, "", 2, "did you mean bash"},
		{[]string{"help", "scripts"}, "", 2, "did you mean script?"},
		{[]string{"run", "--ndoes=3"}, "", 2, "did you mean -nodes?"},
		{[]string{"run", "-script", "-nodes"}, "", 1, "cannot read -nodes:"},
		{[]string{"link", "--", "-engine"}, "", 1, "cannot read -engine:"},
		{[]string{"-addr"}, "", 2, "flag needs an argument: --addr"},
		{[]string{"-addr", "8080"}, "", 2, `"8080" for "--addr" flag: must be HOST:PORT, such as localhost:8080`},
		{[]string{"serve", "-addr", "localhost:http"}, "", 2, "the port must be a number from 0 to 65535"},
		{[]string{"serve", "-addr", "localhost:65536"}, "", 2, "the port must be a number from 0 to 65535"},
		{[]string{"serve", "-addr", "localhost:0", "now"}, "", 2, `unexpected argument "now"`},

		{[]string{"run", "-nodes", "many"}, "", 2, `invalid argument "many" for "--nodes"`},
		{[]string{"run", "-nodes", "0"}, "", 2, "1 to 100"},
		{[]string{"run", "-nodes", "101"}, "", 2, "1 to 100"},
		{[]string{"run", "-seed", "-1"}, "", 2, `invalid argument "-1" for "--seed"`},
		{[]string{"run", "-for", "soon"}, "", 2, "-for: "},
		{[]string{"run", "-for", "0s"}, "", 2, "-for must be positive and at most 3600s"},
		{[]string{"run", "-for", "4000s"}, "", 2, "-for must be positive and at most 3600s"},
		{[]string{"-rooms", "0"}, "", 2, `"--rooms" flag: must be a number from 1 to 1000000`},
		{[]string{"-room-members", "1001"}, "", 2, `"--room-members" flag: must be a number from 1 to 1000`},
		{[]string{"-room-idle", "1s"}, "", 2, `"--room-idle" flag: must be a duration from 1m0s to 10000h`},
		{[]string{"-origins", "https://a.example, b.example"}, "", 2, `"--origins" flag: "b.example" is not an origin`},
		{[]string{"-metrics", "localhost"}, "", 2, `"--metrics" flag: must be HOST:PORT`},
		{[]string{"-metrics", "/a/b"}, "", 2, `"--metrics" flag: must be an unused path`},
		{[]string{"-metrics", "/rooms"}, "", 2, `"--metrics" flag: must be an unused path`},
		{[]string{"run", "-script", "-", "-for", "1s"}, "at 2s crash n1\n", 2, `-for 1s ends the run before its last action, "at 2s crash n1"`},
		{[]string{"fuzz", "-format", "link"}, "", 2, `-format must be text or json, not "link"`},
		{[]string{"modelcheck", "-options", "heartbeat"}, "", 2, `"heartbeat" must have the form pre-vote=on`},
		{[]string{"modelcheck", "-engine", "quorum", "-options", "write-level=all, read-level=101"}, "", 2, "-options: read-level must be ONE, QUORUM, ALL"},
		{[]string{"modelcheck", "-options", "heartbaet=20ms"}, "", 2, "heartbaet"},
		{[]string{"modelcheck", "-engine", "synod", "-off", "raft.vote-once"}, "", 2, "raft.vote-once"},
		{[]string{"export", "-format", "svg", "-dir", dir, "#s=raft-minority"}, "", 2, "-dir, -name and -site require -format html"},
		{[]string{"export", "-site", "https://parley.example", "#s=raft-minority"}, "", 2, "-dir, -name and -site require -format html"},
		{[]string{"export", "-format", "html", "-height", "300", "#s=raft-minority"}, "", 2, "fills its window"},
		{[]string{"sweep", "a", "b"}, "", 2, "expected one LINK or FILE"},
		{[]string{"check"}, "", 2, "expected pages"},
		{[]string{"fuzz", "-for", "0"}, "", 2, "-for must be positive"},
		{[]string{"run", "-format", "xml"}, "", 2, `-format must be story, text, json, link or what-if, not "xml"`},
		{[]string{"run", "-engine", "abacus"}, "", 2, `unknown engine "abacus"`},
		{[]string{"fuzz", "extra"}, "", 2, `unexpected argument "extra"`},
		{[]string{"run", "-script", filepath.Join(dir, "none.txt")}, "", 1, "cannot read " + filepath.Join(dir, "none.txt") + ": no such file"},
		{[]string{"run", "-script", dir}, "", 1, "is a directory"},

		{[]string{"run", "-script", broken}, "", 2, broken + `:3: "at 1s crash n9": `},
		{[]string{"run", "-script", "-"}, "fly\n", 2, `standard input:1: "fly": `},
		{[]string{"run", "-script", "-"}, "nodes 3\noption warp 9\n", 2, `standard input:2: `},
		{[]string{"run", "-script", "-"}, "off raft.gravity\n", 2, `standard input:1: `},
		{[]string{"run", "-script", "-"}, "engine abacus\n", 2, `standard input:1: `},
		{[]string{"run", "-script", "-"}, "at 2s crash n1\nat 1s crash n2\n", 2, `standard input:2: `},
		{[]string{"run", "-script", "-"}, strings.Repeat("# nothing\n", 1<<17), 2, "standard input: "},
		{[]string{"run", "-script", "-"}, "at 1s request c1: \"\xff\n", 2, "save it as UTF-8"},
		{[]string{"run", "-script", "-", "-nodes", "2"}, "nodes 3\nat 1s crash n3\n", 2, `:2: "at 1s crash n3": there are 2 nodes`},
	} {
		r := parley(c.stdin, c.args...)
		if r.status != c.status || !strings.Contains(r.stderr, c.says) || r.stdout != "" {
			t.Errorf("parley %q: status %d, %q, %q; want %d and %q", c.args, r.status, r.stderr, r.stdout, c.status, c.says)
		}
		if n := strings.Count(r.stderr, "\n"); n != 1 {
			t.Errorf("parley %q: %d lines on standard error, want one sentence: %q", c.args, n, r.stderr)
		}
	}
}

// A run ends when its context is canceled.
func TestRunStops(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	var stdout, stderr bytes.Buffer
	status := runCommandLine(ctx, []string{"run", "-for", "3600s"}, nil, &stdout, &stderr)
	if status != 1 || !strings.Contains(stderr.String(), "stopped at 0s of 3600s") {
		t.Errorf("a run that was told to stop: %d, %q", status, stderr.String())
	}
	status = runCommandLine(context.Background(), []string{"run", "-for", "60s"}, nil, full{}, &stderr)
	if status != 1 || !strings.Contains(stderr.String(), "no space left") {
		t.Errorf("a run into a full disk: %d, %q", status, stderr.String())
	}
}

type full struct{}

func (full) Write([]byte) (int, error) { return 0, errors.New("no space left") }

// TestFuzz looks for what a rule is for, and runs what it finds.
func TestFuzz(t *testing.T) {
	var stdout, stderr bytes.Buffer
	if status := runCommandLine(t.Context(), []string{"fuzz", "-off", "raft.vote-once", "-format", "json"}, nil, &stdout, &stderr); status != statusViolated {
		t.Fatalf("status %d, %s%s", status, &stdout, &stderr)
	}
	var s fuzzResult
	if err := json.Unmarshal(stdout.Bytes(), &s); err != nil || s.Broke != "raft.election-safety" || s.Runs == 0 || s.Events == 0 {
		t.Fatalf("%+v, %v", s, err)
	}
	stdout.Reset()
	if status := runCommandLine(t.Context(), []string{"run", "-script", s.Link}, nil, &stdout, &stderr); status != statusViolated {
		t.Errorf("the run that was found has status %d: %s", status, &stderr)
	}
	stdout.Reset()
	if status := runCommandLine(t.Context(), []string{"fuzz", "-off", "raft.randomized-timeout", "-nodes", "3"}, nil, &stdout, &stderr); status != statusViolated || !strings.Contains(stdout.String(), "no node won") {
		t.Errorf("split votes: status %d, %s%s", status, &stdout, &stderr)
	}
	for _, c := range []struct{ off, why string }{{"raft.nonsense", "no rule"}, {"raft.backtrack-fast", "no invariant depends on"}, {"raft.match-index", "cannot be switched off"}} {
		stderr.Reset()
		if status := runCommandLine(t.Context(), []string{"fuzz", "-off", c.off}, nil, &stdout, &stderr); status != statusUsage || !strings.Contains(stderr.String(), c.why) {
			t.Errorf("%s: status %d, %s", c.off, status, &stderr)
		}
	}
}

// TestModelcheck looks at all states of a small cluster, with a rule and without it.
func TestModelcheck(t *testing.T) {
	var stdout, stderr bytes.Buffer
	if status := runCommandLine(t.Context(), []string{"modelcheck", "-timeouts", "1", "-crashes", "0"}, nil, &stdout, &stderr); status != statusOK || stdout.String() != "All 1573 states are safe.\nBounds: nodes 3, timeouts 1, requests 1, crashes 0, operations 0.\n" {
		t.Errorf("status %d, %s%s", status, &stdout, &stderr)
	}
	stdout.Reset()
	if status := runCommandLine(t.Context(), []string{"modelcheck", "-states", "1000"}, nil, &stdout, &stderr); status != statusUnknown || !strings.Contains(stdout.String(), "there are more") {
		t.Errorf("status %d, %s%s", status, &stdout, &stderr)
	}
	stdout.Reset()
	if status := runCommandLine(t.Context(), []string{"modelcheck", "-off", "raft.vote-once", "-format", "json"}, nil, &stdout, &stderr); status != statusViolated {
		t.Fatalf("status %d, %s%s", status, &stdout, &stderr)
	}
	if r := parley("", "modelcheck", "-off", "caspaxos.separate-ballots", "-requests", "0"); r.status != statusUnknown || !strings.Contains(r.stdout, "nothing is ever decided") {
		t.Errorf("without requests: %+v", r)
	}
	var e modelcheckResult
	if err := json.Unmarshal(stdout.Bytes(), &e); err != nil || e.Broke != "raft.election-safety" || e.Depth != 5 {
		t.Fatalf("%+v, %v", e, err)
	}
	if status := runCommandLine(t.Context(), []string{"run", "-script", e.Link}, nil, &stdout, &stderr); status != statusViolated {
		t.Errorf("the run that was found has status %d: %s", status, &stderr)
	}
	if status := runCommandLine(t.Context(), []string{"modelcheck", "-nodes", "6"}, nil, &stdout, &stderr); status != statusUsage || !strings.Contains(stderr.String(), "at most 5") {
		t.Errorf("status %d, %s", status, &stderr)
	}
}

func TestModelcheckRaisesItsBounds(t *testing.T) {
	const want = `All 12353 states are safe.
Bounds: nodes 3, timeouts 1, requests 1, crashes 1, operations 0.
Not completed: timeouts 2, requests 0, crashes 0 (no violation in the first 15000 states).
`
	if r := parley("", "modelcheck", "-states", "15000"); r.status != statusOK || r.stdout != want {
		t.Errorf("%+v", r)
	}
	parley("", "modelcheck", "-states", "15000", "-timeouts", "2").mustMatch(t, statusUnknown, "there are more")
	for _, a := range catalog.Algorithms() {
		r := parley("", "modelcheck", "-states", "15000", "-engine", a.Protocol.Name)
		if r.status != statusOK && !strings.Contains(r.stderr, "use fuzzing instead") {
			t.Errorf("%s: %+v", a.Protocol.Name, r)
		}
	}
}

func TestRunSaysHowItEnded(t *testing.T) {
	const writes = "at 1s request c1: set x 1\nat 2s crash n1\nat 2s crash n2\nat 3s request c1: set x 2\n"
	for _, c := range []struct {
		script, stdout, stderr string
		status                 int
	}{
		{"nodes 5\n" + writes, "# 0 of 2 requests unanswered, nothing committed since 3.", "", statusOK},
		{"nodes 3\n" + writes, "# recovery: stalled, as these settings allow: no quorum is up", "", statusOK},
		{"engine caspaxos\n" + writes, "# 0 of 2 requests unanswered, nothing committed since 3.", "", statusOK},
		{"jitter 0s\noff raft.randomized-timeout\n" + writes, "# 2 of 2 requests unanswered, nothing committed\n", "stalled: a quorum is up", statusViolated},
		{"jitter 0s\noff raft.randomized-timeout\nat 0s partition n1 | n2 | n3 | n4 | n5\nat 6s heal all\n", "# recovery: stalled: ", "no node won an election", statusViolated},
		{"engine caspaxos\nclients 32\nlatency 20ms jitter 0s\npace 100/s contention 100%\noff caspaxos.back-off\n", "# recovery: stalled under this load: ", "caspaxos.back-off is off", statusViolated},
		{"off raft.majority-wins\nat 1ms timeout n1\nat 9s partition n1 | n2 n3 | n4 n5\nat 9s timeout n2\nat 9s timeout n4\n", ", 1 violations", "was violated in a copy", statusViolated},
		{"option heartbeat 1ms\nat 8s latency n1 60s\n", "# recovery: unknown: ", "recovery is unknown", statusUnknown},
	} {
		r := parley(c.script, "run", "-script", "-", "-for", "9s")
		if r.status != c.status || !strings.Contains(r.stdout, c.stdout) || !strings.Contains(r.stderr, c.stderr) ||
			strings.Contains(r.stdout, ", 0 violations, until") != strings.Contains(r.stdout, "# recovery: works") {
			t.Errorf("%sstatus %d: %s%s", c.script, r.status, r.stdout[max(0, len(r.stdout)-300):], r.stderr)
		}
	}
}

// TestRunReportsViolations runs a cluster whose elections need no majority. The trace and the exit status say that.
func TestRunReportsViolations(t *testing.T) {
	r := parley("off raft.majority-wins\nat 0s partition n1 n2 | n3 n4 n5\n", "run", "-script", "-", "-for", "1s")
	if r.status != 3 || !strings.Contains(r.stdout, "raft.election-safety") {
		t.Errorf("status %d, errors %q; want status 3 and raft.election-safety in the trace", r.status, r.stderr)
	}
}

// An action that is never done does not make a recording wrong, and does not hide a broken invariant.
func TestTheStatusOfAnIncompleteRun(t *testing.T) {
	const waits = "at 999ms drop next RequestVote n1 > n2\n"
	link := parley("for 1s\n"+waits, "run", "-script", "-", "-format", "link").stdout
	if r := parley(link, "replay", "-"); r.status != statusOK {
		t.Errorf("replay: %+v", r)
	}
	r := parley("off raft.majority-wins\nfor 1s\nat 0s partition n1 n2 | n3 n4 n5\n"+waits, "run", "-script", "-")
	if r.status != statusViolated || !strings.Contains(r.stderr, "never happened") {
		t.Errorf("run: status %d, %q", r.status, r.stderr)
	}
}

// TestNoActionVanishes runs scripts whose last action is after their end, or waits for a message that never comes.
func TestNoActionVanishes(t *testing.T) {
	for _, script := range []string{"nodes 1\nfor 1s\nat 2s crash n1\n", "nodes 1\nat 12s crash n1\n"} {
		link := strings.TrimSpace(parley(script, "run", "-script", "-", "-format", "link").stdout)
		for _, args := range [][]string{{"run", "-script", "-", "-format", "json"}, {"export", "-format", "json", "-"}, {"export", "-format", "json", link}} {
			if r := parley(script, args...); r.status != 0 || !strings.Contains(r.stdout, `{"kind":"crash"`) {
				t.Errorf("parley %q has no crash of\n%s%s", args, script, r.stderr)
			}
		}
	}
	r := parley("clients 0\nfor 1s\nat 500ms drop next RequestVote n1 > n2\n", "run", "-script", "-")
	if r.status != 2 || !strings.Contains(r.stderr, `"at 500ms drop next RequestVote n1 > n2" never happened`) {
		t.Errorf("an action whose message never comes: %d, %q", r.status, r.stderr)
	}
}

// TestNoFlagIsNegative gives a negative value to each flag that takes a number or a time.
func TestNoFlagIsNegative(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // a command that takes the value ends at once, with another status
	tried := 0
	for _, c := range newRootCommand().Commands() {
		name := c.Name()
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if f.DefValue == "" || !unicode.IsDigit(rune(f.DefValue[0])) {
				return
			}
			for _, value := range []string{"-1", "-3s"} {
				tried++
				args := []string{name, "-" + f.Name, value}
				var stderr bytes.Buffer
				if status := runCommandLine(ctx, args, nil, io.Discard, &stderr); status != 2 || !strings.Contains(stderr.String(), "-"+f.Name) {
					t.Errorf("parley %s -%s %s: %d, %q", name, f.Name, value, status, &stderr)
				}
			}
		})
	}
	if tried < 40 {
		t.Errorf("only %d values were tried", tried)
	}
}

// The text shows commands, not their bytes or the numbers of requests.
func TestTextShowsCommands(t *testing.T) {
	r := parley("nodes 3\nlog n1: 1 set y 2\nfor 1s\nat 0s timeout n1\nat 400ms request c1: set x 1\n", "run", "-script", "-")
	for _, want := range []string{"# log n1 term 1: 1 set y 2\n", "index 1, term 1, C9: set y 2\n", "index 3, term 2, C1: set x 1\n", `"set x 1" by N1: ok`} {
		if !strings.Contains(r.stdout, want) {
			t.Errorf("the text lacks %q", want)
		}
	}
}

// TestWrongAnswers runs a cluster that tells a client an old value. Run and replay find that, as fuzz does.
func TestWrongAnswers(t *testing.T) {
	const script = `nodes 3
clients 1
seed 882383
latency 10ms jitter 20ms loss 1% copies 25% reorder 50%
patience 37ms
off raft.apply-once
for 677ms
at 210ms request c1: set d 22
at 210ms request c1: set d 27
at 210ms request c1: get d
`
	says := "the responses are not linearizable\nat 676.087898ms"
	if r := parley(script, "run", "-script", "-"); r.status != 3 || !strings.Contains(r.stderr, says) || !strings.Contains(r.stdout, ", 1 violations, ") {
		t.Errorf("run: status %d, %q", r.status, r.stderr)
	}
	link := strings.TrimSpace(parley(script, "run", "-script", "-", "-format", "link").stdout)
	if r := parley("", "replay", link); r.status != 3 || !strings.Contains(r.stderr, says) {
		t.Errorf("replay: status %d, %q", r.status, r.stderr)
	}
}

// The engine follows from the rules that are off, unless a flag names one.
func TestFlagsDescribeTheCluster(t *testing.T) {
	o := clusterOptions{machine: "bank", nodes: 3, format: "text", disabledRules: "synod.back-off"}
	if s, err := o.setup(); err != nil || s.Engine != "synod" || s.Machine != "bank" || s.Nodes != 3 || !slices.Equal(s.RulesOff, []string{"synod.back-off"}) {
		t.Errorf("the cluster is %+v, %v", s, err)
	}
	o.disabledRules, o.engineOptions = "raft.vote-once,raft.majority-wins", "pre-vote=on,heartbeat=20ms"
	want := []scenario.Option{{Name: "pre-vote", Value: 1}, {Name: "heartbeat", Value: int64(20 * consensus.Millisecond)}}
	if s, err := o.setup(); err != nil || s.Engine != "raft" || len(s.RulesOff) != 2 || !slices.Equal(s.Options, want) {
		t.Errorf("the cluster is %+v, %v", s, err)
	}
}

func TestARunMayEndWithItsLastAction(t *testing.T) {
	r := parley("machine bank\nnodes 1\nat 1s crash n1\n", "run", "-script", "-", "-for", "1s")
	if r.status != 0 || !strings.Contains(r.stdout, "# machine bank\n") || !strings.Contains(r.stdout, "until 1s\n") {
		t.Errorf("%+v", r)
	}
}

// A value is chosen even if no node ever learns it.
func TestRunReportsASecondChosenValue(t *testing.T) {
	const says = "paxos.agreement: Two different values are chosen in slot 1: one in ballot 1.N5, and another in ballot 1.N6"
	if r := parley("", "run", "-script", "testdata/two-values-chosen.txt"); r.status != statusViolated || !strings.Contains(r.stdout, says) {
		t.Errorf("status %d, %q:\n%s", r.status, r.stderr, r.stdout)
	}
}

// N3 misses the proposal, learns the value, and reads it back after a restart.
func TestRunDistinguishesLearnedFromRestoredEntries(t *testing.T) {
	const script = `engine synod
nodes 3
for 400ms
at 0s request c1 via n1: propose 1 red
at 0s drop next accept n1 > n3
at 200ms crash n3
at 300ms restart n3
`
	r := parley(script, "run", "-script", "-")
	var origins []string
	for line := range strings.Lines(r.stdout) {
		if _, origin, ok := strings.Cut(line, "C1: propose 1 red, "); ok {
			origins = append(origins, strings.TrimSpace(origin))
		}
	}
	if !slices.Equal(origins, []string{"learned", "from disk"}) {
		t.Errorf("the entries are %q, %s", origins, r.stderr)
	}
}

// A stale read cannot be proven after more than 64 writes without a response. That is not success.
func TestRunSaysWhenTheVerdictIsUnknown(t *testing.T) {
	script := "nodes 3\nclients 2\npatience 1ms\noption local-reads on\nat 1ms crash n1\nat 1ms crash n2\nat 1ms crash n3\n" +
		strings.Repeat("at 2ms request c1: set x 2\n", 70) + `at 20s patience 500ms
at 20s restart n1
at 20s restart n2
at 20s restart n3
at 20.01s timeout n1
at 20.2s request c1 via n1: set x 1
at 20.5s partition n1 | n2 n3
at 21.2s request c1 via n2: set x 3
at 22s request c2 via n1: get x
`
	const reason = "more than 64 requests"
	for format, says := range map[string]string{"text": "verdict unknown", "json": `"unknown":"` + reason} {
		r := parley(script, "run", "-for", "23s", "-format", format, "-script", "-")
		if r.status != statusUnknown || !strings.Contains(r.stdout, says) || !strings.Contains(r.stderr, reason) {
			t.Errorf("%s: status %d, %s%s", format, r.status, r.stderr, r.stdout[max(len(r.stdout)-900, 0):])
		}
	}
}

func TestHelpListsSwitchesWithoutValues(t *testing.T) {
	for _, args := range [][]string{{"help"}, {"help", "export"}, {"export", "-h"}, {"completion", "bash", "-h"}} {
		r := parley("", args...)
		r.mustMatch(t, statusOK, "-h, --help +help for")
		if strings.Contains(r.stdout, "[=true") {
			t.Errorf("%v:\n%s", args, r.stdout)
		}
	}
}
