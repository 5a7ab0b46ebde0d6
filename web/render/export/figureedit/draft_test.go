package figureedit

import (
	"encoding/base64"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/server/picture/poster"
	"parley/web/render/model/view"
	"parley/web/render/presenter"
	"parley/web/texts"
)

// newDraft returns the figure of a run in which N1 leads from 21 ms on, commits x=1 at 80 ms and crashes at 100 ms.
func newDraft(t *testing.T) *Draft {
	const script = "nodes 3\nlatency 10ms jitter 0s disk 0s\nat 1ms timeout n1\nat 50ms request c1 via n1: set x 1\nat 100ms crash n1\n"
	return draftOf(t, script, 100*consensus.Millisecond)
}

func draftOf(t *testing.T, text string, end consensus.Time) *Draft {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	script, err := scenario.ParseCanonical(text)
	must(err)
	config, err := catalog.Config(script.Setup)
	must(err)
	w, err := sim.New(config)
	must(err)
	must(w.Schedule(script.Actions))
	w.RunUntil(consensus.Second, 0)
	_, events := w.Drain()
	run := new(view.Run)
	run.Open(w.Protocol(), w.Machine(), script.Setup, presenter.For)
	must(run.AddEvents(0, events, 0, nil))
	recording, err := rerun.Record(script, config, end, 10_000)
	must(err)
	code, _ := recording.Link()
	d, err := New("https://parley.example", code, "", run)
	must(err)
	return d
}

func TestAStaticSiteSuppliesThePosterThatAServerWouldDraw(t *testing.T) {
	d := newDraft(t)
	run, err := poster.Open(&d.original.Script, poster.LocalBudget) // unlike that of newDraft, it has the commands
	if err == nil {
		err = run.AdvanceToTime(t.Context(), consensus.Second)
	}
	if err != nil {
		t.Fatal(err)
	}
	d.run, d.IsStatic = &run.View, true
	d.HandleCommand("title", "Three nodes")
	for _, edit := range [][2]string{{"form", "html"}, {"suggest", ""}, {"t", "65ms"}, {"part logs", "yes"}, {"part rows", "yes"}, {"theme", "dark"}, {"mode", "play"}} {
		d.HandleCommand(edit[0], edit[1])
		pictures := regexp.MustCompile(`"data:image/svg\+xml;base64,(.*?)"`).FindAllStringSubmatch(d.Snippet(), -1)
		if len(pictures) != 2 {
			t.Fatalf("after %q, the snippet has %d pictures, want 2", edit, len(pictures))
		}
		script := d.recording().Script
		for i, width := range []int{320, 640} {
			options := poster.Options{Moment: d.look.T, View: d.look.View, Theme: d.look.Theme, Width: width, Interactive: d.look.Mode == "play"}
			options.RunEnd = d.original.End
			want, err := poster.Draw(t.Context(), &script, options, poster.LocalBudget)
			if got, _ := base64.StdEncoding.DecodeString(pictures[i][1]); err != nil || string(got) != string(want) {
				t.Fatalf("after %q, the poster is\n%s\nwant (error %v)\n%s", edit, got, err, want)
			}
		}
		// The next edit makes this file stale, so the snippet must contain its pictures again.
		d.HandleCommand("poster", "")
		if base64.StdEncoding.EncodeToString(d.File) != pictures[1][1] {
			t.Errorf("after %q, the file differs from the inline poster", edit)
		}
		if got := d.Snippet(); len(got) > 1500 || !strings.Contains(got, `<img src="./`+d.Name()+`.svg"`) {
			t.Errorf("after %q and saving the poster, the snippet is %s", edit, got)
		}
	}
}

func TestAnEditedCaptionKeepsItsPlace(t *testing.T) {
	d := newDraft(t)
	d.captions = []scenario.Marker{{At: 50 * consensus.Millisecond}, {At: 50 * consensus.Millisecond}}
	d.HandleCommand("caption 0", "first")
	if d.captions[0].Caption != "first" {
		t.Errorf("the captions are %+v", d.captions)
	}
}

