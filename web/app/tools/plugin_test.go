package tools_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/vugu/vugu"

	"parley/cmd/parley/wasmhost"
	"parley/cmd/parley/wasmhost/enginetest"
	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/plugin"
	"parley/consensus/sim/scenario"
	"parley/internal/tier"
	"parley/web/app/components"
	"parley/web/app/components/widget"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
	"parley/web/internal/dom"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
)

// visitWithFiles opens the page at an address, in a browser that has kept some files. Its workers have none yet.
func visitWithFiles(t *testing.T, store pagetest.Storage, address string, kept map[uint64]pagetest.NamedFile) (*pagetest.Visitor, *pagetest.Platform) {
	t.Helper()
	out := &pagetest.Platform{EngineFiles: pagetest.EngineFiles{Given: map[uint64]pagetest.NamedFile{}, Kept: kept}}
	before := catalog.FindFile
	t.Cleanup(func() { catalog.FindFile = before })
	// All workers of the tests share one catalog. It keeps two files, so two others make it forget those of earlier visits.
	for _, letter := range []byte("12") {
		catalog.FindFile = func(uint64) (plugin.Runtime, []byte) {
			return wasmhost.Runtime{}, append(pagetest.Build(letter), 0, 2, 1, visits)
		}
		if _, err := catalog.FindModule(1); err != nil {
			t.Fatal(err)
		}
	}
	visits = (visits + 1) % 128
	catalog.FindFile = func(digest uint64) (plugin.Runtime, []byte) { return wasmhost.Runtime{}, out.Given[digest].Content }
	p := pagetest.NewVisitor(t, store)
	p.SetPlatform(out)
	p.StartWith(address)
	return p.Load(), out
}

var visits byte

func firstVisit(t *testing.T) (*pagetest.Visitor, *pagetest.Platform) {
	t.Helper()
	return visitWithFiles(t, pagetest.Storage{}, "", map[uint64]pagetest.NamedFile{})
}

func TestPluginRunsLikeOurs(t *testing.T) {
	p, _ := firstVisit(t)
	p.RunCommand("load-implementation")
	p.Acted(p.EngineDialog.OpenExample)
	pagetest.Expect(t, "the dialog is open", p.EngineDialog.Open, false)
	pagetest.Expect(t, "the algorithm", p.Title(), "example.wasm")
	pagetest.Expect(t, "the panel", p.Screen().Engine.Name, "example.wasm")
	p.Until("a leader", p.Leads)
	feed := narrate.Feed(&p.Side().Run, p.Side().Cursor, narrate.FeedQuery{LinesBefore: 20, SeparatesNodes: true})
	for _, want := range []string{" votes for ", " is now a candidate in term 1.", " is now a leader in term 1."} {
		if !slices.ContainsFunc(feed, func(l narrate.Line) bool { return strings.Contains(l.Text, want) }) {
			t.Errorf("the feed lacks %q", want)
		}
	}

	p.Acted(p.ToggleShare)
	pagetest.Contains(t, "the dialog that shares", p.Screen().Sharing.EngineFileNote, "needs no file")
	p.ToggleShare()

	p.Acted(func() { p.Selection.Choose(view.Pick{Node: 1, T: -1}, 0, 0) })
	if c := p.Screen(); c.Popover.Tabs != nil || slices.ContainsFunc(c.Popover.Buttons, func(b widget.Button) bool { return b.Name == "lie" }) {
		t.Errorf("operations or lies are offered: %+v", c.Popover)
	}
	p.Acted(p.Actions.CrashLeader)
	crash := p.ActionsOf(0)
	p.Acted(p.History.Undo)
	pagetest.Expect(t, "the actions after Undo", p.ActionsOf(0), "")
	p.Acted(p.History.Redo)

	p.Acted(p.ToggleCompare)
	pagetest.Expect(t, "a sweep is offered", p.Tests.WhyNotSeeds() == "", false)
	pagetest.Expect(t, "the other side", p.Player.Sides[1].Title()+": "+p.ActionsOf(1), "Raft: "+crash)
	p.Drop("next.wasm", pagetest.Build('a'))
	p.Until("the outcome", func() bool { p.Screen(); return p.Notices() != "" })
	pagetest.Contains(t, "the notice", p.Notices(), "With this next.wasm, the same script violates no invariant")
	pagetest.Expect(t, "the sides", p.Player.Sides[0].Title()+", "+p.Player.Sides[1].Title()+": "+p.ActionsOf(0), "next.wasm, Raft: "+crash)

	p.Acted(func() { p.NewRuns.ChooseAlgorithm("raft") })
	pagetest.Expect(t, "the sides after they have changed places", p.Player.Sides[0].Title()+", "+p.Player.Sides[1].Title(), "Raft, next.wasm")
	p.Acted(func() { p.NewRuns.ChooseMachine("bank") })
	pagetest.Expect(t, "the second side with another machine", p.Player.Sides[1].Title()+" "+p.Player.Sides[1].Run.Machine.Name, "next.wasm bank")
}

