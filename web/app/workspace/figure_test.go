package workspace_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/web/app/page/pagetest"
	"parley/web/app/share"
	"parley/web/app/workspace"
)

const postLook = "name=post&view=ring,logs&mode=play&speed=0.5"

// newAuthor returns a browser whose only tab has a run with a crash.
func newAuthor(t *testing.T) (*pagetest.Browser, *pagetest.Visitor) {
	t.Helper()
	b := pagetest.NewBrowser(pagetest.PausedAt(t, pagetest.LedByN4, 100*consensus.Millisecond))
	p := b.Tabs[0]
	p.Press("crash-leader")
	return b, p
}

func openEditor(p *pagetest.Visitor) share.EditorRequest {
	p.Acted(p.ToggleShare)
	p.Share.OpenFigureEditor(true)
	return p.EditorRequest()
}

// captioned returns the link code that the editor reports for its run with other captions.
func captioned(t *testing.T, editor share.EditorRequest, captions ...string) string {
	t.Helper()
	code, _, _ := strings.Cut(editor.LinkCode, "&")
	rec, err := replay.ReadLink(code)
	if err != nil {
		t.Fatal(err)
	}
	rec.Script.Markers = nil
	for i, caption := range captions {
		rec.Script.Markers = append(rec.Script.Markers, scenario.Marker{At: consensus.Time(i+1) * consensus.Millisecond, Caption: caption})
	}
	if code, err = rec.Link(); err != nil {
		t.Fatal(err)
	}
	return code
}

// figureOf describes the figure of the open run, which must not be a walkthrough.
func figureOf(p *pagetest.Visitor) string {
	p.T.Helper()
	pagetest.Expect(p.T, "the page shows a walkthrough", p.Traits().IsNarrated, false)
	var captions []string
	for _, m := range p.Player.Markers {
		captions = append(captions, m.Caption)
	}
	return fmt.Sprint(captions, p.Share.Look)
}

func TestEditedFigureIsTheOwnRun(t *testing.T) {
	b, p := newAuthor(t)
	before := p.Version().Scripts
	editor := openEditor(p)
	editor.OnEdit(captioned(t, editor, "one"), "") // the next edit comes before this one has been opened
	p.Acted(func() { editor.OnEdit(captioned(t, editor, "one", "two"), "") })
	p.Acted(func() { editor.OnEdit(captioned(t, editor, "one", "two"), postLook) })
	const want = "[one two]" + postLook
	pagetest.Expect(t, "the figure", figureOf(p), want)
	pagetest.Expect(t, "the actions", p.ActionsOf(0), "mark one; timeout n4; mark two; crash n4")
	pagetest.Expect(t, "after a crash of the page", figureOf(pagetest.Load(t, p.Stored)), want)

	p.Acted(p.History.Undo)
	pagetest.Expect(t, "the run after one Undo", p.Version().Scripts+p.Share.Look, before)
	p.Acted(p.History.Redo)
	pagetest.Expect(t, "after Redo", figureOf(p), want)

	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	pagetest.Expect(t, "after an action", figureOf(p), want)
	pagetest.Expect(t, "the look of the next editor", openEditor(p).Look, postLook)
	p = b.Reload(p)
	pagetest.Expect(t, "after sharing and a reload", figureOf(p), want)
	p = b.LoadEntry(b.Follow(p, pagetest.LeaderCrash+pagetest.InPlayground), -1)
	pagetest.Expect(t, "after a link and Back", figureOf(p), want)
}

func TestLookAloneSurvivesAReload(t *testing.T) {
	for _, link := range []string{pagetest.LeaderCrash, pagetest.LeaderCrash + "&t=301ms"} { // a walkthrough, and the playground
		b, p := newAuthor(t)
		own := p.Version().Scripts
		p = b.Follow(p, link)
		editor := openEditor(p)
		code, _, _ := strings.Cut(editor.LinkCode, "&")
		p.Acted(func() { editor.OnEdit(code, postLook) })
		want := figureOf(p)
		pagetest.Contains(t, link, want, postLook)
		pagetest.Expect(t, "the scenario of the next editor", "s="+openEditor(p).ScenarioName, pagetest.LeaderCrash)

		if link == pagetest.LeaderCrash {
			p.Acted(p.History.Undo)
			pagetest.Expect(t, "the look after Undo", p.Share.Look, "")
			p.Acted(p.History.Undo)
			pagetest.Expect(t, "the run before the walkthrough", p.Version().Scripts, own)
			p.Acted(p.History.Redo)
			p.Acted(p.History.Redo)
		}
		pagetest.Expect(t, "after a reload", figureOf(b.Reload(p)), want)
	}
}

