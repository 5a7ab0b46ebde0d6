package cloudflare

import (
	"context"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/consensus"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/live/room"
	"parley/server/relay/bot"

	"github.com/coder/websocket"
)

// waitMax is a timeout that is reached only on a very busy machine.
const waitMax = 2 * time.Minute

// clients counts those that make rooms.
var clients atomic.Uint32

// class is a room with a bot at each of its first nodes; the first bot owns it.
type class struct {
	*testing.T
	room string
	bots []*bot.Bot
}

// client is a client with its own address, as the edge reports it. Each may make a few rooms a minute.
type client string

// RoundTrip adds the address to a request.
func (v client) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("CF-Connecting-IP", string(v))
	return http.DefaultTransport.RoundTrip(r)
}

// newcomer returns a client that has made no room yet.
func newcomer() client {
	n := clients.Add(1)
	return client(fmt.Sprintf("%d.%d.0.1", 11+n>>8, n&0xff))
}

// crowd makes each room as another client.
type crowd struct{}

func (crowd) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method == http.MethodPost {
		return newcomer().RoundTrip(r)
	}
	return client("10.1.1.1").RoundTrip(r)
}

func open(t *testing.T, url string, bots int) *class {
	t.Helper()
	return openAs(t, url, newcomer(), bots)
}

func openAs(t *testing.T, url string, creator client, bots int) *class {
	t.Helper()
	made, err := bot.CreateRoom(&http.Client{Transport: creator}, url, "nodes 5\nclients 2\nseed 7\n")
	if err != nil {
		t.Fatal(err)
	}
	c := &class{T: t, room: made.ID}
	for i := range bots {
		token := ""
		if i == 0 {
			token = made.Token
		}
		b := bot.Join(bot.Config{URL: url, Room: made.ID, Token: token, Name: "Bot " + strconv.Itoa(i+1)})
		t.Cleanup(b.Leave)
		c.bots = append(c.bots, b)
		c.until(i, func(v *bot.View) bool { return v.Connection.State == frame.Connected && len(v.Room.Seats) > 0 })
		c.do(i, frame.Conduct{Verb: frame.Claim, Node: consensus.NodeID(i + 1)})
	}
	return c
}

func (c *class) until(i int, is func(*bot.View) bool) bot.View {
	c.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitMax)
	defer cancel()
	v, err := c.bots[i].WaitUntil(ctx, is)
	if err != nil {
		c.Fatal(err)
	}
	return v
}

func (c *class) do(i int, f frame.Frame) {
	c.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitMax)
	defer cancel()
	if why, err := c.bots[i].Do(ctx, f); why != "" || err != nil {
		c.Fatalf("%+v: %s, %v", f, why, err)
	}
}

func (c *class) play(pace consensus.Duration) {
	c.Helper()
	c.do(0, frame.Conduct{Verb: frame.SetPace, Value: uint64(pace)})
	c.do(0, frame.Conduct{Verb: frame.Play})
}

// further waits until a bot has received a number of new events.
func (c *class) further(i int, events uint32) {
	c.Helper()
	begin := c.bots[i].View().Head.EventCount
	c.until(i, func(v *bot.View) bool { return v.Head.EventCount > begin+events })
}

// undisturbed pauses the room. It checks that no connection was lost, that there was no action, and that the run is
// that of the recording.
func (c *class) undisturbed() {
	c.Helper()
	c.do(0, frame.Conduct{Verb: frame.Pause})
	owner := c.until(0, func(v *bot.View) bool { return v.Room.State == frame.Paused })
	for i := range c.bots {
		v := c.until(i, func(v *bot.View) bool {
			return v.Room.State == frame.Paused && v.Head.EventCount >= owner.Head.EventCount
		})
		if err := v.VerifyReplay(); err != nil {
			c.Errorf("bot %d: %v", i+1, err)
		}
		if v.DisconnectCount > 0 || len(v.Actions) > 0 || len(v.Errors) > 0 || v.OpenCount != 1 {
			c.Errorf("bot %d lost its connection %d times, was told of %+v, opened the run %d times, and reports %q", i+1, v.DisconnectCount, v.Actions, v.OpenCount, v.Errors)
		}
	}
}

// rounds is how often a room hibernates in the test: each time takes as long as idle.
const rounds = 1

// idle is how long the runtime keeps an unused object. The runtime does not report evictions, and a busy machine can
// delay them. So a test that waits in vain waits longer the next time.
const idle = 11 * time.Second

