package workspace_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/components/panels"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// onNode opens the menu of a node, and presses buttons.
func onNode(p *pagetest.Visitor, id consensus.NodeID, names ...string) {
	p.T.Helper()
	p.Selection.Deselect()
	p.Selection.Choose(view.Pick{Node: id, T: -1}, 1, 1)
	p.Click(names...)
}

func TestAnOperatorUsesTheMenuOfANode(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN1, 200*ms)
	for _, step := range []struct {
		node    consensus.NodeID
		clicks  string
		members string
	}{
		{consensus.None, "add-learner", "voters: N1, N2, N3; learners: N4"},
		{4, "promote", "voters: N1, N2, N3, N4"},
		{consensus.None, "add-voter", "voters: N1, N2, N3, N4, N5"},
		{3, "demote", "voters: N1, N2, N4, N5; learners: N3"},
		{1, "voters N3 +N6 change-now", "voters: N1, N2, N3, N4, N5, N6"},
	} {
		if step.node == consensus.None {
			p.RunCommand("add-node")
			p.Click(step.clicks)
		} else {
			onNode(p, step.node, strings.Fields("operate "+step.clicks)...)
		}
		p.Pass(200 * ms)
		pagetest.Expect(t, step.clicks, p.Members(), step.members)
	}
	onNode(p, 1, "operate", "transfer")
	p.Pass(100 * ms)
	pagetest.Expect(t, "the leader after it has handed over", p.Leader(), 2)
	onNode(p, 4, "operate", "transfer")
	p.Pass(100 * ms)
	pagetest.Expect(t, "the leader after a follower was chosen", p.Leader(), 4)
	onNode(p, 6, "operate", "snapshot")
	p.Pass(10 * ms)
	pagetest.Expect(t, "N6 has a snapshot", p.Side().Node(6).SnapshotIndex > 0, true)

	p.Acted(p.ToggleCompare)
	pagetest.Expect(t, "a grown cluster can be compared", p.Player.IsComparing() && p.Player.Sides[1].HasRun(), true)
}

func TestAJointConfigurationCanWaitForTheOperator(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN1, 200*ms)
	onNode(p, 1, "operate", "voters", "N2", "N3", "+N4", "+N5")
	p.Acted(func() { p.Screen().Popover.Settings[0].Set("1") })
	p.Click("change-now")
	p.Pass(300 * ms)
	pagetest.Expect(t, "the configuration", p.Members(), "voters: N1, N4, N5; outgoing: N1, N2, N3")
	pagetest.Expect(t, "the headline", p.Screen().Top.Headline, "N1 leads term 1 in a joint configuration: it needs two majorities.")

	onNode(p, 4, "crash")
	onNode(p, 5, "crash")
	pagetest.Expect(t, "three of five nodes are not enough", p.Screen().Top.Headline, "2 of 5 nodes are down: the joint configuration lacks a majority.")
	onNode(p, 1, "request")
	p.Pass(100 * ms)
	onNode(p, 1)
	pagetest.Expect(t, "what the leader waits for", p.Screen().Popover.Details[0], "N1 needs two majorities. It has 3 of the 2 old voters it needs, and 1 of the 2 new ones.")

	p.Acted(p.Actions.RestartAll)
	p.Pass(100 * ms)
	onNode(p, 2, "operate", "leave-joint")
	p.Pass(50 * ms)
	pagetest.Expect(t, "the configuration in the end", p.Members(), "voters: N1, N4, N5")
}

