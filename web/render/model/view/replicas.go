package view

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// HasInSyncReplicas reports whether a controller tracks which replicas are in sync, as in Kafka.
func (run *Run) HasInSyncReplicas() bool { return run.traits.hasInSyncReplicas }

// IsMonitored reports whether monitors watch the primary from outside and replace it, as Sentinels do in Redis.
func (run *Run) IsMonitored() bool {
	return run.protocol().ElectsAppointer() && run.Protocol.HasFixedTiers()
}

// MonitorCount returns the number of monitors, which are the first nodes.
func (run *Run) MonitorCount() int {
	if !run.IsMonitored() {
		return 0
	}
	return run.Protocol.Tiers[0].Size
}

// IsMonitoredServer reports whether monitors watch a node. Such a node knows no terms.
func (run *Run) IsMonitoredServer(id consensus.NodeID) bool {
	return run.IsMonitored() && int(id) > run.MonitorCount()
}

// An Appointment is the monitors' choice of a primary. The first primary has only that field set.
type Appointment struct {
	Primary, By consensus.NodeID
	Term        consensus.Term
	Votes       consensus.NodeSet // for By
}

// Appointment returns the appointment with the highest term. It is zero until a monitor has started.
func (run *Run) Appointment(at Cursor) Appointment {
	x := &run.Index.replicas
	if n := CountBefore(x.appointmentEvents, at.Events); n > 0 {
		return x.appointments[n-1]
	}
	return Appointment{}
}

// replicaIndex is the part of Index that remembers what a crash or a truncation removes from the state.
type replicaIndex struct {
	watermarkEvents []uint32
	watermarks      []consensus.Index
	tailEvents      map[consensus.NodeID][]uint32
	tails           map[uint32]Tail // by event; there is none for the append that ends a tail

	appointmentEvents []uint32
	appointments      []Appointment
}

// A Tail is the start of what was removed from the end of a log.
type Tail struct {
	First        consensus.Index
	Cells        []trace.Cell
	WasUnflushed bool // a crash removed it
}

// add indexes event i before the head state includes it.
func (x *replicaIndex) add(run *Run, i int, e *trace.Event) {
	const cellsMax = 4
	st := run.headState
	n := st.Node(e.Node)
	if n == nil || !run.HasInSyncReplicas() && !run.IsMonitored() {
		return
	}
	switch events := x.tailEvents[n.ID]; {
	case e.Kind == trace.Leader && e.Peer.IsNode() && int(n.ID) <= run.MonitorCount():
		if a := (Appointment{Primary: e.Peer, Term: e.Term}); len(x.appointments) == 0 || a.Term > run.Appointment(Cursor{Events: i}).Term {
			if a.Term > 0 {
				a.By, a.Votes = n.ID, n.Tally
			}
			x.appointmentEvents, x.appointments = append(x.appointmentEvents, uint32(i)), append(x.appointments, a)
		}
	case e.Kind == trace.Entry && run.IsMonitored() && len(events) > 0 && run.Event(int(events[len(events)-1])).T == e.T:
		// A full resynchronization replaces the tail in the same step.
	case e.Kind == trace.Commit && run.Role(n.Role).IsLeader:
		x.watermarkEvents, x.watermarks = append(x.watermarkEvents, uint32(i)), append(x.watermarks, e.Index())
	case e.Kind == trace.Role && run.Role(e.Role()).IsLeader:
		x.watermarkEvents, x.watermarks = append(x.watermarkEvents, uint32(i)), append(x.watermarks, n.Commit)
	case e.Kind == trace.Truncate && n.At(e.Index()).HasEntry:
		removed := n.Log[e.Index()-1:]
		x.tails[uint32(i)] = Tail{e.Index(), slices.Clone(removed[:min(len(removed), cellsMax)]), e.IsRecovery()}
		x.tailEvents[n.ID] = append(events, uint32(i))
	case (e.Kind == trace.Entry && e.Index() > n.LastIndex() || e.Kind == trace.Wipe) && run.RemovedTail(Cursor{Events: i}, n.ID).Cells != nil:
		x.tailEvents[n.ID] = append(events, uint32(i))
	}
}

// RemovedTail returns what a replica last removed from its log, unless the log has grown since.
func (run *Run) RemovedTail(at Cursor, id consensus.NodeID) Tail {
	x := &run.Index.replicas
	if n := CountBefore(x.tailEvents[id], at.Events); n > 0 {
		return x.tails[x.tailEvents[id][n-1]]
	}
	return Tail{}
}

// LastWatermark returns the high watermark that a leader last reported, even if it is down now.
func (run *Run) LastWatermark(at Cursor) consensus.Index {
	x := &run.Index.replicas
	if n := CountBefore(x.watermarkEvents, at.Events); n > 0 {
		return x.watermarks[n-1]
	}
	return 0
}
