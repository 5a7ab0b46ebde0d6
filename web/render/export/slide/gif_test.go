package slide

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/playback"
	"parley/web/render/model/view/viewtest"
)

const ms = consensus.Millisecond

func TestGIFPaceAndLimit(t *testing.T) {
	s := Slide{Run: viewtest.Open(t, "pace 100/s\nat 0s timeout n1\n").Until(2000 * ms).Run, Until: 2000 * ms}
	var markers []scenario.Marker
	for at := 150 * ms; at < s.Until; at += 150 * ms {
		markers = append(markers, scenario.Marker{At: at})
	}
	// Without markers, a figure would rush through this busy run.
	for _, s.Markers = range [][]scenario.Marker{nil, markers} {
		for _, speedup := range []float64{.29, 1} { // the first reaches the limit just before a marker
			_, err := NewGIF(s, speedup)
			if err == nil {
				t.Fatalf("%d markers, speedup %v: the range was not refused", len(s.Markers), speedup)
			}
			_, end, _ := strings.Cut(err.Error(), "end by ")
			shorter := s
			shorter.Until, _ = scenario.ParseSpan(end)
			g, err := NewGIF(shorter, speedup)
			if err != nil || shorter.Until == 0 {
				t.Fatalf("%d markers, speedup %v: the suggested end %q does not fit: %v", len(s.Markers), speedup, end, err)
			}
			want := int(float64(playback.WaitMax/frameTime) / speedup)
			got := slices.IndexFunc(g.frames, func(f frame) bool { return f.at == markers[0].At })
			if s.Markers != nil && got != want && got != want+1 {
				t.Errorf("speedup %v: the first marker is in frame %d, want %d", speedup, got, want)
			}
		}
	}
}

func TestGIFMovesAtOnceAndShowsOnlyReadableCaptions(t *testing.T) {
	first, second := strings.Repeat("a", 61), strings.Repeat("b", 50)
	s := Slide{Run: viewtest.Open(t, "at 0s timeout n1\n").Until(100 * ms).Run, From: ms, Until: 100 * ms}
	for _, at := range []consensus.Time{2 * ms, 90 * ms, s.Until} {
		s.Markers = []scenario.Marker{
			{Caption: "early"}, {At: s.From, Caption: first}, {At: at, Caption: second}, {At: s.Until + 1, Caption: "late"},
		}
		g, err := NewGIF(s, 1)
		if err != nil {
			t.Fatal(err)
		}
		shown := map[string]consensus.Duration{}
		for i, f := range g.frames {
			shown[f.caption] += max(f.rest, frameTime)
			if f.at == 2*ms && f.rest > restMin {
				t.Errorf("the picture rests for %v, although the caption can be read while it moves", f.rest)
			}
			if i > 0 && f.at <= g.frames[i-1].at || (f.rest > 0) != (f.at == at || f.at == s.Until) {
				t.Fatalf("second caption at %d: frame %d is %+v", at, i, f)
			}
		}
		if len(shown) != 2 || shown[first] < playback.ReadingTime(first) || shown[second] < playback.ReadingTime(second) {
			t.Errorf("second caption at %d: the captions last %v", at, shown)
		}
	}
}
