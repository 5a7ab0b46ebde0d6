package scene_test

import (
	"io/fs"
	"path"
	"slices"
	"strings"
	"testing"

	"parley/content/scenarios"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
	"parley/web/render/picture/scene"
)

func TestNineInTenScenariosFitAPage(t *testing.T) {
	files, err := fs.Glob(scenarios.Files, "*.txt")
	if err != nil {
		t.Fatal(err)
	}
	files = slices.DeleteFunc(files, func(file string) bool {
		engine, _, _ := strings.Cut(path.Base(file), "-")
		return !slices.Contains([]string{"raft", "synod", "multipaxos"}, engine)
	})
	var tooLong []string
	for _, file := range files {
		text, err := scenarios.Files.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		run, end := viewtest.Play(t, string(text))
		s, err := scene.Excerpt{RunEnd: end}.Still(run, nil)
		if err != nil {
			t.Fatal(err)
		}
		s, w, h := scene.FlowForPrint(s, 0, 0)
		if _, _, isWhole := (flow.Still{}).Size(&s, w, h); !isWhole || w > 900 || h > 600 {
			tooLong = append(tooLong, path.Base(file))
		}
		drawing := scene.Draw("flow", s, w, h)
		if drawing.Theme.Paper != display.Opaque(0xffffff) {
			t.Errorf("%s is not on white", file)
		}
		for _, shape := range drawing.Shapes {
			if shape.Text != "" && shape.Style.FontSize < 11 {
				t.Errorf("%s: %q has %d px", file, shape.Text, shape.Style.FontSize)
			}
		}
	}
	t.Logf("%d of %d fit; too long: %s", len(files)-len(tooLong), len(files), tooLong)
	if len(files) == 0 || 10*len(tooLong) > len(files) {
		t.Error("fewer than nine in ten fit")
	}
}
