//go:build wasip1

// Command room is package room as a WebAssembly reactor: a module without a thread of its own, whose functions are
// called and return. One instance holds all rooms of an isolate. Each room has a Durable Object (room.mjs), which does
// what package room asks of a relay.
//
// # Calls
//
// Only numbers can be passed. A room is named by its handle, and a connection by its number. Times are milliseconds
// since 1970. JavaScript writes bytes to the address that input returns, one string after the other, and passes their
// lengths. It reads bytes from the places that result names, where they stay until the next call.
//
// A panic ends the instance with all its rooms. They are restored from their records, and their connections from the
// attachments.
package main

import (
	"bytes"
	"errors"
	"runtime/debug"
	"strconv"
	"strings"
	"unsafe"

	"parley/consensus"
	"parley/consensus/hosting"
	"parley/consensus/phrase"
	"parley/server/limit"
	"parley/server/room"
)

func main() {}

// WebAssembly never gives memory back, and an isolate has 128 MB. So this trades time for memory.
func init() {
	debug.SetGCPercent(50)
	debug.SetMemoryLimit(roomsMemory + 24<<20) // the rest is for Go's runtime and for garbage
}

// hosted is a room, and what it still has to pass to JavaScript.
type hosted struct {
	*room.Room
	outs    []room.Out
	stored  uint64           // the hash of the record that was output last
	queues  map[uint32]queue // by connection
	memory  int              // bytes, when limitMemory was called last
	resting bool             // nothing is due soon, see finalRecord
}

var (
	rooms       = map[int32]*hosted{}
	lastHandle  int32 // the handle that was given last
	inputBuffer = make([]byte, inputMin)

	// output is the result of the last call: numbers, and addresses of bytes.
	output [outputSize]uint32
	// outputData and outputWhy keep the bytes that output points to from being collected.
	outputData, outputWhy []byte
)

// The indexes of output.
const (
	outputBytes         = iota // the address of the bytes
	outputLength               // their length
	outputPeer                 // nextOut: the connection
	outputReportDrained        // nextOut: 1 if drained is to be called when the bytes were written
	outputQueryPing            // nextOut: 1 if pinged is to be called
	outputClose                // nextOut: the close code, 0 to leave it open
	outputReason               // nextOut: the address of the close reason
	outputReasonLength         // its length
	outputSize
)

// inputMin is the smallest size of the input buffer. It is larger than a frame may be, so a frame that is too large is
// recognized.
const inputMin = hosting.SizeMax + 1

// input makes the input buffer large enough for size bytes, and returns its address.
//
//go:wasmexport input
func input(size int32) uint32 {
	switch {
	case int(size) > len(inputBuffer):
		inputBuffer = make([]byte, size)
	case size <= inputMin && len(inputBuffer) > inputMin:
		inputBuffer = make([]byte, inputMin)
	}
	return addressOf(inputBuffer)
}

// result returns the address of output.
//
//go:wasmexport result
func result() uint32 { return uint32(uintptr(unsafe.Pointer(&output))) }

func addressOf(b []byte) uint32 { return uint32(uintptr(unsafe.Pointer(unsafe.SliceData(b)))) }

// setOutput makes bytes the result of the call.
func setOutput(b []byte) {
	outputData = b
	output[outputBytes], output[outputLength] = addressOf(b), uint32(len(b))
}

// inputStrings returns copies of the strings in the input, which have these lengths.
func inputStrings(sizes ...int32) []string {
	var all []string
	rest := inputBuffer
	for _, n := range sizes {
		all = append(all, string(rest[:n]))
		rest = rest[n:]
	}
	return all
}

// moment converts milliseconds since 1970.
func moment(ms float64) room.Moment { return room.Moment(ms) * room.Millisecond }

// register keeps a room, and returns its new handle.
func register(r *room.Room) int32 {
	lastHandle++
	rooms[lastHandle] = &hosted{Room: r, queues: map[uint32]queue{}}
	return lastHandle
}

// config returns the configuration of a room. The operator says whether members may run their own engines.
func config(ownEngines bool) room.Config {
	c := room.Config{Limits: room.DefaultLimits()}
	c.Limits.OwnEngines = ownEngines
	return c
}

// create makes a room. The input is its ID, its script and its key. It returns the handle, or 0 with the error as output.
//
//go:wasmexport create
func create(now float64, ownEngines bool, idSize, scriptSize, keySize int32) int32 {
	in := inputStrings(idSize, scriptSize, keySize)
	r, err := room.New(config(ownEngines), in[0], in[1], in[2], moment(now))
	if err != nil {
		setOutput([]byte(phrase.Of(err)))
		return 0
	}
	return register(r)
}

