package catalog_test

import (
	"bytes"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/record"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
	"parley/internal/tier"
)

// A lost promise breaks an invariant only if the node crashes at the right moment and the right messages follow. This
// test needs no such luck: throughout a run, it starts a second node from each node's disk and compares the two. It also
// compares every variable of a node that starts from a rewritten disk with one that starts from the appended records.
func TestSampledARestartKeepsPromises(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		forRandomRuns(t, a.Protocol, tier.Sample[uint64](10, 30), func(t *testing.T, c sim.Config, s scenario.Script) {
			// The World forges a Byzantine node's statements, so they are not on that node's disk.
			s.Actions = slices.DeleteFunc(slices.Clone(s.Actions), func(a scenario.Action) bool { return a.Kind == scenario.Byzantine })
			audits, r := 0, consensus.Rand(s.Setup.Seed)
			c.Algorithm.New = func(config consensus.Config) consensus.Engine {
				restart := func(disk []byte) *auditedNode {
					config.Machine = c.Machine.New()
					n := newAuditedNode(a, config)
					// An hour later, the operating system has flushed the page cache that a killed process left behind.
					n.Step(&consensus.Input{Kind: consensus.InputStart, Now: 3600 * consensus.Second, Disk: disk}, new(consensus.Effects))
					return n
				}
				n := newAuditedNode(a, config)
				n.afterStep = func(in *consensus.Input, out *consensus.Effects, oldDisk []byte) {
					// Large disks are audited less often, so that the cost per step is constant.
					if !out.Replace && in.Kind != consensus.InputKill && r.Below(int64(2+len(n.disk)/32)) > 0 {
						return
					}
					audits++
					restarted := restart(n.disk)
					if err := n.compare(restarted); err != nil {
						t.Fatalf("%v at %v, after a restart: %v", config.ID, in.Now, err)
					}
					if out.Replace && in.Kind != consensus.InputStart {
						old := restart(oldDisk)
						notOnOldDisk, hasNewSnapshot := n.differences(old), restarted.Inspect().FirstIndex > old.Inspect().FirstIndex
						for _, name := range n.differences(restarted) {
							isShortened := hasNewSnapshot && strings.Contains(name, ".log.") // compare has checked what is left
							if !isShortened && !slices.Contains(notOnOldDisk, name) {
								t.Fatalf("%v at %v: the old disk restores %s, but the compacted one does not", config.ID, in.Now, name)
							}
						}
					}
					if len(n.disk) == 0 {
						return
					}
					// An incomplete record makes the node rewrite its disk. Tear either this write or the next one.
					torn := slices.Concat(n.disk, n.disk[:3])
					if !out.Replace && len(out.Write) > 0 && r.Below(2) == 0 {
						torn = n.disk[:len(n.disk)-int(r.Below(int64(len(out.Write))))]
					}
					rewritten, appended := restart(torn).disk, restart(wholeRecords(torn)).disk
					if len(wholeRecords(rewritten)) < len(rewritten) {
						t.Fatalf("%v at %v: a restart leaves a torn record, which hides all later writes", config.ID, in.Now)
					}
					if names := restart(rewritten).differences(restart(appended)); names != nil && len(appended) > 0 {
						t.Fatalf("%v at %v: the rewrite after a torn write changes %v", config.ID, in.Now, names)
					}
				}
				return n
			}
			w, err := sim.New(c)
			if err != nil {
				t.Fatal(err)
			}
			if err := w.Schedule(s.Actions); err != nil {
				t.Fatal(err)
			}
			w.RunUntil(s.Duration, 0)
			if audits == 0 {
				t.Error("no node was restarted")
			}
			_, events := w.Drain()
			for i := range events {
				if e := &events[i]; e.Kind == trace.Violation && !a.Protocol.Invariants[e.Sub].NotGuaranteed {
					t.Error(tracetest.Print(e, a.Protocol, nil))
				}
			}
		})
	}
}

// auditedNode is an engine with a record of what it has written and promised.
type auditedNode struct {
	consensus.Engine
	id        consensus.NodeID
	protocol  *spec.Protocol
	afterStep func(in *consensus.Input, out *consensus.Effects, oldDisk []byte)

	disk       []byte
	terms      map[consensus.Index]consensus.Term // by slot; 0 stands for all slots
	signedTerm consensus.Term                     // of its last signed statement
	accepted   map[consensus.Index]consensus.Note
	registers  map[uint32]auditedRegister
	flushed    consensus.Index // of a volatile log
	replicas   [len(consensus.ReplicaSetNames)]consensus.Note
}

