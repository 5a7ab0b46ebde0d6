//go:build js

// Command api is the HTTP API on Cloudflare Workers. It has the handlers of the native server, and
// other stores. Each request starts its own instance, which ends after the answer, so everything
// that has to last is in the Worker's bindings.
package main

import (
	"log"
	"net/http"
	"os"
	"runtime/debug"
	"strings"

	"github.com/syumai/workers"
	"github.com/syumai/workers/cloudflare"

	"parley/server/links"
	"parley/server/links/kvstore"
	"parley/server/roomhttp"
	"parley/server/site"
	"parley/server/visitor"
)

// The names of the bindings and variables in wrangler.jsonc, and of the pages that worker.mjs
// adds to them.
const (
	bindingFiles     = "ASSETS"
	bindingLinks     = "LINKS"
	bindingLinkLimit = "LINK_LIMIT"
	bindingWorkLimit = "WORK_LIMIT"
	bindingRooms     = "ROOMS"
	bindingRoomLimit = "ROOM_LIMIT"
	bindingJoinLimit = "JOIN_LIMIT"
	variableURL      = "SITE_URL"
	variableOrigins  = "ORIGINS"
	pageIndex        = "PAGE_INDEX"
	pageEmbed        = "PAGE_EMBED"
)

func main() {
	log.SetFlags(0)
	h, err := handler()
	if err != nil {
		log.Print(err)
		os.Exit(1)
	}
	workers.Serve(adapt(h))
}

// handler returns the handler for all requests that worker.mjs passes on.
func handler() (http.Handler, error) {
	namespace, err := kvstore.Workers(bindingLinks)
	if err != nil {
		return nil, err
	}
	shortLinks, err := links.New(links.Config{
		Store: kvstore.Store{Namespace: namespace}, Site: siteFile,
		Page: []byte(cloudflare.Getenv(pageIndex)), Embed: []byte(cloudflare.Getenv(pageEmbed)),
		Address: address(),
		Limit:   rateLimit{bindingLinkLimit},
		Work:    rateLimit{bindingWorkLimit}.work,
	})
	if err != nil {
		return nil, err
	}
	origins := strings.Fields(strings.ReplaceAll(cloudflare.Getenv(variableOrigins), ",", " "))
	roomPages, err := roomhttp.New(roomhttp.Config{
		Rooms: rooms{bindingRooms}, Kept: true, Page: []byte(cloudflare.Getenv(pageIndex)),
		Address: address(), Origins: origins, Limit: rateLimit{bindingRoomLimit}, Guess: rateLimit{bindingJoinLimit},
	})
	if err != nil {
		return nil, err
	}
	return site.Handler(site.NotFound, shortLinks, roomPages, site.Route{Pattern: "/rooms/{id}/socket", Handler: roomhttp.RefuseSocket}), nil
}

// address returns the origin under which visitors reach the site. adapt sets X-Forwarded-Proto.
func address() visitor.Address {
	return visitor.Address{Origin: cloudflare.Getenv(variableURL), Forwarded: true}
}

// adapt corrects what the library does to a request: it splits the values of headers at commas, and leaves the host in
// the address. It also handles two cases that the library cannot: an answer to HEAD that has a Content-Length, and a
// panic.
func adapt(next http.Handler) http.Handler {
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
			if why := recover(); why != nil {
				log.Printf("%s %s: %v\n%s", r.Method, r.URL.Path, why, debug.Stack())
				http.Error(w, "The server could not answer, because of a fault in it. Try again.", http.StatusInternalServerError)
			}
		}()
		if r.Method == http.MethodHead {
			w = headOnly{w}
			defer w.Header().Del("Content-Length") // there would have to be a body of that length
		}
		next.ServeHTTP(w, r)
	})
}

// headOnly is an answer without its body.
type headOnly struct{ http.ResponseWriter }

// Write writes nothing.
func (headOnly) Write(b []byte) (int, error) { return len(b), nil }
