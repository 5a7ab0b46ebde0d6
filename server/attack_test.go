package server

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"parley/consensus"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/server/relay/bot"
)

// memoryLimit is the GOMEMLIMIT of the program that is attacked, in MiB. It may not take more. At twice as much the system ends
// it: the system counts memory that Go has given back, too.
const memoryLimit = 400

// TestExtendedAttack attacks the real program from one address while a class has its lesson in a locked room, whose ID the
// attackers know. The program stays up, other teachers get rooms, and the class reaches the end of its lesson.
// Below the soak tier the attack is short, and memory is only logged. Latency always is, because it depends on the machine.
func TestExtendedAttack(t *testing.T) {
	tier.Extended.Require(t)
	length, judged := tier.Scaled(t, 3*time.Second, 5*time.Minute), tier.Soak.Enabled()
	if url := os.Getenv("PARLEY_VICTIM"); url != "" {
		(&victim{url: url, class: os.Getenv("PARLEY_CLASS")}).attack(t, length)
		return
	}
	v := attacked(t)
	h := v.honest(t)
	before := v.memory(t)
	calm := h.responses(t, min(length/6, time.Minute))
	command := []string{os.Args[0], "-test.run", "TestExtendedAttack$", "-test.v"}
	if judged { // Real attackers would not take the server's processors. In a short attack, other tests would starve them.
		command = append([]string{"nice", "-n", "19"}, command...)
	}
	attack := exec.Command(command[0], command[1:]...)
	attack.Env = append(os.Environ(), "PARLEY_VICTIM="+v.url, "PARLEY_CLASS="+v.class, "GOMAXPROCS=1")
	said := new(bytes.Buffer)
	attack.Stdout, attack.Stderr = said, said
	if err := attack.Start(); err != nil {
		t.Fatal(err)
	}
	taken := v.watch()
	busy := h.responses(t, length)
	most := v.memory(t)
	if err := attack.Wait(); err != nil {
		t.Errorf("the attackers: %v", err)
	}
	peak := taken()
	t.Logf("%s", said)
	t.Logf("99 %% of the class's actions were on every tab within %v before the attack, and within %v during it; the heap took %d MiB before and %d MiB at its end", calm, busy, before>>20, most>>20)
	h.ends(t)
	t.Logf("the program took up to %d MiB of memory. It has created %d rooms, received %d frames, and evicted %d rooms", peak,
		v.figure(t, "parley_rooms_created_total"), v.figure(t, "parley_frames_received_total"), v.figure(t, "parley_rooms_shrunk_total"))
	if n := v.figure(t, "parley_rooms_failed_total"); n > 0 {
		t.Errorf("%d rooms have failed because of a bug:\n%s", n, v.said(t))
	}
	if judged && peak > memoryLimit {
		t.Errorf("the program took up to %d MiB of memory", peak)
	}
}

// attackerAddress is where all attackers come from.
const attackerAddress = "203.0.113.1"

// attack runs the attackers in rounds. They share the limits of one address, so the floods would crowd out the subtler
// attacks. Therefore three rounds have a random third of them each, and only every fourth round has all.
func (v *victim) attack(t *testing.T, length time.Duration) {
	whole, cancel := context.WithTimeout(context.Background(), length)
	defer cancel()
	var attacks sync.WaitGroup
	var counts [len(attackers)]atomic.Int64
	var order []int
	rooms, random := new(roomPool), rand.New(rand.NewPCG(1, 2))
	for round := 0; whole.Err() == nil; round++ {
		if round%4 == 0 {
			order = random.Perm(len(attackers))
		}
		ctx, cancel := context.WithTimeout(whole, min(length/4, 15*time.Second))
		for i, a := range attackers {
			if round%4 != 3 && round%4 != order[i]%3 {
				continue
			}
			for range a.many {
				s := &stranger{victim: v, rooms: rooms, client: from(attackerAddress), random: rand.New(rand.NewPCG(random.Uint64(), 0))}
				attacks.Go(func() {
					for ctx.Err() == nil {
						a.attack(ctx, s)
						counts[i].Add(1)
					}
				})
			}
		}
		<-ctx.Done()
		cancel()
	}
	attacks.Wait()
	for i := range attackers {
		t.Logf("%s: %d times", attackers[i].name, counts[i].Load())
	}
}

// victim is the program that is attacked.
type victim struct {
	url   string
	pid   int
	class string // the ID of the honest room
	log   string // a file
}