func TestCaptionsStayInTheOrderOfTimeAndWithinTheRun(t *testing.T) {
	d := newDraft(t)
	for _, c := range []struct{ what, value, want string }{
		{"t", "50ms", ""},
		{"suggest", "", "80ms 100ms"},
		{"t", "0s", "80ms 100ms"},
		{"suggest", "", "21ms 80ms 100ms"}, // the commit of the no-op gets none
		{"later 2", "", "21ms 80ms 100ms"},
		{"earlier 0", "", "11ms 80ms 100ms"},
		{"delete 1", "", "11ms 100ms"},
		{"delete 2", "", "11ms 100ms"},
		{"later 2", "", "11ms 100ms"},
		{"caption 2", "text", "11ms 100ms"},
		{"show 2", "", "11ms 100ms"},
		{"add", "999000000", "11ms 100ms"},
	} {
		d.HandleCommand(c.what, c.value)
		var moments []string
		for _, caption := range d.captions {
			moments = append(moments, scenario.FormatSpan(caption.At))
		}
		if got := strings.Join(moments, " "); got != c.want {
			t.Fatalf("after %s the captions are at %q, want %q", c.what, got, c.want)
		}
	}
	if text := d.captions[1].Caption; d.FocusFieldID() != captionID(1) || !strings.HasPrefix(text, "N1 crashes") {
		t.Errorf("the new caption says %q, and %s has the focus", text, d.FocusFieldID())
	}
	d.HandleCommand("show 0", "")
	if d.PreviewMoment() != "11ms" {
		t.Errorf("the preview shows %s", d.PreviewMoment())
	}
}

func TestEachEditAddsItsSignToTheForm(t *testing.T) {
	d := newDraft(t)
	for _, c := range []struct{ what, value, sign string }{
		{"phone", "yes", "width:320px"},
		{"suggest", "", `data-do="undo">`},
		{"t", "50ms", "<li data-off"},
		{"part logs", "yes", `data-do="part logs" checked`},
		{"theme", "dark", `value="dark" selected`},
		{"title", "Raft 09: a|z", "#figure-raft-09-a-z"},
		{"copy-failed", "", `role="alert">` + texts.Get("share.not-copied")},
	} {
		before := strings.Contains(d.Form(), c.sign)
		d.HandleCommand(c.what, c.value)
		if before || !strings.Contains(d.Form(), c.sign) {
			t.Errorf("%s: %q was there before (%t), or is missing", c.what, c.sign, before)
		}
	}
}

func TestUndoTakesBackEachKindOfEdit(t *testing.T) {
	for _, edit := range [][2]string{{"title", "Mine"}, {"add", "50000000"}, {"t", "50ms"}, {"until", "90ms"}, {"theme", "dark"}, {"part logs", "on"}} {
		d := newDraft(t)
		d.HandleCommand("title", "Before")
		before := d.figure
		d.HandleCommand(edit[0], edit[1])
		if reflect.DeepEqual(d.figure, before) {
			t.Errorf("%q changes nothing", edit)
		}
		d.HandleCommand("undo", "")
		if !reflect.DeepEqual(d.figure, before) {
			t.Errorf("%q is undone to %+v, want %+v", edit, d.figure, before)
		}
	}
}

func TestARefusedEditChangesNothing(t *testing.T) {
	d := newDraft(t)
	d.HandleCommand("until", "50ms")
	d.HandleCommand("t", "60ms")
	if d.problem == "" || d.look.T != "" {
		t.Errorf("the figure begins at %q, after its end; the form says %q", d.look.T, d.problem)
	}
}

func TestAShortLinkBelongsToTheFigureThatWasSent(t *testing.T) {
	d := newDraft(t)
	sent := d.LinkCode()
	d.HandleCommand("title", "Edited meanwhile")
	d.HandleCommand("short "+sent, "abc")
	if strings.Contains(d.Form(), "/s/abc") {
		t.Error("the edited figure has the short link")
	}
	d.HandleCommand("undo", "")
	if !strings.Contains(d.Form(), "/s/abc.svg") {
		t.Error("the figure that was sent lacks the short link")
	}
}

func TestAFigureFromALocalServerDoesNotDependOnIt(t *testing.T) {
	for _, format := range []string{"html", "mdx", "markdown", "iframe"} {
		local, static := newDraft(t), newDraft(t)
		local.IsLocal, static.IsStatic = true, true
		local.HandleCommand("form", format)
		static.HandleCommand("form", format)
		if !local.HasCompleteSnippet() {
			t.Errorf("%s waits for a short link", format)
		}

		local.HandleCommand("short "+local.LinkCode(), "abc") // saving the page stores the run
		if got := local.Snippet(); got != static.Snippet() || !strings.Contains(got, "#"+local.LinkCode()) {
			t.Errorf("%s differs from that of a static site: %.300s", format, got)
		}
		if got := local.OfflineAddress(); got != "/s/abc.html?name="+local.Name() {
			t.Errorf("the single page is at %q", got)
		}
	}
}

