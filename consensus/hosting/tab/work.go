package tab

import (
	"slices"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
)

// node is a node that runs in this tab, or has done so.
type node struct {
	id        consensus.NodeID
	engine    consensus.Engine // nil: it is down
	place     hosting.Place    // the place of the engine's last input
	inputHash uint64           // hash of that input
	done      [][]byte         // the frames that answer it
	doneDue   bool             // done must be sent when its write is durable

	size   int      // the size of the disk in bytes
	stored bool     // the storage has a complete copy of the disk
	writes []uint32 // tickets of writes that are not durable yet

	start   *hosting.Work   // a start that waits for its disk; nil: there is none
	loading uint32          // the ticket with which the storage loads that disk; 0: it does not
	queue   []*hosting.Work // the work that has come after that start, in order
}

// queueMax is the largest number of inputs that can wait for a start.
const queueMax = 1 << 20

// node returns the node with that ID, and adds it if it is new.
func (t *Tab) node(id consensus.NodeID) *node {
	for _, n := range t.nodes {
		if n.id == id {
			return n
		}
	}
	n := &node{id: id}
	t.nodes = append(t.nodes, n)
	return n
}

// takeWork handles one input for a node. If it does not follow the last work of that node, relay and tab disagree, and
// the tab gives up its engines.
func (t *Tab) takeWork(w *hosting.Work) {
	if !t.opened {
		t.earlyWork = append(t.earlyWork, w)
		return
	}
	n := t.node(w.Node)
	start := w.Input.Kind == consensus.InputStart
	switch {
	case start != (w.Seq == 1):
		t.restartInstance("the relay sent work with a wrong number")
	case n.start != nil && w.Boot == n.start.Boot:
		t.takeWorkBeforeStart(n, w)
	case n.engine != nil && w.Boot == n.place.Boot && w.Seq <= n.place.Seq:
		t.answerAgain(n, w)
	case start:
		t.startNode(n, w)
	case n.engine != nil && w.Boot == n.place.Boot && w.Seq == n.place.Seq+1:
		t.step(n, w)
	default:
		t.restartInstance("the relay skipped work for " + w.Node.String())
	}
}

// takeWorkBeforeStart takes work for a node that waits for its disk.
func (t *Tab) takeWorkBeforeStart(n *node, w *hosting.Work) {
	nextSeq := len(n.queue) + 2 // The start has number 1.
	switch {
	case int(w.Seq) == nextSeq && len(n.queue) < queueMax:
		n.queue = append(n.queue, w)
	case int(w.Seq) > nextSeq:
		t.restartInstance("the relay skipped work for " + w.Node.String())
	case w.Seq > 1: // it is already in the queue
	case w.Disk.Given || n.loading == 0:
		n.loading = 0
		t.startNode(n, w)
	}
}

// answerAgain handles work that the engine has already done. Only the last work gets its answer again.
func (t *Tab) answerAgain(n *node, w *hosting.Work) {
	switch {
	case w.Seq < n.place.Seq || w.NoReply:
	case hashInput(w) != n.inputHash:
		t.restartInstance("the relay has sent other work with the same number for " + w.Node.String())
	default:
		n.doneDue = true
		t.sendDone(n)
	}
}

// hashInput returns a hash of an input, which is the same when the input is sent again.
func hashInput(w *hosting.Work) uint64 {
	k := *w
	k.NoReply, k.Disk.Given, k.Input.Disk = false, false, nil
	return consensus.Hash(hosting.Append(nil, &k))
}

// startNode starts a node. If the work does not have the disk, it first loads the disk from the storage.
func (t *Tab) startNode(n *node, w *hosting.Work) {
	queue := n.queue
	if n.start == nil || n.start.Boot != w.Boot {
		queue = nil
	}
	*n = node{id: n.id, start: w, queue: queue}
	switch d := w.Disk; {
	case d.Given:
		if !isDisk(w.Input.Disk, d) {
			t.restartInstance("the relay sent a wrong disk for " + n.id.String())
			return
		}
		t.makeEngine(n, w.Input.Disk, false)
	case d.Size == 0:
		t.makeEngine(n, nil, false)
	default:
		t.ticket++
		n.loading = t.ticket
		t.platform.Load(t.ticket, t.disk(n))
	}
}

func (t *Tab) disk(n *node) Disk { return Disk{Room: t.join.Room, Node: n.id} }

// isDisk reports whether b is the disk d.
func isDisk(b []byte, d hosting.Disk) bool {
	return len(b) == int(d.Size) && (len(b) == 0 || consensus.Hash(b) == d.Hash)
}