// attacked starts the program with little memory, believing what attackers say of their address.
func attacked(t *testing.T) *victim {
	t.Helper()
	cmd := exec.Command("sh", "-c", `ulimit -d "$1" && shift && exec "$@"`, "sh", strconv.Itoa(2*memoryLimit<<10),
		program(t), "-addr", "127.0.0.1:0", "-data", t.TempDir(), "-metrics", "/figures", "-behind-proxy")
	cmd.Env = append(os.Environ(), fmt.Sprint("GOMEMLIMIT=", memoryLimit, "MiB"))
	log, err := os.Create(t.TempDir() + "/log")
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stderr = log
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	line, _ := bufio.NewReader(stdout).ReadString('\n')
	_, rest, _ := strings.Cut(line, "http://")
	address, _, ok := strings.Cut(rest, "/")
	if !ok {
		t.Fatalf("the program said %q", line)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	t.Cleanup(func() {
		select {
		case err := <-ended:
			said, _ := os.ReadFile(log.Name())
			last := strings.Index(string(said), "\nfatal error:")
			t.Errorf("the program has ended: %v\n%.3000s", err, said[max(0, last):])
		default:
			_ = cmd.Process.Kill()
			<-ended
		}
		_ = log.Close()
	})
	return &victim{url: "http://" + address, pid: cmd.Process.Pid, log: log.Name()}
}

// figure returns one of the program's metrics.
func (v *victim) figure(t *testing.T, name string) int {
	t.Helper()
	r, err := http.Get(v.url + "/figures")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = r.Body.Close() }()
	figures, _ := io.ReadAll(r.Body)
	_, rest, _ := strings.Cut(string(figures), "\n"+name+" ")
	line, _, _ := strings.Cut(rest, "\n")
	n, err := strconv.ParseFloat(line, 64)
	if err != nil {
		t.Fatal(err)
	}
	return int(n)
}

// memory returns how many bytes the program's heap takes.
func (v *victim) memory(t *testing.T) int { return v.figure(t, "go_memstats_heap_inuse_bytes") }

// resident returns how many MiB of memory the program takes, without the pages of its file, which the system can take back.
func (v *victim) resident() (mib int) {
	status, _ := os.ReadFile("/proc/" + strconv.Itoa(v.pid) + "/status") // other systems do not tell
	_, rest, _ := strings.Cut(string(status), "\nRssAnon:")
	_, _ = fmt.Sscanf(rest, "%d kB", &mib)
	return mib >> 10
}

// watch looks at how much memory the program takes until taken is called, which returns the most, in MiB.
func (v *victim) watch() (taken func() int) {
	end, most := make(chan bool), make(chan int)
	go func() {
		all := 0
		for {
			select {
			case <-end:
				most <- all
				return
			case <-time.After(20 * time.Millisecond):
				all = max(all, v.resident())
			}
		}
	}()
	return func() int {
		close(end)
		return <-most
	}
}

// said returns what the program has logged about bugs.
func (v *victim) said(t *testing.T) string {
	log, err := os.ReadFile(v.log)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(log), "level=ERROR")
	return rest[:min(len(rest), 4000)]
}

// from returns a client with an address of its own.
func from(address string) *http.Client {
	return &http.Client{Transport: forwarded{&http.Transport{DisableKeepAlives: true}, address}}
}

// forwarded says to a proxy's server where a request comes from.
type forwarded struct {
	http.RoundTripper
	address string
}

func (f forwarded) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("X-Forwarded-For", f.address)
	return f.RoundTripper.RoundTrip(r)
}

// honest is a class that has a lesson in a locked room. Five bots run a node each, and answer the questions. The first one is the teacher.
type honest struct {
	*victim
	bots  [5]*bot.Bot
	posed uint64 // questions
	acts  int
	end   consensus.Time // of the lesson
}

// lessonPace is how fast the lesson goes, in virtual nanoseconds a second.
const lessonPace = uint64(100 * consensus.Millisecond)

func (v *victim) honest(t *testing.T) *honest {
	t.Helper()
	client := from("198.51.100.1") // a class behind one router
	made, err := bot.CreateRoom(client, v.url, "nodes 5\nclients 2\n")
	if err != nil {
		t.Fatal(err)
	}
	v.class = made.ID
	h := &honest{victim: v}
	for i := range h.bots {
		c := bot.Config{URL: v.url, Client: client, Room: made.ID, Name: "Bot " + strconv.Itoa(i+1)}
		if i == 0 {
			c.Token = made.Token
		}
		h.bots[i] = bot.Join(c)
		t.Cleanup(h.bots[i].Leave)
		h.do(t, i, frame.Conduct{Verb: frame.Claim, Node: consensus.NodeID(i + 1)})
	}
	for _, f := range []frame.Frame{
		frame.Load{Script: "nodes 5\nclients 2\npace 5/s\n", Lesson: "leader-crash"}, frame.Conduct{Verb: frame.SetRights, Value: uint64(frame.MayControlNode)},
		frame.Conduct{Verb: frame.SetLocked, Value: 1}, frame.Conduct{Verb: frame.SetPace, Value: lessonPace}, frame.Conduct{Verb: frame.Play},
	} {
		h.do(t, 0, f)
	}
	return h
}

