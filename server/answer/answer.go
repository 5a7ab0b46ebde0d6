// Package answer is what the server's handlers share: how they send a body (answer.go), refuse a request with a
// sentence (refusal.go), fill in a page (page.go), and receive a text (post.go). It needs only net/http, so the handlers
// also run on Cloudflare Workers.
package answer

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Send answers with a body that must not be cached. The body may have several pieces. Its type is JSON unless the
// caller has set Content-Type.
func Send(w http.ResponseWriter, r *http.Request, status int, body ...[]byte) {
	h, size := w.Header(), 0
	for _, piece := range body {
		size += len(piece)
	}
	h.Set("Content-Type", cmp.Or(h.Get("Content-Type"), JSON))
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Length", strconv.Itoa(size))
	w.WriteHeader(status)
	if r.Method == http.MethodHead {
		return
	}
	for _, piece := range body {
		_, _ = w.Write(piece) // an error means that the visitor has left
	}
}

// Media types.
const (
	HTML = "text/html; charset=utf-8"
	JSON = "application/json"
)

// taggedMax is the size of the largest body with an entity tag. A request for one byte costs the checksum of all of them.
const taggedMax = 128 << 10

// Serve answers with a body and its entity tag, or with 304 if the visitor has that body already. caching is the value
// of the Cache-Control header.
func Serve(w http.ResponseWriter, r *http.Request, mediaType string, body []byte, caching string) {
	w.Header().Set("Content-Type", mediaType)
	w.Header().Set("Cache-Control", caching)
	if len(body) <= taggedMax {
		// The tag only tells the versions of one address apart. A checksum does that, and costs far less than a hash.
		w.Header().Set("ETag", fmt.Sprintf(`"%x-%x"`, len(body), crc32.ChecksumIEEE(body)))
	}
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
}

// Accepts reports whether the Accept-Encoding header of a request lists an encoding with a weight above 0.
func Accepts(r *http.Request, encoding string) bool {
	for item := range strings.SplitSeq(strings.ReplaceAll(r.Header.Get("Accept-Encoding"), " ", ""), ",") {
		if name, weight, weighted := strings.Cut(item, ";q="); name == encoding {
			return !weighted || strings.Trim(weight, "0.") != ""
		}
	}
	return false
}

// Share lets the pages of other sites read an answer. The answer must be the same for all visitors.
func Share(h http.Header) {
	h.Set("Access-Control-Allow-Origin", "*")
	h.Set("Cross-Origin-Resource-Policy", "cross-origin")
}

// Object returns a value as JSON. It panics if the value cannot be encoded.
func Object(v any) []byte {
	b, err := json.Marshal(v) // escapes <, > and & too
	if err != nil {
		panic(err)
	}
	return append(b, '\n')
}
