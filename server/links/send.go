package links

import (
	"net/http"
	"slices"
	"time"

	"parley/server/answer"
	"parley/server/limit"
)

// An answer stays in memory until its visitor has read it, which may take minutes. So the bytes of large answers that
// are being sent are limited.
const (
	largeAnswer       = 64 << 10 // answers up to this size are not counted
	sendingPerVisitor = 8 << 20  // for one visitor
	sendingMax        = 32 << 20 // for all visitors together
	// sendingGuaranteed is what a visitor gets even if others have used up sendingMax. It is enough for pages, pictures and downloads.
	sendingGuaranteed = 512 << 10
)

// compressedTypes are the media types that are sent with gzip.
var compressedTypes = []string{answer.HTML, answer.JSON, pictureTypes["svg"]}

// serve compresses an answer and calls answer.Serve, unless too many bytes of large answers are being sent.
func (h *Handler) serve(w http.ResponseWriter, r *http.Request, mediaType string, body []byte, caching string) error {
	return h.whileSending(r, len(body), func() error {
		if h.c.Gzip != nil && slices.Contains(compressedTypes, mediaType) {
			w.Header().Add("Vary", "Accept-Encoding")
			// The whole answer is compressed first. A compressor that waits for a slow reader would hold a megabyte.
			compress := func() {
				body = h.c.Gzip(body)
				w.Header().Set("Content-Encoding", "gzip")
			}
			switch {
			case !answer.Accepts(r, "gzip"):
			case len(body) <= largeAnswer:
				h.c.OptionalWork(r, compress) // so a page never waits behind a picture
			default:
				if err := h.work(r, compress); err != nil {
					return err
				}
			}
		}
		answer.Serve(w, r, mediaType, body, caching)
		return nil
	})
}

// whileSending calls send, which holds size bytes until the visitor has read them. It refuses if too many are held.
func (h *Handler) whileSending(r *http.Request, size int, send func() error) error {
	if size > largeAnswer {
		to := limit.VisitorOf(h.c.Client(r))
		defer h.countSending(to, -size)
		if !h.countSending(to, size) {
			return busy(time.Minute)
		}
	}
	return send()
}

// countSending adds to the bytes that are on their way to a visitor, and reports whether they are within the limits.
func (h *Handler) countSending(to limit.Visitor, bytes int) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.sending.Add(to, bytes)
	own := h.sending.Of(to)
	return own <= sendingGuaranteed || own <= sendingPerVisitor && h.sending.Total() <= sendingMax
}
