package relay

import (
	"io"

	"github.com/VictoriaMetrics/metrics"
)

// relayMetrics holds the Prometheus metrics of a relay.
type relayMetrics struct {
	set *metrics.Set

	roomsCreated, roomsRestored            *metrics.Counter
	roomsEnded                             *metrics.Counter // rooms that ended permanently while they were awake
	roomsExpired                           *metrics.Counter // sleeping rooms removed because their time was over, or to make space
	roomsFailed                            *metrics.Counter // panics while a room was created or running
	roomsEvicted                           *metrics.Counter // rooms evicted because the relay was short of memory
	framesIn, framesOut, bytesIn, bytesOut *metrics.Counter
	storeDuration                          *metrics.PrometheusHistogram
}

func newRelayMetrics(r *Relay) *relayMetrics {
	set := metrics.NewSet()
	addSumGauge := func(name string, value func(*roomEntry) int) {
		set.NewGauge(name, func() (sum float64) {
			r.mu.Lock()
			defer r.mu.Unlock()
			for _, e := range r.rooms {
				sum += float64(value(e))
			}
			return sum
		})
	}

	addSumGauge("parley_rooms_kept", func(*roomEntry) int { return 1 })
	addSumGauge("parley_rooms_awake", func(e *roomEntry) int {
		if e.runner == nil {
			return 0
		}
		return 1
	})
	addSumGauge("parley_rooms_memory_bytes", func(e *roomEntry) int { return e.memoryBytes })
	addSumGauge("parley_connections", func(e *roomEntry) int { return e.connCount })
	addSumGauge("parley_events", func(e *roomEntry) int { return e.Events })

	storeBuckets := metrics.ExponentialBuckets(0.0005, 2, 14) // from 0.5 ms to about 4 s
	return &relayMetrics{
		set:           set,
		roomsCreated:  set.NewCounter("parley_rooms_created_total"),
		roomsRestored: set.NewCounter("parley_rooms_restored_total"),
		roomsEnded:    set.NewCounter("parley_rooms_ended_total"),
		roomsExpired:  set.NewCounter("parley_rooms_expired_total"),
		roomsFailed:   set.NewCounter("parley_rooms_failed_total"),
		roomsEvicted:  set.NewCounter("parley_rooms_shrunk_total"),
		framesIn:      set.NewCounter("parley_frames_received_total"),
		framesOut:     set.NewCounter("parley_frames_sent_total"),
		bytesIn:       set.NewCounter("parley_bytes_received_total"),
		bytesOut:      set.NewCounter("parley_bytes_sent_total"),
		storeDuration: set.NewPrometheusHistogramExt("parley_room_store_seconds", storeBuckets),
	}
}

// WriteMetrics writes the metrics of the relay in the text format of Prometheus.
func (r *Relay) WriteMetrics(w io.Writer) { r.metrics.set.WritePrometheus(w) }
