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
	"time"

	"parley/server/internal/errno"
	"parley/server/site"
)

// listenAt listens at an address. If the port is taken, the error names the flag that chooses another one.
func listenAt(address, flag string) (net.Listener, error) {
	l, err := net.Listen("tcp", address)
	if errno.IsAddressInUse(err) {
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

// urlsForOtherDevices returns the URLs at which other devices may reach a listener, the most likely one first. It returns
// nothing for a listener that only this machine reaches.
func urlsForOtherDevices(l net.Listener) []string {
	return rankURLs(l.Addr().(*net.TCPAddr), adapterAddresses())
}

// adapterAddress is an address of this machine, with the flags of its network adapter.
type adapterAddress struct {
	ip    net.IP
	flags net.Flags
}

// adapterAddresses returns the addresses of this machine in the system's order. It skips adapters that it cannot read.
func adapterAddresses() []adapterAddress {
	var all []adapterAddress
	adapters, _ := net.Interfaces()
	for _, adapter := range adapters {
		addresses, _ := adapter.Addrs()
		for _, a := range addresses {
			if ipNet, ok := a.(*net.IPNet); ok {
				all = append(all, adapterAddress{ipNet.IP, adapter.Flags})
			}
		}
	}
	return all
}

// rankURLs returns a URL for each address that is listened on and valid beyond this machine. It sorts addresses by rank.
func rankURLs(listenAddr *net.TCPAddr, addresses []adapterAddress) []string {
	slices.SortStableFunc(addresses, func(a, b adapterAddress) int { return a.rank() - b.rank() })

	var urls []string
	for _, a := range addresses {
		isListenedOn := listenAddr.IP.IsUnspecified() || listenAddr.IP.Equal(a.ip)
		if isListenedOn && a.ip.IsGlobalUnicast() {
			urls = append(urls, "http://"+net.JoinHostPort(a.ip.String(), strconv.Itoa(listenAddr.Port)))
		}
	}
	return urls
}

// rank is lowest for the address that a phone in the same room most likely reaches. This is a guess, so the invitation
// lets the teacher choose another one.
func (a adapterAddress) rank() int {
	const private, public, virtual, ipv6 = 0, 1, 2, 3
	ip := a.ip.To4()
	if ip == nil {
		return ipv6
	}

	// By convention, the address that ends in 1 is the gateway's. A laptop is the gateway of the networks that it
	// creates for WSL, Docker and VirtualBox. The names of those adapters vary with the system and its language.
	isGateway := ip[3] == 1
	isTunnel := a.flags&net.FlagPointToPoint != 0
	switch {
	case isGateway || isTunnel:
		return virtual
	case ip.IsPrivate():
		return private
	}
	return public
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
