package scenetest

import (
	"sort"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/presenter"
)

// This file and samples.go make up runs by hand, without an engine, for the tests of the
// painters.

// Kinds, roles and timers of the invented protocol.
const (
	RequestVote = consensus.KindEngine + iota
	RequestVoteReply
	AppendEntries
	AppendEntriesReply
)

// Roles.
const (
	Follower uint8 = iota
	Candidate
	Leader
)

// sampleMachine describes the commands.
var sampleMachine = consensus.MachineInfo{
	Name: "kv", Commands: []consensus.CommandInfo{
		{Name: "set", Params: []consensus.ParamInfo{{Name: "key"}, {Name: "value"}}, Short: "{key}={value}"},
		{Name: "get", Params: []consensus.ParamInfo{{Name: "key"}}, Short: "{key}?"},
	},
}

// SampleProtocol describes the invented messages.
var SampleProtocol = spec.Protocol{
	Name: "sample", Title: "Sample", TermWord: "term", IndexWord: "index",
	Messages: []spec.MessageInfo{
		{Kind: RequestVote, Name: "RequestVote", Label: "vote?", ReplyKind: RequestVoteReply},
		{Kind: RequestVoteReply, Name: "RequestVoteReply", Label: "yes", Refusal: "no"},
		{Kind: AppendEntries, Name: "AppendEntries", Label: "append", ReplyKind: AppendEntriesReply},
		{Kind: AppendEntriesReply, Name: "AppendEntriesReply", Label: "ack", Refusal: "no"},
		{Kind: consensus.KindRequest, Name: "Request"},
		{Kind: consensus.KindReply, Name: "Reply"},
	},
	Roles: []spec.RoleInfo{
		{Name: "follower"}, {Name: "candidate", CollectsVotes: true}, {Name: "leader", IsLeader: true},
	},
	Timers: []spec.TimerInfo{{Name: "election timeout", DrawnAsArc: true}, {Name: "heartbeat"}},
}

const ms = consensus.Millisecond

// Sample collects events in any order.
type Sample struct {
	Setup  scenario.Setup
	Events []trace.Event
	texts  []string
	serial uint32
}

// NewSample returns a run in which all nodes have started and their timers run.
func NewSample(nodes, clients int) *Sample {
	r := &Sample{Setup: scenario.Defaults()}
	r.Setup.Nodes, r.Setup.Clients = nodes, clients
	for i := range nodes {
		r.Add(trace.Event{Kind: trace.Boot, Node: consensus.NodeID(i + 1)})
		r.Timer(0, i+1, consensus.Time(150+(i*67+41)%150)*ms)
	}
	return r
}

// Add adds an event.
func (r *Sample) Add(e trace.Event) { r.Events = append(r.Events, e) }

// Timer sets a node's election timer.
func (r *Sample) Timer(t consensus.Time, node int, span consensus.Time) {
	e := trace.Event{T: t, Kind: trace.TimerSet, Node: consensus.NodeID(node)}
	e.A, e.B = trace.Halves(int64(t + span))
	e.C, e.D = trace.Halves(int64(span))
	r.Add(e)
}

// Send sends a message and returns when it arrives. When lost is not 0, the message is lost
// half-way.
func (r *Sample) Send(t consensus.Time, from, to consensus.NodeID, kind consensus.MessageKind, flags consensus.MessageFlags, term int, takes consensus.Time, lost trace.Cause) consensus.Time {
	r.serial++
	e := trace.Event{T: t, Kind: trace.Send, Node: from, Peer: to, ID: r.serial, Sub: uint8(kind), Flags: flags, Term: consensus.Term(term), C: 40}
	e.A, e.B = trace.Halves(int64(t + takes))
	r.Add(e)

	end := trace.Event{T: t + takes, Kind: trace.Deliver, Node: to, Peer: from, ID: e.ID, Sub: e.Sub, Flags: flags, Term: e.Term}
	if lost != 0 {
		end.T = t + takes/2
		end.Kind = trace.Loss
		end.Rule = consensus.RuleNumber(lost)
		if lost == trace.CauseDown {
			end.T = t + takes
		}
	}
	r.Add(end)
	return end.T
}

// Role sets a node's role and term.
func (r *Sample) Role(t consensus.Time, node int, role uint8, term int) {
	r.Add(trace.Event{T: t, Kind: trace.Term, Node: consensus.NodeID(node), Term: consensus.Term(term)})
	r.Add(trace.Event{T: t, Kind: trace.Role, Node: consensus.NodeID(node), Sub: role, Term: consensus.Term(term)})
}

// Entry puts an entry in a node's log.
func (r *Sample) Entry(t consensus.Time, node, index, term int, client consensus.NodeID, seq uint32) {
	r.Add(trace.Event{T: t, Kind: trace.Entry, Node: consensus.NodeID(node), A: uint32(index), Term: consensus.Term(term), Peer: client, B: seq, C: seq * 7})
}

// Commit commits and applies on a node up to an index.
func (r *Sample) Commit(t consensus.Time, node, index int) {
	r.Add(trace.Event{T: t, Kind: trace.Commit, Node: consensus.NodeID(node), A: uint32(index)})
	r.Add(trace.Event{T: t, Kind: trace.Apply, Node: consensus.NodeID(node), A: uint32(index)})
}

// Progress sets what a leader knows about another node.
func (r *Sample) Progress(t consensus.Time, leader, peer, next, match int) {
	r.Add(trace.Event{T: t, Kind: trace.Progress, Node: consensus.NodeID(leader), Peer: consensus.NodeID(peer), A: uint32(next), B: uint32(match)})
}

