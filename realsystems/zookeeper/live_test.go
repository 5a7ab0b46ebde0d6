//go:build unix

package zookeeper

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"parley/consensus"
	"parley/internal/tier"
	"parley/realsystems/harness"
)

var classPath = cmp.Or(os.Getenv("PARLEY_ZOOKEEPER"), "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar")

func TestLive(t *testing.T) {
	tier.Real.Require(t) // starts hundreds of Java processes
	banner, err := exec.Command("java", "-cp", classPath, "org.apache.zookeeper.version.VersionInfoMain").CombinedOutput()
	if err != nil {
		t.Fatalf("install Debian's zookeeper package, or set PARLEY_ZOOKEEPER to a class path: %v\n%s", err, banner)
	}
	version := regexp.MustCompile(`version \d+\.\d+\.\d+`).Find(banner)
	for _, s := range harness.Sample(sequences()) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			harness.Record(t, s.name, "ZooKeeper "+string(version), columns, func() []row { return runZooKeeper(t, s.steps) })
		})
	}
}

// runZooKeeper runs the steps on a new ensemble. The flag -artifacts keeps the servers' disks and logs.
func runZooKeeper(t *testing.T, steps []step) (rows []row) {
	e := newEnsemble(t)
	defer e.KillAll()
	for _, s := range steps {
		switch s.verb {
		case start:
			e.start(s.server)
		case kill:
			e.Kill(s.server)
		case write:
			session := e.connect(s.server)
			_, err := session.Create("/"+s.key, nil, 0, zk.WorldACL(zk.PermAll))
			session.Close()
			harness.Must(e.t, err)
		case outage:
			e.outage(s.key)
		}
		var settled state
		e.Await(s.String(), func() (err error) {
			settled, err = e.observe()
			return err
		})
		rows = append(rows, settled.row(s, e.leader))
	}
	return rows
}

// An ensemble is three ZooKeeper servers on loopback.
type ensemble struct {
	*harness.Cluster
	t      *testing.T
	leader consensus.NodeID // as of the last call of observe
}

// The ports of a server.
const (
	clientPort = iota
	quorumPort
	electionPort
	portsPerServer
)

// Ports are allocated below the ephemeral range, where an outgoing connection could take that of a stopped server.
const firstPort = 21800

// commonConfig departs from ZooKeeper's sample configuration as follows:
//
//   - Local sessions use no zxids, so reading a server's data does not affect the next election. The engine's sessions use
//     none either, which it lists among its differences.
//   - A short tick makes a leader notice sooner that its majority is gone. Only settled states are compared.
//   - No sequence lets initLimit, syncLimit or a session expire, so they are generous because of busy machines. A killed
//     server is noticed at once, when its connections close.
//   - preAllocSize only sets how far a log file is padded, and the admin server only serves diagnostics.
const commonConfig = `tickTime=250
initLimit=80
syncLimit=80
localSessionsEnabled=true
maxSessionTimeout=60000
preAllocSize=64
clientPortAddress=127.0.0.1
admin.enableServer=false
`

func newEnsemble(t *testing.T) *ensemble {
	e := &ensemble{Cluster: harness.NewCluster(t), t: t}
	shared := commonConfig
	for id := consensus.NodeID(1); id <= servers; id++ {
		shared += fmt.Sprintf("server.%d=127.0.0.1:%d:%d\n", id, e.port(id, quorumPort), e.port(id, electionPort))
	}
	for id := consensus.NodeID(1); id <= servers; id++ {
		config := fmt.Sprintf("%sdataDir=%s\nclientPort=%d\n", shared, e.Path(id, ""), e.port(id, clientPort))
		e.WriteFile(id, "myid", strconv.Itoa(int(id)))
		e.WriteFile(id, "zoo.cfg", config)
	}
	return e
}

func (e *ensemble) port(id consensus.NodeID, kind int) int {
	return firstPort + (e.Number*servers+int(id-1))*portsPerServer + kind
}

func (e *ensemble) address(id consensus.NodeID) string {
	return fmt.Sprint("127.0.0.1:", e.port(id, clientPort))
}

