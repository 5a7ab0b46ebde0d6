package cloudflare

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coder/websocket"

	"parley/consensus"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/live/room"
	"parley/server/relay/bot"
)

// checkLimit lets the addresses of one IPv6 /56 try something until it is refused. Another client can still do it.
func checkLimit(t *testing.T, perMinute int, isAllowed func(from client) bool) {
	t.Helper()
	begun := time.Now()
	for n := 0; isAllowed(client(fmt.Sprintf("2001:db8:7:%x::1", n%256))); n++ {
		if time.Since(begun) > time.Minute {
			t.Skip("this machine is too slow to reach the limit")
		}
		if n >= 2*perMinute { // the counters begin again once, with the next minute of the clock
			t.Fatalf("%d tries were allowed", n+1)
		}
	}
	if !isAllowed(newcomer()) {
		t.Error("a teacher is refused")
	}
}

func TestExtendedNewRoomsAreLimited(t *testing.T) {
	tier.Extended.Require(t)
	l := start(t)
	t.Parallel()
	checkLimit(t, 20, func(from client) bool {
		r, body := ask(t, "POST", l.URL+"/rooms", "nodes 3\n", "CF-Connecting-IP", string(from))
		if r.StatusCode != http.StatusCreated && r.StatusCode != http.StatusTooManyRequests {
			t.Fatalf("%d %s", r.StatusCode, body)
		}
		return r.StatusCode == http.StatusCreated
	})
}

// The test lowers the limit, because a thousand pictures take too long.
func TestPicturesAreLimited(t *testing.T) {
	tier.Soak.Require(t) // it starts a Worker of its own
	l := own(t, editedBuild(t, "wrangler.jsonc", `("WORK_LIMIT".*"limit": )\d+`, "${1}2"))
	t.Parallel()
	const picture = "/s/raft-leader-crash.svg"
	_, first := ask(t, "GET", l.URL+picture, "")
	for range 5 { // the cache answers
		if r, again := ask(t, "GET", l.URL+picture, ""); r.StatusCode != http.StatusOK || again != first {
			t.Fatalf("the same picture again has the status %d, and %d of %d bytes", r.StatusCode, len(again), len(first))
		}
	}
	millis := 0
	checkLimit(t, 2, func(from client) bool {
		millis++
		r, _ := ask(t, "GET", fmt.Sprintf("%s%s?t=%dms", l.URL, picture, millis), "", "CF-Connecting-IP", string(from))
		return r.StatusCode == http.StatusOK
	})
}

// The test lowers the limit, because 4 MiB of pictures take too long. It also lets no picture expire, and marks the cache's answers.
func TestExtendedThePictureCacheIsBounded(t *testing.T) {
	tier.Extended.Require(t)
	const bytesMax = 64 << 10
	edits := fmt.Sprintf(`${1}Infinity, bytesMax = %d${2}, ["Cached", "yes"]`, bytesMax)
	l := own(t, editedBuild(t, "pictures.mjs", `(?s)(keepMs = )[^;]*(.*\[\.\.\.headers)`, edits))
	t.Parallel()
	get := func(millis int) (size int, wasCached bool) {
		r, body := ask(t, "GET", fmt.Sprintf("%s/s/raft-leader-crash.svg?t=%dms", l.URL, millis), "")
		if r.StatusCode != http.StatusOK {
			t.Fatalf("a picture gets %d %.200s", r.StatusCode, body)
		}
		return len(body), r.Header.Get("Cached") != ""
	}

	const first = 700
	last := first - 1
	for total := 0; total <= bytesMax; {
		last++
		size, _ := get(last)
		total += size
	}
	if _, wasCached := get(last); !wasCached {
		t.Error("the newest picture is not cached")
	}
	if _, wasCached := get(first); wasCached {
		t.Errorf("all %d pictures are cached, although they exceed the limit", last-first+1)
	}
}

