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

var roleNames = map[raft.StateType]string{
	raft.StateFollower:     tracer.Follower,
	raft.StatePreCandidate: tracer.PreCandidate,
	raft.StateCandidate:    tracer.Candidate,
	raft.StateLeader:       tracer.Leader,
}

// traceReady reports the changes and the messages in a Ready. status is the node's status at the same moment.
func traceReady(trace tracer.Node, ready raft.Ready, status raft.BasicStatus) {
	if ready.SoftState != nil {
		trace.Role(roleNames[ready.RaftState], status.GetTerm())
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
		trace.Sent(nodeName(m.GetTo()), describeMessage(m))
	}
}

// traceHardState reports the state that a node stores, or that it has read after a start.
func traceHardState(trace tracer.Node, state *raftpb.HardState) {
	trace.Vote(state.GetTerm(), nodeName(state.GetVote()))
	trace.Commit(state.GetCommit())
}

func traceReceived(trace tracer.Node, m *raftpb.Message) {
	trace.Received(nodeName(m.GetFrom()), describeMessage(m))
}

var messageKinds = map[raftpb.MessageType]string{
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

func describeMessage(m *raftpb.Message) tracer.Message {
	message := tracer.Message{
		Kind: cmp.Or(messageKinds[m.GetType()], m.GetType().String()), Term: m.GetTerm(), Entries: len(m.GetEntries()),
		Fields: map[string]any{
			"type": m.GetType().String(), "index": m.GetIndex(), "logTerm": m.GetLogTerm(), "commit": m.GetCommit(),
		},
	}
	if raft.IsResponseMsg(m.GetType()) {
		message.OK = new(!m.GetReject())
	}
	return message
}

// nodeName returns the name of a node in the trace, or "" for no node.
func nodeName(id uint64) string {
	if id == raft.None {
		return ""
	}
	return strconv.FormatUint(id, 10)
}
