package workspace_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/components/widget"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
)

func shownStage(p *pagetest.Visitor) scenario.Stage { return p.Scene(p.Side()).Stage }

func TestEachAlgorithmOpensOnItsBestPicture(t *testing.T) {
	want := map[string]string{
		"raft": "5 ring [ring flow]", "multipaxos": "5 ring [ring flow]", "synod": "3 flow [ring flow]",
		"caspaxos": "3 ring [ring flow]", "zab": "3 rows [rows flow]", "tendermint": "4 chain [ring flow chain]",
		"primary-backup": "3 rows [rows flow]", "quorum": "3 rows [rows flow]", "kafka": "4 rows [rows flow]",
		"redis": "6 rows [rows flow]", "hdfs": "6 rows [rows flow]", "gfs": "4 rows [rows flow]",
	}
	p := pagetest.Open(t, nil)
	for _, name := range p.Player.OfferedAlgorithms {
		p.Acted(func() { p.NewRuns.ChooseAlgorithm(name) })
		s, bar := p.Side(), p.Screen().StageBar
		isChosen := func(c widget.Choice) bool { return c.Chosen && c.Name == string(shownStage(p)) }
		pagetest.Expect(t, name+" has a picker", slices.ContainsFunc(bar.Pictures, isChosen), len(p.Stages(s)) > 1)
		pagetest.Expect(t, name, fmt.Sprintf("%d %s %v", s.Run.Setup.Nodes, shownStage(p), p.PickerStages(s)), want[name])
		pagetest.Expect(t, name+" has at most two defining options", len(bar.Options) <= 2, true)
		pagetest.Expect(t, name+" cannot be compared", workspace.WhyIncomparable(name) != "", s.Run.Protocol.HasFixedTiers())
		if name == "zab" {
			p.Play(6 * consensus.Second)
			pagetest.Expect(t, "Zab has a leader to crash after six seconds", p.Screen().Acts.CanCrash, true)
		}
		for _, stage := range p.Stages(s) {
			p.ChooseStage(stage)
			svg := string(scene.SVG("ring", p.Scene(s), 390, 300, display.Document{Scheme: display.Light}))
			targets := s.Run.Setup.Nodes
			if stage != scenario.StageFlow { // there, clients are only notes
				targets += s.Run.Setup.Clients
			}
			pagetest.Expect(t, name+": nodes and clients in "+string(stage), strings.Count(svg, "data-node="), targets)
		}
	}
}

func TestTheChosenPictureTravels(t *testing.T) {
	kept := pagetest.Storage{}
	p, _ := pagetest.Learn(t, "learn/database", kept)
	pagetest.Expect(t, "pictures offered in a lesson", len(p.Screen().StageBar.Pictures), 0)
	p.Acted(p.Course.Lesson().OpenPlayground)
	pagetest.Expect(t, "in the playground", shownStage(p), scenario.StageRows)
	p.Store.SaveRun()
	pagetest.Expect(t, "after a reload", shownStage(pagetest.Load(t, kept)), scenario.StageRows)

	pagetest.Expect(t, "in a figure", strings.Contains(pagetest.Drafted(p).Snippet(), `view="rows"`), true)
	_, link := p.Share.Items()
	_, address, _ := strings.Cut(link, "#")
	other := pagetest.LoadAt(t, address, pagetest.Storage{})
	pagetest.Expect(t, "in a link", shownStage(other), scenario.StageRows)
	pagetest.Expect(t, "the link leaves the timeline", other.IsPanelVisible(workspace.TabTimeline), true)
	pagetest.Expect(t, "a picture that does not fit", shownStage(pagetest.LoadAt(t, address+"&view=chain", pagetest.Storage{})), scenario.StageRing)

	p.Acted(func() { p.NewRuns.ChooseAlgorithm("multipaxos") })
	pagetest.Expect(t, "with another algorithm", shownStage(p), scenario.StageRing)
	p.Acted(p.History.Undo)
	pagetest.Expect(t, "after Undo", shownStage(p), scenario.StageRows)
	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	p.ChooseStage("ring")
	p.Acted(p.History.Undo)
	pagetest.Expect(t, "after undoing an action", shownStage(p), scenario.StageRing)
}

func TestALinkShowsOnlyPicturesOnOffer(t *testing.T) {
	for setup, want := range map[string]string{
		"kafka": "[rows rows rows]", "redis": "[rows rows rows]", "zab": "[ring ring rows]",
		"raft": "[ring ring ring]", "raft\nmachine bank": "[ring ring rows]",
	} {
		p := pagetest.PausedAt(t, "engine "+setup+"\nnodes 4\n", consensus.Millisecond)
		pagetest.Drafted(p)
		_, link := p.Share.Items()
		_, address, _ := strings.Cut(link, "#")
		address, _, _ = strings.Cut(address, "&view=")
		var shown []scenario.Stage
		for _, parameter := range []string{"", "&view=ring", "&view=rows"} {
			shown = append(shown, shownStage(pagetest.LoadAt(t, address+parameter, pagetest.Storage{})))
		}
		pagetest.Expect(t, setup, fmt.Sprint(shown), want)
	}
}

