package catalog_test

import (
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/machine/kv"
	"parley/consensus/plugin"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

// countingRuntime counts the files that it is asked to compile.
type countingRuntime struct{ compiled int }

func (r *countingRuntime) Compile([]byte, []plugin.Import) (plugin.Program, error) {
	r.compiled++
	return nil, nil
}

// emptyEngine returns the file of an engine whose functions do nothing. The name makes it differ from others.
func emptyEngine(name string) []byte {
	sized := func(s string) string { return string(byte(len(s))) + s }
	types, exports := "\x04", "\x05"+sized("memory")+"\x02\x00"
	for i, export := range []string{"start", "message", "timer", "request"} {
		types += "\x60" + sized(strings.Repeat("\x7f", []int{4, 5, 1, 3}[i])) + "\x00"
		exports += sized("parley_"+export) + "\x00" + string(byte(i))
	}
	return []byte("\x00asm\x01\x00\x00\x00\x00" + sized(sized(name)) + "\x01" + sized(types) + "\x03" + sized("\x04\x00\x01\x02\x03") +
		"\x05" + sized("\x01\x00\x01") + "\x07" + sized(exports) + "\x0a" + sized("\x04"+strings.Repeat("\x02\x00\x0b", 4)))
}

func pluginSetup(file uint64) scenario.Setup {
	s := scenario.Defaults()
	s.Engine, s.File = scenario.PluginEngine, file
	return s
}

func TestTheLastTwoFilesThatWereFoundStayCompiled(t *testing.T) {
	before := catalog.FindFile
	defer func() { catalog.FindFile = before }()
	var r countingRuntime
	use := func(name string) {
		file := emptyEngine(name)
		catalog.FindFile = func(uint64) (plugin.Runtime, []byte) { return &r, file }
		if c, err := catalog.Config(pluginSetup(consensus.FileDigest(file))); err != nil || c.Algorithm.New == nil {
			t.Fatalf("%s makes no engines: %v", name, err)
		}
	}
	use("x") // These two push out the files of other tests.
	use("y")
	r.compiled = 0
	for i, name := range strings.Fields("a a b a c b a c b") {
		use(name)
		if r.compiled != []int{1, 1, 2, 2, 3, 3, 4, 4, 5}[i] {
			t.Fatalf("after use %d, of %s, %d files were compiled", i, name, r.compiled)
		}
	}
}

func TestAFileIsLoadedOnce(t *testing.T) {
	first, err := catalog.LoadModule(new(countingRuntime), emptyEngine("once"))
	if again, _ := catalog.LoadModule(new(countingRuntime), emptyEngine("once")); err != nil || again != first {
		t.Errorf("the second load gives another module; %v", err)
	}
}

// idleRuntime counts the open instances of its program, whose functions do nothing.
type idleRuntime struct{ open int }

func (r *idleRuntime) Compile([]byte, []plugin.Import) (plugin.Program, error) { return r, nil }

func (r *idleRuntime) Instantiate(plugin.Host) (plugin.Instance, error) {
	r.open++
	return r, nil
}

func (r *idleRuntime) Close()                     { r.open-- }
func (*idleRuntime) Call(string, ...uint32) error { return nil }
func (*idleRuntime) Read(uint32, []byte) bool     { return true }
func (*idleRuntime) Write(uint32, []byte) bool    { return true }
func (*idleRuntime) Fuel() int32                  { return 1 }
func (*idleRuntime) SetFuel(int32)                {}

func TestLoadingAFileFreesTheInstancesOfOthers(t *testing.T) {
	var r idleRuntime
	name := rand.Text() // Files stay loaded, also when the test is repeated.
	m, err := catalog.LoadModule(&r, emptyEngine(name))
	if err != nil {
		t.Fatal(err)
	}
	m.New(consensus.Config{Machine: new(kv.KV)}).Step(&consensus.Input{Kind: consensus.InputStart}, new(consensus.Effects))
	if _, err := catalog.LoadModule(&r, emptyEngine(name)); err != nil || r.open != 1 {
		t.Fatalf("after loading the same file, %d instances are open, want 1; %v", r.open, err)
	}
	if _, err := catalog.LoadModule(&r, emptyEngine(name+" again")); err != nil || r.open != 0 {
		t.Errorf("after loading another file, %d instances are open, want 0; %v", r.open, err)
	}
}

func TestRunsWithoutTheirFile(t *testing.T) {
	_, err := catalog.Config(pluginSetup(12345))
	if missing, ok := errors.AsType[*catalog.MissingFileError](err); !ok || missing.Digest != 12345 {
		t.Errorf("an unknown file: %v", err)
	}
}

func TestAllThatAnOwnEngineCanUseIsDescribed(t *testing.T) {
	p := catalog.PluginAlgorithm().Protocol
	if len(p.Timers) != consensus.TimersMax || len(p.Messages) != plugin.KindsMax {
		t.Fatalf("%d timers and %d kinds of messages", len(p.Timers), len(p.Messages))
	}
	paxos, _ := catalog.Algorithm("multipaxos")
	for i, m := range p.Messages {
		if m.Kind != consensus.KindEngine+consensus.MessageKind(i) {
			t.Errorf("%s is at place %d, and has the kind %d", m.Name, i, m.Kind)
		}
	}
	replyName := func(p *spec.Protocol, m spec.MessageInfo) string {
		if m.ReplyKind == 0 {
			return ""
		}
		return p.Messages[m.ReplyKind-consensus.KindEngine].Name
	}
	for i, want := range paxos.Protocol.Messages[:8] { // as in docs/plugins.md
		if m := p.Messages[catalog.FirstPaxosKind-1+i]; m.Name != want.Name || replyName(p, m) != replyName(paxos.Protocol, want) {
			t.Errorf("%s with the reply %q stands for %s", m.Name, replyName(p, m), want.Name)
		}
	}
	for id, want := range map[spec.InvariantKind]bool{spec.ElectionSafety: true, spec.StateMachineSafety: true, spec.NoTrap: true, spec.QuorumInForce: false} {
		if got := slices.ContainsFunc(p.Invariants, func(i spec.Invariant) bool { return i.Kind == id }); got != want {
			t.Errorf("%s is checked: %t", id, got)
		}
	}
}
