package logimport

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus/sim/trace"
)

// threeNodes is the first line of a trace whose names are those of the page.
const threeNodes = `{"about":{"nodes":["N1","N2","N3"]}}` + "\n"

// follow reads a transcript, in which each line is a record without its outer braces. After an arrow, a line may have
// the description of the trace up to there.
func follow(t *testing.T, first, transcript string, describe func(*shown) string) {
	t.Helper()
	file := first
	for line := range strings.Lines(strings.TrimSpace(transcript)) {
		record, want, isChecked := strings.Cut(line, "→")
		file += "{" + strings.TrimSpace(record) + "}\n"
		if !isChecked {
			continue
		}
		if got := strings.TrimSpace(describe(read(t, Options{}, file))); got != strings.TrimSpace(want) {
			t.Errorf("got %q after\n%s", got, strings.TrimSuffix(file, "\n")+" →"+want)
		}
	}
}

// firstNode returns N1 at the end of the trace.
func (s *shown) firstNode() *trace.Node {
	st := trace.NewState(s.setup.Nodes, s.setup.Clients)
	for i := range s.events {
		st.Apply(&s.events[i])
	}
	return &st.Nodes[0]
}

func TestVotesAndLeadersFollowFromMessages(t *testing.T) {
	follow(t, threeNodes, `
"node":"N1","vote":"N3"
"node":"N1","term":1                                                             → follower 1, vote N3, leader nobody, []
"node":"N1","term":2                                                             → follower 2, vote nobody, leader nobody, []
"node":"N1","sent":{"to":"N2","kind":"RequestVote reply","term":2,"ok":false}    → follower 2, vote nobody, leader nobody, []
"node":"N1","sent":{"to":"N2","kind":"RequestVote reply","term":1,"ok":true}     → follower 2, vote nobody, leader nobody, []
"node":"N1","sent":{"to":"N2","kind":"PreVote reply","term":2,"ok":true}         → follower 2, vote nobody, leader nobody, []
"node":"N1","sent":{"to":"N2","kind":"RequestVote reply","term":2,"ok":true}     → follower 2, vote N2, leader nobody, []
"node":"N1","received":{"from":"N3","kind":"AppendEntries","term":1}             → follower 2, vote N2, leader nobody, []
"node":"N1","received":{"from":"N3","kind":"RequestVote reply","term":2,"ok":true} → follower 2, vote N2, leader nobody, []
"node":"N1","received":{"from":"N2","kind":"AppendEntries","term":2}             → follower 2, vote N2, leader N2, []
"node":"N1","leader":""                                                          → follower 2, vote N2, leader nobody, []
"node":"N1","leader":"N2"                                                        → follower 2, vote N2, leader N2, []
"node":"N1","role":"pre-candidate"                                               → pre-candidate 2, vote N2, leader nobody, [N1]
"node":"N1","received":{"from":"N3","kind":"PreVote reply","term":3,"ok":true}   → pre-candidate 2, vote N2, leader nobody, [N1 N3]
"node":"N1","term":3,"vote":"N1"                                                 → pre-candidate 3, vote N1, leader nobody, [N1]
"node":"N1","received":{"from":"N3","kind":"PreVote reply","term":3,"ok":true}
"node":"N1","role":"candidate"                                                   → candidate 3, vote N1, leader nobody, [N1]
"node":"N1","received":{"from":"N2","kind":"PreVote reply","term":3,"ok":true}   → candidate 3, vote N1, leader nobody, [N1]
"node":"N1","received":{"from":"N2","kind":"RequestVote reply","term":2,"ok":true} → candidate 3, vote N1, leader nobody, [N1]
"node":"N1","received":{"from":"N2","kind":"AppendEntries","term":3}             → candidate 3, vote N1, leader nobody, [N1]
"node":"N1","received":{"from":"N2","kind":"RequestVote reply","term":3,"ok":true}
"node":"N1","role":"candidate"                                                   → candidate 3, vote N1, leader nobody, [N1 N2]
"node":"N1","role":"leader"                                                      → leader 3, vote N1, leader N1, [N1 N2]
"node":"N1","role":"learner"                                                     → follower 3, vote N1, leader nobody, []
"node":"N1","role":"leader"
"node":"N1","term":4                                                             → follower 4, vote nobody, leader nobody, []
"node":"N1","role":"leader","vote":"N1"
"node":"N1","start":true                                                         → follower 4, vote N1, leader nobody, []
`, func(s *shown) string {
		n := s.firstNode()
		return fmt.Sprintf("%s %d, vote %v, leader %v, %v", roleNames[n.Role], n.Term, n.Vote, n.Leader, n.Tally.Members())
	})
}