func TestALessonShowsTheOptionsOfEachRun(t *testing.T) {
	for address, want := range map[string]string{
		"kafka/2":       "Kafka[{all acks: all false} {2 min.insync.replicas: 2 false}]",
		"kafka/7":       "Kafka[{1 acks: 1 true} {2 min.insync.replicas: 2 false}]",
		"kafka/9":       "Raft[]",
		"asked-twice/6": "Raft[{ Rule off: Apply each request once true}]",
		"quorums/3":     "Multi-Paxos[{2 Phase-2 quorum: 2 of 5 true}]",
		"lock":          "[]",
		"cassandra/5":   "Quorum replication[{off Blocking read repair: off true}]",
		"cassandra/7":   "Quorum replication[{on Blocking read repair: on false}]",
	} {
		p, _ := pagetest.Learn(t, "learn/"+address, pagetest.Storage{})
		bar := p.Screen().StageBar
		pagetest.Expect(t, address, fmt.Sprint(bar.AlgorithmName, bar.FixedOptions), want)
	}
}

func TestQuorumSizesAreSetOnTheStage(t *testing.T) {
	p := pagetest.PausedAt(t, "engine quorum\nnodes 3\n", consensus.Millisecond)
	bar := p.Screen().StageBar
	write := bar.Options[0]
	pagetest.Expect(t, "the menu", fmt.Sprint(write.Values), "[{ONE Write: 1 of 3 false} {QUORUM Write: 2 of 3 true} {ALL Write: 3 of 3 false}]")
	pagetest.Expect(t, "the note", bar.Note, "2 + 2 > 3, so they always overlap")
	p.Acted(func() { p.Actions.SetOption(write.Index, write.Values[0].Name) })
	pagetest.Expect(t, "the note", p.Screen().StageBar.Note, "1 + 2 ≤ 3, so a read can miss a write")
}

func TestKafkaBringsItsTopicAndRefusesCompare(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Acted(func() { p.NewRuns.ChooseAlgorithm("kafka") })
	p.Play(15 * consensus.Second)
	pagetest.Contains(t, "the headline", p.Screen().Top.Headline, "3 of 3 brokers have it")
	bar := p.Screen().StageBar
	pagetest.Expect(t, "the menus", fmt.Sprint(bar.Options[0].Values, len(bar.Options[1].Values)), "[{1 acks: 1 false} {all acks: all true}] 3")
	pagetest.Expect(t, "the machine", p.Side().Run.Machine.Name, "topic")
	pagetest.Contains(t, "its figure", pagetest.Drafted(p).Snippet(), `view="rows"`)
	p.Selection.Dismiss()
	p.Acted(p.ToggleCompare)
	pagetest.Contains(t, "the notice", p.Notices(), "its nodes have different jobs")
	p.Acted(func() { p.NewRuns.ChooseAlgorithm("quorum") })
	pagetest.Expect(t, "afterwards", p.Side().Algorithm()+" "+p.Side().Run.Machine.Name, "quorum kv")
	p.Acted(p.ToggleCompare)
	p.Acted(func() { p.SetSecondAlgorithm("kafka") })
	p.Acted(func() { p.NewRuns.ChooseAlgorithm("kafka") })
	pagetest.Expect(t, "the comparison", p.Player.Sides[0].Algorithm()+" "+p.Player.Sides[1].Algorithm(), "quorum raft")
}

func TestRedisOpensWithWritesAndRefusesCompare(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Acted(func() { p.NewRuns.ChooseAlgorithm("redis") })
	pagetest.Contains(t, "the hint", p.Screen().Acts.Caption, "Crash the primary")
	acts := p.Screen().Acts
	pagetest.Expect(t, "the highlighted button", [2]any{acts.ButtonClass("request"), acts.ButtonClass("crash-leader")}, [2]any{nil, "main"})
	p.Play(15 * consensus.Second)
	pagetest.Contains(t, "the headline", p.Screen().Top.Headline, "3 of 3 servers")
	pagetest.Expect(t, "the minority", p.Side().Groups(player.SplitMinority)[0], consensus.SetOf(1, 4))
	pagetest.Expect(t, "Compare has a button", p.Traits().HasCompareButton, false)
	p.Acted(p.ToggleCompare)
	pagetest.Contains(t, "the notice", p.Notices(), "its nodes have different jobs")
}

func TestThePageDoesNotRepeatThePicture(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Acted(func() { p.NewRuns.ChooseAlgorithm("zab") })
	expect := func(stage scenario.Stage, want string) { // the picker, the panel, and whether the Timeline is open
		t.Helper()
		p.ChooseStage(stage)
		got := fmt.Sprintf("%v %s %t", p.PickerStages(p.Side()), p.VisibleTab(), p.IsPanelVisible(workspace.TabTimeline))
		pagetest.Expect(t, string(stage), got, want)
	}
	expect(scenario.StageRows, "[rows flow] logs true") // rows repeat a part of the logs, but the story is in that panel
	expect(scenario.StageFlow, "[rows flow] logs false")
	p.ToggleTimeline()
	expect(scenario.StageRing, "[ring flow] logs true")
	p.ToggleTimeline()
	expect(scenario.StageFlow, "[rows flow] logs true")
	expect(scenario.StageRows, "[rows flow] logs false")
}