// restore restores a room. The input is its ID and its record. It returns the handle, or -1 if the room does not fit
// into the memory, or 0 with the error as output.
//
//go:wasmexport restore
func restore(storedAt float64, ownEngines bool, idSize, recordSize int32) int32 {
	in := inputStrings(idSize, recordSize)
	c := config(ownEngines)
	c.Restoring = func(_, memory int) bool { return makeSpace(memory) }
	r, err := room.Restore(c, in[0], []byte(in[1]), moment(storedAt))
	if errors.Is(err, room.ErrLarge) {
		return -1
	}
	if err != nil {
		setOutput([]byte(phrase.Of(err)))
		return 0
	}
	return register(r)
}

// The results of checkSocket. worker.mjs has the same numbers.
const (
	socketAllowed = iota
	socketNoRoom
	socketWrongOrigin
)

// checkSocket decides whether a socket may be opened. The input is the ID of the room, the page's origin, the site's host,
// and the other allowed origins with commas.
//
//go:wasmexport checkSocket
func checkSocket(idSize, originSize, hostSize, othersSize int32) int32 {
	in := inputStrings(idSize, originSize, hostSize, othersSize)
	switch {
	case !room.AllowsOrigin(in[1], in[2], strings.Split(in[3], ",")):
		return socketWrongOrigin
	case !room.ValidID(in[0]):
		return socketNoRoom
	}
	return socketAllowed
}

// rateLimitKeys outputs the keys of the rate limits for the address in the input, one on each line.
//
//go:wasmexport rateLimitKeys
func rateLimitKeys(addressSize int32) {
	setOutput([]byte(strings.Join(limit.VisitorOf(inputStrings(addressSize)[0]).Keys(), "\n")))
}

// forget drops a room.
//
//go:wasmexport forget
func forget(h int32) { delete(rooms, h) }

// about outputs the engine of a room, its number of nodes and its title, one on each line.
//
//go:wasmexport about
func about(h int32) {
	a := rooms[h].About()
	setOutput([]byte(a.Engine + "\n" + strconv.Itoa(a.Nodes) + "\n" + a.Title))
}

// connect is called for a new connection. The input is the address of its visitor.
//
//go:wasmexport connect
func connect(h int32, now float64, peer uint32, addressSize int32) {
	rooms[h].Connect(moment(now), room.Peer(peer), limit.VisitorOf(inputStrings(addressSize)[0]))
}

// reattach is called for a connection that was open before the room was restored. The input is its attachment. It
// reports whether the connection can continue.
//
//go:wasmexport reattach
func reattach(h int32, now float64, peer uint32, size int32) bool {
	return rooms[h].Reattach(moment(now), room.Peer(peer), bytes.Clone(inputBuffer[:size]))
}

// attachment outputs the attachment of a connection, and reports whether it has changed.
//
//go:wasmexport attachment
func attachment(h int32, peer uint32) bool {
	b := rooms[h].Attachment(room.Peer(peer))
	setOutput(b)
	return b != nil
}

// receive is called for a binary message, which is the input.
//
//go:wasmexport receive
func receive(h int32, now float64, peer uint32, size int32) {
	failIfAsked(inputBuffer[:size])
	rooms[h].Receive(moment(now), room.Peer(peer), inputBuffer[:size])
}

// pinged is called with the time of the last ping of a connection.
//
//go:wasmexport pinged
func pinged(h int32, now float64, peer uint32, last float64) {
	rooms[h].Pinged(moment(now), room.Peer(peer), moment(last))
}

// receiveText is called for a text message other than a ping.
//
//go:wasmexport receiveText
func receiveText(h int32, now float64, peer uint32) {
	closeConn(rooms[h], now, peer, room.CloseText)
}

// checkQueue is called with the number of bytes that wait for a connection. If more is set, another frame is about to be
// sent. If the connection is too slow, checkQueue closes it and returns false.
//
//go:wasmexport checkQueue
func checkQueue(h int32, now float64, peer uint32, size float64, more bool) bool {
	r := rooms[h]
	q, known := r.queues[peer]
	if !known || size == 0 || size < q.size {
		q.moved = now
	}
	if more && size > queueMax || now-q.moved > writeWithin {
		delete(r.queues, peer)
		closeConn(r, now, peer, room.CloseTooSlow)
		return false
	}
	q.size = size
	r.queues[peer] = q
	return true
}

