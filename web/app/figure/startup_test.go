package figure_test

import (
	"fmt"
	"slices"
	"testing"

	"parley/web/app/page/pagetest"
	"parley/web/render/export/snippet"
)

// deliverFrames passes count frames from the worker to the page. It reports whether there were that many.
func deliverFrames(f *pagetest.Framed, count int) bool {
	for e := f.Engines[0]; count > 0 && len(e.To)+len(e.From) > 0; {
		now := min(1, len(e.From))
		later := slices.Clone(e.From[now:])
		e.From = e.From[:now]
		e.Turn()
		e.From = append(later, e.From...)
		count -= now
	}
	return count == 0
}

func TestASeekWinsWheneverItArrives(t *testing.T) {
	openings := map[string]func(snippet.Look) *pagetest.Framed{
		"loading": func(look snippet.Look) *pagetest.Framed { return restoring(t, pagetest.LeaderCrash, look, "") },
		"restoring": func(look snippet.Look) *pagetest.Framed {
			return restoring(t, pagetest.LeaderCrash, look, "1000 1000 1")
		},
		"going back": func(look snippet.Look) *pagetest.Framed {
			f := pagetest.FrameOf(t, pagetest.LeaderCrash, look)
			f.Do("seek", "m1")
			f.Do("act", "crash n2") // this run has no m3
			f.MetricOf.RestoreAuthorRun()
			return f
		},
	}
	for name, open := range openings {
		for _, start := range []string{"", "m2", "3s"} {
			for frames := 0; ; frames++ {
				f := open(snippet.Look{Mode: "play", T: start})
				if !deliverFrames(f, frames) {
					break
				}
				f.MetricOf.Command("seek", "m1")
				f.Do("seek", "m3")

				what := fmt.Sprintf("%s with t=%s, after %d frames", name, start, frames)
				got := fmt.Sprint(f.Last("time", "t"), f.Last("time", "playing"), f.Last("error", "text"))
				pagetest.Expect(t, what, got, "600000000 false <nil>")
				pagetest.Expect(t, what, f.Side().Cursor, f.Side().Run.CursorAt(600*ms))

				f.Do("play", "")
				f.PlayTo()
				pagetest.Expect(t, what+": the next marker", f.Last("marker", "marker"), any(4))
			}
		}
	}
}

func TestAnEarlySeekBecomesTheStart(t *testing.T) {
	f := restoring(t, pagetest.LeaderCrash, snippet.Look{Mode: "play", T: "m1"}, "")
	f.Do("seek", "m3")
	f.MetricOf.ContinueFrom(700*ms, true /* playing */)
	pagetest.Expect(t, "after the preview", fmt.Sprint(f.Player.T(), f.Player.IsPlaying()), "600ms false")

	f.Do("act", "crash n2")
	f.Acted(f.MetricOf.RestoreAuthorRun)
	pagetest.Expect(t, "back in the author's run", fmt.Sprint(f.Player.T(), f.Player.IsPlaying()), "600ms false")
}
