package tab

import (
	"slices"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
)

// node is a node that runs in this tab, or has done so.
type node struct {
	id            consensus.NodeID
	engine        consensus.Engine // nil while the node is down
	lastPlace     hosting.Place
	lastInputHash uint64
	doneFrames    [][]byte // the answer to the last input
	mustSendDone  bool     // doneFrames must be sent as soon as all writes are durable

	diskSize     int      // in bytes
	hasDiskCopy  bool     // the storage has a complete copy of the disk
	writeTickets []uint32 // of the writes that are not durable yet

	pendingStart *hosting.Work   // a start that waits for its disk; nil: there is none
	loadTicket   uint32          // of the request that loads that disk; 0: there is none
	queuedWork   []*hosting.Work // the work that has come after that start, in order
}

// queuedWorkMax is the largest number of inputs that can wait for a start.
const queuedWorkMax = 1 << 20

func (t *Tab) findOrAddNode(id consensus.NodeID) *node {
	for _, n := range t.nodes {
		if n.id == id {
			return n
		}
	}
	n := &node{id: id}
	t.nodes = append(t.nodes, n)
	return n
}

// handleWork handles one input for a node. If it does not follow the last work of that node, relay and tab disagree, and
// the tab drops its engines.
func (t *Tab) handleWork(w *hosting.Work) {
	if !t.isRunOpened {
		t.earlyWork = append(t.earlyWork, w)
		return
	}
	n := t.findOrAddNode(w.Node)
	isStart := w.Input.Kind == consensus.InputStart
	isSameBoot := n.engine != nil && w.Boot == n.lastPlace.Boot
	switch {
	case isStart != (w.Seq == 1):
		t.restartInstance("the relay sent work with a wrong number")
	case n.pendingStart != nil && w.Boot == n.pendingStart.Boot:
		t.handleWorkBeforeStart(n, w)
	case isSameBoot && w.Seq <= n.lastPlace.Seq:
		t.answerAgain(n, w)
	case isStart:
		t.startNode(n, w)
	case isSameBoot && w.Seq == n.lastPlace.Seq+1:
		t.stepEngine(n, w)
	default:
		t.restartInstance("the relay skipped work for " + w.Node.String())
	}
}

// handleWorkBeforeStart handles work for a node that waits for its disk.
func (t *Tab) handleWorkBeforeStart(n *node, w *hosting.Work) {
	nextSeq := len(n.queuedWork) + 2 // The start has number 1.
	switch {
	case int(w.Seq) == nextSeq && len(n.queuedWork) < queuedWorkMax:
		n.queuedWork = append(n.queuedWork, w)
	case int(w.Seq) > nextSeq:
		t.restartInstance("the relay skipped work for " + w.Node.String())
	case w.Seq > 1: // The work is already in the queue.
	case w.Disk.HasBytes || n.loadTicket == 0: // The start has come again, and no load has to be awaited.
		n.loadTicket = 0
		t.startNode(n, w)
	}
}

// answerAgain handles work that the engine has already done. Only the last work gets its answer again.
func (t *Tab) answerAgain(n *node, w *hosting.Work) {
	switch {
	case w.Seq < n.lastPlace.Seq || w.NoReply:
	case hashInput(w) != n.lastInputHash:
		t.restartInstance("the relay has sent other work with the same number for " + w.Node.String())
	default:
		n.mustSendDone = true
		t.sendDone(n)
	}
}

// hashInput returns a hash of an input, which is the same when the input is sent again.
func hashInput(w *hosting.Work) uint64 {
	normalized := *w
	normalized.NoReply, normalized.Disk.HasBytes, normalized.Input.Disk = false, false, nil
	return consensus.Hash(hosting.Append(nil, &normalized))
}

// startNode starts a node. If the work does not have the disk, it first loads the disk from the storage.
func (t *Tab) startNode(n *node, w *hosting.Work) {
	queue := n.queuedWork
	if n.pendingStart == nil || n.pendingStart.Boot != w.Boot {
		queue = nil
	}
	*n = node{id: n.id, pendingStart: w, queuedWork: queue}
	const isStored = false // Only DiskLoaded can find the disk in the storage.
	switch d := w.Disk; {
	case d.HasBytes:
		if !matchesDisk(w.Input.Disk, d) {
			t.restartInstance("the relay sent a wrong disk for " + n.id.String())
			return
		}
		t.startEngine(n, w.Input.Disk, isStored)
	case d.Size == 0:
		t.startEngine(n, nil, isStored)
	default:
		t.lastTicket++
		n.loadTicket = t.lastTicket
		t.platform.Load(t.lastTicket, t.diskOf(n))
	}
}

func (t *Tab) diskOf(n *node) Disk { return Disk{Room: t.joinCommand.Room, Node: n.id} }

func matchesDisk(b []byte, d hosting.Disk) bool {
	return len(b) == int(d.Size) && (len(b) == 0 || consensus.Hash(b) == d.Hash)
}

