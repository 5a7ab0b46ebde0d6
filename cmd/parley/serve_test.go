package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"parley/server/internal/visitor"
	"parley/server/site"
)

// TestEnvironment sets the variable of each flag of serve to a wrong value. The error names the variable. A flag on the
// command line has priority.
func TestEnvironment(t *testing.T) {
	newServeFlags(&serveOptions{}).VisitAll(func(f *flag.Flag) {
		if f.Name == "data" || f.Name == "lessons" { // any text can be a folder
			return
		}
		t.Run(f.Name, func(t *testing.T) {
			name := "PARLEY_" + strings.ToUpper(strings.ReplaceAll(f.Name, "-", "_"))
			t.Setenv(name, "-1")
			if r := parley(""); r.status != statusUsage || !strings.Contains(r.stderr, name) || strings.Contains(r.stderr, "-"+f.Name) {
				t.Errorf("%s=-1: %d, %q", name, r.status, r.stderr)
			}
			if r := parley("", "-"+f.Name+"=?"); r.status != statusUsage || !strings.Contains(r.stderr, "-"+f.Name) || strings.Contains(r.stderr, name) {
				t.Errorf("%s=-1 and the flag: %d, %q", name, r.status, r.stderr)
			}
		})
	})
	t.Setenv("PARLEY_ADDR", "127.0.0.1:1")
	t.Setenv("PARLEY_ROOMS", "7")
	t.Setenv("PARLEY_ROOM_MEMBERS", "")
	var o serveOptions
	flags := newServeFlags(&o)
	if err := flags.Parse([]string{"-rooms", "8"}); err != nil {
		t.Fatal(err)
	}
	if err := setFromEnvironment(flags); err != nil || o.Addr != "127.0.0.1:1" || o.RelayLimits.Rooms != 8 || o.RelayLimits.Room.Members != 100 {
		t.Errorf("%v, %+v", err, &o)
	}
}

// TestRequests asks for addresses, and reads what the log and the metrics say about the answers.
func TestRequests(t *testing.T) {
	var logged strings.Builder
	q := newMetricsHandler(func(io.Writer) {}, server.NewLog(&logged, "json", slog.LevelDebug))
	h := q.instrument(site.Handler(http.NotFoundHandler()))
	for _, path := range []string{"/healthz", "/healthz", "/secret"} {
		h.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", path, nil))
	}
	var metrics strings.Builder
	q.requestMetrics.WritePrometheus(&metrics)
	for _, want := range []string{
		`parley_http_requests_total{route="/healthz",code="200"} 2`, `parley_http_requests_total{route="/",code="404"} 1`,
		`parley_http_request_seconds_count{route="/healthz"} 2`,
	} {
		if !strings.Contains(metrics.String(), want) {
			t.Errorf("the metrics lack %s:\n%s", want, metrics.String())
		}
	}
	lines := json.NewDecoder(strings.NewReader(logged.String()))
	for _, want := range []int{200, 200, 404} {
		var line struct {
			Level  string
			Status int
		}
		if err := lines.Decode(&line); err != nil || line.Level != "DEBUG" || line.Status != want {
			t.Errorf("logged %+v (%v), want the status %d", line, err, want)
		}
	}
	if strings.Contains(logged.String()+metrics.String(), "secret") {
		t.Error("the address of a request is in the log or the metrics")
	}
}

// Endless refusals neither fill the disk with log lines nor hide errors.
func TestTheLogIsBounded(t *testing.T) {
	var logged strings.Builder
	log := server.NewLog(&logged, "text", slog.LevelInfo)
	for range 20_000 {
		log.Info("connection ended")
	}
	log.Debug("answered")
	log.Error("the disk is full")
	if n := strings.Count(logged.String(), "\n"); n <= 1000 || n > 2000 || !strings.HasSuffix(logged.String(), "disk is full\"\n") || strings.Contains(logged.String(), "answered") {
		t.Errorf("the log has %d lines", n)
	}
}

