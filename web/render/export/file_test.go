package export_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/live/frame"
	"parley/web/render/export"
	"parley/web/render/model/view"
	"parley/web/render/picture/scene"
	"parley/web/render/presenter"
)

// encodedRun returns a run of a second as frames.
func encodedRun(t *testing.T) (frames [][]byte, events int) {
	t.Helper()
	s, err := scenario.ParseCanonical("nodes 3\nclients 1\nseed 7\nat 400ms request c1: set x 1\nat 600ms crash n1\n")
	if err != nil {
		t.Fatal(err)
	}
	c, err := catalog.Config(s.Setup)
	if err != nil {
		t.Fatal(err)
	}
	w, err := sim.New(c)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Schedule(s.Actions); err != nil {
		t.Fatal(err)
	}
	log := new(trace.Log)
	for done := false; !done; {
		done = w.RunUntil(consensus.Second, 4096)
		_, drained := w.Drain()
		for i := range drained {
			log.Append(drained[i])
		}
	}
	for i := range w.TextCount() {
		log.AddText(w.Text(uint32(i)))
	}
	a, err := catalog.Algorithm(s.Setup.Engine)
	if err != nil {
		t.Fatal(err)
	}
	opened := frame.Append(nil, 0, frame.Opened{Protocol: *a.Protocol, Script: s.String(), Setup: s.Setup})
	return append([][]byte{opened}, view.EncodeFrames(log)...), log.Len()
}

func TestFilesOfEachKind(t *testing.T) {
	frames, events := encodedRun(t)
	run, opened, err := view.DecodeFrames(frames, presenter.For)
	if err != nil || run.Len() != events {
		t.Fatalf("did not decode all %d events: %v", events, err)
	}
	for kind, has := range map[string]string{
		"ring": "</svg>", "timeline": "</svg>", "moving": "<animate", "mermaid": "sequenceDiagram", "json": `"kind":"end"`,
	} {
		file := export.File{Kind: kind, Scene: scene.Still(run, run.CursorAt(300*ms)), Range: export.Range{From: 100 * ms, Until: 500 * ms}, Script: opened.Script}
		b, err := file.Encode()
		if err != nil || !strings.Contains(string(b), has) {
			t.Errorf("%s: %v, %.200s; want something with %s", kind, err, b, has)
		}
	}
	for _, stage := range scenario.Stages {
		file := export.File{Kind: "moving", Scene: view.Scene{Run: run, Stage: stage}, Range: export.Range{Until: 100 * ms}}
		if _, err := file.Encode(); (err == nil) != (stage == scenario.StageRing || stage == scenario.StageRows) {
			t.Errorf("animating the stage %s: %v", stage, err)
		}
	}
	if _, err := (&export.File{Kind: "exe"}).Encode(); err == nil {
		t.Error("a file of a kind that there is not was made")
	}
	if _, _, err := view.DecodeFrames(nil, presenter.For); err == nil {
		t.Error("a file of no run was made")
	}
}
