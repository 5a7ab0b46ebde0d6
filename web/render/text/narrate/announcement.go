package narrate

import (
	"slices"

	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// announcedSentencesMax bounds the sentences that a screen reader gets for one step.
const announcedSentencesMax = 4

// Announcement returns the text for a screen reader when the cursor moves from one position to another.
// When the cursor moves back, the text begins with the new time.
func Announcement(run *view.Run, from, to int) string {
	from = max(0, min(from, run.Len()))
	to = max(0, min(to, run.Len()))

	if to == 0 {
		return run.Lang.Get("spoken.beginning")
	}
	if to < from {
		sentence := announcedText(run, lastStepStart(run, to), to)
		return run.Lang.Get("spoken.back", "time", wording.FormatTime(run, run.Event(to-1).T), "sentence", sentence)
	}
	if to == from {
		return run.Lang.Get("spoken.end")
	}
	return announcedText(run, from, to)
}

// lastStepStart returns the first event of the block of the last synopsis line before a position.
func lastStepStart(run *view.Run, position int) int {
	if k := run.Index.SynopsisCountBefore(position) - 1; k >= 0 {
		first, _ := run.StepEvents(int(run.Index.Synopsis[k].Event))
		return first
	}
	return position - 1
}

// announcedText joins the last sentences of the synopsis between two positions. If the synopsis has none there, it
// returns the sentence of the last event.
func announcedText(run *view.Run, from, to int) string {
	end := run.Index.SynopsisCountBefore(to)
	begin := max(run.Index.SynopsisCountBefore(from), end-announcedSentencesMax)
	if begin >= end {
		return Sentence(run, to-1)
	}

	text := ""
	for _, line := range run.Index.Synopsis[begin:end] {
		text = run.Lang.Join(text, Sentence(run, int(line.Event)))
	}
	return text
}

// LastMove explains the latest input or action during manual delivery. Unlike the feed, it falls back on routine rules, because
// someone who delivers a message wants to know why nothing has changed.
func LastMove(run *view.Run, at view.Cursor) string {
	const rulesMax = 2
	var rules []int // the Rule events of one step, the last first
	for i := min(at.Events, run.Len()) - 1; i >= 0; i-- {
		switch e := run.Event(i); {
		case e.Kind == trace.Rule:
			rules = append(rules, i)
		case rules != nil:
		case e.Kind == trace.Manual:
			return run.Lang.Get("manual.hint")
		case e.Kind == trace.Deliver, e.Kind == trace.Loss, e.Kind == trace.Duplicate, e.Kind == trace.TimerFire,
			e.Kind == trace.Refuse, e.Kind == trace.GiveUp, run.InSynopsis(i) && !view.ContinuesStep(run, i):
			return Sentence(run, i)
		}
		if rules != nil && !view.ContinuesStep(run, i) {
			break
		}
	}
	if slices.ContainsFunc(rules, run.InSynopsis) {
		rules = slices.DeleteFunc(rules, func(i int) bool { return !run.InSynopsis(i) })
	}
	text := ""
	for _, i := range slices.Backward(rules[:min(len(rules), rulesMax)]) {
		text = run.Lang.Join(text, Sentence(run, i))
	}
	return text
}
