package cluster

import (
	"parley/consensus"
	"parley/web/render/picture/display"
)

const subtitleFontSize, subtitleLineHeight = 14, 20

// pacePoint says that a fraction of the time range is reached after some real time. The pace is even between two points.
type pacePoint struct {
	fraction float64
	realTime consensus.Duration
}

// planPace makes time for the subtitles, and extends Duration by it. A rest covers one nanosecond of the run, so that
// every moment has exactly one real time.
func (a *animation) planPace() {
	m := a.options
	var last pacePoint
	var opening consensus.Duration
	a.pace = []pacePoint{last}
	moveTo := func(fraction float64) {
		last = pacePoint{fraction, max(opening, last.realTime+consensus.Duration((fraction-last.fraction)*float64(m.Duration)))}
		a.pace = append(a.pace, last)
	}
	for _, s := range m.Subtitles {
		if s.At == m.From {
			opening = s.RealTime
			continue
		}
		moveTo(a.fractionAt(s.At))
		last = pacePoint{a.fractionAt(s.At + 1), last.realTime + s.RealTime}
		a.pace = append(a.pace, last)
	}
	moveTo(1)
	m.Duration = last.realTime
}

// keyTime converts a fraction of the time range to a fraction of one repetition.
func (a *animation) keyTime(fraction float64) float64 {
	for i, next := range a.pace[1:] {
		if p := a.pace[i]; fraction < next.fraction {
			share := (fraction - p.fraction) / (next.fraction - p.fraction)
			return (float64(p.realTime) + share*float64(next.realTime-p.realTime)) / float64(a.options.Duration)
		}
	}
	return 1
}

// printKeyFrames ends an animation element with values at fractions of the time range. It adds a key frame wherever the
// pace changes while the value does.
func (a *animation) printKeyFrames(attribute string, fractions, values []float64) {
	times := []float64{0}
	paced := []float64{values[0]}
	for i, until := range fractions[1:] {
		from := fractions[i]
		change := values[i+1] - values[i]
		for _, p := range a.pace {
			if change != 0 && from < p.fraction && p.fraction < until {
				times = append(times, a.keyTime(p.fraction))
				paced = append(paced, values[i]+change*(p.fraction-from)/(until-from))
			}
		}
		times = append(times, a.keyTime(until))
		paced = append(paced, values[i+1])
	}
	a.printList("keyTimes", times...).printList(attribute, paced...).printRepeatAndClose()
}

func (a *animation) wrapSubtitle(text string) []string {
	return display.Wrap(text, a.w-32, subtitleFontSize, display.Sans)
}

// printSubtitles prints the subtitles below the cluster.
func (a *animation) printSubtitles() {
	style := display.Style{Fill: display.PageTheme(a.scene.Dark).Text, FontSize: subtitleFontSize, Align: display.Middle}
	for _, s := range a.options.Subtitles {
		var l display.List
		l.Begin()
		for i, line := range a.wrapSubtitle(s.Text) {
			l.Label(style, a.w/2, a.h+float64(i+1)*subtitleLineHeight, line)
		}
		from := a.keyTime(a.fractionAt(s.At))
		a.text("<g>").printVisibleKeyTimes(from, from+float64(s.RealTime)/float64(a.options.Duration))
		a.printShapes(l.Shapes())
		a.text("</g>\n")
	}
}