// Groups partitions the nodes.
func (r *Sample) Groups(t consensus.Time, groups ...consensus.NodeSet) {
	for i, g := range groups {
		e := trace.Event{T: t, Kind: trace.Partition, Sub: uint8(i)}
		e.SetNodeSet(g)
		r.Add(e)
	}
}

// Invoke makes client 1 request a command.
func (r *Sample) Invoke(t consensus.Time, seq uint32, command string) {
	r.texts = append(r.texts, command)
	r.Add(trace.Event{T: t, Kind: trace.Invoke, Node: consensus.Client(1), B: seq, D: uint32(len(r.texts) - 1)})
}

// Answer gives client 1 its answer.
func (r *Sample) Answer(t consensus.Time, seq uint32, from consensus.NodeID) {
	r.Add(trace.Event{T: t, Kind: trace.Response, Node: consensus.Client(1), Peer: from, B: seq})
}

// View returns the run as the page gets it.
func (r *Sample) View() *view.Run {
	sort.SliceStable(r.Events, func(i, j int) bool { return r.Events[i].T < r.Events[j].T })
	numbers := map[uint32]uint32{}
	var b []trace.Event
	for _, e := range r.Events {
		switch e.Kind {
		case trace.Send:
			numbers[e.ID] = uint32(len(numbers) + 1)
			e.ID = numbers[e.ID]
		case trace.Deliver, trace.Loss:
			e.ID = numbers[e.ID]
		}
		b = append(b, e)
	}
	s := new(view.Run)
	s.Open(&SampleProtocol, &sampleMachine, r.Setup, presenter.For)
	if err := s.AddEvents(0, b, 0, r.texts); err != nil {
		panic(err)
	}
	return s
}

// jitter returns the latency of the nth message: 10 to 20 ms.
func jitter(n uint32) consensus.Time {
	return 10*ms + consensus.Time(consensus.Mix(uint64(n))%10_000_000)
}

// Elect makes a node win an election from time t on, and returns when it has won.
func (r *Sample) Elect(t consensus.Time, winner, term, nodes int) consensus.Time {
	w := consensus.NodeID(winner)
	r.Add(trace.Event{T: t, Kind: trace.TimerFire, Node: w})
	r.Role(t, winner, Candidate, term)
	r.Timer(t, winner, 220*ms)

	tally := consensus.SetOf(w)
	e := trace.Event{T: t, Kind: trace.Tally, Node: w}
	e.SetNodeSet(tally)
	r.Add(e)
	r.Add(trace.Event{T: t, Kind: trace.Vote, Node: w, Peer: w, Term: consensus.Term(term)})

	var back []consensus.Time
	var who []consensus.NodeID
	for i := 1; i <= nodes; i++ {
		if i == winner {
			continue
		}

		p := consensus.NodeID(i)
		lost := trace.Cause(0)
		if i == (winner+1)%nodes+1 && nodes > 3 {
			lost = trace.CauseLoss
		}
		at := r.Send(t, w, p, RequestVote, 0, term, jitter(r.serial), lost)
		if lost != 0 {
			continue
		}

		r.Add(trace.Event{T: at, Kind: trace.Term, Node: p, Term: consensus.Term(term)})
		r.Add(trace.Event{T: at, Kind: trace.Vote, Node: p, Peer: w, Term: consensus.Term(term)})
		r.Timer(at, i, consensus.Time(160+i*23)*ms)

		flags := consensus.FlagReply | consensus.FlagYes
		if i == winner%nodes+1 {
			flags = consensus.FlagReply | consensus.FlagNo
		}
		got := r.Send(at, p, w, RequestVoteReply, flags, term, jitter(r.serial), 0)
		if flags&consensus.FlagYes != 0 {
			back, who = append(back, got), append(who, p)
		}
	}

	for i, at := range back {
		tally.Add(who[i])
		e := trace.Event{T: at, Kind: trace.Tally, Node: w}
		e.SetNodeSet(tally)
		r.Add(e)
		if tally.Len() == nodes/2+1 {
			t = at
		}
	}

	r.Role(t, winner, Leader, term)
	for i := 1; i <= nodes; i++ {
		r.Add(trace.Event{T: t, Kind: trace.Leader, Node: consensus.NodeID(i), Peer: w})
	}
	r.Add(trace.Event{T: t, Kind: trace.TimerCancel, Node: w})
	return t
}

// Replicate makes a leader send an entry to all other nodes, and returns when that is done.
func (r *Sample) Replicate(t consensus.Time, leader, term, nodes, index int, payload bool) consensus.Time {
	l := consensus.NodeID(leader)
	end := t
	flags := consensus.MessageFlags(0)
	if payload {
		flags = consensus.FlagPayload
		r.Entry(t, leader, index, term, consensus.Client(1), uint32(index))
	}

	acks := 0
	for i := 1; i <= nodes; i++ {
		if i == leader {
			continue
		}

		p := consensus.NodeID(i)
		at := r.Send(t, l, p, AppendEntries, flags, term, jitter(r.serial), 0)
		if payload {
			r.Entry(at, i, index, term, consensus.Client(1), uint32(index))
		}
		r.Timer(at, i, consensus.Time(150+i*23)*ms)

		at = r.Send(at, p, l, AppendEntriesReply, consensus.FlagReply|consensus.FlagYes, term, jitter(r.serial), 0)
		if payload {
			r.Progress(at, leader, i, index+1, index)
		}
		acks++
		if acks == nodes/2 && payload {
			r.Commit(at, leader, index)
		}
		end = max(end, at)
	}
	return end
}
