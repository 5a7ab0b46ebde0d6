//go:build wasip1

// Command room is package room as a WebAssembly reactor: a module without a thread of its own, whose functions are
// called and return. One instance holds all rooms of a V8 isolate. Each room has a Durable Object (room.mjs), which
// handles its sockets, timers and storage.
//
// # Calls
//
// JavaScript calls each function by its name in Go, and can pass only numbers. A room is identified
// by its handle, and a connection by its peer number. Times are milliseconds since 1970. JavaScript writes strings to the
// address that reserveInput returns, one after the other, and passes their lengths. A function that "outputs" something
// writes it to the array output, see addressOfOutput. The output is valid until the next call.
//
// A panic ends the instance with all its rooms. They are restored from their records. A connection is restored from its
// attachment: the bytes that Cloudflare stores with its socket.
package main

import (
	"bytes"
	"errors"
	"runtime/debug"
	"strconv"
	"unsafe"

	"parley/consensus"
	"parley/internal/limit"
	"parley/internal/phrase"
	"parley/live/frame"
	"parley/live/room"
)

func main() {}

// WebAssembly never gives memory back, and an isolate has 128 MB. So garbage is collected more often than usual.
func init() {
	debug.SetGCPercent(50)
	debug.SetMemoryLimit(allRoomsBytesMax + 24<<20) // the rest is for Go's runtime and for garbage
}

// hostedRoom is a room with the state that this command keeps for it.
type hostedRoom struct {
	*room.Room    // nil while it is being restored
	creator       limit.Client
	pendingOuts   []room.Out // not yet passed to JavaScript
	recordHash    uint64     // of the record that was output last
	queueByPeer   map[uint32]sendQueue
	hostEffort    int     // what Room.Effort does not count: receiving messages, and writing and reading records
	chargedEffort int     // see chargeCreator
	memoryBytes   int     // see setMemory
	lastUsedMs    float64 // when setMemory was called last
}

var (
	roomByHandle = map[int32]*hostedRoom{}
	lastHandle   int32
	inputBuffer  = make([]byte, inputBytesMin)

	// output is the result of the last call: numbers, and addresses of bytes.
	output [outputSize]uint32
	// outputData and outputReasonData keep the bytes that output points to from being collected.
	outputData, outputReasonData []byte
)

// The indexes of output.
const (
	outputAddress       = iota // the address of the bytes
	outputLength               // their length
	outputPeer                 // nextOut: the connection
	outputReportDrained        // nextOut: 1 if JavaScript must call onDrained after it has written the bytes
	outputQueryPing            // nextOut: 1 if JavaScript must call onPing
	outputCloseCode            // nextOut: the close code, 0 to leave it open
	outputReasonAddress        // nextOut: the address of the close reason
	outputReasonLength         // its length
	outputSize
)

// inputBytesMin is the smallest size of the input buffer. It is larger than a frame may be, so a frame that is too large
// is recognized.
const inputBytesMin = frame.TabSizeMax + 1

// reserveInput makes the input buffer large enough for size bytes, and returns its address.
//
//go:wasmexport reserveInput
func reserveInput(size int32) uint32 {
	switch {
	case int(size) > len(inputBuffer):
		inputBuffer = make([]byte, size)
	case size <= inputBytesMin && len(inputBuffer) > inputBytesMin:
		inputBuffer = make([]byte, inputBytesMin)
	}
	return addressOf(inputBuffer)
}

// addressOfOutput returns the address of the array output.
//
//go:wasmexport addressOfOutput
func addressOfOutput() uint32 { return uint32(uintptr(unsafe.Pointer(&output))) }

func addressOf(b []byte) uint32 { return uint32(uintptr(unsafe.Pointer(unsafe.SliceData(b)))) }

