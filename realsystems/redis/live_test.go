//go:build linux

package redis

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"parley/consensus"
	"parley/internal/tier"
	"parley/realsystems/harness"
)

func TestLive(t *testing.T) {
	tier.Real.Require(t)                              // waits minutes for real timeouts
	if !harness.InNamespace(t, "-test.parallel=16") { // the clusters mostly wait
		return
	}
	version := regexp.MustCompile(`\d+\.\d+\.\d+`).FindString(harness.Execute(t, "redis-server", "--version"))
	for _, s := range harness.Sample(sequences()) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			harness.Record(t, s.name, "Redis "+version, columns, func() []harness.Row { return runRedis(t, s) })
		})
	}
}

// A liveCluster is six Redis processes, each with its own loopback address.
type liveCluster struct {
	*harness.Cluster
	t    *testing.T
	wait int
}

// The common settings cannot affect an outcome: they only say where a process logs, and let the others reach it. Without
// bind-source-addr, all connections would come from 127.0.0.1. Each of the other settings is an option of the engine,
// which newSimulation sets to match.
const (
	commonConfig = `bind %[1]s
bind-source-addr %[1]s
port 6379
protected-mode no
logfile log.txt
`
	sentinelConfig = `sentinel monitor m %s 6379 %d
sentinel down-after-milliseconds m 3000
sentinel failover-timeout m 10000
`
	serverConfig = `min-replicas-max-lag 2
min-replicas-to-write %d
replica-priority %d
`
)

// The engine has these options too, except rdb-del-sync-files. It always behaves as if that were on, which the page lists
// as a difference.
var persistenceConfig = map[persistence]string{
	none:     "save \"\"\nrdb-del-sync-files yes\n", // or a full resync would leave a snapshot
	everysec: "appendonly yes\n",
	always:   "appendonly yes\nappendfsync always\n",
}

// runRedis runs a sequence on a new cluster. The flag -artifacts keeps the nodes' disks and logs.
func runRedis(t *testing.T, s sequence) []harness.Row {
	c := &liveCluster{harness.NewCluster(t), t, s.wait}
	defer c.KillAll()
	create := func(id consensus.NodeID, config string) {
		c.WriteFile(id, "redis.conf", fmt.Sprintf(commonConfig, c.Host(id))+config)
		c.start(id)
	}
	for id := firstServer; id <= lastServer; id++ {
		config := fmt.Sprintf(serverConfig, s.minReplicas, s.priority(id)) + persistenceConfig[s.persistence]
		if id != firstServer {
			config += "replicaof " + c.Host(firstServer) + " 6379\n"
		}
		create(id, config)
	}
	for id := firstServer + 1; id <= lastServer; id++ { // The engine's first full resync does not wait.
		c.await(id, "INFO replication", "master_link_status:up")
	}
	for id := consensus.NodeID(1); id < firstServer; id++ {
		create(id, fmt.Sprintf(sentinelConfig, c.Host(firstServer), cmp.Or(s.quorum, 2)))
	}
	return s.run(t, c)
}

// await repeats a command until its reply contains want.
func (c *liveCluster) await(id consensus.NodeID, command, want string) {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		reply, err := c.send(id, command)
		if err == nil && strings.Contains(reply[0], want) {
			return
		}
		if time.Now().After(deadline) {
			c.t.Fatalf("%s at %v: got %q, %v; want %q (-artifacts keeps the logs)", command, id, reply, err, want)
		}
	}
}

func (c *liveCluster) start(id consensus.NodeID) {
	args := []string{"redis.conf"}
	if id < firstServer {
		args = append(args, "--sentinel")
	}
	c.Start(id, "redis-server", args...)
	c.await(id, "PING", "PONG")
}

func (c *liveCluster) stop(id consensus.NodeID) { c.Stop(id, time.Minute) }

func (c *liveCluster) sleep(d time.Duration) { time.Sleep(d) }

func (c *liveCluster) request(id consensus.NodeID, command string) string {
	commands := []string{command}
	if strings.HasPrefix(command, "set") {
		commands = append(commands, fmt.Sprintf("WAIT %d 1000", c.wait))
	}
	replies, err := c.send(id, commands...)
	harness.Must(c.t, err)
	if replies[0] == "OK" {
		replicas, err := strconv.Atoi(replies[1])
		harness.Must(c.t, err)
		if replicas < c.wait {
			return "unconfirmed"
		}
	}
	return strings.Fields(replies[0])[0]
}

// These match the INFO of a Sentinel that has discovered all nodes, and that of a replica whose link is up.
var (
	monitors = regexp.MustCompile(`address=[\d.]+(\d):6379,slaves=2,sentinels=3`)
	follows  = regexp.MustCompile(`master_host:[\d.]+(\d)\s+master_port:6379\s+master_link_status:up`)
)

func (c *liveCluster) inspect(id consensus.NodeID) (s state) {
	replies, err := c.send(id, "INFO", "KEYS *")
	if err != nil { // a Sentinel's REPLICAOF closes all connections
		return state{}
	}
	for _, pattern := range []*regexp.Regexp{monitors, follows} {
		if match := pattern.FindStringSubmatch(replies[0]); match != nil {
			s.primary = consensus.NodeID(match[1][0] - '0')
		}
	}
	if id < firstServer {
		return s
	}
	if strings.Contains(replies[0], "role:master") {
		s.primary = id
	}
	for _, key := range slices.Sorted(slices.Values(replies[1:])) {
		value, err := c.send(id, "GET "+key)
		if err != nil {
			return state{}
		}
		s.keys = append(s.keys, key+"="+value[0])
	}
	log, err := os.ReadFile(c.Path(id, "log.txt"))
	harness.Must(c.t, err)
	s.fullResyncs = bytes.Count(log, []byte("Full resync from master"))
	return s
}

// send sends commands on one new connection, and returns the replies with arrays flattened. A client library would
// retry after READONLY and closed connections, which the comparison needs to see.
func (c *liveCluster) send(id consensus.NodeID, commands ...string) (replies []string, err error) {
	conn, err := net.Dial("tcp", c.Host(id)+":6379")
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	harness.Must(c.t, conn.SetDeadline(time.Now().Add(time.Minute)))
	if _, err := fmt.Fprintln(conn, strings.Join(commands, "\n")); err != nil {
		return nil, err
	}
	r := bufio.NewReader(conn)
	for pending := len(commands); pending > 0; pending-- {
		line, err := r.ReadString('\n')
		if err != nil {
			return nil, err
		}
		text := strings.TrimSpace(line[1:])
		switch size, _ := strconv.Atoi(text); {
		case line[0] == '*':
			pending += size
		case line[0] != '$':
			replies = append(replies, text)
		case size < 0:
			replies = append(replies, "nil")
		default:
			bulk := make([]byte, size+len("\r\n"))
			if _, err := io.ReadFull(r, bulk); err != nil {
				return nil, err
			}
			replies = append(replies, string(bulk[:size]))
		}
	}
	return replies, nil
}
