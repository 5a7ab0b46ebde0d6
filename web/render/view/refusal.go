package view

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
)

// refusalLookback bounds how many events of the synopsis LastRefusal searches.
const refusalLookback = 500

// LastRefusal returns the line of the feed about the last refusal by one of the nodes before the cursor. A node refuses
// when it rejects a message or redirects a client. The second result is false if no refusal is found.
func (run *Run) LastRefusal(at Cursor, nodes consensus.NodeSet) (Line, bool) {
	synopsis := run.index.synopsis
	end := run.synopsisCountBefore(at.Events)
	for k := end - 1; k >= max(0, end-refusalLookback); k-- {
		i := int(synopsis[k].event)
		e := run.Event(i)
		refusesClient := e.Kind == trace.Refuse && nodes.Has(e.Peer)
		rejectsMessage := e.Kind == trace.Rule && nodes.Has(e.Node) && run.sendsNegativeReply(i)
		if refusesClient || rejectsMessage {
			const lineCount = 1 // equal lines are not merged into this one
			return run.feedLine(i, synopsis[k].class, lineCount, run.stepAt(at)), true
		}
	}
	return Line{}, false
}

// sendsNegativeReply reports whether the step that contains event i sends a negative reply.
func (run *Run) sendsNegativeReply(i int) bool {
	first, end := run.StepEvents(i)
	for k := first; k < end; k++ {
		if e := run.Event(k); e.Kind == trace.Send && e.Flags&consensus.FlagNo != 0 {
			return true
		}
	}
	return false
}
