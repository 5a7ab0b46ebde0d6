package main

import (
	"encoding/json"
	"io"

	"go.etcd.io/raft/v3"
)

// logger is a TraceLogger. It writes the same lines as the one in the manual of etcd's raft, which uses zap.
type logger struct {
	out     *json.Encoder
	cluster *cluster
}

func newLogger(w io.Writer, c *cluster) logger { return logger{json.NewEncoder(w), c} }

func (l logger) TraceEvent(event *raft.TracingEvent) {
	unixSeconds := float64(l.cluster.now.UnixMicro()) / 1e6
	must(l.out.Encode(map[string]any{"ts": unixSeconds, "event": event}))
}
