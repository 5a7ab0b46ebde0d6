package whatif

import (
	"slices"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/lab/recovery"
	"parley/consensus/lab/whatif/result"
	"parley/consensus/sim"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
)

// outcome collects what a row reports from the events of a World.
type outcome struct {
	world     *sim.World
	cluster   *recovery.Monitor
	responses *linearizability.Monitor

	broken             []string // names of invariants
	writes             trace.Writes
	isReading          map[consensus.NodeID]bool // for each client with an open request
	reads, servedReads int

	changedAt consensus.Time            // the last event that can change the report
	paused    map[consensus.NodeID]bool // nodes and clients
}

func newOutcome(w *sim.World) outcome {
	return outcome{
		world: w, cluster: recovery.NewMonitor(w), responses: linearizability.NewMonitor(w),
		isReading: map[consensus.NodeID]bool{}, paused: map[consensus.NodeID]bool{},
	}
}

// observe takes the next event, which is at the given index.
func (o *outcome) observe(e *trace.Event, index uint32) {
	w := o.world
	o.cluster.Observe(e)
	o.responses.Observe(e, index)
	o.writes.Observe(e, w.Machine(), w.Text)
	switch {
	case e.Kind == trace.Violation:
		o.addBroken(&w.Protocol().Invariants[e.Invariant()])
	case e.Kind == trace.Account:
	case e.Kind == trace.Pause:
		o.paused[e.Node] = true
		return
	case e.Kind == trace.Wake || e.Kind == trace.Crash:
		delete(o.paused, e.Node)
		return
	case e.Peer == consensus.Service || !e.Node.IsClient():
		return
	case e.Kind == trace.Invoke:
		if o.isReading[e.Node] = w.Machine().IsRead(w.Text(e.TextID())); o.isReading[e.Node] {
			o.reads++
		}
	case e.Kind == trace.Response || e.Kind == trace.GiveUp:
		if e.Kind == trace.Response && o.isReading[e.Node] {
			o.servedReads++
		}
		delete(o.isReading, e.Node)
		if e.Kind == trace.GiveUp && !e.IsRefusal() { // It was unanswered before.
			return
		}
	default:
		return
	}
	o.changedAt = e.T
}

// isFinal reports whether nobody is waiting or paused, and nothing has happened for long enough.
func (o *outcome) isFinal() bool {
	quietSince := max(o.changedAt, o.cluster.CalmAt+o.cluster.ReactionTime())
	return len(o.isReading)+len(o.paused) == 0 && o.world.Now() >= quietSince+settleTimeouts*o.cluster.Timeout()
}

func (o *outcome) addBroken(i *consensus.Invariant) {
	if !slices.Contains(o.broken, i.Name) {
		o.broken = append(o.broken, i.Name)
	}
}

// report returns a row with its cells, and remarks on what the checks could not decide.
func (o *outcome) report() (row result.Row) {
	if invariant, _, _ := o.responses.Violation(); invariant != nil {
		o.addBroken(invariant)
	}
	row.Broken = o.broken

	writes, refused, unanswered := len(o.writes.All), o.writes.Count(trace.FateRefused), o.writes.Count(trace.FateUnanswered)
	confirmed := writes - refused - unanswered
	if n := o.writes.Count(trace.FateLost); n > 0 {
		row.Harm = append(row.Harm, phrase.Format("confirmed writes lost: {1} of {2}", n, confirmed))
	}
	if n := o.writes.Count(trace.FateMissing); n > 0 {
		row.Harm = append(row.Harm, phrase.Format("confirmed writes missing: {1} of {2}", n, confirmed))
	}
	row.Harm = append(row.Harm, describeAnomalies(o.responses.Anomalies)...)

	if refused > 0 {
		row.Price = append(row.Price, phrase.Format("writes refused: {1} of {2}", refused, writes))
	}
	if unanswered > 0 {
		row.Price = append(row.Price, phrase.Format("writes unconfirmed: {1} of {2}", unanswered, writes))
	}
	if n := o.reads - o.servedReads; n > 0 {
		row.Price = append(row.Price, phrase.Format("reads not served: {1} of {2}", n, o.reads))
	}

	if o.writes.Count(trace.FateUncertain) > 0 {
		row.Remarks = append(row.Remarks, phrase.Format("The trace cannot tell whether every confirmed write has survived."))
	}
	if why := o.responses.Undecided(); why != "" {
		row.Remarks = append(row.Remarks, phrase.Format("Not all responses could be checked: {1}.", why))
	}
	return row
}

func describeAnomalies(anomalies []linearizability.Anomaly) (lines []string) {
	stale := 0
	for _, a := range anomalies {
		if a.Kind&(consensus.LostWrite|consensus.SessionOrder|consensus.StaleRead) != 0 {
			stale++
		}
	}
	if stale > 0 {
		lines = append(lines, phrase.Format("stale responses: {1}", stale))
	}
	if n := len(anomalies) - stale; n > 0 {
		lines = append(lines, phrase.Format("inconsistent responses: {1}", n))
	}
	return lines
}
