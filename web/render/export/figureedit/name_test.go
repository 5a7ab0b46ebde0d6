package figureedit

import (
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
)

func TestOneNameGivesTheFilesTheIDAndTheLinks(t *testing.T) {
	d := newDraft(t)
	d.HandleCommand("suggest", "")
	for _, c := range []struct{ command, value, want string }{
		{"title", "", "run-" + d.original.Digest.String()[:6]},
		{"title", "Leader crash", "leader-crash"},
		{"name", "Crash.2.html", "Crash.2"},
		{"title", "Another title", "Crash.2"},
		{"name", "$(My figure)", "my-figure"},
		{"undo", "", "Crash.2"},
		{"name", "", "another-title"},
	} {
		d.HandleCommand(c.command, c.value)
		d.HandleCommand("short "+d.LinkCode(), "abc")
		d.HandleCommand("saved "+d.OfflineAddress(), "<div>")

		form := d.Form()
		for _, text := range [][2]string{
			{d.ExportCommand(), "parley export -name " + c.want + ` "`},
			{d.OfflineAddress(), "name=" + c.want},
			{d.PosterName(), c.want + ".svg"},
			{d.Snippet(), `id="figure-` + c.want + `"`},
			{d.CaptionLinks(), `goto="figure-` + c.want + "#"},
			{form, `value="` + c.want + `"`},
			{form, "the command that replaces " + c.want + ".html"},
			{form, "expects the file " + c.want + ".html"},
		} {
			if !strings.Contains(text[0], text[1]) {
				t.Errorf("after %s %q, %q is missing from %.200s", c.command, c.value, text[1], text[0])
			}
		}
		if listed, want := strings.Count(form, "data-parley-goto"), len(d.captions); listed != want {
			t.Errorf("the form has %d links for %d captions", listed, want)
		}
	}
}

func TestOnlyTheSecondButtonReplaces(t *testing.T) {
	d := newDraft(t)
	d.SetLook(map[string]string{"name": "post"})
	d.HandleCommand("copied", "draft-replacing")

	form := d.Form()
	if strings.Count(form, " -replace ") != 1 || !strings.Contains(form, `id="draft-replacing" value="parley export -name post -replace `) {
		t.Errorf("-replace is not in the second button alone:\n%s", form)
	}
	if got := strings.Replace(d.replacingCommand(), " -replace", "", 1); got != d.ExportCommand() {
		t.Errorf("the commands differ in more than -replace: %s and %s", d.replacingCommand(), d.ExportCommand())
	}
}

func TestTheCommandKeepsTheLinkToThePlayground(t *testing.T) {
	d, reopened := newDraft(t), newDraft(t)
	d.SetLook(paramsOf("site=https://parley.example/blog"))
	reopened.SetLook(paramsOf(d.Look()))
	if command := reopened.ExportCommand(); !strings.Contains(command, ` -site "https://parley.example/blog" `) {
		t.Errorf("the command is %s", command)
	}
}

func TestTheScriptHoldsTheWholeFigure(t *testing.T) {
	d, reopened := newDraft(t), newDraft(t)
	for _, edit := range [][2]string{{"name", "选举"}, {"part logs", "yes"}, {"speed", "0.5"}, {"loop", "1"}, {"t", "30ms"}, {"form", "script"}} {
		d.HandleCommand(edit[0], edit[1])
	}

	script := d.Snippet()
	reopened.SetLook(paramsOf(scenario.FigureOf(script)))
	if reopened.ExportCommand() != d.ExportCommand() {
		t.Errorf("the script gives %s, want %s", reopened.ExportCommand(), d.ExportCommand())
	}

	want := d.recording().Script
	want.Duration = d.original.End
	rec, hasDigests, err := replay.ReadTextFor(script, catalog.Known())
	if err != nil || hasDigests || rec.Script.String() != want.String() {
		t.Errorf("the script has another run (%v):\n%s", err, script)
	}
}
