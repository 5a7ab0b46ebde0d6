package links

import (
	"net/http"
	"slices"
	"time"

	"parley/internal/limit"
	"parley/server/internal/respond"
)

// A response stays in memory until its client has read it, which may take minutes. So the bytes of large responses that
// are being sent are limited.
const (
	smallResponseBytesMax = 64 << 10 // answers up to this size are not counted
	clientBytesMax        = 8 << 20
	totalBytesMax         = 32 << 20
)

// cacheForADay is the longest that others may cache anything of a link, because the operator may remove it.
const cacheForADay = "public, max-age=86400"

// compressedTypes are the media types that are sent with gzip.
var compressedTypes = []string{respond.HTML, respond.JSON, pictureTypes["svg"]}

// sendResponse compresses a response and calls respond.Serve, unless too many bytes of large responses are being sent.
func (h *Handler) sendResponse(w http.ResponseWriter, r *http.Request, mediaType string, body []byte, cacheControl string) error {
	return h.whileSending(r, len(body), func() error {
		encoded, err := h.compressIfAccepted(w, r, mediaType, body)
		if err != nil {
			return err
		}
		respond.Serve(w, r, mediaType, encoded, cacheControl)
		return nil
	})
}

// compressIfAccepted returns the body to send, and sets the headers that describe its encoding. The whole body is
// compressed at once, because a compressor that waits for a slow reader would hold a megabyte.
func (h *Handler) compressIfAccepted(w http.ResponseWriter, r *http.Request, mediaType string, body []byte) ([]byte, error) {
	if h.config.Gzip == nil || !slices.Contains(compressedTypes, mediaType) {
		return body, nil
	}
	w.Header().Add("Vary", "Accept-Encoding")
	if !respond.AcceptsEncoding(r, "gzip") {
		return body, nil
	}
	compress := func() {
		body = h.config.Gzip(body)
		w.Header().Set("Content-Encoding", "gzip")
	}
	if len(body) <= smallResponseBytesMax {
		_ = h.config.ShortWork.do(r, compress) // after a refusal, the body is sent as it is
		return body, nil
	}
	err := h.config.LongWork.do(r, compress)
	return body, err
}

// whileSending calls send, which holds size bytes until the client has read them. It returns a refusal
// instead if too many bytes are in flight.
func (h *Handler) whileSending(r *http.Request, size int, send func() error) error {
	if size > smallResponseBytesMax {
		receiver := limit.ClientOf(h.config.ClientOf(r))
		if !h.bytesInFlight.TryAdd(receiver, size, clientBytesMax, totalBytesMax) {
			return busyRefusal(time.Minute)
		}
		defer h.bytesInFlight.Add(receiver, -size)
	}
	return send()
}
