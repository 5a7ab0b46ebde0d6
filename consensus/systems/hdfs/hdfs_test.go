package hdfs

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/files"
)

// The NameNodes and JournalNodes of a cluster.
const a, b, j1, j2, j3 consensus.NodeID = 2, 3, 4, 5, 6

// cluster has manual failover. Time stands still, and a call that gets no response times out once all is quiet.
type cluster struct {
	*testing.T
	engines [j3 + 1]consensus.Engine // nil while a node is down
	disks   [j3 + 1][]byte
	counter uint32

	loses     func(m *consensus.Message) bool
	delivered []consensus.Message
	reply     string
}

// newCluster returns a cluster in which a is active, and has created /a at txid 2.
func newCluster(t *testing.T) *cluster {
	c := &cluster{T: t}
	c.cutOff()
	c.restart(a, b, j1, j2, j3)
	c.operate(a, opActivate)
	c.ask(a, "mkdir /a", "ok")
	return c
}

func (c *cluster) restart(ids ...consensus.NodeID) {
	for _, id := range ids {
		c.counter++
		m, settings := files.Type(), consensus.Settings{Options: []int64{optAutomaticFailover: 0}}
		c.engines[id] = newNode(consensus.Config{
			ID: id, Nodes: consensus.FirstNodes(int(j3)), Seed: uint64(c.counter), Settings: settings, Machine: m.New(), Info: m.Info,
		})
		c.run(id, consensus.Input{Kind: consensus.InputStart, Disk: c.disks[id]})
	}
}

func (c *cluster) cutOff(ids ...consensus.NodeID) {
	c.loses = func(m *consensus.Message) bool { return slices.Contains(ids, m.To) }
}

// alsoLose loses the messages of one kind to some nodes, until the next cutOff.
func (c *cluster) alsoLose(kind consensus.MessageKind, ids ...consensus.NodeID) {
	loses := c.loses
	c.loses = func(m *consensus.Message) bool { return loses(m) || m.Kind == kind && slices.Contains(ids, m.To) }
}

func (c *cluster) step(id consensus.NodeID, in consensus.Input) []consensus.Message {
	var out consensus.Effects
	c.engines[id].Step(&in, &out)
	if out.Replace {
		c.disks[id] = nil
	}
	if c.disks[id] = append(c.disks[id], out.Write...); out.Halts {
		c.engines[id] = nil
	}
	for _, r := range out.Replies {
		if c.reply = string(r.Result); r.Status != consensus.StatusDone {
			c.reply = protocol.StatusText(r.Status)
		}
	}
	return out.Messages
}

func (c *cluster) run(id consensus.NodeID, in consensus.Input) {
	for queue := c.step(id, in); len(queue) > 0; queue = queue[1:] {
		if m := queue[0]; c.engines[m.To] != nil && !c.loses(&m) {
			c.delivered = append(c.delivered, m)
			queue = append(queue, c.step(m.To, consensus.Input{Kind: consensus.InputMessage, Message: m})...)
		}
	}
	if n, ok := c.engines[id].(*nameNode); ok && n.timedSerial != 0 {
		c.run(id, consensus.Input{Kind: consensus.InputTimer, Timer: callTimer})
	}
}

func (c *cluster) operate(id consensus.NodeID, kind uint8) {
	c.run(id, consensus.Input{Kind: consensus.InputOperations, Operations: []consensus.Operation{{Kind: kind}}})
}

// failOver restarts a NameNode and makes it active.
func (c *cluster) failOver(id consensus.NodeID) {
	c.restart(id)
	c.operate(id, opActivate)
}

// exits is the reply of a NameNode that exits.
const exits = "disconnected"

func (c *cluster) ask(id consensus.NodeID, command, want string) {
	c.Helper()
	c.counter, c.reply = c.counter+1, ""
	r := consensus.Request{Client: consensus.ClientFirst, Seq: c.counter, Command: []byte(command)}
	c.run(id, consensus.Input{Kind: consensus.InputRequest, Request: r})
	if c.reply != want || (c.engines[id] == nil) != (want == exits) {
		c.Fatalf("%s at %v: got %q, want %q", command, id, c.reply, want)
	}
}

// wantSegments takes the segments of each journal. A question mark follows those that are not finalized.
func (c *cluster) wantSegments(want ...string) {
	c.Helper()
	var got []string
	for _, e := range c.engines[j1:] {
		var names []string
		for _, s := range e.(*journal).segments {
			names = append(names, fmt.Sprint(s.first, "-", s.last, map[bool]string{false: "?"}[s.isFinalized]))
		}
		got = append(got, strings.Join(names, " "))
	}
	if !slices.Equal(got, want) {
		c.Fatalf("the segments are %q, want %q", got, want)
	}
}

func (c *cluster) wantError(text string) {
	c.Helper()
	if !slices.ContainsFunc(c.delivered, func(m consensus.Message) bool { return describe(m)[0].Value == text }) {
		c.Fatalf("no journal said %q", text)
	}
}

func TestAFencedNameNodeReadsButCannotWrite(t *testing.T) {
	c := newCluster(t)
	c.ask(b, "list /", "StandbyException")
	c.failOver(b)
	c.ask(b, "mkdir /b", "ok")
	c.ask(a, "list /", "a")
	c.ask(a, "mkdir /c", exits)
	c.wantError("IPC's epoch 1 is less than the last promised epoch 2")
	c.ask(b, "list /", "a b")
	c.wantSegments("1-2 3-4?", "1-2 3-4?", "1-2 3-4?")
}

