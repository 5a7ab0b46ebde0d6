package view

import (
	"cmp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// RequestRecord is a client's request and its response. It has 20 bytes and no pointers.
type RequestRecord struct {
	InvokeEvent uint32
	EndEvent    uint32 // the number of its Response or GiveUp event, plus 1; 0: still waiting
	Seq         uint32
	LogIndex    consensus.Index // the lowest index at which a log had it while its client waited; 0: none
	Client      consensus.NodeID
	hue         uint8 // see Run.ValueHue
}

// EndsBefore reports whether the request is answered or given up within the first n events.
func (rec *RequestRecord) EndsBefore(n int) bool { return rec.EndEvent != 0 && int(rec.EndEvent) <= n }

// trackRequest records when the requests of clients begin and end, and where logs have them.
func (x *Index) trackRequest(i int, e *trace.Event) {
	if e.Node == consensus.Clock && e.Kind == trace.Invoke {
		x.clockRequestEvents = append(x.clockRequestEvents, uint32(i))
	}

	if e.Kind == trace.Entry {
		r := x.lastRequest(e.Peer)
		isPending := r != nil && r.Seq == e.Seq() && r.EndEvent == 0
		if isPending && (r.LogIndex == 0 || e.Index() < r.LogIndex) {
			r.LogIndex = e.Index()
		}
	}

	if !e.Node.IsClient() {
		return
	}
	client := e.Node - consensus.ClientFirst
	requests := x.requestsByClient[client]
	switch e.Kind {
	case trace.Invoke:
		if e.Peer == consensus.Service {
			x.serviceWriteEvents[client] = append(x.serviceWriteEvents[client], uint32(i))
			return
		}
		x.requestsByClient[client] = append(requests, uint32(len(x.Requests)))
		x.Requests = append(x.Requests, RequestRecord{InvokeEvent: uint32(i), Seq: e.Seq(), Client: e.Node})
	case trace.Retry, trace.Refuse:
		x.AttemptEvents = append(x.AttemptEvents, uint32(i))
	case trace.Response, trace.GiveUp:
		if n := len(requests); n > 0 && x.Requests[requests[n-1]].EndEvent == 0 {
			x.Requests[requests[n-1]].EndEvent = uint32(i) + 1
			if e.Kind == trace.GiveUp {
				x.GiveUpEvents = append(x.GiveUpEvents, uint32(i))
			}
			if e.IsRefusal() {
				x.RefusalEvents = append(x.RefusalEvents, uint32(i))
			}
		}
	}
}

// RequestsOf returns a client's requests as indexes into Index.Requests.
func (x *Index) RequestsOf(client consensus.NodeID) []uint32 {
	if !client.IsClient() {
		return nil
	}
	return x.requestsByClient[client-consensus.ClientFirst]
}

// lastRequest returns the last request of a client; nil when there is none.
func (x *Index) lastRequest(client consensus.NodeID) *RequestRecord {
	requests := x.RequestsOf(client)
	if len(requests) == 0 {
		return nil
	}
	return &x.Requests[requests[len(requests)-1]]
}

// FindRequest returns a client's request by its number; nil when there is none.
func (x *Index) FindRequest(client consensus.NodeID, seq uint32) *RequestRecord {
	requests := x.RequestsOf(client)
	i := sort.Search(len(requests), func(i int) bool { return x.Requests[requests[i]].Seq >= seq })
	if i == len(requests) || x.Requests[requests[i]].Seq != seq {
		return nil
	}
	return &x.Requests[requests[i]]
}

// requestID identifies a client's request.
type requestID struct {
	client consensus.NodeID
	seq    uint32
}

// Command returns the text of a client's command by its number. It returns "" if the command is neither in the trace
// nor on a disk with which the run began.
func (run *Run) Command(client consensus.NodeID, seq uint32) string {
	if client == consensus.Clock {
		for i := len(run.Index.clockRequestEvents) - 1; i >= 0; i-- {
			if e := run.Event(int(run.Index.clockRequestEvents[i])); e.Seq() == seq {
				return run.Text(e.TextID())
			}
		}
	}
	if request := run.Index.FindRequest(client, seq); request != nil {
		return run.Text(run.Event(int(request.InvokeEvent)).TextID())
	}
	if write := findServiceWrite(run, client, seq); write != nil {
		return run.Text(write.TextID())
	}
	return run.diskCommands[requestID{client, seq}]
}

// findServiceWrite returns the Invoke event of a client's write to the outside service; nil when there is none.
func findServiceWrite(run *Run, client consensus.NodeID, seq uint32) *trace.Event {
	if !client.IsClient() {
		return nil
	}
	writes := run.Index.serviceWriteEvents[client-consensus.ClientFirst]
	i := sort.Search(len(writes), func(i int) bool { return run.Event(int(writes[i])).Seq() >= seq })
	if i == len(writes) || run.Event(int(writes[i])).Seq() != seq {
		return nil
	}
	return run.Event(int(writes[i]))
}

// ExampleRead returns a read of the key that was written last, and the node to ask: one that has missed the write if
// possible, and None if no node is running. The command is "" unless the highest timestamp wins and the machine can read.
func (run *Run) ExampleRead(eventCount int, st *trace.State) (command string, node consensus.NodeID) {
	if !run.traits.hasTimestamps {
		return "", consensus.None
	}
	i := slices.IndexFunc(run.Machine.Commands, func(c consensus.CommandInfo) bool { return c.ReadOnly && len(c.Params) == 1 })
	if i < 0 {
		return "", consensus.None
	}

	read := &run.Machine.Commands[i]
	newest := run.NewestValue(eventCount)
	for _, node = range st.NodesWhere(availability.IsRunning).Members() {
		if !newest.Acceptors.Has(node) {
			break
		}
	}
	return read.Name + " " + cmp.Or(newest.Key, read.Params[0].Example), node
}

// ExampleWrite returns the n-th write that a visitor sends without choosing a command, from 1. eventCount is the moment.
// A service with locks cycles through a session, a lock and its release, and starts over when the session expires.
func (run *Run) ExampleWrite(eventCount, n int, client consensus.NodeID) string {
	m := run.Machine
	if m.Service.ReleaseCommand == "" {
		n += len(run.diskCommands) // otherwise the write could be mistaken for an entry of the initial logs
	}

	write := m.ExampleWrite(uint32(n), client)
	first := m.Command(write)
	release := m.Command(m.Service.ReleaseCommand)
	if first != nil && first.Overwrites && run.traits.hasTimestamps {
		words := strings.Fields(write) // timestamps only matter among writes to the same key
		words[1] = first.Params[0].Example
		write = strings.Join(words, " ")
	}

	if release == nil && len(m.MemberWrites) > 1 && first == m.Command(m.MemberWrites[0]) {
		// A command that members send only once claims a name, and the few names of the load are soon taken.
		return m.MemberWrite(1, "x"+strconv.Itoa(n))
	}
	if first == nil || release == nil && (n > 1 || !first.Overwrites) {
		return write
	}
	if release == nil {
		return first.Example()
	}

	if expiries := CountBefore(run.Index.clockRequestEvents, eventCount); expiries > 0 {
		for _, r := range run.Index.Requests {
			if r.Client.IsClient() && r.InvokeEvent < run.Index.clockRequestEvents[expiries-1] {
				n--
			}
		}
	}

	cycle := [...]*consensus.CommandInfo{first, m.Command(m.Service.GrantCommand), release}
	return cycle[max(n-1, 0)%len(cycle)].Example()
}

// ExampleValues are the values that the page suggests for a single decision. Each is drawn in its own color.
var ExampleValues = [...]string{"red", "blue", "green", "orange"}

// ExampleValue returns the value of the n-th proposal, from 1.
func ExampleValue(n int) string { return ExampleValues[(n-1)%len(ExampleValues)] }

// Proposal returns the command that proposes a value for the first slot; see spec.Protocol.SlotCommand.
func (run *Run) Proposal(value string) string { return run.Protocol.SlotCommand + " 1 " + value }

// HidesSlots reports whether texts leave out slots, because the whole run so far is a single decision.
func (run *Run) HidesSlots() bool { return run.Head() != nil && run.IsSingleDecision(run.Head()) }

// KnowsDecision reports whether a node knows which value is chosen in a single decision.
func KnowsDecision(n *trace.Node) bool { return n.Commit > 0 || n.At(1).Chosen }

// IsSingleDecision reports whether the run is about the first slot only: every request is a Proposal, and no load, later
// slot or choice of state machine suggests otherwise.
func (run *Run) IsSingleDecision(st *trace.State) bool {
	if run.Protocol.SlotCommand == "" || run.Setup.Machine != scenario.Defaults().Machine {
		return false
	}
	hasLoad := run.Parameter(st, scenario.Pace, consensus.None, consensus.None) != 0
	hasLaterSlot := func(n *trace.Node) bool { return n.LastIndex() > 1 }
	isOtherCommand := func(r RequestRecord) bool {
		return !strings.HasPrefix(run.Command(r.Client, r.Seq), run.Proposal(""))
	}
	return !hasLoad && st.NodesWhere(hasLaterSlot).Len() == 0 && !slices.ContainsFunc(run.Index.Requests, isOtherCommand)
}

// IsHandling reports whether a client waits for a node that has not lost the request in a crash.
func IsHandling(n *trace.Node, client *trace.ClientState) bool {
	wasLostInCrash := client.EarlierAttempts == 0 && client.InvokedAt < n.UpOrDownSince
	return client.HasRequest && client.AskedNode == n.ID && !wasLostInCrash
}

// LastResponder returns the node that last responded to a client among the first eventCount events, or None. It searches
// the trace, so it is not meant for each frame.
func (run *Run) LastResponder(eventCount int) consensus.NodeID {
	for i := eventCount - 1; i >= 0; i-- {
		if e := run.Event(i); e.Kind == trace.Response && e.Peer.IsNode() {
			return e.Peer
		}
	}
	return consensus.None
}

// HasRequests reports whether a client has made a request before the cursor.
func (run *Run) HasRequests(at Cursor) bool {
	return len(run.Index.Requests) > 0 && int(run.Index.Requests[0].InvokeEvent) < at.Events
}