// pings has all bots send pings, much more often than they are asked to.
func (c *class) pings(ctx context.Context) {
	go func() {
		for ctx.Err() == nil {
			for _, b := range c.bots {
				b.Ping()
			}
			time.Sleep(idle / 10)
		}
	}()
}

// A paused room is evicted again and again, although its sockets are open and pings keep arriving. It wakes up
// unchanged, and no member notices.
func TestHibernation(t *testing.T) {
	tier.Soak.Require(t) // it waits until an object is evicted; TestExtendedTrap restores rooms with open sockets too
	l := start(t)
	t.Parallel()
	c := open(t, l.URL, 3)
	c.pings(t.Context())
	c.play(consensus.Second)
	c.further(1, 300)
	c.do(0, frame.Conduct{Verb: frame.Pause})
	restored := "room " + c.room[:6] + " restored, with 3 connections"
	for n := 1; n <= rounds; n++ {
		for wait := idle; strings.Count(l.Log(), restored) < n; wait += idle / 2 {
			if wait > 6*idle {
				t.Fatalf("the object was not evicted within %s; the Worker says\n%s", wait, l.Log())
			}
			time.Sleep(wait)
			c.do(1, frame.Conduct{Verb: frame.Rename, Text: fmt.Sprint("Ben ", n)})
		}
		c.do(0, frame.Conduct{Verb: frame.Play})
		c.further(2, 300)
		c.do(0, frame.Conduct{Verb: frame.Pause})
	}
	c.do(0, frame.Conduct{Verb: frame.Play})
	c.further(2, 100)
	c.undisturbed()
}

// The time that a room spends in hibernation counts as it does in memory: a pause stops the countdown of a question, and
// the reservation of a node runs out.
func TestAMinuteOfHibernation(t *testing.T) {
	tier.Soak.Require(t)
	l := start(t)
	t.Parallel()
	c := open(t, l.URL, 3)
	c.do(0, frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksAndWaits)})
	c.do(0, frame.Load{Script: "nodes 3\n", Lesson: "stop"})
	c.do(0, frame.Conduct{Verb: frame.Play})
	c.do(0, frame.Conduct{Verb: frame.AskQuestion, Value: 1})
	question := c.until(1, func(v *bot.View) bool { return v.Questions.MillisLeft > 0 }).Questions.List[0]
	c.do(0, frame.Conduct{Verb: frame.Pause})

	lobby := open(t, l.URL, 1)
	lobby.bots = append(lobby.bots, bot.Join(bot.Config{URL: l.URL, Room: lobby.room, Name: "Ben"}))
	lobby.until(1, func(v *bot.View) bool { return v.Connection.State == frame.Connected && len(v.Room.Seats) > 0 })
	lobby.do(1, frame.Conduct{Verb: frame.Claim, Node: 2})
	lobby.bots[1].Leave()

	time.Sleep(time.Duration(room.DefaultLimits().SeatReservation) + 2*time.Second)
	c.do(1, frame.Choose{QuestionNumber: question.Number, Choice: 1})
	v := c.until(0, func(v *bot.View) bool { return len(v.Questions.List[0].Given) == 1 })
	if !v.Questions.List[0].Open || v.Questions.MillisLeft < frame.AnswerMillisMax/2 {
		t.Errorf("after the pause, the questions are %+v", v.Questions)
	}
	lobby.do(0, frame.Conduct{Verb: frame.Claim, Node: 2})

	for _, id := range []string{c.room, lobby.room} {
		awaitLog(t, l, "room "+id[:6]+" restored") // so it has hibernated
	}
}

// A new room's alarm is set for five minutes, when it expires unused. A socket that sends no Hello must be closed long
// before that. The test lowers the limit for timers, so that this deadline needs the alarm too.
func TestExtendedAnEarlierDeadlineMovesTheAlarm(t *testing.T) {
	tier.Extended.Require(t)
	l := own(t, editedBuild(t, "room.mjs", `(timerMaxMs = )[^;]*`, "${1}1000"))
	t.Parallel()
	made, err := bot.CreateRoom(&http.Client{Transport: newcomer()}, l.URL, "nodes 3\n")
	if err != nil {
		t.Fatal(err)
	}
	ws, err := dialRaw(t, l.URL, made.ID, newcomer())
	if err != nil {
		t.Fatal(err)
	}

	// If the object was evicted meanwhile, the code is that of a restart.
	ctx, cancel := context.WithTimeout(t.Context(), waitMax)
	defer cancel()
	_, _, err = ws.Read(ctx)
	if code := websocket.CloseStatus(err); code != frame.CloseBadHello && code != websocket.StatusServiceRestart {
		t.Errorf("the socket ends with %v", err)
	}
}

