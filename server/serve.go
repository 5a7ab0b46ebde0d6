package main

import (
	"context"
	"fmt"
	"io"
	"log/slog"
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

func (o *serveOptions) run(ctx context.Context, c *call) error {
	if err := addEnvironment(c.flags); err != nil {
		return wrongUsage(err)
	}
	return o.serve(ctx, newLog(c.stderr, o.logFormat, o.logLevel), c.stdout)
}

// serve answers requests until ctx ends. It prints the address of the site to stdout when it is ready.
func (o *serveOptions) serve(ctx context.Context, log *slog.Logger, stdout io.Writer) error {
	pages, err := site.Embedded()
	if err != nil {
		return err
	}
	pages = pages.At(o.url)
	files, err := o.withLessons(ctx, pages, stdout)
	if err != nil {
		return err
	}
	if o.data != "" {
		unlock, err := datadir.Lock(o.data)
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
	parts := append(o.parts, shortLinks, rooms, roomPages)
	if strings.HasPrefix(o.metrics, "/") {
		parts = append(parts, site.Route{Pattern: "GET " + o.metrics, Handler: metrics})
	} else if o.metrics != "" {
		metricsListener, err := listenAt(o.metrics, "-metrics")
		if err != nil {
			return err
		}
		defer metricsListener.Close()
		go newServer(site.Handler(http.NotFoundHandler(), site.Route{Pattern: "GET /metrics", Handler: metrics}), log).Serve(metricsListener)
		log.Info("serving metrics", "address", "http://"+metricsListener.Addr().String()+"/metrics")
	}
	defer tuneRuntime(o.memory)()
	if url := localURL(o.addr, listener); o.announce != nil {
		o.announce(url)
	} else {
		fmt.Fprintf(stdout, "Parley is at %s/ (Ctrl-C stops it)\n", url)
	}
	for _, url := range urlsForOtherDevices(listener) {
		fmt.Fprintf(stdout, "Other devices can open %s/\n", url)
	}
	return serveUntilDone(ctx, listener, o.publicServer(metrics.observe(site.Handler(files, parts...)), log), log, rooms.Stop)
}

// tuneRuntime adapts Go's runtime to a server with a limit of memory bytes. It returns a function that undoes this.
func tuneRuntime(memory int64) (undo func()) {
	// The limits keep heavy work off half of the processors. But Go lets a busy goroutine run for 10 ms, and the answer
	// of a room waits for several goroutines. With more threads than processors, the system switches to them at once.
	const spareThreads = 3
	threads := runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + spareThreads)
	// Go fills its limit with garbage, and goes beyond it when much is allocated at once. So it gets a lower one.
	limit := debug.SetMemoryLimit(memory / 8 * 7)
	return func() {
		debug.SetMemoryLimit(limit)
		runtime.GOMAXPROCS(threads)
	}
}

// openLinks returns the handler of short links. Without a data folder no links are kept.
func (o *serveOptions) openLinks(pages *site.Site, log *slog.Logger) (h *links.Handler, err error) {
	work := newWorkLimiter(o.clientWork, o.client)
	c := links.Config{
		Page: pages.File("index.html"), Embed: pages.File("embed.html"), Site: site.Content, Gzip: site.Gzip,
		Address: o.address(), Client: o.client, Limit: &o.newLinks, Work: work.do, OptionalWork: work.doIfAffordable,
		Failed: func(err error) { log.Error("a request failed", "error", err) },
	}
	if o.data != "" {
		if c.Store, err = filestore.Open(o.data, o.linkSpace, log); err != nil {
			return nil, fmt.Errorf("open the short links: %w", err)
		}
	}
	return links.New(c)
}

// openRooms starts the relay, and returns it with the handler of its pages. Without a data folder, rooms are in memory.
func (o *serveOptions) openRooms(pages *site.Site, sites func() []string, log *slog.Logger) (rooms *relay.Relay, h *roomhttp.Handler, err error) {
	c := relay.Config{Store: new(relay.Memory), Limits: o.limits, Origins: o.origins, Client: o.client, Log: log}
	if o.url != "" { // behind a proxy, requests may have another host than the site's origin
		c.Origins = append(c.Origins, o.url)
	}
	if o.data == "" {
		log.Warn("live rooms are only in memory and end with the server. Use -data to keep them")
	} else if c.Store, err = datadir.Open(filepath.Join(o.data, "rooms"), log); err != nil {
		return nil, nil, fmt.Errorf("open the rooms: %w", err)
	}
	if rooms, err = relay.New(c); err != nil {
		return nil, nil, err
	}
	h, err = roomhttp.New(roomhttp.Config{
		Rooms: rooms, Kept: o.data != "", Page: pages.File("index.html"), Origins: c.Origins, Sites: sites,
		Address: o.address(), Client: o.client, Limit: &o.newRooms,
		Guess: &visitor.Limit{Burst: 100, Every: 10 * time.Second}, GuessAll: &visitor.Limit{Burst: 2000, Every: time.Second},
	})
	return rooms, h, err
}