func TestANodeIsUpWheneverItHasARecord(t *testing.T) {
	follow(t, threeNodes, `
"node":"N1","start":true → up true, starts 1, paused false
"node":"N1","start":true → up true, starts 2, paused false
"node":"N1","crash":true → up false, starts 2, paused false
"node":"N1","term":1     → up true, starts 3, paused false
"node":"N1","pause":5    → up true, starts 3, paused true
"node":"N1","wake":true  → up true, starts 3, paused false
`, func(s *shown) string {
		n := s.firstNode()
		return fmt.Sprintf("up %t, starts %d, paused %t", n.Up, n.BootCount, n.Pause.IsSet())
	})
}

func TestARecordThatRepeatsWhatIsKnownMakesNoEvents(t *testing.T) {
	for _, role := range []string{Candidate, Leader} {
		record := `{"node":"N1","term":2,"vote":"N1","voters":["N1","N3"],"snapshot":1,"entries":[{"index":2,"term":2,"data":"x"}],` +
			`"last":{"index":2},"role":"` + role + `","commit":2}` + "\n"
		once, twice := read(t, Options{}, threeNodes+record), read(t, Options{}, threeNodes+record+record)
		if len(once.events) != len(twice.events) {
			t.Errorf("%s: the second record adds %+v", role, twice.events[len(once.events):])
		}
		i := slices.IndexFunc(once.events, func(e trace.Event) bool { return e.Kind == trace.Members })
		if i < 0 || fmt.Sprint(once.events[i].NodeSet().Members()) != "[N1 N3]" {
			t.Errorf("%s: the voters are not shown in %+v", role, once.events)
		}
	}
}

// firstLog describes the log of N1. An entry is its term and its data. Term 0 is unknown, and s is in the snapshot.
func (s *shown) firstLog() string {
	n := s.firstNode()
	entries := slices.Repeat([]string{"s"}, int(n.SnapshotIndex))
	for _, c := range n.Log[min(int(n.SnapshotIndex), len(n.Log)):] {
		entries = append(entries, fmt.Sprintf("%d%s", c.Term, s.texts[c.Hash]))
	}
	return strings.Join(entries, " ")
}

func TestALogHasOnlyWhatIsCertain(t *testing.T) {
	const twoEntries = `"node":"N1","term":3,"entries":[{"index":1,"term":1},{"index":2,"term":1}],"commit":1` + "\n"
	for name, transcript := range map[string]string{
		"entries are completed and replaced": twoEntries + `
"node":"N1","entries":[{"index":1,"term":1,"data":"x"}]  → 1x 1
"node":"N1","entries":[{"index":0,"term":2},{"index":1}] → 1x 1
"node":"N1","entries":[{"index":1,"term":1,"data":"y"}]  → 1y
"node":"N1","entries":[{"index":2,"term":1},{"index":3,"term":1}]
"node":"N1","entries":[{"index":2,"term":2}]             → 1y 2
"node":"N1","last":{"index":1}                           → 1y
"node":"N1","last":{"index":0}                           →`,
		"terms never fall":                twoEntries + `"node":"N1","last":{"index":4,"term":1} → 1 1 1 1`,
		"a follower may have replaced":    twoEntries + `"node":"N1","last":{"index":3,"term":3} → 1 0 3`,
		"a gap may hide a replacement":    twoEntries + `"node":"N1","entries":[{"index":4,"term":3}] → 1 0 0 3`,
		"the next entry replaces nothing": twoEntries + `"node":"N1","entries":[{"index":3,"term":3}] → 1 1 3`,
		"a leader appends in its term": twoEntries + `
"node":"N1","role":"leader"
"node":"N1","last":{"index":3}                   → 1 1 3
"node":"N1","last":{"index":4},"role":"leader"   → 1 1 3 3
"node":"N1","snapshot":2                         → s s 3 3
"node":"N1","last":{"index":5},"role":"follower" → s s 0 0 0`,
		"a leader's first entries are unknown": `
"node":"N1","term":3,"role":"leader"
"node":"N1","last":{"index":2,"term":3} → 0 3`,
		"the same entry has the same entries before it": `
"node":"N2","entries":[{"index":1,"term":2},{"index":2,"term":2},{"index":3,"term":2}]
"node":"N3","entries":[{"index":1,"term":1,"data":"x"},{"index":2,"term":1},{"index":3,"term":3}]
"node":"N1","last":{"index":3}          → 0 0 0
"node":"N1","last":{"index":3,"term":3} → 1x 1 3`,
		"snapshots only grow": twoEntries + `
"node":"N1","snapshot":1 → s 1
"node":"N1","snapshot":4 → s s s s
"node":"N1","snapshot":2,"entries":[{"index":5,"term":3}] → s s s s 3`,
	} {
		t.Run(name, func(t *testing.T) {
			follow(t, threeNodes, strings.ReplaceAll(transcript, "\n\n", "\n"), (*shown).firstLog)
		})
	}
}
