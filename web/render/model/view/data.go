package view

import (
	"slices"
	"sort"
	"strings"

	"parley/consensus"
	"parley/consensus/machine/builtin"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/threshold"
)

// The trace does not contain the nodes' data, but it says which commands each node applied. The index arranges these
// histories in a tree of versions, which all nodes share as long as they agree. The data of a version is computed on
// demand, by applying its commands to a state machine.

// version is the state of a machine after some writes. Versions are numbered; 0 is the initial state.
type version struct {
	command string // the last write
	origin
	firstChild  int32
	depth       int32
	branchStart int32 // the oldest version from which only first children lead here
}

// origin identifies a version by its parent and its last write.
type origin struct {
	request requestID
	hash    uint32
	parent  int32
}

// unknownVersion is the version of a node that has a snapshot or a command whose contents are not in the trace.
const unknownVersion = -1

// copyHistory records which versions one node has had.
type copyHistory struct {
	events  []uint32 // those that changed it
	changes []copyChange
	byIndex []int32 // the version after each log index, from 0
	applied consensus.Index
}

// copyChange is a node's version, and the log index at which it got it.
type copyChange struct {
	version int32
	index   consensus.Index
}

// Limits for the machines that dataIndex keeps. Seeking applies at most machineSpacing commands for each node.
const (
	machineSpacing    = 512
	recentMachinesMax = 64
)

// dataIndex is the part of Index that knows the nodes' data.
type dataIndex struct {
	versions       []version        // nil if the run has no state machine that can be replayed
	laterChildren  map[origin]int32 // all but first children; with registers, every write can be a child of version 0
	histories      [consensus.NodesMax + 1]copyHistory
	spacedMachines map[int32]consensus.Machine // by version, at every machineSpacing-th depth
	recentMachines map[int32]consensus.Machine

	cachedCopies     map[int][]Copy // the results of Copies, by the number of lines
	cachedEventCount int
	cachedTable      *Table
	cachedTableKey   [2]int // the arguments of Table
}

func newDataIndex(run *Run) (x dataIndex) {
	if run.Protocol.AllowsDuplicates() { // its nodes apply nothing: their logs are the data
		return x
	}

	for _, typeOf := range builtin.Types {
		if t := typeOf(); t.Info.Name == run.Machine.Name {
			x.versions = []version{{}}
			x.laterChildren = map[origin]int32{}
			x.spacedMachines = map[int32]consensus.Machine{0: t.New()}
			x.recentMachines = map[int32]consensus.Machine{}
		}
	}
	return x
}

// add indexes event i. A crash changes nothing: a node that is down shows its last data. See Run.MayShowLostData.
func (x *dataIndex) add(run *Run, i int, e *trace.Event) {
	changesData := e.Kind == trace.Apply || e.Kind == trace.Compact || e.Kind == trace.Boot || e.Kind == trace.Wipe
	n := run.headState.Node(e.Node)
	if !changesData || n == nil || x.versions == nil || run.traits.hasRegisters {
		return
	}

	h := &x.histories[e.Node]
	before := h.at(i).version
	v, index := before, e.Index()
	switch {
	case e.Kind == trace.Boot || e.Kind == trace.Wipe:
		v, index = 0, 0
	case index > n.LastIndex() || e.Kind == trace.Compact && index <= h.applied:
		return
	case e.Kind == trace.Compact:
		v = x.snapshotVersion(n, index)
	case e.IsRebuilt():
		v = 0

		// A log can hold a retried request twice, and only the first one takes effect.
		var lastSeq [256]uint32
		for _, c := range n.Log[:index] {
			if c.Client == consensus.Clock || c.Seq > lastSeq[c.Client] {
				v, lastSeq[c.Client] = x.child(run, v, c), c.Seq
			}
		}
	case !e.IsRepeated():
		v = x.child(run, v, trace.Cell{Client: e.Peer, Seq: e.Seq(), Hash: e.ValueHash()})
	case index < h.applied: // a repeated request cannot take a machine back, so the trace is wrong
		v = unknownVersion
	}

	for len(h.byIndex) <= int(index) {
		h.byIndex = append(h.byIndex, unknownVersion)
	}
	h.byIndex[index], h.applied = v, index
	if v != before {
		h.events = append(h.events, uint32(i))
		h.changes = append(h.changes, copyChange{v, index})
	}
}

