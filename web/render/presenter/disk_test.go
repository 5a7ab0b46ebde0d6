package presenter_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/scene"
	"parley/web/render/text/inspect"
	"parley/web/render/text/shape"
	"parley/web/texts"
)

// Nodes crash one at a time under load. What each shows while it is down is compared with what it loads from its disk.
func TestLostDataIsNeverLabeledOnDisk(t *testing.T) {
	setups := map[string]bool{ // whether some crash must lose data that was shown
		"engine raft\noption parallel-write on": true,
	}
	for _, name := range []string{"raft", "synod", "multipaxos"} {
		setups["engine "+name+"\noff "+name+".persist-before-reply"] = true
	}
	for _, a := range catalog.Algorithms() {
		setups["engine "+a.Protocol.Name] = a.Protocol.Store == spec.StoreBlocks
	}
	for setup, mustLose := range setups {
		t.Run(setup, func(t *testing.T) {
			var script strings.Builder
			script.WriteString(setup + "\nclients 3\npace 100/s\ndisk 20ms\npatience 200ms\ntorn 30%\nfor 9s\n")
			nodeCount := viewtest.Open(t, setup).Run.Setup.Nodes
			for i := range 15 {
				fmt.Fprintf(&script, "at %[1]dms crash n%[3]d\nat %[2]dms restart n%[3]d\n", 1000+503*i, 1005+503*i, 1+i%nodeCount)
			}
			if losses := checkRestarts(t, script.String()); mustLose && losses == 0 {
				t.Error("no crash loses data")
			}
		})
	}
	_, script, _ := library.Find("zab-without-durable-before-ack")
	if checkRestarts(t, script) == 0 {
		t.Error("no crash loses Zab's history")
	}
}

// checkRestarts checks the labels before each restart of a run, and returns how many nodes come back with less than they showed.
func checkRestarts(t *testing.T, script string) (losses int) {
	sim := viewtest.Open(t, script).Until(9 * consensus.Second)
	run := sim.Run
	for boot := range run.Len() {
		e := run.Event(boot)
		if e.Kind != trace.Boot || e.T == 0 {
			continue
		}
		_, loaded := run.StepEvents(sim.Find(boot, func(o *trace.Event) bool { return o.Node == e.Node && view.IsEffect(o.Kind) }))
		shown, kept := storedCells(run, boot, e.Node), storedCells(run, loaded, e.Node)
		hasLost := slices.ContainsFunc(shown, func(cell string) bool { return !slices.Contains(kept, cell) })
		if hasLost {
			losses++
		}
		waitsForDisk := len(run.Setup.RulesOff)+len(run.Setup.Options) == 0
		if run.MayShowLostData(loaded, e.Node) || waitsForDisk && run.HasLostWrite(boot, e.Node) {
			t.Errorf("%v: the state of %v is on its disk, but is called lost", e.T, e.Node)
		}
		for _, code := range texts.Codes() {
			run.SetLanguage(texts.For(code))
			if hasLost {
				checkNoDiskLabel(t, run, boot, e.Node)
			}
		}
	}
	return losses
}

// storedCells describes the entries or registers that a node shows.
func storedCells(run *view.Run, eventCount int, id consensus.NodeID) (cells []string) {
	m := shape.Moment{Run: run, Cursor: run.CursorAfter(eventCount), State: run.State(eventCount)}
	n := m.State.Node(id)
	for i := shape.Of(run).Len(m, n); i > 0; i-- {
		if c := shape.Of(run).Cell(m, n, i); c.HasEntry {
			cells = append(cells, fmt.Sprint(i, c.Client, c.Seq, c.Hash))
		}
	}
	return cells
}

// checkNoDiskLabel checks the pictures and the inspector of a node that is down.
func checkNoDiskLabel(t *testing.T, run *view.Run, eventCount int, id consensus.NodeID) {
	at := run.CursorAfter(eventCount)
	stages := []scenario.Stage{scenario.NodeStage(id)}
	if down := run.State(eventCount).NodesWhere(func(n *trace.Node) bool { return !n.Up }); down.Len() == 1 {
		stages = append(stages, scenario.StageRing, scenario.StageRows)
	}
	var labels []string
	for _, stage := range stages {
		for _, s := range scene.Draw("ring", view.Scene{Run: run, Cursor: at, Stage: stage}, 1000, 700).Shapes {
			labels = append(labels, s.Text)
		}
	}
	for _, g := range inspect.Pick(run, at, view.Pick{Node: id}, nil).Groups {
		labels = append(labels, g.Title)
	}
	for _, label := range labels {
		if label == "write lost" || label == "写入丢失" { // the words for a confirmed write that is gone
			t.Errorf("%v: %v has only crashed during a disk write, but a label says %q", at.T, id, label)
		}
		for _, claim := range []string{"on disk", "on your disk", "磁盘上", "你的磁盘"} {
			if strings.HasPrefix(strings.ToLower(label), claim) {
				t.Errorf("%v: %v has lost data, but a label says %q", at.T, id, label)
			}
		}
	}
}
