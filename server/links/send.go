package links

import (
	"net/http"
	"slices"
	"time"

	"parley/server/internal/answer"
	"parley/server/internal/limit"
)

// An answer stays in memory until its visitor has read it, which may take minutes. So the bytes of large answers that
// are being sent are limited.
const (
	smallAnswerBytesMax = 64 << 10 // answers up to this size are not counted
	visitorBytesMax     = 8 << 20
	totalBytesMax       = 32 << 20
)

// compressedTypes are the media types that are sent with gzip.
var compressedTypes = []string{answer.HTML, answer.JSON, pictureTypes["svg"]}

// sendAnswer compresses an answer and calls answer.Serve, unless too many bytes of large answers are being sent.
func (h *Handler) sendAnswer(w http.ResponseWriter, r *http.Request, mediaType string, body []byte, cacheControl string) error {
	return h.whileSending(r, len(body), func() error {
		encoded, err := h.compressIfAccepted(w, r, mediaType, body)
		if err != nil {
			return err
		}
		answer.Serve(w, r, mediaType, encoded, cacheControl)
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
	if !answer.AcceptsEncoding(r, "gzip") {
		return body, nil
	}
	compress := func() {
		body = h.config.Gzip(body)
		w.Header().Set("Content-Encoding", "gzip")
	}
	if len(body) <= smallAnswerBytesMax {
		_ = h.config.ShortWork.do(r, compress) // after a refusal, the body is sent as it is
		return body, nil
	}
	err := h.config.LongWork.do(r, compress)
	return body, err
}

// whileSending calls send, which holds size bytes until the visitor has read them. It returns a refusal
// instead if too many bytes are in flight.
func (h *Handler) whileSending(r *http.Request, size int, send func() error) error {
	if size > smallAnswerBytesMax {
		receiver := limit.VisitorOf(h.config.ClientOf(r))
		if !h.bytesInFlight.TryAdd(receiver, size, visitorBytesMax, totalBytesMax) {
			return busyRefusal(time.Minute)
		}
		defer h.bytesInFlight.Add(receiver, -size)
	}
	return send()
}
