package figure_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/web/app/figure"
	"parley/web/app/page/pagetest"
	"parley/web/render/export/snippet"
)

func restoring(t *testing.T, address string, look snippet.Look, state string) *pagetest.Framed {
	t.Helper()
	f := &pagetest.Framed{Visitor: pagetest.NewVisitor(t, pagetest.Storage{})}
	f.MetricOf = figure.Enter(f.Workspace, address, look, func(m figure.Message) { f.Told = append(f.Told, m) })
	f.MetricOf.Restore(state)
	f.Engines[0].Restart()
	return f
}

func restored(t *testing.T, address string, look snippet.Look, state string) *pagetest.Framed {
	t.Helper()
	f := restoring(t, address, look, state)
	f.Pump()
	f.MetricOf.Report()
	return f
}

func TestRestoreWithEveryEngine(t *testing.T) {
	describe := func(f *pagetest.Framed) string {
		f.Do("link", "")
		return fmt.Sprintln(f.Side().Cursor, f.Player.End(), f.Player.IsPlaying(), f.Player.Speed, f.Side().Selected.Node,
			f.MetricOf.CaptionMarker(), f.MetricOf.Title(), f.Last("link", "code"), f.Last("error", "text"))
	}
	tried := map[string]bool{}
	for _, e := range library.All() {
		script, _ := library.Script(e.Name, catalog.Known())
		if tried[script.Setup.Engine] {
			continue
		}
		tried[script.Setup.Engine] = true
		address, look := "s="+e.Name, snippet.Look{Mode: "play"}
		f := pagetest.FrameOf(t, address, look)
		author := f.Side().Script
		figure.CycleSpeed(f.Workspace)
		f.Side().Selected.Node = 2
		for _, command := range []string{"seek e3", "step 9", "act crash n2", "step 5", "step -2"} {
			name, value, _ := strings.Cut(command, " ")
			f.Do(name, value)
			f.Do("pause", "")
			f.Do("save", "")
			want := describe(f)
			f = restored(t, address, look, f.Last("snapshot", "state").(string))
			pagetest.Expect(t, e.Name+" after "+command, describe(f), want)
		}
		f.Acted(f.MetricOf.RestoreAuthorRun)
		pagetest.Expect(t, "the author's run", f.Side().Script, author)
	}
}

// Whenever the article asks, a figure either does not answer, or saves the reader's whole run.
func TestSaveDuringAnActionOrARestore(t *testing.T) {
	interrupt := func(f *pagetest.Framed) (final string) {
		t.Helper()
		f.Told = nil
		for e := f.Engines[0]; len(e.To)+len(e.From) > 0; {
			f.MetricOf.Command("save", "")
			later := slices.Clone(e.From[min(1, len(e.From)):]) // the page gets one frame at a time
			e.From = e.From[:len(e.From)-len(later)]
			e.Turn()
			e.From = append(later, e.From...)
		}
		f.Do("save", "")
		final = f.Last("snapshot", "state").(string)
		for _, m := range f.Told {
			if m["type"] != "snapshot" {
				continue
			}
			if state := m["state"].(string); !strings.Contains(state, "crash n2") || !strings.HasPrefix(state, "500000000 ") {
				t.Errorf("the figure saves\n%s\nand in the end\n%s", state, final)
			}
		}
		return final
	}
	for _, look := range []snippet.Look{{Mode: "play"}, {Mode: "play", T: "m3"}, {Mode: "play", T: "3s"}} {
		f := pagetest.FrameOf(t, pagetest.LeaderCrash, look)
		f.Do("seek", "m2")
		f.MetricOf.Command("act", "crash n2")
		state := interrupt(f)
		pagetest.Expect(t, "the restored state", interrupt(restoring(t, pagetest.LeaderCrash, look, state)), state)
	}
}

func TestRestoreFromAPreviewOrMalformedState(t *testing.T) {
	const fresh = "600000000 true"
	for state, want := range map[string]string{
		"700000000": "700000000 false", "0 0 99999 99999 200": "0 false", "": fresh, "-1": fresh, "1 x": fresh, "1 1 1 1 1 1": fresh,
	} {
		f := restored(t, pagetest.LeaderCrash, snippet.Look{T: "m3"}, state)
		pagetest.Expect(t, state, fmt.Sprint(f.Last("time", "t"), f.Last("time", "playing")), want)
		pagetest.Expect(t, "the end", f.Player.End(), 1700*ms)
	}
}

func TestIsAtEndOfTheRange(t *testing.T) {
	f := pagetest.FrameOf(t, pagetest.LeaderCrash, snippet.Look{T: "m2", Until: "m4"})
	for moment, want := range map[string]string{"m2": "true false", "m3": "false false", "m4": "false true"} {
		f.Do("seek", moment)
		pagetest.Expect(t, moment, fmt.Sprint(f.MetricOf.IsAtEnd(-1), f.MetricOf.IsAtEnd(1)), want)
	}
}
