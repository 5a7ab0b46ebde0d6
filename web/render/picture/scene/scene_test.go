package scene

import (
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/picture/scrubber"
	"parley/web/render/presenter"
)

func painters() map[string]picture.Picture {
	all := map[string]picture.Picture{"scrubber": &scrubber.Scrubber{}}
	for _, name := range Pictures() {
		all[name] = partNamed(name).picture()
	}
	return all
}

// For every run, size and theme, the list is well-formed, contains no NaN, and no label leaves
// the surface.
func TestEveryPainterAtEverySize(t *testing.T) {
	for name := range scenetest.Samples {
		s := scenetest.SceneOf(t, name)
		for kind, p := range painters() {
			for _, size := range scenetest.Sizes {
				for _, dark := range []bool{false, true} {
					s.Dark = dark
					scenetest.Check(t, name+"/"+kind, scenetest.Shapes(t, p, size[0], size[1], s), size[0], size[1])
				}
			}
		}
	}
}

// A drawing is a function of its scene: painting it again, after others, changes nothing.
func TestDrawingsArePureFunctionsOfTheScene(t *testing.T) {
	for kind, p := range painters() {
		s, other := scenetest.SceneOf(t, "faults"), scenetest.SceneOf(t, "work")
		first := scenetest.Printed(p, s)
		scenetest.Printed(p, other)
		s.Run.State(0)
		if again := scenetest.Printed(p, s); again != first {
			t.Errorf("%s: the same scene is drawn differently the second time", kind)
		}
		later := s
		later.Cursor = s.Run.CursorAt(s.Cursor.T + 2*consensus.Millisecond)
		later.Frontier = later.Cursor.T
		if scenetest.Printed(p, later) == first && kind != "logs" && kind != "cache" {
			t.Errorf("%s: two milliseconds later nothing has moved", kind)
		}
	}
}

func TestNothingBeyondTheFrontierIsShown(t *testing.T) {
	run, at := scenetest.Samples["work"]()
	whole := scenetest.SceneAt(run, at)
	whole.TimelineStart = 0
	whole.TimelineSpan = run.CursorAfter(run.Len()).T

	known := whole
	known.Run = beginning(t, run, run.CountEventsUntil(at))
	for _, kind := range []string{"timeline", "scrubber"} {
		if scenetest.Printed(painters()[kind], whole) != scenetest.Printed(painters()[kind], known) {
			t.Errorf("%s: what happens after the frontier changes what is drawn before it", kind)
		}
	}
}

// beginning returns a run of the first n events.
func beginning(t testing.TB, of *view.Run, n int) *view.Run {
	t.Helper()
	s := new(view.Run)
	s.Open(of.Protocol, of.Machine, of.Setup, presenter.For)
	if err := s.AddEvents(0, of.Trace().Events(0, n), 0, textsOf(of)); err != nil {
		t.Fatal(err)
	}
	return s
}

func textsOf(s *view.Run) (list []string) {
	for i := uint32(0); s.Text(i) != ""; i++ {
		list = append(list, s.Text(i))
	}
	return list
}

// Two runs next to each other: what one painter draws does not depend on what another painter of
// the same kind draws in between.
func TestPaintersSideBySideAreIndependent(t *testing.T) {
	a, b := scenetest.SceneOf(t, "faults"), scenetest.SceneOf(t, "work")
	other := scenetest.SlotsScene(t, scenetest.Promises(3, 0, scenetest.Ballot(2, 3)), scenetest.Accepts(3, 1, scenetest.Ballot(2, 3), 1))
	for kind := range painters() {
		alone := map[int]string{}
		for i, s := range []view.Scene{a, b, other} {
			alone[i] = scenetest.Printed(painters()[kind], s)
		}
		both := [...]picture.Picture{painters()[kind], painters()[kind], painters()[kind]}
		for range 2 {
			for i, s := range []view.Scene{a, b, other} {
				if scenetest.Printed(both[i], s) != alone[i] {
					t.Errorf("%s: run %d is drawn differently beside others", kind, i)
				}
			}
		}
	}
}
