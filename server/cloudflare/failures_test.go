package cloudflare

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/tier"
	"parley/live/frame"
	"parley/live/room"
	"parley/server/relay/bot"
)

// faultyEntry wraps the Worker in bindings that fail. POST /faults/KIND?count=N&FLAG makes the next N calls of a kind throw
// an error with these flags. A kind is "kv", or the last segment of a path of room.mjs. With the flag late, a call takes
// effect before it throws. Locally, the Worker and its objects share one isolate, and so the table of faults.
const faultyEntry = `
import worker, {Room as RealRoom} from "./real.mjs";

const faults = {};

async function call(kind, work) {
    const fault = faults[kind];
    if (!(fault?.count > 0)) return work();
    fault.count--;
    if ("late" in fault) await work();
    const flags = {retryable: "retryable" in fault, overloaded: "overloaded" in fault};
    throw Object.assign(new Error(fault.message ?? "outage of " + kind), flags);
}

const withFaults = (env) => ({
    ...env,
    LINKS: {get: (...args) => env.LINKS.get(...args), put: (...args) => call("kv", () => env.LINKS.put(...args))},
    ROOMS: {
        idFromName: (name) => env.ROOMS.idFromName(name),
        get: (id) => ({
            fetch: (request, init) =>
                call((request.url ?? request).split("/").pop(), () => env.ROOMS.get(id).fetch(request, init)),
        }),
    },
});

export class Room extends RealRoom {
    constructor(ctx, env) {
        super(ctx, env);
        this.env = withFaults(env);
    }
}

export default {
    fetch(request, env, ctx) {
        const {pathname, searchParams} = new URL(request.url);
        if (!pathname.startsWith("/faults/")) return worker.fetch(request, withFaults(env), ctx);
        faults[pathname.split("/").pop()] = Object.fromEntries(searchParams);
        return new Response();
    },
};
`

// startFaulty starts a Worker with faultyEntry, and returns a function that plans a fault.
func startFaulty(t *testing.T) (l *Local, fail func(fault string)) {
	t.Helper()
	build := copyOfBuild(t)
	entry := filepath.Join(build, "worker.mjs")
	if err := os.Rename(entry, filepath.Join(build, "real.mjs")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(entry, []byte(faultyEntry), 0o644); err != nil {
		t.Fatal(err)
	}

	l = own(t, build)
	return l, func(fault string) { expectAnswer(t, "POST", l.URL+"/faults/"+fault, "", 200, "") }
}

// joinAddress creates a room, and returns the address at which its first code is looked up.
func joinAddress(t *testing.T, l *Local) string {
	t.Helper()
	made, err := bot.CreateRoom(&http.Client{Transport: newcomer()}, l.URL, "nodes 3\n")
	if err != nil {
		t.Fatal(err)
	}
	return l.URL + "/join?code=" + frame.Code(made.ID)
}

// awaitRedirect waits until a code leads to its room. It asks seldom enough to stay within the limit on wrong codes.
func awaitRedirect(t *testing.T, address string) {
	t.Helper()
	for range 40 {
		if r, _ := ask(t, "GET", address, ""); r.StatusCode == http.StatusSeeOther {
			return
		}
		time.Sleep(time.Second / 2)
	}
	t.Fatal("the code does not lead to its room")
}

func TestExtendedFailuresAreLogged(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	l, fail := startFaulty(t)
	join := joinAddress(t, l)
	awaitRedirect(t, join)

	for _, c := range []struct{ kind, method, address, body, says string }{
		{"kv", "POST", l.URL + "/s", recording(t), "failed to store the link"},
		{"create", "POST", l.URL + "/rooms", "nodes 3\n", "Try again."},
		{"about", "GET", l.URL + "/r/" + room.NewID(), "", "Try again."},
		{"guesses", "GET", join, "", "Try again."},
		{"code", "GET", join, "", "Try again."},
	} {
		fail(c.kind + "?count=1")
		expectAnswer(t, c.method, c.address, c.body, 500, c.says)
		if !t.Failed() {
			awaitLog(t, l, "outage of "+c.kind)
		}
	}

	fail("kv?count=1&message=limit+exceeded+for+the+day")
	expectAnswer(t, "POST", l.URL+"/s", recording(t), 507, "no space")
	awaitLog(t, l, "limit exceeded for the day")

	fail("socket?count=1")
	if got := closureOf(t, l, room.NewID(), l.URL); got.Reason != room.CloseRestart.Reason {
		t.Errorf("a socket is closed with %v", got)
	}
	awaitLog(t, l, "outage of socket")
}

func TestExtendedRetryableErrorsAreRetried(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	l, fail := startFaulty(t)

	// The room keeps its first code, though both it and the code were stored by calls that seemed to fail.
	fail("create?count=2&retryable&late")
	fail("code?count=1&retryable&late")
	join := joinAddress(t, l)
	awaitLog(t, l, "outage of code")
	awaitRedirect(t, join)

	for fault, status := range map[string]int{"count=2&retryable": 303, "count=3&retryable": 500, "count=1&retryable&overloaded": 500} {
		fail("guesses?" + fault)
		expectAnswer(t, "GET", join, "", status, "")
	}

	fail("socket?count=2&retryable")
	if got := closureOf(t, l, room.NewID(), l.URL); got.Reason != room.CloseNoRoom.Reason {
		t.Errorf("the socket of an unknown room is closed with %v", got)
	}
}

// Nobody is in the room, so only its own timer can register the code again.
func TestExtendedACodeIsRegisteredAfterAnOutage(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	l, fail := startFaulty(t)

	fail("code?count=1000")
	join := joinAddress(t, l)
	awaitLog(t, l, "outage of code")
	fail("code?count=0")

	awaitRedirect(t, join)
	if !strings.Contains(l.Log(), "register the code of room") {
		t.Error("the log does not say what failed")
	}
}