// asks asks the class the next question of the lesson, and returns when all have answered and it is closed.
func (h *honest) asks(t *testing.T) {
	t.Helper()
	h.posed++
	h.do(t, 0, frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksAndWaits)})
	h.do(t, 0, frame.Conduct{Verb: frame.AskQuestion, Value: h.posed})
	for i := range h.bots {
		q := h.question(t, i, func(q *frame.Question) bool { return true })
		h.do(t, i, frame.Choose{QuestionNumber: q.Number, Choice: 1})
	}
	q := h.question(t, 0, func(q *frame.Question) bool { return !q.Open })
	if len(q.Given) < len(h.bots) {
		t.Errorf("the question %+v lacks answers", q)
	}
	h.do(t, 0, frame.Conduct{Verb: frame.SetQuestionMode})
}

// question waits until a bot sees the present question of the lesson, and something is true of it.
func (h *honest) question(t *testing.T, i int, is func(*frame.Question) bool) (found frame.Question) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if _, err := h.bots[i].WaitUntil(ctx, func(v *bot.View) bool {
		for _, q := range v.Questions.List {
			if q.Kind == frame.QuestionFromLesson && uint64(q.Index) == h.posed && is(&q) {
				found = q
				return true
			}
		}
		return false
	}); err != nil {
		t.Fatal(err)
	}
	return found
}

func (h *honest) do(t *testing.T, i int, f frame.Frame) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if _, err := h.bots[i].WaitUntil(ctx, func(v *bot.View) bool { return v.Connection.State == frame.Connected }); err != nil {
		t.Fatal(err)
	}
	if why, err := h.bots[i].Do(ctx, f); why != "" || err != nil {
		t.Fatalf("%+v: %s, %v", f, why, err)
	}
}

// responses has the teacher act for a while, and now and then ask a question. It returns within which time 99 % of the
// actions were on every tab.
func (h *honest) responses(t *testing.T, length time.Duration) time.Duration {
	t.Helper()
	var all []time.Duration
	for begun, asked := time.Now(), time.Now(); time.Since(begun) < length; time.Sleep(max(110*time.Millisecond, length/3000)) {
		at := time.Now()
		h.acts++
		h.do(t, 0, frame.ActLine{Text: "latency " + strconv.Itoa(10+h.acts%2) + "ms"})
		for i := range h.bots {
			ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
			_, err := h.bots[i].WaitUntil(ctx, func(v *bot.View) bool { return h.acted(v) == h.acts })
			cancel()
			if err != nil {
				t.Fatal(err)
			}
		}
		all = append(all, time.Since(at))
		if time.Since(asked) > max(length/50, time.Second) && h.posed < 99 {
			h.asks(t)
			h.nextClass(t)
			asked = time.Now()
		}
	}
	h.end += consensus.Time(lessonPace) * consensus.Time(length/time.Millisecond) / 1000
	for quarter := range slices.Chunk(all, (len(all)+3)/4) { // this shows whether a long run makes the room slower
		t.Logf("%d actions: half within %v, 99 %% within %v", len(quarter), percentile(quarter, 50), percentile(quarter, 99))
	}
	return percentile(all, 99)
}

// percentile returns the time that a percentage of the times does not exceed.
func percentile(times []time.Duration, percent int) time.Duration {
	return slices.Sorted(slices.Values(times))[len(times)*percent/100]
}

// nextClass checks that a teacher at another school gets a room.
func (h *honest) nextClass(t *testing.T) {
	t.Helper()
	if _, err := bot.CreateRoom(from(fmt.Sprintf("100.%d.0.1", h.posed)), h.url, "nodes 5\n"); err != nil {
		t.Errorf("another teacher gets no room: %v", err)
	}
}

// acted returns how many actions of the teacher a bot knows.
func (h *honest) acted(v *bot.View) (n int) {
	for i := range v.Actions {
		if v.Actions[i].Member == 1 {
			n++
		}
	}
	return n
}

// ends checks that the class reaches the end of its lesson, that nobody was lost or got in, and that the run is that of its recording. Nothing has
// happened in it that no member wanted.
func (h *honest) ends(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	if _, err := h.bots[0].WaitUntil(ctx, func(v *bot.View) bool { return v.Head.Time >= h.end }); err != nil {
		t.Errorf("the lesson does not reach its end at %v: %v", h.end, err)
	}
	h.do(t, 0, frame.Conduct{Verb: frame.Pause})
	for i, b := range h.bots {
		v, err := b.WaitUntil(ctx, func(v *bot.View) bool { return v.Room.State == frame.Paused && v.Head.EventCount > 0 })
		if err == nil {
			err = v.VerifyReplay()
		}
		if err != nil || v.DisconnectCount > 0 || len(v.Room.Members) != len(h.bots) || slices.ContainsFunc(v.Actions, func(d frame.Did) bool { return d.Why != frame.MemberRequest }) {
			t.Errorf("bot %d: %v, lost %d times, %d members, %+v", i+1, err, v.DisconnectCount, len(v.Room.Members), v.Actions)
		}
	}
}
