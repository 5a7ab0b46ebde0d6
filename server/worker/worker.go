// Package worker starts the Worker on this machine, for tests and measurements. It runs the folder that `make worker`
// builds on workerd, the runtime of Cloudflare. The sources of the Worker are beside this file: worker.mjs routes
// requests, api/ is the HTTP API, room/ and room.mjs are the live rooms, and wrangler.jsonc has the bindings.
package worker

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// ErrNotBuilt says that there is nothing to start.
var ErrNotBuilt = errors.New("the Worker is not built: `make worker` does it, with npm")

// Local is a Worker that runs on this machine.
type Local struct {
	URL string // http://127.0.0.1:PORT, without a slash at its end

	cmd     *exec.Cmd
	input   io.Closer
	logFile string
	killed  bool
	ended   chan struct{}
	err     error // the result of cmd; set before ended is closed
}

// Options say how a Worker is started.
type Options struct {
	Folder  string // the folder that `make worker` has built
	Address string // HOST:PORT; "" for any port of 127.0.0.1
	Data    string // the folder for what it keeps, and for its log
}

// How long the Worker may take to start and to stop.
const (
	startMax = 2 * time.Minute
	stopMax  = 20 * time.Second
)

// readyPrefix begins the line in which the Worker prints its address.
const readyPrefix = "Parley is at "

// Start starts a Worker, and returns when it answers. The error is ErrNotBuilt if the folder has no built Worker.
func Start(o Options) (*Local, error) {
	for _, need := range []string{"local.mjs", "api/app.wasm", "node_modules/wrangler/package.json"} {
		if _, err := os.Stat(filepath.Join(o.Folder, filepath.FromSlash(need))); err != nil {
			return nil, ErrNotBuilt
		}
	}
	data, err := filepath.Abs(o.Data)
	if err = errors.Join(err, os.MkdirAll(data, 0o755)); err != nil {
		return nil, err
	}
	log, err := os.CreateTemp(data, "log")
	if err != nil {
		return nil, err
	}
	l := &Local{logFile: log.Name(), ended: make(chan struct{})}
	l.cmd = exec.Command("node", "local.mjs", "--address", cmp.Or(o.Address, "127.0.0.1:0"), "--data", data, "--until-eof")
	l.cmd.Dir, l.cmd.Stderr = o.Folder, log
	if l.input, err = l.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	output, err := l.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := l.cmd.Start(); err != nil {
		return nil, fmt.Errorf("start the Worker with node: %w", err)
	}
	address := make(chan string, 1)
	go l.follow(output, log, address)
	select {
	case l.URL = <-address:
		return l, nil
	case <-l.ended:
		return nil, fmt.Errorf("the Worker did not start: %w\n%s", l.err, l.Log())
	case <-time.After(startMax):
		return nil, errors.Join(fmt.Errorf("the Worker did not start within %s\n%s", startMax, l.Log()), l.Stop())
	}
}

// follow copies the output of the Worker to the log until the Worker ends. It sends the Worker's URL to address.
func (l *Local) follow(output io.Reader, log *os.File, address chan<- string) {
	lines := bufio.NewScanner(output)
	for lines.Scan() {
		if rest, ok := strings.CutPrefix(lines.Text(), readyPrefix); ok {
			url, _, _ := strings.Cut(rest, " ")
			address <- strings.TrimSuffix(url, "/")
			continue
		}
		fmt.Fprintln(log, lines.Text())
	}
	l.err = errors.Join(l.cmd.Wait(), log.Close())
	close(l.ended)
}

// Stop stops the Worker and all its processes.
func (l *Local) Stop() error {
	_ = l.input.Close() // it stops when its input ends
	select {
	case <-l.ended:
		if l.killed {
			return nil
		}
		return l.err
	case <-time.After(stopMax):
		return errors.Join(fmt.Errorf("the Worker did not stop within %s", stopMax), l.cmd.Process.Kill())
	}
}

// Kill ends the Worker without a warning, like a machine that fails.
func (l *Local) Kill() error {
	runtime, err := l.Runtime()
	if err != nil {
		return err
	}
	p, err := os.FindProcess(runtime)
	if err == nil {
		l.killed = true
		err = errors.Join(p.Kill(), l.cmd.Process.Kill())
	}
	<-l.ended
	return err
}

// Runtime returns the process ID of workerd. It works on Linux only.
func (l *Local) Runtime() (pid int, err error) {
	parent := strconv.Itoa(l.cmd.Process.Pid)
	list, err := os.ReadFile("/proc/" + parent + "/task/" + parent + "/children")
	if err != nil {
		return 0, fmt.Errorf("find the process of workerd: %w", err)
	}
	for child := range strings.FieldsSeq(string(list)) {
		if name, err := os.ReadFile("/proc/" + child + "/comm"); err == nil && strings.TrimSpace(string(name)) == "workerd" {
			return strconv.Atoi(child)
		}
	}
	return 0, errors.New("the process of workerd was not found")
}

// Log returns the warnings and errors that the Worker has written.
func (l *Local) Log() string {
	log, _ := os.ReadFile(l.logFile)
	return string(log)
}
