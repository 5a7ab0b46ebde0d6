package view

import (
	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/texts"
)

// A Presenter holds what is particular to the algorithm of one run. This is the part that a Run needs; higher layers
// declare their own. Package presenter chooses the implementation.
type Presenter interface {
	// TextVariants returns the algorithm's own wording, most specific first.
	TextVariants(run *Run) []texts.Variant
	// Stages returns the pictures on offer, at least one. The first is the ring, or the picture that always replaces it.
	Stages(run *Run) []scenario.Stage
	// Reset forgets all events. It is called when the run is opened, and when it forks.
	Reset(run *Run)
	// Observe is called with every event and its number, in order. The run's Head does not include the event yet.
	Observe(run *Run, i int, e *trace.Event)

	// Leader, NodeHue and QuorumsFor implement the methods of Run with those names.
	Leader(run *Run, st *trace.State) (consensus.Term, consensus.NodeID)
	NodeHue(run *Run, at Cursor, n *trace.Node) int
	QuorumsFor(run *Run, st *trace.State, n *trace.Node) spec.Quorums
	// Site returns a node that votes or leads, and the nodes that stay with it when the page splits the network.
	Site(run *Run, voter consensus.NodeID) consensus.NodeSet
	// CutPeers returns the nodes from which the page cuts the leader, if that shows more than a partition would. Otherwise
	// it returns the empty set.
	CutPeers(leader *trace.Node) consensus.NodeSet
	// WriteTarget returns the node to which the main button sends a write, or None to let the client choose.
	WriteTarget(run *Run, st *trace.State) consensus.NodeID

	// IsTerm reports whether the term of a node or message is a real one, which may be shown.
	IsTerm(term consensus.Term) bool
	// HasTerm is IsTerm for an entry.
	HasTerm(entry trace.Cell) bool
	// IsDecision reports whether an event means that its node knows entries to be decided.
	IsDecision(e *trace.Event) bool

	// Classify may correct the IsHeartbeat and IsStepNews of a message between nodes.
	Classify(run *Run, s Sending) Sending
	// Vote returns the candidate that a message with a spec.PayloadVote names, and the ID of that node's last entry.
	Vote(run *Run, message uint32) (candidate consensus.NodeID, lastEntry string)
	// Polls reports whether nodes repeat their requests until they succeed. The synopsis then has only the first attempt.
	Polls() bool
	// HasStoppedAsking reports whether a node whose role collects votes no longer asks for them.
	HasStoppedAsking(eventCount int, n *trace.Node) bool
}

// A Sending is a message at the moment when a node sends it.
type Sending struct {
	Event            *trace.Event
	HasCause         bool // the arrival of a message began the step
	AnswersHeartbeat bool
	StepClass        Class // of the step's most important change so far
	StepAppends      bool  // the step has added entries to the log

	IsHeartbeat bool
	IsStepNews  bool // the step belongs in the synopsis
}

// presenter returns the run's presenter, or the default before Open.
func (run *Run) presenter() Presenter {
	if run.Presenter == nil {
		return DefaultModel{}
	}
	return run.Presenter
}

// DefaultModel is the Presenter that follows from an algorithm's properties.
type DefaultModel struct{}

func (DefaultModel) Reset(*Run) {}

func (DefaultModel) Observe(*Run, int, *trace.Event) {}

func (DefaultModel) Leader(run *Run, st *trace.State) (term consensus.Term, leader consensus.NodeID) {
	for i := range st.Nodes {
		n := &st.Nodes[i]
		if n.Up && run.Role(n.Role).IsLeader && (leader == consensus.None || n.Term > term) {
			term, leader = n.Term, n.ID
		}
	}
	if leader != consensus.None {
		return term, leader
	}
	for i := range st.Nodes {
		if n := &st.Nodes[i]; n.Up {
			term = max(term, n.Term)
		}
	}
	return term, consensus.None
}

func (DefaultModel) NodeHue(run *Run, at Cursor, n *trace.Node) int {
	return run.HueIndex(run.ShownTerm(at, n))
}

func (DefaultModel) QuorumsFor(run *Run, st *trace.State, n *trace.Node) spec.Quorums {
	return run.QuorumsOf(st, n.Members)
}

func (DefaultModel) Site(_ *Run, voter consensus.NodeID) consensus.NodeSet {
	return consensus.SetOf(voter)
}

func (DefaultModel) CutPeers(*trace.Node) (none consensus.NodeSet) { return none }

// WriteTarget picks a running node on the larger side, if there is no leader for the client to find and a node is not running.
// If the highest timestamp wins, a broken network is reason enough: a client sends such a write only once, and a read can be
// stale only after a write has succeeded.
func (DefaultModel) WriteTarget(run *Run, st *trace.State) (target consensus.NodeID) {
	running := st.NodesWhere(availability.IsRunning)
	mayMiss := running.Len() < len(st.Nodes) || run.traits.hasTimestamps && !IsNetworkIntact(st)
	if !mayMiss || !run.traits.anyNodeProposes {
		return consensus.None
	}
	most, eligible := 0, run.Quorums(st).Eligible
	for _, id := range running.Members() {
		if reached := run.Cluster().Reachable(st, id).Len(); reached > most && eligible.Has(id) {
			target, most = id, reached
		}
	}
	return target
}

func (DefaultModel) IsTerm(consensus.Term) bool { return true }

func (DefaultModel) HasTerm(trace.Cell) bool { return true }

// IsDecision reports whether entries are committed or chosen.
func (DefaultModel) IsDecision(e *trace.Event) bool {
	return e.Kind == trace.Commit || e.Kind == trace.Chosen
}

func (DefaultModel) Classify(_ *Run, s Sending) Sending { return s }

func (DefaultModel) Vote(*Run, uint32) (consensus.NodeID, string) { return consensus.None, "" }

func (DefaultModel) Polls() bool { return false }

func (DefaultModel) HasStoppedAsking(int, *trace.Node) bool { return false }

// Stages returns the pictures on offer for a run, which need not be open. See [Presenter].
func Stages(run *Run) []scenario.Stage {
	if run == nil || run.Presenter == nil {
		return []scenario.Stage{scenario.StageRing}
	}
	return run.Presenter.Stages(run)
}

// ResolveStage returns the picture to draw when a stage, or none, is requested. A run that has no ring never gets one.
// Lessons and figures may request any other stage, even if it is not on offer.
func ResolveStage(run *Run, requested scenario.Stage) scenario.Stage {
	if requested == "" || requested == scenario.StageRing {
		return Stages(run)[0]
	}
	return requested
}