// DiskLoaded answers Platform.Load with the bytes of a disk, which are empty if there is no such disk. The caller must
// not change them afterwards. If ok is false, the storage could not read the disk.
func (t *Tab) DiskLoaded(ticket uint32, b []byte, ok bool) {
	for _, n := range t.nodes {
		if n.loadTicket != ticket {
			continue
		}
		n.loadTicket = 0
		d := n.pendingStart.Disk
		if !ok {
			t.reportNoStorage()
		}
		if ok && len(b) >= int(d.Size) && matchesDisk(b[:d.Size], d) {
			isStored := len(b) == int(d.Size) // Otherwise the storage has bytes that must be cut off.
			t.startEngine(n, b[:d.Size], isStored)
		} else {
			t.send(hosting.Append(nil, hosting.WantDisk{Place: n.pendingStart.Place}))
		}
		return
	}
}

// startEngine makes the engine and gives it the start and the queued work. isStored means that the storage has
// exactly this disk.
func (t *Tab) startEngine(n *node, disk []byte, isStored bool) {
	w := n.pendingStart
	if t.runAlgorithm == nil { // the relay should have sent Wanted
		t.restartInstance("there is work for " + n.id.String() + ", but this tab has no engine for it")
		return
	}
	engine, err := t.runAlgorithm.New(n.id, w.Config)
	if err != nil {
		t.restartInstance("the engine of " + n.id.String() + " cannot be made: " + err.Error())
		return
	}
	n.engine = engine
	n.hasDiskCopy, n.diskSize = true, len(disk)
	queue := n.queuedWork
	n.pendingStart, n.queuedWork = nil, nil
	if !isStored {
		t.storeBytes(n, 0, disk)
	}
	w.Input.Disk = disk
	t.stepEngine(n, w)
	t.handleDelayedWork(queue)
}

// handleDelayedWork handles work that had to wait. It stops if the tab drops its engines meanwhile.
func (t *Tab) handleDelayedWork(list []*hosting.Work) {
	for instance := t.instanceID; len(list) > 0 && t.instanceID == instance; list = list[1:] {
		t.handleWork(list[0])
	}
}

// stepEngine gives an engine its next input, stores what it writes, and answers when that is durable.
func (t *Tab) stepEngine(n *node, w *hosting.Work) {
	fx := &t.effects
	fx.Reset()
	n.lastPlace = w.Place
	n.lastInputHash = hashInput(w)
	n.engine.Step(&w.Input, fx)
	n.doneFrames = hosting.EncodeDone(w.Place, fx)
	n.mustSendDone = !w.NoReply
	t.storeWrite(n, fx)
	t.sendDone(n)
}

// storeWrite writes the bytes of a step to the node's disk, if there are any.
func (t *Tab) storeWrite(n *node, fx *consensus.Effects) {
	if fx.Replace {
		n.diskSize = 0
	}
	if len(fx.Write) > 0 || fx.Replace {
		offset := n.diskSize
		n.diskSize += len(fx.Write)
		t.storeBytes(n, offset, fx.Write)
	}
}

// storeBytes writes to the storage, unless an earlier write of this disk has failed.
func (t *Tab) storeBytes(n *node, offset int, b []byte) {
	if n.hasDiskCopy {
		t.lastTicket++
		n.writeTickets = append(n.writeTickets, t.lastTicket)
		t.platform.Store(t.lastTicket, t.diskOf(n), offset, b)
	}
}

// DiskStored answers Platform.Store: the bytes are durable. If ok is false, writing has failed, and the tab stops
// writing to that disk until the next start of the node.
func (t *Tab) DiskStored(ticket uint32, ok bool) {
	for _, n := range t.nodes {
		i := slices.Index(n.writeTickets, ticket)
		if i < 0 {
			continue
		}
		n.writeTickets = slices.Delete(n.writeTickets, i, i+1)
		if !ok {
			n.hasDiskCopy = false
			t.reportNoStorage()
		}
		t.sendDone(n)
		return
	}
}

// sendDone sends the last Done of the node if that is due and everything is durable.
func (t *Tab) sendDone(n *node) {
	if n.mustSendDone && len(n.writeTickets) == 0 && t.isSocketOpen() {
		n.mustSendDone = false
		for _, b := range n.doneFrames {
			t.send(b)
		}
	}
}

// send sends a message to the relay, or drops it if the socket is not open.
func (t *Tab) send(b []byte) {
	if t.isSocketOpen() {
		t.platform.Send(b)
	}
}

// reportNoStorage reports to the page, once, that the storage does not work.
func (t *Tab) reportNoStorage() {
	if !t.reportedNoStorage && t.connState == connJoined { // the report also says that the tab is connected
		t.reportedNoStorage = true
		t.reportConnState(frame.ConnStatus{
			State: frame.Connected,
			Why:   "this browser does not store data for this page, so only the relay has the disks of your nodes",
		})
	}
}

// removeNode removes a node that has crashed.
func (t *Tab) removeNode(id consensus.NodeID) {
	t.nodes = slices.DeleteFunc(t.nodes, func(n *node) bool { return n.id == id })
}

// restartInstance drops all engines and connects again as a new instance. For the room, the nodes crash.
func (t *Tab) restartInstance(why string) {
	t.dropEngines()
	t.reconnect(why)
}