func TestRefusalsStandBesideTheControl(t *testing.T) {
	for _, c := range []struct {
		script string
		node   consensus.NodeID
		clicks string
		why    string
	}{
		{"nodes 1\nat 1ms timeout n1\n", 1, "remove", "at least one voter"},
		{pagetest.LedByN1 + "at 100ms operator: demote n3\n", 3, "transfer", "N3 is a learner"},
		{pagetest.LedByN1 + "at 199ms operator: demote n3\n", 2, "remove", "only one change can be in progress"},
		{pagetest.LedByN1 + "at 199ms crash n1\n", 2, "voters +N4 change-now", "there is none right now"},
	} {
		p := pagetest.PausedAt(t, c.script, 200*ms)
		onNode(p, c.node, strings.Fields("operate "+c.clicks)...)
		if !p.Screen().Popover.Open || !strings.Contains(p.Popover.Problem, c.why) {
			t.Errorf("%s: the menu says %q, want %q", c.clicks, p.Popover.Problem, c.why)
		}
		pagetest.Expect(t, "the nodes after a refusal", p.Side().Run.NodesAfter(p.Side().Run.Len()), p.Side().Run.Setup.Nodes)
		pagetest.Expect(t, "Undo after a refusal", p.History.CanUndo(), false)
	}
	p := pagetest.PausedAt(t, pagetest.LedByN1+"at 199ms crash n1\n", 200*ms)
	p.RunCommand("add-node")
	p.Click("add-voter")
	p.Player.Play()
	p.Until("a leader", p.Leads)
	p.Play(second)
	pagetest.Expect(t, "the refusal once there is a leader", p.Popover.Problem, "")
}

// The page names the cure for each known trouble, and after one click the same faults do no harm.
func TestCures(t *testing.T) {
	answered := func(p *pagetest.Visitor) bool { return p.Side().IsClientIdle(0) && p.Side().IsClientIdle(1) }
	for _, c := range []struct {
		script, label string
		at            consensus.Time
		cured         func(p *pagetest.Visitor) bool
	}{
		{pagetest.LedByN1 + "at 500ms cut n1 > n3\nat 500ms cut n2 > n3\n", "Switch on “PreVote”", 520 * ms, func(p *pagetest.Visitor) bool {
			return p.Side().Node(1).Term == 1 && p.Leader() == 1
		}},
		{pagetest.LedByN1 + "at 500ms cut n2 > n1\nat 500ms cut n3 > n1\nat 700ms request c1: set x 1\n", "Switch on “CheckQuorum”", 600 * ms, func(p *pagetest.Visitor) bool {
			return p.Side().Node(2).Term > 1
		}},
		{"option local-reads on\n" + pagetest.LedByN1 + "at 200ms request c1: set x old\nat 300ms partition n1\nat 800ms request c1 via n2: set x new\nat 1s request c2 via n1: get x\n",
			"Switch on “ReadIndex”", 1100 * ms, func(p *pagetest.Visitor) bool {
				_, broken := narrate.FirstViolation(&p.Side().Run)
				return !broken && answered(p) && p.Screen().Top.Warning == ""
			}},
		{pagetest.LedByN1 + "at 500ms disk n1 3s\nat 600ms request c1 via n1: set x 1\n", "Switch on “Leader writes in parallel”", 1200 * ms, func(p *pagetest.Visitor) bool {
			return p.Side().Node(2).Term == 1 && answered(p)
		}},
		{pagetest.LedByN1 + "at 200ms request c1: set x 1\nat 300ms remove n1\nat 300ms remove n3\n", "Force a new cluster", 400 * ms, func(p *pagetest.Visitor) bool {
			return p.Leader() == 2 && p.Screen().Top.Warning == "Safety is not guaranteed"
		}},
	} {
		for _, apply := range []bool{false, true} {
			p := pagetest.PausedAt(t, c.script, c.at)
			p.Acted(func() { p.Screen() }) // the worker checks the answers
			cure := p.Cure()
			if cure.ButtonLabel != c.label {
				t.Fatalf("the page offers %q, want %q", cure.ButtonLabel, c.label)
			}
			if apply {
				p.Acted(cure.Do)
			} else {
				cure.Close()
				pagetest.Expect(t, "a notice that was closed", p.Cure().ButtonLabel, "")
			}
			p.Pass(1500 * ms)
			p.Acted(func() { p.Screen() })
			pagetest.Expect(t, c.label+", clicked: "+strconv.FormatBool(apply), c.cured(p), apply)
		}
	}
	for _, harmless := range []string{"crash n1", "partition n1", "partition n2", "pause n1 1s", "remove n2"} {
		p := pagetest.PausedAt(t, pagetest.LedByN1+"at 200ms "+harmless+"\n", 200*ms)
		for range 10 {
			p.Pass(50 * ms)
			pagetest.Expect(t, "the cure for "+harmless, p.Cure().ButtonLabel, "")
		}
	}
}

