package logimport

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"parley/consensus/sim/trace"
)

// recordsOf reads a file, which must be recognized as the named format.
func recordsOf(t *testing.T, format, file string) (records []Record) {
	t.Helper()
	i := slices.IndexFunc(Formats, func(f Format) bool { return f.Recognize([]byte(file)) })
	if i < 0 || Formats[i].Name != format {
		t.Fatalf("the file is recognized as format %d, not as %s", i, format)
	}
	err := Formats[i].Read(strings.NewReader(file), func(r Record) error {
		records = append(records, r)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return records
}

// ccfTrace returns lines as CCF prints them. An event is "function node role term last commit", and more fields as JSON.
func ccfTrace(events ...string) string {
	lines := "<RaftDriver> a line that is no JSON\n" + `{"tag": "raft_trace", "cmd": "start_node,0"}` + "\n"
	for i, event := range events {
		f := append(strings.SplitN(event, " ", 7), `"view":0`)
		lines += fmt.Sprintf(`{"h_ts":"%d","tag":"raft_trace","msg":{"function":%q,"state":{"node_id":%q,"leadership_state":%q,`+
			`"current_view":%s,"last_idx":%s,"commit_idx":%s},%s}}`+"\n", i, f[0], f[1], f[2], f[3], f[4], f[5], f[6])
	}
	return lines
}

const (
	ccfBoth    = `"configurations":[{"idx":1,"nodes":{"0":{"address":":"},"1":{"address":":"}}}]`
	ccfFirst   = `"packet":{"msg":"raft_append_entries","term":2,"prev_idx":0,"prev_term":0,"idx":2,"term_of_idx":2,"leader_commit_idx":0}`
	ccfAck     = `"packet":{"msg":"raft_append_entries_response","term":2,"last_log_idx":2,"success":"OK"}`
	ccfAsk     = `"packet":{"msg":"raft_request_vote","term":3,"last_committable_idx":3,"term_of_last_committable_idx":2}`
	ccfGranted = `"packet":{"msg":"raft_request_vote_response","term":3,"vote_granted":true}`
	ccfSecond  = `"packet":{"msg":"raft_append_entries","term":3,"prev_idx":2,"prev_term":2,"idx":3,"term_of_idx":3,"leader_commit_idx":2}`
)

// ccfSample has a leader that steps down and drops an unsigned entry, and a successor that replaces a signed one.
var ccfSample = ccfTrace(
	"become_leader 0 Leader 2 0 0 "+ccfBoth,
	"replicate 0 Leader 2 0 0",
	"add_configuration 0 Leader 2 0 0",
	"replicate 0 Leader 2 1 0",
	`send_append_entries 0 Leader 2 2 0 "to_node_id":"1",`+ccfFirst,
	`recv_append_entries 1 None 0 0 0 "from_node_id":"0",`+ccfFirst,
	"become_follower 1 Follower 2 0 0",
	"execute_append_entries_sync 1 Follower 2 0 0",
	"add_configuration 1 Follower 2 1 0",
	"execute_append_entries_sync 1 Follower 2 1 0",
	`send_append_entries_response 1 Follower 2 2 0 "to_node_id":"0",`+ccfAck,
	`recv_append_entries_response 0 Leader 2 2 0 "from_node_id":"1",`+ccfAck,
	`commit 0 Leader 2 2 0 "args":{"idx":2}`,
	"replicate 0 Leader 2 2 2",
	"replicate 0 Leader 2 3 2",
	"replicate 0 Leader 2 4 2",
	"become_follower 0 Follower 2 3 2",
	"become_candidate 1 Candidate 3 2 0 "+ccfBoth,
	`send_request_vote 1 Candidate 3 2 0 "to_node_id":"0",`+ccfAsk,
	`recv_request_vote 0 Follower 2 3 2 "from_node_id":"1",`+ccfAsk,
	"become_follower 0 Follower 3 3 2",
	`recv_request_vote_response 1 Candidate 3 2 0 "from_node_id":"0",`+ccfGranted, // not every release logs that it is sent
	"become_leader 1 Leader 3 2 0",
	"replicate 1 Leader 3 2 0",
	`commit 1 Leader 3 3 0 "idx":2`,
	`send_append_entries 1 Leader 3 3 2 "to_node_id":"0",`+ccfSecond,
	`recv_append_entries 0 Follower 3 3 2 "from_node_id":"1",`+ccfSecond,
	"add_configuration 0 Follower 3 3 2",
)

func TestCCF(t *testing.T) {
	s := read(t, Options{}, ccfSample)
	const want = `N1 up true follower term 3 vote nobody commit 2 log 2 2 3
N2 up true leader term 3 vote N2 commit 2 log 2 2 3
`
	if got := s.nodesAt(s.source.Length); got != want || s.broken() != nil || s.count(trace.Deliver) != 5 {
		t.Errorf("%d messages arrive, the verdict is %q, and the nodes are\n%s", s.count(trace.Deliver), s.broken(), got)
	}
}

// etcdSample has a leader, and a follower that accepts its entry. Package examples/etcd tests with the real library.
const etcdSample = `{"level":"info","node":"1","msg":"starting"}
{"ts":"2026-01-31T12:03:07.218+0100","event":{"name":"BecomeLeader","nid":"1","state":{"term":2,"vote":"1","commit":0},"role":"StateLeader","log":0,"conf":[["1","2"],[]]}}
{"ts":1769857387.219,"event":{"name":"SendAppendEntriesRequest","nid":"1","state":{"term":2,"vote":"1","commit":0},"role":"StateLeader","log":1,"msg":{"type":"MsgApp","term":2,"from":"1","to":"2","entries":1}}}
{"time":"2026-01-31T11:03:07.22Z","event":{"name":"ReceiveAppendEntriesRequest","nid":"2","state":{"term":2,"vote":"1","commit":0},"role":"StateFollower","log":0,"msg":{"type":"MsgApp","term":2,"from":"1","to":"2","entries":1}}}
{"ts":1769857387.221,"event":{"name":"SendAppendEntriesResponse","nid":"2","state":{"term":2,"vote":"1","commit":0},"role":"StateFollower","log":1,"msg":{"type":"MsgAppResp","term":2,"from":"2","to":"1","index":1}}}
`

func TestEtcdTakesTheTimesOfCommonLoggers(t *testing.T) {
	records := recordsOf(t, "etcd", etcdSample)
	if len(records) != 4 {
		t.Fatalf("got %d records", len(records))
	}
	for i, r := range records {
		if want := 1769857387218 + int64(i); r.Time.UnixMilli() != want {
			t.Errorf("record %d is at %d, want %d", i, r.Time.UnixMilli(), want)
		}
	}
}

var samplesOfFormats = map[string]string{"etcd": etcdSample, "CCF": ccfSample}

func BenchmarkFormats(b *testing.B) {
	for name, sample := range samplesOfFormats {
		file := strings.Repeat(sample, 1000)
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(len(file)))
			for b.Loop() {
				if _, err := Read(strings.NewReader(file), Options{}, nil); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func TestCCFMessagesKeepTheirContents(t *testing.T) {
	var got []string
	for _, r := range recordsOf(t, "CCF", ccfSample) {
		if m := r.Sent; m != nil {
			got = append(got, fmt.Sprintf("%s to %s, %d entries, ok %t, leader %q, %v", m.Kind, m.To, m.Entries, valueOrZero(m.OK), valueOrZero(r.Leader), m.Fields))
		} else if m := r.Received; m != nil && m.Kind == RequestVoteReply {
			got = append(got, fmt.Sprintf("granted by %s: %t", m.From, valueOrZero(m.OK)))
		} else if r.Voters != nil {
			got = append(got, fmt.Sprint("voters ", r.Voters))
		} else if r.Commit != nil && len(got) == 3 && *r.Commit > 0 {
			got = append(got, fmt.Sprintf("commit %d of %d", *r.Commit, r.Last.Index))
		}
	}
	const want = `voters [0 1]
AppendEntries to 1, 2 entries, ok false, leader "", map[idx:2 leader_commit_idx:0 prev_idx:0 prev_term:0 term_of_idx:2]
AppendEntries reply to 0, 0 entries, ok true, leader "0", map[last_log_idx:2]
commit 2 of 2
voters [0 1]
RequestVote to 0, 0 entries, ok false, leader "", map[last_committable_idx:3 term_of_last_committable_idx:2]
granted by 0: true
AppendEntries to 0, 1 entries, ok false, leader "", map[idx:3 leader_commit_idx:2 prev_idx:2 prev_term:2 term_of_idx:3]`
	if strings.Join(got, "\n") != want {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
}

func TestATermLogIsLikeAListOfTerms(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var l termLog
	var terms [12]uint64 // by index; 0 after the end
	for step := range 2000 {
		index, term := 1+random.Uint64N(10), random.Uint64N(4)
		if term == 0 {
			l.resize(index)
			clear(terms[index+1:])
		} else {
			l.put(Entry{Index: index, Term: term})
			if terms[index] != term {
				clear(terms[index:])
				terms[index] = term
			}
		}
		for i, want := range terms {
			if got := l.termAt(uint64(i)); got != want {
				t.Fatalf("step %d: index %d has term %d, want %v", step, i, got, terms)
			}
		}
	}
}

// An event is "name node role term vote commit last". A message may follow: "type from to term index logTerm entries reject".
func TestTheLogOfAnEtcdNodeFollowsFromItsMessages(t *testing.T) {
	file := "a line that is no JSON\n"
	for _, step := range [][2]string{
		{"InitState 1 Follower 0 0 0 0"},
		{"BecomeFollower 1 Follower 1 0 0 0"},
		{"ApplyConfChange 1 Follower 1 0 0 2", "follower 1, vote nobody, leader nobody, commit 0: 1 1"},
		{"BecomeLeader 2 Leader 2 2 0 2"},
		{"Replicate 2 Leader 2 2 0 4"},
		{"Receive 1 Follower 2 2 0 2 MsgVote 2 1 2 2 1 0 false"},
		{"Send 1 Follower 2 2 0 2 MsgVoteResp 1 2 2 0 0 0 false", "follower 2, vote N2, leader nobody, commit 0: 1 1"},
		{"Receive 1 Follower 2 2 0 2 MsgApp 2 1 2 2 1 2 false"},
		{"Send 1 Follower 2 2 3 4 MsgAppResp 1 2 2 4 0 0 false", "follower 2, vote N2, leader N2, commit 3: 1 1 2 2"},
		// The trace lacks the next leader, so the entry that it sends is unknown.
		{"Receive 1 Follower 2 2 3 4 MsgApp 3 1 3 3 2 1 false"},
		{"Send 1 Follower 3 0 3 4 MsgAppResp 1 3 3 4 0 0 false", "follower 3, vote nobody, leader N3, commit 3: 1 1 2 0"},
		{"Receive 1 Follower 3 0 3 4 MsgApp 3 1 3 4 3 1 false"},
		{"Send 1 Follower 3 0 3 5 MsgAppResp 1 3 3 5 0 0 false", "follower 3, vote nobody, leader N3, commit 3: 1 1 2 0 3"},
		{"Receive 1 Follower 3 0 3 5 MsgApp 3 1 3 3 2 0 false"},
		{"Send 1 Follower 3 0 3 5 MsgAppResp 1 3 3 3 0 0 false", "follower 3, vote nobody, leader N3, commit 3: 1 1 2 0 3"},
		{"Receive 1 Follower 3 0 3 5 MsgSnap 3 1 3 0 0 6 false"},
		{"ApplyConfChange 1 Follower 3 0 6 6", "follower 3, vote nobody, leader N3, commit 6: s s s s s s"},
		{"BecomeCandidate 1 Candidate 4 1 6 6"},
		{"BecomeLeader 1 Leader 4 1 6 6", "leader 4, vote N1, leader N1, commit 6: s s s s s s"},
		{"Replicate 1 Leader 4 1 6 8", "leader 4, vote N1, leader N1, commit 6: s s s s s s 4 4"},
		// A node that starts loses what it had not saved. It reads its term only after its configuration.
		{"InitState 1 Follower 0 0 6 7"},
		{"ApplyConfChange 1 Follower 0 0 6 7", "follower 4, vote N1, leader nobody, commit 0: s s s s s s 4"},
		{"BecomeFollower 1 Follower 4 1 7 7", "follower 4, vote N1, leader nobody, commit 7: s s s s s s 4"},
	} {
		f, message := strings.Fields(step[0]), "null"
		if m := f[7:]; len(m) > 0 {
			message = fmt.Sprintf(`{"type":%q,"from":%q,"to":%q,"term":%s,"index":%s,"logTerm":%s,"entries":%s,"reject":%s}`,
				m[0], m[1], m[2], m[3], m[4], m[5], m[6], m[7])
		}
		file += fmt.Sprintf(`{"event":{"name":%q,"nid":%q,"role":"State%s","state":{"term":%s,"vote":%q,"commit":%s},"log":%s,"msg":%s}}`+"\n",
			f[0], f[1], f[2], f[3], f[4], f[5], f[6], message)
		if step[1] == "" {
			continue
		}
		s := read(t, Options{}, file)
		n := s.firstNode()
		got := fmt.Sprintf("%s %d, vote %v, leader %v, commit %d: %s", roleNames[n.Role], n.Term, n.Vote, n.Leader, n.Commit, s.firstLog())
		if got != step[1] || s.broken() != nil {
			t.Errorf("after %q: %q, want %q; violations: %v", step[0], got, step[1], s.broken())
		}
	}
}

func TestEtcdMessagesKeepTheirContents(t *testing.T) {
	const line = `{"event":{"nid":"1","conf":[["1","2"],[]],"msg":{"from":"1","to":%q,"index":1,"logTerm":2,"commit":3,"entries":4,"rejectHint":5,%s}}}` + "\n"
	for message, want := range map[string]string{
		`"type":"MsgVote"`:                   "RequestVote false 0 map[index:1 logTerm:2]",
		`"type":"MsgVoteResp"`:               "RequestVote reply true 0 map[]",
		`"type":"MsgVoteResp","reject":true`: "RequestVote reply false 0 map[]",
		`"type":"MsgApp"`:                    "AppendEntries false 4 map[commit:3 index:1 logTerm:2]",
		`"type":"MsgAppResp"`:                "AppendEntries reply true 0 map[index:1]",
		`"type":"MsgAppResp","reject":true`:  "AppendEntries reply false 0 map[index:1 logTerm:2 rejectHint:5]",
		`"type":"MsgHeartbeat"`:              "AppendEntries false 0 map[commit:3]",
		`"type":"MsgSnap"`:                   "InstallSnapshot false 0 map[index:4]",
	} {
		records := recordsOf(t, "etcd", fmt.Sprintf(line, "2", message)+fmt.Sprintf(line, "1", message)) // The second is to itself.
		m := records[0].Sent
		delete(m.Fields, "type")
		if got := fmt.Sprintf("%s %t %d %v", m.Kind, valueOrZero(m.OK), m.Entries, m.Fields); got != want || len(records) != 1 || len(records[0].Voters) != 2 {
			t.Errorf("%s is %q, want %q, in %+v", message, got, want, records)
		}
	}
}
