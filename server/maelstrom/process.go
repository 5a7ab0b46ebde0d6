package maelstrom

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"sync/atomic"
	"time"
)

// Bounds of one process.
const (
	lineMax       = 4 << 20 // bytes of a line
	inboxMax      = 4096    // lines that it has not read
	inboxBytesMax = 4 * lineMax
)

// logMax bounds the bytes in the log of a node. It is a variable for tests.
var logMax = 64 << 20

var errLongLine = errors.New("the line is too long")

// output is a line that a process has written, or the reason why it writes no more.
type output struct {
	node *node
	line []byte
	err  error
}

// process is a running program together with the processes that it starts.
type process struct {
	id         int
	inbox      chan []byte
	inboxBytes atomic.Int64
	cancel     context.CancelFunc
	gone       chan struct{} // is closed when the process has ended
}

// startProcess starts the program of a node. The process sends no more output to the channel after ctx has ended or kill was called.
func startProcess(ctx context.Context, command []string, n *node, to chan<- output) (*process, error) {
	ctx, cancel := context.WithCancel(ctx)
	report := func(line []byte, err error) {
		select {
		case to <- output{n, line, err}:
		case <-ctx.Done():
		}
	}
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.SysProcAttr = groupAttributes()
	cmd.Cancel = func() error { return killGroup(cmd.Process.Pid) }
	cmd.WaitDelay = time.Second // Child processes may keep the pipes open.
	cmd.Stdout, cmd.Stderr = &lineWriter{report: report}, n.log
	stdin, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		cancel()
		return nil, err
	}
	p := &process{id: cmd.Process.Pid, inbox: make(chan []byte, inboxMax), cancel: cancel, gone: make(chan struct{})}
	go p.feed(stdin)
	go func() {
		defer close(p.gone)
		_ = cmd.Wait() // ProcessState has the same information, also for exit status 0.
		killOrphans(p.id)
		report(nil, errors.New(cmd.ProcessState.String()))
	}()
	return p, nil
}

// offer puts a line into the inbox, unless that is full. It never waits.
func (p *process) offer(line []byte) bool {
	if len(p.inbox) == inboxMax || p.inboxBytes.Load() > inboxBytesMax {
		return false
	}
	p.inboxBytes.Add(int64(len(line)))
	p.inbox <- line
	return true
}

// feed writes the inbox to the standard input, until the inbox or the pipe is closed.
func (p *process) feed(stdin io.Writer) {
	for line := range p.inbox {
		if _, err := stdin.Write(line); err != nil {
			return
		}
		p.inboxBytes.Add(-int64(len(line)))
	}
}

// kill ends the process and its children, and waits for it.
func (p *process) kill() {
	p.cancel()
	close(p.inbox)
	<-p.gone
}

// lineWriter reports each line that is written to it, with its line break.
type lineWriter struct {
	report func([]byte, error)
	line   []byte // the part that has no line break yet
}

func (w *lineWriter) Write(b []byte) (int, error) {
	for part := range bytes.Lines(b) {
		if len(w.line)+len(part) > lineMax {
			w.report(nil, errLongLine)
			return 0, errLongLine
		}
		w.line = append(w.line, part...)
		if bytes.HasSuffix(part, []byte{'\n'}) {
			w.report(w.line, nil)
			w.line = nil
		}
	}
	return len(b), nil
}

// logFile keeps the first logMax bytes of a node's standard error. Writing never fails, so that the node keeps running.
type logFile struct {
	file *os.File
	size int
}

func (l *logFile) Write(b []byte) (int, error) {
	if l.size == logMax {
		return len(b), nil
	}
	kept := b[:min(len(b), logMax-l.size)]
	l.size += len(kept)
	_, _ = l.file.Write(kept)
	if l.size == logMax {
		_, _ = l.file.WriteString("\nparley: this log is full, and the rest is left out. Let the node log less.\n")
	}
	return len(b), nil
}
