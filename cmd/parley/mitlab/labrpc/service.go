//go:build wasip1 && go1.24

package labrpc

import (
	"encoding/binary"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"sync"
)

// raft is what the lab asks of a peer. Snapshot and CondInstallSnapshot are optional.
type raft interface {
	GetState() (term int, isLeader bool)
	Start(command any) (index, term int, isLeader bool)
}

// snapshotInterval is twice the lab's, so that the runs for Figures 7 and 8 keep their logs.
const snapshotInterval = 20

var (
	makePeer  func(ends []*ClientEnd, me int) raft
	lastPart  rune // of the lab, from A to D
	peer      raft // nil until Make has returned
	persister watchedPersister

	submitting  sync.Mutex // Start may block, and two commands must not expect the same index.
	lastApplied int32
	awaited     = map[int32]int32{} // the number of each client's last request to this node
)

// Register sets the student's Make function, and the last part of the lab that it implements.
func Register[Persister, ApplyMsg any, Raft raft](newRaft func([]*ClientEnd, int, *Persister, chan ApplyMsg) Raft, part rune) {
	lastPart = part
	if _, ok := reflect.TypeFor[ApplyMsg]().FieldByName("SnapshotValid"); !ok {
		lastPart = min(part, 'C') // Before 2021, each solution had its own interface for snapshots.
	}
	p := new(Persister)
	persister.watch(reflect.ValueOf(p).Elem())
	makePeer = func(ends []*ClientEnd, me int) raft {
		applyCh := make(chan ApplyMsg)
		go func() {
			for m := range applyCh {
				apply(reflect.ValueOf(m))
			}
		}()
		return newRaft(ends, me, p, applyCh)
	}
}

func startService(id, nodes int32, disk []byte) {
	state.id, state.nodes = id, nodes
	if len(disk) > 0 {
		stateEnd := 4 + binary.LittleEndian.Uint32(disk)
		*persister.state, *persister.snapshot = disk[4:stateEnd:stateEnd], disk[stateEnd:]
		persister.writtenState = string(*persister.state)
		persister.writtenSnapshot = string(*persister.snapshot)
	}
	if len(*persister.snapshot) > 0 {
		restore(*persister.snapshot)
	}

	ends := make([]*ClientEnd, nodes)
	for i := range ends {
		ends[i] = &ClientEnd{int32(i + 1)}
	}
	peer = makePeer(ends, int(id-1))
	state.findFields(reflect.TypeOf(peer), nil)
}

// command is a client's request. The student's code gets it as a string. That string includes the index and the term of
// its entry, so the log can be read without knowing how the student stores them.
type command struct {
	index, term, client, number int32
	text                        string
}

func (c command) String() string {
	return fmt.Sprintf("%d/%d/%d/%d/%s", c.index, c.term, c.client, c.number, c.text)
}

// parseCommand returns the command in a value of an interface type. It fails for the student's own placeholders.
func parseCommand(v reflect.Value) (c command, ok bool) {
	if v = v.Elem(); v.Kind() != reflect.String {
		return c, false
	}
	c.text = v.String()
	for _, field := range [...]*int32{&c.index, &c.term, &c.client, &c.number} {
		digits, rest, found := strings.Cut(c.text, "/")
		if !found {
			return command{}, false
		}
		number, _ := strconv.Atoi(digits)
		*field, c.text = int32(number), rest
	}
	return c, true
}

// submit passes a request to Start. Reads go through the log too.
func submit(c command) {
	if peer != nil && lastPart >= 'B' {
		submitting.Lock()
		defer submitting.Unlock()
		term, _ := peer.GetState()
		submittedAt = now()
		first, entries := state.readLog()
		c.index, c.term = first+int32(len(entries)), int32(term)
		awaited[c.client] = c.number
		// The lab's skeleton returns -1 and true.
		if index, startTerm, isLeader := peer.Start(c.String()); isLeader && index >= 0 {
			if state.log != nil && startTerm == term && index != int(c.index) {
				fail("Start returned index %d, but the command follows index %d in the log. The first command has index 1.", index, c.index-1)
			}
			return
		}
		delete(awaited, c.client)
	}
	parleyRefuse(c.client, c.number, state.knownLeader())
}

