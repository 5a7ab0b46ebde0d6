package catalog

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"

	"parley/consensus"
	"parley/consensus/paxos"
	"parley/consensus/plugin"
	"parley/consensus/raft"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// modules has the plugins that this program has loaded. A plugin is a WebAssembly file that a user provides.
var modules struct {
	sync.Mutex
	byDigest  map[uint64]*plugin.Module
	evictable []*plugin.Module // the modules from FindFile, oldest first
}

// LoadModule compiles a plugin, unless that was done before. From then on, setups with its digest can run. Errors
// come from plugin.Load.
func LoadModule(runtime plugin.Runtime, file []byte) (*plugin.Module, error) {
	if m := Module(consensus.FileDigest(file)); m != nil {
		return m, nil
	}
	m, err := plugin.Load(runtime, file)
	if err != nil {
		return nil, err
	}
	modules.Lock()
	defer modules.Unlock()
	if modules.byDigest == nil {
		modules.byDigest = map[uint64]*plugin.Module{}
	}
	// The instances of a Go engine can take hundreds of megabytes, and whoever loads a new build is usually done with the old ones.
	for _, earlier := range modules.byDigest { // any order: the modules are independent
		earlier.CloseIdle()
	}
	modules.byDigest[m.Digest] = m
	return m, nil
}

// Module returns the plugin with a digest, or nil if it was not loaded.
func Module(digest uint64) *plugin.Module {
	modules.Lock()
	defer modules.Unlock()
	return modules.byDigest[digest]
}

// FindFile returns a runtime and the file that has the digest, or nil. A program sets FindFile if it receives files
// that it should compile only when a run needs them.
var FindFile = func(digest uint64) (plugin.Runtime, []byte) { return nil, nil }

// evictableMax is the number of files from FindFile that stay compiled. The limit matters because the author of an
// engine loads many builds, one after the other.
const evictableMax = 2

// FindModule returns the plugin with a digest, and loads it through FindFile if necessary. The error is a
// *MissingFileError, or comes from plugin.Load.
func FindModule(digest uint64) (*plugin.Module, error) {
	if m := Module(digest); m != nil {
		return m, nil
	}
	runtime, file := FindFile(digest)
	if file == nil {
		return nil, &MissingFileError{digest}
	}
	m, err := LoadModule(runtime, file)
	if err != nil {
		return nil, err
	}
	addEvictable(m)
	return m, nil
}

// addEvictable adds a module to the evictable ones, and unloads the oldest if there are too many.
func addEvictable(m *plugin.Module) {
	modules.Lock()
	defer modules.Unlock()
	modules.evictable = append(modules.evictable, m)
	if len(modules.evictable) > evictableMax {
		modules.evictable[0].CloseIdle()
		delete(modules.byDigest, modules.evictable[0].Digest)
		modules.evictable = slices.Delete(modules.evictable, 0, 1)
	}
}

// MissingFileError means that a setup needs the file of a plugin, and that this program has not loaded it.
type MissingFileError struct {
	Digest uint64
}

// Phrase returns the message in a form that can be translated; see package phrase.
func (e *MissingFileError) Phrase() string {
	return phrase.Format("this run needs the .wasm file with digest {1}", scenario.FormatFileDigest(e.Digest))
}

// Error returns the message in English.
func (e *MissingFileError) Error() string { return phrase.English(e.Phrase()) }

// errPluginDisk means that a setup gives a stored disk to a plugin.
var errPluginDisk = errors.New("only your implementation knows its disk format, so its nodes must start with empty disks")

// pluginRow is the row of all plugins. Its algorithm cannot make engines: see withModule.
var pluginRow = Row{PluginAlgorithm, WatchLogs}

// PluginAlgorithm returns what all plugins have in common. Its New is nil.
func PluginAlgorithm() spec.Algorithm {
	return spec.Algorithm{
		Protocol: pluginProtocol(), Describe: plugin.Describe,
		EncodeDisk: func(spec.Disk) ([]byte, error) { return nil, errPluginDisk },
	}
}

