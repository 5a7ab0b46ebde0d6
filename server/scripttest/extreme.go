// Package scripttest writes scripts for tests of what strangers can send.
package scripttest

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"

	"parley/consensus"
	"parley/consensus/paxos"
	"parley/consensus/raft"
	"parley/consensus/record"
	"parley/consensus/registry"
	"parley/consensus/scenario"
)

// The bounds of a generated script.
const (
	nodesMax       = 6  // at its beginning
	settingsMax    = 11 // lines that set an option or turn a rule off
	durationMillis = 2000
)

// Extreme returns a random valid script of about two seconds, as an attacker might write it. Its engine and actions are
// random, and its options and dials are often at their bounds.
func Extreme(seed uint64) string {
	known := registry.Known()
	const stream = 24 // arbitrary
	d := generator{Rand: rand.New(rand.NewPCG(seed, stream))}
	d.protocol, d.nodes = pick(d, known.Protocols...), 1+d.IntN(nodesMax)
	if d.IntN(3) == 0 {
		d.protocol = known.Protocols[0] // prefer Raft, which has the most kinds of actions
	}
	d.machine = pick(d, known.Machines...).Name
	script := fmt.Sprintf("engine %s\nmachine %s\nnodes %d\nclients 2\nseed %d\npace 30/s\n", d.protocol.Name, d.machine, d.nodes, seed)
	addIfValid := func(line string) bool {
		_, err := scenario.ParseFor(script+line, known)
		if err == nil {
			script += line + "\n"
		}
		return err == nil
	}
	for range d.IntN(settingsMax + 1) {
		addIfValid(pick(d, d.option(), d.option(), "off "+d.rule()))
	}
	forgeDisk := map[string]func() []byte{
		"raft": d.raftDisk, "multipaxos": d.paxosDisk, "synod": d.paxosDisk, "copying": d.copyingDisk,
	}[d.protocol.Name]
	for node := 1; node <= d.nodes && forgeDisk != nil; node++ {
		if d.IntN(3) == 0 {
			addIfValid(fmt.Sprintf("stored n%d %x", node, forgeDisk()))
		}
	}
	for millis := 0; millis < durationMillis; millis += pick(d, 0, 1, 20, 150) {
		if action := d.action(); addIfValid(fmt.Sprintf("at %dms %s", millis, action)) && strings.HasPrefix(action, "add") {
			d.nodes++
		}
	}
	return script
}

// generator makes random parts of a script. Some of the parts are invalid.
type generator struct {
	*rand.Rand
	protocol *consensus.Protocol
	machine  string
	nodes    int
}

// pick returns a random one of its arguments, or the zero value if there are none.
func pick[T any](d generator, choices ...T) (zero T) {
	if len(choices) == 0 {
		return zero
	}
	return choices[d.IntN(len(choices))]
}

func (d generator) node() string { return fmt.Sprint("n", 1+d.IntN(d.nodes)) }

func (d generator) rule() string { return pick(d, d.protocol.Rules...).ID }

// option returns a line that sets an option to its default, or to a value at its bounds.
func (d generator) option() string {
	o := pick(d, d.protocol.Options...)
	return "option " + o.Name + " " + scenario.FormatOption(&o, pick(d, o.Min, o.Min+1, o.Min+2, o.Max, o.Default))
}

// operation returns a request of an operator.
func (d generator) operation() string {
	o := pick(d, d.protocol.Operations...)
	if len(o.AppliesTo) == 0 {
		return o.Name
	}
	return o.Name + " " + d.node()
}

// action returns an action of any kind, without its time. Kinds that are listed twice are more likely.
func (d generator) action() string {
	dial := pick(d, scenario.DialTable[1:]...) // index 0 is unused
	value := scenario.FormatDial(dial.Dial, pick(d, dial.Min, dial.Min+1, dial.Max, dial.Default, dial.Default))
	link := d.node() + " > " + d.node()
	message, _, _ := strings.Cut(pick(d, d.protocol.Messages...).Name, " (")
	nextMessage := " next " + strings.ReplaceAll(message, " ", "-") + " " + link
	lie := "lie " + d.node() + " " + pick(d, consensus.LieNames[:]...)
	return pick(d,
		pick(d, "crash ", "wipe ", "wipe ", "remove ")+d.node(),
		"restart "+d.node(), "restart "+d.node(),
		fmt.Sprint("add n", d.nodes+1),
		fmt.Sprint("timeout ", d.node(), " ", 1+d.IntN(len(d.protocol.Timers)+1)), "timeout "+d.node(),
		"pause "+pick(d, d.node(), "c1")+pick(d, " 1ns", " 200ms", " 3600s"), "wake "+d.node(),
		"operator: "+d.operation(), "operator: "+d.operation(),
		"operator: "+d.operation()+", "+d.operation(), "operator via "+d.node()+": "+d.operation(),
		"request c1 via "+d.node()+": "+pick(d, "get x", "set x 1", "?"),
		pick(d, "cut "+link, "partition "+d.node()+" | "+d.node()), "heal all",
		pick(d, "drop"+nextMessage, "copy"+nextMessage, "lie"+nextMessage, "hold"+nextMessage+" 300ms"), pick(d, lie, lie+" to "+d.node()),
		dial.Name+" "+pick(d, "", d.node(), link)+" "+value, d.option(), pick(d, "on ", "off ")+d.rule(),
		"clock "+d.node()+" offset "+pick(d, "-60s", "60s")+" drift "+pick(d, "-100000ppm", "100000ppm"),
	)
}

