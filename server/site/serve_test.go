package site

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
)

// pipeListener accepts the connections that are sent to it.
type pipeListener chan net.Conn

func (l pipeListener) Accept() (net.Conn, error) {
	if c, ok := <-l; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error { close(l); return nil }

func (pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

func TestTheDeadlineOfADownloadGrowsWithTheFile(t *testing.T) {
	for _, c := range []struct {
		size, bytesPerSecond int64
		completes            bool
	}{
		{4_150_000, 22_000, true}, {4_150_000, 9_000, true}, {4_150_000, 4_000, false},
		{100_000, 1_000, true}, {100_000, 500, false},
	} {
		files := testFiles()
		files["large.data"] = &fstest.MapFile{Data: make([]byte, c.size)}
		pages, err := New(files)
		if err != nil {
			t.Fatal(err)
		}

		synctest.Test(t, func(t *testing.T) {
			if got := downloadSlowly(t, pages, "/large.data", c.bytesPerSecond); (got == c.size) != c.completes {
				t.Errorf("at %d bytes per second, %d of %d bytes arrive", c.bytesPerSecond, got, c.size)
			}
		})
	}
}

// downloadSlowly returns how many bytes of a file arrive. It needs the fake clock of package synctest.
func downloadSlowly(t *testing.T, pages *Site, path string, bytesPerSecond int64) (received int64) {
	t.Helper()
	client, accepted := net.Pipe()
	defer client.Close()
	listener := make(pipeListener, 1)
	listener <- accepted
	server := &http.Server{Handler: Handler(pages), ReadHeaderTimeout: time.Second, WriteTimeout: WriteTimeout}
	defer server.Close()
	go func() { _ = server.Serve(listener) }()

	if _, err := io.WriteString(client, "GET "+path+" HTTP/1.1\r\nHost: parley.example\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	response, err := http.ReadResponse(bufio.NewReader(client), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()

	for {
		n, err := io.CopyN(io.Discard, response.Body, bytesPerSecond)
		received += n
		if err != nil {
			return received
		}
		time.Sleep(time.Second)
	}
}