func TestThePageSaysWhichGuaranteeIsGone(t *testing.T) {
	const leases = "option lease-reads on\n" + pagetest.LedByN1
	for script, why := range map[string]string{
		pagetest.LedByN1 + "at 100ms pause n1 1s\nat 100ms remove n2\nat 100ms clock n3 offset 1s drift 0ppm\n": "",
		pagetest.LedByN1 + "at 100ms wipe n2\n":                        "A disk was wiped: N2",
		pagetest.LedByN1 + "at 100ms operator: force-new-cluster n2\n": "Force a new cluster (N2)",
		"option local-reads on\n" + pagetest.LedByN1:                   "“Linearizability” is not guaranteed while",
		"off raft.vote-once\n" + pagetest.LedByN1:                      "Not guaranteed: Election Safety",
		leases + "at 100ms clock n2 offset 0s drift 10000ppm\n":        "",
		leases + "at 300ms clock n2 offset 0s drift 20000ppm\n":        "",
		leases + "at 100ms clock n2 offset 0s drift -20000ppm\n":       "N2's drifts more",
		leases + "at 100ms clock n2 offset 1s drift 0ppm\n":            "N2's has jumped",
		leases + "at 100ms timeout n3\n":                               "one of N3's was forced to expire early",
	} {
		p := pagetest.PausedAt(t, script, 200*ms)
		pagetest.Expect(t, "the script was opened", p.Side().Run.Setup.Nodes, 3)
		top := p.Screen().Top
		if !strings.Contains(top.WarningHint, why) || (top.Warning == "") != (why == "") {
			t.Errorf("%sThe page says %q and %q, want %q", script, top.Warning, top.WarningHint, why)
		}
	}
}

func TestPresetsAndKindsOfReads(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN1, 200*ms)
	p.ShowTab(workspace.TabParameters)
	shown := func() (preset, preVote string) {
		p.ShowTab(workspace.TabParameters)
		for _, g := range p.Screen().Parameters.Groups {
			for _, b := range g.Presets {
				if b.Pressed {
					preset = b.Name
				}
			}
			for _, d := range g.Parameters {
				if d.ID == "option-pre-vote" {
					preVote = strconv.FormatBool(d.IsOn) + ", " + d.Source
				}
			}
		}
		return preset, preVote
	}
	groups := p.Screen().Parameters.Groups
	presets := groups[slices.IndexFunc(groups, func(g panels.ParameterGroup) bool { return g.Presets != nil })].Presets
	for i, want := range []string{"false, Ongaro's thesis, section 9.6", "true, etcd defaults: --pre-vote=true", "true, hashicorp/raft defaults: Config.PreVoteDisabled: false"} {
		p.Acted(presets[i].Do)
		preset, preVote := shown()
		pagetest.Expect(t, "the preset", preset, presets[i].Name)
		pagetest.Expect(t, "PreVote and its source", preVote, want)
		listsDifferences := slices.ContainsFunc(p.Screen().Parameters.Groups, func(g panels.ParameterGroup) bool { return g.Differences != nil })
		pagetest.Expect(t, "differences are listed", listsDifferences, true)
	}
	for _, kind := range slices.Backward(p.Screen().Parameters.Machine.ReadModes) {
		form := p.Screen().Parameters.Machine
		p.Acted(func() { form.ChooseReadMode(kind.Name) })
		pagetest.Expect(t, "the kind of reads", pagetest.Chosen(p.Screen().Parameters.Machine.ReadModes), kind.Name)
	}
	preset, _ := shown()
	pagetest.Expect(t, "the preset with reads through the log again", preset, "hashicorp")
}

func TestRulesOfUnusedMechanismsAreHidden(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN1, 200*ms)
	shows := func(rule, line string) bool {
		p.ShowTab(workspace.TabRules)
		listed := slices.ContainsFunc(p.Screen().Rules, func(r panels.RuleRow) bool { return r.Key == rule })
		p.ShowTab(workspace.TabCode)
		pagetest.Expect(t, "the pseudocode has "+line, slices.ContainsFunc(p.Screen().Code, func(b inspect.CodeBlock) bool { return b.Title == line }), listed)
		return listed
	}
	pagetest.Expect(t, "PreVote at first", shows("raft.pre-vote", "Stable leaders"), false)
	pagetest.Expect(t, "the rule of 2015 at first", shows("raft.change-after-commit", "Membership"), false)
	onNode(p, 3, "operate", "remove")
	p.Pass(10 * ms)
	pagetest.Expect(t, "the rule of 2015 after a change", shows("raft.change-after-commit", "Membership"), true)
	p.Rules.ToggleUnused()
	pagetest.Expect(t, "PreVote among all rules", shows("raft.pre-vote", "Stable leaders"), true)
}