// withModule sets a.New to the plugin that the setup names. For other setups it returns a unchanged.
func withModule(a spec.Algorithm, setup *scenario.Setup) (spec.Algorithm, error) {
	if setup.Engine != scenario.PluginEngine {
		return a, nil
	}
	m, err := FindModule(setup.File)
	if err != nil {
		return a, err
	}
	a.New = m.New
	return a, nil
}

// FirstPaxosKind divides the message kinds of plugins, which count from 1. Lower kinds have the names of Raft's
// messages. The names of basic Multi-Paxos begin here, and the remaining kinds have only numbers. Links depend on this
// value.
const FirstPaxosKind = 12

// pluginProtocol describes plugins. They use the terms, roles and invariants of Raft. The invariants of logs are not
// checked for an engine that reports no log entries, such as a Paxos engine.
var pluginProtocol = sync.OnceValue(func() *spec.Protocol {
	raftProtocol := raft.Algorithm().Protocol
	protocol := &spec.Protocol{
		Name: scenario.PluginEngine, Title: "Your implementation", Epoch: 1,
		TermWord: raftProtocol.TermWord, IndexWord: raftProtocol.IndexWord,
		ComparesClocks: true, Roles: slices.Clone(raftProtocol.Roles), Headlines: raftProtocol.Headlines,
		Messages: pluginMessages(), Timers: pluginTimers(), Invariants: pluginInvariants(raftProtocol.Invariants),
	}
	protocol.Roles[plugin.Leader].CommitDelayRule = ""
	return protocol
})

func pluginTimers() []spec.TimerInfo {
	timers := []spec.TimerInfo{
		{Name: "election timeout", DrawnAsArc: true, Description: "The implementation's timer 0."},
		{Name: "heartbeat", Description: "The implementation's timer 1."},
	}
	for i := len(timers); i < consensus.TimersMax; i++ {
		timers = append(timers, spec.TimerInfo{
			Name: "timer " + strconv.Itoa(i), Description: "The implementation decides what it is for.",
		})
	}
	return timers
}

// pluginInvariants adapts the invariants of Raft to plugins, and adds that an engine must not panic.
func pluginInvariants(raftInvariants []spec.Invariant) (invariants []spec.Invariant) {
	for _, invariant := range raftInvariants {
		if invariant.Kind == spec.StateMachineSafety {
			invariant.Violation = "{node} applied an entry at index {a}, but {peer} had applied a different one there."
		}
		if invariant.Kind != spec.QuorumInForce {
			invariants = append(invariants, invariant)
		}
	}
	return append(invariants, spec.Invariant{
		ID: scenario.PluginEngine + ".no-panic", Kind: spec.NoTrap, Name: "No panic", Source: "docs/plugins.md",
		Description: "An implementation handles every input without panicking, and calls Parley correctly.",
		Violation:   "{node}'s implementation crashed with an error.",
	})
}

// pluginMessages describes the kinds of messages of plugins; see FirstPaxosKind.
func pluginMessages() []spec.MessageInfo {
	messages := slices.Clone(raft.Algorithm().Protocol.Messages[:FirstPaxosKind-1])
	for _, m := range paxos.MultiPaxos().Protocol.Messages[:paxos.KindHeartbeat-paxos.KindPrepare+1] {
		m.Kind += FirstPaxosKind - 1
		if m.ReplyKind != 0 {
			m.ReplyKind += FirstPaxosKind - 1
		}
		messages = append(messages, m)
	}

	// A plugin reports neither rules nor progress, so a label must do without the message's value.
	for i := range messages {
		if m := &messages[i]; m.LabelWithValue != "" {
			m.Label = m.LabelWithValue[:strings.IndexByte(m.LabelWithValue, ' ')]
			m.IsHeartbeat = false
			m.Payload = 0
			m.LabelWithValue = ""
		}
	}

	for i := len(messages); i < plugin.KindsMax; i++ {
		number := strconv.Itoa(i + 1)
		messages = append(messages, spec.MessageInfo{
			Kind: consensus.KindEngine + consensus.MessageKind(i), Name: "message " + number,
			Description: "The implementation decides what it is for.",
		})
	}
	return messages
}
