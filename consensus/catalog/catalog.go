// Package catalog lists all algorithms and state machines for the programs that run them: the
// Web Worker and the server. No other package of these programs imports an algorithm.
// To add one, add a row here. To add a machine, add its Type to the list in machine/builtin.
package catalog

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/caspaxos"
	"parley/consensus/check"
	"parley/consensus/machine"
	"parley/consensus/machine/builtin"
	"parley/consensus/machine/chunk"
	"parley/consensus/paxos"
	"parley/consensus/raft"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/consensus/systems/gfs"
	"parley/consensus/systems/hdfs"
	"parley/consensus/systems/kafka"
	"parley/consensus/systems/primarybackup"
	"parley/consensus/systems/quorum"
	"parley/consensus/systems/redis"
	"parley/consensus/systems/tendermint"
	"parley/consensus/systems/zab"
	"parley/internal/phrase"
)

// Row is an algorithm, with the function that creates the checker of its invariants.
type Row struct {
	Algorithm func() spec.Algorithm
	Watch     func(p *spec.Protocol, s *scenario.Setup) trace.Watcher
}

// checks returns the row's checker together with the account of writes, which every algorithm has.
func (r Row) checks(p *spec.Protocol, m consensus.MachineType, s *scenario.Setup) trace.Watcher {
	return check.NewAccount(p, m, s.Nodes, r.Watch(p, s))
}

// rows has the algorithms in the order in which the page offers them. Those of one group in its menu are adjacent.
var rows = []Row{
	{raft.Algorithm, WatchLogs},
	{paxos.MultiPaxos, WatchSlots},
	{paxos.Synod, WatchSlots},
	{caspaxos.Algorithm, WatchRegisters},
	{zab.Algorithm, WatchLogs},
	{tendermint.Algorithm, WatchBlocks},
	{kafka.Algorithm, WatchInSync},
	{hdfs.Algorithm, WatchSegments},
	{redis.Algorithm, WatchMonitored},
	{gfs.Algorithm, WatchAppends},
	{primarybackup.Algorithm, WatchCopies},
	{quorum.Algorithm, WatchNothing},
}

// WatchLogs returns the checker for an algorithm whose logs are copies of the leader's.
func WatchLogs(p *spec.Protocol, s *scenario.Setup) trace.Watcher { return check.New(p, s.Nodes) }

// WatchSegments returns the checker for an algorithm whose leaders store their log on other nodes, in segments.
func WatchSegments(p *spec.Protocol, s *scenario.Setup) trace.Watcher {
	return check.NewSegments(p, s.Nodes)
}

// WatchSlots returns the checker for an algorithm that decides each slot independently (spec.StoreSlots).
func WatchSlots(p *spec.Protocol, s *scenario.Setup) trace.Watcher {
	return check.NewSlots(p, s.Nodes, s.Settings(p))
}

// WatchRegisters returns the checker for an algorithm with a register for each key (spec.StoreRegisters).
func WatchRegisters(p *spec.Protocol, s *scenario.Setup) trace.Watcher {
	return check.NewRegisters(p, s.Nodes)
}

// WatchBlocks returns the checker for an algorithm that decides blocks by signed votes (spec.StoreBlocks).
func WatchBlocks(p *spec.Protocol, s *scenario.Setup) trace.Watcher {
	return check.NewBlocks(p, s.Nodes)
}

// WatchInSync returns the checker for an algorithm whose controller appoints a leader from the in-sync replicas.
func WatchInSync(p *spec.Protocol, s *scenario.Setup) trace.Watcher {
	return check.NewInSync(p, s.Nodes, s.Settings(p))
}

// WatchMonitored returns the checker for an algorithm whose electors watch the replicas from outside.
func WatchMonitored(p *spec.Protocol, s *scenario.Setup) trace.Watcher {
	return check.NewMonitored(p, s.Nodes)
}

// WatchAppends returns the checker for an algorithm that appends records at least once.
func WatchAppends(p *spec.Protocol, s *scenario.Setup) trace.Watcher {
	if s.Machine != chunk.Type().Info.Name {
		return check.NewAppends(p, s.Nodes, nil)
	}
	return check.NewAppends(p, s.Nodes, chunk.Syntax{})
}

