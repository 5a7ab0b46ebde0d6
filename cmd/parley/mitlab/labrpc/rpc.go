//go:build wasip1 && go1.24

package labrpc

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The kinds and flags of messages; see docs/plugins.md. The kind of a reply is that of its request plus 1.
const (
	kindVote, kindAppend, kindPreVote, kindSnapshot, kindOther = 1, 3, 5, 7, 20
	flagReply, flagYes, flagNo, flagCommands                   = 1, 2, 4, 8
)

// callTimeout is a little more than the longest time for which the lab's network delays a reply. It must stay above
// the judge's short delays; see chooseDelay there.
const callTimeout = 2300 * time.Millisecond

// ClientEnd sends calls to one peer.
type ClientEnd struct{ node int32 }

// call is a call that waits for its reply.
type call struct {
	id       uint64
	deadline time.Duration
	reply    chan []byte // gets nil after a timeout
}

var (
	handlers   = map[string]func(args []byte) (reply any){}
	calls      []call                              // oldest first
	lastCallID = uint64(rand.Uint32()) * 1_000_000 // so that a reply from before a crash matches no call
	served     = map[uint64]bool{}
)

// Handle registers a method that peers can call.
func Handle[Receiver, Args, Reply any](name string, method func(Receiver, Args, *Reply)) {
	handlers[name] = func(message []byte) any {
		var args Args
		var reply Reply
		decode(message, &args)
		method(peer.(Receiver), args, &reply)
		return &reply
	}
}

// Call sends a request, and reports whether the reply arrived in time.
func (e *ClientEnd) Call(method string, args, reply any) bool {
	if handlers[method] == nil {
		fail("there is no RPC handler %q. It must be an exported method with args and a pointer to the reply.\n%s", method, locations(false))
	}
	lastCallID++
	c := call{lastCallID, now() + callTimeout, make(chan []byte, 1)}
	message, flags := encode(c.id, method, args)
	if e.node == state.id {
		message, _ = encode(c.id, method, handlers[method](message))
	} else {
		kind, term := kindOf(method, args), termOf(args)
		if kind == kindVote {
			state.campaignTerm, electionAt = term, 0
		} else if kind == kindAppend && state.isLeader && term == state.term {
			state.actsAsLeader = true
		}
		parleySend(e.node, kind, term, flags, string(message))
		calls = append(calls, c)
		if message = <-c.reply; message == nil {
			return false
		}
	}
	decodeReply(message, reply)
	return true
}

func expireCalls() {
	for len(calls) > 0 && calls[0].deadline <= now() {
		calls[0].reply <- nil
		calls = calls[1:]
	}
}

// receive handles a request or a reply. It drops duplicates, which the lab's network never makes.
func receive(from, kind, term, flags int32, message []byte) {
	header, _, _ := strings.Cut(string(message[len(headerStart):]), `"`)
	method, number, _ := strings.Cut(header, " ")
	id, _ := strconv.ParseUint(number, 36, 64)
	if flags&flagReply != 0 {
		if i := slices.IndexFunc(calls, func(c call) bool { return c.id == id }); i >= 0 {
			calls[i].reply <- message
			calls = slices.Delete(calls, i, i+1)
		}
		return
	}
	if served[id] || peer == nil {
		return
	}
	served[id] = true
	if (kind == kindAppend || kind == kindSnapshot) && term >= max(state.term, state.leaderTerm) && !(state.isLeader && term == state.term) {
		state.leader, state.leaderTerm, electionAt = from, term, 0
	}
	go func() {
		reply := handlers[method](message)
		answer, _ := encode(id, method, reply)
		// Many solutions set the term of a reply only if it is newer than that of the request.
		parleySend(from, kind+1, max(term, termOf(reply)), flagReply|verdictOf(reply), string(answer))
	}()
}

// A message is a JSON object, so that the inspector can show its fields. Its first member names the method and the
// call. No field of a Go struct has that member's name.
const headerStart, gobStart = `{"(call)":"`, `,"(gob)":`

