package lesson

import (
	"testing"

	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// play plays a script to its end, and checks the answers of its clients.
func play(t *testing.T, text string) (run *view.Run, end view.Cursor) {
	t.Helper()
	run, until := viewtest.Play(t, text)
	return run, run.CursorAt(until)
}
