package templates_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/cmd/parley/templates"
	"parley/cmd/parley/wasmhost/enginetest"
	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/linearizability"
	"parley/consensus/plugin"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/docs"
	"parley/internal/phrase"
	"parley/internal/tier"
)

const (
	example  = "../../../examples/raft-rust"
	rustFile = "target/wasm32-unknown-unknown/release/raft.wasm"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// project is a folder that templates.Write has filled.
type project struct {
	t              *testing.T
	folder, source string
}

func newProject(t *testing.T, language string) project {
	p := project{t, t.TempDir(), map[string]string{"go": "raft.go", "rust": "src/raft.rs"}[language]}
	if err := templates.Write(language, p.folder); err != nil {
		t.Fatal(err)
	}
	return p
}

func (p project) read(name string) string {
	return string(must(os.ReadFile(filepath.Join(p.folder, name))))
}

func (p project) setSource(text string) {
	if err := os.WriteFile(filepath.Join(p.folder, p.source), []byte(text), 0o666); err != nil {
		p.t.Fatal(err)
	}
}

// run runs a command of the README in the folder. A warning is a failure.
func (p project) run(line string) {
	p.t.Helper()
	if !strings.Contains(p.read("README.md"), "\n    "+strings.Split(line, " -- ")[0]) {
		p.t.Fatalf("the README does not have the command %q", line)
	}
	command := exec.Command("sh", "-c", `cargo() { "$FIND_CARGO" "$@"; }; `+line)
	command.Dir = p.folder
	command.Env = append(os.Environ(), "FIND_CARGO="+must(filepath.Abs("../../../.ci/cargo")), "CARGO_TARGET_DIR=target", "GOPROXY=off", "CARGO_NET_OFFLINE=true")
	if !tier.Soak.Enabled() { // Optimizing takes most of the time.
		command.Env = append(command.Env, "CARGO_PROFILE_RELEASE_OPT_LEVEL=0", "CARGO_PROFILE_RELEASE_LTO=off", "CARGO_PROFILE_TEST_DEBUG=false")
	}
	if output, err := command.CombinedOutput(); err != nil || strings.Contains(string(output), "warning: ") {
		p.t.Fatalf("%s: %v\n%s", line, err, output)
	}
}

func (p project) build() *plugin.Module {
	p.t.Helper()
	if p.source == "raft.go" {
		p.run("GOOS=wasip1 GOARCH=wasm go build -buildmode=c-shared -o raft.wasm")
		return load(p.t, filepath.Join(p.folder, "raft.wasm"))
	}
	p.run("cargo build --release --target wasm32-unknown-unknown")
	return load(p.t, filepath.Join(p.folder, rustFile))
}

func load(t *testing.T, file string) *plugin.Module { return catalog.Module(enginetest.Load(t, file)) }

// outcome is a run that is over.
type outcome struct {
	*sim.World
	events []trace.Event
	broken []linearizability.Anomaly // by the answers
	sent   []consensus.Message
}

// listener is an engine whose messages are kept.
type listener struct {
	consensus.Engine
	sent *[]consensus.Message
}

func (l listener) Step(in *consensus.Input, out *consensus.Effects) {
	l.Engine.Step(in, out)
	for _, m := range out.Messages {
		m.Data = slices.Clone(m.Data)
		*l.sent = append(*l.sent, m)
	}
}

// play runs a script. The nodes take turns in the modules that they run.
func play(lines string, until consensus.Time, modules ...*plugin.Module) *outcome {
	o := new(outcome)
	script := must(scenario.ParseFor("engine own "+scenario.FormatFileDigest(modules[0].Digest)+"\n"+lines, catalog.Known()))
	config := must(catalog.Config(script.Setup))
	config.Algorithm.New = func(c consensus.Config) consensus.Engine {
		return listener{modules[int(c.ID-1)%len(modules)].New(c), &o.sent}
	}
	o.World = must(sim.New(config))
	must(0, o.Schedule(script.Actions))
	checker := linearizability.NewMonitor(o.World)
	o.RunUntil(until, 0)
	_, o.events = o.Drain()
	for i := range o.events {
		checker.Observe(&o.events[i], uint32(i))
	}
	checker.CheckPending()
	o.broken = checker.Violations()
	return o
}

func (o *outcome) all(kind trace.Kind) []trace.Event {
	return slices.DeleteFunc(slices.Clone(o.events), func(e trace.Event) bool { return e.Kind != kind })
}

// checkAgreement checks that no guarantee is broken, and that all nodes follow one leader. It returns that leader.
func (o *outcome) checkAgreement(t *testing.T, nodes consensus.NodeID) consensus.NodeID {
	t.Helper()
	if violations := o.all(trace.Violation); len(violations) > 0 || o.broken != nil || o.LimitReached() {
		t.Fatalf("violations %+v, broken %v, halted %q", violations, o.broken, o.HaltReason())
	}
	first, _ := o.Inspect(1)
	for id := consensus.NodeID(1); id <= nodes; id++ {
		if s, _ := o.Inspect(id); s.Leader == consensus.None || s.Leader != first.Leader || (s.Role == plugin.Leader) != (id == s.Leader) {
			t.Fatalf("%s has the role %d and the leader %s, and N1 has the leader %s", id, s.Role, s.Leader, first.Leader)
		}
	}
	return first.Leader
}

// TestExtendedEngines builds both templates with the commands of their READMEs, so it needs Rust.
func TestExtendedEngines(t *testing.T) {
	tier.Extended.Require(t)
	inGo, inRust := newProject(t, "go"), newProject(t, "rust")
	inGo.run("go test")
	inRust.run("cargo test")
	for _, p := range []project{inGo, inRust} {
		if lines := strings.Count(p.read(p.source), "\n"); lines >= 100 {
			t.Errorf("%s has %d lines", p.source, lines)
		}
	}
	skeletons := []*plugin.Module{inGo.build(), inRust.build()}
	t.Run("each skeleton elects a leader", func(t *testing.T) {
		for _, m := range skeletons {
			play("nodes 5", 2*consensus.Second, m).checkAgreement(t, 5)
		}
	})
	t.Run("each skeleton is elected by the other", func(t *testing.T) {
		for _, id := range []consensus.NodeID{1, 2} {
			if leader := play("nodes 2\nat 1ms timeout "+strings.ToLower(id.String()), consensus.Second, skeletons...).checkAgreement(t, 2); leader != id {
				t.Errorf("%s leads instead of %s", leader, id)
			}
		}
	})

	inGo.setSource(string(must(os.ReadFile("testdata/raft.go"))))
	inRust.setSource(string(must(os.ReadFile(example + "/src/raft.rs"))))
	goRaft, rustRaft := inGo.build(), inRust.build()
	if tier.Soak.Enabled() {
		inRust.run("cargo test -- --include-ignored")
	}
	t.Run("the committed Raft in Rust is its source", func(t *testing.T) {
		if play(faultyRun(1), faultsEnd, rustRaft).Digest() != play(faultyRun(1), faultsEnd, load(t, example+"/raft.wasm")).Digest() {
			t.Error("the source no longer behaves like examples/raft-rust/raft.wasm, which links name by its digest")
		}
	})
	t.Run("finished engines form one cluster", func(t *testing.T) {
		checkFaultyRuns(t, map[string]*plugin.Module{"go": goRaft, "rust": rustRaft})
	})
	t.Run("a panic in Rust names its place", func(t *testing.T) {
		var out consensus.Effects
		disk := []byte(`{"state":{"lastIncludedIndex":1,"snapshot":"no"}}` + "\n")
		config := must(catalog.Config(must(scenario.ParseCanonical("")).Setup))
		engine := rustRaft.New(consensus.Config{ID: 1, Nodes: consensus.FirstNodes(1), Machine: config.Machine.New(), Info: config.Machine.Info})
		engine.Step(&consensus.Input{Kind: consensus.InputStart, Disk: disk}, &out)
		if text := phrase.English(out.Failure.Text); !strings.Contains(text, "src/glue.rs:") || !strings.Contains(text, "no snapshot") {
			t.Errorf("the report is %q", text)
		}
	})
}

// faultyRun returns a script in which nodes fall behind, leaders are cut off, and writes are torn.
func faultyRun(seed int) string {
	lines := fmt.Sprintf(`nodes 3
seed %d
clients 2
pace 100/s
loss 2%% copies 2%% reorder 5%% disk 5ms torn 100%% patience 100ms
at 1ms timeout n1
at 100ms crash n2
at 150ms request c1: set "<a>\b" 好😀
at 900ms restart n2
at 1200ms partition n1 | n2 n3
at 1300ms timeout n2
at 1800ms heal all
`, seed)
	for i := range 24 {
		lines += fmt.Sprintf("at %dms crash n%d\nat %dms restart n%[2]d\n", 2000+57*i, 1+i%3, 2020+57*i)
	}
	return lines + "at 3500ms loss 0%\n"
}

const faultsEnd = 6 * consensus.Second

// checkFaultyRuns runs faulty runs with both engines, until each has torn a write and has sent each example of the manual.
func checkFaultyRuns(t *testing.T, modules map[string]*plugin.Module) {
	describe := func(kind, flags any, data []byte) string {
		var object map[string]any
		must(0, json.Unmarshal(data, &object))
		return fmt.Sprintf("kind %v with flags %v and fields %v", kind, flags, slices.Sorted(maps.Keys(object)))
	}
	missing := map[string]bool{"go: torn": true, "rust: torn": true}
	for _, row := range regexp.MustCompile("\n\\| (\\d+) \\| (\\d+) \\| `(.*)`").FindAllStringSubmatch(docs.Engines, -1) {
		for language := range modules {
			missing[language+": "+describe(row[1], row[2], []byte(row[3]))] = true
		}
	}
	if len(missing) != 2*7 {
		t.Fatalf("the manual does not have six examples of messages: %v", missing)
	}
	for seed, order := 1, []string{"go", "rust"}; len(missing) > 0; seed++ {
		if seed > 50 {
			t.Fatalf("never seen: %q", slices.Sorted(maps.Keys(missing)))
		}
		o := play(faultyRun(seed), faultsEnd, modules[order[0]], modules[order[1]])
		o.checkAgreement(t, 3)
		if answers := o.all(trace.Response); len(answers) < 50 || answers[len(answers)-1].T < faultsEnd-consensus.Second/2 {
			t.Errorf("seed %d: the clients have got %d answers, or none at the end", seed, len(answers))
		}
		for _, e := range o.all(trace.WriteLost) {
			if e.B > 0 {
				delete(missing, order[(e.Node-1)%2]+": torn")
			}
		}
		for _, m := range o.sent {
			delete(missing, order[(m.From-1)%2]+": "+describe(m.Kind-consensus.KindEngine+1, m.Flags, m.Data))
		}
		slices.Reverse(order)
	}
}

func TestWriteOverwritesNothing(t *testing.T) {
	folder := t.TempDir()
	mine := filepath.Join(folder, "raft.go")
	must(0, os.WriteFile(mine, []byte("mine"), 0o666))
	err := templates.Write("go", folder)
	if !errors.Is(err, templates.ErrExists) || string(must(os.ReadFile(mine))) != "mine" || len(must(os.ReadDir(folder))) != 1 {
		t.Errorf("%v; the folder has %v", err, must(os.ReadDir(folder)))
	}
}

func TestManualNamesTheKinds(t *testing.T) {
	for i, m := range catalog.PluginAlgorithm().Protocol.Messages {
		if entry := fmt.Sprint(" ", i+1, " ", m.Name); m.Label != "" && !strings.Contains(docs.Engines, entry) {
			t.Errorf("the manual does not have the kind%s", entry)
		}
	}
}