func TestTheMainButtonGivesWhatReadersCanLoad(t *testing.T) {
	mainButton := regexp.MustCompile(`class="main" data-page="([^"]+)`)
	for _, c := range []struct {
		isLocal, isStatic bool
		want              string
	}{{false, false, "copy draft-snippet"}, {false, true, "copy draft-snippet"}, {true, false, "save"}, {true, true, "copy draft-command"}} {
		d := newDraft(t)
		d.IsLocal, d.IsStatic = c.isLocal, c.isStatic
		form := d.Form()
		for _, button := range mainButton.FindAllStringSubmatch(form, -1) {
			if button[1] != c.want {
				t.Errorf("%+v: a main button does %q", c, button[1])
			}
		}
		if strings.Contains(form, "as a single page") && !strings.Contains(form, `data-page="save"`) {
			t.Errorf("%+v: the form mentions a single page, but has no button for it", c)
		}
		if warns := strings.Contains(form, "cannot reach this server"); warns != c.isLocal {
			t.Errorf("%+v: the form warns: %t", c, warns)
		}
	}
}

func TestAFigureEndsWithinItsRun(t *testing.T) {
	d := newDraft(t)
	d.original.End = 99_999_000
	d.HandleCommand("to", "99999000")
	if d.look.Until != "99.999ms" {
		t.Errorf("the figure ends at %s", d.look.Until)
	}
}

func TestFiguresOfOneRunHaveTheirOwnLinks(t *testing.T) {
	for _, c := range []struct{ command, value, linkEnd string }{
		{"speed", "2", ")"}, {"part flow", "yes", "&view=flow)"}, {"t", "50ms", "&t=50ms)"}, {"t", "60ms", "&t=60ms)"}, {"until", "60ms", "&until=60ms)"},
	} {
		d := newDraft(t)
		d.HandleCommand("title", "One run")
		d.HandleCommand("form", "markdown")
		d.HandleCommand(c.command, c.value)
		if got := d.Snippet(); !strings.HasSuffix(got, "/#"+d.LinkCode()+c.linkEnd) {
			t.Errorf("with %s %s, the Markdown is %s", c.command, c.value, got)
		}
	}
}

func TestTheFormOffersTheStagesOfTheRun(t *testing.T) {
	form := newDraft(t).Form()
	for part, want := range map[string]bool{"ring": true, "flow": true, "node": true, "logs": true, "rows": false, "spans": false, "chain": false} {
		if got := strings.Contains(form, "draft-part-"+part); got != want {
			t.Errorf("the form for a Raft run offers %s: got %v, want %v", part, got, want)
		}
	}
}

func TestTheExportCommandHasTheWholeFigure(t *testing.T) {
	d := newDraft(t)
	for _, edit := range [][2]string{{"title", "Mine"}, {"part flow", "yes"}, {"t", "30ms"}, {"until", "90ms"}, {"mode", "play"}, {"detail", "rounds"}} {
		d.HandleCommand(edit[0], edit[1])
	}
	d.HandleCommand("short "+d.LinkCode(), "abcdefghijk") // a short link would need the server

	want := `parley export -name mine &#34;/embed?view=flow&amp;t=30ms&amp;until=90ms&amp;mode=play&amp;detail=rounds#` + d.LinkCode() + `&#34; -dir figures<`
	for _, d.IsStatic = range []bool{false, true} {
		if !strings.Contains(d.Form(), want) {
			t.Errorf("the form lacks the command, or it is wrong: %s", d.ExportCommand())
		}
	}
}

func TestThePosterHasAMomentOfItsOwn(t *testing.T) {
	for _, views := range []string{"ring", "flow"} {
		d := draftOf(t, "nodes 3\nat 1ms timeout n1\nat 10ms mark First.\nat 50ms mark Second.\nat 90ms mark Third.\n", 100*consensus.Millisecond)
		d.SetLook(map[string]string{"view": views, "t": "m1", "poster": "m9"})
		if strings.Contains(d.Look(), "poster") {
			t.Errorf("%s: the look %s names a marker that does not exist", views, d.Look())
		}

		if _, list, _ := strings.Cut(d.Form(), `id="draft-poster-at"`); !strings.Contains(list, `<option value="50ms">`) {
			t.Errorf("%s: the second caption is not offered for the poster", views)
		}

		d.HandleCommand("poster-at", "50ms")
		if svg := string(d.poster(640)); !strings.Contains(svg, "Second.") || strings.Contains(svg, "Third.") {
			t.Errorf("%s: the poster does not show the second caption", views)
		}
		for got, want := range map[string]string{
			d.ExportCommand(): "t=10ms&poster=50ms", d.Snippet(): `t="10ms" poster="50ms"`, d.Form(): `id="draft-poster-at"`,
		} {
			if !strings.Contains(got, want) {
				t.Errorf("%s: there is no %s in %.300s", views, want, got)
			}
		}
	}
}
