package view

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
)

// HasPlugin reports whether the nodes run plugins.
func (run *Run) HasPlugin() bool { return run.Setup.File != 0 }

// LacksRoles reports whether the nodes run a plugin that has not reported a role or a term yet.
func (run *Run) LacksRoles() bool { return run.HasPlugin() && !run.Index.hasRoles }

// classWithoutRules returns the feed's class for an event of a plugin, and ClassDetail for a routine event. A plugin
// has no Rule events that explain a step, so each important change gets a line of its own.
func classWithoutRules(run *Run, e *trace.Event) Class {
	switch {
	case run.headState.Node(e.Node) == nil: // not an event of a node
	case e.Kind == trace.Role, e.Kind == trace.Vote && e.Peer != consensus.None && e.Peer != e.Node:
		return ClassElection
	case e.Kind == trace.Truncate, e.Kind == trace.Entry && run.Role(run.headState.Node(e.Node).Role).IsLeader:
		return ClassLog
	case e.Kind == trace.Commit && e.Index() > 0 && (run.LacksRoles() || run.Role(run.headState.Node(e.Node).Role).IsLeader):
		return ClassCommit
	}
	return ClassDetail
}