// A click is lost if its button is replaced between the press and the release.
func TestPanelsKeepTheirElements(t *testing.T) {
	p, _ := firstVisit(t)
	env, err := vugu.NewBuildEnv()
	if err != nil {
		t.Fatal(err)
	}
	var tree dom.Tree
	var screen components.Screen
	render := func() string {
		screen = p.Screen()
		return tree.Update(&screen, env.RunBuild(&screen))
	}
	for _, open := range []func(){func() {}, p.EngineDialog.OpenExample} {
		p.Acted(open)
		for _, p.Tab = range []workspace.Tab{workspace.TabEngine, workspace.TabInspect, workspace.TabRules, workspace.TabStore, workspace.TabClients} {
			render()
			if strings.Contains(render(), `["remove",`) {
				t.Errorf("the panel %q replaces elements although nothing has changed", p.VisibleTab())
			}
		}
	}
}

func TestNewBuildLosesTheTitleOfTheFault(t *testing.T) {
	p, _ := firstVisit(t)
	p.Drop("wrong.wasm", pagetest.Build('a'))
	p.Acted(func() {
		p.OpenText("title Election Safety is broken\nengine " + p.Side().Algorithm() + "\nat 1s crash n1")
	})
	pagetest.Expect(t, "the title", p.Screen().Acts.Title, "Election Safety is broken")
	p.Drop("mended.wasm", pagetest.Build('b'))
	pagetest.Expect(t, "the title with the new build", p.Screen().Acts.Title, "")
}

func TestRefusedEngineLeavesTheRun(t *testing.T) {
	p, out := firstVisit(t)
	script := p.Side().Script
	p.Drop("empty.wasm", []byte("\x00asm\x01\x00\x00\x00"))
	pagetest.Contains(t, "the problem", p.EngineDialog.Problem, "empty.wasm cannot run: the module does not export parley_start")
	if !p.EngineDialog.Open || p.Side().Script != script || p.History.CanUndo() || len(out.Kept) > 0 {
		t.Errorf("dialog %+v, %d files are kept, script:\n%s", p.EngineDialog, len(out.Kept), p.Side().Script)
	}
}

func TestLinkAsksForItsEngine(t *testing.T) {
	author, out := firstVisit(t)
	author.Drop("mine.wasm", pagetest.Build('a'))
	author.Until("a leader", author.Leads)
	author.Acted(author.Actions.CrashLeader)
	author.Acted(author.ToggleShare)
	pagetest.Contains(t, "the dialog", author.Screen().Sharing.EngineFileNote, "Send mine.wasm too")
	author.Store.SaveRun()
	link, crash := strings.TrimPrefix(out.Address, "#"), author.ActionsOf(0)

	for _, address := range []string{link, ""} {
		p, _ := visitWithFiles(t, author.Stored, address, out.Kept)
		pagetest.Expect(t, "after a reload", p.Title()+": "+p.ActionsOf(0), "mine.wasm: "+crash)

		p, _ = visitWithFiles(t, author.Stored, address, map[uint64]pagetest.NamedFile{})
		pagetest.Contains(t, "the dialog", p.Screen().Loader.Description, scenario.FormatFileDigest(consensus.FileDigest(pagetest.Build('a'))))
		p.Store.SaveRun()
		if !p.EngineDialog.Open || p.HasNoAddress() || p.Player.IsPlaying() || p.Notices() != "" || scenario.FileDigestOf(p.Stored["run.script"]) == 0 {
			t.Errorf("the page does not wait for the file: %+v, %q", p.EngineDialog, p.Notices())
		}
		p.Drop("wrong.wasm", pagetest.Build('b'))
		pagetest.Contains(t, "the dialog", p.Screen().Loader.Status, "wrong.wasm is a different implementation")
		p.Drop("right.wasm", pagetest.Build('a'))
		pagetest.Expect(t, "with the file", p.Title()+": "+p.ActionsOf(0), "right.wasm: "+crash)
		pagetest.Expect(t, "the link is verified", p.Screen().Top.Origin.State == "same", address != "")
	}

	p, _ := visitWithFiles(t, pagetest.Storage{}, link, map[uint64]pagetest.NamedFile{})
	p.Drop("other.wasm", pagetest.Build('b'))
	p.Acted(p.EngineDialog.RunOtherFile)
	pagetest.Expect(t, "with another file", p.Title()+": "+p.ActionsOf(0), "other.wasm: "+crash)
}

