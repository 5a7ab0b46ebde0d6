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

// notableWait is the time for a response beyond which a row reports it. Clients retry, so an outage often shows only as that.
const notableWait = 500 * consensus.Millisecond

// outcome collects what a row reports from the events of a World.
type outcome struct {
	world     *sim.World
	cluster   *recovery.Monitor
	responses *linearizability.Monitor

	broken             []string // names of invariants
	writes             trace.Writes
	reads, servedReads int
	refusedAtFirst     int                // requests that succeeded after a refusal
	longestWait        consensus.Duration // for a response
	changedAt          consensus.Time     // the last event that can change the report

	open   map[consensus.NodeID]request // by client
	paused map[consensus.NodeID]bool    // nodes and clients
}

type request struct {
	sentAt     consensus.Time
	isRead     bool
	wasRefused bool // for lack of replicas
}

func newOutcome(w *sim.World) outcome {
	return outcome{
		world: w, cluster: recovery.NewMonitor(w), responses: linearizability.NewMonitor(w),
		open: map[consensus.NodeID]request{}, paused: map[consensus.NodeID]bool{},
	}
}

// observe takes the next event, which is at the given index.
func (o *outcome) observe(e *trace.Event, index uint32) {
	w := o.world
	o.cluster.Observe(e)
	o.responses.Observe(e, index)
	o.writes.Observe(e, w.Machine(), w.Text)
	switch e.Kind {
	case trace.Violation:
		if o.addBroken(&w.Protocol().Invariants[e.Invariant()]) {
			o.changedAt = e.T
		}
	case trace.Account:
		o.changedAt = e.T
	case trace.Pause:
		o.paused[e.Node] = true
	case trace.Wake, trace.Crash:
		delete(o.paused, e.Node)
	case trace.Invoke, trace.Refuse, trace.Response, trace.GiveUp:
		if e.Node.IsClient() && e.Peer != consensus.Service {
			o.observeClient(e)
		}
	}
}

func (o *outcome) observeClient(e *trace.Event) {
	r := o.open[e.Node]
	delete(o.open, e.Node)
	switch {
	case e.Kind == trace.Invoke:
		r = request{sentAt: e.T, isRead: o.world.Machine().IsRead(o.world.Text(e.TextID()))}
		if o.open[e.Node] = r; r.isRead {
			o.reads++
		}
	case e.Kind == trace.Refuse:
		r.wasRefused = r.wasRefused || e.Status() == consensus.StatusTooFewReplicas
		o.open[e.Node] = r
		return
	case e.Kind == trace.Response:
		if r.wasRefused {
			o.refusedAtFirst++
		}
		if o.longestWait = max(o.longestWait, e.T-r.sentAt); r.isRead {
			o.servedReads++
		}
	case !e.IsRefusal():
		return // The request was unanswered before the client gave up.
	}
	o.changedAt = e.T
}

func (o *outcome) addBroken(i *consensus.Invariant) (isNew bool) {
	if isNew = !slices.Contains(o.broken, i.Name); isNew {
		o.broken = append(o.broken, i.Name)
	}
	return isNew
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
	if o.refusedAtFirst > 0 {
		row.Price = append(row.Price, phrase.Format("refused, then retried: {1}", o.refusedAtFirst))
	}
	if o.longestWait > notableWait {
		row.Price = append(row.Price, phrase.Format("longest wait: {1}", timeText(o.longestWait)))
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
