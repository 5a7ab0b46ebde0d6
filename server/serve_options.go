package main

import (
	"cmp"
	"errors"
	"flag"
	"log/slog"
	"net/http"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"parley/consensus/frame"
	"parley/server/relay"
	"parley/server/site"
	"parley/server/visitor"
)

const serveUsage = `usage: parley [serve] [flags]

Serves the site until you stop it (Ctrl-C, SIGTERM). Then it stores the live rooms and finishes the
answers that it has begun. The tabs of a room reconnect when the server is back.

With -addr 0.0.0.0:8080, others in the same network can open the site, too.

The limits protect the server from strangers. A visitor is an IPv4 address or an IPv6 network, so a
class behind one router counts as one visitor. SECURITY.md says what each limit protects.

Each flag can also be set by a variable of the environment: PARLEY_ADDR stands for -addr, and
PARLEY_ROOM_IDLE for -room-idle. If both are set, the flag counts. For -behind-proxy the value is true.
`

// serveOptions are the flags of parley serve.
type serveOptions struct {
	addr, siteURL, metricsAddr string
	dataDir, lessonsDir        string // folders, or ""
	origins                    []string
	behindProxy                bool
	logFormat                  string
	logLevel                   slog.Level

	memoryBytes                int64         // GOMEMLIMIT
	httpConnectionsMax         int           // per visitor
	requestRate                int           // per visitor and second
	cpuTimePerMinute           time.Duration // processor time for each visitor in a minute
	linkSpaceBytes             int
	newLinkLimit, newRoomLimit visitor.Limit
	relayLimits                relay.Limits

	// Other commands that serve the site set these.
	extraParts []site.Part      // handlers for further URLs
	localOnly  bool             // answer only requests for this machine, see refuseOtherHosts
	printURL   func(url string) // prints the site's URL; if nil, the default message is printed
}