// TestExtendedFaultyEngine builds its engine for wasip1.
func TestExtendedFaultyEngine(t *testing.T) {
	tier.Extended.Require(t)
	file, err := os.ReadFile(enginetest.BuildFaulty(t))
	if err != nil {
		t.Fatal(err)
	}
	p, out := firstVisit(t)
	p.Drop("faulty.wasm", file)
	pagetest.Contains(t, "the headline", p.Screen().Top.Headline, "No terms or roles")
	pagetest.Expect(t, "the role of a node without notes", wording.RoleName(&p.Side().Run, p.Side().Node(1).Role) == "follower", false)
	send := func(command string) {
		p.Acted(func() { p.OpenText("engine " + p.Side().Algorithm() + "\nat 10ms request c1 via n1: " + command) })
	}

	send("panic")
	p.Until("the crash", func() bool { return p.Side().Cursor.Events > 0 && !p.Side().Node(1).Up })
	p.Selection.ChooseNode(1)
	engine := p.Screen().Engine
	p.Selection.Inspect()
	c := p.Screen()
	for what, text := range map[string]string{"headline": c.Top.Headline, "notice": p.Notices(), "inspector": c.Inspector.Description, "panel": engine.Trap.Headline} {
		pagetest.Contains(t, what, text, "N1's implementation crashed at main_wasip1.go:")
	}
	pagetest.Contains(t, "the notice", p.Notices(), "index out of range")
	pagetest.Contains(t, "the report", c.Inspector.TrapReport, "\nmain.request(")

	send("stranger")
	p.Until("the crash", func() bool { return p.Side().Cursor.Events > 0 && !p.Side().Node(1).Up })
	pagetest.Contains(t, "the notice", p.Notices(), "N1's implementation crashed. The error is “invalid call to send: there is no node 99")

	send("flood")
	p.Until("the end", func() bool { return !p.Player.IsPlaying() })
	pagetest.Contains(t, "the notice", p.Notices(), "The run ends here: N1 called Parley more than")
	pagetest.Contains(t, "the headline", p.Screen().Top.Headline, "The run ends here")
	pagetest.Expect(t, "N1 is up", p.Side().Node(1).Up, true)

	pagetest.FindRun(p)
	p.Until("the run that was found", func() bool { p.Screen(); return strings.Contains(p.Notices(), "the end of the shortest failing run") })
	if broken, ok := narrate.FirstViolation(&p.Side().Run); !ok || p.Player.T() != broken.T || p.Course.Lesson() != nil {
		t.Errorf("the page shows %d, and the promise breaks at %+v", p.Player.T(), broken)
	}
	p.Acted(p.Player.List[0].OnClick)
	pagetest.Contains(t, "the address", out.Address, "#1")
}

func TestAFileOfAnEngineAtAnAwkwardMoment(t *testing.T) {
	p, _ := firstVisit(t)
	p.EngineDialog.OpenFile("closed.wasm", pagetest.Build('a'))
	p.Acted(p.EngineDialog.Toggle)
	pagetest.Expect(t, "the algorithm after the dialog was closed", p.Title(), "Raft")

	p.NewRuns.RestartWithSameSeed()
	p.Drop("early.wasm", pagetest.Build('a'))
	pagetest.Expect(t, "the algorithm after a run was being opened", p.Title(), "early.wasm")
	for _, p.Tab = range []workspace.Tab{workspace.TabRules, workspace.TabCode, workspace.TabEngine} {
		pagetest.Expect(t, "the panel for "+string(p.Tab), p.VisibleTab(), workspace.TabEngine)
	}

	p.Acted(func() { p.Course.EnterLesson("learn/leader-crash/3") })
	pagetest.Expect(t, "the panel of the engine in a lesson", p.VisibleTab(), workspace.TabRules)
	p.Drop("in-lesson.wasm", pagetest.Build('a'))
	pagetest.Expect(t, "the algorithm after a lesson", p.Title(), "in-lesson.wasm")
	pagetest.Expect(t, "the lesson goes on", p.Course.Lesson(), nil)
}

func TestAPluginThatWaitsForALessonsRunStarts(t *testing.T) {
	p, _ := firstVisit(t)
	p.Acted(func() { p.Course.EnterLesson("learn/quorums/1") })
	p.LoseWorker(0, "stopped")
	p.Drop("waiting.wasm", pagetest.Build('a'))
	p.Acted(p.StartAgain)
	pagetest.Expect(t, "the algorithm", p.Title(), "waiting.wasm")
}