// TestExtendedTrap makes Go fail in one room. Its connections are closed with code 1011, and reconnect to the same run. The
// other rooms of the isolate lose their program too, but their members do not notice.
func TestExtendedTrap(t *testing.T) {
	tier.Extended.Require(t)
	_ = start(t) // or skip
	t.Parallel()
	l := own(t, failing(t))
	fails, playing, paused := open(t, l.URL, 2), open(t, l.URL, 5), open(t, l.URL, 2)
	for _, c := range []*class{fails, playing, paused} {
		c.play(consensus.Second)
		c.further(1, 200)
	}
	paused.do(0, frame.Conduct{Verb: frame.Pause})
	for n := 1; n <= 2; n++ {
		ctx, cancel := context.WithCancel(t.Context())
		go func() { // it has no answer
			_, _ = fails.bots[1].Do(ctx, frame.Conduct{Verb: frame.Rename, Text: "fail, please"})
		}()
		for i := range fails.bots {
			v := fails.until(i, func(v *bot.View) bool { return v.DisconnectCount >= n && v.Connection.State == frame.Connected })
			if len(v.Actions) > 0 {
				t.Errorf("a failure was an action: %+v", v.Actions)
			}
		}
		cancel()
		fails.further(0, 200)
		playing.further(1, 200)
	}
	paused.do(0, frame.Conduct{Verb: frame.Play})
	paused.further(1, 200)
	playing.undisturbed()
	paused.undisturbed()
	fails.do(0, frame.Conduct{Verb: frame.Pause})
	v := fails.until(0, func(v *bot.View) bool { return v.Room.State == frame.Paused })
	if err := v.VerifyReplay(); err != nil {
		t.Error(err)
	}
	awaitLog(t, l, "it was asked for") // so Go has failed
}

// failing returns a copy of the build whose program fails on request.
func failing(t *testing.T) string {
	t.Helper()
	copied := copyOfBuild(t)
	build := exec.Command("go", "build", "-buildmode=c-shared", "-trimpath", "-ldflags=-s -w", "-tags=trap", "-o", filepath.Join(copied, "room.wasm"), "./room")
	build.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the rules that fail: %v\n%s", err, out)
	}
	return copied
}

// copyOfBuild returns a folder with the built Worker, which a test may change.
func copyOfBuild(t *testing.T) string {
	t.Helper()
	if _, err := os.Stat(folder); err != nil {
		t.Fatal(ErrNotBuilt)
	}
	whole, err := filepath.Abs(folder)
	if err != nil {
		t.Fatal(err)
	}
	copied := t.TempDir()
	err = fs.WalkDir(os.DirFS(whole), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case name == "node_modules" || name == "site":
			return errorsOf(os.Symlink(filepath.Join(whole, name), filepath.Join(copied, name)), fs.SkipDir)
		case name == "state":
			return fs.SkipDir
		case d.IsDir():
			return os.MkdirAll(filepath.Join(copied, name), 0o755)
		}
		b, err := os.ReadFile(filepath.Join(whole, name))
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(copied, name), b, 0o644)
	})
	if err != nil {
		t.Fatal(err)
	}
	return copied
}

// editedBuild returns a copy of the build in which a pattern in one file is replaced. So a test can lower a limit.
func editedBuild(t *testing.T, name, pattern, replacement string) string {
	t.Helper()
	copied := copyOfBuild(t)
	file, matcher := filepath.Join(copied, name), regexp.MustCompile(pattern)
	text, err := os.ReadFile(file)
	if err != nil || !matcher.Match(text) {
		t.Fatalf("%s has no %s: %v", name, pattern, err)
	}
	if err := os.WriteFile(file, matcher.ReplaceAll(text, []byte(replacement)), 0o644); err != nil {
		t.Fatal(err)
	}
	return copied
}

// errorsOf returns the first error that there is, or what comes then.
func errorsOf(err, then error) error {
	if err != nil {
		return err
	}
	return then
}