// at returns the node's version after some events.
func (h *copyHistory) at(eventCount int) copyChange {
	if count := CountBefore(h.events, eventCount); count > 0 {
		return h.changes[count-1]
	}
	return copyChange{}
}

// snapshotVersion returns the version in a snapshot that a node has loaded: its leader's, its own, or any other node's.
func (x *dataIndex) snapshotVersion(n *trace.Node, index consensus.Index) int32 {
	for _, id := range append([]consensus.NodeID{n.Leader, n.ID}, consensus.FirstNodes(consensus.NodesMax).Members()...) {
		if id.IsNode() && int(index) < len(x.histories[id].byIndex) && x.histories[id].byIndex[index] != unknownVersion {
			return x.histories[id].byIndex[index]
		}
	}
	return unknownVersion
}

// child returns the version that follows from applying an entry to parent.
func (x *dataIndex) child(run *Run, parent int32, c trace.Cell) int32 {
	if parent == unknownVersion || c.Client == consensus.None {
		return parent
	}

	from, p := origin{requestID{c.Client, c.Seq}, c.Hash, parent}, &x.versions[parent]
	if p.firstChild != 0 && x.versions[p.firstChild].origin == from {
		return p.firstChild
	}
	if v := x.laterChildren[from]; v != 0 {
		return v
	}

	command := run.CellCommand(c)
	if _, isForSlot := run.Protocol.CutSlotCommand(command); isForSlot || run.Machine.IsRead(command) {
		return parent
	}
	if command == "" {
		return unknownVersion
	}

	v := int32(len(x.versions))
	next := version{command: command, origin: from, depth: p.depth + 1, branchStart: p.branchStart}
	if p.firstChild == 0 {
		p.firstChild = v
	} else {
		x.laterChildren[from], next.branchStart = v, v
	}
	x.versions = append(x.versions, next)
	return v
}

// leadsTo reports whether version b is version a or follows from it.
func (x *dataIndex) leadsTo(a, b int32) bool {
	for x.versions[b].branchStart > a {
		b = x.versions[x.versions[b].branchStart].parent
	}
	return x.versions[b].branchStart == x.versions[a].branchStart && a <= b
}

// machine returns the state machine of a version. It must not be changed.
func (x *dataIndex) machine(v int32) consensus.Machine {
	var path []int32
	var m consensus.Machine
	for at := v; ; at = x.versions[at].parent {
		if m = x.recentMachines[at]; m != nil {
			break
		}
		if m = x.spacedMachines[at]; m != nil {
			break
		}
		path = append(path, at)
	}
	if len(path) == 0 {
		return m
	}
	m = m.Clone()
	for _, at := range slices.Backward(path) {
		m.Apply([]byte(x.versions[at].command))
		if int(x.versions[at].depth)%threshold.Of(machineSpacing, 3) == 0 {
			x.spacedMachines[at] = m.Clone()
		}
	}
	if len(x.recentMachines) == threshold.Of(recentMachinesMax, 2) {
		clear(x.recentMachines)
	}
	x.recentMachines[v] = m
	return m
}

// Copy is a node's copy of the data at a moment. For a node that is down, it is the data that it had last.
type Copy struct {
	IsKnown bool
	Lines   []DataLine      // none if the machine is empty
	Index   consensus.Index // of the last write that it includes
	machine consensus.Machine
}

// DataLine is a line of a state machine's summary, translated. Name may be empty.
type DataLine struct {
	Name, Value string
	Disagrees   bool // another node has something else here, and neither of them is merely behind
}

