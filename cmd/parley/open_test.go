package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
)

const twoLeadersTrace = `{"time":"2026-01-31T12:03:07.100Z","node":"b","term":2,"vote":"a"}
{"time":"2026-01-31T12:03:07.110Z","node":"a","term":2,"role":"leader"}
{"time":"2026-01-31T12:03:07.200Z","node":"b","vote":"c"}
{"time":"2026-01-31T12:03:07.218Z","node":"c","term":2,"role":"leader"}
`

// requestsTrace returns a trace with writes to one key, twelve at a time, and then a read.
func requestsTrace(writes int, writeAnswer, readResult string) string {
	trace, now := `{"about":{"machine":"kv","nodes":["db"]}}`+"\n", 0
	add := func(client int, record string) {
		now++
		trace += fmt.Sprintf(`{"time":%d,"node":"c%d",%s}`+"\n", now, client, record)
	}
	for ; writes > 0; writes -= 12 {
		for i := range 12 {
			add(i, fmt.Sprintf(`"request":{"to":"db","command":"set k %d"}`, (i+1)%3))
		}
		for i := range 12 {
			add(i, `"answer":`+writeAnswer)
		}
	}
	add(0, `"request":{"to":"db","command":"get k"}`)
	add(0, `"answer":{"result":"`+readResult+`"}`)
	return trace
}

func TestOpenPrintsVerdicts(t *testing.T) {
	manual, err := os.ReadFile("../../docs/traces.md")
	if err != nil {
		t.Fatal(err)
	}
	example := regexp.MustCompile("(?s)```json\n(.*?)```").FindSubmatch(manual)[1]
	verdict := regexp.MustCompile(`(?s)Election Safety was violated.*?\n\n`).Find(manual)
	journal := parley("", "run", "-format", "json").stdout
	clientJournal := parley("at 1s request c1 via n1: set x 1\n", "run", "-format", "json", "-for", "2s", "-script", "-").stdout
	for _, c := range []struct {
		name, trace string
		status      int
		says        string
	}{
		{"the example of the manual", string(example), statusOK, "Log Matching holds."},
		{"two leaders", twoLeadersTrace, statusViolated, strings.ReplaceAll(strings.TrimSpace(string(verdict)), "\n    ", "\n")},
		{"two days", strings.Replace(twoLeadersTrace, "01-31T12:03:07.218", "02-01T12:03:07.218", 1), statusViolated, "violated at 02-01 12:03:07.218."},
		{"no times", regexp.MustCompile(`"time":".*?",`).ReplaceAllString(twoLeadersTrace, ""), statusViolated,
			"Format: Parley. Nodes: a, b, c.\n\nElection Safety was violated.\n  a and c were both elected leader of term 2.\n  b voted for both.\n"},
		{"two groups", "[n1,r20/1] 1 became leader at term 6\n[n2,r21/2] 2 became leader at term 6\n", statusUsage, "more than one cluster or Raft group"},
		{"overlapping writes", requestsTrace(12, `{"result":"ok"}`, "1"), statusOK, "Linearizability holds."},
		{"a value that nobody wrote", requestsTrace(12, `{"result":"ok"}`, "99"), statusViolated, "Linearizability was violated"},
		{"too many timeouts", requestsTrace(70, `{"unknown":true}`, "99"), statusUnknown, "Linearizability is unknown: more than 64 requests"},
		{"a wrong response in a journal", strings.Replace(clientJournal, `"result":"ok"`, `"result":"no"`, 1), statusViolated, "Linearizability was violated"},
		{"a wrong line", string(example) + "{]\n", statusUsage, "standard input: line 9: it is not a JSON object"},
		{"a script", "nodes 3\n", statusUsage, "not in a trace format"},
		{"a journal", journal, statusOK, "Format: journal."},
		{"a changed journal", strings.Replace(journal, `"node":"N2"`, `"node":"N3"`, 1), statusOK, "outside Parley"},
	} {
		r := parley(c.trace, "open", "-check", "-")
		if r.status != c.status || !strings.Contains(r.stdout+r.stderr, c.says) || c.trace == journal && strings.Contains(r.stdout, "outside") {
			t.Errorf("%s: status %d\n%s%s", c.name, r.status, r.stdout, r.stderr)
		}
	}
}

func TestOpenReadsSeveralLogs(t *testing.T) {
	const logs = "../../consensus/lab/logimport/testdata/etcd-json-"
	r := parley("", "open", "-check", logs+"1.log", logs+"2.log", logs+"3.log")
	r.mustMatch(t, statusOK, "Date: 2026-12-28 UTC",
		"(?s)Warning: etcd-1 lost its quorum.*/why/lost-quorum.*etcd-3 led term 3.*Election Safety holds",
		`\nNot checked: Leader Append-Only, [\w ,]+ \(the trace has no Raft log\); Linearizability \(`)
}

// A page gets each line when it is written. A page that is opened later gets all of them.
func TestOpenServesATraceWhileItGrows(t *testing.T) {
	needSite(t)
	ctx, stop := context.WithCancel(t.Context())
	stdin, trace := io.Pipe()
	printed, stdout := io.Pipe()
	status := make(chan int, 1)
	go func() {
		status <- runCommandLine(ctx, []string{"open", "-no-browser", "-addr", "127.0.0.1:0", "-"}, stdin, stdout, stdout)
		stdout.Close()
	}()
	first, _ := bufio.NewReader(printed).ReadString('\n')
	go io.Copy(io.Discard, printed)
	defer func() {
		stop()
		if <-status != statusOK {
			t.Error("parley open has failed")
		}
	}()
	address := regexp.MustCompile(`(http://\S+)/#trace=(\w{20,})`).FindStringSubmatch(first)
	if address == nil {
		t.Fatalf("it prints %q", first)
	}
	fetch := func(name string) *http.Response {
		r, err := http.Get(address[1] + "/traces/" + name + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { r.Body.Close() })
		return r
	}
	growing := fetch(address[2])
	lines := bufio.NewReader(growing.Body)
	for line := range strings.Lines(twoLeadersTrace) {
		_, _ = io.WriteString(trace, line)
		if got, err := lines.ReadString('\n'); got != line || growing.Header.Get("Parley-Growing") == "" {
			t.Fatalf("got %q, %v, with the headers %v", got, err, growing.Header)
		}
	}
	trace.Close()
	if _, err := lines.ReadByte(); err != io.EOF {
		t.Errorf("after the last line: %v", err)
	}
	later := fetch(address[2])
	if all, _ := io.ReadAll(later.Body); string(all) != twoLeadersTrace || later.Header.Get("Parley-Growing") != "" {
		t.Errorf("a later page gets %q with the headers %v", all, later.Header)
	}
	if other := fetch("other"); other.StatusCode != http.StatusNotFound {
		t.Errorf("another name gets the status %d", other.StatusCode)
	}
	for host, want := range map[string]int{"localhost:1": 200, "[::1]:1": 200, "192.0.2.1": 200, "evil.example:1": 403, "localhost.evil.example": 403} {
		r, _ := http.NewRequest("HEAD", address[1], nil)
		r.Host = host
		if got, err := http.DefaultClient.Do(r); err != nil || got.StatusCode != want {
			t.Errorf("a request for the host %s: %v, %v", host, got, err)
		}
	}
}
