package playback_test

import (
	"strings"
	"testing"

	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
)

func TestNamedMoments(t *testing.T) {
	markers := []scenario.Marker{{At: 150 * ms}, {At: 300 * ms}}
	r := viewtest.Open(t, "nodes 3\nseed 5").Until(400 * ms)
	s := r.Run
	for text, want := range map[string]view.Cursor{
		"0":     s.CursorAt(0),
		"0.2s":  s.CursorAt(200 * ms),
		"200ms": s.CursorAt(200 * ms),
		"e0":    s.CursorAfter(1),
		"e12":   s.CursorAfter(13),
		"m1":    s.CursorAt(150 * ms),
		"m2":    s.CursorAt(300 * ms),
		"2s":    s.CursorAt(2000 * ms),
	} {
		p, err := playback.ParseNamedMoment(text, &s.Setup, markers)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		if got := playback.Cursor(s, p); got != want {
			t.Errorf("%s is %+v, want %+v", text, got, want)
		}
		if seen := playback.Includes(s, p, 400*ms); seen != (text != "2s") {
			t.Errorf("%s was seen: %t", text, seen)
		}
	}
	if p, _ := playback.ParseNamedMoment("e1000000", &s.Setup, nil); playback.Includes(s, p, 400*ms) || playback.Cursor(s, p) != r.End() {
		t.Error("an event that has not happened is a moment beyond the end")
	}
	for text, says := range map[string]string{
		"": "a moment is written as", "e": "a moment is written as", "e-1": "a moment is written as", "e99999999999": "a moment is written as",
		"m0": "markers m1 to m2, not m0", "m3": "markers m1 to m2", "mx": "a moment is written as", "-1s": "a moment is written as",
		"1": "a moment is written as", "7200s": "a run can last at most", "<b>": "a moment is written as",
		"14:16": "starts 14:02:00",
	} {
		if p, err := playback.ParseNamedMoment(text, &s.Setup, markers); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%q: %+v, %v; want %q", text, p, err, says)
		}
	}
	if _, err := playback.ParseNamedMoment("m1", &s.Setup, nil); err == nil || !strings.Contains(err.Error(), "no markers") {
		t.Errorf("m1 without markers: %v", err)
	}
}

// TestFigureStart looks for a good moment for a picture: a marker, or else a message in flight.
func TestFigureStart(t *testing.T) {
	r := viewtest.Open(t, "nodes 3\nseed 5").Until(400 * ms)
	if at := playback.FigureStart(r.Run, []scenario.Marker{{At: 50 * ms}}); at.T != 50*ms {
		t.Errorf("with a marker at 50 ms it is %+v", at)
	}
	at := playback.FigureStart(r.Run, nil)
	if last := playback.FigureStart(r.Run, []scenario.Marker{{At: 400 * ms}}); last != at {
		t.Errorf("with one marker at the end it is %+v", last)
	}
	if len(r.Run.State(at.Events).Messages) == 0 {
		t.Errorf("at %d nothing is under way", at.T)
	}
	sent := r.Find(0, func(e *trace.Event) bool { return e.Kind == trace.Send })
	if at.T <= r.Run.Event(sent).T {
		t.Errorf("it is at %d, no later than the first message was sent", at.T)
	}
	quiet := viewtest.Open(t, "nodes 1").Until(0)
	if at := playback.FigureStart(quiet.Run, nil); at != playback.Opening(quiet.Run) {
		t.Errorf("of a run in which nothing happened yet it is %+v", at)
	}
}

// Any moment that FuzzParseNamedMoment can parse lies within the longest run.
func FuzzParseNamedMoment(f *testing.F) {
	for _, s := range []string{"1.84s", "e40", "m2", "m0", "e-1", "e99999999999", "3600s", "9223372036854775807ns", "1e3s", "", "µs"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		p, err := playback.ParseNamedMoment(text, new(scenario.Setup), []scenario.Marker{{At: 5}, {At: 7}})
		if err == nil && p.Event < 0 && (p.T < 0 || p.T > scenario.RunMax) || p.Event < -1 {
			t.Errorf("%q is %+v", text, p)
		}
	})
}
