package main

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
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
	s.Listener = limitHeads(s.Config, s.Listener)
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