// encode returns a message, and flagCommands if it has any. It uses gob, as the lab does, only where JSON would lose the
// type of a value. Gob takes far longer.
func encode(id uint64, method string, value any) (message []byte, flags int32) {
	needsGob := false
	walk(reflect.ValueOf(value), func(v reflect.Value) {
		if v.Kind() == reflect.Interface && !v.IsNil() {
			needsGob = needsGob || v.Elem().Type() != reflect.TypeFor[string]()
			flags = flagCommands
		}
	})
	message = []byte(headerStart + method + " " + strconv.FormatUint(id, 36) + `"`)
	object, err := json.Marshal(value)
	if err == nil && !needsGob && object[0] == '{' {
		if len(object) > len("{}") {
			message = append(message, ',')
		}
		return append(message, object[1:]...), flags
	}
	var b bytes.Buffer
	if err := gob.NewEncoder(&b).Encode(value); err != nil {
		fail("cannot encode a message of %s: %v", method, err)
	}
	text, _ := json.Marshal(b.Bytes())
	return slices.Concat(message, []byte(gobStart), text, []byte("}")), flags
}

func decode(message []byte, target any) {
	var err error
	if _, text, isGob := bytes.Cut(message, []byte(gobStart)); isGob {
		var data []byte
		if err = json.Unmarshal(text[:len(text)-1], &data); err == nil {
			err = gob.NewDecoder(bytes.NewReader(data)).Decode(target)
		}
	} else {
		err = json.Unmarshal(message, target)
	}
	if err != nil {
		fail("cannot decode a message into %T: %v", target, err)
	}
	walk(reflect.ValueOf(target), func(v reflect.Value) {
		if v.Kind() == reflect.Slice && v.Len() == 0 && v.CanSet() {
			v.SetZero() // as gob does; solutions recognize heartbeats by Entries == nil
		}
	})
}

// decodeReply decodes into the caller's reply as the lab does. Gob sends no zero fields, so a reused reply keeps its old
// values in them. JSON would overwrite those, and hide the mistake.
func decodeReply(message []byte, reply any) {
	old := reflect.ValueOf(reply)
	for old.Kind() == reflect.Pointer {
		old = old.Elem()
	}
	if !old.IsValid() || old.IsZero() { // there is nothing to keep, and gob is slow
		decode(message, reply)
		return
	}

	received := reflect.New(old.Type()).Interface()
	decode(message, received)

	var b bytes.Buffer
	if err := gob.NewEncoder(&b).Encode(received); err != nil {
		fail("cannot encode a reply of type %T: %v", reply, err)
	}
	if err := gob.NewDecoder(&b).Decode(reply); err != nil {
		fail("cannot decode a message into %T: %v", reply, err)
	}
}

// walk visits a value and its exported parts.
func walk(v reflect.Value, visit func(reflect.Value)) {
	if !v.IsValid() || !v.CanInterface() {
		return
	}
	visit(v)
	switch v.Kind() {
	case reflect.Pointer:
		walk(v.Elem(), visit)
	case reflect.Struct:
		for i := range v.NumField() {
			walk(v.Field(i), visit)
		}
	case reflect.Slice:
		for i := 0; i < v.Len() && v.Type().Elem().Kind() != reflect.Uint8; i++ {
			walk(v.Index(i), visit)
		}
	}
}

// kindOf guesses which of Raft's RPCs a method is: by its name, or else by its arguments.
func kindOf(method string, args any) (kind int32) {
	switch name := strings.ToLower(method); {
	case strings.Contains(name, "prevote"):
		return kindPreVote
	case strings.Contains(name, "vote"):
		return kindVote
	case strings.Contains(name, "snap"):
		return kindSnapshot
	case strings.Contains(name, "append"), strings.Contains(name, "heart"):
		return kindAppend
	}
	kind = kindOther
	walk(reflect.ValueOf(args), func(v reflect.Value) {
		if isLog(v.Type()) {
			kind = kindAppend
		}
	})
	return kind
}

// termOf returns the term of a request or reply: its first field that ends in "Term", or else the node's term.
func termOf(message any) int32 {
	if v := reflect.Indirect(reflect.ValueOf(message)); v.Kind() == reflect.Struct {
		if term, ok := integer(v.FieldByName("Term")); ok {
			return max(term, 0)
		}
		for i := range v.NumField() {
			if term, ok := integer(v.Field(i)); ok && strings.HasSuffix(v.Type().Field(i).Name, "Term") {
				return max(term, 0)
			}
		}
	}
	return state.term
}

// verdictOf returns flagYes or flagNo for the first boolean in a reply, or 0 if there is none.
func verdictOf(reply any) (flag int32) {
	walk(reflect.ValueOf(reply), func(v reflect.Value) {
		if flag == 0 && v.Kind() == reflect.Bool {
			if flag = flagNo; v.Bool() {
				flag = flagYes
			}
		}
	})
	return flag
}
