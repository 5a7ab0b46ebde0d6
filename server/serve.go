package server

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

	"parley/server/internal/client"
	"parley/server/internal/datadir"
	"parley/server/links"
	"parley/server/links/filestore"
	"parley/server/relay"
	"parley/server/roomhttp"
	"parley/server/site"
)

// Serve answers requests until ctx ends. It prints the address of the site to stdout when it is ready.
func (c *Config) Serve(ctx context.Context, pages *site.Site, log *slog.Logger, stdout io.Writer) (err error) {
	asBuilt := pages
	if c.ReadSiteFile == nil {
		c.ReadSiteFile = asBuilt.ReadFile
	}
	pages = pages.At(c.SiteURL)
	var files http.Handler = pages
	if c.WrapSite != nil {
		if files, err = c.WrapSite(asBuilt); err != nil {
			return err
		}
	}

	if c.DataDir != "" {
		unlock, err := datadir.Lock(c.DataDir)
		if err != nil {
			return err
		}
		defer unlock()
	}

	listener, err := listenAt(c.Addr, "-addr")
	if err != nil {
		return err
	}
	defer listener.Close()

	shortLinks, linkBytes, err := c.openLinks(pages, log)
	if err != nil {
		return err
	}
	rooms, roomPages, err := c.openRooms(pages, func() []string { return urlsForOtherDevices(listener) }, log)
	if err != nil {
		return err
	}

	metrics := newMetricsHandler(rooms.WriteMetrics, linkBytes, log)
	parts := append(c.ExtraParts, shortLinks, rooms, roomPages)
	if strings.HasPrefix(c.MetricsAddr, "/") {
		parts = append(parts, site.Route{Pattern: "GET " + c.MetricsAddr, Handler: metrics})
	} else if c.MetricsAddr != "" {
		metricsListener, err := serveMetricsAt(c.MetricsAddr, metrics, log)
		if err != nil {
			return err
		}
		defer metricsListener.Close()
	}

	undoTuning := tuneRuntime(c.MemoryBytes)
	defer undoTuning()

	c.printAddresses(stdout, listener)
	server := c.newPublicServer(belowPath(site.PathOf(c.SiteURL), metrics.instrument(site.Handler(files, parts...))), log)
	return serveUntilDone(ctx, listener, server, log, rooms.Stop)
}

// belowPath removes the site's path from requests. A proxy may have removed it already.
func belowPath(sitePath string, next http.Handler) http.Handler {
	stripped := http.StripPrefix(sitePath, next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == sitePath:
			http.Redirect(w, r, sitePath+"/", http.StatusFound)
		case strings.HasPrefix(r.URL.Path, sitePath+"/"):
			stripped.ServeHTTP(w, r)
		default:
			next.ServeHTTP(w, r)
		}
	})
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
func (c *Config) printAddresses(stdout io.Writer, listener net.Listener) {
	if url := localURL(c.Addr, listener); c.PrintURL != nil {
		c.PrintURL(url)
	} else {
		fmt.Fprintf(stdout, "Parley is at %s/ (press Ctrl-C to stop)\n", url)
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

// openLinks returns the handler of short links, and a function that returns the disk space they take. Without a data
// folder no links are stored.
func (c *Config) openLinks(pages *site.Site, log *slog.Logger) (h *links.Handler, usedBytes func() int, err error) {
	limiter := newWorkLimiter(c.clientOf)
	config := links.Config{
		PlaygroundHTML: pages.File("index.html"), EmbedHTML: pages.File("embed.html"), ReadSiteFile: c.ReadSiteFile, Gzip: site.Gzip,
		Address: c.siteAddress(), Origins: c.Origins, ClientOf: c.clientOf, CreateLimit: &client.Limit{Burst: 60, Every: 10 * time.Second},
		LongWork: limiter.withSlots(longWorkSlots(runtime.GOMAXPROCS(0), c.MemoryBytes)), ShortWork: limiter.withSlots(1),
		OnError: func(err error) { log.Error("request failed", "error", err) }, OnCreate: newLinkLog(log),
		ReadOnly: c.LinkSpaceBytes == 0,
	}
	usedBytes = func() int { return 0 }
	if c.DataDir != "" {
		store, err := filestore.Open(c.DataDir, c.LinkSpaceBytes, log)
		if err != nil {
			return nil, nil, fmt.Errorf("open the short links: %w", err)
		}
		config.Store, usedBytes = store, store.UsedBytes
	}
	h, err = links.New(config)
	return h, usedBytes, err
}

// openRooms starts the relay, and returns it with the handler of its pages. Without a data folder, rooms are in memory.
func (c *Config) openRooms(
	pages *site.Site, siteURLs func() []string, log *slog.Logger,
) (rooms *relay.Relay, h *roomhttp.Handler, err error) {
	relayConfig := relay.Config{
		Store: new(relay.Memory), Limits: c.RelayLimits, Origins: c.Origins, ClientAddress: c.clientOf, Log: log,
	}
	if c.SiteURL != "" { // behind a proxy, the host of a request may differ from the site's origin
		relayConfig.Origins = append(relayConfig.Origins, strings.TrimSuffix(c.SiteURL, site.PathOf(c.SiteURL)))
	}
	if c.DataDir == "" {
		log.Warn("live rooms are kept in memory only and end with the server; use -data to persist them")
	} else if relayConfig.Store, err = datadir.OpenPairs(filepath.Join(c.DataDir, "rooms"), log); err != nil {
		return nil, nil, fmt.Errorf("open the rooms: %w", err)
	}
	if rooms, err = relay.New(relayConfig); err != nil {
		return nil, nil, err
	}
	httpConfig := roomhttp.Config{
		Rooms: rooms, Persistent: c.DataDir != "", Page: pages.File("index.html"), Origins: relayConfig.Origins, Sites: siteURLs,
		Address: c.siteAddress(), Client: c.clientOf, CreateKey: c.CreateKey,
		CreateLimit: &client.Limit{Burst: c.RelayLimits.RoomsPerClient, Every: 30 * time.Second},
		GuessLimit:  &client.Limit{Burst: roomhttp.GuessBurst, Every: roomhttp.GuessInterval},
		OnError:     func(err error) { log.Error("request failed", "error", err) },
	}
	h, err = roomhttp.New(httpConfig)
	return rooms, h, err
}
