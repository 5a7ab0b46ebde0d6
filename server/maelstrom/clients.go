package maelstrom

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"parley/consensus/foreign"
	"parley/consensus/machine/kv"
)

// The clients change to a new key when the current one reaches one of these bounds. That keeps the check for
// linearizability short, whose time is exponential in the number of open requests.
const (
	keyRequestsMax = 40 // requests that were not refused
	keyOpenMax     = 8  // requests that wait for their answer, and changes that never got one
)

// requestsMax bounds the requests of a run.
const requestsMax = 100_000

// workload has the clients and their requests.
type workload struct {
	History
	random  *rand.Rand
	clients []*client
	// key gets the requests. Some reads go to the key before it, to find writes that were lost later.
	key, keyBefore *key
	moments        int  // the number of requests and answers so far
	ending         bool // the time is over, and the last answers are awaited
}

// client always asks the same node, as in Maelstrom.
type client struct {
	name    string
	node    *node
	waiting *operation
}

// key is a key of the store.
type key struct {
	number         int
	value          int // the value of the last confirmed change, or 0
	requests, open int // see keyRequestsMax and keyOpenMax
}

// operation is a request and its end. Its number is its msg_id, and the value that it writes. So each value is
// written once, and a read tells which write it has seen.
type operation struct {
	number int
	kind   string // read, write or cas
	key    *key
	from   int // the value that a cas expects

	client, node string
	answer       foreign.Answer
	// The times of the request and of its end, and their places among all such moments.
	asked, ended     time.Time
	askedAt, endedAt int // see workload.moments
}

// command returns the operation as a command of the machine kv. A key gets a letter, so that nobody takes it for a value.
func (o *operation) command() string {
	switch o.kind {
	case "read":
		return fmt.Sprint("get k", o.key.number)
	case "write":
		return fmt.Sprint("set k", o.key.number, o.number)
	}
	return fmt.Sprint("cas k", o.key.number, o.from, o.number)
}

func (o *operation) body() object {
	body := object{"type": o.kind, "msg_id": o.number, "key": o.key.number}
	switch o.kind {
	case "write":
		body["value"] = o.number
	case "cas":
		body["from"], body["to"] = o.from, o.number
	}
	return body
}

// clientNamed returns nil if there is no such client.
func (r *run) clientNamed(name string) *client {
	if i := slices.IndexFunc(r.workload.clients, func(c *client) bool { return c.name == name }); i >= 0 {
		return r.workload.clients[i]
	}
	return nil
}

// nextOperation returns a random operation. Half of the operations are reads, three in ten writes, and two in ten cas.
func (w *workload) nextOperation() *operation {
	if w.key == nil {
		w.key = &key{number: 1}
	} else if w.key.requests >= keyRequestsMax || w.key.open >= keyOpenMax {
		w.key, w.keyBefore = &key{number: w.key.number + 1}, w.key
	}
	o := &operation{number: len(w.operations) + 1, kind: "read", key: w.key}
	switch choice := w.random.IntN(10); {
	case choice < 2 && w.key.value != 0:
		o.kind, o.from = "cas", w.key.value
	case choice < 5:
		o.kind = "write"
	case choice == 5 && w.keyBefore != nil && w.keyBefore.open <= keyOpenMax:
		o.key = w.keyBefore
	}
	return o
}

// sendRequest lets a client that is not waiting send a request, and plans the next request.
func (r *run) sendRequest() {
	w := &r.workload
	if w.ending {
		return
	}
	if len(w.operations) == requestsMax {
		r.stop(fmt.Errorf("the clients have sent %d requests, which is the limit. Choose a lower -rate or -time-limit", requestsMax))
		return
	}
	r.after(time.Duration(2*w.random.Float64()/r.Rate*float64(time.Second)), r.sendRequest)
	idle := slices.DeleteFunc(slices.Clone(w.clients), func(c *client) bool { return c.waiting != nil })
	if len(idle) == 0 {
		return
	}
	c, o := idle[w.random.IntN(len(idle))], w.nextOperation()
	w.moments++
	o.client, o.node, o.asked, o.askedAt = c.name, c.node.name, r.time(), w.moments
	o.answer.Unknown = true
	o.key.requests++
	o.key.open++
	c.waiting, w.operations = o, append(w.operations, o)
	r.record(foreign.Record{Node: c.name, Request: &foreign.Request{To: o.node, Command: o.command()}})
	r.offer(c.node, newMessage(c.name, o.node, o.body()).line)
	r.after(r.Timeout, func() {
		if c.waiting == o {
			r.endRequest(c, foreign.Answer{Unknown: true})
		}
	})
}

// handleAnswer handles a message to a client, from any node or service. Late and repeated answers are ignored.
func (r *run) handleAnswer(c *client, from string, m *message) {
	id, ok := wholeNumber(m.Body["in_reply_to"])
	if !ok {
		r.fail(from, `has sent %s the answer %s. Put the msg_id of the request into "in_reply_to"`, c.name, clip(toJSON(m.Body)))
		return
	}
	o := c.waiting
	if o == nil || id != uint64(o.number) {
		return
	}
	answer := foreign.Answer{From: from}
	code, _ := wholeNumber(m.Body["code"])
	switch kind := m.kind(); {
	case kind == "error" && code == codeNoKey && o.kind == "read":
		answer.Result = kv.NoKey
	case kind == "error" && definiteErrors[code] != "":
		answer.Refused, answer.Result = true, definiteErrors[code]
	case kind == "error":
		answer.Unknown, answer.Result = true, "error "+strconv.FormatUint(code, 10)
	case kind != o.kind+"_ok":
		r.fail(from, `has answered a %s with %s. The type of the answer must be "%[1]s_ok" or "error"`, o.kind, clip(toJSON(m.Body)))
		return
	case o.kind == "read":
		answer.Result = readResult(m.Body["value"])
	default:
		answer.Result, o.key.value = kv.OK, o.number
	}
	r.endRequest(c, answer)
}

// readResult returns the value of a read_ok as the machine kv would answer it.
func readResult(value any) string {
	if value == nil {
		return kv.NoKey
	}
	if n, ok := wholeNumber(value); ok {
		return strconv.FormatUint(n, 10)
	}
	return clip(toJSON(value))
}

// endRequest ends the request of a client.
func (r *run) endRequest(c *client, answer foreign.Answer) {
	o := c.waiting
	c.waiting = nil
	r.workload.moments++
	o.answer, o.ended, o.endedAt = answer, r.time(), r.workload.moments
	if !answer.Unknown || o.kind == "read" {
		o.key.open--
	}
	if answer.Refused {
		o.key.requests--
	}
	r.record(foreign.Record{Node: c.name, Answer: &answer})
	r.endIfIdle()
}

// endIfIdle ends the run if its time is over and no client waits.
func (r *run) endIfIdle() {
	if r.workload.ending && !slices.ContainsFunc(r.workload.clients, func(c *client) bool { return c.waiting != nil }) {
		r.stop(errOver)
	}
}