func TestExportedPageOpensInTheEditor(t *testing.T) {
	_, author := newAuthor(t)
	author.Pass(300 * consensus.Millisecond)
	code := captioned(t, openEditor(author), "one")

	for link, scenarioName := range map[string]string{code: "", pagetest.LeaderCrash: "raft-leader-crash"} {
		b, p := newAuthor(t)
		own := p.Version().Scripts
		p.Acted(func() { p.OpenFigure(link, postLook) })
		editor := p.EditorRequest()
		pagetest.Expect(t, "the look", editor.Look, postLook)
		pagetest.Expect(t, "the scenario", editor.ScenarioName, scenarioName)
		if scenarioName == "" {
			pagetest.Expect(t, "the link", editor.LinkCode, code)
		}
		pagetest.Expect(t, "the dialog for sharing is open", p.Share.IsOpen, false)

		want := figureOf(p)
		p.Acted(p.History.Undo)
		pagetest.Expect(t, "the run after Undo", p.Version().Scripts+p.Share.Look, own)
		p.Acted(p.History.Redo)
		p = b.Reload(p)
		pagetest.Expect(t, "after a reload", figureOf(p), want)
		pagetest.Expect(t, "the reload opens an editor", p.EditorRequest().LinkCode != "", false)
	}
}

func TestLookStaysWithItsRun(t *testing.T) {
	runScript := func(p *pagetest.Visitor, edit func(string) string) {
		p.Acted(p.ScriptEditor.Toggle)
		p.ScriptEditor.Edit(edit(p.ScriptEditor.Text))
		p.ScriptEditor.Run()
	}
	for name, c := range map[string]struct {
		do    func(*pagetest.Visitor)
		keeps bool
	}{
		"a link":            {do: func(p *pagetest.Visitor) { p.OpenAddress(pagetest.LeaderCrash) }},
		"a file":            {do: func(p *pagetest.Visitor) { p.OpenFile("nodes 3\n") }},
		"a lesson":          {do: func(p *pagetest.Visitor) { p.Course.Enter("learn/leader-crash") }},
		"another algorithm": {do: func(p *pagetest.Visitor) { p.NewRuns.OpenSystem("zab", "") }},
		"another script":    {do: func(p *pagetest.Visitor) { runScript(p, func(string) string { return "nodes 3\n" }) }},
		"an edited script":  {keeps: true, do: func(p *pagetest.Visitor) { runScript(p, func(s string) string { return s + "at 9s crash n1\n" }) }},
		"a refused file":    {keeps: true, do: func(p *pagetest.Visitor) { p.OpenFile("nodes many\n") }},
		"a damaged figure":  {keeps: true, do: func(p *pagetest.Visitor) { p.OpenFigure("1damaged", "name=other") }},
	} {
		_, p := newAuthor(t)
		p.Acted(func() { p.OpenFigure(pagetest.LeaderCrash, postLook) })
		p.Acted(func() { c.do(p) })
		want := ""
		if c.keeps {
			want = postLook
		}
		pagetest.Expect(t, "the look after "+name, p.Share.Look, want)
	}
}

func TestEditsStayWithTheirRunAfterBack(t *testing.T) {
	_, p := newAuthor(t)
	editor := openEditor(p)
	p.Acted(func() { p.OpenFile("nodes 3\n") })
	other := p.Version().Scripts

	p.Acted(func() { editor.OnEdit(captioned(t, editor, "one"), postLook) })
	pagetest.Expect(t, "the edited run", p.ActionsOf(0), "mark one; timeout n4; crash n4")
	pagetest.Expect(t, "its look", p.Share.Look, postLook)
	p.Acted(p.History.Undo)
	pagetest.Expect(t, "the run after Undo", p.Version().Scripts+p.Share.Look, other)
}

func TestPageWithoutAFigureIsRefused(t *testing.T) {
	for _, c := range []struct{ link, look, want string }{
		{"", "name=article", "holds no figure"},
		{"", "lesson=leader-crash&name=lesson", "an exported lesson"},
		{"s=no-such-run", "", "This file could not be opened"},
	} {
		_, p := newAuthor(t)
		own := p.Version().Scripts
		p.Acted(func() { p.OpenFigure(c.link, c.look) })
		pagetest.Contains(t, "the notice", p.Notices(), c.want)
		pagetest.Expect(t, "the run", p.Version().Scripts+p.EditorRequest().LinkCode, own)
	}
}

