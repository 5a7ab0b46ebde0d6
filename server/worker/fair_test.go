package worker

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/server/relay/bot"
	"parley/server/room"
)

// checkNetworkLimit lets one person with an IPv6 network of 48 bits try something until it is refused. They may do twice as
// much as one visitor, and a teacher can still do it.
func checkNetworkLimit(t *testing.T, perMinute int, isAllowed func(from visitor) bool) {
	t.Helper()
	begun := time.Now()
	for n := 0; isAllowed(visitor(fmt.Sprintf("2001:db8:7:%x00::1", n%256))); n++ {
		if time.Since(begun) > time.Minute {
			t.Skip("this machine is too slow to reach the limit")
		}
		if n >= 2*2*perMinute { // the counters begin again once, with the next minute of the clock
			t.Fatalf("%d tries were allowed", n+1)
		}
	}
	if !isAllowed(newcomer()) {
		t.Error("a teacher is refused")
	}
}

func TestANetworkIsLimited(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes many requests; TestKeys of package limit has the rule")
	}
	l := start(t)
	t.Parallel()
	t.Run("rooms", func(t *testing.T) {
		checkNetworkLimit(t, 20, func(from visitor) bool {
			r, body := ask(t, "POST", l.URL+"/rooms", "nodes 3\n", "CF-Connecting-IP", string(from))
			if r.StatusCode != http.StatusCreated && r.StatusCode != http.StatusTooManyRequests {
				t.Fatalf("%d %s", r.StatusCode, body)
			}
			return r.StatusCode == http.StatusCreated
		})
	})
	t.Run("connections", func(t *testing.T) {
		url := l.URL + "/rooms/" + room.NewID() + "/socket"
		checkNetworkLimit(t, 600, func(from visitor) bool {
			ws, _, err := websocket.Dial(t.Context(), url, &websocket.DialOptions{HTTPClient: &http.Client{Transport: from}})
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = ws.CloseNow() }()
			_, _, err = ws.Read(t.Context())
			return websocket.CloseStatus(err) == hosting.CloseNoRoom
		})
	})
}

// The test lowers the limit, because a thousand pictures take too long.
func TestPicturesAreLimited(t *testing.T) {
	if testing.Short() {
		t.Skip("it starts a Worker of its own")
	}
	copied := copyOfBuild(t)
	file := filepath.Join(copied, "wrangler.jsonc")
	settings, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, regexp.MustCompile(`("WORK_LIMIT".*"limit": )\d+`).ReplaceAll(settings, []byte("${1}2")), 0o644); err != nil {
		t.Fatal(err)
	}
	l := own(t, copied)
	t.Parallel()
	checkNetworkLimit(t, 2, func(from visitor) bool {
		r, _ := ask(t, "GET", l.URL+"/s/raft-leader-crash.svg", "", "CF-Connecting-IP", string(from))
		return r.StatusCode == http.StatusOK
	})
}

// Large rooms that would fill the isolate together cost one of them, and a class beside them notices nothing.
func TestLargeRoomsShareAnIsolate(t *testing.T) {
	if testing.Short() {
		t.Skip("it plays long runs")
	}
	l := own(t, folder)
	t.Parallel()
	beside := open(t, l.URL, 2)
	beside.play(consensus.Second)
	// This run soon takes 36 MiB, most of it for messages that do not arrive. Then it goes on quietly.
	const script = "nodes 3\nclients 32\npace 100000/s\nlatency 60s jitter 0ms patience 1ms\nat 3200ms pace 0/s\n"
	var large [2]*class
	for i := range large {
		large[i] = open(t, l.URL, 1)
		large[i].do(0, frame.Conduct{Verb: frame.Release, Node: 1})
		large[i].do(0, frame.Load{Script: script})
		large[i].play(consensus.Second)
		large[i].until(0, func(v *bot.View) bool { return v.Head.Time > 3200*consensus.Millisecond })
		large[i].play(consensus.Millisecond)
	}
	if v := large[0].until(0, func(v *bot.View) bool { return v.Connection.State == frame.Closed }); v.Connection.CloseCode != hosting.CloseRunTooLarge {
		t.Errorf("the first large room is closed with %+v", v.Connection)
	}
	large[1].do(0, frame.Conduct{Verb: frame.Pause}) // it is still open
	beside.further(1, 100)
	beside.undisturbed()
}

// Many rooms in which little happens do not push a class out of memory between two of its messages.
func TestRestingRoomsPushNoClassOut(t *testing.T) {
	if testing.Short() {
		t.Skip("it waits until rooms rest")
	}
	const restDelay, restingMin, restingMax = time.Second, 10 * time.Second, 50 // as in room.mjs and rules.mjs
	l := own(t, folder)
	t.Parallel()
	others := make([]*class, restingMax+1)
	for i := range others {
		others[i] = open(t, l.URL, 1)
	}
	begun, c := time.Now(), open(t, l.URL, 1)
	time.Sleep(2 * restDelay)
	for _, other := range others {
		other.do(0, frame.Conduct{Verb: frame.Rename, Text: "Eve"})
	}
	time.Sleep(2 * restDelay)
	c.do(0, frame.Conduct{Verb: frame.Rename, Text: "Ada"})
	if time.Since(begun) > restingMin {
		t.Skip("the machine is too slow: the class has rested long enough to be dropped")
	}
	time.Sleep(restDelay) // the log arrives later than the reply
	if strings.Contains(l.Log(), "room "+c.room[:6]+" restored") {
		t.Error("the room of the class was dropped from memory")
	}
}
