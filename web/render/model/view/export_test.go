package view

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// MachineFields returns all contents of a copy.
func MachineFields(c Copy) []consensus.Field { return c.machine.Inspect() }

const RecentMachinesMax = recentMachinesMax

// RecentMachineCount returns the size of the cache that RecentMachinesMax limits.
func RecentMachineCount(run *Run) int { return len(run.Index.data.recentMachines) }

var LongTrace = longTrace

// NewTestRun opens a run of testProtocol.
func NewTestRun(checkpointSpacing int, presenterFor func(*spec.Protocol) Presenter) *Run {
	run := new(Run)
	run.Open(&testProtocol, nil, testSetup(), presenterFor)
	run.checkpointSpacing = checkpointSpacing
	return run
}
