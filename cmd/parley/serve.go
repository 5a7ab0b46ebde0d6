package main

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"parley/live/frame"
	"parley/live/room"
	"parley/server"
	"parley/server/site"
	"parley/server/site/dist"
)

const serveUsage = `Serves the site until it is stopped (Ctrl-C, SIGTERM). Tabs in live rooms reconnect after a restart.
Each flag has an environment variable, which it overrides: PARLEY_ROOM_IDLE sets -room-idle.
A client is an IPv4 address or an IPv6 /56 network, so a class behind one router is one client.
GOMEMLIMIT sets the memory limit. See docs/hosting.md for how to deploy it.
`

// serveOptions are the flags of parley serve.
type serveOptions struct {
	server.Config
	contentDir string
	logFormat  string
	logLevel   slog.Level
}

func (o *serveOptions) run(ctx context.Context, inv *invocation) error {
	if err := setFromEnvironment(inv.flags); err != nil {
		return wrongUsage(err)
	}
	flush := inv.queueTerminalOutput(o.logFormat)
	defer flush()

	o.WrapSite = func(pages *site.Site) (http.Handler, error) { return o.withLessons(ctx, pages, inv.stdout) }
	pages, err := dist.Site()
	if err != nil {
		return err
	}
	return o.Serve(ctx, pages, server.NewLog(inv.stderr, o.logFormat, o.logLevel), inv.stdout)
}

// newServeFlags sets the options to their defaults, and returns the flags that change them.
func newServeFlags(o *serveOptions) *pflag.FlagSet {
	const mib, million = 1 << 20, 1_000_000
	*o = serveOptions{Config: server.DefaultConfig(), logFormat: "text"}
	allRooms, room := &o.RelayLimits, &o.RelayLimits.Room

	f := newFlags("serve")
	textFlag(f, &o.Addr, "addr", checkAddress, "`HOST:PORT` to listen on; 0.0.0.0:8080 lets other devices connect")
	f.StringVar(&o.DataDir, "data", "", "`DIR` for short links and rooms; without it, short links are off and rooms are not saved")
	f.StringVar(&o.contentDir, "content", "", "`DIR` with your own lessons and questions; pages at localhost reload when a file changes")
	siteURLFlag(f, &o.SiteURL, "url", "public `URL` of the site, such as https://example.edu/parley, for links and their previews")
	f.BoolVar(&o.BehindProxy, "behind-proxy", false,
		"trust X-Forwarded-For and X-Forwarded-Proto; use only if all requests come through a proxy")
	f.StringVar(&o.CreateKey, "create-key", "", "`KEY` required to create a room; without it, anyone can create one")
	f.Func("origins", "comma-separated `LIST` of other sites that may use rooms and short links: https://a.example", o.setOrigins)
	textFlag(f, &o.MetricsAddr, "metrics", checkMetrics,
		"`WHERE` to serve Prometheus metrics: HOST:PORT, or a secret path such as /metrics-7f3a")
	textFlag(f, &o.logFormat, "log-format", checkLogFormat, "log `FORMAT` on standard error: text or json")
	f.TextVar(&o.logLevel, "log-level", slog.LevelInfo, "lowest `LEVEL` to log: debug (every request), info, warn or error")

	numberFlag(f, &o.RequestRate, "request-rate", 1, 1, million,
		"`NUMBER` of requests per second per client; each 128 KiB sent counts as one")
	numberFlag(f, &o.LinkSpaceBytes, "link-space", mib, 0, million,
		"`MiB` of disk for short links; one client may use a tenth; 0 allows no new ones")
	numberFlag(f, &allRooms.Rooms, "rooms", 1, 1, million, "maximum `NUMBER` of live rooms, including empty ones")
	numberFlag(f, &allRooms.RoomsPerClient, "client-rooms", 1, 1, million, "maximum `NUMBER` of rooms created by one client")
	numberFlag(f, &allRooms.Connections, "connections", 1, 1, million, "maximum `NUMBER` of tabs in all rooms")
	numberFlag(f, &allRooms.ConnsPerClient, "client-connections", 1, 1, million, "maximum `NUMBER` of tabs per client in all rooms")
	numberFlag(f, &allRooms.EffortPerSecond, "client-events", 1, 1, 100*million,
		"`NUMBER` of events per second that one client's rooms may simulate")
	numberFlag(f, &room.Members, "room-members", 1, 1, frame.MembersMax, "maximum `NUMBER` of members per room")
	durationFlag(f, &room.EmptyRetention, "room-idle", time.Minute, 10_000*time.Hour, "`TIME` after which an empty room is removed")
	return f
}

// setOrigins reads the value of -origins.
func (o *serveOptions) setOrigins(list string) (err error) {
	o.Origins = room.SplitOrigins(list)
	for i, origin := range o.Origins {
		// An address bar shows an origin with a final slash, but the Origin header has none.
		o.Origins[i] = cmp.Or(strings.TrimSuffix(origin, "/"), origin)
		err = cmp.Or(err, checkOrigin(o.Origins[i]))
	}
	return err
}

func checkLogFormat(s string) error {
	if s != "text" && s != "json" {
		return errors.New("must be text or json")
	}
	return nil
}

// simplePath matches a path with one segment.
var simplePath = regexp.MustCompile(`^/[\w-]+$`)

// reservedPaths are the simple paths that have a handler already.
var reservedPaths = []string{"/rooms", "/join", "/s", "/embed", "/oembed", "/healthz"}

// checkMetrics accepts HOST:PORT, or a path that no handler uses.
func checkMetrics(s string) error {
	switch {
	case s == "":
	case !strings.HasPrefix(s, "/"):
		return checkAddress(s)
	case !simplePath.MatchString(s) || slices.Contains(reservedPaths, s):
		return errors.New("must be an unused path: a / followed by letters, digits, - and _")
	}
	return nil
}
