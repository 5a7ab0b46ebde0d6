package workspace_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/catalogtest"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/app/page/pagetest"
)

func init() { catalogtest.KeepEarlierRaft() }

// earlierRecording returns a recording that an engine of an earlier epoch has made.
func earlierRecording(t *testing.T) replay.Recording {
	t.Helper()
	s, err := scenario.ParseCanonical(catalogtest.EarlierEngine + "nodes 3\nat 700ms crash n1\nat 900ms restart n1\n")
	if err != nil {
		t.Fatal(err)
	}
	c, err := catalog.Config(s.Setup)
	if err != nil {
		t.Fatal(err)
	}
	rec, err := rerun.Record(s, c, 2*consensus.Second, 0)
	if err != nil {
		t.Fatal(err)
	}
	return rec
}

// verdictOf opens a recording as a link, and returns what the page says about it.
func verdictOf(p *pagetest.Visitor, rec replay.Recording) string {
	p.T.Helper()
	code, err := rec.Link()
	if err != nil {
		p.T.Fatal(err)
	}
	p.OpenAddress("#" + code)
	p.Pump()
	p.Until("a verdict", func() bool { return p.Screen().Top.Origin.State != "" })
	return p.Screen().Top.Origin.State
}

// A link of an earlier epoch plays as it was recorded. It keeps its engine when it is changed, loaded again or shared.
// The next run has the present engine.
func TestALinkOfAnEarlierEpoch(t *testing.T) {
	p := pagetest.Open(t, nil)
	if verdict := verdictOf(p, earlierRecording(t)); verdict != "same" {
		t.Errorf("the run is said to be %q", verdict)
	}
	p.Acted(func() { p.Actions.Act(scenario.Action{Kind: scenario.Crash, Node: 2}) })
	p = pagetest.Open(t, p)
	var shared string
	p.Share.RequestLink(p.Player.T(), func(l frame.Link) { shared = l.Text }, nil)
	p.Pump()
	if !strings.HasPrefix(shared, "epoch 77 world 1\nengine raft\n") || !strings.Contains(shared, "crash n2") {
		t.Errorf("after an action and a reload, the run is shared as\n%s", shared)
	}
	p.OpenAddress("#s=raft-minority")
	p.Pump()
	if p.Side().Run.Protocol.Epoch == 77 {
		t.Error("the next run has the earlier engine")
	}
}

// A link of an epoch that this program does not have plays with the present engine, and the page says that it differs.
func TestAnUnknownEpoch(t *testing.T) {
	p, rec := pagetest.Open(t, nil), earlierRecording(t)
	rec.Epochs.Engine++
	if verdict := verdictOf(p, rec); verdict != "differs" || !strings.Contains(p.Notices(), "a different version") {
		t.Errorf("the run is said to be %q: %s", verdict, p.Notices())
	}
}

// A link of a model that has changed opens with the actions that still apply, and the page says that it differs.
func TestALinkOfAChangedModel(t *testing.T) {
	for change, code := range catalogtest.ChangedModelLinks() {
		rec, err := replay.ReadLink(code)
		if err != nil {
			t.Fatal(err)
		}
		p := pagetest.Open(t, nil)
		if verdict := verdictOf(p, rec); verdict != "differs" || !strings.Contains(p.Notices(), "diverges from the recording") {
			t.Errorf("%s: the run is said to be %q: %s", change, verdict, p.Notices())
		}
		if script := p.Side().Script; !strings.Contains(script, "engine kafka") || !strings.Contains(script, "crash n2") {
			t.Errorf("%s: the page runs\n%s", change, script)
		}
	}
}