// WatchCopies returns the checker for an algorithm without consensus.
func WatchCopies(p *spec.Protocol, s *scenario.Setup) trace.Watcher {
	return check.NewCopies(p, s.Nodes)
}

// WatchNothing returns an idle checker, for an algorithm whose only invariant is linearizability.
func WatchNothing(*spec.Protocol, *scenario.Setup) trace.Watcher { return idleWatcher{} }

type idleWatcher struct{}

func (idleWatcher) Observe(*trace.Event, func(trace.Event)) {}
func (w idleWatcher) Clone() trace.Watcher                  { return w }

// Algorithms returns all algorithms, the default first.
func Algorithms() []spec.Algorithm {
	var list []spec.Algorithm
	for _, r := range rows {
		list = append(list, r.Algorithm())
	}
	return list
}

// Algorithm returns the algorithm with the given name. For an unknown name, the error lists
// the known ones. For scenario.PluginEngine it returns PluginAlgorithm, which cannot run; Config finds the file.
func Algorithm(name string) (spec.Algorithm, error) {
	r, err := findRow(name)
	if err != nil {
		return spec.Algorithm{}, err
	}
	return r.Algorithm(), nil
}

func findRow(name string) (Row, error) {
	if name == scenario.PluginEngine {
		return pluginRow, nil
	}
	var knownNames []string
	for _, r := range rows {
		a := r.Algorithm()
		if a.Protocol.Name == name {
			return r, nil
		}
		knownNames = append(knownNames, a.Protocol.Name)
	}
	return Row{}, phrase.Errorf("unknown engine {1}; the engines are {2}",
		strconv.Quote(name), strings.Join(knownNames, ", "))
}

// Known returns the catalog of the algorithms and state machines that a script may use.
func Known() scenario.Catalog {
	catalog := scenario.Catalog{
		EncodeDisk: encodeDisk, DecodeDisk: inspectDisk, PluginProtocol: pluginProtocol(), CheckArguments: machine.CheckArguments,
	}
	for _, m := range builtin.Types {
		catalog.Machines = append(catalog.Machines, m().Info)
	}
	for _, a := range Algorithms() {
		catalog.Protocols = append(catalog.Protocols, a.Protocol)
	}
	for _, r := range Earlier {
		catalog.EarlierProtocols = append(catalog.EarlierProtocols, r.Algorithm().Protocol)
	}
	return catalog
}

func encodeDisk(engine string, d spec.Disk) ([]byte, error) {
	a, err := Algorithm(engine)
	if err != nil {
		return nil, err
	}
	return a.EncodeDisk(d)
}

// inspectDisk starts a node from a disk and returns what the node has read. It returns the zero Disk for a disk that
// Config refuses.
func inspectDisk(engine string, disk []byte) spec.Disk {
	a, err := Algorithm(engine)
	m := builtin.Types[0]()
	if err != nil || checkDisk(a, m, disk) != nil {
		return spec.Disk{}
	}
	state := startAlone(a, &initialStateOnly{Saver: m.New().(consensus.Saver)}, m.Info, disk, new(consensus.Effects)).Inspect()
	return spec.Disk{Term: state.Term, Vote: state.Vote, Log: state.Entries, SyncLag: state.SyncLag}
}

// startAlone starts a node from a disk, without a cluster.
func startAlone(
	a spec.Algorithm, m consensus.Machine, info *consensus.MachineInfo, disk []byte, out *consensus.Effects,
) consensus.Engine {
	e := a.New(consensus.Config{ID: 1, Nodes: consensus.SetOf(1), Machine: m, Info: info})
	e.Step(&consensus.Input{Kind: consensus.InputStart, Disk: disk}, out)
	return e
}

// storedIndexMax is the highest log index on a disk in a setup. The size limit of such a disk allows no more entries.
const storedIndexMax = 4096

// checkDisksSupported returns an error if the algorithm accepts no initial disks, because its engine does not validate
// what it reads. The EncodeDisk of such an algorithm refuses every disk, even an empty one.
func checkDisksSupported(a spec.Algorithm) error {
	_, err := a.EncodeDisk(spec.Disk{})
	return err
}

