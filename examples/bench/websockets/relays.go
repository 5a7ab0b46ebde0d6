//go:build unix

// Command websockets serves rooms with another library, for BenchmarkFanOut of package relay. Its argument is
// the library, gorilla or gws. It prints its address. The relays are written as in the libraries' own
// examples. Their rooms have no rules, storage, limits or metrics: each message of a connection goes to all members
// of its room.
package main

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/gorilla/websocket"
	"github.com/lxzan/gws"
)

func main() {
	relays := map[string]func() http.Handler{"gorilla": gorillaRelay, "gws": gwsRelay}
	if len(os.Args) != 2 || relays[os.Args[1]] == nil {
		fmt.Fprintln(os.Stderr, "usage: relays gorilla|gws")
		os.Exit(2)
	}
	http.Handle("/rooms/", relays[os.Args[1]]())
	http.HandleFunc("/usage", serveUsage)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err == nil {
		fmt.Println(listener.Addr())
		err = http.Serve(listener, nil)
	}
	fmt.Fprintf(os.Stderr, "relays: %v\n", err)
	os.Exit(1)
}

// serveUsage answers with the seconds of processor time and the bytes of memory that this program uses. The
// benchmark's own server has the same function, but in another module.
func serveUsage(w http.ResponseWriter, _ *http.Request) {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	debug.FreeOSMemory()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	cpu := float64(u.Utime.Sec+u.Stime.Sec) + float64(u.Utime.Usec+u.Stime.Usec)/1e6
	_, _ = fmt.Fprintln(w, cpu, m.Sys-m.HeapReleased)
}

// writeTimeout is how long a frame may take to be written.
const writeTimeout = 10 * time.Second

// queueMax is how many frames may wait for one connection. With more, the connection is dropped.
const queueMax = 1024

// broadcastQueueLen is how many messages may wait for the goroutine of a room.
const broadcastQueueLen = 256

// gorillaRelay serves a room for each path: one goroutine for each room, and a reader and a writer for each
// connection.
func gorillaRelay() http.Handler {
	rooms := map[string]*hub{}
	var mu sync.Mutex
	upgrader := websocket.Upgrader{}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ws, err := upgrader.Upgrade(w, r, nil)
		if err != nil {
			return
		}
		mu.Lock()
		h := rooms[r.URL.Path]
		if h == nil {
			h = &hub{join: make(chan *member), leave: make(chan *member), broadcast: make(chan []byte, broadcastQueueLen)}
			rooms[r.URL.Path] = h
			go h.run()
		}
		mu.Unlock()
		m := &member{ws: ws, outbox: make(chan *websocket.PreparedMessage, queueMax)}
		h.join <- m
		go m.writeLoop()
		go m.readLoop(h)
	})
}

// hub is a room of gorillaRelay.
type hub struct {
	join, leave chan *member
	broadcast   chan []byte
}

type member struct {
	ws     *websocket.Conn
	outbox chan *websocket.PreparedMessage
}

func (h *hub) run() {
	members := map[*member]bool{}
	for {
		select {
		case m := <-h.join:
			members[m] = true
		case m := <-h.leave:
			if members[m] {
				delete(members, m)
				close(m.outbox)
			}
		case payload := <-h.broadcast:
			prepared, err := websocket.NewPreparedMessage(websocket.BinaryMessage, payload)
			if err != nil {
				continue
			}
			for m := range members {
				select {
				case m.outbox <- prepared:
				default:
					delete(members, m)
					close(m.outbox)
				}
			}
		}
	}
}

func (m *member) writeLoop() {
	defer func() { _ = m.ws.Close() }()
	for p := range m.outbox {
		_ = m.ws.SetWriteDeadline(time.Now().Add(writeTimeout))
		if m.ws.WritePreparedMessage(p) != nil {
			return
		}
	}
}

func (m *member) readLoop(h *hub) {
	defer func() { h.leave <- m }()
	for {
		_, b, err := m.ws.ReadMessage()
		if err != nil {
			return
		}
		h.broadcast <- b
	}
}

// gwsRelay serves a room for each path: one lock for each room, and the library's own queue for
// each connection.
func gwsRelay() http.Handler {
	handler := &gwsHandler{rooms: map[string]*gwsRoom{}}
	upgrader := gws.NewUpgrader(handler, &gws.ServerOption{})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ws, err := upgrader.Upgrade(w, r)
		if err != nil {
			return
		}
		handler.mu.Lock()
		room := handler.rooms[r.URL.Path]
		if room == nil {
			room = &gwsRoom{}
			handler.rooms[r.URL.Path] = room
		}
		handler.mu.Unlock()
		room.mu.Lock()
		room.members = append(room.members, ws)
		room.mu.Unlock()
		ws.Session().Store(roomKey, room)
		go ws.ReadLoop()
	})
}

// roomKey is the key of a connection's *gwsRoom in its session.
const roomKey = "room"

type gwsRoom struct {
	mu      sync.Mutex
	members []*gws.Conn
}

type gwsHandler struct {
	gws.BuiltinEventHandler
	mu    sync.Mutex
	rooms map[string]*gwsRoom
}

func roomOf(ws *gws.Conn) *gwsRoom {
	room, _ := ws.Session().Load(roomKey)
	return room.(*gwsRoom)
}

// OnClose takes a connection out of its room.
func (handler *gwsHandler) OnClose(ws *gws.Conn, _ error) {
	room := roomOf(ws)
	room.mu.Lock()
	defer room.mu.Unlock()
	room.members = slices.DeleteFunc(room.members, func(m *gws.Conn) bool { return m == ws })
}

// OnMessage sends a message to all members of the room.
func (handler *gwsHandler) OnMessage(ws *gws.Conn, message *gws.Message) {
	defer func() { _ = message.Close() }()
	room := roomOf(ws)
	b := gws.NewBroadcaster(gws.OpcodeBinary, message.Bytes())
	defer func() { _ = b.Close() }()
	room.mu.Lock()
	defer room.mu.Unlock()
	for _, m := range room.members {
		_ = b.Broadcast(m, nil)
	}
}
