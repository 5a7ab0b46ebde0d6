package maelstrom

import (
	"strings"
	"testing"
)

// TestRaftGuess follows one node through its messages. "<" is a message from n2, and ">" one to it.
func TestRaftGuess(t *testing.T) {
	var g raftGuess
	for _, c := range [][2]string{
		{`> {"type": "gossip", "term": 9}`, `{}`},
		{`> {"type": "request_vote", "term": 1766000000}`, `{}`},
		{`> {"type": "request_vote", "term": 5, "pre_vote": true}`, `{}`},
		{`> {"type": "RequestVote", "Term": 1}`, `{"term":1,"vote":"n1","role":"candidate"}`},
		{
			`> {"type": "append_entries", "term": 1, "prev_log_index": 0, "entries": [{"term": 1, "op": {"type": "write", "key": 1, "value": 2}}, {"term": 1}]}`,
			`{"term":1,"entries":[{"index":1,"term":1,"data":"set k1 2"},{"index":2,"term":1}],"role":"leader","leader":"n1"}`,
		},
		{`> {"type": "request_vote", "term": 1}`, `{}`},
		{
			`> {"type": "append_entries", "term": 1, "prev_log_index": 1, "prev_log_term": 1, "entries": [], "leader_commit": 1}`,
			`{"term":1,"role":"leader","leader":"n1","commit":1}`,
		},
		{`> {"type": "request_vote_res", "term": 2, "vote_granted": false}`, `{"term":2,"role":"follower"}`},
		{`> {"type": "append_entries", "term": 1}`, `{}`},
		{`> {"type": "request-vote-ok", "term": 3, "voteGranted": true}`, `{"term":3,"vote":"n2","role":"follower"}`},
		{`< {"type": "appendEntries", "msg_id": 7, "term": 3, "prevLogIndex": 5, "prevLogTerm": 3}`},
		{`< {"type": "appendEntries", "msg_id": 8, "term": 3, "prevLogIndex": 1, "prevLogTerm": 1, "entries": [{"term": 3}], "leaderCommit": 5}`},
		{`> {"type": "appendEntriesReply", "in_reply_to": 7, "term": 3, "success": false}`, `{}`},
		{
			`> {"type": "appendEntriesReply", "in_reply_to": 8, "term": 3, "success": true}`,
			`{"term":3,"entries":[{"index":2,"term":3}],"role":"follower","leader":"n2","commit":2}`,
		},
		{`< {"type": "appendEntries", "msg_id": 9, "term": 3, "prevLogIndex": 2, "prevLogTerm": 3, "entries": [{"term": 3}], "leaderCommit": 2}`},
		{`< {"type": "appendEntries", "msg_id": 10, "term": 3, "prevLogIndex": 2, "prevLogTerm": 3, "leaderCommit": 1}`},
		{`> {"type": "appendEntriesReply", "in_reply_to": 10, "term": 3, "success": true}`, `{"term":3,"role":"follower","leader":"n2"}`},
		{
			`> {"type": "appendEntriesReply", "in_reply_to": 9, "term": 3, "success": true}`,
			`{"term":3,"entries":[{"index":3,"term":3}],"role":"follower","leader":"n2"}`,
		},
		{`> {"type": "appendEntriesReply", "in_reply_to": 9, "term": 3, "success": true}`, `{"term":3,"role":"follower","leader":"n2"}`},
	} {
		direction, body, _ := strings.Cut(c[0], " ")
		if direction == "<" {
			g.observeReceived("n2", parse(t, "n2", "n1", body))
			continue
		}
		r := g.observeSent("n1", parse(t, "n1", "n2", body))
		r.Node, r.Sent = "", nil
		if got := toJSON(r); got != c[1] {
			t.Errorf("%s\ngot  %s\nwant %s", c[0], got, c[1])
		}
	}
}