// checkDisk returns an error if this disk is not allowed in a setup. A snapshot on it may hold only the machine's initial
// state. Its indexes must be small, because showing a run costs memory for each index, even in a snapshot or in a gap.
func checkDisk(a spec.Algorithm, m consensus.MachineType, disk []byte) error {
	if err := checkDisksSupported(a); err != nil {
		return err
	}
	if a.ValidateDisk != nil {
		if err := a.ValidateDisk(disk); err != nil {
			return err
		}
	}
	var out consensus.Effects
	machine := &initialStateOnly{Saver: m.New().(consensus.Saver)}
	startAlone(a, machine, m.Info, disk, &out)
	if machine.refusedState {
		return errors.New("a stored snapshot holds the initial state of its state machine")
	}
	for _, note := range out.Notes {
		switch note.Kind {
		case consensus.NoteEntry, consensus.NoteCompact, consensus.NoteChosen, consensus.NoteTerm:
			if index := note.A; index > storedIndexMax {
				return phrase.Errorf("a stored log cannot go beyond index {1}", storedIndexMax)
			}
		}
	}
	return nil
}

// initialStateOnly is a state machine that stays in its initial state, and loads no other. Another state could break the
// invariants on which the machine relies.
type initialStateOnly struct {
	consensus.Saver
	refusedState bool
}

// Apply does nothing. A node of Paxos applies its chosen commands when it starts, and they can be costly.
func (m *initialStateOnly) Apply([]byte) []byte { return nil }

// Load accepts only the state that the machine has already. After one refusal it accepts no state.
func (m *initialStateOnly) Load(state []byte) bool {
	m.refusedState = m.refusedState || string(state) != string(m.Save(nil))
	return !m.refusedState
}

// Config returns the configuration of a World for the setup, with the checks of its algorithm. The error names an
// unknown engine or machine, says why the machine or a disk is refused, or is a *MissingFileError.
func Config(setup scenario.Setup) (sim.Config, error) {
	row, err := findRowAtEpochs(setup.Engine, setup.EarlierEpochs)
	if err != nil {
		return sim.Config{}, err
	}
	machine, err := Machine(setup.Machine)
	if err != nil {
		return sim.Config{}, err
	}
	algorithm, err := withModule(row.Algorithm(), &setup)
	if err != nil {
		return sim.Config{}, err
	}
	machine = algorithm.Protocol.MachineFor(machine)
	if err := scenario.CheckMachine(algorithm.Protocol, machine.Info); err != nil {
		return sim.Config{}, err
	}
	for _, disk := range setup.Disks { // any order: the error names no disk
		if err := checkDisk(algorithm, machine, disk); err != nil {
			return sim.Config{}, err
		}
	}
	watcher := row.checks(algorithm.Protocol, machine, &setup)
	return sim.Config{Setup: setup, Algorithm: algorithm, Machine: machine, Watch: watcher}, nil
}

// Start returns a World at time 0 that will carry out the actions of a script.
func Start(s scenario.Script) (*sim.World, error) {
	c, err := Config(s.Setup)
	if err != nil {
		return nil, err
	}
	w, err := sim.New(c)
	if err != nil {
		return nil, err
	}
	return w, w.Schedule(s.Actions)
}

// FullName returns the name of the algorithm that a short name means, and any other name unchanged. As in examples/kv,
// "paxos" is Multi-Paxos.
func FullName(name string) string {
	if name == "paxos" {
		return paxos.MultiPaxos().Protocol.Name
	}
	return name
}

// IsModel reports whether an engine models a system other than Raft or Paxos. A model may follow its system without a
// new epoch. Its old links still open, and say that they differ.
func IsModel(engine string) bool {
	exact := []spec.Algorithm{raft.Algorithm(), paxos.Synod(), paxos.MultiPaxos(), caspaxos.Algorithm()}
	isExact := slices.ContainsFunc(exact, func(a spec.Algorithm) bool { return a.Protocol.Name == engine })
	return !isExact && engine != scenario.PluginEngine
}