// Each flag sets its own limit, in the right unit.
func TestEachFlagSetsItsOwnLimit(t *testing.T) {
	var o serveOptions
	flags := newServeFlags(&o)
	all, room := &o.RelayLimits, &o.RelayLimits.Room
	for name, c := range map[string]struct {
		field *int
		unit  int
	}{
		"request-rate": {&o.RequestRate, 1}, "link-space": {&o.LinkSpaceBytes, 1 << 20}, "room-members": {&room.Members, 1},
		"rooms": {&all.Rooms, 1}, "client-rooms": {&all.RoomsPerVisitor, 1}, "client-events": {&all.EffortPerSecond, 1},
		"connections": {&all.Connections, 1}, "client-connections": {&all.ConnsPerVisitor, 1},
	} {
		if err := flags.Set(name, "7"); err != nil || *c.field != 7*c.unit {
			t.Errorf("-%s 7 sets %d, %v", name, *c.field, err)
		}
		*c.field = 0
	}
	err := flags.Parse(strings.Fields("-room-idle 1m -origins http://a,http://b"))
	if got := fmt.Sprint(time.Duration(room.EmptyRetention), o.Origins); err != nil || got != "1m0s [http://a http://b]" {
		t.Errorf("the flags set %s, %v", got, err)
	}
}

func TestHelpOfServeFitsOnTwoScreens(t *testing.T) {
	const linesMax, columnsMax = 48, 100
	lines := strings.Split(strings.TrimSuffix(parley("", "help", "serve").stdout, "\n"), "\n")
	if len(lines) < 10 || len(lines) > linesMax {
		t.Errorf("the help has %d lines", len(lines))
	}
	for _, line := range lines {
		if len(strings.Replace(line, "\t", "    ", 1)) > columnsMax { // the tab follows four spaces
			t.Errorf("this line is too long: %s", line)
		}
	}
}

func TestOnlyAProxyMayNameTheVisitor(t *testing.T) {
	r := httptest.NewRequest("GET", "/", nil)
	r.Header.Set("X-Forwarded-For", "203.0.113.7")
	for _, behindProxy := range []bool{false, true} {
		o := defaults()
		o.BehindProxy = behindProxy
		if named := o.visitorOf(r) == visitor.ClientByForwardedFor(r); named != behindProxy {
			t.Errorf("behind a proxy: %t; the visitor is %s", behindProxy, o.visitorOf(r))
		}
		if limited := o.newPublicServer(nil, slog.Default()).ConnState != nil; limited == behindProxy {
			t.Errorf("behind a proxy: %t; connections count for their own address: %t", behindProxy, limited)
		}
	}
}

// Pages at the site's own address may make rooms, although a proxy has changed the host. Only with a data folder are they told
// that rooms are kept.
func TestTheFlagsReachTheRooms(t *testing.T) {
	pages, err := site.New(fstest.MapFS{"index.html": {Data: []byte(`<title></title><meta name="description" content="">`)}})
	if err != nil {
		t.Fatal(err)
	}
	for _, data := range []string{"", t.TempDir()} {
		o := defaults()
		o.DataDir, o.SiteURL, o.Origins, o.RelayLimits.RoomsPerVisitor = data, "https://parley.example", []string{"https://friend.example"}, 2
		rooms, h, err := o.openRooms(pages, nil, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		created := fmt.Sprintf(`"kept":%t`, data != "")
		for _, c := range [][2]string{{"https://stranger.example", "not by another site"}, {o.SiteURL, created}, {"https://friend.example", o.SiteURL + "/r/"}, {o.SiteURL, "many rooms"}} {
			w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/rooms", strings.NewReader("nodes 1"))
			r.Header.Set("Origin", c[0])
			if site.Handler(pages, h).ServeHTTP(w, r); !strings.Contains(w.Body.String(), c[1]) {
				t.Errorf("a page of %s gets %s, want %s", c[0], w.Body, c[1])
			}
		}
		if err := rooms.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	}
}
