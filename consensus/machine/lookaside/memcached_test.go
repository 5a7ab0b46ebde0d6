package lookaside

import (
	"cmp"
	"flag"
	"fmt"
	"net"
	"net/textproto"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/consensus"
	"parley/consensus/machine/machinetest"
	"parley/internal/tier"
)

var update = flag.Bool("update", false, "record the transcript from memcached; needs PARLEY_TESTS=real")

// Each line of the transcript is "command = response", followed by the exchange with the server as a comment. It was
// recorded from Debian's memcached 1.6.18.
const transcriptFile = "testdata/memcached.txt"

func readTranscript(t *testing.T) (transcript string) {
	data, err := os.ReadFile(transcriptFile)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(data)) {
		step, _, _ := strings.Cut(line, "#")
		transcript += strings.TrimSpace(step) + "\n"
	}
	return transcript
}

func TestAgreesWithRecordedMemcached(t *testing.T) {
	machinetest.Expect(t, Type().New(), readTranscript(t))
}

func TestAgreesWithLiveMemcached(t *testing.T) {
	tier.Real.Require(t)
	commands := strings.Split(strings.Join([]string{
		"lease a,lease b,get b,fetch a,expire color@1,lease b,fill a,fetch b,fill b ttl 5000,get a,expire color@3,get a",
		"get a,fetch a,update green,delete,fill a,get b",                               // a stale set
		"delete,get a,fetch a,update blue,delete,add a,get b",                          // add doesn't prevent it
		"delete,lease a,fetch a,update green,delete,fill a,get b",                      // a lease does
		"fetch b,fill b,update blue,invalidate,lease a,lease b,fetch a,fill a,lease b", // serving a stale value
		"restart,lease a,fetch a,update green,delete,restart,lease b,fill a,fetch b,fill b,get b",
	}, ","), ",")
	load := consensus.MachineInfo{Load: []string{
		"update v{n}", "{delete|delete|invalidate|invalidate|invalidate|restart}", "{get|lease|lease|lease} {a|b}",
		"fetch {a|b}", "{fill|fill|fill|add} {a|b}",
	}}
	for n := range uint32(400) {
		commands = append(commands, string(load.AppendLoadCommand(nil, n, consensus.None, consensus.Mix(uint64(n)))))
	}
	app := application{t: t, database: "blue", fetched: map[string]string{}, tokens: map[string]string{}}
	app.start()
	defer func() { app.stop() }()
	var steps, recording string
	for _, command := range commands {
		app.exchange = ""
		step := command + " = " + app.do(command)
		steps += step + "\n"
		recording += strings.TrimSpace(fmt.Sprintf("%-34s %s", step, app.exchange)) + "\n"
	}
	if *update {
		app.must(os.WriteFile(transcriptFile, []byte(recording), 0o600))
	}
	machinetest.Expect(t, Type().New(), steps)
	if steps != readTranscript(t) {
		t.Error("the transcript is out of date: run this test with -update")
	}
}

// application carries out the machine's commands with a real server as its cache.
type application struct {
	t               *testing.T
	conn            *textproto.Conn
	stop            func()
	exchange        string // the last request and its reply
	database        string
	fetched, tokens map[string]string // by client; a token is empty if the client didn't win its lease
}

func (a *application) must(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
}

func (a *application) await(what string, isDone func() bool) {
	for deadline := time.Now().Add(time.Minute); !isDone(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			a.t.Fatal("timed out waiting for " + what)
		}
	}
}

func (a *application) start() {
	socket := filepath.Join(a.t.TempDir(), "s")
	server := exec.CommandContext(a.t.Context(), "memcached", "-s", socket, "-u", "root") // only root needs -u; others ignore it
	a.must(server.Start())
	a.await("memcached to listen", func() bool {
		conn, err := new(net.Dialer).DialContext(a.t.Context(), "unix", socket)
		if err == nil {
			a.must(conn.SetDeadline(time.Now().Add(5 * time.Minute)))
			a.conn = textproto.NewConn(conn)
		}
		return err == nil
	})
	a.stop = func() { _, _, _ = a.conn.Close(), server.Process.Kill(), server.Wait() }
}

// send returns the words of the reply's first line, and the value that follows it, if any.
func (a *application) send(request ...string) (words []string, value string) {
	a.must(a.conn.PrintfLine("%s", strings.Join(request, "\r\n")))
	a.exchange = "# " + strings.Join(request, " ") + " →"
	read := func() string {
		line, err := a.conn.ReadLine()
		a.must(err)
		a.exchange += " " + line
		return line
	}
	if words = strings.Fields(read()); words[0] == "VA" || words[0] == "VALUE" {
		value = read()
	}
	if words[0] == "VALUE" {
		read() // END
	}
	return words, value
}

func (a *application) do(command string) string {
	verb, rest, _ := strings.Cut(command, " ")
	name, ttl, _ := strings.Cut(rest, " ttl ")
	switch verb {
	case "update":
		a.database = rest
	case "fetch":
		a.fetched[name] = a.database
		return a.database
	case "delete":
		a.send("md color")
	case "invalidate":
		a.send("md color I")
	case "restart":
		a.stop()
		a.start()
	case "expire":
		a.await("the item to expire", func() bool { return a.do("get observer") == miss })
	case "get":
		delete(a.fetched, name)
		delete(a.tokens, name)
		if words, value := a.send("get color"); words[0] == "VALUE" {
			return cmp.Or(value, placeholder)
		}
		return miss
	case "lease":
		return a.lease(name)
	default:
		return a.fill(verb, name, cmp.Or(strings.TrimSuffix(ttl, "000"), "0")) // in seconds
	}
	return "ok"
}

func (a *application) lease(name string) string {
	a.fetched[name], a.tokens[name] = "", ""
	words, value := a.send("mg color v c N30")
	if value != "" && slices.Contains(words, "X") {
		value = "stale " + value
	}
	switch {
	case slices.Contains(words, "W"):
		a.tokens[name] = strings.TrimPrefix(words[2], "c")
		return cmp.Or(value, miss) + ", token " + a.tokens[name]
	case slices.Contains(words, "Z"):
		return cmp.Or(value, wait)
	}
	return value
}

func (a *application) fill(verb, name, ttl string) string {
	value := a.fetched[name]
	request := fmt.Sprintf("ms color %d T%s", len(value), ttl)
	switch token, usesLeases := a.tokens[name]; {
	case value == "":
		return notFetched
	case verb == "add":
		request += " ME"
	case token != "":
		request += " C" + token
	case usesLeases:
		return noLease
	}
	delete(a.fetched, name)
	if words, _ := a.send(request, value); words[0] != "HD" {
		return "refused (" + words[0] + ")"
	}
	return stored
}
