package server

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/coder/websocket"

	"parley/consensus"
	"parley/live/frame"
	"parley/server/relay/bot"
	"parley/server/site/dist"
)

// attackers are what strangers do, again and again. many is how many do it at once.
var attackers = [...]struct {
	name   string
	many   int
	attack func(context.Context, *stranger)
}{
	{"makes rooms that nobody enters", 2, func(ctx context.Context, s *stranger) {
		_, _ = bot.CreateRoom(s.client, s.url, "nodes 9\n")
		s.rest(ctx, 200*time.Millisecond)
	}},
	{"runs rooms as fast as they go", 8, func(ctx context.Context, s *stranger) {
		c := s.enter(ctx, "nodes 9\nclients 9\npace 1000/s\n")
		c.ask(frame.Conduct{Verb: frame.SetPace, Value: 100_000_000_000})
		c.ask(frame.Conduct{Verb: frame.Play})
		c.read(ctx, 20*time.Second)
	}},
	{"runs rooms in bursts, at the same moment", 40, func(ctx context.Context, s *stranger) {
		c := s.enter(ctx, "nodes 9\nclients 9\npace 1000/s\n")
		c.ask(frame.Conduct{Verb: frame.SetPace, Value: 100_000_000_000})
		s.rest(ctx, time.Until(time.Now().Truncate(10*time.Second).Add(10*time.Second)))
		c.ask(frame.Conduct{Verb: frame.Play})
		c.read(ctx, 2*time.Second)
	}},
	{"runs rooms in which no engine has anything to do", 4, func(ctx context.Context, s *stranger) {
		c := s.enter(ctx, "nodes 9\nclients 32\npace 100000/s\nlatency 1ms patience 1ms\nat 1s disk 60s\n")
		c.ask(frame.Conduct{Verb: frame.SetPace, Value: 100_000_000_000})
		c.ask(frame.Conduct{Verb: frame.Play})
		c.read(ctx, 5*time.Second)
	}},
	{"asks for long answers on many connections, and reads nothing", 2, func(ctx context.Context, s *stranger) {
		if s.enter(ctx, strings.Repeat("at 0s request c1: set x "+strings.Repeat("y", 1000)+"\n", 60)).ws == nil {
			return
		}
		s.ask(frame.Conduct{Verb: frame.Step})
		s.ask(frame.Load{Script: "nodes 3\n"})
		for range 70 {
			if s.ws != nil {
				defer s.ws.CloseNow()
			}
			s.joins(ctx, *s.room)
			for range 50 {
				s.ask(frame.GetRun{Number: 1})
			}
		}
		s.rest(ctx, 10*time.Second)
	}},
	{"knocks at the class again and again", 20, func(ctx context.Context, s *stranger) {
		s.joins(ctx, bot.Config{Room: s.class})
		s.read(ctx, 200*time.Millisecond)
	}},
	{"sends pings", 4, func(ctx context.Context, s *stranger) {
		if s.enter(ctx, "nodes 3\n").ws != nil {
			for open := s.ws.CloseRead(ctx); s.ws.Ping(open) == nil; {
			}
		}
	}},
	{"sends half of many requests", 1, func(ctx context.Context, s *stranger) {
		for range 400 {
			if conn, err := net.Dial("tcp", strings.TrimPrefix(s.url, "http://")); err == nil {
				defer conn.Close()
				_, _ = fmt.Fprintf(conn, "POST /s HTTP/1.1\r\nHost: parley\r\nX-Forwarded-For: %s\r\nContent-Length: 65000\r\n\r\n%64000s", attackerAddress, "")
			}
		}
		s.rest(ctx, 15*time.Second)
	}},
	{"sends heads with many parts, and bodies in tiny chunks", 4, func(ctx context.Context, s *stranger) {
		start := fmt.Sprintf("POST /s HTTP/1.1\r\nHost: parley\r\nX-Forwarded-For: %s\r\n", attackerAddress)
		for _, rest := range []string{strings.Repeat("a:\n", 5000), strings.Repeat("a:\n", 3900) + "\n", "Transfer-Encoding: chunked\r\n\r\n" + strings.Repeat("1\r\na\r\n", 10_000)} {
			if conn, err := net.Dial("tcp", strings.TrimPrefix(s.url, "http://")); err == nil {
				defer conn.Close()
				_, _ = io.WriteString(conn, start+rest)
			}
		}
		s.rest(ctx, 100*time.Millisecond)
	}},
	{"sends many requests without waiting for their answers", 60, func(ctx context.Context, s *stranger) {
		path := []string{"raft-figure-7", "x" + strings.Repeat("%26t", 4000)}[s.random.IntN(20)/19]
		request := fmt.Sprintf("HEAD /s/%s HTTP/1.1\r\nHost: parley\r\nX-Forwarded-For: %s\r\n\r\n", path, attackerAddress)
		if conn, err := net.Dial("tcp", strings.TrimPrefix(s.url, "http://")); err == nil {
			_ = conn.SetDeadline(time.Now().Add(3 * time.Second))
			_, _ = io.WriteString(conn, strings.Repeat(request, 200))
			_, _ = io.Copy(io.Discard, conn)
			_ = conn.Close()
		}
		s.rest(ctx, 100*time.Millisecond)
	}},
	{"asks for each file of the site in each encoding", 1, func(ctx context.Context, s *stranger) {
		if pages, err := dist.Site(); err == nil {
			for _, name := range pages.Names() {
				s.fetch(ctx, "HEAD", "/"+name, "") // Go asks for the plain form with HEAD
				s.rest(ctx, 10*time.Millisecond)
			}
		}
		s.rest(ctx, time.Minute)
	}},
	{"lies", 10, func(ctx context.Context, s *stranger) {
		c := s.enter(ctx, "nodes 3\n")
		c.ask(frame.Conduct{Verb: frame.Play})
		for node := range consensus.NodeID(3) {
			c.ask(frame.Conduct{Verb: frame.Claim, Node: node + 1})
		}
		for range 50 {
			c.tell(&frame.Done{Place: frame.Place{Node: consensus.NodeID(1 + s.random.IntN(3)), Boot: 1 + s.random.Uint32N(3), Seq: s.random.Uint32N(9)}, Size: s.random.Uint32N(5 << 20), Effects: make([]byte, s.random.IntN(30_000))})
		}
		c.read(ctx, time.Second)
	}},
	{"sends as much as a connection takes", 60, func(ctx context.Context, s *stranger) {
		c := s.enter(ctx, "nodes 3\n")
		much := frame.Append(nil, 1, frame.ActLine{Text: strings.Repeat("x", 15<<10)})
		for range 60 {
			c.say(much)
		}
		c.read(ctx, time.Second)
	}},
	{"sends lines that take long to parse to the class", 4, func(ctx context.Context, s *stranger) {
		s.joins(ctx, bot.Config{Room: s.class})
		for range 30 {
			s.ask(frame.ActLine{Text: "partition " + strings.Repeat("n1 | ", 3000) + "n1"})
		}
		s.rest(ctx, 2*time.Second)
		if s.ws != nil {
			_ = s.ws.CloseNow()
		}
	}},
	{"sends signs of life to the class", 10, func(ctx context.Context, s *stranger) {
		s.joins(ctx, bot.Config{Room: s.class})
		for range 250 {
			s.tell(frame.ProbeReply{})
			s.rest(ctx, 20*time.Millisecond)
		}
		if s.ws != nil {
			_ = s.ws.CloseNow()
		}
	}},
	{"sends pings in many rooms", 8, func(ctx context.Context, s *stranger) {
		var sockets []*websocket.Conn
		for len(sockets) < 20 && s.enter(ctx, "nodes 3\n").ws != nil {
			defer s.ws.CloseNow()
			sockets = append(sockets, s.ws)
		}
		for i := 0; i < 400 && ctx.Err() == nil; i++ {
			for _, ws := range sockets {
				_ = ws.Write(ctx, websocket.MessageText, []byte(frame.Ping))
			}
			s.rest(ctx, 25*time.Millisecond)
		}
	}},
	{"sends messages in fragments of one byte", 4, func(ctx context.Context, s *stranger) {
		if s.enter(ctx, "nodes 3\n").ws == nil {
			return
		}
		defer s.ws.CloseNow()
		line := frame.Append(nil, 1, frame.ActLine{Text: strings.Repeat("x", 15<<10)})
		for ; ctx.Err() == nil; s.rest(ctx, time.Second) {
			w, err := s.ws.Writer(ctx, websocket.MessageBinary)
			if err != nil {
				return
			}
			for i := range line {
				_, _ = w.Write(line[i : i+1])
			}
			_ = w.Close()
		}
	}},
	{"sends half of a message", 60, func(ctx context.Context, s *stranger) {
		c := s.enter(ctx, "nodes 3\n")
		if c.ws != nil {
			if w, err := c.ws.Writer(ctx, websocket.MessageBinary); err == nil {
				_, _ = w.Write(make([]byte, frame.TabSizeMax-1))
			}
			s.rest(ctx, 10*time.Second)
			_ = c.ws.CloseNow()
		}
	}},
	{"reads nothing", 30, func(ctx context.Context, s *stranger) {
		c := s.enter(ctx, "nodes 9\nclients 9\npace 1000/s\n")
		c.ask(frame.Conduct{Verb: frame.SetPace, Value: 1_000_000_000})
		c.ask(frame.Conduct{Verb: frame.Play})
		s.rest(ctx, 15*time.Second)
		if c.ws != nil {
			_ = c.ws.CloseNow()
		}
	}},
	{"does whatever a frame allows", 40, func(ctx context.Context, s *stranger) { s.visits(ctx) }},
	{"does that in the class", 4, func(ctx context.Context, s *stranger) {
		s.joins(ctx, bot.Config{Room: s.class})
		s.sends(ctx, 1+s.random.IntN(100))
	}},
	{"closes the tab and comes back", 2, func(ctx context.Context, s *stranger) {
		s.joins(ctx, bot.Config{Room: s.class})
		s.ask(frame.Conduct{Verb: frame.Claim})
		s.rest(ctx, 10*time.Millisecond)
		s.tell(frame.Bye{})
		if s.ws != nil {
			_ = s.ws.CloseNow()
		}
	}},
	{"is refused, and never reads why", 20, func(ctx context.Context, s *stranger) {
		if ws, _, err := websocket.Dial(ctx, s.url+"/rooms/none/socket", &websocket.DialOptions{HTTPClient: s.client}); err == nil {
			time.AfterFunc(5*time.Second, func() { _ = ws.CloseNow() })
		}
		s.rest(ctx, 20*time.Millisecond)
	}},
	{"is refused, and sends empty frames", 4, func(ctx context.Context, s *stranger) {
		request, _ := http.NewRequestWithContext(ctx, "GET", s.url+"/rooms/none/socket", nil)
		request.Header = http.Header{
			"Connection": {"Upgrade"}, "Upgrade": {"websocket"},
			"Sec-Websocket-Version": {"13"}, "Sec-Websocket-Key": {"AAAAAAAAAAAAAAAAAAAAAA=="},
		}
		if r, err := s.client.Do(request); err == nil {
			if socket, ok := r.Body.(io.Writer); ok {
				opcode := []byte{0x82, 0x8a}[s.random.IntN(2)] // a binary message, or a pong
				_, _ = socket.Write(bytes.Repeat([]byte{opcode, 0x80, 0, 0, 0, 0}, 20_000))
			}
			_ = r.Body.Close()
		}
		s.rest(ctx, 20*time.Millisecond)
	}},
	{"downloads large files, and reads nothing", 10, func(ctx context.Context, s *stranger) {
		if r, err := s.client.Get(s.url + "/s/raft-leader-crash.html"); err == nil {
			time.AfterFunc(20*time.Second, func() { _ = r.Body.Close() })
		}
		s.rest(ctx, 200*time.Millisecond)
	}},
	{"asks for pictures of huge runs", 20, func(ctx context.Context, s *stranger) {
		script := fmt.Sprintf("epoch 1 world 1\nnodes 16\nclients 32\nseed %d\npace 100000/s\nlatency %dms\n", s.random.Uint64(), s.random.IntN(60_000))
		script += fmt.Sprintf("at 1s mark %s\nend 3600s digest 0123456789abcdef\n", strings.Repeat("<", 400))
		var link struct{ ID string }
		if err := json.Unmarshal(s.fetch(ctx, "POST", "/s", script), &link); err != nil || link.ID == "" {
			link.ID = "raft-leader-crash"
		}
		for _, path := range []string{"", ".json", ".svg", ".svg?view=timeline&t=" + strconv.Itoa(s.random.IntN(3600)) + "s"} {
			s.fetch(ctx, "GET", "/s/"+link.ID+path, "")
		}
	}},
}

