package server

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"

	"github.com/VictoriaMetrics/metrics"
	"github.com/felixge/httpsnoop"
)

// metricsHandler answers with the metrics of requests, of rooms, of links and of the program, for Prometheus.
type metricsHandler struct {
	requestMetrics   *metrics.Set
	writeRoomMetrics func(io.Writer)
	linkBytes        func() int
	log              *slog.Logger
}

func newMetricsHandler(writeRoomMetrics func(io.Writer), linkBytes func() int, log *slog.Logger) *metricsHandler {
	return &metricsHandler{metrics.NewSet(), writeRoomMetrics, linkBytes, log}
}

// ServeHTTP writes all metrics.
func (h *metricsHandler) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	h.writeRoomMetrics(w)
	metrics.WriteGaugeUint64(w, "parley_link_bytes", uint64(h.linkBytes()))
	h.requestMetrics.WritePrometheus(w)
	metrics.WriteProcessMetrics(w)
}

// latencyBuckets are the buckets for the time that a response takes, in seconds.
var latencyBuckets = []float64{0.001, 0.005, 0.02, 0.1, 0.5, 2, 10, 60}

// instrument returns a handler that counts and times the responses of next, and logs them with the level debug. It
// records the route, such as /s/{name}, and not the URL: a URL can hold a secret, and attackers can invent many URLs.
func (h *metricsHandler) instrument(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		m := httpsnoop.CaptureMetrics(next, w, r)
		route := strings.TrimPrefix(r.Pattern, "GET ")
		seconds := m.Duration.Seconds()
		if w.Header().Get("Sec-WebSocket-Accept") != "" { // httpsnoop reports no status below 200
			m.Code = http.StatusSwitchingProtocols
		}
		h.log.Debug("answered", "route", route, "status", m.Code, "seconds", seconds)
		h.requestMetrics.GetOrCreateCounter(fmt.Sprintf(`parley_http_requests_total{route=%q,code="%d"}`, route, m.Code)).Inc()
		histogramName := fmt.Sprintf("parley_http_request_seconds{route=%q}", route)
		h.requestMetrics.GetOrCreatePrometheusHistogramExt(histogramName, latencyBuckets).Update(seconds)
	})
}
