package main

import (
	"fmt"
	"io"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/schollz/progressbar/v3"
)

// progressFunc shows how much of the work is done, from 0 to 1, next to a formatted text. An empty format erases the
// bar, which must happen before anything else is printed. It is safe for concurrent use, and cheap to call often.
type progressFunc func(done float64, format string, args ...any)

// newProgressBar returns a function that draws a bar on stderr, or does nothing if stderr is not a terminal.
func newProgressBar(stderr io.Writer) progressFunc {
	file := terminalOf(stderr) // stderr itself would escape the bar's carriage returns
	if file == nil {
		return func(float64, string, ...any) {}
	}

	// A line that wraps cannot be drawn over, so the bar leaves room for the percentage, the text and the echo of Ctrl-C.
	const barWidthMin, barWidthMax, textWidth = 5, 20, 48
	barWidth := barWidthMax
	if width := terminalWidth(file); width > 0 {
		barWidth = min(max(width-textWidth, barWidthMin), barWidthMax)
	}
	bar := progressbar.NewOptions(100, progressbar.OptionSetWriter(file), progressbar.OptionSetWidth(barWidth),
		progressbar.OptionSetPredictTime(false), progressbar.OptionShowDescriptionAtLineEnd())
	var (
		mu         sync.Mutex
		lastFormat string
		lastDrawn  time.Time
	)
	return func(done float64, format string, args ...any) {
		mu.Lock()
		defer mu.Unlock()
		// The library's own throttle could drop the only update of a long phase.
		if format == lastFormat && time.Since(lastDrawn) < 100*time.Millisecond {
			return
		}
		lastFormat, lastDrawn = format, time.Now()
		if format == "" {
			// On Windows, bar.Clear only moves the cursor.
			fmt.Fprintf(file, "\r%*s\r", utf8.RuneCountInString(bar.String())+len("^C"), "")
			return
		}
		_ = bar.Set(min(int(100*done), 99)) // A full bar is never drawn again.
		bar.Describe(fmt.Sprintf("%-32s", fmt.Sprintf(format, args...)))
	}
}
