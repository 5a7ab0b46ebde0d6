// Package timeline draws the Timeline, a space-time diagram of a run. A lane is the line of one node or client.
//
// Over a long time range it draws an overview instead, which overview.go lays out from the periods of periods.go and
// package faults. An overview and a file also have a frame, with the story's findings, notes and a legend.
package timeline