// stranger is an attacker, with one connection at a time.
type stranger struct {
	*victim
	client *http.Client
	random *rand.Rand
	ws     *websocket.Conn // nil: it did not get in
	room   *bot.Config     // where it is
	rooms  *roomPool
}

// roomPool holds the rooms that the attackers own. One address gets only so many, so they use them again.
type roomPool struct {
	mu    sync.Mutex
	rooms []bot.Config
}

func (p *roomPool) add(room bot.Config) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rooms = append(p.rooms, room)
}

// any returns a random room, or one that does not exist if there is none yet.
func (p *roomPool) any(random *rand.Rand) bot.Config {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.rooms) == 0 {
		return bot.Config{Room: "none"}
	}
	return pick(random, p.rooms...)
}

// fetch returns what a request gets, nothing if it fails.
func (s *stranger) fetch(ctx context.Context, method, path, body string) []byte {
	q, err := http.NewRequestWithContext(ctx, method, s.url+path, strings.NewReader(body))
	if err != nil {
		return nil
	}
	r, err := s.client.Do(q)
	if err != nil {
		return nil
	}
	defer func() { _ = r.Body.Close() }()
	b, _ := io.ReadAll(r.Body)
	return b
}

func (s *stranger) rest(ctx context.Context, length time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(length):
	}
}

