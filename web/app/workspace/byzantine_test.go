package workspace_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/web/app/components/panels"
	"parley/web/app/components/widget"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
)

// headlineHas plays until the headline has some words.
func headlineHas(p *pagetest.Visitor, words string) {
	p.T.Helper()
	p.Until(words, func() bool { return strings.Contains(p.Screen().Top.Headline, words) })
}

// A visitor lets a node lie, and changes the algorithm. The same Byzantine node is then found out.
func TestTheSameByzantineNodeInTendermint(t *testing.T) {
	p := pagetest.PausedAt(t, "engine raft\nnodes 4\nclients 1\n", 0)
	p.Selection.OpenLiePopover(1)
	p.Popover.ToggleChosenNode(4)
	lies := p.Screen().Popover.Sections[0].Buttons
	p.Acted(lies[slices.IndexFunc(lies, func(b widget.Button) bool { return b.Name == "two-faced" })].Do)
	p.Acted(func() { p.NewRuns.ChooseAlgorithm("tendermint") })
	if said := p.Notices(); !strings.Contains(said, "N1 is still Byzantine.") {
		t.Errorf("the notice says %q", said)
	}
	p.Player.Play()
	p.Until("the lie", func() bool { return p.Side().Node(1).Lies.To(4) == spec.TwoFaced })
	p.Acted(func() { p.Requests.SendWrite(consensus.None) })
	p.Until("the lie in the feed", func() bool {
		return slices.ContainsFunc(p.Screen().Why.Lines, func(l panels.FeedRow) bool { return strings.Contains(l.Text, "N1 lies to N4") })
	})
	headlineHas(p, "N1 is caught")
}

func TestHeadlinesOfTooManyByzantineNodes(t *testing.T) {
	for name, want := range map[string]string{
		"silent-third": "silent or down, and a decision needs", "two-liars": "are guilty", "forgotten-lock": "are guilty",
	} {
		t.Run(name, func(t *testing.T) {
			p := pagetest.Open(t, nil)
			p.Acted(func() { p.OpenAddress("s=tendermint-" + name + pagetest.InPlayground) })
			p.Playback.SetSpeed(8)
			headlineHas(p, want)
		})
	}
}

// A run with a Byzantine node is compared with the same lie in Tendermint.
func TestALieLeadsToTendermint(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Acted(func() { p.NewRuns.ChooseAlgorithm("tendermint") })
	pagetest.Expect(t, "the nodes of a new cluster", p.Side().Run.Setup.Nodes, 4)
	p.Acted(func() { p.OpenAddress("s=raft-lie-two-faced") })
	p.Acted(p.ToggleCompare)
	pagetest.Expect(t, "the partner", p.Player.Sides[1].Title(), "Tendermint")
	pagetest.Expect(t, "its nodes", p.Player.Sides[1].Run.Setup.Nodes, 4)
}

// Beside Tendermint, Raft gets the number of nodes with which it tolerates as many faults.
func TestRaftBesideTendermint(t *testing.T) {
	p := pagetest.PausedAt(t, "engine tendermint\nnodes 7\nclients 1\n", 0)
	p.Acted(p.ToggleCompare)
	p.ShowTab(workspace.TabCompare)
	for key, want := range map[string][2]string{"nodes": {"7", "5"}, "crashes": {"2", "2"}, "liars": {"2", "0"}} {
		a, b := p.MetricOf(key)
		pagetest.Expect(t, key, [2]string{a, b}, want)
	}
}
