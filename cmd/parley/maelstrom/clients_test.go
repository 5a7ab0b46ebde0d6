package maelstrom

import (
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/logimport"
	"parley/consensus/machine/kv"
)

func TestClientsChangeTheKeyAtItsBounds(t *testing.T) {
	for name, c := range map[string]struct {
		response logimport.Response
		counts   func(*operation) bool
		want     int // how many requests that count go to the first key; 0: it stays
	}{
		"answered": {logimport.Response{}, func(*operation) bool { return true }, keyRequestsMax},
		"unknown":  {logimport.Response{Unknown: true}, func(o *operation) bool { return o.kind != "read" }, keyOpenMax},
		"refused":  {logimport.Response{Refused: true}, func(*operation) bool { return false }, 0},
	} {
		r, counted := idleRun(t, 1), 0
		for range 2 * keyRequestsMax {
			r.generateRequest()
			if r.workload.currentKey.number > 1 {
				break
			}
			if c.counts(r.workload.clients[0].pendingOp) {
				counted++
			}
			r.endRequest(r.workload.clients[0], c.response)
		}
		if stays := r.workload.currentKey.number == 1; counted != c.want || stays != (c.want == 0) {
			t.Errorf("%s: %d requests, want %d; the key stays: %t", name, counted, c.want, stays)
		}
	}
}

func TestASilentNodeIsReported(t *testing.T) {
	// Each + is a response, each - a timeout, and each | the beginning or the end of a fault.
	for steps, want := range map[string]string{
		"+-+---":  `n1 stopped responding at [\d:.]+ \(msg_id 4\). Its last 3 requests timed out, although there were no faults`,
		"+|-|---": `msg_id 2.*last 4 .*no fault was active`,
		"+--":     "^$", "+---+": "^$", "+|----|-": "^$",
	} {
		r := idleRun(t, 1)
		c := r.workload.clients[0]
		for _, step := range steps {
			if step == '|' {
				r.workload.faultChanges++
				continue
			}
			r.beginRequest(c, &operation{number: len(r.workload.operations) + 1, kind: "write", key: new(key)})
			if step == '+' {
				r.endRequest(c, logimport.Response{From: "n2", Result: kv.OK})
			}
			r.doTasks()
		}
		var report strings.Builder
		err := r.workload.Check(&report)
		if _, warning, _ := strings.Cut(report.String(), "Warning: "); err != nil || !regexp.MustCompile(want).MatchString(warning) {
			t.Errorf("%s: %v\n%s", steps, err, &report)
		}
	}
}

// The bounds of a key must keep the history within the checker's budget, even if all clients are busy and the store
// applies their requests in any order.
func TestTheBusiestWorkloadGetsAVerdict(t *testing.T) {
	r, random := idleRun(t, consensus.ClientsMax), rand.New(rand.NewPCG(1, 2))
	var store kv.KV
	results := map[*operation]string{}
	for len(r.workload.operations) < 5000 {
		r.generateRequest()
		c := r.workload.clients[random.IntN(consensus.ClientsMax)]
		o := c.pendingOp
		switch result, isApplied := results[o]; {
		case o == nil:
		case random.IntN(20) == 0:
			r.endRequest(c, logimport.Response{Unknown: true})
		case !isApplied:
			results[o] = string(store.Apply([]byte(o.command())))
		default:
			r.endRequest(c, logimport.Response{Result: result})
		}
	}
	if verdict := checkOrder(r.workload.operations); verdict.UnknownReason != "" || len(verdict.Anomalies) > 0 {
		t.Errorf("%+v", verdict)
	}
}

func TestACasExpectsTheLastConfirmedValue(t *testing.T) {
	r := idleRun(t, 1)
	c, confirmed, swaps, lateReads := r.workload.clients[0], map[*key]int{}, 0, 0
	for i := range 300 {
		r.generateRequest()
		o := c.pendingOp
		if o.kind == "cas" {
			if swaps++; o.expectedValue == 0 || o.expectedValue != confirmed[o.key] {
				t.Fatalf("%s, but the value is %d", o.command(), confirmed[o.key])
			}
		}
		if o.key != r.workload.currentKey {
			if lateReads++; o.kind != "read" || o.key.number != r.workload.currentKey.number-1 {
				t.Fatalf("%s, but the key is %d", o.command(), r.workload.currentKey.number)
			}
		}
		fields := `"type": "error", "code": 11`
		if i%3 != 0 {
			if fields = `"type": "` + o.kind + `_ok"`; o.kind != "read" {
				confirmed[o.key] = o.number
			}
		}
		r.handleResponse(c, "n1", parse(t, "n1", "c1", fmt.Sprintf(`{%s, "in_reply_to": %d}`, fields, o.number)))
	}
	if swaps == 0 || lateReads == 0 {
		t.Errorf("%d cas, and %d reads of the key before", swaps, lateReads)
	}
}

func TestATimeoutEndsOnlyItsOwnRequest(t *testing.T) {
	r := idleRun(t, 1)
	c := r.workload.clients[0]
	r.generateRequest()
	r.endRequest(c, logimport.Response{})
	firstTasks := r.tasks
	r.tasks = nil
	r.generateRequest()
	secondTasks := r.tasks
	r.tasks, r.workload.isDraining = firstTasks, true
	r.doTasks()
	if c.pendingOp == nil {
		t.Fatal("the timeout of the first request has ended the second")
	}
	r.tasks = secondTasks
	r.doTasks()
	if c.pendingOp != nil || !r.workload.operations[1].response.Unknown {
		t.Errorf("after its timeout, the second request has the answer %+v", r.workload.operations[1].response)
	}
}

func TestARunEndsWithTheResponseToItsLastClient(t *testing.T) {
	r := idleRun(t, 2)
	for range 3 {
		r.generateRequest()
	}
	if n := len(r.workload.operations); n != 2 || r.nodes[0].takeInbox() == "" || r.nodes[1].takeInbox() == "" {
		t.Fatalf("two clients have sent %d requests, or not each to its own node", n)
	}
	r.workload.isDraining = true
	for i, want := range []error{nil, errRunOver} {
		r.endRequest(r.workload.clients[i], logimport.Response{})
		r.generateRequest()
		if context.Cause(r.ctx) != want {
			t.Errorf("after answer %d: %v", i+1, context.Cause(r.ctx))
		}
	}
}
