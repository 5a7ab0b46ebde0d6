package playback

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/texts"
)

// Subtitle is an author's caption in an exported animation, which its reader cannot pause. The animation rests for a
// subtitle, except at its very start, where it would be mistaken for a still picture. There it keeps moving, slowly
// enough that the subtitle can be read before the next one.
type Subtitle struct {
	At       consensus.Time
	Text     string             // translated, without markup
	RealTime consensus.Duration // how long it is shown, at least
}

// Subtitles returns one subtitle for each captioned moment in [from, until]. The markers must be in the order of time.
func Subtitles(lang *texts.Language, markers []scenario.Marker, from, until consensus.Time) (all []Subtitle) {
	for _, m := range markers {
		if text := CaptionAt(lang, markers, m.At); text != "" && from <= m.At && m.At <= until {
			all = append(all, Subtitle{m.At, text, max(LoopPauseMin, ReadingTime(text))})
			from = m.At + 1
		}
	}
	return all
}