func (e *ensemble) start(id consensus.NodeID) {
	// A server lives for seconds, so the flags favor a quick start.
	e.Start(id, "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xmx128m",
		"-cp", classPath, "org.apache.zookeeper.server.quorum.QuorumPeerMain", e.Path(id, "zoo.cfg"))
}

func (e *ensemble) connect(id consensus.NodeID) *zk.Conn {
	session, _, err := zk.Connect([]string{e.address(id)}, time.Minute, zk.WithLogger(log.New(io.Discard, "", 0)))
	harness.Must(e.t, err)
	return session
}

// outage suspends the followers, waits until the leader has logged a write, and kills all servers.
func (e *ensemble) outage(key string) {
	for id := range e.Up {
		if id != e.leader {
			e.Pause(id)
		}
	}
	session := e.connect(e.leader)
	value := []byte("unacknowledged write " + key)
	result := make(chan error, 1)
	go func() {
		defer session.Close()
		_, err := session.Create("/"+key, value, 0, zk.WorldACL(zk.PermAll))
		result <- err
	}()
	e.Await(outage, func() error {
		logs, _ := filepath.Glob(e.Path(e.leader, "version-2/log.*"))
		for _, path := range logs {
			if data, _ := os.ReadFile(path); bytes.Contains(data, value) {
				return nil
			}
		}
		return errors.New("the leader has not logged the write")
	})
	e.KillAll()
	if <-result == nil {
		e.t.Fatalf("%s was acknowledged without a majority", key)
	}
}

// observe finds the leader and returns the servers' common state. It fails unless the ensemble has settled: either a
// majority is up and all of it serves the same data under one leader, or no server accepts clients.
func (e *ensemble) observe() (state, error) {
	e.leader = consensus.None
	followers := 0
	for id := range e.Up {
		status, err := e.status(id)
		switch {
		case err != nil:
			return state{}, err
		case bytes.Contains(status, []byte("Mode: leader")):
			e.leader = id
		case bytes.Contains(status, []byte("Mode: follower")):
			followers++
		}
	}
	hasMajority, hasLeader := len(e.Up) > servers/2, e.leader != consensus.None
	if !hasMajority && !hasLeader && followers == 0 {
		return state{}, nil
	}
	if !hasMajority || !hasLeader || followers != len(e.Up)-1 {
		return state{}, fmt.Errorf("%d servers are up, with leader %v and %d followers", len(e.Up), e.leader, followers)
	}
	var states []state
	for id := range e.Up {
		s, err := e.read(id)
		if err != nil {
			return state{}, err
		}
		if states = append(states, s); !reflect.DeepEqual(s, states[0]) {
			return state{}, fmt.Errorf("the servers disagree: %v", states)
		}
	}
	return states[0], nil
}

// status returns a server's response to the command srvr.
func (e *ensemble) status(id consensus.NodeID) ([]byte, error) {
	conn, err := net.Dial("tcp", e.address(id))
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	harness.Must(e.t, conn.SetDeadline(time.Now().Add(time.Minute)))
	if _, err := io.WriteString(conn, "srvr"); err != nil {
		return nil, err
	}
	return io.ReadAll(conn)
}

func (e *ensemble) read(id consensus.NodeID) (s state, err error) {
	session := e.connect(id)
	defer session.Close()
	keys, _, err := session.Children("/")
	if err != nil {
		return s, err
	}
	for _, key := range keys {
		if key == "zookeeper" { // built in
			continue
		}
		_, stat, err := session.Get("/" + key)
		if err != nil {
			return s, err
		}
		s.writes = append(s.writes, txn{key, uint32(stat.Czxid >> 32), uint32(stat.Czxid)})
	}
	slices.SortFunc(s.writes, func(a, b txn) int {
		return cmp.Or(cmp.Compare(a.epoch, b.epoch), cmp.Compare(a.counter, b.counter))
	})
	epoch, err := os.ReadFile(e.Path(id, "version-2/currentEpoch"))
	if err != nil {
		return s, err
	}
	_, err = fmt.Sscan(string(epoch), &s.epoch)
	return s, err
}
