package sendbuffer

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"
)

// Clients read nothing until their connections are closed. The newest still get all bytes, and the oldest is reset.
func TestFewClosedConnectionsHoldBytes(t *testing.T) {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	var clients []net.Conn
	var sizes []int
	for range drainingMax + 1 {
		client, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = client.Close() })
		_ = client.(*net.TCPConn).SetReadBuffer(16 << 10)
		_ = client.SetDeadline(time.Now().Add(time.Minute))
		conn, err := l.AcceptTCP()
		if err != nil {
			t.Fatal(err)
		}
		clients, sizes = append(clients, client), append(sizes, fill(t, conn))
		if err := Close(conn); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := io.ReadAll(clients[0]); !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("the oldest connection ends with %v", err)
	}
	if rest, err := io.ReadAll(clients[1]); len(rest) != sizes[1] || err != nil {
		t.Errorf("the next one has %d of %d bytes, and ends with %v", len(rest), sizes[1], err)
	}
}

// fill writes until the kernel takes no more, and returns the number of bytes.
func fill(t *testing.T, conn *net.TCPConn) (size int) {
	Limit(conn)
	for size == 0 { // on a busy machine, the deadline can pass before the first byte
		_ = conn.SetWriteDeadline(time.Now().Add(2 * time.Millisecond))
		var err error
		if size, err = conn.Write(make([]byte, 2<<20)); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Fatalf("the kernel has taken %d KiB: %v", size>>10, err)
		}
	}
	return size
}