// setOutput makes bytes the result of the call.
func setOutput(b []byte) {
	outputData = b
	output[outputAddress] = addressOf(b)
	output[outputLength] = uint32(len(b))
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

// toRealTime converts milliseconds since 1970.
func toRealTime(ms float64) room.RealTime { return room.RealTime(ms) * room.Millisecond }

// registerRoom adds an entry for a room, and returns it with its new handle.
func registerRoom(creator limit.Client) (int32, *hostedRoom) {
	lastHandle++
	roomByHandle[lastHandle] = &hostedRoom{creator: creator, queueByPeer: map[uint32]sendQueue{}}
	return lastHandle, roomByHandle[lastHandle]
}

// config returns the configuration of a room.
func (r *hostedRoom) config() room.Config {
	return room.Config{Limits: room.DefaultLimits(), Throttle: r.throttle}
}

// createRoom makes a room. The input is its ID, its creator's address, its script and its owner's key. It returns the
// handle, or 0 with the error as the output.
//
//go:wasmexport createRoom
func createRoom(nowMs float64, idSize, creatorSize, scriptSize, keySize int32) int32 {
	in := inputStrings(idSize, creatorSize, scriptSize, keySize)
	id := in[0]
	creator := limit.ClientOf(in[1])
	script := in[2]
	key := in[3]

	handle, r := registerRoom(creator)
	var err error
	if r.Room, err = room.New(r.config(), id, script, key, toRealTime(nowMs)); err != nil {
		dropRoom(handle)
		setOutput([]byte(phrase.Of(err)))
		return 0
	}
	return handle
}

// restoreRoom restores a room. The input is its ID, its creator's address and its record. It returns the handle, or the
// negated index of one of the closures. With closureOtherVersion, the output is the error. With a handle, it is why the
// run had to begin again, or empty if the run was replayed.
//
//go:wasmexport restoreRoom
func restoreRoom(nowMs, storedAtMs float64, idSize, creatorSize, recordSize int32) int32 {
	in := inputStrings(idSize, creatorSize, recordSize)
	id := in[0]
	creator := limit.ClientOf(in[1])
	record := in[2]

	handle, r := registerRoom(creator)
	if r.chargeCreator(toRealTime(nowMs)) > debtMax {
		dropRoom(handle)
		return -closureTooBusy
	}

	// The replay takes more and more memory, so setMemory may drop this very room. The replay then stops.
	config, replayEffort := r.config(), 0
	config.OnRestoreProgress = func(effort, memoryBytes int) bool {
		replayEffort = effort
		r.setMemory(memoryBytes, nowMs)
		return hasRoom(handle)
	}
	setOutput(nil)
	config.OnReplayFailed = func(err error) { setOutput([]byte(err.Error())) }

	r.hostEffort = len(record) / room.BytesPerEffort
	var err error
	if r.Room, err = room.Restore(config, id, []byte(record), toRealTime(storedAtMs)); err == nil {
		return handle
	}

	// A failed replay leaves no Room that could report its effort, but the creator pays for it all the same.
	r.hostEffort += replayEffort
	r.chargeCreator(toRealTime(nowMs))
	if !hasRoom(handle) {
		return -closureNoMemory
	}
	dropRoom(handle)
	if errors.Is(err, room.ErrTooLarge) {
		return -closureTooLarge
	}
	setOutput([]byte(phrase.Of(err)))
	return -closureOtherVersion
}

// dropRoom removes a room from memory, if it is there.
//
//go:wasmexport dropRoom
func dropRoom(handle int32) { delete(roomByHandle, handle) }

// hasRoom reports whether a room is still in memory.
//
//go:wasmexport hasRoom
func hasRoom(handle int32) bool { return roomByHandle[handle] != nil }

// The results of checkSocket. worker.mjs has the same numbers.
const (
	socketAllowed = iota
	socketNoRoom
	socketWrongOrigin
)

// checkSocket decides whether a socket may be opened. The input is the ID of the room, the page's origin, the site's host,
// and the list of other allowed origins.
//
//go:wasmexport checkSocket
func checkSocket(idSize, originSize, hostSize, othersSize int32) int32 {
	in := inputStrings(idSize, originSize, hostSize, othersSize)
	id, origin, host, otherOrigins := in[0], in[1], in[2], in[3]
	switch {
	case !room.AllowsOrigin(origin, host, room.SplitOrigins(otherOrigins)):
		return socketWrongOrigin
	case !room.ValidID(id):
		return socketNoRoom
	}
	return socketAllowed
}

// outputClient outputs a name for the client whose address is the input. All addresses of one client have the same name.
//
//go:wasmexport outputClient
func outputClient(addressSize int32) {
	setOutput(strconv.AppendUint(nil, uint64(limit.ClientOf(inputStrings(addressSize)[0])), 36))
}

// describeRoom outputs the engine of a room, its number of nodes and its title, one on each line.
//
//go:wasmexport describeRoom
func describeRoom(handle int32) {
	a := roomByHandle[handle].About()
	setOutput([]byte(a.Engine + "\n" + strconv.Itoa(a.Nodes) + "\n" + a.Title))
}

// shortCode outputs the short code of a room. With change set, the room gets a new one first.
//
//go:wasmexport shortCode
func shortCode(handle int32, change bool) {
	r := roomByHandle[handle]
	if change {
		r.ChangeCode()
	}
	setOutput([]byte(r.About().Code))
}

// connect is called for a new connection. The input is the address of its client.
//
//go:wasmexport connect
func connect(handle int32, nowMs float64, peer uint32, addressSize int32) {
	roomByHandle[handle].Connect(toRealTime(nowMs), room.Peer(peer), limit.ClientOf(inputStrings(addressSize)[0]))
}

// reattach is called for a connection that was open before the room was restored. The input is its attachment. It
// reports whether the connection can continue.
//
//go:wasmexport reattach
func reattach(handle int32, nowMs float64, peer uint32, size int32) bool {
	return roomByHandle[handle].Reattach(toRealTime(nowMs), room.Peer(peer), bytes.Clone(inputBuffer[:size]))
}

// outputAttachment outputs the attachment of a connection, and reports whether it has changed.
//
//go:wasmexport outputAttachment
func outputAttachment(handle int32, peer uint32) bool {
	b := roomByHandle[handle].Attachment(room.Peer(peer))
	setOutput(b)
	return b != nil
}

// receive is called for a binary message, which is the input.
//
//go:wasmexport receive
func receive(handle int32, nowMs float64, peer uint32, size int32) {
	r, message := roomByHandle[handle], inputBuffer[:size]
	failIfAsked(message)
	r.hostEffort += messageEffort
	isCommand := !frame.HasType(message, &frame.Hello{}, &frame.Done{}, frame.ProbeReply{}, frame.Bye{})
	if isCommand && r.chargeCreator(toRealTime(nowMs)) > debtMax {
		closeConn(r, nowMs, peer, room.CloseTooBusy)
		return
	}
	r.Receive(toRealTime(nowMs), room.Peer(peer), message)
}

// onPing is called with the time of the last ping of a connection.
//
//go:wasmexport onPing
func onPing(handle int32, nowMs float64, peer uint32, lastPingMs float64) {
	roomByHandle[handle].Pinged(toRealTime(nowMs), room.Peer(peer), toRealTime(lastPingMs))
}

// receiveText is called for a text message other than a ping.
//
//go:wasmexport receiveText
func receiveText(handle int32, nowMs float64, peer uint32) {
	closeConn(roomByHandle[handle], nowMs, peer, room.CloseText)
}

// checkQueue is called with the number of bytes that wait for a connection. If hasNextFrame is set, another frame is
// about to be sent. If the connection is too slow, checkQueue closes it and returns false.
//
//go:wasmexport checkQueue
func checkQueue(handle int32, nowMs float64, peer uint32, waitingBytes float64, hasNextFrame bool) bool {
	r := roomByHandle[handle]
	q, known := r.queueByPeer[peer]
	if !known || waitingBytes == 0 || waitingBytes < q.waitingBytes {
		q.lastProgressMs = nowMs
	}
	overflows := hasNextFrame && waitingBytes > queueBytesMax
	if overflows || nowMs-q.lastProgressMs > stallTimeoutMs {
		delete(r.queueByPeer, peer)
		closeConn(r, nowMs, peer, room.CloseTooSlow)
		return false
	}
	q.waitingBytes = waitingBytes
	r.queueByPeer[peer] = q
	return true
}

// sendQueue is the state of a socket's send buffer.
type sendQueue struct {
	waitingBytes   float64
	lastProgressMs float64 // when the queue last was empty or became shorter
}

// queueBytesMax is how many bytes may already wait for a connection when another frame is sent.
const queueBytesMax = 1 << 20

// stallTimeoutMs is how long bytes may wait in a send queue that does not shrink.
const stallTimeoutMs = 10_000

// closeConn closes a connection for a reason that package room cannot detect.
func closeConn(r *hostedRoom, nowMs float64, peer uint32, c *room.Closure) {
	r.Disconnect(toRealTime(nowMs), room.Peer(peer), room.Dropped)
	r.pendingOuts = append(r.pendingOuts, room.Out{Peer: room.Peer(peer), Close: c.Code, CloseReason: c.Reason})
}

// onDrained is called when a piece was written to a connection. If the next piece has to wait, it
// returns false and has to be called again.
//
//go:wasmexport onDrained
func onDrained(handle int32, nowMs float64, peer uint32) bool {
	r := roomByHandle[handle]
	if r.chargeCreator(toRealTime(nowMs)) > debtMax {
		return false
	}
	r.Drained(toRealTime(nowMs), room.Peer(peer))
	return true
}

// disconnect is called when the other side has ended a connection. The code is 1006 if no close frame came.
//
//go:wasmexport disconnect
func disconnect(handle int32, nowMs float64, peer uint32, code int32) {
	delete(roomByHandle[handle].queueByPeer, peer)
	roomByHandle[handle].Disconnect(toRealTime(nowMs), room.Peer(peer), room.EndingOf(int(code)))
}

// tick is called at the time that nextTickMs has returned.
//
//go:wasmexport tick
func tick(handle int32, nowMs float64) { roomByHandle[handle].Tick(toRealTime(nowMs)) }

// nextTickMs returns when tick is to be called, or -1 if no tick is due.
//
//go:wasmexport nextTickMs
func nextTickMs(handle int32) float64 {
	t, due := roomByHandle[handle].NextTickTime()
	if !due {
		return -1
	}
	return float64((t + room.Millisecond - 1) / room.Millisecond)
}

// prepareSending queues the room's outgoing frames for nextOut, and outputs the room's record, which has to be stored
// before they are sent. It returns false if there is nothing to store.
//
//go:wasmexport prepareSending
func prepareSending(handle int32) bool {
	r := roomByHandle[handle]
	record := r.TakeUnsavedRecord()
	r.pendingOuts = append(r.pendingOuts, r.TakeOuts()...)
	return setOutputRecord(r, record)
}

// finalRecord outputs the last record of a room that may be evicted from now on. It returns false if that record is
// stored already.
//
//go:wasmexport finalRecord
func finalRecord(handle int32, nowMs float64) bool {
	r := roomByHandle[handle]
	return setOutputRecord(r, r.Stop(toRealTime(nowMs)))
}

// setOutputRecord outputs a record and returns true, unless the record is nil or equals the previous one.
func setOutputRecord(r *hostedRoom, record []byte) bool {
	hash := consensus.Hash(record)
	if record == nil || hash == r.recordHash {
		return false
	}
	r.recordHash = hash
	r.hostEffort += len(record) / room.BytesPerEffort
	setOutput(record)
	return true
}

// isOver reports whether a room is over, and is to be removed.
//
//go:wasmexport isOver
func isOver(handle int32, nowMs float64) bool { return roomByHandle[handle].IsOver(toRealTime(nowMs)) }

// nextOut outputs the next room.Out of those that prepareSending has queued. It returns false if there is none.
//
//go:wasmexport nextOut
func nextOut(handle int32) bool {
	r := roomByHandle[handle]
	if len(r.pendingOuts) == 0 {
		r.pendingOuts = nil // release the array, which still refers to all frames
		return false
	}

	o := &r.pendingOuts[0]
	r.pendingOuts = r.pendingOuts[1:]
	if o.Close != 0 {
		delete(r.queueByPeer, uint32(o.Peer))
	}

	setOutput(o.Frame)
	output[outputPeer] = uint32(o.Peer)
	output[outputReportDrained] = boolToNumber(o.ReportDrained)
	output[outputQueryPing] = boolToNumber(o.QueryPing)
	setOutputClosure(&room.Closure{Code: o.Close, Reason: o.CloseReason})
	return true
}

func boolToNumber(v bool) uint32 {
	if v {
		return 1
	}
	return 0
}

// setOutputClosure outputs the code and the reason with which a connection is closed.
func setOutputClosure(c *room.Closure) {
	outputReasonData = []byte(c.ShortReason())
	output[outputCloseCode] = uint32(c.Code)
	output[outputReasonAddress] = addressOf(outputReasonData)
	output[outputReasonLength] = uint32(len(outputReasonData))
}

// The indexes of closures. Closure in rules.mjs has the same numbers.
const (
	closureNoRoom = iota
	closureBug
	closureOtherVersion
	closureRestart
	closureTooOften
	closureTooLarge
	closureNoMemory
	closureTooBusy
)

// closures are the reasons for closing that JavaScript selects by their index.
var closures = [...]*room.Closure{
	closureNoRoom: room.CloseNoRoom, closureBug: room.CloseBug, closureOtherVersion: room.CloseOtherVersion,
	closureRestart: room.CloseRestart, closureTooOften: room.CloseTooOften, closureTooLarge: room.CloseTooLarge,
	closureNoMemory: room.CloseNoMemory, closureTooBusy: room.CloseTooBusy,
}

// outputClosure outputs the code and the reason of one of the closures.
//
//go:wasmexport outputClosure
func outputClosure(index int32) { setOutputClosure(closures[index]) }