func TestStoredVersionWithoutALookOpens(t *testing.T) {
	const line = `"nodes 3\n"	""	"flow"	"5"	"7"	"2"	"no"	"s=raft-leader-crash"`
	v, ok := workspace.DecodeVersion(line)
	pagetest.Expect(t, "the line is read", ok, true)
	pagetest.Expect(t, "the version", v.Encode(), line+"\t\"\"\t\"\"")
}

func TestAFigureOfAComparisonKeepsItsEdits(t *testing.T) {
	_, p := newAuthor(t)
	p.Acted(p.ToggleCompare)
	editor := openEditor(p)
	edited := captioned(t, editor, "one")
	p.Acted(func() { editor.OnEdit(edited, postLook) })

	again := openEditor(p)
	pagetest.Contains(t, "the editor's run", again.LinkCode, edited)
	pagetest.Expect(t, "its look", again.Look, postLook)
	pagetest.Expect(t, "comparing", p.Player.IsComparing(), true)
}

func TestAScriptHasItsFigure(t *testing.T) {
	const site = "&site=https://parley.example"
	_, p := newAuthor(t)
	p.Acted(func() { p.OpenFile("figure intro view=ring,logs loop\nnodes 3\n") })
	editor := openEditor(p)
	pagetest.Expect(t, "the look", editor.Look, "name=intro&view=ring,logs&loop=1")

	p.Acted(p.ScriptEditor.Toggle)
	p.Acted(p.ScriptEditor.Toggle)
	code, _, _ := strings.Cut(editor.LinkCode, "&")
	p.Acted(func() { editor.OnEdit(code, "view=flow&name=intro"+site) })
	p.Acted(p.ScriptEditor.Toggle)
	pagetest.Contains(t, "the script", p.ScriptEditor.Text, "figure intro view=flow\n")

	p.ScriptEditor.Edit(strings.Replace(p.ScriptEditor.Text, "intro", "second", 1))
	p.Acted(p.ScriptEditor.Run)
	pagetest.Expect(t, "the look of the edited script", p.Share.Look, "name=second&view=flow"+site)
}

func TestEditingAFigureAsAScriptKeepsItsLength(t *testing.T) {
	_, author := newAuthor(t)
	author.Pass(300 * consensus.Millisecond)
	code := captioned(t, openEditor(author), "one")
	rec, _ := replay.ReadLink(code)

	_, p := newAuthor(t)
	p.Acted(func() { p.OpenFigure(code, postLook) })
	p.Acted(p.ScriptEditor.Toggle)
	pagetest.Contains(t, "the script", p.ScriptEditor.Text, "\nfor "+scenario.FormatSpan(rec.End)+"\n")

	_, p = newAuthor(t)
	p.Acted(func() { p.OpenFile("figure a\nat 100ms mark One\nat 200ms crash n1\n") })
	p.Acted(p.ScriptEditor.Toggle)
	pagetest.Contains(t, "the author's own script", p.ScriptEditor.Text, "pace 0/s\nat 100ms mark One\n")
}

func TestAPageThatWasDroppedWhileLoadingKeepsItsEnd(t *testing.T) {
	_, author := newAuthor(t)
	author.Pass(300 * consensus.Millisecond)
	code := captioned(t, openEditor(author), "one")

	_, p := newAuthor(t)
	p.Acted(func() { p.OpenFigure(code, postLook) })
	p.ContinueFrom(50*consensus.Millisecond, 50*consensus.Millisecond, true /* playing */)
	p.Play(20 * consensus.Second)
	pagetest.Expect(t, "the figure's run", openEditor(p).LinkCode, code)
}

func TestAScriptKeepsATimeRangeThatHasNotBeenPlayed(t *testing.T) {
	_, p := newAuthor(t)
	p.Acted(func() { p.OpenFile("figure a\nnodes 3\nfor 4s\n") })
	rec, _ := replay.ReadLink(pagetest.Drafted(p).LinkCode())
	pagetest.Expect(t, "the end of the figure", rec.End, 4*consensus.Second)

	for _, look := range []string{"t=1s until=5s", "t=3s"} {
		_, p := newAuthor(t)
		p.Acted(func() { p.OpenFile("figure a " + look + "\nnodes 3\n") })
		d := pagetest.Drafted(p)
		params := map[string]string{}
		for param := range strings.FieldsSeq(look) {
			name, value, _ := strings.Cut(param, "=")
			params[name] = value
		}
		d.SetLook(params)
		pagetest.Contains(t, "the editor's look", d.Look(), strings.ReplaceAll(look, " ", "&"))
	}
}
