package main

import (
	"cmp"
	"strconv"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"parley/examples/tracer"
)

// This file has what a program with etcd's raft needs for a trace. Call traceReady for each Ready, and
// traceReceived before each Step.

var roles = map[raft.StateType]string{
	raft.StateFollower:     tracer.Follower,
	raft.StatePreCandidate: tracer.PreCandidate,
	raft.StateCandidate:    tracer.Candidate,
	raft.StateLeader:       tracer.Leader,
}

// traceReady reports the changes and the messages in a Ready. status is that of the node at the same moment.
func traceReady(trace tracer.Node, ready raft.Ready, status raft.BasicStatus) {
	if ready.SoftState != nil {
		trace.Role(roles[ready.RaftState], status.GetTerm())
	}
	if !raft.IsEmptySnap(ready.Snapshot) {
		trace.Truncate(0) // a snapshot from the leader replaces the whole log
		trace.Snapshot(ready.Snapshot.GetMetadata().GetIndex())
	}
	for _, e := range ready.Entries {
		trace.Entry(e.GetIndex(), e.GetTerm(), e.GetData())
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		traceHardState(trace, ready.HardState)
	}
	for _, m := range ready.Messages {
		trace.Sent(name(m.GetTo()), describe(m))
	}
}

// traceHardState reports the state that a node stores, or that it has read after a start.
func traceHardState(trace tracer.Node, state *raftpb.HardState) {
	trace.Vote(state.GetTerm(), name(state.GetVote()))
	trace.Commit(state.GetCommit())
}

func traceReceived(trace tracer.Node, m *raftpb.Message) {
	trace.Received(name(m.GetFrom()), describe(m))
}

var kinds = map[raftpb.MessageType]string{
	raftpb.MsgVote:          tracer.RequestVote,
	raftpb.MsgVoteResp:      tracer.RequestVoteReply,
	raftpb.MsgPreVote:       tracer.PreVote,
	raftpb.MsgPreVoteResp:   tracer.PreVoteReply,
	raftpb.MsgApp:           tracer.AppendEntries,
	raftpb.MsgAppResp:       tracer.AppendEntriesReply,
	raftpb.MsgHeartbeat:     tracer.AppendEntries,
	raftpb.MsgHeartbeatResp: tracer.AppendEntriesReply,
	raftpb.MsgSnap:          tracer.InstallSnapshot,
	raftpb.MsgTimeoutNow:    tracer.TimeoutNow,
}

func describe(m *raftpb.Message) tracer.Message {
	described := tracer.Message{
		Kind: cmp.Or(kinds[m.GetType()], m.GetType().String()), Term: m.GetTerm(), Entries: len(m.GetEntries()),
		Fields: map[string]any{"type": m.GetType().String(), "index": m.GetIndex(), "logTerm": m.GetLogTerm(), "commit": m.GetCommit()},
	}
	if raft.IsResponseMsg(m.GetType()) {
		described.OK = new(!m.GetReject())
	}
	return described
}

// name returns the name of a node in the trace, or "" for no node.
func name(id uint64) string {
	if id == raft.None {
		return ""
	}
	return strconv.FormatUint(id, 10)
}