// A hundred playing rooms need at most half of an isolate's 128 MB. The test weighs the memory of Go. What workerd takes is
// only logged, because most of it is outside of the isolate: databases, compiled code, and sockets.
func TestAHundredRooms(t *testing.T) {
	tier.Soak.Require(t) // it measures memory under load
	l := own(t, folder)
	t.Parallel()
	if r, _ := ask(t, "GET", l.URL+"/healthz", ""); r.StatusCode != 200 {
		t.Fatalf("the Worker answers with %d", r.StatusCode)
	}
	before := resident(t, l)
	const rooms, limitMiB, logStepMiB = 100, 64, 8 // see rules.mjs
	all := make([]*class, rooms)
	for i := range all {
		all[i] = open(t, l.URL, 1)
	}
	for _, c := range all {
		c.do(0, frame.Conduct{Verb: frame.Play})
	}
	for _, c := range all {
		c.until(0, func(v *bot.View) bool { return v.Head.EventCount > 200 })
	}
	workerdMiB := (resident(t, l) - before) >> 20
	all[0].undisturbed()
	all[rooms-1].undisturbed()
	awaitLog(t, l, "the rooms of this isolate take")
	goMiB := 0
	for _, line := range regexp.MustCompile(`the rooms of this isolate take (\d+) MiB`).FindAllStringSubmatch(l.Log(), -1) {
		goMiB, _ = strconv.Atoi(line[1])
	}
	t.Logf("%d rooms that play take %d to %d MiB in Go, and workerd grows by %d MiB", rooms, goMiB, goMiB+logStepMiB, workerdMiB)
	if goMiB < rooms/10 || goMiB+logStepMiB > limitMiB {
		t.Errorf("the log says that %d rooms take %d MiB", rooms, goMiB)
	}
}

// resident is how much memory workerd has in use, in bytes.
func resident(t *testing.T, l *Local) int {
	t.Helper()
	pid, err := l.WorkerdPID()
	if err != nil {
		t.Skip(err)
	}
	n, err := residentOf(pid)
	if err != nil {
		t.Skip(err)
	}
	return n
}

// TestExtendedConnectionsAreLimited opens connections until the client has to wait, and then one from somewhere else.
func TestExtendedConnectionsAreLimited(t *testing.T) {
	tier.Extended.Require(t)
	// A slow machine would not reach the real limit within a minute.
	l := own(t, editedBuild(t, "wrangler.jsonc", `("SOCKET_LIMIT".*"limit": )\d+`, "${1}20"))
	t.Parallel()
	url := "ws" + strings.TrimPrefix(l.URL, "http") + "/rooms/" + room.NewID() + "/socket"
	opened := func(client string) websocket.StatusCode {
		ws, _, err := websocket.Dial(t.Context(), url, &websocket.DialOptions{HTTPHeader: http.Header{"Cf-Connecting-Ip": {client}}})
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = ws.CloseNow() }()
		_, _, err = ws.Read(t.Context())
		return websocket.CloseStatus(err)
	}
	// The limit is 20 in each minute of the clock. The first connections may fall into the end of a minute.
	for n := 1; ; n++ {
		if code := opened("203.0.113.9"); code == websocket.StatusTryAgainLater {
			break
		} else if code != frame.CloseNoRoom || n > 3*20 {
			t.Fatalf("connection %d was closed with %d", n, code)
		}
	}
	if code := opened("198.51.100.9"); code != frame.CloseNoRoom {
		t.Errorf("somebody else's connection was closed with %d", code)
	}
}

// The closing of its last tab wakes a room. The room gets that connection back, and so learns that it was not empty until now.
func TestAClosingSocketIsRestored(t *testing.T) {
	tier.Soak.Require(t) // it starts a Worker of its own
	// A close finds the room dropped from memory.
	l := own(t, editedBuild(t, "room.mjs", `webSocketClose\(socket, code\) \{`, "$0 this.#go = null;"))
	t.Parallel()
	made, err := bot.CreateRoom(&http.Client{Transport: newcomer()}, l.URL, "nodes 3\n")
	if err != nil {
		t.Fatal(err)
	}
	ws, err := dialRaw(t, l.URL, made.ID, newcomer())
	if err != nil {
		t.Fatal(err)
	}
	_ = ws.Close(websocket.StatusGoingAway, "")
	awaitLog(t, l, "restored, with")
	if !strings.Contains(l.Log(), "restored, with 1 connections") || strings.Contains(l.Log(), "Error") {
		t.Error("the connection was lost, or the object has failed")
	}
}