// Loaded answers Platform.Load with the bytes of a disk, which are empty if there is no such disk. The caller must not
// change them afterwards. If ok is false, the storage could not read the disk.
func (t *Tab) Loaded(ticket uint32, b []byte, ok bool) {
	for _, n := range t.nodes {
		if n.loading != ticket {
			continue
		}
		n.loading = 0
		d := n.start.Disk
		if !ok {
			t.reportNoStorage()
		}
		if ok && len(b) >= int(d.Size) && isDisk(b[:d.Size], d) {
			t.makeEngine(n, b[:d.Size], len(b) == int(d.Size))
		} else {
			t.send(hosting.Append(nil, hosting.WantDisk{Place: n.start.Place}))
		}
		return
	}
}

// makeEngine makes the engine and gives it the start and all later inputs. kept says that the storage has
// exactly this disk.
func (t *Tab) makeEngine(n *node, disk []byte, kept bool) {
	w := n.start
	if t.engine == nil { // the relay should have sent Wanted
		t.restartInstance("there is work for " + n.id.String() + ", but this tab has no engine for it")
		return
	}
	engine, err := t.engine.New(n.id, w.Config, t.file.Digest)
	if err != nil {
		t.restartInstance("the engine of " + n.id.String() + " cannot be made: " + err.Error())
		return
	}
	n.start, n.engine, n.stored, n.size = nil, engine, true, len(disk)
	queue := n.queue
	n.queue = nil
	if !kept {
		t.store(n, 0, disk)
	}
	w.Input.Disk = disk
	t.step(n, w)
	t.takeDelayedWork(queue)
}

// takeDelayedWork takes a list of work that had to wait.
func (t *Tab) takeDelayedWork(list []*hosting.Work) {
	for instance := t.instance; len(list) > 0 && t.instance == instance; list = list[1:] {
		t.takeWork(list[0])
	}
}

// step lets an engine take its next input.
func (t *Tab) step(n *node, w *hosting.Work) {
	fx := &t.fx
	fx.Reset()
	n.place = w.Place
	n.inputHash = hashInput(w)
	n.engine.Step(&w.Input, fx)
	n.done, n.doneDue = hosting.Answer(w.Place, fx), !w.NoReply
	if fx.Replace {
		n.size = 0
	}
	if len(fx.Write) > 0 || fx.Replace {
		offset := n.size
		n.size += len(fx.Write)
		t.store(n, offset, fx.Write)
	}
	t.sendDone(n)
}

// store writes to the storage, unless an earlier write of this disk has failed.
func (t *Tab) store(n *node, offset int, b []byte) {
	if n.stored {
		t.ticket++
		n.writes = append(n.writes, t.ticket)
		t.platform.Store(t.ticket, t.disk(n), offset, b)
	}
}

// Stored says that bytes are durable. If ok is false, writing has failed, and the tab stops writing
// to that disk until the next start of the node.
func (t *Tab) Stored(ticket uint32, ok bool) {
	for _, n := range t.nodes {
		i := slices.Index(n.writes, ticket)
		if i < 0 {
			continue
		}
		n.writes = slices.Delete(n.writes, i, i+1)
		if !ok {
			n.stored = false
			t.reportNoStorage()
		}
		t.sendDone(n)
		return
	}
}

// sendDone sends the last Done of the node if that is due and everything is durable.
func (t *Tab) sendDone(n *node) {
	if n.doneDue && len(n.writes) == 0 && t.socketOpen() {
		n.doneDue = false
		for _, b := range n.done {
			t.send(b)
		}
	}
}

// send sends a message to the relay, or drops it if the socket is not open.
func (t *Tab) send(b []byte) {
	if t.socketOpen() {
		t.platform.Send(b)
	}
}

// reportNoStorage tells the page once that the storage does not work.
func (t *Tab) reportNoStorage() {
	if !t.reportedNoStorage {
		t.reportedNoStorage = true
		t.reportLineState(frame.Line{State: frame.Connected, Why: "this browser does not store data for this page, so only the relay has the disks of your nodes"})
	}
}

// removeNode removes a node that has crashed.
func (t *Tab) removeNode(id consensus.NodeID) {
	t.nodes = slices.DeleteFunc(t.nodes, func(n *node) bool { return n.id == id })
}

// restartInstance drops all engines and connects again as a new instance. For the room, the nodes crash.
func (t *Tab) restartInstance(why string) {
	t.giveUpEngines()
	t.reconnect(why)
}
