package paxos

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/record"
)

func someDisks() []Disk {
	return []Disk{
		{},
		{Promised: b(3, 2)},
		{Acceptors: nodes(5), Phase1: 4, Phase2: 2},
		{Promised: b(7, 1), Slots: []Slot{
			{Accepted: withBallot(x, b(1, 1)), Chosen: true},
			{},
			{Accepted: withBallot(noop, b(2, 1))},
			{Accepted: entry(b(7, 1), 32, 1<<31, strings.Repeat("v", consensus.CommandMax))},
		}},
		{Acceptors: consensus.SetOf(1, 99, 100), Phase1: 2, Phase2: 2, Slots: []Slot{
			{Promised: b(2, 2), Accepted: withBallot(y, b(1, 3))},
			{Promised: b(1, 100), LastTried: b(4, 100)},
			{LastTried: b(RoundMax, 100)},
		}},
		{Fence: Fence{SlotMax, b(1, 1)}, Snapshot: Snapshot{SlotMax - 1, []byte{1}}, Slots: []Slot{{Accepted: withBallot(x, b(1, 1))}}},
		{Fence: Fence{9, b(3, 2)}, Snapshot: Snapshot{9000, make([]byte, 70_000)}, Slots: []Slot{{}, {Accepted: withBallot(x, b(3, 2))}}},
	}
}

// same compares disks. An empty command equals a nil one.
func same(a, b Disk) bool {
	for _, d := range []*Disk{&a, &b} {
		d.Slots = append([]Slot(nil), d.Slots...)
		for i := range d.Slots {
			if len(d.Slots[i].Accepted.Command) == 0 {
				d.Slots[i].Accepted.Command = nil
			}
		}
	}
	return reflect.DeepEqual(a, b)
}

func TestDiskEncodesAndDecodes(t *testing.T) {
	for i, d := range someDisks() {
		got, err := decodeDisk(d.Encode())
		if err != nil || !same(got, d) {
			t.Errorf("disk %d: %v\n got %+v\nwant %+v", i, err, got, d)
		}
	}
}

func TestTornTailIsIgnored(t *testing.T) {
	d := someDisks()[3]
	whole := d.Encode()
	d.Slots = d.Slots[:3]
	before := d.Encode()
	for cut := len(before); cut < len(whole); cut++ {
		got, good, err := readDisk(whole[:cut], AheadMax)
		if err != nil || good != len(before) || !same(got, d) {
			t.Fatalf("cut at byte %d: %v, %d good bytes, %+v", cut, err, good, got)
		}
	}
	unwritten := append([]byte(nil), whole...)
	clear(unwritten[len(before)+20:])
	if got, good, err := readDisk(unwritten, AheadMax); err != nil || good != len(before) || !same(got, d) {
		t.Errorf("a last record of zeros: %v, %d good bytes", err, good)
	}
}

func TestDamageIsReported(t *testing.T) {
	whole := someDisks()[3].Encode()
	first := appendBallotRecord(nil, recordPromise, 0, b(7, 1))
	for i := range first {
		bad := append([]byte(nil), whole...)
		bad[i] ^= 0x40
		got, err := decodeDisk(bad)
		if err == nil || !strings.Contains(err.Error(), "at byte 0") || len(got.Slots) != 0 {
			t.Errorf("byte %d damaged: %v, %+v", i, err, got)
		}
	}
	for _, alg := range algorithms {
		h := prepareHand(t, alg, 3)
		bad := append([]byte(nil), whole...)
		bad[len(first)+record.HeadSize] ^= 1
		h.disks[1] = bad
		h.ref.asked(consensus.Request{Client: x.Client, Seq: x.Seq, Command: x.Command})
		h.start(1)
		h.wantFired(1, ruleRestart, restartDamaged)
		h.crash(1)
		h.start(1) // it was repaired
		h.wantFired(1, ruleRestart, restartWhole)
	}
}