type auditedRegister struct {
	promised consensus.Term
	accepted consensus.Note
}

func newAuditedNode(a spec.Algorithm, c consensus.Config) *auditedNode {
	return &auditedNode{
		Engine: a.New(c), id: c.ID, protocol: a.Protocol, terms: map[consensus.Index]consensus.Term{},
		accepted: map[consensus.Index]consensus.Note{}, registers: map[uint32]auditedRegister{},
	}
}

func (n *auditedNode) Step(in *consensus.Input, out *consensus.Effects) {
	n.Engine.Step(in, out)
	oldDisk := n.disk
	if out.Replace {
		n.disk = nil
	} else if in.Kind == consensus.InputStart {
		n.disk = slices.Clone(in.Disk)
	}
	n.disk = append(n.disk, out.Write...)
	statementRule, signs := n.protocol.Rule(n.protocol.Byzantine.StatementRule)
	for _, note := range out.Notes {
		switch index := consensus.Index(note.A); note.Kind {
		case consensus.NoteTerm:
			n.terms[index] = note.Term
		case consensus.NoteRule:
			if signs && note.Rule == statementRule && consensus.NodeID(note.A) == n.id {
				n.signedTerm = max(n.signedTerm, note.Term)
			}
		case consensus.NoteEntry:
			if note.Sub == 0 || in.Kind == consensus.InputStart { // a value that was only learned may be forgotten
				note.Sub = 0
				n.accepted[index] = note
			}
		case consensus.NoteTruncate:
			maps.DeleteFunc(n.accepted, func(i consensus.Index, _ consensus.Note) bool { return i >= index })
		case consensus.NoteFlush:
			n.flushed = index
		case consensus.NoteReplicas:
			n.replicas[note.Sub] = note
		case consensus.NoteRegister:
			r := n.registers[note.A]
			if note.Sub == consensus.RegisterAccepted {
				r.accepted = note
			}
			if r.promised = max(r.promised, note.Term); r.promised > 0 {
				n.registers[note.A] = r
			}
		}
	}
	if n.afterStep != nil {
		n.afterStep(in, out, oldDisk)
	}
}

// compare returns an error if a node that has started from n's disk lacks something that n has promised.
func (n *auditedNode) compare(restarted *auditedNode) error {
	before, after := n.Inspect(), restarted.Inspect()
	if before.Applied == after.Applied && !slices.Equal(before.Machine, after.Machine) {
		return fmt.Errorf("the data is %v, want %v", after.Machine, before.Machine)
	}
	if before.Vote != after.Vote {
		return fmt.Errorf("the vote or lock is for %v, want %v", after.Vote, before.Vote)
	}
	switch {
	case n.protocol.Store == spec.StoreRegisters: // Promises are per key, and the node's term is only for display.
		if !maps.Equal(n.registers, restarted.registers) {
			return fmt.Errorf("the registers are %+v, want %+v", restarted.registers, n.registers)
		}
		return nil
	case !n.protocol.HasDuty(n.id, spec.Stores) && n.protocol.HasDuty(n.id, spec.Leads): // Others keep its log and its term.
		return nil
	case n.protocol.AllowsDuplicates(): // The master stores only its term, and asks the replicas for the rest.
	case !n.protocol.HasDuty(n.id, spec.Stores):
		if before.Leader != after.Leader || n.replicas != restarted.replicas && !n.protocol.ElectsAppointer() { // Suspicions are not stored.
			return fmt.Errorf("the metadata is %v, want %v", after.Fields, before.Fields)
		}
	case n.protocol.VolatileLog: // A node promises only what it has flushed.
		want := maps.Clone(n.accepted)
		maps.DeleteFunc(want, func(i consensus.Index, _ consensus.Note) bool { return i > n.flushed })
		if !maps.Equal(want, restarted.accepted) || restarted.flushed != n.flushed || after.Commit > before.Commit {
			return fmt.Errorf("the log is %v with %d committed, want the first %d of %v with at most %d",
				after.Entries, after.Commit, n.flushed, before.Entries, before.Commit)
		}
		return nil
	case n.protocol.IsByzantine(): // A node may forget a round in which it has signed nothing, and an undecided block.
		if after.Term < n.signedTerm || after.Commit != before.Commit {
			return fmt.Errorf("the term is %d and the commit index %d, want at least %d and %d", after.Term, after.Commit, n.signedTerm, before.Commit)
		}
		return nil
	}
	// A decision supersedes the promises and acceptances of its slot.
	isDecided := func(i consensus.Index) bool { return i > 0 && i <= after.Commit || slices.Contains(after.Chosen, i) }
	for slot, want := range n.terms {
		if got := restarted.terms[slot]; got < want && !isDecided(slot) {
			return fmt.Errorf("the term or promise for slot %d is %d, want %d", slot, got, want)
		}
	}
	for i, want := range n.accepted {
		if got := restarted.accepted[i]; got != want && i >= after.FirstIndex && !(n.protocol.Store == spec.StoreSlots && isDecided(i)) {
			return fmt.Errorf("entry %d is %+v, want %+v", i, got, want)
		}
	}
	if last := before.FirstIndex + consensus.Index(len(before.Entries)) - 1; restarted.accepted[last+1] != (consensus.Note{}) {
		return fmt.Errorf("the log continues after index %d", last)
	}
	return nil
}

