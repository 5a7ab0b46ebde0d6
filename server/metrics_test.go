package server

import (
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"parley/server/site"
)

// TestRequests asks for addresses, and reads what the log and the metrics say about the responses.
func TestRequests(t *testing.T) {
	var logged strings.Builder
	q := newMetricsHandler(func(io.Writer) {}, nil, NewLog(&logged, "json", slog.LevelDebug))
	h := q.instrument(site.Handler(http.NotFoundHandler()))
	for _, path := range []string{"/healthz", "/healthz", "/secret"} {
		h.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", path, nil))
	}
	var metrics strings.Builder
	q.requestMetrics.WritePrometheus(&metrics)
	for _, want := range []string{
		`parley_http_requests_total{route="/healthz",code="200"} 2`, `parley_http_requests_total{route="/",code="404"} 1`,
		`parley_http_request_seconds_count{route="/healthz"} 2`,
	} {
		if !strings.Contains(metrics.String(), want) {
			t.Errorf("the metrics lack %s:\n%s", want, metrics.String())
		}
	}
	lines := json.NewDecoder(strings.NewReader(logged.String()))
	for _, want := range []int{200, 200, 404} {
		var line struct {
			Level  string
			Status int
		}
		if err := lines.Decode(&line); err != nil || line.Level != "DEBUG" || line.Status != want {
			t.Errorf("logged %+v (%v), want the status %d", line, err, want)
		}
	}
	if strings.Contains(logged.String()+metrics.String(), "secret") {
		t.Error("the address of a request is in the log or the metrics")
	}
}

// Endless refusals neither fill the disk with log lines nor hide errors.
func TestTheLogIsBounded(t *testing.T) {
	var logged strings.Builder
	log := NewLog(&logged, "text", slog.LevelInfo)
	for range 20_000 {
		log.Info("connection ended")
	}
	log.Debug("answered")
	log.Error("the disk is full")
	if n := strings.Count(logged.String(), "\n"); n <= 1000 || n > 2000 || !strings.HasSuffix(logged.String(), "disk is full\"\n") || strings.Contains(logged.String(), "answered") {
		t.Errorf("the log has %d lines", n)
	}
}
