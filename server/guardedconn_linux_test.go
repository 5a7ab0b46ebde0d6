package main

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

// Without a limit, the kernel takes megabytes for a client that reads nothing.
func TestTheKernelHoldsLittleForAClient(t *testing.T) {
	taken := make(chan int, 1)
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(300 * time.Millisecond))
		n, _ := w.Write(make([]byte, 16<<20))
		taken <- n
	}))
	s.Listener = guardConns(s.Config, s.Listener)
	s.Start()
	defer s.Close()
	conn, err := net.Dial("tcp", s.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	_, _ = fmt.Fprint(conn, "GET / HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n")
	if n := <-taken; n > 512<<10 { // the client's own buffer has taken a part
		t.Errorf("the kernel has taken %d KiB", n>>10)
	}
}
