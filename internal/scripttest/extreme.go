// Package scripttest writes scripts for tests of untrusted input.
package scripttest

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/paxos"
	"parley/consensus/raft"
	"parley/consensus/record"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

// The bounds of a generated script.
const (
	nodesMax       = 6  // at its beginning
	settingsMax    = 11 // lines that set an option or turn a rule off
	durationMillis = 2000
)

// Extreme returns a random valid script of about two seconds, as an attacker might write it. Its engine and actions are
// random, and its options and parameters are often at their bounds.
func Extreme(seed uint64) string {
	b := newBuilder(seed)
	b.addSettings()
	b.addDisks()
	b.addActions()
	return b.script
}

// builder builds a script from the generated lines that are valid.
type builder struct {
	generator
	catalog scenario.Catalog
	script  string
}

// newBuilder begins a script with a random engine, number of nodes and state machine.
func newBuilder(seed uint64) *builder {
	const stream = 24 // arbitrary
	catalog := catalog.Known()
	g := generator{Rand: rand.New(rand.NewPCG(seed, stream))}
	g.protocol = pick(g, catalog.Protocols...)
	g.nodes = 1 + g.IntN(nodesMax)
	if g.IntN(3) == 0 {
		g.protocol = catalog.Protocols[0] // prefer Raft, which has the most kinds of actions
	}
	g.nodes = max(g.nodes, g.protocol.NodesMin())
	unfit := func(m *consensus.MachineInfo) bool { return scenario.CheckMachine(g.protocol, m) != nil }
	g.machine = pick(g, slices.DeleteFunc(slices.Clone(catalog.Machines), unfit)...).Name
	setup := fmt.Sprintf("engine %s\nmachine %s\nnodes %d\nclients 2\nseed %d\npace 30/s\n",
		g.protocol.Name, g.machine, g.nodes, seed)
	return &builder{generator: g, catalog: catalog, script: setup}
}

// addIfValid adds a line if the script stays valid with it, and reports whether it did.
func (b *builder) addIfValid(line string) bool {
	if _, err := scenario.ParseFor(b.script+line, b.catalog); err != nil {
		return false
	}
	b.script += line + "\n"
	return true
}

// addSettings sets options and turns rules off.
func (b *builder) addSettings() {
	for range b.IntN(settingsMax + 1) {
		b.addIfValid(pick(b.generator, b.option(), b.option(), "off "+b.rule()))
	}
}

// addDisks gives about a third of the nodes a forged disk, if the format of the engine's disk is known here.
func (b *builder) addDisks() {
	forgeDisk, ok := map[string]func() []byte{
		"raft": b.raftDisk, "multipaxos": b.paxosDisk, "synod": b.paxosDisk, "primary-backup": b.primaryBackupDisk,
	}[b.protocol.Name]
	if !ok {
		return
	}
	for node := 1; node <= b.nodes; node++ {
		if b.IntN(3) == 0 {
			b.addIfValid(fmt.Sprintf("stored n%d %x", node, forgeDisk()))
		}
	}
}

func (b *builder) addActions() {
	for millis := 0; millis < durationMillis; millis += pick(b.generator, 0, 1, 20, 150) {
		action := b.action()
		added := b.addIfValid(fmt.Sprintf("at %dms %s", millis, action))
		if added && strings.HasPrefix(action, "add") {
			b.nodes++
		}
	}
}

// generator makes random parts of a script. Some of the parts are invalid.
type generator struct {
	*rand.Rand
	protocol *spec.Protocol
	machine  string
	nodes    int
}

// pick returns a random one of the choices, or the zero value if there are none.
func pick[T any](g generator, choices ...T) (zero T) {
	if len(choices) == 0 {
		return zero
	}
	return choices[g.IntN(len(choices))]
}

func (g generator) node() string { return fmt.Sprint("n", 1+g.IntN(g.nodes)) }

func (g generator) rule() string { return pick(g, g.protocol.Rules...).ID }

// option returns a line that sets an option to its default, or to a value at its bounds.
func (g generator) option() string {
	o := pick(g, g.protocol.Options...)
	return "option " + o.Name + " " + scenario.FormatOption(&o, pick(g, o.Min, o.Min+1, o.Min+2, o.Max, o.Default))
}

// operation returns a request of an operator.
func (g generator) operation() string {
	o := pick(g, g.protocol.Operations...)
	if len(o.AppliesTo) == 0 {
		return o.Name
	}
	return o.Name + " " + g.node()
}

// action returns an action of any kind, without its time. Kinds that are listed twice are more likely.
func (g generator) action() string {
	parameter := pick(g, scenario.ParameterTable[1:]...) // index 0 is unused
	value := scenario.FormatParameter(parameter.Parameter, pick(g, parameter.Min, parameter.Min+1, parameter.Max, parameter.Default, parameter.Default))
	link := g.node() + " > " + g.node()
	message, _, _ := strings.Cut(pick(g, g.protocol.Messages...).Name, " (")
	nextMessage := " next " + strings.ReplaceAll(message, " ", "-") + " " + link
	lie := "lie " + g.node() + " " + pick(g, spec.LieNames[:]...)
	return pick(g,
		pick(g, "crash ", "wipe ", "wipe ", "remove ")+g.node(),
		"restart "+g.node(), "restart "+g.node(),
		fmt.Sprint("add n", g.nodes+1),
		fmt.Sprint("timeout ", g.node(), " ", 1+g.IntN(len(g.protocol.Timers)+1)), "timeout "+g.node(),
		"pause "+pick(g, g.node(), "c1")+pick(g, " 1ns", " 200ms", " 3600s"), "wake "+g.node(),
		"operator: "+g.operation(), "operator: "+g.operation(),
		"operator: "+g.operation()+", "+g.operation(), "operator via "+g.node()+": "+g.operation(),
		"request c1 via "+g.node()+": "+pick(g, "get x", "set x 1", "?"),
		pick(g, "cut "+link, "partition "+g.node()+" | "+g.node()), "heal all",
		pick(g, "drop"+nextMessage, "copy"+nextMessage, "lie"+nextMessage, "hold"+nextMessage+" 300ms"),
		pick(g, lie, lie+" to "+g.node()),
		parameter.Name+" "+pick(g, "", g.node(), link)+" "+value, g.option(), pick(g, "on ", "off ")+g.rule(),
		"clock "+g.node()+" offset "+pick(g, "-60s", "60s")+" drift "+pick(g, "-100000ppm", "100000ppm"),
	)
}

