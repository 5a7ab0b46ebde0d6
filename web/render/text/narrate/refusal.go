package narrate

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
)

// refusalLookback bounds how many events of the synopsis LastRefusal searches.
const refusalLookback = 500

// LastRefusal returns the feed line for the last time before the cursor that one of the nodes rejected a message or
// redirected a client, and whether there is one.
func LastRefusal(run *view.Run, at view.Cursor, nodes consensus.NodeSet) (Line, bool) {
	synopsis := run.Index.Synopsis
	end := run.Index.SynopsisCountBefore(at.Events)
	for k := end - 1; k >= max(0, end-refusalLookback); k-- {
		i := int(synopsis[k].Event)
		e := run.Event(i)
		refusesClient := e.Kind == trace.Refuse && nodes.Has(e.Peer)
		rejectsMessage := e.Kind == trace.Rule && nodes.Has(e.Node) && sendsNegativeReply(run, i)
		if refusesClient || rejectsMessage {
			return feedLine(run, i, synopsis[k].Class, stepAt(run, at)), true
		}
	}
	return Line{}, false
}

// sendsNegativeReply reports whether the step that contains event i sends a negative reply.
func sendsNegativeReply(run *view.Run, i int) bool {
	first, end := run.StepEvents(i)
	for k := first; k < end; k++ {
		if e := run.Event(k); e.Kind == trace.Send && e.Flags&consensus.FlagNo != 0 {
			return true
		}
	}
	return false
}