// A visitor presses any buttons in the menus of nodes. The page understands everything that the engine answers.
func TestRandomOperators(t *testing.T) {
	pressed := map[string]bool{}
	for seed := range uint64(6) {
		random := consensus.Rand(seed)
		p := pagetest.PausedAt(t, pagetest.LedByN1, 200*ms)
		for range 150 {
			menu := p.Screen().Popover
			all := slices.Concat(menu.Tabs, menu.Buttons)
			if len(all) == 0 {
				p.Pass(consensus.Duration(random.Below(100)) * ms)
				onNode(p, consensus.NodeID(1+random.Below(int64(len(p.Side().State().Nodes)))), "operate")
			} else if b := all[random.Below(int64(len(all)))]; !b.Disabled {
				p.Acted(b.Do)
				pressed[b.Name] = true
			}
			if shown := p.Notices() + p.Screen().Top.Headline; strings.Contains(shown, "ignored an unreadable message") || strings.ContainsAny(shown, "{‹") {
				t.Fatalf("%sThe page says %q", p.Side().Script, shown)
			}
		}
		pagetest.Expect(t, "the script after a reload", pagetest.Open(t, p).Side().Script, p.Side().Script)
	}
	pagetest.Expect(t, "most buttons were pressed", len(pressed) > 18, true)
}

func TestTheMenuOfANodeSaysIfItIsNoVoter(t *testing.T) {
	for _, c := range []struct {
		script string
		node   consensus.NodeID
		title  string
	}{
		{pagetest.LedByN1, 3, "N3: follower, term 1"},
		{pagetest.LedByN1 + "at 100ms operator: demote n3\n", 3, "N3: learner, term 1"},
		{pagetest.LedByN1 + "at 100ms operator: demote n3\n", 1, "N1: leader, term 1"},
	} {
		p := pagetest.PausedAt(t, c.script, 200*ms)
		onNode(p, c.node)
		if p.Screen().Popover.Title != c.title {
			t.Errorf("the menu is called %q, want %q", p.Screen().Popover.Title, c.title)
		}
	}
}

// The inspector of a leader shows the state of each follower, in the visitor's language.
func TestInspectorShowsTheProgressOfFollowers(t *testing.T) {
	for lang, rows := range map[string][]string{
		"en": {"progress[N2] replicate", "progress[N3] probe"}, "zh": {"复制状态[N2] 复制", "复制状态[N3] 探测"},
	} {
		p := pagetest.PausedAt(t, "nodes 3\nat 0s crash n3\nat 1ms timeout n1\n", 200*ms)
		p.Player.Sides[0].Run.SetLanguage(texts.For(lang))
		p.Acted(func() { p.Selection.ChooseNode(1) })
		p.ShowTab(workspace.TabInspect)
		p.Screen() // asks the engine
		p.Pump()
		shown := fmt.Sprint(p.Screen().Inspector.Groups)
		for _, row := range rows {
			if !strings.Contains(shown, row) {
				t.Errorf("the inspector lacks %q: %s", row, shown)
			}
		}
	}
}

func TestWhichNodeBecomesTheNewMember(t *testing.T) {
	for actions, want := range map[string]consensus.NodeID{
		"at 100ms add n4\n":                                              4,
		"at 100ms add n4\nat 110ms crash n4\n":                           5,
		"at 100ms operator: remove n3\n":                                 4, // N3 still has its log
		"at 100ms wipe n3\nat 100ms partition n3\nat 110ms restart n3\n": 4, // N3 is still a member
	} {
		p := pagetest.PausedAt(t, pagetest.LedByN1+actions, 200*ms)
		pagetest.Expect(t, actions+"the notices", len(p.Player.List), 0)
		pagetest.Expect(t, actions+"the machine", p.Actions.SpareNode(), want)
	}
}

