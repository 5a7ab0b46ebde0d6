// Package respond has helpers for the server's HTTP handlers. They send a body (respond.go), refuse a request with an
// explanation (refusal.go), fill in a page (page.go), and receive a text (post.go). The package needs only net/http, so
// the handlers also run on Cloudflare Workers.
package respond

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
	size := 0
	for _, piece := range body {
		size += len(piece)
	}
	h := w.Header()
	h.Set("Content-Type", cmp.Or(h.Get("Content-Type"), JSON))
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Length", strconv.Itoa(size))
	w.WriteHeader(status)
	if r.Method == http.MethodHead {
		return
	}
	for _, piece := range body {
		_, _ = w.Write(piece) // an error means that the client has left
	}
}

// Media types.
const (
	HTML = "text/html; charset=utf-8"
	JSON = "application/json"
)

// etagBodyBytesMax is the size of the largest body that gets an ETag. There is a limit because even a range request for
// one byte computes the checksum of the whole body.
const etagBodyBytesMax = 128 << 10

// Serve answers with a body and its ETag, or with 304 if the client has that body already.
func Serve(w http.ResponseWriter, r *http.Request, mediaType string, body []byte, cacheControl string) {
	w.Header().Set("Content-Type", mediaType)
	w.Header().Set("Cache-Control", cacheControl)
	if len(body) <= etagBodyBytesMax {
		// The tag only has to distinguish the versions of one address. A checksum is enough, and cheaper than a hash.
		w.Header().Set("ETag", fmt.Sprintf(`"%x-%x"`, len(body), crc32.ChecksumIEEE(body)))
	}
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
}

// AcceptsEncoding reports whether the Accept-Encoding header of a request lists an encoding with a weight above 0.
func AcceptsEncoding(r *http.Request, encoding string) bool {
	for item := range strings.SplitSeq(strings.ReplaceAll(r.Header.Get("Accept-Encoding"), " ", ""), ",") {
		if name, weight, hasWeight := strings.Cut(item, ";q="); name == encoding {
			isWeightZero := hasWeight && strings.Trim(weight, "0.") == ""
			return !isWeightZero
		}
	}
	return false
}

// AllowAnyOrigin lets the pages of other sites read a response. The response must be the same for all clients.
func AllowAnyOrigin(h http.Header) {
	h.Set("Access-Control-Allow-Origin", "*")
	h.Set("Cross-Origin-Resource-Policy", "cross-origin")
}

// MustJSON returns a value as JSON. It panics if the value cannot be encoded.
func MustJSON(v any) []byte {
	b, err := json.Marshal(v) // escapes <, > and & too
	if err != nil {
		panic(err)
	}
	return append(b, '\n')
}
