package main

import (
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strings"
	"testing"
	"time"
)

// BenchmarkLongRun measures commands on the scripts in testdata/long. B/event is the most memory that the process holds
// meanwhile, garbage included, divided by the events of the run.
func BenchmarkLongRun(b *testing.B) {
	for _, name := range []string{"etcd", "kafka", "redis"} {
		file := filepath.Join("testdata", "long", name+".script")
		script, err := os.ReadFile(file)
		if err != nil {
			b.Fatal(err)
		}
		w, _ := playAlone(b, string(script))
		events := float64(w.EventCount())

		for _, command := range []string{"run -format story", "export -view timeline -format png"} {
			b.Run(name+"/"+strings.Fields(command)[0], func(b *testing.B) {
				defer debug.SetGCPercent(debug.SetGCPercent(gcPercent))
				var peak uint64
				for b.Loop() {
					peak = max(peak, peakMemory(func() {
						var stderr strings.Builder
						if status := runCommandLine(b.Context(), append(strings.Fields(command), file), nil, io.Discard, &stderr); status != statusOK {
							b.Fatal(status, stderr.String())
						}
					}))
				}
				b.ReportMetric(events, "events")
				b.ReportMetric(float64(peak)/events, "B/event")
			})
		}
	}
}

// peakMemory samples the memory that the runtime has taken from the system and not returned, while work runs.
func peakMemory(work func()) uint64 {
	runtime.GC()
	debug.FreeOSMemory()

	stop, result := make(chan struct{}), make(chan uint64, 1)
	go func() {
		samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
		var peak uint64
		for isOver := false; !isOver; {
			select {
			case <-stop:
				isOver = true
			case <-time.After(time.Millisecond):
			}
			metrics.Read(samples)
			peak = max(peak, samples[0].Value.Uint64()-samples[1].Value.Uint64())
		}
		result <- peak
	}()

	func() {
		defer close(stop)
		work()
	}()
	return <-result
}
