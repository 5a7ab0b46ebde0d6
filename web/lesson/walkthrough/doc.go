// Package walkthrough explains how a run went wrong. It selects the events that led to a violation or a stall, and
// writes them as the files of a lesson, which the page plays like any other. The keys of its texts begin with "story.".
//
//	walkthrough.go  the outcome to explain, the introduction and the ending
//	steps.go        which events form the steps; titles.go: their titles
//	causes.go       which votes and skipped checks led to the outcome
//	paxos.go        sentences about ballots and adopted values
//	summary.go      any run in a screenful, for the command line
//	turns.go        the turning points of a run under load; plot.go: which of them a summary tells
package walkthrough