func TestSenselessRecordsAreReported(t *testing.T) {
	far := entry(b(1, 1), 1, 1, "x")
	stranger := withBallot(consensus.Entry{Client: 3, Seq: 1}, b(1, 1))
	numbered := withBallot(consensus.Entry{Seq: 4}, b(1, 1))
	long := entry(b(1, 1), 1, 1, strings.Repeat("v", consensus.CommandMax+1))
	for name, record := range map[string][]byte{
		"no ballot":               appendBallotRecord(nil, recordPromise, 0, 0),
		"a ballot without round":  appendBallotRecord(nil, recordPromise, 0, 5),
		"a ballot beyond all":     appendBallotRecord(nil, recordPromise, 0, BallotMax),
		"no slot":                 appendBallotRecord(nil, recordTried, 0, b(1, 1)),
		"a slot beyond all":       appendBallotRecord(nil, recordPromise, SlotMax+1, b(1, 1)),
		"a slot too far ahead":    diskMark.AppendEntry(nil, recordAccept, AheadMax+2, &far),
		"a snapshot of no slot":   Disk{Snapshot: Snapshot{0, []byte{1}}}.Encode(),
		"a snapshot past SlotMax": Disk{Snapshot: Snapshot{SlotMax + 1, []byte{1}}}.Encode(),
		"a stranger's value":      diskMark.AppendEntry(nil, recordAccept, 1, &stranger),
		"a numbered no-op":        diskMark.AppendEntry(nil, recordChosenValue, 1, &numbered),
		"a value too long":        diskMark.AppendEntry(nil, recordAccept, 1, &long),
		"nothing that was chosen": appendBallotRecord(nil, recordChosenBallot, 1, b(1, 1)),
		"impossible quorums":      appendQuorums(nil, quorums{nodes(3), 4, 1}),
		"quorums of nobody":       appendQuorums(nil, quorums{nodes(0), 0, 0}),
		"an empty phase 2 quorum": appendQuorums(nil, quorums{nodes(3), 3, 0}),
		"an empty phase 1 quorum": appendQuorums(nil, quorums{nodes(3), 0, 3}),
		"a long promise":          diskMark.AppendEntry(nil, recordPromise, 1, &far),
		"a short value":           appendBallotRecord(nil, recordAccept, 1, b(1, 1)),
		"an unknown kind":         appendBallotRecord(nil, 9, 1, b(1, 1)),
		"a short one":             record.Close(append(diskMark.Open(nil, recordPromise, 3), 1, 2, 3), 0),
	} {
		if _, err := decodeDisk(record); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
	if d, err := decodeDisk(diskMark.AppendEntry(nil, recordAccept, AheadMax+1, &far)); err != nil || len(d.Slots) != AheadMax+1 {
		t.Errorf("the last slot that is not too far ahead: %v", err)
	}
}

// Any bytes can be on a disk. Reading them ends, the result can be written and read again,
// and both engines start with it.
func FuzzDisk(f *testing.F) {
	// What the fuzzer has found is not kept in testdata/fuzz, where a stray file such as .DS_Store fails the test.
	f.Add([]byte("\a\b\x00U\xbc\x02\x00\x00\x01\x00\x01\x00\xce\xfb\xb1\x97"))
	for _, d := range someDisks() {
		f.Add(d.Encode())
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		d, good, err := readDisk(b, AheadMax)
		if good > len(b) || err == nil && good < len(b)-(1<<16) {
			t.Fatalf("%d good bytes of %d, %v", good, len(b), err)
		}
		again, err := decodeDisk(d.Encode())
		if err != nil || !same(again, d) {
			t.Fatalf("%v\n got %+v\nwant %+v", err, again, d)
		}
		if !bytes.Equal(again.Encode(), d.Encode()) {
			t.Fatal("two encodings of one disk")
		}
		for _, alg := range algorithms {
			e := alg.New(consensus.Config{ID: 1, Nodes: nodes(3), Machine: &journal{}, Settings: consensus.Settings{Options: alg.Protocol.Defaults()}})
			var out consensus.Effects
			e.Step(&consensus.Input{Kind: consensus.InputStart, Disk: b}, &out)
			e.Inspect()
		}
	})
}

func decodeDisk(b []byte) (Disk, error) {
	d, _, err := readDisk(b, AheadMax)
	return d, err
}
