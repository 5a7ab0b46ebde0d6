package main

import (
	"bytes"
	"io"
	"log/slog"
	"sync"
	"time"

	"parley/server"
)

const (
	// queuedBytesMax bounds the output that waits for a terminal. It holds several thousand lines of the log.
	queuedBytesMax = 1 << 20
	// flushTimeout is how long a server that has stopped waits for its terminal.
	flushTimeout = 2 * time.Second
)

// queueTerminalOutput keeps a server from waiting for its terminal, which takes no output after Ctrl-S, or while text is
// selected in the classic console of Windows. Files and pipes are left alone, so they lose nothing. The caller must call
// flush before it returns.
func (inv *invocation) queueTerminalOutput(logFormat string) (flush func()) {
	log := server.NewLog(inv.stderr, logFormat, slog.LevelWarn) // whatever -log-level says
	queue := &terminalQueue{reportDropped: func(lines int) {
		log.Warn("dropped lines while the terminal was not accepting output", "lines", lines)
	}}

	// The queue bypasses stdout's checkedWriter, whose lock a held terminal would keep until the program ends.
	if terminal := terminalOf(inv.stdout); terminal != nil {
		inv.stdout = queuedWriter{queue, terminal}
	}
	if terminalOf(inv.stderr) != nil {
		inv.stderr = queuedWriter{queue, inv.stderr}
	}
	return queue.flush
}

// queuedWriter writes to out through a queue. Write never waits, and never fails.
type queuedWriter struct {
	queue *terminalQueue
	out   io.Writer
}

func (w queuedWriter) Write(b []byte) (int, error) {
	w.queue.add(queuedText{w.out, bytes.Clone(b)})
	return len(b), nil
}

type queuedText struct {
	out  io.Writer
	text []byte
}

// terminalQueue writes texts in the background. Standard output and standard error share one, so that their lines stay in order.
type terminalQueue struct {
	reportDropped func(lines int) // called at the place of the gap, once the terminal has taken everything before it

	mu           sync.Mutex
	texts        []queuedText
	size         int           // of texts, in bytes
	droppedLines int           // after the last of texts
	drained      chan struct{} // closed when drain ends; nil while it is not running
}

// add appends a text, or drops it if the queue is full.
func (q *terminalQueue) add(t queuedText) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.size >= queuedBytesMax {
		q.droppedLines += bytes.Count(t.text, []byte("\n"))
		return
	}

	q.texts = append(q.texts, t)
	q.size += len(t.text)
	if q.drained == nil {
		q.drained = make(chan struct{})
		go q.drain()
	}
}

// drain writes until the queue is empty.
func (q *terminalQueue) drain() {
	for {
		texts, droppedLines := q.take()
		if len(texts) == 0 {
			return
		}

		for _, t := range texts {
			_, _ = t.out.Write(t.text) // there is nowhere to report a failure
		}
		if droppedLines > 0 {
			q.reportDropped(droppedLines)
		}
	}
}

// take empties the queue. If it is empty already, drain must end.
func (q *terminalQueue) take() (texts []queuedText, droppedLines int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	texts, droppedLines = q.texts, q.droppedLines
	q.texts, q.size, q.droppedLines = nil, 0, 0

	if len(texts) == 0 {
		close(q.drained)
		q.drained = nil
	}
	return texts, droppedLines
}

// flush waits until everything is written, but for at most flushTimeout.
func (q *terminalQueue) flush() {
	q.mu.Lock()
	drained := q.drained
	q.mu.Unlock()
	if drained == nil {
		return
	}

	select {
	case <-drained:
	case <-time.After(flushTimeout):
	}
}
