package narrate

import (
	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
)

// causeSamples is the number of moments at which [Cause] reads the headline. Each costs a seek, so it does not grow with
// the outage.
const causeSamples = 41

// Cause returns the headline that named a trouble for most of an outage, or "" if there was none. Without load it is
// always "": such a run has few requests, and its story tells what became of each.
func Cause(run *view.Run, outage view.Outage) string {
	if outage.Duration() <= 0 {
		return ""
	}

	samplesByGist, samplesByText := map[string]int{}, map[string]int{}
	var troubles []string
	for i := range consensus.Duration(causeSamples) {
		at := run.CursorAt(outage.From + outage.Duration()*(2*i+1)/(2*causeSamples))
		m := shape.Moment{Run: run, Cursor: at, State: run.State(at.Events)}
		if status := clusterStatus(m); status.IsTrouble && hasLoad(run, m.State) {
			troubles = append(troubles, status.Text)
			samplesByGist[withoutNumbers(status.Text)]++
			samplesByText[status.Text]++
		}
	}

	// Of the texts that differ only in a counter or a term, the one that stood longest is quoted.
	cause := ""
	for _, text := range troubles {
		if samplesByGist[withoutNumbers(text)] > causeSamples/2 && samplesByText[text] > samplesByText[cause] {
			cause = text
		}
	}
	return cause
}

// withoutNumbers drops the numbers of a text, but keeps the digits in names such as N4.
func withoutNumbers(text string) string {
	var kept []byte
	isInName := false
	for _, b := range []byte(text) {
		isDigit := '0' <= b && b <= '9'
		isInName = 'A' <= b && b <= 'Z' || isInName && isDigit
		if !isDigit || isInName {
			kept = append(kept, b)
		}
	}
	return string(kept)
}
