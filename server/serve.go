package main

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"parley/server/datadir"
	"parley/server/links"
	"parley/server/links/filestore"
	"parley/server/relay"
	"parley/server/roomhttp"
	"parley/server/site"
	"parley/server/visitor"
)

func (o *serveOptions) run(ctx context.Context, inv *invocation) error {
	if err := setFromEnvironment(inv.flags); err != nil {
		return wrongUsage(err)
	}
	return o.serve(ctx, newLog(inv.stderr, o.logFormat, o.logLevel), inv.stdout)
}

// serve answers requests until ctx ends. It prints the address of the site to stdout when it is ready.
func (o *serveOptions) serve(ctx context.Context, log *slog.Logger, stdout io.Writer) error {
	pages, err := site.Embedded()
	if err != nil {
		return err
	}
	pages = pages.WithOrigin(o.siteURL)
	files, err := o.withLessons(ctx, pages, stdout)
	if err != nil {
		return err
	}
	if o.dataDir != "" {
		unlock, err := datadir.Lock(o.dataDir)
		if err != nil {
			return err
		}
		defer unlock()
	}
	listener, err := listenAt(o.addr, "-addr")
	if err != nil {
		return err
	}
	defer listener.Close()
	shortLinks, err := o.openLinks(pages, log)
	if err != nil {
		return err
	}
	rooms, roomPages, err := o.openRooms(pages, func() []string { return urlsForOtherDevices(listener) }, log)
	if err != nil {
		return err
	}
	metrics := newMetricsHandler(rooms.WriteMetrics, log)
	parts := append(o.extraParts, shortLinks, rooms, roomPages)
	if strings.HasPrefix(o.metricsAddr, "/") {
		parts = append(parts, site.Route{Pattern: "GET " + o.metricsAddr, Handler: metrics})
	} else if o.metricsAddr != "" {
		metricsListener, err := serveMetricsAt(o.metricsAddr, metrics, log)
		if err != nil {
			return err
		}
		defer metricsListener.Close()
	}
	undoTuning := tuneRuntime(o.memoryBytes)
	defer undoTuning()
	o.printAddresses(stdout, listener)
	server := o.newPublicServer(metrics.instrument(site.Handler(files, parts...)), log)
	return serveUntilDone(ctx, listener, server, log, rooms.Stop)
}

// serveMetricsAt serves /metrics at an address of its own, until the caller closes the listener.
func serveMetricsAt(address string, metrics http.Handler, log *slog.Logger) (net.Listener, error) {
	listener, err := listenAt(address, "-metrics")
	if err != nil {
		return nil, err
	}
	handler := site.Handler(http.NotFoundHandler(), site.Route{Pattern: "GET /metrics", Handler: metrics})
	go newServer(handler, log).Serve(listener)
	log.Info("serving metrics", "address", "http://"+listener.Addr().String()+"/metrics")
	return listener, nil
}

// printAddresses prints where this machine and other devices find the site.
func (o *serveOptions) printAddresses(stdout io.Writer, listener net.Listener) {
	if url := localURL(o.addr, listener); o.printURL != nil {
		o.printURL(url)
	} else {
		fmt.Fprintf(stdout, "Parley is at %s/ (Ctrl-C stops it)\n", url)
	}
	for _, url := range urlsForOtherDevices(listener) {
		fmt.Fprintf(stdout, "Other devices can open %s/\n", url)
	}
}

// tuneRuntime adapts Go's runtime to a server that may use memoryBytes. It returns a function that undoes this.
func tuneRuntime(memoryBytes int64) (undo func()) {
	// Go lets a busy goroutine run for 10 ms, and a room needs several goroutines to answer. With more threads than
	// processors, the operating system switches to those goroutines at once.
	const spareThreads = 3
	oldThreads := runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + spareThreads)
	// The heap grows up to the limit, and beyond it when much is allocated at once. So leave an eighth in reserve.
	oldLimit := debug.SetMemoryLimit(memoryBytes / 8 * 7)
	return func() {
		debug.SetMemoryLimit(oldLimit)
		runtime.GOMAXPROCS(oldThreads)
	}
}

// openLinks returns the handler of short links. Without a data folder no links are stored.
func (o *serveOptions) openLinks(pages *site.Site, log *slog.Logger) (h *links.Handler, err error) {
	limiter := newWorkLimiter(o.visitorOf)
	config := links.Config{
		PlaygroundHTML: pages.File("index.html"), EmbedHTML: pages.File("embed.html"), ReadSiteFile: site.Content, Gzip: site.Gzip,
		Address: o.siteAddress(), ClientOf: o.visitorOf, CreateLimit: &o.newLinkLimit,
		LongWork: limiter.withSlots(longWorkSlots(runtime.GOMAXPROCS(0), o.memoryBytes)), ShortWork: limiter.withSlots(1),
		OnError: func(err error) { log.Error("a request failed", "error", err) },
	}
	if o.dataDir != "" {
		if config.Store, err = filestore.Open(o.dataDir, o.linkSpaceBytes, log); err != nil {
			return nil, fmt.Errorf("open the short links: %w", err)
		}
	}
	return links.New(config)
}

// openRooms starts the relay, and returns it with the handler of its pages. Without a data folder, rooms are in memory.
func (o *serveOptions) openRooms(
	pages *site.Site, siteURLs func() []string, log *slog.Logger,
) (rooms *relay.Relay, h *roomhttp.Handler, err error) {
	relayConfig := relay.Config{
		Store: new(relay.Memory), Limits: o.relayLimits, Origins: o.origins, ClientAddress: o.visitorOf, Log: log,
	}
	if o.siteURL != "" { // behind a proxy, the host of a request may differ from the site's origin
		relayConfig.Origins = append(relayConfig.Origins, o.siteURL)
	}
	if o.dataDir == "" {
		log.Warn("live rooms are only in memory and end with the server. Use -data to keep them")
	} else if relayConfig.Store, err = datadir.OpenPairs(filepath.Join(o.dataDir, "rooms"), log); err != nil {
		return nil, nil, fmt.Errorf("open the rooms: %w", err)
	}
	if rooms, err = relay.New(relayConfig); err != nil {
		return nil, nil, err
	}
	httpConfig := roomhttp.Config{
		Rooms: rooms, Persistent: o.dataDir != "", Page: pages.File("index.html"), Origins: relayConfig.Origins, Sites: siteURLs,
		Address: o.siteAddress(), Client: o.visitorOf, CreateKey: o.createKey,
		CreateLimit: &visitor.Limit{Burst: o.relayLimits.RoomsPerVisitor, Every: 30 * time.Second},
		GuessLimit:  &visitor.Limit{Burst: 100, Every: 10 * time.Second},
	}
	h, err = roomhttp.New(httpConfig)
	return rooms, h, err
}
