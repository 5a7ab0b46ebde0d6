package conformance_test

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"parley/internal/tier"
	"parley/live/frame"
	"parley/live/room"
	"parley/server/internal/client"
	"parley/server/internal/datadir"
	"parley/server/relay"
	"parley/server/relay/bot"
	"parley/server/relay/conformance"
	"parley/server/roomhttp"
	"parley/server/site"
)

// TestMain fails if anything still runs when all tests have ended.
func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const page = `<title>Parley</title><meta name="description" content="A playground">`

// start starts a native relay for a test, and returns the address of its site.
func start(t *testing.T, c relay.Config) (*relay.Relay, string) {
	t.Helper()
	return startWith(t, c, roomhttp.Config{})
}

// startWith is like start, with settings for the HTTP endpoints.
func startWith(t *testing.T, c relay.Config, endpoints roomhttp.Config) (*relay.Relay, string) {
	t.Helper()
	c.ClientAddress, c.Log = client.ByConnection, slog.New(slog.DiscardHandler)
	if c.Store == nil {
		c.Store = new(relay.Memory)
	}
	r, err := relay.New(c)
	if err != nil {
		t.Fatal(err)
	}
	endpoints.Rooms, endpoints.Page = r, []byte(page)
	d, err := roomhttp.New(endpoints)
	if err != nil {
		t.Fatal(err)
	}
	s := httptest.NewServer(site.Handler(http.NotFoundHandler(), r, d))
	t.Cleanup(func() {
		if err := r.Stop(context.Background()); err != nil {
			t.Error(err)
		}
		s.Close()
		http.DefaultClient.CloseIdleConnections()
	})
	return r, s.URL
}

// TestNative checks what the native relay does, under the race detector too. It is somewhat
// impatient here, so that nobody has to wait long for it; as it comes it is tested beside the
// program (package server). `make test-race` adds the slow cases.
func TestNative(t *testing.T) {
	_, url := start(t, relay.Config{Limits: limits(func(l *relay.Limits) {
		l.CloseTimeout, l.WriteTimeout, l.Room.PingInterval, l.Room.SilenceTimeout, l.Room.ProbeTimeout = 30*time.Second, 5*time.Second, 2*room.Second, 20*room.Second, 30*room.Second
		l.ConnsPerClient, l.EffortPerSecond = 10*l.ConnsPerClient, 10*l.EffortPerSecond // all cases come from one address
	})})
	conformance.Run(t, conformance.Relay{URL: url, Concurrent: true, Quick: !tier.Extended.Enabled()})
}

func TestNativeCreateKey(t *testing.T) {
	_, url := startWith(t, relay.Config{Limits: relay.DefaultLimits(), Origins: []string{conformance.TrustedOrigin}}, roomhttp.Config{
		CreateKey: conformance.CreateKey, Origins: []string{conformance.TrustedOrigin},
		CreateLimit: &client.Limit{Burst: 10, Every: time.Hour},
	})
	conformance.RunCreateKeyTests(t, conformance.Relay{URL: url})
}

func TestNativeJoin(t *testing.T) {
	_, url := startWith(t, relay.Config{Limits: relay.DefaultLimits()}, roomhttp.Config{
		Origins: []string{conformance.TrustedOrigin}, GuessLimit: &client.Limit{Burst: roomhttp.GuessBurst, Every: time.Hour},
	})
	conformance.RunJoinTests(t, conformance.Relay{URL: url, Client: http.DefaultClient})
}

// As soon as a change of access is confirmed, each of the room's two files has it.
func TestADamagedFileLetsNobodyIn(t *testing.T) {
	serve := func(dir string) string {
		store, err := datadir.OpenPairs(dir, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		_, url := start(t, relay.Config{Limits: relay.DefaultLimits(), Store: store})
		return url
	}
	dir := t.TempDir()
	url := serve(dir)
	created, err := bot.CreateRoom(http.DefaultClient, url, "nodes 3\n")
	if err != nil {
		t.Fatal(err)
	}
	join := func(url, token string) (*bot.Bot, frame.Room) {
		b := bot.Join(bot.Config{URL: url, Client: http.DefaultClient, Room: created.ID, Token: token})
		t.Cleanup(b.Leave)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		v, err := b.WaitUntil(ctx, func(v *bot.View) bool { return len(v.Room.Members) > 0 })
		if err != nil {
			t.Fatal(err)
		}
		return b, v.Room
	}
	owner, _ := join(url, created.Token)
	join(url, "")
	join(url, created.Token)
	sameRights := func(a, b frame.Member) bool { return a.Owner == b.Owner }
	for _, request := range []frame.Conduct{
		{Verb: frame.SetLocked, Value: 1}, {Verb: frame.Remove, Member: 2}, {Verb: frame.ChangeCode}, {Verb: frame.ReplaceOwnerKey},
	} {
		reply, err := owner.Ask(t.Context(), request)
		want, ok := reply.(frame.Room)
		if !ok {
			t.Fatal(reply, err)
		}
		for _, suffix := range []string{".even", ".odd"} {
			damaged := t.TempDir()
			if err := os.CopyFS(damaged, os.DirFS(dir)); err != nil {
				t.Fatal(err)
			}
			if err := os.Truncate(filepath.Join(damaged, created.ID+suffix), 20); err != nil {
				t.Fatal(err)
			}
			_, got := join(serve(damaged), owner.View().Joined.Token)
			if !got.Locked || !slices.EqualFunc(got.Members, want.Members, sameRights) || got.Code != want.Code {
				t.Errorf("after %+v and without the file %s, the room is %+v", request, suffix, got)
			}
		}
	}
}

func TestFailingStorageIsReported(t *testing.T) {
	dir := t.TempDir()
	store, err := datadir.OpenPairs(dir, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	_, url := start(t, relay.Config{Limits: relay.DefaultLimits(), Store: store})
	if err := os.Remove(dir); err != nil {
		t.Fatal(err)
	}
	if _, err := bot.CreateRoom(http.DefaultClient, url, "nodes 3\n"); err == nil || !strings.Contains(err.Error(), "cannot save rooms") {
		t.Errorf("creating a room: %v", err)
	}
	health, err := http.Get(url + "/healthz")
	if err != nil {
		t.Fatal(err)
	}
	defer health.Body.Close()
	if health.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("/healthz: %s", health.Status)
	}
}

// limits returns the default limits with a change.
func limits(change func(*relay.Limits)) relay.Limits {
	l := relay.DefaultLimits()
	change(&l)
	return l
}