// queue is the state of a socket's send buffer.
type queue struct {
	size  float64 // bytes
	moved float64 // when it last became shorter
}

// queueMax is how many bytes may wait for one connection when more come for it.
const queueMax = 1 << 20

// writeWithin is how long a send buffer may stay full without shrinking, in milliseconds.
const writeWithin = 10_000

// closeConn closes a connection that the rules would keep open.
func closeConn(r *hosted, now float64, peer uint32, c *room.Closure) {
	r.Disconnect(moment(now), room.Peer(peer), false)
	r.outs = append(r.outs, room.Out{Peer: room.Peer(peer), Close: c.Code, Why: c.Reason})
}

// pieces counts the pieces of long runs that each visitor gets from the rooms of this isolate.
var pieces limit.Table

// drained is called when a connection has taken a piece. If its visitor has to wait for the next one, it returns false
// and has to be called again.
//
//go:wasmexport drained
func drained(h int32, now float64, peer uint32) bool {
	r, p := rooms[h], room.Peer(peer)
	if pieces.Take(int64(moment(now)), r.VisitorOf(p), room.PieceRate, 1) > 0 {
		return false
	}
	r.Drained(moment(now), p)
	return true
}

// disconnect is called when a connection has ended with a close code.
//
//go:wasmexport disconnect
func disconnect(h int32, now float64, peer uint32, code int32) {
	const normal, goingAway = 1000, 1001
	delete(rooms[h].queues, peer)
	rooms[h].Disconnect(moment(now), room.Peer(peer), code == normal || code == goingAway)
}

// tick is called at the time that next has returned.
//
//go:wasmexport tick
func tick(h int32, now float64) { rooms[h].Tick(moment(now)) }

// next returns when tick is to be called, -1 if not before something else happens.
//
//go:wasmexport next
func next(h int32) float64 {
	t, due := rooms[h].Next()
	if !due {
		return -1
	}
	return float64((t + room.Millisecond - 1) / room.Millisecond)
}

// unsaved outputs the record that has to be stored before anything is sent. It returns false if there is none.
//
//go:wasmexport unsaved
func unsaved(h int32) bool {
	r := rooms[h]
	b := r.Unsaved()
	r.resting = false
	r.outs = append(r.outs, r.Outs()...)
	return outputRecord(r, b)
}

// finalRecord outputs the last record of a room that may be evicted from now on. It returns false if that is stored
// already.
//
//go:wasmexport finalRecord
func finalRecord(h int32, now float64) bool {
	rooms[h].resting = true
	return outputRecord(rooms[h], rooms[h].Stop(moment(now)))
}

// outputRecord outputs a record, unless it is nil or was output last. It reports whether it did.
func outputRecord(r *hosted, b []byte) bool {
	hash := consensus.Hash(b)
	if b == nil || hash == r.stored {
		return false
	}
	r.stored = hash
	setOutput(b)
	return true
}

// isOver reports whether a room is over, and is to be removed.
//
//go:wasmexport isOver
func isOver(h int32, now float64) bool { return rooms[h].Over(moment(now)) }

// nextOut outputs the next room.Out of those that unsaved has collected. It returns false if there is none.
//
//go:wasmexport nextOut
func nextOut(h int32) bool {
	r := rooms[h]
	if len(r.outs) == 0 {
		return false
	}
	o := &r.outs[0]
	r.outs = r.outs[1:]
	if o.Close != 0 {
		delete(r.queues, uint32(o.Peer))
	}
	setOutput(o.Frame)
	output[outputPeer], output[outputReportDrained], output[outputQueryPing] = uint32(o.Peer), boolToNumber(o.ReportDrained), boolToNumber(o.QueryPing)
	outputClosure(&room.Closure{Code: o.Close, Reason: o.Why})
	return true
}

func boolToNumber(v bool) uint32 {
	if v {
		return 1
	}
	return 0
}

// outputClosure outputs the code and the reason with which a connection is closed.
func outputClosure(c *room.Closure) {
	outputWhy = []byte(c.ShortReason())
	output[outputClose], output[outputReason], output[outputReasonLength] = uint32(c.Code), addressOf(outputWhy), uint32(len(outputWhy))
}

// closures are the reasons for closing that the scripts name by their index, see Closure in rules.mjs.
var closures = [...]*room.Closure{room.CloseNoRoom, room.CloseBug, room.CloseOtherVersion, room.CloseRestart, room.CloseTooOften, room.CloseTooLarge}

// closure outputs the code and the reason of one of the closures.
//
//go:wasmexport closure
func closure(why int32) { outputClosure(closures[why]) }
