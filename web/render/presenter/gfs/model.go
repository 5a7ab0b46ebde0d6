package gfs

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
)

// What this package relies on in the engine's protocol.
const (
	masterID   consensus.NodeID  = 1
	leaseTimer consensus.TimerID = 0
	replyTimer consensus.TimerID = 2
	resultRule                   = "gfs.all-replicas"
)

// A result is a primary's answer to one attempt to append a record.
type result struct {
	event  int
	record trace.Cell // Chosen if the attempt succeeded
}

func (p *Presenter) Reset(*view.Run) { p.results = map[consensus.Index][]result{} }

func (p *Presenter) Observe(run *view.Run, i int, e *trace.Event) {
	n := run.Head().Node(e.Node)
	r := run.Rule(e.RuleNumber())
	if e.Kind == trace.Rule && n != nil && r != nil && r.ID == resultRule {
		p.results[e.Index()] = append(p.results[e.Index()], result{i, n.At(e.Index())})
	}
}

// CutPeers returns the last secondary. The master still hears from it and keeps it in the lease, so appends fail, and
// each retry leaves a duplicate.
func (*Presenter) CutPeers(primary *trace.Node) (last consensus.NodeSet) {
	for _, id := range primary.Replicas[consensus.AwaitedReplicas].Members() {
		if id != primary.ID {
			last = consensus.SetOf(id)
		}
	}
	return last
}

// resultsAt returns the results for index i so far. There can be several, because a new primary may reuse an offset.
func resultsAt(m shape.Moment, i consensus.Index) []result {
	all := m.Run.Presenter.(*Presenter).results[i]
	for len(all) > 0 && all[len(all)-1].event >= m.Cursor.Events {
		all = all[:len(all)-1]
	}
	return all
}

// An outcome is what has become of the attempt that wrote a record.
type outcome uint8

const (
	unanswered outcome = iota
	failed
	confirmed
)

func outcomeOf(m shape.Moment, record trace.Cell, i consensus.Index) (o outcome) {
	for _, r := range resultsAt(m, i) {
		switch {
		case r.record.Term != record.Term || !view.EqualCommand(r.record, record):
		case r.record.Chosen:
			return confirmed
		default:
			o = failed
		}
	}
	return o
}

func isGap(c trace.Cell) bool { return c.HasEntry && c.Client == consensus.None }
