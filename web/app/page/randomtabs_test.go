package page_test

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/internal/tier"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
)

// tool is a deed that must have an effect, or say why not, whenever the page offers it.
type tool struct {
	name      string
	isOffered func(p *pagetest.Visitor, n int) bool // nil: always
	do        func(p *pagetest.Visitor, n int)
}

var tabTools = []tool{
	{"crash or restart", nil, func(p *pagetest.Visitor, n int) { p.Actions.CrashOrRestart(someNode(p, n)) }},
	{"go offline", nil, func(p *pagetest.Visitor, n int) { p.Actions.ToggleOffline(someNode(p, n)) }},
	{"request", nil, func(p *pagetest.Visitor, _ int) { p.Requests.SendWrite(consensus.None) }},
	{"switch delivery", nil, func(p *pagetest.Visitor, _ int) { p.Delivery.Toggle() }},
	{"compare", nil, func(p *pagetest.Visitor, _ int) { p.ToggleCompare() }},
	{"algorithm", nil, func(p *pagetest.Visitor, n int) {
		others := slices.DeleteFunc(slices.Clone(p.Player.OfferedAlgorithms), func(name string) bool { return name == p.Player.Sides[0].Algorithm() })
		p.NewRuns.ChooseAlgorithm(others[n%len(others)])
	}},
	{"edit the script", nil, func(p *pagetest.Visitor, n int) {
		p.Acted(p.ScriptEditor.Toggle)
		p.ScriptEditor.Edit(fmt.Sprintf("engine %s\nnodes %d\nseed %d\nat 30ms crash n2\n", p.Side().Algorithm(), 3+n%3, n))
		p.ScriptEditor.Run()
	}},
	{
		"edit the logs", func(p *pagetest.Visitor, _ int) bool { return p.LogEditor.IsOffered() },
		func(p *pagetest.Visitor, n int) {
			p.Acted(p.LogEditor.Toggle)
			if !p.LogEditor.Open {
				return
			}
			p.Acted(p.LogEditor.Clear)
			p.Acted(func() { p.LogEditor.Select(n); p.LogEditor.Edit(0, strconv.Itoa(1+n)) }) // not every algorithm accepts this
			p.LogEditor.Start()
		},
	},
	{
		"deliver", func(p *pagetest.Visitor, _ int) bool { return len(p.Delivery.Waiting()) > 0 },
		func(p *pagetest.Visitor, _ int) { p.Delivery.DeliverNext() },
	},
	{
		"undo", func(p *pagetest.Visitor, _ int) bool { return p.History.CanUndo() },
		func(p *pagetest.Visitor, _ int) { p.History.Undo() },
	},
	{
		"redo", func(p *pagetest.Visitor, _ int) bool { return p.History.CanRedo() },
		func(p *pagetest.Visitor, _ int) { p.History.Redo() },
	},
}

var openTab = tool{
	"open a tab", func(p *pagetest.Visitor, n int) bool { return p.Classroom.CanOpenNode(someNode(p, n)) },
	func(p *pagetest.Visitor, n int) { p.Classroom.OpenNode(someNode(p, n)) },
}

// Random visitors move nodes into tabs and back, and use the tools of the playground from any tab.
func TestSampledRandomVisitorsWithTabs(t *testing.T) {
	protocols, rounds := catalog.Known().Protocols, tier.Scaled(t, 1, 20)
	for seed := range tier.Sample(4, rounds*len(protocols)) {
		engine := protocols[seed%len(protocols)].Name
		t.Run(fmt.Sprint(seed, "-", engine), func(t *testing.T) {
			random := consensus.Rand(consensus.Mix(uint64(seed)))
			below := func(n int) int { return int(random.Below(int64(n))) }
			b := pagetest.NewBrowser(pagetest.PausedAt(t, "engine "+engine+"\nmachine kv\nnodes 4\nclients 2\nat 60ms request c1: set x 1\n", 200*ms))
			for range 25 {
				p := b.Tabs[below(len(b.Tabs))]
				c := tabTools[below(len(tabTools))]
				switch choice := below(10); {
				case choice < 5-len(b.Tabs) && !p.Player.IsComparing():
					c = openTab
				case choice == 5 && p != b.Tabs[0]:
					t.Log("close a tab")
					b.Close(p)
					p = b.Tabs[0]
				case choice > 7:
					t.Log("go back")
					p.Playback.JumpTo(p.Player.End() / 100 * consensus.Time(below(100)))
				}
				sharer := b.Tabs[below(len(b.Tabs))]
				if below(2) == 0 {
					pressShare(sharer)
				}
				useTool(b, p, c, below(1000))
				checkOfferedLink(sharer)
				sharer.CloseDialogs()
				if i := slices.IndexFunc(p.Player.List, func(n player.Notice) bool { return n.Label == "Bring the nodes back" }); i >= 0 && below(2) == 0 {
					t.Log("bring the nodes back")
					p.Acted(p.Player.List[i].OnClick)
					b.Tabs = []*pagetest.Visitor{p}
				}
				p.CloseDialogs()
				if !p.Player.IsPlaying() && below(2) == 0 {
					p.Acted(p.TogglePlay)
				}
				b.Wait(consensus.Second)
				checkTabs(b, p)
				if t.Failed() {
					t.Fatalf("at %v of\n%s", p.Player.T(), p.Version().Scripts)
				}
			}
		})
	}
}

// useTool uses a tool if it is offered, and checks that it has worked or said why not.
func useTool(b *pagetest.Browser, p *pagetest.Visitor, c tool, n int) {
	p.T.Helper()
	p.Player.ClearNotices()
	if c.isOffered != nil && !c.isOffered(p, n) {
		return
	}
	p.T.Logf("%s in tab %d of %d at %v", c.name, slices.Index(b.Tabs, p)+1, len(b.Tabs), p.Player.T())
	state := func() string { return fmt.Sprint(p.Version().Scripts, len(b.Tabs), p.Requests.WaitingCount()) }
	before := state()
	p.Acted(func() { c.do(p, n) })
	showsProblem := p.LogEditor.Open && len(p.LogEditor.Checked.Problems) > 0 || p.ScriptEditor.Open && p.ScriptEditor.Problem != ""
	if state() == before && p.Notices() == "" && !showsProblem {
		p.T.Errorf("%q did nothing, and did not say why", c.name)
	}
}

// checkTabs checks that all tabs have the run of p, and that its link replays to what it shows.
func checkTabs(b *pagetest.Browser, p *pagetest.Visitor) {
	p.T.Helper()
	p.Acted(p.Pause)
	p.Acted(func() { p.Tick(0) }) // The frame that draws the pause sends a waiting request, if its client has just become idle.
	for _, tab := range b.Tabs {
		tab.Screen()
		tab.Player.Show(tab.Player.T())
		checkRuns(tab)
		pagetest.Expect(p.T, "the run of another tab", tab.Version().Scripts, p.Version().Scripts)
		if r := tab.Classroom.Room(); tab != b.Tabs[0] && r.MyNode() == consensus.None && r.MissingNode() == consensus.None {
			p.T.Error("a tab has lost its node")
		}
	}
	checkLink(p)
	p.CloseDialogs()
}
