package hdfs

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
)

// Only the number of JournalNodes varies.
const zooKeeper, firstJournal consensus.NodeID = 1, 4

var nameNodes = [...]consensus.NodeID{2, 3}

func isNameNode(id consensus.NodeID) bool { return zooKeeper < id && id < firstJournal }

func journalsOf(st *trace.State) consensus.NodeSet {
	return st.NodesWhere(func(n *trace.Node) bool { return n.ID >= firstJournal })
}

// A commit is the first edit that a NameNode committed at some txid.
type commit struct {
	event   int
	edit    trace.Cell
	holders consensus.NodeSet // at that moment
}

// An exit is what a NameNode knew when it gave up. It is zero again once the node restarts.
type exit struct {
	hasExited bool
	epoch     consensus.Term
	fencedBy  consensus.Term // the promise that stopped it; 0 if it just missed a majority
	skipped   consensus.NodeSet
	refusers  consensus.NodeSet // the JournalNodes whose refusals of its epoch had arrived
}

func presenterOf(run *view.Run) *Presenter { return run.Presenter.(*Presenter) }

func exitOf(m shape.Moment, nameNode consensus.NodeID) exit {
	return presenterOf(m.Run).exits[nameNode].After(m.Cursor.Events)
}

// commitAt returns the commit of a txid, or the zero value if there is none yet.
func commitAt(m shape.Moment, txid consensus.Index) commit {
	if all := presenterOf(m.Run).commits; int(txid) <= len(all) && all[txid-1].event < m.Cursor.Events {
		return all[txid-1]
	}
	return commit{}
}

func (p *Presenter) Reset(*view.Run) { *p = Presenter{} }

func (p *Presenter) Observe(run *view.Run, i int, e *trace.Event) {
	const fenced = 0 // the outcome of hdfs.exit that has the promise in A
	switch n := run.Head().Node(e.Node); {
	case n == nil || !isNameNode(n.ID):
	case e.Kind == trace.Boot:
		p.exits[n.ID].Add(i, exit{})
		p.refusers[n.ID] = consensus.SetOf()
	case e.Kind == trace.Term:
		p.refusers[n.ID] = consensus.SetOf()
	case e.Kind == trace.Deliver:
		if info := run.MessageInfo(e.MessageKind()); info != nil && info.Name == "stale epoch" {
			p.refusers[n.ID].Add(e.Peer)
		}
	case e.Kind == trace.Commit:
		for len(p.commits) < int(min(e.Index(), n.LastIndex())) {
			txid := consensus.Index(len(p.commits) + 1)
			p.commits = append(p.commits, commit{i, n.At(txid), view.NodesWithEntry(run.Head(), n.At(txid), txid)})
		}
	case e.Kind == trace.Rule && run.Rule(e.RuleNumber()) != nil && run.Rule(e.RuleNumber()).ID == "hdfs.exit":
		x := exit{hasExited: true, epoch: n.Term, skipped: n.Replicas[consensus.FencedReplicas]}
		if e.Outcome() == fenced {
			x.fencedBy = consensus.Term(e.A)
			x.refusers = p.refusers[n.ID]
		}
		p.exits[n.ID].Add(i, x)
	}
}

// Site gives each NameNode a minority of the JournalNodes, so that a split leaves the other one able to take over.
func (*Presenter) Site(run *view.Run, id consensus.NodeID) consensus.NodeSet {
	site := consensus.SetOf(id)
	if minority := consensus.NodeID(max(0, run.Setup.Nodes-int(firstJournal)) / 2); isNameNode(id) {
		for k := range minority {
			site.Add(firstJournal + (id-nameNodes[0])*minority + k)
		}
	}
	return site
}

// CutPeers makes the active NameNode lose the lock, out of its successor's reach. It keeps its links to the JournalNodes,
// so only their promises stop it.
func (*Presenter) CutPeers(active *trace.Node) consensus.NodeSet {
	return consensus.SetOf(zooKeeper, nameNodes[0], nameNodes[1]).Minus(consensus.SetOf(active.ID))
}

// WriteTarget picks the older of two active NameNodes, which learns that it is fenced only when it writes.
func (*Presenter) WriteTarget(run *view.Run, st *trace.State) consensus.NodeID {
	_, newest := run.Leader(st)
	for _, id := range run.Leaders(st).Members() {
		if id != newest && !st.Node(id).Pause.IsSet() {
			return id
		}
	}
	return consensus.None
}

// IsTerm excludes the zero of ZooKeeper and of a NameNode that has not taken over.
func (*Presenter) IsTerm(term consensus.Term) bool { return term > 0 }

// IsDecision leaves out the finalizing of segments, whose edits a NameNode commits separately.
func (*Presenter) IsDecision(e *trace.Event) bool { return e.Kind == trace.Commit }

func (*Presenter) Polls() bool { return true }