// membership returns a random configuration. It can name nodes that do not exist.
func (g generator) membership() (m consensus.Membership) {
	for _, set := range m.Sets() {
		for range pick(g, 0, 0, 1, 4) {
			set.Add(consensus.NodeID(1 + g.IntN(pick(g, g.nodes, g.nodes+2, consensus.NodesMax))))
		}
	}
	m.Voters.Add(consensus.NodeID(1 + g.IntN(g.nodes)))
	return m
}

// raftDisk returns a forged, well-formed disk, with a snapshot and configurations.
func (g generator) raftDisk() []byte {
	const ( // the format of Raft's disk
		mark                        record.Mark = 0xa5
		recordEntry, recordSnapshot             = 2, 5
	)

	term := pick(g, 1, 3, raft.TermMax-1, raft.TermMax)
	disk := raft.Disk{Term: term, Vote: pick[consensus.NodeID](g, consensus.None, 1, consensus.NodesMax)}.Encode()

	snapshotIndex := pick[consensus.Index](g, 0, 0, 1, 7, 4000)
	if snapshotIndex > 0 {
		m := g.membership()
		members := pick(g, nil, m.Append(nil))
		const snapshotTerm = 1
		header := []uint32{uint32(snapshotIndex), snapshotTerm, uint32(len(members))}
		snapshot, _ := binary.Append(nil, binary.LittleEndian, header)
		snapshot = append(snapshot, members...)
		if machine, _ := catalog.Machine(g.machine); g.IntN(3) > 0 {
			snapshot = machine.New().(consensus.Saver).Save(new(consensus.Sessions).Save(snapshot))
		}
		disk = record.Close(append(mark.Open(disk, recordSnapshot, len(snapshot)), snapshot...), len(disk))
	}

	for i := range consensus.Index(g.IntN(4)) {
		m := g.membership()
		e := consensus.Entry{Term: term, Seq: consensus.SeqMembership, Command: m.Append(nil)}
		if m.IsJoint() {
			e.Seq = consensus.SeqJoint
		}
		disk = mark.AppendEntry(disk, recordEntry, snapshotIndex+1+i, &e)
	}
	return disk
}

// entry returns an entry that no client has requested. Its client may not exist.
func (g generator) entry(term consensus.Term) consensus.Entry {
	return consensus.Entry{
		Term:    term,
		Client:  pick(g, consensus.Client(1), consensus.Client(2), consensus.Client(consensus.ClientsMax), consensus.Clock),
		Seq:     pick[uint32](g, 1, 2, 5000, math.MaxUint32),
		Command: []byte(pick(g, "set x 1", "get x", "", "?", "\xff\x00")),
	}
}

// paxosDisk returns a forged, well-formed disk, with gaps, and random ballots and acceptors.
func (g generator) paxosDisk() []byte {
	ballot := func() consensus.Term {
		round := pick[uint32](g, 1, 2, paxos.RoundMax-1, paxos.RoundMax)
		return paxos.Ballot(round, pick[consensus.NodeID](g, consensus.None, 1, 2, consensus.NodesMax))
	}

	disk := paxos.Disk{Promised: pick(g, 0, ballot()), Slots: make([]paxos.Slot, pick(g, 0, 0, 3, paxos.AheadMax))}
	if acceptors := g.membership().Voters; g.IntN(2) == 0 {
		disk.Acceptors = acceptors
		disk.Phase1 = 1 + g.IntN(acceptors.Len())
		disk.Phase2 = 1 + g.IntN(acceptors.Len())
	}

	for range 1 + g.IntN(4) {
		value := pick(g, g.entry(ballot()), consensus.Entry{Term: ballot()})
		disk.Slots = append(disk.Slots, paxos.Slot{
			Promised: pick(g, 0, ballot()), LastTried: pick(g, 0, ballot()), Accepted: value, Chosen: g.IntN(2) == 0,
		})
	}
	return disk.Encode()
}

// primaryBackupDisk returns a forged, well-formed disk, with a random view and log.
func (g generator) primaryBackupDisk() []byte {
	const ( // the format of the disk in package primarybackup
		mark                    record.Mark = 0xc0
		recordView, recordEntry             = 1, 2
	)
	number := func() uint32 { return pick[uint32](g, 0, 1, 3, math.MaxInt32, math.MaxUint32-1, math.MaxUint32) }
	disk := mark.AppendPair(nil, recordView, number(), 0)
	for i := range consensus.Index(g.IntN(5)) {
		e := g.entry(consensus.Term(number()))
		disk = mark.AppendEntry(disk, recordEntry, i+1, &e)
	}
	return disk
}
