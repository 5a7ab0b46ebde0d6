package view

import (
	"sort"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// op is a client's request and its answer. It has 16 bytes and no pointers.
type op struct {
	invoked uint32 // the number of its Invoke event
	ended   uint32 // the number of its Answer or GiveUp event, plus 1; 0: still waiting
	seq     uint32
	client  consensus.NodeID
}

// endsBefore reports whether the request is answered or given up within the first n events.
func (o *op) endsBefore(n int) bool { return o.ended != 0 && int(o.ended) <= n }

// trackRequest records when the requests of clients begin and end.
func (x *index) trackRequest(i int, e *trace.Event) {
	if e.Node == consensus.Clock && e.Kind == trace.Invoke {
		x.clockRequests = append(x.clockRequests, uint32(i))
	}
	if !e.Node.IsClient() {
		return
	}
	c := e.Node - consensus.ClientFirst
	requests := x.byClient[c]
	switch e.Kind {
	case trace.Invoke:
		if e.Peer == consensus.Service {
			x.serviceWrites[c] = append(x.serviceWrites[c], uint32(i))
			return
		}
		x.byClient[c] = append(requests, uint32(len(x.ops)))
		x.ops = append(x.ops, op{invoked: uint32(i), seq: e.B, client: e.Node})
	case trace.Answer, trace.GiveUp:
		if n := len(requests); n > 0 && x.ops[requests[n-1]].ended == 0 {
			x.ops[requests[n-1]].ended = uint32(i) + 1
			if e.Kind == trace.GiveUp {
				x.gaveUp = append(x.gaveUp, uint32(i))
			}
			if isRefusal(e) {
				x.refused = append(x.refused, uint32(i))
			}
		}
	}
}

// isRefusal reports whether an event ends a request that a real system has definitely refused.
func isRefusal(e *trace.Event) bool { return e.Kind == trace.GiveUp && e.A == 0 }

// requestsOf returns a client's requests as indexes into ops.
func (x *index) requestsOf(client consensus.NodeID) []uint32 {
	if !client.IsClient() {
		return nil
	}
	return x.byClient[client-consensus.ClientFirst]
}

// lastRequest returns the last request of a client; nil when there is none.
func (x *index) lastRequest(client consensus.NodeID) *op {
	requests := x.requestsOf(client)
	if len(requests) == 0 {
		return nil
	}
	return &x.ops[requests[len(requests)-1]]
}

// operation returns a client's request by its number; nil when there is none.
func (x *index) operation(client consensus.NodeID, seq uint32) *op {
	requests := x.requestsOf(client)
	i := sort.Search(len(requests), func(i int) bool { return x.ops[requests[i]].seq >= seq })
	if i == len(requests) || x.ops[requests[i]].seq != seq {
		return nil
	}
	return &x.ops[requests[i]]
}

// request names a client's request.
type request struct {
	client consensus.NodeID
	seq    uint32
}

// Command returns the text of a client's command by its number. It returns "" if the command is neither in the trace
// nor on a disk with which the run began.
func (s *Run) Command(client consensus.NodeID, seq uint32) string {
	if client == consensus.Clock {
		for i := len(s.index.clockRequests) - 1; i >= 0; i-- {
			if e := s.Event(int(s.index.clockRequests[i])); e.B == seq {
				return s.Text(e.D)
			}
		}
	}
	o := s.index.operation(client, seq)
	if o == nil && client.IsClient() {
		requests := s.index.serviceWrites[client-consensus.ClientFirst]
		i := sort.Search(len(requests), func(i int) bool { return s.Event(int(requests[i])).B >= seq })
		if i < len(requests) && s.Event(int(requests[i])).B == seq {
			return s.Text(s.Event(int(requests[i])).D)
		}
	}
	if o == nil {
		return s.diskCommands[request{client, seq}]
	}
	return s.Text(s.Event(int(o.invoked)).D)
}

// OpState is the state of an operation.
type OpState uint8

// States of an operation.
const (
	OpWaiting OpState = iota // the client waits for an answer
	OpDone                   // it was answered
	OpUnknown                // the client gave up: the command may have taken effect or not, or may still do so
	OpRefused                // the command has certainly not taken effect
)

// Operation is a client's request in the list of requests.
type Operation struct {
	Client   consensus.NodeID
	Seq      uint32
	Command  string
	State    OpState
	Word     string             // the state, in words
	Result   string             // the answer
	Since    consensus.Time     // when the client first sent it
	Duration consensus.Duration // until its end, or until the cursor
	Latency  string             // Duration as text
	Invoked  int                // the number of its first event
	Ended    int                // the number of its last event; -1 while the client waits
}

// Operations returns the last operations before the cursor, at most limit, with their states at
// the cursor. The latest is last.
func (s *Run) Operations(at Cursor, limit int) []Operation {
	ops := s.index.ops
	end := sort.Search(len(ops), func(i int) bool { return int(ops[i].invoked) >= at.Events })
	begin := max(0, end-max(0, limit))
	rows := make([]Operation, 0, end-begin)
	for _, o := range ops[begin:end] {
		rows = append(rows, s.describeRequest(o, at))
	}
	return rows
}

// describeRequest describes a request as it is at the cursor.
func (s *Run) describeRequest(o op, at Cursor) Operation {
	e := s.Event(int(o.invoked))
	row := Operation{
		Client: o.client, Seq: o.seq, Command: s.Text(e.D), Since: e.T,
		Invoked: int(o.invoked), Ended: -1, Duration: at.T - e.T,
	}
	if o.endsBefore(at.Events) {
		end := s.Event(int(o.ended) - 1)
		row.Ended, row.Duration = int(o.ended)-1, end.T-e.T
		row.State = OpUnknown
		if end.Kind == trace.Answer {
			row.State, row.Result = OpDone, texts.Answer(s.Text(end.D))
		} else if isRefusal(end) {
			row.State, row.Result = OpRefused, s.Text(end.D)
		}
	}
	row.Word = texts.Get([...]string{"op.waiting", "op.done", "op.unknown", "op.refused"}[row.State])
	if row.State == OpRefused && row.Result != "" {
		row.Word = texts.Get("op.refused-why", "why", row.Result)
	}
	row.Latency = FormatSpan(roundSpan(row.Duration))
	return row
}