// wholeRecords returns a disk without its torn tail.
func wholeRecords(disk []byte) []byte {
	if len(disk) < record.HeadSize {
		return nil
	}
	size, _ := record.Mark(disk[0]^disk[1]^disk[2]^disk[3]).Read("disk", disk, func(byte, []byte) error { return nil })
	return disk[:size]
}

// differences names the variables in which two engines differ, including unexported ones. An engine exempts a field that
// depends on the number or order of its records with the tag `disk:"-"`.
func (n *auditedNode) differences(other *auditedNode) []string {
	return differences(reflect.ValueOf(n.Engine), reflect.ValueOf(other.Engine))
}

// differences returns the paths of the fields that differ; "" is the value itself. A slice or map counts as one field, and
// nil equals empty.
func differences(a, b reflect.Value) (paths []string) {
	if !a.IsValid() || !b.IsValid() || a.Type() != b.Type() {
		if a.IsValid() || b.IsValid() {
			return []string{""}
		}
		return nil
	}
	if a.Type().Name() == "ResponseBuffer" { // scratch space of a state machine
		return nil
	}
	isEqual := true
	switch a.Kind() {
	case reflect.Func:
	case reflect.Pointer, reflect.Interface:
		if a.Kind() == reflect.Interface || !a.Equal(b) {
			return differences(a.Elem(), b.Elem())
		}
	case reflect.Struct:
		for i := range a.NumField() {
			for _, path := range differences(a.Field(i), b.Field(i)) {
				if field := a.Type().Field(i); field.Tag.Get("disk") != "-" {
					paths = append(paths, "."+field.Name+path)
				}
			}
		}
	case reflect.Slice, reflect.Array:
		if a.Type() == reflect.TypeFor[[]byte]() {
			isEqual = bytes.Equal(a.Bytes(), b.Bytes())
			break
		}
		isEqual = a.Len() == b.Len()
		for i := 0; isEqual && i < a.Len(); i++ {
			isEqual = differences(a.Index(i), b.Index(i)) == nil
		}
	case reflect.Map:
		isEqual = a.Len() == b.Len()
		for i := a.MapRange(); isEqual && i.Next(); {
			isEqual = differences(i.Value(), b.MapIndex(i.Key())) == nil
		}
	default:
		isEqual = a.Equal(b)
	}
	if !isEqual {
		return []string{""}
	}
	return paths
}

// A node leads while it is far behind, accepts a value, and crashes. It still has the value afterwards.
func TestLeaderFarBehindKeepsItsDisk(t *testing.T) {
	const script = `engine multipaxos
nodes 3
clients 4
pace 500/s
latency 1ms
jitter 0s
at 1ms crash n3
at 1ms timeout n1
at 4s crash n1
at 4s restart n3
at 4001ms timeout n3
at 4002ms timeout n3
at 4010ms request c1 via n3: set x 1
at 4030ms crash n3
at 4031ms restart n3
`
	s, err := scenario.ParseFor(script, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(s)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(4031*consensus.Millisecond-1, 0)
	before := len(w.Disk(3))
	w.RunUntil(4040*consensus.Millisecond, 0)
	if after := len(w.Disk(3)); after < before {
		t.Errorf("the disk has %d bytes before the restart, and %d after it", before, after)
	}
}
