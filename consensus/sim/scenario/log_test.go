package scenario_test

import (
	"encoding/hex"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/raft"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// A log line gives the same bytes as the engine's own encoding.
func TestLogLinesDescribeDisks(t *testing.T) {
	s, err := scenario.ParseFor("log n1 term 3 vote n5: 1 set x 1 | 2 | 2 \"set y a\\x7cb\"\nlog n2 term 4\nlog n3: 2 set y 2\n", catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	c := consensus.Client(9)
	for id, want := range map[consensus.NodeID]raft.Disk{
		1: {Term: 3, Vote: 5, Log: []consensus.Entry{
			{Term: 1, Client: c, Seq: 101, Command: []byte("set x 1")}, {Term: 2}, {Term: 2, Client: c, Seq: 203, Command: []byte("set y a|b")}}},
		2: {Term: 4},
		3: {Term: 2, Log: []consensus.Entry{{Term: 2, Client: c, Seq: 201, Command: []byte("set y 2")}}},
	} {
		if got := string(s.Setup.Disks[id]); got != string(want.Encode()) {
			t.Errorf("the disk of %s is %x, want %x", id, got, want.Encode())
		}
	}
	if again, err := scenario.ParseCanonical(s.String()); err != nil || again.String() != s.String() {
		t.Errorf("the canonical form cannot be read without the engine: %v", err)
	}
}

// A script for people describes disks in words, unless only their bytes say what they hold.
func TestDisksAreWrittenInWords(t *testing.T) {
	for engine, lines := range map[string]string{
		"raft":           "log n1 term 3 vote n5: 1 set x 1 | 2 | 2 \"set y a\\x7cb\"\nlog n2 term 4\n",
		"multipaxos":     "log n1 ballot 2.n2: 1.n1 set x 1 | 2.n2 set x 2\n",
		"synod":          "log n1 ballot 2.n2: 1.n1 set x 1 | 2.n2 set x 2\n",
		"primary-backup": "log n1 view 2.n2: 1.n1 set x 1 | 2.n2 \"\"\n",
	} {
		s, err := scenario.ParseFor("engine "+engine+"\n"+lines, catalog.Known())
		if err != nil {
			t.Fatal(err)
		}
		if text := s.StringFor(catalog.Known()); !strings.HasSuffix(text, "\n"+lines) {
			t.Errorf("%s: %q is written as\n%s", engine, lines, text)
		}
	}
	for _, stored := range []string{"stored n1 00ff\n", "stored n1 " + hex.EncodeToString(raft.Disk{Term: 2, Log: []consensus.Entry{{Term: 1, Client: consensus.Client(1), Seq: 7, Command: []byte("set x 1")}}}.Encode())} {
		s, err := scenario.ParseFor(stored, catalog.Known())
		if err != nil {
			t.Fatal(err)
		}
		if text := s.StringFor(catalog.Known()); text != s.String() {
			t.Errorf("%s is written as\n%s", stored, text)
		}
	}
}

// Every engine starts from a log that a script describes, and goes on with it.
func TestEveryEngineStartsFromALogLine(t *testing.T) {
	for engine, line := range map[string]string{
		"raft":           "log n1 term 2: 1 set x 1 | 2 set x 2",
		"multipaxos":     "log n1 ballot 2.n2: 1.n1 set x 1 | 2.n2 set x 2",
		"synod":          "log n1 ballot 2.n2: 1.n1 set x 1 | 2.n2 set x 2",
		"primary-backup": "log n1 view 2.n2: 1.n1 set x 1 | 2.n2 set x 2",
	} {
		nodes := line + "\n" + strings.Replace(line, "n1", "n2", 1) + "\n" + strings.Replace(line, "n1", "n3", 1)
		s, err := scenario.ParseFor("engine "+engine+"\nnodes 3\n"+nodes+"\nat 3s request c1: get x\n", catalog.Known())
		if err != nil {
			t.Errorf("%s: %v", engine, err)
			continue
		}
		told := map[string]bool{}
		s.Setup.VisitStoredCommands(func(_ consensus.NodeID, _ uint32, command string) { told[command] = true })
		if len(told) != 2 || !told["set x 1"] || !told["set x 2"] {
			t.Errorf("%s: the disks hold the commands %v", engine, told)
		}
		c, err := catalog.Config(s.Setup)
		if err != nil {
			t.Fatal(err)
		}
		w, err := sim.New(c)
		if err == nil {
			err = w.Schedule(s.Actions)
		}
		if err != nil {
			t.Fatal(err)
		}
		response := ""
		for done := false; !done; {
			done = w.RunUntil(6*consensus.Second, 10_000)
			_, events := w.Drain()
			for _, e := range events {
				switch e.Kind {
				case trace.Response:
					response = w.Text(e.D)
				case trace.Violation:
					t.Errorf("%s: %s is broken", engine, w.Protocol().Invariants[e.Sub].ID)
				}
			}
		}
		if response != "2" {
			t.Errorf("%s answers %q, want 2", engine, response)
		}
	}
}

func TestLogLinesAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"log c1: 1 set x 1":                               `line 1: "log c1: 1 set x 1": clients have no log`,
		"log n9: 1 set x 1":                               `line 1: "log n9: 1 set x 1": there are 5 nodes, n1 to n5`,
		"log n1: 1 set x 1\nlog n1: 1 set x 1":            `line 2: "log n1: 1 set x 1": log n1 is already set on line 1`,
		"log n1: 1 set x 1\nstored n1 0a":                 `line 1: "log n1: 1 set x 1": the disk of n1 is already set by a stored line`,
		"log n1 1 set x 1":                                `write the node's term and vote before the colon, not "1 set x 1"; for example: log n1 term 3: 3 set x 1`,
		"log n1: set x 1":                                 `"set" is not a whole number; the term must be 1 to 100000`,
		"log n1: 1 set x 1 |":                             `expected a term, for example 3`,
		"log n1: 2 set x 1 | 1 set x 2":                   `terms in a log never decrease, but entry 2 has a lower one than the entry before it`,
		"log n1 term 1: 2 set x 1":                        `the node's term must be at least 2, as in its log`,
		"log n1 term 1 vote n6":                           `there are 5 nodes, n1 to n5`,
		"log n1 vote n2":                                  `a vote belongs to a term; write for example: log n1 term 3 vote n2`,
		"clients 32\nlog n1: 1 set x 1":                   `line 2: "log n1: 1 set x 1": with a log line, a run can have at most 31 clients`,
		"engine synod\nlog n1: 1 set x 1":                 `"1" is not a ballot; write for example 3.n1`,
		"engine synod\nlog n1: 1.c1 set x 1":              `"1.c1" is not a ballot`,
		"engine primary-backup\nlog n1 view 1.n1 vote n2": `this design stores no votes`,
		"engine synod\nlog n1 ballot 1.n1 vote n2":        `a Paxos node stores promises, not votes`,
		"engine primary-backup\nlog n1: 1.n1":             `this design has no entries without a command`,
		"log n1: " + strings.Repeat("1 a|", 99) + "1 a":   `a log line can have at most 99 entries`,
	} {
		if _, err := scenario.ParseFor(text, catalog.Known()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
	if _, err := scenario.ParseCanonical("log n1: 1 set x 1"); err == nil || !strings.Contains(err.Error(), "a log line works only with the engine that the script names") {
		t.Errorf("without the engine: %v", err)
	}
}

// A later ballot may propose a value again, and may fill an earlier slot.
func TestInALogOfSlotsARequestIsKnownByItsSlotAndCommand(t *testing.T) {
	s, err := scenario.ParseFor("engine multipaxos\nnodes 3\nlog n1: 2.n1 get x | 1.n1 get x\nlog n2: 3.n2 get x\nlog n3: 3.n2 get y", catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	var seqs []uint32
	s.Setup.VisitStoredCommands(func(_ consensus.NodeID, seq uint32, _ string) { seqs = append(seqs, seq) })
	if len(seqs) != 4 || seqs[0] == seqs[1] || seqs[0] != seqs[2] || seqs[0] == seqs[3] {
		t.Errorf("the requests have the numbers %v", seqs)
	}
}

func TestTheLongestLogLineIsWrittenBackBesideTheMostClients(t *testing.T) {
	line := "log n1 term 1: " + strings.Repeat("1 a | ", 98) + "1 a\n"
	s, err := scenario.ParseFor("clients 31\n"+line, catalog.Known())
	if err != nil || !strings.HasSuffix(s.StringFor(catalog.Known()), line) {
		t.Errorf("%v\n%s", err, s.StringFor(catalog.Known()))
	}
}
