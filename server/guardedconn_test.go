package main

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"
)

// Each head of a connection has the limit, even one that never ends. Bodies have none.
func TestHeadsHaveFewParts(t *testing.T) {
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := io.Copy(io.Discard, r.Body); err != nil {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	s.Listener = guardConns(s.Config, s.Listener)
	s.Start()
	defer s.Close()

	const start = "GET / HTTP/1.1\r\nHost: parley\r\n"
	longBody := "POST / HTTP/1.1\r\nHost: parley\r\nContent-Length: 9000\r\n\r\n" + strings.Repeat("a,\n", 3000)
	largestHead := start + strings.Repeat("A: b\r\n", headPartsMax-2) + "\r\n"
	for name, refused := range map[string]string{
		"one line too many":   start + strings.Repeat("A: b\r\n", headPartsMax-1) + "\r\n",
		"a head without end":  start + strings.Repeat("A:\n", 2*headPartsMax),
		"after empty lines":   "\r\n\r\n" + start + strings.Repeat("A:\n", 2*headPartsMax),
		"names of trailers":   start + "Trailer: " + strings.Repeat("a,", headPartsMax) + "a\r\n\r\n",
		"parameters of a URL": "GET /?" + strings.Repeat("a&", headPartsMax) + " HTTP/1.1\r\nHost: parley\r\n\r\n",
	} {
		conn, err := net.Dial("tcp", s.Listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		_ = conn.SetDeadline(time.Now().Add(time.Minute))
		replies := bufio.NewReader(conn)
		isAnswered := func(request string) bool {
			_, _ = io.WriteString(conn, request)
			reply, err := http.ReadResponse(replies, nil)
			if timeout, ok := err.(net.Error); ok && timeout.Timeout() {
				t.Errorf("%s: the server still waits", name)
			}
			return err == nil && reply.StatusCode == http.StatusOK
		}
		if !isAnswered(largestHead) || !isAnswered(longBody) || !isAnswered(longBody) {
			t.Errorf("%s: an earlier request is refused", name)
		}
		if isAnswered(refused) {
			t.Errorf("%s: the request is answered", name)
		}
		_ = conn.Close()
	}
}

// dialGuarded starts a server with guarded connections, and connects to it.
func dialGuarded(t *testing.T, s *httptest.Server) net.Conn {
	t.Helper()
	s.Listener = guardConns(s.Config, s.Listener)
	s.Start()
	t.Cleanup(s.Close)
	conn, err := net.Dial("tcp", s.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(time.Minute))
	return conn
}

func TestAPipelinedHeadHasFewParts(t *testing.T) {
	conn := dialGuarded(t, httptest.NewUnstartedServer(http.NotFoundHandler()))
	const start = "GET / HTTP/1.1\r\nHost: parley\r\n"
	_, _ = io.WriteString(conn, start+"\r\n"+start+"Connection: close\r\n"+strings.Repeat("A:\n", 1200)+"\r\n")
	if replies, _ := io.ReadAll(conn); strings.Count(string(replies), "HTTP/1.1 404") > 1 {
		t.Errorf("both requests are answered:\n%s", replies)
	}
}

// The body of a pipelined request looks like the beginning of a head. The empty line after it must not end the next head.
func TestABodyHidesNoHead(t *testing.T) {
	conn := dialGuarded(t, httptest.NewUnstartedServer(http.NotFoundHandler()))
	replies := bufio.NewReader(conn)
	const start = "GET / HTTP/1.1\r\nHost: parley\r\n"
	for i, part := range []string{
		start + "\r\nPOST / HTTP/1.1\r\nHost: parley\r\nContent-Length: 2\r\n\r\n", "x\n", "\r\n" + start + strings.Repeat("A:\n", 1200) + "\r\n",
	} {
		time.Sleep(50 * time.Millisecond) // the server then usually waits for the next request
		_, _ = io.WriteString(conn, part)
		reply, err := http.ReadResponse(replies, nil)
		if isAnswered := err == nil && reply.StatusCode == http.StatusNotFound; isAnswered != (i < 2) {
			t.Fatalf("request %d is answered: %t", i+1, isAnswered)
		} else if isAnswered {
			_, _ = io.Copy(io.Discard, reply.Body)
		}
	}
}

// The server neither waits for a body without a length nor reads it.
func TestChunkedBodiesAreRefused(t *testing.T) {
	conn := dialGuarded(t, httptest.NewUnstartedServer((&serveOptions{requestRate: 1}).limitRequests(http.NotFoundHandler())))
	_, _ = io.WriteString(conn, "GET / HTTP/1.1\r\nHost: parley\r\nTransfer-Encoding: chunked\r\n\r\n")
	if reply, err := io.ReadAll(conn); err != nil || !strings.HasPrefix(string(reply), "HTTP/1.1 411 ") {
		t.Errorf("the reply is %q, and ends with %v", reply, err)
	}
}

// An evicted connection no longer counts. So its handler has to end, even if the body of the request is unread.
func TestClosingAConnectionEndsItsRequest(t *testing.T) {
	type connKey struct{}
	ended := make(chan error, 1)
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_ = r.Context().Value(connKey{}).(net.Conn).Close()
		ended <- r.Context().Err()
	}))
	s.Config.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		return context.WithValue(ctx, connKey{}, conn)
	}
	_, _ = io.WriteString(dialGuarded(t, s), "GET / HTTP/1.1\r\nHost: parley\r\nContent-Length: 1\r\n\r\n")
	if <-ended == nil {
		t.Error("the context of the request has not ended")
	}
}

// Pages and refusals repeat the host of a request. So it has to be as short and plain as a real one.
func TestOnlyRealHostsAreServed(t *testing.T) {
	h := refuseImpossibleHosts(http.NotFoundHandler())
	for host, isReal := range map[string]bool{
		"parley.example": true, "my_Laptop-2.local:8080": true, "[fe80::1%25eth0]:80": true, "192.0.2.1": true, "": true,
		strings.Repeat("a", 300): false, "a'b": false, "\u2068": false,
	} {
		w := httptest.NewRecorder()
		if h.ServeHTTP(w, &http.Request{Host: host, URL: new(url.URL)}); (w.Code == http.StatusNotFound) != isReal {
			t.Errorf("%q gets the status %d", host, w.Code)
		}
	}
}
