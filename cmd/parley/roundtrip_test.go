package main

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/scenario"
	"parley/internal/tier"
	"parley/server/picture/poster"
	"parley/web/render/export/figureedit"
)

// openEditor returns the editor of a script that the page has played up to a moment.
func openEditor(t *testing.T, text, scenarioName string, end consensus.Time) *figureedit.Draft {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
	}
	script, err := scenario.ParseFor(text, catalog.Known())
	must(err)
	end = max(end, script.Duration, script.LastLineTime())
	recording, err := recordScript(script, end)
	must(err)
	run, err := poster.Open(&script, poster.LocalBudget)
	must(err)
	must(run.AdvanceToTime(t.Context(), end))

	code, _ := recording.Link()
	d, err := figureedit.New("https://parley.example", code, scenarioName, &run.View)
	must(err)
	d.Catalog = catalog.Known()

	look := map[string]string{}
	query, _ := url.ParseQuery(scenario.FigureOf(text))
	for name := range query {
		look[name] = query.Get(name)
	}
	d.SetLook(look)
	d.HandleCommand("form", "script")
	return d
}

// drawFigure returns the editor of a scenario or of a script with logs, after some edits.
func drawFigure(t *testing.T, r *rand.Rand) *figureedit.Draft {
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	text, name := pick("", "for 400ms\n")+"nodes 3\nlog n1: 1 set x 1 | 2 set y 2\nlog n2: 1 set x 1\nat 150ms crash n1\n", ""
	if r.IntN(4) > 0 {
		name = library.All()[r.IntN(len(library.All()))].Name
		_, text, _ = library.Find(name)
	}
	d := openEditor(t, text, pick(name, ""), consensus.Time(r.IntN(3000))*consensus.Millisecond)

	for range r.IntN(6) {
		moment := fmt.Sprint(r.IntN(1_000_000_000))
		edits := [][2]string{
			{"title", pick("", "A # title", `"Quoted"`, "领导者崩溃")}, {"name", pick("mine", "loop", "选举")},
			{"add", moment}, {"caption 0", pick("**Bold** # text", `a\b "c"`, "")}, {"delete 0", ""}, {"suggest", ""},
			{"from", moment}, {"to", moment}, {"part " + pick("logs", "flow", "timeline", "ring"), pick("yes", "")},
			{"speed", "0.5"}, {"loop", "1"}, {"mode", "play"}, {"theme", "dark"}, {"lang", "zh"}, {"detail", "rounds"},
		}
		edit := edits[r.IntN(len(edits))]
		d.HandleCommand(edit[0], edit[1])
	}
	return d
}

func TestTheEditorsScriptAndCommandGiveOneFigure(t *testing.T) {
	inNewSite(t)
	for seed := range tier.Scaled[uint64](t, 12, 150) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			d := drawFigure(t, rand.New(rand.NewPCG(seed, 0)))
			script, poster := d.Snippet(), "figures/"+d.PosterName()
			if strings.Contains(script, "\nstored ") {
				t.Errorf("a disk is not in words:\n%s", script)
			}
			if again := openEditor(t, script, "", 0).Snippet(); again != script {
				t.Errorf("the script\n%s\ncomes back from the editor as\n%s", script, again)
			}

			if err := os.RemoveAll("figures"); err != nil {
				t.Fatal(err)
			}
			command := parley("", strings.Fields(strings.ReplaceAll(d.ExportCommand(), `"`, ""))[1:]...)
			command.mustMatch(t, statusOK)
			picture := textOfFile(t, poster)

			writeFiles(t, ".", map[string]string{"a.txt": script})
			got := exportFigure("a.txt")
			if got.status != statusOK || got.stdout != command.stdout || textOfFile(t, poster) != picture {
				t.Errorf("the script gives another figure than %.150s: %s\n%s", d.ExportCommand(), got.stderr, script)
			}
		})
	}
}
