package linearizability_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/kv"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
	"parley/consensus/systems/zab"
)

// traceOf builds a trace from steps such as "1 set x 1" (client 1 sends that), "1 applied", "1 local" (a node reads
// locally), "1 = ok" (the response) and "1 broken" (a violation). Step i becomes event i. With "2 stores", node 2 puts
// the last request of client 1 at index 2, which is also where it is "truncated" or "compacted".
func traceOf(steps []string) (events []trace.Event, text func(uint32) string) {
	seqs := map[consensus.NodeID]uint32{}
	for i, step := range steps {
		client := consensus.Client(int(step[0] - '0'))
		e := trace.Event{Node: 1, Peer: client, B: seqs[client]}
		switch strings.Fields(step)[1] {
		case "applied":
			e.Kind = trace.Apply
		case "local":
			e.Kind, e.Rule, e.A = trace.Rule, 1, seqs[client]
		case "stores", "truncated", "compacted", "wiped":
			kinds := map[string]trace.Kind{"stores": trace.Entry, "truncated": trace.Truncate, "compacted": trace.Compact, "wiped": trace.Wipe}
			e = trace.Event{Kind: kinds[step[2:]], Node: consensus.NodeID(step[0] - '0'), A: 2, Peer: consensus.Client(1), B: seqs[consensus.Client(1)]}
		case "broken":
			e.Kind = trace.Violation
		case "=":
			e = trace.Event{Kind: trace.Response, Node: client, Peer: 1, B: seqs[client], D: uint32(i)}
		default:
			seqs[client]++
			e = trace.Event{Kind: trace.Invoke, Node: client, B: seqs[client], D: uint32(i)}
		}
		events = append(events, e)
	}
	return events, func(i uint32) string { return strings.TrimPrefix(steps[i][2:], "= ") }
}

func TestLocalReads(t *testing.T) {
	protocol := &spec.Protocol{LocalReadRule: "local", Rules: []spec.Rule{{ID: "local"}}}
	protocol.Relaxations = zab.Algorithm().Protocol.Relaxations
	protocol.Options = zab.Algorithm().Protocol.Options
	writes := func(n int) (steps string) { // the response to "set x i" is event 3i-1
		for i := range n {
			steps += fmt.Sprintf("1 set x %d, 1 applied, 1 = ok, ", i+1)
		}
		return steps
	}
	read := func(value int) string { return fmt.Sprintf("2 get x, 2 local, 2 = %d, ", value) }
	stored := writes(1) + "1 set x 2, 1 stores, 2 stores, 1 applied, 1 = ok, "
	type test struct{ name, steps, want string }
	tests := []test{
		{"fresh", writes(2) + read(2), ""},
		{"during a write", writes(1) + "2 get x, 1 set x 2, 1 applied, 1 = ok, 2 local, 2 = 1", ""},
		{"before the acknowledgment", writes(1) + "1 set x 2, 1 applied, " + read(1) + "1 = ok", ""},
		{"older than another read", writes(1) + "1 set x 2, 1 applied, " + read(2) + "3 get x, 3 local, 3 = 1", "10 misses [7]"},
		{"backward", writes(1) + "1 set x 2, 1 applied, " + read(2) + read(1), "10: session order"},
		{"backward among stale values", writes(3) + read(2) + read(1), "11 misses [8]14: session order"},
		{"backward, not local", writes(1) + "1 set x 2, 2 get x, 2 = 2, 2 get x, 2 = 1", "7: session order"},
		{"misses its own write", writes(2) + "1 get x, 1 local, 1 = 1", "8: session order"},
		{"forward, although it first looked fresh", writes(2) + writes(1) + read(1) + read(2), "14 misses [8]"},
		{"still on one node", stored + "1 wiped, " + read(1), "11 misses [7]"},
		{"on no node", stored + "1 wiped, 2 truncated, " + read(1), "12: lost write"},
		{"its own write on no node", stored + "1 wiped, 2 wiped, 1 get x, 1 local, 1 = 1", "12: lost write"},
		{"gone only afterward", stored + read(1) + "1 wiped, 2 wiped", "10 misses [7]"},
		{"in a received snapshot", stored + "1 compacted, 3 compacted, 1 wiped, 2 wiped, " + read(1), "14 misses [7]"},
		{"gone but overwritten", stored + "1 set x 3, 1 stores, 1 applied, 1 = ok, 2 wiped, " + read(1), "15 misses [7]"},
		{"possible only through a swap", writes(2) + "1 cas x 1 3, " + read(3), "9: not linearizable"},
		{"an impossible swap", writes(2) + "1 cas x 4 3, " + read(3), "9: invented value"},
		{"a value that returns", writes(1) + "1 set x 2, 1 applied, 3 set x 1, 3 applied, " + read(1) + read(2), ""},
		{"never written", writes(2) + read(3), "8: invented value"},
		{"not committed", writes(1) + "1 set x 2, " + read(2), "6: not linearizable"},
		{"not local", writes(2) + read(2) + "2 get x, 2 = 1", "10: session order"},
		{"not a read", writes(2) + "2 cas x 1 3, 2 local, 2 = ok", "8: not linearizable"},
		{"after a violation", writes(2) + "1 broken, " + read(1), "9: stale read"},
		{"acknowledged, never applied", writes(1) + "1 set x 2, 1 = ok, " + read(1), "7 misses [4]"},
		{"acknowledged, applied during the read", writes(1) + "1 set x 2, 1 = ok, 2 get x, 2 local, 1 applied, 2 = 1", "8 misses [4]"},
		{"never applied, but replaced", "3 set x 1, 1 set x 2, 1 = ok, 3 applied, 3 = ok, " + read(1), ""},
		{"never applied, and undone", writes(1) + "1 set x 2, 1 = ok, 1 set x 1, 1 = ok, " + read(1), ""},
		{"only the second makes a difference", writes(1) + "1 set x 1, 1 = ok, 1 set x 2, 1 = ok, " + read(1), "9 misses [6]"},
		{"never applied, before a swap", writes(1) + "1 cas x 1 2, 1 = ok, 3 cas x 1 3, 3 applied, " + read(3), "9 misses [4]"},
		{"orders no writes", writes(2) + "3 set x 1, " + read(1) + "1 cas x 2 3, 1 applied, 1 = ok", "9 misses [5]"},
	}
	for value := 1; value < 70; value++ { // on both sides of two checkpoints
		tests = append(tests, test{fmt.Sprint("version ", value), writes(70) + read(value) + read(70), fmt.Sprintf("212 misses [%d]", 3*value+2)})
	}
	for _, c := range tests {
		events, text := traceOf(strings.Split(strings.TrimSuffix(c.steps, ", "), ", "))
		verdict := tracetest.CheckLinearizability(events, protocol, kv.Type(), text, &scenario.Setup{})
		got := verdict.UnknownReason
		for _, a := range verdict.Anomalies {
			if a.IsViolation() {
				got += fmt.Sprint(a.ResponseEvent, ": ", a.Kind)
			} else {
				got += fmt.Sprintf("%d misses [%d]", a.ResponseEvent, a.Missed)
			}
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
