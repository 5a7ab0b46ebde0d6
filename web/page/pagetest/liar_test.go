package pagetest

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/components"
	"parley/web/page"
)

// headlineHas plays until the headline has some words.
func (p *visitor) headlineHas(words string) {
	p.t.Helper()
	p.until(words, func() bool { return strings.Contains(p.Screen().Top.Headline, words) })
}

// A visitor lets a node lie, and changes the algorithm. The same liar is then found out.
func TestTheSameLiarInTendermint(t *testing.T) {
	p := pausedAt(t, "engine raft\nnodes 4\nclients 1\n", 0)
	p.OpenLiePopover(1)
	p.ToggleChosenNode(4)
	lies := p.Screen().Popover.Sections[0].Buttons
	p.acted(lies[slices.IndexFunc(lies, func(b components.Button) bool { return b.Name == "two-faced" })].Do)
	p.acted(func() { p.ChooseAlgorithm("tendermint") })
	if said := p.notices(); !strings.Contains(said, "N1 still lies.") {
		t.Errorf("the notice says %q", said)
	}
	p.Player.Playing = true
	p.until("the lie", func() bool { return p.Side().Node(1).Lies.To(4) == consensus.TwoFaced })
	p.acted(func() { p.Requests.SendWrite(consensus.None) })
	p.until("the lie in the feed", func() bool {
		return slices.ContainsFunc(p.Screen().Why.Lines, func(l components.FeedRow) bool { return strings.Contains(l.Text, "N1 lies to N4") })
	})
	p.headlineHas("N1 is found out")
}

func TestHeadlinesOfTooManyLiars(t *testing.T) {
	for name, want := range map[string]string{
		"silent-third": "silent or down. A decision needs", "two-liars": "are proven guilty", "forgotten-lock": "are proven guilty",
	} {
		p := open(t, nil)
		p.acted(func() { p.OpenAddress("s=tendermint-" + name) })
		p.Player.Markers, p.Player.Playing = nil, true // playing would stop there
		p.SetSpeed(8)
		p.headlineHas(want)
	}
}

// A run with a liar is compared with the same lie in Tendermint.
func TestALieLeadsToTendermint(t *testing.T) {
	p := open(t, nil)
	p.acted(func() { p.ChooseAlgorithm("tendermint") })
	expect(t, "the nodes of a new cluster", p.Side().Run.Setup.Nodes, 4)
	p.acted(func() { p.OpenAddress("s=raft-lie-two-faced") })
	p.acted(p.ToggleCompare)
	expect(t, "the partner", p.Player.Sides[1].Title(), "Tendermint")
	expect(t, "its nodes", p.Player.Sides[1].Run.Setup.Nodes, 4)
}

// Beside Tendermint, Raft gets the number of nodes with which it tolerates as many faults.
func TestRaftBesideTendermint(t *testing.T) {
	p := pausedAt(t, "engine tendermint\nnodes 7\nclients 1\n", 0)
	p.acted(p.ToggleCompare)
	p.ShowTab(page.TabCompare)
	for key, want := range map[string][2]string{"nodes": {"7", "5"}, "crashes": {"2", "2"}, "liars": {"2", "0"}} {
		a, b := p.figure(key)
		expect(t, key, [2]string{a, b}, want)
	}
}

func TestTheEmptyFeedOfAGameSaysThatEventsAreSecret(t *testing.T) {
	r := newRelay()
	r.room.Game = frame.GameTraitorChosen + 1
	p, _ := inRoom(t, r)
	r.owns()
	run := &p.Side().Run
	r.say(frame.Opened{Protocol: *run.Protocol, Machine: *run.Machine, Setup: run.Setup}, frame.Head{}) // without any event
	expect(t, "the feed", p.Screen().Why.Notice, "The events are secret until the game is over.")
}

func TestCardsOfAGame(t *testing.T) {
	r := newRelay()
	r.script = "engine tendermint\nnodes 4\nclients 1\noff tendermint.gossip\nat 0s lie n1 two-faced to n4\nat 1ms request c1 via n1: set a blue\n"
	r.room.Seats, r.room.Game = []frame.Seat{{Member: 2}, {}, {}, {Member: r.me}}, frame.GameTraitorChosen+1
	p, _ := inRoom(t, r)
	r.run(100 * ms)
	p.play(20 * second)
	c := p.Screen()
	if !c.Mine.Shown || c.Card.Title != "Turn 1 of 4" || len(c.Card.LieSettings) > 0 || len(c.Card.Table) != 5 {
		t.Fatalf("the card of an honest player is %+v", c.Card)
	}
	expect(t, "the liar", c.Card.Table[1], [3]string{"N1 Ben", "“red”", "“red”"})
	expect(t, "an honest node", c.Card.Table[2], [3]string{"N2", "–", "a=blue"})

	r.say(frame.Questions{IsTraitor: true})
	p.acted(func() { p.Screen().Card.LieSettings[1].Set("silent") })
	p.play(second)
	expect(t, "the traitor's choice", p.Side().Node(4).Lies.To(2), consensus.Silent)

	r.owns()
	p.acted(p.PressCardNext)
	expect(t, "the teacher's button", r.asked[len(r.asked)-1].Verb, frame.NextGameStage)

	r.change(func(room *frame.Room) { room.Game = frame.GameOver })
	r.say(frame.Questions{List: []frame.Question{{Number: 1, Kind: frame.QuestionWhoLies, Right: 1, Given: []frame.MemberAnswer{{Member: 2, Choice: 4}, {Member: 3, Choice: 1}}}}})
	expect(t, "after a tie", p.Screen().Card.Paragraphs[0][2].Text, ", and has got away.")
}
