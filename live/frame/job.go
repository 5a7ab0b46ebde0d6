package frame

import (
	"parley/consensus"
	"parley/consensus/lab/judge/suite"
	"parley/consensus/lab/whatif/result"
)

// Job asks a worker to test the cluster of a script, for some hundredths of a second. If the previous Job differed only
// in its Task, the worker continues where it was.
type Job struct {
	Kind   JobKind
	Script string        // random faults include Byzantine nodes or wiped disks if it has them
	Seed   uint64        // decides which random faults are tried
	Task   suite.Examine // for TestSuite

	// For WhatIf, whose Script may also be a recording.
	Until  consensus.Time // the run lasts at least this long
	Change string         // the only change to try, as lines of actions; "" tries each single change
}

// JobKind is a way to test an algorithm.
type JobKind uint8

// The kinds of jobs.
const (
	RandomFaults  JobKind = iota // package fuzz
	TestSuite                    // package judge
	ModelChecking                // package modelcheck
	WhatIf                       // package whatif
)

// Progress answers Job with all that the worker has learned in this job. For TestSuite, only Result is set.
type Progress struct {
	Count, Total  uint64 // runs or states; Total is 0 if there is no limit
	Done          bool
	Found         Found  // the shortest failing run so far
	UnknownReason string // why some runs or a model check have no verdict, or ""
	Depth         uint32 // ModelChecking: the largest number of events on the way to a visited state
	Exhausted     bool   // ModelChecking: every reachable state was visited
	Bounds        string // ModelChecking: a phrase that lists the bounds
	Result        suite.Examined
	NewRows       []result.Row // WhatIf: all rows, if any has changed since the previous answer

	// RandomFaults: the runs after which the cluster worked, and those after which it stalled as their settings allow.
	WorkingRuns, AllowedStalls uint64
	AllowedReason              string // a phrase that explains one of those stalls

	UnknownRun Found // RandomFaults: the run that UnknownReason is about
}

// Found is a run in which something goes wrong. The zero value is no run.
type Found struct {
	Script            string
	End               consensus.Time
	Length            uint32 // its actions; for ModelChecking, its events
	ViolatesInvariant bool
	InvariantNumber   uint8  // from 1; 0 if it is not known
	StallReason       string // why there is no progress at the end, as the suffix of a text's key; "" if there is progress
}
