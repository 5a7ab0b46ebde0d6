package main

import (
	"bufio"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestMaelstromNode is the node of the tests below. Its argument selects how it behaves.
func TestMaelstromNode(t *testing.T) {
	kind, ok := strings.CutPrefix(flag.Arg(0), "node=")
	if !ok {
		t.Skip("it runs as a process of other tests")
	}
	type object = map[string]any
	send := func(src any, dest string, body object) {
		_ = json.NewEncoder(os.Stdout).Encode(object{"src": src, "dest": dest, "body": body})
	}
	fmt.Fprintln(os.Stderr, "starting")
	for in := json.NewDecoder(os.Stdin); ; {
		var m struct {
			Src, Dest string
			Body      object
		}
		if in.Decode(&m) != nil {
			os.Exit(0)
		}
		request := m.Body["type"].(string)
		reply := object{"type": request + "_ok", "in_reply_to": m.Body["msg_id"]}
		switch {
		case request == "init" && kind == "racy" && m.Dest == "n2":
			continue // as if another thread were still handling it
		case request == "init" && kind == "racy":
			send(m.Dest, "n2", object{"type": "hello"})
		case request == "init" && kind == "seq-kv":
			send(m.Dest, "seq-kv", object{"type": "write"})
		case request == "init":
		case kind == "racy":
			send(nil, m.Src, object{"type": "hello_ok", "text": strings.Repeat("x", 200) + "end"})
			continue
		case kind == "correct":
			send(m.Src, "lin-kv", m.Body)
			continue
		case kind == "echo":
			fmt.Fprintln(os.Stderr, "unknown type", request)
			os.Exit(1)
		case kind == "99":
			reply["value"] = 99
		case request != "read":
			reply["type"], reply["code"] = "error", 10
		case kind == "set":
			reply["value"] = []int{}
		case kind == "counter":
			reply["value"] = 0
		}
		send(m.Dest, m.Src, reply)
	}
}

// maelstromArgs returns a command line for that node, with SELF replaced by the program. By default, it sends one request.
func maelstromArgs(t *testing.T, line, kind, out string) []string {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	args := strings.Fields("maelstrom " + line + " -timeout 1h -init-timeout 3600")
	if i := slices.Index(args, "SELF"); i >= 0 {
		args[i] = self
	}
	if !slices.Contains(args, "--rate") {
		args = append(args, "-rate", "0.01")
	}
	return append(args, "-out", out, "--", "-test.run=^TestMaelstromNode$", "node="+kind)
}

// TestMaelstrom has runs of one request. The seed decides whether it is a read or a write.
func TestMaelstrom(t *testing.T) {
	for _, c := range []struct {
		flags  string
		status int
		want   string
	}{
		{"-seed 4", statusOK, "Linearizable: "},
		{"-seed 2", statusViolated, "read 99, but no client wrote that"},
		{"-concurrency 0n", statusUsage, "-concurrency must be a number"},
		{"-nemesis partition,flood", statusUsage, "valid faults are"},
		{"-latency soon", statusUsage, "such as 500ms"},
	} {
		out := t.TempDir()
		r := parley("", maelstromArgs(t, "-check -nodes 2 -time-limit 0 "+c.flags+" SELF", "99", out)...)
		if r.status != c.status || !strings.Contains(r.stdout+r.stderr, c.want) {
			t.Errorf("%s: %v", c.flags, r)
		}
		if c.status != statusUsage && !strings.Contains(r.stdout, "cannot be reproduced. To view it again:\n  parley open "+filepath.Join(out, "trace.ndjson")) {
			t.Errorf("%s: %s", c.flags, r.stdout)
		}
	}
}

// TestMaelstromCommandLines has command lines and programs that were written for Maelstrom. With seed 4, the first
// request is a write, and with seeds 2 and 5 a read.
func TestMaelstromCommandLines(t *testing.T) {
	const otherWorkload = "does not seem to speak lin-kv"
	for _, c := range []struct {
		line, kind string
		status     int
		want       string // a regular expression
	}{
		{"test -w lin-kv --bin SELF", "correct", statusOK, "Nodes: 5.*Faults: none.*Linearizable: "},
		{"-w lin-kv --bin SELF --node-count 3", "correct", statusOK, "Nodes: 3.*Linearizable: "},
		{"-check SELF --nemesis partition --node-count 5", "99", statusOK, `Nodes: 5.*partition: n\d`},
		{"test --bin SELF --node-count 1 --log-stderr --rate 0", "correct", statusUnknown, "Nodes: 1.*no verdict"},
		{"test --bin SELF --node-count 1 --log-stderr", "echo", statusFailed, "n0: starting\n.*n0: unknown type write\n"},
		{"test --bin SELF --nodes n1,n2 --test-count 3", "99", statusViolated, "Nodes: 2.*Linearizable: .*Test 2 of 3.*Seed: 5.*Not linearizable"},

		{"test -w g-set --bin SELF", "", statusUsage, "lin-kv is the only workload"},
		{"test --bin SELF --topology line", "", statusUsage, "--topology: it has no effect on lin-kv"},
		{"test --bin SELF --nodes a,b", "", statusUsage, "consecutive names"},
		{"test --bin SELF --nodes 2 --node-count 3", "", statusUsage, "use only one"},
		{"SELF --nemesys partition", "", statusUsage, "unknown flag -nemesys.*put -- before it"},
		{"SELF --test-count 2", "", statusUsage, "needs -check"},
		{"test --bin SELF -no-browser", "", statusUsage, "-check=false"},
		{"serve", "", statusUsage, "use parley open"},

		{"-check SELF", "set", statusFailed, otherWorkload + `.*write with "not supported"`},
		{"-check SELF -seed 2", "set", statusFailed, "read with a list.*" + otherWorkload},
		{"-check SELF -seed 2", "counter", statusFailed, otherWorkload + `.*read with "0"`},
		{"-check SELF", "echo", statusFailed, otherWorkload + ".*ends with:\n  unknown type write\n"},
		{"-check SELF", "seq-kv", statusFailed, "seq-kv.*" + otherWorkload},
		{"-check SELF", "racy", statusFailed, `n2 got the message "hello" from n[13] before it had answered init.*xend.*"src":null}`},
	} {
		line := strings.Replace(c.line, "SELF", "SELF -time-limit 0 -seed 4", 1)
		r := parley("", maelstromArgs(t, line, c.kind, t.TempDir())...)
		if r.status != c.status || !regexp.MustCompile("(?s)"+c.want).MatchString(r.stdout+r.stderr) {
			t.Errorf("%s (%s): %v", c.line, c.kind, r)
		}
	}
}

// The trace of a run with one read gets a verdict only if the run did.
func TestMaelstromTraceOfAnotherWorkload(t *testing.T) {
	for _, kind := range []string{"99", "counter", "set", "echo"} {
		out := t.TempDir()
		parley("", maelstromArgs(t, "-check -nodes 1 -time-limit 0 -seed 2 SELF", kind, out)...)
		if r := parley("", "open", "-check", filepath.Join(out, "trace.ndjson")); kind == "99" {
			r.mustMatch(t, statusViolated, "Linearizability was violated")
		} else {
			r.mustMatch(t, statusOK, "does not seem to speak lin-kv", "Not checked: .*Linearizability")
		}
	}
}

// TestMaelstromServesTheRun reads the trace as the page does, while the run goes on. Then it interrupts the run.
func TestMaelstromServesTheRun(t *testing.T) {
	needSite(t)
	ctx, interrupt := context.WithCancel(t.Context())
	args := maelstromArgs(t, "-no-browser -addr 127.0.0.1:0 -nodes 2 -time-limit 1h -seed 2 SELF", "99", t.TempDir())
	printed, stdout := io.Pipe()
	status := make(chan int, 1)
	go func() {
		status <- runCommandLine(ctx, args, nil, stdout, stdout)
		stdout.Close()
	}()
	defer func() {
		interrupt()
		if <-status != statusViolated {
			t.Error("the wrong answer has not decided the exit status")
		}
	}()
	var address []string
	for lines := bufio.NewScanner(printed); address == nil && lines.Scan(); {
		address = regexp.MustCompile(`(http://\S+)/#trace=(\w+)`).FindStringSubmatch(lines.Text())
	}
	go io.Copy(io.Discard, printed)
	if address == nil {
		t.Fatal("it prints no address")
	}
	r, err := http.Get(address[1] + "/traces/" + address[2] + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	defer r.Body.Close()
	for lines := bufio.NewScanner(r.Body); !strings.Contains(lines.Text(), `"result":"99"`); {
		if !lines.Scan() {
			t.Fatal("the trace ends without the answer:", lines.Err())
		}
	}
}
