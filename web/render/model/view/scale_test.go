package view

import (
	"slices"
	"testing"

	"parley/consensus"
)

func TestOnlyTimeThatIsQuietInBothRunsIsShortened(t *testing.T) {
	const s = consensus.Second
	listOf := func(periods ...period) (list quietPeriods) {
		for _, p := range periods {
			list.add(p)
		}
		return list
	}
	one := Scale{ended: listOf(period{0, 5 * s}, period{7 * s, 9 * s})}
	other := listOf(period{s, 2 * s}, period{4 * s, 7*s + quietThreshold}).scaleWith(period{8 * s, 20 * s})
	want := listOf(period{s, 2 * s}, period{4 * s, 5 * s}, period{8 * s, 9 * s})
	if got, back := commonScale(one, other, quietThreshold).ended, commonScale(other, one, quietThreshold).ended; !slices.Equal(got, want) || !slices.Equal(back, want) {
		t.Errorf("the periods are %v and %v, want %v", got, back, want)
	}
}

func TestPlacesOnAShortenedScrubber(t *testing.T) {
	const s = consensus.Second
	run := new(Run)
	run.Index.quiet = quietIndex{periods: quietPeriods{{period{s, 3 * s}, s}}, lastEventAt: 4 * s, isNetworkEmpty: true}
	scale := NewScale(6*s, run)
	for moment, place := range map[consensus.Time]consensus.Time{s: s, 2 * s: s + quietWidth/2, 3 * s: s + quietWidth, 4 * s: 2*s + quietWidth, 6 * s: 2*s + 2*quietWidth} {
		if scale.Compress(moment) != place || scale.Expand(place) != moment {
			t.Errorf("%v is at %v, and %v is at %v", moment, scale.Compress(moment), scale.Expand(place), place)
		}
	}
	if scale.IsQuiet(s-1) || !scale.IsQuiet(s) || scale.IsQuiet(3*s) {
		t.Error("the quiet period does not last from 1 s to 3 s")
	}
}
