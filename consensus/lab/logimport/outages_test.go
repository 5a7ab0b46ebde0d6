package logimport

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
)

func (s *shown) mustNotMatch(pattern string) {
	s.t.Helper()
	if found := regexp.MustCompile(pattern).FindString(s.findings()); found != "" {
		s.t.Errorf("%q is in:\n%s", found, s.findings())
	}
}

func TestAwkwardLogs(t *testing.T) {
	for name, want := range map[string][]string{ // a pattern that must not match, and then what must be said
		"outage-with-pre-vote": {"leads", "a1 had no leader from 09:10:00.000 to the end of its log (at least 10s), and started 6 pre-votes"},
		"time-in-seconds":      {"no timestamps|no leader", "2026-03-02 UTC", "led term 7 from 09:00:00.500 to 09:10:00.500"},
		"term-goes-back":       {"no leader", "b2 voted in term 8, but later went back to term 7", "a1 leads term 8"},
		"older-consul":         {"lacks", "192.0.2.1:8300 leads term 5 from 09:00:01.000"},
		"newest-line-first":    {"no leader", "north:8201 led term 12 from 09:00:00.021 to 09:30:00.000"},
	} {
		s := read(t, Options{}, testFile(t, name))
		s.mustNotMatch(want[0])
		s.mustSay(want[1:]...)
	}
}

// The logs are from etcd 3.4.16 with --pre-vote. The leader e1 and e2 were killed at 00:12:34, and restarted at 00:12:59.
func TestARealOutageWithPreVote(t *testing.T) {
	read(t, Options{}, clusterLogs(t, "etcd-prevote", nil)).mustSay("no leader for 24.719s", "started 19 pre-votes", "e3 leads term 3")
	down := regexp.MustCompile(`.*T00:(12:59|13:).*\n`).ReplaceAllString(clusterLogs(t, "etcd-prevote", nil), "")
	s := read(t, Options{}, down)
	s.mustSay("e1 led term 2 from 00:12:28.412 to 00:12:35.098", "no leader for 23.398s", "started 19 pre-votes")
	if got := s.nodesAt(10 * consensus.Second); strings.Contains(got, "leader") {
		t.Errorf("a leader is drawn during the outage:\n%s", got)
	}
	// If the leader or its other follower keeps logging, e3 was only cut off.
	for _, nextFile := range []string{"==> m2", "==> m3"} {
		s = read(t, Options{}, strings.Replace(down, nextFile, `{"ts":"2026-12-29T00:12:55.000Z","msg":"unhealthy peer"}`+"\n"+nextFile, 1))
		s.mustSay("e1 leads term 2", "e3 had no leader")
		if got := s.nodesAt(10 * consensus.Second); !strings.Contains(got, "N1 up true leader") {
			t.Errorf("the leader is not drawn:\n%s", got)
		}
	}
}

func TestWhenASilentLeaderWasLost(t *testing.T) {
	const lost = "01:00 b became pre-candidate at term 2;"
	const wins = "05:01 c became candidate at term 3;05:02 c became leader at term 3"
	for steps, want := range map[string]string{
		lost + wins: "08:05:01",
		lost + "05:00 restarting member c in cluster 1;" + wins: "08:01:00",
		lost + "05:00 raft.node: b elected leader d at term 3":  "08:01:00",
		lost + "05:00 restarting member a in cluster 1":         "08:01:00",
		"05:00 restarting member a in cluster 1":                "an unknown time before 08:05:00",
		lost + "01:01 b became follower at term 2;01:01 raft.node: b elected leader a at term 2;05:00 restarting member c in cluster 1;" + wins: "an unknown time before 08:05:01",
	} {
		file := strings.ReplaceAll(";00:00 a became leader at term 2;00:00 c became follower at term 2;"+steps, ";", "\n2030/05/01 08:")
		read(t, Options{}, file).mustSay("a led term 2 from 08:00:00.000 to " + want)
	}
}

// In a power failure, no node is left to log that the leader is gone.
func TestAnOutageOfTheWholeCluster(t *testing.T) {
	const restarts, campaigns = "05:00 restarting member c in cluster 1;", "05:01 c became candidate at term 3;"
	const wins = "05:02 c became leader at term 3;"
	for steps, isUnknown := range map[string]bool{
		restarts + campaigns:        true,
		restarts + campaigns + wins: true,
		restarts + "05:00 restarting member a in cluster 1;" + campaigns + wins: true,
		restarts + campaigns + wins + "05:09 restarting member a in cluster 1":  true,
		restarts + "05:02 raft.node: c elected leader b at term 3":              true,
		campaigns + wins: false,
		restarts + "05:00 raft.node: c elected leader a at term 2;" + campaigns + wins: false,
		restarts + campaigns + "05:01 raft.node: b lost leader a at term 3;" + wins:    false,
		restarts + "05:00 a became follower at term 2;" + campaigns + wins:             false,
	} {
		file := strings.ReplaceAll(";00:00 a became leader at term 2;00:00 c became follower at term 2;"+steps, ";0", "\n2030/05/01 08:0")
		if s := read(t, Options{}, strings.TrimSuffix(file, ";")); isUnknown {
			s.mustSay("do not show when a stopped leading term 2", "to an unknown time before 08:05:0")
			s.mustNotMatch(`was elected: \d`)
		} else {
			s.mustNotMatch("whole cluster|unknown time|unknown, but")
		}
	}
	for _, name := range []string{"etcd-text", "etcd-json", "etcd-prevote", "consul"} {
		read(t, Options{}, clusterLogs(t, name, nil)).mustNotMatch("whole cluster")
	}
}