// apply handles an ApplyMsg.
func apply(m reflect.Value) {
	if valid := m.FieldByName("SnapshotValid"); valid.IsValid() && valid.Bool() {
		snapshot := m.FieldByName("Snapshot").Bytes()
		index := int(m.FieldByName("SnapshotIndex").Int())
		term := int(m.FieldByName("SnapshotTerm").Int())
		if p, ok := peer.(interface{ CondInstallSnapshot(int, int, []byte) bool }); ok && !p.CondInstallSnapshot(term, index, snapshot) {
			return
		}

		restore(snapshot)
		if index != int(lastApplied) {
			fail("a snapshot on applyCh has SnapshotIndex %d, but it was taken at index %d", index, lastApplied)
		}
		return
	}

	index := int32(m.FieldByName("CommandIndex").Int())
	isToleratedRepeat := lastPart < 'D' && index >= 1 && index <= lastApplied // as in the lab's tests
	if !m.FieldByName("CommandValid").Bool() || isToleratedRepeat {
		return
	}
	if index != lastApplied+1 {
		fail("applied out of order: applyCh delivered index %d, but the service expected index %d", index, lastApplied+1)
	}

	c, _ := parseCommand(m.FieldByName("Command"))
	result := readInput(parleyApply(index, c.client, c.number, c.text))
	lastApplied = index
	state.commit = max(state.commit, index)
	if number, ok := awaited[c.client]; ok && number == c.number {
		delete(awaited, c.client)
		parleyAnswer(c.client, c.number, string(result))
	}

	if p, ok := peer.(interface{ Snapshot(int, []byte) }); ok && lastPart >= 'D' && index%snapshotInterval == 0 {
		p.Snapshot(int(index), append(binary.LittleEndian.AppendUint32(nil, uint32(index)), readInput(parleySave())...))
	}
}

// restore loads a snapshot, which is its index followed by the state machine.
func restore(snapshot []byte) {
	if len(snapshot) < 4 {
		fail("a snapshot on applyCh is empty")
	}
	parleyLoad(string(snapshot[4:]))
	lastApplied = int32(binary.LittleEndian.Uint32(snapshot))
	state.commit = max(state.commit, lastApplied)
	state.snapshotIndex = max(state.snapshotIndex, lastApplied)
}

// watchedPersister connects the lab's persister to the node's disk. It uses the fields, because the methods differ from
// year to year, and students edit them.
type watchedPersister struct {
	state, snapshot               *[]byte
	writtenState, writtenSnapshot string
}

func (p *watchedPersister) watch(v reflect.Value) {
	field := func(name string) *[]byte {
		f := v.FieldByNameFunc(func(s string) bool { return strings.EqualFold(s, name) })
		if f.IsValid() && f.Type() == reflect.TypeFor[[]byte]() {
			return (*[]byte)(f.Addr().UnsafePointer())
		}
		if v.NumField() > 0 && lastPart >= 'C' {
			fail("Parley cannot tell what is saved, because Persister has no field %s of type []byte. Restore the lab's persister.go.", name)
		}
		return new([]byte)
	}
	p.state, p.snapshot = field("raftstate"), field("snapshot")
}

// flush writes what was saved in this step. The write is atomic, as in the lab.
func (p *watchedPersister) flush() {
	if string(*p.state) != p.writtenState || string(*p.snapshot) != p.writtenSnapshot {
		p.writtenState = string(*p.state)
		p.writtenSnapshot = string(*p.snapshot)
		parleyReplace(string(binary.LittleEndian.AppendUint32(nil, uint32(len(p.writtenState)))) + p.writtenState + p.writtenSnapshot)
	}
}
