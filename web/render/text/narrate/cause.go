package narrate

import "parley/web/render/model/view"

// Cause returns the page's headline that named a trouble for most of an outage, or "" if there was none.
func Cause(run *view.Run, outage view.Outage) string {
	if outage.Duration() <= 0 {
		return ""
	}

	at := run.CursorAt(outage.From + outage.Duration()/2)
	return collectClusterFacts(run, at, run.State(at.Events)).describeMissingQuorum()
}
