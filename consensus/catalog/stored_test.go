package catalog_test

import (
	"encoding/binary"
	"runtime"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/linearizability"
	"parley/consensus/machine/kv"
	"parley/consensus/paxos"
	"parley/consensus/raft"
	"parley/consensus/record"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// A few bytes on a disk of the setup must not stand for a million entries, or for statements that nobody has made.
func TestCostlyDisksAreRefused(t *testing.T) {
	triedEvery := func(gap, records uint32) (disk []byte) {
		for i := range records {
			disk = record.Mark(0x5a).AppendPair(disk, 2, (i+1)*gap, uint32(paxos.Ballot(1, 1)))
		}
		return disk
	}
	firstState := kv.Type().New().(consensus.Saver).Save(new(consensus.Sessions).Save(nil))
	for _, c := range []struct {
		engine string
		disk   []byte
		want   string
	}{
		{"raft", snapshotAt(4096, firstState), ""},
		{"raft", snapshotAt(4097, firstState), "beyond index 4096"},
		{"multipaxos", []byte{1}, ""},
		{"synod", triedEvery(paxos.AheadMax+1, 1), ""},
		{"synod", triedEvery(paxos.AheadMax+2, 1), "empty slots"},
		{"synod", triedEvery(paxos.AheadMax, 2000), "empty slots"},
		{"multipaxos", triedEvery(paxos.AheadMax, 2000), "empty slots"},
		{"tendermint", []byte{1}, "needs the votes"},
	} {
		setup := scenario.Defaults()
		setup.Engine, setup.Disks = c.engine, map[consensus.NodeID][]byte{1: c.disk}
		if _, err := catalog.Config(setup); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s with the disk %.40x: %v, want %q", c.engine, c.disk, err, c.want)
		}
		// A link is printed as a script before anybody tries to run it.
		if n := allocated(func() { scenario.Script{Setup: setup}.StringFor(catalog.Known()) }); n > 16<<20 {
			t.Errorf("%s with the disk %.40x: printing it takes %d MiB", c.engine, c.disk, n>>20)
		}
	}
}

// No record of any kind and size makes a node of Paxos allocate the slots up to a high number.
func TestNoRecordHidesAHighSlot(t *testing.T) {
	const mark = record.Mark(0x5a)
	pair, _ := binary.Append(nil, binary.LittleEndian, []uint32{1 << 20, uint32(paxos.Ballot(1, 1))})
	setup := scenario.Defaults()
	setup.Engine = "multipaxos"
	for kind := range byte(16) {
		for padding := range 16 {
			payload := slices.Concat(pair, make([]byte, padding))
			setup.Disks = map[consensus.NodeID][]byte{1: record.Close(append(mark.Open(nil, kind, len(payload)), payload...), 0)}
			if n := allocated(func() { _, _ = catalog.Config(setup) }); n > 16<<20 {
				t.Fatalf("the disk %x takes %d MiB", setup.Disks[1], n>>20)
			}
		}
	}
}

// A state machine relies on its invariants, and Load does not check all of them. So no setup may make up its state.
func TestMadeUpStatesAreRefused(t *testing.T) {
	config := func(machine string, state []byte) error {
		setup := scenario.Defaults()
		setup.Machine, setup.Disks = machine, map[consensus.NodeID][]byte{1: snapshotAt(1, append(new(consensus.Sessions).Save(nil), state...))}
		_, err := catalog.Config(setup)
		return err
	}
	if config("files", []byte{1, 0, 0, 0, 0}) == nil {
		t.Error("a file without a name is accepted")
	}
	for _, m := range machines(t) {
		if err := config(m.Info.Name, m.New().(consensus.Saver).Save(nil)); err != nil {
			t.Errorf("the first state of %s: %v", m.Info.Name, err)
		}
		changed := m.New().(consensus.Saver)
		changed.Apply([]byte(strings.NewReplacer("{name}", "ada", "{n}", "1").Replace(m.Info.MemberWrites[0])))
		if config(m.Info.Name, changed.Save(nil)) == nil {
			t.Errorf("another state of %s is accepted", m.Info.Name)
		}
	}
}

// snapshotAt returns a disk of Raft with a snapshot.
func snapshotAt(index uint32, state []byte) []byte {
	disk := raft.Disk{Term: 1}.Encode()
	snapshot, _ := binary.Append(nil, binary.LittleEndian, []uint32{index, 1, 0})
	snapshot = append(snapshot, state...)
	return record.Close(append(record.Mark(0xa5).Open(disk, 5, len(snapshot)), snapshot...), len(disk))
}

// allocated returns how many bytes a function allocates.
func allocated(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

// The log editor and printed scripts decode disks, and must be able to encode the result again.
func TestDecodedDisksCanBeEncoded(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		entry := consensus.Entry{Term: spec.BallotsPerRound + 1, Client: consensus.ClientFirst, Seq: 1, Command: []byte("set x 1")}
		disk, err := a.EncodeDisk(spec.Disk{Term: entry.Term, Log: []consensus.Entry{entry}})
		if err != nil || a.Protocol.Store != spec.StoreLog {
			continue
		}
		if again, err := a.EncodeDisk(catalog.Known().DecodeDisk(a.Protocol.Name, disk)); string(again) != string(disk) {
			t.Errorf("%s: disk %x became %x: %v", a.Protocol.Name, disk, again, err)
		}
	}
}

func TestReadingAStoredValueIsLinearizable(t *testing.T) {
	for engine, term := range map[string]string{"raft": "1", "zab": "1", "multipaxos": "1.n1"} {
		entry := ": " + term + " set x old\n"
		s, err := scenario.ParseFor("engine "+engine+"\nnodes 3\nlog n1"+entry+"log n2"+entry+"at 600ms request c1: get x\n", catalog.Known())
		if err != nil {
			t.Fatal(err)
		}
		w, err := catalog.Start(s)
		if err != nil {
			t.Fatal(err)
		}
		monitor, response := linearizability.NewMonitor(w), ""
		w.RunUntil(consensus.Second, 0)
		_, events := w.Drain()
		for i, e := range events {
			monitor.Observe(&e, uint32(i))
			if e.Kind == trace.Response {
				response = w.Text(e.TextID())
			}
		}
		monitor.CheckPending()
		if violated := monitor.Violations(); response != "old" || violated != nil {
			t.Errorf("%s: the read returned %q; violated: %v", engine, response, violated)
		}
	}
}