// A node that has just installed a snapshot has a log, although it has never seen its entries.
func TestTheInspectorKnowsASnapshot(t *testing.T) {
	p := pagetest.LoadAt(t, "s=raft-snapshot&t=410ms"+pagetest.InPlayground, pagetest.Storage{})
	p.Selection.ChooseNode(3)
	p.ShowTab(workspace.TabInspect)
	if shown := fmt.Sprint(p.Screen().Inspector.Groups); !strings.Contains(shown, "in the snapshot") {
		t.Errorf("the inspector shows %s", shown)
	}
}

func TestALearnerIsOfferedPromotionOnceItHasCaughtUp(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN1, 200*ms)
	p.RunCommand("add-node")
	p.Click("add-learner")
	p.Acted(func() { p.Actions.ActLine("partition n4") })
	p.Pass(200 * ms)
	pagetest.Expect(t, "the offer while N4 is behind", p.Cure().ButtonLabel, "")
	p.Acted(p.Actions.Heal)
	p.Pass(200 * ms)
	pagetest.Expect(t, "the offer", p.Cure().ButtonLabel, "Promote to voter")
	p.Acted(p.Cure().Do)
	p.Pass(200 * ms)
	pagetest.Expect(t, "the members, and no further offer", p.Members()+p.Cure().ButtonLabel, "voters: N1, N2, N3, N4")
}

func TestRareActionsOfANodeAreUnderMore(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN1, 200*ms)
	onNode(p, 2)
	menu := p.Screen().Popover
	const common = "crash timeout request cut-to isolate inspect viewpoint more"
	buttons := menu.ShownButtons()
	pagetest.Expect(t, "folded", pagetest.Enabled(buttons), common)
	buttons[len(buttons)-1].Do()
	pagetest.Expect(t, "unfolded", pagetest.Enabled(menu.ShownButtons()), common+" pause lie wipe destroy")
}

func TestSettingsListDifferencesFromRealSystems(t *testing.T) {
	for script, release := range map[string]string{
		"engine kafka\nmachine topic\nnodes 4\n": "Kafka 4.1",
		"engine redis\nnodes 6\n":                "Redis 7.0",
		"engine zab\n":                           "ZooKeeper 3.8",
		"engine quorum\n":                        "Cassandra 5.0",
		"engine tendermint\nnodes 4\n":           "CometBFT 0.38",
	} {
		p := pagetest.PausedAt(t, script, 0)
		isListed := slices.ContainsFunc(panels.NewParameters(p.Workspace).Groups, func(g panels.ParameterGroup) bool {
			return strings.Contains(g.Description, release) && len(g.Differences) > 0
		})
		pagetest.Expect(t, "differences from "+release+" are listed", isListed, true)
	}
}

// A link keeps only the values of the options, so the list must not depend on the preset that they came from.
func TestDifferencesOutliveThePreset(t *testing.T) {
	for system, script := range map[string]string{
		"etcd":      "engine raft\npreset etcd\noption heartbeat 70ms\n",
		"Cassandra": "engine quorum\npreset cassandra\noption read-level ONE\n",
		"Kafka":     "engine kafka\noption acks 1\n",
	} {
		p := pagetest.PausedAt(t, script, 0)
		isListed := slices.ContainsFunc(panels.NewParameters(p.Workspace).Groups, func(g panels.ParameterGroup) bool {
			return g.System == system && len(g.Differences) > 1 && strings.Contains(g.Differences[len(g.Differences)-1], "healed link")
		})
		pagetest.Expect(t, "differences from "+system+" are listed", isListed, true)
	}
}

func TestStopsAndKillsReachBothSidesOfAComparison(t *testing.T) {
	const script = "engine kafka\n"
	p := pagetest.PausedAt(t, script, 0)
	p.Acted(func() { p.ReplaceRuns([]string{script, script + "off kafka.truncate-by-epoch\n"}, nil) })
	p.Acted(func() { p.Playback.JumpTo(100 * ms) })
	p.Acted(func() { p.Actions.Act(scenario.Action{Kind: scenario.Stop, Node: 2}) })
	p.Acted(func() { p.Actions.ActLine("kill n3") })
	for _, line := range []string{"stop n2", "kill n3"} {
		pagetest.Contains(t, "the other side", p.Player.Sides[1].Script, line)
	}
	pagetest.Contains(t, "the script for Raft", p.ScriptForComparison(p.Side(), "raft"), "crash n2")
}