func TestEveryFormatShowsOutagesAndLostTerms(t *testing.T) {
	preVotes := map[string]string{ // with the second and the term
		"etcd log":           `2030/05/01 08:00:0%d a became pre-candidate at term %d`,
		"hashicorp/raft log": `2030-05-01T08:00:0%dZ raft: entering candidate state: node="Node at a [Candidate]" term=%d`,
		"Parley":             `{"time":"2030-05-01T08:00:0%dZ","node":"a","role":"pre-candidate","term":%d}`,
		"CCF": `{"h_ts":"2030-05-01T08:00:0%dZ","tag":"raft_trace","msg":{"function":"become_pre_vote_candidate",` +
			`"state":{"node_id":"a","leadership_state":"PreVoteCandidate","current_view":%d}}}`,
		"etcd": `{"ts":"2030-05-01T08:00:0%dZ","event":{"nid":"a","role":"StatePreCandidate","state":{"term":%d}}}`,
	}
	if len(preVotes) != len(Formats)+len(dialects) {
		t.Error("a format has no example")
	}
	for format, line := range preVotes {
		file := fmt.Sprintf(strings.Repeat(line+"\n", 3), 1, 7, 2, 7, 4, 7)
		s := read(t, Options{}, file)
		s.mustNotMatch("went back|raising")
		s.mustSay("a had no leader")
		if format != "etcd" { // Its trace has no event for a pre-vote.
			s.mustSay("from 08:00:01.000 to the end of its log (at least 3s), and started 3 pre-votes")
		}
		read(t, Options{}, file+fmt.Sprintf(line, 5, 6)).mustSay("term 7, but later went back to term 6")
	}
}

func TestSeveralGroupsAreRefused(t *testing.T) {
	files := []string{testFile(t, "many-raft-groups")}
	for _, tag := range []string{" group=", ` "shard_id":`, " region_id=", "\nstarting member a in cluster c"} {
		file := "a became leader at term 2" + tag + "1\nb became leader at term 3" + tag
		read(t, Options{}, file+"1")
		files = append(files, file+"2")
	}
	for _, file := range files {
		if source, err := Read(strings.NewReader(file), Options{}, nil); source.Done || !strings.Contains(fmt.Sprint(err), "more than one cluster") {
			t.Errorf("%v for\n%s", err, file)
		}
	}
}

func TestReversedLogsGiveTheSameHistory(t *testing.T) {
	for _, name := range []string{"etcd-text-1", "etcd-json-2", "consul-1", "consul-3", "one-file-etcd-json", "one-file-consul"} {
		lines := strings.Split(testFile(t, name), "\n")
		slices.Reverse(lines)
		got, want := read(t, Options{}, strings.Join(lines, "\n")), read(t, Options{}, testFile(t, name))
		if fmt.Sprint(got.source.History) != fmt.Sprint(want.source.History) {
			t.Errorf("%s: got\n%swant\n%s", name, got.findings(), want.findings())
		}
	}
}

func TestTimesAreRightOrAbsent(t *testing.T) {
	for _, c := range [][3]string{
		{`{"ts":1772442000250,`, `{"ts":1772442002250000000,`, "from 09:00:00.250 to 09:00:02.250 (2s)"},
		{"1.77244200025e+09", "1772442002.25", "from 09:00:00.250 to 09:00:02.250 (2s)"},
		{"Dec 31 23:59:59", "Jan  1 00:00:01", "from 12-31 23:59:59.000 to 01-01 00:00:01.000 (2s)"},
		{"Feb 28 23:59:59", "Mar  1 00:00:01", "to 03-01 00:00:01.000 (2s)"},
		{"Feb 28 23:59:59", "Feb 29 00:00:01", "to 02-29 00:00:01.000 (2s)"},
		{"2030-05-01T08:00:00,0+02:00", "2030-05-01T06:00:02,5Z", "to 08:00:02.500 (2.5s)"},
		{"2030-05-01T08:00:00Z", "2030/05/01 08:00:02", "were read as UTC"},
		{"2030-05-01T08:00:00Z", "", "no timestamp: 1."},
	} {
		file := strings.Repeat(c[0]+" a became pre-candidate at term 2\n", 4) + c[1] + " a became leader at term 3\n"
		read(t, Options{}, file).mustSay(c[2])
	}
	s := read(t, Options{}, regexp.MustCompile(`"ts":"[^"]*"`).ReplaceAllString(clusterLogs(t, "etcd-prevote", nil), ""))
	s.mustSay("e1 won the election for term 2", "e3 had no leader for a while")
	s.mustNotMatch(`\dm?s\b`)
}