// openLarge returns a room of a creator whose run takes about 11 MiB for each second of growth. Then it goes on quietly.
func openLarge(t *testing.T, url string, creator client, growth consensus.Time) *class {
	t.Helper()
	c := openAs(t, url, creator, 1)
	c.do(0, frame.Conduct{Verb: frame.Release, Node: 1})
	// Most of the memory is for messages that do not arrive.
	const script = "nodes 3\nclients 32\npace 100000/s\nlatency 60s jitter 0ms patience 1ms\nat %v pace 0/s\n"
	c.do(0, frame.Load{Script: fmt.Sprintf(script, growth)})
	c.play(consensus.Second)
	if v := c.until(0, func(v *bot.View) bool { return v.Head.Time > growth || v.DisconnectCount > 0 }); v.DisconnectCount == 0 {
		c.play(consensus.Millisecond)
	}
	return c
}

// Large rooms fill the isolate. One of them is closed, and a class notices nothing.
func TestLargeRoomsShareAnIsolate(t *testing.T) {
	tier.Soak.Require(t) // it plays long runs
	l := own(t, folder)
	t.Parallel()
	small := open(t, l.URL, 2)
	small.play(10 * consensus.Millisecond)
	var large []*class
	for range 4 {
		large = append(large, openLarge(t, l.URL, newcomer(), 1800*consensus.Millisecond))
	}
	wasDropped := func(c *class) bool { return c.bots[0].View().DisconnectCount > 0 }
	for deadline := time.Now().Add(waitMax); !slices.ContainsFunc(large, wasDropped); time.Sleep(time.Second / 10) {
		if time.Now().After(deadline) {
			t.Fatal("all large rooms are still open")
		}
	}
	small.undisturbed()
}

