package registry

import (
	"errors"
	"slices"
	"strconv"
	"sync"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/guest"
	"parley/consensus/paxos"
	"parley/consensus/phrase"
	"parley/consensus/raft"
	"parley/consensus/scenario"
	"parley/consensus/sim"
)

// modules has the own engines that this program has loaded, by their digests.
var modules struct {
	sync.Mutex
	byDigest map[uint64]*guest.Module
	found    []*guest.Module // the modules from FindFile, oldest first
}

// Load compiles an own engine, unless that was done before. From then on, setups with its digest can run. The error
// is that of guest.Load.
func Load(r guest.Runtime, file []byte) (*guest.Module, error) {
	if m := Module(consensus.FileDigest(file)); m != nil {
		return m, nil
	}
	m, err := guest.Load(r, file)
	if err != nil {
		return nil, err
	}
	modules.Lock()
	defer modules.Unlock()
	if modules.byDigest == nil {
		modules.byDigest = map[uint64]*guest.Module{}
	}
	modules.byDigest[m.Digest] = m
	return m, nil
}

// Module returns the own engine with a digest, or nil if it was not loaded.
func Module(digest uint64) *guest.Module {
	modules.Lock()
	defer modules.Unlock()
	return modules.byDigest[digest]
}

// FindFile returns the file with a digest and a runtime for it, or nil. A program sets FindFile if it receives files
// that it should compile only when a run needs them.
var FindFile = func(digest uint64) (guest.Runtime, []byte) { return nil, nil }

// filesFoundMax is the number of files from FindFile that stay compiled. The limit matters because the author of an
// engine loads many builds, one after the other.
const filesFoundMax = 2

// Find returns the own engine with a digest. The error is a MissingFileError, or that of guest.Load.
func Find(digest uint64) (*guest.Module, error) {
	if m := Module(digest); m != nil {
		return m, nil
	}
	r, file := FindFile(digest)
	if file == nil {
		return nil, &MissingFileError{digest}
	}
	m, err := Load(r, file)
	if err != nil {
		return nil, err
	}
	modules.Lock()
	defer modules.Unlock()
	modules.found = append(modules.found, m)
	if len(modules.found) > filesFoundMax {
		modules.found[0].CloseIdle()
		delete(modules.byDigest, modules.found[0].Digest)
		modules.found = slices.Delete(modules.found, 0, 1)
	}
	return m, nil
}

// MissingFileError says that a setup needs the file of an own engine, and that this program has not loaded it.
type MissingFileError struct {
	Digest uint64
}

// Phrase returns the message with its marks.
func (e *MissingFileError) Phrase() string {
	return phrase.Format("this run needs the file of an own engine, with the digest {1}", scenario.FormatFile(e.Digest))
}

// Error returns the message in English.
func (e *MissingFileError) Error() string { return phrase.English(e.Phrase()) }

// ErrFilesInTabs says that a setup belongs to a live room in which each tab runs a file of its own.
var ErrFilesInTabs = errors.New("the engines of this run are files in the tabs of a live room, so it cannot be repeated")

// ConfigWithoutFile is like Config, but needs no file for own engines. Such a World has no engines, so the caller
// completes each step.
func ConfigWithoutFile(setup scenario.Setup) (sim.Config, error) {
	if setup.Engine != scenario.OwnEngine {
		return Config(setup)
	}
	m, err := Machine(setup.Machine)
	if err == nil && len(setup.Disks) > 0 {
		_, err = OwnAlgorithm().Disk(consensus.Disk{}) // always refuses, and says why
	}
	c := sim.Config{Setup: setup, Algorithm: OwnAlgorithm(), Machine: m, Watch: ownRow.Watch(ownProtocol(), setup.Nodes)}
	c.Host = sim.NewHost(&c) // this host runs no steps; it only handles crashes
	return c, err
}

// ownRow is the row of all own engines. Its algorithm cannot make engines: see withModule.
var ownRow = Row{OwnAlgorithm, WatchLogs}

// OwnAlgorithm returns what all own engines have in common. Its New is nil.
func OwnAlgorithm() consensus.Algorithm {
	return consensus.Algorithm{Protocol: ownProtocol(), Describe: guest.Describe, Disk: func(consensus.Disk) ([]byte, error) {
		return nil, errors.New("only an own engine knows the form of its disk, so its nodes begin with empty ones")
	}}
}

// withModule returns the algorithm with the own engine that a setup names, if it names one.
func withModule(a consensus.Algorithm, setup *scenario.Setup) (consensus.Algorithm, error) {
	if setup.Engine != scenario.OwnEngine {
		return a, nil
	}
	if setup.File == scenario.FilesInTabs {
		return a, ErrFilesInTabs
	}
	m, err := Find(setup.File)
	if err != nil {
		return a, err
	}
	a.New = m.New
	return a, nil
}

// FirstPaxosKind is the first kind of message that has a name from Multi-Paxos. Own engines count kinds from 1. Earlier
// kinds have the names of Raft, and the last kinds have only numbers. Links depend on these numbers.
const FirstPaxosKind = 12

// ownProtocol describes own engines. They are drawn and checked in the words of Raft. An engine that notes no
// log, as one for Paxos does, has no checks of logs.
var ownProtocol = sync.OnceValue(func() *consensus.Protocol {
	r := raft.Algorithm().Protocol
	p := &consensus.Protocol{
		Name: scenario.OwnEngine, Title: "Own engine", Epoch: 1, TermWord: r.TermWord, IndexWord: r.IndexWord,
		Clocks: true, Roles: slices.Clone(r.Roles), Headlines: r.Headlines, Messages: ownMessages(),
		Timers: []consensus.TimerInfo{
			{Name: "election timeout", Arc: true, Description: "Timer 0 of the engine."},
			{Name: "heartbeat", Description: "Timer 1 of the engine."},
		},
	}
	p.Roles[guest.Leader].Holds = ""
	for i := len(p.Timers); i < consensus.TimersMax; i++ {
		p.Timers = append(p.Timers, consensus.TimerInfo{Name: "timer " + strconv.Itoa(i), Description: "The engine decides what it is for."})
	}
	for _, invariant := range r.Invariants {
		if invariant.ID == check.StateMachineSafety {
			invariant.Broken = "{node} and {peer} applied different entries at index {a}."
		}
		if invariant.ID != check.QuorumInForce {
			p.Invariants = append(p.Invariants, invariant)
		}
	}
	p.Invariants = append(p.Invariants, consensus.Invariant{
		ID: check.NoTrap, Name: "No panic", Source: "docs/engines.md",
		Description: "An engine handles each input without a panic, and calls Parley correctly.",
		Broken:      "The engine of {node} has crashed with an error.",
	})
	return p
})

// ownMessages describes the kinds of messages of own engines; see FirstPaxosKind.
func ownMessages() []consensus.MessageInfo {
	messages := slices.Clone(raft.Algorithm().Protocol.Messages[:FirstPaxosKind-1])
	for _, m := range paxos.MultiPaxos().Protocol.Messages {
		m.Kind += FirstPaxosKind - 1
		if m.Reply != 0 {
			m.Reply += FirstPaxosKind - 1
		}
		messages = append(messages, m)
	}
	for i := len(messages); i < guest.KindsMax; i++ {
		number := strconv.Itoa(i + 1)
		messages = append(messages, consensus.MessageInfo{
			Kind: consensus.KindEngine + consensus.MessageKind(i), Name: "message " + number, Short: number, Description: "The engine decides what it is for.",
		})
	}
	return messages
}
