package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strconv"
	"syscall"
	"time"

	"parley/server/site"
)

// listenAt listens at an address. If the port is taken, the error names the flag that chooses another one.
func listenAt(address, flag string) (net.Listener, error) {
	l, err := net.Listen("tcp", address)
	if errors.Is(err, syscall.EADDRINUSE) {
		return nil, fmt.Errorf("address %s is already in use. Stop the process that uses it, or choose another port with %s",
			address, flag)
	}
	return l, err
}

// localURL returns the URL at which a browser on this machine reaches a listener. The URL has the host of the requested
// address, and the port that the listener really has.
func localURL(requested string, l net.Listener) string {
	address := l.Addr().(*net.TCPAddr)
	host, _, _ := net.SplitHostPort(requested)
	if address.IP.IsUnspecified() {
		host = "localhost"
	}
	return "http://" + net.JoinHostPort(host, strconv.Itoa(address.Port))
}

// urlsForOtherDevices returns the URLs at which other devices reach a listener: private addresses first, then public
// IPv4 and IPv6 ones. It returns nothing for a listener that only this machine reaches.
func urlsForOtherDevices(l net.Listener) []string {
	listenAddr := l.Addr().(*net.TCPAddr)
	addresses, _ := net.InterfaceAddrs()
	var private, public4, public6 []string
	for _, a := range addresses {
		ipNet, ok := a.(*net.IPNet)
		isListenedOn := ok && (listenAddr.IP.IsUnspecified() || listenAddr.IP.Equal(ipNet.IP))
		if !isListenedOn || !ipNet.IP.IsGlobalUnicast() {
			continue
		}
		switch url := "http://" + net.JoinHostPort(ipNet.IP.String(), strconv.Itoa(listenAddr.Port)); {
		case ipNet.IP.To4() == nil:
			public6 = append(public6, url)
		case ipNet.IP.IsPrivate():
			private = append(private, url)
		default:
			public4 = append(public4, url)
		}
	}
	return slices.Concat(private, public4, public6)
}

// Bounds of a connection.
const (
	headerTimeout  = 5 * time.Second
	readTimeout    = 15 * time.Second
	idleTimeout    = 2 * time.Minute
	headerBytesMax = 8 << 10 // parsed, a head of tiny headers takes thirty times its size
)

// newServer returns an HTTP server with the bounds above.
func newServer(h http.Handler, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler:           h,
		ReadHeaderTimeout: headerTimeout,
		ReadTimeout:       readTimeout,
		WriteTimeout:      site.WriteTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    headerBytesMax,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelWarn),
		// Otherwise net/http answers "OPTIONS *" itself, and no limit counts these requests.
		DisableGeneralOptionsHandler: true,
	}
}

// stopTimeout is how long the server may take to finish its responses when it shuts down.
const stopTimeout = 10 * time.Second

// serveUntilDone serves connections until ctx ends. Then it stops the rooms and finishes the responses in progress.
func serveUntilDone(
	ctx context.Context, l net.Listener, server *http.Server, log *slog.Logger, stopRooms func(context.Context) error,
) (err error) {
	serveErr := make(chan error, 1)
	go func() { serveErr <- server.Serve(l) }()
	log.Info("serving", "address", l.Addr().String())
	select {
	case err = <-serveErr:
	case <-ctx.Done():
	}
	log.Info("stopping")
	defer log.Info("stopped")
	stopCtx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	return errors.Join(err, stopRooms(stopCtx), server.Shutdown(stopCtx))
}
