package workspace_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/app/components/panels"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
)

// selectLine clicks a line of the feed, and returns it as it is shown then.
func selectLine(p *pagetest.Visitor, line panels.FeedRow) panels.FeedRow {
	p.ShowTab(workspace.TabEvents)
	why := p.Screen().Why
	p.Acted(func() { why.ShowLine(line) })
	for _, l := range p.Screen().Why.Lines {
		if l.Side == line.Side && l.Event == line.Event {
			return l
		}
	}
	return panels.FeedRow{}
}

func TestEachEventLeadsToItsGoOnEitherSide(t *testing.T) {
	p := pagetest.ComparedAt(t, "engine raft", "engine multipaxos", 600*consensus.Millisecond)
	p.ShowTab(workspace.TabEvents)
	var clicked [2]bool
	for _, line := range p.Screen().Why.Lines {
		if line = selectLine(p, line); line.SourceRule != 0 {
			clicked[line.Side] = true
			p.ShowSourceAt(line.Side, line.Event, line.SourceRule)
			source := p.Screen().Source
			pagetest.Expect(t, "the rule of "+line.Text, source.Rule.Key, p.Player.Sides[line.Side].Run.Rule(line.SourceRule).ID)
			pagetest.Expect(t, "the outcome is known", source.Outcome >= 0, true)
		}
	}
	pagetest.Expect(t, "sides with a link", clicked, [2]bool{true, true})
}

func TestARefusalInFlightLeadsToItsGo(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\nat 1ms timeout n1\nat 1ms timeout n2", 100*consensus.Millisecond)
	run := &p.Side().Run
	for i := range run.Len() {
		if e := run.Event(i); e.Kind == trace.Send && e.Node == 1 && e.Peer == 2 && e.T > 4*consensus.Millisecond {
			p.Playback.JumpTo(e.T + consensus.Millisecond)
			p.Selection.Choose(view.Pick{Message: e.ID, T: -1}, 0, 0)
			break
		}
	}
	p.Click("source")
	pagetest.Contains(t, "the step", p.Screen().Source.Sentence, "N1 does not vote for N2")
	pagetest.Expect(t, "the rule", p.Screen().Source.Rule.Key, "raft.vote-once")
}

func TestAnEventLeadsToItsGoInTabs(t *testing.T) {
	p := pagetest.NewBrowser(pagetest.PausedAt(t, pagetest.RoomScript, consensus.Second)).Tabs[0]
	p.Acted(func() { p.Classroom.OpenNode(3) })
	p.ShowTab(workspace.TabEvents)
	lines := p.Screen().Why.Lines
	pagetest.Expect(t, "a rule is offered by an earlier line", lines[len(lines)/2].SourceRule != 0, false)
	line := selectLine(p, lines[len(lines)/2])
	p.Acted(func() { p.ShowSourceAt(line.Side, line.Event, line.SourceRule) })
	pagetest.Expect(t, "a rule is offered", line.SourceRule != 0, true)
	pagetest.Expect(t, "the rule", p.Screen().Source.Rule.ID, line.SourceRule)
}

func TestTheGoFollowsTheRunAfterARuleWasChosen(t *testing.T) {
	p := pagetest.PausedAt(t, "engine raft", 600*consensus.Millisecond)
	run := &p.Side().Run
	unfired, _ := run.Protocol.Rule("raft.vote-up-to-date")
	p.ShowSource(unfired)
	pagetest.Expect(t, "the chosen rule", p.Screen().Source.Rule.ID, unfired)
	pagetest.Expect(t, "its outcome", p.Screen().Source.Outcome, -1)
	vote, _ := run.Protocol.Rule("raft.vote-once")
	for i := range run.Len() {
		if e := run.Event(i); e.Kind == trace.Rule && e.Rule == vote {
			p.Playback.JumpToEvent(0, i)
			break
		}
	}
	pagetest.Expect(t, "the rule at a vote", p.Screen().Source.Rule.ID, vote)
}