// enter joins a room with this script as its owner: a new room if the server allows that, or else an earlier one.
func (s *stranger) enter(ctx context.Context, script string) *stranger {
	s.rest(ctx, 100*time.Millisecond)
	if made, err := bot.CreateRoom(s.client, s.url, script); err == nil {
		room := bot.Config{Room: made.ID, Token: made.Token}
		s.rooms.add(room)
		s.joins(ctx, room)
	} else {
		s.joins(ctx, s.rooms.any(s.random))
		s.ask(frame.Load{Script: script})
	}
	return s
}

func (s *stranger) tell(f frame.Frame) { s.say(frame.Append(nil, 0, f)) }
func (s *stranger) ask(f frame.Frame)  { s.say(frame.Append(nil, 1, f)) }

func (s *stranger) say(b []byte) {
	if s.ws != nil {
		_ = s.ws.Write(context.Background(), websocket.MessageBinary, b)
	}
}

// read reads for a while, and leaves.
func (s *stranger) read(ctx context.Context, length time.Duration) {
	if s.ws == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, length)
	defer cancel()
	for {
		_, r, err := s.ws.Reader(ctx)
		if err != nil {
			break
		}
		_, _ = io.Copy(io.Discard, r)
	}
	_ = s.ws.CloseNow()
}
