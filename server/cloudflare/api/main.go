//go:build js

// Command api is the HTTP API on Cloudflare Workers. It has the handlers of the native server, with
// different storage. Each request starts its own instance, which ends after the response, so everything
// that has to last is in the Worker's bindings.
package main

import (
	"log"
	"net/http"
	"runtime/debug"
	"strings"
	"syscall/js"

	"github.com/syumai/workers"
	"github.com/syumai/workers/cloudflare"

	"parley/live/room"
	"parley/server/internal/client"
	"parley/server/links"
	"parley/server/links/kvstore"
	"parley/server/roomhttp"
	"parley/server/site"
)

// The names of the bindings and variables in wrangler.jsonc, of the secret, and of the variables in which gate.mjs
// passes two HTML pages.
const (
	bindingFiles      = "ASSETS"
	bindingLinks      = "LINKS"
	bindingLinkLimit  = "LINK_LIMIT"
	bindingWorkLimit  = "WORK_LIMIT"
	bindingLogLimit   = "LOG_LIMIT"
	bindingRooms      = "ROOMS"
	bindingRoomLimit  = "ROOM_LIMIT"
	variableURL       = "SITE_URL"
	variableOrigins   = "ORIGINS"
	variableNewLinks  = "NEW_LINKS"
	secretCreateKey   = "CREATE_KEY"
	variableIndexPage = "PAGE_INDEX"
	variableEmbedPage = "PAGE_EMBED"
)

func main() {
	log.SetFlags(0)
	h, err := newHandler()
	if err != nil {
		// An instance that exits before it serves would leave its request unanswered.
		logError(err)
		h = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, "The server could not start: "+err.Error(), http.StatusInternalServerError)
		})
	}
	workers.Serve(adaptToWorkers(h))
}

// newHandler returns the handler for all requests that worker.mjs passes on. worker.mjs has checked the settings.
func newHandler() (http.Handler, error) {
	namespace, err := kvstore.Workers(bindingLinks)
	if err != nil {
		return nil, err
	}
	origins := room.SplitOrigins(cloudflare.Getenv(variableOrigins))
	shortLinks, err := links.New(links.Config{
		Store: kvstore.Store{Namespace: namespace, OnError: logError}, ReadSiteFile: readSiteFile, OnError: logError,
		PlaygroundHTML: []byte(cloudflare.Getenv(variableIndexPage)), EmbedHTML: []byte(cloudflare.Getenv(variableEmbedPage)),
		Address: siteAddress(), Origins: origins, CreateLimit: rateLimit{bindingLinkLimit},
		LongWork: rateLimit{bindingWorkLimit}.runLimited, ShortWork: rateLimit{bindingWorkLimit}.runLimited,
		ReadOnly: js.Global().Call("String", cloudflare.GetBinding(variableNewLinks)).String() == "false", OnCreate: logLink,
	})
	if err != nil {
		return nil, err
	}
	roomPages, err := roomhttp.New(roomhttp.Config{
		Rooms: durableRooms{bindingRooms}, Persistent: true, Page: []byte(cloudflare.Getenv(variableIndexPage)),
		Address: siteAddress(), Origins: origins, CreateKey: createKey(), OnError: logError,
		CreateLimit: rateLimit{bindingRoomLimit}, GuessLimit: guessLimit{durableRooms{bindingRooms}},
	})
	if err != nil {
		return nil, err
	}
	refuseSockets := site.Route{Pattern: "/rooms/{id}/socket", Handler: roomhttp.RefuseSocket}
	return site.Handler(site.NotFound, shortLinks, roomPages, refuseSockets), nil
}

func logError(err error) { log.Print(err) }

// logLink is a links.Config.OnCreate. Each kind of line has its own rate, which all clients share.
func logLink(address, id string, status int) {
	limit := rateLimit{bindingLogLimit}
	if id != "" && limit.Take("created") == 0 {
		log.Printf("short link created id=%s client=%s", id, address)
	} else if id == "" && limit.Take("refused") == 0 {
		log.Printf("short link refused status=%d client=%s", status, address)
	}
}

// createKey returns the key that is needed to create a room, or "" if the secret is not set. Getenv would then
// return "<undefined>".
func createKey() string {
	secret := cloudflare.GetBinding(secretCreateKey)
	if secret.IsUndefined() {
		return ""
	}
	return js.Global().Call("String", secret).String()
}

// siteAddress returns the origin under which clients reach the site. adaptToWorkers sets X-Forwarded-Proto.
func siteAddress() client.Address {
	return client.Address{Origin: cloudflare.Getenv(variableURL), TrustsProxy: true}
}

// adaptToWorkers makes the requests of package workers look like those of net/http. Package workers splits the values of
// headers at commas, and has the host only in the URL. The returned handler also handles two cases that the
// package does not: a response to HEAD that has a Content-Length, and a panic.
func adaptToWorkers(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for name, parts := range r.Header {
			r.Header[name] = []string{strings.Join(parts, ",")}
		}
		r.Host = r.URL.Host
		r.Header.Set("X-Forwarded-Proto", r.URL.Scheme)
		if r.Body == nil {
			r.Body = http.NoBody
		}
		defer func() {
			if recovered := recover(); recovered != nil {
				log.Printf("%s %s: %v\n%s", r.Method, r.URL.Path, recovered, debug.Stack())
				http.Error(w, "The server hit an internal error. Try again.", http.StatusInternalServerError)
			}
		}()
		if r.Method == http.MethodHead {
			w = bodylessWriter{w}
			defer w.Header().Del("Content-Length") // there would have to be a body of that length
		}
		next.ServeHTTP(w, r)
	})
}

// bodylessWriter discards the body of a response.
type bodylessWriter struct{ http.ResponseWriter }

// Write writes nothing.
func (bodylessWriter) Write(b []byte) (int, error) { return len(b), nil }
