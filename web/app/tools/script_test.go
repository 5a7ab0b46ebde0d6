package tools_test

import (
	"strings"
	"testing"

	"parley/web/app/page/pagetest"
	"parley/web/render/text/narrate"
)

func editScript(p *pagetest.Visitor) { p.Acted(func() { p.RunCommand("edit-script") }) }

func TestScriptIsEditedAndRun(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 3\nlog n1 term 2: 1 set x 1\nat 5s crash n2\n", 0)
	e, original := p.ScriptEditor, p.Side().Script
	editScript(p)
	pagetest.Contains(t, "the disk", e.Text, "log n1 term 2: 1 set x 1\n")
	p.Acted(e.Run)
	pagetest.Expect(t, "the unchanged script", p.Side().Script, original)

	for text, line := range map[string]int{"# mine\n\nnodes 3\nat 1s crash n4": 4, "option hartbeat 1s\nnodes 3": 1, "nonsense": 1, "nodes 50": 0} {
		e.Edit(text)
		p.Acted(e.Run)
		if e.Problem == "" || e.ProblemLine != line || e.Text != text || p.Side().Script != original {
			t.Errorf("%q: the editor is %+v, and the run\n%s", text, e, p.Side().Script)
		}
		pagetest.Expect(t, "lines above the problem", strings.Count(p.Screen().Script.NumbersAbove, "\n"), max(line-1, 0))
	}

	const mine = "# mine\nnodes 4"
	e.Edit(mine)
	p.Acted(e.Run)
	pagetest.Expect(t, "nodes", p.Side().Run.Setup.Nodes, 4)
	pagetest.Expect(t, "the text and its problem", e.Text+e.Problem, mine)
	p.Keys("2 c")
	pagetest.Contains(t, "the text after an action", e.Text, " crash n2\n")
	p.Keys("z z")
	pagetest.Expect(t, "the run after Undo", p.Side().Script, original)
}

func TestTypedScriptIsNeverLost(t *testing.T) {
	kept := pagetest.Storage{}
	p := pagetest.Load(t, kept)
	e := p.ScriptEditor
	p.RunCommand("edit-script")
	p.Acted(func() { e.Edit("first") })
	pagetest.Expect(t, "typed before the worker has answered", e.Text, "first")
	p.Acted(e.ShowRun)
	e.Restore()
	p.Keys("Escape")
	pagetest.Expect(t, "open after Escape", e.Open, false)
	editScript(p)
	p.Keys("2 c")
	pagetest.Expect(t, "after closing, and after an action", e.Text, "first")

	p = pagetest.Load(t, kept)
	e = p.ScriptEditor
	editScript(p)
	pagetest.Contains(t, "after a reload", e.Text, " crash n2\n")
	e.Edit("second")
	for _, want := range []string{"first", "second"} {
		e.Restore()
		pagetest.Expect(t, "restored", e.Text, want)
	}
}

func TestEditorListsSkippedActions(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 5\n", 0)
	e := p.ScriptEditor
	editScript(p)

	const script = "# mine\nnodes 3\nfor 300ms\nat 1ms timeout n1\n"
	e.Edit(script + "at 100ms timeout n1\n")
	p.Acted(e.Run)
	pagetest.Expect(t, "nodes", p.Side().Run.Setup.Nodes, 3)
	pagetest.Expect(t, "warnings", len(e.Warnings), 1)
	pagetest.Contains(t, "the warning", strings.Join(e.Warnings, ""), "skipped because the election timeout of N1")
	pagetest.Contains(t, "its line", strings.Join(e.Warnings, ""), "ine 5: ")

	e.Edit(script)
	p.Acted(e.Run)
	pagetest.Expect(t, "warnings after the correction", len(e.Warnings), 0)

	e.Edit("nodes 4\nlog n1: 1 set k A | 1 set k B\nlog n2: 1 set k A | 1 set k X\n")
	p.Acted(e.Run)
	pagetest.Contains(t, "the problem", e.Problem, "same index and term as on N1, but different commands")
	pagetest.Expect(t, "its line", e.ProblemLine, 3)
	pagetest.Expect(t, "nodes after the refusal", p.Side().Run.Setup.Nodes, 3)
}

func TestAScriptRunsThoughItsDialogIsClosed(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 5\n", 0)
	e := p.ScriptEditor
	runAndClose := func(text string, then func()) {
		editScript(p)
		e.Edit(text)
		p.Acted(func() {
			e.Run()
			pagetest.Expect(t, "the button while the worker is busy", p.Screen().Script.RunKey, "script.running")
			e.Toggle()
			then()
		})
	}

	runAndClose("nodes 3\nfor 10ms\n", func() {})
	pagetest.Expect(t, "nodes", p.Side().Run.Setup.Nodes, 3)
	pagetest.Expect(t, "open", e.Open, false)

	runAndClose("nodes 4\nfor 10ms\n", func() { p.ReplaceRuns([]string{"nodes 2\n"}, nil) })
	pagetest.Expect(t, "nodes after a later choice", p.Side().Run.Setup.Nodes, 2)

	runAndClose("nonsense\n", func() {})
	pagetest.Expect(t, "open with a problem", e.Open && e.Problem != "", true)
	pagetest.Expect(t, "the button afterwards", p.Screen().Script.RunKey, "script.run")
}

func TestEditorAndStoryNameWhatHasNoEffect(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 5\n", 0)
	e := p.ScriptEditor
	editScript(p)
	e.Edit("option leader-lease on\nfor 10ms\nat 0s restart n2\n")
	p.Acted(e.Run)
	pagetest.Contains(t, "the warnings", strings.Join(e.Warnings, ""), "no effect while check-quorum is off")

	run, story := &p.Side().Run, ""
	for i := range run.Len() {
		story += narrate.Sentence(run, i)
	}
	pagetest.Contains(t, "the events", story, "“restart n2” is skipped: N2 is already up")
}