// membership returns a random configuration. It can name machines that do not exist.
func (d generator) membership() (m consensus.Membership) {
	for _, set := range m.Sets() {
		for range pick(d, 0, 0, 1, 4) {
			set.Add(consensus.NodeID(1 + d.IntN(pick(d, d.nodes, d.nodes+2, consensus.NodesMax))))
		}
	}
	m.Voters.Add(consensus.NodeID(1 + d.IntN(d.nodes)))
	return m
}

// raftDisk returns a well-formed disk that no run has written, with a snapshot and configurations.
func (d generator) raftDisk() []byte {
	const ( // the format of Raft's disk
		mark                        record.Mark = 0xa5
		recordEntry, recordSnapshot             = 2, 5
	)
	term := pick(d, 1, 3, raft.TermMax-1, raft.TermMax)
	disk := raft.Disk{Term: term, Vote: pick[consensus.NodeID](d, consensus.None, 1, consensus.NodesMax)}.Encode()
	snapshotIndex := pick[consensus.Index](d, 0, 0, 1, 7, 4000)
	if snapshotIndex > 0 {
		m := d.membership()
		members := pick(d, nil, m.Append(nil))
		const snapshotTerm = 1
		snapshot, _ := binary.Append(nil, binary.LittleEndian, []uint32{uint32(snapshotIndex), snapshotTerm, uint32(len(members))})
		snapshot = append(snapshot, members...)
		if machine, _ := registry.Machine(d.machine); d.IntN(3) > 0 {
			snapshot = machine.New().(consensus.Saver).Save(new(consensus.Sessions).Save(snapshot))
		}
		disk = record.Close(append(mark.Open(disk, recordSnapshot, len(snapshot)), snapshot...), len(disk))
	}
	for i := range consensus.Index(d.IntN(4)) {
		m := d.membership()
		e := consensus.Entry{Term: term, Seq: consensus.SeqMembership, Command: m.Append(nil)}
		if m.IsJoint() {
			e.Seq = consensus.SeqJoint
		}
		disk = mark.AppendEntry(disk, recordEntry, snapshotIndex+1+i, &e)
	}
	return disk
}

// entry returns an entry that no client has requested. Its client may not exist.
func (d generator) entry(term consensus.Term) consensus.Entry {
	return consensus.Entry{
		Term: term, Client: pick(d, consensus.Client(1), consensus.Client(2), consensus.Client(consensus.ClientsMax), consensus.Clock),
		Seq: pick[uint32](d, 1, 2, 5000, math.MaxUint32), Command: []byte(pick(d, "set x 1", "get x", "", "?", "\xff\x00")),
	}
}

// paxosDisk returns a well-formed disk that no run has written, with gaps, and random ballots and acceptors.
func (d generator) paxosDisk() []byte {
	ballot := func() consensus.Term {
		return paxos.Ballot(pick[uint32](d, 1, 2, paxos.RoundMax-1, paxos.RoundMax), pick[consensus.NodeID](d, consensus.None, 1, 2, consensus.NodesMax))
	}
	disk := paxos.Disk{Promised: pick(d, 0, ballot()), Slots: make([]paxos.Slot, pick(d, 0, 0, 3, paxos.AheadMax))}
	if acceptors := d.membership().Voters; d.IntN(2) == 0 {
		disk.Acceptors, disk.Phase1, disk.Phase2 = acceptors, 1+d.IntN(acceptors.Len()), 1+d.IntN(acceptors.Len())
	}
	for range 1 + d.IntN(4) {
		value := pick(d, d.entry(ballot()), consensus.Entry{Term: ballot()})
		disk.Slots = append(disk.Slots, paxos.Slot{Promised: pick(d, 0, ballot()), LastTried: pick(d, 0, ballot()), Accepted: value, Chosen: d.IntN(2) == 0})
	}
	return disk.Encode()
}

// copyingDisk returns a well-formed disk that no run has written, with a random takeover and watermark.
func (d generator) copyingDisk() []byte {
	const ( // the format of the disk in package copying
		mark                                         record.Mark = 0xc0
		recordTakeover, recordEntry, recordWatermark             = 1, 2, 4
	)
	number := func() uint32 { return pick[uint32](d, 0, 1, 3, math.MaxInt32, math.MaxUint32-1, math.MaxUint32) }
	disk := mark.AppendPair(nil, recordTakeover, number(), 0)
	for i := range consensus.Index(d.IntN(5)) {
		e := d.entry(consensus.Term(number()))
		disk = mark.AppendEntry(disk, recordEntry, i+1, &e)
	}
	return mark.AppendPair(disk, recordWatermark, number(), 0)
}
