package scene_test

import (
	"testing"

	"parley/consensus/catalog/library"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// TestPicturesForgetTheLanguage looks for caches of translated text, in a scenario of each algorithm and state machine.
func TestPicturesForgetTheLanguage(t *testing.T) {
	seen := map[[2]string]bool{}
	for _, e := range library.All() {
		kind := [2]string{e.Engine, e.Machine}
		if seen[kind] {
			continue
		}
		seen[kind] = true
		_, script, _ := library.Find(e.Name)
		switched, end := viewtest.Play(t, script)
		chinese, _ := viewtest.Play(t, script)
		draw := func(run *view.Run, lang, picture string) string {
			run.SetLanguage(texts.For(lang))
			s := scene.Still(run, run.CursorAt(end))
			return narrate.Headline(run, s.Cursor) + scene.Describe(picture, &s, 960, 600) + string(scene.SVG(picture, s, 960, 600, display.Document{}))
		}
		for _, picture := range scene.Pictures() {
			draw(switched, "en", picture)
			if draw(switched, "zh", picture) != draw(chinese, "zh", picture) {
				t.Errorf("%s: the Chinese picture %q differs if the English one is drawn first", e.Name, picture)
			}
		}
	}
}