func TestAnEpochIsPromisedOnce(t *testing.T) {
	c := newCluster(t)
	var out consensus.Effects
	rival := node{id: b, epoch: 1}
	rival.send(j1, message{kind: kindNewEpoch}, &out)
	c.run(j1, consensus.Input{Kind: consensus.InputMessage, Message: out.Messages[0]})
	c.wantError("Proposed epoch 1 <= last promise 1")
}

// HDFS-3726.
func TestARollingRestartNeedsRolls(t *testing.T) {
	for rolls, want := range map[bool]string{false: exits, true: "ok"} {
		c := newCluster(t)
		c.restart(j2)
		c.ask(a, "mkdir /b", "ok")
		c.wantError("Can't write, no segment open")
		if rolls {
			c.operate(a, opRoll)
			c.wantSegments("1-4 5-5?", "1-2? 5-5?", "1-4 5-5?")
		}
		c.cutOff(j3)
		c.ask(a, "mkdir /c", want)
	}
}

func TestAJournalIsSkippedEvenIfOnlyItsResponseWasLost(t *testing.T) {
	c := newCluster(t)
	c.loses = func(m *consensus.Message) bool { return m.From == j2 }
	c.ask(a, "mkdir /b", "ok")
	c.cutOff()
	c.ask(a, "mkdir /c", "ok")
	c.wantSegments("1-4?", "1-3?", "1-4?")
}

func TestAFailedWriteMayAppear(t *testing.T) {
	for absent, want := range map[consensus.NodeID]string{j1: "a", j3: "a b"} {
		c := newCluster(t)
		c.cutOff(j2, j3)
		c.ask(a, "mkdir /b", exits)
		c.cutOff(absent)
		c.failOver(b)
		c.ask(b, "list /", want)
	}
}

// The schedule is that of Hadoop's test of a recovery after an incomplete one.
func TestAnEarlierRecoveryBeatsALongerCopy(t *testing.T) {
	for absent, want := range map[consensus.NodeID][]string{j1: {"1-4", "1-4 5-5?", "1-4 5-5?"}, j2: {"1-4 5-5?", "1-4?", "1-4 5-5?"}} {
		c := newCluster(t)
		c.ask(a, "mkdir /b", "ok")
		c.cutOff(j1)
		c.ask(a, "mkdir /c", "ok")
		c.cutOff(j1, j2)
		c.ask(a, "mkdir /d", exits)
		c.wantSegments("1-3?", "1-4?", "1-5?")
		c.cutOff(j3)
		c.alsoLose(kindFinalize, j2)
		c.failOver(b)
		c.wantSegments("1-4", "1-4?", "1-5?")
		c.restart(j1, j2, j3)
		c.cutOff(absent)
		c.failOver(a)
		c.wantSegments(want...)
	}
}

// The schedule is like that of Hadoop's test that the newer version of a segment wins.
func TestANewerWriterBeatsAnEarlierRecovery(t *testing.T) {
	c := newCluster(t)
	c.alsoLose(kindJournal, j2, j3)
	c.failOver(b)
	c.cutOff()
	c.alsoLose(kindAccept, j2, j3)
	c.failOver(b)
	c.cutOff(j1)
	c.failOver(b)
	c.ask(b, "mkdir /b", "ok")
	c.wantSegments("1-2 3-3?", "1-2 3-4?", "1-2 3-4?")
	c.restart(j1, j2, j3)
	c.cutOff(j3)
	c.failOver(a)
	c.ask(a, "list /", "a b")
}

func TestAStandbyReadsFinalizedSegmentsAcrossHoles(t *testing.T) {
	c := newCluster(t)
	for _, absent := range []consensus.NodeID{j1, j2, j1} {
		c.restart(absent)
		c.operate(a, opRoll)
	}
	c.ask(a, "mkdir /b", "ok")
	c.wantSegments("1-2? 4-5 6-6? 8-9?", "1-3 4-4? 6-7 8-9?", "1-3 4-5 6-7 8-9?")
	c.cutOff(j3)
	c.run(b, consensus.Input{Kind: consensus.InputTimer, Timer: tailTimer})
	if applied := c.engines[b].Inspect().Applied; applied != 7 {
		t.Errorf("it has applied %d edits, want 7", applied)
	}
}

func TestAFullSegmentIsRolled(t *testing.T) {
	c := newCluster(t)
	for i := range segmentMax {
		c.ask(a, fmt.Sprint("mkdir /a/", i), "ok")
	}
	c.failOver(b)
	const want = "1-512 513-516 517-517?"
	c.wantSegments(want, want, want)
}

func TestOldCallsChangeNothingAfterARestart(t *testing.T) {
	c := newCluster(t)
	c.failOver(b)
	for _, m := range c.delivered {
		c.restart(j1, j2, j3)
		c.run(m.To, consensus.Input{Kind: consensus.InputMessage, Message: m})
		c.wantSegments("1-2 3-3?", "1-2 3-3?", "1-2 3-3?")
	}
}

func TestDamagedMessagesCauseNoPanic(t *testing.T) {
	c, r := newCluster(t), consensus.Rand(1)
	c.loses = func(m *consensus.Message) bool {
		for range 300 {
			damaged := *m
			damaged.Data = slices.Clone(m.Data)
			damaged.Data[r.Below(int64(len(m.Data)))] = byte(r.Below(8))
			if r.Below(3) == 0 {
				damaged.Kind, damaged.From = consensus.MessageKind(r.Below(int64(kindEnd)+1)), consensus.NodeID(r.Below(8))
			}
			describe(damaged)
			e := c.engines[m.To].Clone()
			e.Step(&consensus.Input{Kind: consensus.InputMessage, Message: damaged}, new(consensus.Effects))
			e.Inspect()
		}
		return false
	}
	c.restart(j1)
	c.ask(a, "mkdir /b", "ok")
	c.failOver(b)
	c.ask(b, "list /", "a b")
}
