package server

import (
	"context"
	"io"
	"log/slog"
	"time"

	"parley/server/internal/client"
)

// NewLog returns the log of the server. The format is text or json.
func NewLog(w io.Writer, format string, level slog.Level) *slog.Logger {
	options := &slog.HandlerOptions{Level: level}
	var h slog.Handler = slog.NewTextHandler(w, options)
	if format == "json" {
		h = slog.NewJSONHandler(w, options)
	}
	return slog.New(rateLimitedLog{h, &client.Limit{Burst: 1000, Every: time.Second}})
}

// newLinkLog returns a links.Config.OnCreate that logs. Refusals cost a client nothing, so they have a rate of their own,
// which is too low for them to crowd out other lines.
func newLinkLog(log *slog.Logger) func(address, id string, status int) {
	refusals := &client.Limit{Burst: 60, Every: 10 * time.Second}
	return func(address, id string, status int) {
		if id != "" {
			log.Info("short link created", "id", id, "client", address)
		} else if refusals.Take("") == 0 {
			log.Info("short link refused", "status", status, "client", address)
		}
	}
}

// rateLimitedLog drops lines when there are too many, so that attackers cannot fill the disk. Each level has its own
// rate, so a flood of warnings hides no errors. The level debug has no limit.
type rateLimitedLog struct {
	slog.Handler
	limitByLevel *client.Limit
}

// Handle writes or drops a line.
func (l rateLimitedLog) Handle(ctx context.Context, r slog.Record) error {
	if r.Level > slog.LevelDebug && l.limitByLevel.Take(r.Level.String()) > 0 {
		return nil
	}
	return l.Handler.Handle(ctx, r)
}