// Copies returns the data of all nodes after some events, by NodeID-1, in at most lineCount lines each. The result must
// not be changed.
func (run *Run) Copies(eventCount, lineCount int) []Copy {
	x := &run.Index.data
	if x.cachedCopies == nil || x.cachedEventCount != eventCount {
		x.cachedCopies, x.cachedEventCount = map[int][]Copy{}, eventCount
	}
	if copies := x.cachedCopies[lineCount]; copies != nil {
		return copies
	}

	st := run.State(eventCount)
	copies := make([]Copy, len(st.Nodes))
	x.cachedCopies[lineCount] = copies
	if x.versions == nil {
		return copies
	}

	topics := recentTopics(run, eventCount)
	topicsOf := func(n *trace.Node) []string {
		if n.Up {
			return topics
		}
		// Later requests must not change which part of its data a down node shows.
		return recentTopics(run, sort.Search(eventCount, func(i int) bool { return run.Event(i).T >= n.UpOrDownSince }))
	}
	if run.traits.hasRegisters {
		for i := range copies {
			copies[i] = registerCopy(run, eventCount, st.Nodes[i].ID, topicsOf(&st.Nodes[i]), lineCount)
		}
		return copies
	}

	versions := make([]int32, len(st.Nodes))
	for i := range st.Nodes {
		change := x.histories[i+1].at(eventCount)
		versions[i] = change.version
		// A plugin need not report what it applies, and then its machine only seems to be untouched.
		if change.version == unknownVersion || change.version == 0 && run.HasPlugin() || !run.Protocol.HasDuty(st.Nodes[i].ID, spec.Serves) {
			continue
		}

		c := Copy{IsKnown: true, Index: change.index, machine: x.machine(change.version)}
		for _, f := range c.machine.(consensus.Summarizer).Summary(topicsOf(&st.Nodes[i]), lineCount) {
			c.Lines = append(c.Lines, DataLine{Name: f.Name, Value: run.TranslateMachineValue(f.Value)})
		}
		copies[i] = c
	}

	for i := range st.Nodes {
		for k := range st.Nodes {
			a, b := &st.Nodes[i], &st.Nodes[k]
			bothUp := a.Up && b.Up
			bothKnown := copies[i].IsKnown && copies[k].IsKnown
			if !bothUp || !bothKnown || x.leadsTo(versions[i], versions[k]) {
				continue
			}

			// A node that is behind will catch up, unless it leads and its log lacks the write.
			leaderLacksWrite := run.Role(b.Role).IsLeader && b.Term >= a.Term && b.LastIndex() < copies[i].Index &&
				run.traits.leaderHasAllEntries
			if leaderLacksWrite || !x.leadsTo(versions[k], versions[i]) {
				markDisagreement(copies[i].Lines, copies[k].Lines)
				markDisagreement(copies[k].Lines, copies[i].Lines)
			}
		}
	}
	return copies
}

// NewestMachine returns the state machine of the node that has applied the most after some events, or nil if no node's
// data is known. It must not be changed.
func (run *Run) NewestMachine(eventCount int) consensus.Machine {
	var newest Copy
	for _, c := range run.Copies(eventCount, 1) {
		if c.IsKnown && c.Index >= newest.Index {
			newest = c
		}
	}
	return newest.machine
}

// markDisagreement marks the lines that are not among the others.
func markDisagreement(lines, others []DataLine) {
	for i, line := range lines {
		if !slices.ContainsFunc(others, func(o DataLine) bool { return o.Name == line.Name && o.Value == line.Value }) {
			lines[i].Disagrees = true
		}
	}
}

// recentTopics returns the arguments of the last writes that clients have asked for, the newest first. They are the same
// for all running nodes, so that all show the same part of their data.
func recentTopics(run *Run, eventCount int) (topics []string) {
	const requestsMax, wordsMax = 8, 4
	requests := run.Index.Requests
	end, _ := slices.BinarySearchFunc(requests, eventCount, func(r RequestRecord, n int) int { return int(r.InvokeEvent) - n })
	for _, r := range slices.Backward(requests[max(0, end-requestsMax):end]) {
		if command := run.Text(run.Event(int(r.InvokeEvent)).TextID()); !run.Machine.IsRead(command) {
			words := strings.Split(command, " ")
			topics = append(topics, words[1:min(len(words), wordsMax)]...)
		}
	}
	return topics
}