// newServeFlags sets the options to their defaults, and returns the flags that change them.
func newServeFlags(o *serveOptions) *flag.FlagSet {
	const kib, mib, million, day = 1 << 10, 1 << 20, 1_000_000, 24 * time.Hour
	*o = serveOptions{
		addr: "localhost:8080", logFormat: "text",
		httpConnectionsMax: 300, requestRate: 200, cpuTimePerMinute: 5 * time.Second, linkSpaceBytes: 1024 * mib,
		newLinkLimit: visitor.Limit{Burst: 20, Every: 30 * time.Second},
		newRoomLimit: visitor.Limit{Burst: 40, Every: 30 * time.Second},
		memoryBytes:  debug.SetMemoryLimit(-1), // -1 only reads the limit
	}
	o.relayLimits = relay.DefaultLimits().FitToMemory(o.memoryBytes)
	allRooms, room := &o.relayLimits, &o.relayLimits.Room

	f := newFlags("serve")
	textFlag(f, &o.addr, "addr", checkAddress, "`HOST:PORT` to listen on; port 0 stands for any free port")
	f.StringVar(&o.dataDir, "data", "",
		"`DIR` for short links and live rooms; made if it is missing. "+
			"Without it there are no short links, and live rooms end with the server")
	f.StringVar(&o.lessonsDir, "lessons", "",
		"`DIR` with lessons that you are writing. The page shows them, and reloads when a file changes")
	textFlag(f, &o.siteURL, "url", checkOrigin,
		"`URL` of the site for visitors, such as https://parley.example. Links to the site begin with it. "+
			"Without it they begin with the address that the visitor asked for, and some chats show no pictures of lessons")
	f.BoolVar(&o.behindProxy, "behind-proxy", false,
		"all requests come through a reverse proxy, so that X-Forwarded-For and X-Forwarded-Proto can be trusted")
	f.Func("origins", "`LIST` of other sites whose pages may use the rooms of this server, "+
		"with commas: https://a.example,https://b.example", o.setOrigins)
	textFlag(f, &o.metricsAddr, "metrics", checkMetrics,
		"`WHERE` Prometheus finds the metrics of requests, live rooms and the program: "+
			"HOST:PORT of their own, such as localhost:9090 (the path is /metrics), or a secret path of the site, "+
			"such as /metrics-7f3a. Without it there are none")
	textFlag(f, &o.logFormat, "log-format", checkLogFormat, "`FORMAT` of the log, which goes to standard error: text or json")
	f.TextVar(&o.logLevel, "log-level", slog.LevelInfo,
		"lowest `LEVEL` that is logged: debug, info, warn or error. With debug, each request is logged")

	numberFlag(f, &o.httpConnectionsMax, "http-connections", 1, million,
		"largest `NUMBER` of connections of one visitor, without those to rooms. "+
			"With -behind-proxy, only those with a request count")
	numberFlag(f, &o.requestRate, "request-rate", 1, million,
		"`NUMBER` of requests that a visitor may make each second on average. Each 128 KiB of an answer count as another one")
	durationFlag(f, &o.cpuTimePerMinute, "client-work", 100*time.Millisecond, time.Minute,
		"processor `TIME` a minute for the links and pictures of one visitor")
	numberFlag(f, &o.newLinkLimit.Burst, "link-burst", 1, 10_000,
		"largest `NUMBER` of short links that a visitor may make at once")
	durationFlag(f, &o.newLinkLimit.Every, "link-every", time.Nanosecond, day,
		"`TIME` after which such a visitor may make another one")
	numberFlag(f, &o.linkSpaceBytes, "link-space", mib, million,
		"`MiB` for all short links. When they are used up, new links replace old ones")

	numberFlag(f, &o.newRoomLimit.Burst, "room-burst", 1, 10_000, "largest `NUMBER` of rooms that a visitor may make at once")
	durationFlag(f, &o.newRoomLimit.Every, "room-every", time.Nanosecond, day,
		"`TIME` after which such a visitor may make another one")
	numberFlag(f, &allRooms.Rooms, "rooms", 1, million, "largest `NUMBER` of live rooms, including empty ones")
	numberFlag(f, &allRooms.RoomsPerVisitor, "client-rooms", 1, million, "largest `NUMBER` of rooms of one visitor")
	numberFlag(f, &allRooms.RoomsMemoryBytes, "rooms-memory", mib, million,
		"`MiB` of memory for all rooms that are not empty. The rooms of one visitor may take a quarter of it")
	numberFlag(f, &allRooms.Connections, "connections", 1, million, "largest `NUMBER` of connections to rooms")
	numberFlag(f, &allRooms.ConnsPerVisitor, "client-connections", 1, million,
		"largest `NUMBER` of connections of one visitor to rooms")

	numberFlag(f, &room.Members, "room-members", 1, frame.MembersMax, "largest `NUMBER` of members of a room")
	numberFlag(f, &room.ConnsPerVisitor, "room-client", 1, 2*frame.MembersMax,
		"largest `NUMBER` of connections of one visitor to one room")
	numberFlag(f, &room.MemoryBytes, "room-memory", mib, million, "`MiB` of memory at which the run of a room ends")
	numberFlag(f, &room.FramesPerSecond, "frame-rate", 1, 100_000,
		"`NUMBER` of messages that a connection may send each second on average")
	numberFlag(f, &room.BytesPerSecond, "byte-rate", kib, million, "`KiB` that a connection may send each second on average")
	durationFlag(f, &room.EmptyRetention, "room-idle", time.Minute, 10_000*time.Hour,
		"`TIME` after which an empty room is removed")
	durationFlag(f, &room.UnusedRetention, "room-enter", time.Second, day,
		"`TIME` after which a new room is removed that nobody has entered")
	return f
}

// setOrigins reads the value of -origins.
func (o *serveOptions) setOrigins(list string) (err error) {
	o.origins = strings.Fields(strings.ReplaceAll(list, ",", " "))
	for _, origin := range o.origins {
		err = cmp.Or(err, checkOrigin(origin))
	}
	return err
}

func checkLogFormat(s string) error {
	if s != "text" && s != "json" {
		return errors.New("it is text or json")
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
		return errors.New("it is not a free path: it needs a / and then letters, digits, - and _")
	}
	return nil
}

// siteAddress returns the origin under which visitors reach the site.
func (o *serveOptions) siteAddress() visitor.Address {
	return visitor.Address{Origin: o.siteURL, TrustsProxy: o.behindProxy}
}

// visitorOf returns the address of the visitor who sent a request.
func (o *serveOptions) visitorOf(r *http.Request) string {
	if o.behindProxy {
		return visitor.ClientByForwardedFor(r)
	}
	return visitor.ClientByConnection(r)
}
