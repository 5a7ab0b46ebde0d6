// Package cloudflare starts Parley's Cloudflare Worker locally, for tests and measurements. Cloudflare's runtime, workerd,
// runs the folder that `make worker` builds. The sources of the Worker are beside this file: worker.mjs routes
// requests, api/ is the HTTP API, room/ and room.mjs are the live rooms, and wrangler.jsonc has the bindings.
//
// # Cost
//
// These are estimates from Cloudflare's paid-plan prices of November 2026, without the included quotas. A fast room
// receives about 20 messages per second, is saved once per second (every eight seconds at the default speed), and stays in
// memory. One hour of it costs $0.0099:
//
//   - $0.0058 for 3,600 s at 128 MB, at $12.50 per million GB-s;
//   - $0.0036 for 3,600 rows written, at $1.00 per million;
//   - $0.0005 for 72,000 messages, of which 20 count as one request, at $0.15 per million.
//
// Saving less often (room.Limits.HorizonLead) is cheaper, but a room then skips further ahead when it recovers from a
// failure. Outgoing messages and pings are free.
//
// A paused room hibernates and costs only its 16 KB of storage, or $3 a month for a million rooms. While it hibernates, a
// member whose machine has died still appears to be present, until someone acts in the room.
//
// # Scaling limits
//
//   - One large room. An object has one thread and a soft limit of 1,000 requests per second. At 255 µs per delivery, the
//     maximum of 100 members watching at 20 frames per second uses half of that thread.
//   - One isolate. It has 128 MB, and Cloudflare decides how many rooms share it. A hundred running rooms take about 40 MiB
//     in Go (TestAHundredRooms), plus the JavaScript heap, which we have not measured. A room with half a million events
//     needs 20 MB. When rooms exceed 64 MiB in total, the largest is closed until it fits again
//     (TestLargeRoomsShareAnIsolate).
//   - CPU time. One client's rooms share about 50,000 events per second. Restoring a room replays its run, which blocks the
//     other rooms in the isolate.
package cloudflare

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

// ErrNotBuilt means that the folder has no built Worker.
var ErrNotBuilt = errors.New("the Worker is not built: run `make worker`, which needs npm")

// Local is a Worker that runs on this machine.
type Local struct {
	URL string // http://127.0.0.1:PORT, without a slash at its end

	cmd       *exec.Cmd
	stdin     io.Closer
	logFile   string
	wasKilled bool
	exited    chan struct{}
	exitErr   error // set before exited is closed
}

// Options are the settings for Start.
type Options struct {
	Folder     string // the folder that `make worker` has built
	Address    string // HOST:PORT; "" for any port of 127.0.0.1
	DataFolder string // for the Worker's storage and its log
}

const (
	startTimeout = 2 * time.Minute
	stopTimeout  = 20 * time.Second
)

// readyPrefix begins the line in which the Worker prints its address.
const readyPrefix = "Parley is at "

// Start starts a Worker, and returns when it answers. The error is ErrNotBuilt if the folder has no built Worker.
func Start(options Options) (*Local, error) {
	if !isBuilt(options.Folder) {
		return nil, ErrNotBuilt
	}

	dataFolder, err := filepath.Abs(options.DataFolder)
	if err = errors.Join(err, os.MkdirAll(dataFolder, 0o755)); err != nil {
		return nil, err
	}
	log, err := os.CreateTemp(dataFolder, "log")
	if err != nil {
		return nil, err
	}

	local := &Local{logFile: log.Name(), exited: make(chan struct{})}
	address := cmp.Or(options.Address, "127.0.0.1:0")
	local.cmd = exec.Command("node", "local.mjs", "--address", address, "--data", dataFolder, "--until-eof")
	local.cmd.Dir = options.Folder
	local.cmd.Stderr = log

	// Nothing is written to this pipe. With --until-eof, the Worker stops when it closes, and so cannot outlive this program.
	if local.stdin, err = local.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	output, err := local.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}

	if err := local.cmd.Start(); err != nil {
		return nil, fmt.Errorf("start the Worker with node: %w", err)
	}

	urls := make(chan string, 1)
	go local.watchProcess(output, log, urls)
	select {
	case local.URL = <-urls:
		return local, nil
	case <-local.exited:
		return nil, fmt.Errorf("the Worker did not start: %w\n%s", local.exitErr, local.Log())
	case <-time.After(startTimeout):
		return nil, errors.Join(fmt.Errorf("the Worker did not start within %s\n%s", startTimeout, local.Log()), local.Stop())
	}
}

// isBuilt reports whether a folder has the files that `make worker` builds.
func isBuilt(folder string) bool {
	for _, requiredFile := range []string{"local.mjs", "api/app.wasm", "node_modules/wrangler/package.json"} {
		if _, err := os.Stat(filepath.Join(folder, filepath.FromSlash(requiredFile))); err != nil {
			return false
		}
	}
	return true
}

// watchProcess copies the Worker's output to the log, and sends its URL to urls. It closes l.exited when the Worker exits.
func (l *Local) watchProcess(output io.Reader, log *os.File, urls chan<- string) {
	lines := bufio.NewScanner(output)
	for lines.Scan() {
		if rest, ok := strings.CutPrefix(lines.Text(), readyPrefix); ok {
			url, _, _ := strings.Cut(rest, " ")
			urls <- strings.TrimSuffix(url, "/")
			continue
		}
		fmt.Fprintln(log, lines.Text())
	}
	l.exitErr = errors.Join(l.cmd.Wait(), log.Close())
	close(l.exited)
}

// Stop stops the Worker and all its processes.
func (l *Local) Stop() error {
	_ = l.stdin.Close() // the Worker stops at the end of its input
	select {
	case <-l.exited:
		if l.wasKilled {
			return nil
		}
		return l.exitErr
	case <-time.After(stopTimeout):
		return errors.Join(fmt.Errorf("the Worker did not stop within %s", stopTimeout), l.cmd.Process.Kill())
	}
}

// Kill ends the Worker without a warning, like a machine that fails. It works on Linux only.
func (l *Local) Kill() error {
	pid, err := l.WorkerdPID()
	if err != nil {
		return err
	}
	workerd, err := os.FindProcess(pid)
	if err == nil {
		l.wasKilled = true
		err = errors.Join(workerd.Kill(), l.cmd.Process.Kill())
	}
	<-l.exited
	return err
}

// WorkerdPID returns the process ID of workerd. It works on Linux only.
func (l *Local) WorkerdPID() (pid int, err error) {
	parent := strconv.Itoa(l.cmd.Process.Pid)
	list, err := os.ReadFile("/proc/" + parent + "/task/" + parent + "/children")
	if err != nil {
		return 0, fmt.Errorf("find the workerd process: %w", err)
	}
	for child := range strings.FieldsSeq(string(list)) {
		if name, err := os.ReadFile("/proc/" + child + "/comm"); err == nil && strings.TrimSpace(string(name)) == "workerd" {
			return strconv.Atoi(child)
		}
	}
	return 0, errors.New("no workerd process found")
}

// Log returns the warnings and errors that the Worker has written.
func (l *Local) Log() string {
	log, _ := os.ReadFile(l.logFile)
	return string(log)
}