// Requests whose bodies never end start no instance of the API. So they take little memory, and keep nobody waiting.
func TestSlowBodiesTakeLittleMemory(t *testing.T) {
	tier.Soak.Require(t) // it measures memory
	l := own(t, folder)
	t.Parallel()
	ask(t, "GET", l.URL+"/healthz", "")
	before := resident(t, l)
	for range 60 {
		conn, err := net.Dial("tcp", strings.TrimPrefix(l.URL, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		fmt.Fprintf(conn, "POST /s HTTP/1.1\r\nHost: parley\r\nCF-Connecting-IP: %s\r\nContent-Length: 99\r\n\r\nnodes", newcomer())
	}
	time.Sleep(2 * time.Second)
	if r, body := ask(t, "POST", l.URL+"/rooms", "nodes 3\n"); r.StatusCode != http.StatusCreated {
		t.Errorf("a teacher gets %d %s", r.StatusCode, body)
	}
	if more := resident(t, l) - before; more > 128<<20 {
		t.Errorf("the requests take %d MiB", more>>20)
	}
}

// Large answers that nobody reads are refused before they fill the isolate, and rooms are still made.
func TestUnreadAnswersAreBounded(t *testing.T) {
	tier.Soak.Require(t) // it makes many large files
	l := own(t, folder)
	t.Parallel()
	const path = "/s/raft-leader-crash.html"
	var unread []io.Closer
	for status := http.StatusOK; status != http.StatusServiceUnavailable; {
		request, _ := http.NewRequestWithContext(t.Context(), "GET", l.URL+path, nil)
		request.Header.Set("Accept-Encoding", "identity")
		r, err := newcomer().RoundTrip(request)
		if err != nil || len(unread) > 20 {
			t.Fatalf("%d answers are unread: %v", len(unread), err)
		}
		status, unread = r.StatusCode, append(unread, r.Body)
	}
	open(t, l.URL, 1)
	for _, body := range unread {
		_ = body.Close()
	}
	for deadline := time.Now().Add(waitMax); ; time.Sleep(time.Second) {
		if r, _ := ask(t, "GET", l.URL+path, ""); r.StatusCode == http.StatusOK {
			break
		} else if time.Now().After(deadline) {
			t.Fatalf("after the readers have left, the file has the status %d", r.StatusCode)
		}
	}
}

// The requests of a class wait for each other, and all are answered.
func TestExtendedClassCallsTheAPIAtOnce(t *testing.T) {
	tier.Extended.Require(t)
	l := start(t) // not in parallel: on a busy machine, the last requests would give up
	page, school := l.URL+"/r/"+open(t, l.URL, 1).room, newcomer()
	var students sync.WaitGroup
	size := 60
	if !tier.Soak.Enabled() {
		size = 8 // gate.mjs lets three in at once
	}
	for range size {
		students.Go(func() {
			if r, body := ask(t, "GET", page, "", "CF-Connecting-IP", string(school)); r.StatusCode != http.StatusOK {
				t.Errorf("a pupil gets %d %.200s", r.StatusCode, body)
			}
		})
	}
	students.Wait()
}

// A stranger keeps many requests waiting. A teacher's request does not wait for all of them.
func TestOneClientDoesNotBlockTheAPI(t *testing.T) {
	tier.Soak.Require(t) // it takes many requests
	// Here all objects are in one process, which reads no new request while it has other work. So each request pauses.
	l := own(t, editedBuild(t, "gate.mjs", `const answer = await api`, "await scheduler.wait(200);\n$0"))
	t.Parallel()
	const requests = 100
	var strangers sync.WaitGroup
	var answered atomic.Int32
	for n := range requests {
		strangers.Go(func() {
			ask(t, "GET", l.URL+"/r/"+room.NewID(), "", "CF-Connecting-IP", fmt.Sprintf("2001:db8:7:%x::1", n))
			answered.Add(1)
		})
	}
	for answered.Load() < 8 {
		time.Sleep(time.Millisecond)
	}
	before := answered.Load()
	r, _ := ask(t, "GET", l.URL+"/healthz", "", "CF-Connecting-IP", string(newcomer()))
	if waitedFor := answered.Load() - before; r.StatusCode != http.StatusOK || waitedFor > requests/2 {
		t.Errorf("the teacher gets %d after %d requests of the stranger", r.StatusCode, waitedFor)
	}
	strangers.Wait()
}

// An owner with many tabs loads long scripts as often as each tab may. Together they are too much for the isolate.
func TestCostlyMessagesAreLimited(t *testing.T) {
	tier.Soak.Require(t) // it floods a room
	l := own(t, folder)
	t.Parallel()
	stranger := &http.Client{Transport: newcomer()}
	made, err := bot.CreateRoom(stranger, l.URL, "nodes 3\n")
	if err != nil {
		t.Fatal(err)
	}
	script := frame.Load{Script: "nodes 3\n" + strings.Repeat("# "+strings.Repeat("x", 98)+"\n", 300)}
	var owners sync.WaitGroup
	var wasClosed atomic.Bool
	for range 60 {
		b := bot.Join(bot.Config{URL: l.URL, Room: made.ID, Token: made.Token, Client: stranger})
		t.Cleanup(b.Leave)
		owners.Go(func() {
			for range 20 {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second/2)
				_, _ = b.Do(ctx, script)
				<-ctx.Done() // so the tab stays within the limits of its connection
				cancel()
				if b.View().DisconnectCount > 0 {
					wasClosed.Store(true)
				}
			}
		})
	}
	owners.Wait()
	if !wasClosed.Load() {
		t.Error("no tab was closed")
	}
}

// dialRaw opens a socket to a room. Its client never answers a close frame, because it reads nothing.
func dialRaw(t *testing.T, url, id string, from client) (*websocket.Conn, error) {
	ws, _, err := websocket.Dial(t.Context(), url+"/rooms/"+id+"/socket", &websocket.DialOptions{HTTPClient: &http.Client{Transport: from}})
	if err == nil {
		t.Cleanup(func() { _ = ws.CloseNow() })
	}
	return ws, err
}

// A stranger ignores that the room has closed their sockets. These still count, and the class goes on.
func TestExtendedClosedSocketsCount(t *testing.T) {
	tier.Extended.Require(t)
	l := start(t)
	t.Parallel()
	c, stranger, opened := open(t, l.URL, 2), newcomer(), 0
	for ; opened <= 300; opened++ {
		ws, err := dialRaw(t, l.URL, c.room, stranger)
		if err != nil {
			break
		}
		_ = ws.Write(t.Context(), websocket.MessageText, []byte("a text makes the room close the socket"))
	}
	if opened != 200 {
		t.Errorf("the stranger has opened %d sockets", opened)
	}
	if _, err := dialRaw(t, l.URL, c.room, newcomer()); err != nil {
		t.Errorf("somebody else is refused: %v", err)
	}
	c.play(consensus.Second)
	c.further(1, 100)
	c.undisturbed()
}

// Cloudflare sets CF-Connecting-IP, but passes on what a visitor has put into other headers.
func TestExtendedAVisitorCannotChooseTheirAddress(t *testing.T) {
	tier.Extended.Require(t)
	l := start(t)
	t.Parallel()
	url := l.URL + "/rooms/" + open(t, l.URL, 1).room + "/socket"
	stranger := &http.Client{Transport: newcomer()}

	const socketsMax = 200 // as in room.mjs
	for range socketsMax + 1 {
		claimed := string(newcomer())
		header := http.Header{"X-Forwarded-For": {claimed}, "X-Real-Ip": {claimed}, "True-Client-Ip": {claimed}}
		ws, r, err := websocket.Dial(t.Context(), url, &websocket.DialOptions{HTTPClient: stranger, HTTPHeader: header})
		if r != nil && r.StatusCode == http.StatusTooManyRequests {
			return
		} else if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = ws.CloseNow() })
	}
	t.Error("the stranger has more sockets than one client may have")
}

