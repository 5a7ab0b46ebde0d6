//go:build unix

package relay

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/coder/websocket"
	"go.uber.org/goleak"

	"parley/internal/limit"
	"parley/live/frame"
	"parley/live/room"
	"parley/server/internal/datadir"
	"parley/server/relay/bot"
)

// TestMain fails if anything still runs when all tests have ended. It makes this test program
// the one that is measured, see BenchmarkFanOut and BenchmarkRooms.
func TestMain(m *testing.M) {
	if os.Getenv("PARLEY_BENCH_RELAY") != "" {
		serveFan()
		return
	}
	if dir := os.Getenv("PARLEY_BENCH_ROOMS"); dir != "" {
		serveRooms(dir)
		return
	}
	goleak.VerifyTestMain(m)
}

// BenchmarkRooms measures the CPU time of a relay whose rooms play Raft at the default speed, with five nodes in tabs,
// and are stored on disk. Each iteration takes six seconds. With -v, it prints where to fetch a profile.
func BenchmarkRooms(b *testing.B) {
	for _, size := range []struct{ rooms, tabs int }{{100, 5}, {20, 31}} {
		b.Run(fmt.Sprintf("%dx%d", size.rooms, size.tabs), func(b *testing.B) {
			cmd := exec.Command(os.Args[0])
			cmd.Env = append(os.Environ(), "PARLEY_BENCH_ROOMS="+b.TempDir())
			address, usage, _ := startMeasured(b, cmd)
			var owners []*bot.Bot
			for seed := range size.rooms {
				owners = append(owners, fillRoom(b, "http://"+address, seed+1, size.tabs))
			}
			for _, owner := range owners {
				conduct(b, owner, frame.Play)
				time.Sleep(3 * time.Second / time.Duration(size.rooms)) // real rooms do not run in lockstep
			}
			countEvents := func() (n int) {
				for _, owner := range owners {
					n += owner.EventCount()
				}
				return n
			}
			if testing.Verbose() {
				b.Logf("go tool pprof http://%s/profile?seconds=10", address)
			}
			cpuBefore, _ := usage("?nogc")
			eventsBefore := countEvents()
			for b.Loop() {
				time.Sleep(6 * time.Second)
			}
			cpu, _ := usage("?nogc")
			roomSeconds := b.Elapsed().Seconds() * float64(size.rooms)
			b.ReportMetric((cpu-cpuBefore)*1e6/roomSeconds, "us-cpu/room-s")
			b.ReportMetric(float64(countEvents()-eventsBefore)/roomSeconds, "events/room-s")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// fillRoom creates a room whose first five tabs hold a node each, and returns its owner.
func fillRoom(b *testing.B, url string, seed, tabs int) (owner *bot.Bot) {
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	created, err := bot.CreateRoom(client, url, fmt.Sprintf("engine raft\nnodes 5\nseed %d\n", seed))
	if err != nil {
		b.Fatal(err)
	}
	for i := range tabs {
		tab := bot.Join(bot.Config{URL: url, Room: created.ID, Token: created.Token, Name: "Tab " + strconv.Itoa(i)})
		b.Cleanup(tab.Kill)
		if _, err := tab.WaitUntil(b.Context(), func(v *bot.View) bool { return len(v.Room.Seats) > 0 }); err != nil {
			b.Fatal(err)
		}
		if i == 0 {
			owner, created.Token = tab, ""
		}
		if i < 5 {
			conduct(b, tab, frame.Claim)
		}
	}
	return owner
}

func conduct(b *testing.B, tab *bot.Bot, verb frame.Verb) {
	if refusal, err := tab.Do(b.Context(), frame.Conduct{Verb: verb}); refusal != "" || err != nil {
		b.Fatal(refusal, err)
	}
}

// BenchmarkFanOut compares the relay with others that have the same fan-out: so many connections in rooms of five, each
// of which sends 100 bytes, waits until they come back, and sends again. The servers are processes of their own, and the
// clients are the same. Each iteration measures for a second, and the best one is reported: other work of the machine
// makes every figure worse, and none better. The others are in a module of their own.
func BenchmarkFanOut(b *testing.B) {
	others := filepath.Join(b.TempDir(), "relays")
	if out, err := exec.Command("go", "build", "-C", "../../examples/bench", "-o", others, "./websockets").CombinedOutput(); err != nil {
		b.Fatalf("build the other relays: %v\n%s", err, out)
	}
	for _, conns := range []int{2, 50, 500} {
		for _, name := range []string{"relay", "gorilla", "gws"} {
			b.Run(strconv.Itoa(conns)+"/"+name, func(b *testing.B) {
				var best figure
				for b.Loop() {
					best = best.orBetter(measureFan(b, others, name, conns))
				}
				best.report(b)
			})
		}
	}
}

const (
	fanTime  = time.Second // of each iteration
	fanBytes = 100
)

// figure is what an iteration has measured. The zero value is no measurement.
type figure struct {
	perSecond float64 // deliveries
	cpu       float64 // of the server, µs a delivery
	p50, p99  float64 // µs
	memory    float64 // of the server, KiB a connection while nothing happens
}

// orBetter returns the better value of each kind.
func (f figure) orBetter(other figure) figure {
	if f == (figure{}) {
		return other
	}
	return figure{
		perSecond: max(f.perSecond, other.perSecond), cpu: min(f.cpu, other.cpu),
		p50: min(f.p50, other.p50), p99: min(f.p99, other.p99), memory: min(f.memory, other.memory),
	}
}

func (f figure) report(b *testing.B) {
	b.ReportMetric(f.perSecond, "deliveries/s")
	b.ReportMetric(f.cpu, "us-cpu/delivery")
	b.ReportMetric(f.p50, "us-p50")
	b.ReportMetric(f.p99, "us-p99")
	b.ReportMetric(f.memory, "KiB/connection")
	b.ReportMetric(0, "ns/op")
}

// startMeasured starts a server. usage returns its CPU time so far in seconds, and its memory in bytes. It collects
// garbage first, unless the query is "?nogc".
func startMeasured(b *testing.B, cmd *exec.Cmd) (address string, usage func(query string) (cpu, memory float64), stop func()) {
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		b.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	stop = func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}
	b.Cleanup(stop)
	if _, err := fmt.Fscanln(out, &address); err != nil {
		b.Fatal(err)
	}
	usage = func(query string) (cpu float64, memory float64) {
		r, err := http.Get("http://" + address + "/usage" + query)
		if err != nil {
			b.Fatal(err)
		}
		defer func() { _ = r.Body.Close() }()
		if _, err := fmt.Fscan(r.Body, &cpu, &memory); err != nil {
			b.Fatal(err)
		}
		return cpu, memory
	}
	return address, usage, stop
}

// measureFan measures one server. others is the program with the other relays.
func measureFan(b *testing.B, others, name string, conns int) figure {
	cmd := exec.Command(others, name)
	if name == "relay" {
		cmd = exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), "PARLEY_BENCH_RELAY=1")
	}
	address, usage, stop := startMeasured(b, cmd)
	defer stop()
	_, empty := usage("")
	clients := make([]*websocket.Conn, conns)
	var joined sync.WaitGroup
	for i := range clients {
		joined.Go(func() { clients[i] = dialFan(b, address, i/5) })
	}
	joined.Wait()
	before, idle := usage("")
	took, delivered, latencies := playFan(clients)
	after, _ := usage("")
	for _, c := range clients {
		_ = c.CloseNow()
	}
	slices.Sort(latencies)
	return figure{
		perSecond: float64(delivered) / took.Seconds(), cpu: (after - before) * 1e6 / float64(delivered),
		p50: latencies[len(latencies)/2], p99: latencies[len(latencies)*99/100],
		memory: (idle - empty) / 1024 / float64(conns),
	}
}

// dialFan comes into a room, and waits until it is there: that what it says comes back.
func dialFan(b *testing.B, address string, room int) *websocket.Conn {
	c, _, err := websocket.Dial(context.Background(), "ws://"+address+"/rooms/"+fanRoom(room)+"/socket", nil)
	if err != nil {
		b.Error(err)
		return nil
	}
	hello := []byte("hello " + c.Subprotocol() + strconv.FormatInt(time.Now().UnixNano(), 36))
	if err := c.Write(context.Background(), websocket.MessageBinary, hello); err != nil {
		b.Error(err)
	}
	for {
		_, p, err := c.Read(context.Background())
		if err != nil {
			b.Error(err)
			return c
		}
		if string(p) == string(hello) {
			return c
		}
	}
}

// fanRoom is the ID of a room.
func fanRoom(n int) string {
	s := strconv.FormatInt(int64(n), 6)
	s = strings.NewReplacer("0", "a", "1", "b").Replace(s)
	return strings.Repeat("z", 26-len(s)) + s
}

// playFan has all clients speak for a while.
func playFan(clients []*websocket.Conn) (took time.Duration, delivered int, latencies []float64) {
	var mu sync.Mutex
	var all sync.WaitGroup
	begun := time.Now()
	end := begun.Add(fanTime)
	ctx, cancel := context.WithDeadline(context.Background(), end.Add(10*time.Second))
	defer cancel()
	for i, c := range clients {
		all.Go(func() {
			n, mine := 0, []float64(nil)
			message := make([]byte, fanBytes)
			copy(message, "from "+strconv.Itoa(i)+" ")
			for time.Now().Before(end) {
				sent := time.Now()
				if c.Write(ctx, websocket.MessageBinary, message) != nil {
					break
				}
				back := false
				for !back {
					_, p, err := c.Read(ctx)
					if err != nil {
						break
					}
					n++
					back = string(p) == string(message)
				}
				mine = append(mine, float64(time.Since(sent).Nanoseconds())/1000)
			}
			mu.Lock()
			defer mu.Unlock()
			delivered += n
			latencies = append(latencies, mine...)
		})
	}
	all.Wait()
	return time.Since(begun), delivered, latencies
}

// serveFan is the process that is measured.
func serveFan() {
	store := new(Memory)
	for n := range 100 {
		_ = store.Write(fanRoom(n), fmt.Appendf(nil, `{"Expires":1000000000000,"Maker":%d}`, limit.ClientOf(fanRoom(n))))
	}
	r, err := New(Config{Store: store, ClientAddress: func(r *http.Request) string { return "port " + r.RemoteAddr }, Log: slog.New(slog.DiscardHandler), Limits: limits(func(l *Limits) { l.ConnsPerClient = 1000 })})
	if err != nil {
		panic(err)
	}
	r.restoreRoom = func(room.Config, string, []byte, room.RealTime) (logic, error) {
		return &fan{peers: map[room.Peer]bool{}}, nil
	}
	serveMeasured(r)
}

// serveRooms is the process that BenchmarkRooms measures. Each connection counts as a client of its own.
func serveRooms(dir string) {
	log := slog.New(slog.DiscardHandler)
	store, err := datadir.OpenPairs(dir, log)
	if err != nil {
		panic(err)
	}
	r, err := New(Config{Store: store, ClientAddress: func(r *http.Request) string { return "port " + r.RemoteAddr }, Log: log, Limits: DefaultLimits()})
	if err != nil {
		panic(err)
	}
	serveMeasured(r)
}

// serveMeasured serves a relay for startMeasured, and its CPU profile at /profile.
func serveMeasured(r *Relay) {
	mux := http.NewServeMux()
	r.Mount(mux)
	mux.HandleFunc("POST /rooms", func(w http.ResponseWriter, request *http.Request) {
		script, _ := io.ReadAll(request.Body)
		created, err := r.Create(request.Context(), r.config.ClientAddress(request), "", string(script))
		if err != nil {
			panic(err)
		}
		w.WriteHeader(http.StatusCreated)
		_ = json.NewEncoder(w).Encode(created)
	})
	mux.HandleFunc("/profile", pprof.Profile)
	mux.HandleFunc("/usage", func(w http.ResponseWriter, request *http.Request) {
		var u syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
		if !request.URL.Query().Has("nogc") {
			debug.FreeOSMemory()
		}
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		cpu := float64(u.Utime.Sec+u.Stime.Sec) + float64(u.Utime.Usec+u.Stime.Usec)/1e6
		_, _ = fmt.Fprintln(w, cpu, m.Sys-m.HeapReleased)
	})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		panic(err)
	}
	fmt.Println(l.Addr())
	_ = http.Serve(l, mux)
}

// fan is a room without rules: what one sends, all get.
type fan struct {
	echo
	peers map[room.Peer]bool
	outs  []room.Out
}

func (f *fan) Connect(_ room.RealTime, p room.Peer, _ room.ClientAddress) { f.peers[p] = true }
func (f *fan) Disconnect(_ room.RealTime, p room.Peer, _ room.Ending)     { delete(f.peers, p) }
func (f *fan) Receive(_ room.RealTime, _ room.Peer, b []byte) {
	b = append([]byte(nil), b...)
	for p := range f.peers {
		f.outs = append(f.outs, room.Out{Peer: p, Frame: b})
	}
}

func (f *fan) TakeOuts() []room.Out {
	outs := f.outs
	f.outs = nil
	return outs
}
