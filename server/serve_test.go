package server

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/fstest"

	"parley/internal/tier"
	"parley/server/site"
	"parley/server/site/dist"
)

func listen(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l
}

// When the server stops, it finishes the response in progress and accepts no new connection.
func TestGracefulStop(t *testing.T) {
	begun, finish := make(chan bool), make(chan bool)
	slow := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		close(begun)
		<-finish
		_, _ = io.WriteString(w, "all of it")
	})
	l, log := listen(t), slog.New(slog.DiscardHandler)
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- serveUntilDone(ctx, l, newServer(slow, log), log, noRooms) }()
	got := make(chan string, 1)
	go func() {
		r, err := http.Get("http://" + l.Addr().String())
		if err != nil {
			got <- err.Error()
			return
		}
		defer r.Body.Close()
		body, _ := io.ReadAll(r.Body)
		got <- string(body)
	}()
	<-begun
	stop()
	for { // until the door is closed
		c, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			break
		}
		c.Close()
	}
	select {
	case err := <-ended:
		t.Fatalf("the server ended (%v) before its answer", err)
	default:
	}
	close(finish)
	if body := <-got; body != "all of it" {
		t.Errorf("the answer that was under way is %q", body)
	}
	if err := <-ended; err != nil {
		t.Errorf("the server ended with %v", err)
	}
}

// TestHandler asks for what is not a file of the site.
func TestHandler(t *testing.T) {
	l, log := listen(t), slog.New(slog.DiscardHandler)
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		ended <- serveUntilDone(ctx, l, newServer(site.Handler(http.NotFoundHandler()), log), log, noRooms)
	}()
	defer func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}()
	for _, method := range []string{"GET", "HEAD"} {
		request, _ := http.NewRequest(method, "http://"+l.Addr().String()+"/healthz", nil)
		r, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(r.Body)
		r.Body.Close()
		if r.StatusCode != 200 || method == "GET" && string(body) != "ok\n" || r.Header.Get("Cache-Control") != "no-store" || r.Header.Get("Content-Security-Policy") == "" {
			t.Errorf("%s /healthz: %d %q %v", method, r.StatusCode, body, r.Header)
		}
	}
	request, _ := http.NewRequest("GET", "http://"+l.Addr().String()+"/", nil)
	request.Header.Set("X-Large", strings.Repeat("x", 2*headerBytesMax))
	r, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	r.Body.Close()
	if r.StatusCode != http.StatusRequestHeaderFieldsTooLarge {
		t.Errorf("a request with too large a header: %d", r.StatusCode)
	}
}

// Strict-Transport-Security is sent only over https, and not when an untrusted header claims that.
func TestStrict(t *testing.T) {
	for _, c := range []struct {
		behindProxy bool
		url, proto  string
		strict      bool
	}{
		{true, "", "https", true}, {true, "", "http", false}, {false, "", "https", false},
		{false, "https://parley.example", "", true}, {false, "http://parley.example", "https", false},
	} {
		o := defaults()
		o.BehindProxy, o.SiteURL = c.behindProxy, c.url
		w, _ := fetchFrom(t, servePublic(t, o, http.NotFoundHandler()), "192.0.2.1", "X-Forwarded-Proto", c.proto)
		if got := w.Header.Get("Strict-Transport-Security"); (got != "") != c.strict {
			t.Errorf("%+v: Strict-Transport-Security %q", c, got)
		}
	}
}

// program returns the real binary: the one that PARLEY_PROGRAM names, or one that it builds.
func program(t *testing.T) string {
	t.Helper()
	if built := os.Getenv("PARLEY_PROGRAM"); built != "" {
		return built
	}
	if _, err := dist.Site(); errors.Is(err, site.ErrNotBuilt) {
		tier.Basic.Missing(t, err)
	}
	file := filepath.Join(programDir, "parley")
	if out, err := exec.Command("go", "build", "-o", file, "parley/cmd/parley").CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
	return file
}

// programDir is shared by all tests, so that go build links the program only once.
var programDir string

func TestMain(m *testing.M) {
	var err error
	if programDir, err = os.MkdirTemp("", "parley"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(programDir)
	m.Run()
}

// The real binary prints its address, refuses a port that is in use, and stops on a signal.
func TestProgram(t *testing.T) {
	file := program(t)
	for _, signal := range []os.Signal{syscall.SIGTERM, os.Interrupt} {
		cmd := exec.Command(file, "-addr", "127.0.0.1:0", "-data", filepath.Join(t.TempDir(), "a", "b"))
		var stderr bytes.Buffer
		cmd.Stderr = &stderr
		stdout, err := cmd.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		said := bufio.NewReader(stdout)
		line, _ := said.ReadString('\n')
		_, rest, _ := strings.Cut(line, "http://")
		address, _, _ := strings.Cut(rest, "/")
		r, err := http.Get("http://" + address + "/")
		if err != nil {
			t.Fatalf("the program said %q, but: %v", line, err)
		}
		page, _ := io.ReadAll(r.Body)
		r.Body.Close()
		if r.StatusCode != 200 || !bytes.Contains(page, []byte("<title>")) {
			t.Errorf("GET /: %d %.100q", r.StatusCode, page)
		}

		second := exec.Command(file, "-addr", address)
		out, err := second.CombinedOutput()
		if second.ProcessState.ExitCode() != 1 || !strings.Contains(string(out), "address "+address+" is already in use. Stop the process that uses it, or choose another port with -addr") {
			t.Errorf("a port in use: %v, %q", err, out)
		}

		if err := cmd.Process.Signal(signal); err != nil {
			t.Fatal(err)
		}
		_, _ = io.Copy(io.Discard, said)
		if err := cmd.Wait(); err != nil || !strings.Contains(stderr.String(), "msg=stopped") {
			t.Errorf("told to stop with %v, the program ended with %v and said:\n%s", signal, err, stderr.String())
		}
	}
}

func noRooms(context.Context) error { return nil }

// Pages at the site's own address may make rooms, although a proxy has changed the host. Only with a data folder are they told
// that rooms are kept.
func TestTheConfigReachesTheRooms(t *testing.T) {
	pages, err := site.New(fstest.MapFS{"index.html": {Data: []byte(`<title></title><meta name="description" content="">`)}})
	if err != nil {
		t.Fatal(err)
	}
	for _, data := range []string{"", t.TempDir()} {
		o := defaults()
		o.DataDir, o.SiteURL, o.Origins, o.RelayLimits.RoomsPerClient = data, "https://parley.example", []string{"https://friend.example"}, 2
		rooms, h, err := o.openRooms(pages, nil, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		created := fmt.Sprintf(`"kept":%t`, data != "")
		for _, c := range [][2]string{{"https://stranger.example", "Cross-site"}, {o.SiteURL, created}, {"https://friend.example", o.SiteURL + "/r/"}, {o.SiteURL, "too many attempts"}} {
			w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/rooms", strings.NewReader("nodes 1"))
			r.Header.Set("Origin", c[0])
			site.Handler(pages, h).ServeHTTP(w, r)
			if !strings.Contains(w.Body.String(), c[1]) {
				t.Errorf("a page of %s gets %s, want %s", c[0], w.Body, c[1])
			}
		}
		if err := rooms.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	}
}