func TestExtendedLongHeadsAreRefused(t *testing.T) {
	tier.Extended.Require(t)
	l := start(t)
	t.Parallel()
	for size, want := range map[int]int{15 << 10: http.StatusOK, 16 << 10: http.StatusRequestHeaderFieldsTooLarge} {
		if r, _ := ask(t, "GET", l.URL+"/healthz", "", "Cookie", strings.Repeat("x", size)); r.StatusCode != want {
			t.Errorf("a cookie of %d bytes gets %d", size, r.StatusCode)
		}
	}
}

// The Worker reads one byte more than the API takes, and neither waits nor reserves memory for the rest.
func TestExtendedAClaimedLengthTakesNoMemory(t *testing.T) {
	tier.Extended.Require(t)
	l := start(t)
	t.Parallel()
	conn, err := net.Dial("tcp", strings.TrimPrefix(l.URL, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(waitMax))

	const claimedBytes, sentBytes = 64 << 20, 64<<10 + 1
	fmt.Fprintf(conn, "POST /s HTTP/1.1\r\nHost: parley\r\nCF-Connecting-IP: %s\r\nContent-Length: %d\r\n\r\n%s",
		newcomer(), claimedBytes, strings.Repeat("x", sentBytes))
	r, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		t.Fatal(err)
	}
	if r.StatusCode != http.StatusRequestEntityTooLarge {
		t.Errorf("the request gets the status %d", r.StatusCode)
	}
}

// Two rooms of one creator play as fast as they can. Together they make no more events than the creator's rate allows.
func TestACreatorsWorldsShareOneRate(t *testing.T) {
	tier.Soak.Require(t)                     // it plays long runs
	const burst, perSecond = 200_000, 50_000 // as in room/limits.go
	l := own(t, folder)
	t.Parallel()
	creator := newcomer()
	rooms := []*class{openAs(t, l.URL, creator, 1), openAs(t, l.URL, creator, 1)}
	for _, c := range rooms {
		c.do(0, frame.Conduct{Verb: frame.Release, Node: 1})
		c.do(0, frame.Load{Script: "nodes 9\nclients 0\noption heartbeat 1ms\n"})
	}
	begun, events := time.Now(), 0
	for _, c := range rooms {
		c.play(100 * consensus.Second)
	}
	for _, c := range rooms {
		events += int(c.until(0, func(v *bot.View) bool { return v.Head.EventCount > burst*3/2 }).Head.EventCount)
	}
	allowed := burst + 2*room.SliceEffort + int(time.Since(begun).Seconds()*perSecond)
	if events > allowed {
		t.Errorf("the rooms have made %d events, and %d were allowed", events, allowed)
	}
	t.Logf("%d of %d", events, allowed)
}

// stoppedRoom returns the ID of a stored room, and the options of a Worker that will find it.
func stoppedRoom(t *testing.T, build string) (options Options, id string) {
	t.Helper()
	options = Options{Folder: build, DataFolder: t.TempDir()}
	first := ownWith(t, options)
	c := open(t, first.URL, 1)
	c.play(consensus.Second)
	c.further(0, 100)
	c.do(0, frame.Conduct{Verb: frame.Pause})
	if err := first.Kill(); err != nil {
		t.Skip(err)
	}
	return options, c.room
}

// The test lowers the size of a part from 1 MiB, so that an ordinary record has several.
func TestExtendedARecordInPartsSurvivesAKill(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	options, id := stoppedRoom(t, editedBuild(t, "room.mjs", `(partMax = )[^;]*`, "${1}50"))
	l := ownWith(t, options)

	c := &class{T: t, bots: []*bot.Bot{bot.Join(bot.Config{URL: l.URL, Room: id, Name: "Ada"})}}
	t.Cleanup(c.bots[0].Leave)
	hasRun := func(v *bot.View) bool { return v.Head.EventCount > 100 }
	v := c.until(0, func(v *bot.View) bool {
		return hasRun(v) || v.DisconnectCount > 0 || v.Connection.State == frame.Closed
	})
	if err := v.VerifyReplay(); !hasRun(&v) || err != nil {
		t.Errorf("the room has %d events, and the connection is %+v: %v", v.Head.EventCount, v.Connection, err)
	}
}

func TestExtendedFailedReplayIsLogged(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()

	// This build stores its rooms with another seed, so they replay differently.
	const otherSeed = `Uint8Array.from(String.fromCharCode(...new Uint8Array(part(0))).replace("seed 7", "seed 8"), (c) => c.charCodeAt(0))`
	options, id := stoppedRoom(t, editedBuild(t, "room.mjs", `first: part\(0\)`, "first: "+otherSeed))
	l, err := Start(options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Stop() })
	if _, err := dialRaw(t, l.URL, id, newcomer()); err != nil {
		t.Fatal(err)
	}

	awaitLog(t, l, id[:6]+" "+replayFailure+", which begins again: the room's run no longer matches its record")
}

// A room whose record cannot be read is kept for a while, and then removed without anybody's visit.
func TestAFailedRoomIsRemoved(t *testing.T) {
	tier.Soak.Require(t) // it starts two Workers
	t.Parallel()
	options, id := stoppedRoom(t, editedBuild(t, "room.mjs", `(?s)(failedKeepMs = )[^;]*(.*first: part\(0\))`, "${1}10_000${2}.slice(1)"))
	l := ownWith(t, options)
	ws, err := dialRaw(t, l.URL, id, newcomer())
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := ws.Read(t.Context()); websocket.CloseStatus(err) != websocket.StatusCode(room.CloseOtherVersion.Code) {
		t.Errorf("the connection ends with %v", err)
	}
	exists := func() bool {
		r, _ := ask(t, "GET", l.URL+"/r/"+id, "", "CF-Connecting-IP", string(newcomer()))
		return r.StatusCode != http.StatusNotFound
	}
	if !exists() {
		t.Fatal("the room was removed at its first failure")
	}
	for deadline := time.Now().Add(waitMax); exists(); time.Sleep(time.Second) {
		if time.Now().After(deadline) {
			t.Fatal("the room is still there")
		}
	}
}

func TestExtendedAClassSharesLinks(t *testing.T) {
	tier.Extended.Require(t)
	l := start(t)
	t.Parallel()
	link, school := recording(t), string(newcomer())
	for i := range 2 * 30 {
		if r, body := ask(t, "POST", l.URL+"/s", link, "CF-Connecting-IP", school); r.StatusCode != http.StatusCreated {
			t.Fatalf("link %d: %d %s", i+1, r.StatusCode, body)
		}
	}
}
